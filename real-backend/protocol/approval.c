/* See approval.h. */
#include "real-backend/protocol/approval.h"

#include <fnmatch.h>

bool approval_has_rules(const struct strv *list)
{
    return list->count > 0 && streq(list->list[0], APPROVAL_RULES);
}

bool approval_allows(const struct strv *list, const char *id, bool has_architecture)
{
    bool is_listed = strv_contains(list, id);
    if (is_listed || !approval_has_rules(list)) {
        return is_listed;
    }
    int length = (int)strcspn(id, "=");
    const char *dot = has_architecture ? memrchr(id, '.', (size_t)length) : NULL;
    CAU_OWNED char *package = xasprintf("%.*s" APPROVAL_ALL_VERSIONS, length, id);
    CAU_OWNED char *plain =
        xasprintf("%.*s" APPROVAL_ALL_VERSIONS, dot != NULL ? (int)(dot - id) : length, id);
    bool matches = false;
    for (uint32_t i = 0; i < list->count; i++) {
        const char *exception = skip_prefix(list->list[i], APPROVAL_NOT);
        const char *pattern = skip_prefix(list->list[i], APPROVAL_ANY);
        if (streq(exception, id) || streq(exception, package)) {
            return false;
        }
        matches |= pattern != NULL &&
                   (fnmatch(pattern, package, 0) == 0 || fnmatch(pattern, plain, 0) == 0);
    }
    return matches;
}
