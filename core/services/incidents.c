/* Changes the store of incidents. See incidents.h. */
#include "core/services/incidents.h"

#include "core/services/evidence.h"

#include <assert.h>
#include <string.h>

static uint8_t *state_at(const struct cau_incidents *store, uint32_t node, uint32_t update)
{
    return &store->states[(size_t)node * store->stride + update];
}

static bool is_listed(const struct cau_incidents *store, uint32_t update)
{
    for (uint32_t node = 0; node < store->node_count; node++) {
        if (cau_suspect_state(store, node, update) != CAU_SUSPECT_NONE) {
            return true;
        }
    }
    return false;
}

void cau_incidents_release(const struct cau_incidents *store, uint32_t node, uint32_t update)
{
    struct cau_mark *mark = &store->marks[node];
    enum cau_suspect_state state = cau_suspect_state(store, node, update);
    mark->released |= state != CAU_SUSPECT_NONE;
    *state_at(store, node, update) = CAU_SUSPECT_NONE;
    if (state >= CAU_SUSPECT_UNDONE && cau_mark_names_cause(mark->cause.why)) {
        /* That an innocent update has left the node is no fix. */
        bool any_left = false;
        for (uint32_t other = 0; other < store->update_count; other++) {
            any_left |= cau_suspect_state(store, node, other) >= CAU_SUSPECT_UNDONE;
        }
        mark->has_fix &= any_left;
    }
}

static bool is_rejected_on(const struct cau_incidents *store, uint32_t node, uint32_t update)
{
    return store->suspects[update].rejected &&
           cau_suspect_state(store, node, update) >= CAU_SUSPECT_UNDONE;
}

/* After a successful try, the mark is again about the suspects that the try has left out. */
static void restore_cause(const struct cau_incidents *store, uint32_t node)
{
    struct cau_cause *cause = &store->marks[node].cause;
    if (cause->why != CAU_WHY_UNCHECKED || cau_mark_summarize(store, node) != CAU_SUSPECTS_UNDONE) {
        return;
    }
    for (uint32_t update = 0; update < store->update_count; update++) {
        if (cau_suspect_state(store, node, update) == CAU_SUSPECT_UNDONE) {
            *cause = cau_incident_of(store, update)->cause;
        }
    }
}

/* Returns whether the evidence that a mark of cause `proven` needs also shows that the service of
 * `other` works. A mark may name a service that need not run on its node, as that for CannotHost
 * does. */
static bool proves_service(const struct cau_cause *proven, const struct cau_cause *other)
{
    bool may_have_moved =
        proven->why == CAU_WHY_SERVICE_NOT_RECOVERED && other->why == CAU_WHY_SERVICE_FAILED;
    return other->service != 0 && cau_mark_is_about(proven->why, proven->service, other->service) &&
           !may_have_moved && (proven->by_monitor || !other->by_monitor) &&
           (proven->promotion || !other->promotion);
}

/* The node works with its installed suspects. If the incident's service runs there, that holds for
 * every node, except those that have failed for something else, or on which a person has undone
 * the suspect [SPEC 10.4, 10.5]. */
static void acquit(const struct cau_incidents *store, uint32_t node)
{
    const struct cau_cause *proven = &store->marks[node].cause;
    store->marks[node].unknown = false;
    store->marks[node].released = true;
    for (uint32_t update = 0; update < store->update_count; update++) {
        if (cau_suspect_state(store, node, update) != CAU_SUSPECT_INSTALLED) {
            continue;
        }
        struct cau_incident *incident = cau_incident_of(store, update);
        bool is_general = proves_service(proven, &incident->cause);
        incident->narrowed |= proven->why == CAU_WHY_UNCHECKED;
        for (uint32_t other = 0; other < store->node_count; other++) {
            const struct cau_cause *cause = &store->marks[other].cause;
            bool is_alike = !cau_mark_names_cause(cause->why) || proves_service(proven, cause);
            if (other == node ||
                (is_general && is_alike && !is_rejected_on(store, other, update))) {
                cau_incidents_release(store, other, update);
            }
        }
    }
    for (uint32_t other = 0; other < store->node_count; other++) {
        restore_cause(store, other);
    }
}

