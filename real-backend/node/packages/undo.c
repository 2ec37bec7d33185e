/* The verbs of a rollback: see undo.h. An update is NAME=VERSION for a package that is restored,
 * and NAME=VERSION- for one that is removed. */
#include "real-backend/node/packages/undo.h"

#include "real-backend/node/base/kernel.h"
#include "real-backend/node/packages/agent_copies.h"

#include <errno.h>
#include <unistd.h>

struct rollback {
    const struct undo *undo;
    const struct pkg_options *options;
    struct undo_plan plan;
    struct undo_list installed;
    struct strv names; /* of all packages in the record */
    struct strv ids;   /* of plan.restore, then of plan.remove */
    char *alternative; /* after a refusal, arguments that select what can be undone; or NULL */
    bool query_failed; /* the error is not a refusal, and `ids` may be incomplete */
};

static void clear_difference(struct rollback *rollback)
{
    undo_list_clear(&rollback->plan.restore);
    undo_list_clear(&rollback->plan.remove);
    undo_list_clear(&rollback->installed);
    strv_clear(&rollback->ids);
}

static bool is_selected(const struct rollback *rollback, const char *name)
{
    return !strv_contains(&rollback->plan.skipped, name);
}

/* Compares the installed packages with the record. */
static char *find_difference(struct rollback *rollback)
{
    struct undo_plan *plan = &rollback->plan;
    const struct undo_list *before = &plan->record.before, *installed = &rollback->installed;
    clear_difference(rollback);
    char *why =
        rollback->undo->manager->list(rollback->undo->context, &plan->record, &rollback->installed);
    rollback->query_failed = why != NULL;
    if (why != NULL) {
        return why;
    }
    for (uint32_t i = 0; i < before->count; i++) {
        struct undo_package old = before->items[i];
        const struct undo_package *now = undo_find(installed, old.name, old.version);
        if ((now == NULL || now->unfinished) && is_selected(rollback, old.name)) {
            old.unfinished = now != NULL;
            undo_list_add(&plan->restore, old);
            strv_addf(&rollback->ids, "%s=%s", old.name, old.version);
        }
    }
    for (uint32_t i = 0; i < plan->record.after.count; i++) {
        const struct undo_package *new = &plan->record.after.items[i];
        const struct undo_package *now = undo_find(installed, new->name, new->version);
        const struct undo_package *old = undo_find(&plan->restore, new->name, NULL);
        if (now != NULL && is_selected(rollback, new->name) &&
            (now->coexists || old == NULL || old->unfinished)) {
            undo_list_add(&plan->remove, *new);
            strv_addf(&rollback->ids, "%s=%s-", new->name, new->version);
        }
    }
    return NULL;
}

static bool is_recorded(const struct undo_record *record, const char *name, const char *version)
{
    return undo_find(&record->before, name, version) != NULL ||
           undo_find(&record->after, name, version) != NULL;
}

static char *check_unchanged(const struct rollback *rollback, const char *name)
{
    const struct undo_record *record = &rollback->plan.record;
    for (uint32_t i = 0; i < rollback->installed.count; i++) {
        const struct undo_package *now = &rollback->installed.items[i];
        if (!now->coexists && streq(now->name, name) && !is_recorded(record, name, now->version)) {
            return xasprintf("%s has changed since, to version %s", name, now->version);
        }
    }
    /* an interrupted transaction may have removed a package in order to install it again */
    if (undo_find(&record->before, name, NULL) != NULL &&
        undo_find(&record->after, name, NULL) != NULL &&
        undo_find(&rollback->installed, name, NULL) == NULL &&
        undo_phase_began(rollback->plan.run, UNDO_RESTORING) == 0) {
        return xasprintf("%s has been removed since", name);
    }
    return NULL;
}

static char *check_restorable(struct rollback *rollback, const struct undo_package *old)
{
    const struct undo *undo = rollback->undo;
    const struct undo_package *now = undo_find(&rollback->installed, old->name, NULL);
    if (old->digest == NULL) {
        return xasprintf("the package file of %s %s was not kept", old->name, old->version);
    }
    CAU_OWNED char *path = undo_file(&rollback->plan.record, old), *digest = undo_digest(path);
    if (digest == NULL && (access(path, F_OK) == 0 || errno != ENOENT)) {
        rollback->query_failed = true;
        return xasprintf("cannot read %s", path);
    }
    if (!streq(digest, old->digest)) {
        return xasprintf("%s is %s", path, digest == NULL ? "missing" : "damaged");
    }
    return now == NULL ? NULL
                       : undo_check_vendor(undo->plugin, undo->request, old->name, old->version,
                                           now->version);
}

