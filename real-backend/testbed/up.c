/* caucus testbed up, wait and down. */
#include "real-backend/testbed/up.h"

#include "core/cli/flags.h"
#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "core/util/file.h"
#include "core/util/owned.h"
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
    const char *scenario, *suite;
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

static int take_scenario(void *into, const char *word)
{
    struct wish *wish = into;
    if (wish->scenario != NULL) {
        cau_say("testbed up", "%s: one scenario only, and %s is one", word, wish->scenario);
        return CAU_EXIT_USAGE;
    }
    wish->scenario = word;
    return 0;
}

static const struct cau_flag flag_list[] = {
    {"--nodes", "N", "so many plain nodes, without a scenario",
     CAU_FLAG_NUMBER(wish, nodes, 1, TB_NODES_MAX)},
    {"--sites", "K", "at so many sites, 1", CAU_FLAG_NUMBER(wish, sites, 1, TB_NODES_MAX)},
    {"--suite", "NAME", "the nodes' Debian", CAU_FLAG_TEXT, CAU_FLAG_AT(wish, suite)},
    {"--first-id", "N", "Corosync's node ids count from there",
     CAU_FLAG_NUMBER(wish, setup.first_id, 1, FIRST_ID_MAX)},
    {"--bare", NULL, "no resources, no fencing, no name", CAU_FLAG_TRUTH,
     CAU_FLAG_AT(wish, setup.bare)},
    {"--owner", "PID", "it ends when that process does", CAU_FLAG_NUMBER(wish, owner, 1, INT_MAX)},
    {"--no-wait", NULL, "do not wait until they are a cluster", CAU_FLAG_TRUTH,
     CAU_FLAG_AT(wish, hasty)},
};

/* 0, or an exit code after a sentence. */
static int read_wish(char **words, struct wish *ret)
{
    static const struct cau_flags flags = {.command = "testbed up",
                                           .list = flag_list,
                                           .count = ARRAY_SIZE(flag_list),
                                           .word = take_scenario};
    const char *owner = getenv("CAUCUS_TESTBED_OWNER"), *suite = getenv("CAUCUS_TESTBED_SUITE");
    *ret = (struct wish){.suite = suite != NULL && *suite != '\0' ? suite : TB_SUITE,
                         .setup.first_id = 1};
    if (owner != NULL && *owner != '\0' && (ret->owner = (pid_t)number(owner, INT_MAX)) == 0) {
        cau_say("testbed up", "CAUCUS_TESTBED_OWNER: must be the id of a process, is %s", owner);
        return CAU_EXIT_USAGE;
    }
    int code = cau_flags_read(&flags, ret, words);
    const bool counted = ret->nodes > 0;
    ret->sites = counted && ret->sites == 0 ? 1 : ret->sites;
    if (code == 0 &&
        (ret->scenario != NULL ? counted || ret->sites > 0 : !counted || ret->sites > ret->nodes)) {
        cau_say("testbed up", "either a SCENARIO or --nodes N must be given, with --sites K at "
                              "most as many; `caucus testbed up --help` says more");
        code = CAU_EXIT_USAGE;
    }
    return code;
}

static int read_scenario(const struct wish *wish, struct scenario **ret, char **reterr_why)
{
    if (wish->scenario != NULL) {
        *ret = scenario_read_file(wish->scenario, NULL, reterr_why);
    } else {
        CAU_OWNED char *text = tb_quick_scenario(wish->nodes, wish->sites);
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
            *reterr_why = xasprintf("CAUCUS_TESTBED: a path without quotation marks and line "
                                    "ends was expected");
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

static int bring_up(const struct wish *wish, char **ret_state, char **reterr_why)
{
    char program[PATH_MAX] = "";
    CAU_OWNED char *base = NULL;
    struct scenario *scenario = NULL;
    const struct tb_suite *suite = tb_suite_find(wish->suite, reterr_why);
    int code = suite == NULL ? CAU_EXIT_USAGE : read_scenario(wish, &scenario, reterr_why);
    if (code == 0 && readlink("/proc/self/exe", program, sizeof program - 1) < 0) {
        *reterr_why = xasprintf("/proc/self/exe: %s", strerror(errno));
        code = CAU_EXIT_FAILED;
    }
    if (code == 0 && wish->owner > 0 && kill(wish->owner, 0) < 0 && errno == ESRCH) {
        *reterr_why = xasprintf("--owner: there is no process %d", wish->owner);
        code = CAU_EXIT_USAGE;
    }
    code = code != 0 ? code : tb_need_programs(geteuid() != 0, reterr_why);
    code = code != 0 ? code : tb_base(suite, &base, say_step, reterr_why);
    if (code == 0 && (*ret_state = make_state(reterr_why)) == NULL) {
        code = CAU_EXIT_FAILED;
    }
    if (code == 0) {
        const struct tb_start start = {
            .scenario = scenario,
            .setup = {wish->setup.first_id, wish->setup.bare, suite->pacemaker_2_0},
            .state = *ret_state,
            .base = base,
            .program = program,
            .owner = wish->owner,
            .rootless = geteuid() != 0,
            .step = say_step};
        code = tb_start(&start, reterr_why);
    }
    if (code == 0 && !wish->hasty) {
        say_step("waiting until the cluster has formed");
        code = tb_settle(*ret_state, online_nodes(scenario), SETTLE_MS, reterr_why);
    }
    scenario_free(scenario);
    return code;
}

int tb_cmd_up(int argc, char **argv)
{
    struct wish wish;
    CAU_OWNED char *state = NULL;
    char *why = NULL;
    (void)argc;
    int code = read_wish(argv + 1, &wish);
    if (code != 0) {
        return code;
    }
    code = bring_up(&wish, &state, &why);
    if (code == 0) {
        puts(state);
    }
    return code == 0 ? 0 : cau_say_why("testbed up", why, code);
}

int tb_cmd_wait(int argc, char **argv)
{
    char *why = NULL;
    CAU_OWNED char *state = NULL;
    long seconds = argc == 2 ? number(argv[1], 3600) : SETTLE_MS / 1000;
    if (argc > 2 || seconds == 0) {
        fputs("usage: caucus testbed wait [SECONDS]\n", stderr);
        return CAU_EXIT_USAGE;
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
    (void)argv;
    if (argc != 1) {
        fputs("usage: caucus testbed down\n", stderr);
        return CAU_EXIT_USAGE;
    }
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
        cau_say("testbed down", "%s: it is still there", state);
        return CAU_EXIT_FAILED;
    }
    return 0;
}
