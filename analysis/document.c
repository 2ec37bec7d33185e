/* See document.h. The verdict and the timeline come first, then the account, then the tables. */
#include "analysis/document.h"
#include "analysis/left_out.h"
#include "analysis/memory.h"
#include "analysis/output/output.h"
#include "analysis/quorum.h"
#include "analysis/series.h"
#include "analysis/services.h"
#include "analysis/sheet.h"
#include "core/cli/options.h"
#include "core/driver/advisories.h"
#include "core/driver/redact.h"
#include "core/driver/report/account.h"
#include "core/driver/report/brief.h"
#include "core/driver/report/report.h"
#include "core/driver/times.h"
#include "core/driver/words.h"
#include "core/util/file.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

/* Both are valid until the end of the enclosing block. */
#define DURATION(ms) cau_format_duration(ms, (char[32]){0})
#define CLOCK(ms)    run_word_clock(ms, (char[32]){0})

/* The arguments of "%.*s" for a message without its hint. All advice stands at the top. */
#define EVENT(reason, message) cau_event_length(reason, message), (message)

static void add_duration(struct output *out, int64_t ms)
{
    output_cell(out, "%s", ms > 0 ? DURATION(ms) : "-");
}

/* ---- the top ---- */

/* Returns report.json, or else the fold of the records; NULL if there is neither. */
static char *read_report(const char *dir)
{
    size_t size;
    char *report = run_read_file(dir, "report.json", NULL);
    CAU_OWNED char *why = NULL;
    CAU_OWNED char *records = report == NULL ? run_read_file(dir, "records.ndjson", &size) : NULL;
    return records == NULL || cau_report_fold(records, size, &report, &why) == 0 ? report : NULL;
}

static void add_lines(struct output *out, const struct cau_items *items, const char *label)
{
    STRV lines = cau_account_lines(items, label);
    for (uint32_t i = 0; i < lines.count; i++) {
        CAU_OWNED char *line = cau_redact(lines.list[i]);
        output_field(out, label, "%s", line);
    }
}

/* The state and the steps are those after the automatic rollback, if there was one. */
static void add_account(struct output *out, const struct run *run, const struct cau_report *report,
                        const char *dir)
{
    JSON_OWNED *context = run_read_json(dir, CAU_CONTEXT_FILE);
    CAU_REPORT rollback;
    CAU_BRIEF brief;
    CAU_ITEMS own, all;
    cau_brief_of_report(&brief, report, NULL, context);
    cau_items_of_run(&own, report, NULL, context);
    cau_items_of_run(&all, report, sheet_read_rollback(&rollback, dir), context);
    output_lead(out, sheet_tone(run), "%s%s.", brief.verdict,
                run->unexpected_count > 0 ? ", with unexpected downtime" : "");
    output_field(out, "Reason", "%s", json_get_string(context, "Reason", ""));
    add_lines(out, &own, "Cause");
    const struct cau_item *undone = cau_items_find(&all, CAU_ITEM_ROLLBACK);
    output_field(out, "Rollback", "%s", undone != NULL ? undone->detail : "");
    add_lines(out, &all, "Now");
    add_lines(out, &all, "Next");
    output_field(out, "Warning", "%s", run->warning);
    add_lines(out, &all, "Database");
    add_lines(out, &own, "At risk");
    add_lines(out, &own, "Note");
    output_field(out, "Note", "%s", run->incomplete != NULL ? run->incomplete : "");
}

