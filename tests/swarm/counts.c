/* See counts.h. */
#include "tests/swarm/counts.h"

#include <inttypes.h>
#include <stdio.h>

struct label {
    const char *name, *text;
};

static const struct label rules[SIM_RULES] = {
#define RULE(number, summary) {#number, summary},
#include "sim/checker/rules.def"
};

static const struct label exemptions[SIM_EXEMPTIONS] = {
#define EXEMPTION(name, circumstance) [EXEMPT_##name] = {#name, circumstance},
#include "sim/checker/exemptions.def"
};

/* In a million runs; 0: it is no known limit. */
static const uint32_t ceilings[SIM_EXEMPTIONS] = {
#undef EXEMPTION
#define EXEMPTION(name, circumstance)
#define LIMIT(name, ceiling, consequence) [EXEMPT_##name] = (ceiling),
#include "sim/checker/exemptions.def"
};

const char *rule_name(enum sim_rule rule)
{
    return rules[rule].name;
}

void counts_add(struct sim_checker_counts *sum, const struct sim_checker_counts *more)
{
    for (unsigned i = 0; i < SIM_RULES; i++) {
        sum->judged[i] += more->judged[i];
        sum->excused[i] += more->excused[i];
    }
    for (unsigned i = 0; i < SIM_EXEMPTIONS; i++) {
        sum->used[i] += more->used[i];
    }
}

void counts_print(const struct sim_checker_counts *counts)
{
    printf("\n%-5s %11s %9s\n", "rule", "judged", "excused");
    for (unsigned i = 0; i < SIM_RULES; i++) {
        printf("%-5s %11" PRIu64 " %9" PRIu64 "  %s\n", rules[i].name, counts->judged[i],
               counts->excused[i], rules[i].text);
    }
    printf("\n%-17s %9s\n", "exemption", "used");
    for (unsigned i = EXEMPT_NONE + 1; i < SIM_EXEMPTIONS; i++) {
        if (ceilings[i] > 0 && ceilings[i - 1] == 0) {
            printf("\n%-17s %9s\n", "known limit", "met");
        }
        printf("%-17s %9" PRIu64 "  %s\n", exemptions[i].name, counts->used[i], exemptions[i].text);
    }
}

unsigned counts_check_ceilings(const struct sim_checker_counts *counts, uint64_t runs,
                               uint32_t runs_per_cluster)
{
    unsigned exceeded = 0;
    for (unsigned i = EXEMPT_NONE + 1; i < SIM_EXEMPTIONS; i++) {
        uint64_t allowed = ceilings[i] * runs / 1000000 + 2 * (uint64_t)runs_per_cluster;
        if (ceilings[i] > 0 && counts->used[i] > allowed) {
            printf("FAILED: the limit %s was met %" PRIu64 " times; its ceiling allows %" PRIu64
                   "\n",
                   exemptions[i].name, counts->used[i], allowed);
            exceeded++;
        }
    }
    return exceeded;
}

unsigned counts_check_rules(const struct sim_checker_counts *counts)
{
    unsigned gaps = 0;
    for (unsigned i = 0; i < SIM_RULES; i++) {
        if (counts->judged[i] == 0) {
            printf("FAILED: %s was never judged\n", rules[i].name);
            gaps++;
        }
    }
    return gaps;
}

unsigned counts_check_exemptions(const struct sim_checker_counts *counts)
{
    unsigned gaps = 0;
    for (unsigned i = EXEMPT_NONE + 1; i < SIM_EXEMPTIONS; i++) {
        if (counts->used[i] == 0) {
            printf("FAILED: the exemption %s was never used\n", exemptions[i].name);
            gaps++;
        }
    }
    return gaps;
}
