/* See located.h. One call of crm_mon answers for all roles, while crm_resource --locate would read
 * the whole CIB for each. */
#include "real-backend/node/cluster/located.h"

#include "real-backend/node/cluster/store.h"

#include <string.h>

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
        if (starts_with(tag, "<resource ")) {
            CAU_OWNED char *role = cib_attribute(tag, "role");
            promoted = streq(role, "Promoted") || streq(role, "Master");
        } else if (id != NULL && starts_with(tag, "<node ") &&
                   cib_attribute_is(tag, "name", node)) {
            cau_text_printf(&roles, "%s ", id);
            if (promoted) {
                cau_text_printf(&roles, "%s" STORE_PROMOTED " ", id);
            }
        }
        depth += cib_tag_end(tag)[-1] != '/';
    }
    return cau_text_take(&roles);
}
