/* The format of a campaign's weighted.csv, which exists if a cell has random bad updates.
 *
 * It has the rows and columns of results.csv. Each cell's rows are followed by the runs that were
 * added to fill its strata (sim/study/strata.h), and each row ends with three more fields. */
#ifndef STATS_WEIGHTED_H
#define STATS_WEIGHTED_H

#define WEIGHTED_FILE "weighted.csv"

/* The run's stratum; 1 if it was added; and its weight, which sums to 1 over a cell. The dot keeps
 * these names apart from those of factors. */
#define WEIGHTED_STRATUM "sample.bad_update"
#define WEIGHTED_ADDED   "sample.added"
#define WEIGHTED_WEIGHT  "sample.weight"

/* The values of WEIGHTED_STRATUM, in the order of enum scenario_bad_kind. */
#define WEIGHTED_STRATUM_NAMES "fails", "breaks", "kills", "crashes", "none"

#endif
