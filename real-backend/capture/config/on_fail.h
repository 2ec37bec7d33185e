/* What Pacemaker does when an operation of a resource fails, according to the CIB. */
#ifndef CAPTURE_ON_FAIL_H
#define CAPTURE_ON_FAIL_H

#include "core/util/strv.h"
#include "real-backend/cib/cib.h"
#include "scenarios/format/scenario.h"

/* Raises each member of `on_fail` to the resource's own setting, if that is more severe. */
void capture_merge_on_fail(struct scenario_on_fail *on_fail, const struct cib_resource *resource);

/* Adds the settings of resources, fence devices and constraints that change recovery and are not
 * simulated, such as "start on-fail=standby of web and 2 more". */
void capture_list_ignored_recovery(struct strv *ret, const struct cib *cib);

/* Is it an enabled monitor that checks a running instance again and again? */
bool capture_is_recurring_monitor(const struct cib_operation *operation);

#endif
