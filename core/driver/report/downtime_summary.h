/* The "Services" of a report (downtime.h) for those who show them: the worst first, in the same
 * words everywhere. */
#ifndef CAU_DOWNTIME_SUMMARY_H
#define CAU_DOWNTIME_SUMMARY_H

#include "core/time.h"

#include <stdbool.h>
#include <stdio.h>

#define CAU_NO_DURATION  INT64_MIN
#define CAU_FORECAST_MAX 64u
#define CAU_DOWN_MAX     48u

/* Short lists name so many services, and count the rest. */
#define CAU_SERVICES_LISTED 8u

struct cJSON;

struct cau_service_result {
    const struct cJSON *json; /* holds the texts */
    const char *name;
    const char *message; /* why its downtime was unexpected, or NULL */
    cau_msec down_ms;
    cau_msec expected_ms; /* the part of down_ms that `message` is not about */
    cau_msec no_spare_ms, forecast_ms, forecast_most_ms; /* or CAU_NO_DURATION */
    uint32_t outages;
    bool at_least;   /* down_ms is a lower bound */
    bool still_down; /* its last outage had not ended */
};

struct cau_downtime {
    struct cau_service_result *services; /* unexpected ones, then by downtime and no-spare time */
    size_t count;
    size_t affected;    /* the first so many were down or without their spare copy */
    size_t unexpected;  /* the first so many */
    bool down_at_start; /* a service had an outage that is not counted */
};

/* From a ClusterResult, which must outlive it. A report without services gives none.
 * cau_downtime_clear is due. */
void cau_downtime_read(struct cau_downtime *ret, const struct cJSON *result);
void cau_downtime_clear(struct cau_downtime *downtime);

/* Formats a downtime as "7s" or "at least 7s". Returns buf. */
char *cau_downtime_format(cau_msec ms, bool at_least, char buf[CAU_DOWN_MAX]);

/* "6 s", "unknown, at most 3 min 30 s"; "" without a forecast. Returns buf. */
char *cau_downtime_forecast(const struct cau_service_result *service, char buf[CAU_FORECAST_MAX]);

/* The warning about a service's unexpected downtime, and about `others` more; malloc'd. */
char *cau_downtime_warning(const struct cau_service_result *service, size_t others);

/* The table of the terminal's summary. `at_risk`: the report names a service as at risk. */
void cau_downtime_print(FILE *file, const struct cau_downtime *downtime, bool at_risk);

#endif
