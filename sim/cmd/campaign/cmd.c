/* caucus campaign: many runs of many cells, and what is needed to trust the table of them. */
#include "core/cli/run_count.h"
#include "core/cli/wrap.h"
#include "core/driver/output.h"
#include "core/util/jobs.h"
#include "core/util/owned.h"
#include "core/util/process.h"
#include "core/util/strv.h"
#include "scenarios/format/schema.h"
#include "sim/cmd/campaign/open.h"
#include "sim/cmd/commands.h"
#include "sim/cmd/inputs.h"
#include "sim/study/campaign/parts.h"
#include "sim/study/campaign/strength.h"
#include "sim/study/campaign/violations.h"
#include "sim/study/campaign/work.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <unistd.h>

/* ---- the work ---- */

struct request {
    const char *plan, *out;
    struct sim_parts parts;
    uint32_t jobs;
    bool allow_programs;
};

static void show_progress(void *ctx, uint64_t in, uint64_t most)
{
    (void)ctx;
    CAU_OWNED char *text = xasprintf("%" PRIu64 " of at most %" PRIu64 " runs", in, most);
    cau_progress_line(text);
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
    cau_progress_line(NULL);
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
        difference = xasprintf("another version%s made this campaign",
                               design_has_program(&c.design) ? " of Caucus or of a program" : "");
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
    const char *const arguments[] = {"campaign", plan,
                                     request->allow_programs ? ALLOW_PROGRAMS_FLAG : NULL, NULL};
    char **dirs = NULL;
    int code = sim_parts_schedule(&request->parts, out, arguments, &dirs);
    code = code == 0 ? merge(request->out, dirs) : code;
    sim_parts_free(dirs);
    return code;
}

/* The store must be closed, because the report repeats some runs. If it fails, it prints why, and
 * the results are still complete. Returns the exit code. */
static int write_report(const char *dir)
{
    CAU_OWNED char *path = xasprintf("%s%s", *dir == '-' ? "./" : "", dir);
    const char *const argv[] = {"caucus", "campaign", "report", path, NULL};
    fflush(stdout);
    int code = process_run(&(struct process){argv, .sibling = true});
    if (code != 0 && code != 128 + SIGPIPE) {
        cau_say("campaign",
                "the runs are stored, but the report is incomplete; `caucus campaign report %s` "
                "tries again",
                path);
    }
    return code == CAU_EXIT_INPUT ? code : 0;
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
    sim_catch_signals();
    int earlier = store_has_runs(c.store, false, &why);
    int rc =
        earlier < 0 ? earlier : violations_write(dir, &c.design, c.store, &sim_stop_signal, &why);
    store_close(c.store);
    c.store = NULL;
    if (rc < 0) {
        return campaign_fail(why);
    }
    if (rc > 0) {
        cau_say("campaign", "interrupted before the report; repeat the command to resume");
        return sim_end_by_signal();
    }
    if (earlier > 0) {
        cau_say("campaign", "note: an earlier version made these runs, so they were not simulated "
                            "again to check that all parts come from the same version");
    }
    /* Runs at other rates would count harm that the earlier ones do not. */
    rc = earlier > 0 ? 0 : strength_run(dir, &c.design, jobs, &sim_stop_signal, &why);
    if (rc > 0) {
        cau_say("campaign", "interrupted at other failure rates; repeat the command to resume");
        return sim_end_by_signal();
    }
    code = rc < 0 ? cau_say_why("campaign", why, rc == -EFAULT ? CAU_EXIT_INTERNAL : CAU_EXIT_INPUT)
                  : 0;
    cau_jobs_set(jobs); /* the report runs the policy check */
    int report_code = write_report(dir);
    return code != 0 ? code : report_code;
}

static int run(const struct request *request)
{
    char *why = NULL;
    struct open_campaign plan = {0}, c = {0};
    int code = campaign_read_plan(&plan, request->plan, &why) ? 0 : campaign_fail(why);
    code = code == 0 ? campaign_check_programs(&plan) : code;
    code = code == 0 ? sim_parts_check_scheduler(&request->parts) : code;
    if (code == 0 && !request->parts.sharded &&
        (why = cau_output_check_files(request->out, CAU_OUTPUT_CAMPAIGN_REPORT | CAU_OUTPUT_COMMAND,
                                      NULL)) != NULL) {
        code = campaign_fail(why);
    }
    if (code == 0 && folder_make(request->out, plan.campaign, &why) != 0) {
        code = campaign_fail(why);
    }
    signal(SIGPIPE, SIG_IGN); /* a reader that goes away must not cost the report */
    code = code == 0 ? set_earlier_runs_aside(request, plan.campaign) : code;
    code = code == 0 ? set_other_runs_aside(request) : code;
    STRV notes = {0};
    if (code == 0 && !request->parts.sharded) {
        campaign_note_plan(&notes, &plan.design);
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
    if (code == 0 && !request->parts.sharded) {
        code = inputs_save_command(request->out, "campaign", "plan.json", "");
    }
    if (code == 0 && !request->parts.scheduled) {
        code = work_on(&c, request);
    }
    campaign_close(&c);
    code = code == 0 && request->parts.scheduled ? schedule(request) : code;
    return code == 0 && !request->parts.sharded ? conclude(request->out, request->jobs) : code;
}

/* ---- merging ---- */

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
    code = code == 0 ? campaign_check_programs(&part) : code;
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
     CAU_FLAG_NUMBER(request, jobs, 1, CAU_JOBS_MAX)},
    {ALLOW_PROGRAMS_FLAG, NULL,
     "run the programs that the plan names as deciders; `merge`, `repeat` and `verify` need it "
     "too. See core/manual/OWN-POLICY.md",
     CAU_FLAG_TRUTH, CAU_FLAG_AT(request, allow_programs)},
    SIM_PARTS_FLAGS(offsetof(struct request, parts)),
};

