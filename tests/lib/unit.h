/* One table of named tests, one main: CUnit without its ceremony. */
#ifndef UNIT_H
#define UNIT_H

#include <CUnit/Basic.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct unit_test {
    const char *name;
    void (*run)(void);
};

/* Runs the table and returns the exit code of main. CAUCUS_CASE=NAME runs only that case; a name
 * that is not in the table lists the cases and fails. */
static inline int unit_main(const char *suite_name, const struct unit_test *tests, size_t count)
{
    if (CU_initialize_registry() != CUE_SUCCESS) {
        return 2;
    }
    CU_pSuite suite = CU_add_suite(suite_name, NULL, NULL);
    const char *only = getenv("CAUCUS_CASE");
    size_t added = 0;
    for (size_t i = 0; i < count; i++) {
        if (only == NULL || strcmp(only, tests[i].name) == 0) {
            CU_add_test(suite, tests[i].name, tests[i].run);
            added++;
        }
    }
    if (added == 0) {
        fprintf(stderr, "CAUCUS_CASE: expected one of these names\n");
        for (size_t i = 0; i < count; i++) {
            printf("case: %s\n", tests[i].name);
        }
        CU_cleanup_registry();
        return 64;
    }
    CU_basic_set_mode(CU_BRM_NORMAL);
    CU_basic_run_tests();
    unsigned failed = CU_get_number_of_failures();
    CU_cleanup_registry();
    return failed == 0 ? 0 : 1;
}

#define UNIT_MAIN(suite, tests) unit_main(suite, tests, sizeof(tests) / sizeof((tests)[0]))

#define COUNT(list) (sizeof(list) / sizeof((list)[0]))

/* clang's analyzer looks at tests that pass: nothing comes after a failed assertion. */
#ifdef __clang_analyzer__
#define CU_assertImplementation(value, line, text, file, function, fatal)                          \
    ((value) ? (void)(fatal) : __builtin_trap())
#endif

#endif
