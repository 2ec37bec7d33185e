/* The states of suspects, and the stored form of marks. */
#include "real-backend/coordinator/marks/marks.h"
#include "tests/lib/unit.h"

static const struct wire_update app1 = {.id = "app=1", .name = "app", .version = "1"};
static const struct wire_update app2 = {.id = "app=2", .name = "app", .version = "2"};
static const struct wire_update app3 = {.id = "app=3", .name = "app", .version = "3"};
static const struct wire_update library = {.id = "lib=1", .name = "lib", .version = "1"};

/* n1 got app 2, and a new library with it. */
static struct mark *mark_n1(struct marks *marks)
{
    struct mark *mark = marks_add(marks, "n1", 1000);
    mark->why = CAU_WHY_SERVICE_FAILED;
    marks_add_suspect(marks, mark, "apt", &app2, WIRE_SUSPECT_INSTALLED, false);
    marks_add_suspect(marks, mark, "apt", &library, WIRE_SUSPECT_INSTALLED, true);
    return mark;
}

static struct cau_update offer(struct marks *marks, const char *node,
                               const struct wire_update *update)
{
    struct cau_update result = {0};
    marks_on_offer(marks, node, "apt", update, &result);
    return result;
}

static void test_offers(void)
{
    MARKS marks = {0};
    struct mark *mark = mark_n1(&marks);
    struct wire_update repair = app2;
    repair.previous = repair.version;
    CU_ASSERT(offer(&marks, "n2", &app2).suspect && offer(&marks, "n2", &library).suspect);
    CU_ASSERT(!offer(&marks, "n2", &app3).suspect);
    CU_ASSERT(!offer(&marks, "n1", &repair).undone && !offer(&marks, "n1", &library).undone);
    CU_ASSERT_EQUAL(mark_summarize(mark), CAU_SUSPECTS_INSTALLED);
    CU_ASSERT(offer(&marks, "n1", &app2).undone);
    CU_ASSERT_EQUAL(mark_summarize(mark), CAU_SUSPECTS_UNDONE);
    marks_add_suspect(&marks, mark, "apt", &(struct wire_update){.id = "other=2"},
                      WIRE_SUSPECT_INSTALLED, false);
    CU_ASSERT_EQUAL(mark_summarize(mark), CAU_SUSPECTS_MIXED);
    mark->unknown = true;
    CU_ASSERT(offer(&marks, "n2", &app3).suspect && !offer(&marks, "n1", &app3).suspect);
    CU_ASSERT(!offer(&marks, "n2", &(struct wire_update){.id = "pending-restart"}).suspect);
}

static void test_states(void)
{
    MARKS marks = {0};
    struct mark *mark = mark_n1(&marks);
    marks_on_install(&marks, mark, "apt", &app1, true);
    marks_add_suspect(&marks, mark, "apt", &app2, WIRE_SUSPECT_INSTALLED, false);
    CU_ASSERT_EQUAL(mark_summarize(mark), CAU_SUSPECTS_UNDONE);
    marks_on_install(&marks, mark, "apt", &app3, false);
    CU_ASSERT_EQUAL(mark_summarize(mark), CAU_SUSPECTS_REPLACED);
    marks_on_report(&marks, mark, "\niapp=2\nulib=1\n-app=2\n");
    CU_ASSERT_EQUAL(mark_summarize(mark), CAU_SUSPECTS_INSTALLED);
    marks_add_suspect(&marks, mark, "apt", &app3, WIRE_SUSPECT_UNCONFIRMED, false);
    CU_ASSERT(!offer(&marks, "n1", &app3).undone && offer(&marks, "n2", &app3).suspect);
}

static void test_limit(void)
{
    MARKS marks = {0};
    struct mark *mark = marks_add(&marks, "n1", 0);
    for (uint32_t i = 0; i <= MARKS_UPDATES_MAX; i++) {
        CAU_OWNED char *id = xasprintf("%u", i);
        CU_ASSERT(!mark->unknown);
        marks_add_suspect(&marks, mark, "apt", &(struct wire_update){.id = id},
                          WIRE_SUSPECT_INSTALLED, false);
    }
    CU_ASSERT(offer(&marks, "n2", &app3).suspect);
}

/* Clusters have stored this format. */
#define VERSION_1                                                                                  \
    "{\"version\":1,\"updates\":["                                                                 \
    "{\"plugin\":\"apt\",\"id\":\"app=2\",\"name\":\"app\",\"version\":\"2\"},"                    \
    "{\"plugin\":\"apt\",\"id\":\"lib=1\",\"name\":\"lib\",\"version\":\"1\"}],"                   \
    "\"marks\":[{\"node\":\"n1\",\"reason\":\"ServiceFailed\",\"service\":\"\",\"run\":\"\","      \
    "\"since\":1000,\"checks\":0,\"promotion\":false,\"unknown\":false,\"baseline\":\"\","         \
    "\"states\":\"iI\"}]}"

static void test_format(void)
{
    MARKS marks = {0};
    marks_add_suspect(&marks, marks_add(&marks, "n2", 0), "apt", &app1, WIRE_SUSPECT_INSTALLED,
                      false);
    mark_n1(&marks);
    marks_remove(&marks, marks_find(&marks, "n2"));
    CAU_OWNED char *expected = wire_base64(VERSION_1, strlen(VERSION_1)),
                   *value = marks_print(&marks);
    CU_ASSERT_STRING_EQUAL(value, expected);
    marks_parse(&marks, expected);
    cau_replace(&value, marks_print(&marks));
    CU_ASSERT_STRING_EQUAL(value, expected);
}

static void test_unreadable(void)
{
    static const char *const texts[] = {
        "{", "{\"version\":1}", "{\"version\":2,\"marks\":[]}",
        "{\"version\":1,\"marks\":[{\"node\":\"n1\",\"reason\":\"New\"}]}",
        "{\"version\":1,\"marks\":[{\"node\":\"n1\",\"reason\":\"Unchecked\",\"states\":\"i\"}]}"};
    for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
        MARKS marks = {0};
        CAU_OWNED char *value = wire_base64(texts[i], strlen(texts[i]));
        marks_parse(&marks, value);
        CU_ASSERT(marks.unreadable && offer(&marks, "n1", &app1).suspect);
    }
}

static void test_older_snapshot(void)
{
    MARKS marks = {.epoch = 5};
    mark_n1(&marks);
    marks_adopt(&marks, &(struct snapshot){.lock.epoch = 5});
    CU_ASSERT_EQUAL(marks.count, 1);
    marks_adopt(&marks, &(struct snapshot){.lock.epoch = 6});
    CU_ASSERT_EQUAL(marks.count, 0);
}

static const struct unit_test tests[] = {
    {"which offers are suspect or undone", test_offers},
    {"installations and reports change the state", test_states},
    {"too many suspects hold back everything", test_limit},
    {"the stored format", test_format},
    {"unreadable marks hold back everything", test_unreadable},
    {"only a later owner's marks replace ours", test_older_snapshot},
};

int main(void)
{
    return UNIT_MAIN("marks", tests);
}
