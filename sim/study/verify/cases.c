/* See cases.h. The replays run in the pool, because a defect may crash them. */
#include "sim/study/verify/cases.h"

#include "core/util/owned.h"
#include "scenarios/format/write.h"
#include "sim/study/pool.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CASES_MAX                                                                                  \
    (VERIFY_DEFECTS_MAX + VERIFY_FAULTS_MAX * VERIFY_HARMS * VERIFY_CAUSES + SIM_REQUIREMENTS_MAX)

#define WIDE_TRIES 8u /* moments that are tried as a better place for a fault */
#define MSEC       INT64_C(1000000)

struct maker {
    const struct verify_search *search;
    const struct verify_findings *findings;
    struct verify_cases *cases;
    uint32_t handed_out;
};

static struct verify_case *add_group(struct maker *maker, const struct verify_group *group)
{
    struct verify_case *one = &maker->cases->list[maker->cases->count++];
    *one = (struct verify_case){.id = group->id,
                                .result = group->worst,
                                .count = group->count,
                                .kinds = group->kinds,
                                .requirement = UINT32_MAX};
    return one;
}

/* As the clients of the services see it. */
static int worst_first(const void *a, const void *b)
{
    const struct verify_case *x = a, *y = b;
    sim_nsec down_x = x->result.with_run.down, down_y = y->result.with_run.down;
    if (x->result.harm != VERIFY_LEFT_OUT && down_x != down_y) {
        return down_x > down_y ? -1 : 1;
    }
    int order = verify_compare(&y->result, &x->result);
    return order != 0 ? order : (x->id.number > y->id.number) - (x->id.number < y->id.number);
}

/* The groups of single faults with these harms. Returns how many there are. */
static uint32_t add_singles(struct maker *maker, enum verify_harm least, enum verify_harm most)
{
    uint32_t first = maker->cases->count;
    for (uint32_t harm = least; harm <= most; harm++) {
        for (uint32_t cause = 0; cause < VERIFY_CAUSES; cause++) {
            const struct verify_group *group = &maker->findings->groups[0][harm][cause];
            if (group->count > 0) {
                add_group(maker, group)->danger =
                    verify_findings_danger(maker->findings, maker->search->space, harm, cause);
            }
        }
    }
    qsort(&maker->cases->list[first], maker->cases->count - first, sizeof *maker->cases->list,
          worst_first);
    return maker->cases->count - first;
}

/* Several faults are shown only where the run is to blame, and fewer cannot do about as much. */
static void add_combination(struct maker *maker, uint32_t faults, uint32_t harm)
{
    const struct verify_group *group = &maker->findings->groups[faults - 1][harm][0];
    bool is_new = group->count > 0;
    for (uint32_t fewer = 1; fewer < faults; fewer++) {
        for (uint32_t cause = 0; cause < VERIFY_CAUSES; cause++) {
            const struct verify_group *known = &maker->findings->groups[fewer - 1][harm][cause];
            is_new &= known->count == 0 || verify_is_much_worse(&group->worst, &known->worst);
        }
    }
    if (is_new) {
        add_group(maker, group);
    }
}

static void select_cases(struct maker *maker)
{
    const struct verify_findings *findings = maker->findings;
    for (uint32_t i = 0; i < findings->defect_count; i++) {
        add_group(maker, &findings->defects[i])->crashed =
            findings->defects[i].worst.rule[0] == '\0';
    }
    if (add_singles(maker, VERIFY_OUTAGE, VERIFY_QUORUM) == 0 && findings->failovers.count > 0) {
        add_group(maker, &findings->failovers)->is_failover = true;
    }
    add_singles(maker, VERIFY_OUTAGE_ANYWAY, VERIFY_QUORUM_ANYWAY);
    for (uint32_t faults = 2; faults <= VERIFY_FAULTS_MAX; faults++) {
        add_combination(maker, faults, VERIFY_QUORUM);
        add_combination(maker, faults, VERIFY_OUTAGE);
    }
    add_singles(maker, VERIFY_LEFT_OUT, VERIFY_LEFT_OUT);
    for (uint32_t i = 0; i < maker->search->requirement_count; i++) {
        if (findings->extremes[i].value > maker->search->requirements[i].limit) {
            maker->cases->list[maker->cases->count++] =
                (struct verify_case){.id = findings->extremes[i].id,
                                     .measured = findings->extremes[i].value,
                                     .requirement = i};
        }
    }
}

uint32_t verify_worst_singles(const struct verify_cases *cases, const struct verify_case *ret[2])
{
    const struct verify_case *first[2] = {NULL, NULL};
    for (uint32_t i = cases->count; i-- > 0;) {
        const struct verify_case *one = &cases->list[i];
        if (one->requirement == UINT32_MAX && one->id.faults == 1 &&
            one->result.harm != VERIFY_DEFECT) {
            first[verify_happens_anyway(&one->result)] = one;
        }
    }
    const struct verify_case *own = first[0], *anyway = first[1];
    bool swap = anyway != NULL && (own == NULL || own->is_failover ||
                                   anyway->result.with_run.down > own->result.with_run.down);
    ret[0] = first[swap];
    ret[1] = first[!swap];
    return (uint32_t)(own != NULL) + (anyway != NULL);
}

