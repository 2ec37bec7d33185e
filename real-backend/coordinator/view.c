/* Joining looks: see view.h. */
#include "real-backend/coordinator/view.h"

#include "core/util/owned.h"
#include "core/util/strv.h"
#include "core/votes.h"
#include "real-backend/coordinator/capabilities.h"
#include "real-backend/coordinator/kind.h"
#include "real-backend/coordinator/marks/marks.h"
#include "real-backend/coordinator/services/copies.h"
#include "real-backend/coordinator/services/dependents.h"
#include "real-backend/coordinator/services/starts.h"
#include "real-backend/coordinator/snapshot_xml.h"
#include "real-backend/coordinator/watch/departure.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#define BAD_MS   5000  /* without a whole snapshot for so long another observer is better, ... */
#define BAD_MAX  45000 /* ... or for longer, where looks take long */
#define AMEND_MS 60000 /* after that it may try again */

/* What is known of one node. */
struct seen {
    struct snapshot snapshot;           /* if it watches and its tools answered */
    cau_msec snapshot_at;               /* not taken before this */
    cau_msec votes_before, votes_after; /* its quorum became so between these two */
    cau_msec node_at;                   /* of its last look */
    cau_msec requested_at;              /* ... and of the last that was requested */
    cau_msec look_ms;                   /* how long its last look at the cluster took */
    cau_msec bad_since; /* without a snapshot although it watches; CAU_NEVER: it is fine */
    char *boot;
    char *refusal;              /* why its last snapshot was refused, or NULL */
    cau_msec starting_since;    /* systemd is starting units since then; CAU_NEVER: it is not */
    char *storage;              /* what it says is wrong with its storage */
    char *replication;          /* what it says of the replicas of its databases */
    char *sbd;                  /* what is wrong with its SBD disks; NULL if it has none */
    struct services in_service; /* what would run if its standby ended; empty: not asked */
    struct measurements measurements;
    uint64_t boot_id, lock_mark, seen_epoch;
    struct departure departure;
    bool kernel_waits, old_kernel, follows_shutdown;
    bool up, looked, resolved, has_snapshot, chosen, spare;
    bool late;          /* it has not answered the last OBSERVE yet */
    bool pending;       /* an installation or script of ours has no result yet */
    bool stack_stopped; /* by an installation of ours that is under way */
    bool stack_down;    /* it is busy, and its cluster tools do not answer */
    bool startup_done, restart_needed, kernel_failed, busy, apart, inhibited, lacks_store;
};

struct real_view {
    const struct cau_names *names;
    const char *const *sites; /* as known beforehand, or NULL */
    struct guard_rules rules;
    struct marks marks;
    struct copy_tracker copies;
    struct starts starts;
    struct seen *seen;
    struct cau_node_facts *facts, *told, *listed;
    struct cau_view last; /* the view told last */
    cau_msec last_at;     /* of its speaker's snapshot */
    cau_msec expected_ms; /* of a look, at least */
    cau_msec observed_at; /* when the last completed OBSERVE began */
    uint32_t speaker;
    enum cluster_kind kind;
    bool told_any;
};

/* ---- life ---- */

static const char *replication_at(const void *ctx, const char *name)
{
    const struct real_view *view = ctx;
    for (uint32_t i = 0; i < view->names->node_count; i++) {
        if (strcmp(view->names->nodes[i], name) == 0 && real_view_reachable(view, i)) {
            return view->seen[i].late ? NULL : wire_text(view->seen[i].replication);
        }
    }
    return NULL;
}

static bool predates_start(const void *ctx, const char *reporter, const char *service,
                           const char *node)
{
    const struct real_view *view = ctx;
    for (uint32_t i = 0; i < view->names->node_count; i++) {
        if (streq(view->names->nodes[i], reporter)) {
            return view->seen[i].requested_at < starts_seen_at(&view->starts, service, node);
        }
    }
    return false;
}

static bool is_storage_degraded(const void *ctx, const char *name)
{
    const struct real_view *view = ctx;
    for (uint32_t i = 0; i < view->names->node_count; i++) {
        if (streq(view->names->nodes[i], name)) {
            return !real_view_reachable(view, i) || *real_view_storage(view, i) != '\0';
        }
    }
    return false;
}

