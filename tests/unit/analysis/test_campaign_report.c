/* What is made of a campaign's results.csv: reading, summing up, comparing, finding. */
#include "analysis/campaign/report.h"
#include "core/util/owned.h"
#include "tests/lib/unit.h"

#include <ctype.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static char folder[] = "/tmp/caucus-results-XXXXXX";

static const char head[] =
    "cell,policy,x,seed,run,weather,outcome,length_ms,nodes_failed,restarts,suspended_ms,role_"
    "moves,"
    "role_stops,role_down_ms,quorum_losses,no_quorum_ms,exposed_ms,last_place_ms,left_suspended,"
    "faults,turns,violations,digest\n";

static FILE *begin(void)
{
    char path[200];
    snprintf(path, sizeof path, "%s/results.csv", folder);
    FILE *file = fopen(path, "w");
    CU_ASSERT_PTR_NOT_NULL_FATAL(file);
    fputs(head, file);
    return file;
}

/* Two points, two policies, 100 runs: the second is 10 minutes shorter, and loses quorum once more
 * in ten runs. Of the first cell run 98 gives up after a minute, and run 99 never ends. */
static void write_example(void)
{
    FILE *file = begin();
    for (int point = 0; point < 2; point++) {
        for (int policy = 0; policy < 2; policy++) {
            for (int run = 0; run < 100; run++) {
                bool first = point == 0 && policy == 0, never = first && run == 99;
                bool fails = first && run == 98;
                int minutes = fails ? 1 : 100 + run - 10 * policy + 50 * point;
                fprintf(file, "%d,%s,%s,1,%d,%d,%s,", point * 2 + policy, policy ? "fast" : "slow",
                        point ? "\"a,\"\"b\"" : "plain", run, run,
                        never   ? "NotEnded"
                        : fails ? "Failed"
                                : "Succeeded");
                if (!never) {
                    fprintf(file, "%d", minutes * 60000);
                }
                fprintf(file, ",0,16,%d,3,0,2000,%d,0,60000,0,0,5,300,%d,00000000deadbeef\n",
                        run * 60000, run % 10 == 0 && policy, policy && run < 3 ? 2 : 0);
            }
        }
    }
    fclose(file);
}

static struct report read_it(void)
{
    struct report report;
    char *why = NULL;
    CU_ASSERT_EQUAL_FATAL(report_read(&report, folder, SUMMARY_QUORUM_LOST, &why), 0);
    return report;
}

static void near(double value, double wanted)
{
    CU_ASSERT_TRUE(fabs(value - wanted) < 1e-9);
}

static void test_summary(void)
{
    write_example();
    struct report r = read_it();
    CU_ASSERT_EQUAL(r.cell_count, 4);
    CU_ASSERT_EQUAL(r.policy_count, 2);
    CU_ASSERT_EQUAL(r.factor_count, 1);
    CU_ASSERT_STRING_EQUAL(r.factors[0], "x");
    CU_ASSERT_STRING_EQUAL(r.cells[0].values[0], "plain");
    CU_ASSERT_STRING_EQUAL(r.cells[3].values[0], "a,\"b");
    const struct summary *s = &r.cells[0].summary;
    CU_ASSERT_EQUAL(s->runs, 100);
    CU_ASSERT_EQUAL(s->outcomes[RESULT_SUCCEEDED], 98);
    CU_ASSERT_EQUAL(s->outcomes[RESULT_FAILED], 1);
    CU_ASSERT_EQUAL(s->outcomes[RESULT_NOT_ENDED], 1);
    near(s->length[SUMMARY_P50].value, 149);
    near(s->length[SUMMARY_P90].value, 189);
    CU_ASSERT_TRUE(isinf(s->length[SUMMARY_P99].value)); /* who gives up is not through */
    CU_ASSERT_TRUE(isinf(s->length[SUMMARY_P99].high));
    CU_ASSERT_EQUAL(s->median_run, 48);
    CU_ASSERT_EQUAL(s->worst_run, 99); /* the one without end */
    near(s->means[RESULT_SUSPENDED].value, 49.5);
    near(s->means[RESULT_EXPOSED].value, 1);
    near(s->means[RESULT_ROLE_DOWN].value, 2);
    near(s->events[CAMPAIGN_NOT_ENDED].value, 0.01);
    near(s->events[SUMMARY_NOT_THROUGH].value, 0.02);
    near(r.cells[1].summary.events[SUMMARY_QUORUM_LOST].value, 0.1);
    report_done(&r);
}

