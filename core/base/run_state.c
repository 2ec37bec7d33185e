/* The changes of the run's state that any layer may make. */
#include "core/base/base.h"

#include <assert.h>

#define WRITE_LATER_MS 10000

void cau_run_enter(struct cau_core *core, uint8_t state)
{
    static const uint32_t next[CAU_RUN_STATES] = {
        [CAU_RUN_NEW] = 1u << CAU_RUN_PREFLIGHT | 1u << CAU_RUN_RESTING,
        [CAU_RUN_PREFLIGHT] = 1u << CAU_RUN_LOCKING | 1u << CAU_RUN_ENDED,
        [CAU_RUN_LOCKING] = 1u << CAU_RUN_RECOVERING | 1u << CAU_RUN_SCANNING |
                            1u << CAU_RUN_STOPPING | 1u << CAU_RUN_REPORTING | 1u << CAU_RUN_ENDED,
        [CAU_RUN_RECOVERING] = 1u << CAU_RUN_SCANNING | 1u << CAU_RUN_STOPPING,
        [CAU_RUN_SCANNING] = 1u << CAU_RUN_UPDATING | 1u << CAU_RUN_STOPPING,
        [CAU_RUN_UPDATING] = 1u << CAU_RUN_PAUSED | 1u << CAU_RUN_RESTING | 1u << CAU_RUN_STOPPING |
                             1u << CAU_RUN_REPORTING,
        [CAU_RUN_PAUSED] = 1u << CAU_RUN_UPDATING | 1u << CAU_RUN_RESTING | 1u << CAU_RUN_STOPPING |
                           1u << CAU_RUN_REPORTING,
        [CAU_RUN_RESTING] = 1u << CAU_RUN_PREFLIGHT | 1u << CAU_RUN_LOCKING |
                            1u << CAU_RUN_RESTING | 1u << CAU_RUN_STOPPING | 1u << CAU_RUN_ENDED,
        [CAU_RUN_STOPPING] = 1u << CAU_RUN_REPORTING,
        [CAU_RUN_REPORTING] = 1u << CAU_RUN_UNLOCKING | 1u << CAU_RUN_ENDED,
        [CAU_RUN_UNLOCKING] = 1u << CAU_RUN_ENDED,
    };
    assert((next[core->state] & 1u << state) != 0);
    core->state = state;
    core->phase_limit = CAU_NEVER;
    core->more = true; /* look at it in the same step */
}

void cau_run_stop(struct cau_core *core, enum cau_reason why)
{
    if (!cau_stopping(core)) {
        bool all_fail = why == CAU_WHY_MAX_FAILED_NODES_EXCEEDED && !core->quorate;
        core->stop_why = (uint8_t)(all_fail ? CAU_WHY_QUORUM_LOST : why); /* [SPEC 3.3] */
        core->more = true;
    }
}

void cau_service_stop_run(struct cau_core *core, enum cau_reason why, uint32_t service)
{
    if (!cau_stopping(core)) {
        core->stop_service = service;
        core->lock.tell = true;
    }
    cau_run_stop(core, why);
}

/* Its first scan and staging are waited for. */
void cau_run_await_scan(struct cau_core *core, struct cau_node *node)
{
    node->epoch.first_scan = true;
    core->scan_count++;
    cau_touch(core, node);
}

/* For progress that only `caucus status` reads, and that is usually out of date within seconds.
 * Each write interrupts the cluster's transition, and so delays the recovery that it reports. */
void cau_lock_write_later(struct cau_core *core)
{
    core->lock.tell_at = cau_msec_min(core->lock.tell_at, core->now + WRITE_LATER_MS);
}
