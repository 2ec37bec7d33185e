/* See copies.h. */
#include "core/services/copies.h"

#include "core/services/agents.h"

#include <assert.h>
#include <string.h>

/* Replicas also seem to lag behind a primary that has failed. Beyond the monitor's interval, its
 * timeout or that of Corosync may have to pass before the cluster notices that. */
#define UNNOTICED_FAILURE_MS 60000

/* The numbers of promoted copies. Each includes the next. */
struct primaries {
    uint32_t listed;
    uint32_t online;
    uint32_t staying; /* nothing is about to demote them */
};

/* One view of a service. */
struct survey {
    const struct cau_copies *copies;
    struct primaries primaries;
    bool has_current_candidate;
    cau_msec now;
};

static bool has_protection(const struct cau_copies *copies, enum cau_protection protection)
{
    return (copies->service->protection & protection) != 0;
}

static bool is_running(const struct cau_copy *copy)
{
    return (copy->instance & CAU_INSTANCE_RUNNING) != 0;
}

static bool is_online_primary(const struct cau_copy *copy)
{
    return (copy->instance & CAU_INSTANCE_PROMOTED) && copy->online;
}

static bool is_behind(const struct cau_copy *copy)
{
    return (copy->instance & CAU_INSTANCE_BEHIND) || copy->in_sync == CAU_FACT_BAD;
}

static bool is_protected(const struct cau_service *service)
{
    return service->serves && service->configured > 1 && service->protection != 0;
}

static struct primaries count_primaries(const struct cau_copies *copies)
{
    struct primaries primaries = {0};
    for (uint32_t i = 0; i < copies->count; i++) {
        const struct cau_copy *copy = &copies->list[i];
        bool is_online = is_online_primary(copy);
        primaries.listed += cau_copy_is_primary(copy);
        primaries.online += is_online;
        primaries.staying += is_online && !copy->drained && !copy->will_be_demoted;
    }
    return primaries;
}

/* An agent that holds an election may give no score before that. */
static bool is_candidate_replica(const struct cau_copies *copies, const struct cau_copy *copy)
{
    return copy->online && is_running(copy) && !cau_copy_is_primary(copy) && !copy->is_excluded &&
           !copy->is_replica_only &&
           (copy->rank > 0 || has_protection(copies, CAU_PROTECT_ELECTION));
}

/* Returns whether a replica lags, and could be the first choice while copy `drained` is drained or
 * banned. Before that ban, it must lag behind another replica. A better successor does not help in
 * the drain of a primary, since it may fail in the switchover. */
static bool could_win_lagging(const struct cau_copies *copies, uint32_t drained,
                              const struct cau_copy *copy)
{
    bool has_better = cau_ban_is_in_force(copies->list[drained].ban), is_outranked = false;
    for (uint32_t i = 0; i < copies->count; i++) {
        const struct cau_copy *other = &copies->list[i];
        bool is_better = is_candidate_replica(copies, other) && other->ban == CAU_BAN_NONE &&
                         other->in_sync == CAU_FACT_GOOD && !is_behind(other);
        has_better |= is_better;
        is_outranked |= is_better && i != drained && other->rank >= copy->rank;
    }
    is_outranked &= !cau_copy_is_primary(&copies->list[drained]);
    return is_candidate_replica(copies, copy) && copy->ban == CAU_BAN_NONE && is_behind(copy) &&
           has_better && !is_outranked && !has_protection(copies, CAU_PROTECT_LAG_LIMIT);
}

bool cau_drain_bans_copy(const struct cau_copies *copies, uint32_t drained, uint32_t index,
                         bool arrives)
{
    assert(drained < copies->count && index < copies->count);
    const struct cau_copy *copy = &copies->list[index];
    if (!is_protected(copies->service) || !has_protection(copies, CAU_PROTECT_BAN) ||
        cau_copy_is_primary(copy) || cau_ban_is_in_force(copy->ban) ||
        count_primaries(copies).listed == 0) {
        return false;
    }
    if (index == drained) {
        return is_running(copy) || copy->is_dormant;
    }
    if (is_running(copy)) {
        return is_running(&copies->list[drained]) && could_win_lagging(copies, drained, copy);
    }
    /* Once the only running copy has stopped, any other that starts would be promoted. */
    bool stops_last =
        cau_copy_is_primary(&copies->list[drained]) && copies->service->now.running == 1;
    return arrives || (stops_last && copy->is_dormant);
}

