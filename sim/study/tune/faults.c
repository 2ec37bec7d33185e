/* See faults.h. Most placements cost nothing, and most bad policies fail early. So the check stops
 * at the first new loss, and searches the present policy only for faults that cost something. */
#include "sim/study/tune/faults.h"

#include "core/util/owned.h"
#include "sim/study/pool.h"
#include "sim/study/verify/describe.h"

#include <stdio.h>

/* Downtime beyond a failover that is no loss. For the present policy it is that of `verify`. A
 * candidate gets more, since in another order of nodes a role may well move once or twice more. */
#define PRESENT_SLACK   (30 * VERIFY_SECOND)
#define CANDIDATE_SLACK (120 * VERIFY_SECOND)

/* Budgets, in placements times nodes, since the cost of a run grows with its nodes. Faults of
 * nodes, sites, the witness and the coordinator each get a share. */
#define BRIEF    30000u
#define QUICK    60000u
#define THOROUGH 400000u
#define SHARES   4u

#define QUICK_KINDS                                                                                \
    (1u << VERIFY_CRASH | 1u << VERIFY_SITE_POWER | 1u << VERIFY_SITE_LINK |                       \
     1u << VERIFY_WITNESS_LOST | 1u << VERIFY_UPDATE_FAILS | 1u << VERIFY_UPDATE_KILLS |           \
     1u << VERIFY_UPDATE_BREAKS)

#define QUICK_FRACTION 20u /* those kinds, if permanent, are about one in so many placements */

static const struct verify_search singles = {.faults = 1};

enum loss { NO_LOSS, FOR_A_WHILE, FOR_GOOD };

/* A list of losses has one for each service, and then one for each enum tune_risk. */
static uint32_t loss_count(const struct scenario *scenario)
{
    return scenario->service_count + TUNE_RISKS;
}

static bool init(struct tune_faults *ret, const struct scenario *present,
                 struct verify_space_options options, char **reterr_why)
{
    *ret = (struct tune_faults){0};
    if (!verify_timings_init(&ret->present, present, &options, &singles, reterr_why)) {
        return false;
    }
    verify_costs_init(&ret->index, &ret->present.search.space->catalog);
    size_t count = (size_t)ret->index.count * ret->present.count;
    ret->next = xcalloc(count, sizeof *ret->next);
    ret->losses = xcalloc(count, loss_count(present));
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
    verify_timings_done(&faults->present);
    free(faults->index.list);
    free(faults->next);
    free(faults->losses);
}

/* Raises `losses` to what the placement costs. Returns false if it breaks an invariant. */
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
        uint8_t loss = down == SIM_NEVER ? FOR_GOOD : is_outage ? FOR_A_WHILE : NO_LOSS;
        losses[i] = loss > losses[i] ? loss : losses[i];
    }
    if (measures.stale && sim_timing_is_realistic(space->base.timing)) {
        losses[services + TUNE_WRITES] = FOR_GOOD;
    }
    free(measures.down);
    return measures.violation[0] == '\0';
}

/* Finds the placement with that number, unless `stride` skips it. Each fault skips other moments,
 * so that together they cover the run. */
static bool find(struct verify_space *space, uint64_t number, uint64_t stride,
                 struct verify_placement *ret)
{
    uint32_t fault, moment;
    verify_space_split(space, number, &fault, &moment);
    return (moment == UINT32_MAX || (moment + fault) % stride == 0) &&
           verify_space_find(space, (struct verify_id){number, 1}, ret);
}

/* The stride at which so many faults fit into their share of the budget. */
static uint64_t stride_for(const struct verify_space *space, uint64_t faults, uint64_t budget)
{
    uint64_t nodes = space->base.scenario.node_count;
    return space->plain.size * nodes <= budget
               ? 1
               : 1 + faults * space->plain.moments.count * nodes / (budget / SHARES);
}

static const struct verify_fault *fault_of(const struct verify_space *space, uint64_t number)
{
    uint32_t fault, moment;
    verify_space_split(space, number, &fault, &moment);
    return &space->catalog.faults[fault];
}

