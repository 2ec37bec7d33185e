/* See slurm.h. `sbatch --wait` says the job's number at once and ends with the job; its tasks get
 * what they need as arguments of a script, so that no shell reads a name. */
#include "sim/study/campaign/slurm.h"

#include "core/util/file.h"
#include "core/util/owned.h"
#include "core/util/process.h"

#include <errno.h>
#include <poll.h>
#include <stdbool.h>
#include <string.h>
#include <unistd.h>

static const char script[] =
    "#!/bin/sh\n"
    "# One part of a study: OUT PARTS COMMAND...; Slurm says which.\n"
    "out=$1 parts=$2\n"
    "shift 2\n"
    "exec \"$@\" --out \"$out/parts/$SLURM_ARRAY_TASK_ID\" \\\n"
    "    --shard \"$SLURM_ARRAY_TASK_ID/$parts\" --jobs \"${SLURM_CPUS_PER_TASK:-1}\"\n";

static void cancel(const char *id)
{
    const char *const argv[] = {"scancel", id, NULL};
    if (*id != '\0') {
        process_run(&(struct process){.argv = argv, .out = PROCESS_DEV_NULL});
    }
}

/* Takes down the job's number, which comes first, and waits for the end of it. */
static int attend(const struct slurm_job *job, pid_t pid, int output, char id[64])
{
    size_t size = 0;
    for (;;) {
        struct pollfd wait = {.fd = output, .events = POLLIN};
        if (*job->stop != 0) {
            kill(pid, SIGTERM);
            id[strcspn(id, ";\n")] = '\0';
            cancel(id);
            return 1;
        }
        if (poll(&wait, 1, -1) < 0) {
            continue; /* a signal: looked at above */
        }
        char rest[256];
        ssize_t n =
            size + 1 < 64 ? read(output, id + size, 63 - size) : read(output, rest, sizeof rest);
        if (n <= 0) {
            return 0;
        }
        size += size + 1 < 64 ? (size_t)n : 0;
        id[size < 63 ? size : 63] = '\0';
    }
}

static int submit(const struct slurm_job *job, const char *const *argv, char **reterr_why)
{
    int output = -1;
    char id[64] = "";
    pid_t pid = process_open(&(struct process){.argv = argv}, &output);
    if (pid < 0) {
        *reterr_why = xasprintf("sbatch: %s", strerror(-pid));
        return pid;
    }
    int rc = attend(job, pid, output, id);
    close(output);
    if (process_wait(pid) != 0 && rc == 0) {
        id[strcspn(id, ";\n")] = '\0';
        *reterr_why = *id == '\0' ? xasprintf("sbatch: the job was refused")
                                  : xasprintf("a task of job %s has failed; see %s/parts/*.log", id,
                                              job->out);
        return -EIO;
    }
    return rc;
}

int slurm_check(char **reterr_why)
{
    static const char *const argv[] = {"sinfo", "--noheader", NULL};
    int rc = process_run(
        &(struct process){.argv = argv, .out = PROCESS_DEV_NULL, .err = PROCESS_DEV_NULL});
    if (rc < 0) {
        *reterr_why = xasprintf("--scheduler slurm: sinfo, a command of Slurm, cannot be run: "
                                "%s",
                                strerror(-rc));
        return rc;
    }
    if (rc > 0) {
        *reterr_why =
            xasprintf("--scheduler slurm: Slurm does not respond; run `sinfo` for details");
        return -ENOTCONN;
    }
    return 0;
}

int slurm_run(const struct slurm_job *job, char **reterr_why)
{
    CAU_OWNED char *folder = xasprintf("%s/parts", job->out);
    CAU_OWNED char *path = xasprintf("%s/task.sh", folder);
    CAU_OWNED char *program = cau_beside("caucus");
    if (program == NULL) {
        *reterr_why = xasprintf("cannot find the program caucus: %s", strerror(errno));
        return -ENOENT;
    }
    CAU_OWNED char *parts = xasprintf("%u", job->parts);
    CAU_OWNED char *array = xasprintf("--array=1-%u", job->parts);
    CAU_OWNED char *log = xasprintf("--output=%s/%%a.log", folder);
    const char *const head[] = {"sbatch", "--wait", "--parsable", "--job-name=caucus",
                                array,    log,      path,         job->out,
                                parts,    program};
    size_t head_count = ARRAY_SIZE(head), count = 0;
    while (job->arguments[count] != NULL) {
        count++;
    }
    CAU_OWNED const char **argv = xcalloc(head_count + count + 1, sizeof *argv);
    *reterr_why = NULL;
    memcpy(argv, head, sizeof head);
    memcpy(argv + head_count, job->arguments, count * sizeof *argv);
    int rc = cau_make_dirs(folder, 0777);
    rc = rc < 0 ? rc : cau_file_replace(path, 0755, script, strlen(script));
    if (rc < 0) {
        *reterr_why = xasprintf("%s: %s", path, strerror(-rc));
        return rc;
    }
    return submit(job, argv, reterr_why);
}
