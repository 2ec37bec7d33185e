/* See tables.h. Each table has a function that gives the columns of one row, each with its name,
 * value and meaning. The header and the dictionary come from the same function, with a blank row.
 */
#include "analysis/tables.h"

#include "core/driver/advisories.h"
#include "core/util/alloc.h"
#include "core/util/csv.h"

#include <inttypes.h>
#include <string.h>

/* What a row is about. Only what its table uses is set. */
struct row {
    const struct run *run;
    const struct run_node *node;
    const struct run_service *service;
    const void *item; /* the span, update, error, ... */
};

struct writer {
    FILE *to;
    enum { WRITE_HEADER, WRITE_VALUES, WRITE_DICTIONARY } mode;
    const struct table *table;
    size_t column;
};

struct table {
    void (*columns)(struct writer *w, struct row row);
    void (*rows)(struct writer *w, const struct run *run);
    const char *name;
};

/* ---- cells ---- */

static void put_cell(struct writer *w, const char *name, const char *type, const char *value,
                     const char *meaning)
{
    if (w->mode == WRITE_DICTIONARY) {
        fprintf(w->to, "%s,%s,%s,", w->table->name, name, type);
        cau_csv_print(w->to, meaning);
        fputc('\n', w->to);
        return;
    }
    fputs(w->column++ > 0 ? "," : "", w->to);
    cau_csv_print(w->to, w->mode == WRITE_HEADER ? name : value);
}

static void put_text(struct writer *w, const char *name, const char *value, const char *meaning)
{
    put_cell(w, name, "text", value, meaning);
}

/* In these three, RUN_NO_TIME gives an empty field. */

static void put_count(struct writer *w, const char *name, int64_t value, const char *meaning)
{
    char text[32];
    snprintf(text, sizeof text, "%" PRId64, value);
    put_cell(w, name, "count", value != RUN_NO_TIME ? text : "", meaning);
}

static void put_seconds(struct writer *w, const char *name, int64_t ms, const char *meaning)
{
    char text[32];
    put_cell(w, name, "seconds", ms != RUN_NO_TIME ? run_word_seconds(ms, text) : "", meaning);
}

static void put_bool(struct writer *w, const char *name, int64_t value, const char *meaning)
{
    put_cell(w, name, "true or false",
             value == RUN_NO_TIME ? ""
             : value              ? "true"
                                  : "false",
             meaning);
}

/* ---- columns ---- */

static int64_t sum_of_out(const struct run *run)
{
    int64_t sum = 0;
    for (size_t i = 0; i < run->node_count; i++) {
        sum += run->nodes[i].suspended_ms == RUN_NO_TIME ? 0 : run->nodes[i].suspended_ms;
    }
    return sum;
}

static int64_t least_margin(const struct run *run)
{
    return run->vote_count == 0 ? RUN_NO_TIME : run_least_margin(run);
}

static int64_t with_votes(const struct run *run, int64_t value)
{
    return run->vote_count == 0 ? RUN_NO_TIME : value;
}

static void run_columns(struct writer *w, struct row row)
{
    const struct run *run = row.run;
    char stamp[32];
    put_text(w, "run_id", run->run_id, "RunId.");
    put_text(w, "cluster", run->cluster, "Name of the cluster.");
    put_text(w, "scenario", run->scenario,
             "Name of the scenario; for a real run that of the cluster.");
    put_text(w, "status", run->status,
             "Succeeded, PartiallyFailed, Failed or Canceled; empty: it has not ended.");
    put_text(w, "reason", run->reason,
             "Reason for the status: FullyQualifiedErrorId of its ErrorRecordData.");
    put_cell(w, "start", "UTC", run_word_stamp(run, run->start_ms, stamp), "When it started.");
    put_cell(w, "end", "UTC", run_word_stamp(run, run->end_ms, stamp),
             "When it ended, or else the time of the last record.");
    put_seconds(w, "length_s", run->end_ms - run->start_ms, "From start to end.");
    put_count(w, "nodes", (int64_t)run->node_count, "Nodes in the report.");
    put_seconds(w, "out_s", sum_of_out(run), "Sum over the nodes of the time out of service.");
    put_seconds(w, "unquorate_s", with_votes(run, run_unquorate_ms(run)),
                "Time in which the cluster had no quorum.");
    put_seconds(w, "exposed_s", with_votes(run, run_exposed_ms(run)),
                "Time with quorum in which the loss of one more vote would have cost it.");
    put_seconds(
        w, "last_place_s", with_votes(run, run_last_place_ms(run)),
        "Time with at most one node in service, so that roles had nowhere to fail over to.");
    put_count(w, "least_margin", least_margin(run),
              "Smallest number of votes above what quorum needs; may be negative.");
    put_bool(w, "simulated", run->simulated, "Whether the cluster was simulated.");
    put_count(w, "unexpected_services",
              run->service_count ? (int64_t)run->unexpected_count : RUN_NO_TIME,
              "Services with unexpected downtime; empty: the report has no services.");
}

