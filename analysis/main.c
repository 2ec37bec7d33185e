/* caucus-report: what the front runs for `caucus report DIR`, for the `report` of `campaign`,
 * `tune` and `verify`, and `caucus simulate` for a new run. */
#include "analysis/campaign/cmd.h"
#include "analysis/compare.h"
#include "analysis/junit.h"
#include "analysis/render.h"
#include "analysis/run.h"
#include "analysis/serve/cmd.h"
#include "analysis/tables.h"
#include "analysis/text.h"
#include "analysis/tune/cmd.h"
#include "analysis/verify/cmd.h"
#include "core/cli/flags.h"
#include "core/cli/talk.h"
#include "core/driver/exit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct request {
    const char *dir, *table, *format;
    bool dictionary;
};

static int take_dir(void *into, const char *word)
{
    struct request *request = into;
    if (request->dir) {
        cau_say("report", "%s: one run directory is enough", word);
        return CAU_EXIT_USAGE;
    }
    request->dir = word;
    return 0;
}

#define AT(member) CAU_FLAG_AT(request, member)

static const struct cau_flag flag_list[] = {
    {"--format", "html|text|csv|junit",
     "html: draw timeline.svg and quorum.svg and write report.html in DIR anew, from its records "
     "alone (the default); text: in words, to stdout: the outcome, and of each node what, when and "
     "why; csv: one table, to stdout, see --table and --dictionary; junit: JUnit XML, to stdout: "
     "the run, each node and each service is a test case",
     CAU_FLAG_WORD, AT(format)},
    {"--table", "NAME",
     "of csv: nodes (the default), run, states, updates, errors, events, votes, roles, services or "
     "outages",
     CAU_FLAG_TEXT, AT(table)},
    {"--dictionary", NULL, "what each column of each table means, as csv", CAU_FLAG_TRUTH,
     AT(dictionary)},
};

static const struct cau_flags flags = {.command = "report",
                                       .list = flag_list,
                                       .count = sizeof flag_list / sizeof flag_list[0],
                                       .word = take_dir};

static void help(void)
{
    puts("usage: caucus report DIR [--format html|text|csv|junit] [--table NAME]\n"
         "       caucus report --dictionary\n"
         "       caucus report list CLUSTER\n"
         "       caucus report show CLUSTER [RUN]\n"
         "       caucus report export CLUSTER [RUN] --out DIR\n"
         "       caucus report keep CLUSTER [N]\n\n"
         "What a run directory says. DIR is written by `caucus simulate` or `caucus run`.\n"
         "For the runs that a cluster has kept, see `caucus report list --help`.\n");
    cau_flags_help(stdout, &flags);
    puts("\nExit code: 0; 64 wrong use; 65 DIR cannot be read; 70 what was printed could not be\n"
         "written.");
}

static bool has_table(const char *name)
{
    for (size_t i = 0; tables_names[i]; i++) {
        if (strcmp(tables_names[i], name) == 0) {
            return true;
        }
    }
    return false;
}

static int render(const char *dir)
{
    char *why = NULL;
    int result = analysis_render(dir, &why);
    if (result == 0) {
        return 0;
    }
    return cau_say_why("report", why, result < 0 ? CAU_EXIT_INPUT : 0);
}

static int print(const struct request *request)
{
    char *why = NULL;
    struct run *run = run_load(request->dir, &why);
    if (!run) {
        return cau_say_why("report", why, CAU_EXIT_INPUT);
    }
    if (strcmp(request->format, "text") == 0) {
        text_write(stdout, run);
    } else if (strcmp(request->format, "junit") == 0) {
        junit_write(stdout, run);
    } else {
        tables_write(stdout, run, request->table ? request->table : tables_names[0]);
    }
    run_free(run);
    return 0;
}

/* A sentence about words that do not go together, or NULL. */
static const char *check(const struct request *request)
{
    if (request->table && strcmp(request->format, "csv") != 0) {
        return "--table: goes with --format csv only";
    }
    if (request->table && !has_table(request->table)) {
        return "--table: must be nodes, run, states, updates, errors, events, votes, roles, "
               "services or outages";
    }
    if (request->dictionary && (request->dir || strcmp(request->format, "html") != 0)) {
        return "--dictionary: goes with nothing else";
    }
    return request->dictionary || request->dir ? NULL : "a run directory must be given";
}

static int report(char **words)
{
    struct request request = {.format = "html"};
    int code = cau_flags_read(&flags, &request, words);
    if (code == CAU_FLAGS_HELP) {
        help();
        return 0;
    }
    const char *wrong = code == 0 ? check(&request) : NULL;
    if (wrong) {
        cau_say("report", "%s", wrong);
        return CAU_EXIT_USAGE;
    }
    if (code == 0 && request.dictionary) {
        tables_dictionary(stdout);
    } else if (code == 0) {
        code = strcmp(request.format, "html") == 0 ? render(request.dir) : print(&request);
    }
    return code;
}

int main(int argc, char **argv)
{
    cau_talk_begin();
    if (argc > 0 && strcmp(argv[0], "campaign") == 0) {
        return cau_talk_end(campaign_cmd_report(argc, argv));
    }
    if (argc > 0 && strcmp(argv[0], "tune") == 0) {
        return cau_talk_end(tune_cmd_report(argc, argv));
    }
    if (argc > 0 && strcmp(argv[0], "verify") == 0) {
        return cau_talk_end(verify_cmd_report(argc, argv));
    }
    if (argc > 0 && strcmp(argv[0], "compare") == 0) {
        return cau_talk_end(compare_command(argv + 1));
    }
    if (argc > 0 && strcmp(argv[0], "serve") == 0) {
        return cau_talk_end(serve_command(argv + 1));
    }
    return cau_talk_end(argc > 0 ? report(argv + 1) : CAU_EXIT_USAGE);
}
