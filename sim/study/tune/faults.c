/* See faults.h. Most placements cost nothing, and most bad policies fail early. So the check stops
 * at the first new loss, and searches the present policy only for faults that cost something. */
#include "sim/study/tune/faults.h"

#include "core/util/owned.h"
#include "core/util/pages.h"
#include "sim/study/tune/placements.h"
#include "sim/study/verify/describe.h"

#include <stdatomic.h>

/* Downtime beyond a failover that is no loss. For the present policy it is that of `verify`. A
 * candidate gets more, since in another order of nodes a role may well move once or twice more. */
#define PRESENT_SLACK   (30 * VERIFY_SECOND)
#define CANDIDATE_SLACK (120 * VERIFY_SECOND)

/* Budgets, in placements times nodes, since the cost of a run grows with its nodes. */
#define BRIEF    30000u
#define QUICK    60000u
#define THOROUGH 400000u

#define QUICK_KINDS                                                                                \
    (1u << VERIFY_CRASH | 1u << VERIFY_SITE_POWER | 1u << VERIFY_SITE_LINK |                       \
     1u << VERIFY_WITNESS_LOST | 1u << VERIFY_UPDATE_FAILS | 1u << VERIFY_UPDATE_KILLS |           \
     1u << VERIFY_UPDATE_BREAKS)

#define QUICK_FRACTION 20u /* those kinds, if permanent, are about one in so many placements */

#define DEFECT_MESSAGE "`caucus verify` finds a bug in Caucus"

static const struct verify_search singles = {.faults = 1};

/* A worse loss has all bits of a lesser one, so that processes can add theirs to the same list. */
enum loss { NO_LOSS = 0, FOR_A_WHILE = 1, FOR_GOOD = 3 };

_Static_assert(TUNE_RISKS <= TUNE_FINDINGS, "a sweep finds each risk");

/* A list of losses has one for each service, and then one for each enum tune_risk. */
static uint32_t loss_count(const struct scenario *scenario)
{
    return scenario->service_count + TUNE_RISKS;
}

static size_t shared_size(const struct tune_faults *faults)
{
    size_t entry = sizeof *faults->next + loss_count(faults->present.scenario);
    return (size_t)faults->index.count * faults->present.count * entry + 1;
}

static bool init(struct tune_faults *ret, const struct scenario *present,
                 struct verify_space_options options, char **reterr_why)
{
    *ret = (struct tune_faults){0};
    if (!verify_timings_init(&ret->present, present, &options, &singles, reterr_why)) {
        return false;
    }
    verify_costs_init(&ret->index, &ret->present.search.space->catalog);
    ret->next = cau_pages_new_shared(shared_size(ret));
    ret->losses = (_Atomic uint8_t *)(ret->next + (size_t)ret->index.count * ret->present.count);
    return true;
}

bool tune_faults_init(struct tune_faults *ret, const struct scenario *present, uint64_t seed,
                      char **reterr_why)
{
    const struct verify_space_options options = {.seed = seed, .kinds = VERIFY_ALL_KINDS};
    return init(ret, present, options, reterr_why);
}

bool tune_faults_init_quick(struct tune_faults *ret, const struct scenario *present, uint64_t seed,
                            char **reterr_why)
{
    const struct verify_space_options options = {
        .seed = seed, .kinds = QUICK_KINDS, .permanent = true};
    return init(ret, present, options, reterr_why);
}

void tune_faults_done(struct tune_faults *faults)
{
    if (faults->next != NULL) {
        cau_pages_free_shared((void *)faults->next, shared_size(faults));
    }
    verify_timings_done(&faults->present);
    free(faults->index.list);
}

/* Sets `losses`, which is all zero, to what the placement costs. Returns false if it breaks an
 * invariant. */
