/* caucus scenario check|expand|test FILE... */
#include "core/cli/flags.h"
#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "scenarios/format/schema.h"
#include "sim/cmd/commands.h"
#include "sim/run/checker.h"
#include "sim/run/expect.h"
#include "sim/run/room.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

static const char usage[] =
    "usage: caucus scenario check FILE...\n"
    "       caucus scenario expand FILE\n"
    "       caucus scenario schema\n"
    "       caucus scenario test [--engine simgrid|heap|both] FILE...\n"
    "\n"
    "check   checks scenario files for errors, and for what is probably not meant\n"
    "expand  prints the scenario with every default filled in\n"
    "schema  prints the JSON Schema of scenario files\n"
    "test    simulates scenarios and compares the outcome with their `expect`, with both engines\n"
    "        unless --engine names one; exit code 1: it differs, or an invariant was violated\n";

static int check(const char *path)
{
    char *why = NULL;
    const char *contended = NULL;
    struct scenario *scenario = scenario_read_file(path, NULL, &why);
    if (scenario == NULL) {
        return cau_say_why("scenario", why, CAU_EXIT_INPUT);
    }
    bool yes = scenario_contended(scenario, &contended);
    printf("%s: valid%s%s%s\n", path, yes ? "; " : "", yes ? contended : "",
           yes ? ", which only the engine simgrid models" : "");
    char *note = sim_room_note(scenario);
    if (note != NULL) {
        printf("%s: note: %s\n", path, note);
    }
    if (scenario->role_count > 0 && scenario->place_count == 0) {
        printf("%s: note: a role moves to the node with the fewest roles; `caucus capture` knows "
               "where Pacemaker would put it\n",
               path);
    }
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        if (scenario_fault_spoils_boot(fault->kind) && fault->when.repeats && !fault->when.per) {
            printf("%s: note: faults[%u].every: the risk accumulates until the next boot, also "
                   "while a run waits; for a share of the restarts use \"probability\": \"2%%\"\n",
                   path, i);
        }
    }
    free(note);
    scenario_free(scenario);
    return 0;
}

static int expand(const char *path)
{
    char *why = NULL;
    struct scenario *scenario = scenario_read_file(path, NULL, &why);
    if (scenario == NULL) {
        return cau_say_why("scenario", why, CAU_EXIT_INPUT);
    }
    char *text = scenario_write(scenario);
    scenario_free(scenario);
    if (text == NULL) {
        return cau_say_why("scenario", NULL, CAU_EXIT_INTERNAL);
    }
    fputs(text, stdout);
    free(text);
    return 0;
}

static int schema(int argc)
{
    if (argc > 2) {
        cau_say("scenario", "schema: unexpected argument; it takes no file");
        return CAU_EXIT_USAGE;
    }
    char *text = scenario_schema();
    if (text == NULL) {
        return cau_say_why("scenario", NULL, CAU_EXIT_INTERNAL);
    }
    puts(text);
    free(text);
    return 0;
}

struct where {
    const char *path, *engine;
};

static void tell(void *ctx, const char *sentence)
{
    const struct where *where = ctx;
    printf("%s (%s): %s\n", where->path, where->engine, sentence);
}

static int test_here(const struct scenario *scenario, const char *path, const char *engine)
{
    struct where where = {path, engine};
    struct sim_checker *checker = sim_checker_new(scenario);
    struct sim_run_options options = {.scenario = scenario,
                                      .seed = scenario->seed,
                                      .engine = engine,
                                      .watch = sim_checker_watch(checker)};
    struct sim_outcome outcome;
    char *why = NULL;
    if (sim_run(&options, &outcome, &why) != 0) {
        sim_checker_free(checker);
        return cau_say_why("scenario", why, CAU_EXIT_INPUT);
    }
    sim_checker_end(checker, &outcome);
    uint32_t wrong = sim_expect(scenario, engine, &outcome, tell, &where);
    if (sim_checker_violations(checker) > 0) {
        tell(&where, sim_checker_first(checker));
        wrong++;
    }
    if (wrong == 0) {
        printf("%s (%s): as expected\n", path, engine);
    }
    sim_outcome_done(&outcome);
    sim_checker_free(checker);
    fflush(stdout);
    return wrong > 0;
}

