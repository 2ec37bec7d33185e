/* The helper's own program and environment. */
#ifndef NODE_SELF_H
#define NODE_SELF_H

#include <stdint.h>

/* FNV-1a over the file, or 0 if it cannot be read. It identifies a build of the helper, and is no
 * defence against forgery. */
uint64_t node_hash_file(const char *path);

/* Appends the standard directories to PATH: sudo's secure_path may lack /usr/local. */
void node_complete_path(void);

/* The message (malloc'd) for a helper that failed to execute itself with this errno. */
char *node_self_exec_error(int error);

#endif
