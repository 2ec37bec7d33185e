/* See evidence.h. */
#include "sim/study/evidence.h"

#include "core/util/owned.h"
#include "scenarios/format/coverage.h"
#include "sim/world/chance.h"

#include <inttypes.h>
#include <sys/param.h>

#define LEAST_CHANCE 1e-7 /* of a fault in a run; a tenth of the lowest limit of a requirement */

#define MOST_EXPECTED 20.0 /* strikes, of which chance does not spare all runs */

#define RECAPTURE ". Capture again, and then repeat your command with the new file"

bool sim_can_lose_votes(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        enum scenario_fault_kind kind = scenario->faults[i].kind;
        if (scenario->faults[i].when.repeats &&
            (kind == FAULT_CRASH || kind == FAULT_HANG || kind == FAULT_POWER_OFF ||
             kind == FAULT_ISOLATE || kind == FAULT_PARTITION || kind == FAULT_WITNESS_LOST)) {
            return true;
        }
    }
    return false;
}

bool sim_lacks_rates(const struct scenario *scenario)
{
    return scenario->captured && !sim_can_lose_votes(scenario);
}

bool sim_has_later_rollback(const struct scenario *scenario)
{
    for (uint32_t i = 1; i < scenario->coordinator_count; i++) {
        const struct scenario_coordinator *later = &scenario->coordinators[i];
        if (later->options.policy.rollback && !later->automatic) {
            return true;
        }
    }
    return false;
}

bool sim_has_later_update(const struct scenario *scenario)
{
    for (uint32_t i = 1; i < scenario->coordinator_count; i++) {
        const struct scenario_coordinator *later = &scenario->coordinators[i];
        bool continues = later->resumes || later->takeover != CAU_TAKEOVER_REFUSE ||
                         later->options.force_recovery;
        if (!continues && !later->automatic && !later->options.policy.rollback) {
            return true;
        }
    }
    return false;
}

void sim_strikes_add(struct sim_strikes *strikes, const struct result *result)
{
    strikes->runs++;
    strikes->runs_with_fault += result->of[RESULT_FAULTS] > 0;
    strikes->restarted |= result->of[RESULT_RESTARTS] > 0;
    strikes->total += MAX(result->of[RESULT_LENGTH], 0);
    strikes->longest = MAX(strikes->longest, result->of[RESULT_LENGTH]);
    for (uint32_t i = 0; i < RESULT_FAULT_BITS && result->missed_faults >> i != 0; i++) {
        strikes->missed[i] += result->missed_faults >> i & 1;
    }
}

/* Returns whether the fault's rate explains that it struck in so many `runs`. --assume adds
 * no_return even to a scenario without restarts. */
static bool is_left_to_chance(const struct scenario_fault *fault, const struct scenario *scenario,
                              const struct sim_strikes *strikes, uint32_t runs)
{
    const struct scenario_when *when = &fault->when;
    double share = MOST_EXPECTED / strikes->runs; /* a higher chance in each run would have shown */
    if (fault->recorded) {
        return scenario->trace.offset == SIM_NEVER || scenario->trace.all.count == 0;
    }
    if (when->per != PER_NOTHING) {
        return runs > 0 || when->probability <= 0 ||
               (when->probability < share && (when->per != PER_RESTART || strikes->restarted)) ||
               (fault->kind == FAULT_NO_RETURN && scenario->assumed != NULL && *scenario->assumed);
    }
    if (!when->repeats || scenario_has_fixed_interval(fault)) {
        return false;
    }
    bool can_be_due = when->every.law == LAW_EXPONENTIAL ||
                      sim_chance_quantile(&when->every, LEAST_CHANCE) / 1000000 <= strikes->longest;
    return runs > 0 ||
           (can_be_due && (share >= 1 || sim_chance_quantile(&when->every, share) / 1000000 >
                                             strikes->total / strikes->runs));
}

