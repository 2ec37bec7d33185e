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
    const struct sim_requirements *required;
    const struct sim_assessment *assessment;
};

/* The members that follow those of answer_begin_json, except the last one, "Text". */
void forecast_json(struct json_writer *json, const struct forecast_answer *answer);

#endif
