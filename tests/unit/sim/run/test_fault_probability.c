/* Faults with a probability for each restart, installation or drain; `lasts` as a distribution;
 * and the example rates of --assume. All frequencies are those of one fixed seed. */
#include "sim/run/run.h"
#include "tests/lib/unit.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SECOND INT64_C(1000000000)
#define NODES  4
#define CLUSTER                                                                                    \
    "{\"caucus\": 1, \"cluster\": {\"name\": \"c\", \"quorum\": {\"witness\": {\"algorithm\": "    \
    "\"ffsplit\"}}}, \"nodes\": 4, "
#define KERNEL "\"updates\": [{\"id\": \"kernel\", \"restart\": true}], "

static struct scenario *parse(const char *text, const char *assume, const char *setting)
{
    const struct scenario_over over = {
        .settings = &setting, .setting_count = setting != NULL, .assume = assume};
    char *why = NULL;
    struct scenario *scenario = scenario_read(text, strlen(text), &over, &why);

    if (scenario == NULL) {
        printf("\n  %s\n", why);
    }
    CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
    return scenario;
}

/* What happened in one run. */
struct seen {
    enum sim_event_kind kind; /* the one to record */
    uint32_t count, by_node[NODES], restarts[NODES], boots[NODES], strikes;
    sim_nsec first, last, witness_lost_at, witness_away;
};

static void on_event(void *ctx, const struct sim_world *world, const struct sim_event *event)
{
    struct seen *seen = ctx;

    (void)world;
    if (event->kind == seen->kind) {
        seen->first = seen->count++ == 0 ? event->at : seen->first;
        seen->last = event->at;
        seen->by_node[event->node % NODES]++;
    }
    seen->restarts[event->node % NODES] += event->kind == SIM_RESTARTING;
    seen->boots[event->node % NODES] += event->kind == SIM_BOOTING;
    if (event->kind == SIM_WITNESS_LOST) {
        seen->witness_lost_at = event->at;
    } else if (event->kind == SIM_WITNESS_BACK) {
        seen->witness_away += event->at - seen->witness_lost_at;
    }
}

static struct seen simulate(const struct scenario *scenario, uint64_t run, enum sim_event_kind kind)
{
    struct seen seen = {.kind = kind};
    const struct sim_watch watch = {.ctx = &seen, .event = on_event};
    const struct sim_run_options options = {.scenario = scenario,
                                            .seed = 1,
                                            .run = run,
                                            .engine = ENGINE_HEAP,
                                            .watch = &watch,
                                            .quiet = true};
    struct sim_outcome outcome;
    char *why = NULL;

    CU_ASSERT_EQUAL_FATAL(sim_run(&options, &outcome, &why), 0);
    seen.strikes = outcome.faults[0];
    sim_outcome_done(&outcome);
    return seen;
}

static struct seen once(const char *text, enum sim_event_kind kind)
{
    struct scenario *scenario = parse(text, NULL, NULL);
    struct seen seen = simulate(scenario, 0, kind);

    scenario_free(scenario);
    return seen;
}

/* Within 3.3 standard deviations, as 999 of 1,000 binomial samples are. */
static void assert_binomial(uint32_t hits, uint32_t trials, double p)
{
    bool near = fabs(hits - trials * p) <= 3.3 * sqrt(trials * p * (1 - p));

    if (!near) {
        printf("\n  %u of %u, expected %.1f\n", hits, trials, trials * p);
    }
    CU_ASSERT(near);
}

#define NO_RETURN(p)                                                                               \
    CLUSTER KERNEL "\"faults\": [{\"kind\": \"no_return\", \"probability\": " p "}]}"

