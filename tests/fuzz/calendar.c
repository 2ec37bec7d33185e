/* Calendar rules, one a line. Their windows are not empty, in order and apart. */
#include "core/cli/calendar.h"
#include "tests/fuzz/fuzz.h"

#define RULES_MAX   3
#define WINDOWS_MAX 3
#define NOW         INT64_C(1792800000000) /* 2026-10-24; Europe changes its clocks next day */

static void check_windows(char *const *rules, uint32_t count)
{
    struct cau_window windows[WINDOWS_MAX];
    char moment[CAU_MOMENT_MAX];
    uint32_t found = cau_calendar_windows(rules, count, NOW, windows, WINDOWS_MAX);
    assert(found <= WINDOWS_MAX);
    for (uint32_t i = 0; i < found; i++) {
        assert(windows[i].opens < windows[i].closes && windows[i].closes > NOW);
        assert(i == 0 || windows[i - 1].closes < windows[i].opens);
        cau_calendar_say(rules, count, windows[i].opens, moment);
    }
}

void fuzz_one(const char *text, size_t size)
{
    char *rules[RULES_MAX];
    uint32_t count = 0;
    CAU_OWNED char *copy = fuzz_exact_copy(text, size + 1);
    for (char *rest = copy, *line; count < RULES_MAX && (line = strsep(&rest, "\n")) != NULL;) {
        CAU_OWNED char *rule = xstrdup(line);
        CAU_OWNED char *no_window = cau_calendar_check_window(rule);
        CAU_OWNED char *no_start = cau_calendar_check_start(rule);
        if (no_window == NULL || no_start == NULL) {
            rules[count++] = line;
        }
    }
    if (count > 0) {
        cau_calendar_has_equal_ends(rules, count);
        check_windows(rules, count);
    }
}
