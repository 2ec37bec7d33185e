/* What an ordinary run does so that it can be undone: see undo.h. */
#include "real-backend/node/packages/undo.h"

#include "core/util/file.h"

#include <errno.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#define NOT_OBTAINED "these old packages could not be obtained: "
#define STORE_MAX    ((uint64_t)4 << 30)   /* bytes of all kept files */
#define MARGIN       ((uint64_t)512 << 20) /* for the node's services, and for building an initrd */

#define QUERY_ATTEMPTS 3
#define QUERY_PAUSE_MS 200

char *undo_check_vendor(const char *plugin, const struct plugin_request *request, const char *name,
                        const char *old, const char *version)
{
    static const char *const databases[] = {
        "mysql*-server*",    "mariadb*-server*",      "MariaDB-server",     "mariadb",
        "percona-*-server*", "postgresql-[0-9][0-9]", "postgresql*-server", "mongodb*-server"};
    static const char *const red_hat[] = {"dbus", "glibc", "selinux-policy*"};
    STRV allowed = {0};
    const char *arch = strrchr(name, streq(plugin, "apt") ? ':' : '.');
    CAU_OWNED char *plain = xstrndup(name, arch != NULL ? (size_t)(arch - name) : strlen(name));
    if (pkg_changes_feature_set(plain, old, version)) {
        return xasprintf("%s cannot go back from %s to %s, because the cluster may reject a node "
                         "with older software",
                         plain, version, old);
    }
    pkg_argument_list(&allowed, request, "UndoAnyway");
    if (*old == '\0' || pkg_words_fit(&allowed, plain)) {
        return NULL;
    }
    if (pkg_fits_one(databases, ARRAY_SIZE(databases), plain) &&
        pkg_changes_upstream(old, version)) {
        return xasprintf("%s %s may be unable to read the data of %s (the plug-in argument "
                         "UndoAnyway=%s overrides this)",
                         plain, old, version, plain);
    }
    if (streq(plugin, "dnf") && pkg_fits_one(red_hat, ARRAY_SIZE(red_hat), plain)) {
        return xasprintf("Red Hat does not support downgrading %s (the plug-in argument "
                         "UndoAnyway=%s overrides this)",
                         plain, plain);
    }
    return NULL;
}

bool undo_is_predicted(const struct plugin_request *request)
{
    return request->packages.keep_old && *request->run == '\0';
}

bool undo_is_follow_on(const struct plugin_request *request)
{
    return undo_phase_began(request->run, UNDO_INSTALLING) != 0;
}

bool undo_retry_query(uint32_t *failures)
{
    if (++*failures >= QUERY_ATTEMPTS || node_canceled()) {
        return false;
    }
    poll(NULL, 0, QUERY_PAUSE_MS);
    return true;
}

/* Returns how much must be freed to write `bytes` and leave the margin. */
static uint64_t count_lacking(const char *directory, uint64_t bytes)
{
    struct statvfs about;
    if (statvfs(directory, &about) != 0) {
        return UINT64_MAX;
    }
    uint64_t available = (uint64_t)about.f_bavail * about.f_frsize;
    return available < bytes + MARGIN ? bytes + MARGIN - available : 0;
}

bool undo_has_space(const char *directory, uint64_t bytes)
{
    return count_lacking(directory, bytes) == 0;
}

void undo_staged_clear(struct undo_staged *staged)
{
    undo_list_clear(&staged->installs);
    undo_list_clear(&staged->removals);
    strv_clear(&staged->donors);
}

static bool is_outgoing(const struct undo_staged *staged, const struct undo_package *package)
{
    const struct undo_package *removal = undo_find(&staged->removals, package->name, NULL);
    const struct undo_package *successor = undo_find(&staged->installs, package->name, NULL);
    if (removal != NULL) {
        return removal->version == NULL ||
               undo_find(&staged->removals, package->name, package->version) != NULL;
    }
    return successor != NULL && !package->coexists && !streq(successor->version, package->version);
}

/* A run may stage several times. A version that it has installed itself is not an old one. */
static void extend_record(struct undo_record *record, const struct undo_staged *staged,
                          const struct undo_list *installed, const struct strv *automatic)
{
    for (uint32_t i = 0; i < installed->count; i++) {
        struct undo_package old = installed->items[i];
        bool affected = is_outgoing(staged, &old) || strv_contains(&staged->donors, old.name);
        if (affected && undo_find(&record->after, old.name, old.version) == NULL &&
            undo_find(&record->before, old.name, old.coexists ? old.version : NULL) == NULL) {
            old.automatic = strv_contains(automatic, old.name);
            undo_list_add(&record->before, old);
        }
    }
    for (uint32_t i = 0; i < staged->installs.count; i++) {
        const struct undo_package *new = &staged->installs.items[i];
        if (undo_find(installed, new->name, new->version) == NULL &&
            undo_find(&record->after, new->name, new->version) == NULL) {
            undo_list_add(&record->after, *new);
        }
    }
}

