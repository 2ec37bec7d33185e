/* Properties of the choice among policies on random tables, the coverage of stratified intervals,
 * and the digits of estimates. */
#include "core/util/alloc.h"
#include "sim/study/stats/explain.h"
#include "sim/world/chance.h"
#include "tests/lib/unit.h"

#include <math.h>

#define ROWS   5u
#define RUNS   200u
#define TABLES 400u

static uint64_t draws;

static double draw(void)
{
    const struct sim_chance chance = {.seed = 3};
    return sim_chance_uniform(&chance, 0, SIM_FOR_DESIGN, 0, draws++);
}

/* ---- the choice ---- */

static const enum measure varied[] = {MEASURE_QUORUM_LOST, MEASURE_HARMED, MEASURE_UNPATCHED,
                                      MEASURE_ABORTED, MEASURE_DURATION};

struct table {
    struct choice_row rows[ROWS];
    float values[ROWS][COUNT(varied)][RUNS];
};

/* Rows share most of their chance, and have few levels, so that ties and close calls are common. */
static void fill(struct table *table)
{
    static const char *const names[ROWS] = {"1", "2", "3", "10", "11"};
    static const double levels[] = {0.1, 0.1, 0.105, 0.13, 0.3};
    static const double units[] = {1, 10, 3, 1, 3e6};
    double luck[RUNS];
    for (uint32_t run = 0; run < RUNS; run++) {
        luck[run] = draw();
    }
    for (uint32_t i = 0; i < ROWS; i++) {
        table->rows[i] = (struct choice_row){.settings = &names[i], .runs = RUNS};
        for (size_t k = 0; k < COUNT(varied); k++) {
            double level = levels[(size_t)(draw() * 1000) % COUNT(levels)];
            for (uint32_t run = 0; run < RUNS; run++) {
                double chance = draw() < 0.9 ? luck[run] : draw();
                table->values[i][k][run] =
                    (float)(units[k] * (measures[varied[k]].unit == MEASURE_SHARE
                                            ? chance < level
                                            : level + chance / 10));
            }
            table->rows[i].values[varied[k]] = table->values[i][k];
        }
        choice_average(&table->rows[i]);
    }
    table->rows[0].preferred = draw() < 0.5;
}

static const struct choice_row *choose(struct choice *choice, struct table *table, uint32_t shift,
                                       uint32_t step)
{
    for (uint32_t i = 0; i < ROWS; i++) {
        choice->rows[i] = &table->rows[(shift + i * step) % ROWS];
        choice_show_columns(choice, choice->rows[i]);
    }
    return choice->rows[choice_make(choice)];
}

static bool has_clear_gain(const struct choice *choice, const struct choice_row *row,
                           const struct choice_row *over)
{
    bool gain = false;
    for (size_t k = 0; k < COUNT(varied); k++) {
        gain |= choice->shown[varied[k]] && choice_difference(over, row, varied[k], 0.99).low > 0;
    }
    return gain;
}

static void test_order_and_gain(void)
{
    struct table *table = xcalloc(1, sizeof *table);
    uint32_t ties = 0, narrow = 0;
    for (uint32_t n = 0; n < TABLES; n++) {
        struct choice_row *rows[ROWS];
        struct choice choice = {.rows = rows, .count = ROWS, .option_count = 1};
        fill(table);
        const struct choice_row *chosen = choose(&choice, table, 0, 1);
        size_t remaining = choice_remaining(&choice);
        ties += remaining > 1;
        for (uint32_t i = 0; i < ROWS; i++) {
            CU_ASSERT_TRUE(!rows[i]->preferred || rows[i] == chosen ||
                           has_clear_gain(&choice, chosen, rows[i]));
            narrow += !choice_remains(rows[i]) && rows[i]->narrowly;
        }
        for (uint32_t step = 1; step < ROWS; step++) {
            CU_ASSERT_PTR_EQUAL(choose(&choice, table, n + step, step), chosen);
            CU_ASSERT_EQUAL(choice_remaining(&choice), remaining);
        }
    }
    CU_ASSERT_TRUE(ties > 0 && narrow > 0);
    free(table);
}

/* Exact figures stand for endlessly many runs. */
static size_t choose_exact(double quorum_lost, double harmed, struct choice_strength *ret)
{
    static const char *const names[] = {"a", "b"};
    struct choice_row a = {.settings = &names[0]}, b = {.settings = &names[1]}, *rows[] = {&a, &b};
    struct choice choice = {.rows = rows, .count = 2, .option_count = 1};
    a.figures[MEASURE_QUORUM_LOST] = a.means[MEASURE_QUORUM_LOST] = quorum_lost;
    b.figures[MEASURE_HARMED] = b.means[MEASURE_HARMED] = harmed;
    choice_show_columns(&choice, &a);
    size_t chosen = choice_make(&choice);
    *ret = choice_strength_of(&choice, 0);
    return chosen;
}

