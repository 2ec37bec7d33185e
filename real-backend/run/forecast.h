/* What a run will be like, from many simulated ones, and how right that was. */
#ifndef RUN_FORECAST_H
#define RUN_FORECAST_H

#include "real-backend/run/drive.h"

/* Asks the nodes, Pacemaker's scheduler and the simulator: fills run->forecast, or says in a note
 * why there is none. */
void run_forecast(struct run *run, const struct real_answer *answer);

/* `caucus capture --for-run CLUSTER [OPTION]...`, which `caucus verify` runs: prints the scenario
 * that the forecast of a run with these options would simulate. */
int run_cmd_capture(struct run_request *request);

/* Keeps it in the run directory, for run_forecast_check. */
void run_forecast_keep(const struct run *run);

/* Of a run that is resumed: when it is expected to end. */
void run_forecast_again(struct run *run);

/* After the run: simulates it once more, beside its directory's other files, and writes down for
 * the report how the two differ. A sentence whether it went as foreseen, malloc'd; NULL: there was
 * no forecast. */
char *run_forecast_check(struct run *run);

#endif
