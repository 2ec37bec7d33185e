/* See fact.h. */
#include "core/services/fact.h"

#include "core/record.h"

enum cau_fact cau_fact_if_fresh(enum cau_fact answer, cau_msec asked_at, cau_msec changed_at)
{
    return asked_at >= changed_at ? answer : CAU_FACT_UNKNOWN;
}

bool cau_fact_blocks(enum cau_fact fact, bool was_measured)
{
    return fact == CAU_FACT_BAD || (fact == CAU_FACT_UNKNOWN && was_measured);
}

uint8_t cau_capability_reason(enum cau_capability capability)
{
    static const uint8_t reasons[CAU_CAPABILITIES] = {
        [CAU_CAN_RUN_ALONE] = CAU_WHY_SECOND_COPY,
        [CAU_CAN_READ_SBD] = CAU_WHY_SBD_DISK_LOST,
        [CAU_CAN_FENCE] = CAU_WHY_FENCING_FAILED,
        [CAU_CAN_USE_QDEVICE] = CAU_WHY_QDEVICE_NOT_VOTING,
        [CAU_CAN_USE_LINKS] = CAU_WHY_LINK_LOST,
        [CAU_CAN_RUN_UNITS] = CAU_WHY_UNIT_INACTIVE,
        [CAU_CAN_HOST] = CAU_WHY_CANNOT_HOST,
        [CAU_CAN_RUN_DAEMONS] = CAU_WHY_DAEMON_FAILED,
    };
    return reasons[capability];
}

void cau_facts_add_capability(struct cau_node_facts *facts, enum cau_capability capability,
                              uint32_t service, enum cau_fact before, enum cau_fact now)
{
    if (before != CAU_FACT_GOOD || now == CAU_FACT_GOOD) {
        return;
    }
    if (capability == CAU_CAN_RUN_DAEMONS) {
        bool failed = now == CAU_FACT_BAD || facts->daemons == CAU_WHY_DAEMON_FAILED;
        facts->daemons = failed ? CAU_WHY_DAEMON_FAILED : CAU_WHY_NODE_UNVERIFIED;
        return;
    }
    if (now == CAU_FACT_UNKNOWN) { /* a known loss is the better explanation */
        facts->lacks = facts->lacks != CAU_WHY_NONE ? facts->lacks : CAU_WHY_NODE_UNVERIFIED;
        return;
    }
    for (uint32_t worse = 0; worse <= capability; worse++) {
        if (facts->lacks == cau_capability_reason(worse)) {
            return;
        }
    }
    facts->lacks = cau_capability_reason(capability);
    facts->lacks_service = service;
}