static void test_more_runs_do_not_favor_trifles(void)
{
    struct choice_strength strength;
    CU_ASSERT_EQUAL(choose_exact(0.00001, 0.08, &strength), 0);
    CU_ASSERT_EQUAL(strength.outcome, CHOICE_HOLDS);
    CU_ASSERT_EQUAL(choose_exact(0.002, 0.08, &strength), 1);
    CU_ASSERT_TRUE(strength.outcome == CHOICE_LOSES && strength.rival == 1);
    CU_ASSERT_EQUAL(choose_exact(0, 0, &strength), 0);
    CU_ASSERT_TRUE(strength.outcome == CHOICE_TIES && strength.rival == 1);
}

static void test_few_outages_outweigh_speed(void)
{
    static const char *const names[] = {"fast", "safe"};
    float lost[2][RUNS] = {{1, 1, 1, 1}}, duration[2][RUNS];
    struct choice_row table[2], *rows[] = {&table[0], &table[1]};
    struct choice choice = {.rows = rows, .count = 2, .option_count = 1};
    for (uint32_t i = 0; i < 2; i++) {
        for (uint32_t run = 0; run < RUNS; run++) {
            duration[i][run] = (float)((i + 1) * 3e6);
        }
        table[i] = (struct choice_row){
            .settings = &names[i],
            .runs = RUNS,
            .values = {[MEASURE_QUORUM_LOST] = lost[i], [MEASURE_DURATION] = duration[i]}};
        choice_average(&table[i]);
        choice_show_columns(&choice, &table[i]);
    }
    CU_ASSERT_EQUAL(choice_make(&choice), 1);
}

/* One run of the current policy is worse by `more`, which may be chance. Returns the choice. */
static size_t choose_after_one_run(enum measure measure, float more, struct cau_text *gains)
{
    static const char *const names[] = {"current", "other"}, *const option = "x";
    float values[2][RUNS] = {{more}};
    struct choice_row table[2], *rows[] = {&table[0], &table[1]};
    struct choice choice = {.rows = rows, .count = 2, .options = &option, .option_count = 1};
    for (uint32_t i = 0; i < 2; i++) {
        table[i] = (struct choice_row){.settings = &names[i], .runs = RUNS, .preferred = i == 0};
        table[i].values[measure] = values[i];
        choice_average(&table[i]);
        choice_show_columns(&choice, &table[i]);
    }
    size_t chosen = choice_make(&choice);
    CU_ASSERT_EQUAL(choice_remaining(&choice), 2);
    choice_append_gains(gains, &choice);
    return chosen;
}

static void test_noise_keeps_current_policy(void)
{
    CAU_TEXT(gains);
    CU_ASSERT_EQUAL(choose_after_one_run(MEASURE_UNPATCHED, RUNS * 0.05f, &gains), 0);
    CU_ASSERT_EQUAL(choose_after_one_run(MEASURE_QUORUM_LOST, 1, &gains), 0);
    CU_ASSERT_EQUAL(gains.size, 0);
}

static void test_small_gain_keeps_current_policy(void)
{
    struct choice_row current = {.preferred = true}, other = {0}, *rows[] = {&current, &other};
    struct choice choice = {.rows = rows, .count = 2};
    current.figures[MEASURE_DOWNTIME] = current.means[MEASURE_DOWNTIME] = 100000;
    other.figures[MEASURE_DOWNTIME] = other.means[MEASURE_DOWNTIME] = 97000;
    choice_show_columns(&choice, &current);
    CU_ASSERT_EQUAL(choice_make(&choice), 0);
    other.figures[MEASURE_DOWNTIME] = other.means[MEASURE_DOWNTIME] = 80000;
    CU_ASSERT_EQUAL(choice_make(&choice), 1);
}

/* The second row has a little less downtime in every run. With some seeds, a few of its runs also
 * leave a node unpatched, which may be chance. */
static void test_noise_does_not_undo_small_gain(void)
{
    static const char *const names[] = {"east,west", "west,east"};
    for (uint32_t unlucky = 0; unlucky <= 5; unlucky++) {
        float unpatched[2][RUNS] = {0}, downtime[2][RUNS];
        struct choice_row table[2], *rows[] = {&table[0], &table[1]};
        struct choice choice = {.rows = rows, .count = 2, .option_count = 1};
        for (uint32_t i = 0; i < 2; i++) {
            for (uint32_t run = 0; run < RUNS; run++) {
                unpatched[i][run] = i == 1 && run < unlucky;
                downtime[i][run] = i == 0 ? 100000 : 95000;
            }
            table[i] = (struct choice_row){
                .settings = &names[i],
                .runs = RUNS,
                .values = {[MEASURE_UNPATCHED] = unpatched[i], [MEASURE_DOWNTIME] = downtime[i]}};
            choice_average(&table[i]);
            choice_show_columns(&choice, &table[i]);
        }
        CU_ASSERT_EQUAL(choice_make(&choice), 1);
    }
}

