/* A plan for people. The screen and the page's first sheet have what the decision needs; the page
 * goes on with the details, for a reader who does not know Caucus. */
#include "core/cli/calendar.h"
#include "sim/cmd/plan/plan.h"
#include "sim/cmd/verify/answer.h"
#include "sim/run/inputs.h"
#include "sim/study/verify/coverage.h"

#include <sys/param.h>

#define OBSTACLES_MAX 3u /* before the details */
#define SCREEN_LINES  24u

/* Which service without a spare copy is named first? One that stays so, then a promotable one,
 * which usually holds data, then the one with the longer time. */
static bool comes_first(const struct scenario_service *a, sim_nsec time_a,
                        const struct scenario_service *b, sim_nsec time_b)
{
    bool comparable = time_a > 0 && time_b > 0 && (time_a == SIM_NEVER) == (time_b == SIM_NEVER);
    return comparable && a->promotable != b->promotable ? a->promotable : time_a > time_b;
}

/* Prints a rule's first finding; the table of findings has the others. */
static void output_first_finding(struct output *out, const struct plan *plan, const char *rule,
                                 const char *label, bool with_node)
{
    JSON_FOR_EACH (finding, plan->findings) {
        if (streq(json_get_string(finding, "Rule", ""), rule)) {
            const char *node = with_node ? json_get_string(finding, "Node", "") : "";
            output_field(out, label, "%s%s%s", node, *node != '\0' ? ": " : "",
                         json_get_string(finding, "Message", ""));
            return;
        }
    }
}

static void output_decision(struct output *out, const struct plan *plan)
{
    const struct forecast *forecast = &plan->answer.forecast;
    sim_nsec median = sim_estimate_length(&forecast->estimate, 0.5);
    bool ready = json_get_bool(plan->json, "Ready");
    CAU_TEXT(text);
    if (median != SIM_NEVER && ready && forecast->order_count == 0 &&
        json_count(plan->updates) == 0) {
        cau_text_say(&text, "nothing to install");
    } else {
        cau_text_say(&text, median == SIM_NEVER ? "the run " : "");
        forecast_append_duration(&text, &plan->answer);
    }
    cau_text_say(&text, "; ");
    forecast_append_interruptions(&text, &plan->answer);
    output_lead(out, ready ? OUTPUT_GOOD : OUTPUT_BAD, "%s: %s", ready ? "Ready" : "Not ready",
                text.data);
    for (uint32_t i = 0; i < MIN(plan->obstacles.count, OBSTACLES_MAX); i++) {
        output_field(out, "Obstacle", "%s", plan->obstacles.list[i]);
    }
    if (plan->obstacles.count > OBSTACLES_MAX) {
        output_field(out, "Obstacle", "and %u more, which the page lists",
                     plan->obstacles.count - OBSTACLES_MAX);
    }
    output_first_finding(out, plan, "marks", "Marked", false);
    output_first_finding(out, plan, "guest-memory", "Memory", true);
    for (uint32_t i = 0; ready && i < plan->question.scenario->node_count; i++) {
        if (plan->question.scenario->nodes[i].mark != CAU_WHY_NONE) {
            output_field(out, "Assumed",
                         "marked nodes work with these updates; if not, the run stops there");
            break;
        }
    }
    CAU_TEXT(marks);
    JSON_FOR_EACH (mark, json_get(plan->json, "OverriddenMarks")) {
        cau_text_item(&marks, ", ", "%s", mark->valuestring);
    }
    if (marks.size > 0) {
        output_field(out, "Overrides",
                     "suspect updates are installed despite these marks, but no later ones: %s",
                     marks.data);
    }
    if (plan->leave_out_missing) {
        output_field(out, "Allows",
                     "a planned version that is no longer available is left out and reported, "
                     "with the updates that need it; no other version takes its place");
    }
    const char *hosts = json_get_string(json_get(plan->check, "NotCovered"), "Message", "");
    output_field(out, "By hand", *hosts != '\0' ? "no run updates %s" : "%s", hosts);
    required_output(out, &plan->required, &plan->answer.assessment);
}

