/* core/driver/report: the account of a run, from its records. */
#include "core/driver/report/account.h"
#include "core/driver/report/report.h"
#include "core/driver/report/summary.h"
#include "tests/lib/unit.h"

#include <stdarg.h>

static struct cau_text records;

/* Appends a record, written with ' for ". */
__attribute__((format(printf, 2, 3))) static void add(const char *type, const char *format, ...)
{
    size_t start = records.size;
    va_list args;
    cau_text_printf(&records, "{'Type':'%s','Timestamp':'2030-01-01T00:10:00.000Z',", type);
    va_start(args, format);
    cau_text_vprintf(&records, format, args);
    va_end(args);
    cau_text_say(&records, "}\n");
    for (char *at = records.data + start; (at = strchr(at, '\'')) != NULL;) {
        *at = '"';
    }
}

static char *format_error(const char *key, enum cau_reason why, const char *node)
{
    if (why == CAU_WHY_NONE) {
        return xasprintf("'%s':null", key);
    }
    const char *hint = cau_reason_hint((int)why);
    bool has_hint = *hint != '\0' && strchr(hint, '\'') == NULL;
    return xasprintf("'%s':{'FullyQualifiedErrorId':'%s','Message':'it broke%s%s','Node':'%s'}",
                     key, cau_word_reason((uint8_t)why), has_hint ? "; " : "", has_hint ? hint : "",
                     node);
}

static void add_coordinator(void)
{
    add("ActivityIdMap", "'RunId':'R'");
}

static void begin(void)
{
    cau_text_clear(&records);
    add_coordinator();
}

static void add_result(const char *node, const char *status, enum cau_reason why, const char *more)
{
    CAU_OWNED char *error = format_error("ErrorRecordData", why, "");
    add("NodeResult", "'Node':'%s','Status':'%s',%s%s", node, status, error, more);
}

static void add_conditions(const char *node, const char *conditions)
{
    add("NodeStatusNotification", "'Node':'%s','Status':'Failed','Conditions':[%s]", node,
        conditions);
}

static void add_end(const char *status, enum cau_reason why, enum cau_reason cause,
                    const char *node)
{
    CAU_OWNED char *error = format_error("ErrorRecordData", why, "");
    CAU_OWNED char *first = format_error("FirstCause", cause, node);
    add("ClusterResult", "'RunId':'R','Status':'%s',%s,%s,'Notes':[]", status, error, first);
}

static char *fold(const struct cau_status_run *status, const char *services)
{
    const struct cau_findings findings = {.status = status};
    char *report, *why;
    CU_ASSERT_EQUAL_FATAL(cau_report_fold_findings(records.data, records.size, services, NULL,
                                                   status != NULL ? &findings : NULL, &report,
                                                   &why),
                          0);
    return report;
}

/* With `status` NULL, the report is one of an earlier version. */
static void check_account(const struct cau_status_run *status, const char *services,
                          const char *expected)
{
    CAU_OWNED char *text = fold(status, services), *printed = NULL;
    CAU_REPORT report;
    CAU_ITEMS items;
    size_t size;
    CU_ASSERT_TRUE(cau_report_parse(&report, text));
    cau_items_of_run(&items, &report, NULL, NULL);
    FILE *file = open_memstream(&printed, &size);
    cau_account_print(file, &items, CAU_ACCOUNT_LABELS);
    fclose(file);
    if (!streq(printed, expected)) {
        printf("expected:\n%sprinted:\n%s", expected, printed);
        CU_FAIL("the account differs");
    }
}

static const struct cau_status_run succeeded = {.status = CAU_STATUS_SUCCEEDED, .touched = true};
static const struct cau_status_run failed = {.status = CAU_STATUS_FAILED, .touched = true};

#define UPDATED ",'NumberOfSucceededUpdates':1,'Restarts':1"

static void test_unknown_is_not_healthy(void)
{
    begin();
    add_result("n1", "Succeeded", CAU_WHY_NONE, UPDATED);
    add_end("Succeeded", CAU_WHY_NONE, CAU_WHY_NONE, "");
    check_account(&succeeded, NULL, "Now       all nodes are in service\n");

    const char *unknown = "Now       unknown: the run did not look at the cluster at its end\n"
                          "Next      `caucus status CLUSTER` shows how the cluster stands\n";
    check_account(NULL, NULL, unknown);
    struct cau_status_run blind = succeeded;
    blind.notes = CAU_NOTE_NOT_OBSERVED;
    check_account(&blind, NULL, unknown);
    struct cau_status_run superseded = succeeded;
    superseded.why = CAU_WHY_CONTINUED_ELSEWHERE;
    check_account(&superseded, NULL, unknown);
    superseded.why = CAU_WHY_LOCK_UNAVAILABLE; /* its records may all be a predecessor's */
    check_account(&superseded, NULL, unknown);
}

