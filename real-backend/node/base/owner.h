/* Checks that no other account can change a file or the path to it. core/util/trust.h looks users
 * up by name, which a static program cannot do on another distribution. */
#ifndef NODE_OWNER_H
#define NODE_OWNER_H

/* Each takes an absolute path, and returns NULL or a message (malloc'd) with the remedy. */

/* Everything on the path must belong to root. */
char *node_check_owner(const char *path);

/* The same, and it must be a regular file. */
char *node_check_file(const char *path);

/* For a program that the user named: it may also belong to the account that logged in, and be
 * writable by its owner's private group. A missing program passes; starting it will fail. */
char *node_check_program(const char *path);

#endif
