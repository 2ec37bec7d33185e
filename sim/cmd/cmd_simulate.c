/* caucus simulate: one scenario, one run, one run directory. */
#include "core/caucus.h"
#include "core/cli/flags.h"
#include "core/cli/help.h"
#include "core/cli/options_notes.h"
#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "core/driver/report/downtime.h"
#include "core/driver/report/summary.h"
#include "core/driver/rundir.h"
#include "core/util/file.h"
#include "core/util/owned.h"
#include "core/util/process.h"
#include "core/util/units.h"
#include "scenarios/format/write.h"
#include "sim/cmd/commands.h"
#include "sim/rivals/rivals.h"
#include "sim/run/checker.h"
#include "sim/run/expect.h"
#include "sim/run/progress.h"
#include "sim/run/room.h"
#include "sim/run/show.h"
#include "sim/study/over.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct request {
    struct sim_over over;
    const char *path, *out, *engine, *factory, *decider;
    uint64_t seed, run;
    struct rival_decider who;
    double speed; /* 0: not paced, not watched */
    bool seed_given, force, json, progress;
};

static int take_speed(void *into, const struct cau_flag *flag, const char *text)
{
    struct request *r = into;
    if (!cau_pace_read(text, &r->speed)) {
        cau_say("simulate", "%s: expected a number above 0, got %s", flag->name, text);
        return CAU_EXIT_USAGE;
    }
    return 0;
}

static int take_path(void *into, const char *word)
{
    struct request *r = into;
    if (r->path != NULL) {
        cau_say("simulate", "%s: unexpected argument; the scenario is %s", word, r->path);
        return CAU_EXIT_USAGE;
    }
    r->path = word;
    return 0;
}

#define AT(member) CAU_FLAG_AT(request, member)

static const struct cau_flag flag_list[] = {
    {"--seed", "N", "override the scenario's random seed",
     .given_offset = offsetof(struct request, seed_given),
     CAU_FLAG_NUMBER(request, seed, 0, UINT64_MAX)},
    {"--run", "N", "simulate the N-th run with that seed, counted as `caucus policy validate` does",
     CAU_FLAG_NUMBER(request, run, 0, UINT64_MAX)},
    SIM_OVER_FLAGS,
    {"--engine", "simgrid|heap",
     "simgrid models shared links, heap is faster [simgrid, if installed]", CAU_FLAG_WORD,
     AT(engine)},
    {"--decider", "NAME[:SETTING=VALUE,...]",
     "let another updating tool decide; see `caucus campaign deciders`. It ignores the scenario's "
     "policy",
     CAU_FLAG_TEXT, AT(decider)},
    {"--out", "DIR",
     "save the run directory there; with --speed, `caucus serve DIR` follows the run",
     CAU_FLAG_TEXT, AT(out)},
    {"--force", NULL, "replace DIR if it is a run directory", CAU_FLAG_TRUTH, AT(force)},
    {"--format", "text|json", "what to print on stdout: the summary, or the records as JSON lines",
     CAU_FLAG_SECOND, AT(json)},
    {"--speed", "FACTOR",
     "show the run live, FACTOR simulated seconds in one real second (60: a minute per second)",
     CAU_FLAG_CALL, .take = take_speed},
    {"--progress", NULL, "print the trace on stderr: each decision and its reason", CAU_FLAG_TRUTH,
     AT(progress)},
    {"--context-factory", "NAME", "SimGrid only: raw, boost, ucontext or thread", CAU_FLAG_TEXT,
     AT(factory)},
};

static const struct cau_flags flags = {.command = "simulate",
                                       .list = flag_list,
                                       .count = sizeof flag_list / sizeof flag_list[0],
                                       .word = take_path,
                                       .option = sim_over_option};

static void help(void)
{
    puts("usage: caucus simulate SCENARIO [OPTION]...\n\nSimulates a run on the cluster that the "
         "file SCENARIO describes; - is standard input.\n");
    cau_flags_help(stdout, &flags);
    puts("\nThe options below change the policy of the scenario.");
    cau_options_help(stdout, CAU_SET_RUN, cau_option_find("force"));
    cau_options_help_more(stdout, CAU_SET_RUN);
    putchar('\n');
    cau_help_exit_codes(stdout);
}

