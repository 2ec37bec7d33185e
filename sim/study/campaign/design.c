#include "sim/study/campaign/design.h"

#include "core/util/json.h"
#include "core/util/owned.h"
#include "core/util/strv.h"
#include "core/util/units.h"
#include "sim/run/room.h"
#include "sim/world/chance.h"

#include <errno.h>
#include <gsl/gsl_qrng.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>

#define MS 1e6 /* ns; durations are whole milliseconds */

/* ---- values ---- */

/* In a grid. */
static uint32_t levels_of(const struct campaign_factor *factor)
{
    return factor->value_count > 0 ? factor->value_count
           : factor->range.given   ? factor->range.steps
                                   : factor->levels;
}

static char *number_text(double value, bool duration, bool whole)
{
    char written[CAU_UNIT_MAX];
    if (duration) {
        return xasprintf("\"%s\"", cau_duration_write((int64_t)(round(value / MS) * MS), written));
    }
    value = whole ? round(value) : value;
    snprintf(written, sizeof written, "%.15g", value);
    return strtod(written, NULL) == value ? xstrdup(written) : xasprintf("%.17g", value);
}

static double within(double value, double from, double to)
{
    return value < from ? from : value > to ? to : value;
}

/* At `t` in 0 .. 1 of the way. */
static char *range_text(const struct campaign_factor *factor, double t)
{
    double from = factor->range.from.value, to = factor->range.to.value;
    double value = factor->range.log ? from * pow(to / from, t) : from + (to - from) * t;
    if (factor->range.whole) {
        value = within(round(value), ceil(from), floor(to));
    }
    return number_text(value, factor->range.from.duration, factor->range.whole);
}

static char *level_text(const struct campaign_factor *factor, uint32_t level)
{
    if (factor->value_count > 0) {
        return xstrdup(factor->values[level]);
    }
    if (factor->range.given) {
        return range_text(factor, (double)level / (factor->range.steps - 1));
    }
    double u = (level + 0.5) / factor->levels;
    return number_text((double)sim_chance_quantile(&factor->distribution, u), true, false);
}

/* At a place of (0, 1) in terms of probability. Whole numbers are as probable as each other. */
static char *place_text(const struct campaign_factor *factor, double u)
{
    if (factor->value_count > 0) {
        return xstrdup(factor->values[(uint32_t)(u * factor->value_count)]);
    }
    if (!factor->range.given) {
        return number_text((double)sim_chance_quantile(&factor->distribution, u), true, false);
    }
    if (!factor->range.whole || factor->range.log) {
        return range_text(factor, u);
    }
    double from = ceil(factor->range.from.value), to = floor(factor->range.to.value);
    return number_text(from + floor(u * (to - from + 1)), factor->range.from.duration, true);
}

char *design_shown(const char *json)
{
    CAU_OWNED char *why = NULL;
    JSON_OWNED *value = json_parse(json, strlen(json), &why);
    return xstrdup(cJSON_IsString(value) ? value->valuestring : json);
}

/* ---- points ---- */

/* Each of n equal parts of each factor's probability is hit once. */
static void latin_hypercube(struct design *design)
{
    uint32_t n = design->points, factors = design->campaign->factor_count;
    const struct sim_chance chance = {.seed = design->campaign->seed, .run = UINT64_MAX};
    for (uint32_t f = 0; f < factors; f++) {
        double *column = design->places + f;
        for (uint32_t i = 0; i < n; i++) {
            column[(size_t)i * factors] = i;
        }
        for (uint32_t i = n; i > 1; i--) { /* shuffled after Fisher and Yates */
            uint32_t k = (uint32_t)(sim_chance_uniform(&chance, f, SIM_FOR_DESIGN, 0, i) * i);
            double other = column[(size_t)k * factors];
            column[(size_t)k * factors] = column[(size_t)(i - 1) * factors];
            column[(size_t)(i - 1) * factors] = other;
        }
        for (uint32_t i = 0; i < n; i++) {
            double within = sim_chance_uniform(&chance, f, SIM_FOR_DESIGN, 1, i);
            column[(size_t)i * factors] = (column[(size_t)i * factors] + within) / n;
        }
    }
}

