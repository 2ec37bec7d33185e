/* See ends.h. */
#include "core/cli/ends.h"
#include "core/util/sort.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define SLACK_MS 60000 /* what is later by less is not late */

void run_courses_done(struct run_courses *courses)
{
    free(courses->seconds);
    *courses = (struct run_courses){0};
}

static uint32_t nine_of_ten(uint32_t count)
{
    return (9 * count + 9) / 10 - 1;
}

struct run_ends run_ends_of(const struct run_courses *courses, cau_msec began, cau_msec since,
                            uint32_t done)
{
    struct run_ends ret = {.since = since, .count = courses->count};
    uint32_t last = courses->size - 1, next = done < last ? done : last;
    for (uint32_t i = 0; i < courses->count; i++) {
        const uint32_t *course = &courses->seconds[(size_t)i * courses->size];
        uint32_t before = next > 0 ? course[next - 1] : 0;
        ret.next[i] = course[next] > before ? course[next] - before : 0;
        ret.rest[i] = course[last] - course[next];
    }
    if (courses->count > 0) { /* they are there by length */
        uint32_t most = nine_of_ten(courses->count);
        ret.by = began + (cau_msec)courses->seconds[most * courses->size + last] * 1000;
    }
    return ret;
}

bool run_end_of(const struct run_ends *ends, cau_msec now, struct run_end *ret)
{
    cau_msec all[RUN_ENDS_MAX];
    uint32_t count = 0;
    for (uint32_t i = 0; i < ends->count; i++) {
        cau_msec next = ends->since + (cau_msec)ends->next[i] * 1000;
        if (next > now) {
            all[count++] = next + (cau_msec)ends->rest[i] * 1000;
        }
    }
    if (count == 0) { /* none took that long: it may be done at any moment */
        for (; count < ends->count; count++) {
            all[count] = now + (cau_msec)ends->rest[count] * 1000;
        }
    }
    if (count == 0) {
        return false;
    }
    qsort(all, count, sizeof *all, compare_int64);
    ret->half = all[(count - 1) / 2];
    ret->most = all[nine_of_ten(count)];
    ret->late = ret->half > ends->by + SLACK_MS;
    return true;
}

/* To the nearest minute. */
static void clock_of(cau_msec at, char buf[16])
{
    time_t second = (time_t)((at + 30000) / 1000);
    struct tm local;
    if (localtime_r(&second, &local) == NULL || strftime(buf, 16, "%H:%M", &local) == 0) {
        snprintf(buf, 16, "?");
    }
}

const char *run_end_text(const struct run_ends *ends, cau_msec now, char buf[RUN_END_TEXT])
{
    struct run_end end;
    char half[16], most[16];
    if (!run_end_of(ends, now, &end)) {
        return "";
    }
    clock_of(end.half, half);
    clock_of(end.most, most);
    bool same = strcmp(half, most) == 0;
    snprintf(buf, RUN_END_TEXT, "%s%s%s%s", half, same ? "" : ", or by ", same ? "" : most,
             end.late ? ", late" : "");
    return buf;
}
