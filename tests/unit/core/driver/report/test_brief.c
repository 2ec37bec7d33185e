/* The short summary, for reports that only a real cluster or a later version writes. */
#include "core/cli/last_screen.h"
#include "core/driver/report/groups.h"
#include "core/driver/report/summary.h"
#include "tests/lib/unit.h"

#define FAILED  "'Status':'Failed','Observed':true,"
#define UPDATED "'NumberOfSucceededUpdates':1,"
#define RISK    "'Risks':[{'Service':'db','Message':'db is at risk'}],'Services':[{'Name':'db'}],"

/* JSON is written here with ' for ". */
static char *requote(char *text)
{
    for (char *at = text; (at = strchr(at, '\'')) != NULL;) {
        *at = '"';
    }
    return text;
}

static cJSON *parse(const char *text)
{
    CAU_OWNED char *json = requote(xstrdup(text));
    return xcheck(cJSON_Parse(json));
}

static char *format_screen(const char *result, const char *context)
{
    CAU_OWNED char *report = requote(xasprintf("{'ClusterResult':{%s}}", result));
    JSON_OWNED *tree = parse(context);
    return cau_last_screen_format(&(struct cau_last_screen){report, NULL, tree, "here"}, 80);
}

static char *format_long(const char *result)
{
    CAU_OWNED char *report = requote(xasprintf("{'ClusterResult':{%s}}", result));
    char *text;
    size_t size;
    FILE *file = open_memstream(&text, &size);
    CU_ASSERT_EQUAL(cau_summary_print_within(file, report, NULL, NULL, UINT32_MAX), 0);
    fclose(file);
    return text;
}

/* Frees the text. The lists are separated by bars. */
static void check(char *text, const char *wanted, const char *unwanted)
{
    STRV phrases = {0};
    strv_split(&phrases, wanted, "|");
    uint32_t wanted_count = phrases.count;
    strv_split(&phrases, unwanted, "|");
    for (uint32_t i = 0; i < phrases.count; i++) {
        bool right = (strstr(text, phrases.list[i]) != NULL) == (i < wanted_count);
        if (!right) {
            printf("wrong about \"%s\":\n%s", phrases.list[i], text);
        }
        CU_ASSERT_TRUE(right);
    }
    free(text);
}

static void test_names(void)
{
    static const char *const rows[][2] = {
        {"n10 n9 n8 n6", "n6 and n8 to n10"},
        {"n1 n2 n4", "n1, n2 and n4"},
        {"db08.dc1 db09.dc1 db10.dc1", "db08.dc1 to db10.dc1"},
        {"r1n1 r1n2 r3n1", "r1n1, r1n2 and r3n1"},
        {"oak elm ash", "site a and ash"},
        {"oak ash", "ash and oak"},
    };
    JSON_OWNED *context = parse("{'Sites':{'oak':'a','elm':'a','ash':'b'}}");
    for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
        STRV nodes = {0};
        strv_split(&nodes, rows[i][0], " ");
        CAU_OWNED char *text = cau_join_nodes(&nodes, context);
        CU_ASSERT_STRING_EQUAL(text, rows[i][1]);
    }
}

static void test_marks(void)
{
    const char *run = FAILED "'NodeResults':[{'Node':'n1','Status':'Canceled'," UPDATED
                             "'Conditions':['Marked']}]";
    check(format_screen(run, "{'Marks':[{'Node':'n1','Reason':'Unchecked','Suspects':['a=2']}]}"),
          "to be checked|nothing points to a bad update", "suspect");
    check(format_screen(run, "{'Marks':[{'Node':'n1','Reason':'NodeCrashed','Suspects':['a=2']}]}"),
          "suspects and leaves out a=2", "to be checked|nothing points");
    check(format_screen(run, "{'Marks':7,'Sites':[1]}"), "marked",
          "suspect|to be checked|nothing points");
}

static void test_overflow_keeps_warnings(void)
{
    CAU_TEXT(run);
    cau_text_say(&run, FAILED RISK "'Notes':[{'Id':'WarnAfter','Message':'it was slow'}");
    for (int i = 1; i <= 25; i++) {
        cau_text_printf(&run, ",{'Id':'OfALaterVersion','Message':'warning %d'}", i);
    }
    cau_text_say(&run, "],'NodeResults':[{'Node':'n1','Status':'Succeeded',"
                       "'LeftOut':[{'Kind':'held','Message':'tls is held'}]}]");
    check(format_screen(run.data, "{}"),
          "warning 1\n|warning 25\n|at risk: the data of db|n1: tls is held|1 more note: here",
          "it was slow|\n\n");
}

