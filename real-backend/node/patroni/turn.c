/* See turn.h. */
#include "real-backend/node/patroni/turn.h"

#include "core/util/clock.h"
#include "real-backend/node/patroni/clients.h"
#include "real-backend/node/patroni/files.h"
#include "real-backend/node/patroni/find.h"
#include "real-backend/node/patroni/keys.h"
#include "real-backend/node/patroni/store.h"
#include "real-backend/node/patroni/switchover.h"
#include "real-backend/node/patroni/unit.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>

#define POLL_MS    500
#define START_MS   20000  /* for Patroni to register, or to fail */
#define PUBLISH_MS 20000  /* Patroni notices a reload in its next cycle, by default within 10 s */
#define STOP_MS    600000 /* for a PostgreSQL that outlives its Patroni */

/* Waits until no other of these verbs runs. Returns a descriptor that keeps them out. */
static int take_turn(void)
{
    int fd = node_create(NODE_RUN "/patroni.lock", O_RDWR);
    flock(fd, LOCK_EX);
    return fd;
}

static bool is_record_only(const struct wire_request *request)
{
    return streq(request->name, PATRONI_RECORD_ONLY);
}

/* Ends the job if there is a message, which it takes. Returns whether it did. */
static bool fail(struct node_job *job, enum cau_result_code code, char *message)
{
    CAU_OWNED char *why = message;
    if (why != NULL) {
        node_say_end(job, code, 0, "%s", why);
    }
    return why != NULL;
}

/* Changes the document. Returns false after ending the job if that fails. */
static bool record(struct node_job *job, document_edit *edit)
{
    DOCUMENT(document);
    enum cau_result_code code = document_change(job, &document, edit);
    return code == CAU_RC_OK || !fail(job, code, xstrdup(wire_text(document.why)));
}

/* Writes the request's ban, if it has one. Only this node's can be written here. */
static char *write_ban(const struct wire_request *request)
{
    for (uint32_t i = 0; i < request->ban_count; i++) {
        if (is_record_only(request) || !streq(request->bans[i].node, request->node)) {
            return xasprintf("the copy on %s must be banned from promotion first",
                             wire_text(request->bans[i].node));
        }
    }
    return request->ban_count > 0 ? patroni_add_ban(wire_text(request->bans->id)) : NULL;
}

/* ---- SUSPEND ---- */

static enum cau_result_code begin_drain(struct document *document,
                                        const struct wire_request *request)
{
    if (!document_is_held(document, request)) {
        return CAU_RC_STALE;
    }
    struct store_node *node = patroni_edit_node(document, request->node);
    if (*node->by == '\0') { /* a repeated drain keeps the note of the first */
        node->note = wire_text(request->text);
    }
    node->by = request->key;
    node->ban = request->ban_count > 0 ? wire_text(request->bans->id) : node->ban;
    node->draining = !is_record_only(request);
    node->gave_primary = request->away_count > 0;
    return CAU_RC_OK;
}

/* This needs no lock, so that a successor learns of it. */
static enum cau_result_code end_drain(struct document *document, const struct wire_request *request)
{
    patroni_edit_node(document, request->node)->draining = false;
    return CAU_RC_OK;
}

static void run_pg_ctl(struct node_tool *ret, const char *words)
{
    CAU_OWNED char *program = patroni_postgres_program("pg_ctl");
    CAU_OWNED char *data = patroni_setting("postgresql.data_dir");
    STRV command = {0};
    strv_add(&command, program);
    strv_split(&command, words, " ");
    strv_addf(&command, "--pgdata=%s", data);
    patroni_run(ret, patroni_unit(), &command, STOP_MS);
}

/* Patroni leaves PostgreSQL running if it was just starting that, or if the shutdown takes longer
 * than the unit's timeout. */
static char *stop_patroni(void)
{
    char *why = patroni_add_hold();
    if (why != NULL || (why = patroni_systemctl("stop")) != NULL) {
        return why;
    }
    NODE_TOOL stop;
    NODE_TOOL status;
    run_pg_ctl(&stop, "stop --mode=fast --wait --timeout=500");
    run_pg_ctl(&status, "status");
    return status.status == 0 ? xstrdup("PostgreSQL is still running, although Patroni has stopped")
                              : NULL;
}

void patroni_suspend(struct node_job *job)
{
    const struct wire_request *request = job->request;
    if (is_record_only(request)) {
        if (!fail(job, CAU_RC_FAILED, write_ban(request))) {
            document_change_and_end(job, begin_drain);
        }
        return;
    }
    NODE_FD turn = take_turn();
    if (!node_must_hold(job) || fail(job, CAU_RC_FAILED, write_ban(request)) ||
        !record(job, begin_drain) || fail(job, CAU_RC_FAILED, patroni_drain_clients()) ||
        fail(job, CAU_RC_UNKNOWN, patroni_hand_over(request)) ||
        fail(job, CAU_RC_UNKNOWN, stop_patroni())) {
        return;
    }
    document_change_and_end(job, end_drain);
}

/* ---- RESUME ---- */

/* Returns whether Patroni has failed to start. One that is merely slow has not. */
static bool start_patroni(void)
{
    free(patroni_systemctl("reset-failed"));
    free(patroni_systemctl("start")); /* its state shows the result */
    PATRONI_KEYS(keys);
    for (cau_msec limit = clock_monotonic_ms() + START_MS; clock_monotonic_ms() < limit;) {
        poll(NULL, 0, POLL_MS);
        CAU_OWNED char *state = patroni_unit_state();
        if (streq(state, "failed") || streq(state, "inactive")) {
            return true;
        }
        if (patroni_keys_read(&keys) &&
            !patroni_member_is_stopped(patroni_find_member(&keys.state, keys.state.self))) {
            /* The process shows the rest again, so no passwords need stay on the disk. */
            patroni_save_unit(&(struct patroni_unit){.name = patroni_unit()->name});
            break;
        }
    }
    return false;
}

