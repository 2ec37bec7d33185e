/* core/driver: how a run went as an exit code. */
#include "core/driver/exit.h"
#include "tests/lib/unit.h"

static int exit_code_of(const struct cau_status_run *status)
{
    return cau_verdict_of(status, (struct cau_ending){0}).exit_code;
}

static void test_endings(void)
{
    struct cau_status_run status = {.state = CAU_RUN_UPDATING, .touched = true};
    struct cau_verdict verdict = cau_verdict_of(&status, (struct cau_ending){.died = true});
    CU_ASSERT_TRUE(verdict.status == CAU_STATUS_NONE && verdict.exit_code == 5);

    status.state = CAU_RUN_ENDED;
    status.status = CAU_STATUS_SUCCEEDED;
    verdict = cau_verdict_of(&status, (struct cau_ending){.updates_missing = true});
    CU_ASSERT_TRUE(verdict.status == CAU_STATUS_PARTIALLY_FAILED && verdict.exit_code == 2);
    status.status = CAU_STATUS_FAILED;
    verdict = cau_verdict_of(&status, (struct cau_ending){.updates_missing = true});
    CU_ASSERT_TRUE(verdict.status == CAU_STATUS_FAILED && verdict.exit_code == 1);
}

static void test_exit_codes(void)
{
    static const struct {
        uint8_t state, status, why;
        bool touched;
        int code;
    } rows[] = {
        {CAU_RUN_ENDED, CAU_STATUS_SUCCEEDED, CAU_WHY_NONE, true, 0},
        {CAU_RUN_ENDED, CAU_STATUS_FAILED, CAU_WHY_MAX_FAILED_NODES_EXCEEDED, true, 1},
        {CAU_RUN_ENDED, CAU_STATUS_FAILED, CAU_WHY_LOCK_LOST, true, 1},
        {CAU_RUN_ENDED, CAU_STATUS_PARTIALLY_FAILED, CAU_WHY_NONE, true, 2},
        {CAU_RUN_ENDED, CAU_STATUS_CANCELED, CAU_WHY_STOP_AFTER, true, 3},
        {CAU_RUN_ENDED, CAU_STATUS_CANCELED, CAU_WHY_STOP_REQUESTED, false, 3},
        {CAU_RUN_ENDED, CAU_STATUS_FAILED, CAU_WHY_NOT_ALL_NODES_ONLINE, false, 4},
        {CAU_RUN_ENDED, CAU_STATUS_FAILED, CAU_WHY_CLOCK_SKEW, false, 4},
        {CAU_RUN_ENDED, CAU_STATUS_FAILED, CAU_WHY_CLUSTER_UNREACHABLE, false, 69},
        {CAU_RUN_ENDED, CAU_STATUS_FAILED, CAU_WHY_BACKEND_LOST, true, 69},
        {CAU_RUN_ENDED, CAU_STATUS_FAILED, CAU_WHY_LOCKED, false, 75},
        {CAU_RUN_ENDED, CAU_STATUS_NONE, CAU_WHY_NONE, true, 70},
        {CAU_RUN_UPDATING, CAU_STATUS_SUCCEEDED, CAU_WHY_NONE, true, 70},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct cau_status_run status = {.state = rows[i].state,
                                        .status = rows[i].status,
                                        .why = rows[i].why,
                                        .touched = rows[i].touched};
        CU_ASSERT_EQUAL(exit_code_of(&status), rows[i].code);
    }
    /* SPEC 1.6: a preview that foresees failure, and one that was refused before it saw any node */
    struct cau_status_run preview = {.state = CAU_RUN_ENDED,
                                     .status = CAU_STATUS_FAILED,
                                     .why = CAU_WHY_MAX_FAILED_NODES_EXCEEDED,
                                     .notes = CAU_NOTE_WHAT_IF,
                                     .nodes_done = 2};
    CU_ASSERT_EQUAL(exit_code_of(&preview), CAU_EXIT_FAILED);
    preview.why = CAU_WHY_NOT_ALL_NODES_ONLINE;
    preview.nodes_done = 0;
    CU_ASSERT_EQUAL(exit_code_of(&preview), CAU_EXIT_REFUSED);
    CU_ASSERT_TRUE(CAU_EXIT_USAGE == 64 && CAU_EXIT_INPUT == 65 && CAU_EXIT_PRIVILEGES == 77);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"exit codes", test_exit_codes},
        {"what the core does not know", test_endings},
    };
    return UNIT_MAIN("exit codes", tests);
}
