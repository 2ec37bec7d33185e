/* Makes a large CIB small enough for Pacemaker's tools to schedule it in seconds. */
#ifndef NODE_TRIM_H
#define NODE_TRIM_H

#include "real-backend/protocol/wire.h"

#define TRIM_MIN_SIZE (1u << 20) /* smaller CIBs are not worth it */

/* Returns a malloc'd copy of the CIB without the probe results that change neither its status nor
 * the scheduler's decisions. NULL: it lacks crm_config or status, or a resource has no id. */
char *cib_trim(const char *cib);

/* Is it (or NULL) such a copy? */
bool cib_is_trimmed(const char *cib);

/* How long the look took if its CIB is large, else 0. Most such looks reuse the previous one, so
 * the latest says nothing about the next, and the coordinator's timeouts follow the slowest. */
static inline cau_msec trim_look_ms(const struct wire_look *look)
{
    return cib_is_trimmed(look->cluster.cib) ? look->age_ms : 0;
}

#endif
