/* See old_kernels.h. The packages of one kernel are those whose names have its ABI, such as
 * "6.8.0-31" in linux-image-6.8.0-31-generic and linux-headers-6.8.0-31. */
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
    struct strv needed;         /* releases and dependencies; a kernel that one names must stay */
    struct strv unneeded;       /* names, according to apt */
    struct strv names, ids, releases; /* the result */
};

static void choice_clear(struct choice *choice)
{
    strv_clear(&choice->needed);
    strv_clear(&choice->unneeded);
    strv_clear(&choice->names);
    strv_clear(&choice->ids);
    strv_clear(&choice->releases);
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

static bool is_kernel_part(const char *name)
{
    return starts_with(name, "linux-") || strstr(name, "-kernel") != NULL ||
           strstr(name, "-headers-") != NULL;
}

static bool has_kernel(const struct strv *ids)
{
    for (uint32_t i = 0; i < ids->count; i++) {
        if (apt_is_kernel(ids->list[i])) {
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
            apt_list_files(&state->list[i], &files);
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

/* A trial boot starts the waiting kernel, and falls back to the running one. */
static void add_needed_for_boot(struct strv *needed, const struct strv *releases)
{
    struct utsname running;
    kernel_running(&running);
    CAU_OWNED char *waiting = kernel_waiting(&running), *next = bootloader_next();
    CAU_OWNED char *usual = bootloader_default();
    strv_add(needed, running.release);
    strv_add(needed, wire_text(waiting));
    strv_add(needed, wire_text(next));
    strv_add(needed, wire_text(usual));
    for (uint32_t i = 0; i < releases->count; i++) {
        if (precedes_running(releases, releases->list[i], running.release)) {
            strv_add(needed, releases->list[i]);
        }
    }
}

/* A rollback restores the old meta-packages, and each of them depends on its kernel. Returns false
 * if that cannot be read. */
static bool add_needed_for_rollback(struct strv *needed, const char *run)
{
    UNDO_RECORD record;
    undo_record_load(&record, run);
    for (uint32_t i = 0; i < record.before.count; i++) {
        const struct undo_package *old = &record.before.items[i];
        CAU_OWNED char *path = undo_file(&record, old);
        if (!is_kernel_part(old->name) || access(path, F_OK) != 0) {
            continue;
        }
        const char *const argv[] = {"dpkg-deb", "--field", path, "Package", "Depends", NULL};
        CAU_OWNED char *fields =
            node_tool_output((struct node_tool){.argv = argv, .limit_ms = QUERY_MS});
        if (fields == NULL) {
            return false;
        }
        strv_add(needed, fields);
    }
    return true;
}

/* ---- choosing ---- */

/* Adds the packages of one kernel to the result, unless any of them must stay. */
static void add_if_unneeded(struct choice *choice, const char *release)
{
    STRV names = {0}, ids = {0};
    for (uint32_t i = 0; i < choice->needed.count; i++) {
        if (has_abi(choice->needed.list[i], release)) {
            return;
        }
    }
    for (uint32_t i = 0; i < choice->state->count; i++) {
        const struct apt_package *package = &choice->state->list[i];
        if (!apt_is_present(package) || !is_kernel_part(package->name) ||
            !has_abi(package->name, release)) {
            continue;
        }
        CAU_OWNED char *id = xasprintf("%s=%s", package->name, package->version);
        bool is_unneeded = strv_contains(&choice->unneeded, package->name);
        if (streq(package->want, "hold") || (!is_unneeded && apt_is_kernel(package->name)) ||
            pkg_is_excluded(&choice->options->common, package->name) ||
            (is_unneeded && choice->allowed != NULL && !strv_contains(choice->allowed, id))) {
            return;
        }
        if (is_unneeded && !strv_contains(&choice->ids, id)) {
            strv_add(&names, package->name);
            strv_add(&ids, id);
        }
    }
    strv_add_all(&choice->names, &names);
    strv_add_all(&choice->ids, &ids);
    strv_add(&choice->releases, release);
}

/* Lists what apt-get would remove. Returns false if it fails, or would install something. */
static bool simulate_removal(const struct choice *choice, const char *verb,
                             const struct strv *names, struct strv *ret)
{
    CAU_AT_END(apt_changes_done) struct apt_changes changes = {0};
    const struct apt_options options = {.common = choice->options->common};
    CAU_OWNED char *error = apt_simulate(&changes, &options, verb, names, true);
    strv_add_all(ret, &changes.removed);
    return error == NULL && changes.count == 0;
}

/* Fills in the result. Returns false if there is nothing to remove, or if that is not certain. */
static bool choose(struct choice *choice)
{
    const struct plugin_request *request = choice->request;
    STRV releases = {0}, runs = {0}, removed = {0};
    list_releases(choice->state, &releases);
    if (releases.count < 2 || !simulate_removal(choice, "autoremove", NULL, &choice->unneeded)) {
        return false;
    }
    add_needed_for_boot(&choice->needed, &releases);
    undo_store_list_kept(request->run, request->packages.keep_earlier, &runs);
    for (uint32_t i = 0; i < runs.count; i++) {
        if (!add_needed_for_rollback(&choice->needed, runs.list[i])) {
            return false;
        }
    }
    for (uint32_t i = 0; i < releases.count; i++) {
        add_if_unneeded(choice, releases.list[i]);
    }
    return choice->names.count > 0 &&
           simulate_removal(choice, "remove", &choice->names, &removed) &&
           removed.count == choice->names.count;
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

uint64_t old_kernels_choose(const struct plugin_request *request, const struct apt_options *options,
                            const struct apt_state *state, const struct apt_changes *changes)
{
    STRV planned = {0}, names = {0};
    bool has_plan = list_planned(request, &options->common.approved, &planned);
    CAU_AT_END(choice_clear)
    struct choice choice = {request, options, state, .allowed = has_plan ? &planned : NULL};
    for (uint32_t i = 0; i < changes->count; i++) {
        strv_add(&names, changes->list[i].name);
    }
    strv_add_all(&choice.needed, &names); /* an old kernel may be updated, too */
    if (!options->remove_old_kernels || !has_kernel(&names) || !choose(&choice)) {
        strv_clear(&choice.ids);
    }
    if (!save_choice(request->run, state, &choice.ids) || choice.ids.count == 0) {
        return 0;
    }
    pkg_say_names(PLUGIN_OLD_KERNELS, "these old kernel packages will be removed", &choice.ids);
    return room_boot_bytes(&choice.releases);
}

bool old_kernels_remove(struct apt_work *work, const struct strv *ids)
{
    STRV pending = {0}, removed = {0}, argv = {0};
    load_choice(work->request->run, &work->state, &pending, &removed);
    CAU_AT_END(choice_clear)
    struct choice choice = {work->request, work->options, &work->state, .allowed = &pending};
    if (!work->options->remove_old_kernels || pending.count == 0 || !has_kernel(ids) ||
        !choose(&choice)) {
        return true;
    }
    NODE_TOOL tool = {0};
    plugin_say_progress("removing old kernels");
    apt_get(&argv, work->options);
    strv_split(&argv, "-q -oAPT::Get::AutomaticRemove=false remove", " ");
    strv_add_all(&argv, &choice.names);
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
