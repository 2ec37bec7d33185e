#include "sim/study/tune/verdict.h"

#include "core/shell/file.h"
#include "core/shell/text.h"
#include "scenarios/format/profile.h"
#include "sim/run/room.h"
#include "sim/study/tune/choose.h"
#include "sim/study/tune/front.h"

#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define VERDICTS 4u                  /* of many that lead, some are shown by luck */
#define HELD_OUT (UINT64_C(1) << 40) /* the first run; no search makes so many */

/* ---- on runs that nobody has seen ---- */

/* One of the search beside the policy as it is, whose runs serve for each. If it is shown to keep
 * every limit and to end sooner, it becomes the recommended one. */
static int judge(struct tune_verdict *v, uint32_t which, const struct sim_requirement **ret_broken,
                 char **reterr_why)
{
    v->verdicts++;
    int rc = tune_show(v, &v->held_out, which, true, ret_broken, reterr_why);
    if (rc != 0 || *ret_broken != NULL) {
        return rc;
    }
    const struct tune_trial *own = &v->held_out.list[0], *it = &v->held_out.list[v->held_out.last];
    double q = v->goal->quantile; /* a bound that no run gives is no bound */
    struct stats_interval ratio, difference = tune_later(it, own, q, &ratio);
    if (difference.high < 0 && isfinite(tune_objective(own, q).high) &&
        isfinite(tune_objective(it, q).high)) {
        v->shown = true;
        v->best = which;
        v->judged = v->held_out.last;
        v->difference = difference;
        v->ratio = ratio;
    }
    return 0;
}

/* Simplifying takes more runs than a verdict, so only a policy that has passed one is worth it. The
 * simplest form that passes the same tests takes its place. */
static int prefer_simpler(struct tune_verdict *v, char **reterr_why)
{
    struct tune_steps steps;
    int rc = tune_simplify(v, &steps, reterr_why);
    for (uint32_t i = steps.count - 1; rc == 0 && i > 0 && v->best == steps.of[0]; i--) {
        const struct sim_requirement *broken = NULL;
        if (v->verdicts < VERDICTS && !v->search.list[steps.of[i]].passed) {
            rc = tune_show(v, &v->further, steps.of[i], false, &broken, reterr_why);
            rc = rc == 0 && broken == NULL ? judge(v, steps.of[i], &broken, reterr_why) : rc;
        }
    }
    v->search.list[v->best].out = false;
    v->search.list[v->best].why[0] = '\0';
    return rc == 0 ? tune_trials_run(&v->search, v->goal->runs, reterr_why) : rc;
}

int tune_verdict_find(struct tune_verdict *v, char **reterr_why)
{
    struct tune_candidate as_it_is = {.parent = UINT32_MAX};
    *reterr_why = NULL;
    int rc = tune_trials_add(&v->search, &as_it_is) < 0 ? -ENOMEM : 0;
    rc = rc == 0 ? tune_search(&v->search, v->goal, reterr_why) : rc;
    rc = rc == 0 ? tune_trials_further(&v->held_out, &v->search, HELD_OUT) : rc;
    rc = rc == 0 ? tune_trials_run(&v->held_out, v->held_out_runs, reterr_why) : rc;
    while (rc == 0 && !v->shown && v->verdicts < VERDICTS) {
        const struct sim_requirement *broken = NULL;
        rc = tune_choose(v, reterr_why);
        if (rc != 0 || v->best == 0) {
            break;
        }
        rc = judge(v, v->best, &broken, reterr_why);
        if (rc == 0 && !v->shown) {
            tune_pass_over(v, v->best, broken);
            v->best = 0;
        }
    }
    return rc == 0 && v->shown ? prefer_simpler(v, reterr_why) : rc;
}

void tune_verdict_done(struct tune_verdict *v)
{
    tune_trials_done(&v->search);
    tune_trials_done(&v->further);
    tune_trials_done(&v->held_out);
}

/* ---- telling it ---- */

static const char *who_ends(double quantile)
{
    return quantile > 0.95  ? "99 in 100 end"
           : quantile > 0.5 ? "nine in ten end"
           : quantile > 0   ? "half end"
                            : "they end, on average,";
}

static void say_interval(struct cau_text *text, const struct stats_interval *interval,
                         const char *form)
{
    char one[3][32];
    snprintf(one[0], sizeof one[0], form, interval->value);
    snprintf(one[1], sizeof one[1], form, interval->low);
    snprintf(one[2], sizeof one[2], form, interval->high);
    cau_text_printf(text, "%s (%s to %s)", one[0], one[1], one[2]);
}

/* One part of a reason, in its unit. */
static void say_part(struct cau_text *text, const char **between, const char *what, size_t size,
                     const struct stats_interval *more, const char *unit)
{
    cau_text_printf(text, "%s %.*s ", *between, (int)size, what);
    say_interval(text, more, "%+.2f");
    cau_text_printf(text, " %s", unit);
    *between = ";";
}

