/* See undo.h. The context of the manager is a struct apt_work. */
#include "real-backend/node/apt/undo.h"

#include "core/util/file.h"
#include "real-backend/node/apt/dpkg_state.h"
#include "real-backend/node/apt/inventory.h"
#include "real-backend/node/apt/ucf.h"

#include <sys/stat.h>
#include <unistd.h>

#define DOWNLOADS APT_ARCHIVES "/partial/caucus" /* apt's unprivileged user can reach it */

/* Without sources apt can use nothing but the kept files. */
#define RESTORE                                                                                    \
    "-oDir::Etc::SourceList=/dev/null -oDir::Etc::SourceParts=/dev/null -oDir::Cache::pkgcache= "  \
    "-oDir::Cache::srcpkgcache= -oAPT::Get::Purge=false "                                          \
    "-q --allow-downgrades --no-install-recommends --reinstall --fix-broken "                      \
    "-oDpkg::Options::=--force-confdef -oDpkg::Options::=--force-confold"

/* Runs a command, and adds the lines of its output to `ret` unless that is NULL. */
static char *run_command(const struct apt_work *work, const char *command,
                         const struct strv *arguments, struct strv *ret)
{
    STRV argv = {0};
    NODE_TOOL tool = {0};
    strv_split(&argv, command, " ");
    strv_add_all(&argv, arguments);
    apt_call(&tool, &argv, work->options, NULL, NULL);
    if (ret != NULL) {
        strv_split(ret, tool.output, "\n");
    }
    return tool.status == 0 ? NULL : apt_sentence(command, &tool);
}

/* A package in its old version counts as unfinished if it has lost files. With `transfers`, so does
 * one that the run did not update, if another package now owns a file of it. */
static bool is_unfinished(const struct undo_record *record, const struct apt_package *package,
                          bool transfers)
{
    const struct undo_package *old = undo_find(&record->before, package->name, package->version);
    if (!streq(package->status, "installed")) {
        return true;
    }
    if (old == NULL) {
        return false;
    }
    CAU_OWNED char *path = undo_file(record, old);
    return transfers && undo_find(&record->after, old->name, NULL) == NULL
               ? apt_inventory_has_transfer(package, path)
               : apt_inventory_has_loss(package, path);
}

static bool any_present(const struct apt_state *state, const struct undo_list *packages)
{
    for (uint32_t i = 0; i < packages->count; i++) {
        const struct apt_package *now = apt_state_find(state, packages->items[i].name);
        if (apt_is_present(now) && streq(now->version, packages->items[i].version)) {
            return true;
        }
    }
    return false;
}

static char *list_installed(void *context, const struct undo_record *record, struct undo_list *ret)
{
    struct apt_work *work = context;
    apt_state_done(&work->state);
    char *why = apt_state_read(&work->state);
    bool updated = any_present(&work->state, &record->after);
    for (uint32_t i = 0; i < work->state.count; i++) {
        const struct apt_package *package = &work->state.list[i];
        if (apt_is_present(package)) {
            undo_list_add(
                ret, (struct undo_package){.name = package->name,
                                           .version = package->version,
                                           .size = package->installed,
                                           .unfinished = is_unfinished(record, package, updated)});
        }
    }
    return why;
}

static char *list_automatic(void *context, struct strv *ret)
{
    return run_command(context, "apt-mark showauto", NULL, ret);
}

/* ---- keeping the old files ---- */

/* apt-get downloads nothing if one version is in no repository, so those are left out. Returns
 * false if some file may be incomplete. */
static bool download(const struct apt_work *work, const struct undo_list *wanted)
{
    STRV names = {0}, rows = {0}, ids = {0}, argv = {0};
    struct stat owner;
    uint64_t size = 0;
    for (uint32_t i = 0; i < wanted->count; i++) {
        strv_add(&names, wanted->items[i].name);
        size += wanted->items[i].size;
    }
    free(run_command(work, "apt-cache madison", &names, &rows));
    for (uint32_t i = 0; i < rows.count; i++) { /* "NAME | VERSION | SOURCE Packages" */
        STRV row = {0};
        strv_split(&row, rows.list[i], " |");
        if (row.count > 2 && ends_with(rows.list[i], "Packages") &&
            undo_find(wanted, row.list[0], row.list[1]) != NULL) {
            strv_addf(&ids, "%s=%s", row.list[0], row.list[1]);
        }
    }
    if (ids.count == 0 || !undo_has_space(APT_ARCHIVES, size) ||
        stat(APT_ARCHIVES "/partial", &owner) < 0 || cau_make_dirs(DOWNLOADS, 0700) < 0 ||
        lchown(DOWNLOADS, owner.st_uid, owner.st_gid) < 0) {
        return false;
    }
    strv_split(&argv, "env -C " DOWNLOADS " apt-get -q download", " ");
    strv_add_all(&argv, &ids);
    NODE_TOOL tool = {.argv = (const char *const *)argv.list, .limit_ms = UNDO_DOWNLOAD_MS};
    return node_tool_run(&tool) == 0 && tool.status == 0;
}