static void test_comparison(void)
{
    write_example();
    struct report r = read_it();
    CU_ASSERT_EQUAL(r.cells[0].comparison.pairs, 0);
    for (size_t i = 1; i < 4; i += 2) {
        const struct comparison *c = &r.cells[i].comparison;
        CU_ASSERT_EQUAL(c->pairs, 100);
        near(c->length.value, -10);
        near(c->length.low, -10);
        near(c->length.high, -10);
        near(c->events[SUMMARY_QUORUM_LOST].value, 0.1);
        CU_ASSERT_TRUE(c->events[SUMMARY_QUORUM_LOST].low > 0);
        CU_ASSERT_EQUAL(r.cells[i].point, i / 2);
    }
    report_done(&r);
}

static char printed[8000];

/* What the command prints. */
static void print_report(enum summary_event risk)
{
    struct report r;
    char *why = NULL;
    CU_ASSERT_EQUAL_FATAL(report_read(&r, folder, risk, &why), 0);
    setenv("COLUMNS", "2000", 1);
    OUTPUT *out = report_output(&r);
    snprintf(printed, sizeof printed, "%s", output_text(out));
    report_done(&r);
}

static void says(const char *wanted)
{
    if (strstr(printed, wanted) == NULL) {
        fprintf(stderr, "prints\n%s, not\n%s\n", printed, wanted);
    }
    CU_ASSERT_PTR_NOT_NULL(strstr(printed, wanted));
}

static void answers(const char *wanted)
{
    print_report(SUMMARY_QUORUM_LOST);
    says(wanted);
    CU_ASSERT_PTR_EQUAL(strstr(printed, wanted), printed);
}

static void test_findings(void)
{
    write_example();
    answers(
        "Choose slow: quorum is lost less often than with fast (0 % against 10 %). Safety "
        "violations rule out 1 of the 2 rows.\n\n"
        "  Policy  Duration 90th pct  Run finishes  Total downtime  Quorum lost  No spare vote  "
        "Safety violation\n"
        "* slow                3h34m          99 %              2s          0 %             1m     "
        "          0 %\n"
        "  fast                3h24m         100 %              2s         10 %             1m     "
        "          3 %\n"
        "\n- An earlier version made these runs. It did not count unpatched and lost nodes, and "
        "its downtime is that of roles.\n"
        "- An earlier version measured these runs only until each one ended, so later harm is "
        "missing and fast policies may look too safe. Repeat the campaign's command for complete "
        "figures.\n"
        "- An earlier version did not count lost writes in these runs, so a policy that loses them "
        "may look safe. Repeat the campaign's command to count them.\n"
        "- All 2 cases count equally, so a share of them, or an average over them, is a "
        "probability only if each factor was drawn from its real distribution.\n"
        "- Runs: 400, in 4 cells of 100. Aborted: 2; they count as never finishing.\n"
        "- With fast, x=plain, quorum is lost most often: in 10 of 100 runs (95 % confidence "
        "interval: 5.5 % to 17 %).\n"
        "- Where x is plain, the typical duration (90th percentile) is 3h4m; where it is a,\"b, "
        "3h54m.\n"
        "- fast has a safety violation in 6 of 200 runs, first in run 0 of cell 1.\n");
}

