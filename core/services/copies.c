/* See copies.h. */
#include "core/services/copies.h"

#include <string.h>

/* The numbers of promoted copies. Each includes the next. */
struct primaries {
    uint32_t listed;
    uint32_t online;
    uint32_t staying;   /* they are not about to be demoted */
    uint32_t stranding; /* any other copy that could be promoted would replace them */
};

static bool is_listed_as_primary(const struct cau_copy *copy)
{
    return (copy->instance & CAU_INSTANCE_PROMOTED) || copy->failed_as_primary;
}

static struct primaries count_primaries(const struct cau_copy *copies, uint32_t count)
{
    struct primaries primaries = {0};
    for (uint32_t i = 0; i < count; i++) {
        primaries.listed += is_listed_as_primary(&copies[i]);
        if (copies[i].instance & CAU_INSTANCE_PROMOTED) {
            primaries.online += copies[i].online;
            bool stays = copies[i].online && !copies[i].drained && !copies[i].will_be_demoted;
            primaries.staying += stays;
            primaries.stranding += stays && copies[i].strands_follower;
        }
    }
    return primaries;
}

/* A spare node has no copy that could miss anything. */
static bool is_spare(const struct cau_copy *copy, const struct cau_service *service)
{
    return !(copy->instance & CAU_INSTANCE_RUNNING) && !is_listed_as_primary(copy) &&
           copy->in_service && service->now.running >= service->configured;
}

/* Returns the state of a copy whose past the coordinator has not seen. */
static enum cau_copy_state infer_state(const struct cau_copy *copy,
                                       const struct cau_service *service,
                                       const struct primaries *primaries)
{
    /* A person who has waived a ban after its run knows of the loss. */
    bool was_awaited = copy->ban == CAU_BAN_WAIVED ? copy->noted : copy->unconfirmed;
    /* The replica that it was held for may have replaced it, and then failed too. */
    bool may_have_been_replaced =
        copy->left_while_held && copy->online && (copy->instance & CAU_INSTANCE_PROMOTED);
    if (was_awaited || may_have_been_replaced || cau_ban_is_in_force(copy->ban)) {
        return CAU_COPY_OUTDATED;
    }
    if (!(copy->instance & CAU_INSTANCE_RUNNING)) {
        bool left_behind =
            copy->suspended && copy->note == CAU_COPY_LEFT_BEHIND && service->needs_primary;
        return left_behind ? CAU_COPY_OUTDATED : CAU_COPY_UNKNOWN;
    }
    bool lacks_source = primaries->listed == 0 && !copy->drained;
    if (lacks_source || (copy->instance & CAU_INSTANCE_UNANSWERED)) {
        return CAU_COPY_UNKNOWN;
    }
    return copy->instance & CAU_INSTANCE_BEHIND ? CAU_COPY_OUTDATED : CAU_COPY_CURRENT;
}

/* A ban that the last view has called for counts from then on, although its write takes time. */
static enum cau_ban current_ban(const struct cau_copy_record *record, const struct cau_copy *copy)
{
    bool is_pending = copy->ban == CAU_BAN_NONE && cau_ban_is_in_force(record->ban);
    return (enum cau_ban)(is_pending ? record->ban : copy->ban);
}

/* A score can date from before the copy's stop until its monitor has run. A hold covers that time,
 * but a ban of promotion stands in for a hold that would be outweighed. */
static void update_score_age(struct cau_copy_record *record, const struct cau_copy *copy,
                             const struct cau_service *service, cau_msec now)
{
    if (!service->score_proves_sync || current_ban(record, copy) != CAU_BAN_PROMOTION ||
        !(copy->instance & CAU_INSTANCE_RUNNING)) {
        record->score_fresh_at = 0;
    } else if (record->score_fresh_at == 0) {
        record->score_fresh_at = now + service->monitor_ms;
    }
}

/* Beside another primary, as with Galera, a promotion is how a copy catches up. */
static void note_promotion(struct cau_copy_record *record, const struct cau_service *service,
                           const struct primaries *primaries)
{
    record->promoted_outdated |=
        record->state == CAU_COPY_OUTDATED && primaries->listed == 1 && !service->score_proves_sync;
}

/* A running copy does not become outdated by a measurement, because every replica looks
 * disconnected while its primary stops. */
