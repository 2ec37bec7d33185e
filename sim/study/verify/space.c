/* See space.h. */
#include "sim/study/verify/space.h"

#include "core/util/alloc.h"
#include "sim/study/verify/storage.h"

#include <stdlib.h>

uint32_t verify_space_timed_count(const struct verify_space *space)
{
    return space->catalog.count - space->catalog.timeless;
}

static const struct verify_fault *last_of(const struct verify_placement *placement)
{
    return &placement->faults[placement->count - 1];
}

/* Timeless faults come first in a placement and in the catalog's order, so each set occurs once. */
static uint32_t first_timeless(const struct verify_space *space,
                               const struct verify_placement *placement)
{
    for (uint32_t i = 0; placement->count > 0 && i < space->catalog.timeless; i++) {
        if (verify_is_same_fault(&space->catalog.faults[i], last_of(placement))) {
            return i + 1;
        }
    }
    return placement->count > 0 ? space->catalog.timeless : 0;
}

static uint64_t size_of(const struct verify_space *space, const struct verify_placement *placement,
                        uint32_t moments)
{
    return space->catalog.timeless - first_timeless(space, placement) +
           (uint64_t)moments * verify_space_timed_count(space);
}

static void begin(const struct verify_space *space, const struct verify_variant *variant,
                  struct verify_trial *ret)
{
    char *why = NULL;
    if (!verify_trial_begin(ret, &variant->scenario, space->judge.seed, &why)) {
        abort(); /* the same options have been accepted for the run without faults */
    }
}

/* Runs it from its start, and counts or keeps its moments. */
static void run_whole(const struct verify_space *space, const struct verify_placement *placement,
                      bool keep, struct verify_moments *ret_moments, struct verify_measures *ret)
{
    struct verify_variant variant;
    struct verify_trial trial;
    sim_nsec from = placement->count > 0 ? last_of(placement)->when.at : 0;
    verify_variant_init(&variant, &space->base, placement, VERIFY_BY_TIME);
    begin(space, &variant, &trial);
    if (keep) {
        verify_moments_keep(&trial.moments, variant.scenario.node_count);
    }
    if (from > 0) {
        sim_play_until(trial.run.play, from - 1);
        verify_moments_restart(&trial.moments, from);
    }
    verify_trial_finish(&trial, ret);
    *ret_moments = trial.moments;
    verify_variant_done(&variant);
}

void verify_space_replay(const struct verify_space *space, const struct verify_placement *placement,
                         struct verify_measures *ret)
{
    struct verify_moments moments = {0};
    run_whole(space, placement, false, &moments, ret);
}

static void course_init(struct verify_space *space, const struct verify_placement *placement,
                        struct verify_course *ret, struct verify_measures *ret_measures)
{
    *ret = (struct verify_course){.placement = *placement,
                                  .first_timeless = first_timeless(space, placement)};
    if (placement->count == 0) {
        run_whole(space, placement, true, &ret->moments, ret_measures);
    } else {
        struct verify_trial trial;
        verify_snapshots_begin(&space->snapshots, &space->base, space->judge.seed, placement,
                               &trial);
        verify_moments_restart(&trial.moments, last_of(placement)->when.at);
        verify_trial_finish(&trial, ret_measures);
        ret->moments = trial.moments;
    }
    ret->size = size_of(space, placement, ret->moments.count);
}

static void course_clear(struct verify_course *course)
{
    verify_moments_done(&course->moments);
    free(course->storage_durations);
}

