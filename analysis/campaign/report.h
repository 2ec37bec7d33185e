/* The report of a campaign: the answer, tables and pictures, made from its runs (results.h).
 *
 * A factor is an option, which the user chooses (policy.*, settings.*), or a condition, which the
 * user has to live with. The candidates are the policies, with each combination of the options.
 * The cases are the combinations of the conditions. A candidate has a cell in each case, unless
 * that is impossible, and the report chooses a candidate only if it is among the best in all. */
#ifndef CAMPAIGN_REPORT_H
#define CAMPAIGN_REPORT_H

#include "analysis/campaign/summary.h"
#include "analysis/output/output.h"
#include "sim/study/stats/explain.h"

struct report_cell {
    struct choice_row row; /* must be first; its only case is itself */
    const char *policy, **values;
    struct summary summary;
    struct comparison comparison; /* with the first policy of the same point; of itself nothing */
    const char *baseline;         /* the name of that policy */
    size_t policy_index, point, candidate;
    int64_t first_runs[CHOICE_CRITERIA]; /* the first in which each is above 0, or RESULT_NONE */
};

static inline const struct report_cell *report_cell_of(const struct choice_row *row, size_t index)
{
    return (const struct report_cell *)row->cases[index];
}

struct report_case {
    struct choice_row **rows; /* of its cells */
    size_t count;
    const char *reason; /* for the best of them, such as "it is faster"; NULL: all tie */
};

/* A level of a factor: a value, a policy, or a third of a factor's values. */
struct report_level {
    const char *name;
    size_t cells, never; /* those in which more than 10 % of the runs are aborted */
    double p90;          /* minutes: the median of the cells'; NAN: it has none */
};

/* What a factor, or the policy, does to the duration. */
struct report_effect {
    const char *name;
    struct report_level *levels;
    size_t count;
    const struct report_level *shortest, *longest;
    bool matters, uncertain; /* the difference between these two; it may be chance */
    double chance; /* that points differ so without an effect; NAN: a grid, or the policy */
};

/* What `policy check` answers for the change to a cell. It is asked if the cell would be chosen. */
struct report_check {
    bool asked, possible;
    const char *loss; /* NULL: it passes */
};

struct report {
    struct run_memory *memory; /* owns all but `cells` and `convergence` */
    const char *dir, *name;    /* the plan's, or the directory's where there is no plan */
    const char **factors;
    bool *is_option;               /* by factor */
    struct report_effect *effects; /* by factor, and one more for the policy */
    size_t factor_count, policy_count, cell_count, candidate_count;
    struct report_cell *cells;
    struct choice_row *candidates;
    struct report_check *checks; /* by cell */
    struct choice choice;        /* among the candidates, by their averages */
    struct report_case *cases;
    size_t case_count;
    bool has_gaps;   /* impossible cells were left out */
    bool comparable; /* all candidates have a cell in every case, so their averages compare */
    bool by_case;    /* `choice` does not hold in every case, and is not reported */
    const struct choice_row *chosen; /* a candidate; NULL: the best depends on the case */
    const struct sweep *sweep;       /* see sweep.h; NULL: there is no such figure */
    enum summary_event risk;
    bool roles_only;     /* an early version measured the downtime of roles, not of services */
    const char *notes;   /* lines about the plan */
    const char *assumed; /* which of its failure rates are examples, or NULL */
    const char *version; /* of Caucus, which made the runs; NULL: it is not recorded */
    const char *seed, *engine; /* NULL: there is no plan */
    uint64_t *current_cells;   /* the numbers of those that have the current policy of their case */
    size_t current_count;
    bool has_bad_updates;   /* the first cell gives them a rate */
    bool weighted;          /* runs were added for them where that was needed */
    bool is_checked;        /* `caucus campaign check` has accepted the plan */
    bool without_writes;    /* an earlier version made some runs, and did not count lost writes */
    bool without_aftermath; /* see RESULT_FIRST_WITH_AFTERMATH */
    bool has_strength;
    struct choice_strength strengths[SIM_RATE_SCALES];
    const char *missing; /* why there are no pictures, or NULL; lent */
    char *convergence;   /* a CSV: how the first point's quantiles came about */
    bool converges;      /* it has something to draw */
};

