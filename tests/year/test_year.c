/* Years without an administrator: does a cluster stay patched, and is the right update blamed?
 *
 *     year.year                    every series, with 40 years each; with CAUCUS_LONG=1, 2,000
 *     year.year SERIES FIRST LAST  these years of one series
 *     year.year SERIES YEAR        prints that year as a scenario, as small as its finding allows
 *
 * generate.h describes the series. */
#include "core/driver/words.h"
#include "core/util/owned.h"
#include "core/util/strv.h"
#include "sim/study/pool.h"
#include "tests/year/generate.h"
#include "tests/year/judge.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define PRECISION_PERCENT 95  /* of the runs that blame an update, with typical rates */
#define BLAMES_LEAST      100 /* with fewer, that share is not judged */
#define REASONS           256

/* Years with the same outcome. */
struct group {
    uint32_t years;
    uint64_t first;
};

struct series {
    enum year_series kind;
    uint64_t first;
    uint32_t years, handed_out;
    struct year_counts counts;
    struct group findings[YEAR_FINDINGS][REASONS], false_blames[REASONS], crashes;
};

static bool next_task(void *ctx, struct sim_task *ret)
{
    struct series *series = ctx;

    return sim_task_cut(ret, 8, &series->handed_out, series->years);
}

static bool judge_year(void *ctx, uint32_t cell, uint64_t run, void *row)
{
    const struct series *series = ctx;
    CAU_OWNED char *text = year_generate(series->kind, series->first + run), *why = NULL;

    (void)cell;
    if (!year_judge(text, row, &why)) {
        snprintf(row, sizeof(struct year_verdict), "year %" PRIu64 ": %s", series->first + run,
                 why);
        return false;
    }
    return true;
}

static void add_to_group(struct group *group, uint64_t year)
{
    group->first = group->years++ == 0 || year < group->first ? year : group->first;
}

static void add_counts(struct year_counts *sum, const struct year_counts *counts)
{
    sum->runs += counts->runs;
    sum->quiet_runs += counts->quiet_runs;
    sum->behind += counts->behind;
    sum->blames += counts->blames;
    sum->false_blames += counts->false_blames;
    sum->lost_first += counts->lost_first;
    sum->withheld += counts->withheld;
    sum->repeats += counts->repeats;
    for (enum year_defect i = 0; i < YEAR_DEFECTS; i++) {
        sum->spread[i].updates += counts->spread[i].updates;
        sum->spread[i].reached += counts->spread[i].reached;
        sum->spread[i].nodes += counts->spread[i].nodes;
        sum->spread[i].everywhere += counts->spread[i].everywhere;
    }
}

static bool add_year(void *ctx, uint32_t cell, uint64_t run, const void *row, char **reterr_why)
{
    struct series *series = ctx;
    struct year_verdict verdict;

    (void)cell;
    (void)reterr_why;
    if (row == NULL) {
        add_to_group(&series->crashes, series->first + run);
        return true;
    }
    memcpy(&verdict, row, sizeof verdict);
    if (verdict.finding >= YEAR_BEHIND) {
        fprintf(stderr, "%s %" PRIu64 ", run %u: %s (%s)\n", year_series_names[series->kind],
                series->first + run, verdict.month, year_finding_names[verdict.finding],
                cau_word_reason(verdict.reason));
    }
    add_counts(&series->counts, &verdict.counts);
    add_to_group(&series->findings[verdict.finding][verdict.reason], series->first + run);
    add_to_group(&series->false_blames[verdict.false_blame], series->first + run);
    return true;
}

static void print_group(const struct series *series, const struct group *group, const char *what,
                        unsigned reason)
{
    if (group->years > 0) {
        printf("  %s (%s): %u years, %.2f %%; first in year %" PRIu64 "\n", what,
               cau_word_reason((uint8_t)reason), group->years, 100.0 * group->years / series->years,
               group->first);
    }
}

static void print_series(const struct series *series)
{
    const struct year_counts *counts = &series->counts;

    printf("%s: %u years, %u runs\n", year_series_names[series->kind], series->years, counts->runs);
    printf("  runs without a fault or a bad update: %u, of which %u left a node behind\n",
           counts->quiet_runs, counts->behind);
    printf("  runs that blamed an update: %u, of which %u had no bad one\n", counts->blames,
           counts->false_blames);
    printf("    of those, after the first node with the updates had died: %u\n",
           counts->lost_first);
    printf("  runs that withheld a good update: %u\n", counts->withheld);
    printf("  runs in which an update's failures repeated: %u\n", counts->repeats);
    for (enum year_defect i = 0; i < YEAR_DEFECTS; i++) {
        const struct year_spread *spread = &counts->spread[i];

        if (spread->updates > 0) {
            printf("  first run of %u updates of the kind %s: %.2f of %.2f nodes; %u reached all\n",
                   spread->updates, year_defect_names[i], (double)spread->reached / spread->updates,
                   (double)spread->nodes / spread->updates, spread->everywhere);
        }
    }
    for (unsigned reason = CAU_WHY_NONE + 1; reason < REASONS; reason++) {
        print_group(series, &series->false_blames[reason], "a good update was blamed", reason);
    }
    for (enum year_finding finding = YEAR_NEEDS_PERSON; finding < YEAR_FINDINGS; finding++) {
        for (unsigned reason = 0; reason < REASONS; reason++) {
            print_group(series, &series->findings[finding][reason], year_finding_names[finding],
                        reason);
        }
    }
    print_group(series, &series->crashes, "CRASHED", CAU_WHY_NONE);
}

