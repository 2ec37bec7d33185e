/* What the scans of all package managers say alike: see packages.h. */
#include "real-backend/node/packages/packages.h"

#include "real-backend/protocol/approval.h"

#define NOTE_BYTES    (PLUGIN_TEXT_MAX - 2 * PLUGIN_WORD_MAX) /* of the names in one note */
#define MESSAGE_BYTES 1500u                                   /* and in a message */

/* Appends names from `*next` on until there are `bytes`, and moves `*next` past them. */
static void append_names(struct cau_text *text, const struct strv *names, uint32_t *next,
                         size_t bytes)
{
    for (; *next < names->count && text->size < bytes; (*next)++) {
        cau_text_item(text, ", ", "%s", names->list[*next]);
    }
}

void pkg_say_names(const char *note, const char *words, const struct strv *names)
{
    for (uint32_t next = 0; next < names->count;) {
        CAU_TEXT(list);
        append_names(&list, names, &next, NOTE_BYTES);
        plugin_say_note(note, "%s: %s", words, list.data);
    }
}

void pkg_report_installed(const struct strv *installed, const struct strv *unfinished,
                          const char *restart_reason)
{
    pkg_say_names(WIRE_NOTE_INSTALLED, "installed", installed);
    pkg_say_names(WIRE_NOTE_UNFINISHED, "unfinished", unfinished);
    if (restart_reason != NULL) {
        plugin_say_note(WIRE_NOTE_RESTART, "%s", restart_reason);
    }
    plugin_say_ok();
}

void pkg_drift_add(struct pkg_drift *drift, const char *name, const char *version, const char *pin)
{
    strv_addf(&drift->others, "%s %s (the run has %s)", name, version, pin);
}

void pkg_drift_report(const struct pkg_drift *drift)
{
    pkg_say_names("blocked", "the version of the other nodes is not available",
                  &drift->unavailable);
    pkg_say_names("blocked", "these need another version of a package than the other nodes have",
                  &drift->dependents);
    pkg_say_names("held", "the node's settings keep the version of the other nodes away",
                  &drift->held);
    pkg_say_names("drift", "not the version of the other nodes", &drift->others);
}

void pkg_drift_clear(struct pkg_drift *drift)
{
    strv_clear(&drift->unavailable);
    strv_clear(&drift->missing);
    strv_clear(&drift->held);
    strv_clear(&drift->dependents);
    strv_clear(&drift->others);
}

char *pkg_name_some(const struct strv *names)
{
    CAU_TEXT(list);
    uint32_t named = 0;
    append_names(&list, names, &named, MESSAGE_BYTES);
    if (named < names->count) {
        cau_text_printf(&list, " and %u more", names->count - named);
    }
    return cau_text_take(&list);
}

static bool matches_any(const char *pattern, const struct strv *ids)
{
    for (uint32_t i = 0; i < ids->count; i++) {
        if (pkg_pattern_matches(pattern, ids->list[i])) {
            return true;
        }
    }
    return false;
}

static void note_unmatched(const char *words, const struct strv *patterns, const struct strv *known)
{
    STRV unmatched = {0};
    for (uint32_t i = 0; i < patterns->count; i++) {
        if (!matches_any(patterns->list[i], known)) {
            strv_add(&unmatched, patterns->list[i]);
        }
    }
    pkg_say_names("query", words, &unmatched);
}

void pkg_note_unmatched(const struct pkg_options *options, const struct strv *known)
{
    note_unmatched("no package on this node matches Query", &options->query, known);
    note_unmatched("no package on this node matches Exclude", &options->exclude, known);
}

void pkg_report_missing_versions(const struct pkg_options *options, const struct strv *ids)
{
    STRV missing = {0};
    for (uint32_t i = 0; i < options->query.count; i++) {
        const char *pattern = options->query.list[i];
        if (strchr(pattern, '=') != NULL && !matches_any(pattern, ids)) {
            strv_add(&missing, pattern);
        }
    }
    pkg_say_names(
        "blocked",
        "these versions in Query are not offered, or need other versions that Query must name too",
        &missing);
}

