/* See cases.h. The replays run in the pool, because a defect may crash them. */
#include "sim/study/verify/cases.h"

#include "core/util/owned.h"
#include "sim/study/pool.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define WIDE_TRIES 8u /* moments that are tried as a better place for a fault */
#define MSEC       INT64_C(1000000)

struct maker {
    struct verify_cases *cases;
    uint32_t handed_out;
};

sim_nsec verify_case_exposure(const struct verify_case *one)
{
    const struct verify_result *result = &one->result;
    if (result->placement.count != 1 || verify_kinds[result->placement.faults[0].kind].timeless ||
        sim_timing_is_about_restarts(result->timing)) {
        return SIM_NEVER;
    }
    return verify_findings_exposure(one->pass->findings, &one->pass->space, result);
}

char *verify_case_write(const struct verify_case *one, const char *name, const char *note)
{
    const struct verify_space *space = &one->pass->space;
    CAU_OWNED char *own_name = xstrdup(name);
    CAU_OWNED char *own_note = xstrdup(note);
    struct verify_variant variant;
    struct scenario *scenario = &variant.scenario;
    const char *why = NULL;
    verify_variant_init(&variant, &space->base, &one->result.placement, one->form);
    scenario->name = own_name;
    scenario->note = own_note;
    scenario->seed = space->judge.seed;
    if (one->result.harm != VERIFY_DEFECT && !scenario_contended(scenario, &why)) {
        scenario->expect.given = one->result.status != CAU_STATUS_NONE;
        scenario->expect.status = one->result.status;
        scenario->expect.error = one->result.why;
    }
    char *text = scenario_write_brief(scenario);
    verify_variant_done(&variant);
    return text;
}

/* Gives the case the figures of these measures, and frees them. */
static void assess(struct verify_measures *measures, struct verify_case *one)
{
    const struct verify_space *space = &one->pass->space;
    const struct verify_placement placement = one->result.placement;
    struct verify_measures idle = {0};
    verify_judge_idle(&space->judge, &placement, &idle);
    verify_judge(&space->judge, &placement, measures, &idle, &one->result);
    if (one->is_failover && one->result.harm == VERIFY_LEFT_OUT) {
        one->result.harm = VERIFY_INCOMPLETE; /* it is shown for its downtime */
    }
    memcpy(one->violation, measures->violation, sizeof one->violation);
    if (one->measure != NULL) {
        const struct scenario *scenario = &space->base.scenario;
        one->measured = verify_measured(scenario, one->measure, measures);
        if (one->measure->quantity == SIM_DOWNTIME) {
            uint32_t service = one->measure->service != SIM_ANY_SERVICE
                                   ? one->measure->service
                                   : verify_longest_down(scenario, measures);
            verify_result_set_service(scenario, measures, &idle, service, &one->result);
        }
    }
    free(idle.down);
    free(measures->down);
}

static bool is_as_bad(const struct verify_case *other, const struct verify_case *one)
{
    if (one->measure != NULL) {
        return other->measured >= one->measured;
    }
    return other->result.harm == one->result.harm &&
           strcmp(other->result.rule, one->result.rule) == 0 &&
           verify_compare(&other->result, &one->result) >= 0;
}

static void drop_needless_faults(struct verify_case *one)
{
    for (uint32_t i = one->result.placement.count; i-- > 0 && one->result.placement.count > 1;) {
        struct verify_case fewer = *one;
        struct verify_placement *placement = &fewer.result.placement;
        struct verify_measures measures;
        memmove(&placement->faults[i], &placement->faults[i + 1],
                (--placement->count - i) * sizeof placement->faults[0]);
        verify_space_replay(&one->pass->space, placement, &measures);
        assess(&measures, &fewer);
        if (is_as_bad(&fewer, one)) {
            *one = fewer;
        }
    }
}

/* The widest moment that is narrower than `than`, or as wide and later; NULL: none is left. With
 * `than` NULL the widest of all. */
static const struct verify_moment *next_widest(const struct verify_moments *moments,
                                               const struct verify_moment *than)
{
    const struct verify_moment *best = NULL;
    for (const struct verify_moment *at = moments->list; at < moments->list + moments->count;
         at++) {
        bool left =
            than == NULL || at->width < than->width || (at->width == than->width && at > than);
        best = left && (best == NULL || at->width > best->width) ? at : best;
    }
    return best;
}

