/* The steps of decisions.h, which are lines of the trace, in plain words. */
#ifndef ANALYSIS_STEP_TEXT_H
#define ANALYSIS_STEP_TEXT_H

#include "core/util/strv.h"
#include "core/util/text.h"

/* `counted` is what a result counts: "updates" or "nodes". A reason is explained unless it is in
 * `explained`, and is then added to it. */
void step_append_text(struct cau_text *text, const char *step, const char *counted,
                      struct strv *explained);

#endif
