/* The arguments that all package managers have, and the pins of a run: see packages.h. */
#include "real-backend/node/packages/packages.h"

#include <errno.h>
#include <unistd.h>

bool pkg_one_of(const struct plugin_request *request, const char *name, const char *no,
                const char *yes, const char *fallback, bool *ret)
{
    const char *value = plugin_argument(request, name, fallback);
    *ret = strcmp(value, yes) == 0;
    if (!*ret && strcmp(value, no) != 0) {
        plugin_say_failed(EINVAL, "argument %s: must be %s or %s, is \"%.40s\"", name, no, yes,
                          value);
        return false;
    }
    return true;
}

static void split(struct pkg_words *ret, const char *text)
{
    while (*text != '\0') {
        text += strspn(text, ", ");
        size_t size = strcspn(text, ", ");
        if (size > 0) {
            pkg_words_add(ret, text, size);
        }
        text += size;
    }
}

void pkg_argument_list(struct pkg_words *ret, const struct plugin_request *request,
                       const char *name)
{
    for (uint32_t i = 0; i < request->argument_count; i++) {
        if (strcmp(request->arguments[i].name, name) == 0) {
            split(ret, wire_text(request->arguments[i].value));
        }
    }
}

bool pkg_options_read(struct pkg_options *ret, const struct plugin_request *request)
{
    *ret = (struct pkg_options){0};
    pkg_argument_list(&ret->query, request, "Query");
    ret->lock_wait_ms = plugin_duration(plugin_argument(request, "LockWait", PKG_LOCK_WAIT));
    if (ret->lock_wait_ms < 0) {
        plugin_say_failed(EINVAL, "argument LockWait: must be a duration like 90s or 5m");
        return false;
    }
    return pkg_one_of(request, "Select", "all", "security", "all", &ret->security) &&
           pkg_one_of(request, "AllowRemove", "false", "true", "false", &ret->allow_remove) &&
           pkg_one_of(request, "NeedRestart", "false", "true", "true", &ret->need_restart);
}

const char *pkg_pin(const struct plugin_request *request, const char *name)
{
    for (uint32_t i = 0; i < request->pin_count; i++) {
        if (strcmp(request->pins[i].name, name) == 0) {
            return wire_text(request->pins[i].value);
        }
    }
    return NULL;
}

bool pkg_is_root(const char *tool)
{
    if (geteuid() != 0) {
        plugin_say_failed(EPERM,
                          "%s can only be used by root, and Caucus came as user %u: give "
                          "root@NODE as the cluster, or use sudo on the node itself",
                          tool, (unsigned)geteuid());
    }
    return geteuid() == 0;
}
