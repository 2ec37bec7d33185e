/* See digest.h. */
#include "sim/world/digest.h"

#include "core/util/owned.h"
#include "sim/world/truth.h"

#include <assert.h>
#include <string.h>

#define TIMERS_MAX 256u /* a world with more is too busy to be met again */

#define CLEAR(table, count) memset(table, 0, (size_t)(count) * sizeof *(table))

static uint64_t mix(uint64_t state, const void *bytes)
{
    uint64_t words[2];
    memcpy(words, bytes, sizeof words);
    __extension__ unsigned __int128 product =
        (unsigned __int128)(words[0] ^ UINT64_C(0x9e3779b97f4a7c15)) *
        (words[1] ^ UINT64_C(0xc2b2ae3d27d4eb4f) ^ state);
    return (uint64_t)product ^ (uint64_t)(product >> 64);
}

/* Each half of the digest covers half of the bytes. In a large block, two more chains of
 * multiplications share the work, since the processor can work on all four at once. */
void sim_digest_add(struct sim_digest *digest, const void *data, size_t size)
{
    uint64_t low = digest->low, high = digest->high, last[4] = {0};
    const unsigned char *bytes = data;
    if (size >= 16 * sizeof last) {
        uint64_t third = 0, fourth = 0;
        for (; size >= 2 * sizeof last; size -= 2 * sizeof last, bytes += 2 * sizeof last) {
            low = mix(low, bytes);
            high = mix(high, bytes + 16);
            third = mix(third, bytes + 32);
            fourth = mix(fourth, bytes + 48);
        }
        low = mix(low, (uint64_t[]){third, fourth});
    }
    for (; size >= sizeof last; size -= sizeof last, bytes += sizeof last) {
        low = mix(low, bytes);
        high = mix(high, bytes + 16);
    }
    if (size > 0) {
        memcpy(last, bytes, size);
    }
    digest->low = mix(low + size, &last[0]);
    digest->high = mix(high + size, &last[2]);
}

int64_t sim_times_earliest(const struct sim_times *times, int64_t time)
{
    for (uint32_t i = 0; i < times->count; i++) {
        time = *times->list[i] < time ? *times->list[i] : time;
    }
    return time;
}

void sim_times_rewrite(const struct sim_times *times, int64_t now, int64_t cutoff)
{
    int64_t values[SIM_TIMES_MAX];
    assert(times->count < SIM_TIMES_MAX);
    for (uint32_t i = 0; i < times->count; i++) {
        values[i] = *times->list[i];
    }
    for (uint32_t i = 0; i < times->count; i++) {
        int64_t rank = 1;
        if (values[i] >= cutoff) {
            sim_time_shift(times->list[i], now);
            continue;
        }
        for (uint32_t k = 0; k < times->count; k++) {
            rank += values[k] < values[i];
        }
        *times->list[i] = rank;
    }
}

/* ---- the world ---- */

struct reader {
    const struct sim_world *world;
    struct sim_world *copy; /* up to the partitions */
    struct sim_digest *digest;
    uint32_t coordinator;
    cau_msec clock; /* the coordinator's */
    uint64_t last_op;
};

/* For a time that is only ever compared with the present. */
static void shift_unless_past(int64_t *time, int64_t now)
{
    *time = *time < now ? 0 : *time;
    sim_time_shift(time, now);
}

/* The queue is added in its order, so a handle only tells whether a timer is set. */
static void hide_handle(uint32_t *handle)
{
    *handle = *handle != NONE;
}

static void add_fault(const struct reader *reader, uint32_t index)
{
    const struct scenario_fault *fault = &reader->world->scenario->faults[index];
    sim_digest_add_number(reader->digest, fault->kind);
    sim_digest_add_number(reader->digest, fault->coordinator);
    sim_digest_add(reader->digest, fault->nodes, fault->node_count * sizeof *fault->nodes);
    sim_digest_add(reader->digest, fault->sites, fault->site_count * sizeof *fault->sites);
    sim_digest_add(reader->digest, fault->services, fault->service_count * sizeof *fault->services);
}

