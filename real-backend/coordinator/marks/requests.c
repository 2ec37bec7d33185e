/* Carries marks to and from the nodes, with lock writes, scans and installations. See backend.h. */
#include "core/util/strv.h"
#include "real-backend/coordinator/backend.h"
#include "real-backend/coordinator/marks/marks.h"

static struct mark *mark_of(const struct real_backend *backend, uint32_t node)
{
    return marks_find(real_view_marks(backend->view), backend->options.names->nodes[node]);
}

bool marks_read_changes(const struct real_options *options, const char *node, struct marks *ret)
{
    const char *id = wire_text(options->rolls_back);
    struct cau_guid run;
    if (options->add_suspects == NULL || !cau_guid_by_word(id, strlen(id), &run)) {
        return false;
    }
    options->add_suspects(options->ctx, ret, marks_add(ret, node, 0), run);
    return true;
}

/* After a rollback of selected packages, only those stay suspect. */
static void acquit_unselected(struct real_backend *backend, struct mark *mark)
{
    MARKS undone = {0};
    if (marks_read_changes(&backend->options, mark->node, &undone)) {
        marks_acquit(real_view_marks(backend->view), mark, &undone);
    }
}

/* ---- lock writes ---- */

static void apply_change(struct real_backend *backend, const struct cau_mark_change *change)
{
    const struct real_options *options = &backend->options;
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    struct marks *marks = real_view_marks(backend->view);
    struct mark *mark = mark_of(backend, change->node);
    if (change->why == CAU_WHY_NONE) {
        if (mark != NULL) {
            marks_remember_replaced(marks, mark);
            marks_remove(marks, mark);
        }
        return;
    }
    if (change->acquits) {
        if (mark != NULL) {
            mark->doubtful = change->doubtful;
            mark_acquit_installed(mark);
        }
        return;
    }
    bool is_new = mark == NULL;
    if (is_new) {
        mark = marks_add(marks, options->names->nodes[change->node], backend_now(backend));
    }
    mark->why = change->why;
    mark->checks = change->checks;
    mark->doubtful = change->doubtful;
    mark->undo_refused = change->undo_refused;
    const char *service = cau_name_service(options->names, change->service);
    if (service != NULL || change->service == 0) {
        cau_replace(&mark->service, xstrdup(wire_text(service)));
    }
    if (change->amends && !is_new) {
        return;
    }
    if (snapshot != NULL) {
        CAU_AT_END(guard_clear) struct guard guard = {0};
        guard_init(&guard, real_view_rules(backend->view), snapshot);
        if (is_new) {
            mark_record_unscored(mark, &guard);
        }
        mark_record_cause(mark, &guard, change->service);
    }
    if (options->add_suspects != NULL) {
        options->add_suspects(options->ctx, marks, mark, change->run);
    }
    /* The core repeats its changes in each write. If the node fails, all updates are suspect. */
    int state = mark->partly_undone ? options->states[change->node] : CAU_NODE_FAILED;
    if (state == CAU_NODE_SUCCEEDED || cau_state_part(state) != CAU_PART_DONE) {
        acquit_unselected(backend, mark);
    }
    mark->unknown |= mark_count_suspects(mark) == 0;
}

/* The core does not know the marks of nodes that have left the cluster, or unreadable ones. */
static void remove_orphans(struct marks *marks, bool all)
{
    marks->unreadable &= !all;
    for (uint32_t i = marks->count; i-- > 0;) {
        struct mark *mark = &marks->list[i];
        if (mark->has_left && (all || mark_summarize(mark) == CAU_SUSPECTS_REPLACED)) {
            marks_remember_replaced(marks, mark);
            marks_remove(marks, mark);
        }
    }
}

/* May another coordinator have changed the marks since the snapshot? */
static bool is_outdated(const struct snapshot *snapshot, const struct cau_action *write)
{
    const struct cau_lock *read = &write->lock_expect;
    if (write->lock_want.epoch == read->epoch) {
        return false;
    }
    return snapshot == NULL || snapshot->lock.epoch < read->epoch ||
           (snapshot->lock.epoch == read->epoch && snapshot->lock.stamp < read->stamp);
}

/* Returns what a successor needs to continue the rollback, malloc'd. */
static char *describe_rollback(const struct real_options *options)
{
    CAU_TEXT(words);
    cau_text_say(&words, options->rolls_back);
    for (uint32_t i = 0; i < options->plan->node_count; i++) {
        if (!options->plan->nodes[i].excluded) {
            cau_text_printf(&words, " %s", options->names->nodes[i]);
        }
    }
    return cau_text_take(&words);
}

