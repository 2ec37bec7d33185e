/* The answer on one screen: the worst case, the groups, the requirements, and what was covered. */
#include "core/driver/words.h"
#include "core/util/owned.h"
#include "core/util/units.h"
#include "sim/cmd/verify/answer.h"
#include "sim/study/forecast.h"
#include "sim/study/verify/describe.h"

#include <inttypes.h>

#define INDENT    12
#define SHOWN_MAX 5u /* groups; the others are counted */

struct printer {
    FILE *to;
    const struct verify_answer *answer;
    const struct verify_space *space;
    const struct scenario *scenario;
    struct cau_text line;
    const char *remedies[SHOWN_MAX]; /* that have been printed */
    uint32_t remedy_count;
};

/* Prints the line that has been put together, behind a label. */
static void flush(struct printer *printer, const char *label)
{
    fprintf(printer->to, "%-*s", INDENT, label);
    cau_wrap(printer->to, printer->line.data, INDENT, INDENT);
    cau_text_clear(&printer->line);
}

/* A number with separators of thousands, between two texts. */
static void append_number(struct cau_text *text, const char *before, uint64_t number,
                          const char *after)
{
    uint64_t unit = 1;
    while (number / unit >= 1000) {
        unit *= 1000;
    }
    cau_text_printf(text, "%s%" PRIu64, before, number / unit);
    while (unit > 1) {
        unit /= 1000;
        cau_text_printf(text, ",%03" PRIu64, number / unit % 1000);
    }
    cau_text_say(text, after);
}

static const char *list_joint(uint32_t index, uint32_t count)
{
    return index == 0 ? "" : index + 1 == count ? " or " : ", ";
}

static void append_kinds(struct cau_text *text, uint32_t kinds)
{
    uint32_t count = (uint32_t)__builtin_popcount(kinds), index = 0;
    for (uint32_t kind = 0; kind < VERIFY_KINDS; kind++) {
        if (kinds >> kind & 1) {
            cau_text_printf(text, "%s%s", list_joint(index++, count), verify_kinds[kind].noun);
        }
    }
}

static bool is_group(const struct verify_case *one)
{
    return one->requirement == UINT32_MAX && one->result.harm != VERIFY_DEFECT;
}

static bool takes_a_node_out(const struct verify_moments *moments)
{
    for (uint32_t i = 0; i < moments->count; i++) {
        if (verify_is_out(&moments->list[i].when)) {
            return true;
        }
    }
    return false;
}

/* Faults are judged against the run without any, so what is wrong with that run comes first. */
static void append_own_harm(struct cau_text *text, const struct verify_space *space)
{
    const struct scenario *scenario = &space->base.scenario;
    const struct verify_measures *planned = &space->judge.planned;
    uint32_t longest = verify_longest_down(scenario, planned);
    if (scenario->service_count > 0 && planned->down[longest] == SIM_NEVER) {
        cau_text_printf(text, "even without a fault, %s is down permanently; beyond that, ",
                        scenario->services[longest].name);
    } else if (planned->status != CAU_STATUS_SUCCEEDED) {
        cau_text_say(text, "even without a fault, the run does not succeed; beyond that, ");
    } else if (!takes_a_node_out(&space->plain.moments)) {
        cau_text_say(text, "the run has nothing to update; ");
    }
}

/* Of all groups of so many faults, the one that costs quorum longest, and then a service. */
static const struct verify_result *costliest(const struct verify_findings *findings,
                                             uint32_t faults)
{
    const struct verify_result *worst = &findings->groups[faults - 1][0][0].worst;
    for (uint32_t i = 0; i < VERIFY_DEFECT * VERIFY_CAUSES; i++) {
        const struct verify_result *one =
            &findings->groups[faults - 1][i / VERIFY_CAUSES][i % VERIFY_CAUSES].worst;
        sim_nsec more = one->with_run.no_quorum - worst->with_run.no_quorum;
        worst = more > 0 || (more == 0 && one->with_run.down > worst->with_run.down) ? one : worst;
    }
    return worst;
}

static void append_worst_pair(struct cau_text *text, const struct verify_answer *answer)
{
    const struct verify_result *pair = costliest(answer->findings, 2);
    const struct verify_cost *single = &costliest(answer->findings, 1)->with_run;
    if (pair->with_run.no_quorum / 2 > single->no_quorum ||
        pair->with_run.down / 2 > single->down) {
        cau_text_printf(text, "; after two faults, %s",
                        verify_happens_anyway(pair) ? "with or without a run, " : "");
        verify_describe_cost(text, &answer->search->space->base.scenario, pair);
        cau_text_say(text, " if ");
        verify_describe_faults(text, &answer->search->space->base.scenario, pair);
    } else if (verify_findings_tried(answer->findings, 2) > 0) {
        cau_text_say(text, "; no pair of faults that was tried is much worse");
    }
}