static void output_finding_counts(struct output *out, const struct plan *plan)
{
    static const char *const severities[] = {"error", "warning", "note"};
    CAU_TEXT(text);
    for (size_t i = 0; i < ARRAY_SIZE(severities); i++) {
        size_t count = streq(severities[i], "note") ? plan->notes.count : 0;
        STRV rules = {0};
        JSON_FOR_EACH (finding, plan->findings) {
            if (strcasecmp(json_get_string(finding, "Severity", ""), severities[i]) == 0) {
                strv_add_once(&rules, json_get_string(finding, "Rule", ""));
                count++;
            }
        }
        CAU_OWNED char *names = strv_join(&rules, ", ");
        if (count > 0) {
            cau_text_item(&text, ", ", rules.count > 0 ? "%zu %s%s (%s)" : "%zu %s%s%s", count,
                          severities[i], plan_plural(count), names);
        }
    }
    const char *skip = json_get_string(plan->json, "Skip", "");
    const char *passed = plan->captured != NULL ? "all passed" : "those that were applied passed";
    output_field(out, "Checks", "%s%s%s", text.size > 0 ? text.data : passed,
                 *skip != '\0' ? "; skipped: " : "", skip);
}

static void append_rules(struct cau_text *text, const char *before, const cJSON *rules)
{
    JSON_FOR_EACH (rule, rules) {
        if (cJSON_IsString(rule)) {
            cau_text_printf(text, "%s%s", before, rule->valuestring);
            before = ", ";
        }
    }
}

static void output_unchecked_rules(struct output *out, const struct plan *plan)
{
    CAU_TEXT(text);
    append_rules(&text, "need the nodes: ", json_get(plan->check, "NotApplied"));
    append_rules(&text, "; applied in part: ", json_get(plan->check, "PartlyApplied"));
    output_field(out, "Unchecked", "%s", text.data);
}

static void output_checks(struct output *out, const struct plan *plan)
{
    CAU_TEXT(text);
    if (plan->check != NULL) {
        output_finding_counts(out, plan);
        size_t rules = json_count(json_get(plan->check, "NotApplied")) +
                       json_count(json_get(plan->check, "PartlyApplied"));
        if (rules > 0) {
            cau_text_printf(&text, "%zu %s the nodes, wholly or in part; the page has the list",
                            rules, rules == 1 ? "rule needs" : "rules need");
        }
    } else if (plan->question.scenario->captured) {
        cau_text_say(&text, "all rules of `caucus check`; capture the cluster again to apply them");
    }
    output_field(out, "Unchecked", "%s", text.data);
}

static void output_no_spare(struct output *out, const struct plan *plan)
{
    const struct scenario *scenario = plan->question.scenario;
    const struct forecast_service *services = plan->answer.forecast.services;
    uint32_t count = 0, first = 0;
    char span[CAU_UNIT_MAX];
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        count += services[i].no_spare > 0;
        if (comes_first(&scenario->services[i], services[i].no_spare, &scenario->services[first],
                        services[first].no_spare)) {
            first = i;
        }
    }
    if (count == 0) {
        return;
    }
    CAU_TEXT(text);
    cau_text_printf(&text, "%s has no spare copy for %s", scenario->services[first].name,
                    forecast_span(services[first].no_spare, span));
    sim_nsec worst = plan->worst_down != NULL ? plan->worst_down[first] : 0;
    if (worst == SIM_NEVER) {
        cau_text_say(&text, "; one fault can leave it down");
    } else if (worst > 0) {
        cau_text_printf(&text, "; one fault can stop it for %s", forecast_span(worst, span));
    }
    if (count > 1) {
        cau_text_printf(&text, "; %u more service%s a spare at times", count - 1,
                        count == 2 ? " lacks" : "s lack");
    }
    output_field(out, "Redundancy", "%s", text.data);
}

/* Without this, the worst case could seem milder than the upper bound of a run without faults. */
static void output_worst_case_basis(struct output *out, const struct plan *plan)
{
    const struct forecast_service *services = plan->answer.forecast.services;
    bool guessed = false;
    for (uint32_t i = 0; i < plan->question.scenario->service_count; i++) {
        guessed |= services[i].at_most > services[i].down;
    }
    if (guessed && plan->worst.cases.count > 0) {
        output_field(out, "Worst case",
                     "outages may last longer, because Caucus has not yet timed how long these "
                     "services take to stop and start");
    }
}

