/* Chooses one of several policies, for --vary and for campaigns.
 *
 * The caller rules out rows by its requirements. Then each criterion in turn rules out the rows
 * that are worse than another remaining row, by enough to matter and not by chance. A second round
 * does the same for smaller differences, as long as the printed figures show them. The rows that
 * remain tie. The current policy stays unless the winner beats it by enough to matter. Nothing
 * depends on the order of the rows. */
#ifndef STATS_CHOICE_H
#define STATS_CHOICE_H

#include "core/util/text.h"
#include "sim/study/stats/measures.h"
#include "sim/study/stats/stats.h"
#include "sim/study/stats/stops.h"

/* A criterion is an enum measure or one of these two, which only campaigns have. They decide first.
 */
enum { CHOICE_VIOLATIONS = MEASURES, CHOICE_RISK, CHOICE_CRITERIA };

/* What a single fault can do, the gravest first. */
enum choice_fault_harm {
    CHOICE_LOSES_WRITES,
    CHOICE_ENDS_QUORUM, /* it is still lost at the end */
    CHOICE_ENDS_SERVICE,
    CHOICE_LOSES_QUORUM,
    CHOICE_FAULT_HARMS
};

extern const struct choice_fault_harm_info {
    const char *phrase, *key; /* "faults that PHRASE"; in JSON */
} choice_fault_harms[CHOICE_FAULT_HARMS];

/* The harm that averages hide, over all single faults of a search or all runs of a campaign. */
struct choice_worst {
    bool known;
    uint32_t faults, by_harm[CHOICE_FAULT_HARMS]; /* numbers of faults; 0 in a campaign */
    double downtime;                              /* the longest of a service that comes back, ms */
};

/* Takes the place of a row's values if all rows have the same runs, and get them in step. Its size
 * does not depend on the number of runs. */
struct choice_sums {
    size_t index; /* of the row */
    struct stats_sums own[MEASURES];
    struct choice_differences {
        double sums[MEASURES], squares[MEASURES];
    } differences[][STATS_STRATA_MAX]; /* from each of the rows 0 to `index` */
};

struct choice_run {
    float values[MEASURES];
};

struct choice_row {
    const char *name;
    const char *const *settings;       /* its value of each of the choice's `options` */
    double means[CHOICE_CRITERIA];     /* of the duration: over the runs that finish */
    double figures[CHOICE_CRITERIA];   /* as they are shown; NAN: not measured */
    double errors[CHOICE_CRITERIA];    /* the standard errors of the means, by choice_average */
    float *values[CHOICE_CRITERIA];    /* by run; see choice_difference for their pairs */
    struct choice_sums *sums;          /* instead of `values`; or NULL */
    size_t runs;                       /* 0: the means are exact, or those of `cases` */
    const struct stats_strata *strata; /* of the runs; NULL: a plain sample */
    struct choice_row **cases;         /* the rows that this one averages, or NULL */
    size_t case_count;
    struct choice_worst worst;
    struct stops stops;
    bool has_exact_harm; /* MEASURE_HARMED does not come from its runs */
    bool excluded;       /* another row has a better verdict on the requirements */
    bool preferred;      /* the current policy: of the rows that tie, the one closest to it wins */

    /* Set by choice_make_checked. */
    const char *loss; /* why `policy check` rejects a change to it; NULL: no, or it was not asked */
    bool dropped;     /* that rules it out */

    /* Set by choice_make. */
    const struct choice_row *best;
    size_t beaten_in; /* the criterion that ruled it out, or CHOICE_CRITERIA */
    bool narrowly;    /* in the second round */
};

struct choice {
    struct choice_row **rows;
    size_t count;
    const char *const *options;     /* the names of what the rows vary */
    size_t option_count;            /* may be 0 */
    bool shown[CHOICE_CRITERIA];    /* the criteria that have a column; no other one decides */
    double errors[CHOICE_CRITERIA]; /* the largest in each column, which limits its digits */
    const char *objective;          /* `tune` only: it has minimized this figure of the duration */
    bool only_compares;             /* the rows' `best` is their baseline, and no advice */
    struct measure_info risk;       /* describes CHOICE_RISK */
};

/* Returns empty sums for the row with this index, malloc'd. */
struct choice_sums *choice_sums_new(size_t index);
/* Adds one run, of which `by_row` has the figures in this row and all earlier ones. */
void choice_sums_add(struct choice_sums *sums, uint8_t stratum, const struct choice_run *by_row);

/* Do the row's own runs measure this criterion? */
bool choice_is_sampled(const struct choice_row *row, size_t criterion);

