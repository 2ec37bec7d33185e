/* The arguments that all package managers have, and the pins of a run: see packages.h. */
#include "real-backend/node/packages/packages.h"

#include "core/driver/advisories.h"
#include "real-backend/protocol/approval.h"

#include <errno.h>
#include <fnmatch.h>
#include <unistd.h>

bool pkg_words_fit(const struct strv *patterns, const char *name)
{
    return pkg_fits_one((const char *const *)patterns->list, patterns->count, name);
}

bool pkg_fits_one(const char *const *patterns, size_t count, const char *name)
{
    for (size_t i = 0; i < count; i++) {
        if (fnmatch(patterns[i], name, 0) == 0) {
            return true;
        }
    }
    return false;
}

/* Compares the parts before "=". */
static bool name_matches(const char *pattern, const char *id)
{
    CAU_OWNED char *wanted = xstrndup(pattern, strcspn(pattern, "="));
    CAU_OWNED char *name = xstrndup(id, strcspn(id, "="));
    CAU_OWNED char *plain = xstrndup(name, strcspn(name, ":"));
    return fnmatch(wanted, name, 0) == 0 || fnmatch(wanted, plain, 0) == 0;
}

/* `version` is [EPOCH:]UPSTREAM[-REVISION]. */
static bool version_matches(const char *pattern, const char *version)
{
    const char *colon = strchr(version, ':');
    CAU_OWNED char *text = strchr(pattern, ':') != NULL
                               ? xasprintf("%s%s", colon == NULL ? "0:" : "", version)
                               : xstrdup(colon == NULL ? version : colon + 1);
    const char *dash = strrchr(text, '-');
    CAU_OWNED char *upstream = xstrndup(text, dash == NULL ? strlen(text) : (size_t)(dash - text));
    return fnmatch(pattern, text, 0) == 0 || fnmatch(pattern, upstream, 0) == 0;
}

bool pkg_pattern_matches(const char *pattern, const char *id)
{
    const char *wanted = strchr(pattern, '='), *version = strchr(id, '=');
    return name_matches(pattern, id) &&
           (wanted == NULL || (version != NULL && version_matches(wanted + 1, version + 1)));
}

static bool is_valid_pattern(const char *pattern)
{
    const char *equals = strchr(pattern, '=');
    return strpbrk(pattern, "<>") == NULL &&
           (equals == NULL || (equals > pattern && equals[-1] != '!' && equals[1] != '\0' &&
                               strchr(equals + 1, '=') == NULL));
}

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