/* Operations are numbered in the order of their places, leaving out the free ones. */
static uint32_t op_number(const struct sim_world *w, uint32_t op)
{
    uint32_t number = 0;
    for (uint32_t i = 0; op != NONE && i < op; i++) {
        number += ops(w)[i].state != OP_FREE;
    }
    return op != NONE ? number : NONE;
}

static bool add_timer(const struct reader *reader, struct queued queued)
{
    const struct note *timer = &notes(reader->world)[queued.note];
    bool of_op = timer->kind == TIMER_OP || timer->kind == TIMER_DEADLINE;
    const int64_t fields[] = {queued.at != SIM_NEVER ? queued.at - reader->world->now : -1,
                              timer->kind, timer->node,
                              of_op ? op_number(reader->world, timer->subject) : timer->subject,
                              queued.at != SIM_NEVER ? (int64_t)timer->arg : 0};
    sim_digest_add(reader->digest, fields, sizeof fields);
    return timer->kind != TIMER_WORK && timer->kind != TIMER_FAULT && timer->kind != TIMER_REQUEST;
}

static bool add_timers(const struct reader *reader)
{
    const struct sim_world *w = reader->world;
    struct queued sorted[TIMERS_MAX];
    uint32_t count = w->front_count + w->note_count;
    if (count > TIMERS_MAX) {
        return false;
    }
    for (uint32_t i = 0; i < count; i++) {
        struct queued next = i < w->note_count ? heap(w)[i] : w->front[1 + i - w->note_count];
        uint32_t at = i, kind = notes(w)[next.note].kind;
        next.at = kind == TIMER_HEAL || kind == TIMER_REPAIR ? SIM_NEVER : next.at;
        for (; at > 0 && (sorted[at - 1].at != next.at ? sorted[at - 1].at > next.at
                                                       : sorted[at - 1].rank > next.rank);
             at--) {
            sorted[at] = sorted[at - 1];
        }
        sorted[at] = next;
    }
    for (uint32_t i = 0; i < count; i++) {
        if (!add_timer(reader, sorted[i])) {
            return false;
        }
    }
    struct sim_world *copy = reader->copy;
    CLEAR(copy->front, FRONT + 1);
    copy->front_count = copy->note_count = copy->notes_used = copy->note_free = 0;
    copy->note_seq = 0;
    copy->due = 0;
    hide_handle(&copy->timer_settle_soon);
    hide_handle(&copy->timer_window);
    hide_handle(&copy->patroni.timer_key);
    hide_handle(&copy->patroni.timer_demotion);
    return true;
}

/* The engine has no digest, so it must have no work. */
static bool add_ops(const struct reader *reader)
{
    const struct sim_world *w = reader->world;
    struct sim_world *copy = reader->copy;
    for (uint32_t i = 0; i < w->ops_used; i++) {
        struct op op;
        if (ops(w)[i].state == OP_FREE) {
            continue;
        }
        memcpy(&op, &ops(w)[i], sizeof op);
        if (op.work != 0 || op.coordinator != reader->coordinator) {
            return false;
        }
        sim_time_shift(&op.expect.stamp, reader->clock);
        sim_time_shift(&op.want.stamp, reader->clock);
        sim_time_shift(&op.sent_at, w->now);
        sim_time_shift(&op.lost_at, w->now);
        sim_time_shift(&op.deadline, w->now);
        sim_op_id_shift(&op.id, reader->last_op);
        sim_op_id_shift(&op.target, reader->last_op);
        hide_handle(&op.note);
        hide_handle(&op.timer_deadline);
        hide_handle(&op.slot);
        if (op.node != CAU_NO_NODE) {
            sim_boot_id_shift(&op.boot_id, nodes(w)[op.node].boot_id);
        }
        op.lot = op.chain = 0;
        op.node_next = op_number(w, op.node_next);
        sim_digest_add(reader->digest, &op, sizeof op);
        sim_digest_add(reader->digest, sim_op_outcomes(w, i), w->scenario->update_count);
    }
    copy->blocked = op_number(w, w->blocked);
    copy->watched = op_number(w, w->watched);
    copy->ops_used = copy->op_free = 0;
    copy->unnumbered = copy->work_seq = 0;
    return true;
}

