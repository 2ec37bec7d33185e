/* See vanished.h. */
#include "real-backend/run/saved_plan/vanished.h"

#include "core/driver/plan_file.h"
#include "core/driver/report/json_tree.h"
#include "core/util/plain.h"
#include "real-backend/capture/updates.h"
#include "real-backend/run/history/history.h"
#include "real-backend/run/saved_plan/saved_plan.h"

enum presence { ABSENT, UNKNOWN, INSTALLED };

struct evidence {
    struct history *runs; /* one run each, oldest first */
    uint32_t count;
    bool fetched, incomplete;
};

static void evidence_clear(struct evidence *evidence)
{
    for (uint32_t i = 0; i < evidence->count; i++) {
        history_done(&evidence->runs[i]);
    }
    free(evidence->runs);
}

static void fetch_evidence(struct evidence *ret, const struct run *run,
                           const struct real_answer *answer)
{
    const cJSON *plan = run->request->plan.json;
    struct history_source source = run_online_nodes(run, answer);
    CAU_AT_END(history_done) struct history all = {0};
    history_gather(&source, NULL, &all);
    for (uint32_t i = 0; i < all.count; i++) {
        const struct history_run *past = &all.runs[i];
        if (strcmp(past->start, json_get_string(plan, "Created", "")) >= 0 ||
            strncmp(wire_text(past->result.plan), plan_file_digest(plan), PLAN_SHORT_DIGEST) == 0) {
            struct history one = {0};
            history_gather(&source, past->id, &one);
            *ARRAY_APPEND(ret->runs, ret->count) = one;
        }
    }
    ret->fetched = true;
    ret->incomplete = source.incomplete || source.silent.count > 0;
    run_pairs_done(&source.silent);
}

static enum presence presence_after(const struct history_run *past, const char *node,
                                    const cJSON *update, enum presence before)
{
    if (cau_report_node(&past->result, node)->succeeded > 0 && !run_has_updated(past, node)) {
        return before == ABSENT ? ABSENT : UNKNOWN; /* a rollback */
    }
    bool incomplete = streq(past->status, "Unfinished") || streq(past->status, "Damaged");
    /* A stop may have ended the plug-in after its work, but before its answer. */
    const struct cau_node_result *own = cau_report_node(&past->result, node);
    incomplete |= own->changed && streq(past->status, cau_word_status(CAU_STATUS_CANCELED));
    JSON_FOR_EACH (result, json_get(json_get(past->result.tree, "ClusterResult"), "NodeResults")) {
        if (!streq(json_get_string(result, "Node", ""), node)) {
            continue;
        }
        incomplete |= json_get_bool(result, "DetailsMissing");
        JSON_FOR_EACH (install, json_get(result, "InstallResults")) {
            if (cJSON_Compare(json_get(install, "UpdateId"), json_get(update, "UpdateId"), true) &&
                cJSON_Compare(json_get(install, "Plugin"), json_get(update, "Plugin"), true) &&
                streq(json_get_string(install, "UpdateResultCode", ""), "Succeeded")) {
                return INSTALLED;
            }
        }
    }
    return incomplete && before == ABSENT ? UNKNOWN : before;
}

static enum presence find_presence(const struct evidence *evidence, const char *node,
                                   const cJSON *update)
{
    enum presence presence = evidence->incomplete ? UNKNOWN : ABSENT;
    for (uint32_t i = 0; i < evidence->count; i++) {
        if (evidence->runs[i].count > 0) {
            presence = presence_after(evidence->runs[i].runs, node, update, presence);
        }
    }
    return presence;
}

static bool is_offered(const cJSON *scenario, const char *id, const char *node)
{
    JSON_FOR_EACH (update, json_get(scenario, "updates")) {
        if (streq(json_get_string(update, "id", ""), id)) {
            bool found = json_get_array(update, "nodes") == NULL;
            JSON_FOR_EACH (name, json_get_array(update, "nodes")) {
                found |= streq(cJSON_GetStringValue(name), node);
            }
            return found;
        }
    }
    return false;
}

