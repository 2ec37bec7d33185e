/* Invariants fire on defects that the swarm's mutants cannot show: those of the backend, and those
 * that need one particular cluster. A defect is either a policy that the checker expects and the
 * run does not follow, or a change to what the core or the checker sees. */
#include "core/util/owned.h"
#include "sim/checker/checker.h"
#include "tests/lib/unit.h"

#define MINUTE    INT64_C(60000000000)
#define NODES_MAX 8

struct row {
    const char *finding;
    const char *keys;     /* of the scenario, with ' for " */
    const char *expected; /* the checker's policy */
    const char *followed; /* the run's, if that differs */
    void (*change_view)(struct cau_view *view, struct cau_node_facts *node);
    void (*change_operation)(struct sim_operation *op);
    bool judges_results;
};

static const struct row *current;

static struct scenario *load(const char *keys, const char *policy)
{
    CAU_OWNED char *text = xasprintf("{'caucus':1,%s,'policy':{%s}}", keys, policy);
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

static void step(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    struct cau_event changed = *event;
    struct cau_node_facts nodes[NODES_MAX] = {0};

    if (event->kind == CAU_EV_VIEW && current->change_view != NULL) {
        changed.view.nodes = nodes;
        for (uint32_t i = 0; i < event->view.node_count || i == 0; i++) {
            nodes[i] = i < event->view.node_count ? event->view.nodes[i] : nodes[i];
            current->change_view(&changed.view, &nodes[i]);
        }
    }
    cau_step(state, &changed, ret);
}

static void on_operation(void *ctx, const struct sim_world *world, const struct sim_operation *op)
{
    struct sim_operation changed = *op;

    if (current->change_operation != NULL) {
        current->change_operation(&changed);
    }
    sim_checker_watch(ctx)->operation(ctx, world, &changed);
}

static void run(const struct row *row)
{
    struct scenario *expected = load(row->keys, row->expected);
    struct scenario *followed =
        load(row->keys, row->followed != NULL ? row->followed : row->expected);
    struct sim_checker *checker = sim_checker_new(expected);
    struct sim_watch watch = *sim_checker_watch(checker);
    struct cau_decider_ops decider = cau_decider_core;
    const struct sim_run_options options = {.scenario = followed,
                                            .engine = ENGINE_HEAP,
                                            .decider = &decider,
                                            .watch = &watch,
                                            .quiet = true};
    struct sim_outcome outcome;
    char *why = NULL;

    current = row;
    decider.step = step;
    watch.operation = on_operation;
    struct sim_play *play = sim_play_begin(&options, &why);
    CU_ASSERT_PTR_NOT_NULL_FATAL(play);
    if (row->judges_results) {
        sim_checker_judge_results(checker, sim_play_world(play));
    }
    sim_play_on(play);
    sim_play_end(play, &outcome);
    sim_checker_end(checker, &outcome);

    const char *first = sim_checker_first(checker);
    bool right = row->finding != NULL ? strstr(first, row->finding) != NULL : first[0] == '\0';
    if (!right) {
        fprintf(stderr, "%s: expected \"%s\", got \"%s\"\n", row->keys,
                row->finding != NULL ? row->finding : "", first);
    }
    CU_ASSERT_TRUE(right);
    sim_outcome_done(&outcome);
    sim_checker_free(checker);
    scenario_free(followed);
    scenario_free(expected);
}

/* Each row is run with its defect, and without. */
static void check_rows(const struct row *rows, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        run(&rows[i]);
        run(&(struct row){.keys = rows[i].keys,
                          .expected = rows[i].expected,
                          .judges_results = rows[i].judges_results});
    }
    current = NULL;
}

#define CLUSTER(nodes) "'cluster':{'name':'c'},'nodes':" nodes
#define KERNEL         ",'updates':[{'id':'k','install':'5m','restart':true}]"
#define NODE1_FIRST    "'node_order':['node1']"
#define TRIO           CLUSTER("3") KERNEL
#define REPLICA(n, more)                                                                           \
    "{'name':'db" #n "','service':'db','node':'node" #n "','promotable':true" more "}"
#define PRIMARY(n) REPLICA(n, ",'promoted':true")

static void invent_votes(struct cau_view *view, struct cau_node_facts *node)
{
    (void)node;
    view->votes = (struct cau_votes){
        .expected = 1, .total = 1000, .needed = 1, .members = 1, .weights = 1000};
}

/* b is suspended within the detection time after a has joined again. */
static void test_quorum_after_a_join(void)
{
    static const struct row row = {
        "S2: suspend of b",
        "'cluster':{'name':'c','detection':'66s','lock_settle':'68s'},"
        "'nodes':[{'name':'a'},{'name':'b','votes':3},{'name':'c'}]" KERNEL,
        "", .change_view = invent_votes};

    check_rows(&row, 1);
}