/* Does this fault cause that loss with the present policy too, at some moment? */
static bool is_known_in(struct tune_faults *faults, uint32_t pass, const struct verify_fault *fault,
                        uint32_t what, uint8_t loss)
{
    struct verify_space *space = &faults->present.passes[pass].space;
    const struct verify_fault_cost *entry = verify_costs_find(&faults->index, fault);
    if (entry == NULL) {
        return false;
    }
    size_t index = (size_t)pass * faults->index.count + (size_t)(entry - faults->index.list);
    uint8_t *known = &faults->losses[index * loss_count(&space->base.scenario)];
    uint64_t stride = stride_for(space, space->catalog.duration_count, THOROUGH);
    while (known[what] < loss && faults->next[index] < space->plain.size) {
        uint64_t number = faults->next[index]++;
        const struct verify_fault *other = fault_of(space, number);
        struct verify_placement placement;
        if (verify_is_same_fault(other, fault) && find(space, number, stride, &placement)) {
            run(space, &placement, PRESENT_SLACK, known);
        }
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
        cau_text_say(&text, "`caucus verify` finds a bug in Caucus");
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

/* Calls `visit` for the placements that fit into the budget, until it returns false. Returns their
 * number. It visits only one of so many `parts`, which are consecutive. */
static uint64_t visit_placements(struct verify_space *space, uint64_t budget, uint32_t part,
                                 uint32_t parts,
                                 bool (*visit)(void *ctx, struct verify_space *space,
                                               const struct verify_placement *placement),
                                 void *ctx)
{
    uint64_t by_cause[VERIFY_CAUSES] = {0}, tried = 0;
    bool more = true;
    for (uint32_t i = space->catalog.timeless; i < space->catalog.count; i++) {
        by_cause[verify_kinds[space->catalog.faults[i].kind].cause]++;
    }
    uint64_t end = space->plain.size * (part + 1) / parts;
    for (uint64_t number = space->plain.size * part / parts; more && number < end; number++) {
        uint64_t alike = by_cause[verify_kinds[fault_of(space, number)->kind].cause];
        struct verify_placement placement;
        if (find(space, number, stride_for(space, alike, budget), &placement)) {
            more = visit(ctx, space, &placement);
            tried++;
        }
    }
    return tried;
}

struct first_loss {
    struct tune_faults *faults;
    char *why;
};

static bool seek_first_loss(void *ctx, struct verify_space *space,
                            const struct verify_placement *placement)
{
    struct first_loss *first = ctx;
    first->why = check_placement(first->faults, space, placement);
    if (first->faults->on_run != NULL) {
        first->faults->on_run(first->faults->ctx);
    }
    return first->why == NULL;
}

static char *check_timing(struct tune_faults *faults, struct verify_space *space, uint64_t budget)
{
    struct first_loss first = {.faults = faults};
    faults->tried = visit_placements(space, budget, 0, 1, seek_first_loss, &first);
    faults->total = space->plain.size;
    return first.why;
}

uint64_t tune_faults_estimate(const struct tune_faults *faults, enum tune_check check)
{
    const struct verify_space *space = faults->present.search.space;
    uint64_t budget = (check == TUNE_QUICK ? QUICK : THOROUGH) / space->base.scenario.node_count;
    uint64_t size = space->plain.size / (check == TUNE_THOROUGH ? 1 : QUICK_FRACTION);
    return (size < budget ? size : budget) *
           (check == TUNE_RETIMED ? faults->present.count - 1 : 1);
}

char *tune_faults_check(struct tune_faults *faults, const struct scenario *candidate,
                        enum tune_check check)
{
    bool thorough = check == TUNE_THOROUGH;
    struct verify_space_options options = {.seed = faults->present.search.space->judge.seed,
                                           .kinds = thorough ? VERIFY_ALL_KINDS : QUICK_KINDS,
                                           .permanent = !thorough};
    struct verify_timings timings;
    char *why = NULL;
    if (!verify_timings_init(&timings, candidate, &options, &singles, &why)) {
        return why;
    }
    if (check != TUNE_RETIMED) {
        why = check_timing(faults, timings.search.space, thorough ? THOROUGH : QUICK);
    }
    for (uint32_t i = 1; check == TUNE_RETIMED && i < timings.count && why == NULL; i++) {
        why = check_timing(faults, &timings.passes[i].space, THOROUGH);
    }
    verify_timings_done(&timings);
    return why;
}

/* ---- two policies side by side ---- */

#define PARTS           8u /* of each timing; each is a task of the pool */
#define DESCRIPTION_MAX 512u

/* The result of one part. */
struct part_risks {
    uint64_t tried;
    bool defect;
    char found[TUNE_RISKS][DESCRIPTION_MAX]; /* "": none */
};

struct risk_search {
    struct tune_faults *faults, *other;
    uint32_t handed_out;
    struct part_risks *parts;   /* by timing and part */
    struct part_risks *current; /* in a worker */
};

static bool seek_new_risks(void *ctx, struct verify_space *space,
                           const struct verify_placement *placement)
{
    const struct risk_search *search = ctx;
    struct part_risks *risks = search->current;
    const struct scenario *scenario = &space->base.scenario;
    CAU_OWNED uint8_t *losses = xcalloc(loss_count(scenario), 1);
    risks->defect |= !run(space, placement, CANDIDATE_SLACK, losses);
    for (enum tune_risk risk = 0; risk < TUNE_RISKS; risk++) {
        if (*risks->found[risk] == '\0' && losses[scenario->service_count + risk] > NO_LOSS &&
            !has_risk(search->other, placement->faults, risk)) {
            CAU_TEXT(text);
            verify_describe_faults(
                &text, scenario,
                &(struct verify_result){.placement = *placement, .timing = space->base.timing});
            snprintf(risks->found[risk], DESCRIPTION_MAX, "%s", text.data);
        }
    }
    return !risks->defect;
}

static bool next_part(void *ctx, struct sim_task *ret)
{
    struct risk_search *search = ctx;
    return sim_task_cut(ret, 1, &search->handed_out, search->faults->present.count * PARTS);
}

static bool search_part(void *ctx, uint32_t cell, uint64_t part, void *row)
{
    struct risk_search *search = ctx;
    struct part_risks risks = {0};
    (void)cell;
    search->current = &risks;
    risks.tried = visit_placements(&search->faults->present.passes[part / PARTS].space, BRIEF,
                                   (uint32_t)(part % PARTS), PARTS, seek_new_risks, search);
    search->current = NULL;
    memcpy(row, &risks, sizeof risks);
    return true;
}

static bool store_part(void *ctx, uint32_t cell, uint64_t part, const void *row, char **reterr_why)
{
    struct risk_search *search = ctx;
    (void)cell;
    (void)reterr_why;
    if (row != NULL) {
        memcpy(&search->parts[part], row, sizeof *search->parts);
    } else {
        search->parts[part].defect = true;
    }
    return true;
}

int tune_faults_find_new(struct tune_faults *faults, struct tune_faults *other,
                         const struct sim_estimate_options *options, char *ret[TUNE_RISKS],
                         char **reterr_why)
{
    uint32_t count = faults->present.count * PARTS;
    CAU_OWNED struct part_risks *parts = xcalloc(count, sizeof *parts);
    struct risk_search search = {.faults = faults, .other = other, .parts = parts};
    const struct sim_pool pool = {.ctx = &search,
                                  .jobs = options->jobs,
                                  .row_size = sizeof *parts,
                                  .stop = options->stop,
                                  .next = next_part,
                                  .make = search_part,
                                  .took = store_part};
    int rc = sim_pool_run(&pool, reterr_why);
    faults->tried = 0;
    for (uint32_t i = 0; i < count; i++) {
        faults->tried += parts[i].tried;
        faults->defect |= parts[i].defect;
        for (enum tune_risk risk = 0; risk < TUNE_RISKS; risk++) {
            if (ret[risk] == NULL && *parts[i].found[risk] != '\0') {
                ret[risk] = xstrdup(parts[i].found[risk]);
            }
        }
    }
    return rc;
}
