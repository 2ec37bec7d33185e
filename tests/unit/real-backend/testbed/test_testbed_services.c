/* Services on the testbed: what is refused, the resources and packages that play them, and the
 * expectations that are checked against the agent's reports. */
#include "real-backend/testbed/base/tree.h"
#include "real-backend/testbed/image/made.h"
#include "real-backend/testbed/image/services.h"
#include "real-backend/testbed/play/play.h"
#include "real-backend/testbed/testbed.h"
#include "tests/lib/unit.h"

#include <stdio.h>
#include <string.h>

/* In the texts of this file, ' stands for ". */
static char *with_quotes(char *text)
{
    CU_ASSERT_PTR_NOT_NULL_FATAL(text);
    for (char *p = text; (p = strchr(p, '\'')) != NULL;) {
        *p = '"';
    }
    return text;
}

static struct scenario *parse(const char *keys)
{
    CAU_OWNED char *why = NULL;
    CAU_OWNED char *text =
        with_quotes(xasprintf("{'caucus':1,'cluster':{'name':'c'},'nodes':3,%s}", keys));
    struct scenario *s = scenario_read(text, strlen(text), NULL, &why);
    if (s == NULL) {
        printf("\n%s\n", why);
    }
    CU_ASSERT_PTR_NOT_NULL_FATAL(s);
    return s;
}

static void assert_contains(const char *text, const char *part, bool wanted)
{
    CAU_OWNED char *quoted = with_quotes(strdup(part));
    if ((text != NULL && strstr(text, quoted) != NULL) != wanted) {
        printf("\n%s\n  %s %s\n", text != NULL ? text : "", wanted ? "lacks" : "has", quoted);
        CU_FAIL("a text is not as expected");
    }
}

#define ROLE(keys) "'roles':[{'name':'a','node':'node1'," keys "}]"
#define PAIR(first, second)                                                                        \
    "'roles':[{'name':'a1','service':'a','node':'node1'" first "},"                                \
    "{'name':'a2','service':'a','node':'node2'" second "}]"
#define DATABASE                                                                                   \
    "'roles':[{'name':'db1','service':'db','node':'node1','promotable':true,'promoted':true},"     \
    "{'name':'db2','service':'db','node':'node2','promotable':true,'score':7,'in_sync':false,"     \
    "'catch_up':'1.5s'},{'name':'vip','node':'node1','with_promoted':true},"                       \
    "{'name':'vm','node':'node2','nodes':['node2','node3'],'migrate':'4s'}]"

