/* See child.h. */
#include "sim/study/child.h"

#include "core/util/file.h"

#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#define OUTPUT_MAX ((size_t)256 << 20) /* as of a scenario file */

int sim_child_start(const char *const *argv, bool quiet, pid_t *ret_pid, int *ret_output)
{
    posix_spawn_file_actions_t actions;
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0) {
        return -errno;
    }
    int error = posix_spawn_file_actions_init(&actions);
    if (error == 0) {
        error = posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
        if (error == 0 && quiet) {
            error =
                posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
        }
        if (error == 0) {
            error = posix_spawnp(ret_pid, argv[0], &actions, NULL, (char *const *)argv, environ);
        }
        posix_spawn_file_actions_destroy(&actions);
    }
    close(ends[1]);
    if (error != 0) {
        close(ends[0]);
        return -error;
    }
    *ret_output = ends[0];
    return 0;
}

int sim_child_wait(pid_t pid)
{
    int status = 0;
    while (waitpid(pid, &status, 0) < 0) {
        if (errno != EINTR) {
            return -errno;
        }
    }
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

int sim_child_run(const char *const *argv, bool quiet, char **ret_output)
{
    pid_t pid = 0;
    int pipe_end = -1;
    size_t size = 0;
    int rc = sim_child_start(argv, quiet, &pid, &pipe_end);
    if (rc < 0) {
        return rc;
    }
    char *output = cau_read_all(pipe_end, OUTPUT_MAX, &size);
    int read_error = output == NULL ? -errno : 0;
    close(pipe_end);
    rc = sim_child_wait(pid);
    if (ret_output != NULL) {
        *ret_output = output;
    } else {
        free(output);
    }
    return read_error < 0 ? read_error : rc;
}
