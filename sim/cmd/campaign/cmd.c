/* caucus campaign: many runs of many cells, and what is needed to trust the table of them. */
#include "core/cli/wrap.h"
#include "core/util/process.h"
#include "core/util/strv.h"
#include "scenarios/format/schema.h"
#include "sim/cmd/answer.h"
#include "sim/cmd/campaign/open.h"
#include "sim/cmd/commands.h"
#include "sim/cmd/question.h"
#include "sim/run/inputs.h"
#include "sim/run/room.h"
#include "sim/study/campaign/parts.h"
#include "sim/study/campaign/strength.h"
#include "sim/study/campaign/work.h"
#include "sim/study/stats/explain.h"
#include "sim/study/tune/change.h"

#include <errno.h>
#include <inttypes.h>
#include <sys/param.h>
#include <unistd.h>

/* Reads a plan and checks all its cells; campaign_close is due in any case. */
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

static bool open_plan(struct open_campaign *c, const char *plan, char **reterr_why)
{
    c->campaign = campaign_read_file(plan, reterr_why);
    return c->campaign != NULL && design_init(&c->design, c->campaign, reterr_why) == 0 &&
           design_check(&c->design, reterr_why) == 0 && check_platform(&c->design, reterr_why);
}

/* ---- the work ---- */

struct request {
    const char *plan, *out;
    struct sim_parts parts;
    uint32_t jobs;
};

static void show_progress(void *ctx, uint64_t in, uint64_t most)
{
    (void)ctx;
    dprintf(STDERR_FILENO, "\r%" PRIu64 " of at most %" PRIu64 " runs\033[K", in, most);
}

/* The first of them, and how to see it. */
static void blame(const char *dir, const char *what, uint64_t count, uint32_t cell, uint64_t run)
{
    cau_say("campaign",
            "%" PRIu64 " %s, first run %" PRIu64 " of cell %" PRIu32
            ": `caucus campaign repeat %s %" PRIu32 " %" PRIu64 " --out RUNDIR` reproduces it",
            count, what, run, cell, dir, cell, run);
}

static int finish(struct open_campaign *c, const char *dir, const struct work_end *end, bool whole)
{
    char *why = NULL;
    if (end->died > 0) {
        blame(dir, end->died == 1 ? "run crashed" : "runs crashed", end->died, end->died_cell,
              end->died_run);
        return CAU_EXIT_INTERNAL;
    }
    if (whole && folder_results(dir, &c->design, c->store, &why) != 0) {
        return campaign_fail(why);
    }
    cau_wrap_stream(&stdout);
    printf("%" PRIu64 " runs of %" PRIu32 " cell%s are in %s, %" PRIu64 " of them new\n", end->in,
           end->cells, end->cells == 1 ? "" : "s", dir, end->made);
    if (end->added > 0) {
        printf("%" PRIu64 " runs were added for rare bad updates\n", end->added);
    }
    if (end->found > 0) {
        printf("%" PRIu64
               " runs of the compared tools have a safety violation; see the column violations\n",
               end->found);
    }
    if (end->broken > 0) {
        blame(dir, "runs violated an invariant", end->broken, end->broken_cell, end->broken_run);
        return CAU_EXIT_INTERNAL;
    }
    return 0;
}

static int work_on(struct open_campaign *c, const struct request *request)
{
    bool shown = isatty(STDERR_FILENO) == 1;
    const struct work work = {.design = &c->design,
                              .store = c->store,
                              .shard = {request->parts.shard, request->parts.shards},
                              .jobs = request->jobs,
                              .stop = &sim_stop_signal,
                              .clock = &cau_clock_real,
                              .progress = shown ? show_progress : NULL};
    struct work_end end;
    char *why = NULL;
    sim_catch_signals();
    int rc = work_run(&work, &end, &why);
    if (shown) {
        dprintf(STDERR_FILENO, "\r\033[K");
    }
    if (rc < 0) {
        return campaign_fail(why);
    }
    if (rc > 0) {
        cau_say("campaign", "interrupted after %" PRIu64 " runs; repeat the command to resume",
                end.in);
        return sim_end_by_signal();
    }
    return finish(c, request->out, &end, request->parts.shards == 1);
}

