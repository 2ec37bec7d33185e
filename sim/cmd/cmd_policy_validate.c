/* caucus policy validate: is this policy good enough for that cluster and its random conditions?
 * Made for a pipeline: the exit code says it. */
#include "core/cli/run_count.h"
#include "core/cli/talk.h"
#include "core/cli/units.h"
#include "core/shell/exit.h"
#include "core/shell/text.h"
#include "scenarios/format/campaign.h"
#include "sim/cmd/commands.h"
#include "sim/rivals/rivals.h"
#include "sim/study/again.h"
#include "sim/study/over.h"
#include "sim/study/requirement.h"
#include "sim/study/sample.h"
#include "sim/study/stats/stats.h"

#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define CONFIDENCE   0.95
#define RUNS_LEAST   1000u
#define RUNS_MAX     10000000u
#define REQUIRES_MAX 16u
#define AT_ONCE      64u /* runs of a task */

struct request {
    struct sim_over over;
    const char *profile_argument; /* PROFILE, which a later --profile replaces */
    const char *scenario, *engine, *decider;
    struct rival_decider who;
    struct sim_requirement requirements[REQUIRES_MAX];
    size_t requirement_count;
    uint64_t seed;
    uint32_t runs, jobs;
    bool seed_given, json;
};

/* ---- the command line ---- */

static int wrong(const char *word, const char *what)
{
    cau_say("policy", "%s: %s", word, what);
    return CAU_EXIT_USAGE;
}

static int take_requirement(void *into, const struct cau_flag *flag, const char *text)
{
    struct request *request = into;
    char *why = NULL;
    if (request->requirement_count == REQUIRES_MAX) {
        return wrong(flag->name, "at most 16 times");
    }
    struct sim_requirement *ret = &request->requirements[request->requirement_count++];
    if (sim_requirement_read(text, false, ret, &why) != 0) {
        char *sentence = why == NULL ? NULL : cau_sentence("%s: %s", flag->name, why);
        free(why);
        return cau_say_why("policy", sentence, CAU_EXIT_USAGE);
    }
    return 0;
}

static int take_profile(void *into, const char *word)
{
    struct request *request = into;
    if (request->over.profile != NULL) {
        return wrong(word, "one profile is enough");
    }
    request->over.profile = request->profile_argument = word;
    return 0;
}

#define AT(member) CAU_FLAG_AT(request, member)

static const struct cau_flag flag_list[] = {
    {"--on", "SCENARIO", "the cluster, and what may happen to it", CAU_FLAG_TEXT, AT(scenario)},
    {"--require", "'P(EVENT)<X'...",
     "what must be shown, as often as needed; X is a probability, 1e-6 at least, like 1e-4 or 0.1%",
     CAU_FLAG_CALL, .take = take_requirement},
    SIM_OVER_FLAGS,
    {"--runs", "N",
     "how many; without it as many as the strictest requirement needs when the event never "
     "happens, and at least 1000",
     CAU_FLAG_NUMBER(request, runs, 1, RUNS_MAX)},
    {"--seed", "N", "the seed of the runs; without it the scenario's",
     .given_offset = offsetof(struct request, seed_given),
     CAU_FLAG_NUMBER(request, seed, 0, UINT64_MAX)},
    {"--engine", "heap|simgrid", "heap is the default, and many times faster", CAU_FLAG_WORD,
     AT(engine)},
    {"--decider", "NAME[:SETTING=VALUE,...]",
     "a rival decides (`caucus campaign deciders` lists them): no PROFILE and no option goes with "
     "it, the scenario's policy is not looked at, and runs in which it breaks an invariant are "
     "counted",
     CAU_FLAG_TEXT, AT(decider)},
    {"--jobs", "N", "processes; without it one for each processor",
     CAU_FLAG_NUMBER(request, jobs, 1, 1024)},
    {"--format", "text|json", "what to print on stdout", CAU_FLAG_SECOND, AT(json)},
};

static const struct cau_flags flags = {.command = "policy validate",
                                       .list = flag_list,
                                       .count = sizeof flag_list / sizeof flag_list[0],
                                       .word = take_profile,
                                       .option = sim_over_option};