/* A run of one point: policy, run, minutes, how it ended, whether quorum was lost. */
static void put_run(FILE *file, int cell, const char *policy, int run, int minutes,
                    const char *outcome, bool lost)
{
    fprintf(file, "%d,%s,x,1,%d,%d,%s,%d,0,16,0,3,0,0,%d,0,0,0,0,5,300,0,00000000deadbeef\n", cell,
            policy, run, run, outcome, minutes * 60000, lost);
}

/* Of a hundred runs, the first `lost` lose quorum and the last `canceled` are canceled. */
struct policy {
    const char *name;
    int minutes, lost, canceled;
};

static void write_policies(const struct policy *policies)
{
    FILE *file = begin();
    for (const struct policy *p = policies; p->name != NULL; p++) {
        for (int run = 0; run < 100; run++) {
            put_run(file, (int)(p - policies), p->name, run, p->minutes,
                    run < 100 - p->canceled ? "Succeeded" : "Canceled", run < p->lost);
        }
    }
    fclose(file);
}
#define POLICIES(...) write_policies((const struct policy[]){__VA_ARGS__, {0}})

static void test_answer(void)
{
    POLICIES({"one", 100, 10, 0}, {"rash", 20, 50, 0}, {"two", 60, 10, 0}, {"three", 40, 10, 0});
    answers("Choose three: quorum is lost less often than with rash (10 % against 50 %).\n");
    says("- With rash, it is faster (20m against 40m).\n");
    POLICIES({"one", 100, 10, 0}, {"chance", 100, 12, 0}, {"seconds", 101, 10, 0});
    answers(
        "Choose chance: it is faster than with seconds (1h40m against 1h41m, on average over the "
        "runs that finish); it ties with one.\n");
    POLICIES({"chance", 100, 12, 0}, {"one", 100, 10, 0});
    answers("The choice makes no difference here");
    POLICIES({"own", 100, 10, 3});
    answers("90 % of the runs finish within 1h40m. 3.0 % of the runs are aborted, and quorum is "
            "lost in 10 %.\n");
}

/* `middle` loses quorum more often than `safe`, but is not worse than the choice in that. */
static void test_reasons_are_about_the_choice(void)
{
    POLICIES({"safe", 100, 10, 0}, {"middle", 200, 14, 0}, {"fast", 50, 12, 0});
    answers("Choose fast: it is faster than with safe (50m against 1h40m).\n");
}

static void test_aborting_is_no_merit(void)
{
    POLICIES({"hasty", 10, 0, 95}, {"slow", 100, 20, 0});
    answers("Choose slow: more runs finish than with hasty (100 % against 5 %).\n");
    says("- With hasty, quorum is lost less often (0 % against 20 %).\n");
    POLICIES({"hasty", 10, 40, 40}, {"slow", 100, 55, 0}); /* worse for each run that finishes */
    answers("Choose slow: more runs finish than with hasty");
    POLICIES({"hasty", 10, 0, 20}, {"slow", 100, 20, 0});
    answers("Choose hasty: quorum is lost less often than with slow (0 % against 20 %).\n");
    says("- With slow, more runs finish (100 % against 80 %).\n");
    print_report((enum summary_event)CAMPAIGN_CANCELED);
    says("Choose slow: the run is canceled less often than with hasty (0 % against 20 %).");
}

static void write_plan(const char *text)
{
    CAU_OWNED char *path = xasprintf("%s/plan.json", folder);
    unlink(path);
    FILE *file = text == NULL ? NULL : fopen(path, "w");
    if (file != NULL) {
        fputs(text, file);
        fclose(file);
    }
}

/* Four values of x, with the three newest columns. With 0, nodes stay unpatched; with 3, more are
 * lost; 2 has a little more downtime than 1. Run 0 of the value 1 loses quorum. */
