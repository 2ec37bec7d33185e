/* `caucus policy validate` and `caucus policy rare`: the two methods of `caucus forecast
 * --require`, each by itself and with its own details. The first counts runs, the second splits
 * them. */
#include "core/util/strv.h"
#include "sim/cmd/answer.h"
#include "sim/cmd/commands.h"
#include "sim/cmd/forecast/answer.h"
#include "sim/cmd/required.h"
#include "sim/study/rare.h"

#include <inttypes.h>
#include <math.h>

#define COMMAND       "policy"
#define RUNS_LEAST    1000u
#define EVIDENCE_RUNS 100u /* plain runs, which show `policy rare` what evidence is missing */

enum { VALIDATE = 1, RARE = 2 };

struct request {
    struct question question;     /* must be first */
    const char *profile_argument; /* PROFILE, which a later --profile replaces */
    const char *levels;
    struct sim_requirements required;
    struct sim_assessment assessment;
    struct sim_rare_options rare;
    uint32_t runs;
    bool splits; /* `policy rare` */
};

/* ---- the command line ---- */

static int take_profile(void *into, const char *word)
{
    struct request *request = into;
    if (request->question.over.profile != NULL) {
        return cau_usage_error(COMMAND, "%s: only one profile can be given", word);
    }
    request->question.over.profile = request->profile_argument = word;
    return 0;
}

static int parse_half_width(void *into, const struct cau_flag *flag, const char *value)
{
    char *end = NULL;
    double width = strtod(value, &end);
    width /= *end == '%' ? 100 : 1;
    ((struct request *)into)->rare.half_width = width;
    return end[*end == '%'] == '\0' && width >= 0.01 && width < 1
               ? 0
               : cau_usage_error(COMMAND, "%s: must be at least 1%% and less than 100%%, like 20%%",
                                 flag->name);
}

static const struct cau_flag flag_list[] = {
    {"--on", "SCENARIO", "the scenario to simulate: a file, or the name of an installed example",
     CAU_FLAG_TEXT, CAU_FLAG_AT(question, subject)},
    {"--require", "'P(EVENT)<X'...",
     REQUIRED_PROBABILITY_HELP "; `caucus help requirements` lists the events", CAU_FLAG_CALL,
     .take = required_add, .offset = offsetof(struct request, required)},
    {"--runs", "N",
     "number of runs to simulate [as many as the strictest requirement needs if its event never "
     "happens, and at least 1000]",
     .which = VALIDATE, CAU_FLAG_NUMBER(request, runs, 1, SIM_RUNS_MAX)},
    {"--half-width", "W",
     "stop when the 95 % confidence interval extends this far to each side, as a share of the "
     "probability [20%]",
     CAU_FLAG_CALL, RARE, .take = parse_half_width},
    {"--levels", "votes|failures",
     "when a run is copied: each time it loses a vote, or a node fails [whichever leads to EVENT]. "
     "If EVENT can happen without either, copying does not help to find it",
     CAU_FLAG_WORD, RARE, CAU_FLAG_AT(request, levels)},
    {"--roots", "N", "simulate at most N original runs, not counting their copies [200000]",
     .which = RARE, CAU_FLAG_NUMBER(request, rare.roots_max, 2, SIM_RUNS_MAX)},
    {"--decider", "NAME[:SETTING=VALUE,...]",
     "`policy validate` only: simulate another tool (`caucus campaign deciders` lists them). That "
     "tool ignores the scenario's policy and accepts no PROFILE or options. Runs in which it "
     "violates an "
     "invariant are counted",
     CAU_FLAG_TEXT, CAU_FLAG_AT(question, decider)},
    QUESTION_FLAGS,
    QUESTION_ENGINE_FLAG,
    QUESTION_FORMAT_FLAG,
};

/* ---- both answers ---- */

static struct output *begin_output(const struct request *request, uint32_t runs,
                                   enum engine_id engine, const char *note)
{
    const struct question *question = &request->question;
    struct output *out = answer_begin(question);
    required_output(out, &request->required, &request->assessment);
    output_field(out, "Scenario", "%s, %" PRIu32 " runs of seed %" PRIu64 ", engine %s",
                 question->scenario->name, runs, question->seed, engine_name(engine));
    if (question->who.rival == NULL) {
        output_field(out, "Policy", "%s", sim_over_name(&question->over));
    }
    forecast_output_assumptions(out, question->scenario);
    output_field(out, "Note", "%s", note != NULL ? note : "");
    return out;
}