static const struct measurements *measurements_at(const void *ctx, const char *name)
{
    const struct real_view *view = ctx;
    for (uint32_t i = 0; i < view->names->node_count; i++) {
        if (strcmp(view->names->nodes[i], name) == 0) {
            return &view->seen[i].measurements;
        }
    }
    return NULL;
}

struct real_view *real_view_new(const struct cau_names *names, const char *const *sites,
                                enum cluster_kind kind)
{
    struct real_view *view = xcalloc(1, sizeof *view);
    size_t count = names->node_count;
    view->names = names;
    view->sites = sites;
    view->rules = (struct guard_rules){.replication = replication_at,
                                       .predates_start = predates_start,
                                       .is_storage_degraded = is_storage_degraded,
                                       .measurements = measurements_at,
                                       .marks = &view->marks,
                                       .copies = &view->copies,
                                       .ctx = view};
    view->kind = kind;
    view->speaker = CAU_NO_NODE;
    view->seen = xcalloc(count, sizeof *view->seen);
    view->facts = xcalloc(count, sizeof *view->facts);
    view->told = xcalloc(count, sizeof *view->told);
    view->listed = xcalloc(count, sizeof *view->listed);
    for (size_t i = 0; i < count; i++) {
        view->seen[i].bad_since = CAU_NEVER;
    }
    return view;
}

static void drop_snapshot(struct seen *seen)
{
    snapshot_done(&seen->snapshot);
    seen->has_snapshot = false;
}

void real_view_free(struct real_view *view)
{
    if (view == NULL) {
        return;
    }
    for (uint32_t i = 0; i < view->names->node_count; i++) {
        drop_snapshot(&view->seen[i]);
        free(view->seen[i].boot);
        free(view->seen[i].refusal);
        free(view->seen[i].storage);
        free(view->seen[i].sbd);
        free(view->seen[i].replication);
        services_clear(&view->seen[i].in_service);
        measurements_clear(&view->seen[i].measurements);
    }
    marks_clear(&view->marks);
    copy_tracker_clear(&view->copies);
    starts_clear(&view->starts);
    free(view->seen);
    free(view->facts);
    free(view->told);
    free(view->listed);
    free(view);
}

/* ---- what comes in ---- */

struct guard_rules *real_view_rules(struct real_view *view)
{
    return &view->rules;
}

struct measurements *real_view_measurements(struct real_view *view, uint32_t node)
{
    return &view->seen[node].measurements;
}

struct marks *real_view_marks(struct real_view *view)
{
    return &view->marks;
}

void real_view_set_in_service(struct real_view *view, uint32_t node, const char *simulate_xml)
{
    struct services *services = &view->seen[node].in_service;
    services_clear(services);
    if (simulate_xml != NULL) {
        services_parse_what_if(services, simulate_xml); /* what cannot be read leaves it empty */
    }
}

void real_view_up(struct real_view *view, uint32_t node)
{
    struct seen *seen = &view->seen[node];
    seen->up = true;
    seen->looked = seen->spare = false;
    seen->bad_since = CAU_NEVER;
}

void real_view_down(struct real_view *view, uint32_t node)
{
    struct seen *seen = &view->seen[node];
    drop_snapshot(seen);
    seen->up = seen->looked = seen->chosen = false;
    seen->look_ms = 0;
    seen->resolved = true;
    seen->startup_done = seen->restart_needed = seen->busy = seen->stack_down = false;
    seen->boot_id = seen->lock_mark = seen->seen_epoch = 0;
    cau_replace(&seen->boot, NULL);
    cau_replace(&seen->storage, NULL);
}