/* Runs that an earlier version measured without their aftermath must not be mixed with others. */
static int check_same_meaning(struct open_campaign *c, const char *dir, bool adds_aftermath)
{
    char *why = NULL;
    int rc = store_has_runs(c->store, !adds_aftermath, &why);
    if (rc <= 0) {
        return rc < 0 ? campaign_fail(why) : 0;
    }
    return cau_fail("campaign", CAU_EXIT_INPUT,
                    "%s: would mix runs of an earlier version, which did not count harm after the "
                    "end of a run, with runs that do; repeat the command of each earlier part, and "
                    "merge into a new directory",
                    dir);
}

/* Parts of an earlier version cannot be reproduced, so only their columns show which version it
 * was. `columns` are those of the part in `dir`. */
static int check_same_columns(struct open_campaign *c, const char *dir, int columns)
{
    char *why = NULL;
    int merged = store_measured_columns(c->store, &why);
    if (merged < 0) {
        return campaign_fail(why);
    }
    if (merged > 0 && merged != columns) {
        return cau_fail("campaign", CAU_EXIT_INPUT,
                        "%s: would mix runs of two earlier versions; repeat the command of each "
                        "part, and merge into a new directory",
                        dir);
    }
    return 0;
}

static char *shard_name(const struct request *request)
{
    return xasprintf("%" PRIu32 "/%" PRIu32, request->parts.shard, request->parts.shards);
}

/* A campaign with such runs starts over instead, and keeps them in a directory of their own. */
static int set_earlier_runs_aside(const struct request *request, const struct campaign *campaign)
{
    const char *dir = request->out;
    CAU_OWNED char *unreadable = NULL;
    struct store *store = folder_store(dir, &unreadable);
    bool has_earlier = store != NULL && store_has_runs(store, false, &unreadable) > 0;
    CAU_OWNED char *stored = has_earlier ? store_word(store, "shard") : NULL;
    CAU_OWNED char *requested = shard_name(request);
    store_close(store);
    if (stored == NULL || (*stored != '\0' && !streq(stored, requested))) {
        return 0; /* open_out() refuses a damaged store, and another part */
    }
    char *why = NULL;
    if (folder_set_aside(dir, campaign, &why) != 0) {
        return campaign_fail(why);
    }
    cau_say("campaign",
            "note: an earlier version made the runs in %s, and did not count harm after the end "
            "of a run; they are kept in %s/" FOLDER_EARLIER ", and are simulated again",
            dir, dir);
    return 0;
}

/* So does a whole campaign of another version, or whose runs this one does not reproduce. One part
 * cannot start over alone, and results that were set aside before are never replaced. */
static int set_other_runs_aside(const struct request *request)
{
    CAU_AT_END(campaign_close) struct open_campaign c = {0};
    CAU_OWNED char *taken = xasprintf("%s/" FOLDER_EARLIER "/" FOLDER_DB, request->out);
    if (request->parts.shards != 1 || access(taken, F_OK) == 0) {
        return 0;
    }
    CAU_OWNED char *difference = NULL;
    int code = campaign_open(&c, request->out);
    CAU_OWNED char *stored = code == 0 ? store_word(c.store, "shard") : NULL;
    if (stored == NULL || (*stored != '\0' && !streq(stored, "1/1"))) {
        return code; /* open_out() refuses a damaged store, and a part */
    }
    char *why = NULL;
    int columns = store_measured_columns(c.store, &why);
    CAU_OWNED char *origin = campaign_stored_origin(request->out);
    CAU_OWNED char *own = campaign_own_origin(c.campaign);
    if (columns > 0 && !streq(origin, own)) {
        difference = xstrdup("another version made this campaign");
    } else {
        code = columns < 0 ? campaign_fail(why) : campaign_compare_sample(&c, &difference);
    }
    if (code != 0 || difference == NULL) {
        return code;
    }
    store_close(c.store);
    c.store = NULL;
    if (folder_set_aside(request->out, c.campaign, &why) != 0) {
        return campaign_fail(why);
    }
    cau_say("campaign",
            "note: %s; the stored runs are kept in %s/" FOLDER_EARLIER ", and are simulated again",
            difference, request->out);
    return 0;
}

