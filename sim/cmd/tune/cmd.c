/* caucus tune: the fastest policy that is no riskier than the present one. */
#include "analysis/tune/cmd.h"
#include "core/util/owned.h"
#include "sim/cmd/answer.h"
#include "sim/cmd/commands.h"
#include "sim/cmd/required.h"
#include "sim/cmd/tune/figures.h"
#include "sim/cmd/tune/report.h"
#include "sim/cmd/vary/vary.h"

#include <inttypes.h>
#include <unistd.h>

#define KNOB_FLAGS_MAX (2 * TUNE_KNOBS_MAX)
#define PILOT_RUNS     200u

struct arguments {
    struct question question; /* must be first */
    struct sim_requirements required;
    const char *knobs[KNOB_FLAGS_MAX]; /* of --vary and --hold, in order */
    bool holds[KNOB_FLAGS_MAX];
    uint32_t knob_count, candidates, runs, held_out, max_harmed;
    double quantile;
};

static volatile sig_atomic_t stopped;

static void on_signal(int number)
{
    stopped = number;
}

static int set_objective(void *into, const struct cau_flag *flag, const char *value)
{
    static const struct {
        const char *name;
        double quantile;
    } all[] = {{"p50", 0.5}, {"p90", 0.9}, {"p99", 0.99}, {"mean", 0}};
    for (size_t i = 0; i < ARRAY_SIZE(all); i++) {
        if (strcmp(all[i].name, value) == 0) {
            ((struct arguments *)into)->quantile = all[i].quantile;
            return 0;
        }
    }
    return cau_usage_error("tune", "%s: must be p50, p90, p99 or mean", flag->name);
}

static int add_knob_flag(void *into, const struct cau_flag *flag, const char *value)
{
    struct arguments *arguments = into;
    if (arguments->knob_count == KNOB_FLAGS_MAX) {
        return cau_usage_error(
            "tune", "%s: --vary and --hold can be given at most 40 times in total", flag->name);
    }
    for (size_t i = 0; i < arguments->knob_count && strchr(value, '=') != NULL; i++) {
        if (strncmp(arguments->knobs[i], value, strcspn(value, "=") + 1) == 0) {
            cau_say("tune", CAU_FLAG_REPEATED, flag->name, value, arguments->knobs[i]);
        }
    }
    arguments->holds[arguments->knob_count] = strcmp(flag->name, "--hold") == 0;
    arguments->knobs[arguments->knob_count++] = value;
    return 0;
}

static int refuse_decider(void *into, const struct cau_flag *flag, const char *value)
{
    (void)into;
    (void)value;
    return cau_usage_error("tune",
                           "%s: only the options of Caucus can be tuned; `caucus campaign` "
                           "varies the settings of other tools",
                           flag->name);
}

static const struct cau_flag flag_list[] = {
    QUESTION_SUBJECT,
    REQUIRED_FLAG(offsetof(struct arguments, required)),
    {"--out", "DIR",
     "write to DIR: profile.json for `caucus run --profile`, index.html, tune.json, report.txt, "
     "the charts tradeoff.png and front.png, and "
     "candidates.csv, which lists every policy that was tried",
     CAU_FLAG_TEXT, CAU_FLAG_AT(question, out)},
    QUESTION_DETAILS_FLAG("answer"),
    {"--objective", "p90|p50|p99|mean",
     "what to minimize: a percentile of the duration, or its mean [p90]", CAU_FLAG_CALL,
     .take = set_objective},
    {"--vary", "OPTION=VALUES...", "also vary this option, or change its values. " VARY_VALUES_HELP,
     CAU_FLAG_CALL, .take = add_knob_flag},
    {"--hold", "NAME...", "do not vary this option", CAU_FLAG_CALL, .take = add_knob_flag},
    {"--max-harmed-nodes", "N",
     "let a bad update harm up to N nodes, even if it harms fewer now; for one that crashes its "
     "node later, on average and with 99 % confidence [no more than now]",
     CAU_FLAG_NUMBER(arguments, max_harmed, 1, CAU_NODES_MAX)},
    {.what = "Further options"},
    {"--candidates", "N", "number of policies that the search starts with [48]",
     CAU_FLAG_NUMBER(arguments, candidates, 1, 10000)},
    {"--runs", "N",
     "number of runs for each policy in the last round of the search, at least 64 [1024]",
     CAU_FLAG_NUMBER(arguments, runs, 64, 1000000)},
    {"--held-out", "N",
     "number of runs for the final test, which the search does not use, at least 100 [4000]",
     CAU_FLAG_NUMBER(arguments, held_out, 100, 10000000)},
    QUESTION_FLAGS,
    QUESTION_ENGINE_FLAG,
    QUESTION_FORMAT_FLAG,
    CAU_PASSWORD_FLAG_ROW,
    {"--subject-to", "TEXT...", "the same as --require", CAU_FLAG_CALL, .take = required_add,
     .offset = offsetof(struct arguments, required)},
    {"--decider", "NAME", "not supported: only the options of Caucus can be tuned", CAU_FLAG_CALL,
     .take = refuse_decider},
};