char *pkg_check_allowed(const struct pkg_options *options, const char *name, const char *version)
{
    if (!pkg_is_approved(options, name, version)) {
        return xasprintf("the selected updates need %s %s, which is not approved", name, version);
    }
    return pkg_allows(options, name, version)
               ? NULL
               : xasprintf("the selected updates need %s %s, which Query or Exclude leaves out",
                           name, version);
}

char *pkg_check_missing_approved(const struct pkg_options *options, const struct strv *missing)
{
    static const char message[] =
        "these approved versions are not available, or need a package that is not approved";
    bool is_optional = approval_has_rules(&options->approved);
    if (is_optional && options->security) {
        return NULL; /* they need not be fixes, and a fix that is left out has its own note */
    }
    if (is_optional || options->allow_missing) {
        pkg_say_names("blocked", message, missing);
        return NULL;
    }
    CAU_OWNED char *names = pkg_name_some(missing);
    return missing->count == 0 ? NULL : xasprintf("%s: %s", message, names);
}

char *pkg_check_removals(const struct strv *removed, const struct pkg_options *options)
{
    if (removed->count == 0 || options->allow_remove) {
        pkg_say_names("removed", "these packages will be removed", removed);
        return NULL;
    }
    CAU_OWNED char *names = pkg_name_some(removed);
    if (strlen(names) >= MESSAGE_BYTES) { /* the decision needs the whole list */
        pkg_say_names("removed", "these packages would be removed", removed);
    }
    return xasprintf("the updates would remove packages (set AllowRemove=true to allow that): %s",
                     names);
}

/* Bytes of "UPSTREAM" in "EPOCH:UPSTREAM-REVISION", and where it begins. */
static size_t upstream(const char *version, const char **ret)
{
    const char *colon = strchr(version, ':');
    *ret = colon == NULL ? version : colon + 1;
    const char *dash = strrchr(*ret, '-');
    return dash == NULL ? strlen(*ret) : (size_t)(dash - *ret);
}

static bool is_cluster_software(const char *name)
{
    static const char *const patterns[] = {
        "pacemaker",      "pacemaker-*",
        "libcib*",        "libcrm*",
        "libpacemaker*",  "libpe-*",
        "libstonithd*",   "liblrmd*",
        "corosync",       "libcpg*",
        "libcmap*",       "libquorum*",
        "libvotequorum*", "libcorosync-common*",
        "libknet*",       "corosynclib",
    };
    return pkg_fits_one(patterns, ARRAY_SIZE(patterns), name);
}

bool pkg_changes_upstream(const char *old, const char *version)
{
    const char *before, *after;
    size_t before_size = upstream(old, &before), after_size = upstream(version, &after);
    return before_size != after_size || memcmp(before, after, before_size) != 0;
}

bool pkg_changes_feature_set(const char *name, const char *old, const char *version)
{
    return *old != '\0' && is_cluster_software(name) && pkg_changes_upstream(old, version);
}

bool pkg_replaces_stack(const char *name, const char *old)
{
    static const char *const companions[] = {
        "corosync-qdevice", "sbd",          "libqb",      "libqb[0-9]*",
        "libcfg[0-9]*",     "libcorosync*", "libnozzle*", "libtransitioner*",
        "libpengine*"};
    /* no daemon has these loaded */
    static const char *const idle[] = {"*-dev",       "*-devel", "*-doc",           "*-dbgsym",
                                       "*-debuginfo", "*-cts",   "pacemaker-remote"};
    CAU_OWNED char *plain = xstrndup(name, strcspn(name, ":.")); /* without its architecture */
    return *old != '\0' && !pkg_fits_one(idle, ARRAY_SIZE(idle), plain) &&
           (is_cluster_software(plain) || pkg_fits_one(companions, ARRAY_SIZE(companions), plain));
}