static void clear_mark(const struct cau_incidents *store, uint32_t node)
{
    acquit(store, node);
    for (uint32_t update = 0; update < store->update_count; update++) {
        store->suspects[update].former |=
            cau_suspect_state(store, node, update) >= CAU_SUSPECT_REPLACED &&
            cau_incident_of(store, update)->cause.why != CAU_WHY_UNCHECKED &&
            cau_suspect_is_likely(store, update);
        store->suspects[update].former |= is_rejected_on(store, node, update);
        *state_at(store, node, update) = CAU_SUSPECT_NONE;
    }
    store->marks[node] = (struct cau_mark){0};
}

/* Frees the last slot. The suspects of the two oldest incidents are not tried again. */
static void merge_oldest(const struct cau_incidents *store)
{
    struct cau_incident *list = store->list;
    list[1] = list[0].failures > 0 ? list[0] : list[1];
    list[1].failures = list[1].failures > 0 ? CAU_FAILURES_MAX : 0;
    memmove(list, list + 1, (CAU_INCIDENTS_MAX - 1) * sizeof *list);
    list[CAU_INCIDENTS_MAX - 1] = (struct cau_incident){0};
    for (uint32_t update = 0; update < store->update_count; update++) {
        if (store->suspects[update].incident > 1) {
            store->suspects[update].incident--;
        }
    }
}

static struct cau_incident *find_or_open(const struct cau_incidents *store, struct cau_guid run)
{
    struct cau_incident *incident = store->list, *end = store->list + CAU_INCIDENTS_MAX;
    for (; incident < end && incident->cause.why != CAU_WHY_NONE; incident++) {
        if (cau_guid_equal(incident->run, run)) {
            return incident;
        }
    }
    if (incident == end) {
        merge_oldest(store);
        incident--;
    }
    *incident = (struct cau_incident){.run = run, .cause.why = CAU_WHY_UNCHECKED};
    return incident;
}

/* A fix or a rollback has not helped, which counts against the suspects that are still there. */
static void count_failed_fix(const struct cau_incidents *store, uint32_t node)
{
    bool counted[CAU_INCIDENTS_MAX] = {false};
    for (uint32_t update = 0; update < store->update_count; update++) {
        struct cau_incident *incident = cau_incident_of(store, update);
        if (cau_suspect_state(store, node, update) == CAU_SUSPECT_INSTALLED &&
            incident->failures > 0 && incident->failures < CAU_FAILURES_MAX &&
            !counted[incident - store->list]) {
            counted[incident - store->list] = true;
            incident->failures++;
        }
    }
}

struct cau_incident *cau_incidents_apply(const struct cau_incidents *store, uint32_t node,
                                         const struct cau_mark_change *change,
                                         struct cau_cause seen, cau_msec now)
{
    struct cau_mark *mark = &store->marks[node];
    bool is_marked = mark->cause.why != CAU_WHY_NONE;
    if (!cau_mark_op_sets(change->op)) {
        if (change->op == CAU_MARK_UNDO_REFUSED) {
            mark->undo_refused = is_marked;
        } else if (is_marked) {
            (change->op == CAU_MARK_CLEAR ? clear_mark : acquit)(store, node);
        }
        return NULL;
    }
    assert(change->why != CAU_WHY_NONE);
    bool was_unchecked = mark->cause.why == CAU_WHY_UNCHECKED;
    bool same_service = change->service != 0 && change->service == mark->cause.service;
    mark->since = is_marked ? mark->since : now;
    mark->cause = (struct cau_cause){
        .service = change->service,
        .why = change->why,
        .checks = change->checks,
        .by_monitor = seen.by_monitor || (same_service && mark->cause.by_monitor),
        .promotion = seen.promotion || (same_service && mark->cause.promotion)};
    mark->released = mark->undo_refused = false;
    mark->undo_begun = change->op == CAU_MARK_ROLL_BACK;
    mark->undo_automatic = change->op == CAU_MARK_SET ? mark->undo_automatic : change->automatic;

