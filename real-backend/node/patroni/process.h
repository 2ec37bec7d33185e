/* Recognizes Patroni by its command line. */
#ifndef NODE_PATRONI_PROCESS_H
#define NODE_PATRONI_PROCESS_H

#include "core/util/strv.h"

/* Adds the strings of a file such as /proc/PID/cmdline, which has a NUL after each. */
void patroni_read_strings(struct strv *ret, const char *file);

bool patroni_is_python(const char *program);

/* Returns the index of Patroni's program in "[PYTHON [OPTION]...] patroni [CONFIGURATION]", or -1
 * for any other command. */
int patroni_find_program(const struct strv *command);

/* Adds the ids of the processes that run Patroni on the node itself, and not in a container. */
void patroni_list_processes(struct strv *ret);

#endif