/* If a requirement seems to fail, adds the options that abort the runs as knobs. */
static void loosen_causes(struct tune_space *space, const struct arguments *arguments)
{
    const struct question *question = &arguments->question;
    struct sim_estimate_options options = required_options(&arguments->required, question);
    CAU_AT_END(sim_estimate_done) struct sim_estimate estimate = {0};
    CAU_OWNED char *why = NULL;
    options.engine = ENGINE_HEAP;
    options.runs = PILOT_RUNS;
    if (options.requirement_count == 0 || sim_estimate_make(&estimate, &options, &why) != 0) {
        return; /* the search reports any defect */
    }
    bool fails = false;
    for (uint32_t i = 0; i < options.requirement_count; i++) {
        const struct sim_requirement *one = &options.requirements[i];
        fails |= !one->own && estimate.required[i].probability >= one->below;
    }
    for (size_t i = 0; fails && i < estimate.stops.count; i++) {
        const char *option = stop_option(estimate.stops.list[i].why);
        if (option != NULL && estimate.stops.list[i].share >= estimate.aborted.probability / 4) {
            tune_space_loosen(space, option);
        }
    }
}

static int set_knobs(struct tune_space *space, const struct arguments *arguments)
{
    const struct sim_over *over = &arguments->question.over;
    for (size_t i = 0; i < over->count; i++) { /* options on the command line are not varied */
        const struct cau_option *option = sim_over_option_of(over->settings[i]);
        free(option != NULL ? tune_space_hold(space, option->name) : NULL);
    }
    for (uint32_t i = 0; i < arguments->knob_count; i++) {
        bool holds = arguments->holds[i];
        CAU_OWNED char *why =
            (holds ? tune_space_hold : tune_space_vary)(space, arguments->knobs[i]);
        if (why != NULL) {
            return cau_usage_error("tune", "%s: %s", holds ? "--hold" : "--vary", why);
        }
    }
    loosen_causes(space, arguments);
    CAU_OWNED char *why = tune_space_finish(space);
    return why == NULL ? 0 : cau_usage_error("tune", "--vary: %s", why);
}

static int write_files(const struct tune *tune, const struct question *question, const char *report)
{
    CAU_OWNED char *profile = tune_profile(tune);
    CAU_TEXT(candidates);
    tune_append_candidates(&candidates, tune);
    cau_output_remove(question->out, CAU_OUTPUT_TUNE_CHART);
    /* This file comes first because it identifies the directory. */
    int code = question_write(question, "candidates.csv", candidates.data);
    code = code != 0 ? code : question_write(question, "profile.json", profile);
    code = code != 0 ? code : question_write(question, ".profile.json", profile);
    return code != 0 ? code : question_write(question, "report.txt", report);
}

/* Appends the flags that give a command the policy of a trial, those of the question included. */
static void append_flags(struct cau_text *text, const struct tune *tune, uint32_t index,
                         const struct question *question)
{
    struct question with_trial = *question;
    struct sim_over *over = &with_trial.over;
    for (size_t i = 0; i < over->count; i++) {
        over->settings[i] = xstrdup(over->settings[i]);
    }
    tune_candidate_settings(tune->space, &tune->trials[index].candidate, over);
    vary_append_flags(text, &(struct vary){0}, 0, &with_trial);
    sim_over_done(over);
}

/* The file is written in any case, because scripts pass it on to `caucus run --profile`. */
static const char *describe_profile(const struct tune *tune)
{
    if (tune->best != 0) {
        return "";
    }
    if (tune->safer != 0) {
        return " has the current policy, not the safer one";
    }
    return tune->trials[0].assessment.verdict == SIM_PASS
               ? " has the current policy, unchanged"
               : " has the current policy, unchanged; it is not a recommendation";
}

struct screen_parts {
    const struct tune *tune;
    const char *flags, *safer_flags;
    const struct strv *fields;
};

