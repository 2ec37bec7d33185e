/* Six nightly runs meet a bad update in a simulated cluster [SPEC 10.1, 10.2, 10.4, 10.6]. */
#include "core/driver/exit.h"
#include "core/util/owned.h"
#include "sim/checker/checker.h"
#include "tests/lib/unit.h"

#define NIGHTS 6

#define WEB(n) "{'name':'web" #n "','service':'web','clone':true,'node':'node" #n "'}"
#define DB(n, promoted)                                                                            \
    "{'name':'db" #n "','service':'db','promotable':true,'promoted':" #promoted ",'node':'node" #n \
    "'}"
#define CLONE "'nodes':5,'roles':[" WEB(1) "," WEB(2) "," WEB(3) "," WEB(4) "," WEB(5) "]"
#define REPLICAS                                                                                   \
    "'nodes':5,'roles':[" DB(1, true) "," DB(2, false) "," DB(3, false) "," DB(4, false) "," DB(   \
        5, false) "]"
#define PRIMITIVE "'nodes':5,'roles':[{'name':'web','node':'node3'}]"
#define FIX       ",{'id':'fixed','replaces':['bad'],'restart':true,'appears':'3d'}"
#define ROLLBACK  ",'policy':{'rollback':true}"

/* In these texts ' stands for ". */
static const struct row {
    const char *cluster, *harm, *policy;
    uint32_t reached; /* nodes, in the first run */
    bool dead;        /* so nothing can be installed or undone there */
} rows[] = {
    {CLONE, "'breaks':['web']", "", 1, false},
    {CLONE, "'breaks':['web']", "'canary':1,'gate':['healthy']", 1, false},
    {CLONE, "'breaks':['web'],'restart':true", "'max_parallel_nodes':2", 2, false},
    {REPLICAS, "'breaks':['db']", "", 1, false},
    {PRIMITIVE, "'breaks':['web']", "", 4, false},
    {PRIMITIVE, "'breaks':['web']", "'canary':1", 1, false},
    {CLONE, "'fails_gate':true", "'canary':1,'gate':['command=check']", 1, false},
    {CLONE, "'impairs':'fencing'", "'recover_limit':'3m'", 1, false},
    {"'nodes':5", "'fate':'falls_back','restart':true", "", 1, false},
    {"'nodes':9", "'fate':'kills','restart':true", "'max_lost_nodes':0", 1, true},
};

struct result {
    char nights[NIGHTS + 1];        /* S: succeeded, -: did not */
    uint32_t harmed, fixed, marked; /* nodes, at the end */
    uint32_t drains, violations;
    uint64_t turns; /* of the first run */
};

/* `second` and `later` are further keys of the coordinators. */
static struct scenario *load(const struct row *row, const char *fix, const char *second,
                             const char *later)
{
    CAU_OWNED char *text = xasprintf(
        "{'caucus':1,'cluster':{'name':'c'},%s,'updates':[{'id':'bad',%s}%s],'policy':{%s},"
        "'coordinators':[{'name':'a'},{'name':'b','start':'1d'%s},{'name':'c','start':'2d'%s},"
        "{'name':'d','start':'3d'%s},{'name':'e','start':'4d'%s},{'name':'f','start':'5d'%s}]}",
        row->cluster, row->harm, fix, row->policy, second, later, later, later, later);
    char *why = NULL;

    for (char *quote = text; (quote = strchr(quote, '\'')) != NULL;) {
        *quote = '"';
    }
    struct scenario *scenario = scenario_read(text, strlen(text), NULL, &why);
    if (scenario == NULL) {
        fprintf(stderr, "%s\n", why);
        abort();
    }
    return scenario;
}

/* The first coordinator dies after that turn, unless it is 0. */
static struct result simulate(const struct scenario *scenario, uint64_t die_turn)
{
    struct sim_checker *checker = sim_checker_new(scenario);
    const struct sim_run_options options = {.scenario = scenario,
                                            .engine = ENGINE_HEAP,
                                            .quiet = true,
                                            .watch = sim_checker_watch(checker),
                                            .die_turn = die_turn,
                                            .die_part = CAU_TURN_SUBMIT};
    CAU_OWNED char *why = NULL;
    struct sim_play *play = sim_play_begin(&options, &why);
    struct result result = {0};
    struct sim_outcome outcome;

