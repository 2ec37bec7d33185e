/* The checker's part of a digest; see sim/world/digest.h.
 *
 * A time counts exactly if it is recent, or later than the start of a turn that is still open. Of
 * older times the rules use only whether they are set, the order among those of one node, and the
 * few comparisons that are added here one by one. A rule that needs more must either add it here,
 * or count a look back. */
#include "sim/checker/state.h"

#include "core/util/owned.h"
#include "sim/world/digest.h"

#include <string.h>

#define COORDINATORS_MAX 4u /* so that a node's times fit into struct sim_times */

static void list_node_times(const struct sim_checker *c, uint32_t node, struct sim_times *ret)
{
    struct node_history *history = &c->nodes[node];
    struct turn_state *turn = &c->turns[node];
    sim_nsec *times[] = {&history->restarted_at,
                         &history->stack_stopped_at,
                         &history->stack_started_at,
                         &history->up_at,
                         &history->installed_at,
                         &history->inhibited_at,
                         &history->ineligible_at,
                         &history->standby_ended_at,
                         &history->incident_at,
                         &history->stalled_at,
                         &history->got_new_at,
                         &history->drained_at,
                         &history->lost_at,
                         &turn->attempt.gate_answered_at,
                         &turn->attempt.storage_wait_at,
                         &turn->attempt.restart_sent_at,
                         &turn->plugins.sent_at,
                         &turn->gate_asked_at,
                         &turn->degraded_at,
                         &turn->suspending_at,
                         &turn->claim.at,
                         &turn->finished_at,
                         &turn->since,
                         &turn->seen_at,
                         &turn->worked_at,
                         &turn->put_back_at,
                         &turn->resumed_at,
                         &turn->post_script_at};
    ret->count = 0;
    for (size_t i = 0; i < ARRAY_SIZE(times); i++) {
        sim_times_add(ret, times[i]);
    }
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
        sim_times_add(ret, &result_of(c, i, node)->failed_at);
        sim_times_add(ret, &result_of(c, i, node)->overdue_at);
    }
}

/* Will its times still be compared with more than their order? */
static bool is_open(const struct sim_checker *c, const struct sim_world *world, uint32_t node)
{
    const struct node_history *history = &c->nodes[node];
    const struct turn_state *turn = &c->turns[node];
    struct sim_node_truth actual = actual_node(world, node);
    bool tried = turn->attempt.in_turn || turn->worked || turn->answered != CAU_NEVER ||
                 turn->degraded_at != 0;
    bool away = history->restarting && !(actual.running && actual.startup_done);
    return (tried && !turn->finished) || history->suspended || away || history->stack_stopped ||
           (turn->canary && !c->run.canaries_passed);
}

/* The longest that a rule looks back from the present or from an open turn. */
static sim_nsec recent(const struct sim_checker *c)
{
    return SETTLED + NEXT_VIEW + c->scenario->join + 2 * checker_slack(c);
}

static sim_nsec find_cutoff(const struct sim_checker *c, const struct sim_world *world)
{
    sim_nsec earliest = sim_world_now(world);
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        if (is_open(c, world, n)) {
            struct sim_times times;
            list_node_times(c, n, &times);
            earliest = sim_times_earliest(&times, earliest);
        }
    }
    return earliest - recent(c);
}

static sim_nsec last_disturbance(const struct sim_checker *c)
{
    return MAX(MAX(c->last_fault, c->last_heal), c->last_cut_change);
}

bool sim_checker_is_calm(const struct sim_checker *c, const struct sim_world *world)
{
    if (c->violations > 0 || c->claim_count > 0 || c->failure.why != CAU_WHY_NONE ||
        c->run.skipped != NULL || c->quorum_lost_at != SIM_NEVER || c->judge.world != NULL ||
        c->scenario->coordinator_count > COORDINATORS_MAX) {
        return false;
    }
    sim_nsec cutoff = find_cutoff(c, world);
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        const struct node_history *history = &c->nodes[n];
        if (history->lost_at > 0 && !history->restarting &&
            (history->up_at >= cutoff || actual_node(world, n).power == SIM_BOOT)) {
            return false; /* no other run has the same state */
        }
    }
    return MAX(last_disturbance(c), c->last_loss) < cutoff;
}

struct reader {
    const struct sim_checker *checker;
    struct sim_checker *copy;
    const struct sim_world *world;
    struct sim_digest *digest;
    sim_nsec now, cutoff;
    cau_msec clock; /* of the lock's holder */
};

static void rewrite_clock_times(const struct reader *reader, uint32_t node)
{
    struct turn_state *turn = &reader->copy->turns[node];
    cau_msec *times[] = {&turn->began, &turn->tried, &turn->first_asked, &turn->answered};
    cau_msec cutoff = is_open(reader->checker, reader->world, node) ? 0 : CAU_NEVER;
    for (size_t i = 0; i < ARRAY_SIZE(times); i++) {
        sim_time_rewrite(times[i], reader->clock, cutoff);
    }
    for (uint32_t i = 0; i < reader->copy->scenario->coordinator_count; i++) {
        sim_time_shift(&result_of(reader->copy, i, node)->storage.since, reader->clock);
    }
}

