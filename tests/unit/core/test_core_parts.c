/* Parts of the core by themselves: the plan's limits, the order, timers, the progress record. */
#include "core/progress.h"
#include "core/run/run.h"
#include "tests/lib/puppet.h"
#include "tests/lib/unit.h"

static struct puppet p;

/* The option that the plan's refusal begins with; "" if it is accepted. */
static const char *refused_option(void)
{
    static char option[80];
    const char *why = cau_check(&p.plan);
    snprintf(option, sizeof option, "%.*s", why ? (int)strcspn(why, ":") : 0, why ? why : "");
    return option;
}

#define LIMIT(member, last_good, first_bad, option)                                                \
    puppet_default(&p, 3);                                                                         \
    p.plan.member = (last_good);                                                                   \
    CU_ASSERT_STRING_EQUAL(refused_option(), "");                                                  \
    p.plan.member = (first_bad);                                                                   \
    CU_ASSERT_STRING_EQUAL(refused_option(), option)

/* SPEC 1.2 */
static void limits_of_the_policy(void)
{
    const char *const modes = "failback_mode, force_pause, reboot_mode";
    LIMIT(policy.soak_ms, 0, -1, "soak");
    LIMIT(policy.scan_limit_ms, 1, 0, "scan_limit");
    LIMIT(policy.max_failed_nodes, 2, 3, "max_failed_nodes");
    LIMIT(policy.max_retries_per_node, 64, 65, "max_retries_per_node");
    LIMIT(policy.suspend_retries_per_node, 64, 65, "suspend_retries_per_node");
    LIMIT(policy.not_now_windows, 64, 65, "not_now_windows");
    LIMIT(policy.min_spare_votes, 65535, 65536, "min_spare_votes");
    LIMIT(policy.max_parallel_nodes, 1, 0, "max_parallel_nodes");
    LIMIT(policy.max_parallel_nodes, 3, 4, "max_parallel_nodes");
    LIMIT(policy.failback, CAU_FAILBACK_KEEP_PROMOTED, CAU_FAILBACK_LATER, modes);
    LIMIT(policy.pause, CAU_PAUSE_DRAIN_AND_REBOOT, CAU_PAUSE_DRAIN_AND_REBOOT + 1, modes);
    LIMIT(policy.restart, CAU_RESTART_CUSTOM, CAU_RESTART_CUSTOM + 1, modes);
    LIMIT(policy.stop_stack, CAU_STOP_STACK_NEVER, CAU_STOP_STACK_NEVER + 1, "stop_cluster_stack");
}

static void limits_of_the_plan(void)
{
    LIMIT(node_count, 2, 0, "nodes");
    LIMIT(node_count, 65535, 65536, "nodes");
    LIMIT(plugin_count, 1, 0, "cau_plugin_name");
    LIMIT(plugin_count, 8, 9, "cau_plugin_name");
    LIMIT(orchestrator, ((struct cau_guid){1, 0}), ((struct cau_guid){0, 0}), "orchestrator");
    LIMIT(orchestrator, ((struct cau_guid){0, 1}), ((struct cau_guid){0, 0}), "orchestrator");
    LIMIT(lock_settle_ms, 0, -1, "lock");
    LIMIT(lock_heartbeat_ms, 1, 0, "lock");
    LIMIT(lock_skew_ms, 0, -1, "lock");
    LIMIT(lock_expiry_ms, CAU_LOCK_HEARTBEAT_MS + 1, CAU_LOCK_HEARTBEAT_MS, "lock");
    LIMIT(max_updates_per_node, 1, 0, "max_updates");
    LIMIT(max_updates_total, 1, 0, "max_updates");
    LIMIT(max_updates_total, UINT32_MAX - 1, UINT32_MAX, "max_updates");
    LIMIT(max_actions_per_step, 256, 255, "max_actions_per_step");
    LIMIT(mode, CAU_MODE_WHAT_IF, CAU_MODE_WHAT_IF + 1, "mode, takeover");
    LIMIT(takeover, CAU_TAKEOVER_NOW, CAU_TAKEOVER_NOW + 1, "mode, takeover");
    LIMIT(window_count, 64, 65, "window");
    LIMIT(tie_breaker, 2, 3, "tie_breaker");
    LIMIT(tie_breaker, CAU_NO_NODE, CAU_NO_NODE - 1, "tie_breaker");
    p.plan.tie_breaker = 0;
    p.plan.mode = CAU_MODE_WHAT_IF;
    p.plan.takeover = CAU_TAKEOVER_EXPIRED;
    CU_ASSERT_STRING_EQUAL(refused_option(), "what_if");
}

