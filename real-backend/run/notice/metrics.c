/* How the run stands, as a file for the textfile collector of Prometheus' node exporter. */
#include "core/driver/output.h"
#include "core/driver/report/model.h"
#include "core/util/file.h"
#include "core/util/owned.h"
#include "core/util/plain.h"
#include "real-backend/run/account/past.h"
#include "real-backend/run/notice/receiver.h"

#include <inttypes.h>

#define FILE_MAX ((size_t)64 << 20)

enum service_gauge { DOWN, NO_SPARE, UNEXPECTED, SERVICE_GAUGES };

/* `kind` is "service" or "node", and `name` that of one. */
static void append_sample(struct cau_text *text, const char *kind, const char *gauge,
                          const char *cluster, const char *name, cau_msec thousandths)
{
    CAU_OWNED char *label = cau_plain_line(xstrdup(name));
    cau_text_printf(text, "caucus_%s_%s{cluster=", kind, gauge);
    cau_text_quote(text, cluster);
    cau_text_printf(text, ",%s=", kind);
    cau_text_quote(text, label);
    cau_text_printf(text, "} %.15g\n", (double)thousandths / 1000);
}

static void append_services(struct cau_text *text, const char *cluster,
                            const struct cau_downtime *downtime)
{
    static const struct {
        const char *name, *help;
    } gauges[SERVICE_GAUGES] = {
        [DOWN] = {"down_seconds", "How long the service was down in the run."},
        [NO_SPARE] = {"no_spare_seconds", "How long the service had no spare instance."},
        [UNEXPECTED] = {"unexpected_downtime", "1 if the service had unexpected downtime."},
    };
    for (size_t k = 0; k < SERVICE_GAUGES && downtime->count > 0; k++) {
        cau_text_printf(text, "# HELP caucus_service_%s %s\n# TYPE caucus_service_%s gauge\n",
                        gauges[k].name, gauges[k].help, gauges[k].name);
        for (size_t i = 0; i < downtime->count; i++) {
            const struct cau_service_result *service = &downtime->services[i];
            const cau_msec values[SERVICE_GAUGES] = {service->down_ms, service->no_spare_ms,
                                                     service->message != NULL ? 1000 : 0};
            if (values[k] != CAU_NO_DURATION) {
                append_sample(text, "service", gauges[k].name, cluster, service->name, values[k]);
            }
        }
    }
}

static void append_omissions(struct cau_text *text, const char *cluster,
                             const struct cau_left_out *left_out)
{
    cau_text_say(text, "# HELP caucus_run_nodes_left_out Nodes on which something of this kind was "
                       "left out.\n# TYPE caucus_run_nodes_left_out gauge\n");
    for (uint32_t kind = 0; kind < CAU_OMISSION_KINDS; kind++) {
        cau_text_say(text, "caucus_run_nodes_left_out{cluster=");
        cau_text_quote(text, cluster);
        cau_text_printf(text, ",kind=\"%s\"} %zu\n", cau_word(&cau_words_omission, kind),
                        left_out->nodes_by_kind[kind]);
    }
}

/* The run's directory has what the earlier reports say, to which this run's results are added. */
static cJSON *read_past(const struct notice *notice, const struct cau_report *report)
{
    const char *slash = strrchr(notice->report, '/');
    int size = slash != NULL ? (int)(slash - notice->report) : 0;
    CAU_OWNED char *path = xasprintf("%.*s/" RUN_PAST_FILE, size, notice->report), *why = NULL;
    CAU_OWNED char *json = slash != NULL ? cau_read_file(path, NULL, &why) : NULL;
    cJSON *past = cJSON_Parse(json);
    char began[32];
    patched_add_report(past, report, cau_word_time(notice->run.began, began));
    failing_add_report(past, report, began);
    return past;
}

