/* The guard as a table: a healthy cluster, one thing changed, and the answers about node 0 for
 * admission, suspend, installation and restart [SPEC 5.1, 5.3, 5.5, 5.6, 5.8, 5.11, 5.12, 9.1,
 * 9.8].
 *
 * The words are the settings of tests/unit/core/traces/README.md. "1:suspended" sets what the core
 * itself knows of a node. In the answers "-" is yes, and "!" marks a refusal that is permanent. */
#include "core/driver/words.h"
#include "core/run/run.h"
#include "tests/lib/script.h"
#include "tests/lib/unit.h"

struct row {
    uint32_t nodes;
    const char *before; /* the run starts */
    const char *change;
    const char *expected;
};

static struct script_world world;
static struct puppet *const p = &world.puppet;

/* The run holds the lock and begins no turn, because staging never ends. */
static bool hold_staging(struct puppet *puppet, const struct cau_action *action, uint8_t *code,
                         cau_msec *delay)
{
    (void)puppet, (void)code, (void)delay;
    return action->kind != CAU_ACT_STAGE;
}

static void set_node(struct cau_node *node, const char *name)
{
    const struct {
        const char *name;
        bool *flag;
    } flags[] = {{"turn", &node->epoch.in_turn},
                 {"fenced", &node->local.fenced},
                 {"renewed", &node->stored.feature_installed},
                 {"unsure", &node->attempt.install_unknown},
                 {"inherited", &node->attempt.inherited},
                 {"listed", &node->queue.listed},
                 {"stack_stopped", &node->step.stack_stopped}};
    cau_activate(p->core, node);
    p->core->turn_count += strcmp(name, "turn") == 0;
    if (strcmp(name, "barrier") == 0) {
        node->step.barrier = CAU_BARRIER_OPEN;
    } else if (strcmp(name, "suspended") == 0 || strcmp(name, "left") == 0) {
        node->stored.out = name[0] == 's' ? CAU_OUT_OURS : CAU_OUT_LEFT;
    } else if (strcmp(name, "restart_given") == 0) {
        node->stored.reboot = CAU_REBOOT_ORDERED;
    } else if (strcmp(name, "restart_owed") == 0) {
        node->stored.restart_for = CAU_FOR_EARLIER_RUN;
    } else if (strcmp(name, "failed") == 0) {
        node->state = CAU_NODE_FAILED;
        p->core->failed_count++;
    } else if (strcmp(name, "installing") == 0 || strcmp(name, "about_to_install") == 0) {
        node->state = CAU_NODE_INSTALLING;
        node->epoch.op = name[0] == 'i';
    } else if (strcmp(name, "restarting") == 0) {
        node->state = CAU_NODE_RESTARTING;
    } else if (strcmp(name, "newer_than_view") == 0) {
        node->since = p->core->view_at + 1;
    } else if (strcmp(name, "as_old_as_view") == 0) {
        node->since = p->core->view_at;
    } else {
        size_t i = 0;
        while (strcmp(flags[i].name, name) != 0) {
            CU_ASSERT_FATAL(++i < COUNT(flags));
        }
        *flags[i].flag = true;
    }
}

static void set_core(const char *word)
{
    struct cau_core *core = p->core;
    if (word[1] == ':') {
        set_node(cau_node_at(core, (uint32_t)(word[0] - '0')), word + 2);
    } else if (strcmp(word, "run:stopping") == 0) {
        core->stop_why = CAU_WHY_STOP_REQUESTED;
    } else if (strcmp(word, "run:paused") == 0) {
        core->paused = true;
    } else if (strcmp(word, "run:lock_lost") == 0) {
        core->lock.step = CAU_LOCKS_LOST;
    } else if (strcmp(word, "run:no_whole_view") == 0) {
        core->whole_seen = false;
    } else if (strcmp(word, "run:announced") == 0) { /* the feature set, by a predecessor */
        core->notes |= CAU_NOTE_FEATURE_SET;
    } else if (strcmp(word, "run:vote_lingers") == 0) { /* of a node that is no member */
        core->votes.total++;
        core->votes.members++;
    } else if (strcmp(word, "run:vote_missing") == 0) { /* of a node that is still a member */
        core->votes.total--;
        core->votes.members--;
    } else if (strcmp(word, "run:taken_over") == 0) {
        core->recovered = true;
    } else if (word[0] == 't' && word[3] == ':') { /* tie:N, the auto_tie_breaker node */
        core->plan.tie_breaker = word[4] == '?' ? CAU_NO_NODE : (uint32_t)(word[4] - '0');
        core->votes.auto_tie_breaker = true;
    } else {
        script_fail(word, "something that the core knows");
    }
    cau_recount_all(core);
}

