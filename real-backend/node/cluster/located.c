/* See located.h. One call of crm_mon answers for all roles, while crm_resource --locate would read
 * the whole CIB for each. */
#include "real-backend/node/cluster/located.h"

#include "real-backend/node/cluster/store.h"

#include <string.h>

static bool is_tag(const char *tag, const char *start)
{
    return strncmp(tag, start, strlen(start)) == 0;
}

char *located_roles(const char *mon, const char *node)
{
    CAU_TEXT(roles);
    CAU_OWNED char *id = NULL;
    bool promoted = false;
    int depth = 0; /* below <resources> */
    cau_text_say(&roles, " ");
    const char *tag = strstr(mon, "<resources>");
    while (tag != NULL && depth >= 0 && (tag = strchr(tag + 1, '<')) != NULL) {
        if (tag[1] == '/') {
            depth--;
            continue;
        }
        if (depth == 0) {
            cau_replace(&id, cib_attribute(tag, "id"));
        }
        if (is_tag(tag, "<resource ")) {
            CAU_OWNED char *role = cib_attribute(tag, "role");
            promoted =
                role != NULL && (strcmp(role, "Promoted") == 0 || strcmp(role, "Master") == 0);
        } else if (id != NULL && is_tag(tag, "<node ")) {
            CAU_OWNED char *name = cib_attribute(tag, "name");
            bool there = name != NULL && strcmp(name, node) == 0;
            if (there) {
                cau_text_printf(&roles, "%s ", id);
            }
            if (there && promoted) {
                cau_text_printf(&roles, "%s" STORE_PROMOTED " ", id);
            }
        }
        depth += cib_tag_end(tag)[-1] != '/';
    }
    return cau_text_take(&roles);
}
