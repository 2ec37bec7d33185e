/* See choose.h.
 *
 * Who leads a search has had luck as well: of many candidates that are about as good, the one whose
 * runs were kind comes first, and its risk is more than it seems. So whoever leads has to show
 * that it keeps the limits, on runs that no search has seen; else the next one has its turn. What
 * is simpler and as good has to show it as well. The verdict is not made of these runs either,
 * and it alone is relied on: so whoever has done nothing worse in a quarter of them is let through,
 * and who goes the same way as one that was not shown is not tried. */
#include "sim/study/tune/choose.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#define TURNS         24u
#define PARTS         8u   /* of the further runs, */
#define PARTS_LEAST   2u   /* and after how many of them one may be let through */
#define ALIKE         0.01 /* of the runs: who differs in no more of them goes the same way */
#define RELEVANT      0.05 /* of exposure and downtime: less of a difference says nothing */
#define LATER         0.01 /* of the objective: the same */
#define FURTHER_FIRST (UINT64_C(1) << 39) /* no search makes so many runs */

/* ---- as simple as it can be ---- */

/* A copy with one setting, or several (bits), as the policy has them. */
static int64_t add_without(struct tune_trials *trials, uint32_t of, uint32_t without)
{
    struct tune_candidate copy;
    if (tune_candidate_copy(trials->space, &trials->list[of].candidate, without, &copy) != 0) {
        return -ENOMEM;
    }
    copy.parent = of;
    for (uint32_t i = 0; i < trials->count; i++) { /* it may have been tried */
        if (tune_candidate_equal(trials->space, &trials->list[i].candidate, &copy)) {
            tune_candidate_done(&copy);
            trials->list[i].out = false;
            return i;
        }
    }
    return tune_trials_add(trials, &copy);
}

/* Surely more of what is bad, and not by a hair. */
static bool is_more(const struct tune_trial *a, const struct tune_trial *b, enum result_column what,
                    struct stats_interval *ret)
{
    *ret = tune_mean_difference(a, b, what);
    return ret->low > 0 && ret->value > RELEVANT * tune_mean_of(b, what);
}

/* Later in terms of the objective: surely, or as far as is seen, and then not by a hair. */
static bool is_later(const struct tune_verdict *v, const struct tune_trial *a,
                     const struct tune_trial *b, struct stats_interval *ret)
{
    double q = v->goal->quantile, soon = tune_objective(b, q).value;
    struct stats_interval ratio;
    *ret = tune_later(a, b, q, &ratio);
    return ret->low > 0 || tune_objective(a, q).value > (1 + LATER) * soon;
}

/* Is it worse, and in which way? */
static bool is_worse(const struct tune_verdict *v, const struct tune_trial *trial,
                     const struct tune_trial *best, struct tune_reason *ret)
{
    ret->limit = tune_breaks(trial, &v->search.list[0], v->goal);
    for (uint32_t i = 0; ret->limit == NULL && i < v->goal->limit_count; i++) {
        const struct sim_requirement *limit = &v->goal->limits[i];
        ret->limit = tune_risk_difference(trial, best, limit).low > 0 ? limit : NULL;
    }
    if (ret->limit != NULL) {
        ret->risk = tune_risk_difference(trial, best, ret->limit);
    }
    ret->is_later = is_later(v, trial, best, &ret->later);
    ret->exposed = is_more(trial, best, RESULT_EXPOSED, &ret->exposure);
    ret->downed = is_more(trial, best, RESULT_SERVICE_DOWN, &ret->downtime);
    return ret->is_later || ret->limit != NULL || ret->exposed || ret->downed;
}

/* The runs of a trial without a setting: few if these say that it changes nothing; then it is out.
 */
static int try_without(struct tune_verdict *v, uint32_t index, uint32_t whole, char **reterr_why)
{
    struct tune_trials *trials = &v->search;
    const uint32_t few = v->goal->runs < TUNE_RUNS_ALIKE ? v->goal->runs : TUNE_RUNS_ALIKE;
    int rc = tune_trials_run(trials, few, reterr_why);
    if (rc != 0 || tune_unlike(&trials->list[index], &trials->list[whole]) > 0) {
        return rc == 0 ? tune_trials_run(trials, v->goal->runs, reterr_why) : rc;
    }
    trials->list[index].out = true;
    return 0;
}

int tune_simplify(struct tune_verdict *v, struct tune_steps *ret, char **reterr_why)
{
    struct tune_trials *trials = &v->search;
    const uint32_t whole = v->best;
    *ret = (struct tune_steps){.count = 1, .of[0] = whole};
    v->reason_count = 0;
    for (uint32_t k = 0; k < trials->space->count; k++) {
        struct tune_reason *reason = &v->reasons[v->reason_count];
        uint32_t now = ret->of[ret->count - 1];
        if (trials->list[now].candidate.settings[k] == NULL) {
            continue;
        }
        int64_t without = add_without(trials, now, 1u << k);
        int rc = without < 0 ? (int)without : try_without(v, (uint32_t)without, whole, reterr_why);
        if (rc != 0) {
            return rc;
        }
        *reason = (struct tune_reason){.knob = k};
        if (!trials->list[without].out &&
            is_worse(v, &trials->list[without], &trials->list[whole], reason)) {
            v->reason_count++;
        } else {
            ret->of[ret->count++] = (uint32_t)without;
        }
    }
    return 0;
}

/* ---- on further runs ---- */

