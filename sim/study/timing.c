/* See timing.h. */
#include "sim/study/timing.h"

#include "core/util/owned.h"
#include "sim/study/durations.h"
#include "sim/study/forecast_services.h"
#include "sim/world/chance.h"

#include <float.h>
#include <math.h>
#include <sys/param.h>

#define MSEC   INT64_C(1000000)
#define SECOND (1000 * MSEC)

#define SLOW_QUANTILE 0.999
#define SPEED_MAX     1000 /* that a scenario accepts */
#define SHORT_STEP    SECOND
#define SHORT_INSTALL (5 * SECOND) /* of all updates together */
#define LONG_ABSENCE  (660 * SECOND)
#define LONGEST_LIMIT (86400 * SECOND)

const char *const sim_timing_names[SIM_TIMING_KINDS] = {"typical", "slow",      "aligned",
                                                        "overlap", "straggler", "unmeasured"};

void sim_view_init(struct scenario *ret, const struct scenario *from)
{
    *ret = *from;
    ret->nodes = xmemdup(from->nodes, from->node_count, sizeof *from->nodes);
    ret->roles = xmemdup(from->roles, from->role_count, sizeof *from->roles);
    ret->plugins = xmemdup(from->plugins, from->plugin_count, sizeof *from->plugins);
    ret->updates = xmemdup(from->updates, from->update_count, sizeof *from->updates);
    ret->coordinators =
        xmemdup(from->coordinators, from->coordinator_count, sizeof *from->coordinators);
    for (uint32_t i = 0; i < ret->node_count; i++) {
        ret->nodes[i].turn_policy = 0; /* forgets the cached estimate of its turn */
    }
}

void sim_view_done(struct scenario *view)
{
    free(view->nodes);
    free(view->roles);
    free(view->plugins);
    free(view->updates);
    free(view->coordinators);
}

struct scenario_dist sim_fixed_duration(sim_nsec duration)
{
    return (struct scenario_dist){.law = LAW_FIXED, .a = duration / MSEC * MSEC};
}

static sim_nsec quantile(const struct scenario_dist *dist, double u)
{
    if (dist->law != LAW_SEQUENCE) {
        return sim_chance_quantile(dist, u);
    }
    CAU_OWNED sim_nsec *sorted = xmemdup(dist->values, dist->count, sizeof *sorted);
    sim_sort_times(sorted, dist->count);
    return sorted[(uint32_t)(u * dist->count)];
}

/* The time that work may take without reaching this timeout. */
static sim_nsec within(cau_msec timeout_ms)
{
    return MIN(timeout_ms, LONGEST_LIMIT / MSEC) * MSEC / 100 * 97;
}

sim_nsec sim_restart_limit(const struct scenario *s)
{
    return MAX(within(s->coordinators[0].options.policy.reboot_timeout_ms) - s->join -
                   s->start_delay,
               SHORT_STEP);
}

static double lowest_speed(const struct scenario *s)
{
    double speed = s->nodes[0].speed;
    for (uint32_t i = 1; i < s->node_count; i++) {
        speed = MIN(speed, s->nodes[i].speed);
    }
    return speed;
}

sim_nsec sim_install_limit(const struct scenario *s)
{
    sim_nsec limit = within(s->coordinators[0].options.policy.install_limit_ms);
    limit -= s->start_delay < limit ? s->start_delay : 0;
    return (sim_nsec)((double)limit * lowest_speed(s));
}

/* ---- slow ---- */

/* Fixes consecutive random steps at their high quantiles, or so much closer to their medians that
 * together they fit into `limit`. A step that times out is a fault, and would end the run early. */
static bool slow_down(struct scenario_dist *const *steps, uint32_t count, sim_nsec limit)
{
    double medians = 0, highs = 0;
    bool changed = false;
    for (uint32_t i = 0; i < count; i++) {
        medians += (double)quantile(steps[i], 0.5);
        highs += (double)quantile(steps[i], SLOW_QUANTILE);
    }
    double room = MAX((double)limit - medians, 0);
    double share = highs - medians > room ? room / (highs - medians) : 1;
    for (uint32_t i = 0; i < count; i++) {
        if (steps[i]->law != LAW_FIXED) {
            sim_nsec median = quantile(steps[i], 0.5), high = quantile(steps[i], SLOW_QUANTILE);
            *steps[i] = sim_fixed_duration(median + (sim_nsec)(share * (double)(high - median)));
            changed = true;
        }
    }
    return changed;
}

static bool slow_down_one(struct scenario_dist *step, sim_nsec limit)
{
    return slow_down(&step, 1, limit);
}

