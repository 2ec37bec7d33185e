/* See change.h. */
#include "sim/study/tune/change.h"

#include "core/util/owned.h"
#include "sim/study/axis.h"
#include "sim/study/timing.h"
#include "sim/study/tune/limit.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>
#include <sys/param.h>

#define TASK_RUNS 32u

/* A finding reads "SUBJECT FIGURE UNIT instead of FIGURE". MEASURE_HARMED is missing, because few
 * random runs have a bad update, and each kind is compared by itself. */
static const struct {
    const char *subject, *unit;
    enum measure measure;
    enum tune_effect if_worse;
} rows[] = {
    {"writes are lost in ", " of the runs", MEASURE_WRITES_LOST, TUNE_LESS_SAFE},
    {"quorum is lost in ", " of the runs", MEASURE_QUORUM_LOST, TUNE_LESS_SAFE},
    {"a service stays down after ", " of the runs", MEASURE_SERVICE_LOST, TUNE_LESS_SAFE},
    {"a run loses ", " nodes", MEASURE_NODES_LOST, TUNE_LESS_SAFE},
    {"there is no spare vote for ", "", MEASURE_NO_SPARE_VOTE, TUNE_LESS_SAFE},
    {"a service runs on its last copy for ", "", MEASURE_NO_SPARE_COPY, TUNE_LESS_SAFE},
    {"the worst downtime is ", "", MEASURE_DOWNTIME, TUNE_LESS_SAFE},
    {"the total downtime is ", "", MEASURE_TOTAL_DOWNTIME, TUNE_LESS_SAFE},
    {"", " of the runs finish", MEASURE_ABORTED, TUNE_COST},
    {"a run leaves ", " nodes unpatched", MEASURE_UNPATCHED, TUNE_COST},
    {"", " of the runs fit one window", MEASURE_OVERRUN, TUNE_COST},
    {"nodes stay unpatched for ", " days", MEASURE_DAYS, TUNE_COST},
    {"a run takes ", " (90th percentile)", MEASURE_DURATION, TUNE_COST},
};

/* What is known about one of the two policies. */
struct side {
    struct scenario scenario; /* a view, with the measured minimums of both */
    const char *name;
    struct result *block; /* the runs that are being simulated */
    uint32_t handed_out;
    struct tune_pairs pairs[MEASURES]; /* of the other policy's runs and these */
    struct sim_lengths lengths;
    bool took_node_out;  /* in any run */
    uint32_t past_trace; /* runs that outlast the failure trace */
    struct sim_harm harm;
    struct tune_faults faults;
    char *risks[TUNE_RISKS]; /* that the other policy does not have */
};

enum { OLD, NEW, SIDES };

struct pair {
    struct side sides[SIDES];
    struct sim_estimate_options options;
    uint32_t first, end; /* the runs of the current block */
    struct sim_strikes strikes;
    uint32_t worse_run[MEASURES]; /* 1 + the first in which the new policy does more harm; or 0 */
    /* If the old side is a repaired version of the old policy; see simulate_pair. */
    struct scenario *repaired;
    double unrepaired_aborts;
};

static void pair_init(struct pair *ret, const struct sim_estimate_options *options,
                      const struct scenario *before)
{
    *ret = (struct pair){.sides = {{.name = "old"}, {.name = "new"}}, .options = *options};
    sim_view_init(&ret->sides[OLD].scenario, before);
    sim_view_init(&ret->sides[NEW].scenario, options->scenario);
    scenario_raise_measured_minimums(&ret->sides[OLD].scenario, &options->scenario->options);
    scenario_raise_measured_minimums(&ret->sides[NEW].scenario, &before->options);
}

static void pair_clear(struct pair *pair)
{
    for (struct side *side = pair->sides; side < pair->sides + SIDES; side++) {
        free(side->block);
        sim_lengths_clear(&side->lengths);
        tune_faults_done(&side->faults);
        for (enum tune_risk risk = 0; risk < TUNE_RISKS; risk++) {
            free(side->risks[risk]);
        }
        sim_view_done(&side->scenario);
    }
    scenario_free(pair->repaired);
}

/* ---- simulating ---- */

static bool next_task(void *ctx, struct sim_task *ret)
{
    struct pair *pair = ctx;
    for (uint32_t cell = 0; cell < SIDES; cell++) {
        if (sim_task_cut(ret, TASK_RUNS, &pair->sides[cell].handed_out, pair->end)) {
            ret->cell = cell;
            return true;
        }
    }
    return false;
}

