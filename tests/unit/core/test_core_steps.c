/* What scripts cannot reach: odd events, a step's buffer that runs full, very many updates, and the
 * bookkeeping behind the progress record. */
#include "core/progress.h"
#include "core/run/run.h"
#include "tests/lib/puppet.h"
#include "tests/lib/unit.h"

static struct puppet p;

static void run_for(cau_msec time)
{
    puppet_init(&p);
    puppet_event(&p, CAU_EV_START);
    puppet_run(&p, p.now + time);
}

static void results_of_no_operation_change_nothing(void)
{
    static const uint64_t ids[] = {0, 99u << 16 | 3, 99u << 16 | 0xFFFE, 99u << 16 | 0xFFFF};
    puppet_default(&p, 3);
    run_for(40000);
    puppet_event(&p, CAU_EV_TICK);
    uint64_t digest = cau_digest(p.core);
    for (size_t i = 0; i < COUNT(ids); i++) {
        puppet_result(&p, ids[i], i == 1 ? CAU_RC_STALE : CAU_RC_OK);
        CU_ASSERT_EQUAL(cau_digest(p.core), digest);
    }
    puppet_done(&p);
}

static void nothing_happens_before_the_start_or_after_the_end(void)
{
    puppet_default(&p, 3);
    puppet_init(&p);
    puppet_view(&p);
    CU_ASSERT_EQUAL(cau_deadline(p.core), CAU_NEVER);
    p.now += 2 * CAU_OBSERVE_MS;
    puppet_event(&p, CAU_EV_TICK);
    puppet_event(&p, CAU_EV_TAKEOVER);
    CU_ASSERT_EQUAL(p.actions[CAU_ACT_OBSERVE], 0);
    puppet_start(&p);
    uint64_t digest = cau_digest(p.core);
    p.facts[0].member = false;
    puppet_view(&p);
    CU_ASSERT_EQUAL(cau_digest(p.core), digest);
    CU_ASSERT_EQUAL(cau_deadline(p.core), CAU_NEVER);
    puppet_done(&p);
}

/* SPEC 5.3 */
static void observers_must_agree_on_ring_and_quorum(void)
{
    puppet_default(&p, 3);
    puppet_init(&p);
    for (unsigned differ = 0; differ < 4; differ++) {
        struct cau_view view = {.observer_count = 2,
                                .observers = {{7, 0, true}, {7 + (differ & 1), 1, differ < 2}}};
        cau_take_view(p.core, &view);
        CU_ASSERT_EQUAL(p.core->settled, differ == 0);
    }
    puppet_done(&p);
}

static void changed_votes_are_counted_anew(void)
{
    struct cau_quorum_facts facts;
    uint32_t lost, away;
    puppet_default(&p, 3);
    puppet_init(&p);
    struct cau_node *first = cau_node_at(p.core, 0), *second = cau_node_at(p.core, 1);
    first->stored.out = CAU_OUT_OURS;
    cau_activate(p.core, first);
    for (uint16_t round = 0; round < 6; round++) {
        uint16_t votes = p.facts[0].votes = round % 3 == 1 ? 2 : 1;
        bool member = p.facts[0].member = round < 3;
        cau_take_view(p.core,
                      &(struct cau_view){.observer_count = 1, .nodes = p.facts, .node_count = 3});
        cau_guard_facts(p.core, &facts);
        CU_ASSERT_EQUAL(facts.equal_votes, votes == 1);
        cau_tally_others(p.core, second, CAU_COUNT_OUT, &lost, &away);
        CU_ASSERT(lost == (member ? votes : 0u) && away == (member ? 0u : votes));
        cau_tally_others(p.core, first, CAU_COUNT_OUT, &lost, &away);
        CU_ASSERT(lost == 0 && away == 0);
    }
    puppet_done(&p);
}

/* ---- a full buffer ---- */