static void hide_waiting_service(struct cau_view *view, struct cau_node_facts *node)
{
    (void)view;
    node->service_waiting = 0;
}

static void hide_replica_of_node3(struct cau_view *view, struct cau_node_facts *node)
{
    (void)view;
    node->replica_short = node->node == 2 ? 0 : node->replica_short;
}

static void claim_guarded_drain(struct sim_operation *op)
{
    op->mode = op->kind == CAU_ACT_SUSPEND ? CAU_PAUSE_AUTO : op->mode;
}

#define NODE2_CRASHES CLUSTER("5") KERNEL ",'faults':[{'kind':'crash','nodes':['node2'],'at':'2m'}]"

static void test_services(void)
{
    static const struct row rows[] = {
        {"S18: node1",
         NODE2_CRASHES ",'roles':[" REPLICA(1, ",'stateless':true") "," REPLICA(
             2, ",'stateless':true,'promoted':true") "]",
         NODE1_FIRST, .change_view = hide_waiting_service},
        {"S18: node1",
         NODE2_CRASHES
         ",'roles':[{'name':'r','node':'node1'}],"
         "'placement':{'places':[{'moved':[]},{'moved':['r=node2']},{'moved':['r=']}],"
         "'moves':[{'from':0,'out':['node1'],'to':1},"
         "{'from':1,'out':['node1','node2'],'to':2},"
         "{'from':2,'out':['node2'],'to':0}]}",
         NODE1_FIRST, .change_view = hide_waiting_service},
        /* The replica of node2 recovers meanwhile, so the counts are as at the drain of node3. */
        {"S17: node3",
         CLUSTER("[{'name':'node1'},{'name':'node2'},{'name':'node3','boot':'9m'},"
                 "{'name':'node4'},{'name':'node5'}]") KERNEL
         ",'roles':[" PRIMARY(1) "," REPLICA(2, "") "," REPLICA(3, ",'catch_up':'never'") "]",
         "'max_parallel_nodes':2,'nodes':['node2','node3']", .change_view = hide_replica_of_node3},
        /* The replica moves to a spare node, where it never catches up. */
        {"S17: node3",
         CLUSTER("4") KERNEL ",'roles':[" PRIMARY(1) "," REPLICA(
             3,
             ",'catch_up':'never'") "],"
                                    "'placement':{'places':[{'moved':[]},{'moved':['db3=node4']}],"
                                    "'moves':[{'from':0,'out':['node3'],'to':1},{'from':1,'out':[],"
                                    "'to':1}]}",
         "'nodes':['node3']", .change_view = hide_replica_of_node3},
        {"S15: node1 was drained, which stopped r",
         TRIO ",'roles':[{'name':'r','node':'node1','nodes':['node1']}]", "",
         .followed = "'force_pause_and_drain':true", .change_operation = claim_guarded_drain},
        {"S15: node1 is drained with no replica in sync",
         TRIO ",'roles':[" REPLICA(1, ",'promoted':true,'probed':true") "," REPLICA(
             2, ",'probed':true,'in_sync':false,'catch_up':'never'") "]",
         "'nodes':['node1']", .followed = "'nodes':['node1'],'force_pause_and_drain':true",
         .change_operation = claim_guarded_drain},
        {"S58: the drain of node2", TRIO ",'roles':[" PRIMARY(1) "," REPLICA(2, "") "]",
         "'min_instances':['db=2']", .followed = ""},
        {"S55: r", TRIO ",'roles':[{'name':'r','node':'node1','nodes':['node1']}]",
         "'may_stop':['r']", .followed = ""},
        {"S55: db",
         TRIO ",'roles':[" REPLICA(1, ",'promoted':true,'elects_late':true") "," REPLICA(
             2, ",'elects_late':true") "]",
         "'elects_late':['db']", .followed = ""},
    };

    check_rows(rows, COUNT(rows));
}

static void backdate_gates(struct sim_operation *op)
{
    if (op->kind == CAU_ACT_GATE && op->result != NULL) {
        op->at -= MINUTE;
    }
}

static void ask_at_the_start(struct sim_operation *op)
{
    static struct cau_action request;

    if (op->kind == CAU_ACT_GATE && op->request != NULL) {
        request = *op->request;
        request.deadline -= op->at / 1000000;
        op->request = &request;
        op->at %= 1000000;
    }
}

#define WEB(n) "{'name':'web" #n "','service':'web','node':'node" #n "','clone':true}"