static bool succeeds(const char *const *argv)
{
    CAU_OWNED char *output = node_tool_output((struct node_tool){.argv = argv});
    return output != NULL;
}

/* The package's file in one of apt's directories, malloc'd; NULL if it is not there. */
static char *find_file(const char *directory, const struct apt_package *package)
{
    const char *version = package->version, *colon = strchr(version, ':');
    CAU_OWNED char *escaped =
        colon == NULL ? xstrdup(version)
                      : xasprintf("%.*s%%3a%s", (int)(colon - version), version, colon + 1);
    CAU_OWNED char *path =
        xasprintf("%s/%.*s_%s_%s.deb", directory, (int)strcspn(package->name, ":"), package->name,
                  escaped, package->arch);
    return access(path, R_OK) == 0 ? xstrdup(path) : NULL;
}

static bool copy_original(const struct apt_package *package, bool downloaded, const char *path)
{
    CAU_OWNED char *file = downloaded ? find_file(DOWNLOADS, package) : NULL;
    if (file == NULL) {
        file = find_file(APT_ARCHIVES, package);
        if (file == NULL ||
            !succeeds((const char *const[]){"dpkg-deb", "--contents", file, NULL})) {
            return false;
        }
    }
    if (link(file, path) == 0 || succeeds((const char *const[]){"cp", file, path, NULL})) {
        return true;
    }
    unlink(path);
    return false;
}

static void fetch(void *context, const struct undo_record *record, const struct undo_list *wanted)
{
    const struct apt_work *work = context;
    bool downloaded = !undo_is_follow_on(work->request) && download(work, wanted);
    for (uint32_t i = 0; i < wanted->count && !node_canceled(); i++) {
        const struct undo_package *old = &wanted->items[i];
        const struct apt_package *package = apt_state_find(&work->state, old->name);
        CAU_OWNED char *path = undo_file(record, old);
        if (package != NULL && streq(package->version, old->version) &&
            apt_inventory_save(package, path) && !copy_original(package, downloaded, path) &&
            streq(package->status, "installed")) {
            apt_rebuild(package, path);
        }
    }
    cau_remove_tree(DOWNLOADS, false);
}

/* Does "NAME[:ARCH] [(OPERATOR VERSION)]" match the package? A failed comparison counts as yes. */
static bool matches_relation(const struct apt_package *package, const char *relation)
{
    size_t length = strcspn(relation, " :(");
    if (strcspn(package->name, ":") != length || strncmp(package->name, relation, length) != 0) {
        return false;
    }
    STRV words = {0};
    strv_split(&words, relation, " ()");
    if (words.count != 3) {
        return true;
    }
    const char *const argv[] = {"dpkg",        "--compare-versions", package->version,
                                words.list[1], words.list[2],        NULL};
    NODE_TOOL tool = {.argv = argv};
    return node_tool_run(&tool) < 0 || tool.status != 1;
}

/* Adds the installed packages that a field Replaces matches in the output of apt-cache show. */
static void find_donors(const struct apt_state *state, const char *output, struct strv *ret)
{
    STRV relations = {0};
    const char *line;
    for (size_t size; next_line(&output, &line, &size);) {
        const char *value = skip_prefix(line, "Replaces:");
        if (value != NULL) {
            strv_split_n(&relations, value, strcspn(value, "\n"), ",");
        }
    }
    for (uint32_t i = 0; i < relations.count; i++) {
        const char *relation = relations.list[i] + strspn(relations.list[i], " ");
        for (uint32_t k = 0; k < state->count; k++) {
            if (matches_relation(&state->list[k], relation)) {
                strv_add_once(ret, state->list[k].name);
            }
        }
    }
}