    CU_ASSERT_PTR_NOT_NULL_FATAL(play);
    sim_play_on(play);
    for (uint32_t n = 0; n < scenario->node_count; n++) {
        const struct sim_world *world = sim_play_world(play);
        struct sim_node_truth node;

        sim_world_node(world, n, &node);
        result.marked += node.mark != CAU_WHY_NONE;
        result.harmed += sim_world_update_harms(world, n, 0);
        result.fixed += scenario->update_count > 1 && sim_world_update_installed(world, n, 1);
    }
    sim_play_end(play, &outcome);
    for (uint32_t i = 0; i < NIGHTS; i++) {
        result.nights[i] = outcome.coordinators[i].exit == CAU_EXIT_SUCCEEDED ? 'S' : '-';
    }
    result.drains = outcome.suspend_count;
    result.turns = outcome.coordinators[0].turns;
    result.violations = sim_checker_violations(checker);
    if (result.violations > 0) {
        fprintf(stderr, "%s\n", sim_checker_first(checker));
    }
    sim_outcome_done(&outcome);
    sim_checker_free(checker);
    return result;
}

static struct result simulate_row(const struct row *row, const char *fix, const char *second)
{
    struct scenario *scenario = load(row, fix, second, ",'cleanup':true");
    struct result result = simulate(scenario, 0);

    scenario_free(scenario);
    return result;
}

static bool expect(const struct row *row, const struct result *result, const char *nights,
                   bool right)
{
    right &= strcmp(result->nights, nights) == 0 && result->violations == 0;
    if (!right) {
        fprintf(stderr, "%s {%s}: %s, %u harmed, %u fixed, %u marked, %u drains, %u turns\n",
                row->harm, row->policy, result->nights, result->harmed, result->fixed,
                result->marked, result->drains, (unsigned)result->turns);
    }
    CU_ASSERT_TRUE(right);
    return right;
}

static bool is_primitive(const struct row *row)
{
    return strcmp(row->cluster, PRIMITIVE) == 0;
}

static void test_no_spread(void)
{
    for (const struct row *row = rows; row < rows + ARRAY_SIZE(rows); row++) {
        struct result r = simulate_row(row, "", "");

        /* One more drain may have revealed the failure; the later runs drain nothing. */
        expect(row, &r, "------",
               r.harmed == row->reached && r.marked > 0 && r.drains <= row->reached + 1);
    }
}

static void test_coordinator_dies(void)
{
    static const char *const next[] = {"", ",'cleanup':true", ",'takeover':'expired'",
                                       ",'policy':{'force_recovery':true}"};

    for (const struct row *row = rows; row < rows + ARRAY_SIZE(rows); row++) {
        for (size_t i = 0; i < ARRAY_SIZE(next); i++) {
            bool recovers = i == ARRAY_SIZE(next) - 1, right = true;
            struct scenario *scenario = load(row, "", next[i], ",'cleanup':true");
            uint64_t turns = simulate(scenario, 0).turns;
            /* A cleanup erases the only trace of a failback that failed after the death. */
            uint32_t limit = row->reached + (is_primitive(row) && row->reached == 1 && i % 2 == 1);

            for (uint64_t turn = 1; turn <= turns && right; turn++) {
                struct result r = simulate(scenario, turn);

                right = expect(row, &r, recovers ? "-S----" : "------", r.harmed <= limit);
            }
            scenario_free(scenario);
        }
    }
}

static void test_later_version(void)
{
    for (const struct row *row = rows; row < rows + ARRAY_SIZE(rows); row++) {
        struct result r = simulate_row(row, FIX, "");

        if (row->dead) {
            expect(row, &r, "------", r.fixed == 0);
        } else {
            expect(row, &r, "---SSS", r.fixed == 5 && r.harmed == 0 && r.marked == 0);
        }
    }
}

static void test_later_version_is_bad_too(void)
{
    struct result r =
        simulate_row(rows, ",{'id':'v3','replaces':['bad'],'appears':'3d','breaks':['web']}", "");

    expect(rows, &r, "------", r.fixed == 1 && r.drains == 2);
}

static void test_rollback(void)
{
    for (const struct row *row = rows; !row->dead; row++) {
        struct result r = simulate_row(row, "", ROLLBACK);

        /* A primitive is not tried on all the nodes that have the update. */
        expect(row, &r, "-S----", r.marked > 0 && r.harmed == row->reached - r.marked);
        if (!is_primitive(row)) {
            CU_ASSERT_EQUAL(r.harmed, 0);
            r = simulate_row(row, FIX, ROLLBACK);
            expect(row, &r, "-S-SSS", r.fixed == 5 && r.marked == 0);
        }
    }
}

static void test_others_return_after_fix(void)
{
    for (const struct row *row = rows; !row->dead; row++) {
        if (!is_primitive(row)) {
            struct result r = simulate_row(row, ",{'id':'tls'}" FIX, ROLLBACK);

            expect(row, &r, "-S-SSS", r.fixed == 5 && r.marked == 0);
        }
    }
}

/* Only the innocent update is replaced, so the try installs the bad one, on the marked node. */
static void test_failed_try_stays_on_its_node(void)
{
    for (const struct row *row = rows; !row->dead; row++) {
        struct result r = simulate_row(
            row, ",{'id':'tls'},{'id':'tls3','replaces':['tls'],'appears':'3d'}", ROLLBACK);

        expect(row, &r, "-S----", r.harmed <= row->reached && r.marked > 0);
    }
}

