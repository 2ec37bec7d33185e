#include "analysis/campaign/cmd.h"

#include "analysis/campaign/report.h"
#include "analysis/campaign/sweep.h"
#include "core/cli/command.h"
#include "core/cli/run_count.h"
#include "core/driver/output.h"
#include "core/util/file.h"

struct request {
    const char *dir;
    int risk;
    struct sweep_request sweep;
    bool json;
};

/* If the pictures fail, it writes everything else first. That is no error if gnuplot is missing. */
static int write_report(struct report *report, bool json, char **reterr_why)
{
    CAU_OWNED char *missing = NULL;
    int rc = report_tables(report, reterr_why);
    if (rc != 0) {
        return rc;
    }
    cau_progress_line("drawing the charts");
    int drawn = report_figures(report, "gnuplot", &missing);
    drawn = drawn != 0 ? drawn : report_draw_timelines(report, "gnuplot", &missing);
    cau_progress_line(NULL);
    report->missing = missing;
    OUTPUT *out = report_output(report);
    CAU_OWNED char *path = xasprintf("%s/campaign.html", report->dir);
    CAU_OWNED char *page = output_page(out);
    if ((rc = cau_file_replace(path, 0644, page, strlen(page))) != 0) {
        *reterr_why = xasprintf("%s: cannot be written: %s", path, strerror(-rc));
        return rc;
    }
    CAU_OWNED char *text =
        json ? report_json(report) : xasprintf("%s\nPage       %s", output_text(out), path);
    puts(text);
    if (drawn < 0) {
        *reterr_why = xstrdup(missing);
    } else if (missing != NULL) {
        cau_say("campaign", "%s", missing);
    }
    return drawn;
}

static int make(void *arguments)
{
    const struct request *request = arguments;
    struct report report;
    char *why = cau_output_check_files(request->dir, CAU_OUTPUT_CAMPAIGN_REPORT, NULL);
    if (why != NULL) {
        return cau_say_why("campaign", why, CAU_EXIT_INPUT);
    }
    int rc = report_read(&report, request->dir, (enum summary_event)request->risk, &why);
    if (rc == 0 && (why = sweep_lay_out(&report, &request->sweep)) != NULL) {
        report_done(&report);
        return cau_say_why("campaign", why, CAU_EXIT_USAGE);
    }
    if (rc == 0) {
        rc = write_report(&report, request->json, &why);
    }
    report_done(&report);
    return rc < 0 ? cau_say_why("campaign", why, CAU_EXIT_INPUT) : 0;
}

static int take_risk(void *into, const struct cau_flag *flag, const char *text)
{
    struct request *request = into;
    for (request->risk = 0; request->risk < SUMMARY_EVENTS; request->risk++) {
        if (strcmp(summary_event_words[request->risk], text) == 0) {
            return 0;
        }
    }
    return cau_usage_error("campaign", "%s: must be an event; see --help", flag->name);
}

int campaign_cmd_report(char **args)
{
    static const struct cau_flag flags[] = {
        CAU_OPERAND("DIR", "directory", request, dir),
        {"--risk", "EVENT",
         "the event that the risk chart shows: quorum_lost (the default), or one to avoid above "
         "all: writes_lost, failed, partially_failed, canceled, refused, node_failed, "
         "left_suspended, not_ended or not_through (the run is aborted)",
         CAU_FLAG_CALL, .take = take_risk},
        {"--plot", "MEASURE",
         "what the figure `sweep` shows: a column of summary.csv that has an interval, such as "
         "nodes_unpatched or quorum_lost [length_p90_min, or not_through if over 10 % of a cell's "
         "runs are aborted]",
         CAU_FLAG_TEXT, CAU_FLAG_AT(request, sweep.measure)},
        {"--against", "FACTOR",
         "the factor on its horizontal axis [the numeric one with most values, preferably no "
         "option]",
         CAU_FLAG_TEXT, CAU_FLAG_AT(request, sweep.against)},
        {"--lines", "FACTOR",
         "the factor, or `policy`, that gets a line for each value; all others get panels [the "
         "policy, or else an option]",
         CAU_FLAG_TEXT, CAU_FLAG_AT(request, sweep.lines)},
        {"--format", "text|json", "output format [text]", CAU_FLAG_SECOND,
         CAU_FLAG_AT(request, json)},
    };
    static const struct cau_command command = {
        .name = "campaign report",
        .usage = "campaign report DIR [--risk EVENT] [OPTION]...",
        .about =
            "Recommends a policy and explains why, or names the best one in each case if that "
            "differs. Writes into DIR: campaign.html, summary.csv "
            "(one row for each cell), comparison.csv (each policy against the first one, under the "
            "same random conditions) and figures/, which has each picture with its data as CSV. "
            "For a grid, figures/sweep.svg plots a measure against a factor, and the gnuplot "
            "script "
            "figures/sweep.gp draws it again as a PDF.",
        CAU_FLAGS(flags),
        .exit_codes = "0 success; 64 usage error; 65 DIR has no complete results, or a file cannot "
                      "be written.",
        .run = make};
    return cau_command_run(&command, &(struct request){.risk = SUMMARY_QUORUM_LOST}, args);
}
