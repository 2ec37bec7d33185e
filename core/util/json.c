/* See json.h. A tree is a cJSON tree; nobody else needs to know. */
#include "core/util/json.h"

#include "core/util/decode.h"
#include "core/util/json_cursor.h"
#include "core/util/text.h"

#include <cjson/cJSON.h>

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

/* "1.000": one here, a thousand where a point separates thousands. */
static bool is_grouped(const char *number, size_t size)
{
    return size >= 5 && size <= 7 && *number != '0' && memcmp(number + size - 4, ".000", 4) == 0;
}

/* What is wrong, and where, in the text that `json` went over. */
static char *describe(const char *text, const struct cau_json *json)
{
    size_t line = 1, column = 1;
    char found[32], *why = NULL;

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
    if (asprintf(&why, "line %zu, column %zu: expected %s, found %s", line, column, json->expected,
                 found) < 0) {
        return NULL;
    }
    return why;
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
                item->valuestring = strndup(at, size);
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

/* The machine's memory in bytes, or the limit of this process if that is lower. */
static uint64_t memory_limit(void)
{
    struct rlimit limit = {.rlim_cur = RLIM_INFINITY};
    uint64_t machine = (uint64_t)sysconf(_SC_PHYS_PAGES) * (uint64_t)sysconf(_SC_PAGESIZE);

    getrlimit(RLIMIT_AS, &limit);
    return limit.rlim_cur < machine ? limit.rlim_cur : machine;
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
        return cau_sentence("its %" PRIu64 " values need %" PRIu64
                            " MiB of memory, more than the limit of %" PRIu64 " MiB here",
                            values, needed >> 20, memory_limit() >> 20);
    }
    return longest < MEMBERS_MAX
               ? NULL
               : cau_sentence("a list or object has more than the limit of %u members",
                              MEMBERS_MAX);
}

struct scn_json *scn_json_parse(const char *text, size_t size, char **reterr_why)
{
    char *copy = scn_decode(text, size, &size);
    struct cau_json json;
    cJSON *ret = NULL;

    *reterr_why = NULL;
    if (!copy) {
        return NULL;
    }
    cau_json_init(&json, copy, size);
    json.by_hand = true;
    *reterr_why = check_size(copy); /* first, because it is much faster than the syntax check */
    if (!*reterr_why && (!cau_json_skip(&json) || !cau_json_end(&json))) {
        *reterr_why = describe(copy, &json);
    } else if (!*reterr_why) {
        cJSON_Minify(copy); /* comments go */
        drop_commas(copy);
        ret = cJSON_Parse(copy);
        if (ret && strstr(copy, ".000")) {
            keep_written(ret, copy);
        }
    }
    free(copy);
    return (struct scn_json *)ret;
}

void scn_json_free(struct scn_json *json)
{
    cJSON_Delete((cJSON *)json);
}

static const cJSON *tree(const struct scn_json *json)
{
    return (const cJSON *)json;
}

enum scn_json_kind scn_json_kind(const struct scn_json *json)
{
    const cJSON *item = tree(json);

    return cJSON_IsObject(item)   ? SCN_JSON_OBJECT
           : cJSON_IsArray(item)  ? SCN_JSON_LIST
           : cJSON_IsString(item) ? SCN_JSON_TEXT
           : cJSON_IsNumber(item) ? SCN_JSON_NUMBER
           : cJSON_IsBool(item)   ? SCN_JSON_BOOL
                                  : SCN_JSON_NULL;
}

const char *scn_json_kind_word(const struct scn_json *json)
{
    static const char *const words[] = {
        [SCN_JSON_NULL] = "null",       [SCN_JSON_BOOL] = "true or false",
        [SCN_JSON_NUMBER] = "a number", [SCN_JSON_TEXT] = "a text",
        [SCN_JSON_LIST] = "a list",     [SCN_JSON_OBJECT] = "an object",
    };

    return words[scn_json_kind(json)];
}

bool scn_json_truth(const struct scn_json *json)
{
    return cJSON_IsTrue(tree(json));
}

double scn_json_number(const struct scn_json *json)
{
    return tree(json)->valuedouble;
}

const char *scn_json_grouped(const struct scn_json *json)
{
    return cJSON_IsNumber(tree(json)) ? tree(json)->valuestring : NULL;
}

const char *scn_json_text(const struct scn_json *json)
{
    return tree(json)->valuestring;
}

const struct scn_json *scn_json_first(const struct scn_json *json)
{
    return (const struct scn_json *)tree(json)->child;
}

const struct scn_json *scn_json_next(const struct scn_json *json)
{
    return (const struct scn_json *)tree(json)->next;
}

