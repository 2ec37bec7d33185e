/* What a look may keep from the one before: only where Pacemaker would make the same of both. */
#include "real-backend/node/cluster/look_cluster.h"

#include "real-backend/node/cluster/fencing.h"
#include "real-backend/node/cluster/patience.h"
#include "real-backend/node/cluster/simulate.h"
#include "tests/lib/unit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define FOLDER "/usr/share/pacemaker"
#define CIB                                                                                        \
    "<cib crm_feature_set=\"3.16.2\" epoch=\"%d\" num_updates=\"%d\" have-quorum=\"%d\" "          \
    "cib-last-written=\"%s\" dc-uuid=\"%d\">\n"                                                    \
    "  <configuration>\n"                                                                          \
    "    <crm_config>\n"                                                                           \
    "      <cluster_property_set id=\"caucus-lock\">\n"                                            \
    "        <nvpair id=\"caucus-lock-value\" name=\"caucus-lock\" value=\"%s\"/>\n"               \
    "      </cluster_property_set>\n"                                                              \
    "    </crm_config>\n"                                                                          \
    "    <nodes><node id=\"1\" uname=\"n1\"/></nodes>\n"                                           \
    "%s"                                                                                           \
    "  </configuration>\n"                                                                         \
    "</cib>\n"

static char root[] = "/tmp/caucus-look.XXXXXX";

struct made {
    char text[2048];
};

static struct made make(int epoch, int quorum, int dc, const char *lock, const char *more)
{
    struct made made;
    snprintf(made.text, sizeof made.text, CIB, epoch, 7 * epoch, quorum, epoch > 5 ? "Mon" : "Tue",
             dc, lock, more);
    return made;
}

static void only_ours(void)
{
    struct made first = make(5, 1, 1, "a", "");
    struct made second = make(6, 1, 1, "bbb", "");
    CU_ASSERT_TRUE(look_same_but_ours(first.text, first.text));
    CU_ASSERT_TRUE(look_same_but_ours(first.text, second.text));
    struct made state =
        make(7, 1, 1, "",
             "     <nvpair id=\"status-1-caucus-state\" name=\"caucus-state\" value=\"x\"/>\n");
    CU_ASSERT_TRUE(look_same_but_ours(first.text, state.text));
    CU_ASSERT_TRUE(look_same_but_ours(state.text, first.text));
}

static void something_else(void)
{
    struct made first = make(5, 1, 1, "a", "");
    struct made others[] = {
        make(5, 0, 1, "a", ""), /* no quorum any more */
        make(5, 1, 2, "a", ""), /* another controller */
        make(5, 1, 1, "a", "<nvpair id=\"s\" name=\"standby\" value=\"on\"/>\n"),
        make(5, 1, 1, "a", "<nvpair id=\"s\" name=\"standby\"/><nvpair name=\"caucus-by\"/>\n"),
        make(5, 1, 1, "a", "<rsc_location id=\"caucus-back-x\" name=\"caucus-x\"/>\n"),
        make(5, 1, 1, "a", "\n"),
    };
    for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
        CU_ASSERT_FALSE(look_same_but_ours(first.text, others[i].text));
        CU_ASSERT_FALSE(look_same_but_ours(others[i].text, first.text));
    }
    CU_ASSERT_FALSE(look_same_but_ours(NULL, first.text));
    CU_ASSERT_FALSE(look_same_but_ours(first.text, NULL));
    CU_ASSERT_FALSE(look_same_but_ours(NULL, NULL));
    CU_ASSERT_FALSE(look_same_but_ours("", ""));
}

static void make_empty(const char *name)
{
    char path[256];
    snprintf(path, sizeof path, "%s" FOLDER "/%s", root, name);
    FILE *file = fopen(path, "w");
    CU_ASSERT_PTR_NOT_NULL_FATAL(file);
    fclose(file);
}

static void drop(const char *path)
{
    char whole[1024];
    snprintf(whole, sizeof whole, "%s%s", root, path);
    remove(whole);
}

