/* caucus simulate: one scenario, one run, one run directory. */
#include "core/caucus.h"
#include "core/cli/last_screen.h"
#include "core/cli/options_notes.h"
#include "core/cli/wrap.h"
#include "core/driver/report/downtime.h"
#include "core/driver/report/json_tree.h"
#include "core/driver/report/model.h"
#include "core/driver/report/summary.h"
#include "core/driver/rundir.h"
#include "core/util/file.h"
#include "core/util/json_write.h"
#include "core/util/owned.h"
#include "core/util/process.h"
#include "scenarios/format/write.h"
#include "sim/cmd/commands.h"
#include "sim/cmd/question.h"
#include "sim/cmd/scenario/scenario.h"
#include "sim/cmd/simulate/aftermath.h"
#include "sim/cmd/simulate/experiments.h"
#include "sim/program/program.h"
#include "sim/run/expect.h"
#include "sim/run/inputs.h"
#include "sim/run/paje.h"
#include "sim/run/progress.h"
#include "sim/run/room.h"
#include "sim/run/show.h"

#include <errno.h>
#include <signal.h>
#include <unistd.h>

struct request {
    struct question question; /* must be first */
    const char *factory;
    uint64_t run;
    double speed; /* 0: not paced, not watched */
    bool run_given, force, progress, no_charts, details;
};

static int take_speed(void *into, const struct cau_flag *flag, const char *text)
{
    struct request *r = into;
    if (!cau_pace_read(text, &r->speed)) {
        return cau_usage_error("simulate", "%s: expected a number above 0, got %s", flag->name,
                               text);
    }
    return 0;
}

#define AT(member) CAU_FLAG_AT(request, member)

static const struct cau_flag flag_list[] = {
    CAU_OPERAND("SCENARIO", "scenario", question, subject),
    QUESTION_FAULT_FLAG,
    {"--out", "DIR",
     "save the report, charts and journal in DIR; with --speed, `caucus serve DIR` can follow the "
     "run",
     CAU_FLAG_TEXT, AT(question.out)},
    {"--force", NULL, "replace a simulated run in DIR; other files stay", CAU_FLAG_TRUTH,
     AT(force)},
    {"--format", "text|json",
     "print the summary as text, or the run's records as JSON lines [text]", CAU_FLAG_SECOND,
     AT(question.json)},
    {"--details", NULL, CAU_DETAILS_HELP, CAU_FLAG_TRUTH, AT(details)},
    {"--speed", "FACTOR",
     "show the run live, at FACTOR simulated seconds per real second (60: a minute per second)",
     CAU_FLAG_CALL, .take = take_speed},
    {.what = "Further options"},
    {"--seed", "N", "override the scenario's random seed",
     .given_offset = offsetof(struct question, seed_given),
     CAU_FLAG_NUMBER(question, seed, 0, UINT64_MAX)},
    {"--run", "N", "simulate run number N of that seed, as numbered by `caucus forecast` [0]",
     .given_offset = offsetof(struct request, run_given),
     CAU_FLAG_NUMBER(request, run, 0, UINT64_MAX)},
    SIM_OVER_FLAGS,
    {"--engine", "simgrid|heap",
     "simgrid models transfers that share a network link; heap does not, but is faster [simgrid, "
     "if installed]",
     CAU_FLAG_WORD, AT(question.engine_flag)},
    {"--decider", "NAME[:SETTING=VALUE,...]",
     "simulate another update tool instead of Caucus; `caucus campaign deciders` lists them. That "
     "tool ignores the scenario's policy. program:command=FILE runs your own policy; see "
     "core/manual/OWN-POLICY.md",
     CAU_FLAG_TEXT, AT(question.decider)},
    {"--no-charts", NULL, "save DIR without the page and charts; `caucus report DIR` adds them",
     CAU_FLAG_TRUTH, AT(no_charts)},
    {"--progress", NULL, "print the trace on stderr: each decision and its reason", CAU_FLAG_TRUTH,
     AT(progress)},
    {"--context-factory", "NAME",
     "how SimGrid switches between its processes: raw, boost, ucontext or thread", CAU_FLAG_TEXT,
     AT(factory)},
};

