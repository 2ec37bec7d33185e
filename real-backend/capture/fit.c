/* See fit.h. */
#include "real-backend/capture/fit.h"

#include "core/util/owned.h"

#include <gsl/gsl_cdf.h>
#include <gsl/gsl_statistics_double.h>
#include <math.h>

/* The distance that one normal sample in twenty exceeds, in Stephens' approximation. */
static double critical_distance(double count)
{
    return 0.895 / (sqrt(count) - 0.01 + 0.85 / sqrt(count));
}

bool fit_lognormal(const sim_nsec *values, uint32_t count, struct fit *ret)
{
    CAU_OWNED double *logs = xcalloc(count, sizeof *logs);
    if (values[0] <= 0 || values[0] == values[count - 1]) {
        return false;
    }
    for (uint32_t i = 0; i < count; i++) {
        logs[i] = log((double)values[i]);
    }
    double mean = gsl_stats_mean(logs, 1, count), sigma = gsl_stats_sd_m(logs, 1, count, mean);
    double distance = 0;
    for (uint32_t i = 0; i < count; i++) {
        double below = gsl_cdf_gaussian_P(logs[i] - mean, sigma);
        distance = fmax(distance, fmax(below - (double)i / count, (i + 1.0) / count - below));
    }
    *ret = (struct fit){.dist = {.law = LAW_LOGNORMAL, /* rounded: people read scenarios */
                                 .a = (sim_nsec)(round(exp(mean) / 1e6) * 1e6),
                                 .shape = ceil(sigma * 1e4) / 1e4},
                        .distance = distance,
                        .good = distance < critical_distance(count)};
    return ret->dist.a > 0 && ret->dist.shape >= SCENARIO_SHAPE_MIN &&
           ret->dist.shape <= SCENARIO_SIGMA_MAX;
}
