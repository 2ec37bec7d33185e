/* See old_kernels.h. The packages of one kernel are those whose names have its ABI, such as
 * "6.8.0-31" in linux-image-6.8.0-31-generic and zfs-modules-6.8.0-31-generic, and the unneeded
 * packages that depend on them. */
#include "real-backend/node/apt/old_kernels.h"

#include "real-backend/node/apt/inventory.h"
#include "real-backend/node/base/bootloader.h"
#include "real-backend/node/base/kernel.h"
#include "real-backend/node/packages/room.h"
#include "real-backend/node/packages/undo_record.h"
#include "real-backend/protocol/approval.h"

#include <ctype.h>
#include <unistd.h>

#define CHOICE   NODE_STATE "/old-kernels" /* a run's id, then a NAME=VERSION on each line */
#define QUERY_MS 60000

struct choice {
    const struct plugin_request *request;
    const struct apt_options *options;
    const struct apt_state *state;
    const struct strv *allowed; /* NAME=VERSION; NULL allows all */
    struct strv releases;       /* of all installed kernels */
    struct strv needed;         /* releases and dependencies; a kernel that one names must stay */
    struct strv reasons;        /* one for each of `needed` */
    struct strv unneeded;       /* names, according to apt */
    struct strv missing;        /* names of the packages that would mend broken dependencies */
    struct strv names, ids;     /* the packages to remove */
    struct strv removed, kept;  /* releases; each kept one is followed by its reason */
};

static void choice_clear(struct choice *choice)
{
    strv_clear(&choice->releases);
    strv_clear(&choice->needed);
    strv_clear(&choice->reasons);
    strv_clear(&choice->unneeded);
    strv_clear(&choice->missing);
    strv_clear(&choice->names);
    strv_clear(&choice->ids);
    strv_clear(&choice->removed);
    strv_clear(&choice->kept);
}

/* ---- names ---- */

/* Returns the length of a release without its flavour, which begins with a letter. */
static size_t abi_length(const char *release)
{
    size_t length = 0;
    do {
        length += 1 + strcspn(release + length + 1, "-");
    } while (release[length] == '-' && isdigit((unsigned char)release[length + 1]));
    return length;
}

/* Does a name, a release or a list of dependencies have the ABI of `release`? */
static bool has_abi(const char *text, const char *release)
{
    CAU_OWNED char *abi = xstrndup(release, abi_length(release));
    for (const char *at = text; (at = strstr(at, abi)) != NULL; at++) {
        if ((at == text || at[-1] == '-') && !isalnum((unsigned char)at[strlen(abi)])) {
            return true;
        }
    }
    return false;
}

static bool has_kernel(const struct strv *names)
{
    for (uint32_t i = 0; i < names->count; i++) {
        if (apt_is_kernel(names->list[i])) {
            return true;
        }
    }
    return false;
}

static void list_releases(const struct apt_state *state, struct strv *ret)
{
    for (uint32_t i = 0; i < state->count; i++) {
        STRV files = {0};
        if (apt_is_kernel(state->list[i].name) && apt_is_present(&state->list[i])) {
            apt_list_kernel_files(&state->list[i], &files);
        }
        for (uint32_t k = 0; k < files.count; k++) {
            const char *release =
                starts_with(files.list[k], "/boot/vmlinu") ? strchr(files.list[k], '-') : NULL;
            if (release != NULL && release[1] != '\0') {
                strv_add_once(ret, release + 1);
            }
        }
    }
}

/* ---- the kernels that must stay ---- */

/* Is it the newest of its flavour that is older than the running kernel? */
static bool precedes_running(const struct strv *releases, const char *release, const char *running)
{
    for (uint32_t i = 0; i < releases->count; i++) {
        const char *other = releases->list[i];
        if (streq(other + abi_length(other), release + abi_length(release)) &&
            kernel_compare(release, other) < 0 && kernel_compare(other, running) < 0 &&
            !has_abi(other, running)) {
            return false;
        }
    }
    return kernel_compare(release, running) < 0;
}

static void add_needed(struct choice *choice, const char *text, const char *reason)
{
    strv_add(&choice->needed, wire_text(text));
    strv_add(&choice->reasons, reason);
}

/* A trial boot starts the waiting kernel, and falls back to the running one. */
static void add_needed_for_boot(struct choice *choice)
{
    struct utsname running;
    kernel_running(&running);
    CAU_OWNED char *waiting = kernel_waiting(&running), *next = bootloader_next();
    CAU_OWNED char *usual = bootloader_default();
    add_needed(choice, running.release, "is running");
    add_needed(choice, waiting, "waits for a restart");
    add_needed(choice, next, "boots next");
    add_needed(choice, usual, "boots by default");
    for (uint32_t i = 0; i < choice->releases.count; i++) {
        if (precedes_running(&choice->releases, choice->releases.list[i], running.release)) {
            add_needed(choice, choice->releases.list[i], "is the fallback");
        }
    }
}

