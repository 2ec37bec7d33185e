/* The page: the verdicts first, then the worst case, the cases, the chart, and what was covered. */
#include "analysis/markup.h"
#include "analysis/verify/answer.h"

#include <inttypes.h>
#include <string.h>

/* In the dark, the chart's lightness is inverted and its hues stay: the worst is then brightest. */
static const char style[] =
    ".harm{display:inline-block;width:.9em;height:.9em;margin-right:.4em;vertical-align:-.1em}\n"
    "li p{margin:.1rem 0}a,td code{white-space:nowrap}.outcome{margin-top:1rem}\n"
    "#chart figure{min-width:52rem}#chart figcaption{max-width:50rem}\n"
    "@media screen and (prefers-color-scheme:dark){#chart svg,.harm{"
    "filter:invert(.93) hue-rotate(180deg)}#chart svg{border-color:#bbb}}\n";

static const char *count_text(const struct answer *answer, double count)
{
    const char *text = "";
    uint64_t rest = (uint64_t)count;
    for (; rest >= 1000; rest /= 1000) {
        text = run_memory_textf(answer->memory, ",%03" PRIu64 "%s", rest % 1000, text);
    }
    return run_memory_textf(answer->memory, "%" PRIu64 "%s", rest, text);
}

static void write_harm(FILE *to, size_t harm)
{
    if (harm < HARM_STYLES) {
        fprintf(to, "<span class=\"harm\" style=\"background:#%06" PRIx32 "\"></span>",
                harm_styles[harm].colour);
    }
}

/* Only a plain file name becomes a link. */
static void write_link(FILE *to, const struct answer *answer, const cJSON *one)
{
    const char *file = answer_text(answer, one, "File");
    if (*file != '\0' && file[strspn(file, "abcdefghijklmnopqrstuvwxyz0123456789-.")] == '\0') {
        markup_say(to, " <a href=\"%s\">%s</a>", file, file);
    }
}

static void write_sentence(FILE *to, const struct answer *answer, const cJSON *one)
{
    markup_say(to, "%s%s.", answer_text(answer, one, "Text"),
               json_get_bool(one, "Guessed") ? " (resource placement guessed)" : "");
    write_link(to, answer, one);
}

static void write_plan(FILE *to, const struct answer *answer)
{
    const cJSON *plan = json_get(answer->root, "NoFault"), *longest = NULL;
    const char *status = answer_text(answer, plan, "Status");
    const char *error = answer_text(answer, plan, "Error");
    if (json_get(plan, "Text") != NULL) { /* earlier versions did not store it */
        markup_say(to, "<p>Without a fault, %s.</p>\n", answer_text(answer, plan, "Text"));
        return;
    }
    if (*status == '\0') {
        fputs("<p>Without a fault, the run does not end by itself", to);
    } else {
        markup_say(to, "<p>Without a fault, the run ends after %s as <span class=\"%s\">%s</span>",
                   answer_duration(answer, json_get(plan, "DurationSeconds")),
                   markup_status_class(status), status);
        markup_say(to, *error != '\0' ? " (%s)" : "", error);
    }
    JSON_FOR_EACH (service, json_get(plan, "DownSeconds")) {
        if (cJSON_IsNull(service)) {
            longest = service;
            break;
        }
        longest = service->valuedouble > (longest ? longest->valuedouble : 0) ? service : longest;
    }
    if (longest != NULL) {
        markup_say(to, "; %s is down longest, %s%s",
                   run_memory_text(answer->memory, longest->string),
                   cJSON_IsNumber(longest) ? "for " : "", answer_duration(answer, longest));
    }
    fputs(".</p>\n", to);
}

static void write_defects(FILE *to, const struct answer *answer)
{
    const cJSON *defects = json_get(answer->root, "Defects");
    if (cJSON_GetArraySize(defects) == 0) {
        return;
    }
    fputs("<h2 class=\"Failed\">Defects of Caucus</h2>\n<ul>\n", to);
    JSON_FOR_EACH (one, defects) {
        fputs("<li><p>", to);
        write_sentence(to, answer, one);
        markup_say(to, "</p><p class=\"soft\">Runs: %s. %s</p></li>\n",
                   count_text(answer, answer_number(one, "Placements")),
                   answer_text(answer, one, "Violation"));
    }
    fputs("</ul>\n", to);
}

static void write_judgement(FILE *to, const struct answer *answer, const cJSON *one)
{
    const char *verdict = answer_text(answer, one, "Verdict");
    const char *missing = answer_text(answer, one, "Missing");
    const char *command = answer_text(answer, one, "Command");
    const char *class = strcmp(verdict, "FAIL") == 0 ? "Failed" : "Canceled";
    markup_say(to, "<td class=\"%s\"><strong>%s</strong></td><td>%s.",
               json_get_bool(one, "Holds") ? "Succeeded" : class, verdict,
               answer_text(answer, one, "Detail"));
    markup_say(to, *missing != '\0' ? " Missing: %s." : "", missing);
    markup_say(to, *command != '\0' ? " Run <code>%s</code>." : "", command);
    write_link(to, answer, json_get(one, "Case"));
}

