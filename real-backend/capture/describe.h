/* All that a simulation needs to know of a cluster, as the text of a scenario. */
#ifndef CAPTURE_DESCRIBE_H
#define CAPTURE_DESCRIBE_H

#include "core/util/json.h"
#include "core/util/strv.h"
#include "core/util/text.h"
#include "real-backend/capture/scheduler/scheduler.h"
#include "real-backend/coordinator/real.h"

#define CAPTURE_GROUPS_NOTE "conflict groups: " /* begins the note that there are too few */

struct capture_subject {
    const struct real_answer *answer;
    const struct real_cluster *cluster; /* its nodes are asked for updates; NULL: nobody is there */
    const char
        *cib; /* made ready by capture_cib_prepare; NULL: of who moves where nothing is known */
    const struct cau_options *options; /* of the run, or NULL */
    const struct wire_request *scans;  /* for updates, one for each plug-in of the run */
    uint32_t scan_count;               /* at least one */
    const struct real_texts *approved; /* limits the updates; or NULL */
    const struct strv *unscanned;      /* nodes that are not asked for updates; or NULL */
    char **scan_failures; /* by node of the snapshot: gets a malloc'd message; or NULL */
    cJSON *offers;   /* an array that gets each update of each node, as in changes.h; or NULL */
    cJSON *programs; /* an array that gets the "Node", "Path" and "Digest" of plug-ins; or NULL */
    bool predicts_undo;              /* the scans find out what could not be undone */
    struct capture_scheduler asking; /* its budget and progress; who is asked is chosen later */
    uint8_t fence_needs;             /* enum scenario_fence_needs, if the user has given it */
    cau_msec fencing_time;           /* of a fence device; 0: not known */
};

/* malloc'd; NULL with a sentence: the cluster cannot be described. What had to be assumed is added
 * to `notes`, a sentence a line. */
char *capture_describe(const struct capture_subject *subject, struct cau_text *notes,
                       char **reterr_why);

/* By node of the answer's snapshot a bit for each group of which only one may be out at a time,
 * since a role would have no place; malloc'd. NULL, with the reason in `notes`: nobody knows. */
uint32_t *capture_keep_apart(const struct real_answer *answer, const struct real_cluster *cluster,
                             struct cau_text *notes);

/* The scheduler to ask about a live cluster: this machine's if it is new enough, else a node's. */
struct capture_scheduler capture_scheduler_for(const struct real_answer *answer,
                                               const struct real_cluster *cluster);

/* The CIB of a live cluster, made ready; malloc'd. NULL, with the reason in `notes`: Pacemaker's
 * tools are not here. */
char *capture_cib_of(const struct real_answer *answer, struct cau_text *notes);

#endif
