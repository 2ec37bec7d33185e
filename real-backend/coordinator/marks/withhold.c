/* Leaves forbidden suspects out of a scan [SPEC 10.2]. See backend.h.
 *
 * If a package manager offers one, it is asked again with those packages in its argument Exclude.
 * What only the first answer has is a suspect or needs one. Other plug-ins cannot tell what needs a
 * suspect, so the core withholds all their updates. */
#include "real-backend/coordinator/backend.h"
#include "real-backend/coordinator/marks/marks.h"

static const struct wire_update *describe(const struct real_backend *backend,
                                          const struct cau_update *update)
{
    return real_texts_get(backend->options.texts, update->id);
}

static bool is_forbidden(const struct op *op, const struct cau_update *update)
{
    return update->outcome == CAU_UPDATE_OFFERED &&
           cau_update_is_forbidden(update, op->action.mode);
}

static const struct cau_update *find_forbidden(const struct op *op, const struct cau_update *list,
                                               uint32_t count)
{
    const struct cau_update *oldest = NULL;
    for (uint32_t i = 0; i < count; i++) {
        if (is_forbidden(op, &list[i]) &&
            (oldest == NULL || oldest->marked_at == 0 ||
             (list[i].marked_at != 0 && list[i].marked_at < oldest->marked_at))) {
            oldest = &list[i];
        }
    }
    return oldest;
}

bool withhold_takes_all(const struct op *op)
{
    return find_forbidden(op, op->updates, op->update_count) != NULL;
}

static bool is_rpm(const char *plugin)
{
    return streq(plugin, "dnf") || streq(plugin, "zypper");
}

static const char *plugin_of(const struct real_backend *backend, const struct op *op)
{
    return backend->options.plugin_programs[op->action.plugin];
}

static bool needs_second_scan(const struct real_backend *backend, const struct op *op)
{
    bool has_others = false;
    for (uint32_t i = 0; i < op->update_count; i++) {
        has_others |=
            op->updates[i].outcome == CAU_UPDATE_OFFERED && !is_forbidden(op, &op->updates[i]);
    }
    const char *plugin = plugin_of(backend, op);
    return op->first_offer == NULL && has_others && withhold_takes_all(op) &&
           (streq(plugin, "apt") || is_rpm(plugin));
}

/* Does the latest answer offer some version of the package? */
static bool offers_package(const struct real_backend *backend, const struct op *op,
                           const char *name)
{
    for (uint32_t i = 0; i < op->update_count; i++) {
        if (op->updates[i].outcome == CAU_UPDATE_OFFERED &&
            streq(describe(backend, &op->updates[i])->name, name)) {
            return true;
        }
    }
    return false;
}

static bool is_left_out(const struct real_backend *backend, const struct op *op,
                        const struct cau_update *first)
{
    return first->outcome == CAU_UPDATE_OFFERED &&
           !offers_package(backend, op, describe(backend, first)->name);
}

/* ---- the second scan ---- */

bool withhold_begin(const struct real_backend *backend, struct op *op)
{
    if (!needs_second_scan(backend, op)) {
        return false;
    }
    op->first_offer = op->updates;
    op->first_count = op->update_count;
    op->first_n = op->n;
    op->updates = NULL;
    op->update_count = 0;
    return true;
}

void withhold_clear(struct withheld_scan *scan)
{
    free(scan->arguments);
    free(scan->pins);
    free(scan->names);
}

/* Whole packages are excluded: an older version than the suspect is no fix for it. */
static char *join_forbidden(const struct real_backend *backend, const struct op *op)
{
    CAU_TEXT(names);
    for (uint32_t i = 0; i < op->first_count; i++) {
        const char *name = describe(backend, &op->first_offer[i])->name;
        const char *arch = is_rpm(plugin_of(backend, op)) ? strrchr(name, '.') : NULL;
        if (is_forbidden(op, &op->first_offer[i])) {
            cau_text_item(&names, ",", "%.*s",
                          arch != NULL ? (int)(arch - name) : (int)strlen(name), name);
        }
    }
    return cau_text_take(&names);
}

