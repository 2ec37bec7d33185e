/* The only file of this folder, beside the readers, that knows how JSON is parsed. */
#include "analysis/read_json.h"

#include "core/driver/redact.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

const char *json_text(struct reader *reader, const cJSON *object, const char *name)
{
    const cJSON *item = json_get(object, name);
    if (cJSON_IsString(item)) {
        return run_memory_text(reader->run->memory, item->valuestring);
    }
    if (cJSON_IsNumber(item)) {
        return run_memory_textf(reader->run->memory, "%.15g", item->valuedouble);
    }
    return "";
}

const char *json_redacted(struct reader *reader, const cJSON *item)
{
    CAU_OWNED char *text = cau_redact(cJSON_IsString(item) ? item->valuestring : "");
    return run_memory_text(reader->run->memory, text);
}

int reader_file(struct reader *reader, const char *file, bool optional, char **ret_text,
                size_t *ret_size)
{
    *ret_size = 0;
    *ret_text = run_read_file(reader->dir, file, ret_size);
    if (*ret_text || (optional && errno == ENOENT)) {
        return 0;
    }
    if (errno == ENOTDIR || errno == ENOENT) {
        reader->why = xasprintf(
            "%s: expected the directory of a run, which contains records.ndjson", reader->dir);
        return -EINVAL;
    }
    return reader_fail(reader, "%s: %s", file, strerror(errno));
}

int json_lines(struct reader *reader, const char *file, bool optional,
               int (*take)(struct reader *reader, const cJSON *object))
{
    CAU_OWNED char *text = NULL;
    size_t size;
    int error = reader_file(reader, file, optional, &text, &size);
    for (size_t from = 0, line = 1; from < size && !error; line++) {
        const char *at = text + from, *newline = memchr(at, '\n', size - from);
        size_t length = newline ? (size_t)(newline - at) : size - from;
        JSON_OWNED *object = cJSON_ParseWithLength(at, length);
        if (cJSON_IsObject(object)) {
            error = take(reader, object);
        } else if (newline && strspn(at, " \t\r\n") < length) {
            error = reader_fail(reader, "%s:%zu: must have one JSON object per line", file, line);
        }
        from += length + 1;
    }
    return error;
}

int json_file(struct reader *reader, const char *file, cJSON **ret)
{
    CAU_OWNED char *text = NULL;
    size_t size;
    int error = reader_file(reader, file, true, &text, &size);
    *ret = cJSON_ParseWithLength(text, size);
    if (!text || cJSON_IsObject(*ret)) {
        return error;
    }
    cJSON_Delete(*ret);
    *ret = NULL;
    return reader_fail(reader, "%s: must be a JSON object", file);
}

/* "a, b, c" of an array of plain values; anything else as it stands in the file. */
static const char *value_text(struct reader *reader, const cJSON *item)
{
    struct run_memory *memory = reader->run->memory;
    if (cJSON_IsString(item)) {
        return run_memory_text(memory, item->valuestring);
    }
    bool plain = cJSON_IsArray(item);
    JSON_FOR_EACH (one, item) {
        if (cJSON_IsArray(one) || cJSON_IsObject(one)) {
            plain = false;
        }
    }
    if (plain) {
        CAU_TEXT(joined);
        JSON_FOR_EACH (one, item) {
            cau_text_item(&joined, ", ", "%s", value_text(reader, one));
        }
        return run_memory_text(memory, joined.data);
    }
    CAU_OWNED char *printed = json_print(item);
    return run_memory_text(memory, printed);
}

static void facts_add(struct reader *reader, const cJSON *object, const char *prefix,
                      unsigned depth, struct run_facts *facts)
{
    struct run_memory *memory = reader->run->memory;
    JSON_FOR_EACH (item, object) {
        const char *name = run_memory_textf(memory, "%s%s%s", prefix, *prefix ? "." : "",
                                            item->string ? item->string : "");
        if (cJSON_IsObject(item) && depth < 4) {
            facts_add(reader, item, name, depth + 1, facts);
            continue;
        }
        *RUN_APPEND(memory, facts->list, facts->count) =
            (struct run_fact){name, value_text(reader, item)};
    }
}

/* Hides the values in and below `item`: of plug-in arguments, the nearest of which is `argument`,
 * or else of gates and receivers. */
static void redact_values(cJSON *item, const char *argument)
{
    cJSON *child;
    if (cJSON_IsString(item)) {
        CAU_OWNED char *text = argument ? cau_redact_argument(argument, item->valuestring)
                                        : cau_redact_hook(item->valuestring);
        if (!cJSON_SetValuestring(item, text)) {
            *item->valuestring = '\0';
        }
    }
    cJSON_ArrayForEach(child, item)
    {
        redact_values(child, argument && child->string ? child->string : argument);
    }
}

void json_facts(struct reader *reader, const cJSON *object, struct run_facts *facts)
{
    JSON_OWNED *copy =
        cJSON_Duplicate(object, true); /* earlier versions wrote the options in full */
    redact_values(cJSON_GetObjectItem(copy, "cau_plugin_arguments"), "");
    redact_values(cJSON_GetObjectItem(copy, "gate"), NULL);
    redact_values(cJSON_GetObjectItem(copy, "notify"), NULL);
    facts_add(reader, copy, "", 0, facts);
}
