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
    return node->error.why == CAU_WHY_WHAT_IF;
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
    bool not_started = cau_sentence_canceled(node->status, node->error.id) != NULL ||
                       (ended_with_run(report, node) && node->attempts == 0);
    bool down = (node->conditions & CAU_CONDITIONS_ABSENT) != 0;
    const char *error = !not_started ? node->error.id : down ? "(down)" : "(not started)";
    error = *error != '\0' ? error : node->service_failure.id;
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

/* ---- the lines around it ---- */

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

/* Returns whether what ended the run is all that went wrong, so that it needs no line "Cause". */
static bool is_stop_the_cause(const struct cau_report *report, const struct cau_items *items)
{
    STRV causes = cau_account_lines(items, "Cause");
    const struct cau_item *cause = cau_items_find(items, CAU_ITEM_FIRST_CAUSE);
    return causes.count == 1 && cause != NULL && cause->nodes.count == 0 &&
           streq(cause->reason, report->error.id);
}

/* `advice` has the steps; it is empty if they follow in another summary. */
static void print_report(FILE *file, const struct cau_report *report, const cJSON *context,
                         const struct cau_items *advice, uint32_t columns)
{
    CAU_ITEMS items;
    cau_items_of_run(&items, report, NULL, context);
    bool is_unfinished = report->interrupted || cau_items_find(&items, CAU_ITEM_ENDLESS) != NULL;
    fprintf(file, "Cluster   %s\nRun       %s\nStatus    %s%s\n", or_dash(report->cluster),
            or_dash(report->run_id), is_unfinished ? "Unfinished" : or_dash(report->status),
            report->left_out.count > 0 ? ", with omissions" : "");
    bool is_cause = is_stop_the_cause(report, &items);
    cau_account_print(file, &items, is_cause ? "Simulated|Because|Now" : "Simulated|Cause|Now");
    cau_account_print(file, advice, "Next");
    cau_account_print(file, &items, is_cause ? "" : "Because");
    cau_account_print(file, advice, "Hint");
    cau_account_print(file, &items, "Replaced|Database|Withheld");
    CAU_TEXT(omissions);
    cau_left_out_append(&omissions, &report->left_out, OMISSIONS_LISTED);
    fputs(omissions.data, file);
    cau_account_print(file, &items, "WARNING|At risk|Quorum");
    if (!is_unfinished) {
        fprintf(file, "Started   %s\nDuration  %s\n", or_dash(report->start),
                cau_format_stored_duration(report->duration, (char[32]){0}));
    }
    cau_account_print(file, &items, "Plan|Note");
    if (report->node_count > 0) {
        print_table(file, report, columns != UINT32_MAX ? columns : USUAL_WIDTH);
    }
    STRV details = cau_account_lines(&items, CAU_NO_LABEL);
    for (uint32_t i = 0; i < details.count; i++) {
        fprintf(file, "%s%s\n", i == 0 ? "\n" : "", details.list[i]);
    }
    bool service_at_risk = false;
    JSON_FOR_EACH (risk, report->risks) {
        service_at_risk |= json_get_string(risk, "Service", NULL) != NULL;
    }
    cau_downtime_print(file, &report->downtime, service_at_risk && has_touched_a_node(report));
}

int cau_summary_print_within(FILE *file, const char *text, const char *rollback,
                             const cJSON *context, uint32_t columns)
{
    CAU_REPORT report, undone;
    bool is_report = cau_report_parse(&report, text);
    bool rolled_back = cau_report_parse(&undone, rollback);
    if (!is_report) {
        return -EINVAL;
    }
    CAU_ITEMS all;
    cau_items_of_run(&all, &report, rolled_back ? &undone : NULL, context);
    print_report(file, &report, context, rolled_back ? &(struct cau_items){0} : &all, columns);
    if (rolled_back) {
        fputs("\nThe automatic rollback:\n\n", file);
        print_report(file, &undone, NULL, &all, columns);
    }
    return 0;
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
        const struct cau_failure_report error = cau_report_error(result);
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
                    cau_event_length(error.id, why), why); /* the summary has the remedy */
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
        if (*node->name != '\0' && node->has_failed) {
            strv_add(names, node->name);
        }
    }
    return 0;
}
