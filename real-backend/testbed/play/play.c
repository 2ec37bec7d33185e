/* caucus testbed run SCENARIO: brings a testbed up, plays the scenario on it, takes it down, and
 * says whether what came of it is what the scenario expects. */
#include "real-backend/testbed/play/play.h"

#include "core/cli/command.h"
#include "core/cli/last_screen.h"
#include "core/cli/wrap.h"
#include "core/util/alloc.h"
#include "core/util/file.h"
#include "core/util/strv.h"
#include "real-backend/testbed/base/spawn.h"
#include "real-backend/testbed/base/tree.h"
#include "real-backend/testbed/testbed.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define NAME "testbed run"

struct request {
    const char *scenario, *out, *packages;
    cau_msec limit_ms;
    bool keep;
};

/* ---- the testbed -------------------------------------------------------------------------- */

/* One of this program's own commands; its exit code. */
static int self(const struct play *play, const char *const *words)
{
    char *why = NULL;
    CAU_OWNED char *program = xasprintf("%s/caucus-testbed", play->programs);
    const char *argv[12] = {program};
    for (size_t i = 0; words[i] != NULL && i < 10; i++) {
        argv[i + 1] = words[i];
    }
    int code = tb_spawn(argv, STDERR_FILENO, &why);
    return code < 0 ? cau_say_why(NAME, why, CAU_EXIT_INTERNAL) : code;
}

/* What is worth keeping of the state directory. */
static void keep_state(const struct play *play)
{
    static const char *const files[] = {"facts.ndjson", "log", "scenario.json", "profile.json"};
    for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
        CAU_OWNED char *path = xasprintf("%s/%s", play->state, files[i]), *why = NULL;
        size_t size = 0;
        struct tb_tree out = {play->out, NULL};
        CAU_OWNED char *data = cau_read_file(path, &size, &why);
        if (data == NULL || tb_tree_put(&out, files[i], 0644, data, size, &why) < 0) {
            cau_say(NAME, "%s", why);
        }
    }
}

/* ---- playing ------------------------------------------------------------------------------ */

static void make_coordinators(struct play *play)
{
    const struct scenario *s = play->scenario;
    play->coordinators = xcalloc(s->coordinator_count, sizeof *play->coordinators);
    play->fault_counts = xcalloc(s->fault_count + 1, sizeof *play->fault_counts);
    play->homes = xcalloc(s->role_count + 1, sizeof *play->homes);
    play->suspended = xcalloc(s->node_count, sizeof *play->suspended);
    for (uint32_t i = 0; i < s->coordinator_count; i++) {
        const struct scenario_coordinator *c = &s->coordinators[i];
        struct play_coordinator *to = &play->coordinators[i];
        cau_text_init(&to->records);
        to->dir = c->resumes
                      ? xstrdup(play->coordinators[c->predecessor].dir)
                      : xasprintf("%s/%s", c->node == CAU_NO_NODE ? play->out : "/root", c->name);
    }
}

static void free_coordinators(struct play *play)
{
    for (uint32_t i = 0; i < play->scenario->coordinator_count; i++) {
        cau_text_done(&play->coordinators[i].records);
        free(play->coordinators[i].dir);
    }
    free(play->coordinators);
    free(play->fault_counts);
    for (uint32_t i = 0; i < play->scenario->role_count; i++) {
        free(play->homes[i]);
    }
    free(play->homes);
    free(play->suspended);
}

/* The principal coordinator's exit code, for scripts. */
static void keep_exit(struct play *play)
{
    struct tb_tree out = {play->out, NULL};
    CAU_OWNED char *why = NULL;
    CAU_TEXT(text);
    cau_text_printf(&text, "%d\n", play->coordinators[play_principal(play)].exit);
    if (tb_tree_put_text(&out, "exit", 0644, &text, &why) < 0) {
        play_complain(play, "%s", why);
    }
}

/* Everything between up and down. */
static int play_through(struct play *play)
{
    char *why = NULL;
    if (play_run(play, &why) < 0) {
        return cau_say_why(NAME, why, CAU_EXIT_INTERNAL);
    }
    play_expect(play);
    keep_exit(play);
    CAU_OWNED char *report = play_report(play, play_principal(play));
    if (report != NULL) {
        struct tb_tree out = {play->out, NULL};
        if (tb_tree_put(&out, "report.json", 0644, report, strlen(report), &why) < 0) {
            play_complain(play, "%s", why);
            free(why);
        }
        cau_print_run_summary(report, NULL, NULL);
    }
    return play->complaints > 0 ? CAU_EXIT_FAILED : 0;
}

