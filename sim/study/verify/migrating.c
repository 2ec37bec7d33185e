/* See migrating.h. */
#include "sim/study/verify/migrating.h"

#include "core/util/owned.h"

#include <stdlib.h>

static bool migrates(const struct scenario *scenario, uint32_t service)
{
    const struct scenario_service *s = &scenario->services[service];
    const struct scenario_role *role = s->role_count == 1 ? &scenario->roles[s->roles[0]] : NULL;
    return role != NULL && (role->size > 0 || role->migrate > 0);
}

/* Returns whether the run without faults stops or starts any migrating service, on any node. */
static bool restarts_any(const struct verify_space *space)
{
    const struct scenario *scenario = &space->base.scenario;
    const struct verify_placement both = {
        .faults = {{.when = {.node = CAU_NO_NODE}, .lasts = SIM_NEVER, .kind = VERIFY_FAILED_STOP},
                   {.when = {.node = CAU_NO_NODE},
                    .lasts = SIM_NEVER,
                    .kind = VERIFY_FAILED_START}},
        .count = 2};
    CAU_OWNED uint32_t *services = xcalloc(scenario->service_count, sizeof *services);
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        if (migrates(scenario, i)) {
            services[count++] = i;
        }
    }
    struct verify_variant variant;
    verify_variant_init(&variant, &space->base, &both, VERIFY_BY_TIME);
    for (uint32_t i = 0; i < both.count; i++) {
        variant.faults[i].services = services;
        variant.faults[i].service_count = count;
        variant.faults[i].nodes = space->base.indexes;
        variant.faults[i].node_count = scenario->node_count;
    }
    struct verify_trial trial;
    struct verify_measures measures;
    char *why = NULL;
    if (!verify_trial_begin(&trial, &variant.scenario, space->judge.seed, &why)) {
        abort(); /* the same options have been accepted for the run without faults */
    }
    verify_trial_finish(&trial, &measures);
    free(measures.down);
    verify_variant_done(&variant);
    return trial.run.result.of[RESULT_FAULTS] > 0;
}

bool verify_skip_migrating(struct verify_space *space, const struct verify_fault *fault,
                           struct verify_measures *ret)
{
    const struct scenario *scenario = &space->base.scenario;
    const struct verify_measures *planned = &space->judge.planned;
    if ((fault->kind != VERIFY_FAILED_STOP && fault->kind != VERIFY_FAILED_START) ||
        !migrates(scenario, fault->detail) || !space->snapshots.reuses ||
        planned->violation[0] != '\0') {
        return false;
    }
    if (space->migrating == VERIFY_MIGRATING_UNKNOWN) {
        space->migrating = restarts_any(space) ? VERIFY_MIGRATING_RESTARTS : VERIFY_MIGRATING_ONLY;
    }
    if (space->migrating == VERIFY_MIGRATING_RESTARTS) {
        return false;
    }
    *ret = *planned;
    ret->down = xmemdup(planned->down, scenario->service_count, sizeof *planned->down);
    return true;
}