static void begin_json(struct json_writer *json, const struct question *question)
{
    json_begin_object(json, NULL);
    json_put_string(json, "Scenario", question->scenario->name);
    json_put_string(json, "Policy", question->over.profile != NULL ? question->over.profile : "");
    json_put_raw(json, "Seed", "\"%" PRIu64 "\"", question->seed);
}

/* ---- policy validate ---- */

static void add_counts(struct output *out, const struct request *request,
                       const struct sim_estimate_options *options,
                       const struct sim_estimate *estimate)
{
    char half[CAU_UNIT_MAX], most[CAU_UNIT_MAX], all[CAU_UNIT_MAX];
    if (request->question.who.rival != NULL) {
        output_field(out, "Decider", "%s; %" PRIu32 " runs violated an invariant",
                     request->question.decider, sim_count_total(&estimate->broken));
    }
    output_field(out, "Duration", "median %s, 90th percentile %s, longest %s%s",
                 forecast_span(sim_estimate_length(estimate, 0.5), half),
                 forecast_span(sim_estimate_length(estimate, 0.9), most),
                 forecast_span(sim_estimate_length(estimate, 1), all),
                 estimate->aborted.hits > 0 ? " (an aborted run never finishes)" : "");
    forecast_output_before(out, estimate);
    forecast_output_strata(out, estimate);
    output_table(out, "Events", "Event|#Runs|#First run|Probability, 90 % confidence interval");
    for (uint32_t i = 0; i < CAMPAIGN_EVENTS; i++) {
        const struct sim_count *count = &estimate->events[i];
        output_cell(out, "%s", campaign_event_words.list[i]);
        output_cell(out, "%" PRIu32, count->hits);
        output_cell(out, count->first != SIM_NO_RUN ? "%" PRIu32 : "-", count->first);
        output_cell(out, "%.2g .. %.2g", sim_round_bound(count->low, floor),
                    sim_round_bound(count->high, ceil));
    }
    if (request->assessment.verdict != SIM_FAIL) { /* a FAIL has its own */
        CAU_OWNED char *command = sim_estimate_replay(options, estimate->any.first);
        output_command(out, "Example", command);
    }
}

static void print_counts_json(const struct request *request,
                              const struct sim_estimate_options *options,
                              const struct sim_estimate *estimate)
{
    static const char *const shares[] = {"0.5", "0.9", "0.99", "1"};
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    begin_json(&json, &request->question);
    json_put_string(&json, "Decider", request->question.decider);
    json_put_uint(&json, "Violations", sim_count_total(&estimate->broken));
    json_put_uint(&json, "Runs", estimate->runs);
    json_put_string(&json, "Engine", engine_name(options->engine));
    json_put_raw(&json, "ConfidenceEachSide", "%g", SIM_CONFIDENCE);
    json_begin_object(&json, "LengthSeconds");
    for (size_t i = 0; i < ARRAY_SIZE(shares); i++) {
        sim_nsec length = sim_estimate_length(estimate, strtod(shares[i], NULL));
        json_put_raw(&json, shares[i], length == SIM_NEVER ? "null" : "%" PRId64,
                     length / 1000000000);
    }
    json_end(&json);
    json_begin_object(&json, "Events");
    for (uint32_t i = 0; i < CAMPAIGN_EVENTS; i++) {
        json_begin_object(&json, campaign_event_words.list[i]);
        required_put_count(&json, &estimate->events[i]);
        json_end(&json);
    }
    json_end(&json);
    required_put_json(&json, &request->required, &request->assessment, estimate);
    json_end(&json);
    puts(text.data);
}

static int count_runs(struct request *request, const struct scenario *scenario)
{
    const struct question *question = &request->question;
    const struct sim_requirements *required = &request->required;
    CAU_OWNED char *note = NULL;
    CAU_AT_END(sim_estimate_done) struct sim_estimate estimate = {0};
    struct sim_estimate_options options = required_options(required, question);
    options.engine = question_engine(question, scenario, &note);
    options.decider = rival_decider_ops(&request->question.who);
    options.runs = request->runs > 0
                       ? request->runs
                       : sim_runs_needed(required->sampled, required->count, RUNS_LEAST);
    char *why = NULL;
    options.again.decider = request->question.who.rival != NULL ? request->question.decider : NULL;
    int rc = sim_estimate_make(&estimate, &options, &why);
    if (rc == 0) {
        rc = sim_assess_sample(&request->assessment, &options, &estimate, &why);
    }
    if (rc != 0) {
        return cau_say_why(COMMAND, why,
                           rc == SIM_ESTIMATE_DEFECT ? CAU_EXIT_INTERNAL : CAU_EXIT_INPUT);
    }
    if (question->json) {
        print_counts_json(request, &options, &estimate);
    } else {
        OUTPUT *out = begin_output(request, estimate.runs, options.engine, note);
        add_counts(out, request, &options, &estimate);
        fputs(output_text(out), stdout);
    }
    return sim_verdict_exit_code(request->assessment.verdict);
}

