/* See sheet.h. */
#include "analysis/sheet.h"

#include "analysis/memory.h"
#include "analysis/quorum.h"
#include "analysis/services.h"
#include "core/driver/redact.h"
#include "core/driver/report/brief.h"

#define CARD_LINES 6u /* a longer card folds its minor lines away */

enum output_tone sheet_tone(const struct run *run)
{
    const char *class = services_status_class(run);
    return streq(class, "Succeeded") ? OUTPUT_GOOD
           : streq(class, "Failed")  ? OUTPUT_BAD
                                     : OUTPUT_WARNING;
}

/* Returns the member `wanted` of the file's coordinator whose `key` has this value, or NULL. */
static const char *find_coordinator(const cJSON *file, const char *key, const char *value,
                                    const char *wanted)
{
    JSON_FOR_EACH (coordinator, json_get_array(file, "coordinators")) {
        if (streq(json_get_string(coordinator, key, ""), value)) {
            return json_get_string(coordinator, wanted, NULL);
        }
    }
    return NULL;
}

/* Returns report.json of the automatic rollback after a simulated run (malloc'd), or NULL. */
static char *read_rollback(const char *dir)
{
    JSON_OWNED *manifest = run_read_json(dir, "manifest.json");
    const char *principal = find_coordinator(manifest, "directory", ".", "name");
    if (principal == NULL) {
        return NULL;
    }
    JSON_OWNED *scenario = run_read_json(dir, "scenario.json");
    const char *name = find_coordinator(scenario, "undoes", principal, "name");
    const char *folder = find_coordinator(manifest, "name", name, "directory");
    if (folder == NULL) {
        return NULL;
    }
    CAU_OWNED char *file = xasprintf("%s/report.json", folder);
    return run_read_file(dir, file, NULL);
}

const struct cau_report *sheet_read_rollback(struct cau_report *ret, const char *dir)
{
    CAU_OWNED char *text = read_rollback(dir);
    return cau_report_parse(ret, text) && ret->node_count > 0 ? ret : NULL;
}

static void add_folded(struct output *out, const struct strv *lines)
{
    if (lines->count == 0) {
        return;
    }
    output_fold(out, "More");
    for (uint32_t i = 0; i < lines->count; i++) {
        output_item(out, "%s", lines->list[i]);
    }
    output_fold(out, NULL);
}

static void add_cards(struct output *out, const struct cau_brief *brief)
{
    output_begin_box(out, "row", NULL);
    for (size_t part = 0; part < CAU_BRIEF_PARTS; part++) {
        const struct strv *lines = &brief->parts[part];
        STRV folded = {0};
        output_begin_box(out, "box", cau_brief_titles[part]);
        for (uint32_t i = 0; i < lines->count; i++) {
            CAU_OWNED char *line = cau_redact(lines->list[i]);
            if (lines->count > CARD_LINES && strv_contains(&brief->minor, lines->list[i])) {
                strv_add(&folded, line);
            } else {
                output_item(out, "%s", line);
            }
        }
        add_folded(out, &folded);
        if (lines->count == 0) {
            output_paragraph(out, "nothing to report");
        }
        output_end_box(out);
    }
    output_end_box(out);
}

int sheet_output(struct output *out, const struct run *run, const struct cau_report *report,
                 const char *missing, const char *dir)
{
    int error = 0;
    JSON_OWNED *context = run_read_json(dir, CAU_CONTEXT_FILE);
    CAU_REPORT rollback;
    CAU_BRIEF brief;
    cau_brief_of_report(&brief, report, sheet_read_rollback(&rollback, dir), context);
    output_begin_box(out, "sheet wide", NULL);
    bool others_failed = json_get(json_get(context, "Simulation"), "HiddenFailures") != NULL;
    enum output_tone tone = sheet_tone(run);
    output_banner(out, others_failed && tone == OUTPUT_GOOD ? OUTPUT_WARNING : tone, "%s%s%s%s%s",
                  brief.verdict,
                  report->note_bits & CAU_NOTE_LAGGING_PROMOTED ? "; writes may be lost" : "",
                  others_failed ? "; not all other runs succeeded" : "",
                  quorum_was_lost(run) ? "; quorum was lost" : "",
                  run->unexpected_count > 0 ? "; unexpected downtime" : "");
    if (missing != NULL) {
        output_paragraph(out, "There are no pictures: %s.", missing);
    } else {
        error =
            output_figure(out, dir, "timeline",
                          run->is_patroni ? "The coordinator drives the run. A drain hands the "
                                            "primary over, and stops Patroni."
                                          : "The coordinator drives the run. A drain moves "
                                            "services away, and failback returns "
                                            "them. A fenced node was switched off by the cluster.");
    }
    if (run->incomplete != NULL) {
        output_paragraph(out, "%s.", run->incomplete);
    }
    add_cards(out, &brief);
    output_end_box(out);
    return error;
}
