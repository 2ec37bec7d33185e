/* summary.csv: a row a cell; comparison.csv: a row for each cell that is compared with the first
 * policy of its point. */
#include "analysis/campaign/report.h"

#include "analysis/markup.h"
#include "core/util/csv.h"
#include "core/util/file.h"
#include "core/util/owned.h"

#include <ctype.h>
#include <inttypes.h>
#include <math.h>

void report_print_number(FILE *to, double number, const char *none)
{
    fputc(',', to);
    fprintf(to, isfinite(number) ? "%.6g" : none, number);
}

void report_print_interval(FILE *to, const struct stats_interval *interval, const char *none)
{
    report_print_number(to, interval->value, none);
    report_print_number(to, interval->low, none);
    report_print_number(to, interval->high, none);
}

static void say_names(FILE *to, const char *name, const char *suffix)
{
    fprintf(to, ",%s%s,%s%s_low,%s%s_high", name, suffix, name, suffix, name, suffix);
}

static const char *suffix_if_factor(const struct report *report, const char *name)
{
    for (size_t f = 0; f < report->factor_count; f++) {
        if (strcmp(report->factors[f], name) == 0) {
            return RESULT_SUFFIX;
        }
    }
    return "";
}

const char *report_mean_suffix(const struct report *report, int column)
{
    return column > RESULT_SERVICES_LOST ? suffix_if_factor(report, result_columns[column].mean)
                                         : "";
}

const char *report_event_column(const struct report *report, int event)
{
    const char *name = summary_event_words[event];
    return run_memory_textf(report->memory, "%s%s", name,
                            event == SUMMARY_WRITES_LOST ? suffix_if_factor(report, name) : "");
}

const char *report_measure_column(const struct report *report, enum measure measure)
{
    CAU_TEXT(name);
    for (const char *c = measures[measure].key; *c != '\0'; c++) {
        cau_text_printf(&name, "%s%c", name.size > 0 && isupper(*c) ? "_" : "", tolower(*c));
    }
    bool exists = false;
    for (int e = 0; e < SUMMARY_EVENTS; e++) {
        exists |= streq(summary_event_words[e], name.data);
    }
    for (int c = 0; c < RESULT_COLUMNS; c++) {
        exists |= streq(result_columns[c].mean, name.data);
    }
    return exists ? NULL
                  : run_memory_textf(report->memory, "%s%s", name.data,
                                     suffix_if_factor(report, name.data));
}

static void say_key(FILE *to, const struct report *report, const struct report_cell *cell)
{
    fprintf(to, "%" PRIu64 ",", cell->summary.cell);
    cau_csv_print(to, cell->policy);
    for (size_t f = 0; f < report->factor_count; f++) {
        fputc(',', to);
        cau_csv_print(to, cell->values[f]);
    }
}

static void say_key_names(FILE *to, const struct report *report)
{
    fputs("cell,policy", to);
    for (size_t f = 0; f < report->factor_count; f++) {
        fprintf(to, ",%s", report->factors[f]);
    }
}

/* The means of the columns `from` to `to` - 1. Those that came later are at the end of a row, so
 * that no column has ever changed its position. The event of lost writes is among them for that
 * reason. */
#define LATER RESULT_WORST_DOWN

static void print_mean_names(FILE *file, const struct report *report, int from, int to)
{
    for (int c = from; c < to; c++) {
        if (result_columns[c].mean != NULL) {
            say_names(file, result_columns[c].mean, report_mean_suffix(report, c));
        } else if (c == RESULT_WRITES_LOST) {
            say_names(file, report_event_column(report, SUMMARY_WRITES_LOST), "");
        }
    }
}

static void print_means(FILE *file, const struct stats_interval *events,
                        const struct stats_interval *means, int from, int to)
{
    for (int c = from; c < to; c++) {
        if (result_columns[c].mean != NULL) {
            report_print_interval(file, &means[c], "");
        } else if (c == RESULT_WRITES_LOST) {
            report_print_interval(file, &events[SUMMARY_WRITES_LOST], "");
        }
    }
}

