/* The parts of the report that need the plan, which only `caucus campaign` can interpret: its notes
 * on the plan, the rule that a run has violated, and timelines of a typical run and of the longest
 * one. */
#include "analysis/campaign/report.h"

#include "analysis/tables.h"
#include "analysis/timeline.h"
#include "core/util/file.h"
#include "core/util/json.h"
#include "core/util/owned.h"
#include "core/util/process.h"
#include "core/util/strv.h"
#include "sim/study/stats/origin.h"

#include <errno.h>
#include <inttypes.h>
#include <unistd.h>

/* Runs `caucus` and returns what it printed (malloc'd); NULL: it did not run. */
static char *run_caucus(const char *const *argv)
{
    char *output;
    process_capture(&(struct process){.argv = argv, .sibling = true, .err = PROCESS_DEV_NULL},
                    SIZE_MAX / 2, &output);
    return output;
}

static const char *copy_string(const struct report *report, const cJSON *object, const char *key)
{
    const char *text = json_get_string(object, key, NULL);
    return text != NULL ? run_memory_text(report->memory, text) : NULL;
}

void report_check_plan(struct report *report)
{
    CAU_OWNED char *plan = xasprintf("%s/plan.json", report->dir);
    CAU_OWNED char *output = run_caucus(
        (const char *const[]){"caucus", "campaign", "check", plan, "--format", "json", NULL});
    JSON_OWNED *check = cJSON_Parse(output);
    CAU_OWNED char *recorded = run_read_file(report->dir, ORIGIN_FILE, NULL);
    JSON_OWNED *origin = cJSON_Parse(recorded);
    CAU_TEXT(text);
    JSON_FOR_EACH (note, json_get(check, "Notes")) {
        cau_text_printf(&text, "Note: %s.\n",
                        run_memory_text(report->memory, cJSON_GetStringValue(note)));
    }
    report->is_checked = json_get_bool(check, "Valid");
    report->has_gaps |= cJSON_GetNumberValue(json_get(check, "ImpossibleCells")) > 0;
    report->has_bad_updates = json_get_bool(check, "HasBadUpdates");
    size_t size = strlen(text.data) + 1; /* run_memory_text() would replace the line breaks */
    report->notes = memcpy(run_memory_get(report->memory, size), text.data, size);
    report->assumed = copy_string(report, check, "Assumed");
    report->version = copy_string(report, origin, "Version");
    report->seed = copy_string(report, origin != NULL ? origin : check, "Seed");
    report->engine = copy_string(report, origin != NULL ? origin : check, "Engine");
    JSON_FOR_EACH (cell, json_get(check, "CurrentCells")) {
        *RUN_APPEND(report->memory, report->current_cells, report->current_count) =
            (uint64_t)cell->valueint;
    }
}

/* On a terminal, the check shows its progress. */
struct report_check report_check_cell(const struct report *report, const struct summary *cell)
{
    CAU_OWNED char *number = xasprintf("%" PRIu64, cell->cell);
    CAU_OWNED char *key = xasprintf("check of cell %s", number);
    CAU_OWNED char *output = report_recall(report, key);
    if (output == NULL) {
        CAU_OWNED char *plan = xasprintf("%s/plan.json", report->dir);
        const char *const argv[] = {"caucus", "campaign", "check", plan,
                                    number,   "--format", "json",  NULL};
        struct process process = {.argv = argv, .sibling = true};
        process.err = isatty(STDERR_FILENO) == 1 ? process.err : PROCESS_DEV_NULL;
        if (process_capture(&process, SIZE_MAX / 2, &output) == 0) {
            report_remember(report, key, output);
        }
    }
    JSON_OWNED *check = cJSON_Parse(output);
    return (struct report_check){.asked = true,
                                 .possible = cJSON_HasObjectItem(check, "RejectedByCheck"),
                                 .loss = copy_string(report, check, "RejectedByCheck")};
}

/* Simulates a run again into `out`. Returns all that the command printed (malloc'd), or NULL. */
static char *repeat_run(const struct report *report, const char *cell, const char *run,
                        const char *out)
{
    char *output = NULL;
    const char *const argv[] = {"caucus", "campaign", "repeat", report->dir,   cell,
                                run,      "--out",    out,      "--no-charts", NULL};
    process_capture(
        &(struct process){.argv = argv, .sibling = true, .err = PROCESS_TO(STDOUT_FILENO)},
        SIZE_MAX / 2, &output);
    return output;
}

/* Returns the violation in a run (malloc'd), or NULL. */
static char *repeat_violation(const struct report *report, const char *cell, const char *run)
{
    static const char marker[] = " violated an invariant: ";
    CAU_OWNED char *out = xasprintf("%s/.violation-%ld", report->dir, (long)getpid());
    CAU_OWNED char *output = repeat_run(report, cell, run, out);
    cau_remove_tree(out, false);
    char *found = output != NULL ? strstr(output, marker) : NULL;
    return found != NULL ? xstrdup(strsep(&found, "\n") + strlen(marker)) : NULL;
}

const char *report_find_violation(const struct report *report, const struct summary *cell)
{
    CAU_OWNED char *number = xasprintf("%" PRIu64, cell->cell);
    CAU_OWNED char *run = xasprintf("%" PRIu64, cell->broken_run);
    CAU_OWNED char *stored = run_read_file(report->dir, VIOLATIONS_FILE, NULL);
    CAU_OWNED char *place = xasprintf("%s/%s", number, run);
    JSON_OWNED *of_programs = cJSON_Parse(stored);
    if (json_get(of_programs, place) != NULL) {
        return copy_string(report, of_programs, place);
    }
    CAU_OWNED char *key = xasprintf("violation in cell %s, run %s", number, run);
    CAU_OWNED char *violation = report_recall(report, key);
    if (violation == NULL && (violation = repeat_violation(report, number, run)) != NULL) {
        report_remember(report, key, violation);
    }
    return violation != NULL ? run_memory_text(report->memory, violation) : NULL;
}