void sim_strikes_finish(struct sim_strikes *strikes, const struct scenario *scenario)
{
    strikes->runs_with_rarest = strikes->runs;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        uint32_t runs = strikes->runs - strikes->missed[result_fault_bit(i)];
        if (runs < strikes->runs_with_rarest &&
            !is_left_to_chance(fault, scenario, strikes, runs)) {
            strikes->rarest = fault;
            strikes->runs_with_rarest = runs;
        }
    }
}

char *sim_describe_rarest_fault(const struct sim_strikes *strikes)
{
    const struct scenario_fault *fault = strikes->rarest;
    const struct scenario_when *when = &fault->when;
    bool by_interval = when->repeats && !when->per && !fault->recorded;
    char at[CAU_UNIT_MAX];
    CAU_TEXT(text);
    cau_text_printf(&text, "the fault %s %s%s strikes in ", scenario_fault_words.list[fault->kind],
                    fault->recorded         ? "of the failure trace"
                    : by_interval           ? "with `every`"
                    : when->per             ? "with a probability"
                    : when->at == SIM_NEVER ? "with `when`"
                                            : "at ",
                    when->at != SIM_NEVER ? cau_duration_write(when->at, at) : "");
    if (strikes->runs_with_rarest > 0) {
        return xasprintf("%sonly %" PRIu32, text.data, strikes->runs_with_rarest);
    }
    return xasprintf("%sno run; %s", text.data,
                     by_interval && when->every.law != LAW_EXPONENTIAL
                         ? "its first interval starts with the run, and " SCENARIO_RATE_HINT
                         : "its moment may not be part of the run, or its target may not "
                           "be running then");
}

enum sim_missing sim_find_missing(const struct scenario *scenario, struct sim_evidence evidence)
{
    CAU_OWNED char *refusals = scenario_list_lacking_refusals(scenario);
    if (refusals != NULL) {
        return SIM_MISSING_REFUSAL;
    }
    if (!evidence.took_node_out) {
        return SIM_MISSING_RUN;
    }
    if (evidence.ends_early) {
        return SIM_MISSING_END;
    }
    if (sim_has_later_rollback(scenario)) {
        return SIM_MISSING_UPDATE;
    }
    if (evidence.about_outcome && (evidence.hides_failure || sim_has_later_update(scenario))) {
        return SIM_MISSING_OUTCOMES;
    }
    if (evidence.outlasts_trace) {
        return SIM_MISSING_TRACE;
    }
    if (evidence.misses_fault) {
        return SIM_MISSING_FAULT;
    }
    if (evidence.needs_rates && sim_lacks_rates(scenario)) {
        return SIM_MISSING_RATES;
    }
    if (evidence.about_quorum && scenario->captured && scenario->detection_guessed) {
        return SIM_MISSING_VOTES;
    }
    if (!evidence.about_quorum && evidence.guessed_placements) {
        return SIM_MISSING_PLACEMENTS;
    }
    if (evidence.needs_fencing && scenario_fencing_is_unread(scenario)) {
        return SIM_MISSING_FENCING;
    }
    return evidence.fails_at_timeouts ? SIM_MISSING_DURATIONS : SIM_MISSING_NOTHING;
}

void sim_append_ignored_options(struct cau_text *text, const char *label,
                                const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->ignored_option_count; i++) {
        cau_text_printf(text, "%s%s", i == 0 ? label : ", ", scenario->ignored_options[i]);
    }
    if (scenario->patroni.given) {
        cau_text_printf(text, "%smaximum_lag_on_failover, primary_start_timeout",
                        scenario->ignored_option_count == 0 ? label : ", ");
    }
}

static bool has_unmeasured_operation(const struct scenario_role *role)
{
    const struct scenario_unknown *u = &role->unknown;
    return u->stop > 0 || u->start > 0 || u->promote > 0 || u->demote > 0 || u->migrate > 0;
}