static void take_node(struct seen *seen, const struct wire_node *node, cau_msec now)
{
    const char *startup = wire_text(node->startup);
    uint64_t boot_id = snapshot_boot(wire_text(node->boot));
    bool same_boot = seen->looked && boot_id == seen->boot_id;
    if (*startup != '\0' && !streq(startup, "stopping")) {
        cau_replace(&seen->measurements.failed_units, xstrdup(wire_text(node->failed)));
    }
    if (*startup != '\0' || !same_boot) { /* a systemctl that does not answer says nothing */
        seen->startup_done =
            strcmp(startup, "running") == 0 ||
            strcmp(startup, "offline") == 0 || /* no systemd: no units to wait for */
            strcmp(startup, "degraded") == 0;  /* the start-up is over, and a unit has failed */
        bool starting = *startup == '\0' || strcmp(startup, "initializing") == 0 ||
                        strcmp(startup, "starting") == 0;
        seen->starting_since = !starting   ? CAU_NEVER
                               : same_boot ? cau_msec_min(seen->starting_since, now)
                                           : now;
    }
    cau_replace(&seen->boot, xstrdup(wire_text(node->boot)));
    cau_replace(&seen->storage, xstrdup(wire_text(node->storage)));
    cau_replace(&seen->replication, xstrdup(wire_text(node->replication)));
    cau_replace(&seen->sbd, node->has_sbd_disks ? xstrdup(wire_text(node->sbd)) : NULL);
    seen->boot_id = boot_id;
    seen->seen_epoch = node->seen_epoch;
    seen->restart_needed = node->restart_needed;
    seen->kernel_failed = node->kernel_failed;
    seen->kernel_waits = *wire_text(node->waiting_kernel) != '\0';
    seen->old_kernel = node->old_kernel;
    seen->follows_shutdown = node->follows_shutdown;
    departure_on_boot(&seen->departure, boot_id, node->follows_shutdown);
    seen->apart = node->apart;
    seen->lacks_store = node->lacks_store;
    seen->inhibited = *wire_text(node->inhibitors) != '\0';
    seen->busy = wire_text(node->busy)[0] != '\0';
    seen->stack_down = seen->stack_down && seen->busy;
    seen->looked = seen->resolved = true;
    seen->late = false;
}

void real_view_look(struct real_view *view, uint32_t node, const struct wire_look *look,
                    cau_msec seen_at, cau_msec now)
{
    struct seen *seen = &view->seen[node];
    struct snapshot snapshot;
    if (!seen->up) {
        return;
    }
    take_node(seen, &look->node, now);
    struct cau_lock lock;
    if (*wire_text(look->node.lock) != '\0' && wire_lock_scan(look->node.lock, &lock)) {
        seen->lock_mark = cau_lock_mark(&lock);
    }
    seen->node_at = cau_msec_max(seen->node_at, seen_at);
    if (look->asked != 0) { /* only such a look runs the probes again */
        seen->requested_at = cau_msec_max(seen->requested_at, seen_at);
    }
    if (!look->has_cluster || !real_view_watches(view, node)) {
        return;
    }
    if (seen->busy && real_kinds[view->kind].has_cib && *wire_text(look->cluster.cib) == '\0' &&
        *wire_text(look->cluster.quorum) == '\0') {
        seen->stack_down = true;
        drop_snapshot(seen);
        return;
    }
    seen->look_ms = look->age_ms;
    int rc = snapshot_read_look(&snapshot, look, view->kind);
    cau_replace(&seen->refusal, rc == -EFBIG ? xstrdup(snapshot.refusal) : NULL);
    if (rc < 0) {
        snapshot_done(&snapshot);
        seen->bad_since = cau_msec_min(seen->bad_since, now);
        return;
    }
    if (look->cluster.quorum_after == 0) { /* the node does not time the changes of the votes */
        seen->votes_before = seen->has_snapshot ? seen->snapshot_at : INT64_MIN;
        seen->votes_after = seen_at;
    } else {
        seen->votes_before = look->cluster.quorum_before == 0
                                 ? INT64_MIN
                                 : look->cluster.quorum_before + (seen_at - look->at);
        seen->votes_after = look->cluster.quorum_after + (seen_at - look->at);
    }
    drop_snapshot(seen);
    seen->snapshot = snapshot;
    seen->has_snapshot = true;
    seen->snapshot_at = seen_at;
    seen->bad_since = CAU_NEVER;
}

void real_view_spare(struct real_view *view, uint32_t node, bool spare)
{
    view->seen[node].spare = spare;
}

void real_view_set_pending(struct real_view *view, uint32_t node, bool pending)
{
    view->seen[node].pending = pending;
}

void real_view_stack_stopped(struct real_view *view, uint32_t node, bool stopped)
{
    view->seen[node].stack_stopped = stopped;
    if (stopped) {
        view->seen[node].chosen = false;
        drop_snapshot(&view->seen[node]);
    }
}

/* ---- who observes ---- */

static const char *site_of(const struct real_view *view, uint32_t node)
{
    const struct snapshot_node *in = real_view_node(view, node);
    return in != NULL ? in->site : view->sites != NULL ? view->sites[node] : "";
}

void real_view_expect(struct real_view *view, cau_msec look_ms)
{
    view->expected_ms = cau_msec_max(view->expected_ms, look_ms);
}

