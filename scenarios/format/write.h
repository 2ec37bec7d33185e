/* A scenario for files that people pass on. */
#ifndef SCENARIO_WRITE_H
#define SCENARIO_WRITE_H

#include "scenarios/format/scenario.h"

/* As scenario_write, without the values of options that may hold secrets (core/driver/redact.h).
 * The simulator does not use those, so it gives the same runs. */
char *scenario_write_redacted(const struct scenario *scenario);

/* Writes every default except the limits on failed and lost nodes. If max_lost_nodes were given, it
 * would not follow a max_failed_nodes that a study sets. */
char *scenario_write_for_study(const struct scenario *scenario, bool redact);

#endif
