/* Philox4x64-10 keyed by (seed, run), counted by (node, purpose, sub, index). The only floating
 * point near time in the simulation is here, and it ends here: what leaves is integer nanoseconds.
 */
#include "sim/world/chance.h"

#include <Random123/philox.h>
#include <assert.h>
#include <gsl/gsl_cdf.h>
#include <math.h>

/* A fault has no name. It is known by its kind, its sites, and how many such faults precede it. */
static uint64_t hash_fault(const struct scenario *scenario, uint32_t index)
{
    const struct scenario_fault *fault = &scenario->faults[index];
    uint64_t hash = SCENARIO_HASH + fault->kind;

    for (uint32_t i = 0; i < fault->site_count; i++) {
        hash = scenario_hash(hash, scenario->sites[fault->sites[i]].name);
    }
    for (uint32_t i = 0; i < index; i++) {
        const struct scenario_fault *other = &scenario->faults[i];
        bool same_sites = other->site_count == fault->site_count &&
                          (fault->site_count == 0 || other->sites[0] == fault->sites[0]);

        hash += (uint64_t)(other->kind == fault->kind && same_sites) << 32;
    }
    return hash;
}

static uint64_t hash_sub(const struct scenario *scenario, enum sim_purpose purpose, uint32_t sub)
{
    if (purpose == SIM_FOR_STAGE_FAILURE || purpose == SIM_FOR_INSTALL ||
        purpose == SIM_FOR_INSTALL_FAILURE) {
        return scenario_hash(SCENARIO_HASH, scenario->updates[sub].id);
    }
    if (purpose == SIM_FOR_FAULT || purpose == SIM_FOR_REPAIR) {
        return hash_fault(scenario, sub);
    }
    return purpose == SIM_FOR_CATCH_UP ? scenario_hash(SCENARIO_HASH, scenario->roles[sub].name)
                                       : sub;
}

static philox4x64_ctr_t drawn_for(const struct sim_chance *chance, uint32_t node,
                                  enum sim_purpose purpose, uint32_t sub, uint64_t index)
{
    philox4x64_ctr_t counter = {{node, (uint64_t)purpose, sub, index}};
    philox4x64_key_t key = {{chance->seed, chance->run}};

    if (chance->names != NULL) {
        counter.v[0] = node < chance->names->node_count
                           ? scenario_hash(SCENARIO_HASH, chance->names->nodes[node].name)
                           : node;
        counter.v[2] = hash_sub(chance->names, purpose, sub);
    }
    return philox4x64(counter, key);
}

struct sim_chance sim_chance_branch(const struct sim_chance *chance, uint32_t level, uint64_t copy)
{
    philox4x64_ctr_t drawn = drawn_for(chance, 0, SIM_FOR_BRANCH, level, copy);

    return (struct sim_chance){.seed = drawn.v[0], .run = drawn.v[1]};
}

static double uniform(const struct sim_chance *chance, uint32_t node, enum sim_purpose purpose,
                      uint32_t sub, uint64_t index)
{
    philox4x64_ctr_t drawn = drawn_for(chance, node, purpose, sub, index);

    /* 52 bits and a half: never 0, never 1, so that every inverse is finite. */
    return ((double)(drawn.v[0] >> 12) + 0.5) * 0x1p-52;
}

double sim_chance_uniform(const struct sim_chance *chance, uint32_t node, enum sim_purpose purpose,
                          uint32_t sub, uint64_t index)
{
    if (chance->log != NULL) {
        chance->log->unique = true;
    }
    return uniform(chance, node, purpose, sub, index);
}

static void log_draw(struct sim_draw_log *log, struct sim_draw draw)
{
    if (log == NULL || log->unique) {
        return;
    }
    log->unique = log->count == SIM_DRAWS_MAX;
    if (!log->unique) {
        log->list[log->count++] = draw;
    }
}

/* Nearest nanosecond. What is beyond a century is far beyond any run: cut there. */
static sim_nsec whole(double ns)
{
    if (!(ns > 0)) {
        return 0;
    }
    return (sim_nsec)llround(ns < 0x1p62 ? ns : 0x1p62);
}

sim_nsec sim_chance_quantile(const struct scenario_dist *dist, double u)
{
    assert(u > 0 && u < 1);
    switch (dist->law) {
    case LAW_FIXED:
        return dist->a;
    case LAW_UNIFORM:
        return dist->a + whole(u * (double)(dist->b - dist->a));
    case LAW_EXPONENTIAL:
        return whole(gsl_cdf_exponential_Pinv(u, (double)dist->a));
    case LAW_WEIBULL:
        return whole(gsl_cdf_weibull_Pinv(u, (double)dist->a, dist->shape));
    case LAW_LOGNORMAL:
        return dist->a <= 0 ? 0
                            : whole(gsl_cdf_lognormal_Pinv(u, log((double)dist->a), dist->shape));
    case LAW_EMPIRICAL:
        return dist->values[(uint32_t)(u * dist->count)]; /* u < 1 by more than half a bit */
    case LAW_SEQUENCE:
        break;
    }
    assert(false && "a law that scenario.h does not know");
    return 0;
}

