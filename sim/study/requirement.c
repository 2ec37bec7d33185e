/* See requirement.h. */
#include "sim/study/requirement.h"

#include "core/util/owned.h"
#include "core/util/units.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define NAMES_SHOWN 8u

static char *no_event(const char *name)
{
    CAU_TEXT(text);
    cau_text_printf(&text, "\"%s\" is not an outcome that P() can count; expected one of", name);
    for (uint32_t i = 0; i < CAMPAIGN_EVENTS; i++) {
        cau_text_printf(&text, " %s,", campaign_event_words.list[i]);
    }
    cau_text_say(&text, " longer:TIME, down:SERVICE>TIME");
    return cau_text_take(&text);
}

/* Finds the service of that name, or else the only one that has it as a member or as its parent.
 * Returns NULL, or a message that lists the services. */
static char *find_service(const struct scenario *scenario, char *name, uint32_t *ret)
{
    if (scenario == NULL) {
        return NULL;
    }
    CAU_TEXT(why);
    uint32_t shown = 0, matches = 0;
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        if (scenario->services[i].guarded && (scenario_service_is_named(scenario, i, &name, 1) ||
                                              strcasecmp(scenario->services[i].name, name) == 0)) {
            *ret = i;
            matches++;
            if (strcmp(scenario->services[i].name, name) == 0) {
                return NULL;
            }
        }
    }
    if (matches == 1) {
        return NULL;
    }
    cau_text_printf(&why, "%s \"%s\"",
                    matches == 0 ? "there is no service" : "more than one service matches", name);
    for (uint32_t i = 0; i < scenario->service_count && shown <= NAMES_SHOWN; i++) {
        if (scenario->services[i].guarded) {
            cau_text_printf(&why, "%s%s", shown == 0 ? "; the cluster has " : ", ",
                            shown == NAMES_SHOWN ? "..." : scenario->services[i].name);
            shown++;
        }
    }
    return cau_text_take(&why);
}

static char *trim(char *text)
{
    size_t size = strlen(text);
    while (size > 0 && text[size - 1] == ' ') {
        text[--size] = '\0';
    }
    return text + strspn(text, " ");
}

/* Moves *text past `prefix` and the blanks behind it, if it begins so. */
static bool skip(char **text, const char *prefix)
{
    size_t size = strlen(prefix);
    if (strncasecmp(*text, prefix, size) != 0) {
        return false;
    }
    *text += size + strspn(*text + size, " ");
    return true;
}

static char *parse_duration(char *text, int64_t *ret)
{
    text = trim(text);
    if (strcmp(text, "0") != 0 && cau_duration_read(text, false, ret) != 0) {
        return xasprintf("\"%s\" must be a duration with a unit, like 2m or 90s", text);
    }
    return NULL;
}

/* ":db>5m", or ">5m" for any service. */
static char *parse_downtime(char *text, const struct scenario *scenario,
                            struct sim_requirement *ret)
{
    char *limit = strrchr(text, '>');
    ret->event = SIM_EVENT_DOWN;
    if (limit == NULL) {
        return xasprintf("down%s needs a limit, like down:db>5m", text);
    }
    *limit = '\0';
    text = trim(text);
    char *why =
        *text == '\0' ? NULL : find_service(scenario, trim(text + (*text == ':')), &ret->service);
    return why != NULL ? why : parse_duration(limit + 1, &ret->limit);
}

/* The event between the brackets. Returns NULL, or what is wrong with it. */
static char *parse_event(char *name, const struct scenario *scenario, struct sim_requirement *ret)
{
    char *rest = name;
    if (skip(&rest, "longer:")) {
        ret->event = SIM_EVENT_LONGER;
        return parse_duration(rest, &ret->limit);
    }
    if (skip(&rest, "down") && strchr(":> ", name[strlen("down")]) != NULL) {
        return parse_downtime(rest, scenario, ret);
    }
    for (ret->event = 0; ret->event < CAMPAIGN_EVENTS; ret->event++) {
        if (strcasecmp(campaign_event_words.list[ret->event], name) == 0) {
            return NULL;
        }
    }
    return no_event(name);
}

/* Parses what follows the brackets: "<1e-4", "<= 5 %" or "<=own". */
static bool parse_bound(char *text, struct sim_requirement *ret)
{
    if (!skip(&text, "<")) {
        return false;
    }
    ret->own = skip(&text, "=") && strcasecmp(text, "own") == 0;
    char *rest = NULL;
    ret->below = strtod(text, &rest);
    bool is_number = rest != text;
    rest = trim(rest);
    ret->below /= skip(&rest, "%") ? 100 : 1;
    return ret->own || (is_number && *rest == '\0');
}