static void apply(const char *words, bool to_core)
{
    char copy[256], *rest;
    snprintf(copy, sizeof copy, "%s", words);
    for (char *word = strtok_r(copy, " ", &rest); word != NULL; word = strtok_r(NULL, " ", &rest)) {
        if (strchr(word, ':') != NULL && to_core) {
            set_core(word);
        } else if (strchr(word, ':') == NULL && !to_core && !script_set(&world, word)) {
            script_fail(word, "a setting");
        }
    }
}

static void check(const struct row *row)
{
    puppet_default(p, row->nodes);
    p->pull = hold_staging;
    apply(row->before, false);
    puppet_init(p);
    puppet_event(p, CAU_EV_START);
    puppet_run(p, p->now + 30000);
    apply(row->change, false);
    puppet_view(p);
    apply(row->change, true);
    cau_node_at(p->core, 0)->plugin = 0; /* the one that would install */

    const struct cau_core *core = p->core;
    const struct cau_node *node = cau_node_at(core, 0);
    enum cau_reason answers[] = {cau_guard_admit(core, node), cau_guard_suspend(core, node),
                                 cau_guard_install(core, node), cau_guard_restart(core, node)};
    char actual[200] = "";
    for (size_t i = 0, size = 0; i < COUNT(answers); i++) {
        const char *word = answers[i] != CAU_WHY_NONE ? cau_word_reason(answers[i]) : "-";
        size += (size_t)snprintf(actual + size, sizeof actual - size, "%s%s%s", i > 0 ? " " : "",
                                 word, cau_guard_is_permanent(core, node, answers[i]) ? "!" : "");
    }
    if (strcmp(actual, row->expected) != 0) {
        printf("\n%u nodes, %s; %s\nexpected: %s\n  actual: %s\n", row->nodes, row->before,
               row->change, row->expected, actual);
        CU_FAIL("the guard answers otherwise");
    }
    puppet_done(p);
}

#define CHECK_ALL(rows)                                                                            \
    for (size_t i = 0; i < COUNT(rows); i++) {                                                     \
        check(&(rows)[i]);                                                                         \
    }

#define YES          "- - - -"
#define ALL(why)     why " " why " " why " " why
#define LEAVING(why) why " " why " - " why
#define NO_VOTES     "QuorumWouldBeLost"
#define TWO          "max_parallel_nodes=2"
#define DOWN(node)   " n" #node ".member=0 n" #node ".reachable=0 "

static void the_run_and_the_cluster(void)
{
    static const struct row rows[] = {
        {3, "", "", YES},
        {3, "", "run:stopping", ALL("Stopping")},
        {3, "", "run:paused", "Paused - - -"},
        {3, "", "run:lock_lost", ALL("LockNotHeld")},
        {3, "", "run:no_whole_view", ALL("NoView")},
        {3, "", "silent", ALL("NoView")},
        {3, "", "observers_differ", ALL("Unsettled")},
        {3, "", DOWN(1) DOWN(2), ALL("NotQuorate")},
        {3, "", "maintenance", ALL("ClusterMaintenance")},
        {3, "", "not_idle", "- NotIdle - -"},
        {3, "", "n1.clean=0", LEAVING("OtherNodeUnclean")},
        {3, "stop_stack=Always", "n1.clean=0", ALL("OtherNodeUnclean")},
    };
    CHECK_ALL(rows);
}