/* SimGrid runs once in a process, and an abort of one run must not end the others. */
static int test_engine(const struct scenario *scenario, const char *path, const char *engine)
{
    fflush(NULL);
    pid_t child = fork();
    if (child == 0) {
        _exit(cau_talk_end(test_here(scenario, path, engine)));
    }
    int status = 0;
    if (child < 0 || waitpid(child, &status, 0) != child || !WIFEXITED(status)) {
        printf("%s (%s): the simulation crashed\n", path, engine);
        return CAU_EXIT_INTERNAL;
    }
    return WEXITSTATUS(status);
}

static int test(const char *path, const char *engine)
{
    char *why = NULL;
    struct scenario *scenario = scenario_read_file(path, NULL, &why);
    if (scenario == NULL) {
        return cau_say_why("scenario", why, CAU_EXIT_INPUT);
    }
    int worst = 0;
    bool both = strcmp(engine, "both") == 0;
    if (strcmp(both ? sim_default_engine() : engine, "simgrid") == 0) {
        worst = test_engine(scenario, path, "simgrid");
    }
    if (strcmp(engine, "simgrid") != 0) {
        int code = test_engine(scenario, path, "heap");
        worst = code > worst ? code : worst;
    }
    scenario_free(scenario);
    return worst;
}

struct request {
    const char *engine;
    char **files; /* NULL at the end; in the place of the command line's words */
    size_t count;
};

static int take_file(void *into, const char *word)
{
    struct request *request = into;
    request->files[request->count++] = (char *)(uintptr_t)word;
    return 0;
}

/* Files that `test` or another part is about. 0, or an exit code after a sentence. */
static int parse(struct request *ret, char **words)
{
    static const struct cau_flag list[] = {
        {"--engine", "simgrid|heap|both", "which engine to test with [both]", CAU_FLAG_WORD,
         CAU_FLAG_AT(request, engine)},
    };
    const struct cau_flags flags = {.command = "scenario",
                                    .list = list,
                                    .count = strcmp(words[0], "test") == 0,
                                    .word = take_file};
    *ret = (struct request){.engine = "both", .files = words + 1};
    int code = cau_flags_read(&flags, ret, words + 1);
    if (code == 0 && ret->count == 0) {
        cau_say("scenario", "%s: FILE is missing; see `caucus scenario --help`", words[0]);
        code = CAU_EXIT_USAGE;
    }
    ret->files[ret->count] = NULL;
    return code;
}

static int wrong_use(void)
{
    fputs(usage, stderr);
    return CAU_EXIT_USAGE;
}

static bool is_help(const char *word)
{
    return strcmp(word, "--help") == 0 || strcmp(word, "-h") == 0;
}

int sim_cmd_scenario(int argc, char **argv)
{
    if (argc > 1 && is_help(argv[1])) {
        fputs(usage, stdout);
        return 0;
    }
    if (argc > 1 && strcmp(argv[1], "schema") == 0) {
        return schema(argc);
    }
    static const char *const all[] = {"check", "expand", "test"};
    size_t what = 0;
    while (argc > 1 && what < 3 && strcmp(argv[1], all[what]) != 0) {
        what++;
    }
    if (argc < 2 || what == 3) {
        if (argc > 1) {
            cau_say("scenario", "%s: must be check, expand, schema or test", argv[1]);
        }
        return wrong_use();
    }
    struct request request;
    int worst = 0, code = parse(&request, argv + 1);
    if (code == CAU_FLAGS_HELP) {
        fputs(usage, stdout);
        return 0;
    }
    if (code != 0) {
        return code;
    }
    if (what == 1 && request.count > 1) {
        cau_say("scenario", "expand: takes only one file");
        return CAU_EXIT_USAGE;
    }
    for (char **file = request.files; *file != NULL; file++) {
        code = what == 0 ? check(*file) : what == 1 ? expand(*file) : test(*file, request.engine);
        worst = code > worst ? code : worst;
    }
    return worst;
}
