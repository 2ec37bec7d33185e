/* The fields of a forecast, except those about services and the worst case. */
#include "sim/cmd/forecast/answer.h"

#include "core/cli/calendar.h"
#include "scenarios/format/file.h"
#include "sim/study/stats/measures.h"

#include <inttypes.h>
#include <math.h>
#include <time.h>

#define NAMES_MAX   8 /* in a list; more are counted */
#define REASONS_MAX 2u
#define DAY_MS      86400000

struct answer {
    struct output *out;
    struct cau_text *text; /* of the next field */
    const struct scenario *scenario;
    const struct forecast *forecast;
    const struct cau_names *names;
};

static void end_field(const struct answer *answer, const char *label)
{
    output_field(answer->out, label, "%s", answer->text->data);
    cau_text_clear(answer->text);
}

static const char *format_count(const struct sim_count *count, char buf[MEASURE_TEXT_MAX])
{
    return measure_format_estimate(MEASURE_QUORUM_LOST, count->probability, sim_count_error(count),
                                   buf);
}

/* The time of day, here, when so much of the run is over, to the nearest minute. */
static const char *say_clock(const struct scenario *scenario, sim_nsec span, char buf[16])
{
    struct tm local;
    time_t at = (time_t)(scenario->start_ms / 1000 + span / 1000000000 + (span > 0 ? 30 : 0));
    return localtime_r(&at, &local) != NULL && strftime(buf, 16, "%H:%M", &local) > 0 ? buf : "?";
}

static void say_names(const struct answer *answer, const uint32_t *nodes, uint32_t count)
{
    for (uint32_t i = 0; i < count && i < NAMES_MAX; i++) {
        cau_text_printf(answer->text, "%s%s", i == 0 ? "" : ", ",
                        answer->scenario->nodes[nodes[i]].name);
    }
    if (count > NAMES_MAX) {
        cau_text_printf(answer->text, " and %" PRIu32 " more", count - NAMES_MAX);
    }
}

/* ---- where it comes from ---- */

static sim_nsec middle(const struct scenario_dist *dist)
{
    return dist->law == LAW_EMPIRICAL ? dist->values[(dist->count - 1) / 2] : dist->a;
}

struct forecast_usual forecast_usual(const struct scenario *scenario)
{
    const struct scenario_node *node = &scenario->nodes[0];
    return (struct forecast_usual){
        .restart = middle(&node->shutdown) + middle(&node->boot) + middle(&node->startup),
        .install = scenario->update_count == 0 ? SIM_NEVER : middle(&scenario->updates[0].install)};
}

/* " (restart 1m40s, update 5s)": those that were measured, or those that were not. */
static void say_usual(const struct answer *answer, bool measured)
{
    const struct scenario_measured *from = &answer->scenario->measured;
    struct forecast_usual usual = forecast_usual(answer->scenario);
    CAU_TEXT(list);
    char span[CAU_UNIT_MAX];
    if ((from->restarts > 0) == measured) {
        cau_text_item(&list, ", ", "restart %s", forecast_span(usual.restart, span));
    }
    if ((from->installs > 0) == measured && usual.install != SIM_NEVER) {
        cau_text_item(&list, ", ", "update %s", forecast_span(usual.install, span));
    }
    const struct scenario_dist *resync = &answer->scenario->storage_resync;
    if (!measured && resync->law == LAW_FIXED && resync->a > 0) {
        cau_text_item(&list, ", ", "resync %s", forecast_span(resync->a, span));
    }
    cau_text_printf(answer->text, list.size > 0 ? " (%s)" : "%s", list.data);
}

