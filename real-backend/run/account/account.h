/* What real runs and `caucus status` contribute to the items (core/driver/report/items.h). */
#ifndef RUN_ACCOUNT_H
#define RUN_ACCOUNT_H

#include "core/driver/exit.h"
#include "core/driver/report/account.h"
#include "real-backend/run/account/commands.h"
#include "real-backend/run/account/past.h"
#include "real-backend/run/marks/marks.h"
#include "real-backend/run/nodes.h"

/* A run's status and cause, which the nodes keep for `caucus status`: a report is too large. */
#define RUN_RESULT_FILE "result.json"

/* ---- report.c ---- */

/* Returns the request of a resumed run with the cluster that the run was started on. */
struct run_request run_original_request(const struct run *run);

struct cau_verdict run_verdict(const struct run *run);

/* Returns what the summaries need beyond the report; see core/driver/report/context.h. */
cJSON *run_context(const struct run *run);

/* Folds the records and the coordinator's findings into run->report and report.json. Returns 0, or
 * an exit code after a message; run->report is current even if the file cannot be written. */
int run_write_report(struct run *run);

/* Returns the text of RUN_RESULT_FILE for run->report, malloc'd. */
char *run_result_text(const struct run *run);

/* ---- cluster.c ---- */

/* Adds the services that are configured to have a spare copy. */
void run_list_replicated(struct strv *ret, const struct snapshot *snapshot);

/* Has the service worked for so long since its failure on the node that this no longer counts? */
bool run_has_recovered(const struct snapshot *snapshot, const struct cau_options *options,
                       const struct service *service, const char *node);

/* Adds the outdated copies that a run has banned. Of `reports`, only those on replication are used.
 */
void run_add_bans(struct cau_standing *standing, const struct snapshot *snapshot,
                  const struct guard_rules *reports);

/* Adds the fail counts on marked nodes that keep their marks from being cleared. */
void run_add_fail_counts(struct cau_standing *standing, const struct snapshot *snapshot,
                         const struct marks *marks, const struct cau_options *options);

/* Return the newest RUN_RESULT_FILE that the nodes have sent, or NULL; `run_id` may be NULL for any
 * run. The second returns only that of a run that has ended. The caller deletes it. */
cJSON *run_newest_result(const struct snapshot *snapshot, const struct run_told *told,
                         const char *run_id);
cJSON *run_last_result(const struct snapshot *snapshot, const struct run_told *told);

/* Builds the items of the live cluster. Its cause is that of `last_result`, which may be NULL. */
void run_items_of_cluster(struct cau_items *ret, const struct run_request *request,
                          const struct real_answer *answer, const struct run_told *told,
                          const struct marks *marks, const cJSON *last_result, const cJSON *past);

/* Adds the nodes that the last run has not finished, if it was an update that was stopped. */
void run_list_unfinished(struct strv *ret, const cJSON *last_result, const cJSON *past);

/* ---- continues.c ---- */

/* Adds the member "Continues" to RUN_RESULT_FILE, if the run is about to wait for a window. */
void continues_store(cJSON *result, const struct run *run);

/* Returns that member if the cluster's run is waiting for a window, or NULL. `told` needs that
 * file. The caller deletes the result. */
cJSON *continues_find(const struct snapshot *snapshot, const struct run_told *told);

/* Prints the line "Continues", or nothing for NULL. */
void continues_print(const cJSON *continues);

#endif