bool cau_drain_hands_over_to(const struct cau_copies *copies, uint32_t drained, uint32_t index)
{
    const struct cau_copy *copy = &copies->list[index];
    return cau_service_needs_handover(copies->service) &&
           is_online_primary(&copies->list[drained]) && copy->in_service && is_running(copy) &&
           !cau_copy_is_primary(copy) && !copy->is_excluded && !copy->is_replica_only &&
           !cau_ban_is_in_force(copy->ban) &&
           (is_candidate_replica(copies, copy) || !is_behind(copy)) &&
           !cau_drain_bans_copy(copies, drained, index, false);
}

/* Returns whether the last primary may have been on a node that is gone, or that an administrator
 * has banned. That is open only for a service whose outdated copies have no ban beside a primary.
 */
static bool may_have_lost_primary(const struct cau_copies *copies)
{
    uint32_t allowed = 0;
    bool is_any_gone = false;
    for (uint32_t i = 0; i < copies->count; i++) {
        const struct cau_copy *copy = &copies->list[i];
        allowed += !copy->is_excluded;
        is_any_gone |= !copy->online && !copy->is_excluded && !cau_ban_is_in_force(copy->ban);
    }
    bool is_any_banned = allowed < copies->count && allowed < copies->service->configured;
    return !has_protection(copies, CAU_PROTECT_BAN) && (is_any_gone || is_any_banned);
}

enum cau_hold cau_drain_holds_copy(const struct cau_copies *copies, uint32_t drained)
{
    assert(drained < copies->count);
    const struct cau_service *service = copies->service;
    const struct cau_copy *copy = &copies->list[drained];
    bool may_start = copy->is_dormant || copy->is_planned ||
                     (copy->is_excluded && service->now.running < service->configured);
    if (!is_protected(service) || is_running(copy) || cau_copy_is_primary(copy) || !may_start) {
        return CAU_HOLD_NONE;
    }
    bool is_left_behind = count_primaries(copies).listed > 0 || may_have_lost_primary(copies);
    return is_left_behind ? CAU_HOLD_BESIDE_PRIMARY : CAU_HOLD_WITHOUT_PRIMARY;
}

/* ---- states ---- */

/* Returns whether all instances run elsewhere, so that the node has no copy to protect. */
static bool is_spare(const struct survey *survey, const struct cau_copy *copy)
{
    const struct cau_service *service = survey->copies->service;
    return copy->in_service && !copy->is_planned && service->now.running >= service->configured;
}

/* Returns whether a banned copy lacks writes that its replication will never bring. */
static bool needs_rebuild(const struct cau_service *service, const struct cau_copy *copy)
{
    bool was_redirected = (service->protection & CAU_PROTECT_REBUILD) && copy->primary_changed;
    return cau_ban_is_in_force(copy->ban) && (was_redirected || copy->lacks_log);
}

/* A ban of the instance stops the copy again, even if its start was already under way. */
static bool can_catch_up(const struct cau_service *service, const struct cau_copy *copy)
{
    return is_running(copy) && copy->online && !copy->suspended && copy->ban != CAU_BAN_INSTANCE &&
           !needs_rebuild(service, copy);
}

/* Without a measurement, the agent's score is the evidence. That can date from before the copy's
 * stop until its monitor has run. */
cau_msec cau_copy_sync_delay(const struct cau_service *service, const struct cau_copy *copy)
{
    if (!can_catch_up(service, copy) || is_behind(copy)) {
        return CAU_NEVER;
    }
    bool needs_score = copy->in_sync != CAU_FACT_GOOD || (service->protection & CAU_PROTECT_SCORE);
    return needs_score && !(service->protection & CAU_PROTECT_FRESH_SCORE) ? service->monitor_ms
                                                                           : 0;
}

/* Only its node decides about a copy that has a ban. A measurement is enough for one that has
 * missed no write. */
static bool is_in_sync(const struct survey *survey, const struct cau_copy_record *record,
                       const struct cau_copy *copy)
{
    if (cau_ban_is_in_force(copy->ban) || record->ban == CAU_BAN_INSTANCE) {
        return false;
    }
    if (record->had_ban && copy->ban == CAU_BAN_NONE && !copy->suspended) {
        return true;
    }
    cau_msec delay = cau_copy_sync_delay(survey->copies->service, copy);
    bool has_missed_nothing =
        record->state == CAU_COPY_INTERRUPTED && copy->in_sync == CAU_FACT_GOOD;
    return survey->primaries.online > 0 && delay != CAU_NEVER &&
           (delay == 0 || has_missed_nothing || survey->now >= record->score_fresh_at);
}

