/* A scenario's services as resources of the testbed's own agent, texts/service-agent. */
#ifndef TESTBED_SERVICES_H
#define TESTBED_SERVICES_H

#include "core/util/text.h"
#include "scenarios/format/scenario.h"

/* What the agent cannot play: a message (malloc'd) that begins with the JSON path, or NULL. */
char *tb_check_services(const struct scenario *scenario);

/* The contents of <resources> and <constraints>. `promoted` is this Pacemaker's name of the role.
 */
void tb_append_service_resources(struct cau_text *text, const struct scenario *scenario,
                                 const char *promoted);
void tb_append_service_constraints(struct cau_text *text, const struct scenario *scenario,
                                   const char *promoted);

/* Shell commands for a node's first boot that start its instances before Pacemaker probes them.
 * So the cluster begins as the scenario says, with unmanaged roles too. */
void tb_append_service_seeds(struct cau_text *text, const struct scenario *scenario, uint32_t node);

#endif
