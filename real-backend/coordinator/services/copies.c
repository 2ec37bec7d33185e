/* See copies.h. */
#include "real-backend/coordinator/services/copies.h"

#include "core/driver/words.h"
#include "core/util/strv.h"
#include "real-backend/coordinator/replication.h"
#include "real-backend/coordinator/services/primaries.h"
#include "real-backend/coordinator/snapshot_xml.h"
#include "real-backend/node/cluster/store.h"

#define OCF_RUNNING_PROMOTED 8

struct tracked_service {
    uint32_t id, node_count;
    struct cau_copy_record *records; /* by node */
    struct cau_succession succession;
    char *stored; /* succession.primary, as primaries.h has it */
};

void copy_tracker_clear(struct copy_tracker *tracker)
{
    for (uint32_t i = 0; i < tracker->count; i++) {
        free(tracker->list[i].records);
        free(tracker->list[i].stored);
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

/* See cau_copy.is_dormant. Any run's note counts, and the list of drained roles outlasts it. */
static bool is_dormant(const struct snapshot *snapshot, const struct service *service,
                       const struct snapshot_node *node)
{
    if (snapshot->kind == KIND_PATRONI) {
        return node->copy != NULL;
    }
    if (node->facts.standby == CAU_STANDBY_OURS) {
        CAU_OWNED char *instance = xasprintf(" +%s/r", service->name);
        CAU_OWNED char *primary = xasprintf("%s" STORE_PROMOTED, service->parent);
        return strstr(node->note, instance) != NULL || snapshot_has_word(node->away, primary);
    }
    bool is_prevented =
        !guard_is_in_service(node) || guard_failure(service, node->name) != CAU_FAILURE_NONE;
    return is_prevented && node->facts.kind == CAU_KIND_MEMBER &&
           service_count(service).running < service->configured &&
           !snapshot_is_banned(snapshot, service, node->name);
}

/* Reads the word with # in the node's note, whichever run has written it. */
static enum cau_hold read_hold(const struct service *service, const struct snapshot_node *node)
{
    CAU_OWNED char *alone = xasprintf("#%s", service->name);
    CAU_OWNED char *beside = xasprintf("#%s/p", service->name);
    if (snapshot_has_word(node->note, beside)) {
        return CAU_HOLD_BESIDE_PRIMARY;
    }
    bool is_held = snapshot_has_word(node->note, alone) || guard_note_predates(node->note, service);
    return is_held ? CAU_HOLD_WITHOUT_PRIMARY : CAU_HOLD_NONE;
}

/* That is PostgreSQL's timeline, or else the time of the promotion or of the probe that has found
 * it since. */
uint32_t copy_find_term(const struct guard *guard, const struct service *service, const char *node)
{
    const struct snapshot *snapshot = guard->snapshot;
    const char *report = guard_report_of(guard, node);
    if (service->protection & CAU_PROTECT_SHUTDOWN) {
        CAU_OWNED char *timeline = replication_next(&report, service, PROBE_TIMELINE);
        return (uint32_t)strtoul(wire_text(timeline), NULL, 10);
    }
    const struct cib_node *status = cib_find_node(&snapshot->cib, node);
    const struct cib_result *last = NULL;
    CIB_EACH(history, status != NULL ? status->histories : NULL)
    {
        bool is_own = services_find(&snapshot->services, history->resource) == service;
        CIB_EACH(result, is_own ? history->results : NULL)
        {
            if (result->interval_ms == 0 && (result->action == CIB_PROMOTE || result->is_monitor) &&
                !result->pending && (last == NULL || result->call > last->call)) {
                last = result;
            }
        }
    }
    bool has_promoted = last != NULL && last->rc == (last->is_monitor ? OCF_RUNNING_PROMOTED : 0);
    return has_promoted ? (uint32_t)last->changed_at : 0;
}

static uint32_t find_predecessor(const struct guard *guard, const struct service *service,
                                 const char *node)
{
    const char *report = guard_report_of(guard, node);
    CAU_OWNED char *term = replication_next(&report, service, PROBE_FOLLOWS);
    return (uint32_t)strtoul(wire_text(term), NULL, 10);
}

static enum cau_fact measure_copy(const struct guard *guard, uint32_t index,
                                  const struct service_instance *instance)
{
    const struct guard_rules *rules = guard->rules;
    if (instance == NULL) {
        return CAU_FACT_UNKNOWN;
    }
    if ((guard->rows[index].protection & CAU_PROTECT_STORAGE) &&
        rules->is_storage_degraded != NULL &&
        rules->is_storage_degraded(rules->ctx, instance->host)) {
        return CAU_FACT_BAD;
    }
    return guard_replica_fact(guard, &guard->snapshot->services.list[index], instance->node);
}

/* A permanent score, such as PAF's, outlasts its instance. */
static uint32_t find_rank(const struct snapshot *snapshot, const struct service *service,
                          const struct service_instance *instance, const char *host)
{
    const struct cib_node *node = cib_find_node(&snapshot->cib, host);
    CAU_OWNED char *name = xasprintf(CIB_SCORE_PREFIX "%s", service->primitive);
    int64_t score = instance != NULL ? instance->score
                    : node != NULL   ? cib_score(cib_get(node->attributes, name), -1)
                                     : -1;
    return score >= 0 ? cau_replica_rank(score) : 0;
}

static struct cau_copy describe_copy(const struct guard *guard, uint32_t node, uint32_t index)
{
    const struct snapshot *snapshot = guard->snapshot;
    const struct service *service = &snapshot->services.list[index];
    const struct snapshot_node *host = &snapshot->nodes[node];
    const struct service_instance *own = service_instance_on(service, host->name);
    const struct service_instance *next =
        service_instance_on(services_find(&snapshot->planned, service->name), host->name);
    const struct ban *ban = bans_find(&snapshot->bans, service->name, host->name);
    struct cau_copy copy = {.rank = find_rank(snapshot, service, own, host->name),
                            .instance = guard_instance(guard, node, index),
                            .in_sync = (uint8_t)measure_copy(guard, index, own),
                            .online = (host->facts.member || host->rejoining) && host->facts.clean,
                            .suspended = host->facts.standby == CAU_STANDBY_OURS,
                            .is_planned = next != NULL};
    copy.in_service = copy.online && host->facts.standby == CAU_STANDBY_NO;
    copy.drained = copy.suspended && !host->undrained;
    copy.is_dormant = copy.instance == 0 && is_dormant(snapshot, service, host);
    copy.is_excluded = snapshot_is_banned(snapshot, service, host->name);
    copy.is_replica_only = snapshot_forbids_promotion(snapshot, service, host->name);
    copy.hold = (uint8_t)(copy.suspended ? read_hold(service, host) : CAU_HOLD_NONE);
    /* Pacemaker also lists an instance as promoted if its promotion has failed, or if a probe has
     * found the remains of a crashed primary, as that of PAF does. Neither has taken writes. */
    copy.failed_as_primary =
        own != NULL && own->awaits_demotion && snapshot_has_word(service->crashed_on, host->name);
    if (ban != NULL) {
        copy.ban = (uint8_t)ban->kind;
        copy.primary_changed = ban->primary_changed;
    }
    for (uint32_t i = 0; ban != NULL && i < snapshot->bans.count; i++) {
        const struct ban *other = &snapshot->bans.list[i];
        copy.ban_is_legacy |= other->is_legacy && streq(other->service, ban->service) &&
                              streq(other->node, ban->node);
    }
    if (copy.instance & CAU_INSTANCE_PROMOTED) {
        /* A lost DC stays in the CIB until the next is elected, which can wait for a start. */
        bool may_be_lost = snapshot->observer.quorate && snapshot_lags_behind_corosync(snapshot) &&
                           !host->in_corosync;
        copy.will_be_demoted = may_be_lost || next == NULL || next->role != SERVICE_PROMOTED;
        copy.term = copy_find_term(guard, service, host->name);
    } else if (copy.in_sync == CAU_FACT_GOOD) {
        copy.is_synchronous = guard_is_synchronous(guard, service, host->name);
    }
    copy.lacks_log = own != NULL && guard_lacks_log(guard, service, own->node);
    copy.follows = find_predecessor(guard, service, host->name);
    copy.follows_shutdown = (service->protection & CAU_PROTECT_SHUTDOWN) != 0;
    return copy;
}

struct cau_copy *guard_copies(const struct guard *guard, uint32_t index)
{
    struct cau_copy *copies = xcalloc(guard->snapshot->node_count, sizeof *copies);
    for (uint32_t i = 0; i < guard->snapshot->node_count; i++) {
        copies[i] = describe_copy(guard, i, index);
    }
    return copies;
}

/* ---- the records ---- */

static void update_service(struct copy_tracker *tracker, const struct guard *guard, uint32_t index,
                           bool is_trusted, cau_msec now)
{
    uint32_t count = guard->snapshot->node_count;
    const char *name = guard->snapshot->services.list[index].name;
    struct tracked_service *tracked = find_service(tracker, guard, index);
    if (tracked == NULL) {
        tracked = ARRAY_APPEND(tracker->list, tracker->count);
        *tracked =
            (struct tracked_service){.id = guard->rows[index].id,
                                     .node_count = count,
                                     .records = xcalloc(count, sizeof *tracked->records),
                                     .succession.primary = primaries_find(guard->snapshot, name)};
    }
    CAU_OWNED struct cau_copy *list = guard_copies(guard, index);
    const struct cau_copies copies = {&guard->rows[index], list, count};
    if (is_trusted) {
        cau_copies_update(tracked->records, &copies, now);
    }
    cau_succession_update(&tracked->succession, &copies, now);
    const struct cau_primary *primary = &tracked->succession.primary;
    CAU_TEXT(stored);
    if (primary->is_recorded) {
        primaries_append(&stored, name,
                         primary->copy != 0 ? guard->snapshot->nodes[primary->copy - 1].name : "",
                         primary->term);
    }
    cau_replace(&tracked->stored, cau_text_take(&stored));
}

void copy_tracker_update(struct copy_tracker *tracker, const struct guard *guard, cau_msec now)
{
    const struct snapshot *snapshot = guard->snapshot;
    bool has_quorum = snapshot != NULL && snapshot->observer.quorate;
    CAU_TEXT(nodes);
    for (uint32_t i = 0; snapshot != NULL && i < snapshot->node_count; i++) {
        cau_text_item(&nodes, " ", "%s", snapshot->nodes[i].name);
    }
    bool has_same_nodes = snapshot != NULL && streq(nodes.data, tracker->nodes);
    /* Nobody answers for what happens before a run, or while it rests. */
    if (has_quorum && (!has_same_nodes || snapshot->lock.phase == CAU_LOCK_FREE)) {
        copy_tracker_clear(tracker);
        tracker->nodes = cau_text_take(&nodes);
    }
    for (uint32_t i = 0; i < tracker->count; i++) {
        cau_succession_set_sight(&tracker->list[i].succession, has_quorum, now);
    }
    for (uint32_t i = 0; (has_quorum || has_same_nodes) && i < snapshot->services.count; i++) {
        if (guard->rows[i].promotable) {
            update_service(tracker, guard, i, has_quorum, now);
        }
    }
    for (uint32_t i = 0; !has_quorum && i < tracker->count; i++) {
        for (uint32_t node = 0; node < tracker->list[i].node_count; node++) {
            cau_copy_lose_sight(&tracker->list[i].records[node], now);
        }
    }
}

void copy_tracker_judge(struct copy_tracker *tracker, const struct guard *guard, cau_msec now)
{
    for (uint32_t i = 0; i < guard->snapshot->services.count; i++) {
        if (guard->rows[i].promotable) {
            update_service(tracker, guard, i, true, now);
        }
    }
}

char *copy_tracker_format(const struct copy_tracker *tracker, const struct cau_lock *lock)
{
    CAU_TEXT(entries);
    for (uint32_t i = 0; i < tracker->count; i++) {
        cau_text_say(&entries, tracker->list[i].stored);
    }
    if (entries.size == 0) {
        return NULL;
    }
    return lock->phase == CAU_LOCK_FREE
               ? xstrdup("")
               : xasprintf("%s%s", cau_word_guid(lock->run, (char[37]){0}), entries.data);
}

const struct cau_copy_record *guard_copy(const struct guard *guard, uint32_t node, uint32_t index)
{
    static const struct cau_copy_record none;
    const struct tracked_service *tracked = find_service(guard->rules->copies, guard, index);
    return tracked != NULL ? &tracked->records[node] : &none;
}

void guard_copies_add_facts(const struct guard *guard, uint32_t node, struct cau_node_facts *facts)
{
    for (uint32_t i = 0; i < guard->snapshot->services.count; i++) {
        const struct cau_service *row = &guard->rows[i];
        const struct tracked_service *tracked = find_service(guard->rules->copies, guard, i);
        cau_facts_add_copy(facts, row->id, guard_copy(guard, node, i));
        if (tracked != NULL && cau_succession_subject(&tracked->succession) == node + 1) {
            cau_facts_add_succession(facts, row->id, &tracked->succession);
        }
        if (cau_service_hazard(row, guard_instance(guard, node, i)) != CAU_HAZARD_NONE) {
            facts->unprotected = row->id;
        }
    }
}
