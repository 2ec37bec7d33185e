/* What the runs of a cell say, and how sure that is; and what a policy changes under the same
 * random conditions. All intervals have 95 %. Probabilities and means weight each stratum by its
 * rate, and percentiles come from the plain runs, as in a forecast. */
#ifndef CAMPAIGN_SUMMARY_H
#define CAMPAIGN_SUMMARY_H

#include "analysis/campaign/results.h"
#include "sim/study/stats/measures.h"
#include "sim/study/stats/stats.h"

#define SUMMARY_CONFIDENCE 0.95

/* What may happen in a run (enum campaign_event), and one thing more. */
enum summary_event {
    SUMMARY_QUORUM_LOST = CAMPAIGN_QUORUM_LOST,
    SUMMARY_WRITES_LOST = CAMPAIGN_WRITES_LOST,
    SUMMARY_NOT_THROUGH = CAMPAIGN_EVENTS, /* the run is aborted */
    SUMMARY_EVENTS
};
extern const char *const summary_event_words[SUMMARY_EVENTS];
extern const char *const summary_event_phrases[SUMMARY_EVENTS]; /* "quorum is lost" */

enum summary_quantile { SUMMARY_P50, SUMMARY_P90, SUMMARY_P99, SUMMARY_QUANTILES };
extern const char *const summary_quantile_words[SUMMARY_QUANTILES]; /* in summary.csv */

struct summary {
    uint64_t cell, runs, added;                  /* `runs` are the plain ones */
    uint64_t outcomes[RESULT_OUTCOMES], aborted; /* of the plain runs */
    double shares[RESULT_OUTCOMES];              /* the probabilities of the outcomes */
    uint64_t hits[SUMMARY_EVENTS];               /* in all runs */
    uint64_t past_trace;                         /* plain runs that outlast the failure trace */
    uint64_t broken, broken_run; /* runs in which an invariant was, and the first of them */
    struct stats_interval events[SUMMARY_EVENTS];    /* Wilson, in a plain sample */
    struct stats_interval length[SUMMARY_QUANTILES]; /* minutes; INFINITY: it gave up or did
                                                      * not end */
    struct stats_interval means[RESULT_COLUMNS];     /* of columns that have one */
    struct stats_interval measures[MEASURES];        /* as in JSON: in seconds, and inverted */
    uint64_t median_run; /* the one of median length among the runs with the commonest outcome */
    uint64_t worst_run;  /* the longest, however it ended */
};

/* One policy against another at the same point: this minus that, run by run. */
struct comparison {
    uint64_t pairs;               /* runs that both have */
    uint64_t through;             /* of them those in which all nodes had their turn under both */
    struct stats_interval length; /* minutes; of those */
    struct stats_interval events[SUMMARY_EVENTS]; /* of the probability */
    struct stats_interval means[RESULT_COLUMNS];
};

/* As bits: 1 << enum summary_event. */
uint32_t summary_events(const struct result *result);

/* A cell has at least one row. summary_lengths looks at its first `count` rows only. */
void summary_make(const struct result_cell *cell, struct summary *ret);
void summary_lengths(const struct result_cell *cell, size_t count,
                     struct stats_interval ret[SUMMARY_QUANTILES]);

/* Pairs runs under the same random conditions. Less than two pairs: `pairs` says so, and the rest
 * is nothing. */
void comparison_make(const struct result_cell *cell, const struct result_cell *other,
                     struct comparison *ret);

#endif
