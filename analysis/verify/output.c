/* The answer of `verify` for the terminal and the page: the verdicts first, then the worst case,
 * the cases, the chart, and what was covered. */
#include "analysis/verify/answer.h"
#include "analysis/verify/cmd.h"

#define COUNT_MAX 32

static const char *const levels[] = {"Singles", "Pairs", "Triples"};

static const char *text_of(const cJSON *object, const char *key)
{
    return json_get_string(object, key, "");
}

/* Appends a member between two texts, unless it is missing or empty. */
static void append_member(struct cau_text *text, const char *before, const cJSON *object,
                          const char *key, const char *after)
{
    if (*text_of(object, key) != '\0') {
        cau_text_printf(text, "%s%s%s", before, text_of(object, key), after);
    }
}

/* Formats a count with separators of thousands, at the end of `buf`. */
static const char *grouped(double count, char buf[COUNT_MAX])
{
    char *at = buf + COUNT_MAX;
    *--at = '\0';
    for (uint64_t rest = (uint64_t)count, digits = 0; rest > 0 || digits == 0; rest /= 10) {
        if (digits++ % 3 == 0 && digits > 1) {
            *--at = ',';
        }
        *--at = (char)('0' + rest % 10);
    }
    return at;
}

static void append_case(struct cau_text *text, const cJSON *one)
{
    cau_text_printf(text, "%s%s", text_of(one, "Text"),
                    json_get_bool(one, "Guessed") ? VERIFY_GUESSED : "");
    append_member(text, " [", one, "File", "]");
}

/* Earlier versions stored "Holds" without "Verdict" and "Detail". */
static void add_verdict(struct output *out, const cJSON *one)
{
    const char *verdict =
        json_get_string(one, "Verdict", json_get_bool(one, "Holds") ? "PASS" : "FAIL");
    const char *holds = answer_number(one, "Faults") > 1
                            ? "holds in every run that was tried"
                            : "holds for every single fault that was tried";
    CAU_TEXT(reason);
    if (json_get(one, "Case") != NULL) {
        append_case(&reason, json_get(one, "Case"));
    } else {
        cau_text_say(&reason, json_get_string(one, "Detail", streq(verdict, "PASS") ? holds : ""));
    }
    append_member(&reason, ". Missing: ", one, "Missing", "");
    append_member(&reason, "; run `", one, "Command", "`");
    output_verdict(out, text_of(one, "Requirement"), verdict, reason.data,
                   json_get_string(one, "Example", NULL));
}

/* Earlier versions stored only the figures. */
static void add_no_fault(struct output *out, const cJSON *run)
{
    char span[CAU_UNIT_MAX];
    CAU_TEXT(text);
    if (*text_of(run, "Status") == '\0') {
        cau_text_say(&text, "the run does not end by itself");
    } else {
        cau_text_printf(&text, "the run ends after %s as %s",
                        answer_duration(json_get(run, "DurationSeconds"), span),
                        text_of(run, "Status"));
        append_member(&text, " (", run, "Error", ")");
    }
    JSON_FOR_EACH (down, json_get(run, "DownSeconds")) {
        if (down->string != NULL && cJSON_IsNull(down)) {
            cau_text_printf(&text, "; %s is still down at the end", down->string);
        } else if (down->string != NULL && down->valuedouble > 0) {
            cau_text_printf(&text, "; %s is down for %s", down->string,
                            answer_duration(down, span));
        }
    }
    output_field(out, "No fault", "%s", json_get_string(run, "Text", text.data));
}

static uint32_t swatch_of(size_t harm)
{
    return harm < HARM_STYLES ? OUTPUT_SWATCH | harm_styles[harm].colour : 0;
}

/* Returns the remedy (malloc'd), or NULL if there is none or it repeats earlier advice. */
static char *remedy_of(const cJSON *cases, const cJSON *one)
{
    const char *remedy = text_of(one, "Remedy");
    bool simulated = json_get_bool(one, "RemedySimulated"), is_new = *remedy != '\0';
    for (const cJSON *earlier = cases->child; earlier != one; earlier = earlier->next) {
        is_new &= simulated || !streq(text_of(earlier, "Remedy"), remedy);
    }
    return is_new ? xasprintf("%s: %s.", simulated ? "Remedy" : "May help (not simulated)", remedy)
                  : NULL;
}

