/* What has come of a run: its texts are made from recordings and event log when somebody asks. */
#include "core/util/alloc.h"
#include "core/util/text.h"
#include "sim/run/play.h"
#include "sim/run/rival_notes.h"

#include <stdlib.h>
#include <string.h>

static int tell(const struct sim_outcome *outcome, uint32_t coordinator, enum sim_text what,
                struct cau_sink *sink)
{
    const struct sim_plans *plans = outcome->plans;
    struct cau_log_writer writer = sim_plans_log_writer(plans, coordinator);

    if (what == SIM_TEXT_JOURNAL) {
        writer.journal = sink;
    } else if (what == SIM_TEXT_TRACE) {
        writer.trace = sink;
    } else {
        writer.records = sink;
    }
    return cau_recording_tell(&outcome->coordinators[coordinator].recording,
                              &plans->of[coordinator].plan, &writer);
}

char *sim_outcome_text(const struct sim_outcome *outcome, uint32_t coordinator, enum sim_text what,
                       size_t *ret_size)
{
    struct cau_sink_memory sink;
    int rc;

    cau_sink_memory_init(&sink);
    if (what == SIM_TEXT_WORLD) {
        rc = sim_event_log_world(&outcome->event_log, &sink.sink);
    } else if (what == SIM_TEXT_VOTES) {
        rc = sim_event_log_votes(&outcome->event_log, &sink.sink);
    } else if (what == SIM_TEXT_SERVICES) {
        rc = sim_service_log_write(&outcome->event_log.services, outcome->event_log.scenario,
                                   &sink.sink);
    } else {
        rc = tell(outcome, coordinator, what, &sink.sink);
    }
    if (rc < 0) {
        abort();
    }
    if (what == SIM_TEXT_RECORDS && outcome->coordinators[coordinator].rival != NULL &&
        sink.data != NULL) {
        sim_rival_notes_insert(&sink.data, outcome->coordinators[coordinator].rival,
                               &outcome->plans->of[coordinator].names);
        sink.size = strlen(sink.data);
    }
    if (ret_size != NULL) {
        *ret_size = sink.size;
    }
    return sink.data != NULL ? sink.data : xcalloc(1, 1);
}

bool sim_paused(const struct sim_outcome *outcome)
{
    for (uint32_t i = 0; i < outcome->coordinator_count; i++) {
        const struct sim_outcome_coordinator *o = &outcome->coordinators[i];

        if (outcome->did_not_end && !o->died && o->status.state == CAU_RUN_PAUSED) {
            return true;
        }
    }
    return false;
}

/* Returns a bit for each name below. stop_after ends every wait except that for a restart. */
static unsigned find_endless_waits(const struct cau_policy *policy)
{
    unsigned waits = (policy->reboot_timeout_ms == CAU_NEVER ? 1u : 0u) |
                     (policy->quorum_wait_ms == CAU_NEVER ? 2u : 0u) |
                     (policy->storage_repair_timeout_ms == CAU_NEVER ? 4u : 0u) |
                     (policy->suspend_timeout_ms == CAU_NEVER ? 8u : 0u);
    return policy->stop_after_ms == CAU_NEVER ? waits : waits & 1u;
}

char *sim_endless_limits(const struct cau_policy *policy, const struct cau_policy *except)
{
    static const char *const names[] = {"reboot_timeout_minutes", "quorum_wait_minutes",
                                        "wait_for_storage_repair_timeout_minutes",
                                        "suspend_cluster_node_timeout_minutes"};
    unsigned waits =
        find_endless_waits(policy) & ~(except != NULL ? find_endless_waits(except) : 0);
    CAU_TEXT(text);

    for (unsigned i = 0; waits >> i != 0; i++) {
        if (waits >> i & 1) {
            cau_text_item(&text, " and ", "%s", names[i]);
        }
    }
    return waits != 0 ? cau_text_take(&text) : NULL;
}

void sim_outcome_done(struct sim_outcome *outcome)
{
    for (uint32_t c = 0; c < outcome->coordinator_count; c++) {
        cau_recording_done(&outcome->coordinators[c].recording);
        free(outcome->coordinators[c].error);
        free(outcome->coordinators[c].rival);
    }
    free(outcome->coordinators);
    free(outcome->suspends);
    free(outcome->restarts);
    free(outcome->faults);
    free(outcome->roles);
    sim_event_log_done(&outcome->event_log);
    if (outcome->plans != NULL) {
        sim_plans_leave(outcome->plans);
    }
    *outcome = (struct sim_outcome){0};
}
