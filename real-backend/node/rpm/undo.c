/* The part of dnf and zypper in undoing a run: see packages/undo.h. The context of the manager is a
 * struct rpm_task, and names are NAME.ARCH. */
#include "real-backend/node/rpm/rpm.h"

#include "core/util/file.h"
#include "real-backend/node/base/bootloader.h"
#include "real-backend/node/base/kernel.h"

#include <sys/stat.h>

#define COMPRESSION 4 /* the assumed ratio of a package's installed size to its file */

/* Moves the task's error to the caller, so that it does not fail the request. */
static char *take_error(struct rpm_task *task)
{
    char *why = task->why;
    task->why = NULL;
    cau_replace(&task->log, NULL);
    return why;
}

static void add_package(struct rpm_list *list, const struct undo_package *package)
{
    CAU_OWNED char *id = xasprintf("%s=%s", package->name, package->version);
    rpm_add_id(list, id);
}

static char *list_installed(void *context, const struct undo_record *record, struct undo_list *ret)
{
    (void)record;
    struct rpm_state *state = &((struct rpm_task *)context)->state;
    char *why = rpm_state_read(state);
    why = why != NULL ? why : rpm_find_multiversion(state);
    for (uint32_t i = 0; why == NULL && i < state->installed.count; i++) {
        const struct rpm_package *package = &state->installed.list[i];
        undo_list_add(ret, (struct undo_package){
                               .name = package->key,
                               .version = package->version,
                               .coexists = rpm_has(&state->multiversion, package->id),
                               .unfinished = rpm_has(&state->unfinished, package->id) ||
                                             rpm_has(&state->leftovers, package->id),
                           });
    }
    return why;
}

static char *list_automatic(void *context, struct strv *ret)
{
    struct rpm_task *task = context;
    task->manager->list_dependencies(task, ret);
    return take_error(task);
}

/* Sets task->old_versions to what the repositories have of these packages. */
static bool find_available(struct rpm_task *task, const struct rpm_list *packages)
{
    STRV names = {0};
    for (uint32_t i = 0; i < packages->count; i++) {
        strv_add(&names, packages->list[i].name);
    }
    return names.count == 0 || task->manager->versions(task, &names, &task->old_versions);
}

static void fetch(void *context, const struct undo_record *record, const struct undo_list *wanted)
{
    struct rpm_task *task = context;
    CAU_OWNED char *directory = xasprintf("%s/download", record->directory);
    RPM_LIST packages = {0};
    for (uint32_t i = 0; i < wanted->count; i++) {
        add_package(&packages, &wanted->items[i]);
    }
    task->limit_ms = undo_is_follow_on(task->request) ? UNDO_FOLLOW_ON_MS : UNDO_DOWNLOAD_MS;
    bool ok =
        packages.count == wanted->count && task->manager->download(task, &packages, directory);
    task->limit_ms = 0;
    for (uint32_t i = 0; ok && i < packages.count; i++) {
        STRV files = {0};
        CAU_OWNED char *path = undo_file(record, &wanted->items[i]);
        rpm_downloads(&files, directory, &(struct rpm_list){&packages.list[i], 1});
        if (files.count > 0) {
            rename(files.list[0], path);
        }
    }
    cau_remove_tree(directory, false);
    free(take_error(task));
}

/* Runs all scripts of an unfinished package again. dnf would need a repository for that. */
static bool reinstall(struct rpm_task *task, const struct strv *files)
{
    STRV argv = {0};
    strv_split(&argv, "rpm -i --replacepkgs --oldpackage", " ");
    strv_add_all(&argv, files);
    rpm_call(task, &argv);
    return task->status == 0 || rpm_fail(task, "rpm -i", task->errors);
}

/* The tools succeed even if a script fails. */
static bool check_scripts(struct rpm_task *task, const struct rpm_list *packages)
{
    CAU_OWNED char *output = xasprintf("%s%s", task->output.data, task->errors);
    for (uint32_t i = 0; i < packages->count; i++) {
        if (rpm_script_failure(output, &packages->list[i]) != NULL) {
            return rpm_check(task, xasprintf("a script of %s failed", packages->list[i].id));
        }
    }
    return true;
}

/* Adds the lines that rpm prints about a package or a package file. */
static bool query_files(struct rpm_task *task, const char *command, const char *package,
                        struct strv *ret)
{
    STRV argv = {0};
    strv_split(&argv, command, " ");
    strv_add(&argv, package);
    rpm_call(task, &argv);
    strv_split(ret, task->output.data, "\n");
    return task->status == 0 || rpm_fail(task, command, task->errors);
}

