/* Runs another program without a shell, and reads its standard output. */
#ifndef SIM_CHILD_H
#define SIM_CHILD_H

#include <stdbool.h>
#include <sys/types.h>

/* Starts argv[0], which is looked up in PATH unless it has a slash. Its standard error is ours, or
 * is discarded if `quiet`. The caller closes *ret_output. Returns 0 or -errno. */
int sim_child_start(const char *const *argv, bool quiet, pid_t *ret_pid, int *ret_output);

/* Returns its exit code, 128 plus the signal that ended it, or -errno. */
int sim_child_wait(pid_t pid);

/* Both of the above. `ret_output` (malloc'd) may be NULL. */
int sim_child_run(const char *const *argv, bool quiet, char **ret_output);

#endif
