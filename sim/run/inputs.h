/* What commands do and report about a scenario's own platform and its failure trace. */
#ifndef SIM_INPUTS_H
#define SIM_INPUTS_H

#include "core/util/strv.h"
#include "scenarios/format/engine_id.h"
#include "scenarios/format/scenario.h"

/* What the heap engine, and thus the fault search, does with a platform. */
#define SIM_WITHOUT_PLATFORM                                                                       \
    "cannot use the platform's routes, links and host speeds, and uses the scenario's sites and "  \
    "node speeds instead"

/* These add the notes that apply: what has no effect in any engine; what this engine leaves out
 * besides; and where in the failure trace this run starts. */
void sim_note_inputs(struct strv *notes, const struct scenario *scenario);
void sim_note_engine(struct strv *notes, const struct scenario *scenario, enum engine_id engine);
void sim_note_trace_offset(struct strv *notes, const struct scenario *scenario, uint64_t run);
/* Adds a note on what the model of this kind of cluster leaves out, if it has one. */
void sim_note_model(struct strv *notes, const struct scenario *scenario);

/* Lets all runs start at the beginning of the failure trace, unless the scenario has an offset. */
void sim_trace_from_start(struct scenario *scenario);

/* Returns the platform.xml of a run directory; malloc'd. */
char *sim_platform_file(const struct scenario *scenario);

#endif
