/* The directory of --out: a scenario for each case, the answer as JSON, and the page. */
#include "core/util/file.h"
#include "core/util/owned.h"
#include "core/util/process.h"
#include "scenarios/format/write.h"
#include "sim/cmd/verify/answer.h"
#include "sim/study/verify/describe.h"

#include <inttypes.h>
#include <unistd.h>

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
    return question_write(question, name, text);
}

/* The program that makes it sees only files. Without a page the answer is still whole. */
static void write_page(const char *dir)
{
    CAU_OWNED char *plain_dir = xasprintf("%s%s", *dir == '-' ? "./" : "", dir);
    CAU_OWNED char *reporter = cau_beside("caucus-report");
    const char *const argv[] = {"caucus", "verify", "report", plain_dir, NULL};
    if (reporter == NULL || access(reporter, X_OK) != 0) {
        cau_say("verify", "note: no page: the program caucus-report is not installed");
    } else if (process_run(&(struct process){argv, .sibling = true, .out = PROCESS_DEV_NULL}) !=
               0) {
        cau_say("verify", "note: no page was made; `caucus verify report %s` tries again", dir);
    }
}

int verify_out_write(const struct question *question, const struct verify_answer *answer)
{
    char name[VERIFY_FILE_MAX];
    CAU_OWNED char *json = verify_json(answer);
    cau_output_remove(answer->out, CAU_OUTPUT_VERIFY_CASES | CAU_OUTPUT_VERIFY_PAGE);
    int code = question_write(question, VERIFY_JSON_FILE, json);
    for (uint32_t i = 0; code == 0 && i < answer->cases->count; i++) {
        CAU_OWNED char *scenario = verify_case_scenario(answer, i);
        code = question_write(question, verify_case_file(i, name), scenario);
    }
    if (code == 0) {
        write_page(answer->out);
    }
    return code;
}
