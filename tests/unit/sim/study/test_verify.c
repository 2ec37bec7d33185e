/* sim/study/verify: snapshots, the numbering of placements, parts, and crashes of a worker. */
#include "core/util/owned.h"
#include "sim/study/verify/cases.h"
#include "sim/study/verify/full_disk.h"
#include "sim/study/verify/migrating.h"
#include "tests/lib/unit.h"

#include <stdlib.h>
#include <string.h>

#define KIND(name) (1u << VERIFY_##name)

/* Durations vary, transfers share links, and the witness stands at a site. */
static const char two_sites[] =
    "{\"caucus\": 1, \"sites\": [{\"name\": \"a\"}, {\"name\": \"b\"}],"
    " \"cluster\": {\"name\": \"c\", \"quorum\": {\"witness\": {\"algorithm\": \"ffsplit\","
    " \"site\": \"a\"}}},"
    " \"nodes\": [{\"name\": \"n1\", \"site\": \"a\"}, {\"name\": \"n2\", \"site\": \"b\"}],"
    " \"roles\": [{\"name\": \"vm\", \"node\": \"n1\", \"size\": \"2GB\"}],"
    " \"updates\": [{\"id\": \"kernel\", \"restart\": true, \"size\": \"300MB\","
    " \"install\": {\"uniform\": {\"min\": \"1m\", \"max\": \"2m\"}}}]}";

static struct scenario *scenario;
static struct verify_pass pass;

static void open_space(uint32_t kinds, bool permanent, uint64_t singles_max)
{
    const struct verify_space_options options = {7, kinds, permanent, .singles_max = singles_max};
    char *why = NULL;
    scenario = scenario_read(two_sites, strlen(two_sites), NULL, &why);
    CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
    CU_ASSERT_TRUE_FATAL(verify_space_init(&pass.space, scenario, &options, &why));
}

static void close_space(void)
{
    verify_space_done(&pass.space);
    scenario_free(scenario);
}

/* Returns whether the number has a placement. */
static bool compare_with_replay(struct verify_id id)
{
    struct verify_placement placement;
    struct verify_measures fast, whole;
    uint64_t size = 0;
    if (!verify_space_find(&pass.space, id, &placement)) {
        return false;
    }
    if (id.faults > 0 && placement.faults[id.faults - 1].kind == VERIFY_DISK_FULL) {
        verify_run_full_disk(&pass.space, &placement, &fast);
    } else {
        verify_space_run(&pass.space, &placement, &fast, &size);
    }
    verify_space_replay(&pass.space, &placement, &whole);
    CU_ASSERT_EQUAL(placement.count, id.faults);
    CU_ASSERT_EQUAL(fast.end, whole.end);
    CU_ASSERT_EQUAL(fast.no_quorum, whole.no_quorum);
    CU_ASSERT_EQUAL(fast.down[0], whole.down[0]);
    CU_ASSERT_EQUAL(fast.out, whole.out);
    CU_ASSERT_EQUAL(fast.status, whole.status);
    CU_ASSERT_STRING_EQUAL(fast.violation, whole.violation);
    free(fast.down);
    free(whole.down);
    return true;
}

static void test_a_snapshot_gives_what_a_run_from_the_start_gives(void)
{
    uint32_t compared = 0;
    open_space(VERIFY_ALL_KINDS, false, 0);
    for (uint64_t number = 0; number < pass.space.plain.size; number += number % 23 == 0 ? 93 : 1) {
        compared +=
            compare_with_replay((struct verify_id){number, 1}); /* in a row, so they branch */
    }
    for (uint64_t number = 0; number < 600; number++) {
        compared += compare_with_replay((struct verify_id){number, 2});
    }
    for (uint64_t number = 0; number < 300; number += 3) {
        compared += compare_with_replay((struct verify_id){number, 3});
    }
    CU_ASSERT_TRUE(compared > 600);
    close_space();
    open_space(KIND(DISK_FULL), false, 0);
    for (uint64_t number = 0; number < pass.space.plain.size; number++) {
        CU_ASSERT_TRUE(compare_with_replay((struct verify_id){number, 1}));
    }
    close_space();
}

