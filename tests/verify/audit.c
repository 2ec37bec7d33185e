/* Challenges the verdicts of `verify` on generated clusters with random runs.
 *
 *     audit [FIRST [CLUSTERS [RUNS]]]
 *
 * Each run has its own durations, and one fault with a random target, time and length. */
#include "core/util/owned.h"
#include "sim/study/verify/worst.h"
#include "sim/world/chance.h"

#include <inttypes.h>
#include <math.h>
#include <sys/param.h>

#define KIND(name) (1u << VERIFY_##name)

struct tally {
    uint32_t passes, fails, safe, needed_overlap;
    uint32_t missed, refuted, false_alarms, not_replayed, defects;
    uint32_t runs, bounded, exceeded;
    uint32_t most_exceeded; /* in one cluster */
};

static struct sim_chance chance;
static uint64_t draws;

static double uniform(void)
{
    return sim_chance_uniform(&chance, 0, SIM_FOR_DESIGN, 0, draws++);
}

static uint32_t between(uint32_t low, uint32_t high)
{
    return low + (uint32_t)(uniform() * (high - low + 1));
}

static void append_duration(struct cau_text *text, const char *key, uint32_t low, uint32_t high)
{
    cau_text_printf(text, "\"%s\": {\"lognormal\": {\"median\": \"%us\",", key, between(low, high));
    cau_text_printf(text, " \"sigma\": 0.%u}}", between(1, 3));
}

static void append_roles(struct cau_text *text, uint32_t nodes)
{
    cau_text_printf(text, "{\"name\": \"app\", \"node\": \"n%u\",", between(1, nodes));
    cau_text_printf(text, " \"start\": \"%us\"}", between(2, 90));
    uint32_t replicas = between(0, 2) > 0 ? between(2, 3) : 0, first = between(1, nodes);
    for (uint32_t i = 0; i < replicas; i++) {
        cau_text_printf(text,
                        ", {\"name\": \"db%u\", \"service\": \"db\", \"node\": \"n%u\","
                        " \"promotable\": true, \"promoted\": %s, \"catch_up\": \"%us\"}",
                        i, (first + i) % nodes + 1, i == 0 ? "true" : "false", between(0, 120));
    }
}

static struct scenario *generate(void)
{
    uint32_t nodes = between(3, 8), sites = between(1, MIN(4, nodes));
    if (sites == 0) {
        abort();
    }
    bool witness = nodes % 2 == 0 && between(0, 1) == 0;
    bool weighted = !witness && between(0, 3) == 0;
    CAU_OWNED char *why = NULL;
    CAU_TEXT(text);
    cau_text_printf(&text, "{\"caucus\": 1, \"cluster\": {\"name\": \"c\", \"quorum\": {%s}},",
                    witness ? "\"witness\": {\"algorithm\": \"ffsplit\"}" : "");
    for (uint32_t i = 0; i < sites; i++) {
        cau_text_printf(&text, "%s{\"name\": \"s%u\"}", i == 0 ? " \"sites\": [" : ", ", i);
    }
    for (uint32_t i = 0; i < nodes; i++) {
        cau_text_printf(&text, "%s{\"name\": \"n%u\", \"site\": \"s%u\", \"votes\": %u,",
                        i == 0 ? "], \"nodes\": [" : "}, ", i + 1, i % sites,
                        weighted && i > 0 ? between(0, 4) > 0 : 1u);
        cau_text_printf(&text, " \"speed\": %.1f, ", 0.6 + uniform());
        append_duration(&text, "boot", 20, 240);
    }
    cau_text_say(&text, "}], \"roles\": [");
    append_roles(&text, nodes);
    cau_text_say(&text, "], \"updates\": [{\"id\": \"kernel\", \"restart\": true, ");
    append_duration(&text, "install", 60, 1800);
    cau_text_printf(&text, "}], \"policy\": {\"max_parallel_nodes\": %u,", between(1, 3));
    cau_text_printf(&text, " \"min_spare_votes\": %d,", between(0, 2) == 0);
    cau_text_printf(&text, " \"canary\": %d}}", between(0, 3) == 0);
    if (getenv("AUDIT_PRINT") != NULL) {
        puts(text.data);
    }
    struct scenario *scenario = scenario_read(text.data, text.size, NULL, &why);
    if (scenario == NULL) {
        fprintf(stderr, "%s: %s\n", text.data, why);
        exit(1);
    }
    return scenario;
}