static void say_source(const struct answer *answer, bool rates)
{
    const struct scenario_measured *from = &answer->scenario->measured;
    struct cau_text *text = answer->text;
    int kinds = (from->restarts > 0) + (from->installs > 0);
    if (!answer->scenario->captured) {
        sim_append_given_durations(text, "the given durations, and otherwise ", answer->scenario);
        cau_text_say(text, rates ? "the durations and failure rates in the scenario\n"
                                 : "the durations in the scenario\n");
        return;
    }
    if (kinds > 0) {
        cau_text_printf(text, "%" PRIu32 " earlier run%s of this cluster", from->runs,
                        from->runs == 1 ? "" : "s");
        say_usual(answer, true);
    }
    if (kinds < 2 || answer->scenario->storage_resync.a > 0) {
        cau_text_say(text, kinds > 0 ? " and usual durations" : "usual durations");
        say_usual(answer, false);
    }
    cau_text_say(text, kinds > 0        ? "\n"
                       : from->runs > 0 ? "; earlier runs were too few to learn from\n"
                                        : "; no earlier run of this cluster is on record\n");
}

/* ---- the run ---- */

static void say_order(const struct answer *answer)
{
    const struct forecast *forecast = answer->forecast;
    const struct cau_options *options = &answer->scenario->options;
    uint32_t canaries =
        options->policy.canary == CAU_CANARY_AUTO ? forecast->canaries : options->policy.canary;
    struct cau_text *text = answer->text;
    char span[CAU_UNIT_MAX];
    if (forecast->order_count == 0) {
        cau_text_say(text, "no node is taken out of service\n");
        return;
    }
    say_names(answer, forecast->order, forecast->order_count);
    if (forecast->at_once > 1) {
        cau_text_printf(text, "; up to %" PRIu32 " at the same time", forecast->at_once);
    }
    if (canaries > 0 && canaries < forecast->order_count && options->policy.canary_soak_ms == 0) {
        cau_text_printf(text, "; the first %s", canaries == 1 ? "is a canary" : "");
        cau_text_printf(text, canaries > 1 ? "%" PRIu32 " are canaries" : "", canaries);
    } else if (canaries > 0 && canaries < forecast->order_count) {
        cau_text_printf(text, "; %" PRIu32 " %s watched for %s first", canaries,
                        canaries == 1 ? "canary is" : "canaries are",
                        forecast_span(options->policy.canary_soak_ms * 1000000, span));
    }
    bool unknown = options->gate_count > 0 && answer->scenario->captured;
    cau_text_say(text, unknown ? "; a health check that does not pass adds to the time\n" : "\n");
}

/* Lists up to `limit` services, and counts the others. */
static void output_not_on_canary(const struct answer *answer, enum output_target target,
                                 uint32_t limit)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < answer->scenario->service_count; i++) {
        if (answer->forecast->services[i].not_on_canary && count++ < limit) {
            cau_text_printf(answer->text, "%s%s",
                            count == 1 ? "no canary runs these services with the updates: " : ", ",
                            answer->scenario->services[i].name);
        }
    }
    if (count > limit) {
        cau_text_printf(answer->text, " and %" PRIu32 " more", count - limit);
    }
    enum output_target previous = output_select(answer->out, target);
    output_select(answer->out, previous & target);
    end_field(answer, "Untested");
    output_select(answer->out, previous);
}

/* A run that is aborted in its first window, or overruns it, does not show that one is enough. */
static void append_window_count(struct cau_text *text, const struct forecast *forecast)
{
    uint32_t least = forecast->windows_least, most = forecast->windows_most;
    bool one_is_too_few = least == 1 && forecast->overruns >= forecast->estimate.runs;
    if (one_is_too_few && most == 1) {
        cau_text_say(text, "1 is used, but not enough");
    } else if (one_is_too_few) {
        cau_text_printf(text, "up to %" PRIu32 " needed", most);
    } else if (most > least) {
        cau_text_printf(text, "%" PRIu32 " to %" PRIu32 " needed", least, most);
    } else {
        cau_text_printf(text, "%" PRIu32 " needed", least);
    }
}

