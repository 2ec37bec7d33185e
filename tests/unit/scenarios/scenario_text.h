/* Scenarios that tests write as text. */
#ifndef SCENARIO_TEXT_H
#define SCENARIO_TEXT_H

#include "scenarios/format/format.h"
#include "tests/lib/unit.h"

#include <string.h>

/* What every scenario needs, in the braces of the whole. */
#define SMALL "\"caucus\": 1, \"cluster\": {\"name\": \"c\"}, \"nodes\": 3"

static inline struct scenario *must_read(const char *text)
{
    char *why = NULL;
    struct scenario *scenario = scenario_read(text, strlen(text), NULL, &why);

    if (!scenario) {
        printf("\n  %s\n", why);
    }
    CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
    return scenario;
}

#endif
