/* The two changes that a run makes to a node's files. Both outlast a restart and the coordinator.
 *
 * A ban is the tag nofailover, and noloadbalance keeps clients away. Patroni reads tags only from
 * its own configuration, so a marked block is appended to that, or added as a file if it is a
 * directory. Removing it restores the former bytes.
 *
 * A hold is a drop-in with a condition that never holds. systemd then skips each start of the unit,
 * at boot or by a package's script, without reporting a failure.
 *
 * Each function that changes something returns NULL, or a malloc'd message. */
#ifndef NODE_PATRONI_FILES_H
#define NODE_PATRONI_FILES_H

#include <stdbool.h>

bool patroni_has_block(void);

/* Returns whether the configuration has a ban, even one that a person has waived. */
bool patroni_has_ban(void);

/* Returns whether it has a ban, and its owner's tags had barred it from promotion. */
bool patroni_is_barred(void);

/* Adds the block with a ban, unless there is one. With the id "", the block has only noloadbalance.
 * Patroni is not reloaded. */
char *patroni_add_ban(const char *id);
char *patroni_remove_ban(void);

/* Tries a ban on a copy of the configuration. */
char *patroni_try_ban(void);

enum patroni_hold { PATRONI_NOT_HELD, PATRONI_HELD_STOPPED, PATRONI_HELD_RUNNING };

/* Returns whether there is a hold, and whether Patroni was running when it began. */
enum patroni_hold patroni_read_hold(void);

/* Adds a hold unless there is one. Patroni is not stopped. */
char *patroni_add_hold(void);
char *patroni_remove_hold(void);

/* Returns the path of the drop-in, malloc'd. */
char *patroni_hold_path(void);

#endif
