/* Completes the records of another tool with the state of the simulated cluster. Such a tool takes
 * no closing look, watches neither quorum nor replicas, and has none of Caucus's options. The
 * additions appear in its records and its report, but not in its journal, which holds only its own
 * decisions. */
#ifndef SIM_RIVAL_NOTES_H
#define SIM_RIVAL_NOTES_H

#include "sim/run/play.h"

struct sim_rival_result {
    struct cau_record first_failure; /* a node's result, or all zero */
    bool no_witness;
    uint32_t count;              /* 0 until the run has its result */
    struct cau_record closing[]; /* the nodes' conditions, and last the cluster's result */
};

/* Takes note of the tool's next record. The run must not be quiet. */
void sim_rival_notes_add(const struct sim_host *host, const struct cau_record *record);

/* Replaces the text `*records` with the completed one. */
void sim_rival_notes_insert(char **records, const struct sim_rival_result *result,
                            const struct cau_names *names);

#endif
