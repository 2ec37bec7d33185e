/* Generates a year: an ordinary cluster, monthly updates, and twelve runs with default options.
 * Nobody repairs a service or cleans up a failure. */
#ifndef TESTS_YEAR_GENERATE_H
#define TESTS_YEAR_GENERATE_H

#include "scenarios/format/scenario.h"

enum year_series {
    YEAR_NOISE,    /* passing faults and an administrator's changes, but no bad update */
    YEAR_BAD,      /* the same, with bad updates that leave their nodes alive */
    YEAR_ROLLBACK, /* the years of YEAR_BAD, with auto_rollback */
    YEAR_CANARY,   /* the same, with an automatic canary and a soak of six minutes */
    YEAR_TYPICAL,  /* the rates of --assume typical, for each month */
    YEAR_OBEDIENT, /* those of YEAR_BAD and YEAR_ROLLBACK in turn, with the administrator of admin.h
                    */
    YEAR_SERIES
};
extern const char *const year_series_names[YEAR_SERIES];

#define YEAR_WITH_ADMIN "obedient" /* as a scenario's name, it asks for that administrator */

/* Returns the scenario as JSON (malloc'd). The number is its seed. */
char *year_generate(enum year_series series, uint64_t number);

#endif
