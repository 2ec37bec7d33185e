/* A request under way on the node: a process of its own, so that it may block, hang or die.
 *
 * The session's process forks one for each request; what it says goes through a pipe, whole lines,
 * and the session adds the END if the job ends without one. When the coordinator goes away a job is
 * not killed: half an installation is worse than one whose answer nobody hears. */
#ifndef NODE_JOB_H
#define NODE_JOB_H

#include "core/util/strv.h"
#include "real-backend/node/base/tool.h"
#include "real-backend/protocol/node.h"
#include "real-backend/protocol/wire.h"

struct node_job {
    const struct wire_request *request;
    int out; /* lines go there */
    enum cluster_kind kind;
    const struct document_store *store; /* of that kind; NULL: the CIB */
};

/* A verb: says any number of updates and notes, and exactly one END, its last line. */
typedef void node_verb(struct node_job *job);

node_verb node_config, node_lock_read, node_lock_write, node_what_if, node_rest, node_suspend,
    node_resume, node_restart, node_script, node_save, node_fetch, node_ack, node_ask,
    node_updating, node_raise, node_tell_state; /* effects */
node_verb node_plugin;                          /* SCAN, STAGE, INSTALL: plugin.c */
node_verb node_able;                            /* ABLE: likewise */
node_verb node_manage;                          /* MANAGE: manage.c */
node_verb node_demoting;                        /* DEMOTING: senders.c */
node_verb node_measure;                         /* MEASURE: measure.c */
node_verb node_schedule;                        /* SCHEDULE: query.c */
node_verb node_uses;                            /* USES: uses.c */
node_verb node_check;                           /* CHECK: probe.c */
node_verb node_remove;                          /* REMOVE: remove.c */
node_verb node_history, node_keep;              /* save.c */

/* node_plugin with a step on each side of the plug-in's work, after the lock was checked and before
 * the END. A step returns NULL, or a malloc'd message that fails the job. */
typedef char *plugin_step(void);
void node_plugin_between(struct node_job *job, plugin_step *before, plugin_step *after);

void node_say_update(struct node_job *job, const struct wire_update *update);
void node_say_note(struct node_job *job, const char *name, const char *text);
void node_say_end(struct node_job *job, enum cau_result_code code, int32_t error,
                  const char *format, ...) __attribute__((format(printf, 4, 5)));

void node_say_ok(struct node_job *job); /* an END of OK, without a message */

/* The END of something that failed for a cause that has a name: one of those of cau_result. */
void node_say_unfit(struct node_job *job, enum cau_reason why, int32_t error, const char *sentence);

/* Does the store, with quorum, hold the lock under this request's key? OK, STALE, or UNKNOWN when
 * nobody answers. An empty key is nobody's: STALE. */
enum cau_result_code node_held(const struct node_job *job);

/* Ends the job unless the lock is held under its key. */
bool node_must_hold(struct node_job *job);

/* What only tells something, and may do so without quorum: ends the job when the lock is known to
 * be another's, or the key is none. */
bool node_may_tell(struct node_job *job);

/* For what changes the node, or all of the cluster: marks the node busy (node_busy_begin), and then
 * asks for the lock. Ends the job when something else is under way or the lock is not held. */
bool node_may_begin(struct node_job *job, const char *what);

/* From now until this process ends (or the node restarts) the node's look says `busy`. Only one at
 * a time: false when another job, of whomever, is under way. The END ends it. */
bool node_busy_begin(const struct node_job *job, const char *what);
void node_busy_end(void);

/* "ROOT" + `format`, malloc'd: ROOT is "", or $CAUCUS_NODE_ROOT in tests. */
char *node_path(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* Is there something at "ROOT" + `format`? */
bool node_has(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* Of the entries of a folder that are `ours` (files, and whole folders) removes all but the
 * `keep` that changed last. A coordinator that runs on the node keeps its own things beside them.
 */
void node_prune(const char *where, bool (*ours)(const char *name), size_t keep);

/* Calls `each` with the paths of the `count` of them that changed last. */
void node_latest(const char *where, bool (*ours)(const char *name), size_t count,
                 void (*each)(void *ctx, const char *path), void *ctx);

/* Adds the names in a directory, except "." and "..", and sorts the list. 0 or -errno. */
int node_list_dir(const char *path, struct strv *ret);

/* A file at "ROOT" + `where`, whose folder is made: opened, made if it is not there (a descriptor,
 * or -errno); or written whole, whatever it was before (0 or -errno). */
int node_create(const char *where, int flags);
int node_write(const char *where, const char *text);

/* Removes the file at "ROOT" + `where`. True if this call removed it. */
bool node_unlink(const char *where);

/* Creates an empty file NODE_RUN/NAME.XXXXXX. Returns its path (malloc'd), or NULL. */
char *node_temp_file(const char *name);

/* A file without a name that contains `text`. `flags` are those of memfd_create(2). Returns a
 * descriptor, or -1 with errno. */
int node_memory_file(const char *name, unsigned flags, const char *text);

/* Closes a descriptor unless it is negative, and sets it to -1. NODE_FD declares one that is closed
 * at the end of its block. */
void node_close(int *fd);
#define NODE_FD CAU_AT_END(node_close) int

/* The file at "ROOT" + `format`, malloc'd, up to NODE_OUTPUT_MAX; NULL with errno. */
char *node_read(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif
