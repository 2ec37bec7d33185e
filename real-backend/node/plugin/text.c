/* Words around the plug-in protocol: arguments, texts of strangers, and what a built-in plug-in
 * says. See plugin.h. */
#include "real-backend/node/plugin/plugin.h"

#include "core/util/file.h"
#include "core/util/utf8.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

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

/* "Select, Query, Conffiles": what there is, for a sentence. */
static void list_arguments(struct cau_text *text, const struct plugin_capabilities *capabilities)
{
    for (uint32_t i = 0; i < capabilities->argument_count; i++) {
        cau_text_printf(text, "%s%s", i == 0 ? "" : ", ", capabilities->arguments[i].name);
    }
    cau_text_say(text, capabilities->argument_count == 0 ? "none" : "");
}

char *plugin_arguments_wrong(const struct plugin_capabilities *capabilities,
                             const struct wire_pair *arguments, uint32_t count)
{
    CAU_TEXT(text);
    for (uint32_t i = 0; i < count; i++) {
        bool known = false;
        for (uint32_t j = 0; j < capabilities->argument_count; j++) {
            known = known || strcmp(capabilities->arguments[j].name, arguments[i].name) == 0;
        }
        if (!known) {
            cau_text_printf(
                &text, "argument %s: there is none of this name (there are: ", arguments[i].name);
            list_arguments(&text, capabilities);
            cau_text_say(&text, ")");
            return cau_text_take(&text);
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

cau_msec plugin_duration(const char *text)
{
    static const struct {
        const char *unit;
        cau_msec ms;
    } units[] = {{"d", 86400000}, {"h", 3600000}, {"ms", 1}, {"m", 60000}, {"s", 1000}};
    cau_msec total = 0, smaller_than = CAU_NEVER;
    if (*text == '\0') {
        return -1;
    }
    while (*text != '\0') {
        size_t digits = strspn(text, "0123456789");
        if (digits == 0 || digits > 9) {
            return -1;
        }
        cau_msec number = (cau_msec)strtoul(text, NULL, 10), ms = 0;
        text += digits;
        for (size_t i = 0; ms == 0 && i < sizeof(units) / sizeof(units[0]); i++) {
            size_t size = strlen(units[i].unit);
            if (strncmp(text, units[i].unit, size) == 0) {
                ms = units[i].ms;
                text += size;
            }
        }
        if (ms == 0 && *text == '\0' && smaller_than == CAU_NEVER) {
            return number * 60000;
        }
        if (ms == 0 || ms >= smaller_than) {
            return -1;
        }
        total += number * ms;
        smaller_than = ms;
    }
    return total;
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

static void say(struct cau_text *text)
{
    cau_text_say(text, "}\n");
    if (!text->failed) {
        cau_write_all(STDOUT_FILENO, text->data, text->size);
    }
}

/* The same with "NAME":"words" before it, fit for the protocol whatever they contain. */
static void say_words(struct cau_text *text, const char *name, const char *format, va_list args)
{
    CAU_OWNED char *raw = NULL;
    int size = vasprintf(&raw, format, args);
    raw = size < 0 ? NULL : raw;
    CAU_OWNED char *words =
        size < 0 ? NULL : plugin_words(raw, (size_t)size, PLUGIN_TEXT_MAX, true);
    cau_text_printf(text, "\"%s\":", name);
    cau_text_quote(text, wire_text(words));
    say(text);
}

void plugin_say_update(const struct wire_update *update)
{
    struct wire_update said = *update;
    const char *description = update->description;
    CAU_OWNED char *words =
        description == NULL ? NULL
                            : plugin_words(description, strlen(description), PLUGIN_TEXT_MAX, true);
    CAU_TEXT(text);
    said.description = words;
    cau_text_say(&text, "{\"update\":");
    plugin_write_update(&text, &said);
    say(&text);
}

void plugin_say_progress(const char *format, ...)
{
    va_list args;
    CAU_TEXT(text);
    cau_text_say(&text, "{");
    va_start(args, format);
    say_words(&text, "progress", format, args);
    va_end(args);
}

void plugin_say_note(const char *name, const char *format, ...)
{
    va_list args;
    CAU_TEXT(text);
    cau_text_printf(&text, "{\"note\":\"%s\",", name);
    va_start(args, format);
    say_words(&text, "text", format, args);
    va_end(args);
}

void plugin_say_capabilities(const struct plugin_capabilities *capabilities)
{
    CAU_TEXT(text);
    cau_text_say(&text, "{\"capabilities\":");
    plugin_write_capabilities(&text, capabilities);
    say(&text);
}

void plugin_say_ok(void)
{
    CAU_TEXT(text);
    cau_text_say(&text, "{\"result\":\"ok\"");
    say(&text);
}

void plugin_say_unfit(const char *sentence)
{
    CAU_TEXT(text);
    cau_text_say(&text, "{\"result\":\"unfit\",\"text\":");
    cau_text_quote(&text, sentence);
    say(&text);
}

void plugin_say_failed(int32_t error, const char *format, ...)
{
    va_list args;
    CAU_TEXT(text);
    cau_text_printf(&text, "{\"result\":\"failed\",\"error\":%d,", error);
    va_start(args, format);
    say_words(&text, "text", format, args);
    va_end(args);
}
