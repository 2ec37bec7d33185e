/* The swarm: random clusters, policies and faults, with each run held to every invariant.
 *
 *     swarm.swarm                    the everyday clusters; with CAUCUS_LONG=1 2,000 clusters with
 *                                    202 runs each, and more while an exemption is unused
 *     swarm.swarm FIRST..LAST [RUNS] these clusters, with RUNS runs each (202)
 *     swarm.swarm CLUSTER.RUN        prints that seed as a scenario file, made as small as its
 *                                    violation allows, and the violation on standard error
 *
 * Clusters from 1000000000000000 on are Patroni's.
 *
 * A series prints how often each rule was judged and each exemption used. It fails as gate.h says,
 * or if a rule was never judged or a known limit exceeds its ceiling; the long one also fails if an
 * exemption was never used. Without arguments, each option must also have met its invariants in
 * promises.def. */
#include "tests/swarm/cluster.h"
#include "tests/swarm/gate.h"
#include "tests/swarm/shrink.h"
#include "tests/swarm/swarm.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LONG_RUNS     202u
#define LONG_CLUSTERS 2000u

static struct sim_checker_counts counts; /* of all series */
static struct option_coverage options;   /* of the latest */

static bool print_finding(void *ctx, uint64_t cluster, uint32_t run, const char *finding)
{
    gate_add(ctx, cluster, finding);
    printf("seed %" PRIu64 ".%u%s: %s\n", cluster, run, gate_is_harm(finding) ? " (harm)" : "",
           finding);
    return true;
}

/* Returns whether the series has failed the gate. */
static bool run_series(enum engine_id engine, uint64_t first, uint64_t clusters, uint32_t runs,
                       struct swarm_result *ret)
{
    struct gate gate = {0};
    const struct swarm swarm = {.first = first,
                                .clusters = clusters,
                                .runs = runs,
                                .engine = engine,
                                .found = print_finding,
                                .ctx = &gate};
    swarm_run(&swarm, ret);
    bool fails = !gate_passes(&gate, ret->runs);
    printf("%s%s: clusters %" PRIu64 "..%" PRIu64 ", %" PRIu64 " runs, %" PRIu64
           " with harm; clusters with other findings: %" PRIu64 ", ceiling %" PRIu64 "\n",
           fails ? "FAILED: " : "", engine_name(engine), first, first + clusters - 1, ret->runs,
           gate.harmful_runs, gate.other_clusters, gate_ceiling(ret->runs));
    counts_add(&counts, &ret->counts);
    options = ret->options;
    return fails;
}

/* Returns the number of failures. The ceilings of the known limits do not apply under
 * tests/fresh.sh: all runs of an odd cluster meet its limit, so a few of them exceed a ceiling. */
static uint64_t series(enum engine_id engine, uint64_t first, uint64_t clusters, uint32_t runs)
{
    struct swarm_result result;
    uint64_t failures = run_series(engine, first, clusters, runs, &result);
    if (getenv("CAUCUS_FRESH") != NULL) {
        return failures;
    }
    return failures + counts_check_ceilings(&result.counts, result.runs, runs);
}

/* Continues the long series until every exemption is used. Returns the number of failures. */
static uint64_t search_unused_exemptions(void)
{
    uint64_t broken = 0, next = LONG_CLUSTERS;
    struct swarm_result result;
    for (unsigned i = EXEMPT_NONE + 1; i < SIM_EXEMPTIONS; i++) {
        for (; counts.used[i] == 0 && next < 10000; next += 100) {
            broken += run_series(ENGINE_HEAP, next, 100, LONG_RUNS, &result);
        }
    }
    return broken;
}

/* Clusters that once broke a rule. Stored scenarios would miss L9, L10 and the last screen. The
 * ceilings of the known limits are rates, which say nothing about one cluster. */
