/* S76: an automatic rollback follows an update that broke a node, and nothing else. The rules about
 * deadlines and windows hold it to those of its update, by means of `spent`. */
#include "sim/checker/state.h"

void checker_note_update_result(struct sim_checker *c, uint32_t coordinator,
                                const struct cau_record *record)
{
    uint32_t rollback = scenario_rollback_of(c->scenario, coordinator);
    if (rollback == CAU_NO_NODE) {
        return;
    }
    struct coordinator_state *state = &c->coordinators[rollback];
    state->update_began = record->run_start;
    state->update_failed = record->status != CAU_STATUS_SUCCEEDED &&
                           record->status != CAU_STATUS_CANCELED &&
                           record->why != CAU_WHY_LOCK_LOST && c->coordinators[coordinator].has_run;
}

static bool any_mark_has_cause(const struct sim_checker *c, const struct sim_world *world)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        uint8_t mark = actual_node(world, n).mark;
        if (mark != CAU_WHY_NONE && mark != CAU_WHY_UNCHECKED && mark != CAU_WHY_ROLLED_BACK) {
            return true;
        }
    }
    return false;
}

void check_rollback_is_due(struct sim_checker *c, const struct sim_world *world,
                           const struct sim_event *event)
{
    struct coordinator_state *state = &c->coordinators[event->coordinator];
    if (!c->scenario->coordinators[event->coordinator].automatic) {
        return;
    }
    state->spent = sim_world_clock(world, event->coordinator, event->at) - state->update_began;
    if (violates(c, RULE_S76, !state->update_failed || !any_mark_has_cause(c, world))) {
        checker_violation(c, event->at, "S76: a rollback starts although no update broke a node");
    }
}

/* Could nothing but the update keep its rollback from starting? */
static bool is_undisturbed(const struct sim_checker *c, uint32_t coordinator)
{
    const struct scenario *scenario = c->scenario;
    const struct cau_options *options = &scenario->coordinators[coordinator].options;
    return scenario->fault_count == 0 && scenario->request_count == 0 && !c->lossy && !c->saw_two &&
           options->window_count == 0 && options->policy.stop_after_ms == CAU_NEVER &&
           options->policy.begin_until_ms == CAU_NEVER;
}

void check_rollback_followed(struct sim_checker *c, const struct sim_outcome *outcome)
{
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
        const struct scenario_coordinator *rollback = &c->scenario->coordinators[i];
        if (!rollback->automatic || !policy_of(c, rollback->undoes)->auto_rollback ||
            !is_undisturbed(c, rollback->undoes)) {
            continue;
        }
        const struct cau_status_run *update = &outcome->coordinators[rollback->undoes].status;
        for (uint32_t u = 0; u < c->scenario->update_count; u++) {
            const struct known_harm *harm = &c->harms[u];
            bool found = harm->node != 0 && harm->failed_start && harm->freed &&
                         cau_guid_equal(harm->run, update->run) &&
                         update->why == CAU_WHY_SERVICE_FAILED;
            if (violates(c, RULE_S76, found && !outcome->coordinators[i].started)) {
                checker_violation(c, outcome->end, "S76: no rollback follows the bad update %s",
                                  c->scenario->updates[u].id);
            }
        }
    }
}
