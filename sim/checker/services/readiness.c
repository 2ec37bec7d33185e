/* Rules about a cluster that is not ready for further updates: S101 and S102 [SPEC 10.1, 10.10].
 * They are part of the judge, which keeps the world. */
#include "sim/checker/state.h"

#define RECENT_MS ((cau_msec)12 * 3600 * 1000)

bool checker_has_unfinished_update(const struct sim_checker *c, const struct sim_world *world,
                                   uint32_t node)
{
    for (uint32_t u = 0; u < c->scenario->update_count; u++) {
        if (sim_world_update_unfinished(world, node, u)) {
            return true;
        }
    }
    return false;
}

static bool is_left_unfinished(const struct sim_checker *c, uint32_t node)
{
    return c->judged[node].run.left_unfinished &&
           checker_has_unfinished_update(c, c->judge.world, node);
}

static bool keeps_failing_on(const struct sim_checker *c, uint32_t node)
{
    for (uint32_t i = 0; i < c->scenario->service_count; i++) {
        /* The coordinator may have missed the latest failure, and its clock may differ. */
        uint32_t count = sim_world_fail_count(c->judge.world, i, node);
        struct sim_service_truth service;
        sim_world_service(c->judge.world, i, &service);
        if (c->scenario->services[i].guarded && !service.absent && count > 2 &&
            count < SCENARIO_INFINITY &&
            sim_world_failure_age(c->judge.world, i, node) < RECENT_MS / 2) {
            return true;
        }
    }
    return false;
}

static bool must_refuse(const struct sim_checker *c)
{
    const struct cau_policy *policy = &run_options(c)->policy;
    bool is_failing = false;
    bool is_too_recent = c->judge.happened[SIM_RESOURCE_ADDED] &&
                         c->judge.services_changed_at > c->now - c->in_flight;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        is_failing |= keeps_failing_on(c, n) && !checker_is_excluded(c, c->run.holder, n);
    }
    return is_failing && !c->any_marked && !policy->allow_failing_services && !policy->rollback &&
           policy->recover_limit_ms > 0 && !is_too_recent;
}

/* Pacemaker also counts the failure that belongs to a takeover [SPEC 9.23]. */
static uint32_t count_failed_monitors(const struct sim_checker *c)
{
    uint32_t count = c->judge.failed_monitors;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        count += c->judged[n].takeover_failures;
    }
    return count;
}

static void check_refusal(struct sim_checker *c)
{
    bool has_repeated = c->scenario->fail_count_count > 0 || count_failed_monitors(c) > 1 ||
                        c->judge.happened[SIM_MIGRATION_FAILED];
    if (violates(c, RULE_S102, !has_repeated || run_options(c)->policy.allow_failing_services)) {
        checker_violation(c, c->now, "S102: the run is refused although no service keeps failing");
    }
}

void readiness_record(struct sim_checker *c, const struct cau_record *record)
{
    if (record->type == CAU_REC_ACTIVITY_ID_MAP) {
        c->run.must_refuse = c->run.lockings == 1 && must_refuse(c);
    } else if (record->type == CAU_REC_CLUSTER_RESULT &&
               record->why == CAU_WHY_SERVICE_KEEPS_FAILING) {
        check_refusal(c);
    } else if (record->transient && record->why == CAU_WHY_UPDATE_FAILED &&
               record->state != CAU_NODE_STAGING && !run_options(c)->policy.rollback) {
        c->judged[record->node].run.left_unfinished =
            checker_has_unfinished_update(c, c->judge.world, record->node);
    }
}

void check_ready_to_begin(struct sim_checker *c, const struct sim_event *event)
{
    if (violates(c, RULE_S102, c->run.must_refuse)) {
        checker_violation(c, event->at, "S102: %s starts although a service keeps failing",
                          node_name(c, event->node));
    }
    /* In parallel, a node may have begun its turn long before its drain. A successor knows only
     * what its predecessor could store. */
    bool is_judged = run_options(c)->policy.max_parallel_nodes == 1 && c->run.lockings == 1;
    for (uint32_t n = 0; is_judged && n < c->scenario->node_count; n++) {
        if (c->judged[n].run.left_unfinished &&
            violates(c, RULE_S101, n != event->node && is_left_unfinished(c, n))) {
            checker_violation(c, event->at, "S101: %s starts although %s has unfinished packages",
                              node_name(c, event->node), node_name(c, n));
        }
    }
}

void check_unfinished_is_marked(struct sim_checker *c, uint32_t node, sim_nsec now)
{
    if (c->run.lockings != 1 || !is_left_unfinished(c, node)) {
        return;
    }
    /* On a node that was marked before, the packages may be those of an unfinished rollback. */
    uint8_t mark = actual_node(c->judge.world, node).mark;
    if (violates(c, RULE_S101,
                 c->nodes[node].was_marked ? mark == CAU_WHY_NONE : !cau_mark_names_cause(mark))) {
        checker_violation(c, now, "S101: %s has unfinished packages, but is not blamed",
                          node_name(c, node));
    }
}
