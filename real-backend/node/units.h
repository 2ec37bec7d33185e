/* The systemd units that make up the cluster stack, those that stop with it, and other daemons. */
#ifndef NODE_UNITS_H
#define NODE_UNITS_H

#include "real-backend/node/base/job.h"

#define UNITS_START_MS ((cau_msec)10 * 60000) /* sbd may delay the start */

/* Adds the stack's active units, in the order of starting. Returns false if systemd did not answer
 * in time, so that the list may be incomplete. Without systemd, it adds none.
 *
 * Units that Caucus must not start are omitted: sbd, which follows Corosync and refuses a manual
 * start, and those that Pacemaker runs as resources. */
bool units_list_stack(struct strv *ret);

/* Like units_list_stack, followed by all active units that depend on those, directly or not. */
bool units_list_active(struct strv *ret);

struct units_daemons {
    struct strv active, failed;
    struct strv starting; /* also those that systemd is about to start again after a failure */
};

/* Lists the services that systemd runs for the machine itself: not the stack, Pacemaker's
 * resources, jobs of timers, transient units or those of a login. Returns false if systemd did not
 * answer. Without systemd, it lists none. */
bool units_list_daemons(struct units_daemons *ret);
void units_daemons_clear(struct units_daemons *daemons);

/* Returns the names of all failed units, separated by blanks (malloc'd). */
char *units_list_failed(void);

/* Has a unit of the stack failed, or sbd, without which Corosync does not start? */
bool units_stack_has_failed(void);

/* Is this unit a part of the stack itself? */
bool units_is_stack(const char *unit);

/* Runs `systemctl COMMAND UNIT...`, even after a cancel. Both are lists separated by spaces.
 * Returns NULL, or a malloc'd error message. */
char *units_systemctl(const char *command, const char *units, cau_msec limit_ms);

/* Starts the units, if there are any, and reports the outcome in the node's notes. `after` names
 * what has stopped them. */
void units_start_again(const char *units, const char *after);

#endif
