/* caucus tune: which policy ends soonest within given limits, and how sure that is. */
#include "core/cli/run_count.h"
#include "core/cli/talk.h"
#include "core/cli/units.h"
#include "core/shell/exit.h"
#include "core/shell/rundir.h"
#include "core/shell/text.h"
#include "scenarios/format/file.h"
#include "sim/cmd/commands.h"
#include "sim/study/over.h"
#include "sim/study/tune/verdict.h"

#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static volatile sig_atomic_t stopped;

static void on_signal(int number)
{
    stopped = number;
}

static int wrong(const char *word, const char *what)
{
    cau_say("tune", "%s: %s", word, what);
    return CAU_EXIT_USAGE;
}

static int wrong_why(const char *word, char *why)
{
    char *sentence = why == NULL ? NULL : cau_sentence("%s: %s", word, why);
    free(why);
    return cau_say_why("tune", sentence, CAU_EXIT_USAGE);
}

/* ---- the command line ---- */

struct words {
    struct sim_over over;
    const char *scenario, *out, *engine;
    const char *varied[2 * TUNE_KNOBS_MAX]; /* --vary and --hold, in order */
    bool holds[2 * TUNE_KNOBS_MAX];
    uint32_t varied_count, jobs, held_out;
    uint64_t seed;
    bool seed_given;
    struct tune_goal goal;
};

static int take_limit(void *into, const struct cau_flag *flag, const char *text)
{
    struct tune_goal *goal = &((struct words *)into)->goal;
    if (goal->limit_count + TUNE_USUAL == TUNE_REQUIRES_MAX) {
        return wrong(flag->name, "at most 16 times");
    }
    struct sim_requirement *limit = &goal->limits[goal->limit_count++];
    limit->text = text;
    char *why = strstr(text, "down") != NULL ? cau_sentence("tune does not count downtime")
                                             : sim_requirement_parse(limit, NULL, true);
    return why == NULL ? 0 : wrong_why(flag->name, why);
}

/* What nobody wants more of is limited, unless somebody has said how much of it there may be. */
static void add_usual(struct tune_goal *goal)
{
    static const char *const usual[TUNE_USUAL] = {
        "P(failed)<=own",         "P(partially_failed)<=own", "P(canceled)<=own",
        "P(refused)<=own",        "P(node_failed)<=own",      "P(quorum_lost)<=own",
        "P(left_suspended)<=own", "P(not_ended)<=own"};
    const uint32_t given = goal->limit_count;
    for (size_t i = 0; i < TUNE_USUAL; i++) {
        struct sim_requirement *limit = &goal->limits[goal->limit_count];
        *limit = (struct sim_requirement){.text = usual[i]};
        char *why = sim_requirement_parse(limit, NULL, true);
        bool is_new = why == NULL;
        for (uint32_t k = 0; k < given; k++) {
            is_new = is_new && goal->limits[k].event != limit->event;
        }
        goal->limit_count += is_new;
        free(why);
    }
}

static int take_objective(void *into, const struct cau_flag *flag, const char *value)
{
    struct tune_goal *goal = &((struct words *)into)->goal;
    static const struct {
        const char *word;
        double quantile;
    } all[] = {{"p50", 0.5}, {"p90", 0.9}, {"p99", 0.99}, {"mean", 0}};
    for (size_t i = 0; i < sizeof all / sizeof all[0]; i++) {
        if (strcmp(all[i].word, value) == 0) {
            goal->quantile = all[i].quantile;
            return 0;
        }
    }
    return wrong(flag->name, "must be p50, p90, p99 or mean");
}

static int take_vary(void *into, const struct cau_flag *flag, const char *value)
{
    struct words *words = into;
    if (words->varied_count == 2 * TUNE_KNOBS_MAX) {
        return wrong(flag->name, "at most 32 times");
    }
    for (size_t i = 0; i < words->varied_count && strchr(value, '=') != NULL; i++) {
        if (strncmp(words->varied[i], value, strcspn(value, "=") + 1) == 0) {
            cau_say("tune", CAU_FLAG_REPEATED, flag->name, value, words->varied[i]);
        }
    }
    words->holds[words->varied_count] = strcmp(flag->name, "--hold") == 0;
    words->varied[words->varied_count++] = value;
    return 0;
}

static int refuse_decider(void *into, const struct cau_flag *flag, const char *value)
{
    (void)into;
    (void)value;
    return wrong(flag->name, "the core's options are what is tuned; `caucus campaign` varies a "
                             "rival's settings");
}