/* Returns the message with those of `ids` that `allowed` lacks, or NULL. */
static char *check_subset(const struct strv *ids, const struct strv *allowed, const char *message)
{
    STRV others = {0};
    for (uint32_t i = 0; i < ids->count; i++) {
        const char *id = ids->list[i];
        int removal = ends_with(id, "-");
        if (!strv_contains(allowed, id)) {
            strv_addf(&others, "%s %.*s", removal ? "remove" : "install", (int)strlen(id) - removal,
                      id);
        }
    }
    CAU_OWNED char *names = pkg_name_some(&others);
    return others.count == 0 ? NULL : xasprintf("%s %s", message, names);
}

static char *check_transaction(struct rollback *rollback)
{
    const struct undo *undo = rollback->undo;
    STRV ids = {0}, removals = {0};
    char *why = undo->manager->simulate(undo->context, &rollback->plan, &ids, &removals,
                                        &rollback->query_failed);
    for (uint32_t i = 0; i < rollback->plan.restore.count; i++) {
        if (rollback->plan.restore.items[i].unfinished) { /* simulations do not list repairs */
            strv_add(&ids, rollback->ids.list[i]);
        }
    }
    for (uint32_t i = 0; i < removals.count; i++) {
        strv_addf(&ids, "%s-", removals.list[i]);
    }
    pkg_keep_first(&why, check_subset(&ids, &rollback->ids, "the package manager would also"));
    pkg_keep_first(&why, check_subset(&rollback->ids, &ids, "the package manager would not"));
    return why;
}

static char *check_removable(struct rollback *rollback, const struct undo_package *new)
{
    const struct undo *undo = rollback->undo;
    struct utsname running;
    STRV files = {0};
    kernel_running(&running);
    CAU_OWNED char *error = undo->manager->kernel_files(undo->context, new, &files);
    if (error != NULL) {
        rollback->query_failed = true;
        return xasprintf("%s %s may be the running kernel: %s", new->name, new->version, error);
    }
    for (const char *const *prefix = undo->manager->kernel_paths; *prefix != NULL; prefix++) {
        CAU_OWNED char *path = xasprintf("%s%s", *prefix, running.release);
        if (strv_contains(&files, path)) {
            return xasprintf("%s %s is the running kernel; boot the previous one first", new->name,
                             new->version);
        }
    }
    return NULL;
}

/* Returns why a selected package cannot be undone, whatever its dependencies. */
static char *check_package(struct rollback *rollback, const char *name)
{
    const struct undo_plan *plan = &rollback->plan;
    char *why = check_unchanged(rollback, name);
    for (uint32_t i = 0; why == NULL && i < plan->restore.count; i++) {
        if (streq(plan->restore.items[i].name, name)) {
            why = check_restorable(rollback, &plan->restore.items[i]);
        }
    }
    for (uint32_t i = 0; why == NULL && i < plan->remove.count; i++) {
        if (streq(plan->remove.items[i].name, name)) {
            why = check_removable(rollback, &plan->remove.items[i]);
        }
    }
    return why;
}

/* Plans the selected packages. Sets *ret_rejected if it is the package manager that objects. */
static char *try_selection(struct rollback *rollback, bool *ret_rejected)
{
    *ret_rejected = false;
    char *why = find_difference(rollback);
    for (uint32_t i = 0; why == NULL && i < rollback->names.count; i++) {
        const char *name = rollback->names.list[i];
        why = is_selected(rollback, name) ? check_package(rollback, name) : NULL;
    }
    if (why != NULL || rollback->ids.count == 0) {
        return why;
    }
    why = check_transaction(rollback);
    *ret_rejected = why != NULL && !rollback->query_failed;
    return why;
}

static void remove_name(struct strv *names, const char *name)
{
    struct strv rest = {0};
    for (uint32_t i = 0; i < names->count; i++) {
        if (!streq(names->list[i], name)) {
            strv_add(&rest, names->list[i]);
        }
    }
    strv_clear(names);
    *names = rest;
}