static int take_decider(struct request *r)
{
    char *why = NULL;
    if (rival_decider_read(&r->who, r->decider, &why) < 0) {
        cau_say("simulate", "--decider: %s", why == NULL ? "out of memory" : why);
        free(why);
        return CAU_EXIT_USAGE;
    }
    if (r->who.rival != NULL && r->speed > 0) {
        cau_say("simulate",
                "--speed: cannot be combined with --decider %s; only the core has a live view",
                r->who.rival->name);
        return CAU_EXIT_USAGE;
    }
    bool policy = r->over.profile != NULL || r->over.count > 0;
    if (r->who.rival != NULL && policy) {
        cau_say("simulate",
                "--decider: %s ignores profiles and options; its own settings are given as "
                "NAME:SETTING=VALUE",
                r->decider);
        return CAU_EXIT_USAGE;
    }
    return 0;
}

static int parse(struct request *r, char **words)
{
    int code = cau_flags_read(&flags, r, words);
    if (code != 0) {
        return code;
    }
    if (r->path == NULL) {
        cau_say("simulate", "SCENARIO is missing; see `caucus simulate --help`");
        return CAU_EXIT_USAGE;
    }
    if (r->factory != NULL && strcmp(r->engine, "simgrid") != 0) {
        cau_say("simulate", "--context-factory: works only with --engine simgrid, not %s",
                r->engine);
        return CAU_EXIT_USAGE;
    }
    return take_decider(r);
}

/* ---- the run directory ---- */

/* Fills a run directory. After the first error nothing more is written. */
struct writer {
    struct cau_rundir *dir;
    const struct sim_outcome *outcome;
    int error;
    char *why;
};

/* Frees `text`, which is NULL if it could not be made. */
static void put(struct writer *to, const char *prefix, const char *name, char *text)
{
    CAU_OWNED char *path = xasprintf("%s%s", prefix, name);
    if (to->error == 0) {
        to->error =
            text != NULL ? cau_rundir_put(to->dir, path, text, strlen(text), &to->why) : -ENOMEM;
    }
    free(text);
}

/* The names of coordinators need no escaping. */
static char *manifest_of(const struct request *r, const struct scenario *scenario,
                         uint32_t principal)
{
    struct cau_text text;
    cau_text_init(&text);
    cau_text_printf(&text,
                    "{\n  \"caucus\": \"%s\",\n  \"core\": %u,\n  \"progress\": %u,\n"
                    "  \"engine\": \"%s\",\n  \"seed\": %llu,\n  \"run\": %llu,\n"
                    "  \"simulated\": true,\n",
                    CAUCUS_VERSION, CAU_CORE_VERSION, CAU_PROGRESS_VERSION, r->engine,
                    (unsigned long long)r->seed, (unsigned long long)r->run);
    if (r->who.rival != NULL) {
        cau_text_printf(&text, "  \"decider\": \"%s\",\n", r->decider);
    }
    cau_text_say(&text, "  \"coordinators\": [");
    for (uint32_t i = 0; i < scenario->coordinator_count; i++) {
        cau_text_printf(&text, "%s\n    {\"name\": \"%s\", \"directory\": ", i > 0 ? "," : "",
                        scenario->coordinators[i].name);
        cau_text_printf(&text, i == principal ? "\".\"}" : "\"coordinators/%u\"}", i);
    }
    cau_text_say(&text, "\n  ]\n}\n");
    return cau_text_take(&text);
}

/* The command that makes this run again, from the scenario beside it. */
static char *command_of(const struct request *r)
{
    return xasprintf(
        "#!/bin/sh\n# Simulates this run again: sh cmd.sh --out DIR. Set CAUCUS to use another "
        "program.\nexec \"${CAUCUS:-caucus}\" simulate \"$(dirname \"$0\")/scenario.json\" "
        "--seed %llu --run %llu --engine %s%s%s \"$@\"\n",
        (unsigned long long)r->seed, (unsigned long long)r->run, r->engine,
        r->who.rival != NULL ? " --decider " : "", r->who.rival != NULL ? r->decider : "");
}