/* Returns whether another copy may have been the primary since this one's drain. Only a ban rules
 * that out, because a copy that does not run now may have run meanwhile. */
static bool may_have_successor(const struct survey *survey, const struct cau_copy *copy)
{
    const struct cau_service *service = survey->copies->service;
    uint32_t banned = 0;
    for (uint32_t i = 0; i < survey->copies->count; i++) {
        const struct cau_copy *other = &survey->copies->list[i];
        banned += other != copy && cau_ban_is_in_force(other->ban);
    }
    return banned + 1 < service->configured ? service->needs_primary : survey->primaries.listed > 0;
}

static enum cau_copy_state state_of_replica(const struct survey *survey,
                                            const struct cau_copy_record *record,
                                            const struct cau_copy *copy)
{
    bool has_primary = survey->primaries.online > 0;
    if (record->state == CAU_COPY_CURRENT || is_in_sync(survey, record, copy)) {
        return CAU_COPY_CURRENT; /* every replica looks disconnected while its primary stops */
    }
    if (record->state == CAU_COPY_OUTDATED) {
        return CAU_COPY_OUTDATED;
    }
    if (!has_primary) {
        return CAU_COPY_INTERRUPTED;
    }
    bool is_ordinary = record->state == CAU_COPY_UNSEEN && copy->ban == CAU_BAN_NONE;
    return is_ordinary ? CAU_COPY_CURRENT : CAU_COPY_OUTDATED;
}

/* Returns whether a primary may have come and gone since the last view with quorum. */
static bool was_blind(const struct survey *survey, const struct cau_copy_record *record)
{
    return record->blind_since != 0 && survey->now - record->blind_since > CAU_BRIEF_GAP_MS;
}

/* Returns whether the end of its standby would start a held copy that a primary has left behind. */
static bool would_start_behind(const struct survey *survey, const struct cau_copy *copy)
{
    return copy->hold != CAU_HOLD_NONE && !copy->is_excluded &&
           (copy->hold == CAU_HOLD_BESIDE_PRIMARY || survey->primaries.listed > 0);
}

static enum cau_copy_state state_of_stopped(const struct survey *survey,
                                            const struct cau_copy_record *record,
                                            const struct cau_copy *copy)
{
    if (is_spare(survey, copy)) {
        return CAU_COPY_UNSEEN;
    }
    if (record->state == CAU_COPY_OUTDATED) {
        return CAU_COPY_OUTDATED;
    }
    bool is_known = record->state != CAU_COPY_UNSEEN;
    bool is_unwatched =
        is_known ? was_blind(survey, record) : copy->is_dormant || would_start_behind(survey, copy);
    if (is_unwatched && copy->suspended && may_have_successor(survey, copy)) {
        return CAU_COPY_OUTDATED; /* nobody has watched who took over from it */
    }
    if (!is_known) {
        return CAU_COPY_UNSEEN;
    }
    /* A successor may be promoted and lost between two views. A primary that is lost together with
     * a replica has not outdated it. */
    uint32_t successors = copy->suspended || record->outlived_primary ? survey->primaries.listed
                                                                      : survey->primaries.online;
    return successors > 0 || record->was_behind ? CAU_COPY_OUTDATED : CAU_COPY_INTERRUPTED;
}

/* A missing answer counts too: a link that holds up replication also holds up its measurement.
 * Replicated storage counts as degraded on all nodes while one is out, which is no lag. */
static bool lags_beside_ban(const struct survey *survey, const struct cau_copy *copy)
{
    const struct cau_copies *copies = survey->copies;
    bool lags = survey->primaries.staying > 0 && is_behind(copy) &&
                !has_protection(copies, CAU_PROTECT_STORAGE);
    for (uint32_t i = 0; lags && i < copies->count; i++) {
        if (cau_ban_is_in_force(copies->list[i].ban) && could_win_lagging(copies, i, copy)) {
            return true;
        }
    }
    return false;
}