static void add_figures(struct output *out, const struct run *run)
{
    int64_t out_ms = 0;
    uint64_t restarts = 0;
    for (size_t i = 0; i < run->node_count; i++) {
        out_ms += run->nodes[i].suspended_ms;
        restarts += run->nodes[i].restarts;
    }
    CAU_OWNED char *quorum = quorum_sentence(run);
    CAU_OWNED char *down = services_list(run, true), *no_spare = services_list(run, false);
    output_heading(out, "Summary");
    if (*run->zero) {
        output_field(out, "Started", "%s", run_word_time(run, run->start_ms, (char[32]){0}));
        output_field(out, "Duration", "%s", DURATION(run->end_ms - run->start_ms));
    }
    if (run->plan != NULL) {
        output_field(out, "Plan", "The run followed the plan %s.", run->plan);
    }
    output_field(out, "Downtime", "%s", down);
    output_field(out, "No spare", "%s", no_spare);
    output_field(out, "Nodes", "out of service for %s in total, with %" PRIu64 " restart%s",
                 DURATION(out_ms), restarts, restarts == 1 ? "" : "s");
    output_field(out, "Quorum", "%s", quorum);
    if (run->vote_count > 0) {
        output_field(out, "Exposure", "no spare vote %s; only one node in service %s",
                     DURATION(run_exposed_ms(run)), DURATION(run_last_place_ms(run)));
    }
    output_field(out, "Cluster", "%s%s", run->cluster, run->simulated ? " (simulated)" : "");
    output_field(out, "Run", "%s", run->run_id);
    output_field(out, "Scenario", "%s", run->scenario);
    output_field(out, "Assumed", "%s", run->assumed);
}

static int add_quorum(struct output *out, const char *dir)
{
    output_heading(out, "Quorum");
    return output_figure(
        out, dir, "quorum",
        "The cluster runs services only while it has quorum, that is, at least the votes needed. "
        "With no spare vote, one more failure would stop them. Also saved as quorum.svg.");
}

/* ---- nodes ---- */

/* Names the attempts of the node's errors from `first` to `last`, which are all alike. */
static void append_attempts(struct cau_text *to, const struct run_node *node, size_t first,
                            size_t last)
{
    uint32_t from = node->errors[first].attempt, until = node->errors[last].attempt;
    size_t times = last - first + 1;
    if (node->ended_ms != RUN_NO_TIME && node->errors[first].at_ms > node->ended_ms) {
        cau_text_say(to, " After its turn:");
    } else if (until == 0) {
        cau_text_say(to, " Before its turn:");
    } else if (from == 0) {
        cau_text_printf(to, " Before its turn and until attempt %" PRIu32 ":", until);
    } else if (from != until) {
        cau_text_printf(to, " Attempts %" PRIu32 " %s %" PRIu32 " failed:", from,
                        until == from + 1 ? "and" : "to", until);
    } else if (times > 1) {
        cau_text_printf(to, " Attempt %" PRIu32 " failed %zu times:", from, times);
    } else {
        cau_text_printf(to, " Attempt %" PRIu32 " failed:", from);
    }
}

/* Appends its errors, equal ones in a row once, and what it ended with. */
static void append_errors(struct cau_text *to, const struct run_node *node)
{
    bool is_result = false;
    for (size_t i = 0, last; i < node->error_count; i = last + 1) {
        last = i;
        while (last + 1 < node->error_count &&
               streq(node->errors[last + 1].reason, node->errors[i].reason)) {
            last++;
        }
        is_result = last + 1 == node->error_count && streq(node->errors[i].reason, node->reason);
        append_attempts(to, node, i, last);
        cau_text_printf(to, " %s%s", node->errors[i].event, is_result ? "" : ".");
    }
    if (!is_result && *node->why == '\0') {
        return;
    }
    if (!is_result) {
        cau_text_printf(to, "%s %s", node->error_count > 0 ? " In the end:" : "", node->event);
    }
    if (is_result || cau_sentence_canceled(node->status, node->reason) == NULL) {
        cau_text_printf(to, " (%s)", node->reason);
    }
    cau_text_say(to, ".");
}

/* What the restart was, unless it was what it usually is. */
static const char *describe_restart(const struct run_node *node)
{
    static const struct {
        const char *boot, *soft, *text; /* "" = any */
    } all[] = {
        {"SoftReboot", "", "It had a soft restart."},
        {"PluginCustomReboot", "", "A plug-in restarted it."},
        {"FullReboot", "Enabled", "A soft restart failed, so a full restart was done."},
        {"FullReboot", "Bypassed", "A full restart was done: the soft restart was bypassed."},
        {"FullReboot", "NotInstalled",
         "A full restart was done: no tool for a soft restart is installed."},
    };
    if (strcmp(node->rebooted, "Failed") == 0) {
        return strcmp(node->boot, "SoftReboot") == 0 ? "Its soft restart did not succeed." : "";
    }
    for (size_t i = 0; i < ARRAY_SIZE(all); i++) {
        if (strcmp(node->boot, all[i].boot) == 0 &&
            (*all[i].soft == '\0' || strcmp(node->soft, all[i].soft) == 0)) {
            return all[i].text;
        }
    }
    return "";
}

