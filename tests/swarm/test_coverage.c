/* The swarm itself: it draws every option and every kind of fault, outlives an assertion, and its
 * seeds can be written as scenarios. */
#include "core/driver/words.h"
#include "core/util/strv.h"
#include "sim/checker/checker.h"
#include "tests/swarm/mutants.h"
#include "tests/swarm/shrink.h"
#include "tests/swarm/swarm.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CLUSTERS 600u

static unsigned failures;

static void expect(bool holds, const char *what, const char *detail)
{
    if (!holds) {
        printf("FAILED: %s %s\n", what, detail);
        failures++;
    }
}

/* These start no run: they mark a node of a real cluster, and a scenario that has one is refused.
 * The swarm draws the mark, the node's updating_suspended. */
static bool makes_no_run(const struct cau_option *option)
{
    return strcmp(option->name, "suspend_node") == 0 || strcmp(option->name, "resume_node") == 0;
}

/* These become arguments of real package managers, so they never reach the core or the model. */
static bool selects_packages(const struct cau_option *option)
{
    STRV names = {0};
    strv_split(&names, "security cve advisory package exclude_package", " ");
    return strv_contains(&names, option->name);
}

static void expect_refusal(const struct cau_option *option)
{
    char text[200], *why = NULL;
    snprintf(
        text, sizeof text,
        "{\"caucus\":1,\"cluster\":{\"name\":\"c\"},\"nodes\":3,\"policy\":{\"%s\":\"node1\"}}",
        option->name);
    struct scenario *scenario = scenario_read(text, strlen(text), NULL, &why);
    expect(scenario == NULL && strstr(why, "applies only to real clusters") != NULL,
           "a simulated run accepts this, so draft/policy.c must draw it:", option->name);
    scenario_free(scenario);
    free(why);
}

/* By option, a bit for each choice that was drawn; for other types, 1 if it was not the default. */
static void note_options(const struct cau_options *options, const struct cau_options *usual,
                         unsigned *drawn)
{
    for (size_t i = 0; i < cau_option_count; i++) {
        const struct cau_option *option = &cau_option_table[i];
        drawn[i] |= option->type == CAU_OPTION_CHOICE
                        ? 1u << *((const uint8_t *)options + option->offset)
                        : !cau_option_equal(options, usual, option);
    }
}

static void draws_every_option(void)
{
    static const struct moments start = {.count = 1};
    unsigned drawn[CAU_OPTIONS_MAX] = {0};
    struct cau_options usual;
    struct dice dice = {0};
    bool marked = false;
    cau_options_init(&usual);
    for (uint64_t number = 0; number < CLUSTERS; number++) {
        char *text;
        struct scenario *cluster = swarm_cluster_with_text(number, &text);
        struct placement placement = {0};
        struct disturbed disturbed;
        /* The reader turns this option into `nodes`. */
        drawn[cau_option_find("only_failed_of") - cau_option_table] |=
            strstr(text, "only_failed_of") != NULL && cluster->options.only_node_count > 0;
        marked |= cluster->nodes[0].updating_suspended;
        free(text);
        while (placement.count < SWARM_FAULTS_MAX) {
            placement_add(&placement, cluster, &start, &dice);
        }
        placement_apply(&placement, cluster, &disturbed);
        for (uint32_t c = 0; c < disturbed.scenario.coordinator_count; c++) {
            note_options(&disturbed.coordinators[c].options, &usual, drawn);
        }
        scenario_free(cluster);
    }
    for (size_t i = 0; i < cau_option_count; i++) {
        const struct cau_option *option = &cau_option_table[i];
        if (makes_no_run(option)) {
            expect_refusal(option);
            continue;
        }
        if (selects_packages(option)) {
            continue;
        }
        expect(drawn[i] != 0, "the swarm never draws", option->name);
        for (unsigned k = 0; option->type == CAU_OPTION_CHOICE && option->choices[k] != NULL; k++) {
            expect((drawn[i] >> k & 1) != 0, "the swarm never draws", option->choices[k]);
        }
    }
    expect(marked, "the swarm never draws", "updating_suspended");
    cau_options_done(&usual);
}

static void every_fault_happens(void)
{
    const struct swarm swarm = {.clusters = 250, .runs = 7, .engine = ENGINE_HEAP};
    struct swarm_result result;
    swarm_run(&swarm, &result);
    for (unsigned k = 0; k < PLACED_KINDS; k++) {
        expect(result.faults[k] > 0, "this never happens:",
               k < SCENARIO_FAULT_KINDS ? cau_word(&scenario_fault_words, k)
                                        : "a request or rival");
    }
    for (unsigned k = 0; k < SUCCESSOR_KINDS; k++) {
        expect(result.successors[k] > 0, "a kind of successor never follows a death", "");
    }
    for (unsigned n = 1; n <= SWARM_NODES_MAX; n++) {
        expect(result.sizes[n] > 0, "a number of nodes is never drawn", "");
    }
    expect(result.hand_overs > 0, "no run is handed over", "");
    expect(result.two_alive >= 20, "two coordinators are seldom alive at once", "");
}

