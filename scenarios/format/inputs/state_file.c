/* Parses a SimGrid state file: lines of a time in seconds and a value, where 0 turns the host off
 * and more than 0 turns it on. "PERIODICITY P" repeats the lines every P seconds, and "LOOPAFTER D"
 * repeats them D seconds after the last one. */
#include "scenarios/format/inputs/inputs.h"

#include "core/util/strv.h"

#include <math.h>
#include <sys/param.h>

struct parser {
    struct scenario_outages *to;
    uint32_t node;
    sim_nsec last;       /* the time of the last line */
    sim_nsec first_on;   /* or SIM_NEVER */
    sim_nsec period;     /* 0: not given */
    sim_nsec loop_after; /* -1: not given */
    bool off;
};

static bool parse_number(const char *text, double *ret)
{
    char *end;
    *ret = strtod(text, &end);
    return end != text && *end == '\0' && isfinite(*ret);
}

static bool to_duration(double seconds, sim_nsec *ret)
{
    bool valid = seconds >= 0 && seconds * 1e9 <= (double)NS_MAX;
    *ret = valid ? llround(seconds * 1e9) : 0;
    return valid;
}

static bool parse_seconds(const char *text, sim_nsec *ret)
{
    double seconds;
    return parse_number(text, &seconds) && to_duration(seconds, ret);
}

static void set_state(struct parser *parser, sim_nsec at, bool off)
{
    struct scenario_outages *to = parser->to;
    if (off && !parser->off) {
        *ARRAY_APPEND(to->list, to->count) =
            (struct scenario_outage){.node = parser->node, .start = at, .end = SIM_NEVER};
    } else if (!off && parser->off) {
        to->list[to->count - 1].end = at;
    }
    parser->first_on = off ? parser->first_on : MIN(parser->first_on, at);
    parser->off = off;
    parser->last = at;
}

/* Returns NULL, or what is wrong with the line. */
static const char *parse_line(struct parser *parser, const struct strv *fields)
{
    static const char *const malformed =
        "expected a time in seconds (at most 100 years) and a state, such as \"3600 0\"";
    sim_nsec at;
    double value;
    if (fields->count == 0 || strchr("#%", *fields->list[0]) != NULL) {
        return NULL;
    }
    const char *first = fields->list[0];
    if (streq(first, "STOCHASTIC")) {
        return "STOCHASTIC is not supported; for random crashes, use faults with \"every\"";
    }
    if (fields->count < 2) {
        return malformed;
    }
    if (streq(first, "PERIODICITY") || streq(first, "LOOPAFTER")) {
        return parse_seconds(fields->list[1], *first == 'P' ? &parser->period : &parser->loop_after)
                   ? NULL
                   : "expected a number of seconds, from 0 to 100 years";
    }
    if (!parse_seconds(first, &at) || !parse_number(fields->list[1], &value)) {
        return malformed;
    }
    if (at < parser->last) {
        return "the times must be in ascending order";
    }
    set_state(parser, at, value <= 0);
    return NULL;
}

/* Makes the outages from `first` on repeat, if the file loops. */
static char *apply_period(const struct parser *parser, uint32_t first)
{
    if (parser->period > 0 && parser->loop_after > 0) {
        return xstrdup("a periodicity cannot be combined with LOOPAFTER");
    }
    if ((parser->period == 0 && parser->loop_after < 0) || first == parser->to->count) {
        return NULL;
    }
    sim_nsec period = parser->period > 0 ? parser->period : parser->last + parser->loop_after;
    if (period < MAX(parser->last, SCN_PERIOD_MIN) || period > NS_MAX / 2) {
        return xstrdup("the period must be from 1 s to 50 years, and not end before the last line");
    }
    for (uint32_t i = first; i < parser->to->count; i++) {
        struct scenario_outage *outage = &parser->to->list[i];
        outage->every = period;
        if (outage->end == SIM_NEVER && parser->first_on != SIM_NEVER) {
            outage->end = period + parser->first_on;
        }
    }
    return NULL;
}

char *scn_parse_state_file(const char *text, double periodicity, uint32_t node,
                           struct scenario_outages *to)
{
    struct parser parser = {.to = to, .node = node, .first_on = SIM_NEVER, .loop_after = -1};
    uint32_t first = to->count, number = 0;
    const char *line;
    size_t size;
    if (periodicity > 0 && !to_duration(periodicity, &parser.period)) {
        return xstrdup("the periodicity must be at most 50 years");
    }
    while (next_line(&text, &line, &size)) {
        STRV fields = {0};
        strv_split_n(&fields, line, size, " \t\r");
        const char *error = parse_line(&parser, &fields);
        number++;
        if (error != NULL) {
            return xasprintf("line %u: %s", number, error);
        }
    }
    return apply_period(&parser, first);
}