/* Returns what happened to the node and why, malloc'd; "" if there is nothing to report. */
static char *describe_node(const struct run_node *node)
{
    const char *const more[] = {
        describe_restart(node),
        node->omission_count ? "Something was left out: see above." : "",
        node->restart_pending ? "It still has to restart to complete an update." : "",
        node->lane.now.down ? "It was down when last seen." : "",
        node->details_missing
            ? "An earlier coordinator updated this node; the details are not available."
            : "",
    };
    CAU_TEXT(story);
    append_errors(&story, node);
    for (size_t i = 0; i < ARRAY_SIZE(more); i++) {
        cau_text_printf(&story, "%s%s", *more[i] ? " " : "", more[i]);
    }
    if (node->left_suspended) {
        cau_text_say(&story, " It is still out of service.");
    }
    if (node->trial_detail != NULL) {
        cau_text_printf(&story, " Restart: %s.", node->trial_detail);
    }
    return cau_text_take(&story);
}

/* The text has one line for each node, and the descriptions follow the table. */
static void add_nodes(struct output *out, const struct run *run, bool page)
{
    if (run->node_count == 0) {
        return;
    }
    CAU_OWNED char *columns =
        page ? xasprintf("Node|Result|#Attempts|#Restarts|#Out of service|#Updates %s|"
                         "#Updates failed|What happened and why",
                         run->rollback ? "undone" : "installed")
             : xasprintf("Node|Result|#Attempts|#Restarts|#Out for|#%s",
                         run->rollback ? "Undone" : "Installed");
    STRV below = {0};
    output_heading(out, "Nodes");
    output_table(out, "Nodes", columns);
    for (size_t i = 0; i < run->node_count; i++) {
        const struct run_node *node = &run->nodes[i];
        bool flawed = node->omission_count > 0 || node->lane.now.down;
        CAU_OWNED char *story = describe_node(node);
        output_cell(out, "%s", node->name);
        output_cell(out, "%s", run_node_status_text(node))->status =
            flawed && streq(node->status, "Succeeded") ? "PartiallyFailed" : run_node_verdict(node);
        output_cell(out, "%" PRIu32, node->attempts);
        output_cell(out, "%" PRIu32, node->restarts);
        add_duration(out, node->suspended_ms);
        if (!page && node->failed > 0) {
            output_cell(out, "%" PRIu32 " of %" PRIu32, node->succeeded,
                        node->succeeded + node->failed);
        } else {
            output_cell(out, "%" PRIu32, node->succeeded);
        }
        if (page) {
            output_cell(out, "%" PRIu32, node->failed);
            output_cell(out, "%s",
                        *story != '\0'                     ? story
                        : streq(node->status, "Succeeded") ? "Nothing to report."
                                                           : "-");
        } else if (*story != '\0') {
            strv_addf(&below, "%s:%s", node->name, story);
        }
    }
    for (uint32_t i = 0; i < below.count; i++) {
        output_item(out, "%s", below.list[i]);
    }
}

/* The moments until the next view came are in the tables, and no news to anybody here. */
static bool is_held(const struct cau_span *span)
{
    bool waits_while_down = span->phase == RUN_PHASE_DOWN && *span->reason != '\0';
    return (span->phase == RUN_PHASE_HELD || waits_while_down ||
            span->phase == RUN_PHASE_STORAGE) &&
           span->to_ms - span->from_ms >= 1000;
}

struct wait {
    const struct run_node *node;
    const struct cau_span *span;
};

static int compare_waits(const void *a, const void *b)
{
    const struct wait *x = a, *y = b;
    if (x->span->from_ms != y->span->from_ms) {
        return x->span->from_ms < y->span->from_ms ? -1 : 1;
    }
    return (int)(x->node != y->node ? x->node - y->node : x->span - y->span);
}

