/* `caucus status` of several clusters. A child process runs `caucus status --format json` for each,
 * and its answer is reduced to one row. */
#ifndef RUN_FLEET_H
#define RUN_FLEET_H

#include "core/util/json.h"
#include "core/util/json_write.h"
#include "real-backend/coordinator/marks/marks.h"
#include "real-backend/run/command.h"
#include "real-backend/run/nodes.h"

#define FLEET_JOBS_DEFAULT 64
#define FLEET_JOBS_MAX     256 /* each holds two descriptors */

/* In the order of the table. */
enum fleet_state { FLEET_BEHIND, FLEET_NO_ANSWER, FLEET_UNKNOWN, FLEET_COMPLETE, FLEET_STATES };

struct fleet_row {
    const char *address; /* CLUSTER, as the command line has it */
    cJSON *status;       /* NULL: no answer */
    struct strv notes;   /* the child's messages */
    int code;            /* the child's exit code */

    /* Set by fleet_summarize. */
    enum fleet_state state;
    cau_msec last_complete; /* the oldest of its nodes; 0 if one is unknown */
    struct strv behind;     /* nodes */
    char *message;
};

/* Returns the exit code. */
int fleet_status(const struct run_request *request);

/* Refuses a bad address or cluster file before any login. This also reads the password for sudo,
 * once for all clusters. Returns 0, or an exit code after a message. */
int fleet_check_addresses(const struct run_request *request);

/* ---- list.c ---- */

/* Adds a file's clusters to the request. Returns 0, or an exit code after a message. */
int fleet_read_list(struct run_request *request, const char *path);

/* ---- versions.c ---- */

#define FLEET_LIST_MS 360000 /* needrestart alone may take five minutes */

/* Asks the nodes for their installed packages. Free the result with run_nodes_done. */
struct run_told *fleet_ask_versions(const struct real_cluster *cluster, struct snapshot *snapshot,
                                    const struct run_told *told, const cJSON *past);

/* Returns the ids in those notes of such an entry that have this name. */
struct strv fleet_list_ids(const struct run_told *reply, const char *note);

/* Adds a node's member "Versions", from its entry in that result. */
void fleet_put_versions(struct json_writer *json, const struct run_told *reply);

/* Adds the members "FormerSuspects" and "Failing". */
void fleet_put_failures(struct json_writer *json, const struct marks *marks, const cJSON *past);

/* ---- ask.c ---- */

/* Marks the children. It is not in the help. */
#define FLEET_CHILD_FLAG "--for-table"

/* In a child: names the members whose reports cannot be read, since the row might otherwise be
 * mistaken for all that the cluster knows. Returns an exit code if that is all of them, or else 0.
 */
int fleet_check_nodes(const struct run_request *request, const struct snapshot *snapshot,
                      const struct run_told *told);

/* Runs `command`, which prints JSON, for each row, and sets its `status`, `notes` and `code`. */
void fleet_ask(const struct run_request *request, const struct strv *command,
               struct fleet_row *rows, size_t count);

/* ---- row.c ---- */

void fleet_summarize(struct fleet_row *row);
void fleet_row_clear(struct fleet_row *row);

/* Returns the cluster's name, or NULL if it did not answer. */
const char *fleet_name(const struct fleet_row *row);

/* Returns the reason for which a node of `behind` is behind. */
const char *fleet_reason(const struct fleet_row *row, const char *node);

/* ---- print.c ---- */

void fleet_print_table(const struct fleet_row *rows, size_t count);
void fleet_print_json(const struct fleet_row *rows, size_t count);

/* ---- metrics.c ---- */

/* Writes the row's file. Returns NULL, or a malloc'd message. */
char *fleet_write_metrics(const char *folder, const struct fleet_row *row);

#endif
