/* S90: a service that the last node has given up runs on an updated node for the soak, before that
 * last node installs anything. Only runs without faults are judged. */
#include "sim/checker/state.h"

void checker_note_drain(struct sim_checker *c, const struct sim_world *world,
                        const struct sim_event *event)
{
    const struct scenario *s = c->scenario;
    struct node_history *node = &c->nodes[event->node];
    struct sim_role_truth role;
    node->drained_role = 0;
    if (run_options(c)->policy.soak_ms == 0 || s->fault_count > 0 || s->coordinator_count > 1) {
        return;
    }
    for (uint32_t n = 0; n < s->node_count; n++) {
        if ((c->nodes[n].installed_at > c->run.began_at) == (n == event->node)) {
            return;
        }
    }
    for (uint32_t i = actual_node(world, event->node).first_role; i != CAU_NO_NODE; i = role.next) {
        const struct scenario_service *service = &s->services[s->roles[i].service];
        sim_world_role(world, i, &role);
        if (service->guarded && service->role_count == 1) {
            node->drained_role = 1 + i;
            node->drained_at = event->at;
        }
    }
}

void check_service_soaked(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *event)
{
    struct node_history *node = &c->nodes[event->node];
    struct sim_role_truth role;
    if (node->drained_role == 0) {
        return;
    }
    sim_world_role(world, node->drained_role - 1, &role);
    node->drained_role = 0;
    if (role.state == SIM_ROLE_RUNNING && role.node != event->node &&
        violates(c, RULE_S90,
                 (event->at - node->drained_at) / MS + 1 < run_options(c)->policy.soak_ms)) {
        checker_violation(c, event->at, "S90: %s is changed before its service has had the soak",
                          node_name(c, event->node));
    }
}
