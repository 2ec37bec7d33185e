/* See required.h. */
#include "sim/cmd/required.h"

#include "core/util/owned.h"
#include "sim/study/rare.h"

#include <inttypes.h>
#include <math.h>

#define PILOT_RUNS  1000u
#define PILOT_FIRST (UINT64_C(1) << 61) /* the number of its first run */
#define COUNTED_MAX 100000.0            /* runs that are planned, if fewer may do */
#define Z           1.645               /* of the normal distribution, for 95 % on one side */

int required_add(void *into, const struct cau_flag *flag, const char *text)
{
    struct required *required = (struct required *)(void *)((char *)into + flag->offset);
    if (required->count == SIM_REQUIREMENTS_MAX) {
        return cau_usage_error(((struct question *)into)->command, "%s: at most %u times",
                               flag->name, SIM_REQUIREMENTS_MAX);
    }
    required->list[required->count] =
        (struct sim_requirement){.text = text, .index = required->count};
    required->count++;
    return 0;
}

void required_help(const struct cau_command *command)
{
    static const char *const events[][2] = {
        {"failed", "the run ends as Failed"},
        {"partially_failed", "the run ends as PartiallyFailed"},
        {"canceled", "the run ends as Canceled"},
        {"refused",
         "the run ends before it changes anything, for example because another run holds the lock"},
        {"node_failed", "a node ends as Failed or PartiallyFailed"},
        {"quorum_lost", "at some moment no part of the cluster has quorum, whether planned or not"},
        {"left_suspended", "the run leaves a node out of service"},
        {"not_ended", "the coordinator dies, and no other one takes over"},
        {"longer:TIME",
         "the run has not finished after TIME, as in longer:4h; an aborted run never finishes"},
        {"down:SERVICE>TIME", "the service is down for longer than TIME in total, or is still down "
                              "at the end, as in down:db>5m; down>5m means any service"},
    };
    cau_flags_help(stdout, command);
    fputs("\nValues of EVENT:\n", stdout);
    for (size_t i = 0; i < ARRAY_SIZE(events); i++) {
        cau_flags_row(stdout, events[i][0], NULL, events[i][1]);
    }
}

int required_parse(struct required *required, const struct question *question, bool own_allowed)
{
    for (uint32_t i = 0; i < required->count; i++) {
        CAU_OWNED char *why =
            sim_requirement_parse(&required->list[i], question->scenario, own_allowed);
        if (why == NULL && required->list[i].worst_case) {
            why = xstrdup("must be P(EVENT)<X");
        }
        if (why != NULL) {
            return cau_usage_error(question->command, "--require '%s': %s", required->list[i].text,
                                   why);
        }
    }
    return 0;
}

/* The runs that tell probability `p` from the limit 95 times in 100. */
static double runs_to_decide(double p, double limit)
{
    return pow(Z * (sqrt(limit * (1 - limit)) + sqrt(p * (1 - p))) / (limit - p), 2);
}

int required_plan(struct required *required, struct sim_estimate_options *options,
                  char **reterr_why)
{
    struct sim_estimate_options pilot = *options;
    struct sim_estimate seen;
    bool fast = strcmp(options->engine, "heap") == 0;
    pilot.first_run = PILOT_FIRST;
    pilot.runs = fast ? PILOT_RUNS : PILOT_RUNS / 10;
    int rc = sim_estimate_make(&seen, &pilot, reterr_why);
    for (uint32_t i = 0; rc == 0 && i < required->count; i++) {
        const struct sim_requirement *one = &required->list[i];
        uint32_t hits = seen.required[i].hits;
        double runs =
            runs_to_decide(hits > 0 ? (double)hits / pilot.runs : one->below / 10, one->below);
        if (runs > COUNTED_MAX && hits == 0 && fast && one->event != SIM_EVENT_DOWN) {
            required->rare |= 1u << i;
        } else {
            double most = fmax(fast ? COUNTED_MAX : COUNTED_MAX / 100, sim_runs_needed(one, 1, 0));
            options->runs = (uint32_t)fmax(options->runs, fmin(ceil(runs / 1000) * 1000, most));
        }
    }
    sim_estimate_done(&seen);
    return rc;
}