static void say_windows(const struct answer *answer, sim_nsec most)
{
    const struct forecast *forecast = answer->forecast;
    const struct cau_options *options = &answer->scenario->options;
    struct cau_window first = {0};
    char end[CAU_MOMENT_MAX], share[MEASURE_TEXT_MAX], span[CAU_UNIT_MAX];
    cau_msec start = answer->scenario->start_ms;
    append_window_count(answer->text, forecast);
    cau_calendar_windows(options->windows, options->window_count, start, &first, 1);
    sim_nsec median = sim_estimate_length(&forecast->estimate, 0.5);
    cau_msec begins = cau_msec_max(start, first.opens);
    cau_msec margin = first.closes - begins - median / 1000000;
    /* If most runs take equally long, their share says nothing about how close the fit is. */
    bool has_margin = margin >= 0 && median == sim_estimate_length(&forecast->estimate, 0.1);
    if (has_margin) {
        cau_text_printf(answer->text,
                        ", with a margin of %s if all steps take exactly as long as "
                        "assumed",
                        forecast_span(margin * 1000000, span));
    }
    if (!has_margin || forecast->overruns > 0) {
        cau_text_printf(
            answer->text, "; %s of the runs finish within the first",
            measure_percent(1 - (double)forecast->overruns / forecast->estimate.runs, share));
    }
    if (most != SIM_NEVER) {
        cau_calendar_say(options->windows, options->window_count, begins + most / 1000000 + 59999,
                         end);
        cau_text_printf(answer->text, "; %s by %s",
                        has_margin && most == median ? "the run ends" : "90 % finish", end);
    }
    if (forecast->late > 0 && forecast->late_share.high < 0.001) {
        cau_text_printf(answer->text, "; less than 0.1 %% of nodes end after their window");
    } else if (forecast->late > 0) {
        cau_text_printf(answer->text, "; %.1f to %.1f %% of nodes end after their window",
                        100 * forecast->late_share.low, 100 * forecast->late_share.high);
    }
    end_field(answer, "Windows");
}

/* Appends the length of a run. If it spans several windows, that is its time inside them. */
static void append_length(const struct answer *answer, sim_nsec length)
{
    const struct cau_options *options = &answer->scenario->options;
    cau_msec at = answer->scenario->start_ms, end = CAU_NEVER, inside = 0;
    struct cau_window window;
    uint32_t count = 0;
    char span[CAU_UNIT_MAX];
    while (cau_calendar_windows(options->windows, options->window_count, at, &window, 1) == 1 &&
           window.opens < end && at < end) {
        at = cau_msec_max(at, window.opens);
        end = count++ == 0 ? at + length / 1000000 : end;
        inside += cau_msec_min(window.closes, end) - at;
        at = window.closes;
    }
    cau_text_say(answer->text, forecast_span(count > 1 ? inside * 1000000 : length, span));
    if (count > 1) {
        cau_text_printf(answer->text, " in %" PRIu32 " windows", count);
    }
}

static void say_length(const struct answer *answer)
{
    const struct forecast *forecast = answer->forecast;
    const struct sim_estimate *estimate = &forecast->estimate;
    sim_nsec median = sim_estimate_length(estimate, 0.5);
    sim_nsec most = sim_estimate_length(estimate, MEASURE_DURATION_QUANTILE);
    struct cau_text *text = answer->text;
    char one[CAU_UNIT_MAX], other[CAU_UNIT_MAX], begin[16], then[16], later[16];
    if (median == SIM_NEVER) {
        bool ends = forecast->ends_after != SIM_NEVER && forecast->stall.why == CAU_WHY_NONE;
        cau_text_printf(text, "%s of the runs %s%s\n", format_count(&estimate->aborted, one),
                        ends ? "are aborted, typically after " : "never finish",
                        ends ? forecast_span(forecast->ends_after, other) : "");
        return;
    }
    if (forecast->begun > 0) {
        say_windows(answer, most);
    }
    cau_text_say(text, "about ");
    append_length(answer, median);
    if (most == SIM_NEVER) {
        cau_text_printf(text, ", but %s of the runs are aborted",
                        format_count(&estimate->aborted, other));
    } else if (!streq(forecast_span(median, one), forecast_span(most, other))) {
        cau_text_say(text, ", 90th percentile ");
        append_length(answer, most);
    }
    if (answer->scenario->start_ms != SCENARIO_DEFAULT_START_MS && forecast->begun == 0) {
        cau_text_printf(text, "; started at %s, it ends at %s",
                        say_clock(answer->scenario, 0, begin),
                        say_clock(answer->scenario, median, then));
        if (most != SIM_NEVER && strcmp(then, say_clock(answer->scenario, most, later)) != 0) {
            cau_text_printf(text, " or by %s", later);
        }
    }
    cau_text_say(text, "\n");
}

