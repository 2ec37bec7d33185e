/* See choice.h. */
#include "sim/study/stats/choice.h"

#include "core/util/owned.h"

#include <math.h>
#include <string.h>

#define CONFIDENCE        0.99 /* two-sided, of one comparison: a table has dozens */
/* Losses of writes, quorum and services are rare, so a few runs are all the evidence there is. To
 * overlook them costs more than to choose a slower policy in vain. */
#define OUTAGE_CONFIDENCE 0.9

/* ---- criteria ---- */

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
    bool outage = criterion <= MEASURE_SERVICE_LOST;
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

/* A small gain is not worth even the suspicion of a loss in a more important criterion. */
static bool beats_narrowly(const struct choice *choice, const struct choice_row *a,
                           const struct choice_row *b, size_t criterion)
{
    for (size_t rank = 0, c; (c = choice_criterion_at(rank)) != criterion; rank++) {
        if (compare_printed(choice, b, a, c) < 0 && !is_owed_to_aborts(b, a, c)) {
            return false;
        }
    }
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

const struct choice_row *choice_current(const struct choice *choice)
{
    for (size_t i = 0; i < choice->count; i++) {
        if (choice->rows[i]->preferred) {
            return choice->rows[i];
        }
    }
    return NULL;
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

/* Orders rows that tie: by their distance from the current policy, by their figures, and at last by
 * their values. */
static int compare_tied(const struct choice *choice, const struct choice_row *a,
                        const struct choice_row *b)
{
    const struct choice_row *current = choice_current(choice);
    int order = (int)b->preferred - (int)a->preferred;
    if (order == 0 && current != NULL) {
        order = (int)choice_count_changes(choice, a, current) -
                (int)choice_count_changes(choice, b, current);
    }
    for (size_t rank = 0; order == 0 && rank < CHOICE_CRITERIA; rank++) {
        order = compare_printed(choice, a, b, choice_criterion_at(rank));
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

/* Is `a` as good as `b` in every printed figure, and better in one? */
static bool dominates(const struct choice *choice, const struct choice_row *a,
                      const struct choice_row *b)
{
    bool better = false;
    for (size_t c = 0; c < CHOICE_CRITERIA; c++) {
        int order = compare_printed(choice, a, b, c);
        if (order > 0) {
            return false;
        }
        better |= order < 0;
    }
    return better;
}

/* Returns the first in the order of ties of those rows that dominate `rival`, or if that is NULL,
 * of those that remain. Returns choice->count if there is none. */
static size_t find_first(const struct choice *choice, const struct choice_row *rival)
{
    size_t first = choice->count;
    for (size_t i = 0; i < choice->count; i++) {
        const struct choice_row *row = choice->rows[i];
        bool qualifies = rival == NULL
                             ? choice_remains(row)
                             : !row->excluded && !row->dropped && dominates(choice, row, rival);
        if (qualifies &&
            (first == choice->count || compare_tied(choice, row, choice->rows[first]) < 0)) {
            first = i;
        }
    }
    return first;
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
    size_t best = find_first(choice, NULL);
    /* Unknown figures can make dominance circular, so the steps are limited. */
    for (size_t step = 0, next; step < choice->count; step++, best = next) {
        next = find_first(choice, rows[best]);
        if (next == choice->count) {
            break;
        }
    }
    rows[best]->beaten_in = CHOICE_CRITERIA;
    for (size_t i = 0; i < choice->count; i++) {
        rows[i]->best = rows[best];
    }
    return best;
}

static bool gains_only_speed(const struct choice *choice, const struct choice_row *row,
                             const struct choice_row *over)
{
    for (size_t c = 0; c < CHOICE_CRITERIA; c++) {
        if (c != MEASURE_DURATION && choice_beats(choice, row, over, c, false)) {
            return false;
        }
    }
    return true;
}

/* Looks for a row that passes the check, and that the rejected one beats only by speed. Returns the
 * rejected one if there is none. */
static size_t find_slower(const struct choice *choice, size_t rejected, choice_check *check,
                          void *ctx)
{
    struct choice_row **rows = choice->rows;
    CAU_OWNED size_t *dropped = xcalloc(choice->count, sizeof *dropped);
    size_t count = 0, eligible = 0;
    for (size_t i = 0; i < choice->count; i++) {
        eligible += !rows[i]->excluded && !rows[i]->dropped;
    }
    for (size_t best = rejected; count + 1 < eligible;) {
        rows[best]->dropped = true;
        dropped[count++] = best;
        best = choice_make(choice);
        if (!gains_only_speed(choice, rows[rejected], rows[best]) || !check(ctx, best, true)) {
            break;
        }
        if (rows[best]->loss == NULL) {
            return best;
        }
    }
    while (count > 0) {
        rows[dropped[--count]]->dropped = false;
    }
    return choice_make(choice);
}

size_t choice_make_checked(const struct choice *choice, choice_check *check, void *ctx)
{
    const struct choice_row *current = choice_current(choice);
    for (;;) {
        size_t best = choice_make(choice);
        struct choice_row *row = choice->rows[best];
        bool may_keep =
            current != NULL && !current->excluded && gains_only_speed(choice, row, current);
        if (row->preferred || !check(ctx, best, may_keep) || row->loss == NULL) {
            return best;
        }
        if (!may_keep) {
            return find_slower(choice, best, check, ctx);
        }
        row->dropped = true;
    }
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
