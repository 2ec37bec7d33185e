/* The edits that cib.c, backup.c and returned.c make to the scheduler's input. */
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

/* backup.c: an instance that starts anywhere has the score that its agent gives those that are not
 * promoted, as Pacemaker knows before it promotes one. */
void capture_fill_scores(xmlNode *status);

#endif
