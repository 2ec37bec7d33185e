/* Whether a run can keep the writes of a service [SPEC 9.26]. */
#ifndef SIM_WORLD_HAZARDS_H
#define SIM_WORLD_HAZARDS_H

#include "core/services/services.h"
#include "scenarios/format/scenario.h"

/* Sets the inputs of cau_service_hazard() for a clone, except for `serves` and `configured`. */
void sim_describe_hazards(const struct scenario *scenario, uint32_t service,
                          const struct cau_options *options, struct cau_service *ret);

#endif
