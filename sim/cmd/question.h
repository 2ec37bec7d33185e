/* What the commands that simulate have in common: a scenario file or a live cluster, the policy to
 * simulate on it, the flags that select the runs, and the directory of --out. Unless noted,
 * functions return 0, or an exit code after a message. */
#ifndef SIM_CMD_QUESTION_H
#define SIM_CMD_QUESTION_H

#include "analysis/output/output.h"
#include "core/cli/command.h"
#include "core/driver/output.h"
#include "core/driver/password.h"
#include "sim/cmd/scenario/scenario.h"
#include "sim/rivals/rivals.h"
#include "sim/study/again.h"
#include "sim/study/evidence.h"

/* Must be the first member of what a command's flags are read into. */
struct question {
    struct sim_over over;     /* must be first */
    const char *command;      /* for messages */
    const char *command_line; /* all of it, quoted for a shell */
    char *const *arguments;   /* those after the name of the command */
    char *file_name; /* NAME.json for a bare name, which other commands would take for a host */
    const char *subject, *out;
    const char *engine_flag; /* the value of --engine; NULL: question_engine chooses */
    const char *decider;     /* as given */
    struct rival_decider who;
    struct added_faults faults;
    bool saves_options;        /* for a real run, so they have effects beyond the simulation */
    struct scenario *scenario; /* set by question_load */
    struct strv designs;       /* the scenarios that --vary compares, as --out saves them */
    uint32_t baseline;         /* the index of the one that the others are compared with */
    uint64_t seed;
    uint32_t jobs;
    bool seed_given, json, details;
    char *saved_name; /* of the scenario in `out` */
    bool is_derived;  /* `caucus simulate` would read another scenario from the subject */
    bool file_only;   /* the subject is never taken for a cluster */
};

/* clang-format off */
#define QUESTION_SUBJECT                                                                           \
    CAU_OPERAND("SCENARIO or CLUSTER", "scenario or cluster", question, subject)
#define QUESTION_FLAGS                                                                             \
    SIM_OVER_FLAGS,                                                                                \
    {"--seed", "N", "seed of the random number generator [from the scenario]",                     \
     .given_offset = offsetof(struct question, seed_given),                                        \
     CAU_FLAG_NUMBER(question, seed, 0, UINT64_MAX)},                                              \
    {"--jobs", "N", "number of processes; does not affect the results [one per processor]",        \
     CAU_FLAG_NUMBER(question, jobs, 1, 1024)}
#define QUESTION_ENGINE_FLAG                                                                       \
    {"--engine", "heap|simgrid",                                                                   \
     "simgrid models transfers that share a network link; heap does not, but is faster "           \
     "[simgrid if shared links change the duration by more than 5 %]",                             \
     CAU_FLAG_WORD, CAU_FLAG_AT(question, engine_flag)}
#define QUESTION_FORMAT_FLAG                                                                       \
    {"--format", "text|json", "output format [text]", CAU_FLAG_SECOND,                             \
     CAU_FLAG_AT(question, json)}
#define QUESTION_DETAILS_FLAG(what)                                                                \
    {"--details", NULL, "on a terminal, print the whole " what ", as in a pipe", CAU_FLAG_TRUTH,   \
     CAU_FLAG_AT(question, details)}
/* clang-format on */

#define QUESTION_CLUSTER_HELP                                                                      \
    "A name without a slash or the ending .json is a CLUSTER, unless an example has it and no "    \
    "host does. Caucus then logs in and reads the cluster's "                                      \
    "configuration first (see `caucus capture`), without changing anything."
#define QUESTION_SUBJECT_HELP                                                                      \
    "SCENARIO is a file that describes a cluster, or an installed example such as shop. CLUSTER "  \
    "is as in `caucus run`, and is only read."
#define QUESTION_OPTIONS_HELP                                                                      \
    "Options of a run, such as --max-failed-nodes 1, are accepted too; `caucus help options` "     \
    "lists them."

#define QUESTION_FAULT_FLAG                                                                        \
    {                                                                                              \
        "--fault", "KIND[:KEY=VALUE,...]...",                                                      \
            "add a fault to the scenario, such as site_power:site=east,at=40m; `caucus help "      \
            "faults` lists the kinds and keys",                                                    \
            CAU_FLAG_CALL, .take = question_add_fault                                              \
    }
int question_add_fault(void *into, const struct cau_flag *flag, const char *text);

/* Runs a command as cau_command_run does, and frees the question afterwards. */
int question_run(const struct cau_command *command, struct question *question, char **args);

/* Whatever cannot be meant as a file is the address of a cluster. */
bool question_is_live(const struct question *question);

/* Is the subject a bare name such as `shop`, for which an example is installed? */
bool question_is_example(const struct question *question);

/* Reads the file or captures the cluster, with the given options as its policy, and fills in the
 * scenario, the seed and who decides. */
int question_load(struct question *question);

/* Can the subject be read again? A cluster or a pipe cannot. */
bool question_has_file(const struct question *question);

/* Reads a further file with the question's faults and with `over`, and prints no notes. An error
 * message begins with `context`. */
int question_read_file(const struct question *question, const char *path,
                       const struct sim_over *over, const char *context, struct scenario **ret);

/* For the advice in a verdict. Verdicts go into pages, so the command line is omitted if it may
 * hold a secret. */
struct sim_subject question_subject(const struct question *question);

/* The options that differ from their defaults, without secrets; malloc'd. */
char *question_options(const struct question *question);

/* The fields "Options" and "Version". */
void question_output_origin(struct output *out, const struct question *question);

/* How `caucus simulate` replays one of its runs; without a `scenario` for a live cluster. */
struct sim_again question_again(const struct question *question);

/* The engine for this scenario. If shared links matter and it leaves them out, `*ret_note` is a
 * message that says so (malloc'd); otherwise NULL. */
enum engine_id question_engine(const struct question *question, const struct scenario *scenario,
                               char **ret_note);

/* Policies that are compared share one engine. Changes `*engine` from ENGINE_HEAP if this scenario
 * needs SimGrid. `notes` starts empty, and gets one line if shared links are left out. */
void question_choose_engine(const struct question *question, const struct scenario *scenario,
                            enum engine_id *engine, struct cau_text *notes);

/* Checks that the files of `groups` (see output.h), and those of inputs.h, may be written to the
 * directory of --out, if there is one. */
int question_check_out(const struct question *question, unsigned groups);

/* Creates it and keeps other commands out of it, or creates the subdirectory `name` in it. */
int question_create_out(const struct question *question, const char *name);

/* Writes a file in it. */
int question_write(const struct question *question, const char *name, const char *text);

#endif