/* Keeps the finest rank of moments that fits, and if none does, key moments at equal distances. */
static void thin_out(struct verify_moments *moments, uint64_t most)
{
    uint32_t up_to[VERIFY_IDLE_MOMENT + 1] = {0}, rank = VERIFY_IDLE_MOMENT, seen = 0, kept = 0;
    for (uint32_t i = 0; i < moments->count; i++) {
        for (uint32_t r = moments->list[i].rank; r <= VERIFY_IDLE_MOMENT; r++) {
            up_to[r]++;
        }
    }
    while (rank > 0 && up_to[rank] > most && up_to[rank - 1] > 0) {
        rank--;
    }
    for (uint32_t i = 0; i < moments->count; i++) {
        if (moments->list[i].rank <= rank && ++seen * most / up_to[rank] > kept) {
            sim_nsec earlier = kept == 0 && i > 0 ? moments->list[0].width : 0;
            moments->list[kept] = moments->list[i];
            moments->list[kept++].width += earlier;
        } else if (i > 0) { /* a moment that stays also stands for this one's time */
            moments->list[kept > 0 ? kept - 1 : 0].width += moments->list[i].width;
        }
    }
    moments->count = kept;
    moments->step_count = 0;
}

/* Keeps the moments at which a node has just left, and at least `least` are absent. During a long
 * absence, a later fault cannot cost quorum unless one at this moment does. */
static void keep_departures(struct verify_moments *moments, uint32_t least)
{
    uint32_t kept = 0, before = 0, most = 0;
    for (uint32_t i = 0; i < moments->count; i++) {
        most = moments->list[i].when.absent > most ? moments->list[i].when.absent : most;
    }
    for (uint32_t i = 0; i < moments->count; i++) {
        struct verify_moment moment = moments->list[i];
        if (moment.when.absent > before && moment.when.absent >= least) {
            moment.rank = moment.when.absent == most ? VERIFY_KEY_MOMENT : VERIFY_COARSE_MOMENT;
            moments->list[kept++] = moment;
        }
        before = moment.when.absent;
    }
    moments->count = kept;
    moments->step_count = 0;
}

bool verify_space_init(struct verify_space *ret, const struct scenario *scenario,
                       const struct verify_space_options *options, char **reterr_why)
{
    const struct verify_placement none = {0};
    struct verify_measures planned;
    struct verify_trial trial;
    *ret = (struct verify_space){
        .judge = {.seed = options->seed},
        .snapshots = {.reuses = !options->plain, .unchecked = options->costs_only},
        .quorum_only = options->quorum_only};
    verify_base_init(&ret->base, scenario, options->timing);
    if (!verify_trial_begin(&trial, &ret->base.scenario, options->seed, reterr_why)) {
        verify_base_done(&ret->base);
        return false;
    }
    verify_trial_drop(&trial);
    course_init(ret, &none, &ret->plain, &planned);
    verify_catalog_init(&ret->catalog, &ret->base.scenario, &ret->plain.moments.started,
                        options->kinds, options->permanent,
                        verify_has_replicated_storage(scenario));
    ret->plain.size = size_of(ret, &none, ret->plain.moments.count);
    ret->idle = xcalloc(ret->catalog.count, sizeof *ret->idle);
    ret->full_disk = xcalloc(ret->plain.moments.write_count, sizeof *ret->full_disk);
    verify_judge_init(&ret->judge, &ret->base, options->seed, &planned);
    if (sim_timing_is_about_restarts(options->timing)) {
        keep_departures(&ret->plain.moments, options->timing.kind == SIM_TIMING_OVERLAP ? 1 : 2);
        ret->plain.size = size_of(ret, &none, ret->plain.moments.count);
    }
    if (options->singles_max > 0 && ret->plain.size > options->singles_max &&
        !(options->complete >> options->timing.kind & 1) && verify_space_timed_count(ret) > 0) {
        uint64_t most = options->singles_max / verify_space_timed_count(ret);
        thin_out(&ret->plain.moments, most > 0 ? most : 1);
        ret->plain.size = size_of(ret, &none, ret->plain.moments.count);
    }
    return true;
}

void verify_space_done(struct verify_space *space)
{
    verify_snapshots_clear(&space->snapshots);
    for (uint32_t i = 0; i < space->catalog.count; i++) {
        free(space->idle[i].down);
    }
    free(space->idle);
    for (uint32_t i = 0; i < space->plain.moments.write_count; i++) {
        free(space->full_disk[i].down);
    }
    free(space->full_disk);
    course_clear(&space->plain);
    course_clear(&space->drawn);
    free(space->drawn_measures.down);
    verify_judge_done(&space->judge);
    verify_catalog_done(&space->catalog);
    verify_base_done(&space->base);
}