static void add_waits(struct output *out, const struct run *run)
{
    CAU_OWNED struct wait *waits = NULL;
    size_t count = 0;
    for (size_t i = 0; i < run->node_count; i++) {
        const struct cau_lane *lane = &run->nodes[i].lane;
        for (size_t k = 0; k < lane->count; k++) {
            if (is_held(&lane->spans[k])) {
                *ARRAY_APPEND(waits, count) = (struct wait){&run->nodes[i], &lane->spans[k]};
            }
        }
    }
    if (count == 0) {
        return;
    }
    qsort(waits, count, sizeof *waits, compare_waits);
    output_heading(out, "Why nodes had to wait");
    output_table(out, "Why nodes had to wait", "At|Node|State|#For|Why");
    for (size_t i = 0; i < count; i++) {
        const struct cau_span *span = waits[i].span;
        output_cell(out, "%s", CLOCK(span->from_ms));
        output_cell(out, "%s", waits[i].node->name);
        output_cell(out, "%s", span->state);
        add_duration(out, span->to_ms - span->from_ms);
        if (*span->reason != '\0') {
            output_cell(out, "%.*s (%s)", EVENT(span->reason, span->why), span->reason);
        } else {
            output_cell(out, "it waited for storage to be repaired");
        }
    }
}

static bool is_same_step(const struct cau_span *a, const struct cau_span *b)
{
    return a->to_ms == b->from_ms && streq(a->state, b->state) && streq(a->why, b->why) &&
           a->down == b->down && a->attempt == b->attempt;
}

static void add_steps(struct output *out, const struct run_node *node)
{
    const struct cau_span *spans = node->lane.spans;
    output_paragraph(out, "%s: %s%s%s", node->name, run_node_status_text(node),
                     *node->why ? ": " : "", *node->why ? node->event : "");
    output_table(out, node->name, "#At|State|#For|Remarks");
    for (size_t i = 0; i < node->lane.count; i++) {
        int64_t from_ms = spans[i].from_ms;
        while (i + 1 < node->lane.count && is_same_step(&spans[i], &spans[i + 1])) {
            i++;
        }
        output_cell(out, "%s", CLOCK(from_ms));
        output_cell(out, "%s", spans[i].state);
        add_duration(out, spans[i].to_ms - from_ms);
        const char *remark = *spans[i].why                         ? spans[i].why
                             : spans[i].down                       ? "it is down"
                             : spans[i].phase == RUN_PHASE_STANDBY ? "it is in standby"
                                                                   : "";
        output_cell(out, "%.*s", EVENT(spans[i].reason, remark));
    }
}

/* ---- updates ---- */

static void add_update(struct output *out, const struct run *run, const struct run_node *node,
                       const struct run_update *update)
{
    const char *result = run_update_result(node, update);
    output_cell(out, "%s", node->name);
    output_cell(out, "%s", update->id);
    struct output_cell *title = output_cell(out, "%s", update->title);
    title->hint = update->description;
    if (update->security) {
        STRV advisories = {0}, cves = {0};
        cau_advisories_split(update->advisories, &advisories, &cves);
        title->note = cau_advisories_describe(&advisories, &cves);
    }
    if (*update->previous != '\0') {
        output_cell(out, "%s -> %s", update->previous, update->version);
    } else {
        output_cell(out, "-");
    }
    output_cell(out, "%s", *update->staged ? update->staged : "not done")->status = update->staged;
    struct output_cell *cell =
        update->installs > 1
            ? output_cell(out, "%s, tried %" PRIu32 " times", result, update->installs)
            : output_cell(out, "%s", result);
    cell->status = result;
    cell->note = *update->cause ? xstrdup(update->cause) : NULL;
    cell->log = update->log;
    cell->log_count = update->log_count;
    if (update->error != 0) {
        output_cell(out, "%" PRId64, update->error);
    } else {
        output_cell(out, "-");
    }
    output_cell(out, "%s", !*update->installed ? "not known" : update->restart ? "required" : "no");
    output_cell(out, "%s",
                *update->installed ? run_word_time(run, update->at_ms, (char[32]){0}) : "-");
}

static bool has_unmarked_package(const struct run *run)
{
    for (size_t i = 0; !run->rollback && i < run->update_count; i++) {
        if (*run->updates[i].package != '\0' && !run->updates[i].security) {
            return true;
        }
    }
    return false;
}

