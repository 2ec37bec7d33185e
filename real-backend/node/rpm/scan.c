/* The scan of dnf and zypper: what the tool would do, less what the arguments leave out, at the
 * versions that the run has pinned. See rpm.h.
 *
 *     refresh ─► dry run of all updates ─► choose ─► dry run of the chosen ones ─► offer
 *
 * The second dry run adds what the chosen ones need. */
#include "real-backend/node/rpm/rpm.h"

#include "real-backend/node/packages/facts.h"
#include "real-backend/node/packages/missing.h"
#include "real-backend/node/packages/proxy.h"
#include "real-backend/node/packages/restart.h"

/* ---- notes ---- */

static bool is_installed(const struct rpm_task *task, const char *name)
{
    for (uint32_t i = 0; i < task->state.installed.count; i++) {
        if (strcmp(task->state.installed.list[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}

/* Each approved update of an installed package must be offered, unless the node holds the package
 * or the arguments leave it out. */
static bool check_approved(struct rpm_task *task, const struct rpm_plan *all,
                           const struct strv *held)
{
    const struct pkg_options *options = &task->options;
    RPM_LIST approved = {0};
    STRV missing = {0};
    for (uint32_t i = 0; i < task->request->packages.approved_count; i++) {
        rpm_add_id(&approved, task->request->packages.approved[i]);
    }
    for (uint32_t i = 0; i < approved.count; i++) {
        const struct rpm_package *package = &approved.list[i];
        const struct rpm_package *here = rpm_newest(&task->state.installed, package);
        if (here == NULL || !pkg_is_queried(options, package->name) ||
            !pkg_allows(options, package->name, package->version) ||
            strv_contains(held, package->name)) {
            continue;
        }
        if (!rpm_has(&approved, here->id) && rpm_compare(here->version, package->version) < 0 &&
            rpm_newest(&all->changes, package) == NULL &&
            rpm_newest(&all->removed, package) == NULL) {
            strv_add(&missing, package->id);
        }
    }
    return rpm_check(task, pkg_check_missing_approved(options, &missing));
}

/* `held` also receives the packages that were kept back before any version was hidden. */
static bool say_held(struct rpm_task *task, const struct rpm_plan *all, const struct strv *examined,
                     struct strv *held)
{
    RPM_LIST newer = {0};
    STRV patterns = {0}, kept = {0}, excluded = {0}, unlicensed = {0}, unapproved = {0};
    if (!task->manager->newer(task, all, &newer, &patterns)) {
        return false;
    }
    for (uint32_t i = 0; i < newer.count; i++) {
        const struct rpm_package *package = &newer.list[i];
        const char *name = package->name;
        const struct rpm_package *change = rpm_newest(&all->changes, package);
        bool rejected = rpm_has(&task->hidden, package->id) &&
                        !pkg_allows(&task->options, name, package->version);
        if (rejected || (change != NULL && rpm_compare(change->version, package->version) >= 0) ||
            rpm_newest(&all->removed, package) != NULL || !pkg_is_queried(&task->options, name) ||
            strv_contains(&task->unlicensed, name)) {
            continue;
        }
        strv_add_once(pkg_is_excluded(&task->options, name) ? &excluded
                      : pkg_words_fit(&patterns, name)      ? held
                                                            : &kept,
                      name);
    }
    for (uint32_t i = 0; i < task->frozen.count; i++) {
        const char *name = task->frozen.list[i];
        bool is_new = !is_installed(task, name); /* so something else needs it */
        if (strv_contains(&task->unlicensed, name)) {
            if (pkg_is_queried(&task->options, name) || (is_new && kept.count > 0)) {
                strv_add_once(&unlicensed, name);
            }
        } else if (is_new && pkg_is_queried(&task->options, name)) {
            strv_add_once(&excluded, name);
        }
    }
    for (uint32_t i = 0; i < task->hidden.count; i++) {
        const struct rpm_package *package = &task->hidden.list[i];
        const struct rpm_package *change = rpm_newest(&all->changes, package);
        CAU_OWNED char *id = xasprintf("%s=%s", package->name, package->version);
        if (change != NULL && rpm_compare(change->version, package->version) >= 0) {
            continue;
        }
        if (pkg_is_version_excluded(&task->options, package->name, package->version)) {
            strv_add_once(&excluded, id);
        } else if (!pkg_is_approved(&task->options, package->name, package->version) &&
                   rpm_newest(&task->hidden, package) == package &&
                   pkg_is_queried(&task->options, package->name)) {
            strv_add_once(&unapproved, id);
        }
    }
    pkg_say_names("unapproved", "not approved", &unapproved);
    pkg_say_names("held", "locked or excluded, not updated", held);
    pkg_say_names("kept", "kept back by dependencies, vendor or priority", &kept);
    pkg_say_names("excluded", "excluded from this run", &excluded);
    pkg_say_names("blocked", "a licence must be agreed to (AgreeToLicenses=true)", &unlicensed);
    for (uint32_t i = 0; i < kept.count; i++) {
        if (!strv_contains(examined, kept.list[i])) {
            strv_add(held, kept.list[i]);
        }
    }
    return true;
}

static void add_ids(struct strv *ids, const struct rpm_list *packages)
{
    for (uint32_t i = 0; i < packages->count; i++) {
        strv_addf(ids, "%s=%s", packages->list[i].name, packages->list[i].version);
    }
}

static void report_unmatched(const struct rpm_task *task, const struct rpm_plan *plan)
{
    STRV ids = {0};
    add_ids(&ids, &task->state.installed);
    add_ids(&ids, &plan->changes);
    pkg_report_missing_versions(&task->options, &ids);
    add_ids(&ids, &task->hidden);
    strv_add_all(&ids, &task->frozen);
    pkg_note_unmatched(&task->options, &ids);
}

static bool breaks_pin(const struct rpm_task *task, const struct rpm_package *package)
{
    const char *pin = pkg_pin(task->request, package->key);
    return pin != NULL && strcmp(pin, package->version) != 0;
}

/* Where this node will not end up with the run's version. */
static void find_drift(const struct rpm_task *task, const struct rpm_plan *plan,
                       const struct strv *held, struct pkg_drift *drift)
{
    for (uint32_t i = 0; i < task->state.installed.count; i++) {
        const struct rpm_package *here = &task->state.installed.list[i];
        const char *pin = pkg_pin(task->request, here->key);
        int order = pin == NULL ? 0 : rpm_compare(here->version, pin);
        if (order == 0 || rpm_newest(&task->state.installed, here) != here ||
            rpm_newest(&plan->changes, here) != NULL ||
            strv_contains(&drift->dependents, here->name)) {
            continue;
        }
        if (order < 0 && strv_contains(held, here->name)) {
            strv_add_once(&drift->held, here->name);
        } else if (order < 0 && !strv_contains(&task->frozen, here->name)) {
            pkg_missing_add(drift, here->name, pin);
        } else {
            pkg_drift_add(drift, here->name, here->version, pin);
        }
    }
    for (uint32_t i = 0; i < plan->changes.count; i++) {
        const struct rpm_package *change = &plan->changes.list[i];
        if (breaks_pin(task, change)) {
            pkg_drift_add(drift, change->name, change->version,
                          pkg_pin(task->request, change->key));
        }
    }
}

/* The context of struct pkg_versions. */
struct inventory {
    const struct rpm_task *task;
    const struct rpm_list *updates; /* before Select, Query and the pins have narrowed them */
    const struct strv *held;
};

static bool is_older(const char *version, const char *than)
{
    return rpm_compare(version, than) < 0;
}

/* Does the list have the package in at least that version? NULL matches any. */
static bool has_version(const struct rpm_list *packages, const char *name, const char *version)
{
    for (uint32_t i = 0; i < packages->count; i++) {
        if (streq(packages->list[i].name, name) &&
            (version == NULL || !is_older(packages->list[i].version, version))) {
            return true;
        }
    }
    return false;
}

static bool is_behind(const void *context, const char *name, const char *version)
{
    const struct inventory *inventory = context;
    const struct rpm_list *installed = &inventory->task->state.installed;
    return has_version(installed, name, NULL) && !has_version(installed, name, version);
}

/* Here `updates` are those that the scan offers. */
static bool lacks_version(const void *context, const char *name, const char *version, bool planned)
{
    const struct inventory *inventory = context;
    return is_behind(context, name, version) &&
           !(planned && has_version(inventory->updates, name, version));
}

static bool is_offered_or_held(const void *context, const char *name, const char *version)
{
    const struct inventory *inventory = context;
    return strv_contains(inventory->held, name) || has_version(inventory->updates, name, version) ||
           has_version(&inventory->task->hidden, name, version);
}

static void say_not_replaced(const struct strv *replaced, const struct rpm_plan *plan)
{
    STRV losses = {0}, kept = {0};
    rpm_plan_losses(&losses, plan);
    for (uint32_t i = 0; i < replaced->count; i++) {
        if (!strv_contains(&losses, replaced->list[i])) {
            strv_add(&kept, replaced->list[i]);
        }
    }
    pkg_say_names("kept", "replaced by a package that this run does not select", &kept);
}

/* ---- choosing ---- */

/* Adds those that Exclude fits to the frozen names. True if one was not among them. */
static bool freeze_excluded(struct rpm_task *task, const struct rpm_list *packages)
{
    uint32_t before = task->frozen.count;
    for (uint32_t i = 0; i < packages->count; i++) {
        if (pkg_is_excluded(&task->options, packages->list[i].name)) {
            strv_add_once(&task->frozen, packages->list[i].name);
        }
    }
    return task->frozen.count > before;
}

/* Turns ids from a scan, NAME.ARCH=VERSION, into NAME=VERSION. All architectures of a package are
 * updated together. Names may contain dots, so only an architecture of this node is removed. */
static void strip_architectures(struct strv *patterns, const struct rpm_list *installed)
{
    for (uint32_t i = 0; i < patterns->count; i++) {
        char *pattern = patterns->list[i], *equals = strchr(pattern, '=');
        char *dot = equals == NULL ? NULL : memrchr(pattern, '.', (size_t)(equals - pattern));
        if (dot == NULL) {
            continue;
        }
        CAU_OWNED char *arch = xstrndup(dot + 1, (size_t)(equals - dot - 1));
        bool known = streq(arch, "noarch") || streq(arch, "i686");
        for (uint32_t k = 0; k < installed->count && !known; k++) {
            known = streq(arch, installed->list[k].arch);
        }
        if (known) {
            memmove(dot, equals, strlen(equals) + 1);
        }
    }
}

/* Hides the rejected versions of those `changes` whose names are not yet `examined`. Versions newer
 * than the tool's choice are hidden too: it passed them over, for instance by priority. */
static bool hide_versions(struct rpm_task *task, const struct rpm_list *changes,
                          struct strv *examined)
{
    STRV names = {0};
    RPM_LIST available = {0};
    for (uint32_t i = 0; i < changes->count; i++) {
        const char *name = changes->list[i].name;
        if (pkg_has_version_pattern(&task->options, name) && !strv_contains(examined, name)) {
            strv_add(&names, name);
            strv_add(examined, name);
        }
    }
    if (names.count > 0 && !task->manager->versions(task, &names, &available)) {
        return false;
    }
    for (uint32_t i = 0; i < available.count; i++) {
        const struct rpm_package *package = &available.list[i];
        const struct rpm_package *here = rpm_newest(&task->state.installed, package);
        const struct rpm_package *choice = rpm_newest(changes, package);
        if (choice != NULL && (here == NULL || rpm_compare(here->version, package->version) < 0) &&
            (!pkg_allows(&task->options, package->name, package->version) ||
             rpm_compare(package->version, choice->version) > 0)) {
            rpm_add_copy(&task->hidden, package);
        }
    }
    return true;
}

/* All updates but the excluded ones. The tools get names, because each reads patterns in its own
 * way, and keep back what needs those. Packages that would be new only show in a plan. */
static bool plan_all(struct rpm_task *task, struct rpm_plan *ret, struct strv *examined)
{
    uint32_t hidden;
    strip_architectures(&task->options.query, &task->state.installed);
    strip_architectures(&task->options.exclude, &task->state.installed);
    strip_architectures(&task->options.approved, &task->state.installed);
    freeze_excluded(task, &task->state.installed);
    do {
        hidden = task->hidden.count;
        rpm_plan_done(ret);
        if (!task->manager->plan(task, NULL, ret) ||
            !hide_versions(task, &ret->changes, examined)) {
            return false;
        }
    } while (freeze_excluded(task, &ret->changes) || task->hidden.count > hidden);
    return true;
}

/* The tools may still replace an excluded package. */
static bool spares_excluded(struct rpm_task *task, const struct rpm_list *touched)
{
    for (uint32_t i = 0; i < touched->count; i++) {
        const char *name = touched->list[i].name;
        if (pkg_is_excluded(&task->options, name)) {
            return rpm_check(task, xasprintf("the selected updates would change %s, which "
                                             "Exclude leaves out",
                                             name));
        }
    }
    return true;
}

/* An older, pinned version may need what the newest does not. */
static bool check_versions(struct rpm_task *task, const struct rpm_list *changes)
{
    for (uint32_t i = 0; i < changes->count; i++) {
        const struct rpm_package *change = &changes->list[i];
        if (!rpm_check(task, pkg_check_allowed(&task->options, change->name, change->version))) {
            return false;
        }
    }
    return true;
}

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
    const struct strv *query = &task->options.query;
    return (here != NULL || (replaced && (query->count > 0 || fix != NULL))) &&
           pkg_is_queried(&task->options, change->name) &&
           (!goes_by_advisories(task) ||
            (fix != NULL &&
             (here == NULL || rpm_brings_fix(change, &task->state.installed, fixes))));
}

/* Takes the pinned version, if it lies between the installed one and the tool's choice. */
static void choose_pinned(const struct rpm_task *task, const struct rpm_list *available,
                          const struct rpm_package *change, const char *pin,
                          struct rpm_list *chosen)
{
    const struct rpm_package *here = rpm_newest(&task->state.installed, change);
    CAU_OWNED char *id = xasprintf("%s=%s", change->key, pin);
    if (strcmp(id, change->id) == 0 || (rpm_has(available, id) && !rpm_has(&task->hidden, id) &&
                                        rpm_compare(pin, change->version) < 0 &&
                                        (here == NULL || rpm_compare(here->version, pin) < 0))) {
        rpm_add_id(chosen, id);
    }
}

static void add_pin_breakers(const struct rpm_task *task, const struct rpm_plan *plan,
                             struct strv *names)
{
    for (uint32_t i = 0; i < plan->changes.count; i++) {
        if (breaks_pin(task, &plan->changes.list[i])) {
            strv_add(names, plan->changes.list[i].name);
        }
    }
}

static bool plan_batch(struct rpm_task *task, const struct rpm_list *batch, struct rpm_plan *plan)
{
    rpm_plan_done(plan);
    return batch->count == 0 ||
           task->manager->plan(task, &(struct rpm_batch){.packages = *batch}, plan);
}

/* The plan of all updates that do not change `names`. */
static bool plan_without(struct rpm_task *task, const struct strv *names, struct rpm_plan *ret)
{
    STRV before = {0};
    strv_add_all(&before, &task->frozen);
    strv_add_all(&task->frozen, names);
    bool ok = task->manager->plan(task, NULL, ret);
    strv_clear(&task->frozen);
    strv_add_all(&task->frozen, &before);
    return ok;
}

/* Plans the chosen packages, without those that need another version of something than the run's:
 * they are what the tool keeps back when that is frozen. If the chosen ones conflict, any of the
 * `differing` packages may be the cause, and only unpinned ones are dropped. */
static bool plan_chosen(struct rpm_task *task, const struct rpm_list *chosen,
                        const struct strv *differing, struct rpm_plan *plan,
                        struct strv *dependents)
{
    RPM_PLAN possible = {0};
    RPM_LIST rest = {0};
    STRV suspects = {0};
    bool conflict = !plan_batch(task, chosen, plan);
    if (conflict) {
        strv_add_all(&suspects, differing);
    } else {
        add_pin_breakers(task, plan, &suspects);
    }
    if (suspects.count == 0) {
        return !conflict;
    }
    cau_replace(&task->why, NULL); /* a conflict that remains is reported again */
    if (!plan_without(task, &suspects, &possible)) {
        return false;
    }
    for (uint32_t i = 0; i < chosen->count; i++) {
        const struct rpm_package *package = &chosen->list[i];
        if (rpm_newest(&possible.changes, package) != NULL ||
            (conflict && pkg_pin(task->request, package->key) != NULL)) {
            rpm_add_copy(&rest, package);
        } else {
            strv_add_once(dependents, package->name);
        }
    }
    return plan_batch(task, &rest, plan);
}

/* From the plan of all updates to that of this run. */
static bool narrow(struct rpm_task *task, struct rpm_plan *plan, struct pkg_drift *drift)
{
    RPM_LIST fixes = {0}, available = {0}, chosen = {0};
    STRV differing = {0}, replaced = {0};
    rpm_plan_losses(&replaced, plan);
    add_pin_breakers(task, plan, &differing);
    if (differing.count == 0 && !goes_by_advisories(task) && task->options.query.count == 0 &&
        !task->options.only_required) {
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
    if (!plan_chosen(task, &chosen, &differing, plan, &drift->dependents)) {
        return false;
    }
    say_not_replaced(&replaced, plan);
    return true;
}

/* ---- the offer ---- */

static void offer_change(const struct rpm_task *task, const struct rpm_plan *plan,
                         const struct rpm_package *change, const struct rpm_list *restart_fixes,
                         const char *no_undo, const struct strv *predicted)
{
    const struct rpm_package *here = rpm_newest(&task->state.installed, change);
    const char *old = here == NULL ? "" : here->version;
    bool restart = rpm_wants_restart(&task->state, change->name) ||
                   rpm_brings_fix(change, &task->state.installed, restart_fixes);
    CAU_OWNED char *title = xasprintf("%s %s", change->name, change->version);
    CAU_OWNED char *now = xasprintf("now %s", old);
    CAU_OWNED char *obstacle = rpm_undo_predict(task, plan, change);
    CAU_OWNED char *published =
        rpm_join_advisories(change, &task->state.installed, &task->security_fixes);
    CAU_OWNED char *advisories =
        pkg_join_advisories(task->request, change->name, change->version, rpm_compare, published);
    plugin_say_update(&(struct wire_update){
        .id = change->id,
        .name = change->key,
        .version = change->version,
        .title = title,
        .description = here == NULL ? "new on this node" : now,
        .previous = old,
        .undo_obstacle = no_undo != NULL ? no_undo : obstacle,
        .security = advisories != NULL,
        .advisories = advisories,
        .size = change->size,
        .restart = restart || pkg_is_restart_predicted(predicted, change->key, old),
        .long_restart_hint = restart && change->size > PKG_LONG_RESTART,
        .feature_set = pkg_changes_feature_set(change->name, old, change->version),
        .cluster_stack = pkg_replaces_stack(change->name, old),
    });
}

static void offer_repair(const struct rpm_state *state, const struct rpm_package *package)
{
    CAU_OWNED char *title = xasprintf("%s %s: repair", package->name, package->version);
    plugin_say_update(&(struct wire_update){
        .id = package->id,
        .name = package->key,
        .version = package->version,
        .previous = package->version,
        .title = title,
        .description = "its installation was interrupted, or one of its scripts failed",
        .restart = rpm_wants_restart(state, package->name),
        .cluster_stack = pkg_replaces_stack(package->name, package->version),
        .unfinished = true,
    });
}

/* A repository that is dead, or that the arguments leave out, may still have the suspects. */
static bool report_withdrawn(struct rpm_task *task)
{
    const struct wire_packages *packages = &task->request->packages;
    RPM_LIST suspects = {0}, available = {0};
    STRV names = {0}, withdrawn = {0}, repositories = {0};
    pkg_argument_list(&repositories, task->request, "Repositories");
    for (uint32_t i = 0; i < packages->suspect_count; i++) {
        if (rpm_add_id(&suspects, packages->suspects[i])) {
            strv_add_once(&names, suspects.list[suspects.count - 1].name);
        }
    }
    if (names.count == 0 || task->dead.count > 0 || repositories.count > 0) {
        return true;
    }
    if (!task->manager->unfiltered_versions(task, &names, &available)) {
        return false;
    }
    for (uint32_t i = 0; i < suspects.count; i++) {
        if (!rpm_has(&available, suspects.list[i].id)) {
            strv_add(&withdrawn, suspects.list[i].id);
        }
    }
    pkg_say_names(WIRE_NOTE_WITHDRAWN, "withdrawn", &withdrawn);
    return true;
}

static bool look(struct rpm_task *task, struct rpm_plan *ret)
{
    STRV losses = {0}, held = {0}, examined = {0};
    CAU_AT_END(pkg_drift_clear) struct pkg_drift drift = {0};
    if (!rpm_refresh(task) || !rpm_check(task, rpm_state_read(&task->state))) {
        return false;
    }
    const struct inventory offered = {task, &ret->changes, &held};
    pkg_find_lacking(&task->options, lacks_version, &offered);
    if (!plan_all(task, ret, &examined) || !say_held(task, ret, &examined, &held) ||
        !check_approved(task, ret, &held) || !rpm_report_essentials(task) ||
        !report_withdrawn(task)) {
        return false;
    }
    RPM_LIST updates = {0};
    for (uint32_t i = 0; i < ret->changes.count; i++) {
        rpm_add_copy(&updates, &ret->changes.list[i]);
    }
    if (!narrow(task, ret, &drift) || !check_versions(task, &ret->changes) ||
        !spares_excluded(task, &ret->removed)) {
        return false;
    }
    report_unmatched(task, ret);
    pkg_report_lacking(&task->options, lacks_version, &offered);
    facts_report_old_indexes(task->manager->indexes);
    find_drift(task, ret, &held, &drift);
    pkg_drift_report(&drift);
    const struct inventory inventory = {task, &updates, &held};
    const struct pkg_versions versions = {"rpm", &inventory, is_older, is_behind,
                                          is_offered_or_held};
    pkg_missing_track(&drift, &versions, task->request, &task->options);
    rpm_plan_losses(&losses, ret);
    return rpm_check(task, pkg_check_removals(&losses, &task->options));
}

void rpm_scan(struct rpm_task *task)
{
    RPM_PLAN plan = {0};
    RPM_LIST restart_fixes = {0};
    struct undo undo = rpm_undo(task);
    undo_report_removals(&undo);
    edits_report(task->request->run, rpm_list_configuration);
    proxy_report_unused_scripts();
    if (!look(task, &plan) || !rpm_undo_find_versions(task, &plan) ||
        (plan.changes.count > 0 &&
         (!task->manager->restart_fixes(task, &restart_fixes) ||
          !task->manager->advisories(task, NULL, &task->security_fixes)))) {
        plugin_say_failed(task->error, "%s", task->why);
        return;
    }
    CAU_OWNED char *unfit = task->request->skip_checks || plan.changes.count == 0
                                ? NULL
                                : rpm_room_lacks(&task->state, &plan, task->request);
    if (unfit != NULL) {
        plugin_say_unfit(unfit);
        return;
    }
    rpm_report_release(&task->state, &plan);
    CAU_OWNED char *no_undo = rpm_undo_predict_all(task, &plan);
    STRV predicted = pkg_predict_restarts(&task->options, plan.changes.count, rpm_list_owners);
    for (uint32_t i = 0; i < plan.changes.count; i++) {
        offer_change(task, &plan, &plan.changes.list[i], &restart_fixes, no_undo, &predicted);
    }
    for (uint32_t i = 0; i < task->state.unfinished.count; i++) {
        const struct rpm_package *package = &task->state.unfinished.list[i];
        if (rpm_newest(&plan.changes, package) == NULL &&
            !pkg_skips_repair(&task->options, task->request, package->name, package->id)) {
            offer_repair(&task->state, package);
        }
    }
    if (plan.changes.count == 0 && task->state.unfinished.count == 0 &&
        task->options.need_restart && pkg_may_offer_restart(task->request, task->manager->name)) {
        CAU_OWNED char *reason = task->manager->restart(task);
        pkg_offer_restart(reason);
    }
    plugin_say_ok();
}
