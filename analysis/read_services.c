/* The services of a run, from its report.json. A real run's roles are taken from them, too. */
#include "analysis/read_json.h"
#include "core/driver/report/downtime_summary.h"

_Static_assert(CAU_NO_DURATION == RUN_NO_TIME, "durations are copied as they are");

/* Outages, or times without a spare copy. */
static struct run_outage *read_intervals(struct reader *reader, const cJSON *list,
                                         size_t *ret_count)
{
    struct run_outage *all = run_memory_get(reader->run->memory, json_count(list) * sizeof(*all));
    *ret_count = 0;
    JSON_FOR_EACH (item, list) {
        int64_t from = 0, length = 0;
        if (cau_parse_time(json_get_string(item, "StartTimestamp", ""), &from) &&
            cau_parse_duration(json_get_string(item, "Duration", ""), &length)) {
            all[(*ret_count)++] = (struct run_outage){.from_ms = from,
                                                      .to_ms = from + length,
                                                      .node = json_text(reader, item, "Node"),
                                                      .to_node = json_text(reader, item, "ToNode"),
                                                      .cause = json_text(reader, item, "Cause"),
                                                      .planned = json_get_bool(item, "Planned"),
                                                      .at_least = json_get_bool(item, "AtLeast"),
                                                      .ended = json_get_bool(item, "Ended")};
        }
    }
    return all;
}

static struct run_service read_service(struct reader *reader,
                                       const struct cau_service_result *result)
{
    struct run_memory *memory = reader->run->memory;
    char forecast[CAU_FORECAST_MAX];
    struct run_service service = {
        .name = run_memory_text(memory, result->name),
        .message = run_memory_text(memory, result->message),
        .forecast = run_memory_text(memory, cau_downtime_forecast(result, forecast)),
        .first_node = json_text(reader, result->json, "FirstNode"),
        .last_node = json_text(reader, result->json, "LastNode"),
        .down_ms = result->down_ms,
        .no_spare_ms = result->no_spare_ms,
        .forecast_ms = result->forecast_ms,
        .forecast_most_ms = result->forecast_most_ms,
        .moves = (uint32_t)json_get_int(result->json, "Moves", 0),
        .at_least = result->at_least,
        .unexpected = result->message != NULL};
    service.outages =
        read_intervals(reader, json_get(result->json, "Outages"), &service.outage_count);
    service.no_spare =
        read_intervals(reader, json_get(result->json, "NoSpare"), &service.no_spare_count);
    for (size_t i = 0; i < service.outage_count; i++) {
        const struct run_outage *outage = &service.outages[i];
        service.longest_ms = cau_msec_max(service.longest_ms, outage->to_ms - outage->from_ms);
    }
    return service;
}

void reader_services(struct reader *reader, const cJSON *result)
{
    struct run *run = reader->run;
    CAU_AT_END(cau_downtime_clear) struct cau_downtime downtime;
    cau_downtime_read(&downtime, result);
    run->services = run_memory_get(run->memory, (downtime.count + 1) * sizeof(*run->services));
    for (; run->service_count < downtime.count; run->service_count++) {
        run->services[run->service_count] =
            read_service(reader, &downtime.services[run->service_count]);
    }
    if (json_get_object(result, "Plan") != NULL) {
        run->plan = json_text(reader, json_get(result, "Plan"), "Message");
    }
    run->affected_count = downtime.affected;
    run->unexpected_count = downtime.unexpected;
    if (downtime.unexpected > 0) {
        CAU_OWNED char *warning = cau_downtime_warning(downtime.services, downtime.unexpected - 1);
        run->warning = run_memory_text(run->memory, warning);
    }
}

static void shift(struct run_outage *list, size_t count, int64_t zero_utc_ms)
{
    for (size_t i = 0; i < count; i++) {
        list[i].from_ms -= zero_utc_ms;
        list[i].to_ms -= zero_utc_ms;
    }
}

static void derive_roles(struct run *run)
{
    run->roles = run_memory_get(run->memory, (run->service_count + 1) * sizeof(*run->roles));
    for (size_t i = 0; i < run->service_count; i++) {
        const struct run_service *service = &run->services[i];
        run->roles[run->role_count++] = (struct run_role){.name = service->name,
                                                          .service = "",
                                                          .home = service->first_node,
                                                          .node = service->last_node,
                                                          .moves = service->moves,
                                                          .stops = (uint32_t)service->outage_count,
                                                          .down_ms = service->down_ms,
                                                          .longest_ms = service->longest_ms,
                                                          .since_ms = RUN_NO_TIME};
    }
}

void reader_services_complete(struct run *run)
{
    for (size_t i = 0; i < run->service_count; i++) {
        struct run_service *service = &run->services[i];
        shift(service->outages, service->outage_count, run->zero_utc_ms);
        shift(service->no_spare, service->no_spare_count, run->zero_utc_ms);
    }
    if (!run->simulated && run->role_count == 0) {
        derive_roles(run);
    }
}
