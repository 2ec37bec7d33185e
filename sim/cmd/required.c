/* See required.h. */
#include "sim/cmd/required.h"

#include "core/cli/talk.h"
#include "core/shell/exit.h"
#include "core/shell/owned.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>

const char *const required_words[] = {"PASS", "INCONCLUSIVE", "FAIL"};

int required_add(void *into, const struct cau_flag *flag, const char *text)
{
    struct required *required = (struct required *)(void *)((char *)into + flag->offset);
    if (required->count == SIM_REQUIREMENTS_MAX) {
        cau_say(required->command, "%s: at most %u times", flag->name, SIM_REQUIREMENTS_MAX);
        return CAU_EXIT_USAGE;
    }
    required->list[required->count++].text = text;
    return 0;
}

void required_help(void)
{
    puts("\nEVENT is one of\n"
         "  failed, partially_failed, canceled   the run's outcome\n"
         "  refused           it ended before anything was touched, for instance because another\n"
         "                    coordinator held the lock\n"
         "  node_failed       some node ended as Failed or PartiallyFailed\n"
         "  quorum_lost       for a moment no partition was quorate, planned or not\n"
         "  left_suspended    the run left a node out of service\n"
         "  not_ended         no coordinator brought it to an end\n"
         "  longer:TIME       it has not finished after TIME, like longer:4h; a run that is\n"
         "                    aborted never finishes\n"
         "  down:SERVICE>TIME the service is down for longer in all, or still down at the end,\n"
         "                    like down:db>5m; down>5m means any service");
}

int required_parse(struct required *required, const struct scenario *scenario)
{
    for (uint32_t i = 0; i < required->count; i++) {
        CAU_OWNED char *why = NULL;
        struct sim_requirement *one = &required->list[i];
        if (sim_requirement_parse(one->text, scenario, one, &why) != 0) {
            cau_say(required->command, "--require: %s", why);
            return CAU_EXIT_USAGE;
        }
    }
    return 0;
}

enum required_verdict required_verdict(const struct required *required,
                                       const struct sim_estimate *estimate, uint32_t index)
{
    const struct sim_count *count = &estimate->required[index];
    double limit = required->list[index].below;
    return count->high < limit   ? REQUIRED_PASS
           : count->low >= limit ? REQUIRED_FAIL
                                 : REQUIRED_INCONCLUSIVE;
}

enum required_verdict required_overall(const struct required *required,
                                       const struct sim_estimate *estimate)
{
    enum required_verdict worst = REQUIRED_PASS;
    for (uint32_t i = 0; i < required->count; i++) {
        enum required_verdict one = required_verdict(required, estimate, i);
        worst = one > worst ? one : worst;
    }
    return worst;
}

double required_round(double bound, double (*outwards)(double))
{
    double unit = bound > 0 ? pow(10, floor(log10(bound)) - 1) : 1;
    return outwards(bound / unit) * unit;
}

static uint32_t count_aborted(const struct sim_estimate *estimate)
{
    const struct sim_count *events = estimate->events;
    return events[CAMPAIGN_FAILED].hits + events[CAMPAIGN_CANCELED].hits +
           events[CAMPAIGN_REFUSED].hits + events[CAMPAIGN_NOT_ENDED].hits;
}

void required_append(struct cau_text *text, const struct required *required,
                     const struct sim_estimate *estimate)
{
    for (uint32_t i = 0; i < required->count; i++) {
        const struct sim_count *count = &estimate->required[i];
        enum required_verdict verdict = required_verdict(required, estimate, i);
        double low = required_round(count->low, floor), high = required_round(count->high, ceil);
        uint32_t aborted = required->list[i].event == CAMPAIGN_EVENTS ? count_aborted(estimate) : 0;
        cau_text_printf(text, "%s: %s: %" PRIu32 " of %" PRIu32 " runs", required->list[i].text,
                        required_words[verdict], count->hits, estimate->runs);
        if (aborted > 0) {
            cau_text_printf(text, " (%" PRIu32 " failed or were canceled)", aborted);
        }
        cau_text_say(text, ", so ");
        if (verdict == REQUIRED_INCONCLUSIVE) {
            cau_text_printf(text, "between %.2g and %.2g; more --runs may decide it\n", low, high);
        } else {
            cau_text_printf(text, "%s than %.2g\n", verdict == REQUIRED_FAIL ? "more" : "less",
                            verdict == REQUIRED_FAIL ? low : high);
        }
    }
}

void required_append_count(struct cau_text *text, const struct sim_count *count)
{
    cau_text_printf(text, "\"Runs\":%" PRIu32 ",\"FirstRun\":", count->hits);
    if (count->hits > 0) {
        cau_text_printf(text, "%" PRIu32, count->first);
    } else {
        cau_text_say(text, "null");
    }
    cau_text_printf(text, ",\"Low\":%.6g,\"High\":%.6g}", count->low, count->high);
}

void required_append_json(struct cau_text *text, const struct required *required,
                          const struct sim_estimate *estimate)
{
    cau_text_say(text, ",\"Requirements\":[");
    for (uint32_t i = 0; i < required->count; i++) {
        enum required_verdict verdict = required_verdict(required, estimate, i);
        cau_text_say(text, i > 0 ? ",{\"Text\":" : "{\"Text\":");
        cau_text_quote(text, required->list[i].text);
        cau_text_printf(text, ",\"Shown\":%s,\"Verdict\":\"%s\",",
                        verdict == REQUIRED_PASS ? "true" : "false", required_words[verdict]);
        required_append_count(text, &estimate->required[i]);
    }
    cau_text_say(text, "]");
}
