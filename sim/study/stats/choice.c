/* See choice.h. */
#include "sim/study/stats/choice.h"

#include "core/util/strv.h"

#include <math.h>
#include <string.h>

#define CONFIDENCE        0.99 /* two-sided, of one comparison: a table has dozens */
/* Losses of writes, quorum and services are rare, so a few runs are all the evidence there is. To
 * overlook them costs more than to choose a slower policy in vain, but to give up the current
 * policy takes the usual evidence. */
#define OUTAGE_CONFIDENCE 0.9

/* ---- criteria ---- */

const struct choice_fault_harm_info choice_fault_harms[CHOICE_FAULT_HARMS] = {
    [CHOICE_LOSES_WRITES] = {"lose writes", "FaultsThatLoseWrites"},
    [CHOICE_ENDS_QUORUM] = {"lose quorum for good", "FaultsThatLoseQuorumForGood"},
    [CHOICE_ENDS_SERVICE] = {"leave a service down", "FaultsThatLeaveServiceDown"},
    [CHOICE_LOSES_QUORUM] = {"lose quorum", "FaultsThatLoseQuorum"}};

/* The measure whose unit and thresholds a criterion has. */
static enum measure measure_for(size_t criterion)
{
    return criterion < MEASURES ? (enum measure)criterion : MEASURE_QUORUM_LOST;
}

const struct measure_info *choice_info(const struct choice *choice, size_t criterion)
{
    static const struct measure_info violations = {
        .title = {"Safety", "violation"},
        .better = "there are fewer safety violations",
        .meaning = "share of the runs that break a safety rule, such as never to take out a node "
                   "that quorum depends on"};
    if (criterion < MEASURES) {
        return &measures[criterion];
    }
    return criterion == CHOICE_RISK ? &choice->risk : &violations;
}

const char *choice_format(const struct choice *choice, size_t criterion, double value,
                          char buf[MEASURE_TEXT_MAX])
{
    return measure_format_estimate(measure_for(criterion), value, choice->errors[criterion], buf);
}

static double printed(const struct choice *choice, const struct choice_row *row, size_t criterion)
{
    return measure_round(measure_for(criterion), row->figures[criterion],
                         choice->errors[criterion]);
}

void choice_show_columns(struct choice *choice, const struct choice_row *row)
{
    choice->errors[CHOICE_RISK] = fmax(choice->errors[CHOICE_RISK], row->errors[CHOICE_RISK]);
    for (size_t c = 0; c < CHOICE_RISK; c++) {
        choice->errors[c] = fmax(choice->errors[c], row->errors[c]);
        double figure = row->figures[c];
        bool hide_zero = c == CHOICE_VIOLATIONS || c == MEASURE_WRITES_LOST ||
                         c == MEASURE_SERVICE_LOST || c == MEASURE_NO_SPARE_COPY;
        bool repeats = c == MEASURE_TOTAL_DOWNTIME && figure == row->figures[MEASURE_DOWNTIME];
        /* Otherwise the days only repeat the duration, or the number of unpatched nodes. */
        repeats |= c == MEASURE_DAYS && isnan(row->figures[MEASURE_HARMED]) &&
                   !(row->figures[MEASURE_OVERRUN] > row->figures[MEASURE_ABORTED]);
        choice->shown[c] |= hide_zero ? figure > 0 : !isnan(figure) && !repeats;
    }
}

size_t choice_columns(const struct choice *choice, size_t ret[CHOICE_CRITERIA])
{
    size_t columns[CHOICE_CRITERIA] = {[MEASURES] = CHOICE_RISK, CHOICE_VIOLATIONS}, count = 0;
    for (size_t c = 0; c < MEASURES; c++) {
        columns[measures[c].column] = c;
    }
    for (size_t i = 0; i < CHOICE_CRITERIA; i++) {
        ret[count] = columns[i];
        count += choice->shown[columns[i]];
    }
    return count;
}

/* ---- the choice ---- */

static bool is_comparable(const struct choice *choice, const struct choice_row *a,
                          const struct choice_row *b, size_t criterion)
{
    return choice->shown[criterion] && !isnan(a->figures[criterion]) &&
           !isnan(b->figures[criterion]);
}

