/* The database of a Patroni cluster, and what a drain would make of it: see patroni.h. */
#include "real-backend/coordinator/patroni/patroni.h"

#include "core/services/agents.h"
#include "real-backend/coordinator/services/dependents.h"
#include "real-backend/coordinator/services/services_parse.h"
#include "real-backend/coordinator/snapshot_xml.h"
#include "real-backend/node/cluster/ban.h"

#define AGENT "Patroni" /* its row in agents.def */

#define PRIMARY_ROLE PATRONI_SERVICE STORE_PROMOTED

/* Patroni's default primary_start_timeout. No other step has a limit that Patroni enforces. */
#define STEP_MS 300000

static struct service *add_service(struct services *services, uint32_t copies)
{
    struct service *service = ARRAY_APPEND(services->list, services->count);
    *service = (struct service){
        .name = xstrdup(PATRONI_SERVICE),
        .primitive = xstrdup(PATRONI_SERVICE),
        .parent = xstrdup(PATRONI_SERVICE),
        .group = xstrdup(""),
        .agent = xstrdup(AGENT),
        .known_as = xstrdup(AGENT),
        .failed_on = xstrdup(""),
        .crashed_on = xstrdup(""),
        .promotion_failed_on = xstrdup(""),
        .any_failure_on = xstrdup(""),
        .configured = copies,
        .kind = SERVICE_CLONE,
        .guarded = true,
        .promotable = true,
        .managed = true,
        .protection = cau_protection_of(&(struct cau_replication_setup){.agents = AGENT}),
        .timeout_ms = {[CIB_STOP] = STEP_MS, [CIB_PROMOTE] = STEP_MS}};
    *ARRAY_APPEND(services->aliases, services->alias_count) =
        (struct service_alias){.id = xstrdup(PATRONI_SERVICE)};
    return service;
}

static struct service_instance *add_instance(struct service *service, const char *node,
                                             enum service_role role, int32_t score)
{
    struct service_instance *instance = ARRAY_APPEND(service->instances, service->instance_count);
    *instance = (struct service_instance){.id = xstrdup(PATRONI_SERVICE),
                                          .node = xstrdup(node),
                                          .host = xstrdup(node),
                                          .score = score,
                                          .role = (uint8_t)role,
                                          .managed = true};
    return instance;
}

/* ---- now ---- */

static enum service_role role_of(const struct patroni_state *state,
                                 const struct patroni_member *member)
{
    if (member == NULL || !patroni_member_is_running(member) ||
        (member->is_primary && !streq(member->name, state->leader))) {
        return SERVICE_INACTIVE;
    }
    return member->is_primary ? SERVICE_PROMOTED : SERVICE_UNPROMOTED;
}

/* Only the administrator's own tag makes a copy unfit. Ours is a ban, which is judged apart. */
static int32_t score_of(const struct patroni_member *member)
{
    if (member == NULL || patroni_is_replica_only(member)) {
        return SERVICE_NO_SCORE;
    }
    return member->priority < CIB_INFINITY ? (int32_t)member->priority : CIB_INFINITY;
}

static void add_failure(struct service *service, const char *node, cau_msec at)
{
    snapshot_add_word(&service->failed_on, node);
    snapshot_add_word(&service->any_failure_on, node);
    *ARRAY_APPEND(service->failures, service->failure_count) = (struct service_failure){
        .host = xstrdup(node), .exit_reason = xstrdup("Patroni exited"), .last = at, .count = 1};
}

/* A member shows the tags that Patroni obeys, so they count while it runs. The document speaks for
 * a copy that is stopped or being stopped. A record without its tag must be written again. */
static void add_ban(struct snapshot *snapshot, const struct snapshot_node *node,
                    const struct store_node *entry)
{
    const struct patroni_member *member = patroni_find_member(&snapshot->patroni, node->copy);
    bool is_recorded =
        *entry->ban != '\0' && (entry->draining || patroni_member_is_stopped(member));
    bool is_tagged = !is_recorded && member != NULL && *member->ban != '\0';
    const char *id = is_tagged ? member->ban : entry->ban;
    enum cau_ban kind = is_tagged && !member->nofailover ? CAU_BAN_WAIVED : CAU_BAN_PROMOTION;
    struct ban ban = ban_parse(&snapshot->cib, &snapshot->services, id, node->name, kind);
    if (ban.service != NULL) {
        ban.is_legacy = !is_recorded && member != NULL && *entry->ban != '\0' &&
                        !streq(member->ban, entry->ban);
        *ARRAY_APPEND(snapshot->bans.list, snapshot->bans.count) = ban;
    }
}

static void add_copy(struct snapshot *snapshot, struct snapshot_node *node,
                     const struct store_node *entry)
{
    const struct patroni_state *state = &snapshot->patroni;
    const struct patroni_member *member = patroni_find_member(state, node->copy);
    struct service *service = snapshot->services.list;
    enum service_role role = role_of(state, member);
    /* Patroni leaves etcd before PostgreSQL has certainly stopped, so the drain reports its end. */
    if (!patroni_member_is_stopped(member) || entry->draining) {
        add_instance(service, node->name, role, score_of(member))->is_silent =
            role == SERVICE_PROMOTED && state->primary_is_silent;
        *ARRAY_APPEND(snapshot->roles, snapshot->role_count) =
            (struct snapshot_role){.id = xstrdup(PATRONI_SERVICE),
                                   .node = xstrdup(node->name),
                                   .home = xstrdup(role == SERVICE_PROMOTED ? PRIMARY_ROLE : ""),
                                   .promoted = role == SERVICE_PROMOTED};
        snapshot->idle &= role != SERVICE_INACTIVE || patroni_member_is_stopped(member);
    }
    if (patroni_member_is_stopped(member) && entry->failed_at != 0) {
        add_failure(service, node->name, entry->failed_at);
    }
    if (patroni_member_is_stopped(member) && node->facts.member &&
        node->facts.standby == CAU_STANDBY_NO) {
        CAU_OWNED char *name = xasprintf(PATRONI_SERVICE "@%s", node->name);
        snapshot_add_word(&snapshot->unwell, name);
    }
    if (entry->gave_primary) {
        snapshot_add_word(&node->away, PRIMARY_ROLE);
        node->facts.roles_away = role != SERVICE_PROMOTED;
    }
    add_ban(snapshot, node, entry);
}

