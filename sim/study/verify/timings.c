/* See timings.h. */
#include "sim/study/verify/timings.h"

#include "core/util/owned.h"

#include <sys/param.h>

#define FIXED_PASSES 7u /* all but those of stragglers */

static bool add_pass(struct verify_timings *timings, const struct scenario *scenario,
                     const struct verify_space_options *options, char **reterr_why)
{
    struct verify_pass *pass = &timings->passes[timings->count];
    if (!verify_space_init(&pass->space, scenario, options, reterr_why)) {
        return false;
    }
    pass->findings = verify_findings_new(&pass->space);
    timings->count++;
    return true;
}

static bool differs(const struct scenario *scenario, struct sim_timing timing)
{
    CAU_AT_END(sim_view_done) struct scenario view;
    sim_view_init(&view, scenario);
    return sim_timing_apply(&view, timing);
}

/* If a deadline cuts the slower run short, a second pass covers the nodes that a faster one
 * reaches. */
static bool add_slower(struct verify_timings *timings, const struct scenario *scenario,
                       struct verify_space_options options, enum sim_timing_kind kind,
                       char **reterr_why)
{
    options.timing.kind = kind;
    if (!differs(scenario, options.timing)) {
        return true;
    }
    if (!add_pass(timings, scenario, &options, reterr_why)) {
        return false;
    }
    options.timing.no_deadlines = sim_has_deadlines(scenario);
    bool cut_short = timings->passes[timings->count - 1].space.judge.planned.unpatched > 0;
    return !options.timing.no_deadlines || !cut_short ||
           add_pass(timings, scenario, &options, reterr_why);
}

/* Otherwise only the number of overlapping restarts matters, and not whose they are. */
static bool voters_differ(const struct scenario *scenario)
{
    bool differ = scenario->site_count > 1 || scenario->quorum.auto_tie_breaker ||
                  scenario->quorum.device != CAU_QUORUM_DEVICE_NONE;
    for (uint32_t i = 1; i < scenario->node_count; i++) {
        differ |= scenario->nodes[i].votes != scenario->nodes[0].votes;
    }
    return differ;
}

/* If the votes that quorum needs never change, a fault costs it only through the votes that are
 * missing at the same time. The timings about restarts try each fault with each such set. */
static bool has_fixed_quorum(const struct scenario *scenario)
{
    const struct cau_quorum_options *quorum = &scenario->quorum;
    return quorum->family == CAU_QUORUM_VOTEQUORUM && !quorum->last_man_standing &&
           !quorum->allow_downscale;
}

static bool add_overlaps(struct verify_timings *timings, const struct scenario *scenario,
                         struct verify_space_options options, char **reterr_why)
{
    const struct verify_space *typical = &timings->passes[0].space;
    options.kinds = typical->catalog.kinds & verify_kinds_without_run();
    options.timing = (struct sim_timing){.kind = SIM_TIMING_ALIGNED, .no_deadlines = true};
    if (options.kinds == 0 || !typical->judge.planned.took_node_out) {
        return true;
    }
    bool parallel = scenario->coordinators[0].options.policy.max_parallel_nodes > 1;
    if (parallel && differs(scenario, options.timing) &&
        !add_pass(timings, scenario, &options, reterr_why)) {
        return false;
    }
    options.timing.kind = SIM_TIMING_OVERLAP;
    options.quorum_only = options.costs_only && has_fixed_quorum(scenario);
    bool ok = add_pass(timings, scenario, &options, reterr_why);
    if (!parallel || !voters_differ(scenario)) {
        return ok;
    }
    options.timing.kind = SIM_TIMING_STRAGGLER;
    options.permanent = true;
    options.singles_max /= options.singles_max > scenario->node_count ? scenario->node_count : 1;
    if (options.singles_max > 0 && options.singles_max < typical->catalog.count &&
        !(options.complete >> SIM_TIMING_STRAGGLER & 1)) {
        return ok; /* the budget does not cover one moment for each */
    }
    for (; ok && options.timing.node < scenario->node_count; options.timing.node++) {
        ok = add_pass(timings, scenario, &options, reterr_why);
    }
    return ok;
}

static bool needs_measurements(const struct verify_search *search)
{
    const struct sim_timing timing = {.kind = SIM_TIMING_UNMEASURED};
    for (uint32_t i = 0; i < search->requirement_count; i++) {
        if (verify_timing_applies(timing, &search->requirements[i])) {
            return true;
        }
    }
    return false;
}

uint32_t verify_deciding_timings(const struct scenario *scenario,
                                 const struct sim_requirement *requirement)
{
    bool by_votes = requirement->quantity == SIM_NO_QUORUM && has_fixed_quorum(scenario);
    uint32_t kinds = 0;
    for (struct sim_timing timing = {0}; timing.kind < SIM_TIMING_KINDS; timing.kind++) {
        bool decides = by_votes ? sim_timing_is_about_restarts(timing)
                                : verify_timing_applies(timing, requirement);
        kinds |= (uint32_t)decides << timing.kind;
    }
    return kinds;
}

