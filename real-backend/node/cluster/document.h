/* The store of a cluster without a CIB: one document, which is read and replaced as a whole. */
#ifndef NODE_DOCUMENT_H
#define NODE_DOCUMENT_H

#include "real-backend/node/cluster/store.h"

/* A copy of the document. Declare it with DOCUMENT. */
struct document {
    struct node_store store;
    struct cau_pool pool; /* has its texts */
    char *why;            /* why it could not be read, changed or saved */
    uint64_t revision;    /* by which a store finds out that it has changed */
    int fd;               /* keeps other writers out; or -1 */
};
void document_clear(struct document *document);
#define DOCUMENT(name) CAU_AT_END(document_clear) struct document name = {.fd = -1}

enum document_answer { DOCUMENT_SAVED, DOCUMENT_OUTDATED, DOCUMENT_FAILED };

/* What a snapshot shows of such a cluster; see struct wire_cluster. The texts are malloc'd. */
struct document_snapshot {
    char *store, *holder, *marks, *patroni;
    cau_msec pause_ms; /* before the next one that nobody requests */
};

struct document_store {
    bool (*load)(struct document *document); /* false: see `why` */
    /* Replaces the document, unless it has changed since it was loaded. */
    enum document_answer (*save)(struct document *document);
    void (*read_snapshot)(struct document_snapshot *ret, bool is_requested);
    /* Has this node the means to use the store? That changes only with its setup. */
    bool (*is_reachable)(void);
};

/* Changes a copy. Any result but CAU_RC_OK leaves the stored document alone. */
typedef enum cau_result_code document_edit(struct document *document,
                                           const struct wire_request *request);

/* Loads, edits and saves the document, and repeats that if another writer came first. Returns the
 * result of the edit, or CAU_RC_UNKNOWN. */
enum cau_result_code document_change(const struct node_job *job, struct document *document,
                                     document_edit *edit);

/* The same, and ends the job with that result. */
void document_change_and_end(struct node_job *job, document_edit *edit);

/* Returns whether the document has the lock under the request's key. If not, it sets `why`. */
bool document_is_held(struct document *document, const struct wire_request *request);

/* Returns the lock, malloc'd; "" if there is none, and NULL if it cannot be read. */
char *document_read_lock(const struct document_store *store);

node_verb document_lock_read, document_lock_write, document_ack, document_ask;

#endif