/* Any two partitions that have quorum, even at different times, have a node in common. */
static bool needs_majority(const struct cau_quorum_options *quorum)
{
    return quorum->family == CAU_QUORUM_VOTEQUORUM && quorum->device == CAU_QUORUM_DEVICE_NONE &&
           quorum->expected_votes == 0 && !quorum->two_node && !quorum->last_man_standing &&
           !quorum->allow_downscale && !quorum->auto_tie_breaker;
}

/* Returns whether the node is off, has been missed, and will never be switched on. */
static bool is_off_for_good(const struct sim_world *w, uint32_t node)
{
    const struct node *n = &nodes(w)[node];
    return n->power == SIM_OFF && n->broken && n->timer_repair == NONE && sim_part(w, node) == NONE;
}

/* Returns whether the node is alone and without quorum, and neither another node nor the
 * coordinator will reach it again. */
static bool is_cut_off_for_good(const struct reader *reader, uint32_t node)
{
    const struct sim_world *w = reader->world;
    uint32_t part = sim_part(w, node);
    if (nodes(w)[node].isolated == 0 || part == NONE || part == w->strongest ||
        parts(w)[part].size > 1 || sim_quorate(w, node) ||
        w->scenario->coordinators[reader->coordinator].node == node) {
        return false;
    }
    for (uint32_t i = 0; i < w->notes_used; i++) {
        if (notes(w)[i].place != NONE && notes(w)[i].kind == TIMER_HEAL) {
            return false;
        }
    }
    return true;
}

/* A node's copy of the store. An outdated one that needs a majority is never written again, but
 * replaced, so it does not matter by how much it is outdated. Nor does it on a node that never
 * rejoins. Only a coordinator that takes the lock reads the progress record, and the checker
 * reports that as a look back. */
static void add_replica(const struct reader *reader, uint32_t node, bool may_outdate)
{
    const struct sim_world *w = reader->world;
    const struct replica *own = sim_store_at(w, node);
    const struct replica *newest = &replicas(w)[parts(w)[w->strongest].copy];
    int64_t lag = (int64_t)(newest->version - own->version), stamp = own->lock.stamp;
    sim_time_shift(&stamp, reader->clock);
    if (lag > 0 && (may_outdate || is_off_for_good(w, node) || is_cut_off_for_good(reader, node))) {
        lag = 1;
        stamp = 0;
    }
    const int64_t fields[] = {lag,
                              stamp,
                              (int64_t)own->mark,
                              (int64_t)own->ack,
                              (int64_t)own->lock.epoch,
                              own->lock.phase,
                              (int64_t)own->lock.run.lo,
                              (int64_t)own->lock.owner.lo};
    sim_digest_add(reader->digest, fields, sizeof fields);
}

/* A partition is named by its first member. */
static uint32_t part_name(const struct sim_world *w, uint32_t part)
{
    return part != NONE ? parts(w)[part].first : NONE;
}

/* Rings are only tested for equality, and one that no partition has now never returns. */
static void rename_rings(const struct sim_world *w, struct cau_view *view)
{
    for (uint32_t i = 0; i < CAU_OBSERVERS_MAX; i++) {
        uint64_t *ring = &view->observers[i].ring, name = *ring == 0 ? 0 : 1 + w->ring_seq - *ring;
        for (uint32_t part = 0; *ring != 0 && part < w->part_count; part++) {
            if (parts(w)[part].size > 0 && parts(w)[part].ring == *ring) {
                name = UINT64_MAX - parts(w)[part].first;
            }
        }
        *ring = name;
    }
}

/* Corosync's rings are numbered from that of the strongest partition. */
static uint32_t ring_base(const struct sim_world *w)
{
    return sim_quorum(w, parts(w)[w->strongest].first)->ring;
}

static void add_partition(const struct reader *reader, const struct part *original)
{
    struct part part;
    memcpy(&part, original, sizeof part);
    part.ring = part.was = part.stay = part.speaker = part.copy = part.next = 0;
    part.majority.ring -= ring_base(reader->world);
    if (is_cut_off_for_good(reader, part.first)) {
        part.majority.ring = 0;
    }
    if (!part.unanimous) {
        CLEAR(&part.majority, 1);
    }
    sim_digest_add(reader->digest, &part, sizeof part);
}