static void help(void)
{
    puts("usage: caucus policy validate [PROFILE] --on SCENARIO [--require 'P(EVENT)<X']...\n"
         "                              [OPTION]...\n\n"
         "Simulates many runs of SCENARIO under different random conditions, with the options of\n"
         "PROFILE over the scenario's own, and says with 95 % confidence how probable each event\n"
         "is. The confidence is of each bound by itself.\n");
    cau_flags_help(stdout, &flags);
    puts("\nEVENT is one of\n"
         "  failed, partially_failed, canceled   the run's outcome\n"
         "  refused           it ended before anything was touched, for instance because another\n"
         "                    coordinator held the lock\n"
         "  node_failed       some node ended as Failed or PartiallyFailed\n"
         "  quorum_lost       for a moment no partition was quorate, planned or not\n"
         "  left_suspended    the run left a node out of service\n"
         "  not_ended         no coordinator brought it to an end\n"
         "  longer:TIME       it takes longer than TIME, like longer:2h or longer:1:30:00\n\n"
         "Options of a run (`caucus policy explain`) work here, too, and override PROFILE:\n"
         "--max-failed-nodes 1.\n\n"
         "Exit code: 0 all that was required is shown; 1 something is not; 64 wrong use; 65 bad\n"
         "scenario or profile; 70 the core broke an invariant: a defect of Caucus.");
}

static int take_decider(struct request *request)
{
    char *why = NULL;
    if (rival_decider_read(&request->who, request->decider, &why) < 0) {
        char *sentence = why == NULL ? NULL : cau_sentence("--decider: %s", why);
        free(why);
        return cau_say_why("policy", sentence, CAU_EXIT_USAGE);
    }
    if (request->who.rival != NULL && (request->over.profile != NULL || request->over.count > 0)) {
        return wrong("--decider", "only the core takes a profile and options; other deciders have "
                                  "settings of their own: NAME:SETTING=VALUE");
    }
    return 0;
}

static int read_words(struct request *ret, char **words)
{
    long processors = sysconf(_SC_NPROCESSORS_ONLN);
    *ret = (struct request){
        .engine = "heap", .decider = "core", .jobs = processors > 0 ? (uint32_t)processors : 1};
    int code = cau_flags_read(&flags, ret, words);
    if (code != 0) {
        return code;
    }
    return ret->scenario != NULL ? take_decider(ret) : wrong("--on", "a scenario must be given");
}

/* ---- the answer ---- */

/* How often something happened, in which run first, and what that says of its probability. */
struct count {
    uint32_t hits, first;
    double low, high;
};

struct answer {
    const struct request *request;
    struct scenario *scenario;
    sim_nsec *lengths; /* of the runs, rising once all are there */
    uint64_t seed;
    uint32_t count, handed_out;
    struct count events[CAMPAIGN_EVENTS], required[REQUIRES_MAX];
    struct count any;          /* runs in which one of the events happened */
    struct count broken, died; /* an invariant was broken; the process has died */
};

static void add(struct count *count, bool happened, uint32_t run)
{
    count->first = happened && (count->hits == 0 || run < count->first) ? run : count->first;
    count->hits += happened;
}

static bool next(void *ctx, struct sim_task *ret)
{
    struct answer *answer = ctx;
    return sim_task_cut(ret, AT_ONCE, &answer->handed_out, answer->count);
}

static bool open_cell(void *ctx, uint32_t cell, struct sim_cell *ret, char **reterr_why)
{
    struct answer *answer = ctx;
    (void)cell;
    (void)reterr_why;
    ret->scenario = answer->scenario;
    ret->decider = rival_decider_ops(&answer->request->who);
    return true;
}

static bool took(void *ctx, uint32_t cell, uint64_t number, const struct result *result,
                 char **reterr_why)
{
    struct answer *answer = ctx;
    const struct request *request = answer->request;
    uint32_t run = (uint32_t)number;
    (void)cell;
    (void)reterr_why;
    cau_run_count_add();
    add(&answer->died, result == NULL, run);
    if (result == NULL) {
        return true;
    }
    int64_t length = result->of[RESULT_LENGTH];
    uint32_t events = result_events(result);
    answer->lengths[run] = length == RESULT_NONE ? SIM_NEVER : length * 1000000;
    add(&answer->broken, result->of[RESULT_VIOLATIONS] > 0, run);
    add(&answer->any, events != 0, run);
    for (uint32_t i = 0; i < CAMPAIGN_EVENTS; i++) {
        add(&answer->events[i], (events >> i & 1) != 0, run);
    }
    for (size_t i = 0; i < request->requirement_count; i++) {
        add(&answer->required[i], sim_requirement_happened(&request->requirements[i], result), run);
    }
    return true;
}

