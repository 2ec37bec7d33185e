/* The answer of `caucus forecast --vary`: which row to choose and why, and a table of all. */
#ifndef SIM_CMD_FORECAST_TABLE_H
#define SIM_CMD_FORECAST_TABLE_H

#include "sim/cmd/required.h"
#include "sim/cmd/vary.h"
#include "sim/study/compare.h"

struct forecast_table {
    const struct scenario *base;
    const struct sim_over *over;
    const struct vary *vary;
    const struct required *required;
    const struct sim_estimate_options *options;
    const struct sim_variant *rows;
    uint32_t choice;
};

void forecast_table_text(struct cau_text *ret, const struct forecast_table *table);
/* `plain` is the text, which the JSON includes. */
void forecast_table_json(struct cau_text *ret, const struct forecast_table *table,
                         const char *plain);

#endif
