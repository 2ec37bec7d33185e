/* See service_tracker.h. */
#include "real-backend/run/downtime/service_tracker.h"

#include "core/driver/report/downtime.h"
#include "core/util/owned.h"
#include "real-backend/capture/config/recovery.h"
#include "real-backend/coordinator/kind.h"
#include "real-backend/coordinator/replication.h"
#include "real-backend/coordinator/snapshot_xml.h"
#include "real-backend/run/downtime/anomaly.h"

#define UNKNOWN              INT64_MIN
#define ROUNDING_MS          1000 /* operations begin at whole seconds */
#define BETWEEN_SNAPSHOTS_MS 500  /* a change is seen about this late, without a CIB */
#define MISSED_DEMOTE_MS     4000 /* a longer one would have been seen while it was pending */

/* An instance that serves clients: a running one or, of a promotable service, a promoted one. */
struct server {
    char *node, *host;
    long call; /* of the last operation there; 0: not known */
};

struct servers {
    struct server *list;
    size_t count;
};

struct tracked_service {
    char *name;
    char *address_of; /* the promotable service that clients reach by it, or NULL */
    struct servers servers;
    struct anomaly_watch anomalies;
    cau_msec changed_at;          /* of its last line */
    cau_msec seen_at;             /* it was still as that line says */
    uint8_t state;                /* enum cau_service_state */
    bool failed;                  /* its outage is known to be by a failure */
    bool too_few;                 /* it runs, but with fewer instances than it needs */
    bool no_quorum, no_successor; /* as in its last line */
    bool present;                 /* in the snapshot at hand */
};

/* One service in one snapshot. */
struct update {
    struct service_tracker *tracker;
    const struct guard *guard;
    const struct snapshot *snapshot;
    const struct service *service;
    struct tracked_service *tracked;
    struct operations operations, operations_before;
    cau_msec seen_at, now;
    bool by_promotion; /* only a promoted instance serves */
    int rc;
};

/* How the servers of the snapshot before have left. */
struct departure {
    cau_msec at; /* of the last one, or UNKNOWN */
    const char *host;
    bool failed;
    bool incomplete; /* one of them still serves */
};

/* ---- servers ---- */

static void servers_add(struct servers *servers, const char *node, const char *host, long call)
{
    *ARRAY_APPEND(servers->list, servers->count) =
        (struct server){xstrdup(node), xstrdup(host), call};
}

static void servers_clear(struct servers *servers)
{
    for (size_t i = 0; i < servers->count; i++) {
        free(servers->list[i].node);
        free(servers->list[i].host);
    }
    free(servers->list);
    *servers = (struct servers){0};
}