/* Makes space at the expense of older runs. Returns a message if that is not enough. */
static char *make_space(const struct plugin_request *request, const char *directory, uint64_t files,
                        uint64_t installation)
{
    uint64_t total = undo_store_size() + files;
    if (total > STORE_MAX && !undo_store_reclaim(request, total - STORE_MAX)) {
        return xstrdup("the old packages would take more than 4 GiB in " UNDO_ROOT);
    }
    return undo_store_reclaim(request, count_lacking(directory, files + installation))
               ? NULL
               : xstrdup("there is too little space for the old packages in " UNDO_ROOT);
}

char *undo_predict_space(const struct plugin_request *request, uint64_t files,
                         uint64_t installation, uint64_t download)
{
    CAU_OWNED char *directory = node_path(UNDO_ROOT);
    /* Before the first run, the store does not exist. */
    for (char *slash; access(directory, F_OK) != 0 && (slash = strrchr(directory, '/')) != NULL;) {
        slash[slash == directory] = '\0';
    }
    char *why =
        make_space(request, directory, files > 0 ? files : installation, installation + download);
    if (why != NULL) {
        plugin_say_note("no-undo", "a run could not be undone on this node: %s", why);
    }
    return why;
}

static char *record_digests(struct undo_record *record)
{
    STRV missing = {0};
    for (uint32_t i = 0; i < record->before.count; i++) {
        struct undo_package *old = &record->before.items[i];
        CAU_OWNED char *path = undo_file(record, old);
        char *digest = old->digest == NULL ? undo_digest(path) : NULL;
        if (digest != NULL) {
            chmod(path, 0644); /* whatever the umask of the tool that wrote it */
            cau_pool_add(&record->pool, digest);
            old->digest = digest;
        } else if (old->digest == NULL) {
            strv_addf(&missing, "%s %s", old->name, old->version);
        }
    }
    CAU_OWNED char *names = pkg_name_some(&missing);
    return missing.count == 0 ? NULL : xasprintf(NOT_OBTAINED "%s", names);
}

static char *keep_files(const struct undo *undo, struct undo_record *record, uint64_t installation)
{
    UNDO_LIST wanted = {0};
    uint64_t size = 0;
    for (uint32_t i = 0; i < record->before.count; i++) {
        const struct undo_package *old = &record->before.items[i];
        CAU_OWNED char *path = undo_file(record, old);
        if (old->digest == NULL) {
            unlink(path); /* an interrupted attempt may have left a part */
            undo_list_add(&wanted, *old);
            size += old->size;
        }
    }
    if (wanted.count == 0) {
        return NULL;
    }
    char *why =
        make_space(undo->request, record->directory, size > 0 ? size : installation, installation);
    if (why != NULL) {
        return why;
    }
    plugin_say_progress("keeping the old packages");
    undo->manager->fetch(undo->context, record, &wanted);
    why = make_space(undo->request, record->directory, 0, installation);
    if (why != NULL) {
        undo_delete_files(undo->request->run);
        return why;
    }
    return record_digests(record);
}

/* An incomplete record is deleted, because it would undo only a part of the run. */
static char *save_record(struct undo_record *record)
{
    int rc = undo_record_save(record);
    if (rc == 0) {
        return NULL;
    }
    cau_remove_tree(record->directory, false);
    return xasprintf("%s: %s", record->directory, strerror(-rc));
}

static bool lacks_files(const struct undo_record *record)
{
    for (uint32_t i = 0; i < record->before.count; i++) {
        if (record->before.items[i].digest == NULL) {
            return true;
        }
    }
    return false;
}

static char *query_packages(const struct undo *undo, struct undo_list *installed,
                            struct strv *automatic)
{
    for (uint32_t failures = 0;;) {
        char *why = undo->manager->list(undo->context, &(struct undo_record){0}, installed);
        if (why == NULL) {
            why = undo->manager->automatic(undo->context, automatic);
        }
        if (why == NULL || !undo_retry_query(&failures)) {
            return why;
        }
        free(why);
        undo_list_clear(installed);
        strv_clear(automatic);
    }
}

