/* Times and durations of records and reports: parsed, and rounded for people. */
#ifndef CAU_TIMES_H
#define CAU_TIMES_H

#include "core/time.h"

#include <stdbool.h>

/* "2030-01-01T00:00:00.000Z" (fraction and Z may be missing) as milliseconds UTC. */
bool cau_parse_time(const char *text, cau_msec *ret);

/* "01:02:03.004" (hours may go on counting) in milliseconds. */
bool cau_parse_duration(const char *text, cau_msec *ret);

/* In the syntax of options: "1h2m", "3m20s", "45s", "250ms", "0s". Returns buf. */
char *cau_format_duration(cau_msec ms, char buf[32]);

/* The same for a prediction, rounded as in a forecast. */
char *cau_format_estimate(cau_msec ms, char buf[32]);

/* As cau_format_duration, for a text that cau_parse_duration reads; "-" for any other. */
const char *cau_format_stored_duration(const char *stored, char buf[32]);

#endif
