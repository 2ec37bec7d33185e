/* Compares the short fault search with the plain one on generated clusters, run by run, in every
 * timing. Verdicts and worst values are computed from these measures alone.
 *
 *     swarm.shortcuts [FIRST CLUSTERS RUNS]
 *
 * Each timing gets at most RUNS consecutive single faults of the search, or all if RUNS is 0. The
 * plain runs also test the digests: after equal ones, the checker must judge and excuse each rule
 * equally often. An ordinary run must have digests again soon after a fault, or nothing is gained.
 */
#include "core/util/owned.h"
#include "sim/study/verify/costs.h"
#include "sim/study/verify/timings.h"
#include "sim/world/digest.h"
#include "tests/swarm/cluster.h"

#include <inttypes.h>
#include <search.h>

struct tally {
    uint64_t runs, reused, jumps, met_again, differ;
    uint32_t clusters_with_reuse;
};

/* A state after a turn, and what the checker has counted: up to it, and finally after it. */
struct visit {
    struct sim_digest digest;
    struct sim_checker_counts counts;
    uint32_t look_backs;
    struct visit *earlier;
};

static int compare_visits(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct sim_digest));
}

static void subtract_from(struct sim_checker_counts *counts, const struct sim_checker_counts *total)
{
    for (uint32_t i = 0; i < SIM_RULES; i++) {
        counts->judged[i] = total->judged[i] - counts->judged[i];
        counts->excused[i] = total->excused[i] - counts->excused[i];
    }
    for (uint32_t i = 0; i < SIM_EXEMPTIONS; i++) {
        counts->used[i] = total->used[i] - counts->used[i];
    }
}

static bool have_equal_counts(const struct sim_checker_counts *a,
                              const struct sim_checker_counts *b)
{
    static const char *const rules[] = {
#define RULE(number, summary) #number,
#include "sim/checker/rules.def"
#undef RULE
    };
    for (uint32_t i = 0; i < SIM_RULES; i++) {
        if (a->judged[i] != b->judged[i] || a->excused[i] != b->excused[i]) {
            printf("%s is judged %" PRIu64 " and excused %" PRIu64 " times, but earlier %" PRIu64
                   " and %" PRIu64 "\n",
                   rules[i], a->judged[i], a->excused[i], b->judged[i], b->excused[i]);
        }
    }
    return memcmp(a, b, sizeof *a) == 0;
}

/* Runs the trial to the end of its run. Returns whether it agrees with the tree of earlier visits.
 */
static bool judges_alike(struct verify_trial *trial, void **visits, struct tally *tally)
{
    struct visit *latest = NULL, here;
    bool alike = true;
    while (verify_trial_next_turn(trial, SIM_NEVER)) {
        if (verify_trial_end_of_faults(trial) == sim_world_now(sim_play_world(trial->run.play)) &&
            verify_trial_digest(trial, &here.digest)) {
            here.counts = *sim_checker_counts(trial->run.checker);
            here.look_backs = sim_checker_look_backs(trial->run.checker);
            here.earlier = latest;
            latest = xmemdup(&here, 1, sizeof here);
        }
    }
    while (latest != NULL) {
        struct visit *visit = latest, **known = tfind(visit, visits, compare_visits);
        bool reusable = visit->look_backs == sim_checker_look_backs(trial->run.checker);
        latest = visit->earlier;
        subtract_from(&visit->counts, sim_checker_counts(trial->run.checker));
        if (known != NULL) {
            tally->met_again++;
            alike &= have_equal_counts(&visit->counts, &(*known)->counts);
        }
        if (known != NULL || !reusable) {
            free(visit);
        } else {
            tsearch(visit, visits, compare_visits);
        }
    }
    return alike;
}

static bool are_equal(const struct verify_measures *a, const struct verify_measures *b,
                      uint32_t services)
{
    return a->no_quorum == b->no_quorum && a->end == b->end && a->length == b->length &&
           a->out == b->out && a->out_node == b->out_node && a->unpatched == b->unpatched &&
           a->status == b->status && a->why == b->why && a->orphaned == b->orphaned &&
           a->aborted == b->aborted && a->lost == b->lost && a->took_node_out == b->took_node_out &&
           a->guessed == b->guessed && a->guessed_out == b->guessed_out && a->stale == b->stale &&
           a->stale_service == b->stale_service && a->unfenced == b->unfenced &&
           strcmp(a->violation, b->violation) == 0 &&
           (services == 0 || memcmp(a->down, b->down, services * sizeof *a->down) == 0);
}