static void a_refused_plan_makes_no_core(void)
{
    const char *why = NULL;
    puppet_default(&p, 3);
    p.plan.plugin_count = 0;
    CU_ASSERT_TRUE(cau_init(NULL, &p.plan, &why) < 0);
    CU_ASSERT_PTR_EQUAL(why, cau_check(&p.plan));
}

static uint32_t draw(uint32_t below)
{
    static uint64_t state = 1;
    state = state * 6364136223846793005u + 1442695040888963407u;
    return (uint32_t)(state >> 33) % below;
}

/* The criteria of SPEC 6.1 to 6.3 and 5.9 as hexadecimal digits, the most important first. */
static uint32_t sort_key(uint32_t i)
{
    const struct cau_plan_node *plan = &p.plan_nodes[i];
    const struct cau_node_facts *facts = &p.facts[i];
    uint32_t age = p.plan.policy.os_rolling_upgrade ? 3 - facts->feature_set / 1000 : 0;
    return plan->site_order << 28 | plan->order << 24 | age << 20 |
           (facts->roles_promoted > 0 ? 1u << 16 : 0) | (plan->coordinates ? 1u << 12 : 0) |
           facts->replica_rank << 8 | (facts->roles + facts->roles_promoted) << 4 | plan->name_rank;
}

static void nodes_are_sorted_by_each_criterion(void)
{
    for (uint32_t round = 0; round < 96; round++) {
        uint32_t count = 1 + round % PUPPET_NODES;
        puppet_default(&p, count);
        p.plan.policy.os_rolling_upgrade = draw(2);
        for (uint32_t i = 0; i < count; i++) {
            p.plan_nodes[i] = (struct cau_plan_node){.name_rank = (i + round) % count,
                                                     .site_order = draw(5) == 0,
                                                     .order = draw(5) == 0,
                                                     .coordinates = draw(5) == 0};
            p.facts[i].feature_set = draw(5) == 0 ? 1000 : 2000;
            p.facts[i].roles_promoted = draw(3) == 0 ? 1 + draw(2) : 0;
            p.facts[i].replica_rank = draw(2);
            p.facts[i].roles = draw(3);
        }
        puppet_init(&p);
        puppet_view(&p);
        cau_make_order(p.core);
        for (uint32_t i = 1; i < count; i++) {
            CU_ASSERT_TRUE(sort_key(cau_order(p.core)[i - 1]) < sort_key(cau_order(p.core)[i]));
        }
        puppet_done(&p);
    }
}

static const char *order_after_deferring(uint32_t node)
{
    static char digits[PUPPET_NODES + 1];
    puppet_init(&p);
    cau_make_order(p.core);
    cau_order_defer(p.core, cau_node_at(p.core, node));
    for (uint32_t i = 0; i < 4; i++) {
        digits[i] = (char)('0' + cau_order(p.core)[i]);
    }
    puppet_done(&p);
    return digits;
}

/* SPEC 9.2 */
static void a_node_follows_others_as_far_as_the_given_order_allows(void)
{
    puppet_default(&p, 4);
    CU_ASSERT_STRING_EQUAL(order_after_deferring(0), "1230");
    CU_ASSERT_STRING_EQUAL(order_after_deferring(2), "0132");
    p.plan_nodes[0].order = p.plan_nodes[1].order = 0;
    CU_ASSERT_STRING_EQUAL(order_after_deferring(0), "1023");
    puppet_default(&p, 4);
    p.plan_nodes[0].site_order = p.plan_nodes[1].site_order = p.plan_nodes[2].site_order = 0;
    CU_ASSERT_STRING_EQUAL(order_after_deferring(0), "1203");
}

