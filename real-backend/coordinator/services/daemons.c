/* Compares a node's daemons with those that ran before its turn. See capabilities.h. */
#include "real-backend/coordinator/capabilities.h"
#include "real-backend/coordinator/snapshot_xml.h"

void daemons_record(struct readings *baseline, const struct guard *guard, uint32_t node,
                    const struct readings *results)
{
    STRV failed = {0};
    strv_split(&failed, wire_text(capabilities_measurements(guard, node)->failed_units), " ");
    for (uint32_t i = 0; i < failed.count; i++) {
        readings_set(baseline, MEASURE_DAEMON, failed.list[i], MEASURE_FAILED);
    }
    for (uint32_t i = 0; i < results->count; i++) {
        const struct reading *result = &results->list[i];
        if (result->kind == MEASURE_DAEMON && *result->name != '\0' &&
            streq(result->state, MEASURE_OK)) {
            readings_set(baseline, MEASURE_DAEMON, result->name, MEASURE_OK);
        }
    }
}

const struct readings *daemons_baseline(const struct guard *guard, uint32_t node)
{
    const struct measurements *measured = capabilities_measurements(guard, node);
    const struct readings *noted = &guard->notes[node].baseline;
    return noted->count == 0 && measured->updated ? &measured->baseline : noted;
}

void daemons_compare(struct losses *ret, const struct guard *guard, uint32_t node)
{
    const struct readings *baseline = daemons_baseline(guard, node);
    const struct measurements *measured = capabilities_measurements(guard, node);
    const struct readings *now = &measured->now;
    bool answered = readings_find(now, MEASURE_DAEMON, "") != NULL;
    for (uint32_t i = 0; i < baseline->count; i++) {
        const struct reading *before = &baseline->list[i];
        /* A unit that an agent has started may end as failed when the drain stops it. */
        if (before->kind != MEASURE_DAEMON || !streq(before->state, MEASURE_OK) ||
            snapshot_has_word(wire_text(measured->failed_unchanged), before->name)) {
            continue;
        }
        if (!answered) {
            losses_add(ret, CAU_CAN_RUN_DAEMONS, CAU_FACT_UNKNOWN, 0,
                       xstrdup("has not reported on its daemons"));
            return;
        }
        const char *state = readings_state(now, MEASURE_DAEMON, before->name);
        if (streq(state, MEASURE_FAILED)) {
            losses_add(ret, CAU_CAN_RUN_DAEMONS, CAU_FACT_BAD, 0,
                       xasprintf("ran %s before its turn, and that has failed", before->name));
        } else if (streq(state, MEASURE_STARTING)) {
            losses_add(ret, CAU_CAN_RUN_DAEMONS, CAU_FACT_UNKNOWN, 0,
                       xasprintf("is still starting or restarting %s", before->name));
        }
    }
}

void daemons_add_unnoted_facts(const struct guard *guard, const struct snapshot_node *node,
                               struct cau_node_facts *facts)
{
    CAU_AT_END(losses_clear) struct losses losses = {0};
    uint32_t index = (uint32_t)(node - guard->snapshot->nodes);
    if (guard->notes[index].services == NULL) {
        daemons_compare(&losses, guard, index);
    }
    for (uint32_t i = 0; i < losses.count; i++) {
        cau_facts_add_capability(facts, CAU_CAN_RUN_DAEMONS, 0, CAU_FACT_GOOD, losses.list[i].now);
    }
}