static void compare_pass(struct verify_space *space, uint64_t cluster, uint32_t runs,
                         struct tally *tally)
{
    struct verify_snapshots snapshots = {0};
    void *visits = NULL;
    uint64_t first = space->catalog.timeless, end = space->plain.size;
    if (runs > 0 && end - first > runs) {
        first += cluster * UINT64_C(2654435761) % (end - first - runs);
        end = first + runs;
    }
    for (uint64_t place = first; place < end; place++) {
        uint64_t number = verify_space_order(space, place);
        struct verify_placement placement;
        struct verify_measures fast, plain;
        struct verify_trial spare;
        uint64_t extensions;
        if (!verify_space_find(space, (struct verify_id){number, 1}, &placement)) {
            continue;
        }
        if (placement.faults[0].kind == VERIFY_FAILED_MONITOR) {
            continue; /* the search runs it whole, since a snapshot has no fail counts */
        }
        verify_space_run(space, &placement, &fast, &extensions);
        struct verify_trial *trial = verify_snapshots_branch(&snapshots, &space->base,
                                                             space->judge.seed, &placement, &spare);
        bool alike = judges_alike(trial, &visits, tally);
        verify_trial_finish(trial, &plain);
        uint32_t timeless = space->catalog.timeless;
        bool equal =
            are_equal(&fast, &plain, space->base.scenario.service_count) &&
            extensions == (uint64_t)trial->moments.count * (space->catalog.count - timeless);
        if ((!equal || !alike)) {
            tally->differ++;
            printf("cluster %" PRIu64 ", %s timing, fault %" PRIu64 " (%s): %s\n", cluster,
                   sim_timing_names[space->base.timing.kind], number,
                   verify_kinds[placement.faults[0].kind].word,
                   equal ? "the checker judges differently" : "the measures differ");
        }
        tally->runs++;
        free(fast.down);
        free(plain.down);
    }
    tally->reused += space->snapshots.reuse.ended_early;
    tally->jumps += space->snapshots.reuse.jumps;
    verify_snapshots_clear(&space->snapshots);
    verify_snapshots_clear(&snapshots);
    tdestroy(visits, free);
}

static struct verify_costs search_costs(const struct scenario *scenario, uint64_t seed,
                                        uint32_t runs, bool costs_only)
{
    const struct verify_space_options options = {.seed = seed,
                                                 .kinds = verify_kinds_without_run(),
                                                 .permanent = true,
                                                 .singles_max = runs,
                                                 .costs_only = costs_only};
    struct verify_costs costs;
    const struct verify_search search = {
        .faults = 1, .jobs = 1, .ctx = &costs, .report = verify_costs_add};
    CAU_AT_END(verify_timings_done) struct verify_timings timings;
    char *why = NULL;
    if (!verify_timings_init(&timings, scenario, &options, &search, &why)) {
        abort(); /* compare_cluster has accepted it */
    }
    verify_costs_init(&costs, &timings.search.space->catalog);
    if (verify_timings_run(&timings, &why) != 0) {
        fprintf(stderr, "%s\n", why);
        exit(1);
    }
    return costs;
}

/* The search of a comparison takes further shortcuts, which must not change what a fault costs. */
static void compare_costs(const struct scenario *scenario, uint64_t cluster, uint32_t runs,
                          struct tally *tally)
{
    struct verify_costs full = search_costs(scenario, cluster, runs, false);
    struct verify_costs brief = search_costs(scenario, cluster, runs, true);
    for (uint32_t i = 0; i < full.count; i++) {
        const struct verify_fault_cost *a = &full.list[i], *b = &brief.list[i];
        if (a->quorum_lost != b->quorum_lost || a->service_lost != b->service_lost ||
            a->down != b->down || a->aborted != b->aborted || a->unpatched != b->unpatched) {
            tally->differ++;
            printf("cluster %" PRIu64 ", %s of target %" PRIu32 ": the costs differ\n", cluster,
                   verify_kinds[a->fault.kind].word, a->fault.target);
        }
    }
    free(full.list);
    free(brief.list);
}

static void compare_cluster(uint64_t cluster, uint32_t runs, struct tally *tally)
{
    struct scenario *scenario = swarm_cluster(cluster);
    const struct verify_space_options options = {.seed = cluster, .kinds = VERIFY_ALL_KINDS};
    CAU_OWNED char *why = NULL;
    struct verify_timings timings;
    uint64_t reused = tally->reused;
    for (uint32_t i = 0; cluster % 2 == 1 && i < scenario->service_count; i++) {
        scenario->services[i].client_recovery = 300 * VERIFY_SECOND; /* only the meter knows it */
    }
    if (!verify_timings_init(&timings, scenario, &options, &(struct verify_search){0}, &why)) {
        fprintf(stderr, "cluster %" PRIu64 ": %s\n", cluster, why);
        exit(1);
    }
    for (uint32_t i = 0; i < timings.count; i++) {
        compare_pass(&timings.passes[i].space, cluster, runs, tally);
    }
    compare_costs(scenario, cluster, runs / 8, tally);
    tally->clusters_with_reuse += tally->reused > reused;
    verify_timings_done(&timings);
    scenario_free(scenario);
}

