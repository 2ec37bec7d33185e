/* See ends.h. */
#include "real-backend/run/ends.h"

#include <inttypes.h>
#include <stdlib.h>

static const struct scn_json *member(const struct scn_json *object, const char *key,
                                     enum scn_json_kind kind)
{
    bool is = object != NULL && scn_json_kind(object) == SCN_JSON_OBJECT;
    const struct scn_json *found = is ? scn_json_get(object, key) : NULL;
    return found != NULL && scn_json_kind(found) == kind ? found : NULL;
}

static int64_t number_of(const struct scn_json *json, int64_t max)
{
    double number =
        json != NULL && scn_json_kind(json) == SCN_JSON_NUMBER ? scn_json_number(json) : 0;
    return number > 0 && number < (double)max ? (int64_t)number : 0;
}

/* ---- simulated runs ---- */

bool run_courses_read(struct run_courses *ret, const struct scn_json *forecast)
{
    const struct scn_json *list = member(forecast, "Courses", SCN_JSON_LIST);
    *ret = (struct run_courses){0};
    size_t count = list == NULL ? 0 : scn_json_count(list);
    size_t size = count == 0 ? 0 : scn_json_count(scn_json_first(list));
    ret->seconds =
        size == 0 || count > RUN_ENDS_MAX ? NULL : calloc(count * size, sizeof(uint32_t));
    if (ret->seconds == NULL) {
        return false;
    }
    uint32_t *to = ret->seconds;
    for (const struct scn_json *at = scn_json_first(list); at != NULL; at = scn_json_next(at)) {
        const struct scn_json *second = scn_json_first(at);
        for (size_t i = 0; i < size; i++) {
            *to++ = (uint32_t)number_of(second, UINT32_MAX);
            second = second == NULL ? NULL : scn_json_next(second);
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

struct run_ends run_ends_read(const struct scn_json *object)
{
    const struct scn_json *json = member(object, "ends", SCN_JSON_OBJECT);
    const struct scn_json *next = member(json, "next", SCN_JSON_LIST);
    const struct scn_json *rest = member(json, "rest", SCN_JSON_LIST);
    struct run_ends ret = {.since = number_of(member(json, "since", SCN_JSON_NUMBER), INT64_MAX),
                           .by = number_of(member(json, "by", SCN_JSON_NUMBER), INT64_MAX)};
    next = next == NULL ? NULL : scn_json_first(next);
    rest = rest == NULL ? NULL : scn_json_first(rest);
    while (next != NULL && rest != NULL && ret.count < RUN_ENDS_MAX) {
        ret.next[ret.count] = (uint32_t)number_of(next, UINT32_MAX);
        ret.rest[ret.count++] = (uint32_t)number_of(rest, UINT32_MAX);
        next = scn_json_next(next);
        rest = scn_json_next(rest);
    }
    return ret;
}