static char *list_kernel_files(void *context, const struct undo_package *new, struct strv *ret)
{
    struct rpm_task *task = context;
    for (uint32_t i = 0; i < task->state.kernels.count; i++) {
        const struct rpm_package *kernel = &task->state.kernels.list[i];
        if (streq(kernel->key, new->name) && streq(kernel->version, new->version)) {
            CAU_OWNED char *name =
                xasprintf("%s-%s.%s", kernel->name, kernel->version, kernel->arch);
            query_files(task, "rpm -q --list", name, ret);
            break;
        }
    }
    return take_error(task);
}

/* ---- the default kernel ----
 *
 * On Red Hat the kernel that was installed last becomes the default, even an old one that a
 * rollback brings back. Two files beside the record have the default of an earlier moment. */

#define BEFORE_RUN      "default-before-run"
#define BEFORE_ROLLBACK "default-before-rollback"

static bool has_kernel(const struct rpm_task *task, const struct rpm_list *packages)
{
    for (uint32_t i = 0; i < packages->count; i++) {
        if (rpm_is_kernel(&task->state, packages->list[i].name)) {
            return true;
        }
    }
    return false;
}

/* A repeated attempt keeps what the first has saved. */
static void save_default(const char *run, const char *name)
{
    CAU_OWNED char *path = xasprintf(UNDO_ROOT "/%s/%s", run, name);
    bool due = node_has(UNDO_ROOT "/%s/record.json", run) && !node_has("%s", path);
    CAU_OWNED char *release = due ? bootloader_default() : NULL;
    if (release != NULL) {
        node_write(path, release);
    }
}

/* Returns a saved release if it is still installed, malloc'd; else NULL. */
static char *load_default(const char *run, const char *name)
{
    CAU_OWNED char *release = node_read(UNDO_ROOT "/%s/%s", run, name);
    CAU_OWNED char *image = release != NULL ? kernel_image(release) : NULL;
    return image != NULL ? xstrdup(release) : NULL;
}

static bool set_default(struct rpm_task *task, const char *release)
{
    CAU_OWNED char *now = bootloader_default();
    if (release == NULL || streq(now, release)) {
        return true;
    }
    if (bootloader_can_set_default()) {
        return rpm_check(task, bootloader_set_default(release));
    }
    plugin_say_note(
        "undo",
        "the default kernel was %s and is now %s; change it in the boot loader if necessary",
        release, now != NULL ? now : "unknown");
    return true;
}

/* Returns the default before the run, malloc'd, or NULL. Earlier versions did not save it; where
 * installations change the default, the running kernel stands in for it. If neither image is found,
 * grubby decides whether the saved one exists. */
static char *find_earlier_default(const struct undo_plan *plan)
{
    const char *run = plan->run;
    for (uint32_t i = 0; i < plan->runs.count; i++) { /* the oldest that changed a kernel */
        run = node_has(UNDO_ROOT "/%s/" BEFORE_RUN, plan->runs.list[i]) ? plan->runs.list[i] : run;
    }
    char *release = load_default(run, BEFORE_RUN);
    if (release != NULL || !bootloader_can_set_default()) {
        return release;
    }
    struct utsname running;
    kernel_running(&running);
    CAU_OWNED char *image = kernel_image(running.release);
    return image != NULL ? xstrdup(running.release) : node_read(UNDO_ROOT "/%s/" BEFORE_RUN, run);
}

/* Moves the default off a kernel that is about to be removed. Afterwards a repeated rollback would
 * find nothing left to do. */
static bool vacate_default(struct rpm_task *task, const struct undo_plan *plan)
{
    STRV files = {0};
    CAU_OWNED char *now = bootloader_can_set_default() ? bootloader_default() : NULL;
    if (now == NULL) {
        return true;
    }
    for (uint32_t i = 0; i < plan->remove.count; i++) {
        if (!rpm_check(task, list_kernel_files(task, &plan->remove.items[i], &files))) {
            return false;
        }
    }
    for (uint32_t i = 0; i < files.count; i++) {
        if (ends_with(files.list[i], now)) {
            CAU_OWNED char *earlier = find_earlier_default(plan);
            return set_default(task, earlier);
        }
    }
    return true;
}

/* The default stays, unless the rollback has removed it. */
static bool restore_default(struct rpm_task *task, const struct undo_plan *plan)
{
    const char *run = plan->run;
    CAU_OWNED char *kept = load_default(run, BEFORE_ROLLBACK);
    CAU_OWNED char *wanted = kept != NULL ? xstrdup(kept) : find_earlier_default(plan);
    if (!set_default(task, wanted)) {
        return false;
    }
    CAU_OWNED char *path = xasprintf(UNDO_ROOT "/%s/" BEFORE_ROLLBACK, run);
    node_unlink(path);
    return true;
}