static void say_reasons(struct cau_text *text, const struct tune_verdict *v)
{
    const char *ends = who_ends(v->goal->quantile);
    bool told = false;
    for (uint32_t i = 0; i < v->reason_count; i++) {
        const struct tune_reason *reason = &v->reasons[i];
        const char *setting = v->search.list[v->best].candidate.settings[reason->knob];
        const char *between = ":";
        if (setting == NULL) {
            continue;
        }
        cau_text_printf(text, "Because   without %s", setting + strlen("policy."));
        if (reason->is_later) {
            say_part(text, &between, ends, strlen(ends), &reason->later, "min");
        }
        if (reason->limit != NULL) {
            struct stats_interval risk = reason->risk;
            risk = (struct stats_interval){100 * risk.value, 100 * risk.low, 100 * risk.high};
            say_part(text, &between, reason->limit->text, strcspn(reason->limit->text, "<"), &risk,
                     "%");
        }
        if (reason->exposed) {
            say_part(text, &between, "exposed", 7, &reason->exposure, "min");
        }
        if (reason->downed) {
            say_part(text, &between, "downtime", 10, &reason->downtime, "min");
        }
        cau_text_say(text, "\n");
        told = true;
    }
    if (told) {
        cau_text_say(text, "          (on the runs of the search, which chose it)\n");
    }
}

static void say_limits(struct cau_text *text, const struct tune_verdict *v)
{
    const struct tune_trial *own = &v->held_out.list[0], *best = &v->held_out.list[v->judged];
    bool any_own = false;
    for (uint32_t i = 0; i < v->goal->limit_count; i++) {
        const struct sim_requirement *limit = &v->goal->limits[i];
        struct stats_interval difference = tune_risk_difference(best, own, limit);
        cau_text_printf(text,
                        "  %s: shown: %" PRIu32 " of %" PRIu32 " runs as it is, %" PRIu32
                        " of %" PRIu32 " recommended; difference %+.2f %% (%+.2f to %+.2f)\n",
                        limit->text, tune_hits(own, limit), own->runs, tune_hits(best, limit),
                        best->runs, 100 * difference.value, 100 * difference.low,
                        100 * difference.high);
        any_own |= limit->own;
    }
    if (any_own) {
        cau_text_printf(
            text,
            "  <=own is shown where the difference is surely below %g %%, and not surely "
            "above 0; what is\n  rarer than that: caucus policy rare\n",
            100 * TUNE_MARGIN);
    }
}

static void say_as_it_is(struct cau_text *text, const struct tune_verdict *v)
{
    const struct tune_trial *own = &v->held_out.list[0];
    struct stats_interval a = tune_objective(own, v->goal->quantile);
    cau_text_printf(text, "\nOn %" PRIu32 " runs that the search has not seen, %s%s\n", own->runs,
                    who_ends(v->goal->quantile), v->goal->quantile > 0 ? " within" : " after");
    cau_text_say(text, "  as it is      ");
    say_interval(text, &a, "%.1f");
    cau_text_say(text, " min\n");
}

static void say_held_out(struct cau_text *text, const struct tune_verdict *v)
{
    const struct tune_trial *own = &v->held_out.list[0], *best = &v->held_out.list[v->judged];
    struct stats_interval b = tune_objective(best, v->goal->quantile);
    say_as_it_is(text, v);
    cau_text_say(text, "  recommended   ");
    say_interval(text, &b, "%.1f");
    cau_text_say(text, " min\n  difference    ");
    say_interval(text, &v->difference, "%+.1f");
    cau_text_say(text, " min");
    if (isfinite(v->ratio.value)) {
        cau_text_printf(text, ", %+.1f %% (%+.1f to %+.1f)", 100 * (v->ratio.value - 1),
                        100 * (v->ratio.low - 1), 100 * (v->ratio.high - 1));
    }
    cau_text_printf(text, "\n  exposed       %.2f min as it is, %.2f recommended, on average\n",
                    tune_mean_of(own, RESULT_EXPOSED), tune_mean_of(best, RESULT_EXPOSED));
    cau_text_printf(text, "  downtime      %.2f min as it is, %.2f recommended, on average\n",
                    tune_mean_of(own, RESULT_SERVICE_DOWN),
                    tune_mean_of(best, RESULT_SERVICE_DOWN));
    if (isinf(v->difference.high) || isinf(b.high)) {
        cau_text_say(text, "  inf: a run that fails or gives up has no length, and here there may "
                           "be too many of them\n");
    }
    say_limits(text, v);
}

/* Faults that come at a set moment are the same in every run, seen or not. */
static void say_scripted(struct cau_text *text, const struct scenario *scenario)
{
    uint32_t scripted = 0;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        scripted += !scenario->faults[i].when.repeats;
    }
    if (scripted > 0) {
        cau_text_printf(
            text,
            "Note      %" PRIu32
            " of the scenario's faults will strike at the same moment in every "
            "run: what is best\n          against them may be good for nothing else; `every` "
            "lets them come by chance\n",
            scripted);
    }
}

