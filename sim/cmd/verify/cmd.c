/* `caucus verify`: every fault at every moment of the next run, and the worst that comes of it. */
#include "core/cli/options_notes.h"
#include "core/cli/pace.h"
#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "core/util/owned.h"
#include "core/util/text.h"
#include "sim/cmd/commands.h"
#include "sim/cmd/out_dir.h"
#include "sim/cmd/verify/answer.h"
#include "sim/cmd/verify/part.h"
#include "sim/study/campaign/parts.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#define COMMAND    "verify"
#define BUDGET     20000
#define BUDGET_MAX UINT64_C(1000000000000)

struct request {
    struct question question; /* must be first */
    struct vary vary;
    const char *requirements[VERIFY_REQUIREMENTS_MAX];
    uint32_t requirement_count;
    uint32_t faults, kinds;
    uint64_t budget;
    struct sim_parts parts;
    char **merged; /* the directories of --merge, NULL-terminated */
    size_t merged_count;
    bool live, faults_given;
};

static int add_merged(void *into, const struct cau_flag *flag, const char *dir)
{
    struct request *request = into;
    (void)flag;
    request->merged[request->merged_count++] = (char *)dir;
    return 0;
}

static int parse_subject(void *into, const char *word)
{
    struct request *request = into;
    return request->merged_count > 0 ? add_merged(into, NULL, word)
                                     : question_set_subject(into, word);
}

static int add_requirement(void *into, const struct cau_flag *flag, const char *text)
{
    struct request *request = into;
    if (request->requirement_count == VERIFY_REQUIREMENTS_MAX) {
        cau_say(COMMAND, "%s: more than the limit of %u", flag->name, VERIFY_REQUIREMENTS_MAX);
        return CAU_EXIT_USAGE;
    }
    request->requirements[request->requirement_count++] = text;
    return 0;
}

static void append_kind_words(struct cau_text *text, uint32_t kinds)
{
    for (uint32_t kind = 0, count = 0; kind < VERIFY_KINDS; kind++) {
        if (kinds >> kind & 1) {
            cau_text_printf(text, "%s%s", count++ == 0 ? "" : ", ", verify_kinds[kind].word);
        }
    }
}

static int add_kinds(void *into, const struct cau_flag *flag, const char *text)
{
    struct request *request = into;
    do {
        size_t size = strcspn(text, ", ");
        uint32_t kind = 0;
        while (kind < VERIFY_KINDS && (strlen(verify_kinds[kind].word) != size ||
                                       strncmp(verify_kinds[kind].word, text, size) != 0)) {
            kind++;
        }
        if (kind == VERIFY_KINDS) {
            CAU_TEXT(words);
            append_kind_words(&words, VERIFY_ALL_KINDS);
            cau_say(COMMAND, "%s: \"%.*s\" must be one of %s", flag->name, (int)size, text,
                    words.data);
            return CAU_EXIT_USAGE;
        }
        request->kinds |= 1u << kind;
        text += size + strspn(text + size, ", ");
    } while (*text != '\0');
    return 0;
}

static const struct cau_flag flag_list[] = {
    VARY_FLAG(offsetof(struct request, vary)),
    {"--faults", "K",
     "at most K faults in one run, 1 to 3 [2; with --vary 1]. If given, requirements apply to all "
     "of these runs; "
     "otherwise to single faults",
     .given_offset = offsetof(struct request, faults_given),
     CAU_FLAG_NUMBER(request, faults, 1, VERIFY_FAULTS_MAX)},
    {"--budget", "N", "how many pairs of faults are tried, and as many triples [20000]",
     CAU_FLAG_NUMBER(request, budget, 1, BUDGET_MAX)},
    {"--fault-kinds", "KIND,...", "only these kinds of fault [all]", CAU_FLAG_CALL,
     .take = add_kinds},
    {"--require", "TEXT...",
     "what must hold: quorum (it is never lost), down:SERVICE<=2m, down<=2m (each service), or "
     "out<=1 (nodes out of service afterwards)",
     CAU_FLAG_CALL, .take = add_requirement},
    QUESTION_FLAGS,
    QUESTION_FORMAT_FLAG,
    {"--out", "DIR",
     "write each case as a scenario that `caucus simulate` replays, and the page index.html with a "
     "chart",
     CAU_FLAG_TEXT, CAU_FLAG_AT(question, out)},
    {.what = "Large searches"},
    SIM_PARTS_FLAGS(offsetof(struct request, parts)),
    {"--merge", "DIR...",
     "give the answer from the parts in these directories; all other arguments must be those that "
     "the parts were made with",
     CAU_FLAG_CALL, .take = add_merged},
};
static const struct cau_flags flags = {.command = COMMAND,
                                       .list = flag_list,
                                       .count = sizeof flag_list / sizeof flag_list[0],
                                       .word = parse_subject,
                                       .option = sim_over_option};

