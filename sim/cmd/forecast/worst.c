/* See worst.h. */
#include "sim/cmd/forecast/worst.h"

#include "core/util/owned.h"
#include "sim/study/assess/assess.h"
#include "sim/study/forecast_services.h"
#include "sim/study/verify/describe.h"
#include "sim/study/verify/worst.h"

#include <inttypes.h>

#define NAMES_MAX 8u

struct collector {
    const struct scenario *scenario;
    struct forecast_worst *worst;
    bool *costs_quorum; /* by node, then by site, then the witness */
    uint64_t tried;
};

static bool is_worse(const struct scenario *scenario, const struct forecast_loss *a,
                     const struct forecast_loss *b)
{
    if (a->quorum_lost != b->quorum_lost) {
        return a->quorum_lost;
    }
    if (a->down != b->down) {
        return a->down > b->down;
    }
    if (a->down == 0 || a->service == b->service) {
        return a->at < b->at;
    }
    return forecast_matters_more(scenario, a->service, b->service) ||
           (!forecast_matters_more(scenario, b->service, a->service) && a->at < b->at);
}

static void collect(void *ctx, const struct verify_row *row, uint64_t done, uint64_t total)
{
    struct collector *collector = ctx;
    const struct scenario *scenario = collector->scenario;
    (void)done;
    (void)total;
    if (row == NULL || row->result.placement.count != 1) {
        return;
    }
    const struct verify_fault *fault = &row->result.placement.faults[0];
    enum verify_cause cause = verify_kinds[fault->kind].cause;
    uint32_t first = cause == VERIFY_BY_NODE   ? 0
                     : cause == VERIFY_BY_SITE ? scenario->node_count
                                               : scenario->node_count + scenario->site_count;
    const struct forecast_loss loss = {.out = verify_is_out(&fault->when) ? fault->when.node
                                                                          : CAU_NO_NODE,
                                       .service = row->longest_service,
                                       .down = row->longest,
                                       .at = fault->when.at,
                                       .quorum_lost = row->result.with_run.no_quorum > 0};
    collector->costs_quorum[first + fault->target] |= loss.quorum_lost;
    collector->tried++;
    if (fault->kind == VERIFY_CRASH && sim_timing_is_realistic(row->result.timing) &&
        is_worse(scenario, &loss, &collector->worst->losses[fault->target])) {
        collector->worst->losses[fault->target] = loss;
    }
}

static void append_quorum(struct cau_text *text, const struct collector *collector)
{
    const struct scenario *scenario = collector->scenario;
    uint32_t nodes = scenario->node_count, sites = scenario->site_count, count = 0, more = 0;
    for (uint32_t i = 0; i <= nodes + sites; i++) {
        if (!collector->costs_quorum[i]) {
            continue;
        }
        if (i < nodes && count == NAMES_MAX) {
            more++;
            continue;
        }
        cau_text_printf(text, "%s%s%s",
                        count++ == 0 ? "quorum can be lost if one of these fails during the run: "
                                     : ", ",
                        i >= nodes && i < nodes + sites ? "site " : "",
                        i < nodes           ? scenario->nodes[i].name
                        : i < nodes + sites ? scenario->sites[i - nodes].name
                                            : "the witness");
    }
    if (more > 0) {
        cau_text_printf(text, " and %" PRIu32 " more node%s", more, more == 1 ? "" : "s");
    }
    cau_text_say(text, count == 0 ? "quorum holds after each fault\n" : "\n");
}

void forecast_append_singles(struct cau_text *text, const struct scenario *scenario,
                             const struct verify_cases *cases)
{
    const struct verify_case *worst[4];
    uint32_t count = verify_worst_singles(cases, worst);
    const struct verify_case *longer =
        count > 0 ? verify_longer_single(cases, &worst[0]->result) : NULL;
    if (longer != NULL && longer != worst[count - 1]) {
        worst[count++] = longer;
    }
    bool shows_quorum = false;
    for (uint32_t i = 0; i < count; i++) {
        shows_quorum |= worst[i]->result.with_run.no_quorum > 0;
    }
    if (!shows_quorum && verify_quorum_single(cases) != NULL) {
        worst[count++] = verify_quorum_single(cases);
    }
    for (uint32_t i = 0; i < count; i++) {
        const struct verify_result *result = &worst[i]->result;
        cau_text_say(text, verify_happens_anyway(result) ? "with or without a run, " : "");
        verify_describe_cost(text, scenario, result);
        if (result->with_run.down > 0 || result->harm >= VERIFY_LEFT_OUT) {
            cau_text_say(text, " if ");
            verify_describe_faults(text, scenario, result);
        }
        cau_text_say(text, "\n");
    }
    if (cases->count > 0 && cases->list[0].result.harm == VERIFY_DEFECT) {
        cau_text_say(text, "a fault reveals a bug in Caucus; `caucus verify` has the details\n");
    }
}

void forecast_output_fencing(struct output *out, const struct scenario *scenario)
{
    if (scenario->node_count > 1 && scenario_has_fence_needs(scenario, FENCE_NEEDS_NODE_POWER)) {
        output_field(out, "Fencing",
                     "a management board cannot fence a node without power, so that needs a "
                     "person, with or without a run; "
                     "with a second fence level, such as a power strip or SBD, it would be an "
                     "ordinary failover");
    }
}

void forecast_output_singles(struct output *out, const struct scenario *scenario,
                             const struct verify_cases *cases)
{
    CAU_TEXT(text);
    forecast_append_singles(&text, scenario, cases);
    output_field(out, "Worst case", "%s", text.data);
}

static int search_and_describe(struct forecast_worst *ret,
                               const struct sim_estimate_options *options, char **reterr_why)
{
    const struct scenario *scenario = options->scenario;
    struct collector collector = {
        scenario, ret, xcalloc(scenario->node_count + scenario->site_count + 1, sizeof(bool)), 0};
    const struct verify_space_options space = sim_quick_search(scenario, options->seed);
    const struct verify_search search = {
        .faults = 1, .jobs = options->jobs, .ctx = &collector, .report = collect};
    struct verify_worst worst;
    int rc =
        verify_worst_search(&worst, scenario, &space, &search, (struct sim_subject){0}, reterr_why);
    if (rc == 0) {
        CAU_TEXT(text);
        forecast_append_singles(&text, scenario, &worst.cases);
        append_quorum(&text, &collector);
        ret->tried = collector.tried;
        ret->text = xstrdup(text.data);
    }
    verify_worst_done(&worst);
    free(collector.costs_quorum);
    return rc;
}

int forecast_worst_make(struct forecast_worst *ret, const struct sim_estimate_options *options,
                        const struct forecast *forecast, char **reterr_why)
{
    uint32_t nodes = options->scenario->node_count;
    *ret = (struct forecast_worst){0};
    if (forecast->order_count == 0 || nodes == 1) {
        return 0;
    }
    if (nodes > FORECAST_WORST_NODES_MAX) {
        ret->text = xasprintf(
            "not searched, because the cluster has more than %u nodes; see `caucus verify`",
            FORECAST_WORST_NODES_MAX);
        return 0;
    }
    ret->losses = xcalloc(nodes, sizeof *ret->losses);
    ret->loss_count = nodes;
    for (uint32_t node = 0; node < nodes; node++) {
        ret->losses[node].out = CAU_NO_NODE;
    }
    return search_and_describe(ret, options, reterr_why);
}

void forecast_worst_done(struct forecast_worst *worst)
{
    free(worst->losses);
    free(worst->text);
}