static void write_values(int runs)
{
    CAU_OWNED char *path = xasprintf("%s/results.csv", folder);
    FILE *file = fopen(path, "w");
    CU_ASSERT_PTR_NOT_NULL_FATAL(file);
    fputs("cell,policy,x,seed,run,weather,outcome,length_ms,nodes_failed,quorum_losses,"
          "left_suspended,worst_service_down_ms,nodes_unpatched,nodes_lost\n",
          file);
    for (int x = 0; x < 4; x++) {
        for (int run = 0; run < runs; run++) {
            fprintf(file, "%d,own,%d,1,%d,%d,Succeeded,600000,0,%d,0,%d,%d,%d\n", x, x, run, run,
                    x == 1 && run == 0, x == 2 ? 62000 : 60000, x == 0 ? 5 : 1, x == 3);
        }
    }
    fclose(file);
}

static void test_option(void)
{
    write_values(50);
    write_plan("{\"factors\":[{\"name\":\"x\",\"path\":\"policy.max_failed_nodes\"}]}");
    /* The one loss of quorum with x=1 is noise, and does not outweigh its smaller downtime. */
    answers("Choose x=1: fewer nodes are lost than with x=3 (0.00 against 1.00).\n\n"
            "  Policy  Duration 90th pct  Run finishes  Nodes unpatched  Nodes lost  Worst "
            "downtime  Quorum lost\n"
            "  x=0                   10m         100 %             5.00        0.00              "
            "1m          0 %\n"
            "* x=1                   10m         100 %             1.00        0.00              "
            "1m          2 %\n"
            "  x=2                   10m         100 %             1.00        0.00            "
            "1m2s          0 %\n"
            "  x=3                   10m         100 %             1.00        1.00              "
            "1m          0 %\n");
    write_plan(NULL);
}

/* Two cases, in each of which `a` takes 100 minutes. With 0 minutes, a cell is left out. */
static void write_cases(int first_of_b, int second_of_b)
{
    const int minutes[] = {100, first_of_b, 100, second_of_b};
    FILE *file = begin();
    for (int run = 0; run < 80; run++) {
        int cell = run / 20;
        if (minutes[cell] == 0) {
            continue;
        }
        fprintf(file, "%d,%s,%d,1,%d,%d,Succeeded,%d,0,16,0,3,0,0,0,0,0,0,0,5,300,0,0\n", cell,
                cell % 2 ? "b" : "a", cell / 2, run % 20, run % 20, minutes[cell] * 60000);
    }
    fclose(file);
}

static void test_best_differs_between_cases(void)
{
    write_cases(20, 120); /* `b` is faster on average */
    answers("No single choice is best in all 2 cases.\n\nCase  Best\nx=0   b\nx=1   a\n");
    CU_ASSERT_PTR_NULL(strchr(printed, '*'));
    CU_ASSERT_PTR_NULL(strstr(printed, "Gain"));
    write_cases(20, 100);
    answers("Choose b: it is faster than with a");
    write_cases(0, 20);
    answers("No single choice is best in all 2 cases.\n\nCase  Best\nx=0   a\nx=1   b\n");
    write_cases(0, 120);
    answers("Choose a: nothing else is both better and as safe in any of the 2 cases.\n");
}

/* One run in a hundred of `fast` has a long outage, which is too rare to decide. */
static void test_worse_worst_case(void)
{
    CAU_OWNED char *path = xasprintf("%s/results.csv", folder);
    FILE *file = fopen(path, "w");
    CU_ASSERT_PTR_NOT_NULL_FATAL(file);
    fputs("cell,policy,seed,run,weather,outcome,length_ms,nodes_failed,quorum_losses,"
          "left_suspended,services_lost,worst_service_down_ms\n",
          file);
    for (int run = 0; run < 200; run++) {
        bool fast = run >= 100;
        fprintf(file, "%d,%s,1,%d,%d,Succeeded,%d,0,0,0,0,%d\n", fast, fast ? "fast" : "slow",
                run % 100, run % 100, fast ? 600000 : 900000, run == 100 ? 300000 : 60000);
    }
    fclose(file);
    answers("Choose fast: it is faster than with slow (10m against 15m).\n");
    says("- The worst case is worse with fast than with slow: a service is down for up to 5m, "
         "against 1m.\n");
}

