/* What a coordinator leaves and prints when its run has ended, or is left to the next one. */
#include "core/driver/exit.h"
#include "core/driver/report/summary.h"
#include "core/util/file.h"
#include "core/util/owned.h"
#include "real-backend/run/drive.h"
#include "real-backend/run/forecast.h"

#include <spawn.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

/* Pictures and page are made by the analysis, where it is installed. */
static bool draw(const struct run *run)
{
    CAU_OWNED char *program = cau_beside("caucus-report");
    char *argv[] = {"report", run->live.path, NULL};
    pid_t child;
    int status = -1;
    return program != NULL && access(program, X_OK) == 0 &&
           posix_spawn(&child, program, NULL, NULL, argv, environ) == 0 &&
           waitpid(child, &status, 0) == child && WIFEXITED(status) && WEXITSTATUS(status) == 0;
}

static void print_summary(struct run *run)
{
    char *why = NULL;
    size_t size = 0;
    char *report = run_live_read(&run->live, "report.json", &size, &why);
    if (report == NULL) {
        run_say_why(run->request, why, 0);
        return;
    }
    cau_summary_print(stdout, report);
    free(report);
}

static void print_what_if(struct run *run)
{
    char *why = NULL;
    size_t size = 0;
    char *records = run_live_read(&run->live, "records.ndjson", &size, &why);
    if (records == NULL) {
        run_say_why(run->request, why, 0);
        return;
    }
    cau_summary_what_if(stdout, records);
    free(records);
    if (run->forecast_text != NULL) {
        printf("\n%s", run->forecast_text);
    }
}

int run_finish(struct run *run, const struct cau_status_run *status)
{
    int code = cau_exit_code(status);
    char *why = NULL;
    if (run->plan.takeover == CAU_TAKEOVER_EXPIRED && status->touched) {
        run_fetch_earlier(run); /* it may have lived a while longer */
    }
    if (run_live_report(&run->live, &why) != 0 || run_live_end(&run->live, code, &why) != 0) {
        run_say_why(run->request, why, 0);
        code = CAU_EXIT_INTERNAL;
    }
    if (!run->request->json && code != CAU_EXIT_RESTING) {
        print_summary(run);
    }
    if (run->plan.mode == CAU_MODE_RECOVER) {
        run_tell_leftovers(run);
    }
    if (run->plan.mode == CAU_MODE_WHAT_IF && !run->request->json) {
        print_what_if(run);
    }
    if (!status->touched) {
        run_live_remove(&run->live);
        run->live_open = false;
        return code;
    }
    char *went = code != CAU_EXIT_RESTING ? run_forecast_check(run) : NULL;
    bool drawn = draw(run);
    if (!run->request->json) {
        printf("\nRun       %s\n", run->live.path);
        if (drawn) {
            printf("Report    %s/report.html\n", run->live.path);
        }
        if (went != NULL) {
            printf("Forecast  %s\n", went);
        }
    }
    free(went);
    return code;
}
