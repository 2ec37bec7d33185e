/* The expected end of a run as JSON: in its forecast, and beside the lock. */
#ifndef RUN_ENDS_H
#define RUN_ENDS_H

#include "core/cli/ends.h"
#include "core/util/json.h"
#include "core/util/json_write.h"

/* False: there are none in it. run_courses_done is due in any case. */
bool run_courses_read(struct run_courses *ret, const cJSON *forecast);

/* Adds the member "ends" to an object, and reads it back. */
void run_ends_write(const struct run_ends *ends, struct json_writer *json);
struct run_ends run_ends_read(const cJSON *object);

#endif
