/* Reasons and their classes. Code tests a reason's flags, never its position in reasons.def. */
#ifndef CAU_REASON_H
#define CAU_REASON_H

#include <stdbool.h>
#include <stdint.h>

enum cau_reason {
#define REASON(name, ...) CAU_WHY_##name,
#include "core/reasons.def"
    CAU_WHYS
};

enum cau_reason_flag {
    /* Admission. Without these, a refused node waits and the nodes behind it are tried. */
    CAU_REASON_BLOCKS_ALL = 1 << 0,  /* no other node would be admitted either */
    CAU_REASON_ONLY_IF_OUT = 1 << 1, /* does not apply to a node with nothing to install */

    /* The timeout of the wait. Without these it is quorum_wait_minutes [SPEC 5.6]. */
    CAU_REASON_REBOOT_TIMEOUT = 1 << 2, /* reboot_timeout_minutes */
    CAU_REASON_NO_TIMEOUT = 1 << 3,     /* the lock's expiry or another node's limits end it */

    /* The cause. */
    CAU_REASON_NODE_FAULT = 1 << 4,    /* a result of cau_guard_fault() */
    CAU_REASON_NODE_DOWN = 1 << 5,     /* the node has gone down; a fencing would explain it */
    CAU_REASON_FROM_EXECUTOR = 1 << 6, /* a failed operation may return it [SPEC 3.2] */
    CAU_REASON_NAMES_SERVICE = 1 << 7, /* its records name a service, if one is known */
    CAU_REASON_DRAIN_REFUSED = 1 << 8, /* by the service guard, maybe only for a time [SPEC 9.2] */

    /* Reporting. */
    CAU_REASON_IN_SERVICE = 1 << 9,   /* the node is in service, although Suspending or Resuming */
    CAU_REASON_STOPS_RUN = 1 << 10,   /* as a node's error, it always stops the run */
    CAU_REASON_CANCELS_RUN = 1 << 11, /* a run that ends for it is Canceled, not Failed */
    CAU_REASON_ATTENTION = 1 << 12,   /* a long wait sends the notice `attention` */

    CAU_REASON_FINAL = 1 << 13, /* a refusal that does not pass by itself in an idle cluster */
    CAU_REASON_UNRECOVERED = 1 << 14, /* as an error: the wait after its return has failed */
    CAU_REASON_REMARK = 1 << 15,      /* it is reported like an error, but fails nothing */
};

/* What a returned node lacks [SPEC 9.11]: first the reason of a wait, then that of a stop. */
#define CAU_REASONS_OF_RETURN                                                                      \
    (CAU_REASON_UNRECOVERED | CAU_REASON_IN_SERVICE | CAU_REASON_STOPS_RUN | CAU_REASON_ATTENTION)

/* False for a number that is no reason, such as -1 for an unknown identifier. */
static inline bool cau_reason_has(int64_t why, enum cau_reason_flag flag)
{
    static const uint16_t table[CAU_WHYS] = {
#define REASON(name, identifier, flags, ...) (flags),
#include "core/reasons.def"
    };
    return why >= 0 && why < CAU_WHYS && (table[why] & flag) != 0;
}

static inline bool cau_why_names_service(uint8_t why)
{
    return cau_reason_has(why, CAU_REASON_NAMES_SERVICE);
}

static inline bool cau_refusal_is_final(uint8_t why)
{
    return cau_reason_has(why, CAU_REASON_FINAL);
}

/* Is it the reason of a node that the run could not begin, because it was down or out of reach? */
static inline bool cau_why_is_absence_at_start(int why)
{
    return why == CAU_WHY_OFFLINE_AT_START || why == CAU_WHY_UNREACHABLE_AT_START;
}

/* Does its message name a service or another node? */
static inline bool cau_why_has_details(uint8_t why)
{
    return cau_why_names_service(why) || why == CAU_WHY_SITE_ORDER;
}

#endif
