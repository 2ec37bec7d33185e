/* What a command line says over the policy of a scenario: a profile, and over it options, as
 * `--set NAME=VALUE` or as flags of their own. */
#ifndef SIM_OVER_H
#define SIM_OVER_H

#include "core/cli/flags.h"
#include "sim/study/durations.h"

#define SIM_OVER_MAX 256u

struct sim_over {
    const char *profile;          /* or NULL */
    char *settings[SIM_OVER_MAX]; /* each "policy.NAME=VALUE"; malloc'd */
    size_t count;
    struct cau_option_rows flags;   /* the options that were given as flags of their own */
    const char *assume;             /* the name of a set of example failure rates, or NULL */
    struct sim_durations durations; /* for these two see sim_over_apply */
    bool coordinator_outside;
};

/* For a table of flags (cau_flag.take, cau_flags.option): what is read into begins with a struct
 * sim_over. */
int sim_over_set(void *into, const struct cau_flag *flag, const char *text);
int sim_over_durations(void *into, const struct cau_flag *flag, const char *text);
int sim_over_option(void *into, const struct cau_option *option, const char *text);

/* The flags that each such command has. */
#define SIM_OVER_FLAGS                                                                             \
    {"--profile", "FILE", "options in a file, as for `caucus run`; they override the scenario's",  \
     CAU_FLAG_TEXT, .offset = offsetof(struct sim_over, profile)},                                 \
        {"--assume", SCENARIO_ASSUMPTIONS,                                                         \
         "add example failure rates where the scenario has none", CAU_FLAG_WORD,                   \
         .offset = offsetof(struct sim_over, assume)},                                             \
        {"--durations", "NAME=TIME,...",                                                           \
         "your own figures, unless a capture has measured them: install (all updates of a node), " \
         "restart, operation (a stop, start or promotion of a service), fencing",                  \
         CAU_FLAG_CALL, .take = sim_over_durations},                                               \
        {"--coordinator-outside", NULL,                                                            \
         "if the scenario's first coordinator runs on a node, move it to a host at the same site", \
         CAU_FLAG_TRUTH, .offset = offsetof(struct sim_over, coordinator_outside)},                \
    {                                                                                              \
        "--set", "NAME=VALUE...",                                                                  \
            "the same as --NAME VALUE. NAME may also be a key of a scenario file, as in "          \
            "'nodes[0].boot=3m', or start=2027-01-09 for the day on which the run starts",         \
            CAU_FLAG_CALL, .take = sim_over_set                                                    \
    }

/* Rewrites "policy.max_failed_nodes: ..." in `*why` (malloc'd) to "--max-failed-nodes: ...", if the
 * command line has that flag. */
void sim_over_name_flag(const struct sim_over *over, char **why);

/* The option that a setting names, or NULL. */
const struct cau_option *sim_over_option_of(const char *setting);

/* A value of an option, which may be NULL, without its secrets; malloc'd. */
char *sim_over_redact(const struct cau_option *option, const char *value);

/* What a summary calls the policy. */
const char *sim_over_name(const struct sim_over *over);

/* Reading a scenario with the result prints notes about replaced values, as `command`. */
struct scenario_over sim_over_of(const struct sim_over *over, const char *command);

/* Applies --durations and --coordinator-outside to a scenario that has been read. Prints a note
 * about each figure that has no effect, unless `command` is NULL. */
void sim_over_apply(const struct sim_over *over, struct scenario *scenario, const char *command);
void sim_over_done(struct sim_over *over);

#endif