/* Returns how many failed stops and starts need no run, and compares those with their runs. */
static uint32_t count_skipped_operations(const char *roles)
{
    const struct verify_space_options options = {7, KIND(FAILED_STOP) | KIND(FAILED_START),
                                                 .plain = false};
    CAU_OWNED char *text =
        xasprintf("{\"caucus\": 1, \"cluster\": {\"name\": \"c\"}, \"nodes\": 3,"
                  " \"updates\": [{\"id\": \"kernel\", \"restart\": true}],"
                  " \"roles\": [{\"name\": \"web\", \"node\": \"node1\"},"
                  " {\"name\": \"vm\", \"node\": \"node1\", \"migrate\": \"9s\"}%s]}",
                  roles);
    char *why = NULL;
    uint32_t skipped = 0;
    scenario = scenario_read(text, strlen(text), NULL, &why);
    CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
    CU_ASSERT_TRUE_FATAL(verify_space_init(&pass.space, scenario, &options, &why));
    for (uint64_t number = 0; number < pass.space.plain.size; number++) {
        struct verify_placement placement;
        struct verify_measures fast, whole;
        CU_ASSERT_TRUE_FATAL(
            verify_space_find(&pass.space, (struct verify_id){number, 1}, &placement));
        if (verify_skip_migrating(&pass.space, &placement.faults[0], &fast)) {
            verify_space_replay(&pass.space, &placement, &whole);
            CU_ASSERT_EQUAL(fast.end, whole.end);
            CU_ASSERT_EQUAL(fast.status, whole.status);
            CU_ASSERT_EQUAL(
                memcmp(fast.down, whole.down, scenario->service_count * sizeof *fast.down), 0);
            free(fast.down);
            free(whole.down);
            skipped++;
        }
    }
    close_space();
    return skipped;
}

static void test_a_guest_that_only_migrates_needs_no_runs_for_its_stops_and_starts(void)
{
    CU_ASSERT_EQUAL(count_skipped_operations(""), 4); /* on its own node and on one other */
    CU_ASSERT_EQUAL(count_skipped_operations(
                        ", {\"name\": \"pinned\", \"node\": \"node2\","
                        " \"migrate\": \"9s\", \"nodes\": [\"node2\"], \"guarded\": false}"),
                    0);
}

static struct verify_findings *search_with(struct verify_search search)
{
    struct verify_findings *findings = verify_findings_new(&pass.space);
    char *why = NULL;
    search.space = &pass.space;
    CU_ASSERT_EQUAL_FATAL(verify_search_run(&search, findings, &why), 0);
    return findings;
}

static void test_draws_reach_each_pair_once(void)
{
    open_space(KIND(STOP) | KIND(NO_RETURN), true, 8);
    const struct verify_search search = {
        .space = &pass.space, .faults = 2, .budget = 9999, .jobs = 1};
    struct verify_findings *findings = search_with(search);
    struct verify_placement *seen = calloc(search.budget, sizeof *seen);
    uint32_t count = 0, repeated = 0;
    CU_ASSERT_PTR_NOT_NULL_FATAL(seen);
    CU_ASSERT_TRUE(verify_search_has_all_pairs(&search, findings));
    for (uint64_t number = 0; number < search.budget; number++) {
        const struct verify_fault *a = seen[count].faults;
        if (!verify_space_find(&pass.space, (struct verify_id){number, 2}, &seen[count])) {
            continue;
        }
        for (uint32_t i = 0; i < count; i++) {
            const struct verify_fault *b = seen[i].faults;
            repeated += a[0].when.at == b[0].when.at && a[0].target == b[0].target &&
                        a[1].when.at == b[1].when.at && a[1].target == b[1].target;
        }
        count++;
    }
    CU_ASSERT_TRUE(count > 100);
    CU_ASSERT_EQUAL(repeated, 0);
    CU_ASSERT_EQUAL(count, findings->pairs);
    CU_ASSERT_EQUAL(count, verify_findings_tried(findings, 2));
    free(seen);
    free(findings);
    close_space();
}

static void test_parts_add_up_to_the_whole(void)
{
    open_space(KIND(CRASH) | KIND(WITNESS_LOST), false, 0);
    struct verify_search search = {.faults = 2, .budget = 600, .jobs = 2};
    struct verify_findings *whole = search_with(search), *sum = verify_findings_new(&pass.space);
    search.shards = 3;
    for (search.shard = search.shards; search.shard-- > 0;) {
        struct verify_findings *part = search_with(search);
        CU_ASSERT_TRUE(verify_findings_tried(part, 1) < verify_findings_tried(whole, 1));
        verify_findings_merge(sum, part);
        free(part);
    }
    CU_ASSERT_EQUAL(memcmp(sum->by_harm, whole->by_harm, sizeof sum->by_harm), 0);
    CU_ASSERT_EQUAL(
        memcmp(sum->moments, whole->moments, sum->moment_count * sizeof sum->moments[0]), 0);
    CU_ASSERT_EQUAL(sum->pairs, whole->pairs);
    for (uint32_t faults = 0; faults < 2; faults++) {
        const struct verify_group *a = &sum->groups[faults][VERIFY_QUORUM][0];
        const struct verify_group *b = &whole->groups[faults][VERIFY_QUORUM][0];
        CU_ASSERT_TRUE(a->count > 0);
        CU_ASSERT_EQUAL(a->id.number, b->id.number);
    }
    free(whole);
    free(sum);
    close_space();
}

