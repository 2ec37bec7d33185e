/* See reuse.h. */
#include "sim/study/verify/reuse.h"

#include "core/util/owned.h"
#include "sim/run/digest.h"

#include <sys/param.h>

/* The search goes through the moments of one target, so only recent states are met again. */
#define REMAINDERS  8192u
#define STOPS_MAX   512u
#define STOPS_BYTES (64u << 20)

/* A trial that has met so many unknown states is on a path of its own. */
#define REMAINDERS_PER_TRIAL 12u

/* Far below the time after which a run counts as endless. */
#define LATEST (VERIFY_SECOND * 86400 * 10)

/* The places in an array of what a trial has added up. The downtimes follow, by service. */
enum { TIME, NO_QUORUM, MOMENTS, DOWN };

/* What followed a state up to the end of the run. */
struct verify_remainder {
    struct sim_digest digest;
    struct verify_measures measures; /* those that are no totals */
    sim_nsec start;                  /* of the run */
    uint32_t look_backs;             /* of the checker, in that state */
    int64_t totals[];
};

/* A state in which a fault is still to end, and what followed up to the next such state. */
struct verify_stop {
    struct sim_digest digest, next;
    struct verify_trial trial; /* zero unless trials leave the path at about this state */
    bool has_next, was_last;   /* `was_last`: before some trial's fault or run ended */
    int64_t totals[];
};

static bool is_same(struct sim_digest a, struct sim_digest b)
{
    return a.low == b.low && a.high == b.high;
}

static bool has_trial(const struct verify_stop *stop)
{
    return stop->trial.scenario != NULL;
}

static void free_stop(struct verify_stop *stop)
{
    if (stop != NULL && has_trial(stop)) {
        verify_trial_drop(&stop->trial);
    }
    free(stop);
}

void verify_reuse_clear(struct verify_reuse *reuse)
{
    for (uint32_t i = 0; reuse->remainders != NULL && i < REMAINDERS; i++) {
        free(reuse->remainders[i]);
    }
    for (uint32_t i = 0; i < reuse->stop_count; i++) {
        free_stop(reuse->stops[i]);
    }
    free(reuse->remainders);
    free(reuse->stops);
    free(reuse->last_stop);
    *reuse = (struct verify_reuse){0};
}

static sim_nsec world_time(const struct verify_trial *trial)
{
    return sim_world_now(sim_play_world(trial->run.play));
}

bool verify_trial_digest(const struct verify_trial *trial, struct sim_digest *ret)
{
    const struct scenario *scenario = trial->scenario;
    const struct sim_meter *meter = &trial->run.meter;
    const struct sim_checker *checker = trial->run.checker;
    sim_nsec now = world_time(trial);
    *ret = (struct sim_digest){0};
    if (MAX(now, now + trial->shift) > LATEST || meter->quorum.since != SIM_NEVER ||
        (checker != NULL && !sim_checker_is_calm(checker, sim_play_world(trial->run.play))) ||
        !sim_play_digest(trial->run.play, ret)) {
        return false;
    }
    if (checker != NULL) {
        sim_checker_digest(checker, sim_play_world(trial->run.play), ret);
    }
    const int64_t fields[] = {meter->guessed, meter->guessed_out, now - trial->moments.last,
                              trial->moments.minor};
    sim_digest_add(ret, fields, sizeof fields);
    sim_digest_add(ret, meter->nodes.nodes, scenario->node_count * sizeof *meter->nodes.nodes);
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        const struct service_downtime *service = &trial->run.meter.services[i];
        if (service->down || !service->was_up) {
            sim_digest_add_number(ret, 2 * (int64_t)i + service->down);
        }
        if (service->recovered_at > now) {
            const int64_t recovery[] = {-1 - (int64_t)i, service->recovered_at - now};
            sim_digest_add(ret, recovery, sizeof recovery);
        }
    }
    return true;
}

/* ---- totals ---- */

static size_t totals_size(const struct verify_trial *trial)
{
    return (DOWN + trial->scenario->service_count) * sizeof(int64_t);
}

static void read_totals(const struct verify_trial *trial, int64_t *ret)
{
    sim_nsec now = world_time(trial);
    ret[TIME] = now + trial->shift;
    ret[NO_QUORUM] = trial->run.meter.quorum.total;
    ret[MOMENTS] = trial->moments.count;
    for (uint32_t i = 0; i < trial->scenario->service_count; i++) {
        const struct service_downtime *service = &trial->run.meter.services[i];
        ret[DOWN + i] = service->total + (service->down ? now - service->since : 0);
    }
}

static void write_totals(struct verify_trial *trial, const int64_t *totals)
{
    sim_nsec now = world_time(trial);
    trial->shift = totals[TIME] - now;
    trial->run.meter.quorum.total = totals[NO_QUORUM];
    trial->moments.count = (uint32_t)totals[MOMENTS];
    for (uint32_t i = 0; i < trial->scenario->service_count; i++) {
        struct service_downtime *service = &trial->run.meter.services[i];
        service->total = totals[DOWN + i] - (service->down ? now - service->since : 0);
    }
}