/* A lasting lag outdates a replica while a ban keeps another copy from winning against it. */
static void note_lag(struct cau_copy_record *record, const struct survey *survey,
                     const struct cau_copy *copy)
{
    if (record->state != CAU_COPY_CURRENT || !lags_beside_ban(survey, copy)) {
        record->lag_counts_at = 0;
    } else if (record->lag_counts_at == 0) {
        record->lag_counts_at =
            survey->now + survey->copies->service->monitor_ms + UNNOTICED_FAILURE_MS;
    } else if (survey->now >= record->lag_counts_at) {
        record->state = CAU_COPY_OUTDATED;
        record->lag_counts_at = 0;
    }
}

/* A copy that was already stopped when the run began gets no ban, which it might never lose. That
 * changes if it starts while the primary's place is open. */
static void note_late_start(struct cau_copy_record *record, const struct survey *survey,
                            const struct cau_copy *copy)
{
    if (record->state != CAU_COPY_UNSEEN) {
        return;
    }
    record->was_behind |= copy->is_dormant && survey->primaries.online > 0;
    if (record->was_behind && survey->primaries.staying == 0 && copy->in_service &&
        (copy->is_planned || is_running(copy))) {
        record->state = CAU_COPY_OUTDATED;
    }
}

static void update_state(struct cau_copy_record *record, const struct survey *survey,
                         const struct cau_copy *copy)
{
    bool is_stopped = !is_running(copy) && !cau_copy_is_primary(copy);
    if (was_blind(survey, record) && copy->suspended && !is_stopped &&
        record->state != CAU_COPY_OUTDATED) {
        record->state = CAU_COPY_UNSEEN;
    }
    if (cau_ban_is_in_force(copy->ban)) {
        record->state = CAU_COPY_OUTDATED;
    }
    note_lag(record, survey, copy);
    note_late_start(record, survey, copy);
    if (record->state == CAU_COPY_CURRENT || survey->primaries.online == 0 ||
        !can_catch_up(survey->copies->service, copy)) {
        record->score_fresh_at = 0;
    } else if (record->score_fresh_at == 0) {
        record->score_fresh_at = survey->now + survey->copies->service->monitor_ms;
    }
    if (cau_copy_is_primary(copy)) {
        record->state = CAU_COPY_CURRENT;
    } else if (is_running(copy)) {
        record->state = (uint8_t)state_of_replica(survey, record, copy);
    } else {
        record->state = (uint8_t)state_of_stopped(survey, record, copy);
    }
    if (is_running(copy) && (cau_copy_is_primary(copy) || survey->primaries.staying > 0)) {
        /* A missing answer, as after the primary's crash, does not end a lag that was measured. */
        record->was_behind = !cau_copy_is_primary(copy) && is_behind(copy) &&
                             (record->was_behind || !(copy->instance & CAU_INSTANCE_UNANSWERED));
    }
    /* One of several primaries that has failed misses what the others take until it is demoted. */
    record->was_behind |=
        cau_copy_is_primary(copy) && !is_online_primary(copy) && survey->primaries.online > 0;
    record->had_ban = cau_ban_is_in_force(copy->ban);
    record->blind_since = 0;
    record->outlived_primary =
        !is_running(copy) && (record->outlived_primary || survey->primaries.listed == 0);
}

/* ---- bans ---- */

static bool must_stay_stopped(const struct survey *survey, const struct cau_copy *copy)
{
    if (has_protection(survey->copies, CAU_PROTECT_STOP)) {
        return survey->primaries.staying == 0;
    }
    /* Until the lost primary is fenced, a copy that runs alone would elect itself for good. */
    bool is_stopping = copy->ban == CAU_BAN_INSTANCE && is_running(copy);
    return has_protection(survey->copies, CAU_PROTECT_STOP_UNFENCED) &&
           !survey->has_current_candidate && survey->primaries.online == 0 &&
           (survey->primaries.listed > 0 || is_stopping);
}

static enum cau_ban choose_ban(const struct survey *survey, const struct cau_copy_record *record,
                               const struct cau_copy *copy)
{
    if (copy->ban == CAU_BAN_WAIVED && record->state != CAU_COPY_CURRENT) {
        return is_spare(survey, copy) ? CAU_BAN_NONE : CAU_BAN_WAIVED;
    }
    if (record->state != CAU_COPY_OUTDATED) {
        return CAU_BAN_NONE;
    }
    if (needs_rebuild(survey->copies->service, copy)) {
        return (enum cau_ban)copy->ban;
    }
    if (must_stay_stopped(survey, copy)) {
        return CAU_BAN_INSTANCE;
    }
    return has_protection(survey->copies, CAU_PROTECT_BAN) ? CAU_BAN_PROMOTION : CAU_BAN_NONE;
}

