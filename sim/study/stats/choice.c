/* See choice.h. */
#include "sim/study/stats/choice.h"

#include "core/util/owned.h"
#include "sim/study/stats/stats.h"

#include <inttypes.h>
#include <math.h>

#define CONFIDENCE 0.99 /* two-sided, of one comparison: a table has dozens */
#define PRICES_MAX 2u

/* ---- criteria ---- */

/* The criteria in the order in which they decide. */
static size_t criterion_at(size_t rank)
{
    return (CHOICE_VIOLATIONS + rank) % CHOICE_CRITERIA;
}

/* The measure whose unit and thresholds a criterion has. */
static enum measure measure_for(size_t criterion)
{
    return criterion < MEASURES ? (enum measure)criterion : MEASURE_QUORUM_LOST;
}

/* Does it count harm, which aborting a run may prevent, rather than work or its cost? */
static bool is_harm(size_t criterion)
{
    return criterion < MEASURE_UNPATCHED || criterion == CHOICE_RISK;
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

const char *choice_format(size_t criterion, double value, char buf[MEASURE_TEXT_MAX])
{
    return measure_format(measure_for(criterion), value, buf);
}

void choice_average(struct choice_row *row)
{
    for (size_t c = 0; c < CHOICE_CRITERIA; c++) {
        double sum = 0, count = 0;
        for (size_t i = 0; row->values[c] != NULL && i < row->runs; i++) {
            if (isfinite(row->values[c][i])) {
                sum += row->values[c][i];
                count++;
            }
        }
        row->figures[c] = row->means[c] = count > 0 ? sum / count : NAN;
        if (c == MEASURE_HARMED && row->runs > 0) {
            row->means[c] = sum / (double)row->runs;
        }
    }
}

void choice_show_columns(struct choice *choice, const struct choice_row *row)
{
    for (size_t c = 0; c < CHOICE_RISK; c++) {
        double figure = row->figures[c];
        bool hide_zero =
            c == CHOICE_VIOLATIONS || c == MEASURE_SERVICE_LOST || c == MEASURE_NO_SPARE_COPY;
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

static size_t smaller(size_t a, size_t b)
{
    return a < b ? a : b;
}

static const struct choice_row *case_of(const struct choice_row *row, size_t index)
{
    return row->cases != NULL ? row->cases[index] : row;
}

/* Estimates the mean of a - b. Runs with the same number have the same random conditions in all
 * cases, so their differences are averaged over the cases and count as one observation. */
static struct stats_interval difference(const struct choice_row *a, const struct choice_row *b,
                                        size_t criterion)
{
    size_t cases = a->cases != NULL ? smaller(a->case_count, b->case_count) : 1;
    size_t runs = case_of(a, 0)->runs;
    for (size_t k = 0; k < cases; k++) {
        runs = smaller(runs, smaller(case_of(a, k)->runs, case_of(b, k)->runs));
    }
    CAU_OWNED double *differences = xcalloc(runs, sizeof *differences);
    for (size_t k = 0; k < cases; k++) {
        for (size_t i = 0; i < runs; i++) {
            double more = case_of(a, k)->values[criterion][i] - case_of(b, k)->values[criterion][i];
            differences[i] += isfinite(more) ? more / (double)cases : 0; /* else it was aborted */
        }
    }
    if (runs > 1) {
        return stats_mean(differences, runs, CONFIDENCE);
    }
    /* One run for each case is a sweep, not a sample. */
    double exact = runs == 1 ? differences[0] : a->means[criterion] - b->means[criterion];
    return (struct stats_interval){exact, exact, exact};
}

bool choice_is_worse(const struct choice *choice, const struct choice_row *a,
                     const struct choice_row *b, size_t criterion)
{
    if (!choice->shown[criterion] || isnan(a->figures[criterion]) || isnan(b->figures[criterion])) {
        return false;
    }
    if (criterion == CHOICE_VIOLATIONS) {
        return a->means[criterion] > 0 && b->means[criterion] == 0;
    }
    struct stats_interval more = difference(a, b, criterion);
    return more.low > 0 && measure_matters(measure_for(criterion), more.value, b->means[criterion]);
}

static bool beats(const struct choice *choice, const struct choice_row *a,
                  const struct choice_row *b, size_t c)
{
    if (is_harm(c) && measure_owed_to_aborts(measure_for(c), a->means[c], a->means[MEASURE_ABORTED],
                                             b->means[c], b->means[MEASURE_ABORTED])) {
        return false;
    }
    return a->means[c] < b->means[c] && choice_is_worse(choice, b, a, c);
}

static bool remains(const struct choice_row *row)
{
    return !row->excluded && row->beaten_in == CHOICE_CRITERIA;
}

static void rule_out(const struct choice *choice, size_t criterion)
{
    struct choice_row **rows = choice->rows;
    for (size_t i = 0; i < choice->count; i++) {
        for (size_t k = 0; k < choice->count && remains(rows[i]); k++) {
            if ((remains(rows[k]) || rows[k]->beaten_in == criterion) &&
                beats(choice, rows[k], rows[i], criterion)) {
                rows[i]->beaten_in = criterion;
            }
        }
    }
}

static const struct choice_row *find_current(const struct choice *choice)
{
    for (size_t i = 0; i < choice->count; i++) {
        if (choice->rows[i]->preferred) {
            return choice->rows[i];
        }
    }
    return NULL;
}

static size_t count_changes(const struct choice *choice, const struct choice_row *a,
                            const struct choice_row *b)
{
    size_t changes = 0;
    for (size_t k = 0; k < choice->option_count; k++) {
        changes += !streq(a->settings[k], b->settings[k]);
    }
    return changes;
}

static bool is_closer(const struct choice *choice, const struct choice_row *row,
                      const struct choice_row *than)
{
    const struct choice_row *current = find_current(choice);
    return row == current || (current != NULL && count_changes(choice, row, current) <
                                                     count_changes(choice, than, current));
}

size_t choice_make(const struct choice *choice)
{
    struct choice_row **rows = choice->rows;
    size_t best = 0;
    for (size_t i = 0; i < choice->count; i++) {
        rows[i]->beaten_in = CHOICE_CRITERIA;
    }
    for (size_t rank = 0; rank < CHOICE_CRITERIA; rank++) {
        rule_out(choice, criterion_at(rank));
    }
    for (size_t i = 0; i < choice->count; i++) {
        if (remains(rows[i]) && (!remains(rows[best]) || is_closer(choice, rows[i], rows[best]))) {
            best = i;
        }
    }
    for (size_t i = 0; i < choice->count; i++) {
        rows[i]->best = rows[best];
    }
    return best;
}

size_t choice_remaining(const struct choice *choice)
{
    size_t count = 0;
    for (size_t i = 0; i < choice->count; i++) {
        count += remains(choice->rows[i]);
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

/* ---- the explanation ---- */

/* Appends " (2.5 % against 6 %)". Durations are compared by their means, so those are quoted unless
 * the percentiles in the table show the difference too. */
static void append_figures(struct cau_text *text, const struct choice_row *better,
                           const struct choice_row *worse, size_t c)
{
    char one[MEASURE_TEXT_MAX], other[MEASURE_TEXT_MAX];
    double gap = worse->figures[c] - better->figures[c];
    bool by_means = c == MEASURE_DURATION &&
                    !(isfinite(gap) && measure_matters(MEASURE_DURATION, gap, better->figures[c]));
    cau_text_printf(text, " (%s against %s%s)",
                    choice_format(c, (by_means ? better->means : better->figures)[c], one),
                    choice_format(c, (by_means ? worse->means : worse->figures)[c], other),
                    by_means ? ", on average over the runs that finish" : "");
}

/* Finds the first criterion in which each rival is worse than the choice. Of these, it appends the
 * most important one and the last, which decided against the runner-up. */
static void append_reasons(struct cau_text *text, const struct choice *choice, size_t given)
{
    const struct choice_row *chosen = choice->rows[0]->best, *closest[CHOICE_CRITERIA] = {NULL};
    size_t last = 0;
    for (size_t i = 0; i < choice->count; i++) {
        const struct choice_row *row = choice->rows[i];
        bool is_rival = row->beaten_in != CHOICE_CRITERIA && row->beaten_in != CHOICE_VIOLATIONS;
        for (size_t rank = 0; is_rival && rank < CHOICE_CRITERIA; rank++) {
            size_t c = criterion_at(rank);
            if (beats(choice, chosen, row, c)) {
                closest[c] =
                    closest[c] == NULL || row->means[c] < closest[c]->means[c] ? row : closest[c];
                last = rank > last ? rank : last;
                break;
            }
        }
    }
    for (size_t rank = 0; rank <= last; rank++) {
        size_t c = criterion_at(rank);
        if (closest[c] != NULL && (given == 0 || rank == last)) {
            cau_text_printf(text, "%s%s than with %s", given++ > 0 ? ", and " : ": ",
                            choice_info(choice, c)->better, closest[c]->name);
            append_figures(text, chosen, closest[c], c);
        }
    }
}

/* Is an advantage of this row worth mentioning? Not if it is unsafe. A row that is aborted more
 * often does less work, so only the harm that it avoids counts. */
static bool is_alternative(const struct choice *choice, const struct choice_row *row, size_t c)
{
    return row->beaten_in != CHOICE_VIOLATIONS &&
           (is_harm(c) || !choice_is_worse(choice, row, row->best, MEASURE_ABORTED));
}

/* Appends the first criteria in which another row is better than the choice. */
static void append_price(struct cau_text *text, const struct choice *choice)
{
    const struct choice_row *chosen = choice->rows[0]->best, *last = chosen;
    for (size_t rank = 0, given = 0; rank < CHOICE_CRITERIA && given < PRICES_MAX; rank++) {
        const struct choice_row *best = chosen;
        size_t c = criterion_at(rank);
        for (size_t i = 0; i < choice->count; i++) {
            const struct choice_row *row = choice->rows[i];
            if (row->means[c] < best->means[c] && is_alternative(choice, row, c) &&
                choice_is_worse(choice, chosen, row, c)) {
                best = row;
            }
        }
        if (best != chosen) {
            cau_text_say(text, given++ > 0 ? ", and " : " But ");
            cau_text_printf(text, best != last ? "with %s, " : "", best->name);
            cau_text_say(text, choice_info(choice, c)->better);
            append_figures(text, best, chosen, c);
            last = best;
        }
    }
    cau_text_say(text, last != chosen ? "." : "");
}

void choice_append_explanation(struct cau_text *text, const struct choice *choice,
                               const char *first_reason)
{
    size_t others = choice_remaining(choice) - 1;
    cau_text_say(text, choice->rows[0]->best->name);
    if (first_reason != NULL) {
        cau_text_printf(text, ": %s", first_reason);
    }
    append_reasons(text, choice, first_reason != NULL);
    if (others > 0) {
        cau_text_printf(text, "; %zu other row%s as good", others, others == 1 ? " is" : "s are");
    }
    cau_text_say(text, ".");
    append_price(text, choice);
}

/* Finds the row that differs from the choice only in having this value of option `k`. */
static const struct choice_row *find_neighbour(const struct choice *choice, size_t k,
                                               const char *value)
{
    for (size_t i = 0; i < choice->count; i++) {
        const struct choice_row *row = choice->rows[i];
        if (streq(row->settings[k], value) && count_changes(choice, row, row->best) == 1) {
            return row;
        }
    }
    return NULL;
}

static void append_gain(struct cau_text *text, const struct choice *choice,
                        const struct choice_row *without)
{
    if (without == NULL || without->excluded) {
        cau_text_say(text,
                     without == NULL ? "the other change needs it" : "the requirements need it");
        return;
    }
    for (size_t rank = 0; rank < CHOICE_CRITERIA; rank++) {
        size_t c = criterion_at(rank);
        if (beats(choice, without->best, without, c)) {
            cau_text_say(text, choice_info(choice, c)->better);
            append_figures(text, without->best, without, c);
            return;
        }
    }
    cau_text_say(text, "no clear gain by itself");
}

void choice_append_gains(struct cau_text *text, const struct choice *choice)
{
    const struct choice_row *current = find_current(choice), *chosen = choice->rows[0]->best;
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

const struct sim_rate_scale sim_rate_scales[SIM_RATE_SCALES] = {
    {0.1, "a tenth of", "HoldsAtTenthOfRates", "tenth-of-rates"},
    {10, "ten times", "HoldsAtTenTimesRates", "ten-times-rates"}};

void choice_append_strength(struct cau_text *text, const char *const better[SIM_RATE_SCALES])
{
    if (better[0] == NULL && better[1] == NULL) {
        cau_text_item(text, " ", "The choice holds from a tenth to ten times the assumed rates.");
        return;
    }
    for (size_t i = 0; i < SIM_RATE_SCALES; i++) {
        const char *scale = sim_rate_scales[i].name;
        if (better[i] == NULL) {
            cau_text_item(text, " ", "The choice holds at %s the assumed rates.", scale);
        } else {
            cau_text_item(text, " ", "At %s the assumed rates, %s is better.", scale, better[i]);
        }
    }
}

/* Describes how worst case `a` is worse than `b` in one measure (malloc'd), or returns NULL. */
static char *compare_worst(const struct choice_worst *a, const struct choice_worst *b,
                           enum measure measure)
{
    if (measure == MEASURE_DOWNTIME) {
        char one[MEASURE_TEXT_MAX], other[MEASURE_TEXT_MAX];
        if (a->downtime <= 1.5 * b->downtime + RESULT_MINUTE || a->service_lost < b->service_lost) {
            return NULL;
        }
        return xasprintf("a service is down for up to %s, against %s",
                         measure_format(measure, a->downtime, one),
                         measure_format(measure, b->downtime, other));
    }
    bool quorum = measure == MEASURE_QUORUM_LOST;
    uint32_t more = quorum ? a->quorum_lost : a->service_lost;
    uint32_t fewer = quorum ? b->quorum_lost : b->service_lost;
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
                cau_text_printf(text, " The worst case is worse with %s than with %s: %s.",
                                chosen->name, row->name, how);
                return true;
            }
        }
    }
    return false;
}
