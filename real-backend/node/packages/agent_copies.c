/* See agent_copies.h. */
#include "real-backend/node/packages/agent_copies.h"

#include "core/util/file.h"
#include "real-backend/node/packages/edits.h"
#include "real-backend/node/packages/verify.h"

#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <libgen.h>
#include <stdio.h>
#include <unistd.h>

#define COPIES  UNDO_ROOT "/%s/agents-%s"
#define SIBLING "%s.caucus-%.8s"
/* All agents count, because a plug-in does not know the CIB. */
#define AGENTS  "/usr/lib/ocf/resource.d/*/* /usr/lib/ocf/lib/*/* /usr/sbin/fence_*"

/* The copy is not executable, or Pacemaker would take a sibling for an agent. */
static int copy_file(const char *from, const char *to)
{
    size_t size = 0;
    CAU_OWNED char *source = node_path("%s", from), *target = node_path("%s", to);
    CAU_OWNED char *directory = xstrdup(target);
    CAU_OWNED char *data = cau_read_path(source, NODE_OUTPUT_MAX, &size);
    int rc = data != NULL ? cau_make_dirs(dirname(directory), 0755) : -errno;
    return rc < 0 ? rc : cau_file_replace(target, 0600, data, size);
}

/* The directory appears only when it is complete. */
static int copy_all(const struct changed_files *changed, const char *store, const char *run)
{
    CAU_OWNED char *parent = node_path(UNDO_ROOT "/%s", store);
    CAU_OWNED char *partial = node_path(COPIES ".new", store, run);
    CAU_OWNED char *complete = node_path(COPIES, store, run);
    cau_remove_tree(partial, false);
    int rc = cau_make_dirs(partial, 0700);
    for (uint32_t i = 0; rc == 0 && i < changed->paths.count; i++) {
        const char *path = changed->paths.list[i];
        CAU_OWNED char *copy =
            xasprintf(COPIES ".new/%s%s", store, run, changed->packages.list[i], path);
        rc = copy_file(path, copy);
    }
    if (rc < 0) {
        return rc;
    }
    return rename(partial, complete) == 0 ? cau_sync_dir(parent) : -errno;
}

char *agent_copies_keep(const char *store, const char *run, const char *format)
{
    if (*store == '\0' || node_has(COPIES, store, run)) {
        return NULL;
    }
    STRV patterns = {0};
    CHANGED_FILES changed = {0};
    strv_split(&patterns, AGENTS, " ");
    CAU_OWNED char *error = verify_agents(&changed, format, &patterns);
    if (error != NULL) {
        return xasprintf("the resource agents could not be checked for changes: %s", error);
    }
    if (changed.paths.count == 0 && !node_has(UNDO_ROOT "/%s", store)) {
        return NULL;
    }
    int rc = copy_all(&changed, store, run);
    if (rc == 0 || changed.paths.count == 0) {
        return NULL;
    }
    return xasprintf("the changed agent %s could not be saved in " UNDO_ROOT ": %s",
                     changed.paths.list[0], strerror(-rc));
}

/* Adds the files below a directory, as paths that begin at it. */
static void list_below(struct strv *ret, const char *directory)
{
    CAU_OWNED char *rooted = node_path("%s", directory);
    FTS *tree = fts_open((char *[]){rooted, NULL}, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
    if (tree == NULL) {
        return;
    }
    for (const FTSENT *file; (file = fts_read(tree)) != NULL;) {
        if (file->fts_info == FTS_F) {
            strv_add(ret, file->fts_path + strlen(rooted));
        }
    }
    fts_close(tree);
    strv_sort(ret);
}

static void report_copy(const char *copy, const char *path, const char *run)
{
    CAU_OWNED char *sibling = xasprintf(SIBLING, path, run);
    int rc = edits_have_same_content(copy, sibling) ? 0 : copy_file(copy, sibling);
    if (rc < 0) {
        plugin_say_note("edits", "the changed agent %s was replaced, and only %s has it: %s: %s",
                        path, copy, sibling, strerror(-rc));
        return;
    }
    plugin_say_note(PLUGIN_EDIT_REPLACED,
                    "a changed agent is no longer in effect, and was saved as: %s", sibling);
}

void agent_copies_report(const char *store, const char *run)
{
    CAU_OWNED char *directory = xasprintf(COPIES, store, run);
    STRV files = {0};
    list_below(&files, directory);
    for (uint32_t i = 0; i < files.count; i++) {
        CAU_OWNED char *copy = xasprintf("%s%s", directory, files.list[i]);
        const char *path = strchr(files.list[i] + 1, '/'); /* after the package */
        if (path != NULL && !edits_have_same_content(copy, path)) {
            report_copy(copy, path, run);
        }
    }
}

/* Writes into the package's file, so that it keeps its owner, mode and SELinux label. */
static int overwrite(const char *copy, const char *path)
{
    size_t size = 0;
    CAU_OWNED char *source = node_path("%s", copy), *target = node_path("%s", path);
    CAU_OWNED char *data = cau_read_path(source, NODE_OUTPUT_MAX, &size);
    NODE_FD fd = data != NULL ? open(target, O_WRONLY | O_TRUNC | O_NOFOLLOW | O_CLOEXEC) : -1;
    if (fd < 0) {
        return -errno;
    }
    int rc = cau_write_all(fd, data, size);
    return rc == 0 && fsync(fd) < 0 ? -errno : rc;
}

char *agent_copies_restore(const struct undo_package *package)
{
    const char *run = strrchr(package->directory, '/') + 1;
    CAU_OWNED char *directory =
        xasprintf(COPIES "/%.*s", run, run, (int)strcspn(package->name, ":"), package->name);
    STRV paths = {0};
    char *why = NULL;
    list_below(&paths, directory);
    for (uint32_t i = 0; i < paths.count; i++) {
        const char *path = paths.list[i];
        CAU_OWNED char *copy = xasprintf("%s%s", directory, path);
        CAU_OWNED char *sibling = xasprintf(SIBLING, path, run);
        int rc = overwrite(copy, path);
        if (rc < 0) {
            pkg_keep_first(&why, xasprintf("the changed agent %s could not be restored from %s: %s",
                                           path, copy, strerror(-rc)));
            continue;
        }
        plugin_say_note("undo", "the changed agent %s is restored", path);
        if (edits_have_same_content(sibling, path)) {
            node_unlink(sibling);
        }
    }
    return why;
}
