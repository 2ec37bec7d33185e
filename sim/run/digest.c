/* See digest.h. */
#include "sim/run/digest.h"

#include "core/state.h"
#include "core/util/owned.h"
#include "sim/run/play.h"

#include <string.h>

/* The core measures no longer a time from anything that happened to a node outside its turn, except
 * for the deadline of one that is down. */
#define RECENT_MS (CAU_LOST_GRACE_MS + 1)

#define PAST_TIMES 8u

/* The times of a node that stay when its turn is over, apart from those of its fencing. */
static void list_times(struct cau_node *node, cau_msec *ret[PAST_TIMES])
{
    cau_msec *times[PAST_TIMES] = {&node->since,      &node->gone_since,  &node->left_at,
                                   &node->barrier_at, &node->returned_at, &node->idle_since,
                                   &node->soak_since, &node->suspended_at};
    memcpy(ret, times, sizeof times);
}

static void rewrite_node(struct cau_node *node, const struct cau_core *core, cau_msec cutoff)
{
    if (!node->queue.listed && node->attempt.refused_since != CAU_NEVER) {
        node->attempt.refused_since = 0; /* its next drain belongs to a new attempt */
    }
    node->score_due_at = cau_msec_max(node->score_due_at, core->now);
    cau_msec *running[] = {&node->queue.timer,           &node->step.limit,
                           &node->step.blocked_since,    &node->step.inactive_since,
                           &node->step.unmanaged_since,  &node->step.obstacle_since,
                           &node->attempt.refused_since, &node->epoch.not_now_since,
                           &node->epoch.deferred_until,  &node->epoch.doubt_since,
                           &node->score_due_at,          &node->facts.monitor_failed_at,
                           &node->facts.failing_at,      &node->events.failed_at,
                           &node->facts.ban_review_at,   &node->facts.second_failed_at,
                           &node->facts.third_failed_at, &node->events.old_failure_at};
    struct sim_times fencing;
    cau_msec start = core->start, *past[PAST_TIMES];
    for (size_t i = 0; i < ARRAY_SIZE(running); i++) {
        sim_time_shift(running[i], core->now);
    }
    list_times(node, past);
    for (uint32_t i = 0; i < PAST_TIMES; i++) {
        sim_time_rewrite(past[i], core->now, cutoff);
    }
    fencing.count = 0;
    sim_times_add(&fencing, &start);
    sim_times_add(&fencing, &node->facts.fenced_at);
    sim_times_add(&fencing, &node->fenced_told);
    sim_times_rewrite(&fencing, core->now, cutoff);
    sim_op_id_shift(&node->epoch.op, core->next_op << 16);
    for (uint32_t i = 0; i < CAU_PLUGINS_MAX; i++) {
        sim_op_id_shift(&node->epoch.plugin_op[i], core->next_op << 16);
    }
    /* Their values appear only in records. */
    node->first_suspended_at = node->first_suspended_at != CAU_NEVER;
    node->suspended_ms = node->suspended_ms > 0;
    node->stored.trouble_s = node->stored.trouble_s > 0;
    node->queue.dirty_next = 0;
}

/* Returns for how much longer the run would wait for a node that is down [SPEC 5.11]. */
static cau_msec time_to_deadline(const struct cau_core *core, const struct cau_node *node)
{
    cau_msec end = cau_msec_add(node->gone_since, core->plan.policy.reboot_timeout_ms);
    return end == CAU_NEVER ? CAU_NEVER : cau_msec_max(end - core->now, 0);
}

/* Their places in the pool do not matter. */
static void add_updates(const struct cau_core *core, struct cau_node *node,
                        struct sim_digest *digest)
{
    for (; node->rows != CAU_NONE; node->rows = cau_row_at(core, node->rows)->next) {
        struct cau_row row;
        memcpy(&row, cau_row_at(core, node->rows), sizeof row);
        row.next = 0;
        sim_digest_add(digest, &row, sizeof row);
    }
}

/* Nodes that were fenced at about the same time share their loss. */
static void add_fencings(const struct cau_core *core, struct sim_digest *digest)
{
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        cau_msec at = cau_node_at(core, i)->facts.fenced_at;
        for (uint32_t k = 0; at != 0 && k < i; k++) {
            cau_msec gap = at - cau_node_at(core, k)->facts.fenced_at;
            sim_digest_add_number(digest, cau_msec_max(-RECENT_MS, cau_msec_min(gap, RECENT_MS)));
        }
    }
}