void pkg_argument_list(struct strv *ret, const struct plugin_request *request, const char *name)
{
    for (uint32_t i = 0; i < request->argument_count; i++) {
        if (strcmp(request->arguments[i].name, name) == 0) {
            strv_split(ret, wire_text(request->arguments[i].value), ", ");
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
        if (!is_valid_pattern(ret->list[i])) {
            plugin_say_failed(EINVAL, "argument %s: expected NAME or NAME=VERSION, found \"%.40s\"",
                              name, ret->list[i]);
            return false;
        }
    }
    return true;
}

bool pkg_options_read(struct pkg_options *ret, const struct plugin_request *request)
{
    *ret = (struct pkg_options){.only_approved = request->packages.only_approved,
                                .allow_missing = request->packages.allow_missing};
    for (uint32_t i = 0; i < request->packages.approved_count; i++) {
        strv_add(&ret->approved, request->packages.approved[i]);
    }
    ret->only_required = plugin_argument(request, "Require", NULL) != NULL;
    ret->lock_wait_ms = plugin_duration(plugin_argument(request, "LockWait", PKG_LOCK_WAIT));
    if (ret->lock_wait_ms < 0) {
        plugin_say_failed(EINVAL, "argument LockWait: must be a duration like 90s or 5m");
        return false;
    }
    return read_patterns(&ret->query, request, "Query") &&
           read_patterns(&ret->exclude, request, "Exclude") &&
           read_patterns(&ret->required, request, "Require") &&
           pkg_one_of(request, "Select", "all", "security", "all", &ret->security) &&
           pkg_one_of(request, "AllowRemove", "false", "true", "false", &ret->allow_remove) &&
           pkg_one_of(request, "NeedRestart", "false", "true", "true", &ret->need_restart);
}

void pkg_options_clear(struct pkg_options *options)
{
    strv_clear(&options->query);
    strv_clear(&options->exclude);
    strv_clear(&options->approved);
    strv_clear(&options->required);
    strv_clear(&options->lacking);
}

/* Adds those of Require that are too old, by their names or with `planned` as NAME=VERSION. */
static void find_lacking(struct strv *ret, const struct pkg_options *options,
                         pkg_is_older *is_older, const void *context, bool planned)
{
    for (uint32_t i = 0; i < options->required.count; i++) {
        CAU_OWNED char *name = xstrdup(options->required.list[i]);
        char *version = name;
        strsep(&version, "=");
        if (version != NULL && is_older(context, name, version, planned)) {
            strv_add(ret, planned ? options->required.list[i] : name);
        }
    }
}

void pkg_find_lacking(struct pkg_options *options, pkg_is_older *is_older, const void *context)
{
    find_lacking(&options->lacking, options, is_older, context, false);
}

void pkg_report_lacking(const struct pkg_options *options, pkg_is_older *is_older,
                        const void *context)
{
    STRV ids = {0};
    find_lacking(&ids, options, is_older, context, true);
    pkg_say_names("blocked", "no offered update reaches these required versions", &ids);
}

char *pkg_join_advisories(const struct plugin_request *request, const char *name,
                          const char *version, int (*compare)(const char *, const char *),
                          const char *advisories)
{
    STRV all = {0};
    CAU_OWNED char *prefix = xasprintf("%s=", name);
    strv_split(&all, wire_text(advisories), " ");
    for (uint32_t i = 0; i < request->argument_count; i++) {
        const struct wire_pair *argument = &request->arguments[i];
        STRV items = {0}, ids = {0};
        bool is_met = false;
        strv_split(&items, streq(argument->name, "Require") ? wire_text(argument->value) : "",
                   ", ");
        for (uint32_t k = 0; k < items.count; k++) {
            const char *least = skip_prefix(items.list[k], prefix);
            is_met |= least != NULL && compare(version, least) >= 0;
            strv_split(&ids, strchr(items.list[k], '=') == NULL ? items.list[k] : "", " ");
        }
        strv_add_all(&all, is_met ? &ids : NULL);
    }
    return cau_advisories_join(&all);
}

static bool has_version_for(const struct strv *patterns, const char *name)
{
    for (uint32_t i = 0; i < patterns->count; i++) {
        if (strchr(patterns->list[i], '=') != NULL && name_matches(patterns->list[i], name)) {
            return true;
        }
    }
    return false;
}

bool pkg_is_queried(const struct pkg_options *options, const char *name)
{
    if (options->only_required && !strv_contains(&options->lacking, name)) {
        return false;
    }
    return options->query.count == 0 || pkg_words_fit(&options->query, name) ||
           has_version_for(&options->query, name);
}

bool pkg_is_excluded(const struct pkg_options *options, const char *name)
{
    for (uint32_t i = 0; i < options->exclude.count; i++) {
        if (pkg_pattern_matches(options->exclude.list[i], name)) {
            return true;
        }
    }
    return false;
}

static bool names_version(const struct strv *patterns, const char *name, const char *version)
{
    CAU_OWNED char *id = xasprintf("%s=%s", name, version);
    for (uint32_t i = 0; i < patterns->count; i++) {
        if (strchr(patterns->list[i], '=') != NULL && pkg_pattern_matches(patterns->list[i], id)) {
            return true;
        }
    }
    return false;
}

bool pkg_skips_repair(const struct pkg_options *options, const struct plugin_request *request,
                      const char *name, const char *id)
{
    for (uint32_t i = 0; i < request->packages.suspect_count; i++) {
        if (streq(request->packages.suspects[i], id)) {
            return pkg_is_excluded(options, name);
        }
    }
    return false;
}

bool pkg_is_version_excluded(const struct pkg_options *options, const char *name,
                             const char *version)
{
    return !pkg_is_excluded(options, name) && names_version(&options->exclude, name, version);
}

bool pkg_is_approved(const struct pkg_options *options, const char *name, const char *version)
{
    CAU_OWNED char *id = xasprintf("%s=%s", name, version);
    return !options->only_approved || approval_allows(&options->approved, id, false);
}

bool pkg_allows(const struct pkg_options *options, const char *name, const char *version)
{
    return !pkg_is_excluded(options, name) && !names_version(&options->exclude, name, version) &&
           pkg_is_approved(options, name, version) &&
           (!has_version_for(&options->query, name) ||
            names_version(&options->query, name, version));
}

bool pkg_has_version_pattern(const struct pkg_options *options, const char *name)
{
    return options->only_approved || has_version_for(&options->query, name) ||
           has_version_for(&options->exclude, name);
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
                          "%s can only be used by root, but Caucus runs as user %u: specify "
                          "root@NODE as the cluster, or use sudo on the node itself",
                          tool, (unsigned)geteuid());
    }
    return geteuid() == 0;
}

bool pkg_keep_first(char **first, char *why)
{
    bool good = why == NULL;
    if (*first == NULL) {
        *first = why;
    } else {
        free(why);
    }
    return good;
}
