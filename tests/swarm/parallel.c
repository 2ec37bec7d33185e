/* See parallel.h. */
#include "tests/swarm/parallel.h"

#include "core/driver/words.h"
#include "core/util/alloc.h"
#include "tests/swarm/swarm.h"

#include <stdio.h>
#include <stdlib.h>

#define HOUR_MS 3600000 /* longer than any boot that the swarm draws */

struct verdict {
    char violation[SWARM_FINDING_MAX]; /* or "" */
    bool succeeded;
    uint8_t why; /* enum cau_reason: why the run ended */
};

static void remove_deadlines(struct cau_options *options)
{
    options->window_count = 0;
    options->policy.stop_after_ms = options->policy.begin_until_ms = CAU_NEVER;
    options->policy.reboot_timeout_ms = cau_msec_max(options->policy.reboot_timeout_ms, HOUR_MS);
    options->policy.step = false; /* nobody would continue the run */
}

/* A parallel run would draw other random failures. The caller frees `updates` and `plugins`. */
static void remove_random_failures(struct scenario *s)
{
    s->updates = xmemdup(s->updates, s->update_count, sizeof *s->updates);
    s->plugins = xmemdup(s->plugins, s->plugin_count, sizeof *s->plugins);
    for (uint32_t i = 0; i < s->update_count; i++) {
        s->updates[i].failure = s->updates[i].stage_failure = 0;
    }
    for (uint32_t i = 0; i < s->plugin_count; i++) {
        s->plugins[i].scan_failure = 0;
    }
    s->pre.failure = s->post.failure = s->gate.failure = s->message_loss = 0;
}

static struct verdict run_with(const struct scenario *given, const struct cau_decider_ops *decider,
                               uint32_t max_parallel_nodes)
{
    struct scenario scenario = *given;
    struct scenario_coordinator coordinator = given->coordinators[0];
    coordinator.node = CAU_NO_NODE; /* on a node it would need a successor */
    coordinator.site = 0;
    coordinator.options.policy.max_parallel_nodes = max_parallel_nodes;
    remove_deadlines(&coordinator.options);
    scenario.options = coordinator.options;
    scenario.coordinators = &coordinator;
    scenario.coordinator_count = 1;
    scenario.fault_count = scenario.request_count = 0;
    remove_random_failures(&scenario);
    scenario.pre.not_now_count = scenario.gate.not_now_count = 0; /* they end at a fixed time */

    struct sim_checker *checker = sim_checker_new(&scenario);
    const struct sim_run_options options = {.scenario = &scenario,
                                            .seed = scenario.seed,
                                            .engine = ENGINE_HEAP,
                                            .decider = decider,
                                            .watch = sim_checker_watch(checker),
                                            .quiet = true};
    struct sim_outcome outcome;
    struct verdict verdict = {0};
    char *error = NULL;
    if (sim_run(&options, &outcome, &error) < 0) {
        fprintf(stderr, "the run without faults does not start: %s\n", error);
        abort();
    }
    sim_checker_end(checker, &outcome);
    swarm_describe(checker, verdict.violation);
    verdict.succeeded = outcome.coordinators[0].exit == CAU_EXIT_SUCCEEDED;
    verdict.why = outcome.coordinators[0].status.why;
    sim_outcome_done(&outcome);
    sim_checker_free(checker);
    free(scenario.updates);
    free(scenario.plugins);
    return verdict;
}

/* An update that impairs a node or service is a fault, even if a serial run does not notice it. */
static bool has_impairing_update(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->update_count; i++) {
        if (scenario->updates[i].impairs != IMPAIRED_NONE ||
            scenario->updates[i].destabilize_count > 0) {
            return true;
        }
    }
    return false;
}

/* With these options, a drain does not wait for the other replicas' scores. Whether one of them has
 * caught up in time is then a matter of chance [SPEC 9.7]. */
static bool ignores_scores(const struct scenario *scenario)
{
    const struct cau_options *options = &scenario->coordinators[0].options;
    bool has_replicas = false;
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        has_replicas |= scenario->services[i].promotable;
    }
    return has_replicas &&
           (options->policy.pause != CAU_PAUSE_AUTO || options->elects_late_count > 0 ||
            options->policy.recover_limit_ms == 0);
}

/* With separate_reboots, the last node with the old feature set may have to restart before it gets
 * the new one, which is refused [SPEC 5.8]. Failed installations decide which node is last. */
static bool has_race_for_feature_set(const struct scenario *scenario)
{
    bool changes_set = false, fails = false;
    for (uint32_t i = 0; i < scenario->update_count; i++) {
        changes_set |= scenario->updates[i].feature_set != 0;
        fails |= scenario->updates[i].failures > 0;
    }
    return changes_set && fails && scenario->coordinators[0].options.policy.separate_reboots;
}

/* A serial run then succeeds only if the next node's other work happens to cover the rest. */
static bool has_overlong_repair(const struct scenario *scenario)
{
    const struct cau_policy *policy = &scenario->coordinators[0].options.policy;
    return scenario_dist_usual(&scenario->storage_resync) / 1000000 >=
           cau_msec_add(policy->storage_repair_timeout_ms, policy->suspend_timeout_ms);
}

bool parallel_check(const struct scenario *scenario, const struct cau_decider_ops *decider,
                    char *finding, size_t size)
{
    if (scenario->node_count < 2 || has_impairing_update(scenario) || ignores_scores(scenario) ||
        has_race_for_feature_set(scenario) || has_overlong_repair(scenario) ||
        !run_with(scenario, decider, 1).succeeded) {
        return false;
    }
    uint32_t count = scenario->coordinators[0].options.policy.max_parallel_nodes;
    if (count < 2) {
        count = 2 + (uint32_t)(scenario->seed % (scenario->node_count - 1));
    }
    struct verdict verdict = run_with(scenario, decider, count);
    if (!verdict.succeeded && !sim_checker_names_harm(verdict.violation)) {
        snprintf(finding, size, "L10: one node at a time succeeds, but %u at once fail: %s", count,
                 cau_word(&cau_words_reason, verdict.why));
    } else if (verdict.violation[0] != '\0') {
        snprintf(finding, size, "with %u nodes at once, %.520s", count, verdict.violation);
    }
    return true;
}
