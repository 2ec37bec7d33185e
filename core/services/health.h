/* The rule of the gate `healthy`. Both backends supply the facts; the gate is open if every node
 * and every instance of a resource is healthy. */
#ifndef CAU_SERVICES_HEALTH_H
#define CAU_SERVICES_HEALTH_H

#include "core/view.h"

/* A primitive, or one instance of a clone or bundle. */
struct cau_instance_health {
    bool failed;  /* the cluster shows it as failed or blocked */
    bool missing; /* managed and enabled, but active nowhere */
    bool cloned;
    bool drained; /* it ran on a node that is now in our standby */
    /* Its resource has failed on a node that is in service, and is not active there. */
    bool unrecovered;
};

bool cau_instance_is_healthy(const struct cau_instance_health *instance);

/* Reads only `kind`, `member`, `clean` and `standby`. */
bool cau_node_is_healthy(const struct cau_node_facts *node);

#endif