/* Lets the run go on with room for `room` actions, and returns how many it used. */
static uint32_t advance_with_room(uint32_t room)
{
    struct cau_actions actions = {.list = p.buffer, .capacity = room};
    cau_run_advance(p.core, &actions);
    return actions.count;
}

static void work_waits_for_room_in_the_buffer(void)
{
    for (unsigned kind = 0; kind < 4; kind++) {
        puppet_default(&p, 1);
        p.plan.mode = kind == 1 ? CAU_MODE_WHAT_IF : CAU_MODE_RUN;
        run_for(1000);
        struct cau_core *core = p.core;
        struct cau_node *node = cau_node_at(core, 0);
        core->state = CAU_RUN_UPDATING;
        node->state = CAU_NODE_WAITING;
        node->epoch.plugin_op[0] = 0;
        node->epoch.first_scan &= kind != 1; /* a dry run judges a node after its scan */
        core->gates_owed = node->stored.gates_owed = kind == 2;
        if (kind == 3) { /* a result is owed */
            node->state = CAU_NODE_FAILED;
            node->local.result_owed = true;
            core->owed_count = core->done_count = 1;
            cau_activate(core, node);
        }
        CU_ASSERT_EQUAL(advance_with_room(CAU_STEP_HEADROOM - 1), 0);
        CU_ASSERT_EQUAL(cau_deadline(core), core->now);
        CU_ASSERT_NOT_EQUAL(advance_with_room(CAU_STEP_HEADROOM), 0);
        puppet_done(&p);
    }
}

/* SPEC 4.4 */
static void recovery_keeps_room_for_its_report(void)
{
    puppet_default(&p, 3);
    p.plan.mode = CAU_MODE_RECOVER;
    p.facts[0].standby = p.facts[1].standby = CAU_STANDBY_OURS;
    run_for(30);
    struct cau_actions actions = {.list = p.buffer, .capacity = 4};
    cau_run_end_recovery(p.core, &actions);
    CU_ASSERT_EQUAL(actions.count, 4);
    CU_ASSERT_EQUAL(p.buffer[1].record.type, CAU_REC_NODE_RESULT);
    CU_ASSERT_EQUAL(p.buffer[2].record.type, CAU_REC_CLUSTER_RESULT);
    puppet_done(&p);
}

/* ---- updates ---- */

static void prepare_for_updates(uint32_t most)
{
    puppet_default(&p, 1);
    p.plan.plugin_count = 2;
    p.plan.max_updates_per_node = p.plan.max_updates_total = most;
    p.plan.max_actions_per_step = 2 * (most + CAU_STEP_HEADROOM);
    puppet_init(&p);
}

enum report { SCAN, STAGE, INSTALL };

/* Returns the number of records, or -1 for too many updates. */
static int report(enum report kind, uint8_t plugin, const struct cau_update *updates,
                  uint32_t count)
{
    struct cau_actions actions = {.list = p.buffer, .capacity = p.plan.max_actions_per_step};
    struct cau_result result = {.updates = updates, .update_count = count};
    struct cau_node *node = cau_node_at(p.core, 0);
    if (kind != SCAN) {
        cau_take_outcomes(p.core, node, plugin, &result, kind == STAGE, &actions);
    } else if (!cau_take_scan(p.core, node, plugin, &result, &actions)) {
        return -1;
    }
    return (int)actions.count;
}

/* Beyond the default bound the rows no longer fit the hash table. */
static void updates_are_found_with_and_without_the_index(void)
{
    static struct cau_update updates[CAU_UPDATES_PER_NODE_DEFAULT + 1];
    for (uint32_t count = 3; count <= COUNT(updates); count += COUNT(updates) - 3) {
        for (uint32_t i = 0; i < count; i++) {
            updates[i] = (struct cau_update){.id = i < 3 ? 1 + i : 1}; /* the rest are repeats */
        }
        prepare_for_updates(count + 3);
        CU_ASSERT_EQUAL(report(SCAN, 0, updates, count), 3);
        CU_ASSERT_EQUAL(report(SCAN, 0, updates, count), 0);
        CU_ASSERT_EQUAL(report(SCAN, 1, updates, count), 3);
        CU_ASSERT_EQUAL(cau_to_install(p.core, cau_node_at(p.core, 0), 1, UINT32_MAX), 3);
        puppet_done(&p);
    }
    prepare_for_updates(3);
    CU_ASSERT_EQUAL(report(SCAN, 0, updates, 4), -1);
    puppet_done(&p);
}