static void append_slower(const struct answer *answer)
{
    char span[CAU_UNIT_MAX];
    if (answer->forecast->slower >= 1000000000 && answer->scenario->options.window_count == 0) {
        cau_text_printf(answer->text,
                        "plus at most %s: some operations were never measured, so "
                        "only their timeout is known\n",
                        forecast_span(answer->forecast->slower, span));
    }
}

static void append_start_delay(const struct answer *answer)
{
    char span[CAU_UNIT_MAX];
    if (answer->scenario->start_delay > 0 && answer->forecast->order_count > 0) {
        cau_text_printf(answer->text,
                        "each start of Pacemaker counts with its delay of %s (SBD_DELAY_START)\n",
                        forecast_span(answer->scenario->start_delay, span));
    }
}

static bool quorum_prevents_all(const struct answer *answer)
{
    const struct forecast *forecast = answer->forecast;
    bool refused = forecast->why == CAU_WHY_QUORUM_WOULD_BE_LOST ||
                   forecast->stall.why == CAU_WHY_QUORUM_WOULD_BE_LOST;
    for (uint32_t i = 0; i < answer->scenario->node_count; i++) {
        refused |= forecast->errors[i] == CAU_WHY_QUORUM_WOULD_BE_LOST;
    }
    return refused && forecast->tightest_count == 0;
}

static void say_quorum(const struct answer *answer)
{
    const struct sim_best *votes = &answer->forecast->tightest;
    uint32_t count = answer->forecast->tightest_count, spare = votes->total - votes->needed;
    if (!votes->quorate) {
        cau_text_say(answer->text, "is lost");
    } else if (votes->total < votes->needed) {
        cau_text_say(answer->text, "holds only by the tie-breaker, with no spare vote");
    } else if (spare == 0 && quorum_prevents_all(answer)) {
        cau_text_say(answer->text, "has no spare vote, so no voter can be taken out");
    } else if (spare == 0) {
        cau_text_say(answer->text, "holds, with no spare vote");
    } else {
        cau_text_printf(answer->text, "holds, with %" PRIu32 " spare vote%s", spare,
                        spare == 1 ? "" : "s");
    }
    cau_text_say(answer->text, count == 0 ? "" : " while ");
    say_names(answer, answer->forecast->tightest_out, count);
    cau_text_say(answer->text, count == 0 ? "\n" : count == 1 ? " is out\n" : " are out\n");
}

/* ---- what bars it ---- */

/* As the report will have it, which names roles that cannot move: those of the first node. */
static void say_reason(const struct answer *answer, uint32_t node, bool several, uint8_t why)
{
    char own[CAU_SENTENCE_MAX];
    const struct forecast_stall *stall = &answer->forecast->stall;
    if (why == CAU_WHY_NO_WINDOW && stall->why != CAU_WHY_NONE) {
        cau_text_printf(
            answer->text, "; %s waits in every window: %s",
            answer->scenario->nodes[stall->node].name,
            cau_sentence_node(answer->names, stall->node, stall->why, stall->service, own));
        return;
    }
    const char *general = cau_sentence_reason(why);
    const char *sentence =
        cau_sentence_node(answer->names, node, why, answer->forecast->error_services[node], own);
    bool stops_run = answer->forecast->skipped[node] && why == answer->forecast->why;
    if (several && sentence != general && !stops_run) {
        cau_text_printf(answer->text, "; %s for example", answer->scenario->nodes[node].name);
    }
    cau_text_printf(answer->text, ": %s", sentence);
}

