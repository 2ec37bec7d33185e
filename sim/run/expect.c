#include "sim/run/expect.h"

#include "core/driver/report/report.h"
#include "core/util/owned.h"
#include "core/util/strv.h"
#include "scenarios/format/expect.h"

#include <stdlib.h>
#include <string.h>

uint32_t sim_principal(const struct sim_outcome *outcome)
{
    uint32_t last = 0;
    for (uint32_t i = 0; i < outcome->coordinator_count; i++) {
        last = outcome->coordinators[i].started ? i : last;
    }
    return last;
}

/* The coordinator before `than` that led the same run last, or the count: nobody did. */
static uint32_t predecessor(const struct sim_outcome *outcome, uint32_t than)
{
    const struct cau_status_run *after = &outcome->coordinators[than].status;
    uint32_t found = outcome->coordinator_count;
    for (uint32_t i = 0; i < outcome->coordinator_count; i++) {
        const struct cau_status_run *run = &outcome->coordinators[i].status;
        bool same = run->run.hi == after->run.hi && run->run.lo == after->run.lo && run->touched;
        if (same && run->epoch < after->epoch &&
            (found == outcome->coordinator_count ||
             run->epoch > outcome->coordinators[found].status.epoch)) {
            found = i;
        }
    }
    return found;
}

/* Of the coordinator and of all before it. One that is resumed on its host goes on in the same
 * file, so its records already begin with those of its predecessor. */
static char *all_records(const struct sim_outcome *outcome, uint32_t coordinator)
{
    char *text = sim_outcome_text(outcome, coordinator, SIM_TEXT_RECORDS, NULL);
    uint32_t at = predecessor(outcome, coordinator);
    for (; at < outcome->coordinator_count; at = predecessor(outcome, at)) {
        CAU_OWNED char *earlier = sim_outcome_text(outcome, at, SIM_TEXT_RECORDS, NULL);
        if (!starts_with(text, earlier)) {
            cau_replace(&text, xasprintf("%s%s", earlier, text));
        }
    }
    return text;
}

char *sim_earlier_records(const struct sim_outcome *outcome, uint32_t coordinator)
{
    char *all = all_records(outcome, coordinator);
    CAU_OWNED char *own = sim_outcome_text(outcome, coordinator, SIM_TEXT_RECORDS, NULL);
    all[strlen(all) - strlen(own)] = '\0';
    return all;
}

char *sim_report_of(const struct sim_outcome *outcome, uint32_t coordinator, char **reterr_why)
{
    char *records = all_records(outcome, coordinator), *report = NULL;
    bool what_if = (outcome->coordinators[coordinator].status.notes & CAU_NOTE_WHAT_IF) != 0;
    char *services = what_if ? NULL : sim_outcome_text(outcome, 0, SIM_TEXT_SERVICES, NULL);
    int rc =
        cau_report_fold_services(records, strlen(records), services, NULL, &report, reterr_why);
    free(services);
    free(records);
    return rc == 0 ? report : NULL;
}

static const char *status_word(const struct sim_outcome_coordinator *o)
{
    return o->died ? "Died" : o->ended ? cau_word_status(o->status.status) : "did not end";
}

static void compare_coordinators(const struct scenario *scenario,
                                 const struct scenario_expect *expect,
                                 const struct sim_outcome *outcome, struct scenario_differences *d)
{
    for (uint32_t i = 0; i < expect->coordinator_count; i++) {
        uint32_t one = expect->coordinators[i].of, wanted = expect->coordinators[i].value;
        const char *word = wanted == CAU_STATUS_NONE ? "Died" : cau_word_status((uint8_t)wanted);
        const char *is = status_word(&outcome->coordinators[one]);
        if (strcmp(word, is) != 0) {
            scenario_differ(d, "coordinator %s: expected %s, is %s",
                            scenario->coordinators[one].name, word, is);
        }
    }
}

/* The order of first suspends. */
static void compare_order(const struct scenario *scenario, const struct scenario_expect *expect,
                          const struct sim_outcome *outcome, struct scenario_differences *d)
{
    uint32_t at = 0;
    for (uint32_t i = 0; i < outcome->suspend_count; i++) {
        bool again = false;
        for (uint32_t k = 0; k < i; k++) {
            again |= outcome->suspends[k] == outcome->suspends[i];
        }
        if (again) {
            continue;
        }
        const char *name = scenario->nodes[outcome->suspends[i]].name;
        if (at >= expect->order_count || strcmp(expect->order[at], name) != 0) {
            scenario_differ(d, "order: node %u is %s, expected %s", at + 1, name,
                            at < expect->order_count ? expect->order[at] : "nobody");
            return;
        }
        at++;
    }
    if (at < expect->order_count) {
        scenario_differ(d, "order: %s was never taken out of service", expect->order[at]);
    }
}

static void compare_never_drained(const struct scenario *scenario,
                                  const struct scenario_expect *expect,
                                  const struct sim_outcome *outcome, struct scenario_differences *d)
{
    for (uint32_t i = 0; i < expect->never_drained_count; i++) {
        bool drained = false;
        for (uint32_t k = 0; k < outcome->suspend_count; k++) {
            drained |= outcome->suspends[k] == expect->never_drained[i];
        }
        if (drained) {
            scenario_differ(d, "never_drained: %s was drained",
                            scenario->nodes[expect->never_drained[i]].name);
        }
    }
}

uint32_t sim_expect(const struct scenario *scenario, const char *engine,
                    const struct sim_outcome *outcome,
                    void (*tell)(void *ctx, const char *sentence), void *ctx)
{
    struct scenario_differences d = {.tell = tell, .ctx = ctx};
    const struct scenario_expect *expect = &scenario->expect;
    if (scenario->expect_simgrid.given && strcmp(engine, "simgrid") == 0) {
        expect = &scenario->expect_simgrid;
    } else if (scenario->expect_heap.given && strcmp(engine, "heap") == 0) {
        expect = &scenario->expect_heap;
    }
    const struct sim_outcome_coordinator *principal =
        &outcome->coordinators[sim_principal(outcome)];
    if (expect->exit >= 0 && expect->exit != principal->exit) {
        scenario_differ(&d, "exit: expected %d, is %d", expect->exit, principal->exit);
    }
    if (expect->status != CAU_STATUS_NONE && expect->status != principal->status.status) {
        scenario_differ(&d, "status: expected %s, is %s", cau_word_status(expect->status),
                        cau_word_status(principal->status.status));
    }
    if (expect->error != CAU_WHY_NONE && expect->error != principal->status.why) {
        scenario_differ(&d, "error: expected %s, is %s", cau_word_reason(expect->error),
                        cau_word_reason(principal->status.why));
    }
    if (expect->restarts >= 0 && (uint32_t)expect->restarts != outcome->restart_count) {
        scenario_differ(&d, "restarts: expected %d, is %u", expect->restarts,
                        outcome->restart_count);
    }
    if (expect->order_count > 0) {
        compare_order(scenario, expect, outcome, &d);
    }
    compare_never_drained(scenario, expect, outcome, &d);
    compare_coordinators(scenario, expect, outcome, &d);
    char *why = NULL, *report = sim_report_of(outcome, sim_principal(outcome), &why);
    scenario_expect_report(scenario, expect, report, &d);
    free(report);
    free(why);
    scenario_expect_roles(scenario, expect, outcome->roles, &d);
    /* A fault that is promised and never happens makes the scenario say nothing. */
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        if (outcome->faults[i] == 0 && !scenario->faults[i].when.repeats) {
            scenario_differ(&d, "faults[%u]: never happened", i);
        }
    }
    return d.count;
}