/* A rollback restores the old meta-packages, and each of them depends on its kernel. Returns NULL,
 * or a malloc'd message if that cannot be read. */
static char *add_needed_for_rollback(struct choice *choice, const char *run)
{
    UNDO_RECORD record;
    undo_record_load(&record, run);
    for (uint32_t i = 0; i < record.before.count; i++) {
        CAU_OWNED char *path = undo_file(&record, &record.before.items[i]);
        if (access(path, F_OK) != 0) {
            continue;
        }
        const char *const argv[] = {"dpkg-deb", "--field", path, "Package", "Depends", NULL};
        CAU_OWNED char *fields =
            node_tool_output((struct node_tool){.argv = argv, .limit_ms = QUERY_MS});
        if (fields == NULL) {
            return xasprintf("cannot read which kernel a rollback needs from %s", path);
        }
        add_needed(choice, fields, "is needed for a rollback");
    }
    return NULL;
}

static void add_needed_for_update(struct choice *choice, const struct strv *names)
{
    for (uint32_t i = 0; i < names->count; i++) {
        add_needed(choice, names->list[i], "is being updated");
    }
}

/* Returns why the kernel whose ABI is that of `release` is needed, or NULL. */
static const char *find_need(const struct choice *choice, const char *release)
{
    for (uint32_t i = 0; i < choice->needed.count; i++) {
        if (has_abi(choice->needed.list[i], release)) {
            return choice->reasons.list[i];
        }
    }
    return NULL;
}

/* ---- choosing ---- */

/* Asks apt what is unneeded, and what an interrupted installation still lacks. Returns NULL or a
 * malloc'd message. */
static char *list_unneeded(struct choice *choice)
{
    CAU_AT_END(apt_changes_done) struct apt_changes changes = {0};
    const struct apt_options options = {.common = choice->options->common,
                                        .fix_broken = apt_interrupted(choice->state)};
    char *error = apt_simulate(&changes, &options, "autoremove", NULL, false);
    strv_add_all(&choice->unneeded, &changes.removed);
    apt_changes_list_names(&changes, &choice->missing);
    return error;
}

/* Lists the packages that apt would remove with `names`. It accepts that request only together with
 * the missing packages. Returns NULL or a malloc'd message. */
static char *simulate_removal(const struct choice *choice, const struct strv *names,
                              struct strv *ret)
{
    CAU_AT_END(apt_changes_done) struct apt_changes changes = {0};
    const struct apt_options options = {.common = choice->options->common};
    STRV arguments = {0};
    strv_add_all(&arguments, &choice->missing);
    for (uint32_t i = 0; i < names->count; i++) {
        strv_addf(&arguments, "%s-", names->list[i]);
    }
    char *error = apt_simulate(&changes, &options, "install", &arguments, true);
    strv_add_all(ret, &changes.removed);
    for (uint32_t i = 0; error == NULL && i < changes.count; i++) {
        if (!strv_contains(&choice->missing, changes.list[i].name)) {
            error = xasprintf("apt would install %s instead", changes.list[i].name);
        }
    }
    return error;
}

static bool belongs_to_needed_kernel(const struct choice *choice, const char *name)
{
    for (uint32_t i = 0; i < choice->releases.count; i++) {
        const char *release = choice->releases.list[i];
        if (has_abi(name, release) && find_need(choice, release) != NULL) {
            return true;
        }
    }
    return false;
}

/* Returns why the administrator wants a package to stay, or NULL. */
static const char *find_protection(const struct choice *choice, const struct apt_package *package)
{
    return streq(package->want, "hold")                               ? "on hold"
           : pkg_is_excluded(&choice->options->common, package->name) ? "excluded"
                                                                      : NULL;
}

/* Lists the unneeded packages that have a kernel's ABI. Returns NULL, or why the kernel stays. */
static char *list_own_packages(const struct choice *choice, const char *release, struct strv *ret)
{
    for (uint32_t i = 0; i < choice->state->count; i++) {
        const struct apt_package *package = &choice->state->list[i];
        if (!apt_is_present(package) || !has_abi(package->name, release)) {
            continue;
        }
        const char *protection = find_protection(choice, package);
        if (protection != NULL) {
            return xasprintf("has %s %s", package->name, protection);
        }
        if (strv_contains(&choice->unneeded, package->name)) {
            strv_add(ret, package->name);
        } else if (apt_is_kernel(package->name)) {
            return xstrdup("is kept by apt-get autoremove");
        }
    }
    return ret->count > 0 ? NULL : xstrdup("is kept by apt-get autoremove");
}

