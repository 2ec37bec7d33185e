/* See explain.h. */
#include "sim/study/stats/explain.h"

#include "core/util/owned.h"

#include <inttypes.h>
#include <math.h>

#define PRICES_MAX 2u
#define TIES_NAMED 2u
#define STEPS      ((size_t)2 * CHOICE_CRITERIA) /* of both rounds */

bool choice_quotes_means(const struct choice_row *better, const struct choice_row *worse,
                         size_t criterion)
{
    double gap = worse->figures[criterion] - better->figures[criterion];
    return criterion == MEASURE_DURATION &&
           !(isfinite(gap) && measure_matters(MEASURE_DURATION, gap, better->figures[criterion]));
}

/* Paired runs can show a difference that is smaller than the last known digit of either figure;
 * then that difference is given. */
void choice_append_figures(struct cau_text *text, const struct choice *choice,
                           const struct choice_row *better, const struct choice_row *worse,
                           size_t c)
{
    char one[MEASURE_TEXT_MAX], other[MEASURE_TEXT_MAX];
    bool by_means = choice_quotes_means(better, worse, c);
    double low = (by_means ? better->means : better->figures)[c];
    double high = (by_means ? worse->means : worse->figures)[c];
    const char *first = choice_format(choice, c, low, one);
    const char *second = choice_format(choice, c, high, other);
    if (streq(first, second) && high > low) {
        bool is_share = c >= MEASURES || measures[c].unit == MEASURE_SHARE;
        cau_text_printf(text, " (by %s",
                        measure_format_estimate(is_share ? MEASURE_QUORUM_LOST : (enum measure)c,
                                                high - low, high - low, one));
    } else {
        cau_text_printf(text, " (%s against %s", first, second);
    }
    cau_text_say(text, by_means ? ", on average over the runs that finish)" : ")");
}

/* Returns the first step of choice_make at which `better` would rule out `worse`, or STEPS. */
static size_t find_step(const struct choice *choice, const struct choice_row *better,
                        const struct choice_row *worse)
{
    size_t step = 0;
    while (step < STEPS && !choice_beats(choice, better, worse, choice_criterion_at(step),
                                         step >= CHOICE_CRITERIA)) {
        step++;
    }
    return step;
}

/* Returns the step of the first kind of harm that `worse` clearly does more of, or STEPS. For a row
 * with safety violations, only that is worth adding as a reason. */
static size_t find_harm_step(const struct choice *choice, const struct choice_row *better,
                             const struct choice_row *worse)
{
    for (size_t step = 0; step < CHOICE_CRITERIA; step++) {
        size_t c = choice_criterion_at(step);
        if (choice_is_harm(c) && choice_beats(choice, better, worse, c, false)) {
            return step;
        }
    }
    return STEPS;
}

size_t choice_find_reasons(const struct choice *choice,
                           struct choice_reason ret[CHOICE_REASONS_MAX])
{
    const struct choice_row *chosen = choice->rows[0]->best, *closest[STEPS + 1] = {NULL};
    size_t count = 0;
    for (size_t i = 0; i < choice->count; i++) {
        const struct choice_row *row = choice->rows[i];
        if (row->beaten_in != CHOICE_CRITERIA) {
            size_t step = row->beaten_in == CHOICE_VIOLATIONS ? find_harm_step(choice, chosen, row)
                                                              : find_step(choice, chosen, row);
            size_t c = choice_criterion_at(step);
            bool closer = closest[step] == NULL || row->means[c] < closest[step]->means[c];
            closest[step] = closer ? row : closest[step];
        }
    }
    for (size_t step = 0; step < STEPS; step++) {
        if (closest[step] != NULL) {
            count = count < CHOICE_REASONS_MAX ? count + 1 : count;
            ret[count - 1] = (struct choice_reason){choice_criterion_at(step), closest[step]};
        }
    }
    const struct choice_row *current = choice_current(choice);
    size_t step = current != NULL && count > 0 ? find_step(choice, chosen, current) : STEPS;
    if (step < STEPS) {
        ret[1] = count > 1 && ret[1].rival != current ? ret[1] : ret[0];
        count = ret[1].rival != current && ret[1].criterion != choice_criterion_at(step) ? 2 : 1;
        ret[0] = (struct choice_reason){choice_criterion_at(step), current};
    }
    return count;
}

static void append_reason(struct cau_text *text, const struct choice *choice)
{
    struct choice_reason reasons[CHOICE_REASONS_MAX];
    if (choice_find_reasons(choice, reasons) > 0) {
        const struct choice_row *rival = reasons->rival;
        cau_text_printf(text, ": %s than ", choice_info(choice, reasons->criterion)->better);
        cau_text_printf(text, rival->preferred ? "now" : "with %s", rival->name);
        choice_append_figures(text, choice, rival->best, rival, reasons->criterion);
    }
}