bool marks_prepare_write(struct real_backend *backend, const struct op *op, char **ret_value)
{
    const struct real_options *options = &backend->options;
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    struct marks *marks = real_view_marks(backend->view);
    if (snapshot != NULL) {
        marks_adopt(marks, snapshot);
    }
    if (options->plan->policy.retry_suspects || op->ends_run) {
        remove_orphans(marks, options->plan->policy.retry_suspects);
    }
    if (marks->unreadable) {
        return true;
    }
    if (op->action.lock_want.phase == CAU_LOCK_CLAIMED) {
        char run[37];
        marks_release(marks, options->escapes, cau_word_guid(op->action.lock_want.run, run));
    }
    for (uint32_t i = 0; i < op->action.mark_count; i++) {
        apply_change(backend, &op->marks[i]);
    }
    bool rolls_back = options->rolls_back != NULL && !op->ends_run;
    cau_replace(&marks->rollback, rolls_back ? describe_rollback(options) : NULL);
    bool selects = rolls_back && options->selection != NULL;
    cau_replace(&marks->selection, selects ? xstrdup(options->selection) : NULL);
    const char *approved = op->ends_run ? NULL : real_texts_restriction(options->texts);
    cau_replace(&marks->approved, approved != NULL ? xstrdup(approved) : NULL);
    bool planned = options->plan_digest != NULL && !op->ends_run;
    cau_replace(&marks->plan, planned ? xstrdup(options->plan_digest) : NULL);
    CAU_OWNED char *value = marks_print(marks);
    if (marks->epoch == 0 && streq(value, wire_text(marks->stored))) {
        return true;
    }
    if (marks->stored == NULL || is_outdated(snapshot, &op->action)) {
        return false;
    }
    marks->epoch = op->action.lock_want.epoch;
    *ret_value = xstrdup(value);
    backend->dirty = true;
    return true;
}

void marks_on_refusal(struct real_backend *backend)
{
    struct marks *marks = real_view_marks(backend->view);
    if (marks->epoch != 0) {
        marks->epoch = 0;
        cau_replace(&marks->stored, NULL);
        backend->dirty = true;
    }
}

/* ---- plug-ins ---- */

struct wire_pair *marks_prepare_scan(const struct real_backend *backend, const struct op *op,
                                     struct wire_request *request)
{
    struct marks *marks = real_view_marks(backend->view);
    if (backend->options.plan->mode ==
        CAU_MODE_WHAT_IF) { /* it has no claim to release them with */
        marks_release(marks, backend->options.escapes, NULL);
    }
    const struct mark *mark = request->verb == WIRE_SCAN ? mark_of(backend, op->action.node) : NULL;
    struct wire_pair *suspects = NULL;
    request->marked = mark != NULL || op->unrecorded.count > 0;
    for (uint32_t i = 0; mark != NULL && i < marks->update_count; i++) {
        if (mark_state(mark, i) != WIRE_SUSPECT_NONE) {
            *ARRAY_APPEND(suspects, request->suspect_count) =
                (struct wire_pair){marks->updates[i].plugin, marks->updates[i].id};
        }
    }
    for (uint32_t i = 0; i < op->unrecorded.count; i++) {
        *ARRAY_APPEND(suspects, request->suspect_count) = (struct wire_pair){
            backend->options.plugin_programs[op->action.plugin], op->unrecorded.list[i]};
    }
    request->suspects = suspects;
    return suspects;
}

bool marks_on_note(struct real_backend *backend, struct op *op, const struct wire_said *note)
{
    if (op->action.kind != CAU_ACT_SCAN || note->kind != WIRE_NOTE ||
        !streq(note->name, WIRE_NOTE_SUSPECTS)) {
        return false;
    }
    struct mark *mark = mark_of(backend, op->action.node);
    if (mark != NULL) {
        marks_on_report(real_view_marks(backend->view), mark, wire_text(note->text));
    }
    cau_replace(&op->suspect_states, xstrdup(wire_text(note->text)));
    backend->dirty = true;
    return true;
}

void marks_on_result(struct real_backend *backend, const struct op *op, enum cau_result_code code)
{
    const struct real_options *options = &backend->options;
    bool rollback = options->plan->policy.rollback, install = op->action.kind == CAU_ACT_INSTALL;
    for (uint32_t i = 0; install && !rollback && i < op->update_count; i++) {
        if (op->updates[i].outcome == CAU_UPDATE_SUCCEEDED) {
            marks_on_install_elsewhere(real_view_marks(backend->view),
                                       real_texts_get(options->texts, op->updates[i].id));
        }
    }
    struct mark *mark =
        install || op->action.kind == CAU_ACT_SCAN ? mark_of(backend, op->action.node) : NULL;
    if (mark == NULL) {
        return;
    }
    if (rollback && (install || code == CAU_RC_FAILED)) {
        mark->rollback_failed = code == CAU_RC_FAILED;
    }
    for (uint32_t i = 0; i < op->update_count; i++) {
        if (op->updates[i].outcome == CAU_UPDATE_SUCCEEDED) {
            marks_on_install(real_view_marks(backend->view), mark,
                             options->plugin_programs[op->action.plugin],
                             real_texts_get(options->texts, op->updates[i].id), rollback);
        }
        backend->dirty = true;
    }
    if (install && code == CAU_RC_OK && options->selection != NULL) {
        mark->partly_undone = true;
        acquit_unselected(backend, mark);
    }
}
