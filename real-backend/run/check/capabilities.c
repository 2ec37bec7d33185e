/* The rule `capabilities`: tries the measurement that a run makes before each drain, and reports
 * what the run could not compare afterwards. The rule `links` judges a part of that measurement. */
#include "real-backend/coordinator/capabilities.h"
#include "real-backend/run/check/check.h"

#define LIMIT_S 30 /* within the time that the start of a run waits for the nodes */

void check_ask_capabilities(struct check *check)
{
    const struct snapshot *snapshot = check->snapshot;
    const struct cau_options *options = &check->request->options;
    if (options->policy.recover_limit_ms == 0) {
        return; /* the user has turned the comparison off */
    }
    /* No agent is called while a run or a transition may be starting its resource. */
    if (!check->cib->configured || snapshot->lock.phase != CAU_LOCK_FREE || !snapshot->idle ||
        snapshot->maintenance) {
        return;
    }
    RUN_GUARD guard;
    run_guard_init(&guard, snapshot, NULL, options);
    check->calls = xcalloc(snapshot->node_count, sizeof *check->calls);
    check->measures = xcalloc(snapshot->node_count, sizeof *check->measures);
    EACH_NODE(i)
    {
        if (!check_covers(check, i) || !guard_is_in_service(&snapshot->nodes[i]) ||
            snapshot->nodes[i].facts.maintenance) {
            continue;
        }
        CAU_AT_END(readings_clear) struct readings skipped = {0}; /* the same as no result */
        agent_calls_init(&check->calls[i], &guard.guard, i, &skipped);
        check->measures[i] = (struct wire_request){.verb = WIRE_MEASURE,
                                                   .node = snapshot->nodes[i].name,
                                                   .agents = check->calls[i].list,
                                                   .agent_count = check->calls[i].count,
                                                   .limit_s = LIMIT_S};
    }
}

static void find_unmeasured(struct check *check, uint32_t node)
{
    const struct run_pairs *notes = &check->told[node].notes;
    CAU_AT_END(readings_clear) struct readings results = {0}, baseline = {0};
    STRV unmeasured = {0};
    for (uint32_t i = 0; i < notes->count; i++) {
        capabilities_parse_result(&results, notes->list[i].name, notes->list[i].value);
    }
    capabilities_record(&baseline, &check->guard.guard, node, &results, &unmeasured);
    if (unmeasured.count > 0) {
        CAU_OWNED char *risk = capabilities_describe_risk(&unmeasured, "before");
        check_find(check, check->snapshot->nodes[node].name, "", "%s", risk);
    }
}

void check_capabilities(struct check *check)
{
    for (uint32_t i = 0; check->measures != NULL && i < check->snapshot->node_count; i++) {
        if (check->measures[i].node != NULL && check_heard(check, i)) {
            find_unmeasured(check, i);
        }
        agent_calls_clear(&check->calls[i]);
    }
}

void check_links(struct check *check)
{
    EACH_NODE(i)
    {
        CAU_OWNED char *down = run_nodes_describe_links(&check->told[i], check->snapshot);
        if (down != NULL && check_heard(check, i)) {
            check_find(check, check->snapshot->nodes[i].name, "", "%s", down);
        }
    }
}
