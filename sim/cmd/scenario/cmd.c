/* caucus scenario: lists, creates, checks, expands and tests scenarios. */
#include "core/cli/command.h"
#include "core/cli/wrap.h"
#include "core/util/json_write.h"
#include "core/util/process.h"
#include "core/util/strv.h"
#include "scenarios/format/errors.h"
#include "scenarios/format/file.h"
#include "scenarios/format/schema.h"
#include "sim/cmd/answer.h"
#include "sim/cmd/commands.h"
#include "sim/cmd/scenario/scenario.h"
#include "sim/run/expect.h"
#include "sim/run/inputs.h"
#include "sim/run/room.h"
#include "sim/study/meter/measure.h"

#include <unistd.h>

static void find_notes(struct strv *notes, const struct scenario *scenario)
{
    CAU_OWNED char *note = sim_room_note(scenario);
    if (note != NULL) {
        strv_add(notes, note);
    }
    sim_note_inputs(notes, scenario);
    if (scenario->role_count > 0 && scenario->place_count == 0 && !scenario->patroni.given) {
        strv_addf(notes, "a role moves to the node with the fewest roles; `caucus capture` knows "
                         "where Pacemaker would put it");
    }
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        if (scenario_fault_spoils_boot(fault->kind) && fault->when.repeats && !fault->when.per) {
            strv_addf(notes,
                      "faults[%u].every: the risk accumulates until the next boot, also "
                      "while a run waits; for a share of the restarts use \"probability\": \"2%%\"",
                      i);
        } else if (scenario_has_fixed_interval(fault)) {
            strv_addf(notes, "faults[%u].every: the interval is fixed; " SCENARIO_RATE_HINT, i);
        }
    }
}

/* One line for each file. `error` is NULL if it is valid. */
static void print_json(const char *path, const char *error, const struct scenario_errors *errors,
                       const struct strv *notes)
{
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    answer_begin_check(&json, path, error);
    json_begin_array(&json, "Errors");
    for (uint32_t i = 0; errors != NULL && i < errors->count; i++) {
        json_begin_object(&json, NULL);
        json_put_uint(&json, "Line", errors->list[i].line);
        json_put_string(&json, "Message", errors->list[i].message);
        json_end(&json);
    }
    json_end(&json);
    answer_print_list(&json, "Notes", notes);
}

static void check(const struct scenario *scenario, const char *path, bool json)
{
    const char *shared = NULL;
    bool contended = scenario_contended(scenario, &shared);
    STRV notes = {0};
    if (contended) {
        strv_addf(&notes, "%s, which only the engine simgrid models", shared);
    }
    find_notes(&notes, scenario);
    if (json) {
        print_json(path, NULL, NULL, &notes);
        return;
    }
    printf("%s: valid%s%s\n", path, contended ? "; " : "", contended ? notes.list[0] : "");
    for (uint32_t i = contended; i < notes.count; i++) {
        printf("%s: note: %s\n", path, notes.list[i]);
    }
}

/* One file on one engine. */
struct test {
    const char *path;
    enum engine_id engine; /* ENGINE_IDS if the file cannot be read */
    bool json;
};

/* `error` says why there is no outcome to compare, or is NULL. */
static void print_test_json(const struct test *test, const char *error,
                            const struct strv *differences)
{
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    json_begin_object(&json, NULL);
    json_put_string(&json, "File", test->path);
    json_put_string(&json, "Engine", test->engine < ENGINE_IDS ? engine_name(test->engine) : NULL);
    json_put_bool(&json, "AsExpected", error == NULL && differences->count == 0);
    json_put_string(&json, "Error", error);
    answer_print_list(&json, "Differences", differences);
}

static void print_test(const struct test *test, const char *error, const struct strv *differences)
{
    if (test->json) {
        print_test_json(test, error, differences);
        return;
    }
    for (uint32_t i = 0; i < differences->count; i++) {
        printf("%s (%s): %s\n", test->path, engine_name(test->engine), differences->list[i]);
    }
    if (differences->count == 0) {
        printf("%s (%s): %s\n", test->path, engine_name(test->engine),
               error != NULL ? error : "as expected");
    }
}

static int refuse_test(const struct test *test, char *why)
{
    if (test->json) {
        print_test_json(test, why, &(struct strv){0});
    }
    return cau_say_why("scenario", why, CAU_EXIT_INPUT);
}

static void add_difference(void *differences, const char *message)
{
    strv_add(differences, message);
}

static int test_here(const struct scenario *given, const struct test *test)
{
    const struct sim_run_options options = {
        .scenario = given, .seed = given->seed, .engine = test->engine};
    SIM_MEASUREMENT run;
    char *why = NULL;
    if (!sim_measure_run(&run, options, &why)) {
        return refuse_test(test, why);
    }
    STRV differences = {0};
    sim_expect(run.scenario, test->engine, &run.outcome, add_difference, &differences);
    if (sim_checker_violations(run.checker) > 0) {
        strv_add(&differences, sim_checker_first(run.checker));
    }
    print_test(test, NULL, &differences);
    fflush(stdout);
    return differences.count > 0;
}

