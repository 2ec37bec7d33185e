/* core/driver: how a run went as an exit code. */
#include "core/driver/exit.h"
#include "tests/lib/unit.h"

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
        CU_ASSERT_EQUAL(cau_exit_code(&status), rows[i].code);
    }
    /* SPEC 1.6: a preview that foresees failure, and one that was refused before it saw any node */
    struct cau_status_run preview = {.state = CAU_RUN_ENDED,
                                     .status = CAU_STATUS_FAILED,
                                     .why = CAU_WHY_MAX_FAILED_NODES_EXCEEDED,
                                     .notes = CAU_NOTE_WHAT_IF,
                                     .nodes_done = 2};
    CU_ASSERT_EQUAL(cau_exit_code(&preview), CAU_EXIT_FAILED);
    preview.why = CAU_WHY_NOT_ALL_NODES_ONLINE;
    preview.nodes_done = 0;
    CU_ASSERT_EQUAL(cau_exit_code(&preview), CAU_EXIT_REFUSED);
    CU_ASSERT_TRUE(CAU_EXIT_USAGE == 64 && CAU_EXIT_INPUT == 65 && CAU_EXIT_PRIVILEGES == 77);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"exit codes", test_exit_codes},
    };
    return UNIT_MAIN("exit codes", tests);
}
