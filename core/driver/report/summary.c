#include "core/driver/report/summary.h"

#include "core/driver/report/account.h"
#include "core/driver/report/json_tree.h"
#include "core/driver/report/model.h"
#include "core/driver/times.h"
#include "core/util/plain.h"

#include <errno.h>
#include <inttypes.h>
#include <sys/param.h>

#define OMISSIONS_LISTED 20
#define USUAL_WIDTH      80u /* of a table in a file or a pipe */
#define GAP              2u  /* between columns */

static const char *or_dash(const char *text)
{
    return *text != '\0' ? text : "-";
}

static bool would_be_updated(const struct cau_node_result *node)
{
    return streq(node->error.id, cau_word_reason(CAU_WHY_WHAT_IF));
}

static bool is_bystander(const struct cau_node_result *node)
{
    bool failed_elsewhere = streq(node->status, cau_word_status(CAU_STATUS_CANCELED)) &&
                            streq(node->error.id, cau_word_reason(CAU_WHY_SERVICE_FAILED));
    return failed_elsewhere || cau_sentence_canceled(node->status, node->error.id) != NULL;
}

/* ---- the table of nodes ---- */

enum column { NAME, STATUS, ATTEMPTS, RESTARTS, INSTALLED, OUT, ERROR, COLUMNS };

/* Was it canceled for the reason that ended the run? The line "Because" has that. */
static bool ended_with_run(const struct cau_report *report, const struct cau_node_result *node)
{
    return streq(node->status, cau_word_status(CAU_STATUS_CANCELED)) && *node->error.id != '\0' &&
           streq(node->error.id, report->error.id);
}

static void add_row(struct strv *cells, const struct cau_report *report,
                    const struct cau_node_result *node)
{
    bool not_started = is_bystander(node) || (ended_with_run(report, node) && node->attempts == 0);
    bool down = (node->conditions & CAU_CONDITIONS_ABSENT) != 0;
    const char *error = !not_started ? node->error.id : down ? "(down)" : "(not started)";
    if (*error == '\0' && node->service_failure != NULL) {
        error = cau_word_reason(CAU_WHY_SERVICE_FAILED);
    }
    strv_add(cells, node->name);
    if (would_be_updated(node)) {
        strv_add(cells, CAU_WOULD_BE_UPDATED);
    } else if (*node->status == '\0') { /* its coordinator died before there was a result */
        strv_addf(cells, "(%s)", or_dash(node->state));
    } else {
        strv_add(cells, node->status);
        strv_addf(cells, "%" PRIu32, node->attempts);
        strv_addf(cells, "%" PRIu32, node->restarts);
        if (node->failed > 0) {
            strv_addf(cells, "%" PRIu32 " of %" PRIu32, node->succeeded,
                      node->succeeded + node->failed);
        } else {
            strv_addf(cells, "%" PRIu32, node->succeeded);
        }
        strv_add(cells, cau_format_stored_duration(node->suspended, (char[32]){0}));
        strv_add(cells, error);
    }
    while (cells->count % COLUMNS != 0) {
        strv_add(cells, "");
    }
}

/* One line for each node. If that is too wide, the attempts and then the restarts are left out. */
static void print_table(FILE *file, const struct cau_report *report, uint32_t columns)
{
    STRV cells = {0};
    uint32_t widths[COLUMNS] = {0}, total = GAP * (COLUMNS - 1);
    strv_split(&cells,
               report->rollback ? "Node|Status|Attempts|Restarts|Undone|Out for|Error"
                                : "Node|Status|Attempts|Restarts|Installed|Out for|Error",
               "|");
    for (size_t i = 0; i < report->node_count; i++) {
        add_row(&cells, report, &report->nodes[i]);
    }
    for (uint32_t i = 0; i < cells.count; i++) {
        widths[i % COLUMNS] = MAX(widths[i % COLUMNS], (uint32_t)strlen(cells.list[i]));
    }
    for (uint32_t i = 0; i < COLUMNS; i++) {
        total += widths[i];
    }
    for (uint32_t i = ATTEMPTS; i <= RESTARTS && total > columns; i++) {
        total -= widths[i] + GAP;
        widths[i] = 0;
    }
    for (uint32_t i = 0, blanks = 0; i < cells.count; i++) {
        uint32_t column = i % COLUMNS, size = (uint32_t)strlen(cells.list[i]);
        if (column == NAME) {
            fputc('\n', file);
            blanks = 0;
        }
        if (widths[column] > 0 && size > 0) {
            uint32_t spare = widths[column] - size;
            uint32_t before = column > STATUS && column < ERROR ? spare : 0;
            fprintf(file, "%*s%s", (int)(blanks + before), "", cells.list[i]);
            blanks = spare - before + GAP;
        }
    }
    fputc('\n', file);
}

