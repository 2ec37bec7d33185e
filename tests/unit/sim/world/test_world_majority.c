/* A world that counts votes once for each partition, against one that replays every message of
 * votequorum for every member. */
#include "sim/world/truth.h"
#include "tests/lib/rig.h"
#include "tests/lib/unit.h"

#include <stdio.h>

#define FAULTS  8
#define SECONDS 900

static struct rig counted, replayed;
static uint32_t each_node[RIG_NODES] = {0, 1, 2, 3, 4, 5, 6, 7};
static uint32_t second_site[] = {1};

static uint32_t draw(uint64_t *state, uint32_t below)
{
    *state = *state * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (uint32_t)(*state >> 33) % below;
}

/* Three to eight nodes with zero to two votes; some crash, hang or are cut off. */
static void begin(struct rig *rig, uint64_t seed)
{
    static const enum scenario_fault_kind kinds[] = {FAULT_CRASH, FAULT_CRASH, FAULT_CRASH,
                                                     FAULT_HANG, FAULT_PARTITION};
    uint32_t count = 3 + draw(&seed, RIG_NODES - 2);

    rig_init(rig, count);
    rig_site(rig, 1, count - count / 3, count / 3);
    rig->scenario.fencing = draw(&seed, 2);
    if (draw(&seed, 4) == 0) { /* a node that starts expects fewer votes than the members do */
        rig->scenario.quorum.expected_votes = 2;
    }
    for (uint32_t n = draw(&seed, 2) ? 1 : count; n < count; n++) {
        rig->nodes[n].votes = (uint16_t)draw(&seed, 3);
    }
    for (int i = 0; i < FAULTS; i++) {
        enum scenario_fault_kind kind = kinds[draw(&seed, sizeof kinds / sizeof *kinds)];
        uint32_t first = draw(&seed, count), together = first + 1 < count && draw(&seed, 4) == 0;
        sim_nsec at = SEC(1 + draw(&seed, SECONDS - 200));
        struct scenario_fault *fault = rig_fault(rig, kind, at, NULL, 0);

        if (kind == FAULT_PARTITION) {
            fault->sites = second_site;
            fault->site_count = 1;
        } else {
            fault->nodes = &each_node[first];
            fault->node_count = 1 + together;
        }
        fault->repair.a = fault->lasts.a = SEC(1 + draw(&seed, 60));
    }
    rig_begin(rig, 1);
}

static bool know_the_same(const struct cau_quorum_node *a, const struct cau_quorum_node *b)
{
    return cau_quorum_report_the_same(a, b) && a->ring == b->ring && a->lead == b->lead &&
           a->flags == b->flags && a->sent_flags == b->sent_flags && a->seen == b->seen &&
           a->seen_idle == b->seen_idle;
}

static bool has_same_best(void)
{
    struct sim_best a, b;

    sim_world_best(counted.stage.world, &a);
    sim_world_best(replayed.stage.world, &b);
    return a.lead == b.lead && a.total == b.total && a.quorate == b.quorate &&
           counted.view[0].votes.total == replayed.view[0].votes.total &&
           counted.view[0].votes.members == replayed.view[0].votes.members;
}

/* Asking a node brings it up to date, so each is asked only now and then. */
static void test_same_knowledge(void)
{
    unsigned wrong = 0, skipped_changes = 0;

    for (uint64_t seed = 1; seed <= 300; seed++) {
        uint64_t state = seed;

        begin(&counted, seed);
        begin(&replayed, seed);
        struct sim_world *world = counted.stage.world, *reference = replayed.stage.world;

        reference->rules.majority_of = 0;
        parts(reference)[part_of(reference)[0]].unanimous = false;
        for (int second = 1; second <= SECONDS; second++) {
            uint32_t node = draw(&state, 100), ring;

            rig_until(&counted, SEC(second));
            rig_until(&replayed, SEC(second));
            bool same = has_same_best();
            if (node < counted.scenario.node_count) {
                ring = quorum(world)[node].ring;
                same &= know_the_same(sim_quorum(world, node), sim_quorum(reference, node));
                skipped_changes += quorum(world)[node].ring > ring + 1;
            }
            if (!same && wrong++ == 0) {
                printf("\n  seed %u differs after %d s\n", (unsigned)seed, second);
            }
        }
        rig_end(&counted);
        rig_end(&replayed);
    }
    CU_ASSERT_EQUAL(wrong, 0);
    CU_ASSERT(skipped_changes > 100);
}

int main(void)
{
    static const struct unit_test tests[] = {{"same knowledge", test_same_knowledge}};

    return UNIT_MAIN("world_majority", tests);
}
