/* The gate fails for each fault that is planted in the core and does harm. Other findings fail it
 * only beyond their ceiling. */
#include "tests/swarm/gate.h"
#include "tests/swarm/mutants.h"
#include "tests/swarm/swarm.h"

#include <stdio.h>
#include <string.h>

#define GATE_RUNS 404000u /* of swarm.swarm_fresh */

static unsigned failures;

static void expect(bool holds, const char *what)
{
    printf("%s: %s\n", holds ? "ok" : "FAILED", what);
    failures += !holds;
}

static bool add_until_harm(void *ctx, uint64_t cluster, uint32_t run, const char *finding)
{
    struct gate *gate = ctx;
    (void)run;
    gate_add(gate, cluster, finding);
    if (gate->harmful_runs > 0) {
        puts(finding);
    }
    return gate->harmful_runs == 0;
}

static bool fails_for_harm(const char *name)
{
    struct gate gate = {0};
    for (size_t i = 0; i < mutant_count; i++) {
        if (strcmp(mutants[i].name, name) != 0) {
            continue;
        }
        const struct cau_decider_ops decider = mutant_decider(&mutants[i]);
        const struct swarm swarm = {.clusters = 2000,
                                    .runs = 4,
                                    .engine = ENGINE_HEAP,
                                    .decider = &decider,
                                    .skips_follow_up = true,
                                    .found = add_until_harm,
                                    .ctx = &gate};
        struct swarm_result result;
        swarm_run(&swarm, &result);
    }
    return gate.harmful_runs > 0 && !gate_passes(&gate, GATE_RUNS);
}

static void check_ceiling(void)
{
    struct gate gate = {0};
    expect(gate_ceiling(10000) == 0 && gate_ceiling(GATE_RUNS) == 5 && gate_ceiling(1000000) == 9,
           "the ceiling is the 95th percentile");
    for (uint64_t run = 0; run < 50; run++) {
        gate_add(&gate, run / 10, "at 1.000 s: S20: the run waits for more windows");
    }
    expect(gate_passes(&gate, GATE_RUNS), "five clusters with other findings pass");
    gate_add(&gate, 5, "L9: after the repair, a run exits with 1");
    expect(!gate_passes(&gate, GATE_RUNS), "a sixth fails");
    expect(gate_is_harm("wait status 6: Assertion failed"), "a crash counts as harm");
}

int main(void)
{
    static const char *const faults[] = {"no quorum guard", "takes the last spare",
                                         "installs suspects", "blind to old kernels"};
    for (size_t i = 0; i < sizeof faults / sizeof *faults; i++) {
        expect(fails_for_harm(faults[i]), faults[i]);
    }
    check_ceiling();
    return failures > 0;
}