/* A condition cannot be chosen, and one run of each case gives no interval. */
static void test_sweep(void)
{
    write_values(1);
    write_plan("{\"factors\":[{\"name\":\"x\",\"path\":\"faults[0].node\"}]}");
    answers("The largest difference: quorum is lost less often with x=");
    says("Quorum is lost in 1 of the 4 cases tried. The duration is about 10m.\n");
    says("\nx=3 ");
    says("is a probability only if");
    CU_ASSERT_PTR_NULL(strstr(printed, "confidence"));
    write_plan(NULL);
}

/* Twelve points of two factors, none of whose values is taken twice, and three policies: the larger
 * x, the longer; y does nothing. `sorry` is canceled everywhere, `half` where x is largest. */
static void write_space(void)
{
    static const char *const policies[] = {"plain", "sorry", "half"};
    char *with_y = NULL, path[200];
    size_t size = 0;
    FILE *file = open_memstream(&with_y, &size);
    fprintf(file, "cell,policy,x,y%s", strchr(strstr(head, "x,"), ','));
    fclose(file);
    snprintf(path, sizeof path, "%s/results.csv", folder);
    file = fopen(path, "w");
    CU_ASSERT_PTR_NOT_NULL_FATAL(file);
    fputs(with_y, file);
    free(with_y);
    for (int cell = 0; cell < 36; cell++) {
        int point = cell / 3, policy = cell % 3;
        bool gives_up = policy == 1 || (policy == 2 && point == 11);
        for (int run = 0; run < 2; run++) {
            fprintf(file, "%d,%s,0.%02d000000000001,%dm,1,%d,%d,%s,%d,", cell, policies[policy],
                    10 + point, 1 + point * 5 % 12, run, run, gives_up ? "Canceled" : "Succeeded",
                    (100 + point) * 60000);
            fputs("0,16,0,3,0,0,0,0,0,0,0,5,300,0,00000000deadbeef\n", file);
        }
    }
    fclose(file);
}

/* Where no value is taken twice, thirds are compared; a policy that is never through anywhere is no
 * part of it, and one that is not at a point is not taken for what it is at the others. */
static void test_effects_in_space(void)
{
    write_space();
    struct report r = read_it();
    const struct report_effect *e = r.effects;
    for (size_t f = 0; f < 2; f++) {
        CU_ASSERT_EQUAL_FATAL(e[f].count, 3);
        CU_ASSERT_EQUAL(e[f].levels[0].cells + e[f].levels[1].cells + e[f].levels[2].cells, 24);
    }
    near(e[0].levels[0].p90, 101.5);
    near(e[0].levels[2].p90, 109.5); /* 108 108 109 109 110 110 111 and never */
    CU_ASSERT_EQUAL(e[0].levels[2].never, 1);
    CU_ASSERT_STRING_EQUAL(e[0].levels[0].name, "0.1 to 0.13");
    CU_ASSERT_STRING_EQUAL(e[1].levels[2].name, "9m to 12m");
    CU_ASSERT_TRUE(e[0].chance < 0.01);
    CU_ASSERT_TRUE(e[1].chance > 0.5);
    CU_ASSERT_EQUAL(e[2].count, 3);
    CU_ASSERT_TRUE(isinf(e[2].levels[1].p90));
    CU_ASSERT_EQUAL(e[2].levels[1].never, 12);
    near(e[2].levels[2].p90, 105.5);
    CU_ASSERT_EQUAL(e[2].levels[2].never, 1);
    CU_ASSERT_STRING_EQUAL(e[2].levels[2].name, "half");
    report_done(&r);
    print_report(SUMMARY_QUORUM_LOST);
    says("Where x is 0.1 to 0.13, the typical duration (90th percentile) is 1h42m; where it is "
         "0.18 to 0.21, 1h50m.\n");
    says(". That may be chance (p = ");
}