static void test_a_budget_keeps_the_moments_when_nodes_are_out(void)
{
    open_space(KIND(CRASH), true, 8);
    CU_ASSERT_EQUAL(pass.space.plain.size, 8);
    for (uint32_t i = 0; i < pass.space.plain.moments.count; i++) {
        CU_ASSERT_TRUE(verify_is_out(&pass.space.plain.moments.list[i].when));
    }
    close_space();
}

/* A fault before the present makes the world abort, as a defect would. */
static void test_a_crash_costs_one_placement(void)
{
    struct verify_cases cases;
    char *why = NULL;
    open_space(KIND(STOP) | KIND(NO_RETURN), true, 0);
    const struct verify_search search = {.space = &pass.space, .faults = 1, .jobs = 2};
    pass.space.plain.moments.list[5].when.at = -VERIFY_SECOND;
    struct verify_findings *findings = search_with(search);
    CU_ASSERT_EQUAL(findings->by_harm[1][VERIFY_DEFECT], 1);
    CU_ASSERT_EQUAL(verify_findings_tried(findings, 1), pass.space.plain.size);
    pass.findings = findings;
    const struct verify_timings timings = {search, &pass, .count = 1};
    CU_ASSERT_EQUAL_FATAL(verify_cases_make(&timings, &cases, &why), 0);
    CU_ASSERT_TRUE(cases.list[0].crashed);
    CU_ASSERT_EQUAL(cases.list[0].result.placement.faults[0].when.at, -VERIFY_SECOND);
    free(cases.list);
    free(findings);
    close_space();
}

static void mark_at(struct verify_moments *moments, int64_t ms, enum sim_event_kind kind)
{
    verify_moments_event(moments, &(struct sim_event){.at = ms * 1000000, .kind = (uint8_t)kind});
}

static void test_moments_of_a_pause_and_of_many_roles(void)
{
    struct verify_moments moments = {.lead = VERIFY_SECOND};
    verify_moments_keep(&moments, 1);
    mark_at(&moments, 0, SIM_SUSPENDED);
    mark_at(&moments, 60000, SIM_RESUMED);
    CU_ASSERT_EQUAL_FATAL(moments.count, 3);
    CU_ASSERT_EQUAL(moments.list[1].when.at, moments.list[2].when.at - VERIFY_SECOND);
    for (int64_t i = 1; i <= 100; i++) {
        mark_at(&moments, 60000 + i, SIM_ROLE_STARTED);
    }
    CU_ASSERT_EQUAL(moments.count, 3 + VERIFY_MINOR_MAX);
    mark_at(&moments, 70000, SIM_RESUMED);
    mark_at(&moments, 100000, SIM_ROLE_STARTED);
    CU_ASSERT_EQUAL(moments.list[moments.count - 2].when.at, 99999 * (VERIFY_SECOND / 1000));
    verify_moments_done(&moments);
}

static void test_each_kind_of_successor(void)
{
    static const struct {
        uint32_t successor;
        bool resumes;
        uint8_t takeover;
    } cases[] = {{VERIFY_BY_JOURNAL, true, CAU_TAKEOVER_REFUSE},
                 {VERIFY_AT_ONCE, false, CAU_TAKEOVER_NOW},
                 {VERIFY_AFTER_EXPIRY, false, CAU_TAKEOVER_EXPIRED}};
    open_space(KIND(STOP), true, 0);
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        const struct verify_placement death = {.faults = {{.when = {.at = 5 * VERIFY_SECOND},
                                                           .lasts = VERIFY_SECOND,
                                                           .detail = cases[i].successor,
                                                           .kind = VERIFY_COORDINATOR_DEATH}},
                                               .count = 1};
        struct verify_variant variant;
        verify_variant_init(&variant, &pass.space.base, &death, VERIFY_BY_TIME);
        CU_ASSERT_EQUAL(variant.scenario.coordinator_count, 2);
        CU_ASSERT_EQUAL(variant.coordinators[1].start, 6 * VERIFY_SECOND);
        CU_ASSERT_EQUAL(variant.coordinators[1].resumes, cases[i].resumes);
        CU_ASSERT_EQUAL(variant.coordinators[1].takeover, cases[i].takeover);
        verify_variant_done(&variant);
    }
    close_space();
}

