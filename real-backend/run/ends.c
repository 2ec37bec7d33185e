/* See ends.h. */
#include "real-backend/run/ends.h"

#include "core/util/alloc.h"

#include <inttypes.h>
#include <stdlib.h>

static const cJSON *member(const cJSON *object, const char *key, enum json_kind kind)
{
    bool is = object != NULL && json_kind(object) == JSON_OBJECT;
    const cJSON *found = is ? json_get(object, key) : NULL;
    return found != NULL && json_kind(found) == kind ? found : NULL;
}

static int64_t number_of(const cJSON *json, int64_t max)
{
    double number = json != NULL && json_kind(json) == JSON_NUMBER ? json->valuedouble : 0;
    return number > 0 && number < (double)max ? (int64_t)number : 0;
}

/* ---- simulated runs ---- */

bool run_courses_read(struct run_courses *ret, const cJSON *forecast)
{
    const cJSON *list = member(forecast, "Courses", JSON_ARRAY);
    *ret = (struct run_courses){0};
    size_t count = list == NULL ? 0 : json_count(list);
    size_t size = count == 0 ? 0 : json_count(json_first(list));
    ret->seconds =
        size == 0 || count > RUN_ENDS_MAX ? NULL : xcalloc(count * size, sizeof(uint32_t));
    if (ret->seconds == NULL) {
        return false;
    }
    uint32_t *to = ret->seconds;
    JSON_FOR_EACH (at, list) {
        const cJSON *second = json_first(at);
        for (size_t i = 0; i < size; i++) {
            *to++ = (uint32_t)number_of(second, UINT32_MAX);
            second = second == NULL ? NULL : second->next;
        }
    }
    ret->count = (uint32_t)count;
    ret->size = (uint32_t)size;
    return true;
}

/* ---- beside the lock ---- */

static void say_list(struct cau_text *text, const char *key, const uint32_t *list, uint32_t count)
{
    cau_text_say(text, key);
    for (uint32_t i = 0; i < count; i++) {
        cau_text_printf(text, "%s%" PRIu32, i > 0 ? "," : "", list[i]);
    }
    cau_text_say(text, "]");
}

void run_ends_say(const struct run_ends *ends, struct cau_text *text)
{
    if (ends->count > 0) {
        cau_text_printf(text, ",\"ends\":{\"since\":%" PRId64 ",\"by\":%" PRId64, ends->since,
                        ends->by);
        say_list(text, ",\"next\":[", ends->next, ends->count);
        say_list(text, ",\"rest\":[", ends->rest, ends->count);
        cau_text_say(text, "}");
    }
}

struct run_ends run_ends_read(const cJSON *object)
{
    const cJSON *json = member(object, "ends", JSON_OBJECT);
    const cJSON *next = member(json, "next", JSON_ARRAY);
    const cJSON *rest = member(json, "rest", JSON_ARRAY);
    struct run_ends ret = {.since = number_of(member(json, "since", JSON_NUMBER), INT64_MAX),
                           .by = number_of(member(json, "by", JSON_NUMBER), INT64_MAX)};
    next = next == NULL ? NULL : json_first(next);
    rest = rest == NULL ? NULL : json_first(rest);
    while (next != NULL && rest != NULL && ret.count < RUN_ENDS_MAX) {
        ret.next[ret.count] = (uint32_t)number_of(next, UINT32_MAX);
        ret.rest[ret.count++] = (uint32_t)number_of(rest, UINT32_MAX);
        next = next->next;
        rest = rest->next;
    }
    return ret;
}