bool choice_is_worse(const struct choice *choice, const struct choice_row *a,
                     const struct choice_row *b, size_t criterion)
{
    if (!is_comparable(choice, a, b, criterion)) {
        return false;
    }
    if (criterion == CHOICE_VIOLATIONS) {
        return a->means[criterion] > 0 && b->means[criterion] == 0;
    }
    bool outage = criterion <= MEASURE_SERVICE_LOST && !a->preferred;
    struct stats_interval more =
        choice_difference(a, b, criterion, outage ? OUTAGE_CONFIDENCE : CONFIDENCE);
    return more.low > 0 && measure_matters(measure_for(criterion), more.value, b->means[criterion]);
}

/* Returns -1 if `a` has the better printed figure, 1 if `b` has, and otherwise 0. */
static int compare_printed(const struct choice *choice, const struct choice_row *a,
                           const struct choice_row *b, size_t criterion)
{
    if (!is_comparable(choice, a, b, criterion)) {
        return 0;
    }
    double x = printed(choice, a, criterion), y = printed(choice, b, criterion);
    return (x > y) - (x < y);
}

/* Is an advantage of `a` over `b` in this criterion merely a result of aborting more runs? */
static bool is_owed_to_aborts(const struct choice_row *a, const struct choice_row *b, size_t c)
{
    return choice_is_harm(c) &&
           measure_owed_to_aborts(measure_for(c), a->means[c], a->means[MEASURE_ABORTED],
                                  b->means[c], b->means[MEASURE_ABORTED]);
}

/* Has `a` the better printed figure, and not by chance? The difference may be too small to matter.
 */
static bool beats_narrowly(const struct choice *choice, const struct choice_row *a,
                           const struct choice_row *b, size_t criterion)
{
    return compare_printed(choice, a, b, criterion) < 0 &&
           choice_difference(b, a, criterion, CONFIDENCE).low > 0;
}

bool choice_beats(const struct choice *choice, const struct choice_row *a,
                  const struct choice_row *b, size_t c, bool narrowly)
{
    return a->means[c] < b->means[c] && !is_owed_to_aborts(a, b, c) &&
           (narrowly ? beats_narrowly(choice, a, b, c) : choice_is_worse(choice, b, a, c));
}

/* A row that this step rules out still takes part in it, so the order of the rows has no effect. */
static void rule_out(const struct choice *choice, size_t criterion, bool narrowly)
{
    struct choice_row **rows = choice->rows;
    for (size_t i = 0; i < choice->count; i++) {
        for (size_t k = 0; k < choice->count && choice_remains(rows[i]); k++) {
            bool takes_part = choice_remains(rows[k]) ||
                              (rows[k]->beaten_in == criterion && rows[k]->narrowly == narrowly);
            if (takes_part && choice_beats(choice, rows[k], rows[i], criterion, narrowly)) {
                rows[i]->beaten_in = criterion;
                rows[i]->narrowly = narrowly;
            }
        }
    }
}

/* Returns the index of the current policy's row, or choice->count. */
static size_t find_current(const struct choice *choice)
{
    size_t i = 0;
    while (i < choice->count && !choice->rows[i]->preferred) {
        i++;
    }
    return i;
}

const struct choice_row *choice_current(const struct choice *choice)
{
    size_t current = find_current(choice);
    return current < choice->count ? choice->rows[current] : NULL;
}

size_t choice_count_changes(const struct choice *choice, const struct choice_row *a,
                            const struct choice_row *b)
{
    size_t changes = 0;
    for (size_t k = 0; k < choice->option_count; k++) {
        changes += !streq(a->settings[k], b->settings[k]);
    }
    return changes;
}

/* Orders rows that tie: by their distance from the current policy, and then by their values. Their
 * figures differ only by chance, and would make the answer depend on the seed. */
static int compare_tied(const struct choice *choice, const struct choice_row *a,
                        const struct choice_row *b)
{
    const struct choice_row *current = choice_current(choice);
    int order = (int)b->preferred - (int)a->preferred;
    if (order == 0 && current != NULL) {
        order = (int)choice_count_changes(choice, a, current) -
                (int)choice_count_changes(choice, b, current);
    }
    for (size_t k = 0; order == 0 && k < choice->option_count; k++) {
        order = strverscmp(a->settings[k], b->settings[k]);
    }
    return order;
}

