/* See missing.h. */
#include "real-backend/node/packages/missing.h"

#include "real-backend/node/base/job.h"

#include <errno.h>

/* Returns the NAME of NAME=VERSION, malloc'd. Without a version, *ret_version is "". */
static char *split_id(const char *id, const char **ret_version)
{
    size_t size = strcspn(id, "=");
    *ret_version = id[size] == '=' ? id + size + 1 : "";
    return xstrndup(id, size);
}

void pkg_missing_add(struct pkg_drift *drift, const char *name, const char *pin)
{
    CAU_OWNED char *id = xasprintf("%s=%s", name, pin);
    strv_add_once(&drift->missing, id);
    strv_add_once(&drift->unavailable, name);
}

static bool has_newer(const struct strv *ids, const struct pkg_versions *versions, const char *name,
                      const char *version)
{
    CAU_OWNED char *prefix = xasprintf("%s=", name);
    for (uint32_t i = 0; i < ids->count; i++) {
        const char *other = skip_prefix(ids->list[i], prefix);
        if (other != NULL && !streq(other, version) && versions->is_older(version, other)) {
            return true;
        }
    }
    return false;
}

static bool is_selected(const struct pkg_options *options, const char *name, const char *version)
{
    return pkg_is_queried(options, name) && !pkg_is_excluded(options, name) &&
           !pkg_is_version_excluded(options, name, version);
}

/* Returns 0 or -errno. */
static int save(const struct strv *ids, const char *path)
{
    if (ids->count == 0) {
        node_unlink(path);
        return 0;
    }
    CAU_OWNED char *lines = strv_join(ids, "\n"), *text = xasprintf("%s\n", lines);
    return node_write(path, text);
}

void pkg_missing_forget(const char *manager, const struct strv *ids)
{
    CAU_OWNED char *path = xasprintf(NODE_STATE "/%s-missing", manager);
    CAU_OWNED char *stored = node_read("%s", path);
    STRV all = {0}, remaining = {0};
    strv_split(&all, wire_text(stored), " \t\r\n");
    for (uint32_t i = 0; i < all.count; i++) {
        if (!strv_contains(ids, all.list[i])) {
            strv_add(&remaining, all.list[i]);
        }
    }
    if (remaining.count < all.count) {
        save(&remaining, path); /* after a failure, the scan goes on reporting them */
    }
}

void pkg_missing_track(const struct pkg_drift *drift, const struct pkg_versions *versions,
                       const struct plugin_request *request, const struct pkg_options *options)
{
    CAU_OWNED char *path = xasprintf(NODE_STATE "/%s-missing", versions->manager);
    CAU_OWNED char *stored = node_read("%s", path);
    if (stored == NULL && errno != ENOENT && errno != ENOTDIR) {
        plugin_say_note("blocked", "cannot read the missing versions in %s: %s", path,
                        strerror(errno));
        return;
    }
    STRV all = {0}, remaining = {0}, reported = {0};
    strv_split(&all, wire_text(stored), " \t\r\n");
    strv_add_all(&all, &drift->missing);
    for (uint32_t i = 0; i < all.count; i++) {
        const char *id = all.list[i], *version;
        CAU_OWNED char *name = split_id(id, &version);
        if (*version == '\0' || strv_contains(&remaining, id) ||
            has_newer(&all, versions, name, version) ||
            !versions->is_behind(versions->context, name, version)) {
            continue;
        }
        strv_add(&remaining, id);
        if (!strv_contains(&drift->unavailable, name) && is_selected(options, name, version) &&
            !versions->is_offered_or_held(versions->context, name, version)) {
            strv_add(&reported, id);
        }
    }
    CAU_OWNED char *label = xasprintf(
        "the repositories still lack what other nodes were offered earlier (see %s)", path);
    pkg_say_names("blocked", label, &reported);
    int error = *wire_text(request->run) != '\0' ? save(&remaining, path) : 0;
    if (error != 0) {
        plugin_say_note("blocked", "cannot record the missing versions in %s: %s", path,
                        strerror(-error));
    }
}