/* Did it nothing worse so far, and is that enough to say that it keeps its limits? */
static bool is_settled(const struct tune_trial *trial, const struct tune_trial *own,
                       const struct tune_goal *goal)
{
    struct tune_trial measure = *own;
    measure.runs = trial->runs;
    for (uint32_t i = 0; i < goal->limit_count; i++) {
        const struct sim_requirement *limit = &goal->limits[i];
        bool worse = limit->own && tune_hits(trial, limit) > tune_hits(&measure, limit);
        if (worse || !tune_is_shown(trial, &measure, limit)) {
            return false;
        }
    }
    return true;
}

int tune_show(struct tune_verdict *v, struct tune_trials *trials, uint32_t which, bool all_of_them,
              const struct sim_requirement **ret_broken, char **reterr_why)
{
    const uint32_t all = v->held_out_runs;
    int64_t index = 0;
    int rc = tune_trials_run(trials, all, reterr_why); /* the policy as it is: the measure */
    rc = rc == 0 ? tune_trials_add_as(trials, &v->search.list[which].candidate, &index) : rc;
    if (rc != 0) {
        return rc;
    }
    struct tune_trial *trial = &trials->list[index];
    bool settled = false;
    trials->last = (uint32_t)index;
    *ret_broken = NULL;
    for (uint32_t part = 1; rc == 0 && *ret_broken == NULL && !settled && part <= PARTS; part++) {
        rc = tune_trials_run(trials, part < PARTS ? all / PARTS * part : all, reterr_why);
        for (uint32_t i = 0; rc == 0 && *ret_broken == NULL && i < v->goal->limit_count; i++) {
            const struct sim_requirement *limit = &v->goal->limits[i];
            *ret_broken = tune_is_shown(trial, &trials->list[0], limit) ? NULL : limit;
        }
        settled = !all_of_them && part >= PARTS_LEAST && is_settled(trial, trials->list, v->goal);
    }
    trial->out = true; /* no more runs for it */
    return rc;
}

/* Further runs would say the same of both, as far as those of the search tell. */
static bool goes_the_same_way(const struct tune_trial *trial, const struct tune_trial *as,
                              const struct sim_requirement *limit)
{
    uint32_t runs = trial->runs < as->runs ? trial->runs : as->runs;
    bool many = runs >= TUNE_RUNS_ALIKE;
    bool same = (many || trial->runs == as->runs) &&
                tune_unlike(trial, as) <= (many ? (uint32_t)(ALIKE * runs) : 0);
    for (uint32_t i = 0; same && limit != NULL && i < runs; i++) {
        same = sim_requirement_happened(limit, &trial->rows[i]) ==
               sim_requirement_happened(limit, &as->rows[i]);
    }
    return same;
}

static void drop(struct tune_trial *trial)
{
    trial->out = trial->passed = true;
    trial->slow = false;
}

/* The search leads to the edge of a limit, where many candidates are a little too risky. Once one
 * has failed there, the others get no benefit of the doubt: they would use up the verdicts. */
static void drop_riskier(struct tune_verdict *v, const struct sim_requirement *limit)
{
    for (uint32_t i = 1; limit != NULL && limit->own && i < v->search.count; i++) {
        struct tune_trial *trial = &v->search.list[i], own = v->search.list[0];
        uint32_t by_chance = trial->runs < TUNE_RUNS_ALIKE;
        own.runs = trial->runs;
        if (!trial->passed && (!trial->out || trial->slow) &&
            tune_hits(trial, limit) > tune_hits(&own, limit) + by_chance) {
            snprintf(trial->why, sizeof trial->why, "seems to break %.100s", limit->text);
            drop(trial);
        }
    }
}

void tune_pass_over(struct tune_verdict *v, uint32_t which, const struct sim_requirement *limit)
{
    const struct tune_trial *it = &v->search.list[which];
    for (uint32_t i = 1; i < v->search.count; i++) {
        struct tune_trial *trial = &v->search.list[i];
        if (goes_the_same_way(trial, it, limit)) {
            snprintf(trial->why, sizeof trial->why, "%.100s is not shown on further runs",
                     limit == NULL ? "that it ends sooner" : limit->text);
            drop(trial);
        }
    }
    v->passed_over++;
    v->passed_for = limit;
}

/* The first of those that lead whose limits are shown into v->best; 0: none. */
static int look_for(struct tune_verdict *v, char **reterr_why)
{
    const struct sim_requirement *broken = NULL;
    v->best = 0;
    while (v->best == 0 && v->passed_over < TURNS) {
        drop_riskier(v, v->passed_for);
        int64_t leader = tune_leader(&v->search, v->goal);
        uint32_t back = 0;
        struct tune_reason gain;
        if (leader > 0 && !is_worse(v, &v->search.list[0], &v->search.list[leader], &gain)) {
            return 0; /* no better than the policy as it is, even on the runs that favour it */
        }
        int rc = leader < 0 ? (int)leader
                 : leader == 0
                     ? tune_recall(&v->search, v->goal, &back, reterr_why)
                     : tune_show(v, &v->further, (uint32_t)leader, false, &broken, reterr_why);
        if (rc != 0 || (leader == 0 && back == 0)) {
            return rc;
        }
        if (leader > 0 && broken == NULL) {
            v->best = (uint32_t)leader;
        } else if (leader > 0) {
            tune_pass_over(v, (uint32_t)leader, broken);
        }
    }
    return 0;
}

int tune_choose(struct tune_verdict *v, char **reterr_why)
{
    int rc =
        v->further.count == 0 ? tune_trials_further(&v->further, &v->search, FURTHER_FIRST) : 0;
    return rc == 0 ? look_for(v, reterr_why) : rc;
}
