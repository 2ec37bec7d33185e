/* The node machine's table as a graph: SPEC 2.3. */
#include "core/run/run.h"
#include "tests/lib/unit.h"

static void every_state_can_be_reached(void)
{
    uint32_t seen = 1u << CAU_NODE_WAITING, before = 0;
    while (seen != before) {
        before = seen;
        for (uint8_t state = 0; state < CAU_NODE_STATES; state++) {
            seen |= (seen & 1u << state) != 0 ? cau_node_next[state] : 0;
        }
    }
    CU_ASSERT_EQUAL(seen, (1u << CAU_NODE_STATES) - 1);
}

/* A result can only become a failure [SPEC 11.2], and every other state has a way to one. */
static void results_are_ends(void)
{
    const uint32_t failures = 1u << CAU_NODE_PARTIALLY_FAILED | 1u << CAU_NODE_FAILED;
    uint32_t results = 0;
    for (uint8_t state = CAU_NODE_EXCLUDED; state < CAU_NODE_STATES; state++) {
        bool revisable = state == CAU_NODE_SUCCEEDED || state == CAU_NODE_PARTIALLY_FAILED;
        CU_ASSERT_EQUAL(cau_node_next[state], revisable ? failures : 0);
        results |= 1u << state;
    }
    for (uint8_t state = 0; state < CAU_NODE_EXCLUDED; state++) {
        CU_ASSERT_TRUE((cau_node_next[state] & results) != 0);
    }
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"every state can be reached", every_state_can_be_reached},
        {"results are ends", results_are_ends},
    };
    return UNIT_MAIN("node machine", tests);
}
