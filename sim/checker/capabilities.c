/* A node is as good as before (S56), nothing stops while an SBD disk is lost (S60), and a failed
 * daemon stops the run at once (S91). */
#include "sim/checker/state.h"

#define BIT(impairment) (1u << (impairment))

/* The impairments that cannot show on the node now, because it has no role that they affect. */
static unsigned without_effect(const struct sim_checker *c, const struct sim_world *world,
                               uint32_t node, bool before_drain)
{
    const struct scenario *s = c->scenario;
    unsigned mask = before_drain ? BIT(IMPAIRED_HOSTING) : 0;
    struct sim_role_truth actual;
    mask |= BIT(IMPAIRED_REPLICATION_QUERY);
    for (uint32_t i = actual_node(world, node).first_role; i != CAU_NO_NODE; i = actual.next) {
        const struct scenario_role *role = &s->roles[i];
        sim_world_role(world, i, &actual);
        if (!role->managed || !s->services[role->service].guarded) {
            continue;
        }
        mask &= ~BIT(IMPAIRED_HOSTING);
        if (role->probed && actual.in_sync && !actual.promoted) {
            mask &= ~BIT(IMPAIRED_REPLICATION_QUERY);
        }
    }
    return mask;
}

void checker_note_capabilities(struct sim_checker *c, const struct sim_world *world, uint32_t node)
{
    struct turn_state *turn = &c->turns[node];
    turn->must_work &= (uint16_t)~BIT(IMPAIRED_REPLICATION_QUERY); /* judged by the latest drain */
    turn->must_work |=
        (uint16_t) ~(actual_node(world, node).impaired | without_effect(c, world, node, true));
}

/* The impairments that the node has now, and did not have before a drain. */
unsigned checker_lost_capabilities(const struct sim_checker *c, const struct sim_world *world,
                                   uint32_t node)
{
    unsigned lost = c->turns[node].must_work & actual_node(world, node).impaired;
    return lost != 0 ? lost & ~without_effect(c, world, node, false) : 0;
}

/* The node has succeeded. */
void check_capabilities(struct sim_checker *c, const struct sim_world *world, uint32_t node)
{
    const struct turn_state *turn = &c->turns[node];
    if (turn->must_work == 0 || c->nodes[node].installed_at > turn->resumed_at ||
        policy_of(c, turn->claim.coordinator)->recover_limit_ms == 0) {
        return;
    }
    unsigned lost = checker_lost_capabilities(c, world, node);
    /* Maintenance mode suspends the watch [SPEC 11.1]. */
    sim_nsec began_at =
        c->judge.world != NULL ? c->judged[node].since[FACT_MAINTENANCE] : c->last_loss;
    sim_nsec watched_until =
        sim_world_in_maintenance(world) ? MIN(began_at, turn->claim.at) : turn->claim.at;
    bool too_recent = c->nodes[node].ineligible_at > watched_until - checker_slack(c) &&
                      lost == BIT(IMPAIRED_HOSTING);
    if (violates_unless(c, RULE_S56, lost != 0, exempt_if(too_recent, EXEMPT_UNDETECTED_LOSS))) {
        checker_violation(c, turn->claim.at, "S56: %s has succeeded, but can do less than before",
                          node_name(c, node));
    }
}

void checker_note_daemon(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_operation *op)
{
    if (op->kind == CAU_ACT_INSTALL) {
        c->turns[op->node].daemon_ran |=
            !(actual_node(world, op->node).impaired & BIT(IMPAIRED_DAEMON));
    }
}

/* Unlike S56, this covers nodes that were not drained. Only their own coordinator knows those. */
void check_no_daemon_broken(struct sim_checker *c, const struct cau_record *result)
{
    bool is_judged = result->status == CAU_STATUS_SUCCEEDED && c->run.lockings == 1 &&
                     run_options(c)->policy.recover_limit_ms > 0;
    for (uint32_t n = 0; is_judged && n < c->scenario->node_count; n++) {
        if (c->turns[n].daemon_ran &&
            violates(c, RULE_S91, actual_node(c->judge.world, n).impaired & BIT(IMPAIRED_DAEMON))) {
            checker_violation(c, c->now, "S91: the run succeeds, but has broken a daemon on %s",
                              node_name(c, n));
        }
    }
}

void check_daemon_record(struct sim_checker *c, const struct cau_record *record)
{
    bool is_cut_short = cau_final(record->state) && !record->transient &&
                        (record->state == CAU_NODE_CANCELED || !c->turns[record->node].had_error);
    if (record->why != CAU_WHY_DAEMON_FAILED || is_cut_short) {
        return; /* a node whose turn the stop has ended has the reason of the run */
    }
    bool waits =
        !record->transient && !cau_final(record->state) && !c->turns[record->node].had_error;
    if (violates(c, RULE_S91, waits || !c->nodes[record->node].daemon_harmed)) {
        checker_violation(c, c->now,
                          waits ? "S91: %s waits for a daemon that has failed"
                                : "S91: %s fails for a daemon that no update has broken",
                          node_name(c, record->node));
    }
}

void check_sbd_disks(struct sim_checker *c, const struct sim_world *world,
                     const struct sim_operation *op)
{
    bool stops = op->kind == CAU_ACT_SUSPEND || op->kind == CAU_ACT_RESTART ||
                 (op->kind == CAU_ACT_INSTALL && op->mode == CAU_INSTALL_STACK_STOPPED);
    for (uint32_t n = 0; stops && n < c->scenario->node_count; n++) {
        struct sim_node_truth other = actual_node(world, n);
        sim_nsec changed = MAX(c->nodes[n].installed_at, c->last_membership);
        bool lost = (other.impaired & BIT(IMPAIRED_SBD_DISK)) && other.running &&
                    other.ring == actual_node(world, op->node).ring;
        bool recent = n != op->node && op->at < changed + checker_slack(c);
        if (violates_unless(c, RULE_S60, lost, exempt_if(recent, EXEMPT_UNDETECTED_LOSS))) {
            checker_violation(c, op->at, "S60: %s is taken out while %s lacks its SBD disks",
                              node_name(c, op->node), node_name(c, n));
        }
    }
}