static uint64_t gcd(uint64_t a, uint64_t b)
{
    while (b != 0) {
        uint64_t rest = a % b;
        a = b;
        b = rest;
    }
    return a;
}

/* A permutation of 0 .. size - 1 that puts neighbours far apart; `salt` rotates it. */
static uint64_t shuffle(uint64_t index, uint64_t size, uint64_t salt)
{
    __extension__ typedef unsigned __int128 wide;
    uint64_t stride = (uint64_t)((double)size * 0.6180339887) + 1;
    while (gcd(stride, size) != 1) {
        stride++;
    }
    return (uint64_t)(((wide)index * stride + salt) % size);
}

static uint64_t scramble(uint64_t x)
{
    x = (x ^ x >> 31) * UINT64_C(0x9e3779b97f4a7c15);
    return x ^ x >> 29;
}

static void split(const struct verify_space *space, const struct verify_course *course,
                  uint64_t number, uint32_t *ret_fault, uint32_t *ret_moment)
{
    uint32_t timeless = space->catalog.timeless - course->first_timeless;
    if (number < timeless) {
        *ret_fault = course->first_timeless + (uint32_t)number;
        *ret_moment = UINT32_MAX;
        return;
    }
    uint64_t place = (number - timeless) % verify_space_timed_count(space);
    if (course->placement.count > 0) { /* so that one draw has faults of many kinds */
        place = shuffle(place, verify_space_timed_count(space), 0);
    }
    *ret_fault = space->catalog.timeless + (uint32_t)place;
    *ret_moment = (uint32_t)((number - timeless) / verify_space_timed_count(space));
}

void verify_space_split(const struct verify_space *space, uint64_t number, uint32_t *ret_fault,
                        uint32_t *ret_moment)
{
    split(space, &space->plain, number, ret_fault, ret_moment);
}

uint64_t verify_space_idle_size(const struct verify_space *space)
{
    uint64_t moments = 0;
    for (uint32_t i = 0; i < space->plain.moments.count; i++) {
        moments += space->plain.moments.list[i].rank == VERIFY_IDLE_MOMENT;
    }
    return moments * verify_space_timed_count(space);
}

static bool has_same_target(const struct verify_fault *a, const struct verify_fault *b)
{
    return verify_kinds[a->kind].cause == verify_kinds[b->kind].cause && a->target == b->target;
}

uint32_t verify_space_target_end(const struct verify_space *space, uint32_t fault)
{
    const struct verify_fault *faults = space->catalog.faults;
    uint32_t end = fault + 1;
    while (end < space->catalog.count && has_same_target(&faults[end], &faults[fault])) {
        end++;
    }
    return end;
}

uint64_t verify_space_order(const struct verify_space *space, uint64_t place)
{
    const struct verify_fault *faults = &space->catalog.faults[space->catalog.timeless];
    uint64_t moments = space->plain.moments.count;
    if (place < space->catalog.timeless) {
        return place;
    }
    place -= space->catalog.timeless;
    uint32_t timeless = space->catalog.timeless;
    uint64_t first = place / moments;
    uint64_t end = verify_space_target_end(space, timeless + (uint32_t)first) - timeless;
    while (first > 0 && has_same_target(&faults[first - 1], &faults[first])) {
        first--;
    }
    place -= first * moments;
    return space->catalog.timeless + place / (end - first) * verify_space_timed_count(space) +
           first + place % (end - first);
}

/* Is a coordinator dead at that time, and its successor still to come? */
static bool awaits_successor(const struct verify_placement *placement, sim_nsec at)
{
    for (uint32_t i = 0; i < placement->count; i++) {
        const struct verify_fault *fault = &placement->faults[i];
        if (fault->kind == VERIFY_COORDINATOR_DEATH && at - fault->when.at <= fault->lasts) {
            return true;
        }
    }
    return false;
}