static void the_node_itself(void)
{
    static const struct row rows[] = {
        {3, "", "n0.clean=0", ALL("NodeUnclean")},
        {3, "", "n0.member=0", ALL("NodeNotMember")},
        {3, "", "n0.reachable=0", ALL("NodeUnreachable")},
        {3, "", "n0.member=0 0:fenced", ALL("Fenced")},
        {3, "", "n0.reachable=0 0:fenced", ALL("Fenced")},
        {3, "", "0:fenced", YES},
        {3, "", "n0.startup_done=0", ALL("NodeStarting")},
        {3, "", "n0.maintenance", ALL("NodeMaintenance")},
        {3, "", "n0.maintenance 0:suspended", YES},
        {3, "", "n0.busy", "- NodeBusy NodeBusy NodeBusy"},
        {3, "", "n0.busy 0:as_old_as_view", "- NodeBusy NodeBusy -"},
        {3, "", "n0.busy 0:newer_than_view", "- NodeBusy - -"},
        {3, "", "n0.boot_id=0", "- - - NodeUnreachable"},
        {3, "", "n0.role_fixed=7", "RoleFixed! RoleFixed! - RoleFixed!"},
        {3, "live", "n0.role_fixed=7", "- RoleFixed! - RoleFixed!"},
        {3, "pause=ForcePauseNoDrain", "n0.role_fixed=7", YES},
        {3, "", "n0.role_fixed=7 0:suspended", YES},
        {3, "", "maintenance n0.role_fixed=7 n0.busy n0.boot_id=0 not_idle",
         ALL("ClusterMaintenance")},
    };
    CHECK_ALL(rows);
}

static void votes(void)
{
    static const struct row rows[] = {
        {1, "", "", YES},
        {1, "votes_configured=2", "", LEAVING(NO_VOTES)},
        {2, "", "", LEAVING(NO_VOTES "!")},
        {2, "n0.votes=2", "", LEAVING(NO_VOTES "!")},
        {2, "stop_stack=Always", "", ALL(NO_VOTES "!")},
        {2, "", "0:listed", LEAVING(NO_VOTES "!")},
        {2, TWO, "1:listed", LEAVING(NO_VOTES)},
        {3, "", DOWN(1), LEAVING(NO_VOTES)},
        {3, TWO, "1:turn", NO_VOTES " - - -"},
        {3, TWO, "1:turn 1:barrier", LEAVING(NO_VOTES)},
        {3, TWO, "1:turn 1:suspended", LEAVING(NO_VOTES)},
        {3, TWO, "1:turn 1:restart_given", LEAVING(NO_VOTES)},
        {3, TWO, "1:turn 1:stack_stopped", LEAVING(NO_VOTES)},
        {3, "", "1:failed 1:left", LEAVING(NO_VOTES)},
        {3, "", "0:suspended", YES},
        {5, TWO, "1:turn 1:suspended", YES},
        {5, TWO, "1:turn 1:suspended" DOWN(1), YES},
        {5, TWO, "1:turn 1:suspended" DOWN(2), LEAVING(NO_VOTES)},
        {3, TWO, "1:turn 1:suspended" DOWN(1) "run:vote_lingers", LEAVING(NO_VOTES)},
        {5, TWO, "1:turn 1:suspended" DOWN(1) "run:vote_lingers", YES},
        {2, "", "tie:1", YES},
        {2, "", "tie:0", LEAVING(NO_VOTES "!")},
        {2, "", "tie:?", LEAVING(NO_VOTES "!")},
        {4, "", "tie:1" DOWN(2), YES},
        {4, "", "tie:1" DOWN(1), LEAVING(NO_VOTES)},
        {4, TWO, "tie:1 2:turn 2:suspended", YES},
        {4, TWO, "tie:1 1:turn 1:suspended", LEAVING(NO_VOTES)},
        {4, "n3.votes=0", "tie:1" DOWN(2), LEAVING(NO_VOTES)},
    };
    CHECK_ALL(rows);
}

#define SPARE(n)    "max_parallel_nodes=4 min_spare_votes=" #n " "
#define DRAINED(n)  " " #n ":turn " #n ":suspended "
#define RESTARTS(n) DRAINED(n) #n ":restarting " #n ":restart_given "
#define NO_TURN     "SpareVotes - - -"
#define NO_RESTART  "SpareVotes - - SpareVotes"

