/* Locals that end with their block, however it is left: nothing is to be freed on each way out.
 *
 *     CAU_OWNED char *path = xasprintf("%s/log", folder);
 *     CAU_TEXT(line);
 *
 * Every one has a value from its beginning on; NULL is one. What is handed on is set to NULL. */
#ifndef CAU_OWNED_H
#define CAU_OWNED_H

#include "core/util/text.h"

#include <stdlib.h>

/* `end` gets the address of the variable. */
#define CAU_AT_END(end) __attribute__((cleanup(end)))

#define CAU_OWNED CAU_AT_END(cau_free_at)

/* `*old` is freed, and becomes `fresh`. */
static inline void cau_replace(char **old, char *fresh)
{
    free(*old);
    *old = fresh;
}

static inline void cau_free_at(void *at)
{
    void *memory;
    memcpy(&memory, at, sizeof(memory));
    free(memory);
}

/* An empty text. */
#define CAU_TEXT(name)                                                                             \
    CAU_AT_END(cau_text_done) struct cau_text name;                                                \
    cau_text_init(&(name))

#endif
