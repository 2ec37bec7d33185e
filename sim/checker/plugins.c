/* Rules about plug-ins and their installations: S40, S41, S42 and S45. */
#include "sim/checker/state.h"

/* A scan or download is requested. */
void check_plugin_overlap(struct sim_checker *c, const struct sim_operation *op)
{
    struct turn_state *turn = &c->turns[op->node];
    struct plugin_state *plugins = &turn->plugins;
    bool serial = run_options(c)->policy.run_plugins_serially;
    /* A node that may try its suspects again repeats its scans [SPEC 10.7]. */
    bool repeats = op->kind == CAU_ACT_SCAN && op->request->plugin == 0 && plugins->pending == 0;
    if (plugins->sent_at != 0 && !repeats &&
        violates(c, RULE_S40, serial ? plugins->pending > 0 : op->at > plugins->sent_at)) {
        checker_violation(c, op->at, "S40: the plug-ins of %s run %s", node_name(c, op->node),
                          serial ? "in parallel" : "one at a time");
    }
    plugins->sent_at = op->at;
    turn->scanned_at = op->kind == CAU_ACT_SCAN ? op->at : turn->scanned_at;
    plugins->pending++;
    plugins->has_updates |= op->kind == CAU_ACT_STAGE;
    turn->attempt.next_plugin = 0;
    turn->attempt.restarted = false;
}

void checker_plugin_result(struct sim_checker *c, const struct sim_operation *op)
{
    const struct cau_options *options = run_options(c);
    struct turn_state *turn = &c->turns[op->node];
    bool failed = op->result->code == CAU_RC_FAILED;
    turn->plugins.pending -= turn->plugins.pending > 0;
    for (uint32_t i = 0; op->kind == CAU_ACT_INSTALL && i < op->result->update_count; i++) {
        failed |= op->result->updates[i].outcome == CAU_UPDATE_FAILED;
        turn->attempt.restart_due |= op->result->updates[i].restart_required;
    }
    if (failed && turn->plugins.failed == 0 && options->policy.stop_on_plugin_failure) {
        uint32_t position =
            options->plugin_name_count == 0
                ? op->plugin
                : checker_position(options->plugin_names, options->plugin_name_count,
                                   c->scenario->plugins[op->plugin].name);
        turn->plugins.failed = (uint8_t)(position + 1);
        c->counts.judged[RULE_S41] +=
            position + 1 < c->scenario->plugin_count; /* kept by doing nothing */
    }
}

void check_install_request(struct sim_checker *c, const struct sim_operation *op)
{
    struct turn_state *turn = &c->turns[op->node];
    struct attempt_state *attempt = &turn->attempt;
    bool separate = run_options(c)->policy.separate_reboots;
    uint8_t position = op->request->plugin;
    if (violates(c, RULE_S40,
                 position < attempt->next_plugin ||
                     !checker_uses_plugin(c, op->coordinator, op->plugin))) {
        checker_violation(c, op->at, "S40: a plug-in installs on %s out of order",
                          node_name(c, op->node));
    }
    if (turn->plugins.failed != 0 && violates(c, RULE_S41, position >= turn->plugins.failed)) {
        checker_violation(c, op->at,
                          "S41: a plug-in installs on %s after an earlier one has failed",
                          node_name(c, op->node));
    }
    if (attempt->next_plugin > 0 &&
        violates(c, RULE_S42, separate ? attempt->restart_due : attempt->restarted)) {
        checker_violation(c, op->at, "S42: %s was %s between two plug-ins", node_name(c, op->node),
                          separate ? "not restarted" : "restarted");
    }
    attempt->next_plugin = position + 1;
}

/* Does the installation of this update require a stop of the cluster stack [SPEC 9.8]? */
bool checker_stops_stack(const struct sim_checker *c, uint32_t coordinator, uint32_t update)
{
    const struct cau_policy *policy = policy_of(c, coordinator);
    return c->scenario->node_count > 1 && policy->pause != CAU_PAUSE_NO_DRAIN &&
           (policy->stop_stack == CAU_STOP_STACK_ALWAYS ||
            (policy->stop_stack == CAU_STOP_STACK_AUTO &&
             c->scenario->updates[update].cluster_stack));
}

void check_installation(struct sim_checker *c, const struct sim_world *world,
                        const struct sim_event *event)
{
    const struct scenario *s = c->scenario;
    bool stopped = c->nodes[event->node].stack_stopped;
    bool needed = checker_stops_stack(c, event->coordinator, event->value);
    for (uint32_t u = 0; stopped && u < s->update_count; u++) {
        needed |= s->updates[u].plugin == s->updates[event->value].plugin &&
                  checker_stops_stack(c, event->coordinator, u);
    }
    if ((stopped || needed) &&
        violates(c, RULE_S45, !needed || actual_node(world, event->node).running)) {
        checker_violation(c, event->at, "S45: %s is installed on %s with the cluster stack %s",
                          s->updates[event->value].id, node_name(c, event->node),
                          needed ? "running" : "stopped");
    }
}

/* The node has succeeded. */
void check_forced_restart(struct sim_checker *c, uint32_t node)
{
    if (run_options(c)->policy.pause == CAU_PAUSE_DRAIN_AND_REBOOT &&
        violates(c, RULE_S42, c->nodes[node].up_at < c->run.began_at)) {
        checker_violation(c, c->now, "S42: %s has succeeded without its forced restart",
                          node_name(c, node));
    }
}
