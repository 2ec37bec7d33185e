/* Writes the store of incidents into a scenario, so that a simulation decides as the next run. */
#ifndef CAPTURE_INCIDENTS_H
#define CAPTURE_INCIDENTS_H

#include "core/util/json_write.h"
#include "real-backend/coordinator/marks/marks.h"

/* Appends the key "incidents", if there are any. */
void capture_put_incidents(struct cau_text *text, const struct snapshot *snapshot);

/* Adds the keys that describe a suspect, or a former one, to its entry in "updates". */
void capture_put_suspect(struct json_writer *json, const struct marks *marks, uint32_t update);

/* Returns the CIB without the failures that keep a service off its marked node, malloc'd; NULL if
 * there are none. A run clears them when it has updated that node [SPEC 10.3]. The clone instances
 * that can then start are added to the roles of `folded`, from capture_fold_bundles(). */
char *capture_clear_marked_failures(const char *cib, struct snapshot *folded);

/* Appends the key "fail_counts" with those failures, if there are any. Each added instance gets
 * one, so that it is stopped until the node is repaired. */
void capture_put_marked_failures(struct cau_text *text, const struct snapshot *snapshot);

#endif
