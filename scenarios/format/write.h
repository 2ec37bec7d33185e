/* A scenario for files that people pass on. */
#ifndef SCENARIO_WRITE_H
#define SCENARIO_WRITE_H

#include "scenarios/format/scenario.h"

/* As scenario_write, without the values of options that may hold secrets (core/driver/redact.h).
 * The simulator does not use those, so it gives the same runs. */
char *scenario_write_redacted(const struct scenario *scenario);

#endif
