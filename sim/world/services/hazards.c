/* See hazards.h. */
#include "sim/world/services/hazards.h"

void sim_describe_hazards(const struct scenario *scenario, uint32_t service,
                          const struct cau_options *options, struct cau_service *ret)
{
    const struct scenario_service *own = &scenario->services[service];
    ret->score_proves_sync = true;
    for (uint32_t i = 0; i < own->role_count; i++) {
        const struct scenario_role *role = &scenario->roles[own->roles[i]];
        ret->score_proves_sync &= !role->probed && !role->unmeasured;
        ret->unmeasured |= role->unmeasured;
        ret->in_bundle |= role->in_bundle;
        ret->starts_alone |= role->starts_alone;
    }
    ret->promotable = own->promotable;
    ret->stateless = scenario->roles[own->roles[0]].stateless;
    ret->may_lose_writes = scenario_service_is_named(scenario, service, options->may_lose_writes,
                                                     options->may_lose_writes_count);
}
