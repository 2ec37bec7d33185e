/* Reads the runs of a campaign, cell by cell: its weighted.csv, or else its results.csv. */
#ifndef CAMPAIGN_RESULTS_H
#define CAMPAIGN_RESULTS_H

#include "analysis/memory.h"
#include "sim/study/stats/result.h"
#include "sim/study/stats/stats.h"

struct result_row {
    int64_t run, weather; /* runs of the same weather are a pair */
    uint8_t stratum;
    struct result result; /* RESULT_NONE: the table has no such column */
};

struct result_cell {
    uint64_t cell;
    const char *policy, **values; /* of the factors */
    struct result_row *rows;      /* malloc'd; the next cell that is read into it reuses them */
    size_t count, capacity;
    size_t added;                      /* the last rows, which are no part of the plain sample */
    const struct stats_strata *strata; /* of all rows, in `memory`; NULL: they weigh the same */
};

struct results {
    const char **factors; /* their names */
    size_t factor_count;
    bool weighted; /* they come from weighted.csv */
    struct results_file *file;
};

/* Opens the table in `dir`. All names and values are allocated in `memory`. Returns 0, or < 0 with
 * a message (malloc'd); results_close is due in any case. */
int results_open(struct results *results, const char *dir, struct run_memory *memory,
                 char **reterr_why);
void results_close(struct results *results);

/* The next cell with all its rows; 1: there is none. < 0 with a message that names the line. */
int results_next(struct results *results, struct result_cell *cell, char **reterr_why);

#endif
