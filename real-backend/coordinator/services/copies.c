/* See copies.h. */
#include "real-backend/coordinator/services/copies.h"

#include "core/util/strv.h"
#include "real-backend/coordinator/guard_hold.h"
#include "real-backend/coordinator/snapshot_xml.h"

/* Snapshots fail for a moment whenever the membership changes. A promotion, the loss of that node
 * and its fencing take longer together. */
#define BRIEF_GAP_MS 5000

#define TIME_SIGN        " :"
#define LEFT_BEHIND_SIGN "?"
#define ALONE_SIGN       "."

struct tracked_service {
    uint32_t id, node_count;
    struct cau_copy_record *records; /* by node */
    cau_msec *outdated_at;           /* likewise */
};

void copy_tracker_clear(struct copy_tracker *tracker)
{
    for (uint32_t i = 0; i < tracker->count; i++) {
        free(tracker->list[i].records);
        free(tracker->list[i].outdated_at);
    }
    free(tracker->list);
    free(tracker->nodes);
    *tracker = (struct copy_tracker){0};
}

static struct tracked_service *find_service(const struct copy_tracker *tracker,
                                            const struct guard *guard, uint32_t index)
{
    for (uint32_t i = 0; tracker != NULL && guard->rows[index].promotable && i < tracker->count;
         i++) {
        if (tracker->list[i].id == guard->rows[index].id &&
            tracker->list[i].node_count == guard->snapshot->node_count) {
            return &tracker->list[i];
        }
    }
    return NULL;
}

/* ---- what a snapshot shows ---- */

/* Returns the time of the node's drain, or 0 if no note has it. A note of any run counts. */
static cau_msec drained_at(const struct snapshot_node *node)
{
    const char *word = strstr(node->note, TIME_SIGN);
    return word != NULL ? (cau_msec)(uint32_t)strtoul(word + strlen(TIME_SIGN), NULL, 10) * 1000
                        : 0;
}

static enum cau_copy_note read_note(const struct snapshot *snapshot, const struct service *service,
                                    const struct snapshot_node *node)
{
    if (drained_at(node) != 0) {
        CAU_OWNED char *alone = xasprintf(ALONE_SIGN "%s", service->name);
        CAU_OWNED char *behind = xasprintf(LEFT_BEHIND_SIGN "%s", service->name);
        return snapshot_has_word(node->note, behind)  ? CAU_COPY_LEFT_BEHIND
               : snapshot_has_word(node->note, alone) ? CAU_COPY_ALONE
                                                      : CAU_COPY_ABSENT;
    }
    /* Without a note, a node has a copy if only a failure or its absence keeps one from running. */
    bool is_prevented =
        !guard_is_in_service(node) || guard_failure(service, node->name) != CAU_FAILURE_NONE;
    return is_prevented && node->facts.kind == CAU_KIND_MEMBER &&
                   !snapshot_is_banned(snapshot, service, node->name)
               ? CAU_COPY_LEFT_BEHIND
               : CAU_COPY_ABSENT;
}

cau_msec copy_left_behind_at(const struct snapshot *snapshot, const struct service *service,
                             const struct snapshot_node *node)
{
    bool is_stopped = node->facts.standby == CAU_STANDBY_OURS && !node->undrained;
    return is_stopped && read_note(snapshot, service, node) == CAU_COPY_LEFT_BEHIND
               ? drained_at(node)
               : 0;
}

/* Is a service that has to run with this one's primary left without a node? */
static bool strands_follower(const struct guard *guard, uint32_t index)
{
    const struct snapshot *snapshot = guard->snapshot;
    CAU_OWNED uint8_t *dependents = NULL;
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        const struct cau_service *row = &guard->rows[i];
        if (row->planned.running > 0 || !cau_service_is_guarded(row) ||
            !snapshot_has_word(snapshot->with_promoted, snapshot->services.list[i].parent)) {
            continue;
        }
        if (dependents == NULL) {
            dependents = xcalloc(snapshot->services.count, sizeof *dependents);
            guard_mark_with_dependents(&snapshot->services, index, dependents, GUARD_FOLLOWER);
        }
        if (dependents[i] != 0) {
            return true;
        }
    }
    return false;
}

static enum cau_ban ban_of(const struct snapshot *snapshot, uint32_t node, uint32_t index)
{
    const struct ban *ban = holds_find_ban(&snapshot->holds, snapshot->services.list[index].name,
                                           snapshot->nodes[node].name);
    return ban != NULL ? ban->kind : CAU_BAN_NONE;
}

