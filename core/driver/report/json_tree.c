/* See json_tree.h. */
#include "core/driver/report/json_tree.h"

cJSON *json_set(cJSON *object, const char *key, cJSON *value)
{
    cJSON_DeleteItemFromObjectCaseSensitive(object, key);
    return xcheck(cJSON_AddItemToObject(object, key, value) ? value : NULL);
}

cJSON *json_append(cJSON *array, cJSON *value)
{
    return xcheck(cJSON_AddItemToArray(array, value) ? value : NULL);
}

void json_set_string(cJSON *object, const char *key, const char *value)
{
    json_set(object, key, value != NULL ? cJSON_CreateString(value) : cJSON_CreateNull());
}

bool json_next_line(const char **text, const char *end, cJSON **line)
{
    const char *newline = *text < end ? memchr(*text, '\n', (size_t)(end - *text)) : NULL;
    cJSON_Delete(*line);
    *line = NULL;
    if (newline == NULL) {
        return false;
    }
    *line = cJSON_ParseWithLength(*text, (size_t)(newline - *text));
    *text = newline + 1;
    return true;
}