/* A complaint may mention more packages than it needs, so each is tried without. */
static char *drop_unforced(struct rollback *rollback, struct strv *forced)
{
    bool rejected;
    for (uint32_t i = forced->count; i-- > 0;) {
        CAU_OWNED char *name = xstrdup(forced->list[i]);
        strv_add(&rollback->plan.skipped, name);
        CAU_OWNED char *why = try_selection(rollback, &rejected);
        if (why != NULL && rollback->query_failed) {
            return xstrdup(why);
        }
        remove_name(why == NULL ? forced : &rollback->plan.skipped, name);
    }
    return find_difference(rollback);
}

/* Adds skipped packages to the selection for as long as the package manager complains of them. */
static char *add_forced(struct rollback *rollback, const struct pkg_options *options,
                        struct strv *ret_forced)
{
    bool rejected;
    char *why = try_selection(rollback, &rejected);
    while (rejected) {
        STRV more = {0};
        undo_find_obstacles(rollback->undo, options, &rollback->plan, why, &more);
        if (more.count == 0) {
            return why;
        }
        for (uint32_t i = 0; i < more.count; i++) {
            remove_name(&rollback->plan.skipped, more.list[i]);
        }
        strv_add_all(ret_forced, &more);
        cau_replace(&why, try_selection(rollback, &rejected));
    }
    return why;
}

static char *complete_selection(struct rollback *rollback)
{
    STRV forced = {0};
    char *why = add_forced(rollback, rollback->options, &forced);
    if (why == NULL && forced.count > 1) {
        why = drop_unforced(rollback, &forced);
    }
    if (why == NULL && rollback->undo->request->verb == PLUGIN_SCAN) {
        pkg_say_names("undo", "also undone, because of dependencies", &forced);
    }
    return why;
}

/* No dependency removes a kernel with its meta-package. It would stay the default, and cease to be
 * a suspect. */
static char *complete_kernels(struct rollback *rollback)
{
    STRV parts = {0};
    undo_find_kernel_parts(rollback->undo, rollback->options, &rollback->plan, &parts);
    for (uint32_t i = 0; i < parts.count; i++) {
        remove_name(&rollback->plan.skipped, parts.list[i]);
    }
    char *why = parts.count > 0 ? complete_selection(rollback) : NULL;
    if (why == NULL && rollback->undo->request->verb == PLUGIN_SCAN) {
        pkg_say_names("undo", "also undone, as parts of the same kernel", &parts);
    }
    return why;
}

/* ---- undoing a part ---- */

/* What stays as it is when a rollback undoes only what it can. */
struct remainder {
    struct strv blocked, reasons; /* packages that cannot be undone, and a message for each */
    struct strv kernel_parts;     /* other packages of the kernels among them */
    struct strv tied;             /* packages that the package manager does not undo without them */
};

static void remainder_clear(struct remainder *remainder)
{
    strv_clear(&remainder->blocked);
    strv_clear(&remainder->reasons);
    strv_clear(&remainder->kernel_parts);
    strv_clear(&remainder->tied);
}

static void set_skipped(struct rollback *rollback, const struct strv *names)
{
    strv_clear(&rollback->plan.skipped);
    strv_add_all(&rollback->plan.skipped, names);
}

static bool is_planned(const struct rollback *rollback, const char *name)
{
    return undo_find(&rollback->plan.restore, name, NULL) != NULL ||
           undo_find(&rollback->plan.remove, name, NULL) != NULL;
}

/* Selects the whole record, and checks each package. Fails only if a query does. */
static char *find_blocked(struct rollback *rollback, struct remainder *ret)
{
    set_skipped(rollback, NULL);
    char *error = find_difference(rollback);
    for (uint32_t i = 0; error == NULL && i < rollback->names.count; i++) {
        CAU_OWNED char *why = check_package(rollback, rollback->names.list[i]);
        if (rollback->query_failed) {
            return xstrdup(why);
        }
        if (why != NULL) {
            strv_add(&ret->blocked, rollback->names.list[i]);
            strv_add(&ret->reasons, why);
        }
    }
    undo_find_whole_kernels(rollback->undo, &rollback->plan.record, &ret->blocked,
                            &ret->kernel_parts);
    return error;
}