static struct cau_copy describe_copy(const struct guard *guard, uint32_t node, uint32_t index)
{
    const struct snapshot *snapshot = guard->snapshot;
    const struct service *service = &snapshot->services.list[index];
    const struct snapshot_node *host = &snapshot->nodes[node];
    struct cau_copy copy = {.instance = guard_instance(guard, node, index),
                            .ban = (uint8_t)ban_of(snapshot, node, index),
                            .note = (uint8_t)read_note(snapshot, service, host),
                            .online = (host->facts.member || host->rejoining) && host->facts.clean,
                            .suspended = host->facts.standby == CAU_STANDBY_OURS,
                            .noted = guard->notes[node].services != NULL};
    copy.in_service = copy.online && host->facts.standby == CAU_STANDBY_NO;
    copy.drained = copy.suspended && !host->undrained;
    /* Pacemaker also lists an instance as promoted if its promotion has failed, or if a probe has
     * found the remains of a crashed primary, as that of PAF does. Neither has taken writes. */
    const struct service_instance *own = service_instance_on(service, host->name);
    copy.failed_as_primary =
        own != NULL && own->awaits_demotion && snapshot_has_word(service->crashed_on, host->name);
    for (uint32_t i = 0; i < snapshot->holds.count; i++) {
        const struct hold *hold = &snapshot->holds.list[i];
        if (service_is_named(service, hold->service)) {
            copy.has_hold |= streq(hold->replica, host->name);
            copy.unconfirmed |= hold->unconfirmed && streq(hold->replica, host->name);
            copy.left_while_held |=
                hold->unconfirmed && !hold->has_marker && streq(hold->primary, host->name);
        }
    }
    if (copy.instance & CAU_INSTANCE_PROMOTED) {
        const struct service_instance *next =
            service_instance_on(services_find(&snapshot->planned, service->name), host->name);
        copy.will_be_demoted = next == NULL || next->role != SERVICE_PROMOTED;
        copy.strands_follower = strands_follower(guard, index);
    }
    return copy;
}

/* ---- the records ---- */

/* Returns when a copy that has just turned out to be outdated began to miss writes, or 0. */
static cau_msec date_outdated(const struct snapshot *snapshot, uint32_t node, uint32_t index,
                              cau_msec last_current)
{
    const struct snapshot_node *host = &snapshot->nodes[node];
    const struct ban *ban =
        holds_find_ban(&snapshot->holds, snapshot->services.list[index].name, host->name);
    if (ban != NULL) {
        return ban->outdated_at;
    }
    return last_current != 0 ? last_current : drained_at(host);
}

static bool progress_omits_loss(const struct snapshot *snapshot)
{
    size_t size = 0;
    CAU_OWNED void *progress = wire_base64_read(wire_text(snapshot->progress), &size);
    return cau_progress_omits_loss(progress, size);
}

static struct cau_copy *describe_copies(const struct guard *guard, uint32_t index)
{
    struct cau_copy *copies = xcalloc(guard->snapshot->node_count, sizeof *copies);
    for (uint32_t i = 0; i < guard->snapshot->node_count; i++) {
        copies[i] = describe_copy(guard, i, index);
    }
    return copies;
}

static void update_service(struct copy_tracker *tracker, const struct guard *guard, uint32_t index,
                           cau_msec now)
{
    uint32_t count = guard->snapshot->node_count;
    struct tracked_service *tracked = find_service(tracker, guard, index);
    if (tracked == NULL) {
        tracked = ARRAY_APPEND(tracker->list, tracker->count);
        *tracked = (struct tracked_service){guard->rows[index].id, count,
                                            xcalloc(count, sizeof *tracked->records),
                                            xcalloc(count, sizeof *tracked->outdated_at)};
    }
    CAU_OWNED struct cau_copy *copies = describe_copies(guard, index);
    CAU_OWNED struct cau_copy_record *before = xmemdup(tracked->records, count, sizeof *before);
    cau_copies_update(tracked->records, copies, count, &guard->rows[index],
                      progress_omits_loss(guard->snapshot), now);
    for (uint32_t i = 0; i < count; i++) {
        if (tracked->records[i].state == CAU_COPY_OUTDATED &&
            before[i].state != CAU_COPY_OUTDATED) {
            bool was_watched = before[i].state == CAU_COPY_CURRENT && !copies[i].drained;
            tracked->outdated_at[i] =
                date_outdated(guard->snapshot, i, index, was_watched ? now : 0);
        }
        tracker->bans_differ |= tracked->records[i].ban != copies[i].ban ||
                                guard_hold_is_missing(guard, i, index) ||
                                (copies[i].unconfirmed && tracked->records[i].is_confirmed);
    }
}