static bool run(struct verify_space *space, const struct verify_placement *placement,
                sim_nsec slack, uint8_t *losses)
{
    const struct verify_judge *judge = &space->judge;
    uint32_t services = space->base.scenario.service_count;
    struct verify_measures measures;
    uint64_t extensions;
    verify_space_run(space, placement, &measures, &extensions);
    for (uint32_t i = sim_timing_is_for_quorum(space->base.timing) ? services : 0; i <= services;
         i++) {
        sim_nsec down = i < services ? measures.down[i] : measures.no_quorum;
        bool is_outage =
            i < services ? down - judge->planned.down[i] > judge->failover[i] + slack : down > 0;
        losses[i] = down == SIM_NEVER ? FOR_GOOD : is_outage ? FOR_A_WHILE : NO_LOSS;
    }
    if (measures.stale && sim_timing_is_realistic(space->base.timing)) {
        losses[services + TUNE_WRITES] = FOR_GOOD;
    }
    free(measures.down);
    return measures.violation[0] == '\0';
}

static const struct verify_fault *fault_of(const struct verify_space *space, uint64_t number)
{
    uint32_t fault, moment;
    verify_space_split(space, number, &fault, &moment);
    return &space->catalog.faults[fault];
}

static void add_losses(struct verify_space *space, const struct verify_placement *placement,
                       _Atomic uint8_t *known)
{
    uint32_t count = loss_count(&space->base.scenario);
    CAU_OWNED uint8_t *losses = xcalloc(count, 1);
    run(space, placement, PRESENT_SLACK, losses);
    for (uint32_t i = 0; i < count; i++) {
        atomic_fetch_or(&known[i], losses[i]);
    }
}

/* Does this fault cause that loss with the present policy too, at some moment? Workers may search
 * the same fault at once. That only repeats runs, since each adds its losses before it advances. */
static bool is_known_in(struct tune_faults *faults, uint32_t pass, const struct verify_fault *fault,
                        uint32_t what, uint8_t loss)
{
    struct verify_space *space = &faults->present.passes[pass].space;
    const struct verify_fault_cost *entry = verify_costs_find(&faults->index, fault);
    if (entry == NULL) {
        return false;
    }
    size_t index = (size_t)pass * faults->index.count + (size_t)(entry - faults->index.list);
    _Atomic uint8_t *known = &faults->losses[index * loss_count(&space->base.scenario)];
    uint64_t stride = tune_stride_for(space, space->catalog.duration_count, THOROUGH);
    for (uint64_t number = faults->next[index]; known[what] < loss && number < space->plain.size;) {
        struct verify_placement placement;
        if (verify_is_same_fault(fault_of(space, number), fault) &&
            tune_find_placement(space, number, stride, &placement)) {
            add_losses(space, &placement, known);
        }
        uint64_t reached = faults->next[index];
        number = reached > number ? reached : number + 1;
        faults->next[index] = number;
    }
    return known[what] >= loss;
}

/* A loss in the typical timing is not excused by one that needs another timing. */
static bool is_known(struct tune_faults *faults, struct sim_timing timing,
                     const struct verify_fault *fault, uint32_t what, uint8_t loss)
{
    uint32_t passes = timing.kind == SIM_TIMING_TYPICAL ? 1 : faults->present.count;
    for (uint32_t pass = 0; pass < passes; pass++) {
        if (is_known_in(faults, pass, fault, what, loss)) {
            return true;
        }
    }
    return false;
}

static bool are_drained_together(const struct scenario *scenario, uint32_t a, uint32_t b)
{
    const struct scenario_service *x = &scenario->services[a], *y = &scenario->services[b];
    return x->role_count == 1 && y->role_count == 1 &&
           scenario->roles[x->roles[0]].node == scenario->roles[y->roles[0]].node;
}

/* Does this kind of fault, on any node, already cause a temporary outage of a service from the same
 * node? Any change of the order shuffles which of them a drain moves to which node. */
