/* See strata.h. */
#include "sim/study/strata.h"

#include "core/util/alloc.h"
#include "sim/run/bad_update.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

/* However rare it is, a stratum gets this share of the plain runs, within these bounds. */
#define SHARE_MIN (1.0 / 16)
#define SMALLEST  16
#define ENOUGH    1000

_Static_assert(BAD_KINDS < STATS_STRATA_MAX, "a stratum for each kind, and one for none");

static void set_weights(struct stats_strata *stats, const struct scenario *scenario)
{
    double rest = 1;
    for (enum scenario_bad_kind kind = 0; kind < BAD_KINDS; kind++) {
        bool occurs = scenario->bad_updates.given && scenario_has_bad_kind(scenario, kind);
        stats->weights[kind] = occurs ? scenario->bad_updates.rates[kind] : 0;
        rest -= stats->weights[kind];
    }
    stats->weights[BAD_KINDS] = rest > 1e-9 ? rest : 0; /* the rates may add up to 1 */
}

/* No stratum gets less than its share, so no run weighs more than in a plain sample. */
static uint32_t wanted_size(double weight, uint32_t plain)
{
    double least = fmin(fmax(ceil(plain * SHARE_MIN), SMALLEST), ENOUGH);
    return weight <= 0 ? 0 : weight >= 1 ? plain : (uint32_t)fmax(ceil(weight * plain), least);
}

static uint8_t draw_stratum(const struct sim_strata *strata, uint32_t run)
{
    enum scenario_bad_kind kind =
        sim_draw_bad_kind(strata->rates, strata->seed, strata->first + run);
    return (uint8_t)(strata->stats.weights[kind] > 0 ? kind : BAD_KINDS);
}

void sim_strata_init(struct sim_strata *ret, const struct scenario *scenario, uint64_t seed,
                     uint64_t first, uint32_t plain)
{
    struct stats_strata *stats = &ret->stats;
    uint32_t wanted[STATS_STRATA_MAX], missing = 0;
    *ret = (struct sim_strata){.plain = plain, .total = plain, .seed = seed, .first = first};
    memcpy(ret->rates, scenario->bad_updates.rates, sizeof ret->rates);
    set_weights(stats, scenario);
    for (uint32_t run = 0; run < plain; run++) {
        stats->sizes[draw_stratum(ret, run)]++;
    }
    for (uint32_t i = 0; i < STATS_STRATA_MAX; i++) {
        wanted[i] = MAX(wanted_size(stats->weights[i], plain), stats->sizes[i]);
        missing += wanted[i] - stats->sizes[i];
    }
    ret->later = xcalloc(missing + 1, sizeof *ret->later);
    for (uint32_t run = plain; ret->total < plain + missing && run < plain + SIM_STRATA_SCANNED_MAX;
         run++) {
        uint8_t kind = draw_stratum(ret, run);
        if (stats->sizes[kind] < wanted[kind]) {
            stats->sizes[kind]++;
            ret->later[ret->total++ - plain] = run;
        }
    }
}

void sim_strata_reweight(struct sim_strata *strata, double factor)
{
    double *weights = strata->stats.weights;
    for (enum scenario_bad_kind kind = 0; kind < BAD_KINDS; kind++) {
        weights[BAD_KINDS] += weights[kind] * (1 - factor);
        weights[kind] *= factor;
    }
}

uint8_t sim_strata_of(const struct sim_strata *strata, uint32_t index)
{
    return draw_stratum(strata, sim_strata_run(strata, index));
}

void sim_strata_clear(struct sim_strata *strata)
{
    free(strata->later);
}
