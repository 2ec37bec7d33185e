/* caucus testbed up, wait and down. */
#include "real-backend/testbed/up.h"

#include "core/cli/command.h"
#include "core/util/file.h"
#include "core/util/owned.h"
#include "core/util/strv.h"
#include "core/util/units.h"
#include "real-backend/testbed/image/suite.h"
#include "real-backend/testbed/testbed.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#define SETTLE_MS    120000
#define FIRST_ID_MAX 1000000

static void say_step(const char *what)
{
    if (isatty(STDERR_FILENO)) {
        cau_say("testbed up", "%s", what);
    }
}

struct wish {
    const char *scenario, *suite, *packages;
    unsigned nodes, sites;
    struct tb_setup setup;
    pid_t owner;
    bool hasty; /* do not wait */
};

/* A number from 1 to max, else 0. */
static long number(const char *text, long max)
{
    uint64_t value;
    return *text != '0' && cau_whole_read(text, 1, (uint64_t)max, &value) ? (long)value : 0;
}

static const struct cau_flag flags[] = {
    CAU_OPTIONAL_OPERAND("SCENARIO", "scenario", wish, scenario),
    {"--nodes", "N", "start N nodes with a few example roles, instead of a scenario",
     CAU_FLAG_NUMBER(wish, nodes, 1, TB_NODES_MAX)},
    {"--sites", "K", "spread these nodes over K sites [1]",
     CAU_FLAG_NUMBER(wish, sites, 1, TB_NODES_MAX)},
    {"--suite", "NAME", "the nodes' Debian release: bullseye, bookworm or trixie [" TB_SUITE "]",
     CAU_FLAG_TEXT, CAU_FLAG_AT(wish, suite)},
    {"--packages", "NAME", TB_PACKAGES_HELP, CAU_FLAG_TEXT, CAU_FLAG_AT(wish, packages)},
    {"--first-id", "N", "the first of Corosync's node ids [1]",
     CAU_FLAG_NUMBER(wish, setup.first_id, 1, FIRST_ID_MAX)},
    {"--bare", NULL, "configure no resources, no fencing and no cluster name", CAU_FLAG_TRUTH,
     CAU_FLAG_AT(wish, setup.bare)},
    {"--untidy", NULL,
     "add what years of use leave behind, such as failed units and old constraints", CAU_FLAG_TRUTH,
     CAU_FLAG_AT(wish, setup.untidy)},
    {"--patroni", NULL,
     "run PostgreSQL under Patroni and etcd on the N nodes, instead of Pacemaker", CAU_FLAG_TRUTH,
     CAU_FLAG_AT(wish, setup.patroni.enabled)},
    {"--synchronous", "on|strict|quorum",
     "with --patroni: replicate in this synchronous mode; quorum needs --suite trixie",
     CAU_FLAG_WORD, CAU_FLAG_AT(wish, setup.patroni.synchronous)},
    {"--etcd-hosts", "N",
     "with --patroni: add N nodes that run only etcd; with 3 or more, the other nodes run no etcd",
     CAU_FLAG_NUMBER(wish, setup.patroni.etcd_hosts, 1, TB_NODES_MAX - 1)},
    {"--bad-update", NULL,
     "with --patroni: the update of " TB_BAD_UPDATE " keeps Patroni from starting", CAU_FLAG_TRUTH,
     CAU_FLAG_AT(wish, setup.patroni.bad_update)},
    {"--owner", "PID", "remove the testbed when this process ends",
     CAU_FLAG_NUMBER(wish, owner, 1, INT_MAX)},
    {"--no-wait", NULL, "do not wait until the nodes have formed a cluster", CAU_FLAG_TRUTH,
     CAU_FLAG_AT(wish, hasty)},
};