/* A node that stays off is out of service whether or not the run is stopped. */
static void test_a_case_keeps_only_the_faults_that_it_needs(void)
{
    const struct sim_requirement none_out = {.quantity = SIM_NODES_OUT};
    const struct verify_search search = {.space = &pass.space,
                                         .faults = 2,
                                         .jobs = 1,
                                         .requirements = &none_out,
                                         .requirement_count = 1};
    struct verify_placement pair = {0};
    struct verify_id id = {0, 2};
    struct verify_cases cases;
    char *why = NULL;
    open_space(KIND(STOP) | KIND(NO_RETURN), true, 0);
    while (!verify_space_find(&pass.space, id, &pair) || pair.faults[0].kind != VERIFY_NO_RETURN ||
           pair.faults[1].kind != VERIFY_STOP) {
        CU_ASSERT_TRUE_FATAL(++id.number < 9999);
    }
    struct verify_findings *findings = verify_findings_new(&pass.space);
    findings->extremes[0] = (struct verify_extreme){1, id};
    pass.findings = findings;
    const struct verify_timings timings = {search, &pass, .count = 1};
    CU_ASSERT_EQUAL_FATAL(verify_cases_make(&timings, &cases, &why), 0);
    CU_ASSERT_EQUAL_FATAL(cases.count, 1);
    CU_ASSERT_EQUAL(cases.list[0].result.placement.count, 1);
    CU_ASSERT_EQUAL(cases.list[0].result.placement.faults[0].kind, VERIFY_NO_RETURN);
    free(cases.list);
    free(findings);
    close_space();
}

static void test_requirements(void)
{
    static const struct {
        const char *text;
        int64_t most; /* -1: refused */
    } cases[] = {
        {"quorum", 0},
        {" Down: vm <= 2m ", 120 * VERIFY_SECOND},
        {"down<90 s", 90 * VERIFY_SECOND - 1},
        {"down:vm<=0", 0},
        {"out<2", 1},
        {"Duration <= 1h", 3600 * VERIFY_SECOND},
        {"p(Longer:1h) < 5 %", 3600 * VERIFY_SECOND},
        {"duration<=4", -1},
        {"No single fault takes any service down for more than 1 minute", 60 * VERIFY_SECOND},
        {"out<0", -1},
        {"down:vm>2m", -1},
        {"down:<=2m", -1},
        {"out<=two", -1},
        {"no single fault takes vm down", -1}};
    open_space(KIND(STOP), true, 0);
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct sim_requirement requirement = {.text = cases[i].text};
        char *why = sim_requirement_parse(&requirement, scenario, false);
        CU_ASSERT_EQUAL(why == NULL ? requirement.limit : -1, cases[i].most);
        free(why);
    }
    close_space();
}

/* The run adds most to the downtime in the first row, but the second has the longer outage. */
static void test_the_longest_outage_is_shown(void)
{
    const struct verify_row rows[] = {{.result = {.placement.count = 1,
                                                  .harm = VERIFY_OUTAGE,
                                                  .with_run.down = 300 * VERIFY_SECOND},
                                       .longest = 300 * VERIFY_SECOND},
                                      {.result = {.placement.count = 1,
                                                  .harm = VERIFY_OUTAGE,
                                                  .with_run.down = 100 * VERIFY_SECOND},
                                       .longest = 900 * VERIFY_SECOND}};
    struct verify_cases cases;
    open_space(KIND(CRASH), true, 0);
    pass.findings = verify_findings_new(&pass.space);
    for (uint64_t i = 0; i < 2; i++) {
        verify_findings_add(pass.findings, &pass.space, (struct verify_id){i, 1}, &rows[i], 0);
    }
    verify_cases_select(&(struct verify_timings){{.faults = 1}, &pass, .count = 1}, &cases);
    CU_ASSERT_EQUAL_FATAL(cases.count, 2);
    CU_ASSERT_EQUAL(cases.list[0].id.number, 1);
    free(cases.list);
    free(pass.findings);
    close_space();
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"a snapshot gives what a run from the start gives",
         test_a_snapshot_gives_what_a_run_from_the_start_gives},
        {"a guest that only migrates needs no runs for its stops and starts",
         test_a_guest_that_only_migrates_needs_no_runs_for_its_stops_and_starts},
        {"draws reach each pair once", test_draws_reach_each_pair_once},
        {"parts add up to the whole", test_parts_add_up_to_the_whole},
        {"a budget keeps the moments when nodes are out",
         test_a_budget_keeps_the_moments_when_nodes_are_out},
        {"a crash costs one placement", test_a_crash_costs_one_placement},
        {"moments of a pause and of many roles", test_moments_of_a_pause_and_of_many_roles},
        {"the longest outage is shown", test_the_longest_outage_is_shown},
        {"each kind of successor", test_each_kind_of_successor},
        {"a case keeps only the faults that it needs",
         test_a_case_keeps_only_the_faults_that_it_needs},
        {"requirements", test_requirements},
    };
    return UNIT_MAIN("verify", tests);
}
