/* What plug-ins are asked and answer: see backend.h.
 *
 * The core's actions say which plug-in, not which updates: those that the node was offered at its
 * last scan, less those that could not be staged. */
#include "real-backend/coordinator/backend.h"

#include "core/util/alloc.h"
#include "real-backend/coordinator/capabilities.h"
#include "real-backend/coordinator/marks/marks.h"
#include "real-backend/coordinator/pins.h"
#include "real-backend/node/plugin/plugin.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define PINS_WAIT_MS 10000 /* for a node that is slow to store them */

/* What the last scan of this node offered, as its plug-in knows it. */
static void collect_asked(struct real_backend *backend, struct op *op)
{
    const uint64_t *ids;
    uint32_t count =
        real_texts_offered(backend->options.texts, op->action.node, op->action.plugin, &ids);
    free(op->asked);
    op->asked_count = 0;
    op->asked = xcalloc(count, sizeof *op->asked);
    for (uint32_t i = 0; i < count; i++) {
        const struct wire_update *update =
            real_texts_get_for_node(backend->options.texts, op->action.node, ids[i]);
        if (update != NULL) {
            op->asked[op->asked_count] = *update;
            op->asked[op->asked_count++].advisories = NULL; /* they may be long */
        }
    }
}

bool request_plugin_send(struct real_backend *backend, struct op *op)
{
    static const uint8_t verbs[] = {
        [CAU_ACT_SCAN] = WIRE_SCAN, [CAU_ACT_STAGE] = WIRE_STAGE, [CAU_ACT_INSTALL] = WIRE_INSTALL};
    const struct cau_action *action = &op->action;
    const struct real_options *options = &backend->options;
    struct link *link = &backend->links[action->node];
    bool scan = action->kind == CAU_ACT_SCAN;
    char key[WIRE_KEY], run[37];
    if (link->unheard && action->kind != CAU_ACT_INSTALL &&
        (!real_view_reachable(backend->view, action->node) ||
         real_view_busy(backend->view, action->node))) {
        return false; /* an installer whose answer nobody heard is perhaps still at work */
    }
    if (!scan) {
        collect_asked(backend, op);
    }
    struct wire_request request = {
        .verb = verbs[action->kind],
        .key = request_key(action, key),
        .node = options->names->nodes[action->node],
        .run = action->epoch == 0 ? "" : cau_word_guid(backend->run, run), /* WhatIf: none */
        .plugin = options->plugin_programs[action->plugin],
        .arguments = options->arguments == NULL ? NULL : options->arguments[action->plugin],
        .argument_count = options->arguments == NULL ? 0 : options->argument_counts[action->plugin],
        .updates = op->asked,
        .update_count = op->asked_count,
        .stop_stack = action->kind == CAU_ACT_INSTALL && action->mode == CAU_INSTALL_STACK_STOPPED,
        .skip_checks = scan && options->skip_checks};
    request.packages.keep_old = options->escapes != NULL && options->escapes->keep_old_packages;
    if (action->kind == CAU_ACT_STAGE && options->demand_old_packages != NULL) {
        options->demand_old_packages(options->ctx, request.node, &request.packages);
    }
    CAU_AT_END(withhold_clear) struct withheld_scan narrowed = {0};
    if (scan) {
        request.pin_count = real_texts_pins(options->texts, action->plugin, &request.pins);
        op->pin_count = request.pin_count;
        real_texts_prepare_scan(options->texts, action->plugin, &request);
        withhold_prepare_scan(backend, op, &request, &narrowed);
    }
    op->update_count = 0;
    if (!request_send_to(backend, op, action->node, &request, OP_SENT)) {
        return false;
    }
    link->unheard = false;
    return true;
}

/* Its answer is not worth waiting for: too much is said, or what nobody may say. */
static void refuse(struct real_backend *backend, struct op *op, char *why)
{
    uint32_t node = op->action.node;
    struct wire_request cancel = {.verb = WIRE_CANCEL, .target = op->n};
    real_texts_failed(backend->options.texts, node, 0, why, NULL);
    backend_say(backend, node, why);
    link_send(&backend->links[node], &cancel);
    op->update_count = 0;
    op_finish(op, CAU_RC_FAILED, 0);
}

/* A rollback pins nothing, because each node returns to its own versions. Nor does the completion
 * of an unfinished package: it may be a downgrade, which would hide the update from other nodes. */