static void node_columns(struct writer *w, struct row row)
{
    const struct run_node *node = row.node;
    put_text(w, "node", node->name, "Name of the node.");
    put_text(w, "status", node->status,
             "Succeeded, PartiallyFailed, Failed or Canceled; empty: no result.");
    put_text(w, "reason", node->reason,
             "Reason for the status: FullyQualifiedErrorId of its ErrorRecordData.");
    put_seconds(w, "ended_s", node->ended_ms,
                "Time of its result, since the start of the timeline.");
    put_seconds(w, "out_s", node->suspended_ms, "Time out of service, all attempts.");
    put_count(w, "attempts", node->attempts, "Attempts started.");
    put_count(w, "restarts", node->restarts, "Restarts by the run.");
    put_text(w, "boot_type", node->boot,
             "Kind of the last restart: BootType of NodeRebootResult; or empty.");
    put_text(w, "soft_boot_status", node->soft,
             "Outcome of the request for a soft restart; or empty.");
    put_count(w, "updates_succeeded", node->succeeded, "Updates installed.");
    put_count(w, "updates_failed", node->failed, "Updates whose last installation failed.");
    put_bool(w, "restart_pending", node->restart_pending, "The node still has to restart.");
    put_bool(w, "left_suspended", node->left_suspended, "The run left it out of service.");
    put_count(w, "omissions", (int64_t)node->omission_count,
              "Entries of LeftOut: what was not installed, or is not in effect.");
    put_bool(w, "trial_boot", node->trial_detail ? node->trial_boot : RUN_NO_TIME,
             "Its new kernel was booted on trial; empty if it got no new kernel.");
}

static void span_columns(struct writer *w, struct row row)
{
    const struct cau_span *span = row.item;
    put_text(w, "node", row.node->name, "Name of the node.");
    put_seconds(w, "from_s", span->from_ms, "Start, since the start of the timeline.");
    put_seconds(w, "to_s", span->to_ms, "End, since the start of the timeline.");
    put_seconds(w, "length_s", span->to_ms - span->from_ms, "From start to end.");
    put_text(w, "state", span->state, "State of the node, as in NodeStatusNotification.");
    put_text(w, "reason", span->reason, "Why the node waited in this state, or empty.");
    put_count(w, "attempt", span->attempt, "Attempt it belongs to; 0: before the first.");
    put_bool(w, "out", span->standby == CAU_STANDBY_OURS, "The run had the node in standby.");
    put_bool(w, "other_standby", span->standby == CAU_STANDBY_OTHER,
             "An administrator had the node in standby.");
    put_bool(w, "down", span->down, "The node was no member of the cluster, and not restarting.");
}

static void update_columns(struct writer *w, struct row row)
{
    const struct run_update *update = row.item;
    put_text(w, "node", row.node->name, "Name of the node.");
    put_text(w, "update", update->id, "Id of the update.");
    put_text(w, "title", update->title, "Its title.");
    put_seconds(w, "at_s", update->at_ms,
                "Time of its last record, since the start of the timeline.");
    put_text(w, "staged", update->staged, "UpdateResultCode of its staging; empty: not staged.");
    put_text(w, "installed", update->installed,
             "UpdateResultCode of its last installation; empty: none.");
    put_count(w, "error_code", update->error, "The installer's code of the last result, 0: none.");
    put_count(w, "installs", update->installs, "Installations, all attempts.");
    put_bool(w, "restart", update->restart, "It required a restart.");
    put_text(w, "cause", update->cause,
             "Cause of its last failure, as the node reported it; or empty.");
    STRV advisories = {0}, cves = {0};
    cau_advisories_split(update->advisories, &advisories, &cves);
    CAU_OWNED char *advisory_list = strv_join(&advisories, " "), *cve_list = strv_join(&cves, " ");
    put_cell(w, "time", "UTC", run_word_stamp(row.run, update->at_ms, (char[32]){0}),
             "Time of its last record.");
    put_text(w, "package", update->package, "Name of its package, or empty.");
    put_text(w, "old_version", update->previous,
             "The version that it replaces; none: not installed; empty: not known.");
    put_text(w, "new_version", update->version, "Its version; none: removed; empty: not known.");
    put_bool(w, "security", update->security ? 1 : RUN_NO_TIME,
             "It is a security fix; empty: not known.");
    put_text(w, "advisories", advisory_list,
             "Its advisories, separated by blanks; empty: not known.");
    put_text(w, "cves", cve_list, "Its CVE numbers, separated by blanks; empty: not known.");
}