/* The node with the earliest timer, the lowest of equal ones. */
static uint32_t earliest(const cau_msec timers[PUPPET_NODES])
{
    uint32_t first = 0;
    for (uint32_t i = 1; i < PUPPET_NODES; i++) {
        first = timers[i] < timers[first] ? i : first;
    }
    return first;
}

static void timers_fire_in_order(void)
{
    cau_msec timers[PUPPET_NODES];
    puppet_default(&p, PUPPET_NODES);
    puppet_init(&p);
    struct cau_core *core = p.core;
    for (uint32_t i = 0; i < PUPPET_NODES; i++) {
        timers[i] = CAU_NEVER;
    }
    for (uint32_t round = 0; round < 200; round++) {
        for (uint32_t change = 0; change < 12; change++) {
            uint32_t i = draw(PUPPET_NODES);
            timers[i] = draw(8) == 0 ? CAU_NEVER : core->now + draw(20);
            cau_set_timer(core, cau_node_at(core, i), timers[i]);
            CU_ASSERT_EQUAL_FATAL(cau_next_timer(core), timers[earliest(timers)]);
        }
        core->now += draw(25);
        cau_touch_due(core);
        for (uint32_t i; timers[i = earliest(timers)] <= core->now; timers[i] = CAU_NEVER) {
            CU_ASSERT_PTR_EQUAL_FATAL(cau_next_dirty(core), cau_node_at(core, i));
        }
        CU_ASSERT_PTR_NULL_FATAL(cau_next_dirty(core));
    }
    puppet_done(&p);
}

static void the_digest_covers_the_state_and_not_the_tally(void)
{
    puppet_default(&p, 3);
    puppet_init(&p);
    uint64_t digest = cau_digest(p.core);
    ((uint8_t *)p.core)[p.core->tallied_at] ^= 1;
    CU_ASSERT_EQUAL(cau_digest(p.core), digest);
    ((uint8_t *)p.core)[p.core->tallied_at - 1] ^= 1;
    CU_ASSERT_NOT_EQUAL(cau_digest(p.core), digest);
    puppet_done(&p);
}

/* What anybody can read of a record: "began paused stopping fits resting handed_over". */
static const char *readable(const void *data, size_t size)
{
    static char text[80];
    cau_msec began = -1;
    struct cau_rest rest = {0};
    bool valid = cau_progress_began(data, size, &began);
    bool resting = cau_progress_resting(data, size, &rest);
    CU_ASSERT_FALSE(cau_progress_policy_differs(data, size, 0));
    CU_ASSERT_EQUAL(cau_progress_policy_differs(data, size, 1), valid);
    snprintf(text, sizeof text, "%d %d %d %d %d %d", valid ? (int)began : 0,
             cau_progress_paused(data, size), cau_progress_stopping(data, size) != CAU_WHY_NONE,
             cau_progress_fits(data, size, 3, 5), resting, rest.handed_over);
    return text;
}

/* SPEC 4.7, 4.8 */
static void the_head_of_a_progress_record(void)
{
    uint8_t record[1024];
    puppet_default(&p, 3);
    p.plan.nodes_digest = 5;
    puppet_init(&p);
    struct cau_core *core = p.core;
    core->start = 42;
    core->rest_why = CAU_WHY_HAND_OVER;
    size_t size = cau_progress(core, record, sizeof record);
    CU_ASSERT_STRING_EQUAL(readable(record, size), "42 0 0 1 0 0");
    CU_ASSERT_EQUAL(record[6], 0); /* the flags */
    CU_ASSERT_TRUE(cau_progress_fits(record, size, 3, 0));
    CU_ASSERT_FALSE(cau_progress_fits(record, size, 3, 6));
    CU_ASSERT_FALSE(cau_progress_fits(record, size, 4, 5));
    core->state = CAU_RUN_RESTING;
    core->lock.want.phase = CAU_LOCK_HELD;
    CU_ASSERT_STRING_EQUAL(readable(record, cau_progress(core, record, size)), "42 0 0 1 0 0");
    core->lock.want.phase = CAU_LOCK_FREE;
    CU_ASSERT_STRING_EQUAL(readable(record, cau_progress(core, record, size)), "42 0 0 1 1 1");
    core->rest_why = CAU_WHY_WINDOW_CLOSED;
    core->paused = true;
    core->stop_why = CAU_WHY_STOP_AFTER;
    core->plan.nodes_digest = 0;
    CU_ASSERT_STRING_EQUAL(readable(record, cau_progress(core, record, size)), "42 1 1 1 1 0");
    CU_ASSERT_STRING_EQUAL(readable(record, HEAD_SIZE_V1), "42 1 1 1 1 0");
    CU_ASSERT_STRING_EQUAL(readable(record, HEAD_SIZE_V1 - 1), "0 0 0 0 0 0");
    CU_ASSERT_STRING_EQUAL(readable(NULL, size), "0 0 0 0 0 0");
    record[0] = 'X';
    CU_ASSERT_STRING_EQUAL(readable(record, size), "0 0 0 0 0 0");
    CU_ASSERT_EQUAL(cau_progress(core, record, size - 1), size);
    CU_ASSERT_EQUAL(record[0], 'X');
    puppet_done(&p);
}