static void spare_votes(void)
{
    static const struct row rows[] = {
        /* one node may always go */
        {1, "min_spare_votes=1", "", YES},
        {3, "min_spare_votes=1", "", YES},
        {5, SPARE(9), "", YES},
        {5, SPARE(9), "0:turn 0:restarting 0:restart_given", YES},
        {5, SPARE(1), DOWN(1), YES},
        {5, SPARE(1), "1:failed 1:left", YES},
        {5, SPARE(1), "1:suspended 1:restart_given" DOWN(1), YES},
        /* beside others */
        {5, SPARE(0), RESTARTS(1), YES},
        {5, SPARE(1), "1:turn", NO_TURN},
        {5, SPARE(1), DRAINED(1), NO_TURN},
        {5, SPARE(1), DRAINED(1) "1:restarting", NO_TURN},
        {5, SPARE(1), RESTARTS(1), NO_RESTART},
        {5, SPARE(1), RESTARTS(1) DOWN(1), NO_RESTART},
        {5, SPARE(1), DRAINED(1) DOWN(1), NO_RESTART},
        {5, SPARE(1), DRAINED(1) "1:stack_stopped", NO_RESTART},
        {5, SPARE(1) "stop_stack=Always", RESTARTS(1), "SpareVotes - SpareVotes SpareVotes"},
        {5, SPARE(1), RESTARTS(1) "0:suspended", "- - - SpareVotes"},
        {7, SPARE(1), RESTARTS(1), YES},
        {7, SPARE(1), RESTARTS(1) DOWN(1), YES},
        {7, SPARE(2), RESTARTS(1), NO_RESTART},
        {7, SPARE(1), RESTARTS(1) DRAINED(2), NO_TURN},
        {7, SPARE(1), RESTARTS(1) RESTARTS(2), NO_RESTART},
        {7, SPARE(1), RESTARTS(1) DOWN(6), NO_RESTART},
        {7, SPARE(1), RESTARTS(1) "6:failed 6:left", NO_TURN},
        /* Corosync has not yet missed a node that Pacemaker has */
        {5, SPARE(1), RESTARTS(1) DOWN(1) "run:vote_lingers", NO_RESTART},
        {7, SPARE(1), RESTARTS(1) DOWN(1) "run:vote_lingers", YES},
        {7, SPARE(1), RESTARTS(1) RESTARTS(2) DOWN(1) "run:vote_lingers", NO_RESTART},
        {7, SPARE(0), RESTARTS(1) DOWN(1) DOWN(2) DOWN(3) "run:vote_lingers", LEAVING(NO_VOTES)},
        /* Corosync runs without Pacemaker on a node that is not ours, or misses a node first */
        {5, SPARE(0), DOWN(1) DOWN(2) "run:vote_lingers", YES},
        {7, SPARE(0), RESTARTS(1) DOWN(1) "run:vote_missing", YES},
        /* any other refusal comes first */
        {5, SPARE(1), RESTARTS(1) DOWN(2), LEAVING(NO_VOTES)},
        {5, SPARE(1) "stop_stack=Always", RESTARTS(1) DOWN(2), ALL(NO_VOTES)},
        {5, SPARE(1), RESTARTS(1) "n0.role_fixed=7", "RoleFixed! RoleFixed! - RoleFixed!"},
        /* what a predecessor may have begun */
        {5, SPARE(1), DRAINED(1) "1:restarting n1.busy", NO_RESTART},
        {5, SPARE(1), DRAINED(1) "1:unsure n1.busy", NO_RESTART},
        {5, SPARE(1), DRAINED(1) "1:unsure", NO_TURN},
        {5, SPARE(1), DRAINED(1) "n1.busy", NO_TURN},
        /* weights, and a tie-breaker that may be the one to fail */
        {7, SPARE(1) "n1.votes=2", RESTARTS(1), NO_RESTART},
        {7, SPARE(1) "n0.votes=2", RESTARTS(1), NO_RESTART},
        {5, SPARE(2) "n0.votes=0", RESTARTS(1), YES},
        {5, SPARE(2) "n1.votes=0", RESTARTS(1), YES},
        {6, SPARE(1), "tie:5" RESTARTS(1), NO_RESTART},
        {4, SPARE(0), "tie:3" RESTARTS(1), YES},
    };
    CHECK_ALL(rows);
}

