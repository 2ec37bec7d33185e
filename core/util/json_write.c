/* See json_write.h. */
#include "core/util/json_write.h"

#include "core/util/owned.h"
#include "core/util/strv.h"
#include "core/util/utf8.h"

#include <assert.h>

static bool breaks_lines(const struct json_writer *json)
{
    return json->layout == JSON_INDENTED && json->line_depth == 0;
}

void json_put_key(struct json_writer *json, const char *key)
{
    assert((key != NULL) == (json->depth > 0 && (json->arrays & 1) == 0));
    if (json->depth == 0) {
        return;
    }
    if (json->has_members) {
        cau_text_say(json->out, json->layout == JSON_COMPACT || breaks_lines(json) ? "," : ", ");
    }
    if (breaks_lines(json)) {
        cau_text_printf(json->out, "\n%*s", 2 * (int)json->depth, "");
    }
    if (key != NULL) {
        cau_text_quote(json->out, key);
        cau_text_say(json->out, json->layout == JSON_COMPACT ? ":" : ": ");
    }
    json->has_members = true;
}

static void begin(struct json_writer *json, const char *key, bool array)
{
    assert(json->depth < 64);
    json_put_key(json, key);
    cau_text_say(json->out, array ? "[" : "{");
    json->arrays = json->arrays << 1 | array;
    json->depth++;
    json->has_members = false;
}

void json_begin_object(struct json_writer *json, const char *key)
{
    begin(json, key, false);
}

void json_begin_array(struct json_writer *json, const char *key)
{
    begin(json, key, true);
}

void json_one_line(struct json_writer *json)
{
    if (json->line_depth == 0) {
        json->line_depth = json->depth;
    }
}

void json_end(struct json_writer *json)
{
    assert(json->depth > 0);
    if (json->has_members && breaks_lines(json)) {
        cau_text_printf(json->out, "\n%*s", 2 * (int)json->depth - 2, "");
    }
    cau_text_say(json->out, json->arrays & 1 ? "]" : "}");
    if (json->line_depth == json->depth) {
        json->line_depth = 0;
    }
    json->arrays >>= 1;
    json->depth--;
    json->has_members = true;
}

void json_put_string(struct json_writer *json, const char *key, const char *value)
{
    json_put_key(json, key);
    if (value == NULL) {
        cau_text_say(json->out, "null");
    } else {
        CAU_OWNED char *repaired =
            cau_utf8_is_valid(value) ? NULL : cau_utf8_repair(value, strlen(value));
        cau_text_quote(json->out, repaired != NULL ? repaired : value);
    }
}

void json_put_int(struct json_writer *json, const char *key, int64_t value)
{
    json_put_key(json, key);
    cau_text_int(json->out, value);
}

void json_put_uint(struct json_writer *json, const char *key, uint64_t value)
{
    json_put_key(json, key);
    cau_text_uint(json->out, value);
}

void json_put_bool(struct json_writer *json, const char *key, bool value)
{
    json_put_key(json, key);
    cau_text_say(json->out, value ? "true" : "false");
}

void json_put_raw(struct json_writer *json, const char *key, const char *format, ...)
{
    json_put_key(json, key);
    va_list args;
    va_start(args, format);
    cau_text_vprintf(json->out, format, args);
    va_end(args);
}

void json_put_if_true(struct json_writer *json, const char *key, bool value)
{
    if (value) {
        json_put_bool(json, key, true);
    }
}

void json_put_strings(struct json_writer *json, const char *key, const struct strv *strings)
{
    json_begin_array(json, key);
    for (uint32_t i = 0; i < strings->count; i++) {
        json_put_string(json, NULL, strings->list[i]);
    }
    json_end(json);
}
