/* See trial_move.h. */
#include "real-backend/node/cluster/trial_move.h"

#define SCORE       100000 /* finite, so that bans and mandatory constraints win */
#define LIFETIME_MS 3600000

char *trial_move_constraint(const struct wire_request *request)
{
    const struct wire_pair *move = request->arguments;
    if (request->argument_count == 0 || !cib_name_fits(wire_text(move->name)) ||
        !cib_name_fits(wire_text(move->value)) || !cib_name_fits(wire_text(request->node_id))) {
        return xstrdup("");
    }
    CAU_OWNED char *id = xasprintf(STORE_TRIAL "%s", request->node_id);
    CAU_OWNED char *until = cib_format_deadline(LIFETIME_MS);
    return xasprintf(
        "<rsc_location id=\"%s\" rsc=\"%s\"><rule id=\"%s-rule\" score=\"%d\">"
        "<expression id=\"%s-node\" attribute=\"#uname\" operation=\"eq\" value=\"%s\"/>"
        "<date_expression id=\"%s-until\" operation=\"lt\" end=\"%s\"/>"
        "</rule></rsc_location>",
        id, move->name, id, SCORE, id, move->value, id, until);
}

char *trial_move_insert(const char *cib, const struct wire_request *request)
{
    CAU_OWNED char *constraint = trial_move_constraint(request);
    return cib_insert_constraint(cib, constraint);
}
