/* What came of it: compared with `expect` as a simulated run is (sim/run/expect.c), and with what
 * any run must leave behind, which is nothing.
 *
 * What nodes and cluster are like is asked of Pacemaker's own tools and of the supervisor's facts,
 * not of the program that is being looked at. */
#include "real-backend/testbed/play/play.h"

#include "core/driver/report/report.h"
#include "core/driver/words.h"
#include "core/util/file.h"
#include "core/util/json.h"
#include "scenarios/format/expect.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

uint32_t play_principal(const struct play *play)
{
    uint32_t last = 0;
    for (uint32_t i = 0; i < play->scenario->coordinator_count; i++) {
        last = play->coordinators[i].started ? i : last;
    }
    return last;
}

/* The file in the run directory, wherever that is; NULL: there is none. */
static char *stored_report(const struct play *play, uint32_t coordinator)
{
    uint32_t node = play->scenario->coordinators[coordinator].node;
    char path[PATH_MAX], *report = NULL;
    CAU_OWNED char *why = NULL;
    const char *const command[] = {"cat", path, NULL};
    size_t size = 0;
    snprintf(path, sizeof path, "%s/report.json", play->coordinators[coordinator].dir);
    if (node == CAU_NO_NODE) {
        report = cau_read_file(path, &size, &why);
    } else if (play_on_node(play, node, command, &report) != 0) {
        cau_replace(&report, NULL);
    }
    return report;
}

char *play_report(const struct play *play, uint32_t coordinator)
{
    const struct play_coordinator *c = &play->coordinators[coordinator];
    CAU_OWNED char *why = NULL;
    char *report = stored_report(play, coordinator);
    if (report == NULL && c->records.size > 0 &&
        cau_report_fold(c->records.data, c->records.size, &report, &why) != 0) {
        report = NULL;
    }
    return report;
}

/* ---- the report --------------------------------------------------------------------------- */

const cJSON *play_object(const cJSON *object, const char *key)
{
    const cJSON *value = object != NULL ? json_get(object, key) : NULL;
    return value != NULL && json_kind(value) == JSON_OBJECT ? value : NULL;
}

/* What a coordinator's own last word is: "Succeeded", ..., "Died", "did not end". */
static void outcome_of(const struct play *play, uint32_t i, char ret[32], char ret_why[64])
{
    const struct play_coordinator *c = &play->coordinators[i];
    CAU_OWNED char *report = NULL;
    CAU_OWNED char *why = NULL;
    cJSON *json = NULL;
    snprintf(ret, 32, "%s", c->killed ? "Died" : "did not end");
    ret_why[0] = '\0';
    if (!c->killed && c->ended &&
        cau_report_fold(c->records.data, c->records.size, &report, &why) == 0 &&
        (json = json_parse(report, strlen(report), &why)) != NULL) {
        const cJSON *result = play_object(json, "ClusterResult");
        if (*tb_text(result, "Status") != '\0') {
            snprintf(ret, 32, "%s", tb_text(result, "Status"));
        }
        snprintf(ret_why, 64, "%s",
                 tb_text(play_object(result, "ErrorRecordData"), "FullyQualifiedErrorId"));
    }
    cJSON_Delete(json);
}

static void expect_principal(struct play *play)
{
    const struct scenario_expect *expect = &play->scenario->expect;
    uint32_t principal = play_principal(play);
    char outcome[32], why[64];
    outcome_of(play, principal, outcome, why);
    if (expect->exit >= 0 && expect->exit != play->coordinators[principal].exit) {
        play_complain(play, "exit: expected %d, is %d", expect->exit,
                      play->coordinators[principal].exit);
    }
    if (expect->status != CAU_STATUS_NONE &&
        strcmp(cau_word_status(expect->status), outcome) != 0) {
        play_complain(play, "status: expected %s, is %s", cau_word_status(expect->status), outcome);
    }
    if (expect->error != CAU_WHY_NONE && strcmp(cau_word_reason(expect->error), why) != 0) {
        play_complain(play, "error: expected %s, is %s", cau_word_reason(expect->error),
                      *why != '\0' ? why : "none");
    }
}

static void expect_coordinators(struct play *play)
{
    const struct scenario_expect *expect = &play->scenario->expect;
    for (uint32_t i = 0; i < expect->coordinator_count; i++) {
        uint32_t one = expect->coordinators[i].of, wanted = expect->coordinators[i].value;
        const char *word = wanted == CAU_STATUS_NONE ? "Died" : cau_word_status((uint8_t)wanted);
        char outcome[32], why[64];
        outcome_of(play, one, outcome, why);
        if (strcmp(word, outcome) != 0) {
            play_complain(play, "coordinator %s: expected %s, is %s",
                          play->scenario->coordinators[one].name, word, outcome);
        }
    }
}

