/* See process.h. */
#include "core/util/process.h"

#include "core/util/file.h"
#include "core/util/owned.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

static void end_with(pid_t parent, int signal_number)
{
    prctl(PR_SET_PDEATHSIG, signal_number);
    if (getppid() != parent) { /* it has ended already */
        raise(signal_number);
    }
}

pid_t process_fork(void)
{
    fflush(NULL);
    pid_t parent = getpid(), child = fork();
    if (child == 0) {
        end_with(parent, SIGKILL);
    }
    return child;
}

void process_follow_parent(void)
{
    const char *parent = getenv(PROCESS_PARENT);
    if (parent != NULL) {
        end_with((pid_t)strtol(parent, NULL, 10), SIGTERM);
        unsetenv(PROCESS_PARENT);
    }
}

static int redirect(posix_spawn_file_actions_t *actions, struct process_stream stream, int number)
{
    if (stream.kind == PROCESS_NULL) {
        return posix_spawn_file_actions_addopen(actions, number, "/dev/null",
                                                number == STDIN_FILENO ? O_RDONLY : O_WRONLY, 0);
    }
    return stream.kind == PROCESS_FD ? posix_spawn_file_actions_adddup2(actions, stream.fd, number)
                                     : 0;
}

static int prepare(posix_spawn_file_actions_t *actions, const struct process *process)
{
    const struct process_stream streams[] = {process->in, process->out, process->err,
                                             process->extra};
    for (int i = 0; i < (int)ARRAY_SIZE(streams); i++) {
        int error = redirect(actions, streams[i], i <= STDERR_FILENO ? i : process->extra_number);
        if (error != 0) {
            return error;
        }
    }
    return process->directory != NULL
               ? posix_spawn_file_actions_addchdir_np(actions, process->directory)
               : 0;
}

static void isolate(posix_spawnattr_t *attributes)
{
    static const int reset[] = {SIGPIPE, SIGTERM, SIGCHLD, SIGINT, SIGHUP};
    sigset_t signals;
    sigemptyset(&signals);
    posix_spawnattr_setsigmask(attributes, &signals);
    for (size_t i = 0; i < ARRAY_SIZE(reset); i++) {
        sigaddset(&signals, reset[i]);
    }
    posix_spawnattr_setsigdefault(attributes, &signals);
    posix_spawnattr_setflags(attributes, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK |
                                             POSIX_SPAWN_SETSIGDEF);
}

pid_t process_start(const struct process *process)
{
    const char *name = process->program != NULL ? process->program : process->argv[0];
    CAU_OWNED char *program = process->sibling ? cau_beside(name) : xstrdup(name);
    if (program == NULL) {
        return -errno;
    }
    if (process->sibling) {
        CAU_OWNED char *self = xasprintf("%d", (int)getpid());
        setenv(PROCESS_PARENT, self, 1);
    }
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    posix_spawn_file_actions_init(&actions);
    posix_spawnattr_init(&attributes);
    if (process->isolated) {
        isolate(&attributes);
    }
    pid_t pid = -1;
    int error = prepare(&actions, process);
    if (error == 0) {
        error = posix_spawnp(&pid, program, &actions, &attributes, (char *const *)process->argv,
                             process->env != NULL ? (char *const *)process->env : environ);
    }
    unsetenv(PROCESS_PARENT);
    posix_spawn_file_actions_destroy(&actions);
    posix_spawnattr_destroy(&attributes);
    return error == 0 ? pid : -error;
}

pid_t process_open(const struct process *process, int *ret_output)
{
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0) {
        return -errno;
    }
    struct process piped = *process;
    piped.out = PROCESS_TO(ends[1]);
    pid_t pid = process_start(&piped);
    close(ends[1]);
    if (pid < 0) {
        close(ends[0]);
        return pid;
    }
    *ret_output = ends[0];
    return pid;
}

int process_wait(pid_t pid)
{
    int status;
    while (waitpid(pid, &status, 0) < 0) {
        if (errno != EINTR) {
            return -errno;
        }
    }
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

int process_run(const struct process *process)
{
    pid_t pid = process_start(process);
    return pid < 0 ? pid : process_wait(pid);
}

int process_capture(const struct process *process, size_t max, char **ret_output)
{
    int output = -1;
    size_t size;
    *ret_output = NULL;
    pid_t pid = process_open(process, &output);
    if (pid < 0) {
        return pid;
    }
    char *text = cau_read_all(output, max, &size);
    int error = text == NULL ? -errno : 0;
    close(output);
    int code = process_wait(pid);
    if (error < 0 || code < 0) {
        free(text);
        return error < 0 ? error : code;
    }
    *ret_output = text;
    return code;
}
