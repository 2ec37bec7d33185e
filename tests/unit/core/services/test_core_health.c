/* The rule of the gate `healthy`: SPEC 2.11. */
#include "core/services/health.h"
#include "tests/lib/unit.h"

#define INSTANCE(...) cau_instance_is_healthy(&(struct cau_instance_health){__VA_ARGS__})
#define NODE(...)     cau_node_is_healthy(&(struct cau_node_facts){__VA_ARGS__})

static void test_instances(void)
{
    CU_ASSERT_TRUE(INSTANCE(.missing = false));
    CU_ASSERT_TRUE(INSTANCE(.unrecovered = true));
    CU_ASSERT_TRUE(INSTANCE(.missing = true, .cloned = true));
    CU_ASSERT_TRUE(INSTANCE(.missing = true, .drained = true));
    CU_ASSERT_FALSE(INSTANCE(.missing = true));
    CU_ASSERT_FALSE(INSTANCE(.failed = true, .cloned = true));
    CU_ASSERT_FALSE(INSTANCE(.missing = true, .cloned = true, .unrecovered = true));
    CU_ASSERT_FALSE(INSTANCE(.missing = true, .drained = true, .unrecovered = true));
}

static void test_nodes(void)
{
    CU_ASSERT_TRUE(NODE(.clean = true, .member = true));
    CU_ASSERT_TRUE(NODE(.clean = true, .standby = CAU_STANDBY_OURS));
    CU_ASSERT_TRUE(NODE(.clean = true, .standby = CAU_STANDBY_OTHER));
    CU_ASSERT_TRUE(NODE(.clean = true, .kind = CAU_KIND_REMOTE));
    CU_ASSERT_FALSE(NODE(.clean = true));
    CU_ASSERT_FALSE(NODE(.member = true));
    CU_ASSERT_FALSE(NODE(.standby = CAU_STANDBY_OURS));
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"instances", test_instances},
        {"nodes", test_nodes},
    };
    return UNIT_MAIN("core_health", tests);
}
