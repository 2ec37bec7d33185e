/* See space.h. */
#include "sim/study/tune/space.h"

#include "core/util/owned.h"
#include "core/util/strv.h"
#include "sim/run/room.h"
#include "sim/world/chance.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>

#define MINUTE         60000.0      /* ms */
#define GRAIN          (MINUTE / 2) /* durations are multiples of it */
#define NS_PER_MS      1000000
#define NODES_IN_ORDER 64u /* nobody would read a longer node_order */

static void add(struct tune_space *space, const char *name, double from, double to, bool log)
{
    if (from < to) {
        space->knobs[space->count++] = (struct tune_knob){
            .option = cau_option_find(name), .from = from, .to = to, .log = log, .free = true};
    }
}

static struct tune_knob *find(struct tune_space *space, const struct cau_option *option)
{
    for (uint32_t i = 0; i < space->count; i++) {
        if (space->knobs[i].option == option) {
            return &space->knobs[i];
        }
    }
    return NULL;
}

/* Choice 0 is the present policy. */
static void add_choice(struct tune_knob *knob, const char *text)
{
    strv_add_once(&knob->choices, text);
    knob->to = (double)knob->choices.count;
}

enum node_order { AS_LISTED, REVERSED, BUSIEST_FIRST, NODE_ORDERS };

/* Higher ranks go first. Nodes with a promoted role go last, or that role would move twice. */
static int64_t rank_of(const struct scenario *scenario, uint32_t node, enum node_order order)
{
    int64_t roles = 0;
    bool promoted = false;
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        roles += scenario->roles[i].node == node;
        promoted |= scenario->roles[i].node == node && scenario->roles[i].promoted;
    }
    int64_t rank = order == REVERSED ? node : order == BUSIEST_FIRST ? roles : 0;
    return promoted ? rank - UINT32_MAX : rank;
}

static void add_node_order(struct tune_knob *knob, const struct scenario *scenario,
                           enum node_order order)
{
    uint32_t nodes[NODES_IN_ORDER];
    CAU_TEXT(text);
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        uint32_t at = node;
        int64_t rank = rank_of(scenario, node, order);
        for (; at > 0 && rank_of(scenario, nodes[at - 1], order) < rank; at--) {
            nodes[at] = nodes[at - 1];
        }
        nodes[at] = node;
    }
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        cau_text_item(&text, ",", "%s", scenario->nodes[nodes[i]].name);
    }
    add_choice(knob, text.data);
}

void tune_space_init(struct tune_space *space, const struct scenario *base)
{
    double nodes = base->node_count, at_once = sim_room(base);
    *space = (struct tune_space){.base = base, .text = scenario_write(base)};
    add(space, "max_failed_nodes", 0, nodes - 1, false);
    add(space, "max_retries_per_node", 0, 6, false);
    add(space, "suspend_retries_per_node", 0, 6, false);
    add(space, "reboot_timeout_minutes", 5 * MINUTE, 60 * MINUTE, true);
    add(space, "quorum_wait_minutes", 1 * MINUTE, 60 * MINUTE, true);
    add(space, "max_parallel_nodes", 1, at_once, false);
    add(space, "min_spare_votes", 0, floor(at_once / 2), false);
    if (nodes > 1 && nodes <= NODES_IN_ORDER) {
        add(space, "node_order", 0, NODE_ORDERS, false);
        for (enum node_order i = 0; i < NODE_ORDERS; i++) {
            add_node_order(&space->knobs[space->count - 1], base, i);
        }
    }
    free(tune_space_vary(space, "site_aware_updating_order=all")); /* there may be no sites */
    if (nodes > 1) {
        add(space, "canary", 0, 1, false);
        space->knobs[space->count - 1].on_demand = true;
        add(space, "canary_soak", 5 * MINUTE, 120 * MINUTE, true);
        space->knobs[space->count - 1].on_demand = true;
    }
}

void tune_space_done(struct tune_space *space)
{
    for (uint32_t i = 0; i < space->count; i++) {
        strv_clear(&space->knobs[i].choices);
    }
    free(space->text);
}