static void add_partitions(const struct reader *reader)
{
    const struct sim_world *w = reader->world;
    struct sim_world *copy = reader->copy;
    uint32_t count = w->scenario->node_count;
    bool may_outdate = needs_majority(&w->scenario->quorum) && w->quorate;
    for (uint32_t n = 0; n < count; n++) {
        may_outdate &= !(nodes(w)[n].running && nodes(w)[n].flag) || sim_part(w, n) == w->strongest;
    }
    for (uint32_t n = 0; n < count; n++) {
        uint32_t part = part_of(w)[n];
        if (sim_part(w, n) == NONE || parts(w)[part].first == n) {
            add_replica(reader, n, may_outdate);
        }
        if (part != NONE && parts(w)[part].first == n) {
            add_partition(reader, &parts(w)[part]);
        }
        part_of(copy)[n] = part_name(w, part);
        nodes(copy)[n].copy = 0;
    }
    for (uint32_t site = 0; site < w->scenario->site_count; site++) {
        homes(copy)[site] = part_name(w, homes(w)[site]);
    }
    copy->strongest = part_name(w, w->strongest);
    copy->part_count = copy->part_free = copy->replica_free = 0;
    copy->ring_seq = 0;
    sim_time_shift(&copy->lock_told.stamp, reader->clock);
}

/* The time of a fencing matters only to the core, which may have it already. */
static void rewrite_fact_times(const struct reader *reader, uint32_t node)
{
    struct sim_world *copy = reader->copy;
    size_t row = (size_t)reader->coordinator * copy->scenario->node_count + node;
    cau_msec *times[] = {&nodes(copy)[node].fenced_at, &flying(copy)[row].fenced_at,
                         &known(copy)[row].fenced_at};
    bool delivered = *times[0] != 0 && *times[0] == *times[1] && *times[0] == *times[2];
    for (size_t i = 0; i < ARRAY_SIZE(times); i++) {
        *times[i] = delivered ? -1 : *times[i];
        sim_time_shift(times[i], sim_core_time(reader->world));
    }
    struct cau_node_facts *both[] = {&flying(copy)[row], &known(copy)[row]};
    for (size_t i = 0; i < ARRAY_SIZE(both); i++) {
        cau_msec *others[] = {&both[i]->monitor_failed_at, &both[i]->second_failed_at,
                              &both[i]->third_failed_at, &both[i]->failing_at,
                              &both[i]->ban_review_at};
        for (size_t k = 0; k < ARRAY_SIZE(others); k++) {
            sim_time_shift(others[k], sim_core_time(reader->world));
        }
    }
}

/* How many baselines were written before that place in the world's sequence. */
static uint64_t baselines_before(const struct sim_world *w, uint64_t place)
{
    uint64_t count = 0;
    for (uint32_t n = 0; place != 0 && n < w->scenario->node_count; n++) {
        count += nodes(w)[n].noted_at - 1 < place - 1;
    }
    return place != 0 ? count + 1 : 0;
}

/* How often a node has booted matters only for its next random durations. */
static void rewrite_boots(const struct reader *reader, uint32_t index)
{
    const struct scenario *s = reader->world->scenario;
    struct node *node = &nodes(reader->copy)[index];
    size_t row = (size_t)reader->coordinator * s->node_count + index;
    const struct scenario_dist *laws[] = {[SIM_FOR_BOOT] = &s->nodes[index].boot,
                                          [SIM_FOR_SHUTDOWN] = &s->nodes[index].shutdown,
                                          [SIM_FOR_STARTUP] = &s->nodes[index].startup,
                                          [SIM_FOR_RESYNC] = &s->storage_resync};
    bool draws_crashes = false;
    for (size_t i = 0; i < ARRAY_SIZE(laws); i++) {
        node->draws[i] = laws[i]->law == LAW_FIXED ? 0 : node->draws[i];
    }
    for (uint32_t i = 0; i < s->update_count; i++) {
        draws_crashes |= s->updates[i].fate == FATE_CRASHES;
    }
    sim_boot_id_shift(&flying(reader->copy)[row].boot_id, node->boot_id);
    sim_boot_id_shift(&known(reader->copy)[row].boot_id, node->boot_id);
    node->boot_id = draws_crashes ? node->boot_id : 0;
}

