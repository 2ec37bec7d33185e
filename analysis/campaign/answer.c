/* The report in sentences: the answer, and further findings. */
#include "analysis/campaign/report.h"

#include "core/util/owned.h"

#include <ctype.h>
#include <inttypes.h>
#include <math.h>
#include <sys/param.h>

#define SAMPLE_MIN      30u  /* runs of a cell, to put a bound on an event that was not seen */
#define BAD_UPDATES_MIN 200u /* runs with one, for about two digits of its harm */

/* ---- the answer ---- */

static void append_choice(struct cau_text *text, const struct report *report)
{
    const struct choice *choice = &report->choice;
    const struct choice_row *chosen = report->candidates->best;
    size_t count = choice->count, unsafe = 0;
    for (size_t i = 0; i < count; i++) {
        unsafe += choice->rows[i]->beaten_in == CHOICE_VIOLATIONS;
    }
    cau_text_say(text, choice_all_abort(choice) ? "Most runs are aborted in every row. " : "");
    if (choice_remaining(choice) == count) {
        cau_text_say(text, "The choice makes no difference here: the rows tie, because they differ "
                           "by too little to show, or by chance.");
        cau_text_printf(text, chosen->preferred ? " Keep %s." : "", chosen->name);
    } else {
        cau_text_say(
            text,
            chosen->preferred ? "Keep "
            : chosen->loss != NULL
                ? "Keep the current policy: all rows are less safe than it. The best of them is "
                : "Choose ");
        choice_append_explanation(text, choice, NULL);
    }
    if (unsafe > 0) {
        cau_text_printf(text, " Safety violations rule out %zu of the %zu rows.", unsafe, count);
    }
}

/* Appends the first rejection of a cell, and counts the others. */
static void append_rejections(struct cau_text *text, const struct report *report)
{
    size_t count = 0;
    for (size_t i = 0; i < report->cell_count; i++) {
        if (report->checks[i].loss != NULL && count++ == 0) {
            cau_text_item(text, " ", CHOICE_REJECTED, report->cells[i].row.name,
                          report->checks[i].loss);
        }
    }
    if (count > 1) {
        cau_text_printf(text, " It also rejects %zu more cell%s.", count - 1,
                        count == 2 ? "" : "s");
    }
}

/* The answer if the averages over the cases cannot give it. */
static void append_choice_by_case(struct cau_text *text, const struct report *report)
{
    const struct choice_row *chosen = report->chosen;
    bool all_tie = true;
    for (size_t i = 0; i < report->case_count; i++) {
        all_tie &= report->cases[i].reason == NULL;
    }
    if (all_tie) {
        cau_text_printf(text, "The choice makes no difference in any of the %zu cases.",
                        report->case_count);
    } else if (chosen != NULL) {
        cau_text_printf(text,
                        "%s %s: nothing else is both better and as safe in any of the %zu cases.",
                        chosen->preferred ? "Keep" : "Choose", chosen->name, report->case_count);
    } else {
        cau_text_printf(text, "No single choice is best in all %zu cases.", report->case_count);
    }
    append_rejections(text, report);
}

static void append_one_cell(struct cau_text *text, const struct report *report)
{
    const struct summary *summary = &report->cells->summary;
    double duration = report->cells->row.figures[MEASURE_DURATION];
    char buf[MEASURE_TEXT_MAX];
    if (isfinite(duration)) {
        cau_text_printf(text, "90 %% of the runs finish within %s. ",
                        measure_format(MEASURE_DURATION, duration, buf));
    }
    cau_text_printf(text, "%s of the runs are aborted",
                    measure_percent(summary->events[SUMMARY_NOT_THROUGH].value, buf));
    if (report->risk != SUMMARY_NOT_THROUGH) {
        cau_text_printf(text, ", and %s in %s", summary_event_phrases[report->risk],
                        measure_percent(summary->events[report->risk].value, buf));
    }
    cau_text_say(text, ".");
}

/* Appends the largest difference between two cases. Beside a choice, it must be in a measure that
 * counts for more than any that has ruled out a row. */