/* Of a candidate's policy. */
static void say_room(struct cau_text *text, const struct tune_trials *search, uint32_t index)
{
    char *why = NULL, *note = NULL;
    struct scenario *scenario =
        tune_candidate_scenario(search->space, &search->list[index].candidate, &why);
    if (scenario != NULL) {
        note = sim_room_note(scenario);
        say_scripted(text, scenario);
    }
    if (note != NULL) {
        cau_text_printf(text, "Note      %s\n", note);
    }
    scenario_free(scenario);
    free(note);
    free(why);
}

static void say_passed_over(struct cau_text *text, const struct tune_verdict *v)
{
    if (v->passed_over > 0) {
        cau_text_printf(text,
                        "Rejected  %" PRIu32
                        " of the search's favourites%s. For the last one, up to %" PRIu32
                        " further runs\n"
                        "          did not show %s%s; try a larger --held-out\n",
                        v->passed_over, v->best == 0 ? "" : " before it", v->held_out_runs,
                        v->passed_for == NULL ? "that it ends sooner" : "that it keeps ",
                        v->passed_for == NULL ? "" : v->passed_for->text);
    }
}

static void say_search(struct cau_text *text, const struct tune_verdict *v, const char *scenario)
{
    const struct tune_trials *search = &v->search;
    cau_text_printf(text, "Scenario  %s, seed %" PRIu64 ", engine %s\n", scenario, search->seed,
                    search->engine);
    cau_text_printf(text, "Search    %" PRIu32 " candidates, %" PRIu64 " runs\n", search->count - 1,
                    search->made);
    say_passed_over(text, v);
    for (uint32_t i = 0; i < search->space->count; i++) {
        if (search->space->knobs[i].too_short) {
            cau_text_printf(text,
                            "Note      %s is left as it is: what was to be tried lies among the "
                            "times that it has to cover\n",
                            search->space->knobs[i].option->name);
        }
    }
}

static void say_report(struct cau_text *text, const struct tune_verdict *v, const char *scenario,
                       const char *dir)
{
    const struct tune_trials *search = &v->search;
    if (v->best == 0) {
        cau_text_printf(text,
                        "Policy    as it is: no other proved to be better, so that is what "
                        "%s/profile.json holds\n",
                        dir);
        say_search(text, v, scenario);
        say_room(text, search, 0);
        say_as_it_is(text, v);
        return;
    }
    say_search(text, v, scenario);
    cau_text_say(text, "Policy    ");
    tune_say_settings(text, search->space, &search->list[v->best].candidate);
    cau_text_say(text, "\n");
    say_room(text, search, v->best);
    say_reasons(text, v);
    say_held_out(text, v);
    tune_say_front(text, search, v->goal, v->best);
    cau_text_printf(text, "\nVerdict   faster, and within the limits\nProfile   %s/profile.json\n",
                    dir);
}

/* ---- files ---- */

/* The whole policy as it was simulated, the scenario's own options included: what is not a default.
 */
static char *profile_of(const struct tune_verdict *v, char **reterr_why)
{
    struct scenario *scenario =
        tune_candidate_scenario(v->search.space, &v->search.list[v->best].candidate, reterr_why);
    struct cau_options plain;
    char *text = NULL;
    if (scenario == NULL || cau_options_init(&plain) < 0) {
        scenario_free(scenario);
        return NULL;
    }
    if (!scenario->options.max_lost_nodes_given) { /* it follows from max_failed_nodes */
        plain.policy.max_lost_nodes = scenario->options.policy.max_lost_nodes;
    }
    cau_options_begin_layer(&scenario->options);
    for (size_t i = 0; i < cau_option_count; i++) {
        if (!cau_option_equal(&scenario->options, &plain, &cau_option_table[i])) {
            scenario->options.given.has[i] = true;
        }
    }
    text = scenario_profile_write(&scenario->options);
    cau_options_done(&plain);
    scenario_free(scenario);
    return text;
}

static int put(const char *dir, const char *name, const char *text, char **reterr_why)
{
    char *path = cau_sentence("%s/%s", dir, name);
    int rc =
        path == NULL || text == NULL ? -ENOMEM : cau_file_replace(path, 0644, text, strlen(text));
    if (rc < 0) {
        *reterr_why = cau_sentence("%s: %s", path == NULL ? name : path, strerror(-rc));
    }
    free(path);
    return rc;
}

int tune_verdict_write(const struct tune_verdict *v, const char *scenario, const char *dir,
                       char **reterr_why)
{
    struct cau_text report, candidates;
    char *profile = profile_of(v, reterr_why);
    cau_text_init(&report);
    cau_text_init(&candidates);
    say_report(&report, v, scenario, dir);
    tune_say_candidates(&candidates, &v->search, v->goal, v->best);
    int rc = profile == NULL ? -EINVAL : put(dir, "profile.json", profile, reterr_why);
    rc = rc == 0
             ? put(dir, "candidates.csv", candidates.failed ? NULL : candidates.data, reterr_why)
             : rc;
    rc = rc == 0 ? put(dir, "report.txt", report.failed ? NULL : report.data, reterr_why) : rc;
    if (rc == 0) {
        fputs(report.data, stdout);
    }
    cau_text_done(&report);
    cau_text_done(&candidates);
    free(profile);
    return rc;
}
