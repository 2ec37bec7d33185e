/* The order of Debian's versions, against dpkg's. */
#include "real-backend/node/base/tool.h"
#include "real-backend/protocol/deb_version.h"
#include "tests/lib/unit.h"

static void test_order(void)
{
    static const char *const rising[] = {
        "1.0~~",          "1.0~rc1-9",    "1.0",      "1.0-1~bpo12+1",
        "1.0-1",          "1.0-1ubuntu1", "1.0-1+b1", "1.0-1+deb12u2",
        "1.0-1+deb12u10", "1.0-1.1",      "1.0a-1",   "1.0+1",
        "1.0-2-1",        "1.0.0-1",      "1.010-1",  "1.99999999999999999999-1",
        "2:0-1",          "10:0-1"};
    const size_t count = sizeof rising / sizeof *rising;
    for (size_t i = 0; i < count; i++) {
        for (size_t k = 0; k < count; k++) {
            int order = deb_version_compare(rising[i], rising[k]);
            CU_ASSERT_TRUE((order < 0) == (i < k) && (order > 0) == (i > k));
        }
    }
    CU_ASSERT_EQUAL(deb_version_compare("0:1.01-0", "1.1"), 0);
    for (size_t i = 1; i < count; i++) {
        NODE_TOOL dpkg = {.argv = (const char *const[]){"dpkg", "--compare-versions", rising[i - 1],
                                                        "lt", rising[i], NULL}};
        CU_ASSERT_TRUE(node_tool_run(&dpkg) == 0 && dpkg.status == 0);
    }
}

int main(void)
{
    static const struct unit_test tests[] = {{"order", test_order}};
    return UNIT_MAIN("Debian's versions", tests);
}
