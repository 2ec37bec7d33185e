/* See hooks.h. Options end up in command lines, reports and the cluster's configuration, so none
 * may hold a secret: it names a file that does. */
#include "core/cli/hooks.h"

#include "core/mark.h"
#include "core/util/owned.h"

#define SAME_BIT(kind) (CAU_CHECK_##kind == 1 << CAU_HOOK_##kind)
_Static_assert(SAME_BIT(IDLE) && SAME_BIT(HEALTHY) && SAME_BIT(FAIL_COUNTS) && SAME_BIT(STORAGE) &&
                   SAME_BIT(PROMETHEUS) && SAME_BIT(COMMAND),
               "stored marks depend on the order of the gates");

static const struct {
    const char *name, *value;
} kinds[CAU_HOOK_KINDS] = {
    [CAU_HOOK_IDLE] = {"idle", ""},
    [CAU_HOOK_HEALTHY] = {"healthy", ""},
    [CAU_HOOK_FAIL_COUNTS] = {"fail-counts", ""},
    [CAU_HOOK_STORAGE] = {"storage", ""},
    [CAU_HOOK_PROMETHEUS] = {"prometheus", "=URL"},
    [CAU_HOOK_COMMAND] = {"command", "=COMMAND"},
    [CAU_HOOK_MAIL] = {"mail", "=ADDRESS"},
    [CAU_HOOK_WEBHOOK] = {"webhook", "=FILE"},
    [CAU_HOOK_METRICS] = {"metrics", "=DIRECTORY"},
    [CAU_HOOK_JOURNAL] = {"journal", ""},
    [CAU_HOOK_TURN] = {"turn", "=COMMAND"},
};

struct cau_hook cau_hook_of(const char *text)
{
    size_t size = strcspn(text, "=:");
    for (enum cau_hook_kind kind = 0; kind < CAU_HOOK_KINDS; kind++) {
        if (strlen(kinds[kind].name) == size && strncmp(kinds[kind].name, text, size) == 0) {
            return (struct cau_hook){kind, kinds[kind].name, text + size + (text[size] != '\0')};
        }
    }
    return (struct cau_hook){CAU_HOOK_KINDS, "", ""};
}

bool cau_hook_is_command(struct cau_hook hook)
{
    return hook.kind == CAU_HOOK_COMMAND || hook.kind == CAU_HOOK_TURN;
}

static char *check_value(struct cau_hook hook)
{
    const char *url = strstr(hook.value, "://");
    if ((*hook.value == '\0') != (*kinds[hook.kind].value == '\0')) {
        return xasprintf("must be written %s%s", hook.name, kinds[hook.kind].value);
    }
    if (hook.kind == CAU_HOOK_WEBHOOK && url != NULL) {
        return xasprintf("the address of a webhook is a secret; put it into a file and write "
                         "webhook=FILE");
    }
    if (hook.kind == CAU_HOOK_PROMETHEUS && url != NULL &&
        url[3 + strcspn(url + 3, "@/{")] == '@') {
        return xasprintf("this address contains a secret; put it into a file and write "
                         "prometheus=FILE");
    }
    if (!cau_hook_is_command(hook) && strpbrk(hook.value, "\r\n") != NULL) {
        return xasprintf("%s%s must be one line", hook.name, kinds[hook.kind].value);
    }
    return NULL;
}

static char *check(const char *text, enum cau_hook_kind first, enum cau_hook_kind last)
{
    struct cau_hook hook = cau_hook_of(text);
    if (hook.kind >= first && hook.kind <= last) {
        return check_value(hook);
    }
    CAU_TEXT(all);
    for (enum cau_hook_kind kind = first; kind <= last; kind++) {
        cau_text_printf(&all, "%s%s, ", kinds[kind].name, kinds[kind].value);
    }
    return xasprintf("must be one of %sis \"%.*s\"%s", all.data, (int)strcspn(text, "=:"), text,
                     strchr(text, ',') != NULL ? "; repeat the option for several" : "");
}

char *cau_hook_check_gate(const char *text)
{
    return check(text, CAU_HOOK_IDLE, CAU_HOOK_COMMAND);
}

char *cau_hook_check_receiver(const char *text)
{
    return check(text, CAU_HOOK_COMMAND, CAU_HOOK_TURN);
}
