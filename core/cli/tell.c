#include "core/cli/tell.h"

#include <string.h>

static const char *const states[CAU_NODE_STATES] = {
    [CAU_NODE_WAITING] = "waits for its turn",
    [CAU_NODE_SCANNING] = "scans for updates",
    [CAU_NODE_STAGING] = "downloads updates",
    [CAU_NODE_PRE_GATE] = "waits for the health checks to pass",
    [CAU_NODE_PRE_SCRIPT] = "runs the pre-update script",
    [CAU_NODE_WAITING_FOR_STORAGE] = "waits for its storage to be repaired",
    [CAU_NODE_SUSPENDING] = "is taken out of service; its services move away",
    [CAU_NODE_INSTALLING] = "installs updates",
    [CAU_NODE_RESTARTING] = "restarts",
    [CAU_NODE_VERIFYING] = "has restarted; waits until it is fully up",
    [CAU_NODE_RESCANNING] = "checks for remaining updates",
    [CAU_NODE_RESUMING] = "returns to service",
    [CAU_NODE_SOAKING] = "pauses before the next node",
    [CAU_NODE_POST_SCRIPT] = "runs the post-update script",
    [CAU_NODE_POST_GATE] = "is back in service; runs the health checks",
    [CAU_NODE_EXCLUDED] = "is excluded",
    [CAU_NODE_SUCCEEDED] = "is done",
    [CAU_NODE_PARTIALLY_FAILED] = "has partially failed",
    [CAU_NODE_FAILED] = "has failed",
    [CAU_NODE_CANCELED] = "is canceled",
};

const char *cau_tell_state(uint8_t state)
{
    return state < CAU_NODE_STATES ? states[state] : "?";
}

uint8_t cau_tell_final(const struct cau_record *result)
{
    static const uint8_t finals[] = {CAU_NODE_WAITING, CAU_NODE_SUCCEEDED,
                                     CAU_NODE_PARTIALLY_FAILED, CAU_NODE_FAILED, CAU_NODE_CANCELED};
    return result->why == CAU_WHY_EXCLUDED ? CAU_NODE_EXCLUDED : finals[result->status];
}

static int width_of(const struct cau_names *names)
{
    size_t width = 0;
    for (uint32_t i = 0; i < names->node_count; i++) {
        size_t size = strlen(names->nodes[i]);
        width = size > width ? size : width;
    }
    return (int)width;
}

/* What follows an error. Not all of them are retried: some stop the run, some are only reported. */
static const char *consequence_of(uint8_t why)
{
    switch (why) {
    case CAU_WHY_DRAIN_LOST_SERVICE:
    case CAU_WHY_DRAIN_FENCED:
    case CAU_WHY_SERVICE_FAILED:
    case CAU_WHY_SERVICE_NOT_RECOVERED:
    case CAU_WHY_GATE_STOPPED:
        return "; the run stops";
    default:
        return cau_why_names_service(why) || why == CAU_WHY_FAILBACK_INCOMPLETE
                   ? ""
                   : "; will be retried";
    }
}

/* A node that the service guard holds back is not doing what its state says. */
static const char *activity_of(uint8_t state, const struct cau_record *record)
{
    bool refused = record->why >= CAU_WHY_ROLE_FIXED && record->why <= CAU_WHY_SERVICE_RECOVERING;
    if (refused && state == CAU_NODE_SUSPENDING) {
        return record->transient ? "is not drained" : "waits in service";
    }
    return refused && state == CAU_NODE_RESUMING ? "is back in service" : cau_tell_state(state);
}

static void tell_node(FILE *file, const struct cau_names *names, const struct cau_record *record,
                      uint8_t state, const char *clock)
{
    char sentence[CAU_SENTENCE_MAX];
    const char *why =
        cau_sentence_node(names, record->node, record->why, record->service, sentence);
    fprintf(file, "%s  %-*s  %s", clock, width_of(names), cau_name_node(names, record->node),
            activity_of(state, record));
    if (record->attempt > 1) {
        fprintf(file, " (attempt %u)", record->attempt);
    }
    fprintf(file, "%s%s%s\n", *why != '\0' ? ": " : "", why,
            record->transient ? consequence_of(record->why) : "");
}

void cau_tell(FILE *file, const struct cau_names *names, const struct cau_record *record,
              bool results)
{
    char when[32], guid[37], clock[9] = "";
    if (record->at != CAU_NEVER) {
        memcpy(clock, cau_word_time(record->at, when) + 11, 8); /* hh:mm:ss, UTC */
    }
    if (record->type == CAU_REC_NODE_STATUS) {
        tell_node(file, names, record, record->state, clock);
    } else if (record->type == CAU_REC_NODE_RESULT && results) {
        tell_node(file, names, record, cau_tell_final(record), clock);
    } else if (record->type == CAU_REC_ACTIVITY_ID_MAP) {
        fprintf(file, "%s  run %s holds the cluster's lock\n", clock,
                cau_word_guid(record->run, guid));
    }
}
