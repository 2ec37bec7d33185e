/* See findings.h. */
#include "sim/study/verify/findings.h"

#include "core/util/alloc.h"

#include <string.h>
#include <sys/param.h>

size_t verify_findings_size(const struct verify_space *space)
{
    return sizeof(struct verify_findings) +
           ((size_t)space->plain.moments.count + 1) * sizeof(struct verify_effects);
}

struct verify_findings *verify_findings_new(const struct verify_space *space)
{
    struct verify_findings *findings = xcalloc(1, verify_findings_size(space));
    findings->moment_count = space->plain.moments.count;
    for (uint32_t i = 0; i < SIM_REQUIREMENTS_MAX; i++) {
        findings->extremes[i].value = -1;
    }
    return findings;
}

/* Decides ties: fewer faults, then the earlier and the shorter one. */
static bool precedes(struct verify_id a, struct verify_id b)
{
    return a.faults != b.faults ? a.faults < b.faults : a.number < b.number;
}

static void merge_group(struct verify_group *into, const struct verify_group *from)
{
    if (from->count == 0) {
        return;
    }
    int order = into->count == 0 ? 1 : verify_compare(&from->worst, &into->worst);
    if (order > 0 || (order == 0 && precedes(from->id, into->id))) {
        into->id = from->id;
        into->worst = from->worst;
    }
    into->count += from->count;
    into->kinds |= from->kinds;
}

static void merge_defect(struct verify_findings *into, const struct verify_group *from)
{
    uint32_t at = 0;
    while (at < into->defect_count && strcmp(into->defects[at].worst.rule, from->worst.rule) < 0) {
        at++;
    }
    if (at == into->defect_count || strcmp(into->defects[at].worst.rule, from->worst.rule) != 0) {
        if (into->defect_count == VERIFY_DEFECTS_MAX) {
            return;
        }
        memmove(&into->defects[at + 1], &into->defects[at],
                (into->defect_count++ - at) * sizeof into->defects[0]);
        into->defects[at] = (struct verify_group){0};
    }
    merge_group(&into->defects[at], from);
}

static void merge_extreme(struct verify_extreme *into, struct verify_extreme from)
{
    if (from.value > into->value || (from.value == into->value && precedes(from.id, into->id))) {
        *into = from;
    }
}

static void merge_longest(struct verify_longest *into, int64_t value,
                          const struct verify_group *from)
{
    if (value > into->value ||
        (value == into->value && value > 0 && precedes(from->id, into->group.id))) {
        *into = (struct verify_longest){value, *from};
    }
}

static void merge_effect(struct verify_effect *into, struct verify_effect from)
{
    sim_nsec seconds = from.most.down / VERIFY_SECOND, known = into->most.down / VERIFY_SECOND;
    into->services =
        (seconds >= known ? from.services : 0) | (known >= seconds ? into->services : 0);
    into->most.down = MAX(into->most.down, from.most.down);
    into->most.no_quorum = MAX(into->most.no_quorum, from.most.no_quorum);
    into->most.stale |= from.most.stale;
    into->most.out = MAX(into->most.out, from.most.out);
}

static void add_effect(struct verify_effects *effects, enum verify_kind kind,
                       const struct verify_result *result)
{
    uint16_t harm = (uint16_t)(1u << result->harm);
    effects->harms[kind] |= harm;
    if (result->with_run.down == SIM_NEVER || result->with_run.no_quorum == SIM_NEVER) {
        effects->permanent[kind] |= harm;
    }
    if (result->harm != VERIFY_DEFECT) {
        merge_effect(&effects->by_group[result->harm][verify_kinds[kind].cause],
                     (struct verify_effect){result->with_run, result->services});
    }
}

static void merge_effects(struct verify_effects *into, const struct verify_effects *from)
{
    for (uint32_t kind = 0; kind < VERIFY_KINDS; kind++) {
        into->harms[kind] |= from->harms[kind];
        into->permanent[kind] |= from->permanent[kind];
    }
    for (uint32_t harm = 0; harm < VERIFY_DEFECT; harm++) {
        for (uint32_t cause = 0; cause < VERIFY_CAUSES; cause++) {
            merge_effect(&into->by_group[harm][cause], from->by_group[harm][cause]);
        }
    }
}

static void add_longest(struct verify_findings *findings, const struct verify_row *row,
                        struct verify_group one)
{
    struct verify_longest *longest = findings->longest[one.id.faults - 1];
    merge_longest(&longest[SIM_NO_QUORUM], one.worst.with_run.no_quorum, &one);
    one.worst.service = row->longest_service;
    one.worst.with_run.down = row->longest;
    merge_longest(&longest[SIM_DOWNTIME], row->longest, &one);
}