char *tune_space_vary(struct tune_space *space, const char *text)
{
    CAU_AT_END(sim_axis_clear) struct sim_axis axis;
    char *why = sim_axis_parse(&axis, text);
    if (why == NULL && axis.option == NULL) {
        return xasprintf("%s is no option; `caucus forecast --vary` compares designs", axis.name);
    }
    if (why != NULL || (why = sim_axis_expand(&axis, space->base)) != NULL) {
        return why;
    }
    const struct cau_option *option = axis.option;
    struct tune_knob *old = find(space, option);
    double most = option->max != CAU_NEVER ? (double)option->max : SIM_AXIS_END_MAX;
    if (axis.is_range && (axis.from < (double)option->min || axis.to > most)) {
        return xasprintf("%s: must be two valid values, is %s; see `caucus help options`",
                         option->name, axis.text);
    }
    if (!axis.is_range && axis.values.count > SIM_AXIS_VALUES_MAX) {
        return xasprintf("%s: more than the limit of %u values", option->name, SIM_AXIS_VALUES_MAX);
    }
    if (old != NULL && !old->free) {
        return xasprintf("%s is set on the command line or by --hold, so it cannot also be varied",
                         option->name);
    }
    if (old == NULL && space->count == TUNE_KNOBS_MAX) {
        return xasprintf("at most %u options can be varied", TUNE_KNOBS_MAX);
    }
    struct tune_knob *knob = old != NULL ? old : &space->knobs[space->count++];
    strv_clear(&knob->choices);
    *knob = (struct tune_knob){
        .option = option, .from = axis.is_range ? axis.from : 0, .to = axis.to, .free = true};
    knob->log = option->type == CAU_OPTION_DURATION && knob->from > 0;
    for (uint32_t i = 0; !axis.is_range && i < axis.values.count; i++) {
        add_choice(knob, axis.values.list[i]);
    }
    return NULL;
}

void tune_space_loosen(struct tune_space *space, const char *name)
{
    const struct cau_option *option = cau_option_find(name);
    space->causes.has[option - cau_option_table] = true;
    if (find(space, option) != NULL || space->held.has[option - cau_option_table] ||
        space->count == TUNE_KNOBS_MAX) {
        return;
    }
    char buf[CAU_UNIT_MAX];
    const struct cau_value value = cau_option_get(&space->base->options, option, buf);
    double ms = 0, nodes = space->base->node_count;
    if (value.kind == CAU_VALUE_NUMBER) {
        add(space, name, value.number, fmin(nodes - 1, value.number + fmax(3, nodes / 25)), false);
    } else if (option->type == CAU_OPTION_DURATION && value.kind == CAU_VALUE_TEXT &&
               sim_axis_parse_number(option, value.text, &ms) && ms > 0) {
        add(space, name, ms, fmin(8 * ms, (double)option->max), true);
    }
}

char *tune_space_hold(struct tune_space *space, const char *name)
{
    const struct cau_option *option = cau_option_find_any(name);
    struct tune_knob *knob = find(space, option);
    if (knob != NULL) {
        knob->free = false;
    }
    if (option != NULL) {
        space->held.has[option - cau_option_table] = true;
    }
    return option != NULL ? NULL : xasprintf("%s is not an option", name);
}

void tune_space_share_minimums(struct tune_space *space, struct scenario *base)
{
    const struct tune_knob *knob = find(space, cau_option_find("min_instances"));
    if (knob == NULL) {
        return;
    }
    scenario_raise_measured_minimums(base, &base->options);
    for (uint32_t i = 0; i < knob->choices.count; i++) {
        struct tune_candidate candidate = tune_candidate_present();
        CAU_OWNED char *why = NULL;
        candidate.values[knob - space->knobs] = i + 1;
        struct scenario *scenario = tune_candidate_scenario(space, &candidate, &why);
        if (scenario != NULL) {
            scenario_raise_measured_minimums(base, &scenario->options);
        }
        scenario_free(scenario);
    }
    cau_replace(&space->text, scenario_write(base));
}

