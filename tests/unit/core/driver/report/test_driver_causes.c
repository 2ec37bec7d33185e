/* Why something failed, as its node told it: from the records over the report to the page. */
#include "analysis/document.h"
#include "analysis/run.h"
#include "analysis/tables.h"
#include "core/driver/report/report.h"
#include "core/driver/report/summary.h"
#include "tests/lib/unit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define T0 INT64_C(1893456000000)

static void failure(const struct cau_names *self, uint32_t node, uint64_t id,
                    const char **ret_cause, const char **ret_log)
{
    (void)self;
    bool known = node == 0;
    *ret_cause = !known ? "" : id == 0 ? "/boot has 3 MB left" : "dpkg: <no> space in /boot";
    *ret_log = known && id != 0 ? "Unpacking app ...\ndpkg: error" : "";
}

static const char *const node_names[] = {"=n1", "n2"};
static const char *const plugin_names[] = {"apt"};
static const struct cau_names names = {.cluster = "prod",
                                       .nodes = node_names,
                                       .plugins = plugin_names,
                                       .node_count = 2,
                                       .plugin_count = 1,
                                       .failure = failure};

/* The records of a run of two nodes on which one update failed. */
static char *make_records(size_t *ret_size)
{
    static const struct cau_record records[] = {
        {.type = CAU_REC_UPDATE_INSTALL_RESULT, .update = 7, .outcome = CAU_UPDATE_FAILED},
        {.type = CAU_REC_UPDATE_INSTALL_RESULT,
         .node = 1,
         .update = 7,
         .outcome = CAU_UPDATE_FAILED},
        {.type = CAU_REC_NODE_RESULT, .status = CAU_STATUS_FAILED, .why = CAU_WHY_CHECK_FAILED},
        {.type = CAU_REC_NODE_RESULT,
         .node = 1,
         .status = CAU_STATUS_FAILED,
         .why = CAU_WHY_UPDATE_FAILED},
        {.type = CAU_REC_CLUSTER_RESULT,
         .node = CAU_NO_NODE,
         .status = CAU_STATUS_FAILED,
         .notes = CAU_NOTE_QUORUM_LOST},
    };
    struct cau_sink_memory sink;
    cau_sink_memory_init(&sink);
    for (size_t i = 0; i < sizeof records / sizeof records[0]; i++) {
        struct cau_record record = records[i];
        record.at = record.run_start = record.suspended_at = T0;
        CU_ASSERT_EQUAL(cau_record_write(&sink.sink, &record, &names), 0);
    }
    *ret_size = sink.size;
    return sink.data;
}

static char *printed(void (*print)(FILE *to, const void *what), const void *what)
{
    char *text = NULL;
    size_t size;
    FILE *to = open_memstream(&text, &size);
    print(to, what);
    fclose(to);
    return text;
}

static void print_text(FILE *to, const void *run)
{
    document_print(to, run, "/nonexistent");
}

static void print_updates(FILE *to, const void *run)
{
    tables_write(to, run, "updates");
}

static void print_summary(FILE *to, const void *report)
{
    cau_summary_print_within(to, report, NULL, NULL, UINT32_MAX);
}

static void expect(char *text, const char *part)
{
    if (strstr(text, part) == NULL) {
        fprintf(stderr, "---- %s\n---- is not in\n%s----\n", part, text);
    }
    CU_ASSERT_PTR_NOT_NULL(strstr(text, part));
}

static void causes(void)
{
    char dir[] = "/tmp/caucus-causes-XXXXXX", path[64], *why = NULL, *report = NULL;
    size_t size;
    char *records = make_records(&size);
    expect(records, "\"ErrorText\":\"dpkg: <no> space in /boot\","
                    "\"ErrorLog\":[\"Unpacking app ...\",\"dpkg: error\"]");
    expect(records, "\"Detail\":\"/boot has 3 MB left\"");
    CU_ASSERT_EQUAL(cau_report_fold(records, size, &report, &why), 0);
    expect(report, "Unpacking app ...");
    expect(report, "/boot has 3 MB left");
    CU_ASSERT_PTR_NULL(strstr(report, "\"ErrorText\": null"));
    char *summary = printed(print_summary, report);
    expect(summary, "Quorum    ");

    CU_ASSERT_PTR_NOT_NULL_FATAL(mkdtemp(dir));
    snprintf(path, sizeof path, "%s/records.ndjson", dir);
    FILE *file = fopen(path, "w");
    CU_ASSERT_PTR_NOT_NULL_FATAL(file);
    fwrite(records, 1, size, file);
    fclose(file);
    struct run *run = run_load(dir, &why);
    CU_ASSERT_PTR_NOT_NULL_FATAL(run);
    char *text = printed(print_text, run), *table = printed(print_updates, run);
    expect(text, "The cluster was without quorum for a time.\n");
    expect(text, "> dpkg: <no> space in /boot\n        Unpacking app ...\n        dpkg: error\n");
    expect(text, ": /boot has 3 MB left");
    expect(table, "\n'=n1,0x7,");
    expect(table, ",dpkg: <no> space in /boot,");
    run_free(run);
    remove(path);
    rmdir(dir);
    free(records);
    free(report);
    free(summary);
    free(text);
    free(table);
}

int main(void)
{
    static const struct unit_test tests[] = {{"causes", causes}};
    return UNIT_MAIN("causes", tests);
}
