/* caucus-report: what the front runs for `caucus report DIR`, for the `report` of `campaign`,
 * `tune` and `verify`, and `caucus simulate` for a new run. */
#include "analysis/campaign/cmd.h"
#include "analysis/compare.h"
#include "analysis/document.h"
#include "analysis/junit.h"
#include "analysis/render.h"
#include "analysis/run.h"
#include "analysis/serve/cmd.h"
#include "analysis/tables.h"
#include "analysis/tune/cmd.h"
#include "analysis/verify/cmd.h"
#include "core/cli/command.h"
#include "core/util/file.h"
#include "core/util/owned.h"

#include <string.h>

struct request {
    const char *dir, *table, *format;
    bool dictionary;
};

#define AT(member) CAU_FLAG_AT(request, member)

static const struct cau_flag flag_list[] = {
    CAU_OPTIONAL_OPERAND("DIR", "run directory", request, dir),
    {"--format", "html|text|json|csv|junit",
     "html (the default) regenerates report.html, timeline.svg and quorum.svg in DIR. The other "
     "formats are printed: text is the result and the steps of each node; json is report.json; csv "
     "is one table (see "
     "--table and --dictionary); junit is JUnit XML with a test case for the run, each node and "
     "each service",
     CAU_FLAG_WORD, AT(format)},
    {"--table", "NAME",
     "the table for --format csv: nodes (the default), run, states, updates, errors, events, "
     "votes, roles, services or outages",
     CAU_FLAG_TEXT, AT(table)},
    {"--dictionary", NULL, "print the meaning of each column of each table, as CSV", CAU_FLAG_TRUTH,
     AT(dictionary)},
};

static int render(const char *dir)
{
    char *why = NULL;
    int result = analysis_render(dir, &why);
    if (result == 0) {
        return 0;
    }
    return cau_say_why("report", why, result < 0 ? CAU_EXIT_INPUT : 0);
}

static int print_json(const char *dir)
{
    char *why = NULL;
    size_t size;
    CAU_OWNED char *path = xasprintf("%s/report.json", dir);
    CAU_OWNED char *text = cau_read_file(path, &size, &why);
    if (!text) {
        return cau_say_why("report", why, CAU_EXIT_INPUT);
    }
    fputs(text, stdout);
    return 0;
}

static int print(const struct request *request)
{
    char *why = NULL;
    struct run *run = run_load(request->dir, &why);
    if (!run) {
        return cau_say_why("report", why, CAU_EXIT_INPUT);
    }
    int code = 0;
    if (strcmp(request->format, "json") == 0) {
        code = print_json(request->dir);
    } else if (strcmp(request->format, "text") == 0) {
        document_print(stdout, run, request->dir);
    } else if (strcmp(request->format, "junit") == 0) {
        junit_write(stdout, run);
    } else {
        tables_write(stdout, run, request->table ? request->table : "nodes");
    }
    run_free(run);
    return code;
}

/* A sentence about words that do not go together, or NULL. */
static const char *check(const struct request *request)
{
    if (request->table && strcmp(request->format, "csv") != 0) {
        return "--table: requires --format csv";
    }
    if (request->table && !tables_have(request->table)) {
        return "--table: must be nodes, run, states, updates, errors, events, votes, roles, "
               "services or outages";
    }
    if (request->dictionary && (request->dir || strcmp(request->format, "html") != 0)) {
        return "--dictionary: cannot be combined with other arguments";
    }
    return request->dictionary || request->dir ? NULL : "a run directory must be specified";
}

static int report(void *arguments)
{
    const struct request *request = arguments;
    if (check(request)) {
        return cau_usage_error("report", "%s", check(request));
    }
    if (request->dictionary) {
        tables_dictionary(stdout);
        return 0;
    }
    return strcmp(request->format, "html") == 0 ? render(request->dir) : print(request);
}

static const struct cau_command command = {
    .name = "report",
    .usage = "report DIR [--format html|text|json|csv|junit] [--table NAME]\n"
             "report --dictionary\n"
             "report list CLUSTER\n"
             "report show CLUSTER [RUN]\n"
             "report export CLUSTER [RUN] --out DIR\n"
             "report audit CLUSTER... --package NAME|--advisory ID|--cve ID\n"
             "report keep CLUSTER [N]",
    .about = "Creates a report from the run directory DIR, which is written by `caucus simulate` "
             "or `caucus run`.\n"
             "For the runs that are stored on a cluster, see `caucus report list --help`.",
    CAU_FLAGS(flag_list),
    .exit_codes =
        "0 success; 64 usage error; 65 DIR cannot be read; 70 the output could not be written.",
    .run = report};

int main(int argc, char **argv)
{
    static const struct {
        const char *name;
        int (*run)(char **args);
        int skip; /* "campaign report" is two arguments */
    } others[] = {{"campaign", campaign_cmd_report, 2},
                  {"tune", tune_cmd_report, 2},
                  {"verify", verify_cmd_report, 2},
                  {"compare", compare_command, 1},
                  {"serve", serve_command, 1}};
    cau_talk_begin();
    for (size_t i = 0; i < ARRAY_SIZE(others); i++) {
        if (argc >= others[i].skip && strcmp(argv[0], others[i].name) == 0) {
            return cau_talk_end(others[i].run(argv + others[i].skip));
        }
    }
    struct request request = {.format = "html"};
    return cau_talk_end(argc > 0 ? cau_command_run(&command, &request, argv + 1) : CAU_EXIT_USAGE);
}
