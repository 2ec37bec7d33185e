/* What the coordinator knows about its run beyond the core's records. It becomes these members of
 * the report's ClusterResult, each only if it applies:
 *
 *     "Observed": true                  the closing look saw the cluster, so a node without
 *                                       "Conditions" is in service
 *     "ServicesDown": ["db"]            when the run ended, or was last heard of
 *     "ServicesWithoutSpare": ["web"]
 *     "ServicesWithoutSuccessor": ["db"]  down, and no replica that runs can be promoted
 *     "NoWitness": true                 the closing look saw no vote of the witness
 *     "FailCounts": [{Service, Node}]   those that keep a mark from being cleared
 *     "BannedCopies": [{Service, Node, Constraint, OutdatedSince, HasPrimary,
 *                       NeedsRebuild?, LacksLog?, Promoted?, StartRole?}]
 *     "MarkAdvice": ["..."]             the steps that clear the marks,
 *     "MarkSteps": [{Id, Nodes, ...}]   and the same as items (items.h)
 *     "StillLockedOut": ["n3"]          nodes that an earlier run has left locked out
 *     "DatabaseNotes": [{Node, Message}]  outdated extensions, and settings that are not in effect
 *     "ExitCode": 2
 *     "Interrupted": true               the coordinator died
 *     "DiskFull": true                  the coordinator's
 *     "PlanProblem": "..."              why a saved plan was not carried out in full
 *     "ClusterArgument": "root@n1", "Command": "caucus continue root@n1"      for the advice
 *     "CommandNote": ""                 the words after Command, on options that it lacks
 */
#ifndef CAU_REPORT_FINDINGS_H
#define CAU_REPORT_FINDINGS_H

#include "core/driver/exit.h"
#include "core/driver/report/standing.h"

struct cau_items;
struct cJSON;

/* It borrows everything. Any pointer may be NULL. */
struct cau_findings {
    const struct cau_status_run *status; /* the decider's */
    struct cau_ending ending;
    bool disk_full;
    const char *plan_problem;
    const char *cluster_name;               /* for a run without a result, which would have it */
    const char *cluster_argument, *command; /* quoted for the shell */
    const char *command_note;
    const struct cau_items *mark_steps;
    const struct strv *locked_out;
    const struct cJSON *database_notes;  /* {NODE: [MESSAGE]} */
    const struct strv *replicated;       /* see cau_standing_read_services */
    const struct cau_standing *failures; /* only its fail counts and bans are used */
};

/* Adds them to a ClusterResult. `services` is the text of services.ndjson, or NULL; its lines after
 * `until` are ignored. */
void cau_findings_fold(struct cJSON *result, const struct cau_findings *findings,
                       const char *services, cau_msec until);

#endif