/* What a node remembers of the quorum tells when it left, which matters only if it rejoins with
 * that memory. Corosync keeps only its ring across a boot, and only so that the next one is new. */
static void rewrite_votes(const struct reader *reader, uint32_t index)
{
    const struct sim_world *w = reader->world;
    struct cau_quorum_node *votes = &quorum(reader->copy)[index];
    bool forgets = w->rules.family == CAU_QUORUM_VOTEQUORUM && nodes(w)[index].power == SIM_OFF &&
                   sim_part(w, index) == NONE;
    if (forgets || is_off_for_good(w, index)) {
        CLEAR(votes, 1);
        return;
    }
    votes->ring = is_cut_off_for_good(reader, index) ? 0 : votes->ring - ring_base(w);
    sim_time_shift(&votes->deadline, sim_core_time(w));
    memset(&votes->group, 0, sizeof *votes - offsetof(struct cau_quorum_node, group));
}

static void rewrite_node(const struct reader *reader, uint32_t index)
{
    const struct sim_world *w = reader->world;
    struct node *node = &nodes(reader->copy)[index];
    uint32_t *handles[] = {&node->timer_power,  &node->timer_startup,  &node->timer_join,
                           &node->timer_resync, &node->timer_flag,     &node->timer_fence,
                           &node->timer_repair, &node->timer_impaired, &node->timer_stopped};
    for (size_t i = 0; i < ARRAY_SIZE(handles); i++) {
        hide_handle(handles[i]);
    }
    shift_unless_past(&node->crashes_at, w->now);
    shift_unless_past(&node->missed_at, w->now);
    shift_unless_past(&node->retried_until, w->now);
    for (uint32_t i = 0; i < SCENARIO_IMPAIRMENTS; i++) {
        shift_unless_past(&node->impaired_until[i], w->now);
    }
    for (uint32_t i = 0; i < SIM_QUESTIONS; i++) {
        node->answers[i].at = 0;
    }
    marks(reader->copy)[index].since = 0; /* only reported */
    node->ops = op_number(w, node->ops);
    node->noted_at = baselines_before(w, node->noted_at);
    for (uint32_t i = 0; w->starts_can_fail && i < w->scenario->service_count; i++) {
        struct service_record *record = sim_record_of(reader->copy, i, index);
        sim_time_shift(&record->last_failure, sim_core_time(w));
        sim_time_shift(&record->changed_at, sim_core_time(w));
        sim_time_shift(&record->noted_last, sim_core_time(w));
        hide_handle(&record->timer_expiry);
    }
    rewrite_fact_times(reader, index);
    rewrite_boots(reader, index);
    rewrite_votes(reader, index);
}

static bool rewrite_roles(const struct reader *reader)
{
    struct sim_world *copy = reader->copy;
    for (uint32_t i = 0; i < copy->scenario->role_count; i++) {
        struct role *role = &roles(copy)[i];
        if (role->work != 0) {
            return false;
        }
        role->outdated_at = 0; /* only reported */
        hide_handle(&role->note);
        hide_handle(&role->timer_policy);
        hide_handle(&role->timer_sync);
        hide_handle(&role->timer_lift);
        hide_handle(&role->timer_score);
        hide_handle(&role->timer_failure);
    }
    for (uint32_t i = 0; i < copy->scenario->service_count; i++) {
        /* down_at is read only for a stranded service, and the next outage overwrites it. */
        bool is_read = !sim_service_up(reader->world, i) || sim_set_has(stranded(copy), i);
        services(copy)[i].down_at =
            is_read ? baselines_before(reader->world, services(copy)[i].down_at) : 0;
        services(copy)[i].migration_failed_at =
            baselines_before(reader->world, services(copy)[i].migration_failed_at);
    }
    copy->sequence = 0;
    return true;
}

