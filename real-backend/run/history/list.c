/* The list of runs, in each of its formats. */
#include "core/cli/wrap.h"
#include "core/driver/report/account.h"
#include "core/driver/times.h"
#include "core/driver/words.h"
#include "core/util/csv.h"
#include "core/util/json_write.h"
#include "core/util/plain.h"
#include "core/util/strv.h"
#include "real-backend/node/cluster/store.h"
#include "real-backend/run/history/history.h"

static const struct column {
    const char *key, *csv, *title;
    bool number;
} columns[] = {
    {"RunId", "run_id", "Run", false},
    {"StartTimestamp", "start", "Started", false},
    {"RunDuration", "duration", "Duration", false},
    {"Status", "status", "Status", false},
    {"SucceededNodes", "succeeded_nodes", "Succeeded nodes", true},
    {"FailedNodes", "failed_nodes", "Failed nodes", true},
    {"InstalledUpdates", "installed_updates", "Installed updates", true},
    {"Copies", "copies", "Copies", true},
    {"DamagedFiles", "damaged_files", "Damaged files", false},
    {"LongestDownService", "longest_down_service", "Service down longest", false},
    {"LongestDownDuration", "longest_down_duration", "Its downtime", false},
    {"UnexpectedDowntime", "unexpected_downtime", "Unexpected downtime", false},
    {"LeftOut", "left_out", "Left out", false},
    {"Cause", "cause", "Cause", false},
    {"StartedBy", "started_by", "Started by", false},
    {"Reason", "reason", "Reason", false},
};
#define COLUMNS (ARRAY_SIZE(columns))

typedef void add_cell(void *to, const struct column *column, const char *value);

/* NULL: the report has no services. */
static const struct cau_service_result *longest_down(const struct cau_downtime *downtime)
{
    const struct cau_service_result *longest = downtime->services;
    for (size_t i = 1; i < downtime->count; i++) {
        longest =
            downtime->services[i].down_ms > longest->down_ms ? &downtime->services[i] : longest;
    }
    return longest;
}

/* "db web and 12 more" */
static void append_unexpected(struct cau_text *ret, const struct cau_downtime *downtime)
{
    for (size_t i = 0; i < downtime->unexpected && i < CAU_SERVICES_LISTED; i++) {
        cau_text_item(ret, " ", "%s", downtime->services[i].name);
    }
    if (downtime->unexpected > CAU_SERVICES_LISTED) {
        cau_text_printf(ret, " and %zu more", downtime->unexpected - CAU_SERVICES_LISTED);
    }
    cau_plain_line(ret->data);
}

/* Returns what happened as one line, malloc'd; "" for a run that went well. */
static char *cause_of(const struct history_run *run)
{
    CAU_ITEMS items = {0};
    if (run->report != NULL && streq(run->status, run->result.status)) {
        cau_items_of_run(&items, &run->result, NULL, NULL);
    }
    STRV causes = cau_account_lines(&items, "Cause");
    return strv_join(&causes, "; ");
}

static void add_row(void *to, const struct history_run *run, add_cell *add)
{
    const unsigned counts[] = {run->succeeded, run->failed, run->updates, run->copies.count};
    char numbers[4][16];
    CAU_TEXT(damaged);
    for (size_t i = 0; i < 4; i++) {
        snprintf(numbers[i], sizeof numbers[i], "%u", counts[i]);
    }
    for (uint32_t i = 0; i < run->damaged.count; i++) {
        const struct wire_pair *file = &run->damaged.list[i];
        cau_text_item(&damaged, " ", "%s:%s", file->name, file->value);
    }
    const struct cau_service_result *longest = longest_down(&run->result.downtime);
    char down[32];
    CAU_TEXT(unexpected);
    append_unexpected(&unexpected, &run->result.downtime);
    CAU_OWNED char *left_out = cau_left_out_brief(&run->result.left_out);
    CAU_OWNED char *cause = cause_of(run);
    const char *const cells[COLUMNS] = {
        run->id,
        run->start,
        run->duration,
        run->status,
        numbers[0],
        numbers[1],
        numbers[2],
        numbers[3],
        damaged.data,
        longest != NULL && longest->down_ms > 0 ? longest->name : "",
        longest != NULL ? cau_word_duration(longest->down_ms, down) : "",
        unexpected.data,
        left_out,
        cause,
        wire_text(run->started_by),
        wire_text(run->reason)};
    for (size_t i = 0; i < COLUMNS; i++) {
        add(to, &columns[i], cells[i]);
    }
}

