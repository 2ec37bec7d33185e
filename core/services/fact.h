/* Evidence: a fact is good, bad or unknown, and a node must regain what it could do before its
 * drain [SPEC 9.10, 9.11]. */
#ifndef CAU_SERVICES_FACT_H
#define CAU_SERVICES_FACT_H

#include "core/view.h"

enum cau_fact { CAU_FACT_UNKNOWN, CAU_FACT_GOOD, CAU_FACT_BAD };

/* Returns the answer, or unknown if it was asked for before the last change. */
enum cau_fact cau_fact_if_fresh(enum cau_fact answer, cau_msec asked_at, cau_msec changed_at);

/* Must the run wait? `was_measured`: the fact could be measured earlier in this run. If it never
 * could, the run goes on, and the backend reports the risk. */
bool cau_fact_blocks(enum cau_fact fact, bool was_measured);

/* The most dangerous loss comes first. */
enum cau_capability {
    CAU_CAN_RUN_ALONE, /* nothing that the cluster manages was started behind its back */
    CAU_CAN_READ_SBD,
    CAU_CAN_FENCE,
    CAU_CAN_USE_QDEVICE,
    CAU_CAN_USE_LINKS,
    CAU_CAN_RUN_UNITS,
    CAU_CAN_HOST,
    CAU_CAN_RUN_DAEMONS, /* it has a fact of its own, which counts only after an update */
    CAU_CAPABILITIES
};

/* The enum cau_reason of a node that lacks it. */
uint8_t cau_capability_reason(enum cau_capability capability);

/* Adds an item to `lacks` and `lacks_service`, or to `daemons`, which start as zero, if it was good
 * before the drain and is not known to be good now. `service` may be 0. */
void cau_facts_add_capability(struct cau_node_facts *facts, enum cau_capability capability,
                              uint32_t service, enum cau_fact before, enum cau_fact now);

#endif
