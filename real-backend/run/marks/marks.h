/* Marks in the commands: where their suspects come from, what a rollback undoes, and what users
 * are shown. coordinator/marks/marks.h stores them. */
#ifndef RUN_MARKS_H
#define RUN_MARKS_H

#include "core/driver/report/items.h"
#include "core/util/json_write.h"
#include "real-backend/coordinator/marks/marks.h"
#include "real-backend/run/command.h"

struct run;
struct history;
struct history_run;
struct history_source;

/* What the nodes have stored of one run. */
struct stored_run {
    char *id, *records, *pins;
};

/* ---- suspects.c ---- */

void stored_run_clear(struct stored_run *stored);

/* The result borrows its arguments; only `silent` must be freed. */
struct history_source run_online_nodes(const struct run *run, const struct real_answer *answer);

/* Lists the runs that the online nodes have kept. Returns 0, or an exit code. */
int run_list_history(const struct run *run, const struct real_answer *answer, struct history *ret);

/* Has that run updated the node? A rollback does not count. */
bool run_has_updated(const struct history_run *past, const char *node);

/* Adds to a mark what an earlier run has installed on its node. */
void run_add_stored_suspects(struct run *run, struct marks *marks, struct mark *mark,
                             const char *id);

/* For real_options.add_suspects; `ctx` is the run. */
void run_add_suspects(void *ctx, struct marks *marks, struct mark *mark, struct cau_guid changer,
                      bool looks_back);

/* For real_options.list_used. */
void run_list_used(void *ctx, const struct snapshot *snapshot, const char *node,
                   const char *service, struct strv *ret);

/* ---- rollback.c ---- */

/* Returns the RunId that these options undo, or NULL. */
const char *rollback_target(const struct cau_options *options);

/* Returns a rollback's arguments Query and Exclude as one text, malloc'd; NULL if it has none. */
char *rollback_selection(const struct cau_options *options);

/* Completes the options from the cluster's marks: the run, nodes and plug-in of a rollback, and the
 * nodes of only_failed_of. Returns 0, or an exit code after a message. */
int run_apply_marks(struct run *run, const struct real_answer *answer);

/* ---- show.c ---- */

#define MARKS_OVERRIDE "a run with --retry-suspects installs these updates anyway"
#define MARKS_UNREADABLE                                                                           \
    "the cluster property caucus-marks is damaged or from a later version, so every update is "    \
    "suspect; `caucus run --retry-suspects` discards it"

/* Is nothing known to be broken on the node? */
bool mark_is_only_unchecked(const struct mark *mark);

/* These return malloc'd text. The list names the first few; the description follows the node. */
char *marks_join_ids(const struct strv *ids);
char *mark_describe(const struct marks *marks, const struct mark *mark);

/* These add an item, or print a line, for each mark. */
void marks_add_items(struct cau_items *items, const struct marks *marks);
void marks_show(FILE *file, const struct marks *marks);

/* Adds the member "Marks". */
void marks_put(struct json_writer *json, const struct marks *marks);

/* ---- advise.c ---- */

/* Adds the steps for all marks. `past` (account/past.h) may be NULL. */
void marks_advise(struct cau_items *items, const struct marks *marks,
                  const struct run_request *request, const struct cJSON *past);

/* For `caucus check`: the advice for one mark, and its first command; malloc'd. */
char *mark_advise(const struct marks *marks, const struct mark *mark,
                  const struct run_request *request, const cJSON *past);
char *mark_next_command(const struct marks *marks, const struct mark *mark,
                        const struct run_request *request, const cJSON *past);

#endif