void withhold_prepare_scan(const struct real_backend *backend, const struct op *op,
                           struct wire_request *request, struct withheld_scan *ret)
{
    uint32_t argument_count = 0, pin_count = 0;
    if (op->first_offer == NULL) {
        return;
    }
    for (uint32_t i = 0; i < request->argument_count; i++) {
        *ARRAY_APPEND(ret->arguments, argument_count) = request->arguments[i];
    }
    ret->names = join_forbidden(backend, op);
    *ARRAY_APPEND(ret->arguments, argument_count) = (struct wire_pair){"Exclude", ret->names};
    /* A node that has a suspect may have pinned what needs it. So the pins apply only when the scan
     * is repeated for them, and only to what it has offered. */
    for (uint32_t i = 0; i < request->pin_count; i++) {
        if (offers_package(backend, op, request->pins[i].name)) {
            *ARRAY_APPEND(ret->pins, pin_count) = request->pins[i];
        }
    }
    request->arguments = ret->arguments;
    request->argument_count = argument_count;
    request->pins = ret->pins;
    request->pin_count = pin_count;
}

void withhold_on_note(struct op *op, const struct wire_said *said)
{
    const char *ids = said->kind == WIRE_NOTE && streq(said->name, "unapproved")
                          ? strchr(wire_text(said->text), ':')
                          : NULL;
    if (ids != NULL) {
        strv_split(&op->unapproved, ids + 1, ", ");
    }
}

/* The notes of dnf and zypper omit the architecture. */
static bool is_unapproved(const struct op *op, const struct suspect *suspect)
{
    const char *arch = is_rpm(suspect->plugin) ? strrchr(suspect->name, '.') : NULL;
    CAU_OWNED char *plain = arch != NULL ? xasprintf("%.*s=%s", (int)(arch - suspect->name),
                                                     suspect->name, suspect->version)
                                         : xstrdup(suspect->id);
    return strv_contains(&op->unapproved, suspect->id) || strv_contains(&op->unapproved, plain);
}

/* A saved plan approves no suspect, so its scans offer none. They are withheld all the same. */
static void add_unapproved_suspects(struct real_backend *backend, struct op *op)
{
    const struct real_options *options = &backend->options;
    struct marks *marks = real_view_marks(backend->view);
    for (uint32_t i = 0; i < marks->update_count; i++) {
        const struct suspect *suspect = &marks->updates[i];
        if (!is_unapproved(op, suspect)) {
            continue;
        }
        const struct wire_update offer = {
            .id = suspect->id, .name = suspect->name, .version = suspect->version};
        struct cau_update update = {.outcome = CAU_UPDATE_OFFERED, .left_out = true};
        marks_judge_offer(marks, (struct cau_retry){0}, options->names->nodes[op->action.node],
                          plugin_of(backend, op), &offer, &update);
        if (update.suspect && is_forbidden(op, &update)) {
            update.id = real_texts_add(options->texts, op->action.plugin, &offer);
            *ARRAY_APPEND(op->updates, op->update_count) = update;
        }
    }
}

static bool is_offered(const struct real_backend *backend, const struct op *op, uint32_t suspect)
{
    const struct marks *marks = real_view_marks(backend->view);
    for (uint32_t i = 0; i < op->update_count; i++) {
        const struct wire_update *update =
            real_texts_get_for_node(backend->options.texts, op->action.node, op->updates[i].id);
        if (op->updates[i].outcome == CAU_UPDATE_OFFERED && !update_is_completion(update) &&
            marks_find_update(marks, plugin_of(backend, op), update) == suspect) {
            return true;
        }
    }
    return is_unapproved(op, &marks->updates[suspect]);
}

/* Records which of the node's own suspects are still offered. exec offers its command in every run.
 */
static void record_offers(struct real_backend *backend, const struct op *op)
{
    struct marks *marks = real_view_marks(backend->view);
    const struct mark *own = marks_find(marks, backend->options.names->nodes[op->action.node]);
    const char *plugin = plugin_of(backend, op);
    for (uint32_t i = 0; own != NULL && !streq(plugin, "exec") && i < marks->update_count; i++) {
        bool offered = mark_state(own, i) != WIRE_SUSPECT_NONE && is_offered(backend, op, i);
        bool is_gone = strv_contains(&op->withdrawn, marks->updates[i].id);
        CAU_OWNED char *installed =
            xasprintf("%c%s\n", WIRE_SUSPECT_INSTALLED, marks->updates[i].id);
        bool is_installed = strstr(wire_text(op->suspect_states), installed) != NULL;
        if (offered || is_gone) {
            cau_incidents_on_scan(marks->store, own->index, i, offered, is_installed);
            backend->dirty |= offered && is_installed;
        }
    }
}