static void test_rollback_fails(void)
{
    static const struct row hopeless[] = {
        {CLONE, "'breaks':['web'],'undo':'stays_broken'", "", 1, false},
        {CLONE, "'breaks':['web'],'undo':'unavailable'", "", 1, false},
        {CLONE, "'breaks':['web']", "'keep_old_packages':false", 1, false},
    };

    for (size_t i = 0; i < ARRAY_SIZE(hopeless); i++) {
        struct result r = simulate_row(&hopeless[i], "", ROLLBACK);

        expect(&hopeless[i], &r, "------", r.harmed == 1 && r.drains == (i == 0 ? 2 : 1));
    }
}

/* The second run installs a later version that is bad too. The rollback undoes both runs. */
static void test_rollback_of_two_runs(void)
{
    struct scenario *scenario =
        load(rows, ",{'id':'v3','replaces':['bad'],'appears':'1d','breaks':['web']}", "", ROLLBACK);
    struct result r = simulate(scenario, 0);

    expect(rows, &r, "--SSSS", r.harmed == 0 && r.fixed == 0 && r.drains == 3);
    scenario_free(scenario);
}

static void test_broken_node_gets_only_a_fix(void)
{
    struct result r = simulate_row(rows, ",{'id':'other','appears':'1d'}", "");

    expect(rows, &r, "------", r.harmed == 1 && r.fixed == 0 && r.drains == 1);
}

static void test_repair(void)
{
    const struct row repaired = {CLONE, "'impairs':'fencing','impairs_for':'30h','nodes':['node1']",
                                 "", 1, false};
    struct result r = simulate_row(&repaired, ",{'id':'other'}", "");

    expect(&repaired, &r, "--SSSS", r.fixed == 5 && r.marked == 0);
}

/* [SPEC 10.5] */
static void test_retry(void)
{
    struct result r = simulate_row(rows, "", ",'policy':{'retry_suspects':true}");

    expect(rows, &r, "------", r.harmed == 2);
    r = simulate_row(rows, "", ",'policy':{'force':true}");
    expect(rows, &r, "------", r.harmed == 1);
}

static void test_rest_is_installed(void)
{
    for (const struct row *row = rows; row < rows + ARRAY_SIZE(rows); row++) {
        struct result r = simulate_row(row, ",{'id':'other','appears':'2d'}", ROLLBACK);

        if (row->dead) {
            expect(row, &r, "------", r.fixed == 0);
        } else {
            expect(row, &r, "-S----", r.fixed == 5 && r.marked > 0);
        }
    }
}

/* The text adds a second rollback, after the run that installs `other`. */
static void test_good_run_is_not_undone(void)
{
    struct result r = simulate_row(rows, ",{'id':'other','appears':'2d'}",
                                   ROLLBACK "},{'name':'again','start':'60h'" ROLLBACK);

    CU_ASSERT(r.violations == 0 && r.fixed == 5 && r.harmed == 0);
}

static void test_release(void)
{
    const char *innocent = ",{'id':'innocent'}";
    struct scenario *scenario =
        load(rows, innocent, ROLLBACK, ",'policy':{'keep_suspects':['bad']}");
    struct result r = simulate(scenario, 0);

    expect(rows, &r, "-S----", r.fixed == 5 && r.harmed == 0);
    scenario_free(scenario);
    scenario = load(rows, innocent, ROLLBACK, ",'policy':{'keep_suspects':['misspelt']}");
    r = simulate(scenario, 0);
    expect(rows, &r, "-S----", r.fixed == 0 && r.harmed == 0);
    scenario_free(scenario);
}

static const struct unit_test tests[] = {
    {"after a rollback and the fix, the other updates return", test_others_return_after_fix},
    {"a try that fails reaches no further node", test_failed_try_stays_on_its_node},
    {"a bad update stays where the first run left it", test_no_spread},
    {"whenever the coordinator dies", test_coordinator_dies},
    {"a fixed version reaches all nodes", test_later_version},
    {"another bad version reaches only the marked node", test_later_version_is_bad_too},
    {"what was rolled back does not return", test_rollback},
    {"a rollback that cannot help does not succeed", test_rollback_fails},
    {"a rollback undoes every run that has left a suspect", test_rollback_of_two_runs},
    {"a broken node gets no unrelated update", test_broken_node_gets_only_a_fix},
    {"a repair needs no option", test_repair},
    {"only retry_suspects overrides a mark", test_retry},
    {"other updates are installed after a rollback", test_rest_is_installed},
    {"a second rollback does not undo them", test_good_run_is_not_undone},
    {"keep_suspects releases the other suspects, unless a name is wrong", test_release},
};

int main(void)
{
    return UNIT_MAIN("bad updates", tests);
}
