/* Lists and deletes the files that Caucus has created on this node: see protocol/removal.h.
 *
 * Only known names are deleted. The same directories may hold an administrator's files, the runs
 * that this machine has coordinated on other clusters, or a testbed's image. */
#include "core/util/file.h"
#include "real-backend/node/base/busy.h"
#include "real-backend/node/base/trial.h"
#include "real-backend/node/cluster/document.h"
#include "real-backend/node/cluster/entries.h"
#include "real-backend/node/packages/undo_record.h"
#include "real-backend/node/patroni/files.h"
#include "real-backend/node/patroni/store.h"
#include "real-backend/node/patroni/unit.h"
#include "real-backend/node/plugin/plugin.h"
#include "real-backend/node/rpm/rpm.h"
#include "real-backend/node/stack.h"
#include "real-backend/protocol/removal.h"

#include <glob.h>
#include <unistd.h>

#define HEX4   "[0-9a-f][0-9a-f][0-9a-f][0-9a-f]"
#define HEX16  HEX4 HEX4 HEX4 HEX4
#define RUN_ID HEX4 HEX4 "-" HEX4 "-" HEX4 "-" HEX4 "-" HEX4 HEX4 HEX4

static const struct place {
    const char *kind, *pattern;
    const char *summary; /* is listed in place of the matches; or NULL */
} places[] = {
    {REMOVAL_HISTORY, NODE_STATE "/runs/{" RUN_ID "," WIRE_ROLE_RUNS "}",
     "the reports in " NODE_STATE "/runs"},
    {REMOVAL_HISTORY, NODE_STATE "/{keep-runs,role.log{,.old},{exec,hotfix}-done{,.next}}", NULL},
    {REMOVAL_PACKAGES, UNDO_ROOT "/" RUN_ID, "the old packages in " UNDO_ROOT},
    {REMOVAL_STATE,
     NODE_STATE "/{kernel,old-kernels,trial-failed,start-again,apt-begun,{apt,rpm}-missing,"
                "rpm-{advised,broken,unfinished},ucf-answers,patroni,postgresql-restart,"
                "store.json{,.lock},holder,marks}",
     NULL},
    {REMOVAL_STATE, RPM_CACHE "/{dnf,zypper,dead-sources,other-sources}", NULL},
    {REMOVAL_STATE, "/var/{cache/apt/archives/partial/caucus,lib/apt/caucus-release}", NULL},
    {REMOVAL_STATE, ROLE_AGENTS "/update", NULL},
    {REMOVAL_STATE, NODE_STATE "/bin/{caucus-node-" HEX16 ",." HEX16 ".[0-9]*}",
     "the helper in " NODE_STATE "/bin"},
    {REMOVAL_STATE, NODE_RUN "{-role.pid,}", NULL},
};

/* These are removed once they are empty, in this order. */
static const char *const directories[] = {NODE_STATE "/bin", NODE_STATE "/runs", UNDO_ROOT,
                                          NODE_STATE,        RPM_CACHE,          ROLE_AGENTS};

static const char administrators_files[] = "{/etc/caucus," PLUGIN_LOCAL "/*}";

/* Adds the matches, as the node would name them. */
static void find_paths(struct strv *ret, const char *pattern)
{
    CAU_OWNED char *root = node_path("%s", ""), *rooted = node_path("%s", pattern);
    glob_t found = {0};
    glob(rooted, GLOB_BRACE, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        strv_add(ret, found.gl_pathv[i] + strlen(root));
    }
    globfree(&found);
}

/* Returns why the files are still needed, or NULL. */
static const char *find_obstacle(const struct node_job *job, bool is_busy)
{
    if (is_busy) {
        return "an installation, a script or a restart is under way; wait until it has ended";
    }
    if (node_has(STACK_MARKER)) {
        return "a run has stopped its cluster software, as " STACK_MARKER " records; start that";
    }
    if (job->kind == KIND_PATRONI && patroni_unit()->name != NULL &&
        (patroni_has_block() || patroni_read_hold() != PATRONI_NOT_HELD)) {
        return "its copy of PostgreSQL is still banned or kept stopped; see `caucus check`";
    }
    return trial_is_open()
               ? "the trial boot of a new kernel is pending or has failed; boot, repair "
                 "or remove that kernel, and run `update-grub`"
               : NULL;
}

/* ---- listing ---- */

static void send_paths(struct node_job *job, const char *kind, const struct strv *paths)
{
    for (uint32_t i = 0; i < paths->count; i++) {
        node_say_note(job, kind, paths->list[i]);
    }
}

