/* Which of those that lead the search is recommended: the first one that is shown to keep its
 * limits on further runs; and what is simpler and as good. */
#ifndef TUNE_CHOOSE_H
#define TUNE_CHOOSE_H

#include "sim/study/tune/verdict.h"

/* After tune_search, and again after the one that was chosen was passed over; verdict->best is 0
 * where none is. 0, 1: stopped, < 0 with a sentence. */
int tune_choose(struct tune_verdict *verdict, char **reterr_why);

/* From the whole policy to the simplest. */
struct tune_steps {
    uint32_t count, of[TUNE_KNOBS_MAX + 1];
};

/* One setting of v->best after the other goes, unless it would be worse without: that is noted in
 * v->reasons. Returns as tune_choose does. */
int tune_simplify(struct tune_verdict *v, struct tune_steps *ret, char **reterr_why);

/* Shows that one of the search keeps its limits, on the runs of `trials`, where `last` becomes
 * its place: until one is sure not to be shown (*ret_broken, else NULL), and unless `all_of_them`
 * until it is clear that all are kept. 0, 1: stopped, < 0 with a sentence. */
int tune_show(struct tune_verdict *v, struct tune_trials *trials, uint32_t which, bool all_of_them,
              const struct sim_requirement **ret_broken, char **reterr_why);

/* It is not recommended, nor is what went the same way in the search: this limit was not shown;
 * NULL: nor that it is faster. */
void tune_pass_over(struct tune_verdict *verdict, uint32_t which,
                    const struct sim_requirement *limit);

#endif
