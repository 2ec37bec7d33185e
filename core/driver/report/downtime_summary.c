/* See downtime_summary.h. */
#include "core/driver/report/downtime_summary.h"

#include "core/driver/report/downtime.h"
#include "core/driver/times.h"
#include "core/util/json.h"
#include "core/util/owned.h"
#include "core/util/plain.h"

#define NAME_COLUMNS 60 /* a longer name shifts only its own row */

static cau_msec duration_of(const cJSON *object, const char *name)
{
    cau_msec ms;
    return cau_parse_duration(json_get_string(object, name, ""), &ms) ? ms : CAU_NO_DURATION;
}

/* Sums the planned outages of a service with unexpected downtime. Returns 0 if all were planned,
 * because it is then their length that was unexpected. */
static cau_msec sum_expected(const cJSON *outages)
{
    cau_msec sum = 0;
    bool all_planned = true;
    JSON_FOR_EACH (outage, outages) {
        bool planned = json_get_bool(outage, "Planned");
        all_planned &= planned;
        if (planned && json_get_bool(outage, "Ended")) {
            sum += cau_msec_max(0, duration_of(outage, "Duration"));
        }
    }
    return all_planned ? 0 : sum;
}

static struct cau_service_result result_of(const cJSON *json)
{
    const cJSON *outages = json_get(json, "Outages");
    int count = cJSON_GetArraySize(outages);
    bool unexpected = json_get_bool(json, "Unexpected");
    cau_msec down_ms = cau_msec_max(0, duration_of(json, "DownDuration"));
    return (struct cau_service_result){
        .json = json,
        .name = json_get_string(json, "Name", ""),
        .message = unexpected ? json_get_string(json, "Message", "") : NULL,
        .down_ms = down_ms,
        .expected_ms = unexpected ? cau_msec_min(down_ms, sum_expected(outages)) : down_ms,
        .no_spare_ms = duration_of(json, "NoSpareDuration"),
        .forecast_ms = duration_of(json, "ForecastDownDuration"),
        .forecast_most_ms = duration_of(json, "ForecastDownDurationAtMost"),
        .outages = (uint32_t)count,
        .at_least = json_get_bool(json, "AtLeast"),
        .still_down = cJSON_IsFalse(json_get(cJSON_GetArrayItem(outages, count - 1), "Ended")) &&
                      json_get_string(json, "LastNode", NULL) == NULL};
}

static int worst_first(const void *a, const void *b)
{
    const struct cau_service_result *x = a, *y = b;
    if ((x->message != NULL) != (y->message != NULL)) {
        return x->message != NULL ? -1 : 1;
    }
    if (x->down_ms != y->down_ms) {
        return x->down_ms > y->down_ms ? -1 : 1;
    }
    if (x->no_spare_ms != y->no_spare_ms) {
        return x->no_spare_ms > y->no_spare_ms ? -1 : 1;
    }
    return strcmp(x->name, y->name);
}

void cau_downtime_read(struct cau_downtime *ret, const cJSON *result)
{
    const cJSON *list = json_get_array(result, "Services");
    *ret = (struct cau_downtime){.services = xcalloc(json_count(list), sizeof *ret->services)};
    JSON_FOR_EACH (item, list) {
        struct cau_service_result service = result_of(item);
        ret->services[ret->count++] = service;
        ret->down_at_start |= json_get_bool(item, CAU_DOWN_AT_START);
        ret->unexpected += service.message != NULL;
        ret->affected += service.message != NULL || service.down_ms > 0 || service.no_spare_ms > 0;
    }
    qsort(ret->services, ret->count, sizeof *ret->services, worst_first);
}

void cau_downtime_clear(struct cau_downtime *downtime)
{
    free(downtime->services);
    *downtime = (struct cau_downtime){0};
}

char *cau_downtime_format(cau_msec ms, bool at_least, char buf[CAU_DOWN_MAX])
{
    char duration[32];
    snprintf(buf, CAU_DOWN_MAX, "%s%s", at_least ? "at least " : "",
             cau_format_duration(ms, duration));
    return buf;
}

