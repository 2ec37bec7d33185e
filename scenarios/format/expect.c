/* See expect.h. */
#include "scenarios/format/expect.h"

#include "core/driver/report/model.h"
#include "core/util/units.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void scenario_differ(struct scenario_differences *to, const char *format, ...)
{
    char sentence[1024];
    va_list args;
    va_start(args, format);
    vsnprintf(sentence, sizeof sentence, format, args);
    va_end(args);
    to->count++;
    to->tell(to->ctx, sentence);
}

static bool is_among(uint32_t node, const uint32_t *nodes, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        if (nodes[i] == node) {
            return true;
        }
    }
    return false;
}

static void compare_name(const char *what, const char *of, const char *wanted, const char *is,
                         struct scenario_differences *to)
{
    if (strcmp(wanted, is) != 0) {
        scenario_differ(to, "%s%s: expected %s, is %s", what, of, wanted, is);
    }
}

static void compare_nodes(const struct scenario *scenario, const struct scenario_expect *expect,
                          const struct cau_report *report, struct scenario_differences *to)
{
    for (uint32_t i = 0; i < expect->node_count; i++) {
        const char *name = scenario->nodes[expect->nodes[i].of].name;
        const char *is = cau_report_node(report, name)->status;
        compare_name("node ", name, cau_word_status((uint8_t)expect->nodes[i].value),
                     *is != '\0' ? is : "None", to);
    }
    for (uint32_t i = 0; i < expect->attempt_count; i++) {
        const char *name = scenario->nodes[expect->attempts[i].of].name;
        uint32_t is = cau_report_node(report, name)->attempts;
        if (is != expect->attempts[i].value) {
            scenario_differ(to, "attempts on %s: expected %u, are %u", name,
                            expect->attempts[i].value, is);
        }
    }
    for (uint32_t i = 0; i < expect->error_count; i++) {
        const char *name = scenario->nodes[expect->errors[i].of].name;
        const char *is = cau_report_node(report, name)->error.id;
        uint32_t why = expect->errors[i].value;
        compare_name("error of ", name,
                     why != CAU_WHY_NONE ? cau_word_reason((uint8_t)why) : "none",
                     *is != '\0' ? is : "none", to);
    }
}

/* Two lists of names, in one order; an empty one is `none`. */
static void compare_lists(const char *what, const char *wanted, const char *is, const char *none,
                          struct scenario_differences *to)
{
    if (strcmp(wanted, is) != 0) {
        scenario_differ(to, "%s: expected %s, found %s", what, *wanted != '\0' ? wanted : none,
                        *is != '\0' ? is : none);
    }
}

static void add_name(struct cau_text *list, const char *name, bool here)
{
    if (here) {
        cau_text_item(list, ", ", "%s", name);
    }
}

static void compare_owed(const struct scenario *scenario, const struct scenario_expect *expect,
                         const struct cau_report *report, struct scenario_differences *to)
{
    CAU_TEXT(wanted);
    CAU_TEXT(is);
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const char *name = scenario->nodes[i].name;
        add_name(&wanted, name, is_among(i, expect->owed, expect->owed_count));
        add_name(&is, name, cau_report_node(report, name)->restart_pending);
    }
    compare_lists("nodes that still have to restart", wanted.data, is.data, "nobody", to);
}

static void compare_notes(const struct scenario_expect *expect, const struct cau_report *report,
                          struct scenario_differences *to)
{
    CAU_TEXT(wanted);
    CAU_TEXT(is);
    for (uint32_t i = 0; i < cau_words_note.count; i++) {
        bool found = false;
        for (size_t k = 0; k < report->note_count; k++) {
            found |= strcmp(report->notes[k].id, cau_words_note.list[i]) == 0;
        }
        add_name(&wanted, cau_words_note.list[i], expect->notes >> i & 1);
        add_name(&is, cau_words_note.list[i], found);
    }
    compare_lists("notes", wanted.data, is.data, "none", to);
}

static void compare_duration(const struct scenario_expect *expect, const struct cau_report *report,
                             struct scenario_differences *to)
{
    char wanted[CAU_UNIT_MAX], found[CAU_UNIT_MAX];
    int64_t is = 0;
    cau_duration_read(*report->duration != '\0' ? report->duration : "0s", false, &is);
    if (is < expect->min_duration || is > expect->max_duration) {
        bool less = is < expect->min_duration;
        scenario_differ(
            to, "duration: expected at %s %s, is %s", less ? "least" : "most",
            cau_duration_write(less ? expect->min_duration : expect->max_duration, wanted),
            cau_duration_write(is, found));
    }
}

static void compare_downtime(const struct scenario *scenario, const struct scenario_expect *expect,
                             const struct cau_report *report, struct scenario_differences *to)
{
    for (uint32_t i = 0; i < expect->max_downtime_count; i++) {
        const char *name = scenario->services[expect->max_downtime[i].of].name;
        const struct cau_service_result *one = report->downtime.services;
        const struct cau_service_result *end = one + report->downtime.count;
        char wanted[CAU_UNIT_MAX], found[CAU_UNIT_MAX];
        while (one < end && strcmp(one->name, name) != 0) {
            one++;
        }
        if (one == end) {
            scenario_differ(to, "downtime of %s: the report has none", name);
        } else if (one->down_ms > expect->max_downtime[i].span / 1000000) {
            scenario_differ(to, "downtime of %s: expected at most %s, is %s", name,
                            cau_duration_write(expect->max_downtime[i].span, wanted),
                            cau_duration_write(one->down_ms * 1000000, found));
        }
    }
}