/* With all kinds, nearly every cluster with sites would fail, and no PASS could be challenged. */
static uint32_t choose_kinds(const struct scenario *scenario)
{
    uint32_t kinds = KIND(WITNESS_LOST) | KIND(NO_RETURN);
    if (scenario->site_count > 2 && between(0, 1) == 0) {
        return kinds | 1u << between(VERIFY_SITE_POWER, VERIFY_SITE_LINK);
    }
    return kinds | 1u << between(VERIFY_CRASH, VERIFY_ISOLATE);
}

static bool is_safe_by_arithmetic(const struct scenario *scenario, uint32_t kinds)
{
    const struct cau_policy *policy = &scenario->options.policy;
    int votes = scenario->quorum.device != CAU_QUORUM_DEVICE_NONE, lost = 1, by_site[4] = {0};
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const struct scenario_node *node = &scenario->nodes[i];
        votes += node->votes;
        by_site[node->site] += node->votes;
        lost = kinds & (KIND(SITE_POWER) | KIND(SITE_LINK)) ? MAX(lost, by_site[node->site]) : lost;
    }
    int spare = votes - (votes / 2 + 1), allowed = MAX(1, spare - (int)policy->min_spare_votes);
    return MIN((int)policy->max_parallel_nodes, allowed) + lost <= spare;
}

static struct verify_measures run(const struct scenario *scenario, uint64_t seed)
{
    struct verify_measures measures;
    struct verify_trial trial;
    char *why = NULL;
    if (scenario == NULL || !verify_trial_begin(&trial, scenario, seed, &why)) {
        abort();
    }
    verify_trial_finish(&trial, &measures);
    return measures;
}

static bool replays(const struct verify_case *one)
{
    CAU_OWNED char *text = verify_case_write(one, "case", "");
    CAU_OWNED char *why = NULL;
    struct scenario *scenario = scenario_read(text, strlen(text), NULL, &why);
    if (scenario == NULL) {
        return false;
    }
    struct verify_measures measures = run(scenario, scenario->seed);
    int64_t value = verify_measured(scenario, one->measure, &measures);
    free(measures.down);
    scenario_free(scenario);
    return value == one->measured && value > one->measure->limit;
}

/* Requirement 0 is quorum, and requirement i + 1 finds the worst downtime of service i. */
static void challenge(const struct verify_worst *worst, struct tally *tally)
{
    const struct verify_space *space = worst->timings.search.space;
    struct verify_placement placement = {
        {space->catalog.faults[between(0, space->catalog.count - 1)]}, 1};
    struct verify_fault *fault = &placement.faults[0];
    if (!verify_kinds[fault->kind].timeless) {
        fault->when.at = (sim_nsec)(uniform() * 1.1 * (double)space->judge.planned.end);
        fault->lasts = between(0, 3) == 0 ? SIM_NEVER : (sim_nsec)(1e9 * pow(7200, uniform()));
    }
    struct verify_variant variant;
    verify_variant_init(&variant, &space->base, &placement, VERIFY_BY_TIME);
    struct verify_measures measures = run(&variant.scenario, draws);
    bool bounded = false, exceeded = false;
    for (uint32_t i = 0; i < variant.scenario.service_count; i++) {
        const struct verify_case *one = verify_violation(&worst->cases, i + 1);
        sim_nsec reported = one != NULL ? one->measured : 0;
        bounded |= reported != SIM_NEVER;
        if (measures.down[i] - VERIFY_SECOND / 2 > reported) { /* it is printed in seconds */
            exceeded = true;
            printf("cluster %" PRIu64
                   ": %s is down for %.3f s, reported %.3f s: %s at %.3f s, quorum %s\n",
                   chance.seed, variant.scenario.services[i].name, (double)measures.down[i] / 1e9,
                   (double)reported / 1e9, verify_kinds[fault->kind].word,
                   (double)fault->when.at / 1e9, measures.no_quorum > 0 ? "lost" : "held");
        }
    }
    tally->runs++;
    tally->bounded += bounded;
    tally->exceeded += exceeded;
    tally->refuted += measures.no_quorum > 0 && worst->judgements[0].verdict == SIM_PASS;
    free(measures.down);
    verify_variant_done(&variant);
}