static void append_nodes(struct cau_text *text, const struct notice *notice, const cJSON *past)
{
    static const struct {
        const char *name, *help;
    } gauges[] = {
        {"updated_timestamp_seconds", "When the node's last complete update began; 0 if unknown."},
        {"behind", "1 unless the last run that included the node is known to have completed it."},
    };
    for (size_t k = 0; past != NULL && k < ARRAY_SIZE(gauges); k++) {
        cau_text_printf(text, "# HELP caucus_node_%s %s\n# TYPE caucus_node_%s gauge\n",
                        gauges[k].name, gauges[k].help, gauges[k].name);
        JSON_FOR_EACH (node, json_get_object(past, "Nodes")) {
            const cau_msec values[] = {patched_last_complete(node) / 1000 * 1000,
                                       patched_is_complete(node) ? 0 : 1000};
            append_sample(text, "node", gauges[k].name, notice->cluster, node->string, values[k]);
        }
    }
}

/* ---- files ---- */

static char *format_path(const char *folder, const char *prefix, const char *cluster)
{
    char *path = xasprintf("%s/%s-%s.prom", folder, prefix, cluster);
    for (char *at = path + strlen(folder) + 1; (at = strchr(at, '/')) != NULL;) {
        *at = '_';
    }
    return path;
}

static char *write_file(const char *path, const struct cau_text *text)
{
    char *refusal = cau_output_check_file(path, "# HELP caucus_*");
    if (refusal != NULL) {
        return refusal;
    }
    int rc = cau_file_replace(path, 0644, text->data, text->size);
    return rc == 0 ? NULL : xasprintf("%s: %s", path, strerror(-rc));
}

char *receiver_write_metrics(const char *folder, const char *prefix, const char *cluster,
                             const struct cau_text *text)
{
    CAU_OWNED char *path = format_path(folder, prefix, cluster);
    return write_file(path, text);
}

static void append_bans(struct cau_text *text, const char *cluster,
                        const struct cau_standing *standing)
{
    cau_text_say(text, "# HELP caucus_service_copy_banned 1 if the node's copy is outdated, and "
                       "cannot take over.\n# TYPE caucus_service_copy_banned gauge\n");
    for (size_t i = 0; i < standing->ban_count; i++) {
        CAU_OWNED char *service = cau_plain_line(xstrdup(standing->bans[i].service));
        CAU_OWNED char *node = cau_plain_line(xstrdup(standing->bans[i].node));
        cau_text_say(text, "caucus_service_copy_banned{cluster=");
        cau_text_quote(text, cluster);
        cau_text_say(text, ",service=");
        cau_text_quote(text, service);
        cau_text_say(text, ",node=");
        cau_text_quote(text, node);
        cau_text_say(text, "} 1\n");
    }
}

/* It is a file of its own, because `caucus status` and the role also write it, at any time. */
char *receiver_write_failing(const char *folder, const char *cluster, const cJSON *past,
                             const struct cau_standing *standing)
{
    CAU_TEXT(text);
    cau_text_say(&text,
                 "# HELP caucus_services_seen_timestamp_seconds When this file was written.\n"
                 "# TYPE caucus_services_seen_timestamp_seconds gauge\n"
                 "caucus_services_seen_timestamp_seconds{cluster=");
    cau_text_quote(&text, cluster);
    cau_text_printf(&text, "} %" PRId64 "\n", run_now() / 1000);
    cau_text_say(&text, "# HELP caucus_service_failing_since_update 1 if the service has been "
                        "failing on the node since that run updated it.\n"
                        "# TYPE caucus_service_failing_since_update gauge\n");
    JSON_FOR_EACH (entry, json_get_array(past, "Failing")) {
        static const struct wire_pair labels[] = {
            {"service", "Service"}, {"node", "Node"}, {"run", "RunId"}};
        if (!failing_follows_update(past, entry)) {
            continue;
        }
        cau_text_say(&text, "caucus_service_failing_since_update{cluster=");
        cau_text_quote(&text, cluster);
        for (size_t i = 0; i < ARRAY_SIZE(labels); i++) {
            CAU_OWNED char *value = xstrdup(json_get_string(entry, labels[i].value, ""));
            cau_text_printf(&text, ",%s=", labels[i].name);
            cau_text_quote(&text, cau_plain_line(value));
        }
        cau_text_say(&text, "} 1\n");
    }
    append_bans(&text, cluster, standing);
    return receiver_write_metrics(folder, "caucus_services", cluster, &text);
}