/* Selects as many of `names` as the package manager accepts. Its complaints name the packages that
 * would break, but not their dependencies, so a rejected group is tried in halves. Fails only if a
 * query does. */
static char *select_accepted(struct rollback *rollback, const struct pkg_options *options,
                             const struct strv *names)
{
    STRV skipped = {0}, forced = {0};
    strv_add_all(&skipped, &rollback->plan.skipped);
    for (uint32_t i = 0; i < names->count; i++) {
        remove_name(&rollback->plan.skipped, names->list[i]);
    }
    if (rollback->plan.skipped.count == skipped.count) {
        return NULL;
    }
    char *why = add_forced(rollback, options, &forced);
    if (why == NULL || rollback->query_failed) {
        return why;
    }
    free(why);
    set_skipped(rollback, &skipped);
    if (names->count == 1) {
        return NULL;
    }
    uint32_t half = names->count / 2;
    const struct strv first = {names->list, half}, rest = {names->list + half, names->count - half};
    why = select_accepted(rollback, options, &first);
    return why != NULL ? why : select_accepted(rollback, options, &rest);
}

/* Plans as much as possible of the packages that are not `unwanted`. Fails only if a query does. */
static char *plan_part(struct rollback *rollback, const struct strv *unwanted,
                       struct remainder *ret)
{
    STRV exclude = {0}, candidates = {0}, skipped = {0};
    char *error = find_blocked(rollback, ret);
    if (error != NULL) {
        return error;
    }
    strv_add_all(&exclude, &rollback->options->exclude);
    strv_add_all(&exclude, &ret->blocked);
    strv_add_all(&exclude, &ret->kernel_parts);
    for (uint32_t i = 0; i < rollback->names.count; i++) {
        const char *name = rollback->names.list[i];
        if (strv_contains(&exclude, name) || is_planned(rollback, name)) {
            strv_add(&skipped, name);
        }
        if (!strv_contains(&exclude, name) && is_planned(rollback, name) &&
            !strv_contains(unwanted, name)) {
            strv_add(&candidates, name);
        }
    }
    set_skipped(rollback, &skipped);
    error = select_accepted(rollback, &(struct pkg_options){.exclude = exclude}, &candidates);
    for (uint32_t i = 0; i < candidates.count; i++) {
        if (!is_selected(rollback, candidates.list[i])) {
            strv_add(&ret->tied, candidates.list[i]);
        }
    }
    return error != NULL ? error : find_difference(rollback);
}

/* Returns the name of the phase in which this rollback, and no earlier one, restores packages. */
static char *own_phase(const struct rollback *rollback)
{
    return xasprintf(UNDO_RESTORING "-%s", rollback->undo->request->run);
}

/* Plans what can be undone despite a refusal, and reports the rest. The refusal stands if that is
 * nothing, except in the scan that follows this rollback's own installation. */
static char *keep_remainder(struct rollback *rollback, const struct strv *unwanted,
                            const char *refusal)
{
    CAU_AT_END(remainder_clear) struct remainder remainder = {0};
    CAU_OWNED char *phase = own_phase(rollback);
    char *error = plan_part(rollback, unwanted, &remainder);
    if (error != NULL) {
        return error;
    }
    if (rollback->ids.count == 0 && undo_phase_began(rollback->plan.run, phase) == 0) {
        return xstrdup(refusal);
    }
    for (uint32_t i = 0; i < remainder.reasons.count; i++) {
        plugin_say_note("no-undo", "not undone: %s", remainder.reasons.list[i]);
    }
    pkg_say_names("no-undo", "not undone, as parts of the same kernel", &remainder.kernel_parts);
    pkg_say_names("no-undo", "not undone, because of dependencies or holds", &remainder.tied);
    return NULL;
}

/* Selects only what the scan has offered, so that the later steps need not search for it again. */
static void select_requested(struct rollback *rollback)
{
    const struct plugin_request *request = rollback->undo->request;
    set_skipped(rollback, &rollback->names);
    for (uint32_t i = 0; i < request->update_count; i++) {
        const char *id = request->updates[i].id;
        CAU_OWNED char *name = xstrndup(id, strcspn(id, "="));
        remove_name(&rollback->plan.skipped, name);
    }
}

