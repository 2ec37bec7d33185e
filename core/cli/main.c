/* The front: `caucus COMMAND ...`, git-style.
 *
 * What needs only the core stands here. Commands of other folders are programs of their own beside
 * this one, so that a host that only executes runs needs no simulator. */
#include "core/cli/command.h"
#include "core/cli/help.h"
#include "core/cli/wrap.h"
#include "core/driver/journal.h"
#include "core/util/file.h"
#include "core/util/json.h"
#include "core/util/json_write.h"
#include "core/util/powershell.h"
#include "core/util/strv.h"

#include <errno.h>
#include <inttypes.h>
#include <unistd.h>

struct command {
    const char *name;    /* NULL: `what` is the title of the rows below it */
    const char *program; /* beside this one, or NULL: `run` */
    int (*run)(char **argv);
    const char *usage;
    const char *what;
};

static int policy(char **argv);
static int replay(char **argv);
static int report(char **argv);
static int man(char **argv);
static int made_or_said(char **argv);

static const struct command commands[] = {
#define TITLE(text)                   {.what = (text)},
#define RUN(name, usage, what)        {#name, "caucus-run", NULL, usage, what},
#define TESTBED(name, usage, what)    {#name, "caucus-testbed", NULL, usage, what},
#define SIM(name, usage, what)        {#name, "caucus-sim", NULL, usage, what},
#define REPORT(name, usage, what)     {#name, "caucus-report", NULL, usage, what},
#define SIM_REPORT(name, usage, what) {#name, NULL, made_or_said, usage, what},
#define OWN(name, usage, what)        {#name, NULL, name, usage, what},
#include "core/cli/commands.def"
};

static const struct command *find(const char *name)
{
    for (size_t i = 0; i < ARRAY_SIZE(commands); i++) {
        if (streq(commands[i].name, name)) {
            return &commands[i];
        }
    }
    return NULL;
}

/* The command whose name is most like this one, or NULL. */
static const char *meant_by(const char *name)
{
    const char *ret = NULL;
    for (size_t i = 0, best = 0; i < ARRAY_SIZE(commands); i++) {
        size_t likeness = commands[i].name != NULL ? cau_likeness(name, commands[i].name) : 0;
        if (likeness > best) {
            best = likeness;
            ret = commands[i].name;
        }
    }
    return ret;
}

/* Each question leads to one command. A row without a command is a title. */
static const struct {
    const char *text, *command, *arguments;
} questions[] = {
    {.text = "Simulate a run"},
    {"How do I describe my cluster?", "scenario", "new"},
    {"What if this node or site fails?", "simulate", "SCENARIO --fault ..."},
    {"How long, and how often does it fail?", "forecast", "SCENARIO"},
    {"What is the worst that a fault can do?", "verify", "SCENARIO"},
    {"Which value of one option is best?", "forecast", "SCENARIO --vary ..."},
    {"Which options are faster, yet as safe?", "tune", "SCENARIO"},
    {"Are my new options less safe?", "policy", "check FILE --on SCENARIO"},
    {"How do I study many variants at once?", "campaign", "FILE --out DIR"},
    {.text = "Update a real cluster"},
    {"Is the cluster ready?", "check", "CLUSTER"},
    {"What would a run change and risk?", "plan", "CLUSTER --out DIR"},
    {"How do I carry out that plan?", "run", "--plan DIR"},
    {"How far is the run?", "status", "CLUSTER"},
    {"How do I undo a bad update?", "rollback", "CLUSTER"},
};

static bool answers_question(const char *command)
{
    for (size_t i = 0; i < ARRAY_SIZE(questions); i++) {
        if (streq(questions[i].command, command)) {
            return true;
        }
    }
    return false;
}

static void help(FILE *file)
{
    CAU_TEXT(others);
    fputs("usage: caucus COMMAND [ARGUMENT]... | --version\n\n"
          "Cluster-Aware Updating for Linux failover clusters. A run updates all nodes.\n"
          "Try `caucus plan shop --out demo`, and open demo/index.html.\n",
          file);
    for (size_t i = 0; i < ARRAY_SIZE(questions); i++) {
        if (questions[i].command == NULL) {
            fprintf(file, "\n%s:\n", questions[i].text);
        } else {
            fprintf(file, "  %-38s  caucus %s %s\n", questions[i].text, questions[i].command,
                    questions[i].arguments);
        }
    }
    for (size_t i = 0; i < ARRAY_SIZE(commands); i++) {
        if (commands[i].name != NULL && !answers_question(commands[i].name)) {
            cau_text_item(&others, ", ", "%s", commands[i].name);
        }
    }
    fputs("\nSCENARIO is a file that describes a cluster, or an example such as shop.\n"
          "CLUSTER is any of its nodes, such as root@node1, or `testbed`.\nOther commands: ",
          file);
    cau_wrap(file, others.data, 2, strlen("Other commands: "));
    fputs("More help: `caucus help COMMAND`, `caucus help commands`, `caucus help options`,\n"
          "  `caucus help faults`, `caucus help requirements`, `caucus help exit-codes`\n",
          file);
}