cau_msec real_view_patience(const struct real_view *view, cau_msec least)
{
    cau_msec slowest = view->expected_ms;
    for (uint32_t i = 0; i < view->names->node_count; i++) {
        slowest = cau_msec_max(slowest, view->seen[i].look_ms);
    }
    return cau_msec_max(least, cau_msec_min(3 * slowest, BAD_MAX));
}

/* How good an observer a node would be beside `other` (or CAU_NO_NODE); below 0: none. One of which
 * nobody knows yet whether it answers is taken to, so that looks are not begun in vain. */
static int worth(const struct real_view *view, uint32_t node, uint32_t other, cau_msec now)
{
    const struct seen *seen = &view->seen[node];
    const struct snapshot_node *in = real_view_node(view, node);
    const struct snapshot *snapshot = real_view_snapshot(view);
    bool told = snapshot == NULL || in != NULL;
    bool bad = seen->bad_since != CAU_NEVER &&
               now - seen->bad_since >= real_view_patience(view, BAD_MS) &&
               now - seen->bad_since < AMEND_MS;
    bool out = seen->spare || (in != NULL && in->facts.standby == CAU_STANDBY_OURS);
    bool member = told && (in == NULL || in->facts.member);
    bool quorate = seen->has_snapshot ? seen->snapshot.observer.quorate
                                      : member && (snapshot == NULL || snapshot->observer.quorate);
    bool elsewhere = other != CAU_NO_NODE && strcmp(site_of(view, node), site_of(view, other)) != 0;
    return (seen->up || !seen->resolved) && !seen->stack_stopped && !seen->stack_down &&
                   !seen->lacks_store
               ? 32 * quorate + 16 * !bad + 8 * !out + 4 * member + 2 * elsewhere + seen->chosen
               : -1;
}

void real_view_choose(struct real_view *view, cau_msec now)
{
    uint32_t best[CAU_OBSERVERS_MAX] = {CAU_NO_NODE, CAU_NO_NODE}, count = 0;
    for (; count < CAU_OBSERVERS_MAX; count++) {
        int most = -1;
        for (uint32_t i = 0; i < view->names->node_count; i++) {
            int here = i == best[0] ? -1 : worth(view, i, best[0], now);
            if (here > most) {
                most = here;
                best[count] = i;
            }
        }
    }
    for (uint32_t i = 0; i < view->names->node_count; i++) {
        struct seen *seen = &view->seen[i];
        bool chosen = i == best[0] || i == best[1];
        if (chosen && !seen->chosen && !seen->has_snapshot) {
            seen->bad_since = now; /* until it has told something */
        }
        seen->chosen = chosen;
    }
    for (uint32_t i = 0; i < view->names->node_count; i++) {
        if (!real_view_watches(view, i)) {
            drop_snapshot(&view->seen[i]);
        }
    }
}

bool real_view_watches(const struct real_view *view, uint32_t node)
{
    const struct seen *seen = &view->seen[node];
    bool waiting = false;
    for (uint32_t i = 0; i < view->names->node_count; i++) {
        waiting = waiting || (view->seen[i].chosen && !view->seen[i].has_snapshot);
    }
    return seen->up && (seen->chosen || (seen->has_snapshot && waiting));
}

/* ---- how whole it is ---- */

bool real_view_complete(const struct real_view *view)
{
    for (uint32_t i = 0; i < view->names->node_count; i++) {
        const struct seen *seen = &view->seen[i];
        if (!seen->resolved || (seen->up && !seen->looked) ||
            (seen->chosen && !seen->has_snapshot)) {
            return false;
        }
    }
    return true;
}

bool real_view_fresh(const struct real_view *view, cau_msec since, bool observers_only)
{
    for (uint32_t i = 0; i < view->names->node_count; i++) {
        const struct seen *seen = &view->seen[i];
        bool old_snapshot = seen->chosen && (!seen->has_snapshot || seen->snapshot_at < since);
        bool old_node = seen->up && (!seen->looked || seen->node_at < since);
        if (old_snapshot || (old_node && !observers_only)) {
            return false;
        }
    }
    return true;
}

void real_view_observed(struct real_view *view, cau_msec since)
{
    view->observed_at = since;
}

