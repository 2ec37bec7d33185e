/* See required.h. */
#include "sim/cmd/required.h"

#include "core/util/owned.h"

#include <inttypes.h>

int required_add(void *into, const struct cau_flag *flag, const char *text)
{
    struct sim_requirements *required =
        (struct sim_requirements *)(void *)((char *)into + flag->offset);
    if (required->count == SIM_REQUIREMENTS_MAX) {
        return cau_usage_error(((struct question *)into)->command, "%s: at most %u times",
                               flag->name, SIM_REQUIREMENTS_MAX);
    }
    required->texts[required->count++] = text;
    return 0;
}

void required_print_forms(void)
{
    static const char *const worst_cases[][2] = {
        {"quorum", "quorum is never lost"},
        {"in_sync", "no replica is promoted while it is behind"},
        {"down:SERVICE<=TIME", "the service is down for at most TIME, as in down:db<=2m"},
        {"down<=TIME", "the same for each service"},
        {"out<=N", "at most N nodes are left out of service"},
        {"duration<=TIME", "the run takes at most TIME, as in duration<=4h"},
    };
    fputs("\nRequirements:\n", stdout);
    for (size_t i = 0; i < ARRAY_SIZE(worst_cases); i++) {
        cau_flags_row(stdout, worst_cases[i][0], NULL, worst_cases[i][1]);
    }
    putchar('\n');
    cau_wrap(stdout,
             "These must hold after each single fault that the search tries, and a PASS names the "
             "kinds that it does not cover. " REQUIRED_PROBABILITY_HELP ".",
             0, 0);
    required_print_events();
}

void required_print_events(void)
{
    static const char *const events[][2] = {
        {"failed", "the run ends as Failed"},
        {"partially_failed", "the run ends as PartiallyFailed"},
        {"canceled", "the run ends as Canceled"},
        {"refused",
         "the run ends before it changes anything, for example because another run holds the lock"},
        {"node_failed",
         "a node ends as Failed or PartiallyFailed, or its update crashes it after the run"},
        {"quorum_lost", "at some moment of the run or its aftermath, no part of the cluster has "
                        "quorum, whether planned or not"},
        {"writes_lost", "a promotion loses writes, also by the usual lag after a crash"},
        {"left_suspended", "the run leaves a node out of service"},
        {"not_ended", "the coordinator dies, and no other one takes over"},
        {"longer:TIME",
         "the run has not finished after TIME, as in longer:4h; an aborted run never finishes"},
        {"down:SERVICE>TIME", "the service is down for longer than TIME in total, or is still down "
                              "an hour after the run, as in down:db>5m; down>5m means any service"},
    };
    fputs("\nValues of EVENT:\n", stdout);
    for (size_t i = 0; i < ARRAY_SIZE(events); i++) {
        cau_flags_row(stdout, events[i][0], NULL, events[i][1]);
    }
}

int required_parse(struct sim_requirements *required, const struct question *question,
                   enum required_forms forms)
{
    for (uint32_t i = 0; i < required->count; i++) {
        struct sim_requirement one = {.text = required->texts[i], .index = i};
        CAU_OWNED char *why =
            sim_requirement_parse(&one, question->scenario, forms == REQUIRED_OWN);
        if (one.worst_case && forms == REQUIRED_PROBABILITIES) {
            cau_replace(&why, xstrdup("must be P(EVENT)<X, like 'P(quorum_lost)<1e-4'; `caucus "
                                      "verify` checks worst cases"));
        }
        if (why != NULL) {
            return cau_usage_error(question->command, "--require '%s': %s", one.text, why);
        }
        if (one.worst_case) {
            required->worst[required->worst_count++] = one;
        } else {
            required->sampled[required->sampled_count++] = one;
        }
    }
    return 0;
}

int required_check_forms(const struct sim_requirements *required, const struct question *question,
                         enum required_forms forms)
{
    struct sim_requirements copy = *required;
    return required_parse(&copy, &(struct question){.command = question->command}, forms);
}

struct sim_estimate_options required_options(const struct sim_requirements *required,
                                             const struct question *question)
{
    return (struct sim_estimate_options){.scenario = question->scenario,
                                         .engine = ENGINE_HEAP,
                                         .requirements = required->sampled,
                                         .requirement_count = required->sampled_count,
                                         .subject = question_subject(question),
                                         .runs_flag = "--runs",
                                         .seed = question->seed,
                                         .jobs = question->jobs,
                                         .again = question_again(question)};
}

uint32_t required_least_runs(const struct sim_estimate_options *options)
{
    return options->engine == ENGINE_HEAP ? 2000 : 200;
}

int required_sample(struct sim_assessment *assessment, struct sim_estimate *estimate,
                    struct sim_estimate_options options, const char *command)
{
    char *why = NULL;
    int rc = 0;
    if (options.requirement_count == 0) {
        return 0;
    }
    if (options.runs == 0) {
        options.runs = required_least_runs(&options);
        rc = sim_assess_plan(&options, &why);
    }
    bool done = rc == 0 && sim_estimate_make(estimate, &options, &why) == 0 &&
                sim_assess_sample(assessment, &options, estimate, &why) == 0;
    return done ? 0 : cau_say_why(command, why, CAU_EXIT_INTERNAL);
}

const struct strv *required_not_covered(const struct sim_requirements *required,
                                        const struct sim_assessment *assessment)
{
    for (uint32_t i = 0; i < required->count;
         i++) { /* it is the same for every PASS of one search */
        if (assessment->judgements[i].not_covered.count > 0) {
            return &assessment->judgements[i].not_covered;
        }
    }
    return NULL;
}

void required_output(struct output *out, const struct sim_requirements *required,
                     const struct sim_assessment *assessment)
{
    for (uint32_t i = 0; i < required->count; i++) {
        const struct sim_judgement *judgement = &assessment->judgements[i];
        if (judgement->detail != NULL) {
            CAU_TEXT(reason);
            sim_judgement_append_reason(&reason, judgement);
            output_verdict(out, required->texts[i], sim_verdict_words[judgement->verdict],
                           reason.data, judgement->example);
        }
    }
    output_not_covered(out, required_not_covered(required, assessment));
}

void required_put_count(struct json_writer *json, const struct sim_count *count)
{
    json_put_uint(json, "Runs", count->hits);
    json_put_raw(json, "FirstRun", count->first != SIM_NO_RUN ? "%" PRIu32 : "null", count->first);
    json_put_raw(json, "Low", "%.6g", count->low);
    json_put_raw(json, "High", "%.6g", count->high);
    json_put_raw(json, "Probability", "%.6g", count->probability);
}

void required_put_json(struct json_writer *json, const struct sim_requirements *required,
                       const struct sim_assessment *assessment, const struct sim_estimate *estimate)
{
    json_begin_array(json, "Requirements");
    for (uint32_t i = 0, sampled = 0; i < required->count; i++) {
        json_begin_object(json, NULL);
        json_put_string(json, "Text", required->texts[i]);
        json_put_bool(json, "Shown", assessment->judgements[i].verdict == SIM_PASS);
        sim_judgement_put_json(json, &assessment->judgements[i]);
        if (sampled < required->sampled_count && required->sampled[sampled].index == i) {
            const struct sim_count *count = &estimate->required[sampled++];
            json_put_string(json, "Method", count->roots > 0 ? "splitting" : "counting");
            required_put_count(json, count);
        } else {
            json_put_string(json, "Method", "search");
        }
        json_end(json);
    }
    json_end(json);
}