#define PRIMARY "n0.roles_promoted=1 n1.service_monitored=7 "

static void our_other_nodes(void)
{
    static const struct row rows[] = {
        {5, "", "1:turn", "ParallelLimit - - -"},
        {5, "", "1:suspended", "ParallelLimit - - -"},
        {5, "", "0:turn 1:suspended", "ParallelLimit ParallelLimit - -"},
        {5, "", "0:suspended 1:suspended", YES},
        {5, "", "0:turn 1:turn", "ParallelLimit - - -"},
        {5, TWO, "0:turn 1:suspended", YES},
        {5, "", "maintenance 0:turn 1:suspended",
         "ParallelLimit ClusterMaintenance ClusterMaintenance ClusterMaintenance"},
        {5, "max_failed_nodes=1", "1:suspended" DOWN(1), YES},
        {5, "max_failed_nodes=0", "1:suspended" DOWN(1), "ParallelLimit - - -"},
        {5, "max_failed_nodes=1", "2:failed 1:suspended" DOWN(1), "ParallelLimit - - -"},
        {5, TWO " n0.conflict_groups=6 n1.conflict_groups=4", "1:turn", LEAVING("Conflict")},
        {5, TWO " n0.conflict_groups=5 n1.conflict_groups=2", "0:turn 1:listed", YES},
        {5, TWO " n0.conflict_groups=2 n1.conflict_groups=5", "1:turn", YES},
        {5, TWO " n0.conflict_groups=4 n1.conflict_groups=3 n2.conflict_groups=3",
         "1:failed 2:failed", YES},
        {5, TWO " all.conflict_groups=2147483648", "1:turn", LEAVING("Conflict")},
        {5, "all.conflict_groups=2147483648", "0:turn", "ParallelLimit - - -"},
        {5, TWO, PRIMARY "1:turn 1:suspended", "- ServiceRecovering - -"},
        {5, TWO, PRIMARY "1:turn 1:suspended 0:suspended", YES},
        {5, TWO, PRIMARY "1:turn", YES},
        {5, TWO, PRIMARY "1:suspended", YES},
        {5, TWO, PRIMARY "1:turn 1:suspended maintenance", ALL("ClusterMaintenance")},
        {5, TWO, PRIMARY "2:turn 2:suspended 1:turn 1:suspended",
         "ParallelLimit " NO_VOTES " - " NO_VOTES},
        {7, TWO, PRIMARY "2:turn 2:suspended 1:turn 1:suspended",
         "ParallelLimit ServiceRecovering - -"},
        {5, TWO " pause=ForcePauseAndDrain", PRIMARY "1:turn 1:suspended", YES},
        {5, TWO, "n1.service_monitored=7 1:turn 1:suspended", YES},
    };
    CHECK_ALL(rows);
}

#define NEW       TWO " all.feature_set=3017000 "
#define OLD(node) " n" #node ".feature_set=3016000 "
#define OFFERED   " all.update.brings=3017000 "
#define BARRED    "- - - FeatureSetDoor"
#define AWAY      "1:turn 1:restart_given"

