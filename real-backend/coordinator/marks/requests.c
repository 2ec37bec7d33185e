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
    options->add_suspects(options->ctx, ret, marks_add(ret, node, 0), run, false);
    return true;
}

/* ---- lock writes ---- */

/* Asks the node, only once, which packages have failed to install or are used by the service. */
static void find_culprits(struct real_backend *backend, const struct mark *mark,
                          const struct cau_incident *incident)
{
    const struct real_options *options = &backend->options;
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    struct marks *marks = real_view_marks(backend->view);
    uint32_t service = incident->cause.service;
    bool can_ask = options->list_used != NULL && snapshot != NULL;
    STRV failed = {0};
    if (can_ask && incident->cause.why == CAU_WHY_INSTALL_UNFINISHED &&
        !strv_contains(&marks->asked_unfinished, mark->node)) {
        strv_add(&marks->asked_unfinished, mark->node);
        options->list_used(options->ctx, snapshot, mark->node, NULL, &failed);
    }
    if (can_ask && service != 0 && service != marks->used_by) {
        marks->used_by = service;
        strv_clear(&marks->used);
        options->list_used(options->ctx, snapshot, mark->node, marks_service_name(marks, service),
                           &marks->used);
    }
    for (uint32_t i = 0; i < marks->update_count; i++) {
        const char *name = marks->updates[i].name;
        const struct cau_update_use use = {.by_service =
                                               service != 0 && strv_contains(&marks->used, name),
                                           .unfinished = strv_contains(&failed, name),
                                           .kernel = suspect_is_kernel(&marks->updates[i])};
        cau_incidents_on_use(marks->store, incident, i, use);
    }
}

static void add_suspects(struct real_backend *backend, struct mark *mark,
                         struct cau_incident *incident, const struct cau_mark_change *change)
{
    const struct real_options *options = &backend->options;
    struct marks *marks = real_view_marks(backend->view);
    MARKS changes = {0};
    struct mark *changed = marks_add(&changes, mark->node, 0);
    bool had_any = cau_mark_has_suspects(marks->store, mark->index);
    cau_replace(&changed->run, xstrdup(mark->run));
    if (options->add_suspects != NULL) {
        options->add_suspects(options->ctx, &changes, changed, change->run, !had_any);
    }
    cau_replace(&mark->run, xstrdup(changed->run));
    for (uint32_t i = 0; i < changes.update_count; i++) {
        const struct suspect *one = &changes.updates[i];
        if (mark_has_as_dependency(&changes, changed, i)) {
            continue;
        }
        uint32_t index = marks_add_update(
            marks, one->plugin,
            &(struct wire_update){.id = one->id, .name = one->name, .version = one->version});
        if (index == MARKS_UPDATES_MAX) {
            mark_row(mark)->unknown = true;
            break;
        }
        cau_incidents_add(marks->store, incident, mark->index, index,
                          cau_suspect_state(changes.store, 0, i), change->op == CAU_MARK_BLAME);
    }
    mark_row(mark)->unknown |= mark_row(changed)->unknown || mark_count_suspects(mark) == 0;
    if (change->op == CAU_MARK_BLAME) {
        find_culprits(backend, mark, incident);
    }
}

