/* Runs a command, and prints the share of its CPU time that is spent while only one of its
 * processes can work. A process that waits for a processor counts as working, so other load on the
 * machine hardly changes that share. The command's output goes to stderr.
 *
 * usage: busy COMMAND WORD...
 */
#include "core/util/file.h"
#include "core/util/owned.h"
#include "core/util/strv.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define PERIOD_US     3000
#define PROCESSES_MAX 256u
#define FILE_MAX      65536u

struct snapshot {
    struct {
        long pid;
        uint64_t cpu_ns;
    } processes[PROCESSES_MAX];
    uint32_t count, runnable;
};

/* Returns the malloc'd text, or NULL if the process has ended. */
static char *read_proc(long pid, const char *name)
{
    CAU_OWNED char *path = xasprintf("/proc/%ld/task/%ld/%s", pid, pid, name);
    return cau_read_path(path, FILE_MAX, NULL);
}

static void add_tree(struct snapshot *snapshot, long pid)
{
    CAU_OWNED char *stat = read_proc(pid, "stat"), *times = read_proc(pid, "schedstat");
    CAU_OWNED char *children = read_proc(pid, "children");
    const char *name_end = stat != NULL ? strrchr(stat, ')') : NULL;
    if (name_end == NULL || times == NULL || children == NULL || snapshot->count == PROCESSES_MAX) {
        return;
    }
    snapshot->runnable += starts_with(name_end, ") R");
    snapshot->processes[snapshot->count].pid = pid;
    snapshot->processes[snapshot->count++].cpu_ns = strtoull(times, NULL, 10);
    long child;
    for (char *at = children; (child = strtol(at, &at, 10)) > 0;) {
        add_tree(snapshot, child);
    }
}

static uint64_t cpu_between(const struct snapshot *before, const struct snapshot *after)
{
    uint64_t sum = 0;
    for (uint32_t i = 0; i < after->count; i++) {
        sum += after->processes[i].cpu_ns;
        for (uint32_t k = 0; k < before->count; k++) {
            bool same = before->processes[k].pid == after->processes[i].pid;
            sum -= same ? before->processes[k].cpu_ns : 0;
        }
    }
    return sum;
}

int main(int argc, char **argv)
{
    if (argc < 2) {
        fputs("usage: busy COMMAND WORD...\n", stderr);
        return 64;
    }
    pid_t child = fork();
    if (child == 0) {
        dup2(STDERR_FILENO, STDOUT_FILENO);
        execvp(argv[1], argv + 1);
        _exit(127);
    }
    struct snapshot before = {0};
    uint64_t all = 0, alone = 0;
    int status = 0;
    while (child > 0 && waitpid(child, &status, WNOHANG) == 0) {
        struct snapshot now = {0};
        add_tree(&now, child);
        uint64_t used = cpu_between(&before, &now);
        all += used;
        alone += now.runnable <= 1 ? used : 0;
        before = now;
        usleep(PERIOD_US);
    }
    if (all == 0 || !WIFEXITED(status)) {
        fprintf(stderr, "busy: %s crashed, or /proc shows neither its times nor its children\n",
                argv[1]);
        return 70;
    }
    printf("%.4f\n", (double)alone / (double)all);
    return WEXITSTATUS(status);
}
