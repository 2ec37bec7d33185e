/* Makes the "Services" of report.json, whose form is in downtime.h. For report.c. */
#ifndef CAU_DOWNTIME_FOLD_H
#define CAU_DOWNTIME_FOLD_H

#include "core/driver/report/course.h"

/* Adds them to a ClusterResult, from the texts of services.ndjson and expected.json (or NULL).
 * Finishes the course. */
void cau_downtime_fold(cJSON *result, struct cau_course *course, const char *services,
                       const char *forecast);

#endif