static void step_asserting(void *state, const struct cau_event *event, struct cau_actions *ret)
{

    cau_step(state, event, ret);
    for (uint32_t i = 0; i < ret->count; i++) {
        assert(ret->list[i].kind != CAU_ACT_CANCEL && "a planted assertion");
    }
}

struct first {
    uint64_t cluster;
    uint32_t run;
    char finding[SWARM_FINDING_MAX];
};

static bool keep_first(void *ctx, uint64_t cluster, uint32_t run, const char *finding)
{
    struct first *first = ctx;
    if (first->finding[0] == '\0') {
        *first = (struct first){.cluster = cluster, .run = run};
        snprintf(first->finding, sizeof first->finding, "%s", finding);
    }
    return true;
}

static void outlives_an_assertion_and_writes_its_seed(void)
{
    struct cau_decider_ops decider = cau_decider_core;
    struct first first = {0};
    const struct swarm swarm = {.clusters = 10,
                                .runs = 10,
                                .engine = ENGINE_HEAP,
                                .decider = &decider,
                                .found = keep_first,
                                .ctx = &first};
    struct swarm_result result;
    char finding[SWARM_FINDING_MAX];
    decider.step = step_asserting;
    swarm_run(&swarm, &result);
    expect(result.runs == 100 && result.broken > 0 && result.broken < 50,
           "an assertion does not cost exactly its run", "");
    expect(strstr(first.finding, "a planted assertion") != NULL, "it is reported as",
           first.finding);

    char *text = swarm_scenario(NULL, first.cluster, first.run, &decider);
    char *small = swarm_shrink(text, &decider);
    swarm_try(small, &decider, finding);
    expect(strcmp(finding, first.finding) == 0, "the written seed gives", finding);
    expect(strlen(small) < 600, "it has not shrunk:", small);
    free(small);
    free(text);
}

struct halter {
    struct sim_watch watch;
    const struct sim_watch *checker;
    unsigned events;
    bool halt;
};

static void halter_event(void *ctx, const struct sim_world *world, const struct sim_event *what)
{
    struct halter *h = ctx;
    h->halt = ++h->events % 7 == 0;
    h->checker->event(h->checker->ctx, world, what);
}

static void on_operation(void *ctx, const struct sim_world *world, const struct sim_operation *op)
{
    const struct halter *h = ctx;
    h->checker->operation(h->checker->ctx, world, op);
}

static void halter_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    const struct halter *h = ctx;
    h->checker->record(h->checker->ctx, coordinator, record);
}

/* With `copies`, run and checker are replaced by copies every few events. Returns the violations.
 */
static uint32_t check(const struct scenario *scenario, const struct cau_decider_ops *decider,
                      bool copies, char first[SWARM_FINDING_MAX])
{
    struct sim_checker *checker = sim_checker_new(scenario);
    struct halter h = {
        {&h, halter_event, halter_record, copies ? &h.halt : NULL, on_operation, NULL, NULL},
        .checker = sim_checker_watch(checker)};
    const struct sim_run_options options = {.scenario = scenario,
                                            .engine = ENGINE_HEAP,
                                            .decider = decider,
                                            .watch = &h.watch,
                                            .quiet = true};
    char *why = NULL;
    struct sim_play *play = sim_play_begin(&options, &why);
    struct sim_outcome outcome;
    while (!sim_play_on(play)) {
        struct sim_checker *next_checker = sim_checker_copy(checker);
        struct sim_play *next = sim_play_copy(play, &h.watch);
        sim_play_end(play, NULL);
        sim_checker_free(checker);
        play = next;
        checker = next_checker;
        h.checker = sim_checker_watch(checker);
        h.halt = false;
    }
    sim_play_end(play, &outcome);
    sim_checker_end(checker, &outcome);
    uint32_t violations = sim_checker_violations(checker);
    snprintf(first, SWARM_FINDING_MAX, "%s", sim_checker_first(checker));
    sim_outcome_done(&outcome);
    sim_checker_free(checker);
    return violations;
}

static void a_copy_of_the_checker_finds_the_same(void)
{
    uint32_t found = 0;
    for (uint64_t number = 0; number < 4 * mutant_count; number++) {
        const struct cau_decider_ops decider = mutant_decider(&mutants[number % mutant_count]);
        struct scenario *cluster = swarm_cluster(number);
        char plain[SWARM_FINDING_MAX], copied[SWARM_FINDING_MAX];
        if (!cluster->options.policy.step) {
            uint32_t violations = check(cluster, &decider, false, plain);
            expect(check(cluster, &decider, true, copied) == violations &&
                       strcmp(plain, copied) == 0,
                   "copies of the checker miss", plain);
            found += violations > 0;
        }
        scenario_free(cluster);
    }
    expect(found >= 10, "too few runs with a violation to compare", "");
}

int main(void)
{
    draws_every_option();
    every_fault_happens();
    outlives_an_assertion_and_writes_its_seed();
    a_copy_of_the_checker_finds_the_same();
    return failures > 0;
}
