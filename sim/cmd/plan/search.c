/* The fault search of a plan: that of `verify --faults 1`, at fewer moments if it would take long.
 * The timings that decide the requirements come first. The bound is a number of runs, so that the
 * answer does not depend on the machine. */
#include "sim/cmd/plan/plan.h"
#include "sim/study/countdown.h"
#include "sim/study/forecast_services.h"

#include <inttypes.h>
#include <sys/param.h>

#define BUDGET          800000u /* runs times their cost: about ten seconds of CPU time */
#define REQUIRED_BUDGET (UINT64_C(4) * BUDGET) /* for the runs that decide the requirements */
#define ALL_TIMINGS     ((1u << SIM_TIMING_KINDS) - 1)

/* Roughly proportional to the time that one simulated run takes. */
static uint64_t cost_of(const struct scenario *scenario)
{
    uint64_t nodes = scenario->node_count;
    return (nodes + scenario->role_count) * MAX(nodes, 16) / 16 +
           nodes * scenario->update_count / 20;
}

/* The number of runs in the timings of these kinds, if none has more than `limit`. */
static uint64_t count_runs(const struct verify_timings *timings, uint32_t kinds, uint64_t limit)
{
    uint64_t runs = 0;
    for (uint32_t i = 0; i < timings->count; i++) {
        const struct verify_space *space = &timings->passes[i].space;
        bool shared = space->base.timing.kind == SIM_TIMING_STRAGGLER; /* one for each node */
        if (kinds >> space->base.timing.kind & 1) {
            runs +=
                MIN(space->plain.size, shared ? limit / space->base.scenario.node_count : limit);
        }
    }
    return runs;
}

/* A long wait adds moments, and makes every run longer. This is the number of runs that cost at
 * most twice as much as the search without the waits. The coordinator's requests
 * between two idle moments cost about a quarter of what happens between two others. */
static uint64_t limit_for_waits(const struct verify_timings *timings, uint64_t runs)
{
    uint64_t idle = 0;
    for (uint32_t i = 0; i < timings->count; i++) {
        idle += verify_space_idle_size(&timings->passes[i].space);
    }
    double busy = (double)MAX(runs - idle, 1);
    return (uint64_t)(2 * busy * busy / (busy + (double)idle / 4));
}

/* The kinds of timing to search completely: those of as many requirements as the budget allows.
 * Quorum needs the fewest runs, so it comes first. */
static uint32_t choose_complete(const struct plan *plan)
{
    const struct scenario *scenario = plan->question.scenario;
    uint64_t allowed = REQUIRED_BUDGET / cost_of(scenario);
    uint32_t complete = 0;
    for (int round = 0; round < 2; round++) {
        for (uint32_t i = 0; i < plan->required.worst_count; i++) {
            const struct sim_requirement *requirement = &plan->required.worst[i];
            uint32_t more = complete | verify_deciding_timings(scenario, requirement);
            if ((round > 0 || requirement->quantity == SIM_NO_QUORUM) &&
                count_runs(&plan->worst.timings, more, UINT64_MAX) <= allowed) {
                complete = more;
            }
        }
    }
    return complete;
}

static bool is_decided(const struct plan *plan, const struct sim_requirement *requirement)
{
    const struct verify_timings *timings = &plan->worst.timings;
    uint32_t needed = verify_deciding_timings(plan->question.scenario, requirement);
    return timings->count > 0 &&
           (plan->faults_tried == plan->fault_count || (needed & ~timings->options.complete) == 0);
}

static void show_progress(void *ctx, const struct verify_row *row, uint64_t done, uint64_t total)
{
    (void)row;
    sim_countdown_update(ctx, done, total);
}

/* Of the services without a worst downtime, the one that matters most; or CAU_NO_NODE. */
static uint32_t next_unmeasured(const struct plan *plan)
{
    const struct scenario *scenario = plan->question.scenario;
    uint32_t best = CAU_NO_NODE;
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        if (plan->worst_down[i] < 0 &&
            (best == CAU_NO_NODE || forecast_matters_more(scenario, i, best))) {
            best = i;
        }
    }
    return best;
}

/* The search records the worst value for each requirement. The slots that the user has left free
 * get requirements without a limit, which measure the downtime of one service each. */
static int run_and_measure(struct plan *plan, char **reterr_why)
{
    struct verify_timings *timings = &plan->worst.timings;
    const struct verify_search given = timings->search;
    struct sim_requirement all[SIM_REQUIREMENTS_MAX];
    uint32_t count = given.requirement_count, services = plan->question.scenario->service_count;
    memcpy(all, given.requirements, count * sizeof *all);
    plan->worst_down = xcalloc(services + 1, sizeof *plan->worst_down);
    for (uint32_t i = 0; i < services; i++) {
        plan->worst_down[i] = -1;
    }
    for (uint32_t i; count < ARRAY_SIZE(all) && (i = next_unmeasured(plan)) != CAU_NO_NODE;) {
        plan->worst_down[i] = 0;
        all[count++] = (struct sim_requirement){
            .limit = SIM_NEVER, .service = i, .worst_case = true, .quantity = SIM_DOWNTIME};
    }
    timings->search.requirements = all;
    timings->search.requirement_count = count;
    int rc = verify_timings_run(timings, reterr_why);
    for (uint32_t i = given.requirement_count; rc == 0 && i < count; i++) {
        plan->worst_down[all[i].service] =
            verify_timings_worst_value(timings, i)->findings->extremes[i].value;
    }
    timings->search = given;
    return rc;
}

