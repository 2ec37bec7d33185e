/* caucus policy validate: is this policy good enough for that cluster and its random conditions?
 * Made for a pipeline: the exit code says it. */
#include "core/cli/run_count.h"
#include "core/cli/talk.h"
#include "core/cli/units.h"
#include "core/shell/exit.h"
#include "core/shell/owned.h"
#include "core/shell/text.h"
#include "scenarios/format/campaign.h"
#include "sim/cmd/commands.h"
#include "sim/cmd/required.h"
#include "sim/rivals/rivals.h"
#include "sim/study/again.h"
#include "sim/study/over.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define RUNS_LEAST 1000u

struct request {
    struct sim_over over;
    const char *profile_argument; /* PROFILE, which a later --profile replaces */
    const char *scenario, *engine, *decider;
    struct rival_decider who;
    struct required required;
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
    REQUIRED_FLAG(offsetof(struct request, required)),
    SIM_OVER_FLAGS,
    {"--runs", "N",
     "how many; without it as many as the strictest requirement needs when the event never "
     "happens, and at least 1000",
     CAU_FLAG_NUMBER(request, runs, 1, SIM_RUNS_MAX)},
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
    required_help();
    puts(
        "\nOptions of a run (`caucus policy explain`) work here, too, and override PROFILE:\n"
        "--max-failed-nodes 1.\n\n"
        "Exit code: 0 all requirements pass; 1 one fails or is inconclusive; 64 wrong use; 65 bad\n"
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
    *ret = (struct request){.required.command = "policy",
                            .engine = "heap",
                            .decider = "core",
                            .jobs = processors > 0 ? (uint32_t)processors : 1};
    int code = cau_flags_read(&flags, ret, words);
    if (code != 0) {
        return code;
    }
    return ret->scenario != NULL ? take_decider(ret) : wrong("--on", "a scenario must be given");
}

/* ---- the answer ---- */

struct answer {
    const struct request *request;
    const struct scenario *scenario;
    struct sim_estimate estimate;
    uint64_t seed;
};

/* "1:02:03": a whole number of seconds is exact enough for a person. */
static const char *say_length(sim_nsec length, char buf[CAU_UNIT_MAX])
{
    long long seconds = length / 1000000000;
    snprintf(buf, CAU_UNIT_MAX, "%lld:%02lld:%02lld", seconds / 3600, seconds % 3600 / 60,
             seconds % 60);
    return length == SIM_NEVER ? "never" : buf;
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

/* The first run that shows why a requirement fails, else the first that did not go well. */
static uint32_t run_to_see(const struct answer *answer)
{
    const struct sim_estimate *estimate = &answer->estimate;
    for (uint32_t i = 0; i < answer->request->required.count; i++) {
        if (required_verdict(&answer->request->required, estimate, i) == REQUIRED_FAIL) {
            return estimate->required[i].first;
        }
    }
    return estimate->any.hits > 0 ? estimate->any.first : estimate->runs;
}

static void print_command(const struct answer *answer)
{
    uint32_t run = run_to_see(answer);
    char *command = run < answer->estimate.runs ? command_of(answer, run) : NULL;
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
           answer->scenario->name, answer->estimate.runs, answer->seed, request->engine);
    if (request->who.rival != NULL) {
        printf("Decider   %s; %" PRIu32 " runs broke an invariant\n", request->decider,
               answer->estimate.broken.hits);
    } else {
        printf("Policy    %s\n", sim_over_name(&request->over));
    }
    printf("Length    half of them end within %s, nine in ten within %s, all within %s\n",
           say_length(sim_estimate_length(&answer->estimate, 0.5), half),
           say_length(sim_estimate_length(&answer->estimate, 0.9), most),
           say_length(sim_estimate_length(&answer->estimate, 1), all));
    if (scenario_contended(answer->scenario, &contended) && strcmp(request->engine, "heap") == 0) {
        printf("Note      %s, which this engine leaves out; --engine simgrid does not\n",
               contended);
    }
    printf("\n%-17s  %8s  %9s  %s\n", "Event", "Runs", "First run",
           "Probability, 90 % confidence interval");
    for (uint32_t i = 0; i < CAMPAIGN_EVENTS; i++) {
        const struct sim_count *count = &answer->estimate.events[i];
        printf("%-17s  %8" PRIu32, campaign_event_words.list[i], count->hits);
        if (count->hits > 0) {
            printf("  %9" PRIu32, count->first);
        } else {
            printf("  %9s", "-");
        }
        printf("  %.2g .. %.2g\n", required_round(count->low, floor),
               required_round(count->high, ceil));
    }
    CAU_TEXT(verdicts);
    required_append(&verdicts, &request->required, &answer->estimate);
    if (verdicts.size > 0) {
        printf("\n%s", verdicts.data);
    }
    print_command(answer);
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
                    answer->estimate.broken.hits, answer->estimate.runs, answer->seed,
                    request->engine, SIM_CONFIDENCE);
    for (size_t i = 0; i < sizeof shares / sizeof shares[0]; i++) {
        sim_nsec length = sim_estimate_length(&answer->estimate, shares[i]);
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
        required_append_count(&text, &answer->estimate.events[i]);
    }
    cau_text_say(&text, "}");
    required_append_json(&text, &request->required, &answer->estimate);
    cau_text_say(&text, "}");
    puts(text.failed ? "" : text.data);
    cau_text_done(&text);
}

