#include "sim/run/room.h"

#include "core/util/alloc.h"
#include "core/util/owned.h"
#include "sim/world/world.h"

#include <inttypes.h>
#include <stdlib.h>

#define WORLD_MAX (512u << 20) /* bytes of the simulated cluster */

/* What a coordinator is told at the start: of all members, as the guard has it. */
static void facts_of(const struct scenario *s, const struct sim_world *world,
                     struct cau_quorum_facts *ret)
{
    const struct cau_quorum_rules *rules = sim_world_rules(world);
    struct sim_best best;
    struct cau_quorum_facts other;

    sim_world_best(world, &best);
    cau_quorum_report(rules, s->quorum.device, sim_world_quorum(world, best.lead), ret);
    uint32_t configured = rules->device_votes;
    for (uint32_t i = 0; i < s->node_count; i++) {
        const struct cau_quorum_node *node = sim_world_quorum(world, i);
        configured += s->nodes[i].votes;
        if (node->up) {
            cau_quorum_report(rules, s->quorum.device, node, &other);
            cau_quorum_facts_merge(ret, &other);
        }
    }
    ret->configured = configured;
}

static bool is_candidate(const struct scenario_node *node)
{
    return node->kind == CAU_KIND_MEMBER && node->online && !node->updating_suspended;
}

/* Whose turn begins next: a member that has the fewest votes, the tie-breaker after all others. */
static uint32_t smallest(const struct scenario *s, const bool *out, uint32_t tie)
{
    uint32_t ret = CAU_NO_NODE;

    for (uint32_t i = 0; i < s->node_count; i++) {
        if (!out[i] && is_candidate(&s->nodes[i]) &&
            (ret == CAU_NO_NODE || s->nodes[i].votes < s->nodes[ret].votes + (i != tie))) {
            ret = i;
        }
    }
    return ret;
}

/* How many can be out so that quorum also survives the loss of `spare` more votes. */
static uint32_t count_out(const struct scenario *s, const struct cau_quorum_facts *facts,
                          uint32_t spare)
{
    struct cau_quorum_going going = {.lost = spare};
    CAU_OWNED bool *out = xcalloc(s->node_count, sizeof *out);
    uint32_t count = 0, next, tie = scenario_tie_breaker(s);

    going.tie_breaker = tie == CAU_NO_NODE || spare > 0;
    while ((next = smallest(s, out, tie)) != CAU_NO_NODE) {
        going.leaves = s->nodes[next].votes;
        going.tie_breaker |= next == tie;
        if (!cau_quorum_survives(facts, &going)) {
            break;
        }
        out[next] = true;
        going.lost += going.leaves;
        count++;
    }
    return count;
}

static uint32_t room_with(const struct scenario *scenario, uint32_t spare)
{
    const struct sim_setup setup = {.scenario = scenario, .seed = scenario->seed};
    CAU_OWNED struct sim_world *world = xcalloc(1, sim_world_size(&setup));
    struct cau_quorum_facts facts;
    struct sim_best best;
    uint32_t ret = 0;

    sim_world_init(world, &setup);
    sim_world_best(world, &best);
    if (best.quorate) {
        facts_of(scenario, world, &facts);
        ret = scenario->node_count == 1 ? 1 : count_out(scenario, &facts, spare); /* SPEC 5.5 */
    }
    return ret;
}

uint32_t sim_room(const struct scenario *scenario)
{
    return room_with(scenario, 0);
}

/* Nodes that may have a turn at all. */
static uint32_t count_candidates(const struct scenario *s)
{
    uint32_t count = 0;

    for (uint32_t i = 0; i < s->node_count; i++) {
        count += is_candidate(&s->nodes[i]);
    }
    return count;
}

/* What min_spare_votes changes for `wanted` nodes at once, which quorum allows; NULL: nothing. */
static char *margin_note(const struct scenario *s, uint32_t wanted)
{
    uint32_t spare = s->options.policy.min_spare_votes, room = room_with(s, spare), voteless = 0;

    if (room >= wanted) {
        return NULL;
    }
    for (uint32_t i = 0; i < s->node_count; i++) {
        voteless += is_candidate(&s->nodes[i]) && s->nodes[i].votes == 0;
    }
    if (room <= voteless) {
        return xasprintf("min_spare_votes %" PRIu32 " cannot be kept even with one node out of "
                         "service, so nodes%s are updated one at a time",
                         spare, voteless > 0 ? " with votes" : "");
    }
    return xasprintf("min_spare_votes %" PRIu32 " allows at most %" PRIu32
                     " node%s out of service at the same time",
                     spare, room, room == 1 ? "" : "s");
}

char *sim_room_note(const struct scenario *scenario)
{
    uint32_t room = sim_room(scenario), most = scenario->options.policy.max_parallel_nodes;
    char *margin = scenario->options.policy.min_spare_votes > 0
                       ? margin_note(scenario, most < room ? most : room)
                       : NULL;

    if (margin != NULL) {
        return margin;
    }
    if (room == count_candidates(scenario)) {
        return NULL; /* quorum holds none of them back */
    }
    if (room == 0) {
        const char *remedy = scenario->patroni.given
                                 ? "; a pair needs a third node that runs only etcd"
                                 : "; a pair needs two_node or a witness";
        return xasprintf(
            "quorum does not let any node go out of service, so no node will be updated%s",
            scenario->node_count == 2 ? remedy : "");
    }
    if (most <= room) {
        return NULL;
    }
    return xasprintf("at most %" PRIu32 " node%s can be out of service at the same time without "
                     "loss of quorum, so max_parallel_nodes %" PRIu32 " has no effect beyond that",
                     room, room == 1 ? "" : "s", most);
}

char *sim_too_large(const struct scenario *s)
{
    if ((uint64_t)s->node_count * s->update_count > SCENARIO_PRODUCT_MAX) {
        return xasprintf("%" PRIu32 " nodes times %" PRIu32 " updates exceed the limit of %d",
                         s->node_count, s->update_count, SCENARIO_PRODUCT_MAX);
    }
    size_t size = sim_world_size(&(struct sim_setup){.scenario = s});
    return size <= WORLD_MAX
               ? NULL
               : xasprintf("the simulation needs %zu MiB, but the limit is %u MiB (nodes: %" PRIu32
                           ", updates: %" PRIu32 ", faults: %" PRIu32 ", coordinators: %" PRIu32
                           ")",
                           size >> 20, WORLD_MAX >> 20, s->node_count, s->update_count,
                           s->fault_count, s->coordinator_count);
}