static void print_more(void)
{
    print_fault_help();
    puts("\nThe options below change the policy of the scenario.");
    cau_options_help(stdout, CAU_SET_RUN, cau_option_find("force"));
    cau_options_help_more(stdout, CAU_SET_RUN);
}

/* ---- the run directory ---- */

/* Fills a run directory. After the first error nothing more is written. */
struct writer {
    struct cau_last_screen summary; /* all NULL while the run goes on */
    struct cau_rundir *dir;
    const struct sim_outcome *outcome;
    const struct result *result; /* NULL: the run is still under way */
    int error;
    char *why;
};

/* Frees `text`. */
static void put(struct writer *to, const char *prefix, const char *name, char *text)
{
    CAU_OWNED char *path = xasprintf("%s%s", prefix, name);
    if (to->error == 0) {
        to->error = cau_rundir_put(to->dir, path, text, strlen(text), &to->why);
    }
    free(text);
}

/* malloc'd */
static char *manifest_of(const struct request *r, const struct scenario *scenario,
                         uint32_t principal, const struct result *result)
{
    CAU_TEXT(text);
    struct json_writer json = {.out = &text, .layout = JSON_INDENTED};
    json_begin_object(&json, NULL);
    json_put_string(&json, "caucus", CAUCUS_VERSION);
    json_put_uint(&json, "core", CAU_CORE_VERSION);
    json_put_uint(&json, "progress", CAU_PROGRESS_VERSION);
    json_put_string(&json, "engine", r->question.engine_flag);
    json_put_uint(&json, "seed", r->question.seed);
    json_put_uint(&json, "run", r->run);
    json_put_bool(&json, "simulated", true);
    if (r->question.who.rival != NULL) {
        json_put_string(&json, "decider", r->question.decider);
    }
    json_begin_array(&json, "coordinators");
    for (uint32_t i = 0; i < scenario->coordinator_count; i++) {
        json_begin_object(&json, NULL);
        json_one_line(&json);
        json_put_string(&json, "name", scenario->coordinators[i].name);
        json_put_raw(&json, "directory", i == principal ? "\".\"" : "\"coordinators/%u\"", i);
        json_end(&json);
    }
    json_end(&json);
    if (result != NULL) {
        result_put_json(&json, "result", result);
    }
    json_end(&json);
    return xasprintf("%s\n", text.data);
}

/* Appends --decider, with the path of a program made absolute. */
static void append_decider(struct cau_text *text, const struct question *question)
{
    const char *word = question->decider, *setting = strstr(word, ":command=");
    setting = setting != NULL ? setting : strstr(word, ",command=");
    const char *path = setting != NULL ? strchr(setting, '=') + 1 : NULL;
    CAU_OWNED char *here = path != NULL && *path != '/' ? realpath(".", NULL) : NULL;
    CAU_OWNED char *absolute =
        here != NULL ? xasprintf("%.*s%s/%s", (int)(path - word), word, here, path) : NULL;
    cau_text_flag(text, "--decider", absolute != NULL ? absolute : word);
}

/* The command that makes this run again, from the scenario beside it. */
static char *command_of(const struct request *r)
{
    CAU_TEXT(decider);
    if (r->question.who.rival != NULL) {
        append_decider(&decider, &r->question);
    }
    return xasprintf(
        "#!/bin/sh\n# Simulates this run again: sh cmd.sh --out DIR. Set CAUCUS to use another "
        "program.\nexec \"${CAUCUS:-caucus}\" simulate \"$(dirname \"$0\")/scenario.json\" "
        "--seed %llu --run %llu --engine %s%s \"$@\"\n",
        (unsigned long long)r->question.seed, (unsigned long long)r->run, r->question.engine_flag,
        decider.data);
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
        CAU_OWNED char *report = sim_report_of(outcome, index, &to->why);
        const struct cau_last_screen *all =
            index == sim_principal(outcome) ? &to->summary : &(struct cau_last_screen){0};
        to->error = report != NULL ? 0 : -EINVAL;
        put(to, prefix, "report.json",
            report != NULL ? cau_report_with_items(report, all->rollback, all->context) : NULL);
    }
}