static void put_coordinator(struct writer *to, const char *prefix, uint32_t index)
{
    const struct sim_outcome *outcome = to->outcome;
    put(to, prefix, "journal.ndjson", sim_outcome_text(outcome, index, SIM_TEXT_JOURNAL, NULL));
    put(to, prefix, "trace.txt", sim_outcome_text(outcome, index, SIM_TEXT_TRACE, NULL));
    put(to, prefix, "records.ndjson", sim_outcome_text(outcome, index, SIM_TEXT_RECORDS, NULL));
    char *earlier = sim_earlier_records(outcome, index);
    if (*earlier != '\0') {
        put(to, prefix, "earlier.ndjson", earlier);
    } else {
        free(earlier);
    }
    if (to->error == 0) {
        put(to, prefix, "report.json", sim_report_of(outcome, index, &to->why));
    }
}

static void put_run(struct writer *to, const struct request *r, const struct scenario *scenario)
{
    const struct sim_outcome *outcome = to->outcome;
    uint32_t principal = sim_principal(outcome);
    put(to, "", "scenario.json", scenario_write_redacted(scenario));
    put(to, "", "manifest.json", manifest_of(r, scenario, principal));
    put(to, "", "cmd.sh", command_of(r));
    put(to, "", "world.ndjson", sim_outcome_text(outcome, 0, SIM_TEXT_WORLD, NULL));
    put(to, "", "votes.csv", sim_outcome_text(outcome, 0, SIM_TEXT_VOTES, NULL));
    put(to, "", CAU_SERVICES_FILE, sim_outcome_text(outcome, 0, SIM_TEXT_SERVICES, NULL));
    for (uint32_t i = 0; i < outcome->coordinator_count; i++) {
        CAU_OWNED char *prefix = xasprintf("coordinators/%u/", i);
        if (outcome->coordinators[i].started || i == principal) {
            put_coordinator(to, i == principal ? "" : prefix, i);
        }
    }
}

/* Commits the directory, or abandons it after an error. Returns 0 or -errno. */
static int finish(struct writer *to)
{
    if (to->error != 0) {
        cau_rundir_abandon(to->dir);
        return to->error;
    }
    return cau_rundir_commit(to->dir, &to->why);
}

/* Pictures and page are made by the analysis, which sees files only. */
static bool render(const char *stage)
{
    CAU_OWNED char *program = cau_beside("caucus-report");
    if (program == NULL || access(program, X_OK) != 0) {
        cau_say("simulate", "no charts: the program caucus-report is not installed");
        return false;
    }
    struct sim_progress progress;
    sim_progress_begin(&progress, STDERR_FILENO);
    sim_progress_say(&progress, "drawing the charts");
    int code = process_run(
        &(struct process){(const char *[]){program, stage, NULL}, .out = PROCESS_DEV_NULL});
    sim_progress_say(&progress, NULL);
    if (code != 0) {
        cau_say("simulate", "note: the run is saved without charts; `caucus report` draws them");
    }
    return code == 0;
}

static int write_rundir(struct cau_rundir *dir, const struct request *r,
                        const struct scenario *scenario, const struct sim_outcome *outcome)
{
    struct writer to = {.dir = dir, .outcome = outcome};
    put_run(&to, r, scenario);
    bool pictures = to.error == 0 && render(dir->stage);
    if (finish(&to) != 0) {
        return cau_say_why("simulate", to.why, CAU_EXIT_INTERNAL);
    }
    if (pictures && !r->json) {
        printf("\nReport    %s/report.html\nPictures  %s/timeline.svg, %s/quorum.svg\n", r->out,
               r->out, r->out);
    }
    return 0;
}

/* What `caucus serve` sees of a run with --speed and --out. */
struct snapshots {
    const struct request *request;
    const struct scenario *scenario;
    const struct cau_rundir *dir;
    struct sim_play *play;
    int64_t due; /* the next one, by the real clock */
};

/* Writes one each second, or less often where that would slow the run by more than 5 %. One that
 * fails is skipped. */
static void write_snapshot(void *ctx, sim_nsec at)
{
    struct snapshots *s = ctx;
    struct cau_rundir snapshot;
    struct writer to = {.dir = &snapshot};
    int64_t began = cau_clock_real.now(NULL);
    char now[32];
    if (began >= s->due && cau_rundir_open_snapshot(s->dir, &snapshot, &to.why) == 0) {
        struct sim_outcome so_far = sim_play_so_far(s->play);
        to.outcome = &so_far;
        put_run(&to, s->request, s->scenario);
        put(&to, "", CAU_RUNDIR_NOW,
            xstrdup(cau_word_time(s->scenario->start_ms + at / 1000000, now)));
        finish(&to);
        free(so_far.coordinators);
        s->due = began + cau_msec_max(1000000000, 20 * (cau_clock_real.now(NULL) - began));
    }
    free(to.why);
}

