/* Attributes that a node or the self-updating role has more than once. crm_attribute refuses to
 * change those, and pcs and crmsh change a copy that Pacemaker may not obey. Only attributes that
 * Caucus writes are looked at, and no sets that depend on a rule or are shared. */
#ifndef RUN_CHECK_DUPLICATES_H
#define RUN_CHECK_DUPLICATES_H

#include "real-backend/run/check/check.h"

check_step check_duplicates;

/* For `caucus recover`: keeps the first copy of each, with the value that is in effect, and prints
 * what it did. */
void duplicates_repair(const struct run_request *request, const struct real_cluster *cluster,
                       const struct real_answer *answer);

#endif
