/* See table.h. */
#include "sim/cmd/tune/table.h"

#include "sim/cmd/tune/figures.h"

#include <ctype.h>
#include <inttypes.h>
#include <math.h>

#define OFFERED_MAX 3u

struct table {
    struct output *out;
    const struct tune *tune;
    bool complete;                       /* has the equal rows too, and the limits */
    uint32_t trials[OFFERED_MAX], count; /* its columns */
    struct cau_text *equal;              /* collects the rows that are left out */
};

/* A recommended policy has passed every limit. */
static const char *passed(const struct tune_limit *limit)
{
    static const char *const rules[] = {[TUNE_BELOW] = "PASS with 95 % confidence",
                                        [TUNE_WITHIN_MARGIN] =
                                            "PASS: at most one percentage point more",
                                        [TUNE_NOT_MORE] = "PASS: no more often",
                                        [TUNE_NOT_SIGNIFICANTLY] = "PASS: no significant increase",
                                        [TUNE_NOT_BEATEN] = "PASS: not noticeably worse"};
    return limit->with_failed                        ? "PASS: the same, together with failed"
           : limit->measure == MEASURE_NO_SPARE_VOTE ? "PASS: not significantly over 20 % more"
           : limit->measure < MEASURES && limit->rule == TUNE_NOT_MORE ? "PASS: at most 10 % more"
                                                                       : rules[limit->rule];
}

static void begin_table(struct table *table, const char *name, const char *corner, bool has_limits)
{
    const struct tune *tune = table->tune;
    CAU_TEXT(titles);
    cau_text_printf(&titles, "%s|#Current", corner);
    table->count = 1;
    if (tune->best != 0) {
        table->trials[table->count++] = tune->best;
        cau_text_say(&titles, "|#Recommended");
    }
    if (tune->safer != 0) {
        table->trials[table->count++] = tune->safer;
        cau_text_say(&titles, "|#Safer");
    }
    cau_text_say(&titles, has_limits ? "|Limit of the recommended policy" : "");
    output_table(table->out, name, titles.data);
}

/* Returns the text that all cells have, or NULL if they differ. */
static const char *common_text(const struct strv *cells)
{
    for (uint32_t i = 1; i < cells->count; i++) {
        if (!streq(cells->list[i], cells->list[0])) {
            return NULL;
        }
    }
    return cells->count > 0 ? cells->list[0] : NULL;
}

static void add_row(const struct table *table, const char *title, const struct strv *cells,
                    const char *limit)
{
    output_cell(table->out, "%c%s", toupper((unsigned char)*title), title + 1);
    for (uint32_t i = 0; i < cells->count; i++) {
        output_cell(table->out, "%s", cells->list[i]);
    }
    if (table->complete && table->tune->best != 0) {
        output_cell(table->out, "%s", limit);
    }
}

static void add_measure(const struct table *table, enum measure measure)
{
    const struct tune *tune = table->tune;
    const char *limit = "";
    char buf[MEASURE_TEXT_MAX];
    STRV cells = {0};
    CAU_OWNED char *title = xasprintf("%s %s", measures[measure].title[0],
                                      measure == MEASURE_DURATION ? tune_objective_name(tune)
                                                                  : measures[measure].title[1]);
    for (uint32_t i = tune->limits.event_count; i < tune->limits.count; i++) {
        limit = tune->limits.list[i].measure == measure ? passed(&tune->limits.list[i]) : limit;
    }
    for (uint32_t i = 0; i < table->count; i++) {
        strv_add(&cells, tune_format_figure(tune, measure, table->trials[i], buf));
    }
    const char *common = common_text(&cells);
    if (table->complete || common == NULL) {
        add_row(table, title, &cells, limit);
    } else {
        cau_text_item(table->equal, ", ", "%c%s (%s)", tolower((unsigned char)*title), title + 1,
                      common);
    }
}

/* Adds the share of the runs with an event. Returns false if the row was left out as equal. */
static bool add_event(const struct table *table, uint32_t index)
{
    static const char *const phrases[CAMPAIGN_EVENTS] = {CAMPAIGN_EVENT_PHRASES};
    const struct tune *tune = table->tune;
    const struct tune_limit *limit = &tune->limits.list[index];
    bool is_given = index < tune->limits.given_count || limit->requirement.event >= CAMPAIGN_EVENTS;
    char buf[MEASURE_TEXT_MAX];
    STRV cells = {0};
    for (uint32_t i = 0; i < table->count; i++) {
        double share = tune_mean(limit, tune->trials[table->trials[i]].samples[TUNE_TEST]);
        strv_add(&cells, measure_format_estimate(MEASURE_QUORUM_LOST, share,
                                                 tune_error_of(tune, limit), buf));
    }
    const char *common = common_text(&cells);
    if (!table->complete && !is_given && common != NULL) {
        if (limit->requirement.event == CAMPAIGN_QUORUM_LOST) {
            cau_text_item(table->equal, ", ", "quorum lost (%s)", common);
        }
        return false;
    }
    add_row(table, is_given ? limit->requirement.text : phrases[limit->requirement.event], &cells,
            sim_lacks_rates(tune->space->base) ? "INCONCLUSIVE: no failure rates; see --assume"
                                               : passed(limit));
    return true;
}

static void add_rows(struct table *table, const char *name)
{
    const struct tune *tune = table->tune;
    CAU_OWNED char *corner = xasprintf("In %" PRIu32 " held-out runs", tune->test_runs);
    begin_table(table, name, corner, table->complete && tune->best != 0);
    for (enum measure i = MEASURES; i-- > MEASURE_SERVICE_LOST;) {
        if (i == MEASURE_HARMED ? !isnan(tune->trials[0].harm.overall) : tune_shows(tune, i)) {
            add_measure(table, i);
        }
    }
    uint32_t listed = 0;
    for (uint32_t i = 0; i < tune->limits.event_count; i++) {
        listed += add_event(table, i);
    }
    if (listed < tune->limits.event_count && table->count > 1) {
        cau_text_item(table->equal, ", and ", "the rates of all other failures");
    }
}

void tune_output_differences(struct output *out, const struct tune *tune, bool with_equal)
{
    CAU_TEXT(equal);
    struct table table = {.out = out, .tune = tune, .equal = &equal};
    add_rows(&table, "Differences");
    if (with_equal && equal.size > 0) {
        output_paragraph(out, "%s: %s.",
                         table.count > 1 ? "About equal" : "With the current policy", equal.data);
    }
}

void tune_output_measures(struct output *out, const struct tune *tune)
{
    struct table table = {.out = out, .tune = tune, .complete = true};
    add_rows(&table, "Final test");
    begin_table(&table, "Bad updates", "Nodes harmed by an update that", false);
    for (enum scenario_bad_kind kind = 0; kind < BAD_KINDS; kind++) {
        if (isnan(tune->trials[0].harm.mean[kind])) {
            continue;
        }
        output_cell(out, "%s", scenario_bad_phrases[kind]);
        for (uint32_t i = 0; i < table.count; i++) {
            output_cell(out, "%.1f", tune->trials[table.trials[i]].harm.mean[kind]);
        }
    }
}
