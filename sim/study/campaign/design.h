/* The cells of a campaign: which policy, and which value of each factor.
 *
 * A design is a list of points; cell = point * policies + policy. On a grid a point is one level of
 * each factor, the first factor's changing most slowly; else it is a place in the unit cube, each
 * side of which is a factor's distribution. */
#ifndef CAMPAIGN_DESIGN_H
#define CAMPAIGN_DESIGN_H

#include "core/util/strv.h"
#include "scenarios/format/campaign.h"
#include "sim/rivals/rivals.h"
#include "sim/study/sample.h"

struct design {
    const struct campaign *campaign; /* lent */
    uint32_t points, cells;
    double *places;                 /* points x factors, each in (0, 1); NULL: a grid */
    struct rival_decider *deciders; /* of each policy, before factors */
    struct strv minimums;           /* items of min_instances, by which all cells are measured */
    double rate_factor;             /* multiplies the failure rates in design_open; usually 1 */
};

/* Returns 0, or < 0 with a sentence (malloc'd): too many cells, levels that are the same, a decider
 * that there is not. */
int design_init(struct design *design, const struct campaign *campaign, char **reterr_why);
void design_done(struct design *design);

uint32_t design_policy(const struct design *design, uint32_t cell);

/* Who decides in a cell; NULL: the core. And with which settings: lent, or made in `room`, which
 * does not move then. NULL with a sentence (malloc'd): a factor's value is none of the setting's.
 */
const struct rival *design_rival(const struct design *design, uint32_t cell);
const struct rival_decider *design_decider(const struct design *design, uint32_t cell,
                                           struct rival_decider *room, char **reterr_why);
/* The same as `caucus simulate --decider` takes it, malloc'd. */
char *design_decider_word(const struct design *design, uint32_t cell);

/* Does a program decide in any cell? */
bool design_has_program(const struct design *design);

/* The value of a factor in a cell, as JSON text, malloc'd. */
char *design_value(const struct design *design, uint32_t cell, uint32_t factor);

/* JSON text as the results show it: a text without quotes and escapes; malloc'd. */
char *design_shown(const char *json);

/* The scenario of a cell; NULL with a sentence (malloc'd) that names the cell. */
struct scenario *design_scenario(const struct design *design, uint32_t cell, char **reterr_why);

/* The scenario with the current policy under the conditions of a cell; NULL if that is invalid. */
struct scenario *design_current(const struct design *design, uint32_t cell);

/* Returns false for a cell of a grid whose values give no valid scenario together. Such a cell
 * keeps its number, and gets no runs. This parses the scenario. */
bool design_is_possible(const struct design *design, uint32_t cell);

/* Returns the first possible cell, or the last cell if there is none. */
uint32_t design_first_possible(const struct design *design);

/* A cell's scenario with its decider, for a sampler (as its `open`); `room` as above. */
bool design_open(const struct design *design, uint32_t cell, struct rival_decider *room,
                 struct sim_cell *ret, char **reterr_why);

/* The weather of run `run` of a cell: the number to be given as --run. */
uint64_t design_weather(const struct design *design, uint32_t cell, uint64_t run);

/* Returns whether any cell has random bad updates, and therefore gets added runs. A plan with one
 * run in each cell is a sweep, and gets none. */
bool design_has_strata(const struct design *design);

/* Chooses the runs that are added to the `plain` ones of a cell. Returns 0, or < 0 with a message
 * (malloc'd). `ret` must be zero or hold earlier strata, which are freed. */
int design_strata(const struct design *design, uint32_t cell, uint32_t plain,
                  struct sim_strata *ret, char **reterr_why);

/* Checks that every possible cell can be run, that each policy and each value of a factor has such
 * a cell, and that each factor makes a difference. Returns 0, or < 0 with a message (malloc'd). */
int design_check(const struct design *design, char **reterr_why);

/* "cell 7 (careful, boot=2m)", malloc'd. */
char *design_name(const struct design *design, uint32_t cell);

/* deciders.c, for design_init: as there. */
int design_deciders_init(struct design *design, char **reterr_why);

/* Does it vary a setting of deciders, which no scenario knows? */
bool design_is_setting(const struct campaign_factor *factor);

#endif