static void append_ties(struct cau_text *text, const struct choice *choice)
{
    size_t others = choice_remaining(choice) - 1, named = 0;
    if (others > TIES_NAMED) {
        cau_text_printf(text, "; it ties with %zu other rows", others);
        return;
    }
    for (size_t i = 0; i < choice->count; i++) {
        const struct choice_row *row = choice->rows[i];
        if (choice_remains(row) && row != row->best) {
            cau_text_printf(text, "%s %s", named++ == 0 ? "; it ties with" : " and with",
                            row->name);
        }
    }
}

/* Is an advantage of this row worth mentioning? Not if it is unsafe. A row that is aborted more
 * often does less work, so only the harm that it avoids counts. */
static bool is_alternative(const struct choice *choice, const struct choice_row *row, size_t c)
{
    return row->beaten_in != CHOICE_VIOLATIONS &&
           (choice_is_harm(c) || !choice_is_worse(choice, row, row->best, MEASURE_ABORTED));
}

void choice_append_price(struct cau_text *text, const struct choice *choice)
{
    const struct choice_row *chosen = choice->rows[0]->best, *last = chosen;
    for (size_t rank = 0, given = 0; rank < CHOICE_CRITERIA && given < PRICES_MAX; rank++) {
        const struct choice_row *best = chosen;
        size_t c = choice_criterion_at(rank);
        for (size_t i = 0; i < choice->count; i++) {
            const struct choice_row *row = choice->rows[i];
            if (row->means[c] < best->means[c] && is_alternative(choice, row, c) &&
                choice_is_worse(choice, chosen, row, c)) {
                best = row;
            }
        }
        if (best != chosen) {
            if (given++ == 0) {
                cau_text_item(text, " ", "With %s, ", best->name);
            } else {
                cau_text_printf(text, best != last ? ", and with %s, " : ", and ", best->name);
            }
            cau_text_say(text, choice_info(choice, c)->better);
            choice_append_figures(text, choice, best, chosen, c);
            last = best;
        }
    }
    cau_text_say(text, last != chosen ? "." : "");
}

const struct choice_row *choice_find_rejected(const struct choice *choice)
{
    const struct choice_row *chosen = choice->rows[0]->best, *slowest = NULL;
    for (size_t i = 0; i < choice->count; i++) {
        const struct choice_row *row = choice->rows[i];
        if (row->dropped && row->loss != NULL &&
            (slowest == NULL || row->means[MEASURE_DURATION] > slowest->means[MEASURE_DURATION])) {
            slowest = row;
        }
    }
    return chosen->loss != NULL ? chosen : slowest;
}

static bool is_kept_by_check(const struct choice *choice)
{
    const struct choice_row *chosen = choice->rows[0]->best;
    return chosen->loss != NULL || (chosen->preferred && choice_find_rejected(choice) != NULL);
}

void choice_append_explanation(struct cau_text *text, const struct choice *choice,
                               const char *first_reason)
{
    const struct choice_row *rejected = choice_find_rejected(choice);
    cau_text_say(text, choice->rows[0]->best->name);
    if (first_reason != NULL) {
        cau_text_printf(text, ": %s", first_reason);
    } else if (!is_kept_by_check(choice)) {
        append_reason(text, choice);
    }
    append_ties(text, choice);
    cau_text_say(text, ".");
    if (is_kept_by_check(choice)) {
        cau_text_item(text, " ", CHOICE_REJECTED, rejected->name, rejected->loss);
    }
}

void choice_append_rejection(struct cau_text *text, const struct choice *choice)
{
    const struct choice_row *rejected = choice_find_rejected(choice);
    if (rejected != NULL && !is_kept_by_check(choice)) {
        cau_text_item(text, " ", CHOICE_REJECTED, rejected->name, rejected->loss);
    }
}

/* Finds the row that differs from the choice only in having this value of option `k`. */
static const struct choice_row *find_neighbour(const struct choice *choice, size_t k,
                                               const char *value)
{
    for (size_t i = 0; i < choice->count; i++) {
        const struct choice_row *row = choice->rows[i];
        if (streq(row->settings[k], value) && choice_count_changes(choice, row, row->best) == 1) {
            return row;
        }
    }
    return NULL;
}

static void append_gain(struct cau_text *text, const struct choice *choice,
                        const struct choice_row *without)
{
    if (without == NULL || without->excluded || without->dropped) {
        cau_text_say(text, without == NULL     ? "the other change needs it"
                           : without->excluded ? "the requirements need it"
                                               : "`caucus policy check` needs it");
        return;
    }
    size_t step = find_step(choice, without->best, without), c = choice_criterion_at(step);
    for (size_t rank = 0; step == STEPS; rank++) {
        if (rank == CHOICE_CRITERIA) {
            cau_text_say(text, "no clear gain by itself");
            return;
        }
        c = choice_criterion_at(rank);
        if (choice_looks_better(choice, without->best, without, c)) {
            cau_text_say(text, "possibly by chance, ");
            break;
        }
    }
    cau_text_say(text, choice_info(choice, c)->better);
    choice_append_figures(text, choice, without->best, without, c);
}

