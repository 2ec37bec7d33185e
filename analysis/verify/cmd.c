/* See cmd.h. It reads nothing but DIR/verify.json. */
#include "analysis/verify/cmd.h"

#include "analysis/plot.h"
#include "analysis/verify/answer.h"
#include "core/cli/command.h"
#include "core/driver/output.h"
#include "core/util/file.h"
#include "core/util/owned.h"

#define COMMAND "verify"

struct request {
    const char *dir;
};

int verify_report_write(const char *dir, bool quiet)
{
    CAU_AT_END(answer_clear) struct answer answer = {0};
    CAU_OWNED char *why = NULL;
    if (answer_read(&answer, dir, &why) != 0 ||
        (why = cau_output_check_files(dir, CAU_OUTPUT_VERIFY_PAGE, NULL)) != NULL) {
        return cau_fail(COMMAND, CAU_EXIT_INPUT, "%s", why);
    }
    int drawn = answer_draw_chart(&answer, &why);
    if (drawn != 0) {
        cau_output_remove(dir, CAU_OUTPUT_VERIFY_PAGE);
        cau_say(COMMAND, "%s%s", drawn == PLOT_NO_GNUPLOT ? "note: " : "", why);
    }
    OUTPUT *out = verify_report_output(answer.root, dir, why);
    CAU_OWNED char *path = xasprintf("%s/index.html", dir);
    CAU_OWNED char *page = output_page(out);
    int rc = cau_file_replace(path, 0644, page, strlen(page));
    if (rc < 0) {
        return cau_fail(COMMAND, CAU_EXIT_INPUT, "%s: cannot be written: %s", path, strerror(-rc));
    }
    if (!quiet) {
        printf("Page       %s\n", path);
    }
    return drawn < 0 ? CAU_EXIT_INPUT : 0;
}

static int report(void *request)
{
    const char *dir = ((struct request *)request)->dir;
    return *dir != '\0' ? verify_report_write(dir, false)
                        : cau_usage_error(COMMAND, "DIR must not be empty");
}

int verify_cmd_report(char **args)
{
    static const struct cau_flag flags[] = {CAU_OPERAND("DIR", "directory", request, dir)};
    static const struct cau_command command = {
        .name = "verify report",
        .usage = "verify report DIR",
        .about = "Writes the page DIR/index.html and its chart DIR/faults.svg from "
                 "DIR/verify.json. `caucus verify --out DIR` does this itself.",
        CAU_FLAGS(flags),
        .exit_codes = "0 success, even if gnuplot is missing and the page has no chart; 64 usage "
                      "error; 65 DIR contains no result of `caucus verify`, or cannot be written.",
        .run = report};
    return cau_command_run(&command, &(struct request){0}, args);
}
