/* The parts of `caucus plan`. Functions that return int return 0, or an exit code after a message.
 */
#ifndef SIM_CMD_PLAN_H
#define SIM_CMD_PLAN_H

#include "analysis/output/output.h"
#include "core/driver/plan_file.h"
#include "core/driver/report/json_tree.h"
#include "sim/cmd/forecast/answer.h"
#include "sim/run/progress.h"
#include "sim/study/assess/harm.h"

#define PLAN_COMMAND "plan"

/* The nodes that get an update which breaks one service. */
struct plan_spread {
    double mean;            /* over the services */
    uint32_t most, service; /* the worst case */
};

struct plan_reach {
    bool known;
    struct plan_spread now, safer;
    const char *flags; /* of the safer policy; NULL: there is none that is much safer */
    double longer_ms;  /* what that adds to the run */
};

/* The services whose costly outage the failback repeats. */
struct plan_failback {
    uint32_t count;
    uint32_t service, outages, outages_without; /* of the one that loses most time by it */
};

struct plan {
    struct question question; /* must be first */
    struct sim_requirements required;
    struct strv skip;
    const char *approved, *corosync;
    uint32_t runs;
    bool full_search, leave_out_missing, same_options;

    struct sim_progress progress;
    cJSON *captured;       /* by `caucus capture --for-plan`; NULL for a scenario */
    bool is_file;          /* the subject is a saved configuration */
    cJSON *check;          /* by `caucus check`; NULL for a scenario that has no such result */
    cJSON *findings;       /* its findings, each once */
    cJSON *updates;        /* each once, with its "Nodes" */
    char *update_records;  /* the contents of PLAN_UPDATES_FILE */
    struct strv obstacles; /* the plan is ready if there are none */
    struct strv notes;     /* of the dry run */
    struct forecast_answer answer;
    struct verify_worst worst; /* without passes if there was no search */
    sim_nsec *worst_down; /* by service, after one fault; -1: not measured. NULL without a search */
    struct plan_reach reach;
    struct plan_failback failback;
    uint64_t faults_tried, fault_count;
    uint32_t hidden_faults;   /* of the scenario */
    bool removes, leaves_out; /* packages, according to the dry run */
    cJSON *old_kernels;       /* the packages that each node removes: {NODE: [NAME=VERSION]} */
    cJSON *releases;          /* the nodes whose release changes: {MESSAGE: [NODE]} */
    cJSON *collations;        /* likewise, those where glibc changes under PostgreSQL */
    cJSON *json;              /* PLAN_FILE */
};

/* cluster.c: captures a live cluster; checks it and makes a dry run on it. */
int plan_capture(struct plan *plan);
int plan_check(struct plan *plan);

/* cluster.c: captures and checks a saved configuration. */
int plan_capture_file(struct plan *plan);

/* obstacles.c: adds those of `check`, and those of the simulated run. For a scenario, both need
 * that run. */
void plan_add_findings(struct plan *plan);
void plan_add_simulated_obstacles(struct plan *plan);

/* updates.c: collects the updates from the records of a run, and writes their sections. */
void plan_collect_updates(struct plan *plan, const char *records);
void plan_output_changes(struct output *out, const struct plan *plan);
void plan_output_undo(struct output *out, const struct plan *plan);
void plan_output_updates(struct output *out, const struct plan *plan);

/* search.c: tries single faults, and judges the worst-case requirements. */
int plan_search(struct plan *plan);
void plan_output_coverage(struct output *out, const struct plan *plan);

/* reach.c: how far an update gets that breaks a service. */
void plan_measure_reach(struct plan *plan);
void plan_output_reach(struct output *out, const struct plan *plan);
void plan_output_canary_advice(struct output *out, const struct plan *plan);
cJSON *plan_reach_to_json(const struct plan *plan);

/* failback.c: what a run without failback would save. The JSON needs a `count` above 0. */
void plan_measure_failback(struct plan *plan);
void plan_output_failback(struct output *out, const struct plan *plan);
cJSON *plan_failback_to_json(const struct plan *plan);

/* services.c: when each service is interrupted, and where promoted roles end up. */
void plan_output_outages(struct output *out, const struct plan *plan);
void plan_output_primaries(struct output *out, const struct plan *plan);

/* sheet.c: arranges recorded fields (see output_record) on the first sheet, and prints those that
 * are left for the details. */
void plan_output_sheet(struct output *out, const struct plan *plan, const struct strv *fields);
void plan_output_routine(struct output *out, const struct plan *plan, const struct strv *fields);

/* page.c: both are malloc'd. A screen that is too long leaves out minor fields, and names them. */
char *plan_render_screen(const struct plan *plan);
char *plan_render_page(const struct plan *plan, bool *ret_lacks_file);

static inline const char *plan_plural(size_t count)
{
    return count == 1 ? "" : "s";
}

#endif