/* SimGrid runs once in a process, and an abort of one run must not end the others. */
static int test_engine(const struct scenario *scenario, const struct test *test)
{
    pid_t child = process_fork();
    if (child == 0) {
        _exit(cau_talk_end(test_here(scenario, test)));
    }
    int code = child > 0 ? process_wait(child) : -1;
    if (code < 0 || code > 128) {
        print_test(test, "the simulation crashed", &(struct strv){0});
        return CAU_EXIT_INTERNAL;
    }
    return code;
}

static int test(const struct scenario *scenario, const char *path, const char *engine_flag,
                bool json)
{
    int worst = 0;
    enum engine_id engine = engine_from_name(engine_flag); /* none for "both" */
    if ((engine == ENGINE_IDS ? sim_default_engine() : engine) == ENGINE_SIMGRID) {
        sim_simgrid_preload();
        worst = test_engine(scenario, &(struct test){path, ENGINE_SIMGRID, json});
    }
    if (engine != ENGINE_SIMGRID) {
        int code = test_engine(scenario, &(struct test){path, ENGINE_HEAP, json});
        worst = code > worst ? code : worst;
    }
    return worst;
}

struct request {
    const char *verb, *engine;
    struct strv files;
    struct starter starter;
    bool json;
};

static int refuse(const struct request *request, const char *path, char *why)
{
    if (streq(request->verb, "test")) {
        return refuse_test(&(struct test){path, ENGINE_IDS, request->json}, why);
    }
    if (request->json) {
        print_json(path, why, NULL, &(struct strv){0});
    }
    return cau_say_why("scenario", why, CAU_EXIT_INPUT);
}

/* Reports every error in a text that was refused with `first`, which is freed. */
static int refuse_text(const struct request *request, const char *path, const char *directory,
                       const char *text, size_t size, char *first)
{
    CAU_AT_END(scenario_errors_clear) struct scenario_errors errors = {0};
    const char *name = scn_file_name(path);
    cau_replace(&first, xasprintf("%s: %s", name, first));
    if (streq(request->verb, "check")) {
        scenario_find_errors(text, size, directory, &errors);
    }
    if (errors.count == 0) {
        return refuse(request, path, first);
    }
    if (request->json) {
        print_json(path, first, &errors, &(struct strv){0});
    }
    for (uint32_t i = 0; i < errors.count; i++) {
        cau_say("scenario", "%s: line %u: %s", name, errors.list[i].line, errors.list[i].message);
    }
    if (errors.incomplete) {
        cau_say("scenario", "%s: the rest of the file was not checked", name);
    }
    free(first);
    return CAU_EXIT_INPUT;
}

static int run_on_file(const struct request *request, const char *path)
{
    char *why = NULL;
    size_t size = 0;
    CAU_OWNED char *directory = NULL;
    CAU_OWNED char *source = scn_read_scenario_text(path, &size, &directory, &why);
    if (source == NULL) {
        return refuse(request, path, why);
    }
    struct scenario *scenario = scenario_read(
        source, size, &(struct scenario_over){.command = "scenario", .directory = directory}, &why);
    if (scenario == NULL) {
        return refuse_text(request, path, directory, source, size, why);
    }
    int code = 0;
    CAU_OWNED char *unusable = sim_too_large(scenario);
    if (streq(request->verb, "expand")) {
        CAU_OWNED char *text = scenario_write(scenario);
        fputs(text, stdout);
    } else if (unusable != NULL || (unusable = sim_simgrid_check(scenario)) != NULL) {
        code = refuse(request, path, xasprintf("%s: %s", path, unusable));
    } else if (streq(request->verb, "check")) {
        check(scenario, path, request->json);
    } else {
        sim_trace_from_start(scenario);
        code = test(scenario, path, request->engine, request->json);
    }
    scenario_free(scenario);
    return code;
}

static int execute(void *arguments)
{
    const struct request *request = arguments;
    const char *verb = request->verb;
    if ((streq(verb, "schema") || streq(verb, "list") || streq(verb, "new")) &&
        request->files.count > 0) {
        return cau_usage_error("scenario", "%s: unexpected argument; it takes no file%s", verb,
                               streq(verb, "new") ? ", so redirect its output to one" : "");
    }
    if (streq(verb, "list")) {
        return print_examples(request->json);
    }
    if (streq(verb, "new")) {
        return print_starter(&request->starter);
    }
    if (streq(verb, "schema")) {
        CAU_OWNED char *text = scenario_schema();
        puts(text);
        return 0;
    }
    if (!streq(verb, "check") && !streq(verb, "expand") && !streq(verb, "test")) {
        return cau_usage_error("scenario", "%s: must be list, new, check, expand, schema or test",
                               verb);
    }
    if (request->files.count == 0) {
        return cau_usage_error("scenario", "%s: FILE is missing; see `caucus scenario --help`",
                               verb);
    }
    if (streq(verb, "expand") && request->files.count > 1) {
        return cau_usage_error("scenario", "expand: only one file can be given");
    }
    if (!request->json && !streq(verb, "expand")) {
        cau_wrap_stream(&stdout);
    }
    int worst = 0;
    for (uint32_t i = 0; i < request->files.count; i++) {
        int code = run_on_file(request, request->files.list[i]);
        worst = code > worst ? code : worst;
    }
    return worst;
}

