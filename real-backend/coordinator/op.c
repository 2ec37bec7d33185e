/* An operation's course: see backend.h.
 *
 *   QUEUED ─► [WHAT_IF ─►] SENT ─► [WATCHED ─►] DONE       WATCHED: until the snapshot shows it
 *
 * One result each, by the deadline, whatever becomes of sessions and nodes. When the session breaks
 * or the deadline comes it is UNKNOWN: it may have happened. What was only queued has certainly not
 * happened, and for how long it may wait depends on what it is: something that acts under the lock
 * must not be sent after the core has stopped waiting for it. */
#include "real-backend/coordinator/backend.h"

#include "core/caucus.h"
#include "core/util/alloc.h"

#include <stdlib.h>

#define BUSY_AFTER_MS 30000 /* the core gives up after a minute without a sign of work */

/* ---- life ---- */

static void op_free(struct op *op)
{
    real_child_end(&op->child);
    free(op->updates);
    strv_clear(&op->unapproved);
    strv_clear(&op->withdrawn);
    strv_clear(&op->unrecorded);
    free(op->suspect_states);
    free(op->first_offer);
    free(op->marks);
    free(op->asked);
    free(op->progress);
    free(op->away);
    free(op->simulate);
    free(op->output_hint);
    handover_clear(&op->handover);
    free(op);
}

void op_free_all(struct real_backend *backend)
{
    while (backend->ops != NULL) {
        struct op *op = backend->ops;
        backend->ops = op->next;
        op_free(op);
    }
    if (backend->given != NULL) {
        op_free(backend->given);
        backend->given = NULL;
    }
    upload_free(backend);
    free(backend->ids);
    backend->ids = NULL;
}

void op_finish(struct op *op, enum cau_result_code code, int32_t error)
{
    if (op->step != OP_DONE) {
        op->step = OP_DONE;
        op->result.id = op->action.id;
        op->result.code = (uint8_t)code;
        op->result.error = error;
    }
}

static struct op *find(struct real_backend *backend, uint64_t id)
{
    struct op *op = backend->ops;
    while (op != NULL && op->action.id != id) {
        op = op->next;
    }
    return op;
}

/* An id that was submitted before does nothing: it is under way, or over. */
static bool is_new(struct real_backend *backend, uint64_t id)
{
    for (size_t i = backend->id_count; i > 0; i--) {
        if (backend->ids[i - 1] == id) {
            return false;
        }
    }
    *ARRAY_APPEND(backend->ids, backend->id_count) = id;
    return true;
}

/* How long it may wait for somebody to send it to. */
static cau_msec patience(const struct cau_action *action, cau_msec now)
{
    bool scan = action->kind == CAU_ACT_SCAN || action->kind == CAU_ACT_STAGE;
    if (!request_on_node(action->kind)) {
        return action->deadline;
    }
    return scan ? cau_msec_min(action->deadline, now + LONG_WAIT_MS) : now;
}

/* Sends a queued operation, or ends it if it has waited too long for somebody to send it to. */
static void send_queued(struct real_backend *backend, struct op *op, cau_msec now)
{
    op->measuring = measure_delays(backend, op);
    if (op->measuring) {
        return;
    }
    if (request_send(backend, op)) {
        measure_on_operation(backend, op);
    } else if (now >= op->wait_until) {
        op_finish(op, CAU_RC_UNKNOWN, 0);
    }
}

void op_submit(struct real_backend *backend, const struct cau_action *action)
{
    cau_msec now = backend_now(backend);
    struct op **end = &backend->ops;
    if (!is_new(backend, action->id)) {
        return;
    }
    struct op *op = xcalloc(1, sizeof *op);
    op->action = *action;
    op->action.progress = NULL;
    op->action.marks = NULL;
    op->submitted = now;
    op->wait_until = patience(action, now);
    if (action->kind == CAU_ACT_LOCK_WRITE) {
        op->progress = wire_base64(action->progress, action->progress_size);
        op->marks = xcalloc(action->mark_count, sizeof *op->marks);
        for (uint32_t i = 0; i < action->mark_count; i++) {
            op->marks[i] = action->marks[i];
        }
        op->ends_run =
            action->lock_want.phase == CAU_LOCK_FREE &&
            !cau_progress_resting(action->progress, action->progress_size, &(struct cau_rest){0});
    }
    while (*end != NULL) {
        end = &(*end)->next;
    }
    *end = op;
    if (action->deadline > now) {
        send_queued(backend, op, now);
    }
}