static void append_difference(struct cau_text *text, const struct report *report)
{
    const struct choice_row *better, *worse;
    size_t c = report_find_difference(report, &better, &worse);
    if (c == CHOICE_CRITERIA) {
        cau_text_printf(
            text, text->size > 0 ? "" : "The %zu cases differ by too little to show, or by chance.",
            report->cell_count);
        return;
    }
    for (size_t rank = 0; choice_criterion_at(rank) != c; rank++) {
        for (size_t i = 0; i < report->cell_count; i++) {
            const struct choice_row *row = &report->cells[i].row;
            if (row->beaten_in == choice_criterion_at(rank) && !row->narrowly) {
                return;
            }
        }
    }
    char buf[2][MEASURE_TEXT_MAX];
    bool by_means = choice_quotes_means(better, worse, c);
    double low = (by_means ? better->means : better->figures)[c];
    double high = (by_means ? worse->means : worse->figures)[c];
    struct choice precise = report->choice;
    precise.errors[c] = fmin(precise.errors[c], fabs(high - low) / 100); /* two digits of it */
    cau_text_item(text, " ", "The largest difference: %s with %s than with %s (%s against %s%s).",
                  choice_info(&precise, c)->better,
                  report_label(report, report_cell_of(better, 0), REPORT_CONDITIONS),
                  report_label(report, report_cell_of(worse, 0), REPORT_CONDITIONS),
                  choice_format(&precise, c, low, buf[0]), choice_format(&precise, c, high, buf[1]),
                  by_means ? ", on average over the runs that finish" : "");
}

/* One candidate under many conditions. */
static void append_sweep(struct cau_text *text, const struct report *report)
{
    size_t hit = 0, endless = 0;
    double low = INFINITY, high = 0;
    char buf[2][MEASURE_TEXT_MAX];
    for (size_t i = 0; i < report->cell_count; i++) {
        double duration = report->cells[i].row.figures[MEASURE_DURATION];
        hit += report->cells[i].summary.hits[report->risk] > 0;
        endless += isinf(duration) ? 1 : 0;
        low = fmin(low, duration);
        high = isinf(duration) ? high : fmax(high, duration);
    }
    const char *phrase = summary_event_phrases[report->risk];
    bool sampled = report->cells->summary.runs > 1;
    cau_text_printf(text, "%c%s%s in %zu of the %zu cases tried.", toupper(*phrase), phrase + 1,
                    sampled && hit > 0 ? " at least once" : "", hit, report->cell_count);
    if (isfinite(low)) {
        bool varies = measure_matters(MEASURE_DURATION, high - low, low);
        cau_text_printf(text, " The duration%s is %s%s%s.", sampled ? " (90th percentile)" : "",
                        varies ? measure_format(MEASURE_DURATION, low, buf[0]) : "",
                        varies ? " to " : "about ", measure_format(MEASURE_DURATION, high, buf[1]));
    }
    if (endless > 0) {
        cau_text_printf(text, " In %zu case%s %s aborted.", endless, endless == 1 ? "" : "s",
                        sampled ? "more than 10 % of the runs are" : "the run is");
    }
}

/* A sweep and a campaign of an earlier version have only plain runs, of which few may have a bad
 * update. */
static void append_few_bad_updates(struct cau_text *text, const struct report *report)
{
    const struct choice_row *row = &report->cells->row;
    size_t bad = 0;
    for (size_t i = 0; i < row->runs; i++) {
        bad += isnan(row->values[MEASURE_HARMED][i]) ? 0 : 1;
    }
    bool expected = bad > 0 || (report->has_bad_updates && !report->without_aftermath);
    if (expected && bad < MIN(row->runs, BAD_UPDATES_MIN)) {
        cau_text_printf(text,
                        " A bad update occurs in only %zu of the first cell's %zu runs, so the "
                        "answer may overlook its harm; `caucus forecast --vary` simulates each "
                        "kind by itself.",
                        bad, row->runs);
    }
}

void report_append_answer(struct cau_text *text, const struct report *report)
{
    if (report->by_case) {
        append_choice_by_case(text, report);
    } else if (report->candidate_count > 1) {
        append_choice(text, report);
    } else if (report->cell_count == 1) {
        append_one_cell(text, report);
    }
    if (report->case_count > 1) {
        append_difference(text, report);
    }
    if (!report->weighted) {
        append_few_bad_updates(text, report);
    }
}

/* ---- findings ---- */

