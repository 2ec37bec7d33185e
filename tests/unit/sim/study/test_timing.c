/* sim/study/timing.c */
#include "core/util/owned.h"
#include "sim/study/timing.h"
#include "tests/lib/unit.h"

#include <glob.h>

#define SECOND INT64_C(1000000000)

/* The boot of the first node in that timing, or -1 if the timing changes nothing. */
static sim_nsec boot_in(enum sim_timing_kind kind, const char *boot, const char *more)
{
    CAU_OWNED char *text =
        xasprintf("{\"caucus\": 1, \"cluster\": {\"name\": \"c\"}, \"nodes\": 3, %s"
                  " \"node_defaults\": {\"boot\": %s}}",
                  more, boot);
    char *why = NULL;
    struct scenario *scenario = scenario_read(text, strlen(text), NULL, &why), view;
    CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
    sim_view_init(&view, scenario);
    bool changed = sim_timing_apply(&view, (struct sim_timing){.kind = kind, .node = 1});
    sim_nsec seconds = changed ? view.nodes[0].boot.a / SECOND : -1;
    sim_view_done(&view);
    scenario_free(scenario);
    return seconds;
}

static void test_boots(void)
{
    static const char narrow[] = "{\"lognormal\": {\"median\": \"100s\", \"sigma\": 0.2}}";
    static const char wide[] = "{\"lognormal\": {\"median\": \"10m\", \"sigma\": 1}}";
    static const struct {
        enum sim_timing_kind kind;
        const char *boot, *more;
        sim_nsec least, most;
    } rows[] = {
        {SIM_TIMING_SLOW, "\"1m\"", "", -1, -1},
        {SIM_TIMING_SLOW, narrow, "", 185, 185}, /* 100 * exp(3.09 * 0.2) */
        {SIM_TIMING_SLOW, wide, "", 800, 880},   /* the timeout is 900 s */
        {SIM_TIMING_OVERLAP, narrow, "", 660, 660},
        {SIM_TIMING_OVERLAP, narrow, "\"policy\": {\"reboot_timeout_minutes\": 3},", 140, 170},
        {SIM_TIMING_STRAGGLER, narrow, "", 10, 30},
        {SIM_TIMING_UNMEASURED, narrow, "", -1, -1},
        {SIM_TIMING_UNMEASURED, narrow, "\"measured\": {},", 800, 880},
        {SIM_TIMING_UNMEASURED, narrow, "\"measured\": {\"restarts\": 5, \"installs\": 5},", -1,
         -1},
    };
    for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
        sim_nsec boot = boot_in(rows[i].kind, rows[i].boot, rows[i].more);
        CU_ASSERT_TRUE(boot >= rows[i].least && boot <= rows[i].most);
    }
}

static void check_is_valid(const char *path, const struct scenario *scenario,
                           enum sim_timing_kind kind)
{
    struct scenario view;
    sim_view_init(&view, scenario);
    sim_timing_apply(&view, (struct sim_timing){.kind = kind, .no_deadlines = true});
    CAU_OWNED char *text = scenario_write_brief(&view);
    CAU_OWNED char *why = NULL;
    struct scenario *copy = scenario_read(text, strlen(text), NULL, &why);
    if (copy == NULL) {
        printf("%s, %s timing: %s\n", path, sim_timing_names[kind], why);
    }
    CU_ASSERT_PTR_NOT_NULL(copy);
    scenario_free(copy);
    sim_view_done(&view);
}

/* Otherwise a case with that timing could not be replayed. */
static void test_each_timing_is_a_valid_scenario(void)
{
    glob_t files;
    uint32_t count = 0;
    CU_ASSERT_EQUAL_FATAL(glob("scenarios/{,*/}*.json", GLOB_BRACE, NULL, &files), 0);
    for (size_t i = 0; i < files.gl_pathc; i++) {
        CAU_OWNED char *why = NULL;
        struct scenario *scenario = scenario_read_file(files.gl_pathv[i], NULL, &why);
        for (uint32_t kind = SIM_TIMING_SLOW; scenario != NULL && kind < SIM_TIMING_KINDS; kind++) {
            check_is_valid(files.gl_pathv[i], scenario, kind);
        }
        count += scenario != NULL;
        scenario_free(scenario);
    }
    globfree(&files);
    CU_ASSERT_TRUE(count > 100);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"boots", test_boots},
        {"each timing is a valid scenario", test_each_timing_is_a_valid_scenario},
    };
    return UNIT_MAIN("timing", tests);
}