static bool is_idle(const char *cib, const char *name)
{
    size_t size = 0;
    const char *at = look_idle_schema(cib, &size);
    return at != NULL && size == strlen(name) && strncmp(at, name, size) == 0;
}

/* A CIB of the newest series would only be validated; of an older one it would be made a new one.
 */
static void schema(void)
{
    static const char cib[] = "<cib validate-with=\"pacemaker-3.9\" epoch=\"4\">\n</cib>\n";
    size_t size;
    CU_ASSERT_PTR_NULL(look_idle_schema(cib, &size)); /* nothing is known of schemas */
    make_empty("pacemaker-3.0.rng");
    CU_ASSERT_TRUE(is_idle(cib, "pacemaker-3.9"));
    CU_ASSERT_PTR_NULL(look_idle_schema("<cib validate-with=\"pacemaker-2.10\">", &size));
    CU_ASSERT_PTR_NULL(look_idle_schema("<cib validate-with=\"none\">", &size));
    CU_ASSERT_PTR_NULL(
        look_idle_schema("<cib epoch=\"4\"><a validate-with=\"pacemaker-3.9\"/>", &size));
    CU_ASSERT_PTR_NULL(look_idle_schema("<cib validate-with=\"pacemaker-3.9\"", &size));
    CU_ASSERT_PTR_NULL(look_idle_schema("", &size));
    make_empty("pacemaker-4.0.rng");
    CU_ASSERT_PTR_NULL(look_idle_schema(cib, &size));
    CU_ASSERT_TRUE(is_idle("<cib validate-with=\"pacemaker-4.0\" epoch=\"4\">", "pacemaker-4.0"));
}

/* ---- what a look waits out ---- */

static void put(const char *name, const char *suffix, const char *text)
{
    char path[256];
    snprintf(path, sizeof path, "%s/tools/%s%s", root, name, suffix);
    FILE *file = fopen(path, "w");
    CU_ASSERT_PTR_NOT_NULL_FATAL(file);
    fputs(text, file);
    CU_ASSERT_EQUAL(fclose(file), 0);
    CU_ASSERT_EQUAL(chmod(path, 0700), 0);
}

static void says(const char *name, const char *text)
{
    put(name, ".says", text);
}

static const char *const names[] = {"cibadmin",         "crm_mon",
                                    "crm_simulate",     "corosync-quorumtool",
                                    "corosync-cmapctl", "stonith_admin"};

/* Programs that print what the file beside them holds, whatever they are asked. Where there is a
 * text for afterwards, the CIB is not told before quorumtool has told of quorum, and then that has
 * changed. */
static void make_tools(void)
{
    char path[512];
    snprintf(path, sizeof path, "%s/tools", root);
    CU_ASSERT_EQUAL_FATAL(mkdir(path, 0700), 0);
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        put(names[i], "", "#!/bin/sh\ncat \"$0.says\"\n");
        says(names[i], names[i]);
    }
    put("cibadmin", "",
        "#!/bin/sh\ncat \"$0.says\"\n[ -e \"$0.then\" ] || exit 0\n"
        "quorum=${0%/*}/corosync-quorumtool\nuntil [ -s \"$quorum.told\" ]; do :; done\n"
        "mv \"$0.then\" \"$quorum.says\"\n");
    put("corosync-quorumtool", "", "#!/bin/sh\ncat \"$0.says\"\necho >>\"$0.told\"\n");
    put("corosync-quorumtool", ".told", "");
}

static void drop_tools(void)
{
    char path[512];
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        snprintf(path, sizeof path, "/tools/%s", names[i]);
        drop(path);
        snprintf(path, sizeof path, "/tools/%s.says", names[i]);
        drop(path);
    }
    drop("/tools/corosync-quorumtool.told");
    drop("/tools");
}

/* What only Caucus wrote is worth 300 ms of waiting, operations under way a second; another change
 * is seen at once. */