/* ---- the summary ---- */

static void print_coordinators(const struct scenario *scenario, const struct sim_outcome *outcome)
{
    for (uint32_t i = 0; outcome->coordinator_count > 1 && i < outcome->coordinator_count; i++) {
        const struct sim_outcome_coordinator *other = &outcome->coordinators[i];
        const char *because = other->ended && other->status.why != CAU_WHY_NONE
                                  ? cau_sentence_reason(other->status.why)
                                  : "";
        printf("Coordinator %s: %s%s%s\n", scenario->coordinators[i].name,
               !other->started ? "never started"
               : other->died   ? "died"
               : other->ended  ? cau_word_status(other->status.status)
                               : "did not end",
               *because != '\0' ? ", " : "", because);
    }
}

static void print_end(const struct sim_outcome *outcome, const char *records, const char *report)
{
    const struct sim_outcome_coordinator *o = &outcome->coordinators[sim_principal(outcome)];
    if (*records != '\0' && o->ended) {
        cau_summary_print(stdout, report);
        if (o->status.notes & CAU_NOTE_WHAT_IF) {
            cau_summary_what_if(stdout, records);
        }
        if (isatty(STDOUT_FILENO) == 1) {
            putchar('\n');
            cau_summary_short(stdout, report);
        }
    } else if (sim_paused(outcome)) {
        puts("The run is paused, and no request in the scenario continues or stops it.");
    } else if (!o->started) {
        puts("No coordinator ever started: its node is off, or what it waits for never happened.");
    } else {
        puts("No coordinator finished the run.");
    }
}

static int print_result(const struct request *r, const struct scenario *scenario,
                        const struct sim_outcome *outcome)
{
    char *why = NULL, *report = NULL;
    int result = 0;
    size_t size;
    char *records = sim_outcome_text(outcome, sim_principal(outcome), SIM_TEXT_RECORDS, &size);
    if (r->json) {
        fwrite(records, 1, size, stdout);
    } else if ((report = sim_report_of(outcome, sim_principal(outcome), &why)) != NULL) {
        print_coordinators(scenario, outcome);
        print_end(outcome, records, report);
        CAU_OWNED char *assumed = scenario_assumptions(scenario);
        if (assumed != NULL) {
            fputs("\nAssumed   ", stdout);
            cau_wrap(stdout, assumed, 10, 10);
        }
    } else {
        result = -EINVAL;
    }
    free(records);
    free(report);
    return result == 0 ? 0 : cau_say_why("simulate", why, CAU_EXIT_INTERNAL);
}

static void warn(const struct request *r, const struct scenario *scenario)
{
    char *room = r->who.rival == NULL ? sim_room_note(scenario) : NULL;
    if (room != NULL) {
        cau_say("simulate", "note: %s", room);
    }
    free(room);
    cau_options_note_warnings("simulate", &scenario->options, scenario->plugin_count);
}

/* Runs it, watched where that is wanted; ends the process when a signal gave it up. */
static int run(const struct request *r, struct sim_run_options *options, struct cau_rundir *dir,
               struct sim_outcome *ret, char **reterr_why)
{
    struct sim_show show;
    if (r->speed == 0) {
        struct sim_progress progress;
        sim_progress_begin(&progress, STDERR_FILENO);
        sim_progress_say(&progress, "simulating");
        options->onlooker = progress.fd >= 0 ? &progress.onlooker : NULL;
        int result = sim_run(options, ret, reterr_why);
        sim_progress_say(&progress, NULL);
        return result;
    }
    sim_show_init(&show, options->scenario, stderr, r->speed, &cau_clock_real);
    options->onlooker = &show.onlooker;
    struct snapshots snapshots = {r, options->scenario, dir, sim_play_begin(options, reterr_why),
                                  0};
    show.on_draw = r->out != NULL ? write_snapshot : NULL;
    show.on_draw_ctx = &snapshots;
    if (snapshots.play != NULL) {
        while (!sim_play_on(snapshots.play)) {
        }
        sim_play_end(snapshots.play, ret);
    }
    int signal = sim_show_stopped();
    sim_show_done(&show);
    if (signal != 0) { /* as without --speed, but for what would be left behind */
        cau_rundir_abandon(dir);
        cau_say("simulate", "interrupted; nothing was saved");
        raise(signal);
    }
    return snapshots.play != NULL ? 0 : -EINVAL;
}