static void error_columns(struct writer *w, struct row row)
{
    const struct run_error *error = row.item;
    put_text(w, "node", row.node->name, "Name of the node.");
    put_seconds(w, "at_s", error->at_ms, "When, since the start of the timeline.");
    put_count(w, "attempt", error->attempt, "In which attempt.");
    put_text(w, "state", error->state, "In which state of the node.");
    put_text(w, "reason", error->reason, "What failed: FullyQualifiedErrorId.");
}

static void event_columns(struct writer *w, struct row row)
{
    const struct run_mark *mark = row.item;
    put_seconds(w, "at_s", mark->at_ms, "When, since the start of the timeline.");
    put_text(w, "who", mark->who, "Node or coordinator, or empty.");
    put_text(w, "event", mark->event && *mark->event ? mark->event : mark->label, "What happened.");
    put_text(w, "text", mark->text, "Details, or empty.");
}

static void role_columns(struct writer *w, struct row row)
{
    const struct run_role *role = row.item;
    put_text(w, "role", role->name, "Name of the role.");
    put_text(w, "home", role->home, "Node that it ran on at the start.");
    put_text(w, "node", role->since_ms == RUN_NO_TIME ? role->node : "",
             "Node that it is on at the end; empty: nowhere.");
    put_count(w, "moves", role->moves, "Moves to another node, by live migration or restart.");
    put_count(w, "stops", role->stops, "Times it ran nowhere.");
    put_seconds(w, "down_s", role->down_ms, "Time in which it ran nowhere.");
    put_seconds(w, "longest_down_s", role->longest_ms, "The longest such time.");
}

static void service_columns(struct writer *w, struct row row)
{
    const struct run_service *service = row.service;
    put_text(w, "service", service->name, "Name of the service.");
    put_seconds(w, "down_s", service->down_ms,
                "Time without a running instance, or without a promoted one.");
    put_count(w, "outages", (int64_t)service->outage_count, "Times it was down.");
    put_seconds(w, "longest_down_s", service->longest_ms, "The longest of them.");
    put_seconds(w, "no_spare_s", service->no_spare_ms,
                "Time without a spare copy; empty: it never had one.");
    put_seconds(w, "forecast_down_s", service->forecast_ms,
                "Downtime that was forecast; empty: unknown.");
    put_seconds(w, "forecast_most_s", service->forecast_most_ms,
                "Upper bound of the forecast; empty: no forecast.");
    put_bool(w, "unexpected", service->unexpected,
             "An outage was not planned, or it was down far longer than forecast.");
}

static void outage_columns(struct writer *w, struct row row)
{
    const struct run_outage *outage = row.item;
    put_text(w, "service", row.service->name, "Name of the service.");
    put_seconds(w, "from_s", outage->from_ms, "Start, since the start of the timeline.");
    put_seconds(w, "length_s", outage->to_ms - outage->from_ms, "From start to end.");
    put_text(w, "node", outage->node, "Node that it stopped on.");
    put_text(w, "to_node", outage->to_node, "Node that it came back on, or empty.");
    put_text(w, "cause", outage->cause, "Drain, Failback, MayStop, Failure, NotMoved or Other.");
    put_bool(w, "planned", outage->planned, "The cause is one of the first three.");
    put_bool(w, "ended", outage->ended, "False: it was still down when last seen.");
    put_bool(w, "at_least", outage->at_least,
             "It is dated from when the cluster noticed a failure.");
}

static void votes_columns(struct writer *w, struct row row)
{
    const struct run_votes *votes = row.item;
    put_seconds(w, "at_s", votes->at_ms,
                "Start of these values, since the start of the timeline; a step function.");
    put_count(w, "expected", votes->expected, "Expected votes.");
    put_count(w, "total", votes->total, "Votes present.");
    put_count(w, "needed", votes->needed, "Votes that quorum needs.");
    put_bool(w, "quorate", votes->quorate, "Whether there is quorum.");
    put_count(w, "out", votes->out,
              "Nodes that the run has taken out of service, or that are offline.");
    put_count(w, "margin", votes->margin, "Votes above what quorum needs; may be negative.");
}

/* ---- rows ---- */

static void put_row(struct writer *w, struct row row)
{
    w->column = 0;
    w->table->columns(w, row);
    fputs(w->mode != WRITE_DICTIONARY ? "\n" : "", w->to);
}

