/* See requirement.h. */
#include "sim/study/verify/requirement.h"

#include "core/util/owned.h"
#include "core/util/units.h"
#include "sim/study/requirement.h"

#include <string.h>
#include <strings.h>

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
    text = sim_trim(text);
    if (strcmp(text, "0") != 0 && cau_duration_read(text, false, ret) != 0) {
        return xasprintf("\"%s\" must be a duration, like 2m or 90s", text);
    }
    return NULL;
}

static char *parse_count(char *text, int64_t *ret)
{
    uint64_t count = 0;
    text = sim_trim(text);
    if (!cau_whole_read(text, 0, UINT16_MAX, &count)) {
        return xasprintf("\"%s\" must be a number of nodes", text);
    }
    *ret = (int64_t)count;
    return NULL;
}

static char *unknown_form(void)
{
    return xasprintf("must be quorum, down:SERVICE<=DURATION, down<=DURATION or out<=NODES; "
                     "`caucus forecast` checks probabilities");
}

/* "db down for more than 2 minutes" */
static char *parse_sentence(char *text, const struct scenario *scenario,
                            struct verify_requirement *ret)
{
    static const char middle[] = " down for more than ";
    char *limit = strcasestr(text, middle), *why = NULL;
    if (limit == NULL) {
        return unknown_form();
    }
    *limit = '\0';
    if (strcasecmp(text, "a service") != 0 && strcasecmp(text, "any service") != 0) {
        why = sim_find_service(scenario, text, &ret->service);
    }
    return why != NULL ? why : parse_duration(limit + sizeof middle - 1, &ret->most);
}

static char *parse_comparison(char *text, const struct scenario *scenario,
                              struct verify_requirement *ret)
{
    char *limit = strchr(text, '<'), *why = NULL;
    if (limit == NULL) {
        return unknown_form();
    }
    *limit++ = '\0';
    bool strict = !skip(&limit, "=");
    text = sim_trim(text);
    if (strcasecmp(text, "out") == 0) {
        ret->quantity = VERIFY_NODES_OUT;
        why = parse_count(limit, &ret->most);
    } else if (skip(&text, "down:")) {
        why = sim_find_service(scenario, text, &ret->service);
        why = why != NULL ? why : parse_duration(limit, &ret->most);
    } else {
        why = strcasecmp(text, "down") == 0 ? parse_duration(limit, &ret->most) : unknown_form();
    }
    ret->most -= strict;
    return why == NULL && ret->most < 0 ? xasprintf("nothing is less than 0; write <=0") : why;
}

bool verify_requirement_parse(const char *text, const struct scenario *scenario,
                              struct verify_requirement *ret, char **reterr_why)
{
    CAU_OWNED char *copy = xstrdup(text);
    char *rest = sim_trim(copy);
    *ret = (struct verify_requirement){.text = text, .service = VERIFY_ANY_SERVICE};
    if (strcasecmp(rest, "quorum") == 0 || strcasecmp(rest, "quorum survives any one fault") == 0) {
        ret->quantity = VERIFY_NO_QUORUM;
        ret->single = strcasecmp(rest, "quorum") != 0;
        *reterr_why = NULL;
    } else if (skip(&rest, "no single fault takes ")) {
        ret->single = true;
        *reterr_why = parse_sentence(rest, scenario, ret);
    } else {
        *reterr_why = parse_comparison(rest, scenario, ret);
    }
    return *reterr_why == NULL;
}
