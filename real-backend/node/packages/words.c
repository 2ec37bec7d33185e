/* Lists of words, and the lines of a text: see packages.h. */
#include "real-backend/node/packages/packages.h"

#include <fnmatch.h>
#include <stdarg.h>
#include <stdio.h>

void *pkg_grow(void *list, uint32_t count, uint32_t *capacity, size_t size)
{
    if (count + 1 >= *capacity) {
        *capacity = *capacity * 2 + 16;
        list = realloc(list, *capacity * size);
        if (list == NULL) {
            plugin_say_failed(0, "out of memory");
            exit(1);
        }
    }
    return list;
}

char *pkg_copy(const char *text, size_t size)
{
    char *own = strndup(text, size);
    if (own == NULL) {
        plugin_say_failed(0, "out of memory");
        exit(1);
    }
    return own;
}

void pkg_words_add(struct pkg_words *words, const char *word, size_t size)
{
    words->list = pkg_grow(words->list, words->count, &words->capacity, sizeof(*words->list));
    words->list[words->count++] = pkg_copy(word, size);
    words->list[words->count] = NULL;
}

void pkg_words_say(struct pkg_words *words, const char *format, ...)
{
    CAU_OWNED char *word = NULL;
    va_list args;
    va_start(args, format);
    int size = vasprintf(&word, format, args);
    va_end(args);
    if (size >= 0) {
        pkg_words_add(words, word, (size_t)size);
    } else {
        word = NULL;
    }
}

void pkg_words_split(struct pkg_words *words, const char *line, size_t size)
{
    for (size_t at = 0; at < size;) {
        size_t width = 0;
        while (at + width < size && line[at + width] != ' ') {
            width++;
        }
        if (width > 0) {
            pkg_words_add(words, line + at, width);
        }
        at += width + 1;
    }
}

void pkg_words_of(struct pkg_words *words, const char *line)
{
    pkg_words_split(words, line, strlen(line));
}

void pkg_words_append(struct pkg_words *words, const struct pkg_words *more)
{
    for (uint32_t i = 0; more != NULL && i < more->count; i++) {
        pkg_words_add(words, more->list[i], strlen(more->list[i]));
    }
}

bool pkg_words_have(const struct pkg_words *words, const char *word)
{
    for (uint32_t i = 0; i < words->count; i++) {
        if (strcmp(words->list[i], word) == 0) {
            return true;
        }
    }
    return false;
}

void pkg_words_add_once(struct pkg_words *words, const char *word)
{
    if (!pkg_words_have(words, word)) {
        pkg_words_add(words, word, strlen(word));
    }
}

bool pkg_words_fit(const struct pkg_words *patterns, const char *name)
{
    return pkg_fits_one((const char *const *)patterns->list, patterns->count, name);
}

char *pkg_words_join(const struct pkg_words *words, const char *between)
{
    CAU_TEXT(text);
    for (uint32_t i = 0; i < words->count; i++) {
        cau_text_say(&text, i == 0 ? "" : between);
        cau_text_say(&text, words->list[i]);
    }
    return cau_text_take(&text);
}

void pkg_words_done(struct pkg_words *words)
{
    for (uint32_t i = 0; i < words->count; i++) {
        free(words->list[i]);
    }
    free(words->list);
    *words = (struct pkg_words){0};
}

bool pkg_line(const char **text, const char **ret, size_t *ret_size)
{
    if (**text == '\0') {
        return false;
    }
    *ret = *text;
    *ret_size = strcspn(*text, "\n");
    *text += *ret_size + ((*text)[*ret_size] == '\n' ? 1 : 0);
    return true;
}

bool pkg_begins(const char *line, size_t size, const char *with)
{
    size_t length = strlen(with);
    return size >= length && memcmp(line, with, length) == 0;
}

bool pkg_fits_one(const char *const *patterns, size_t count, const char *name)
{
    for (size_t i = 0; i < count; i++) {
        if (fnmatch(patterns[i], name, 0) == 0) {
            return true;
        }
    }
    return false;
}
