/* The plug-in apt: its arguments, and which verb does what. See apt.h,
 * core/manual/PACKAGES.md. */
#include "real-backend/node/apt/apt.h"

#include "real-backend/node/apt/dpkg_state.h"
#include "real-backend/node/apt/undo.h"
#include "real-backend/node/packages/restart.h"

static const struct plugin_argument arguments[] = {
    {"Select", "all", "all, or security: only updates that the security archive offers", false},
    {"Query", "", PKG_QUERY, false},
    {"Require", NULL, PKG_REQUIRE, false},
    {"Exclude", "", PKG_EXCLUDE, false},
    {"Conffiles", "keep", APT_CONFFILES, false},
    {"LockWait", PKG_LOCK_WAIT, APT_LOCK_WAIT, false},
    {"AllowRemove", "false", "true: updates may remove packages", false},
    {"RemoveOldKernels", "true", "true: remove unneeded kernels before installing a new one",
     false},
    {"NeedRestart", "true", "true: restart the node if services still run replaced files", false},
    {PLUGIN_UNDO, "", UNDO_HELP, false},
    {"UndoAnyway", "", UNDO_ANYWAY_HELP, false},
    {UNDO_PARTLY, "false", UNDO_PARTLY_HELP, false},
    {UNDO_RUNS, "", UNDO_RUNS_HELP, false},
};

static const char *const verbs[] = {"Capabilities", "Scan", "Stage", "Install", "Probe"};

/* Of the verbs that it has, but for the one that needs neither root nor options. */
static void (*const answers[PLUGIN_VERBS])(const struct plugin_request *request,
                                           const struct apt_options *options) = {
    [PLUGIN_SCAN] = apt_scan, [PLUGIN_STAGE] = apt_stage, [PLUGIN_INSTALL] = apt_install};

static void list_installed(const struct apt_options *options)
{
    CAU_AT_END(apt_state_done) struct apt_state state = {0};
    CAU_OWNED char *error = apt_state_read(&state);
    if (error != NULL) {
        plugin_say_failed(1, "%s", error);
        return;
    }
    STRV installed = {0}, unfinished = {0};
    for (uint32_t i = 0; i < state.count; i++) {
        const struct apt_package *package = &state.list[i];
        if (apt_is_present(package)) {
            strv_addf(dpkg_unfinished(package->status) ? &unfinished : &installed, "%s=%s",
                      package->name, package->version);
        }
    }
    CAU_OWNED char *reason = apt_pending_restart(options);
    pkg_report_installed(&installed, &unfinished, reason);
}

void apt_answer(const struct plugin_request *request, const struct apt_release *release)
{
    struct apt_options options = {.release = release};
    bool good = pkg_options_read(&options.common, request) &&
                pkg_one_of(request, "Conffiles", "keep", "new", "keep", &options.conffiles_new) &&
                pkg_one_of(request, "RemoveOldKernels", "false", "true",
                           release == NULL ? "true" : "false", &options.remove_old_kernels);
    if (good && pkg_is_restart_request(request)) {
        apt_answer_restart(request, &options);
    } else if (good && request->verb == PLUGIN_PROBE) {
        apt_probe(request);
    } else if (good && pkg_is_root("apt")) {
        if (request->packages.list_facts) {
            apt_report_facts(request, &options);
        } else if (request->packages.list_installed) {
            list_installed(&options);
        } else {
            (undo_is_requested(request) ? apt_undo_answer : answers[request->verb])(request,
                                                                                    &options);
        }
    }
    pkg_options_clear(&options.common);
}

static void answer(const struct plugin_request *request)
{
    apt_answer(request, NULL);
}

const struct plugin_builtin plugin_apt = {
    .name = "apt",
    .capabilities = {.verbs = verbs,
                     .verb_count = ARRAY_SIZE(verbs),
                     .arguments = arguments,
                     .argument_count = ARRAY_SIZE(arguments)},
    .answer = answer,
};