static int read_scenario(const struct wish *wish, struct scenario **ret, char **reterr_why)
{
    if (wish->scenario != NULL) {
        *ret = scenario_read_file(wish->scenario, NULL, reterr_why);
    } else {
        const struct tb_patroni *patroni = &wish->setup.patroni;
        CAU_OWNED char *text =
            patroni->enabled ? tb_patroni_scenario(wish->nodes, patroni->etcd_hosts, wish->sites)
                             : tb_quick_scenario(wish->nodes, wish->sites);
        *ret = scenario_read(text, strlen(text), NULL, reterr_why);
    }
    if (*ret == NULL) {
        return CAU_EXIT_INPUT;
    }
    *reterr_why = tb_check(*ret);
    return *reterr_why == NULL ? 0 : CAU_EXIT_INPUT;
}

static bool is_empty(const char *path)
{
    DIR *folder = opendir(path);
    int entries = 0;
    while (folder != NULL && readdir(folder) != NULL) {
        entries++;
    }
    if (folder != NULL) {
        closedir(folder);
    }
    return folder != NULL && entries == 2;
}

/* The directory that was named, made if need be; else a new one, if none is in use. */
static char *make_state(char **reterr_why)
{
    const char *named = getenv("CAUCUS_TESTBED"), *temporary = getenv("TMPDIR");
    if (named != NULL && *named != '\0') {
        if (strpbrk(named, "\"\n") != NULL) {
            *reterr_why = xasprintf(
                "CAUCUS_TESTBED: the path must not contain quotation marks or line breaks");
        } else if (mkdir(named, 0700) < 0 && errno != EEXIST) {
            *reterr_why = xasprintf("%s: %s", named, strerror(errno));
        } else if (!is_empty(named)) {
            *reterr_why = xasprintf("%s: %s", named,
                                    tb_alive(named) ? "a testbed is running here already"
                                                    : "an empty directory was expected");
        } else {
            return realpath(named, NULL);
        }
        return NULL;
    }
    CAU_OWNED char *why = NULL, *current = tb_state(&why);
    if (current != NULL) {
        *reterr_why = xasprintf("a testbed is running already (`caucus testbed down`, or set "
                                "CAUCUS_TESTBED): %s",
                                current);
        return NULL;
    }
    char *state = xasprintf("%s/caucus-testbed.XXXXXX",
                            temporary != NULL && *temporary == '/' ? temporary : "/tmp");
    if (mkdtemp(state) == NULL) {
        *reterr_why = xasprintf("%s: %s", state, strerror(errno));
        cau_replace(&state, NULL);
    }
    return state;
}

static unsigned online_nodes(const struct scenario *scenario)
{
    unsigned count = 0;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        count += scenario->nodes[i].online;
    }
    return count;
}

/* Adds the leftovers of an untidy testbed that need a running cluster. */
static int add_leftovers(const char *state, const struct scenario *scenario, char **reterr_why)
{
    static const char *const argv[] = {"timeout", "120", "tb-untidy", "cluster", NULL};
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const char *node = scenario->nodes[i].name;
        if (!scenario->nodes[i].online) {
            continue;
        }
        CAU_OWNED char *output = tb_node_output(state, node, argv);
        if (output == NULL) {
            *reterr_why = xasprintf("--untidy: `tb-untidy cluster` failed on %s", node);
            return CAU_EXIT_FAILED;
        }
        break;
    }
    return tb_settle(state, online_nodes(scenario), SETTLE_MS, reterr_why);
}

/* Returns why the flags for Patroni do not fit the other ones, or NULL. */
static const char *find_patroni_conflict(const struct wish *wish, const struct tb_suite *suite)
{
    const struct tb_setup *setup = &wish->setup;
    const struct tb_patroni *patroni = &setup->patroni;
    if (!patroni->enabled) {
        return patroni->synchronous != NULL || patroni->etcd_hosts > 0 || patroni->bad_update
                   ? "--synchronous, --etcd-hosts and --bad-update need --patroni"
                   : NULL;
    }
    if (wish->scenario != NULL) {
        return "--patroni needs --nodes N instead of a SCENARIO";
    }
    if (setup->bare || setup->untidy || setup->first_id != 1) {
        return "--bare, --untidy and --first-id do not work with --patroni";
    }
    if (suite->patroni_packages == NULL || setup->packages != TB_APT) {
        return "--patroni needs the suite bookworm or trixie, and apt";
    }
    if (streq(patroni->synchronous, "quorum") && suite->patroni_version < 4) {
        return "--synchronous quorum needs Patroni 4; add --suite trixie";
    }
    return patroni->synchronous != NULL && wish->nodes < 2 ? "--synchronous needs at least 2 nodes"
                                                           : NULL;
}

