/* Lock, progress, requests: what a run keeps in the CIB's crm_config. See store.h for the rules.
 *
 * A write that was refused is explained by reading again. The CIB believes in its quorum for some
 * seconds after Corosync has lost it, hence Corosync is asked after each write. */
#include "real-backend/node/base/say.h"
#include "real-backend/node/cluster/document.h"
#include "real-backend/node/cluster/waiting.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define CONFIG    "/cib[@have-quorum='1']/configuration/crm_config"
#define LOCK_PATH "cluster_property_set[@id='" STORE_SET_LOCK "']/nvpair[@id='" STORE_LOCK_ID "']"
#define REQUEST_PATH                                                                               \
    "cluster_property_set[@id='" STORE_SET_REQUEST "']/nvpair[@id='" STORE_REQUEST_ID "']"
#define ACK_PATH "cluster_property_set[@id='" STORE_SET_REQUEST "']/nvpair[@id='" STORE_ACK_ID "']"

/* Without an answer about the lock, a scan or installation fails its node. The query may only be
 * queued behind others: a node has one CIB daemon, which is slow with a large CIB. */
#define HELD_MS 35000

static const char no_quorum[] = "cannot read the cluster configuration with quorum on this node";

/* ---- the lock ---- */

/* Ends the job with the lock as it is now, and with `code` if that can be read with quorum. */
static void send_lock(struct node_job *job, enum cau_result_code code, const char *message)
{
    CAU_AT_END(cib_store_done) struct cib_store store = {0};
    enum cib_answer answer = cib_store_read(&store);
    if (answer == CIB_DONE && cib_quorate()) {
        node_say_lock(job, code, store.lock, store.progress, message);
    } else if (answer == CIB_SILENT) {
        node_say_lock(job, CAU_RC_UNKNOWN, NULL, NULL, CIB_SILENT_SAID);
    } else {
        node_say_lock(job, CAU_RC_NO_QUORUM, NULL, NULL, no_quorum);
    }
}

void node_lock_read(struct node_job *job)
{
    send_lock(job, CAU_RC_OK, "");
}

static bool is_lock(const char *text)
{
    struct cau_lock lock;
    return wire_lock_scan(text, &lock);
}

