/* The checker's exemptions from S1 and S27 end where they should, and S30 has none. The core runs a
 * scenario up to a chosen moment, and the checker is then shown what a defective core would do at
 * that moment. Each case that expects a violation lies just outside the exemption. */
#include "sim/checker/checker.h"
#include "tests/lib/unit.h"

#define SECOND INT64_C(1000000000)

struct edge {
    const char *name;
    const char *keys; /* of the scenario, with ' for " */
    uint8_t event;    /* the defect shows after the first event of this kind, */
    int seconds;      /* by so much */
    uint32_t coordinator;
    bool excused;
};

struct trial {
    const struct edge *edge;
    const struct sim_watch *checker;
    struct sim_event suspend; /* the latest */
    sim_nsec at;              /* of the defect */
    bool at_known;
};

typedef void defect_fn(const struct trial *trial, const struct sim_world *world);

static void on_event(void *ctx, const struct sim_world *world, const struct sim_event *what)
{
    struct trial *trial = ctx;

    if (what->kind == SIM_SUSPENDED) {
        trial->suspend = *what;
    }
    if (what->kind == trial->edge->event && !trial->at_known) {
        trial->at = what->at + trial->edge->seconds * SECOND;
        trial->at_known = true;
    }
    trial->checker->event(trial->checker->ctx, world, what);
}

static void on_operation(void *ctx, const struct sim_world *world, const struct sim_operation *op)
{
    const struct trial *trial = ctx;

    trial->checker->operation(trial->checker->ctx, world, op);
}

static void on_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    const struct trial *trial = ctx;

    trial->checker->record(trial->checker->ctx, coordinator, record);
}

static struct scenario *load(const char *keys)
{
    char text[1024];
    char *why = NULL;