/* ---- the lines below it ---- */

static void add_remarks(struct cau_groups *details, const struct cau_node_result *node)
{
    const struct {
        bool applies;
        const char *text;
    } remarks[] = {{node->restart_pending, "a restart is still needed"},
                   {node->left_suspended, "left out of service"},
                   {node->roles_away, "failback incomplete"},
                   {node->no_trial_boot, "no trial boot"}};
    for (size_t i = 0; i < ARRAY_SIZE(remarks); i++) {
        if (remarks[i].applies && !would_be_updated(node)) {
            cau_groups_add(details, node->name, remarks[i].text);
        }
    }
    JSON_FOR_EACH (error, node->transient_errors) {
        const char *message = cau_report_remark(node, error);
        if (message != NULL) {
            cau_groups_add(details, node->name, message);
        }
    }
}

/* What the name of its error does not tell, or NULL. */
static const char *particulars_of(const struct cau_report *report,
                                  const struct cau_node_result *node)
{
    const struct cau_report_message *error = &node->error;
    const char *detail = cau_node_detail(report, node);
    int why = cau_word_value(&cau_words_reason, error->id);
    bool names_roles = why == CAU_WHY_SUSPEND_NOT_BEGUN || why == CAU_WHY_SUSPEND_FAILED ||
                       (why > 0 && cau_why_names_service((uint8_t)why));
    return detail != NULL ? detail : names_roles ? error->text : NULL;
}

static bool is_in_account(const struct cau_account *account, const char *node, const char *message)
{
    CAU_OWNED char *line = xasprintf("%s: %.*s", node, cau_message_lead(message), message);
    for (uint32_t i = 0; i < account->cause.count; i++) {
        if (starts_with(account->cause.list[i], line)) {
            return true;
        }
    }
    return false;
}

static void print_details(FILE *file, const struct cau_report *report,
                          const struct cau_account *account)
{
    CAU_GROUPS details = {0};
    STRV explained = {0};
    strv_add(&explained, report->error.id); /* in the line "Because" */
    strv_add(&explained, report->first_cause.id);
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        const char *more = particulars_of(report, node);
        int why = cau_word_value(&cau_words_reason, node->error.id);
        add_remarks(&details, node);
        if (would_be_updated(node) || is_bystander(node)) {
            continue;
        }
        if (node->service_failure != NULL && !streq(more, node->service_failure) &&
            !is_in_account(account, node->name, node->service_failure)) {
            cau_groups_add(&details, node->name, node->service_failure);
        }
        bool is_repeated = ended_with_run(report, node) && streq(more, report->error.text);
        if (more != NULL && !is_repeated && !is_in_account(account, node->name, more)) {
            cau_groups_add(&details, node->name, more);
        } else if (more == NULL && why > 0 && !strv_contains(&explained, node->error.id)) {
            strv_add(&explained, node->error.id);
            cau_groups_add(&details, node->error.id, cau_sentence_reason((uint8_t)why));
        }
    }
    CAU_TEXT(advised);
    cau_account_collect_advice(account, &advised);
    for (size_t i = 0; i < details.count; i++) {
        const char *message = details.list[i].text;
        CAU_OWNED char *subjects = strv_join(&details.list[i].names, ", ");
        fprintf(file, "%s%s: %.*s\n", i == 0 ? "\n" : "", subjects,
                cau_advise_once(&advised, message), message);
    }
}

/* ---- the lines above it ---- */

static bool are_marks_only_unchecked(const cJSON *context)
{
    const cJSON *marks = json_get_array(context, "Marks");
    JSON_FOR_EACH (mark, marks) {
        if (cau_context_mark(context, json_get_string(mark, "Node", ""), NULL) !=
            CAU_MARK_UNCHECKED) {
            return false;
        }
    }
    return json_count(marks) > 0;
}

/* The note about a loss of quorum, or all others. */
static void print_notes(FILE *file, const struct cau_report *report, const cJSON *context,
                        bool quorum)
{
    for (size_t i = 0; i < report->note_count; i++) {
        const char *id = report->notes[i].id;
        bool in_account =
            streq(id, cau_word_note(CAU_NOTE_NOT_OBSERVED)) ||
            streq(id, cau_word_note(CAU_NOTE_NO_QUORUM)) ||
            streq(id, cau_word_note(CAU_NOTE_UNSETTLED)) ||
            (streq(id, cau_word_note(CAU_NOTE_SUSPECT)) && are_marks_only_unchecked(context));
        if (!in_account && streq(id, cau_word_note(CAU_NOTE_QUORUM_LOST)) == quorum) {
            const char *text = report->notes[i].text;
            bool advised = streq(id, cau_word_note(CAU_NOTE_LEFT_SUSPENDED)) ||
                           streq(id, cau_word_note(CAU_NOTE_SUSPECT));
            fprintf(file, "%-9s %.*s\n", quorum ? "Quorum" : "Note",
                    advised ? cau_message_lead(text) : INT32_MAX, text);
        }
    }
}

