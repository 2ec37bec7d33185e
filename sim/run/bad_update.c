/* See bad_update.h. */
#include "sim/run/bad_update.h"

#include "core/util/owned.h"
#include "core/util/text.h"
#include "sim/world/chance.h"

enum draw { DRAW_UPDATE, DRAW_SERVICE, DRAW_KIND, DRAW_SOME_NODES, DRAW_FIRST_NODE, DRAW_NODE };

static double draw(const struct sim_chance *chance, enum draw what)
{
    return sim_chance_uniform(chance, CAU_NO_NODE, SIM_FOR_BAD_UPDATE, what, 0);
}

/* The kinds share one draw, so a run has at most one bad update. */
enum scenario_bad_kind sim_draw_bad_kind(const double rates[BAD_KINDS], uint64_t seed, uint64_t run)
{
    double rest = draw(&(struct sim_chance){.seed = seed, .run = run}, DRAW_KIND);
    enum scenario_bad_kind kind = 0;
    while (kind < BAD_KINDS && (rest -= rates[kind]) >= 0) {
        kind++;
    }
    return kind;
}

static bool is_candidate(const struct scenario *scenario, enum scenario_bad_kind kind,
                         enum draw what, uint32_t index)
{
    return what == DRAW_UPDATE ? scenario_can_be_bad(&scenario->updates[index], kind)
                               : scenario->services[index].guarded;
}

/* Draws an update or a service, each candidate with the same probability. There must be one. */
static uint32_t draw_index(const struct sim_chance *chance, const struct scenario *scenario,
                           enum scenario_bad_kind kind, enum draw what)
{
    uint32_t total = what == DRAW_UPDATE ? scenario->update_count : scenario->service_count;
    CAU_OWNED uint32_t *candidates = xcalloc(total, sizeof *candidates);
    uint32_t count = 0;
    for (uint32_t i = 0; i < total; i++) {
        candidates[count] = i;
        count += is_candidate(scenario, kind, what, i);
    }
    return candidates[(uint32_t)(draw(chance, what) * count)];
}

enum scenario_bad_kind sim_bad_kind_of(const struct scenario *scenario, uint64_t seed, uint64_t run)
{
    enum scenario_bad_kind kind = scenario->bad_updates.given
                                      ? sim_draw_bad_kind(scenario->bad_updates.rates, seed, run)
                                      : BAD_KINDS;
    return kind < BAD_KINDS && scenario_has_bad_kind(scenario, kind) ? kind : BAD_KINDS;
}

struct sim_bad_update sim_bad_update_of(const struct scenario *scenario, uint64_t seed,
                                        uint64_t run)
{
    const struct sim_chance chance = {.seed = seed, .run = run};
    struct sim_bad_update bad = {.kind = sim_bad_kind_of(scenario, seed, run)};
    if (bad.kind != BAD_KINDS) {
        bad.update = draw_index(&chance, scenario, bad.kind, DRAW_UPDATE);
        bad.some_nodes = draw(&chance, DRAW_SOME_NODES) < scenario->bad_updates.some_nodes;
    }
    if (bad.kind == BAD_BREAKS) {
        bad.service = draw_index(&chance, scenario, bad.kind, DRAW_SERVICE);
    }
    return bad;
}

/* Draws one node, and each other one with a probability of one half. Returns their number. */
static uint32_t draw_nodes(const struct sim_chance *chance, uint32_t node_count, uint32_t *ret)
{
    uint32_t first = (uint32_t)(draw(chance, DRAW_FIRST_NODE) * node_count), count = 0;
    for (uint32_t i = 0; i < node_count; i++) {
        if (i == first || sim_chance_uniform(chance, i, SIM_FOR_BAD_UPDATE, DRAW_NODE, 0) < 0.5) {
            ret[count++] = i;
        }
    }
    return count;
}

const struct scenario *sim_draw_bad_update(struct sim_drawn *drawn, const struct scenario *scenario,
                                           uint64_t seed, uint64_t run)
{
    static const uint8_t fates[BAD_KINDS] = {[BAD_FAILS] = FATE_ABORTS,
                                             [BAD_BREAKS] = FATE_SUCCEEDS,
                                             [BAD_KILLS] = FATE_KILLS,
                                             [BAD_CRASHES] = FATE_CRASHES};
    drawn->bad = sim_bad_update_of(scenario, seed, run);
    if (drawn->bad.kind == BAD_KINDS) {
        return scenario;
    }
    struct scenario *copy = drawn->scenario = xmemdup(scenario, 1, sizeof *scenario);
    copy->updates = xmemdup(scenario->updates, scenario->update_count, sizeof *copy->updates);
    memset(copy->bad_updates.rates, 0, sizeof copy->bad_updates.rates); /* in case it is saved */
    struct scenario_update *update = &copy->updates[drawn->bad.update];
    update->fate = fates[drawn->bad.kind];
    if (drawn->bad.kind == BAD_BREAKS) {
        update->breaks = &drawn->bad.service;
        update->break_count = 1;
    }
    if (drawn->bad.some_nodes) {
        const struct sim_chance chance = sim_chance_of(scenario, seed, run);
        update->bad_on = drawn->nodes = xcalloc(scenario->node_count, sizeof *drawn->nodes);
        update->bad_on_count = draw_nodes(&chance, scenario->node_count, drawn->nodes);
    }
    return copy;
}

void sim_drawn_clear(struct sim_drawn *drawn)
{
    if (drawn->scenario != NULL) {
        free(drawn->scenario->updates);
    }
    free(drawn->scenario);
    free(drawn->nodes);
}

char *sim_drawn_describe(const struct sim_drawn *drawn)
{
    const struct scenario *scenario = drawn->scenario;
    if (scenario == NULL) {
        return NULL;
    }
    const struct scenario_update *update = &scenario->updates[drawn->bad.update];
    CAU_TEXT(text);
    cau_text_printf(&text, "the update \"%s\" ", update->id);
    if (drawn->bad.kind == BAD_BREAKS) {
        cau_text_printf(&text, "breaks %s", scenario->services[drawn->bad.service].name);
    } else {
        cau_text_say(&text, scenario_bad_phrases[drawn->bad.kind]);
    }
    if (update->bad_on_count > 0) {
        cau_text_printf(&text, " on %u of the %u nodes", update->bad_on_count,
                        scenario->node_count);
    }
    return cau_text_take(&text);
}
