/* The front: `caucus COMMAND ...`, git-style.
 *
 * What needs only the core stands here. Commands of other folders are programs of their own beside
 * this one, so that a host that only executes runs needs no simulator. */
#include "core/cli/help.h"
#include "core/cli/options.h"
#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "core/driver/journal.h"
#include "core/util/file.h"
#include "core/util/json_cursor.h"
#include "core/util/owned.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

struct command {
    const char *name;    /* NULL: `what` is the title of the rows below it */
    const char *program; /* beside this one, or NULL: `run` */
    int (*run)(int argc, char **argv);
    const char *usage;
    const char *what;
};

static int policy(int argc, char **argv);
static int replay(int argc, char **argv);
static int report(int argc, char **argv);
static int man(int argc, char **argv);
static int made_or_said(int argc, char **argv);
static int become(const struct command *command, char **argv);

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

#define COMMANDS (sizeof commands / sizeof commands[0])

static const struct command *find(const char *name)
{
    for (size_t i = 0; i < COMMANDS; i++) {
        if (commands[i].name != NULL && strcmp(commands[i].name, name) == 0) {
            return &commands[i];
        }
    }
    return NULL;
}

/* The command whose name is most like this one, or NULL. */
static const char *meant_by(const char *name)
{
    const char *ret = NULL;
    for (size_t i = 0, best = 0; i < COMMANDS; i++) {
        size_t likeness = commands[i].name != NULL ? cau_likeness(name, commands[i].name) : 0;
        if (likeness > best) {
            best = likeness;
            ret = commands[i].name;
        }
    }
    return ret;
}

static void help(FILE *file)
{
    fputs("usage: caucus COMMAND [ARGUMENT]...\n\n"
          "Cluster-Aware Updating for Linux failover clusters.\n",
          file);
    for (size_t i = 0; i < COMMANDS; i++) {
        if (commands[i].name == NULL) {
            fprintf(file, "\n%s:\n", commands[i].what);
        } else {
            fprintf(file, "  caucus %s\n        %s\n", commands[i].usage, commands[i].what);
        }
    }
    fputs("\nMore help: `caucus help COMMAND`, `caucus help options`, `caucus help exit-codes`.\n"
          "`caucus --version` prints the version.\n",
          file);
}

static int wrong_use(const struct command *command)
{
    fprintf(stderr, "usage: caucus %s\n", command->usage);
    return CAU_EXIT_USAGE;
}

static bool wants_help(int argc, char **argv)
{
    return argc > 1 && (strcmp(argv[1], "--help") == 0 || strcmp(argv[1], "-h") == 0);
}

static int policy(int argc, char **argv)
{
    static const struct command elsewhere = {.name = "policy", .program = "caucus-sim"};
    const struct command *self = find("policy");
    static const char *const subs[] = {"set", "validate", "rare"};
    for (size_t i = 0; argc > 1 && i < sizeof(subs) / sizeof(subs[0]); i++) {
        if (strcmp(argv[1], subs[i]) == 0) {
            return become(&elsewhere, argv);
        }
    }
    if (argc == 1 || wants_help(argc, argv) || wants_help(argc - 1, argv + 1)) {
        fputs("usage: caucus policy explain [OPTION]\n"
              "       caucus policy set FILE NAME=VALUE...\n"
              "       caucus policy validate [PROFILE] --on SCENARIO [--require 'P(EVENT)<X']...\n"
              "       caucus policy rare [PROFILE] --on SCENARIO --require 'P(EVENT)<X'\n\n"
              "explain   describes one option of a run, or all of them\n"
              "set       changes options in a profile, or creates it\n"
              "validate  simulates many runs and estimates how likely each kind of failure is\n"
              "rare      does the same for failures as rare as one run in ten thousand\n\n"
              "`caucus policy COMMAND --help` says more.\n",
              argc == 1 ? stderr : stdout);
        return argc == 1 ? CAU_EXIT_USAGE : 0;
    }
    if (strcmp(argv[1], "explain") != 0) {
        cau_say("policy", "%s: must be explain, set, validate or rare", argv[1]);
        return CAU_EXIT_USAGE;
    }
    if (argc > 3) {
        return wrong_use(self);
    }
    const struct cau_option *option = argc == 3 ? cau_option_find_any(argv[2]) : NULL;
    if (argc == 3 && option == NULL) {
        char *why = cau_option_unknown("no such option; `caucus help options` lists them", argv[2]);
        cau_say("policy", "%s: %s", argv[2], why != NULL ? why : "no such option");
        free(why);
        return CAU_EXIT_USAGE;
    }
    cau_options_explain(stdout, option);
    return 0;
}