/* ---- the transaction ---- */

/* A dry run if `ret` is not NULL. */
static bool run_transaction(struct rpm_task *task, const struct undo_plan *plan,
                            struct rpm_plan *ret)
{
    STRV files = {0}, unfinished = {0};
    RPM_LIST packages = {0}, removals = {0};
    for (uint32_t i = 0; i < plan->restore.count; i++) {
        const struct undo_package *old = &plan->restore.items[i];
        CAU_OWNED char *path = undo_file(&plan->record, old);
        strv_add(old->unfinished ? &unfinished : &files, path);
        add_package(&packages, old);
    }
    for (uint32_t i = 0; i < plan->remove.count; i++) {
        add_package(&removals, &plan->remove.items[i]);
    }
    struct rpm_restore transaction = {files, removals};
    bool empty = files.count + removals.count == 0;
    if (ret != NULL) {
        return empty || task->manager->restore(task, &transaction, ret);
    }
    bool kernels = has_kernel(task, &packages) || has_kernel(task, &removals);
    if (kernels) {
        save_default(plan->run, BEFORE_ROLLBACK);
    }
    return (!kernels || vacate_default(task, plan)) && rpm_note_begun(task, &packages, &packages) &&
           (empty ||
            (task->manager->restore(task, &transaction, NULL) && check_scripts(task, &packages))) &&
           (unfinished.count == 0 ||
            (reinstall(task, &unfinished) && check_scripts(task, &packages))) &&
           (!kernels || restore_default(task, plan)) &&
           rpm_note_begun(task, &packages, &(struct rpm_list){0});
}

static char *simulate(void *context, const struct undo_plan *plan, struct strv *installs,
                      struct strv *removals, bool *ret_retryable)
{
    struct rpm_task *task = context;
    RPM_PLAN result = {0};
    if (!run_transaction(task, plan, &result)) {
        *ret_retryable = !result.rejected;
        return take_error(task);
    }
    for (uint32_t i = 0; i < result.changes.count; i++) {
        strv_add(installs, result.changes.list[i].id);
    }
    for (uint32_t i = 0; i < result.removed.count; i++) {
        strv_add(removals, result.removed.list[i].id);
    }
    bool checks = task->request->verb == PLUGIN_SCAN && !task->request->skip_checks;
    return checks ? rpm_room_lacks(&task->state, &result, NULL) : NULL;
}

/* Lists the configuration files of the packages that the run has removed. */
static bool list_configuration(struct rpm_task *task, const struct undo_plan *plan,
                               struct strv *ret)
{
    for (uint32_t i = 0; i < plan->restore.count; i++) {
        const struct undo_package *old = &plan->restore.items[i];
        CAU_OWNED char *path = undo_file(&plan->record, old);
        if (undo_find(&plan->record.after, old->name, NULL) == NULL &&
            !query_files(task, "rpm -qp --configfiles", path, ret)) {
            return false;
        }
    }
    return true;
}

/* When the run removed their packages, rpm renamed those files that were modified. */
static void restore_configuration(const struct strv *files, time_t since)
{
    for (uint32_t i = 0; i < files->count; i++) {
        const char *path = files->list[i];
        CAU_OWNED char *saved = xasprintf("%s.rpmsave", path),
                       *other = xasprintf("%s.rpmnew", path);
        struct stat about;
        if (*path == '/' && lstat(saved, &about) == 0 && about.st_ctime >= since &&
            (rename(path, other) < 0 || rename(saved, path) < 0)) {
            plugin_say_note("undo", "your version of %s is in %s", path, saved);
        }
    }
}

static bool wants_restart(void *context, const char *key)
{
    const char *dot = strrchr(key, '.');
    CAU_OWNED char *name = xstrndup(key, dot != NULL ? (size_t)(dot - key) : strlen(key));
    return rpm_wants_restart(&((struct rpm_task *)context)->state, name);
}

static char *apply(void *context, const struct undo_plan *plan, bool *ret_restart)
{
    struct rpm_task *task = context;
    STRV automatic = {0}, configuration = {0};
    if (!list_configuration(task, plan, &configuration) || !run_transaction(task, plan, NULL)) {
        return take_error(task);
    }
    const char *oldest = plan->runs.list[plan->runs.count - 1];
    restore_configuration(&configuration, undo_phase_began(oldest, UNDO_INSTALLING));
    for (uint32_t i = 0; i < plan->restore.count; i++) {
        const struct undo_package *old = &plan->restore.items[i];
        *ret_restart |= !old->coexists && wants_restart(task, old->name);
        if (old->automatic) {
            strv_add(&automatic, old->name);
        }
    }
    if (automatic.count > 0) {
        task->manager->mark_dependencies(task, &automatic);
    }
    CAU_OWNED char *reason = task->options.need_restart ? task->manager->restart(task) : NULL;
    *ret_restart |= reason != NULL;
    return take_error(task);
}

