#include "analysis/campaign/cmd.h"

#include "analysis/campaign/report.h"
#include "core/cli/flags.h"
#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "core/util/owned.h"

static const char usage[] =
    "usage: caucus campaign report DIR [--risk EVENT]\n"
    "\n"
    "Recommends a policy and explains why. Writes into DIR: campaign.html, summary.csv (one row\n"
    "for each cell), comparison.csv (each policy against the first one, under the same random\n"
    "conditions) and figures/, which has each picture with its data as CSV.\n"
    "\n"
    "  --risk EVENT  the event to avoid above all, which the risk chart shows: quorum_lost (the\n"
    "                default), failed, partially_failed, canceled, refused, node_failed,\n"
    "                left_suspended, not_ended or not_through (the run is aborted)\n"
    "\n"
    "Exit code: 0 done; 64 usage error; 65 DIR has no complete results.\n";

static int wrong(const char *word, const char *what)
{
    cau_say("campaign", "%s: %s", word, what);
    return CAU_EXIT_USAGE;
}

/* Without gnuplot it writes all but the pictures. */
static int write_report(struct report *report, char **reterr_why)
{
    CAU_OWNED char *missing = NULL;
    int rc = report_tables(report, reterr_why);
    if (rc == 0) {
        rc = report_figures(report, "gnuplot", reterr_why);
    }
    if (rc < 0) {
        return rc;
    }
    if (rc == 0) {
        report_draw_timelines(report, "gnuplot");
    }
    report->missing = missing = *reterr_why;
    *reterr_why = NULL;
    report_check_plan(report);
    rc = report_put(report, "campaign.html", report_write_page, reterr_why);
    if (rc == 0) {
        report_write_text(stdout, report);
    }
    if (rc == 0 && missing != NULL) {
        cau_say("campaign", "%s", missing);
    }
    return rc;
}

static int make(const char *dir, enum summary_event risk)
{
    struct report report;
    char *why = NULL;
    int rc = report_read(&report, dir, risk, &why);
    if (rc == 0) {
        rc = write_report(&report, &why);
    }
    report_done(&report);
    return rc < 0 ? cau_say_why("campaign", why, CAU_EXIT_INPUT) : 0;
}

struct request {
    const char *dir;
    int risk;
};

static int take_risk(void *into, const struct cau_flag *flag, const char *text)
{
    struct request *request = into;
    for (request->risk = 0; request->risk < SUMMARY_EVENTS; request->risk++) {
        if (strcmp(summary_event_words[request->risk], text) == 0) {
            return 0;
        }
    }
    return wrong(flag->name, "must be an event; see --help");
}

static int take_dir(void *into, const char *word)
{
    struct request *request = into;
    if (request->dir != NULL) {
        return wrong(word, "only one directory can be given");
    }
    request->dir = word;
    return 0;
}

int campaign_cmd_report(int argc, char **argv)
{
    static const struct cau_flag list[] = {
        {"--risk", "EVENT", "what counts as risk", CAU_FLAG_CALL, .take = take_risk},
    };
    static const struct cau_flags flags = {
        .command = "campaign report", .list = list, .count = 1, .word = take_dir};
    struct request request = {.risk = SUMMARY_QUORUM_LOST};
    (void)argc;
    int code = cau_flags_read(&flags, &request, argv + 2);
    if (code == CAU_FLAGS_HELP) {
        fputs(usage, stdout);
        return 0;
    }
    if (code != 0) {
        return code;
    }
    return request.dir == NULL ? wrong("DIR", "must be given")
                               : make(request.dir, (enum summary_event)request.risk);
}
