/* From the changes of services and a run's records to the report's outages and their causes. */
#include "core/driver/report/downtime.h"
#include "core/driver/report/model.h"
#include "core/driver/report/report.h"
#include "core/driver/report/summary.h"
#include "core/driver/times.h"
#include "core/util/json.h"
#include "core/util/owned.h"
#include "tests/lib/unit.h"

#define T0 INT64_C(1893456000000)

enum { IGNORED, DOWN, UP, REDUNDANT };

static const char *const node_names[] = {"n1", "n2"};
static const struct cau_names names = {.cluster = "prod", .nodes = node_names, .node_count = 2};
static struct cau_sink_memory records, changes;
static bool may_stop;
static const char *forecast;

/* ---- writing a run; times are seconds ---- */

static void record(int at, struct cau_record what)
{
    what.at = T0 + at * INT64_C(1000);
    CU_ASSERT_EQUAL(cau_record_write(&records.sink, &what, &names), 0);
}

static void lock(int at)
{
    record(at, (struct cau_record){.type = CAU_REC_ACTIVITY_ID_MAP});
}

static void state(int at, uint8_t node_state, uint8_t why)
{
    record(at, (struct cau_record){.type = CAU_REC_NODE_STATUS, .state = node_state, .why = why});
}

static void end(int at)
{
    record(at, (struct cau_record){.type = CAU_REC_CLUSTER_RESULT, .status = CAU_STATUS_SUCCEEDED});
}

/* n1 is drained from 100 to 120, and resumes from 200 to 220. */
static void turn(void)
{
    state(100, CAU_NODE_SUSPENDING, CAU_WHY_NONE);
    state(120, CAU_NODE_INSTALLING, CAU_WHY_NONE);
    state(150, CAU_NODE_RESTARTING, CAU_WHY_NONE);
    state(200, CAU_NODE_RESUMING, CAU_WHY_NONE);
    record(220, (struct cau_record){.type = CAU_REC_NODE_RESULT, .status = CAU_STATUS_SUCCEEDED});
}

static void change_of(const char *service, int at, uint8_t to, const char *node, bool failed)
{
    const struct cau_service_change what = {.at = T0 + at * INT64_C(1000),
                                            .service = service,
                                            .node = node,
                                            .state = to,
                                            .failed = failed,
                                            .may_stop = may_stop};
    CU_ASSERT_EQUAL(cau_service_change_write(&changes.sink, &what), 0);
}

static void change(int at, uint8_t to, const char *node)
{
    change_of("db", at, to, node, false);
}

static void begin(void)
{
    cau_sink_memory_init(&records);
    cau_sink_memory_init(&changes);
    may_stop = false;
    forecast = NULL;
    lock(10);
}

static char *fold(void)
{
    char *report = NULL, *why = NULL;
    CU_ASSERT_EQUAL(cau_report_fold_findings(records.data, records.size, changes.data, forecast,
                                             NULL, &report, &why),
                    0);
    cau_sink_memory_done(&records);
    cau_sink_memory_done(&changes);
    return report;
}

/* "Drain 5, down 5, no spare 100", and "!" if it was unexpected. */
static void expect(const char *expected)
{
    CAU_OWNED char *report = fold();
    CAU_REPORT parsed;
    CAU_TEXT(text);
    const cJSON *outage;
    cau_report_parse(&parsed, report);
    const struct cau_downtime downtime = parsed.downtime;
    CU_ASSERT_FATAL(downtime.count > 0 && strcmp(downtime.services->name, "db") == 0);
    const struct cau_service_result *db = downtime.services;
    cJSON_ArrayForEach(outage, json_get(db->json, "Outages"))
    {
        cau_msec ms = 0;
        CU_ASSERT_TRUE(cau_parse_duration(json_get_string(outage, "Duration", ""), &ms));
        cau_text_printf(&text, "%s %d, ", json_get_string(outage, "Cause", ""), (int)(ms / 1000));
    }
    cau_text_printf(&text, "down %d", (int)(db->down_ms / 1000));
    if (db->no_spare_ms != CAU_NO_DURATION) {
        cau_text_printf(&text, ", no spare %d", (int)(db->no_spare_ms / 1000));
    }
    cau_text_say(&text, db->message != NULL ? "!" : "");
    if (strcmp(text.data, expected) != 0) {
        fprintf(stderr, "is \"%s\", should be \"%s\"\n", text.data, expected);
    }
    CU_ASSERT_STRING_EQUAL(text.data, expected);
}

/* ---- tests ---- */

