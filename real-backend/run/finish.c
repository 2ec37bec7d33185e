/* What a coordinator leaves and prints when its run has ended, or is left to the next one. */
#include "core/cli/last_screen.h"
#include "core/driver/exit.h"
#include "core/driver/report/model.h"
#include "core/driver/report/summary.h"
#include "core/util/process.h"
#include "real-backend/run/account/account.h"
#include "real-backend/run/drive.h"
#include "real-backend/run/forecast.h"
#include "real-backend/run/saved_plan/saved_plan.h"

/* Pictures and page are made by the analysis, where it is installed. */
static bool draw(const struct run *run)
{
    const char *const argv[] = {"report", run->live.path, NULL};
    const struct process report = {.program = "caucus-report", .argv = argv, .sibling = true};
    return process_run(&report) == 0;
}

/* The forecast models quorum and the services, but assumes that the nodes can be worked on. */
static bool is_forecast_valid(const struct run *run)
{
    CAU_REPORT report;
    cau_report_parse(&report, run->report);
    bool valid = *report.error.id == '\0' ||
                 streq(report.error.id, cau_word_reason(CAU_WHY_MAX_FAILED_NODES_EXCEEDED));
    for (size_t i = 0; i < report.node_count; i++) {
        const struct cau_node_result *node = &report.nodes[i];
        const struct drain_outlook *outlook = drains_find(&run->preflight.drains, node->name);
        valid &= !streq(node->status, "Failed") ||
                 (outlook != NULL && streq(node->error.id, cau_word_reason(outlook->verdict.why)));
    }
    return valid;
}

static void print_what_if(const struct run *run)
{
    CAU_OWNED char *records = run_read(run, "records.ndjson", NULL);
    if (records == NULL) {
        return;
    }
    cau_summary_what_if(stdout, records);
    if (run->forecast_text != NULL && is_forecast_valid(run)) {
        printf("\n%s", run->forecast_text);
    }
}

static void print_marks(const struct run *run)
{
    const struct marks *marks = real_backend_marks(run->backend);
    FILE *file = run->request->json ? stderr : stdout;
    fputs(marks->count > 0 ? "\n" : "", file);
    marks_show(file, marks);
}

/* Beside a stream of records, only the account of a run that needs attention is printed. */
static void print_summary(const struct run *run, const cJSON *context)
{
    if (!run->request->json) {
        cau_print_run_summary(run->report, NULL, context);
        return;
    }
    CAU_REPORT report;
    CAU_ITEMS items;
    cau_report_parse(&report, run->report);
    cau_items_of_run(&items, &report, NULL, context);
    STRV causes = cau_account_lines(&items, "Cause");
    if (causes.count > 0 || cau_items_have_steps(&items)) {
        cau_account_print(stderr, &items, CAU_ACCOUNT_LABELS);
    }
}

/* The account has only the first of the differences from the plan. */
static void log_plan_problem(const struct run *run)
{
    const struct saved_plan *plan = &run->request->plan;
    const char *problem = plan->stopped_for != NULL ? plan->stopped_for : plan->incomplete;
    if (problem != NULL && strchr(problem, '\n') != strrchr(problem, '\n')) {
        fflush(stdout);
        run_say(run->request, "all differences from the plan:");
        fprintf(stderr, "%s\n", problem);
    }
}

static void print_details(const struct run *run, const cJSON *context, int code)
{
    if (code != CAU_EXIT_RESTING) {
        print_summary(run, context);
    }
    if (run->plan.mode == CAU_MODE_RECOVER) {
        run_tell_leftovers(run);
    }
    if (run->plan.mode == CAU_MODE_WHAT_IF && !run->request->json) {
        print_what_if(run);
    }
    print_marks(run);
}

static void print_last_screen(const struct run *run, const cJSON *context, bool saved, bool drawn)
{
    CAU_OWNED char *path =
        saved ? xasprintf("%s%s", run->live.path, drawn ? "/report.html" : "") : NULL;
    cau_last_screen_print(&(struct cau_last_screen){
        .report = run->report, .context = context, .more = saved ? path : "add --details"});
}

int run_finish(struct run *run)
{
    const struct cau_status_run status = run_status(run);
    char *why = NULL;
    if (run->plan.takeover == CAU_TAKEOVER_EXPIRED && status.touched) {
        run_fetch_earlier(run); /* it may have lived a while longer */
    }
    saved_plan_verify_at_end(run);
    if (status.touched && status.state == CAU_RUN_ENDED && run->plan.mode == CAU_MODE_RUN &&
        !run->plan.policy.rollback) {
        run_check_databases(run);
    }
    run_live_release(&run->live);
    int code = run_verdict(run).exit_code;
    if (run_write_report(run) != 0) {
        code = CAU_EXIT_INTERNAL; /* a script must not trust an outdated report.json */
    } else if (run_live_end(&run->live, code, &why) != 0) {
        code = run_say_why(run->request, why, CAU_EXIT_INTERNAL);
    }
    JSON_OWNED *context = run_context(run);
    CAU_OWNED char *context_text = xcheck(cJSON_PrintUnformatted(context));
    bool is_short = cau_last_screen_is_available() && !run->request->details &&
                    !run->request->json && run->plan.mode == CAU_MODE_RUN &&
                    code != CAU_EXIT_RESTING && run->report != NULL;
    if (!is_short) {
        print_details(run, context, code);
    }
    log_plan_problem(run);
    if (!status.touched) {
        if (is_short) {
            print_last_screen(run, context, false, false);
        }
        run_live_remove(&run->live);
        return code;
    }
    CAU_OWNED char *went = code != CAU_EXIT_RESTING ? run_forecast_check(run) : NULL;
    CAU_OWNED char *unsaved = NULL; /* the page can do without it */
    run_live_put(&run->live, CAU_CONTEXT_FILE, context_text, &unsaved);
    bool drawn = draw(run);
    if (is_short) {
        print_last_screen(run, context, true, drawn);
    } else if (!run->request->json) {
        printf("\nSaved in  %s\n", run->live.path);
        if (drawn) {
            printf("Report    %s/report.html\n", run->live.path);
        }
        if (went != NULL) {
            printf("Forecast  %s\n", went);
        }
    }
    return code;
}
