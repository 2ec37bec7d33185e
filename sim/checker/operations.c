/* Rules about the requests that a coordinator sends and the results that it receives: S43, S44,
 * S46, S54 and S55. */
#include "core/driver/words.h"
#include "sim/checker/state.h"

#include <string.h>

static cau_msec timeout_of(const struct cau_policy *policy, uint8_t kind)
{
    switch (kind) {
    case CAU_ACT_SCAN:
        return policy->scan_limit_ms;
    case CAU_ACT_STAGE:
        return policy->stage_limit_ms;
    case CAU_ACT_INSTALL:
        return policy->install_limit_ms;
    case CAU_ACT_SUSPEND:
        return policy->drain_limit_ms;
    case CAU_ACT_RESUME:
        return policy->resume_limit_ms;
    case CAU_ACT_RESTART:
        return policy->reboot_timeout_ms;
    default:
        return policy->script_limit_ms;
    }
}

static void check_timeout(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_operation *op)
{
    cau_msec now = sim_world_clock(world, op->coordinator, op->at);
    cau_msec timeout = timeout_of(&run_options(c)->policy, op->kind);
    if (op->request->deadline != cau_msec_add(now, timeout)) {
        struct cau_policy fitted = checker_fitted_policy(c);
        timeout = timeout_of(&fitted, op->kind);
    }
    if (violates(c, RULE_S46, op->request->deadline != cau_msec_add(now, timeout))) {
        checker_violation(c, op->at, "S46: %s on %s has the wrong timeout",
                          cau_word(&cau_words_action, op->kind), node_name(c, op->node));
    }
}

static void check_restart_request(struct sim_checker *c, const struct sim_operation *op)
{
    const struct cau_options *options = run_options(c);
    struct attempt_state *attempt = &c->turns[op->node].attempt;
    bool soft = options->reboot_mode == CAU_REBOOT_SOFT || options->attempt_soft_reboot ||
                (c->scenario->enable_soft_reboot && options->reboot_mode != CAU_REBOOT_FULL);
    enum cau_restart wanted = options->reboot_mode == CAU_REBOOT_PLUGIN_CUSTOM ? CAU_RESTART_CUSTOM
                              : soft                                           ? CAU_RESTART_SOFT
                                                                               : CAU_RESTART_FULL;
    if (violates(c, RULE_S43, op->mode != wanted)) {
        checker_violation(c, op->at, "S43: %s gets another kind of restart than the options select",
                          node_name(c, op->node));
    }
    attempt->restart_sent_at = op->at;
    attempt->restart_due = false;
    attempt->restarted = true;
}

static void check_suspend_request(struct sim_checker *c, const struct sim_world *world,
                                  const struct sim_operation *op)
{
    if (violates(c, RULE_S44, op->mode != run_options(c)->policy.pause)) {
        checker_violation(c, op->at, "S44: %s is suspended in another mode than the options select",
                          node_name(c, op->node));
    }
    if (!checker_installs_live(c, op->coordinator) || c->nodes[op->node].suspended) {
        return;
    }
    bool needed = actual_node(world, op->node).restart_needed;
    for (uint32_t u = 0; !needed && u < c->scenario->update_count; u++) {
        needed = checker_stops_stack(c, op->coordinator, u);
    }
    if (violates(c, RULE_S44, !needed)) {
        checker_violation(c, op->at, "S44: %s is drained although it needs no restart",
                          node_name(c, op->node));
    }
}

static uint32_t count_running_replicas(const struct sim_world *world,
                                       const struct scenario_service *service, uint32_t except)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < service->role_count; i++) {
        struct sim_role_truth role;
        sim_world_role(world, service->roles[i], &role);
        count += role.state == SIM_ROLE_RUNNING && role.node != except && role.in_sync &&
                 actual_node(world, role.node).standby == CAU_STANDBY_NO &&
                 !actual_node(world, role.node).maintenance;
    }
    return count;
}

static void check_drain_result(struct sim_checker *c, const struct sim_world *world,
                               const struct sim_operation *op)
{
    const struct cau_options *options = run_options(c);
    const struct scenario *s = c->scenario;
    bool forced = options->policy.pause != CAU_PAUSE_AUTO;
    if (op->result->code == CAU_RC_DEGRADED && c->turns[op->node].degraded_at == 0) {
        c->turns[op->node].degraded_at = op->at;
    }
    for (uint32_t i = 0; (forced || options->may_stop_count + options->elects_late_count > 0) &&
                         i < s->service_count;
         i++) {
        bool refused = op->result->service == s->services[i].id &&
                       op->result->why != CAU_WHY_ROLE_FIXED &&
                       op->result->why != CAU_WHY_UNPROTECTED &&
                       (forced || op->result->why != CAU_WHY_REPLICA_BEHIND);
        bool may_stop =
            forced || scenario_service_is_named(s, i, options->may_stop, options->may_stop_count);
        bool elects =
            scenario_service_is_named(s, i, options->elects_late, options->elects_late_count) &&
            count_running_replicas(world, &s->services[i], op->node) > 0;
        if ((may_stop || elects) &&
            violates(c, RULE_S55,
                     refused && (may_stop || op->result->why == CAU_WHY_NOTHING_TO_PROMOTE))) {
            checker_violation(c, op->at, "S55: %s delays the drain of %s in spite of the options",
                              s->services[i].name, node_name(c, op->node));
        }
    }
}