static void put_run(struct writer *to, const struct request *r, const struct scenario *scenario)
{
    const struct sim_outcome *outcome = to->outcome;
    uint32_t principal = sim_principal(outcome);
    put(to, "", "scenario.json", scenario_write_redacted(scenario));
    put(to, "", "manifest.json", manifest_of(r, scenario, principal, to->result));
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
    int code = process_run(&(struct process){(const char *[]){"caucus-report", stage, NULL},
                                             .sibling = true, .out = PROCESS_DEV_NULL});
    sim_progress_say(&progress, NULL);
    if (code != 0) {
        cau_say("simulate", "note: the run is saved without charts; `caucus report` draws them");
    }
    return code == 0;
}

static int write_rundir(struct cau_rundir *dir, const struct request *r,
                        const struct sim_measurement *run, struct cau_last_screen summary,
                        bool *ret_has_page)
{
    const struct scenario *scenario = run->scenario;
    const struct sim_outcome *outcome = &run->outcome;
    struct writer to = {.dir = dir, .outcome = outcome, .result = &run->result, .summary = summary};
    put_run(&to, r, scenario);
    put(&to, "", CAU_CONTEXT_FILE, json_print(summary.context));
    put(&to, "", "trace.paje", sim_paje_trace(outcome, sim_principal(outcome)));
    if (engine_from_name(r->question.engine_flag) == ENGINE_SIMGRID) {
        put(&to, "", "platform.xml", sim_platform_file(scenario));
    }
    bool pictures = to.error == 0 && !r->no_charts && render(dir->stage);
    int rc = finish(&to);
    if (rc != 0) {
        return cau_say_why("simulate", to.why, rc == -EEXIST ? CAU_EXIT_INPUT : CAU_EXIT_INTERNAL);
    }
    *ret_has_page = pictures;
    return 0;
}

/* What `caucus serve` sees of a run with --speed and --out. */
struct snapshots {
    const struct request *request;
    const struct cau_rundir *dir;
    const struct sim_measurement *run;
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
        struct sim_outcome so_far = sim_play_so_far(s->run->play);
        to.outcome = &so_far;
        put_run(&to, s->request, s->run->scenario);
        put(&to, "", CAU_RUNDIR_NOW,
            xstrdup(cau_word_time(s->run->scenario->start_ms + at / 1000000, now)));
        finish(&to);
        free(so_far.coordinators);
        s->due = began + cau_msec_max(1000000000, 20 * (cau_clock_real.now(NULL) - began));
    }
    free(to.why);
}

/* ---- the summary ---- */

/* An automatic rollback is listed only if it has started. */
static bool is_listed(const struct scenario *scenario, const struct sim_outcome *outcome,
                      uint32_t coordinator)
{
    return !scenario->coordinators[coordinator].automatic ||
           outcome->coordinators[coordinator].started;
}

static void print_coordinator(const struct scenario *scenario, const struct sim_outcome *outcome,
                              uint32_t index)
{
    if (is_listed(scenario, outcome, index)) {
        CAU_OWNED char *ending = sim_describe_ending(&outcome->coordinators[index]);
        printf("Coordinator %s: %s\n", scenario->coordinators[index].name, ending);
    }
}

/* An automatic rollback is printed after its update. */
static void print_coordinators(const struct scenario *scenario, const struct sim_outcome *outcome)
{
    uint32_t listed = 0;
    for (uint32_t i = 0; i < outcome->coordinator_count; i++) {
        listed += is_listed(scenario, outcome, i);
    }
    for (uint32_t i = 0; listed > 1 && i < outcome->coordinator_count; i++) {
        if (scenario->coordinators[i].undoes == CAU_NO_NODE) {
            print_coordinator(scenario, outcome, i);
        }
        for (uint32_t k = 0; k < outcome->coordinator_count; k++) {
            if (scenario->coordinators[k].undoes == i) {
                print_coordinator(scenario, outcome, k);
            }
        }
    }
}

static void print_end(const struct sim_outcome *outcome, const char *records,
                      const struct cau_last_screen *result)
{
    const struct sim_outcome_coordinator *o = &outcome->coordinators[sim_principal(outcome)];
    if (*records != '\0' && o->ended) {
        cau_print_run_summary(result->report, result->rollback, result->context);
        if (o->status.notes & CAU_NOTE_WHAT_IF) {
            cau_summary_what_if(stdout, records);
        }
        if (isatty(STDOUT_FILENO) == 1) {
            CAU_REPORT report;
            CAU_BRIEF brief;
            cau_report_parse(&report, result->report);
            cau_brief_of_report(&brief, &report, NULL, result->context);
            printf("\n%s\n", brief.verdict); /* the status has scrolled away */
        }
    } else if (sim_ending_of(o).died || sim_is_endless(outcome)) {
        cau_print_run_summary(result->report, result->rollback, result->context);
    } else if (sim_paused(outcome)) {
        puts("The run is paused, and no request in the scenario continues or stops it.");
    } else if (!o->started) {
        puts("No coordinator ever started: its node is off, or what it waits for never happened.");
    } else {
        puts("No coordinator finished the run.");
    }
}

