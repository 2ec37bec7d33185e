/* From the core's actions to the helper's requests, and from its answers to results: see
 * backend.h. */
#include "core/util/alloc.h"
#include "real-backend/coordinator/backend.h"
#include "real-backend/coordinator/ban_request.h"
#include "real-backend/coordinator/replication.h"
#include "real-backend/coordinator/reply.h"
#include "real-backend/coordinator/services/copies.h"
#include "real-backend/node/plugin/plugin.h"

#include <string.h>

#define LOOK_WAIT_MS  10000 /* longer than a node waits for all its probes */
/* Longer than a probe may run, and shorter than the core waits before it repeats a SUSPEND. */
#define PROBE_WAIT_MS 45000
#define PRINTED_MAX   256 /* notes in link.printed */

bool request_on_node(uint8_t kind)
{
    return kind == CAU_ACT_RESTART || (kind >= CAU_ACT_SCAN && kind <= CAU_ACT_POST_SCRIPT);
}

/* ---- sending ---- */

bool request_send_to(struct real_backend *backend, struct op *op, uint32_t node,
                     struct wire_request *request, enum op_step step)
{
    CAU_OWNED struct wire_pair *suspects = marks_prepare_scan(backend, op, request);
    uint64_t n = node == CAU_NO_NODE ? 0 : link_send(&backend->links[node], request);
    if (n == 0) {
        return false;
    }
    op->n = n;
    op->asked_node = node;
    op->pending = true;
    op->step = step;
    op->begun = backend_now(backend);
    return true;
}

const char *request_key(const struct cau_action *action, char ret[WIRE_KEY])
{
    return action->epoch == 0 ? "" : wire_key(action->owner, action->epoch, ret);
}

static bool send_lock_read(struct real_backend *backend, struct op *op)
{
    struct wire_request request = {.verb = WIRE_LOCK_READ};
    return request_send_to(backend, op, backend_speaker(backend), &request, OP_SENT);
}

/* A view may show a node back in service while its helper still clears up behind the resume, which
 * it may only do under the lock. Acknowledgements need the lock too. */
static bool clears_up(const struct real_backend *backend, const struct op *unlock)
{
    cau_msec limit = unlock->action.deadline - CLEAR_UP_LEFT_MS;
    bool any = backend->ack_n != 0;
    for (const struct op *op = backend->ops; op != NULL; op = op->next) {
        any = any || (op->action.kind == CAU_ACT_RESUME && op->step == OP_SENT);
    }
    return any && backend->last < limit;
}

static bool any_note(const struct snapshot *snapshot)
{
    bool any = snapshot == NULL;
    for (uint32_t i = 0; !any && i < snapshot->node_count; i++) {
        any = *snapshot->nodes[i].note != '\0';
    }
    return any;
}

/* Returns the progress to store, base64: the run's own, and behind it that of a resting run which
 * it has set aside, unless that was asked to stop [SPEC 4.9]. A replay may write without a read. */
static char *add_waiting_run(const struct real_backend *backend, const struct op *op)
{
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    const char *found = backend->read_progress != NULL ? backend->read_progress
                        : snapshot != NULL             ? wire_text(snapshot->progress)
                                                       : "";
    size_t size = 0, own_size = 0;
    CAU_OWNED char *stored = wire_base64_read(found, &size);
    CAU_OWNED char *own = wire_base64_read(wire_text(op->progress), &own_size);
    size_t at = cau_progress_is_set_aside(stored, size, backend->options.plan)
                    ? 0
                    : cau_progress_find_waiting(stored, size);
    CAU_TEXT(both);
    cau_text_add(&both, wire_text(own), own_size);
    cau_text_add(&both, wire_text(stored) + at, size - at);
    return wire_base64(both.data, both.size);
}

