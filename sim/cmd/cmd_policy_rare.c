/* caucus policy rare: how probable is something that happens once in ten thousand runs, or less? */
#include "core/cli/run_count.h"
#include "core/cli/talk.h"
#include "core/cli/units.h"
#include "core/shell/exit.h"
#include "core/shell/text.h"
#include "sim/cmd/commands.h"
#include "sim/study/over.h"
#include "sim/study/rare.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define ROOTS_MAX 10000000u

struct request {
    struct sim_over over;
    const char *profile_argument; /* PROFILE, which a later --profile replaces */
    const char *scenario;
    struct sim_rare_options rare;
    bool required, seed_given, ladder_given, json;
};

/* ---- the command line ---- */

static int wrong(const char *word, const char *what)
{
    cau_say("policy", "%s: %s", word, what);
    return CAU_EXIT_USAGE;
}

static int take_requirement(void *into, const struct cau_flag *flag, const char *value)
{
    struct request *request = into;
    (void)flag;
    char *why = NULL;
    if (request->required) {
        return wrong("--require", "once is enough");
    }
    request->required = true;
    if (sim_requirement_read(value, false, &request->rare.what, &why) != 0) {
        char *sentence = why == NULL ? NULL : cau_sentence("--require: %s", why);
        free(why);
        return cau_say_why("policy", sentence, CAU_EXIT_USAGE);
    }
    return 0;
}

static int take_half_width(void *into, const struct cau_flag *flag, const char *value)
{
    struct request *request = into;
    (void)flag;
    char unit[2] = "";
    int end = 0;
    double width = 0;
    if (sscanf(value, "%lf%1[%]%n", &width, unit, &end) < 2 || value[end] != '\0') {
        end = 0;
        unit[0] = '\0';
        sscanf(value, "%lf%n", &width, &end);
    }
    width /= unit[0] == '%' ? 100 : 1;
    if (end == 0 || value[end] != '\0' || !(width >= 0.01 && width < 1)) {
        return wrong("--half-width", "must be at least 1% and less than 100%, like 20%");
    }
    request->rare.half_width = width;
    return 0;
}

static int take_levels(void *into, const struct cau_flag *flag, const char *value)
{
    struct request *request = into;
    uint32_t ladder = 0;
    while (ladder < SIM_LADDERS && strcmp(sim_ladder_words.list[ladder], value) != 0) {
        ladder++;
    }
    request->rare.ladder = (enum sim_ladder)ladder;
    request->ladder_given = true;
    return ladder < SIM_LADDERS ? 0 : wrong(flag->name, "must be votes or failures");
}

static int refuse_decider(void *into, const struct cau_flag *flag, const char *value)
{
    (void)into;
    (void)value;
    return wrong(flag->name, "only the core's runs are copied; `caucus policy validate` counts "
                             "those of a rival");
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
    {"--require", "'P(EVENT)<X'",
     "what must be shown; X is a probability, 1e-6 at least, like 1e-4", CAU_FLAG_CALL,
     .take = take_requirement},
    SIM_OVER_FLAGS,
    {"--half-width", "W",
     "how precise: stop when the 95 % interval reaches this far to each side, as a share of the "
     "probability [20%]",
     CAU_FLAG_CALL, .take = take_half_width},
    {"--levels", "votes|failures",
     "when a run is copied: each time it loses a vote, or a node fails [whichever leads to EVENT]. "
     "If EVENT can happen without either, copying does not help to find it",
     CAU_FLAG_CALL, .take = take_levels},
    {"--roots", "N", "start from at most N runs [200000]",
     CAU_FLAG_NUMBER(request, rare.roots_max, 2, ROOTS_MAX)},
    {"--seed", "N", "without it the scenario's",
     .given_offset = offsetof(struct request, seed_given),
     CAU_FLAG_NUMBER(request, rare.seed, 0, UINT64_MAX)},
    {"--jobs", "N", "processes; without it one for each processor",
     CAU_FLAG_NUMBER(request, rare.jobs, 1, 1024)},
    {"--format", "text|json", "what to print on stdout", CAU_FLAG_SECOND, AT(json)},
    {"--decider", "NAME", "only the core's runs can be copied", CAU_FLAG_CALL,
     .take = refuse_decider},
};

static const struct cau_flags flags = {.command = "policy rare",
                                       .list = flag_list,
                                       .count = sizeof flag_list / sizeof flag_list[0],
                                       .word = take_profile,
                                       .option = sim_over_option};