static void test_share_of_restarts(void)
{
    struct scenario *scenario = parse(NO_RETURN("\"2%\""), NULL, NULL);
    uint32_t restarts = 0, lost = 0, clean = 0, runs = 3000;

    CU_ASSERT(scenario->faults[0].when.probability == 0.02);
    for (uint32_t run = 0; run < runs; run++) {
        struct seen seen = simulate(scenario, run, SIM_BOOTING);
        uint32_t own = 0;

        for (uint32_t node = 0; node < NODES; node++) {
            own += seen.restarts[node];
        }
        CU_ASSERT_EQUAL(seen.strikes, own - seen.count);
        restarts += own;
        lost += own - seen.count;
        clean += own == seen.count;
    }
    assert_binomial(lost, restarts, 0.02);
    assert_binomial(clean, runs, pow(0.98, NODES));
    scenario_free(scenario);
}

/* Neither another order nor days of waiting for a window change which restart fails. */
static void test_policies_meet_the_same_restarts(void)
{
    static const char *const settings[] = {"node_order=node4,node3,node2,node1",
                                           "window=Sat 22:00-06:00 UTC"};
    struct scenario *base = parse(NO_RETURN("0.2"), NULL, NULL);

    for (size_t i = 0; i < sizeof settings / sizeof settings[0]; i++) {
        struct scenario *other = parse(NO_RETURN("0.2"), NULL, settings[i]);
        uint32_t compared = 0, lost = 0;

        for (uint32_t run = 0; run < 100; run++) {
            struct seen a = simulate(base, run, SIM_BOOTING), b = simulate(other, run, SIM_BOOTING);

            for (uint32_t node = 0; node < NODES; node++) {
                bool both = a.restarts[node] > 0 && b.restarts[node] > 0;

                CU_ASSERT(!both || a.boots[node] == b.boots[node]);
                compared += both;
                lost += both && b.boots[node] == 0;
            }
        }
        CU_ASSERT(compared > 250 && lost > 20);
        scenario_free(other);
    }
    scenario_free(base);
}

#define DEGRADED(more)                                                                             \
    "\"faults\": [{\"kind\": \"storage_degraded\", \"lasts\": \"1s\", " more "}]}"

static void test_each_operation(void)
{
    static const struct {
        const char *text;
        enum sim_event_kind operation;
    } cases[] = {
        {CLUSTER KERNEL DEGRADED("\"probability\": 1, \"per\": \"drain\""), SIM_SUSPENDED},
        {CLUSTER KERNEL DEGRADED("\"probability\": 1, \"per\": \"install\""), SIM_INSTALLING},
        {CLUSTER KERNEL DEGRADED("\"probability\": 1, \"per\": \"restart\""), SIM_RESTARTING},
    };

    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct scenario *scenario = parse(cases[i].text, NULL, NULL);
        struct seen operations = simulate(scenario, 0, cases[i].operation);
        struct seen faults = simulate(scenario, 0, SIM_STORAGE_DEGRADED);
        uint32_t strikes = 0;

        CU_ASSERT_EQUAL(faults.first, operations.first);
        CU_ASSERT_EQUAL(faults.last, operations.last);
        for (uint32_t node = 0; node < NODES; node++) {
            CU_ASSERT_EQUAL(faults.by_node[node], 1);
        }
        scenario->faults[0].when.probability = 0.3;
        for (uint32_t run = 0; run < 300; run++) {
            strikes += simulate(scenario, run, SIM_STORAGE_DEGRADED).count;
        }
        assert_binomial(strikes, 300 * NODES, 0.3);
        scenario_free(scenario);
    }
}

static void test_whom_it_strikes(void)
{
    struct seen named = once(
        CLUSTER KERNEL DEGRADED("\"probability\": 1, \"per\": \"restart\", \"nodes\": [\"node2\"]"),
        SIM_STORAGE_DEGRADED);
    CU_ASSERT_EQUAL(named.by_node[1], NODES);
    CU_ASSERT_EQUAL(named.count, NODES);

    /* A boot fault concerns only the restarts of the nodes that it names. */
    struct seen boot =
        once(CLUSTER KERNEL
             "\"faults\": [{\"kind\": \"no_return\", \"probability\": 1, \"nodes\": [\"node4\"]}]}",
             SIM_BOOTING);
    CU_ASSERT_EQUAL(boot.strikes, 1);
    CU_ASSERT_EQUAL(boot.count, NODES - 1);
    CU_ASSERT_EQUAL(boot.boots[3], 0);

    struct seen hung =
        once(CLUSTER KERNEL
             "\"faults\": [{\"kind\": \"hang\", \"probability\": 1, \"per\": \"restart\"}]}",
             SIM_HUNG);
    CU_ASSERT_EQUAL(hung.by_node[0], 1);
    CU_ASSERT_EQUAL(hung.restarts[0], 0);
}