/* Of events and means, as both tables have them. */
static void say_shared_names(FILE *to, const struct report *report)
{
    for (int e = 0; e < SUMMARY_EVENTS; e++) {
        if (e != SUMMARY_WRITES_LOST) {
            say_names(to, summary_event_words[e], "");
        }
    }
    print_mean_names(to, report, 0, LATER);
}

static void say_shared(FILE *to, const struct stats_interval *events,
                       const struct stats_interval *means)
{
    for (int e = 0; e < SUMMARY_EVENTS; e++) {
        if (e != SUMMARY_WRITES_LOST) {
            report_print_interval(to, &events[e], "");
        }
    }
    print_means(to, events, means, 0, LATER);
}

static void write_summary(FILE *to, const struct report *report)
{
    say_key_names(to, report);
    fputs(",runs", to);
    for (int o = 0; o < RESULT_OUTCOMES; o++) {
        fprintf(to, ",%s", result_outcome_words[o]);
    }
    for (int q = 0; q < SUMMARY_QUANTILES; q++) {
        say_names(to, summary_quantile_words[q], "");
    }
    say_shared_names(to, report);
    fputs(",median_run,worst_run", to);
    print_mean_names(to, report, LATER, RESULT_COLUMNS);
    const char *columns[MEASURES];
    for (enum measure m = 0; m < MEASURES; m++) {
        if ((columns[m] = report_measure_column(report, m)) != NULL) {
            say_names(to, columns[m], "");
        }
    }
    fputc('\n', to);
    for (size_t i = 0; i < report->cell_count; i++) {
        const struct summary *s = &report->cells[i].summary;
        say_key(to, report, &report->cells[i]);
        fprintf(to, ",%" PRIu64, s->runs);
        for (int o = 0; o < RESULT_OUTCOMES; o++) {
            fprintf(to, ",%" PRIu64, s->outcomes[o]);
        }
        for (int q = 0; q < SUMMARY_QUANTILES; q++) {
            report_print_interval(to, &s->length[q], "");
        }
        say_shared(to, s->events, s->means);
        fprintf(to, ",%" PRIu64 ",%" PRIu64, s->median_run, s->worst_run);
        print_means(to, s->events, s->means, LATER, RESULT_COLUMNS);
        for (enum measure m = 0; m < MEASURES; m++) {
            if (columns[m] != NULL) {
                report_print_interval(to, &s->measures[m], "");
            }
        }
        fputc('\n', to);
    }
}

static void write_comparison(FILE *to, const struct report *report)
{
    say_key_names(to, report);
    fputs(",with,pairs,both_through", to);
    say_names(to, "length_min", "");
    say_shared_names(to, report);
    print_mean_names(to, report, LATER, RESULT_COLUMNS);
    fputc('\n', to);
    for (size_t i = 0; i < report->cell_count; i++) {
        const struct comparison *c = &report->cells[i].comparison;
        if (c->pairs < 2) {
            continue;
        }
        say_key(to, report, &report->cells[i]);
        fputc(',', to);
        cau_csv_print(to, report->cells[i].baseline);
        fprintf(to, ",%" PRIu64 ",%" PRIu64, c->pairs, c->through);
        report_print_interval(to, &c->length, "");
        say_shared(to, c->events, c->means);
        print_means(to, c->events, c->means, LATER, RESULT_COLUMNS);
        fputc('\n', to);
    }
}

char *report_render(const struct report *report, report_writer *write)
{
    char *text = NULL;
    size_t size = 0;
    FILE *file = xcheck(open_memstream(&text, &size));
    write(file, report);
    markup_close(file);
    return text;
}

int report_put(const struct report *report, const char *name, report_writer *write,
               char **reterr_why)
{
    CAU_OWNED char *path = xasprintf("%s/%s", report->dir, name);
    CAU_OWNED char *text = report_render(report, write);
    int rc = cau_file_replace(path, 0644, text, strlen(text));
    if (rc < 0) {
        *reterr_why = xasprintf("%s: %s", path, strerror(-rc));
    }
    return rc;
}

int report_tables(const struct report *report, char **reterr_why)
{
    int rc = report_put(report, "summary.csv", write_summary, reterr_why);
    return rc == 0 ? report_put(report, "comparison.csv", write_comparison, reterr_why) : rc;
}
