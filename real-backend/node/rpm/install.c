/* Staging, installing and probing with dnf and zypper: the exact versions that were offered, and
 * nothing else. See rpm.h.
 *
 * There are two transactions. Updates come first, because packages that an interruption did not
 * reach may still need the leftovers. A repair removes the leftover, and then installs the new
 * version once more so that all its scripts run. */
#include "real-backend/node/rpm/rpm.h"

#include "real-backend/node/packages/agent_copies.h"
#include "real-backend/node/packages/room.h"

#include <errno.h>
#include <fnmatch.h>

#define ADVISED NODE_STATE "/rpm-advised"

enum { UPDATES, REPAIRS, BATCHES };

struct work {
    struct rpm_task *task;
    struct rpm_list asked; /* in the order of the request */
    struct rpm_batch batches[BATCHES];
    struct rpm_list advised; /* those asked for whose advisory asks for a restart */
    char *said;              /* by the installations, or NULL */
};
#define WORK CAU_AT_END(work_done) struct work

static void work_done(struct work *work)
{
    rpm_list_done(&work->asked);
    rpm_list_done(&work->advised);
    rpm_list_done(&work->batches[UPDATES].packages);
    rpm_list_done(&work->batches[REPAIRS].packages);
    free(work->said);
}

/* Sorts what is asked for into batches. False: the request has been answered with a failure. */
static bool begin(struct work *work)
{
    struct rpm_task *task = work->task;
    if (!rpm_check(task, rpm_state_read(&task->state))) {
        plugin_say_failed(task->error, "%s", task->why);
        return false;
    }
    rpm_recall_sources(task);
    work->batches[REPAIRS].again = true;
    for (uint32_t i = 0; i < task->request->update_count; i++) {
        const char *id = task->request->updates[i].id;
        if (!rpm_add_id(&work->asked, id)) {
            plugin_say_failed(EINVAL, "the update \"%.80s\" must have the form NAME.ARCH=VERSION",
                              id);
            return false;
        }
        if (!rpm_is_whole(&task->state, id)) {
            bool there = rpm_has(&task->state.installed, id);
            rpm_add_id(&work->batches[there ? REPAIRS : UPDATES].packages, id);
        }
    }
    return true;
}

static bool is_due(const struct work *work, const char *id)
{
    return rpm_has(&work->batches[UPDATES].packages, id) ||
           rpm_has(&work->batches[REPAIRS].packages, id);
}

static bool none_of(struct rpm_task *task, const struct strv *names, const char *would)
{
    CAU_OWNED char *list = pkg_name_some(names);
    return names->count == 0 ||
           rpm_check(task, xasprintf("%s would %s: %s", task->manager->name, would, list));
}

/* Nothing but what was asked for may be done: the other nodes were not asked for more either. */
static bool is_exact(struct work *work, const struct rpm_batch *batch, struct rpm_plan *plan)
{
    struct rpm_task *task = work->task;
    STRV extra = {0}, older = {0}, losses = {0};
    if (!task->manager->plan(task, batch, plan)) {
        return false;
    }
    for (uint32_t i = 0; i < plan->changes.count; i++) {
        if (!rpm_has(&work->asked, plan->changes.list[i].id)) {
            strv_add(&extra, plan->changes.list[i].id);
        }
    }
    for (uint32_t i = 0; !batch->again && i < batch->packages.count; i++) {
        const struct rpm_package *package = &batch->packages.list[i];
        const struct rpm_package *here = rpm_newest(&task->state.installed, package);
        if (here != NULL && rpm_compare(package->version, here->version) < 0) {
            strv_add(&older, package->id);
        }
    }
    rpm_plan_losses(&losses, plan);
    bool unstaged = plan->would_download && task->request->verb == PLUGIN_INSTALL;
    return none_of(task, &extra, "also install packages that were not requested") &&
           none_of(task, &older, "have to go back to an older version") &&
           (task->options.allow_remove ||
            none_of(task, &losses, "remove packages, and AllowRemove is false")) &&
           (!unstaged || rpm_check(task, xstrdup("not all packages are downloaded, and the "
                                                 "installation step does not download")));
}

/* ---- reporting ---- */