static void test_outdated_detail(void)
{
#define CRASHED                                                                                    \
    "'NodeResults':[{'Node':'n1','Status':'Failed'," UPDATED "'ErrorRecordData':{"                 \
    "'FullyQualifiedErrorId':'NodeCrashed','Message':'it crashed','Detail':'repair that'}}]"
    check(format_screen(FAILED CRASHED, "{}"), "it crashed", "repair that|nothing points");
    check(format_long(FAILED CRASHED), "it crashed", "repair that");
    check(format_screen(FAILED "'ServicesWithoutSpare':['db']," CRASHED, "{}"), "repair that", "");
}

static void test_each_risk_is_given_once(void)
{
#define RISKS                                                                                      \
    "'Risks':[{'Service':'db','Message':'db is unmeasured'},"                                      \
    "{'Service':'mq','Message':'mq is unmeasured'},{'Node':'n1','Message':'n1: no check'},"        \
    "{'Node':'n2','Message':'n2: no check'}],'NodeResults':[{'Node':'n1','Status':'Canceled'}]"
    check(format_screen(FAILED RISKS, "{}"), "data of db and mq|n1 and n2: no check", "unmeasured");
    check(format_long(FAILED RISKS), "db is unmeasured|n1 and n2: no check", "data of db");
}

static void test_untouched_cluster_lost_no_data(void)
{
    check(format_long(FAILED RISK "'NodeResults':[{'Node':'n1','Status':'Canceled'}]"), "At risk",
          "lost data");
    check(format_long(FAILED RISK "'NodeResults':[{'Node':'n1'," UPDATED "'Status':'Canceled'}]"),
          "lost data", "");
}

#define NODE(reason, message, more)                                                                \
    "'NodeResults':[{'Node':'n1','Status':'Failed'," UPDATED more "'ErrorRecordData':{"            \
    "'FullyQualifiedErrorId':'" reason "','Message':'" message "'}}"
#define SIMULATED    "{'Simulation':{}}"
#define BAD(symptom) "{'Simulation':{'BadUpdates':['it is bad'],'Symptoms':['" symptom "']}}"

static void test_blame(void)
{
    const char *run = FAILED NODE("UpdateFailed", "it failed", "") "]";
    check(format_screen(run, "{}"), "package may be to blame|what the installer reports", "");
    check(format_screen(run, SIMULATED), "not the package", "exclude");
    check(format_screen(run, BAD("UpdateFailed")), "is the likely cause|exclude the update", "");
    check(format_screen(run, BAD("NodeCrashed")), "is not the likely cause", "exclude");
    check(format_screen(FAILED CRASHED, "{}"), "cannot be ruled out", "");
}

static void test_advice(void)
{
    static const char *const rows[][3] = {
        {FAILED NODE("SuspendTimeout", "degraded", "") "]", "repair the storage", ""},
        {FAILED NODE("PostScriptFailed", "failed", "") "]", "fix the post-update script", ""},
        {FAILED NODE("NotNow", "not now; it is retried until not_now_limit", "") "]", "see why",
         "retried"},
        {FAILED NODE("RebootTimeout", "late", "") "]", "back by now", ""},
        {FAILED NODE("RebootTimeout", "late", "'Conditions':['Down'],") "]", "late", "back by now"},
        {FAILED NODE("ClusterMaintenance", "on; run again when that maintenance is over",
                     "'Conditions':['Maintenance'],") "]",
         "until the cluster can leave", "is over"},
        {FAILED NODE("RoleFixed", "fixed; let the cluster manage it, or exclude the node",
                     "") "],'Notes':[{'Id':'SingleNode'}]",
         "manage the service", "exclude"},
        {FAILED CRASHED ",'Notes':[{'Id':'LaggingPromoted'}]",
         "copy the data of the former primary", ""},
        {FAILED "'ServicesDown':['db']," NODE("QuorumWouldBeLost", "votes",
                                              "") ",{'Node':'n2','Conditions':['ShutDown']}]",
         "cluster: start n2 again; restore or add votes for quorum; get the", ""},
    };
    for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
        check(format_screen(rows[i][0], SIMULATED), rows[i][1], rows[i][2]);
    }
}

#define STEP(id) "{'Id':'" id "','Message':'stored " id "'}"

