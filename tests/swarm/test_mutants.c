/* Each invariant is seen to fire: a part of the gate's seeds must catch every decider with a
 * planted defect, by a finding that open.txt lacks. An argument skips that many of them. */
#include "tests/swarm/gate.h"
#include "tests/swarm/mutants.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static struct open_findings open_findings;

struct hunt {
    const struct mutant *mutant;
    bool caught;
};

static bool on_finding(void *ctx, uint64_t cluster, uint32_t run, const char *finding)
{
    struct hunt *hunt = ctx;
    hunt->caught = strstr(finding, hunt->mutant->finding) != NULL &&
                   !open_findings_cover(&open_findings, cluster, finding);
    if (hunt->caught) {
        printf("\"%s\" is caught by seed %" PRIu64 ".%u: %s\n", hunt->mutant->name, cluster, run,
               finding);
    }
    return !hunt->caught;
}

int main(int argc, char **argv)
{
    unsigned missed = 0;
    if (!open_findings_read(FINDINGS_FOLDER "open.txt", &open_findings)) {
        return 1;
    }
    for (size_t i = argc > 1 ? strtoul(argv[1], NULL, 10) : 0; i < mutant_count; i++) {
        const struct cau_decider_ops decider = mutant_decider(&mutants[i]);
        struct hunt hunt = {.mutant = &mutants[i]};
        const struct swarm swarm = {.clusters = GATE_CLUSTERS,
                                    .runs = 4,
                                    .engine = ENGINE_HEAP,
                                    .decider = &decider,
                                    .skips_follow_up = strcmp(mutants[i].finding, "L9") != 0 &&
                                                       strcmp(mutants[i].finding, "L10") != 0,
                                    .found = on_finding,
                                    .ctx = &hunt};
        struct swarm_result result;
        swarm_run(&swarm, &result);
        if (!hunt.caught) {
            printf("\"%s\" was NOT caught (%s)\n", mutants[i].name, mutants[i].finding);
            missed++;
        }
    }
    return missed > 0;
}
