/* Tracks the faults and changes that can stop a service, so that no drain is blamed for them. */
#include "core/util/alloc.h"
#include "sim/checker/services/state.h"

#include <stdlib.h>

/* Does the service have a primary, or go with one? A fault of either can stop both. */
static bool depends_on_promotion(const struct scenario *s, uint32_t service)
{
    const struct scenario_role *role = &s->roles[s->services[service].roles[0]];

    return role->promotable || role->promoted || role->with_promoted;
}

/* Notes a fault that can stop a service, and those that depend on it. */
static void note_trouble(struct service_checker *c, uint32_t service, sim_nsec at)
{
    const struct scenario *s = c->scenario;
    bool all_are_tied = s->place_count > 0 || s->order_count > 0;
    bool has_ties = all_are_tied || depends_on_promotion(s, service);

    c->trouble_at[service] = at;
    for (uint32_t i = 0; has_ties && i < s->service_count; i++) {
        if (all_are_tied || depends_on_promotion(s, i)) {
            c->trouble_at[i] = at;
        }
    }
}

/* A node can host nothing any more. That concerns the roles that are on it or on their way, and
 * those that it may have been the last place of. */
static void note_host_lost(struct service_checker *c, const struct sim_world *world,
                           const struct sim_event *event)
{
    uint32_t hint = 0;
    /* Patroni promotes nothing without etcd, so a host that runs only that matters too. */
    bool had_etcd = c->scenario->patroni.given && c->scenario->nodes[event->node].votes > 0;

    c->last_change = event->at;
    for (uint32_t i = 0; i < c->scenario->role_count; i++) {
        const struct scenario_role *role = &c->scenario->roles[i];
        struct sim_role_truth actual;

        sim_world_role(world, i, &actual);
        bool is_concerned =
            role->clone
                ? role->node == event->node
                : actual.node == event->node || actual.target == event->node ||
                      actual.state == SIM_ROLE_OFF ||
                      service_was_last_place(c, world, role, actual.node, event->node, &hint);
        if (is_concerned || had_etcd || c->scenario->place_count > 0) {
            note_trouble(c, role->service, event->at);
        }
    }
}

static void on_start_failed(struct service_checker *c, const struct sim_world *world,
                            const struct sim_event *event)
{
    struct host_state *state = &c->nodes[event->node];
    uint32_t service = c->scenario->roles[event->value].service;
    struct sim_service_truth actual;

    sim_world_service(world, service, &actual);
    c->last_change = event->at;
    note_trouble(c, service, event->at);
    if (state->failed == NULL) {
        state->failed = xcalloc(c->scenario->service_count, sizeof *state->failed);
    }
    state->failed[service] = c->start_failed = true;
    if (state->failed_at == SIM_NEVER && state->drain.returned && !actual.absent &&
        (state->drain.excused == NULL || !state->drain.excused[service]) &&
        c->scenario->services[service].guarded) {
        state->failed_at = event->at;
        state->failed_service = service;
    }
}

static void on_role_failed(struct service_checker *c, const struct sim_world *world,
                           const struct sim_event *event)
{
    (void)world;
    c->last_change = event->at;
    note_trouble(c, c->scenario->roles[event->value].service, event->at);
}

/* A marked node that this run has not drained gets its instance back only in its own turn
 * [SPEC 10.3]. */
static void on_monitor_failed(struct service_checker *c, const struct sim_world *world,
                              const struct sim_event *event)
{
    struct host_state *state = &c->nodes[event->node];

    on_role_failed(c, world, event);
    if (c->parent->nodes[event->node].was_marked &&
        !cau_guid_equal(state->drain.run, c->parent->run.id)) {
        state->away_at = event->at;
    }
}

/* An administrator bans, adds or deletes the services of a fault [SPEC 9.18]. */
static void on_configured(struct service_checker *c, const struct sim_world *world,
                          const struct sim_event *event)
{
    const struct scenario *s = c->scenario;
    const struct scenario_fault *fault = &s->faults[event->value];

    (void)world;
    c->last_change = event->at;
    for (uint32_t k = 0; k < fault->service_count; k++) {
        note_trouble(c, fault->services[k], event->at);
    }
    for (uint32_t n = 0; event->kind != SIM_RESOURCE_ADDED && n < s->node_count; n++) {
        if (event->kind == SIM_RESOURCE_DELETED && c->nodes[n].failed_at != SIM_NEVER &&
            c->trouble_at[c->nodes[n].failed_service] == event->at) {
            c->nodes[n].failed_at = SIM_NEVER; /* the record is deleted with the resource */
        }
        for (uint32_t i = 0; i < c->nodes[n].drain.entry_count; i++) {
            struct entry *entry = &c->nodes[n].drain.entries[i];

            entry->changed |= c->trouble_at[entry->service] == event->at;
        }
    }
}

static void on_expired(struct service_checker *c, const struct sim_world *world,
                       const struct sim_event *event)
{
    struct host_state *state = &c->nodes[event->node];

    (void)world;
    c->last_change = event->at;
    if (state->failed != NULL) {
        state->failed[event->value] = false;
    }
    if (state->failed_service == event->value) {
        state->failed_at = SIM_NEVER;
    }
}

