/* Files of a run on this node: its report and what a successor needs. */
#include "real-backend/node/save.h"

#include "core/util/file.h"
#include "core/util/json_cursor.h"

#include "real-backend/node/cluster/store.h"

#include "core/driver/words.h"

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#define RUNS_KEPT 50
#define KEEP      NODE_STATE "/keep-runs"

#define LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"

bool stored_is_run(const char *run)
{
    struct cau_guid guid;
    return cau_guid_by_word(run, strlen(run), &guid);
}

static const struct wire_request *saving; /* this process's one request */

static bool is_other_run(const char *run)
{
    return stored_is_run(run) && strcmp(run, saving->run) != 0 &&
           strstr(wire_text(saving->marked_runs), run) == NULL;
}

static bool is_roles_run(const char *name)
{
    return fnmatch(WIRE_ROLE_RUNS, name, 0) == 0;
}

bool stored_is_name(const char *name)
{
    size_t size = strlen(name);
    return size > 0 && size <= 100 && name[0] != '.' && strspn(name, LETTERS ".-_") == size;
}

bool stored_is_object(const char *text, size_t size)
{
    struct cau_json json;
    cau_json_init(&json, text, size);
    return memchr(text, '\0', size) == NULL && cau_json_sees(&json, '{') && cau_json_skip(&json) &&
           cau_json_end(&json);
}

char *stored_read(const char *path, size_t *ret_size)
{
    NODE_FD fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return NULL;
    }
    flock(fd, LOCK_SH);
    return cau_read_all(fd, WIRE_FILE_MAX, ret_size);
}

/* A number that cannot be read costs no run. */
static size_t runs_kept(void)
{
    CAU_OWNED char *text = node_read(KEEP);
    size_t count = node_has(KEEP) ? strtoul(wire_text(text), NULL, 10) : RUNS_KEPT;
    return count > 0 ? count : SIZE_MAX;
}

void node_keep(struct node_job *job)
{
    int rc = job->request->text != NULL ? node_write(KEEP, job->request->text) : 0;
    size_t count = runs_kept();
    if (rc != 0 || count == SIZE_MAX) {
        node_say_end(job, CAU_RC_FAILED, -rc, KEEP ": %s",
                     rc != 0 ? strerror(-rc) : "is damaged, so all runs are kept");
    } else {
        node_say_end(job, CAU_RC_OK, 0, "%zu", count);
    }
}

/* Returns whether a run has begun an installation or a rollback on any node. */
static bool has_installed(const char *folder)
{
    STRV names = {0};
    node_list_dir(folder, &names);
    for (uint32_t i = 0; i < names.count; i++) {
        const char *name = names.list[i];
        bool has_states = starts_with(name, "records") || streq(name, "report.json");
        CAU_OWNED char *path = xasprintf("%s/%s", folder, name);
        CAU_OWNED char *text = has_states ? stored_read(path, &(size_t){0}) : NULL;
        if (starts_with(name, "installed-") || strstr(wire_text(text), "\"Installing\"") != NULL) {
            return true;
        }
    }
    return false;
}

/* `quotas` says how many more runs are kept: first without an installation, then with one. */
static void keep_or_remove(void *quotas, const char *folder)
{
    size_t *left = (size_t *)quotas + has_installed(folder);
    if (*left > 0) {
        --*left;
    } else {
        cau_remove_tree(folder, false);
    }
}

/* Removes the oldest runs. Those that installed nothing are counted separately, so that a nightly
 * schedule does not erase what the audit and a rollback need. */
static void prune_runs(const char *current)
{
    size_t count = runs_kept(), runs[] = {count, count}, role_runs[] = {count, count};
    keep_or_remove(runs, current); /* counts it; the limit is at least 1 */
    node_latest(NODE_STATE "/runs", is_other_run, SIZE_MAX, keep_or_remove, runs);
    node_latest(NODE_STATE "/runs", is_roles_run, SIZE_MAX, keep_or_remove, role_runs);
}