/* Sets the sizes of the changes, and lists their donors. */
static bool read_metadata(const struct apt_work *work, struct apt_changes *changes,
                          struct strv *ret_donors)
{
    STRV ids = {0};
    uint32_t failures = 0;
    for (uint32_t i = 0; i < changes->count; i++) {
        strv_addf(&ids, "%s=%s", changes->list[i].name, changes->list[i].version);
    }
    do {
        CAU_OWNED char *output = NULL;
        CAU_OWNED char *error = apt_cache_query(&output, work->options, "show", &ids);
        if (error == NULL) {
            apt_parse_show(output, changes);
            find_donors(&work->state, output, ret_donors);
            return true;
        }
    } while (undo_retry_query(&failures));
    return false;
}

/* ---- restoring them ---- */

/* apt configures such a package in any transaction, but fails if asked to reinstall it. */
static bool only_needs_configuring(const struct apt_work *work, const struct undo_package *old)
{
    const struct apt_package *now = apt_state_find(&work->state, old->name);
    return old->unfinished && dpkg_unfinished(now->status) && !streq(now->status, "half-installed");
}

static void run_transaction(struct node_tool *ret, const struct apt_work *work,
                            const struct undo_plan *plan, const char *command)
{
    STRV argv = {0};
    apt_get(&argv, work->options);
    strv_split(&argv, RESTORE, " ");
    strv_split(&argv, command, " ");
    for (uint32_t i = 0; i < plan->restore.count; i++) {
        CAU_OWNED char *path = undo_file(&plan->record, &plan->restore.items[i]);
        if (!only_needs_configuring(work, &plan->restore.items[i])) {
            apt_inventory_exclude_deleted(&argv, path);
            strv_add(&argv, path);
        }
    }
    for (uint32_t i = 0; i < plan->remove.count; i++) {
        strv_addf(&argv, "%s-", plan->remove.items[i].name);
    }
    apt_call(ret, &argv, work->options, NULL, NULL);
}

/* apt-get has one exit code for all errors. The second text is about held and essential packages.
 */
static bool is_rejection(const struct node_tool *tool)
{
    return strstr(tool->output, "have unmet dependencies") != NULL ||
           strstr(tool->errors, "-y was used without") != NULL;
}

static char *simulate(void *context, const struct undo_plan *plan, struct strv *installs,
                      struct strv *removals, bool *ret_retryable)
{
    const struct apt_work *work = context;
    CAU_AT_END(apt_changes_done) struct apt_changes changes = {0};
    NODE_TOOL tool = {0};
    for (uint32_t i = 0; i < plan->restore.count; i++) {
        CAU_OWNED char *path = undo_file(&plan->record, &plan->restore.items[i]);
        char *why = apt_inventory_check(path, ret_retryable);
        if (why != NULL) {
            return why;
        }
    }
    run_transaction(&tool, work, plan, "-s install");
    if (tool.status != 0) {
        *ret_retryable = !is_rejection(&tool);
        return apt_sentence("apt-get -s install", &tool);
    }
    apt_parse_simulation(&changes, tool.output);
    for (uint32_t i = 0; i < changes.count; i++) {
        struct apt_change *change = &changes.list[i];
        const struct undo_package *old = undo_find(&plan->restore, change->name, NULL);
        change->installed = old != NULL ? old->size : 0;
        strv_addf(installs, "%s=%s", change->name, change->version);
    }
    for (uint32_t i = 0; i < changes.removed.count; i++) {
        const struct apt_package *package = apt_state_find(&work->state, changes.removed.list[i]);
        strv_addf(removals, "%s=%s", changes.removed.list[i],
                  package != NULL ? package->version : "");
    }
    bool checks = work->request->verb == PLUGIN_SCAN && !work->request->skip_checks;
    return checks ? apt_room_lacks(&work->state, &changes, &(struct strv){0}, 0, NULL) : NULL;
}

/* Is it in its old version after the rollback? work->state is that before the transaction. */
static bool ends_up_old(const struct apt_work *work, const struct undo_plan *plan,
                        const struct undo_package *old)
{
    return !strv_contains(&plan->skipped, old->name) ||
           apt_state_has(&work->state, old->name, old->version);
}

