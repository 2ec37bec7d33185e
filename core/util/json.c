/* See json.h. */
#include "core/util/json.h"

#include "core/util/decode.h"
#include "core/util/json_comments.h"
#include "core/util/json_cursor.h"
#include "core/util/text.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* "1.000": one here, a thousand where a point separates thousands. */
static bool is_grouped(const char *number, size_t size)
{
    return size >= 5 && size <= 7 && *number != '0' && memcmp(number + size - 4, ".000", 4) == 0;
}

/* What is wrong, and where, in the text that `json` went over. */
static char *describe(const char *text, const struct cau_json *json)
{
    size_t line = 1, column = 1;
    char found[32];

    for (const char *p = text; p < json->wrong; p++) {
        if (*p == '\n') {
            line++;
            column = 1;
        } else if (((unsigned char)*p & 0xc0) != 0x80) {
            column++;
        }
    }
    if (json->wrong >= json->end) {
        snprintf(found, sizeof found, "the end");
    } else if (isprint((unsigned char)*json->wrong)) {
        snprintf(found, sizeof found, "'%c'", *json->wrong);
    } else {
        snprintf(found, sizeof found, "byte 0x%02x", (unsigned)(unsigned char)*json->wrong);
    }
    return xasprintf("line %zu, column %zu: expected %s, found %s", line, column, json->expected,
                     found);
}

/* Keeps the text of each number that may have a separator of thousands, from `at` on in a text
 * without comments. Returns where the members end. */
static const char *keep_written(cJSON *item, const char *at)
{
    for (; item; item = item->next) {
        if (item->child) {
            at = keep_written(item->child, at);
        } else if (cJSON_IsNumber(item)) {
            while (*at != '-' && !isdigit((unsigned char)*at)) {
                if (*at++ == '"') {
                    while (*at++ != '"') {
                        at += at[-1] == '\\';
                    }
                }
            }
            size_t size = strspn(at, "+-.0123456789Ee");

            if (is_grouped(at, size)) {
                item->valuestring = xstrndup(at, size);
            }
            at += size;
        }
    }
    return at;
}

/* Takes out the commas before closing brackets, which people leave there. */
static void drop_commas(char *text)
{
    char *to = text;
    bool quoted = false;

    for (; *text; text++) {
        if (quoted && *text == '\\') {
            *to++ = *text++;
        } else if (*text == '"') {
            quoted = !quoted;
        }
        if (quoted || *text != ',' || (text[1] != '}' && text[1] != ']')) {
            *to++ = *text;
        }
    }
    *to = '\0';
}

/* Beyond the limit of every list in our formats, and seconds of parsing. */
#define MEMBERS_MAX 1048576u
#define LEVELS      65u /* deeper nesting is refused by the syntax check */

/* A tree takes up to 40 times the memory of its text, which need not be valid. Returns a message
 * if that cannot fit or one list is far too long, and else NULL. */
static char *check_size(const char *text)
{
    enum { VALUE_BYTES = 80, STRING_BYTES = 32 }; /* with malloc's overhead */
    uint64_t values = 1, strings = 0, commas[LEVELS] = {0}, longest = 0, depth = 0;
    bool quoted = false;
    const char *at = text;

    for (; *at; at++) {
        if (quoted && *at == '\\' && at[1]) {
            at++;
        } else if (*at == '"') {
            quoted = !quoted;
            strings += quoted;
        } else if (!quoted && *at == '/' && (at[1] == '/' || at[1] == '*')) {
            const char *end = strstr(at + 2, at[1] == '/' ? "\n" : "*/");
            at = end ? end + (*end == '*') : at + strlen(at) - 1;
        } else if (!quoted && *at == ',') {
            values++;
            longest += ++commas[depth % LEVELS] > longest;
        } else if (!quoted && (*at == '[' || *at == '{')) {
            values += at[1] != ']' && at[1] != '}';
            commas[++depth % LEVELS] = 0;
        } else if (!quoted && (*at == ']' || *at == '}')) {
            depth -= depth > 0;
        }
    }
    uint64_t needed = values * VALUE_BYTES + strings * STRING_BYTES + 2 * (uint64_t)(at - text);

    if (needed >= (1u << 20) && needed >= memory_limit()) {
        return xasprintf("its %" PRIu64 " values need %" PRIu64
                         " MiB of memory, more than the limit of %" PRIu64 " MiB here",
                         values, needed >> 20, memory_limit() >> 20);
    }
    return longest < MEMBERS_MAX
               ? NULL
               : xasprintf("a list or object has more than the limit of %u members", MEMBERS_MAX);
}

