/* See secrets.h. */
#include "real-backend/node/base/secrets.h"

#include "core/driver/redact.h"
#include "core/util/owned.h"

char *secrets_remove(const char *text, const struct wire_pair *arguments, uint32_t count,
                     size_t max)
{
    if (text == NULL) {
        return NULL;
    }
    char *copy = xstrdup(text);
    for (uint32_t i = 0; i < count; i++) {
        if (!cau_is_secret_name(arguments[i].name)) {
            continue;
        }
        CAU_OWNED char *lines = xstrdup(wire_text(arguments[i].value));
        for (char *rest = lines, *line; (line = strsep(&rest, "\r\n")) != NULL;) {
            cau_replace(&copy, cau_redact_value(copy, line));
        }
    }
    cau_replace(&copy, cau_redact(copy));
    if (strlen(text) <= max && strlen(copy) > max) {
        while (max > 0 && ((uint8_t)copy[max] & 0xc0) == 0x80) { /* whole characters */
            max--;
        }
        copy[max] = '\0';
    }
    return copy;
}