    struct cau_incident *incident = find_or_open(store, change->run);
    bool had_cause = cau_mark_names_cause(incident->cause.why);
    if (change->op == CAU_MARK_BLAME) {
        if (mark->has_fix && !was_unchecked) {
            count_failed_fix(store, node);
        }
        mark->has_fix = false;
        incident->blamed_at = had_cause ? incident->blamed_at : now;
        if (!had_cause || (incident->cause.service == 0 && change->service != 0) ||
            cau_mark_names_culprit(change->why)) {
            incident->cause = mark->cause;
        }
        incident->doubtful = change->doubtful && (incident->doubtful || !had_cause);
        incident->failures = had_cause ? incident->failures : 1;
        for (uint32_t update = 0; was_unchecked && update < store->update_count; update++) {
            if (cau_suspect_state(store, node, update) == CAU_SUSPECT_INSTALLED) {
                cau_incidents_add(store, incident, node, update, CAU_SUSPECT_INSTALLED, true);
            }
        }
    } else if (change->op == CAU_MARK_ROLL_BACK && !had_cause) {
        incident->cause.why = CAU_WHY_ROLLED_BACK;
    }
    return incident;
}

/* The suspects that the try has left out are now the less likely ones. It counts against them too,
 * because a cause that lies elsewhere would make every try fail [SPEC 10.9]. */
static void count_failed_try(const struct cau_incidents *store, struct cau_incident *incident,
                             struct cau_incident *tried)
{
    if (incident->failures > 1) {
        return; /* another of its suspects has counted it */
    }
    incident->failures = (uint8_t)(tried->failures + (tried->failures < UINT8_MAX));
    tried->ruled_out |= tried->cause.service == incident->cause.service;
    for (struct cau_incident *other = store->list; other < incident; other++) {
        if (other->failures > 0 && other->failures < incident->failures &&
            other->cause.service == tried->cause.service) {
            other->failures = incident->failures;
        }
    }
}

void cau_incidents_add(const struct cau_incidents *store, struct cau_incident *incident,
                       uint32_t node, uint32_t update, enum cau_suspect_state state, bool blamed)
{
    struct cau_incident *earlier = cau_incident_of(store, update);
    bool stays = false;
    if (blamed && earlier != NULL && earlier != incident && earlier->failures > 0) {
        /* In the new incident, a working second service would acquit the suspect [SPEC 10.9]. */
        stays = earlier->cause.service != 0 && incident->cause.service != 0 &&
                earlier->cause.service != incident->cause.service &&
                cau_suspect_is_likely(store, update);
        count_failed_try(store, incident, earlier);
    }
    if (earlier == NULL || (blamed && !stays) || earlier->cause.why == CAU_WHY_UNCHECKED) {
        store->suspects[update].incident = (uint8_t)(1 + (incident - store->list));
    }
    if (cau_suspect_state(store, node, update) <= CAU_SUSPECT_UNCONFIRMED) {
        *state_at(store, node, update) = (uint8_t)state;
    }
}

void cau_incidents_set_state(const struct cau_incidents *store, uint32_t node, uint32_t update,
                             enum cau_suspect_state state)
{
    enum cau_suspect_state old = cau_suspect_state(store, node, update);
    struct cau_mark *mark = &store->marks[node];
    bool is_absent = state == CAU_SUSPECT_UNDONE || state == CAU_SUSPECT_WITHDRAWN;
    /* What was never seen installed is not undone. */
    if (old == CAU_SUSPECT_NONE || (old == CAU_SUSPECT_UNCONFIRMED && is_absent)) {
        return;
    }
    *state_at(store, node, update) = (uint8_t)state;
    if (old >= CAU_SUSPECT_INSTALLED && old < CAU_SUSPECT_UNDONE && state >= CAU_SUSPECT_UNDONE) {
        mark->has_fix |= cau_suspect_is_likely(store, update);
        store->suspects[update].rejected |= is_absent && !mark->undo_automatic;
    }
}

void cau_incidents_on_install(const struct cau_incidents *store, uint32_t node, uint32_t update)
{
    struct cau_mark *mark = &store->marks[node];
    if (cau_suspect_state(store, node, update) == CAU_SUSPECT_UNDONE) {
        /* It is tried again, so the node has to show that what failed with it works. */
        mark->cause = cau_incident_of(store, update)->cause;
        mark->cause.why = CAU_WHY_UNCHECKED;
        mark->has_fix = true;
        mark->undo_begun = mark->undo_automatic = false;
        store->suspects[update].rejected = store->suspects[update].singled_out = false;
    }
    cau_incidents_set_state(store, node, update, CAU_SUSPECT_INSTALLED);
}

