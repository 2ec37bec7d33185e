/* See aftermath.h. */
#include "sim/cmd/simulate/aftermath.h"

#include "core/driver/report/downtime_summary.h"
#include "core/util/strv.h"
#include "core/util/text.h"
#include "sim/study/evidence.h"

#include <inttypes.h>

#define NAMES_MAX 6u

/* Appends "BEFORE a, b and c AFTER" as one item of a list, unless there are no names. */
static void append_item(struct cau_text *text, const char *before, const struct strv *names,
                        const char *after_one, const char *after_several)
{
    if (names->count == 0) {
        return;
    }
    cau_text_item(text, "; ", "%s%s", before, names->list[0]);
    for (uint32_t i = 1; i < names->count && i < NAMES_MAX; i++) {
        cau_text_printf(text, "%s%s", i + 1 == names->count ? " and " : ", ", names->list[i]);
    }
    if (names->count > NAMES_MAX) {
        cau_text_printf(text, " and %" PRIu32 " more", (uint32_t)names->count - NAMES_MAX);
    }
    cau_text_printf(text, "%s", names->count == 1 ? after_one : after_several);
}

char *aftermath_describe(const struct sim_measurement *run)
{
    const struct scenario *scenario = run->scenario;
    const struct sim_meter *meter = &run->meter;
    STRV killed = {0}, lost = {0}, back = {0}, still_down = {0};
    CAU_TEXT(text);
    if (!meter->run_is_over) {
        return NULL;
    }
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        if (meter->nodes.nodes[i].killed_later) {
            strv_add(&killed, scenario->nodes[i].name);
        }
    }
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        const struct service_downtime *service = &meter->services[i];
        if (service->down != service->down_at_run_end) {
            strv_add(service->down ? &lost : &back, scenario->services[i].name);
        } else if (service->down) {
            strv_add(&still_down, scenario->services[i].name);
        }
    }
    append_item(&text, "the update crashes ", &killed, "", "");
    if (meter->quorum.losses > meter->quorum.losses_in_run) {
        cau_text_item(&text, "; ", "quorum is lost");
    }
    append_item(&text, "", &lost, " goes down and stays down", " go down and stay down");
    append_item(&text, "", &still_down, " stays down", " stay down");
    append_item(&text, "", &back, " comes back", " come back");
    return text.size > 0 ? xasprintf("after the run has ended, %s", text.data) : NULL;
}

char *aftermath_total_downtime(const struct sim_measurement *run)
{
    const struct scenario *scenario = run->scenario;
    const struct service_downtime *services = run->meter.services;
    uint32_t worst = 0;
    char down[CAU_DOWN_MAX];
    if (scenario->service_count == 0 ||
        !(sim_has_later_update(scenario) || sim_has_later_rollback(scenario))) {
        return NULL;
    }
    for (uint32_t i = 1; i < scenario->service_count; i++) {
        worst = services[i].total > services[worst].total ? i : worst;
    }
    if (services[worst].total == 0) {
        return NULL;
    }
    return xasprintf(
        "longest downtime in and between all runs: %s %s", scenario->services[worst].name,
        cau_downtime_format(services[worst].total / 1000000, services[worst].down, down));
}