static void print_withheld(FILE *file, const struct cau_report *report)
{
    CAU_GROUPS withheld = cau_withheld_updates(report);
    for (size_t i = 0; i < withheld.count; i++) {
        CAU_OWNED char *nodes = strv_join(&withheld.list[i].names, ", ");
        fprintf(file, "Withheld  %s: %s\n", nodes, withheld.list[i].text);
    }
}

static void print_simulated(FILE *file, const cJSON *context, const char *key, const char *label)
{
    STRV lines = cau_context_lines(cau_context_simulation(context), key);
    for (uint32_t i = 0; i < lines.count; i++) {
        fprintf(file, "%-9s %s\n", label, lines.list[i]);
    }
}

/* A run that has drained or changed no node cannot have cost any data. */
static bool has_touched_a_node(const struct cau_report *report)
{
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        if (node->changed || *node->status == '\0' ||
            json_get_string(node->json, "NodeSuspendedTimestamp", NULL) != NULL) {
            return true;
        }
    }
    return false;
}

/* "Because" is what ended the run, which may be only the last of the limits that its cause tripped.
 * Its remedy is then left out. */
static void print_account(FILE *file, const struct cau_report *report,
                          const struct cau_account *account)
{
    const struct cau_report_message *error = &report->error;
    CAU_OWNED char *as_cause = xasprintf("%s (%s)", error->text, error->id);
    if (account->cause.count == 1 && streq(account->cause.list[0], as_cause)) {
        fprintf(file, "Because   %s: %s\n", error->id, error->text);
        cau_account_print(file, &(struct cau_account){.now = account->now, .next = account->next});
        return;
    }
    cau_account_print(file, account);
    if (*error->id != '\0') {
        fprintf(file, "Because   %s: %.*s\n", error->id, cau_message_lead(error->text),
                error->text);
    }
}

int cau_summary_print(FILE *file, const char *text)
{
    return cau_summary_print_within(file, text, NULL, UINT32_MAX);
}

int cau_summary_print_within(FILE *file, const char *text, const cJSON *context, uint32_t columns)
{
    CAU_REPORT report;
    if (!cau_report_parse(&report, text)) {
        return -EINVAL;
    }
    fprintf(file, "Cluster   %s\nRun       %s\nStatus    %s%s\n", or_dash(report.cluster),
            or_dash(report.run_id), report.interrupted ? "Unfinished" : or_dash(report.status),
            report.left_out.count > 0 ? ", with omissions" : "");
    CAU_ACCOUNT account;
    cau_account_in_context(&account, &report, context);
    print_simulated(file, context, "BadUpdates", "Simulated");
    print_simulated(file, context, "Faults", "Simulated");
    print_account(file, &report, &account);
    print_simulated(file, context, "Experiments", "Try");
    print_withheld(file, &report);
    CAU_TEXT(omissions);
    cau_left_out_append(&omissions, &report.left_out, OMISSIONS_LISTED);
    fputs(omissions.data, file);
    const struct cau_downtime *downtime = &report.downtime;
    if (downtime->unexpected > 0) {
        CAU_OWNED char *warning =
            cau_downtime_warning(downtime->services, downtime->unexpected - 1);
        fprintf(file, "WARNING   %s\n", warning);
    }
    bool service_at_risk = false;
    JSON_FOR_EACH (risk, report.risks) {
        service_at_risk |= json_get_string(risk, "Service", NULL) != NULL;
        fprintf(file, "At risk   %s\n", json_get_string(risk, "Message", ""));
    }
    print_notes(file, &report, context, true);
    if (!report.interrupted) {
        fprintf(file, "Started   %s\nDuration  %s\n", or_dash(report.start),
                cau_format_stored_duration(report.duration, (char[32]){0}));
    }
    if (*report.plan != '\0') {
        fprintf(file, "Plan      %s\n", report.plan);
    }
    print_notes(file, &report, context, false);
    if (report.node_count > 0) {
        print_table(file, &report, columns != UINT32_MAX ? columns : USUAL_WIDTH);
        print_details(file, &report, &account);
    }
    cau_downtime_print(file, downtime, service_at_risk && has_touched_a_node(&report));
    return 0;
}