static cJSON *make_context(const struct sim_measurement *run, const struct sim_history *history,
                           const char *report)
{
    cJSON *context = sim_context_of(history, &run->outcome);
    cJSON *simulation = cJSON_GetObjectItemCaseSensitive(context, "Simulation");
    CAU_OWNED char *later = aftermath_describe(run);
    CAU_OWNED char *assumed = scenario_assumptions(run->scenario);
    CAU_OWNED char *downtime = aftermath_total_downtime(run);
    if (downtime != NULL) {
        json_append(cJSON_GetObjectItemCaseSensitive(context, "Warnings"),
                    cJSON_CreateString(downtime));
    }
    json_set_string(simulation, "Later", later);
    json_set_string(simulation, "Assumed", assumed);
    json_set(simulation, "Experiments", experiments_suggest(&run->outcome, context, report));
    return context;
}

static void print_long_summary(const struct sim_measurement *run, const char *records,
                               const struct cau_last_screen *result)
{
    static const char *const labels[] = {"Later", "Assumed"};
    print_coordinators(run->scenario, &run->outcome);
    print_end(&run->outcome, records, result);
    STRV warnings = cau_context_lines(result->context, "Warnings");
    for (uint32_t i = 0; i < warnings.count; i++) {
        printf("\n%-10s", "Warning");
        cau_wrap(stdout, warnings.list[i], 10, 10);
    }
    for (size_t i = 0; i < ARRAY_SIZE(labels); i++) {
        const char *text =
            json_get_string(cau_context_simulation(result->context), labels[i], NULL);
        if (text != NULL) {
            printf("\n%-10s", labels[i]);
            cau_wrap(stdout, text, 10, 10);
        }
    }
}

/* A dry run is made for its details. */
static bool wants_last_screen(const struct request *r, const struct sim_outcome *outcome,
                              const char *records)
{
    const struct sim_outcome_coordinator *o = &outcome->coordinators[sim_principal(outcome)];
    return !r->details && cau_last_screen_is_available() && !(o->status.notes & CAU_NOTE_WHAT_IF) &&
           ((*records != '\0' && o->ended) || sim_ending_of(o).died || sim_is_endless(outcome));
}

static void print_result(const struct request *r, const struct sim_measurement *run,
                         struct cau_last_screen result, bool has_page)
{
    const char *out = r->question.out;
    CAU_OWNED char *records =
        sim_outcome_text(&run->outcome, sim_principal(&run->outcome), SIM_TEXT_RECORDS, NULL);
    if (r->question.json) {
        fputs(records, stdout);
        return;
    }
    cau_wrap_stream(&stdout);
    if (wants_last_screen(r, &run->outcome, records)) {
        CAU_OWNED char *page = has_page ? xasprintf("%s/report.html, or add --details", out) : NULL;
        result.more = has_page      ? page
                      : out != NULL ? "add --details"
                                    : "add --details, or --out DIR for a timeline";
        cau_last_screen_print(&result);
        return;
    }
    print_long_summary(run, records, &result);
    if (has_page) {
        printf("\nReport    %s/report.html\nPictures  %s/timeline.svg, %s/quorum.svg\n", out, out,
               out);
    }
}

