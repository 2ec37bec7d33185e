/* Puts a choice that has been made into words. */
#ifndef STATS_EXPLAIN_H
#define STATS_EXPLAIN_H

#include "sim/study/stats/choice.h"

/* A reason for the choice: the criterion in which it is better than a rival. */
struct choice_reason {
    size_t criterion;
    const struct choice_row *rival;
};

#define CHOICE_REASONS_MAX 2u

/* Finds the gain over the current policy, or else the most important reason, and then the one that
 * decided against the runner-up. Returns their number. */
size_t choice_find_reasons(const struct choice *choice,
                           struct choice_reason ret[CHOICE_REASONS_MAX]);

/* Does a sentence compare these two durations by their means, because the percentiles in the table
 * do not show the difference? */
bool choice_quotes_means(const struct choice_row *better, const struct choice_row *worse,
                         size_t criterion);

/* A sentence about a change, and the loss for which it is rejected. */
#define CHOICE_REJECTED "`caucus policy check` rejects %s, because %s."

/* Returns the row whose rejection an answer names: the chosen one, or else the slowest of those
 * that were dropped. NULL if the check has rejected none. */
const struct choice_row *choice_find_rejected(const struct choice *choice);

/* Appends the chosen row's name with one comparison: "NAME: REASON." If `policy check` is why the
 * current policy stays, that is its rejection. `first_reason` is the caller's own, or NULL. */
void choice_append_explanation(struct cau_text *text, const struct choice *choice,
                               const char *first_reason);

/* The following three append a sentence, or nothing. This is a rejection that the explanation has
 * not named. */
void choice_append_rejection(struct cau_text *text, const struct choice *choice);
/* The first criteria in which another row is better than the chosen one. */
void choice_append_price(struct cau_text *text, const struct choice *choice);
/* Returns true if another row has a better worst case than the chosen one. */
bool choice_append_worst_case(struct cau_text *text, const struct choice *choice);

/* Appends " (2.5 % against 6 %)". */
void choice_append_figures(struct cau_text *text, const struct choice *choice,
                           const struct choice_row *better, const struct choice_row *worse,
                           size_t criterion);

/* Appends a line for each option in which the choice differs from the current policy, or from the
 * first row if none is current: what is gained by that change alone. */
void choice_append_gains(struct cau_text *text, const struct choice *choice);

/* Appends whether the choice holds at each of sim_rate_scales. */
void choice_append_strength(struct cau_text *text, const struct choice *choice,
                            const struct choice_strength strengths[SIM_RATE_SCALES]);

/* Writes the same as members "HoldsAt..." and "TiesAt...". */
void choice_put_strength(struct json_writer *json, const struct choice *choice,
                         const struct choice_strength strengths[SIM_RATE_SCALES]);

#endif