/* Runs are the simulator's, what they say is the report's. */
static int made_or_said(int argc, char **argv)
{
    bool says = argc > 1 && strcmp(argv[1], "report") == 0;
    const struct command other = {.name = argv[0],
                                  .program = says ? "caucus-report" : "caucus-sim"};
    return become(&other, argv);
}

/* `report list` means a directory of that name if there is one, unless a cluster follows. */
static int report(int argc, char **argv)
{
    static const char *const verbs[] = {"list", "show", "export", "keep"};
    bool verb = false, cluster = false;
    for (size_t i = 0; argc > 1 && i < sizeof verbs / sizeof verbs[0]; i++) {
        verb |= strcmp(argv[1], verbs[i]) == 0;
    }
    for (int i = 2; i < argc; i++) {
        cluster |= argv[i][0] != '-' && strcmp(argv[i - 1], "--format") != 0 &&
                   strcmp(argv[i - 1], "--table") != 0;
    }
    bool history = verb && (cluster || access(argv[1], F_OK) != 0);
    const struct command other = {.name = argv[0],
                                  .program = history ? "caucus-run" : "caucus-report"};
    return become(&other, argv);
}

static int man(int argc, char **argv)
{
    const struct command *self = find("man");
    if (wants_help(argc, argv)) {
        printf("usage: caucus %s\n%s\n", self->usage, self->what);
        return 0;
    }
    if (argc > 1) {
        return wrong_use(self);
    }
    puts(".TH CAUCUS 1 \"\" \"caucus " CAUCUS_VERSION "\"\n.SH NAME\n"
         "caucus \\- Cluster-Aware Updating for Linux failover clusters\n"
         ".SH SYNOPSIS\n.B caucus\n.I COMMAND\n[ARGUMENT]...\n.SH COMMANDS");
    for (size_t i = 0; i < COMMANDS; i++) {
        if (commands[i].name != NULL) {
            printf(".TP\n.B %s\n%s\n", commands[i].usage, commands[i].what);
        }
    }
    cau_options_man(stdout);
    puts(".PP\nProfiles and scenarios know these options under the same names. Flags of a single "
         "command, such as \\fB\\-\\-seed\\fR, \\fB\\-\\-out\\fR or \\fB\\-\\-resume\\fR, are "
         "listed by \\fBcaucus help\\fR \\fICOMMAND\\fR.");
    puts(
        ".SH WATCHING A RUN\nOn a terminal \\fBcaucus run\\fR shows a live view: one line per node "
        "with its state, how long it has been in it, and why it waits or failed. Above them are "
        "the elapsed time, the votes, and the number of failed nodes. \\fB\\-\\-progress\\fR "
        "prints one line per change of state instead, on a terminal or elsewhere.\n.PP\n"
        "\\fBcaucus simulate \\-\\-speed\\fR \\fIFACTOR\\fR shows a simulation the same way, "
        "\\fIFACTOR\\fR simulated seconds in one real second. Without a terminal it prints lines. "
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

static int replay_file(const char *path, bool *ret_found)
{
    char *why = NULL;
    size_t size;
    struct stat status;
    if (stat(path, &status) != 0) {
        return 0;
    }
    *ret_found = true;
    char *text = cau_read_file(path, &size, &why);
    if (text == NULL) {
        return cau_say_why("replay", why, CAU_EXIT_INPUT);
    }
    struct cau_replayed replayed;
    int result = cau_replay(text, size, NULL, &replayed, &why);
    free(text);
    if (result < 0) {
        cau_say("replay", "%s: %s", path, why != NULL ? why : "out of memory");
        free(why);
        return CAU_EXIT_INPUT;
    }
    if (result > 0) {
        printf("%s: decisions differ\n%s\n", path, why);
        free(why);
        return CAU_EXIT_FAILED;
    }
    printf("%s: %" PRIu64 " events, %" PRIu64 " actions: all decisions are the same%s\n", path,
           replayed.events, replayed.actions,
           replayed.ended ? "" : "; the journal ends before the run does");
    return 0;
}

/* Who else than the core decided the run in a directory, malloc'd; NULL: nobody. */
static char *other_decider(const char *dir)
{
    char path[PATH_MAX], *why = NULL, *who = NULL;
    size_t size = 0;
    snprintf(path, sizeof path, "%s/manifest.json", dir);
    CAU_OWNED char *text = cau_read_file(path, &size, &why);
    struct cau_json json;
    cau_json_init(&json, text != NULL ? text : "", text != NULL ? size : 0);
    bool more = cau_json_expect(&json, '{');
    while (more && who == NULL) {
        const char *key = "";
        size_t length = 0;
        more = cau_json_raw(&json, &key, &length) && cau_json_expect(&json, ':');
        bool found = length == strlen("decider") && memcmp(key, "decider", length) == 0;
        more = more && (found ? cau_json_string(&json, &who) : cau_json_skip(&json)) &&
               cau_json_take(&json, ',');
    }
    free(why);
    return who;
}

/* A run directory has one journal at its top, and one per further coordinator below. */
static int replay(int argc, char **argv)
{
    const struct command *self = find("replay");
    if (wants_help(argc, argv)) {
        printf("usage: caucus %s\n\nReplays a run's journals and checks that the core decides the "
               "same again. Exit code 1: it\ndoes not.\n",
               self->usage);
        return 0;
    }
    if (argc != 2) {
        return wrong_use(self);
    }
    bool found = false;
    char path[PATH_MAX], *who = other_decider(argv[1]);
    if (who != NULL) {
        cau_say("replay",
                "%s: this run was decided by %s, which cannot be replayed; `sh %s/cmd.sh` "
                "simulates it again",
                argv[1], who, argv[1]);
        free(who);
        return CAU_EXIT_INPUT;
    }
    snprintf(path, sizeof path, "%s/journal.ndjson", argv[1]);
    int worst = replay_file(path, &found);
    for (unsigned i = 0; i < 1000; i++) { /* as many as a scenario may have */
        snprintf(path, sizeof path, "%s/coordinators/%u/journal.ndjson", argv[1], i);
        int code = replay_file(path, &found);
        worst = worst == 0 ? code : worst;
    }
    if (!found) {
        cau_say("replay", "%s: not a run directory: it has no journal.ndjson", argv[1]);
        return CAU_EXIT_INPUT;
    }
    return worst;
}

/* Replaces this process by the program beside it. Packages keep the simulator that has SimGrid's
 * engine apart; where it is installed, it goes first. */
static int become(const struct command *command, char **argv)
{
    CAU_OWNED char *preferred =
        strcmp(command->program, "caucus-sim") == 0 ? cau_beside("caucus-simgrid") : NULL;
    if (preferred != NULL) {
        execv(preferred, argv);
    }
    CAU_OWNED char *program = cau_beside(command->program);
    if (program != NULL) {
        execv(program, argv);
    }
    cau_say(command->name, "the program %s is missing; install it beside caucus: %s",
            command->program, strerror(errno));
    return CAU_EXIT_INTERNAL;
}

static int dispatch(int argc, char **argv)
{
    const struct command *command = find(argv[0]);
    if (command == NULL) {
        const char *meant = meant_by(argv[0]);
        if (meant != NULL) {
            cau_say("", "%s: no such command; did you mean %s?", argv[0], meant);
        } else {
            cau_say("", "%s: no such command; `caucus help` lists them", argv[0]);
        }
        return CAU_EXIT_USAGE;
    }
    return command->program != NULL ? become(command, argv) : command->run(argc, argv);
}

/* `caucus help TOPIC`, `caucus help COMMAND...` */
static int help_on(char **words)
{
    static const struct {
        const char *name;
        void (*print)(FILE *file);
    } topics[] = {{"options", cau_help_options}, {"exit-codes", cau_help_exit_codes}};
    for (size_t i = 0; i < sizeof topics / sizeof topics[0]; i++) {
        if (strcmp(words[0], topics[i].name) == 0) {
            topics[i].print(stdout);
            return 0;
        }
    }
    char *command[] = {words[0], words[1] != NULL ? words[1] : "--help", "--help", NULL};
    return dispatch(words[1] != NULL ? 3 : 2, command);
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
    if (is_help || wants_help(argc, argv)) {
        help(stdout);
        return cau_talk_end(0);
    }
    if (strcmp(argv[1], "--version") == 0) {
        puts("caucus " CAUCUS_VERSION);
        return cau_talk_end(0);
    }
    return cau_talk_end(dispatch(argc - 1, argv + 1));
}