/* Is every recorded update staged again, and none of them unpacked yet? */
static bool restages_all(const struct undo_record *record, const struct undo_staged *staged,
                         const struct undo_list *installed)
{
    for (uint32_t i = 0; i < record->after.count; i++) {
        const struct undo_package *new = &record->after.items[i];
        if (undo_find(&staged->installs, new->name, new->version) == NULL ||
            undo_find(installed, new->name, new->version) != NULL) {
            return false;
        }
    }
    return true;
}

static char *prepare(const struct undo *undo, const struct undo_staged *staged,
                     struct undo_record *record)
{
    UNDO_LIST installed = {0};
    STRV automatic = {0};
    char *why = query_packages(undo, &installed, &automatic);
    if (why != NULL) {
        cau_remove_tree(record->directory, false);
        return why;
    }
    record->extension = undo->manager->extension;
    if (staged->obstacle != NULL || (streq(record->obstacle, UNDO_UNKNOWN_DONORS) &&
                                     restages_all(record, staged, &installed))) {
        record->obstacle = staged->obstacle;
    }
    bool too_late = undo_is_follow_on(undo->request) && lacks_files(record);
    extend_record(record, staged, &installed, &automatic);
    why = save_record(record);
    if (why != NULL || !undo->request->packages.keep_old) {
        return why;
    }
    if (record->obstacle != NULL) {
        return xstrdup(record->obstacle);
    }
    if (too_late) {
        return xstrdup("some old packages were not kept before its first installation");
    }
    why = keep_files(undo, record, staged->size);
    pkg_keep_first(&why, save_record(record));
    return why;
}

static char *check_vendors(const struct undo *undo, const struct undo_record *record)
{
    char *why = NULL;
    for (uint32_t i = 0; why == NULL && i < record->before.count; i++) {
        const struct undo_package *old = &record->before.items[i];
        const struct undo_package *new = undo_find(&record->after, old->name, NULL);
        if (new != NULL) {
            why = undo_check_vendor(undo->plugin, undo->request, old->name, old->version,
                                    new->version);
        }
    }
    return why;
}

char *undo_prepare(const struct undo *undo, const struct undo_staged *staged)
{
    const struct plugin_request *request = undo->request;
    UNDO_RECORD record;
    int rc = undo_record_load(&record, request->run);
    if (rc == -EINVAL) {
        return NULL;
    }
    CAU_OWNED char *why = undo_store_check(request->run);
    if (why == NULL && !request->packages.keep_earlier) {
        undo_store_prune(request->run);
    }
    bool lost = rc == -ENOENT ? plugin_kept_changes(request->run, undo->plugin) : rc < 0;
    if (why == NULL) {
        why = lost ? xstrdup("the record of its earlier installations is lost")
                   : prepare(undo, staged, &record);
    }
    if (!request->packages.keep_old) {
        return NULL;
    }
    if (why != NULL && request->packages.must_keep_old &&
        !(request->packages.may_lack_old && starts_with(why, NOT_OBTAINED))) {
        plugin_say_note(WIRE_NOTE_NOT_KEPT, "%s", why);
        return xasprintf("the planned rollback would not be possible: %s", why);
    }
    if (why != NULL || (why = check_vendors(undo, &record)) != NULL) {
        plugin_say_note("no-undo", "this run cannot be undone on this node: %s", why);
    }
    return NULL;
}

/* Has the run installed no other version in its place? */
static bool is_removal(const struct undo_record *record, const struct undo_package *old)
{
    return old->coexists || undo_find(&record->after, old->name, NULL) == NULL;
}

void undo_report_removals(const struct undo *undo)
{
    UNDO_RECORD record;
    UNDO_LIST planned = {0}, installed = {0};
    STRV removed = {0};
    undo_record_load(&record, undo->request->run);
    for (uint32_t i = 0; i < record.before.count; i++) {
        if (is_removal(&record, &record.before.items[i])) {
            undo_list_add(&planned, record.before.items[i]);
        }
    }
    CAU_OWNED char *why =
        planned.count > 0 ? undo->manager->list(undo->context, &(struct undo_record){0}, &installed)
                          : NULL;
    if (why != NULL) {
        plugin_say_note("undo", "the report may lack removed packages: %s", why);
        return;
    }
    for (uint32_t i = 0; i < planned.count; i++) {
        const struct undo_package *old = &planned.items[i];
        if (undo_find(&installed, old->name, old->version) == NULL) {
            strv_addf(&removed, "%s=%s", old->name, old->version);
        }
    }
    pkg_say_names("uninstalled", "removed", &removed);
}
