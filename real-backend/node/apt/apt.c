/* The plug-in apt: its arguments, and which verb does what. See apt.h,
 * real-backend/manual/UPDATES.md. */
#include "real-backend/node/apt/apt.h"

#include "real-backend/node/apt/undo.h"
#include "real-backend/node/packages/restart.h"

static const struct plugin_argument arguments[] = {
    {"Select", "all", "all, or security: only updates that the security archive offers", false},
    {"Query", "", PKG_QUERY, false},
    {"Exclude", "", PKG_EXCLUDE, false},
    {"Conffiles", "keep", APT_CONFFILES, false},
    {"LockWait", PKG_LOCK_WAIT, APT_LOCK_WAIT, false},
    {"AllowRemove", "false", "true: updates may remove packages", false},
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

void apt_answer(const struct plugin_request *request, const struct apt_release *release)
{
    struct apt_options options = {.release = release};
    bool good = pkg_options_read(&options.common, request) &&
                pkg_one_of(request, "Conffiles", "keep", "new", "keep", &options.conffiles_new);
    if (good && pkg_is_restart_request(request)) {
        apt_answer_restart(request, &options);
    } else if (good && request->verb == PLUGIN_PROBE) {
        apt_probe(request);
    } else if (good && pkg_is_root("apt")) {
        (undo_is_requested(request) ? apt_undo_answer : answers[request->verb])(request, &options);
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