/* ---- policy rare ---- */

/* How many times the work counting would need for the same precision; 0: unknown. */
static double gain_of(const struct sim_rare *rare)
{
    uint64_t turns = rare->sum.turns + rare->lesson_turns; /* 0 if every root was skipped */
    return turns > 0 ? sim_rare_plain_runs(rare) * rare->plain_turns / (double)turns : 0;
}

static void add_levels(struct output *out, const struct sim_rare_options *options,
                       const struct sim_rare *rare)
{
    const struct sim_count count = sim_rare_count(rare);
    double runs = rare->roots;
    output_field(out, "Levels", "%s",
                 options->ladder == SIM_LADDER_VOTES ? "votes lost since the start"
                                                     : "failed nodes");
    output_table(out, "Levels", "#Level|#Reached by|#Copies|Share of the level before");
    for (uint32_t i = 1; i < SIM_LEVELS && rare->sum.reached[i] > 0; i++) {
        output_cell(out, "%" PRIu32, i);
        output_cell(out, "%" PRIu64, rare->sum.reached[i]);
        output_cell(out, "%" PRIu32, rare->factors[i]);
        output_cell(out, "%.3g", (double)rare->sum.reached[i] / runs);
        runs = (double)rare->sum.reached[i] * rare->factors[i];
    }
    output_paragraph(out,
                     "The event happened in %" PRIu64 " of %" PRIu64 " copies, and in %" PRIu32
                     " of the original runs. 95 %% confidence interval: %.3g to %.3g%s",
                     rare->sum.hits, rare->sum.copies, rare->roots_hit, count.low, count.high,
                     rare->sure ? "" : ", which is wider than --half-width");
    if (gain_of(rare) > 0) {
        output_paragraph(out,
                         "Plain sampling would need about %.0f runs, which is %.3g times the work.",
                         sim_round_bound(sim_rare_plain_runs(rare), round), gain_of(rare));
    }
}

static void print_levels_json(const struct request *request, const struct sim_rare *rare)
{
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    begin_json(&json, &request->question);
    json_put_string(&json, "Requirement", request->rare.what.text);
    json_put_string(&json, "Levels", sim_ladder_words.list[request->rare.ladder]);
    json_put_bool(&json, "Shown", request->assessment.verdict == SIM_PASS);
    sim_judgement_put_json(&json, &request->assessment.judgements[0]);
    json_put_raw(&json, "Probability", "%.6g", rare->p.value);
    json_put_raw(&json, "Low", "%.6g", rare->p.low);
    json_put_raw(&json, "High", "%.6g", rare->p.high);
    json_put_raw(&json, "Confidence", "0.95");
    json_put_bool(&json, "Sure", rare->sure);
    json_put_uint(&json, "Roots", rare->roots);
    json_put_uint(&json, "Copies", rare->sum.copies);
    json_put_uint(&json, "Hits", rare->sum.hits);
    json_put_uint(&json, "Turns", rare->sum.turns);
    json_put_uint(&json, "LessonTurns", rare->lesson_turns);
    json_put_raw(&json, "PlainRuns", "%.6g", sim_rare_plain_runs(rare));
    json_put_raw(&json, "PlainTurnsPerRun", "%.6g", rare->plain_turns);
    json_put_raw(&json, "Gain", "%.6g", gain_of(rare));
    json_begin_array(&json, "Reached");
    for (uint32_t i = 1; i < SIM_LEVELS && rare->sum.reached[i] > 0; i++) {
        json_begin_object(&json, NULL);
        json_put_uint(&json, "Level", i);
        json_put_uint(&json, "Runs", rare->sum.reached[i]);
        json_put_uint(&json, "Copies", rare->factors[i]);
        json_end(&json);
    }
    json_end(&json);
    json_end(&json);
    puts(text.data);
}

static int split_and_judge(struct request *request, struct sim_rare *rare, char **reterr_why)
{
    struct sim_estimate_options options = required_options(&request->required, &request->question);
    CAU_AT_END(sim_estimate_done) struct sim_estimate estimate = {0};
    options.runs = EVIDENCE_RUNS;
    options.rare = 1;
    int rc = sim_estimate_make(&estimate, &options, reterr_why);
    if (rc != 0 || (rc = sim_assess_split(&estimate, 0, request->rare, rare, reterr_why)) != 0) {
        return rc;
    }
    return sim_assess_sample(&request->assessment, &options, &estimate, reterr_why);
}