const char *scn_json_key(const struct scn_json *json)
{
    return tree(json)->string;
}

size_t scn_json_count(const struct scn_json *json)
{
    return (size_t)cJSON_GetArraySize(tree(json));
}

const struct scn_json *scn_json_get(const struct scn_json *object, const char *key)
{
    for (const struct scn_json *p = scn_json_first(object); p; p = scn_json_next(p)) {
        if (scn_json_key(p) && strcmp(scn_json_key(p), key) == 0) {
            return p;
        }
    }
    return NULL;
}

const struct scn_json *scn_json_unlike(const struct scn_json *object, const struct scn_json *other)
{
    if (!cJSON_IsObject(tree(object)) || !cJSON_IsObject(tree(other))) {
        return NULL;
    }
    for (const struct scn_json *p = scn_json_first(object); p; p = scn_json_next(p)) {
        if (!cJSON_Compare(tree(p), tree(scn_json_get(other, scn_json_key(p))), true)) {
            return p;
        }
    }
    return NULL;
}

/* ---- putting a value into a tree by a path ---- */

struct way {
    const char *path; /* all of it, for sentences */
    const cJSON *value;
    char **reterr_why;
};

static int refuse(const struct way *way, const char *at, const char *what)
{
    *way->reterr_why = cau_sentence("%.*s: %s", (int)(at - way->path), way->path, what);
    return -EINVAL;
}

static int put(const struct way *way, cJSON *into, const char *at);

static int put_index(const struct way *way, cJSON *into, const char *at)
{
    char *end = NULL;
    bool all = at[1] == '*';
    unsigned long index = all ? 0 : strtoul(at + 1, &end, 10);
    const char *close = all ? at + 2 : end;
    if ((!all && !isdigit((unsigned char)at[1])) || *close != ']') {
        return refuse(way, at + 1, "a number or * and ] must follow");
    }
    const char *next = close[1] == '.' ? close + 2 : close + 1;
    if (!cJSON_IsArray(into)) {
        return refuse(way, at, "is no list");
    }
    unsigned long count = (unsigned long)cJSON_GetArraySize(into);
    if (!all && index >= count) {
        return refuse(way, close + 1, "the list has no such element");
    }
    int rc = 0;
    for (unsigned long i = all ? 0 : index; rc == 0 && i < (all ? count : index + 1); i++) {
        if (close[1] != '\0') {
            rc = put(way, cJSON_GetArrayItem(into, (int)i), next);
        } else {
            cJSON *copy = cJSON_Duplicate(way->value, true);
            rc = copy != NULL && cJSON_ReplaceItemInArray(into, (int)i, copy) ? 0 : -ENOMEM;
        }
    }
    return rc;
}

static int put_key(const struct way *way, cJSON *into, const char *at)
{
    size_t size = strcspn(at, ".[");
    const char *rest = at + size;
    char *key = strndup(at, size);
    cJSON *place = key == NULL ? NULL : cJSON_GetObjectItemCaseSensitive(into, key);
    int rc = 0;
    if (key == NULL) {
        return -ENOMEM;
    }
    if (*rest == '\0') {
        cJSON *copy = cJSON_Duplicate(way->value, true);
        bool done = place == NULL ? cJSON_AddItemToObject(into, key, copy)
                                  : cJSON_ReplaceItemInObjectCaseSensitive(into, key, copy);
        rc = done ? 0 : -ENOMEM;
    } else {
        place = place == NULL && *rest == '.' ? cJSON_AddObjectToObject(into, key) : place;
        rc = place == NULL ? refuse(way, rest, "there is no such list")
                           : put(way, place, *rest == '.' ? rest + 1 : rest);
    }
    free(key);
    return rc;
}

static int put(const struct way *way, cJSON *into, const char *at)
{
    if (*at == '[') {
        return put_index(way, into, at);
    }
    if (strcspn(at, ".[]") == 0) {
        return refuse(way, at, "a name must follow");
    }
    if (!cJSON_IsObject(into)) {
        return refuse(way, at > way->path ? at - 1 : at, "is no object");
    }
    return put_key(way, into, at);
}

int scn_json_put(struct scn_json *root, const char *path, const char *value, char **reterr_why)
{
    cJSON *tree = cJSON_Parse(value);
    struct way way = {.path = path, .value = tree, .reterr_why = reterr_why};
    *reterr_why = NULL;
    int rc = tree == NULL ? -ENOMEM : put(&way, (cJSON *)root, path);
    cJSON_Delete(tree);
    return rc;
}

char *scn_json_print(const struct scn_json *json)
{
    return cJSON_PrintUnformatted((const cJSON *)json);
}