bool verify_timings_init(struct verify_timings *ret, const struct scenario *scenario,
                         const struct verify_space_options *options,
                         const struct verify_search *search, char **reterr_why)
{
    *ret = (struct verify_timings){
        .search = *search,
        .scenario = scenario,
        .options = *options,
        .passes = xcalloc(FIXED_PASSES + scenario->node_count, sizeof *ret->passes)};
    ret->search.space = &ret->passes[0].space;
    bool ok = add_pass(ret, scenario, options, reterr_why) &&
              add_slower(ret, scenario, *options, SIM_TIMING_SLOW, reterr_why) &&
              add_overlaps(ret, scenario, *options, reterr_why) &&
              (!needs_measurements(search) ||
               add_slower(ret, scenario, *options, SIM_TIMING_UNMEASURED, reterr_why));
    if (!ok) {
        verify_timings_done(ret);
    }
    return ok;
}

void verify_timings_done(struct verify_timings *timings)
{
    for (uint32_t i = 0; i < timings->count; i++) {
        verify_space_done(&timings->passes[i].space);
        free(timings->passes[i].findings);
    }
    free(timings->passes);
    *timings = (struct verify_timings){0};
}

/* Further timings try several faults at once only where a requirement is about those. */
static struct verify_search search_of(const struct verify_timings *timings, uint32_t pass)
{
    struct verify_search search = timings->search;
    uint32_t required = 1;
    search.space = &timings->passes[pass].space;
    struct sim_timing timing = search.space->base.timing;
    for (uint32_t i = 0; timing.kind != SIM_TIMING_STRAGGLER && i < search.requirement_count; i++) {
        if (verify_timing_applies(timing, &search.requirements[i])) {
            required = MAX(required, verify_required_faults(&search, i));
        }
    }
    search.faults = pass == 0 ? search.faults : MIN(search.faults, required);
    return search;
}

struct progress {
    const struct verify_search *search;
    uint64_t done, later; /* runs so far, and an estimate for the passes to come */
};

static void report(void *ctx, const struct verify_row *row, uint64_t done, uint64_t total)
{
    struct progress *progress = ctx;
    uint64_t left = (total > done ? total - done : 0) + progress->later;
    progress->done++;
    progress->search->report(progress->search->ctx, row, progress->done, progress->done + left);
}

static uint64_t runs_of(struct verify_search search)
{
    return (search.space->plain.size + search.budget * (search.faults - 1)) / MAX(search.shards, 1);
}

int verify_timings_run(struct verify_timings *timings, char **reterr_why)
{
    struct progress progress = {.search = &timings->search};
    for (uint32_t i = 0; i < timings->count; i++) {
        progress.later += runs_of(search_of(timings, i));
    }
    for (uint32_t i = 0; i < timings->count; i++) {
        struct verify_pass *pass = &timings->passes[i];
        struct verify_search search = search_of(timings, i);
        progress.later -= runs_of(search);
        search.ctx = &progress;
        search.report = search.report != NULL ? report : NULL;
        free(pass->findings);
        pass->findings = verify_findings_new(&pass->space);
        int rc = verify_search_run(&search, pass->findings, reterr_why);
        if (rc != 0) {
            return rc;
        }
    }
    return 0;
}

bool verify_timings_have_all_pairs(const struct verify_timings *timings)
{
    for (uint32_t i = 0; i < timings->count; i++) {
        struct verify_search search = search_of(timings, i);
        if (search.faults > 1 &&
            !verify_search_has_all_pairs(&search, timings->passes[i].findings)) {
            return false;
        }
    }
    return true;
}

struct verify_pass *verify_timings_worst_group(const struct verify_timings *timings,
                                               enum verify_harm harm, enum verify_cause cause)
{
    struct verify_pass *worst = NULL;
    const struct verify_result *result = NULL;
    for (uint32_t i = 0; i < timings->count; i++) {
        struct verify_pass *pass = &timings->passes[i];
        const struct verify_group *group = &pass->findings->groups[0][harm][cause];
        struct sim_timing timing = pass->space.base.timing;
        bool counts = sim_timing_is_realistic(timing) ||
                      (sim_timing_is_for_quorum(timing) && harm == VERIFY_QUORUM && worst == NULL);
        if (counts && group->count > 0 &&
            (result == NULL || verify_compare(&group->worst, result) > 0)) {
            worst = pass;
            result = &group->worst;
        }
    }
    return worst;
}

struct verify_pass *verify_timings_worst_value(const struct verify_timings *timings,
                                               uint32_t requirement)
{
    struct verify_pass *worst = &timings->passes[0];
    for (uint32_t i = 1; i < timings->count; i++) {
        struct verify_pass *pass = &timings->passes[i];
        struct sim_timing timing = pass->space.base.timing;
        int64_t value = worst->findings->extremes[requirement].value;
        if (pass->findings->extremes[requirement].value > value &&
            (sim_timing_is_realistic(timing) || (sim_timing_is_for_quorum(timing) && value <= 0))) {
            worst = pass;
        }
    }
    return worst;
}