/* The least that a plan tries for a PASS: the deciding timings, and one moment of the others. */
static bool passes_short_search(const struct scenario *scenario, struct verify_search search,
                                struct verify_space_options options)
{
    CAU_AT_END(verify_worst_done) struct verify_worst worst;
    char *why = NULL;
    search.requirement_count = 1;
    options.singles_max = 1;
    options.complete = verify_deciding_timings(scenario, search.requirements);
    if (verify_worst_search(&worst, scenario, &options, &search, (struct sim_subject){0}, &why) !=
        0) {
        abort();
    }
    return worst.judgements[0].verdict == SIM_PASS;
}

static void audit(const struct scenario *scenario, uint32_t runs, struct tally *tally)
{
    const struct sim_requirement requirements[] = {{.quantity = SIM_NO_QUORUM},
                                                   {.quantity = SIM_DOWNTIME, .service = 0},
                                                   {.quantity = SIM_DOWNTIME, .service = 1}};
    const struct verify_search search = {.faults = 1,
                                         .jobs = 1,
                                         .requirements = requirements,
                                         .requirement_count = 1 + scenario->service_count,
                                         .required_faults = 1};
    const struct verify_space_options options = {.seed = 1, .kinds = choose_kinds(scenario)};
    struct verify_worst worst;
    char *why = NULL;
    if (verify_worst_search(&worst, scenario, &options, &search, (struct sim_subject){0}, &why) !=
        0) {
        fprintf(stderr, "cluster %" PRIu64 ": %s\n", chance.seed, why);
        exit(1);
    }
    const struct verify_case *lost = verify_violation(&worst.cases, 0);
    bool safe = is_safe_by_arithmetic(scenario, options.kinds);
    tally->passes += worst.judgements[0].verdict == SIM_PASS;
    tally->missed += lost != NULL && passes_short_search(scenario, search, options);
    tally->fails += lost != NULL;
    tally->needed_overlap += lost != NULL && sim_timing_is_for_quorum(lost->result.timing);
    tally->safe += safe;
    tally->false_alarms += safe && lost != NULL;
    tally->defects += worst.defect;
    for (uint32_t i = 0; i < search.requirement_count; i++) {
        const struct verify_case *one = verify_violation(&worst.cases, i);
        tally->not_replayed += one != NULL && !replays(one);
    }
    uint32_t before = tally->exceeded;
    for (uint32_t i = 0; i < runs; i++) {
        challenge(&worst, tally);
    }
    tally->most_exceeded = MAX(tally->most_exceeded, tally->exceeded - before);
    verify_worst_done(&worst);
}

static uint32_t errors(const struct tally *t)
{
    return t->missed + t->refuted + t->false_alarms + t->not_replayed + t->defects;
}

int main(int argc, char **argv)
{
    uint32_t first = argc > 1 ? (uint32_t)strtoul(argv[1], NULL, 10) : 1;
    uint32_t count = argc > 2 ? (uint32_t)strtoul(argv[2], NULL, 10) : 200;
    uint32_t runs = argc > 3 ? (uint32_t)strtoul(argv[3], NULL, 10) : 2000;
    struct tally t = {0};
    setvbuf(stdout, NULL, _IOLBF, 0);
    for (chance.seed = first; chance.seed < first + count; chance.seed++) {
        uint32_t before = errors(&t);
        draws = 0;
        struct scenario *scenario = generate();
        audit(scenario, runs, &t);
        scenario_free(scenario);
        if (errors(&t) > before) {
            printf("cluster %" PRIu64 " is wrong; AUDIT_PRINT=1 prints it\n", chance.seed);
        }
    }
    printf("quorum: %u PASS, refuted in %u runs; %u FAIL, %u only with overlapping restarts, "
           "%u missed by the search of a plan\n"
           "%u safe by arithmetic, of which %u fail; %u cases do not replay; %u with a defect\n"
           "downtime: exceeded in %u of the %u runs with a finite worst case (%u in all), at most "
           "%u in one cluster\n",
           t.passes, t.refuted, t.fails, t.needed_overlap, t.missed, t.safe, t.false_alarms,
           t.not_replayed, t.defects, t.exceeded, t.bounded, t.runs, t.most_exceeded);
    return errors(&t) > 0 || t.exceeded * 1000 > t.bounded || t.passes == 0 || t.fails == 0;
}
