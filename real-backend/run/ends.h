/* The expected end of a run as JSON: in its forecast, and beside the lock. */
#ifndef RUN_ENDS_H
#define RUN_ENDS_H

#include "core/cli/ends.h"
#include "core/util/json.h"
#include "core/util/text.h"

/* False: there are none in it. run_courses_done is due in any case. */
bool run_courses_read(struct run_courses *ret, const cJSON *forecast);

/* Adds ,"ends":{..} to an object, and reads it back. */
void run_ends_say(const struct run_ends *ends, struct cau_text *text);
struct run_ends run_ends_read(const cJSON *object);

#endif