/* Each flag of a node reaches a successor, and no other one with it. */
static void flags_of_a_node_survive_a_take_over(void)
{
    static const size_t flags[] = {
#define STORED_FLAG(name, bit) offsetof(struct cau_node, stored.name),
#include "core/stored_flags.def"
    };
    uint8_t record[1024];
    for (size_t set = 0; set < COUNT(flags); set++) {
        puppet_default(&p, 3);
        puppet_init(&p);
        ((bool *)cau_node_at(p.core, 1))[flags[set]] = true;
        size_t size = cau_progress(p.core, record, sizeof record);
        puppet_done(&p);
        puppet_init(&p);
        CU_ASSERT_TRUE(cau_load_progress(p.core, record, size));
        for (size_t i = 0; i < COUNT(flags); i++) {
            CU_ASSERT_EQUAL(((bool *)cau_node_at(p.core, 1))[flags[i]], i == set);
        }
        puppet_done(&p);
    }
}

static void a_record_that_does_not_fit_is_not_taken_over(void)
{
    uint8_t record[1024];
    puppet_default(&p, 3);
    p.plan.nodes_digest = 5;
    puppet_init(&p);
    cau_node_at(p.core, 0)->restarts = 70000;
    size_t size = cau_progress(p.core, record, sizeof record);
    CU_ASSERT_TRUE(cau_load_progress(p.core, record, size));
    CU_ASSERT_EQUAL(cau_node_at(p.core, 0)->restarts, UINT16_MAX);
    CU_ASSERT_FALSE(cau_load_progress(p.core, record, size - 1));
    p.core->plan.nodes_digest = 6;
    CU_ASSERT_FALSE(cau_load_progress(p.core, record, size));
    p.core->plan.nodes_digest = 5;
    record[4] = CAU_PROGRESS_VERSION + 1;
    CU_ASSERT_FALSE(cau_load_progress(p.core, record, size));
    puppet_done(&p);
}

/* SPEC 4.7: the first node has left, and another has joined. */
static void rows_are_matched_by_name(void)
{
    uint8_t record[1024];
    puppet_default(&p, 3);
    p.plan.nodes_digest = 5;
    for (uint32_t i = 0; i < 3; i++) {
        p.plan_nodes[i].name_digest = 10 + i;
    }
    puppet_init(&p);
    for (uint32_t i = 0; i < 3; i++) {
        cau_node_at(p.core, i)->restarts = 1 + i;
    }
    size_t size = cau_progress(p.core, record, sizeof record);
    puppet_done(&p);
    p.plan.nodes_digest = 6;
    for (uint32_t i = 0; i < 3; i++) {
        p.plan_nodes[i].name_digest = 11 + i;
    }
    puppet_init(&p);
    CU_ASSERT_TRUE(cau_load_progress(p.core, record, size));
    CU_ASSERT_EQUAL(cau_node_at(p.core, 0)->restarts, 2);
    CU_ASSERT_EQUAL(cau_node_at(p.core, 1)->restarts, 3);
    CU_ASSERT_EQUAL(cau_node_at(p.core, 2)->restarts, 0);
    puppet_done(&p);
}

