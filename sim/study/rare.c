#include "sim/study/rare.h"

#include "core/util/owned.h"
#include "sim/run/bad_update.h"
#include "sim/study/pool.h"

#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>

#define CONFIDENCE   0.95
#define AT_ONCE      16u /* roots of a task */
#define FIRST        1000u
#define ENOUGH       20u /* that reached a level: it is known how many do */
#define SEEN         5u  /* times that it happened in a lesson that taught nothing: that will do */
#define FACTOR_MOST  100u
#define LESSONS_MOST 64u
#define LESSON_MOST  32000u /* roots; a level that none of so many reaches remains unknown */
#define LESSONS_FROM (UINT64_C(1) << 62) /* runs of lessons are numbered from here */

/* Roots first .. first + count - 1, and what came of them. */
struct crop {
    struct sim_split_options split;
    uint32_t skipped; /* as in the options */
    uint64_t first;
    uint32_t count, handed_out;
    double *weights;    /* of each, or NULL */
    uint32_t roots_hit; /* in which it happened */
    struct sim_split sum;
};

static bool next(void *ctx, struct sim_task *ret)
{
    struct crop *crop = ctx;
    bool any = sim_task_cut(ret, AT_ONCE, &crop->handed_out, crop->count);
    ret->first += crop->first;
    return any;
}

static bool make(void *ctx, uint32_t cell, uint64_t run, void *row)
{
    struct sim_split_options options = ((struct crop *)ctx)->split;
    CAU_OWNED char *why = NULL;
    (void)cell;
    options.run = run;
    enum scenario_bad_kind kind = sim_bad_kind_of(options.scenario, options.seed, run);
    if ((((struct crop *)ctx)->skipped >> kind & 1) != 0) {
        *(struct sim_split *)row = (struct sim_split){0};
        return true;
    }
    if (sim_split_root(&options, row, &why)) {
        return true;
    }
    snprintf(row, sizeof(struct sim_split), "%s", why);
    return false;
}

static bool took(void *ctx, uint32_t cell, uint64_t run, const void *row, char **reterr_why)
{
    struct crop *crop = ctx;
    const struct sim_split *one = row;
    (void)cell;
    if (one == NULL) {
        *reterr_why = xasprintf("run %" PRIu64 " crashed; this is a bug in Caucus", run);
        return false;
    }
    if (crop->weights != NULL) {
        crop->weights[run] = one->weight;
    }
    crop->roots_hit += one->weight > 0;
    crop->sum.hits += one->hits;
    crop->sum.copies += one->copies;
    crop->sum.turns += one->turns;
    for (uint32_t i = 0; i < SIM_LEVELS; i++) {
        crop->sum.reached[i] += one->reached[i];
    }
    return true;
}

static int grow(struct crop *crop, uint32_t jobs, char **reterr_why)
{
    const struct sim_pool pool = {.ctx = crop,
                                  .jobs = jobs,
                                  .row_size = sizeof(struct sim_split),
                                  .next = next,
                                  .make = make,
                                  .took = took};
    return sim_pool_run(&pool, reterr_why);
}

static struct crop sown(const struct sim_rare_options *options, const struct sim_rare *rare)
{
    struct crop crop = {.split = {.scenario = options->scenario,
                                  .what = &options->what,
                                  .ladder = options->ladder,
                                  .seed = options->seed},
                        .skipped = options->skipped};
    for (uint32_t i = 0; i < SIM_LEVELS; i++) {
        crop.split.factors[i] = rare->factors[i];
    }
    return crop;
}

/* As many copies as keep about as many runs on each level as on the one before; none where it
 * happens to most of those that come so far. Returns the first level that is not known yet. */
static uint32_t learn(const struct sim_split *seen, uint32_t roots, uint32_t *factors, bool *known)
{
    double here = roots;
    uint32_t level = 1;
    for (; level < SIM_LEVELS && (known[level] || seen->reached[level] >= ENOUGH); level++) {
        double share = fmax((double)seen->reached[level], 1) / here;
        if (!known[level]) {
            bool there = level + 1 == SIM_LEVELS || seen->reached[level + 1] == 0;
            factors[level] = there && seen->hits > seen->reached[level] / 2
                                 ? 1
                                 : (uint32_t)fmin(fmax(round(1 / share), 1), FACTOR_MOST);
            known[level] = true;
        }
        here = fmax((double)seen->reached[level], 1) * factors[level];
    }
    return level;
}

/* Lessons until it happens often enough, or nothing is left to be learnt. One that teaches nothing
 * is followed by one of twice as many roots. */
static int take_lessons(const struct sim_rare_options *options, struct sim_rare *ret,
                        char **reterr_why)
{
    bool known[SIM_LEVELS] = {true};
    uint64_t first = LESSONS_FROM;
    uint32_t roots = SIM_RARE_LESSON, level = 1;
    for (ret->lessons = 0; ret->lessons < LESSONS_MOST && roots <= LESSON_MOST; ret->lessons++) {
        struct crop crop = sown(options, ret);
        crop.first = first;
        crop.count = roots;
        first += roots;
        int rc = grow(&crop, options->jobs, reterr_why);
        if (rc != 0) {
            return rc;
        }
        ret->lesson_turns += crop.sum.turns;
        if (ret->lessons == 0) {
            ret->plain_turns = (double)crop.sum.turns / roots;
        }
        if (ret->lessons == 0 && crop.roots_hit >= ENOUGH) {
            break; /* it is not rare: no copies */
        }
        uint32_t next = learn(&crop.sum, roots, ret->factors, known);
        if (next == level && (double)crop.sum.hits + roots * options->counted.value >= SEEN) {
            break; /* it comes from here, by no further level */
        }
        roots = next == level ? 2 * roots : roots;
        level = next;
    }
    return 0;
}

