/* The verb Lift under Patroni: see lift.h. */
#include "real-backend/node/copies/lift.h"
#include "real-backend/node/patroni/files.h"
#include "real-backend/node/patroni/keys.h"
#include "real-backend/node/patroni/turn.h"
#include "real-backend/node/patroni/unit.h"
#include "real-backend/node/replication/patroni.h"
#include "real-backend/node/replication/probe.h"

/* A drop-in marks the node's standby, so etcd is not asked until that has ended. */
static enum lift_state read_lift_state(struct node_job *job, void *context)
{
    (void)job;
    (void)context;
    PATRONI_KEYS(keys);
    if (patroni_unit()->config != NULL && !patroni_has_ban()) {
        return LIFT_OVER;
    }
    if (patroni_read_hold() != PATRONI_NOT_HELD || !patroni_keys_read(&keys)) {
        return LIFT_WAITING;
    }
    const struct patroni_member *self = patroni_find_member(&keys.state, keys.state.self);
    const struct patroni_member *leader = patroni_find_member(&keys.state, keys.state.leader);
    if (self != NULL && *self->ban != '\0' && (self->is_primary || !self->nofailover)) {
        return LIFT_OVER; /* a person has waived it, and a run must find that record */
    }
    return patroni_member_is_running(self) && patroni_member_is_running(leader) &&
                   leader->is_primary && leader != self
               ? LIFT_REPLICA
               : LIFT_WAITING;
}

static enum cau_fact measure_self(struct node_job *job, void *context)
{
    (void)job;
    (void)context;
    if (patroni_is_barred()) {
        return CAU_FACT_GOOD; /* it is never promoted, and may be delayed on purpose */
    }
    CAU_OWNED char *problem = patroni_measure_self();
    return probe_fact_of(problem);
}

static char *lift_ban(struct node_job *job, void *context)
{
    (void)context;
    patroni_lift_ban(job);
    return NULL;
}

void patroni_lift(struct node_job *job)
{
    static const struct lift_cluster patroni = {read_lift_state, measure_self, lift_ban};
    lift_when_in_sync(job, &patroni, NULL);
}
