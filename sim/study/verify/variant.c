/* See variant.h. */
#include "sim/study/verify/variant.h"

#include "core/driver/turn.h"
#include "core/util/alloc.h"

#include <stdlib.h>
#include <sys/param.h>

static const struct scenario_when never = {.at = SIM_NEVER, .node = CAU_NO_NODE};
static const struct scenario_expect no_expectation = {
    .exit = -1, .notes = UINT32_MAX, .max_duration = SIM_NEVER, .restarts = -1};

static void clear_rate(struct verify_base *base, double *probability)
{
    base->removed_faults |= *probability > 0;
    *probability = 0;
}

static void clear_rates(struct verify_base *base)
{
    struct scenario *s = &base->scenario;
    clear_rate(base, &s->message_loss);
    clear_rate(base, &s->pre.failure);
    clear_rate(base, &s->post.failure);
    clear_rate(base, &s->gate.failure);
    for (enum scenario_bad_kind kind = 0; kind < BAD_KINDS; kind++) {
        clear_rate(base, &s->bad_updates.rates[kind]);
    }
    for (uint32_t i = 0; i < s->node_count; i++) {
        clear_rate(base, &s->nodes[i].soft_reboot_failure);
    }
    for (uint32_t i = 0; i < s->plugin_count; i++) {
        clear_rate(base, &s->plugins[i].scan_failure);
    }
    for (uint32_t i = 0; i < s->update_count; i++) {
        clear_rate(base, &s->updates[i].failure);
        clear_rate(base, &s->updates[i].stage_failure);
    }
}

static void make_lists(struct verify_base *base)
{
    const struct scenario *s = &base->scenario;
    uint32_t most = MAX(MAX(s->node_count, s->site_count), s->service_count), used = 0;
    base->indexes = xcalloc(most, sizeof *base->indexes);
    for (uint32_t i = 0; i < most; i++) {
        base->indexes[i] = i;
    }
    base->site_nodes = xcalloc(s->node_count, sizeof *base->site_nodes);
    base->site_first = xcalloc(s->site_count + 1, sizeof *base->site_first);
    for (uint32_t site = 0; site < s->site_count; site++) {
        for (uint32_t node = 0; node < s->node_count; node++) {
            if (s->nodes[node].site == site) {
                base->site_nodes[used++] = node;
            }
        }
        base->site_first[site + 1] = used;
    }
}

void verify_base_init(struct verify_base *ret, const struct scenario *scenario,
                      struct sim_timing timing)
{
    struct scenario *s = &ret->scenario;
    *ret = (struct verify_base){.timing = timing};
    sim_view_init(s, scenario);
    sim_timing_apply(s, timing);
    struct scenario_coordinator *coordinator = &s->coordinators[0];
    coordinator->start = coordinator->start == SIM_NEVER ? 0 : coordinator->start;
    coordinator->when = never;
    s->coordinator_count = 1;
    s->expect = s->expect_heap = s->expect_simgrid = no_expectation;
    s->fault_count = s->request_count = 0;
    s->trace.given = s->platform.given = false; /* so that a saved case replays as it was found */
    s->assumed = NULL;
    s->options.policy.step = coordinator->options.policy.step = false;
    ret->removed_faults = scenario->fault_count > 0 || scenario->request_count > 0;
    clear_rates(ret);
    make_lists(ret);
}

void verify_base_done(struct verify_base *base)
{
    sim_view_done(&base->scenario);
    free(base->indexes);
    free(base->site_nodes);
    free(base->site_first);
}

/* `delay` after the fault. */
static struct scenario_when when_of(const struct verify_variant *variant,
                                    const struct verify_fault *fault, sim_nsec delay)
{
    const struct verify_when *when = &fault->when;
    if (!variant->anchored || when->node == CAU_NO_NODE || cau_final(when->state)) {
        return (struct scenario_when){.at = when->at + delay, .node = CAU_NO_NODE};
    }
    return (struct scenario_when){.at = SIM_NEVER,
                                  .node = when->node,
                                  .state = when->state,
                                  .after = when->at + delay - when->since};
}

static struct scenario_fault *add_entry(struct verify_variant *variant,
                                        const struct verify_fault *fault,
                                        enum scenario_fault_kind kind)
{
    struct scenario_fault *entry = &variant->faults[variant->scenario.fault_count++];
    uint32_t traits = scenario_fault_traits[kind];
    *entry = (struct scenario_fault){
        .kind = kind,
        .when = when_of(variant, fault, 0),
        .coordinator = traits & HITS_COORDINATOR ? variant->scenario.coordinator_count - 1 : 0,
        .part = CAU_TURN_WHOLE,
        .fails_after = SIM_NEVER,
        .repair = {.law = LAW_FIXED, .a = traits & UNTIL_REPAIR ? fault->lasts : SIM_NEVER},
        .lasts = {.law = LAW_FIXED, .a = traits & UNTIL_LASTS ? fault->lasts : SIM_NEVER}};
    if (traits & HITS_NODE) {
        entry->nodes = &variant->base->indexes[fault->target];
        entry->node_count = 1;
    } else if (traits & HITS_SIDE) {
        entry->sites = &variant->base->indexes[fault->target];
        entry->site_count = 1;
    }
    return entry;
}