/* A line for each reason why nodes fail, then for each why they are skipped; the last line counts
 * those that are left. An excluded node does neither. */
static void say_errors(const struct answer *answer)
{
    const struct forecast *forecast = answer->forecast;
    uint32_t all = answer->scenario->node_count, lines = 0, more = 0;
    const char *label = "Fails";
    CAU_OWNED uint32_t *nodes = xcalloc(all, sizeof *nodes);
    for (uint32_t group = 0; group < 2 * CAU_WHYS; group++) {
        uint32_t count = 0, why = group % CAU_WHYS;
        bool skipped = group >= CAU_WHYS;
        for (uint32_t i = 0; why != CAU_WHY_NONE && why != CAU_WHY_EXCLUDED && i < all; i++) {
            if (forecast->errors[i] == why && forecast->skipped[i] == skipped) {
                nodes[count++] = i;
            }
        }
        if (count > 0 && lines == REASONS_MAX) {
            more += count;
        } else if (count > 0) {
            end_field(answer, label);
            label = skipped ? "Skipped" : "Fails";
            lines++;
            say_names(answer, nodes, count);
            say_reason(answer, nodes[0], count > 1, (uint8_t)why);
        }
    }
    if (more > 0) {
        cau_text_printf(answer->text, " (and %" PRIu32 " more node%s)", more, more == 1 ? "" : "s");
    }
    if (lines == 0 && forecast->order_count == 0 && forecast->why != CAU_WHY_NONE) {
        cau_text_printf(answer->text, "the run: %s", cau_sentence_reason(forecast->why));
    }
    end_field(answer, label);
}

/* ---- what may go wrong ---- */

/* The rest is implied: who fails has nodes that failed. */
static const char *const risks[CAMPAIGN_EVENTS] = {
    [CAMPAIGN_FAILED] = "the run ends as Failed",
    [CAMPAIGN_PARTIALLY_FAILED] = "the run finishes, but some nodes fail",
    [CAMPAIGN_CANCELED] = "the run is canceled",
    [CAMPAIGN_REFUSED] = "the run is refused",
    [CAMPAIGN_QUORUM_LOST] = "quorum is lost",
    [CAMPAIGN_LEFT_SUSPENDED] = "a node stays out of service",
    [CAMPAIGN_NOT_ENDED] = "the run does not end",
};

struct forecast_risk forecast_risk_at(const struct sim_estimate *estimate, uint32_t index)
{
    const struct forecast_risk harms[FORECAST_RISKS - CAMPAIGN_EVENTS] = {
        {&estimate->outdated_promoted, "outdated_promoted",
         "writes are lost, because an outdated replica is promoted"},
        {&estimate->lag_lost, "lag_lost",
         "a failure of the primary loses its last writes, as it would without the run, because "
         "replication is asynchronous"},
        {&estimate->services_lost, "service_left_down", "a service is still down an hour later"}};
    return index >= CAMPAIGN_EVENTS
               ? harms[index - CAMPAIGN_EVENTS]
               : (struct forecast_risk){&estimate->events[index], campaign_event_words.list[index],
                                        risks[index]};
}

/* Durations alone can fail a node. What happens in every run has a line of its own, except for lost
 * writes. */
static bool has_seen_risks(const struct sim_estimate *estimate)
{
    bool any = estimate->events[CAMPAIGN_WRITES_LOST].hits > 0;
    for (uint32_t i = 0; i < CAMPAIGN_EVENTS; i++) {
        any |= estimate->events[i].hits > 0 && estimate->events[i].hits < estimate->runs;
    }
    return any;
}