static bool needs_pin(const struct real_options *options, uint8_t plugin,
                      const struct wire_update *update)
{
    for (uint32_t i = 0; options->arguments != NULL && i < options->argument_counts[plugin]; i++) {
        if (streq(options->arguments[plugin][i].name, PLUGIN_UNDO)) {
            return false;
        }
    }
    return update->name[0] != '\0' && update->version[0] != '\0' && !update_is_completion(update);
}

/* Only the package plug-ins leave out such updates themselves. */
static void note_unapproved(struct real_backend *backend, const struct op *op, const char *id)
{
    const struct real_options *options = &backend->options;
    char *text = xasprintf("not approved: %s", id);
    if (options->on_reply != NULL) {
        options->on_reply(
            options->ctx, &op->action,
            &(struct wire_said){.kind = WIRE_NOTE, .n = op->n, .name = "unapproved", .text = text});
    }
    backend_say(backend, op->action.node, text);
}

/* A plug-in may ignore the pins. Its next scan would not show that, so it is noted here. */
static void note_drift(struct real_backend *backend, const struct op *op, uint64_t id)
{
    const struct real_options *options = &backend->options;
    const struct wire_update *update = real_texts_get_for_node(options->texts, op->action.node, id);
    if (options->on_reply == NULL || !needs_pin(options, op->action.plugin, update)) {
        return;
    }
    const char *pin =
        real_texts_pin(options->texts, op->action.plugin, update->name, update->version);
    if (strcmp(pin, update->version) != 0) {
        CAU_OWNED char *text =
            xasprintf("installed %s %s (the run has %s)", update->name, update->version, pin);
        options->on_reply(options->ctx, &op->action,
                          &(struct wire_said){.kind = WIRE_NOTE, .name = "drift", .text = text});
    }
}

/* Returns whether the run takes POSTGRES_RESTART_ID from this scan. The helper offers it beside
 * each plug-in's updates, and knows neither the other plug-ins nor whether the node will be
 * drained. */
static bool accepts_postgres_restart(struct real_backend *backend, const struct op *op)
{
    const struct cau_plan *plan = backend->options.plan;
    const struct cau_options *options = backend->options.escapes;
    if (op->action.plugin > 0 || plan->policy.rollback ||
        (options != NULL &&
         (options->security ||
          options->cve_count + options->advisory_count + options->package_count > 0))) {
        return false;
    }
    bool drains = plan->policy.pause != CAU_PAUSE_AUTO;
    for (uint32_t i = 0; i < plan->plugin_count; i++) {
        drains |= !plan->plugins[i].live && !plan->policy.drain_only_for_restart;
    }
    if (!drains) {
        backend_say(backend, op->action.node,
                    xstrdup("this run drains only for a reboot, so it does not restart PostgreSQL "
                            "for its settings; a run with --force-pause-and-drain does"));
    }
    return drains;
}

/* What was not asked for, or comes twice, is not taken up. A scan also says what came of earlier
 * installations in the run, in case nobody heard it; what is offered again is just that. */
void request_plugin_update(struct real_backend *backend, struct op *op,
                           const struct wire_update *update)
{
    bool scan = op->action.kind == CAU_ACT_SCAN, asked = scan;
    if (!real_texts_fit(update)) {
        refuse(
            backend, op,
            xasprintf(
                "reported an update without an id, or with a field that exceeds the size limit"));
        return;
    }
    for (uint32_t i = 0; i < op->asked_count && !asked; i++) {
        asked = strcmp(op->asked[i].id, wire_text(update->id)) == 0;
    }
    if (!asked || (!scan && update->outcome == CAU_UPDATE_OFFERED) ||
        (scan && streq(update->id, POSTGRES_RESTART_ID) &&
         !accepts_postgres_restart(backend, op))) {
        return;
    }
    if (update->outcome == CAU_UPDATE_OFFERED &&
        !real_texts_is_approved(backend->options.texts, op->action.plugin, update)) {
        strv_add(&op->unapproved, update->id);
        note_unapproved(backend, op, update->id);
        return;
    }
    uint64_t id = real_texts_add(backend->options.texts, op->action.plugin, update);
    real_texts_add_for_node(backend->options.texts, op->action.node, id, update);
    if (op->action.kind == CAU_ACT_STAGE) {
        real_texts_add_staged_advisories(backend->options.texts, op->action.node, id,
                                         update->advisories);
    }
    if (update->outcome == CAU_UPDATE_FAILED || update->outcome == CAU_UPDATE_CANCELED) {
        real_texts_failed(backend->options.texts, op->action.node, id, update->description,
                          update->log);
    } else if (op->action.kind == CAU_ACT_INSTALL) {
        note_drift(backend, op, id);
    }
    struct cau_update taken = {.id = id,
                               .error = update->error,
                               .outcome = update->outcome,
                               .restart_required = update->restart,
                               .long_restart_hint = update->long_restart_hint,
                               .feature_set = update->feature_set,
                               .cluster_stack = update->cluster_stack,
                               .unfinished = update->unfinished};
    for (uint32_t i = 0; i < op->update_count; i++) {
        if (op->updates[i].id == id) {
            if (scan && update->outcome == CAU_UPDATE_OFFERED) {
                op->updates[i] = taken;
            }
            return;
        }
    }
    if (op->update_count == PLUGIN_UPDATES_MAX) {
        refuse(backend, op, xasprintf("offers more than %u updates", PLUGIN_UPDATES_MAX));
        return;
    }
    *ARRAY_APPEND(op->updates, op->update_count) = taken;
}

