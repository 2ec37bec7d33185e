/* From what a live cluster's tools printed (tests/data/real) to a scenario; and which clusters are
 * refused, by whose name. The first argument is the top of the checkout. */
#include "core/util/file.h"
#include "core/util/text.h"
#include "real-backend/capture/scenario.h"
#include "tests/lib/unit.h"

#include <stdlib.h>
#include <string.h>

static const char *top = ".";
static char *apt[] = {"apt"};

struct sample {
    struct real_answer answer;
    struct cau_pool pool;
    char *text;
};

static const char totem[] = "runtime.config.totem.consensus (u32) = 1200\n"
                            "runtime.config.totem.token (u32) = 1000\n"
                            "runtime.config.totem.token_retransmit (u32) = 238\n";

static void open_sample(struct sample *sample, const char *quorum)
{
    char *path = xasprintf("%s/tests/data/real/idle.json", top), *why = NULL;
    struct wire_said said;
    size_t size = 0;
    *sample = (struct sample){0};
    sample->text = cau_read_file(path, &size, &why);
    CU_ASSERT_PTR_NOT_NULL_FATAL(sample->text);
    size = strcspn(sample->text, "\n");
    CU_ASSERT_TRUE_FATAL(wire_read_said(sample->text, size, &said, &sample->pool, &why));
    CU_ASSERT_EQUAL_FATAL(snapshot_read_look(&sample->answer.snapshot, &said.look, KIND_PACEMAKER),
                          0);
    sample->answer.totem = (char *)(uintptr_t)totem;
    sample->answer.quorum = (char *)(uintptr_t)quorum;
    sample->answer.nodelist = sample->answer.contact = (char *)(uintptr_t) "";
    free(path);
}

static void close_sample(struct sample *sample)
{
    snapshot_done(&sample->answer.snapshot);
    cau_pool_done(&sample->pool);
    free(sample->text);
}

static struct scenario *discover(struct sample *sample, char *const *plugins, uint32_t count)
{
    char *why = NULL;
    struct scenario *scenario = capture_scenario(&sample->answer, plugins, count, &why);
    if (scenario == NULL) {
        printf("\n  %s\n", why);
    }
    CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
    return scenario;
}

static void expect_refused(struct sample *sample, const char *sentence)
{
    char *why = NULL;
    CU_ASSERT_PTR_NULL(capture_scenario(&sample->answer, apt, 1, &why));
    CU_ASSERT_PTR_NOT_NULL_FATAL(why);
    if (strcmp(why, sentence) != 0) {
        printf("\n  expected %s\n  found    %s\n", sentence, why);
    }
    CU_ASSERT_STRING_EQUAL(why, sentence);
    free(why);
}

/* ---- tests ---------------------------------------------------------------------------------- */

static void test_recorded(void)
{
    struct sample sample;
    open_sample(&sample, "quorum.provider (str) = corosync_votequorum\n");
    sample.answer.snapshot.nodes[1].updating_suspended = true;
    struct scenario *scenario = discover(&sample, apt, 1);
    CU_ASSERT_STRING_EQUAL(scenario->cluster, sample.answer.snapshot.cluster_name);
    CU_ASSERT_EQUAL_FATAL(scenario->node_count, 3);
    for (uint32_t i = 0; i < 3; i++) {
        char name[8];
        snprintf(name, sizeof name, "node%u", i + 1);
        CU_ASSERT_STRING_EQUAL(scenario->nodes[i].name, name);
        CU_ASSERT_EQUAL(scenario->nodes[i].votes, 1);
        CU_ASSERT_TRUE(scenario->nodes[i].online);
        CU_ASSERT_FALSE(scenario->nodes[i].standby);
        CU_ASSERT_EQUAL(scenario->nodes[i].updating_suspended, i == 1);
        CU_ASSERT_TRUE(scenario->nodes[i].feature_set >= 3000000);
    }
    CU_ASSERT_TRUE(scenario->role_count >= 5);
    CU_ASSERT_EQUAL(scenario->lock_settle, INT64_C(4200000000));
    CU_ASSERT_EQUAL(scenario->detection, INT64_C(2200000000));
    CU_ASSERT_EQUAL(scenario->quorum.device, CAU_QUORUM_DEVICE_NONE);
    CU_ASSERT_EQUAL(scenario->plugin_count, 1);
    CU_ASSERT_TRUE(scenario->pre.present && scenario->post.present);
    /* what is written down of it reads back the same */
    char *text = scenario_write(scenario), *why = NULL;
    struct scenario *again = scenario_read(text, strlen(text), NULL, &why);
    CU_ASSERT_PTR_NOT_NULL_FATAL(again);
    char *text_again = scenario_write(again);
    CU_ASSERT_STRING_EQUAL(text, text_again);
    free(text);
    free(text_again);
    scenario_free(again);
    scenario_free(scenario);
    close_sample(&sample);
}

