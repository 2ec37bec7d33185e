/* See session_text.h. */
#include "real-backend/coordinator/session_text.h"

#include "core/util/owned.h"
#include "core/util/plain.h"

#include <ctype.h>

void session_text_add_errors(struct session_text *text, const char *data, size_t size)
{
    if (size > SESSION_STDERR_KEPT) {
        data += size - SESSION_STDERR_KEPT;
        size = SESSION_STDERR_KEPT;
    }
    size_t total = text->errors_size + size;
    size_t over = total > SESSION_STDERR_KEPT ? total - SESSION_STDERR_KEPT : 0;
    memmove(text->errors, text->errors + over, text->errors_size - over);
    memcpy(text->errors + text->errors_size - over, data, size);
    text->errors_size = total - over;
    text->errors[text->errors_size] = '\0';
}

bool session_text_remove_error(struct session_text *text, const char *ending)
{
    size_t size = strlen(ending);
    if (text->errors_size < size ||
        memcmp(text->errors + text->errors_size - size, ending, size) != 0) {
        return false;
    }
    const char *previous = memrchr(text->errors, '\n', text->errors_size - size);
    text->errors_size = previous != NULL ? (size_t)(previous - text->errors) + 1 : 0;
    text->errors[text->errors_size] = '\0';
    return true;
}

void session_text_add_banner(struct session_text *text, const char *line, size_t size)
{
    bool gap = true;
    for (size_t i = 0; i < size && !text->banner_cut; i++) {
        unsigned char c = (unsigned char)line[i];
        size_t needed = c >= 0xc0 ? 5 : 2; /* a blank and a whole character */
        if (c == '\0' || isspace(c)) {
            gap = true;
        } else if (text->banner_size + ((c & 0xc0) == 0x80 ? 1u + gap : needed) >
                   SESSION_BANNER_KEPT) {
            text->banner_cut = true;
        } else {
            if (gap && text->banner_size > 0) {
                text->banner[text->banner_size++] = ' ';
            }
            text->banner[text->banner_size++] = (char)c;
            gap = false;
        }
    }
}

/* Behind a jump host ssh ends with these lines, whatever went wrong. */
static bool says_nothing(const char *line)
{
    return strstr(line, "by UNKNOWN port 65535") != NULL ||
           strstr(line, "_exchange_identification: Connection closed") != NULL ||
           strcmp(line, "stdio forwarding failed") == 0;
}

const char *session_text_last_error(struct session_text *text)
{
    char *words = text->errors;
    size_t size = text->errors_size;
    for (;;) {
        while (size > 0 && strchr(" \r\n\t", words[size - 1]) != NULL) {
            size--;
        }
        words[size] = '\0';
        char *line = strrchr(words, '\n');
        if (line == NULL || !says_nothing(line + 1)) {
            return line == NULL ? words : line + 1;
        }
        size = (size_t)(line - words);
    }
}

char *session_text_quote_banner(const struct session_text *text, char *why)
{
    if (text->banner_size == 0) {
        return why;
    }
    CAU_TEXT(banner);
    cau_plain_add(&banner, text->banner, text->banner_size);
    cau_replace(&why, xasprintf("%s; the login printed \"%s%s\"", why, banner.data,
                                text->banner_cut ? "..." : ""));
    return why;
}
