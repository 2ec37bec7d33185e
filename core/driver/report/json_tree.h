/* Builds cJSON trees, and reads files that have one JSON value per line. Like everything else that
 * allocates, these functions abort when memory is out, so `value` may come straight from one of
 * cJSON's constructors. */
#ifndef CAU_REPORT_JSON_TREE_H
#define CAU_REPORT_JSON_TREE_H

#include "core/util/json.h"

/* Adds a last member, and removes an earlier one of that name. Takes ownership of `value` and
 * returns it. */
cJSON *json_set(cJSON *object, const char *key, cJSON *value);
cJSON *json_append(cJSON *array, cJSON *value);

void json_set_string(cJSON *object, const char *key, const char *value); /* NULL: null */

/* Parses the next line before `end` into *line, which is NULL if the line is not JSON, and advances
 * *text. The previous *line is freed. Returns false when no complete line is left. */
bool json_next_line(const char **text, const char *end, cJSON **line);

#endif