/* Parses what follows "P(". */
static char *parse_probability(char *text, const struct scenario *scenario, bool may_own,
                               struct sim_requirement *ret)
{
    char *close = strrchr(text, ')');
    if (close == NULL || !parse_bound(trim(close + 1), ret)) {
        return xstrdup("must be P(EVENT)<X, like 'P(longer:4h)<5%' or 'P(quorum_lost)<1e-4'");
    }
    if (ret->own && !may_own) {
        return xstrdup(
            "X must be a number; only `caucus tune` has a second policy to compare with \"own\"");
    }
    if (!ret->own && !(ret->below >= SIM_REQUIREMENT_LEAST && ret->below < 1)) {
        return xstrdup("X must be at least 1e-6 and less than 1, like 0.05 or 5%");
    }
    *close = '\0';
    return parse_event(trim(text), scenario, ret);
}

static char *parse_count(char *text, int64_t *ret)
{
    uint64_t count = 0;
    text = trim(text);
    if (!cau_whole_read(text, 0, UINT16_MAX, &count)) {
        return xasprintf("\"%s\" must be a number of nodes", text);
    }
    *ret = (int64_t)count;
    return NULL;
}

static char *unknown_form(void)
{
    return xasprintf("must be quorum, in_sync, down:SERVICE<=DURATION, down<=DURATION, out<=NODES, "
                     "duration<=DURATION or P(EVENT)<X");
}

/* "db down for more than 2 minutes" */
static char *parse_sentence(char *text, const struct scenario *scenario,
                            struct sim_requirement *ret)
{
    static const char middle[] = " down for more than ";
    char *limit = strcasestr(text, middle), *why = NULL;
    if (limit == NULL) {
        return unknown_form();
    }
    *limit = '\0';
    if (strcasecmp(text, "a service") != 0 && strcasecmp(text, "any service") != 0) {
        why = find_service(scenario, text, &ret->service);
    }
    return why != NULL ? why : parse_duration(limit + sizeof middle - 1, &ret->limit);
}

static char *parse_comparison(char *text, const struct scenario *scenario,
                              struct sim_requirement *ret)
{
    char *limit = strchr(text, '<'), *why = NULL;
    if (limit == NULL) {
        return unknown_form();
    }
    *limit++ = '\0';
    bool strict = !skip(&limit, "=");
    text = trim(text);
    if (strcasecmp(text, "out") == 0) {
        ret->quantity = SIM_NODES_OUT;
        why = parse_count(limit, &ret->limit);
    } else if (strcasecmp(text, "duration") == 0) {
        ret->quantity = SIM_DURATION;
        why = parse_duration(limit, &ret->limit);
    } else if (skip(&text, "down:")) {
        why = find_service(scenario, text, &ret->service);
        why = why != NULL ? why : parse_duration(limit, &ret->limit);
    } else {
        why = strcasecmp(text, "down") == 0 ? parse_duration(limit, &ret->limit) : unknown_form();
    }
    ret->limit -= strict;
    return why == NULL && ret->limit < 0 ? xasprintf("nothing is less than 0; write <=0") : why;
}

char *sim_requirement_parse(struct sim_requirement *requirement, const struct scenario *scenario,
                            bool may_own)
{
    CAU_OWNED char *copy = xstrdup(requirement->text);
    char *text = trim(copy), *event = text;
    requirement->service = SIM_ANY_SERVICE;
    if (skip(&event, "P") && skip(&event, "(")) {
        return parse_probability(event, scenario, may_own, requirement);
    }
    requirement->worst_case = true;
    requirement->single = strcasecmp(text, "quorum survives any one fault") == 0;
    if (requirement->single || strcasecmp(text, "quorum") == 0) {
        requirement->quantity = SIM_NO_QUORUM;
        return NULL;
    }
    if (strcasecmp(text, "in_sync") == 0) {
        requirement->quantity = SIM_STALE_PROMOTION;
        return NULL;
    }
    requirement->single = skip(&text, "no single fault takes ");
    return (requirement->single ? parse_sentence : parse_comparison)(text, scenario, requirement);
}

bool sim_requirement_happened(const struct sim_requirement *requirement,
                              const struct result *result)
{
    if (requirement->event == SIM_EVENT_DOWN) {
        return (result->down_too_long >> requirement->index & 1u) != 0;
    }
    if (requirement->event < CAMPAIGN_EVENTS) {
        return (result_events(result) >> requirement->event & 1u) != 0;
    }
    return result_through(result) * 1e6 > (double)requirement->limit;
}