void choice_append_gains(struct cau_text *text, const struct choice *choice)
{
    const struct choice_row *current = choice_current(choice), *chosen = choice->rows[0]->best;
    const struct choice_row *from = current != NULL ? current : choice->rows[0];
    for (size_t k = 0; k < choice->option_count; k++) {
        if (!streq(chosen->settings[k], from->settings[k])) {
            cau_text_printf(text, "%s=%s instead of %s: ", choice->options[k], chosen->settings[k],
                            from->settings[k]);
            append_gain(text, choice, find_neighbour(choice, k, from->settings[k]));
            cau_text_say(text, ".\n");
        }
    }
}

void choice_append_strength(struct cau_text *text, const struct choice *choice,
                            const struct choice_strength strengths[SIM_RATE_SCALES])
{
    if (strengths[0].outcome == CHOICE_HOLDS && strengths[1].outcome == CHOICE_HOLDS) {
        cau_text_item(text, " ", "The choice holds from a tenth to ten times the assumed rates.");
        return;
    }
    for (size_t i = 0; i < SIM_RATE_SCALES; i++) {
        const char *scale = sim_rate_scales[i].name,
                   *rival = choice->rows[strengths[i].rival]->name;
        if (strengths[i].outcome == CHOICE_HOLDS) {
            cau_text_item(text, " ", "The choice holds at %s the assumed rates.", scale);
        } else if (strengths[i].outcome == CHOICE_TIES) {
            cau_text_item(text, " ", "At %s the assumed rates, it ties with %s.", scale, rival);
        } else {
            cau_text_item(text, " ", "At %s the assumed rates, %s is better.", scale, rival);
        }
    }
}

void choice_put_strength(struct json_writer *json, const struct choice *choice,
                         const struct choice_strength strengths[SIM_RATE_SCALES])
{
    for (size_t i = 0; i < SIM_RATE_SCALES; i++) {
        const struct choice_row *row = choice->rows[strengths[i].chosen];
        json_put_bool(json, sim_rate_scales[i].key, row == row->best);
        json_put_bool(json, sim_rate_scales[i].tie_key, strengths[i].outcome == CHOICE_TIES);
    }
}

/* Describes how worst case `a` is worse than `b` in one measure (malloc'd), or returns NULL. */
static char *compare_worst(const struct choice_worst *a, const struct choice_worst *b,
                           enum measure measure)
{
    if (measure == MEASURE_DOWNTIME) {
        char one[MEASURE_TEXT_MAX], other[MEASURE_TEXT_MAX];
        if (a->downtime <= 1.5 * b->downtime + RESULT_MINUTE ||
            a->by_harm[CHOICE_ENDS_SERVICE] < b->by_harm[CHOICE_ENDS_SERVICE]) {
            return NULL;
        }
        return xasprintf("a service is down for up to %s, against %s",
                         measure_format(measure, a->downtime, one),
                         measure_format(measure, b->downtime, other));
    }
    bool quorum = measure == MEASURE_QUORUM_LOST;
    uint32_t more = a->by_harm[quorum ? CHOICE_LOSES_QUORUM : CHOICE_ENDS_SERVICE];
    uint32_t fewer = b->by_harm[quorum ? CHOICE_LOSES_QUORUM : CHOICE_ENDS_SERVICE];
    if (more <= fewer) {
        return NULL;
    }
    return xasprintf("%s after %" PRIu32 " of the single faults, against %" PRIu32,
                     quorum ? "quorum is lost" : "a service is still down at the end", more, fewer);
}

bool choice_append_worst_case(struct cau_text *text, const struct choice *choice)
{
    static const enum measure harms[] = {MEASURE_QUORUM_LOST, MEASURE_SERVICE_LOST,
                                         MEASURE_DOWNTIME};
    const struct choice_row *chosen = choice->rows[0]->best;
    for (size_t h = 0; h < ARRAY_SIZE(harms); h++) {
        for (size_t i = 0; i < choice->count; i++) {
            const struct choice_row *row = choice->rows[i];
            CAU_OWNED char *how = compare_worst(&chosen->worst, &row->worst, harms[h]);
            if (how != NULL && row->worst.known && is_alternative(choice, row, harms[h])) {
                cau_text_item(text, " ", "The worst case is worse with %s than with %s: %s.",
                              chosen->name, row->name, how);
                return true;
            }
        }
    }
    return false;
}