static void leave_out(const struct run *run, const char *node, const char *plugin, const char *id)
{
    struct saved_plan *plan = &run->request->plan;
    CAU_OWNED char *message = cau_plain_line(xasprintf("%s is planned, but no longer offered", id));
    run_say(run->request, "warning: %s: %s; it is left out", node, message);
    if (plan->left_out == NULL) {
        plan->left_out = xcheck(cJSON_CreateArray());
    }
    cJSON *entry = json_append(plan->left_out, cJSON_CreateObject());
    json_set_string(entry, "Node", node);
    json_set_string(entry, "Plugin", plugin);
    json_set_string(entry, "Message", message);
}

void saved_plan_record_left_out(struct run *run)
{
    struct saved_plan *plan = &run->request->plan;
    JSON_FOR_EACH (entry, plan->left_out) {
        const char *message = json_get_string(entry, "Message", "");
        for (uint32_t i = 0; i < run->plan.node_count; i++) {
            if (streq(run->names.nodes[i], json_get_string(entry, "Node", "")) &&
                !run_left_out_add(run, i, json_get_string(entry, "Plugin", ""), message)) {
                cau_replace(&plan->incomplete, xasprintf(PLAN_UPDATES_UNAVAILABLE ":\n  %s: %s",
                                                         run->names.nodes[i], message));
            }
        }
    }
    cJSON_Delete(plan->left_out);
    plan->left_out = NULL;
}

void plan_find_vanished(const struct run *run, const struct real_answer *answer,
                        const struct strv *unscanned, struct run_captured *captured)
{
    CAU_AT_END(evidence_clear) struct evidence evidence = {0};
    CAU_OWNED char *why = NULL;
    JSON_OWNED *scenario = json_parse(captured->scenario, strlen(captured->scenario), &why);
    JSON_FOR_EACH (update, json_get(run->request->plan.json, "Updates")) {
        const char *plugin = json_get_string(update, "Plugin", "");
        const char *id = json_get_string(update, "UpdateId", "");
        if (wire_is_reserved(plugin) || plugin_can_undo(plugin)) {
            continue; /* a package manager's own scan fails if an approved version is gone */
        }
        CAU_OWNED char *scenario_id = capture_update_id(run->scenario->plugins[0].name, plugin, id);
        JSON_FOR_EACH (name, json_get(update, "Nodes")) {
            const char *node = wire_text(cJSON_GetStringValue(name));
            const struct snapshot_node *found = snapshot_find_node(&answer->snapshot, node);
            CAU_OWNED char *note =
                xasprintf(CAPTURE_INSTALLED_NOTE, node, json_get_string(update, "PackageName", ""),
                          json_get_string(update, "Version", ""));
            if (strv_contains(unscanned, node) ||
                strv_contains(&run->request->plan.installed_on, node) ||
                is_offered(scenario, scenario_id, node) || strstr(captured->notes, note) != NULL) {
                continue;
            }
            if (!evidence.fetched) {
                fetch_evidence(&evidence, run, answer);
            }
            enum presence presence = find_presence(&evidence, node, update);
            CAU_OWNED char *subject = cau_plain_line(xasprintf("%s: %s", node, id));
            bool is_gone = presence == ABSENT && found != NULL && found->facts.member &&
                           found->facts.kind == CAU_KIND_MEMBER;
            if (is_gone && saved_plan_leaves_out_missing(run)) {
                leave_out(run, node, plugin, id);
            } else if (is_gone) {
                strv_addf(&captured->failures,
                          "%s is no longer offered, and no run on record has installed it",
                          subject);
            } else if (presence != INSTALLED) {
                run_say(run->request,
                        "warning: %s is planned but not offered, and may not be installed; check "
                        "that node",
                        subject);
            }
        }
    }
}
