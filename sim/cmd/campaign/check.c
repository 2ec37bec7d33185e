/* Validates a plan, for `caucus campaign check` and before a campaign runs. */
#include "core/util/jobs.h"
#include "sim/cmd/answer.h"
#include "sim/cmd/campaign/open.h"
#include "sim/run/inputs.h"
#include "sim/run/room.h"
#include "sim/study/stats/explain.h"
#include "sim/study/tune/change.h"

#include <inttypes.h>
#include <sys/param.h>

/* Does the platform fit every cell? Factors can change the nodes and the network model. */
static bool check_platform(const struct design *design, char **reterr_why)
{
    for (uint32_t cell = 0; design->campaign->scenario->platform.given && cell < design->cells;
         cell++) {
        CAU_OWNED char *impossible = NULL;
        struct scenario *scenario = design_scenario(design, cell, &impossible);
        if (scenario != NULL) {
            *reterr_why = sim_simgrid_check(scenario);
        }
        scenario_free(scenario);
        if (*reterr_why != NULL) {
            return false;
        }
    }
    return true;
}

static void note_platform(struct strv *notes, const struct campaign *campaign)
{
    sim_note_inputs(notes, campaign->scenario);
    sim_note_model(notes, campaign->scenario);
    sim_note_engine(notes, campaign->scenario, campaign_engine(campaign));
}

/* Adds a note for each key of the scenario that makes cells impossible, with the first such cell.
 */
static void note_impossible(struct strv *notes, const struct design *design)
{
    STRV keys = {0};
    STRV examples = {0};
    CAU_OWNED uint32_t *counts = xcalloc(design->cells, sizeof *counts);
    for (uint32_t cell = 0; cell < design->cells; cell++) {
        CAU_OWNED char *why = NULL;
        scenario_free(design_scenario(design, cell, &why));
        if (why == NULL) {
            continue;
        }
        CAU_OWNED char *name = design_name(design, cell);
        const char *reason = why + strlen(name) + strlen(": ");
        CAU_OWNED char *key = xstrndup(reason, strcspn(reason, ":"));
        uint32_t k = 0;
        while (k < keys.count && !streq(keys.list[k], key)) {
            k++;
        }
        if (counts[k]++ == 0) {
            strv_add(&keys, key);
            strv_add(&examples, why);
        }
    }
    for (uint32_t k = 0; k < keys.count; k++) {
        strv_addf(notes, "%" PRIu32 " of the %" PRIu32 " cells %s %s", counts[k], design->cells,
                  counts[k] == 1 ? "is impossible and is left out, namely"
                                 : "are impossible and are left out, such as",
                  examples.list[k]);
    }
}

bool campaign_read_plan(struct open_campaign *c, const char *plan, char **reterr_why)
{
    c->campaign = campaign_read_file(plan, reterr_why);
    return c->campaign != NULL && design_init(&c->design, c->campaign, reterr_why) == 0 &&
           design_check(&c->design, reterr_why) == 0 && check_platform(&c->design, reterr_why);
}

void campaign_note_plan(struct strv *notes, const struct design *design)
{
    note_impossible(notes, design);
    note_platform(notes, design->campaign);
}

static void note_programs(struct strv *notes, const struct campaign *campaign)
{
    for (uint32_t i = 0; i < campaign->policy_count; i++) {
        CAU_OWNED char *path = campaign_program_path(campaign, i);
        CAU_OWNED char *why = path != NULL ? program_check_file(path) : NULL;
        if (why != NULL) {
            strv_addf(notes, "the policy %s cannot run: %s", campaign->policies[i].name, why);
        }
    }
}