static void list_commands(FILE *file)
{
    for (size_t i = 0; i < ARRAY_SIZE(commands); i++) {
        if (commands[i].name == NULL) {
            fprintf(file, "%s%s:\n", i > 0 ? "\n" : "", commands[i].what);
        } else {
            fprintf(file, "  caucus %s\n      %s\n", commands[i].usage, commands[i].what);
        }
    }
    fputc('\n', file);
    cau_wrap(file,
             "A run is one update of all nodes. A policy is the set of options of a run, and a "
             "profile is a file that contains one. `caucus COMMAND --help` describes a command; "
             "--help-all adds what is rarely needed.",
             0, 0);
}

/* Replaces this process by the program beside it. */
static int become(const char *name, char **argv)
{
    CAU_OWNED char *program = cau_beside(name);
    if (program != NULL) {
        execv(program, argv);
    }
    return cau_fail(argv[0], CAU_EXIT_INTERNAL,
                    "the program %s is missing; install it in the same directory as caucus: %s",
                    name, strerror(errno));
}

struct explain {
    const char *name;
    bool json;
};

static int explain_options(void *arguments)
{
    const struct explain *request = arguments;
    const char *name = request->name;
    const struct cau_option *option =
        name != NULL ? cau_option_find_any(name + strspn(name, "-")) : NULL;
    if (name != NULL && option == NULL) {
        CAU_OWNED char *why =
            cau_option_unknown("no such option; `caucus help options` lists them", name);
        return cau_usage_error("policy", "%s: %s", name, why);
    }
    if (request->json) {
        cau_help_options_json(stdout, option);
    } else {
        cau_wrap_stream(&stdout);
        cau_options_explain(stdout, option);
    }
    return 0;
}

static void print_older_forms(void)
{
    puts("\nOlder forms, which `caucus forecast --require` replaces:\n"
         "  caucus policy validate [PROFILE] --on SCENARIO [--require 'P(EVENT)<X']...\n"
         "  caucus policy rare [PROFILE] --on SCENARIO --require 'P(EVENT)<X'");
}

static int policy(char **argv)
{
    static const struct cau_flag flags[] = {
        CAU_OPTIONAL_OPERAND("OPTION", "option", explain, name),
        {"--format", "text|json", "output format [text]", CAU_FLAG_SECOND,
         CAU_FLAG_AT(explain, json)},
    };
    static const struct cau_command command = {
        .name = "policy",
        .usage = "policy explain [OPTION] [--format text|json]\n"
                 "policy set FILE NAME=VALUE...\n"
                 "policy check PROFILE --on SCENARIO... [--against OLD]",
        .about =
            "explain\tDescribes one option of a run, or all of them: its values, its default and "
            "its effect.\n"
            "set\tChanges options in a profile, or creates the profile. A profile is a file of "
            "options for `caucus run --profile`.\n"
            "check\tSimulates a profile, and fails if it is less safe than an earlier one.",
        .notes = "For details, see `caucus policy set --help` and `caucus policy check --help`.",
        .print_more = print_older_forms,
        CAU_FLAGS(flags),
        .run = explain_options,
    };
    if (streq(argv[1], "set") || streq(argv[1], "check") || streq(argv[1], "validate") ||
        streq(argv[1], "rare")) {
        return become("caucus-sim", argv);
    }
    if (argv[1] == NULL) {
        cau_command_help(stderr, &command);
        return CAU_EXIT_USAGE;
    }
    if (cau_is_help(argv[1]) || cau_is_help(argv[2])) {
        return cau_command_run(&command, NULL, argv + 1);
    }
    if (!streq(argv[1], "explain")) {
        return cau_usage_error("policy", "%s: must be explain, set or check", argv[1]);
    }
    bool named = argv[2] != NULL && !starts_with(argv[2], "--format"); /* it may look like a flag */
    return cau_command_run(&command, &(struct explain){.name = named ? argv[2] : NULL},
                           argv + 2 + named);
}

/* Runs are the simulator's, what they say is the report's. */
static int made_or_said(char **argv)
{
    return become(streq(argv[1], "report") ? "caucus-report" : "caucus-sim", argv);
}

/* `report list` means a directory of that name if there is one, unless a cluster follows. */
static int report(char **argv)
{
    bool verb = streq(argv[1], "list") || streq(argv[1], "show") || streq(argv[1], "export") ||
                streq(argv[1], "audit") || streq(argv[1], "keep");
    bool cluster = false;
    for (int i = 2; verb && argv[i] != NULL; i++) {
        cluster |= argv[i][0] != '-' && strcmp(argv[i - 1], "--format") != 0 &&
                   strcmp(argv[i - 1], "--table") != 0;
    }
    bool history = verb && (cluster || access(argv[1], F_OK) != 0);
    return become(history ? "caucus-run" : "caucus-report", argv);
}

