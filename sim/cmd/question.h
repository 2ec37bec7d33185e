/* What `forecast`, `verify` and `tune` have in common: a scenario file or a live cluster, the
 * policy to simulate on it, and the flags that select the runs. */
#ifndef SIM_CMD_QUESTION_H
#define SIM_CMD_QUESTION_H

#include "sim/study/again.h"

/* Must be the first member of what a command's flags are read into. */
struct question {
    struct sim_over over; /* must be first */
    const char *command;  /* for messages */
    const char *subject, *out;
    const char *engine; /* NULL: question_engine chooses */
    uint64_t seed;
    uint32_t jobs;
    bool seed_given, json;
    bool file_only; /* the subject is never taken for a cluster */
};

/* clang-format off */
#define QUESTION_FLAGS                                                                             \
    SIM_OVER_FLAGS,                                                                                \
    {"--seed", "N", "selects the random conditions [the scenario's]",                              \
     .given_offset = offsetof(struct question, seed_given),                                        \
     CAU_FLAG_NUMBER(question, seed, 0, UINT64_MAX)},                                              \
    {"--jobs", "N", "processes; the answer does not depend on it [one for each processor]",        \
     CAU_FLAG_NUMBER(question, jobs, 1, 1024)}
#define QUESTION_ENGINE_FLAG                                                                       \
    {"--engine", "heap|simgrid",                                                                   \
     "simgrid models shared links, heap is faster [simgrid if shared links change the duration "   \
     "by more than 5 %]", CAU_FLAG_WORD, CAU_FLAG_AT(question, engine)}
#define QUESTION_FORMAT_FLAG                                                                       \
    {"--format", "text|json", "what to print on stdout", CAU_FLAG_SECOND,                          \
     CAU_FLAG_AT(question, json)}
/* clang-format on */

#define QUESTION_CLUSTER_HELP                                                                      \
    "A name that is no file, has no slash and does not end in .json is a CLUSTER, as for\n"        \
    "`caucus run`. It is captured first, which changes nothing.\n"

struct question question_new(const char *command);

/* For cau_flags.word. */
int question_set_subject(void *into, const char *word);

/* Whatever cannot be meant as a file is the address of a cluster. */
bool question_is_live(const struct question *question);

/* Reads the file or captures the cluster, with the given options as its policy, and fills in the
 * seed. Returns 0, or an exit code after a message. */
int question_load(struct question *question, struct scenario **ret);

/* How `caucus simulate` replays one of its runs; without a `scenario` for a live cluster. */
struct sim_again question_again(const struct question *question);

/* The engine for this scenario. If shared links matter and it leaves them out, `*ret_note` is a
 * message that says so (malloc'd); otherwise NULL. */
const char *question_engine(const struct question *question, const struct scenario *scenario,
                            char **ret_note);

#endif