static void update_state(struct cau_copy_record *record, const struct cau_copy *copy,
                         const struct cau_service *service, const struct primaries *primaries,
                         cau_msec now)
{
    update_score_age(record, copy, service, now);
    if (record->state == CAU_COPY_UNKNOWN) {
        record->state = (uint8_t)infer_state(copy, service, primaries);
    }
    if (is_listed_as_primary(copy)) {
        note_promotion(record, service, primaries);
        record->state = CAU_COPY_CURRENT;
        record->was_replica = false; /* it may be promoted as its drain begins */
    } else if (copy->instance & CAU_INSTANCE_RUNNING) {
        /* A ban of the instance stops it again, even if its start was already under way. */
        bool keeps_running = copy->online && current_ban(record, copy) != CAU_BAN_INSTANCE;
        if (primaries->online > 0 && keeps_running && !(copy->instance & CAU_INSTANCE_BEHIND) &&
            now >= record->score_fresh_at) {
            record->state = CAU_COPY_CURRENT;
        }
    } else if (is_spare(copy, service)) {
        record->state = CAU_COPY_UNKNOWN;
        record->has_run = false;
    } else if (record->state == CAU_COPY_CURRENT || copy->note != CAU_COPY_ABSENT) {
        /* A replica may stop receiving as soon as its drain begins. After the drain of a primary,
         * a successor may be promoted and lost between two views. */
        bool was_drained = copy->suspended || record->stopped_by_run;
        bool misses_writes =
            was_drained ? record->was_replica || primaries->listed > 0 : primaries->online > 0;
        record->state = misses_writes ? CAU_COPY_OUTDATED : record->state;
    }
    if (!copy->drained) {
        record->was_replica = (copy->instance & CAU_INSTANCE_RUNNING) &&
                              !is_listed_as_primary(copy) && primaries->online > 0;
    }
}

/* Notes whether something other than its drain has outdated the copy. Call it after update_state.
 */
static void update_drop_out(struct cau_copy_record *record, const struct cau_copy *copy)
{
    bool is_running = (copy->instance & CAU_INSTANCE_RUNNING) != 0;
    if (record->state != CAU_COPY_OUTDATED) {
        record->has_run |= is_running;
        record->dropped_out = false;
    } else if (copy->suspended) {
        record->has_run = record->dropped_out = false;
    } else {
        record->dropped_out |= record->has_run && !is_running;
    }
}

/* Returns the ban that an outdated copy needs. Any copy that becomes outdated during a run may owe
 * that to the run, whose writes delay the cluster's transitions. One that was outdated before is
 * left alone, unless the run has drained the latest copy, or its missing vote may have cost quorum.
 */
static enum cau_ban choose_ban(const struct cau_copy_record *record, const struct cau_copy *copy,
                               const struct cau_service *service, const struct primaries *primaries,
                               bool in_switchover)
{
    const enum cau_ban ban = current_ban(record, copy);
    if (primaries->staying > primaries->stranding) {
        /* A former primary that returned before its successor was promoted got no hold. A ban of
         * promotion stays, because what failed beside the last primary may fail beside this one. */
        bool missed_hold = record->stopped_by_run && record->dropped_out && copy->in_service;
        return missed_hold || ban == CAU_BAN_PROMOTION ? CAU_BAN_PROMOTION : CAU_BAN_NONE;
    }
    if (ban == CAU_BAN_WAIVED) {
        return CAU_BAN_WAIVED;
    }
    bool is_returning = record->stopped_by_run || record->lost_sight || copy->has_hold;
    if (primaries->staying > 0) {
        return is_returning || ban != CAU_BAN_NONE ? CAU_BAN_PROMOTION : CAU_BAN_NONE;
    }
    if (record->outlived_quorum) {
        return CAU_BAN_INSTANCE; /* this stops it, as no-quorum-policy=stop would have done */
    }
    /* Until the primary's node is fenced, Pacemaker tells a starting copy that there is a primary.
     * The agent mariadb then does not wait for the other copies. */
    if (service->waits_for_copies && primaries->listed == primaries->online) {
        return ban == CAU_BAN_PROMOTION ? CAU_BAN_PROMOTION : CAU_BAN_NONE;
    }
    bool is_stopped = !(copy->instance & CAU_INSTANCE_RUNNING);
    bool concerns_run = is_returning || record->dropped_out || in_switchover;
    return is_stopped && concerns_run ? CAU_BAN_INSTANCE : ban;
}