/* Sets rollback->alternative to the arguments with which a part of a refused selection works. */
static void find_alternative(struct rollback *rollback, const struct strv *unwanted)
{
    CAU_AT_END(remainder_clear) struct remainder remainder = {0};
    CAU_OWNED char *error = plan_part(rollback, unwanted, &remainder);
    rollback->query_failed = false; /* the refusal stands */
    if (error != NULL || rollback->ids.count == 0) {
        return;
    }
    bool queries = rollback->options->query.count > 0;
    STRV names = {0};
    for (uint32_t i = 0; i < rollback->names.count; i++) {
        const char *name = rollback->names.list[i];
        if (queries ? is_planned(rollback, name) : !is_selected(rollback, name)) {
            strv_add(&names, name);
        }
    }
    const char *anyway = plugin_argument(rollback->undo->request, "UndoAnyway", "");
    CAU_OWNED char *list = strv_join(&names, ",");
    rollback->alternative = xasprintf("%s=%s%s%s", queries ? "Query" : "Exclude", list,
                                      *anyway != '\0' ? ";UndoAnyway=" : "", anyway);
}

/* ---- the verbs ---- */

static bool is_partial(const struct rollback *rollback)
{
    return streq(plugin_argument(rollback->undo->request, UNDO_PARTLY, ""), "true");
}

static char *plan_selection(struct rollback *rollback)
{
    const struct plugin_request *request = rollback->undo->request;
    bool partly = is_partial(rollback);
    STRV unwanted = {0};
    if (partly && request->verb != PLUGIN_SCAN) {
        select_requested(rollback);
        return complete_selection(rollback);
    }
    strv_add_all(&unwanted, &rollback->plan.skipped);
    char *why = complete_selection(rollback);
    why = why != NULL ? why : complete_kernels(rollback);
    if (why == NULL || rollback->query_failed || request->verb != PLUGIN_SCAN) {
        return why;
    }
    if (partly) {
        cau_replace(&why, keep_remainder(rollback, &unwanted, why));
    } else {
        find_alternative(rollback, &unwanted);
    }
    return why;
}

/* Are the packages of the record still as they were when the run staged its updates? */
static bool is_unchanged(struct rollback *rollback)
{
    CAU_OWNED char *why = find_difference(rollback);
    bool unchanged = why == NULL && rollback->ids.count == 0;
    clear_difference(rollback);
    return unchanged;
}

/* Loads the record of plan->run. Clears *installed if the run has installed nothing here. */
static char *load_record(struct rollback *rollback, bool *installed)
{
    struct undo_plan *plan = &rollback->plan;
    int rc = undo_record_load(&plan->record, plan->run);
    if (rc == -EINVAL) {
        return xstrdup("the argument Undo must be the complete id of a run");
    }
    char *why = undo_store_check(plan->run);
    if (why != NULL) {
        return why;
    }
    if (undo_phase_began(plan->run, UNDO_INSTALLING) == 0 &&
        !plugin_kept_changes(plan->run, rollback->undo->plugin)) {
        bool only_restarted = plugin_kept_any(plan->run, rollback->undo->plugin);
        bool only_staged = rc == 0 && plan->record.after.count > 0 && is_unchanged(rollback);
        bool lost = !only_restarted && !only_staged;
        if (lost && !streq(plan->run, plugin_argument(rollback->undo->request, PLUGIN_UNDO, ""))) {
            return xstrdup("the node has no record of it"); /* the coordinator checks only Undo */
        }
        plugin_say_note(lost ? PLUGIN_NO_RECORD : "undo",
                        "this node has no record of an installation in run %.8s", plan->run);
        *installed = false;
        return NULL;
    }
    if (rc == -ENOENT) {
        return xstrdup("its old packages were not kept, or have been deleted");
    }
    if (rc == -EIO) {
        rollback->query_failed = true;
        return xasprintf("cannot read %s/record.json", plan->record.directory);
    }
    if (rc < 0) {
        return xasprintf("%s/record.json is damaged, or from a newer version of Caucus",
                         plan->record.directory);
    }
    return plan->record.obstacle != NULL ? xstrdup(plan->record.obstacle) : NULL;
}

/* Lists the runs that the request undoes on this node, newest first. */
static void list_runs(const struct plugin_request *request, struct strv *ret)
{
    STRV items = {0};
    pkg_argument_list(&items, request, UNDO_RUNS);
    for (uint32_t i = 0; i < items.count; i++) {
        char *node = items.list[i];
        const char *run = strsep(&node, "@");
        if (streq(node, request->node)) {
            strv_add(ret, run);
        }
    }
    if (ret->count == 0) {
        strv_add(ret, plugin_argument(request, PLUGIN_UNDO, ""));
    }
}

