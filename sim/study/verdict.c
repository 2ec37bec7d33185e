/* See verdict.h. */
#include "sim/study/verdict.h"

#include "core/cli/command.h"

#include <stdlib.h>

const char *const sim_verdict_words[] = {"PASS", "INCONCLUSIVE", "FAIL"};

enum sim_verdict sim_verdict_decide(bool violated, bool shown, bool evidence_missing)
{
    if (violated) {
        return SIM_FAIL;
    }
    return shown && !evidence_missing ? SIM_PASS : SIM_INCONCLUSIVE;
}

int sim_verdict_exit_code(enum sim_verdict verdict)
{
    return verdict == SIM_PASS ? 0 : CAU_EXIT_FAILED;
}

struct sim_judgement sim_judge(bool violated, bool shown, const char *detail, const char *missing,
                               const char *command)
{
    struct sim_judgement judgement = {
        .verdict = sim_verdict_decide(violated, shown, missing != NULL), .detail = xstrdup(detail)};
    if (judgement.verdict == SIM_INCONCLUSIVE && missing != NULL) {
        judgement.missing = xstrdup(missing);
        judgement.command = command != NULL ? xstrdup(command) : NULL;
    }
    return judgement;
}

void sim_judgement_clear(struct sim_judgement *judgement)
{
    free(judgement->detail);
    free(judgement->missing);
    free(judgement->command);
    free(judgement->example);
    strv_clear(&judgement->not_covered);
    *judgement = (struct sim_judgement){0};
}

void sim_judgement_append_reason(struct cau_text *text, const struct sim_judgement *judgement)
{
    cau_text_say(text, judgement->detail);
    if (judgement->missing != NULL) {
        cau_text_printf(text, ". Missing: %s", judgement->missing);
    }
    if (judgement->command != NULL) {
        cau_text_printf(text, "; run `%s`", judgement->command);
    }
}

void sim_judgement_put_json(struct json_writer *json, const struct sim_judgement *judgement)
{
    json_put_string(json, "Verdict", sim_verdict_words[judgement->verdict]);
    json_put_string(json, "Detail", judgement->detail);
    if (judgement->missing != NULL) {
        json_put_string(json, "Missing", judgement->missing);
    }
    if (judgement->command != NULL) {
        json_put_string(json, "Command", judgement->command);
    }
    if (judgement->example != NULL) {
        json_put_string(json, "Example", judgement->example);
    }
    if (judgement->not_covered.count > 0) {
        json_put_strings(json, "NotCovered", &judgement->not_covered);
    }
}