static void set_mark(struct real_backend *backend, const struct cau_mark_change *change)
{
    const char *node = backend->options.names->nodes[change->node];
    const char *service = cau_name_service(backend->options.names, change->service);
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    struct marks *marks = real_view_marks(backend->view);
    struct mark *mark = marks_find(marks, node);
    CAU_AT_END(guard_clear) struct guard guard = {0};
    struct cau_cause seen = {0};
    cau_msec now = backend_now(backend);
    bool is_new = mark == NULL;
    mark = is_new ? marks_add(marks, node, 0) : mark;
    strv_add_once(&marks->services, wire_text(service));
    if (*mark->service != '\0' && change->service != mark_row(mark)->cause.service) {
        strv_clear(&mark->also_failed);
        strv_clear(&mark->also_unpromoted);
    }
    if (snapshot != NULL) {
        guard_init(&guard, real_view_rules(backend->view), snapshot);
        seen = marks_read_cause(marks, &guard, node, change);
        now = marks_blame_time(services_find(&snapshot->services, service), now);
    }
    struct cau_incident *incident =
        cau_incidents_apply(marks->store, mark->index, change, seen, now);
    if (snapshot != NULL) {
        if (is_new) {
            mark_record_unscored(mark, &guard);
        }
        mark_record_failures(mark, &guard);
    }
    add_suspects(backend, mark, incident, change);
    /* A suspect that Query leaves installed is acquitted next, or else is the culprit. */
    bool has_query = strcasestr(wire_text(backend->options.selection), "Query=") != NULL;
    for (uint32_t i = 0; has_query && i < marks->update_count; i++) {
        enum cau_suspect_state state = cau_suspect_state(marks->store, mark->index, i);
        marks->store->suspects[i].singled_out |=
            state != CAU_SUSPECT_NONE && state < CAU_SUSPECT_UNDONE;
    }
}

static void apply_change(struct real_backend *backend, const struct cau_mark_change *change)
{
    const struct mark *mark = mark_of(backend, change->node);
    if (cau_mark_op_sets(change->op)) {
        set_mark(backend, change);
    } else if (mark != NULL) {
        cau_incidents_apply(mark->store, mark->index, change, (struct cau_cause){0}, 0);
    }
    marks_settle(real_view_marks(backend->view));
}

/* The core does not know the marks of nodes that have left the cluster, or unreadable ones. */
static void remove_orphans(struct marks *marks, bool all)
{
    marks->unreadable &= !all;
    for (const struct mark *mark = marks->list; mark < marks->list + marks->count; mark++) {
        if (mark->has_left && (all || mark_summarize(mark) == CAU_SUSPECTS_REPLACED)) {
            cau_incidents_apply(mark->store, mark->index,
                                &(struct cau_mark_change){.op = CAU_MARK_CLEAR},
                                (struct cau_cause){0}, 0);
        }
    }
    marks_settle(marks);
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
        marks_release(marks, options->escapes, &op->action.lock_want.run);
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

static bool is_undone_somewhere(const struct marks *marks, uint32_t update)
{
    for (uint32_t i = 0; i < marks->count; i++) {
        if (mark_state(&marks->list[i], update) == WIRE_SUSPECT_UNDONE) {
            return true;
        }
    }
    return false;
}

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
    bool forgets = request->verb == WIRE_SCAN && !request->marked; /* see node/suspects.c */
    for (uint32_t i = 0; i < marks->update_count; i++) {
        if (mark != NULL ? mark_state(mark, i) != WIRE_SUSPECT_NONE
                         : forgets && is_undone_somewhere(marks, i)) {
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
    bool is_note = op->action.kind == CAU_ACT_SCAN && note->kind == WIRE_NOTE;
    const char *withdrawn = is_note && streq(note->name, WIRE_NOTE_WITHDRAWN)
                                ? skip_prefix(wire_text(note->text), WIRE_NOTE_WITHDRAWN ":")
                                : NULL;
    if (withdrawn != NULL) {
        strv_split(&op->withdrawn, withdrawn, ", ");
        return true;
    }
    if (!is_note || !streq(note->name, WIRE_NOTE_SUSPECTS)) {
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
        bool is_unpacked = install && !rollback && op->updates[i].unfinished;
        if (op->updates[i].outcome == CAU_UPDATE_SUCCEEDED || is_unpacked) {
            /* Only the node's own description has the previous version. */
            const struct wire_update *update =
                real_texts_get_for_node(options->texts, op->action.node, op->updates[i].id);
            marks_on_install(real_view_marks(backend->view), mark,
                             options->plugin_programs[op->action.plugin], update, rollback);
        }
        backend->dirty = true;
    }
}
