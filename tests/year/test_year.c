/* Years without an administrator: does a cluster stay patched, and is the right update blamed?
 *
 *     year.year                    every series, with 20 years each; with CAUCUS_LONG=1, 2,000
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
#define EXAMPLES          5 /* years that are named for each finding */

/* The limits of the series with auto_rollback, which are judged only with YEARS_LEAST years. They
 * catch a regression; RESULTS.md has the present figures. */
#define YEARS_LEAST         500
#define MEAN_BREAKS_PERCENT 170
#define TIMELY_PERCENT      80
#define PERSON_PERCENT      6   /* apart from updates that went unnoticed */
#define TOO_OFTEN_YEARS     100 /* one in so many years, rounded up, may have that finding */

/* Years with the same outcome. */
struct group {
    uint32_t years;
    uint64_t first[EXAMPLES]; /* in ascending order */
};

struct series {
    enum year_series kind;
    uint64_t first;
    uint32_t years, handed_out;
    struct year_counts counts;
    struct year_counts covered; /* of the years whose bad updates all opened an incident */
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
    for (uint32_t i = 0; i < EXAMPLES && i <= group->years; i++) {
        if (i == group->years || year < group->first[i]) {
            uint64_t later = group->first[i];

            group->first[i] = year;
            year = later;
        }
    }
    group->years++;
}

static void add_counts(struct year_counts *sum, const struct year_counts *counts)
{
    sum->runs += counts->runs;
    sum->steps += counts->steps;
    sum->blames += counts->blames;
    sum->false_blames += counts->false_blames;
    sum->lost_first += counts->lost_first;
    sum->repeats += counts->repeats;
    sum->missed += counts->missed;
    sum->breakers += counts->breakers;
    sum->breaks += counts->breaks;
    if (counts->most_breaks > sum->most_breaks) {
        sum->most_breaks = counts->most_breaks;
    }
    sum->unnoticed += counts->unnoticed;
    sum->unnoticed_breaks += counts->unnoticed_breaks;
    sum->good += counts->good;
    sum->timely += counts->timely;
    for (size_t i = 0; i < ARRAY_SIZE(sum->incidents); i++) {
        sum->incidents[i] += counts->incidents[i];
    }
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
    add_counts(&series->counts, &verdict.counts);
    if (!verdict.uncovered) {
        add_counts(&series->covered, &verdict.counts);
    }
    add_to_group(&series->findings[verdict.finding][verdict.reason], series->first + run);
    if (verdict.finding == YEAR_FINE) {
        add_to_group(&series->false_blames[verdict.false_blame], series->first + run);
    }
    return true;
}

static double ratio(uint32_t part, uint32_t whole)
{
    return whole > 0 ? (double)part / whole : 0;
}

static uint32_t count_incidents(const struct year_counts *counts, enum year_finding first,
                                enum year_finding last)
{
    uint32_t sum = 0;

    for (enum year_finding i = first; i <= last; i++) {
        sum += counts->incidents[i];
    }
    return sum;
}

static void print_group(const struct group *group, const char *what, unsigned reason)
{
    if (group->years == 0) {
        return;
    }
    printf("    %s (%s): %u; in", what, cau_word_reason((uint8_t)reason), group->years);
    for (uint32_t i = 0; i < group->years && i < EXAMPLES; i++) {
        printf(" %" PRIu64, group->first[i]);
    }
    printf("%s\n", group->years > EXAMPLES ? " ..." : "");
}

static void print_needs(const struct year_counts *counts, const char *what, enum year_finding first,
                        enum year_finding last)
{
    uint32_t count = count_incidents(counts, first, last);

    printf("    that need a person %s: %u, %.2f %%\n", what, count,
           100 * ratio(count, count_incidents(counts, YEAR_FINE, YEAR_BROKEN)));
    for (enum year_finding i = first; i <= last; i++) {
        if (counts->incidents[i] > 0) {
            printf("      %s: %u\n", year_finding_names[i], counts->incidents[i]);
        }
    }
}

static void print_outcomes(const struct year_counts *counts)
{
    printf("  bad updates that broke a service: %u, in %.2f runs on average and %u at most\n",
           counts->breakers, ratio(counts->breaks, counts->breakers), counts->most_breaks);
    printf("    unnoticed in their first run: %u, in %.2f runs; the others in %.2f\n",
           counts->unnoticed, ratio(counts->unnoticed_breaks, counts->unnoticed),
           ratio(counts->breaks - counts->unnoticed_breaks, counts->breakers - counts->unnoticed));
    printf("  good updates: %u, of which %.2f %% reached every node within two runs\n",
           counts->good, 100 * ratio(counts->timely, counts->good));
    printf("  incidents: %u\n", count_incidents(counts, YEAR_FINE, YEAR_BROKEN));
    print_needs(counts, "for a ban, a dead node or an update that cannot be undone", YEAR_BANNED,
                YEAR_IRREVERSIBLE);
    print_needs(counts, "for another reason", YEAR_UNNOTICED, YEAR_BROKEN);
}