static void help(void)
{
    CAU_TEXT(kinds);
    puts("usage: caucus verify SCENARIO|CLUSTER [OPTION]...\n"
         "       caucus verify SCENARIO [OPTION]... --out DIR --shard I/N\n"
         "       caucus verify SCENARIO [OPTION]... --merge DIR...\n"
         "       caucus verify report DIR\n\n"
         "Simulates the next run with every single fault at every moment, then with a sample of\n"
         "pairs. Prints the worst cases, what the same faults would cost without a run, and what\n"
         "was covered. It needs no failure rates. With --vary it compares values of an option by\n"
         "their worst cases instead, and recommends one.\n\n" QUESTION_CLUSTER_HELP
         "--out keeps that scenario as " VERIFY_CAPTURED_FILE
         ". `report` makes the page of DIR again.\n");
    cau_flags_help(stdout, &flags);
    cau_text_say(&kinds, "Kinds of fault: ");
    append_kind_words(&kinds, VERIFY_ALL_KINDS);
    cau_text_say(&kinds, ".");
    putchar('\n');
    cau_wrap(stdout, kinds.data, 0, 0);
    puts("\nOptions of a run (`caucus policy explain`) work here, too: --max-parallel-nodes 2.\n\n"
         "Exit code: 0 all requirements hold, 1 one does not, 70 a defect of Caucus was found;\n"
         "64 usage error, 65 bad scenario, profile, directory or part, 69 cluster unreachable.");
}

struct progress {
    struct verify_search search; /* whose own `report` is called too */
    int64_t began, due;          /* by the real clock */
    bool terminal, shown;
};

/* After the first second: five times a second on a terminal, elsewhere a line every 30 seconds. */
static void show_progress(void *ctx, const struct verify_row *row, uint64_t done, uint64_t total)
{
    struct progress *progress = ctx;
    int64_t now = cau_clock_real.now(cau_clock_real.ctx);
    if (progress->search.report != NULL) {
        progress->search.report(progress->search.ctx, row, done, total);
    }
    if (now < progress->due) {
        return;
    }
    double spent = (double)(now - progress->began) / 1e9;
    double left = spent * (double)(total - done) / (double)done;
    char estimate[64] = "";
    if (spent >= 5) { /* the first runs are no guide */
        snprintf(estimate, sizeof estimate, ", about %.0f %s left",
                 left < 120 ? left + 1 : left / 60, left < 120 ? "s" : "min");
    }
    dprintf(STDERR_FILENO, "%s%" PRIu64 " of %" PRIu64 " runs%s%s",
            progress->terminal ? "\r" : "caucus " COMMAND ": ", done, total, estimate,
            progress->terminal ? "\033[K" : "\n");
    progress->due = now + (progress->terminal ? VERIFY_SECOND / 5 : 30 * VERIFY_SECOND);
    progress->shown = true;
}

int verify_search_with_progress(struct verify_search search, struct verify_findings *findings)
{
    int64_t now = cau_clock_real.now(cau_clock_real.ctx);
    struct progress progress = {search, now, now + VERIFY_SECOND, isatty(STDERR_FILENO) == 1,
                                false};
    char *why = NULL;
    search.ctx = &progress;
    search.report = show_progress;
    int rc = verify_search_run(&search, findings, &why);
    if (progress.shown && progress.terminal) {
        dprintf(STDERR_FILENO, "\r\033[K");
    }
    return rc == 0 ? 0 : cau_say_why(COMMAND, why, CAU_EXIT_INTERNAL);
}

static int verdict(const struct verify_cases *cases)
{
    int code = 0;
    for (uint32_t i = 0; i < cases->count; i++) {
        if (cases->list[i].result.harm == VERIFY_DEFECT) {
            return CAU_EXIT_INTERNAL;
        }
        code = cases->list[i].requirement != UINT32_MAX ? CAU_EXIT_FAILED : code;
    }
    return code;
}

static int give_answer(const struct request *request, const struct scenario *scenario,
                       const struct verify_search *search, const struct verify_findings *findings)
{
    struct verify_cases cases;
    const struct verify_answer answer = {search, findings, &cases, request->question.out};
    char *why = NULL;
    if (verify_cases_make(search, findings, &cases, &why) != 0) {
        free(cases.list);
        return cau_say_why(COMMAND, why, CAU_EXIT_INTERNAL);
    }
    int code = 0;
    if (request->question.json) {
        CAU_OWNED char *json = verify_json(&answer);
        code = json != NULL ? 0 : cau_say_why(COMMAND, NULL, CAU_EXIT_INTERNAL);
        fputs(json != NULL ? json : "", stdout);
    } else {
        verify_print(stdout, &answer);
    }
    code = code == 0 && request->question.out != NULL ? verify_out_write(&answer) : code;
    if (code == 0 && request->question.out != NULL && request->live) {
        code = verify_out_scenario(request->question.out, VERIFY_CAPTURED_FILE, scenario);
    }
    code = code == 0 ? verdict(&cases) : code;
    free(cases.list);
    return code;
}