/* Appends the chance of an event in those runs that begin in a sound cluster, if that differs. */
static void append_without_earlier_faults(struct cau_text *text,
                                          const struct sim_estimate *estimate, uint32_t event)
{
    struct sim_count sound = estimate->sound_events[event];
    double share = 1 - estimate->down_before.probability;
    char buf[MEASURE_TEXT_MAX], all[MEASURE_TEXT_MAX];
    if (share > 0 && sound.probability < estimate->events[event].probability) {
        sound.probability = fmin(1, sound.probability / share);
        if (!streq(format_count(&sound, buf), format_count(&estimate->events[event], all))) {
            cau_text_printf(text, " (%s if all nodes are up at its start)", buf);
        }
    }
}

void forecast_output_before(struct output *out, const struct sim_estimate *estimate)
{
    char share[MEASURE_TEXT_MAX];
    CAU_TEXT(text);
    if (estimate->outlasts_trace.probability > 0) {
        output_field(
            out, "Note",
            "%s of the runs outlast the failure trace, and so meet too few of its failures",
            format_count(&estimate->outlasts_trace, share));
    }
    if (sim_unstruck_fault(&estimate->strikes) != NULL) {
        CAU_OWNED char *unstruck = sim_describe_rarest_fault(&estimate->strikes);
        output_field(out, "Warning", "%s", unstruck);
    }
    if (estimate->down_before.probability <= 0) {
        return;
    }
    cau_text_printf(&text, "%s of the runs begin with a node already down",
                    format_count(&estimate->down_before, share));
    if (estimate->no_quorum_before.probability > 0) {
        cau_text_printf(&text, ", and %s without quorum",
                        format_count(&estimate->no_quorum_before, share));
    }
    output_field(out, "Before", "%s. Outages that follow from that alone are not counted.",
                 text.data);
}

void forecast_output_strata(struct output *out, const struct sim_estimate *estimate)
{
    const struct sim_strata *strata = &estimate->strata;
    if (strata->total > strata->plain) {
        output_field(out, "Weighted",
                     "%" PRIu32 " more runs were simulated, so that %" PRIu32
                     " have a bad update; each kind counts by its rate",
                     strata->total - strata->plain, sim_strata_bad_runs(strata));
    }
}

static void say_risks(const struct answer *answer, const struct sim_estimate_options *options)
{
    const struct sim_estimate *estimate = &answer->forecast->estimate;
    struct cau_text *text = answer->text;
    char share[MEASURE_TEXT_MAX];
    uint32_t count = 0;
    CAU_OWNED char *example = NULL;
    for (uint32_t i = 0; i < FORECAST_RISKS; i++) {
        struct forecast_risk risk = forecast_risk_at(estimate, i);
        if (risk.phrase == NULL || risk.count->probability <= 0) {
            continue;
        }
        cau_text_item(text, "\n", "%s chance that %s", format_count(risk.count, share),
                      risk.phrase);
        if (i < CAMPAIGN_EVENTS) {
            append_without_earlier_faults(text, estimate, i);
        }
        example = count++ == 0 ? sim_estimate_replay(options, risk.count->first) : example;
        cau_text_printf(text, example != NULL ? " (run %" PRIu32 ")" : "", risk.count->first);
    }
    if (example != NULL) {
        end_field(answer, "Risk");
        output_command(answer->out, "", example);
    } else if (count > 0 && !streq(options->subject.name, "-")) {
        cau_text_say(text, "\nwith --out DIR, each of these comes with a run that shows it");
    }
    CAU_OWNED char *limits = sim_endless_limits(&answer->scenario->options.policy, NULL);
    if (limits != NULL && estimate->events[CAMPAIGN_NOT_ENDED].probability > 0) {
        cau_text_printf(text, "\na run can wait forever: \"never\" is set for %s", limits);
    }
    if (count == 0) {
        cau_text_printf(text, "no failure in these runs, so less than %s with 95 %% confidence",
                        measure_percent(estimate->events[CAMPAIGN_FAILED].high, share));
    }
    if (count > 0 && answer->forecast->windows_most > 1 && answer->scenario->fault_count > 0) {
        cau_text_say(text, "\nthis includes faults between the windows, which also strike "
                           "without a run");
    }
    cau_text_say(text, answer->scenario->fault_count == 0 ? "\ncrashes are not included\n" : "\n");
}

