/* Lets an outside program decide a simulated run; see core/manual/OWN-POLICY.md.
 *
 *     program.c     the rules of the rival: when the program is asked, and what its reply does
 *     message.c     what it is told
 *     reply.c       what it may answer
 *     child.c       its process, which serves one run after the other
 *     supervisor.c  the process that cleans up after it */
#ifndef SIM_PROGRAM_H
#define SIM_PROGRAM_H

#include "core/util/owned.h"
#include "sim/run/run.h"

/* Starts the decider's program in this process, unless it runs already or the decider is none. A
 * process that forks for each run calls this first, so that all runs share one program. */
void program_start(const struct cau_decider_ops *decider);

/* Ends all programs that this process has started. */
void program_stop_all(void);

/* Returns why the file cannot be a program (malloc'd), or NULL. */
char *program_check_file(const char *path);

/* The conversation with a program during one run. */
struct program_run;

/* If the decider of `options` is a program, connects it to that run by changing `options`.
 * Otherwise returns NULL, which the functions below accept. Free it after the run. */
struct program_run *program_attach(struct sim_run_options *options);
void program_run_free(struct program_run **program);
#define PROGRAM_RUN CAU_AT_END(program_run_free) struct program_run

/* Returns NULL, or the program's fault with the seed and the last exchange, in at most
 * PROGRAM_ERROR_MAX bytes. The result of such a run is meaningless. */
const char *program_error(const struct program_run *program);
#define PROGRAM_ERROR_MAX 1400

/* Is this decider an outside program? */
bool program_is_decider(const struct cau_decider_ops *decider);

/* Returns false if another run with the same events might get other replies. */
bool program_is_deterministic(const struct program_run *program);

#endif