static int split_runs(struct request *request, const struct scenario *scenario)
{
    struct question *question = &request->question;
    struct sim_rare_options *options = &request->rare;
    struct sim_rare rare;
    CAU_OWNED char *note = NULL;
    char *why = NULL;
    options->what = request->required.sampled[0];
    if (options->what.event == SIM_EVENT_DOWN) {
        return cau_usage_error(
            COMMAND,
            "--require: this method cannot estimate downtime; use `caucus forecast --require`");
    }
    question->engine_flag = engine_name(ENGINE_HEAP);
    question_engine(question, scenario, &note);
    options->scenario = scenario;
    options->seed = question->seed;
    options->jobs = question->jobs;
    options->ladder = request->levels == NULL                 ? sim_ladder_to(&options->what)
                      : strcmp(request->levels, "votes") == 0 ? SIM_LADDER_VOTES
                                                              : SIM_LADDER_FAILURES;
    int rc = split_and_judge(request, &rare, &why);
    if (rc != 0) {
        return cau_say_why(COMMAND, why, CAU_EXIT_INTERNAL);
    }
    if (question->json) {
        print_levels_json(request, &rare);
    } else {
        OUTPUT *out = begin_output(request, rare.roots, ENGINE_HEAP, note);
        add_levels(out, options, &rare);
        fputs(output_text(out), stdout);
    }
    return sim_verdict_exit_code(request->assessment.verdict);
}

/* ---- the commands ---- */

static int execute(void *arguments)
{
    struct request *request = arguments;
    struct question *question = &request->question;
    const char *first = request->profile_argument;
    if (question->subject == NULL) {
        return cau_usage_error(COMMAND, "--on: a scenario must be given");
    }
    if (request->splits && request->required.count != 1) {
        return cau_usage_error(COMMAND, "--require: must be given exactly once");
    }
    if (request->splits && (!streq(question->decider, "core") ||
                            engine_from_name(question->engine_flag) == ENGINE_SIMGRID)) {
        return cau_usage_error(
            COMMAND,
            "%s: importance splitting works only for Caucus itself on the heap engine; use "
            "`caucus policy validate`",
            question->engine_flag != NULL ? "--engine" : "--decider");
    }
    if (first != NULL && strcmp(first, question->over.profile) != 0) {
        cau_say(COMMAND, CAU_FLAG_REPEATED, "--profile", question->over.profile, first);
    }
    int code = required_check_forms(&request->required, question, REQUIRED_PROBABILITIES);
    if (code != 0 || (code = question_load(question)) != 0 ||
        (code = required_parse(&request->required, question, REQUIRED_PROBABILITIES)) != 0) {
        return code;
    }
    code = (request->splits ? split_runs : count_runs)(request, question->scenario);
    sim_assessment_clear(&request->assessment);
    return code;
}

#define BOTH_HELP                                                                                  \
    "\n\nPROFILE is a file of options, as written by `caucus policy set`. `caucus forecast "       \
    "--require` is simpler: it chooses the method and the number of runs for you."

int sim_cmd_policy_risk(char **argv)
{
    bool rare = streq(argv[1], "rare");
    const struct cau_command command = {
        .name = rare ? "policy rare" : "policy validate",
        .usage = rare ? "policy rare [PROFILE] --on SCENARIO --require 'P(EVENT)<X'\n"
                        " [OPTION]..."
                      : "policy validate [PROFILE] --on SCENARIO [OPTION]...",
        .about = rare
                     ? "Estimates the probability of a rare event by importance splitting: "
                       "simulated runs that come close to the event are copied and continued, so "
                       "that far fewer runs are needed. It always uses the heap engine." BOTH_HELP
                     : "Simulates many runs of SCENARIO and prints the probability of each event. "
                       "With --require, it also reports whether each requirement is met." BOTH_HELP,
        CAU_FLAGS(flag_list),
        .which = rare ? RARE : VALIDATE,
        .common = "--on --require --runs --half-width --levels --roots --assume --seed --format",
        .print_more = required_print_events,
        .notes = QUESTION_OPTIONS_HELP
        " They override those in PROFILE, which override those in the scenario.",
        .exit_codes = "0 all requirements pass; 1 a requirement fails or is inconclusive; 64 usage "
                      "error; 65 invalid scenario or profile; 70 internal error.",
        .word = take_profile,
        .option = sim_over_option,
        .run = execute,
    };
    struct request request = {.question.file_only = true,
                              .rare = {.roots_max = SIM_RARE_ROOTS, .half_width = 0.2},
                              .splits = rare};
    return question_run(&command, &request.question, argv + 2);
}
