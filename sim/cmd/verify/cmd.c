/* `caucus verify`: every fault at every moment of the next run, and the worst that comes of it. */
#include "analysis/verify/cmd.h"
#include "core/cli/options_notes.h"
#include "scenarios/format/write.h"
#include "sim/cmd/commands.h"
#include "sim/cmd/verify/answer.h"
#include "sim/cmd/verify/part.h"
#include "sim/study/campaign/parts.h"
#include "sim/study/countdown.h"
#include "sim/study/verify/remedy.h"

#include <errno.h>
#include <inttypes.h>

#define COMMAND    "verify"
#define BUDGET     20000
#define BUDGET_MAX UINT64_C(1000000000000)

struct request {
    struct question question; /* must be first */
    struct vary vary;
    struct sim_requirements required;
    uint32_t runs, faults, kinds;
    uint64_t budget;
    struct sim_parts parts;
    struct strv merged; /* the directories of --merge */
    bool faults_given, plain;
};

static int add_merged(void *into, const struct cau_flag *flag, const char *dir)
{
    (void)flag;
    strv_add(&((struct request *)into)->merged, dir);
    return 0;
}

static int parse_subject(void *into, const char *word)
{
    struct request *request = into;
    if (request->merged.count > 0) {
        return add_merged(into, NULL, word);
    }
    if (request->question.subject != request->vary.first_file) { /* that is a default, or NULL */
        return cau_usage_error(COMMAND, "%s: only one scenario or cluster can be given", word);
    }
    request->question.subject = word;
    return 0;
}

static void append_kind_words(struct cau_text *text, uint32_t kinds)
{
    for (uint32_t kind = 0; kind < VERIFY_KINDS; kind++) {
        if (kinds >> kind & 1) {
            cau_text_item(text, ", ", "%s", verify_kinds[kind].word);
        }
    }
}

static int add_kinds(void *into, const struct cau_flag *flag, const char *text)
{
    struct request *request = into;
    do {
        size_t size = strcspn(text, ", ");
        uint32_t kinds = verify_parse_kinds(text, size);
        if (kinds == 0) {
            CAU_TEXT(words);
            cau_text_say(&words, VERIFY_UPDATE_KINDS_WORD);
            append_kind_words(&words, VERIFY_ALL_KINDS);
            return cau_usage_error(COMMAND, "%s: \"%.*s\" must be one of %s", flag->name, (int)size,
                                   text, words.data);
        }
        request->kinds |= kinds | VERIFY_KINDS_NAMED;
        text += size + strspn(text + size, ", ");
    } while (*text != '\0');
    return 0;
}

static const struct cau_flag flag_list[] = {
    REQUIRED_FLAG(offsetof(struct request, required)),
    {"--out", "DIR",
     "write the results to DIR: index.html with a chart, verify.json, and each worst case as a "
     "scenario for `caucus simulate`. With --vary: index.html and comparison.json",
     CAU_FLAG_TEXT, CAU_FLAG_AT(question, out)},
    QUESTION_DETAILS_FLAG("answer"),
    {"--faults", "K",
     "at most K faults in one run, 1 to 3 [2; with --vary 1]. With this flag, requirements apply "
     "to runs with up to K faults; without it, only to runs with a single fault",
     .given_offset = offsetof(struct request, faults_given),
     CAU_FLAG_NUMBER(request, faults, 1, VERIFY_FAULTS_MAX)},
    {"--fault-kinds", "KIND,...",
     "try only these kinds of fault [all; update_crashes only if the scenario has bad_updates, and "
     "storage_degraded only if it has replicated storage]",
     CAU_FLAG_CALL, .take = add_kinds},
    VARY_FLAG(offsetof(struct request, vary)),
    {"--budget", "N", "number of pairs of faults to try, and also the number of triples [20000]",
     CAU_FLAG_NUMBER(request, budget, 1, BUDGET_MAX)},
    {"--runs", "N", "number of random runs for P(...) [as in `caucus forecast`]",
     CAU_FLAG_NUMBER(request, runs, 10, SIM_RUNS_MAX)},
    QUESTION_FLAGS,
    QUESTION_ENGINE_FLAG,
    QUESTION_FORMAT_FLAG,
    CAU_PASSWORD_FLAG_ROW,
    {.what = "Large searches"},
    {"--plain", NULL,
     "simulate every run to its end, and do not reuse what is known from other runs; slower, with "
     "the same results",
     CAU_FLAG_TRUTH, CAU_FLAG_AT(request, plain)},
    SIM_PARTS_FLAGS(offsetof(struct request, parts)),
    {"--merge", "DIR...",
     "combine the parts that --shard wrote to these directories, and print the results; all other "
     "arguments must be the same as for the parts",
     CAU_FLAG_CALL, .take = add_merged},
};