static void complain(void *ctx, const char *sentence)
{
    play_complain(ctx, "%s", sentence);
}

/* ---- what happened: records of all coordinators, facts of the supervisor ------------------ */

/* Calls `each` for every line of a text that is a JSON object. */
static void each_line(const char *text, size_t size, void (*each)(void *ctx, const cJSON *line),
                      void *ctx)
{
    for (const char *end; (end = memchr(text, '\n', size)) != NULL;) {
        CAU_OWNED char *why = NULL;
        cJSON *json = json_parse(text, (size_t)(end - text), &why);
        if (json != NULL && json_kind(json) == JSON_OBJECT) {
            each(ctx, json);
        }
        cJSON_Delete(json);
        size -= (size_t)(end - text) + 1;
        text = end + 1;
    }
}

struct suspended {
    const struct scenario *scenario;
    bool *before;
    uint32_t *order;
    uint32_t count;
};

/* Nodes in the order in which they first came to be suspended. */
static void see_suspend(void *ctx, const cJSON *line)
{
    struct suspended *s = ctx;
    if (strcmp(tb_text(line, "Type"), "NodeStatusNotification") != 0 ||
        strcmp(tb_text(line, "Status"), "Suspending") != 0) {
        return;
    }
    for (uint32_t i = 0; i < s->scenario->node_count; i++) {
        if (strcmp(s->scenario->nodes[i].name, tb_text(line, "Node")) == 0 && !s->before[i]) {
            s->before[i] = true;
            s->order[s->count++] = i;
        }
    }
}

static void expect_order(struct play *play)
{
    const struct scenario *s = play->scenario;
    const struct scenario_expect *expect = &play->scenario->expect;
    bool before[CHAR_BIT * sizeof(uint32_t)] = {false};
    uint32_t order[CHAR_BIT * sizeof(uint32_t)];
    struct suspended seen = {s, before, order, 0};
    for (uint32_t i = 0; i < s->coordinator_count; i++) {
        each_line(play->coordinators[i].records.data, play->coordinators[i].records.size,
                  see_suspend, &seen);
    }
    for (uint32_t i = 0; i < seen.count || i < expect->order_count; i++) {
        const char *is = i < seen.count ? s->nodes[order[i]].name : "nobody";
        const char *wanted = i < expect->order_count ? expect->order[i] : "nobody";
        if (strcmp(is, wanted) != 0) {
            play_complain(play, "order: place %u is %s, expected %s", i + 1, is, wanted);
            return;
        }
    }
}

static void see_restart(void *ctx, const cJSON *line)
{
    int *count = ctx;
    const char *fact = tb_text(line, "fact");
    *count += strcmp(fact, "reboot") == 0 || strcmp(fact, "kexec") == 0;
}

bool play_each_fact(struct play *play, void (*each)(void *ctx, const cJSON *fact), void *ctx)
{
    char path[PATH_MAX];
    CAU_OWNED char *why = NULL;
    size_t size = 0;
    snprintf(path, sizeof path, "%s/facts.ndjson", play->state);
    CAU_OWNED char *facts = cau_read_file(path, &size, &why);
    if (facts == NULL) {
        play_complain(play, "%s", why != NULL ? why : "out of memory");
        return false;
    }
    each_line(facts, size, each, ctx);
    return true;
}

static void expect_restarts(struct play *play)
{
    int count = 0;
    if (play_each_fact(play, see_restart, &count) && count != play->scenario->expect.restarts) {
        play_complain(play, "restarts: expected %d, are %d", play->scenario->expect.restarts,
                      count);
    }
}

void play_expect(struct play *play)
{
    const struct scenario *s = play->scenario;
    const struct scenario_expect *expect = &play->scenario->expect;
    CAU_OWNED char *report = play_report(play, play_principal(play));
    if (play->out_of_time) {
        play_complain(play, "the run did not end within %lld s",
                      (long long)(play->limit_ms / 1000));
    }
    expect_principal(play);
    expect_coordinators(play);
    struct scenario_differences differences = {.tell = complain, .ctx = play};
    scenario_expect_report(s, expect, report, &differences);
    if (expect->role_count > 0 || expect->instance_count > 0) {
        CAU_OWNED uint32_t *roles = play_roles(play);
        if (roles != NULL) {
            scenario_expect_roles(s, expect, roles, &differences);
        }
    }
    play_expect_services(play);
    if (expect->order_count > 0) {
        expect_order(play);
    }
    if (expect->restarts >= 0) {
        expect_restarts(play);
    }
    for (uint32_t i = 0; i < s->fault_count; i++) {
        if (play->fault_counts[i] == 0) {
            play_complain(play, "faults[%u]: never happened", i);
        }
    }
    play_left(play, report);
}