static void test_gates(void)
{
    static const struct row rows[] = {
        {"S36", CLUSTER("5") KERNEL, "'gate':['storage'],'max_parallel_nodes':2",
         .change_operation = ask_at_the_start},
        {"not checked every minute", TRIO, "'gate':['idle'],'canary':1",
         .change_operation = backdate_gates},
        {"S37",
         CLUSTER("3") ",'updates':[{'id':'u','breaks':['web']}],'roles':[" WEB(1) "," WEB(2) "]",
         "'recover_limit':0,'gate':['healthy']", .followed = "'recover_limit':0,'gate':['idle']"},
        {"S37", TRIO ",'storage':{'resync':'10m'}", "'gate':['storage']",
         .followed = "'gate':['idle']"},
    };

    check_rows(rows, COUNT(rows));
}

static void claim_no_failback(struct sim_operation *op)
{
    op->mode = op->kind == CAU_ACT_RESUME ? CAU_FAILBACK_NONE : op->mode;
}

static void keep_a_role_on_node1(struct cau_view *view, struct cau_node_facts *node)
{
    (void)view;
    node->roles += node->node == 0;
}

static void test_options(void)
{
    static const struct row rows[] = {
        {"S39: r was moved back", TRIO ",'roles':[{'name':'r','node':'node1'}]",
         "'failback_mode':'NoFailback'", .followed = "", .change_operation = claim_no_failback},
        {"is retried too often", TRIO, NODE1_FIRST ",'suspend_retries_per_node':2",
         .followed = NODE1_FIRST, .change_view = keep_a_role_on_node1},
        {"has failed with retries left", TRIO, NODE1_FIRST,
         .followed = NODE1_FIRST ",'suspend_retries_per_node':2",
         .change_view = keep_a_role_on_node1},
        {"without its forced restart", CLUSTER("3"), "'force_pause_drain_and_reboot':true",
         .followed = ""},
        {"S54: Scan on a is refused", CLUSTER("[{'name':'a','unfit':true}]"),
         "'skip_update_checks':true", .followed = ""},
        {"S54: Scan on a is allowed", CLUSTER("[{'name':'a','access':'admin'}]"), "",
         .followed = "'credential':'admin'"},
        {"S54: Restart on a is allowed", CLUSTER("[{'name':'a','firewall':'closed'}]") KERNEL, "",
         .followed = "'enable_firewall_rules':true"},
    };

    check_rows(rows, COUNT(rows));
}

static void hide_unclean(struct cau_view *view, struct cau_node_facts *node)
{
    (void)view;
    node->clean = true;
}

static void hide_need_of_help(struct cau_view *view, struct cau_node_facts *node)
{
    (void)view;
    node->fencing_failed = node->blocked = false;
}

static void invent_need_of_help(struct cau_view *view, struct cau_node_facts *node)
{
    (void)view;
    node->blocked = true;
}

/* node5 loses power while node1 restarts. */
#define UNFENCED                                                                                   \
    CLUSTER("[{'count':5,'name':'node%','fence_needs':'node_power'}]")                             \
    KERNEL ",'faults':[{'kind':'crash','nodes':['node5'],'at':'6m'}]"
#define BLOCKED                                                                                    \
    TRIO ",'roles':[{'name':'r','node':'node1','on_fail':{'stop':'block'}}],"                      \
         "'faults':[{'kind':'failed_stop','services':['r'],'at':'0s'}]"

static void test_outstanding_fencing(void)
{
    static const struct row rows[] = {
        {"S87: node1 is blamed", UNFENCED ",'roles':[" WEB(1) "," WEB(2) "]", NODE1_FIRST,
         .change_view = hide_unclean, .judges_results = true},
        {"S87: node1 is marked GateTimeout", UNFENCED, NODE1_FIRST ",'gate':['healthy']",
         .change_view = hide_unclean, .judges_results = true},
        {"S88: node5 is unfenced", UNFENCED, NODE1_FIRST, .change_view = hide_need_of_help,
         .judges_results = true},
        {"S88: node1 is blocked", BLOCKED, NODE1_FIRST, .change_view = hide_need_of_help,
         .judges_results = true},
        {"S88: NodeBlocked is reported", TRIO, "", .change_view = invent_need_of_help,
         .judges_results = true},
    };

    check_rows(rows, COUNT(rows));
}

static const struct unit_test tests[] = {
    {"quorum is judged after a join", test_quorum_after_a_join},
    {"services", test_services},
    {"gates", test_gates},
    {"options", test_options},
    {"outstanding fencing", test_outstanding_fencing},
};

int main(void)
{
    return UNIT_MAIN("checker rules", tests);
}
