/* What a policy changes compared with the first one: in one sentence (what, where, by how much at
 * most, and how many of its runs gave up, without which the rest says little), and in a word. */
#include "analysis/campaign/report.h"

#include <math.h>
#include <stddef.h>
#include <stdlib.h>

/* What may differ: where it stands in a comparison, and the words for it. */
struct measure {
    size_t at;
    const char *less, *more, *same, *unit;
    double scale;
    bool of_whole_runs; /* of runs in which all nodes had their turn under both */
};

#define AT_EVENT(event)                                                                            \
    (offsetof(struct comparison, events) + (size_t)(event) * sizeof(struct stats_interval))
#define AT_MEAN(mean)                                                                              \
    (offsetof(struct comparison, means) + (size_t)(mean) * sizeof(struct stats_interval))
#define POINTS "of 100 runs", 100, false

#define OFTEN "less often", "more often", "as often"
#define LONG  "shorter", "longer", "as long"

static const struct measure the_length = {offsetof(struct comparison, length), LONG, "minutes", 1,
                                          true};
static const struct measure role_down = {AT_MEAN(SUMMARY_ROLE_DOWN_S), LONG, "seconds a run", 1,
                                         false};
static const struct measure service_down = {AT_MEAN(SUMMARY_SERVICE_DOWN_S), LONG, "seconds a run",
                                            1, false};
static const struct measure services_lost = {AT_MEAN(SUMMARY_SERVICES_LOST), OFTEN, "in 100 runs",
                                             100, false};

bool report_has_services(const struct report *report)
{
    return report->cell_count > 0 &&
           !isnan(report->cells[0].summary.means[SUMMARY_SERVICE_DOWN_S].value);
}

static struct measure event_measure(enum summary_event event)
{
    return (struct measure){AT_EVENT(event), OFTEN, POINTS};
}

/* A measure of a policy over all points. */
struct extent {
    const struct measure *measure;
    size_t points, of;                     /* those with an interval, of so many */
    size_t less, more;                     /* those where the interval says so */
    struct stats_interval lowest, highest; /* the largest difference to either side, of these */
    double low, high;                      /* which no interval leaves */
    bool partial;                          /* not in all runs all nodes had their turn */
};

static void add_point(struct extent *extent, const struct comparison *c)
{
    const void *at = (const char *)c + extent->measure->at;
    const struct stats_interval *d = at;
    extent->points++;
    extent->low = fmin(extent->low, d->low);
    extent->high = fmax(extent->high, d->high);
    if (d->high < 0 && (extent->less++ == 0 || d->value < extent->lowest.value)) {
        extent->lowest = *d;
    }
    if (d->low > 0 && (extent->more++ == 0 || d->value > extent->highest.value)) {
        extent->highest = *d;
    }
}

static struct extent extent_of(const struct report *report, size_t policy,
                               const struct measure *measure)
{
    struct extent ret = {.measure = measure, .low = INFINITY, .high = -INFINITY};
    for (size_t i = 0; i < report->cell_count; i++) {
        const struct comparison *c = &report->cells[i].comparison;
        if (report->cells[i].policy_index != policy || c->pairs < 2) {
            continue;
        }
        ret.of++;
        ret.partial |= c->through < c->pairs;
        if (!measure->of_whole_runs || c->through >= 2) {
            add_point(&ret, c);
        }
    }
    return ret;
}

/* Three digits, and never an exponent, which nobody reads. */
static void say_number(FILE *to, double number)
{
    double size = fabs(number);
    fprintf(to, size >= 999.5 ? "%.0f" : size < 0.001 ? "%.1g" : "%.3g", size == 0 ? 0 : number);
}

static void say_side(FILE *to, const struct extent *e, size_t less, size_t more)
{
    size_t where = less + more;
    const struct stats_interval *d = less > 0 ? &e->lowest : &e->highest;
    double scale = e->measure->scale, low = scale * fabs(d->low), high = scale * fabs(d->high);
    fputs(less > 0 ? e->measure->less : e->measure->more, to);
    if (e->of > 1) {
        fprintf(to, where == e->of ? " at all %zu points" : " at %zu of %zu points", where, e->of);
    }
    fputs(where > 1 ? ", by up to " : ", by ", to);
    say_number(to, scale * fabs(d->value));
    fprintf(to, " %s", e->measure->unit);
    if (low != high) { /* else it is the same in each run */
        fputs(" (", to);
        say_number(to, fmin(low, high));
        fputs(" to ", to);
        say_number(to, fmax(low, high));
        fputc(')', to);
    }
}

static void say_extent(FILE *to, const struct extent *e)
{
    const struct measure *m = e->measure;
    if (e->less > 0) {
        say_side(to, e, e->less, 0);
    }
    if (e->more > 0) {
        fputs(e->less > 0 ? ", and " : "", to);
        say_side(to, e, 0, e->more);
    }
    if (e->less + e->more == 0 && e->low == 0 && e->high == 0) {
        fputs(m->same, to);
    } else if (e->less + e->more == 0) {
        fprintf(to, "about %s (", m->same);
        say_number(to, m->scale * e->low);
        fputs(" to ", to);
        say_number(to, m->scale * e->high);
        fprintf(to, " %s%s)", m->unit, e->of > 1 ? " at any point" : "");
    }
}

static void say_length(FILE *to, const struct report *report, size_t policy)
{
    struct extent e = extent_of(report, policy, &the_length);
    if (e.points == 0) {
        fputs("hardly a run in which all nodes had their turn under both", to);
        return;
    }
    say_extent(to, &e);
    fprintf(to, " on average%s",
            e.partial ? " of the runs in which all nodes had their turn under both" : "");
}