static enum cau_result_code end_standby(struct document *document,
                                        const struct wire_request *request)
{
    if (!document_is_held(document, request)) {
        return CAU_RC_STALE;
    }
    struct store_node *node = patroni_edit_node(document, request->node);
    node->by = "";
    node->draining = false;
    node->failed_at = 0;
    node->gave_primary = request->away_count > 0 && request->argument_count == 0; /* no failback */
    return CAU_RC_OK;
}

static enum cau_result_code end_standby_with_failure(struct document *document,
                                                     const struct wire_request *request)
{
    enum cau_result_code code = end_standby(document, request);
    patroni_edit_node(document, request->node)->failed_at = clock_wall_ms();
    return code;
}

/* Writes a recorded ban again, since configuration management may have replaced the file. */
static char *restore_ban(const struct node_job *job)
{
    DOCUMENT(document);
    if (!job->store->is_reachable() || patroni_has_ban()) {
        return NULL;
    }
    if (!job->store->load(&document)) {
        return xstrdup(document.why);
    }
    const char *id = patroni_edit_node(&document, job->request->node)->ban;
    return *id != '\0' ? patroni_add_ban(id) : NULL;
}

/* Without a ban, nothing else would return the member to the load balancers. */
static char *remove_unbanned_block(void)
{
    if (!patroni_has_block() || patroni_has_ban()) {
        return NULL;
    }
    char *why = patroni_remove_ban();
    CAU_OWNED char *state = patroni_unit_state();
    free(streq(state, "active") ? patroni_reload() : NULL);
    return why;
}

/* A Patroni that was stopped before its drain stays so, unless a ban makes its start safe. A node
 * that cannot use the store does this part too, and another node records it. */
void patroni_resume(struct node_job *job)
{
    bool has_failed = false;
    bool acts_here = !is_record_only(job->request) && patroni_unit()->name != NULL;
    NODE_FD turn = acts_here ? take_turn() : -1;
    if (acts_here) {
        enum patroni_hold hold = patroni_read_hold();
        if (!node_must_hold(job) || fail(job, CAU_RC_FAILED, restore_ban(job)) ||
            fail(job, CAU_RC_FAILED, remove_unbanned_block()) ||
            (hold != PATRONI_NOT_HELD && fail(job, CAU_RC_FAILED, patroni_remove_hold()))) {
            return;
        }
        bool may_retry = hold == PATRONI_HELD_STOPPED || job->request->clear_failures;
        if (hold == PATRONI_HELD_RUNNING || (may_retry && patroni_has_ban())) {
            has_failed = start_patroni();
        }
        if (fail(job, CAU_RC_UNKNOWN, patroni_take_back(job->request))) {
            return;
        }
    }
    if (job->store->is_reachable()) {
        document_change_and_end(job, has_failed ? end_standby_with_failure : end_standby);
    } else {
        node_say_ok(job);
    }
}

/* ---- BAN ---- */

static enum cau_result_code record_ban(struct document *document,
                                       const struct wire_request *request)
{
    if (!document_is_held(document, request)) {
        return CAU_RC_STALE;
    }
    struct store_node *node = patroni_edit_node(document, request->node);
    node->ban = request->ban_count > 0 ? wire_text(request->bans->id) : "";
    node->failed_at = request->ban_count > 0 ? node->failed_at : 0; /* it has started since */
    return CAU_RC_OK;
}

/* Has a running Patroni read its tags again, and waits until it shows them. */
static char *publish_tags(bool is_banned)
{
    CAU_OWNED char *state = patroni_unit_state();
    if (!streq(state, "active")) {
        return NULL;
    }
    char *why = patroni_reload();
    PATRONI_KEYS(keys);
    for (cau_msec limit = clock_monotonic_ms() + PUBLISH_MS; why == NULL;) {
        patroni_keys_read(&keys);
        const struct patroni_member *self = patroni_find_member(&keys.state, keys.state.self);
        if (self != NULL && (*self->ban != '\0') == is_banned) {
            break;
        }
        if (clock_monotonic_ms() >= limit) {
            return xstrdup("Patroni has not read its tags yet");
        }
        poll(NULL, 0, POLL_MS);
    }
    return why;
}

void patroni_ban(struct node_job *job)
{
    bool bans = job->request->ban_count > 0;
    NODE_FD turn = take_turn();
    if (!node_must_hold(job) || fail(job, CAU_RC_REFUSED, write_ban(job->request)) ||
        !record(job, record_ban) || (!bans && fail(job, CAU_RC_REFUSED, patroni_remove_ban())) ||
        fail(job, CAU_RC_UNKNOWN, publish_tags(bans))) {
        return;
    }
    node_say_ok(job);
}

/* ---- LIFT ---- */

static enum cau_result_code erase_ban(struct document *document, const struct wire_request *request)
{
    struct store_node *node = patroni_edit_node(document, request->node);
    node->ban = "";
    node->failed_at = 0;
    return *node->by == '\0' ? CAU_RC_OK : CAU_RC_REFUSED;
}

void patroni_lift_ban(const struct node_job *job)
{
    NODE_FD turn = take_turn();
    DOCUMENT(document);
    if (document_change(job, &document, erase_ban) == CAU_RC_OK) {
        CAU_OWNED char *why = patroni_remove_ban();
        free(why == NULL ? publish_tags(false) : NULL);
    }
}
