/* The process of a policy program, and the exchange of lines with it.
 *
 * A supervisor process stands between the caller and the program. It kills the program and all its
 * descendants as soon as the caller's end of their socket closes, so nothing stays behind even if
 * the caller is killed. */
#ifndef SIM_PROGRAM_CHILD_H
#define SIM_PROGRAM_CHILD_H

#include "core/util/text.h"

struct child;

/* Returns this process's child for the executable, and starts it on the first call. A failure to
 * start shows in the first exchange. Processes that are forked later may use the child, one at a
 * time. */
struct child *child_get(const char *path);

/* Sends `line`, and reads one line into `reply`, without its newline. Returns NULL, or what the
 * program has done wrong (malloc'd); `reply` then has whatever it printed. */
char *child_exchange(struct child *child, const struct cau_text *line, int64_t timeout_ms,
                     struct cau_text *reply);

/* Kills a faulty program, and waits until it is gone. */
void child_kill(struct child *child);

/* Closes the input of all children, gives each a second to exit, and then kills it. */
void child_stop_all(void);

#endif