static void list_unmeasured(struct cau_text *list, const struct scenario *scenario)
{
    uint32_t services = 0;
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        const struct scenario_service *service = &scenario->services[i];
        bool unmeasured = false;
        for (uint32_t k = 0; k < service->role_count; k++) {
            unmeasured |= has_unmeasured_operation(&scenario->roles[service->roles[k]]);
        }
        if (unmeasured && services++ == 0) {
            cau_text_printf(list, "operations of %s", service->name);
        }
    }
    if (services > 1) {
        cau_text_printf(list, " and %" PRIu32 " more", services - 1);
    }
    if (sim_is_unmeasured(scenario, SIM_FOR_INSTALLS)) {
        cau_text_item(list, ", ", "installations");
    }
    if (sim_is_unmeasured(scenario, SIM_FOR_RESTARTS)) {
        cau_text_item(list, ", ", "restarts");
    }
    if (scenario->fencing_unknown > 0) {
        cau_text_item(list, ", ", "fencing");
    }
}

void sim_append_given_durations(struct cau_text *text, const char *label,
                                const struct scenario *scenario)
{
    cau_text_say(text,
                 scenario->measured.install_given || scenario->measured.restart_given ? label : "");
}

/* "the duration of ... . The requirement holds if ..."; malloc'd. */
static char *describe_tolerance(const struct scenario *scenario,
                                const struct sim_tolerance *tolerance)
{
    static const char *const nouns[SIM_DURATION_KINDS] = {"installation", "restart", "operation",
                                                          "fencing"};
    CAU_TEXT(unmeasured);
    CAU_TEXT(kinds);
    char span[CAU_UNIT_MAX] = "";
    list_unmeasured(&unmeasured, scenario);
    for (size_t kind = 0; kind < SIM_DURATION_KINDS; kind++) {
        if (tolerance->longest.of[kind] > 0) {
            cau_text_item(&kinds, " or ", "%s", nouns[kind]);
            cau_duration_write(tolerance->longest.of[kind], span);
        }
    }
    if (!tolerance->holds) {
        return xasprintf("the duration of %s, at whose timeouts the requirement fails. Give your "
                         "own figures with --durations",
                         unmeasured.data);
    }
    return xasprintf("the duration of %s. The requirement fails at their timeouts, but holds if no "
                     "%s takes more than %s. Give that figure, or your own",
                     unmeasured.data, kinds.data, span);
}

static struct sim_judgement judge_assumptions(bool violated, bool shown, const char *detail,
                                              struct sim_gap gap, const struct scenario *scenario,
                                              struct sim_subject subject)
{
    CAU_OWNED char *figures = sim_durations_format(&gap.tolerance.longest);
    CAU_OWNED char *durations = describe_tolerance(scenario, &gap.tolerance);
    bool rates = gap.missing == SIM_MISSING_RATES;
    CAU_TEXT(what);
    CAU_TEXT(flags);
    if (rates) {
        cau_text_say(&what, "failure rates, which a capture does not have. Add yours to its "
                            "\"faults\", or use example rates");
        cau_text_say(&flags, " --assume typical");
    }
    if (!rates || figures != NULL) {
        cau_text_item(&what, ". Also missing: ", "%s", durations);
    }
    if (figures != NULL) {
        cau_text_printf(&flags, " --durations %s", figures);
    }
    CAU_OWNED char *command = flags.size > 0 && subject.command_line != NULL
                                  ? xasprintf("%s%s", subject.command_line, flags.data)
                                  : NULL;
    return sim_judge(violated, shown, detail, what.data, command);
}

/* No budget of questions is sure to cover every placement, so that case gets no command. */
static char *describe_placements(const struct scenario *scenario, uint32_t nodes_out)
{
    const char *plural = nodes_out == 1 ? "" : "s";
    if (scenario_placement_can_be_asked(scenario, nodes_out)) {
        return xasprintf("where the scheduler puts services with %" PRIu32 " node%s out" RECAPTURE,
                         nodes_out, plural);
    }
    return xasprintf(
        "the scheduler's answers from every placement that the run can reach with %" PRIu32
        " node%s out. No capture is sure to have them all, so "
        "this requirement may stay open%s. Requirements on quorum do not depend on placements",
        nodes_out, plural,
        scenario_placement_lacks_sets(scenario, nodes_out)
            ? ", though one with --nodes-out may show that it fails"
            : "");
}