static double relative(const struct stats_interval *p)
{
    return p->value > 0 ? (p->high - p->low) / 2 / p->value : INFINITY;
}

/* How many roots there should be in all, having `roots`. */
static uint32_t wanted(const struct sim_rare_options *options, const struct sim_rare *rare)
{
    double aim = options->half_width, factor = 2;
    if (rare->roots == 0) {
        factor = 0;
    } else if (rare->roots_hit > 0) {
        double wide = pow(relative(&rare->p) / aim, 2);
        double few = (double)SIM_RARE_ENOUGH / rare->roots_hit;
        factor = fmin(fmax(1.1 * fmax(wide, few), 1.1), 4);
    }
    double most = options->roots_max, many = rare->roots == 0 ? FIRST : ceil(rare->roots * factor);
    return (uint32_t)(aim <= 0 ? most : fmin(many, most));
}

static bool is_sure(const struct sim_rare_options *options, const struct sim_rare *rare)
{
    return rare->roots_hit >= SIM_RARE_ENOUGH && relative(&rare->p) <= options->half_width;
}

/* The interval of a mean needs enough roots in which it happened. With fewer there is still an
 * upper bound: each root contains one plain run, so it happens in a root at least as often. Weights
 * are skewed, so the upper end of a wide interval is taken on the scale of logarithms. */
static struct stats_interval bounds(const struct sim_rare_options *options,
                                    const struct sim_rare *rare)
{
    struct stats_interval p = rare->p;
    if (rare->roots_hit < SIM_RARE_ENOUGH) {
        p.low = 0;
        p.high = stats_clopper_pearson(rare->roots_hit, rare->roots, CONFIDENCE).high;
    } else if (!is_sure(options, rare)) {
        p.high = p.value * exp(relative(&p));
    }
    return (struct stats_interval){p.value, fmax(p.low, 0), fmin(p.high, 1)};
}

/* Adds the counted part to those bounds. */
static struct stats_interval total(const struct sim_rare_options *options,
                                   const struct sim_rare *rare)
{
    const struct stats_interval p = bounds(options, rare), more = options->counted;
    return (struct stats_interval){fmin(p.value + more.value, 1), fmin(p.low + more.low, 1),
                                   fmin(p.high + more.high, 1)};
}

/* Beside a large counted part, the roots need not be precise by themselves. */
static bool has_enough(const struct sim_rare_options *options, const struct sim_rare *rare)
{
    if (rare->roots == 0 || options->counted.value <= 0) {
        return is_sure(options, rare);
    }
    const struct stats_interval p = bounds(options, rare);
    return (p.high - p.low) / 2 <= options->half_width * total(options, rare).value;
}

static bool is_decided(const struct sim_rare_options *options, const struct sim_rare *rare)
{
    return options->until_decided && rare->roots > 0 &&
           (total(options, rare).high < options->what.below ||
            total(options, rare).low >= options->what.below);
}

static int gather(const struct sim_rare_options *options, double *weights, struct sim_rare *ret,
                  char **reterr_why)
{
    struct crop crop = sown(options, ret);
    crop.weights = weights;
    while (ret->roots < options->roots_max && !has_enough(options, ret) &&
           !is_decided(options, ret)) {
        uint32_t all = wanted(options, ret);
        crop.first = ret->roots;
        crop.count = all - ret->roots;
        crop.handed_out = 0;
        int rc = grow(&crop, options->jobs, reterr_why);
        if (rc != 0) {
            return rc;
        }
        ret->roots = all;
        ret->sum = crop.sum;
        ret->roots_hit = crop.roots_hit;
        ret->p = stats_mean(weights, all, CONFIDENCE);
    }
    ret->sure = has_enough(options, ret);
    ret->p = total(options, ret);
    return 0;
}

int sim_rare_run(const struct sim_rare_options *options, struct sim_rare *ret, char **reterr_why)
{
    CAU_OWNED double *weights = xcalloc(options->roots_max, sizeof *weights);
    *ret = (struct sim_rare){0};
    for (uint32_t i = 0; i < SIM_LEVELS; i++) {
        ret->factors[i] = 1;
    }
    int rc = take_lessons(options, ret, reterr_why);
    return rc != 0 ? rc : gather(options, weights, ret, reterr_why);
}

struct sim_count sim_rare_count(const struct sim_rare *rare)
{
    return (struct sim_count){.low = rare->p.low,
                              .high = rare->p.high,
                              .probability = rare->p.value,
                              .first = SIM_NO_RUN,
                              .roots = rare->roots};
}

double sim_rare_plain_runs(const struct sim_rare *rare)
{
    double p = rare->p.value, half = (rare->p.high - rare->p.low) / 2;
    bool known = rare->roots_hit >= SIM_RARE_ENOUGH && p < 1 && half > 0;
    return known ? pow(1.959963984540054 / half, 2) * p * (1 - p) : 0;
}
