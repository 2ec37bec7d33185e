/* See screen.h. */
#include "sim/cmd/screen.h"

#include "core/cli/columns.h"
#include "core/cli/last_screen.h"
#include "core/cli/wrap.h"
#include "core/util/owned.h"

#include <sys/param.h>

/* ---- fitting ---- */

/* A long command stays on one line, which the terminal wraps. */
static uint32_t count_rows(const char *text)
{
    uint32_t columns = cau_wrap_width(stdout), rows = 0;
    const char *line;
    size_t size;
    while (next_line(&text, &line, &size)) {
        rows += MAX(1, (cau_columns_n(line, size) + columns - 1) / columns);
    }
    return rows;
}

/* With --out, the line that names the page follows. */
static bool fits(const struct screen *screen, const char *text)
{
    const char *dir = screen->question->out;
    CAU_OWNED char *page = dir != NULL ? xasprintf("Page       %s/index.html\n", dir) : xstrdup("");
    return count_rows(text) + count_rows(page) <= CAU_LAST_SCREEN_ROWS;
}

static char *remove_empty_lines(char *text)
{
    for (char *at = text; (at = strstr(at, "\n\n")) != NULL;) {
        memmove(at, at + 1, strlen(at));
    }
    return text;
}

static char *render(const struct screen *screen, struct screen_limits limits)
{
    OUTPUT *out = output_new("%s", screen->question->command);
    STRV omitted = {0};
    output_select(out, OUTPUT_TEXT);
    screen->render(out, screen->answer, limits, &omitted);
    CAU_OWNED char *list = strv_join(&omitted, " and ");
    output_field(out, "Details", "add --details%s%s%s", omitted.count > 0 ? " for " : "", list,
                 screen->question->out == NULL && !limits.terse ? ", or --out DIR for a page" : "");
    return xstrdup(output_text(out));
}

char *screen_shorten(const struct screen *screen, const char *whole)
{
    if (screen->question->details || screen->question->json) {
        return NULL;
    }
    cau_wrap_stream(&stdout);
    if (!cau_last_screen_is_available() || fits(screen, whole)) {
        return NULL;
    }
    uint32_t wanted = MIN(screen->wanted_items, screen->items);
    /* `items` is the least number that a step accepts. */
    const struct screen_limits steps[] = {
        {.items = wanted, .reasons = SIM_REQUIREMENTS_MAX, .wide = true, .minor = true},
        {.items = wanted, .reasons = SIM_REQUIREMENTS_MAX, .wide = true},
        {.items = wanted, .reasons = SIM_REQUIREMENTS_MAX},
        {.items = wanted, .reasons = 2},
        {.items = wanted, .reasons = 1},
        {.items = 0, .reasons = 1},
        {.items = 0, .reasons = 0},
        {.items = 0, .reasons = 0, .terse = true},
    };
    char *text = NULL;
    for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
        struct screen_limits limits = steps[i];
        for (uint32_t n = MIN(screen->items, CAU_LAST_SCREEN_ROWS) + 1; n-- > steps[i].items;) {
            limits.items = n;
            cau_replace(&text, render(screen, limits));
            if (fits(screen, text)) {
                return text;
            }
        }
        if (!limits.minor && fits(screen, remove_empty_lines(text))) {
            return text;
        }
    }
    return text;
}

void screen_print(const char *text, const char *whole)
{
    fflush(stdout);
    fputs(text != NULL ? text : whole, cau_unwrapped(stdout));
    fflush(cau_unwrapped(stdout));
}

/* ---- verdicts ---- */

/* Returns the reason as the screen gives it (malloc'd). `explained` collects the whole ones. */
static char *choose_reason(const struct sim_judgement *judgement, struct screen_limits limits,
                           struct strv *explained)
{
    if (judgement->verdict == SIM_PASS && !limits.minor && judgement->conditions_at > 0) {
        return xasprintf("met in these simulations%s",
                         judgement->detail + judgement->conditions_at);
    }
    CAU_TEXT(reason);
    sim_judgement_append_reason(&reason, judgement);
    if (judgement->verdict == SIM_PASS || explained->count < limits.reasons) {
        strv_add_once(explained, reason.data);
    }
    return xstrdup(strv_contains(explained, reason.data) ? reason.data : "see the details");
}

static void add_verdict(struct output *out, const struct sim_requirements *required,
                        const struct sim_assessment *assessment, struct screen_limits limits,
                        enum sim_verdict verdict)
{
    CAU_OWNED char **reasons = xcalloc(required->count + 1, sizeof *reasons);
    STRV explained = {0}, distinct = {0};
    for (uint32_t i = 0; i < required->count; i++) {
        const struct sim_judgement *judgement = &assessment->judgements[i];
        if (judgement->detail != NULL && judgement->verdict == verdict) {
            reasons[i] = choose_reason(judgement, limits, &explained);
            strv_add_once(&distinct, reasons[i]);
        }
    }
    for (uint32_t k = 0; k < distinct.count; k++) {
        CAU_TEXT(names);
        const char *example = NULL;
        for (uint32_t i = 0; i < required->count; i++) {
            if (streq(reasons[i], distinct.list[k])) {
                cau_text_item(&names, ", ", "%s", required->texts[i]);
                cau_replace(&reasons[i], NULL);
                example = example != NULL ? example : assessment->judgements[i].example;
            }
        }
        output_verdict(out, names.data, sim_verdict_words[verdict], distinct.list[k],
                       strv_contains(&explained, distinct.list[k]) ? example : NULL);
    }
}

void screen_add_verdicts(struct output *out, const struct sim_requirements *required,
                         const struct sim_assessment *assessment, struct screen_limits limits)
{
    add_verdict(out, required, assessment, limits, SIM_FAIL);
    add_verdict(out, required, assessment, limits, SIM_INCONCLUSIVE);
    add_verdict(out, required, assessment, limits, SIM_PASS);
    output_not_covered(out, required_not_covered(required, assessment));
}

/* ---- fields ---- */

/* A field that is not listed here stays, so that no new warning can go missing. */
static bool is_minor(const char *label)
{
    static const char *const labels[] = {"Based on", "Faults",   "Gain",  "Given",
                                         "Reasons",  "Rejected", "Stops", "Weighted"};
    for (size_t i = 0; i < ARRAY_SIZE(labels); i++) {
        if (streq(labels[i], label)) {
            return true;
        }
    }
    return false;
}

void screen_add_fields(struct output *out, const struct strv *fields,
                       const struct scenario *scenario, struct screen_limits limits)
{
    CAU_OWNED char *rates = scenario_assumptions(scenario);
    for (uint32_t i = 0; i + 1 < fields->count; i += 2) {
        const char *label = fields->list[i], *text = fields->list[i + 1];
        if (streq(label, "Flags") || streq(label, "Safer")) {
            output_command(out, label, text);
        } else if (!limits.minor && scenario->assumed_summary_size > 0 && streq(text, rates)) {
            output_field(out, label, "%.*s", (int)scenario->assumed_summary_size, text);
        } else if (limits.minor || !is_minor(label)) {
            output_field(out, label, "%s", text);
        }
    }
}