static bool send_lock_write(struct real_backend *backend, struct op *op)
{
    if (op->action.lock_want.phase == CAU_LOCK_FREE && clears_up(backend, op)) {
        return false;
    }
    const struct real_options *options = &backend->options;
    CAU_OWNED char *holder = NULL, *marks = NULL;
    if (!marks_prepare_write(backend, op, &marks)) {
        return false;
    }
    char expect[WIRE_LOCK], want[WIRE_LOCK];
    backend->claiming = op->action.lock_want.phase == CAU_LOCK_CLAIMED;
    if (op->action.lock_want.phase != CAU_LOCK_FREE && options->holder != NULL) {
        holder = options->holder(options->ctx);
    }
    CAU_OWNED char *primaries =
        copy_tracker_format(real_view_rules(backend->view)->copies, &op->action.lock_want);
    CAU_OWNED char *progress = add_waiting_run(backend, op);
    struct wire_request request = {.verb = WIRE_LOCK_WRITE,
                                   .primaries = primaries,
                                   .expect = wire_lock(&op->action.lock_expect, expect),
                                   .want = wire_lock(&op->action.lock_want, want),
                                   .progress = progress,
                                   .holder = wire_text(holder),
                                   .marks = marks,
                                   .clear =
                                       op->ends_run && any_note(real_view_snapshot(backend->view))};
    return request_send_to(backend, op, backend_speaker(backend), &request, OP_SENT);
}

bool request_storage_degraded(const struct real_backend *backend, const struct snapshot *snapshot)
{
    bool degraded = false;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        degraded = degraded || !snapshot->nodes[i].facts.storage_ok;
    }
    for (uint32_t i = 0; i < backend->link_count; i++) {
        degraded = degraded || *real_view_storage(backend->view, i) != '\0';
    }
    return degraded;
}

static bool is_answer_pending(struct real_backend *backend, const struct link *link)
{
    const struct guard_rules *rules = real_view_rules(backend->view);
    const char *report = rules->replication(rules->ctx, backend->options.names->nodes[link->node]);
    return (link->look_n != 0 && backend_now(backend) < link->look_sent + LOOK_WAIT_MS) ||
           strstr(wire_text(report), PROBE_PENDING) != NULL ||
           strstr(real_view_storage(backend->view, link->node), PROBE_PENDING) != NULL;
}

/* Waits for the probes that the look before this drain has started. A refusal would lead to another
 * look, for which a slow probe would again be too late. */
static bool send_suspend(struct real_backend *backend, struct op *op)
{
    cau_msec now = backend_now(backend);
    op->begun = op->begun != 0 ? op->begun : now;
    for (uint32_t i = 0; i < backend->link_count && now < op->begun + PROBE_WAIT_MS; i++) {
        if (is_answer_pending(backend, &backend->links[i])) {
            return false;
        }
    }
    return drain_suspend(backend, op);
}

static bool send_restart(struct real_backend *backend, struct op *op)
{
    const struct cau_action *action = &op->action;
    struct link *link = &backend->links[action->node];
    const char *boot = real_view_boot(backend->view, action->node);
    char key[WIRE_KEY], run[37];
    if (!link_up(link) || *boot == '\0') {
        return false;
    }
    if (snapshot_boot(boot) != action->boot_id) { /* it was done */
        op_finish(op, CAU_RC_OK, 0);
        return true;
    }
    if (drain_refuses_to_leave(backend, op)) {
        return true;
    }
    const char *name = backend->options.names->nodes[action->node];
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    const struct snapshot_node *node = snapshot == NULL ? NULL : snapshot_find_node(snapshot, name);
    struct wire_request request = {
        .verb = WIRE_RESTART,
        .key = request_key(action, key),
        .run = cau_word_guid(backend->run, run),
        .boot = boot,
        .node = name,
        .restart = action->mode,
        .limit_s = (uint32_t)cau_msec_max(1, (action->deadline - backend_now(backend)) / 1000),
        .bypass = node != NULL && node->bypasses_soft_reboot,
        .plugin = action->mode == CAU_RESTART_CUSTOM ? backend->options.restart_plugin : NULL};
    real_view_spare(backend->view, action->node, true);
    link->restarting = request_send_to(backend, op, action->node, &request, OP_SENT);
    return link->restarting;
}