char *verify_headline(const struct verify_answer *answer)
{
    const struct verify_case *worst[2];
    struct cau_text text;
    cau_text_init(&text);
    append_own_harm(&text, answer->search->space);
    if (verify_worst_singles(answer->cases, worst) == 0) {
        cau_text_say(&text, "unknown, because every run shows a defect");
    } else if (worst[0]->is_failover) {
        cau_text_say(&text, "no single fault adds more than a failover to the run's own downtime");
    } else {
        cau_text_say(&text, verify_happens_anyway(&worst[0]->result)
                                ? "after one fault, with or without a run, "
                                : "after one fault, ");
        verify_describe_cost(&text, &answer->search->space->base.scenario, &worst[0]->result);
        const uint64_t *by_harm = answer->findings->by_harm[1];
        if (worst[0]->result.with_run.no_quorum == 0 &&
            by_harm[VERIFY_QUORUM] + by_harm[VERIFY_QUORUM_ANYWAY] > 0) {
            cau_text_say(&text, "; a different fault can cost quorum");
        }
    }
    append_worst_pair(&text, answer);
    return cau_text_take(&text);
}

static void print_plan(struct printer *printer)
{
    const struct verify_measures *planned = &printer->space->judge.planned;
    uint32_t longest = verify_longest_down(printer->scenario, planned);
    char span[CAU_UNIT_MAX];
    cau_text_printf(&printer->line, "the run on cluster %s ends after %s",
                    printer->scenario->cluster,
                    forecast_span(planned->end - printer->scenario->coordinators[0].start, span));
    if (planned->status == CAU_STATUS_NONE) {
        cau_text_clear(&printer->line);
        cau_text_printf(&printer->line, "the run on cluster %s does not end by itself",
                        printer->scenario->cluster);
    } else if (planned->status != CAU_STATUS_SUCCEEDED) {
        cau_text_printf(&printer->line, " as %s%s%s", cau_word_status(planned->status),
                        planned->why != CAU_WHY_NONE ? ": " : "",
                        cau_sentence_reason(planned->why));
    }
    if (printer->scenario->service_count > 0 && planned->down[longest] >= VERIFY_SECOND) {
        cau_text_printf(&printer->line, "; %s is down longest, for %s",
                        printer->scenario->services[longest].name,
                        planned->down[longest] == SIM_NEVER
                            ? "an unlimited time"
                            : forecast_span(planned->down[longest], span));
    }
    flush(printer, "No fault");
}

static void append_danger(struct printer *printer, const struct verify_case *one)
{
    const struct verify_moments *moments = &printer->space->plain.moments;
    char span[CAU_UNIT_MAX], all[CAU_UNIT_MAX];
    sim_nsec working = 0;
    for (uint32_t i = 0; i < moments->count; i++) {
        working += moments->list[i].width;
    }
    if (one->danger > 0) {
        cau_text_printf(&printer->line,
                        " For %s of the run's %s, harm of this kind, or less, can result from: ",
                        one->danger < VERIFY_SECOND ? "less than 1s"
                                                    : forecast_span(one->danger, span),
                        forecast_span(working, all));
        append_kinds(&printer->line, one->kinds);
        cau_text_say(&printer->line, ".");
    }
}

static void append_remedy(struct printer *printer, const struct verify_case *one)
{
    const char *remedy = verify_remedy(printer->scenario, &one->result);
    for (uint32_t i = 0; remedy != NULL && i < printer->remedy_count; i++) {
        remedy = printer->remedies[i] == remedy ? NULL : remedy;
    }
    if (remedy != NULL) {
        printer->remedies[printer->remedy_count++] = remedy;
        cau_text_printf(&printer->line, " May help: %s.", remedy);
    }
}

static void append_case(struct printer *printer, uint32_t index)
{
    const struct verify_case *one = &printer->answer->cases->list[index];
    char file[VERIFY_FILE_MAX];
    verify_describe_case(&printer->line, printer->scenario, one);
    cau_text_say(&printer->line, one->result.guessed ? " (resource placement guessed)" : "");
    if (printer->answer->out != NULL) {
        cau_text_printf(&printer->line, " [%s]", verify_case_file(index, file));
    }
}

static void print_group(struct printer *printer, uint32_t index)
{
    static const char *const labels[VERIFY_FAULTS_MAX + 1] = {"", "1 fault", "2 faults",
                                                              "3 faults"};
    const struct verify_case *one = &printer->answer->cases->list[index];
    append_case(printer, index);
    flush(printer, labels[one->result.placement.count]);
    if (verify_happens_anyway(&one->result)) {
        cau_text_say(&printer->line, "The same happens outside a run.");
    } else {
        cau_text_say(&printer->line, "The same fault outside a run: ");
        verify_describe_cost_without_run(&printer->line, printer->scenario, &one->result);
        cau_text_say(&printer->line, ".");
        append_danger(printer, one);
    }
    append_remedy(printer, one);
    flush(printer, "");
}

static void print_groups(struct printer *printer)
{
    const struct verify_cases *cases = printer->answer->cases;
    uint32_t groups = 0;
    for (uint32_t i = 0; i < cases->count; i++) {
        if (is_group(&cases->list[i]) && groups++ < SHOWN_MAX) {
            print_group(printer, i);
        }
    }
    if (groups > SHOWN_MAX) {
        cau_text_printf(&printer->line, "%" PRIu32 " more %s in %s.", groups - SHOWN_MAX,
                        groups - SHOWN_MAX == 1 ? "case is" : "cases are",
                        printer->answer->out != NULL ? "the files" : "--format json and --out DIR");
        flush(printer, "");
    }
}