static void bound(struct count *count, uint32_t runs)
{
    struct stats_interval p =
        stats_clopper_pearson(count->hits, runs, 2 * CONFIDENCE - 1); /* of both sides */
    count->low = p.low;
    count->high = p.high;
}

static int by_length(const void *a, const void *b)
{
    sim_nsec x = *(const sim_nsec *)a, y = *(const sim_nsec *)b;
    return (x > y) - (x < y);
}

static sim_nsec quantile(const struct answer *answer, double share)
{
    uint32_t at = (uint32_t)ceil(share * answer->count);
    return answer->lengths[at > 0 ? at - 1 : 0];
}

/* "1:02:03": a whole number of seconds is exact enough for a person. */
static const char *say_length(sim_nsec length, char buf[CAU_UNIT_MAX])
{
    long long seconds = length / 1000000000;
    snprintf(buf, CAU_UNIT_MAX, "%lld:%02lld:%02lld", seconds / 3600, seconds % 3600 / 60,
             seconds % 60);
    return length == SIM_NEVER ? "never" : buf;
}

/* Two digits that claim no more than is shown. */
static double outwards(double bound, double (*round_it)(double))
{
    double unit = bound > 0 ? pow(10, floor(log10(bound)) - 1) : 1;
    return round_it(bound / unit) * unit;
}

/* How to see a run; malloc'd; NULL: no memory. */
static char *command_of(const struct answer *answer, uint32_t run)
{
    const struct request *request = answer->request;
    const struct sim_again again = {.scenario = request->scenario,
                                    .engine = request->engine,
                                    .over = &request->over,
                                    .decider = request->who.rival != NULL ? request->decider : NULL,
                                    .seed = answer->seed,
                                    .run = run};
    struct cau_text text;
    cau_text_init(&text);
    sim_again_say(&text, &again);
    return cau_text_take(&text);
}

static bool is_shown(const struct answer *answer, size_t which)
{
    return answer->required[which].high < answer->request->requirements[which].below;
}

static bool is_false(const struct answer *answer, size_t which)
{
    return answer->required[which].low >= answer->request->requirements[which].below;
}

/* The first run that shows why something required is false, else the first that did not go well. */
static uint32_t run_to_see(const struct answer *answer)
{
    for (size_t i = 0; i < answer->request->requirement_count; i++) {
        if (is_false(answer, i)) {
            return answer->required[i].first;
        }
    }
    return answer->any.hits > 0 ? answer->any.first : answer->count;
}

static void print_command(const struct answer *answer)
{
    uint32_t run = run_to_see(answer);
    char *command = run < answer->count ? command_of(answer, run) : NULL;
    if (command != NULL) {
        printf("\nTo see run %" PRIu32 ":\n  %s\n", run, command);
    }
    free(command);
}