/* A record of version 2 lacks the last four bytes of its head and of each row. */
static void version_2_is_read_for_the_same_nodes(void)
{
    uint8_t record[1024], old[1024];
    puppet_default(&p, 3);
    p.plan.nodes_digest = 5;
    p.plan.selection_digest = 7;
    p.plan_nodes[0].name_digest = 10;
    puppet_init(&p);
    cau_node_at(p.core, 2)->restarts = 4;
    size_t size = cau_progress(p.core, record, sizeof record);
    CU_ASSERT_EQUAL(cau_progress_selection(record, size), 7);
    memcpy(old, record, HEAD_SIZE_V2);
    old[VERSION_AT] = 2;
    for (size_t i = 0; i < 3; i++) {
        memcpy(old + cau_progress_row_offset(2, i), record + cau_progress_row_offset(3, i),
               ROW_SIZE_V2);
    }
    size = cau_progress_row_offset(2, 3);
    CU_ASSERT_EQUAL(cau_progress_selection(old, size), 0);
    CU_ASSERT_TRUE(cau_load_progress(p.core, old, size));
    CU_ASSERT_EQUAL(cau_node_at(p.core, 2)->restarts, 4);
    p.core->plan.nodes_digest = 6;
    CU_ASSERT_FALSE(cau_load_progress(p.core, old, size));
    puppet_done(&p);
}

/* SPEC 4.9 */
static void only_a_resting_record_may_follow_another(void)
{
    uint8_t both[2048];
    puppet_default(&p, 3);
    puppet_init(&p);
    size_t size = cau_progress(p.core, both, sizeof both);
    cau_progress(p.core, both + size, size);
    CU_ASSERT_EQUAL(cau_progress_find_waiting(both, 2 * size), 2 * size);
    CU_ASSERT_FALSE(cau_load_progress(p.core, both, 2 * size));
    p.core->state = CAU_RUN_RESTING;
    cau_progress(p.core, both + size, size);
    CU_ASSERT_EQUAL(cau_progress_find_waiting(both, 2 * size), size);
    CU_ASSERT_TRUE(cau_load_progress(p.core, both, 2 * size));
    puppet_done(&p);
}

static bool is_taken_over(void)
{
    uint8_t record[1024];
    memset(record, 0xff, sizeof record); /* no valid row follows the last */
    bool taken = cau_load_progress(p.core, record, cau_progress(p.core, record, sizeof record));
    puppet_done(&p);
    return taken;
}

#define NODE (*cau_node_at(p.core, 2))
#define RANGE(member, last_good, first_bad)                                                        \
    puppet_init(&p);                                                                               \
    (member) = (last_good);                                                                        \
    CU_ASSERT_TRUE(is_taken_over());                                                               \
    puppet_init(&p);                                                                               \
    (member) = (first_bad);                                                                        \
    CU_ASSERT_FALSE(is_taken_over())

/* SPEC 4.2 */
static void a_record_with_a_value_out_of_range_is_damaged(void)
{
    const cau_msec far = INT64_C(1) << 48;
    puppet_default(&p, 3);
    RANGE(p.core->start, 0, -1);
    RANGE(p.core->start, far, far + 1);
    RANGE(p.core->stop_why, CAU_WHYS - 1, CAU_WHYS);
    RANGE(NODE.error, CAU_WHYS - 1, CAU_WHYS);
    RANGE(NODE.error, CAU_WHY_NONE, CAU_WHY_EXCLUDED);
    RANGE(NODE.intent, CAU_INTENT_RESUME, CAU_INTENT_RESUME + 1);
    RANGE(NODE.status, CAU_STATUS_CANCELED, CAU_STATUS_CANCELED + 1);
    RANGE(NODE.boot, CAU_BOOT_CUSTOM, CAU_BOOT_CUSTOM + 1);
    RANGE(NODE.soft, CAU_SOFT_BYPASSED, CAU_SOFT_BYPASSED + 1);
    RANGE(NODE.first_suspended_at, CAU_NEVER, -1);
    RANGE(NODE.suspended_at, CAU_NEVER, far + 1);
    RANGE(NODE.suspended_ms, -far, -far - 1);
    RANGE(NODE.suspended_ms, far, far + 1);
}

