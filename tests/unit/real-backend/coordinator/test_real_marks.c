/* The states of suspects, and the stored form of marks. */
#include "real-backend/coordinator/marks/marks.h"
#include "tests/lib/unit.h"

static const struct wire_update app1 = {.id = "app=1", .name = "app", .version = "1"};
static const struct wire_update app2 = {.id = "app=2", .name = "app", .version = "2"};
static const struct wire_update app3 = {.id = "app=3", .name = "app", .version = "3"};
static const struct wire_update library = {.id = "lib=1", .name = "lib", .version = "1"};

#define UPDATE(name, version)                                                                      \
    "{\"plugin\":\"apt\",\"id\":\"" name "=" version "\",\"name\":\"" name                         \
    "\",\"version\":\"" version "\"}"

/* As versions up to 0.5.0 have stored it. lib was new on the node. */
#define WITHOUT_INCIDENTS(states)                                                                  \
    "{\"version\":1,\"former\":\"old=7\",\"updates\":[" UPDATE("app", "2") "," UPDATE(             \
        "lib", "1") "," UPDATE("app", "3") "],"                                                    \
                                           "\"marks\":[{\"node\":\"n1\",\"reason\":"               \
                                           "\"ServiceFailed\",\"service\":\"web\",\"run\":\"\","   \
                                           "\"since\":1000,\"checks\":0,\"promotion\":false,\"by_" \
                                           "monitor\":true,\"doubtful\":true,"                     \
                                           "\"undo_refused\":true,\"unknown\":false,\"baseline\":" \
                                           "\"\",\"states\":\"" states "\"}]}"

static struct mark *parse(struct marks *marks, const char *text)
{
    CAU_OWNED char *value = wire_base64(text, strlen(text));
    marks_parse(marks, value);
    return marks_find(marks, "n1");
}

static struct mark *mark_n1(struct marks *marks)
{
    return parse(marks, WITHOUT_INCIDENTS("iI-"));
}

static struct cau_update offer(struct marks *marks, const char *node,
                               const struct wire_update *update)
{
    struct cau_update result = {0};
    marks_judge_offer(marks, cau_incidents_choose_retry(marks_store(marks), true), node, "apt",
                      update, &result);
    return result;
}

static void test_offers(void)
{
    MARKS marks = {0};
    struct mark *mark = mark_n1(&marks);
    struct wire_update repair = app2;
    repair.previous = repair.version;
    CU_ASSERT(offer(&marks, "n2", &app2).suspect && offer(&marks, "n2", &app2).on_trial);
    CU_ASSERT(!offer(&marks, "n2", &library).suspect && !offer(&marks, "n2", &repair).suspect);
    CU_ASSERT(!offer(&marks, "n2", &app3).suspect && !offer(&marks, "n2", &app3).replaces_suspect);
    CU_ASSERT(offer(&marks, "n1", &app3).replaces_suspect);
    CU_ASSERT(!offer(&marks, "n1", &app1).replaces_suspect);
    mark_row(mark)->unknown = true;
    CU_ASSERT(offer(&marks, "n2", &app3).suspect && !offer(&marks, "n1", &app3).suspect);
    CU_ASSERT(!offer(&marks, "n2", &(struct wire_update){.id = "pending-restart"}).suspect);
}

static void test_states(void)
{
    MARKS marks = {0};
    struct mark *mark = mark_n1(&marks);
    CU_ASSERT(!mark_row(mark)->has_fix);
    marks_on_install(&marks, mark, "apt", &app1, true);
    CU_ASSERT(mark_summarize(mark) == CAU_SUSPECTS_UNDONE && mark_row(mark)->has_fix);
    CU_ASSERT(offer(&marks, "n1", &app2).undone);
    marks_on_install(&marks, mark, "apt", &app3, false);
    CU_ASSERT_EQUAL(mark_summarize(mark), CAU_SUSPECTS_REPLACED);
    marks_on_report(&marks, mark, "\niapp=2\nulib=1\n-app=2\n");
    CU_ASSERT_EQUAL(mark_summarize(mark), CAU_SUSPECTS_INSTALLED);
}

