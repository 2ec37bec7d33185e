/* Advises how to clear the marks: first the rollback, if one can help, and then the next update. */
#include "core/driver/report/account.h"
#include "core/services/next_step.h"
#include "real-backend/run/account/commands.h"
#include "real-backend/run/account/past.h"
#include "real-backend/run/marks/marks.h"

#define INSTEAD    "or, instead of a rollback, "
#define BOOT_FIRST "; first boot the previous kernel where a suspect one is running"
#define SELECTIVE  "; to roll back only some packages, add Query=NAME to --cau-plugin-arguments"

struct adviser {
    const struct marks *marks;
    const cJSON *past, *options;
    struct cau_items *items;
    bool after_rollback;
};

static bool is_undone(const struct mark *mark)
{
    return mark_summarize(mark) == CAU_SUSPECTS_UNDONE;
}

static bool has_several_packages(const struct marks *marks, const struct mark *mark,
                                 enum wire_suspect state)
{
    STRV names = {0};
    for (uint32_t i = 0; i < marks->update_count && names.count < 2; i++) {
        if (mark_state(mark, i) == state) {
            strv_add_once(&names, marks->updates[i].name);
        }
    }
    return names.count > 1;
}

/* Lists the suspects that the next run would try on the node. */
static void list_next_try(const struct marks *marks, const struct cau_incidents *store,
                          const struct mark *mark, bool auto_rollback, struct strv *ret)
{
    const struct cau_retry retry = cau_incidents_choose_retry(store, auto_rollback);
    for (uint32_t i = 0; i < marks->update_count; i++) {
        if (cau_suspect_is_tried_next(store, retry, mark->index, i)) {
            strv_add(ret, marks->updates[i].id);
        }
    }
}

/* The same for a person, who may also release what a person has rolled back [SPEC 10.5]. */
static void list_worth_trying(const struct marks *marks, const struct mark *mark, struct strv *ret)
{
    struct cau_incidents store = *marks->store;
    CAU_OWNED struct cau_suspect *suspects = xcalloc(store.update_count + 1, sizeof *suspects);
    for (uint32_t i = 0; i < store.update_count; i++) {
        suspects[i] = store.suspects[i];
        suspects[i].rejected = suspects[i].singled_out = false;
    }
    store.suspects = suspects;
    list_next_try(marks, &store, mark, true, ret);
}

/* ---- the rollback ---- */

static bool has_rollback_failed(const struct adviser *adviser, const struct mark *mark)
{
    return mark->rollback_failed ||
           (!adviser->after_rollback && !is_undone(mark) &&
            json_get_bool(past_node(adviser->past, mark->node), "RollbackFailed"));
}

static bool is_present(const struct marks *marks, const struct mark *mark, uint32_t update)
{
    enum cau_suspect_state state = cau_suspect_state(marks->store, mark->index, update);
    return state != CAU_SUSPECT_NONE && state < CAU_SUSPECT_UNDONE;
}

/* Returns the plug-in that can undo a suspect of this node, or NULL. A kernel that a rollback has
 * left is the running one. */
static const char *find_plugin(const struct marks *marks, const struct mark *mark)
{
    for (uint32_t i = 0; !mark->has_left && i < marks->update_count; i++) {
        bool is_kept = suspect_is_kernel(&marks->updates[i]) &&
                       cau_suspect_was_passed_over(marks->store, mark->index, i);
        if (is_present(marks, mark, i) && !is_kept && plugin_can_undo(marks->updates[i].plugin)) {
            return marks->updates[i].plugin;
        }
    }
    return NULL;
}

static struct cau_mark_situation describe(const struct adviser *adviser, const struct mark *mark)
{
    return (struct cau_mark_situation){.can_undo = find_plugin(adviser->marks, mark) != NULL,
                                       .rollback_failed = has_rollback_failed(adviser, mark),
                                       .after_rollback = adviser->after_rollback,
                                       .others_failed = mark->also_failed.count > 0,
                                       .can_move = mark->moves.count > 0,
                                       .run_was_idle = json_get_bool(adviser->past, PAST_IDLE_RUN),
                                       .auto_rollback =
                                           json_get_bool(adviser->options, "AutoRollback")};
}

