/* real-backend/run/history: the saved records of a run's coordinators are joined, each once. */
#include "core/util/owned.h"
#include "real-backend/run/history/records.h"
#include "tests/lib/unit.h"

#define OLD   "{\"Node\":\"n1\",\"Message\":\"a gate said \\\"stop\\\", at much greater length\"}\n"
#define NEW   "{\"Node\":\"n1\",\"Message\":\"reworded\"}\n"
#define OTHER "{\"Node\":\"n2\",\"Message\":\"reworded\"}\n"

static void check(const char *first, const char *second, const char *own, const char *expected)
{
    CAU_AT_END(history_records_done) struct history_records records = {.before = UINT64_MAX};
    CAU_TEXT(joined);
    history_records_add(&records, "records-1.ndjson", first);
    history_records_add(&records, "records-2.ndjson", second);
    history_records_join(&records, own, &joined);
    CU_ASSERT_STRING_EQUAL(joined.data, expected);
}

static void test_resumed_by_another_version(void)
{
    check(OLD, "", NEW OTHER, "");
    check(OLD, NEW OTHER, "", NEW OTHER);
    check(OLD, NEW, "", NEW);
    check(NEW OTHER, OLD, "", NEW OTHER);
}

static void test_taken_over(void)
{
    check(OLD, "", OTHER, OLD);
    check(OLD, OTHER, "", OLD OTHER);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"a run that another version resumed", test_resumed_by_another_version},
        {"a run that was taken over", test_taken_over},
    };
    return UNIT_MAIN("history records", tests);
}
