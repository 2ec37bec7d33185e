/* A forecast as JSON. */
#ifndef SIM_CMD_FORECAST_JSON_H
#define SIM_CMD_FORECAST_JSON_H

#include "sim/cmd/forecast_worst.h"
#include "sim/cmd/required.h"

struct forecast_answer {
    const struct scenario *scenario;
    const struct forecast *forecast;
    const struct forecast_worst *worst;
    const struct cau_names *names;
    const struct sim_estimate_options *options;
    const struct required *required;
};

/* The object without its last key, "Text". */
void forecast_json(struct cau_text *ret, const struct forecast_answer *answer);

#endif
