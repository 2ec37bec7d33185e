/* Memory allocation. There is one rule: running out of memory prints a message and aborts.
 *
 * That is safe, because the journal makes a dead coordinator resumable, and the helper reports a
 * job that died as failed. So these functions never return NULL, and callers do not check. Code
 * that reads input must limit its size first. Release the memory with free(). */
#ifndef CAU_ALLOC_H
#define CAU_ALLOC_H

#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define ARRAY_SIZE(array) (sizeof(array) / sizeof((array)[0]))

#define CAU_ALLOCATES __attribute__((returns_nonnull, warn_unused_result))

_Noreturn void out_of_memory(void);

/* The machine's memory in bytes, or the limit of this process if that is lower. */
uint64_t memory_limit(void);

/* Would a block of this size be granted now? For sizes that follow from numbers in the input. */
bool can_allocate(uint64_t size);

/* A size of zero is allowed. */
void *xmalloc(size_t size) CAU_ALLOCATES;
void *xcalloc(size_t count, size_t size) CAU_ALLOCATES;
void *xrealloc(void *block, size_t size) CAU_ALLOCATES;
void *xreallocarray(void *block, size_t count, size_t size) CAU_ALLOCATES;

/* Copies `count` elements. `data` may be NULL if there are none. */
void *xmemdup(const void *data, size_t count, size_t size) CAU_ALLOCATES;

char *xstrdup(const char *text) CAU_ALLOCATES;
char *xstrndup(const char *text, size_t size) CAU_ALLOCATES;
char *xasprintf(const char *format, ...) __attribute__((format(printf, 1, 2))) CAU_ALLOCATES;
char *xvasprintf(const char *format, va_list args)
    __attribute__((format(printf, 1, 0))) CAU_ALLOCATES;

/* Appends a zeroed element to an array, and yields its address:
 *
 *     *ARRAY_APPEND(list->items, list->count) = item;
 *
 * The capacity follows from the count: it doubles at each power of two. So the array must start as
 * NULL and grow only in this way. Lowering the count is allowed. Both arguments are evaluated more
 * than once, and the value that is assigned must not use them. */
#define ARRAY_APPEND(array, count)                                                                 \
    ((array) = array_grow((array), (count), sizeof(*(array))), &(array)[(count)++])

void *array_grow(void *array, size_t count, size_t size) CAU_ALLOCATES;

/* Passes on the result of a library call that returns NULL only when memory is out. */
void *xcheck(void *block) CAU_ALLOCATES;

#endif
