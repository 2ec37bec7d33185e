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

static void split(struct strv *ret, const char *text)
{
    while (*text != '\0') {
        text += strspn(text, ", ");
        size_t size = strcspn(text, ", ");
        if (size > 0) {
            strv_add_n(ret, text, size);
        }
        text += size;
    }
}

void pkg_argument_list(struct strv *ret, const struct plugin_request *request, const char *name)
{
    for (uint32_t i = 0; i < request->argument_count; i++) {
        if (strcmp(request->arguments[i].name, name) == 0) {
            split(ret, wire_text(request->arguments[i].value));
        }
    }
}

/* Taken as a name, "!name" would select or exclude nothing. */
static bool read_patterns(struct strv *ret, const struct plugin_request *request, const char *name)
{
    pkg_argument_list(ret, request, name);
    for (uint32_t i = 0; i < ret->count; i++) {
        if (*ret->list[i] == '!' || *ret->list[i] == '^' || *ret->list[i] == '-') {
            plugin_say_failed(EINVAL,
                              "argument %s: a pattern cannot be negated, as in \"%.40s\"; Query "
                              "names the packages to update, Exclude those to leave out",
                              name, ret->list[i]);
            return false;
        }
    }
    return true;
}

bool pkg_options_read(struct pkg_options *ret, const struct plugin_request *request)
{
    *ret = (struct pkg_options){0};
    ret->lock_wait_ms = plugin_duration(plugin_argument(request, "LockWait", PKG_LOCK_WAIT));
    if (ret->lock_wait_ms < 0) {
        plugin_say_failed(EINVAL, "argument LockWait: must be a duration like 90s or 5m");
        return false;
    }
    return read_patterns(&ret->query, request, "Query") &&
           read_patterns(&ret->exclude, request, "Exclude") &&
           pkg_one_of(request, "Select", "all", "security", "all", &ret->security) &&
           pkg_one_of(request, "AllowRemove", "false", "true", "false", &ret->allow_remove) &&
           pkg_one_of(request, "NeedRestart", "false", "true", "true", &ret->need_restart);
}

void pkg_options_clear(struct pkg_options *options)
{
    strv_clear(&options->query);
    strv_clear(&options->exclude);
}

bool pkg_is_queried(const struct pkg_options *options, const char *name)
{
    return options->query.count == 0 || pkg_words_fit(&options->query, name);
}

bool pkg_is_excluded(const struct pkg_options *options, const char *name)
{
    CAU_OWNED char *plain = xstrndup(name, strcspn(name, ":"));
    return pkg_words_fit(&options->exclude, name) || pkg_words_fit(&options->exclude, plain);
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
