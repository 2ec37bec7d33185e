/* The directory of --out: a scenario for each case, the answer as JSON, and the page. */
#include "analysis/verify/cmd.h"
#include "scenarios/format/write.h"
#include "sim/cmd/inputs.h"
#include "sim/cmd/verify/answer.h"
#include "sim/study/verify/describe.h"

#include <inttypes.h>

const char *verify_case_file(uint32_t index, char buf[VERIFY_FILE_MAX])
{
    snprintf(buf, VERIFY_FILE_MAX, "case-%02" PRIu32 ".json", index + 1);
    return buf;
}

char *verify_case_scenario(const struct verify_answer *answer, uint32_t index)
{
    const struct verify_space *space = &answer->cases->list[index].pass->space;
    const char *why = NULL;
    char name[VERIFY_FILE_MAX];
    CAU_TEXT(note);
    verify_case_file(index, name);
    name[strlen(name) - strlen(".json")] = '\0';
    cau_text_say(&note, "Found by caucus verify: ");
    verify_describe_case(&note, &space->base.scenario, &answer->cases->list[index]);
    cau_text_say(&note, scenario_contended(&space->base.scenario, &why)
                            ? ". Transfers share a link: simulate it with --engine heap."
                            : ".");
    return verify_case_write(&answer->cases->list[index], name, note.data);
}

int verify_out_scenario(const struct question *question, const char *name)
{
    CAU_OWNED char *text = scenario_write_redacted(question->scenario);
    return inputs_save_file(question, name, text);
}

int verify_out_write(const struct question *question, const struct verify_answer *answer,
                     const char *json)
{
    char name[VERIFY_FILE_MAX];
    cau_output_remove(answer->out, CAU_OUTPUT_VERIFY_CASES | CAU_OUTPUT_VERIFY_PAGE);
    int code = question_write(question, VERIFY_JSON_FILE, json);
    bool has_violation = false;
    for (uint32_t i = 0; code == 0 && i < answer->cases->count; i++) {
        CAU_OWNED char *scenario = verify_case_scenario(answer, i);
        code = inputs_save_file(question, verify_case_file(i, name), scenario);
        if (code == 0 && !has_violation && answer->cases->list[i].requirement != UINT32_MAX) {
            has_violation = true;
            code = inputs_save_file(question, SIM_VIOLATION_FILE, scenario);
        }
    }
    code = code != 0 ? code : inputs_save(question);
    return code != 0 ? code : verify_report_write(answer->out, true);
}
