/* Reading a CIB: several sets of attributes, and sizes that once met a silent bound. */
#include "real-backend/coordinator/snapshot_xml.h"
#include "real-backend/node/cluster/attributes.h"
#include "tests/lib/unit.h"

#include <errno.h>

/* Not the one of an operation, of a rule, or in a comment. */
static void role_attribute(void)
{
    static const char role[] = "<primitive id=\"r\"><operations><op id=\"o\"><meta_attributes "
                               "id=\"of-op\"/></op></operations>"
                               "<!-- <meta_attributes id=\"old\"/> -->"
                               "<meta_attributes id=\"nights\"><rule id=\"n\"/><nvpair id=\"n-x\" "
                               "name=\"x\"/></meta_attributes>"
                               "<meta_attributes id=\"own\"><nvpair id=\"theirs\" "
                               "name=\"x\"/></meta_attributes></primitive>";
    struct attribute_sets sets = attributes_find(role, "primitive", "id", "r", "meta_attributes");
    CAU_TEXT(xml);
    attributes_append_update(&xml, &sets, "new", (struct wire_pair[]){{"x", "<"}, {"y", "2"}}, 2);
    CU_ASSERT_STRING_EQUAL(xml.data, "<meta_attributes id=\"own\"><nvpair id=\"theirs\" name=\"x\" "
                                     "value=\"&lt;\"/></meta_attributes>"
                                     "<meta_attributes id=\"own\"><nvpair id=\"own-y\" name=\"y\" "
                                     "value=\"2\"/></meta_attributes>");
}

static int read_cib(struct snapshot *ret, const char *cib, const char *nodelist)
{
    return snapshot_read_file(ret, &(struct wire_cluster){.cib = cib,
                                                          .nodelist = nodelist,
                                                          .mon = "<r><nodes/></r>",
                                                          .simulate = "<r><actions/></r>"});
}

static void long_lists(void)
{
    CAU_AT_END(snapshot_done) struct snapshot snapshot;
    CAU_TEXT(nodelist);
    CAU_TEXT(refs);
    for (int i = 1; i <= 300; i++) {
        cau_text_printf(&nodelist, "nodelist.node.%d.nodeid (u32) = %d\n", i, i);
        cau_text_printf(&refs, "<resource_ref id='r%d'/>", i);
    }
    CAU_OWNED char *cib = xasprintf(
        "<cib><configuration><nodes><node id='300' uname='last'/><node id='301' "
        "uname='stray'/></nodes>"
        "<resources><primitive id='r300'/></resources><constraints><rsc_colocation score='1'>"
        "<resource_set role='Promoted'><resource_ref id='db'/></resource_set>"
        "<resource_set>%s</resource_set></rsc_colocation></constraints></configuration></cib>",
        refs.data);
    CU_ASSERT_EQUAL_FATAL(read_cib(&snapshot, cib, nodelist.data), 0);
    CU_ASSERT(snapshot.nodes[0].facts.votes == 1 && !snapshot.nodes[0].unlisted);
    CU_ASSERT(snapshot.nodes[1].facts.votes == 0 && snapshot.nodes[1].unlisted);
    CU_ASSERT_STRING_EQUAL(wire_text(snapshot.with_promoted), "r300");
}

static void refusals(void)
{
    CAU_TEXT(deep);
    for (int i = 0; i < 1000; i++) {
        cau_text_say(&deep, "<cib>");
    }
    const char *const rows[][2] = {{deep.data, "256 levels"},
                                   {"<!DOCTYPE cib [<!ENTITY a 'b'>]><cib/>", "DOCTYPE"}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        CAU_AT_END(snapshot_done) struct snapshot snapshot;
        CU_ASSERT_EQUAL(read_cib(&snapshot, rows[i][0], ""), -EFBIG);
        CU_ASSERT_PTR_NOT_NULL(strstr(wire_text(snapshot.refusal), rows[i][1]));
    }
}

static const struct unit_test tests[] = {
    {"an attribute of the role", role_attribute},
    {"long lists", long_lists},
    {"refusals", refusals},
};

int main(void)
{
    return unit_main("reading a CIB", tests, sizeof tests / sizeof *tests);
}