static void rewrite_run(struct cau_core *copy, cau_msec cutoff)
{
    cau_msec *running[] = {
        &copy->view_at,           &copy->observe_at,      &copy->phase_limit,
        &copy->warn_at,           &copy->stop_at,         &copy->lock.value.stamp,
        &copy->lock.at,           &copy->lock.want.stamp, &copy->lock.confirmed,
        &copy->lock.tell_at,      &copy->failover_since,  &copy->bans.wake_at,
        &copy->bans.waiting_since};
    cau_msec *past[] = {&copy->start,         &copy->own_start,         &copy->rest_until,
                        &copy->recover_at,    &copy->level_barrier_at,  &copy->lock.since,
                        &copy->left_at,       &copy->bystander_left_at, &copy->overdue_at,
                        &copy->bans.ended_at, &copy->bans.retry_at,     &copy->bans.reviewed_at};
    for (size_t i = 0; i < ARRAY_SIZE(running); i++) {
        sim_time_shift(running[i], copy->now);
    }
    for (size_t i = 0; i < ARRAY_SIZE(past); i++) {
        sim_time_rewrite(past[i], copy->now, cutoff);
    }
    sim_op_id_shift(&copy->lock.op, copy->next_op << 16);
    sim_op_id_shift(&copy->bans.op, copy->next_op << 16);
    sim_op_id_shift(&copy->report_op, copy->next_op << 16);
    sim_op_id_shift(&copy->level_op, copy->next_op << 16);
    copy->now = 0;
    copy->next_op = copy->dirty_tail = copy->pool_free = 0;
    for (uint32_t i = copy->heap_count; i < copy->plan.node_count; i++) {
        cau_heap(copy)[i] = 0;
    }
    for (uint32_t i = copy->active_count; i < copy->plan.node_count; i++) {
        cau_active(copy)[i] = 0;
    }
}

/* Whatever happened since the oldest turn under way began counts with its exact time. */
static void add_core(const struct cau_core *core, const struct sim_world *world,
                     struct sim_digest *digest)
{
    CAU_OWNED struct cau_core *copy = xmemdup(core, 1, core->pool_at);
    cau_msec cutoff = core->now;
    for (uint32_t i = 0; i < core->active_count; i++) {
        cau_msec *times[PAST_TIMES];
        list_times(cau_node_at(copy, cau_active(core)[i]), times);
        for (uint32_t k = 0; k < PAST_TIMES; k++) {
            cutoff = sim_is_time(*times[k]) ? cau_msec_min(cutoff, *times[k]) : cutoff;
        }
    }
    cutoff -= RECENT_MS;
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        struct cau_node *node = cau_node_at(copy, i);
        struct sim_node_truth actual;
        sim_world_node(world, i, &actual);
        sim_boot_id_shift(&node->facts.boot_id, actual.boot_id);
        sim_boot_id_shift(&node->boot_before, actual.boot_id);
        sim_digest_add_number(digest, time_to_deadline(core, node));
        rewrite_node(node, core, cutoff);
        add_updates(core, node, digest);
    }
    add_fencings(core, digest);
    rewrite_run(copy, cutoff);
    sim_digest_add(digest, &copy->now, core->pool_at - offsetof(struct cau_core, now));
}

static bool is_ahead(sim_nsec at, sim_nsec now)
{
    return at != SIM_NEVER && at >= now;
}

/* Is anything still to happen at a fixed time? */
static bool depends_on_clock(const struct scenario *s, const struct cau_plan *plan, sim_nsec now)
{
    bool depends = plan->window_count > 0 || plan->policy.warn_after_ms != CAU_NEVER ||
                   plan->policy.stop_after_ms != CAU_NEVER ||
                   plan->policy.begin_until_ms != CAU_NEVER ||
                   is_ahead(s->pre.not_now_until, now) || is_ahead(s->post.not_now_until, now) ||
                   is_ahead(s->gate.not_now_until, now);
    for (uint32_t i = 0; i < s->update_count; i++) {
        depends |= is_ahead(s->updates[i].appears, now);
    }
    return depends;
}

bool sim_play_digest(const struct sim_play *play, struct sim_digest *digest)
{
    const struct sim_world *world = play->stage.world;
    const struct sim_host *host = NULL;
    for (uint32_t i = 0; i < play->scenario->coordinator_count; i++) {
        bool alive = sim_world_coordinator_alive(world, i);
        if (sim_world_start_pending(world, i) || (alive && host != NULL)) {
            return false;
        }
        host = alive ? &play->hosts[i] : host;
    }
    if (host == NULL || host->driver.ops != &cau_decider_core || host->dying) {
        return false;
    }
    const struct cau_core *core = host->driver.state;
    sim_nsec now = sim_world_now(world);
    bool at_work = core->state == CAU_RUN_UPDATING || core->state == CAU_RUN_REPORTING;
    if (!at_work || !cau_lock_held(core) || core->dirty_head != CAU_NONE ||
        !sim_world_digest(world, host->index, core->next_op << 16, digest)) {
        return false;
    }
    add_core(core, world, digest);
    bool timed = depends_on_clock(play->scenario, &core->plan, now);
    const int64_t fields[] = {timed ? now : 0,
                              timed ? core->start : 0,
                              play->outcome.coordinators[0].started_at,
                              sim_world_clock(world, host->index, now) - core->now,
                              host->index,
                              play->scenario->coordinators[host->index].resumes,
                              core->plan.takeover,
                              play->outcome.suspend_count + play->outcome.restart_count > 0};
    sim_digest_add(digest, fields, sizeof fields);
    return true;
}
