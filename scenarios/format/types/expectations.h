/* The outcome that a scenario expects. */
#ifndef SCENARIO_TYPES_EXPECTATIONS_H
#define SCENARIO_TYPES_EXPECTATIONS_H

#include "scenarios/format/types/duration.h"

#include <stdbool.h>

/* What is expected of one node, coordinator, role or service. */
struct scenario_expect_result {
    uint32_t of;    /* its index */
    uint32_t value; /* what is said of it */
    sim_nsec span;  /* instead, where that is a duration */
};

/* What must come out; members with "not given" are not compared. */
struct scenario_expect {
    bool given;
    int exit;                                    /* -1 not given */
    uint8_t status;                              /* enum cau_status; NONE not given */
    uint8_t error;                               /* enum cau_reason of the run; NONE not given */
    struct scenario_expect_result *nodes;        /* enum cau_status */
    struct scenario_expect_result *coordinators; /* likewise; NONE: died */
    struct scenario_expect_result *attempts;     /* of nodes: how many */
    struct scenario_expect_result *errors;       /* of nodes: enum cau_reason; NONE: none */
    struct scenario_expect_result *roles;        /* the node it is on at the end, or CAU_NO_NODE */
    uint32_t node_count, coordinator_count, attempt_count, error_count, role_count, owed_count;
    struct scenario_expect_result *max_downtime; /* of services, in all */
    struct scenario_expect_result *instances;    /* of services: how many run at the end */
    uint32_t *never_drained;                     /* nodes */
    uint32_t max_downtime_count, instance_count, never_drained_count;
    uint32_t *owed; /* the nodes that owe a restart at the end; NULL: not given */
    uint32_t notes; /* enum cau_note, all that the report has; UINT32_MAX: not given */
    sim_nsec min_duration, max_duration;
    char **order; /* node names in the order in which they were suspended */
    uint32_t order_count;
    int restarts; /* of all nodes together, by the run; -1 not given */
    char *why;    /* of a per-engine expectation */
};

#endif