/* Returns the plug-in with which a rollback would help this node, or NULL. */
static const char *find_undoing_plugin(const struct adviser *adviser, const struct mark *mark)
{
    if (mark_row(mark)->cause.why == CAU_WHY_UNREACHABLE_AFTER_RESTART) {
        return NULL; /* a rollback needs the login, and once that works the node is repaired */
    }
    const struct cau_mark_situation situation = describe(adviser, mark);
    return cau_mark_needs_rollback(mark->store, mark->index, &situation)
               ? find_plugin(adviser->marks, mark)
               : NULL;
}

/* Returns whether all suspects that the node has are kernels. It may be running one of them. */
static bool has_only_kernels(const struct marks *marks, const struct mark *mark)
{
    for (uint32_t i = 0; i < marks->update_count; i++) {
        if (is_present(marks, mark, i) && !suspect_is_kernel(&marks->updates[i])) {
            return false;
        }
    }
    return true;
}

/* Returns whether it has advised one. */
static bool advise_rollback(const struct adviser *adviser, const struct mark *first, uint32_t count)
{
    const char *plugin = NULL;
    bool several = false, needs_boot = false;
    for (const struct mark *mark = first; mark < first + count; mark++) {
        const char *own = find_undoing_plugin(adviser, mark);
        plugin = own != NULL ? own : plugin;
        several |=
            own != NULL && has_several_packages(adviser->marks, mark, WIRE_SUSPECT_INSTALLED);
        needs_boot |= own != NULL && has_only_kernels(adviser->marks, mark) &&
                      mark_row(mark)->cause.why != CAU_WHY_KERNEL_FAILED;
    }
    if (plugin == NULL) {
        return false;
    }
    CAU_OWNED char *command = run_rollback_command(adviser->items->cluster, adviser->options,
                                                   (struct run_rollback_scope){.plugin = plugin});
    CAU_OWNED char *detail =
        xasprintf("%s%s%s", adviser->after_rollback ? " that are still installed" : "",
                  needs_boot ? BOOT_FIRST : "", several ? SELECTIVE : "");
    CAU_ADD(adviser->items, CAU_ADVICE_ROLL_BACK, .detail = detail, .extra = command);
    return true;
}

static void advise_on_copies(const struct adviser *adviser, const struct copy_group *group)
{
    CAU_OWNED char *nodes = strv_join(&group->nodes, ",");
    CAU_OWNED char *packages = strv_join(&group->packages, ",");
    CAU_OWNED char *updates = marks_join_ids(&group->updates);
    bool has_others = group->most_installed > (int64_t)group->updates.count;
    const struct run_rollback_scope scope = {group->plugin, group->run, nodes,
                                             has_others ? packages : NULL};
    CAU_OWNED char *command =
        run_rollback_command(adviser->items->cluster, adviser->options, scope);
    CAU_ADD(adviser->items,
            plugin_can_undo(group->plugin) ? CAU_ADVICE_ROLL_BACK_COPIES : CAU_ADVICE_WATCH_COPIES,
            .nodes = &group->nodes, .detail = updates, .extra = command);
}

/* ---- the next update ---- */