static bool has_witness_at_a_site(const struct scenario *scenario)
{
    return scenario->quorum.device != CAU_QUORUM_DEVICE_NONE &&
           scenario->witness_site != CAU_NO_NODE;
}

static void add_site_power(struct verify_variant *variant, const struct verify_fault *fault)
{
    const struct verify_base *base = variant->base;
    struct scenario_fault *entry = add_entry(variant, fault, FAULT_CRASH);
    entry->with_site = true;
    entry->nodes = &base->site_nodes[base->site_first[fault->target]];
    entry->node_count = base->site_first[fault->target + 1] - base->site_first[fault->target];
    if (has_witness_at_a_site(&base->scenario) && base->scenario.witness_site == fault->target) {
        add_entry(variant, fault, FAULT_WITNESS_LOST);
    }
}

static void add_failed_operation(struct verify_variant *variant, const struct verify_fault *fault)
{
    const struct verify_base *base = variant->base;
    struct scenario_fault *entry = add_entry(variant, fault, verify_kinds[fault->kind].entry);
    entry->services = &base->indexes[fault->detail];
    entry->service_count = 1;
    if (fault->kind == VERIFY_FAILED_MONITOR &&
        base->scenario.services[fault->detail].role_count == 1) {
        entry->nodes = base->indexes;
        entry->node_count = base->scenario.node_count;
    }
}

static void add_successor(struct verify_variant *variant, const struct verify_fault *fault)
{
    static char names[VERIFY_FAULTS_MAX][sizeof "successor1"] = {"successor1", "successor2",
                                                                 "successor3"};
    uint32_t last = variant->scenario.coordinator_count - 1;
    struct scenario_coordinator *next = &variant->coordinators[last + 1];
    variant->scenario.coordinator_count++;
    *next = variant->coordinators[last];
    next->name = names[last];
    next->when = when_of(variant, fault, fault->lasts);
    next->start = next->when.at;
    next->when.at = SIM_NEVER;
    next->resumes = fault->detail == VERIFY_BY_JOURNAL;
    next->predecessor = next->resumes ? last : CAU_NO_NODE;
    if (!next->resumes) {
        next->takeover = fault->detail == VERIFY_AT_ONCE ? CAU_TAKEOVER_NOW : CAU_TAKEOVER_EXPIRED;
    }
}

static void add_stop(struct verify_variant *variant, const struct verify_fault *fault)
{
    struct scenario *s = &variant->scenario;
    struct scenario_when when = when_of(variant, fault, 0);
    sim_nsec at = when.at;
    when.at = SIM_NEVER;
    s->requests[s->request_count++] = (struct scenario_request){at, when, CAU_REQUEST_STOP};
}

static void change_update(struct verify_variant *variant, const struct verify_fault *fault)
{
    struct scenario *s = &variant->scenario;
    if (s->updates == variant->base->scenario.updates) {
        s->updates = xmemdup(s->updates, s->update_count, sizeof *s->updates);
    }
    struct scenario_update *update = &s->updates[fault->target];
    if (fault->kind == VERIFY_UPDATE_KILLS) {
        update->fate = FATE_KILLS;
    } else if (fault->kind == VERIFY_UPDATE_CRASHES) {
        update->fate = FATE_CRASHES;
    } else if (fault->kind == VERIFY_UPDATE_FAILS && fault->detail == 0) {
        update->fate = FATE_FAILS;
    } else if (fault->kind == VERIFY_UPDATE_FAILS) {
        update->failures += fault->detail;
    } else {
        uint32_t *breaks = xcalloc(update->break_count + 1, sizeof *breaks), count = 0, slot = 0;
        for (uint32_t i = 0; i < update->break_count; i++) {
            breaks[count] = update->breaks[i];
            count += update->breaks[i] != fault->detail;
        }
        breaks[count++] = fault->detail;
        while (variant->breaks[slot] != NULL) {
            slot++;
        }
        update->breaks = variant->breaks[slot] = breaks;
        update->break_count = count;
    }
}