static char *restore_marks(const struct apt_work *work, const struct undo_plan *plan)
{
    const struct undo_list *before = &plan->record.before;
    STRV names = {0};
    for (uint32_t i = 0; i < before->count; i++) {
        if (before->items[i].automatic && ends_up_old(work, plan, &before->items[i])) {
            strv_add(&names, before->items[i].name);
        }
    }
    return names.count > 0 ? run_command(work, "apt-mark auto", &names, NULL) : NULL;
}

static char *describe_failure(const struct node_tool *tool)
{
    CAU_AT_END(apt_failures_done) struct apt_failures failures;
    apt_parse_failures(&failures, tool->errors);
    return failures.count > 0 ? apt_failure_cause(&failures.list[0])
                              : apt_sentence("apt-get install", tool);
}

/* This precedes the transaction, because the old maintainer scripts may read the files. */
static char *restore_conffiles(const struct apt_work *work, const struct undo_plan *plan)
{
    char *why = NULL;
    for (uint32_t i = 0; why == NULL && i < plan->restore.count; i++) {
        const struct undo_package *old = &plan->restore.items[i];
        CAU_OWNED char *path = undo_file(&plan->record, old);
        why = apt_inventory_restore(apt_state_find(&work->state, old->name), path);
    }
    return why;
}

static char *install(const struct apt_work *work, const struct undo_plan *plan)
{
    NODE_TOOL tool = {0};
    run_transaction(&tool, work, plan, "install");
    return tool.status == 0 ? NULL : describe_failure(&tool);
}

/* dpkg does not unpack a file while a package that replaces it is installed, and then deletes it
 * with that package. A package that is left without files disappears. */
static char *reinstall_incomplete(const struct apt_work *work, const struct undo_plan *plan)
{
    CAU_AT_END(apt_state_done) struct apt_state state;
    UNDO_LIST incomplete = {0};
    char *why = apt_state_read(&state);
    for (uint32_t i = 0; i < plan->record.before.count; i++) {
        const struct undo_package *old = &plan->record.before.items[i];
        const struct apt_package *package = apt_state_find(&state, old->name);
        const struct undo_package *planned = undo_find(&plan->restore, old->name, NULL);
        if (ends_up_old(work, plan, old) &&
            (package == NULL ||
             is_unfinished(&plan->record, package, planned != NULL && planned->unfinished))) {
            undo_list_add(&incomplete, *old);
        }
    }
    const struct undo_plan again = {.record = plan->record, .restore = incomplete};
    return why != NULL || incomplete.count == 0 ? why : install(work, &again);
}

static char *apply(void *context, const struct undo_plan *plan, bool *ret_restart)
{
    const struct apt_work *work = context;
    char *failure = ucf_prepare(false);
    if (failure != NULL) {
        return failure;
    }
    if (apt_interrupted(
            &work->state)) { /* apt insists on this, even if the bad version fails again */
        free(run_command(work, "dpkg --force-confdef --force-confold --configure -a", NULL, NULL));
    }
    failure = restore_conffiles(work, plan);
    if (failure != NULL) {
        return failure;
    }
    apt_mark_begun(work->options);
    failure = install(work, plan);
    failure = failure != NULL ? failure : reinstall_incomplete(work, plan);
    ucf_finish();
    char *why = restore_marks(work, plan);
    if (failure != NULL) {
        free(why);
        return failure;
    }
    apt_mark_finished();
    CAU_OWNED char *reason = apt_needrestart(work->options);
    *ret_restart = reason != NULL || access("/run/reboot-required", F_OK) == 0;
    return why;
}

static bool wants_restart(void *context, const char *name)
{
    (void)context;
    return apt_wants_restart(name);
}

static char *list_kernel_files(void *context, const struct undo_package *new, struct strv *ret)
{
    const struct apt_work *work = context;
    bool listed = apt_list_kernel_files(apt_state_find(&work->state, new->name), ret);
    return listed || !apt_is_kernel(new->name) ? NULL : xstrdup("dpkg has no list of its files");
}

/* ---- the plug-in's calls ---- */

static struct undo undo_of(struct apt_work *work)
{
    static const struct undo_manager manager = {
        .extension = "deb",
        .provides = {"dpkg-deb", "--show", "--showformat=${Provides}"},
        .kernel_paths = {"/boot/vmlinuz-", "/boot/vmlinux-"},
        .list = list_installed,
        .automatic = list_automatic,
        .fetch = fetch,
        .simulate = simulate,
        .apply = apply,
        .wants_restart = wants_restart,
        .kernel_files = list_kernel_files,
        .configuration_files = apt_list_conffiles,
    };
    return (struct undo){"apt", work->request, &manager, work};
}