/* `up` with this process as its owner: when it is killed, nothing is left. */
static int with_testbed(struct play *play, const struct request *request)
{
    STRV up = {0};
    const char *const down[] = {"down", NULL};
    strv_add(&up, "up");
    strv_add(&up, request->scenario);
    if (request->packages != NULL) {
        strv_addf(&up, "--packages=%s", request->packages);
    }
    if (!request->keep) {
        strv_addf(&up, "--owner=%ld", (long)getpid());
    }
    int code = self(play, (const char *const *)up.list);
    if (code != 0) {
        return code;
    }
    code = play_through(play);
    keep_state(play);
    if (!request->keep && self(play, down) != 0) {
        play_complain(play, "the testbed cannot be taken down");
        code = CAU_EXIT_FAILED;
    }
    return code;
}

/* ---- the command -------------------------------------------------------------------------- */

/* The directory of this program, malloc'd. */
static char *own_directory(void)
{
    char *path = cau_beside("");
    if (path != NULL) {
        *strrchr(path, '/') = '\0';
    }
    return path;
}

/* An empty place for the results, as an absolute name: the one asked for, or a fresh one. */
static char *make_out(const char *asked)
{
    char fresh[] = "/tmp/caucus-play.XXXXXX";
    if (asked == NULL) {
        return mkdtemp(fresh) != NULL ? xstrdup(fresh) : NULL;
    }
    if (mkdir(asked, 0755) != 0) {
        cau_say(NAME, "%s: %s", asked, strerror(errno));
        return NULL;
    }
    return realpath(asked, NULL);
}

/* Where the testbed's state lies: beside nobody else's. */
static int make_state(struct play *play, char ret[PATH_MAX])
{
    snprintf(ret, PATH_MAX, "/tmp/caucus-testbed.XXXXXX");
    if (mkdtemp(ret) == NULL || setenv("CAUCUS_TESTBED", ret, 1) != 0) {
        cau_say(NAME, "%s: %s", ret, strerror(errno));
        return CAU_EXIT_INTERNAL;
    }
    play->state = ret;
    return 0;
}

static int play_scenario(const struct request *request, const struct scenario *scenario)
{
    char state[PATH_MAX], *why = NULL;
    CAU_OWNED char *programs = own_directory();
    CAU_OWNED char *out = make_out(request->out);
    struct play play = {
        .scenario = scenario, .programs = programs, .out = out, .limit_ms = request->limit_ms};
    int code = programs == NULL || out == NULL ? CAU_EXIT_INTERNAL : make_state(&play, state);
    if (code == 0) {
        make_coordinators(&play);
        code = with_testbed(&play, request);
        free_coordinators(&play);
    }
    if (out != NULL && request->out == NULL && code == 0 && tb_tree_remove(out, &why) < 0) {
        cau_say(NAME, "%s", why);
        free(why);
    } else if (out != NULL && code != 0) {
        cau_say(NAME, "the logs and run directories are in %s", out);
    }
    if (code == 0) {
        printf("%s: as expected\n", request->scenario);
    }
    return code;
}

static int run(void *context)
{
    const struct request *request = context;
    if (request->limit_ms == 0) {
        return cau_usage_error(NAME, "--limit: must be greater than zero");
    }
    char *why = NULL;
    struct scenario *scenario = scenario_read_file(request->scenario, NULL, &why);
    if (scenario == NULL) {
        return cau_say_why(NAME, why, CAU_EXIT_INPUT);
    }
    cau_wrap_stream(&stdout);
    why = tb_check(scenario);
    int code =
        why != NULL ? cau_say_why(NAME, why, CAU_EXIT_INPUT) : play_scenario(request, scenario);
    scenario_free(scenario);
    return code;
}

int tb_cmd_run(int argc, char **argv)
{
    static const struct cau_flag flags[] = {
        CAU_OPERAND("SCENARIO", "scenario", request, scenario),
        {"--out", "DIR",
         "save the run directories, events and logs in DIR [kept only if the result is unexpected]",
         CAU_FLAG_TEXT, CAU_FLAG_AT(request, out)},
        {"--packages", "NAME", TB_PACKAGES_HELP, CAU_FLAG_TEXT, CAU_FLAG_AT(request, packages)},
        {"--keep", NULL, "leave the testbed running", CAU_FLAG_TRUTH, CAU_FLAG_AT(request, keep)},
        {"--limit", "TIME", "give up after this time [15m]", CAU_FLAG_TIME,
         CAU_FLAG_AT(request, limit_ms)},
    };
    static const struct cau_command command = {
        .name = NAME,
        .usage = "testbed run SCENARIO [OPTION]...",
        .about =
            "Starts a testbed with the nodes of SCENARIO, runs its coordinators as real processes, "
            "injects its faults and requests, and removes the testbed. The result is compared with "
            "the scenario's `expect`, as `caucus scenario test` does in a simulation.",
        CAU_FLAGS(flags),
        .exit_codes = "0 the result is as expected; 1 it is not.",
        .run = run,
    };
    (void)argc;
    return cau_command_run(&command, &(struct request){.limit_ms = 900000}, argv + 1);
}