static bool send_install(struct real_backend *backend, struct op *op)
{
    bool stops_stack = op->action.mode == CAU_INSTALL_STACK_STOPPED &&
                       real_kinds[backend->options.cluster->kind].has_cib;
    if (stops_stack && drain_refuses_to_leave(backend, op)) {
        return true;
    }
    bool sent = request_plugin_send(backend, op);
    if (stops_stack && op->step == OP_SENT) {
        real_view_stack_stopped(backend->view, op->action.node, true);
        backend->dirty = true;
    }
    return sent;
}

static bool send_script(struct real_backend *backend, struct op *op)
{
    bool pre = op->action.kind == CAU_ACT_PRE_SCRIPT;
    const char *text = pre ? backend->options.pre_script : backend->options.post_script;
    char key[WIRE_KEY], run[37];
    if (text == NULL) {
        op_finish(op, CAU_RC_OK, 0);
        return true;
    }
    struct wire_request request = {.verb = WIRE_SCRIPT,
                                   .key = request_key(&op->action, key),
                                   .node = backend->options.names->nodes[op->action.node],
                                   .run = cau_word_guid(backend->run, run),
                                   .name = pre ? "pre" : "post",
                                   .configuration = backend->options.configuration,
                                   .text = text};
    return request_send_to(backend, op, op->action.node, &request, OP_SENT);
}

static bool send_raise(struct real_backend *backend, struct op *op)
{
    char key[WIRE_KEY];
    struct wire_request request = {.verb = WIRE_RAISE, .key = request_key(&op->action, key)};
    return request_send_to(backend, op, backend_speaker(backend), &request, OP_SENT);
}

/* Each file to each node that can be reached; op.c waits for the uploads. */
static bool send_report(struct real_backend *backend, struct op *op)
{
    const struct real_options *options = &backend->options;
    char key[WIRE_KEY];
    if (backend_speaker(backend) == CAU_NO_NODE || !backend->started) {
        return false;
    }
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    if (*backend->key == '\0' && snapshot != NULL && snapshot->lock.epoch == op->action.epoch &&
        op->action.epoch != 0) {
        backend->run = snapshot->lock.run; /* resumed: a successor's plan has another RunId */
    }
    for (uint32_t i = 0; options->report != NULL; i++) {
        CAU_OWNED char *name = NULL;
        char *text = options->report(options->ctx, i, &name);
        if (name == NULL) {
            break;
        }
        upload_put(backend, request_key(&op->action, key), name, text);
    }
    for (uint32_t i = 0; i < backend->link_count; i++) {
        backend->links[i].upload.clear = op->action.mode != 0;
    }
    upload_recheck(backend);
    upload_move(backend);
    op->step = OP_SENT;
    if (!upload_pending(backend, "")) {
        request_report_ended(backend, op);
    }
    return true;
}

bool request_send(struct real_backend *backend, struct op *op)
{
    static bool (*const sends[CAU_ACT_KINDS])(struct real_backend *, struct op *) = {
        [CAU_ACT_LOCK_READ] = send_lock_read,
        [CAU_ACT_LOCK_WRITE] = send_lock_write,
        [CAU_ACT_SCAN] = request_plugin_send,
        [CAU_ACT_STAGE] = request_plugin_send,
        [CAU_ACT_INSTALL] = send_install,
        [CAU_ACT_PRE_SCRIPT] = send_script,
        [CAU_ACT_POST_SCRIPT] = send_script,
        [CAU_ACT_SUSPEND] = send_suspend,
        [CAU_ACT_RESTART] = send_restart,
        [CAU_ACT_RESUME] = drain_resume,
        [CAU_ACT_SAVE_REPORT] = send_report,
        [CAU_ACT_RAISE_LEVEL] = send_raise,
        [CAU_ACT_GATE] = gate_ask,
        [CAU_ACT_BAN] = ban_request_send,
    };
    return sends[op->action.kind](backend, op);
}