static void test_quorum(void)
{
    struct sample sample;
    open_sample(&sample, "quorum.device.model (str) = net\n"
                         "quorum.device.net.algorithm (str) = ffsplit\n"
                         "quorum.device.net.host (str) = 10.77.0.2\n"
                         "quorum.device.votes (u32) = 1\n"
                         "quorum.last_man_standing (u8) = 0\n"
                         "quorum.provider (str) = corosync_votequorum\n"
                         "quorum.wait_for_all (u8) = 1\n");
    struct scenario *scenario = discover(&sample, apt, 1);
    CU_ASSERT_EQUAL(scenario->quorum.device, CAU_QUORUM_DEVICE_FFSPLIT);
    CU_ASSERT_EQUAL(scenario->quorum.device_votes, 1);
    CU_ASSERT_EQUAL(scenario->quorum.wait_for_all, CAU_QUORUM_ON);
    CU_ASSERT_FALSE(scenario->quorum.last_man_standing);
    CU_ASSERT_EQUAL(scenario->quorum.expected_votes, 0);
    scenario_free(scenario);
    close_sample(&sample);
    open_sample(&sample, "quorum.expected_votes (u32) = 3\nquorum.two_node (u8) = 0\n"
                         "quorum.auto_tie_breaker (u8) = 1\n");
    scenario = discover(&sample, apt, 1);
    CU_ASSERT_EQUAL(scenario->quorum.expected_votes, 3);
    CU_ASSERT_TRUE(scenario->quorum.auto_tie_breaker);
    CU_ASSERT_EQUAL(scenario->quorum.wait_for_all, CAU_QUORUM_UNSET);
    scenario_free(scenario);
    sample.answer.snapshot.votes.expected = 5; /* as after `corosync-quorumtool -e 5` */
    scenario = discover(&sample, apt, 1);
    CU_ASSERT_EQUAL(scenario->quorum.expected_votes, 5);
    scenario_free(scenario);
    close_sample(&sample);
}

/* auto_tie_breaker_node as Corosync reads it: ids up to what is none, and unknown ones count for
 * nothing. The nodes' ids are 1, 2 and 3. */
static void test_tie_breaker(void)
{
    static const struct {
        const char *node;
        bool on;
        uint32_t tie, breaker;
    } cases[] = {
        {"lowest", true, CAU_QUORUM_TIE_LOWEST, 0},    {"highest", true, CAU_QUORUM_TIE_HIGHEST, 2},
        {"9 3 2", true, CAU_QUORUM_TIE_LISTED, 2},     {"2 x 1", true, CAU_QUORUM_TIE_LISTED, 1},
        {"somebody", false, CAU_QUORUM_TIE_LOWEST, 0}, {"7", false, CAU_QUORUM_TIE_LOWEST, 0},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct sample sample;
        char quorum[200];
        snprintf(quorum, sizeof quorum,
                 "quorum.auto_tie_breaker (u8) = 1\nquorum.wait_for_all (u8) = 1\n"
                 "quorum.auto_tie_breaker_node (str) = %s\n",
                 cases[i].node);
        open_sample(&sample, quorum);
        struct scenario *scenario = discover(&sample, apt, 1);
        CU_ASSERT_EQUAL(scenario->quorum.auto_tie_breaker, cases[i].on);
        CU_ASSERT_EQUAL(scenario->tie, cases[i].tie);
        CU_ASSERT_EQUAL(scenario_tie_breaker(scenario), cases[i].breaker);
        scenario_free(scenario);
        close_sample(&sample);
    }
}

static void replace(char **text, const char *with)
{
    free(*text);
    *text = strdup(with);
}

/* Sites, ids in another order than the CIB's, a plug-in that is named twice, a role's name that is
 * there twice. */