static void feature_sets(void)
{
    static const struct row rows[] = {
        /* would the node itself be let in again? */
        {5, NEW OLD(0), "", BARRED "!"},
        {5, NEW OLD(0), "maintenance", ALL("ClusterMaintenance")},
        {5, NEW "n0.feature_set=3017001 n1.feature_set=3017002", "", YES},
        {5, NEW OLD(0) OLD(4), "", YES},
        {5, NEW OLD(0) OLD(1), "", YES},
        {5, NEW OLD(1), "", YES},
        {5, NEW OLD(1) "n0.feature_set=0", "", YES},
        {5, NEW OLD(0) "n1.feature_set=0", "", BARRED},
        {5, NEW OLD(0), "0:renewed", YES},
        {5, NEW OLD(0), "0:unsure", BARRED "!"},
        {5, NEW OLD(0), "0:unsure 0:inherited", YES},
        {5, NEW OLD(0), "0:restart_owed", YES},
        {5, NEW OLD(0) OFFERED, "0:renewed", BARRED "!"},
        {5, NEW OLD(0) OLD(1), DOWN(1), BARRED "!"},
        {5, NEW OLD(0) OLD(1), DOWN(1) AWAY, BARRED},
        {5, NEW OLD(0) OLD(1), "1:unsure", YES}, /* no update can have changed its set */
        {5, NEW OLD(0) OLD(1) "n1.update.brings=3017000", "1:turn 1:unsure", BARRED},
        {5, NEW OLD(0) OLD(1) "n1.update.brings=3017000", "1:unsure n1.busy", BARRED},
        {5, NEW OLD(0) OLD(1) "n1.update.brings=3017000", "1:unsure n1.reachable=0", BARRED},
        {5, NEW OLD(0) OLD(1) "n1.update.brings=3017000", "1:unsure", YES}, /* it has ended */
        {5, NEW OLD(0) OLD(1), "1:turn 1:unsure 1:inherited", BARRED},
        {5, NEW OLD(0) OLD(1), "1:unsure 1:inherited", YES},
        {5, NEW OLD(0) OLD(1), "1:stack_stopped 1:renewed", BARRED},
        {5, NEW OLD(0) OLD(1), "1:installing", YES},
        {5, NEW OLD(0) OLD(1) "n1.update.brings=3017000", "1:installing", BARRED},
        {5, NEW OLD(0) OLD(1) "n1.update.brings=3017000", "1:about_to_install", YES},
        {5, NEW OLD(0), "0:restart_given 2:listed", BARRED "!"},
        {1, OLD(0) OFFERED, "", YES},
        {5, NEW OLD(0) "stop_stack=Always", "", "- - FeatureSetDoor! FeatureSetDoor!"},
        {5, NEW OLD(0) OFFERED "stop_stack=Always", "", BARRED "!"},
        {5, NEW OLD(0) "stop_stack=Always", "0:restart_owed 0:about_to_install",
         "- - FeatureSetDoor! FeatureSetDoor!"},
        {3, NEW "max_parallel_nodes=3", "1:turn 2:turn 1:unsure 1:inherited 2:unsure 2:inherited",
         "QuorumWouldBeLost - - -"},
        {3, NEW "max_parallel_nodes=3",
         "1:turn 2:turn 1:unsure 1:inherited 2:unsure 2:inherited run:announced",
         "QuorumWouldBeLost - - FeatureSetDoor"},
        /* does one of ours need it to be let in? */
        {5, NEW OLD(0) OLD(1), "0:renewed " AWAY DOWN(1), BARRED},
        {5, NEW OLD(0) OLD(1), "0:renewed 1:turn 1:stack_stopped" DOWN(1), BARRED},
        {5, NEW OLD(0) OLD(1), "0:renewed 1:turn" DOWN(1), YES},
        {5, NEW OLD(0) OLD(1), "0:renewed 1:turn 1:unsure 1:inherited n1.member=0", BARRED},
        {5, NEW OLD(0) OLD(1), "0:renewed 1:turn n1.member=0", YES},
        {5, NEW OLD(0) OLD(1) OFFERED, "1:turn 1:unsure", BARRED},
        {5, NEW OLD(0) OLD(1), "0:renewed 1:turn 1:unsure" DOWN(1), YES},
        {5, NEW OLD(0) OLD(1), "0:renewed 1:unsure 1:inherited n1.member=0 " AWAY, YES},
        {5,
         NEW OLD(0)
             OLD(1) "plugin_count=2 n0.update2.id=12 n0.update2.plugin=1 n0.update2.brings=3017000",
         AWAY DOWN(1), "- - FeatureSetDoor FeatureSetDoor"},
        {5, NEW OLD(0) OLD(1), "0:renewed 1:left " AWAY DOWN(1), YES},
        {5, NEW OLD(0) OLD(1), "0:renewed 1:renewed " AWAY DOWN(1), YES},
        {5, NEW OLD(0) OLD(1) OLD(2), "0:renewed " AWAY DOWN(1), YES},
        {5, NEW OLD(1), AWAY DOWN(1), YES},
        {5, NEW OLD(0) "n1.feature_set=0", "0:renewed " AWAY DOWN(1), YES},
        {5, NEW OLD(0) "n1.feature_set=0", "0:renewed run:taken_over " AWAY DOWN(1), BARRED},
        {5, NEW OLD(0), "0:renewed run:taken_over " AWAY DOWN(1), YES},
        {5, NEW OLD(0) OLD(1) OFFERED, AWAY DOWN(1), "- - FeatureSetDoor FeatureSetDoor"},
        {5, NEW OLD(0) OLD(1) OFFERED, "maintenance " AWAY DOWN(1), ALL("ClusterMaintenance")},
        {5, NEW OLD(0) OFFERED, "0:restart_given", BARRED "!"},
        {5, NEW OLD(0) OLD(1), "0:renewed 0:turn 2:listed " AWAY DOWN(1),
         "ParallelLimit ParallelLimit - FeatureSetDoor"},
    };
    CHECK_ALL(rows);
}