static bool is_known_elsewhere(struct tune_faults *faults, struct sim_timing timing, uint8_t kind,
                               uint32_t service)
{
    const struct scenario *scenario = &faults->present.search.space->base.scenario;
    for (uint32_t i = 0; verify_kinds[kind].cause == VERIFY_BY_NODE && i < faults->index.count;
         i++) {
        const struct verify_fault *fault = &faults->index.list[i].fault;
        for (uint32_t other = 0; fault->kind == kind && other < scenario->service_count; other++) {
            if (are_drained_together(scenario, service, other) &&
                is_known(faults, timing, fault, other, FOR_A_WHILE)) {
                return true;
            }
        }
    }
    return false;
}

/* Does the policy have this risk already? A promotion depends on which node has the primary, which
 * any change of the order shuffles, so the same kind of fault on another target counts too. */
static bool has_risk(struct tune_faults *faults, const struct verify_fault *fault,
                     enum tune_risk risk)
{
    uint32_t what = faults->present.scenario->service_count + risk;
    /* The last timings have few moments, and are made to show a loss of quorum. */
    for (uint32_t i = 0, count = faults->present.count; i < count; i++) {
        uint32_t pass = risk == TUNE_QUORUM ? count - 1 - i : i;
        if (is_known_in(faults, pass, fault, what, FOR_A_WHILE)) {
            return true;
        }
    }
    for (uint32_t i = 0; risk == TUNE_WRITES && i < faults->index.count; i++) {
        const struct verify_fault *other = &faults->index.list[i].fault;
        if (other->kind == fault->kind && is_known_in(faults, 0, other, what, FOR_A_WHILE)) {
            return true;
        }
    }
    return false;
}

static char *check_placement(struct tune_faults *faults, struct verify_space *space,
                             const struct verify_placement *placement)
{
    const struct scenario *scenario = &space->base.scenario;
    uint32_t quorum = scenario->service_count;
    CAU_OWNED uint8_t *losses = xcalloc(loss_count(scenario), 1);
    CAU_TEXT(text);
    if (!run(space, placement, CANDIDATE_SLACK, losses)) {
        faults->defect = true;
        cau_text_say(&text, DEFECT_MESSAGE);
    }
    bool loses_writes = text.size == 0 && losses[scenario->service_count + TUNE_WRITES] > NO_LOSS &&
                        !has_risk(faults, placement->faults, TUNE_WRITES);
    cau_text_say(&text, loses_writes ? "writes are lost" : "");
    for (uint32_t what = quorum + 1; text.size == 0 && what-- > 0;) {
        if (losses[what] > NO_LOSS &&
            !is_known(faults, space->base.timing, placement->faults, what, losses[what]) &&
            !(losses[what] == FOR_A_WHILE && what != quorum &&
              is_known_elsewhere(faults, space->base.timing, placement->faults->kind, what))) {
            cau_text_printf(
                &text, "%s is %s%s%s", what == quorum ? "quorum" : scenario->services[what].name,
                losses[what] == FOR_GOOD ? "still " : "", what == quorum ? "lost" : "down",
                losses[what] == FOR_GOOD ? " at the end"
                : what == quorum         ? ""
                                         : " for several minutes longer");
        }
    }
    if (text.size == 0) {
        return NULL;
    }
    faults->about_quorum = losses[quorum] > NO_LOSS && !loses_writes && !faults->defect;
    cau_text_say(&text, " if ");
    verify_describe_faults(
        &text, scenario,
        &(struct verify_result){.placement = *placement, .timing = space->base.timing});
    return cau_text_take(&text);
}

static unsigned judge_loss(void *ctx, struct verify_space *space,
                           const struct verify_placement *placement, unsigned wanted)
{
    CAU_OWNED char *why = check_placement(ctx, space, placement);
    (void)wanted;
    return why != NULL;
}

static void report_runs(void *ctx, uint64_t runs)
{
    const struct tune_faults *faults = ctx;
    if (faults->on_runs != NULL) {
        faults->on_runs(faults->ctx, runs);
    }
}

