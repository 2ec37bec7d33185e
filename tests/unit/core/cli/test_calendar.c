/* Windows and schedules: from what people write to moments. */
#include "core/cli/calendar.h"
#include "core/util/owned.h"
#include "tests/lib/unit.h"

#include <stdio.h>
#include <time.h>

static void say_utc(struct cau_text *text, cau_msec at, const char *format)
{
    char buf[32];
    struct tm utc;
    strftime(buf, sizeof buf, format, gmtime_r(&(time_t){at / 1000}, &utc));
    cau_text_say(text, buf);
}

/* The first two windows after that day began, in UTC. */
static const struct {
    const char *after;
    char *rules[2];
    const char *want;
} window_cases[] = {
    {"2026-12-24", {"Sat 22:00-04:00 Europe/Berlin"}, "12-26 21:00-03:00 01-02 21:00-03:00 "},
    {"2026-12-27",
     {"saturday 22:00 – Sun 4:00  Europe/Berlin"},
     "12-26 21:00-03:00 01-02 21:00-03:00 "},
    /* five hours when summer time begins, seven when it ends */
    {"2027-03-26", {"Sat 22:00-04:00 Europe/Berlin"}, "03-27 21:00-02:00 04-03 20:00-02:00 "},
    {"2027-10-29", {"Sat 22:00-04:00 Europe/Berlin"}, "10-30 20:00-03:00 11-06 21:00-03:00 "},
    /* a time that is left out, and one that comes twice */
    {"2027-03-26", {"Sun 02:30 Europe/Berlin"}, "03-28 01:00-01:00 04-04 00:30-00:30 "},
    {"2027-03-26", {"Sun 02:10-02:50 Europe/Berlin"}, "04-04 00:10-00:50 04-11 00:10-00:50 "},
    {"2027-10-29", {"Sun 02:30 Europe/Berlin"}, "10-31 00:30-00:30 11-07 01:30-01:30 "},
    {"2027-10-01", {"Sun 01:00-03:00 Australia/Lord_Howe"}, "10-02 14:30-16:00 10-09 14:00-16:00 "},
    {"2026-12-24", {"3rd Tue 03:00 UTC"}, "01-19 03:00-03:00 02-16 03:00-03:00 "},
    {"2026-12-28", {"last Sun 03:00 utc"}, "01-31 03:00-03:00 02-28 03:00-03:00 "},
    {"2028-02-02", {"15th, last 03:00 UTC"}, "02-15 03:00-03:00 02-29 03:00-03:00 "},
    {"2027-02-01", {"31st 03:00 UTC"}, "03-31 03:00-03:00 05-31 03:00-03:00 "},
    {"2027-01-04",
     {"Sun 02:00 every 2 weeks from 2027-01-01 UTC"},
     "01-17 02:00-02:00 01-31 02:00-02:00 "},
    {"2026-12-24",
     {"every 10 days from 2027-01-01 at 02:00 UTC"},
     "01-01 02:00-02:00 01-11 02:00-02:00 "},
    {"2026-12-24", {"2029-06-01 22:00-01:00 UTC"}, "06-01 22:00-01:00 "},
    {"2026-12-24", {"2026-06-01 22:00-01:00 UTC"}, ""},
    {"2026-12-28", {"Fri-Mon 10:00-11:00 UTC"}, "12-28 10:00-11:00 01-01 10:00-11:00 "},
    {"2026-12-24",
     {"Sat 22:00-24:00 UTC", "Sun 00:00-02:00"},
     "12-26 22:00-02:00 01-02 22:00-02:00 "},
    {"2026-12-24",
     {"except 2026-12-24..2027-01-02", "Sat 22:00-04:00 Europe/Berlin"},
     "01-02 23:00-03:00 01-09 21:00-03:00 "},
    {"2026-12-24", {"except daily 08:00-18:00 UTC"}, "12-23 18:00-08:00 12-24 18:00-08:00 "},
    /* January 2027 begins on a Friday, so its 2nd Saturday is before its 2nd Tuesday */
    {"2026-12-24", {"Sat after 2nd Tue 22:00-04:00 UTC"}, "01-16 22:00-04:00 02-13 22:00-04:00 "},
    {"2026-12-24", {"Sat 12th-18th 22:00-04:00 UTC"}, "01-16 22:00-04:00 02-13 22:00-04:00 "},
    {"2026-12-24",
     {"4 days after the second Tuesday 22:00 UTC"},
     "01-16 22:00-22:00 02-13 22:00-22:00 "},
    {"2026-12-24", {"Tue after 2nd Tue 22:00 UTC"}, "01-19 22:00-22:00 02-16 22:00-22:00 "},
    {"2027-01-01", {"3rd Sat after 2nd Tue 22:00 UTC"}, "01-30 22:00-22:00 02-27 22:00-22:00 "},
    {"2026-12-24", {"Sat after last Tue of Dec 22:00 UTC"}, "01-02 22:00-22:00 01-01 22:00-22:00 "},
    {"2026-12-24", {"Sun after 15th 02:00 UTC"}, "01-17 02:00-02:00 02-21 02:00-02:00 "},
    {"2026-12-24",
     {"Feb,May,Aug,Nov 1st Sun 01:00-05:00 UTC"},
     "02-07 01:00-05:00 05-02 01:00-05:00 "},
    {"2027-02-02", {"Nov-Feb 1st 01:00 UTC"}, "11-01 01:00-01:00 12-01 01:00-01:00 "},
    {"2027-01-10", {"2nd-3rd Sat 01:00 UTC"}, "01-16 01:00-01:00 02-13 01:00-01:00 "},
    {"2027-02-01", {"28th-31st 01:00 UTC"}, "02-28 01:00-01:00 03-28 01:00-01:00 "},
    {"2026-12-24",
     {"01:00-02:00 UTC", "except Dec 24th-26th"},
     "12-27 01:00-02:00 12-28 01:00-02:00 "},
    {"2026-12-24",
     {"Sat 01:00-02:00 UTC", "except Dec-Jan"},
     "02-06 01:00-02:00 02-13 01:00-02:00 "},
    {"2026-12-24", {"every day 10:00-11:00"}, "12-24 01:00-02:00 12-25 01:00-02:00 "},
    /* the twelve-hour clock */
    {"2026-12-24", {"Sat 10pm-2am UTC"}, "12-26 22:00-02:00 01-02 22:00-02:00 "},
    {"2026-12-24",
     {"on Sat from 10:30 PM until 2 a.m. UTC"},
     "12-26 22:30-02:00 01-02 22:30-02:00 "},
    {"2026-12-24", {"Sat 12am-12:30pm UTC"}, "12-26 00:00-12:30 01-02 00:00-12:30 "},
    {"2026-12-24", {"Sat 10pm-02:00 UTC"}, "12-26 22:00-02:00 01-02 22:00-02:00 "},
    {"2026-12-24", {"Sat noon to midnight UTC"}, "12-26 12:00-00:00 01-02 12:00-00:00 "},
    {"2026-12-24", {"Sat 1:00-2:00 America/Lima"}, "12-26 06:00-07:00 01-02 06:00-07:00 "},
    {"2026-12-24", {"weekends 01:00-02:00 UTC"}, "12-26 01:00-02:00 12-27 01:00-02:00 "},
    {"2026-12-25", {"every weekday 01:00 UTC"}, "12-25 01:00-01:00 12-28 01:00-01:00 "},
    /* an offset is east of Greenwich, unlike in TZ and in the names under Etc */
    {"2026-12-24", {"Sat 22:00-04:00 UTC+1"}, "12-26 21:00-03:00 01-02 21:00-03:00 "},
    {"2026-12-24", {"Sat 22:00-04:00 Etc/GMT+1"}, "12-26 23:00-05:00 01-02 23:00-05:00 "},
    {"2026-12-24", {"Sat 10:00 gmt-03:30"}, "12-26 13:30-13:30 01-02 13:30-13:30 "},
    {"2026-12-24", {"Sat 10:00 UTC+0545"}, "12-26 04:15-04:15 01-02 04:15-04:15 "},
    {"2027-07-01", {"Sat 22:00-04:00 europe/london"}, "07-03 21:00-03:00 07-10 21:00-03:00 "},
    {"2027-07-01", {"Sat 10:00 AMERICA/argentina/SALTA"}, "07-03 13:00-13:00 07-10 13:00-13:00 "},
    /* a length is elapsed time, also when summer time begins */
    {"2027-03-26", {"Sat 22:00 for 6h Europe/Berlin"}, "03-27 21:00-03:00 04-03 20:00-02:00 "},
    {"2026-12-24", {"for 1 hour 30 min, 1st Sat 10pm UTC"}, "01-02 22:00-23:30 02-06 22:00-23:30 "},
};