static int save_and_print(const struct request *r, const struct sim_measurement *run,
                          const struct sim_history *history, struct cau_rundir *dir)
{
    if (r->question.json && r->question.out == NULL) { /* nobody reads the report */
        print_result(r, run, (struct cau_last_screen){0}, false);
        return 0;
    }
    const struct sim_outcome *outcome = &run->outcome;
    char *why = NULL;
    bool rolled_back = sim_closing(outcome) != sim_principal(outcome), has_page = false;
    CAU_OWNED char *report = sim_report_of(outcome, sim_principal(outcome), &why);
    CAU_OWNED char *rollback =
        rolled_back && report != NULL ? sim_report_of(outcome, sim_closing(outcome), &why) : NULL;
    if (why != NULL) {
        cau_rundir_abandon(dir);
        return cau_say_why("simulate", why, CAU_EXIT_INTERNAL);
    }
    JSON_OWNED *context = make_context(run, history, report);
    const struct cau_last_screen summary = {report, rollback, context, NULL};
    int code = r->question.out != NULL ? write_rundir(dir, r, run, summary, &has_page) : 0;
    print_result(r, run, summary, has_page);
    return code;
}

/* Plays a run that has begun at the pace of --speed. Ends the process if a signal gives it up. */
static void play_live(const struct request *r, struct sim_measurement *run, struct sim_show *show,
                      struct cau_rundir *dir)
{
    struct snapshots snapshots = {r, dir, run, 0};
    sim_show_init(show, run->scenario, stderr, r->speed, &cau_clock_real);
    show->on_draw = r->question.out != NULL ? write_snapshot : NULL;
    show->on_draw_ctx = &snapshots;
    sim_measure_finish(run, 0);
    int stopped_by = sim_show_stopped();
    sim_show_done(show);
    if (stopped_by != 0) { /* as without --speed, but for what would be left behind */
        cau_rundir_abandon(dir);
        cau_say("simulate", "interrupted; nothing was saved");
        signal(stopped_by, SIG_DFL); /* SimGrid has a handler for SIGINT, which exits with 1 */
        raise(stopped_by);
    }
}

static bool play(const struct request *r, struct sim_measurement *run, struct cau_rundir *dir,
                 const struct sim_watch *watch, char **reterr_why)
{
    struct sim_show show = {0};
    struct sim_progress progress;
    sim_progress_begin(&progress, STDERR_FILENO);
    struct sim_run_options options = {.scenario = r->question.scenario,
                                      .seed = r->question.seed,
                                      .run = r->run,
                                      .engine = engine_from_name(r->question.engine_flag),
                                      .context_factory = r->factory,
                                      .watch = watch,
                                      .decider = rival_decider_ops(&r->question.who),
                                      .onlooker = r->speed > 0       ? &show.onlooker
                                                  : progress.fd >= 0 ? &progress.onlooker
                                                                     : NULL};
    PROGRAM_RUN *program = program_attach(&options);
    if (!sim_measure_begin(run, options, SIM_MEASURE_ALL, reterr_why)) {
        program_stop_all();
        return false;
    }
    CAU_OWNED char *bad_update = sim_drawn_describe(&run->drawn);
    if (bad_update != NULL) {
        cau_say("simulate", "note: by the chance in bad_updates, %s in this run", bad_update);
    }
    if (r->speed > 0) {
        play_live(r, run, &show, dir);
    } else {
        sim_progress_say(&progress, "simulating");
        sim_measure_finish(run, 0);
        sim_progress_say(&progress, NULL);
    }
    program_stop_all();
    if (program_error(program) != NULL) {
        *reterr_why = xstrdup(program_error(program));
        return false;
    }
    return true;
}

static void note_guessed_downtime(const struct sim_measurement *run)
{
    for (uint32_t i = 0; i < run->scenario->role_count; i++) {
        const struct scenario_role *role = &run->scenario->roles[i];
        const struct scenario_unknown *timeouts = &role->unknown;
        bool is_guess = timeouts->stop > 0 || timeouts->start > 0 || timeouts->promote > 0 ||
                        timeouts->demote > 0 || (role->migrate > 0 && timeouts->migrate > 0);
        if (is_guess && run->meter.services[role->service].total > 0) {
            cau_say("simulate", "note: the downtime is a guess, because some operations were never "
                                "measured; `caucus forecast` gives an upper bound");
            return;
        }
    }
}

