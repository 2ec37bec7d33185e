/* See missing.h. */
#include "real-backend/node/packages/missing.h"

#include "real-backend/node/base/job.h"

#define MISSING_FILE NODE_STATE "/%s-missing"

/* Returns the NAME of NAME=VERSION, malloc'd. Without a version, *ret_version is "". */
static char *split_id(const char *id, const char **ret_version)
{
    size_t size = strcspn(id, "=");
    *ret_version = id[size] == '=' ? id + size + 1 : "";
    return xstrndup(id, size);
}

void pkg_missing_load(struct pkg_drift *drift, const char *manager, pkg_is_missing *is_missing,
                      const void *context)
{
    CAU_OWNED char *text = node_read(MISSING_FILE, manager);
    STRV ids = {0};
    strv_split(&ids, wire_text(text), " \t\r\n");
    for (uint32_t i = 0; i < ids.count; i++) {
        const char *version;
        CAU_OWNED char *name = split_id(ids.list[i], &version);
        if (*version != '\0' && is_missing(context, name, version)) {
            strv_add_once(&drift->missing, ids.list[i]);
        }
    }
}

void pkg_missing_add(struct pkg_drift *drift, const char *name, const char *pin)
{
    CAU_OWNED char *id = xasprintf("%s=%s", name, pin);
    strv_add_once(&drift->missing, id);
    strv_add_once(&drift->unavailable, name);
}

static void report_earlier(const struct pkg_drift *drift, const char *path,
                           const struct pkg_options *options)
{
    STRV ids = {0};
    for (uint32_t i = 0; i < drift->missing.count; i++) {
        const char *version;
        CAU_OWNED char *name = split_id(drift->missing.list[i], &version);
        if (!strv_contains(&drift->unavailable, name) && !pkg_is_excluded(options, name) &&
            !pkg_is_version_excluded(options, name, version)) {
            strv_add(&ids, drift->missing.list[i]);
        }
    }
    CAU_OWNED char *label = xasprintf(
        "the repositories still lack what other nodes were offered earlier (see %s)", path);
    pkg_say_names("blocked", label, &ids);
}

static void save(const struct strv *ids, const char *path)
{
    if (ids->count == 0) {
        node_unlink(path);
        return;
    }
    CAU_OWNED char *lines = strv_join(ids, "\n"), *text = xasprintf("%s\n", lines);
    int error = node_write(path, text);
    if (error != 0) {
        plugin_say_note("blocked", "cannot record the missing versions in %s: %s", path,
                        strerror(-error));
    }
}

void pkg_missing_finish(const struct pkg_drift *drift, const char *manager,
                        const struct plugin_request *request, const struct pkg_options *options)
{
    CAU_OWNED char *path = xasprintf(MISSING_FILE, manager);
    report_earlier(drift, path, options);
    if (*wire_text(request->run) != '\0') {
        save(&drift->missing, path);
    }
}
