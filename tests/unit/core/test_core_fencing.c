/* The run reports nodes that only a person can help [SPEC 9.21]. traces/fencing.txt has the waits.
 */
#include "tests/lib/puppet.h"
#include "tests/lib/unit.h"

#define MINUTE 60000

static struct puppet p;
static uint32_t conditions; /* of node 4, by the closing look */

static void on_record(const struct cau_record *record)
{
    conditions |= record->node == 4 ? record->conditions : 0;
}

static void prepare(void)
{
    puppet_default(&p, 5);
    p.on_record = on_record;
    conditions = 0;
}

static void set_unfenced(bool unfenced)
{
    p.facts[4].fencing_failed = unfenced;
    p.facts[4].member = p.facts[4].clean = p.facts[4].reachable = !unfenced;
}

static void begin(void)
{
    puppet_init(&p);
    puppet_event(&p, CAU_EV_START);
}

static void pass(cau_msec time)
{
    puppet_view(&p);
    puppet_run(&p, p.now + time);
}

static void test_unfenced_is_reported_each_time(void)
{
    prepare();
    begin();
    pass(MINUTE);
    for (uint32_t times = 1; times <= 2; times++) {
        set_unfenced(true);
        pass(3 * MINUTE);
        CU_ASSERT_EQUAL(p.said[CAU_WHY_NODE_UNFENCED], times);
        set_unfenced(false);
        pass(MINUTE);
    }
    pass(600 * MINUTE);
    CU_ASSERT(puppet_ended(&p));
    CU_ASSERT_EQUAL(conditions & CAU_CONDITION_UNFENCED, 0);
    puppet_done(&p);
}

static void test_unfenced_before_the_run(void)
{
    prepare();
    set_unfenced(true);
    begin();
    pass(MINUTE);
    CU_ASSERT_EQUAL(p.said[CAU_WHY_NODE_UNFENCED], 1);
    pass(600 * MINUTE);
    CU_ASSERT(puppet_ended(&p));
    CU_ASSERT_EQUAL(p.actions[CAU_ACT_SUSPEND], 0);
    CU_ASSERT_EQUAL(conditions, CAU_CONDITION_DOWN | CAU_CONDITION_UNFENCED);
    puppet_done(&p);
}

static void test_blocked_is_not_down(void)
{
    prepare();
    begin();
    pass(MINUTE);
    p.facts[4].blocked = true;
    p.facts[4].clean = false;
    pass(600 * MINUTE);
    CU_ASSERT(puppet_ended(&p));
    CU_ASSERT_EQUAL(p.said[CAU_WHY_NODE_BLOCKED], 1);
    CU_ASSERT_EQUAL(conditions, CAU_CONDITION_BLOCKED);
    puppet_done(&p);
}

static const struct unit_test tests[] = {
    {"failed fencing is reported once each time", test_unfenced_is_reported_each_time},
    {"fencing that has failed before the run", test_unfenced_before_the_run},
    {"a blocked node is not down", test_blocked_is_not_down},
};

int main(void)
{
    return UNIT_MAIN("core: fencing", tests);
}