/* Only all single faults together tell where the pairs end, so a part would work through the whole
 * of a far too large budget. Where they cost little beside its share, it runs them first. */
static int trim_budget(struct verify_search *search)
{
    if (search->faults != 2 || search->budget / search->shards / 10 < search->space->plain.size) {
        return 0;
    }
    CAU_OWNED struct verify_findings *singles = verify_findings_new(search->space);
    struct verify_search probe = *search;
    probe.faults = 1;
    probe.shard = probe.shards = 0;
    int code = verify_search_with_progress(probe, singles);
    while (code == 0 && probe.budget > 0 && verify_search_has_all_pairs(&probe, singles)) {
        search->budget = probe.budget;
        probe.budget = probe.budget * 7 / 8;
    }
    return code;
}

static int make_part(const struct request *request, const struct verify_origin *origin,
                     struct verify_search search, struct verify_findings *findings)
{
    search.shard = request->parts.shard - 1;
    search.shards = request->parts.shards;
    bool exists = verify_part_exists(request->question.out, origin, &search);
    int code = 0;
    if (!exists) {
        code = trim_budget(&search);
        code = code == 0 ? verify_search_with_progress(search, findings) : code;
        code =
            code == 0 ? verify_part_write(request->question.out, origin, &search, findings) : code;
    }
    if (code == 0) {
        fprintf(request->question.json ? stderr : stdout,
                "Part %" PRIu32 "/%" PRIu32 " is in %s%s\n", request->parts.shard, search.shards,
                request->question.out, exists ? " already" : "");
    }
    return code;
}

/* The tasks read a copy of the scenario that has the options of the run in it. */
static int schedule(const struct request *request, const struct scenario *scenario,
                    const struct verify_search *search, char ***ret_dirs)
{
    CAU_OWNED char *out = realpath(request->question.out, NULL);
    if (out == NULL) {
        cau_say(COMMAND, "--out %s: %s", request->question.out, strerror(errno));
        return CAU_EXIT_INPUT;
    }
    CAU_OWNED char *folder = xasprintf("%s/parts", out);
    CAU_OWNED char *path = xasprintf("%s/" VERIFY_TASK_FILE, out);
    CAU_OWNED char *seed = xasprintf("--seed=%" PRIu64, search->space->judge.seed);
    CAU_OWNED char *budget = xasprintf("--budget=%" PRIu64, request->budget);
    CAU_OWNED char *faults = xasprintf("--faults=%" PRIu32, request->faults);
    CAU_TEXT(kinds);
    append_kind_words(&kinds, search->space->catalog.kinds);
    const char *arguments[2 * VERIFY_REQUIREMENTS_MAX + 8] = {
        COMMAND, path, seed, budget, "--fault-kinds", kinds.data};
    size_t count = 6;
    if (request->faults_given) {
        arguments[count++] = faults;
    }
    for (uint32_t i = 0; i < request->requirement_count; i++) {
        arguments[count++] = "--require";
        arguments[count++] = request->requirements[i];
    }
    int code = out_dir_create(COMMAND, folder);
    code = code == 0 ? verify_out_scenario(out, VERIFY_TASK_FILE, scenario) : code;
    return code == 0 ? sim_parts_schedule(&request->parts, out, arguments, ret_dirs) : code;
}

/* Fills in the findings: here, from parts, or by Slurm. */
static int find(const struct request *request, const struct scenario *scenario,
                const struct verify_search *search, struct verify_findings *findings)
{
    struct verify_origin origin;
    if (!request->parts.sharded && !request->parts.scheduled && request->merged_count == 0) {
        return verify_search_with_progress(*search, findings);
    }
    int code = verify_origin_init(&origin, scenario, search);
    if (code != 0) {
        return code;
    }
    if (request->parts.sharded) {
        return make_part(request, &origin, *search, findings);
    }
    if (request->merged_count > 0) {
        return verify_parts_merge(request->merged, &origin, search, findings);
    }
    char **dirs = NULL;
    code = schedule(request, scenario, search, &dirs);
    code = code == 0 ? verify_parts_merge(dirs, &origin, search, findings) : code;
    sim_parts_free(dirs);
    return code;
}

static int parse_requirements(const struct request *request, const struct scenario *scenario,
                              struct verify_requirement *ret)
{
    for (uint32_t i = 0; i < request->requirement_count; i++) {
        CAU_OWNED char *why = NULL;
        if (!verify_requirement_parse(request->requirements[i], scenario, &ret[i], &why)) {
            cau_say(COMMAND, "--require '%s': %s", request->requirements[i], why);
            return CAU_EXIT_USAGE;
        }
    }
    return 0;
}

