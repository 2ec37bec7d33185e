/* Members of cJSON objects, for readers to which a missing or mistyped member is an absent one. */
#ifndef CAU_MEMBERS_H
#define CAU_MEMBERS_H

#include <cjson/cJSON.h>
#include <stdbool.h>

static inline const cJSON *cau_member(const cJSON *object, const char *name)
{
    return cJSON_GetObjectItemCaseSensitive(object, name);
}

static inline const char *cau_member_text(const cJSON *object, const char *name,
                                          const char *fallback)
{
    const char *text = cJSON_GetStringValue(cau_member(object, name));
    return text != NULL ? text : fallback;
}

static inline bool cau_member_is_true(const cJSON *object, const char *name)
{
    return cJSON_IsTrue(cau_member(object, name));
}

#endif