char *cau_downtime_forecast(const struct cau_service_result *service, char buf[CAU_FORECAST_MAX])
{
    char most[32];
    *buf = '\0';
    if (service->forecast_ms != CAU_NO_DURATION) {
        cau_format_estimate(service->forecast_ms, buf);
    } else if (service->forecast_most_ms != CAU_NO_DURATION) {
        snprintf(buf, CAU_FORECAST_MAX, "unknown, at most %s",
                 cau_format_estimate(service->forecast_most_ms, most));
    }
    return buf;
}

char *cau_downtime_warning(const struct cau_service_result *service, size_t others)
{
    char down[CAU_DOWN_MAX];
    CAU_TEXT(more);
    if (others > 0) {
        cau_text_printf(&more, "; %zu more service%s had unexpected downtime", others,
                        others == 1 ? "" : "s");
    }
    return cau_plain_line(xasprintf(
        service->still_down ? "service %s is still down after %s: %s%s"
                            : "service %s was down unexpectedly (%s of downtime in all): %s%s",
        service->name, cau_downtime_format(service->down_ms, service->at_least, down),
        service->message, more.data));
}

/* ---- the table ---- */

static void print_row(FILE *file, const struct cau_service_result *service, int width,
                      int down_width, bool forecasts)
{
    char down[CAU_DOWN_MAX], no_spare[32], forecast[CAU_FORECAST_MAX];
    CAU_OWNED char *name = cau_plain_line(xstrdup(service->name));
    fprintf(file, "%-*s  %*s  %7u  %13s", width, name, down_width,
            cau_downtime_format(service->down_ms, service->at_least, down), service->outages,
            service->no_spare_ms != CAU_NO_DURATION
                ? cau_format_duration(service->no_spare_ms, no_spare)
                : "-");
    if (forecasts) {
        fprintf(file, "  %13s", *cau_downtime_forecast(service, forecast) != '\0' ? forecast : "-");
    }
    fputs(service->still_down        ? "  STILL DOWN\n"
          : service->message != NULL ? "  UNEXPECTED\n"
                                     : "\n",
          file);
}

static void print_rest(FILE *file, const struct cau_downtime *downtime, size_t listed)
{
    char down[32];
    cau_msec longest = 0;
    for (size_t i = listed; i < downtime->count; i++) {
        longest = cau_msec_max(longest, downtime->services[i].down_ms);
    }
    if (longest > 0) {
        fprintf(file, "and %zu more, down for at most %s each\n", downtime->count - listed,
                cau_format_duration(longest, down));
    } else if (listed < downtime->count) {
        fprintf(file, "and %zu more, %s\n", downtime->count - listed,
                downtime->down_at_start ? "with no new outage" : "not interrupted");
    }
}

void cau_downtime_print(FILE *file, const struct cau_downtime *downtime, bool at_risk)
{
    size_t listed =
        downtime->affected < CAU_SERVICES_LISTED ? downtime->affected : CAU_SERVICES_LISTED;
    size_t width = strlen("Service");
    int down_width = 11;
    bool forecasts = false;
    if (listed == 0) {
        const char *verdict =
            at_risk ? "\nThe cluster showed no outage, but a service at risk may have lost data.\n"
            : downtime->down_at_start ? "\nThere was no new outage.\n"
                                      : "\nNo service was interrupted.\n";
        fputs(downtime->count > 0 ? verdict : "", file);
        return;
    }
    for (size_t i = 0; i < listed; i++) {
        char forecast[CAU_FORECAST_MAX];
        size_t length = strlen(downtime->services[i].name);
        width = length > width && length <= NAME_COLUMNS ? length : width;
        down_width = downtime->services[i].at_least ? 18 : down_width;
        forecasts |= *cau_downtime_forecast(&downtime->services[i], forecast) != '\0';
    }
    fprintf(file, "\n%-*s  %*s  %7s  %13s%s\n", (int)width, "Service", down_width, "Down",
            "Outages", "No spare copy", forecasts ? "  Forecast down" : "");
    for (size_t i = 0; i < listed; i++) {
        print_row(file, &downtime->services[i], (int)width, down_width, forecasts);
    }
    print_rest(file, downtime, listed);
}