/* Of runs that broke an invariant, or died, the first, and how to see it. */
static int blame(const struct answer *answer, uint32_t broken)
{
    const struct sim_count *died = &answer->estimate.died;
    bool by_death = died->hits > 0 && (broken == 0 || died->first < answer->estimate.broken.first);
    uint32_t first = by_death ? died->first : answer->estimate.broken.first;
    char *command = command_of(answer, first);
    cau_say("policy",
            "of %" PRIu32 " runs %" PRIu32 " broke an invariant and %" PRIu32
            " died: a defect of Caucus, and no answer; the first is run %" PRIu32 ": `%s` shows it",
            answer->estimate.runs, broken, died->hits, first, command == NULL ? "" : command);
    free(command);
    return CAU_EXIT_INTERNAL;
}

static int judge(struct answer *answer)
{
    const struct request *request = answer->request;
    /* what a rival breaks is a finding */
    uint32_t broken = request->who.rival == NULL ? answer->estimate.broken.hits : 0;
    if (broken + answer->estimate.died.hits > 0) {
        return blame(answer, broken);
    }
    (request->json ? print_json : print_text)(answer);
    return required_overall(&request->required, &answer->estimate) == REQUIRED_PASS
               ? 0
               : CAU_EXIT_FAILED;
}

static int run_all(const struct request *request, const struct scenario *scenario)
{
    const struct required *required = &request->required;
    struct answer answer = {.request = request,
                            .scenario = scenario,
                            .seed = request->seed_given ? request->seed : scenario->seed};
    const struct sim_estimate_options options = {
        .scenario = scenario,
        .engine = request->engine,
        .decider = rival_decider_ops(&request->who),
        .requirements = required->list,
        .requirement_count = required->count,
        .seed = answer.seed,
        .runs = request->runs > 0 ? request->runs
                                  : sim_runs_needed(required->list, required->count, RUNS_LEAST),
        .jobs = request->jobs};
    char *why = NULL;
    cau_run_count_begin();
    int rc = sim_estimate_make(&answer.estimate, &options, &why);
    cau_run_count_end();
    int code = rc == 0 ? judge(&answer) : cau_say_why("policy", why, CAU_EXIT_INPUT);
    sim_estimate_done(&answer.estimate);
    return code;
}

static int validate(struct request *request)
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
    int code = required_parse(&request->required, scenario);
    code = code == 0 ? run_all(request, scenario) : code;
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