static void help(void)
{
    puts("usage: caucus policy rare [PROFILE] --on SCENARIO --require 'P(EVENT)<X' [OPTION]...\n\n"
         "Estimates the probability of something rare, with the options of PROFILE over the\n"
         "scenario's own: runs are copied on their way to it (importance splitting), so that far\n"
         "fewer are needed than `caucus policy validate` makes. EVENT is one of those of `caucus\n"
         "policy validate`.\n");
    cau_flags_help(stdout, &flags);
    puts(
        "\nOptions of a run (`caucus policy explain`) work here, too, and override PROFILE:\n"
        "--max-failed-nodes 1. The heap engine is used: it is the one whose runs can be copied.\n\n"
        "Exit code: 0 what was required is shown; 1 it is not; 64 wrong use; 65 bad scenario or\n"
        "profile.");
}

static int read_words(struct request *ret, char **words)
{
    long processors = sysconf(_SC_NPROCESSORS_ONLN);
    *ret = (struct request){.rare = {.jobs = processors > 0 ? (uint32_t)processors : 1,
                                     .roots_max = 200000,
                                     .half_width = 0.2}};
    int code = cau_flags_read(&flags, ret, words);
    if (code != 0) {
        return code;
    }
    if (ret->scenario == NULL) {
        return wrong("--on", "a scenario must be given");
    }
    return ret->required ? 0 : wrong("--require", "what must be shown has to be given");
}

/* ---- the answer ---- */

struct answer {
    const struct request *request;
    const struct scenario *scenario;
    struct sim_rare rare;
    double plain_runs, gain; /* of as sure an answer without copies; 0: none */
};

static bool is_shown(const struct answer *answer)
{
    return answer->rare.sure && answer->rare.p.high < answer->request->rare.what.below;
}

static const char *verdict(const struct answer *answer)
{
    return is_shown(answer) ? "PASS"
           : answer->rare.sure && answer->rare.p.low >= answer->request->rare.what.below
               ? "FAIL"
               : "INCONCLUSIVE";
}

static void print_levels(const struct answer *answer)
{
    const struct sim_rare *rare = &answer->rare;
    double runs = rare->roots;
    printf("\n%5s  %12s  %7s  %s\n", "Level", "Reached by", "Copies",
           "Of those on the level before");
    for (uint32_t i = 1; i < SIM_LEVELS && rare->sum.reached[i] > 0; i++) {
        printf("%5" PRIu32 "  %12" PRIu64 "  %7" PRIu32 "  %.3g\n", i, rare->sum.reached[i],
               rare->factors[i], (double)rare->sum.reached[i] / runs);
        runs = (double)rare->sum.reached[i] * rare->factors[i];
    }
}

static void print_text(const struct answer *answer)
{
    const struct request *request = answer->request;
    const struct sim_rare *rare = &answer->rare;
    const char *contended;
    printf("Scenario  %s, %" PRIu32 " runs of seed %" PRIu64 " to start from, engine heap\n"
           "Policy    %s\n"
           "Levels    %s\n",
           answer->scenario->name, rare->roots, request->rare.seed, sim_over_name(&request->over),
           request->rare.ladder == SIM_LADDER_VOTES
               ? "votes that were there at the beginning and are lost"
               : "nodes that the run has failed");
    if (scenario_contended(answer->scenario, &contended)) {
        printf("Note      %s, which this engine leaves out\n", contended);
    }
    print_levels(answer);
    printf("\n%s: %s: ", request->rare.what.text, verdict(answer));
    if (rare->sum.hits == 0) {
        printf("it never happened, which bounds nothing here; `caucus policy validate` counts\n");
        return;
    }
    printf("probability %.3g, with 95 %% between %.3g and %.3g\n", rare->p.value, rare->p.low,
           rare->p.high);
    if (!rare->sure) {
        printf("Not as sure as asked: it happened from %" PRIu32 " of %" PRIu32
               " roots; more --roots may do, or other\n--levels, or counting (`caucus policy "
               "validate`)\n",
               rare->roots_hit, rare->roots);
    }
    printf("\nSeen in %" PRIu64 " of %" PRIu64
           " copies, which took %.4g turns of coordinators (and %.4g to learn how\n"
           "many copies to make).",
           rare->sum.hits, rare->sum.copies, (double)rare->sum.turns, (double)rare->lesson_turns);
    if (answer->plain_runs > 0) {
        printf(" As sure without copies: about %.3g runs, %.3g turns: %.3g times as much.",
               answer->plain_runs, answer->plain_runs * rare->plain_turns, answer->gain);
        if (answer->gain < 1) {
            printf("\nIt is not so rare: counting it is cheaper (`caucus policy validate`).");
        }
    }
    printf("\n");
}

