/* Picks values out of the JSON that other programs print. A value is a cursor that stands before
 * it. One that is missing reads as empty, so look-ups can be chained. */
#ifndef NODE_JSON_H
#define NODE_JSON_H

#include "core/util/json_cursor.h"

/* `text` must outlive the value. NULL gives a missing one. */
struct cau_json node_json(const char *text);

/* Returns the member of an object. `path` may name nested ones, as in "etcd3.hosts". */
struct cau_json node_json_get(struct cau_json object, const char *path);

/* Returns a string's contents, or any other value as it is written; malloc'd. A missing value and
 * null give "". */
char *node_json_text(struct cau_json object, const char *path);

/* Returns whether the value is true, or a word or number that YAML users write for that. */
bool node_json_is_true(struct cau_json object, const char *path);

uint64_t node_json_number(struct cau_json object, const char *path, uint64_t fallback);

/* Step through an array; use NODE_JSON_EACH. */
bool node_json_first(struct cau_json *array);
bool node_json_next(struct cau_json *element);

#define NODE_JSON_EACH(element, array)                                                             \
    for (struct cau_json element = (array), *more = node_json_first(&element) ? &element : NULL;   \
         more != NULL; more = node_json_next(&element) ? more : NULL)

#endif