struct undo rpm_undo(struct rpm_task *task)
{
    static const struct undo_manager manager = {
        .extension = "rpm",
        .provides = {"rpm", "-qp", "--provides"},
        .kernel_paths = {"/lib/modules/", "/usr/lib/modules/", "/boot/vmlinuz-"},
        .configuration_files = rpm_list_configuration,
        .list = list_installed,
        .automatic = list_automatic,
        .fetch = fetch,
        .simulate = simulate,
        .apply = apply,
        .wants_restart = wants_restart,
        .kernel_files = list_kernel_files,
    };
    return (struct undo){task->manager->name, task->request, &manager, task};
}

static uint64_t estimate_installation(const struct rpm_plan *plan)
{
    return plan->growth + COMPRESSION * plan->download;
}

static const char *find_obstacle(const struct rpm_task *task, const struct rpm_plan *plan)
{
    for (uint32_t i = 0; i < plan->changes.count; i++) {
        const struct rpm_package *new = &plan->changes.list[i];
        const struct rpm_package *old = rpm_newest(&task->state.installed, new);
        if (old != NULL && !streq(old->key, new->key)) {
            return "a package changes its architecture";
        }
    }
    return NULL;
}

bool rpm_undo_prepare(struct rpm_task *task, const struct rpm_plan *plan)
{
    CAU_AT_END(undo_staged_clear)
    struct undo_staged staged = {.size = estimate_installation(plan),
                                 .obstacle = find_obstacle(task, plan)};
    struct undo undo = rpm_undo(task);
    for (uint32_t i = 0; i < plan->changes.count; i++) {
        const struct rpm_package *new = &plan->changes.list[i];
        undo_list_add(&staged.installs,
                      (struct undo_package){.name = new->key, .version = new->version});
    }
    for (uint32_t i = 0; i < plan->removed.count; i++) {
        const struct rpm_package *old = &plan->removed.list[i];
        undo_list_add(&staged.removals,
                      (struct undo_package){.name = old->key, .version = old->version});
    }
    if (!rpm_check(task, undo_prepare(&undo, &staged))) {
        return false;
    }
    if (has_kernel(task, &plan->changes)) {
        save_default(task->request->run, BEFORE_RUN);
    }
    return true;
}

bool rpm_undo_find_versions(struct rpm_task *task, const struct rpm_plan *plan)
{
    return !undo_is_predicted(task->request) ||
           (rpm_check(task, rpm_find_multiversion(&task->state)) &&
            find_available(task, &plan->changes) && find_available(task, &plan->removed));
}

char *rpm_undo_predict_all(const struct rpm_task *task, const struct rpm_plan *plan)
{
    if (!undo_is_predicted(task->request) || plan->changes.count == 0) {
        return NULL;
    }
    const char *obstacle = find_obstacle(task, plan);
    return obstacle != NULL
               ? xstrdup(obstacle)
               : undo_predict_space(task->request, 0, estimate_installation(plan), plan->download);
}

char *rpm_undo_predict(const struct rpm_task *task, const struct rpm_plan *plan,
                       const struct rpm_package *change)
{
    const struct rpm_package *old = rpm_newest(&task->state.installed, change);
    if (!undo_is_predicted(task->request)) {
        return NULL;
    }
    if (rpm_is_kernel(&task->state, change->name)) {
        return xstrdup(UNDO_NEW_KERNEL);
    }
    const struct rpm_package *lost = old != NULL && !rpm_has(&task->state.multiversion, old->id) &&
                                             !rpm_has(&task->old_versions, old->id)
                                         ? old
                                         : NULL;
    for (uint32_t i = 0; lost == NULL && i < plan->removed.count; i++) {
        lost =
            rpm_has(&task->old_versions, plan->removed.list[i].id) ? NULL : &plan->removed.list[i];
    }
    if (lost != NULL) {
        return xasprintf(WIRE_OLD_UNAVAILABLE "%s %s", lost->name, lost->version);
    }
    char *why = undo_check_vendor(task->manager->name, task->request, change->key,
                                  old != NULL ? old->version : "", change->version);
    return why != NULL ? why : xstrdup("");
}