static bool slow_down_installs(struct scenario *s)
{
    CAU_OWNED struct scenario_dist **steps =
        xcalloc(s->update_count, sizeof(struct scenario_dist *));
    for (uint32_t i = 0; i < s->update_count; i++) {
        steps[i] = &s->updates[i].install;
    }
    return slow_down(steps, s->update_count, sim_install_limit(s));
}

static bool apply_slow(struct scenario *s)
{
    const struct cau_policy *policy = &s->coordinators[0].options.policy;
    struct scenario_script *scripts[] = {&s->pre, &s->post, &s->gate};
    sim_nsec boot_limit = sim_restart_limit(s);
    bool changed = slow_down_installs(s);
    for (uint32_t i = 0; i < s->node_count; i++) {
        struct scenario_node *node = &s->nodes[i];
        struct scenario_dist *steps[] = {&node->shutdown, &node->boot, &node->startup};
        changed |= slow_down(steps, ARRAY_SIZE(steps), sim_restart_limit(s));
        steps[1] = &node->soft_boot;
        changed |= slow_down(steps, ARRAY_SIZE(steps), sim_restart_limit(s));
        boot_limit = MIN(boot_limit, sim_restart_limit(s) - MIN(node->shutdown.a, LONGEST_LIMIT) -
                                         MIN(node->startup.a, LONGEST_LIMIT));
    }
    for (uint32_t i = 0; i < s->plugin_count; i++) {
        changed |= slow_down_one(&s->plugins[i].scan, within(policy->scan_limit_ms));
        changed |= slow_down_one(&s->plugins[i].reboot, boot_limit);
    }
    for (size_t i = 0; i < ARRAY_SIZE(scripts); i++) {
        changed |= slow_down_one(&scripts[i]->duration, within(policy->script_limit_ms));
    }
    for (uint32_t i = 0; i < s->role_count; i++) {
        changed |= slow_down_one(&s->roles[i].catch_up, within(policy->recover_limit_ms));
    }
    changed |= slow_down_one(&s->gate.settle, within(policy->not_now_limit_ms));
    changed |= slow_down_one(&s->storage_resync, within(policy->storage_repair_timeout_ms));
    return changed;
}

/* ---- aligned ---- */

/* An estimate of the node's drain and restart. */
static sim_nsec time_besides_install(const struct scenario *s, uint32_t node)
{
    sim_nsec drain = 0;
    for (uint32_t i = 0; i < s->role_count; i++) {
        const struct scenario_role *role = &s->roles[i];
        sim_nsec move = role->stop + (role->clone ? 0 : role->start);
        drain = role->node == node ? MAX(drain, role->migrate > 0 ? role->migrate : move) : drain;
    }
    return drain + MIN(s->nodes[node].shutdown.a, LONGEST_LIMIT) +
           MIN(s->nodes[node].boot.a, LONGEST_LIMIT);
}

/* Speeds up nodes, so that those that begin together also end their restarts together. */
static bool apply_aligned(struct scenario *s)
{
    double install = 0, shortest_turn = DBL_MAX;
    bool varies = s->captured;
    for (uint32_t i = 0; i < s->update_count; i++) {
        varies |= s->updates[i].install.law != LAW_FIXED;
    }
    if (!varies) {
        return false;
    }
    apply_slow(s);
    for (uint32_t i = 0; i < s->update_count; i++) {
        install += (double)s->updates[i].install.a;
    }
    for (uint32_t i = 0; i < s->node_count; i++) {
        double turn = install / s->nodes[i].speed + (double)time_besides_install(s, i);
        shortest_turn = MIN(shortest_turn, turn);
    }
    for (uint32_t i = 0; install > 0 && i < s->node_count; i++) {
        double wanted = shortest_turn - (double)time_besides_install(s, i);
        s->nodes[i].speed = ceil(1000 * MIN(install / MAX(wanted, 1), SPEED_MAX)) / 1000;
    }
    return true;
}

/* ---- overlap ---- */

/* Zero and SIM_NEVER have meanings of their own, and stay. */
static void shorten(sim_nsec *duration)
{
    *duration = *duration == SIM_NEVER ? SIM_NEVER : MIN(*duration, SHORT_STEP);
}

static void shorten_dist(struct scenario_dist *dist)
{
    if (dist->law != LAW_FIXED) {
        *dist = sim_fixed_duration(SHORT_STEP);
    }
    shorten(&dist->a);
}