static void add_updates(struct output *out, const struct run *run)
{
    const char *name = run->rollback ? "Package changes" : "Updates";
    output_heading(out, name);
    if (run->update_count == 0) {
        output_paragraph(out, "No update was offered to any node.");
        return;
    }
    output_table(out, name,
                 "Node|Update|Title|Version|Download|Installation|#Error code|Restart|Time");
    for (size_t n = 0; n < run->node_count; n++) {
        const struct run_node *node = &run->nodes[n];
        for (size_t i = node->first_update; i; i = run->updates[i - 1].next) {
            add_update(out, run, node, &run->updates[i - 1]);
        }
        for (size_t i = 0; i < node->removal_count; i++) {
            CAU_OWNED char *change = xasprintf("%s -> none", node->removals[i].version);
            const char *const cells[] = {
                node->name, node->removals[i].name, "-", change, "-", "removed", "-", "-", "-"};
            for (size_t k = 0; k < ARRAY_SIZE(cells); k++) {
                output_cell(out, "%s", cells[k]);
            }
        }
    }
    if (has_unmarked_package(run)) {
        output_paragraph(out, CAU_SECURITY_UNKNOWN);
    }
    for (size_t n = 0; n < run->node_count; n++) {
        if (run->nodes[n].undo_obstacle != NULL) {
            output_paragraph(out, "%s: %s", run->nodes[n].name, run->nodes[n].undo_obstacle);
        }
        for (size_t i = 0; i < run->nodes[n].edit_count; i++) {
            const struct run_edit *edit = &run->nodes[n].edits[i];
            output_paragraph(out, "%s: the edited file %s %s %s.", run->nodes[n].name, edit->path,
                             edit->replaced ? "is no longer in effect, and was saved as"
                                            : "was kept, and the package's version is",
                             edit->sibling);
        }
    }
}

/* ---- the rest ---- */

static void add_events(struct output *out, const struct run *run)
{
    output_heading(out, "Faults and events");
    if (run->mark_count == 0) {
        output_paragraph(out, run->simulated ? "No fault happened."
                                             : "No external events were recorded.");
    }
    output_table(out, "Faults and events", "At|Where|Event|Details");
    for (size_t i = 0; i < run->mark_count; i++) {
        const struct run_mark *mark = &run->marks[i];
        output_cell(out, "%s", CLOCK(mark->at_ms));
        output_cell(out, "%s", *mark->who ? mark->who : "cluster");
        output_cell(out, "%s%s", mark->coordinator ? "coordinator " : "", mark->label);
        output_cell(out, "%s", streq(mark->label, mark->text) ? "" : mark->text);
    }
}

static void add_roles(struct output *out, const struct run *run)
{
    if (run->role_count == 0 || run->service_count > 0) { /* those have the same, and more */
        return;
    }
    output_heading(out, "Roles");
    output_table(out, "Roles",
                 "Role|Initial node|Final node|#Moves|#Stops|#Not running|#Longest stop");
    for (size_t i = 0; i < run->role_count; i++) {
        const struct run_role *role = &run->roles[i];
        output_cell(out, "%s", role->name);
        output_cell(out, "%s", role->home);
        output_cell(out, "%s", role->since_ms != RUN_NO_TIME ? "nowhere" : role->node);
        output_cell(out, "%" PRIu32, role->moves);
        output_cell(out, "%" PRIu32, role->stops);
        add_duration(out, role->down_ms);
        add_duration(out, role->longest_ms);
    }
}

/* A default that depends on the cluster does not count, so that its value is shown. */
static bool is_default(const struct run_fact *fact, const struct cau_option *option)
{
    return option != NULL &&
           (option->fallback != NULL ? streq(fact->value, option->fallback)
                                     : *fact->value == '\0' || streq(fact->value, "false"));
}

static void add_options(struct output *out, const struct run *run, const struct run_facts *facts,
                        bool defaults)
{
    for (size_t i = 0; i < facts->count; i++) {
        const struct run_fact *fact = &facts->list[i];
        const struct cau_option *option = cau_option_find(fact->name);
        if (is_default(fact, option) != defaults ||
            (run->is_patroni && streq(fact->name, "stop_cluster_stack"))) {
            continue;
        }
        output_field(out, fact->name, "%s", *fact->value ? fact->value : "(empty)");
        if (option != NULL) {
            output_remark(out, "%.*s", (int)cau_option_gist(option), option->explain);
        }
    }
}