static bool servers_have(const struct servers *servers, const char *node)
{
    for (size_t i = 0; i < servers->count; i++) {
        if (strcmp(servers->list[i].node, node) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_member(const struct update *update, const char *name)
{
    const struct snapshot_node *node = snapshot_find_node(update->snapshot, name);
    return node != NULL && (node->facts.member || node->rejoining);
}

/* A storage probe names no service, so it counts for all whose replicas are not measured. */
static bool is_spare(const struct update *update, const struct service_instance *replica)
{
    const struct guard *guard = update->guard;
    if (update->tracker->storage_degraded &&
        guard_evidence(guard, update->service, NULL) != CAU_EVIDENCE_MEASURED) {
        return false;
    }
    return (replica->score >= 0 || guard_elects_late(guard, update->service)) &&
           !guard_is_behind(guard, update->service, replica->node, NULL);
}

/* Is the service below its minimum? A late answer neither begins nor ends such an outage. */
static bool has_too_few(const struct update *update)
{
    const struct guard *guard = update->guard;
    const struct service *service = update->service;
    const struct cau_service *row = &guard->rows[service - update->snapshot->services.list];
    uint32_t serving = 0;
    if (row->min_instances <= 1) {
        return false;
    }
    for (uint32_t i = 0; i < service->instance_count; i++) {
        const struct service_instance *instance = &service->instances[i];
        uint8_t state = guard_describe_instance(guard, service, instance);
        if (!update->tracked->too_few && (state & CAU_INSTANCE_UNANSWERED)) {
            state &= (uint8_t)~CAU_INSTANCE_BEHIND;
        }
        serving += is_member(update, instance->host) && cau_instance_is_serving(row, state);
    }
    return serving < row->min_instances;
}

/* Pacemaker shows what ran on a lost node as running until that node is fenced. */
static struct servers find_servers(struct update *update, uint32_t *ret_spares)
{
    const struct service *service = update->service;
    struct servers servers = {0};
    *ret_spares = 0;
    for (uint32_t i = 0; i < service->instance_count; i++) {
        const struct service_instance *instance = &service->instances[i];
        const struct operation *last = operations_last(&update->operations, instance->node);
        bool demoting = last != NULL && last->pending && last->kind == CIB_DEMOTE;
        if (instance->role == SERVICE_INACTIVE || instance->is_silent || demoting ||
            !is_member(update, instance->host)) {
            continue;
        }
        if (update->by_promotion && instance->role != SERVICE_PROMOTED) {
            *ret_spares += is_spare(update, instance);
        } else {
            servers_add(&servers, instance->node, instance->host, last != NULL ? last->call : 0);
        }
    }
    if (service->kind != SERVICE_PLAIN && servers.count > 1) { /* a plain one is migrating */
        ++*ret_spares;
    }
    return servers;
}

/* ---- when things happened ---- */

static cau_msec begin_of(const struct update *update, const struct operation *operation)
{
    const struct service_guest *guest =
        services_find_guest(&update->snapshot->services, operation->node);
    const struct service_tracker *tracker = update->tracker;
    return operation->begin -
           tracker->clock_ahead(tracker->ctx, guest != NULL ? guest->host : operation->node);
}

static bool is_arrival(const struct update *update, const struct operation *operation)
{
    return operation != NULL && !operation->pending &&
           operation->kind == (update->by_promotion ? CIB_PROMOTE : CIB_START);
}

/* A failure since the last snapshot: on that node, or (NULL) of a start or promotion anywhere. */
static const struct operation *find_failure(const struct update *update, const char *node)
{
    for (size_t i = 0; i < update->operations.count; i++) {
        const struct operation *one = &update->operations.list[i];
        bool meant = node != NULL ? strcmp(one->node, node) == 0 : is_arrival(update, one);
        if (one->failed && meant &&
            begin_of(update, one) + one->duration + ROUNDING_MS >= update->tracked->seen_at) {
            return one;
        }
    }
    return NULL;
}

/* Has a migration just failed, on either node? The stop that follows it looks orderly, and may come
 * some snapshots later. */
static bool follows_failed_migration(const struct update *update)
{
    const cau_msec longest_delay = 60000;
    bool failed = false;
    for (size_t i = 0; i < update->operations.count; i++) { /* oldest first */
        const struct operation *one = &update->operations.list[i];
        if (one->failed && (one->kind == CIB_MIGRATE_TO || one->kind == CIB_MIGRATE_FROM)) {
            failed =
                begin_of(update, one) + one->duration + longest_delay >= update->tracked->seen_at;
        }
    }
    return failed;
}

/* When a server stopped serving, by the last operation on its node. Later ones overwrite a
 * demotion, which then began a little before them. */
static cau_msec stopped_at(const struct update *update, const struct operation *last)
{
    cau_msec begin = begin_of(update, last);
    if (!update->by_promotion || last->kind == CIB_DEMOTE) {
        return begin;
    }
    cau_msec earliest = cau_msec_max(update->tracked->seen_at, begin - MISSED_DEMOTE_MS);
    return earliest + (begin - earliest) / 2;
}

/* Adds what became of one former server. Its history may be missing for a moment, after a cleanup
 * or the election of a DC: then it is assumed to go on serving, and joins `now`. */
static void add_departure(struct update *update, const struct server *server, struct servers *now,
                          struct departure *all)
{
    const struct operation *last = operations_last(&update->operations, server->node);
    const struct operation *failure = find_failure(update, server->node);
    bool restarted = is_arrival(update, last) && server->call > 0 && last->call != server->call;
    bool serves = servers_have(now, server->node);
    bool migrating = last != NULL && last->kind == CIB_MIGRATE_TO && !last->failed;
    bool in_doubt = (last == NULL || migrating) && is_member(update, server->node);
    if (serves ? !restarted : in_doubt && failure == NULL) {
        all->incomplete = true;
        if (!serves && now->count == 0) {
            servers_add(now, server->node, server->host, 0);
        }
        return;
    }
    bool orderly = last != NULL && last->kind != OPERATION_OTHER &&
                   (restarted || last->pending || !is_arrival(update, last)) &&
                   (is_member(update, server->host) || last->kind == CIB_STOP);
    bool guest_stopped = strcmp(server->node, server->host) != 0 && is_member(update, server->host);
    cau_msec at = failure != NULL ? begin_of(update, failure)
                  : orderly       ? stopped_at(update, last)
                                  : UNKNOWN;
    if (all->host == NULL || at > all->at) {
        all->at = at;
        all->host = server->host;
        all->failed = failure != NULL || !(orderly || guest_stopped);
    }
}

/* The operation by which the first of the servers began to serve; NULL: not known. `ret_live`: one
 * has come by a live migration. */
static const struct operation *find_arrival(const struct update *update,
                                            const struct servers *servers, bool *ret_live)
{
    const struct operation *first = NULL;
    for (size_t i = 0; i < servers->count; i++) {
        const struct operation *last = operations_last(&update->operations, servers->list[i].node);
        *ret_live |= last != NULL && last->kind == CIB_MIGRATE_FROM;
        if (last != NULL && is_arrival(update, last) &&
            (first == NULL ||
             begin_of(update, last) + last->duration < begin_of(update, first) + first->duration)) {
            first = last;
        }
    }
    return first;
}

/* ---- lines ---- */

static void write_line(struct update *update, struct cau_service_change change)
{
    struct service_tracker *tracker = update->tracker;
    change.service = update->tracked->name;
    if (update->rc == 0) {
        update->rc = cau_service_change_write(tracker->sink, &change);
    }
}

static uint8_t anomaly_of(const struct tracked_service *tracked)
{
    if (tracked->anomalies.promoted) {
        return CAU_ANOMALY_PROMOTION;
    }
    if (tracked->state != CAU_SERVICE_DOWN) {
        return CAU_ANOMALY_NONE;
    }
    if (tracked->anomalies.second_copy) {
        return CAU_ANOMALY_SECOND_COPY;
    }
    return tracked->too_few ? CAU_ANOMALY_TOO_FEW : CAU_ANOMALY_NONE;
}

/* Do replicas run of which none can be promoted? */
static bool has_no_successor(const struct update *update)
{
    struct cau_counts now =
        update->guard->rows[update->service - update->snapshot->services.list].now;
    return update->by_promotion && now.running > 0 && now.promoted == 0 && now.ready == 0;
}

/* The change came after the last snapshot and before now, whatever a node's clock claims. */
static void write_state(struct update *update, uint8_t state, cau_msec at, const char *host,
                        bool failed)
{
    struct service_tracker *tracker = update->tracker;
    struct tracked_service *tracked = update->tracked;
    at = cau_msec_min(cau_msec_max(at, tracked->seen_at), update->now);
    tracked->changed_at = cau_msec_max(at, tracked->changed_at);
    /* An address that never ran keeps nobody from its service. */
    bool counts = state != CAU_SERVICE_DOWN || tracked->state >= CAU_SERVICE_UP;
    tracked->state = state;
    tracked->failed = failed;
    tracked->no_quorum = state == CAU_SERVICE_DOWN && !update->snapshot->observer.quorate;
    tracked->no_successor = state == CAU_SERVICE_DOWN && has_no_successor(update);
    cau_msec recovery = update->service == NULL ? 0
                                                : capture_client_recovery(&update->snapshot->cib,
                                                                          update->service, NULL);
    write_line(update, (struct cau_service_change){
                           .at = tracked->changed_at,
                           .node = host,
                           .address_of = counts ? tracked->address_of : NULL,
                           .client_recovery = recovery,
                           .state = state,
                           .anomaly = anomaly_of(tracked),
                           .failed = failed,
                           .no_quorum = tracked->no_quorum,
                           .no_successor = tracked->no_successor,
                           /* Monitors and Corosync notice a failure only after a while. */
                           .at_least = failed && host != NULL,
                           .may_stop = update->service != NULL &&
                                       tracker->may_stop(tracker->ctx, update->service)});
}

static void write_operations(struct update *update)
{
    for (size_t i = 0; i < update->operations.count; i++) {
        const struct operation *one = &update->operations.list[i];
        if (one->kind != OPERATION_OTHER && !one->pending && !one->failed &&
            !operations_contain(&update->operations_before, one)) {
            write_line(update, (struct cau_service_change){.at = begin_of(update, one),
                                                           .node = one->node,
                                                           .operation = cib_action_names[one->kind],
                                                           .duration = one->duration});
        }
    }
}

/* ---- one service ---- */

static bool is_address(const struct service *service)
{
    static const char *const agents[] = {":IPaddr",  ":IPv6addr",      ":aws-vpc-move-ip",
                                         ":awsvip",  ":gcp-vpc-move-", ":aliyun-vpc-move-ip",
                                         ":azure-lb"};
    for (size_t i = 0; i < ARRAY_SIZE(agents); i++) {
        if (strstr(service->agent, agents[i]) != NULL) {
            return true;
        }
    }
    return false;
}

/* The promotable service whose promoted instance this address must follow, or NULL. */
static const struct service *find_addressed(const struct snapshot *snapshot,
                                            const struct service *address)
{
    const struct services *services = &snapshot->services;
    if (!is_address(address) || !snapshot_has_word(snapshot->with_promoted, address->parent)) {
        return NULL;
    }
    for (uint32_t i = 0; i < services->tie_count; i++) {
        const struct service_tie *tie = &services->ties[i];
        for (uint32_t k = 0; service_is_named(address, tie->dependent) && k < services->count;
             k++) {
            const struct service *base = &services->list[k];
            if (base->promotable && base->guarded && service_is_named(base, tie->base)) {
                return base;
            }
        }
    }
    return NULL;
}

/* Writes the beginning of an outage since the last snapshot, even of one that is over. */
static void write_outage(struct update *update, struct servers *now)
{
    const struct servers *before = &update->tracked->servers;
    struct departure left = {.at = UNKNOWN};
    for (size_t i = 0; i < before->count; i++) {
        add_departure(update, &before->list[i], now, &left);
    }
    bool live = false;
    const struct operation *arrival = find_arrival(update, now, &live);
    if (left.incomplete || live || (now->count > 0 && arrival == NULL)) {
        return;
    }
    cau_msec at = left.at;
    if (at == UNKNOWN) { /* of a lost node nobody knows more than when it was missed */
        cau_msec regrouped_at = update->tracker->regrouped_at;
        bool lost = left.host != NULL && !is_member(update, left.host);
        at = lost && regrouped_at != 0 ? regrouped_at : update->seen_at;
    }
    if (arrival != NULL) {
        cau_msec begin = begin_of(update, arrival);
        bool overlaps = update->service->kind != SERVICE_PLAIN && !update->by_promotion;
        at = overlaps ? at : cau_msec_min(at, begin);
        if (at >= begin + arrival->duration ||
            begin + arrival->duration + ROUNDING_MS < update->tracked->seen_at) {
            return;
        }
    }
    write_state(update, CAU_SERVICE_DOWN, at, left.host,
                left.failed || follows_failed_migration(update));
}

/* The same as write_outage() where no operations are on record, and only the snapshots tell. A
 * switchover between two of them was shorter than the time between them. */
static void write_observed_outage(struct update *update, const struct servers *now)
{
    const struct servers *before = &update->tracked->servers;
    if (before->count == 0 || servers_have(now, before->list->node)) {
        return;
    }
    const struct snapshot_node *node = snapshot_find_node(update->snapshot, before->list->host);
    bool is_planned = update->snapshot->patroni.is_switching ||
                      (node != NULL && node->facts.standby == CAU_STANDBY_OURS);
    write_state(update, CAU_SERVICE_DOWN, update->seen_at - BETWEEN_SNAPSHOTS_MS,
                before->list->host, !is_planned);
}

static void update_service(struct update *update)
{
    struct tracked_service *tracked = update->tracked;
    uint32_t spares;
    bool live = false;
    struct servers now = find_servers(update, &spares);
    const struct service *addressed =
        tracked->address_of == NULL ? find_addressed(update->snapshot, update->service) : NULL;
    if (addressed != NULL) {
        tracked->address_of = xstrdup(addressed->name);
    }
    if (tracked->state >= CAU_SERVICE_UP && real_kinds[update->snapshot->kind].has_cib) {
        write_outage(update, &now);
    } else if (tracked->state >= CAU_SERVICE_UP) {
        write_observed_outage(update, &now);
    }
    if (tracked->state == CAU_SERVICE_DOWN && !tracked->failed &&
        find_failure(update, NULL) != NULL) {
        write_state(update, CAU_SERVICE_DOWN, UNKNOWN, NULL, true);
    }
    uint8_t state = spares > 0 ? CAU_SERVICE_REDUNDANT : CAU_SERVICE_UP;
    bool again = update->seen_at == update->tracker->seen_at, had_too_few = tracked->too_few;
    cau_msec noticed_at = again ? update->now : update->seen_at;
    tracked->too_few = now.count > 0 && has_too_few(update);
    if (tracked->too_few) {
        if (!had_too_few || tracked->anomalies.promoted) {
            write_state(update, CAU_SERVICE_DOWN, noticed_at, NULL, false);
        }
    } else if (now.count == 0 && tracked->changed_at == 0) {
        write_state(update, CAU_SERVICE_DOWN, update->seen_at, NULL, false);
    } else if (now.count > 0 && tracked->state == CAU_SERVICE_DOWN && !had_too_few) {
        const struct operation *arrival = find_arrival(update, &now, &live);
        write_state(update, state,
                    arrival != NULL ? begin_of(update, arrival) + arrival->duration
                                    : update->seen_at,
                    now.list[0].host, false);
    } else if (now.count > 0 && (state != tracked->state || tracked->servers.count == 0 ||
                                 strcmp(now.list[0].host, tracked->servers.list[0].host) != 0)) {
        write_state(update, state, noticed_at, now.list[0].host, false);
    }
    if (tracked->state == CAU_SERVICE_DOWN &&
        ((!tracked->no_quorum && !update->snapshot->observer.quorate) ||
         (!tracked->no_successor && has_no_successor(update)))) {
        write_state(update, CAU_SERVICE_DOWN, UNKNOWN, NULL, tracked->failed);
    }
    servers_clear(&tracked->servers);
    tracked->servers = now;
}

/* ---- all of them ---- */

/* Snapshots list their services in the same order, so the search begins at `hint`. */
static struct tracked_service *track(struct service_tracker *tracker, const char *name, size_t hint)
{
    for (size_t i = 0; i < tracker->count; i++) {
        struct tracked_service *tracked = &tracker->services[(hint + i) % tracker->count];
        if (strcmp(tracked->name, name) == 0) {
            return tracked;
        }
    }
    struct tracked_service *tracked = ARRAY_APPEND(tracker->services, tracker->count);
    tracked->name = xstrdup(name);
    return tracked;
}

void service_tracker_load(struct service_tracker *tracker, const char *text)
{
    CAU_AT_END(cau_service_log_clear) struct cau_service_log log = {0};
    cau_service_log_parse(&log, text);
    service_tracker_clear(tracker);
    for (size_t i = 0; i < log.count; i++) {
        const struct cau_service_change *change = &log.changes[i];
        if (change->operation != NULL || change->via != NULL) {
            continue;
        }
        struct tracked_service *tracked = track(tracker, change->service, tracker->count - 1);
        if (change->address_of != NULL) {
            cau_replace(&tracked->address_of, xstrdup(change->address_of));
        }
        tracked->state = change->state;
        tracked->failed = change->failed;
        tracked->no_quorum = change->no_quorum;
        tracked->no_successor = change->no_successor;
        tracked->too_few = change->anomaly == CAU_ANOMALY_TOO_FEW;
        tracked->changed_at = tracked->seen_at = change->at;
        servers_clear(&tracked->servers);
        if (change->state >= CAU_SERVICE_UP && change->node != NULL) {
            servers_add(&tracked->servers, change->node, change->node, 0);
            strv_add_once(&tracked->anomalies.hosts, change->node);
        }
    }
}

static int update_services(struct update update, const struct operations *operations)
{
    struct service_tracker *tracker = update.tracker;
    const struct services *services = &update.snapshot->services;
    for (size_t i = 0, hint = 0; update.rc == 0 && i < services->count; i++) {
        update.service = &services->list[i];
        if (!update.service->guarded || update.service->disabled) {
            continue;
        }
        update.tracked = track(tracker, update.service->name, hint++);
        update.operations = operations_of(operations, update.service->name);
        update.operations_before = operations_of(&tracker->operations, update.service->name);
        update.by_promotion = update.service->promotable && !update.service->demoted;
        update.tracked->present = true;
        if (tracker->seen_at != 0) {
            write_operations(&update);
        }
        struct anomaly_watch *anomalies = &update.tracked->anomalies;
        anomaly_watch_update(anomalies, update.snapshot, update.service, &update.operations_before,
                             &update.operations);
        update_service(&update);
        anomalies->promoted = false;
        anomalies->second_copy &= !update.snapshot->idle;
    }
    update.service = NULL;
    for (size_t i = 0; i < tracker->count; i++) {
        update.tracked = &tracker->services[i];
        if (!update.tracked->present && update.tracked->state != CAU_SERVICE_IGNORED) {
            write_state(&update, CAU_SERVICE_IGNORED, update.seen_at, NULL, false);
            servers_clear(&update.tracked->servers);
            update.tracked->too_few = false;
        }
        update.tracked->present = false;
        update.tracked->seen_at = update.seen_at;
    }
    return update.rc;
}

int service_tracker_update(struct service_tracker *tracker, const struct guard *guard,
                           cau_msec seen_at, cau_msec now)
{
    const struct snapshot *snapshot = guard->snapshot;
    if (seen_at < tracker->seen_at || (snapshot->services.count == 0 && tracker->count == 0) ||
        (real_kinds[snapshot->kind].has_cib && !snapshot->cib.configured)) {
        return 0;
    }
    struct operations operations = operations_list(&snapshot->cib, &snapshot->services);
    int rc = update_services((struct update){.tracker = tracker,
                                             .guard = guard,
                                             .snapshot = snapshot,
                                             .seen_at = seen_at,
                                             .now = now},
                             &operations);
    operations_clear(&tracker->operations);
    tracker->operations = operations;
    tracker->seen_at = seen_at;
    return rc;
}

void service_tracker_clear(struct service_tracker *tracker)
{
    for (size_t i = 0; i < tracker->count; i++) {
        free(tracker->services[i].name);
        free(tracker->services[i].address_of);
        servers_clear(&tracker->services[i].servers);
        anomaly_watch_clear(&tracker->services[i].anomalies);
    }
    free(tracker->services);
    operations_clear(&tracker->operations);
    tracker->services = NULL;
    tracker->count = 0;
    tracker->seen_at = 0;
}