/* In ms. A distribution may have no longest time, so one in ten thousand may take longer. */
static double longest(const struct scenario_dist *dist)
{
    sim_nsec most = dist->law != LAW_SEQUENCE ? sim_chance_quantile(dist, 1 - 1e-4) : 0;
    for (uint32_t i = 0; dist->law == LAW_SEQUENCE && i < dist->count; i++) {
        most = dist->values[i] > most ? dist->values[i] : most;
    }
    return (double)most / NS_PER_MS;
}

/* The slowest step that this timeout must cover, in ms. A shorter one fails nodes that are only
 * slow, and the search would reward that. */
static double time_to_cover(const struct scenario *scenario, const struct cau_option *option)
{
    double delay = (double)scenario->start_delay / NS_PER_MS;
    double restart = 0, scan = 0, install = delay;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const struct scenario_node *node = &scenario->nodes[i];
        restart = fmax(restart,
                       longest(&node->shutdown) + longest(&node->boot) + longest(&node->startup));
    }
    for (uint32_t i = 0; i < scenario->plugin_count; i++) {
        scan = fmax(scan, longest(&scenario->plugins[i].scan));
    }
    for (uint32_t i = 0; i < scenario->update_count; i++) {
        install += longest(&scenario->updates[i].install);
    }
    if (streq(option->name, "reboot_timeout_minutes") ||
        streq(option->name, "quorum_wait_minutes")) {
        return restart + delay;
    }
    if (streq(option->name, "suspend_cluster_node_timeout_minutes") ||
        streq(option->name, "wait_for_storage_repair_timeout_minutes")) {
        return longest(&scenario->storage_resync);
    }
    return streq(option->name, "scan_limit")      ? scan
           : streq(option->name, "install_limit") ? install
                                                  : 0;
}

/* Removes the values below `least` ms. */
static void raise_timeout(struct tune_knob *knob, double least)
{
    STRV listed = knob->choices;
    knob->choices = (struct strv){0};
    for (uint32_t i = 0; i < listed.count; i++) {
        double ms;
        if (!sim_axis_parse_number(knob->option, listed.list[i], &ms) || ms >= least) {
            add_choice(knob, listed.list[i]);
        }
    }
    knob->from = listed.count > 0 ? 0 : least;
    knob->too_short = listed.count > 0 ? knob->choices.count == 0 : least >= knob->to;
    knob->free = !knob->too_short;
}

char *tune_space_finish(struct tune_space *space)
{
    char *why = NULL;
    for (uint32_t i = 0; i < space->count; i++) {
        struct tune_knob *knob = &space->knobs[i];
        double least = ceil(time_to_cover(space->base, knob->option) / GRAIN) * GRAIN;
        if (knob->free && least > knob->from) {
            raise_timeout(knob, least);
        }
        bool listed = knob->choices.count > 0;
        for (uint32_t k = 0; k < (listed ? knob->choices.count : 2) && why == NULL && knob->free;
             k++) {
            struct tune_candidate candidate = tune_candidate_present();
            candidate.values[i] = listed ? k + 1 : tune_knob_value(knob, k);
            scenario_free(tune_candidate_scenario(space, &candidate, &why));
        }
    }
    return why;
}

static bool is_whole(const struct tune_knob *knob)
{
    return knob->choices.count > 0 || knob->option->type != CAU_OPTION_DURATION;
}

double tune_knob_value(const struct tune_knob *knob, double place)
{
    double range = knob->to - knob->from;
    place = fmin(fmax(place, 0), 1);
    if (is_whole(knob)) {
        double value = fmin(floor(knob->from + place * (range + 1)), knob->to);
        return knob->choices.count > 0 && value < 1 ? NAN : value;
    }
    double ms =
        knob->log ? knob->from * pow(knob->to / knob->from, place) : knob->from + place * range;
    return GRAIN * fmax(1, round(ms / GRAIN));
}

double tune_knob_move(const struct tune_knob *knob, double value, int side, double share)
{
    double range = knob->to - knob->from;
    if (is_whole(knob)) {
        value = !isnan(value) ? value : knob->choices.count > 0 ? 0 : knob->from + range / 2;
        double moved = value + side * fmax(1, share * (range + 1));
        return tune_knob_value(knob, (moved - knob->from + 0.5) / (range + 1));
    }
    double place = knob->log ? log(value / knob->from) / log(knob->to / knob->from)
                             : (value - knob->from) / range;
    return tune_knob_value(knob, (isnan(value) ? 0.5 : place) + side * share);
}