static enum cau_ban_wait choose_wait(const struct survey *survey,
                                     const struct cau_copy_record *record,
                                     const struct cau_copy *copy)
{
    const struct cau_service *service = survey->copies->service;
    if (record->state != CAU_COPY_OUTDATED) {
        return CAU_BAN_WAIT_NONE;
    }
    if (survey->primaries.staying == 0 && !service->stopped && !service->demoted) {
        return CAU_BAN_WAIT_PRIMARY;
    }
    if (!cau_ban_is_in_force(record->ban)) {
        return CAU_BAN_WAIT_NONE;
    }
    if (needs_rebuild(service, copy)) {
        return copy->lacks_log ? CAU_BAN_WAIT_CLONE : CAU_BAN_WAIT_REBUILD;
    }
    if (survey->primaries.online > 0 && cau_copy_sync_delay(service, copy) != CAU_NEVER) {
        return CAU_BAN_WAIT_LIFT;
    }
    bool will_start = !is_running(copy) && copy->in_service && !copy->is_dormant;
    return (will_start || can_catch_up(service, copy)) && survey->primaries.online > 0
               ? CAU_BAN_WAIT_CATCH_UP
               : CAU_BAN_WAIT_NONE;
}

/* Galera needs no ban, because it elects no primary until all of its members run. */
static bool awaits_members(const struct survey *survey, const struct cau_copy *copy)
{
    const struct cau_service *service = survey->copies->service;
    return !service->stateless && service->needs_primary && !service->demoted && is_running(copy) &&
           survey->primaries.online == 0 && service->now.running < service->configured;
}

void cau_copies_update(struct cau_copy_record *records, const struct cau_copies *copies,
                       cau_msec now)
{
    struct survey survey = {.copies = copies, .primaries = count_primaries(copies), .now = now};
    for (uint32_t i = 0; i < copies->count; i++) {
        const struct cau_copy *copy = &copies->list[i];
        survey.has_current_candidate |= records[i].state == CAU_COPY_CURRENT && copy->in_service &&
                                        is_candidate_replica(copies, copy);
    }
    for (uint32_t i = 0; i < copies->count; i++) {
        const struct cau_copy *copy = &copies->list[i];
        struct cau_copy_record *record = &records[i];
        if (is_protected(copies->service)) {
            update_state(record, &survey, copy);
            record->ban = (uint8_t)choose_ban(&survey, record, copy);
            record->wait = (uint8_t)choose_wait(&survey, record, copy);
        } else {
            memset(record, 0, sizeof *record);
            record->wait = awaits_members(&survey, copy) ? CAU_BAN_WAIT_PRIMARY : CAU_BAN_WAIT_NONE;
        }
        record->ban_is_due =
            record->ban != copy->ban || (copy->ban_is_legacy && record->ban != CAU_BAN_WAIVED);
        assert(!cau_copy_is_primary(copy) || record->ban == CAU_BAN_NONE);
        assert(!cau_ban_is_in_force(record->ban) || record->state == CAU_COPY_OUTDATED);
    }
}

void cau_copy_lose_sight(struct cau_copy_record *record, cau_msec now)
{
    record->blind_since = record->blind_since != 0 ? record->blind_since : now;
    record->lag_counts_at = 0;
}

/* ---- facts ---- */

void cau_facts_add_copy(struct cau_node_facts *facts, uint32_t service,
                        const struct cau_copy_record *record)
{
    /* A ban is written before another is lifted. */
    if (record->ban_is_due && !cau_ban_is_in_force(facts->ban_wanted)) {
        facts->ban_due = service;
        facts->ban_wanted = record->ban;
    }
    if (cau_ban_is_in_force(record->ban) &&
        (facts->banned_copy == 0 || record->wait > facts->ban_wait)) {
        facts->banned_copy = service;
        facts->ban_wait = record->wait;
    }
    facts->ban_review_at = cau_msec_max(facts->ban_review_at, record->lag_counts_at);
    if (record->wait == CAU_BAN_WAIT_PRIMARY && facts->awaits_primary == 0) {
        facts->awaits_primary = service;
    }
}