static void causes(void)
{
    static const struct {
        int from, to; /* to 0: it stays down */
        bool failed, may_stop;
        const char *expected;
    } cases[] = {
        {102, 107, false, false, "Drain 5, down 5"},
        {99, 107, false, false, "Drain 8, down 8"}, /* whole seconds of another clock */
        {202, 207, false, false, "Failback 5, down 5"},
        {102, 107, true, false, "Failure 5, down 5!"},
        {102, 205, false, false, "NotMoved 103, down 103!"},
        {50, 55, false, false, "Other 5, down 5!"},
        {130, 135, false, false, "Other 5, down 5!"},
        {202, 0, false, false, "NotMoved 98, down 98!"},
        {102, 205, false, true, "MayStop 103, down 103"},
        {155, 205, true, true, "MayStop 50, down 50"}, /* restarted without a drain */
        {50, 55, true, true, "Failure 5, down 5!"},
        {102, 0, false, true, "NotMoved 198, down 198!"},
        {310, 320, true, false, "down 0"}, /* after the run */
        {5, 50, true, false, "down 0"},    /* broken before it */
        {102, 102, false, false, "down 0"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        begin();
        turn();
        end(300);
        may_stop = cases[i].may_stop;
        change(0, UP, "n1");
        change_of("db", cases[i].from, DOWN, NULL, cases[i].failed);
        if (cases[i].to != 0) {
            change(cases[i].to, UP, "n2");
        }
        expect(cases[i].expected);
    }
}

static void spare_copies(void)
{
    begin();
    turn();
    end(300);
    change(0, REDUNDANT, "n1");
    change(102, DOWN, "n1");
    change(107, UP, "n2");
    change(210, REDUNDANT, "n2");
    change(250, IGNORED, NULL); /* stopped by an administrator */
    change(260, DOWN, NULL);
    expect("Drain 5, down 5, no spare 108");

    begin(); /* the run restores the spare */
    turn();
    end(300);
    change(0, UP, "n2");
    change(210, REDUNDANT, "n2");
    expect("down 0, no spare 200");
}

static void floating_address(void)
{
    static const struct {
        int at;
        uint8_t state;
    } address[] = {{0, UP}, {104, DOWN}, {110, UP}};
    begin();
    turn();
    end(300);
    change(0, REDUNDANT, "n1");
    change(102, DOWN, "n1");
    change(107, UP, "n2");
    for (size_t i = 0; i < 3; i++) {
        const struct cau_service_change what = {.at = T0 + address[i].at * INT64_C(1000),
                                                .service = "ip",
                                                .address_of = "db",
                                                .state = address[i].state};
        CU_ASSERT_EQUAL(cau_service_change_write(&changes.sink, &what), 0);
    }
    expect("Drain 8, down 8, no spare 198");
}

static void address_follows_late(void)
{
    const struct cau_service_change address[] = {
        {.at = T0, .state = UP, .node = "n1"},
        {.at = T0 + 110000, .state = DOWN, .node = "n1"},
        {.at = T0 + 111000, .state = UP, .node = "n2"},
    };
    begin();
    turn();
    end(300);
    change(0, REDUNDANT, "n1");
    change(102, DOWN, "n1");
    change(107, UP, "n2");
    for (size_t i = 0; i < COUNT(address); i++) {
        struct cau_service_change what = address[i];
        what.service = "ip";
        what.address_of = "db";
        CU_ASSERT_EQUAL(cau_service_change_write(&changes.sink, &what), 0);
    }
    expect("Drain 9, down 9, no spare 198");
}

/* What happens between two windows is not the run's, even where it is known. */
static void rests(void)
{
    begin();
    state(20, CAU_NODE_WAITING, CAU_WHY_WINDOW_CLOSED);
    lock(90);
    turn();
    end(300);
    change(0, REDUNDANT, "n1");
    change(15, UP, "n1");
    change_of("db", 30, DOWN, "n1", true);
    change(40, UP, "n1");
    change(95, REDUNDANT, "n1");
    expect("down 0, no spare 10");
}

/* The dead coordinator's record of the drain never reached the nodes, and lines come in any order.
 */
static void takeover(void)
{
    begin();
    state(20, CAU_NODE_WAITING, CAU_WHY_NONE);
    lock(400);
    end(500);
    change(107, UP, "n2");
    change(0, REDUNDANT, "n1");
    change(102, DOWN, "n1");
    change(450, REDUNDANT, "n2");
    expect("Drain 5, down 5, no spare 348");
}

static void forecasts(void)
{
    const struct cau_service_result slow = {.forecast_ms = 1392000};
    CU_ASSERT_STRING_EQUAL(cau_downtime_forecast(&slow, (char[CAU_FORECAST_MAX]){0}), "23m");
    static const struct {
        const char *most, *expected;
    } cases[] = {{"2", "Failback 35, down 35!"},
                 {"3", "Failback 35, down 35"},
                 {"null", "Failback 35, down 35"}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        CAU_OWNED char *text = xasprintf(
            "{\"Services\":[{\"Name\":\"db\",\"DownSeconds\":1,\"DownSecondsAtMost\":%s}]}",
            cases[i].most);
        begin();
        turn();
        end(300);
        forecast = text;
        change(0, UP, "n1");
        change(202, DOWN, "n1");
        change(237, UP, "n2");
        expect(cases[i].expected);
    }
}

static void damaged_lines(void)
{
    static const char junk[] =
        "[]\n\n{\"Service\":\"x\"}\nnot JSON\n"
        "{\"Timestamp\":\"2030-01-01T00:00:50Z\",\"Service\":\"db\",\"State\":\"New\"}\n";
    begin();
    end(300);
    forecast = "{\"Services\": 7";
    change(0, UP, "n1");
    changes.sink.write(&changes.sink, junk, strlen(junk));
    change(60, DOWN, "n1");
    *strrchr(changes.data, '\n') = '\0'; /* torn */
    expect("down 0");
}

static void summary_stays_short(void)
{
    char *text = NULL;
    size_t size = 0, lines = 0;
    begin();
    turn();
    end(300);
    forecast = "{\"Services\":[{\"Name\":\"s7\",\"DownSeconds\":2,\"DownSecondsAtMost\":210,"
               "\"Unknown\":true}]}";
    for (int i = 0; i < 500; i++) {
        CAU_OWNED char *name = xasprintf("s%d", i);
        change_of(name, 0, UP, "n1", false);
        change_of(name, 102, DOWN, "n1", i == 7);
        change_of(name, i == 7 ? 103 : 105, UP, "n2", false);
    }
    CAU_OWNED char *report = fold();
    FILE *file = open_memstream(&text, &size);
    CU_ASSERT_EQUAL(cau_summary_print_within(file, report, NULL, NULL, UINT32_MAX), 0);
    fclose(file);
    for (size_t i = 0; i < size; i++) {
        lines += text[i] == '\n';
    }
    CU_ASSERT_TRUE(lines < 25);
    CU_ASSERT_PTR_NOT_NULL(strstr(text, "\nWARNING   service s7 was down unexpectedly (1s"));
    CU_ASSERT_PTR_NOT_NULL(strstr(text, "unknown, at most 3m30s  UNEXPECTED\n"));
    CU_ASSERT_PTR_NOT_NULL(strstr(text, "and 492 more, down for at most 3s each\n"));
    free(text);
}

static void anomalies(void)
{
    static const struct {
        int from;
        uint8_t on_down, on_up;
        const char *message;
    } cases[] = {
        {105, CAU_ANOMALY_TOO_FEW, CAU_ANOMALY_NONE, "fewer instances"},
        {205, CAU_ANOMALY_SECOND_COPY, CAU_ANOMALY_NONE, "second copy"},
        {205, CAU_ANOMALY_NONE, CAU_ANOMALY_PROMOTION, "was promoted"},
    };
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        begin();
        turn();
        end(300);
        change(0, UP, "n2");
        struct cau_service_change line = {.at = T0 + cases[i].from * INT64_C(1000),
                                          .service = "db",
                                          .state = DOWN,
                                          .anomaly = cases[i].on_down};
        cau_service_change_write(&changes.sink, &line);
        line.at = T0 + 210000;
        line.state = UP;
        line.anomaly = cases[i].on_up;
        cau_service_change_write(&changes.sink, &line);
        CAU_OWNED char *report = fold();
        CU_ASSERT_PTR_NOT_NULL(strstr(report, cases[i].message));
        CU_ASSERT_PTR_NOT_NULL(strstr(report, "\"Other\""));
    }
}

/* A real run logs its first states after it has begun. A service that appears later is new. */
static void down_at_start(void)
{
    static const struct {
        int log_start, first_seen;
        bool expected;
    } cases[] = {{0, 5, true}, {10, 10, true}, {13, 13, true}, {13, 40, false}};
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        begin();
        end(300);
        change_of("web", cases[i].log_start, UP, "n1", false);
        change(cases[i].first_seen, DOWN, NULL);
        change(50, UP, "n2");
        CAU_OWNED char *report = fold();
        CAU_REPORT parsed;
        cau_report_parse(&parsed, report);
        CU_ASSERT_EQUAL(parsed.downtime.down_at_start, cases[i].expected);
        CU_ASSERT_EQUAL(parsed.downtime.affected, 0);
    }
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"causes of outages", causes},
        {"spare copies", spare_copies},
        {"a floating address", floating_address},
        {"anomalies", anomalies},
        {"rests", rests},
        {"down at the start", down_at_start},
        {"an address that follows late", address_follows_late},
        {"a take-over", takeover},
        {"against the forecast", forecasts},
        {"damaged lines", damaged_lines},
        {"the summary stays short", summary_stays_short},
    };
    return UNIT_MAIN("downtime", tests);
}