/* ---- answers ---- */

static void take_note(struct real_backend *backend, struct op *op, const struct wire_said *said)
{
    const char *name = wire_text(said->name);
    struct strv *printed = &backend->links[op->asked_node].printed;
    bool scan = op->action.kind == CAU_ACT_SCAN;
    op->no_record |= streq(name, PLUGIN_NO_RECORD);
    if (strcmp(name, "simulate") == 0) {
        cau_replace(&op->simulate, xstrdup(wire_text(said->text)));
    } else if (strcmp(name, "progress") != 0 && wire_text(said->text)[0] != '\0' &&
               !(scan && strv_contains(printed, said->text))) {
        backend_say(backend, op->action.node, xstrdup(said->text));
        if (scan && printed->count < PRINTED_MAX) {
            strv_add(printed, said->text);
        }
    }
}

static void take_lock(struct real_backend *backend, struct op *op, const struct wire_said *said)
{
    struct cau_result *result = &op->result;
    bool read = op->action.kind == CAU_ACT_LOCK_READ;
    bool known = said->code == CAU_RC_OK || said->code == CAU_RC_REFUSED;
    if (known && said->lock != NULL && !wire_lock_scan(said->lock, &result->lock)) {
        backend_say(
            backend, CAU_NO_NODE,
            xasprintf("the lock in the cluster is not a valid Caucus lock: \"%.80s\"; if no run is "
                      "in progress, delete the cluster property caucus-lock",
                      said->lock));
        op_finish(op, read ? CAU_RC_FAILED : CAU_RC_UNKNOWN, 0);
        return;
    }
    result->seen_epoch = read ? real_view_seen_epoch(backend->view) : 0;
    if (read && said->code == CAU_RC_OK && wire_text(said->progress)[0] != '\0') {
        cau_replace(&op->progress, wire_base64_read(said->progress, &result->progress_size));
        result->progress = op->progress;
    }
    if (read && said->code == CAU_RC_OK) {
        const struct snapshot *snapshot = real_view_snapshot(backend->view);
        bool is_stopped = snapshot != NULL && snapshot->request.id != 0 &&
                          snapshot->request.kind == CAU_REQUEST_STOP &&
                          cau_progress_is_set_aside(result->progress, result->progress_size,
                                                    backend->options.plan);
        cau_replace(&backend->read_progress, xstrdup(is_stopped ? "" : wire_text(said->progress)));
    }
    if (!read && said->code == CAU_RC_REFUSED) {
        marks_on_refusal(backend);
    }
    if (!read && said->code == CAU_RC_OK) {
        result->lock = op->action.lock_want;
        backend->dirty = backend->dirty || *backend->key == '\0' ||
                         memcmp(&backend->run, &result->lock.run, sizeof backend->run) != 0;
        backend->run = real_view_rules(backend->view)->run = result->lock.run;
        wire_key(op->action.owner, result->lock.epoch, backend->key);
    }
    op_finish(op, (enum cau_result_code)said->code, said->error);
}

void request_report_ended(struct real_backend *backend, struct op *op)
{
    enum cau_result_code code = upload_result(backend);
    upload_stop(backend); /* nothing may delay the release of the lock */
    if (code != CAU_RC_OK) {
        backend_say(backend, CAU_NO_NODE,
                    xasprintf("no node has stored the complete report; keep the run directory"));
    }
    op_finish(op, code, 0);
}

/* The mark is set or gone; the rest is up to the cluster. */
static void written(struct real_backend *backend, struct op *op)
{
    op->begun = backend_now(backend);
    op->wait_until = op->begun + RETURN_WAIT_MS;
    op->step = OP_WATCHED;
    if (op->canceled) {
        op_finish(op, CAU_RC_CANCELED, 0);
    }
}

