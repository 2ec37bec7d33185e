/* Reads JSON into a cJSON tree, and gets typed members from it.
 *
 * cJSON accepts much that is not JSON (trailing text, "01", infinite numbers), so json_parse first
 * checks the text against RFC 8259 and reports the line and column. It allows what people write by
 * hand: comments as in C, and a comma before a closing bracket. Streams, and the helper on the
 * nodes, use json_cursor.h instead. */
#ifndef CAU_JSON_H
#define CAU_JSON_H

#include "core/util/owned.h"

#include <cjson/cJSON.h>

/* Returns NULL on failure, with a malloc'd message such as
 * "line 3, column 14: expected ',' or '}', found '\"'". */
cJSON *json_parse(const char *text, size_t size, char **reterr_why);

static inline void json_delete_at(cJSON **tree)
{
    cJSON_Delete(*tree);
}

/* A tree that is freed at the end of its block: JSON_OWNED *tree = json_parse(...). */
#define JSON_OWNED CAU_AT_END(json_delete_at) cJSON

/* Loops over an array or an object, which may be NULL. */
#define JSON_FOR_EACH(item, parent)                                                                \
    for (const cJSON *item = json_first(parent); item != NULL; item = item->next)

static inline const cJSON *json_first(const cJSON *parent)
{
    return parent != NULL ? parent->child : NULL;
}

size_t json_count(const cJSON *parent);

/* The getters accept anything as `object`, including NULL. A member that is missing or has another
 * type gives the fallback, false or NULL. */
const cJSON *json_get(const cJSON *object, const char *key);
const cJSON *json_get_array(const cJSON *object, const char *key);
const cJSON *json_get_object(const cJSON *object, const char *key);
const char *json_get_string(const cJSON *object, const char *key, const char *fallback);
double json_get_number(const cJSON *object, const char *key, double fallback);
bool json_get_bool(const cJSON *object, const char *key);

/* Drops a fraction. A number beyond 2^53, which a tree cannot hold exactly, gives the fallback. */
int64_t json_get_int(const cJSON *object, const char *key, int64_t fallback);

enum json_kind { JSON_NULL, JSON_BOOL, JSON_NUMBER, JSON_STRING, JSON_ARRAY, JSON_OBJECT };
enum json_kind json_kind(const cJSON *value);
const char *json_kind_name(const cJSON *value); /* "a number", ... */

/* The source text of a number like 1.000, which may be meant as a thousand. NULL for any other. */
const char *json_grouped(const cJSON *value);

/* The value as compact JSON, malloc'd. */
char *json_print(const cJSON *value);

/* The first member of an object that is missing or different in another, or NULL. */
const cJSON *json_first_difference(const cJSON *object, const cJSON *other);

#endif