static void rewrite_coordinator(const struct reader *reader, uint32_t index)
{
    const struct sim_world *w = reader->world;
    struct sim_world *copy = reader->copy;
    struct coord *c = &coords(copy)[index];
    size_t count = w->scenario->node_count;
    if (index != reader->coordinator) {
        *c = (struct coord){.cut = c->cut, .run = c->run};
        CLEAR(copy_records(copy) + (size_t)index * w->copy_count, w->copy_count);
        CLEAR(successions(copy) + (size_t)index * w->database_count, w->database_count);
        CLEAR(flying(copy) + index * count, count);
        CLEAR(known(copy) + index * count, count);
        CLEAR(touched(copy) + index * w->node_words, w->node_words);
        CLEAR(taken(copy) + index * w->node_words, w->node_words);
        CLEAR(unmarked(copy) + index * w->node_words, w->node_words);
        return;
    }
    c->looked = c->looked == 0 ? 0 : 1 + (c->looked == w->stamp);
    c->asked_of = c->asked_of == w->membership;
    c->votes_of = c->votes_of == w->membership;
    sim_time_shift(&c->view.seen_at, reader->clock);
    sim_time_shift(&c->told.seen_at, reader->clock);
    struct cau_copy_record *records = copy_records(copy) + (size_t)index * w->copy_count;
    for (uint32_t i = 0; i < w->copy_count; i++) {
        sim_time_shift(&records[i].score_fresh_at, reader->clock);
        sim_time_shift(&records[i].blind_since, reader->clock);
        sim_time_shift(&records[i].lag_counts_at, reader->clock);
    }
    for (uint32_t i = 0; i < w->database_count; i++) {
        sim_time_shift(&successions(copy)[index * w->database_count + i].proof_due_at,
                       reader->clock);
        sim_time_shift(&successions(copy)[index * w->database_count + i].blind_since,
                       reader->clock);
    }
    rename_rings(w, &c->view);
    rename_rings(w, &c->told);
    for (uint32_t i = 0; i < TIMER_KINDS - TIMER_LOOK; i++) {
        sim_time_shift(&c->due[i].at, w->now);
        c->due[i].rank = 0;
    }
    CLEAR(c->log, PROGRESS_LOG);
    CLEAR(c->recent, RECENT); /* the core never repeats an id */
    c->logged = c->log_from = c->recent_highest = 0;
    c->written = c->recent_next = 0;
}

/* What only caches and the outcome read. */
static void clear_unread(struct sim_world *copy)
{
    copy->counts = (struct sim_counts){0};
    copy->stamp = copy->membership = 0;
    copy->ahead = false;
    copy->ports = NULL;
    copy->scenario = copy->chance.names = NULL;
}

bool sim_world_digest(const struct sim_world *w, uint32_t coordinator, uint64_t last_op,
                      struct sim_digest *digest)
{
    const struct scenario *s = w->scenario;
    if (w->strongest == NONE || s->message_loss > 0) {
        return false;
    }
    for (uint32_t i = 0; i < s->node_count; i++) {
        sim_quorum_catch_up(w, i);
    }
    CAU_OWNED struct sim_world *copy = xmemdup(w, 1, w->at_parts);
    const struct reader reader = {
        w, copy, digest, coordinator, sim_world_clock(w, coordinator, w->now), last_op};
    if (!add_timers(&reader) || !add_ops(&reader) || !rewrite_roles(&reader)) {
        return false;
    }
    add_partitions(&reader);
    for (uint32_t i = 0; i < CAU_INCIDENTS_MAX; i++) {
        sim_time_shift(&incidents(copy)[i].blamed_at, w->now);
    }
    for (uint32_t i = 0; i < s->node_count; i++) {
        rewrite_node(&reader, i);
    }
    for (uint32_t i = 0; i < s->coordinator_count; i++) {
        rewrite_coordinator(&reader, i);
    }
    for (uint32_t i = 0; i < s->fault_count; i++) {
        if (faults(w)[i].active > 0) {
            add_fault(&reader, i);
        }
        faults(copy)[i].count = faults(copy)[i].cause = 0;
    }
    shift_unless_past(&copy->alerts_until, w->now);
    shift_unless_past(&copy->last_missed_at, w->now);
    copy->now = w->now % MS(1); /* the coordinator's clock counts whole milliseconds */
    clear_unread(copy);
    sim_digest_add(digest, copy, w->at_parts);
    return true;
}