static void append_runs(struct cau_text *text, const struct report *report)
{
    uint64_t runs = 0, added = 0, aborted = 0, past_trace = 0, least = UINT64_MAX, most = 0;
    double unnoticed = 0;
    const struct report_cell *worst = report->cells;
    enum summary_event risk = report->risk;
    char buf[3][MEASURE_TEXT_MAX];
    for (const struct report_cell *cell = worst; cell < report->cells + report->cell_count;
         cell++) {
        runs += cell->summary.runs;
        added += cell->summary.added;
        aborted += cell->summary.aborted;
        past_trace += cell->summary.past_trace;
        unnoticed = fmax(unnoticed, cell->summary.events[risk].high);
        least = cell->summary.runs < least ? cell->summary.runs : least;
        most = cell->summary.runs > most ? cell->summary.runs : most;
        worst = cell->summary.events[risk].value > worst->summary.events[risk].value ? cell : worst;
    }
    cau_text_printf(text, "Runs: %" PRIu64, runs);
    if (report->cell_count > 1) {
        cau_text_printf(text, ", in %zu cells of %" PRIu64, report->cell_count, least);
        cau_text_printf(text, least < most ? " to %" PRIu64 : "", most);
    }
    cau_text_printf(text, ". Aborted: %" PRIu64 "%s.\n", aborted,
                    aborted > 0 ? "; they count as never finishing" : "");
    if (added > 0) {
        cau_text_printf(text,
                        "Weighted: %" PRIu64 " more runs were simulated for rare bad updates; "
                        "each kind counts by its rate.\n",
                        added);
    }
    const struct summary *s = &worst->summary;
    if (past_trace > 0) {
        cau_text_printf(text,
                        "%" PRIu64 " of the runs outlast the failure trace, and so meet too few of "
                        "its failures. The risks may be higher than shown.\n",
                        past_trace);
    }
    if (s->hits[risk] > 0) {
        CAU_OWNED char *share =
            worst->row.strata != NULL
                ? xasprintf("%s of the", measure_percent(s->events[risk].value, buf[2]))
                : xasprintf("%" PRIu64 " of %" PRIu64, s->hits[risk], s->runs);
        cau_text_printf(text, "With %s, %s%s in %s runs", worst->row.name,
                        summary_event_phrases[risk], report->cell_count > 1 ? " most often:" : "",
                        share);
        cau_text_printf(text,
                        least >= SAMPLE_MIN ? " (95 %% confidence interval: %s to %s).\n" : ".\n",
                        measure_percent(s->events[risk].low, buf[0]),
                        measure_percent(s->events[risk].high, buf[1]));
    } else if (least >= SAMPLE_MIN && past_trace == 0) {
        cau_text_printf(text,
                        "There is no run in which %s; with %" PRIu64 " runs, a rate of up to %s "
                        "can go unnoticed (95 %% confidence interval).\n",
                        summary_event_phrases[risk], least, measure_percent(unnoticed, buf[2]));
    }
}

/* What it means that a candidate's figures are averages. */
static void append_conditions(struct cau_text *text, const struct report *report)
{
    if (report->case_count > 1) {
        cau_text_printf(
            text,
            "All %zu cases count equally, so a share of them, or an average over them, is a "
            "probability only if each factor was drawn from its real distribution.\n",
            report->case_count);
    }
}

static void append_effects(struct cau_text *text, const struct report *report)
{
    for (size_t f = 0; f < report->factor_count; f++) {
        const struct report_effect *effect = &report->effects[f];
        char buf[2][MEASURE_TEXT_MAX];
        if (!effect->matters || report->cell_count == effect->count) { /* that is in the table */
            continue;
        }
        const char *longest =
            measure_format(MEASURE_DURATION, effect->longest->p90 * RESULT_MINUTE, buf[1]);
        cau_text_printf(
            text,
            "Where %s is %s, the typical duration (90th percentile) is %s; where it is %s, %s",
            effect->name, effect->shortest->name,
            measure_format(MEASURE_DURATION, effect->shortest->p90 * RESULT_MINUTE, buf[0]),
            effect->longest->name,
            isinf(effect->longest->p90) ? "too many runs are aborted" : longest);
        cau_text_printf(text, effect->uncertain ? ". That may be chance (p = %.2g).\n" : ".\n",
                        effect->chance);
    }
}

