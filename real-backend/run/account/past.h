/* What the stored runs say about the cluster today. It is derived anew each time, as JSON:
 *
 *     {"Options": of the last update, "Rollback": of a later rollback, "RunId", "Finished",
 * "Stopped", "Nodes": {"n1": {State, LastComplete, RunId, Started, Reason, Message, LockedOut,
 * RollbackFailed, Before, LastUpdate}}, "Failing": [{Node, Service, Last, RunId, Plugin}],
 *      "Copies": [{Node, RunId, UpdateId, Package, Installed}], "Former": [UpdateId],
 *      "IdleRun": the last run was an update that got through without installing anything}
 *
 * The first two are records of stored_options.h. "RunId" is that of the last run, and "Finished"
 * says that it has succeeded on all of the cluster's nodes. "Before" has a LastComplete for each
 * run that installed something, to which a rollback returns. "Copies" are the suspects that nodes
 * without a failure have; "Installed" counts all that their run installed there. "Former" has the
 * former suspects that the last run has withheld.
 *
 * "Failing" has the services that keep failing on unmarked nodes, with the time of the last
 * failure. Its "RunId" is the update after which that began, or ""; "Plugin" is set if it can be
 * undone.
 *
 * A run keeps this in its directory, for `--resume` and for the process that writes the metrics. */
#ifndef RUN_PAST_H
#define RUN_PAST_H

#include "core/driver/report/items.h"
#include "core/util/json_write.h"
#include "real-backend/coordinator/marks/marks.h"
#include "real-backend/run/command.h"
#include "real-backend/run/nodes.h"

#define RUN_PAST_FILE     "past.json"
#define RUN_OPTIONS_FILE  "advice-options.json" /* on the nodes: the first line above */
#define RUN_APPROVED_FILE "approved.ndjson"     /* on the nodes: as in pins.h, without versions */
#define PAST_IDLE_RUN     "IdleRun"

struct cau_report;
struct run;

/* ---- past.c ---- */

/* Reads the reports from the nodes. What they do not send stays unknown. `told` may be NULL; the
 * caller deletes the result. */
cJSON *past_gather(const struct run_request *request, const struct real_cluster *cluster,
                   const struct real_answer *answer, const struct run_told *told);

/* The same for only the first line above, as that run has stored it; NULL means the last run. */
cJSON *past_fetch_options(const struct run_request *request, const struct real_cluster *cluster,
                          const struct real_answer *answer, const struct run_told *told,
                          const char *run_id);

/* Chooses the nodes that are asked. The caller frees the member `silent`. */
struct history_source;
struct history_source past_choose_source(const struct run_request *request,
                                         const struct real_cluster *cluster,
                                         const struct real_answer *answer,
                                         const struct run_told *told);

/* Returns the record of the last run, be it an update or a rollback; or NULL. */
const cJSON *past_last_options(const cJSON *past);

/* Returns whether a later run than the resting one has left work, which then comes first. */
bool past_is_unfinished_beside(const cJSON *past, struct cau_guid resting);

/* Sets PAST_IDLE_RUN. `past` may be NULL. */
void past_set_last_run(cJSON *past, const struct cau_report *report);

/* Sets run->past. The nodes are asked only if this run's advice or metrics need their reports. */
void run_read_past(struct run *run, const struct real_answer *answer, const struct run_told *told);

/* Writes RUN_PAST_FILE. Returns 0, or an exit code after a message. */
int run_save_past(struct run *run);

/* Stores the first line above on the nodes, once the run has the lock: it may die without a report.
 */
void run_upload_options(struct run *run);

/* Sets "Finished" and "Stopped" for this run. `past` may be NULL. */
void past_set_outcome(cJSON *past, const struct run *run);

/* Returns the text of RUN_OPTIONS_FILE, malloc'd. */
char *run_format_options(const struct run *run);

/* Returns run->past, which a resumed run reads from that file; NULL if there is none. */
const cJSON *run_load_past(struct run *run);

/* Returns a node's member of "Nodes", or NULL. */
const cJSON *past_node(const cJSON *past, const char *node);

/* ---- patched.c ---- */

#define PATCHED_NO_RESULT "no stored report has a result"
#define PATCHED_PARTIAL   "PartialScan" /* in the NodeResults of a partial run */

/* Returns whether the run looks neither at all of the distribution's updates, nor at all of its
 * security updates. */
bool patched_is_partial_run(const struct run *run);

/* Updates "Nodes" with the next report. `started` is a timestamp. */
void patched_add_report(cJSON *past, const struct cau_report *report, const char *started);

/* Returns when the node's last complete update began, or 0 if that is unknown. */
cau_msec patched_last_complete(const cJSON *node);
bool patched_is_complete(const cJSON *node);

/* Adds the items "Updated" of `caucus status`, and a node's member "Update" to its JSON. */
void patched_add_items(struct cau_items *items, const cJSON *past);
void patched_put(struct json_writer *json, const cJSON *node);

/* ---- failing.c ---- */

/* Sets "Failing", still without "RunId". */
void failing_find(cJSON *past, const struct snapshot *snapshot, const struct marks *marks,
                  const struct cau_options *options);

/* Is any service failing, on whatever node? */
bool failing_exists(const struct snapshot *snapshot, const struct cau_options *options);

/* Updates each node's "LastUpdate" with the next report. `started` is a timestamp. */
void failing_add_report(cJSON *past, const struct cau_report *report, const char *started);

/* Sets each "RunId". Pacemaker records only a service's last failure, so `earlier` has the
 * "Failing" that the last run found when it began: that run did not cause those. It may be NULL. */
void failing_blame(cJSON *past, const cJSON *earlier);

/* Did this entry of "Failing" begin after an update, and has it outlasted all later ones? */
bool failing_follows_update(const cJSON *past, const cJSON *entry);

/* Add the facts about such entries, and the steps. */
void failing_add_items(struct cau_items *items, const cJSON *past);
void failing_advise(struct cau_items *items, const cJSON *past, const struct marks *marks);

/* ---- copies.c ---- */

/* Updates "Copies" and "Former" with the next report, which must have its InstallResults. */
void copies_add_report(cJSON *past, const struct cau_report *report, const struct marks *marks);

/* Does the node have one of the copies? */
bool copies_are_on(const cJSON *past, const char *node);

/* The suspects that one run has left on some nodes without a mark. */
struct copy_group {
    const char *run, *plugin;
    struct strv nodes, updates, packages;
    int64_t most_installed; /* by that run on one of the nodes, other updates included */
};
struct copy_groups {
    struct copy_group *list;
    size_t count;
};
#define COPY_GROUPS CAU_AT_END(copies_clear) struct copy_groups

/* The result borrows from both arguments. */
struct copy_groups copies_group(const cJSON *past, const struct marks *marks);
void copies_clear(struct copy_groups *groups);

/* Adds the member "SuspectsElsewhere". */
void copies_put(struct json_writer *json, const cJSON *past, const struct marks *marks);

#endif
