/* The plan's check, and the invariants that hold after every step [SPEC 15.1]. */
#include "core/state.h"

#include <assert.h>
#include <stddef.h>

static const char *check_policy(const struct cau_plan *plan)
{
    const struct cau_policy *policy = &plan->policy;
    if (policy->max_failed_nodes >= plan->node_count) {
        return "max_failed_nodes: must be less than the number of nodes";
    }
    if (policy->max_parallel_nodes == 0 || policy->max_parallel_nodes > plan->node_count) {
        return "max_parallel_nodes: must be between 1 and the number of nodes";
    }
    struct cau_policy numbers = *policy;
    numbers.canary = policy->canary == CAU_CANARY_AUTO ? 0 : policy->canary;
    const struct {
        bool invalid;
        const char *why;
    } ranges[] = {
#define POLICY_COUNT(name, sets, help, member, journal, min, max, ...)                             \
    {numbers.member > (max), name ": is too large"},
#define POLICY_DURATION(name, sets, help, member, journal, min, ...)                               \
    {policy->member < (min), name ": must " LEAST_##min},
#define LEAST_0 "not be negative"
#define LEAST_1 "be more than 0"
#include "core/options.def"
    };
    for (size_t i = 0; i < sizeof ranges / sizeof ranges[0]; i++) {
        if (ranges[i].invalid) {
            return ranges[i].why;
        }
    }
    if (policy->failback > CAU_FAILBACK_KEEP_PROMOTED ||
        policy->pause > CAU_PAUSE_DRAIN_AND_REBOOT || policy->restart > CAU_RESTART_CUSTOM) {
        return "failback_mode, force_pause, reboot_mode: unknown value";
    }
    if (policy->stop_stack > CAU_STOP_STACK_NEVER) {
        return "stop_cluster_stack: unknown value";
    }
    return NULL;
}

const char *cau_check(const struct cau_plan *plan)
{
    if (plan->node_count == 0 || plan->node_count > CAU_NODES_MAX) {
        return "nodes: must be 1 to 65,535";
    }
    if (plan->plugin_count == 0 || plan->plugin_count > CAU_PLUGINS_MAX) {
        return "cau_plugin_name: must name 1 to 8 plug-ins";
    }
    if (plan->orchestrator.hi == 0 && plan->orchestrator.lo == 0) {
        return "orchestrator: the OrchestratorGuid must not be zero";
    }
    if (plan->lock_settle_ms < 0 || plan->lock_heartbeat_ms <= 0 || plan->lock_skew_ms < 0 ||
        plan->lock_expiry_ms <= plan->lock_heartbeat_ms) {
        return "lock: the expiry must be longer than the heartbeat, and no time may be negative";
    }
    if (plan->max_updates_per_node == 0 || plan->max_updates_total == 0 ||
        plan->max_updates_total == CAU_NONE) {
        return "max_updates: must be more than 0";
    }
    if (plan->max_actions_per_step <
        2 * ((uint64_t)plan->max_updates_per_node + CAU_STEP_HEADROOM)) {
        return "max_actions_per_step: too small for max_updates_per_node";
    }
    if (plan->mode > CAU_MODE_WHAT_IF || plan->takeover > CAU_TAKEOVER_NOW) {
        return "mode, takeover: unknown value";
    }
    if (plan->window_count > CAU_WINDOWS_MAX) {
        return "window: too many";
    }
    if (plan->tie_breaker != CAU_NO_NODE && plan->tie_breaker >= plan->node_count) {
        return "tie_breaker: no such node";
    }
    if (plan->mode == CAU_MODE_WHAT_IF && plan->takeover != CAU_TAKEOVER_REFUSE) {
        return "what_if: cannot be combined with a take-over";
    }
    return check_policy(plan);
}

/* Both operands must be 0 or 1, and both are evaluated. */
#define IMPLIES(a, b) ((a) <= (b))

static void check_rare_flags(const struct cau_core *core, const struct cau_node *node)
{
    const struct cau_node_stored *stored = &node->stored;
    const uint8_t state = node->state;
    assert(IMPLIES(node->epoch.dropped, state == CAU_NODE_WAITING && node->queue.listed));
    assert(IMPLIES(node->attempt.inherited, node->attempt.install_unknown));
    assert(IMPLIES(node->attempt.drain_unproven, node->attempt.inherited));
    assert(IMPLIES(node->step.stack_stopped, state == CAU_NODE_INSTALLING && node->epoch.op != 0));
    assert(IMPLIES(node->local.result_owed, cau_final(state) && node->queue.listed));
    assert(IMPLIES(cau_is_left_suspended(node), cau_final(state) || core->lock.took_over));
    assert(IMPLIES(stored->stopped, cau_stopping(core) || core->lock.took_over));
}

/* Asserts the legal combinations of a node's flags. Anybody may have edited those that came from a
 * progress record. This runs in every step, so it avoids branches that are hard to predict. */
void cau_check_node(const struct cau_core *core, const struct cau_node *node)
{
    const struct cau_node_stored *stored = &node->stored;
    const struct cau_node_epoch *epoch = &node->epoch;
    const uint8_t state = node->state;
    assert(IMPLIES(epoch->in_turn, node->queue.listed & (state != CAU_NODE_WAITING)));
    assert(IMPLIES(epoch->first_scan, (!epoch->in_turn) & (state <= CAU_NODE_STAGING)));
    assert(IMPLIES(node->step.returned, (state == CAU_NODE_RESUMING) & !cau_is_suspended(node)));
    assert(IMPLIES(cau_restart_ordered(node) | stored->gates_owed,
                   cau_was_worked_on(node) | core->lock.took_over));
    if (epoch->dropped | node->attempt.inherited | node->attempt.drain_unproven |
        node->step.stack_stopped | node->local.result_owed | cau_is_left_suspended(node) |
        stored->stopped) {
        check_rare_flags(core, node);
    }
}

/* Asserted over what can have changed: the nodes in their turn. The simulation sweeps the truth
 * whole, independently. */
void cau_check_invariants(const struct cau_core *core)
{
    uint32_t turns = 0;
    for (uint32_t i = 0; i < core->active_count; i++) {
        const struct cau_node *node = cau_node_at(core, cau_active(core)[i]);
        turns += node->epoch.in_turn;
        assert(node->queue.listed);
        assert(!node->epoch.in_turn || !cau_final(node->state)); /* S1 */
        assert(node->attempts <= 1 + core->plan.policy.max_retries_per_node ||
               core->lock.took_over); /* S10; a predecessor may have allowed more retries */
        assert(!cau_final(node->state) || cau_is_left_suspended(node) ||
               node->local.result_owed); /* L3 */
        assert(node->step.barrier != CAU_BARRIER_OPEN || cau_lock_held(core) ||
               core->lock.op != 0 || core->lock.step == CAU_LOCKS_LOST); /* S8 */
    }
    assert(turns == core->turn_count);
    assert(core->recovered || turns <= core->plan.policy.max_parallel_nodes); /* S1 */
    assert(core->done_count <= core->plan.node_count);
    assert(core->state != CAU_RUN_ENDED || core->active_count == 0 ||
           core->lock.step == CAU_LOCKS_LOST);
}
