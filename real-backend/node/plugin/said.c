/* What a tool printed before it failed, as a report needs it: its last lines, and the one that says
 * why. See plugin.h. */
#include "real-backend/node/plugin/plugin.h"

#include <string.h>

#define KEPT_MAX ((size_t)8 * PLUGIN_TEXT_MAX) /* the half of it is more than a log has */

/* ---- the last lines ---- */

/* Bytes of an escape sequence (ECMA-48: ESC [ parameters letter, or ESC and one more), 0: none. */
static size_t escape(const char *at, const char *end)
{
    if (*at != '\x1b') {
        return 0;
    }
    const char *stop = at + 1;
    if (stop < end && *stop == '[') {
        for (stop++; stop < end && *stop >= 0x20 && *stop < 0x40;) {
            stop++;
        }
    }
    return (size_t)(stop - at) + (stop < end && *stop != '\n' ? 1 : 0);
}

/* C0, DEL, or one of C1 in its two bytes. */
static bool is_control(const char *at, size_t size)
{
    unsigned char c = (unsigned char)*at;
    return (size == 1 && (c < 0x20 || c == 0x7f)) ||
           (size == 2 && c == 0xc2 && (unsigned char)at[1] < 0xa0);
}

/* Adds a line as a terminal would have left it: a carriage return begins it anew. */
static void add_line(struct cau_text *text, const char *line, size_t size)
{
    const char *end = line + size;
    size_t begin = text->size;
    while (line < end) {
        size_t skipped = escape(line, end);
        size_t one = skipped > 0 ? 0 : plugin_character(line, (size_t)(end - line));
        if (*line == '\r' && line + 1 < end) {
            text->size = begin;
            text->data[begin] = '\0';
        } else if (skipped == 0) {
            bool shown = one > 0 && !is_control(line, one);
            cau_text_add(text, shown ? line : one > 0 ? " " : "?", shown ? one : 1);
        }
        line += skipped > 0 ? skipped : one > 0 ? one : 1;
    }
    while (text->size > begin && text->data[text->size - 1] == ' ') {
        text->data[--text->size] = '\0';
    }
    cau_text_say(text, text->size > begin ? "\n" : "");
}

void plugin_keep_line(struct cau_text *said, const char *line, size_t size)
{
    if (said->size > KEPT_MAX) {
        const char *from = said->data + said->size - KEPT_MAX / 2;
        const char *begin = strchr(from, '\n');
        size_t left = begin == NULL ? 0 : said->size - (size_t)(begin + 1 - said->data);
        memmove(said->data, said->data + said->size - left, left + 1);
        said->size = left;
    }
    cau_text_add(said, line, size);
    cau_text_say(said, "\n");
}

char *plugin_log(const char *text, size_t size)
{
    const char *end = text + size;
    CAU_TEXT(log);
    while (text < end) {
        const char *stop = memchr(text, '\n', (size_t)(end - text));
        size_t length = (size_t)((stop == NULL ? end : stop) - text);
        size_t depth = 0;
        while (depth < length && text[depth] == '+') {
            depth++;
        }
        if (depth == 0 || depth == length || text[depth] != ' ') {
            add_line(&log, text, length);
        }
        text += length + 1;
    }
    size_t from = log.size, lines = 0;
    while (from > 0 && lines < PLUGIN_LOG_LINES && log.size - from < PLUGIN_TEXT_MAX) {
        const char *before = from < 2 ? NULL : memrchr(log.data, '\n', from - 1);
        size_t begin = before == NULL ? 0 : (size_t)(before - log.data) + 1;
        if (log.size - begin > PLUGIN_TEXT_MAX && lines > 0) {
            break;
        }
        from = begin;
        lines++;
    }
    if (log.size - from > PLUGIN_TEXT_MAX) { /* one long line: its end */
        from = log.size - PLUGIN_TEXT_MAX;
        while (((unsigned char)log.data[from] & 0xc0) == 0x80) {
            from++;
        }
    }
    return xstrndup(log.data + from, log.size > 0 ? log.size - from - 1 : 0); /* no last newline */
}

/* ---- the cause ---- */

/* What the system says where a tool cannot go on; whoever called that tool adds lines of his own
 * below. */
static bool names_error(const char *line, size_t size)
{
    static const char *const errors[] = {
        "No space left on device",  "Disk quota exceeded",    "Read-only file system",
        "Input/output error",       "Cannot allocate memory", "trying to overwrite",
        "Structure needs cleaning", "Too many open files",
    };
    for (size_t i = 0; i < ARRAY_SIZE(errors); i++) {
        if (memmem(line, size, errors[i], strlen(errors[i])) != NULL) {
            return true;
        }
    }
    return false;
}

char *plugin_cause(const char *log)
{
    const char *line, *cause = log;
    size_t size;
    while (next_line(&log, &line, &size)) {
        if (names_error(line, size)) {
            cause = line;
            break;
        }
        if (size > 0 && !starts_with(line, "run-parts: ")) {
            cause = line;
        }
    }
    return plugin_words(cause, strcspn(cause, "\n"), PLUGIN_CAUSE_MAX, true);
}