static bool run_search(struct plan *plan, struct sim_countdown *countdown, char **reterr_why)
{
    const struct scenario *scenario = plan->question.scenario;
    struct verify_timings *timings = &plan->worst.timings;
    struct verify_space_options space = {.seed = plan->question.seed, .kinds = VERIFY_ALL_KINDS};
    const struct verify_search search = {.faults = 1,
                                         .jobs = plan->question.jobs,
                                         .requirements = plan->required.worst,
                                         .requirement_count = plan->required.worst_count,
                                         .required_faults = 1,
                                         .ctx = countdown,
                                         .report = plan->progress.fd >= 0 ? show_progress : NULL};
    if (!verify_timings_init(timings, scenario, &space, &search, reterr_why)) {
        return false;
    }
    uint64_t allowed = BUDGET / cost_of(scenario);
    plan->fault_count = count_runs(timings, ALL_TIMINGS, UINT64_MAX);
    /* Timings that decide no requirement prove nothing, so they get only half of the budget. */
    uint64_t others = MIN(plan->fault_count > allowed ? allowed / 2 : UINT64_MAX,
                          limit_for_waits(timings, plan->fault_count));
    if (plan->fault_count > others && !plan->full_search) {
        space.complete = choose_complete(plan);
        space.singles_max = allowed + 1;
        while (space.singles_max > 1 &&
               count_runs(timings, ~space.complete, space.singles_max) > others) {
            space.singles_max = space.singles_max * 7 / 8;
        }
        verify_timings_done(timings);
        if (!verify_timings_init(timings, scenario, &space, &search, reterr_why)) {
            return false;
        }
    }
    plan->faults_tried = count_runs(timings, ALL_TIMINGS, UINT64_MAX);
    return run_and_measure(plan, reterr_why) == 0 &&
           verify_worst_conclude(&plan->worst, plan->answer.options.subject, reterr_why) == 0;
}

/* Where the search left out runs that decide a requirement, only a FAIL stands. */
static void withhold_passes(struct plan *plan)
{
    CAU_OWNED char *command =
        xasprintf("%s --full-search", plan->answer.options.subject.command_line);
    CAU_OWNED char *detail =
        plan->faults_tried == 0
            ? xstrdup("no fault was tried")
            : xasprintf("none of %" PRIu64 " faults violates it", plan->faults_tried);
    for (uint32_t i = 0; i < plan->required.worst_count; i++) {
        struct sim_judgement *judgement =
            &plan->answer.assessment.judgements[plan->required.worst[i].index];
        if (judgement->verdict == SIM_PASS && !is_decided(plan, &plan->required.worst[i])) {
            sim_judgement_clear(judgement);
            *judgement = sim_judge(false, true, detail, "the faults that were left out", command);
        }
    }
}

int plan_search(struct plan *plan)
{
    bool wanted = plan->answer.forecast.order_count > 0 || plan->required.worst_count > 0;
    bool feasible =
        plan->full_search || plan->question.scenario->node_count <= FORECAST_WORST_NODES_MAX;
    if (wanted && feasible) {
        char *why = NULL;
        struct sim_countdown countdown;
        sim_progress_say(&plan->progress, "trying faults");
        sim_countdown_init(&countdown, PLAN_COMMAND, "faults tried");
        bool ok = run_search(plan, &countdown, &why);
        plan->worst.timings.search.report = NULL;
        sim_progress_say(&plan->progress, NULL);
        if (!ok) {
            return cau_say_why(PLAN_COMMAND, why, CAU_EXIT_INTERNAL);
        }
        sim_assess_findings(&plan->answer.assessment, &plan->answer.options, &plan->worst);
    }
    withhold_passes(plan);
    return 0;
}

void plan_output_coverage(struct output *out, const struct plan *plan)
{
    CAU_TEXT(decided);
    for (uint32_t i = 0; i < plan->required.worst_count; i++) {
        if (is_decided(plan, &plan->required.worst[i])) {
            cau_text_item(&decided, ", ", "%s", plan->required.worst[i].text);
        }
    }
    if (plan->faults_tried < plan->fault_count && decided.size > 0) {
        output_field(out, "Searched",
                     "%" PRIu64 " of %" PRIu64
                     " single faults: all that decide %s, and the others not at every moment; "
                     "`--full-search` tries the rest",
                     plan->faults_tried, plan->fault_count, decided.data);
    } else if (plan->faults_tried < plan->fault_count) {
        output_field(out, "Searched",
                     "%" PRIu64 " of %" PRIu64
                     " single faults: not at every moment, so worse cases may "
                     "exist; `--full-search` tries the rest",
                     plan->faults_tried, plan->fault_count);
    } else if (plan->fault_count > 0) {
        output_field(out, "Searched",
                     "all %" PRIu64 " single faults; the page lists the kinds left out",
                     plan->fault_count);
    } else if (plan->answer.forecast.order_count > 0) {
        output_field(out, "Worst case",
                     "not known: above %u nodes, faults are tried only with --full-search",
                     FORECAST_WORST_NODES_MAX);
    }
}