static void output_summary(struct output *out, const struct plan *plan)
{
    const struct scenario *scenario = plan->question.scenario;
    cau_msec begins = plan->answer.forecast.timeline.begins;
    char moment[CAU_MOMENT_MAX];
    plan_output_changes(out, plan);
    if (scenario->options.window_count > 0 && begins != CAU_NEVER) {
        output_field(out, "Starts", "%s",
                     cau_calendar_say(scenario->options.windows, scenario->options.window_count,
                                      begins, moment));
    } else if (scenario->options.window_count == 0) {
        output_select(out, OUTPUT_PAGE);
        output_field(out, "Starts", "when the command is given; no maintenance window is set");
        output_select(out, OUTPUT_BOTH);
    }
    forecast_output_run(out, &plan->answer);
    plan_output_failback(out, plan);
    if (plan->hidden_faults > 0) {
        output_field(out, "Ignored", "%u scripted fault%s; `caucus forecast` includes %s",
                     plan->hidden_faults, plan_plural(plan->hidden_faults),
                     plan->hidden_faults == 1 ? "it" : "them");
    }
    forecast_output_data_risk(out, &plan->answer);
    output_no_spare(out, plan);
    plan_output_reach(out, plan);
    plan_output_canary_advice(out, plan);
    forecast_output_singles(out, scenario, &plan->worst.cases);
    output_worst_case_basis(out, plan);
    forecast_output_fencing(out, scenario);
    plan_output_coverage(out, plan);
    output_select(out, plan->captured != NULL ? OUTPUT_BOTH : OUTPUT_PAGE);
    plan_output_undo(out, plan);
    output_select(out, OUTPUT_BOTH);
    output_checks(out, plan);
}

static void output_execution(struct output *out, const struct plan *plan)
{
    if (plan->captured == NULL) {
        output_field(out, "To run it", "this is a %s; only the plan of a real cluster can be run",
                     plan->is_file ? "saved configuration" : "scenario");
    } else if (plan->question.out != NULL && json_get_bool(plan->json, "Ready")) {
        CAU_OWNED char *dir = realpath(plan->question.out, NULL);
        CAU_TEXT(command);
        cau_text_say(&command, "caucus run --plan ");
        cau_text_word(&command, dir != NULL ? dir : plan->question.out);
        cau_text_printf(&command, " --digest=%.*s", PLAN_SHORT_DIGEST,
                        plan_file_digest(plan->json));
        if (cau_password_later_source() != NULL) {
            cau_text_say(&command, " " CAU_PASSWORD_FLAG " ");
            cau_text_word(&command, cau_password_later_source());
        }
        output_command(out, "To run it", command.data);
    }
}

static void output_findings(struct output *out, const struct plan *plan)
{
    if (plan->obstacles.count > OBSTACLES_MAX) {
        output_heading(out, "Further obstacles");
    }
    for (uint32_t i = OBSTACLES_MAX; i < plan->obstacles.count; i++) {
        output_item(out, "%s", plan->obstacles.list[i]);
    }
    if (json_count(plan->findings) > 0) {
        output_heading(out, "Findings of the checks");
        output_table(out, "Findings", "Severity|Where|Finding|Remedy");
    }
    JSON_FOR_EACH (finding, plan->findings) {
        output_cell(out, "%s", json_get_string(finding, "Severity", ""));
        output_cell(out, "%s", json_get_string(finding, "Node", "cluster"));
        output_cell(out, "%s [%s]", json_get_string(finding, "Message", ""),
                    json_get_string(finding, "Rule", ""));
        output_cell(out, "%s", json_get_string(finding, "Remedy", ""));
    }
    if (plan->notes.count > 0) {
        output_heading(out, "Notes of the dry run");
    }
    for (uint32_t i = 0; i < plan->notes.count; i++) {
        output_item(out, "%s", plan->notes.list[i]);
    }
}

