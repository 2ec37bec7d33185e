/* See promises.h. */
#include "tests/swarm/promises.h"

#include "tests/swarm/counts.h"

#include <unistd.h>

static const struct promise {
    const char *option, *test;
    enum sim_rule rules[6]; /* up to SIM_RULES */
} promises[] = {
#define JUDGED(option, ...)              {#option, NULL, {__VA_ARGS__, SIM_RULES}},
#define NOT_JUDGED(option, reason, test) {#option, test, {SIM_RULES}},
#include "tests/swarm/promises.def"
};

void promises_note_run(struct option_coverage *coverage, const struct scenario *scenario,
                       const struct sim_checker_counts *counts)
{
    static struct cau_options defaults;
    static bool initialized;
    if (!initialized) {
        cau_options_init(&defaults);
        initialized = true;
    }
    for (size_t i = 0; i < cau_option_count; i++) {
        bool set = false;
        for (uint32_t c = 0; c < scenario->coordinator_count; c++) {
            set |= !cau_option_equal(&scenario->coordinators[c].options, &defaults,
                                     &cau_option_table[i]);
        }
        for (unsigned rule = 0; set && rule < SIM_RULES; rule++) {
            coverage->judged[i][rule] |= counts->judged[rule] > 0;
        }
    }
}

void promises_add(struct option_coverage *sum, const struct option_coverage *more)
{
    for (size_t i = 0; i < cau_option_count; i++) {
        for (unsigned rule = 0; rule < SIM_RULES; rule++) {
            sum->judged[i][rule] |= more->judged[i][rule];
        }
    }
}

static unsigned check_promise(const struct promise *promise, const bool *judged)
{
    unsigned gaps = 0;
    for (const enum sim_rule *rule = promise->rules; *rule != SIM_RULES; rule++) {
        if (!judged[*rule]) {
            printf("FAILED: %s was never judged with %s set\n", rule_name(*rule), promise->option);
            gaps++;
        }
    }
    if (promise->test != NULL && access(promise->test, R_OK) != 0) {
        printf("FAILED: the test of %s, %s, does not exist\n", promise->option, promise->test);
        gaps++;
    }
    return gaps;
}

unsigned promises_check(const struct option_coverage *coverage)
{
    struct cau_option_rows listed = {0};
    unsigned gaps = 0;
    for (size_t i = 0; i < sizeof promises / sizeof promises[0]; i++) {
        const struct cau_option *option = cau_option_find(promises[i].option);
        if (option == NULL) {
            printf("FAILED: promises.def names %s, which is no option\n", promises[i].option);
            gaps++;
            continue;
        }
        listed.has[option - cau_option_table] = true;
        gaps += check_promise(&promises[i], coverage->judged[option - cau_option_table]);
    }
    for (size_t i = 0; i < cau_option_count; i++) {
        if (!listed.has[i]) {
            printf("FAILED: %s needs an invariant, or a reason for having none, in "
                   "tests/swarm/promises.def\n",
                   cau_option_table[i].name);
            gaps++;
        }
    }
    return gaps;
}