static int print_manual(void *request)
{
    (void)request;
    puts(".TH CAUCUS 1 \"\" \"caucus " CAUCUS_VERSION "\"\n.SH NAME\n"
         "caucus \\- Cluster-Aware Updating for Linux failover clusters\n"
         ".SH SYNOPSIS\n.B caucus\n.I COMMAND\n[ARGUMENT]...\n.SH COMMANDS");
    for (size_t i = 0; i < ARRAY_SIZE(commands); i++) {
        if (commands[i].name != NULL) {
            printf(".TP\n.B %s\n%s\n", commands[i].usage, commands[i].what);
        }
    }
    cau_options_man(stdout);
    puts(".PP\nProfiles and scenarios use the same names, with underscores instead of dashes. "
         "Flags of a single "
         "command, such as \\fB\\-\\-seed\\fR, \\fB\\-\\-out\\fR or \\fB\\-\\-resume\\fR, are "
         "listed by \\fBcaucus help\\fR \\fICOMMAND\\fR.");
    puts(
        ".SH WATCHING A RUN\nOn a terminal \\fBcaucus run\\fR shows a live view: one line per node "
        "with its state, how long it has been in it, and why it waits or failed. Above them are "
        "the elapsed time, the votes, and the number of failed nodes. \\fB\\-\\-progress\\fR "
        "prints one line per change of state instead, on a terminal or elsewhere.\n.PP\n"
        "\\fBcaucus simulate \\-\\-speed\\fR \\fIFACTOR\\fR shows a simulation the same way, "
        "at \\fIFACTOR\\fR simulated seconds per real second. Without a terminal it prints lines. "
        "Watching does not change the results.\n"
        ".SH ENVIRONMENT\n.TP\n.B NO_COLOR\nIf set, the view has no colours.\n"
        ".TP\n.B TERM\nIf unset or dumb, there is no live view.");
    puts(".SH EXIT STATUS");
    cau_help_exit_codes(stdout);
    puts("For \\fBscenario test\\fR and \\fBreplay\\fR, 1 means that something differs; for "
         "\\fBpolicy validate\\fR, that a requirement did not pass.");
    puts(".SH SEE ALSO\nEach command has a page of its own, such as \\fBcaucus\\-run\\fR(1).");
    return 0;
}

static int man(char **argv)
{
    static const struct cau_command command = {.name = "man",
                                               .usage = "man",
                                               .about = "Prints the manual page in roff format.",
                                               .run = print_manual};
    return cau_command_run(&command, NULL, argv + 1);
}

/* `difference` is NULL if all decisions are the same. */
static void print_replay_json(const char *path, const struct cau_replayed *replayed,
                              const char *difference)
{
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    json_begin_object(&json, NULL);
    json_put_string(&json, "File", path);
    json_put_bool(&json, "Same", difference == NULL);
    json_put_string(&json, "Difference", difference);
    if (difference == NULL) {
        json_put_uint(&json, "Events", replayed->events);
        json_put_uint(&json, "Actions", replayed->actions);
        json_put_bool(&json, "Ended", replayed->ended);
    }
    json_end(&json);
    puts(text.data);
}

static int replay_file(const char *path, bool json, bool *ret_found)
{
    CAU_OWNED char *why = NULL;
    size_t size;
    if (access(path, F_OK) != 0) {
        return 0;
    }
    *ret_found = true;
    CAU_OWNED char *text = cau_read_file(path, &size, &why);
    if (text == NULL) {
        return cau_fail("replay", CAU_EXIT_INPUT, "%s", why);
    }
    struct cau_replayed replayed;
    int result = cau_replay(text, size, NULL, &replayed, &why);
    if (result < 0) {
        return cau_fail("replay", CAU_EXIT_INPUT, "%s: %s", path, why);
    }
    if (json) {
        print_replay_json(path, &replayed, result > 0 ? why : NULL);
        return result > 0 ? CAU_EXIT_FAILED : 0;
    }
    cau_wrap_stream(&stdout);
    if (result > 0) {
        printf("%s: decisions differ\n%s\n", path, why);
        return CAU_EXIT_FAILED;
    }
    printf("%s: %" PRIu64 " events, %" PRIu64 " actions: all decisions are the same%s\n", path,
           replayed.events, replayed.actions,
           replayed.ended ? "" : "; the journal ends before the run does");
    return 0;
}

static cJSON *read_manifest(const char *dir)
{
    size_t size = 0;
    CAU_OWNED char *why = NULL, *path = xasprintf("%s/manifest.json", dir);
    CAU_OWNED char *text = cau_read_file(path, &size, &why);
    return text != NULL ? json_parse(text, size, &why) : NULL;
}