static void unplayable_keys_are_refused(void)
{
    static const char *const cases[][2] = {
        {ROLE("'service':'x y'"), "roles[0].service: must be letters"},
        {ROLE("'service':'fence'"), "roles[0].service: 'fence' is reserved by the testbed"},
        {ROLE("'service':'testbed-meta0'"), "roles[0].service: must not begin"},
        {ROLE("'parent':'g'"), "roles[0].parent: must be left out"},
        {ROLE("'guarded':false"), "roles[0].guarded: must be left out"},
        {ROLE("'promotable':true,'promoted':true,'probed':true"), "roles[0].probed: must be left"},
        {ROLE("'promotable':true,'unmeasured':true"), "roles[0].unmeasured: must be left"},
        {ROLE("'promotable':true,'outranks_primary':true"), "roles[0].outranks_primary: must be"},
        {PAIR(",'min_instances':2", ""), "roles[0].min_instances: must be left"},
        {"'node_defaults':{'impaired':'fencing'}", "nodes[0].impaired: must be left"},
        {"'node_defaults':{'eligible_after':'5s'}", "nodes[0].eligible_after: must be left"},
        {"'updates':[{'id':'u1','impairs':'units'}]", "updates[0].impairs: must be left"},
        {ROLE("'promotable':true"), "roles[0].promoted: must be true"},
        {ROLE("'service':'a','promoted':true"), "roles[0].promoted: needs"},
        {ROLE("'clone':true,'managed':false"), "roles[0].clone: needs"},
        {ROLE("'monitor':'1ms'"), "roles[0].monitor: must be at least"},
        {PAIR("", ""), "roles[0].clone: must be true"},
        {PAIR(",'clone':true", ",'clone':true,'managed':false"), "roles[1].service: its instances"},
        {DATABASE ",'expect':{'never_drained':['node3']}", "expect.never_drained: node3 needs"},
        {"'plugins':[{'name':'exec'}],'updates':[{'id':'u1','cluster_stack':true}]",
         "updates[0].cluster_stack: needs"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct scenario *s = parse(cases[i][0]);
        CAU_OWNED char *why = tb_check(s);
        assert_contains(why, cases[i][1], true);
        scenario_free(s);
    }
}

static void services_become_resources(void)
{
    struct scenario *s = parse(DATABASE);
    CAU_TEXT(cib);
    CAU_TEXT(seeds);
    CU_ASSERT_PTR_NULL(tb_check(s));
    tb_add_cib(&cib, s, &(struct tb_setup){.first_id = 1});
    assert_contains(cib.data, "<primitive id='db' class='ocf' provider='testbed'", true);
    assert_contains(cib.data, "name='clone-max' value='2'", true);
    assert_contains(cib.data, "id='testbed-role1-score' name='score' value='7'", true);
    assert_contains(cib.data, "rsc='testbed-clone-db' node='node3' score='-INFINITY'", true);
    assert_contains(cib.data, "rsc='vip' with-rsc='testbed-clone-db' with-rsc-role='Promoted'",
                    true);
    assert_contains(cib.data, "rsc='vm' node='node1' score='-INFINITY'", true);
    assert_contains(cib.data, "rsc='vm' node='node3'", false);
    assert_contains(cib.data, "name='allow-migrate'", true);
    assert_contains(cib.data, "everywhere", false);
    tb_append_service_seeds(&seeds, s, 1);
    assert_contains(seeds.data, "=db /usr/lib/ocf/resource.d/testbed/service seed started 1500\n",
                    true);
    assert_contains(seeds.data, "vip", false);
    scenario_free(s);
}

static void plain_roles_need_no_agent(void)
{
    struct scenario *s =
        parse(ROLE("'promoted':true") ",'updates':[{'id':'libs','cluster_stack':true}]");
    CAU_OWNED char *package = tb_package(&s->updates[0]);
    CU_ASSERT_FALSE(tb_plays_services(s));
    CU_ASSERT_PTR_NULL(tb_check(s));
    CU_ASSERT_STRING_EQUAL(package, "libcorosync-libs");
    scenario_free(s);
}

#define FACT(at, node, fact, text)                                                                 \
    "{'at':" #at ",'node':'" node "','fact':'" fact "','text':'" text "'}\n"

/* db has no primary for 3 s in a switchover and for 2 s after a crash. vm migrates live. */
static const char *const facts[] = {
    FACT(1000, "node2", "service", "db started"),  FACT(2000, "node1", "service", "db promoted"),
    FACT(2000, "node2", "service", "vm started"),  FACT(5000, "node1", "service", "db started"),
    FACT(6000, "node1", "service", "db stopped"),  FACT(6001, "node1", "service", "db drained"),
    FACT(8000, "node2", "service", "db promoted"), FACT(9000, "node1", "service", "db started"),
    FACT(9100, "node3", "service", "vm started"),  FACT(9200, "node2", "service", "vm stopped"),
    FACT(10000, "node2", "off", "lost"),           FACT(12000, "node1", "service", "db promoted"),
};

static void append_instance(struct play *play, uint32_t role, const char *node, void *ctx)
{
    cau_text_printf(ctx, "%s=%s ", play->scenario->roles[role].name, node);
}

static void expectations_follow_the_agent(void)
{
    static const struct {
        const char *expect;
        uint32_t complaints;
    } cases[] = {
        {"'max_downtime':{'db':'5s','vm':'0s'},'never_drained':['node2']", 0},
        {"'max_downtime':{'db':'4.9s'}", 1},
        {"'never_drained':['node1']", 1},
    };
    char state[] = "/tmp/caucus-facts.XXXXXX";
    CAU_OWNED char *why = NULL;
    CAU_TEXT(log);
    CU_ASSERT_PTR_NOT_NULL_FATAL(mkdtemp(state));
    for (size_t i = 0; i < sizeof facts / sizeof *facts; i++) {
        cau_text_say(&log, facts[i]);
    }
    with_quotes(log.data);
    CU_ASSERT_EQUAL(
        tb_tree_put_text(&(struct tb_tree){state, NULL}, "facts.ndjson", 0644, &log, &why), 0);
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        CAU_OWNED char *keys = xasprintf(DATABASE ",'expect':{%s}", cases[i].expect);
        CAU_TEXT(running);
        struct scenario *s = parse(keys);
        struct play play = {.scenario = s, .state = state};
        play_expect_services(&play);
        CU_ASSERT_EQUAL(play.complaints, cases[i].complaints);
        CU_ASSERT(play_each_instance(&play, append_instance, &running));
        CU_ASSERT_STRING_EQUAL(running.data, "db1=node1 vm=node3 ");
        scenario_free(s);
    }
    CU_ASSERT_EQUAL(tb_tree_remove(state, &why), 0);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"what the agent cannot play is refused", unplayable_keys_are_refused},
        {"services become resources", services_become_resources},
        {"plain roles need no agent", plain_roles_need_no_agent},
        {"expectations follow the agent's reports", expectations_follow_the_agent},
    };
    return UNIT_MAIN("testbed services", tests);
}
