/* The directory of --out: a scenario for each case, and the answer as JSON. */
#include "core/cli/talk.h"
#include "core/shell/exit.h"
#include "core/shell/file.h"
#include "core/shell/owned.h"
#include "core/shell/rundir.h"
#include "sim/cmd/verify/answer.h"
#include "sim/cmd/verify/describe.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

const char *verify_case_file(uint32_t index, char buf[VERIFY_FILE_MAX])
{
    snprintf(buf, VERIFY_FILE_MAX, "case-%02" PRIu32 ".json", index + 1);
    return buf;
}

char *verify_case_scenario(const struct verify_answer *answer, uint32_t index)
{
    const struct verify_space *space = answer->search->space;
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
    return verify_case_write(space, &answer->cases->list[index], name, note.data);
}

int verify_out_prepare(const char *dir)
{
    CAU_OWNED char *earlier = cau_sentence("%s/" VERIFY_JSON_FILE, dir);
    int is_free = cau_rundir_is_free(dir);
    if (is_free == 0 && access(earlier, F_OK) != 0) {
        cau_say("verify", "--out %s: must be empty, new, or hold an earlier answer of verify", dir);
        return CAU_EXIT_INPUT;
    }
    if (is_free < 0 || (mkdir(dir, 0777) != 0 && errno != EEXIST) || access(dir, W_OK) != 0) {
        cau_say("verify", "--out %s: %s", dir, strerror(is_free < 0 ? -is_free : errno));
        return CAU_EXIT_INPUT;
    }
    return 0;
}

/* Frees the text. */
static int write_file(const char *dir, const char *name, char *text)
{
    CAU_OWNED char *path = cau_sentence("%s/%s", dir, name);
    int rc = text != NULL ? cau_file_replace(path, 0644, text, strlen(text)) : -ENOMEM;
    free(text);
    if (rc < 0) {
        cau_say("verify", "%s: cannot be written: %s", path, strerror(-rc));
    }
    return rc < 0 ? CAU_EXIT_INPUT : 0;
}

int verify_out_write(const struct verify_answer *answer)
{
    char name[VERIFY_FILE_MAX];
    int code = write_file(answer->out, VERIFY_JSON_FILE, verify_json(answer));
    for (uint32_t i = 0; code == 0 && i < answer->cases->count; i++) {
        code = write_file(answer->out, verify_case_file(i, name), verify_case_scenario(answer, i));
    }
    for (uint32_t i = answer->cases->count; code == 0; i++) { /* of an earlier answer */
        CAU_OWNED char *path = cau_sentence("%s/%s", answer->out, verify_case_file(i, name));
        if (unlink(path) != 0) {
            break;
        }
    }
    return code;
}
