/* Chooses the cases to show from the findings of all timings. See cases.h. */
#include "core/util/alloc.h"
#include "sim/study/verify/cases.h"

#include <stdlib.h>
#include <string.h>

static struct verify_case *add_group(struct verify_cases *cases, struct verify_pass *pass,
                                     const struct verify_group *group)
{
    struct verify_case *one = ARRAY_APPEND(cases->list, cases->count);
    *one = (struct verify_case){.pass = pass,
                                .id = group->id,
                                .result = group->worst,
                                .count = group->count,
                                .kinds = group->kinds,
                                .requirement = UINT32_MAX};
    return one;
}

/* One for each invariant. */
static void add_defects(struct verify_cases *cases, struct verify_pass *pass)
{
    for (uint32_t i = 0; i < pass->findings->defect_count; i++) {
        const struct verify_group *group = &pass->findings->defects[i];
        uint32_t k = 0;
        while (k < cases->count && strcmp(cases->list[k].result.rule, group->worst.rule) != 0) {
            k++;
        }
        if (k < cases->count) {
            cases->list[k].count += group->count;
        } else {
            add_group(cases, pass, group)->crashed = group->worst.rule[0] == '\0';
        }
    }
}

static void add_longest_failover(struct verify_cases *cases, const struct verify_timings *timings)
{
    struct verify_pass *worst = &timings->passes[0];
    for (uint32_t i = 1; i < timings->count; i++) {
        struct verify_pass *pass = &timings->passes[i];
        if (sim_timing_is_realistic(pass->space.base.timing) &&
            verify_compare(&pass->findings->failovers.worst, &worst->findings->failovers.worst) >
                0) {
            worst = pass;
        }
    }
    if (worst->findings->failovers.count > 0) {
        add_group(cases, worst, &worst->findings->failovers)->is_failover = true;
    }
}

static void add_singles(struct verify_cases *cases, const struct verify_timings *timings)
{
    bool by_run = false;
    for (uint32_t harm = VERIFY_LEFT_OUT; harm < VERIFY_DEFECT; harm++) {
        for (uint32_t cause = 0; cause < VERIFY_CAUSES; cause++) {
            struct verify_pass *pass = verify_timings_worst_group(timings, harm, cause);
            if (pass != NULL) {
                add_group(cases, pass, &pass->findings->groups[0][harm][cause])->danger =
                    verify_findings_danger(pass->findings, &pass->space, harm, cause);
                by_run |= harm >= VERIFY_OUTAGE;
            }
        }
    }
    if (!by_run) {
        add_longest_failover(cases, timings);
    }
}

/* Several faults are shown where the run is to blame, and fewer cannot do about as much. */
static void add_combination(struct verify_cases *cases, struct verify_pass *pass, uint32_t faults,
                            enum verify_harm harm)
{
    const struct verify_group *group = &pass->findings->groups[faults - 1][harm][0];
    bool is_new = group->count > 0;
    for (uint32_t i = 0; i < cases->count; i++) {
        const struct verify_result *known = &cases->list[i].result;
        is_new &= known->harm != harm || verify_is_much_worse(&group->worst, known);
    }
    if (is_new) {
        add_group(cases, pass, group);
    }
}

static bool shows_as_much(const struct verify_result *result, enum sim_quantity quantity,
                          int64_t value)
{
    sim_nsec shown = quantity == SIM_DOWNTIME ? result->with_run.down : result->with_run.no_quorum;
    return sim_timing_is_realistic(result->timing) && result->harm != VERIFY_LEFT_OUT &&
           shown > value - VERIFY_SECOND;
}

/* Groups are ranked by what the run adds, so the longest outage of all may be the worst of none. */
static void add_longest(struct verify_cases *cases, const struct verify_timings *timings,
                        uint32_t faults, enum sim_quantity quantity)
{
    static const struct sim_requirement measures[] = {
        [SIM_DOWNTIME] = {.quantity = SIM_DOWNTIME, .service = SIM_ANY_SERVICE},
        [SIM_NO_QUORUM] = {.quantity = SIM_NO_QUORUM}};
    struct verify_pass *worst = NULL;
    const struct verify_longest *longest = &(struct verify_longest){0};
    for (uint32_t i = 0; i < timings->count; i++) {
        struct verify_pass *pass = &timings->passes[i];
        const struct verify_longest *one = &pass->findings->longest[faults - 1][quantity];
        if (sim_timing_is_realistic(pass->space.base.timing) && one->value > longest->value) {
            worst = pass;
            longest = one;
        }
    }
    for (uint32_t i = 0; i < cases->count; i++) {
        if (shows_as_much(&cases->list[i].result, quantity, longest->value)) {
            return;
        }
    }
    if (worst != NULL) {
        struct verify_case *one = add_group(cases, worst, &longest->group);
        one->measure = &measures[quantity];
        one->is_failover = one->result.harm <= VERIFY_LEFT_OUT;
        one->result.harm = one->is_failover ? VERIFY_HARMLESS : one->result.harm;
    }
}

