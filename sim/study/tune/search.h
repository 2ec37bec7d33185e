/* Searches for the fastest policy that keeps the limits, and tests it on runs that the search has
 * not seen. Then it looks for a policy that is as fast as the present one, but safer. */
#ifndef TUNE_SEARCH_H
#define TUNE_SEARCH_H

#include "sim/study/assess/compare.h"
#include "sim/study/assess/harm.h"
#include "sim/study/countdown.h"
#include "sim/study/tune/faults.h"
#include "sim/study/tune/limit.h"
#include "sim/study/tune/space.h"

#include <signal.h>

#define TUNE_NOTICEABLE 0.01 /* a smaller share of the duration makes no policy better */

/* Those from TUNE_SCALED on repeat the test at each of sim_rate_scales. */
enum tune_phase {
    TUNE_SEARCH,
    TUNE_TEST,
    TUNE_SCALED,
    TUNE_PHASES = TUNE_SCALED + SIM_RATE_SCALES
};

struct tune_trial {
    struct tune_candidate candidate;
    uint32_t parent; /* the trial that it differs from in one knob, or UINT32_MAX */
    struct tune_sample samples[TUNE_PHASES];
    struct sim_assessment assessment; /* complete for the present and the recommended policy */
    bool screened;                    /* it has had the quick check of single faults */
    bool harm_checked;                /* against that of the present policy */
    struct sim_harm harm;             /* from then on; incomplete if it rules the candidate out */
    bool by_harm;                     /* it is rejected because a bad update harms more nodes */
    bool by_fault;                    /* a single fault is why it is rejected */
    char *rejected;                   /* why; malloc'd. NULL: it is not */
    char *loss; /* why `policy check` rejects the change to it; malloc'd, or NULL */
};

struct tune {
    /* Set by the caller. */
    const struct tune_space *space;
    const struct sim_requirements *required;
    struct sim_subject subject;
    struct tune_limits limits;
    double quantile; /* of the duration, which is minimized; 0: its mean */
    uint32_t candidates, runs, test_runs, jobs;
    uint32_t max_harmed;    /* a bad update may harm so many nodes, even if it harms fewer now */
    struct sim_again again; /* the seed, the engine, and how a message names a run */
    const volatile sig_atomic_t *stop;
    struct sim_countdown *countdown; /* may be NULL */
    bool for_charts; /* more candidates get all runs of the search, so that they can be compared */

    struct tune_trial *trials; /* the first is the present policy */
    uint32_t count;
    struct tune_file file;         /* of their samples */
    uint32_t best;                 /* the recommended one; 0: the policy stays */
    uint32_t safer;                /* as fast as the present policy, with less harm; 0: none */
    uint32_t failed_tests, failed; /* winners that failed the final test, and the last of them */
    const struct tune_limit *failed_limit; /* of that one; NULL: it failed for another reason */
    char *reasons[TUNE_KNOBS_MAX]; /* what happens without each setting; malloc'd, or NULL */
    struct tune_faults faults;
    uint64_t tried, placements; /* of single faults, with the recommended policy */
    char *caveat; /* a new loss that it has only under another timing; malloc'd, or NULL */
    uint32_t fastest_rejected; /* 0: no rejected policy is faster than the best */
    double rejected_ratio;     /* its duration, divided by that of the best */
    bool has_strength;
    char *weaknesses[SIM_RATE_SCALES]; /* why it would not be recommended at those rates; malloc'd,
                                          or NULL */

    uint64_t done;             /* simulated runs, with and without a placed fault */
    uint64_t stage_end, later; /* estimates: `done` after this stage, and the runs after it */

    int rc;    /* 1: stopped; < 0: failed, SIM_ESTIMATE_DEFECT by a defect of Caucus */
    char *why; /* of rc < 0; malloc'd */
};

/* If the present policy fails a requirement, another one need not be faster to replace it. */
static inline bool tune_present_fails(const struct tune *tune)
{
    return tune->trials[0].assessment.verdict == SIM_FAIL;
}

/* Returns tune->rc. tune_done is due in any case. */
int tune_run(struct tune *tune);
void tune_done(struct tune *tune);

#endif
