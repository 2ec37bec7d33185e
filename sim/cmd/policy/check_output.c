/* The answer of `policy check`, as one screen of text and as JSON. */
#include "scenarios/format/file.h"
#include "sim/cmd/policy/check.h"
#include "sim/cmd/vary/vary.h"

#include <inttypes.h>
#include <math.h>

/* The most items of a list that the text shows. */
#define SHOWN_OPTIONS   4u
#define SHOWN_SCENARIOS 4u
#define SHOWN_LOSSES    5u
#define SHOWN_OTHERS    3u

/* The options whose effects the simulations show in full. That is not so for those that override a
 * guard, interrupt an installer or choose the time of day, whose harm a scenario may lack. */
static const char *const simulated_options[] = {"begin_until",
                                                "canary",
                                                "canary_soak",
                                                "drain_limit",
                                                "failback_mode",
                                                "max_failed_nodes",
                                                "max_lost_nodes",
                                                "max_parallel_nodes",
                                                "max_retries_per_node",
                                                "min_instances",
                                                "min_spare_votes",
                                                "node_order",
                                                "quorum_wait_minutes",
                                                "reboot_timeout_minutes",
                                                "resume_limit",
                                                "separate_reboots",
                                                "site_aware_updating_order",
                                                "soak",
                                                "stop_after",
                                                "turn_time",
                                                "warn_after",
                                                "window_probability"};

/* The options that change nothing in what a run does. */
static const char *const inert_options[] = {"confirm", "force", "reason"};

static bool is_listed(const char *name, const char *const *list, size_t count)
{
    while (count > 0 && !streq(list[count - 1], name)) {
        count--;
    }
    return count > 0;
}

bool policy_check_needs_review(const struct checked_scenario *checked, size_t option)
{
    const char *name = cau_option_table[option].name;
    return checked->changed.has[option] &&
           !is_listed(name, simulated_options, ARRAY_SIZE(simulated_options)) &&
           !is_listed(name, inert_options, ARRAY_SIZE(inert_options));
}

char *policy_check_describe_change(const struct checked_scenario *checked, size_t option)
{
    const struct cau_option *row = &cau_option_table[option];
    CAU_OWNED char *from = vary_format_value(&checked->before->options, row);
    CAU_OWNED char *to = vary_format_value(&checked->question.scenario->options, row);
    return xasprintf("%s=%s (was %s)", row->name, to, from);
}

uint32_t policy_check_count_reviews(const struct checked_scenario *checked)
{
    uint32_t count = 0;
    for (size_t i = 0; i < cau_option_count; i++) {
        count += policy_check_needs_review(checked, i);
    }
    return count;
}

static bool fails_for_review(const struct checked_scenario *checked)
{
    return checked->fail_on_review && policy_check_count_reviews(checked) > 0;
}

enum sim_verdict checked_scenario_verdict(const struct checked_scenario *checked)
{
    return fails_for_review(checked)
               ? SIM_FAIL
               : sim_verdict_worse(checked->judgement.verdict, checked->assessment.verdict);
}

/* A review that is due must not hide a scenario in which the policy is less safe. */
static int rank_of(const struct checked_scenario *checked)
{
    enum sim_verdict found =
        sim_verdict_worse(checked->judgement.verdict, checked->assessment.verdict);
    return (int)checked_scenario_verdict(checked) + (int)found;
}

/* The first scenario with the worst verdict. */
static const struct checked_scenario *find_worst(const struct policy_check *check)
{
    const struct checked_scenario *worst = check->scenarios;
    for (uint32_t i = 1; i < check->paths.count; i++) {
        if (rank_of(&check->scenarios[i]) > rank_of(worst)) {
            worst = &check->scenarios[i];
        }
    }
    return worst;
}

enum sim_verdict policy_check_verdict(const struct policy_check *check)
{
    return checked_scenario_verdict(find_worst(check));
}

/* ---- text ---- */

static void output_list(struct output *out, const char *label, const struct strv *items,
                        const char *separator, uint32_t most)
{
    CAU_TEXT(text);
    uint32_t shown = items->count <= most + 1 ? items->count : most;
    for (uint32_t i = 0; i < shown; i++) {
        cau_text_item(&text, separator, "%s", items->list[i]);
    }
    if (shown < items->count) {
        cau_text_item(&text, separator, "and %" PRIu32 " more (see --format json)",
                      items->count - shown);
    }
    output_field(out, label, "%s", text.data);
}

static void output_findings(struct output *out, const char *label, const struct tune_change *change,
                            enum tune_effect effect, uint32_t most)
{
    STRV texts = {0};
    const char *example = NULL;
    for (uint32_t i = 0; i < change->count; i++) {
        if (change->findings[i].effect == effect) {
            const char *run = tune_change_example(change, i); /* each ends with "--run N" */
            strv_addf(&texts, run != NULL ? "%s (%s)" : "%s", change->findings[i].text,
                      run != NULL ? strrchr(run, '-') + 1 : NULL);
            example = example != NULL ? example : run;
        }
    }
    output_list(out, label, &texts, "\n", most - 1);
    output_command(out, "Example", example);
}