/* The end of the line that says that a script of this package failed, or NULL. rpm says
 * "%post(a-2-1.noarch) scriptlet failed, exit status 3"; zypper, of the scripts that it runs
 * itself, "a-2-1.noarch.rpm %posttrans script failed (returned 3)". */
const char *rpm_script_failure(const char *said, const struct rpm_package *package)
{
    CAU_OWNED char *by_rpm =
        xasprintf("(%s-%s.%s) scriptlet failed", package->name, package->version, package->arch);
    CAU_OWNED char *by_zypper = xasprintf(" %s-%s.%s.rpm %%posttrans script failed", package->name,
                                          rpm_without_epoch(package->version), package->arch);
    const char *found = strstr(said, by_rpm);
    found = found != NULL ? found : strstr(said, by_zypper);
    return found == NULL ? NULL : found + strcspn(found, "\n");
}

/* The last line of `said`, up to `end`, has the script's exit code; the one before its last words.
 */
static void report_script(struct wire_update update, const char *said, const char *end)
{
    CAU_OWNED char *log = plugin_log(said, (size_t)(end - said));
    const char *last = strrchr(log, '\n');
    CAU_OWNED char *before = xstrndup(log, last == NULL ? 0 : (size_t)(last - log));
    CAU_OWNED char *cause = plugin_cause(before);
    CAU_OWNED char *text = xasprintf("%s (%s)", cause, last == NULL ? log : last + 1);
    update.error = (int32_t)strtol(strrchr(text, ' '), NULL, 10);
    update.description = text;
    update.log = log;
    plugin_say_update(&update);
}

static void report_failure(const struct work *work, uint32_t index)
{
    const struct rpm_task *task = work->task;
    const struct rpm_package *package = &work->asked.list[index];
    const char *script = rpm_script_failure(wire_text(work->said), package);
    bool there = rpm_has(&task->state.installed, package->id);
    struct wire_update update = {.id = task->request->updates[index].id,
                                 .outcome = CAU_UPDATE_FAILED,
                                 .unfinished = rpm_has(&task->state.unfinished, package->id)};
    if (script != NULL) {
        report_script(update, work->said, script);
        return;
    }
    if (pkg_asked_to_end() && !there) {
        update.outcome = CAU_UPDATE_CANCELED;
    } else {
        update.error = task->error;
        update.log = task->log;
        update.description = task->why != NULL ? task->why
                             : there           ? "its installation is not finished"
                                               : "rpm does not have this version";
    }
    plugin_say_update(&update);
}

static void report_success(const struct work *work, uint32_t index, bool restart)
{
    plugin_say_update(&(struct wire_update){.id = work->task->request->updates[index].id,
                                            .outcome = CAU_UPDATE_SUCCEEDED,
                                            .restart = restart});
}

/* A failed update is told with the update; the request has failed if nothing could be tried. */
static void conclude(const struct rpm_task *task, bool any, bool complete)
{
    if (pkg_asked_to_end()) {
        pkg_report_canceled(complete);
    } else if (task->why != NULL && !any) {
        plugin_say_failed(task->error, "%s", task->why);
    } else {
        plugin_say_ok();
    }
}

/* What rpm has now. `restart`: everything that this request has installed needs one. */
static void report_state(const struct work *work, bool restart)
{
    bool any = false, complete = true;
    for (uint32_t i = 0; i < work->asked.count; i++) {
        const struct rpm_package *package = &work->asked.list[i];
        bool whole = rpm_is_whole(&work->task->state, package->id);
        if (whole) {
            report_success(work, i,
                           is_due(work, package->id) &&
                               (restart || rpm_has(&work->advised, package->id) ||
                                rpm_wants_restart(&work->task->state, package->name)));
        } else {
            report_failure(work, i);
        }
        any = any || whole || rpm_script_failure(wire_text(work->said), package) != NULL;
        complete = complete && whole;
    }
    conclude(work->task, any, complete);
}

/* ---- installing ---- */

/* Writes down what is unfinished: of `batch` those in `open`, and what was so besides. A kernel
 * that a finished one supersedes needs no repair, which would make it the default again. */
