/* The sentences that summarize a search. */
#include "core/driver/words.h"
#include "core/util/owned.h"
#include "core/util/units.h"
#include "sim/cmd/verify/answer.h"
#include "sim/run/inputs.h"
#include "sim/run/room.h"
#include "sim/study/assess/harm.h"
#include "sim/study/forecast.h"
#include "sim/study/verify/describe.h"

#include <inttypes.h>

/* Faults are judged against the run without any, so what is wrong with that run comes first. */
static void append_own_harm(struct cau_text *text, const struct verify_space *space)
{
    const struct scenario *scenario = &space->base.scenario;
    const struct verify_measures *planned = &space->judge.planned;
    uint32_t longest = verify_longest_down(scenario, planned);
    if (scenario->service_count > 0 && planned->down[longest] == SIM_NEVER) {
        cau_text_printf(text, "even without a fault, %s is still down at the end; beyond that, ",
                        scenario->services[longest].name);
    } else if (planned->status != CAU_STATUS_SUCCEEDED) {
        cau_text_say(text, "even without a fault, the run does not succeed; beyond that, ");
    } else if (!planned->took_node_out) {
        cau_text_say(text, scenario->update_count == 0 ? "the run has nothing to update; "
                                                       : "the run takes no node out of service; ");
    }
}

/* Of the rows with so many faults, the one that costs quorum longest, and then a service. */
static const struct verify_result *costliest(const struct verify_cases *cases, uint32_t faults)
{
    static const struct verify_result harmless;
    const struct verify_result *worst = &harmless;
    for (uint32_t i = 0; i < cases->count; i++) {
        const struct verify_result *one = &cases->list[i].result;
        sim_nsec more = one->with_run.no_quorum - worst->with_run.no_quorum;
        if (verify_is_row(&cases->list[i]) && one->placement.count == faults &&
            (more > 0 || (more == 0 && one->with_run.down > worst->with_run.down))) {
            worst = one;
        }
    }
    return worst;
}

static void append_worst_pair(struct cau_text *text, const struct verify_answer *answer)
{
    const struct verify_result *pair = costliest(answer->cases, 2);
    const struct verify_cost *single = &costliest(answer->cases, 1)->with_run;
    if (pair->with_run.no_quorum / 2 > single->no_quorum ||
        pair->with_run.down / 2 > single->down) {
        cau_text_printf(text, "; after two faults, %s",
                        verify_happens_anyway(pair) ? "with or without a run, " : "");
        verify_describe_cost(text, &answer->search->space->base.scenario, pair);
        cau_text_say(text, " if ");
        verify_describe_faults(text, &answer->search->space->base.scenario, pair);
    } else if (verify_findings_tried(answer->findings, 2) > 0) {
        cau_text_say(text, "; no pair of faults that was tried is much worse");
    }
}

static void append_longer_outage(struct cau_text *text, const struct verify_answer *answer,
                                 const struct verify_result *worst)
{
    const struct verify_case *one = verify_longer_single(answer->cases, worst);
    char span[CAU_UNIT_MAX];
    if (one != NULL) {
        const struct verify_result *longest = &one->result;
        sim_nsec down = longest->with_run.down;
        cau_text_printf(text, "; %s is %s%s if ",
                        answer->search->space->base.scenario.services[longest->service].name,
                        down == SIM_NEVER ? "still down at the end" : "down for ",
                        down == SIM_NEVER ? "" : forecast_span(down, span));
        verify_describe_faults(text, &answer->search->space->base.scenario, longest);
    }
}

char *verify_headline(const struct verify_answer *answer)
{
    const struct verify_case *worst[2];
    struct cau_text text;
    cau_text_init(&text);
    append_own_harm(&text, answer->search->space);
    if (verify_worst_singles(answer->cases, worst) == 0) {
        cau_text_say(&text, "unknown, because every run shows a defect");
    } else if (worst[0]->is_failover) {
        cau_text_say(&text, "no single fault adds more than a failover to the run's own downtime");
    } else {
        cau_text_say(&text, verify_happens_anyway(&worst[0]->result)
                                ? "after one fault, with or without a run, "
                                : "after one fault, ");
        verify_describe_cost(&text, &answer->search->space->base.scenario, &worst[0]->result);
        if (worst[0]->result.with_run.no_quorum == 0 &&
            costliest(answer->cases, 1)->with_run.no_quorum > 0) {
            cau_text_say(&text, "; a different fault can cost quorum");
        }
        append_longer_outage(&text, answer, &worst[0]->result);
    }
    append_worst_pair(&text, answer);
    return cau_text_take(&text);
}

