/* The swarm: random clusters, policies and faults, with each run held to every invariant.
 *
 *     swarm.swarm                    a few clusters of each kind, on each engine
 *     swarm.swarm gate               the release gate: see gate.h
 *     swarm.swarm search MINUTES     clusters that follow from the clock, for about so long
 *     swarm.swarm FIRST..LAST [RUNS] these clusters, with RUNS runs each (202)
 *     swarm.swarm FILE.json...       every single fault on the cluster of each scenario
 *     swarm.swarm SEED               prints a run as a scenario file, made as small as its
 * violation allows, and the violation on standard error. SEED is CLUSTER.RUN or FILE.json+RUN, as a
 * series prints it.
 *
 * cluster.h says which numbers stand for which kind of cluster. A series fails on any finding that
 * findings/open.txt lacks, and a search only on one about harm. Without arguments, each option
 * must also have met its invariants in promises.def. */
#include "core/util/alloc.h"
#include "tests/swarm/gate.h"
#include "tests/swarm/shrink.h"
#include "tests/swarm/single_faults.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static struct open_findings open_findings;

/* Returns the number of failures. */
static uint64_t run_everyday(void)
{
    static const struct series everyday[] = {
        {"Pacemaker", 480, 10, .first = 0},
        {"Patroni", 200, 10, .first = SWARM_FIRST_PATRONI},
        {"ordinary clusters", 4, 100, .first = SWARM_FIRST_ORDINARY},
#if CAUCUS_WITH_SIMGRID
        {"Pacemaker, on SimGrid", 40, 7, .engine = ENGINE_SIMGRID},
#endif
    };
    struct series_result result;
    uint64_t failures = 0;
#if CAUCUS_WITH_SIMGRID
    sim_simgrid_preload();
#endif
    for (const struct series *series = everyday; series < everyday + ARRAY_SIZE(everyday);
         series++) {
        series_run(series, &open_findings, &result);
        failures += result.unknown + (series == everyday ? promises_check(&result.options) : 0);
    }
    return failures + swarm_count_files("scenarios/cases/*.json", &(struct sim_checker_counts){});
}

/* Gives each kind of cluster its share of the time. Returns the number of runs with harm. */
static uint64_t search(uint64_t minutes)
{
    static const struct {
        struct series series;
        unsigned percent;
    } kinds[] = {{{"ordinary clusters", UINT32_MAX, 400, .first = SWARM_FIRST_ORDINARY}, 30},
                 {{"Pacemaker", UINT32_MAX, 25, .first = 0}, 50},
                 {{"Patroni", UINT32_MAX, 25, .first = SWARM_FIRST_PATRONI}, 20}};
    struct series_result result;
    uint64_t harmful = 0;
    for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
        struct series series = kinds[i].series;
        time_t now = time(nullptr);
        series.first += (uint64_t)now * 100'000; /* more clusters than a second can try */
        series.deadline = now + (time_t)(minutes * 60 * kinds[i].percent / 100);
        series_run(&series, &open_findings, &result);
        harmful += result.harmful;
    }
    return harmful;
}

static uint64_t run_series(const struct series *series)
{
    struct series_result result;
    series_run(series, &open_findings, &result);
    if (series->paths == nullptr) {
        counts_print(&result.counts);
    }
    return result.unknown;
}

static int print_seed(const char *path, uint64_t cluster, uint32_t run)
{
    char finding[SWARM_FINDING_MAX], *text = swarm_scenario(path, cluster, run, nullptr);
    char *small = swarm_shrink(text, nullptr);
    bool broken = swarm_try(small, nullptr, finding);
    puts(small);
    fprintf(stderr, "%s\n", broken ? finding : "no violation");
    free(small);
    free(text);
    return broken;
}

/* Digits up to `stop`; moves *text behind that. */
static bool read_number(const char **text, const char *stop, uint64_t *ret)
{
    size_t digits = strspn(*text, "0123456789");
    const char *rest = *text + digits;
    if (digits == 0 || digits > 18 ||
        (*stop == '\0' ? *rest != '\0' : strncmp(rest, stop, strlen(stop)) != 0)) {
        return false;
    }
    *ret = strtoull(*text, NULL, 10);
    *text = rest + strlen(stop);
    return true;
}

static bool read_count(const char *text, uint64_t *ret)
{
    return read_number(&text, "", ret) && *ret < INT32_MAX;
}

static int conclude(uint64_t failures)
{
    if (failures > 0) {
        puts("FAILED. `swarm.swarm SEED >FILE` writes a seed as a scenario.");
    }
    return failures > 0;
}

int main(int argc, char **argv)
{
    const char *range = argv[1], *seed = argv[1];
    char *suffix = argc > 1 ? strstr(argv[1], ".json") : nullptr;
    uint64_t first, last, count = 202;
    if (argc == 2 && suffix != nullptr && suffix[5] == '+' && read_count(suffix + 6, &count)) {
        suffix[5] = '\0';
        return print_seed(argv[1], 0, (uint32_t)count);
    }
    if (argc == 2 && read_number(&seed, ".", &first) && read_count(seed, &count)) {
        return print_seed(nullptr, first, (uint32_t)count);
    }
    bool is_gate = argc == 2 && strcmp(argv[1], "gate") == 0;
    bool is_search =
        argc == 3 && strcmp(argv[1], "search") == 0 && read_count(argv[2], &count) && count > 0;
    bool is_range = (argc == 2 || argc == 3) && read_number(&range, "..", &first) &&
                    read_number(&range, "", &last) && first <= last && last - first < INT32_MAX &&
                    (argc == 2 || read_count(argv[2], &count)) && count > 0;
    if (argc > 1 && !is_gate && !is_search && !is_range && suffix == nullptr) {
        fprintf(stderr,
                "usage: %s [gate | search MINUTES | FIRST..LAST [RUNS] | FILE.json... | "
                "CLUSTER.RUN | FILE.json+RUN]\n",
                argv[0]);
        return 64;
    }
    setvbuf(stdout, nullptr, _IOLBF, 0); /* so that the log of a search shows findings at once */
    if (!open_findings_read(FINDINGS_FOLDER "open.txt", &open_findings)) {
        return 1;
    }
    for (int i = 1; suffix != nullptr && i < argc; i++) {
        scenario_free(single_fault_read_cluster(argv[i])); /* it exits for a bad file */
    }
    series_print_heading();
    if (argc == 1 || is_gate) {
        return conclude(is_gate ? gate_run(&open_findings) : run_everyday());
    }
    if (is_search) {
        return conclude(search(count));
    }
    if (is_range) {
        return conclude(run_series(&(struct series){argv[1], (uint32_t)(last - first + 1),
                                                    (uint32_t)count, .first = first}));
    }
    return conclude(
        run_series(&(struct series){"single faults", (uint32_t)argc - 1, .paths = argv + 1}));
}
