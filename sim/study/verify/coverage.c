/* See coverage.h. */
#include "sim/study/verify/coverage.h"

#include "core/util/owned.h"
#include "sim/study/requirement.h"

/* The bits of the kinds that a search would try if the user named them all. */
static uint32_t possible_kinds(const struct scenario *scenario)
{
    struct verify_catalog catalog;
    verify_catalog_init(&catalog, scenario, &(struct verify_hosts){0},
                        VERIFY_ALL_KINDS | VERIFY_KINDS_NAMED, true, true);
    uint32_t kinds = catalog.kinds;
    verify_catalog_done(&catalog);
    return kinds;
}

static bool is_searchable(enum scenario_fault_kind kind)
{
    for (uint32_t i = 0; i < VERIFY_KINDS; i++) {
        if (verify_kinds[i].entry == kind) {
            return true;
        }
    }
    return false;
}

static bool lacks_monitor_times(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        if (scenario->roles[i].managed && scenario->roles[i].noticed_after == 0) {
            return true;
        }
    }
    return false;
}

static bool has_replication(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        if (scenario_role_replicates(&scenario->roles[i])) {
            return true;
        }
    }
    return false;
}

/* A kind counts as possible unless it is known not to be, so a new one is listed by itself. */
static bool can_occur(const struct scenario *scenario, enum scenario_fault_kind kind)
{
    if (!scenario_allows_fault(scenario, kind)) {
        return false;
    }
    if (scenario_fault_traits[kind] & (HITS_SIDE | HITS_PAIR)) {
        return scenario->site_count > 1;
    }
    if (kind == FAULT_REPLICATION_LAG) {
        return has_replication(scenario);
    }
    bool needs_roles = kind == FAULT_INELIGIBLE ||
                       scenario_fault_traits[kind] & (WITH_SERVICES | WITH_ANY_SERVICES);
    return !needs_roles || scenario->role_count > 0;
}

/* Can a fenced node be back before its fencing is confirmed? That waits for a new membership, which
 * can take longer than one detection time. */
static bool has_quick_boot(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        sim_nsec usual = scenario_dist_usual(&scenario->nodes[i].boot);
        if (usual / 2 + scenario->start_delay / 2 < scenario->detection) {
            return true;
        }
    }
    return false;
}

/* Adds the failures that a real cluster of this kind can have, and a simulated one cannot. */
static void list_model_gaps(const struct scenario *scenario, struct strv *names)
{
    bool has_timeouts = true;
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        const struct scenario_role *role = &scenario->roles[i];
        has_timeouts &= role->stop_timeout > 0 && role->start_timeout > 0;
        has_timeouts &=
            !role->promotable || (role->promote_timeout > 0 && role->demote_timeout > 0);
    }
    const struct {
        bool applies;
        const char *name;
    } gaps[] = {
        {scenario_has_fence_needs(scenario, FENCE_NEEDS_UNSTATED), "failed_fencing"},
        {!has_timeouts, "longer_timeouts"},
        {scenario->fencing, "broken_fence_device"},
        {scenario->fencing && scenario->quorum.two_node &&
             scenario->nodes[0].fencing_delay ==
                 scenario->nodes[scenario->node_count - 1].fencing_delay,
         "mutual_fencing"},
        {scenario->fencing && scenario->quorum.two_node, "isolated_node_fences"},
        {scenario_has_fence_needs(scenario, FENCE_NEEDS_NODE_POWER) ||
             scenario_has_fence_needs(scenario, FENCE_NEEDS_SITE_POWER),
         "late_fencing"},
        {scenario->fencing && has_quick_boot(scenario), "early_return"},
        {scenario->node_count > 2, "slow_membership"},
        {!scenario->patroni.given, "cluster_software_failure"},
        {scenario->patroni.given, "etcd_or_patroni_failure"},
        {scenario->patroni.synchronous_mode != SYNCHRONOUS_OFF, "stalled_commits"},
        {scenario->role_count > 1, "high_load"},
    };
    for (size_t i = 0; i < ARRAY_SIZE(gaps); i++) {
        if (gaps[i].applies) {
            strv_add(names, gaps[i].name);
        }
    }
}

void verify_list_uncovered(const struct verify_space *space, struct strv *names)
{
    const struct scenario *scenario = &space->base.scenario;
    uint32_t possible = possible_kinds(scenario), covered = space->catalog.kinds;
    if (verify_longest_degradation(scenario) != SIM_NEVER) {
        covered &= ~(1u << VERIFY_STORAGE_DEGRADED); /* a longer fault does worse */
    }
    if (!space->catalog.has_all_monitors) {
        covered &= ~(1u << VERIFY_FAILED_MONITOR);
    }
    for (uint32_t kind = 0; kind < VERIFY_KINDS; kind++) {
        if ((possible & ~covered) >> kind & 1) {
            strv_add(names, verify_kinds[kind].word);
        }
    }
    if (possible >> VERIFY_UPDATE_KILLS & 1) {
        strv_add(names, "update_falls_back");
    }
    for (enum scenario_fault_kind kind = 0; kind < SCENARIO_FAULT_KINDS; kind++) {
        if (!is_searchable(kind) && can_occur(scenario, kind)) {
            strv_add(names, cau_word(&scenario_fault_words, kind));
        }
    }
    if ((covered >> VERIFY_FAILED_MONITOR & 1) && lacks_monitor_times(scenario)) {
        strv_add(names, "slow_monitor");
    }
    if (scenario->ignored_constraint_count > 0) {
        strv_add(names, "ignored_constraints");
    }
    list_model_gaps(scenario, names);
}

/* Sets `to` if `from` is set. Returns whether that is new. */
static bool spread(bool *concerned, uint32_t from, uint32_t to)
{
    bool is_new = concerned[from] && !concerned[to];
    concerned[to] |= concerned[from];
    return is_new;
}

/* Adds the services whose trouble can stop or move those that are set. */
static void add_related_services(const struct scenario *scenario, bool *concerned)
{
    const struct scenario_role *roles = scenario->roles;
    for (bool more = true; more;) {
        more = false;
        for (uint32_t i = 0; i < scenario->order_count; i++) {
            const struct scenario_order *order = &scenario->order[i];
            more |= spread(concerned, roles[order->then].service, roles[order->first].service);
        }
        for (uint32_t i = 0; i < scenario->colocation_count; i++) {
            uint32_t own = roles[scenario->colocations[i].role].service;
            uint32_t other = roles[scenario->colocations[i].with].service;
            more |= spread(concerned, own, other);
            more |= !roles[scenario->colocations[i].with].clone && spread(concerned, other, own);
        }
    }
}

void verify_list_ignored_constraints(const struct scenario *scenario, uint32_t service,
                                     struct strv *ids)
{
    CAU_OWNED bool *concerned = xcalloc(scenario->service_count + 1, sizeof *concerned);
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        concerned[i] = i == service || service == SIM_ANY_SERVICE;
    }
    add_related_services(scenario, concerned);
    for (uint32_t i = 0; i < scenario->ignored_constraint_count; i++) {
        const struct scenario_ignored_constraint *constraint = &scenario->ignored_constraints[i];
        for (uint32_t k = 0; k < constraint->role_count; k++) {
            if (concerned[scenario->roles[constraint->roles[k]].service]) {
                strv_add_once(ids, constraint->id);
            }
        }
    }
}
