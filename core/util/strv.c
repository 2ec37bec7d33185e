/* See strv.h. */
#include "core/util/strv.h"

void strv_clear(struct strv *strv)
{
    for (uint32_t i = 0; i < strv->count; i++) {
        free(strv->list[i]);
    }
    free(strv->list);
    *strv = (struct strv){0};
}

static void add_owned(struct strv *strv, char *string)
{
    if (strv->list == NULL) {
        strv->list = xcalloc(1, sizeof *strv->list);
    }
    strv->list[strv->count++] = string;
    strv->list = array_grow(strv->list, strv->count, sizeof *strv->list); /* the final NULL */
}

void strv_add(struct strv *strv, const char *string)
{
    add_owned(strv, xstrdup(string));
}

void strv_add_n(struct strv *strv, const char *string, size_t size)
{
    add_owned(strv, xstrndup(string, size));
}

void strv_add_once(struct strv *strv, const char *string)
{
    if (!strv_contains(strv, string)) {
        strv_add(strv, string);
    }
}

void strv_addf(struct strv *strv, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    add_owned(strv, xvasprintf(format, args));
    va_end(args);
}

void strv_add_all(struct strv *strv, const struct strv *more)
{
    for (uint32_t i = 0; more != NULL && i < more->count; i++) {
        strv_add(strv, more->list[i]);
    }
}

void strv_split_n(struct strv *strv, const char *text, size_t size, const char *separators)
{
    for (size_t start = 0, at = 0; at <= size; at++) {
        if (at == size || strchr(separators, text[at]) != NULL) {
            if (at > start) {
                strv_add_n(strv, text + start, at - start);
            }
            start = at + 1;
        }
    }
}

void strv_split(struct strv *strv, const char *text, const char *separators)
{
    strv_split_n(strv, text, strlen(text), separators);
}

bool strv_contains(const struct strv *strv, const char *string)
{
    for (uint32_t i = 0; i < strv->count; i++) {
        if (strcmp(strv->list[i], string) == 0) {
            return true;
        }
    }
    return false;
}

static int compare(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

void strv_sort(struct strv *strv)
{
    if (strv->count > 1) {
        qsort(strv->list, strv->count, sizeof *strv->list, compare);
    }
}

char *strv_join(const struct strv *strv, const char *separator)
{
    CAU_TEXT(text);
    for (uint32_t i = 0; i < strv->count; i++) {
        cau_text_say(&text, i == 0 ? "" : separator);
        cau_text_say(&text, strv->list[i]);
    }
    return cau_text_take(&text);
}

bool next_line(const char **text, const char **ret_line, size_t *ret_size)
{
    if (**text == '\0') {
        return false;
    }
    *ret_line = *text;
    *ret_size = strcspn(*text, "\n");
    *text += *ret_size + ((*text)[*ret_size] == '\n');
    return true;
}

const char *skip_prefix(const char *text, const char *prefix)
{
    size_t length = strlen(prefix);
    return strncmp(text, prefix, length) == 0 ? text + length : NULL;
}

bool starts_with(const char *text, const char *prefix)
{
    return skip_prefix(text, prefix) != NULL;
}

bool starts_with_n(const char *text, size_t size, const char *prefix)
{
    size_t length = strlen(prefix);
    return size >= length && memcmp(text, prefix, length) == 0;
}

bool ends_with(const char *text, const char *suffix)
{
    size_t size = strlen(text), length = strlen(suffix);
    return size >= length && strcmp(text + size - length, suffix) == 0;
}

bool streq(const char *a, const char *b)
{
    return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}