static void patience(void)
{
    static const struct {
        const char *crmd; /* as Pacemaker before 2.1.7 and since then writes it */
        bool there;
    } states[] = {{"online", true}, {"offline", false}, {"1795384718", true}, {"0", false}};
    struct look_cluster seen = {0};
    make_tools();
    says("cibadmin", make(5, 1, 1, "a", "").text);
    CU_ASSERT_TRUE(look_cluster_renew(&seen, 0)); /* the first look waits for nothing */
    says("cibadmin", make(6, 1, 1, "b", "").text);
    CU_ASSERT_FALSE(look_cluster_renew(&seen, 0));
    CU_ASSERT_FALSE(look_cluster_renew(&seen, 299));
    CU_ASSERT_PTR_NULL(strstr(seen.cib, "value=\"b\""));
    CU_ASSERT_TRUE(look_cluster_renew(&seen, 300));
    CU_ASSERT_PTR_NOT_NULL(strstr(seen.cib, "value=\"b\""));
    for (size_t i = 0; i < sizeof states / sizeof *states; i++) {
        char pending[200];
        snprintf(pending, sizeof pending,
                 "    <node_state id=\"1\" uname=\"n1\" crmd=\"%s\">\n"
                 "      <lrm_rsc_op op-status=\"-1\"/>\n    </node_state>\n",
                 states[i].crmd);
        says("cibadmin", make(7, 1, 1, "b", pending).text);
        CU_ASSERT_EQUAL(look_cluster_renew(&seen, 999), !states[i].there);
        CU_ASSERT_TRUE(look_cluster_renew(&seen, 1000));
        CU_ASSERT_EQUAL(look_is_online("n1"), states[i].there);
        CU_ASSERT_FALSE(look_is_online("n2"));
    }
    says("cibadmin", make(8, 1, 1, "b", "<new/>\n").text);
    CU_ASSERT_TRUE(look_cluster_renew(&seen, 0));
    look_cluster_done(&seen);
    drop_tools();
}

/* What Pacemaker made of a CIB is kept while only Caucus writes, but no longer than a minute. */
static void kept_for_a_minute(void)
{
    struct look_cluster seen = {0};
    make_tools();
    says("cibadmin", make(5, 1, 1, "a", "").text);
    CU_ASSERT_TRUE(look_cluster_renew(&seen, CAU_NEVER));
    says("crm_mon", "newer");
    says("cibadmin", make(6, 1, 1, "b", "").text);
    CU_ASSERT_TRUE(look_cluster_renew(&seen, CAU_NEVER));
    CU_ASSERT_STRING_EQUAL(seen.mon, "crm_mon");
    seen.read_at -= 60000;
    CU_ASSERT_TRUE(look_cluster_renew(&seen, CAU_NEVER));
    CU_ASSERT_STRING_EQUAL(seen.mon, "newer");
    look_cluster_done(&seen);
    drop_tools();
}

/* A quorum that was told before the CIB is no answer where the CIB tells of something new. */
static void quorum_after_the_cib(void)
{
    static const char early[] = "\nQuorate: early\n", late[] = "\nQuorate: late\n";
    for (int fresh = 0; fresh < 2; fresh++) {
        struct look_cluster seen = {0};
        make_tools();
        says("cibadmin", make(5, 1, 1, "a", "").text);
        CU_ASSERT_TRUE(look_cluster_renew(&seen, CAU_NEVER));
        says("cibadmin", make(6, 1, 1, "b", fresh ? "<new/>\n" : "").text);
        says("corosync-quorumtool", early);
        put("corosync-quorumtool", ".told", "");
        put("cibadmin", ".then", late);
        CU_ASSERT_TRUE(look_cluster_renew(&seen, CAU_NEVER));
        CU_ASSERT_STRING_EQUAL(seen.quorum, fresh ? late : early);
        look_cluster_done(&seen);
        drop_tools();
    }
}