void forecast_output_scripted_faults(struct output *out, const struct scenario *scenario)
{
    bool scripted = false;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        scripted |= !scenario->faults[i].when.repeats;
    }
    if (scripted) {
        output_field(
            out, "Note",
            "some faults occur at the same moment in every run, so the result may suit only "
            "that moment; `every` makes them random, and `caucus verify` tries all moments");
    }
}

void forecast_output_assumptions(struct output *out, const struct scenario *scenario)
{
    CAU_OWNED char *assumed = scenario_assumptions(scenario);
    CAU_TEXT(ignored);
    sim_append_ignored_options(&ignored, "", scenario);
    output_field(out, "Assumed", "%s", assumed != NULL ? assumed : "");
    if (scenario_has_fence_needs(scenario, FENCE_NEEDS_UNSTATED)) {
        output_field(out, "Assumed", "fencing always works, since the scenario has no fence_needs");
    }
    output_field(out, "Ignored",
                 ignored.size > 0 ? "%s (settings of the cluster that are not simulated)" : "%s",
                 ignored.data);
    const struct cau_options *options = &scenario->options;
    struct cau_window first;
    char left[CAU_UNIT_MAX];
    if (cau_calendar_windows(options->windows, options->window_count, scenario->start_ms - 1000,
                             &first, 1) == 1 &&
        first.opens < scenario->start_ms && first.closes > scenario->start_ms &&
        first.closes - scenario->start_ms < DAY_MS) {
        output_field(out, "Note",
                     "the run starts inside a window, with %s of it left; --set "
                     "start=TIME changes that\n",
                     forecast_span((first.closes - scenario->start_ms) * 1000000, left));
    }
}

/* ---- all of it ---- */

void forecast_output_run(struct output *out, const struct forecast_answer *answer)
{
    CAU_TEXT(text);
    const struct answer fields = {out, &text, answer->scenario, &answer->forecast,
                                  &answer->plan.names};
    say_order(&fields);
    end_field(&fields, "Order");
    output_not_on_canary(&fields, OUTPUT_TEXT, NAMES_MAX);
    output_not_on_canary(&fields, OUTPUT_PAGE, UINT32_MAX);
    say_length(&fields);
    append_slower(&fields);
    append_start_delay(&fields);
    end_field(&fields, "Duration");
    forecast_output_downtime(out, answer);
    say_quorum(&fields);
    end_field(&fields, "Quorum");
    forecast_output_waits(out, answer);
    say_errors(&fields);
    if (sim_has_failures(answer->scenario) || has_seen_risks(&answer->forecast.estimate)) {
        say_risks(&fields, &answer->options);
    } else if (answer->forecast.order_count > 0) {
        /* `caucus run` has no --assume, and passes its scenario on standard input. */
        cau_text_printf(&text, "how often your nodes fail is not known; %s",
                        streq(answer->options.subject.name, "-")
                            ? "see `caucus forecast CLUSTER --assume typical`"
                            : "add `--assume typical` for example rates");
    }
    end_field(&fields, "Risk");
    forecast_output_before(out, &answer->forecast.estimate);
}

void forecast_output_basis(struct output *out, const struct forecast_answer *answer)
{
    CAU_TEXT(text);
    const struct answer fields = {out, &text, answer->scenario, &answer->forecast,
                                  &answer->plan.names};
    say_source(&fields, sim_has_failures(answer->scenario));
    end_field(&fields, "Based on");
    forecast_output_assumptions(out, answer->scenario);
    forecast_output_caveats(out, answer);
    output_field(out, "Note", "%s", answer->engine_note != NULL ? answer->engine_note : "");
}