/* Opens the directory of --out, to add runs to it. It holds one part, or all of them. */
static int open_out(struct open_campaign *c, const struct request *request, bool adds_aftermath)
{
    char *why = NULL;
    int code = campaign_open(c, request->out);
    if (code != 0) {
        return code;
    }
    CAU_OWNED char *is = store_word(c->store, "shard");
    CAU_OWNED char *word = shard_name(request);
    if (is == NULL) {
        return cau_fail("campaign", CAU_EXIT_INPUT, "%s/" FOLDER_DB ": cannot be read",
                        request->out);
    }
    if (*is == '\0' && store_set(c->store, "shard", word, &why) != 0) {
        return campaign_fail(why);
    }
    if (*is != '\0' && strcmp(is, word) != 0) {
        return cau_fail("campaign", CAU_EXIT_INPUT, "%s: holds part %s of this campaign, not %s",
                        request->out, is, word);
    }
    code = check_same_meaning(c, request->out, adds_aftermath);
    return code != 0 || !adds_aftermath ? code : campaign_check_sample(c, request->out);
}

static int merge(const char *dir, char **parts);

/* Each part by a task of Slurm, then all of them together. */
static int schedule(const struct request *request)
{
    CAU_OWNED char *out = realpath(request->out, NULL);
    if (out == NULL) {
        return cau_fail("campaign", CAU_EXIT_INPUT, "%s: %s", request->out, strerror(errno));
    }
    CAU_OWNED char *plan = xasprintf("%s/plan.json", out);
    const char *const arguments[] = {"campaign", plan, NULL};
    char **dirs = NULL;
    int code = sim_parts_schedule(&request->parts, out, arguments, &dirs);
    code = code == 0 ? merge(request->out, dirs) : code;
    sim_parts_free(dirs);
    return code;
}

/* The store must be closed, because the report repeats some runs. If it fails, it prints why, and
 * the results are still complete. */
static void write_report(const char *dir)
{
    CAU_OWNED char *path = xasprintf("%s%s", *dir == '-' ? "./" : "", dir);
    const char *const argv[] = {"caucus", "campaign", "report", path, NULL};
    fflush(stdout);
    if (process_run(&(struct process){argv, .sibling = true}) != 0) {
        cau_say("campaign", "note: no page was made; `caucus campaign report %s` tries again",
                path);
    }
}

/* What follows when all runs are done. */
static int conclude(const char *dir, uint32_t jobs)
{
    CAU_AT_END(campaign_close) struct open_campaign c = {0};
    char *why = NULL;
    int code = campaign_open(&c, dir);
    if (code != 0) {
        return code;
    }
    int earlier = store_has_runs(c.store, false, &why);
    store_close(c.store);
    c.store = NULL;
    if (earlier < 0) {
        return campaign_fail(why);
    }
    if (earlier > 0) {
        cau_say("campaign", "note: an earlier version made these runs, so they were not simulated "
                            "again to check that all parts come from the same version");
    }
    sim_catch_signals();
    /* Runs at other rates would count harm that the earlier ones do not. */
    int rc = earlier > 0 ? 0 : strength_run(dir, &c.design, jobs, &sim_stop_signal, &why);
    if (rc > 0) {
        cau_say("campaign", "interrupted at other failure rates; repeat the command to resume");
        return sim_end_by_signal();
    }
    code = rc < 0 ? cau_say_why("campaign", why, rc == -EFAULT ? CAU_EXIT_INTERNAL : CAU_EXIT_INPUT)
                  : 0;
    write_report(dir);
    return code;
}