struct verdicts {
    struct choice_row rows[3];
    const char *by_row; /* p: passes, r: is rejected, u: cannot be checked */
};

static bool check_row(void *ctx, size_t row)
{
    struct verdicts *verdicts = ctx;
    verdicts->rows[row].loss = verdicts->by_row[row] == 'r' ? "a loss" : NULL;
    return verdicts->by_row[row] != 'u';
}

/* The later a row, the fewer nodes it leaves unpatched. With 'c' or 'x', the first row is the
 * current policy; with 'x', it fails a requirement. */
static size_t choose_checked(const char *by_row)
{
    struct verdicts verdicts = {.by_row = by_row};
    struct choice_row *rows[3];
    struct choice choice = {.rows = rows, .count = 3};
    for (size_t i = 0; i < 3; i++) {
        rows[i] = &verdicts.rows[i];
        rows[i]->figures[MEASURE_UNPATCHED] = rows[i]->means[MEASURE_UNPATCHED] = 3 - (double)i;
        rows[i]->preferred = by_row[i] == 'c' || by_row[i] == 'x';
        rows[i]->excluded = by_row[i] == 'x';
        choice_show_columns(&choice, rows[i]);
    }
    return choice_make_checked(&choice, check_row, &verdicts);
}

static void test_rejected_rows(void)
{
    CU_ASSERT_EQUAL(choose_checked("cpp"), 2);
    CU_ASSERT_EQUAL(choose_checked("cpr"), 1);
    CU_ASSERT_EQUAL(choose_checked("crr"), 0);
    CU_ASSERT_EQUAL(choose_checked("xrr"), 0);
    CU_ASSERT_EQUAL(choose_checked("cur"), 0);
    CU_ASSERT_EQUAL(choose_checked("cru"), 2);
    CU_ASSERT_EQUAL(choose_checked("prr"), 0);
}

/* Two cases with different rates of bad updates, whose rows list their runs in different orders. */
static void test_pairs_by_stratum(void)
{
    uint8_t first[] = {0, 1, 1, 0}, second[] = {1, 1, 0, 0, 1};
    float worse[] = {3, 1, 2, 5}, better[] = {1, 2, 1, 3, 9};
    const struct stats_strata strata[] = {{{0.1, 0.9}, {2, 2}, first},
                                          {{0.1, 0.9}, {2, 3}, second},
                                          {{0.5, 0.5}, {2, 2}, first},
                                          {{0.5, 0.5}, {2, 3}, second}};
    struct choice_row cells[4], *cases[] = {&cells[0], &cells[2], &cells[1], &cells[3]};
    for (size_t i = 0; i < 4; i++) {
        cells[i] = (struct choice_row){.runs = 4 + i % 2, .strata = &strata[i]};
        cells[i].values[MEASURE_UNPATCHED] = i % 2 == 0 ? worse : better;
    }
    struct stats_interval one = choice_difference(&cells[0], &cells[1], MEASURE_UNPATCHED, 0.95);
    CU_ASSERT_DOUBLE_EQUAL(one.low, 0.2, 1e-6);
    CU_ASSERT_DOUBLE_EQUAL(one.high, 0.2, 1e-6);
    const struct choice_row a = {.cases = cases, .case_count = 2},
                            b = {.cases = cases + 2, .case_count = 2};
    CU_ASSERT_DOUBLE_EQUAL(choice_difference(&a, &b, MEASURE_UNPATCHED, 0.95).value, 0.6, 1e-6);
}

/* ---- stratified estimates ---- */

#define SAMPLES 1000u
#define SIZE    500u

/* Each bound of a 90 % interval may be wrong in 5 % of the samples, plus three standard errors. */
static void check_coverage(const double probabilities[STATS_STRATA_MAX])
{
    uint8_t of[SIZE];
    struct stats_strata strata = {
        .weights = {0.05, 0.025, 0.015, 0.01, 0.9}, .sizes = {35, 35, 35, 35, 360}, .of = of};
    uint32_t too_low = 0, too_high = 0;
    double truth = 0;
    for (uint32_t i = 0; i < SIZE; i++) {
        of[i] = (uint8_t)(i / 35 < 4 ? i / 35 : 4);
    }
    for (uint32_t k = 0; k < STATS_STRATA_MAX; k++) {
        truth += strata.weights[k] * probabilities[k];
    }
    for (uint32_t n = 0; n < SAMPLES; n++) {
        uint32_t hits[STATS_STRATA_MAX] = {0};
        float values[SIZE];
        for (uint32_t i = 0; i < SIZE; i++) {
            bool hit = draw() < probabilities[of[i]];
            hits[of[i]] += hit;
            values[i] = hit;
        }
        struct stats_interval share = stats_stratified_share(hits, &strata, 0.9);
        CU_ASSERT_DOUBLE_EQUAL(stats_stratified_mean(values, SIZE, &strata).mean, share.value,
                               1e-9);
        too_low += share.high < truth;
        too_high += share.low > truth;
    }
    CU_ASSERT_TRUE(too_low <= 0.07 * SAMPLES);
    CU_ASSERT_TRUE(too_high <= 0.07 * SAMPLES);
}