/* A row begins with class (waiting, out, done), intent, status and reason. Flag 64 in its ninth
 * byte says that a restart was commanded. */
static void a_record_with_an_impossible_row_is_damaged(void)
{
    static const struct {
        uint8_t row[ROW_SIZE_V1 + 8];
        bool valid;
    } rows[] = {
        {{0, CAU_INTENT_NONE}, true},
        {{0, CAU_INTENT_SUSPEND}, false},
        {{1, CAU_INTENT_SUSPEND}, true},
        {{1, CAU_INTENT_NONE}, false},
        {{1, CAU_INTENT_NONE, [ROW_SIZE_V1 + 1] = CAU_REBOOT_ORDERED}, true},
        {{1, CAU_INTENT_NONE, [ROW_SIZE_V1] = CAU_OUT_OURS}, true},
        {{1, CAU_INTENT_NONE, [ROW_SIZE_V1] = CAU_OUT_LEFT + 1}, false},
        {{[ROW_SIZE_V1 + 1] = CAU_REBOOT_PROVED + 1}, false},
        {{[ROW_SIZE_V1 + 2] = CAU_NEED_POSTPONED + 1}, false},
        {{[ROW_SIZE_V1 + 4] = CAU_WATCH_LOST + 1}, false},
        {{[ROW_SIZE_V1 + 6] = CAU_WHYS}, false},
        {{2, CAU_INTENT_NONE, CAU_STATUS_FAILED, CAU_WHYS - 1}, true},
        {{2, CAU_INTENT_NONE, CAU_STATUS_FAILED, CAU_WHYS}, false},
        {{3}, false},
    };
    uint8_t record[1024];
    puppet_default(&p, 3);
    for (size_t i = 0; i < COUNT(rows); i++) {
        puppet_init(&p);
        size_t size = cau_progress(p.core, record, sizeof record);
        memcpy(record + HEAD_SIZE, rows[i].row, sizeof rows[i].row);
        CU_ASSERT_EQUAL(cau_load_progress(p.core, record, size), rows[i].valid);
        puppet_done(&p);
    }
}

static void only_changed_rows_are_written_again(void)
{
    uint8_t record[1024];
    struct cau_progress_renewed renewed = {0};
    puppet_default(&p, 3);
    puppet_init(&p);
    cau_progress_again(p.core, record, sizeof record, &renewed);
    CU_ASSERT(renewed.since == 0 && renewed.row_count == 3);
    cau_recount(p.core, &NODE);
    cau_progress_again(p.core, record, sizeof record, &renewed);
    CU_ASSERT(renewed.since != 0 && renewed.row_count == 1);
    CU_ASSERT_EQUAL(renewed.rows[0], renewed.head + 2 * renewed.row_size);
    puppet_done(&p);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"limits of the policy", limits_of_the_policy},
        {"limits of the plan", limits_of_the_plan},
        {"a refused plan", a_refused_plan_makes_no_core},
        {"order", nodes_are_sorted_by_each_criterion},
        {"deferring a node", a_node_follows_others_as_far_as_the_given_order_allows},
        {"timers", timers_fire_in_order},
        {"digest", the_digest_covers_the_state_and_not_the_tally},
        {"head of a progress record", the_head_of_a_progress_record},
        {"flags of a node", flags_of_a_node_survive_a_take_over},
        {"a record that does not fit", a_record_that_does_not_fit_is_not_taken_over},
        {"rows are matched by name", rows_are_matched_by_name},
        {"version 2", version_2_is_read_for_the_same_nodes},
        {"a waiting run's record", only_a_resting_record_may_follow_another},
        {"values out of range", a_record_with_a_value_out_of_range_is_damaged},
        {"impossible rows", a_record_with_an_impossible_row_is_damaged},
        {"changed rows", only_changed_rows_are_written_again},
    };
    return UNIT_MAIN("core: parts", tests);
}