/* An automatic rollback must not hide its update. So it changes only the lines that say whether a
 * coordinator is at work, or somebody is needed, and keeps the others of `earlier`. */
static void keep_update(struct cau_text *text, const char *earlier)
{
    static const char *const live[] = {"active",
                                       "resting",
                                       "unsuccessful",
                                       "needs_attention",
                                       "nodes_marked",
                                       "mark_timestamp_seconds",
                                       "seen_timestamp_seconds"};
    CAU_OWNED char *own = xstrdup(text->data);
    cau_text_clear(text);
    const char *line;
    for (size_t size; next_line(&earlier, &line, &size);) {
        for (size_t i = 0; i < ARRAY_SIZE(live); i++) {
            CAU_OWNED char *start = xasprintf("\ncaucus_run_%s{", live[i]);
            if (starts_with(line, start + 1)) {
                line = strstr(own, start) + 1;
                size = strcspn(line, "\n");
            }
        }
        cau_text_printf(text, "%.*s\n", (int)size, line);
    }
}

char *receiver_metrics(const char *folder, const struct notice *notice)
{
    const struct cau_status_run *run = &notice->run;
    bool ended = notice->event == NOTICE_END;
    CAU_OWNED char *why = NULL;
    CAU_OWNED char *json = cau_read_file(notice->report, NULL, &why);
    CAU_REPORT report;
    cau_report_parse(&report, json);
    const struct {
        const char *name, *help;
        int64_t value;
    } gauges[] = {
        {"active", "1 while a coordinator is working on the run.", !ended && run->rests_until == 0},
        {"resting", "1 while the run waits for a window or its next coordinator.",
         !ended && run->rests_until != 0},
        {"unsuccessful",
         "1 if the run ended with a status other than Succeeded, or with unexpected downtime.",
         notice->auto_rollback ||
             (ended && (run->status != CAU_STATUS_SUCCEEDED || notice->unexpected_downtime))},
        {"services_unexpected", "Services that had unexpected downtime.",
         (int64_t)report.downtime.unexpected},
        {"needs_attention", "1 while the run waits for an administrator.", notice->needs_somebody},
        {"nodes", "Nodes of the cluster.", notice->nodes},
        {"nodes_done", "Nodes that have a result.", run->nodes_done},
        {"nodes_failed", "Nodes that have failed.", run->nodes_failed},
        {"nodes_marked", "Marked nodes, whose suspect updates runs leave out.",
         notice->nodes_marked},
        {"mark_timestamp_seconds", "When the oldest mark was set, or 0.",
         notice->oldest_mark / 1000},
        {"start_timestamp_seconds", "When the run started.", run->began / 1000},
        {"seen_timestamp_seconds", "When the coordinator last wrote this file.", notice->at / 1000},
    };
    CAU_TEXT(text);
    for (size_t i = 0; i < ARRAY_SIZE(gauges); i++) {
        const char *name = gauges[i].name;
        cau_text_printf(
            &text,
            "# HELP caucus_run_%s %s\n# TYPE caucus_run_%s gauge\ncaucus_run_%s{cluster=", name,
            gauges[i].help, name, name);
        cau_text_quote(&text, notice->cluster);
        cau_text_printf(&text, "} %" PRId64 "\n", gauges[i].value);
    }
    append_omissions(&text, notice->cluster, &report.left_out);
    JSON_OWNED *past = read_past(notice, &report);
    append_nodes(&text, notice, past);
    append_services(&text, notice->cluster, &report.downtime);
    CAU_OWNED char *path = format_path(folder, "caucus", notice->cluster);
    CAU_OWNED char *earlier = notice->auto_rollback ? cau_read_path(path, FILE_MAX, NULL) : NULL;
    if (*wire_text(earlier) != '\0') {
        keep_update(&text, earlier);
    }
    char *error = write_file(path, &text);
    return error == NULL && ended && past != NULL
               ? receiver_write_failing(folder, notice->cluster, past, &report.standing)
               : error;
}