/* SPEC 5.8, 5.9, 9.8 */
static void what_each_outcome_leaves_of_an_upgrade(void)
{
    for (uint8_t outcome = CAU_UPDATE_SUCCEEDED; outcome <= CAU_UPDATE_CANCELED; outcome++) {
        struct cau_update update = {.id = 5, .feature_set = true, .cluster_stack = true};
        bool installed = outcome == CAU_UPDATE_SUCCEEDED, failed = outcome == CAU_UPDATE_FAILED;
        prepare_for_updates(4);
        p.core->plan.node_count = 2; /* the stack of an only node is never stopped */
        struct cau_node *node = cau_node_at(p.core, 0);
        report(SCAN, 0, &update, 1);
        update.outcome = CAU_UPDATE_SUCCEEDED;
        update.restart_required = true;
        report(STAGE, 0, &update, 1);
        CU_ASSERT_FALSE(cau_restart_wanted(node));
        update.outcome = outcome;
        report(INSTALL, 0, &update, 1);
        CU_ASSERT_EQUAL(node->stored.feature_installed, installed);
        CU_ASSERT_EQUAL(cau_feature_target(p.core, node), installed ? 0 : 5);
        CU_ASSERT_EQUAL(cau_installs_feature(p.core, node), !installed && !failed);
        CU_ASSERT_EQUAL(cau_install_stops_stack(p.core, node), !installed);
        report(SCAN, 0, NULL, 0);
        CU_ASSERT_EQUAL(cau_misses_feature(p.core, node), failed);
        puppet_done(&p);
    }
}

/* SPEC 3.2, 5.8 */
static void only_a_remembered_upgrade_that_succeeded_renews_a_node(void)
{
    for (unsigned bits = 0; bits < 8; bits++) {
        struct cau_update update = {.id = 5,
                                    .feature_set = bits & 1,
                                    .outcome = bits & 2 ? CAU_UPDATE_SUCCEEDED : CAU_UPDATE_FAILED};
        prepare_for_updates(4);
        cau_node_at(p.core, 0)->attempt.install_unknown = bits & 4;
        CU_ASSERT_EQUAL(report(SCAN, 0, &update, 1), 1);
        CU_ASSERT_EQUAL(cau_node_at(p.core, 0)->stored.feature_installed, bits == 7);
        puppet_done(&p);
    }
}

/* SPEC 3.2 */
static void a_remembered_success_replaces_an_earlier_failure(void)
{
    struct cau_update update = {.id = 5};
    uint32_t succeeded, failed;
    bool retryable;
    prepare_for_updates(4);
    report(SCAN, 0, &update, 1);
    update.outcome = CAU_UPDATE_FAILED;
    report(STAGE, 0, &update, 1);
    CU_ASSERT_EQUAL(report(SCAN, 0, &update, 1), 0);
    update.outcome = CAU_UPDATE_SUCCEEDED;
    CU_ASSERT_EQUAL(report(SCAN, 0, &update, 1), 1);
    CU_ASSERT_EQUAL(report(SCAN, 0, &update, 1), 0);
    cau_count_rows(p.core, cau_node_at(p.core, 0), &succeeded, &failed, &retryable);
    CU_ASSERT_EQUAL(succeeded, 1);
    CU_ASSERT_EQUAL(failed, 0);
    puppet_done(&p);
}

/* ---- progress ---- */

