/* caucus tune report DIR: draws DIR/front.svg and front.png from DIR/candidates.csv. */
#include "analysis/tune/cmd.h"

#include "analysis/plot.h"
#include "core/cli/command.h"
#include "core/driver/output.h"
#include "core/util/file.h"
#include "core/util/owned.h"
#include "core/util/strv.h"

static const unsigned char front_gp[] = {
#embed "front.gp" suffix(, 0)
};

#define TITLE "Duration and risk of the policies that were tried"

struct request {
    const char *dir;
};

/* The columns that every version has written. */
static const char head[] = "candidate,settings,beside,runs,objective_min,objective_low,"
                           "objective_high,exposed_min,suspended_min,role_down_min,risk,front,"
                           "recommended";

/* Does a policy other than the present one, which is number 0, have a run time? */
static bool has_marks(const char *table)
{
    for (const char *line = strchr(table, '\n'); line != NULL; line = strchr(line + 1, '\n')) {
        const char *comma = strstr(line, "\","); /* behind `settings` */
        for (int i = 0; comma != NULL && i < 3; i++) {
            comma = strchr(comma + 1, ',');
        }
        if (line[1] != '0' && comma != NULL && comma[1] != ',') {
            return true;
        }
    }
    return false;
}

/* The last cell names the objective. In tables without it, the risk is a sum over events. */
static char *settings_of(const char *table)
{
    bool current = strstr(table, ",rejected,objective\n") != NULL;
    const char *cell = strrchr(table, ',') + 1;
    int size = current ? (int)strspn(cell, "abcdefghijklmnopqrstuvwxyz0123456789 ") : 0;
    return xasprintf("current = %d\nobjective = '%s%.*s'\n", current, current ? ", " : "", size,
                     cell);
}

static int draw(const char *dir, bool quiet)
{
    char *why = NULL;
    size_t size = 0;
    CAU_OWNED char *path = xasprintf("%s/candidates.csv", dir);
    CAU_OWNED char *table = cau_read_file(path, &size, &why);
    if (table == NULL) {
        return cau_say_why("tune", why, CAU_EXIT_INPUT);
    }
    if (!starts_with(table, head) || table[size - 1] != '\n' || strstr(table, "\n0,\"") == NULL) {
        cau_say("tune", "%s: is not a complete table of candidates from `caucus tune`", path);
        return CAU_EXIT_INPUT;
    }
    if (!has_marks(table)) {
        fputs(quiet ? ""
                    : "Nothing to draw: there is no other policy whose runs finish often enough.\n",
              stdout);
        return 0;
    }
    if ((why = cau_output_check_files(dir, CAU_OUTPUT_TUNE_CHART, NULL)) != NULL) {
        return cau_say_why("tune", why, CAU_EXIT_INPUT);
    }
    CAU_OWNED char *settings = settings_of(table);
    const struct plot plot = {"front", TITLE, NULL, front_gp, settings, table, true};
    int rc = plot_draw(&plot, "gnuplot", dir, &why);
    if (rc != 0) {
        return cau_say_why("tune", why, rc < 0 ? CAU_EXIT_INPUT : 0);
    }
    if (!quiet) {
        printf("Picture    %s/front.svg\n", dir);
    }
    return 0;
}

void tune_output_chart(struct output *out, const char *dir)
{
    if (draw(dir, true) == 0) {
        output_figure(out, dir, "front", TITLE);
    } else {
        output_set_lacks_file(out);
    }
}

static int report(void *request)
{
    return draw(((struct request *)request)->dir, false);
}

int tune_cmd_report(char **args)
{
    static const struct cau_flag flags[] = {CAU_OPERAND("DIR", "directory", request, dir)};
    static const struct cau_command command = {
        .name = "tune report",
        .usage = "tune report DIR",
        .about = "Draws DIR/front.svg and DIR/front.png from DIR/candidates.csv, which `caucus "
                 "tune --out` writes: the run time of each policy that was tried, and how often "
                 "its runs had a failure.",
        CAU_FLAGS(flags),
        .exit_codes = "0 success, even if gnuplot is missing or there is nothing to draw; 64 usage "
                      "error; 65 DIR contains no candidates.",
        .run = report};
    return cau_command_run(&command, &(struct request){0}, args);
}