static enum cau_item_id choose_update(const struct adviser *adviser, const struct mark *mark)
{
    if (mark->has_left) {
        return CAU_ADVICE_NODE_HAS_LEFT;
    }
    const struct cau_mark_situation situation = describe(adviser, mark);
    switch (cau_mark_next_run(mark->store, mark->index, &situation)) {
    case CAU_NEXT_RUN_AFTER_FAILED_ROLLBACK:
        return CAU_ADVICE_ROLLBACK_FAILED;
    case CAU_NEXT_RUN_WITH_SERVICE:
        return mark->moves_primary ? CAU_ADVICE_PROVE_PROMOTION : CAU_ADVICE_PROVE_REPAIR;
    case CAU_NEXT_RUN_AFTER_REPAIR:
        return CAU_ADVICE_AFTER_REPAIR;
    case CAU_NEXT_RUN_TRIES:
        return CAU_ADVICE_TRY_AGAIN;
    case CAU_NEXT_RUN_CHECKS:
        return CAU_ADVICE_CHECK_AGAIN;
    case CAU_NEXT_RUN_WITH_NEWER:
        break;
    }
    STRV tried = {0};
    list_worth_trying(adviser->marks, mark, &tried);
    return tried.count == 0 && has_several_packages(adviser->marks, mark, WIRE_SUSPECT_UNDONE)
               ? CAU_ADVICE_AFTER_ROLLBACK_OF_SEVERAL
               : CAU_ADVICE_AFTER_ROLLBACK;
}

static void advise_update(const struct adviser *adviser, const struct mark *mark,
                          const char *prefix)
{
    enum cau_item_id step = choose_update(adviser, mark);
    bool has_failed_since = step == CAU_ADVICE_AFTER_REPAIR && is_undone(mark);
    CAU_OWNED char *detail = NULL, *extra = NULL;
    if (step == CAU_ADVICE_PROVE_PROMOTION || step == CAU_ADVICE_PROVE_REPAIR) {
        detail = strv_join(&mark->moves, "; crm_resource --move ");
        extra = strv_join(&mark->moves, "; crm_resource --clear ");
    } else if (step == CAU_ADVICE_TRY_AGAIN) {
        STRV tried = {0};
        list_next_try(adviser->marks, mark->store, mark, describe(adviser, mark).auto_rollback,
                      &tried);
        detail = marks_join_ids(&tried);
    } else if (has_failed_since) {
        detail = xstrdup("; a service has failed since the rollback");
    }
    CAU_ADD(adviser->items, step, .node = mark->node, .condition = prefix, .detail = detail,
            .extra = extra);
}

static const char *name_of(const struct suspect *suspect)
{
    return *suspect->name != '\0' ? suspect->name : suspect->id;
}

/* Advises the tries that no run makes by itself yet, or any more [SPEC 10.5, 10.9]. */
static void advise_decision(const struct adviser *adviser, const struct mark *mark)
{
    const struct marks *marks = adviser->marks;
    STRV tried = {0}, released = {0}, kept = {0};
    bool tries_used_up = false;
    list_worth_trying(marks, mark, &tried);
    for (uint32_t i = 0; i < marks->update_count; i++) {
        if (mark_state(mark, i) != WIRE_SUSPECT_UNDONE) {
            continue;
        }
        tries_used_up |= cau_incident_of(marks->store, i)->failures >= CAU_FAILURES_MAX;
        if (strv_contains(&tried, marks->updates[i].id) ||
            !cau_suspect_is_likely(marks->store, i)) {
            strv_add(&released, name_of(&marks->updates[i]));
        }
    }
    for (uint32_t i = 0; released.count > 0 && i < marks->update_count; i++) {
        const char *name = name_of(&marks->updates[i]);
        if (cau_incident_of(marks->store, i) != NULL && !strv_contains(&released, name)) {
            strv_add_once(&kept, name);
        }
    }
    if (kept.count > 0) {
        CAU_OWNED char *names = strv_join(&kept, ","), *listed = marks_join_ids(&kept);
        CAU_TEXT(argument);
        cau_text_word(&argument, names);
        CAU_ADD(adviser->items, CAU_ADVICE_KEEP_SUSPECTS, .detail = argument.data, .extra = listed);
    }
    if (tries_used_up || (released.count > 0 && kept.count == 0)) {
        CAU_ADD(adviser->items, CAU_ADVICE_RETRY_SUSPECTS,
                .detail = tries_used_up ? "all suspects; two tries have failed, so no further one "
                                          "is automatic"
                                        : "all suspects");
    }
}