bool choice_looks_better(const struct choice *choice, const struct choice_row *a,
                         const struct choice_row *b, size_t c)
{
    const double *of_a = c == MEASURE_HARMED ? a->means : a->figures;
    const double *of_b = c == MEASURE_HARMED ? b->means : b->figures;
    return compare_printed(choice, a, b, c) < 0 &&
           measure_matters(measure_for(c), of_b[c] - of_a[c], of_a[c]);
}

/* Is `row` better in some criterion by enough to matter? Among many criteria, a smaller gain
 * appears for one row or another depending on the seed, so it does not justify a change. */
static bool has_gain(const struct choice *choice, const struct choice_row *row,
                     const struct choice_row *over)
{
    for (size_t criterion = 0; criterion < CHOICE_CRITERIA; criterion++) {
        if (choice_beats(choice, row, over, criterion, false)) {
            return true;
        }
    }
    return false;
}

size_t choice_make(const struct choice *choice)
{
    struct choice_row **rows = choice->rows;
    if (choice->count == 0) {
        return 0;
    }
    for (size_t i = 0; i < choice->count; i++) {
        rows[i]->beaten_in = CHOICE_CRITERIA;
    }
    for (size_t step = 0; step < (size_t)2 * CHOICE_CRITERIA; step++) {
        rule_out(choice, choice_criterion_at(step), step >= CHOICE_CRITERIA);
    }
    size_t best = choice->count, current = find_current(choice);
    for (size_t i = 0; i < choice->count; i++) {
        if (choice_remains(rows[i]) &&
            (best == choice->count || compare_tied(choice, rows[i], rows[best]) < 0)) {
            best = i;
        }
    }
    /* The current policy may have lost only narrowly, or to a row that has since lost itself. */
    if (current < choice->count && !rows[current]->excluded &&
        !has_gain(choice, rows[best], rows[current])) {
        best = current;
        rows[best]->beaten_in = CHOICE_CRITERIA;
    }
    for (size_t i = 0; i < choice->count; i++) {
        rows[i]->best = rows[best];
    }
    return best;
}

size_t choice_make_checked(const struct choice *choice, choice_check *check, void *ctx)
{
    struct choice_row **rows = choice->rows;
    size_t eligible = 0, current = find_current(choice);
    for (size_t i = 0; i < choice->count; i++) {
        eligible += !rows[i]->excluded;
    }
    for (size_t dropped = 0; dropped < eligible; dropped++) {
        size_t best = choice_make(choice);
        /* A row that cannot be checked must not win because its rivals can. */
        if (rows[best]->preferred || (check(ctx, best) ? rows[best]->loss == NULL : dropped == 0)) {
            return best;
        }
        rows[best]->dropped = true;
    }
    if (current < choice->count) {
        rows[current]->excluded = false;
    }
    for (size_t i = 0; current == choice->count && i < choice->count; i++) {
        rows[i]->dropped = false;
    }
    return choice_make(choice);
}

size_t choice_remaining(const struct choice *choice)
{
    size_t count = 0;
    for (size_t i = 0; i < choice->count; i++) {
        count += choice_remains(choice->rows[i]);
    }
    return count;
}

bool choice_all_abort(const struct choice *choice)
{
    bool all = true;
    for (size_t i = 0; i < choice->count; i++) {
        all &= choice->rows[i]->means[MEASURE_ABORTED] >= MEASURE_MOSTLY;
    }
    return all;
}

const struct sim_rate_scale sim_rate_scales[SIM_RATE_SCALES] = {
    {0.1, "a tenth of", "tenth-of-rates", "HoldsAtTenthOfRates", "TiesAtTenthOfRates"},
    {10, "ten times", "ten-times-rates", "HoldsAtTenTimesRates", "TiesAtTenTimesRates"}};

struct choice_strength choice_strength_of(const struct choice *scaled, size_t original)
{
    struct choice_strength ret = {.rival = original, .outcome = CHOICE_HOLDS};
    for (size_t i = 0; i < scaled->count; i++) {
        const struct choice_row *row = scaled->rows[i];
        ret.chosen = row == row->best ? i : ret.chosen;
        if (i != original && choice_remains(row) &&
            (ret.rival == original || row == row->best ||
             (scaled->rows[ret.rival] != row->best &&
              compare_tied(scaled, row, scaled->rows[ret.rival]) < 0))) {
            ret.rival = i;
            ret.outcome = choice_remains(scaled->rows[original]) ? CHOICE_TIES : CHOICE_LOSES;
        }
    }
    return ret;
}
