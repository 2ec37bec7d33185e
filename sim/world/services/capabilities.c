/* What does not work on a node, and how the guard compares that with the time before its drain
 * [SPEC 9.11]. */
#include "sim/world/truth.h"

#include "core/services/evidence.h"

void sim_impairments_update(struct sim_world *w, uint32_t node)
{
    struct node *n = &nodes(w)[node];
    sim_nsec next = SIM_NEVER;

    n->impaired = n->ineligible > 0 ? 1u << IMPAIRED_HOSTING : 0;
    for (uint32_t kind = IMPAIRED_NONE + 1; kind < SCENARIO_IMPAIRMENTS; kind++) {
        if (n->impaired_until[kind] > w->now) {
            n->impaired |= (uint16_t)(1u << kind);
            next = n->impaired_until[kind] < next ? n->impaired_until[kind] : next;
        }
    }
    sim_timer_drop(w, &n->timer_impaired);
    if (next != SIM_NEVER) {
        n->timer_impaired = sim_timer_put(w, next, TIMER_IMPAIRED, 0, node, 0);
    }
    for (uint32_t i = n->first_role; i != NONE; i = roles(w)[i].next) {
        sim_service_recount(w, i);
    }
    w->roles_dirty = true;
    sim_touch(w, node);
}

void sim_impairment_ended(struct sim_world *w, uint32_t node)
{
    nodes(w)[node].timer_impaired = NONE;
    sim_impairments_update(w, node);
}

void sim_impair(struct sim_world *w, uint32_t node, enum scenario_impairment kind, sim_nsec length)
{
    sim_nsec *until = &nodes(w)[node].impaired_until[kind];

    if (kind != IMPAIRED_NONE && length > 0 && sim_later(w->now, length) > *until) {
        *until = sim_later(w->now, length);
        sim_impairments_update(w, node);
    }
}

void sim_impairment_lift(struct sim_world *w, uint32_t node, enum scenario_impairment kind)
{
    if (kind != IMPAIRED_NONE && kind != w->scenario->nodes[node].impaired) {
        nodes(w)[node].impaired_until[kind] = 0;
        sim_impairments_update(w, node);
    }
}

/* The id of the first service that the node's constraints allow, or 0. */
static uint32_t first_hosted_service(const struct scenario *s, uint32_t node)
{
    for (uint32_t i = 0; i < s->role_count; i++) {
        const struct scenario_role *role = &s->roles[i];
        bool can_come = role->movable && !role->clone && scenario_role_may_run(role, node);

        if (role->managed && s->services[role->service].guarded &&
            (role->node == node || can_come)) {
            return s->services[role->service].id;
        }
    }
    return 0;
}

static const enum scenario_impairment causes[CAU_CAPABILITIES] = {
    [CAU_CAN_RUN_ALONE] = IMPAIRED_SECOND_COPY, [CAU_CAN_READ_SBD] = IMPAIRED_SBD_DISK,
    [CAU_CAN_FENCE] = IMPAIRED_FENCING,         [CAU_CAN_USE_QDEVICE] = IMPAIRED_QDEVICE,
    [CAU_CAN_RUN_UNITS] = IMPAIRED_UNITS,       [CAU_CAN_HOST] = IMPAIRED_HOSTING,
    [CAU_CAN_RUN_DAEMONS] = IMPAIRED_DAEMON,    [CAU_CAN_USE_LINKS] = IMPAIRED_LINK,
};

static enum cau_fact fact_of(uint16_t impaired, enum scenario_impairment kind)
{
    return impaired & 1u << kind ? CAU_FACT_BAD : CAU_FACT_GOOD;
}

void sim_capability_facts(const struct sim_world *w, struct cau_node_facts *facts)
{
    const struct node *n = &nodes(w)[facts->node];
    uint32_t service = first_hosted_service(w->scenario, facts->node);

    for (enum cau_capability i = 0; i < CAU_CAPABILITIES; i++) {
        bool names_service = i == CAU_CAN_HOST || i == CAU_CAN_RUN_ALONE;
        enum cau_fact now = facts->reachable ? fact_of(n->impaired, causes[i]) : CAU_FACT_UNKNOWN;

        if (i != CAU_CAN_HOST || service != 0) {
            cau_facts_add_capability(facts, i, names_service ? service : 0,
                                     fact_of(n->noted_impaired, causes[i]), now);
        }
    }
}

uint16_t sim_impairments_before_turn(const struct sim_world *w, uint32_t coordinator, uint32_t node)
{
    const struct node *n = &nodes(w)[node];
    unsigned broken = n->daemon_broken_by == coordinator + 1 ? 1u << IMPAIRED_DAEMON : 0;

    return (uint16_t)(n->impaired & ~broken);
}

void sim_capability_unnoted_facts(const struct sim_world *w, uint32_t coordinator,
                                  struct cau_node_facts *facts)
{
    uint16_t before = sim_impairments_before_turn(w, coordinator, facts->node);
    enum cau_fact now = fact_of(nodes(w)[facts->node].impaired, IMPAIRED_DAEMON);

    if (now == CAU_FACT_BAD) {
        cau_facts_add_capability(facts, CAU_CAN_RUN_DAEMONS, 0, fact_of(before, IMPAIRED_DAEMON),
                                 facts->reachable ? now : CAU_FACT_UNKNOWN);
    }
}

void sim_capability_evidence(const struct sim_world *w, struct cau_node_facts *facts)
{
    for (enum cau_capability i = 0; i < CAU_CAPABILITIES; i++) {
        cau_evidence_add_capability(facts, i, fact_of(nodes(w)[facts->node].impaired, causes[i]));
    }
}
