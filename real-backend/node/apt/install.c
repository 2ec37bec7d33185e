/* Installing of the plug-in apt: the exact versions that were offered, and nothing else. What was
 * done is read from dpkg's database afterwards, update by update. See apt.h.
 *
 *     repair (dpkg --configure -a) ─► simulate: nothing but what was asked for? ─► apt-get install
 *     ─► dpkg-query: which versions are there? ─► who wants a restart?
 */
#include "real-backend/node/apt/undo.h"

#include "core/util/file.h"
#include "real-backend/node/apt/dpkg_state.h"
#include "real-backend/node/apt/inventory.h"
#include "real-backend/node/apt/old_kernels.h"
#include "real-backend/node/apt/ucf.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/packages/agent_copies.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

/* ---- running apt-get ---- */

/* A package whose turn is over: what was printed since it began is kept under its name. */
static void end_package(struct apt_work *work)
{
    if (work->current != NULL) {
        *ARRAY_APPEND(work->spoken.list, work->spoken.count) = (struct apt_failure){
            .name = work->current, .log = plugin_log(work->said.data, work->said.size)};
        work->current = NULL;
    }
    cau_text_clear(&work->said);
}

/* Standard output of apt-get install: dpkg says what it is at, and scripts speak in between. (apt's
 * own status lines would need a descriptor, which apt takes away from dpkg and from all scripts:
 * on standard output they would make each script fail that prints something.) */
static void on_line(void *ctx, const char *line, size_t size)
{
    static const char *const steps[] = {"Unpacking ", "Setting up ", "Processing triggers for "};
    struct apt_work *work = ctx;
    for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
        if (starts_with_n(line, size, steps[i])) {
            const char *name = line + strlen(steps[i]);
            end_package(work);
            work->current = xstrndup(name, strcspn(name, " "));
            plugin_say_progress("%.*s", (int)size, line);
            return;
        }
    }
    plugin_keep_line(&work->said, line, size);
}

/* What failed, from standard error; what a script said on standard output belongs to it. */
static void read_failures(struct apt_work *work, const char *errors)
{
    struct apt_failures *all = &work->failures;
    end_package(work);
    apt_parse_failures(all, errors);
    for (uint32_t i = 0; i < all->count; i++) {
        struct apt_failure *failure = &all->list[i];
        const struct apt_failure *spoken = apt_failure_find(&work->spoken, failure->name);
        if (spoken != NULL) {
            CAU_OWNED char *both = xasprintf("%s\n%s", spoken->log, failure->log);
            cau_replace(&failure->log, plugin_log(both, strlen(both)));
        }
    }
}

/* ---- the steps ---- */

static void add_conffiles(struct strv *argv, const struct apt_options *options, const char *prefix)
{
    if (options->conffiles_new) {
        strv_addf(argv, "%s--force-confnew", prefix);
    } else {
        strv_addf(argv, "%s--force-confdef", prefix);
        strv_addf(argv, "%s--force-confold", prefix);
    }
}

static void repair(struct apt_work *work)
{
    STRV argv = {0};
    NODE_TOOL run = {0};
    plugin_say_progress("dpkg was interrupted: completing its unfinished work");
    if (work->options->conffiles_new) {
        CAU_OWNED char *path = ucf_build_path();
        strv_add(&argv, "env");
        strv_addf(&argv, "PATH=%s", path);
    }
    strv_add(&argv, "dpkg");
    add_conffiles(&argv, work->options, "");
    strv_split(&argv, "--configure -a", " ");
    apt_call(&run, &argv, work->options, on_line, work);
    read_failures(work, run.errors);
    if (run.status != 0 && work->failures.count == 0) {
        apt_work_fail(work, "dpkg --configure -a", &run);
    }
}

/* Was everything staged? `*ret_how`: the word for apt-get that keeps it from downloading. With that
 * word it does not take packages from where they lie either, and then fails in the middle
 * ("Pathname to install is not absolute"), so where there are such it goes without. */
static bool is_staged(struct apt_work *work, const struct strv *ids, const char **ret_how)
{
    STRV missing = {0};
    bool in_place = false;
    work->why = apt_missing(&missing, &in_place, NULL, work->options, ids);
    if (work->why == NULL && missing.count > 0) {
        CAU_OWNED char *names = pkg_name_some(&missing);
        work->why = xasprintf(
            "these packages are not downloaded, and the installation step does not download: %s",
            names);
    }
    *ret_how = in_place ? "--download" : "--no-download";
    return work->why == NULL;
}

static bool commit(struct apt_work *work)
{
    const struct apt_release *release = work->options->release;
    work->why = release != NULL ? release->commit(work->request) : NULL;
    return work->why == NULL;
}

