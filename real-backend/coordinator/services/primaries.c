/* See primaries.h. */
#include "real-backend/coordinator/services/primaries.h"

#include "core/driver/words.h"
#include "core/util/owned.h"

struct cau_primary primaries_find(const struct snapshot *snapshot, const char *service)
{
    const char *text = wire_text(snapshot->primaries);
    CAU_OWNED char *key = xasprintf(" %s=", service);
    const char *entry = strstr(text, key);
    if (entry == NULL || snapshot->lock.phase == CAU_LOCK_FREE ||
        !starts_with(text, cau_word_guid(snapshot->lock.run, (char[37]){0}))) {
        return (struct cau_primary){0};
    }
    struct cau_primary primary = {.is_recorded = true};
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const char *rest = skip_prefix(entry + strlen(key), snapshot->nodes[i].name);
        if (rest != NULL && *rest == '@') {
            primary.copy = i + 1;
            primary.term = (uint32_t)strtoul(rest + 1, NULL, 10);
        }
    }
    return primary;
}

void primaries_append(struct cau_text *text, const char *service, const char *node, uint32_t term)
{
    cau_text_printf(text, " %s=%s@%u", service, node, term);
}