void verify_print_kinds(void)
{
    CAU_TEXT(kinds);
    CAU_TEXT(of_update);
    append_kind_words(&kinds, VERIFY_ALL_KINDS);
    append_kind_words(&of_update, VERIFY_UPDATE_KINDS);
    CAU_OWNED char *text =
        xasprintf("`caucus verify` tries these kinds, and --fault-kinds selects among them: %s. "
                  "The name %s stands for those that an update causes: %s.",
                  kinds.data, VERIFY_UPDATE_KINDS_WORD, of_update.data);
    putchar('\n');
    cau_wrap(stdout, text, 0, 0);
}

static void print_more(void)
{
    verify_print_kinds();
    required_print_forms();
}

struct progress {
    struct verify_search search; /* whose own `report` is called too */
    struct sim_countdown countdown;
};

static void show_progress(void *ctx, const struct verify_row *row, uint64_t done, uint64_t total)
{
    struct progress *progress = ctx;
    if (progress->search.report != NULL) {
        progress->search.report(progress->search.ctx, row, done, total);
    }
    sim_countdown_update(&progress->countdown, done, total);
}

int verify_search_with_progress(const struct verify_timings *timings)
{
    struct verify_timings watched = *timings;
    struct progress progress = {.search = timings->search};
    char *why = NULL;
    sim_countdown_init(&progress.countdown, COMMAND, "runs");
    watched.search.ctx = &progress;
    watched.search.report = show_progress;
    int rc = verify_timings_run(&watched, &why);
    sim_countdown_clear(&progress.countdown);
    return rc == 0 ? 0 : cau_say_why(COMMAND, why, CAU_EXIT_INTERNAL);
}

static int keep_captured(const struct question *question)
{
    bool wanted = question->out != NULL && question_is_live(question);
    return wanted ? verify_out_scenario(question, VERIFY_CAPTURED_FILE) : 0;
}

static struct sim_estimate_options sample_options(const struct request *request)
{
    struct sim_estimate_options options = required_options(&request->required, &request->question);
    options.runs = request->runs;
    return options;
}

