/* `caucus lock take ... -- COMMAND`: the lock is held as long as a command runs. */
#ifndef RUN_HOLD_H
#define RUN_HOLD_H

#include "real-backend/run/lock/grip.h"

/* From now on a signal that asks to end ends what is waited for, and is passed on to the command.
 */
void run_hold_catch_signals(void);

/* As whom this process takes a lock: whoever holds it for the command that we are part of, else the
 * account. */
struct cau_guid run_hold_self(const struct cau_lock *lock);

/* Takes the lock under a key of its own, runs the command, frees the lock. Returns the command's
 * exit code, 128 and its signal, or an exit code of ours after a sentence. */
int run_hold(struct grip *grip, char **argv);

#endif
