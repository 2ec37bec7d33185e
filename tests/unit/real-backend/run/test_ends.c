/* real-backend/run/ends: when a run will end, from the courses of simulated ones. */
#include "real-backend/run/ends.h"
#include "tests/lib/unit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define BEGAN INT64_C(1893456000000)
#define S     INT64_C(1000)

/* Ten runs of two nodes: the first takes 100 s to 190 s, the second 100 s, the rest 10 s. */
static struct run_courses courses;

static void begin(void)
{
    struct cau_text text;
    char *why = NULL;
    cau_text_init(&text);
    cau_text_say(&text, "{\"Courses\":[");
    for (int first = 100; first < 200; first += 10) {
        cau_text_printf(&text, "%s[%d,%d,%d]", first > 100 ? "," : "", first, first + 100,
                        first + 110);
    }
    cau_text_say(&text, "]}");
    cJSON *json = json_parse(text.data, text.size, &why);
    CU_ASSERT_TRUE(run_courses_read(&courses, json));
    cJSON_Delete(json);
    cau_text_done(&text);
}

static struct run_end at(uint32_t done, cau_msec since, cau_msec now)
{
    struct run_ends ends = run_ends_of(&courses, BEGAN, BEGAN + since * S, done);
    struct run_end end = {0};
    CU_ASSERT_TRUE(run_end_of(&ends, BEGAN + now * S, &end));
    end.half = (end.half - BEGAN) / S;
    end.most = (end.most - BEGAN) / S;
    return end;
}

static void test_narrows(void)
{
    begin();
    struct run_end end = at(0, 0, 0);
    CU_ASSERT_EQUAL(end.half, 250);
    CU_ASSERT_EQUAL(end.most, 290);
    CU_ASSERT_FALSE(end.late);
    end = at(0, 0, 150); /* six of them were done with the first node by now */
    CU_ASSERT_EQUAL(end.half, 280);
    CU_ASSERT_EQUAL(end.most, 300);
    end = at(1, 130, 135); /* the second takes as long in all */
    CU_ASSERT_EQUAL(end.half, 240);
    CU_ASSERT_EQUAL(end.most, 240);
    end = at(2, 230, 235);
    CU_ASSERT_EQUAL(end.most, 240);
    run_courses_done(&courses);
}

static void test_late(void)
{
    begin();
    struct run_end end = at(0, 0, 230); /* longer than any */
    CU_ASSERT_EQUAL(end.half, 340);
    CU_ASSERT_FALSE(end.late); /* but by less than a minute */
    end = at(0, 0, 260);
    CU_ASSERT_EQUAL(end.half, 370);
    CU_ASSERT_TRUE(end.late);
    run_courses_done(&courses);
}

static void test_nothing_known(void)
{
    struct run_ends ends = run_ends_of(&(struct run_courses){0}, BEGAN, BEGAN, 0);
    struct run_end end;
    char text[RUN_END_TEXT], *why = NULL;
    CU_ASSERT_FALSE(run_end_of(&ends, BEGAN, &end));
    CU_ASSERT_STRING_EQUAL(run_end_text(&ends, BEGAN, text), "");
    static const char *const others[] = {"{}", "[]", "{\"Courses\":[]}", "{\"Courses\":[[]]}",
                                         "{\"Courses\":3}"};
    for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
        cJSON *json = json_parse(others[i], strlen(others[i]), &why);
        CU_ASSERT_FALSE(run_courses_read(&courses, json));
        run_courses_done(&courses);
        cJSON_Delete(json);
    }
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"it narrows", test_narrows},
        {"a late run", test_late},
        {"nothing is known", test_nothing_known},
    };
    return UNIT_MAIN("ends", tests);
}