static void output_failure_handling(struct output *out, const struct plan *plan)
{
    const struct cau_policy *policy = &plan->answer.plan.plan.policy;
    uint32_t failed = policy->max_failed_nodes + 1, lost = MIN(policy->max_lost_nodes + 1, failed);
    char span[CAU_UNIT_MAX];
    CAU_TEXT(cluster);
    cau_text_word(&cluster, json_get_string(plan->json, "ReachedBy", "CLUSTER"));
    output_heading(out, "If a node fails, and how to go back");
    output_item(
        out,
        "A node whose update fails gets at most %u attempt%s. The run stops once %u node%s failed.",
        policy->max_retries_per_node + 1, plan_plural(policy->max_retries_per_node + 1), failed,
        failed == 1 ? " has" : "s have");
    if (policy->reboot_timeout_ms != CAU_NEVER) {
        output_item(out,
                    "A node that is not back %s after its restart counts as lost. The run stops "
                    "once %u node%s lost.",
                    forecast_span(policy->reboot_timeout_ms * 1000000, span), lost,
                    lost == 1 ? " is" : "s are");
    }
    output_item(out, "If an update breaks a service, the run stops and marks that node. Later runs "
                     "keep its updates away from the other nodes.");
    output_item(out,
                "`caucus stop %s` ends the run early, and returns the nodes to service. After "
                "that or any other interruption, `caucus continue %s` finishes this plan from any "
                "machine.",
                cluster.data, cluster.data);
    if (policy->auto_rollback) {
        output_item(out, "If an update breaks a node, a rollback follows automatically, within the "
                         "run's window and the limits under \"The way back\" above. It reinstalls "
                         "the old packages. It does not restore data, so make a backup first.");
        return;
    }
    output_item(out,
                "Nothing is undone automatically. `caucus rollback %s` reinstalls the old packages "
                "on the marked nodes, or on those given with `--nodes`, within the limits under "
                "\"The way back\" above. It does not restore data, so make a backup first. The "
                "manual's page \"After a bad update\" has the steps.",
                cluster.data);
}

static void output_unknowns(struct output *out, const struct plan *plan)
{
    const struct scenario *scenario = plan->question.scenario;
    output_heading(out, "What is not known");
    output_paragraph(
        out,
        "All times are predictions from %u simulated runs. A simulation cannot tell whether the "
        "new versions work, and does not count lost writes. Two faults at once were not tried.%s",
        plan->answer.forecast.estimate.runs,
        scenario->platform.given ? " The fault search " SIM_WITHOUT_PLATFORM "."
        : plan->answer.options.engine == ENGINE_HEAP
            ? ""
            : " The worst cases ignore delays on shared network links.");
    if (plan->fault_count > 0) {
        CAU_AT_END(strv_clear) struct strv kinds = {0};
        verify_list_uncovered(plan->worst.timings.search.space, &kinds);
        output_not_covered(out, &kinds);
    }
    output_unchecked_rules(out, plan);
    if (scenario->captured && scenario->note != NULL) {
        output_field(out, "Assumed", "%s", scenario->note);
    }
}

static void output_details(struct output *out, const struct plan *plan, const struct strv *fields)
{
    output_heading(out, "The run in detail");
    output_paragraph(
        out, "In a run, each server (node) in turn hands its services over to the others (it is "
             "drained), installs the updates, restarts if necessary, and returns to service. The "
             "cluster works only while it has quorum: a majority of the nodes' votes.");
    plan_output_routine(out, plan, fields);
    output_field(out, "Version", "Caucus " CAUCUS_VERSION);
    forecast_output_timeline(out, &plan->answer, PLAN_COMMAND, false);
    if (plan->question.scenario->service_count > 0) {
        output_heading(out, "Downtime of each service");
        forecast_output_services(out, &plan->answer, plan->worst_down);
        plan_output_outages(out, plan);
        plan_output_primaries(out, plan);
    }
    output_findings(out, plan);
    if (plan->worst.cases.count > 0) {
        output_heading(out, "What can go wrong");
        output_paragraph(out,
                         "These are the worst effects of one fault during the run, however "
                         "unlikely it is. \"Without a run\" is what the same fault would do "
                         "on any other day, and \"Vulnerable for\" is roughly the part of the "
                         "run in which it has this effect. `caucus verify` suggests remedies.");
        verify_output_cases(out, &plan->worst.cases);
    }
    output_failure_handling(out, plan);
    output_unknowns(out, plan);
    plan_output_updates(out, plan);
}

