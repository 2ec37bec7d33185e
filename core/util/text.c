/* Growing texts: see text.h. */
#include "core/util/owned.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

void cau_text_init(struct cau_text *text)
{
    text->data = text->fixed;
    text->capacity = sizeof(text->fixed);
    cau_text_clear(text);
}

void cau_text_done(struct cau_text *text)
{
    if (text->data != text->fixed) {
        free(text->data);
    }
    text->data = text->fixed;
}

void cau_text_clear(struct cau_text *text)
{
    text->size = 0;
    text->data[0] = '\0';
}

void cau_text_grow(struct cau_text *text, size_t size)
{
    bool fixed = text->data == text->fixed;
    text->capacity = 2 * text->capacity + size;
    text->data = xrealloc(fixed ? NULL : text->data, text->capacity);
    if (fixed) {
        memcpy(text->data, text->fixed, text->size + 1);
    }
}

#define DIGITS_MAX 20 /* of 64 bits, in decimal */

void cau_text_uint(struct cau_text *text, uint64_t value)
{
    char digits[DIGITS_MAX];
    size_t at = DIGITS_MAX;
    for (; value >= 100; value /= 100) { /* two at a time: a long division is what costs */
        uint32_t two = (uint32_t)(value % 100);
        digits[--at] = (char)('0' + two % 10);
        digits[--at] = (char)('0' + two / 10);
    }
    if (value >= 10) {
        digits[--at] = (char)('0' + value % 10);
        value /= 10;
    }
    digits[--at] = (char)('0' + value);
    cau_text_add(text, digits + at, DIGITS_MAX - at);
}

void cau_text_int(struct cau_text *text, int64_t value)
{
    if (value < 0) {
        cau_text_say(text, "-");
    }
    cau_text_uint(text, value < 0 ? 0 - (uint64_t)value : (uint64_t)value);
}

void cau_text_hex(struct cau_text *text, uint64_t value)
{
    char digits[DIGITS_MAX];
    size_t at = DIGITS_MAX;
    do {
        digits[--at] = "0123456789abcdef"[value & 15];
        value >>= 4;
    } while (value > 0);
    cau_text_add(text, digits + at, DIGITS_MAX - at);
}

void cau_text_vprintf(struct cau_text *text, const char *format, va_list args)
{
    va_list again;
    va_copy(again, args);
    size_t space = text->capacity - text->size;
    int size = vsnprintf(text->data + text->size, space, format, args);
    if (size < 0) { /* more than INT_MAX bytes */
        out_of_memory();
    }
    if ((size_t)size >= space) {
        cau_text_grow(text, (size_t)size);
        vsnprintf(text->data + text->size, (size_t)size + 1, format, again);
    }
    text->size += (size_t)size;
    va_end(again);
}

void cau_text_printf(struct cau_text *text, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    cau_text_vprintf(text, format, args);
    va_end(args);
}

void cau_text_item(struct cau_text *text, const char *separator, const char *format, ...)
{
    cau_text_say(text, text->size > 0 ? separator : "");
    va_list args;
    va_start(args, format);
    cau_text_vprintf(text, format, args);
    va_end(args);
}

void cau_text_quote(struct cau_text *text, const char *string)
{
    cau_text_say(text, "\"");
    const char *plain = string;
    for (const char *at = string; *at != '\0'; at++) {
        unsigned char c = (unsigned char)*at;
        if (c >= 0x20 && c != '"' && c != '\\') {
            continue;
        }
        cau_text_add(text, plain, (size_t)(at - plain));
        if (c < 0x20) {
            cau_text_printf(text, "\\u%04x", c);
        } else {
            cau_text_printf(text, "\\%c", c);
        }
        plain = at + 1;
    }
    cau_text_say(text, plain);
    cau_text_say(text, "\"");
}

void cau_text_word(struct cau_text *text, const char *word)
{
    static const char plain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"
                                "/._-+,:=@%";
    if (*word != '\0' && word[strspn(word, plain)] == '\0') {
        cau_text_say(text, word);
        return;
    }
    cau_text_say(text, "'");
    for (; *word != '\0'; word++) {
        if (*word == '\'') {
            cau_text_say(text, "'\\''");
        } else {
            cau_text_add(text, word, 1);
        }
    }
    cau_text_say(text, "'");
}

char *cau_text_take(struct cau_text *text)
{
    char *data = text->data == text->fixed ? xstrdup(text->data) : text->data;
    text->data = text->fixed;
    return data;
}

void cau_text_flag(struct cau_text *text, const char *flag, const char *value)
{
    if (value != NULL) {
        cau_text_printf(text, " %s ", flag);
        cau_text_word(text, value);
    }
}
