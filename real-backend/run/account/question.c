/* See question.h. */
#include "real-backend/run/account/question.h"

#include "core/driver/changes.h"
#include "core/driver/report/json_tree.h"
#include "core/util/plain.h"
#include "core/util/sha256.h"
#include "real-backend/node/plugin/plugin.h"
#include "real-backend/run/forecast.h"
#include "real-backend/run/nodes.h"

#define NAMES_MAX 12u

/* Labels of the forecast's fields. `caucus forecast` and the plan's page have the statistics. "At"
 * begins "At risk", of which the run has just warned. */
#define LABELS_FIRST   "Changes Release Removes Downtime Restarts"
#define LABELS_OMITTED "Forecast Risk At Before Weighted Ignored Searched"

static bool has_other_work(const struct run *run, const struct snapshot *snapshot)
{
    const struct cau_options *options = &run->request->options;
    MARKS marks = {0};
    marks_parse(&marks, snapshot->marks);
    /* By the time of a window, or after a script, there may be updates. */
    bool found = options->window_count > 0 || options->pre_script != NULL ||
                 options->post_script != NULL || marks.count > 0 || snapshot->constraints_left;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct cau_node_facts *facts = &snapshot->nodes[i].facts;
        found |=
            facts->standby == CAU_STANDBY_OURS || (run_takes_part(&snapshot->nodes[i], options) &&
                                                   (!facts->member || facts->restart_needed));
    }
    return found;
}

void question_prepare(struct run *run, const struct real_answer *answer)
{
    if (run->forecast == NULL && run->offers == NULL) {
        RUN_CAPTURED captured = {0};
        run_capture(&captured, run, &run->request->options, answer, NULL);
        run_adopt_offers(run, &captured);
    }
    run->has_other_work = has_other_work(run, &answer->snapshot);
}

bool question_is_needed(struct run *run)
{
    if (run->offers == NULL || json_count(run->offers) > 0 || run->has_other_work) {
        return true;
    }
    if (real_texts_restriction(run->texts) == NULL) {
        real_texts_restrict(run->texts, sha256_hex("", 0, (char[SHA256_HEX_SIZE]){0}));
        run->has_approved_list = true;
    }
    return false;
}

static void print_changes(const struct run *run)
{
    JSON_OWNED *updates = xcheck(cJSON_CreateArray());
    STRV restarts = {0}, suspects = {0};
    for (uint32_t i = 0; i < run->plan.node_count; i++) {
        if (run->scenario->nodes[i].restart_needed && !run->plan.nodes[i].excluded) {
            strv_add(&restarts, run->names.nodes[i]);
        }
    }
    JSON_FOR_EACH (offer, run->offers) {
        const char *id = json_get_string(offer, "UpdateId", "");
        if (json_get_bool(offer, "RebootExpected")) {
            strv_add_once(&restarts, json_get(offer, "Nodes")->child->valuestring);
        }
        if (json_get_bool(offer, "Suspect")) {
            strv_add_once(&suspects, id);
        }
        if (!streq(id, PKG_RESTART_ID)) {
            json_append(updates, cJSON_Duplicate(offer, true));
        }
    }
    CAU_TEXT(text);
    cau_changes_append(&text, updates, run->plan.node_count, NAMES_MAX);
    cau_text_printf(&text, "%s; %u restart%s expected", text.size > 0 ? "" : "no updates now",
                    restarts.count, restarts.count == 1 ? "" : "s");
    if (suspects.count > 0 && !run->plan.policy.retry_suspects) {
        CAU_OWNED char *list = marks_join_ids(&suspects);
        cau_text_printf(&text, "; these suspects may be left out: %s", list);
    }
    fprintf(stderr, "Changes    %s\n", cau_plain_line(text.data));
}

struct strv question_split_fields(const char *text)
{
    struct strv fields = {0};
    for (const char *start = text, *at = text; *at != '\0'; at++) {
        if (at[1] == '\0' || (at[0] == '\n' && at[1] != ' ')) {
            strv_add_n(&fields, start, (size_t)(at + 1 - start));
            start = at + 1;
        }
    }
    return fields;
}

static bool has_label(const char *field, const char *label)
{
    const char *rest = skip_prefix(field, label);
    return rest != NULL && *rest == ' ';
}

void question_print(struct run *run)
{
    STRV fields = question_split_fields(wire_text(run->forecast_text)), first = {0}, not_last = {0};
    strv_split(&first, LABELS_FIRST, " ");
    strv_split(&not_last, LABELS_FIRST " " LABELS_OMITTED, " ");
    bool has_plan = run->request->plan.json != NULL; /* its text has the approved changes */
    if (!has_plan && run->offers != NULL) {
        print_changes(run);
    } else if (!has_plan && !run->request->json) { /* this also shows which scan has failed */
        run_preview(run);
    }
    for (uint32_t k = 0; k < first.count; k++) {
        for (uint32_t i = 0; i < fields.count; i++) {
            fputs(has_label(fields.list[i], first.list[k]) ? fields.list[i] : "", stderr);
        }
    }
    for (uint32_t i = 0; i < fields.count; i++) {
        CAU_OWNED char *label = xstrndup(fields.list[i], strcspn(fields.list[i], " "));
        fputs(strv_contains(&not_last, label) ? "" : fields.list[i], stderr);
    }
}
