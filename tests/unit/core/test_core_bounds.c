/* What the simulated cluster cannot provoke: an installation that somebody else cancels, and
 * observers that never agree again [SPEC 3.2, 4.7]. */
#include "tests/lib/puppet.h"
#include "tests/lib/unit.h"

static struct puppet p;

static bool cancel_installs(struct puppet *puppet, const struct cau_action *action, uint8_t *code,
                            cau_msec *delay_ms)
{
    (void)puppet;
    (void)delay_ms;
    if (action->kind == CAU_ACT_INSTALL && action->node == 0) {
        *code = CAU_RC_CANCELED;
    }
    return true;
}

static void canceled_install_fails(void)
{
    puppet_default(&p, 3);
    p.plan.policy.max_retries_per_node = 1;
    p.pull = cancel_installs;
    puppet_init(&p);
    puppet_start(&p);
    CU_ASSERT_TRUE(puppet_ended(&p));
    CU_ASSERT_EQUAL(p.results[0].status, CAU_STATUS_FAILED);
    CU_ASSERT_EQUAL(p.results[0].why, CAU_WHY_INSTALL_FAILED);
    CU_ASSERT_EQUAL(p.results[0].attempt, 2);
    puppet_done(&p);
}

static void disagree_once_locked(const struct cau_record *record)
{
    p.observers_differ |= record->type == CAU_REC_ACTIVITY_ID_MAP;
}

static void successor_gives_up_on_unsettled_views(void)
{
    puppet_default(&p, 3);
    puppet_init(&p);
    puppet_event(&p, CAU_EV_START);
    puppet_run(&p, p.now + 60000);
    CU_ASSERT_EQUAL(puppet_state(&p, 0), CAU_NODE_INSTALLING);
    p.on_record = disagree_once_locked;
    puppet_event(&p, CAU_EV_TAKEOVER);
    puppet_run(&p, p.now + CAU_LOCK_EXPIRY_MS + 60000);
    CU_ASSERT_TRUE(puppet_ended(&p));
    CU_ASSERT_EQUAL(p.cluster.why, CAU_WHY_UNSETTLED);
    CU_ASSERT_TRUE(p.results[0].left_suspended);
    puppet_done(&p);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"a canceled installation fails", canceled_install_fails},
        {"a successor gives up on unsettled views", successor_gives_up_on_unsettled_views},
    };

    return UNIT_MAIN("true results and bounded waits", tests);
}