static void add(struct verify_variant *variant, const struct verify_fault *fault)
{
    if (verify_kinds[fault->kind].cause == VERIFY_BY_UPDATE) {
        change_update(variant, fault);
    } else if (fault->kind == VERIFY_SITE_POWER) {
        add_site_power(variant, fault);
    } else if (verify_fails_operation(fault->kind)) {
        add_failed_operation(variant, fault);
    } else if (fault->kind == VERIFY_STOP) {
        add_stop(variant, fault);
    } else {
        add_entry(variant, fault, verify_kinds[fault->kind].entry);
    }
    if (verify_successor_of(fault) != VERIFY_NOBODY) {
        add_successor(variant, fault);
    }
}

static uint32_t spare_count(const struct verify_variant *variant)
{
    return has_witness_at_a_site(&variant->scenario) ? 2 : 1;
}

/* Entries that do nothing: the faults from `first_spare` on, the last request, and the spare
 * coordinator. */
static void clear_spares(struct verify_variant *variant)
{
    struct scenario *s = &variant->scenario;
    for (uint32_t i = 0; i < spare_count(variant); i++) {
        variant->faults[variant->first_spare + i] = (struct scenario_fault){.when = never};
    }
    s->requests[s->request_count - 1] =
        (struct scenario_request){SIM_NEVER, never, CAU_REQUEST_STOP};
    if (variant->has_spare_coordinator) {
        s->coordinators[s->coordinator_count - 1] = s->coordinators[0];
        s->coordinators[s->coordinator_count - 1].start = SIM_NEVER;
    }
}

void verify_variant_init(struct verify_variant *ret, const struct verify_base *base,
                         const struct verify_placement *placement, enum verify_form form)
{
    struct scenario *s = &ret->scenario;
    *ret = (struct verify_variant){.scenario = base->scenario,
                                   .base = base,
                                   .coordinators = {base->scenario.coordinators[0]},
                                   .anchored = form == VERIFY_BY_STATE};
    s->faults = ret->faults;
    s->coordinators = ret->coordinators;
    s->requests = ret->requests;
    uint32_t count = placement->count - (form == VERIFY_WITH_SPARE);
    for (uint32_t i = 0; i < count; i++) {
        if (form != VERIFY_NO_RUN || !verify_kinds[placement->faults[i].kind].needs_run) {
            add(ret, &placement->faults[i]);
        }
    }
    if (form == VERIFY_NO_RUN) {
        ret->coordinators[0].start = SIM_NEVER;
    } else if (form == VERIFY_WITH_SPARE) {
        ret->first_spare = s->fault_count;
        s->fault_count += spare_count(ret);
        s->request_count++;
        ret->has_spare_coordinator = verify_needs_spare_coordinator(placement);
        s->coordinator_count += ret->has_spare_coordinator;
        clear_spares(ret);
    }
}

void verify_variant_done(struct verify_variant *variant)
{
    if (variant->scenario.updates != variant->base->scenario.updates) {
        free(variant->scenario.updates);
    }
    for (uint32_t i = 0; i < VERIFY_FAULTS_MAX; i++) {
        free(variant->breaks[i]);
    }
}

/* Writes the fault into the spare entries. Returns the end of those that it uses. */
static uint32_t fill_spares(struct verify_variant *variant, const struct verify_fault *fault)
{
    struct scenario *s = &variant->scenario;
    uint32_t faults = s->fault_count, requests = s->request_count;
    uint32_t coordinators = s->coordinator_count;
    clear_spares(variant);
    s->fault_count = variant->first_spare;
    s->request_count--;
    s->coordinator_count -= variant->has_spare_coordinator;
    add(variant, fault);
    uint32_t end = s->fault_count;
    s->fault_count = faults;
    s->request_count = requests;
    s->coordinator_count = coordinators;
    return end;
}

void verify_variant_inject(struct verify_variant *variant, struct sim_play *play,
                           const struct verify_fault *fault)
{
    struct sim_world *world = sim_play_world(play);
    uint32_t end = fill_spares(variant, fault);
    for (uint32_t i = variant->first_spare; i < end; i++) {
        sim_world_schedule_fault(world, i);
    }
    sim_world_schedule_request(world, variant->scenario.request_count - 1);
    if (verify_successor_of(fault) != VERIFY_NOBODY) {
        sim_play_schedule_start(play, variant->scenario.coordinator_count - 1);
    }
}

void verify_variant_extend(struct verify_variant *variant, struct sim_world *world,
                           const struct verify_fault *fault, sim_nsec shift)
{
    struct verify_fault shifted = *fault;
    shifted.when.at -= shift;
    uint32_t end = fill_spares(variant, &shifted);
    for (uint32_t i = variant->first_spare; i < end; i++) {
        sim_world_extend_fault(
            world, i, fault->lasts == SIM_NEVER ? SIM_NEVER : shifted.when.at + fault->lasts);
    }
}
