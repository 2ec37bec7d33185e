/* The scan of dnf and zypper: what the tool would do, less what the arguments leave out, at the
 * versions that the run has pinned. See rpm.h.
 *
 *     refresh ─► dry run of all updates ─► choose ─► dry run of the chosen ones ─► offer
 *
 * The second dry run adds what the chosen ones need. */
#include "real-backend/node/rpm/rpm.h"

#include "real-backend/node/packages/room.h"

#include <fnmatch.h>

/* ---- notes ---- */

static bool say_held(struct rpm_task *task, const struct rpm_plan *all)
{
    RPM_LIST newer = {0};
    PKG_WORDS patterns = {0}, held = {0}, kept = {0};
    if (!task->manager->newer(task, all, &newer, &patterns)) {
        return false;
    }
    for (uint32_t i = 0; i < newer.count; i++) {
        const struct rpm_package *package = &newer.list[i];
        struct pkg_words *names = pkg_words_fit(&patterns, package->name) ? &held : &kept;
        if (rpm_newest(&all->changes, package) == NULL &&
            rpm_newest(&all->removed, package) == NULL && !pkg_words_have(names, package->name)) {
            pkg_words_say(names, "%s", package->name);
        }
    }
    pkg_say_names("held", "locked or excluded, not updated", &held);
    pkg_say_names("kept", "kept back by dependencies, vendor or priority", &kept);
    return true;
}

/* A pattern that fits no package is a misspelt one. */
static void say_unknown(const struct rpm_task *task)
{
    PKG_WORDS unknown = {0};
    for (uint32_t i = 0; i < task->options.query.count; i++) {
        const char *pattern = task->options.query.list[i];
        bool known = false;
        for (uint32_t k = 0; k < task->state.installed.count && !known; k++) {
            known = fnmatch(pattern, task->state.installed.list[k].name, 0) == 0;
        }
        if (!known) {
            pkg_words_say(&unknown, "%s", pattern);
        }
    }
    pkg_say_names("query", "no package on this node fits Query", &unknown);
}

/* Where this node will not end up with the run's version. */
static void say_drift(const struct rpm_task *task, const struct rpm_plan *plan)
{
    for (uint32_t i = 0; i < task->state.installed.count; i++) {
        const struct rpm_package *here = &task->state.installed.list[i];
        const char *pin = pkg_pin(task->request, here->key);
        int order = pin == NULL ? 0 : rpm_compare(here->version, pin);
        if (order != 0 && rpm_newest(&task->state.installed, here) == here &&
            rpm_newest(&plan->changes, here) == NULL) {
            plugin_say_note("drift", "%s: the run has %s, %s %s", here->name, pin,
                            order > 0 ? "this node already"
                                      : "which this node cannot get; it stays at",
                            here->version);
        }
    }
    for (uint32_t i = 0; i < plan->changes.count; i++) {
        const struct rpm_package *change = &plan->changes.list[i];
        const char *pin = pkg_pin(task->request, change->key);
        if (pin != NULL && strcmp(pin, change->version) != 0) {
            plugin_say_note("drift", "%s: the run has %s, this node takes %s", change->name, pin,
                            change->version);
        }
    }
}

static void say_not_replaced(const struct pkg_words *replaced, const struct rpm_plan *plan)
{
    PKG_WORDS losses = {0}, kept = {0};
    rpm_plan_losses(&losses, plan);
    for (uint32_t i = 0; i < replaced->count; i++) {
        if (!pkg_words_have(&losses, replaced->list[i])) {
            pkg_words_say(&kept, "%s", replaced->list[i]);
        }
    }
    pkg_say_names("kept", "replaced by a package that this run does not select", &kept);
}

/* ---- choosing ---- */

static bool goes_by_advisories(const struct rpm_task *task)
{
    return task->options.security || task->advisories.count > 0;
}

/* What is new on this node is taken when something selected needs it; or, where packages are
 * `replaced`, when Query or an advisory names it. */
static bool is_selected(const struct rpm_task *task, const struct rpm_list *fixes,
                        const struct rpm_package *change, bool replaced)
{
    const struct rpm_package *here = rpm_newest(&task->state.installed, change);
    const struct rpm_package *fix = rpm_newest(fixes, change);
    const struct pkg_words *query = &task->options.query;
    return (here != NULL || (replaced && (query->count > 0 || fix != NULL))) &&
           (query->count == 0 || pkg_words_fit(query, change->name)) &&
           (!goes_by_advisories(task) ||
            (fix != NULL && (here == NULL || rpm_compare(here->version, fix->version) < 0)));
}

/* Takes the pinned version, if it lies between the installed one and the tool's choice. */
static void choose_pinned(const struct rpm_task *task, const struct rpm_list *available,
                          const struct rpm_package *change, const char *pin,
                          struct rpm_list *chosen)
{
    const struct rpm_package *here = rpm_newest(&task->state.installed, change);
    CAU_OWNED char *id = cau_sentence("%s=%s", change->key, pin);
    if (strcmp(id, change->id) == 0 ||
        (rpm_has(available, id) && rpm_compare(pin, change->version) < 0 &&
         (here == NULL || rpm_compare(here->version, pin) < 0))) {
        rpm_add_id(chosen, id);
    }
}

