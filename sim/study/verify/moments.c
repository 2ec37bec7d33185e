/* See moments.h. */
#include "sim/study/verify/moments.h"

#include "core/util/alloc.h"

#include <stdlib.h>

#define MSEC INT64_C(1000000)

#define REPEATS_MAX 12u /* events; any more are those of a wait */

#define REACTION VERIFY_SECOND /* enough for a coordinator to see a repair and request a drain */

void verify_moments_keep(struct verify_moments *moments, uint32_t node_count)
{
    moments->nodes = xcalloc(node_count, sizeof *moments->nodes);
    moments->last_chances = xcalloc(2 * (size_t)node_count, sizeof *moments->last_chances);
    moments->node_count = node_count;
    moments->current.node = CAU_NO_NODE;
}

void verify_moments_done(struct verify_moments *moments)
{
    free(moments->nodes);
    free(moments->list);
    free(moments->steps);
    free(moments->writes);
    free(moments->started.list);
    free(moments->last_chances);
}

/* A moment that is like the last one. */
static void append(struct verify_moments *moments, sim_nsec at, bool idle)
{
    if (moments->nodes != NULL) {
        moments->list = array_grow(moments->list, moments->count, sizeof *moments->list);
        struct verify_moment *moment = &moments->list[moments->count];
        *moment = moments->count > 0 ? moment[-1] : (struct verify_moment){0};
        moment->when.at = at;
        moment->rank = idle ? VERIFY_IDLE_MOMENT : VERIFY_FINE_MOMENT;
    }
    moments->count++;
    moments->last = at;
}

/* Adds the moment `at`, or brings it up to date if it is the last one. After a pause, it first adds
 * one that is `lead` earlier. */
static void mark_with_lead(struct verify_moments *moments, sim_nsec at, enum verify_rank rank,
                           sim_nsec lead)
{
    if (at < moments->from) {
        return;
    }
    if (moments->count > 0 && moments->lead > 0 && at - moments->last > 2 * moments->lead) {
        append(moments, at - lead, rank == VERIFY_IDLE_MOMENT);
    }
    if (at > moments->last) {
        append(moments, at, rank == VERIFY_IDLE_MOMENT);
    }
    if (moments->nodes != NULL) {
        struct verify_moment *moment = &moments->list[moments->count - 1];
        moment->when = moments->current;
        moment->when.at = at;
        moment->rank = rank < moment->rank ? (uint8_t)rank : moment->rank;
        moment->locked = moments->locked;
        moment->when.absent = moments->absent;
    }
}

static void mark(struct verify_moments *moments, sim_nsec at, enum verify_rank rank)
{
    mark_with_lead(moments, at, rank, moments->lead);
}

void verify_moments_restart(struct verify_moments *moments, sim_nsec from)
{
    moments->from = from;
    moments->last = 0;
    moments->count = 0;
    if (from > 0) {
        mark(moments, from, VERIFY_KEY_MOMENT);
    }
}

static sim_nsec just_after(sim_nsec at)
{
    return (at / MSEC + 1) * MSEC;
}

void verify_moments_event(struct verify_moments *moments, const struct sim_event *event)
{
    bool is_write = event->kind == SIM_ACCEPTED || event->kind == SIM_LOCK_CHANGED;
    moments->repeats = is_write ? moments->repeats + 1 : 0;
    enum verify_rank rank =
        moments->repeats > REPEATS_MAX ? VERIFY_IDLE_MOMENT : VERIFY_FINE_MOMENT;
    if (event->kind == SIM_ROLE_STARTED && moments->nodes != NULL) {
        *ARRAY_APPEND(moments->started.list, moments->started.count) =
            (struct verify_host){event->value, event->node};
    }
    switch (event->kind) {
    case SIM_SERVICE_CHANGED:
    case SIM_PLACEMENT_GUESSED:
        return;
    case SIM_ROLE_STARTED:
    case SIM_ROLE_STOPPED:
    case SIM_INSTALLING:
    case SIM_INSTALLED:
        if (just_after(event->at) > moments->last && moments->minor++ < VERIFY_MINOR_MAX) {
            /* A fault in the last millisecond of a start wastes the most downtime. */
            mark_with_lead(moments, just_after(event->at), rank,
                           event->kind == SIM_ROLE_STARTED ? 2 * MSEC : moments->lead);
        }
        return;
    case SIM_LOCK_CHANGED:
        moments->locked = event->code != CAU_LOCK_FREE;
        break;
    case SIM_DRAINED:
    case SIM_POWERED_OFF:
        rank = VERIFY_KEY_MOMENT;
        break;
    case SIM_MEMBERSHIP:
        rank = VERIFY_COARSE_MOMENT;
        break;
    default:
        break;
    }
    moments->minor = 0;
    mark(moments, just_after(event->at), rank);
}