/* Is a missing vote lost for good? */
static void votes_that_a_feature_set_keeps_out(void)
{
    static const struct row rows[] = {
        {3, NEW OLD(1), DOWN(1), LEAVING(NO_VOTES "!")},
        {3, NEW OLD(1), DOWN(1) "1:failed 1:left", LEAVING(NO_VOTES "!")},
        {3, NEW OLD(1), DOWN(1) AWAY, LEAVING(NO_VOTES)},
        {3, NEW OLD(1), DOWN(1) "1:failed 1:left 1:restart_given", LEAVING(NO_VOTES "!")},
        {3, NEW OLD(1), DOWN(1) "1:stack_stopped", LEAVING(NO_VOTES)},
        {3, NEW OLD(1), DOWN(1) "1:renewed", LEAVING(NO_VOTES)},
        {3, NEW OLD(1) OLD(2), DOWN(1), LEAVING(NO_VOTES)},
        {3, NEW OLD(1) "n2.feature_set=0", DOWN(1), LEAVING(NO_VOTES)},
        {3, NEW OLD(2) "n1.feature_set=0", DOWN(1), LEAVING(NO_VOTES)},
        {3, NEW OLD(2), DOWN(1), LEAVING(NO_VOTES)},
        {3, NEW OLD(2), DOWN(2) "2:listed 1:listed", LEAVING(NO_VOTES)},
    };
    CHECK_ALL(rows);
}

/* The node that asks is none of the others, wherever it is counted. */
static void others_between_two_turns(void)
{
    puppet_default(p, 3);
    puppet_init(p);
    p->facts[1].member = false;
    puppet_view(p);
    apply("0:suspended 1:suspended", true);
    for (uint32_t i = 0; i < 2; i++) {
        CU_ASSERT_EQUAL(cau_tally_between(p->core, cau_node_at(p->core, i), true), i == 1);
        CU_ASSERT_EQUAL(cau_tally_between(p->core, cau_node_at(p->core, i), false), i == 0);
    }
    puppet_done(p);
}

/* `written` lies behind the sums of the groups. */
static void there_are_32_conflict_groups(void)
{
    puppet_default(p, 3);
    apply("n0.conflict_groups=2147483649", false);
    puppet_init(p);
    p->core->tally.written = true;
    CU_ASSERT_FALSE(cau_tally_conflicts(p->core, cau_node_at(p->core, 0)));
    p->core->tally.written = false;
    apply("0:turn", true);
    CU_ASSERT_FALSE(p->core->tally.written);
    puppet_done(p);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"the run and the cluster", the_run_and_the_cluster},
        {"the node itself", the_node_itself},
        {"votes", votes},
        {"spare votes", spare_votes},
        {"our other nodes", our_other_nodes},
        {"others between two turns", others_between_two_turns},
        {"32 conflict groups", there_are_32_conflict_groups},
        {"feature sets", feature_sets},
        {"votes kept out", votes_that_a_feature_set_keeps_out},
    };
    return UNIT_MAIN("core: guard table", tests);
}