/* Sets the means and figures of a row from its runs. The figure of MEASURE_HARMED is for each bad
 * update, and its mean for each run, so that a rarer bad update weighs less. */
void choice_average(struct choice_row *row);

/* Shows the columns in which this row has something to report. */
void choice_show_columns(struct choice *choice, const struct choice_row *row);
/* Lists the shown criteria from left to right, and returns their number. */
size_t choice_columns(const struct choice *choice, size_t ret[CHOICE_CRITERIA]);
const struct measure_info *choice_info(const struct choice *choice, size_t criterion);
/* May return `buf`. */
const char *choice_format(const struct choice *choice, size_t criterion, double value,
                          char buf[MEASURE_TEXT_MAX]);

/* The criteria in the order in which they decide. */
static inline size_t choice_criterion_at(size_t rank)
{
    return (CHOICE_VIOLATIONS + rank) % CHOICE_CRITERIA;
}

/* Does it count harm, which aborting a run may prevent, rather than work or its cost? */
static inline bool choice_is_harm(size_t criterion)
{
    return criterion < MEASURE_UNPATCHED || criterion == CHOICE_RISK;
}

/* Can rows be compared by this measure without random runs? Its figure is that of a fault-free run
 * or of a bad update. */
static inline bool choice_needs_no_sample(size_t criterion)
{
    return criterion == MEASURE_HARMED || criterion == MEASURE_NO_SPARE_COPY ||
           criterion == MEASURE_DURATION;
}

/* The confidence interval of a figure that is a share of the runs or a number of nodes. It is NAN
 * for other figures, and for a row without `sums`. */
struct stats_interval choice_interval(const struct choice_row *row, enum measure measure,
                                      double confidence);

/* The difference of the means, a - b, from paired runs: the nth run of a stratum in `a` and in `b`.
 * Rows with `sums` whose strata differ count as independent. Other rows must have the same weights,
 * case by case. */
struct stats_interval choice_difference(const struct choice_row *a, const struct choice_row *b,
                                        size_t criterion, double confidence);

/* Is `a` worse than `b` by enough to matter, and with 99.5 % confidence? */
bool choice_is_worse(const struct choice *choice, const struct choice_row *a,
                     const struct choice_row *b, size_t criterion);

/* Would `a` rule out `b` by this criterion, in the first round or else `narrowly`? */
bool choice_beats(const struct choice *choice, const struct choice_row *a,
                  const struct choice_row *b, size_t criterion, bool narrowly);

/* Has `a` the better printed figure, by enough to matter? That may be chance. */
bool choice_looks_better(const struct choice *choice, const struct choice_row *a,
                         const struct choice_row *b, size_t criterion);

/* The number of options in which two rows differ. */
size_t choice_count_changes(const struct choice *choice, const struct choice_row *a,
                            const struct choice_row *b);
/* The row of the current policy, or NULL. */
const struct choice_row *choice_current(const struct choice *choice);

/* Returns the index of the chosen row. */
size_t choice_make(const struct choice *choice);

/* Asks `policy check` about the change from the current policy to a row, and sets the row's `loss`
 * (lent). Returns false if it cannot be checked. */
typedef bool choice_check(void *ctx, size_t row);

/* As choice_make, but drops each winner that the check rejects. If no eligible row passes, the
 * current policy stays. If no row has that, the result is the first winner, with its `loss`. */
size_t choice_make_checked(const struct choice *choice, choice_check *check, void *ctx);

static inline bool choice_remains(const struct choice_row *row)
{
    return !row->excluded && !row->dropped && row->beaten_in == CHOICE_CRITERIA;
}

/* The number of rows that nothing has ruled out. */
size_t choice_remaining(const struct choice *choice);
bool choice_all_abort(const struct choice *choice);

/* The multiples of the assumed rates at which a recommendation is tried again. */
#define SIM_RATE_SCALES 2u
extern const struct sim_rate_scale {
    double factor;
    const char *name, *folder; /* in a sentence, and in a campaign's directory */
    const char *key, *tie_key; /* in JSON */
} sim_rate_scales[SIM_RATE_SCALES];

/* What becomes of a choice at other rates. The members are indexes of rows. */
struct choice_strength {
    size_t chosen; /* at those rates */
    size_t rival;  /* one that is better than the original choice, or ties with it */
    enum { CHOICE_HOLDS, CHOICE_TIES, CHOICE_LOSES } outcome;
};

/* `scaled` has been made at other rates, and `original` is the index of the row chosen before. */
struct choice_strength choice_strength_of(const struct choice *scaled, size_t original);

#endif