/* A node that is out of service describes a moment better than one that is not. */
static void note_state(struct verify_moments *moments, sim_nsec now, uint32_t node, uint8_t state)
{
    moments->nodes[node] = (struct verify_when){.since = now, .node = node, .state = state};
    moments->current = moments->nodes[node];
    for (uint32_t i = 0; i < moments->node_count && !verify_is_out(&moments->current); i++) {
        if (verify_is_out(&moments->nodes[i])) {
            moments->current = moments->nodes[i];
        }
    }
    for (uint32_t i = 0; i < moments->node_count; i++) {
        moments->current.restarting += moments->nodes[i].state == CAU_NODE_RESTARTING;
    }
}

/* The end of a node's turn has no record of status, only the node's result. */
static uint8_t state_of(const struct cau_record *record)
{
    return record->type == CAU_REC_NODE_RESULT ? cau_result_state(record->status, CAU_WHY_NONE)
                                               : record->state;
}

static bool was_waiting(const struct verify_moments *moments, uint32_t node)
{
    for (uint32_t i = moments->step_count; i-- > 0;) {
        if (moments->steps[i].node == node) {
            return moments->steps[i].waits;
        }
    }
    return false;
}

void verify_moments_record(struct verify_moments *moments, sim_nsec now,
                           const struct cau_record *record)
{
    if (record->type == CAU_REC_NODE_FACTS && moments->nodes != NULL && moments->count > 0) {
        bool waits = was_waiting(moments, record->node);
        *ARRAY_APPEND(moments->steps, moments->step_count) = (struct verify_step){
            moments->count - 1, record->node, record->state, waits, true, record->standby};
    }
    if ((record->type != CAU_REC_NODE_STATUS && record->type != CAU_REC_NODE_RESULT) ||
        record->node == CAU_NO_NODE) {
        return;
    }
    uint8_t state = state_of(record);
    bool changed = moments->nodes != NULL && moments->nodes[record->node].state != state;
    if (changed && moments->nodes[record->node].state == CAU_NODE_WAITING_FOR_STORAGE) {
        moments->last_chances[record->node] = now - REACTION;
    }
    if (changed) {
        note_state(moments, now, record->node, state);
    }
    moments->minor = moments->repeats = 0;
    mark(moments, just_after(now), VERIFY_COARSE_MOMENT);
    if (moments->nodes == NULL || moments->count == 0) {
        return;
    }
    bool is_notice = record->why == CAU_WHY_WARN_AFTER || record->why == CAU_WHY_FEATURE_SET;
    bool waits = record->why != CAU_WHY_NONE && !is_notice;
    if (changed || (!is_notice && waits != was_waiting(moments, record->node))) {
        *ARRAY_APPEND(moments->steps, moments->step_count) =
            (struct verify_step){moments->count - 1, record->node, state, waits, false, 0};
    }
}

void verify_moments_operation(struct verify_moments *moments, const struct sim_operation *op)
{
    if (moments->nodes != NULL && op->result != NULL &&
        (op->kind == CAU_ACT_SUSPEND || op->kind == CAU_ACT_GATE)) {
        uint32_t index = op->node + (op->kind == CAU_ACT_GATE ? moments->node_count : 0);
        moments->last_chances[index] = op->result->code == CAU_RC_OK ? 0 : op->sent_at - MSEC;
    }
    if (moments->nodes == NULL || (op->kind != CAU_ACT_STAGE && op->kind != CAU_ACT_INSTALL)) {
        return;
    }
    if (op->result == NULL) {
        *ARRAY_APPEND(moments->writes, moments->write_count) =
            (struct verify_write){op->at, SIM_NEVER, op->node};
        return;
    }
    for (uint32_t i = 0; op->result->code == CAU_RC_OK && i < moments->write_count; i++) {
        struct verify_write *write = &moments->writes[i];
        if (write->node == op->node && write->from == op->sent_at && write->to == SIM_NEVER) {
            write->to = op->at;
            return;
        }
    }
}

void verify_moments_end(struct verify_moments *moments, sim_nsec end)
{
    moments->count -= moments->count > 0 && moments->last > end;
    for (uint32_t i = 0; moments->list != NULL && i < moments->count; i++) {
        struct verify_moment *moment = &moments->list[i];
        sim_nsec next = i + 1 < moments->count ? moment[1].when.at : end;
        moment->width = moment->locked ? next - moment->when.at : 0;
    }
}
