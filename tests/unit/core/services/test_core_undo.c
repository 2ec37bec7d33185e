/* Which runs a rollback undoes on which nodes [SPEC 10.6]. */
#include "core/services/undo.h"
#include "tests/lib/unit.h"

#include <string.h>

/* `updates` has four characters for each entry: the run, the node, one of S (it has left a
 * suspect), M (the mark is about it), m (the node is marked) and - (it is not), and a space.
 * `chosen` has + or - for each. */
static enum cau_undo_choice choose(const char *updates, bool nodes_named, const char *chosen)
{
    struct cau_undo list[8];
    uint32_t count = (uint32_t)strlen(chosen);
    for (size_t i = 0; i < count; i++) {
        const char *entry = updates + 4 * i;
        list[i] = (struct cau_undo){.run = (uint32_t)entry[0],
                                    .order = (uint32_t)entry[0],
                                    .node = (uint32_t)entry[1],
                                    .node_is_marked = entry[2] != '-',
                                    .is_in_mark = entry[2] == 'S' || entry[2] == 'M',
                                    .left_suspect = entry[2] == 'S'};
    }
    enum cau_undo_choice choice = cau_undo_choose(list, count, nodes_named);
    for (uint32_t i = 0; i < count; i++) {
        CU_ASSERT_EQUAL(list[i].chosen, chosen[i] == '+');
    }
    return choice;
}

static void test_suspects_come_first(void)
{
    CU_ASSERT_EQUAL(choose("1aS 2aS 3am 2b-", false, "++--"), CAU_UNDO_CHOSEN);
    CU_ASSERT_EQUAL(choose("1aS 2am 2bS", false, "+-+"), CAU_UNDO_CHOSEN);
}

static void test_other_nodes_follow_the_newest_suspect(void)
{
    CU_ASSERT_EQUAL(choose("2aS 1bm 2bm 2c-", false, "+-+-"), CAU_UNDO_CHOSEN);
    CU_ASSERT_EQUAL(choose("2aS 2b- 3b- 1c-", true, "++--"), CAU_UNDO_CHOSEN);
}

static void test_named_nodes_undo_one_run(void)
{
    CU_ASSERT_EQUAL(choose("1a- 2a- 1b- 2c-", true, "-+-+"), CAU_UNDO_CHOSEN);
}

static void test_nothing_to_undo(void)
{
    CU_ASSERT_EQUAL(choose("", true, ""), CAU_UNDO_NO_RUN);
    CU_ASSERT_EQUAL(choose("1a- 1b-", false, "--"), CAU_UNDO_NO_RUN);
    CU_ASSERT_EQUAL(choose("1aM 2am", false, "--"), CAU_UNDO_ALREADY_DONE);
    CU_ASSERT_EQUAL(choose("1am 2aM", false, "-+"), CAU_UNDO_CHOSEN);
}

static const struct unit_test tests[] = {
    {"a node with suspects undoes only their runs", test_suspects_come_first},
    {"other nodes follow the newest suspect", test_other_nodes_follow_the_newest_suspect},
    {"named nodes undo the same run, or none", test_named_nodes_undo_one_run},
    {"an innocent run is not undone unasked", test_nothing_to_undo},
};

int main(void)
{
    return UNIT_MAIN("undo", tests);
}