void cau_incidents_on_scan(const struct cau_incidents *store, uint32_t node, uint32_t update,
                           bool offered, bool installed)
{
    if (offered && !installed) {
        cau_incidents_set_state(store, node, update, CAU_SUSPECT_UNDONE);
    } else if (offered && store->marks[node].undo_begun) {
        /* Otherwise the upgrade was interrupted, and the node may finish it. */
        cau_incidents_set_state(store, node, update, CAU_SUSPECT_UNDOING);
    } else if (!installed && cau_suspect_state(store, node, update) == CAU_SUSPECT_UNDONE) {
        cau_incidents_set_state(store, node, update, CAU_SUSPECT_WITHDRAWN);
    }
}

void cau_incidents_on_use(const struct cau_incidents *store, const struct cau_incident *incident,
                          uint32_t update, struct cau_update_use use)
{
    bool fits =
        incident->cause.why == CAU_WHY_INSTALL_UNFINISHED
            ? use.unfinished
            : use.by_service || (use.kernel && incident->cause.why == CAU_WHY_KERNEL_FAILED);
    store->suspects[update].used |= fits && cau_incident_of(store, update) == incident;
}

void cau_incidents_keep(const struct cau_incidents *store, const struct cau_keep *keep,
                        const struct cau_guid *own_run)
{
    bool is_valid = keep->count > 0 && cau_keep_find_unknown(store, keep) == NULL;
    for (uint32_t update = 0; is_valid && update < store->update_count; update++) {
        const struct cau_incident *incident = cau_incident_of(store, update);
        bool applies =
            incident != NULL && (own_run == NULL || !cau_guid_equal(incident->run, *own_run));
        bool releases = applies && cau_keep_releases(store, keep, update);
        store->suspects[update].singled_out |= applies && !releases;
        for (uint32_t node = 0; releases && node < store->node_count; node++) {
            cau_incidents_release(store, node, update);
        }
    }
}

void cau_incidents_on_failure(const struct cau_incidents *store, uint32_t node, cau_msec at)
{
    for (uint32_t update = 0; update < store->update_count; update++) {
        if (cau_suspect_state(store, node, update) == CAU_SUSPECT_INSTALLED) {
            struct cau_incident *incident = cau_incident_of(store, update);
            incident->doubtful &= at <= incident->blamed_at;
        }
    }
}

static void assert_legal(const struct cau_incidents *store)
{
    for (uint32_t i = 0; i < CAU_INCIDENTS_MAX; i++) {
        const struct cau_incident *incident = &store->list[i];
        assert(cau_mark_names_cause(incident->cause.why) == (incident->failures > 0));
        assert(i == 0 || incident->cause.why == CAU_WHY_NONE ||
               store->list[i - 1].cause.why != CAU_WHY_NONE);
        (void)incident;
    }
    for (uint32_t node = 0; node < store->node_count; node++) {
        for (uint32_t update = 0; update < store->update_count; update++) {
            assert(cau_suspect_state(store, node, update) == CAU_SUSPECT_NONE ||
                   (store->marks[node].cause.why != CAU_WHY_NONE &&
                    cau_incident_of(store, update) != NULL &&
                    cau_incident_of(store, update)->cause.why != CAU_WHY_NONE));
        }
    }
}

void cau_incidents_settle(const struct cau_incidents *store)
{
    uint8_t numbers[1 + CAU_INCIDENTS_MAX] = {0}; /* the new number of each incident */
    uint8_t count = 0;
    for (uint32_t update = 0; update < store->update_count; update++) {
        struct cau_suspect *suspect = &store->suspects[update];
        if (suspect->incident != 0 && is_listed(store, update)) {
            numbers[suspect->incident] = 1;
        } else {
            *suspect = (struct cau_suspect){.former = suspect->former};
        }
    }
    for (uint32_t i = 0; i < CAU_INCIDENTS_MAX; i++) {
        if (numbers[1 + i] != 0) {
            store->list[count] = store->list[i];
            numbers[1 + i] = ++count;
        }
    }
    memset(store->list + count, 0, (CAU_INCIDENTS_MAX - count) * sizeof *store->list);
    for (uint32_t update = 0; update < store->update_count; update++) {
        store->suspects[update].incident = numbers[store->suspects[update].incident];
    }
    assert_legal(store);
}
