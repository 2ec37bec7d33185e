/* What a run could not measure, and what is at risk because of that.
 *
 * A risk is a line of services.ndjson, so it survives a resume or a takeover:
 *
 *     {"Timestamp":T,"Risk":{"Service":"db","Node":null,"Message":"..."}}
 *
 * report.json lists the distinct ones in "Risks", if there are any. */
#ifndef CAU_REPORT_RISKS_H
#define CAU_REPORT_RISKS_H

#include "core/driver/sink.h"
#include "core/services/services.h"
#include "core/time.h"

#include <stdbool.h>

struct cJSON;

/* `service` and `node` may be NULL; the message must be complete without them. Returns 0 or
 * -errno. */
int cau_risk_write(struct cau_sink *sink, cau_msec at, const char *service, const char *node,
                   const char *message);

/* Returns the message for a service whose instances are not measured, malloc'd. */
char *cau_risk_of_service(const char *service, bool promotable, const char *cause);

/* Returns why a run refuses a service, and the ways out [SPEC 9.26]; malloc'd. `cause` may be NULL.
 */
char *cau_risk_of_hazard(const char *service, enum cau_hazard hazard, const char *cause);

/* Follows the name of a RabbitMQ service whose brokers may serve before they join the others. */
#define CAU_RISK_STARTS_ALONE                                                                      \
    ": a broker without peer discovery serves alone when it starts, and then loses the messages "  \
    "that it confirmed meanwhile; list all brokers under cluster_formation.classic_config.nodes "  \
    "in each rabbitmq.conf"

/* Adds "Risks" to a ClusterResult, from the text of services.ndjson. */
void cau_risks_fold(struct cJSON *result, const char *services);

#endif
