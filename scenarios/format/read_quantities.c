/* Quantities of a scenario: durations, sizes, rates, distributions. */
#include "scenarios/format/read.h"

#include "core/util/units.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#define VALUES_MAX 100000u
#define DURATION   "a duration like \"5ms\", \"90s\" or \"1h30m\""

/* A quantity of wrong form. */
static void refuse_form(struct scn_reader *reader, const struct scn_at *at, const char *form,
                        enum cau_quantity what)
{
    char units[CAU_UNIT_MAX], hint[CAU_HINT_MAX];

    if (json_kind(at->json) == JSON_STRING) {
        scn_fail(reader, at, "must be %s, is \"%s\"; units are %s%s", form, scn_text_of(at),
                 cau_units_write(what, units),
                 what == CAU_DURATIONS ? cau_duration_hint(scn_text_of(at), hint) : "");
    } else if (json_kind(at->json) == JSON_NUMBER) {
        scn_fail(reader, at, "must be %s, is %.15g", form, at->json->valuedouble);
    } else {
        scn_is(reader, at, JSON_STRING, form);
    }
}

/* A duration between min and max; max SIM_NEVER also allows "never". */
static void span(struct scn_reader *reader, const struct scn_at *at, int64_t min, int64_t max,
                 sim_nsec *ret)
{
    const char *text = scn_text_of(at);
    char low[CAU_UNIT_MAX], high[CAU_UNIT_MAX];

    if (max == SIM_NEVER && strcmp(text, "never") == 0) {
        *ret = SIM_NEVER;
    } else if (cau_duration_read(text, min < 0, ret) < 0) {
        refuse_form(reader, at, max == SIM_NEVER ? DURATION ", or \"never\"" : DURATION,
                    CAU_DURATIONS);
    } else if (*ret < min || *ret > max) {
        scn_fail(reader, at, "must be %s..%s, is \"%s\"", cau_duration_write(min, low),
                 cau_duration_write(max, high), text);
    }
}

/* Reads a JSON number as whole seconds, from 1 s to `max`. */
static void read_seconds(struct scn_reader *reader, const struct scn_at *at, sim_nsec max,
                         sim_nsec *ret)
{
    double seconds = at->json->valuedouble;
    int64_t most = max / SCN_SECOND;

    if (seconds < 1 || seconds > (double)most || seconds != floor(seconds)) {
        scn_fail(reader, at, "must be " DURATION ", or whole seconds, 1..%" PRId64 ", is %.15g",
                 most, seconds);
        return;
    }
    *ret = (sim_nsec)seconds * SCN_SECOND;
}

void scn_read_span(struct scn_reader *reader, const struct scn_at *at, const struct scn_slot *to)
{
    sim_nsec *ret = to->place;

    if (to->row->in_seconds && json_kind(at->json) == JSON_NUMBER) {
        read_seconds(reader, at, to->row->max, ret);
        return;
    }
    span(reader, at, to->row->min, to->row->max, ret);
    if (to->row->type == SCN_MSEC) {
        if (*ret % 1000000 != 0) {
            scn_fail(reader, at, "must be whole milliseconds, is \"%s\"", scn_text_of(at));
        }
        *ret /= 1000000;
    }
}

void scn_read_size(struct scn_reader *reader, const struct scn_at *at, const struct scn_slot *to)
{
    bool size = to->row->type == SCN_SIZE;
    double value = scn_number(at);
    uint64_t *ret = to->place;

    if (value >= 0 && value <= (double)CAU_SIZE_MAX && value == floor(value)) {
        *ret = (uint64_t)value;
    } else if ((size ? cau_size_read : cau_rate_read)(scn_text_of(at), ret) < 0) {
        refuse_form(reader, at,
                    size ? "a size like \"300MB\" or \"4GiB\", or a number of bytes"
                         : "a rate like \"1Gbps\" or \"125MB/s\", or a number of bytes per second",
                    size ? CAU_SIZES : CAU_RATES);
    }
    if (!size && *ret == 0) {
        scn_fail(reader, at, "must be greater than zero");
    }
}

/* ---- distributions ----------------------------------------------------------------------- */

static void law_span(struct scn_reader *reader, const struct scn_at *at, const char *key,
                     sim_nsec *ret)
{
    struct scn_at one = scn_member(at, key);

    if (one.json) {
        span(reader, &one, 0, NS_MAX, ret);
    } else {
        scn_fail(reader, &one, "must be given");
    }
}