/* Pacemaker 2.0 prints no XML of what it would do, and ends with 0 all the same. Of what it prints
 * instead the same is made. */
static void simulated_by_text(void)
{
    make_tools();
    put("crm_simulate", "",
        "#!/bin/sh\ncase $* in *--output-as*)\n"
        "    echo 'crm_simulate: Unknown option --output-as=xml' >&2; exit 0 ;;\nesac\n"
        "[ \"$1 $2 $3 $4\" = \"-x a-cib -S -O\" ] && echo then >$5 && cat \"$0.says\"\n");
    put("crm_mon", "", "#!/bin/sh\ngrep -q then \"$CIB_file\" && cat \"$0.says\"\n");
    says("crm_simulate", "\nCurrent cluster status:\nOnline: [ n1 n2 ]\n\n\nTransition Summary:\n"
                         " * Move       ip      ( n1 -> n2 )  \n"
                         " * Stop       web     (       n1 )   due to no quorum (blocked)\n\n"
                         "Executing cluster transition:\n * Resource action: ip   stop on n1\n");
    says("crm_mon", "<pacemaker-result><summary/>\n<nodes>\n<node name=\"n1\"/></nodes>\n"
                    "<resources>\n<resource id=\"ip\"/></resources><node_history/>\n"
                    "</pacemaker-result>\n");
    char *xml = simulate("a-cib");
    CU_ASSERT_PTR_NOT_NULL_FATAL(xml);
    CU_ASSERT_STRING_EQUAL(
        xml, "<pacemaker-result><actions><rsc_action/><rsc_action blocked=\"true\"/></actions>"
             "<revised_cluster_status><nodes>\n<node name=\"n1\"/></nodes>\n"
             "<resources>\n<resource id=\"ip\"/></resources></revised_cluster_status>"
             "</pacemaker-result>");
    free(xml);
    says("crm_simulate", "cannot be read\n");
    CU_ASSERT_PTR_NULL(simulate("a-cib"));
    drop_tools();
}

/* Of 500 events three remain for a node: a pending one, the newest that switched it off, and the
 * newest that failed. As Pacemaker 2.0.5 and 2.1.5 print them. */
static void fenced_last(void)
{
    static const char history[] =
        "<pacemaker-result api-version=\"2.25\" request=\"stonith_admin --history * --verbose\">\n"
        "  <fence_event action=\"reboot\" target=\"n1\" client=\"a\" origin=\"n2\" "
        "status=\"pending\" extended-status=\"2\"/>\n"
        "  <fence_event action=\"on\" target=\"n1\" client=\"a\" origin=\"n2\" status=\"success\" "
        "delegate=\"n2\" completed=\"2026-12-18 18:00:00Z\"/>\n"
        "  <fence_event action=\"off\" target=\"n1\" client=\"a\" origin=\"n2\" "
        "status=\"success\" completed=\"2026-12-18 17:00:00Z\"/>\n"
        "  <fence_event status=\"success\" delegate=\"n1\" action=\"reboot\" target=\"n11\" "
        "client=\"a\" origin=\"n2\" completed=\"2026-12-18 16:00:00Z\"/>\n"
        "  <fence_event action=\"reboot\" target=\"n1\" client=\"a\" origin=\"n2\" "
        "status=\"success\" completed=\"2026-12-18 15:00:00Z\"/>\n"
        "  <fence_event action=\"reboot\" target=\"n2\" client=\"a\" origin=\"n1\" "
        "status=\"failed\" completed=\"2026-12-18 14:00:00Z\"/>\n"
        "  <status code=\"0\" message=\"OK\"/>\n</pacemaker-result>\n";
    char *last = fencing_last(history), *none = fencing_last(NULL);
    CU_ASSERT_STRING_EQUAL(
        last, "<fencing>  <fence_event action=\"reboot\" target=\"n1\" client=\"a\" origin=\"n2\" "
              "status=\"pending\" extended-status=\"2\"/>"
              "  <fence_event action=\"off\" target=\"n1\" client=\"a\" origin=\"n2\" "
              "status=\"success\" completed=\"2026-12-18 17:00:00Z\"/>"
              "  <fence_event status=\"success\" delegate=\"n1\" action=\"reboot\" target=\"n11\" "
              "client=\"a\" origin=\"n2\" completed=\"2026-12-18 16:00:00Z\"/>"
              "  <fence_event action=\"reboot\" target=\"n2\" client=\"a\" origin=\"n1\" "
              "status=\"failed\" completed=\"2026-12-18 14:00:00Z\"/></fencing>");
    CU_ASSERT_PTR_NULL(none);
    free(last);
    free(none);
}