static bool open_cell(void *ctx, uint32_t cell, struct sim_cell *ret, char **reterr_why)
{
    struct pair *pair = ctx;
    (void)reterr_why;
    *ret = (struct sim_cell){.scenario = &pair->sides[cell].scenario, .lent = true};
    return true;
}

static bool store_row(void *ctx, uint32_t cell, uint64_t run, const struct result *result,
                      char **reterr_why)
{
    struct pair *pair = ctx;
    struct side *side = &pair->sides[cell];
    if (result == NULL || result->of[RESULT_VIOLATIONS] > 0) {
        *reterr_why = xasprintf("run %" PRIu64 " of the %s policy %s, which is a bug in Caucus",
                                run, side->name, result == NULL ? "crashed" : "broke an invariant");
        return false;
    }
    side->block[run - pair->first] = *result;
    side->past_trace += result->of[RESULT_PAST_TRACE] > 0;
    side->took_node_out |= result->took_node_out;
    sim_strikes_add(&pair->strikes, result);
    sim_lengths_add(&side->lengths, (uint32_t)run, result);
    return true;
}

static void add_block(struct pair *pair)
{
    struct side *old = &pair->sides[OLD], *new = &pair->sides[NEW];
    const struct tune_sample before = {.rows = old->block, .runs = pair->end - pair->first};
    const struct tune_sample after = {.rows = new->block, .runs = before.runs};
    for (enum measure measure = 0; measure < MEASURES; measure++) {
        tune_pairs_add(&old->pairs[measure], measure, after, before);
        tune_pairs_add(&new->pairs[measure], measure, before, after);
        for (uint32_t i = 0; i < before.runs && pair->worse_run[measure] == 0; i++) {
            if (measure_of(measure, &new->block[i]) > measure_of(measure, &old->block[i])) {
                pair->worse_run[measure] = pair->first + i + 1;
            }
        }
    }
}

/* Simulates the random runs and the bad updates of both policies. */
static int simulate(struct pair *pair, char **reterr_why)
{
    struct sim_estimate_options options = pair->options;
    const struct sim_sample sample = {.ctx = pair,
                                      .engine = options.engine,
                                      .seed = options.seed,
                                      .jobs = options.jobs,
                                      .stop = options.stop,
                                      .next = next_task,
                                      .open = open_cell,
                                      .shared_cells = SIDES,
                                      .took = store_row};
    for (struct side *side = pair->sides; side < pair->sides + SIDES; side++) {
        side->block = xcalloc(MIN(options.runs, SIM_BLOCK_RUNS), sizeof *side->block);
        sim_lengths_init(&side->lengths, options.runs, MEASURE_DURATION_QUANTILE);
    }
    for (; pair->first < options.runs; pair->first = pair->end) {
        pair->end = MIN(pair->first + SIM_BLOCK_RUNS, options.runs);
        int rc = sim_sample_run(&sample, reterr_why);
        if (rc != 0) {
            return rc;
        }
        add_block(pair);
    }
    for (struct side *side = pair->sides; side < pair->sides + SIDES; side++) {
        sim_lengths_sort(&side->lengths);
        options.scenario = &side->scenario;
        side->harm = sim_harm_measure(&options);
    }
    return 0;
}

static bool prepare_faults(struct pair *pair, char **reterr_why)
{
    for (struct side *side = pair->sides; side < pair->sides + SIDES; side++) {
        if (!tune_faults_init_quick(&side->faults, &side->scenario, pair->options.seed,
                                    reterr_why)) {
            return false;
        }
    }
    return true;
}

/* Finds the single faults that cost more under the policy of this side than under the other. */
static int search_faults(struct pair *pair, uint32_t index, char **reterr_why)
{
    struct side *side = &pair->sides[index], *other = &pair->sides[SIDES - 1 - index];
    int rc = tune_faults_find_new(&side->faults, &other->faults, &pair->options, side->risks,
                                  reterr_why);
    if (rc != 0 || !side->faults.defect) {
        return rc;
    }
    *reterr_why = xasprintf("a fault breaks an invariant under the %s policy, which is a bug in "
                            "Caucus; `caucus verify` shows it",
                            side->name);
    return SIM_ESTIMATE_DEFECT;
}