/* Merges the records of the runs into the plan. After an error, plan->run is the run concerned. */
static char *merge_records(struct rollback *rollback, const struct strv *runs)
{
    struct undo_plan *plan = &rollback->plan;
    struct undo_record merged = {0};
    char *why = NULL;
    for (uint32_t i = 0; why == NULL && i < runs->count; i++) {
        bool installed = true;
        plan->run = runs->list[i];
        why = load_record(rollback, &installed);
        if (why == NULL && installed) {
            undo_record_merge(&merged, &plan->record);
            strv_add(&plan->runs, plan->run);
        }
        undo_record_clear(&plan->record);
        bool has_others = plan->runs.count > 0 || i + 1 < runs->count;
        if (why != NULL && !rollback->query_failed && is_partial(rollback) && has_others) {
            plugin_say_note("no-undo", "not undone: run %.8s: %s", plan->run, why);
            cau_replace(&why, NULL);
        }
    }
    plan->record = merged;
    if (why == NULL && plan->runs.count > 0) {
        plan->run = plan->runs.list[0];
    }
    return why;
}

static char *make_plan(struct rollback *rollback, const struct strv *runs)
{
    struct undo_plan *plan = &rollback->plan;
    char *why = merge_records(rollback, runs);
    if (why != NULL || plan->runs.count == 0) {
        return why;
    }
    undo_list_names(&plan->record, &rollback->names);
    why = undo_select(rollback->undo, rollback->options, plan);
    return why != NULL ? why : plan_selection(rollback);
}

static void offer_change(const char *id, const char *name, const char *previous,
                         const char *version, bool restart)
{
    CAU_OWNED char *title = *version != '\0' ? xasprintf("restore %s %s", name, version)
                                             : xasprintf("remove %s %s", name, previous);
    plugin_say_update(&(struct wire_update){
        .id = id,
        .name = name,
        .previous = previous,
        .version = version,
        .title = title,
        .restart = restart,
        .cluster_stack = pkg_replaces_stack(name, previous),
    });
}

static void offer_plan(const struct rollback *rollback)
{
    const struct undo *undo = rollback->undo;
    const struct undo_plan *plan = &rollback->plan;
    for (uint32_t i = 0; i < rollback->ids.count; i++) {
        const char *id = rollback->ids.list[i];
        if (i < plan->restore.count) {
            const struct undo_package *old = &plan->restore.items[i];
            const struct undo_package *now = undo_find(&rollback->installed, old->name, NULL);
            offer_change(id, old->name, now == NULL || old->coexists ? "" : now->version,
                         old->version,
                         !old->coexists && undo->manager->wants_restart(undo->context, old->name));
        } else {
            const struct undo_package *new = &plan->remove.items[i - plan->restore.count];
            offer_change(id, new->name, new->version, "", false);
        }
    }
}

static const char *oldest_run(const struct undo_plan *plan)
{
    return plan->runs.count > 0 ? plan->runs.list[plan->runs.count - 1] : "";
}

/* An old package brings back its own configuration, not an edit that the update has replaced. */
static void report_edits(const struct rollback *rollback)
{
    CAU_OWNED char *phase = own_phase(rollback);
    const struct undo_plan *plan = &rollback->plan;
    if (plan->runs.count == 0 || undo_phase_began(plan->run, phase) == 0) {
        return;
    }
    edits_report(oldest_run(plan), rollback->undo->manager->configuration_files);
    agent_copies_report(plan->run, rollback->undo->request->run);
}

/* Restores the changed agents of those `packages` that are back at their old version. */
static char *restore_agents(const struct rollback *rollback, const struct undo_list *packages)
{
    char *why = NULL;
    for (uint32_t i = 0; !rollback->query_failed && i < packages->count; i++) {
        const struct undo_package *old = &packages->items[i];
        if (undo_find(&rollback->installed, old->name, old->version) != NULL) {
            pkg_keep_first(&why, agent_copies_restore(old));
        }
    }
    return why;
}