static void windows(void)
{
    setenv("TZ", "Asia/Tokyo", 1);
    for (size_t i = 0; i < COUNT(window_cases); i++) {
        struct tm day = {0};
        struct cau_window found[2];
        struct cau_calendar_rule rule;
        CAU_TEXT(is);
        strptime(window_cases[i].after, "%F", &day);
        CU_ASSERT_PTR_NULL(cau_calendar_read(&rule, window_cases[i].rules[0]));
        uint32_t count =
            cau_calendar_windows(window_cases[i].rules, 1u + (window_cases[i].rules[1] != NULL),
                                 timegm(&day) * 1000, found, 2);
        for (uint32_t k = 0; k < count; k++) {
            say_utc(&is, found[k].opens, "%m-%d %R-");
            say_utc(&is, found[k].closes, "%R ");
        }
        if (strcmp(is.data, window_cases[i].want) != 0) {
            printf("\n%s: %s", window_cases[i].rules[0], is.data);
            CU_FAIL("other windows");
        }
    }
}

static void refusals(void)
{
    static const char *const cases[][2] = {
        {"Sat 22:00", "needs an end"},
        {"Sat 22:00-25:00", "cannot read \"22:00-25:00\""},
        {"Sat 22-04", "cannot read \"22-04\""},
        {"Sat 10-2am", "cannot read \"10-2am\""},
        {"Sat 10:00-11pm", "only one end"},
        {"Sat noon-2:00", "only one end"},
        {"Sat 13pm-2am", "cannot read"},
        {"Sat 0am-2am", "cannot read"},
        {"Sat midnight-2am", "write 00:00"},
        {"last weekday", "cannot be counted"},
        {"weekend after 2nd Tue", "cannot be counted"},
        {"Sat 22:00-04:00 BST", "such as Europe/London"},
        {"Sat 22:00-04:00 CEST", "abbreviation CEST"},
        {"Sat 22:00-04:00 UTC+15", "cannot read \"UTC+15\""},
        {"Sat 22:00-04:00 UTC+130", "cannot read"},
        {"Sat 22:00-04:00 UTC+5:3", "cannot read"},
        {"Sat 22:00-04:00 UTC+5.5", "cannot read"},
        {"Sat 22:00-04:00 europe", "cannot read"},
        {"Sat for 4h", "needs one time of day"},
        {"Sat 22:00-04:00 for 4h", "needs one time of day"},
        {"Sat 22:00 for 25h", "at most 24h"},
        {"Sat 22:00 for 4", "needs one duration"},
        {"Sat 22:00 for 0s", "needs one duration"},
        {"Sat 22:00 for 01:30", "write 1h30m or 1m30s"},
        {"Sat 22:00-04:00 Europe/Berln", "unknown time zone Europe/Berln"},
        {"Sat 22:00-04:00, Sun 01:00-02:00", "cannot read \"01:00-02:00\""},
        {"Sat 22:00-Mon 04:00", "cannot read"},
        {"1st Sat, 3rd Sun", "cannot read \"3rd\""},
        {"1st Sat, 2nd-3rd Sun", "cannot read \"2nd-3rd\""},
        {"Sat 1st-7th, Sun 8th-14th", "cannot read \"Sun\""},
        {"Dec 24th, Jan 1st", "cannot read \"Jan\""},
        {"2nd-last", "cannot read"},
        {"18th-12th", "cannot read"},
        {"after 2nd Tue", "cannot read \"after\""},
        {"last Sat after 2nd Tue", "cannot read \"after\""},
        {"29 days after 1st", "cannot read"},
        {"Sat after Tue", "needs a day of the month"},
        {"6th Sat", "five times"},
        {"2027-02-30", "cannot read"},
        {"Sat every 2 weeks", "needs its first day"},
        {"UTC", "neither days nor a time"},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        CAU_OWNED char *why = cau_calendar_check_window(cases[i][0]);
        if (why == NULL || strstr(why, cases[i][1]) == NULL) {
            printf("\n%s: %s", cases[i][0], why != NULL ? why : "accepted");
            CU_FAIL("another answer");
        }
    }
}

static void equal_ends(void)
{
    char *rules[] = {"Thu 00:00-24:00", "Thu 03:00-Fri 03:00", "Thu", "Thu 03:00-03:00"};
    struct cau_window window;
    CU_ASSERT_FALSE(cau_calendar_has_equal_ends(rules, 3));
    CU_ASSERT_TRUE(cau_calendar_has_equal_ends(rules, 4));
    CU_ASSERT_EQUAL_FATAL(cau_calendar_windows(rules + 3, 1, 0, &window, 1), 1);
    CU_ASSERT_EQUAL(window.closes - window.opens, CAU_DAY_S * 1000);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"windows", windows}, {"refusals", refusals}, {"equal ends", equal_ends}};
    return UNIT_MAIN("calendar", tests);
}