const char *tune_knob_text(const struct tune_knob *knob, double value, char buf[CAU_UNIT_MAX])
{
    if (knob->choices.count > 0) {
        return knob->choices.list[(uint32_t)value - 1];
    }
    if (knob->option->auto_value != 0 && value >= knob->option->auto_value) {
        return "auto";
    }
    if (!is_whole(knob)) {
        return cau_duration_write((int64_t)value * NS_PER_MS, buf);
    }
    snprintf(buf, CAU_UNIT_MAX, "%.0f", value);
    return buf;
}

struct tune_candidate tune_candidate_present(void)
{
    struct tune_candidate candidate;
    for (uint32_t i = 0; i < TUNE_KNOBS_MAX; i++) {
        candidate.values[i] = NAN;
    }
    return candidate;
}

/* Returns the index of a knob whose values are a range, or space->count. */
static uint32_t find_range(const struct tune_space *space, const char *name)
{
    uint32_t i = 0;
    while (i < space->count && !(streq(space->knobs[i].option->name, name) &&
                                 space->knobs[i].free && space->knobs[i].choices.count == 0)) {
        i++;
    }
    return i;
}

bool tune_candidate_set(const struct tune_space *space, struct tune_candidate *candidate,
                        const char *name, double value)
{
    uint32_t index = find_range(space, name);
    if (index < space->count) {
        candidate->values[index] = value;
    }
    return index < space->count;
}

bool tune_candidate_protect(const struct tune_space *space, struct tune_candidate *candidate)
{
    const struct cau_policy *present = &space->base->options.policy;
    uint32_t canary = find_range(space, "canary"), soak = find_range(space, "canary_soak");
    bool varies = canary < space->count && !isnan(candidate->values[canary]);
    if (varies ? candidate->values[canary] < 1 : present->canary == 0) {
        if (canary == space->count) {
            return false;
        }
        candidate->values[canary] = 1;
        if (soak < space->count) {
            candidate->values[soak] = tune_knob_value(&space->knobs[soak], 0);
        }
        return true;
    }
    if (soak == space->count) {
        return false;
    }
    double now =
        isnan(candidate->values[soak]) ? (double)present->canary_soak_ms : candidate->values[soak];
    candidate->values[soak] = fmax(2 * now, 5 * MINUTE);
    return candidate->values[soak] <= space->knobs[soak].to;
}

bool tune_candidate_holds_max_lost(const struct tune_space *space,
                                   const struct tune_candidate *candidate)
{
    bool sets_failed = false, sets_lost = space->base->options.max_lost_nodes_given;
    for (uint32_t i = 0; i < space->count; i++) {
        const char *name = space->knobs[i].option->name;
        sets_failed |= !isnan(candidate->values[i]) && streq(name, "max_failed_nodes");
        sets_lost |= !isnan(candidate->values[i]) && streq(name, "max_lost_nodes");
    }
    return sets_failed && !sets_lost;
}

void tune_candidate_settings(const struct tune_space *space, const struct tune_candidate *candidate,
                             struct sim_over *over)
{
    char buf[CAU_UNIT_MAX];
    for (uint32_t i = 0; i < space->count; i++) {
        const struct tune_knob *knob = &space->knobs[i];
        if (!isnan(candidate->values[i])) {
            sim_over_option(over, knob->option, tune_knob_text(knob, candidate->values[i], buf));
        }
    }
    if (tune_candidate_holds_max_lost(space, candidate)) {
        snprintf(buf, sizeof buf, "%" PRIu32, space->base->options.policy.max_lost_nodes);
        sim_over_option(over, cau_option_find("max_lost_nodes"), buf);
    }
}

struct scenario *tune_candidate_scenario(const struct tune_space *space,
                                         const struct tune_candidate *candidate, char **reterr_why)
{
    CAU_AT_END(sim_over_done) struct sim_over over = {0};
    tune_candidate_settings(space, candidate, &over);
    const struct scenario_over settings = sim_over_of(&over, NULL);
    return scenario_read(space->text, strlen(space->text), &settings, reterr_why);
}
