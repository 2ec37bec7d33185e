/* A CSV of outages, a state file and a platform. Outages are well-formed, and a prepared platform
 * stays the same when it is read again. */
#include "scenarios/format/inputs/inputs.h"
#include "tests/fuzz/fuzz.h"

static void check_outages(struct scenario_outages *outages, char *error)
{
    for (uint32_t i = 0; error == NULL && i < outages->count; i++) {
        const struct scenario_outage *outage = &outages->list[i];
        assert(outage->node < 2 && outage->start >= 0 && outage->start <= outage->end);
        assert(outage->end <= NS_MAX || outage->end == SIM_NEVER);
        assert(outage->every == 0 || outage->every >= SCN_PERIOD_MIN);
    }
    free(error);
    free(outages->list);
    *outages = (struct scenario_outages){0};
}

/* Returns the prepared text, or NULL. */
static char *prepare_platform(const char *text, const struct scn_index *nodes)
{
    char repository[] = "node0";
    struct scenario_platform platform = {.repository = repository};
    struct scenario_outages outages = {0};
    char *error = scn_parse_platform(text, NULL, nodes, &platform, &outages);
    if (error != NULL) {
        cau_replace(&platform.xml, NULL);
    }
    check_outages(&outages, error);
    free(platform.loaded);
    free(platform.ignored);
    return platform.xml;
}

void fuzz_one(const char *text, size_t size)
{
    CAU_OWNED char *copy = fuzz_exact_copy(text, size + 1);
    CAU_AT_END(scn_index_done) struct scn_index nodes = scn_index_new(2);
    struct scenario_outages outages = {0};
    scn_index_add(&nodes, "node1", 0);
    scn_index_add(&nodes, "node2", 1);
    check_outages(&outages, scn_parse_outage_csv(copy, &nodes, 0, &outages));
    check_outages(&outages, scn_parse_state_file(copy, 0, 0, &outages));
    CAU_OWNED char *first = prepare_platform(copy, &nodes);
    CAU_OWNED char *second = first != NULL ? prepare_platform(first, &nodes) : NULL;
    if (second != NULL) {
        fuzz_assert_equal(first, second);
    }
}
