/* Finds all errors in a scenario, where the reader stops at the first. */
#ifndef SCENARIO_ERRORS_H
#define SCENARIO_ERRORS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct scenario_error {
    uint32_t line;
    char *message; /* begins with the path of the key */
};

struct scenario_errors {
    struct scenario_error *list; /* by line */
    uint32_t count;
    bool incomplete; /* the search gave up, so there may be more */
};

/* Finds none in a text that is not JSON. `directory` is as in struct scenario_over. */
void scenario_find_errors(const char *text, size_t size, const char *directory,
                          struct scenario_errors *ret);
void scenario_errors_clear(struct scenario_errors *errors);

#endif