static void progress_is_renewed_by_the_rows_that_changed(void)
{
    enum { NODES = CAU_PROGRESS_ROWS + 2 };
    static struct cau_plan_node plan_nodes[NODES];
    uint8_t kept[4096], anew[4096];
    struct cau_progress_renewed renewed = {0};
    const char *why;
    puppet_default(&p, 3);
    p.plan.nodes = plan_nodes;
    p.plan.node_count = NODES;
    struct cau_core *core = malloc(cau_size(&p.plan));
    CU_ASSERT_EQUAL(cau_init(core, &p.plan, &why), 0);
    static const uint32_t changes[] = {1, 2, CAU_PROGRESS_ROWS, CAU_PROGRESS_ROWS + 1, 0, 3, 1};
    for (size_t round = 0; round < COUNT(changes); round++) {
        bool known = round != 0 && round != 5;
        for (uint32_t i = 0; i < changes[round]; i++) {
            cau_tally_step(core);
            cau_node_at(core, i)->restarts++;
            cau_recount(core, cau_node_at(core, i));
        }
        cau_tally_step(core);
        renewed.version += round == 5; /* the buffer missed a write */
        core->tally.written = true;
        size_t size = cau_progress_again(core, kept, sizeof kept, &renewed);
        CU_ASSERT_EQUAL(cau_progress(core, anew, sizeof anew), size);
        CU_ASSERT_EQUAL(memcmp(kept, anew, size), 0);
        CU_ASSERT_EQUAL(renewed.row_count, known ? changes[round] : NODES);
        CU_ASSERT_EQUAL(renewed.since != 0, known && changes[round] <= CAU_PROGRESS_ROWS);
    }
    core->state = CAU_RUN_UNLOCKING;
    CU_ASSERT_EQUAL(cau_progress(core, anew, sizeof anew), 0);
    core->state = CAU_RUN_REPORTING;
    core->plan.mode = CAU_MODE_RECOVER;
    CU_ASSERT_EQUAL(cau_progress(core, anew, sizeof anew), 0);
    free(core);
}

/* SPEC 4.7 */
static void a_second_reading_of_progress_replaces_the_first(void)
{
    uint8_t record[1024];
    puppet_default(&p, 3);
    p.plan_nodes[2].excluded = true;
    run_for(250000);
    size_t size = cau_progress(p.core, record, sizeof record);
    puppet_done(&p);
    puppet_init(&p);
    CU_ASSERT_TRUE(cau_load_progress(p.core, record, size));
    CU_ASSERT_EQUAL(puppet_state(&p, 0), CAU_NODE_SUCCEEDED);
    CU_ASSERT_EQUAL(puppet_state(&p, 2), CAU_NODE_EXCLUDED);
    CU_ASSERT_TRUE(p.core->some_success);
    CU_ASSERT_FALSE(cau_load_progress(p.core, NULL, 0));
    CU_ASSERT_EQUAL(puppet_state(&p, 0), CAU_NODE_WAITING);
    CU_ASSERT_EQUAL(p.core->active_count, 0);
    puppet_done(&p);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"results of no operation", results_of_no_operation_change_nothing},
        {"before the start, after the end", nothing_happens_before_the_start_or_after_the_end},
        {"two observers", observers_must_agree_on_ring_and_quorum},
        {"changed votes", changed_votes_are_counted_anew},
        {"a full buffer", work_waits_for_room_in_the_buffer},
        {"a full buffer in a recovery", recovery_keeps_room_for_its_report},
        {"very many updates", updates_are_found_with_and_without_the_index},
        {"outcomes of an upgrade", what_each_outcome_leaves_of_an_upgrade},
        {"a remembered upgrade", only_a_remembered_upgrade_that_succeeded_renews_a_node},
        {"a remembered retry", a_remembered_success_replaces_an_earlier_failure},
        {"renewed progress", progress_is_renewed_by_the_rows_that_changed},
        {"progress read twice", a_second_reading_of_progress_replaces_the_first},
    };
    return UNIT_MAIN("core: steps", tests);
}