static int bring_up(const struct wish *wish, char **ret_state, char **reterr_why)
{
    char program[PATH_MAX] = "";
    CAU_OWNED char *base = NULL;
    struct scenario *scenario = NULL;
    const struct tb_suite *suite = tb_suite_find(wish->suite, reterr_why);
    const char *conflict = suite == NULL ? NULL : find_patroni_conflict(wish, suite);
    if (conflict != NULL) {
        *reterr_why = xstrdup(conflict);
        return CAU_EXIT_USAGE;
    }
    int code = suite == NULL ? CAU_EXIT_USAGE : read_scenario(wish, &scenario, reterr_why);
    if (code == 0 && readlink("/proc/self/exe", program, sizeof program - 1) < 0) {
        *reterr_why = xasprintf("/proc/self/exe: %s", strerror(errno));
        code = CAU_EXIT_FAILED;
    }
    if (code == 0 && wish->owner > 0 && kill(wish->owner, 0) < 0 && errno == ESRCH) {
        *reterr_why = xasprintf("--owner: there is no process %d", wish->owner);
        code = CAU_EXIT_USAGE;
    }
    code = code != 0 ? code : tb_need_programs(geteuid() != 0, wish->setup.packages, reterr_why);
    code = code != 0 ? code : tb_base(suite, &wish->setup, &base, say_step, reterr_why);
    if (code == 0 && (*ret_state = make_state(reterr_why)) == NULL) {
        code = CAU_EXIT_FAILED;
    }
    if (code == 0) {
        const struct tb_start start = {.scenario = scenario,
                                       .setup = {wish->setup.first_id, wish->setup.bare,
                                                 suite->pacemaker_2_0, wish->setup.packages,
                                                 wish->setup.untidy, wish->setup.patroni},
                                       .state = *ret_state,
                                       .base = base,
                                       .program = program,
                                       .owner = wish->owner,
                                       .rootless = geteuid() != 0,
                                       .step = say_step};
        code = tb_start(&start, reterr_why);
    }
    if (code == 0 && (!wish->hasty || wish->setup.untidy)) {
        say_step("waiting until the cluster has formed");
        code = tb_settle(*ret_state, online_nodes(scenario), SETTLE_MS, reterr_why);
    }
    if (code == 0 && wish->setup.untidy) {
        code = add_leftovers(*ret_state, scenario, reterr_why);
    }
    scenario_free(scenario);
    return code;
}

static int up(void *context)
{
    struct wish *wish = context;
    const bool counted = wish->nodes > 0;
    wish->sites = counted && wish->sites == 0 ? 1 : wish->sites;
    if (wish->scenario != NULL ? counted || wish->sites > 0
                               : !counted || wish->sites > wish->nodes) {
        return cau_usage_error("testbed up", "specify either a SCENARIO or --nodes N, with no more "
                                             "sites than nodes; see `caucus testbed up --help`");
    }
    CAU_OWNED char *state = NULL;
    char *why = NULL;
    int code = tb_manager_find(wish->packages, &wish->setup.packages, &why)
                   ? bring_up(wish, &state, &why)
                   : CAU_EXIT_USAGE;
    if (code == 0) {
        say_step("the nodes are up; `caucus run testbed` updates them");
        puts(state);
    }
    return code == 0 ? 0 : cau_say_why("testbed up", why, code);
}

