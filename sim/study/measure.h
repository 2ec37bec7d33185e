/* Measures a run. Each number follows from (scenario, policy, engine, seed, run) alone, so that a
 * row that is made again is the same row. */
#ifndef SIM_MEASURE_H
#define SIM_MEASURE_H

#include "sim/run/run.h"
#include "sim/study/requirement.h"

/* What an outcome says by itself; 0 is what only a meter knows. */
struct result sim_result_of(const struct sim_outcome *outcome);

/* Does the record say that a node has succeeded, or is excluded? */
static inline bool sim_record_is_patched(const struct cau_record *record)
{
    return record->type == CAU_REC_NODE_RESULT &&
           (record->why == CAU_WHY_EXCLUDED || record->status == CAU_STATUS_SUCCEEDED);
}

struct sim_measure_options {
    const struct scenario *scenario;
    const char *engine;
    struct sim_engine *prepared;           /* by sim_stage_prepare; or NULL */
    const struct cau_decider_ops *decider; /* of all coordinators; NULL: the core */
    uint64_t seed, run;
    void (*record)(void *ctx, const struct cau_record *record); /* told of each; or NULL */
    const struct sim_requirement *requirements;                 /* for `down_too_long` */
    uint32_t requirement_count;
    int64_t *service_down; /* gets the downtime of each service, ms; or NULL */
    void *ctx;
};

/* Makes a run and measures it. `ret` has room for a struct result, or, where the run cannot
 * be made (false), for a sentence why: SIM_SENTENCE_MAX bytes at least. */
bool sim_measure_run(const struct sim_measure_options *options, void *ret);
#define SIM_SENTENCE_MAX sizeof(struct result)

/* Says in place of the measures why a run cannot be made; frees the sentence. Returns false. */
bool sim_measure_refuse(void *ret, char *why);

#endif