/* ---- comparing ---- */

struct comparison {
    struct tune_change *change;
    const struct side *before, *after;
    const struct pair *pair;
    bool gives_up; /* see TUNE_MORE_ABORTS; what the new policy then saves is no gain */
};

static enum tune_effect effect_of(const struct comparison *comparison, bool is_worse,
                                  bool is_better, enum tune_effect if_worse)
{
    return is_worse ? if_worse : is_better && !comparison->gives_up ? TUNE_GAIN : TUNE_SAME;
}

/* Takes the finding's text over. */
static void add_finding(struct tune_change *change, struct tune_finding finding)
{
    if (finding.effect == TUNE_SAME) {
        cau_replace(&finding.text, NULL);
    }
    change->findings[change->count++] = finding;
}

/* A run that checks nothing also ends sooner, so its figures can even look better [SPEC 9.4]. */
static void compare_checks(const struct comparison *comparison)
{
    bool before = comparison->before->scenario.options.policy.recover_limit_ms > 0;
    bool after = comparison->after->scenario.options.policy.recover_limit_ms > 0;
    enum tune_effect effect =
        effect_of(comparison, before && !after, after && !before, TUNE_LESS_SAFE);
    char *text = xasprintf("services and replicas are %s checked after a node's return",
                           after ? "now" : "no longer");
    add_finding(comparison->change,
                (struct tune_finding){"ChecksAfterReturn", effect, NAN, NAN, text});
}

/* The harm of these options needs a bad update of a sort that a scenario may lack. */
static void compare_guard(const struct comparison *comparison)
{
    static const char *const names[] = {"drain_only_for_restart", "force_pause_and_drain",
                                        "force_pause_no_drain"};
    const struct scenario *before = &comparison->before->scenario;
    const struct scenario *after = &comparison->after->scenario;
    CAU_TEXT(added);
    CAU_TEXT(removed);
    for (size_t i = 0; i < ARRAY_SIZE(names) && after->role_count > 0; i++) {
        const struct cau_option *option = cau_option_find(names[i]);
        char buf[CAU_UNIT_MAX];
        if (!cau_option_equal(&before->options, &after->options, option)) {
            cau_text_item(cau_option_get(&after->options, option, buf).truth ? &added : &removed,
                          " and ", "%s", names[i]);
        }
    }
    enum tune_effect effect =
        effect_of(comparison, added.size > 0, removed.size > 0, TUNE_LESS_SAFE);
    char *text =
        xasprintf("the service guard is %sweakened by %s", added.size > 0 ? "" : "no longer ",
                  added.size > 0 ? added.data : removed.data);
    add_finding(comparison->change, (struct tune_finding){"ServiceGuard", effect, NAN, NAN, text});
}

/* Returns how many instances of the service a drain must leave. While other nodes are out, a
 * service without min_instances keeps a spare copy or its majority [SPEC 9.13]. */
static uint32_t instances_kept(const struct scenario *scenario, uint32_t service, bool others_out)
{
    const struct scenario_service *one = &scenario->services[service];
    bool given;
    uint32_t minimum = scenario_service_minimum(scenario, service, &scenario->options, &given);
    uint32_t usual = cau_copies_wanted(one->promoted_count == 1, one->role_count);
    return others_out && !given ? MAX(minimum, MIN(usual, one->role_count - 1)) : minimum;
}

/* Lists the services of which a drain may leave fewer instances under `side` than under `other`. */
static void list_lower_minimums(struct cau_text *text, const struct side *side,
                                const struct side *other)
{
    const struct scenario *scenario = &side->scenario;
    bool is_parallel = scenario->options.policy.max_parallel_nodes != 1;
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        bool others_out = is_parallel && instances_kept(scenario, i, false) >=
                                             instances_kept(&other->scenario, i, false);
        uint32_t own = instances_kept(scenario, i, others_out);
        uint32_t others = instances_kept(&other->scenario, i, others_out);
        if (own < others) {
            cau_text_item(text, ", ", "%" PRIu32 " of %s instead of %" PRIu32, own,
                          scenario->services[i].name, others);
        }
    }
}

/* A run that waits forever keeps the lock and its drained nodes, and reports no failure. */
static void list_endless_waits(struct cau_text *text, const struct side *side,
                               const struct side *other)
{
    CAU_OWNED char *limits =
        sim_endless_limits(&side->scenario.options.policy, &other->scenario.options.policy);
    cau_text_say(text, limits != NULL ? limits : "");
}