static void judge_offers(struct real_backend *backend, struct op *op)
{
    struct marks *marks = real_view_marks(backend->view);
    const char *plugin = plugin_of(backend, op);
    record_offers(backend, op);
    struct cau_retry retry =
        cau_incidents_choose_retry(marks_store(marks), backend->options.plan->policy.auto_rollback);
    for (struct cau_update *update = op->updates; update < op->updates + op->update_count;
         update++) {
        const struct wire_update *offer =
            real_texts_get_for_node(backend->options.texts, op->action.node, update->id);
        if (update->outcome != CAU_UPDATE_OFFERED) {
            continue;
        }
        marks_judge_offer(marks, retry, backend->options.names->nodes[op->action.node], plugin,
                          offer, update);
        /* A suspect that is tried may need a new package. It is offered only if something does. */
        if ((op->action.mode & CAU_ALLOW_NO_OTHERS) && !update->suspect &&
            plugin_can_undo(plugin) && !update_is_completion(offer) &&
            *wire_text(offer->previous) == '\0') {
            update->suspect = update->retry = true;
        }
    }
}

void withhold_finish(struct real_backend *backend, struct op *op)
{
    add_unapproved_suspects(backend, op);
    const struct cau_update *suspect = find_forbidden(op, op->first_offer, op->first_count);
    if (suspect == NULL) {
        return;
    }
    for (uint32_t i = 0; i < op->first_count; i++) {
        op->first_offer[i].left_out = is_left_out(backend, op, &op->first_offer[i]);
    }
    for (uint32_t i = 0; i < op->first_count; i++) {
        struct cau_update update = op->first_offer[i];
        update.marked_at = is_forbidden(op, &update) ? update.marked_at : suspect->marked_at;
        if (update.left_out) {
            *ARRAY_APPEND(op->updates, op->update_count) = update;
        }
    }
}

/* ---- what the run reports ---- */

static void report(struct real_backend *backend, const struct op *op, uint64_t n, const char *words,
                   const struct cau_text *ids)
{
    const struct real_options *options = &backend->options;
    if (ids->size == 0) {
        return;
    }
    char *text = xasprintf("%s: %s", words, ids->data);
    if (options->on_reply != NULL) {
        options->on_reply(
            options->ctx, &op->action,
            &(struct wire_said){.kind = WIRE_NOTE, .n = n, .name = "suspect", .text = text});
    }
    backend_say(backend, op->action.node, text);
}

static void report_withheld(struct real_backend *backend, const struct op *op, uint64_t n)
{
    bool second = op->first_offer != NULL, all = withhold_takes_all(op);
    const struct cau_update *list = second ? op->first_offer : op->updates;
    uint32_t count = second ? op->first_count : op->update_count;
    const struct cau_update *oldest = find_forbidden(op, list, count);
    CAU_TEXT(suspects);
    CAU_TEXT(others);
    if (oldest == NULL) {
        return;
    }
    for (const struct cau_update *update = list; update < list + count; update++) {
        if (is_forbidden(op, update) && update->suspect) {
            cau_text_item(&suspects, ", ", "%s", describe(backend, update)->id);
        } else if (all ? update->outcome == CAU_UPDATE_OFFERED : is_left_out(backend, op, update)) {
            cau_text_item(&others, ", ", "%s", describe(backend, update)->id);
        }
    }
    char time[32];
    CAU_OWNED char *words =
        oldest->marked_at != 0
            ? xasprintf("suspect since %.10s", cau_word_time(oldest->marked_at, time))
            : xstrdup("suspect");
    report(backend, op, n, words, &suspects);
    report(backend, op, n,
           op->action.mode & CAU_ALLOW_NO_OTHERS ? "kept apart from suspects that are tried again"
           : all                                 ? "may need a suspect"
                                                 : "need a suspect",
           &others);
}

bool withhold_hides_note(const struct op *op, const struct wire_said *said)
{
    return op->first_offer != NULL && said->kind == WIRE_NOTE &&
           (streq(said->name, "excluded") || streq(said->name, "kept") ||
            streq(said->name, "query"));
}

void withhold_pass_on(struct real_backend *backend, struct op *op, const struct wire_said *said)
{
    struct wire_said reply = *said;
    reply.n = op->first_offer != NULL ? op->first_n : said->n;
    bool ends_scan = op->action.kind == CAU_ACT_SCAN && said->kind == WIRE_END;
    if (ends_scan && !backend->options.plan->policy.rollback) {
        judge_offers(backend, op);
    }
    if (ends_scan && said->code == CAU_RC_OK) {
        if (needs_second_scan(backend, op)) {
            return;
        }
        report_withheld(backend, op, reply.n);
    }
    if (backend->options.on_reply != NULL) {
        backend->options.on_reply(backend->options.ctx, &op->action, &reply);
    }
}
