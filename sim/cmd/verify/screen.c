/* The answer of `verify` on one screen: defects, verdicts, the worst case, as many cases as fit,
 * and what the result rests on. */
#include "sim/cmd/screen.h"

#include "analysis/verify/cmd.h"
#include "core/util/owned.h"
#include "sim/cmd/verify/answer.h"

#include <inttypes.h>

struct rendered {
    const struct verify_answer *answer;
    const cJSON *root;
};

/* A violation's reason also states if its placement was guessed. */
static void add_verdicts(struct output *out, const struct rendered *rendered,
                         struct screen_limits limits)
{
    const struct verify_answer *answer = rendered->answer;
    struct sim_assessment shown = *answer->assessment; /* it borrows all texts */
    STRV texts = {0};
    for (uint32_t i = 0; i < answer->required->count; i++) {
        const cJSON *one = cJSON_GetArrayItem(json_get(rendered->root, "Requirements"), (int)i);
        if (json_get_bool(json_get(one, "Case"), "Guessed")) {
            strv_addf(&texts, "%s" VERIFY_GUESSED, shown.judgements[i].detail);
            shown.judgements[i].detail = texts.list[texts.count - 1];
        }
    }
    screen_add_verdicts(out, answer->required, &shown, limits);
}

static void add_basis(struct output *out, const struct rendered *rendered)
{
    const struct verify_answer *answer = rendered->answer;
    CAU_OWNED char *basis = verify_short_basis_text(answer);
    bool guessed = answer->findings->guessed > 0;
    for (uint32_t i = 0; i < answer->cases->count; i++) {
        guessed |= answer->cases->list[i].result.guessed;
    }
    CAU_OWNED char *tried = verify_report_tried(rendered->root);
    bool is_restricted = answer->worst->timings.options.kinds != VERIFY_ALL_KINDS;
    output_field(out, "Covered", "%s%s. %s%s", tried,
                 is_restricted ? ", but only of the selected kinds" : "", basis,
                 guessed ? " In some runs the placement of resources was guessed." : "");
    output_field(out, "Note", "%s", json_get_string(rendered->root, "Note", ""));
}

static void render(struct output *out, const void *data, struct screen_limits limits,
                   struct strv *omitted)
{
    const struct rendered *rendered = data;
    const cJSON *root = rendered->root;
    uint32_t more = (uint32_t)json_count(json_get(root, "Cases")) - limits.items;
    verify_report_defects(out, root);
    add_verdicts(out, rendered, limits);
    output_field(out, "Worst case", "%s", json_get_string(root, "WorstCase", ""));
    if (limits.minor) {
        output_field(out, "No fault", "%s", json_get_string(json_get(root, "NoFault"), "Text", ""));
        output_field(out, "Options", "%s", json_get_string(root, "Options", ""));
    }
    verify_report_first_cases(out, root, limits.items);
    output_heading(out, "What was covered");
    add_basis(out, rendered);
    if (more > 0) {
        strv_addf(omitted, "%" PRIu32 "%s case%s", more, limits.items > 0 ? " more" : "",
                  more == 1 ? "" : "s");
    }
}

void verify_print(const struct question *question, const struct verify_answer *answer,
                  const cJSON *root, const char *whole)
{
    const struct screen screen = {.question = question,
                                  .answer = &(struct rendered){answer, root},
                                  .render = render,
                                  .items = (uint32_t)json_count(json_get(root, "Cases")),
                                  .wanted_items = answer->assessment->verdict == SIM_PASS ? 1 : 0};
    CAU_OWNED char *text = screen_shorten(&screen, whole);
    screen_print(text, whole);
}