/* The node has an obstacle: the operation fails with `why` unless an option has removed it. */
static void check_obstacle(struct sim_checker *c, const struct sim_operation *op, bool removed,
                           enum cau_reason why)
{
    if (violates(c, RULE_S54, removed ? op->result->why == why : op->result->code == CAU_RC_OK)) {
        checker_violation(c, op->at, "S54: %s on %s is %s against the options",
                          cau_word(&cau_words_action, op->kind), node_name(c, op->node),
                          removed ? "refused" : "allowed");
    }
}

static void check_scan_access(struct sim_checker *c, const struct sim_operation *op)
{
    const struct cau_options *options = run_options(c);
    const struct scenario_coordinator *who = &c->scenario->coordinators[op->coordinator];
    const struct scenario_node *node = &c->scenario->nodes[op->node];
    if (who->plugins_outdated) {
        check_obstacle(c, op, options->force_self_update, CAU_WHY_PLUGIN_OUTDATED);
    }
    if (node->unfit) {
        check_obstacle(c, op, options->skip_update_checks, CAU_WHY_CHECK_FAILED);
    }
    if (node->access != NULL && node->access[0] != '\0' && who->node != op->node) {
        const char *user = options->credential != NULL ? options->credential : "";
        size_t length = strcspn(user, ":");
        check_obstacle(c, op,
                       length == strlen(node->access) && strncmp(user, node->access, length) == 0,
                       CAU_WHY_NODE_UNREACHABLE);
    }
}

static void on_result(struct sim_checker *c, const struct sim_world *world,
                      const struct sim_operation *op)
{
    const struct cau_options *options = run_options(c);
    const struct scenario_node *node = &c->scenario->nodes[op->node];
    if (op->lost_at != 0) {
        check_lost_result(c, op);
    }
    switch (op->kind) {
    case CAU_ACT_SCAN:
        check_scan_access(c, op);
        checker_plugin_result(c, op);
        break;
    case CAU_ACT_STAGE:
    case CAU_ACT_INSTALL:
        checker_plugin_result(c, op);
        break;
    case CAU_ACT_PRE_SCRIPT:
    case CAU_ACT_POST_SCRIPT:
        c->turns[op->node].attempt.script_failed |= op->result->code == CAU_RC_FAILED;
        if (options->configuration_name != NULL) {
            check_obstacle(c, op,
                           checker_position(node->configurations, node->configuration_count,
                                            options->configuration_name) <
                               node->configuration_count,
                           CAU_WHY_NO_CONFIGURATION);
        }
        break;
    case CAU_ACT_SUSPEND:
        check_drain_result(c, world, op);
        break;
    case CAU_ACT_RESTART:
        if (node->firewall != FIREWALL_OPEN &&
            c->run.holder == 0) { /* a predecessor may have opened it */
            check_obstacle(c, op,
                           options->enable_firewall_rules && node->firewall == FIREWALL_CLOSED,
                           CAU_WHY_PATH_CLOSED);
        }
        break;
    case CAU_ACT_GATE:
        check_gate_result(c, op);
        break;
    default:
        break;
    }
}

/* The first scan of a run sees the cluster as it was before the run. */
static void on_first_scan(struct sim_checker *c, const struct sim_world *world, sim_nsec at)
{
    c->run.scanning_began = true;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        checker_rank_node(c, world, n);
    }
    if (run_options(c)->policy.require_all_nodes_online) {
        check_all_online(c, world, at);
    }
}

static void on_request(struct sim_checker *c, const struct sim_world *world,
                       const struct sim_operation *op)
{
    check_timeout(c, world, op);
    if (!c->run.scanning_began && c->run.lockings == 1) {
        on_first_scan(c, world, op->at);
    }
    if (c->has_impairments) {
        check_sbd_disks(c, world, op);
        checker_note_daemon(c, world, op);
    }
    switch (op->kind) {
    case CAU_ACT_SCAN:
    case CAU_ACT_STAGE:
        check_plugin_overlap(c, op);
        break;
    case CAU_ACT_INSTALL:
        check_install_request(c, op);
        break;
    case CAU_ACT_SUSPEND:
        check_suspend_request(c, world, op);
        check_storage_repair_wait(c, world, op);
        check_trial_move(c, world, op);
        break;
    case CAU_ACT_RESTART:
        check_restart_request(c, op);
        check_restart_not_inhibited(c, op);
        break;
    case CAU_ACT_RESUME:
        check_resume_request(c, world, op);
        break;
    case CAU_ACT_GATE:
        check_gate_request(c, world, op);
        break;
    default:
        break;
    }
}

/* A result is ignored if the node has changed its state since the request. */
void checker_operation(struct sim_checker *c, const struct sim_world *world,
                       const struct sim_operation *op)
{
    if (op->coordinator != c->run.holder || !c->coordinators[op->coordinator].has_run ||
        op->kind == CAU_ACT_BAN) { /* a ban is no part of a node's turn; S103 judges its effect */
        return;
    }
    if (op->request != NULL) {
        on_request(c, world, op);
    } else if (op->sent_at + MS > c->turns[op->node].since) {
        on_result(c, world, op);
    }
}
