/* Ids of rpm packages, and the order of their versions. */
#include "real-backend/node/rpm/rpm.h"
#include "tests/lib/unit.h"

static void test_order(void)
{
    static const char *const rising[] = {"1.0~rc1-9",
                                         "1.0-1",
                                         "1.0-1.el9",
                                         "1.0-1.el9_2",
                                         "1.0-1.8.el9",
                                         "1.0^git1-1",
                                         "1.0a-1",
                                         "1.0ab-1",
                                         "1.0b-1",
                                         "1.0.0-1",
                                         "1.9-1",
                                         "1.010-1",
                                         "1.99999999999999999999-1",
                                         "2:0-1",
                                         "10:0-1"};
    for (size_t i = 0; i < sizeof rising / sizeof *rising; i++) {
        for (size_t k = 0; k < sizeof rising / sizeof *rising; k++) {
            int order = rpm_compare(rising[i], rising[k]);
            CU_ASSERT_TRUE((order < 0) == (i < k) && (order > 0) == (i > k));
        }
    }
    CU_ASSERT_EQUAL(rpm_compare("0:1.01-1", "1_1-1"), 0);
}

static void test_ids(void)
{
    RPM_LIST all = {0};
    rpm_add_lines(&all,
                  "\na\na=1\na.i686=\n-a.i686=1\n/a.rpm=1\na*.i686=1\ngpg-pubkey.(none)=0:1-1\n");
    CU_ASSERT_EQUAL(all.count, 0);
    rpm_add_lines(&all, "c++3.1.i686=0:1-1\nc++3.1.x86_64=3-1\nc++3.1.i686=2-1");
    CU_ASSERT_EQUAL_FATAL(all.count, 3);
    CU_ASSERT_STRING_EQUAL(all.list[0].name, "c++3.1");
    CU_ASSERT_STRING_EQUAL(all.list[0].version, "1-1");
    CU_ASSERT_PTR_EQUAL(rpm_newest(&all, &all.list[0]), &all.list[2]);
}

int main(void)
{
    static const struct unit_test tests[] = {{"order", test_order}, {"ids", test_ids}};
    return UNIT_MAIN("rpm's packages", tests);
}
