/* Holds a run to the rollback that its plan has promised. See saved_plan.h. */
#include "real-backend/run/saved_plan/saved_plan.h"

static bool is_for_node(const cJSON *update, const char *node)
{
    JSON_FOR_EACH (name, json_get_array(update, "Nodes")) {
        if (streq(cJSON_GetStringValue(name), node)) {
            return true;
        }
    }
    return false;
}

/* Does the plan say that this update can be undone on the node? */
static bool promises_undo(const cJSON *plan, const char *node, const char *id)
{
    JSON_FOR_EACH (update, json_get_array(plan, "Updates")) {
        if (streq(json_get_string(update, "UpdateId", NULL), id) && is_for_node(update, node)) {
            return json_get_bool(update, "CanUndo");
        }
    }
    return false;
}

char *saved_plan_check_rollback(const struct run *run)
{
    STRV lines = {0};
    JSON_FOR_EACH (offer, run->offers) {
        const char *node = json_get(offer, "Nodes")->child->valuestring;
        const char *obstacle = json_get_string(offer, "UndoObstacle", "");
        if (*obstacle != '\0' &&
            promises_undo(run->request->plan.json, node, json_get_string(offer, "UpdateId", ""))) {
            CAU_OWNED char *line = xasprintf("\n  %s: %s", node, obstacle);
            strv_add_once(&lines, line);
        }
    }
    return lines.count > 0 ? strv_join(&lines, "") : NULL;
}

void saved_plan_demand_old_packages(void *ctx, const char *node, struct wire_packages *ret)
{
    const struct run *run = ctx;
    JSON_FOR_EACH (update, json_get_array(run->request->plan.json, "Updates")) {
        if (is_for_node(update, node)) {
            ret->must_keep_old |= json_get_bool(update, "CanUndo");
            ret->may_lack_old |=
                starts_with(json_get_string(update, "UndoObstacle", ""), WIRE_OLD_UNAVAILABLE);
        }
    }
}

void saved_plan_on_reply(struct run *run, const struct cau_action *action,
                         const struct wire_said *reply)
{
    struct saved_plan *plan = &run->request->plan;
    if (action->kind == CAU_ACT_STAGE && reply->kind == WIRE_NOTE &&
        streq(reply->name, WIRE_NOTE_NOT_KEPT) && plan->stopped_for == NULL) {
        plan->stopped_for = xasprintf(PLAN_ROLLBACK_IMPOSSIBLE ":\n  %s: %s",
                                      run->names.nodes[action->node], wire_text(reply->text));
        real_backend_ask(run->backend, CAU_REQUEST_STOP);
    }
}
