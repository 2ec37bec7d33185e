/* core/driver: the JSON scanner passes over whole values, and over nothing else. */
#include "core/util/json_cursor.h"
#include "tests/lib/unit.h"

#include <string.h>

static bool is_whole(const char *text)
{
    struct cau_json json;
    cau_json_init(&json, text, strlen(text));
    return cau_json_skip(&json) && cau_json_end(&json);
}

static void test_values_are_skipped(void)
{
    static const char *const good[] = {"0",        "-5",
                                       "1.5",      "-0.5e-3",
                                       "1E+9",     "123456789012345678901234567890",
                                       " {} ",     "[]",
                                       "\"\\\"\"", "[1, {\"a\": [null, true, false, \"x\"]}]"};
    static const char *const bad[] = {"",      "{",   "[1,]", "{\"a\"}", "{\"a\":}", "{\"a\":1",
                                      "[1 2]", "nul", "\"x",  "tru",     "{a: 1}",   "{} {}",
                                      "1.",    "01",  "-",    "1e",      ".5",       "1.5.2"};
    for (size_t i = 0; i < sizeof good / sizeof *good; i++) {
        CU_ASSERT_TRUE(is_whole(good[i]));
    }
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        CU_ASSERT_FALSE(is_whole(bad[i]));
    }
    char deep[201];
    for (size_t depth = 60; depth <= 70; depth += 10) {
        memset(deep, '[', depth);
        memset(deep + depth, ']', depth);
        deep[2 * depth] = '\0';
        CU_ASSERT_EQUAL(is_whole(deep), depth == 60);
    }
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"values are skipped", test_values_are_skipped},
    };
    return UNIT_MAIN("JSON scanner", tests);
}