static int simulate(const struct request *r)
{
    SIM_HISTORY history = {0};
    const struct sim_watch watch = sim_history_watch(&history);
    SIM_MEASUREMENT run = {0};
    struct cau_rundir dir = {0};
    char *why = NULL;
    if (r->question.out != NULL && cau_rundir_open(&dir, r->question.out, r->force, &why) != 0) {
        return cau_say_why("simulate", why, CAU_EXIT_INPUT);
    }
    if (!play(r, &run, &dir, &watch, &why)) {
        cau_rundir_abandon(&dir);
        return cau_say_why("simulate", why, CAU_EXIT_INPUT);
    }
    const struct sim_outcome *outcome = &run.outcome;
    const struct sim_outcome_coordinator *o = &outcome->coordinators[sim_principal(outcome)];
    int code = sim_paused(outcome) || sim_is_endless(outcome) ? CAU_EXIT_FAILED : o->exit;
    if (r->question.out != NULL) {
        signal(SIGPIPE, SIG_IGN); /* a reader that goes away must not cost the run */
    }
    if (r->progress) {
        CAU_OWNED char *trace =
            sim_outcome_text(outcome, sim_principal(outcome), SIM_TEXT_TRACE, NULL);
        fputs(trace, cau_unwrapped(stderr));
    }
    if (o->error != NULL) {
        cau_say("simulate", "%s", o->error);
    }
    int result = save_and_print(r, &run, &history, &dir);
    note_unused_faults(&r->question.faults, run.scenario, outcome);
    note_guessed_downtime(&run);
    if (sim_checker_violations(run.checker) > 0 && r->question.who.rival != NULL) {
        cau_say("simulate", "%s violated an invariant: %s", r->question.who.rival->name,
                sim_checker_first(run.checker));
    } else if (sim_checker_violations(run.checker) > 0) {
        cau_say("simulate",
                "an invariant was violated, which is a bug in Caucus; please report it: %s",
                sim_checker_first(run.checker));
        result = CAU_EXIT_INTERNAL;
    }
    return result != 0 ? result : code;
}

static int execute(void *request)
{
    struct request *r = request;
    if (r->factory != NULL && engine_from_name(r->question.engine_flag) != ENGINE_SIMGRID) {
        return cau_usage_error("simulate",
                               "--context-factory: works only with --engine simgrid, not %s",
                               r->question.engine_flag);
    }
    int code = question_load(&r->question);
    if (code != 0) {
        return code;
    }
    if (r->question.who.rival != NULL && r->speed > 0) {
        return cau_usage_error(
            "simulate",
            "--speed: cannot be combined with --decider %s; only Caucus itself has a live view",
            r->question.who.rival->name);
    }
    char *why = r->question.who.rival == &rival_program
                    ? program_check_file(rival_command(&r->question.who))
                    : NULL;
    if (why != NULL) {
        return cau_say_why("simulate", why, CAU_EXIT_INPUT);
    }
    struct scenario *scenario = r->question.scenario;
    scenario->seed = r->question.seed;
    CAU_OWNED char *room = r->question.who.rival == NULL ? sim_room_note(scenario) : NULL;
    if (room != NULL) {
        cau_say("simulate", "note: %s", room);
    }
    cau_options_note_warnings("simulate", &scenario->options, scenario->plugin_count);
    if (!r->run_given) {
        sim_trace_from_start(scenario);
    }
    STRV notes = {0};
    sim_note_engine(&notes, scenario, engine_from_name(r->question.engine_flag));
    sim_note_trace_offset(&notes, scenario, r->run);
    for (uint32_t i = 0; i < notes.count; i++) {
        cau_say("simulate", "note: %s", notes.list[i]);
    }
    return simulate(r);
}

static const struct cau_command command = {
    .name = "simulate",
    .usage = "simulate SCENARIO [OPTION]...",
    .about = "Simulates one run on the cluster that SCENARIO describes, and prints a summary. "
             "SCENARIO is a file, the name of an installed example, or - for standard input. No "
             "real cluster is contacted. If the last coordinator dies, the run is not over, and "
             "the exit code is 5. If the run would wait forever, it is 1.",
    CAU_FLAGS(flag_list),
    .common = "--fault --out --force --format --details --speed --seed --run --profile --assume",
    .notes = QUESTION_OPTIONS_HELP,
    .has_run_exit_codes = true,
    .print_more = print_more,
    .option = sim_over_option,
    .run = execute,
};

int sim_cmd_simulate(char **argv)
{
    struct request request = {
        .question = {.engine_flag = engine_name(sim_default_engine()), .file_only = true}};
    int code = question_run(&command, &request.question, argv + 1);
    return code;
}