/* Whatever could make one node of a batch restart later than another. */
static void shorten_waits(struct scenario *s)
{
    struct scenario_dist *waits[] = {&s->pre.duration, &s->post.duration, &s->gate.duration,
                                     &s->gate.settle, &s->storage_resync};
    for (size_t i = 0; i < ARRAY_SIZE(waits); i++) {
        shorten_dist(waits[i]);
    }
    shorten(&s->start_delay);
    shorten(&s->pre.not_now_until);
    shorten(&s->gate.not_now_until);
    for (uint32_t i = 0; i < s->role_count; i++) {
        struct scenario_role *role = &s->roles[i];
        shorten(&role->stop);
        shorten(&role->start);
        shorten(&role->migrate);
        if (role->promotable) {
            shorten(&role->promote);
            shorten(&role->demote);
            shorten_dist(&role->catch_up);
        }
        role->size = MIN(role->size, 1);
    }
    for (uint32_t i = 0; i < s->plugin_count; i++) {
        shorten_dist(&s->plugins[i].scan);
    }
    s->options.policy.soak_ms = s->coordinators[0].options.policy.soak_ms = 0;
}

/* A node also has no vote while it installs with its cluster software stopped. */
static bool stops_stack(const struct scenario *s, const struct scenario_update *update)
{
    return update->cluster_stack ||
           s->coordinators[0].options.policy.stop_stack == CAU_STOP_STACK_ALWAYS;
}

/* `straggler` is CAU_NO_NODE if all restarts are long. */
static void apply_overlap(struct scenario *s, uint32_t straggler)
{
    sim_nsec absence = MIN(LONG_ABSENCE, sim_restart_limit(s) / 10 * 9);
    sim_nsec noticed = MIN(absence, s->detection + 10 * SECOND);
    uint32_t without_vote = 0;
    shorten_waits(s);
    for (uint32_t i = 0; i < s->update_count; i++) {
        without_vote += stops_stack(s, &s->updates[i]);
    }
    for (uint32_t i = 0; i < s->node_count; i++) {
        struct scenario_node *node = &s->nodes[i];
        sim_nsec boot = straggler == CAU_NO_NODE || i == straggler ? absence : noticed;
        sim_nsec speedup = without_vote > 0 ? absence / boot : 1;
        node->boot = node->soft_boot = sim_fixed_duration(boot);
        node->speed = (double)speedup;
        shorten_dist(&node->shutdown);
        shorten_dist(&node->startup);
        shorten(&node->eligible_after);
    }
    for (uint32_t i = 0; i < s->update_count; i++) {
        struct scenario_update *update = &s->updates[i];
        update->size = MIN(update->size, 1);
        update->install =
            without_vote > 0 && stops_stack(s, update)
                ? sim_fixed_duration(MIN(absence, sim_install_limit(s) / 2) / without_vote)
                : sim_fixed_duration(SHORT_INSTALL / s->update_count);
    }
    for (uint32_t i = 0; i < s->plugin_count; i++) {
        if (s->plugins[i].reboot.a != SIM_NEVER) {
            s->plugins[i].reboot = sim_fixed_duration(absence);
        }
    }
}

/* ---- unmeasured ---- */

static bool apply_unmeasured(struct scenario *s)
{
    bool restarts = sim_is_unmeasured(s, SIM_FOR_RESTARTS);
    bool installs = sim_is_unmeasured(s, SIM_FOR_INSTALLS);
    sim_durations_apply(s, &(struct sim_durations){{[SIM_FOR_INSTALLS] = sim_install_limit(s),
                                                    [SIM_FOR_RESTARTS] = sim_restart_limit(s)}});
    s->fencing_delay = MAX(s->fencing_delay, s->fencing_unknown);
    return forecast_assume_timeouts(s) || restarts || installs || s->fencing_unknown > 0;
}

bool sim_has_deadlines(const struct scenario *scenario)
{
    const struct cau_options *run = &scenario->coordinators[0].options;
    return run->window_count > 0 || run->policy.stop_after_ms != CAU_NEVER ||
           run->policy.begin_until_ms != CAU_NEVER;
}

static void remove_deadlines(struct cau_options *options)
{
    options->window_count = 0;
    options->policy.stop_after_ms = options->policy.begin_until_ms = CAU_NEVER;
}

bool sim_timing_apply(struct scenario *view, struct sim_timing timing)
{
    if (timing.no_deadlines) {
        remove_deadlines(&view->options);
        remove_deadlines(&view->coordinators[0].options);
    }
    switch (timing.kind) {
    case SIM_TIMING_SLOW:
        return apply_slow(view);
    case SIM_TIMING_ALIGNED:
        return apply_aligned(view);
    case SIM_TIMING_OVERLAP:
    case SIM_TIMING_STRAGGLER:
        apply_overlap(view, timing.kind == SIM_TIMING_STRAGGLER ? timing.node : CAU_NO_NODE);
        return true;
    case SIM_TIMING_UNMEASURED:
        return apply_unmeasured(view);
    case SIM_TIMING_TYPICAL:
    case SIM_TIMING_KINDS:
        break;
    }
    return false;
}
