/* See json.h. */
#include "real-backend/node/base/json.h"

#include "core/util/strv.h"

#include <ctype.h>
#include <strings.h>

struct cau_json node_json(const char *text)
{
    struct cau_json json;
    cau_json_init(&json, text != NULL ? text : "", text != NULL ? strlen(text) : 0);
    return json;
}

static struct cau_json find_member(struct cau_json json, const char *name)
{
    for (bool more = cau_json_take(&json, '{'); more;
         more = cau_json_skip(&json) && cau_json_take(&json, ',')) {
        CAU_OWNED char *key = NULL;
        if (cau_json_string(&json, &key) && cau_json_expect(&json, ':') && streq(key, name)) {
            return json;
        }
    }
    return node_json(NULL);
}

struct cau_json node_json_get(struct cau_json object, const char *path)
{
    STRV names = {0};
    strv_split(&names, path, ".");
    for (uint32_t i = 0; i < names.count; i++) {
        object = find_member(object, names.list[i]);
    }
    return object;
}

char *node_json_text(struct cau_json object, const char *path)
{
    struct cau_json value = node_json_get(object, path);
    char *text = NULL;
    if (cau_json_sees(&value, '"')) {
        return cau_json_string(&value, &text) ? text : xstrdup("");
    }
    const char *start = value.at;
    bool is_present = !cau_json_sees(&value, 'n') && cau_json_skip(&value);
    return xstrndup(start, is_present ? (size_t)(value.at - start) : 0);
}

bool node_json_is_true(struct cau_json object, const char *path)
{
    CAU_OWNED char *text = node_json_text(object, path);
    return strcasecmp(text, "true") == 0 || strcasecmp(text, "on") == 0 ||
           strcasecmp(text, "yes") == 0 || streq(text, "1");
}

uint64_t node_json_number(struct cau_json object, const char *path, uint64_t fallback)
{
    CAU_OWNED char *text = node_json_text(object, path);
    return isdigit((unsigned char)*text) ? strtoull(text, NULL, 10) : fallback;
}

bool node_json_first(struct cau_json *array)
{
    return cau_json_take(array, '[') && !cau_json_sees(array, ']');
}

bool node_json_next(struct cau_json *element)
{
    return cau_json_skip(element) && cau_json_take(element, ',');
}