static void as_text(struct cau_text *ret, const struct history *history, const char *cluster)
{
    if (history->count == 0) {
        cau_text_printf(ret, "No runs of cluster %s were found.\n", cluster);
        return;
    }
    static const char header[] =
        "Run       Started (UTC)     Duration  Status           Nodes ok  Failed  "
        "Updates  Copies  Longest down\n";
    bool narrow = cau_wrap_width(stdout) < strlen(header); /* then each figure has a label */
    cau_text_say(ret, narrow ? "" : header);
    for (const struct history_run *run = history->runs; run < history->runs + history->count;
         run++) {
        const struct cau_service_result *longest = longest_down(&run->result.downtime);
        char down[32];
        cau_text_printf(
            ret,
            narrow ? "%.8s  %.10s %.5s UTC, %s, %s\n"
                     "          nodes ok %u, failed %u; updates %u; copies %u; longest down %s"
                   : "%.8s  %-10.10s %-5.5s %9s  %-15s  %8u  %6u  %7u  %6u  %12s",
            run->id, run->start, strlen(run->start) > 11 ? run->start + 11 : "",
            cau_format_stored_duration(run->duration, (char[32]){0}), run->status, run->succeeded,
            run->failed, run->updates, run->copies.count,
            longest != NULL ? cau_format_duration(longest->down_ms, down) : "-");
        cau_text_say(ret, run->result.downtime.unexpected > 0 ? "  UNEXPECTED: " : "");
        CAU_TEXT(unexpected);
        append_unexpected(&unexpected, &run->result.downtime);
        CAU_OWNED char *left_out = cau_left_out_brief(&run->result.left_out);
        cau_text_printf(ret, "%s%s%s\n", unexpected.data, *left_out != '\0' ? "  LEFT OUT: " : "",
                        left_out);
        if (run->reason != NULL) {
            cau_text_printf(ret, "          Reason: %s\n", run->reason);
        }
        CAU_OWNED char *cause = cause_of(run);
        if (*cause != '\0') {
            cau_text_printf(ret, "          %s\n", cause);
        }
    }
}

static void json_cell(void *json, const struct column *column, const char *value)
{
    if (column->number) {
        json_put_raw(json, column->key, "%s", value);
    } else {
        json_put_string(json, column->key, *value != '\0' ? value : NULL);
    }
}

static void as_json(struct cau_text *ret, const struct history *history, const char *cluster)
{
    struct json_writer json = {.out = ret, .layout = JSON_COMPACT};
    json_begin_object(&json, NULL);
    json_put_string(&json, "ClusterName", cluster);
    json_begin_array(&json, "Runs");
    for (uint32_t i = 0; i < history->count; i++) {
        json_begin_object(&json, NULL);
        add_row(&json, &history->runs[i], json_cell);
        json_end(&json);
    }
    json_end(&json);
    json_end(&json);
    cau_text_say(ret, "\n");
}

static void csv_cell(void *ret, const struct column *column, const char *value)
{
    cau_csv_add(ret, value);
    cau_text_say(ret, column + 1 < columns + COLUMNS ? "," : "\n");
}

static void as_csv(struct cau_text *ret, const struct history *history)
{
    for (size_t i = 0; i < COLUMNS; i++) {
        csv_cell(ret, &columns[i], columns[i].csv);
    }
    for (uint32_t i = 0; i < history->count; i++) {
        add_row(ret, &history->runs[i], csv_cell);
    }
}

static void html_cell(void *ret, const struct column *column, const char *value)
{
    bool alarm =
        column >= &columns[COLUMNS - 5] && column < &columns[COLUMNS - 2] && *value != '\0';
    cau_text_say(ret, alarm ? "<td class=\"bad\">" : "<td>");
    cib_escape(ret, value);
}

static void as_html(struct cau_text *ret, const struct history *history, const char *cluster)
{
    CAU_TEXT(name);
    cib_escape(&name, cluster);
    cau_text_printf(ret,
                    "<!DOCTYPE html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n"
                    "<title>Runs of cluster %s</title>\n"
                    "<style>body{font-family:sans-serif} table{border-collapse:collapse}\n"
                    "th,td{padding:.3em .8em;text-align:left;border-bottom:1px solid #ccc}\n"
                    ".bad{color:#b91c1c;font-weight:bold}</style>\n"
                    "<main>\n<h1>Runs of cluster %s</h1>\n<table>\n<tr>",
                    name.data, name.data);
    for (size_t i = 0; i < COLUMNS; i++) {
        cau_text_printf(ret, "<th>%s", columns[i].title);
    }
    cau_text_say(ret, "<th>Details");
    for (uint32_t i = 0; i < history->count; i++) {
        const struct history_run *run = &history->runs[i];
        cau_text_say(ret, "\n<tr>");
        add_row(ret, run, html_cell);
        cau_text_say(ret, "<td>");
        if (run->report != NULL) {
            cau_text_printf(ret, "<a href=\"%s/report.html\">report</a>", run->id);
        }
    }
    cau_text_say(ret, "\n</table>\n</main>\n</html>\n");
}

void history_list(struct cau_text *ret, const struct history *history, const char *cluster,
                  const char *format)
{
    if (streq(format, "json")) {
        as_json(ret, history, cluster);
    } else if (streq(format, "csv")) {
        as_csv(ret, history);
    } else if (streq(format, "html")) {
        as_html(ret, history, cluster);
    } else {
        as_text(ret, history, cluster);
    }
}