static void print_text(const struct answer *answer)
{
    char half[CAU_UNIT_MAX], most[CAU_UNIT_MAX], all[CAU_UNIT_MAX];
    const struct request *request = answer->request;
    const char *contended;
    printf("Scenario  %s, %" PRIu32 " runs of seed %" PRIu64 ", engine %s\n",
           answer->scenario->name, answer->count, answer->seed, request->engine);
    if (request->who.rival != NULL) {
        printf("Decider   %s; %" PRIu32 " runs broke an invariant\n", request->decider,
               answer->broken.hits);
    } else {
        printf("Policy    %s\n", sim_over_name(&request->over));
    }
    printf("Length    half of them end within %s, nine in ten within %s, all within %s\n",
           say_length(quantile(answer, 0.5), half), say_length(quantile(answer, 0.9), most),
           say_length(quantile(answer, 1), all));
    if (scenario_contended(answer->scenario, &contended) && strcmp(request->engine, "heap") == 0) {
        printf("Note      %s, which this engine leaves out; --engine simgrid does not\n",
               contended);
    }
    printf("\n%-17s  %8s  %9s  %s\n", "Event", "Runs", "First run",
           "Probability, 95 % sure on each side");
    for (uint32_t i = 0; i < CAMPAIGN_EVENTS; i++) {
        const struct count *count = &answer->events[i];
        printf("%-17s  %8" PRIu32, campaign_event_words.list[i], count->hits);
        if (count->hits > 0) {
            printf("  %9" PRIu32, count->first);
        } else {
            printf("  %9s", "-");
        }
        printf("  %.2g .. %.2g\n", outwards(count->low, floor), outwards(count->high, ceil));
    }
    for (size_t i = 0; i < request->requirement_count; i++) {
        const struct count *count = &answer->required[i];
        bool shown = is_shown(answer, i), wrong = is_false(answer, i);
        printf("%s%s: %s: %" PRIu32 " of %" PRIu32 " runs, so %s than %.2g%s\n", i == 0 ? "\n" : "",
               request->requirements[i].text,
               shown   ? "shown"
               : wrong ? "FALSE"
                       : "NOT SHOWN",
               count->hits, answer->count, wrong ? "more" : "less",
               wrong ? outwards(count->low, floor) : outwards(count->high, ceil),
               shown || wrong ? "" : "; more --runs may show it");
    }
    print_command(answer);
}

static void add_count(struct cau_text *text, const struct count *count)
{
    cau_text_printf(text, "\"Runs\":%" PRIu32 ",\"FirstRun\":", count->hits);
    if (count->hits > 0) {
        cau_text_printf(text, "%" PRIu32, count->first);
    } else {
        cau_text_say(text, "null");
    }
    cau_text_printf(text, ",\"Low\":%.6g,\"High\":%.6g}", count->low, count->high);
}

static void print_json(const struct answer *answer)
{
    static const double shares[] = {0.5, 0.9, 0.99, 1};
    const struct request *request = answer->request;
    struct cau_text text;
    cau_text_init(&text);
    cau_text_say(&text, "{\"Scenario\":");
    cau_text_quote(&text, answer->scenario->name);
    cau_text_say(&text, ",\"Policy\":");
    cau_text_quote(&text, request->over.profile != NULL ? request->over.profile : "");
    cau_text_say(&text, ",\"Decider\":");
    cau_text_quote(&text, request->decider);
    cau_text_printf(&text,
                    ",\"Violations\":%" PRIu32 ",\"Runs\":%" PRIu32 ",\"Seed\":\"%" PRIu64
                    "\",\"Engine\":\"%s\",\"ConfidenceEachSide\":%g,\"LengthSeconds\":{",
                    answer->broken.hits, answer->count, answer->seed, request->engine, CONFIDENCE);
    for (size_t i = 0; i < sizeof shares / sizeof shares[0]; i++) {
        sim_nsec length = quantile(answer, shares[i]);
        cau_text_printf(&text, "%s\"%g\":", i > 0 ? "," : "", shares[i]);
        if (length == SIM_NEVER) {
            cau_text_say(&text, "null");
        } else {
            cau_text_printf(&text, "%" PRId64, length / 1000000000);
        }
    }
    cau_text_say(&text, "}");
    cau_text_say(&text, ",\"Events\":{");
    for (uint32_t i = 0; i < CAMPAIGN_EVENTS; i++) {
        cau_text_printf(&text, "%s\"%s\":{", i > 0 ? "," : "", campaign_event_words.list[i]);
        add_count(&text, &answer->events[i]);
    }
    cau_text_say(&text, "},\"Requirements\":[");
    for (size_t i = 0; i < request->requirement_count; i++) {
        cau_text_say(&text, i > 0 ? ",{\"Text\":" : "{\"Text\":");
        cau_text_quote(&text, request->requirements[i].text);
        cau_text_printf(&text, ",\"Shown\":%s,", is_shown(answer, i) ? "true" : "false");
        add_count(&text, &answer->required[i]);
    }
    cau_text_say(&text, "]}");
    puts(text.failed ? "" : text.data);
    cau_text_done(&text);
}