void cau_summary_short(FILE *file, const char *text)
{
    CAU_REPORT report;
    CAU_TEXT(counts);
    cau_report_parse(&report, text);
    const char *const words[] = {"Succeeded", CAU_WOULD_BE_UPDATED, "PartiallyFailed", "Failed",
                                 "Canceled"};
    for (size_t k = 0; k < ARRAY_SIZE(words); k++) {
        const char *word = words[k];
        int count = 0;
        for (size_t i = 0; i < report.node_count; i++) {
            const struct cau_node_result *node = &report.nodes[i];
            count += streq(would_be_updated(node) ? CAU_WOULD_BE_UPDATED : node->status, word);
        }
        if (count > 0) {
            cau_text_item(&counts, ",", " %d %s", count, word);
        }
    }
    const char *duration = cau_format_stored_duration(report.duration, (char[32]){0});
    fprintf(file, "%s after %s. Nodes:%s", or_dash(report.status), duration, counts.data);
    if (report.downtime.unexpected > 0) {
        fprintf(file, ". WARNING: unexpected downtime of %zu service%s", report.downtime.unexpected,
                report.downtime.unexpected == 1 ? "" : "s");
    }
    fputs(".\n", file);
}

/* ---- WhatIf ---- */

static bool has(const cJSON *record, const char *key, const char *value)
{
    return streq(json_get_string(record, key, NULL), value);
}

/* One that is taken in its turn: the updates it was offered, all of them after its line. */
static void print_taken(FILE *file, const cJSON *offers, const char *node, const char *remark)
{
    CAU_TEXT(updates);
    JSON_FOR_EACH (offer, offers) {
        if (has(offer, "NodeName", node)) {
            cau_text_printf(&updates, "      %s\n", json_get_string(offer, "UpdateId", "-"));
        }
    }
    bool any = updates.size > 0;
    fprintf(file, "%s %s", node, any ? "is updated" : "restarts");
    if (*remark != '\0') {
        fprintf(file, " (%s)", remark);
    }
    fputs(any ? ":\n" : *remark != '\0' ? "\n" : ": an earlier update requires it\n", file);
    fputs(updates.data, file);
}

void cau_summary_what_if(FILE *file, const char *records)
{
    JSON_OWNED *offers = cJSON_CreateArray();
    JSON_OWNED *results = cJSON_CreateArray();
    const char *end = records + strlen(records);
    for (cJSON *record = NULL; json_next_line(&records, end, &record);) {
        bool is_offer = has(record, "Type", "UpdateInfo");
        if (is_offer || has(record, "Type", "NodeResult")) {
            json_append(is_offer ? offers : results, record);
            record = NULL;
        }
    }
    int place = 0;
    fputs("\nWhat would be done, in this order:\n", file);
    JSON_FOR_EACH (result, results) {
        const char *node = json_get_string(result, "Node", "-");
        const struct cau_report_message error = cau_report_error(result);
        if (streq(error.id, "WhatIf")) {
            bool plain = streq(error.text, cau_sentence_reason(CAU_WHY_WHAT_IF));
            fprintf(file, "  %2d  ", ++place);
            print_taken(file, offers, node, plain ? "" : error.text);
        } else {
            const char *canceled =
                cau_sentence_canceled(json_get_string(result, "Status", ""), error.id);
            const char *why = canceled != NULL ? canceled : error.text;
            fprintf(file, "   -  %s %s%.*s\n", node,
                    *error.id == '\0' ? "has no updates" : "is not updated: ",
                    cau_message_lead(why), why); /* the summary has the remedy */
        }
    }
}

uint8_t cau_summary_node(const char *text, const char *name)
{
    CAU_REPORT report;
    cau_report_parse(&report, text);
    int status = cau_word_value(&cau_words_status, cau_report_node(&report, name)->status);
    return status >= 0 ? (uint8_t)status : CAU_STATUS_NONE;
}

/* ---- which nodes failed: for a run that is only about them ---- */

int cau_report_failed(const char *text, struct strv *names)
{
    CAU_REPORT report;
    if (!cau_report_parse(&report, text) || !report.has_nodes) {
        return -EINVAL;
    }
    for (size_t i = 0; i < report.node_count; i++) {
        const struct cau_node_result *node = &report.nodes[i];
        if (*node->name != '\0' &&
            (streq(node->status, "Failed") || streq(node->status, "PartiallyFailed"))) {
            strv_add(names, node->name);
        }
    }
    return 0;
}