static uint64_t repeat_findings(void)
{
    static const uint64_t clusters[] = {
        81006342, 82002506, 83002207, 87000632, 87001785, 87007566, 88000949, 88001508,
        88001525, 89000237, 89001723, 89002323, 90000622, 90005295, 90009660, 90016529,
        90016929, 90017295, 90019226, 92003399, 79000607, 79002006, 511257,   9731738,
        9742278,  9750034,  9752358,  9752731,  9762454,  9753263,  9900204,  9901786,
        9912998,  9930079,  9930408,  9930850,  9930359,  9942223,  9950431,  9960170};
    static const uint64_t of_long_series[] = {
        22,   111,  375,  745,  815,       863,       1023,         1311,      1351,
        1631, 2951, 3460, 4007, 4565,      4717,      5087,         1094,      1201,
        1868, 3367, 3455, 3528, 4592,      4791,      4828,         5831,      5887,
        7007, 7687, 9107, 9459, 9788,      320136,    734537273343, 5399,      5919,
        6111, 6249, 7727, 7764, 7841,      8750,      9759,         4900,      422988715151,
        110,  1005, 1136, 1606, 1819,      4729,      6022,         6886,      639,
        5333, 5591, 6655, 5415, 350974164, 350974331, 350974783,    350975412, 261013807};
    uint64_t broken = 0;
    struct swarm_result result;
    for (size_t i = 0; i < sizeof clusters / sizeof *clusters; i++) {
        broken += run_series(ENGINE_HEAP, clusters[i], 1, 25, &result);
    }
    for (size_t i = 0; i < sizeof of_long_series / sizeof *of_long_series; i++) {
        broken += run_series(ENGINE_HEAP, of_long_series[i], 1, LONG_RUNS, &result);
    }
    return broken;
}

static int print_seed(uint64_t cluster, uint32_t run)
{
    char finding[SWARM_FINDING_MAX], *text = swarm_scenario(cluster, run, NULL);
    char *small = swarm_shrink(text, NULL);
    bool broken = swarm_try(small, NULL, finding);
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

static int run_arguments(int argc, char **argv)
{
    const char *range = argv[1], *seed = argv[1], *count = argv[2];
    uint64_t first, last, runs = LONG_RUNS;
    if (argc <= 3 && read_number(&range, "..", &first) && read_number(&range, "", &last) &&
        (argc == 2 || read_number(&count, "", &runs)) && first <= last && runs > 0 &&
        runs < INT32_MAX) {
        uint64_t broken = series(ENGINE_HEAP, first, last - first + 1, (uint32_t)runs);
        counts_print(&counts);
        return counts_check_rules(&counts, first >= SWARM_FIRST_PATRONI) > 0 || broken > 0;
    }
    if (argc == 2 && read_number(&seed, ".", &first) && read_number(&seed, "", &runs) &&
        runs < INT32_MAX) {
        return print_seed(first, (uint32_t)runs);
    }
    fprintf(stderr, "usage: %s [FIRST..LAST [RUNS] | CLUSTER.RUN]\n", argv[0]);
    return 64;
}

int main(int argc, char **argv)
{
    setvbuf(stdout, NULL, _IOLBF, 0); /* so that the log of a long series shows findings at once */
    if (argc > 1) {
        return run_arguments(argc, argv);
    }
    bool is_long = getenv("CAUCUS_LONG") != NULL;
    uint64_t broken = is_long ? series(ENGINE_HEAP, 0, LONG_CLUSTERS, LONG_RUNS)
                              : series(ENGINE_HEAP, 0, 480, 10);
    unsigned gaps = promises_check(&options);
    broken += is_long ? series(ENGINE_HEAP, SWARM_FIRST_PATRONI, 500, LONG_RUNS)
                      : series(ENGINE_HEAP, SWARM_FIRST_PATRONI, 200, 10);
    broken += repeat_findings();
#if CAUCUS_WITH_SIMGRID
    sim_simgrid_preload();
    broken += series(ENGINE_SIMGRID, 0, is_long ? 2000 : 40, 7);
#endif
    if (broken > 0) {
        printf("`%s CLUSTER.RUN > FILE` writes a seed as a scenario\n", argv[0]);
    }
    gaps += counts_check_rules(&counts, false);
    /* Some exemptions are needed once in a million runs. The regression cases keep such runs. */
    broken += swarm_count_files("scenarios/cases/*.json", &counts);
    broken += is_long ? search_unused_exemptions() : 0;
    counts_print(&counts);
    gaps += is_long ? counts_check_exemptions(&counts) : 0;
    return broken > 0 || gaps > 0;
}