static void write_requirements(FILE *to, const struct answer *answer)
{
    const cJSON *list = json_get(answer->root, "Requirements");
    if (cJSON_GetArraySize(list) == 0) {
        return;
    }
    markup_begin_table(to, "Requirements", "Requirement|Result|Details");
    JSON_FOR_EACH (one, list) {
        markup_say(to, "<tr><th scope=\"row\"><code>%s</code></th>",
                   answer_text(answer, one, "Requirement"));
        if (json_get(one, "Detail") != NULL) {
            write_judgement(to, answer, one);
        } else if (json_get_bool(one, "Holds")) {
            markup_say(to, "<td class=\"Succeeded\">PASS</td><td>%s that was tried.",
                       answer_number(one, "Faults") > 1 ? "in every run"
                                                        : "for every single fault");
        } else {
            fputs("<td class=\"Failed\"><strong>FAIL</strong></td><td>", to);
            write_sentence(to, answer, json_get(one, "Case"));
        }
        fputs("</td></tr>\n", to);
    }
    markup_end_table(to);
}

static void write_chart(FILE *to, const struct answer *answer, const char *no_chart)
{
    fputs("<h2>When a fault does harm</h2>\n", to);
    if (no_chart != NULL) {
        markup_say(to, "<p class=\"soft\">There is no chart: %s.</p>\n", no_chart);
        return;
    }
    fputs("<div id=\"chart\" class=\"scroll\" role=\"region\" tabindex=\"0\" "
          "aria-label=\"Chart\">\n",
          to);
    markup_picture(to, answer->dir, ANSWER_CHART,
                   "The typical timing. Each row shows the worst of all targets and durations of "
                   "its kind. A fault that has no moment, such as a bad update, is one bar over "
                   "the whole run. Short dangerous moments are drawn wider than they are. Numbers "
                   "mark the cases that have this timing.");
    fputs("</div>\n", to);
}

/* The label of a kind of fault, or its word if the timeline has none. */
static const char *kind_label(const struct answer *answer, const cJSON *word)
{
    JSON_FOR_EACH (row, json_get(json_get(answer->root, "Timeline"), "Faults")) {
        if (cJSON_Compare(json_get(row, "Kind"), word, true)) {
            return answer_text(answer, row, "Label");
        }
    }
    return run_memory_text(answer->memory, cJSON_GetStringValue(word));
}

static const char *list_joint(const cJSON *list, const cJSON *item, const char *last)
{
    return item == list->child ? "" : item->next == NULL ? last : ", ";
}

static void write_kinds(FILE *to, const struct answer *answer, const cJSON *kinds)
{
    JSON_FOR_EACH (word, kinds) {
        markup_say(to, "%s%s", list_joint(kinds, word, ", "), kind_label(answer, word));
    }
}

/* A text with commands in backquotes. */
static void write_with_code(FILE *to, const struct answer *answer, const char *text)
{
    for (bool code = false; *text != '\0'; code = !code) {
        int size = (int)strcspn(text, "`");
        markup_say(to, code ? "<code>%s</code>" : "%s",
                   run_memory_textf(answer->memory, "%.*s", size, text));
        text += size + (text[size] != '\0');
    }
}

/* Earlier versions stored a sentence instead of cells, and only an upper bound of the exposure. */
static void write_old_cells(FILE *to, const struct answer *answer, const cJSON *one)
{
    const cJSON *danger = json_get(one, "DangerSeconds");
    fputs("<td colspan=\"2\">", to);
    write_harm(to, harm_find(answer_text(answer, one, "Harm")));
    write_sentence(to, answer, one);
    markup_say(to, "</td><td>%s</td><td>", answer_text(answer, one, "WithoutRunText"));
    markup_say(to, cJSON_IsNumber(danger) ? "at most %s</td>" : "-</td>",
               answer_duration(answer, danger));
}

static void write_cells(FILE *to, const struct answer *answer, const cJSON *one)
{
    const cJSON *row = json_get(one, "Row"), *cost = json_get(one, "WithRun");
    size_t harm = harm_find(answer_text(answer, one, "Harm"));
    bool permanent = cJSON_IsNull(json_get(cost, "DownSeconds")) ||
                     cJSON_IsNull(json_get(cost, "NoQuorumSeconds"));
    markup_say(to, "<td>%s", answer_text(answer, row, "Fault"));
    write_link(to, answer, one);
    fputs("</td><td>", to);
    write_harm(to, permanent ? harm_permanent(harm) : harm);
    markup_say(to, "%s</td><td>%s</td><td>%s</td>", answer_text(answer, row, "Effect"),
               answer_text(answer, row, "WithoutRun"), answer_text(answer, row, "Possible"));
}