void real_view_expire(struct real_view *view, cau_msec since)
{
    for (uint32_t i = 0; i < view->names->node_count; i++) {
        if (view->seen[i].has_snapshot && view->seen[i].snapshot_at < since) {
            drop_snapshot(&view->seen[i]);
        }
    }
}

void real_view_mark_late(struct real_view *view, cau_msec since)
{
    for (uint32_t i = 0; i < view->names->node_count; i++) {
        view->seen[i].late = view->seen[i].node_at < since;
    }
}

bool real_view_needs_report(const struct real_view *view, uint32_t node)
{
    const struct seen *seen = &view->seen[node];
    return real_view_reachable(view, node) && *wire_text(seen->replication) != '\0' &&
           seen->requested_at < view->starts.latest;
}

/* ---- the view ---- */

static bool same_observers(const struct cau_view *a, const struct cau_view *b)
{
    for (uint32_t i = 0; i < a->observer_count && i < b->observer_count; i++) {
        const struct cau_observer *x = &a->observers[i], *y = &b->observers[i];
        if (x->ring != y->ring || x->node != y->node || x->quorate != y->quorate) {
            return false;
        }
    }
    return a->observer_count == b->observer_count;
}

/* Compares everything but the nodes and the time. */
static bool same_cluster(const struct cau_view *a, const struct cau_view *b)
{
    const struct cau_votes *x = &a->votes, *y = &b->votes;
    return same_observers(a, b) && a->lock_epoch == b->lock_epoch && x->expected == y->expected &&
           x->total == y->total && x->needed == y->needed && x->witness == y->witness &&
           x->members == y->members && x->two_node == y->two_node &&
           x->auto_tie_breaker == y->auto_tie_breaker &&
           x->last_man_standing == y->last_man_standing &&
           x->allow_downscale == y->allow_downscale && a->request.id == b->request.id &&
           a->cluster_maintenance == b->cluster_maintenance && a->idle == b->idle &&
           a->service_down == b->service_down && a->electing == b->electing;
}

/* The observers whose snapshots there are: those chosen first, a quorate one before another, and
 * whoever spoke last keeps speaking, or hands over to the one with the newer snapshot. */
static uint8_t find_observers(const struct real_view *view, uint32_t ret[CAU_OBSERVERS_MAX])
{
    uint8_t count = 0;
    for (int chosen = 1; chosen >= 0; chosen--) {
        for (uint32_t i = 0; i < view->names->node_count && count < CAU_OBSERVERS_MAX; i++) {
            if (view->seen[i].has_snapshot && view->seen[i].chosen == (chosen != 0)) {
                ret[count++] = i;
            }
        }
    }
    if (count == 2) {
        bool first = view->seen[ret[0]].snapshot.observer.quorate;
        bool second = view->seen[ret[1]].snapshot.observer.quorate;
        bool newer = ret[0] != view->speaker && view->speaker != CAU_NO_NODE &&
                     view->seen[ret[1]].snapshot_at > view->seen[ret[0]].snapshot_at;
        if ((second && !first) || (second == first && (ret[1] == view->speaker || newer))) {
            uint32_t node = ret[0];
            ret[0] = ret[1];
            ret[1] = node;
        }
    }
    return count;
}

/* While another run has set this one aside, a request is meant for that other run [SPEC 4.9]. */
static bool is_set_aside(const struct snapshot *snapshot, struct cau_guid run)
{
    size_t size = 0;
    struct cau_rest rest;
    CAU_OWNED char *progress =
        snapshot->request.id != 0 ? wire_base64_read(wire_text(snapshot->progress), &size) : NULL;
    size_t at = cau_progress_find_waiting(progress, size);
    return at < size && cau_progress_resting(progress + at, size - at, &rest) &&
           rest.run.hi == run.hi && rest.run.lo == run.lo;
}