/* Lists the services whose writes may be lost under the options of `side`, but not of `other`. */
static void list_accepted_losses(struct cau_text *text, const struct side *side,
                                 const struct side *other)
{
    const struct scenario *scenario = &side->scenario;
    const struct cau_options *own = &scenario->options, *others = &other->scenario.options;
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        if (scenario_service_is_named(scenario, i, own->may_lose_writes,
                                      own->may_lose_writes_count) &&
            !scenario_service_is_named(scenario, i, others->may_lose_writes,
                                       others->may_lose_writes_count)) {
            cau_text_item(text, ", ", "%s", scenario->services[i].name);
        }
    }
}

/* Adds a finding from the options alone, since few random runs would show the harm. `list` names
 * what one side allows and the other does not, and its text follows `worse` or `better`. */
static void compare_allowed(const struct comparison *comparison, const char *key,
                            void (*list)(struct cau_text *text, const struct side *side,
                                         const struct side *other),
                            const char *worse, const char *better)
{
    CAU_TEXT(added);
    CAU_TEXT(removed);
    list(&added, comparison->after, comparison->before);
    list(&removed, comparison->before, comparison->after);
    enum tune_effect effect =
        effect_of(comparison, added.size > 0, removed.size > 0, TUNE_LESS_SAFE);
    char *text = added.size > 0 ? xasprintf("%s %s", worse, added.data)
                                : xasprintf("%s %s", better, removed.data);
    add_finding(comparison->change, (struct tune_finding){key, effect, NAN, NAN, text});
}

static void compare_faults(const struct comparison *comparison)
{
    static const struct {
        const char *key, *worse, *better;
    } risks[TUNE_RISKS] = {
        [TUNE_QUORUM] = {"QuorumAfterFault", "quorum is lost", "quorum now holds"},
        [TUNE_WRITES] = {"PromotionAfterFault", "a replica that is behind is promoted",
                         "a replica that is behind is no longer promoted"}};
    for (enum tune_risk risk = 0; risk < TUNE_RISKS; risk++) {
        const char *added = comparison->after->risks[risk], *gone = comparison->before->risks[risk];
        char *text = added != NULL  ? xasprintf("%s if %s", risks[risk].worse, added)
                     : gone != NULL ? xasprintf("%s if %s", risks[risk].better, gone)
                                    : NULL;
        enum tune_effect effect =
            effect_of(comparison, added != NULL, gone != NULL, TUNE_LESS_SAFE);
        add_finding(comparison->change,
                    (struct tune_finding){risks[risk].key, effect, NAN, NAN, text});
    }
}

static void compare_bad_updates(const struct comparison *comparison)
{
    static const char *const keys[BAD_KINDS] = {[BAD_FAILS] = "NodesHarmedIfUpdateFails",
                                                [BAD_BREAKS] = "NodesHarmedIfUpdateBreaks",
                                                [BAD_KILLS] = "NodesHarmedIfUpdateKills",
                                                [BAD_CRASHES] = "NodesHarmedIfUpdateCrashes"};
    const struct sim_harm *before = &comparison->before->harm, *after = &comparison->after->harm;
    for (enum scenario_bad_kind kind = 0; kind < BAD_KINDS; kind++) {
        enum tune_effect effect =
            effect_of(comparison, sim_harm_is_clearly_worse(after, before, kind),
                      sim_harm_is_clearly_worse(before, after, kind), TUNE_LESS_SAFE);
        char *text = xasprintf("an update that %s harms %.1f nodes instead of %.1f",
                               scenario_bad_phrases[kind], after->mean[kind], before->mean[kind]);
        add_finding(
            comparison->change,
            (struct tune_finding){keys[kind], effect, before->mean[kind], after->mean[kind], text});
    }
    char one[MEASURE_TEXT_MAX], other[MEASURE_TEXT_MAX];
    double runs = after->runs[BAD_CRASHES]; /* 0, and so no share, without that kind */
    struct tune_finding finding = {
        "QuorumLostIfUpdateCrashes",
        effect_of(comparison, sim_harm_clearly_costs_quorum(after, before),
                  sim_harm_clearly_costs_quorum(before, after), TUNE_LESS_SAFE),
        before->delayed_quorum_losses / runs, after->delayed_quorum_losses / runs, NULL};
    finding.text = xasprintf("an update that %s costs quorum in %s of the runs instead of %s",
                             scenario_bad_phrases[BAD_CRASHES], measure_percent(finding.after, one),
                             measure_percent(finding.before, other));
    add_finding(comparison->change, finding);
}

