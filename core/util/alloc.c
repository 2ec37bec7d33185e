/* See alloc.h. */
#include "core/util/alloc.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#define SMALL_BLOCK (64u << 20) /* bytes; not worth the system calls */

void out_of_memory(void)
{
    fprintf(stderr, "%s: out of memory\n", program_invocation_short_name);
    abort();
}

uint64_t memory_limit(void)
{
    struct rlimit limit = {.rlim_cur = RLIM_INFINITY};
    uint64_t machine = (uint64_t)sysconf(_SC_PHYS_PAGES) * (uint64_t)sysconf(_SC_PAGESIZE);

    getrlimit(RLIMIT_AS, &limit);
    return limit.rlim_cur < machine ? limit.rlim_cur : machine;
}

bool can_allocate(uint64_t size)
{
    if (size < SMALL_BLOCK) {
        return true;
    }
    size_t padded = (size_t)size + SMALL_BLOCK; /* leave room for what the caller needs next */
    void *block =
        size < memory_limit() && padded > size
            ? mmap(NULL, padded, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0)
            : MAP_FAILED;
    return block != MAP_FAILED && munmap(block, padded) == 0;
}

void *xcheck(void *block)
{
    if (block == NULL) {
        out_of_memory();
    }
    return block;
}

void *xmalloc(size_t size)
{
    return xcheck(malloc(size > 0 ? size : 1));
}

void *xcalloc(size_t count, size_t size)
{
    return xcheck(calloc(count > 0 ? count : 1, size > 0 ? size : 1));
}

void *xrealloc(void *block, size_t size)
{
    return xcheck(realloc(block, size > 0 ? size : 1));
}

void *xreallocarray(void *block, size_t count, size_t size)
{
    return xcheck(reallocarray(block, count > 0 ? count : 1, size > 0 ? size : 1));
}

void *xmemdup(const void *data, size_t count, size_t size)
{
    size_t bytes = 0;
    if (__builtin_mul_overflow(count, size, &bytes) || bytes == 0) {
        return xcalloc(count, size);
    }
    return memcpy(xmalloc(bytes), data, bytes);
}

char *xstrdup(const char *text)
{
    return xcheck(strdup(text));
}

char *xstrndup(const char *text, size_t size)
{
    return xcheck(strndup(text, size));
}

char *xvasprintf(const char *format, va_list args)
{
    char *text;
    return xcheck(vasprintf(&text, format, args) < 0 ? NULL : text);
}

char *xasprintf(const char *format, ...)
{
    va_list args;
    va_start(args, format);
    char *text = xvasprintf(format, args);
    va_end(args);
    return text;
}

void *array_grow(void *array, size_t count, size_t size)
{
    if ((count & (count - 1)) == 0) {
        array = xreallocarray(array, count == 0 ? 1 : 2 * count, size);
    }
    memset((char *)array + count * size, 0, size);
    return array;
}