/* Adds the packages of one kernel to the choice. Returns NULL, or why the kernel stays. */
static char *choose_kernel(struct choice *choice, const char *release)
{
    STRV own = {0}, names = {0}, ids = {0};
    const char *need = find_need(choice, release);
    char *reason = need != NULL ? xstrdup(need) : list_own_packages(choice, release, &own);
    if (reason != NULL) {
        return reason;
    }
    CAU_OWNED char *error = simulate_removal(choice, &own, &names);
    if (error != NULL) {
        return xasprintf("cannot be removed (%s)", error);
    }
    for (uint32_t i = 0; i < names.count; i++) {
        const struct apt_package *package = apt_state_find(choice->state, names.list[i]);
        if (package == NULL || !strv_contains(&choice->unneeded, package->name) ||
            find_protection(choice, package) != NULL ||
            belongs_to_needed_kernel(choice, package->name)) {
            return xasprintf("is needed by %s", names.list[i]);
        }
        strv_addf(&ids, "%s=%s", package->name, package->version);
        if (choice->allowed != NULL && !strv_contains(choice->allowed, ids.list[i])) {
            return xstrdup("is not among the plan's removals");
        }
    }
    for (uint32_t i = 0; i < names.count; i++) {
        strv_add_once(&choice->names, names.list[i]);
        strv_add_once(&choice->ids, ids.list[i]);
    }
    return NULL;
}

/* Fills in the choice. Returns NULL, or a malloc'd message if it is unknown which kernels are
 * needed. Nothing is chosen then. */
static char *choose(struct choice *choice)
{
    const struct plugin_request *request = choice->request;
    STRV runs = {0};
    list_releases(choice->state, &choice->releases);
    if (choice->releases.count < 2) {
        return NULL;
    }
    char *error = list_unneeded(choice);
    add_needed_for_boot(choice);
    undo_store_list_kept(request->run, request->packages.keep_earlier, &runs);
    for (uint32_t i = 0; error == NULL && choice->unneeded.count > 0 && i < runs.count; i++) {
        error = add_needed_for_rollback(choice, runs.list[i]);
    }
    for (uint32_t i = 0; error == NULL && i < choice->releases.count; i++) {
        const char *release = choice->releases.list[i];
        CAU_OWNED char *reason = choose_kernel(choice, release);
        if (reason == NULL) {
            strv_add(&choice->removed, release);
        } else {
            strv_addf(&choice->kept, "%s %s", release, reason);
        }
    }
    return error;
}

/* Returns whether old kernels make way for the packages with these names. */
static bool needs_space(const struct apt_state *state, const struct strv *installs,
                        const struct strv *repairs)
{
    return has_kernel(installs) || has_kernel(repairs) ||
           apt_boot_is_short(state, installs, repairs, 0);
}

/* ---- the stored choice ---- */

/* Sorts the packages that this run has chosen by whether they are still installed. */
static void load_choice(const char *run, const struct apt_state *state, struct strv *ret_pending,
                        struct strv *ret_removed)
{
    CAU_OWNED char *text = node_read(CHOICE);
    STRV lines = {0};
    strv_split(&lines, wire_text(text), "\n");
    for (uint32_t i = 1; i < lines.count && streq(lines.list[0], run); i++) {
        CAU_OWNED char *name = xstrndup(lines.list[i], strcspn(lines.list[i], "="));
        bool is_present = apt_is_present(apt_state_find(state, name));
        strv_add(is_present ? ret_pending : ret_removed, lines.list[i]);
    }
}

/* Replaces the pending packages by `ids`. */
static bool save_choice(const char *run, const struct apt_state *state, const struct strv *ids)
{
    STRV pending = {0}, lines = {0};
    strv_add(&lines, run);
    load_choice(run, state, &pending, &lines);
    strv_add_all(&lines, ids);
    CAU_OWNED char *text = strv_join(&lines, "\n");
    return *run == '\0' || pending.count + ids->count == 0 || node_write(CHOICE, text) == 0;
}

/* ---- the verbs ---- */

/* Lists what a saved plan lets this node remove. Returns false if the run has no plan. */
static bool list_planned(const struct plugin_request *request, const struct strv *approved,
                         struct strv *ret)
{
    CAU_OWNED char *prefix = xasprintf(APPROVAL_REMOVAL, request->node, "");
    for (uint32_t i = 0; i < approved->count; i++) {
        if (starts_with(approved->list[i], prefix)) {
            strv_add(ret, approved->list[i] + strlen(prefix));
        }
    }
    return strv_contains(approved, APPROVAL_ONLY_PLANNED);
}