/* Whoever was slow lately may be so again; an ended one is given twice the time, up to a limit. */
static void patience_with_slow_nodes(void)
{
    struct node_tool quick = {.took_ms = 20}, slow = {.took_ms = 2000};
    struct node_tool ended = {.timed_out = true, .limit_ms = 3000};
    patience_learn(&quick);
    CU_ASSERT_EQUAL(patience_ms(3000), 3000);
    patience_learn(&ended);
    CU_ASSERT_EQUAL(patience_ms(3000), 6000);
    patience_learn(&slow);
    CU_ASSERT_EQUAL(patience_ms(3000), 16000);
    for (int i = 0; i < 9; i++) {
        ended.limit_ms = patience_ms(3000);
        patience_learn(&ended);
    }
    CU_ASSERT_EQUAL(patience_ms(3000), 40000);
    for (int i = 0; i < 90; i++) {
        patience_learn(&quick);
    }
    CU_ASSERT_EQUAL(patience_ms(3000), 3000);
}

/* Quorum has changed after it was last told to be as before, and before it was first told anew. */
static void when_quorum_changed(void)
{
    make_tools();
    says("corosync-quorumtool", "\nDate:  Mon\nQuorate: one\n");
    free(look_quorum());
    struct look_change first = look_quorum_changed();
    says("corosync-quorumtool", "\nDate:  Tue\nQuorate: one\n");
    free(look_quorum());
    struct look_change same = look_quorum_changed();
    CU_ASSERT(same.before == first.before && same.after == first.after);
    says("corosync-quorumtool", "\nDate:  Tue\nQuorate: two\n");
    free(look_quorum());
    struct look_change second = look_quorum_changed();
    CU_ASSERT(second.before >= first.after && second.before > 0 && second.after >= second.before);
    drop_tools();
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"only ours", only_ours},
        {"something else", something_else},
        {"schema", schema},
        {"patience", patience},
        {"kept for a minute", kept_for_a_minute},
        {"quorum after the CIB", quorum_after_the_cib},
        {"simulated by text", simulated_by_text},
        {"fenced last", fenced_last},
        {"when quorum changed", when_quorum_changed},
        {"patience with slow nodes", patience_with_slow_nodes},
    };
    static const char *const folders[] = {"/usr", "/usr/share", FOLDER};
    if (mkdtemp(root) == NULL || setenv("CAUCUS_NODE_ROOT", root, 1) != 0) {
        return 1;
    }
    for (size_t i = 0; i < 3; i++) {
        char path[256];
        snprintf(path, sizeof path, "%s%s", root, folders[i]);
        if (mkdir(path, 0700) != 0) {
            return 1;
        }
    }
    char path[4096];
    snprintf(path, sizeof path, "%s/tools:%s", root, getenv("PATH"));
    setenv("PATH", path, 1);
    int code = UNIT_MAIN("node look", tests);
    drop(NODE_RUN "/patience");
    drop(NODE_RUN);
    drop("/run");
    drop(FOLDER "/pacemaker-3.0.rng");
    drop(FOLDER "/pacemaker-4.0.rng");
    for (size_t i = 3; i-- > 0;) {
        drop(folders[i]);
    }
    drop("");
    return code;
}