/* A suspend of which nothing was written, certainly: nobody has to prove that the node is in
 * service. */
static bool op_untouched(const struct op *op)
{
    return op->action.kind == CAU_ACT_SUSPEND && (op->step == OP_QUEUED || op->step == OP_WHAT_IF);
}

/* ---- cancelling ---- */

/* What is worth interrupting on a node. A write to the store is over in a moment, a resume must
 * clean up behind itself, a restart cannot be called back. */
static bool interruptible(uint8_t kind)
{
    return kind == CAU_ACT_SCAN || kind == CAU_ACT_STAGE || kind == CAU_ACT_INSTALL ||
           kind == CAU_ACT_PRE_SCRIPT || kind == CAU_ACT_POST_SCRIPT;
}

static void interrupt(struct real_backend *backend, struct op *op)
{
    if (op->pending) {
        struct wire_request cancel = {.verb = WIRE_CANCEL, .target = op->n};
        link_send(&backend->links[op->asked_node], &cancel);
    }
}

void op_cancel(struct real_backend *backend, uint64_t id)
{
    struct op *op = find(backend, id);
    if (op == NULL || op->canceled) {
        return;
    }
    op->canceled = true;
    /* The core repeats a drain that shows no effect, and then forgets the one in its handover. */
    for (struct op *earlier = backend->ops; earlier != op; earlier = earlier->next) {
        if (earlier->step == OP_WHAT_IF && earlier->action.node == op->action.node) {
            op_finish(earlier, CAU_RC_CANCELED, 0);
        }
    }
    switch (op->step) {
    case OP_QUEUED:
    case OP_WHAT_IF:
    case OP_WATCHED:
        op_finish(op, CAU_RC_CANCELED, 0);
        break;
    case OP_SENT:
        if (interruptible(op->action.kind)) {
            interrupt(backend, op);
        }
        break;
    case OP_DONE:
        break;
    }
}

/* ---- what happens to it ---- */

bool op_said(struct real_backend *backend, uint32_t node, const struct wire_said *said)
{
    for (struct op *op = backend->ops; op != NULL; op = op->next) {
        if (op->step != OP_DONE && op->pending && op->asked_node == node && op->n == said->n) {
            request_said(backend, op, said);
            return true;
        }
    }
    return false;
}

static bool makes_busy(uint8_t kind)
{
    return kind == CAU_ACT_INSTALL || kind == CAU_ACT_PRE_SCRIPT || kind == CAU_ACT_POST_SCRIPT;
}

/* Nobody will say how it ended: the node itself may still be at it. */
static void lose(struct real_backend *backend, struct op *op)
{
    if (op->step == OP_SENT && makes_busy(op->action.kind)) {
        backend->links[op->action.node].unheard = true;
    }
    op->update_count = 0;
    op_finish(op, op_untouched(op) ? CAU_RC_REFUSED : CAU_RC_UNKNOWN, 0);
}

void op_broken(struct real_backend *backend, uint32_t node)
{
    for (struct op *op = backend->ops; op != NULL; op = op->next) {
        if (!op->pending || op->asked_node != node || op->step == OP_DONE) {
            continue;
        }
        op->pending = false;
        if (op->action.kind == CAU_ACT_LOCK_READ || op->step == OP_WHAT_IF) {
            op->step = OP_QUEUED; /* it changes nothing: somebody else is asked */
        } else {
            lose(backend, op);
        }
    }
}

/* A suspend is done when nothing runs there any more. The snapshot must not be older than the write
 * to say that somebody took the mark away again. */
static void watch_drain(struct real_backend *backend, struct op *op, const struct cau_node_facts *f)
{
    if (f->standby != CAU_STANDBY_OURS) {
        if (real_view_snapshot_at(backend->view) > op->begun) {
            op_finish(op, CAU_RC_FAILED, 0);
        }
    } else if (op->action.mode == CAU_PAUSE_NO_DRAIN ||
               (f->roles == 0 && real_view_snapshot(backend->view)->idle)) {
        op_finish(op, CAU_RC_OK, 0);
    }
}

