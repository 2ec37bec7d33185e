/* A node's report on replication, as the coordinator parses it. tests/cli/test_replication.sh has
 * the node make such reports of a real PostgreSQL. */
#include "core/util/owned.h"
#include "real-backend/seam/replication.h"
#include "tests/lib/unit.h"

#define SIXTY "a123456789b123456789c123456789d123456789e123456789f123456789"

static void test_reports(void)
{
    static const char two[] = "one\t*\tis not connected\none\tnode2\t\none\tnode3\tis late\n"
                              "two\t*\tis away\ntwo\tnode3\tis a backup\ntwo\tnode3\t\n"
                              "two\tnode3\tis another\ntwo\t" SIXTY "abc\t\n";
    static const struct {
        const char *text, *service, *node, *detail;
        enum replication_state state;
    } rows[] = {
        {NULL, "one", "node2", NULL, REPLICATION_NOT_PROBED},
        {"", "one", "node2", NULL, REPLICATION_NOT_PROBED},
        {"one\nnonsense\t", "one", "node2", NULL, REPLICATION_NOT_PROBED},
        {two, "on", "node2", NULL, REPLICATION_NOT_PROBED},
        {two, "one", "node2", NULL, REPLICATION_IN_SYNC},
        {two, "one", "NODE2", NULL, REPLICATION_IN_SYNC}, /* pgsql names it in lower case */
        {two, "one", "node3", "the replica on node3 is late", REPLICATION_BEHIND},
        {two, "one", "node22", "the replica on node22 is not connected", REPLICATION_BEHIND},
        {two, "two", "node2", "the replica on node2 is away", REPLICATION_BEHIND},
        {two, "two", "node3", NULL, REPLICATION_IN_SYNC},
        {two, "two", SIXTY "abcdef", NULL, REPLICATION_IN_SYNC},
        {"*\t*\tis unknown\n", "any", "n", "the replica on n is unknown", REPLICATION_BEHIND},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        CAU_OWNED char *detail = NULL;
        CU_ASSERT_EQUAL(replication_of(rows[i].text, rows[i].service, rows[i].node, &detail),
                        rows[i].state);
        CU_ASSERT_STRING_EQUAL(detail == NULL ? "-" : detail,
                               rows[i].detail == NULL ? "-" : rows[i].detail);
    }
}

static void test_agents(void)
{
    CU_ASSERT_TRUE(replication_is_probed("ocf:heartbeat:pgsql"));
    CU_ASSERT_TRUE(replication_is_probed("ocf::heartbeat:pgsqlms"));
    CU_ASSERT_TRUE(replication_is_probed("pgsqlms"));
    CU_ASSERT_FALSE(replication_is_probed("ocf:pgsql:mariadb"));
    CU_ASSERT_FALSE(replication_is_probed(""));
}

static const struct unit_test tests[] = {{"reports", test_reports}, {"agents", test_agents}};

int main(void)
{
    return unit_main("replication", tests, sizeof tests / sizeof *tests);
}
