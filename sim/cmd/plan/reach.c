/* How many nodes get an update that breaks a service before the run stops, and whether automatic
 * canaries would stop it much sooner. Like the plan's fault search, this uses the heap engine. */
#include "scenarios/format/write.h"
#include "sim/cmd/plan/plan.h"
#include "sim/study/verify/variant.h"

#include <inttypes.h>
#include <math.h>
#include <sys/param.h>

#define RUNS_MAX   256u
#define RUNS_MIN   16u       /* of a small cluster, whose durations may be random */
#define NODE_RUNS  8192u     /* runs times nodes; a large cluster tries a sample of its services */
#define MUCH_SHARE (2.0 / 3) /* of the nodes that are reached now, and at least one fewer */
#define MINUTE_MS  60000

static struct plan_spread measure_spread(const struct plan *plan, const struct scenario *scenario)
{
    const struct sim_estimate_options options = {.scenario = scenario,
                                                 .engine = ENGINE_HEAP,
                                                 .seed = plan->question.seed,
                                                 .jobs = plan->question.jobs};
    uint32_t runs = MIN(MAX(scenario->service_count, RUNS_MIN), RUNS_MAX);
    struct sim_harm harm = {0};
    sim_harm_measure_kind(&harm, &options, BAD_BREAKS,
                          MIN(runs, NODE_RUNS / scenario->node_count + 1));
    return (struct plan_spread){harm.mean[BAD_BREAKS], harm.most[BAD_BREAKS], harm.worst_service};
}

/* The length of a run in which nothing fails, in ms. */
static double measure_length(const struct plan *plan, const struct scenario *scenario)
{
    CAU_AT_END(verify_base_done) struct verify_base base;
    verify_base_init(&base, scenario, (struct sim_timing){.kind = SIM_TIMING_TYPICAL});
    return sim_first_length(&base.scenario, plan->question.seed, ENGINE_HEAP);
}

/* A broken service shows at once, so a policy that had no canary needs no soak for it. */
static void try_canaries(struct plan *plan)
{
    static const char *const settings[] = {"policy.canary=auto", "policy.canary_soak=0s"};
    const struct scenario *scenario = plan->question.scenario;
    struct plan_reach *reach = &plan->reach;
    bool has_canary = scenario->options.policy.canary > 0;
    const struct scenario_over over = {.settings = settings, .setting_count = has_canary ? 1 : 2};
    CAU_OWNED char *text = scenario_write(scenario), *why = NULL;
    struct scenario *safer = scenario_read(text, strlen(text), &over, &why);
    if (safer == NULL) {
        return; /* the other options rule canaries out */
    }
    reach->safer = measure_spread(plan, safer);
    if (reach->safer.mean <= fmin(MUCH_SHARE * reach->now.mean, reach->now.mean - 1)) {
        reach->longer_ms = measure_length(plan, safer) - measure_length(plan, scenario);
        if (isfinite(reach->longer_ms)) {
            reach->flags = has_canary ? "--canary auto" : "--canary auto --canary-soak 0";
        }
    }
    scenario_free(safer);
}

void plan_measure_reach(struct plan *plan)
{
    const struct scenario *scenario = plan->question.scenario;
    plan->reach.known =
        plan->answer.forecast.order_count > 0 && scenario_has_bad_kind(scenario, BAD_BREAKS);
    if (!plan->reach.known) {
        return;
    }
    plan->reach.now = measure_spread(plan, scenario);
    if (scenario->options.policy.canary != CAU_CANARY_AUTO && plan->reach.now.mean >= 2) {
        try_canaries(plan);
    }
}

static void append_advice(struct cau_text *text, const struct plan_reach *reach)
{
    char span[CAU_UNIT_MAX];
    if (reach->safer.most < reach->now.most) {
        cau_text_printf(text, "; with `%s` at most %" PRIu32, reach->flags, reach->safer.most);
    } else {
        cau_text_printf(text, "; for the average service, `%s` lowers that from %.0f to %.0f",
                        reach->flags, reach->now.mean, reach->safer.mean);
    }
    if (reach->longer_ms < MINUTE_MS) {
        cau_text_say(text, ", in the same time");
    } else {
        cau_text_printf(text, ", in a run that is %s longer",
                        forecast_span((sim_nsec)reach->longer_ms * 1000000, span));
    }
}

void plan_output_reach(struct output *out, const struct plan *plan)
{
    const struct scenario *scenario = plan->question.scenario;
    const struct plan_reach *reach = &plan->reach;
    CAU_TEXT(text);
    if (!reach->known) {
        return;
    }
    cau_text_printf(&text, "one that breaks %s would reach %" PRIu32 " of %" PRIu32 " nodes",
                    scenario->services[reach->now.service].name, reach->now.most,
                    scenario->node_count);
    if (reach->flags != NULL) {
        append_advice(&text, reach);
    }
    output_field(out, "Bad update", "%s", text.data);
}

void plan_output_canary_advice(struct output *out, const struct plan *plan)
{
    const struct scenario *scenario = plan->question.scenario;
    const struct cau_policy *policy = &scenario->options.policy;
    if (plan->reach.known && scenario->node_count > 1 && policy->canary == 0 &&
        policy->soak_ms == 0) {
        output_field(out, "Advice",
                     "`--canary auto --canary-soak 6m` catches a service that fails late");
    }
}

static cJSON *spread_to_json(const struct plan *plan, const struct plan_spread *spread)
{
    cJSON *object = xcheck(cJSON_CreateObject());
    json_set_string(object, "Service", plan->question.scenario->services[spread->service].name);
    json_set(object, "Nodes", cJSON_CreateNumber(spread->most));
    json_set(object, "MeanNodes", cJSON_CreateNumber(round(spread->mean * 10) / 10));
    return object;
}

cJSON *plan_reach_to_json(const struct plan *plan)
{
    const struct plan_reach *reach = &plan->reach;
    if (!reach->known) {
        return cJSON_CreateNull();
    }
    cJSON *object = spread_to_json(plan, &reach->now);
    cJSON *safer =
        json_set(object, "Safer",
                 reach->flags != NULL ? spread_to_json(plan, &reach->safer) : cJSON_CreateNull());
    if (reach->flags != NULL) {
        json_set_string(safer, "Flags", reach->flags);
        json_set(safer, "LongerSeconds", cJSON_CreateNumber(round(reach->longer_ms / 1000)));
    }
    return object;
}