struct replay {
    const char *dir;
    bool json;
};

/* A run directory has one journal at its top, and one per further coordinator below. */
static int replay_dir(void *arguments)
{
    const struct replay *request = arguments;
    const char *dir = request->dir;
    JSON_OWNED *manifest = read_manifest(dir);
    const char *decider = json_get_string(manifest, "decider", NULL);
    if (decider != NULL) {
        return cau_fail("replay", CAU_EXIT_INPUT,
                        "%s: this run was decided by %s, which cannot be replayed; `sh %s/cmd.sh` "
                        "simulates it again",
                        dir, decider, dir);
    }
    bool found = false;
    CAU_OWNED char *path = xasprintf("%s/journal.ndjson", dir);
    int worst = replay_file(path, request->json, &found);
    for (unsigned i = 0; i < 1000; i++) { /* as many as a scenario may have */
        cau_replace(&path, xasprintf("%s/coordinators/%u/journal.ndjson", dir, i));
        int code = replay_file(path, request->json, &found);
        worst = worst == 0 ? code : worst;
    }
    return found ? worst
                 : cau_fail("replay", CAU_EXIT_INPUT,
                            "%s: not a run directory: it has no journal.ndjson", dir);
}

static int replay(char **argv)
{
    static const struct cau_flag flags[] = {
        CAU_OPERAND("DIR", "run directory", replay, dir),
        {"--format", "text|json", "output format; json is a line for each journal [text]",
         CAU_FLAG_SECOND, CAU_FLAG_AT(replay, json)},
    };
    static const struct cau_command command = {
        .name = "replay",
        .usage = "replay DIR",
        .about = "Replays the journals in the run directory DIR, which `caucus run` or `caucus "
                 "simulate --out` has written, and checks that Caucus makes the same decisions "
                 "again. It does not contact the cluster.",
        CAU_FLAGS(flags),
        .exit_codes = "0 all decisions are the same; 1 they differ; 64 usage error; 65 DIR cannot "
                      "be read or replayed.",
        .run = replay_dir,
    };
    if (argv[1] != NULL && argv[2] == NULL && !cau_is_help(argv[1])) {
        return replay_dir(&(struct replay){.dir = argv[1]}); /* its name may start with a dash */
    }
    return cau_command_run(&command, &(struct replay){0}, argv + 1);
}

static int dispatch(char **argv)
{
    const struct command *command = find(argv[0]);
    if (command != NULL) {
        return command->program != NULL ? become(command->program, argv) : command->run(argv);
    }
    const char *meant = meant_by(argv[0]);
    return meant != NULL
               ? cau_usage_error("", "%s: no such command; did you mean %s?", argv[0], meant)
               : cau_usage_error("", "%s: no such command; `caucus help` lists them", argv[0]);
}

/* `caucus help TOPIC`, `caucus help COMMAND...` */
static int help_on(char **words)
{
    cau_wrap_stream(&stdout);
    if (streq(words[0], "commands")) {
        list_commands(stdout);
        return 0;
    }
    if (streq(words[0], "options")) {
        cau_help_options(stdout, words[1] != NULL && streq(words[1], "--all"));
        return 0;
    }
    if (streq(words[0], "exit-codes")) {
        cau_help_exit_codes(stdout);
        return 0;
    }
    if (streq(words[0], "faults") || streq(words[0], "requirements")) {
        return become("caucus-sim", (char *[]){"help", words[0], NULL});
    }
    return dispatch(words[1] != NULL ? (char *[]){words[0], words[1], "--help", NULL}
                                     : (char *[]){words[0], "--help", NULL});
}

static bool is_list_parameter(const char *arg)
{
    const struct cau_option *option = *arg == '-' ? cau_option_find_any(arg + 1) : NULL;
    return option != NULL && option->cau != NULL &&
           (option->type == CAU_OPTION_NAMES || option->type == CAU_OPTION_TABLES);
}

int main(int argc, char **argv)
{
    cau_talk_begin();
    if (argc < 2) {
        help(stderr);
        return CAU_EXIT_USAGE;
    }
    bool is_help = strcmp(argv[1], "help") == 0;
    if (is_help && argc > 2 && argv[2][0] != '-') {
        return cau_talk_end(help_on(argv + 2));
    }
    if (is_help || cau_is_help(argv[1])) {
        cau_wrap_stream(&stdout);
        help(stdout);
        return cau_talk_end(0);
    }
    if (strcmp(argv[1], "--version") == 0) {
        puts("caucus " CAUCUS_VERSION);
        return cau_talk_end(0);
    }
    cau_powershell_join(argv, is_list_parameter);
    return cau_talk_end(dispatch(argv + 1));
}