static char *describe_refusals(const struct scenario *scenario)
{
    CAU_OWNED char *refusals = scenario_list_lacking_refusals(scenario);
    return xasprintf("a cluster on which a real run is not refused. The model cannot apply this: "
                     "%s. Remove the cause" RECAPTURE,
                     refusals);
}

static char *describe_unstruck(const struct sim_strikes *strikes)
{
    CAU_OWNED char *fault = sim_describe_rarest_fault(strikes);
    return xasprintf("runs with each fault, since %s", fault);
}

struct sim_judgement sim_judge_evidence(bool violated, bool shown, const char *detail,
                                        struct sim_gap gap, const struct scenario *scenario,
                                        struct sim_subject subject)
{
    CAU_OWNED char *what = NULL;
    CAU_OWNED char *command = NULL;
    CAU_TEXT(name);
    cau_text_word(&name, subject.name != NULL ? subject.name : "SCENARIO");
    const char *cluster = scenario->detection_guessed ? "--cib FILE --corosync-conf FILE"
                          : subject.live              ? name.data
                                                      : "CLUSTER";
    switch (gap.missing) {
    case SIM_MISSING_REFUSAL:
        what = describe_refusals(scenario);
        break;
    case SIM_MISSING_RUN:
        what = xasprintf("a run that takes a node out of service; this one takes none, and `caucus "
                         "%s %s` shows why",
                         subject.live ? "check" : "simulate", name.data);
        break;
    case SIM_MISSING_END:
        what = xasprintf("a run that gets through all nodes; this one is aborted even without a "
                         "fault, and `caucus %s %s` shows why",
                         subject.live ? "plan" : "simulate", name.data);
        break;
    case SIM_MISSING_UPDATE:
        what = xstrdup("the outcome of the update, because a rollback follows it. Remove that "
                       "coordinator from the scenario");
        break;
    case SIM_MISSING_OUTCOMES:
        what = xstrdup("the outcomes of the scenario's earlier runs, because only the last one is "
                       "counted. Keep one run in `coordinators`");
        break;
    case SIM_MISSING_SUCCESSOR:
        what = xstrdup("what the scenario's other coordinators do when the first dies with its "
                       "node, which the search leaves out. It can judge a coordinator outside the "
                       "cluster, with every kind of successor");
        command = subject.command_line != NULL
                      ? xasprintf("%s --coordinator-outside", subject.command_line)
                      : NULL;
        break;
    case SIM_MISSING_TRACE:
        what = xstrdup("enough runs that end before the failure trace does, since the others prove "
                       "nothing. Use a longer trace, set its `length`, or start nearer to the "
                       "window with --set start=TIME");
        break;
    case SIM_MISSING_FAULT:
        what = describe_unstruck(gap.strikes);
        break;
    case SIM_MISSING_RATES:
    case SIM_MISSING_DURATIONS:
        return judge_assumptions(violated, shown, detail, gap, scenario, subject);
    case SIM_MISSING_PLACEMENTS:
        what = describe_placements(scenario, gap.nodes_out);
        if (scenario_placement_can_be_asked(scenario, gap.nodes_out)) {
            command = xasprintf("caucus capture %s --nodes-out %" PRIu32 " --out new.json", cluster,
                                gap.nodes_out);
        }
        break;
    case SIM_MISSING_VOTES:
    case SIM_MISSING_FENCING:
        what = xstrdup(
            scenario->detection_guessed
                ? "Corosync's votes and token timeout, which a CIB does not contain" RECAPTURE
                : "the cluster's fencing settings, which earlier versions did not "
                  "capture" RECAPTURE);
        command = xasprintf("caucus capture %s --out new.json", cluster);
        break;
    case SIM_MISSING_NOTHING:
        break;
    }
    return sim_judge(violated, shown, detail, what, command);
}