static int run(const struct request *request)
{
    char *why = NULL;
    struct open_campaign plan = {0}, c = {0};
    int code = open_plan(&plan, request->plan, &why) ? 0 : campaign_fail(why);
    code = code == 0 ? sim_parts_check_scheduler(&request->parts) : code;
    if (code == 0 && !request->parts.sharded &&
        (why = cau_output_check_files(request->out, CAU_OUTPUT_CAMPAIGN_REPORT, NULL)) != NULL) {
        code = campaign_fail(why);
    }
    if (code == 0 && folder_make(request->out, plan.campaign, &why) != 0) {
        code = campaign_fail(why);
    }
    code = code == 0 ? set_earlier_runs_aside(request, plan.campaign) : code;
    code = code == 0 ? set_other_runs_aside(request) : code;
    STRV notes = {0};
    if (code == 0 && !request->parts.sharded) {
        note_impossible(&notes, &plan.design);
        note_platform(&notes, plan.campaign);
    }
    for (uint32_t i = 0; i < notes.count; i++) {
        cau_say("campaign", "note: %s", notes.list[i]);
    }
    campaign_close(&plan);
    code = code == 0 ? open_out(&c, request, true) : code;
    if (code == 0) {
        CAU_OWNED char *origin = campaign_own_origin(c.campaign);
        code = campaign_record_origin(&c, request->out, origin);
    }
    if (code == 0 && !request->parts.scheduled) {
        code = work_on(&c, request);
    }
    campaign_close(&c);
    code = code == 0 && request->parts.scheduled ? schedule(request) : code;
    return code == 0 && !request->parts.sharded ? conclude(request->out, request->jobs) : code;
}

/* ---- the others ---- */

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