static int give_answer(const struct request *request, struct verify_worst *worst)
{
    const struct question *question = &request->question;
    struct sim_estimate_options sample = sample_options(request);
    CAU_AT_END(sim_assessment_clear) struct sim_assessment assessment = {0};
    CAU_AT_END(sim_estimate_done) struct sim_estimate estimate = {0};
    CAU_TEXT(notes);
    const struct verify_timings *timings = &worst->timings;
    char *why = NULL;
    if (verify_worst_conclude(worst, sample.subject, &why) != 0 ||
        verify_remedies_find(timings, &worst->cases, &why) != 0) {
        return cau_say_why(COMMAND, why, CAU_EXIT_INTERNAL);
    }
    question_choose_engine(question, question->scenario, &sample.engine, &notes);
    struct sim_estimate_options search = sample;
    search.again.scenario = NULL; /* the answer names its cases itself */
    sim_assess_findings(&assessment, &search, worst);
    int code = required_sample(&assessment, &estimate, sample, COMMAND);
    if (code != 0) {
        return code;
    }
    CAU_OWNED char *options = question_options(question);
    const struct verify_answer answer = {
        worst,
        &timings->search,
        timings->passes[0].findings,
        &worst->cases,
        question->out,
        &request->required,
        &assessment,
        options,
        sample.engine == ENGINE_HEAP ? notes.data : VERIFY_LINKS_NOTE};
    JSON_OWNED *root = verify_json(&answer);
    CAU_OWNED char *json = json_print(root);
    cau_replace(&json, xasprintf("%s\n", json));
    OUTPUT *out = verify_report_output(root, NULL, NULL);
    if (question->out == NULL) {
        output_field(out, "Note",
                     "--out DIR writes a page with a chart, and each case as a scenario");
    }
    code = question->out != NULL ? verify_out_write(question, &answer, json) : 0;
    code = code == 0 ? keep_captured(question) : code;
    verify_print(question, &answer, root, question->json ? json : output_text(out));
    if (code != 0) {
        return code;
    }
    if (question->out != NULL && !question->json) {
        printf("Page       %s/index.html\n", question->out);
    }
    return worst->defect ? CAU_EXIT_INTERNAL : sim_verdict_exit_code(assessment.verdict);
}

/* Only all single faults together tell where the pairs end, so a part would work through the whole
 * of a far too large budget. Where they cost little beside its share, it runs them first. */
static int trim_budget(struct verify_timings *timings)
{
    struct verify_search *search = &timings->search;
    if (search->faults != 2 || search->budget / search->shards / 10 < search->space->plain.size) {
        return 0;
    }
    struct verify_timings probe = *timings;
    probe.search.budget = 0;
    probe.search.shard = probe.search.shards = 0;
    int code = verify_search_with_progress(&probe);
    probe.search.budget = search->budget;
    while (code == 0 && probe.search.budget > 0 && verify_timings_have_all_pairs(&probe)) {
        search->budget = probe.search.budget;
        probe.search.budget = probe.search.budget * 7 / 8;
    }
    return code;
}

static int make_part(const struct request *request, const struct verify_origin *origin,
                     struct verify_timings *timings)
{
    timings->search.shard = request->parts.shard - 1;
    timings->search.shards = request->parts.shards;
    bool exists = verify_part_exists(request->question.out, origin, timings);
    int code = 0;
    if (!exists) {
        code = trim_budget(timings);
        code = code == 0 ? verify_search_with_progress(timings) : code;
        code = code == 0 ? verify_part_write(request->question.out, origin, timings) : code;
    }
    if (code == 0) {
        fprintf(request->question.json ? stderr : stdout,
                "Part %" PRIu32 "/%" PRIu32 " is in %s%s\n", request->parts.shard,
                request->parts.shards, request->question.out, exists ? " already" : "");
    }
    return code;
}

/* The tasks read a copy of the scenario that has the options of the run in it. */
static int schedule(const struct request *request, const struct verify_search *search,
                    char ***ret_dirs)
{
    CAU_OWNED char *out = realpath(request->question.out, NULL);
    if (out == NULL) {
        return cau_fail(COMMAND, CAU_EXIT_INPUT, "--out %s: %s", request->question.out,
                        strerror(errno));
    }
    CAU_TEXT(kinds);
    STRV arguments = {0};
    append_kind_words(&kinds, search->space->catalog.kinds);
    strv_add(&arguments, COMMAND);
    strv_addf(&arguments, "%s/" VERIFY_TASK_FILE, out);
    strv_addf(&arguments, "--seed=%" PRIu64, search->space->judge.seed);
    strv_addf(&arguments, "--budget=%" PRIu64, request->budget);
    strv_add(&arguments, "--fault-kinds");
    strv_add(&arguments, kinds.data);
    if (request->plain) {
        strv_add(&arguments, "--plain");
    }
    if (request->faults_given) {
        strv_addf(&arguments, "--faults=%" PRIu32, request->faults);
    }
    for (uint32_t i = 0; i < request->required.worst_count; i++) {
        strv_add(&arguments, "--require");
        strv_add(&arguments, request->required.worst[i].text);
    }
    int code = question_create_out(&request->question, "parts");
    CAU_OWNED char *scenario = scenario_write_redacted(request->question.scenario);
    if (code != 0 || (code = question_write(&request->question, VERIFY_TASK_FILE, scenario)) != 0) {
        return code;
    }
    return sim_parts_schedule(&request->parts, out, (const char *const *)arguments.list, ret_dirs);
}