/* ret = a + sign * b, where SIM_NEVER in `a` stays. */
static void combine(const struct verify_trial *trial, int64_t *ret, const int64_t *a, int sign,
                    const int64_t *b)
{
    for (uint32_t i = 0; i < DOWN + trial->scenario->service_count; i++) {
        ret[i] = a[i] == SIM_NEVER ? SIM_NEVER : a[i] + sign * b[i];
    }
}

/* Until the run ends, its totals are those up to this state. */
static struct verify_remainder *begin_remainder(const struct verify_trial *trial,
                                                struct sim_digest digest)
{
    struct verify_remainder *remainder = xmalloc(sizeof *remainder + totals_size(trial));
    remainder->digest = digest;
    remainder->look_backs = verify_trial_look_backs(trial);
    read_totals(trial, remainder->totals);
    return remainder;
}

/* ---- until a fault ends ---- */

static struct verify_stop *find_stop(const struct verify_reuse *reuse, struct sim_digest digest)
{
    for (uint32_t i = 1; i <= reuse->stop_count; i++) { /* the latest first */
        struct verify_stop *stop =
            reuse->stops[(reuse->next_stop + reuse->stop_count - i) % reuse->stop_count];
        if (stop != NULL && is_same(stop->digest, digest)) {
            return stop;
        }
    }
    return NULL;
}

/* Replaces the oldest one. */
static struct verify_stop *add_stop(struct verify_reuse *reuse, const struct verify_trial *trial,
                                    struct sim_digest digest)
{
    if (reuse->stops == NULL) {
        const struct scenario *s = trial->scenario;
        size_t estimate =
            (4096 + (size_t)64 * s->update_count) * s->node_count + (size_t)256 * s->role_count;
        reuse->stop_count = (uint32_t)MIN(STOPS_BYTES / estimate + 1, STOPS_MAX);
        reuse->stops = xcalloc(reuse->stop_count, sizeof(struct verify_stop *));
    }
    free_stop(reuse->stops[reuse->next_stop]);
    struct verify_stop *stop = xcalloc(1, sizeof *stop + totals_size(trial));
    stop->digest = digest;
    reuse->stops[reuse->next_stop] = stop;
    reuse->next_stop = (reuse->next_stop + 1) % reuse->stop_count;
    return stop;
}

/* Returns the last state with a snapshot that follows `stop` up to the time `until`, or else
 * `stop`. Adds the way there to `totals`. */
static struct verify_stop *follow(const struct verify_reuse *reuse,
                                  const struct verify_trial *trial, struct verify_stop *stop,
                                  sim_nsec until, int64_t *totals)
{
    CAU_OWNED int64_t *sum = xmemdup(totals, 1, totals_size(trial));
    struct verify_stop *last = stop, *next;
    while (stop->has_next && sum[TIME] + stop->totals[TIME] <= until &&
           (next = find_stop(reuse, stop->next)) != NULL) {
        combine(trial, sum, sum, 1, stop->totals);
        stop = next;
        if (has_trial(stop)) {
            last = stop;
            memcpy(totals, sum, totals_size(trial));
        }
    }
    return last;
}

static bool has_foreign_past(const struct verify_trial *trial, uint32_t look_backs)
{
    return trial->jumped && look_backs != trial->look_backs_at_jump;
}

static void jump(struct verify_trial *trial, const struct verify_stop *stop, const int64_t *totals)
{
    verify_trial_drop(trial);
    verify_trial_copy(trial, &stop->trial);
    write_totals(trial, totals);
    trial->jumped = true;
    trial->look_backs_at_jump = verify_trial_look_backs(trial);
}

void verify_reuse_advance(struct verify_reuse *reuse, struct verify_trial *trial,
                          struct verify_variant *variant, const struct verify_fault *fault)
{
    sim_nsec until = fault->when.at + fault->lasts - 1;
    CAU_OWNED int64_t *totals = xmalloc(totals_size(trial));
    struct verify_stop *previous = NULL;
    struct sim_digest digest;
    sim_nsec turn_began = world_time(trial) + trial->shift;
    free(reuse->last_stop);
    reuse->last_stop = NULL;
    while (verify_trial_next_turn(trial, until)) {
        uint32_t looked = verify_trial_look_backs(trial);
        sim_nsec now = world_time(trial) + trial->shift, turn = now - turn_began;
        turn_began = now;
        if (has_foreign_past(trial, looked) || !verify_trial_digest(trial, &digest)) {
            continue;
        }
        read_totals(trial, totals);
        if (previous != NULL && looked == reuse->last_stop->look_backs) {
            combine(trial, previous->totals, totals, -1, reuse->last_stop->totals);
            previous->next = digest;
            previous->has_next = true;
        }
        struct verify_stop *here = find_stop(reuse, digest);
        here = here != NULL ? here : add_stop(reuse, trial, digest);
        previous = follow(reuse, trial, here, until, totals);
        if (previous != here) {
            jump(trial, previous, totals);
            verify_variant_extend(variant, sim_play_world(trial->run.play), fault, trial->shift);
            reuse->jumps++;
            turn_began = totals[TIME];
        } else if (!has_trial(here) && (here->was_last || until - now <= 2 * turn)) {
            verify_trial_copy(&here->trial, trial);
        }
        free(reuse->last_stop);
        reuse->last_stop = begin_remainder(trial, previous->digest);
    }
    if (previous != NULL) {
        previous->was_last = true;
    }
}

