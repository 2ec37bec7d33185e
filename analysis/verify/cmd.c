/* See cmd.h. It reads nothing but DIR/verify.json. */
#include "analysis/verify/cmd.h"

#include "analysis/verify/answer.h"
#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "core/util/file.h"
#include "core/util/owned.h"

#include <errno.h>
#include <unistd.h>

#define COMMAND "verify"

static const char usage[] =
    "usage: caucus verify report DIR\n"
    "\n"
    "Writes the page DIR/index.html and its chart DIR/faults.svg from DIR/verify.json.\n"
    "`caucus verify --out DIR` does this itself.\n"
    "\n"
    "Exit code: 0, also if gnuplot is missing and the page has no chart; 64 wrong use;\n"
    "65 DIR holds no answer of `caucus verify`, or cannot be written.\n";

static int write_page(const struct answer *answer, const char *no_chart)
{
    CAU_OWNED char *path = xasprintf("%s/index.html", answer->dir);
    CAU_OWNED char *text = NULL;
    size_t size = 0;
    FILE *to = open_memstream(&text, &size);
    if (to == NULL) {
        return cau_say_why(COMMAND, NULL, CAU_EXIT_INTERNAL);
    }
    answer_write_page(to, answer, no_chart);
    int rc = fclose(to) == 0 && run_memory_ok(answer->memory)
                 ? cau_file_replace(path, 0644, text, size)
                 : -ENOMEM;
    if (rc < 0) {
        cau_say(COMMAND, "%s: cannot be written: %s", path, strerror(-rc));
        return CAU_EXIT_INPUT;
    }
    printf("Page      %s\n", path);
    return 0;
}

static int report(const char *dir)
{
    CAU_AT_END(answer_clear) struct answer answer = {0};
    CAU_OWNED char *why = NULL;
    if (answer_read(&answer, dir, &why) != 0) {
        cau_say(COMMAND, "%s", why);
        return CAU_EXIT_INPUT;
    }
    if (answer_draw_chart(&answer, &why) != 0) {
        CAU_OWNED char *earlier = xasprintf("%s/" ANSWER_CHART ".svg", dir);
        unlink(earlier);
        cau_say(COMMAND, "note: %s", why);
    }
    return write_page(&answer, why);
}

int verify_cmd_report(int argc, char **argv)
{
    for (int i = 2; i < argc; i++) {
        if (strcmp(argv[i], "--help") == 0 || strcmp(argv[i], "-h") == 0) {
            fputs(usage, stdout);
            return 0;
        }
    }
    if (argc == 3 && *argv[2] != '-' && *argv[2] != '\0') {
        return report(argv[2]);
    }
    cau_say(COMMAND, "report: one directory must be given, and nothing else");
    return CAU_EXIT_USAGE;
}