static void list_foreign(struct node_job *job, struct strv *known)
{
    STRV foreign = {0};
    for (size_t i = 0; i < ARRAY_SIZE(directories); i++) {
        CAU_OWNED char *directory = node_path("%s", directories[i]);
        STRV names = {0};
        node_list_dir(directory, &names);
        for (uint32_t k = 0; k < names.count; k++) {
            CAU_OWNED char *path = xasprintf("%s/%s", directories[i], names.list[k]);
            if (!strv_contains(known, path)) {
                strv_add(&foreign, path);
            }
        }
        strv_add(known, directories[i]);
    }
    find_paths(&foreign, administrators_files);
    send_paths(job, REMOVAL_FOREIGN, &foreign);
}

static void list_files(struct node_job *job)
{
    STRV known = {0};
    for (size_t i = 0; i < ARRAY_SIZE(places); i++) {
        STRV paths = {0};
        find_paths(&paths, places[i].pattern);
        strv_add_all(&known, &paths);
        if (places[i].summary != NULL && paths.count > 0) {
            node_say_note(job, places[i].kind, places[i].summary);
        } else {
            send_paths(job, places[i].kind, &paths);
        }
    }
    if (trial_has_traces()) {
        node_say_note(job, REMOVAL_STATE, "the entries for trial boots in /boot/grub");
    }
    list_foreign(job, &known);
    CAU_OWNED char *busy = node_busy_read();
    const char *obstacle = find_obstacle(job, *busy != '\0');
    if (obstacle != NULL) {
        node_say_note(job, REMOVAL_OBSTACLE, obstacle);
    }
    node_say_ok(job);
}

/* ---- deleting ---- */

/* A node without a running cluster cannot tell, and takes no part in a run either. */
static bool is_locked(const struct node_job *job)
{
    CAU_AT_END(cib_store_done) struct cib_store store = {0};
    struct cau_lock lock;
    if (job->store != NULL) {
        store.lock = document_read_lock(job->store);
    } else {
        cib_store_read(&store);
    }
    return wire_lock_scan(wire_text(store.lock), &lock) && lock.phase != CAU_LOCK_FREE;
}

/* The attribute manager would write the attribute again if it were deleted from the CIB. Where
 * that does not run, the attribute is gone already. */
static void delete_transient_state(const char *node)
{
    const char *const argv[] = {"attrd_updater", "-N", node, "-n", STORE_STATE, "-D", NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = 10000};
    if (cib_name_fits(node)) {
        node_tool_run(&tool);
    }
}

/* Deletes as much as possible. Replaces `*error` (malloc'd) for each failure. */
static void delete_place(const struct place *place, char **error)
{
    STRV paths = {0};
    find_paths(&paths, place->pattern);
    for (uint32_t i = 0; i < paths.count; i++) {
        CAU_OWNED char *path = node_path("%s", paths.list[i]);
        int rc = cau_remove_tree(path, false); /* on overlayfs, files seem to be on other devices */
        if (rc < 0) {
            cau_replace(error, xasprintf("%s: %s", paths.list[i], strerror(-rc)));
        }
    }
}

static void delete_files(struct node_job *job)
{
    const char *obstacle = is_locked(job) ? "a run has started meanwhile"
                                          : find_obstacle(job, !node_busy_begin(job, "Remove"));
    if (obstacle != NULL) {
        node_say_end(job, CAU_RC_REFUSED, 0, "%s", obstacle);
        return;
    }
    if (job->kind == KIND_PACEMAKER) {
        delete_transient_state(wire_text(job->request->node));
    }
    STRV kinds = {0};
    strv_split(&kinds, wire_text(job->request->text), " ");
    CAU_OWNED char *error = trial_remove_traces();
    for (size_t i = 0; i < ARRAY_SIZE(places); i++) {
        if (strv_contains(&kinds, places[i].kind)) {
            delete_place(&places[i], &error);
        }
    }
    for (size_t i = 0; i < ARRAY_SIZE(directories); i++) {
        CAU_OWNED char *directory = node_path("%s", directories[i]);
        rmdir(directory);
    }
    node_say_end(job, error == NULL ? CAU_RC_OK : CAU_RC_FAILED, 0, "%s", wire_text(error));
}

void node_remove(struct node_job *job)
{
    const char *name = job->request->name;
    if (streq(name, REMOVAL_LIST)) {
        list_files(job);
    } else if (streq(name, REMOVAL_FILES)) {
        delete_files(job);
    } else if (streq(name, REMOVAL_ENTRIES) && job->kind == KIND_PACEMAKER) {
        entries_delete(job);
    } else if (streq(name, REMOVAL_ENTRIES) && job->kind == KIND_PATRONI) {
        patroni_delete_document(job);
    } else {
        node_say_end(job, CAU_RC_FAILED, 0, "Remove: no such action");
    }
}
