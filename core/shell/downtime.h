/* How long each service was down, and how long it had no spare copy. Simulated and real runs write
 * the changes that they see to services.ndjson, and the same code turns them into the report.
 *
 * services.ndjson has one change a line. The lines of one service are in the order of time.
 *
 *     {"Timestamp":T,"Service":"db","State":"Redundant","Node":"n1"}       and "MayStop":true
 *     {"Timestamp":T,"Service":"db","State":"Down","Node":"n1"}            and "Failed":true
 *     {"Timestamp":T,"Service":"db","State":"Up","Node":"n2"}
 *     {"Timestamp":T,"State":"Ignored"}                                    all services: a rest
 *
 * report.json gains a list beside "NodeResults", unless the run has no services.ndjson:
 *
 *     "Services": [{"Name": "db",
 *         "DownDuration": "00:00:05.200",      the sum of its outages
 *         "NoSpareDuration": "00:04:10.000",   null: it never had a spare copy
 *         "ForecastDownDuration": "00:00:06.000",   only if the forecast knew the service
 *         "Unexpected": false,                 an outage was not planned, or far over the forecast
 *         "Message": "...",                    why; only if unexpected
 *         "Outages": [{"StartTimestamp": T, "Duration": "00:00:05.200",
 *             "Node": "n1", "ToNode": "n2",    where it stopped and came back; null: not known
 *             "Cause": "Drain",                Drain, Failback, MayStop; Failure, NotMoved, Other
 *             "Planned": true,                 the first three causes
 *             "Ended": true}],                 false: it was still down when last seen
 *         "NoSpare": [{"StartTimestamp": T, "Duration": "00:04:10.000"}]}]
 *
 * A service counts from the first time that it is seen up. */
#ifndef CAU_DOWNTIME_H
#define CAU_DOWNTIME_H

#include "core/shell/sink.h"
#include "core/time.h"

#include <stdint.h>

#define CAU_SERVICES_FILE "services.ndjson"

enum cau_service_state {
    CAU_SERVICE_IGNORED,   /* not observed, or stopped on purpose by an administrator */
    CAU_SERVICE_DOWN,      /* no running instance; of a promotable one, no promoted instance */
    CAU_SERVICE_UP,        /* without a spare copy */
    CAU_SERVICE_REDUNDANT, /* up, and another instance runs that could take over */
};

struct cau_service_change {
    cau_msec at;         /* UTC */
    const char *service; /* NULL, with CAU_SERVICE_IGNORED: all */
    const char *node;    /* where it stopped, or where it runs; or NULL */
    uint8_t state;       /* enum cau_service_state */
    bool failed;         /* down by a failure; may be repeated while it is down to report one */
    bool may_stop;       /* the options allow it to stay down while its node is updated */
};

/* Appends one line of services.ndjson. Returns 0 or -errno. */
int cau_service_change_write(struct cau_sink *sink, const struct cau_service_change *change);

#endif
