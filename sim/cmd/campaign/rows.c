/* Single rows of a campaign: their scenario, and the whole of their run. */
#include "core/util/file.h"
#include "core/util/owned.h"
#include "core/util/units.h"
#include "sim/cmd/campaign/open.h"
#include "sim/cmd/commands.h"

#include <inttypes.h>
#include <unistd.h>

/* Opens the plan and writes out a cell's scenario (malloc'd); campaign_close is due in any case. */
static int open_cell(struct open_campaign *c, const char *dir, uint32_t cell, char **ret_text)
{
    char *why = NULL;
    int code = campaign_open_plan(c, dir);
    if (code != 0 || (code = campaign_check_cell(c, cell)) != 0) {
        return code;
    }
    struct scenario *scenario = design_scenario(&c->design, cell, &why);
    *ret_text = scenario == NULL ? NULL : scenario_write(scenario);
    scenario_free(scenario);
    return *ret_text == NULL ? campaign_fail(why) : 0;
}

/* With the `caucus simulate` command that reproduces its runs. */
static int print_cell(const char *dir, uint32_t cell)
{
    CAU_AT_END(campaign_close) struct open_campaign c = {0};
    CAU_OWNED char *scenario = NULL;
    int code = open_cell(&c, dir, cell, &scenario);
    if (code != 0) {
        return code;
    }
    CAU_OWNED char *decider = design_decider_word(&c.design, cell);
    bool common = c.campaign->weather == CAMPAIGN_COMMON;
    CAU_TEXT(flag);
    if (strcmp(decider, "core") != 0) {
        cau_text_say(&flag, " --decider ");
        cau_text_word(&flag, decider);
    }
    fputs(scenario, stdout);
    cau_say("campaign", "run R of this cell is `caucus simulate FILE --engine %s --run %s%s`%s",
            engine_name(campaign_engine(c.campaign)), common ? "R" : "W", flag.data,
            common ? "" : ", where W is its column weather in results.csv");
    return 0;
}

struct repeat {
    const char *out;
    bool force, no_charts;
};

/* Hands the run to `caucus simulate`, with the cell's scenario in a temporary file. */
static int repeat(const char *dir, uint32_t cell, uint64_t run, const struct repeat *to)
{
    CAU_AT_END(campaign_close) struct open_campaign c = {0};
    CAU_OWNED char *scenario = NULL;
    int code = open_cell(&c, dir, cell, &scenario);
    if (code != 0) {
        return code;
    }
    if (design_rival(&c.design, cell) == &rival_program &&
        (code = campaign_check_programs(&c)) != 0) {
        return code;
    }
    uint32_t runs = c.campaign->runs;
    runs += run >= runs && design_has_strata(&c.design) ? SIM_STRATA_SCANNED_MAX : 0;
    if (run >= runs) {
        return cau_usage_error("campaign", "RUN: must be 0..%" PRIu32 ", is %" PRIu64, runs - 1,
                               run);
    }
    CAU_OWNED char *path = xasprintf("%s/.cell-%" PRIu32 ".json", dir, cell);
    int rc = cau_file_replace(path, 0644, scenario, strlen(scenario));
    if (rc != 0) {
        return cau_fail("campaign", CAU_EXIT_INPUT, "%s: %s", path, strerror(-rc));
    }
    CAU_OWNED char *seed = xasprintf("%" PRIu64, c.campaign->seed);
    CAU_OWNED char *number = xasprintf("%" PRIu64, design_weather(&c.design, cell, run));
    CAU_OWNED char *decider = design_decider_word(&c.design, cell);
    union {
        const char *lent[15];
        char *argv[15];
    } command = {{"simulate", path, "--engine", engine_name(campaign_engine(c.campaign)), "--seed",
                  seed, "--run", number, "--decider", decider}};
    size_t count = 10;
    if (to->out != NULL) {
        command.lent[count++] = "--out";
        command.lent[count++] = to->out;
    }
    if (to->force) {
        command.lent[count++] = "--force";
    }
    command.lent[count] = to->no_charts ? "--no-charts" : NULL;
    code = sim_cmd_simulate(command.argv);
    unlink(path);
    return code;
}

/* ---- the command line ---- */

int campaign_cmd_cell(char **words)
{
    uint64_t cell = 0;
    return cau_whole_read(words[1], 0, UINT32_MAX, &cell)
               ? print_cell(words[0], (uint32_t)cell)
               : cau_usage_error("campaign", "CELL: must be a whole number");
}

int campaign_cmd_repeat(char **words)
{
    static const struct cau_flag list[] = {
        {"--out", "RUNDIR", "the run directory", CAU_FLAG_TEXT, CAU_FLAG_AT(repeat, out)},
        {"--force", NULL, "replace it", CAU_FLAG_TRUTH, CAU_FLAG_AT(repeat, force)},
        {"--no-charts", NULL, "omit the page and charts", CAU_FLAG_TRUTH,
         CAU_FLAG_AT(repeat, no_charts)},
    };
    static const struct cau_command command = {.name = "campaign", CAU_FLAGS(list)};
    struct repeat to = {0};
    uint64_t place[2] = {0, 0};
    if (!cau_whole_read(words[1], 0, UINT32_MAX, &place[0]) ||
        !cau_whole_read(words[2], 0, UINT32_MAX, &place[1])) {
        return cau_usage_error("campaign", "CELL RUN: must be two whole numbers");
    }
    int code = cau_flags_read(&command, &to, words + 3);
    return code != 0 ? code : repeat(words[0], (uint32_t)place[0], place[1], &to);
}