uint64_t tune_faults_estimate(const struct tune_faults *faults, enum tune_check check)
{
    const struct verify_space *space = faults->present.search.space;
    uint64_t budget = (check == TUNE_QUICK ? QUICK : THOROUGH) / space->base.scenario.node_count;
    uint64_t size = space->plain.size / (check == TUNE_THOROUGH ? 1 : QUICK_FRACTION);
    return (size < budget ? size : budget) *
           (check == TUNE_RETIMED ? faults->present.count - 1 : 1);
}

int tune_faults_check(struct tune_faults *faults, const struct sim_estimate_options *options,
                      enum tune_check check, char **ret_loss, char **reterr_why)
{
    bool thorough = check == TUNE_THOROUGH, retimed = check == TUNE_RETIMED;
    const struct verify_space_options space = {.seed = faults->present.search.space->judge.seed,
                                               .kinds = thorough ? VERIFY_ALL_KINDS : QUICK_KINDS,
                                               .permanent = !thorough};
    CAU_AT_END(verify_timings_done) struct verify_timings timings;
    struct tune_swept swept;
    *ret_loss = NULL;
    if (!verify_timings_init(&timings, options->scenario, &space, &singles, ret_loss)) {
        return 0;
    }
    const struct tune_sweep sweep = {.passes = timings.passes + retimed,
                                     .pass_count = retimed ? timings.count - 1 : 1,
                                     .budget = check == TUNE_QUICK ? QUICK : THOROUGH,
                                     .ends_early = true,
                                     .jobs = options->jobs,
                                     .stop = options->stop,
                                     .ctx = faults,
                                     .judge = judge_loss,
                                     .report = report_runs};
    int rc = tune_sweep_run(&sweep, &swept, reterr_why);
    faults->tried = swept.tried;
    faults->total = timings.search.space->plain.size;
    if (rc == 0 && swept.defect) {
        faults->defect = true;
        faults->about_quorum = false;
        *ret_loss = xstrdup(DEFECT_MESSAGE);
    } else if (rc == 0 && swept.first[0].space != NULL) {
        *ret_loss = check_placement(faults, swept.first[0].space, &swept.first[0].placement);
    }
    return rc;
}

/* ---- two policies side by side ---- */

/* `ctx` is the other policy. */
static unsigned judge_risks(void *ctx, struct verify_space *space,
                            const struct verify_placement *placement, unsigned wanted)
{
    const struct scenario *scenario = &space->base.scenario;
    CAU_OWNED uint8_t *losses = xcalloc(loss_count(scenario), 1);
    unsigned found = run(space, placement, CANDIDATE_SLACK, losses) ? 0 : TUNE_DEFECT;
    for (enum tune_risk risk = 0; risk < TUNE_RISKS; risk++) {
        if ((wanted >> risk & 1) != 0 && losses[scenario->service_count + risk] > NO_LOSS &&
            !has_risk(ctx, placement->faults, risk)) {
            found |= 1u << risk;
        }
    }
    return found;
}

int tune_faults_find_new(struct tune_faults *faults, struct tune_faults *other,
                         const struct sim_estimate_options *options, char *ret[TUNE_RISKS],
                         char **reterr_why)
{
    const struct tune_sweep sweep = {.passes = faults->present.passes,
                                     .pass_count = faults->present.count,
                                     .budget = BRIEF,
                                     .jobs = options->jobs,
                                     .stop = options->stop,
                                     .ctx = other,
                                     .judge = judge_risks};
    struct tune_swept swept;
    int rc = tune_sweep_run(&sweep, &swept, reterr_why);
    faults->tried = swept.tried;
    faults->defect |= swept.defect;
    for (enum tune_risk risk = 0; risk < TUNE_RISKS; risk++) {
        const struct verify_space *space = swept.first[risk].space;
        if (space != NULL) {
            CAU_TEXT(text);
            verify_describe_faults(&text, &space->base.scenario,
                                   &(struct verify_result){.placement = swept.first[risk].placement,
                                                           .timing = space->base.timing});
            ret[risk] = cau_text_take(&text);
        }
    }
    return rc;
}