/* The helper waited for the roles; the snapshot follows at once, or says that some stay away. */
static void watch_return(struct op *op, const struct snapshot_node *node, cau_msec now)
{
    bool back = node != NULL && node->facts.standby != CAU_STANDBY_OURS &&
                (node->facts.roles_away == 0 || op->action.mode == CAU_FAILBACK_LATER);
    if (back || now >= op->wait_until) {
        op_finish(op, CAU_RC_OK, 0);
    }
}

static void watch(struct real_backend *backend, struct op *op, cau_msec now)
{
    const struct snapshot_node *node = real_view_node(backend->view, op->action.node);
    if (op->action.kind == CAU_ACT_GATE) {
        gate_watch(backend, op, now);
    } else if (op->action.kind == CAU_ACT_SCAN) {
        request_watch_scan(backend, op, now);
    } else if (op->action.kind == CAU_ACT_RESUME) {
        watch_return(op, node, now);
    } else if (node != NULL) {
        watch_drain(backend, op, &node->facts);
    }
}

static void move(struct real_backend *backend, struct op *op, cau_msec now)
{
    if (op->step == OP_DONE) {
        return;
    }
    if (op->action.kind == CAU_ACT_SAVE_REPORT && op->step == OP_SENT) {
        if (now >= op->action.deadline || !upload_pending(backend, "")) {
            request_report_ended(backend, op);
        }
    } else if (now >= op->action.deadline) {
        bool useless = op->action.kind == CAU_ACT_SCAN || op->action.kind == CAU_ACT_STAGE;
        if (op->step == OP_SENT && useless) {
            interrupt(backend, op); /* nobody waits for it, and the next one must not meet it */
        }
        lose(backend, op);
    } else if (op->step == OP_QUEUED) {
        send_queued(backend, op, now);
    } else if (op->step == OP_WATCHED) {
        watch(backend, op, now);
    }
}

void op_move(struct real_backend *backend, cau_msec now)
{
    for (struct op *op = backend->ops; op != NULL; op = op->next) {
        move(backend, op, now);
        /* A live session loses no result, however late the node's own report is [SPEC 3.7]. */
        if (makes_busy(op->action.kind) && now - op->submitted >= BUSY_AFTER_MS) {
            real_view_set_pending(backend->view, op->action.node, op->step != OP_DONE);
            backend->dirty |= op->step == OP_DONE;
        }
    }
}

cau_msec op_limit(const struct real_backend *backend)
{
    cau_msec limit = CAU_NEVER;
    for (const struct op *op = backend->ops; op != NULL; op = op->next) {
        limit = cau_msec_min(limit, op->action.deadline);
        if ((op->step == OP_QUEUED && !op->measuring) ||
            (op->step == OP_WATCHED && op->action.kind != CAU_ACT_SUSPEND)) {
            limit = cau_msec_min(limit, op->wait_until);
        }
        cau_msec unlock_at = op->action.deadline - CLEAR_UP_LEFT_MS;
        if (op->step == OP_QUEUED && op->action.kind == CAU_ACT_LOCK_WRITE &&
            unlock_at > backend->last) {
            limit = cau_msec_min(limit, unlock_at);
        }
    }
    return limit;
}

bool op_take(struct real_backend *backend, struct cau_event *ret)
{
    struct op **at = &backend->ops;
    if (backend->given != NULL) {
        op_free(backend->given);
        backend->given = NULL;
    }
    while (*at != NULL && (*at)->step != OP_DONE) {
        at = &(*at)->next;
    }
    struct op *op = *at;
    if (op == NULL) {
        return false;
    }
    *at = op->next;
    backend->given = op;
    handover_call_off(backend, op);
    measure_on_operation(backend, op);
    if (op->action.kind == CAU_ACT_INSTALL) {
        real_view_stack_stopped(backend->view, op->action.node, false);
    }
    op->result.updates = op->updates;
    op->result.update_count = op->update_count;
    *ret =
        (struct cau_event){.at = backend_now(backend), .kind = CAU_EV_RESULT, .result = op->result};
    return true;
}
