/* The allocator of a loaded run: blocks in a list, freed together. */
#include "analysis/memory.h"

#include "core/util/file.h"
#include "core/util/owned.h"
#include "core/util/utf8.h"

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct block {
    struct block *next;
    max_align_t data[];
};

struct run_memory {
    struct block *first;
    bool failed;
};

struct run_memory *run_memory_new(void)
{
    return xcalloc(1, sizeof(struct run_memory));
}

void run_memory_free(struct run_memory *memory)
{
    if (!memory) {
        return;
    }
    for (struct block *block = memory->first, *next; block; block = next) {
        next = block->next;
        free(block);
    }
    free(memory);
}

bool run_memory_ok(const struct run_memory *memory)
{
    return !memory->failed;
}

void *run_memory_get(struct run_memory *memory, size_t size)
{
    struct block *block = memory->failed ? NULL : xcalloc(1, sizeof(*block) + size);
    if (!block) {
        memory->failed = true;
        return NULL;
    }
    block->next = memory->first;
    memory->first = block;
    return block->data;
}

/* A list is full when its count is 0 or a power of two from 8 on: no capacity need be kept. */
void *run_memory_grow(struct run_memory *memory, void *list, size_t count, size_t size)
{
    bool full = count == 0 || (count >= 8 && (count & (count - 1)) == 0);
    if (!full) {
        return memory->failed ? NULL : list;
    }
    size_t capacity = count ? 2 * count : 8;
    void *larger = capacity > SIZE_MAX / 2 / size ? NULL : run_memory_get(memory, capacity * size);
    if (!larger) {
        memory->failed = true;
        return NULL;
    }
    if (count) {
        memcpy(larger, list, count * size);
    }
    return larger;
}

/* What XML forbids (U+FFFE, U+FFFF) and what turns the order of the text around it (U+202A..202E,
 * U+2066..2069), by which a name could pose as another one. */
static bool misleading(uint32_t code)
{
    return code == 0xfffe || code == 0xffff || (code >= 0x202a && code <= 0x202e) ||
           (code >= 0x2066 && code <= 0x2069);
}

/* Bytes of the printable UTF-8 character at `at`, 0 when there is none. */
static size_t character(const char *at)
{
    uint32_t code = 0;
    int size = cau_utf8_take(at, 4, &code); /* it stops at the NUL */
    bool control = code < 0x20 || (code >= 0x7f && code < 0xa0);
    bool surrogate = code >= 0xd800 && code <= 0xdfff;
    return size <= 0 || control || surrogate || misleading(code) ? 0 : (size_t)size;
}

const char *run_memory_text(struct run_memory *memory, const char *text)
{
    static const char instead[] = "\xef\xbf\xbd";
    if (!text || !*text) {
        return "";
    }
    char *copy = run_memory_get(memory, 3 * strlen(text) + 1);
    if (!copy) {
        return "";
    }
    char *end = copy;
    for (const char *at = text; *at;) {
        size_t size = character(at);
        if (size) {
            memcpy(end, at, size);
            end += size;
        } else {
            memcpy(end, instead, 3);
            end += 3;
        }
        at += size ? size : 1;
    }
    return copy;
}

const char *run_memory_textf(struct run_memory *memory, const char *form, ...)
{
    char *text = NULL;
    va_list args;
    va_start(args, form);
    int size = vasprintf(&text, form, args);
    va_end(args);
    if (size < 0) {
        memory->failed = true;
        return "";
    }
    const char *kept = run_memory_text(memory, text);
    free(text);
    return kept;
}

char *run_sentence(const char *form, ...)
{
    char *text = NULL;
    va_list args;
    va_start(args, form);
    int size = vasprintf(&text, form, args);
    va_end(args);
    return size < 0 ? NULL : text;
}

int run_read_file(const char *dir, const char *name, char **ret_text, size_t *ret_size)
{
    CAU_OWNED char *path = xasprintf("%s/%s", dir, name);
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return -errno;
    }
    *ret_text = cau_read_all(fd, PTRDIFF_MAX / 4, ret_size);
    int error = *ret_text ? 0 : -errno;
    close(fd);
    return error;
}
