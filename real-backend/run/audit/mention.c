/* See mention.h. */
#include "real-backend/run/audit/mention.h"

#include "core/util/alloc.h"
#include "core/util/strv.h"
#include "real-backend/protocol/wire.h"

static bool has_phrase(const char *quote, const char *phrases)
{
    STRV list = {0};
    strv_split(&list, phrases, ",");
    for (uint32_t i = 0; i < list.count; i++) {
        if (strcasestr(quote, list.list[i]) != NULL) {
            return true;
        }
    }
    return false;
}

/* Phrases with which an entry names a CVE that it may not have fixed. */
#define DOUBTS                                                                                     \
    "not fix,n't fix,no fix,unfixed,not yet,not been,not address,not appl,not patch,unpatched,"    \
    "revert,back out,backed out,incomplete,partial,insufficient, still ,remains,follow-up,"        \
    "follow up,followup,postpone,todo,reintrod,re-introd,regress,work around,workaround"

bool mention_only_drops_patch(const char *quote)
{
    return has_phrase(quote, "upstream") && has_phrase(quote, "upstreamed,drop,remove") &&
           !has_phrase(quote, "fix," DOUBTS);
}

/* Returns whether an entry speaks of taking a patch away. */
static bool removes_patch(const char *quote)
{
    static const char *const verbs[] = {"drop", "remov", "disabl", "undo"};
    for (size_t i = 0; i < ARRAY_SIZE(verbs); i++) {
        if (has_phrase(wire_text(strcasestr(quote, verbs[i])), "patch,fix,diff")) {
            return true;
        }
    }
    return false;
}

bool mention_raises_doubt(const char *quote, bool is_first)
{
    return !mention_only_drops_patch(quote) && (has_phrase(quote, DOUBTS) || removes_patch(quote) ||
                                                (!is_first && !has_phrase(quote, "fix")));
}
