/* The confinement of a run's scripts: a named profile that each node keeps for itself, so that a
 * coordinator chooses among what the node's owner allows.
 *
 * /etc/caucus/configurations/NAME, root's and writable by nobody else, is an object like
 *
 *     {"user": "patch", "path": "/usr/bin:/bin", "open_files": 1024, "processes": 64,
 *      "cpu_seconds": 600, "memory": 1073741824}
 *
 * All members are optional; a number that is not there, or 0, is no limit. How a script is confined
 * is left to util-linux: runuser and prlimit. */
#ifndef NODE_CONFINE_H
#define NODE_CONFINE_H

#include "core/util/strv.h"

/* Reads a profile, and adds the arguments to put before a command. The name "" confines nothing.
 * Returns NULL, or a message (malloc'd). */
char *confine_read(const char *name, struct strv *argv);

#endif
