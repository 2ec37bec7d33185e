/* The rule that sampling cannot check: under the search of `verify`, no single fault may cost
 * writes, quorum or a service that it does not cost with the present policy.
 *
 * A fault costs a service if it adds the downtime of a failover and more than two minutes. Losing
 * something for good is worse than losing it for a while. */
#ifndef TUNE_FAULTS_H
#define TUNE_FAULTS_H

#include "sim/study/estimate.h"
#include "sim/study/verify/costs.h"
#include "sim/study/verify/timings.h"

struct tune_faults {
    struct verify_timings present; /* of the present policy, which is searched on demand */
    struct verify_costs index;     /* numbers the faults, whatever their moment and duration */
    /* By timing and fault, in memory that the workers share: the number at which its search
     * continues, and the worst loss so far for each service, quorum and writes. */
    _Atomic uint64_t *next;
    _Atomic uint8_t *losses;
    uint64_t tried, total;                     /* placements of the last check */
    bool about_quorum;                         /* the latest finding is a loss of quorum */
    void (*on_runs)(void *ctx, uint64_t runs); /* reports progress; may be NULL */
    void *ctx;
    bool defect; /* some placement has broken an invariant */
};

/* Returns false with a message (malloc'd). */
bool tune_faults_init(struct tune_faults *ret, const struct scenario *present, uint64_t seed,
                      char **reterr_why);
/* The same with only the faults of TUNE_QUICK, for tune_faults_find_new. */
bool tune_faults_init_quick(struct tune_faults *ret, const struct scenario *present, uint64_t seed,
                            char **reterr_why);
void tune_faults_done(struct tune_faults *faults);

enum tune_check {
    TUNE_QUICK,    /* a sample of the likeliest culprits, in about half a second */
    TUNE_THOROUGH, /* every placement on up to eight nodes, and a sample on more */
    TUNE_RETIMED   /* quick, in the other timings of `verify`, which decide whether two restarts
                      overlap */
};

/* Estimates how many placements such a check tries if it finds nothing. */
uint64_t tune_faults_estimate(const struct tune_faults *faults, enum tune_check check);

/* Sets `*ret_loss` to NULL, or to the first new loss under options->scenario (malloc'd): "quorum is
 * lost if n1 hangs while n2 restarts". Also uses `jobs` and `stop` of the options, and returns as
 * sim_pool_run does. */
int tune_faults_check(struct tune_faults *faults, const struct sim_estimate_options *options,
                      enum tune_check check, char **ret_loss, char **reterr_why);

/* Writes are at risk if a replica is promoted while it is behind. */
enum tune_risk { TUNE_QUORUM, TUNE_WRITES, TUNE_RISKS };

/* For each risk, finds a fault that causes it under the policy of `faults` but in no timing under
 * that of `other`: "n1 loses power while n2 restarts" (malloc'd), or NULL. `ret` starts as NULL.
 * Sets faults->tried and faults->defect. Uses `jobs` and `stop` of the options, and returns as
 * sim_pool_run does. */
int tune_faults_find_new(struct tune_faults *faults, struct tune_faults *other,
                         const struct sim_estimate_options *options, char *ret[TUNE_RISKS],
                         char **reterr_why);

#endif
