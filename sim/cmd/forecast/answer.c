/* See answer.h. */
#include "sim/cmd/forecast/answer.h"

#include "sim/study/typical.h"

#define RUNS 200u

int forecast_answer_sample(struct forecast_answer *ret, const struct question *question,
                           const struct sim_requirements *required, uint32_t runs, bool seeks_fit)
{
    struct sim_estimate_options *options = &ret->options;
    bool sampled = required->sampled_count > 0;
    char *why = NULL;
    *ret = (struct forecast_answer){.required = required,
                                    .options = required_options(required, question)};
    if (scenario_plan_init(&ret->plan, question->scenario, 0, 0, &why) != 0) {
        return cau_say_why(question->command, why, CAU_EXIT_INPUT);
    }
    ret->scenario = question->scenario;
    ret->engine_is_given = question->engine_flag != NULL;
    options->engine = question_engine(question, ret->scenario, &ret->engine_note);
    options->runs = runs > 0 ? runs : sampled ? required_least_runs(options) : RUNS;
    bool done = (runs > 0 || !sampled || sim_assess_plan(options, &why) == 0) &&
                forecast_make(&ret->forecast, options, &why) == 0 &&
                sim_assess_sample(&ret->assessment, options, &ret->forecast.estimate, &why) == 0;
    if (done && seeks_fit) { /* after the replay, SimGrid can no longer be used */
        forecast_find_fit(ret);
    }
    done = done && typical_replay(&ret->forecast, options, &why);
    return done ? 0 : cau_say_why(question->command, why, CAU_EXIT_INTERNAL);
}

int forecast_answer_make(struct forecast_answer *ret, const struct question *question,
                         const struct sim_requirements *required, uint32_t runs)
{
    char *why = NULL;
    bool seeks_fit = !streq(question->subject, "-"); /* `caucus run` keeps its options */
    int code = forecast_answer_sample(ret, question, required, runs, seeks_fit);
    if (code != 0) {
        return code;
    }
    bool done = sim_assess_worst(&ret->assessment, &ret->options, required, false, &why) == 0;
    done = done && forecast_worst_make(&ret->worst, &ret->options, &ret->forecast, &why) == 0;
    return done ? 0 : cau_say_why(question->command, why, CAU_EXIT_INTERNAL);
}

void forecast_answer_clear(struct forecast_answer *answer)
{
    if (answer->scenario != NULL) {
        sim_assessment_clear(&answer->assessment);
        forecast_worst_done(&answer->worst);
        forecast_done(&answer->forecast);
        scenario_plan_done(&answer->plan);
        free(answer->fit.flags);
        free(answer->engine_note);
    }
}