static void test_overlapping_strikes_are_one_outage(void)
{
    struct scenario *scenario = parse(
        CLUSTER KERNEL "\"faults\": [{\"kind\": \"slow_boot\", \"probability\": 0, \"delay\": "
                       "\"1s\"}, {\"kind\": \"witness_lost\", \"probability\": 1, \"per\": "
                       "\"drain\", \"lasts\": {\"sequence\": [\"1h\"]}}], \"coordinators\": "
                       "[{\"name\": \"c1\"}, {\"name\": \"late\", \"start\": \"5h\"}]}",
        NULL, NULL);
    struct seen drains = simulate(scenario, 0, SIM_SUSPENDED);

    CU_ASSERT_EQUAL(drains.count, NODES);
    CU_ASSERT_EQUAL(drains.strikes, 0);
    CU_ASSERT_EQUAL(simulate(scenario, 0, SIM_WITNESS_LOST).count, 1);
    CU_ASSERT_EQUAL(drains.witness_away, drains.last - drains.first + 3600 * SECOND);
    scenario_free(scenario);
}

static void test_lasts_is_drawn(void)
{
    struct scenario *scenario =
        parse(CLUSTER KERNEL "\"faults\": [{\"kind\": \"witness_lost\", \"at\": \"1s\", \"lasts\": "
                             "{\"uniform\": {\"min\": \"10s\", \"max\": \"50s\"}}}]}",
              NULL, NULL);
    uint32_t brief = 0;

    for (uint32_t run = 0; run < 400; run++) {
        sim_nsec away = simulate(scenario, run, SIM_WITNESS_BACK).witness_away;

        CU_ASSERT(away >= 10 * SECOND && away <= 50 * SECOND);
        brief += away < 20 * SECOND;
    }
    assert_binomial(brief, 400, 0.25);
    scenario_free(scenario);

    struct seen trace =
        once(CLUSTER KERNEL
             "\"faults\": [{\"kind\": \"witness_lost\", \"every\": {\"sequence\": [\"5s\", \"5s\", "
             "\"never\"]}, \"lasts\": {\"sequence\": [\"1s\", \"20s\", \"3s\"]}}]}",
             SIM_WITNESS_BACK);
    CU_ASSERT_EQUAL(trace.first, 6 * SECOND);
    CU_ASSERT_EQUAL(trace.last, 31 * SECOND);
}

/* Returns the written text, which must read back the same, also with `assume` once more. */
static char *written(struct scenario *scenario, const char *assume)
{
    char *text = scenario_write(scenario);
    struct scenario *copy = parse(text, assume, NULL);
    char *again = scenario_write(copy);

    CU_ASSERT_STRING_EQUAL(text, again);
    free(again);
    scenario_free(copy);
    scenario_free(scenario);
    return text;
}

static void test_round_trip(void)
{
    char *text = written(
        parse(
            CLUSTER
            "\"faults\": [{\"kind\": \"no_return\", \"probability\": 0}, {\"kind\": \"disk_full\", "
            "\"probability\": \"0.7 %\", \"lasts\": {\"exponential\": {\"mean\": \"1m\"}}}]}",
            NULL, NULL),
        NULL);

    CU_ASSERT_PTR_NOT_NULL(strstr(text, "\"probability\": 0,"));
    CU_ASSERT_PTR_NOT_NULL(strstr(text, "\"probability\": 0.007,"));
    CU_ASSERT_PTR_NOT_NULL(strstr(text, "\"per\": \"install\""));
    CU_ASSERT_PTR_NOT_NULL(strstr(text, "\"lasts\": {\"exponential\": {\"mean\": \"1m\"}}"));
    CU_ASSERT_PTR_NULL(strstr(text, "assumed"));
    free(text);
}

