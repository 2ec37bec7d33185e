#include "sim/run/expect.h"

#include "core/driver/report/report.h"
#include "core/util/owned.h"
#include "core/util/strv.h"
#include "scenarios/format/expect.h"
#include "sim/run/rival_notes.h"

#include <stdlib.h>
#include <string.h>

uint32_t sim_principal(const struct sim_outcome *outcome)
{
    uint32_t last = 0;
    for (uint32_t i = 0; i < outcome->coordinator_count; i++) {
        bool automatic = outcome->event_log.scenario->coordinators[i].automatic;
        last = outcome->coordinators[i].started && !automatic ? i : last;
    }
    return last;
}

uint32_t sim_closing(const struct sim_outcome *outcome)
{
    uint32_t principal = sim_principal(outcome);
    uint32_t rollback = scenario_rollback_of(outcome->event_log.scenario, principal);
    return rollback != CAU_NO_NODE && outcome->coordinators[rollback].status.touched ? rollback
                                                                                     : principal;
}

bool sim_is_endless(const struct sim_outcome *outcome)
{
    const struct sim_outcome_coordinator *o = &outcome->coordinators[sim_principal(outcome)];
    return o->started && !o->ended && !o->died && !sim_paused(outcome);
}

uint32_t sim_hidden_failures(const struct sim_outcome *outcome)
{
    struct cau_guid principal = outcome->coordinators[sim_principal(outcome)].status.run;
    uint32_t closing = sim_closing(outcome), count = 0;
    for (uint32_t i = 0; i < outcome->coordinator_count; i++) {
        const struct sim_outcome_coordinator *other = &outcome->coordinators[i];
        count += i != closing && other->ended && other->status.touched &&
                 other->status.status != CAU_STATUS_SUCCEEDED &&
                 !cau_guid_equal(other->status.run, principal);
    }
    return count;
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

/* A coordinator that is resumed on its host goes on in the same file, so its records already begin
 * with those of its predecessor. */
char *sim_all_records(const struct sim_outcome *outcome, uint32_t coordinator)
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
    char *all = sim_all_records(outcome, coordinator);
    CAU_OWNED char *own = sim_outcome_text(outcome, coordinator, SIM_TEXT_RECORDS, NULL);
    all[strlen(all) - strlen(own)] = '\0';
    return all;
}

char *sim_report_of(const struct sim_outcome *outcome, uint32_t coordinator, char **reterr_why)
{
    char *records = sim_all_records(outcome, coordinator), *report = NULL;
    const struct sim_outcome_coordinator *own = &outcome->coordinators[coordinator];
    bool what_if = (own->status.notes & CAU_NOTE_WHAT_IF) != 0;
    const struct sim_service_log *log = &outcome->event_log.services;
    struct cau_status_run status = own->status;
    status.no_witness |= own->rival != NULL && own->rival->no_witness;
    const struct cau_findings findings = {
        .status = &status,
        .ending = sim_ending_of(own),
        .failures = coordinator < log->bans_count ? &log->bans[coordinator] : NULL,
        .cluster_name = outcome->event_log.scenario->cluster};
    char *services = what_if ? NULL : sim_outcome_text(outcome, 0, SIM_TEXT_SERVICES, NULL);
    int rc = cau_report_fold_findings(records, strlen(records), services, NULL, &findings, &report,
                                      reterr_why);
    free(services);
    free(records);
    return rc == 0 ? report : NULL;
}

static const char *status_word(const struct sim_outcome_coordinator *o)
{
    return o->died ? "Died" : o->ended ? cau_word_status(o->status.status) : "did not end";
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

uint32_t sim_expect(const struct scenario *scenario, enum engine_id engine,
                    const struct sim_outcome *outcome,
                    void (*tell)(void *ctx, const char *sentence), void *ctx)
{
    struct scenario_differences d = {.tell = tell, .ctx = ctx};
    const struct scenario_expect *expect = &scenario->expect;
    if (scenario->expect_simgrid.given && engine == ENGINE_SIMGRID) {
        expect = &scenario->expect_simgrid;
    } else if (scenario->expect_heap.given && engine == ENGINE_HEAP) {
        expect = &scenario->expect_heap;
    }
    const struct sim_outcome_coordinator *principal =
        &outcome->coordinators[sim_principal(outcome)];
    STRV statuses = {0};
    for (uint32_t i = 0; i < outcome->coordinator_count; i++) {
        strv_add(&statuses, status_word(&outcome->coordinators[i]));
    }
    CAU_OWNED char *why = NULL;
    CAU_OWNED char *report = sim_report_of(outcome, sim_principal(outcome), &why);
    const struct scenario_outcome seen = {.statuses = (const char *const *)statuses.list,
                                          .exit = principal->exit,
                                          .status = cau_word_status(principal->status.status),
                                          .error = cau_word_reason(principal->status.why),
                                          .report = report,
                                          .suspends = outcome->suspends,
                                          .suspend_count = outcome->suspend_count,
                                          .restarts = outcome->restart_count,
                                          .roles = outcome->roles,
                                          .faults = outcome->faults};
    scenario_expect_outcome(scenario, expect, &seen, &d);
    compare_never_drained(scenario, expect, outcome, &d);
    return d.count;
}
