/* The edits that cib.c, backup.c and transition.c make to the scheduler's input. */
#ifndef CAPTURE_TREE_H
#define CAPTURE_TREE_H

#include "core/util/text.h"
#include "real-backend/cib/cib.h"
#include "real-backend/cib/xml.h"

#define OURS "caucus-capture" /* how the ids of what is added begin */

/* backup.c: all members are online, and nothing runs yet: the scheduler will place everything. */
void capture_bring_up(const struct cib *cib, xmlNode *config, xmlNode *status,
                      struct cau_text *notes);

/* cib.c: the scheduler does not look for resources where it knows nothing of them. */
void capture_stop_probes(xmlNode *config);

/* cib.c: returns the <lrm_resource> of a resource below a <node_state>, or NULL. */
const xmlNode *capture_find_history(const xmlNode *state, const char *resource);

/* cib.c: returns the latest operation of a history that does not recur, or NULL. The call id
 * decides, as in the scheduler: in old CIBs its id does not end with "_last_0". */
const xmlNode *capture_last_operation(const xmlNode *history);

/* backup.c: an instance that starts anywhere has the score that its agent gives those that are not
 * promoted, as Pacemaker knows before it promotes one. */
void capture_fill_scores(xmlNode *status);

#endif