static char *apply_plan(struct rollback *rollback, bool *ret_restart)
{
    const struct undo *undo = rollback->undo;
    STRV requested = {0};
    for (uint32_t i = 0; i < undo->request->update_count; i++) {
        strv_add(&requested, undo->request->updates[i].id);
    }
    char *why =
        check_subset(&rollback->ids, &requested, "besides what was requested, it would have to");
    if (why != NULL || rollback->ids.count == 0) {
        return why;
    }
    why = agent_copies_keep(rollback->plan.run, undo->request->run, undo->manager->extension);
    if (why != NULL) {
        return why;
    }
    pkg_be_patient();
    CAU_OWNED char *phase = own_phase(rollback);
    undo_begin_phase(rollback->plan.run, UNDO_RESTORING);
    undo_begin_phase(rollback->plan.run, phase);
    int rc = undo_remember_selection(rollback->plan.run, rollback->options, &rollback->plan);
    if (rc < 0 && rollback->options->query.count > 0) { /* a repetition could miss a package */
        return xasprintf("the selection cannot be saved in " UNDO_ROOT ": %s", strerror(-rc));
    }
    edits_begin(oldest_run(&rollback->plan), undo->manager->configuration_files);
    why = undo->manager->apply(undo->context, &rollback->plan, ret_restart);
    UNDO_LIST attempted = rollback->plan.restore;
    rollback->plan.restore = (struct undo_list){0};
    pkg_keep_first(&why, find_difference(rollback));
    pkg_keep_first(&why, restore_agents(rollback, &attempted));
    pkg_keep_first(&why,
                   check_subset(&rollback->ids, &(struct strv){0}, "the package manager did not"));
    if (why == NULL) {
        undo_remember_selection(rollback->plan.run, rollback->options, NULL);
    }
    return why;
}

/* A refusal is not retried. The coordinator shortens a long message, but not a note. */
static void refuse(const char *message, const char *alternative)
{
    if (alternative == NULL) {
        plugin_say_unfit(message);
        return;
    }
    CAU_OWNED char *advice =
        xasprintf("to undo the rest, use --cau-plugin-arguments '%s'", alternative);
    CAU_OWNED char *both = xasprintf("%s; %s", message, advice);
    bool fits = strlen(both) < PLUGIN_CAUSE_MAX;
    if (!fits) {
        plugin_say_note("no-undo", "%s", advice);
    }
    plugin_say_unfit(fits ? both : message);
}

bool undo_is_requested(const struct plugin_request *request)
{
    return *plugin_argument(request, PLUGIN_UNDO, "") != '\0';
}

void undo_answer(const struct undo *undo, const struct pkg_options *options)
{
    const struct plugin_request *request = undo->request;
    struct rollback rollback = {.undo = undo, .options = options};
    STRV runs = {0};
    list_runs(request, &runs);
    bool restart = false;
    CAU_OWNED char *why = make_plan(&rollback, &runs);
    bool attempted = why == NULL && request->verb == PLUGIN_INSTALL;
    if (attempted) {
        why = apply_plan(&rollback, &restart);
    } else if (why == NULL && request->verb == PLUGIN_SCAN) {
        offer_plan(&rollback);
    }
    report_edits(&rollback);
    for (uint32_t i = 0; i < request->update_count; i++) {
        const char *id = request->updates[i].id;
        bool done = why == NULL ||
                    (attempted && !rollback.query_failed && !strv_contains(&rollback.ids, id));
        plugin_say_update(
            &(struct wire_update){.id = id,
                                  .outcome = done ? CAU_UPDATE_SUCCEEDED : CAU_UPDATE_FAILED,
                                  .description = done ? NULL : why,
                                  .restart = done && restart});
    }
    CAU_OWNED char *message =
        xasprintf("run %.8s %s undone: %s", rollback.plan.run,
                  attempted ? "was not completely" : "cannot be", wire_text(why));
    if (why == NULL) {
        plugin_say_ok();
    } else if (request->verb == PLUGIN_SCAN && !rollback.query_failed) {
        refuse(message, rollback.alternative);
    } else {
        plugin_say_failed(1, "%s", message);
    }
    clear_difference(&rollback);
    free(rollback.alternative);
    strv_clear(&rollback.names);
    strv_clear(&rollback.plan.runs);
    strv_clear(&rollback.plan.skipped);
    undo_record_clear(&rollback.plan.record);
}
