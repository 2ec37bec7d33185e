/* See rival_notes.h. */
#include "sim/run/rival_notes.h"

#include "core/conditions.h"
#include "core/driver/report/report.h"
#include "core/util/owned.h"
#include "core/util/text.h"

#include <string.h>

/* The usual messages of these reasons name an option or a command of Caucus. */
static const struct {
    uint8_t why;
    const char *event;
} messages[] = {
    {CAU_WHY_STOP_AFTER, "the run took longer than the setting give_up, so an operator ended it"},
    {CAU_WHY_MAX_FAILED_NODES_EXCEEDED, "the update tool ended the run as failed"},
    {CAU_WHY_STOP_REQUESTED, "the update tool or its operator canceled the run"},
    {CAU_WHY_REBOOT_TIMEOUT, "the node did not come back in time"},
    {CAU_WHY_SUSPEND_TIMEOUT, "the node was not drained in time"},
};

static uint32_t find_notes(const struct sim_host *host, const struct sim_best *best)
{
    const struct sim_event_log *log = &host->play->event_log;
    uint32_t notes = best->quorate ? 0u : CAU_NOTE_NO_QUORUM;
    const struct sim_world *world = host->play->stage.world;
    for (uint32_t i = 0; i < sim_world_scenario(world)->service_count; i++) {
        notes |= sim_world_losses(world, i) > 0 ? CAU_NOTE_LAGGING_PROMOTED : 0u;
    }
    for (size_t i = 0; i < log->count; i++) {
        if (log->events[i].kind == SIM_QUORUM_LOST &&
            log->events[i].at >= host->outcome->started_at) {
            notes |= CAU_NOTE_QUORUM_LOST;
        }
    }
    return notes;
}

/* Returns the facts that the partition with this ring would report about the node. */
static struct cau_node_facts find_facts(const struct sim_host *host, uint32_t index, uint64_t ring)
{
    const struct sim_world *world = host->play->stage.world;
    struct sim_node_truth node;
    sim_world_node(world, index, &node);
    return (struct cau_node_facts){.kind = host->play->scenario->nodes[index].kind,
                                   .reachable = node.power == SIM_ON &&
                                                sim_has_way(world, host->index, index),
                                   .member = node.running && node.ring == ring,
                                   .clean = node.clean,
                                   .blocked = node.blocked,
                                   .fencing_failed = node.unfenced,
                                   .shut_down = node.shut_down,
                                   .standby = node.standby,
                                   .maintenance = node.maintenance,
                                   .old_kernel = node.old_kernel,
                                   .restart_needed = node.restart_needed};
}

static void take_closing_look(const struct sim_host *host, struct cau_record last)
{
    const struct sim_world *world = host->play->stage.world;
    const struct scenario *scenario = host->play->scenario;
    struct sim_rival_result *result = host->outcome->rival;
    struct sim_node_truth lead = {0};
    struct sim_best best;
    struct cau_status_run status;
    uint32_t votes = 0;
    host->driver.ops->status(host->driver.state, &status);
    sim_world_best(world, &best);
    if (best.lead != CAU_NO_NODE) {
        sim_world_node(world, best.lead, &lead);
    }
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const struct cau_node_facts facts = find_facts(host, i, lead.ring);
        struct cau_record record = result->closing[i];
        record.conditions = cau_conditions_of(&facts, sim_world_in_maintenance(world), false);
        record.type = CAU_REC_NODE_STATUS;
        record.node = i;
        record.at = last.at;
        votes += facts.member ? scenario->nodes[i].votes : 0;
        if (record.conditions != 0 && status.touched) { /* a refused run lists no nodes */
            result->closing[result->count++] = record;
        }
    }
    result->no_witness =
        scenario->quorum.device != CAU_QUORUM_DEVICE_NONE && best.quorate && best.total <= votes;
    last.notes |= find_notes(host, &best);
    last.cause = result->first_failure.why;
    last.cause_node = result->first_failure.node;
    result->closing[result->count++] = last;
}

void sim_rival_notes_add(const struct sim_host *host, const struct cau_record *record)
{
    struct sim_rival_result *result = host->outcome->rival;
    if (result == NULL) {
        size_t size = (host->play->scenario->node_count + 1) * sizeof *record;
        result = host->outcome->rival = xcalloc(1, sizeof *result + size);
    }
    if (record->type == CAU_REC_NODE_RESULT) {
        result->closing[record->node].state = cau_result_state(record->status, record->why);
        result->closing[record->node].attempt = record->attempt;
        if (result->first_failure.why == CAU_WHY_NONE && record->status != CAU_STATUS_CANCELED) {
            result->first_failure = *record;
        }
    } else if (record->type == CAU_REC_CLUSTER_RESULT) {
        take_closing_look(host, *record);
    }
}

static void replace_all(char **text, const char *old, const char *new)
{
    CAU_TEXT(result);
    const char *rest = *text;
    for (const char *found; (found = strstr(rest, old)) != NULL; rest = found + strlen(old)) {
        cau_text_printf(&result, "%.*s%s", (int)(found - rest), rest, new);
    }
    cau_replace(text, xasprintf("%s%s", result.data, rest));
}

void sim_rival_notes_insert(char **records, const struct sim_rival_result *result,
                            const struct cau_names *names)
{
    const char *line = strstr(*records, "{\"Type\":\"ClusterResult\"");
    if (line != NULL && result->count > 0) {
        struct cau_sink_memory sink;
        cau_sink_memory_init(&sink);
        for (uint32_t i = 0; i < result->count; i++) {
            cau_record_write(&sink.sink, &result->closing[i], names);
        }
        cau_replace(records, xasprintf("%.*s%s%s", (int)(line - *records), *records, sink.data,
                                       strchr(line, '\n') + 1));
        cau_sink_memory_done(&sink);
    }
    for (size_t i = 0; i < ARRAY_SIZE(messages); i++) {
        const char *message = cau_sentence_reason(messages[i].why);
        CAU_OWNED char *event = xstrndup(message, strcspn(message, ";"));
        replace_all(records, event, messages[i].event);
    }
}