bool rpm_note_begun(struct rpm_task *task, const struct rpm_list *batch,
                    const struct rpm_list *open)
{
    CAU_TEXT(text);
    for (uint32_t i = 0; i < task->state.unfinished.count; i++) {
        const struct rpm_package *old = &task->state.unfinished.list[i];
        const struct rpm_package *new = rpm_newest(batch, old);
        bool superseded =
            new != NULL && !rpm_has(open, new->id) && rpm_compare(old->version, new->version) < 0;
        if (!superseded && !rpm_has(batch, old->id)) {
            cau_text_printf(&text, "%s\n", old->id);
        }
    }
    for (uint32_t i = 0; i < open->count; i++) {
        cau_text_printf(&text, "%s\n", open->list[i].id);
    }
    int rc = node_write(RPM_BEGUN, text.data);
    return rc == 0 || rpm_check(task, xasprintf(RPM_BEGUN ": %s", strerror(-rc)));
}

static bool remove_leftovers(struct rpm_task *task, const struct rpm_list *of)
{
    STRV argv = {0};
    strv_split(&argv, "rpm -e", " ");
    uint32_t bare = argv.count;
    for (uint32_t i = 0; i < task->state.leftovers.count; i++) {
        const struct rpm_package *old = &task->state.leftovers.list[i];
        if (rpm_newest(of, old) != NULL) {
            strv_addf(&argv, "%s-%s.%s", old->name, old->version, old->arch);
            plugin_say_note("removed", "%s %s, which an interrupted update left behind", old->name,
                            old->version);
        }
    }
    if (argv.count == bare) {
        return true;
    }
    rpm_call(task, &argv);
    return task->status == 0 || rpm_fail(task, "rpm -e", task->errors);
}

/* Scripts of other packages, such as the one that makes a kernel's initrd. True if one failed. */
static bool report_triggers(const char *said)
{
    CAU_OWNED char *copy = xstrdup(wire_text(said));
    bool any = false;
    for (char *rest = copy, *line; (line = strsep(&rest, "\n")) != NULL;) {
        if (fnmatch("*%*trigger*(*) scriptlet failed*", line, 0) == 0) {
            plugin_say_note("trigger", "%.300s", strchr(line, '%'));
            any = true;
        }
    }
    return any;
}

/* Before the installation: afterwards the advisories no longer apply. */
static bool find_advised(struct work *work, const struct rpm_list *packages)
{
    struct rpm_task *task = work->task;
    RPM_LIST fixes = {0};
    if (!task->manager->restart_fixes(task, &fixes)) {
        return false;
    }
    for (uint32_t i = 0; i < packages->count; i++) {
        if (rpm_brings_fix(&packages->list[i], &task->state.installed, &fixes)) {
            rpm_add_copy(&work->advised, &packages->list[i]);
        }
    }
    CAU_TEXT(text);
    for (uint32_t i = 0; i < work->advised.count; i++) {
        cau_text_printf(&text, "%s\n", work->advised.list[i].id);
    }
    int rc = node_write(ADVISED, text.data);
    return rc == 0 || rpm_check(task, xasprintf(ADVISED ": %s", strerror(-rc)));
}

/* Nor do they apply to a repair, so ADVISED has the packages that may need one. */
static void recall_advised(struct work *work)
{
    RPM_LIST stored = {0};
    CAU_OWNED char *text = node_read(ADVISED);
    rpm_add_lines(&stored, wire_text(text));
    for (uint32_t i = 0; i < stored.count; i++) {
        if (rpm_has(&work->task->state.unfinished, stored.list[i].id)) {
            rpm_add_copy(&work->advised, &stored.list[i]);
        }
    }
}

/* The packages that are new on the node because others need them. One that replaces another is
 * wanted for itself. */
static void find_dependencies(struct rpm_list *ret, const struct rpm_state *state,
                              const struct rpm_plan *plan)
{
    for (uint32_t i = 0; i < plan->changes.count; i++) {
        const struct rpm_package *change = &plan->changes.list[i];
        if (rpm_newest(&state->installed, change) == NULL &&
            !strv_contains(&plan->replacing, change->name)) {
            rpm_add_copy(ret, change);
        }
    }
}