cJSON *json_parse(const char *text, size_t size, char **reterr_why)
{
    char *copy = cau_decode(text, size, &size);
    struct cau_json json;
    cJSON *ret = NULL;

    cau_json_init(&json, copy, size);
    json.by_hand = true;
    *reterr_why = check_size(copy); /* first, because it is much faster than the syntax check */
    if (!*reterr_why && (!cau_json_skip(&json) || !cau_json_end(&json))) {
        *reterr_why = describe(copy, &json);
    } else if (!*reterr_why) {
        json_minify(copy);
        drop_commas(copy);
        ret = cJSON_Parse(copy);
        if (!ret) { /* the syntax is valid, so it is beyond a limit of cJSON */
            *reterr_why = xstrdup(
                "cannot be parsed: a number has more than 63 characters, or the file is too large");
        } else if (strstr(copy, ".000")) {
            keep_written(ret, copy);
        }
    }
    free(copy);
    return ret;
}

size_t json_count(const cJSON *parent)
{
    return (size_t)cJSON_GetArraySize(parent);
}

const cJSON *json_get(const cJSON *object, const char *key)
{
    return cJSON_GetObjectItemCaseSensitive(object, key);
}

const cJSON *json_get_array(const cJSON *object, const char *key)
{
    const cJSON *member = json_get(object, key);
    return cJSON_IsArray(member) ? member : NULL;
}

const cJSON *json_get_object(const cJSON *object, const char *key)
{
    const cJSON *member = json_get(object, key);
    return cJSON_IsObject(member) ? member : NULL;
}

const char *json_get_string(const cJSON *object, const char *key, const char *fallback)
{
    const cJSON *member = json_get(object, key);
    return cJSON_IsString(member) ? member->valuestring : fallback;
}

double json_get_number(const cJSON *object, const char *key, double fallback)
{
    const cJSON *member = json_get(object, key);
    return cJSON_IsNumber(member) ? member->valuedouble : fallback;
}

bool json_get_bool(const cJSON *object, const char *key)
{
    return cJSON_IsTrue(json_get(object, key));
}

int64_t json_get_int(const cJSON *object, const char *key, int64_t fallback)
{
    double number = json_get_number(object, key, 0x1p54);
    return number >= -0x1p53 && number <= 0x1p53 ? (int64_t)number : fallback;
}

enum json_kind json_kind(const cJSON *value)
{
    return cJSON_IsObject(value)   ? JSON_OBJECT
           : cJSON_IsArray(value)  ? JSON_ARRAY
           : cJSON_IsString(value) ? JSON_STRING
           : cJSON_IsNumber(value) ? JSON_NUMBER
           : cJSON_IsBool(value)   ? JSON_BOOL
                                   : JSON_NULL;
}

const char *json_kind_name(const cJSON *value)
{
    static const char *const names[] = {
        [JSON_NULL] = "null",       [JSON_BOOL] = "true or false", [JSON_NUMBER] = "a number",
        [JSON_STRING] = "a string", [JSON_ARRAY] = "a list",       [JSON_OBJECT] = "an object",
    };
    return names[json_kind(value)];
}

const char *json_grouped(const cJSON *value)
{
    return cJSON_IsNumber(value) ? value->valuestring : NULL;
}

char *json_print(const cJSON *value)
{
    return xcheck(cJSON_PrintUnformatted(value));
}

const cJSON *json_first_difference(const cJSON *object, const cJSON *other)
{
    if (!cJSON_IsObject(object) || !cJSON_IsObject(other)) {
        return NULL;
    }
    JSON_FOR_EACH (member, object) {
        if (!cJSON_Compare(member, json_get(other, member->string), true)) {
            return member;
        }
    }
    return NULL;
}
