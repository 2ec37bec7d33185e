/* Compares a service with a node's note [SPEC 9.3, 9.4].
 *
 * Two things must hold. The node's own instance is as good as before, or has moved. And the service
 * has as many instances as before, apart from those that other nodes answer for: a switchover can
 * break a replica on a node that was not drained. */
#include "core/services/services.h"

bool cau_failback_returns(enum cau_failback mode, enum cau_failback policy, bool with_primary)
{
    if ((mode == CAU_FAILBACK_LATER ? policy : mode) == CAU_FAILBACK_IMMEDIATE) {
        return true;
    }
    return (mode == CAU_FAILBACK_KEEP_PROMOTED || mode == CAU_FAILBACK_LATER) && !with_primary;
}

/* Has the peer fallen below `level` because it is out, or in a later turn that must restore it? */
static bool is_excused(const struct cau_peer *peer, enum cau_host_level level)
{
    return peer->noted >= level && peer->now < level &&
           (!peer->in_service || (peer->drained_later && peer->own_note >= level));
}

void cau_peer_changes_add(struct cau_peer_changes *changes, const struct cau_service *service,
                          const struct cau_peer *peer)
{
    changes->excused.running += is_excused(peer, CAU_HOST_RUNNING);
    changes->excused.ready += is_excused(peer, CAU_HOST_READY);
    /* If every configured instance runs, the peer may well have the one that moved. */
    bool returned = peer->noted == CAU_HOST_PENDING && service->now.running < service->configured;
    changes->regained.running += returned && peer->now >= CAU_HOST_RUNNING;
    changes->regained.ready +=
        (returned || peer->noted == CAU_HOST_RUNNING) && peer->now == CAU_HOST_READY;
    if (returned && !peer->in_service) {
        changes->leaving.running += peer->now >= CAU_HOST_RUNNING;
        changes->leaving.ready += peer->now == CAU_HOST_READY;
    }
}

/* Subtracts the excused instances, but never the last one. */
static uint32_t expect(uint32_t noted, uint32_t excused)
{
    return noted > excused ? noted - excused : noted > 0;
}

/* Does the node run a replica that is worse than the instance that it had? */
static bool is_own_replica_worse(const struct cau_service *service,
                                 const struct cau_service_note *note, uint8_t own)
{
    if (!(note->own & CAU_INSTANCE_RUNNING) ||
        cau_instance_level(service, own) != CAU_HOST_RUNNING) {
        return false;
    }
    if (own & CAU_INSTANCE_BEHIND) {
        return !(note->own & CAU_INSTANCE_BEHIND);
    }
    if (cau_instance_awaits_lift(service, own)) {
        return true;
    }
    /* It lacks only a score. */
    return cau_instance_level(service, note->own) == CAU_HOST_READY && !service->scores_one_replica;
}

void cau_recovery_judge(struct cau_recovery *ret, const struct cau_service *service,
                        const struct cau_service_note *note, uint8_t own,
                        const struct cau_peer_changes *changes)
{
    *ret = (struct cau_recovery){0};
    bool left = (note->own & CAU_INSTANCE_RUNNING) && !(own & CAU_INSTANCE_RUNNING);
    /* Unmanaged before the node's instance was back, the service has not shown that it starts. */
    if (left && !service->managed && !service->stopped &&
        service->now.running < note->counts.running) {
        ret->expected.running = note->counts.running;
        ret->lacks_instances = true;
    }
    if (note->counts.running == 0 || !cau_service_is_guarded(service)) {
        ret->disabled = note->counts.running > 0 && service->serves && service->stopped &&
                        service->now.running == 0;
        return;
    }
    /* What other nodes have regained is no replacement for an instance that has left this one. An
     * instance that the note left out, because its node is out of service, replaces none at all. */
    struct cau_counts leaving =
        own & CAU_INSTANCE_RUNNING ? changes->leaving : (struct cau_counts){0};
    struct cau_counts regained = left ? changes->regained : leaving;
    struct cau_counts now = service->now, expected = {0};
    expected.running = expect(note->counts.running, changes->excused.running) + regained.running;
    if (!service->demoted) {
        expected.promoted = expect(note->counts.promoted, changes->excused.ready);
    }
    if (!service->demoted && service->promotable) {
        expected.ready = expect(note->counts.ready, changes->excused.ready) +
                         (service->scores_one_replica ? 0 : regained.ready);
    }
    if (!service->demoted) {
        ret->own_worse = is_own_replica_worse(service, note, own);
        ret->lacks_replicas = now.ready < expected.ready || ret->own_worse;
        ret->own_unknown = !service->promotable && (own & CAU_INSTANCE_UNANSWERED);
        ret->still_behind = service->promotable && !ret->lacks_replicas &&
                            cau_instance_level(service, own) == CAU_HOST_RUNNING &&
                            (own & CAU_INSTANCE_BEHIND);
    }
    ret->expected = expected;
    ret->down =
        (now.running == 0 || (expected.promoted > 0 && now.promoted == 0)) && !service->may_stop;
    ret->lacks_instances = now.running < expected.running || now.promoted < expected.promoted;
    ret->own_missing = left && now.running < expected.running;
}