static int add_file(void *request, const char *path)
{
    strv_add(&((struct request *)request)->files, path);
    return 0;
}

static bool is_database(const void *into, const char *next)
{
    (void)into;
    return *next != '-';
}

static int parse_database(void *into, const struct cau_flag *flag, const char *text)
{
    struct starter *starter = &((struct request *)into)->starter;
    if (text != NULL && strcasecmp(text, "postgresql") != 0) {
        return cau_usage_error("scenario", "%s: must be postgresql, or have no value, is %s",
                               flag->name, text);
    }
    starter->database = true;
    starter->postgresql = text != NULL;
    return 0;
}

int sim_cmd_scenario(char **argv)
{
    enum { TEST = 1, CHECK = 2, LIST = 4, NEW = 8, OTHERS = 16 };
    static const struct cau_flag flags[] = {
        CAU_OPERAND("COMMAND", "command", request, verb),
        {"--nodes", "N", "new: the number of nodes [3, or 3 in each site]", .which = NEW,
         CAU_FLAG_NUMBER(request, starter.nodes, 1, CAU_NODES_MAX)},
        {"--sites", "N|NAME,...",
         "new: how many sites share the nodes, or their names; the first four are called east, "
         "west, north and south [1]",
         CAU_FLAG_TEXT, NEW, CAU_FLAG_AT(request, starter.sites)},
        {"--witness", NULL, "new: add a quorum device outside the sites", CAU_FLAG_TRUTH, NEW,
         CAU_FLAG_AT(request, starter.witness)},
        {"--database", "[postgresql]",
         "new: add a database with a primary and replicas; postgresql also gets a floating "
         "address, "
         "and a replica can be promoted while it is behind",
         CAU_FLAG_CALL, NEW, .take = parse_database, .follows = is_database},
        {"--patroni", NULL, "new: a Patroni cluster, with PostgreSQL and etcd on its nodes",
         CAU_FLAG_TRUTH, NEW, CAU_FLAG_AT(request, starter.patroni)},
        {"--engine", "simgrid|heap|both", "which engine to test with [both]", CAU_FLAG_WORD, TEST,
         CAU_FLAG_AT(request, engine)},
        {"--format", "text|json",
         "output format of list, check and test; json is a line for each file and engine [text]",
         CAU_FLAG_SECOND, LIST | CHECK | TEST, CAU_FLAG_AT(request, json)},
    };
    const struct cau_command command = {
        .name = "scenario",
        .usage = "scenario list\n"
                 "scenario new [--nodes N] [--sites N] [--witness] [OPTION]...\n"
                 "scenario check FILE...\n"
                 "scenario expand FILE\n"
                 "scenario schema\n"
                 "scenario test [--engine simgrid|heap|both] FILE...",
        .about = "A scenario is a JSON file that describes a cluster, its pending updates and the "
                 "faults to simulate. FILE may also be the name of an installed example, or - for "
                 "standard input.\n\n"
                 "list\tLists the installed examples.\n"
                 "new\tPrints a short, commented scenario to edit.\n"
                 "check\tReports all errors in scenario files, and points out likely mistakes.\n"
                 "expand\tPrints the scenario with every default filled in.\n"
                 "schema\tPrints the JSON Schema of scenario files.\n"
                 "test\tSimulates scenarios and compares each outcome with the key `expect` in the "
                 "file. Both engines are used unless --engine selects one.",
        CAU_FLAGS(flags),
        .which = cau_is_help(argv[1])      ? TEST | CHECK | LIST | NEW
                 : streq(argv[1], "list")  ? LIST
                 : streq(argv[1], "new")   ? NEW
                 : streq(argv[1], "test")  ? TEST
                 : streq(argv[1], "check") ? CHECK
                                           : OTHERS,
        .exit_codes = "0 success; 1 the outcome is not as expected, or an invariant was violated; "
                      "64 usage error; 65 invalid scenario; 70 internal error.",
        .word = add_file,
        .run = execute,
    };
    struct request request = {.engine = "both"};
    if (argv[1] == NULL) {
        cau_command_help(stderr, &command);
        return CAU_EXIT_USAGE;
    }
    int code = cau_command_run(&command, &request, argv + 1);
    strv_clear(&request.files);
    return code;
}
