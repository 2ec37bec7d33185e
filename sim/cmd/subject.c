/* See subject.h. The simulator cannot reach a cluster, so `caucus capture` does. */
#include "sim/cmd/subject.h"

#include "core/cli/talk.h"
#include "core/shell/exit.h"
#include "core/shell/file.h"
#include "core/shell/owned.h"
#include "sim/study/child.h"

#include <errno.h>
#include <sys/stat.h>

bool subject_is_cluster(const char *subject)
{
    const char *extension = strrchr(subject, '.');
    struct stat status;
    return *subject != '\0' && strcmp(subject, "-") != 0 && strchr(subject, '/') == NULL &&
           (extension == NULL || strcmp(extension, ".json") != 0) &&
           (lstat(subject, &status) != 0 || S_ISDIR(status.st_mode));
}

static int capture(const char *command, const char *cluster, const struct sim_over *over,
                   struct scenario **ret)
{
    CAU_OWNED char *program = cau_beside("caucus");
    const char *argv[2 * SIM_OVER_MAX + 7] = {program, "capture", "--for-run", cluster};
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
    int code = program != NULL ? sim_child_run(argv, false, &text) : -errno;
    if (code < 0 || code > 128) {
        cau_say(command, "%s: cannot be captured: `caucus capture`: %s", cluster,
                code < 0 ? strerror(-code) : strsignal(code - 128));
        return CAU_EXIT_INTERNAL;
    }
    if (code != 0 || text == NULL) {
        return code != 0 ? code : CAU_EXIT_INTERNAL;
    }
    const struct scenario_over last = {.settings = &start, .setting_count = start != NULL};
    char *why = NULL;
    *ret = scenario_read(text, strlen(text), &last, &why);
    return *ret != NULL ? 0 : cau_say_why(command, why, CAU_EXIT_INPUT);
}

int subject_load(const char *command, const char *subject, const struct sim_over *over,
                 struct scenario **ret)
{
    if (subject_is_cluster(subject)) {
        return capture(command, subject, over, ret);
    }
    const struct scenario_over settings = sim_over_of(over, command);
    char *why = NULL;
    *ret = scenario_read_file(subject, &settings, &why);
    return *ret != NULL ? 0 : cau_say_why(command, why, CAU_EXIT_INPUT);
}
