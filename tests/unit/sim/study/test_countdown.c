/* sim/study/countdown: the text of a long search's progress. */
#include "core/util/owned.h"
#include "sim/study/countdown.h"
#include "tests/lib/unit.h"

static void test_the_time_left_follows_the_pace_so_far(void)
{
    static const struct {
        uint64_t done;
        double spent;
        const char *text;
    } cases[] = {{100, 2, "100 of 400 runs"},
                 {0, 10, "0 of 400 runs"},
                 {100, 10, "100 of 400 runs, about 31s left"},
                 {100, 100, "100 of 400 runs, about 5m left"},
                 {401, 10, "401 of 400 runs"}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        CAU_OWNED char *text = sim_countdown_text("runs", cases[i].done, 400, cases[i].spent);
        CU_ASSERT_STRING_EQUAL(text, cases[i].text);
    }
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"the time left follows the pace so far", test_the_time_left_follows_the_pace_so_far},
    };
    return UNIT_MAIN("countdown", tests);
}