/* Pins what was offered. True: this node offers another version of something than the first one
 * did, which its plug-in can perhaps mend. */
static bool pin_updates(struct real_backend *backend, const struct op *op, bool tell)
{
    struct real_texts *texts = backend->options.texts;
    bool drift = false;
    for (uint32_t i = 0; i < op->update_count; i++) {
        const struct wire_update *update =
            real_texts_get_for_node(texts, op->action.node, op->updates[i].id);
        if (update == NULL || !needs_pin(&backend->options, op->action.plugin, update)) {
            continue;
        }
        const char *pinned =
            real_texts_pin(texts, op->action.plugin, update->name, update->version);
        bool other = strcmp(pinned, update->version) != 0;
        drift = drift || other;
        if (other && tell) {
            backend_say(backend, op->action.node,
                        xasprintf("is offered %s %s, but another node was offered %s", update->name,
                                  update->version, pinned));
        }
    }
    return drift;
}

/* From now on this node's updates of the plug-in are those with that outcome. */
static void offer(struct real_backend *backend, const struct op *op,
                  enum cau_update_outcome outcome)
{
    CAU_OWNED uint64_t *ids = xcalloc(op->update_count, sizeof *ids);
    uint32_t count = 0;
    for (uint32_t i = 0; i < op->update_count; i++) {
        if (op->updates[i].outcome == outcome) {
            ids[count++] = op->updates[i].id;
        }
    }
    real_texts_offer(backend->options.texts, op->action.node, op->action.plugin, ids, count);
}

/* The core learns of a scan only once the nodes have its pins. So whenever this coordinator dies,
 * a successor knows the version of everything that may have been installed. Returns true while
 * the scan has to wait. */
static bool store_pins(struct real_backend *backend, struct op *op)
{
    char key[WIRE_KEY];
    char *pins = op->action.epoch != 0
                     ? pins_write(backend->options.texts, backend->options.names, true)
                     : NULL;
    if (pins == NULL) {
        return false;
    }
    CAU_OWNED char *name = xasprintf(PINS_PREFIX "%" PRIu64 ".ndjson", op->action.epoch);
    upload_put(backend, request_key(&op->action, key), name, pins);
    op->wait_until = backend_now(backend) + PINS_WAIT_MS;
    return upload_pending(backend, PINS_PREFIX);
}

/* If the session has broken meanwhile, the scan stays queued for as long as a new one would. */
static void scan_again(struct real_backend *backend, struct op *op)
{
    op->step = OP_QUEUED;
    op->wait_until = cau_msec_min(op->action.deadline, backend_now(backend) + LONG_WAIT_MS);
    (void)request_send(backend, op);
}

/* Fails the scan of a rollback that does not know what to restore, or would restore a former
 * suspect. Returns whether it did. */