/* How many turns of twelve nodes end without a digest, if a node crashes in the first turn. */
static uint32_t count_turns_without_digest(void)
{
    static const char text[] =
        "{\"caucus\": 1, \"cluster\": {\"name\": \"c\"}, \"nodes\": 12,"
        " \"updates\": [{\"id\": \"kernel\", \"install\": \"4m\", \"restart\": true}],"
        " \"faults\": [{\"kind\": \"crash\", \"nodes\": [\"node12\"], \"at\": \"2m\", \"repair\": "
        "\"30s\"}]}";
    CAU_OWNED char *why = NULL;
    struct scenario *scenario = scenario_read(text, sizeof text - 1, NULL, &why);
    struct verify_trial trial;
    struct sim_digest digest;
    uint32_t with_digest = 0;
    if (scenario == NULL || !verify_trial_begin(&trial, scenario, 1, &why)) {
        fprintf(stderr, "%s\n", why);
        exit(1);
    }
    while (verify_trial_next_turn(&trial, SIM_NEVER)) {
        with_digest += verify_trial_digest(&trial, &digest);
    }
    verify_trial_drop(&trial);
    scenario_free(scenario);
    return 12 - with_digest;
}

/* The percentage of node faults whose runs end early, in a cluster with a witness, a database and
 * random durations. The digests of such runs differ if they show when the fault has struck. */
static uint64_t percent_ended_early(uint32_t kinds, bool permanent)
{
    static const char text[] =
        "{\"caucus\": 1, \"cluster\": {\"name\": \"c\", \"quorum\": {\"witness\": {\"algorithm\": "
        "\"ffsplit\"}}}, \"nodes\": 12, \"roles\": [{\"name\": \"a\", \"service\": \"db\", "
        "\"node\": \"node1\", \"promotable\": true, \"promoted\": true}, {\"name\": \"b\", "
        "\"service\": \"db\", \"node\": \"node2\", \"promotable\": true}],"
        " \"updates\": [{\"id\": \"kernel\", \"restart\": true,"
        " \"install\": {\"lognormal\": {\"median\": \"10m\", \"sigma\": 0.3}}}]}";
    const struct verify_space_options options = {
        .seed = 1, .kinds = kinds, .permanent = permanent, .singles_max = permanent ? 600 : 0};
    CAU_OWNED char *why = NULL;
    struct scenario *scenario = scenario_read(text, sizeof text - 1, NULL, &why);
    struct verify_space space;
    struct tally tally = {0};
    if (scenario == NULL || !verify_space_init(&space, scenario, &options, &why)) {
        fprintf(stderr, "%s\n", why);
        exit(1);
    }
    compare_pass(&space, 0, permanent ? 0 : 800, &tally);
    verify_space_done(&space);
    scenario_free(scenario);
    return tally.differ > 0 ? 0 : 100 * tally.reused / tally.runs;
}

int main(int argc, char **argv)
{
    uint64_t first = argc == 4 ? strtoull(argv[1], NULL, 10) : 30;
    uint64_t count = argc == 4 ? strtoull(argv[2], NULL, 10) : 20;
    uint32_t runs = argc == 4 ? (uint32_t)strtoul(argv[3], NULL, 10) : 800;
    struct tally tally = {0};
    setvbuf(stdout, NULL, _IOLBF, 0);
    for (uint64_t cluster = first; cluster < first + count; cluster++) {
        compare_cluster(cluster, runs, &tally);
    }
    printf("%" PRIu64 " runs of %" PRIu64 " clusters: %" PRIu64 " differ. %" PRIu64
           " runs of %" PRIu32 " clusters ended early, %" PRIu64 " jumped; %" PRIu64
           " states were met again\n",
           tally.runs, count, tally.differ, tally.reused, tally.clusters_with_reuse, tally.jumps,
           tally.met_again);
    uint32_t without_digest = count_turns_without_digest();
    printf("%" PRIu32 " of 12 turns after a crash end without a digest\n", without_digest);
    uint64_t early = percent_ended_early(1u << VERIFY_CRASH | 1u << VERIFY_ISOLATE, true);
    printf("%" PRIu64 " %% of the runs with a permanent fault of a node end early\n", early);
    uint64_t early_crashes = percent_ended_early(1u << VERIFY_CRASH, false);
    printf("%" PRIu64 " %% of the runs with a crash of any duration end early\n", early_crashes);
    return tally.differ > 0 || tally.reused == 0 || tally.jumps == 0 || without_digest > 3 ||
           early < 50 || early_crashes < 30;
}