/* A row for each element of a list. */
static void put_items(struct writer *w, struct row row, const void *list, size_t count, size_t size)
{
    for (size_t i = 0; i < count; i++) {
        row.item = (const char *)list + i * size;
        put_row(w, row);
    }
}
#define PUT_ITEMS(w, list, count, ...)                                                             \
    put_items(w, (struct row){__VA_ARGS__}, list, count, sizeof *(list))

static void run_rows(struct writer *w, const struct run *run)
{
    put_row(w, (struct row){.run = run});
}

static void node_rows(struct writer *w, const struct run *run)
{
    for (size_t i = 0; i < run->node_count; i++) {
        put_row(w, (struct row){.node = &run->nodes[i]});
    }
}

static void span_rows(struct writer *w, const struct run *run)
{
    for (size_t i = 0; i < run->node_count; i++) {
        PUT_ITEMS(w, run->nodes[i].lane.spans, run->nodes[i].lane.count, .node = &run->nodes[i]);
    }
}

static void error_rows(struct writer *w, const struct run *run)
{
    for (size_t i = 0; i < run->node_count; i++) {
        PUT_ITEMS(w, run->nodes[i].errors, run->nodes[i].error_count, .node = &run->nodes[i]);
    }
}

static void update_rows(struct writer *w, const struct run *run)
{
    for (size_t i = 0; i < run->node_count; i++) {
        for (size_t at = run->nodes[i].first_update; at; at = run->updates[at - 1].next) {
            put_row(
                w, (struct row){.run = run, .node = &run->nodes[i], .item = &run->updates[at - 1]});
        }
    }
}

static void event_rows(struct writer *w, const struct run *run)
{
    PUT_ITEMS(w, run->marks, run->mark_count, .run = run);
}

static void votes_rows(struct writer *w, const struct run *run)
{
    PUT_ITEMS(w, run->votes, run->vote_count, .run = run);
}

static void role_rows(struct writer *w, const struct run *run)
{
    PUT_ITEMS(w, run->roles, run->role_count, .run = run);
}

static void service_rows(struct writer *w, const struct run *run)
{
    for (size_t i = 0; i < run->service_count; i++) {
        put_row(w, (struct row){.service = &run->services[i]});
    }
}

static void outage_rows(struct writer *w, const struct run *run)
{
    for (size_t i = 0; i < run->service_count; i++) {
        const struct run_service *service = &run->services[i];
        PUT_ITEMS(w, service->outages, service->outage_count, .service = service);
    }
}

static const struct table tables[] = {
    {node_columns, node_rows, "nodes"},          {run_columns, run_rows, "run"},
    {span_columns, span_rows, "states"},         {update_columns, update_rows, "updates"},
    {error_columns, error_rows, "errors"},       {event_columns, event_rows, "events"},
    {votes_columns, votes_rows, "votes"},        {role_columns, role_rows, "roles"},
    {service_columns, service_rows, "services"}, {outage_columns, outage_rows, "outages"},
};
const char *const tables_names[] = {"nodes", "run",   "states",   "updates", "errors", "events",
                                    "votes", "roles", "services", "outages", NULL};
_Static_assert(ARRAY_SIZE(tables_names) == ARRAY_SIZE(tables) + 1, "a name for each table");

/* ---- writing ---- */

/* The header, or the table's part of the dictionary. No value of the row is printed. */
static void put_blank_row(struct writer *w)
{
    static const struct run run;
    static const struct run_node node;
    static const struct run_service service;
    static const union {
        struct run_update update; /* the largest comes first, so that all are zero */
        struct cau_span span;
        struct run_error error;
        struct run_mark mark;
        struct run_role role;
        struct run_outage outage;
        struct run_votes votes;
    } item;
    put_row(w, (struct row){&run, &node, &service, &item});
}

static const struct table *find_table(const char *name)
{
    for (size_t i = 0; i < ARRAY_SIZE(tables); i++) {
        if (strcmp(tables[i].name, name) == 0) {
            return &tables[i];
        }
    }
    return NULL;
}

bool tables_have(const char *name)
{
    return find_table(name) != NULL;
}

int tables_write(FILE *to, const struct run *run, const char *name)
{
    struct writer w = {.to = to, .mode = WRITE_HEADER, .table = find_table(name)};
    if (!w.table) {
        return -1;
    }
    put_blank_row(&w);
    w.mode = WRITE_VALUES;
    w.table->rows(&w, run);
    return 0;
}

void tables_dictionary(FILE *to)
{
    fputs("table,column,type,meaning\n", to);
    for (size_t i = 0; i < ARRAY_SIZE(tables); i++) {
        put_blank_row(&(struct writer){.to = to, .mode = WRITE_DICTIONARY, .table = &tables[i]});
    }
}