static void test_lost_site(void)
{
    begin();
    add_result("s1", "Succeeded", CAU_WHY_NONE, UPDATED);
    add_result("s2", "Failed", CAU_WHY_NODE_LOST, "");
    add_result("n1", "Failed", CAU_WHY_QUORUM_WOULD_BE_LOST, "");
    add_result("n2", "Failed", CAU_WHY_QUORUM_WOULD_BE_LOST, "");
    add_conditions("s1", "'Down','Unreachable'");
    add_conditions("s2", "'Down','OfALaterVersion'");
    add_end("Failed", CAU_WHY_MAX_FAILED_NODES_EXCEEDED, CAU_WHY_NODE_LOST, "s2");
    check_account(
        &failed,
        "{\"Timestamp\":\"2030-01-01T00:00:00Z\",\"Service\":\"db\",\"State\":\"Redundant\"}\n"
        "{\"Timestamp\":\"2030-01-01T00:05:00Z\",\"Service\":\"db\",\"State\":\"Up\"}\n"
        "{\"Timestamp\":\"2030-01-01T00:05:00Z\",\"Service\":\"ip\",\"State\":\"Up\"}\n"
        "{\"Timestamp\":\"2030-01-01T00:05:00Z\",\"Service\":\"vm\",\"State\":\"Down\"}\n"
        "{\"Timestamp\":\"2030-01-01T00:20:00Z\",\"Service\":\"vm\",\"State\":\"Up\"}\n",
        "Cause     s1 and s2 were lost\n"
        "Cause     s2: it broke (NodeLost)\n"
        "Now       s1 and s2 are down\n"
        "Now       service vm is down\n"
        "Now       service db has no spare copy\n"
        "Now       n1 and n2 are in service, and were not changed\n"
        "Next      bring back s1 and s2; the console shows why a node is down\n"
        "Next      `crm_mon -1rf` on a node shows what keeps vm down\n"
        "Next      after that, `caucus continue CLUSTER` does what remains\n");

    CAU_OWNED char *report = fold(&failed, NULL), *summary = NULL;
    size_t size;
    FILE *file = open_memstream(&summary, &size);
    CU_ASSERT_EQUAL(cau_summary_print_within(file, report, NULL, NULL, UINT32_MAX), 0);
    fclose(file);
    CU_ASSERT_PTR_NOT_NULL(strstr(summary, "\nBecause   MaxFailedNodesExceeded: "));
    CU_ASSERT_PTR_NULL(strstr(summary, "repair"));
}

static void test_other_conditions(void)
{
    begin();
    add_result("n1", "PartiallyFailed", CAU_WHY_OLD_KERNEL, UPDATED);
    add_result("n3", "Failed", CAU_WHY_OFFLINE_AT_START, "");
    add_conditions("n1", "'OldKernel'");
    add_conditions("n2", "'Standby'");
    add_conditions("n3", "'ShutDown','Unreachable'");
    add_conditions("n4", "'Unreachable'");
    add_end("Failed", CAU_WHY_NONE, CAU_WHY_OLD_KERNEL, "n1");
    check_account(
        &failed, NULL,
        "Cause     n1: it broke (OldKernel)\n"
        "Now       n3 is shut down\n"
        "Now       n4 does not answer\n"
        "Now       n2 is in an administrator's standby\n"
        "Now       n1 runs its old kernel\n"
        "Next      check the network, login and firewall of n4\n"
        "Next      on n1, repair or remove the newest kernel, or correct the boot loader's "
        "default\n"
        "Next      start n3 again: the machine if it is off, and the cluster software\n"
        "Next      after that, `caucus continue CLUSTER` does what remains\n");
}

static void test_maintenance_mode(void)
{
    begin();
    add_result("n1", "PartiallyFailed", CAU_WHY_RESTART_PENDING, UPDATED);
    add_conditions("n1", "'Maintenance'");
    add_end("PartiallyFailed", CAU_WHY_NONE, CAU_WHY_RESTART_PENDING, "n1");
    check_account(&failed, NULL,
                  "Cause     n1: it broke (RestartPending)\n"
                  "Now       n1 is in maintenance mode\n"
                  "Next      wait until n1 can leave maintenance mode, and end it\n"
                  "Next      after that, `caucus continue CLUSTER` does what remains\n");
}

static void test_no_quorum(void)
{
    begin();
    add_result("n1", "Canceled", CAU_WHY_QUORUM_LOST, "");
    add("ClusterResult", "'RunId':'R','Status':'Failed','Notes':[{'Id':'NoQuorum'}]");
    check_account(&failed, NULL,
                  "Now       the cluster has no quorum\n"
                  "Now       n1 was not changed\n"
                  "Next      `caucus check CLUSTER` shows which votes are missing\n"
                  "Next      after that, `caucus continue CLUSTER` does what remains\n");
}