static int take_scenario(void *into, const char *word)
{
    struct words *words = into;
    if (words->scenario != NULL) {
        return wrong(word, "one scenario is enough");
    }
    words->scenario = word;
    return 0;
}

#define AT(member) CAU_FLAG_AT(words, member)

static const struct cau_flag flag_list[] = {
    {"--out", "DIR", "where the results go: a new or empty directory", CAU_FLAG_TEXT, AT(out)},
    {"--objective", "p90|p50|p99|mean",
     "which duration to shorten: the one that nine in ten runs do not exceed (p90, the default), "
     "half of them, 99 in 100, or the mean",
     CAU_FLAG_CALL, .take = take_objective},
    {"--subject-to", "'P(EVENT)<X'...",
     "a limit, as --require of `caucus policy validate` has it. 'P(EVENT)<=own' means: no more "
     "probable than with the present policy, give or take one run in 100. This holds for each "
     "event without a limit",
     CAU_FLAG_CALL, .take = take_limit},
    SIM_OVER_FLAGS,
    {"--vary", "NAME=FROM..TO...",
     "also vary this option, or within these bounds: reboot_timeout_minutes=5m..40m", CAU_FLAG_CALL,
     .take = take_vary},
    {"--hold", "NAME...", "leave this option as it is", CAU_FLAG_CALL, .take = take_vary},
    {"--candidates", "N", "how many policies the search starts with [48]",
     CAU_FLAG_NUMBER(words, goal.candidates, 1, 10000)},
    {"--runs", "N", "runs of each policy in the last round, at least 64 [1024]",
     CAU_FLAG_NUMBER(words, goal.runs, 64, 1000000)},
    {"--held-out", "N",
     "runs that the search does not see, kept for the final test, at least 100 [4000]. Up to as "
     "many more show that the limits are kept",
     CAU_FLAG_NUMBER(words, held_out, 100, 10000000)},
    {"--seed", "N", "without it the scenario's", .given_offset = offsetof(struct words, seed_given),
     CAU_FLAG_NUMBER(words, seed, 0, UINT64_MAX)},
    {"--engine", "heap|simgrid", "heap is the default", CAU_FLAG_WORD, AT(engine)},
    {"--jobs", "N", "processes; without it one for each processor",
     CAU_FLAG_NUMBER(words, jobs, 1, 1024)},
    {"--decider", "NAME", "only the core's policy can be tuned", CAU_FLAG_CALL,
     .take = refuse_decider},
};

static const struct cau_flags flags = {.command = "tune",
                                       .list = flag_list,
                                       .count = sizeof flag_list / sizeof flag_list[0],
                                       .word = take_scenario,
                                       .option = sim_over_option};

static void help(void)
{
    puts(
        "usage: caucus tune SCENARIO --out DIR [OPTION]...\n\n"
        "Looks for the options with which runs of SCENARIO end soonest within the limits. Those\n"
        "that lead the search have to show that they are faster and keep every limit, on runs\n"
        "that the search has not seen; the first one that does is recommended, else the policy\n"
        "as it is. DIR gets profile.json, for `caucus run --profile`, candidates.csv (everything\n"
        "that was tried) and report.txt, which is printed. `caucus tune report DIR` draws them.\n");
    cau_flags_help(stdout, &flags);
    puts("\nOptions of a run (`caucus policy explain`) work here, too: --max-failed-nodes 1. They\n"
         "override the profile and are not varied.\n\n"
         "Exit code: 0 the profile is shown to be faster and to keep the limits; 1 nothing better\n"
         "was found, and it holds the present policy; 64 wrong use; 65 bad scenario or\n"
         "profile; 70 a defect of Caucus.");
}

static int read_words(struct words *ret, char **words)
{
    long processors = sysconf(_SC_NPROCESSORS_ONLN);
    *ret = (struct words){.engine = "heap",
                          .jobs = processors > 0 ? (uint32_t)processors : 1,
                          .held_out = 4000,
                          .goal = {.quantile = 0.9, .candidates = 48, .runs = 1024}};
    int code = cau_flags_read(&flags, ret, words);
    if (code != 0) {
        return code;
    }
    add_usual(&ret->goal);
    if (ret->scenario == NULL) {
        return wrong("SCENARIO", "must be given");
    }
    return ret->out == NULL ? wrong("--out", "a directory must be given") : 0;
}

/* ---- the whole ---- */