/* Sets the duration of the degraded storage that `placement` adds to `course` at that moment. */
static void set_storage_duration(const struct verify_space *space, struct verify_course *course,
                                 uint32_t moment, struct verify_placement *placement)
{
    struct verify_fault *fault = &placement->faults[placement->count - 1];
    if (course->storage_durations == NULL || course->storage_moment != moment) {
        free(course->storage_durations);
        course->storage_durations =
            verify_storage_durations(&space->base, space->judge.seed, placement);
        course->storage_moment = moment;
    }
    fault->lasts = course->storage_durations[fault->duration_rank - 1];
}

static bool extend(const struct verify_space *space, struct verify_course *course, uint64_t number,
                   struct verify_placement *ret)
{
    uint32_t index = 0, moment = 0;
    if (number >= course->size) {
        return false;
    }
    split(space, course, number, &index, &moment);
    struct verify_fault fault = space->catalog.faults[index];
    if (moment != UINT32_MAX) {
        fault.when = course->moments.list[moment].when;
    }
    *ret = course->placement;
    ret->faults[ret->count++] = fault;
    if (fault.duration_rank > 0) {
        set_storage_duration(space, course, moment, ret);
    }
    return (fault.kind != VERIFY_COORDINATOR_DEATH && fault.kind != VERIFY_COORDINATOR_CUT) ||
           !awaits_successor(&course->placement, fault.when.at);
}

/* Draw d has the first fault d mod P of a shuffled order, and the (d div P)-th block of numbers on
 * its course. The middle fault of three is random. */
static void draw(struct verify_space *space, uint32_t faults, uint64_t number)
{
    struct verify_course *course = &space->drawn;
    uint64_t singles = space->plain.size, salt = scramble(space->judge.seed + faults);
    uint64_t first = shuffle(number % singles, singles, salt), round = number / singles;
    struct verify_placement placement;
    bool found = extend(space, &space->plain, first, &placement);
    while (found) {
        course_clear(course);
        free(space->drawn_measures.down);
        course_init(space, &placement, course, &space->drawn_measures);
        if (placement.count + 1 == faults) {
            break;
        }
        found = course->size > 0 &&
                extend(space, course, scramble(number + salt) % course->size, &placement);
    }
    uint64_t blocks = found ? (course->size + VERIFY_DRAW - 1) / VERIFY_DRAW : 0;
    space->drawn_first = round < blocks
                             ? shuffle(round, blocks, scramble(first + salt)) * VERIFY_DRAW
                             : course->size;
}

bool verify_space_find(struct verify_space *space, struct verify_id id,
                       struct verify_placement *ret)
{
    uint64_t number = id.faults > 1 ? id.number / VERIFY_DRAW : 0;
    if (id.faults != space->drawn_id.faults || number != space->drawn_id.number) {
        verify_snapshots_clear(&space->snapshots);
        space->drawn_id = (struct verify_id){number, id.faults};
        if (id.faults > 1) {
            draw(space, id.faults, number);
        }
    }
    if (id.faults == 0) {
        *ret = space->plain.placement;
        return true;
    }
    return id.faults == 1
               ? extend(space, &space->plain, id.number, ret)
               : extend(space, &space->drawn, space->drawn_first + id.number % VERIFY_DRAW, ret);
}

void verify_space_run(struct verify_space *space, const struct verify_placement *placement,
                      struct verify_measures *ret, uint64_t *ret_size)
{
    struct verify_moments moments = {0};
    bool branches =
        placement->count > 0 && !verify_kinds[last_of(placement)->kind].timeless &&
        last_of(placement)->kind != VERIFY_FAILED_MONITOR; /* a snapshot has no fail counts */
    if (branches && space->quorum_only && space->judge.planned.no_quorum == 0 &&
        verify_snapshots_keep_quorum(&space->snapshots, &space->base, space->judge.seed,
                                     placement)) {
        *ret = space->judge.planned;
        ret->down = xmemdup(ret->down, space->base.scenario.service_count, sizeof *ret->down);
    } else if (!branches || !verify_snapshots_run(&space->snapshots, &space->base,
                                                  space->judge.seed, placement, &moments, ret)) {
        run_whole(space, placement, false, &moments, ret);
    }
    *ret_size = size_of(space, placement, moments.count);
}
