/* What the core is given of a scenario: plans, ids, the digest of a policy; whether transfers
 * contend. */
#include "scenarios/format/plan.h"
#include "tests/unit/scenarios/scenario_text.h"

#include <errno.h>
#include <stdlib.h>

static bool same_guid(struct cau_guid a, struct cau_guid b)
{
    return a.hi == b.hi && a.lo == b.lo;
}

static void test_plan(void)
{
    struct scenario *s = must_read(
        "{\"caucus\": 1, \"cluster\": {\"name\": \"c\", \"lock_settle\": \"1.5ms\","
        " \"quorum\": {\"witness\": {\"algorithm\": \"ffsplit\", \"votes\": 1}}},"
        " \"sites\": 2, \"nodes\": [{\"name\": \"z\"}, {\"name\": \"m\", \"conflict_groups\": [0, "
        "3]},"
        " {\"name\": \"a\", \"site\": \"site2\"}, {\"name\": \"b\"}],"
        " \"plugins\": [{\"name\": \"P\"}, {\"name\": \"Q\", \"live\": true}],"
        " \"updates\": [{\"id\": \"u\", \"description\": \"d\"}, {\"id\": \"v\", \"plugin\": "
        "\"Q\", \"nodes\": [\"a\"]}],"
        " \"policy\": {\"cau_plugin_name\": [\"Q\", \"P\", \"Q\"], \"node_order\": [\"m\", \"z\"],"
        " \"site_aware_updating_order\": [\"site2\"], \"exclude\": [\"b\"]}}");
    const char *name, *title, *description;
    struct scenario_plan p;
    char *why = NULL;

    CU_ASSERT_EQUAL_FATAL(scenario_plan_init(&p, s, 0, 1, &why), 0);
    CU_ASSERT_EQUAL(p.plan.votes_configured, 5);
    CU_ASSERT_EQUAL(p.plan.tie_breaker, 0);
    CU_ASSERT_EQUAL(p.plan.lock_settle_ms, 2);
    CU_ASSERT_EQUAL(p.plan.mode, CAU_MODE_RUN);
    CU_ASSERT_EQUAL(p.nodes[0].name_rank, 3);
    CU_ASSERT_EQUAL(p.nodes[2].name_rank, 0);
    CU_ASSERT_EQUAL(p.nodes[1].order, 0);
    CU_ASSERT_EQUAL(p.nodes[0].order, 1);
    CU_ASSERT_EQUAL(p.nodes[2].order, CAU_UNORDERED);
    CU_ASSERT_EQUAL(p.nodes[2].site_order, 0);
    CU_ASSERT_EQUAL(p.nodes[0].site_order, CAU_UNORDERED);
    CU_ASSERT_EQUAL(p.nodes[1].conflict_groups, 9);
    CU_ASSERT_TRUE(p.nodes[3].excluded);
    CU_ASSERT_FALSE(p.nodes[0].excluded);
    CU_ASSERT_EQUAL(p.plan.plugin_count, 3);
    CU_ASSERT_STRING_EQUAL(p.names.plugins[0], "Q");
    CU_ASSERT_STRING_EQUAL(p.names.plugins[2], "Q (2)");
    CU_ASSERT_EQUAL(p.plugin_of[1], 0);
    CU_ASSERT_EQUAL(p.plugin_of[2], 1);
    CU_ASSERT_TRUE(p.plan.plugins[2].live);
    CU_ASSERT_EQUAL(p.plan.max_updates_total, 4 + 1 + 1 + CAU_STEP_HEADROOM);
    p.names.update(&p.names, scenario_update_id("u"), &name, &title, &description);
    CU_ASSERT_STRING_EQUAL(name, "u");
    CU_ASSERT_STRING_EQUAL(description, "d");
    p.names.update(&p.names, 12345, &name, &title, &description);
    CU_ASSERT_STRING_EQUAL(title, "");
    scenario_plan_done(&p);

    s->options.policy.max_failed_nodes = 4; /* what no file can say */
    s->coordinators[0].options.policy.max_failed_nodes = 4;
    s->coordinators[0].options.max_failed_nodes_given = true;
    CU_ASSERT_EQUAL(scenario_plan_init(&p, s, 0, 1, &why), -EINVAL);
    CU_ASSERT_STRING_EQUAL(why, "max_failed_nodes: must be 0..3 with 4 nodes, is 4");
    free(why);
    scenario_free(s);
}

