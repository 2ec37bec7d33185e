/* Why runs are aborted, and which option governs each reason. */
#ifndef STATS_STOPS_H
#define STATS_STOPS_H

#include "core/reason.h"
#include "sim/study/stats/result.h"
#include "sim/study/stats/stats.h"

#define STOPS_MAX 3u

/* Begins as all zero. */
struct stop_counts {
    uint32_t runs[CAU_WHYS][STATS_STRATA_MAX];
};

/* The commonest reasons, in that order. */
struct stops {
    struct stop {
        enum cau_reason why; /* CAU_WHY_NONE: the run did not end, or it gave no reason */
        double share;        /* of all runs */
    } list[STOPS_MAX];
    size_t count;
};

/* Counts a run if it is aborted, and if the version that stored it has recorded why. */
void stop_counts_add(struct stop_counts *counts, const struct result *result, uint8_t stratum);

struct stops stops_find(const struct stop_counts *counts, const struct stats_strata *strata);

/* The same from the share of each reason. Overwrites the shares. */
struct stops stops_rank(double shares[CAU_WHYS]);

/* Returns the name of the option that governs a reason, or NULL. */
const char *stop_option(enum cau_reason why);

/* Appends a line for each reason, such as "26 % of the runs: more nodes were lost than ...". */
void stops_append_lines(struct cau_text *text, const struct stops *stops);

/* Appends a line for a row of a comparison, unless none of its runs stop: "ROW: 26 % for
 * max_lost_nodes, 3 % for QuorumLost". A reason is named by its option, if it has one. */
void stops_append_row(struct cau_text *text, const char *row, const struct stops *stops);

/* Writes the member "Stops". */
void stops_put_json(struct json_writer *json, const struct stops *stops);

#endif
