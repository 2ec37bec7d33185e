/* Accounts by getent are those that the C library finds. */
#include "core/util/alloc.h"
#include "core/util/getent.h"
#include "core/util/owned.h"
#include "tests/lib/unit.h"

#define UNUSED_ID 4000000123u

static void test_user(void)
{
    const struct passwd *expected = getpwuid(0);
    CU_ASSERT_PTR_NOT_NULL_FATAL(expected);
    CAU_OWNED char *name = xstrdup(expected->pw_name), *home = xstrdup(expected->pw_dir);
    const struct passwd *found = cau_getent_user(0);
    CU_ASSERT_PTR_NOT_NULL_FATAL(found);
    CU_ASSERT_STRING_EQUAL(found->pw_name, name);
    CU_ASSERT_STRING_EQUAL(found->pw_dir, home);
    CU_ASSERT_PTR_NULL(cau_getent_user(UNUSED_ID));
}

static void test_group(void)
{
    const struct group *expected = getgrgid(0);
    CU_ASSERT_PTR_NOT_NULL_FATAL(expected);
    CAU_OWNED char *name = xstrdup(expected->gr_name);
    const struct group *found = cau_getent_group(0);
    CU_ASSERT_PTR_NOT_NULL_FATAL(found);
    CU_ASSERT_STRING_EQUAL(found->gr_name, name);
    CU_ASSERT_PTR_NULL(cau_getent_group(UNUSED_ID));
}

int main(void)
{
    static const struct unit_test tests[] = {{"a user", test_user}, {"a group", test_group}};
    return unit_main("getent", tests, sizeof tests / sizeof *tests);
}