static void test_ids(void)
{
    struct scenario *s =
        must_read("{" SMALL ", \"coordinators\": [{\"name\": \"a\"}, {\"name\": \"b\"},"
                  " {\"name\": \"c\", \"resumes\": \"a\"}]}");
    struct scenario_plan p[3], other;
    char *why = NULL;

    for (uint32_t c = 0; c < 3; c++) {
        CU_ASSERT_EQUAL_FATAL(scenario_plan_init(&p[c], s, c, 7, &why), 0);
    }
    CU_ASSERT_EQUAL_FATAL(scenario_plan_init(&other, s, 0, 8, &why), 0);
    CU_ASSERT_FALSE(same_guid(p[0].plan.run, p[0].plan.orchestrator));
    CU_ASSERT_FALSE(same_guid(p[0].plan.run, p[1].plan.run));
    CU_ASSERT_FALSE(same_guid(p[0].plan.run, p[2].plan.run));
    CU_ASSERT_FALSE(same_guid(p[0].plan.orchestrator, p[1].plan.orchestrator));
    CU_ASSERT_TRUE(same_guid(p[0].plan.orchestrator, p[2].plan.orchestrator));
    CU_ASSERT_FALSE(same_guid(p[0].plan.run, other.plan.run));
    CU_ASSERT_EQUAL(p[0].plan.policy_digest, p[1].plan.policy_digest);
    CU_ASSERT_EQUAL(p[0].plan.run.hi >> 12 & 15, 4);
    for (uint32_t c = 0; c < 3; c++) {
        scenario_plan_done(&p[c]);
    }
    scenario_plan_done(&other);
    scenario_free(s);
}

static void test_policy_digest(void)
{
    static const struct {
        const char *policy;
        bool differs;
    } all[] = {
        {"\"max_retries_per_node\": 3", false}, {"\"force\": true", false},
        {"\"reason\": \"CVE\"", false},         {"\"max_retries_per_node\": 4", true},
        {"\"exclude\": [\"node1\"]", true},     {"\"force_pause_no_drain\": true", true},
    };
    uint64_t plain = 0;

    for (size_t i = 0; i < sizeof all / sizeof all[0]; i++) {
        char *text = NULL, *why = NULL;
        struct scenario_plan p;
        struct scenario *s;

        if (asprintf(&text, "{" SMALL ", \"policy\": {%s}}", all[i].policy) < 0) {
            abort();
        }
        s = must_read(text);
        CU_ASSERT_EQUAL_FATAL(scenario_plan_init(&p, s, 0, 1, &why), 0);
        plain = i == 0 ? p.plan.policy_digest : plain;
        CU_ASSERT_EQUAL(p.plan.policy_digest != plain, all[i].differs);
        scenario_plan_done(&p);
        scenario_free(s);
        free(text);
    }
}

static void test_contended(void)
{
    static const struct {
        const char *members;
        bool contended;
    } all[] = {
        {"\"updates\": [{\"id\": \"u\"}]", false},
        {"\"updates\": [{\"id\": \"u\", \"size\": 1}]", true},
        {"\"updates\": [{\"id\": \"u\", \"size\": 1}], \"network\": {\"sharing\": \"none\"}",
         false},
        {"\"updates\": [{\"id\": \"u\", \"size\": 1, \"nodes\": [\"node1\"]}]", false},
        {"\"updates\": [{\"id\": \"u\", \"size\": 1, \"nodes\": [\"node1\"]},"
         " {\"id\": \"v\", \"size\": 1, \"nodes\": [\"node1\"]}]",
         false},
        {"\"updates\": [{\"id\": \"u\", \"size\": 1, \"nodes\": [\"node1\"]},"
         " {\"id\": \"v\", \"size\": 1, \"nodes\": [\"node2\"]}]",
         true},
        {"\"roles\": [{\"name\": \"r\", \"node\": \"node1\", \"size\": 1}]", false},
        {"\"roles\": [{\"name\": \"r%\", \"node\": \"node1\", \"size\": 1, \"count\": 2}]", true},
        {"\"roles\": [{\"name\": \"r\", \"node\": \"node1\", \"size\": 1}],"
         " \"coordinators\": [{\"name\": \"a\"}, {\"name\": \"b\"}]",
         true},
    };

    for (size_t i = 0; i < sizeof all / sizeof all[0]; i++) {
        char *text = NULL;
        const char *why;
        struct scenario *s;

        if (asprintf(&text, "{" SMALL ", %s}", all[i].members) < 0) {
            abort();
        }
        s = must_read(text);
        CU_ASSERT_EQUAL(scenario_contended(s, &why), all[i].contended);
        scenario_free(s);
        free(text);
    }
}

