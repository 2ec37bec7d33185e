/* Summarizes the updates that a run would install, for a plan and for the question before a run.
 *
 * `updates` is an array of objects with the members of a record UpdateInfo, and with "Nodes" in
 * place of "NodeName". A package may occur several times. */
#ifndef CAU_DRIVER_CHANGES_H
#define CAU_DRIVER_CHANGES_H

#include "core/util/json.h"
#include "core/util/text.h"

/* Appends "9 updates on 3 of 3 nodes (linux-image-amd64, postgresql-15 and 7 more)", with at most
 * `names_max` names, the most consequential first. Appends nothing if there are no updates. */
void cau_changes_append(struct cau_text *text, const cJSON *updates, uint32_t node_count,
                        uint32_t names_max);

#endif