static void assert_assumptions(const struct scenario *scenario, const char *expected)
{
    char *text = scenario_assumptions(scenario);

    CU_ASSERT_PTR_NOT_NULL_FATAL(text);
    CU_ASSERT_STRING_EQUAL(text, expected);
    free(text);
}

static void test_assumed_rates(void)
{
    struct scenario *scenario =
        parse(CLUSTER "\"sites\": 2, \"updates\": [{\"id\": \"u%\", \"count\": 9}, {\"id\": \"a\", "
                      "\"nodes\": [\"node1\"]}, {\"id\": \"b\", \"nodes\": [\"node2\"]}]}",
              "typical", NULL);

    assert_assumptions(
        scenario,
        "typical rates, not measured on this cluster: 0.5 % of restarts do not come back, 1 % of "
        "installations fail, 1.2 % of runs have a bad update, each node crashes once in 365d on "
        "average for about 1h, the witness is unreachable once in 30d on average for about 5m, the "
        "site link is down once in 90d on average for about 5m");
    CU_ASSERT_EQUAL(scenario->fault_count, 4);
    CU_ASSERT_DOUBLE_EQUAL(pow(1 - scenario->updates[0].failure, 10), 0.99, 1e-9);
    free(written(scenario, "bad-night"));

    scenario = parse(CLUSTER KERNEL "\"sites\": 3}", "bad-night", NULL);
    CU_ASSERT_EQUAL(scenario->fault_count, 6);
    uint32_t restarts = 0, lost = 0;
    for (uint32_t run = 0; run < 500; run++) {
        struct seen seen = simulate(scenario, run, SIM_RESTARTING);

        restarts += seen.count;
        lost += seen.strikes;
    }
    assert_binomial(lost, restarts, 0.05);
    scenario_free(scenario);
}

static void test_own_rates_win(void)
{
    static const char text[] =
        "{\"caucus\": 1, \"cluster\": {\"name\": \"c\"}, \"nodes\": 3, \"updates\": [{\"id\": "
        "\"a\", \"failure\": \"30%\"}, {\"id\": \"b\"}], \"faults\": [{\"kind\": \"no_return\", "
        "\"probability\": 0}, {\"kind\": \"crash\", \"at\": \"1m\", \"nodes\": [\"node1\"]}]}";
    struct scenario *plain = parse(text, NULL, NULL), *scenario = parse(text, "bad-night", NULL);

    CU_ASSERT_PTR_NULL(scenario_assumptions(plain));
    assert_assumptions(
        scenario, "bad-night rates, not measured on this cluster: 3 % of runs have a bad update, "
                  "each node crashes once in 7d on average for about 1h");
    CU_ASSERT_EQUAL(scenario->fault_count, 3);
    CU_ASSERT(scenario->updates[0].failure == 0.3 && scenario->updates[1].failure == 0);
    scenario_free(plain);
    scenario_free(scenario);

    scenario = parse(CLUSTER "\"assumed\": \"a\\nb\\u001bc\"}", NULL, NULL);
    assert_assumptions(scenario, "a b c");
    scenario_free(scenario);
}

static const struct unit_test tests[] = {
    {"a share of the restarts", test_share_of_restarts},
    {"policies meet the same restarts", test_policies_meet_the_same_restarts},
    {"restart, installation and drain", test_each_operation},
    {"whom it strikes", test_whom_it_strikes},
    {"overlapping strikes are one outage", test_overlapping_strikes_are_one_outage},
    {"lasts is drawn", test_lasts_is_drawn},
    {"written and read again", test_round_trip},
    {"assumed rates", test_assumed_rates},
    {"a scenario's own rates win", test_own_rates_win},
};

int main(void)
{
    return UNIT_MAIN("fault_probability", tests);
}