int verify_open_space(struct verify_space *ret, const struct scenario *scenario,
                      const struct verify_space_options *options)
{
    char *why = NULL;
    if (!verify_space_init(ret, scenario, options, &why)) {
        return cau_say_why(COMMAND, why, CAU_EXIT_INPUT);
    }
    if (ret->catalog.count == 0) {
        cau_say(COMMAND, "--fault-kinds: none of these faults can happen in this cluster");
        verify_space_done(ret);
        return CAU_EXIT_USAGE;
    }
    return 0;
}

static int verify_one(const struct request *request, const struct scenario *scenario,
                      struct verify_search search, const struct verify_space_options *options)
{
    struct verify_space space;
    int code = verify_open_space(&space, scenario, options);
    if (code != 0) {
        return code;
    }
    CAU_OWNED struct verify_findings *findings = verify_findings_new(&space);
    search.space = &space;
    code = request->question.out != NULL ? out_dir_create(COMMAND, request->question.out) : 0;
    if (code == 0) {
        cau_options_note_warnings(COMMAND, &scenario->options, scenario->plugin_count);
        code = find(request, scenario, &search, findings);
    }
    if (code == 0 && !request->parts.sharded) {
        code = give_answer(request, scenario, &search, findings);
    }
    verify_space_done(&space);
    return code;
}

static int verify(struct request *request, const struct scenario *scenario)
{
    const struct question *question = &request->question;
    struct verify_requirement requirements[VERIFY_REQUIREMENTS_MAX];
    const struct verify_space_options options = {
        .seed = question->seed, .kinds = request->kinds != 0 ? request->kinds : VERIFY_ALL_KINDS};
    uint32_t required_faults = request->faults_given ? request->faults : 1;
    bool varies = request->vary.axis_count > 0;
    const struct verify_search search = {.faults = varies ? required_faults : request->faults,
                                         .budget = request->budget,
                                         .jobs = question->jobs,
                                         .requirements = requirements,
                                         .requirement_count = request->requirement_count,
                                         .required_faults = required_faults};
    int code = parse_requirements(request, scenario, requirements);
    if (code != 0 || !varies) {
        return code != 0 ? code : verify_one(request, scenario, search, &options);
    }
    struct vary_table table = {.question = question,
                               .base = scenario,
                               .vary = &request->vary,
                               .has_requirements = request->requirement_count > 0};
    code = question->out != NULL ? out_dir_create(COMMAND, question->out) : 0;
    cau_options_note_warnings(COMMAND, &scenario->options, scenario->plugin_count);
    return code != 0 ? code : verify_compare_values(&table, &search, &options);
}

/* Arguments that are missing or do not go together; NULL: none. */
static const char *check_arguments(const struct request *request)
{
    const struct sim_parts *parts = &request->parts;
    bool merges = request->merged_count > 0;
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
    if (request->live && (parts->sharded || merges)) {
        return "--shard and --merge need a scenario file, so that all parts see the same cluster; "
               "`caucus capture` writes one";
    }
    return NULL;
}

static int execute(struct request *request)
{
    const char *problem = check_arguments(request);
    struct scenario *scenario = NULL;
    if (problem != NULL) {
        cau_say(COMMAND, "%s", problem);
        return CAU_EXIT_USAGE;
    }
    int code = request->question.out != NULL ? verify_out_check(request->question.out) : 0;
    code = code == 0 ? sim_parts_check_scheduler(&request->parts) : code;
    code = code == 0 ? question_load(&request->question, &scenario) : code;
    if (scenario != NULL) {
        scenario->options.max_lost_nodes_given |= vary_pins_max_lost(&request->vary);
        code = verify(request, scenario);
    }
    scenario_free(scenario);
    return code;
}

int sim_cmd_verify(int argc, char **argv)
{
    CAU_OWNED char **merged = xcalloc((size_t)argc, sizeof *merged);
    struct request request = {.question = question_new(COMMAND),
                              .vary.command = COMMAND,
                              .faults = 2,
                              .budget = BUDGET,
                              .parts = SIM_PARTS_INIT(COMMAND),
                              .merged = merged};
    if (merged == NULL) {
        return cau_say_why(COMMAND, NULL, CAU_EXIT_INTERNAL);
    }
    int code = cau_flags_read(&flags, &request, argv + 1);
    if (code == CAU_FLAGS_HELP) {
        help();
        code = 0;
    } else if (code == 0) {
        request.live = request.question.subject != NULL && question_is_live(&request.question);
        code = execute(&request);
    }
    vary_done(&request.vary);
    sim_over_done(&request.question.over);
    return code;
}