void cau_copies_update(struct cau_copy_record *records, const struct cau_copy *copies,
                       uint32_t count, const struct cau_service *service, bool progress_omits_loss,
                       cau_msec now)
{
    if (!service->serves || service->configured < 2 || service->stateless) {
        memset(records, 0, count * sizeof *records);
        return;
    }
    const struct primaries primaries = count_primaries(copies, count);
    bool in_switchover = false, is_loss_noted = false, hold_has_lapsed = false;
    for (uint32_t i = 0; i < count; i++) {
        bool is_running = (copies[i].instance & CAU_INSTANCE_RUNNING) != 0;
        update_state(&records[i], &copies[i], service, &primaries, now);
        update_drop_out(&records[i], &copies[i]);
        records[i].stopped_by_run =
            copies[i].suspended || (records[i].stopped_by_run && !is_running);
        records[i].lost_sight &= !is_running;
        records[i].outlived_quorum &= is_running && primaries.online == 0;
        is_loss_noted |= records[i].promoted_outdated;
        bool is_primary = (copies[i].instance & CAU_INSTANCE_PROMOTED) != 0;
        hold_has_lapsed |= is_primary && copies[i].left_while_held;
        in_switchover |= copies[i].drained && records[i].state == CAU_COPY_CURRENT;
    }
    for (uint32_t i = 0; i < count; i++) {
        bool outdated = records[i].state == CAU_COPY_OUTDATED;
        records[i].ban = outdated ? (uint8_t)choose_ban(&records[i], &copies[i], service,
                                                        &primaries, in_switchover)
                                  : CAU_BAN_NONE;
        records[i].awaits_primary =
            outdated && primaries.staying == 0 && !service->stopped && !service->demoted;
        records[i].needs_hold = outdated && primaries.staying > 0 && copies[i].ban != CAU_BAN_NONE;
        records[i].promotion_waits =
            copies[i].ban == CAU_BAN_PROMOTION && copies[i].in_service && primaries.staying > 0;
        records[i].is_held = copies[i].has_hold || (outdated && copies[i].suspended);
        /* A lapsed hold protects nothing, and would make the next run suspect a loss. */
        bool renews_hold = outdated && copies[i].unconfirmed && hold_has_lapsed && !is_loss_noted;
        bool is_unheld = records[i].dropped_out && !copies[i].has_hold;
        records[i].lacks_hold = (is_unheld || renews_hold) && primaries.staying > 0;
        records[i].held_for_failure =
            records[i].lacks_hold ||
            (records[i].held_for_failure && copies[i].has_hold && !copies[i].suspended);
        /* A later run cannot tell whether a copy has caught up before its promotion. It must not
         * suspect a loss from one that no run has stopped. */
        bool is_current = records[i].state == CAU_COPY_CURRENT;
        records[i].keeps_hold = is_loss_noted && progress_omits_loss && copies[i].unconfirmed;
        records[i].is_confirmed =
            !records[i].keeps_hold &&
            (is_current || is_loss_noted || (records[i].dropped_out && !records[i].stopped_by_run));
        records[i].hold_is_stale =
            copies[i].has_hold &&
            (records[i].held_for_failure ? is_current || is_spare(&copies[i], service)
                                         : is_current && in_switchover && primaries.staying == 0);
    }
}

void cau_copies_check_promotion(struct cau_copy_record *records, const struct cau_copy *copies,
                                uint32_t count, const struct cau_service *service)
{
    const struct primaries primaries = count_primaries(copies, count);
    for (uint32_t i = 0; i < count; i++) {
        if (copies[i].online && is_listed_as_primary(&copies[i])) {
            note_promotion(&records[i], service, &primaries);
        }
    }
}

void cau_copy_lose_sight(struct cau_copy_record *record, bool lacks_quorum)
{
    record->lost_sight = record->state == CAU_COPY_OUTDATED;
    record->outlived_quorum |= record->lost_sight && lacks_quorum;
    if (record->state == CAU_COPY_CURRENT) {
        record->state = CAU_COPY_UNKNOWN;
    }
}

enum cau_copy_note cau_copy_note_of(const struct cau_copy_record *record,
                                    const struct cau_service *service, uint8_t instance)
{
    uint32_t own = (instance & CAU_INSTANCE_RUNNING) != 0;
    if (service->stateless || (record->state == CAU_COPY_UNKNOWN && own == 0)) {
        return CAU_COPY_ABSENT;
    }
    /* A passive site of Booth has copies, but nothing that could take a write. */
    bool has_primary = service->now.promoted + service->planned.promoted > 0 || service->electing;
    bool is_alone = service->now.running <= own || !has_primary;
    return record->state != CAU_COPY_OUTDATED && is_alone ? CAU_COPY_ALONE : CAU_COPY_LEFT_BEHIND;
}

void cau_facts_add_copy(struct cau_node_facts *facts, uint32_t service,
                        const struct cau_copy_record *record)
{
    if (record->awaits_primary && facts->awaits_primary == 0) {
        facts->awaits_primary = service;
    }
    if (record->promoted_outdated && facts->promoted_outdated == 0) {
        facts->promoted_outdated = service;
    }
    facts->promotion_waits |= record->promotion_waits;
    /* The node's note lacks a copy that an earlier run or a failure has stopped. */
    if (record->is_held && facts->service_monitored == 0) {
        facts->service_monitored = service;
        facts->still_behind |= record->state == CAU_COPY_OUTDATED;
    }
}
