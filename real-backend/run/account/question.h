/* What an administrator reads before confirming a new update. */
#ifndef RUN_QUESTION_H
#define RUN_QUESTION_H

#include "real-backend/run/drive.h"

/* Scans the nodes, unless the forecast or the check of a plan has. Sets run->has_other_work if the
 * run may change something although that scan has found nothing. */
void question_prepare(struct run *run, const struct real_answer *answer);

/* Returns false if the run has nothing to do, and so needs no consent. The run is then limited to
 * no updates, in case one is published before its own scan. */
bool question_is_needed(struct run *run);

/* Prints what will change, and then the parts of the forecast that bear on the decision. */
void question_print(struct run *run);

/* Splits a forecast's text into its fields. A line that begins with a blank continues one. */
struct strv question_split_fields(const char *text);

#endif