/* The cluster forgets the failures of a node that leaves it. */
static void on_stack_gone(struct service_checker *c, const struct sim_world *world,
                          const struct sim_event *event)
{
    struct host_state *state = &c->nodes[event->node];

    (void)world;
    free(state->failed);
    state->failed = NULL;
    state->failed_at = SIM_NEVER;
}

static void on_node_lost(struct service_checker *c, const struct sim_world *world,
                         const struct sim_event *event)
{
    on_stack_gone(c, world, event);
    c->nodes[event->node].away_at = event->at;
    note_host_lost(c, world, event);
}

/* An update that is installed in service may disable the node to which another is being drained. */
static void on_installed(struct service_checker *c, const struct sim_world *world,
                         const struct sim_event *event)
{
    if (c->scenario->updates[event->value].impairs == IMPAIRED_HOSTING &&
        !c->nodes[event->node].drain.out) {
        note_host_lost(c, world, event);
    }
}

/* A copy that cannot catch up stays banned, so that it cannot take over [SPEC 9.24]. */
static void on_replication_stalled(struct service_checker *c, const struct sim_world *world,
                                   const struct sim_event *event)
{
    (void)world;
    for (uint32_t i = 0; i < c->scenario->role_count; i++) {
        const struct scenario_role *role = &c->scenario->roles[i];

        if (role->node == event->node && role->promotable) {
            note_trouble(c, role->service, event->at);
        }
    }
}

/* Quorum or maintenance mode can keep any service from starting. */
static void on_cluster_halted(struct service_checker *c, const struct sim_world *world,
                              const struct sim_event *event)
{
    (void)world;
    for (uint32_t i = 0; i < c->scenario->service_count; i++) {
        c->trouble_at[i] = event->at;
    }
}

/* No service can start any more. The fault is the loss that called for the fencing, so a drain that
 * began when that was known is still judged. */
static void on_fencing_failed(struct service_checker *c, const struct sim_world *world,
                              const struct sim_event *event)
{
    (void)world;
    (void)event;
    for (uint32_t i = 0; i < c->scenario->service_count; i++) {
        c->trouble_at[i] = MAX(c->trouble_at[i], c->parent->last_fault);
    }
}

static void on_split(struct service_checker *c, const struct sim_world *world,
                     const struct sim_event *event)
{
    c->last_split = c->last_change = event->at;
    if (event->kind == SIM_ISOLATED) {
        note_host_lost(c, world, event);
    } else {
        on_cluster_halted(c, world, event);
    }
}

static void on_standby(struct service_checker *c, const struct sim_world *world,
                       const struct sim_event *event)
{
    c->nodes[event->node].away_at = event->at + checker_slack(c->parent); /* its roles stop next */
    note_host_lost(c, world, event);
}

static void (*const handlers[SIM_EVENTS])(struct service_checker *, const struct sim_world *,
                                          const struct sim_event *) = {
    [SIM_INSTALLED] = on_installed,
    [SIM_CLEANED_UP] = on_stack_gone,
    [SIM_START_FAILED] = on_start_failed,
    [SIM_MONITOR_FAILED] = on_monitor_failed,
    [SIM_PROMOTION_FAILED] = on_role_failed,
    [SIM_DEMOTION_FAILED] = on_role_failed,
    [SIM_STOP_FAILED] = on_role_failed,
    [SIM_FENCING_FAILED] = on_fencing_failed,
    [SIM_REPLICATION_STALLED] = on_replication_stalled,
    [SIM_FAILURES_EXPIRED] = on_expired,
    [SIM_BANNED] = on_configured,
    [SIM_RESOURCE_ADDED] = on_configured,
    [SIM_RESOURCE_DELETED] = on_configured,
    [SIM_RESTARTING] = on_stack_gone,
    [SIM_STACK_STOPPED] = on_stack_gone,
    [SIM_STACK_STARTED] = on_stack_gone,
    [SIM_CRASHED] = on_node_lost,
    [SIM_HUNG] = on_node_lost,
    [SIM_FENCED] = on_node_lost,
    [SIM_SWITCHED_OFF] = on_node_lost,
    [SIM_PARTITIONED] = on_split,
    [SIM_ISOLATED] = on_split,
    [SIM_STANDBY_SET] = on_standby,
    [SIM_INELIGIBLE] = note_host_lost,
    [SIM_QUORUM_LOST] = on_split,
    [SIM_MAINTENANCE_SET] = on_cluster_halted,
};

void service_note_fault(struct service_checker *c, const struct sim_world *world,
                        const struct sim_event *event)
{
    if (event->kind == SIM_ROLE_STOPPED) {
        struct sim_node_truth actual;

        sim_world_node(world, event->node, &actual);
        c->nodes[event->node].drain.emptied = event->at;
        if (!actual.quorate) { /* with wait_for_all, other members may still have quorum */
            c->nodes[event->node].away_at = event->at;
        }
        if (actual.isolated || !actual.clean) { /* it may have come before the loss was noticed */
            note_trouble(c, c->scenario->roles[event->value].service, event->at);
        }
    } else if (event->kind == SIM_MEMBERSHIP) {
        c->last_change = event->at;
    } else if (handlers[event->kind] != NULL) {
        handlers[event->kind](c, world, event);
    }
}