static void sobol(struct design *design)
{
    uint32_t factors = design->campaign->factor_count;
    gsl_qrng *sequence = xcheck(gsl_qrng_alloc(gsl_qrng_sobol, factors));
    for (uint32_t i = 0; i < design->points; i++) {
        gsl_qrng_get(sequence, design->places + (size_t)i * factors);
    }
    gsl_qrng_free(sequence);
}

/* The levels of a factor can be told apart in the results. */
static int check_levels(const struct campaign *campaign, uint32_t f, char **reterr_why)
{
    STRV levels = {0};
    for (uint32_t i = 0; i < levels_of(&campaign->factors[f]); i++) {
        CAU_OWNED char *json = level_text(&campaign->factors[f], i);
        CAU_OWNED char *shown = design_shown(json);
        strv_add(&levels, shown);
    }
    strv_sort(&levels);
    for (uint32_t i = 1; i < levels.count; i++) {
        if (strcmp(levels.list[i - 1], levels.list[i]) == 0) {
            *reterr_why =
                xasprintf("factors[%" PRIu32 "]: two levels are the same, %s", f, levels.list[i]);
            return -EINVAL;
        }
    }
    return 0;
}

/* Names that are columns of the results already. */
static bool is_taken(const char *name)
{
    static const char *const own[] = {"cell", "policy", "seed", "run", "weather"};
    for (size_t i = 0; i < ARRAY_SIZE(own); i++) {
        if (strcmp(own[i], name) == 0) {
            return true;
        }
    }
    for (size_t i = 0; i <= RESULT_SERVICES_LOST; i++) { /* for the others see RESULT_SUFFIX */
        if (strcmp(result_columns[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}

static int check_factors(const struct campaign *campaign, char **reterr_why)
{
    int rc = 0;
    for (uint32_t f = 0; rc == 0 && f < campaign->factor_count; f++) {
        const struct campaign_factor *factor = &campaign->factors[f];
        bool whole = factor->range.given && factor->range.whole;
        if (is_taken(factor->name)) {
            *reterr_why =
                xasprintf("factors[%" PRIu32 "].name: %s is already a column of the results", f,
                          factor->name);
            rc = -EINVAL;
        } else if (whole && (factor->range.from.duration ||
                             ceil(factor->range.from.value) > floor(factor->range.to.value))) {
            *reterr_why = xasprintf("factors[%" PRIu32 "].range.whole: there is no whole number "
                                    "in the range",
                                    f);
            rc = -EINVAL;
        } else if (campaign->design.kind == CAMPAIGN_GRID || factor->value_count > 0) {
            rc = check_levels(campaign, f, reterr_why);
        }
    }
    return rc;
}

static int count_points(struct design *design, char **reterr_why)
{
    const struct campaign *campaign = design->campaign;
    uint64_t points = 1, most = CAMPAIGN_CELLS_MAX / campaign->policy_count;
    if (campaign->design.kind != CAMPAIGN_GRID) {
        points = campaign->design.points;
    }
    for (uint32_t f = 0; campaign->design.kind == CAMPAIGN_GRID && f < campaign->factor_count;
         f++) {
        points *= levels_of(&campaign->factors[f]);
        points = points < most ? points : most + 1;
    }
    if (points > most) {
        *reterr_why = xasprintf("design: has more than %u cells", CAMPAIGN_CELLS_MAX);
        return -EINVAL;
    }
    if (points * campaign->factor_count > SCENARIO_PRODUCT_MAX) {
        *reterr_why =
            xasprintf("design: %" PRIu64 " points times %u factors exceed the limit of %d", points,
                      campaign->factor_count, SCENARIO_PRODUCT_MAX);
        return -EINVAL;
    }
    design->points = (uint32_t)points;
    design->cells = design->points * campaign->policy_count;
    return 0;
}

int design_init(struct design *design, const struct campaign *campaign, char **reterr_why)
{
    *design = (struct design){.campaign = campaign, .rate_factor = 1};
    *reterr_why = NULL;
    campaign_list_minimums(campaign, &design->minimums);
    int rc = count_points(design, reterr_why);
    rc = rc == 0 ? check_factors(campaign, reterr_why) : rc;
    rc = rc == 0 ? design_deciders_init(design, reterr_why) : rc;
    if (rc != 0 || campaign->design.kind == CAMPAIGN_GRID) {
        return rc;
    }
    design->places =
        xcalloc((size_t)design->points * campaign->factor_count, sizeof *design->places);
    if (campaign->design.kind == CAMPAIGN_SOBOL) {
        sobol(design);
    } else {
        latin_hypercube(design);
    }
    return 0;
}

void design_done(struct design *design)
{
    free(design->places);
    free(design->deciders);
    strv_clear(&design->minimums);
    *design = (struct design){0};
}

/* ---- cells ---- */

uint32_t design_policy(const struct design *design, uint32_t cell)
{
    return cell % design->campaign->policy_count;
}

/* Returns which of a factor's levels a cell of a grid has. */
static uint32_t level_in(const struct design *design, uint32_t cell, uint32_t factor)
{
    const struct campaign *campaign = design->campaign;
    uint32_t point = cell / campaign->policy_count;
    for (uint32_t f = campaign->factor_count - 1; f > factor; f--) {
        point /= levels_of(&campaign->factors[f]);
    }
    return point % levels_of(&campaign->factors[factor]);
}

char *design_value(const struct design *design, uint32_t cell, uint32_t factor)
{
    const struct campaign *campaign = design->campaign;
    uint32_t point = cell / campaign->policy_count;
    if (design->places != NULL) {
        return place_text(&campaign->factors[factor],
                          design->places[(size_t)point * campaign->factor_count + factor]);
    }
    return level_text(&campaign->factors[factor], level_in(design, cell, factor));
}

/* One for each factor. */
static struct strv values_of(const struct design *design, uint32_t cell)
{
    struct strv values = {0};
    for (uint32_t f = 0; f < design->campaign->factor_count; f++) {
        CAU_OWNED char *value = design_value(design, cell, f);
        strv_add(&values, value);
    }
    return values;
}

char *design_name(const struct design *design, uint32_t cell)
{
    const struct campaign *campaign = design->campaign;
    CAU_TEXT(point);
    for (uint32_t f = 0; f < campaign->factor_count; f++) {
        CAU_OWNED char *value = design_value(design, cell, f);
        cau_text_printf(&point, ", %s=%s", campaign->factors[f].name, value);
    }
    return xasprintf("cell %" PRIu32 " (%s%s)", cell,
                     campaign->policies[design_policy(design, cell)].name, point.data);
}

struct scenario *design_scenario(const struct design *design, uint32_t cell, char **reterr_why)
{
    CAU_OWNED char *why = NULL;
    STRV values = values_of(design, cell);
    struct scenario *scenario = NULL;
    struct rival_decider room;
    *reterr_why = NULL;
    if (design_decider(design, cell, &room, &why) != NULL) {
        scenario = campaign_cell(design->campaign, design_policy(design, cell), values.list, &why);
    }
    if (scenario == NULL) {
        CAU_OWNED char *name = design_name(design, cell);
        *reterr_why = xasprintf("%s: %s", name, why);
        return NULL;
    }
    const struct cau_options all = {.min_instances = design->minimums.list,
                                    .min_instance_count = design->minimums.count};
    scenario_raise_measured_minimums(scenario, &all);
    return scenario;
}

struct scenario *design_current(const struct design *design, uint32_t cell)
{
    STRV values = values_of(design, cell);
    return campaign_current(design->campaign, values.list);
}

bool design_is_possible(const struct design *design, uint32_t cell)
{
    if (design->places != NULL) {
        return true; /* leaving out a sampled point would change the factors' distributions */
    }
    CAU_OWNED char *why = NULL;
    STRV values = values_of(design, cell);
    struct scenario *scenario =
        campaign_cell(design->campaign, design_policy(design, cell), values.list, &why);
    bool possible = scenario != NULL;
    scenario_free(scenario);
    return possible;
}

uint32_t design_first_possible(const struct design *design)
{
    uint32_t cell = 0;
    while (cell + 1 < design->cells && !design_is_possible(design, cell)) {
        cell++;
    }
    return cell;
}

/* As design_scenario, at the design's multiple of the failure rates. */
static struct scenario *scaled_scenario(const struct design *design, uint32_t cell,
                                        char **reterr_why)
{
    struct scenario *scenario = design_scenario(design, cell, reterr_why);
    if (scenario != NULL && islessgreater(design->rate_factor, 1)) {
        scenario_scale_rates(scenario, design->rate_factor);
    }
    return scenario;
}

bool design_open(const struct design *design, uint32_t cell, struct rival_decider *room,
                 struct sim_cell *ret, char **reterr_why)
{
    ret->scenario = scaled_scenario(design, cell, reterr_why);
    const struct rival_decider *decider =
        ret->scenario == NULL ? NULL : design_decider(design, cell, room, reterr_why);
    if (decider != NULL) {
        ret->decider = rival_decider_ops(decider);
        ret->first = design_weather(design, cell, 0);
    }
    return decider != NULL;
}

uint64_t design_weather(const struct design *design, uint32_t cell, uint64_t run)
{
    return design->campaign->weather == CAMPAIGN_COMMON ? run : (uint64_t)cell << 32 | run;
}

bool design_has_strata(const struct design *design)
{
    bool found = false;
    for (uint32_t cell = 0; design->campaign->runs > 1 && !found && cell < design->cells; cell++) {
        CAU_OWNED char *why = NULL;
        struct scenario *scenario = design_scenario(design, cell, &why);
        found = scenario != NULL && scenario_bad_rate(scenario) > 0;
        scenario_free(scenario);
    }
    return found;
}

int design_strata(const struct design *design, uint32_t cell, uint32_t plain,
                  struct sim_strata *ret, char **reterr_why)
{
    struct scenario *scenario = scaled_scenario(design, cell, reterr_why);
    if (scenario == NULL) {
        return -EINVAL;
    }
    sim_strata_clear(ret);
    sim_strata_init(ret, scenario, design->campaign->seed, design_weather(design, cell, 0), plain);
    scenario_free(scenario);
    return 0;
}

/* ---- does each factor matter? ---- */

/* A value of a factor, and what all the scenarios made with it say, as a number. */
struct probe {
    uint64_t hash;
    uint32_t place; /* among the values */
    char *value;
};

/* What cells have of a factor: all of a list or of a grid, else two from near its ends. */
static uint32_t make_probes(const struct design *design, uint32_t f, struct probe **ret)
{
    const struct campaign_factor *factor = &design->campaign->factors[f];
    bool listed = design->places == NULL || factor->value_count > 0;
    uint32_t count = listed ? levels_of(factor) : 2;
    *ret = xcalloc(count, sizeof **ret);
    for (uint32_t i = 0; i < count; i++) {
        (*ret)[i].place = i;
        (*ret)[i].value = listed ? level_text(factor, i) : place_text(factor, i == 0 ? 0.01 : 0.99);
    }
    return count;
}

static int by_hash(const void *a, const void *b)
{
    const struct probe *one = a, *other = b;
    if (one->hash != other->hash) {
        return one->hash < other->hash ? -1 : 1;
    }
    return one->place < other->place ? -1 : one->place > other->place;
}

/* The first of two values that made the same, or NULL; both stand together then. */
static const struct probe *twin(struct probe *probes, uint32_t count)
{
    qsort(probes, count, sizeof *probes, by_hash);
    for (uint32_t i = 1; i < count; i++) {
        if (probes[i - 1].hash == probes[i].hash) {
            return &probes[i - 1];
        }
    }
    return NULL;
}

/* Options are the core's. */
static bool is_read_by(const struct design *design, uint32_t policy, const char *path)
{
    bool option = streq(path, "policy") || starts_with(path, "policy.");
    return !option || design->deciders[policy].rival == NULL;
}

/* Takes in the scenarios of a policy where the other factors are as in `cell`. */
static int add_scenarios(const struct design *design, uint32_t f, uint32_t policy, uint32_t cell,
                         struct probe *probes, uint32_t count)
{
    STRV values = values_of(design, cell);
    for (uint32_t i = 0; i < count; i++) {
        CAU_OWNED char *why = NULL;
        cau_replace(&values.list[f], xstrdup(probes[i].value));
        struct scenario *scenario = campaign_cell(design->campaign, policy, values.list, &why);
        if (scenario == NULL) {
            return -EINVAL;
        }
        CAU_OWNED char *text = scenario_write(scenario);
        probes[i].hash = scenario_hash(probes[i].hash ^ SCENARIO_HASH, text);
        scenario_free(scenario);
    }
    return 0;
}

/* Two values of a factor make the same scenarios of every policy, wherever the others stand. */
static const struct probe *same_scenarios(const struct design *design, uint32_t f,
                                          struct probe *probes, uint32_t count)
{
    const char *path = design->campaign->factors[f].path;
    uint32_t cells[] = {design_first_possible(design), design->cells - 1};
    while (cells[1] > cells[0] && !design_is_possible(design, cells[1])) {
        cells[1]--;
    }
    const struct probe *same = twin(probes, count);
    for (uint32_t i = 0; same != NULL && i < 2 * design->campaign->policy_count; i++) {
        uint32_t policy = i / 2;
        if (is_read_by(design, policy, path)) {
            int rc = add_scenarios(design, f, policy, cells[i % 2], probes, count);
            same = rc == 0 ? twin(probes, count) : NULL; /* near an end there may be none */
        }
    }
    return same;
}

static int check_effect(const struct design *design, uint32_t f, char **reterr_why)
{
    const struct campaign_factor *factor = &design->campaign->factors[f];
    CAU_OWNED struct probe *probes = NULL;
    uint32_t count = make_probes(design, f, &probes);
    const struct probe *same = same_scenarios(design, f, probes, count);
    if (same != NULL && probes[0].hash == probes[count - 1].hash) {
        *reterr_why = xasprintf("factors[%" PRIu32
                                "].path: %s changes nothing: all its values give the same scenario",
                                f, factor->path);
    } else if (same != NULL) {
        *reterr_why = xasprintf("factors[%" PRIu32 "]: %s and %s give the same value of %s", f,
                                same[0].value, same[1].value, factor->path);
    }
    for (uint32_t i = 0; i < count; i++) {
        free(probes[i].value);
    }
    return same != NULL ? -EINVAL : 0;
}

/* ---- can the cells be run? ---- */

/* Returns 0 if the cell can be run, 1 if it is impossible, or < 0 with a message. */
static int check_cell(const struct design *design, uint32_t cell, char **reterr_why)
{
    struct scenario *scenario = design_scenario(design, cell, reterr_why);
    if (scenario == NULL) {
        if (design_is_possible(design, cell)) {
            return -EINVAL;
        }
        cau_replace(reterr_why, NULL);
        return 1;
    }
    CAU_OWNED char *too_large = sim_too_large(scenario);
    scenario_free(scenario);
    if (too_large != NULL) {
        CAU_OWNED char *name = design_name(design, cell);
        *reterr_why = xasprintf("%s: %s", name, too_large);
        return -EINVAL;
    }
    return 0;
}

/* Returns the first cell with a level that no possible cell has, or the number of cells. `axis` is
 * a factor, or factor_count for the policies. */
static uint32_t find_unusable_level(const struct design *design, uint32_t axis,
                                    const bool *impossible)
{
    const struct campaign *campaign = design->campaign;
    bool policies = axis == campaign->factor_count;
    CAU_OWNED bool *used = xcalloc(
        policies ? campaign->policy_count : levels_of(&campaign->factors[axis]), sizeof *used);
    for (uint32_t cell = 0; cell < design->cells; cell++) {
        used[policies ? design_policy(design, cell) : level_in(design, cell, axis)] |=
            !impossible[cell];
    }
    uint32_t cell = 0;
    while (cell < design->cells &&
           used[policies ? design_policy(design, cell) : level_in(design, cell, axis)]) {
        cell++;
    }
    return cell;
}

/* A value or a policy that is impossible in every combination is a mistake in the plan. */
static int check_cells(const struct design *design, char **reterr_why)
{
    CAU_OWNED bool *impossible = xcalloc(design->cells, sizeof *impossible);
    bool any = false;
    for (uint32_t cell = 0; cell < design->cells; cell++) {
        int rc = check_cell(design, cell, reterr_why);
        if (rc < 0) {
            return rc;
        }
        impossible[cell] = rc > 0;
        any |= rc > 0;
    }
    for (uint32_t axis = 0; any && axis <= design->campaign->factor_count; axis++) {
        uint32_t cell = find_unusable_level(design, axis, impossible);
        if (cell < design->cells) {
            scenario_free(design_scenario(design, cell, reterr_why));
            return -EINVAL;
        }
    }
    return 0;
}

int design_check(const struct design *design, char **reterr_why)
{
    *reterr_why = NULL;
    int rc = check_cells(design, reterr_why);
    for (uint32_t f = 0; rc == 0 && f < design->campaign->factor_count; f++) {
        if (!design_is_setting(&design->campaign->factors[f])) {
            rc = check_effect(design, f, reterr_why);
        }
    }
    return rc;
}
