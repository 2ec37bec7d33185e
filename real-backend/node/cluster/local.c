/* The store of a machine without Pacemaker: one JSON file, changed under a lock on a file beside
 * it, replaced whole. The same answers as of the CIB; quorum is no question. */
#include "real-backend/node/base/say.h"

#include "real-backend/node/cluster/store.h"
#include "real-backend/node/cluster/waiting.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>

#define STORE  NODE_STATE "/store.json"
#define HOLDER NODE_STATE "/holder" /* beside it: earlier versions read the store strictly */
#define MARKS  NODE_STATE "/marks"

struct file {
    struct node_store store;
    struct cau_pool pool;
    char *why; /* a sentence when it could not be opened */
    int lock;
};

char *local_text(void)
{
    char *text = node_read(STORE);
    return text != NULL ? text : xstrdup("");
}

char *local_holder(void)
{
    char *text = node_read(HOLDER);
    return text != NULL ? text : xstrdup("");
}

char *local_marks(void)
{
    char *text = node_read(MARKS);
    return text != NULL ? text : xstrdup(node_has(MARKS) ? "(unreadable)" : "");
}

static void end(struct file *file)
{
    node_close(&file->lock);
    cau_pool_done(&file->pool);
    free(file->why);
}

#define STORE_FILE CAU_AT_END(end) struct file

/* Reads it, and keeps others from changing it until the end of the block. */
static bool begin(struct file *file)
{
    *file = (struct file){.lock = node_create(STORE ".lock", O_RDWR)};
    int rc = file->lock < 0 ? file->lock : flock(file->lock, LOCK_EX) < 0 ? -errno : 0;
    if (rc != 0) {
        file->why = xasprintf("%s cannot be used: %s", STORE, strerror(-rc));
        return false;
    }
    CAU_OWNED char *text = local_text();
    return node_store_scan(text, &file->store, &file->pool, &file->why);
}

static bool save(struct file *file)
{
    CAU_TEXT(text);
    cau_fields_write(&text, &node_store_fields, &file->store);
    cau_text_say(&text, "\n");
    int rc = node_write(STORE, text.data);
    if (rc != 0) {
        file->why = xasprintf("%s could not be written: %s", STORE, strerror(-rc));
    }
    return rc == 0;
}

void local_lock_read(struct node_job *job)
{
    STORE_FILE file = {.lock = -1};
    if (begin(&file)) {
        node_say_lock(job, CAU_RC_OK, file.store.lock, file.store.progress, "");
    } else {
        node_say_lock(job, CAU_RC_UNKNOWN, NULL, NULL, file.why);
    }
}

void local_lock_write(struct node_job *job)
{
    const struct wire_request *request = job->request;
    STORE_FILE file = {.lock = -1};
    if (!begin(&file)) {
        node_say_lock(job, CAU_RC_UNKNOWN, NULL, NULL, file.why);
        return;
    }
    if (strcmp(file.store.lock, wire_text(request->expect)) != 0) {
        node_say_lock(job, CAU_RC_REFUSED, file.store.lock, file.store.progress,
                      "the lock was changed in the meantime");
        return;
    }
    if (request->marks != NULL && node_write(MARKS, request->marks) != 0) {
        node_say_lock(job, CAU_RC_UNKNOWN, NULL, NULL, MARKS " could not be written");
        return;
    }
    if (request->holder != NULL) {
        node_write(HOLDER, request->holder); /* for people: it may fail */
    }
    file.store.lock = wire_text(request->want);
    file.store.progress = request->progress != NULL ? request->progress : file.store.progress;
    if (save(&file)) {
        node_say_lock(job, CAU_RC_OK, file.store.lock, file.store.progress, "");
    } else {
        node_say_lock(job, CAU_RC_UNKNOWN, NULL, NULL, file.why);
    }
}

char *local_lock(void)
{
    STORE_FILE file = {.lock = -1};
    return begin(&file) ? xstrdup(file.store.lock) : NULL;
}

/* There is nothing to drain: the mark alone says that a run has taken this machine out. */
static void mark(struct node_job *job, bool out)
{
    const struct wire_request *request = job->request;
    const char *key = wire_text(request->key);
    STORE_FILE file = {.lock = -1};
    if (!begin(&file)) {
        node_say_end(job, CAU_RC_UNKNOWN, 0, "%s", file.why);
    } else if (!node_key_holds(key, file.store.lock)) {
        node_say_end(job, CAU_RC_STALE, 0, "this coordinator does not hold the lock");
    } else {
        file.store.standby = out && request->mode == WIRE_STANDBY;
        file.store.maintenance = out && request->mode == WIRE_MAINTENANCE;
        file.store.by = out ? key : "";
        bool saved = save(&file);
        node_say_end(job, saved ? CAU_RC_OK : CAU_RC_UNKNOWN, 0, "%s", saved ? "" : file.why);
    }
}

void local_suspend(struct node_job *job)
{
    mark(job, true);
}

void local_resume(struct node_job *job)
{
    mark(job, false);
}

void local_ack(struct node_job *job)
{
    STORE_FILE file = {.lock = -1};
    bool fine = begin(&file);
    if (fine && file.store.ack < job->request->target) {
        file.store.ack = job->request->target;
        fine = save(&file);
    }
    node_say_end(job, fine ? CAU_RC_OK : CAU_RC_UNKNOWN, 0, "%s", fine ? "" : file.why);
}

void local_ask(struct node_job *job)
{
    const struct wire_request *request = job->request;
    const char *what, *word = wire_text(request->name);
    STORE_FILE file = {.lock = -1};
    CAU_OWNED char *text = NULL;
    uint64_t id = 0;
    if (node_waiting(job) || !node_request_check(job)) {
        return;
    }
    bool fine = begin(&file);
    if (fine) {
        if (!node_request_scan(file.store.request, &id, &what)) {
            id = file.store.ack;
        }
        text = node_request_print(id + 1, wire_text(request->text), word);
        file.store.request = text;
        fine = save(&file);
    }
    if (fine) {
        node_say_note(job, "request", text);
    }
    node_say_end(job, fine ? CAU_RC_OK : CAU_RC_UNKNOWN, 0, "%s", fine ? "" : file.why);
}

/* What a cluster would be asked, and a single machine has no answer to but "nothing". */
void local_nothing(struct node_job *job)
{
    node_say_ok(job);
}