void apt_undo_prepare(struct apt_work *work, struct apt_changes *changes)
{
    CAU_AT_END(undo_staged_clear)
    struct undo_staged staged = {.obstacle = work->options->release != NULL ? UNDO_RELEASE : NULL};
    struct undo undo = undo_of(work);
    if (staged.obstacle == NULL && changes->count > 0 &&
        !read_metadata(work, changes, &staged.donors)) {
        staged.obstacle = UNDO_UNKNOWN_DONORS;
    }
    for (uint32_t i = 0; i < changes->count; i++) {
        const struct apt_change *change = &changes->list[i];
        undo_list_add(&staged.installs,
                      (struct undo_package){.name = change->name, .version = change->version});
        staged.size += change->installed;
    }
    for (uint32_t i = 0; i < changes->removed.count; i++) {
        undo_list_add(&staged.removals, (struct undo_package){.name = changes->removed.list[i]});
    }
    pkg_keep_first(&work->why, undo_prepare(&undo, &staged));
}

static bool all_unpacked(const struct apt_state *state, const struct undo_list *packages)
{
    for (uint32_t i = 0; i < packages->count; i++) {
        const struct apt_package *now = apt_state_find(state, packages->items[i].name);
        if (!apt_is_present(now) || !streq(now->version, packages->items[i].version) ||
            streq(now->status, "half-installed")) {
            return false;
        }
    }
    return true;
}

void apt_undo_forget_unchanged(const struct apt_work *work)
{
    UNDO_RECORD record;
    uint32_t kept = 0;
    if (undo_record_load(&record, work->request->run) < 0 ||
        !all_unpacked(&work->state, &record.after)) {
        return; /* the remaining updates may still take files over */
    }
    for (uint32_t i = 0; i < record.before.count; i++) {
        struct undo_package old = record.before.items[i];
        if (!apt_state_has(&work->state, old.name, old.version) ||
            is_unfinished(&record, apt_state_find(&work->state, old.name), true)) {
            record.before.items[kept++] = old;
        }
    }
    if (kept < record.before.count) {
        record.before.count = kept;
        undo_record_save(&record); /* a failure leaves the longer record */
    }
}

void apt_undo_report_removals(const struct plugin_request *request,
                              const struct apt_options *options)
{
    struct apt_work work = {.request = request, .options = options};
    struct undo undo = undo_of(&work);
    undo_report_removals(&undo);
    apt_state_done(&work.state);
}

void apt_undo_answer(const struct plugin_request *request, const struct apt_options *options)
{
    struct apt_work work = {.request = request, .options = options};
    struct undo undo = undo_of(&work);
    undo_answer(&undo, &options->common);
    apt_state_done(&work.state);
}

char *apt_undo_predict_space(const struct plugin_request *request, const struct apt_state *state,
                             const struct apt_changes *changes)
{
    uint64_t files = 0, installation = 0, download = 0;
    for (uint32_t i = 0; i < changes->count; i++) {
        const struct apt_package *old = apt_state_find(state, changes->list[i].name);
        files += apt_is_present(old) ? old->installed : 0;
        installation += changes->list[i].installed;
        download += changes->list[i].size;
    }
    for (uint32_t i = 0; i < changes->removed.count; i++) {
        const struct apt_package *old = apt_state_find(state, changes->removed.list[i]);
        files += apt_is_present(old) ? old->installed : 0;
    }
    return undo_is_predicted(request) && changes->count > 0
               ? undo_predict_space(request, files, installation, download)
               : NULL;
}

char *apt_undo_predict(const struct plugin_request *request, const struct apt_options *options,
                       const struct apt_change *change)
{
    if (!undo_is_predicted(request)) {
        return NULL;
    }
    if (options->release != NULL) {
        return xstrdup(UNDO_RELEASE);
    }
    char *why = undo_check_vendor("apt", request, change->name, change->old, change->version);
    return why != NULL
               ? why
               : xstrdup(*change->old == '\0' && apt_is_kernel(change->name) ? UNDO_NEW_KERNEL
                                                                             : "");
}
