/* A platform. Its outages are well-formed, and once prepared, it stays the same when it is read
 * again. */
#include "tests/fuzz/outages.h"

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
    check_outages(&outages, 2, error);
    free(platform.loaded);
    free(platform.ignored);
    free(platform.traced);
    return platform.xml;
}

void fuzz_one(const char *text, size_t size)
{
    CAU_OWNED char *copy = fuzz_exact_copy(text, size + 1);
    CAU_AT_END(scn_index_done) struct scn_index nodes = scn_index_new(2);
    scn_index_add(&nodes, "node1", 0);
    scn_index_add(&nodes, "node2", 1);
    CAU_OWNED char *first = prepare_platform(copy, &nodes);
    CAU_OWNED char *second = first != NULL ? prepare_platform(first, &nodes) : NULL;
    if (second != NULL) {
        fuzz_assert_equal(first, second);
    }
}
