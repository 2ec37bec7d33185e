/* What clients see of a service with several instances: S57 to S59. */
#include "sim/checker/state.h"

/* Has the node come back from a drain of this run, with no fault and no other move since? */
bool checker_returned_undisturbed(const struct sim_checker *c, uint32_t node)
{
    const struct turn_state *turn = &c->turns[node];
    return turn->had_all_clones && turn->resumed_at > c->last_switchover &&
           turn->resumed_at > turn->worked_at && c->nodes[node].incident_at < turn->worked_at &&
           MAX(c->last_fault, c->last_loss) < turn->worked_at && !c->quorum_was_lost;
}

/* Returns whether the node's replication stalled too late for its last resume to be held back. */
static bool stalled_after_resume(const struct sim_checker *c, uint32_t node)
{
    return c->nodes[node].stalled_at != 0 &&
           c->nodes[node].stalled_at > c->turns[node].resumed_at - checker_slack(c);
}

/* A service has lost its primary on a node that is in service. */
static void check_demotion(struct sim_checker *c, const struct sim_world *world,
                           const struct sim_event *event)
{
    const struct scenario_service *service = &c->scenario->services[event->value];
    const struct cau_policy *policy = &run_options(c)->policy;
    uint32_t lagging = CAU_NO_NODE;
    bool outranked = false; /* other causes are faults */
    bool reads_old_turn = false;
    if (policy->recover_limit_ms == 0 || policy->pause == CAU_PAUSE_NO_DRAIN ||
        service->protection == 0) { /* without data, there is nothing to catch up with */
        return;
    }
    for (uint32_t i = 0; i < service->role_count; i++) {
        struct sim_role_truth role;
        sim_world_role(world, service->roles[i], &role);
        outranked |= role.demotion == SIM_DEMOTION_OUTRANKED && role.node == event->node;
        if (role.state != SIM_ROLE_RUNNING || role.node == event->node) {
            continue;
        }
        if (c->nodes[role.node].incident_at != 0) {
            return; /* a ban or a failure has restarted this replica, which may outrank */
        }
        bool fails_back = role.goes_home || (policy->failback == CAU_FAILBACK_IMMEDIATE &&
                                             actual_node(world, role.node).roles_away > 0);
        if (role.in_sync && fails_back) {
            return; /* the failback to a replica that has caught up */
        }
        if (!role.in_sync && c->scenario->roles[service->roles[i]].probed) {
            bool is_known =
                checker_returned_undisturbed(c, role.node) && !stalled_after_resume(c, role.node);
            lagging = is_known ? role.node : lagging;
            reads_old_turn |= c->turns[role.node].finished;
        }
    }
    c->look_backs += outranked && reads_old_turn;
    if (outranked && violates(c, RULE_S57, lagging != CAU_NO_NODE)) {
        checker_violation(c, event->at, "S57: %s is demoted before the replica on %s has caught up",
                          service->name, node_name(c, lagging));
    }
}

void check_primary_stays(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *event)
{
    const struct scenario_service *service = &c->scenario->services[event->value];
    struct sim_service_truth now;
    if (!service->promotable || service->promoted_count != 1 || event->node == CAU_NO_NODE) {
        return;
    }
    sim_world_service(world, event->value, &now);
    if (now.up == !c->lacks_primary[event->value]) {
        return;
    }
    c->lacks_primary[event->value] = !now.up;
    struct sim_node_truth node = actual_node(world, event->node);
    if (!now.up && node.quorate && node.running && node.standby == CAU_STANDBY_NO) {
        check_demotion(c, world, event);
    }
    c->last_switchover = event->at;
}

struct staying {
    uint32_t count;  /* on nodes in service, and not known to lag */
    bool one_is_out; /* its node is drained and in its turn */
};

static struct staying count_staying(const struct sim_checker *c, const struct sim_world *world,
                                    const struct scenario_service *service, uint32_t leaving)
{
    struct staying staying = {0};
    for (uint32_t i = 0; i < service->role_count; i++) {
        const struct scenario_role *role = &c->scenario->roles[service->roles[i]];
        const struct turn_state *home = &c->turns[role->node];
        struct sim_role_truth actual;
        sim_world_role(world, service->roles[i], &actual);
        bool runs = actual.state == SIM_ROLE_RUNNING || actual.state == SIM_ROLE_MIGRATING;
        staying.count += runs && (actual.in_sync || !role->probed) &&
                         actual_node(world, actual.node).standby == CAU_STANDBY_NO;
        staying.one_is_out |= role->clone && role->node != leaving && home->attempt.in_turn &&
                              !home->finished && home->had_all_clones &&
                              c->nodes[role->node].suspended;
    }
    return staying;
}

static void check_service(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *event, uint32_t index)
{
    const struct scenario_service *service = &c->scenario->services[index];
    const struct cau_options *options = &c->scenario->coordinators[event->coordinator].options;
    struct sim_service_truth
        actual; /* a deleted one is not guarded, but may still run [SPEC 9.18] */
    sim_world_service(world, index, &actual);
    if (service->role_count < 2 || !service->guarded || actual.absent ||
        options->policy.pause != CAU_PAUSE_AUTO ||
        scenario_service_is_named(c->scenario, index, options->may_stop, options->may_stop_count)) {
        return;
    }
    bool given;
    uint32_t minimum = scenario_service_minimum(c->scenario, index, options, &given);
    struct staying staying = count_staying(c, world, service, event->node);
    enum sim_exemption fault = exempt_if_undetected(c, event->at);
    if (minimum > 1 && violates_unless(c, RULE_S58, staying.count < minimum, fault)) {
        checker_violation(c, event->at, "S58: the drain of %s leaves %s below its minimum",
                          node_name(c, event->node), service->name);
    }
    bool too_few = service->promotable && service->promoted_count <= 1
                       ? staying.count < 2
                       : 2 * staying.count <= service->role_count;
    if (!given && staying.one_is_out && violates_unless(c, RULE_S59, too_few, fault)) {
        checker_violation(c, event->at, "S59: %s takes the last spare or the majority of %s",
                          node_name(c, event->node), service->name);
    }
}

void check_instances_left(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *event)
{
    struct turn_state *turn = &c->turns[event->node];
    turn->had_all_clones = true;
    for (uint32_t i = 0; i < c->scenario->role_count; i++) {
        const struct scenario_role *role = &c->scenario->roles[i];
        struct sim_role_truth actual;
        sim_world_role(world, i, &actual);
        bool runs_here = actual.node == event->node && actual.state == SIM_ROLE_RUNNING;
        if (role->clone && role->node == event->node) {
            turn->had_all_clones &= runs_here;
        }
        if (runs_here && role->managed) {
            check_service(c, world, event, role->service);
        }
    }
}