int tb_cmd_up(int argc, char **argv)
{
    static const struct cau_command command = {
        .name = "testbed up",
        .usage = "testbed up [SCENARIO | --nodes N [--sites K]] [OPTION]...",
        .about = "Starts real Pacemaker or Patroni nodes on this machine, waits until they have "
                 "formed a cluster, and prints the testbed's state directory.",
        CAU_FLAGS(flags),
        .run = up,
    };
    const char *owner = getenv("CAUCUS_TESTBED_OWNER"), *suite = getenv("CAUCUS_TESTBED_SUITE");
    const char *packages = getenv(TB_PACKAGES_VARIABLE), *untidy = getenv("CAUCUS_TESTBED_UNTIDY");
    struct wish wish = {.suite = suite != NULL && *suite != '\0' ? suite : TB_SUITE,
                        .packages = packages != NULL && *packages != '\0' ? packages : "apt",
                        .setup = {.first_id = 1, .untidy = streq(untidy, "1")}};
    if (untidy != NULL && *untidy != '\0' && !streq(untidy, "0") && !wish.setup.untidy) {
        return cau_usage_error("testbed up", "CAUCUS_TESTBED_UNTIDY: must be 0 or 1, is %s",
                               untidy);
    }
    if (owner != NULL && *owner != '\0' && (wish.owner = (pid_t)number(owner, INT_MAX)) == 0) {
        return cau_usage_error("testbed up", "CAUCUS_TESTBED_OWNER: must be a process id, is %s",
                               owner);
    }
    (void)argc;
    return cau_command_run(&command, &wish, argv + 1);
}

int tb_cmd_wait(int argc, char **argv)
{
    char *why = NULL;
    CAU_OWNED char *state = NULL;
    long seconds = argc == 2 ? number(argv[1], 3600) : SETTLE_MS / 1000;
    if (seconds == 0) {
        return cau_usage_error("testbed wait", "SECONDS: must be from 1 to 3600, is %s", argv[1]);
    }
    if ((state = tb_state(&why)) == NULL) {
        return cau_say_why("testbed wait", why, CAU_EXIT_FAILED);
    }
    int code = tb_settle(state, 1, seconds * 1000, &why);
    return code == 0 ? 0 : cau_say_why("testbed wait", why, code);
}

/* By its pid, when the control socket does not answer. */
static void kill_supervisor(const char *state)
{
    CAU_OWNED char *path = xasprintf("%s/pid", state), *line = cau_read_path(path, 32, NULL);
    if (line != NULL && tb_alive(state)) {
        line[strcspn(line, "\n")] = '\0';
        pid_t pid = (pid_t)number(line, INT_MAX);
        if (pid > 1) {
            kill(pid, SIGKILL);
        }
    }
}

/* The keeper lets go of the lock when it has cleared everything away, the lock's file included: it
 * is opened once. */
static int wait_for_end(const char *state)
{
    CAU_OWNED char *path = xasprintf("%s/lock", state);
    int lock = open(path, O_RDONLY | O_CLOEXEC);
    if (lock >= 0) {
        for (int i = 0; i < 1000 && flock(lock, LOCK_EX | LOCK_NB) < 0; i++) {
            usleep(20000);
        }
        close(lock);
    }
    return access(state, F_OK);
}

int tb_cmd_down(int argc, char **argv)
{
    char *why = NULL;
    (void)argc, (void)argv;
    CAU_OWNED char *state = tb_state(&why);
    if (state == NULL) {
        return cau_say_why("testbed down", why, CAU_EXIT_FAILED);
    }
    CAU_OWNED char *answer = tb_order(state, &why, "end");
    if (answer == NULL) {
        kill_supervisor(state);
    }
    free(why);
    if (wait_for_end(state) == 0) {
        cau_say("testbed down", "%s: the testbed could not be removed", state);
        return CAU_EXIT_FAILED;
    }
    return 0;
}
