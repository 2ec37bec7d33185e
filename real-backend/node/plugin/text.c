/* Words around the plug-in protocol: arguments, texts of strangers, and what a built-in plug-in
 * says. See plugin.h. */
#include "real-backend/node/plugin/plugin.h"

#include "core/util/file.h"
#include "core/util/json_write.h"
#include "core/util/units.h"
#include "core/util/utf8.h"

#include <stdarg.h>
#include <string.h>
#include <unistd.h>

#define CENTURY_MS ((cau_msec)36525 * 86400000)

/* ---- arguments ---- */

const char *plugin_argument(const struct plugin_request *request, const char *name,
                            const char *fallback)
{
    for (uint32_t i = request->argument_count; i-- > 0;) {
        if (strcmp(request->arguments[i].name, name) == 0) {
            return wire_text(request->arguments[i].value);
        }
    }
    return fallback;
}

char *plugin_arguments_wrong(const struct plugin_capabilities *capabilities,
                             const struct wire_pair *arguments, uint32_t count)
{
    STRV known = {0};
    for (uint32_t j = 0; j < capabilities->argument_count; j++) {
        strv_add(&known, capabilities->arguments[j].name);
    }
    for (uint32_t i = 0; i < count; i++) {
        if (!strv_contains(&known, arguments[i].name)) {
            CAU_OWNED char *list = strv_join(&known, ", ");
            return xasprintf("argument %s: unknown argument (valid arguments: %s)",
                             arguments[i].name, known.count == 0 ? "none" : list);
        }
    }
    for (uint32_t j = 0; j < capabilities->argument_count; j++) {
        bool given = !capabilities->arguments[j].required;
        for (uint32_t i = 0; i < count; i++) {
            given = given || strcmp(capabilities->arguments[j].name, arguments[i].name) == 0;
        }
        if (!given) {
            return xasprintf("argument %s: must be given", capabilities->arguments[j].name);
        }
    }
    return NULL;
}

/* Would cau_duration_read accept it but for its size? People write "99999d" for "no limit". */
static bool is_very_long(const char *text)
{
    CAU_TEXT(shape); /* with 1 for each number */
    for (size_t digits; *text != '\0'; text += digits > 0 ? digits : 1) {
        digits = strspn(text, "0123456789");
        if (digits > 9 || (digits == 0 && strchr("dhms", *text) == NULL)) {
            return false;
        }
        cau_text_add(&shape, digits > 0 ? "1" : text, 1);
    }
    return cau_duration_read(shape.data, false, &(int64_t){0}) == 0;
}

cau_msec plugin_duration(const char *text)
{
    uint64_t minutes;
    int64_t ns;
    if (cau_whole_read(text, 0, 999999999, &minutes)) {
        return (cau_msec)minutes * 60000;
    }
    if (cau_duration_read(text, false, &ns) == 0) {
        return ns / 1000000;
    }
    return is_very_long(text) ? CENTURY_MS : -1;
}

/* ---- texts of strangers ---- */

/* As Unicode defines UTF-8, without surrogates and NUL. */
size_t plugin_character(const char *text, size_t left)
{
    uint32_t code = 0;
    int size = cau_utf8_take(text, left, &code);
    return size > 0 && code != 0 && code >> 11 != 0xd800 >> 11 ? (size_t)size : 0;
}

bool plugin_utf8(const char *text, size_t size)
{
    size_t at = 0;
    while (at < size) {
        size_t one = plugin_character(text + at, size - at);
        if (one == 0) {
            return false;
        }
        at += one;
    }
    return true;
}

char *plugin_words(const char *text, size_t size, size_t max, bool head)
{
    CAU_TEXT(words);
    size_t at = !head && size > max ? size - max : 0;
    size_t end = head && size > max ? max : size;
    const char *between = ""; /* what has ended since the last word */
    while (at < end && ((unsigned char)text[at] & 0xc0) == 0x80) {
        at++; /* not into the middle of a character */
    }
    while (at < end) {
        unsigned char c = (unsigned char)text[at];
        size_t one = plugin_character(text + at, end - at);
        if (c == '\n' || c == '\r') {
            between = "; ";
        } else if (c == ' ' || c == '\t') {
            between = *between == '\0' ? " " : between;
        } else {
            cau_text_say(&words, words.size > 0 ? between : "");
            between = "";
            bool shown = one > 0 && c >= 0x20 && c != 0x7f;
            cau_text_add(&words, shown ? text + at : "?", shown ? one : 1);
        }
        at += one > 0 ? one : 1;
    }
    if (words.size > max) { /* each line break has become two bytes */
        return plugin_words(words.data, words.size, max, head);
    }
    return cau_text_take(&words);
}

/* ---- the plug-in's side ---- */

/* Declares `json`, a writer that has begun the object of one line. */
#define LINE(json)                                                                                 \
    CAU_TEXT(json##_text);                                                                         \
    struct json_writer json = {.out = &json##_text, .layout = JSON_COMPACT};                       \
    json_begin_object(&json, NULL)

static void send_line(struct json_writer *json)
{
    json_end(json);
    cau_text_say(json->out, "\n");
    cau_write_all(STDOUT_FILENO, json->out->data, json->out->size);
}

/* The same with a last member, whose text is made fit for the protocol whatever it contains. */
static void send_with_text(struct json_writer *json, const char *key, const char *format,
                           va_list args)
{
    CAU_OWNED char *raw = xvasprintf(format, args);
    CAU_OWNED char *words = plugin_words(raw, strlen(raw), PLUGIN_TEXT_MAX, true);
    json_put_string(json, key, words);
    send_line(json);
}

void plugin_say_update(const struct wire_update *update)
{
    struct wire_update said = *update;
    const char *description = update->description;
    CAU_OWNED char *words =
        description == NULL ? NULL
                            : plugin_words(description, strlen(description), PLUGIN_TEXT_MAX, true);
    said.description = words;
    LINE(json);
    json_put_key(&json, "update");
    plugin_write_update(json.out, &said);
    send_line(&json);
}

void plugin_say_progress(const char *format, ...)
{
    va_list args;
    LINE(json);
    va_start(args, format);
    send_with_text(&json, "progress", format, args);
    va_end(args);
}

void plugin_say_note(const char *name, const char *format, ...)
{
    va_list args;
    LINE(json);
    json_put_string(&json, "note", name);
    va_start(args, format);
    send_with_text(&json, "text", format, args);
    va_end(args);
}

void plugin_say_capabilities(const struct plugin_capabilities *capabilities)
{
    LINE(json);
    json_put_key(&json, "capabilities");
    plugin_write_capabilities(json.out, capabilities);
    send_line(&json);
}

void plugin_say_ok(void)
{
    LINE(json);
    json_put_string(&json, "result", "ok");
    send_line(&json);
}

void plugin_say_unfit(const char *sentence)
{
    LINE(json);
    json_put_string(&json, "result", "unfit");
    json_put_string(&json, "text", sentence);
    send_line(&json);
}

void plugin_say_failed(int32_t error, const char *format, ...)
{
    va_list args;
    LINE(json);
    json_put_string(&json, "result", "failed");
    json_put_int(&json, "error", error);
    va_start(args, format);
    send_with_text(&json, "text", format, args);
    va_end(args);
}
