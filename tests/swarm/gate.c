/* See gate.h. */
#include "tests/swarm/gate.h"

#include "core/util/alloc.h"
#include "core/util/file.h"

#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Clusters that once broke a rule and have no stored scenario: in their first 25 runs, or later. */
static const uint64_t early_findings[] = {
    81006342, 82002506, 83002207, 87000632, 87001785, 87007566, 88000949, 88001508,
    88001525, 89000237, 89001723, 89002323, 90000622, 90005295, 90009660, 90016529,
    90016929, 90017295, 90019226, 92003399, 79000607, 79002006, 511257,   9731738,
    9742278,  9750034,  9752358,  9752731,  9762454,  9753263,  9900204,  9901786,
    9912998,  9930079,  9930408,  9930850,  9930359,  9942223,  9950431,  9960170};
static const uint64_t late_findings[] = {
    22,   111,  375,  745,  815,       863,       1023,         1311,      1351,
    1631, 2951, 3460, 4007, 4565,      4717,      5087,         1094,      1201,
    1868, 3367, 3455, 3528, 4592,      4791,      4828,         5831,      5887,
    7007, 7687, 9107, 9459, 9788,      320136,    734537273343, 5399,      5919,
    6111, 6249, 7727, 7764, 7841,      8750,      9759,         4900,      422988715151,
    110,  1005, 1136, 1606, 1819,      4729,      6022,         6886,      639,
    5333, 5591, 6655, 5415, 350974164, 350974331, 350974783,    350975412, 261013807};

/* Returns the number of failures of one stored scenario, and counts its entries in open.txt. */
static uint64_t replay(const char *path, const struct open_findings *open, size_t *entries)
{
    char finding[SWARM_FINDING_MAX], *text = cau_read_path(path, 1 << 20, nullptr);
    bool is_broken = swarm_try(text != nullptr ? text : "", nullptr, finding), is_open = false;
    uint64_t failures = 0;
    free(text);
    for (const struct open_finding *entry = open->list; entry < open->list + open->count; entry++) {
        char listed[sizeof FINDINGS_FOLDER + sizeof entry->seed + 8], label[sizeof entry->rule + 1];
        snprintf(listed, sizeof listed, FINDINGS_FOLDER "%s.json", entry->seed);
        snprintf(label, sizeof label, "%s:", entry->rule);
        if (strcmp(listed, path) != 0) {
            continue;
        }
        is_open = true;
        ++*entries;
        if (strstr(finding, label) == nullptr) {
            printf("FAILED: %s no longer breaks %s, as open.txt claims: %s\n", path, entry->rule,
                   finding);
            failures++;
        }
    }
    uint64_t cluster = strtoull(path + strlen(FINDINGS_FOLDER), nullptr, 10);
    if (is_broken && !(is_open && open_findings_cover(open, cluster, finding))) {
        printf("FAILED: %s: %s\n", path, finding);
        failures++;
    }
    return failures;
}

uint64_t gate_replay_findings(const struct open_findings *open)
{
    glob_t files = {};
    size_t entries = 0;
    uint64_t failures = 0;
    glob(FINDINGS_FOLDER "*.json", 0, nullptr, &files);
    for (size_t i = 0; i < files.gl_pathc; i++) {
        failures += replay(files.gl_pathv[i], open, &entries);
    }
    if (entries != open->count || files.gl_pathc == 0) {
        puts("FAILED: open.txt lists a seed that has no scenario");
        failures++;
    }
    series_print_row("stored findings", &(struct series_result){.clusters = files.gl_pathc,
                                                                .runs = files.gl_pathc,
                                                                .known = entries,
                                                                .unknown = failures});
    globfree(&files);
    return failures;
}

/* A scenario with a plus in its name was found in this way, on the cluster of another one. */
static void run_single_faults(const struct open_findings *open, struct series_result *ret)
{
    glob_t files = {};
    glob(FINDINGS_FOLDER "*.json", 0, nullptr, &files);
    char **paths = xcalloc(files.gl_pathc + 1, sizeof *paths);
    struct series series = {.name = "single faults on their clusters", .paths = paths};
    for (size_t i = 0; i < files.gl_pathc; i++) {
        if (strchr(files.gl_pathv[i], '+') == nullptr) {
            paths[series.count++] = files.gl_pathv[i];
        }
    }
    series_run(&series, open, ret);
    free(paths);
    globfree(&files);
}

uint64_t gate_run(const struct open_findings *open)
{
    static const struct series fixed[] = {
        {"Pacemaker", GATE_CLUSTERS, GATE_RUNS, .first = 0},
        {"Patroni", 2000, 10, .first = SWARM_FIRST_PATRONI},
        {"ordinary clusters", 60, 202, .first = SWARM_FIRST_ORDINARY},
        {"clusters of early findings", ARRAY_SIZE(early_findings), 25, .numbers = early_findings},
        {"clusters of late findings", ARRAY_SIZE(late_findings), 202, .numbers = late_findings},
    };
    struct sim_checker_counts counts = {};
    struct series_result result;
    uint64_t failures = 0;
    for (const struct series *series = fixed; series < fixed + ARRAY_SIZE(fixed); series++) {
        series_run(series, open, &result);
        counts_add(&counts, &result.counts);
        failures += result.unknown;
        /* The ceilings are rates among random clusters. */
        if (series->numbers == nullptr && series->first < SWARM_FIRST_ORDINARY) {
            failures += counts_check_ceilings(&result.counts, result.runs, series->runs);
        }
    }
    failures += gate_replay_findings(open);
    run_single_faults(open, &result);
    counts_add(&counts, &result.counts);
    failures += result.unknown;
    /* Some exemptions are needed once in a million runs. The regression cases keep such runs. */
    failures += swarm_count_files("scenarios/cases/*.json", &counts);
    counts_print(&counts);
    return failures + counts_check_rules(&counts) + counts_check_exemptions(&counts);
}