/* Uses one process, because the report that asks for this has no --jobs. */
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
        .jobs = 1};
    ret->checked = before != NULL && after != NULL;
    if (ret->checked && !has_same_options(before, after) &&
        tune_change_find_loss(&options, before, false, &ret->loss, &why) != 0) {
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

static int do_check(char **words, bool json)
{
    const char *plan = words[0];
    CAU_AT_END(campaign_close) struct open_campaign c = {0};
    STRV notes = {0};
    char *why = NULL;
    bool valid = open_plan(&c, plan, &why);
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

/* The first part also creates the directory and opens `c`. */
static int merge_part(struct open_campaign *c, const struct request *request, const char *dir)
{
    CAU_OWNED char *db = xasprintf("%s/" FOLDER_DB, dir);
    struct open_campaign part = {0};
    char *why = NULL;
    if (access(db, R_OK) != 0) {
        return cau_fail("campaign", CAU_EXIT_INPUT, "%s: %s", db, strerror(errno));
    }
    int code = campaign_open(&part, dir);
    int columns = code == 0 ? store_measured_columns(part.store, &why) : 0;
    int earlier = columns > 0 ? store_has_runs(part.store, false, &why) : columns;
    if (earlier < 0) {
        code = campaign_fail(why);
    }
    if (code == 0 && earlier == 0) {
        code = campaign_check_sample(&part, dir);
    }
    if (code == 0 && folder_make(request->out, part.campaign, &why) != 0) {
        code = campaign_fail(why);
    }
    campaign_close(&part); /* a store is locked while it is open */
    if (code == 0 && c->store == NULL) {
        code = open_out(c, request, earlier == 0);
    } else if (code == 0 && columns > 0) {
        code = check_same_meaning(c, request->out, earlier == 0);
    }
    if (code == 0 && earlier > 0) {
        code = check_same_columns(c, dir, columns);
    }
    if (code == 0 && columns > 0) {
        CAU_OWNED char *origin = campaign_stored_origin(dir);
        code = campaign_record_origin(c, request->out, origin);
    }
    if (code == 0 && store_merge(c->store, db, &why) != 0) {
        code = campaign_fail(why);
    }
    return code;
}

static int merge(const char *dir, char **parts)
{
    CAU_AT_END(campaign_close) struct open_campaign c = {0};
    struct request request = {.out = dir, .parts = SIM_PARTS_INIT("campaign"), .jobs = 1};
    for (; *parts != NULL; parts++) {
        int code = merge_part(&c, &request, *parts);
        if (code != 0) {
            return code;
        }
    }
    struct work_end end;
    char *why = NULL;
    uint64_t missing = 0;
    const struct work work = {.design = &c.design, .store = c.store, .shard = {1, 1}};
    if (work_missing(&work, &end, &missing, &why) < 0) {
        return campaign_fail(why);
    }
    if (missing > 0) {
        return cau_fail("campaign", CAU_EXIT_FAILED, "%s: %s%" PRIu64 " runs are still missing",
                        dir, c.campaign->until.given ? "at least " : "", missing);
    }
    return finish(&c, dir, &end, true);
}

/* ---- the command line ---- */

/* Where the first word is no file it is that which is wrong: a command misspelt. */
static int wrong_plan(const char *plan, const char *word, const char *what)
{
    return access(plan, F_OK) == 0
               ? cau_usage_error("campaign", "%s: %s", word, what)
               : cau_usage_error("campaign", "%s: no such file or command; see --help", plan);
}

static int refuse_plan(void *request, const char *word)
{
    return wrong_plan(((struct request *)request)->plan, word, "only one plan can be given");
}

static const struct cau_flag flag_list[] = {
    CAU_OPERAND("PLAN", "plan", request, plan),
    {"--out", "DIR", "directory for the results; runs that it already has are not repeated",
     CAU_FLAG_TEXT, CAU_FLAG_AT(request, out)},
    {"--jobs", "N", "number of processes; does not affect the results [one per processor]",
     CAU_FLAG_NUMBER(request, jobs, 1, 1024)},
    SIM_PARTS_FLAGS(offsetof(struct request, parts)),
};

static int execute(void *arguments)
{
    const struct request *request = arguments;
    if (request->parts.scheduled && request->parts.shards > 1) {
        return cau_usage_error(
            "campaign", "--shard: cannot be combined with --scheduler, which runs all parts");
    }
    return request->out == NULL ? wrong_plan(request->plan, "--out", "a directory must be given")
                                : run(request);
}

static const struct cau_command command = {
    .name = "campaign",
    .usage = "campaign PLAN --out DIR [--jobs N] [--shard I/N]\n"
             "campaign PLAN --out DIR --scheduler slurm [--parts N]\n"
             "campaign check PLAN [CELL] [--format text|json]\n"
             "campaign schema\n"
             "campaign merge DIR PART...\n"
             "campaign cell DIR CELL\n"
             "campaign repeat DIR CELL RUN --out RUNDIR [--force] [--no-charts]\n"
             "campaign verify DIR [CELL RUN] [--format text|json]\n"
             "campaign columns [--format text|json]\n"
             "campaign deciders [--format text|json]\n"
             "campaign report DIR [--risk EVENT] [OPTION]...",
    .about =
        "Runs a large study: one scenario, several policies, and factors that vary. Each "
        "combination of a policy and factor values is called a cell, and is simulated many times. "
        "To compare a few values of one option, `caucus forecast --vary` is simpler.\n\nPLAN is a "
        "JSON file, or - for standard input; its format is described in scenarios/KEYS.md.",
    .background =
        "Results are collected in DIR/results.db. When all runs are done, they are also written to "
        "DIR/results.csv, and `report` follows unless --shard is given. Runs are added for rare "
        "bad updates; DIR/weighted.csv has all runs with their weights. To resume after an "
        "interruption, repeat the command. The results do not "
        "depend on interruptions or on how the work is divided.",
    CAU_FLAGS(flag_list),
    .common = "--out",
    .notes =
        "check\tValidates the plan, counts its cells, and notes impossible cells and surprising "
        "options. With CELL, it also runs `caucus policy check` on that cell's policy.\n"
        "schema\tPrints the JSON Schema of plans.\n"
        "merge\tCombines the directories written with --shard into DIR, and writes results.csv if "
        "no run is missing.\n"
        "cell\tPrints the scenario of a cell, and on stderr the command that simulates it.\n"
        "repeat\tSimulates one run again, and writes to RUNDIR all the files and charts of `caucus "
        "simulate`.\n"
        "\t--force replaces a simulated run in RUNDIR.\n"
        "\t--no-charts omits the page and charts.\n"
        "verify\tSimulates one run again, or one run of each cell, and checks that the result is "
        "identical to that in results.db. Without CELL, it also checks the CSV tables. For runs of "
        "an earlier version, it names the columns that it cannot compare.\n"
        "columns\tDescribes the columns of results.csv.\n"
        "deciders\tLists the other tools that Caucus can be compared with, and their settings.\n"
        "report\tCompares the policies, and plots a measure against a factor.\n"
        "--help\tAfter `report`, prints the options of that command.",
    .exit_codes =
        "0 success; 1 runs are missing, or differ from the stored ones; 64 usage error; 65 invalid "
        "plan, scenario, profile or directory; 70 Caucus violated an invariant or crashed, which "
        "is a bug. `repeat` exits with the code of the simulated run. An interrupted campaign "
        "keeps its finished runs and then terminates with the signal that it received.",
    .word = refuse_plan,
    .run = execute,
};

static int do_merge(char **words)
{
    int code = merge(words[0], words + 1);
    return code == 0 ? conclude(words[0], question_processors()) : code;
}

static int do_schema(char **words)
{
    CAU_OWNED char *text = campaign_schema();
    (void)words;
    puts(text);
    return 0;
}

static const struct subcommand {
    const char *name;
    uint32_t least, most; /* arguments that follow, without --format */
    int (*run)(char **words);
    int (*answer)(char **words, bool json); /* instead of `run`, if it has --format */
} subcommands[] = {
    {"check", 1, 2, .answer = do_check},
    {"merge", 2, SIM_PARTS_MAX, .run = do_merge},
    {"cell", 2, 2, .run = campaign_cmd_cell},
    {"repeat", 3, 7, .run = campaign_cmd_repeat},
    {"night", 3, 7, .run = campaign_cmd_repeat}, /* its first name */
    {"verify", 1, 3, .answer = campaign_cmd_verify},
    {"schema", 0, 0, .run = do_schema},
    {"columns", 0, 0, .answer = campaign_cmd_columns},
    {"deciders", 0, 0, .answer = campaign_cmd_deciders},
};

/* Only --format is parsed as a flag, because the name of a file may start with a dash. */
static int run_subcommand(const struct subcommand *subcommand, char **args)
{
    static const struct cau_flag flags[] = {{"--format", "text|json", .kind = CAU_FLAG_SECOND}};
    static const struct cau_command parser = {.name = "campaign", CAU_FLAGS(flags)};
    STRV format = {0};
    STRV words = {0};
    for (bool is_value = false; *args != NULL; args++) {
        bool is_format = is_value || starts_with(*args, "--format");
        strv_add(is_format && subcommand->answer != NULL ? &format : &words, *args);
        is_value = streq(*args, "--format");
    }
    bool json = false;
    int code = format.count > 0 ? cau_flags_read(&parser, &json, format.list) : 0;
    if (code != 0) {
        return code;
    }
    if (words.count < subcommand->least || words.count > subcommand->most) {
        return cau_usage_error("campaign", "%s: wrong number of arguments; see --help",
                               subcommand->name);
    }
    if (subcommand->answer == NULL) {
        return subcommand->run(words.list);
    }
    if (!json) {
        cau_wrap_stream(&stdout);
    }
    return subcommand->answer(words.list, json);
}

int sim_cmd_campaign(char **argv)
{
    int argc = 1;
    bool help = false;
    while (argv[argc] != NULL) {
        help |= cau_is_help(argv[argc++]);
    }
    for (size_t i = 0; !help && i < ARRAY_SIZE(subcommands); i++) {
        if (streq(argv[1], subcommands[i].name)) {
            return run_subcommand(&subcommands[i], argv + 2);
        }
    }
    struct request request = {.parts = SIM_PARTS_INIT("campaign"), .jobs = question_processors()};
    return cau_command_run(&command, &request, argv + 1);
}