/* Fills in the findings: here, from parts, or by Slurm. */
static int find(const struct request *request, const struct scenario *scenario,
                struct verify_timings *timings)
{
    const struct verify_search *search = &timings->search;
    struct verify_origin origin;
    if (!request->parts.sharded && !request->parts.scheduled && request->merged.count == 0) {
        return verify_search_with_progress(timings);
    }
    int code = verify_origin_init(&origin, scenario, search);
    if (code != 0) {
        return code;
    }
    if (request->parts.sharded) {
        return make_part(request, &origin, timings);
    }
    if (request->merged.count > 0) {
        return verify_parts_merge(request->merged.list, &origin, timings);
    }
    char **dirs = NULL;
    code = schedule(request, search, &dirs);
    code = code == 0 ? verify_parts_merge(dirs, &origin, timings) : code;
    sim_parts_free(dirs);
    return code;
}

int verify_open(struct verify_timings *ret, const struct scenario *scenario,
                const struct verify_space_options *options, const struct verify_search *search)
{
    char *why = NULL;
    if (!verify_timings_init(ret, scenario, options, search, &why)) {
        return cau_say_why(COMMAND, why, CAU_EXIT_INPUT);
    }
    if (ret->search.space->catalog.count == 0) {
        cau_say(COMMAND, "--fault-kinds: none of these faults can happen in this cluster");
        verify_timings_done(ret);
        return CAU_EXIT_USAGE;
    }
    return 0;
}

static int verify_one(const struct request *request, const struct scenario *scenario,
                      struct verify_search search, const struct verify_space_options *options)
{
    struct verify_worst worst = {0};
    int code = verify_open(&worst.timings, scenario, options, &search);
    if (code != 0) {
        return code;
    }
    code = question_create_out(&request->question, NULL);
    if (code == 0) {
        cau_options_note_warnings(COMMAND, &scenario->options, scenario->plugin_count);
        code = find(request, scenario, &worst.timings);
    }
    if (code == 0 && !request->parts.sharded) {
        code = give_answer(request, &worst);
    }
    verify_worst_done(&worst);
    return code;
}

static int verify(struct request *request, const struct scenario *scenario)
{
    const struct question *question = &request->question;
    int code = required_parse(&request->required, question, REQUIRED_WORST_CASES);
    const struct verify_space_options options = {.seed = question->seed,
                                                 .kinds = request->kinds != 0 ? request->kinds
                                                                              : VERIFY_ALL_KINDS,
                                                 .plain = request->plain};
    uint32_t required_faults = request->faults_given ? request->faults : 1;
    bool varies = request->vary.axis_count > 0;
    const struct verify_search search = {.faults = varies ? required_faults : request->faults,
                                         .budget = request->budget,
                                         .jobs = question->jobs,
                                         .requirements = request->required.worst,
                                         .requirement_count = request->required.worst_count,
                                         .required_faults = required_faults};
    if (code != 0 || !varies) {
        return code != 0 ? code : verify_one(request, scenario, search, &options);
    }
    CAU_AT_END(vary_table_clear)
    struct vary_table table = {
        .question = &request->question, .vary = &request->vary, .required = &request->required};
    code = question_create_out(question, NULL);
    code = code != 0 ? code
                     : verify_compare_values(&table, &search, &options, sample_options(request));
    return code <= CAU_EXIT_FAILED && keep_captured(question) != 0 ? CAU_EXIT_INPUT : code;
}