int required_split(const struct required *required, const struct sim_estimate_options *options,
                   struct sim_estimate *estimate, char **reterr_why)
{
    int rc = 0;
    for (uint32_t i = 0; rc == 0 && i < required->count; i++) {
        const struct sim_requirement *one = &required->list[i];
        if ((required->rare >> i & 1) != 0) {
            const struct sim_rare_options how = {.scenario = options->scenario,
                                                 .what = *one,
                                                 .ladder = sim_ladder_to(one),
                                                 .seed = options->seed,
                                                 .jobs = options->jobs,
                                                 .roots_max = sim_runs_needed(one, 1, 0) * 2,
                                                 .half_width = 0.1,
                                                 .until_decided = true};
            struct sim_rare rare;
            rc = sim_rare_run(&how, &rare, reterr_why);
            estimate->required[i] = sim_rare_count(&rare);
        }
    }
    sim_estimate_judge(estimate, options);
    return rc;
}

double required_round(double bound, double (*outwards)(double))
{
    double unit = bound > 0 ? pow(10, floor(log10(bound)) - 1) : 1;
    return outwards(bound / unit) * unit;
}

void required_append_one(struct cau_text *text, const struct sim_requirement *requirement,
                         const struct sim_count *count, const struct sim_estimate *estimate)
{
    enum sim_verdict verdict = sim_verdict_of(count, requirement->below);
    const char *unit = strchr(requirement->text, '%') != NULL ? " %" : ""; /* as it was asked */
    double scale = *unit != '\0' ? 100 : 1;
    double low = scale * required_round(count->low, floor);
    double high = scale * required_round(count->high, ceil);
    cau_text_printf(text, "%s: %s: ", requirement->text, sim_verdict_words[verdict]);
    if (count->roots > 0) {
        cau_text_printf(text, "about %.2g%s by importance splitting from %" PRIu32 " runs",
                        scale * count->split, unit, count->roots);
    } else {
        cau_text_printf(text, "%" PRIu32 " of %" PRIu32 " runs", count->hits, estimate->runs);
    }
    if (count->roots == 0 && requirement->event == CAMPAIGN_EVENTS) {
        cau_text_say(text, " do not finish in time");
        cau_text_printf(text, estimate->aborted > 0 ? " (%" PRIu32 " are aborted)" : "",
                        estimate->aborted);
    }
    if (verdict == SIM_INCONCLUSIVE) {
        cau_text_printf(text, ", so between %g%s and %g%s; more %s may decide it\n", low, unit,
                        high, unit,
                        count->roots > 0 ? "--roots of `caucus policy rare`" : "--runs");
    } else {
        cau_text_printf(text, ", so %s than %g%s\n", verdict == SIM_FAIL ? "more" : "less",
                        verdict == SIM_FAIL ? low : high, unit);
    }
}

void required_append(struct cau_text *text, const struct required *required,
                     const struct sim_estimate *estimate)
{
    for (uint32_t i = 0; i < required->count; i++) {
        required_append_one(text, &required->list[i], &estimate->required[i], estimate);
    }
}

uint32_t required_failing_run(const struct required *required, const struct sim_estimate *estimate)
{
    for (uint32_t i = 0; i < required->count; i++) {
        const struct sim_count *count = &estimate->required[i];
        if (count->hits > 0 && sim_verdict_of(count, required->list[i].below) == SIM_FAIL) {
            return count->first;
        }
    }
    return UINT32_MAX;
}

void required_put_count(struct json_writer *json, const struct sim_count *count)
{
    json_put_uint(json, "Runs", count->hits);
    json_put_raw(json, "FirstRun", count->hits > 0 ? "%" PRIu32 : "null", count->first);
    json_put_raw(json, "Low", "%.6g", count->low);
    json_put_raw(json, "High", "%.6g", count->high);
}

void required_put_json(struct json_writer *json, const struct required *required,
                       const struct sim_estimate *estimate)
{
    json_begin_array(json, "Requirements");
    for (uint32_t i = 0; i < required->count; i++) {
        const struct sim_count *count = &estimate->required[i];
        enum sim_verdict verdict = sim_verdict_of(count, required->list[i].below);
        json_begin_object(json, NULL);
        json_put_string(json, "Text", required->list[i].text);
        json_put_bool(json, "Shown", verdict == SIM_PASS);
        json_put_string(json, "Verdict", sim_verdict_words[verdict]);
        json_put_string(json, "Method", count->roots > 0 ? "splitting" : "counting");
        json_put_raw(json, "Probability", "%.6g",
                     count->roots > 0 ? count->split : (double)count->hits / estimate->runs);
        required_put_count(json, count);
        json_end(json);
    }
    json_end(json);
}