static void join_cluster(struct real_view *view, struct cau_view *ret)
{
    uint32_t observers[CAU_OBSERVERS_MAX];
    struct cau_quorum_facts all = {0};
    ret->observer_count = find_observers(view, observers);
    view->speaker = ret->observer_count > 0 ? observers[0] : CAU_NO_NODE;
    for (uint8_t i = 0; i < ret->observer_count; i++) {
        const struct seen *seen = &view->seen[observers[i]];
        const struct snapshot *snapshot = &seen->snapshot;
        ret->observers[i] = snapshot->observer;
        ret->observers[i].node = observers[i];
        ret->seen_at = i == 0 ? seen->snapshot_at : cau_msec_min(ret->seen_at, seen->snapshot_at);
        const struct cau_quorum_facts own =
            cau_quorum_facts_from_votes(&snapshot->votes, snapshot->observer.quorate);
        if (i == 0) {
            all = own;
            ret->request = is_set_aside(snapshot, view->rules.run) ? (struct cau_request){0}
                                                                   : snapshot->request;
            ret->cluster_maintenance = snapshot->maintenance;
            ret->idle = snapshot->idle;
            ret->lock_epoch = snapshot->lock.epoch;
        } else if (snapshot->observer.ring == ret->observers[0].ring) {
            cau_quorum_facts_merge(&all, &own);
        }
    }
    ret->votes = cau_quorum_facts_to_votes(&all);
}

static bool is_sbd_lost(const struct real_view *view, const struct seen *seen)
{
    enum cau_fact fact = streq(seen->sbd, "") ? CAU_FACT_GOOD : CAU_FACT_BAD;
    return seen->sbd != NULL &&
           cau_fact_blocks(cau_fact_if_fresh(fact, seen->node_at, view->observed_at), true);
}

static void init_guard(struct real_view *view, struct guard *ret, cau_msec now)
{
    guard_init(ret, &view->rules, real_view_snapshot(view));
    if (!real_view_behind(view)) { /* an older snapshot would show a former primary again */
        copy_tracker_update(&view->copies, ret, now);
    }
}

static void join_facts(struct real_view *view, struct cau_view *fresh, cau_msec now)
{
    CAU_AT_END(guard_clear) struct guard guard = {0};
    if (real_view_snapshot(view) != NULL) {
        marks_adopt(&view->marks, real_view_snapshot(view));
        starts_update(&view->starts, &real_view_snapshot(view)->services, now);
        init_guard(view, &guard, now);
        guard_describe_outages(&guard, fresh);
    } else {
        copy_tracker_update(&view->copies, &guard, now);
    }
    for (uint32_t i = 0; i < view->names->node_count; i++) {
        struct seen *seen = &view->seen[i];
        const struct snapshot_node *in = real_view_node(view, i);
        struct cau_node_facts *facts = &view->facts[i];
        *facts = in == NULL ? (struct cau_node_facts){0} : in->facts;
        if (in != NULL) {
            if (real_kinds[view->kind].predict != NULL) {
                services_clear(&seen->in_service);
                real_kinds[view->kind].predict(&seen->in_service, &guard, in, true);
            }
            guard_facts(&guard, in, &seen->in_service, facts);
            daemons_add_unnoted_facts(&guard, in, facts);
            marks_fill_facts(&guard, in, seen->kernel_waits ? CAU_FACT_BAD : CAU_FACT_GOOD,
                             fresh->seen_at, facts);
            departure_on_snapshot(&seen->departure, real_view_snapshot(view), in,
                                  seen->up && seen->looked);
            facts->clean = facts->clean && !departure_awaits_fencing(&seen->departure);
            facts->fencing_failed = departure_has_new_fencing_failure(&seen->departure, in);
        }
        facts->node = i;
        facts->reachable = seen->up && seen->looked;
        facts->member &= facts->reachable || in == NULL || !in->presence_unknown;
        facts->boot_id = facts->reachable ? seen->boot_id : 0;
        facts->lock_mark = facts->reachable ? seen->lock_mark : 0;
        facts->startup_done = facts->reachable && seen->startup_done && !seen->apart &&
                              (in == NULL || !in->lacks_vote);
        facts->restart_needed = facts->reachable && seen->restart_needed;
        facts->kernel_failed = facts->reachable && seen->kernel_failed;
        facts->old_kernel = facts->reachable && seen->old_kernel;
        CAU_OWNED char *work = in != NULL ? guard_find_work(&guard, in->name) : NULL;
        facts->inhibited = facts->reachable && (seen->inhibited || work != NULL);
        facts->shut_down = departure_was_orderly(&seen->departure);
        facts->follows_shutdown = facts->reachable && seen->follows_shutdown;
        facts->busy = facts->reachable && (seen->busy || seen->pending);
        facts->sbd_lost = is_sbd_lost(view, seen);
        facts->storage_ok = facts->storage_ok && *real_view_storage(view, i) == '\0';
    }
}