/* "51 %", of what, and how: " (Canceled)". */
static void say_not_through(FILE *to, const struct report *report, size_t policy, const char *of)
{
    uint64_t outcomes[RESULT_OUTCOMES];
    double runs = (double)report_outcomes(report, policy, outcomes), share = 0;
    size_t kinds = 0, said = 0;
    for (int o = RESULT_FAILED; o < RESULT_OUTCOMES; o++) {
        share += 100 * (double)outcomes[o] / runs;
        kinds += outcomes[o] > 0;
    }
    say_number(to, share);
    fprintf(to, " %%%s", of);
    for (int o = RESULT_FAILED; o < RESULT_OUTCOMES; o++) {
        if (outcomes[o] > 0) {
            fprintf(to, "%s%s", said++ == 0 ? " (" : ", ", result_outcome_words[o]);
        }
        if (outcomes[o] > 0 && kinds > 1) {
            fputc(' ', to);
            say_number(to, 100 * (double)outcomes[o] / runs);
            fputs(" %", to);
        }
    }
    fputs(kinds > 0 ? ")" : "", to);
}

/* What is cut short has less time in which something can go wrong: that is no merit. */
static void say_ends(FILE *to, const struct report *report, size_t policy, bool praised)
{
    struct measure ending = event_measure(SUMMARY_NOT_THROUGH);
    struct extent e = extent_of(report, policy, &ending);
    praised = praised && e.more > 0;
    fputs(praised ? "; but " : "; ", to);
    say_not_through(to, report, policy, " of its runs");
    fprintf(to, " ended before all nodes had their turn, with %s ", report->policies[0]);
    say_not_through(to, report, 0, "");
    fputs(praised ? ": what is cut short has less time to go wrong" : "", to);
}

/* Said only where it is worse. */
static void say_harm(FILE *to, const struct report *report, size_t policy, const char *what,
                     const struct measure *measure)
{
    struct extent e = extent_of(report, policy, measure);
    if (e.more > 0) {
        fprintf(to, "; %s ", what);
        say_side(to, &e, 0, e.more);
    }
}

char *report_change(const struct report *report, size_t policy)
{
    struct measure failing = event_measure(SUMMARY_FAILED), risking = event_measure(report->risk);
    struct measure leaving = event_measure(SUMMARY_LEFT_SUSPENDED);
    struct extent fails = extent_of(report, policy, &failing);
    struct extent risk = extent_of(report, policy, &risking);
    char *text = NULL;
    size_t size = 0;
    FILE *to = fails.points > 0 ? open_memstream(&text, &size) : NULL;
    if (to == NULL) {
        return NULL;
    }
    fprintf(to, "%s compared with %s: ", report->policies[policy], report->policies[0]);
    say_length(to, report, policy);
    fprintf(to, "; %s ", summary_event_phrases[report->risk]);
    say_extent(to, &risk);
    if (report->risk != SUMMARY_FAILED) {
        fputs("; runs fail ", to);
        say_extent(to, &fails);
    }
    say_ends(to, report, policy, risk.less + fails.less > 0);
    say_harm(to, report, policy, summary_event_phrases[SUMMARY_LEFT_SUSPENDED], &leaving);
    if (report_has_services(report)) {
        say_harm(to, report, policy, "services are down", &service_down);
        say_harm(to, report, policy, "a service stays down", &services_lost);
    } else {
        say_harm(to, report, policy, "roles are down", &role_down);
    }
    fputc('.', to);
    return fclose(to) == 0 ? text : NULL;
}

size_t report_harms(const struct report *report, enum summary_event ret[REPORT_HARMS])
{
    static const enum summary_event others[] = {SUMMARY_FAILED, SUMMARY_NOT_THROUGH,
                                                SUMMARY_LEFT_SUSPENDED};
    size_t count = 0;
    ret[count++] = report->risk;
    for (size_t i = 0; i < sizeof others / sizeof others[0]; i++) {
        if (others[i] != report->risk) {
            ret[count++] = others[i];
        }
    }
    return count;
}

static bool breaks_rules(const struct report *report, size_t policy)
{
    for (size_t i = 0; i < report->cell_count; i++) {
        if (report->cells[i].policy_index == policy && report->cells[i].summary.broken > 0) {
            return true;
        }
    }
    return false;
}

struct report_verdict report_verdict(const struct report *report, size_t policy)
{
    enum summary_event events[REPORT_HARMS];
    size_t count = report_harms(report, events);
    struct extent length = extent_of(report, policy, &the_length);
    struct report_verdict ret = {.compared = length.of > 0,
                                 .faster = length.less > 0 && length.more == 0,
                                 .slower = length.more > 0 && length.less == 0};
    for (size_t i = 0; i < count; i++) {
        struct measure measure = event_measure(events[i]);
        if (extent_of(report, policy, &measure).more > 0) {
            ret.harms[ret.event_harms++] = summary_event_phrases[events[i]];
        }
    }
    ret.harm_count = ret.event_harms;
    bool services = report_has_services(report);
    if (services && extent_of(report, policy, &services_lost).more > 0) {
        ret.harms[ret.harm_count++] = "services stay down";
    } else if (extent_of(report, policy, services ? &service_down : &role_down).more > 0) {
        ret.harms[ret.harm_count++] =
            services ? "services are down longer" : "roles are down longer";
    }
    if (breaks_rules(report, policy)) {
        ret.harms[ret.harm_count++] = "invariants are violated";
    }
    return ret;
}
