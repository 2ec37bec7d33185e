/* See junit.h. The dialect is the one that Jenkins, GitLab and the like read: testsuites,
 * testsuite, properties, testcase with failure, error or skipped, system-out. */
#include "analysis/junit.h"

#include "analysis/markup.h"
#include "analysis/services.h"
#include "core/util/owned.h"

#include <inttypes.h>
#include <string.h>

enum verdict { PASSED, FAILED, SKIPPED, ERROR };

static enum verdict verdict_of(const char *status)
{
    return strcmp(status, "Succeeded") == 0  ? PASSED
           : strcmp(status, "Canceled") == 0 ? SKIPPED
           : *status                         ? FAILED
                                             : ERROR;
}

static void attribute(FILE *to, const char *name, const char *value)
{
    fprintf(to, " %s=\"", name);
    markup_escape(to, value);
    fputc('"', to);
}

static void seconds(FILE *to, const char *name, int64_t ms)
{
    char text[32];
    attribute(to, name, run_word_seconds(ms > 0 ? ms : 0, text));
}

static void property(FILE *to, const char *name, const char *value)
{
    if (*value) {
        fputs("      <property", to);
        attribute(to, "name", name);
        attribute(to, "value", value);
        fputs("/>\n", to);
    }
}

static void say_verdict(FILE *to, const char *status, const char *reason, const char *why)
{
    static const char *const tags[] = {
        [FAILED] = "failure", [SKIPPED] = "skipped", [ERROR] = "error"};
    enum verdict verdict = verdict_of(status);
    if (verdict == PASSED) {
        return;
    }
    fprintf(to, "      <%s", tags[verdict]);
    attribute(to, "message", *why ? why : *status ? status : "there is no result");
    if (verdict != SKIPPED) {
        attribute(to, "type", *reason ? reason : *status ? status : "NoResult");
    }
    fputs("/>\n", to);
}

static void say_node_words(FILE *to, const struct run *run, const struct run_node *node)
{
    fputs("      <system-out>", to);
    for (size_t at = node->first_update; at; at = run->updates[at - 1].next) {
        const struct run_update *update = &run->updates[at - 1];
        markup_escape(to, update->id);
        fprintf(to, ": %s%s%s", run_update_result(node, update),
                update->restart ? ", required a restart" : "", *update->cause ? ": " : "\n");
        if (*update->cause) {
            markup_say(to, "%s\n", update->cause);
        }
        for (size_t i = 0; i < update->log_count; i++) {
            markup_say(to, "    %s\n", update->log[i]);
        }
    }
    for (size_t i = 0; i < node->error_count; i++) {
        const struct run_error *error = &node->errors[i];
        fprintf(to, "attempt %" PRIu32 ", %s: ", error->attempt, error->state);
        markup_escape(to, error->why);
        fputc('\n', to);
    }
    fprintf(to, "attempts %" PRIu32 ", restarts %" PRIu32 "</system-out>\n", node->attempts,
            node->restarts);
}

static void begin_case(FILE *to, const struct run *run, const char *name, int64_t ms)
{
    fputs("    <testcase", to);
    attribute(to, "classname", run->cluster);
    attribute(to, "name", name);
    seconds(to, "time", ms);
    fputs(">\n", to);
}

/* Its time is the downtime. */
static void write_service(FILE *to, const struct run *run, const struct run_service *service)
{
    CAU_OWNED char *name = xasprintf("service %s", service->name);
    CAU_OWNED char *times = services_describe(service);
    begin_case(to, run, name, service->down_ms);
    if (service->unexpected) {
        say_verdict(to, "Failed", "UnexpectedDowntime", service->message);
    }
    markup_say(to, "      <system-out>%s</system-out>\n    </testcase>\n", times);
}

/* Skipped, not failed: a run fails here when it fails by its exit code. */
static void write_omission(FILE *to, const struct run *run, const struct run_node *node,
                           size_t index)
{
    const struct run_omission *omission = &node->omissions[index];
    CAU_OWNED char *name =
        xasprintf("left out on %s: %s (%zu)", node->name, omission->kind, index + 1);
    begin_case(to, run, name, 0);
    say_verdict(to, "Canceled", "", omission->message);
    fputs("    </testcase>\n", to);
}

void junit_write(FILE *to, const struct run *run)
{
    size_t counts[] = {0, 0, 0, 0}, omissions = 0;
    char stamp[32];
    counts[verdict_of(run->status)]++;
    counts[FAILED] += run->unexpected_count;
    for (size_t i = 0; i < run->node_count; i++) {
        counts[verdict_of(run_node_verdict(&run->nodes[i]))]++;
        omissions += run->nodes[i].omission_count;
    }
    counts[SKIPPED] += omissions;
    fputs("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n  <testsuite", to);
    attribute(to, "name", *run->scenario ? run->scenario : run->cluster);
    fprintf(to, " tests=\"%zu\" failures=\"%zu\" errors=\"%zu\" skipped=\"%zu\"",
            run->node_count + run->service_count + omissions + 1, counts[FAILED], counts[ERROR],
            counts[SKIPPED]);
    seconds(to, "time", run->end_ms - run->start_ms);
    run_word_stamp(run, run->start_ms, stamp);
    stamp[strcspn(stamp, ".Z")] = '\0'; /* this dialect's times have neither */
    attribute(to, "timestamp", stamp);
    fputs(">\n    <properties>\n", to);
    property(to, "RunId", run->run_id);
    property(to, "ClusterName", run->cluster);
    property(to, "Status", run->status);
    fputs("    </properties>\n", to);
    begin_case(to, run, "the run", run->end_ms - run->start_ms);
    say_verdict(to, run->status, run->reason, run->why);
    fputs("    </testcase>\n", to);
    for (size_t i = 0; i < run->node_count; i++) {
        const struct run_node *node = &run->nodes[i];
        begin_case(to, run, node->name, node->suspended_ms == RUN_NO_TIME ? 0 : node->suspended_ms);
        if (node->service_failure && !*node->reason) {
            say_verdict(to, run_node_verdict(node), "ServiceFailed", node->service_failure);
        } else {
            say_verdict(to, node->status, node->reason, node->why);
        }
        say_node_words(to, run, node);
        fputs("    </testcase>\n", to);
        for (size_t k = 0; k < node->omission_count; k++) {
            write_omission(to, run, node, k);
        }
    }
    for (size_t i = 0; i < run->service_count; i++) {
        write_service(to, run, &run->services[i]);
    }
    fputs("  </testsuite>\n</testsuites>\n", to);
}