static int execute(void *arguments)
{
    const struct request *request = arguments;
    if (request->parts.scheduled && request->parts.shards > 1) {
        return cau_usage_error(
            "campaign", "--shard: cannot be combined with --scheduler, which runs all parts");
    }
    if (request->allow_programs) {
        campaign_allow_programs();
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
             "campaign repeat DIR CELL RUN [--out RUNDIR] [OPTION]...\n"
             "campaign verify DIR [CELL RUN] [--format text|json]\n"
             "campaign columns [--format text|json]\n"
             "campaign deciders [--format text|json]\n"
             "campaign report DIR [--risk EVENT] [OPTION]...",
    .about =
        "Runs a large study: one scenario, several policies, and factors that vary. Each "
        "combination of a policy and factor values is called a cell, and is simulated many times. "
        "To compare a few values of one option, `caucus forecast --vary` is simpler.\n\nPLAN is a "
        "JSON file, or - for standard input; its format is described in core/manual/KEYS.md.",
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
        "repeat\tRuns `caucus simulate` for one run of a cell. --out saves its files and charts.\n"
        "\t--force replaces a simulated run in RUNDIR.\n"
        "\t--no-charts omits the page and charts.\n"
        "verify\tSimulates one run again, or one run of each cell, and checks that the result is "
        "identical to that in results.db. Without CELL, it also checks the CSV tables. For runs of "
        "an earlier version, it names the columns that it cannot compare.\n"
        "columns\tDescribes the columns of results.csv.\n"
        "deciders\tLists the other tools to compare with, and their settings.\n"
        "report\tCompares the policies, and plots a measure against a factor.\n"
        "--help\tAfter `report`, prints the options of that command.",
    .exit_codes =
        "0 success; 1 runs are missing, or differ from the stored ones; 64 usage error, or a "
        "program that is not allowed; 65 invalid "
        "plan, scenario, profile or directory, or a faulty program; 70 Caucus violated an "
        "invariant or crashed, which "
        "is a bug. `repeat` exits with the code of the simulated run. An interrupted campaign "
        "keeps its finished runs and then terminates with the signal that it received.",
    .word = refuse_plan,
    .run = execute,
};

static int do_merge(char **words)
{
    int code = merge(words[0], words + 1);
    return code == 0 ? conclude(words[0], cau_jobs()) : code;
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
    {"check", 1, 2, .answer = campaign_cmd_check},
    {"merge", 2, SIM_PARTS_MAX, .run = do_merge},
    {"cell", 2, 2, .run = campaign_cmd_cell},
    {"repeat", 3, 7, .run = campaign_cmd_repeat},
    {"night", 3, 7, .run = campaign_cmd_repeat}, /* its first name */
    {"verify", 1, 3, .answer = campaign_cmd_verify},
    {"schema", 0, 0, .run = do_schema},
    {"columns", 0, 0, .answer = campaign_cmd_columns},
    {"deciders", 0, 0, .answer = campaign_cmd_deciders},
};

/* Only --format and --allow-programs are parsed as flags, because the name of a file may start with
 * a dash. */
static int run_subcommand(const struct subcommand *subcommand, char **args)
{
    static const struct cau_flag flags[] = {{"--format", "text|json", .kind = CAU_FLAG_SECOND}};
    static const struct cau_command parser = {.name = "campaign", CAU_FLAGS(flags)};
    STRV format = {0};
    STRV words = {0};
    for (bool is_value = false; *args != NULL; args++) {
        if (streq(*args, ALLOW_PROGRAMS_FLAG)) {
            campaign_allow_programs();
            continue;
        }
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
    struct request request = {.parts = SIM_PARTS_INIT("campaign"), .jobs = cau_jobs()};
    return cau_command_run(&command, &request, argv + 1);
}