static int simulate(const struct request *r, const struct scenario *scenario)
{
    struct sim_checker *checker = sim_checker_new(scenario);
    struct sim_run_options options = {.scenario = scenario,
                                      .seed = r->seed,
                                      .run = r->run,
                                      .engine = r->engine,
                                      .context_factory = r->factory,
                                      .decider = rival_decider_ops(&r->who),
                                      .watch = sim_checker_watch(checker)};
    struct sim_outcome outcome;
    struct cau_rundir dir = {0};
    char *why = NULL;
    if (r->who.rival != NULL) {
        sim_checker_of_another(checker);
    }
    if (r->out != NULL && cau_rundir_open(&dir, r->out, r->force, &why) != 0) {
        sim_checker_free(checker);
        return cau_say_why("simulate", why, CAU_EXIT_INPUT);
    }
    if (run(r, &options, &dir, &outcome, &why) != 0) {
        cau_rundir_abandon(&dir);
        sim_checker_free(checker);
        return cau_say_why("simulate", why, CAU_EXIT_INPUT);
    }
    sim_checker_end(checker, &outcome);
    const struct sim_outcome_coordinator *o = &outcome.coordinators[sim_principal(&outcome)];
    int code = sim_paused(&outcome) ? CAU_EXIT_FAILED : o->exit;
    if (r->out != NULL) {
        signal(SIGPIPE, SIG_IGN); /* a reader that goes away must not cost the run */
    }
    if (r->progress) {
        char *trace = sim_outcome_text(&outcome, sim_principal(&outcome), SIM_TEXT_TRACE, NULL);
        fputs(trace, stderr);
        free(trace);
    }
    if (o->error != NULL) {
        cau_say("simulate", "%s", o->error);
    }
    int result = print_result(r, scenario, &outcome);
    if (result == 0 && r->out != NULL) {
        result = write_rundir(&dir, r, scenario, &outcome);
    }
    if (sim_checker_violations(checker) > 0 && r->who.rival != NULL) {
        cau_say("simulate", "%s violated an invariant: %s", r->who.rival->name,
                sim_checker_first(checker));
    } else if (sim_checker_violations(checker) > 0) {
        cau_say("simulate",
                "an invariant was violated, which is a bug in Caucus; please report it: %s",
                sim_checker_first(checker));
        result = CAU_EXIT_INTERNAL;
    }
    sim_outcome_done(&outcome);
    sim_checker_free(checker);
    return result != 0 ? result : code;
}

static int read_and_simulate(struct request *r)
{
    char *why = NULL;
    const struct scenario_over over = sim_over_of(&r->over, "simulate");
    struct scenario *scenario = scenario_read_file(r->path, &over, &why);
    if (scenario == NULL) {
        return cau_say_why("simulate", why, CAU_EXIT_INPUT);
    }
    if (r->who.rival != NULL && (scenario->options.what_if || scenario->options.force_recovery)) {
        cau_say("simulate",
                "--decider: %s can only update; it supports neither what_if nor force_recovery",
                r->who.rival->name);
        scenario_free(scenario);
        return CAU_EXIT_USAGE;
    }
    r->seed = r->seed_given ? r->seed : scenario->seed;
    scenario->seed = r->seed;
    warn(r, scenario);
    int code = simulate(r, scenario);
    scenario_free(scenario);
    return code;
}

int sim_cmd_simulate(int argc, char **argv)
{
    struct request r = {.engine = sim_default_engine(), .decider = "core"};
    (void)argc;
    int code = parse(&r, argv + 1);
    if (code == CAU_FLAGS_HELP) {
        help();
        code = 0;
    } else if (code == 0) {
        code = read_and_simulate(&r);
    }
    sim_over_done(&r.over);
    return code;
}