/* Earlier versions stored a sentence instead of "Row", and only an upper bound of the exposure. */
static void add_cells(struct output *out, const cJSON *cases, const cJSON *one)
{
    const cJSON *row = json_get(one, "Row"), *cost = json_get(one, "WithRun");
    const cJSON *danger = json_get(one, "DangerSeconds");
    size_t harm = harm_find(text_of(one, "Harm"));
    bool permanent = cJSON_IsNull(json_get(cost, "DownSeconds")) ||
                     cJSON_IsNull(json_get(cost, "NoQuorumSeconds"));
    char span[CAU_UNIT_MAX];
    struct output_cell *cell =
        output_cell(out, "%s%s", json_get_string(row, "Fault", text_of(one, "Text")),
                    row == NULL && json_get_bool(one, "Guessed") ? " (placement guessed)" : "");
    cell->link = xstrdup(text_of(one, "File"));
    cell->note = remedy_of(cases, one);
    cell = output_cell(out, "%s",
                       json_get_string(row, "Effect", harm < HARMS ? harm_styles[harm].label : ""));
    cell->swatch =
        *text_of(one, "File") != '\0' ? swatch_of(permanent ? harm_permanent(harm) : harm) : 0;
    output_cell(out, "%s", json_get_string(row, "WithoutRun", text_of(one, "WithoutRunText")));
    if (row == NULL && cJSON_IsNumber(danger)) {
        output_cell(out, "at most %s", answer_duration(danger, span));
    } else {
        output_cell(out, "%s", json_get_string(row, "Possible", "-"));
    }
}

void verify_report_defects(struct output *out, const cJSON *root)
{
    char count[COUNT_MAX];
    JSON_FOR_EACH (one, json_get(root, "Defects")) {
        double runs = answer_number(one, "Placements");
        CAU_TEXT(text);
        append_case(&text, one);
        append_member(&text, "; ", one, "Violation", "");
        output_lead(out, OUTPUT_BAD, "DEFECT in Caucus itself: %s; in %s run%s.", text.data,
                    grouped(runs, count), runs > 1 ? "s" : "");
    }
}

void verify_report_first_cases(struct output *out, const cJSON *root, size_t count)
{
    const cJSON *cases = json_get(root, "Cases"), *one = cJSON_GetArrayItem(cases, 0);
    size_t number = json_count(json_get(root, "Defects"));
    output_heading(out, "Cases");
    for (; one != NULL && count > 0; one = one->next, count--) {
        CAU_OWNED char *label = xasprintf("Case %zu", ++number), *remedy = remedy_of(cases, one);
        output_field(out, label, "%s%s\n%s", text_of(one, "Text"),
                     json_get_bool(one, "Guessed") ? VERIFY_GUESSED : "",
                     remedy != NULL ? remedy : "");
    }
}

void verify_report_cases(struct output *out, const cJSON *root)
{
    const cJSON *cases = json_get(root, "Cases");
    size_t number = json_count(json_get(root, "Defects"));
    verify_report_defects(out, root);
    output_table(out, "Cases", "Case|Fault|Effect|Without a run|Vulnerable for");
    JSON_FOR_EACH (one, cases) {
        output_cell(out, "%zu", ++number);
        add_cells(out, cases, one);
    }
}

static void add_chart(struct output *out, const char *dir, const char *no_chart)
{
    output_heading(out, "When a fault does harm");
    if (no_chart != NULL) {
        output_paragraph(out, "There is no chart: %s.", no_chart);
        return;
    }
    output_figure(out, dir, ANSWER_CHART,
                  "The typical timing. Each row shows the worst of all targets and durations of "
                  "its kind. A fault that has no moment, such as a bad update, is one bar over "
                  "the whole run. Short dangerous moments are drawn wider than they are. Numbers "
                  "mark the cases that have this timing.");
}

static void add_counts(struct output *out, const cJSON *root)
{
    char count[COUNT_MAX];
    CAU_TEXT(kinds);
    output_heading(out, "What was covered");
    output_table(out, "Runs by harm", "Runs in the typical timing|#Single faults|#Pairs|#Triples");
    for (size_t harm = HARMS; harm-- > 0;) {
        output_cell(out, "%s", harm_styles[harm].label)->swatch = swatch_of(harm);
        for (size_t i = 0; i < ARRAY_SIZE(levels); i++) {
            const cJSON *by_harm =
                json_get(json_get(json_get(root, "Covered"), levels[i]), "ByHarm");
            output_cell(out, "%s",
                        by_harm != NULL
                            ? grouped(answer_number(by_harm, harm_styles[harm].word), count)
                            : "-");
        }
    }
    JSON_FOR_EACH (row, json_get(json_get(root, "Timeline"), "Faults")) {
        cau_text_item(&kinds, ", ", "%s", text_of(row, "Label"));
    }
    output_field(out, "Faults", "%s", kinds.data);
}