/* Arguments that are missing or do not go together; NULL: none. */
static const char *check_arguments(struct request *request)
{
    const struct sim_parts *parts = &request->parts;
    bool merges = request->merged.count > 0;
    if (request->question.subject == NULL) {
        return merges ? "the scenario must be given, before --merge"
                      : "a scenario or a cluster must be given; see `caucus verify --help`";
    }
    if (parts->sharded + parts->scheduled + merges + (request->vary.axis_count > 0) > 1) {
        return "only one of --vary, --shard, --merge and --scheduler can be given";
    }
    if (request->question.out == NULL && (parts->sharded || parts->scheduled)) {
        return "--shard and --scheduler need --out DIR";
    }
    request->question.file_only =
        (parts->sharded || merges) && question_is_example(&request->question);
    if (question_is_live(&request->question) && (parts->sharded || merges)) {
        return "--shard and --merge need a scenario file, so that all parts see the same cluster; "
               "`caucus capture` writes one";
    }
    return NULL;
}

static unsigned output_groups(const struct request *request)
{
    unsigned captured = question_is_live(&request->question) ? CAU_OUTPUT_CAPTURED : 0;
    if (request->parts.sharded) {
        return CAU_OUTPUT_VERIFY_PART;
    }
    if (request->vary.axis_count > 0) {
        return CAU_OUTPUT_VERIFY_TABLE | captured;
    }
    return CAU_OUTPUT_VERIFY | CAU_OUTPUT_VERIFY_CASES | CAU_OUTPUT_VERIFY_PAGE | captured |
           (request->parts.scheduled ? CAU_OUTPUT_VERIFY_TASK : 0u);
}

static int execute(void *arguments)
{
    struct request *request = arguments;
    struct question *question = &request->question;
    const char *problem = check_arguments(request);
    if (problem != NULL) {
        return cau_usage_error(COMMAND, "%s", problem);
    }
    int code;
    if ((code = question_check_out(question, output_groups(request))) != 0 ||
        (code = sim_parts_check_scheduler(&request->parts)) != 0 ||
        (code = required_check_forms(&request->required, question, REQUIRED_WORST_CASES)) != 0 ||
        (code = question_load(question)) != 0) {
        return code;
    }
    return verify(request, question->scenario);
}

static const struct cau_command command = {
    .name = COMMAND,
    .usage = "verify SCENARIO|CLUSTER [OPTION]...\n"
             "verify SCENARIO [OPTION]... --out DIR --shard I/N\n"
             "verify SCENARIO [OPTION]... --merge DIR...\n"
             "verify report DIR",
    .about =
        "Simulates the next run with each fault at every moment, in several "
        "timings, and then with a sample of pairs of faults. It prints the worst cases, what the "
        "same faults would do without a run, "
        "and what was covered. Failure rates, and so --assume, count only for P(...). With --vary, "
        "it shows the worst cases of several policies or designs side by side, and gives no "
        "advice.\n\n" QUESTION_SUBJECT_HELP " `caucus help faults` lists the faults.",
    .background = QUESTION_CLUSTER_HELP
    " With --out, the captured scenario is saved as " VERIFY_CAPTURED_FILE
    ".\n\n`caucus verify report` writes index.html again from the files in DIR.",
    CAU_FLAGS(flag_list),
    .common = "--require --out --details --faults --vary --profile",
    .print_more = print_more,
    .notes = QUESTION_OPTIONS_HELP,
    .exit_codes = "0 all requirements are met (with --vary: in the current row); 1 a requirement "
                  "fails or is inconclusive; 64 usage error; 65 invalid scenario, profile, "
                  "directory or part; 69 cluster unreachable; 70 a bug in Caucus was found.",
    .word = parse_subject,
    .option = sim_over_option,
    .run = execute,
};

int sim_cmd_verify(char **argv)
{
    struct request request = {
        .vary.command = COMMAND, .faults = 2, .budget = BUDGET, .parts = SIM_PARTS_INIT(COMMAND)};
    int code = question_run(&command, &request.question, argv + 1);
    vary_done(&request.vary);
    strv_clear(&request.merged);
    return code;
}
