/* See last_screen.h. */
#include "tests/swarm/last_screen.h"

#include "sim/run/expect.h"
#include "tests/lib/forms.h"

#define AWAY CAU_CONDITIONS_ABSENT
#define OUT                                                                                        \
    (AWAY | CAU_CONDITION_UNREACHABLE | CAU_CONDITION_SUSPENDED | CAU_CONDITION_STANDBY |          \
     CAU_CONDITION_MAINTENANCE)

/* The items that must name a node with one of these conditions, and no other node. */
static const struct {
    uint32_t conditions;
    const char *ids;
} facts_by_condition[] = {
    {CAU_CONDITION_DOWN, "Down"},
    {CAU_CONDITION_SHUT_DOWN, "ShutDown"},
    {CAU_CONDITION_NOT_JOINED, "NotJoined"},
    {AWAY | CAU_CONDITION_UNREACHABLE, "Down ShutDown NotJoined Unreachable"},
    {CAU_CONDITION_UNFENCED, "Unfenced"},
    {CAU_CONDITION_BLOCKED, "Blocked"},
    {CAU_CONDITION_SUSPENDED, "Suspended"},
    {CAU_CONDITION_STANDBY, "Standby"},
    {CAU_CONDITION_MAINTENANCE, "Maintenance"},
    {CAU_CONDITION_OLD_KERNEL, "OldKernel"},
    {CAU_CONDITION_RESTART_NEEDED, "RestartNeeded"},
};

#define BEHIND                                                                                     \
    "NotUpdated PartlyUpdated UpdateUnfinished WithoutSuspects Excluded RolledBack NotRolledBack " \
    "RollbackUnfinished"

void screen_judge_event(struct screen_judge *judge, const struct sim_world *world,
                        const struct sim_event *event)
{
    judge->world = world;
    sim_history_watch(&judge->history).event(&judge->history, world, event);
}

static bool is_selected(const struct cau_options *options, const char *plugin)
{
    for (uint32_t i = 0; i < options->plugin_name_count; i++) {
        if (streq(options->plugin_names[i], plugin)) {
            return true;
        }
    }
    return options->plugin_name_count == 0;
}

void screen_judge_record(struct screen_judge *judge, uint32_t coordinator,
                         const struct cau_record *record)
{
    if (record->type == CAU_REC_NODE_STATUS && record->conditions != 0) {
        judge->facts[coordinator][record->node].conditions = record->conditions;
    }
    judge->had_lock[coordinator] |= record->type == CAU_REC_ACTIVITY_ID_MAP;
    if (record->type != CAU_REC_CLUSTER_RESULT) {
        return;
    }
    judge->has_result[coordinator] = true;
    const struct scenario *scenario = sim_world_scenario(judge->world);
    if (!scenario->coordinators[coordinator].automatic) {
        judge->update_began = sim_world_moment(judge->world, coordinator, record->run_start);
    }
    for (uint32_t n = 0; n < scenario->node_count; n++) {
        for (uint32_t u = 0; u < scenario->update_count; u++) {
            sim_nsec appears = scenario->updates[u].appears;
            judge->facts[coordinator][n].behind |=
                sim_world_update_offered(judge->world, n, u) &&
                is_selected(&scenario->coordinators[coordinator].options,
                            scenario->plugins[scenario->updates[u].plugin].name) &&
                (appears == 0 || appears < judge->update_began);
        }
    }
}

/* Does one of these items of the short form name the node? */
static bool has_any(const struct cau_items *items, const char *node, const char *ids)
{
    STRV list = {0};
    strv_split(&list, ids, " ");
    for (size_t i = 0; i < items->count; i++) {
        const struct cau_item *item = &items->list[i];
        if (strv_contains(&list, cau_item_rows[item->id].identifier) &&
            strv_contains(&item->nodes, node) && cau_item_is_in(item, CAU_FORM_SHORT)) {
            return true;
        }
    }
    return false;
}

/* Returns the ids that are wrongly there or missing, or NULL. */
static const char *find_flaw(const struct cau_items *items, const char *node,
                             struct screen_facts facts)
{
    bool is_sure = cau_items_find(items, CAU_ITEM_UNKNOWN) == NULL &&
                   cau_items_find(items, CAU_ITEM_OUTDATED) == NULL;
    if (facts.conditions & AWAY) { /* it has to start anyway */
        facts.conditions &= ~(uint32_t)CAU_CONDITION_RESTART_NEEDED;
    }
    for (size_t i = 0; i < ARRAY_SIZE(facts_by_condition); i++) {
        bool holds = (facts.conditions & facts_by_condition[i].conditions) != 0;
        if (holds != has_any(items, node, facts_by_condition[i].ids) && (holds || is_sure)) {
            return facts_by_condition[i].ids;
        }
    }
    if (has_any(items, node, "InService") && (!is_sure || (facts.conditions & OUT) != 0)) {
        return "InService";
    }
    return facts.behind && !has_any(items, node, BEHIND) ? BEHIND : NULL;
}

void screen_judge_read(const struct screen_judge *judge, const struct sim_outcome *outcome,
                       char *finding, size_t size)
{
    const struct scenario *scenario = outcome->event_log.scenario;
    uint32_t principal = sim_principal(outcome), closing = sim_closing(outcome);
    const struct cau_options *options = &scenario->coordinators[principal].options;
    const struct sim_outcome_coordinator *run = &outcome->coordinators[principal];
    if (!run->ended || !judge->has_result[closing] || !run->status.touched ||
        !judge->had_lock[principal] || options->force_recovery) {
        return; /* such a run gives no account of its own */
    }
    CAU_OWNED char *why = NULL;
    CAU_OWNED char *report = sim_report_of(outcome, principal, &why);
    CAU_OWNED char *rollback = closing != principal ? sim_report_of(outcome, closing, &why) : NULL;
    JSON_OWNED *context = sim_context_of(&judge->history, outcome);
    CAU_REPORT own, undone;
    CAU_ITEMS items;
    cau_report_parse(&own, report);
    cau_items_of_run(&items, &own, cau_report_parse(&undone, rollback) ? &undone : NULL, context);
    for (uint32_t n = 0; n < scenario->node_count; n++) {
        struct screen_facts facts = judge->facts[closing][n];
        facts.behind &=
            !options->policy.rollback && cau_items_find(&items, CAU_ITEM_NO_NODES) == NULL;
        const char *flaw = find_flaw(&items, scenario->nodes[n].name, facts);
        if (flaw != NULL) {
            snprintf(finding, size, "S67: the summary is wrong about %s: %s",
                     scenario->nodes[n].name, flaw);
            return;
        }
    }
    CAU_OWNED char *flaw =
        forms_find_flaw(&(struct cau_last_screen){report, rollback, context, ""});
    if (flaw != NULL) {
        snprintf(finding, size, "S67: %s", flaw);
    }
}