/* What was said on the command line is meant. */
static int hold_given(const struct sim_over *over, struct tune_space *space, char **reterr_why)
{
    int rc = 0;
    for (size_t i = 0; i < over->count && rc == 0; i++) {
        const char *setting = over->settings[i];
        const char *name = strncmp(setting, "policy.", 7) == 0 ? setting + 7 : setting;
        char *alone = strndup(name, strcspn(name, "="));
        rc = alone == NULL ? -ENOMEM : tune_space_hold(space, alone, reterr_why);
        free(alone);
    }
    return rc;
}

static int prepare(const struct words *words, struct tune_space *space, uint64_t *ret_seed)
{
    const struct scenario_over over = sim_over_of(&words->over, "tune");
    char *why = NULL;
    size_t size = 0;
    struct scenario *scenario = scenario_read_file(words->scenario, &over, &why);
    char *text = scenario == NULL ? NULL : scn_read_text(words->scenario, &size, &why);
    if (text == NULL) {
        scenario_free(scenario);
        return cau_say_why("tune", why, CAU_EXIT_INPUT);
    }
    tune_space_init(space, text, scenario, &words->over);
    *ret_seed = words->seed_given ? words->seed : scenario->seed;
    const char *wrong_flag = hold_given(&words->over, space, &why) == 0 ? NULL : "--set";
    for (uint32_t i = 0; i < words->varied_count && wrong_flag == NULL; i++) {
        bool holds = words->holds[i];
        int rc = (holds ? tune_space_hold : tune_space_vary)(space, words->varied[i], &why);
        wrong_flag = rc == 0 ? NULL : holds ? "--hold" : "--vary";
    }
    tune_space_cover(space, scenario);
    scenario_free(scenario);
    if (wrong_flag != NULL) {
        return wrong_why(wrong_flag, why);
    }
    return tune_space_check(space, &why) == 0 ? 0 : wrong_why("--vary", why);
}

/* What the search costs is not lost at its end: the directory is made now, when it is not there,
 * and must be one that can be written. */
static int take_out(const char *out, bool *ret_made)
{
    int free = cau_rundir_is_free(out);
    *ret_made = free > 0 && mkdir(out, 0777) == 0;
    if (free > 0 && (*ret_made || errno == EEXIST) && access(out, W_OK | X_OK) == 0) {
        return 0;
    }
    cau_say("tune", "%s: %s", out,
            free == 0  ? "holds files; give an empty directory, or none"
            : free < 0 ? strerror(-free)
                       : strerror(errno));
    return CAU_EXIT_INPUT;
}

static int tune(const struct words *words)
{
    struct tune_space space = {0};
    struct tune_verdict verdict = {.goal = &words->goal, .held_out_runs = words->held_out};
    char *why = NULL;
    uint64_t seed = 0;
    bool made = false;
    int code = prepare(words, &space, &seed);
    code = code == 0 ? take_out(words->out, &made) : code;
    verdict.search = (struct tune_trials){.space = &space,
                                          .scenario = words->scenario,
                                          .engine = words->engine,
                                          .jobs = words->jobs,
                                          .seed = seed,
                                          .stop = &stopped};
    if (code == 0) {
        cau_run_count_begin();
        int rc = tune_verdict_find(&verdict, &why);
        cau_run_count_end();
        rc = rc == 0 ? tune_verdict_write(&verdict, words->scenario, words->out, &why) : rc;
        bool defect = verdict.search.defect || verdict.held_out.defect;
        code = rc < 0   ? cau_say_why("tune", why, defect ? CAU_EXIT_INTERNAL : CAU_EXIT_INPUT)
               : rc > 0 ? CAU_EXIT_INTERNAL
                        : (verdict.shown ? 0 : 1);
        if (rc != 0 && made) {
            rmdir(words->out); /* unless something is in it */
        }
    }
    tune_verdict_done(&verdict);
    tune_space_done(&space);
    return code;
}

static int tune_until_stopped(const struct words *words)
{
    struct sigaction action = {.sa_handler = on_signal};
    sigaction(SIGINT, &action, NULL);
    sigaction(SIGTERM, &action, NULL);
    int code = tune(words);
    if (stopped != 0) {
        cau_say("tune", "given up");
        signal(stopped, SIG_DFL);
        raise(stopped);
    }
    return code;
}

int sim_cmd_tune(int argc, char **argv)
{
    struct words words;
    (void)argc;
    int code = read_words(&words, argv + 1);
    if (code == CAU_FLAGS_HELP) {
        help();
        code = 0;
    } else if (code == 0) {
        code = tune_until_stopped(&words);
    }
    sim_over_done(&words.over);
    return code;
}
