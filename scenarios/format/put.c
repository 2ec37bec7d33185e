/* See put.h. */
#include "scenarios/format/put.h"

#include <ctype.h>
#include <errno.h>

struct way {
    const char *path; /* all of it, for sentences */
    const cJSON *value;
    char **reterr_why;
};

static int refuse(const struct way *way, const char *at, const char *what)
{
    *way->reterr_why = xasprintf("%.*s: %s", (int)(at - way->path), way->path, what);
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
        return refuse(way, at, "is not a list");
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
            cJSON_ReplaceItemInArray(into, (int)i, xcheck(cJSON_Duplicate(way->value, true)));
        }
    }
    return rc;
}

static int put_key(const struct way *way, cJSON *into, const char *at)
{
    size_t size = strcspn(at, ".[");
    const char *rest = at + size;
    CAU_OWNED char *key = xstrndup(at, size);
    cJSON *place = cJSON_GetObjectItemCaseSensitive(into, key);
    if (*rest == '\0') {
        cJSON *copy = xcheck(cJSON_Duplicate(way->value, true));
        if (!(place == NULL ? cJSON_AddItemToObject(into, key, copy)
                            : cJSON_ReplaceItemInObjectCaseSensitive(into, key, copy))) {
            out_of_memory();
        }
        return 0;
    }
    place = place == NULL && *rest == '.' ? xcheck(cJSON_AddObjectToObject(into, key)) : place;
    return place == NULL ? refuse(way, rest, "there is no such list")
                         : put(way, place, *rest == '.' ? rest + 1 : rest);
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
        return refuse(way, at > way->path ? at - 1 : at, "is not an object");
    }
    return put_key(way, into, at);
}

int scn_json_put(cJSON *root, const char *path, const char *value, char **reterr_why)
{
    JSON_OWNED *tree = cJSON_Parse(value);
    struct way way = {.path = path, .value = tree, .reterr_why = reterr_why};
    *reterr_why = NULL;
    return tree == NULL ? refuse(&way, path + strlen(path), "the value is not valid JSON")
                        : put(&way, root, path);
}