static void print_json(const struct answer *answer)
{
    const struct sim_rare *rare = &answer->rare;
    struct cau_text text;
    cau_text_init(&text);
    cau_text_say(&text, "{\"Scenario\":");
    cau_text_quote(&text, answer->scenario->name);
    cau_text_say(&text, ",\"Policy\":");
    cau_text_quote(&text,
                   answer->request->over.profile != NULL ? answer->request->over.profile : "");
    cau_text_say(&text, ",\"Requirement\":");
    cau_text_quote(&text, answer->request->rare.what.text);
    cau_text_printf(&text,
                    ",\"Seed\":\"%" PRIu64 "\",\"Levels\":\"%s\",\"Shown\":%s,\"Probability\":%.6g,"
                    "\"Low\":%.6g,\"High\":%.6g,\"Confidence\":0.95,\"Sure\":%s,\"Roots\":%" PRIu32
                    ",\"Copies\":%" PRIu64 ",\"Hits\":%" PRIu64 ",\"Turns\":%" PRIu64
                    ",\"LessonTurns\":%" PRIu64 ",\"PlainRuns\":%.6g,\"PlainTurnsPerRun\":%.6g,"
                    "\"Gain\":%.6g,\"Reached\":[",
                    answer->request->rare.seed, sim_ladder_words.list[answer->request->rare.ladder],
                    is_shown(answer) ? "true" : "false", rare->p.value, rare->p.low, rare->p.high,
                    rare->sure ? "true" : "false", rare->roots, rare->sum.copies, rare->sum.hits,
                    rare->sum.turns, rare->lesson_turns, answer->plain_runs, rare->plain_turns,
                    answer->gain);
    for (uint32_t i = 1; i < SIM_LEVELS && rare->sum.reached[i] > 0; i++) {
        cau_text_printf(&text,
                        "%s{\"Level\":%" PRIu32 ",\"Runs\":%" PRIu64 ",\"Copies\":%" PRIu32 "}",
                        i > 1 ? "," : "", i, rare->sum.reached[i], rare->factors[i]);
    }
    cau_text_say(&text, "]}");
    puts(text.failed ? "" : text.data);
    cau_text_done(&text);
}

static int answer_with(struct request *request, const struct scenario *scenario)
{
    struct answer answer = {.request = request, .scenario = scenario};
    char *why = NULL;
    request->rare.scenario = scenario;
    if (!request->seed_given) {
        request->rare.seed = scenario->seed;
    }
    if (!request->ladder_given) {
        request->rare.ladder = sim_ladder_to(&request->rare.what);
    }
    cau_run_count_begin();
    int rc = sim_rare_run(&request->rare, &answer.rare, &why);
    cau_run_count_end();
    if (rc != 0) {
        return cau_say_why("policy", why, CAU_EXIT_INTERNAL);
    }
    const struct sim_rare *rare = &answer.rare;
    answer.plain_runs = sim_rare_plain_runs(rare);
    answer.gain =
        answer.plain_runs * rare->plain_turns / (double)(rare->sum.turns + rare->lesson_turns);
    (request->json ? print_json : print_text)(&answer);
    return is_shown(&answer) ? 0 : CAU_EXIT_FAILED;
}

static int estimate(struct request *request)
{
    char *why = NULL;
    const char *first = request->profile_argument;
    if (first != NULL && strcmp(first, request->over.profile) != 0) {
        cau_say("policy", CAU_FLAG_REPEATED, "--profile", request->over.profile, first);
    }
    const struct scenario_over over = sim_over_of(&request->over, "policy");
    struct scenario *scenario = scenario_read_file(request->scenario, &over, &why);
    if (scenario == NULL) {
        return cau_say_why("policy", why, CAU_EXIT_INPUT);
    }
    int code = answer_with(request, scenario);
    scenario_free(scenario);
    return code;
}

int sim_cmd_policy_rare(int argc, char **argv)
{
    struct request request;
    (void)argc;
    int code = read_words(&request, argv + 2);
    if (code == CAU_FLAGS_HELP) {
        help();
        code = 0;
    } else if (code == 0) {
        code = estimate(&request);
    }
    sim_over_done(&request.over);
    return code;
}
