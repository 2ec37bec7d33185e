/* Judges a policy against its requirements: probabilities by random runs, worst cases by the fault
 * search. Functions that return int return 0, or < 0 with a message (malloc'd). */
#ifndef SIM_ASSESS_H
#define SIM_ASSESS_H

#include "sim/study/rare.h"
#include "sim/study/verify/worst.h"

/* The requirements of one command. The `index` of each is its place in `texts`. */
struct sim_requirements {
    const char *texts[SIM_REQUIREMENTS_MAX];
    struct sim_requirement sampled[SIM_REQUIREMENTS_MAX], worst[SIM_REQUIREMENTS_MAX];
    uint32_t count, sampled_count, worst_count;
};

/* Starts as all zero. */
struct sim_assessment {
    struct sim_judgement judgements[SIM_REQUIREMENTS_MAX]; /* by `index`; none for P(...)<=own */
    enum sim_verdict verdict;                              /* the worst of those */
};
void sim_assessment_clear(struct sim_assessment *assessment);

/* Raises options->runs to what a pilot study expects the probabilities to need, or marks one in
 * options->rare if that would be too many. The pilot's runs are not used again, so the choice does
 * not bias the verdict. */
int sim_assess_plan(struct sim_estimate_options *options, char **reterr_why);

/* Judges the probabilities of an estimate that was made with `options`, after it has added those
 * that need importance splitting. If durations are unmeasured, it repeats the runs with their
 * timeouts. */
int sim_assess_sample(struct sim_assessment *assessment, const struct sim_estimate_options *options,
                      struct sim_estimate *estimate, char **reterr_why);

/* Runs importance splitting for a requirement, and replaces its count by the result. `ret` has the
 * same probability. Returns as sim_rare_run does. */
int sim_assess_split(struct sim_estimate *estimate, uint32_t index, struct sim_rare_options options,
                     struct sim_rare *ret, char **reterr_why);

/* Adds the judgements of a finished fault search. */
void sim_assess_findings(struct sim_assessment *assessment,
                         const struct sim_estimate_options *options,
                         const struct verify_worst *worst);

/* Judges the worst-case requirements as `verify --faults 1` does. With `quick`, only a FAIL is
 * reliable. */
int sim_assess_worst(struct sim_assessment *assessment, const struct sim_estimate_options *options,
                     const struct sim_requirements *required, bool quick, char **reterr_why);

/* A search of about a second for each timing: permanent faults of nodes, sites and the witness. */
struct verify_space_options sim_quick_search(const struct scenario *scenario, uint64_t seed);

/* Rounds a bound to two digits, by `floor` or `ceil` so that it claims no more than is known. */
double sim_round_bound(double bound, double (*outwards)(double));

#endif