static void print_defects(struct printer *printer)
{
    const struct verify_cases *cases = printer->answer->cases;
    for (uint32_t i = 0; i < cases->count; i++) {
        const struct verify_case *one = &cases->list[i];
        if (one->requirement == UINT32_MAX && one->result.harm == VERIFY_DEFECT) {
            cau_text_say(&printer->line, "in Caucus itself: ");
            append_case(printer, i);
            cau_text_printf(&printer->line, "%s%s; in ", one->violation[0] != '\0' ? "; " : "",
                            one->violation);
            append_number(&printer->line, "", one->count, one->count == 1 ? " run." : " runs.");
            flush(printer, "DEFECT");
        }
    }
}

static void print_requirements(struct printer *printer)
{
    const struct verify_search *search = printer->answer->search;
    const struct verify_cases *cases = printer->answer->cases;
    bool failed = false;
    for (uint32_t r = 0; r < search->requirement_count; r++) {
        uint32_t i = 0;
        while (i < cases->count && cases->list[i].requirement != r) {
            i++;
        }
        cau_text_printf(&printer->line, "%s: ", search->requirements[r].text);
        if (i < cases->count) {
            append_case(printer, i);
        } else {
            cau_text_say(&printer->line, verify_required_faults(search, r) > 1
                                             ? "holds in every run that was tried"
                                             : "holds for every single fault that was tried");
        }
        cau_text_say(&printer->line, ".");
        flush(printer, i < cases->count ? "FAIL" : "PASS");
        failed |= i < cases->count;
    }
    if (failed && printer->answer->out == NULL) {
        cau_text_say(&printer->line, "--out DIR writes the scenario of each failure.");
        flush(printer, "");
    }
}

static void print_singles(struct printer *printer)
{
    const struct verify_catalog *catalog = &printer->space->catalog;
    const uint64_t *by_harm = printer->answer->findings->by_harm[1];
    char span[CAU_UNIT_MAX];
    append_number(&printer->line, "all ", verify_findings_tried(printer->answer->findings, 1), "");
    cau_text_printf(&printer->line, " single faults: %d kind%s at ",
                    __builtin_popcount(catalog->kinds),
                    __builtin_popcount(catalog->kinds) == 1 ? "" : "s");
    append_number(&printer->line, "", printer->space->plain.moments.count,
                  " moments of the run, lasting ");
    for (uint32_t i = 0; i < catalog->duration_count; i++) {
        cau_text_printf(&printer->line, "%s%s", list_joint(i, catalog->duration_count),
                        catalog->durations[i] == SIM_NEVER
                            ? "indefinitely"
                            : forecast_span(catalog->durations[i], span));
    }
    append_number(&printer->line, ". In ",
                  by_harm[VERIFY_HARMLESS] + by_harm[VERIFY_INCOMPLETE] + by_harm[VERIFY_LEFT_OUT],
                  " of them, the fault causes no more downtime than a failover.");
    flush(printer, "Covered");
}

static void print_combinations(struct printer *printer)
{
    const struct verify_search *search = printer->answer->search;
    const struct verify_findings *findings = printer->answer->findings;
    if (search->faults < 2) {
        cau_text_say(&printer->line, "No pairs");
    } else if (verify_search_has_all_pairs(search, findings)) {
        append_number(&printer->line, "All ", verify_findings_tried(findings, 2), " pairs");
    } else {
        append_number(&printer->line, "A sample of ", verify_findings_tried(findings, 2), " of ");
        append_number(&printer->line, "", findings->pairs, " pairs");
    }
    if (search->faults > 2) {
        append_number(&printer->line, ", and a sample of ", verify_findings_tried(findings, 3),
                      " triples");
    }
    cau_text_printf(
        &printer->line,
        ". This holds only for the simulated cluster, with one random choice of durations "
        "(--seed %" PRIu64 ")%s.",
        printer->space->judge.seed,
        printer->space->base.removed_faults
            ? ", and without the scenario's own faults and failure rates"
            : "");
    if (findings->guessed > 0) {
        append_number(&printer->line, " In ", findings->guessed,
                      " runs the placement of resources was guessed, because the "
                      "capture had not asked the scheduler about that state.");
    }
    flush(printer, "");
}

void verify_print(FILE *to, const struct verify_answer *answer)
{
    struct printer printer = {.to = to,
                              .answer = answer,
                              .space = answer->search->space,
                              .scenario = &answer->search->space->base.scenario};
    CAU_OWNED char *headline = verify_headline(answer);
    cau_text_init(&printer.line);
    cau_text_say(&printer.line, headline);
    flush(&printer, "Worst case");
    print_plan(&printer);
    fputc('\n', to);
    print_defects(&printer);
    print_groups(&printer);
    fputc('\n', to);
    print_requirements(&printer);
    print_singles(&printer);
    print_combinations(&printer);
    cau_text_done(&printer.line);
}