/* ---- until the run ends ---- */

static struct verify_remainder **slot_of(struct verify_reuse *reuse, struct sim_digest digest)
{
    if (reuse->remainders == NULL) {
        reuse->remainders = xcalloc(REMAINDERS, sizeof(struct verify_remainder *));
    }
    return &reuse->remainders[(digest.low ^ digest.high) % REMAINDERS];
}

static void end_remainder(struct verify_remainder *remainder, const struct verify_trial *trial,
                          const struct verify_measures *measures)
{
    CAU_OWNED int64_t *totals = xmalloc(totals_size(trial));
    totals[TIME] = measures->end;
    totals[NO_QUORUM] = measures->no_quorum;
    totals[MOMENTS] = trial->moments.count;
    memcpy(&totals[DOWN], measures->down, trial->scenario->service_count * sizeof *totals);
    combine(trial, remainder->totals, totals, -1, remainder->totals);
    remainder->measures = *measures;
    remainder->start = measures->end - measures->length;
}

/* Ends the trial if the rest of its run after `state` is known. */
static bool finish_early(struct verify_reuse *reuse, const struct verify_remainder *state,
                         struct verify_trial *trial, struct verify_measures *ret)
{
    const struct verify_remainder *known = *slot_of(reuse, state->digest);
    if (known == NULL || !is_same(known->digest, state->digest)) {
        return false;
    }
    CAU_OWNED int64_t *totals = xmalloc(totals_size(trial));
    combine(trial, totals, known->totals, 1, state->totals);
    *ret = known->measures;
    ret->end = totals[TIME];
    ret->length = ret->end - known->start;
    ret->no_quorum = totals[NO_QUORUM];
    ret->down = xmemdup(&totals[DOWN], trial->scenario->service_count, sizeof *ret->down);
    trial->moments.count = (uint32_t)totals[MOMENTS];
    trial->look_backs = verify_trial_look_backs(trial);
    verify_trial_drop(trial);
    reuse->ended_early++;
    return true;
}

/* The trial's next state from which the rest could be known; NULL if its run is over first. */
static struct verify_remainder *next_state(struct verify_trial *trial)
{
    struct sim_digest digest;
    while (verify_trial_next_turn(trial, SIM_NEVER)) {
        if (verify_trial_end_of_faults(trial) == world_time(trial) &&
            verify_trial_digest(trial, &digest)) {
            return begin_remainder(trial, digest);
        }
    }
    return NULL;
}

/* The state at the last stop of the trunk, with the time that its fault still had to last. */
static struct verify_remainder *state_at_last_stop(const struct verify_reuse *reuse,
                                                   const struct verify_trial *trial,
                                                   const struct verify_fault *fault)
{
    struct verify_remainder *state =
        xmemdup(reuse->last_stop, 1, sizeof *state + totals_size(trial));
    if (fault->lasts != SIM_NEVER) {
        sim_digest_add_number(&state->digest, fault->when.at + fault->lasts - state->totals[TIME]);
    }
    return state;
}

bool verify_reuse_finish(struct verify_reuse *reuse, struct verify_trial *trial,
                         const struct verify_fault *fault, struct verify_measures *ret)
{
    struct verify_remainder *unknown[REMAINDERS_PER_TRIAL];
    uint32_t misses = 0;
    bool has_stop = fault != NULL && reuse->last_stop != NULL;
    struct verify_remainder *state =
        has_stop ? state_at_last_stop(reuse, trial, fault) : next_state(trial);
    while (state != NULL && !finish_early(reuse, state, trial, ret)) {
        unknown[misses++] = state;
        state = misses < REMAINDERS_PER_TRIAL ? next_state(trial) : NULL;
    }
    if (state == NULL) {
        verify_trial_finish(trial, ret);
    }
    free(state);
    for (uint32_t i = 0; i < misses; i++) {
        struct verify_remainder **slot = slot_of(reuse, unknown[i]->digest);
        if (unknown[i]->look_backs != trial->look_backs || ret->end > LATEST) {
            free(unknown[i]);
            continue;
        }
        end_remainder(unknown[i], trial, ret);
        free(*slot);
        *slot = unknown[i];
    }
    if (has_foreign_past(trial, trial->look_backs)) {
        free(ret->down);
        return false;
    }
    return true;
}