static void lose_sight(struct copy_tracker *tracker)
{
    for (uint32_t i = 0; i < tracker->count; i++) {
        for (uint32_t node = 0; node < tracker->list[i].node_count; node++) {
            cau_copy_lose_sight(&tracker->list[i].records[node], tracker->lacked_quorum);
        }
    }
}

static void check_promotions(struct copy_tracker *tracker, const struct guard *guard)
{
    for (uint32_t i = 0; i < guard->snapshot->services.count; i++) {
        struct tracked_service *tracked = find_service(tracker, guard, i);
        if (tracked != NULL) {
            CAU_OWNED struct cau_copy *copies = describe_copies(guard, i);
            cau_copies_check_promotion(tracked->records, copies, tracked->node_count,
                                       &guard->rows[i]);
        }
    }
}

void copy_tracker_update(struct copy_tracker *tracker, const struct guard *guard, cau_msec now)
{
    const struct snapshot *snapshot = guard->snapshot;
    CAU_TEXT(nodes);
    for (uint32_t i = 0; snapshot != NULL && i < snapshot->node_count; i++) {
        cau_text_item(&nodes, " ", "%s", snapshot->nodes[i].name);
    }
    tracker->bans_differ = false;
    if (snapshot == NULL || !snapshot->observer.quorate) {
        tracker->blind_since = tracker->blind_since != 0 ? tracker->blind_since : now;
        tracker->lacked_quorum |= snapshot != NULL;
        if (snapshot != NULL && streq(nodes.data, tracker->nodes)) {
            check_promotions(tracker, guard);
        }
        return;
    }
    if (tracker->blind_since != 0 && now - tracker->blind_since > BRIEF_GAP_MS) {
        lose_sight(tracker);
    }
    /* Nobody answers for what happens before a run, or while it rests. */
    if (!streq(nodes.data, tracker->nodes) || snapshot->lock.phase == CAU_LOCK_FREE) {
        copy_tracker_clear(tracker);
        tracker->nodes = cau_text_take(&nodes);
    }
    tracker->seen_at = now;
    tracker->blind_since = 0;
    tracker->lacked_quorum = false;
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        if (guard->rows[i].promotable) {
            update_service(tracker, guard, i, now);
        }
    }
}

const struct cau_copy_record *guard_copy(const struct guard *guard, uint32_t node, uint32_t index)
{
    static const struct cau_copy_record none;
    const struct tracked_service *tracked = find_service(guard->rules->copies, guard, index);
    return tracked != NULL ? &tracked->records[node] : &none;
}

cau_msec guard_copy_outdated_at(const struct guard *guard, uint32_t node, uint32_t index)
{
    const struct tracked_service *tracked = find_service(guard->rules->copies, guard, index);
    return tracked != NULL ? tracked->outdated_at[node] : 0;
}

bool guard_ban_differs(const struct guard *guard, uint32_t node, uint32_t index)
{
    const struct copy_tracker *tracker = guard->rules->copies;
    return tracker != NULL && tracker->bans_differ &&
           guard_copy(guard, node, index)->ban != ban_of(guard->snapshot, node, index);
}

bool guard_any_ban_differs(const struct guard *guard, uint32_t node)
{
    for (uint32_t i = 0; i < guard->snapshot->services.count; i++) {
        if (guard_ban_differs(guard, node, i)) {
            return true;
        }
    }
    return false;
}

void guard_copies_add_facts(const struct guard *guard, uint32_t node, struct cau_node_facts *facts)
{
    for (uint32_t i = 0; i < guard->snapshot->services.count; i++) {
        cau_facts_add_copy(facts, guard->rows[i].id, guard_copy(guard, node, i));
    }
}

void guard_copies_append_note(const struct guard *guard, uint32_t node, struct cau_text *text)
{
    const struct copy_tracker *tracker = guard->rules->copies;
    const struct services *services = &guard->snapshot->services;
    if (tracker == NULL || tracker->count == 0) {
        return;
    }
    cau_text_printf(text, TIME_SIGN "%lld", (long long)(tracker->seen_at / 1000));
    for (uint32_t i = 0; i < services->count; i++) {
        enum cau_copy_note note = cau_copy_note_of(guard_copy(guard, node, i), &guard->rows[i],
                                                   guard_instance(guard, node, i));
        if (guard->rows[i].promotable && note != CAU_COPY_ABSENT) {
            cau_text_printf(text, " %s%s", note == CAU_COPY_ALONE ? ALONE_SIGN : LEFT_BEHIND_SIGN,
                            services->list[i].name);
        }
    }
}