static void output_changes(struct output *out, const struct checked_scenario *checked)
{
    STRV changes = {0};
    CAU_TEXT(review);
    for (size_t i = 0; i < cau_option_count; i++) {
        if (!checked->changed.has[i]) {
            continue;
        }
        CAU_OWNED char *change = policy_check_describe_change(checked, i);
        if (policy_check_needs_review(checked, i)) {
            cau_text_item(&review, ", ", "%s", change);
        } else {
            strv_add(&changes, change);
        }
    }
    output_list(out, "Changed", &changes, ", ", SHOWN_OPTIONS);
    if (review.size > 0) {
        output_field(out, "Review", "%s: this check may not see all effects", review.data);
    }
}

static void output_limits(struct output *out, const struct checked_scenario *checked)
{
    CAU_TEXT(met);
    for (uint32_t i = 0; i < checked->limits.count; i++) {
        const struct sim_judgement *judgement = &checked->assessment.judgements[i];
        CAU_TEXT(reason);
        if (judgement->verdict == SIM_PASS) {
            cau_text_item(&met, ", ", "%s", checked->limits.texts[i]);
            continue;
        }
        sim_judgement_append_reason(&reason, judgement);
        output_field(out, "Limits", "%s: %s: %s", checked->limits.texts[i],
                     sim_verdict_words[judgement->verdict], reason.data);
        output_command(out, "", judgement->example);
    }
    if (met.size > 0) {
        output_field(out, "Limits", "%s: PASS", met.data);
    }
}

static void output_basis(struct output *out, const struct checked_scenario *checked)
{
    const char *assumed = checked->question.over.assume;
    CAU_TEXT(text);
    if (checked->change.count > 0) {
        cau_text_printf(&text,
                        "%" PRIu32 " random runs per policy, each kind of bad update, and %" PRIu64
                        " single faults",
                        checked->options.runs, checked->change.placements);
    }
    if (assumed != NULL && (checked->change.count > 0 || checked->limits.sampled_count > 0)) {
        cau_text_item(&text, "; ", "the failure rates of --assume %s", assumed);
    }
    output_field(out, "Based on", "%s", text.data);
    cau_text_clear(&text);
    sim_append_ignored_options(&text, "cluster options that are not simulated: ", checked->before);
    output_field(out, "Note", "%s\n%s", text.data, checked->engine_note);
}

void policy_check_output_scenario(struct output *out, const struct checked_scenario *checked)
{
    output_changes(out, checked);
    output_findings(out, "Less safe", &checked->change, TUNE_LESS_SAFE, SHOWN_LOSSES);
    output_findings(out, "Gains", &checked->change, TUNE_GAIN, SHOWN_OTHERS);
    output_findings(out, "Costs", &checked->change, TUNE_COST, SHOWN_OTHERS);
    if (checked->judgement.verdict == SIM_INCONCLUSIVE) {
        output_field(out, "Missing", "%s", checked->judgement.missing);
    }
    output_limits(out, checked);
    output_basis(out, checked);
}

static void output_headline(struct output *out, const struct policy_check *check,
                            const struct checked_scenario *worst)
{
    const struct sim_over *over = &check->question.over;
    const char *new =
        over->profile != NULL && over->count == 0 ? scn_file_name(over->profile) : "the new policy";
    const char *old = check->against == NULL       ? "the defaults"
                      : streq(check->against, "-") ? "the old profile"
                                                   : check->against;
    enum sim_verdict change = worst->judgement.verdict, verdict = checked_scenario_verdict(worst);
    bool unchanged = true;
    for (uint32_t i = 0; i < check->paths.count; i++) {
        unchanged &= check->scenarios[i].change.count == 0;
    }
    CAU_TEXT(text);
    cau_text_printf(&text, "%s: %s %s %s on ", sim_verdict_words[verdict], new,
                    change == SIM_FAIL           ? "is less safe than"
                    : change == SIM_INCONCLUSIVE ? "cannot be compared with"
                    : unchanged                  ? "is the same as"
                                                 : "is no less safe than",
                    old);
    if (verdict == SIM_PASS && check->paths.count > 1) {
        cau_text_printf(&text, "all %" PRIu32 " scenarios", check->paths.count);
    } else {
        cau_text_say(&text, scn_file_name(worst->question.subject));
    }
    if (worst->assessment.verdict != SIM_PASS) {
        cau_text_printf(&text, ", %s %s", change == SIM_PASS ? "but" : "and",
                        worst->assessment.verdict == SIM_FAIL ? "fails a limit"
                                                              : "may fail a limit");
    } else if (change == SIM_PASS && policy_check_count_reviews(worst) > 0) {
        cau_text_printf(&text, ", as far as simulations show%s",
                        fails_for_review(worst) ? ", but needs a review" : "");
    }
    output_lead(out, OUTPUT_NEUTRAL, "%s.", text.data);
}

