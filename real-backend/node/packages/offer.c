/* What the scans of all package managers say alike: see packages.h. */
#include "real-backend/node/packages/packages.h"

char *pkg_check_removals(const struct pkg_words *removed, const struct pkg_options *options)
{
    CAU_OWNED char *names = pkg_words_join(removed, ", ");
    char *why = NULL;
    if (removed->count > 0 && options->allow_remove) {
        plugin_say_note("removed", "these packages will be removed: %s", wire_text(names));
    } else if (removed->count > 0) {
        why = cau_sentence(
            "the updates would remove packages (set AllowRemove=true to allow that): %s",
            wire_text(names));
    }
    return why;
}

void pkg_say_names(const char *note, const char *words, const struct pkg_words *names)
{
    CAU_OWNED char *list = pkg_words_join(names, ", ");
    if (names->count > 0) {
        plugin_say_note(note, "%s: %s", words, wire_text(list));
    }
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
    return pkg_fits_one(patterns, sizeof(patterns) / sizeof(patterns[0]), name);
}

bool pkg_changes_feature_set(const char *name, const char *old, const char *version)
{
    const char *before, *after;
    size_t before_size = upstream(old, &before), after_size = upstream(version, &after);
    return *old != '\0' && is_cluster_software(name) &&
           (before_size != after_size || memcmp(before, after, before_size) != 0);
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
    CAU_OWNED char *plain = pkg_copy(name, strcspn(name, ":.")); /* without its architecture */
    return *old != '\0' && !pkg_fits_one(idle, sizeof idle / sizeof *idle, plain) &&
           (is_cluster_software(plain) ||
            pkg_fits_one(companions, sizeof companions / sizeof *companions, plain));
}