/* Options that have less or more effect than the plan's author may expect. */
static void find_notes(struct strv *notes, const struct design *design)
{
    CAU_OWNED bool *noted = xcalloc(design->campaign->policy_count, sizeof *noted);
    uint32_t least = UINT32_MAX, most = 0; /* max_lost_nodes, where it is not given */
    note_impossible(notes, design);
    for (uint32_t cell = 0; cell < design->cells; cell++) {
        CAU_OWNED char *why = NULL;
        struct scenario *scenario =
            design_rival(design, cell) == NULL ? design_scenario(design, cell, &why) : NULL;
        if (scenario == NULL) {
            continue;
        }
        CAU_OWNED char *note = noted[design_policy(design, cell)] ? NULL : sim_room_note(scenario);
        if (note != NULL) {
            CAU_OWNED char *name = design_name(design, cell);
            strv_addf(notes, "%s: %s", name, note);
            noted[design_policy(design, cell)] = true;
        }
        if (!scenario->options.max_lost_nodes_given) {
            least = MIN(least, scenario->options.policy.max_lost_nodes);
            most = MAX(most, scenario->options.policy.max_lost_nodes);
        }
        scenario_free(scenario);
    }
    note_platform(notes, design->campaign);
    note_programs(notes, design->campaign);
    if (least < most && design->campaign->policy_count > 1) {
        strv_addf(notes,
                  "max_failed_nodes also sets max_lost_nodes, the number of nodes that may "
                  "stay out of service, which therefore varies from %" PRIu32 " to %" PRIu32
                  ". To vary only max_failed_nodes, set max_lost_nodes in the policy",
                  least, most);
    }
}

static bool has_same_options(const struct scenario *a, const struct scenario *b)
{
    for (size_t i = 0; i < cau_option_count; i++) {
        if (!cau_option_equal(&a->options, &b->options, &cau_option_table[i])) {
            return false;
        }
    }
    return true;
}

/* A default can depend on a condition, so the current policy may be another one in each case. */
static void put_current_cells(struct json_writer *json, const struct design *design)
{
    json_begin_array(json, "CurrentCells");
    for (uint32_t cell = 0; cell < design->cells; cell++) {
        CAU_OWNED char *why = NULL;
        struct scenario *own =
            design_rival(design, cell) == NULL ? design_scenario(design, cell, &why) : NULL;
        struct scenario *current = own != NULL ? design_current(design, cell) : NULL;
        if (current != NULL && has_same_options(own, current)) {
            json_put_uint(json, NULL, cell);
        }
        scenario_free(own);
        scenario_free(current);
    }
    json_end(json);
}

/* What the report needs to know: the first cell with the current policy, and the assumed rates. */
static void put_basis(struct json_writer *json, const struct design *design)
{
    struct scenario *current = campaign_current(design->campaign, NULL);
    CAU_OWNED char *assumed = NULL;
    bool has_bad_updates = false;
    uint32_t found = UINT32_MAX, first = design_first_possible(design);
    for (uint32_t cell = first; cell < design->cells && found == UINT32_MAX; cell++) {
        CAU_OWNED char *why = NULL;
        struct scenario *scenario = design_scenario(design, cell, &why);
        if (scenario != NULL && current != NULL && design_rival(design, cell) == NULL &&
            has_same_options(scenario, current)) {
            found = cell;
        }
        assumed = cell == first && scenario != NULL ? scenario_assumptions(scenario) : assumed;
        for (uint32_t kind = 0; cell == first && scenario != NULL && kind < BAD_KINDS; kind++) {
            has_bad_updates |= scenario->bad_updates.rates[kind] > 0;
        }
        scenario_free(scenario);
    }
    scenario_free(current);
    json_put_raw(json, "CurrentCell", found != UINT32_MAX ? "%" PRIu32 : "null", found);
    put_current_cells(json, design);
    json_put_string(json, "Assumed", assumed);
    json_put_bool(json, "HasBadUpdates", has_bad_updates);
}

static uint32_t count_impossible(const struct design *design)
{
    uint32_t count = 0;
    for (uint32_t cell = 0; cell < design->cells; cell++) {
        count += !design_is_possible(design, cell);
    }
    return count;
}