/* New canaries may pay for a further node that gets such an update before the run stops. Otherwise
 * no policy could ever update more nodes at a time. */
static void compare_past_canaries(const struct comparison *comparison)
{
    static const char *const keys[BAD_KINDS] = {
        [BAD_FAILS] = "NodesHarmedIfUpdateFailsPastCanaries",
        [BAD_KILLS] = "NodesHarmedIfUpdateKillsPastCanaries"};
    const struct sim_harm *before = &comparison->before->harm, *after = &comparison->after->harm;
    if (comparison->before->scenario.options.policy.canary == 0 &&
        comparison->after->scenario.options.policy.canary == 0) {
        return;
    }
    for (enum scenario_bad_kind kind = 0; kind < BAD_KINDS; kind++) {
        if (!sim_harm_tries_past_canaries(kind)) {
            continue;
        }
        enum tune_effect effect =
            effect_of(comparison, sim_harm_is_worse_past_canaries(after, before, kind, false),
                      sim_harm_is_worse_past_canaries(before, after, kind, false),
                      sim_harm_is_worse_past_canaries(after, before, kind, true) ? TUNE_LESS_SAFE
                                                                                 : TUNE_COST);
        add_finding(comparison->change,
                    (struct tune_finding){keys[kind], effect, sim_harm_past_canaries(before, kind),
                                          sim_harm_past_canaries(after, kind),
                                          sim_harm_describe_past_canaries(after, before, kind)});
    }
}

static double figure_of(enum measure measure, const struct side *side)
{
    return measure == MEASURE_DURATION ? sim_lengths_figure(&side->lengths)
                                       : tune_pairs_mean_of_b(&side->pairs[measure]);
}

/* The duration decides nothing, so its percentiles are compared without a test. */
static bool is_worse(enum measure measure, const struct side *side, const struct side *than)
{
    if (measure == MEASURE_DURATION) {
        double more = figure_of(measure, side) - figure_of(measure, than);
        return isfinite(more) && measure_matters(measure, more, figure_of(measure, than));
    }
    return tune_pairs_is_beaten(&than->pairs[measure], measure);
}

static double to_json_unit(enum measure measure, double figure)
{
    return measures[measure].inverted             ? 1 - figure
           : measures[measure].unit == MEASURE_MS ? figure / RESULT_SECOND
                                                  : figure;
}

static void compare_runs(const struct comparison *comparison)
{
    const struct side *before = comparison->before, *after = comparison->after;
    for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
        enum measure measure = rows[i].measure;
        if (measure == MEASURE_OVERRUN && (before->scenario.options.window_count == 0 ||
                                           after->scenario.options.window_count == 0)) {
            continue;
        }
        char one[MEASURE_TEXT_MAX], other[MEASURE_TEXT_MAX];
        double from = figure_of(measure, before), to = figure_of(measure, after);
        enum tune_effect effect = effect_of(
            comparison, is_worse(measure, after, before), is_worse(measure, before, after),
            measure == MEASURE_ABORTED && comparison->gives_up ? TUNE_LESS_SAFE : rows[i].if_worse);
        char *text =
            xasprintf("%s%s%s instead of %s", rows[i].subject, measure_format(measure, to, one),
                      rows[i].unit, measure_format(measure, from, other));
        if (measure == MEASURE_ABORTED && comparison->pair->repaired != NULL &&
            !comparison->gives_up) {
            from = comparison->pair->unrepaired_aborts;
            effect = TUNE_GAIN;
            cau_replace(&text,
                        xasprintf("%s of the runs finish instead of %s; all else is compared "
                                  "with the old policy under the new time limits",
                                  measure_format(measure, to, one),
                                  measure_format(measure, from, other)));
        }
        const struct pair *pair = comparison->pair;
        if (effect == TUNE_LESS_SAFE && measures[measure].unit == MEASURE_SHARE &&
            pair->worse_run[measure] > 0) {
            comparison->change->examples[measure] =
                sim_estimate_replay(&pair->options, pair->worse_run[measure] - 1);
        }
        add_finding(comparison->change, (struct tune_finding){measures[measure].key, effect,
                                                              to_json_unit(measure, from),
                                                              to_json_unit(measure, to), text});
    }
}

