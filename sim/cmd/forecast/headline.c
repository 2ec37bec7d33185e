/* The two halves of the sentence that opens a forecast's page or a plan. */
#include "sim/cmd/forecast/answer.h"

#include <sys/param.h>

void forecast_append_interruptions(struct cau_text *text, const struct forecast_answer *answer)
{
    const struct scenario *scenario = answer->scenario;
    const struct forecast_service *services = answer->forecast.services;
    uint32_t count = 0, first = 0;
    bool guessed = false;
    char span[CAU_UNIT_MAX];
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        count += services[i].down > 0;
        guessed |= services[i].at_most > services[i].down;
        first = services[i].down > services[first].down ? i : first;
    }
    if (count == 0) {
        cau_text_say(text, guessed ? "downtime unknown" : "interrupts no service");
        return;
    }
    cau_text_printf(text, "interrupts %s (%s)", scenario->services[first].name,
                    services[first].down == SIM_NEVER ? "still down at the end"
                    : guessed                         ? "not yet timed"
                                                      : forecast_span(services[first].down, span));
    if (count > 1) {
        cau_text_printf(text, " and %u more service%s", count - 1, count == 2 ? "" : "s");
    }
}

/* Gives the run's upper bound too if that of a downtime would contradict the median alone. */
static void append_median(struct cau_text *text, const struct forecast_answer *answer,
                          sim_nsec median)
{
    const struct forecast *forecast = &answer->forecast;
    bool exceeded = false;
    char span[CAU_UNIT_MAX];
    for (uint32_t i = 0; i < answer->scenario->service_count; i++) {
        exceeded |= forecast->services[i].at_most > MAX(median, forecast->services[i].down);
    }
    cau_text_printf(text, "takes about %s", forecast_span(median, span));
    if (exceeded && forecast->slower > 0) {
        cau_text_printf(text, ", or %s if untimed operations use their whole timeouts",
                        forecast_span(median + forecast->slower, span));
    }
}

void forecast_append_duration(struct cau_text *text, const struct forecast_answer *answer)
{
    const struct forecast *forecast = &answer->forecast;
    sim_nsec median = sim_estimate_length(&forecast->estimate, 0.5);
    if (median == SIM_NEVER) {
        cau_text_say(text, "would not finish");
    } else if (forecast->begun > 0 && forecast->overruns >= forecast->estimate.runs / 2 &&
               forecast->windows_most > 1) {
        cau_text_printf(text, "takes %s%u windows",
                        forecast->windows_least < forecast->windows_most ? "up to " : "",
                        forecast->windows_most);
    } else {
        append_median(text, answer, median);
    }
}