static void ended(struct real_backend *backend, struct op *op, const struct wire_said *said)
{
    enum cau_result_code code = (enum cau_result_code)said->code;
    op->pending = false;
    if (code == CAU_RC_UNKNOWN && op->action.node != CAU_NO_NODE) {
        backend->links[op->action.node].unheard = true; /* the node may still be at it */
    }
    bool swapped = op->action.kind == CAU_ACT_LOCK_WRITE && code == CAU_RC_REFUSED;
    /* The error of a scan that we have interrupted says nothing about its node. The staging of a
     * rollback only repeats that scan. */
    bool scans = op->action.kind == CAU_ACT_SCAN ||
                 (op->action.kind == CAU_ACT_STAGE && backend->options.plan->policy.rollback);
    bool interrupted = scans && op->canceled;
    if (code != CAU_RC_OK && !swapped && !interrupted && wire_text(said->text)[0] != '\0') {
        uint32_t node = op->action.node == CAU_NO_NODE ? op->asked_node : op->action.node;
        char *message = xasprintf("%s%s", said->text, wire_text(op->output_hint));
        if (op->action.node != CAU_NO_NODE) {
            real_texts_failed(backend->options.texts, node, 0, message, NULL);
        }
        backend_say(backend, node, message);
    }
    marks_on_result(backend, op, code);
    if (op->step == OP_WHAT_IF) {
        drain_on_what_if(backend, op, said);
    } else if (op->action.kind == CAU_ACT_LOCK_READ || op->action.kind == CAU_ACT_LOCK_WRITE) {
        take_lock(backend, op, said);
    } else if (op->action.kind == CAU_ACT_SCAN && code == CAU_RC_OK) {
        request_scanned(backend, op);
    } else if (code == CAU_RC_OK &&
               (op->action.kind == CAU_ACT_SUSPEND || op->action.kind == CAU_ACT_RESUME)) {
        written(backend, op);
    } else {
        if (op->action.kind == CAU_ACT_STAGE) {
            request_staged(backend, op);
        }
        op->result.why = code == CAU_RC_FAILED ? said->why : (uint8_t)CAU_WHY_NONE;
        if (op->result.why == CAU_WHY_CHECK_FAILED && backend->options.plan->policy.rollback) {
            op->result.why = CAU_WHY_ROLLBACK_REFUSED;
        }
        if (op->action.kind == CAU_ACT_SUSPEND && code == CAU_RC_FAILED) {
            code = CAU_RC_REFUSED; /* the helper's write found a condition that did not hold */
        }
        op->result.boot = said->boot;
        op->result.soft = said->soft;
        op_finish(op, code, said->error);
    }
}

void request_said(struct real_backend *backend, struct op *op, const struct wire_said *said)
{
    CAU_AT_END(real_reply_clear) struct real_reply reply = {0};
    bool is_pre = op->action.kind == CAU_ACT_PRE_SCRIPT;
    if (said->kind == WIRE_NOTE && (is_pre || op->action.kind == CAU_ACT_POST_SCRIPT)) {
        CAU_OWNED char *heading = xasprintf("%s-update script on %s", is_pre ? "pre" : "post",
                                            backend->options.names->nodes[op->action.node]);
        cau_replace(&op->output_hint,
                    real_log_output(backend->options.run_dir, heading, wire_text(said->text)));
        return;
    }
    withhold_on_note(op, said);
    if (marks_on_note(backend, op, said) || withhold_hides_note(op, said)) {
        return;
    }
    if (request_on_node(op->action.kind)) {
        real_reply_redact(&reply, &backend->options, said);
        said = &reply.said;
        withhold_pass_on(backend, op, said);
    }
    switch ((enum wire_kind)said->kind) {
    case WIRE_UPDATE:
        request_plugin_update(backend, op, &said->update);
        break;
    case WIRE_NOTE:
        take_note(backend, op, said);
        break;
    case WIRE_END:
        ended(backend, op, said);
        break;
    case WIRE_HELLO:
    case WIRE_LOOKED:
    case WIRE_KINDS:
        break;
    }
}
