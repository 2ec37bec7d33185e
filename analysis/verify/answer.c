/* See answer.h. */
#include "analysis/verify/answer.h"

#include "core/driver/times.h"
#include "core/util/owned.h"

#include <errno.h>
#include <math.h>

#define NUMBER_MAX  9007199254740992.0
#define SECONDS_MAX 3e9 /* so that nanoseconds fit 63 bits */

const struct harm_style harm_styles[HARM_STYLES] = {
    {"None", "succeeds, a failover at most", 0xd5dae0, 0.16},
    {"RunIncomplete", "the run does not succeed", 0xb3d4ef, 0.36},
    {"NodesLeftOut", "nodes are left out of service", 0x5a9fd6, 0.56},
    {"OutageAnyway", "long outage, also without a run", 0xf7d488, 0.76},
    {"QuorumLostAnyway", "quorum lost, also without a run", 0xc9a3c9, 0.76},
    {"Outage", "long outage because of the run", 0xee9a4d, 0.9},
    {"QuorumLost", "quorum lost because of the run", 0x9a5bb5, 1},
    {"StalePromotion", "an outdated replica is promoted", 0xc2185b, 1},
    {"Defect", "a defect of Caucus", 0x000000, 1},
    {NULL, "still down, also without a run", 0x30343a, 0.3},
    {NULL, "still down because of the run", 0x8b0000, 1.3},
};

size_t harm_find(const char *word)
{
    size_t i = 0;
    while (i < HARMS && (word == NULL || strcmp(harm_styles[i].word, word) != 0)) {
        i++;
    }
    return i < HARMS ? i : HARM_STYLES;
}

size_t harm_permanent(size_t harm)
{
    return harm <= HARM_LEFT_OUT || harm >= HARM_STALE ? harm
                                                       : HARMS + (size_t)(harm >= HARM_BY_RUN);
}

const char *answer_text(const struct answer *answer, const cJSON *object, const char *key)
{
    return run_memory_text(answer->memory, json_get_string(object, key, ""));
}

double answer_number(const cJSON *object, const char *key)
{
    return fmin(fmax(json_get_number(object, key, 0), 0), NUMBER_MAX);
}

const char *answer_duration(const cJSON *seconds, char buf[CAU_UNIT_MAX])
{
    if (!cJSON_IsNumber(seconds)) {
        return "permanently";
    }
    return cau_format_duration(llround(fmin(fmax(seconds->valuedouble, 0), SECONDS_MAX) * 1000),
                               buf);
}

double answer_working_seconds(const struct answer *answer)
{
    const cJSON *moments = json_get(json_get(answer->root, "Timeline"), "Moments");
    double sum = 0;
    JSON_FOR_EACH (moment, moments) {
        sum += answer_number(moment, "Seconds");
    }
    return fmin(sum, SECONDS_MAX);
}

/* What is wrong with the harms of the timeline, or NULL. A gap in the chart would look harmless. */
static const char *check_harms(const cJSON *timeline)
{
    const cJSON *harms = json_get(timeline, "Harms");
    int moments = cJSON_GetArraySize(json_get(timeline, "Moments"));
    int harm_count = cJSON_GetArraySize(harms);
    JSON_FOR_EACH (item, harms) {
        if (harm_find(cJSON_GetStringValue(item)) == HARM_STYLES) {
            return "Timeline.Harms: has a harm that this version does not know";
        }
    }
    JSON_FOR_EACH (row, json_get(timeline, "Faults")) {
        const cJSON *worst = json_get(row, "Worst");
        if (cJSON_GetArraySize(worst) != (json_get_bool(row, "Timeless") ? 1 : moments)) {
            return "Timeline.Faults: Worst must have an element for each moment";
        }
        const cJSON *permanent = json_get(row, "Permanent");
        if (permanent != NULL && cJSON_GetArraySize(permanent) != cJSON_GetArraySize(worst)) {
            return "Timeline.Faults: Permanent must have as many elements as Worst";
        }
        JSON_FOR_EACH (item, worst) {
            if (!cJSON_IsNumber(item) || item->valueint < 0 || item->valueint >= harm_count) {
                return "Timeline.Faults: Worst must hold indexes into Harms";
            }
        }
    }
    return NULL;
}

static const char *check(const cJSON *root)
{
    const cJSON *timeline = json_get(root, "Timeline");
    if (!cJSON_IsString(json_get(root, "WorstCase")) || !cJSON_IsArray(json_get(root, "Cases")) ||
        !cJSON_IsArray(json_get(timeline, "Moments")) ||
        !cJSON_IsArray(json_get(timeline, "Faults"))) {
        return "must be the complete JSON that `caucus verify` wrote";
    }
    return check_harms(timeline);
}

int answer_read(struct answer *ret, const char *dir, char **reterr_why)
{
    size_t size = 0;
    *ret = (struct answer){.dir = dir, .memory = run_memory_new()};
    CAU_OWNED char *text = run_read_file(dir, "verify.json", &size);
    if (text == NULL) {
        int rc = -errno;
        *reterr_why = xasprintf("%s/verify.json: %s%s", dir, strerror(-rc),
                                rc == -ENOENT ? "; `caucus verify --out DIR` writes it" : "");
        return rc;
    }
    ret->root = cJSON_ParseWithLength(text, size);
    const char *problem = check(ret->root);
    if (problem != NULL) {
        *reterr_why = xasprintf("%s/verify.json: %s", dir, problem);
        return -EINVAL;
    }
    return 0;
}

void answer_clear(struct answer *answer)
{
    cJSON_Delete(answer->root);
    run_memory_free(answer->memory);
}
