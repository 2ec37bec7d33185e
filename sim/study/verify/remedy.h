/* What would avoid a case. An option is offered only after a search with it has shown that. */
#ifndef VERIFY_REMEDY_H
#define VERIFY_REMEDY_H

#include "sim/study/verify/cases.h"

/* Sets the `remedy` of each case. Returns 0, or < 0 with a message (malloc'd). */
int verify_remedies_find(const struct verify_timings *timings, struct verify_cases *cases,
                         char **reterr_why);

#endif
