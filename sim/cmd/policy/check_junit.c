/* The answer of `policy check` as JUnit XML, in the dialect of analysis/junit.c. Each scenario is a
 * suite, with a test case for the comparison and one for each limit. An option that needs a review
 * is a skipped case, or a failed one with --fail-on-review. */
#include "analysis/markup.h"
#include "sim/cmd/policy/check.h"

#include <inttypes.h>

/* `tag` is NULL for a case that passes. */
static void print_case(const struct checked_scenario *checked, const char *name, const char *tag,
                       const char *message)
{
    markup_say(stdout, "    <testcase classname=\"%s\" name=\"%s\">\n", checked->question.subject,
               name);
    if (tag != NULL) {
        markup_say(stdout, "      <%s message=\"%s\"/>\n", tag, message);
    }
    puts("    </testcase>");
}

static const char *const tags[] = {[SIM_INCONCLUSIVE] = "error", [SIM_FAIL] = "failure"};

static void print_comparison(const struct checked_scenario *checked)
{
    CAU_TEXT(message);
    for (uint32_t i = 0; i < checked->change.count; i++) {
        if (checked->change.findings[i].effect == TUNE_LESS_SAFE) {
            cau_text_item(&message, "; ", "%s", checked->change.findings[i].text);
        }
    }
    if (message.size == 0) {
        sim_judgement_append_reason(&message, &checked->judgement);
    }
    print_case(checked, "no less safe than before", tags[checked->judgement.verdict], message.data);
}

static void print_suite(const struct checked_scenario *checked)
{
    uint32_t verdicts[SIM_FAIL + 1] = {0}, reviews = policy_check_count_reviews(checked);
    verdicts[SIM_FAIL] = checked->fail_on_review ? reviews : 0;
    verdicts[checked->judgement.verdict]++;
    for (uint32_t i = 0; i < checked->limits.count; i++) {
        verdicts[checked->assessment.judgements[i].verdict]++;
    }
    markup_say(stdout, "  <testsuite name=\"%s\"", checked->question.subject);
    printf(" tests=\"%" PRIu32 "\" failures=\"%" PRIu32 "\" errors=\"%" PRIu32
           "\" skipped=\"%" PRIu32 "\">\n",
           1 + checked->limits.count + reviews, verdicts[SIM_FAIL], verdicts[SIM_INCONCLUSIVE],
           checked->fail_on_review ? 0 : reviews);
    print_comparison(checked);
    for (uint32_t i = 0; i < checked->limits.count; i++) {
        const struct sim_judgement *judgement = &checked->assessment.judgements[i];
        CAU_TEXT(reason);
        sim_judgement_append_reason(&reason, judgement);
        print_case(checked, checked->limits.texts[i], tags[judgement->verdict], reason.data);
    }
    for (size_t i = 0; i < cau_option_count; i++) {
        if (policy_check_needs_review(checked, i)) {
            CAU_OWNED char *change = policy_check_describe_change(checked, i);
            CAU_OWNED char *message = xasprintf("%s: this check may not see all effects", change);
            print_case(checked, cau_option_table[i].name,
                       checked->fail_on_review ? "failure" : "skipped", message);
        }
    }
    OUTPUT *out = output_new("%s", checked->question.subject);
    output_unwrap(out);
    policy_check_output_scenario(out, checked);
    markup_say(stdout, "    <system-out>%s</system-out>\n  </testsuite>\n", output_text(out));
}

void policy_check_print_junit(const struct policy_check *check)
{
    puts("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>");
    for (uint32_t i = 0; i < check->paths.count; i++) {
        print_suite(&check->scenarios[i]);
    }
    puts("</testsuites>");
}