/* The tool has recorded them as the user's choice, since they were named on its command line. */
static void mark_dependencies(struct rpm_task *task, const struct rpm_list *dependencies)
{
    STRV keys = {0};
    for (uint32_t i = 0; i < dependencies->count; i++) {
        if (rpm_has(&task->state.installed, dependencies->list[i].id)) {
            strv_add(&keys, dependencies->list[i].key);
        }
    }
    if (keys.count > 0) {
        task->manager->mark_dependencies(task, &keys);
    }
}

static void install_batch(struct work *work, const struct rpm_batch *batch)
{
    struct rpm_task *task = work->task;
    const struct rpm_list *packages = &batch->packages;
    const char *run = task->request->run;
    RPM_LIST open = {0}, dependencies = {0};
    RPM_PLAN plan = {0};
    if (!is_exact(work, batch, &plan) || (!batch->again && !find_advised(work, packages)) ||
        !rpm_check(task, agent_copies_keep(run, run, "rpm")) || pkg_asked_to_end() ||
        !rpm_note_begun(task, packages, packages) ||
        (batch->again && !remove_leftovers(task, packages))) {
        return;
    }
    find_dependencies(&dependencies, &task->state, &plan);
    CAU_OWNED char *unsatisfied = rpm_dependencies();
    size_t told = strlen(wire_text(work->said));
    undo_begin_phase(run, UNDO_INSTALLING);
    edits_begin(run, rpm_list_configuration);
    bool good = task->manager->install(task, batch);
    rpm_note_broken(unsatisfied);
    cau_replace(&work->said,
                xasprintf("%s%s%s", wire_text(work->said), task->output.data, task->errors));
    bool trigger = report_triggers(work->said + told);
    /* zypper skips the %posttrans scripts of all packages when it gives up at one */
    bool killed = task->status > 128 && task->status != task->manager->locked;
    bool doubtful =
        !good && (killed || batch->again || strstr(work->said, "scripts skipped") != NULL);
    for (uint32_t i = 0; i < packages->count; i++) {
        if (doubtful || (trigger && rpm_is_kernel(&task->state, packages->list[i].name)) ||
            rpm_script_failure(work->said, &packages->list[i]) != NULL) {
            rpm_add_copy(&open, &packages->list[i]);
        }
    }
    rpm_note_begun(task, packages, &open);
    rpm_check(task, rpm_state_read(&task->state));
    mark_dependencies(task, &dependencies);
}

/* ---- the verbs ---- */

void rpm_install(struct rpm_task *task)
{
    WORK work = {.task = task};
    if (!begin(&work)) {
        return;
    }
    pkg_be_patient();
    recall_advised(&work);
    for (int i = 0; i < BATCHES; i++) {
        if (work.batches[i].packages.count > 0) {
            install_batch(&work, &work.batches[i]);
        }
    }
    struct undo undo = rpm_undo(task);
    undo_report_removals(&undo);
    edits_report(task->request->run, rpm_list_configuration);
    bool ask = work.said != NULL && task->options.need_restart;
    CAU_OWNED char *reason = ask ? task->manager->restart(task) : NULL;
    if (reason != NULL) {
        plugin_say_note("restart", "%s", reason);
    }
    report_state(&work, reason != NULL);
}

void rpm_stage(struct rpm_task *task)
{
    WORK work = {.task = task};
    bool any = false;
    if (!begin(&work)) {
        return;
    }
    for (int i = 0; i < BATCHES; i++) {
        struct rpm_batch *batch = &work.batches[i];
        RPM_PLAN plan = {0};
        if (batch->packages.count > 0 && is_exact(&work, batch, &plan) &&
            task->manager->stage(task, batch) && (i != UPDATES || rpm_undo_prepare(task, &plan))) {
            rpm_list_done(&batch->packages);
        }
    }
    if (task->why != NULL && room_is_usr_read_only()) { /* rpm takes that for a lack of space */
        cau_replace(&task->why, xasprintf("/usr is mounted read-only; %s", task->why));
    }
    for (uint32_t i = 0; i < work.asked.count; i++) {
        if (is_due(&work, work.asked.list[i].id)) {
            report_failure(&work, i);
        } else {
            report_success(&work, i, false);
            any = true;
        }
    }
    conclude(task, any, false);
}

void rpm_probe(struct rpm_task *task)
{
    WORK work = {.task = task};
    if (begin(&work)) {
        report_state(&work, false);
    }
}