/* As many as show the strictest requirement if the event never happens. */
static uint32_t runs_needed(const struct request *request)
{
    double most = RUNS_LEAST;
    for (size_t i = 0; i < request->requirement_count; i++) {
        double below = request->requirements[i].below;
        most = fmax(most, ceil(log(1 - CONFIDENCE) / log1p(-below)) + 1);
    }
    return most < RUNS_MAX ? (uint32_t)most : RUNS_MAX;
}

/* Of runs that broke an invariant, or died, the first, and how to see it. */
static int blame(const struct answer *answer, uint32_t broken)
{
    const struct count *died = &answer->died;
    bool by_death = died->hits > 0 && (broken == 0 || died->first < answer->broken.first);
    uint32_t first = by_death ? died->first : answer->broken.first;
    char *command = command_of(answer, first);
    cau_say("policy",
            "of %" PRIu32 " runs %" PRIu32 " broke an invariant and %" PRIu32
            " died: a defect of Caucus, and no answer; the first is run %" PRIu32 ": `%s` shows it",
            answer->count, broken, died->hits, first, command == NULL ? "" : command);
    free(command);
    return CAU_EXIT_INTERNAL;
}

static int judge(struct answer *answer)
{
    const struct request *request = answer->request;
    /* what a rival breaks is a finding */
    uint32_t broken = request->who.rival == NULL ? answer->broken.hits : 0;
    bool all = true;
    if (broken + answer->died.hits > 0) {
        return blame(answer, broken);
    }
    qsort(answer->lengths, answer->count, sizeof *answer->lengths, by_length);
    for (uint32_t i = 0; i < CAMPAIGN_EVENTS; i++) {
        bound(&answer->events[i], answer->count);
    }
    for (size_t i = 0; i < request->requirement_count; i++) {
        bound(&answer->required[i], answer->count);
        all = is_shown(answer, i) && all;
    }
    (request->json ? print_json : print_text)(answer);
    return all ? 0 : CAU_EXIT_FAILED;
}

static int run_all(struct answer *answer)
{
    const struct sim_sample sample = {.ctx = answer,
                                      .engine = answer->request->engine,
                                      .seed = answer->seed,
                                      .jobs = answer->request->jobs,
                                      .next = next,
                                      .open = open_cell,
                                      .took = took};
    char *why = NULL;
    answer->lengths = calloc(answer->count, sizeof *answer->lengths);
    if (answer->lengths == NULL) {
        return cau_say_why("policy", NULL, CAU_EXIT_INTERNAL);
    }
    cau_run_count_begin();
    int rc = sim_sample_run(&sample, &why);
    cau_run_count_end();
    return rc == 0 ? judge(answer) : cau_say_why("policy", why, CAU_EXIT_INPUT);
}

static int validate(const struct request *request)
{
    const char *first = request->profile_argument;
    if (first != NULL && strcmp(first, request->over.profile) != 0) {
        cau_say("policy", CAU_FLAG_REPEATED, "--profile", request->over.profile, first);
    }
    const struct scenario_over over = sim_over_of(&request->over, "policy");
    char *why = NULL;
    struct scenario *scenario = scenario_read_file(request->scenario, &over, &why);
    if (scenario == NULL) {
        return cau_say_why("policy", why, CAU_EXIT_INPUT);
    }
    if (request->who.rival != NULL &&
        (scenario->options.what_if || scenario->options.force_recovery)) {
        scenario_free(scenario);
        return wrong("--decider", "this decider can only update; it supports neither what_if nor "
                                  "force_recovery");
    }
    struct answer answer = {.request = request,
                            .scenario = scenario,
                            .count = request->runs > 0 ? request->runs : runs_needed(request),
                            .seed = request->seed_given ? request->seed : scenario->seed};
    int code = run_all(&answer);
    free(answer.lengths);
    scenario_free(scenario);
    return code;
}

int sim_cmd_policy_validate(int argc, char **argv)
{
    struct request request;
    (void)argc;
    int code = read_words(&request, argv + 2);
    if (code == CAU_FLAGS_HELP) {
        help();
        code = 0;
    } else if (code == 0) {
        code = validate(&request);
    }
    sim_over_done(&request.over);
    return code;
}