/* What is signed, and the lines to sign on. A plan that is not ready has none. */
static void output_approval(struct output *out, const struct plan *plan)
{
    const struct question *question = &plan->question;
    const char *created = json_get_string(plan->json, "Created", "");
    CAU_OWNED char *options = question_options(question);
    CAU_OWNED char *heading = xasprintf("Approval of the plan made on %.10s at %.5s UTC, for %s",
                                        created, created + 11, question->subject);
    output_begin_box(out, "box", heading);
    output_paragraph(out, "All times are predictions. The details list every update, finding and "
                          "assumption, and further risks.");
    output_field(out, "Options", "%s", options);
    output_field(out, "Approved", plan->approved != NULL ? "only the versions in %s" : "%s",
                 plan->approved != NULL ? plan->approved : "");
    output_field(out, "Digest", "%s", plan_file_digest(plan->json));
    output_execution(out, plan);
    if (json_get_bool(plan->json, "Ready")) {
        output_begin_box(out, "row", NULL);
        output_blank(out, "Approved by");
        output_blank(out, "Date");
        output_blank(out, "Signature");
        output_end_box(out);
    } else {
        output_paragraph(out,
                         "This plan cannot be approved. Remove its obstacles, and plan again.");
    }
    output_end_box(out);
}

static struct strv record_summary(const struct plan *plan)
{
    struct strv fields = {0};
    OUTPUT *out = output_new(PLAN_COMMAND);
    output_record(out, &fields);
    output_summary(out, plan);
    forecast_output_basis(out, &plan->answer);
    return fields;
}

char *plan_render_page(const struct plan *plan, bool *ret_lacks_file)
{
    STRV fields = record_summary(plan);
    OUTPUT *out = output_new("Update plan for cluster %s", plan->question.scenario->cluster);
    output_begin_box(out, "sheet", NULL);
    output_begin_box(out, json_get_bool(plan->json, "Ready") ? "box good" : "box bad", NULL);
    output_decision(out, plan);
    output_end_box(out);
    plan_output_sheet(out, plan, &fields);
    output_approval(out, plan);
    output_end_box(out);
    output_details(out, plan, &fields);
    *ret_lacks_file = output_lacks_file(out);
    return output_page(out);
}

static uint32_t count_lines(const char *text)
{
    uint32_t count = 0;
    for (; *text != '\0'; text++) {
        count += *text == '\n';
    }
    return count;
}

/* Leaves out the fields in `omitted`, and names the subjects in `named`. */
static char *render_summary(const struct plan *plan, const struct strv *omitted,
                            const struct strv *named)
{
    OUTPUT *out = output_new(PLAN_COMMAND);
    CAU_TEXT(names);
    for (uint32_t i = 0; i < named->count; i++) {
        cau_text_item(&names, i + 1 < named->count ? ", " : " and ", "%s", named->list[i]);
    }
    output_omit(out, omitted);
    output_decision(out, plan);
    output_summary(out, plan);
    output_execution(out, plan);
    if (plan->question.out != NULL) {
        output_field(out, "Page", "%s/index.html%s%s", plan->question.out,
                     named->count > 0 ? " also shows the " : "", names.data);
    } else if (named->count > 0) {
        output_field(out, "Page", "--out DIR saves a page that also shows the %s", names.data);
    } else {
        output_field(out, "Page", "--out DIR saves the plan, with a page that has all details");
    }
    return xstrdup(output_text(out));
}

char *plan_render_screen(const struct plan *plan)
{
    static const struct {
        const char *label, *subject;
    } minor[] = {{"Waits", "waiting times"},   {"Order", "node order"},
                 {"Duration", "duration"},     {"Starts", "start time"},
                 {"Windows", "windows"},       {"Bad update", "harm of a bad update"},
                 {"Advice", "advice"},         {"Risk", "risk"},
                 {"Redundancy", "redundancy"}, {"Failback", "failback"}};
    STRV omitted = {0}, named = {0};
    char *screen = render_summary(plan, &omitted, &named);
    for (size_t i = 0; i < ARRAY_SIZE(minor) && count_lines(screen) > SCREEN_LINES; i++) {
        if (streq(minor[i].label, "Order") && plan->captured == NULL && plan->check != NULL) {
            continue; /* it is the main thing that a saved configuration can tell */
        }
        if (streq(minor[i].label, "Advice") && plan->captured != NULL) {
            continue; /* this plan can be run, without protection from late failures */
        }
        strv_add(&omitted, minor[i].label);
        CAU_OWNED char *shorter = render_summary(plan, &omitted, &named);
        if (!streq(shorter, screen)) { /* the plan has such a field */
            strv_add(&named, minor[i].subject);
            cau_replace(&screen, render_summary(plan, &omitted, &named));
        }
    }
    return screen;
}