static bool refuse_rollback(struct real_backend *backend, struct op *op)
{
    const struct real_options *options = &backend->options;
    uint8_t plugin = op->action.plugin;
    if (!options->plan->policy.rollback || options->arguments == NULL) {
        return false;
    }
    char *why = unrecorded_check(backend, op);
    /* A partial rollback returns to the state before the run, whatever that was [SPEC 10.6]. */
    bool is_partial = options->plan->policy.auto_rollback ||
                      (options->escapes != NULL && options->escapes->partial);
    for (uint32_t i = 0; why == NULL && i < op->update_count; i++) {
        if (op->updates[i].outcome != CAU_UPDATE_OFFERED) {
            continue;
        }
        const struct wire_update *update = real_texts_get(options->texts, op->updates[i].id);
        CAU_OWNED char *former =
            marks_check_restore(real_view_marks(backend->view), update, options->arguments[plugin],
                                options->argument_counts[plugin]);
        if (former != NULL && is_partial) {
            backend_warn(backend, op->action.node, former);
        } else if (former != NULL) {
            why = xasprintf("%s (the plug-in argument UndoAnyway=%s overrides this)", former,
                            wire_text(update->name));
        }
    }
    if (why == NULL) {
        return false;
    }
    op->result.why = CAU_WHY_ROLLBACK_REFUSED;
    refuse(backend, op, why);
    marks_on_result(backend, op, CAU_RC_FAILED); /* so that this rollback is not advised again */
    return true;
}

static void finish_scan(struct real_backend *backend, struct op *op)
{
    offer(backend, op, CAU_UPDATE_OFFERED);
    withhold_finish(backend, op);
    if (store_pins(backend, op)) {
        op->step = OP_WATCHED;
    } else {
        op_finish(op, CAU_RC_OK, 0);
    }
}

static bool is_first_scan(const struct real_backend *backend, const struct op *op)
{
    return op->action.kind == CAU_ACT_SCAN && !op->pinned &&
           !real_view_measurements(backend->view, op->action.node)->updated;
}

/* With run_plugins_serially, a node that is at an earlier plug-in has yet to begin this one. */
static bool pins_may_follow(const struct real_backend *backend, uint8_t plugin)
{
    bool serial = backend->options.plan->policy.run_plugins_serially;
    for (const struct op *op = backend->ops; op != NULL; op = op->next) {
        bool is_running = op->step == OP_QUEUED || op->step == OP_SENT;
        if ((is_first_scan(backend, op) && op->action.plugin == plugin && is_running) ||
            (serial && op->action.kind == CAU_ACT_SCAN && op->action.plugin < plugin)) {
            return true;
        }
    }
    return false;
}

void request_watch_scan(struct real_backend *backend, struct op *op, cau_msec now)
{
    const struct wire_pair *pins;
    uint8_t plugin = op->action.plugin;
    if (!op->awaits_pins) {
        if (now >= op->wait_until || !upload_pending(backend, PINS_PREFIX)) {
            op_finish(op, CAU_RC_OK, 0);
        }
        return;
    }
    if (now < op->wait_until && pins_may_follow(backend, plugin)) {
        return;
    }
    op->awaits_pins = false;
    if (real_texts_pins(backend->options.texts, plugin, &pins) > op->pin_count) {
        op->pinned = true;
        scan_again(backend, op);
    } else {
        finish_scan(backend, op);
    }
}

/* A node that is offered nothing gets no later scan, yet its mirror may only be out of date. Its
 * plug-in can report that only if it knows what the other nodes are offered. */
static void await_pins(struct real_backend *backend, struct op *op)
{
    cau_msec now = backend_now(backend);
    op->step = OP_WATCHED;
    op->awaits_pins = true;
    /* Leave time for a second scan that is as long as the first, and half of the rest. */
    op->wait_until = now + (op->action.deadline - now - (now - op->begun)) / 2;
    request_watch_scan(backend, op, now);
}

void request_scanned(struct real_backend *backend, struct op *op)
{
    if (unrecorded_begin(backend, op)) {
        scan_again(backend, op);
        return;
    }
    if (refuse_rollback(backend, op)) {
        return;
    }
    if (withhold_begin(backend, op)) {
        scan_again(backend, op);
        return;
    }
    if (!withhold_takes_all(op) && pin_updates(backend, op, op->pinned) && !op->pinned) {
        op->pinned = true;
        scan_again(backend, op);
        return;
    }
    if (op->update_count == 0 && op->first_offer == NULL && is_first_scan(backend, op)) {
        await_pins(backend, op);
    } else {
        finish_scan(backend, op);
    }
}

void request_staged(struct real_backend *backend, struct op *op)
{
    if (op->update_count > 0) { /* else it failed as a whole */
        offer(backend, op, CAU_UPDATE_SUCCEEDED);
    }
}
