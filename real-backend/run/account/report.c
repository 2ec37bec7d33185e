/* Adds what only the coordinator knows to the report of a real run. */
#include "core/driver/report/findings.h"
#include "core/driver/report/json_tree.h"
#include "core/driver/words.h"
#include "real-backend/run/account/account.h"
#include "real-backend/run/drive.h"

struct run_request run_original_request(const struct run *run)
{
    struct run_request request = *run->request;
    if (request.resume) {
        request.cluster = run->live.manifest.spelled;
        request.backend = kind_words[run->live.manifest.kind].backend;
        request.options.credential = run->live.manifest.credential;
        request.options.policy.rollback = run->plan.policy.rollback;
    }
    return request;
}

static struct cau_ending ending_of(const struct run *run)
{
    return (struct cau_ending){.updates_missing = run->request->plan.incomplete != NULL};
}

struct cau_verdict run_verdict(const struct run *run)
{
    const struct cau_status_run status = run_status(run);
    return cau_verdict_of(&status, ending_of(run));
}

/* Returns one line, malloc'd, or NULL. */
static char *describe_plan_problem(const struct saved_plan *plan)
{
    const char *problem = plan->stopped_for != NULL ? plan->stopped_for : plan->incomplete;
    if (problem == NULL) {
        return NULL;
    }
    STRV lines = {0};
    CAU_TEXT(text);
    strv_split(&lines, problem, "\n");
    cau_text_say(&text, plan->stopped_for != NULL ? "the run was stopped, because"
                                                  : "planned updates may be missing, because");
    for (uint32_t i = 0; i < lines.count && i < 2; i++) { /* the reason, and its first detail */
        cau_text_printf(&text, " %s", lines.list[i] + strspn(lines.list[i], " "));
    }
    if (lines.count > 2) {
        cau_text_printf(&text, ", and %u more", lines.count - 2);
    }
    return cau_text_take(&text);
}

static void list_locked_out(struct strv *ret, const cJSON *past, const struct snapshot *snapshot)
{
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        if (!node->facts.member && json_get_bool(past_node(past, node->name), "LockedOut")) {
            strv_add(ret, node->name);
        }
    }
}

cJSON *run_context(const struct run *run)
{
    const struct snapshot *snapshot = real_backend_snapshot(run->backend);
    const struct marks *marks = real_backend_marks(run->backend);
    CAU_TEXT(text);
    struct json_writer json = {.out = &text, .layout = JSON_COMPACT};
    json_begin_object(&json, NULL);
    json_begin_object(&json, "Sites");
    for (uint32_t i = 0; snapshot != NULL && i < snapshot->node_count; i++) {
        json_put_string(&json, snapshot->nodes[i].name, snapshot->nodes[i].site);
    }
    json_end(&json);
    if (run->cluster.kind == KIND_PATRONI) {
        json_put_bool(&json, "Patroni", true);
    }
    json_put_string(&json, "Reason", run->scenario->options.reason);
    marks_put(&json, marks);
    json_put_string(&json, "Warnings", marks->unreadable ? MARKS_UNREADABLE : NULL);
    json_end(&json);
    return xcheck(cJSON_Parse(text.data));
}

static int fold_report(struct run *run, const struct cau_findings *findings, char **reterr_why)
{
    cau_replace(&run->report, NULL);
    cau_replace(reterr_why, NULL);
    JSON_OWNED *context = run_context(run);
    return run_live_report(&run->live, findings, context, &run->report, reterr_why);
}

/* The advice needs run->report, which has what this run installed on the other nodes. */
static void advise_on_marks(struct cau_items *advice, const struct run *run,
                            const struct run_request *request)
{
    const struct marks *marks = real_backend_marks(run->backend);
    JSON_OWNED *past = cJSON_Duplicate(run->past, true);
    CAU_REPORT report;
    cau_report_parse(&report, run->report);
    copies_add_report(past, &report, marks);
    past_set_last_run(past, &report);
    past_set_outcome(past, run);
    marks_advise(advice, marks, request, past);
}

int run_write_report(struct run *run)
{
    const struct run_request request = run_original_request(run);
    const struct cau_status_run status = run_status(run);
    const struct snapshot *snapshot = real_backend_snapshot(run->backend);
    const struct marks *marks = real_backend_marks(run->backend);
    const cJSON *past = run_load_past(run);
    CAU_ITEMS advice = {0}, commands = {0};
    STRV replicated = {0}, locked_out = {0};
    CAU_STANDING failures = {0};
    if (snapshot != NULL) {
        run_list_replicated(&replicated, snapshot);
        list_locked_out(&locked_out, past, snapshot);
        run_add_bans(&failures, snapshot, real_backend_rules(run->backend));
    }
    run_set_advice_commands(&commands, &request, past_last_options(past), false);
    CAU_OWNED char *problem = describe_plan_problem(&request.plan);
    const struct cau_findings findings = {.status = &status,
                                          .ending = ending_of(run),
                                          .disk_full = run->disk_full,
                                          .plan_problem = problem,
                                          .cluster_argument = commands.cluster,
                                          .command = commands.run,
                                          .command_note = wire_text(commands.same),
                                          .mark_steps = &advice,
                                          .locked_out = &locked_out,
                                          .replicated = &replicated,
                                          .database_notes = run->database_notes,
                                          .failures = &failures};
    if (status.why == CAU_WHY_SERVICE_KEEPS_FAILING) { /* as `caucus status` has it */
        run_set_advice_commands(&advice, &request, json_get(past, "Options"), false);
        failing_add_items(&advice, past);
        failing_advise(&advice, past, marks);
    }
    char *why = NULL;
    int code = fold_report(run, &findings, &why);
    /* During a run marks come and go, and the commands that clear them are refused. An automatic
     * rollback has advice of its own. */
    if (marks->count + marks->update_count > 0 && status.status != CAU_STATUS_NONE &&
        status.why != CAU_WHY_LOCKED && status.why != CAU_WHY_LOCK_LOST &&
        (status.notes & CAU_NOTE_ROLLBACK_DUE) == 0) {
        advise_on_marks(&advice, run, &request);
        run_add_fail_counts(&failures, snapshot, marks, &request.options);
        code = fold_report(run, &findings, &why);
    }
    return code != 0 ? run_say_why(run->request, why, code) : 0;
}

char *run_result_text(const struct run *run)
{
    char now[32];
    CAU_REPORT report;
    CAU_ITEMS items;
    cau_report_parse(&report, run->report);
    cau_items_of_run(&items, &report, NULL, NULL);
    STRV causes = cau_account_lines(&items, "Cause");
    JSON_OWNED *result = cJSON_CreateObject();
    json_set_string(result, "RunId", report.run_id);
    json_set_string(result, "Status", report.status);
    json_set_string(result, "Timestamp", cau_word_time(run_now(), now));
    cJSON *cause = json_set(result, "Cause", cJSON_CreateArray());
    for (uint32_t i = 0; i < causes.count; i++) {
        json_append(cause, cJSON_CreateString(causes.list[i]));
    }
    bool was_stopped =
        !report.rollback && streq(report.status, cau_word_status(CAU_STATUS_CANCELED));
    cJSON *unfinished = json_set(result, "Unfinished", cJSON_CreateArray());
    for (size_t i = 0; was_stopped && i < report.node_count; i++) {
        const struct cau_node_result *node = &report.nodes[i];
        if (node->error.why != CAU_WHY_EXCLUDED &&
            !streq(node->status, cau_word_status(CAU_STATUS_SUCCEEDED))) {
            json_append(unfinished, cJSON_CreateString(node->name));
        }
    }
    continues_store(result, run);
    return json_print(result);
}