bool real_view_behind(const struct real_view *view)
{
    const struct snapshot *snapshot = real_view_snapshot(view);
    const struct cau_observer *before = &view->last.observers[0];
    return snapshot != NULL && view->last.observer_count > 0 && before->node != view->speaker &&
           view->seen[before->node].up && before->ring == snapshot->observer.ring &&
           real_view_snapshot_at(view) < view->last_at;
}

bool real_view_take(struct real_view *view, bool whole, cau_msec now, struct cau_view *ret)
{
    struct cau_view fresh = {
        .seen_at = now, .nodes = view->listed, .whole = whole || !view->told_any};
    join_cluster(view, &fresh);
    if (!fresh.whole && real_view_behind(view)) {
        return false;
    }
    join_facts(view, &fresh, now);
    for (uint32_t i = 0; i < view->names->node_count; i++) {
        if (fresh.whole || memcmp(&view->facts[i], &view->told[i], sizeof *view->told) != 0) {
            view->listed[fresh.node_count++] = view->facts[i];
        }
    }
    if (!fresh.whole && fresh.node_count == 0 && same_cluster(&fresh, &view->last)) {
        return false;
    }
    if (fresh.observer_count > 0) { /* else nothing of it counts as told */
        memcpy(view->told, view->facts, view->names->node_count * sizeof *view->told);
        view->told_any = true;
    }
    view->last = fresh;
    view->last_at = real_view_snapshot_at(view);
    *ret = fresh;
    return true;
}

/* ---- what was told ---- */

/* Members of one membership hear of its changes at the same time: who looked last before one, and
 * who first after it, say it best. */
void real_view_votes_at(const struct real_view *view, cau_msec *ret_before, cau_msec *ret_after)
{
    const struct snapshot *snapshot = real_view_snapshot(view);
    *ret_before = INT64_MIN;
    *ret_after = CAU_NEVER;
    for (uint32_t i = 0; snapshot != NULL && i < view->names->node_count; i++) {
        const struct seen *seen = &view->seen[i];
        if (seen->has_snapshot && seen->snapshot.observer.ring == snapshot->observer.ring) {
            *ret_before = cau_msec_max(*ret_before, seen->votes_before);
            *ret_after = cau_msec_min(*ret_after, seen->votes_after);
        }
    }
    *ret_before = *ret_before == INT64_MIN ? *ret_after : *ret_before;
}

uint32_t real_view_speaker(const struct real_view *view)
{
    return view->speaker;
}

const struct snapshot *real_view_snapshot(const struct real_view *view)
{
    bool speaks = view->speaker != CAU_NO_NODE && view->seen[view->speaker].has_snapshot;
    return speaks ? &view->seen[view->speaker].snapshot : NULL;
}

const struct snapshot_node *real_view_node(const struct real_view *view, uint32_t node)
{
    const struct snapshot *snapshot = real_view_snapshot(view);
    return snapshot == NULL ? NULL : snapshot_find_node(snapshot, view->names->nodes[node]);
}

uint64_t real_view_seen_epoch(const struct real_view *view)
{
    uint64_t highest = 0;
    for (uint32_t i = 0; i < view->names->node_count; i++) {
        highest = MAX(highest, view->seen[i].seen_epoch);
    }
    return highest;
}

const char *real_view_boot(const struct real_view *view, uint32_t node)
{
    return wire_text(view->seen[node].boot);
}

const char *real_view_storage(const struct real_view *view, uint32_t node)
{
    return wire_text(view->seen[node].storage);
}

const char *real_view_sbd(const struct real_view *view, uint32_t node)
{
    return wire_text(view->seen[node].sbd);
}

bool real_view_lacks_store(const struct real_view *view, uint32_t node)
{
    return view->seen[node].lacks_store;
}

bool real_view_reachable(const struct real_view *view, uint32_t node)
{
    return view->seen[node].up && view->seen[node].looked;
}

cau_msec real_view_starting_since(const struct real_view *view, uint32_t node)
{
    return real_view_reachable(view, node) ? view->seen[node].starting_since : CAU_NEVER;
}

const char *real_view_refusal(const struct real_view *view, uint32_t node)
{
    return view->seen[node].refusal;
}

bool real_view_busy(const struct real_view *view, uint32_t node)
{
    return real_view_reachable(view, node) && view->seen[node].busy;
}

cau_msec real_view_snapshot_at(const struct real_view *view)
{
    return real_view_snapshot(view) == NULL ? INT64_MIN : view->seen[view->speaker].snapshot_at;
}
