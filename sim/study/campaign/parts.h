/* What commands share that split their work: the flags --shard, --scheduler and --parts, and
 * running all parts on Slurm. Functions return 0, or an exit code after a message. */
#ifndef SIM_PARTS_H
#define SIM_PARTS_H

#include "core/cli/flags.h"

#include <signal.h>

#define SIM_PARTS_MAX 100000

struct sim_parts {
    const char *command;    /* for messages */
    uint32_t shard, shards; /* this process makes part `shard`, from 1, of so many */
    uint32_t count;         /* of parts for the scheduler */
    bool sharded, scheduled;
};

#define SIM_PARTS_INIT(name)                                                                       \
    {                                                                                              \
        .command = (name), .shard = 1, .shards = 1, .count = 16                                    \
    }

int sim_parts_parse_shard(void *into, const struct cau_flag *flag, const char *text);
int sim_parts_parse_scheduler(void *into, const struct cau_flag *flag, const char *text);

/* Rows of a table of flags; `at` is the offset of a struct sim_parts. */
#define SIM_PARTS_FLAGS(at)                                                                        \
    {"--shard",     "I/N",          "run only part I of N; merge the parts afterwards",            \
     CAU_FLAG_CALL, .offset = (at), .take = sim_parts_parse_shard},                                \
        {"--scheduler",                                                                            \
         "slurm",                                                                                  \
         "run the parts as an array job on an existing Slurm cluster, wait for it and merge "      \
         "them. DIR and this program must be accessible on all its machines. Use Slurm's SBATCH_ " \
         "variables for any other job settings",                                                   \
         CAU_FLAG_CALL,                                                                            \
         .offset = (at),                                                                           \
         .take = sim_parts_parse_scheduler},                                                       \
    {                                                                                              \
        "--parts", "N", "number of parts for Slurm [16]", CAU_FLAG_WHOLE,                          \
            .size = sizeof(uint32_t), .offset = (at) + offsetof(struct sim_parts, count),          \
            .min = 1, .max = SIM_PARTS_MAX                                                         \
    }

/* Does the scheduler answer, if one was asked for? */
int sim_parts_check_scheduler(const struct sim_parts *parts);

/* Runs `caucus ARGUMENTS` for each part (see slurm.h), and waits. A signal cancels the job and ends
 * this process. *ret_dirs gets the directories of the parts, NULL-terminated. */
int sim_parts_schedule(const struct sim_parts *parts, const char *out, const char *const *arguments,
                       char ***ret_dirs);
void sim_parts_free(char **dirs);

/* After sim_catch_signals, SIGINT, SIGTERM and SIGHUP only set sim_stop_signal. */
extern volatile sig_atomic_t sim_stop_signal;
void sim_catch_signals(void);
int sim_end_by_signal(void);

#endif
