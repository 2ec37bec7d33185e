/* The process that starts a policy program and cleans up after it; see child.h. */
#ifndef SIM_PROGRAM_SUPERVISOR_H
#define SIM_PROGRAM_SUPERVISOR_H

/* Runs in a forked process. Starts the program with `in` and `out` as its standard input and
 * output, and waits until it exits or `socket` is closed. Then kills all that is left, and sends an
 * int to `socket`: the result of process_wait, or -errno if the program could not be started. */
_Noreturn void supervisor_run(const char *path, int in, int out, int socket);

#endif