static void print_series(const struct series *series)
{
    const struct year_counts *counts = &series->counts;

    printf("%s: %u years, %u runs\n", year_series_names[series->kind], series->years, counts->runs);
    print_outcomes(counts);
    if (series->kind == YEAR_OBEDIENT) {
        printf("  advised steps that the administrator took: %u\n", counts->steps);
    }
    printf("  runs that blamed an update: %u, of which %u had no bad one\n", counts->blames,
           counts->false_blames);
    printf("    of those, after the first node with the updates had died: %u\n",
           counts->lost_first);
    printf("  runs in which an update's failures repeated: %u, of which %u had the exit code 0\n",
           counts->repeats, counts->missed);
    for (enum year_defect i = 0; i < YEAR_DEFECTS; i++) {
        const struct year_spread *spread = &counts->spread[i];

        if (spread->updates > 0) {
            printf("  first run of %u updates of the kind %s: %.2f of %.2f nodes; %u reached all\n",
                   spread->updates, year_defect_names[i], (double)spread->reached / spread->updates,
                   (double)spread->nodes / spread->updates, spread->everywhere);
        }
    }
    printf("  years, by their gravest finding and the reason that its run reported:\n");
    for (unsigned reason = CAU_WHY_NONE + 1; reason < REASONS; reason++) {
        print_group(&series->false_blames[reason], "a good update was blamed", reason);
    }
    for (enum year_finding finding = YEAR_FINE + 1; finding < YEAR_FINDINGS; finding++) {
        for (unsigned reason = 0; reason < REASONS; reason++) {
            print_group(&series->findings[finding][reason], year_finding_names[finding], reason);
        }
    }
    print_group(&series->crashes, "CRASHED", CAU_WHY_NONE);
    if (series->covered.runs < counts->runs) {
        printf("without the years in which an update went unnoticed: %u runs\n",
               series->covered.runs);
        print_outcomes(&series->covered);
    }
}

static bool meets_rollback_limits(const struct year_counts *counts)
{
    bool met = true;

    if (100 * ratio(counts->breaks, counts->breakers) >= MEAN_BREAKS_PERCENT) {
        printf("  FAILED: a bad update must break a service in fewer than %.1f runs on average\n",
               MEAN_BREAKS_PERCENT / 100.0);
        met = false;
    }
    if (100 * ratio(counts->timely, counts->good) < TIMELY_PERCENT) {
        printf("  FAILED: %d %% of the good updates must reach every node within two runs\n",
               TIMELY_PERCENT);
        met = false;
    }
    if (100 * count_incidents(counts, YEAR_TRIES_USED, YEAR_BROKEN) >
        PERSON_PERCENT * count_incidents(counts, YEAR_FINE, YEAR_BROKEN)) {
        printf("  FAILED: at most %d %% of the incidents may need a person for another reason\n",
               PERSON_PERCENT);
        met = false;
    }
    return met;
}

static bool blames_precisely(const struct year_counts *counts)
{
    /* No fact distinguishes the death of the first node from a kernel that does not boot. */
    uint32_t blames = counts->blames - counts->lost_first;

    if (blames >= BLAMES_LEAST &&
        100 * (counts->blames - counts->false_blames) < PRECISION_PERCENT * blames) {
        printf("  FAILED: %d %% of the runs that blame an update must have a bad one\n",
               PRECISION_PERCENT);
        return false;
    }
    return true;
}

static bool has_passed(const struct series *series)
{
    uint32_t failed = series->crashes.years, too_often = 0;

    for (unsigned reason = 0; reason < REASONS; reason++) {
        too_often += series->findings[YEAR_TOO_OFTEN][reason].years;
        for (enum year_finding finding = YEAR_REFUSED; finding < YEAR_FINDINGS; finding++) {
            failed += series->findings[finding][reason].years;
        }
    }
    if (too_often > (series->years + TOO_OFTEN_YEARS - 1) / TOO_OFTEN_YEARS) {
        failed += too_often;
    }
    if (failed > 0) {
        printf("  FAILED: %u years have a finding in capitals\n", failed);
    }
    if ((series->kind == YEAR_ROLLBACK || series->kind == YEAR_CANARY) &&
        series->years >= YEARS_LEAST) {
        return meets_rollback_limits(&series->counts) && failed == 0;
    }
    return (series->kind != YEAR_TYPICAL || blames_precisely(&series->counts)) && failed == 0;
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

static int print_year(enum year_series kind, uint64_t number)
{
    CAU_OWNED char *text = year_generate(kind, number), *why = NULL;
    CAU_OWNED char *small = year_shrink(text);
    struct year_verdict verdict;

    puts(small);
    if (year_judge(small, &verdict, &why) && verdict.finding != YEAR_FINE) {
        fprintf(stderr, "run %u: %s (%s)\n", verdict.month, year_finding_names[verdict.finding],
                cau_word_reason(verdict.reason));
    }
    return verdict.finding >= YEAR_TOO_OFTEN;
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
        bool passed = true;

        for (; kind < YEAR_SERIES; kind++) {
            passed &= run_series(kind, 0, getenv("CAUCUS_LONG") != NULL ? 2000 : 20);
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
    fprintf(stderr, "usage: %s [noise|bad|rollback|canary|typical|obedient FIRST [LAST]]\n",
            argv[0]);
    return 64;
}
