/* See services.h. */
#include "analysis/services.h"

#include "analysis/left_out.h"
#include "analysis/markup.h"
#include "core/driver/report/downtime_summary.h"
#include "core/driver/times.h"
#include "core/util/owned.h"

const char *services_status_class(const struct run *run)
{
    bool spoiled = (run->unexpected_count > 0 || left_out_nodes(run) > 0) &&
                   strcmp(run->status, "Succeeded") == 0;
    return markup_status_class(spoiled ? "PartiallyFailed" : run->status);
}

char *services_describe_outage(const struct run_outage *outage)
{
    static const struct {
        const char *cause, *text;
    } causes[] = {{"Drain", "moved by a drain"},
                  {"Failback", "moved when a node returned"},
                  {"MayStop", "stopped, as the options allow"},
                  {"Failure", "the service or its node failed"},
                  {"NotMoved", "stopped, and not started elsewhere in time"},
                  {"Other", "interrupted, but not by a planned move"}};
    const char *text = outage->cause;
    for (size_t i = 0; i < ARRAY_SIZE(causes); i++) {
        text = strcmp(outage->cause, causes[i].cause) == 0 ? causes[i].text : text;
    }
    return xasprintf("%s%s", text, outage->ended ? "" : "; still down when last seen");
}

/* ---- the page ---- */

static int64_t down_of(const struct run_service *service)
{
    return service->down_ms;
}

static int64_t no_spare_of(const struct run_service *service)
{
    return service->no_spare_ms;
}

/* "db 8 s, web 2 s and 30 more, at most 2 s each" */
static void print_list(FILE *to, const struct run *run,
                       int64_t (*time_of)(const struct run_service *))
{
    char text[32];
    size_t count = 0;
    int64_t longest_left = 0;
    for (size_t i = 0; i < run->affected_count; i++) {
        const struct run_service *service = &run->services[i];
        bool down = time_of == down_of;
        if (time_of(service) <= 0) {
            continue;
        }
        if (count++ >= CAU_SERVICES_LISTED) {
            longest_left = cau_msec_max(longest_left, time_of(service));
            continue;
        }
        markup_say(to, "%s<span class=\"%s\"><b>%s</b>&nbsp;%s", count > 1 ? ", " : "",
                   down && service->unexpected ? "Failed" : "", service->name,
                   cau_format_duration(time_of(service), text));
        if (down && service->outage_count > 0 &&
            !service->outages[service->outage_count - 1].ended) {
            fputs(", and still down", to);
        }
        markup_say(to, down && *service->forecast ? " (forecast %s)</span>" : "</span>",
                   service->forecast);
    }
    if (count > CAU_SERVICES_LISTED) {
        fprintf(to, " and %zu more, at most %s each", count - CAU_SERVICES_LISTED,
                cau_format_duration(longest_left, text));
    }
    fputs(count > 0 ? "</dd>\n" : "none</dd>\n", to);
}

void services_html_summary(FILE *to, const struct run *run)
{
    bool any_spare = false;
    for (size_t i = 0; i < run->service_count; i++) {
        any_spare = any_spare || run->services[i].no_spare_ms != RUN_NO_TIME;
    }
    if (run->service_count > 0) {
        fputs("<dt>Downtime</dt><dd>", to);
        print_list(to, run, down_of);
    }
    if (any_spare) {
        fputs("<dt>Without a spare copy</dt><dd>", to);
        print_list(to, run, no_spare_of);
    }
}

static void print_duration_cell(FILE *to, int64_t ms)
{
    char text[32];
    fprintf(to, "<td class=\"n\">%s</td>",
            ms != RUN_NO_TIME ? cau_format_duration(ms, text) : "&ndash;");
}

static void print_services(FILE *to, const struct run *run)
{
    bool forecasts = false;
    for (size_t i = 0; i < run->service_count; i++) {
        forecasts = forecasts || *run->services[i].forecast;
    }
    markup_begin_table(
        to, "Services",
        forecasts ? "Service|#Down|#Forecast|#Outages|#Longest|#No spare copy|Node before and "
                    "after|Remarks"
                  : "Service|#Down|#Outages|#Longest|#No spare copy|Node before and after|Remarks");
    for (size_t i = 0; i < run->service_count; i++) {
        const struct run_service *service = &run->services[i];
        markup_say(to, "<tr><th scope=\"row\"><bdi>%s</bdi></th>", service->name);
        print_duration_cell(to, service->down_ms);
        if (forecasts) {
            markup_say(to, "<td class=\"n\">%s</td>", service->forecast);
        }
        fprintf(to, "<td class=\"n\">%zu</td>", service->outage_count);
        print_duration_cell(to, service->outage_count ? service->longest_ms : RUN_NO_TIME);
        print_duration_cell(to, service->no_spare_ms);
        markup_say(to,
                   strcmp(service->first_node, service->last_node) == 0 ? "<td>%s</td>"
                                                                        : "<td>%s, then %s</td>",
                   *service->first_node ? service->first_node : "no node",
                   *service->last_node ? service->last_node : "nowhere");
        markup_say(to,
                   service->unexpected ? "<td class=\"s Failed\">Unexpected: %s.</td></tr>\n"
                                       : "<td></td></tr>\n",
                   service->message);
    }
    markup_end_table(to);
}

