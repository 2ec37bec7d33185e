/* caucus policy check: is a profile less safe than an earlier one, or than the defaults? */
#include "sim/cmd/policy/check.h"

#include "sim/cmd/commands.h"

#define COMMAND "policy"

static int add_scenario(void *into, const struct cau_flag *flag, const char *text)
{
    if (text == NULL || *text == '\0') {
        return cau_usage_error(COMMAND, "%s: expected a scenario", flag->name);
    }
    strv_add_once(&((struct policy_check *)into)->paths, text);
    return 0;
}

/* The operands after --on are further scenarios, so that a shell pattern can follow it. */
static int add_operand(void *into, const char *word)
{
    struct policy_check *check = into;
    if (check->paths.count > 0) {
        strv_add_once(&check->paths, word);
    } else if (check->question.over.profile == NULL) {
        check->question.over.profile = word;
    } else {
        return cau_usage_error(COMMAND,
                               "%s: only one profile is checked; scenarios follow --on, and the "
                               "old profile follows --against",
                               word);
    }
    return 0;
}

static const struct cau_flag flag_list[] = {
    {"--on", "SCENARIO...",
     "the clusters to simulate: files, or the names of installed examples. PROFILE must come "
     "before this flag",
     CAU_FLAG_CALL, .take = add_scenario},
    {"--against", "OLD", "the profile to compare with, or - for standard input [the defaults]",
     CAU_FLAG_TEXT, CAU_FLAG_AT(policy_check, against)},
    {"--limits", "FILE",
     "requirements that PROFILE must meet as well, one on each line; # starts a comment [for "
     "NAME.json, NAME.limits if that exists]",
     CAU_FLAG_TEXT, CAU_FLAG_AT(policy_check, limits_flag)},
    {"--require", "TEXT...",
     "a further requirement, such as quorum or 'P(longer:4h)<5%'; " REQUIRED_TOPIC, CAU_FLAG_CALL,
     .take = required_add, .offset = offsetof(struct policy_check, required)},
    {"--fail-on-review", NULL,
     "also fail if an option has changed whose effects lie partly outside the simulation, such as "
     "a gate or a script",
     CAU_FLAG_TRUTH, CAU_FLAG_AT(policy_check, fail_on_review)},
    {"--format", "text|json|junit", "output format [text]", CAU_FLAG_WORD,
     CAU_FLAG_AT(policy_check, format)},
    {.what = "Further options"},
    {"--runs", "N",
     "number of random runs for each policy, at least 100 [2000, or 200 with SimGrid; for a "
     "requirement, as many as it needs]",
     CAU_FLAG_NUMBER(policy_check, runs, TUNE_CHANGE_RUNS_MIN, 1000000)},
    QUESTION_FLAGS,
    QUESTION_ENGINE_FLAG,
};

static bool has_changes(const struct checked_scenario *checked)
{
    return memchr(checked->changed.has, true, sizeof checked->changed.has) != NULL;
}

static int compare(struct checked_scenario *checked)
{
    const struct question *question = &checked->question;
    if (!has_changes(checked)) {
        checked->judgement = sim_judge(false, true, "no option has changed", NULL, NULL);
        return 0;
    }
    char *why = NULL;
    int rc = tune_change_compare(&checked->change, &checked->options, checked->before, &why);
    if (rc != 0) {
        return cau_say_why(COMMAND, why, CAU_EXIT_INTERNAL);
    }
    const struct sim_strikes *strikes = &checked->change.strikes;
    const struct sim_evidence evidence = {.misses_fault = sim_unstruck_fault(strikes) != NULL,
                                          .took_node_out = checked->change.took_node_out,
                                          .outlasts_trace = checked->change.outlasts_trace};
    bool less_safe = tune_change_count(&checked->change, TUNE_LESS_SAFE) > 0;
    checked->judgement = sim_judge_evidence(
        less_safe, true, less_safe ? "it is less safe" : "it was not found to be less safe",
        (struct sim_gap){.missing = sim_find_missing(question->scenario, evidence),
                         .strikes = strikes},
        question->scenario, question_subject(question));
    return 0;
}