static void run_install(struct apt_work *work, const struct strv *ids, const char *how, bool again)
{
    STRV argv = {0};
    NODE_TOOL run = {0};
    apt_work_command(&argv, work->options, how, again);
    add_conffiles(&argv, work->options, "-oDpkg::Options::=");
    if (work->options->conffiles_new) {
        CAU_OWNED char *path = ucf_build_path();
        strv_addf(&argv, "-oDPkg::Path=%s", path);
    }
    /* new packages are only what others need: apt may remove them later, old kernels above all */
    strv_split(&argv, "-oAPT::Get::Mark-Auto=true install", " ");
    apt_add_ids(&argv, ids);
    undo_begin_phase(work->request->run, UNDO_INSTALLING);
    apt_mark_begun(work->options);
    apt_call(&run, &argv, work->options, on_line, work);
    if (run.status == 0) {
        apt_mark_finished();
    }
    read_failures(work, run.errors);
    if (run.status != 0 && work->failures.count == 0) {
        apt_work_fail(work, "apt-get install", &run);
    }
}

static void read_state_again(struct apt_work *work)
{
    apt_state_done(&work->state);
    pkg_keep_first(&work->why, apt_state_read(&work->state));
}

static void install_all(struct apt_work *work)
{
    STRV ids = {0};
    const char *how;
    bool again;
    pkg_be_patient();
    const char *run = work->request->run;
    edits_begin(run, apt_list_conffiles);
    if (!pkg_keep_first(&work->why, agent_copies_keep(run, run, "deb")) ||
        !pkg_keep_first(&work->why, ucf_prepare(work->options->conffiles_new))) {
        return;
    }
    if (apt_interrupted(&work->state)) {
        if (old_kernels_remove(work)) { /* the repair may need their space */
            repair(work);
        }
        read_state_again(work);
    }
    apt_work_todo(&ids, work, &again);
    if (work->why == NULL && ids.count > 0 && !pkg_asked_to_end() &&
        apt_work_is_exact(work, &ids) && is_staged(work, &ids, &how) && commit(work) &&
        old_kernels_remove(work)) {
        apt_failures_done(&work->failures); /* apt-get tries those again */
        apt_failures_done(&work->spoken);
        run_install(work, &ids, how, again);
    } else if (work->why == NULL && ids.count == 0 && node_has(APT_BEGUN)) {
        CAU_OWNED char *left = node_packages_unfinished();
        if (left == NULL) { /* the repair has done it all */
            apt_mark_finished();
        }
    }
    ucf_finish();
    read_state_again(work);
}

/* ---- who wants a restart ---- */

#define REQUIRED "/run/reboot-required"

/* How things were before the installation. */
struct before {
    bool required; /* REQUIRED existed */
    bool release;  /* a release upgrade is begun or to begin, by whichever plug-in */
};

static bool named_in(const char *packages, const char *name)
{
    const char *line;
    size_t size, plain = strcspn(name, ":");
    while (packages != NULL && next_line(&packages, &line, &size)) {
        if (strcspn(line, ":\n") == plain && memcmp(line, name, plain) == 0) {
            return true;
        }
    }
    return false;
}

/* The reason why everything that was installed wants one, malloc'd, or NULL. */
static char *common_reason(const struct apt_work *work, const struct before *before, bool required,
                           const char *packages)
{
    if (before->release && !node_has(APT_BEGUN)) {
        return xstrdup("the node has a new release");
    }
    bool named = false;
    for (uint32_t i = 0; i < work->request->update_count; i++) {
        named = named || named_in(packages, work->items[i].name);
    }
    if (required && !before->required && !named) {
        return xstrdup(REQUIRED " was written");
    }
    return NULL;
}

static void report_installed(const struct apt_work *work, const struct before *before)
{
    bool required = access(REQUIRED, F_OK) == 0;
    CAU_OWNED char *packages = cau_read_path(REQUIRED ".pkgs", NODE_OUTPUT_MAX, NULL);
    CAU_OWNED char *all = common_reason(work, before, required, packages);
    all = all != NULL ? all : apt_needrestart(work->options);
    if (all != NULL) {
        plugin_say_note("restart", "%s", all);
    }
    bool any = false, complete = true;
    for (uint32_t i = 0; i < work->request->update_count; i++) {
        const struct apt_item *item = &work->items[i];
        bool there = apt_state_has(&work->state, item->name, item->version);
        bool named = required && named_in(packages, item->name);
        any = any || there;
        complete = complete && there;
        /* one that failed may have asked for it before: the node must not go down on its account */
        apt_work_report(work, item, there && (named || all != NULL));
    }
    if (work->ended) {
        pkg_report_canceled(complete);
    } else if (work->why != NULL && !any) {
        plugin_say_failed(APT_FAILED, "%s", work->why);
    } else {
        plugin_say_ok(); /* a failed update is told with the update */
    }
}

void apt_install(const struct plugin_request *request, const struct apt_options *options)
{
    struct apt_work work;
    if (apt_work_init(&work, request, options)) {
        struct before before = {.required = access(REQUIRED, F_OK) == 0,
                                .release = options->release != NULL || apt_release_begun(options)};
        install_all(&work);
        apt_undo_forget_unchanged(&work);
        apt_undo_report_removals(request, options);
        old_kernels_report(request, &work.state);
        edits_report(request->run, apt_list_conffiles);
        work.ended = pkg_asked_to_end();
        report_installed(&work, &before);
    } else {
        apt_work_refuse(&work);
    }
    apt_work_done(&work);
}
