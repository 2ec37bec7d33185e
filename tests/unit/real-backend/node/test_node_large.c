/* What the helper does for a large CIB: it trims probe results, locates all roles at once, and
 * waits for a daemon that is busy. */
#define _GNU_SOURCE 1
#include "tests/unit/real-backend/node/node_rig.h"

#include "real-backend/node/cluster/located.h"
#include "real-backend/node/cluster/look_cluster.h"
#include "real-backend/node/cluster/patience.h"
#include "real-backend/node/cluster/trim.h"

#define OP(operation, interval, rc, status)                                                        \
    "<lrm_rsc_op operation=\"" operation "\" interval=\"" interval "\" rc-code=\"" rc              \
    "\" op-status=\"" status "\"/>"
#define STARTED OP("start", "0", "0", "0")
#define ABSENT  OP("monitor", "0", "7", "0")

static void test_trim(void)
{
    static const struct {
        const char *id, *here, *there; /* its operations on two nodes */
        bool dropped;                  /* the second entry */
    } cases[] = {
        {"vm", STARTED, ABSENT, true},
        {"vm", OP("monitor", "10000", "0", "0") OP("monitor", "0", "0", "0"), ABSENT, true},
        {"vm", OP("migrate_from", "0", "0", "0"), ABSENT, true},
        {"vm", ABSENT, ABSENT, false},
        {"vm", OP("stop", "0", "0", "0"), ABSENT, false},
        {"vm", OP("start", "0", "193", "-1"), ABSENT, false},
        {"vm", STARTED, OP("stop", "0", "0", "0"), false},
        {"vm", STARTED, OP("monitor", "0", "193", "-1"), false},
        {"vm", STARTED, OP("monitor", "10000", "7", "0"), false},
        {"vm", STARTED, ABSENT OP("start", "0", "1", "0"), false},
        {"vm", STARTED, "", false},
        {"cloned", STARTED, ABSENT, false},
        {"bundled", STARTED, ABSENT, false},
        {"unique:1", STARTED, ABSENT, false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        CAU_OWNED char *kept = xasprintf(
            "</crm_config><resources><clone id=\"c\"><primitive id=\"cloned\"/></clone>"
            "<primitive id=\"vm\"/><bundle id=\"b\"><primitive id=\"bundled\"/></bundle>"
            "</resources></configuration><status><lrm_resource id=\"%s\">%s</lrm_resource>",
            cases[i].id, cases[i].here);
        CAU_OWNED char *second =
            xasprintf("<lrm_resource id=\"%s\">%s</lrm_resource>", cases[i].id, cases[i].there);
        CAU_OWNED char *cib =
            xasprintf("<cib><configuration><crm_config>%s%s</status></cib>", kept, second);
        CAU_OWNED char *wanted =
            xasprintf("%s%s</status></cib>", kept, cases[i].dropped ? "" : second);
        CAU_OWNED char *trimmed = cib_trim(cib);
        CU_ASSERT_FALSE(cib_is_trimmed(cib));
        CU_ASSERT_TRUE_FATAL(cib_is_trimmed(trimmed));
        CU_ASSERT_STRING_EQUAL(strstr(trimmed, "</crm_config>"), wanted);
        for (size_t size = strlen(cib); size > 0; size--) { /* cut off anywhere */
            cib[size - 1] = '\0';
            free(cib_trim(cib));
        }
    }
    CAU_OWNED char *bare = cib_trim("<crm_config/><status></status>");
    CU_ASSERT_PTR_NOT_NULL(strstr(bare, "</cluster_property_set></crm_config><status></status>"));
    CU_ASSERT_PTR_NULL(cib_trim("<crm_config/><status/>"));
}

static void test_located(void)
{
    static const char mon[] =
        "<nodes><node name=\"n1\"/></nodes><resources><resource id=\"stopped\" role=\"Stopped\"/>"
        "<resource id=\"gr&#xF6;&#223;e\" role=\"Started\"><node name=\"n1\"/></resource>"
        "<group id=\"g\"><resource id=\"a\"><node name=\"n1\"/></resource><resource id=\"b\"/>"
        "</group><clone id=\"c\"><resource id=\"db\" role=\"Master\"><node name=\"n11\"/>"
        "</resource><resource id=\"db\" role=\"Slave\"><node name=\"n1\"/></resource></clone>"
        "</resources><node_history><node name=\"n2\"/></node_history>";
    static const char *const cases[][2] = {
        {"n1", " größe g c "}, {"n11", " c c/Promoted "}, {"n2", " "}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        CAU_OWNED char *roles = located_roles(mon, cases[i][0]);
        CU_ASSERT_STRING_EQUAL(roles, cases[i][1]);
    }
}

/* The first query hangs until it is killed, after 5 s. */
static void test_busy_daemon(void)
{
    cluster(HELD_2, "0", true);
    put("bin/cibadmin",
        "#!/bin/sh\ncd $CAUCUS_NODE_ROOT\n! mkdir asked 2>/dev/null || exec sleep 600\ncat store\n",
        0700);
    const struct node_job job = {.request = &(struct wire_request){.key = KEY_2}};
    CU_ASSERT_EQUAL(node_held(&job), CAU_RC_OK);
}

/* Longer than any other query gets on a node that has been quick so far. */
static void test_slow_first_read(void)
{
    put("bin/cibadmin", "#!/bin/sh\n[ \"$3\" = --no-children ] || sleep 3.2\necho '<cib />'\n",
        0700);
    CAU_OWNED char *cib = look_cib();
    CU_ASSERT_PTR_NOT_NULL(cib);
}

static void test_patience(void)
{
    patience_keep(2000);
    for (int i = 0; i < 90; i++) {
        patience_learn(&(struct node_tool){.took_ms = 20});
    }
    CU_ASSERT_EQUAL(patience_ms(3000), 16000);
    patience_keep(0);
    CU_ASSERT_EQUAL(patience_ms(3000), 3000);
}

static const struct unit_test tests[] = {
    {"the stand-ins", make_tools},
    {"probe results are trimmed", test_trim},
    {"roles are located", test_located},
    {"a busy daemon is asked again", test_busy_daemon},
    {"a slow read is not forgotten", test_patience},
    {"the first read may be slow", test_slow_first_read},
};

int main(void)
{
    return rig_main("a large CIB", tests, sizeof tests / sizeof *tests);
}
