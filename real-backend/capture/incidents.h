/* Writes the store of incidents into a scenario, so that a simulation decides as the next run. */
#ifndef CAPTURE_INCIDENTS_H
#define CAPTURE_INCIDENTS_H

#include "core/util/json_write.h"
#include "real-backend/coordinator/marks/marks.h"

/* Appends the key "incidents", if there are any. */
void capture_put_incidents(struct cau_text *text, const struct snapshot *snapshot);

/* Adds the keys that describe a suspect, or a former one, to its entry in "updates". */
void capture_put_suspect(struct json_writer *json, const struct marks *marks, uint32_t update);

static inline bool capture_is_left_drained(const struct snapshot_node *node)
{
    return node->facts.member && node->facts.standby == CAU_STANDBY_OURS && !node->undrained;
}

/* Returns the CIB without the failures that keep a service off its marked node, and without the
 * standby that a run has left, malloc'd; NULL if there is neither. The next run clears both
 * [SPEC 10.3]. The clone instances that can then start are added to the roles of `folded`, from
 * capture_fold_bundles(). */
char *capture_clear_marked_failures(const char *cib, struct snapshot *folded);

/* Appends the key "fail_counts" with those failures, if there are any. Each instance that is added
 * for a failure gets one, so that it is stopped until the node is repaired. */
void capture_put_marked_failures(struct cau_text *text, const struct snapshot *snapshot);

#endif