char *verify_case_write(const struct verify_space *space, const struct verify_case *one,
                        const char *name, const char *note)
{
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
    char *text = scenario_write_redacted(scenario);
    verify_variant_done(&variant);
    return text;
}

/* Gives the case the figures of these measures, and frees them. */
static void assess(const struct verify_search *search, struct verify_measures *measures,
                   struct verify_case *one)
{
    const struct verify_space *space = search->space;
    const struct verify_placement placement = one->result.placement;
    struct verify_measures idle = {0};
    verify_judge_idle(&space->judge, &placement, &idle);
    verify_judge(&space->judge, &placement, measures, &idle, &one->result);
    if (one->is_failover && one->result.harm == VERIFY_LEFT_OUT) {
        one->result.harm = VERIFY_INCOMPLETE; /* it is shown for its downtime */
    }
    memcpy(one->violation, measures->violation, sizeof one->violation);
    if (one->requirement != UINT32_MAX) {
        const struct sim_requirement *requirement = &search->requirements[one->requirement];
        uint32_t service = requirement->service != SIM_ANY_SERVICE
                               ? requirement->service
                               : verify_longest_down(&space->base.scenario, measures);
        one->measured = verify_measured(&space->base.scenario, requirement, measures);
        if (requirement->quantity == SIM_DOWNTIME) {
            one->result.service = service;
            one->result.with_run.down = measures->down[service];
            one->result.without_run.down = idle.down[service];
        }
    }
    free(idle.down);
    free(measures->down);
}

static bool is_as_bad(const struct verify_case *other, const struct verify_case *one)
{
    if (one->requirement != UINT32_MAX) {
        return other->measured >= one->measured;
    }
    return other->result.harm == one->result.harm &&
           strcmp(other->result.rule, one->result.rule) == 0 &&
           verify_compare(&other->result, &one->result) >= 0;
}

static void drop_needless_faults(const struct verify_search *search, struct verify_case *one)
{
    for (uint32_t i = one->result.placement.count; i-- > 0 && one->result.placement.count > 1;) {
        struct verify_case fewer = *one;
        struct verify_placement *placement = &fewer.result.placement;
        struct verify_measures measures;
        memmove(&placement->faults[i], &placement->faults[i + 1],
                (--placement->count - i) * sizeof placement->faults[0]);
        verify_space_replay(search->space, placement, &measures);
        assess(search, &measures, &fewer);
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
static void move_off_the_edge(const struct verify_search *search, struct verify_case *one)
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
        moment = next_widest(&search->space->plain.moments, moment);
        if (moment == NULL) {
            return;
        }
        if (moment->when.node != when->node) {
            continue;
        }
        tries++;
        *when = moment->when;
        when->at += moment->width / 2 / MSEC * MSEC;
        verify_space_replay(search->space, &moved.result.placement, &measures);
        assess(search, &measures, &moved);
        if (is_as_bad(&moved, one) && is_as_bad(one, &moved)) {
            *one = moved;
            return;
        }
    }
}

/* Replays the case from its text. False with a sentence (malloc'd): that cannot be read. */
static bool replay_text(const struct verify_search *search, struct verify_case *one,
                        char **reterr_why)
{
    CAU_OWNED char *text = verify_case_write(search->space, one, "case", "");
    struct scenario *scenario = scenario_read(text, strlen(text), NULL, reterr_why);
    struct verify_measures measures;
    struct verify_trial trial;
    bool begun =
        scenario != NULL && verify_trial_begin(&trial, scenario, scenario->seed, reterr_why);
    if (begun) {
        verify_trial_finish(&trial, &measures);
        assess(search, &measures, one);
    }
    scenario_free(scenario);
    return begun;
}

static bool make(void *ctx, uint32_t cell, uint64_t run, void *row)
{
    const struct maker *maker = ctx;
    const struct verify_search *search = maker->search;
    struct verify_case one = maker->cases->list[run], by_state;
    struct verify_measures measures;
    CAU_OWNED char *why = NULL;
    bool replayed = true;
    (void)cell;
    verify_space_find(search->space, one.id, &one.result.placement);
    if (!one.crashed) {
        verify_space_replay(search->space, &one.result.placement, &measures);
        assess(search, &measures, &one);
        drop_needless_faults(search, &one);
        move_off_the_edge(search, &one);
        by_state = one;
        by_state.form = VERIFY_BY_STATE;
        replayed = replay_text(search, &one, &why) && replay_text(search, &by_state, &why);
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

int verify_cases_make(const struct verify_search *search, const struct verify_findings *findings,
                      struct verify_cases *ret, char **reterr_why)
{
    struct maker maker = {.search = search, .findings = findings, .cases = ret};
    const struct sim_pool pool = {.ctx = &maker,
                                  .jobs = search->jobs,
                                  .row_size = sizeof(struct verify_case),
                                  .next = next,
                                  .make = make,
                                  .took = took};
    *ret = (struct verify_cases){.list = xcalloc(CASES_MAX, sizeof *ret->list)};
    select_cases(&maker);
    return sim_pool_run(&pool, reterr_why);
}