static void render_screen(struct output *out, const void *data, struct screen_limits limits,
                          struct strv *omitted)
{
    const struct screen_parts *parts = data;
    tune_output_lead(out, parts->tune, parts->flags, parts->safer_flags, &limits);
    screen_add_fields(out, parts->fields, parts->tune->space->base, limits);
    if (limits.items == 0) {
        strv_add(omitted, "the figures");
    }
}

static int answer(const struct tune *tune, struct question *question, const char *notes)
{
    CAU_TEXT(policy);
    CAU_TEXT(safer);
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    STRV fields = {0};
    OUTPUT *out = answer_begin(question);
    output_record(out, &fields);
    append_flags(&policy, tune, tune->best, question);
    append_flags(&safer, tune, tune->safer, question);
    tune_output(out, tune, policy.data, safer.data);
    output_field(out, "Note", "%s", notes);
    answer_begin_json(
        &json, question,
        &(struct sim_estimate_options){.runs = tune->test_runs, .engine = tune->again.engine});
    tune_json(&json, tune, policy.data, safer.data);
    if (question->out != NULL) {
        output_field(out, "Profile", "%s/profile.json%s", question->out, describe_profile(tune));
        if (write_files(tune, question, output_text(out)) != 0) {
            question->out = NULL; /* the answer is still printed */
            answer_print(question, out, &json, NULL, NULL);
            return CAU_EXIT_INPUT;
        }
        output_record(out, NULL);
        tune_output_tradeoff(out, tune, question->out);
        tune_output_chart(out, question->out);
    }
    const struct screen screen = {
        .question = question,
        .answer = &(struct screen_parts){tune, policy.data, safer.data, &fields},
        .render = render_screen,
        .items = 1,
        .wanted_items = 1};
    CAU_OWNED char *shorter = screen_shorten(&screen, output_text(out));
    int code = answer_print(question, out, &json, "tune.json", shorter);
    return code != 0 ? code : tune->best == 0;
}

/* Considers the present policy, and the candidate whose transfers overlap most. */
static void choose_engine(struct tune *tune, const struct question *question,
                          struct cau_text *notes)
{
    struct tune_candidate widest = tune_candidate_present();
    for (uint32_t i = 0; i < tune->space->count; i++) {
        const struct tune_knob *knob = &tune->space->knobs[i];
        if (knob->free && streq(knob->option->name, "max_parallel_nodes")) {
            widest.values[i] = tune_knob_value(knob, 1);
        }
    }
    CAU_OWNED char *why = NULL;
    struct scenario *scenario = tune_candidate_scenario(tune->space, &widest, &why);
    question_choose_engine(question, question->scenario, &tune->again.engine, notes);
    if (scenario != NULL) {
        question_choose_engine(question, scenario, &tune->again.engine, notes);
    }
    scenario_free(scenario);
}

/* The directory is created first, so that a long search is not lost at its end. */
static int search(struct tune *tune, struct question *question)
{
    const struct sigaction action = {.sa_handler = on_signal};
    const char *out = question->out;
    bool is_new = out != NULL && access(out, F_OK) != 0;
    if (question_create_out(question, NULL) != 0) {
        return CAU_EXIT_INPUT;
    }
    CAU_TEXT(notes);
    choose_engine(tune, question, &notes);
    if (question->engine_flag == NULL && tune->again.engine != ENGINE_HEAP) {
        cau_say("tune", "shared links change the duration, so SimGrid is used; --engine heap "
                        "ignores them, and is 30 to 50 times faster");
    }
    sigaction(SIGINT, &action, NULL);
    sigaction(SIGTERM, &action, NULL);
    struct sim_countdown countdown;
    sim_countdown_init(&countdown, "tune", "runs (estimated)");
    tune->countdown = &countdown;
    int rc = tune_run(tune);
    sim_countdown_clear(&countdown);
    tune->countdown = NULL;
    if (rc == 0) {
        return answer(tune, question, notes.data);
    }
    if (is_new) {
        rmdir(out);
    }
    cau_say("tune", "%s", rc > 0 ? "interrupted" : tune->why != NULL ? tune->why : strerror(-rc));
    return rc > 0 || rc == SIM_ESTIMATE_DEFECT ? CAU_EXIT_INTERNAL : CAU_EXIT_INPUT;
}

static int check_out(const struct question *question)
{
    int code = question_check_out(question, CAU_OUTPUT_TUNE | CAU_OUTPUT_TUNE_CHART);
    if (code != 0 || question->out == NULL) {
        return code;
    }
    CAU_OWNED char *profile = xasprintf("%s/profile.json", question->out);
    CAU_OWNED char *copy = xasprintf("%s/.profile.json", question->out);
    CAU_OWNED char *why = cau_output_check_unedited(profile, copy, question->over.profile);
    return why == NULL ? 0 : cau_fail("tune", CAU_EXIT_INPUT, "--out %s", why);
}