/* In a grid each value is a level, and there is nothing that chance may have placed. */
static void test_effects_in_a_grid(void)
{
    write_example();
    struct report r = read_it();
    const struct report_effect *e = r.effects;
    CU_ASSERT_EQUAL_FATAL(e[0].count, 2);
    CU_ASSERT_TRUE(isnan(e[0].chance));
    near(e[0].levels[0].p90, 184); /* 189 and 179 */
    near(e[0].levels[1].p90, 234);
    CU_ASSERT_STRING_EQUAL(e[0].levels[1].name, "a,\"b");
    near(e[1].levels[0].p90, 214);
    near(e[1].levels[1].p90, 204);
    report_done(&r);
}

/* Labels are short, also of what is long in the table. */
static void test_labels(void)
{
    static const char *const values[][2] = {
        {"0.22499999999999998", "0.225"},
        {"1e-05", "1e-05"},
        {"123456789", "123456789"},
        {"1h2m3.456s", "1h2m3s"},
        {"2m3.456s", "2m3.456s"},
        {"", ""},
        {"{\"exponential\":{\"mean\":\"10h\"}}", "exponential (mean 10h)"},
        {"{\"weibull\":{\"shape\":0.70000000000000007,\"scale\":\"2h\"}}",
         "weibull (shape 0.7, scale 2h)"},
        {"[1,\"a:\\\"b\\\"\"]", "[1, a:\"b\"]"},
    };
    for (size_t i = 0; i < sizeof values / sizeof values[0]; i++) {
        CAU_TEXT(text);
        report_append_value(&text, values[i][0]);
        CU_ASSERT_STRING_EQUAL(text.data, values[i][1]);
    }
}

static void test_tables(void)
{
    write_example();
    struct report r = read_it();
    char *why = NULL, path[200], text[6000];
    CU_ASSERT_EQUAL(report_tables(&r, &why), 0);
    snprintf(path, sizeof path, "%s/comparison.csv", folder);
    FILE *file = fopen(path, "r");
    CU_ASSERT_PTR_NOT_NULL_FATAL(file);
    text[fread(text, 1, sizeof text - 1, file)] = '\0';
    fclose(file);
    unlink(path);
    CU_ASSERT_PTR_NOT_NULL(strstr(text, "\n1,fast,plain,slow,100,98,-10,-10,-10,"));
    CU_ASSERT_PTR_NOT_NULL(strstr(text, "\n3,fast,\"a,\"\"b\",slow,100,100,-10,-10,-10,"));
    snprintf(path, sizeof path, "%s/summary.csv", folder);
    file = fopen(path, "r");
    CU_ASSERT_PTR_NOT_NULL_FATAL(file);
    text[fread(text, 1, sizeof text - 1, file)] = '\0';
    fclose(file);
    unlink(path);
    CU_ASSERT_PTR_NOT_NULL(strstr(text, "\n0,slow,plain,100,98,0,1,0,0,1,149,"));
    report_done(&r);
}