void verify_findings_add(struct verify_findings *findings, const struct verify_space *space,
                         struct verify_id id, const struct verify_row *row, uint32_t requirements)
{
    static const struct verify_row crashed = {.result = {.harm = VERIFY_DEFECT}};
    const struct verify_result *result = &(row != NULL ? row : &crashed)->result;
    struct verify_group one = {.count = 1, .id = id, .worst = *result};
    uint8_t cause = 0;
    if (row != NULL && result->placement.count != id.faults) {
        return;
    }
    if (id.faults == 1) {
        uint32_t fault = 0, moment = 0;
        verify_space_split(space, id.number, &fault, &moment);
        uint8_t kind = space->catalog.faults[fault].kind;
        add_effect(&findings->moments[MIN(moment, findings->moment_count)], kind, result);
        cause = verify_kinds[kind].cause;
        one.kinds = 1u << kind;
    }
    findings->by_harm[id.faults][result->harm]++;
    findings->guessed += result->guessed;
    if (result->harm == VERIFY_DEFECT) {
        merge_defect(findings, &one);
    } else if (row != NULL && id.faults > 0) {
        add_longest(findings, row, one);
        merge_group(&findings->groups[id.faults - 1][result->harm][cause], &one);
    }
    if (id.faults == 1 && result->harm <= VERIFY_LEFT_OUT) {
        one.worst.harm = VERIFY_HARMLESS; /* so that only downtime is compared */
        merge_group(&findings->failovers, &one);
    }
    if (row != NULL && id.faults == 1) {
        findings->pairs += row->extensions;
        findings->largest =
            row->extensions > findings->largest ? row->extensions : findings->largest;
    }
    for (uint32_t i = 0; row != NULL && i < requirements; i++) {
        merge_extreme(&findings->extremes[i], (struct verify_extreme){row->measured[i], id});
        if (row->measured[i] >= 0) {
            findings->guessed_out[i] = MAX(findings->guessed_out[i], row->guessed_out);
        }
    }
}

void verify_findings_merge(struct verify_findings *into, const struct verify_findings *from)
{
    for (uint32_t faults = 0; faults <= VERIFY_FAULTS_MAX; faults++) {
        for (uint32_t harm = 0; harm < VERIFY_HARMS; harm++) {
            into->by_harm[faults][harm] += from->by_harm[faults][harm];
            for (uint32_t c = 0; faults > 0 && harm < VERIFY_DEFECT && c < VERIFY_CAUSES; c++) {
                merge_group(&into->groups[faults - 1][harm][c], &from->groups[faults - 1][harm][c]);
            }
        }
    }
    merge_group(&into->failovers, &from->failovers);
    for (uint32_t i = 0; i < VERIFY_FAULTS_MAX; i++) {
        for (uint32_t quantity = 0; quantity <= SIM_NO_QUORUM; quantity++) {
            const struct verify_longest *longest = &from->longest[i][quantity];
            merge_longest(&into->longest[i][quantity], longest->value, &longest->group);
        }
    }
    into->guessed += from->guessed;
    into->pairs += from->pairs;
    into->largest = from->largest > into->largest ? from->largest : into->largest;
    for (uint32_t i = 0; i < from->defect_count; i++) {
        merge_defect(into, &from->defects[i]);
    }
    for (uint32_t i = 0; i < SIM_REQUIREMENTS_MAX; i++) {
        merge_extreme(&into->extremes[i], from->extremes[i]);
        into->guessed_out[i] = MAX(into->guessed_out[i], from->guessed_out[i]);
    }
    for (uint32_t moment = 0; moment <= into->moment_count; moment++) {
        merge_effects(&into->moments[moment], &from->moments[moment]);
    }
}

uint64_t verify_findings_tried(const struct verify_findings *findings, uint32_t faults)
{
    uint64_t tried = 0;
    for (uint32_t harm = 0; harm < VERIFY_HARMS; harm++) {
        tried += findings->by_harm[faults][harm];
    }
    return tried;
}

sim_nsec verify_findings_danger(const struct verify_findings *findings,
                                const struct verify_space *space, enum verify_harm harm,
                                enum verify_cause cause)
{
    sim_nsec danger = 0;
    for (uint32_t moment = 0; moment < findings->moment_count; moment++) {
        uint32_t harms = 0;
        for (uint32_t kind = 0; kind < VERIFY_KINDS; kind++) {
            harms |= verify_kinds[kind].cause == cause ? findings->moments[moment].harms[kind] : 0;
        }
        danger += harms >> harm & 1 ? space->plain.moments.list[moment].width : 0;
    }
    return danger;
}

static bool has_effect(const struct verify_effect *effect, const struct verify_result *result)
{
    const struct verify_cost *cost = &result->with_run, *most = &effect->most;
    bool as_long = verify_is_about_as_long(most->down, cost->down) &&
                   (cost->down == 0 || effect->services >> result->service % 64 & 1);
    if (result->harm == VERIFY_LEFT_OUT) {
        return most->out >= cost->out;
    }
    if (result->harm == VERIFY_STALE) {
        return most->stale;
    }
    if (cost->no_quorum == 0) {
        return as_long;
    }
    return (cost->no_quorum == SIM_NEVER ? most->no_quorum == SIM_NEVER : most->no_quorum > 0) &&
           (cost->down != SIM_NEVER || as_long);
}

sim_nsec verify_findings_exposure(const struct verify_findings *findings,
                                  const struct verify_space *space,
                                  const struct verify_result *result)
{
    enum verify_cause cause = verify_kinds[result->placement.faults[0].kind].cause;
    uint32_t first = result->harm < VERIFY_LEFT_OUT ? VERIFY_HARMLESS : result->harm;
    sim_nsec exposure = 0;
    for (uint32_t moment = 0; moment < findings->moment_count; moment++) {
        bool possible = false;
        for (uint32_t harm = first; harm < VERIFY_DEFECT; harm++) {
            possible |= (result->harm != VERIFY_LEFT_OUT || harm == VERIFY_LEFT_OUT) &&
                        has_effect(&findings->moments[moment].by_group[harm][cause], result);
        }
        exposure += possible ? space->plain.moments.list[moment].width : 0;
    }
    return exposure;
}