static int execute(void *request)
{
    struct arguments *arguments = request;
    struct question *question = &arguments->question;
    int code = check_out(question);
    if (code != 0 ||
        (code = required_check_forms(&arguments->required, question, REQUIRED_OWN)) != 0 ||
        (code = question_load(question)) != 0 ||
        (code = required_parse(&arguments->required, question, REQUIRED_OWN)) != 0) {
        return code;
    }
    CAU_AT_END(tune_space_done) struct tune_space space;
    tune_space_init(&space, question->scenario);
    CAU_AT_END(tune_done)
    struct tune tune = {.space = &space,
                        .required = &arguments->required,
                        .subject = question_subject(question),
                        .quantile = arguments->quantile,
                        .candidates = arguments->candidates,
                        .runs = arguments->runs,
                        .test_runs = arguments->held_out,
                        .max_harmed = arguments->max_harmed,
                        .for_charts = question->out != NULL,
                        .jobs = question->jobs,
                        .again = question_again(question),
                        .stop = &stopped};
    tune.again.seed = question->seed;
    tune.again.engine = ENGINE_HEAP;
    tune_limits_init(&tune.limits, arguments->required.sampled, arguments->required.sampled_count);
    code = set_knobs(&space, arguments);
    if (code != 0) {
        return code;
    }
    tune_space_share_minimums(&space, question->scenario);
    return search(&tune, question);
}

static const struct cau_command command = {
    .name = "tune",
    .usage = "tune SCENARIO|CLUSTER [OPTION]...\ntune report DIR",
    .about =
        "Searches for the options that make runs fastest, without making them riskier. The result "
        "is tested against the current policy in simulated runs that the search has not used. "
        "It also offers a policy under which a bad update harms fewer nodes at the same speed, if "
        "there is one, and states its price. --help-all lists the limits that a policy must "
        "meet.\n\n" QUESTION_SUBJECT_HELP,
    .background =
        "A policy is recommended only if all of the following are true:\n\n"
        "writes\tAn outdated replica is promoted no more often.\n"
        "quorum\tQuorum is lost no more often. The time without a spare vote does not grow by "
        "significantly more than 20 %.\n"
        "services\tServices are down at most 10 % longer, and are not still down at the end "
        "significantly more often.\n"
        "events\tNo other event is significantly more frequent, or more frequent by over one "
        "percentage point.\n"
        "measures\tNo other measure of `caucus forecast --vary`, such as the nodes left unpatched "
        "or "
        "the time on the last copy of a service, is noticeably worse.\n"
        "bad updates\tAn update that fails, breaks a service, does not boot or crashes its node "
        "later harms no more nodes, and the last kind costs quorum no more often. A faster policy "
        "that fails this is tried again with a canary.\n"
        "faults\tNo single fault of `caucus verify`, with the same seed, causes a loss of writes, "
        "quorum or a service that it does not cause now. An outage of up to two minutes more than "
        "a failover is not counted, nor is a temporary one that only shifts to another node or to "
        "a service from the same node. With more than eight nodes, a sample of the faults is "
        "tried.\n"
        "check\t`caucus policy check` passes the change. If a requirement or --max-harmed-nodes "
        "calls for one that it rejects, the answer says so.\n\nA requirement on EVENT replaces its "
        "default limit; 'P(EVENT)<=own' means no "
        "more often than now. If the current policy fails a requirement, a slower one may be "
        "recommended.\n\n" QUESTION_CLUSTER_HELP
        "\n\n`caucus tune report` draws the chart again from the files in DIR.",
    CAU_FLAGS(flag_list),
    .common = "--require --out --details --objective --vary --hold --profile --assume",
    .print_more = required_print_forms,
    .notes = QUESTION_OPTIONS_HELP " They override the profile and are not varied.",
    .exit_codes = "0 a faster policy is recommended; 1 none was found, although a safer one may be "
                  "offered, and profile.json contains "
                  "the current policy; 64 usage error; 65 invalid scenario, profile or directory; "
                  "69 cluster unreachable; 70 internal error.",
    .option = sim_over_option,
    .run = execute,
};

int sim_cmd_tune(char **argv)
{
    struct arguments arguments = {
        .candidates = 48, .runs = 1024, .held_out = 4000, .quantile = MEASURE_DURATION_QUANTILE};
    int code = question_run(&command, &arguments.question, argv + 1);
    if (stopped != 0) {
        signal(stopped, SIG_DFL);
        raise(stopped);
    }
    return code;
}
