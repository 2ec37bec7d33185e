/* Rolling back a run, for all package managers.
 *
 * With the argument Undo=RUN, a scan offers the difference between the node and that run's record,
 * and an installation applies it in one transaction. Both start from what is installed, so they can
 * be repeated. Query and Exclude narrow the difference. With UndoPartly=true, the node keeps what
 * it cannot undo instead of refusing. A node that UndoRuns names merges the records of its runs
 * there, and undoes those instead of RUN. Functions that return a string return NULL or a malloc'd
 * message. */
#ifndef NODE_UNDO_H
#define NODE_UNDO_H

#include "real-backend/node/packages/edits.h"
#include "real-backend/node/packages/undo_record.h"

#define UNDO_HELP "the id of a run: restore the packages that it changed"
#define UNDO_ANYWAY_HELP                                                                           \
    "patterns, separated by commas: downgrade these against their vendor's advice"
#define UNDO_PARTLY      "UndoPartly"
#define UNDO_PARTLY_HELP "true: keep the packages that cannot be restored, and restore the rest"
#define UNDO_RUNS        "UndoRuns"
#define UNDO_RUNS_HELP   "RUN@NODE, separated by commas and newest first: undo these runs together"

/* The transaction that undoes one run or several. */
struct undo_plan {
    struct strv runs; /* newest first */
    const char *run;  /* the newest; its directory holds the state of the rollback */
    struct undo_record record;
    struct undo_list restore, remove;
    struct strv skipped; /* names in the record that the selection leaves as they are */
};

/* `context` is the package manager's own. */
struct undo_manager {
    const char *extension;
    const char *provides[4];     /* a command that prints what a package file provides */
    const char *kernel_paths[4]; /* a kernel has one of these plus its release; NULL-terminated */
    /* Lists the installed packages. The strings are valid until the next call. `record` is what a
     * rollback undoes, and empty otherwise. */
    char *(*list)(void *context, const struct undo_record *record, struct undo_list *ret);
    /* Adds the names of the packages that are marked as automatically installed. */
    char *(*automatic)(void *context, struct strv *ret);
    /* Writes the undo_file of as many `wanted` packages as it can, and no incomplete ones. */
    void (*fetch)(void *context, const struct undo_record *record, const struct undo_list *wanted);
    /* Adds NAME=VERSION of what the transaction would install, and of what it would remove. Sets
     * *ret_retryable if the tool failed without rejecting the transaction. */
    char *(*simulate)(void *context, const struct undo_plan *plan, struct strv *installs,
                      struct strv *removals, bool *ret_retryable);
    /* Runs it, and restores the marks. Sets *ret_restart if the node must restart. */
    char *(*apply)(void *context, const struct undo_plan *plan, bool *ret_restart);
    bool (*wants_restart)(void *context, const char *name);
    /* Adds the files of an installed package. It may skip a package that is not a kernel. */
    char *(*kernel_files)(void *context, const struct undo_package *package, struct strv *ret);
    edits_list_fn *configuration_files;
};

struct undo {
    const char *plugin;
    const struct plugin_request *request;
    const struct undo_manager *manager;
    void *context;
};

/* ---- in an ordinary run (undo_keep.c) ---- */

/* A transaction that has been staged. */
struct undo_staged {
    struct undo_list installs, removals; /* a removal without a version means any */
    struct strv donors;                  /* packages that stay, but may lose files to an update */
    uint64_t size;                       /* an estimate of what the installation writes */
    const char *obstacle;                /* why it can never be undone, or NULL */
};
void undo_staged_clear(struct undo_staged *staged);

/* Records it and keeps the old files, or sends the note "no-undo". Returns a message only if the
 * request demands those files; the staging must then fail. */
char *undo_prepare(const struct undo *undo, const struct undo_staged *staged);

/* Call after a query has failed. Pauses and returns true if it should be repeated. Staging succeeds
 * without these queries, so the coordinator does not retry them. */
bool undo_retry_query(uint32_t *failures);

/* Has the run installed here before? Then the node may be drained, and must not wait long. */
bool undo_is_follow_on(const struct plugin_request *request);

/* Can `bytes` be written there, with a safe margin left? */
bool undo_has_space(const char *directory, uint64_t bytes);

/* Sends the note "uninstalled" with the packages that this run has removed. */
void undo_report_removals(const struct undo *undo);

/* Why the package must not go back from `version` to `old`. */
char *undo_check_vendor(const char *plugin, const struct plugin_request *request, const char *name,
                        const char *old, const char *version);

/* Should this scan set wire_update.undo_obstacle? In a run, staging finds out for certain. */
bool undo_is_predicted(const struct plugin_request *request);

/* Why staging would keep no old files. `files` are their bytes, or 0 if those are unknown, and
 * `installation` is as in struct undo_staged. `download` is yet to be written. Also sends the note
 * "no-undo". */
char *undo_predict_space(const struct plugin_request *request, uint64_t files,
                         uint64_t installation, uint64_t download);

#define UNDO_UNKNOWN_DONORS "apt-cache could not show what the updates replace"
#define UNDO_RELEASE        "a release upgrade has no way back"
#define UNDO_NEW_KERNEL     "a new kernel can be removed only after the node has booted another one"

/* ---- the packages of a rollback (undo_select.c) ---- */

/* Fills plan->skipped from Query and Exclude. What an unfinished rollback with the same Query has
 * begun is selected too. */
char *undo_select(const struct undo *undo, const struct pkg_options *options,
                  struct undo_plan *plan);

/* Adds the skipped packages that the manager's `complaint` is about, except excluded ones. */
void undo_find_obstacles(const struct undo *undo, const struct pkg_options *options,
                         const struct undo_plan *plan, const char *complaint, struct strv *ret);

/* Adds the skipped packages of a kernel that is selected in part, except excluded ones. */
void undo_find_kernel_parts(const struct undo *undo, const struct pkg_options *options,
                            const struct undo_plan *plan, struct strv *ret);

/* Adds the other packages of the kernels among `names`, including their headers. */
void undo_find_whole_kernels(const struct undo *undo, const struct undo_record *record,
                             const struct strv *names, struct strv *ret);

/* Adds the names of all packages in a record. */
void undo_list_names(const struct undo_record *record, struct strv *ret);

/* Remembers the packages of a transaction until it has succeeded; NULL forgets them. Returns 0
 * or -errno. */
int undo_remember_selection(const char *run, const struct pkg_options *options,
                            const struct undo_plan *plan);

/* ---- in a rollback (undo.c) ---- */

bool undo_is_requested(const struct plugin_request *request);
void undo_answer(const struct undo *undo, const struct pkg_options *options);

#endif
