/* See costs.h. */
#include "sim/study/verify/costs.h"

#include "core/util/alloc.h"

struct verify_fault_cost *verify_costs_find(const struct verify_costs *costs,
                                            const struct verify_fault *fault)
{
    for (uint32_t i = 0; i < costs->count; i++) {
        if (verify_is_same_fault(&costs->list[i].fault, fault)) {
            return &costs->list[i];
        }
    }
    return NULL;
}

void verify_costs_init(struct verify_costs *ret, const struct verify_catalog *catalog)
{
    *ret = (struct verify_costs){xcalloc(catalog->count, sizeof *ret->list), 0};
    for (uint32_t i = 0; i < catalog->count; i++) {
        if (verify_costs_find(ret, &catalog->faults[i]) == NULL) {
            ret->list[ret->count++].fault = catalog->faults[i];
        }
    }
}

void verify_costs_add(void *ctx, const struct verify_row *row, uint64_t done, uint64_t total)
{
    (void)done;
    (void)total;
    if (row == NULL || row->result.placement.count != 1) {
        return;
    }
    const struct verify_result *result = &row->result;
    struct verify_fault_cost *cost = verify_costs_find(ctx, &result->placement.faults[0]);
    cost->quorum_lost |=
        result->with_run.no_quorum > 0 && result->timing.kind != SIM_TIMING_UNMEASURED;
    if (!sim_timing_is_realistic(result->timing)) {
        return;
    }
    bool whole_run = !sim_timing_is_about_restarts(result->timing);
    cost->tried += whole_run;
    cost->aborted += whole_run && row->aborted;
    cost->writes_lost |= row->loses_writes;
    cost->quorum_stays_lost |= result->with_run.no_quorum == SIM_NEVER;
    cost->service_lost |= row->longest == SIM_NEVER;
    bool longer = row->longest > cost->down ||
                  (row->longest == cost->down && row->longest_service < cost->service);
    if (longer && row->longest != SIM_NEVER) {
        cost->down = row->longest;
        cost->service = row->longest_service;
    }
    cost->lost = row->lost > cost->lost ? row->lost : cost->lost;
    cost->unpatched = row->unpatched > cost->unpatched ? row->unpatched : cost->unpatched;
}