void policy_check_output(struct output *out, const struct policy_check *check)
{
    static const char *const labels[] = {
        [SIM_PASS] = "Passed", [SIM_INCONCLUSIVE] = "Undecided", [SIM_FAIL] = "Failed"};
    const struct checked_scenario *worst = find_worst(check);
    output_headline(out, check, worst);
    for (int verdict = SIM_FAIL; check->paths.count > 1 && verdict >= SIM_PASS; verdict--) {
        STRV names = {0};
        for (uint32_t i = 0; i < check->paths.count; i++) {
            if ((int)checked_scenario_verdict(&check->scenarios[i]) == verdict) {
                strv_add(&names, check->paths.list[i]);
            }
        }
        output_list(out, labels[verdict], &names, ", ", SHOWN_SCENARIOS);
    }
    output_field(out, "Shown", "%s", check->paths.count > 1 ? worst->question.subject : "");
    policy_check_output_scenario(out, worst);
}

/* ---- JSON ---- */

static void put_changes(struct json_writer *json, const struct checked_scenario *checked)
{
    json_begin_array(json, "Changes");
    for (size_t i = 0; i < cau_option_count; i++) {
        const struct cau_option *option = &cau_option_table[i];
        if (checked->changed.has[i]) {
            CAU_OWNED char *from = vary_format_value(&checked->before->options, option);
            CAU_OWNED char *to = vary_format_value(&checked->question.scenario->options, option);
            json_begin_object(json, NULL);
            json_put_string(json, "Option", option->name);
            json_put_string(json, "Old", from);
            json_put_string(json, "New", to);
            json_put_bool(json, "NeedsReview", policy_check_needs_review(checked, i));
            json_end(json);
        }
    }
    json_end(json);
}

static void put_findings(struct json_writer *json, const struct tune_change *change)
{
    static const char *const effects[] = {[TUNE_SAME] = "Same",
                                          [TUNE_LESS_SAFE] = "LessSafe",
                                          [TUNE_COST] = "Cost",
                                          [TUNE_GAIN] = "Gain"};
    json_begin_array(json, "Findings");
    for (uint32_t i = 0; i < change->count; i++) {
        const struct tune_finding *finding = &change->findings[i];
        json_begin_object(json, NULL);
        json_put_string(json, "Key", finding->key);
        json_put_string(json, "Effect", effects[finding->effect]);
        json_put_raw(json, "Old", isfinite(finding->before) ? "%.10g" : "null", finding->before);
        json_put_raw(json, "New", isfinite(finding->after) ? "%.10g" : "null", finding->after);
        json_put_string(json, "Text", finding->text);
        json_put_string(json, "Example", tune_change_example(change, i));
        json_end(json);
    }
    json_end(json);
}

static void put_scenario(struct json_writer *json, const struct checked_scenario *checked)
{
    const struct question *question = &checked->question;
    CAU_OWNED char *assumed = scenario_assumptions(question->scenario);
    json_begin_object(json, NULL);
    json_put_string(json, "Scenario", question->subject);
    json_put_string(json, "Cluster", question->scenario->cluster);
    json_put_string(json, "Verdict", sim_verdict_words[checked_scenario_verdict(checked)]);
    json_put_bool(json, "LessSafe", checked->judgement.verdict == SIM_FAIL);
    json_put_string(json, "Missing", checked->judgement.missing);
    put_changes(json, checked);
    put_findings(json, &checked->change);
    required_put_json(json, &checked->limits, &checked->assessment, &checked->estimate);
    json_put_uint(json, "Runs", checked->change.count > 0 ? checked->options.runs : 0);
    json_put_uint(json, "Faults", checked->change.placements);
    json_put_raw(json, "Seed", "\"%" PRIu64 "\"", question->seed);
    json_put_string(json, "Engine", engine_name(checked->options.engine));
    json_put_string(json, "Assumed", assumed);
    json_end(json);
}

void policy_check_print_json(const struct policy_check *check, const char *text)
{
    CAU_TEXT(all);
    struct json_writer json = {.out = &all};
    json_begin_object(&json, NULL);
    json_put_string(&json, "Verdict", sim_verdict_words[policy_check_verdict(check)]);
    json_put_string(&json, "Profile", check->question.over.profile);
    json_put_string(&json, "Against", check->against);
    json_put_string(&json, "Limits", check->limits_path);
    json_begin_array(&json, "Scenarios");
    for (uint32_t i = 0; i < check->paths.count; i++) {
        put_scenario(&json, &check->scenarios[i]);
    }
    json_end(&json);
    json_put_string(&json, "Version", CAUCUS_VERSION);
    json_put_string(&json, "Text", text);
    json_end(&json);
    puts(all.data);
}