static void compare_report(const struct scenario *scenario, const struct scenario_expect *expect,
                           const char *text, struct scenario_differences *to)
{
    CAU_REPORT report;
    if (!cau_report_parse(&report, text)) {
        bool wanted = expect->node_count > 0 || expect->attempt_count > 0 ||
                      expect->error_count > 0 || expect->owed != NULL ||
                      expect->notes != UINT32_MAX || expect->min_duration > 0 ||
                      expect->max_downtime_count > 0;
        if (wanted) {
            scenario_differ(to, "there is no report");
        }
    } else {
        compare_nodes(scenario, expect, &report, to);
        if (expect->owed != NULL) {
            compare_owed(scenario, expect, &report, to);
        }
        if (expect->notes != UINT32_MAX) {
            compare_notes(expect, &report, to);
        }
        compare_duration(expect, &report, to);
        compare_downtime(scenario, expect, &report, to);
    }
}

static void compare_roles(const struct scenario *scenario, const struct scenario_expect *expect,
                          const uint32_t *at, struct scenario_differences *to)
{
    for (uint32_t i = 0; i < expect->role_count; i++) {
        uint32_t role = expect->roles[i].of, wanted = expect->roles[i].value;
        if (at[role] != wanted) {
            scenario_differ(to, "role %s: expected on %s, is on %s", scenario->roles[role].name,
                            wanted != CAU_NO_NODE ? scenario->nodes[wanted].name : "no node",
                            at[role] != CAU_NO_NODE ? scenario->nodes[at[role]].name : "no node");
        }
    }
    for (uint32_t i = 0; i < expect->instance_count; i++) {
        const struct scenario_service *service = &scenario->services[expect->instances[i].of];
        uint32_t running = 0;
        for (uint32_t k = 0; k < service->role_count; k++) {
            running += at[service->roles[k]] != CAU_NO_NODE;
        }
        if (running != expect->instances[i].value) {
            scenario_differ(to, "instances of %s: expected %u, are %u", service->name,
                            expect->instances[i].value, running);
        }
    }
}

/* The order of first suspends. */
static void compare_order(const struct scenario *scenario, const struct scenario_expect *expect,
                          const struct scenario_outcome *outcome, struct scenario_differences *to)
{
    uint32_t at = 0;
    for (uint32_t i = 0; i < outcome->suspend_count; i++) {
        if (is_among(outcome->suspends[i], outcome->suspends, i)) {
            continue;
        }
        const char *name = scenario->nodes[outcome->suspends[i]].name;
        if (at >= expect->order_count || strcmp(expect->order[at], name) != 0) {
            scenario_differ(to, "order: node %u is %s, expected %s", at + 1, name,
                            at < expect->order_count ? expect->order[at] : "nobody");
            return;
        }
        at++;
    }
    if (at < expect->order_count) {
        scenario_differ(to, "order: %s was never taken out of service", expect->order[at]);
    }
}

void scenario_expect_outcome(const struct scenario *scenario, const struct scenario_expect *expect,
                             const struct scenario_outcome *outcome,
                             struct scenario_differences *to)
{
    if (expect->exit >= 0 && expect->exit != outcome->exit) {
        scenario_differ(to, "exit: expected %d, is %d", expect->exit, outcome->exit);
    }
    if (expect->status != CAU_STATUS_NONE) {
        compare_name("status", "", cau_word_status(expect->status), outcome->status, to);
    }
    if (expect->error != CAU_WHY_NONE) {
        compare_name("error", "", cau_word_reason(expect->error), outcome->error, to);
    }
    if (expect->restarts >= 0 && outcome->restarts >= 0 && expect->restarts != outcome->restarts) {
        scenario_differ(to, "restarts: expected %d, is %d", expect->restarts,
                        (int)outcome->restarts);
    }
    if (expect->order_count > 0) {
        compare_order(scenario, expect, outcome, to);
    }
    for (uint32_t i = 0; i < expect->coordinator_count; i++) {
        uint32_t one = expect->coordinators[i].of, wanted = expect->coordinators[i].value;
        compare_name("coordinator ", scenario->coordinators[one].name,
                     wanted == CAU_STATUS_NONE ? "Died" : cau_word_status((uint8_t)wanted),
                     outcome->statuses[one], to);
    }
    compare_report(scenario, expect, outcome->report, to);
    if (outcome->roles != NULL) {
        compare_roles(scenario, expect, outcome->roles, to);
    }
    /* A fault that is promised and never happens makes the scenario say nothing. */
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        if (outcome->faults[i] == 0 && !scenario->faults[i].when.repeats) {
            scenario_differ(to, "faults[%u]: never happened", i);
        }
    }
}