static bool gives_up(const struct side *side, const struct side *than)
{
    double more = figure_of(MEASURE_ABORTED, side) - figure_of(MEASURE_ABORTED, than);
    return is_worse(MEASURE_ABORTED, side, than) && more >= TUNE_MORE_ABORTS;
}

/* Returns `before` with each time limit that is longer in `after`, or NULL if there is none. More
 * time overrides no guard, unlike a higher limit on nodes. */
static struct scenario *raise_time_limits(const struct scenario *before,
                                          const struct scenario *after)
{
    static const char *const names[] = {"begin_until",
                                        "drain_limit",
                                        "install_limit",
                                        "not_now_limit",
                                        "quorum_wait_minutes",
                                        "reboot_timeout_minutes",
                                        "recover_limit",
                                        "resume_limit",
                                        "scan_limit",
                                        "stage_limit",
                                        "stop_after",
                                        "suspend_cluster_node_timeout_minutes",
                                        "wait_for_storage_repair_timeout_minutes"};
    STRV settings = {0};
    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        const struct cau_option *option = cau_option_find(names[i]);
        char one[CAU_UNIT_MAX], other[CAU_UNIT_MAX];
        const struct cau_value old = cau_option_get(&before->options, option, one);
        const struct cau_value new = cau_option_get(&after->options, option, other);
        double from, to;
        if (old.kind == CAU_VALUE_TEXT && new.kind == CAU_VALUE_TEXT &&
            sim_axis_parse_number(option, old.text, &from) && from > 0 &&
            (!sim_axis_parse_number(option, new.text, &to) || to > from)) { /* or it has no end */
            strv_addf(&settings, "policy.%s=%s", names[i], new.text);
        }
    }
    if (settings.count == 0) {
        return NULL;
    }
    CAU_OWNED char *text = scenario_write(before), *why = NULL;
    const struct scenario_over over = {.settings = (const char *const *)settings.list,
                                       .setting_count = settings.count};
    return scenario_read(text, strlen(text), &over, &why);
}

/* A policy that aborts its runs never meets the risks of the later nodes, and so only looks safe.
 * If the new one has longer time limits, the old one gets them too, and is simulated again. */
static int simulate_pair(struct pair *ret, const struct sim_estimate_options *options,
                         const struct scenario *before, char **reterr_why)
{
    pair_init(ret, options, before);
    int rc = simulate(ret, reterr_why);
    struct scenario *repaired = rc == 0 && gives_up(&ret->sides[OLD], &ret->sides[NEW])
                                    ? raise_time_limits(before, options->scenario)
                                    : NULL;
    if (repaired == NULL) {
        return rc;
    }
    double aborts = figure_of(MEASURE_ABORTED, &ret->sides[OLD]);
    pair_clear(ret);
    pair_init(ret, options, repaired);
    ret->repaired = repaired;
    ret->unrepaired_aborts = aborts;
    return simulate(ret, reterr_why);
}

/* Lists the findings from what has been simulated so far. */
static void list_findings(struct tune_change *ret, const struct pair *pair)
{
    const struct side *old = &pair->sides[OLD], *new = &pair->sides[NEW];
    const struct comparison comparison = {ret, old, new, pair, gives_up(new, old)};
    compare_checks(&comparison);
    compare_allowed(&comparison, "EndlessWait", list_endless_waits,
                    "a run can wait forever: \"never\" is set for",
                    "a run can no longer wait forever for");
    compare_guard(&comparison);
    compare_allowed(&comparison, "MinInstances", list_lower_minimums,
                    "min_instances lets a drain leave fewer instances:",
                    "min_instances no longer lets a drain leave fewer instances:");
    compare_allowed(&comparison, "AcceptedLoss", list_accepted_losses, /* [SPEC 9.26] */
                    "may_lose_writes accepts that a run loses writes of",
                    "may_lose_writes no longer accepts that a run loses writes of");
    compare_faults(&comparison);
    compare_bad_updates(&comparison);
    compare_past_canaries(&comparison);
    compare_runs(&comparison);
    ret->placements = new->faults.tried;
    ret->took_node_out = new->took_node_out;
    ret->strikes = pair->strikes;
    sim_strikes_finish(&ret->strikes, pair->options.scenario);
    /* With random starts, a few runs outlast any trace. They only dilute a difference a little. */
    ret->outlasts_trace = MAX(old->past_trace, new->past_trace) > pair->options.runs / 20;
}