/* Of equally bad placements the search keeps the first, at the very edge of the danger. Real nodes
 * have other timing, so a single fault moves to the middle of a long moment if it does the same
 * there. */
static void move_off_the_edge(struct verify_case *one)
{
    const struct verify_placement *placement = &one->result.placement;
    const struct verify_moment *moment = NULL;
    if (placement->count != 1 || verify_kinds[placement->faults[0].kind].timeless) {
        return;
    }
    for (uint32_t tries = 0; tries < WIDE_TRIES;) {
        struct verify_case moved = *one;
        struct verify_when *when = &moved.result.placement.faults[0].when;
        struct verify_measures measures;
        moment = next_widest(&one->pass->space.plain.moments, moment);
        if (moment == NULL) {
            return;
        }
        if (moment->when.node != when->node) {
            continue;
        }
        tries++;
        *when = moment->when;
        when->at += moment->width / 2 / MSEC * MSEC;
        verify_space_replay(&one->pass->space, &moved.result.placement, &measures);
        assess(&measures, &moved);
        if (is_as_bad(&moved, one) && is_as_bad(one, &moved)) {
            *one = moved;
            return;
        }
    }
}

/* Replays the case from its text. False with a sentence (malloc'd): that cannot be read. */
static bool replay_text(struct verify_case *one, char **reterr_why)
{
    CAU_OWNED char *text = verify_case_write(one, "case", "");
    struct scenario *scenario = scenario_read(text, strlen(text), NULL, reterr_why);
    struct verify_measures measures;
    struct verify_trial trial;
    bool begun =
        scenario != NULL && verify_trial_begin(&trial, scenario, scenario->seed, reterr_why);
    if (begun) {
        verify_trial_finish(&trial, &measures);
        assess(&measures, one);
    }
    scenario_free(scenario);
    return begun;
}

static bool make(void *ctx, uint32_t cell, uint64_t run, void *row)
{
    const struct maker *maker = ctx;
    struct verify_case one = maker->cases->list[run], by_state;
    struct verify_measures measures;
    CAU_OWNED char *why = NULL;
    bool replayed = true;
    (void)cell;
    verify_space_find(&one.pass->space, one.id, &one.result.placement);
    if (!one.crashed) {
        verify_space_replay(&one.pass->space, &one.result.placement, &measures);
        assess(&measures, &one);
        drop_needless_faults(&one);
        move_off_the_edge(&one);
        by_state = one;
        by_state.form = VERIFY_BY_STATE;
        replayed = replay_text(&one, &why) && replay_text(&by_state, &why);
        if (replayed && is_as_bad(&by_state, &one) && is_as_bad(&one, &by_state)) {
            one = by_state;
        }
    }
    if (replayed) {
        *(struct verify_case *)row = one;
    } else {
        snprintf(row, sizeof one, "a case cannot be replayed: %s", why);
    }
    return replayed;
}

static bool next(void *ctx, struct sim_task *ret)
{
    struct maker *maker = ctx;
    return sim_task_cut(ret, 1, &maker->handed_out, maker->cases->count);
}

static bool took(void *ctx, uint32_t cell, uint64_t run, const void *row, char **reterr_why)
{
    struct verify_case *one = &((struct maker *)ctx)->cases->list[run];
    (void)cell;
    (void)reterr_why;
    if (row != NULL) {
        *one = *(const struct verify_case *)row;
    } else {
        one->crashed = true;
        one->result.harm = VERIFY_DEFECT;
    }
    return true;
}

int verify_cases_make(const struct verify_timings *timings, struct verify_cases *ret,
                      char **reterr_why)
{
    struct maker maker = {.cases = ret};
    const struct sim_pool pool = {.ctx = &maker,
                                  .jobs = timings->search.jobs,
                                  .row_size = sizeof(struct verify_case),
                                  .next = next,
                                  .make = make,
                                  .took = took};
    verify_cases_select(timings, ret);
    return sim_pool_run(&pool, reterr_why);
}