/* Is Patroni about to choose a synchronous standby, without which there is no successor? */
static bool awaits_synchronous_standby(const struct patroni_state *state)
{
    bool has_candidate = false;
    for (uint32_t i = 0; state->settings.synchronous_mode && i < state->member_count; i++) {
        const struct patroni_member *member = &state->members[i];
        if (patroni_member_is_running(member) && !streq(member->name, state->leader)) {
            if (member->is_synchronous) {
                return false;
            }
            has_candidate |= !member->nosync;
        }
    }
    return has_candidate && *state->leader != '\0';
}

/* ---- later ---- */

/* Returns how good a successor the copy is; 0 if Patroni would not promote it. As in Patroni, its
 * data counts most, then the primary's site, then its priority. `guard` may be NULL. */
static int64_t rank_successor(const struct snapshot *snapshot, const struct guard *guard,
                              const struct service_instance *instance)
{
    const struct snapshot_node *node = snapshot_find_node(snapshot, instance->node);
    const struct patroni_member *member = patroni_find_member(&snapshot->patroni, node->copy);
    const struct ban *ban = bans_find(&snapshot->bans, PATRONI_SERVICE, node->name);
    if (instance->role == SERVICE_PROMOTED || streq(node->copy, snapshot->patroni.leader)) {
        return INT64_MAX;
    }
    if (!patroni_may_succeed(&snapshot->patroni, member) ||
        (ban != NULL && cau_ban_is_in_force((uint8_t)ban->kind))) {
        return 0;
    }
    const struct service *service = snapshot->services.list;
    const struct patroni_member *leader =
        patroni_find_member(&snapshot->patroni, snapshot->patroni.leader);
    CAU_OWNED char *slot =
        guard != NULL ? guard_find_missing_slot(guard, service, node->name) : NULL;
    bool is_behind =
        slot != NULL || (guard != NULL && guard_is_behind(guard, service, node->name, NULL));
    bool is_local = leader != NULL && streq(wire_text(member->site), wire_text(leader->site));
    return 1 + instance->score + (2 * is_local + 4 * !is_behind) * (int64_t)CIB_INFINITY;
}

/* Describes the service once the node `out` has been drained or the node `back` has returned.
 * Either may be NULL. A copy that returns could be promoted unless it is banned. */
static void predict(struct services *ret, const struct snapshot *snapshot,
                    const struct guard *guard, const struct snapshot_node *out,
                    const struct snapshot_node *back)
{
    const struct service *now = snapshot->services.list;
    *ret = (struct services){0};
    struct service *then = add_service(ret, now->configured);
    int64_t best_rank = 0;
    uint32_t best = 0;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        const struct service_instance *own = service_instance_on(now, node->name);
        bool stays = own != NULL && node != out && node->facts.standby == CAU_STANDBY_NO;
        if (!stays && (node != back || node->copy == NULL)) {
            continue;
        }
        int64_t rank = stays ? rank_successor(snapshot, guard, own)
                             : bans_find(&snapshot->bans, PATRONI_SERVICE, node->name) == NULL;
        best = rank > best_rank ? then->instance_count : best;
        best_rank = rank > best_rank ? rank : best_rank;
        add_instance(then, node->name, SERVICE_UNPROMOTED, SERVICE_NO_SCORE);
    }
    if (best_rank > 0) {
        then->instances[best].role = SERVICE_PROMOTED;
    }
}

void patroni_predict(struct services *ret, const struct guard *guard,
                     const struct snapshot_node *node, bool in_service)
{
    predict(ret, guard->snapshot, guard, in_service ? NULL : node, in_service ? node : NULL);
}

void patroni_add_service(struct snapshot *snapshot, const struct node_store *store)
{
    static const struct store_node no_entry = {.ban = ""};
    const struct patroni_state *state = &snapshot->patroni;
    struct service *service = add_service(&snapshot->services, 0);
    /* In strict mode, Patroni lets commits wait if there is no standby at all. */
    service->server_minimum = state->settings.synchronous_mode_strict ? 2 : 0;
    snapshot->idle = !state->is_switching && !awaits_synchronous_standby(state);
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct store_node *entry = patroni_find_node(store, snapshot->nodes[i].name);
        if (snapshot->nodes[i].copy != NULL) {
            service->configured++;
            add_copy(snapshot, &snapshot->nodes[i], entry != NULL ? entry : &no_entry);
        }
    }
    /* A ban proves that there is another copy, even if that is down and a restored etcd lacks it.
     */
    service->configured += service->configured == 1 && snapshot->bans.count > 0;
    predict(&snapshot->planned, snapshot, NULL, NULL, NULL);
    if (service_primary(service) == NULL) {
        snapshot->idle &= service_primary(snapshot->planned.list) == NULL;
        snapshot_add_word(&snapshot->unwell, PATRONI_SERVICE);
    }
    snapshot_count_roles(snapshot);
}