static void test_coverage(void)
{
    check_coverage(
        (const double[]){0, 0, 0, 1, 0.0075}); /* no hit in the large one is just credible */
    check_coverage((const double[]){0.08, 0, 0, 0, 0});
    check_coverage((const double[]){0.93, 1, 0, 0.5, 0});
    check_coverage((const double[]){0.03, 0.03, 0.03, 0.03, 0.003});
    check_coverage((const double[]){1, 1, 1, 0.6, 0.2});
}

static void test_no_hit_costs_no_more_runs(void)
{
    const struct stats_strata strata = {.weights = {0.5, 0.5}, .sizes = {500, 500}};
    const uint32_t hits[STATS_STRATA_MAX] = {0};
    CU_ASSERT_TRUE(stats_stratified_share(hits, &strata, 0.9).high <=
                   stats_clopper_pearson(0, 1000, 0.9).high);
    const struct stats_strata unseen = {.weights = {0.99, 0.01}, .sizes = {100000}};
    CU_ASSERT_TRUE(stats_stratified_share(hits, &unseen, 0.9).high > 0.01);
}

/* The mean of the observations that have a value: (0.1 * 2 + 0.1 * 0.5 * 8) / 0.15. */
static void test_conditional_mean(void)
{
    uint8_t of[] = {0, 0, 1, 1, 1, 1, 2, 2};
    const float values[] = {1, 3, 8, NAN, 8, NAN, NAN, NAN};
    const struct stats_strata strata = {.weights = {0.1, 0.1, 0.8}, .sizes = {2, 4, 2}, .of = of};
    struct stats_estimate estimate = stats_stratified_mean(values, COUNT(values), &strata);
    CU_ASSERT_DOUBLE_EQUAL(estimate.mean, 4, 1e-9);
    CU_ASSERT_DOUBLE_EQUAL(estimate.share, 0.15, 1e-9);
    CU_ASSERT_DOUBLE_EQUAL(estimate.error, 2.0 / 3 * sqrt(1 + 4.0 / 3), 1e-9);
}

static void test_digits(void)
{
    static const struct {
        enum measure measure;
        double value, error;
        const char *text;
    } rows[] = {
        {MEASURE_HARMED, 3.86, 0, "3.86"},
        {MEASURE_HARMED, 3.86, 0.04, "3.9"},
        {MEASURE_HARMED, 5.42, 0.7, "5.4"},
        {MEASURE_HARMED, 0.07, 0.03, "0.07"},
        {MEASURE_ABORTED, 0.027, 0.005, "97 %"},
        {MEASURE_ABORTED, 0.027, 0.0005, "97.3 %"},
        {MEASURE_ABORTED, 0.0021, 0.005, "99.79 %"},
        {MEASURE_QUORUM_LOST, 0.00021, 0.01, "0.021 %"},
        {MEASURE_DOWNTIME, 87000, 4000, "1m30s"},
        {MEASURE_DOWNTIME, 6000, 4000, "6s"},
        {MEASURE_DOWNTIME, 200000, 40000, "3m"},
        {MEASURE_QUORUM_LOST, 1 - 2e-16, 0.01, "100 %"},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        char buf[MEASURE_TEXT_MAX];
        CU_ASSERT_STRING_EQUAL(
            measure_format_estimate(rows[i].measure, rows[i].value, rows[i].error, buf),
            rows[i].text);
    }
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"the order has no effect, and a change needs a gain", test_order_and_gain},
        {"more runs do not favor trifles", test_more_runs_do_not_favor_trifles},
        {"few outages outweigh speed", test_few_outages_outweigh_speed},
        {"noise keeps the current policy", test_noise_keeps_current_policy},
        {"a small gain keeps the current policy", test_small_gain_keeps_current_policy},
        {"noise does not undo a small gain", test_noise_does_not_undo_small_gain},
        {"a rejected row is never chosen", test_rejected_rows},
        {"pairs by stratum", test_pairs_by_stratum},
        {"coverage", test_coverage},
        {"no hit costs no more runs", test_no_hit_costs_no_more_runs},
        {"conditional mean", test_conditional_mean},
        {"digits", test_digits},
    };
    return UNIT_MAIN("choice", tests);
}