static int compare_severity(const void *a, const void *b)
{
    const struct verify_case *both[] = {a, b};
    int64_t keys[2][9];
    for (size_t i = 0; i < 2; i++) {
        const struct verify_result *result = &both[i]->result;
        const struct verify_cost *cost = &result->with_run;
        const int64_t key[] = {-(int64_t)both[i]->id.faults,
                               result->harm == VERIFY_STALE,
                               result->harm != VERIFY_LEFT_OUT,
                               !both[i]->is_failover,
                               (cost->down == SIM_NEVER) + (cost->no_quorum == SIM_NEVER),
                               result->harm != VERIFY_LEFT_OUT ? cost->down : cost->out,
                               result->harm,
                               cost->no_quorum,
                               -(int64_t)both[i]->id.number};
        memcpy(keys[i], key, sizeof key);
    }
    for (size_t k = 0; k < ARRAY_SIZE(keys[0]); k++) {
        if (keys[0][k] != keys[1][k]) {
            return keys[0][k] > keys[1][k] ? -1 : 1;
        }
    }
    return 0;
}

void verify_cases_select(const struct verify_timings *timings, struct verify_cases *ret)
{
    const struct verify_search *search = &timings->search;
    *ret = (struct verify_cases){0};
    for (uint32_t i = 0; i < timings->count; i++) {
        add_defects(ret, &timings->passes[i]);
    }
    uint32_t defects = ret->count;
    add_singles(ret, timings);
    for (uint32_t faults = 1; faults <= search->faults; faults++) {
        if (faults > 1) {
            add_combination(ret, &timings->passes[0], faults, VERIFY_STALE);
            add_combination(ret, &timings->passes[0], faults, VERIFY_QUORUM);
            add_combination(ret, &timings->passes[0], faults, VERIFY_OUTAGE);
        }
        add_longest(ret, timings, faults, SIM_NO_QUORUM);
        add_longest(ret, timings, faults, SIM_DOWNTIME);
    }
    if (ret->count > defects) {
        qsort(&ret->list[defects], ret->count - defects, sizeof *ret->list, compare_severity);
    }
    for (uint32_t i = 0; i < search->requirement_count; i++) {
        struct verify_pass *pass = verify_timings_worst_value(timings, i);
        const struct verify_extreme *extreme = &pass->findings->extremes[i];
        if (extreme->value > search->requirements[i].limit) {
            *ARRAY_APPEND(ret->list, ret->count) =
                (struct verify_case){.pass = pass,
                                     .id = extreme->id,
                                     .measure = &search->requirements[i],
                                     .requirement = i};
        }
    }
}

uint32_t verify_worst_singles(const struct verify_cases *cases, const struct verify_case *ret[2])
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < cases->count && count < 2; i++) {
        const struct verify_case *one = &cases->list[i];
        if (verify_is_row(one) && one->id.faults == 1 &&
            (count == 0 ||
             verify_happens_anyway(&one->result) != verify_happens_anyway(&ret[0]->result))) {
            ret[count++] = one;
        }
    }
    return count;
}

const struct verify_case *verify_quorum_single(const struct verify_cases *cases)
{
    for (uint32_t i = 0; i < cases->count; i++) {
        const struct verify_case *one = &cases->list[i];
        if (verify_is_row(one) && one->id.faults == 1 && one->result.with_run.no_quorum > 0) {
            return one;
        }
    }
    return NULL;
}

const struct verify_case *verify_longer_single(const struct verify_cases *cases,
                                               const struct verify_result *shown)
{
    const struct verify_case *longest = NULL;
    for (uint32_t i = 0; i < cases->count; i++) {
        const struct verify_case *one = &cases->list[i];
        sim_nsec down = one->result.with_run.down;
        if (verify_is_row(one) && one->id.faults == 1 && down > 0 &&
            shows_as_much(&one->result, SIM_DOWNTIME, down) &&
            !shows_as_much(shown, SIM_DOWNTIME, down)) {
            longest = one;
            shown = &one->result;
        }
    }
    return longest;
}

const struct verify_case *verify_violation(const struct verify_cases *cases, uint32_t requirement)
{
    for (uint32_t i = 0; i < cases->count; i++) {
        if (cases->list[i].requirement == requirement) {
            return &cases->list[i];
        }
    }
    return NULL;
}