char *verify_no_fault_text(const struct verify_answer *answer)
{
    const struct scenario *scenario = &answer->search->space->base.scenario;
    const struct verify_measures *planned = &answer->search->space->judge.planned;
    uint32_t longest = verify_longest_down(scenario, planned);
    char span[CAU_UNIT_MAX];
    struct cau_text text;
    cau_text_init(&text);
    cau_text_printf(&text, "the run on cluster %s ends after %s", scenario->cluster,
                    forecast_span(planned->length, span));
    if (planned->status == CAU_STATUS_NONE) {
        cau_text_clear(&text);
        cau_text_printf(&text, "the run on cluster %s does not end by itself", scenario->cluster);
    } else if (planned->status != CAU_STATUS_SUCCEEDED) {
        cau_text_printf(&text, " as %s%s%s", cau_word_status(planned->status),
                        planned->why != CAU_WHY_NONE ? ": " : "",
                        cau_sentence_reason(planned->why));
    }
    if (scenario->service_count > 0 && planned->down[longest] >= VERIFY_SECOND) {
        cau_text_printf(&text, "; %s is down longest, for %s", scenario->services[longest].name,
                        planned->down[longest] == SIM_NEVER
                            ? "an unlimited time"
                            : forecast_span(planned->down[longest], span));
    }
    CAU_OWNED char *room = sim_room_note(scenario);
    cau_text_printf(&text, room != NULL ? "; %s" : "", room);
    return cau_text_take(&text);
}

static void append_timings(struct cau_text *text, const struct verify_timings *timings)
{
    static const char *const meanings[SIM_TIMING_KINDS] = {
        [SIM_TIMING_SLOW] = "random durations at their 99.9th percentile",
        [SIM_TIMING_ALIGNED] = "slow restarts that coincide",
        [SIM_TIMING_OVERLAP] = "long restarts, for quorum only",
        [SIM_TIMING_STRAGGLER] = "one long restart, for quorum only",
        [SIM_TIMING_UNMEASURED] = "unknown durations at their timeouts"};
    cau_text_printf(text, "typical (--seed %" PRIu64 ")", timings->search.space->judge.seed);
    for (uint32_t i = 1; i < timings->count; i++) {
        enum sim_timing_kind kind = timings->passes[i].space.base.timing.kind;
        if (kind != timings->passes[i - 1].space.base.timing.kind) {
            cau_text_printf(text, ", %s (%s)", sim_timing_names[kind], meanings[kind]);
        }
    }
}

/* A capture's note has a line for each assumption, which begins with its subject and a colon. */
static void append_assumptions(struct cau_text *text, const struct scenario *scenario)
{
    const char *separator = ". The capture made assumptions (see its \"note\") about: ";
    for (const char *line = scenario->note; scenario->captured && line != NULL && *line != '\0';) {
        size_t size = strcspn(line, "\n"), subject = strcspn(line, ":");
        if (subject < size) {
            cau_text_printf(text, "%s%.*s", separator, (int)subject, line);
            separator = "; ";
        }
        line += size + (line[size] != '\0');
    }
}

static void append_omissions(struct cau_text *text, const struct scenario *scenario)
{
    append_assumptions(text, scenario);
    sim_append_ignored_options(text, ". The model ignores the cluster's ", scenario);
    if (scenario->platform.loaded != NULL) {
        cau_text_say(text, ". The fault search " SIM_WITHOUT_PLATFORM);
    }
}

static bool omits_later_crashes(const struct verify_timings *timings)
{
    return timings->options.kinds == VERIFY_ALL_KINDS && !timings->scenario->bad_updates.given;
}

char *verify_short_basis_text(const struct verify_answer *answer)
{
    const struct verify_base *base = &answer->search->space->base;
    struct cau_text text;
    cau_text_init(&text);
    cau_text_printf(&text, "Other faults may do worse%s. Lost writes are not counted",
                    omits_later_crashes(&answer->worst->timings)
                        ? ", such as an update that crashes its node later"
                        : "");
    cau_text_say(&text, base->removed_faults ? ", nor are the scenario's own faults" : "");
    for (uint32_t i = 0; i < answer->worst->timings.count; i++) {
        if (answer->worst->timings.passes[i].space.base.timing.kind == SIM_TIMING_UNMEASURED) {
            cau_text_say(&text,
                         ". Some durations are unknown, and were also tried at their timeouts");
            break;
        }
    }
    append_omissions(&text, &base->scenario);
    cau_text_say(&text, ".");
    return cau_text_take(&text);
}

char *verify_basis_text(const struct verify_answer *answer)
{
    const struct verify_base *base = &answer->search->space->base;
    struct cau_text text;
    cau_text_init(&text);
    cau_text_printf(&text, "This holds only for the simulated cluster%s, in these timings: ",
                    base->removed_faults ? ", without the scenario's own faults and failure rates"
                                         : "");
    append_timings(&text, &answer->worst->timings);
    append_omissions(&text, &base->scenario);
    for (uint32_t i = 0; i < base->scenario.service_count; i++) {
        if (base->scenario.services[i].client_recovery > 0) {
            cau_text_say(&text, ". Downtime includes the time in which clients recover");
            break;
        }
    }
    cau_text_say(&text,
                 ". A running replica has only its usual lag, and lost writes are not counted.");
    const struct verify_timings *timings = &answer->worst->timings;
    if (omits_later_crashes(timings)) {
        CAU_OWNED char *delayed =
            sim_harm_describe_delayed(timings->scenario, timings->options.seed);
        cau_text_printf(&text, delayed != NULL ? " %s" : "", delayed);
    }
    return cau_text_take(&text);
}