static bool is_base64(const char *text)
{
    size_t size = strlen(text), used = strcspn(text, "=");
    return size % 4 == 0 && size - used <= 2 && strspn(text + used, "=") == size - used &&
           strspn(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/") == used;
}

static enum cib_answer swap_lock(const struct wire_request *request, char **ret_why)
{
    const char *expect = wire_text(request->expect);
    CAU_TEXT(xpath);
    CAU_TEXT(xml);
    if (*expect == '\0') {
        cau_text_say(&xpath, CONFIG "[not(" LOCK_PATH "[@value!=''])]");
    } else {
        cau_text_printf(&xpath, CONFIG "[" LOCK_PATH "[@value='%s']]", expect);
    }
    cau_text_say(&xml, "<crm_config><cluster_property_set id=\"" STORE_SET_LOCK "\">");
    cib_append_nvpair(&xml, STORE_LOCK_ID, STORE_LOCK, wire_text(request->want));
    if (request->progress != NULL) {
        cib_append_nvpair(&xml, STORE_PROGRESS_ID, STORE_PROGRESS, request->progress);
    }
    if (request->holder != NULL) {
        cib_append_nvpair(&xml, STORE_HOLDER_ID, STORE_HOLDER, request->holder);
    }
    if (request->marks != NULL) {
        cib_append_nvpair(&xml, STORE_MARKS_ID, STORE_MARKS, request->marks);
    }
    if (request->primaries != NULL) {
        cib_append_nvpair(&xml, STORE_PRIMARIES_ID, STORE_PRIMARIES, request->primaries);
    }
    cau_text_say(&xml, "</cluster_property_set></crm_config>");
    return cib_modify(&xpath, &xml, ret_why);
}

/* A lock that is held with quorum: older ones are stale from now on, whatever the CIB becomes. */
static void remember(const char *want)
{
    struct cau_lock lock;
    char key[WIRE_KEY];
    if (wire_lock_scan(want, &lock) && lock.phase == CAU_LOCK_HELD) {
        node_epoch_see(wire_key(lock.owner, lock.epoch, key), lock.epoch, true);
    }
}

/* Removes what the drains have left, unless a new run has the lock already. A note that stays is
 * harmless: it names its run. */
static void remove_notes(const char *lock)
{
    CAU_OWNED char *config =
        xasprintf("/cib/configuration[crm_config/" LOCK_PATH "[@value='%s']]", lock);
    CAU_OWNED char *xpath =
        xasprintf("%s/nodes/node/instance_attributes/nvpair[@name='" STORE_SERVICES "']"
                  " | %s/constraints/rsc_location[starts-with(@id,'" STORE_TRIAL
                  "') or starts-with(@id,'" STORE_PAUSE "')]",
                  config, config);
    cib_delete_all(xpath);
}

void node_lock_write(struct node_job *job)
{
    const struct wire_request *request = job->request;
    CAU_OWNED char *why = NULL;
    if (!is_lock(wire_text(request->expect)) || !is_lock(wire_text(request->want)) ||
        !is_base64(wire_text(request->progress)) || !is_base64(wire_text(request->holder)) ||
        !is_base64(wire_text(request->marks))) {
        node_say_end(job, CAU_RC_FAILED, 0,
                     "LockWrite: expect and want must be locks, progress, holder and marks base64");
        return;
    }
    switch (swap_lock(request, &why)) {
    case CIB_NO_PLACE:
        send_lock(job, CAU_RC_REFUSED, "the lock was changed in the meantime");
        break;
    case CIB_REFUSED:
    case CIB_SILENT:
        node_say_lock(job, CAU_RC_UNKNOWN, NULL, NULL, why == NULL ? CIB_SILENT_SAID : why);
        break;
    case CIB_DONE:
        if (cib_quorate()) {
            remember(wire_text(request->want));
            if (request->clear) {
                remove_notes(wire_text(request->want));
            }
            node_say_lock(job, CAU_RC_OK, request->want, request->progress, "");
        } else {
            node_say_lock(job, CAU_RC_UNKNOWN, NULL, NULL, CIB_UNSURE_SAID);
        }
        break;
    }
}

/* The lock as the store holds it with quorum, malloc'd; NULL: nobody says. */
static char *present_lock(const struct node_job *job, cau_msec total_ms)
{
    CAU_AT_END(cib_store_done) struct cib_store store = {0};
    if (job->store != NULL) {
        return document_read_lock(job->store);
    }
    bool known = cib_store_await(&store, total_ms) == CIB_DONE && cib_quorate();
    return known ? xstrdup(wire_text(store.lock)) : NULL;
}

enum cau_result_code node_held(const struct node_job *job)
{
    const char *key = wire_text(job->request->key);
    uint64_t epoch;
    if (!node_key_fits(key, &epoch) || !node_epoch_see(key, epoch, false)) {
        return CAU_RC_STALE;
    }
    /* Such a node relies on the coordinator, which renews the lock before each change. */
    if (job->store != NULL && !job->store->is_reachable()) {
        return node_epoch_see(key, epoch, true) ? CAU_RC_OK : CAU_RC_STALE;
    }
    CAU_OWNED char *lock = present_lock(job, HELD_MS);
    bool held = lock != NULL && node_key_holds(key, lock);
    enum cau_result_code code = held ? CAU_RC_OK : lock == NULL ? CAU_RC_UNKNOWN : CAU_RC_STALE;
    if (held) {
        node_epoch_see(key, epoch, true);
    }
    return code;
}

/* A lock that was freed keeps its epoch until somebody takes it: a run's last words come behind. */
bool node_may_tell(struct node_job *job)
{
    const char *key = wire_text(job->request->key);
    uint64_t epoch;
    struct cau_lock lock = {0};
    bool good = node_key_fits(key, &epoch) && node_epoch_see(key, epoch, false);
    CAU_OWNED char *text = good ? present_lock(job, 0) : NULL;
    good = good && (text == NULL || (wire_lock_scan(text, &lock) && lock.epoch == epoch));
    if (!good) {
        node_say_end(job, CAU_RC_STALE, 0, "this coordinator does not hold the lock");
    }
    return good;
}

/* ---- requests of operators ---- */

static enum cib_answer write_request(const char *condition, const char *id, const char *name,
                                     const char *value, char **ret_why)
{
    CAU_TEXT(xpath);
    CAU_TEXT(xml);
    cau_text_printf(&xpath, CONFIG "[%s]", condition);
    cau_text_say(&xml, "<crm_config><cluster_property_set id=\"" STORE_SET_REQUEST "\">");
    cib_append_nvpair(&xml, id, name, value);
    cau_text_say(&xml, "</cluster_property_set></crm_config>");
    return cib_modify(&xpath, &xml, ret_why);
}

/* Acknowledged already is as good as now; else it was the lock that is another's. */
static void explain_ack(struct node_job *job)
{
    CAU_AT_END(cib_store_done) struct cib_store store = {0};
    enum cib_answer answer = cib_store_read(&store);
    if (answer == CIB_SILENT) {
        node_say_end(job, CAU_RC_UNKNOWN, 0, "%s", CIB_SILENT_SAID);
    } else if (answer == CIB_NO_PLACE) {
        node_say_end(job, CAU_RC_NO_QUORUM, 0, "%s", no_quorum);
    } else if (store.ack < job->request->target) {
        node_say_end(job, CAU_RC_STALE, 0, "this coordinator does not hold the lock");
    } else {
        node_say_ok(job);
    }
}

void node_raise(struct node_job *job)
{
    CAU_OWNED char *why = NULL;
    if (!node_may_begin(job, "Raise")) {
        return;
    }
    enum cib_answer answer = cib_upgrade(&why);
    enum cau_result_code code = answer == CIB_DONE     ? CAU_RC_OK
                                : answer == CIB_SILENT ? CAU_RC_UNKNOWN
                                                       : CAU_RC_FAILED;
    node_say_end(job, code, 0, "%s", wire_text(why));
}

void node_ack(struct node_job *job)
{
    const char *key = wire_text(job->request->key);
    uint64_t target = job->request->target, epoch;
    char condition[400], held[WIRE_KEY + 100] = "", value[24];
    CAU_OWNED char *why = NULL;
    if (*key != '\0' && !node_key_fits(key, &epoch)) {
        node_say_end(job, CAU_RC_STALE, 0, "Ack: \"%.60s\" is not a valid lock key", key);
        return;
    }
    if (*key != '\0') {
        snprintf(held, sizeof held, LOCK_PATH "[starts-with(@value,'%s:')] and ", key);
    }
    snprintf(condition, sizeof condition, "%snot(" ACK_PATH "[@value>=%" PRIu64 "])", held, target);
    snprintf(value, sizeof value, "%" PRIu64, target);
    enum cib_answer answer = write_request(condition, STORE_ACK_ID, STORE_ACK, value, &why);
    if (answer == CIB_NO_PLACE) {
        explain_ack(job);
    } else if (answer == CIB_DONE) {
        node_say_ok(job);
    } else {
        node_say_end(job, CAU_RC_UNKNOWN, 0, "%s", why == NULL ? CIB_SILENT_SAID : why);
    }
}

/* One try: reads the newest request and writes the next in its place. */
static enum cib_answer ask_once(const struct wire_request *request, char **ret_text, char **ret_why)
{
    CAU_AT_END(cib_store_done) struct cib_store store = {0};
    const char *what;
    CAU_OWNED char *condition = NULL;
    uint64_t id = 0;
    cau_replace(ret_text, NULL);
    cau_replace(ret_why, NULL);
    enum cib_answer answer = cib_store_read(&store);
    if (answer == CIB_DONE) {
        const char *present = wire_text(store.request);
        if (!node_request_scan(present, &id, &what)) {
            id = store.ack;
        }
        *ret_text = node_request_print(id + 1, wire_text(request->text), wire_text(request->name));
        if (store.request == NULL) {
            condition = xasprintf("not(" REQUEST_PATH ")");
        } else if (strchr(present, '\'') == NULL) {
            condition = xasprintf(REQUEST_PATH "[@value='%s']", present);
        }
        answer = CIB_SILENT;
        if (condition != NULL) {
            answer = write_request(condition, STORE_REQUEST_ID, STORE_REQUEST, *ret_text, ret_why);
        }
    } else if (answer == CIB_NO_PLACE) {
        *ret_why = xstrdup(no_quorum);
        answer = CIB_SILENT;
    }
    return answer;
}

void node_ask(struct node_job *job)
{
    const struct wire_request *request = job->request;
    enum cib_answer answer = CIB_NO_PLACE;
    CAU_OWNED char *text = NULL, *why = NULL;
    if (node_waiting(job) || !node_request_check(job)) {
        return;
    }
    for (int tries = 0; answer == CIB_NO_PLACE && tries < 10; tries++) {
        answer = ask_once(request, &text, &why);
    }
    if (answer == CIB_DONE) {
        node_say_note(job, "request", text);
        node_say_ok(job);
    } else {
        node_say_end(job, CAU_RC_UNKNOWN, 0, "the request could not be written: %s",
                     why == NULL ? CIB_SILENT_SAID : why);
    }
}

/* ---- what a node's state is called ---- */

void node_tell_state(struct node_job *job)
{
    const char *node = wire_text(job->request->node), *text = wire_text(job->request->text);
    const char *const set[] = {"attrd_updater", "-N", node, "-n", STORE_STATE, "-U", text, NULL};
    const char *const drop[] = {"attrd_updater", "-N", node, "-n", STORE_STATE, "-D", NULL};
    NODE_TOOL tool = {.argv = *text == '\0' ? drop : set, .limit_ms = 10000};
    if (!cib_name_fits(node)) {
        node_say_end(job, CAU_RC_FAILED, 0, "Twin: \"%s\" is not a valid node name", node);
        return;
    }
    if (!node_may_tell(job)) {
        return;
    }
    int rc = node_tool_run(&tool);
    bool fine = rc == 0 && tool.status == 0;
    node_say_end(job, fine ? CAU_RC_OK : CAU_RC_FAILED, tool.status, "%s",
                 fine ? "" : "attrd_updater could not set the node's state");
}