static void test_limit(void)
{
    MARKS marks = {0};
    struct mark *mark = marks_add(&marks, "n1", 0);
    for (uint32_t i = 0; i <= MARKS_UPDATES_MAX; i++) {
        CAU_OWNED char *id = xasprintf("%u", i);
        CU_ASSERT(!mark_row(mark)->unknown);
        marks_add_suspect(&marks, mark, "apt", &(struct wire_update){.id = id},
                          WIRE_SUSPECT_INSTALLED, false);
    }
    CU_ASSERT(offer(&marks, "n2", &app3).suspect);
}

static void test_migration(void)
{
    MARKS marks = {0};
    const struct wire_update former = {.id = "old=7", .name = "old", .version = "7"};
    parse(&marks, WITHOUT_INCIDENTS("uUu"));
    for (int pass = 0; pass < 2; pass++) { /* the second reads what the first has printed */
        const struct mark *mark = marks_find(&marks, "n1");
        struct cau_node_facts facts = {0};
        CU_ASSERT_FATAL(mark != NULL);
        cau_mark_fill_facts(marks.store, 0, &facts);
        CU_ASSERT(facts.mark == CAU_WHY_SERVICE_FAILED && streq(mark->service, "web"));
        CU_ASSERT(facts.mark_by_monitor && facts.mark_doubtful && facts.fix_installed);
        CU_ASSERT(mark_row(mark)->since == 1000 && mark_count_suspects(mark) == 1);
        CU_ASSERT(offer(&marks, "n1", &app3).undone && offer(&marks, "n1", &app3).retry);
        CU_ASSERT(offer(&marks, "n2", &former).suspect);
        CAU_OWNED char *value = marks_print(&marks);
        marks_parse(&marks, value);
    }
    /* A fix that has failed too is no fix, and a rollback must undo both versions. */
    const struct mark *mark = parse(&marks, WITHOUT_INCIDENTS("rIi"));
    CU_ASSERT(!mark_row(mark)->has_fix && mark_count_suspects(mark) == 2);
    /* The rollback of that fix has restored the first bad version. */
    mark = parse(&marks, WITHOUT_INCIDENTS("iIu"));
    CU_ASSERT(!mark_row(mark)->has_fix && offer(&marks, "n2", &app2).suspect);
}

static void test_unreadable(void)
{
    static const char *const texts[] = {
        "{",
        "{\"version\":1,\"incidents\":[{\"reason\":\"ServiceFailed\"}],\"marks\":[]}",
        "{\"version\":1}",
        "{\"version\":2,\"marks\":[]}",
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
    MARKS marks = {0};
    mark_n1(&marks);
    marks.epoch = 5;
    marks_adopt(&marks, &(struct snapshot){.lock.epoch = 5});
    CU_ASSERT_EQUAL(marks.count, 1);
    marks_adopt(&marks, &(struct snapshot){.lock.epoch = 6});
    CU_ASSERT_EQUAL(marks.count, 0);
}

static void test_clock_ahead(void)
{
    struct service_failure failure = {.last = 5000};
    const struct service service = {.failures = &failure, .failure_count = 1};
    CU_ASSERT_EQUAL(marks_blame_time(&service, 2000), 5000);
    CU_ASSERT_EQUAL(marks_blame_time(&service, 6000), 6000);
    CU_ASSERT_EQUAL(marks_blame_time(NULL, 2000), 2000);
}

static const struct unit_test tests[] = {
    {"a blame is never older than the failures on record", test_clock_ahead},
    {"which offers are suspect or undone", test_offers},
    {"installations and reports change the state", test_states},
    {"too many suspects hold back everything", test_limit},
    {"marks without incidents are migrated, and stored again", test_migration},
    {"unreadable marks hold back everything", test_unreadable},
    {"only a later owner's marks replace ours", test_older_snapshot},
};

int main(void)
{
    return UNIT_MAIN("marks", tests);
}