/* With typical rates, nodes die for good, so being behind is no failure there. */
static bool has_passed(const struct series *series)
{
    const struct year_counts *counts = &series->counts;
    bool typical = series->kind == YEAR_TYPICAL;
    uint32_t failed = series->crashes.years;
    /* No fact distinguishes the death of the first node from a kernel that does not boot. */
    uint32_t blames = counts->blames - counts->lost_first;

    for (enum year_finding finding = typical ? YEAR_MISSED : YEAR_BEHIND; finding < YEAR_FINDINGS;
         finding++) {
        for (unsigned reason = 0; reason < REASONS; reason++) {
            failed += series->findings[finding][reason].years;
        }
    }
    if (typical && blames >= BLAMES_LEAST &&
        100 * (counts->blames - counts->false_blames) < PRECISION_PERCENT * blames) {
        printf("  FEWER than %d %% of the runs that blamed an update had a bad one\n",
               PRECISION_PERCENT);
        return false;
    }
    return failed == 0;
}

static bool run_series(enum year_series kind, uint64_t first, uint32_t years)
{
    CAU_OWNED struct series *series = xcalloc(1, sizeof *series);
    const struct sim_pool pool = {.ctx = series,
                                  .jobs = 2,
                                  .row_size = sizeof(struct year_verdict),
                                  .next = next_task,
                                  .make = judge_year,
                                  .took = add_year};
    CAU_OWNED char *why = NULL;

    series->kind = kind;
    series->first = first;
    series->years = years;
    fflush(stdout);
    if (sim_pool_run(&pool, &why) != 0) {
        fprintf(stderr, "%s: %s\n", year_series_names[kind], why);
        return false;
    }
    print_series(series);
    return has_passed(series);
}

/* Years that need a rare rule of SPEC 9.17, 10.7, 10.8 or 10.9 to stay patched. */
static bool run_rare_years(void)
{
    static const struct {
        enum year_series kind;
        uint64_t number;
    } years[] = {
        {YEAR_BAD, 7015},       /* the cluster prefers another node to the marked one */
        {YEAR_ROLLBACK, 7215},  /* the service was failing before the run */
        {YEAR_ROLLBACK, 7708},  /* one failed monitor reaches the migration threshold */
        {YEAR_ROLLBACK, 21414}, /* one run clears a mark and sets a doubtful one */
        {YEAR_BAD, 21003}, /* a start fails on a node that an earlier run has left in standby */
        {YEAR_BAD, 20553}, /* the service fails again before the marked node has its fix */
        {YEAR_ROLLBACK, 30470}, /* a second marked node had got only the innocent suspect */
        {YEAR_BAD, 41907},      /* a node's own drain releases an update that it lacks */
        {YEAR_BAD, 1569},       /* the cause is among the suspects of another node */
        {YEAR_ROLLBACK, 41525}, /* the rollback is refused */
        {YEAR_ROLLBACK,
         41809}, /* the repaired node cannot leave before the failing one is repaired */
        {YEAR_ROLLBACK, 31924}, /* the second marked node loses its instance during the rollback */
        {YEAR_ROLLBACK, 1587},  /* a node that was not updated yet loses its instance */
        {YEAR_ROLLBACK, 50780}, /* the service fails even after the rollback of its node */
        {YEAR_BAD, 60382},      /* the marked node needs the drain of the failing one */
        {YEAR_BAD, 60901},      /* the same between two unchecked nodes */
        {YEAR_BAD, 81776},      /* a node is marked a month after it got the suspect of another */
        {YEAR_ROLLBACK, 81536}, /* the same, and its innocent update is rolled back */
        {YEAR_ROLLBACK, 90674}, /* a node was rolled back with only the innocent suspect */
        {YEAR_ROLLBACK, 90953}, /* single failures have left the service down before the run */
        {YEAR_BAD, 101086},     /* a service that could not start keeps failing with its fix */
    };
    bool passed = true;

    for (size_t i = 0; i < ARRAY_SIZE(years); i++) {
        passed &= run_series(years[i].kind, years[i].number, 1);
    }
    return passed;
}

static int print_year(enum year_series kind, uint64_t number)
{
    CAU_OWNED char *text = year_generate(kind, number), *why = NULL;
    CAU_OWNED char *small = kind != YEAR_SPREAD ? year_shrink(text) : xstrdup(text);
    struct year_verdict verdict;

    puts(small);
    if (year_judge(small, &verdict, &why) && verdict.finding != YEAR_FINE) {
        fprintf(stderr, "run %u: %s (%s)\n", verdict.month, year_finding_names[verdict.finding],
                cau_word_reason(verdict.reason));
    }
    return verdict.finding >= YEAR_BEHIND;
}

static bool parse_number(const char *text, uint64_t *ret)
{
    size_t digits = strspn(text, "0123456789");

    *ret = strtoull(text, NULL, 10);
    return digits > 0 && digits <= 9 && text[digits] == '\0';
}

int main(int argc, char **argv)
{
    enum year_series kind = 0;
    uint64_t first, last;

    if (argc == 1) {
        bool passed = run_rare_years();

        for (; kind < YEAR_SERIES; kind++) {
            passed &= run_series(kind, 0, getenv("CAUCUS_LONG") != NULL ? 2000 : 40);
        }
        return !passed;
    }
    while (kind < YEAR_SERIES && !streq(argv[1], year_series_names[kind])) {
        kind++;
    }
    bool has_year = kind < YEAR_SERIES && argc > 2 && parse_number(argv[2], &first);

    if (has_year && argc == 3) {
        return print_year(kind, first);
    }
    if (has_year && argc == 4 && parse_number(argv[3], &last) && first <= last) {
        return !run_series(kind, first, (uint32_t)(last - first + 1));
    }
    fprintf(stderr, "usage: %s [noise|bad|rollback|typical|spread FIRST [LAST]]\n", argv[0]);
    return 64;
}