static void print_outage(FILE *to, const struct run *run, const struct run_service *service,
                         const struct run_outage *outage)
{
    char stamp[32], clock[32];
    CAU_OWNED char *what = services_describe_outage(outage);
    markup_say(to, "<tr><td><bdi>%s</bdi></td><td class=\"t\" title=\"%s\">%s</td>", service->name,
               run_word_time(run, outage->from_ms, stamp), run_word_clock(outage->from_ms, clock));
    print_duration_cell(to, outage->to_ms - outage->from_ms);
    markup_say(to, "<td><bdi>%s</bdi></td><td><bdi>%s</bdi></td><td class=\"s %s\">%s</td></tr>\n",
               outage->node, outage->to_node, outage->planned ? "" : "Failed", what);
}

void services_html_tables(FILE *to, const struct run *run)
{
    bool any = false;
    if (run->service_count > 0) {
        print_services(to, run);
    }
    for (size_t i = 0; i < run->service_count; i++) {
        const struct run_service *service = &run->services[i];
        for (size_t k = 0; k < service->outage_count; k++) {
            if (!any) {
                markup_begin_table(to, "Outages", "Service|At|#For|Stopped on|Back on|Why");
            }
            any = true;
            print_outage(to, run, service, &service->outages[k]);
        }
    }
    if (any) {
        markup_end_table(to);
    }
}

/* ---- the text ---- */

char *services_describe(const struct run_service *service)
{
    char duration[32];
    CAU_TEXT(text);
    cau_text_printf(&text, "down %s", cau_format_duration(service->down_ms, duration));
    if (service->outage_count > 1) {
        cau_text_printf(&text, " in %zu outages", service->outage_count);
    }
    if (*service->forecast) {
        cau_text_printf(&text, " (forecast %s)", service->forecast);
    }
    if (service->no_spare_ms != RUN_NO_TIME) {
        cau_text_printf(&text, ", no spare copy %s",
                        cau_format_duration(service->no_spare_ms, duration));
    }
    return xstrdup(text.data);
}

void services_text(FILE *to, const struct run *run)
{
    char clock[32], length[32];
    fputs(run->service_count > 0 ? "\nServices\n" : "", to);
    for (size_t i = 0; i < run->affected_count; i++) {
        const struct run_service *service = &run->services[i];
        CAU_OWNED char *times = services_describe(service);
        fprintf(to, "  %s: %s%s%s\n", service->name, times,
                service->unexpected ? "; UNEXPECTED: " : "", service->message);
        for (size_t k = 0; k < service->outage_count; k++) {
            const struct run_outage *outage = &service->outages[k];
            CAU_OWNED char *what = services_describe_outage(outage);
            fprintf(to, "    %8s  %8s  %s -> %s  %s\n", run_word_clock(outage->from_ms, clock),
                    cau_format_duration(outage->to_ms - outage->from_ms, length),
                    *outage->node ? outage->node : "?",
                    *outage->to_node ? outage->to_node : "nowhere", what);
        }
    }
    if (run->service_count > run->affected_count) {
        fprintf(to, "  %zu%s not interrupted\n", run->service_count - run->affected_count,
                run->affected_count > 0 ? " more," : "");
    }
}

/* ---- the timeline ---- */

size_t services_bars(FILE *data, const struct run *run, const struct plot_axis *axis,
                     const struct service_lanes *lanes, enum service_bar kind)
{
    static const double heights[SERVICE_BARS] = {0.08, 0.36, 0.7, 0.7};
    const struct run_outage whole = {.from_ms = run->start_ms, .to_ms = run->end_ms};
    bool down = kind >= SERVICE_BAR_DOWN;
    size_t bars = 0;
    for (size_t lane = 0; lane < lanes->count; lane++) {
        const struct run_service *service = &run->services[lane];
        const struct run_outage *list = down ? service->outages : service->no_spare;
        size_t count = down ? service->outage_count : service->no_spare_count;
        bool all_planned = true; /* then only their length can have been unexpected */
        for (size_t i = 0; i < service->outage_count; i++) {
            all_planned = all_planned && service->outages[i].planned;
        }
        if (kind == SERVICE_BAR_UP) {
            list = &whole;
            count = 1;
        }
        double middle = lanes->top + ((double)lane + 0.5) * lanes->height;
        double half = heights[kind] * lanes->height / 2;
        for (size_t i = 0; i < count; i++) {
            bool unexpected = !list[i].planned || (all_planned && service->unexpected);
            if (down && unexpected != (kind == SERVICE_BAR_UNEXPECTED)) {
                continue;
            }
            double from = plot_axis_x(axis, run, list[i].from_ms);
            double to = plot_axis_x(axis, run, list[i].to_ms);
            if (data) {
                fprintf(data, "%.6f %.6f %.3f %.3f\n", from,
                        to - from > lanes->least_width ? to : from + lanes->least_width,
                        middle - half, middle + half);
            }
            bars++;
        }
    }
    return bars;
}
