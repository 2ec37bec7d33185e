/* What a RabbitMQ broker's answer proves [SPEC 9.16]. tests/real/databases.sh asks real brokers. */
#include "core/util/strv.h"
#include "real-backend/node/replication/rabbitmq.h"
#include "tests/lib/unit.h"

#define PEERS         "mq\t~\t3\n"
#define IN_SYNC       PEERS "mq\t.\t\n"
#define BEHIND        PEERS "mq\t.\thas no synchronized copy of the queue a b in /\n"
#define NEEDED(why)   "mq\t^\t" why " of the queue a b in /\n"
#define ANSWER(queue) "peers 3\nquorum synced 2 3 other in /\n" queue " a b in /\nok\n"

static void test_answers(void)
{
    static const struct {
        const char *answer, *report;
        bool wiped, restorable;
    } rows[] = {
        {"peers 3\nok\n", IN_SYNC, true, false},
        {"peers 3\njoins\nok\n", "mq\t&\t\n" IN_SYNC, true, false},
        {ANSWER("mirrored synced 1 3"), IN_SYNC, true, false},
        {ANSWER("mirrored none 2 2"), IN_SYNC, true, false},
        {ANSWER("mirrored behind 2 3"), BEHIND, false, true},
        {ANSWER("mirrored missing 2 2"), BEHIND, false, false},
        {ANSWER("mirrored synced 0 3"), IN_SYNC NEEDED("has the only synchronized copy"), false,
         false},
        {ANSWER("quorum behind 2 3"), BEHIND, true, false},
        {ANSWER("quorum synced 1 3"), IN_SYNC NEEDED("is needed for the majority"), false, false},
        {ANSWER("quorum synced 1 2"), IN_SYNC NEEDED("is needed for the majority"), false, false},
        {ANSWER("quorum behind 2 4"), BEHIND NEEDED("is needed for the majority"), false, false},
        {ANSWER("quorum none 1 3"), IN_SYNC, true, false},
        {ANSWER("quorum missing 2 2"), BEHIND, true, true},
        {ANSWER("quorum missing 2 2"), IN_SYNC, false, false},
        {ANSWER("quorum synced 0 1"), IN_SYNC, false, false},
        {ANSWER("single synced 0 1"), IN_SYNC, false, false},
        {ANSWER("single synced 0 1"),
         IN_SYNC NEEDED("would be wiped by its agent, but has the only copy"), true, false},
        {ANSWER("stream none 0 0"), IN_SYNC "mq\t?\tCaucus cannot measure its streams\n", false,
         false},
        {"stopped\nok\n", "mq\t.\thas stopped serving\n", true, false},
        {"partitioned\nok\n", "mq\t.\tis in a network partition\n", true, false},
        {"", "mq\t.\tcannot be measured: rabbitmqctl gives an unexpected answer\n", true, false},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        CAU_TEXT(report);
        bool restorable = rabbitmq_judge(rows[i].answer, rows[i].wiped, "mq", &report);
        CU_assertImplementation(streq(report.data, rows[i].report) &&
                                    restorable == rows[i].restorable,
                                __LINE__, rows[i].answer, __FILE__, "", CU_FALSE);
    }
}

static const struct unit_test tests[] = {{"answers", test_answers}};

int main(void)
{
    return UNIT_MAIN("helper: RabbitMQ", tests);
}
