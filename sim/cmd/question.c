/* See question.h. The simulator cannot reach a cluster, so `caucus capture` does. */
#include "sim/cmd/question.h"

#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "core/util/owned.h"
#include "core/util/process.h"
#include "sim/study/estimate.h"

#include <sys/stat.h>
#include <unistd.h>

#define SCENARIO_BYTES_MAX ((size_t)256 << 20) /* as of a scenario file */

struct question question_new(const char *command)
{
    long processors = sysconf(_SC_NPROCESSORS_ONLN);
    return (struct question){.command = command, .jobs = processors > 0 ? (uint32_t)processors : 1};
}

int question_set_subject(void *into, const char *word)
{
    struct question *question = into;
    if (question->subject != NULL) {
        cau_say(question->command, "%s: only one scenario or cluster can be given", word);
        return CAU_EXIT_USAGE;
    }
    question->subject = word;
    return 0;
}

bool question_is_live(const struct question *question)
{
    const char *subject = question->subject, *extension = strrchr(subject, '.');
    struct stat status;
    return !question->file_only && *subject != '\0' && strcmp(subject, "-") != 0 &&
           strchr(subject, '/') == NULL && (extension == NULL || strcmp(extension, ".json") != 0) &&
           (lstat(subject, &status) != 0 || S_ISDIR(status.st_mode));
}

static int capture(const char *command, const char *cluster, const struct sim_over *over,
                   struct scenario **ret)
{

    const char *argv[2 * SIM_OVER_MAX + 7] = {"caucus", "capture", "--for-run", cluster};
    const char *start = NULL; /* the one setting that is no option of a run */
    size_t count = 4;
    if (over->profile != NULL) {
        argv[count++] = "--profile";
        argv[count++] = over->profile;
    }
    for (size_t i = 0; i < over->count; i++) {
        if (strncmp(over->settings[i], "start=", strlen("start=")) == 0) {
            start = over->settings[i];
        } else {
            argv[count++] = "--set";
            argv[count++] = over->settings[i];
        }
    }
    CAU_OWNED char *text = NULL;
    int code = process_capture(&(struct process){argv, .sibling = true}, SCENARIO_BYTES_MAX, &text);
    if (code < 0 || code > 128) {
        cau_say(command, "%s: cannot be captured: `caucus capture`: %s", cluster,
                code < 0 ? strerror(-code) : strsignal(code - 128));
        return CAU_EXIT_INTERNAL;
    }
    if (code != 0 || text == NULL) {
        return code != 0 ? code : CAU_EXIT_INTERNAL;
    }
    const struct scenario_over last = {
        .settings = &start, .setting_count = start != NULL, .assume = over->assume};
    char *why = NULL;
    *ret = scenario_read(text, strlen(text), &last, &why);
    return *ret != NULL ? 0 : cau_say_why(command, why, CAU_EXIT_INPUT);
}

int question_load(struct question *question, struct scenario **ret)
{
    const char *command = question->command;
    const struct scenario_over settings = sim_over_of(&question->over, command);
    char *why = NULL;
    int code = 0;
    if (question->subject == NULL) {
        cau_say(command, "a scenario or a cluster must be given; see `caucus %s --help`", command);
        return CAU_EXIT_USAGE;
    }
    if (!CAUCUS_WITH_SIMGRID && question->engine != NULL && strcmp(question->engine, "heap") != 0) {
        cau_say(command, "--engine simgrid: this build has only the heap engine");
        return CAU_EXIT_INPUT;
    }
    if (question_is_live(question)) {
        code = capture(command, question->subject, &question->over, ret);
    } else if ((*ret = scenario_read_file(question->subject, &settings, &why)) == NULL) {
        code = cau_say_why(command, why, CAU_EXIT_INPUT);
    }
    if (code == 0 && *ret != NULL && !question->seed_given) {
        question->seed = (*ret)->seed;
    }
    return code;
}

struct sim_again question_again(const struct question *question)
{
    return (struct sim_again){.scenario = question_is_live(question) ? NULL : question->subject,
                              .over = &question->over};
}

const char *question_engine(const struct question *question, const struct scenario *scenario,
                            char **ret_note)
{
    const char *engine = question->engine, *shared = NULL;
    bool left_out;
    if (engine == NULL) {
        engine = sim_estimate_engine(scenario, question->seed, &shared);
        left_out = shared != NULL;
    } else {
        left_out = strcmp(engine, "heap") == 0 && scenario_contended(scenario, &shared);
    }
    *ret_note = !left_out
                    ? NULL
                    : xasprintf("%s, which is left out: %s", shared,
                                question->engine == NULL ? "SimGrid is not available"
                                                         : "the heap engine does not model it");
    return engine;
}