static int check_scenario(struct checked_scenario *checked, uint32_t runs)
{
    const struct question *question = &checked->question;
    struct sim_estimate_options options = required_options(&checked->limits, question);
    CAU_TEXT(note);
    question_choose_engine(question, question->scenario, &options.engine, &note);
    question_choose_engine(question, checked->before, &options.engine, &note);
    checked->engine_note = cau_text_take(&note);
    options.runs = runs;
    options.again.settings = checked->resets.list;
    options.again.setting_count = checked->resets.count;
    checked->options = options;
    checked->options.runs = tune_change_runs(runs, options.engine);
    int code = compare(checked);
    if (code != 0 ||
        (code = required_sample(&checked->assessment, &checked->estimate, options, COMMAND)) != 0) {
        return code;
    }
    char *why = NULL;
    return sim_assess_worst(&checked->assessment, &options, &checked->limits, false, &why) == 0
               ? 0
               : cau_say_why(COMMAND, why, CAU_EXIT_INTERNAL);
}

static int check_arguments(const struct policy_check *check)
{
    const struct sim_over *over = &check->question.over;
    if (over->profile == NULL && over->count == 0) {
        return cau_usage_error(
            COMMAND, "check: PROFILE is missing; give it before --on, or give options of a run");
    }
    if (check->paths.count == 0) {
        return cau_usage_error(COMMAND, "check: --on SCENARIO is missing");
    }
    int inputs = streq(over->profile, "-") + streq(check->against, "-") +
                 streq(check->limits_flag, "-") + strv_contains(&check->paths, "-");
    return inputs <= 1
               ? 0
               : cau_usage_error(COMMAND, "-: only one file can be read from standard input");
}

static int execute(void *request)
{
    struct policy_check *check = request;
    int code = check_arguments(check);
    if (code != 0 || (code = policy_check_read(check)) != 0) {
        return code;
    }
    for (uint32_t i = 0; i < check->paths.count; i++) {
        if ((code = check_scenario(&check->scenarios[i], check->runs)) != 0) {
            return code;
        }
    }
    OUTPUT *out = output_new("caucus policy check");
    policy_check_output(out, check);
    if (streq(check->format, "junit")) {
        policy_check_print_junit(check);
        fputs(output_text(out), stderr); /* for the job's log */
    } else if (streq(check->format, "json")) {
        policy_check_print_json(check, output_text(out));
    } else {
        fputs(output_text(out), stdout);
    }
    return sim_verdict_exit_code(policy_check_verdict(check));
}

static const struct cau_command command = {
    .name = "policy check",
    .usage = "policy check [PROFILE] --on SCENARIO... [--against OLD]",
    .about =
        "Simulates two policies under the same conditions, and reports whether the new one is less "
        "safe, in what, and what it gains. It contacts no cluster.\n\n"
        "The new policy is less safe if one of these is true:\n\n"
        "faults\tA single fault costs quorum, or promotes a replica that is behind, and did not "
        "before.\n"
        "bad updates\tAn update that fails, breaks a service, does not boot or crashes its node "
        "later harms over 10 % more nodes, or the last kind costs quorum more often. One that "
        "fails or does not boot is also tried on all nodes but the canaries.\n"
        "random runs\tThey have clearly more losses of writes, quorum, services or nodes, more "
        "downtime, or more time without a spare vote or copy.\n"
        "aborts\tA further quarter of the runs do not finish.\n"
        "checks\tIt sets recover_limit to 0, lets a run wait forever, or weakens the service guard "
        "by a lower min_instances, drain_only_for_restart or a forced pause.\n\n"
        "A weakness that both policies have is no failure. If the old policy aborts its runs for "
        "a time limit that the new one raises, it is compared with that limit raised too. If the "
        "scenario has no rates for "
        "crashes or bad updates, --assume typical applies.",
    CAU_FLAGS(flag_list),
    .common = "--on --against --limits --require --fail-on-review --format",
    .notes =
        QUESTION_OPTIONS_HELP " So are the parameters of Invoke-CauRun. They belong to the new "
                              "policy, and override PROFILE.",
    .exit_codes = "0 it is not less safe, and meets all requirements; 1 it is less safe, fails a "
                  "requirement, needs a review with --fail-on-review, or the result is "
                  "inconclusive; 64 usage error; 65 invalid "
                  "scenario, profile or file of limits; 70 internal error.",
    .word = add_operand,
    .option = sim_over_option,
    .run = execute,
};

int sim_cmd_policy_check(char **argv)
{
    CAU_AT_END(policy_check_clear) struct policy_check check = {.question.file_only = true};
    return question_run(&command, &check.question, argv + 2);
}
