/* The gate fails on exactly the findings that open.txt lacks, and its answer can be repeated. */
#include "core/util/jobs.h"
#include "tests/swarm/gate.h"
#include "tests/swarm/mutants.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static unsigned failures;

static void expect(bool holds, const char *what)
{
    printf("%s: %s\n", holds ? "ok" : "FAILED", what);
    failures += !holds;
}

static bool read_list(const char *text, struct open_findings *ret)
{
    FILE *file = tmpfile();
    char path[32];
    if (file == nullptr || fputs(text, file) < 0 || fflush(file) != 0) {
        abort();
    }
    snprintf(path, sizeof path, "/dev/fd/%d", fileno(file));
    bool is_valid = open_findings_read(path, ret);
    fclose(file);
    return is_valid;
}

static void expect_refusal(const char *text, const char *what)
{
    struct open_findings open;
    expect(!read_list(text, &open), what);
    free(open.list);
}

static void check_list(void)
{
    struct open_findings open;
    expect(read_list("# comment\n\n7.1 S20 core Why.\n7.1+30 S2 checker Why.\n", &open),
           "a list is read");
    expect(open_findings_cover(&open, 7, "at 1.000 s: S20: the run waits"), "a listed rule passes");
    expect(open_findings_cover(&open, 7, "at 1.000 s: S20: a; at 2.000 s: S2: b"), "so do two");
    expect(!open_findings_cover(&open, 8, "at 1.000 s: S20: the run waits"),
           "it fails on another cluster");
    expect(!open_findings_cover(&open, 7, "at 1.000 s: S21: a"), "another rule fails");
    expect(!open_findings_cover(&open, 7, "at 1.000 s: S20: a; at 2 s, S93: b"),
           "a listed rule hides no harm");
    expect(!open_findings_cover(&open, 7, "wait status 6: S20: Assertion failed"), "a crash fails");
    free(open.list);
    expect_refusal("7.1 S2 core Why.\n", "a fault of the core about harm cannot be listed");
    expect_refusal("7.1 S2 Core Why.\n", "nor under another name");
    expect_refusal("7.1 S20 core\n", "an entry needs its cause");
}

static void check_planted_fault(void)
{
    const struct mutant *mutant = mutants;
    while (strcmp(mutant->name, "no quorum guard") != 0) {
        mutant++;
    }
    const struct cau_decider_ops decider = mutant_decider(mutant);
    const struct series series = {"no quorum guard", 60, GATE_RUNS, .decider = &decider};
    struct series_result one, three;
    cau_jobs_set(1);
    series_run(&series, &(struct open_findings){}, &one);
    cau_jobs_set(3);
    series_run(&series, &(struct open_findings){}, &three);
    expect(one.harmful > 0, "a series fails for a planted fault");
    expect(one.runs == 60 * GATE_RUNS && one.runs == three.runs && one.unknown == three.unknown &&
               memcmp(&one.counts, &three.counts, sizeof one.counts) == 0,
           "its answer does not depend on the number of processes");
}

static void check_single_faults(void)
{
    const struct swarm swarm = {
        .clusters = 1, .runs = UINT32_MAX, .path = FINDINGS_FOLDER "273267653.47.json"};
    struct swarm_result result;
    swarm_run(&swarm, &result);
    expect(result.faults[FAULT_CRASH] > 50 && result.faults[FAULT_COORDINATOR_DEATH] > 10 &&
               result.faults[FAULT_FAILED_PROMOTION] > 0 && result.broken == 0,
           "the cluster of a fixed finding withstands every single fault");
}

int main(void)
{
    check_list();
    check_planted_fault();
    check_single_faults();
    return failures > 0;
}
