#include "sim/study/requirement.h"

#include "core/util/owned.h"
#include "core/util/strv.h"
#include "core/util/units.h"

#include <stdio.h>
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

char *sim_find_service(const struct scenario *scenario, char *name, uint32_t *ret)
{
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

char *sim_trim(char *text)
{
    size_t size = strlen(text);
    while (size > 0 && text[size - 1] == ' ') {
        text[--size] = '\0';
    }
    return text + strspn(text, " ");
}

/* ":db>5m", or ">5m" for any service. */
static char *parse_downtime(char *text, const struct scenario *scenario,
                            struct sim_requirement *ret)
{
    char *limit = strrchr(text, '>');
    ret->event = SIM_EVENT_DOWN;
    ret->service = CAU_NO_NODE;
    if (limit == NULL || (strcmp(sim_trim(limit + 1), "0") != 0 &&
                          cau_duration_read(sim_trim(limit + 1), false, &ret->limit) != 0)) {
        return xasprintf("down%s needs a limit, like down:db>5m", text);
    }
    *limit = '\0';
    text = sim_trim(text);
    return *text == '\0'
               ? NULL
               : sim_find_service(scenario, sim_trim(text + (*text == ':')), &ret->service);
}

/* The event between the brackets. Returns NULL, or what is wrong with it. */
static char *parse_event(char *name, const struct scenario *scenario, struct sim_requirement *ret)
{
    if (starts_with(name, "down") && strchr(":> ", name[strlen("down")]) != NULL) {
        return parse_downtime(name + strlen("down"), scenario, ret);
    }
    ret->event = CAMPAIGN_EVENTS;
    for (uint32_t i = 0; i < CAMPAIGN_EVENTS; i++) {
        ret->event = strcmp(campaign_event_words.list[i], name) == 0 ? i : ret->event;
    }
    if (!starts_with(name, "longer:")) {
        return ret->event < CAMPAIGN_EVENTS ? NULL : no_event(name);
    }
    return cau_duration_read(sim_trim(name + strlen("longer:")), false, &ret->limit) == 0
               ? NULL
               : xasprintf("%s needs a duration with a unit, like longer:4h", name);
}

/* What follows the brackets: "<1e-4", "<= 5 %", or "<=own". False: none of these. */
static bool parse_limit(const char *text, bool may_own, struct sim_requirement *ret)
{
    text += strspn(text, " ");
    if (*text++ != '<') {
        return false;
    }
    int end = 0;
    sscanf(text, "= own %n", &end);
    ret->own = end > 0 && text[end] == '\0';
    if (ret->own) {
        return may_own;
    }
    text += *text == '=';
    char *rest = NULL;
    ret->below = strtod(text, &rest);
    bool is_number = rest != text;
    rest += strspn(rest, " ");
    ret->below /= *rest == '%' ? 100 : 1;
    rest += *rest == '%';
    return is_number && rest[strspn(rest, " ")] == '\0';
}

char *sim_requirement_parse(struct sim_requirement *requirement, const struct scenario *scenario,
                            bool may_own)
{
    const char *text = requirement->text, *close = strrchr(text, ')');
    int open = 0;
    sscanf(text, " P (%n", &open);
    if (open == 0 || close == NULL || !parse_limit(close + 1, may_own, requirement)) {
        return xasprintf(
            "must be P(EVENT)<X, like 'P(longer:4h)<5%%' or 'P(quorum_lost)<1e-4', is %s", text);
    }
    double below = requirement->below;
    if (!requirement->own && !(below >= SIM_REQUIREMENT_LEAST && below < 1)) {
        return xasprintf("X must be at least 1e-6 and less than 1, like 0.05 or 5%%, is %s", text);
    }
    CAU_OWNED char *event = xasprintf("%.*s", (int)(close - text) - open, text + open);
    return parse_event(sim_trim(event), scenario, requirement);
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
