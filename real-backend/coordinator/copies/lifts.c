/* Keeps a job on each node that has a banned copy, which lifts that ban [SPEC 9.24]. See backend.h;
 * node/copies/lift.h describes the job. */
#include "real-backend/coordinator/backend.h"

#include "core/services/agents.h"
#include "real-backend/coordinator/copies/database.h"

#define RETRY_MS 2000 /* a snapshot may still show a ban whose job has ended */

struct lift {
    uint64_t n;      /* of its request; 0 once that has ended */
    uint64_t digest; /* of that request, which is repeated when anything in it changes */
    cau_msec retry_at;
    uint32_t service;
};

static struct lift *find_lift(struct link *link, uint32_t service)
{
    for (uint32_t i = 0; i < link->lift_count; i++) {
        if (link->lifts[i].service == service) {
            return &link->lifts[i];
        }
    }
    struct lift *lift = ARRAY_APPEND(link->lifts, link->lift_count);
    *lift = (struct lift){.service = service};
    return lift;
}

static void start_job(struct link *link, const struct guard *guard, uint32_t node, uint32_t index,
                      const struct ban *ban)
{
    CAU_AT_END(database_clear) struct database database;
    database_init(&database, guard, index, node);
    struct wire_request request = {
        .verb = WIRE_LIFT, .node = ban->node, .name = ban->id, .database = database.wire};
    CAU_TEXT(text);
    wire_write_request(&text, &request);
    uint64_t digest = wire_hash(WIRE_HASH_START, text.data, text.size);
    struct lift *lift = find_lift(link, guard->rows[index].id);
    if (digest != lift->digest || (lift->n == 0 && link->backend->last >= lift->retry_at)) {
        lift->n = link_send(link, &request);
        lift->digest = digest;
    }
}

void lifts_start(struct link *link, const struct guard *guard, const struct snapshot_node *node)
{
    const struct snapshot *snapshot = guard->snapshot;
    uint32_t position = (uint32_t)(node - snapshot->nodes);
    if (!link_up(link) || *link->backend->key == '\0') { /* a dry run changes nothing */
        return;
    }
    for (uint32_t i = 0; snapshot->bans.count > 0 && i < snapshot->services.count; i++) {
        const struct ban *ban =
            bans_find(&snapshot->bans, snapshot->services.list[i].name, node->name);
        if (ban != NULL && cau_ban_is_in_force((uint8_t)ban->kind) && !ban->is_legacy &&
            !(ban->primary_changed && (guard->rows[i].protection & CAU_PROTECT_REBUILD))) {
            start_job(link, guard, position, i, ban);
        }
    }
}

bool lifts_on_reply(struct link *link, const struct wire_said *reply)
{
    for (uint32_t i = 0; i < link->lift_count; i++) {
        struct lift *lift = &link->lifts[i];
        if (lift->n != 0 && lift->n == reply->n && reply->kind == WIRE_END) {
            lift->n = 0;
            lift->retry_at = backend_now(link->backend) + RETRY_MS;
            if (reply->code == CAU_RC_FAILED) {
                lift->retry_at = CAU_NEVER;
                backend_say(link->backend, link->node,
                            xasprintf("cannot lift its ban: %s", wire_text(reply->text)));
            }
            return true;
        }
    }
    return false;
}