static void add_node(const struct reader *reader, uint32_t node)
{
    const struct sim_checker *c = reader->checker;
    const struct turn_state *turn = &c->turns[node];
    struct turn_state *copy = &reader->copy->turns[node];
    struct sim_times times;
    sim_nsec others[SIM_QUESTIONS + 1] = {[SIM_QUESTIONS] = c->run.began_at};
    list_node_times(reader->copy, node, &times);
    for (enum sim_question question = 0; question < SIM_QUESTIONS; question++) {
        others[question] = sim_world_answer(reader->world, node, question).at;
    }
    for (size_t i = 0; i < ARRAY_SIZE(others); i++) {
        sim_times_add(&times, &others[i]);
    }
    sim_times_rewrite(&times, reader->now, reader->cutoff);
    sim_digest_add(reader->digest, others, sizeof others);
    rewrite_clock_times(reader, node);
    sim_time_rewrite(&copy->status_at, reader->now,
                     copy->attempt.in_turn && !turn->finished ? 0 : reader->cutoff);
    copy->waited = 0; /* judged with its result */
    copy->scanned_at = 0;
    const int64_t comparisons[] = {
        turn->finished ? 0 : MIN(reader->now - turn->since, checker_wait_memory(c)),
        !turn->finished && c->run.doubt_at >= turn->since,
        !turn->finished && c->nodes[node].lost_at > turn->suspending_at - checker_slack(c),
        !turn->finished && c->last_loss >= turn->scanned_at - SETTLED,
        !turn->finished && c->has_clones && checker_returned_undisturbed(c, node)};
    sim_digest_add(reader->digest, comparisons, sizeof comparisons);
}

/* Once a node's place in the order has been judged, only the rules about canaries ask whether it
 * was held up, and they only ask whether any node was. */
static void rewrite_held_up(const struct reader *reader)
{
    bool any = false;
    for (uint32_t n = 0; n < reader->copy->scenario->node_count; n++) {
        struct turn_state *turn = &reader->copy->turns[n];
        any |= turn->held_up;
        turn->held_up &= turn->rank != 0 || !turn->finished;
    }
    sim_digest_add_number(reader->digest, any && run_options(reader->checker)->policy.canary != 0);
}

static void rewrite_run(const struct reader *reader)
{
    struct sim_checker *c = reader->copy;
    struct run_state *run = &c->run;
    sim_digest_add_number(reader->digest, c->last_switchover > run->began_at);
    sim_digest_add_number(reader->digest, c->quorum_was_lost && c->last_cut_change != LONG_AGO);
    c->last_cut_change = last_disturbance(c); /* only S31 asks which it was */
    c->last_heal = c->split_at = 0;
    sim_nsec *exact[] = {&c->now,        &c->visible_at,  &c->returned_at, &c->lost_until,
                         &run->moved_at, &run->paused_at, &run->warned_at};
    sim_nsec *others[] = {&c->last_switchover, &c->last_membership, &c->last_loss,
                          &c->last_fault,      &c->last_cut_change, &c->sees_since,
                          &c->held_at,         &run->began_at,      &run->doubt_at,
                          &run->locked_at,     &run->reported_at,   &run->last_drain_at,
                          &run->moved_back_at};
    for (size_t i = 0; i < ARRAY_SIZE(exact); i++) {
        sim_time_shift(exact[i], reader->now);
    }
    for (size_t i = 0; i < ARRAY_SIZE(others); i++) {
        sim_time_rewrite(others[i], reader->now, reader->cutoff);
    }
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
        struct coordinator_state *state = &c->coordinators[i];
        sim_time_rewrite(&state->launched_at, reader->now, reader->cutoff);
        sim_time_rewrite(&state->started_at, reader->now, reader->cutoff);
        sim_time_rewrite(&state->written_at, reader->now, i == run->holder ? 0 : SIM_NEVER);
        sim_time_rewrite(&state->stopped_at, reader->now, reader->cutoff);
        sim_time_rewrite(&state->outage_at, reader->now, reader->cutoff);
        state->windows.list = NULL;
    }
    run->awake_before = 0; /* a look back */
    if (run_options(c)->policy.begin_until_ms == CAU_NEVER &&
        run_options(c)->policy.stop_after_ms == CAU_NEVER && run_options(c)->window_count == 0) {
        run->began = run->last_begin = 0;
    }
}

void sim_checker_digest(const struct sim_checker *c, const struct sim_world *world,
                        struct sim_digest *digest)
{
    CAU_OWNED struct sim_checker *copy = checker_copy_block(c);
    sim_nsec now = sim_world_now(world);
    const struct reader reader = {c,
                                  copy,
                                  world,
                                  digest,
                                  now,
                                  find_cutoff(c, world),
                                  sim_world_clock(world, c->run.holder, now)};
    uint32_t count = c->scenario->node_count;
    for (uint32_t n = 0; n < count; n++) {
        add_node(&reader, n);
    }
    rewrite_held_up(&reader);
    rewrite_run(&reader);
    service_checker_digest(c->services, now, reader.cutoff, digest);
    memset(copy->claims, 0, count * sizeof *copy->claims);
    memset(copy->copy, 0, count * sizeof *copy->copy);
    memset(copy->out, 0, count * sizeof *copy->out);
    sim_digest_add(digest, copy + 1, checker_block_size(c->scenario) - sizeof *copy);
    sim_digest_add(digest, &copy->run, sizeof copy->run);
    sim_digest_add(digest, &copy->last_switchover,
                   offsetof(struct sim_checker, look_backs) -
                       offsetof(struct sim_checker, last_switchover));
}

uint32_t sim_checker_look_backs(const struct sim_checker *c)
{
    return c->look_backs + c->violations;
}
