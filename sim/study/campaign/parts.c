/* See parts.h. */
#include "sim/study/campaign/parts.h"

#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "core/util/alloc.h"
#include "core/util/text.h"
#include "sim/study/campaign/slurm.h"

#include <inttypes.h>
#include <stdlib.h>

volatile sig_atomic_t sim_stop_signal;

static void on_signal(int number)
{
    sim_stop_signal = number;
}

void sim_catch_signals(void)
{
    struct sigaction action = {.sa_handler = on_signal};
    sigaction(SIGINT, &action, NULL);
    sigaction(SIGTERM, &action, NULL);
    sigaction(SIGHUP, &action, NULL);
}

int sim_end_by_signal(void)
{
    signal(sim_stop_signal, SIG_DFL);
    raise(sim_stop_signal);
    return CAU_EXIT_INTERNAL;
}

static int usage_error(const struct sim_parts *parts, const char *flag, const char *message)
{
    cau_say(parts->command, "%s: %s", flag, message);
    return CAU_EXIT_USAGE;
}

int sim_parts_parse_shard(void *into, const struct cau_flag *flag, const char *text)
{
    struct sim_parts *parts = (void *)((char *)into + flag->offset);
    uint64_t number = 0, of = 0;
    char first[32] = "";
    const char *slash = strchr(text, '/');
    snprintf(first, sizeof first, "%.*s", slash == NULL ? 0 : (int)(slash - text), text);
    if (slash == NULL || !cau_whole_read(slash + 1, 1, SIM_PARTS_MAX, &of) ||
        !cau_whole_read(first, 1, of, &number)) {
        return usage_error(parts, flag->name,
                           "must be I/N, part I of N, like 2/7; N is at most 100000");
    }
    parts->shard = (uint32_t)number;
    parts->shards = (uint32_t)of;
    parts->sharded = true;
    return 0;
}

int sim_parts_parse_scheduler(void *into, const struct cau_flag *flag, const char *text)
{
    struct sim_parts *parts = (void *)((char *)into + flag->offset);
    parts->scheduled = true;
    if (strcmp(text, "slurm") != 0) {
        return usage_error(parts, flag->name,
                           "must be slurm; with any other scheduler, use --shard and merge");
    }
    return 0;
}

int sim_parts_check_scheduler(const struct sim_parts *parts)
{
    char *why = NULL;
    if (parts->scheduled && slurm_check(&why) != 0) {
        return cau_say_why(parts->command, why, CAU_EXIT_INPUT);
    }
    return 0;
}

int sim_parts_schedule(const struct sim_parts *parts, const char *out, const char *const *arguments,
                       char ***ret_dirs)
{
    const struct slurm_job job = {arguments, out, parts->count, &sim_stop_signal};
    char *why = NULL;
    sim_catch_signals();
    int rc = slurm_run(&job, &why);
    if (rc != 0) {
        return rc < 0 ? cau_say_why(parts->command, why, CAU_EXIT_INPUT) : sim_end_by_signal();
    }
    char **dirs = xcalloc(parts->count + 1, sizeof *dirs);
    for (uint32_t i = 0; i < parts->count; i++) {
        dirs[i] = xasprintf("%s/parts/%" PRIu32, out, i + 1);
    }
    *ret_dirs = dirs;
    return 0;
}

void sim_parts_free(char **dirs)
{
    for (char **dir = dirs; dir != NULL && *dir != NULL; dir++) {
        free(*dir);
    }
    free(dirs);
}
