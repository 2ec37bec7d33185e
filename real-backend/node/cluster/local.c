/* See local.h. The store is one JSON file, which is replaced under a lock on a file beside it. */
#include "real-backend/node/cluster/local.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/file.h>

#define STORE  NODE_STATE "/store.json"
#define HOLDER NODE_STATE "/holder" /* beside it: earlier versions read the store strictly */
#define MARKS  NODE_STATE "/marks"

static char *read_or_empty(const char *path)
{
    char *text = node_read("%s", path);
    return text != NULL ? text : xstrdup("");
}

static void read_snapshot(struct document_snapshot *ret, bool is_requested)
{
    (void)is_requested;
    ret->store = read_or_empty(STORE);
    ret->holder = read_or_empty(HOLDER);
    ret->marks = node_read(MARKS);
    if (ret->marks == NULL) {
        ret->marks = xstrdup(node_has(MARKS) ? "(unreadable)" : "");
    }
}

/* Leaves the holder and the marks NULL, so that only new ones are written. */
static bool load(struct document *document)
{
    document->fd = node_create(STORE ".lock", O_RDWR);
    int rc = document->fd < 0 ? document->fd : flock(document->fd, LOCK_EX) < 0 ? -errno : 0;
    if (rc != 0) {
        document->why = xasprintf("%s cannot be used: %s", STORE, strerror(-rc));
        return false;
    }
    CAU_OWNED char *text = read_or_empty(STORE);
    return node_store_scan(text, &document->store, &document->pool, &document->why);
}

static enum document_answer save(struct document *document)
{
    const struct node_store *store = &document->store;
    if (store->marks != NULL && node_write(MARKS, store->marks) != 0) {
        document->why = xstrdup(MARKS " could not be written");
        return DOCUMENT_FAILED;
    }
    if (store->holder != NULL) {
        node_write(HOLDER, store->holder); /* for people: it may fail */
    }
    CAU_TEXT(text);
    cau_fields_write(&text, &node_store_fields, store);
    cau_text_say(&text, "\n");
    int rc = node_write(STORE, text.data);
    if (rc != 0) {
        document->why = xasprintf("%s could not be written: %s", STORE, strerror(-rc));
    }
    return rc == 0 ? DOCUMENT_SAVED : DOCUMENT_FAILED;
}

static bool is_reachable(void)
{
    return true;
}

const struct document_store local_store = {load, save, read_snapshot, is_reachable};

/* There is nothing to drain: the record alone shows that a run has taken this machine out. */
static enum cau_result_code record_drain(struct document *document,
                                         const struct wire_request *request)
{
    bool is_out = request->verb == WIRE_SUSPEND;
    if (!document_is_held(document, request)) {
        return CAU_RC_STALE;
    }
    document->store.standby = is_out && request->mode == WIRE_STANDBY;
    document->store.maintenance = is_out && request->mode == WIRE_MAINTENANCE;
    document->store.by = is_out ? request->key : "";
    return CAU_RC_OK;
}

void local_suspend_or_resume(struct node_job *job)
{
    document_change_and_end(job, record_drain);
}
