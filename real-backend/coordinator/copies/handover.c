/* Has the successors of a primary stop its writes and catch up, before an operation moves it
 * [SPEC 9.27]. See backend.h; node/copies/handover.h describes the nodes' side. */
#include "real-backend/coordinator/backend.h"

#include "real-backend/coordinator/copies/database.h"
#include "real-backend/coordinator/services/copies.h"
#include "real-backend/coordinator/snapshot_xml.h"

struct handover_job {
    char *service;
    uint64_t n; /* of its request; 0 once it has ended */
    uint32_t link;
    bool is_ready;
};

static void refuse(struct real_backend *backend, struct op *op, const char *service,
                   enum cau_reason why, const char *cause)
{
    char *message = xasprintf("the primary of %s stays where it is: %s", service, cause);
    if (op->action.kind == CAU_ACT_SUSPEND) {
        needed_set_detail(backend, &backend->links[op->action.node], message);
        op->result.why = (uint8_t)why;
        op->result.service = cau_service_id(service);
    }
    backend_say(backend, op->action.node, message);
    op_finish(op, op->action.kind == CAU_ACT_SUSPEND ? CAU_RC_REFUSED : CAU_RC_FAILED, 0);
}

static void start_job(struct real_backend *backend, struct op *op, const struct guard *guard,
                      uint32_t index, uint32_t successor)
{
    const struct snapshot_node *node = &guard->snapshot->nodes[successor];
    struct handover *handover = &op->handover;
    CAU_AT_END(database_clear) struct database database;
    database_init(&database, guard, index, successor);
    char key[WIRE_KEY];
    struct wire_request request = {.verb = WIRE_HAND_OVER,
                                   .key = request_key(&op->action, key),
                                   .node = node->name,
                                   .database = database.wire};
    struct handover_job *job = ARRAY_APPEND(handover->jobs, handover->job_count);
    *job = (struct handover_job){.service = xstrdup(database.wire.service)};
    strv_add(&handover->pauses, database.pause);
    for (uint32_t i = 0; i < backend->link_count && op->step != OP_DONE; i++) {
        if (real_view_node(backend->view, i) == node && database.wire.term != 0) {
            job->link = i;
            job->n = link_send(&backend->links[i], &request);
        }
    }
    if (job->n == 0 && op->step != OP_DONE) {
        CAU_OWNED char *cause = database.wire.term == 0
                                    ? xstrdup("its promotion is not complete")
                                    : xasprintf("%s cannot be reached", node->name);
        refuse(backend, op, job->service, CAU_WHY_REPLICA_BEHIND, cause);
    }
}

static bool is_under_way(struct op *op)
{
    if (op->handover.job_count > 0 && op->step != OP_DONE) {
        op->step = OP_WHAT_IF; /* nothing has been written that the core would have to undo */
    }
    return op->handover.job_count > 0;
}

bool handover_before_drain(struct real_backend *backend, struct op *op, const struct guard *guard,
                           uint32_t node)
{
    const struct snapshot *snapshot = guard->snapshot;
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        if (!cau_service_needs_handover(&guard->rows[i])) {
            continue;
        }
        CAU_OWNED struct cau_copy *list = guard_copies(guard, i);
        const struct cau_copies copies = {&guard->rows[i], list, snapshot->node_count};
        for (uint32_t k = 0; k < snapshot->node_count; k++) {
            if (cau_drain_hands_over_to(&copies, node, k)) {
                start_job(backend, op, guard, i, k);
            }
        }
    }
    return is_under_way(op);
}

bool handover_before_failback(struct real_backend *backend, struct op *op, uint32_t node)
{
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    CAU_AT_END(guard_clear) struct guard guard;
    guard_init(&guard, real_view_rules(backend->view), snapshot);
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        CAU_OWNED char *role = xasprintf("%s" STORE_PROMOTED, snapshot->services.list[i].parent);
        uint8_t own = guard_instance(&guard, node, i);
        if (cau_service_needs_handover(&guard.rows[i]) && snapshot_has_word(op->away, role) &&
            guard.rows[i].now.promoted > 0 && (own & CAU_INSTANCE_RUNNING) &&
            !(own & (CAU_INSTANCE_PROMOTED | CAU_INSTANCE_BANNED))) {
            start_job(backend, op, &guard, i, node);
        }
    }
    return is_under_way(op);
}

static void on_job_reply(struct real_backend *backend, struct op *op, struct handover_job *job,
                         const struct wire_said *reply)
{
    job->is_ready |= reply->kind == WIRE_NOTE && streq(reply->name, WIRE_NOTE_READY);
    job->n = reply->kind == WIRE_END ? 0 : job->n;
    if (op->step != OP_WHAT_IF) {
        return;
    }
    if (reply->kind == WIRE_END) {
        refuse(backend, op, job->service,
               reply->why != CAU_WHY_NONE ? (enum cau_reason)reply->why : CAU_WHY_REPLICA_BEHIND,
               wire_text(reply->text));
        return;
    }
    for (uint32_t i = 0; i < op->handover.job_count; i++) {
        if (!op->handover.jobs[i].is_ready) {
            return;
        }
    }
    op->handover.is_used = drain_on_handover(backend, op);
    if (!op->handover.is_used) {
        refuse(backend, op, job->service, CAU_WHY_REPLICA_BEHIND, "the cluster does not answer");
    }
}

bool handover_on_reply(struct real_backend *backend, uint32_t from, const struct wire_said *reply)
{
    bool found = false;
    for (struct op *op = backend->ops; op != NULL; op = op->next) {
        for (uint32_t i = 0; i < op->handover.job_count; i++) {
            struct handover_job *job = &op->handover.jobs[i];
            if (job->n != 0 && job->link == from &&
                (reply->n == job->n || reply->n == UINT64_MAX)) {
                on_job_reply(backend, op, job, reply);
                found = true;
            }
        }
    }
    return found;
}

void handover_on_broken(struct real_backend *backend, uint32_t node)
{
    const struct wire_said all_ended = {
        .kind = WIRE_END, .n = UINT64_MAX, .text = "the connection to its successor has broken"};
    handover_on_reply(backend, node, &all_ended);
}

void handover_call_off(struct real_backend *backend, const struct op *op)
{
    const struct handover *handover = &op->handover;
    uint8_t code = op->result.code;
    bool may_move = handover->is_used && code != CAU_RC_REFUSED && code != CAU_RC_STALE &&
                    code != CAU_RC_NO_QUORUM;
    for (uint32_t i = 0; i < handover->job_count && !may_move; i++) {
        struct wire_request cancel = {.verb = WIRE_CANCEL, .target = handover->jobs[i].n};
        if (cancel.target != 0) {
            link_send(&backend->links[handover->jobs[i].link], &cancel);
        }
    }
}

void handover_clear(struct handover *handover)
{
    for (uint32_t i = 0; i < handover->job_count; i++) {
        free(handover->jobs[i].service);
    }
    free(handover->jobs);
    free(handover->note);
    strv_clear(&handover->pauses);
}