/* A former suspect stays withheld without a mark, for example if a mirror offers it again. */
static void advise_on_former(const struct adviser *adviser)
{
    STRV ids = cau_context_lines(adviser->past, "Former");
    CAU_OWNED char *listed = marks_join_ids(&ids);
    if (ids.count > 0) {
        CAU_ADD(adviser->items, CAU_ADVICE_AFTER_ROLLBACK, 0);
        CAU_ADD(adviser->items, CAU_ADVICE_RETRY_SUSPECTS, .detail = listed);
    }
}

/* One run serves all marks, so it is advised once, with the condition that comes first in
 * advice.def. Only the rows up to PROVE_REPAIR ask for something on each of their nodes. */
static void advise_updates(const struct adviser *adviser, const struct mark *first, uint32_t count,
                           const char *prefix)
{
    const struct mark *chosen = first;
    for (const struct mark *mark = first; mark < first + count; mark++) {
        enum cau_item_id advice = choose_update(adviser, mark);
        if (advice <= CAU_ADVICE_PROVE_REPAIR) {
            advise_update(adviser, mark, prefix);
        }
        chosen = advice < choose_update(adviser, chosen) ? mark : chosen;
    }
    advise_update(adviser, chosen, prefix);
    enum cau_item_id step = choose_update(adviser, chosen);
    if (step == CAU_ADVICE_AFTER_ROLLBACK || step == CAU_ADVICE_AFTER_ROLLBACK_OF_SEVERAL) {
        advise_decision(adviser, chosen);
    }
}

/* ---- all of it ---- */

static void advise(struct adviser adviser, const struct mark *first, uint32_t count,
                   const struct run_request *request)
{
    bool is_rolling_back =
        json_get(adviser.past, "Rollback") != NULL && !json_get_bool(adviser.past, "Finished");
    run_set_advice_commands(adviser.items, request, adviser.options, is_rolling_back);
    if (is_rolling_back && json_get_bool(adviser.past, "Stopped")) {
        CAU_ADD(adviser.items, CAU_ADVICE_FINISH_ROLLBACK, 0);
        return;
    }
    if (count == 0) {
        advise_on_former(&adviser);
        return;
    }
    bool rolls_back = advise_rollback(&adviser, first, count);
    COPY_GROUPS copies = copies_group(adviser.past, adviser.marks);
    for (size_t i = 0; i < copies.count; i++) {
        advise_on_copies(&adviser, &copies.list[i]);
    }
    advise_updates(&adviser, first, count, rolls_back ? INSTEAD : "");
}

void marks_advise(struct cau_items *items, const struct marks *marks,
                  const struct run_request *request, const cJSON *past)
{
    const struct adviser adviser = {.marks = marks,
                                    .past = past,
                                    .options = json_get_object(past, "Options"),
                                    .after_rollback = request->options.policy.rollback,
                                    .items = items};
    if (marks->count > 0 || json_count(json_get_array(past, "Former")) > 0) {
        advise(adviser, marks->list, marks->count, request);
    }
}

char *mark_advise(const struct marks *marks, const struct mark *mark,
                  const struct run_request *request, const cJSON *past)
{
    CAU_ITEMS items = {0};
    advise(
        (struct adviser){
            .marks = marks, .past = past, .options = json_get(past, "Options"), .items = &items},
        mark, 1, request);
    STRV lines = cau_account_lines(&items, "Next");
    return strv_join(&lines, "; ");
}

char *mark_next_command(const struct marks *marks, const struct mark *mark,
                        const struct run_request *request, const cJSON *past)
{
    CAU_ITEMS items = {0};
    const cJSON *options = json_get(past, "Options");
    advise((struct adviser){.marks = marks, .past = past, .options = options, .items = &items},
           mark, 1, request);
    const struct cau_item *rollback = cau_items_find(&items, CAU_ADVICE_ROLL_BACK);
    return xstrdup(rollback != NULL ? rollback->extra : items.run);
}
