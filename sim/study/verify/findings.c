/* See findings.h. */
#include "sim/study/verify/findings.h"

#include "core/util/alloc.h"

#include <string.h>

size_t verify_findings_size(const struct verify_space *space)
{
    return sizeof(struct verify_findings) + ((size_t)space->plain.moments.count + 1) * VERIFY_KINDS;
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
        findings->harms[moment != UINT32_MAX ? moment : findings->moment_count][kind] |=
            (uint8_t)(1u << result->harm);
        cause = verify_kinds[kind].cause;
        one.kinds = 1u << kind;
    }
    findings->by_harm[id.faults][result->harm]++;
    findings->guessed += result->guessed;
    if (result->harm == VERIFY_DEFECT) {
        merge_defect(findings, &one);
    } else if (id.faults > 0) {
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
    into->guessed += from->guessed;
    into->pairs += from->pairs;
    into->largest = from->largest > into->largest ? from->largest : into->largest;
    for (uint32_t i = 0; i < from->defect_count; i++) {
        merge_defect(into, &from->defects[i]);
    }
    for (uint32_t i = 0; i < SIM_REQUIREMENTS_MAX; i++) {
        merge_extreme(&into->extremes[i], from->extremes[i]);
    }
    for (uint32_t moment = 0; moment <= into->moment_count; moment++) {
        for (uint32_t kind = 0; kind < VERIFY_KINDS; kind++) {
            into->harms[moment][kind] |= from->harms[moment][kind];
        }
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
            harms |= verify_kinds[kind].cause == cause ? findings->harms[moment][kind] : 0;
        }
        danger += harms >> harm & 1 ? space->plain.moments.list[moment].width : 0;
    }
    return danger;
}