/* Returns why no more kernels are removed, malloc'd, or NULL if there are none to speak of. */
static char *describe_obstacle(const struct choice *choice, const char *error)
{
    if (!choice->options->remove_old_kernels) {
        return xstrdup("no kernel is removed, because RemoveOldKernels is false");
    }
    if (error != NULL) {
        return xasprintf("no kernel can be removed: %s", error);
    }
    CAU_OWNED char *kept = pkg_name_some(&choice->kept);
    return choice->kept.count == 0 ? NULL
                                   : xasprintf("no %skernel can be removed: %s",
                                               choice->ids.count > 0 ? "further " : "", kept);
}

uint64_t old_kernels_choose(const struct plugin_request *request, const struct apt_options *options,
                            const struct apt_state *state, const struct strv *installs,
                            const struct strv *repairs, char **ret_obstacle)
{
    STRV planned = {0};
    bool has_plan = list_planned(request, &options->common.approved, &planned);
    CAU_AT_END(choice_clear)
    struct choice choice = {request, options, state, .allowed = has_plan ? &planned : NULL};
    add_needed_for_update(&choice, installs);
    add_needed_for_update(&choice, repairs);
    bool removes = options->remove_old_kernels && needs_space(state, installs, repairs);
    CAU_OWNED char *error = removes ? choose(&choice) : NULL;
    if (!save_choice(request->run, state, &choice.ids) && error == NULL) {
        error = xstrdup("cannot write " CHOICE);
    }
    uint64_t freed = error == NULL ? room_boot_bytes(&choice.removed) : 0;
    if (error == NULL) {
        pkg_say_names(PLUGIN_OLD_KERNELS, "these old kernel packages will be removed", &choice.ids);
    } else {
        plugin_say_note("kernels-kept", "no old kernel is removed: %s", error);
    }
    if (apt_boot_is_short(state, installs, repairs, freed)) {
        *ret_obstacle = describe_obstacle(&choice, error);
    }
    return freed;
}

uint64_t old_kernels_predict(void)
{
    const struct plugin_request request = {.run = ""};
    const struct apt_options options = {0};
    CAU_AT_END(apt_state_done) struct apt_state state = {0};
    CAU_AT_END(choice_clear) struct choice choice = {&request, &options, &state, .allowed = NULL};
    CAU_OWNED char *error = apt_state_read(&state);
    error = error != NULL ? error : choose(&choice);
    return error == NULL ? room_boot_bytes(&choice.removed) : 0;
}

/* apt-get refuses to work after some interruptions. After others it would configure the unfinished
 * packages too, which is the repair's job. */
static void build_removal(struct strv *argv, const struct apt_work *work, const struct strv *names)
{
    if (apt_interrupted(&work->state)) {
        strv_split(argv, "dpkg --remove", " ");
    } else {
        apt_get(argv, work->options);
        strv_split(argv, "-q remove", " ");
    }
    strv_add_all(argv, names);
}

bool old_kernels_remove(struct apt_work *work)
{
    STRV pending = {0}, removed = {0}, installs = {0}, repairs = {0}, argv = {0};
    load_choice(work->request->run, &work->state, &pending, &removed);
    for (uint32_t i = 0; i < work->request->update_count; i++) {
        const struct apt_item *item = &work->items[i];
        const struct apt_package *package = apt_state_find(&work->state, item->name);
        if (!apt_is_present(package) || !streq(package->version, item->version)) {
            strv_add(&installs, item->name);
        } else if (!apt_state_has(&work->state, item->name, item->version)) {
            strv_add(&repairs, item->name);
        }
    }
    if (!work->options->remove_old_kernels || pending.count == 0 ||
        !needs_space(&work->state, &installs, &repairs)) {
        return true;
    }
    CAU_AT_END(choice_clear)
    struct choice choice = {work->request, work->options, &work->state, .allowed = &pending};
    CAU_OWNED char *error = choose(&choice);
    if (error != NULL) {
        plugin_say_note("kernels-kept", "no old kernel is removed: %s", error);
    }
    if (choice.names.count == 0) {
        return true;
    }
    NODE_TOOL tool = {0};
    plugin_say_progress("removing old kernels");
    build_removal(&argv, work, &choice.names);
    apt_call(&tool, &argv, work->options, NULL, NULL);
    if (tool.status != 0) {
        apt_work_fail(work, "removing old kernels (RemoveOldKernels=false skips that)", &tool);
    }
    return tool.status == 0;
}

void old_kernels_report(const struct plugin_request *request, const struct apt_state *state)
{
    STRV pending = {0}, removed = {0};
    load_choice(request->run, state, &pending, &removed);
    pkg_say_names("uninstalled", "removed", &removed);
}