/* ---- timelines ---- */

/* Of the first candidate and of the chosen one, under the first condition. */
static const struct timeline {
    const char *name;
    bool chosen, longest;
} timelines[] = {{"best-median", true, false},
                 {"best-worst", true, true},
                 {"first-median", false, false},
                 {"first-worst", false, true}};
#define TIMELINES (ARRAY_SIZE(timelines))

/* NULL: the first candidate is the chosen one, and is drawn once. */
static const struct report_cell *cell_of(const struct report *report, const struct timeline *which,
                                         uint64_t *ret_run)
{
    const struct report_cell *first = report->cells;
    const struct report_cell *best =
        report_cell_of(report->chosen != NULL ? report->chosen : first->row.best, 0);
    const struct report_cell *cell = which->chosen ? best : first;
    *ret_run = which->longest ? cell->summary.worst_run : cell->summary.median_run;
    return which->chosen && best == first ? NULL : cell;
}

/* What the lanes are drawn from: which node was in which state from when to when. */
static bool write_states(const struct run *run, const char *dir)
{
    CAU_OWNED char *path = xasprintf("%s/timeline.csv", dir);
    FILE *file = fopen(path, "we");
    bool good = file != NULL && tables_write(file, run, "states") == 0;
    return file != NULL && fclose(file) == 0 && good;
}

static bool mentions_full_disk(const char *output)
{
    return output != NULL &&
           (strstr(output, strerror(ENOSPC)) != NULL || strstr(output, strerror(EDQUOT)) != NULL);
}

static bool is_drawn(const struct report *report, const struct timeline *which, const char *run)
{
    CAU_OWNED char *drawn = report_recall(report, which->name);
    CAU_OWNED char *path = xasprintf("%s/figures/%s.svg", report->dir, which->name);
    return streq(drawn, run) && access(path, F_OK) == 0;
}

/* Simulates the run again, and makes figures/NAME.svg, .png and .csv of it; or removes them. A run
 * that this installation cannot repeat, such as one that needs SimGrid, is no error. */
static int draw(const struct report *report, const char *gnuplot, const struct timeline *which,
                char **reterr_why)
{
    static const char *const extensions[] = {"csv", "svg", "png"};
    uint64_t number = 0;
    const struct report_cell *cell = cell_of(report, which, &number);
    CAU_OWNED char *why = NULL, *name = NULL, *output = NULL;
    CAU_OWNED char *out = xasprintf("%s/figures/.%s-%ld", report->dir, which->name, (long)getpid());
    if (cell != NULL) {
        CAU_OWNED char *of = xasprintf("%" PRIu64, cell->summary.cell);
        CAU_OWNED char *run = xasprintf("%" PRIu64, number);
        name = xasprintf("cell %s, run %s", of, run);
        if (is_drawn(report, which, name)) {
            return 0;
        }
        output = repeat_run(report, of, run, out);
    }
    struct run *run = run_load(out, &why);
    int rc = 0;
    if (run != NULL ? !write_states(run, out) : mentions_full_disk(output)) {
        rc = -ENOSPC;
        *reterr_why = xasprintf("%s/figures/%s.svg: cannot be written: %s", report->dir,
                                which->name, strerror(ENOSPC));
    } else if (run != NULL) {
        rc = timeline_draw(run, gnuplot, out, true, reterr_why);
    }
    bool drawn = run != NULL && rc == 0;
    for (size_t i = 0; i < ARRAY_SIZE(extensions); i++) {
        CAU_OWNED char *from = xasprintf("%s/timeline.%s", out, extensions[i]);
        CAU_OWNED char *to = xasprintf("%s/figures/%s.%s", report->dir, which->name, extensions[i]);
        if (!drawn || rename(from, to) != 0) {
            unlink(to);
        }
    }
    run_free(run);
    cau_remove_tree(out, false);
    if (drawn) {
        report_remember(report, which->name, name);
    }
    return rc;
}

int report_draw_timelines(const struct report *report, const char *gnuplot, char **reterr_why)
{
    int rc = 0;
    for (size_t i = 0; rc == 0 && i < TIMELINES; i++) {
        rc = draw(report, gnuplot, &timelines[i], reterr_why);
    }
    return rc;
}

void report_add_timelines(struct output *out, const struct report *report)
{
    CAU_OWNED char *dir = xasprintf("%s/figures", report->dir);
    for (const struct timeline *which = timelines; which < timelines + TIMELINES; which++) {
        uint64_t run = 0;
        const struct report_cell *cell = cell_of(report, which, &run);
        CAU_OWNED char *path = xasprintf("%s/%s.svg", dir, which->name);
        if (cell == NULL || access(path, R_OK) != 0 ||
            (which->longest && run == cell->summary.median_run)) {
            continue;
        }
        CAU_OWNED char *caption = xasprintf(
            "To simulate it again: caucus campaign repeat DIR %" PRIu64 " %" PRIu64 " --out RUNDIR",
            cell->summary.cell, run);
        CAU_OWNED char *heading = xasprintf(
            "%s run with %s", which->longest ? "The longest" : "A typical", cell->row.name);
        output_heading(out, heading);
        output_figure(out, dir, which->name, caption);
    }
}