int tune_change_compare(struct tune_change *ret, const struct sim_estimate_options *options,
                        const struct scenario *before, char **reterr_why)
{
    CAU_AT_END(pair_clear) struct pair pair;
    int rc = simulate_pair(&pair, options, before, reterr_why);
    if (rc != 0) {
        return rc;
    }
    if (!prepare_faults(&pair, reterr_why)) {
        return -EINVAL;
    }
    if ((rc = search_faults(&pair, NEW, reterr_why)) != 0 ||
        (rc = search_faults(&pair, OLD, reterr_why)) != 0) {
        return rc;
    }
    list_findings(ret, &pair);
    return 0;
}

/* ---- the check of a recommendation ---- */

const char *tune_change_assumption(const struct scenario *scenario)
{
    return sim_can_lose_votes(scenario) || scenario_bad_rate(scenario) > 0 ? NULL : "typical";
}

uint32_t tune_change_runs(uint32_t given, enum engine_id engine)
{
    return given > 0 ? MAX(given, TUNE_CHANGE_RUNS_MIN) : engine == ENGINE_HEAP ? 2000 : 200;
}

/* Returns the first finding that is less safe (malloc'd), or NULL. */
static char *find_gravest_loss(const struct pair *pair)
{
    CAU_AT_END(tune_change_clear) struct tune_change change = {0};
    list_findings(&change, pair);
    for (uint32_t i = 0; i < change.count; i++) {
        if (change.findings[i].effect == TUNE_LESS_SAFE) {
            return xstrdup(change.findings[i].text);
        }
    }
    return NULL;
}

static int find_loss(const struct sim_estimate_options *options, const struct scenario *before,
                     bool any_loss, char **ret_loss, char **reterr_why)
{
    CAU_AT_END(pair_clear) struct pair pair;
    int rc = simulate_pair(&pair, options, before, reterr_why);
    if (rc != 0 || (any_loss && (*ret_loss = find_gravest_loss(&pair)) != NULL)) {
        return rc;
    }
    if (!prepare_faults(&pair, reterr_why)) {
        return -EINVAL;
    }
    rc = search_faults(&pair, NEW, reterr_why);
    *ret_loss = rc == 0 ? find_gravest_loss(&pair) : NULL;
    return rc;
}

static struct scenario *copy_with_rates(const struct scenario *scenario, char **reterr_why)
{
    CAU_OWNED char *text = scenario_write(scenario);
    const struct scenario_over over = {.assume = tune_change_assumption(scenario)};
    return scenario_read(text, strlen(text), &over, reterr_why);
}

int tune_change_find_loss(const struct sim_estimate_options *options, const struct scenario *before,
                          bool any_loss, char **ret_loss, char **reterr_why)
{
    struct sim_estimate_options all = *options;
    struct scenario *old = copy_with_rates(before, reterr_why);
    struct scenario *new = old != NULL ? copy_with_rates(options->scenario, reterr_why) : NULL;
    all.scenario = new;
    all.runs = tune_change_runs(options->runs, options->engine);
    *ret_loss = NULL;
    int rc = new != NULL ? find_loss(&all, old, any_loss, ret_loss, reterr_why) : -EINVAL;
    scenario_free(old);
    scenario_free(new);
    return rc;
}

void tune_change_clear(struct tune_change *change)
{
    while (change->count > 0) {
        free(change->findings[--change->count].text);
    }
    for (enum measure measure = 0; measure < MEASURES; measure++) {
        cau_replace(&change->examples[measure], NULL);
    }
}

const char *tune_change_example(const struct tune_change *change, uint32_t finding)
{
    for (enum measure measure = 0; measure < MEASURES; measure++) {
        if (streq(measures[measure].key, change->findings[finding].key)) {
            return change->examples[measure];
        }
    }
    return NULL;
}

uint32_t tune_change_count(const struct tune_change *change, enum tune_effect effect)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < change->count; i++) {
        count += change->findings[i].effect == effect;
    }
    return count;
}
