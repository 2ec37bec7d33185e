/* A report.json as a struct: what the summary, the history, the notices and the comparison with a
 * scenario's `expect` read. report.c writes the file, and describes its members.
 *
 * Reports of every version are read. A string that is missing or null is "", a number 0. */
#ifndef CAU_REPORT_MODEL_H
#define CAU_REPORT_MODEL_H

#include "core/driver/report/downtime_summary.h"
#include "core/driver/report/left_out.h"
#include "core/driver/report/standing.h"
#include "core/record.h"
#include "core/util/json.h"

/* An ErrorRecordData, or a FirstCause. Its id is "" if there is none. */
struct cau_failure_report {
    const char *id, *text, *node;
    const char *service; /* or NULL */
    const char *detail;  /* what the node reported about it, or NULL */
    int why;             /* enum cau_reason; -1 without an id, or for one of a later version */
};

struct cau_report_note {
    const char *id, *text;
    uint32_t bit; /* enum cau_note, or 0 */
};

struct cau_node_result {
    const cJSON *json;                     /* its member of NodeResults, or NULL */
    const char *name, *status, *suspended; /* the last one is a duration */
    const char *state;                     /* the last one that it entered */
    struct cau_failure_report error;
    struct cau_failure_report service_failure; /* one failed on it, perhaps after its result */
    const cJSON *transient_errors;             /* among them the remarks: see cau_report_remark() */
    uint32_t attempts, restarts, succeeded, failed; /* the last two count updates */
    uint32_t conditions;                            /* enum cau_condition */
    bool restart_pending, left_suspended;
    bool has_failed;    /* its status is Failed or PartiallyFailed */
    bool changed;       /* the run has begun to install on it, or to restart it */
    bool roles_away;    /* a failback was incomplete */
    bool no_trial_boot; /* its new kernel was booted without a trial */
};

struct cau_report {
    cJSON *tree; /* holds the strings */
    const char *run_id, *cluster, *status, *start, *duration;
    const char *plan; /* its digest, date and predicted duration */
    struct cau_failure_report error, first_cause;
    struct cau_report_note *notes;
    uint32_t note_bits; /* enum cau_note */
    struct cau_standing standing;
    /* see findings.h; these strings may be NULL */
    const char *cluster_argument, *command, *command_note, *plan_problem;
    const cJSON *mark_steps; /* "MarkSteps", or the strings of "MarkAdvice"; or NULL */
    bool interrupted, disk_full;
    const cJSON *risks; /* see risks.h; or NULL */
    struct cau_node_result *nodes;
    size_t note_count, node_count;
    bool has_nodes; /* it has their list, if only an empty one */
    bool rollback;
    bool changed_nothing; /* it was refused or only previewed */
    struct cau_downtime downtime;
    struct cau_left_out left_out;
};

/* Returns the message of a transient error that has failed nothing, such as MonitorFailed. NULL for
 * any other. */
const char *cau_report_remark(const struct cau_node_result *node, const cJSON *error);

/* A report that is freed at the end of its block. */
#define CAU_REPORT CAU_AT_END(cau_report_clear) struct cau_report

/* From a tree, of which it takes ownership, or from a text. Either may be NULL. Returns false if
 * that is not a report; *ret is then an empty one. cau_report_clear is due in any case. */
bool cau_report_read(struct cau_report *ret, cJSON *tree);
bool cau_report_parse(struct cau_report *ret, const char *text);
void cau_report_clear(struct cau_report *report);

/* Never NULL: a node that the report does not have gets an empty result. */
const struct cau_node_result *cau_report_node(const struct cau_report *report, const char *name);

/* Reads one error of a node, such as a transient one. */
struct cau_failure_report cau_report_failure(const cJSON *error, const char *node);

/* The "ErrorRecordData" of a record or a result. */
struct cau_failure_report cau_report_error(const cJSON *result);

/* Returns what the node reported about its error, or NULL if there is nothing that still holds. */
const char *cau_node_detail(const struct cau_report *report, const struct cau_node_result *node);

bool cau_has_entered(const struct cau_node_result *node, enum cau_node_state state);
bool cau_any_node_failed_for(const struct cau_report *report, int why);

#endif
