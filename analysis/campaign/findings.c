/* What the numbers say, in sentences. Nothing is claimed whose interval does not say it. */
#include "analysis/campaign/report.h"

#include "analysis/memory.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

struct writer {
    const struct report *report;
    void (*each)(void *ctx, const char *sentence);
    void *ctx;
};

/* Takes the sentence over. */
static void tell(const struct writer *writer, char *sentence)
{
    if (sentence != NULL) {
        writer->each(writer->ctx, sentence);
    }
    free(sentence);
}

static void tell_size(const struct writer *writer)
{
    const struct report *report = writer->report;
    uint64_t runs = 0, least = UINT64_MAX, most = 0;
    for (size_t i = 0; i < report->cell_count; i++) {
        uint64_t n = report->cells[i].summary.runs;
        runs += n;
        least = n < least ? n : least;
        most = n > most ? n : most;
    }
    tell(writer, least == most
                     ? run_sentence("%" PRIu64 " runs: %zu cell%s of %" PRIu64 ".", runs,
                                    report->cell_count, report->cell_count == 1 ? "" : "s", most)
                     : run_sentence("%" PRIu64 " runs: %zu cells of %" PRIu64 " to %" PRIu64 ".",
                                    runs, report->cell_count, least, most));
}

static void tell_policies(const struct writer *writer)
{
    for (size_t p = 1; p < writer->report->policy_count; p++) {
        tell(writer, report_change(writer->report, p));
    }
}

static void tell_factors(const struct writer *writer)
{
    const struct report *report = writer->report;
    char *effects = report_effects_sentence(report);
    for (size_t p = 0; effects != NULL && p < report->policy_count; p++) {
        if (report_never_through(report, p)) {
            tell(writer,
                 run_sentence("With %s more than one run in ten gives up at every point: it "
                              "says nothing about factors.",
                              report->policies[p]));
        }
    }
    tell(writer, effects);
}

/* Is the risk of a cell surely above that of another policy at its point? Where there is a
 * comparison under the same random conditions, it says so; else the intervals must be apart. */
static bool surely_above(const struct report *report, size_t cell, size_t other)
{
    const struct report_cell *a = &report->cells[cell], *b = &report->cells[other];
    if (a->comparison.pairs >= 2 && a->baseline == other) {
        return a->comparison.events[report->risk].low > 0;
    }
    if (b->comparison.pairs >= 2 && b->baseline == cell) {
        return b->comparison.events[report->risk].high < 0;
    }
    return a->summary.events[report->risk].low > b->summary.events[report->risk].high;
}

/* "; compared with a, b this may be chance", or nothing. */
static char *rivals_of(const struct report *report, size_t cell)
{
    char *text = NULL;
    size_t size = 0, said = 0;
    FILE *to = open_memstream(&text, &size);
    for (size_t i = 0; to != NULL && i < report->cell_count; i++) {
        bool same_point = report->cells[i].baseline == report->cells[cell].baseline;
        if (i != cell && same_point && !surely_above(report, cell, i)) {
            fprintf(to, "%s%s", said++ == 0 ? "; compared with " : ", ", report->cells[i].policy);
        }
    }
    if (said > 0) {
        fputs(" this may be chance", to);
    }
    return to != NULL && fclose(to) == 0 ? text : NULL;
}

static void tell_risk(const struct writer *writer)
{
    const struct report *report = writer->report;
    size_t worst = 0;
    uint64_t without = 0;
    double bound = 0;
    for (size_t i = 0; i < report->cell_count; i++) {
        const struct stats_interval *risk = &report->cells[i].summary.events[report->risk];
        worst = risk->value > report->cells[worst].summary.events[report->risk].value ? i : worst;
        without += risk->value == 0;
        bound = risk->value == 0 && risk->high > bound ? risk->high : bound;
    }
    const struct stats_interval *most = &report->cells[worst].summary.events[report->risk];
    const char *phrase = summary_event_phrases[report->risk];
    char *name = report_cell_name(report, worst), *rivals = rivals_of(report, worst);
    if (most->value > 0) {
        tell(writer, run_sentence("With %s, %s most often: in %.3g %% of the runs (%.3g to %.3g "
                                  "%%)%s.",
                                  name == NULL ? "" : name, phrase, 100 * most->value,
                                  100 * most->low, 100 * most->high, rivals == NULL ? "" : rivals));
    }
    if (without > 0) {
        tell(writer, run_sentence("In %" PRIu64 " of %zu cells there is no run in which %s, so its "
                                  "probability there is at most %.2g %%.",
                                  without, report->cell_count, phrase, 100 * bound));
    }
    free(name);
    free(rivals);
}

/* Of the core that would be a defect; of a rival it is how he works. */
static void tell_broken(const struct writer *writer)
{
    const struct report *report = writer->report;
    for (size_t p = 0; p < report->policy_count; p++) {
        uint64_t broken = 0, runs = 0;
        const struct summary *first = NULL;
        for (size_t i = 0; i < report->cell_count; i++) {
            const struct summary *cell = &report->cells[i].summary;
            if (report->cells[i].policy_index == p) {
                broken += cell->broken;
                runs += cell->runs;
                first = first == NULL && cell->broken > 0 ? cell : first;
            }
        }
        if (first != NULL) {
            tell(writer,
                 run_sentence("%s violated an invariant in %" PRIu64 " of %" PRIu64
                              " runs, first in run %" PRIu64 " of cell %" PRIu64 ".",
                              report->policies[p], broken, runs, first->broken_run, first->cell));
        }
    }
}

/* Runs that give up, or never end, are in no length. */
static void tell_endless(const struct writer *writer)
{
    uint64_t o[RESULT_OUTCOMES];
    uint64_t runs = report_outcomes(writer->report, writer->report->policy_count, o);
    uint64_t gave_up = o[RESULT_FAILED] + o[RESULT_CANCELED] + o[RESULT_REFUSED];
    if (gave_up + o[RESULT_NOT_ENDED] > 0) {
        tell(writer, run_sentence("%" PRIu64 " of %" PRIu64 " runs gave up before all nodes had "
                                  "their turn, %" PRIu64 " did not end. Quantiles count them as "
                                  "endless, differences leave them out.",
                                  gave_up, runs, o[RESULT_NOT_ENDED]));
    }
}

void report_findings(const struct report *report, void (*each)(void *ctx, const char *sentence),
                     void *ctx)
{
    const struct writer writer = {report, each, ctx};
    tell_size(&writer);
    tell_endless(&writer);
    tell_policies(&writer);
    tell_factors(&writer);
    tell_risk(&writer);
    tell_broken(&writer);
}
