/* See store.h. A write is a transaction that compares the revision of the key. */
#include "real-backend/node/patroni/store.h"

#include "real-backend/node/patroni/etcdctl.h"
#include "real-backend/node/patroni/keys.h"
#include "real-backend/node/patroni/watch.h"

#define WRITE_MS 5000

/* Returns a copy of a list with room for one more element, which lives in the pool. */
static void *grow(struct cau_pool *pool, const void *list, uint32_t count, size_t size)
{
    void *longer = xcalloc(count + 1, size);
    if (count > 0) {
        memcpy(longer, list, count * size);
    }
    cau_pool_add(pool, longer);
    return longer;
}

struct store_node *patroni_edit_node(struct document *document, const char *name)
{
    struct node_store *store = &document->store;
    struct store_node *node = patroni_find_node(store, wire_text(name));
    if (node == NULL) {
        store->nodes = grow(&document->pool, store->nodes, store->node_count, sizeof *node);
        node = &store->nodes[store->node_count++];
        *node = (struct store_node){
            .name = wire_text(name), .by = "", .note = "", .ban = "", .state = ""};
    }
    return node;
}

/* ---- reading ---- */

static void remember_member(struct document *document, const struct patroni_member *member)
{
    struct node_store *store = &document->store;
    uint32_t i = 0;
    while (i < store->member_count && !streq(store->members[i].name, member->name)) {
        i++;
    }
    if (i == store->member_count) {
        store->members = grow(&document->pool, store->members, i, sizeof *store->members);
        store->member_count++;
    }
    store->members[i] =
        (struct store_member){patroni_keep(&document->pool, xstrdup(member->name)),
                              patroni_keep(&document->pool, xstrdup(member->hosts))};
}

/* Patroni forgets a member that has stopped, so each write records the present ones. */
static bool load(struct document *document)
{
    PATRONI_KEYS(keys);
    if (!patroni_keys_read(&keys)) {
        document->why = xstrdup(keys.state.problem);
        return false;
    }
    document->revision = keys.revision;
    document->why = patroni_store_parse(keys.document, &document->store, &document->pool);
    for (uint32_t i = 0; document->why == NULL && i < keys.state.member_count; i++) {
        remember_member(document, &keys.state.members[i]);
    }
    return document->why == NULL;
}

static bool is_reachable(void)
{
    return patroni_unit()->problem == NULL;
}

/* ---- writing ---- */

/* Between runs, the members are kept only while a drain or a ban may be waiting for one of them.
 * Otherwise a member that was removed from the cluster would count as down for ever. */
static void drop_finished_work(struct node_store *store)
{
    struct cau_lock lock;
    if (!wire_lock_scan(store->lock, &lock) || lock.phase != CAU_LOCK_FREE) {
        return;
    }
    for (uint32_t i = 0; i < store->node_count; i++) {
        if (*store->nodes[i].by != '\0' || *store->nodes[i].ban != '\0') {
            return;
        }
    }
    store->member_count = 0;
}

/* Writes the document, or deletes it if `value` is NULL. etcdctl reads quoted words as Go does. */
static enum document_answer swap(struct document *document, const char *value)
{
    CAU_OWNED char *prefix = etcdctl_prefix(), *path = xasprintf("%s" PATRONI_KEY, prefix);
    CAU_TEXT(key);
    CAU_TEXT(input);
    cau_text_quote(&key, path);
    cau_text_printf(&input, "mod(%s) = \"%llu\"\n\n%s %s", key.data,
                    (unsigned long long)document->revision, value != NULL ? "put" : "del",
                    key.data);
    if (value != NULL) {
        cau_text_say(&input, " ");
        cau_text_quote(&input, value);
    }
    cau_text_say(&input, "\n\n\n");
    ETCDCTL(call);
    etcdctl_init(&call, "txn", NULL, WRITE_MS);
    call.tool.input = input.data;
    call.tool.steady = true;
    etcdctl_begin(&call);
    if (!etcdctl_end(&call)) {
        cau_replace(&document->why, etcdctl_describe_failure(&call));
        return DOCUMENT_FAILED;
    }
    return node_json_is_true(node_json(call.tool.output), "succeeded") ? DOCUMENT_SAVED
                                                                       : DOCUMENT_OUTDATED;
}

static enum document_answer save(struct document *document)
{
    CAU_TEXT(text);
    drop_finished_work(&document->store);
    cau_fields_write(&text, &patroni_store_fields, &document->store);
    return swap(document, text.data);
}

const struct document_store patroni_store = {load, save, patroni_read_snapshot, is_reachable};

void patroni_delete_document(struct node_job *job)
{
    DOCUMENT(document);
    if (!load(&document)) {
        node_say_end(job, CAU_RC_UNKNOWN, 0, "%s", document.why);
        return;
    }
    bool is_idle = streq(document.store.lock, wire_text(job->request->expect)) &&
                   *document.store.waiting == '\0';
    enum document_answer answer = is_idle ? swap(&document, NULL) : DOCUMENT_OUTDATED;
    if (answer == DOCUMENT_OUTDATED) {
        node_say_end(job, CAU_RC_REFUSED, 0, "a run has started meanwhile");
    } else {
        node_say_end(job, answer == DOCUMENT_SAVED ? CAU_RC_OK : CAU_RC_UNKNOWN, 0, "%s",
                     wire_text(document.why));
    }
}

/* ---- a node's entry ---- */

static enum cau_result_code set_excluded(struct document *document,
                                         const struct wire_request *request)
{
    patroni_edit_node(document, request->node)->excluded = *wire_text(request->text) != '\0';
    return CAU_RC_OK;
}

void patroni_set_excluded(struct node_job *job)
{
    document_change_and_end(job, set_excluded);
}

/* A lock that was freed keeps its epoch, and a run reports its last states after that. */
static enum cau_result_code set_node_state(struct document *document,
                                           const struct wire_request *request)
{
    struct cau_lock lock;
    uint64_t epoch;
    if (!node_key_fits(wire_text(request->key), &epoch) ||
        !wire_lock_scan(document->store.lock, &lock) || lock.epoch != epoch) {
        return CAU_RC_STALE;
    }
    patroni_edit_node(document, request->node)->state = wire_text(request->text);
    return CAU_RC_OK;
}

void patroni_set_node_state(struct node_job *job)
{
    document_change_and_end(job, set_node_state);
}