/* A real run stores its steps for the marks. An earlier version stored only their text. */
static void test_stored_steps(void)
{
    check(format_long(FAILED CRASHED ",'Notes':[{'Id':'LaggingPromoted'}],'MarkSteps':[" STEP(
              "AfterRepair") "," STEP("RollBack") "]"),
          "with the new primary's\nNext      find out why|stored RollBack\nNext      stored "
          "AfterRepair\n",
          "what remains");
    check(format_long(FAILED CRASHED ",'MarkAdvice':['first this','then that']"),
          "Next      first this\nNext      then that\n", "what remains");
}

#define LOST_IN(state)                                                                             \
    FAILED NODE("NodeLost", "lost", "'TimingBreakdownUTC':[{'State':'" state "'}],") "]"

static void test_run_again_only_if_work_remains(void)
{
    check(format_screen(LOST_IN("Succeeded"), SIMULATED), "1 of 1|why n1 went down", "run again");
    check(format_screen(LOST_IN("Installing"), SIMULATED), "update unfinished|run again", "");
}

#define OUTAGES(planned)                                                                           \
    FAILED "'Services':[{'Name':'db','Unexpected':true,'DownDuration':'00:00:22.000','Outages':["  \
           "{'Duration':'00:00:06.000','Planned':true,'Ended':true},"                              \
           "{'Duration':'00:00:16.000','Planned':" planned ",'Ended':true}]},"                     \
           "{'Name':'web','DownDuration':'00:00:09.000'}]"

static void test_planned_downtime_is_separate(void)
{
    check(format_screen(OUTAGES("false"), "{}"),
          "unexpected downtime: db 16s|planned downtime: web 9s and db 6s", "");
    check(format_screen(OUTAGES("true"), "{}"), "unexpected downtime: db 22s", "db 6s");
}

#define REFUSED(reason)                                                                            \
    FAILED "'NodeResults':[{'Node':'n1'," UPDATED                                                  \
           "'Status':'Succeeded'},{'Node':'n2','Status':'Failed',"                                 \
           "'ErrorRecordData':{'FullyQualifiedErrorId':'" reason "','Message':'no'}}]"

static void test_no_update_no_suspicion(void)
{
    check(format_screen(REFUSED("ServiceWouldStop"), "{}"), "nothing points", "ruled out");
    check(format_screen(REFUSED("RoleFixed"), "{}"), "nothing points", "ruled out");
    check(format_screen(REFUSED("DrainLostService"), "{}"), "ruled out", "");
    check(format_screen(FAILED NODE("StandbyEnded", "no", "") "]", "{}"), "", "ruled out");
    check(format_screen(FAILED "'FirstCause':{'FullyQualifiedErrorId':'StopRequested'}," NODE(
                            "RestartPending", "no", "") "]",
                        "{}"),
          "", "ruled out");
}

#define RETRIED(name)                                                                              \
    "{'Node':'" name "','Status':'Succeeded','Attempts':3,'TransientInstallErrors':["              \
    "{'FullyQualifiedErrorId':'StageTimeout','Message':'slow; a hint','Attempt':1},"               \
    "{'FullyQualifiedErrorId':'RebootTimeout','Message':'late; a hint','Attempt':2},"              \
    "{'FullyQualifiedErrorId':'Fenced','Message':'no retry','Attempt':3}]}"

static void test_retries(void)
{
    const char *run = "'Status':'Succeeded','NodeResults':[" RETRIED("n1") "," RETRIED("n2") "]";
    check(format_screen(run, "{}"), "n1 and n2: retried because slow (StageTimeout)|because late",
          "a hint|no retry");
    check(format_long(run), "n1, n2: retried because late (RebootTimeout)|because slow",
          "a hint|no retry");
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"ranges and sites", test_names},
        {"only a mark with a cause blames an update", test_marks},
        {"a failed run gets a verdict on its updates", test_blame},
        {"a refused drain or a stop makes no update suspect", test_no_update_no_suspicion},
        {"each reason that a retry overcame gets one line", test_retries},
        {"the advice answers the cause", test_advice},
        {"stored steps take their place in the order", test_stored_steps},
        {"another run is advised only if work remains", test_run_again_only_if_work_remains},
        {"planned outages do not count as unexpected", test_planned_downtime_is_separate},
        {"a full screen keeps every warning", test_overflow_keeps_warnings},
        {"a node that has recovered needs no repair", test_outdated_detail},
        {"each risk is given once", test_each_risk_is_given_once},
        {"a run that touched nothing has lost no data", test_untouched_cluster_lost_no_data},
    };
    return UNIT_MAIN("brief", tests);
}
