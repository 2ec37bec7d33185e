/* Durations, sizes and rates, as people write them and as Caucus prints them. */
#include "core/util/units.h"
#include "tests/lib/unit.h"

#include <errno.h>
#include <string.h>

static void test_duration_texts(void)
{
    static const struct {
        const char *text, *again; /* NULL: the same */
        int64_t ns;
    } good[] = {
        {"0s", NULL, 0},
        {"1ns", NULL, 1},
        {"100us", NULL, 100000},
        {"1.5ms", NULL, 1500000},
        {"2.2s", NULL, INT64_C(2200000000)},
        {"1m30s", NULL, INT64_C(90000000000)},
        {"90s", "1m30s", INT64_C(90000000000)},
        {"1d2h3m4.005s", NULL, INT64_C(93784005000000)},
        {"1.02:03:04", "1d2h3m4s", INT64_C(93784000000000)},
        {"1.5h", "1h30m", INT64_C(5400000000000)},
        {"30 min", "30m", INT64_C(1800000000000)},
        {"1 h 18 min", "1h18m", INT64_C(4680000000000)},
        {"1h 30m", "1h30m", INT64_C(5400000000000)},
        {"1h30", "1h30m", INT64_C(5400000000000)},
        {"1d 2 h 05 ", "1d2h5m", INT64_C(93900000000000)},
        {"5m30", "5m30s", INT64_C(330000000000)},
        {"1M", "1m", INT64_C(60000000000)},
        {"90 s", "1m30s", INT64_C(90000000000)},
        {" 2 Hours 5 minutes ", "2h5m", INT64_C(7500000000000)},
        {"1.5 days", "1d12h", INT64_C(129600000000000)},
        {"PT30M", "30m", INT64_C(1800000000000)},
        {"P1DT2H", "1d2h", INT64_C(93600000000000)},
        {"P2D", "2d", INT64_C(172800000000000)},
        {"0:06:00", "6m", INT64_C(360000000000)},             /* the live view */
        {"00:01:49.772", "1m49.772s", INT64_C(109772000000)}, /* a report */
        {"26:00:00", "1d2h", INT64_C(93600000000000)},
        {"1m0.5ms", "1m0.0005s", INT64_C(60000500000)},
    };
    static const char *const bad[] = {
        "",         "5",           "s",          "5 5s",
        "30M 1h",   "1 fortnight", "P1M",        "P1Y",
        "PT",       "PT1D",        "P1H",        "P1D2H",
        "1:30",     "00:01:49.",   "1.24:00:00", "-5s",
        "5s5s",     "5s1m",        "1.5h30m",    "0.1ns",
        ".5s",      "5.s",         "1e3s",       "00:60:00",
        "00:00:60", "x.00:00:00",  "36526d",     "99999999999999999999d",
        "1h5",      "1h60",        "1h300",      "1d12",
        "1s30",     "1.5h30",      "1h30 15",    "PT1H30"};
    char buf[CAU_UNIT_MAX];
    int64_t ns;

    for (size_t i = 0; i < sizeof good / sizeof good[0]; i++) {
        CU_ASSERT_EQUAL(cau_duration_read(good[i].text, false, &ns), 0);
        CU_ASSERT_EQUAL(ns, good[i].ns);
        CU_ASSERT_STRING_EQUAL(cau_duration_write(ns, buf),
                               good[i].again ? good[i].again : good[i].text);
    }
    for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
        CU_ASSERT_EQUAL(cau_duration_read(bad[i], false, &ns), -EINVAL);
    }
    char hint[CAU_HINT_MAX];
    CU_ASSERT_STRING_EQUAL(cau_duration_hint("01:30", hint),
                           "; 1:30 is ambiguous, write 1h30m or 1m30s");
    CU_ASSERT_STRING_EQUAL(cau_duration_hint("01:30:99", hint), "");
    CU_ASSERT_EQUAL(cau_duration_read("-1h", true, &ns), 0);
    CU_ASSERT_STRING_EQUAL(cau_duration_write(ns, buf), "-1h");
}

/* What is written reads back, over the whole range of bits. */
static void test_duration_round_trip(void)
{
    uint64_t state = 1;
    char buf[CAU_UNIT_MAX];

    for (int i = 0; i < 20000; i++) {
        int64_t ns, again = -1;

        state = state * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
        ns = (int64_t)((state >> 3) >> i % 61) % (INT64_C(36525) * 86400 * 1000000000);
        CU_ASSERT_EQUAL(cau_duration_read(cau_duration_write(ns, buf), false, &again), 0);
        CU_ASSERT_EQUAL(again, ns);
    }
}

static void test_sizes_and_rates(void)
{
    static const struct {
        const char *text, *again;
        uint64_t bytes;
    } sizes[] = {{"0B", NULL, 0},
                 {"17B", NULL, 17},
                 {"300MB", NULL, 300000000},
                 {"4GiB", NULL, UINT64_C(4294967296)},
                 {"4 GiB", "4GiB", UINT64_C(4294967296)},
                 {"1.5kB", "1500B", 1500},
                 {"1024KiB", "1MiB", 1048576}},
      rates[] = {{"1Gbps", NULL, 125000000},
                 {"8bps", NULL, 1},
                 {"125MB/s", "1Gbps", 125000000},
                 {"2.5Gbps", "2500Mbps", 312500000}};
    static const char *const bad_sizes[] = {"", "5", "MB", "4gb", "-1B", "0.5B", "9999999TB"};
    static const char *const bad_rates[] = {"1bps", "1Gb", "5MB", "1 G", "/s", "99999999Tbps"};
    char buf[CAU_UNIT_MAX];
    uint64_t bytes;

    for (size_t i = 0; i < sizeof sizes / sizeof sizes[0]; i++) {
        CU_ASSERT_EQUAL(cau_size_read(sizes[i].text, &bytes), 0);
        CU_ASSERT_EQUAL(bytes, sizes[i].bytes);
        CU_ASSERT_STRING_EQUAL(cau_size_write(bytes, buf),
                               sizes[i].again ? sizes[i].again : sizes[i].text);
    }
    for (size_t i = 0; i < sizeof rates / sizeof rates[0]; i++) {
        CU_ASSERT_EQUAL(cau_rate_read(rates[i].text, &bytes), 0);
        CU_ASSERT_EQUAL(bytes, rates[i].bytes);
        CU_ASSERT_STRING_EQUAL(cau_rate_write(bytes, buf),
                               rates[i].again ? rates[i].again : rates[i].text);
    }
    for (size_t i = 0; i < sizeof bad_sizes / sizeof bad_sizes[0]; i++) {
        CU_ASSERT_EQUAL(cau_size_read(bad_sizes[i], &bytes), -EINVAL);
    }
    for (size_t i = 0; i < sizeof bad_rates / sizeof bad_rates[0]; i++) {
        CU_ASSERT_EQUAL(cau_rate_read(bad_rates[i], &bytes), -EINVAL);
    }
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"duration texts", test_duration_texts},
        {"duration round trip", test_duration_round_trip},
        {"sizes and rates", test_sizes_and_rates},
    };
    return UNIT_MAIN("units", tests);
}