static void test_names(void)
{
    char *plugins[] = {"apt", "exec", "apt"};
    struct sample sample;
    open_sample(&sample, "");
    struct snapshot *snapshot = &sample.answer.snapshot;
    replace(&snapshot->nodes[0].site, "north");
    replace(&snapshot->nodes[0].id, "10");
    replace(&snapshot->nodes[1].site, "south");
    for (uint32_t i = 0; i < 2; i++) {
        replace(&snapshot->roles[i].id, "everywhere");
        replace(&snapshot->roles[i].node, "node2");
    }
    struct scenario *scenario = discover(&sample, plugins, 3);
    CU_ASSERT_STRING_EQUAL(scenario->nodes[2].name, snapshot->nodes[0].name);
    CU_ASSERT_EQUAL(scenario->site_count, 3);
    CU_ASSERT_STRING_EQUAL(scenario->sites[scenario->nodes[2].site].name, "north");
    CU_ASSERT_STRING_EQUAL(scenario->sites[0].name, "north");
    CU_ASSERT_EQUAL(scenario->plugin_count, 2);
    CU_ASSERT_STRING_EQUAL(scenario->roles[0].name, "everywhere");
    CU_ASSERT_STRING_EQUAL(scenario->roles[1].name, "everywhere@1");
    scenario_free(scenario);
    close_sample(&sample);
}

/* A remote node bars nobody who leaves it out: the plan says who does. */
static void test_remote(void)
{
    struct sample sample;
    open_sample(&sample, "");
    sample.answer.snapshot.nodes[2].facts.kind = CAU_KIND_REMOTE;
    struct scenario *scenario = discover(&sample, apt, 1);
    CU_ASSERT_EQUAL(scenario->nodes[1].kind, CAU_KIND_MEMBER);
    CU_ASSERT_EQUAL(scenario->nodes[2].kind, CAU_KIND_REMOTE);
    CU_ASSERT_EQUAL(scenario->nodes[2].votes, 0);
    scenario_free(scenario);
    close_sample(&sample);
}

static void test_refused(void)
{
    struct sample sample;
    open_sample(&sample, "");
    struct snapshot *snapshot = &sample.answer.snapshot;
    replace(&snapshot->nodes[1].name, "node two");
    expect_refused(&sample, "node \"node two\": its name may only have letters, digits and "
                            "._-+~:@, at most 255 characters");
    replace(&snapshot->nodes[1].name, "node2");
    replace(&snapshot->nodes[1].site, "\"north\"");
    struct scenario *quoted = discover(&sample, apt, 1);
    CU_ASSERT_STRING_EQUAL(quoted->sites[quoted->nodes[1].site].name, "~22north~22");
    scenario_free(quoted);
    replace(&snapshot->nodes[1].site, "");
    replace(&snapshot->cluster_name, "");
    expect_refused(&sample, "the cluster has no name; set the property cluster-name");
    replace(&snapshot->cluster_name, "c1");
    sample.answer.quorum = (char *)(uintptr_t) "quorum.device.model (str) = net\n";
    struct scenario *by_default = discover(&sample, apt, 1);
    CU_ASSERT_EQUAL(by_default->quorum.device, CAU_QUORUM_DEVICE_FFSPLIT);
    scenario_free(by_default);
    sample.answer.quorum = (char *)(uintptr_t) "quorum.device.model (str) = net\n"
                                               "quorum.device.net.algorithm (str) = 2nodelms\n";
    expect_refused(&sample, "quorum.device.net.algorithm: only ffsplit and lms are "
                            "supported, is 2nodelms");
    close_sample(&sample);
}

/* One machine without Pacemaker is a cluster of one, called like itself. */
static void test_alone(void)
{
    struct snapshot_node node = {.name = "web",
                                 .id = "",
                                 .site = "",
                                 .facts = {.votes = 1, .member = true, .storage_ok = true}};
    struct sample sample = {
        .answer = {.snapshot = {.cluster_name = "", .nodes = &node, .node_count = 1},
                   .nodelist = "",
                   .quorum = "",
                   .totem = "",
                   .contact = ""}};
    struct scenario *scenario = discover(&sample, apt, 1);
    CU_ASSERT_STRING_EQUAL(scenario->cluster, "web");
    CU_ASSERT_EQUAL(scenario->lock_settle, 0);
    CU_ASSERT_EQUAL(scenario->node_count, 1);
    scenario_free(scenario);
}

int main(int argc, char **argv)
{
    static const struct unit_test tests[] = {
        {"recorded", test_recorded},    {"quorum", test_quorum},
        {"names", test_names},          {"tie-breaker", test_tie_breaker},
        {"a remote node", test_remote}, {"refused", test_refused},
        {"alone", test_alone},
    };
    top = argc > 1 ? argv[1] : top;
    return UNIT_MAIN("discover", tests);
}
