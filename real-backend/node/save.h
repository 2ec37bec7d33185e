/* What save.c and fetch.c share about the folders of runs on this node. */
#ifndef NODE_SAVE_H
#define NODE_SAVE_H

#include <stdbool.h>
#include <stddef.h>

bool stored_is_run(const char *run);
bool stored_is_name(const char *name);
bool stored_is_object(const char *text, size_t size);

/* A stored file, malloc'd, never with half of an append. NULL with errno. */
char *stored_read(const char *path, size_t *ret_size);

#endif