static void add_settings(struct output *out, const struct run *run, const char *dir)
{
    CAU_OWNED char *forecast = run_read_file(dir, "forecast.txt", NULL); /* most runs have none */
    if (forecast != NULL) {
        output_heading(out, "Forecast");
        output_preformatted(out, forecast);
    }
    if (run->parameters.count > 0) {
        output_heading(out, "Run parameters");
        output_paragraph(out, "`caucus policy explain NAME` describes an option in full.");
        add_options(out, run, &run->parameters, false);
        output_fold(out, "The other options, which had their default values");
        output_paragraph(out, "A plug-in finds and installs updates, for example with apt. Some "
                              "options exist only for compatibility with Windows.");
        add_options(out, run, &run->parameters, true);
        output_fold(out, NULL);
    }
    if (run->versions.count > 0) {
        output_heading(out, "Versions");
        output_paragraph(out,
                         "What is needed to repeat the run: the versions of Caucus, of its "
                         "decision logic (core) and of its file formats. A simulation also has "
                         "its engine, the seed of its random numbers, and its number in a "
                         "series of runs.");
        add_options(out, run, &run->versions, false);
    }
}

/* Adds the report in one of the two formats. Returns 0, or -errno if a picture is unreadable. */
static int add_report(struct output *out, enum output_target target, const struct run *run,
                      const char *missing, const char *gnuplot, const char *dir)
{
    int error = 0;
    bool page = target == OUTPUT_PAGE;
    CAU_OWNED char *text = read_report(dir);
    CAU_REPORT report;
    cau_report_parse(&report, text);
    output_select(out, target);
    if (page) {
        error = sheet_output(out, run, &report, missing, dir);
        series_output(out, run, missing == NULL ? gnuplot : NULL, dir);
    } else {
        add_account(out, run, &report, dir);
    }
    add_figures(out, run);
    JSON_FOR_EACH (risk, report.risks) { /* the page's first sheet only names these services */
        if (page && json_get_string(risk, "Service", NULL) != NULL) {
            CAU_OWNED char *message = cau_redact(json_get_string(risk, "Message", ""));
            output_field(out, "At risk", "%s", message);
        }
    }
    left_out_output(out, run);
    if (page && missing == NULL && error == 0 && run->vote_count > 0) {
        error = add_quorum(out, dir);
    }
    add_nodes(out, run, page);
    if (page) {
        add_waits(out, run);
    }
    services_output(out, run);
    add_updates(out, run);
    add_roles(out, run);
    add_events(out, run);
    for (size_t i = 0; !page && i < run->node_count; i++) {
        add_steps(out, &run->nodes[i]);
    }
    if (page) {
        add_settings(out, run, dir);
    }
    output_paragraph(out, "Times in the tables count from %s.",
                     *run->zero ? run->zero : "the start");
    return error;
}

int document_write_page(const struct run *run, const char *missing, const char *gnuplot,
                        const char *dir, char **reterr_why)
{
    CAU_OWNED char *path = xasprintf("%s/report.html", dir);
    OUTPUT *out = output_new("%s of %s%s", run->rollback ? "Rollback" : "Update run",
                             *run->cluster ? run->cluster : "(unnamed cluster)",
                             run->simulated ? " (simulated)" : "");
    int error = add_report(out, OUTPUT_PAGE, run, missing, gnuplot, dir);
    CAU_OWNED char *page = output_page(out);
    FILE *to = cau_file_recreate(path);
    if (to == NULL) {
        error = -errno;
    } else {
        bool written = fputs(page, to) >= 0;
        error = fclose(to) != 0 ? -errno : written ? error : -EIO;
    }
    *reterr_why = error != 0 ? xasprintf("%s: %s", path, strerror(-error)) : NULL;
    return error;
}

void document_print(FILE *to, const struct run *run, const char *dir)
{
    OUTPUT *out = output_new("caucus report");
    if (isatty(fileno(to)) != 1) {
        output_unwrap(out);
    }
    add_report(out, OUTPUT_TEXT, run, NULL, NULL, dir);
    fputs(output_text(out), to);
}
