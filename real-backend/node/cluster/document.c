/* See document.h. */
#include "real-backend/node/cluster/document.h"

#include "real-backend/node/base/say.h"
#include "real-backend/node/cluster/waiting.h"

#define TRIES 20 /* each failure means that another writer has succeeded */

void document_clear(struct document *document)
{
    node_close(&document->fd);
    cau_pool_done(&document->pool);
    free(document->why);
    *document = (struct document){.fd = -1};
}

enum cau_result_code document_change(const struct node_job *job, struct document *document,
                                     document_edit *edit)
{
    for (int i = 0; i < TRIES; i++) {
        document_clear(document);
        if (!job->store->load(document)) {
            return CAU_RC_UNKNOWN;
        }
        enum cau_result_code code = edit(document, job->request);
        if (code != CAU_RC_OK) {
            return code;
        }
        enum document_answer answer = job->store->save(document);
        if (answer != DOCUMENT_OUTDATED) {
            return answer == DOCUMENT_SAVED ? CAU_RC_OK : CAU_RC_UNKNOWN;
        }
    }
    cau_replace(&document->why, xstrdup("other writers keep changing the store"));
    return CAU_RC_UNKNOWN;
}

void document_change_and_end(struct node_job *job, document_edit *edit)
{
    DOCUMENT(document);
    enum cau_result_code code = document_change(job, &document, edit);
    node_say_end(job, code, 0, "%s", wire_text(document.why));
}

bool document_is_held(struct document *document, const struct wire_request *request)
{
    if (node_key_holds(wire_text(request->key), document->store.lock)) {
        return true;
    }
    cau_replace(&document->why, xstrdup("this coordinator does not hold the lock"));
    return false;
}

/* ---- the lock ---- */

char *document_read_lock(const struct document_store *store)
{
    DOCUMENT(document);
    return store->load(&document) ? xstrdup(document.store.lock) : NULL;
}

static void send_lock(struct node_job *job, const struct document *document,
                      enum cau_result_code code)
{
    bool is_known = code != CAU_RC_UNKNOWN;
    node_say_lock(job, code, is_known ? document->store.lock : NULL,
                  is_known ? document->store.progress : NULL, wire_text(document->why));
}

void document_lock_read(struct node_job *job)
{
    DOCUMENT(document);
    send_lock(job, &document, job->store->load(&document) ? CAU_RC_OK : CAU_RC_UNKNOWN);
}

static enum cau_result_code swap_lock(struct document *document, const struct wire_request *request)
{
    struct node_store *store = &document->store;
    if (!streq(store->lock, wire_text(request->expect))) {
        document->why = xstrdup("the lock was changed in the meantime");
        return CAU_RC_REFUSED;
    }
    store->lock = wire_text(request->want);
    store->progress = request->progress != NULL ? request->progress : store->progress;
    store->holder = request->holder != NULL ? request->holder : store->holder;
    store->marks = request->marks != NULL ? request->marks : store->marks;
    if (request->primaries != NULL) { /* between runs, the document has no such member */
        store->primaries = *request->primaries != '\0' ? request->primaries : NULL;
    }
    return CAU_RC_OK;
}

void document_lock_write(struct node_job *job)
{
    DOCUMENT(document);
    send_lock(job, &document, document_change(job, &document, swap_lock));
}

/* ---- requests of operators ---- */

static enum cau_result_code acknowledge(struct document *document,
                                        const struct wire_request *request)
{
    if (document->store.ack < request->target) {
        document->store.ack = request->target;
    }
    return CAU_RC_OK;
}

void document_ack(struct node_job *job)
{
    document_change_and_end(job, acknowledge);
}

static enum cau_result_code add_request(struct document *document,
                                        const struct wire_request *request)
{
    const char *what;
    uint64_t id = 0;
    if (!node_request_scan(document->store.request, &id, &what)) {
        id = document->store.ack;
    }
    char *text = node_request_print(id + 1, wire_text(request->text), wire_text(request->name));
    cau_pool_add(&document->pool, text);
    document->store.request = text;
    return CAU_RC_OK;
}

void document_ask(struct node_job *job)
{
    if (node_waiting(job) || !node_request_check(job)) {
        return;
    }
    DOCUMENT(document);
    enum cau_result_code code = document_change(job, &document, add_request);
    if (code == CAU_RC_OK) {
        node_say_note(job, "request", document.store.request);
    }
    node_say_end(job, code, 0, "%s", wire_text(document.why));
}