/* Removes a report that nobody can read any more, and counts it. Records stay: a new report can be
 * made of them. */
static void drop_damaged(void *count, const char *folder)
{
    CAU_OWNED char *path = xasprintf("%s/report.json", folder);
    size_t size = 0;
    CAU_OWNED char *text = stored_read(path, &size);
    struct stat was;
    if (text != NULL && !stored_is_object(text, size) && stat(folder, &was) == 0 &&
        unlink(path) == 0) {
        ++*(size_t *)count;
        if (rmdir(folder) != 0) { /* it must not pass for the latest run */
            utimensat(AT_FDCWD, folder, (struct timespec[]){was.st_atim, was.st_mtim}, 0);
        }
    }
}

/* Writes at `offset`, or leaves the file as it was. A piece may come twice after a broken session,
 * so what lies behind it stays. Returns 0 or -errno. */
static int write_at(const char *path, int flags, off_t offset, const char *text, bool sync)
{
    int fd = open(path, O_WRONLY | O_CLOEXEC | flags, 0600);
    if (fd < 0) {
        return errno == ENOENT ? -ESPIPE : -errno;
    }
    flock(fd, LOCK_EX);
    off_t size = lseek(fd, 0, SEEK_END);
    int rc = offset < 0 || size < offset || lseek(fd, offset, SEEK_SET) < 0
                 ? -ESPIPE
                 : cau_write_all(fd, text, strlen(text));
    rc = rc == 0 && sync && fsync(fd) != 0 ? -errno : rc;
    if (rc != 0 && ftruncate(fd, size) != 0) {
        rc = -errno;
    }
    close(fd);
    return rc;
}

static int store(const struct wire_request *request, const char *folder, const char *path)
{
    const char *text = wire_text(request->text);
    off_t offset = (off_t)request->offset;
    if (request->append) {
        return write_at(path, 0, offset, text, true);
    }
    if (offset == 0 && !request->more) {
        return cau_file_replace(path, 0600, text, strlen(text));
    }
    CAU_OWNED char *part = xasprintf("%s/.%s.part", folder, request->name);
    int rc = write_at(part, offset == 0 ? O_CREAT | O_TRUNC : 0, offset, text, !request->more);
    if (rc == 0 && !request->more) {
        rc = rename(part, path) < 0 ? -errno : cau_sync_dir(folder);
    }
    if (rc != 0) {
        unlink(part);
    }
    return rc;
}

void node_save(struct node_job *job)
{
    const struct wire_request *request = job->request;
    const char *run = wire_text(request->run), *name = wire_text(request->name);
    if (!stored_is_run(run) || !stored_is_name(name)) {
        node_say_end(job, CAU_RC_FAILED, 0,
                     "Save: run must be a GUID, name of letters, digits, '.', '-' and '_'");
        return;
    }
    if (!node_may_tell(job)) {
        return;
    }
    if (request->clear) {
        size_t count = 0;
        node_latest(NODE_STATE "/runs", stored_is_run, SIZE_MAX, drop_damaged, &count);
        CAU_OWNED char *said =
            count == 0 ? NULL
                       : xasprintf("%zu damaged report%s dropped", count, count == 1 ? "" : "s");
        node_say_note(job, "dropped", wire_text(said));
    }
    CAU_OWNED char *folder = node_path(NODE_STATE "/runs/%s", run);
    CAU_OWNED char *path = node_path(NODE_STATE "/runs/%s/%s", run, name);
    saving = request;
    /* Pruning reads all runs, so it happens only at a run's beginning and end. */
    if (access(folder, F_OK) != 0 || (streq(name, "report.json") && request->offset == 0)) {
        prune_runs(folder);
    }
    int rc = cau_make_dirs(folder, 0700);
    if (rc == 0) {
        rc = store(request, folder, path);
    }
    if (rc == 0) {
        node_say_ok(job);
    } else {
        node_say_end(job, CAU_RC_FAILED, -rc, "%s: %s", path,
                     rc == -ESPIPE ? "an earlier piece is missing" : strerror(-rc));
    }
}