static void add_covered(struct output *out, const cJSON *covered)
{
    const cJSON *singles = json_get(covered, "Singles"), *pairs = json_get(covered, "Pairs");
    const cJSON *triples = json_get(covered, "Triples");
    size_t kinds = json_count(json_get(covered, "Kinds"));
    char a[COUNT_MAX], b[COUNT_MAX], span[CAU_UNIT_MAX];
    double mild = 0;
    CAU_TEXT(text);
    JSON_FOR_EACH (item, json_get(covered, "DurationSeconds")) {
        cau_text_item(&text, item->next != NULL ? ", " : " or ", "%s", answer_duration(item, span));
    }
    for (size_t harm = 0; harm <= HARM_LEFT_OUT; harm++) {
        mild += answer_number(json_get(singles, "ByHarm"), harm_styles[harm].word);
    }
    cau_text_printf(&text, ". In %s of them, the fault causes no more downtime than a failover. ",
                    grouped(mild, a));
    cau_text_printf(&text,
                    pairs == NULL                 ? "No pairs"
                    : json_get_bool(pairs, "All") ? "All %s pairs"
                                                  : "A sample of %s of %s pairs",
                    grouped(answer_number(pairs, "Tried"), a),
                    grouped(answer_number(pairs, "Of"), b));
    if (triples != NULL) {
        cau_text_printf(&text, ", and a sample of %s triples",
                        grouped(answer_number(triples, "Tried"), a));
    }
    size_t timings = json_count(json_get(covered, "Timings"));
    if (timings > 1 && json_get(covered, "Runs") != NULL) {
        cau_text_printf(&text, ". The %zu timings together have %s runs with faults", timings,
                        grouped(answer_number(covered, "Runs"), a));
    }
    output_field(out, "Covered",
                 "all %s single faults: %zu kind%s at %s moments of the typical run, lasting %s. "
                 "Other faults and combinations may do worse.",
                 grouped(answer_number(singles, "Tried"), a), kinds, kinds == 1 ? "" : "s",
                 grouped(answer_number(covered, "Moments"), b), text.data);
}

char *verify_report_tried(const cJSON *root)
{
    static const char *const nouns[] = {"single faults", "pairs", "triples"};
    char count[COUNT_MAX];
    CAU_TEXT(text);
    for (size_t i = 0; i < ARRAY_SIZE(levels); i++) {
        const cJSON *level = json_get(json_get(root, "Covered"), levels[i]);
        if (level != NULL) {
            cau_text_item(&text, ", and ", "%s %s %s",
                          json_get_bool(level, "All") ? "all" : "a sample of",
                          grouped(answer_number(level, "Tried"), count), nouns[i]);
        }
    }
    return xstrdup(text.data);
}

static void add_basis(struct output *out, const cJSON *root)
{
    const cJSON *covered = json_get(root, "Covered");
    char count[COUNT_MAX];
    CAU_OWNED char *earlier =
        xasprintf("This holds only in this model, with one random choice of durations (seed %s)%s.",
                  text_of(root, "Seed"),
                  json_get_bool(covered, "ScenarioFaultsLeftOut")
                      ? ", and without the scenario's own faults and failure rates"
                      : "");
    output_field(out, "Covered", "%s", json_get_string(covered, "Text", earlier));
    if (answer_number(covered, "Guessed") > 0) {
        output_field(out, "Covered",
                     "In %s runs the placement of resources was guessed, because the capture had "
                     "not asked the scheduler about that state.",
                     grouped(answer_number(covered, "Guessed"), count));
    }
    output_field(out, "Note", "%s", text_of(root, "Note"));
    if (*text_of(cJSON_GetArrayItem(json_get(root, "Cases"), 0), "File") != '\0') {
        output_field(out, "Note",
                     "`caucus simulate` replays case N from case-NN.json in the output directory");
    }
}

struct output *verify_report_output(const cJSON *root, const char *dir, const char *no_chart)
{
    struct output *out =
        output_new("Worst cases of cluster %s (simulated)", text_of(root, "Cluster"));
    STRV not_covered = {0};
    JSON_FOR_EACH (one, json_get(root, "Requirements")) {
        add_verdict(out, one);
        JSON_FOR_EACH (kind, json_get(one, "NotCovered")) {
            if (cJSON_IsString(kind)) {
                strv_add_once(&not_covered, kind->valuestring);
            }
        }
    }
    output_not_covered(out, &not_covered);
    output_field(out, "Worst case", "%s", text_of(root, "WorstCase"));
    add_no_fault(out, json_get(root, "NoFault"));
    output_field(out, "Options", "%s", text_of(root, "Options"));
    output_heading(out, "Cases");
    verify_report_cases(out, root);
    if (dir != NULL) {
        add_chart(out, dir, no_chart);
        add_counts(out, root);
    }
    add_covered(out, json_get(root, "Covered"));
    add_basis(out, root);
    if (dir != NULL && json_get(root, "Version") != NULL) {
        output_field(out, "Version", "Caucus %s", text_of(root, "Version"));
    }
    return out;
}
