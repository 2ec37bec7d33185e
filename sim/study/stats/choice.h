/* Chooses one of several policies and explains why, for --vary and for campaigns.
 *
 * The caller rules out rows by its requirements. Then each criterion in turn rules out the rows
 * that are worse than another remaining row, by enough to matter and not by chance. */
#ifndef STATS_CHOICE_H
#define STATS_CHOICE_H

#include "core/util/text.h"
#include "sim/study/stats/measures.h"

/* A criterion is an enum measure or one of these two, which only campaigns have. They decide first.
 */
enum { CHOICE_VIOLATIONS = MEASURES, CHOICE_RISK, CHOICE_CRITERIA };

/* The harm that averages hide, over all single faults of a search or all runs of a campaign. */
struct choice_worst {
    bool known;
    uint32_t quorum_lost, service_lost; /* numbers of faults; 0 in a campaign */
    double downtime;                    /* the longest of a service that comes back, ms */
};

struct choice_row {
    const char *name;
    const char *const *settings;     /* its value of each of the choice's `options` */
    double means[CHOICE_CRITERIA];   /* of the duration: over the runs that finish */
    double figures[CHOICE_CRITERIA]; /* as they are shown; NAN: not measured */
    float *values[CHOICE_CRITERIA];  /* by run; runs with the same number are compared as a pair */
    size_t runs;                     /* 0: the means are exact, or those of `cases` */
    struct choice_row **cases;       /* the rows that this one averages, or NULL */
    size_t case_count;
    struct choice_worst worst;
    bool excluded;  /* another row has a better verdict on the requirements */
    bool preferred; /* the current policy: among equals, the row closest to it wins, else the first
                     */

    /* Set by choice_make. */
    const struct choice_row *best;
    size_t beaten_in; /* the criterion that ruled it out, or CHOICE_CRITERIA */
};

struct choice {
    struct choice_row **rows;
    size_t count;
    const char *const *options;  /* the names of what the rows vary */
    size_t option_count;         /* may be 0 */
    bool shown[CHOICE_CRITERIA]; /* the criteria that have a column; no other one decides */
    struct measure_info risk;    /* describes CHOICE_RISK */
};

/* Sets the means and figures of a row from those `values` that it has. The figure of MEASURE_HARMED
 * is for each bad update, and its mean for each run, so that a rarer bad update weighs less. */
void choice_average(struct choice_row *row);

/* Shows the columns in which this row has something to report. */
void choice_show_columns(struct choice *choice, const struct choice_row *row);
/* Lists the shown criteria from left to right, and returns their number. */
size_t choice_columns(const struct choice *choice, size_t ret[CHOICE_CRITERIA]);
const struct measure_info *choice_info(const struct choice *choice, size_t criterion);
/* May return `buf`. */
const char *choice_format(size_t criterion, double value, char buf[MEASURE_TEXT_MAX]);

/* Is `a` worse than `b` by enough to matter, and with 99.5 % confidence? */
bool choice_is_worse(const struct choice *choice, const struct choice_row *a,
                     const struct choice_row *b, size_t criterion);

/* Returns the index of the chosen row. */
size_t choice_make(const struct choice *choice);

/* The number of rows that nothing has ruled out. */
size_t choice_remaining(const struct choice *choice);
bool choice_all_abort(const struct choice *choice);

/* Appends "NAME: REASONS. But PRICE." `first_reason` is the caller's own, or NULL. */
void choice_append_explanation(struct cau_text *text, const struct choice *choice,
                               const char *first_reason);

/* Appends a sentence and returns true if another row has a better worst case than the chosen one.
 */
bool choice_append_worst_case(struct cau_text *text, const struct choice *choice);

/* Appends a line for each option in which the choice differs from the current policy, or from the
 * first row if none is current: what is gained by that change alone. */
void choice_append_gains(struct cau_text *text, const struct choice *choice);

/* The multiples of the assumed rates at which a recommendation is tried again. */
#define SIM_RATE_SCALES 2u
extern const struct sim_rate_scale {
    double factor;
    const char *name, *key, *folder; /* in a sentence, in JSON, and in a campaign's directory */
} sim_rate_scales[SIM_RATE_SCALES];

/* Appends whether the choice holds. `better` names the row that wins at each scale, or has NULL if
 * that is still the chosen one. */
void choice_append_strength(struct cau_text *text, const char *const better[SIM_RATE_SCALES]);

#endif