static void test_crash_and_return(void)
{
    begin();
    add_result("n1", "PartiallyFailed", CAU_WHY_NODE_CRASHED, UPDATED);
    add_result("n2", "Succeeded", CAU_WHY_NONE, UPDATED);
    add_end("Failed", CAU_WHY_NONE, CAU_WHY_NODE_CRASHED, "n1");
    check_account(&failed, NULL,
                  "Cause     n1: it broke (NodeCrashed)\n"
                  "Now       all nodes are in service\n"
                  "Next      find out why n1 went down, in the journal of the previous boot\n");
}

static void check_crashed(void)
{
    CAU_OWNED char *text = fold(NULL, NULL);
    CAU_REPORT report;
    cau_report_parse(&report, text);
    const struct cau_node_result *node = cau_report_node(&report, "n1");
    CU_ASSERT_STRING_EQUAL(node->status, "Failed");
    CU_ASSERT_STRING_EQUAL(node->error.id, "NodeCrashed");
    CU_ASSERT_EQUAL(node->restarts, 1);
    CU_ASSERT_EQUAL(node->conditions, 0);
}

static void test_revised_results(void)
{
    /* A successor neither takes the revision back, nor keeps its predecessor's closing look. */
    begin();
    add_result("n1", "Succeeded", CAU_WHY_NONE, UPDATED);
    add_result("n1", "Failed", CAU_WHY_NODE_CRASHED, UPDATED ",'Revised':true");
    check_crashed();
    add_conditions("n1", "'Down'");
    add_coordinator();
    add_result("n1", "Succeeded", CAU_WHY_NONE, ",'DetailsMissing':true");
    check_crashed();

    /* It revises the result itself, or repeats a revision whose record was lost. */
    const char *const later[] = {",'DetailsMissing':true,'Revised':true", ",'DetailsMissing':true"};
    for (size_t i = 0; i < COUNT(later); i++) {
        begin();
        add_result("n1", "Succeeded", CAU_WHY_NONE, UPDATED);
        add_coordinator();
        add_result("n1", "Failed", CAU_WHY_NODE_CRASHED, later[i]);
        check_crashed();
    }
}

static void test_earlier_version(void)
{
    begin();
    add_result("n1", "Failed", CAU_WHY_REBOOT_TIMEOUT, ",'LeftSuspended':true");
    add_end("Failed", CAU_WHY_MAX_FAILED_NODES_EXCEEDED, CAU_WHY_NONE, "");
    check_account(
        NULL, NULL,
        "Cause     n1: it broke (RebootTimeout)\n"
        "Now       n1 is in standby for the update\n"
        "Now       that was the last known state: the run did not look at the cluster at its end\n"
        "Next      n1: check the console\n"
        "Next      `caucus status CLUSTER` shows how the cluster stands\n");
}

/* One step can be for several nodes, where "its" would have nothing to refer to. */
static void test_step_for_several_nodes(void)
{
    begin();
    add_result("n1", "Failed", CAU_WHY_REBOOT_TIMEOUT, "");
    add_result("n2", "Failed", CAU_WHY_REBOOT_TIMEOUT, "");
    add_result("n3", "Failed", CAU_WHY_WOULD_NOT_RETURN, "");
    add_result("n4", "Failed", CAU_WHY_WOULD_NOT_RETURN, "");
    add_end("Failed", CAU_WHY_NONE, CAU_WHY_NONE, "");
    check_account(NULL, NULL,
                  "Cause     n1: it broke (RebootTimeout)\n"
                  "Now       unknown: the run did not look at the cluster at its end\n"
                  "Next      n1 and n2: check the console\n"
                  "Next      n3 and n4: correct corosync.conf or fstab\n"
                  "Next      `caucus status CLUSTER` shows how the cluster stands\n");
    CU_ASSERT_PTR_NULL(strstr(cau_reason_hint(CAU_WHY_SERVICE_NOT_RECOVERED), " its "));
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"a cluster that was not seen is not called healthy", test_unknown_is_not_healthy},
        {"a lost site comes first, and healthy nodes need no repair", test_lost_site},
        {"other conditions", test_other_conditions},
        {"maintenance mode must end before another run", test_maintenance_mode},
        {"without quorum no node is in service", test_no_quorum},
        {"no run is advised when nothing remains", test_crash_and_return},
        {"revised results win", test_revised_results},
        {"a report of an earlier version", test_earlier_version},
        {"a step fits several nodes", test_step_for_several_nodes},
    };
    cau_text_init(&records);
    int code = UNIT_MAIN("account", tests);
    cau_text_done(&records);
    return code;
}
