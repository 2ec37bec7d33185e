/* The commands that a session runs, each malloc'd. */
#ifndef REAL_SESSION_COMMAND_H
#define REAL_SESSION_COMMAND_H

#include "real-backend/coordinator/cluster.h"
#include "real-backend/coordinator/helper.h"

/* A node that the helper does not fit does nothing but print this, followed by its `uname -m`. */
#define SESSION_OTHER_MACHINE "machine "

/* In the reason why a helper was not started, this precedes a command that fixes the cause. */
#define SESSION_REMEDY "; fix it with: "

/* Starts the helper. Exit status 126 or 127: it is not there. */
char *session_start_command(const struct real_helper *helper, enum cluster_kind kind);

/* Stores the helper, whose `size` bytes come on standard input. */
char *session_copy_command(const struct real_helper *helper, size_t size);

/* argv of the ssh that runs `command` on `host`, a destination whose port is cut off here; for "",
 * of the helper on this machine. One block of pointers. */
char **session_argv(const struct real_cluster *cluster, char *host, char *command);

#endif
