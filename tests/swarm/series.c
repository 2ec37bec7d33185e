/* See series.h. */
#include "tests/swarm/series.h"

#include "core/util/alloc.h"
#include "core/util/jobs.h"
#include "sim/study/pool.h"

#include <inttypes.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

/* What a worker reports of one cluster. It has the first run of each combination of rules. */
struct report {
    uint32_t cluster; /* its index in the series */
    uint32_t runs, known, unknown, harmful, kind_count;
    struct finding {
        uint32_t run, count;
        char rules[24];
        char text[SWARM_FINDING_MAX / 2];
    } kinds[6];
};
static_assert(sizeof(struct report) <= SIM_POOL_ROW_MAX);

/* The counts are too large for a report, so the workers add them up in shared memory. */
struct totals {
    pthread_mutex_t lock;
    struct sim_checker_counts counts;
    struct option_coverage options;
};

struct progress {
    const struct series *series;
    const struct open_findings *open;
    struct totals *totals;
    struct series_result *result;
    uint32_t handed_out;
    struct report *current; /* in a worker */
    struct report *reports; /* those with unknown findings */
    size_t report_count;
};

static const char *file_name(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash != nullptr ? slash + 1 : path;
}

/* A stored scenario is named after the seed that found it. */
static uint64_t cluster_number(const struct series *series, uint64_t index)
{
    if (series->paths != nullptr) {
        return strtoull(file_name(series->paths[index]), nullptr, 10);
    }
    return series->numbers != nullptr ? series->numbers[index] : series->first + index;
}

static void add_kind(struct report *report, uint32_t run, const char *finding)
{
    char rules[sizeof report->kinds->rules] = "", rule[8];
    for (const char *p = finding; (p = finding_next_rule(p, rule)) != nullptr;) {
        snprintf(rules + strlen(rules), sizeof rules - strlen(rules), "%s", rule);
    }
    uint32_t i = 0;
    while (i < report->kind_count && strcmp(report->kinds[i].rules, rules) != 0) {
        i++;
    }
    if (i == ARRAY_SIZE(report->kinds)) {
        return;
    }
    struct finding *kind = &report->kinds[i];
    if (kind->count++ == 0) {
        report->kind_count++;
        kind->run = run;
        memcpy(kind->rules, rules, sizeof rules);
        snprintf(kind->text, sizeof kind->text, "%s%s", finding_is_harm(finding) ? "(harm) " : "",
                 finding);
    }
}

static bool on_finding(void *ctx, uint64_t cluster, uint32_t run, const char *finding)
{
    const struct progress *progress = ctx;
    struct report *report = progress->current;
    if (open_findings_cover(progress->open, cluster, finding)) {
        report->known++;
    } else {
        report->unknown++;
        report->harmful += finding_is_harm(finding);
        add_kind(report, run, finding);
    }
    return true;
}

static bool next_cluster(void *ctx, struct sim_task *ret)
{
    struct progress *progress = ctx;
    const struct series *series = progress->series;
    return (series->deadline == 0 || time(nullptr) < series->deadline) &&
           sim_task_cut(ret, 1, &progress->handed_out, series->count);
}

static bool run_cluster(void *ctx, uint32_t, uint64_t index, void *row)
{
    struct progress *progress = ctx;
    const struct series *series = progress->series;
    const struct swarm swarm = {.first = cluster_number(series, index),
                                .clusters = 1,
                                .runs = series->paths != nullptr ? UINT32_MAX : series->runs,
                                .path = series->paths != nullptr ? series->paths[index] : nullptr,
                                .engine = series->engine,
                                .decider = series->decider,
                                .found = on_finding,
                                .ctx = progress};
    struct swarm_result result;
    progress->current = row;
    *progress->current = (struct report){.cluster = (uint32_t)index};
    swarm_run(&swarm, &result);
    progress->current->runs = (uint32_t)result.runs;

    pthread_mutex_lock(&progress->totals->lock);
    counts_add(&progress->totals->counts, &result.counts);
    promises_add(&progress->totals->options, &result.options);
    pthread_mutex_unlock(&progress->totals->lock);
    return true;
}

static void print_findings(const struct series *series, const struct report *report)
{
    for (uint32_t i = 0; i < report->kind_count; i++) {
        const struct finding *kind = &report->kinds[i];
        if (series->paths != nullptr) {
            printf("seed %s+%u", series->paths[report->cluster], kind->run);
        } else {
            printf("seed %" PRIu64 ".%u", cluster_number(series, report->cluster), kind->run);
        }
        printf(", %u such runs: %s\n", kind->count, kind->text);
    }
}

static bool collect_report(void *ctx, uint32_t, uint64_t, const void *row, char **reterr_why)
{
    struct progress *progress = ctx;
    const struct report *report = row;
    if (report == nullptr) {
        *reterr_why = xstrdup("a worker has died");
        return false;
    }
    progress->result->clusters++;
    progress->result->runs += report->runs;
    progress->result->known += report->known;
    progress->result->unknown += report->unknown;
    progress->result->harmful += report->harmful;
    if (progress->series->deadline != 0) { /* a search may be interrupted, and need not repeat */
        print_findings(progress->series, report);
    } else if (report->unknown > 0) {
        progress->reports =
            array_grow(progress->reports, progress->report_count, sizeof *progress->reports);
        progress->reports[progress->report_count++] = *report;
    }
    return true;
}

static int compare_reports(const void *a, const void *b)
{
    const struct report *left = a, *right = b;
    return (left->cluster > right->cluster) - (left->cluster < right->cluster);
}

static struct totals *totals_new(void)
{
    struct totals *totals =
        mmap(nullptr, sizeof *totals, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (totals == MAP_FAILED) {
        abort();
    }
    pthread_mutexattr_t shared;
    pthread_mutexattr_init(&shared);
    pthread_mutexattr_setpshared(&shared, PTHREAD_PROCESS_SHARED);
    pthread_mutex_init(&totals->lock, &shared);
    pthread_mutexattr_destroy(&shared);
    return totals;
}

void series_print_heading(void)
{
    printf("%-32s %9s %9s %6s %6s %6s\n", "series", "clusters", "runs", "open", "new", "harm");
}

void series_print_row(const char *name, const struct series_result *result)
{
    printf("%-32s %9" PRIu64 " %9" PRIu64 " %6" PRIu64 " %6" PRIu64 " %6" PRIu64 "\n", name,
           result->clusters, result->runs, result->known, result->unknown, result->harmful);
}

void series_run(const struct series *series, const struct open_findings *open,
                struct series_result *ret)
{
    *ret = (struct series_result){};
    struct progress progress = {
        .series = series, .open = open, .totals = totals_new(), .result = ret};
    const struct sim_pool pool = {.ctx = &progress,
                                  .jobs = cau_jobs(),
                                  .row_size = sizeof(struct report),
                                  .next = next_cluster,
                                  .make = run_cluster,
                                  .took = collect_report};
    char *why = nullptr;
    if (sim_pool_run(&pool, &why) != 0) {
        fprintf(stderr, "swarm: %s\n", why);
        exit(2);
    }
    if (progress.report_count > 0) {
        qsort(progress.reports, progress.report_count, sizeof *progress.reports, compare_reports);
    }
    for (size_t i = 0; i < progress.report_count; i++) {
        print_findings(series, &progress.reports[i]);
    }
    series_print_row(series->name, ret);
    ret->counts = progress.totals->counts;
    ret->options = progress.totals->options;
    munmap(progress.totals, sizeof *progress.totals);
    free(progress.reports);
}