/* [SPEC 9.9] */
static void test_services(void)
{
    struct scenario *s = must_read(
        "{" SMALL ", \"measured\": {}, \"other_services\": [\"idle\"], \"roles\": ["
        "{\"name\": \"pg\", \"node\": \"node1\", \"clone\": true, \"promoted\": true},"
        "{\"name\": \"lone\", \"node\": \"node1\", \"clone\": true},"
        "{\"name\": \"pg@2\", \"node\": \"node2\", \"clone\": true},"
        "{\"name\": \"g\", \"node\": \"node3\", \"members\": [\"ip\"], \"timeout\": \"3h\"}],"
        " \"policy\": {\"resume_limit\": \"7m\", \"may_stop\": [\"ip\", \"idle\"]}}");
    struct scenario_plan p;
    char *why = NULL;

    CU_ASSERT_EQUAL_FATAL(s->service_count, 3);
    CU_ASSERT(s->services[0].role_count == 2 && s->services[0].guarded && s->roles[2].service == 0);
    CU_ASSERT_FALSE(s->services[1].guarded);
    CU_ASSERT(scenario_service_is_named(s, 2, s->options.may_stop, s->options.may_stop_count));
    CU_ASSERT_EQUAL_FATAL(scenario_plan_init(&p, s, 0, 1, &why), 0);
    CU_ASSERT_STRING_EQUAL(cau_name_service(&p.names, cau_service_id("ip")), "ip");
    CU_ASSERT_EQUAL(p.plan.policy.drain_limit_ms, 3 * 3600000);
    CU_ASSERT_EQUAL(p.plan.policy.recover_limit_ms, 3 * 3600000);
    CU_ASSERT_EQUAL(p.plan.policy.resume_limit_ms, 7 * 60000);
    uint64_t digest = p.plan.policy_digest;

    scenario_plan_done(&p);
    s->roles[3].timeout = 0; /* the cluster's timeouts are no part of the policy */
    CU_ASSERT_EQUAL_FATAL(scenario_plan_init(&p, s, 0, 1, &why), 0);
    CU_ASSERT_EQUAL(p.plan.policy_digest, digest);
    scenario_plan_done(&p);
    s->coordinators[0].options.policy.min_spare_votes = 1;
    CU_ASSERT_EQUAL_FATAL(scenario_plan_init(&p, s, 0, 1, &why), 0);
    CU_ASSERT_NOT_EQUAL(p.plan.policy_digest, digest);
    scenario_plan_done(&p);
    s->coordinators[0].options.policy.min_spare_votes = 0;
    s->coordinators[0].options.policy.stop_stack = CAU_STOP_STACK_NEVER;
    CU_ASSERT_EQUAL_FATAL(scenario_plan_init(&p, s, 0, 1, &why), 0);
    CU_ASSERT_NOT_EQUAL(p.plan.policy_digest, digest);
    scenario_plan_done(&p);
    scenario_free(s);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"plan", test_plan},
        {"ids", test_ids},
        {"policy digest", test_policy_digest},
        {"services", test_services},
        {"contended", test_contended},
    };
    return UNIT_MAIN("plans of scenarios", tests);
}