static void write_cases(FILE *to, const struct answer *answer)
{
    size_t number = json_count(json_get(answer->root, "Defects"));
    markup_begin_table(to, "Cases", "Case|Fault|Effect|Without a run|Possible for|Remedy");
    JSON_FOR_EACH (one, json_get(answer->root, "Cases")) {
        const char *remedy = answer_text(answer, one, "Remedy");
        fprintf(to, "<tr><th scope=\"row\">%zu</th>", ++number);
        if (json_get(one, "Row") != NULL) {
            write_cells(to, answer, one);
        } else {
            write_old_cells(to, answer, one);
        }
        fputs("<td>", to);
        write_with_code(to, answer, remedy);
        if (*remedy != '\0' && !json_get_bool(one, "RemedySimulated")) {
            fputs(" <span class=\"soft\">(not simulated)</span>", to);
        }
        fputs("</td></tr>\n", to);
    }
    markup_end_table(to);
    fputs("<p class=\"soft\"><code>caucus simulate FILE</code> replays a case.</p>\n", to);
}

static const char *const levels[] = {"Singles", "Pairs", "Triples"};
enum { LEVELS = ARRAY_SIZE(levels) };

static void write_tried(FILE *to, const struct answer *answer, const cJSON *level)
{
    const char *tried = count_text(answer, answer_number(level, "Tried"));
    if (level == NULL) {
        fputs("<td class=\"n\">none</td>", to);
    } else if (json_get_bool(level, "All")) {
        markup_say(to, "<td class=\"n\">all %s</td>", tried);
    } else if (json_get(level, "Of") != NULL) {
        markup_say(to, "<td class=\"n\">%s of %s</td>", tried,
                   count_text(answer, answer_number(level, "Of")));
    } else {
        markup_say(to, "<td class=\"n\">a sample of %s</td>", tried);
    }
}

static void write_counts(FILE *to, const struct answer *answer, const cJSON *covered)
{
    markup_begin_table(to, "What was covered", "Runs|#Single faults|#Pairs|#Triples");
    fputs("<tr><th scope=\"row\">tried</th>", to);
    for (size_t i = 0; i < LEVELS; i++) {
        write_tried(to, answer, json_get(covered, levels[i]));
    }
    fputs("</tr>\n", to);
    for (size_t harm = HARMS; harm-- > 0;) {
        fputs("<tr><td>", to);
        write_harm(to, harm);
        markup_say(to, "%s</td>", harm_styles[harm].label);
        for (size_t i = 0; i < LEVELS; i++) {
            const cJSON *by_harm = json_get(json_get(covered, levels[i]), "ByHarm");
            double count = answer_number(by_harm, harm_styles[harm].word);
            markup_say(to, "<td class=\"n\">%s</td>", by_harm ? count_text(answer, count) : "");
        }
        fputs("</tr>\n", to);
    }
    markup_end_table(to);
}

static void write_covered(FILE *to, const struct answer *answer)
{
    const cJSON *covered = json_get(answer->root, "Covered");
    const cJSON *durations = json_get(covered, "DurationSeconds");
    write_counts(to, answer, covered);
    fputs("<dl>\n<dt>Faults</dt><dd>", to);
    write_kinds(to, answer, json_get(covered, "Kinds"));
    fputs("</dd>\n<dt>Lasting</dt><dd>", to);
    JSON_FOR_EACH (item, durations) {
        markup_say(to, "%s%s", list_joint(durations, item, " or "), answer_duration(answer, item));
    }
    markup_say(to, "</dd>\n<dt>Moments</dt><dd>%s</dd>\n</dl>\n",
               count_text(answer, answer_number(covered, "Moments")));
    if (json_get(covered, "Text") != NULL) {
        markup_say(to, "<p>The counts are those of the typical timing. %s",
                   answer_text(answer, covered, "Text"));
    } else {
        markup_say(to,
                   "<p>All this holds only in this model, with one random choice of durations "
                   "(seed %s)%s.",
                   answer_text(answer, answer->root, "Seed"),
                   json_get_bool(covered, "ScenarioFaultsLeftOut")
                       ? ", and without the scenario's own faults and failure rates"
                       : "");
    }
    fputs(" Other faults, and combinations that were not tried, may do worse.</p>\n", to);
    if (answer_number(covered, "Guessed") > 0) {
        markup_say(to,
                   "<p>In %s runs the placement of resources was guessed, because the capture had "
                   "not asked the scheduler about that state.</p>\n",
                   count_text(answer, answer_number(covered, "Guessed")));
    }
}

void answer_write_page(FILE *to, const struct answer *answer, const char *no_chart)
{
    const char *title = run_memory_textf(answer->memory, "Worst cases of cluster %s",
                                         answer_text(answer, answer->root, "Cluster"));
    markup_begin_styled_page(to, title, style);
    markup_say(to, "<h1>%s <small>(simulated)</small></h1>\n", title);
    write_requirements(to, answer);
    markup_say(to, "<p class=\"outcome\"><strong>Worst case:</strong> %s.</p>\n",
               answer_text(answer, answer->root, "WorstCase"));
    write_plan(to, answer);
    write_defects(to, answer);
    write_cases(to, answer);
    write_chart(to, answer, no_chart);
    write_covered(to, answer);
    markup_end_page(to);
}
