/* Lists of strings, such as names or an argv, and small helpers for strings and lines. */
#ifndef CAU_STRV_H
#define CAU_STRV_H

#include "core/util/owned.h"

/* It owns copies of its strings. A zeroed struct is an empty list. */
struct strv {
    char **list; /* ends with NULL, unless it is NULL itself */
    uint32_t count;
};

/* A list that is freed at the end of its block. */
#define STRV CAU_AT_END(strv_clear) struct strv

void strv_clear(struct strv *strv);

void strv_add(struct strv *strv, const char *string);
void strv_add_n(struct strv *strv, const char *string, size_t size);
void strv_add_once(struct strv *strv, const char *string);
void strv_addf(struct strv *strv, const char *format, ...) __attribute__((format(printf, 2, 3)));
void strv_add_all(struct strv *strv, const struct strv *more); /* `more` may be NULL */

/* Adds the parts of a text between any of the `separators`. Empty parts are skipped. */
void strv_split(struct strv *strv, const char *text, const char *separators);
void strv_split_n(struct strv *strv, const char *text, size_t size, const char *separators);

bool strv_contains(const struct strv *strv, const char *string);
void strv_sort(struct strv *strv);
char *strv_join(const struct strv *strv, const char *separator); /* malloc'd */

/* Finds the next line of a text, without its newline, and advances *text. False at the end. */
bool next_line(const char **text, const char **ret_line, size_t *ret_size);

/* Returns what follows the prefix, or NULL if the text does not start with it. */
const char *skip_prefix(const char *text, const char *prefix);

bool starts_with(const char *text, const char *prefix);
bool starts_with_n(const char *text, size_t size, const char *prefix);
bool ends_with(const char *text, const char *suffix);

/* Either may be NULL, which equals only NULL. */
bool streq(const char *a, const char *b);

#endif
