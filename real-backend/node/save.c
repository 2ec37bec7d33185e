/* Files of a run on this node: its report and what a successor needs. */
#include "core/shell/file.h"
#include "core/shell/json.h"

#include "real-backend/node/cluster/store.h"

#include "core/shell/words.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define RUNS_KEPT 50
#define KEEP      NODE_STATE "/keep-runs"

#define LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"

static bool is_run(const char *run)
{
    struct cau_guid guid;
    return cau_guid_by_word(run, strlen(run), &guid);
}

static const char *saving; /* the run of this process's one request */

static bool is_other_run(const char *run)
{
    return is_run(run) && strcmp(run, saving) != 0;
}

static bool is_roles_run(const char *name)
{
    return fnmatch(WIRE_ROLE_RUNS, name, 0) == 0;
}

static bool is_name(const char *name)
{
    size_t size = strlen(name);
    return size > 0 && size <= 100 && name[0] != '.' && strspn(name, LETTERS ".-_") == size;
}

static bool is_object(const char *text, size_t size)
{
    struct cau_json json;
    cau_json_init(&json, text, size);
    return memchr(text, '\0', size) == NULL && cau_json_sees(&json, '{') && cau_json_skip(&json) &&
           cau_json_end(&json);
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

/* Removes a report that nobody can read any more, and counts it. Records stay: a new report can be
 * made of them. */
static void drop_damaged(void *count, const char *folder)
{
    CAU_OWNED char *path = cau_sentence("%s/report.json", folder);
    size_t size = 0;
    CAU_OWNED char *text = path == NULL ? NULL : node_read_file(path, &size);
    struct stat was;
    if (text != NULL && !is_object(text, size) && stat(folder, &was) == 0 && unlink(path) == 0) {
        ++*(size_t *)count;
        if (rmdir(folder) != 0) { /* it must not pass for the latest run */
            utimensat(AT_FDCWD, folder, (struct timespec[]){was.st_atim, was.st_mtim}, 0);
        }
    }
}

void node_save(struct node_job *job)
{
    const struct wire_request *request = job->request;
    const char *run = wire_text(request->run), *name = wire_text(request->name);
    const char *text = wire_text(request->text);
    if (!is_run(run) || !is_name(name)) {
        node_say_end(job, CAU_RC_FAILED, 0,
                     "Save: run must be a GUID, name of letters, digits, '.', '-' and '_'");
        return;
    }
    if (!node_may_tell(job)) {
        return;
    }
    if (request->clear) {
        size_t count = 0;
        node_latest(NODE_STATE "/runs", is_run, SIZE_MAX, drop_damaged, &count);
        CAU_OWNED char *said =
            count == 0 ? NULL
                       : cau_sentence("%zu damaged report%s dropped", count, count == 1 ? "" : "s");
        node_say_note(job, "dropped", wire_text(said));
    }
    CAU_OWNED char *folder = node_path(NODE_STATE "/runs/%s", run);
    CAU_OWNED char *path = node_path(NODE_STATE "/runs/%s/%s", run, name);
    saving = run;
    node_prune(NODE_STATE "/runs", is_other_run, runs_kept() - 1);
    node_prune(NODE_STATE "/runs", is_roles_run, runs_kept());
    int rc = folder == NULL || path == NULL ? -ENOMEM : node_make_dir(folder);
    rc = rc == 0 ? cau_file_replace(path, 0600, text, strlen(text)) : rc;
    node_say_end(job, rc == 0 ? CAU_RC_OK : CAU_RC_FAILED, -rc, rc == 0 ? "%s" : "%s: %s",
                 rc == 0        ? ""
                 : path == NULL ? name
                                : path,
                 strerror(-rc));
}

static int by_name(const struct dirent **a, const struct dirent **b)
{
    return strcmp((*a)->d_name, (*b)->d_name);
}

static void send_files(void *ctx, const char *folder)
{
    struct node_job *job = ctx;
    const char *prefix = wire_text(job->request->name);
    CAU_OWNED struct dirent **list = NULL;
    int count = folder == NULL ? 0 : scandir(folder, &list, NULL, by_name);
    for (int i = 0; i < count; i++) {
        const char *name = list[i]->d_name;
        bool wanted = is_name(name) && strncmp(name, prefix, strlen(prefix)) == 0;
        CAU_OWNED char *path = wanted ? cau_sentence("%s/%s", folder, name) : NULL;
        CAU_OWNED char *text = path == NULL ? NULL : node_read_file(path, &(size_t){0});
        if (text != NULL) {
            node_say_note(job, name, text);
        }
        free(list[i]);
    }
}

void node_fetch(struct node_job *job)
{
    const char *run = wire_text(job->request->run);
    if (is_run(run)) {
        CAU_OWNED char *folder = node_path(NODE_STATE "/runs/%s", run);
        send_files(job, folder);
    } else if (*run == '\0' && is_name(wire_text(job->request->name))) {
        node_latest(NODE_STATE "/runs", is_run, WIRE_LATEST_RUNS, send_files, job);
    } else {
        node_say_end(job, CAU_RC_FAILED, 0, "Fetch: run must be a GUID");
        return;
    }
    node_say_end(job, CAU_RC_OK, 0, "%s", "");
}

/* ---- for `caucus report` ---- */

/* Each adds what can be read of a file, and returns whether that is all of it. In brief, the
 * results of single updates and the nodes' changes of state are left out. */

static bool add_report(struct cau_text *ret, const char *text, size_t size, bool brief)
{
    static const char key[] = "\"InstallResults\":";
    const char *end = text + size;
    if (!is_object(text, size)) {
        return false;
    }
    for (const char *at; brief && (at = strstr(text, key)) != NULL;) {
        struct cau_json json;
        at += strlen(key);
        cau_text_printf(ret, "%.*s[]", (int)(at - text), text);
        cau_json_init(&json, at, (size_t)(end - at));
        cau_json_skip(&json);
        text = json.at;
    }
    cau_text_say(ret, text);
    return true;
}

static bool add_records(struct cau_text *ret, const char *text, size_t size, bool brief)
{
    static const char update[] = "{\"Type\":\"Update", state[] = "{\"Type\":\"NodeStatus";
    const char *line = text;
    for (const char *end;
         (end = strchr(line, '\n')) != NULL && is_object(line, (size_t)(end - line));
         line = end + 1) {
        if (!brief || (strncmp(line, update, strlen(update)) != 0 &&
                       strncmp(line, state, strlen(state)) != 0)) {
            cau_text_add(ret, line, (size_t)(end - line) + 1);
        }
    }
    return size > 0 && line == text + size;
}

static int is_history(const struct dirent *entry)
{
    return strcmp(entry->d_name, "report.json") == 0 ||
           fnmatch("records-*.ndjson", entry->d_name, 0) == 0;
}

static void send_history(void *ctx, const char *folder)
{
    struct node_job *job = ctx;
    const char *run = basename(folder), *wanted = job->request->run;
    CAU_OWNED struct dirent **list = NULL;
    int count = wanted == NULL || strcmp(run, wanted) == 0
                    ? scandir(folder, &list, is_history, by_name)
                    : 0;
    for (int i = 0; i < count; i++) {
        const char *file = list[i]->d_name;
        size_t size = 0;
        CAU_OWNED char *name = cau_sentence("%s/%s", run, file),
                       *path = cau_sentence("%s/%s", folder, file);
        CAU_OWNED char *text = node_read_file(path, &size);
        CAU_TEXT(readable);
        bool report = strcmp(file, "report.json") == 0;
        if (text == NULL ||
            !(report ? add_report : add_records)(&readable, text, size, wanted == NULL)) {
            node_say_note(job, "damaged", name);
        }
        if (readable.size > 0) {
            node_say_note(job, name, readable.data);
        }
        free(list[i]);
    }
}

void node_history(struct node_job *job)
{
    CAU_OWNED char *runs = node_path(NODE_STATE "/runs");
    if (access(wire_text(runs), R_OK | X_OK) != 0 && errno != ENOENT) {
        node_say_end(job, CAU_RC_FAILED, errno, NODE_STATE "/runs: %s", strerror(errno));
        return;
    }
    node_latest(NODE_STATE "/runs", is_run, SIZE_MAX, send_history, job);
    node_say_end(job, CAU_RC_OK, 0, "%s", "");
}
