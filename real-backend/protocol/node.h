/* Paths, limits and rules for names on a node that the coordinator must know, too. */
#ifndef PROTOCOL_NODE_H
#define PROTOCOL_NODE_H

#include <stdbool.h>
#include <stddef.h>

/* Where things are on a node; NODE_STATE outlives a boot, NODE_RUN does not. */
#define NODE_STATE "/var/lib/caucus"
#define NODE_RUN   "/run/caucus"

/* Until the next boot: the restart that is needed has to go through the firmware. */
#define NODE_FIRMWARE NODE_RUN "/firmware-required"

#define NODE_OUTPUT_MAX (64u << 20) /* of a tool's standard output, and so of a CIB */

/* A name of letters, digits, ".", "_" and "-", of which it begins with no dot or minus? */
bool node_is_name(const char *name, size_t max);

#endif
