/* See stops.h. */
#include "sim/study/stats/stops.h"

#include "core/driver/words.h"
#include "sim/study/stats/measures.h"

#include <assert.h>
#include <math.h>
#include <string.h>

void stop_counts_add(struct stop_counts *counts, const struct result *result, uint8_t stratum)
{
    int64_t why = result->of[RESULT_STOP_REASON];
    if (isinf(result_through(result)) && why >= 0 && why < CAU_WHYS) {
        counts->runs[why][stratum]++;
    }
}

struct stops stops_find(const struct stop_counts *counts, const struct stats_strata *strata)
{
    double shares[CAU_WHYS] = {0};
    for (size_t why = 0; why < CAU_WHYS; why++) {
        for (size_t k = 0; k < STATS_STRATA_MAX; k++) {
            if (counts->runs[why][k] > 0) {
                shares[why] += strata->weights[k] * counts->runs[why][k] / strata->sizes[k];
            }
        }
    }
    return stops_rank(shares);
}

struct stops stops_rank(double shares[CAU_WHYS])
{
    struct stops stops = {0};
    while (stops.count < STOPS_MAX) {
        size_t commonest = 0;
        for (size_t why = 1; why < CAU_WHYS; why++) {
            commonest = shares[why] > shares[commonest] ? why : commonest;
        }
        if (shares[commonest] <= 0) {
            break;
        }
        stops.list[stops.count++] = (struct stop){(enum cau_reason)commonest, shares[commonest]};
        shares[commonest] = 0;
    }
    return stops;
}

const char *stop_option(enum cau_reason why)
{
    static const char *const options[CAU_WHYS] = {
        [CAU_WHY_MAX_FAILED_NODES_EXCEEDED] = "max_failed_nodes",
        [CAU_WHY_MAX_LOST_NODES_EXCEEDED] = "max_lost_nodes",
        [CAU_WHY_REBOOT_TIMEOUT] = "reboot_timeout_minutes",
        [CAU_WHY_STAGE_TIMEOUT] = "stage_limit",
        [CAU_WHY_SUSPEND_TIMEOUT] = "suspend_cluster_node_timeout_minutes",
        [CAU_WHY_CANARY_FAILED] = "canary",
        [CAU_WHY_STOP_AFTER] = "stop_after",
        [CAU_WHY_BEGIN_UNTIL] = "begin_until",
        [CAU_WHY_NO_WINDOW] = "window",
        [CAU_WHY_NOT_ALL_NODES_ONLINE] = "require_all_nodes_online",
        [CAU_WHY_GATE_STOPPED] = "gate",
        [CAU_WHY_GATE_TIMEOUT] = "not_now_limit",
        [CAU_WHY_SUSPECT_UPDATE] = "retry_suspects",
        [CAU_WHY_NOT_QUORATE] = "quorum_wait_minutes",
        [CAU_WHY_QUORUM_WOULD_BE_LOST] = "quorum_wait_minutes",
        [CAU_WHY_TOO_FEW_INSTANCES] = "min_instances",
        [CAU_WHY_SERVICE_WOULD_STOP] = "may_stop",
        [CAU_WHY_UNPROTECTED] = "may_lose_writes",
        [CAU_WHY_DRAIN_LOST_SERVICE] = "drain_limit",
        [CAU_WHY_SERVICE_ELECTING] = "drain_limit",
    };
    assert(why < CAU_WHYS);
    return cau_reason_has(why, CAU_REASON_UNRECOVERED) ? "recover_limit" : options[why];
}

void stops_append_lines(struct cau_text *text, const struct stops *stops)
{
    for (const struct stop *stop = stops->list; stop < stops->list + stops->count; stop++) {
        const char *message = stop->why != CAU_WHY_NONE
                                  ? cau_sentence_reason((uint8_t)stop->why)
                                  : "no coordinator completed the run, or it gave no reason";
        const char *option = stop_option(stop->why);
        char share[MEASURE_TEXT_MAX];
        size_t start = text->size;
        cau_text_printf(text, "%s of the runs: %.*s", measure_percent(stop->share, share),
                        (int)strcspn(message, ";"), message);
        if (option != NULL && strstr(text->data + start, option) == NULL) {
            cau_text_printf(text, " (see the option %s)", option);
        }
        cau_text_say(text, "\n");
    }
}

void stops_append_row(struct cau_text *text, const char *row, const struct stops *stops)
{
    for (size_t i = 0; i < stops->count; i++) {
        const struct stop *stop = &stops->list[i];
        const char *option = stop_option(stop->why);
        char share[MEASURE_TEXT_MAX];
        cau_text_printf(text, "%s%s%s for %s%s", i == 0 ? row : "", i == 0 ? ": " : ", ",
                        measure_percent(stop->share, share),
                        option != NULL              ? option
                        : stop->why != CAU_WHY_NONE ? cau_word_reason((uint8_t)stop->why)
                                                    : "no stated reason",
                        i + 1 == stops->count ? "\n" : "");
    }
}

void stops_put_json(struct json_writer *json, const struct stops *stops)
{
    json_begin_array(json, "Stops");
    for (const struct stop *stop = stops->list; stop < stops->list + stops->count; stop++) {
        json_begin_object(json, NULL);
        json_put_string(json, "Reason", cau_word_reason((uint8_t)stop->why));
        json_put_string(json, "Option", stop_option(stop->why));
        json_put_raw(json, "Probability", "%.10g", stop->share);
        json_end(json);
    }
    json_end(json);
}