/* The one at the quantile `u` of those that are beyond, which there has to be one of. */
static sim_nsec listed_beyond(const struct scenario_dist *dist, sim_nsec age, double u)
{
    uint32_t first = 0;

    while (first < dist->count && dist->values[first] <= age) {
        first++;
    }
    return first == dist->count ? age : dist->values[first + (uint32_t)(u * (dist->count - first))];
}

static sim_nsec beyond(const struct scenario_dist *dist, sim_nsec age, double u)
{
    double a = (double)dist->a, x = (double)age, above;

    switch (dist->law) {
    case LAW_UNIFORM:
        return age >= dist->b   ? age
               : age <= dist->a ? sim_chance_quantile(dist, u)
                                : age + whole(u * (double)(dist->b - age));
    case LAW_EXPONENTIAL:
        return age + whole(gsl_cdf_exponential_Pinv(u, a));
    case LAW_WEIBULL: /* the hazard that is used up already adds to what is drawn */
        return whole(a * pow(pow(x / a, dist->shape) - log1p(-u), 1 / dist->shape));
    case LAW_LOGNORMAL:
        above = dist->a <= 0 ? 0 : gsl_cdf_lognormal_Q(x, log(a), dist->shape);
        return above <= 0 ? age
                          : whole(gsl_cdf_lognormal_Qinv((1 - u) * above, log(a), dist->shape));
    case LAW_EMPIRICAL:
        return listed_beyond(dist, age, u);
    case LAW_FIXED:
    case LAW_SEQUENCE:
        break;
    }
    return age;
}

sim_nsec sim_chance_quantile_beyond(const struct scenario_dist *dist, sim_nsec age, double u)
{
    sim_nsec value = age <= 0 ? sim_chance_quantile(dist, u) : beyond(dist, age, u);

    return value > age ? value : age;
}

sim_nsec sim_chance_draw(const struct sim_chance *chance, const struct scenario_dist *dist,
                         uint32_t node, enum sim_purpose purpose, uint32_t sub, uint64_t index)
{
    if (dist->law == LAW_FIXED) {
        return dist->a;
    }
    if (dist->law == LAW_SEQUENCE) {
        return dist->values[index % dist->count];
    }
    return sim_chance_quantile(dist, sim_chance_uniform(chance, node, purpose, sub, index));
}

bool sim_chance_happens(const struct sim_chance *chance, double probability, uint32_t node,
                        enum sim_purpose purpose, uint32_t sub, uint64_t index)
{
    if (probability <= 0) {
        return false;
    }
    bool happened = uniform(chance, node, purpose, sub, index) < probability;

    if (chance->log != NULL) {
        chance->log->any_happened |= happened;
    }
    log_draw(chance->log, (struct sim_draw){.probability = probability,
                                            .index = index,
                                            .node = node,
                                            .sub = sub,
                                            .purpose = (uint8_t)purpose,
                                            .happened = happened});
    return happened;
}

static sim_nsec due_after(sim_nsec since, sim_nsec delay)
{
    return delay > SIM_NEVER - since ? SIM_NEVER : since + delay;
}

sim_nsec sim_chance_next_fault(const struct sim_chance *chance, const struct scenario_dist *dist,
                               uint32_t node, uint32_t fault, uint64_t index, sim_nsec now)
{
    const struct sim_chance unlogged = {
        .seed = chance->seed, .run = chance->run, .names = chance->names};
    sim_nsec due =
        due_after(now, sim_chance_draw(&unlogged, dist, node, SIM_FOR_FAULT, fault, index));

    if (chance->log != NULL && due < chance->log->first_due) {
        chance->log->first_due = due;
    }
    if (dist->law != LAW_FIXED && dist->law != LAW_SEQUENCE) {
        log_draw(chance->log, (struct sim_draw){.delay = dist,
                                                .since = now,
                                                .due = due,
                                                .index = index,
                                                .node = node,
                                                .sub = fault,
                                                .purpose = SIM_FOR_FAULT});
    }
    return due;
}

bool sim_chance_agrees(const struct sim_chance *chance, const struct sim_draw *draw, sim_nsec end)
{
    double u = uniform(chance, draw->node, draw->purpose, draw->sub, draw->index);

    return draw->delay != NULL ? due_after(draw->since, sim_chance_quantile(draw->delay, u)) > end
                               : (u < draw->probability) == draw->happened;
}