/* read.c. Returns 0, or < 0 with a message (malloc'd); report_done is due in any case. */
int report_read(struct report *report, const char *dir, enum summary_event risk, char **reterr_why);
void report_done(struct report *report);
void *report_alloc(const struct report *report, size_t count, size_t size); /* zeroed */

/* choose.c: the figures of a cell; then the candidates, and the choice among them. */
void report_measure(struct report *report, struct report_cell *cell,
                    const struct result_cell *results);
void report_choose(struct report *report);
/* Finds the two cases that differ most for the chosen candidate, or else for the first. Returns the
 * first criterion that would rule one of them out, or CHOICE_CRITERIA. */
size_t report_find_difference(const struct report *report, const struct choice_row **ret_better,
                              const struct choice_row **ret_worse);
/* Repeats the choice with the results at other rates. False: those have other candidates. */
bool report_choose_again(struct report *scaled, const struct report *report,
                         struct choice_strength *ret);

/* effects.c */
void report_find_effects(struct report *report);
double report_median(double *values, size_t count); /* sorts them */

/* labels.c: "two-at-once, crash_every=2h"; and a value, in brief. */
enum { REPORT_POLICY = 1, REPORT_OPTIONS = 2, REPORT_CONDITIONS = 4 };
const char *report_label(const struct report *report, const struct report_cell *cell,
                         unsigned parts);
void report_append_value(struct cau_text *to, const char *value);
/* A value as a number, which for a duration is seconds; NAN: it is none. */
double report_value_number(const char *value);

/* answer.c: which candidate to choose and why; further findings, one a line. */
void report_append_answer(struct cau_text *text, const struct report *report);
void report_append_findings(struct cau_text *text, const struct report *report);

/* What `write` prints: as malloc'd text, or into DIR/NAME. */
typedef void report_writer(FILE *to, const struct report *report);
char *report_render(const struct report *report, report_writer *write);
int report_put(const struct report *report, const char *name, report_writer *write,
               char **reterr_why);

/* Fields of a CSV, each after a comma; `none` stands for a number that is not finite. */
void report_print_number(FILE *to, double number, const char *none);
void report_print_interval(FILE *to, const struct stats_interval *interval, const char *none);

/* What follows the name of a column's mean in a CSV; see RESULT_SUFFIX. */
const char *report_mean_suffix(const struct report *report, int column);
/* Returns the name of an event's column, with that suffix if it needs one. */
const char *report_event_column(const struct report *report, int event);

/* Returns the name of a measure's column, or NULL if an event or a mean has that name and figure.
 */
const char *report_measure_column(const struct report *report, enum measure measure);

/* The files; 0, or < 0 with a message. report_figures may also return PLOT_NO_GNUPLOT. */
int report_tables(const struct report *report, char **reterr_why);
int report_figures(const struct report *report, const char *gnuplot, char **reterr_why);
void report_remove_figure(const struct report *report, const char *file); /* from figures/ */

/* page.c; the JSON is malloc'd. */
struct output *report_output(const struct report *report);
char *report_json(const struct report *report);

/* These add the pictures that were drawn, each under its heading. */
void report_add_figures(struct output *out, const struct report *report);
void report_add_timelines(struct output *out, const struct report *report);

/* memo.c: a text that an earlier report has stored under this key (malloc'd), or NULL. */
char *report_recall(const struct report *report, const char *key);
void report_remember(const struct report *report, const char *key, const char *value);

/* plan.c: these need the plan, and do nothing without it. */
int report_draw_timelines(const struct report *report, const char *gnuplot, char **reterr_why);
void report_check_plan(struct report *report); /* sets `notes` to `current_count` */
/* Runs `policy check` for the change from the current policy to that of the cell. */
struct report_check report_check_cell(const struct report *report, const struct summary *cell);
/* Simulates the cell's first run with a safety violation again, and returns a description of that
 * violation, or NULL if it does not recur. */
const char *report_find_violation(const struct report *report, const struct summary *cell);

#endif