static void append_violations(struct cau_text *text, const struct report *report,
                              const struct choice_row *candidate)
{
    const struct summary *first = NULL;
    uint64_t broken = 0, runs = 0;
    for (size_t k = 0; k < candidate->case_count; k++) {
        const struct summary *cell = &report_cell_of(candidate, k)->summary;
        broken += cell->broken;
        runs += cell->runs + cell->added;
        first = first == NULL && cell->broken > 0 ? cell : first;
    }
    if (first != NULL) {
        cau_text_printf(text,
                        "%s has a safety violation in %" PRIu64 " of %" PRIu64
                        " runs, first in run %" PRIu64 " of cell %" PRIu64,
                        candidate->name, broken, runs, first->broken_run, first->cell);
        const char *violation = report_find_violation(report, first);
        cau_text_printf(text, violation != NULL ? " (%s).\n" : ".\n", violation);
    }
}

/* Which options bring the gain, and whether the choice depends on the rates. */
static void append_grounds(struct cau_text *text, const struct report *report)
{
    CAU_TEXT(gains);
    CAU_TEXT(strength);
    bool has_current = false;
    for (size_t i = 0; i < report->candidate_count; i++) {
        has_current |= report->candidates[i].preferred;
    }
    if (!report->by_case) {
        CAU_TEXT(price);
        choice_append_gains(&gains, &report->choice);
        choice_append_rejection(&price, &report->choice);
        choice_append_price(&price, &report->choice);
        choice_append_worst_case(&price, &report->choice);
        cau_text_printf(text, price.size > 0 ? "%s\n" : "", price.data);
    }
    for (char *rest = gains.data; *rest != '\0';) {
        cau_text_printf(text, "Gain of %s\n", strsep(&rest, "\n"));
    }
    if (!has_current && report->is_checked) {
        cau_text_say(text,
                     "No row has the current policy, which may be as good; add it to the plan "
                     "to find out.\n");
    }
    if (report->has_strength) {
        choice_append_strength(&strength, &report->choice, report->strengths);
        cau_text_printf(text, "%s\n", strength.data);
    } else if (report->assumed != NULL) {
        cau_text_printf(text,
                        "The choice %s not tried at other rates. To do so, make them a factor.\n",
                        report->by_case ? "in each case was" : "was");
    }
}

static void append_origin(struct cau_text *text, const struct report *report)
{
    if (report->seed == NULL || report->engine == NULL) {
        return;
    }
    if (report->version != NULL) {
        cau_text_printf(text, "Made by Caucus %s, with seed %s and engine %s.\n", report->version,
                        report->seed, report->engine);
        return;
    }
    cau_text_printf(text,
                    "Made by an earlier version of Caucus, with seed %s and engine %s. Its bad "
                    "updates harmed every node, each policy was measured by its own min_instances, "
                    "%sand `caucus policy check` has not seen the choice.\n",
                    report->seed, report->engine,
                    report->without_aftermath
                        ? ""
                        : "a factor max_failed_nodes left max_lost_nodes unchanged, ");
}

void report_append_findings(struct cau_text *text, const struct report *report)
{
    if (report->candidate_count > 1) {
        append_grounds(text, report);
    } else if (report->cell_count > 1) {
        append_sweep(text, report);
        cau_text_say(text, "\n");
    }
    if (report->assumed != NULL) {
        cau_text_printf(text, "Assumed: %s.\n", report->assumed);
    }
    cau_text_say(text, report->notes);
    if (isnan(report->cells->row.means[MEASURE_UNPATCHED])) {
        cau_text_printf(text,
                        "An earlier version made these runs. It did not count unpatched and lost "
                        "nodes%s.\n",
                        report->roles_only ? ", and its downtime is that of roles" : "");
    }
    if (report->without_aftermath) {
        cau_text_say(text, "An earlier version measured these runs only until each one ended, so "
                           "later harm is missing and fast policies may look too safe. Repeat the "
                           "campaign's command for complete figures.\n");
    }
    if (report->without_writes) {
        cau_text_say(text,
                     "An earlier version did not count lost writes in these runs, so a policy that "
                     "loses them may look safe. Repeat the campaign's command to count them.\n");
    }
    append_conditions(text, report);
    append_runs(text, report);
    append_origin(text, report);
    append_effects(text, report);
    for (size_t i = 0; i < report->candidate_count; i++) {
        append_violations(text, report, &report->candidates[i]);
    }
}