/* What `policy check` answers for the change from the current policy to that of a cell. */
struct cell_check {
    bool checked; /* false: another tool decides, or one of the policies is invalid there */
    char *loss;   /* malloc'd, or NULL */
};

static int check_cell(const struct open_campaign *c, const char *word, struct cell_check *ret)
{
    uint64_t number = 0;
    if (!cau_whole_read(word, 0, UINT32_MAX, &number)) {
        return cau_usage_error("campaign", "CELL: must be a whole number");
    }
    uint32_t cell = (uint32_t)number;
    int code = campaign_check_cell(c, cell);
    if (code != 0 || design_rival(&c->design, cell) != NULL) {
        return code;
    }
    CAU_OWNED char *why = NULL;
    struct scenario *before = design_current(&c->design, cell);
    struct scenario *after = design_scenario(&c->design, cell, &why);
    enum engine_id engine = campaign_engine(c->campaign);
    const struct sim_estimate_options options = {
        .scenario = after,
        .engine = engine,
        .seed = c->campaign->seed,
        .runs = MIN(c->campaign->runs, tune_change_runs(0, engine)),
        .jobs = cau_jobs()};
    ret->checked = before != NULL && after != NULL;
    if (ret->checked && !has_same_options(before, after) &&
        tune_change_find_loss(&options, before, true, &ret->loss, &why) != 0) {
        code = cau_fail("campaign", CAU_EXIT_INTERNAL, "%s", why);
    }
    scenario_free(before);
    scenario_free(after);
    return code;
}

static void print_cell_check(const struct cell_check *check, const char *cell)
{
    if (check->loss != NULL) {
        printf("cell %s: " CHOICE_REJECTED "\n", cell, "its policy", check->loss);
    } else {
        printf("cell %s: its policy %s the current one\n", cell,
               check->checked ? "is no less safe than" : "cannot be compared with");
    }
}

/* `error` is NULL if the plan is valid. */
static void print_check_json(const char *plan, const char *error, const struct open_campaign *c,
                             const struct strv *notes, const struct cell_check *cell)
{
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    answer_begin_check(&json, plan, error);
    if (error == NULL) {
        json_put_uint(&json, "Cells", c->design.cells);
        json_put_uint(&json, "ImpossibleCells", count_impossible(&c->design));
        json_put_uint(&json, "RunsPerCell", c->campaign->runs);
        json_put_bool(&json, "MayStopEarly", c->campaign->until.given);
        json_put_raw(&json, "Seed", "\"%" PRIu64 "\"", c->campaign->seed);
        json_put_string(&json, "Engine", engine_name(campaign_engine(c->campaign)));
        put_basis(&json, &c->design);
    }
    if (cell->checked) {
        json_put_string(&json, "RejectedByCheck", cell->loss);
    }
    answer_print_list(&json, "Notes", notes);
}

int campaign_cmd_check(char **words, bool json)
{
    const char *plan = words[0];
    CAU_AT_END(campaign_close) struct open_campaign c = {0};
    STRV notes = {0};
    char *why = NULL;
    bool valid = campaign_read_plan(&c, plan, &why);
    if (valid) {
        find_notes(&notes, &c.design);
    }
    struct cell_check cell = {0};
    int code = valid && words[1] != NULL ? check_cell(&c, words[1], &cell) : 0;
    if (code != 0) {
        return code;
    }
    if (json) {
        print_check_json(plan, why, &c, &notes, &cell);
    } else if (valid) {
        printf("%s: %" PRIu32 " cell%s, %s%" PRIu32 " runs of each\n", plan, c.design.cells,
               c.design.cells == 1 ? "" : "s", c.campaign->until.given ? "at most " : "",
               c.campaign->runs);
        for (uint32_t i = 0; i < notes.count; i++) {
            printf("%s: note: %s\n", plan, notes.list[i]);
        }
        if (words[1] != NULL) {
            print_cell_check(&cell, words[1]);
        }
    }
    free(cell.loss);
    return valid ? 0 : campaign_fail(why);
}
