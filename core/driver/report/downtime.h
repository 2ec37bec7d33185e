/* How long each service was down, and how long it had no spare copy. Simulated and real runs write
 * the changes that they see to services.ndjson, and the same code turns them into the report.
 *
 * services.ndjson has one change a line, in any order:
 *
 *     {"Timestamp":T,"Service":"db","State":"Redundant","Node":"n1"}       and "MayStop":true
 *     {"Timestamp":T,"Service":"db","State":"Down","Node":"n1"}            and "Failed":true
 *     {"Timestamp":T,"Service":"db","State":"Up","Node":"n2"}
 *     {"Timestamp":T,"Service":"ip","State":"Up","Node":"n2","AddressOf":"db"}
 *     {"Timestamp":T,"Service":"db","Operation":"promote","Node":"n2","Duration":D}   real runs
 *     {"Timestamp":T,"ServiceMoved":"..."}       real runs; becomes one of the report's "Notes"
 *     {"Timestamp":T,"DowntimeUnknown":"..."}    likewise
 *     {"Timestamp":T,"CanaryRuns":["db"]}        a note names the services that no such line has
 *
 * "AtLeast":true on a failure means that it is dated from when the cluster noticed it. The outage
 * and its service then have that key in the report, too.
 *
 * "ClientRecovery":D on a state is how long clients may still wait after an outage. The report adds
 * that to "DownDuration", but not to the measured "Outages", and has the sum as
 * "ClientRecoveryDuration". A recovery is cut short by the next outage, but not by the run's end.
 *
 * While a service is down, "NoQuorum":true means that the cluster has none, and "NoSuccessor":true
 * that replicas run of which none can be promoted.
 *
 * A state may have an "Anomaly": "TooFewInstances", "SecondCopy" or "UnplannedPromotion".
 *
 * report.json gains a list beside "NodeResults", unless the run has no such lines:
 *
 *     "Services": [{"Name": "db",
 *         "FirstNode": "n1", "LastNode": "n2", "Moves": 1,      null: it ran nowhere
 *         "DownDuration": "00:00:05.200",      the sum of its outages
 *         "NoSpareDuration": "00:04:10.000",   null: it never had a spare copy
 *         "ForecastDownDuration": "00:00:06.000",         these two only with a forecast; the
 *         "ForecastDownDurationAtMost": "00:00:08.000",   first is null if that was unknown
 *         "Unexpected": false,                 an outage was not planned, or far over the forecast
 *         "Message": "...",                    why; only if unexpected
 *         "Outages": [{"StartTimestamp": T, "Duration": "00:00:05.200",
 *             "Node": "n1", "ToNode": "n2",    where it stopped and came back; null: not known
 *             "Cause": "Drain",                Drain, Failback, MayStop;
 *                                              Failure, NoQuorum, NotMoved, Other
 *             "Planned": true,                 the first three causes
 *             "Ended": true}],                 false: it was still down when last seen
 *         "NoSpare": [{"StartTimestamp": T, "Duration": "00:04:10.000"}],
 *         "Operations": [{"StartTimestamp": T, "Duration": D, "Operation": "promote", "Node": N}]}]
 *
 * Clients cannot reach a service while its floating address is down, so it is down then, too.
 *
 * Time before the run, after it and in its rests does not count. A service that is down when the
 * run begins or continues counts from the moment it is up. It gets "DownAtStart":true, and the
 * report a note. */
#ifndef CAU_DOWNTIME_H
#define CAU_DOWNTIME_H

#include "core/driver/sink.h"
#include "core/time.h"
#include "core/util/strv.h"

#include <stdint.h>

#define CAU_SERVICES_FILE    "services.ndjson"
#define CAU_SERVICE_MOVED    "ServiceMoved"
#define CAU_DOWNTIME_UNKNOWN "DowntimeUnknown"
#define CAU_NOT_ON_CANARY    "NotOnCanary"
#define CAU_CLIENT_RECOVERY  "ClientRecovery"
#define CAU_DOWN_AT_START    "DownAtStart"

/* The cause of the outage that a change begins, continues or ends. */
enum cau_anomaly {
    CAU_ANOMALY_NONE,
    CAU_ANOMALY_TOO_FEW,
    CAU_ANOMALY_SECOND_COPY,
    CAU_ANOMALY_PROMOTION,
    CAU_ANOMALIES
};

enum cau_service_state {
    CAU_SERVICE_IGNORED,   /* stopped or removed on purpose by an administrator */
    CAU_SERVICE_DOWN,      /* too few instances; of a promotable one, also no promoted instance */
    CAU_SERVICE_UP,        /* without a spare copy */
    CAU_SERVICE_REDUNDANT, /* up, and another instance runs that could take over */
    CAU_SERVICE_STATES
};

const char *cau_service_state_name(enum cau_service_state state);

struct cau_service_change {
    cau_msec at; /* UTC */
    const char *service;
    const char *node;       /* where it stopped, or where it runs; or NULL */
    const char *address_of; /* the service that clients reach by this one, or NULL */
    const char *via;        /* in a parsed log: not its own change, but a copy of this address's */
    size_t order;           /* in a parsed log: keeps the changes of one moment in their order */
    cau_msec client_recovery;
    uint8_t state;   /* enum cau_service_state */
    uint8_t anomaly; /* enum cau_anomaly */
    bool failed;     /* down by a failure; may be repeated while it is down to report one */
    bool at_least;   /* it may have been down for a while before `at` */
    bool no_quorum, no_successor;
    bool may_stop; /* the options allow it to stay down while its node is updated */
    /* Instead of a state: an operation that began at `at` and succeeded, for `calibrate`. */
    const char *operation;
    cau_msec duration;
};

/* Appends one line of services.ndjson. Returns 0 or -errno. */
int cau_service_change_write(struct cau_sink *sink, const struct cau_service_change *change);

/* Appends a note. `id` is CAU_SERVICE_MOVED or CAU_DOWNTIME_UNKNOWN. Returns 0 or -errno. */
int cau_service_note_write(struct cau_sink *sink, cau_msec at, const char *id, const char *message);

/* Appends the services that run on a canary when it has succeeded. Returns 0 or -errno. */
int cau_service_canary_write(struct cau_sink *sink, cau_msec at, const struct strv *services);

/* The lines of a services.ndjson, by service and then by time. The change of an address is also
 * listed for the service behind it. */
struct cau_service_log {
    struct cau_service_change *changes;
    size_t count;
    struct strv moves, gaps; /* the distinct messages of the two kinds of notes */
    struct strv on_canary;   /* services that a canary ran */
    bool has_canary;
    struct cJSON *lines; /* holds their texts */
};

/* Lines that cannot be read are skipped: they must not cost the run its report. */
void cau_service_log_parse(struct cau_service_log *ret, const char *text);
void cau_service_log_clear(struct cau_service_log *log);

#endif