/* From the plan of all updates to that of this run. */
static bool narrow(struct rpm_task *task, struct rpm_plan *plan)
{
    RPM_LIST fixes = {0}, available = {0}, chosen = {0};
    PKG_WORDS differing = {0}, replaced = {0};
    rpm_plan_losses(&replaced, plan);
    for (uint32_t i = 0; i < plan->changes.count; i++) {
        const char *pin = pkg_pin(task->request, plan->changes.list[i].key);
        if (pin != NULL && strcmp(pin, plan->changes.list[i].version) != 0) {
            pkg_words_say(&differing, "%s", plan->changes.list[i].name);
        }
    }
    if (differing.count == 0 && !goes_by_advisories(task) && task->options.query.count == 0) {
        return true;
    }
    if ((differing.count > 0 && !task->manager->versions(task, &differing, &available)) ||
        (goes_by_advisories(task) && !task->manager->fixes(task, &fixes))) {
        return false;
    }
    if (goes_by_advisories(task) && fixes.count == 0 && plan->changes.count > 0) {
        plugin_say_note("security", "there are updates, but no selected advisory asks for one");
    }
    for (uint32_t i = 0; i < plan->changes.count; i++) {
        const struct rpm_package *change = &plan->changes.list[i];
        const char *pin = pkg_pin(task->request, change->key);
        if (pin != NULL) {
            choose_pinned(task, &available, change, pin, &chosen);
        } else if (is_selected(task, &fixes, change, replaced.count > 0)) {
            rpm_add_copy(&chosen, change);
        }
    }
    rpm_plan_done(plan);
    if (chosen.count > 0 &&
        !task->manager->plan(task, &(struct rpm_batch){.packages = chosen}, plan)) {
        return false;
    }
    say_not_replaced(&replaced, plan);
    return true;
}

/* ---- the offer ---- */

/* A first estimate: rpm counts exactly when the packages are staged, but for the initrd. */
static char *room_lacks(const struct rpm_plan *plan)
{
    struct room room = {0};
    bool kernel = false;
    for (uint32_t i = 0; i < plan->changes.count; i++) {
        kernel = kernel || rpm_is_kernel(plan->changes.list[i].name);
    }
    room_begin(&room);
    room_need(&room, "/var/cache", plan->download, ROOM_SPARE);
    room_need(&room, "/usr", plan->growth, ROOM_SPARE);
    room_need(&room, "/var/lib/rpm", 0, ROOM_SPARE);
    room_need_boot(&room, kernel, kernel);
    return room_end(&room);
}

static void offer_change(const struct rpm_task *task, const struct rpm_package *change)
{
    const struct rpm_package *here = rpm_newest(&task->state.installed, change);
    const char *old = here == NULL ? "" : here->version;
    bool restart = rpm_wants_restart(change->name);
    CAU_OWNED char *title = cau_sentence("%s %s", change->name, change->version);
    CAU_OWNED char *now = cau_sentence("now %s", old);
    plugin_say_update(&(struct wire_update){
        .id = change->id,
        .name = change->key,
        .version = change->version,
        .title = title,
        .description = here == NULL ? "new on this node" : now,
        .size = change->size,
        .restart = restart,
        .long_restart_hint = restart && change->size > PKG_LONG_RESTART,
        .feature_set = pkg_changes_feature_set(change->name, old, change->version),
        .cluster_stack = pkg_replaces_stack(change->name, old),
    });
}

static void offer_repair(const struct rpm_package *package)
{
    CAU_OWNED char *title = cau_sentence("%s %s: repair", package->name, package->version);
    plugin_say_update(&(struct wire_update){
        .id = package->id,
        .name = package->key,
        .version = package->version,
        .title = title,
        .description = "its installation was interrupted, or one of its scripts failed",
        .restart = rpm_wants_restart(package->name),
        .cluster_stack = pkg_replaces_stack(package->name, package->version),
    });
}

static bool look(struct rpm_task *task, struct rpm_plan *ret)
{
    PKG_WORDS losses = {0};
    if (!rpm_refresh(task) || !rpm_check(task, rpm_state_read(&task->state)) ||
        !task->manager->plan(task, NULL, ret) || !say_held(task, ret) || !narrow(task, ret)) {
        return false;
    }
    say_unknown(task);
    say_drift(task, ret);
    rpm_plan_losses(&losses, ret);
    return rpm_check(task, pkg_check_removals(&losses, &task->options));
}

void rpm_scan(struct rpm_task *task)
{
    RPM_PLAN plan = {0};
    if (!look(task, &plan)) {
        plugin_say_failed(task->error, "%s", task->why);
        return;
    }
    CAU_OWNED char *unfit =
        task->request->skip_checks || plan.changes.count == 0 ? NULL : room_lacks(&plan);
    if (unfit != NULL) {
        plugin_say_unfit(unfit);
        return;
    }
    for (uint32_t i = 0; i < plan.changes.count; i++) {
        offer_change(task, &plan.changes.list[i]);
    }
    for (uint32_t i = 0; i < task->state.unfinished.count; i++) {
        if (rpm_newest(&plan.changes, &task->state.unfinished.list[i]) == NULL) {
            offer_repair(&task->state.unfinished.list[i]);
        }
    }
    plugin_say_ok();
}