static void read_law(struct scn_reader *reader, const struct scn_law *law, const struct scn_at *at,
                     struct scenario_dist *dist)
{
    const char *const keys[] = {law->a, law->b ? law->b : law->shape};
    struct scn_at shape = scn_member(at, law->shape ? law->shape : "");

    if (!scn_is(reader, at, JSON_OBJECT, "an object")) {
        return;
    }
    scn_check_listed_keys(reader, at, keys, keys[1] ? 2 : 1);
    dist->law = law->law;
    law_span(reader, at, law->a, &dist->a);
    if (law->b) {
        law_span(reader, at, law->b, &dist->b);
        if (dist->b < dist->a) {
            scn_fail_key(reader, at, law->b, "must not be less than %s", law->a);
        }
    } else if (dist->a == 0) {
        scn_fail_key(reader, at, law->a, "must be greater than zero");
    }
    if (law->shape) {
        dist->shape = shape.json ? scn_number(&shape) : 0;
        if (!(dist->shape >= SCENARIO_SHAPE_MIN && dist->shape <= law->shape_max)) {
            scn_fail(reader, &shape, "must be a number, %g..%g", SCENARIO_SHAPE_MIN,
                     law->shape_max);
        }
    }
}

/* "empirical" or "sequence": a list of times, each at most `max`. */
static void read_times(struct scn_reader *reader, enum scenario_law law, int64_t max,
                       const struct scn_at *at, struct scenario_dist *dist)
{
    size_t count = json_count(at->json);

    if (!scn_is(reader, at, JSON_ARRAY, "a list")) {
        return;
    }
    if (count == 0 || count > VALUES_MAX) {
        scn_fail(reader, at, "must contain 1 to %u durations, but has %zu", VALUES_MAX, count);
        return;
    }
    sim_nsec *values = xcalloc(count, sizeof *values);
    *ARRAY_APPEND(*reader->value_lists, *reader->value_list_count) = values;
    for (struct scn_at one = {.parent = at}; scn_next(reader, &one);) {
        span(reader, &one, 0, max, &values[one.index]);
    }
    if (law == LAW_EMPIRICAL) {
        sim_sort_times(values, count);
    }
    *dist = (struct scenario_dist){.law = law, .values = values, .count = (uint32_t)count};
}

void scn_read_dist(struct scn_reader *reader, const struct scn_at *at, const struct scn_slot *to)
{
    bool may_end = to->row->type == SCN_EVERY || to->row->max == SIM_NEVER; /* a trace, "never" */
    struct scenario_dist *dist = to->place;
    struct scn_at only = {.parent = at};
    size_t i = 0;

    *dist = (struct scenario_dist){.law = LAW_FIXED};
    if (json_kind(at->json) != JSON_OBJECT) {
        span(reader, at, 0, to->row->max, &dist->a);
        return;
    }
    if (scn_next(reader, &only) && !only.json->next) {
        while (i < 4 && strcmp(only.key, scn_laws[i].name) != 0) {
            i++;
        }
        if (i < 4) {
            read_law(reader, &scn_laws[i], &only, dist);
            return;
        }
        if (strcmp(only.key, "empirical") == 0) {
            read_times(reader, LAW_EMPIRICAL, NS_MAX, &only, dist);
            return;
        }
        if (strcmp(only.key, "sequence") == 0) {
            read_times(reader, LAW_SEQUENCE, may_end ? SIM_NEVER : NS_MAX, &only, dist);
            return;
        }
    }
    scn_fail(reader, at,
             "must be a duration, or an object with one of the keys uniform, exponential, weibull, "
             "lognormal, empirical and sequence");
}

void scn_read_every(struct scn_reader *reader, const struct scn_at *at, const struct scn_slot *to)
{
    struct scenario_when *when = to->place;
    bool none;

    scn_read_dist(reader, at, &(struct scn_slot){to->row, &when->every, NULL});
    when->repeats = true;
    none = when->every.law == LAW_FIXED && when->every.a == 0;
    for (uint32_t i = 0; i < when->every.count; i++) {
        none |= when->every.values[i] == 0;
    }
    if (none) {
        scn_fail(reader, at, "must be greater than zero");
    }
}
