/* What a run will be like, from many simulated ones, and how right that was. */
#ifndef RUN_FORECAST_H
#define RUN_FORECAST_H

#include "real-backend/capture/input/file.h"
#include "real-backend/run/drive.h"

/* The scenario of a run that begins now, with only its approved updates. */
struct run_captured {
    char *scenario, *why; /* one of them is NULL */
    char *notes;          /* what was assumed, a line each */
    struct strv failures; /* "NODE: MESSAGE" for each node of the run that could not be scanned */
    cJSON *offers;        /* as in struct capture_subject; NULL unless the whole scan has worked */
    cJSON *programs;      /* likewise; NULL unless a plan is made or followed */
};
#define RUN_CAPTURED CAU_AT_END(run_captured_clear) struct run_captured
void run_captured_clear(struct run_captured *captured);

void run_capture(struct run_captured *ret, const struct run *run, const struct cau_options *options,
                 const struct real_answer *answer, const struct strv *unscanned);
/* The same without a run. Invalid options are refused before the scheduler is asked and the nodes
 * are scanned. Returns 0, or an exit code after a message. */
int run_capture_request(struct run_captured *ret, struct run_request *request,
                        const struct real_cluster *cluster, struct real_answer *answer,
                        bool for_plan);

/* The same for the plan of a saved configuration. */
int run_capture_file(struct run_captured *ret, const struct run_request *request,
                     struct capture_file *file);

/* Runs a command of the simulator on a scenario. Returns its JSON, or NULL with a message. */
cJSON *run_ask_simulator(const char *const *argv, const char *scenario, char **reterr_why);

/* Takes ownership of the JSON of an earlier forecast, and makes it the run's. */
void run_forecast_adopt(struct run *run, char *forecast);

/* Moves the offers to run->offers. */
void run_adopt_offers(struct run *run, struct run_captured *captured);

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