static void test_wrong_results(void)
{
    static const struct {
        const char *text, *says;
    } rows[] = {
        {"", "is empty"},
        {"cell,policy\n", "has no column seed"},
        {"cell,policy,seed,run,outcome\n", "has no column weather"},
        {NULL, "contains no runs"},
        {"0,a,x,1,0,0,Succeeded\n", "line 2: must have 23 fields"},
        {"0,a,x,1,0,0,Won,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,0\n", "line 2: outcome: cannot be \"Won\""},
        {"0,a,x,1,0,0,Failed,1x,1,1,1,1,1,1,1,1,1,1,1,1,1,1,0\n",
         "line 2: length_ms: cannot be \"1x\""},
        {"0,a,x,1,3,3,Failed,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,0\n0,a,x,1,3,3,Failed,1,1,1,1,1,1,1,1,1,"
         "1,1,1,1,1,1,0\n",
         "line 3: run: cannot be \"3\""},
        {"0,a,x,1,3,3,Failed,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,0\n0,b,x,1,4,4,Failed,1,1,1,1,1,1,1,1,1,"
         "1,1,1,1,1,1,0\n",
         "line 3: policy: cannot be \"b\""},
        {"1,a,x,1,3,3,Failed,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,0\n0,a,x,1,4,4,Failed,1,1,1,1,1,1,1,1,1,"
         "1,1,1,1,1,1,0\n",
         "line 3: cell: cannot be \"0\""},
        {"0,a,x,1,0,0,Failed,,1,1,1,1,1,1,1,1,1,1,1,1,1,1,0\n",
         "line 2: length_ms: cannot be \"\""},
        {"0,a,x,1,0,0,Failed,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,0", "line 2: is truncated"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        char path[200], *why = NULL;
        struct report report;
        FILE *file = begin();
        if (i < 3) {
            fclose(file);
            snprintf(path, sizeof path, "%s/results.csv", folder);
            file = fopen(path, "w");
            CU_ASSERT_PTR_NOT_NULL_FATAL(file);
        }
        fputs(rows[i].text == NULL ? "" : rows[i].text, file);
        fclose(file);
        CU_ASSERT_TRUE(report_read(&report, folder, SUMMARY_QUORUM_LOST, &why) < 0);
        if (why == NULL || strstr(why, rows[i].says) == NULL) {
            fprintf(stderr, "says %s, not %s\n", why, rows[i].says);
        }
        CU_ASSERT_TRUE(why != NULL && strstr(why, rows[i].says) != NULL);
        free(why);
        report_done(&report);
    }
}

/* One header, and as many fields in each line as it has. */
static void check_table(const char *path)
{
    char line[400];
    size_t lines = 0, width = 0;
    FILE *file = fopen(path, "r");
    CU_ASSERT_PTR_NOT_NULL_FATAL(file);
    while (fgets(line, sizeof line, file) != NULL) {
        size_t fields = 1;
        bool quoted = false;
        for (const char *at = line; *at; at++) {
            quoted ^= *at == '"';
            fields += *at == ',' && !quoted;
        }
        width = lines == 0 ? fields : width;
        if (fields != width ||
            (isalpha((unsigned char)line[0]) && strstr(line, "_min") != NULL && lines > 0)) {
            fprintf(stderr, "%s: line %zu: %s", path, lines + 1, line);
            CU_FAIL("no table");
        }
        lines++;
    }
    CU_ASSERT_TRUE(lines > 1);
    fclose(file);
}

static void read_text(const char *name, char *ret, size_t size)
{
    char path[200];
    snprintf(path, sizeof path, "%s/%s", folder, name);
    FILE *file = fopen(path, "r");
    CU_ASSERT_PTR_NOT_NULL_FATAL(file);
    ret[fread(ret, 1, size - 1, file)] = '\0';
    fclose(file);
}

/* What is open or never is no number; a policy that always aborts is in the picture, but is not
 * among the best trade-offs. */
static void check_figures(void)
{
    static char text[8000];
    read_text("figures/length.csv", text, sizeof text);
    CU_ASSERT_PTR_NOT_NULL(strstr(text, "\n0,0,20,102,101,104,105,104,NaN,0.1,"));
    CU_ASSERT_PTR_NOT_NULL(strstr(text, "\n1,1,20,NaN,NaN,NaN,NaN,NaN,NaN,0,"));
    read_text("figures/risk.csv", text, sizeof text);
    CU_ASSERT_PTR_NOT_NULL(strstr(text, "\npolicy,1,NaN,0,sorry,"));
    CU_ASSERT_PTR_NOT_NULL(strstr(text, "\nfront,0,105,0.1,plain,"));
    CU_ASSERT_PTR_NULL(strstr(text, "\nfront,1,"));
    read_text("figures/convergence.csv", text, sizeof text);
    CU_ASSERT_PTR_NOT_NULL(strstr(text, "\n0,plain,20,102,101,104,105,104,NaN\n1,sorry,20,NaN,"));
}

/* Twenty runs of one policy that is through and loses quorum twice, and one that is safe and never
 * is. */
static void write_sorry(void)
{
    FILE *file = begin();
    for (int run = 0; run < 40; run++) {
        bool sorry = run >= 20;
        put_run(file, sorry, sorry ? "sorry" : "plain", run % 20, 100 + run % 20 % 6,
                sorry ? "Canceled" : "Succeeded", run < 2);
    }
    fclose(file);
}

/* Without gnuplot there is a page all the same, which says so. */
static void test_without_pictures(void)
{
    write_sorry();
    struct report r = read_it();
    char *why = NULL, path[200];
    CU_ASSERT_EQUAL(report_figures(&r, "no-such-gnuplot", &why), 1);
    CU_ASSERT_PTR_NOT_NULL(strstr(why, "no-such-gnuplot is not installed"));
    r.missing = why;
    OUTPUT *out = report_output(&r);
    CAU_OWNED char *page = output_page(out);
    CU_ASSERT_PTR_NOT_NULL(strstr(page, "<td class=\"n\">1h45m</td><td class=\"n\">100 %</td>"));
    CU_ASSERT_PTR_NOT_NULL(
        strstr(page, "! never</span></td><td class=\"n\"><span class=\"Failed\">! 0 %<"));
    CU_ASSERT_PTR_NOT_NULL(strstr(page, "no-such-gnuplot is not installed"));
    free(why);
    check_figures();
    static const char *const figures[] = {"length", "risk",        "outcomes",
                                          "heat",   "sensitivity", "convergence"};
    for (size_t i = 0; i < sizeof figures / sizeof figures[0]; i++) {
        snprintf(path, sizeof path, "%s/figures/%s.csv", folder, figures[i]);
        check_table(path);
        CU_ASSERT_EQUAL(unlink(path), 0);
    }
    snprintf(path, sizeof path, "%s/figures", folder);
    CU_ASSERT_EQUAL(rmdir(path), 0);
    report_done(&r);
}

static void test_formula_as_policy(void)
{
    FILE *file = begin();
    put_run(file, 0, "'+canary", 0, 100, "Succeeded", false);
    fclose(file);
    struct report r = read_it();
    CU_ASSERT_PTR_NOT_NULL(strstr(r.convergence, "\n0,'+canary,1,"));
    report_done(&r);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"summary", test_summary},
        {"comparison", test_comparison},
        {"findings", test_findings},
        {"the answer", test_answer},
        {"reasons are about the choice", test_reasons_are_about_the_choice},
        {"aborting is no merit", test_aborting_is_no_merit},
        {"an option", test_option},
        {"the best differs between cases", test_best_differs_between_cases},
        {"a worse worst case", test_worse_worst_case},
        {"a sweep", test_sweep},
        {"effects in space", test_effects_in_space},
        {"effects in a grid", test_effects_in_a_grid},
        {"labels", test_labels},
        {"tables", test_tables},
        {"a policy whose name looks like a formula", test_formula_as_policy},
        {"wrong results", test_wrong_results},
        {"without pictures", test_without_pictures},
    };
    if (mkdtemp(folder) == NULL) {
        return 2;
    }
    int code = UNIT_MAIN("campaign_report", tests);
    char path[200];
    snprintf(path, sizeof path, "%s/results.csv", folder);
    unlink(path);
    rmdir(folder);
    return code;
}
