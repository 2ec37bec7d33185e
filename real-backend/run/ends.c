/* See ends.h. */
#include "real-backend/run/ends.h"

/* 0 for anything but a number in range. */
static uint32_t seconds_of(const cJSON *json)
{
    double number = cJSON_IsNumber(json) ? json->valuedouble : 0;
    return number > 0 && number < UINT32_MAX ? (uint32_t)number : 0;
}

/* ---- simulated runs ---- */

bool run_courses_read(struct run_courses *ret, const cJSON *forecast)
{
    const cJSON *list = json_get_array(forecast, "Courses");
    size_t count = json_count(list), size = json_count(json_first(list));
    *ret = (struct run_courses){0};
    if (size == 0 || count > RUN_ENDS_MAX) {
        return false;
    }
    uint32_t *to = ret->seconds = xcalloc(count * size, sizeof *to);
    JSON_FOR_EACH (at, list) {
        const cJSON *second = json_first(at);
        for (size_t i = 0; i < size; i++) {
            *to++ = seconds_of(second);
            second = second == NULL ? NULL : second->next;
        }
    }
    ret->count = (uint32_t)count;
    ret->size = (uint32_t)size;
    return true;
}

/* ---- beside the lock ---- */

static void put_list(struct json_writer *json, const char *key, const uint32_t *list,
                     uint32_t count)
{
    json_begin_array(json, key);
    for (uint32_t i = 0; i < count; i++) {
        json_put_uint(json, NULL, list[i]);
    }
    json_end(json);
}

void run_ends_write(const struct run_ends *ends, struct json_writer *json)
{
    if (ends->count > 0) {
        json_begin_object(json, "ends");
        json_put_int(json, "since", ends->since);
        json_put_int(json, "by", ends->by);
        put_list(json, "next", ends->next, ends->count);
        put_list(json, "rest", ends->rest, ends->count);
        json_end(json);
    }
}

struct run_ends run_ends_read(const cJSON *object)
{
    const cJSON *json = json_get(object, "ends");
    const cJSON *next = json_first(json_get_array(json, "next"));
    const cJSON *rest = json_first(json_get_array(json, "rest"));
    struct run_ends ret = {.since = cau_msec_max(json_get_int(json, "since", 0), 0),
                           .by = cau_msec_max(json_get_int(json, "by", 0), 0)};
    while (next != NULL && rest != NULL && ret.count < RUN_ENDS_MAX) {
        ret.next[ret.count] = seconds_of(next);
        ret.rest[ret.count++] = seconds_of(rest);
        next = next->next;
        rest = rest->next;
    }
    return ret;
}