    snprintf(text, sizeof text, "{'caucus':1,%s}", keys);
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

static void try_edge(const struct edge *edge, defect_fn *defect, const char *finding)
{
    struct scenario *scenario = load(edge->keys);
    struct sim_checker *checker = sim_checker_new(scenario);
    struct trial trial = {.edge = edge, .checker = sim_checker_watch(checker)};
    const struct sim_watch watch = {&trial,       on_event, on_record, &trial.at_known,
                                    on_operation, NULL,     NULL};
    const struct sim_run_options options = {
        .scenario = scenario, .seed = 1, .engine = ENGINE_HEAP, .watch = &watch, .quiet = true};
    char *why = NULL;
    struct sim_play *play = sim_play_begin(&options, &why);

    if (play == NULL) {
        fprintf(stderr, "%s\n", why);
        abort();
    }
    sim_play_on(play);
    CU_ASSERT_TRUE(trial.at_known);
    sim_play_until(play, trial.at);
    CU_ASSERT_STRING_EQUAL(sim_checker_first(checker), "");
    defect(&trial, sim_play_world(play));

    const char *first = sim_checker_first(checker);
    bool as_expected = edge->excused ? first[0] == '\0' : strstr(first, finding) != NULL;
    if (!as_expected) {
        fprintf(stderr, "%s: expected \"%s\", got \"%s\"\n", edge->name,
                edge->excused ? "" : finding, first);
    }
    CU_ASSERT_TRUE(as_expected);
    sim_play_end(play, NULL);
    sim_checker_free(checker);
    scenario_free(scenario);
}

/* ---- The defects ---- */

static void suspend_node2(const struct trial *trial, const struct sim_world *world)
{
    struct sim_event what = trial->suspend;

    CU_ASSERT_EQUAL(what.node, 0);
    CU_ASSERT_EQUAL(what.coordinator, trial->edge->coordinator);
    what.node = 1;
    what.at = what.sent_at = trial->at;
    trial->checker->event(trial->checker->ctx, world, &what);
}

/* A result is judged at the next event, so one follows that means nothing to the checker. */
static void report_node1(const struct trial *trial, const struct sim_world *world, uint8_t status)
{
    uint32_t coordinator = trial->edge->coordinator;
    const struct sim_event next = {.kind = SIM_REPOSITORY_OK, .at = trial->at, .node = CAU_NO_NODE};
    struct sim_node_truth truth;

    sim_world_node(world, 0, &truth);
    const struct cau_record record = {.type = CAU_REC_NODE_RESULT,
                                      .at = sim_world_clock(world, coordinator, trial->at),
                                      .node = 0,
                                      .status = status,
                                      .left_suspended = truth.standby == CAU_STANDBY_OURS};
    trial->checker->record(trial->checker->ctx, coordinator, &record);
    trial->checker->event(trial->checker->ctx, world, &next);
}

static void cancel_node1(const struct trial *trial, const struct sim_world *world)
{
    report_node1(trial, world, CAU_STATUS_CANCELED);
}

static void pass_node1(const struct trial *trial, const struct sim_world *world)
{
    report_node1(trial, world, CAU_STATUS_SUCCEEDED);
}

/* ---- S1 ---- */

/* c2 never starts in time: a cut of its network is in nobody's way. */
#define STACK(faults)                                                                              \
    "'cluster':{'name':'c','detection':'3s'},'nodes':5,"                                           \
    "'updates':[{'id':'u','install':'10m','cluster_stack':true}],"                                 \
    "'coordinators':[{'name':'c1'},{'name':'c2','start':'1d'}],'faults':[" faults "]"
#define CUT(who, when) "{'kind':'coordinator_cut','coordinator':'" who "'," when "}"

/* After a cut the coordinator has 10 s: the next view, failure detection and messages. */
static void test_stopped_stack(void)
{
    static const struct edge edges[] = {
        {"no cut", STACK(""), SIM_STACK_STOPPED, 60, 0, false},
        {"cut off", STACK(CUT("c1", "'at':'2m'")), SIM_COORDINATOR_CUT, 11, 0, true},
        {"another coordinator is cut off", STACK(CUT("c2", "'at':'2m'")), SIM_COORDINATOR_CUT, 11,
         0, false},
        {"the cut has just ended", STACK(CUT("c1", "'at':'2m','lasts':'1s'")),
         SIM_COORDINATOR_UNCUT, 9, 0, true},
        {"the cut ended long enough ago", STACK(CUT("c1", "'at':'2m','lasts':'1s'")),
         SIM_COORDINATOR_UNCUT, 10, 0, false},
        {"a cut ended just before the stack stopped",
         STACK(CUT("c2", "'when':{'node':'node1','state':'Suspending'},'lasts':'1ms'")),
         SIM_STACK_STOPPED, 0, 0, false},
    };

    for (size_t i = 0; i < COUNT(edges); i++) {
        try_edge(&edges[i], suspend_node2, "S1: 2 nodes are out of service");
    }
}

/* ---- S27 ---- */

/* c1 dies first, so that it does not report the loss itself; c2 only keeps the scenario going. */
#define SOAK(nodes, lost)                                                                          \
    "'cluster':{'name':'c','detection':'3s'},'nodes':" nodes ",'policy':{'soak':'1h'},"            \
    "'updates':[{'id':'u','install':'1m'}],'coordinators':[{'name':'c1'},"                         \
    "{'name':'c2','start':'1d'}],"                                                                 \
    "'faults':[{'kind':'coordinator_death','coordinator':'c1','at':'9m'},"                         \
    "{'kind':'crash','nodes':[" lost "],'at':'10m'}]"

/* A loss has to be noticed in 5 s, or in 10 s if no node is left to report it. */
static void test_lost_in_its_turn(void)
{
    static const struct edge edges[] = {
        {"too early to be reported", SOAK("3", "'node1'"), SIM_CRASHED, 5, 0, true},
        {"other nodes report the loss", SOAK("3", "'node1'"), SIM_CRASHED, 6, 0, false},
        {"a node without quorum reports it", SOAK("3", "'node1','node2'"), SIM_CRASHED, 6, 0,
         false},
        {"the view has not timed out", SOAK("1", "'node1'"), SIM_CRASHED, 10, 0, true},
        {"the view has timed out", SOAK("1", "'node1'"), SIM_CRASHED, 11, 0, false},
    };

    for (size_t i = 0; i < COUNT(edges); i++) {
        try_edge(&edges[i], pass_node1, "S27: node1 has succeeded but was lost in its turn");
    }
}

/* ---- S30 ---- */

#define UNFENCED "'cluster':{'name':'c','fencing':{'enabled':false}"
#define PAIR     UNFENCED ",'quorum':{'two_node':true,'wait_for_all':false}},'nodes':2"
#define TRIO     UNFENCED "},'nodes':3"
/* c1 dies at 1m while it installs on node1. The second update begins shortly after that, and the
 * installation ends shortly after 2m. */
#define SPLIT(cluster, successors, faults)                                                         \
    cluster ",'updates':[{'id':'u','install':'1m'},{'id':'v','install':'1m'}],"                    \
            "'coordinators':[{'name':'c1'}," successors "],"                                       \
            "'faults':[{'kind':'coordinator_death','coordinator':'c1','at':'1m'}," faults "]"
#define TAKES_OVER          "{'name':'c2','start':'5m','takeover':'now'}"
#define ISOLATE(node, when) "{'kind':'isolate','nodes':['" node "']," when "}"
#define INSTALLING(after)   "'when':{'node':'node1','state':'Installing','after':'" after "'}"
/* The split begins with node2, so that the order to install still gets to node1 afterwards. */
#define EARLY_SPLIT         ISOLATE("node2", INSTALLING("0s") ",'lasts':'2m'")
#define APART               EARLY_SPLIT "," ISOLATE("node1", "'at':'90s'")

static void test_installed_apart(void)
{
    static const struct edge edges[] = {
        {"both sides have quorum", SPLIT(PAIR, TAKES_OVER, APART), SIM_INSTALLING, 330, 1, false},
        {"only one side has quorum", SPLIT(TRIO, TAKES_OVER, APART), SIM_INSTALLING, 330, 1, false},
    };

    for (size_t i = 0; i < COUNT(edges); i++) {
        try_edge(&edges[i], cancel_node1, "S30: node1 is Canceled although");
    }
}

static const struct unit_test tests[] = {
    {"S1: a node whose stack is stopped", test_stopped_stack},
    {"S27: a node that is lost in its turn", test_lost_in_its_turn},
    {"S30: a split excuses no installation on a Canceled node", test_installed_apart},
};

int main(void)
{
    return UNIT_MAIN("checker exemptions", tests);
}
