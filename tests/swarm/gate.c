/* See gate.h. */
#include "tests/swarm/gate.h"

#include "sim/checker/checker.h"

#include <math.h>
#include <string.h>

#define FINDINGS_PER_RUN 5e-6
#define FALSE_ALARM_RATE 0.05

bool gate_is_harm(const char *finding)
{
    return sim_checker_names_harm(finding) || strstr(finding, "wait status ") != NULL ||
           strstr(finding, "it does not start") != NULL;
}

void gate_add(struct gate *gate, uint64_t cluster, const char *finding)
{
    if (gate_is_harm(finding)) {
        gate->harmful_runs++;
    } else if (gate->other_clusters == 0 || cluster != gate->last_cluster) {
        gate->other_clusters++;
        gate->last_cluster = cluster;
    }
}

/* The quantile of a Poisson distribution. Its terms are kept as logarithms, which do not underflow
 * in a long series. */
uint64_t gate_ceiling(uint64_t runs)
{
    double mean = FINDINGS_PER_RUN * (double)runs, log_term = -mean, sum = exp(log_term);
    uint64_t ceiling = 0;
    while (1 - sum >= FALSE_ALARM_RATE) {
        log_term += log(mean / (double)++ceiling);
        sum += exp(log_term);
    }
    return ceiling;
}

bool gate_passes(const struct gate *gate, uint64_t runs)
{
    return gate->harmful_runs == 0 && gate->other_clusters <= gate_ceiling(runs);
}
