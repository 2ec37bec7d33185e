/* `caucus remove`: deletes what Caucus has stored in a cluster's configuration and on its nodes.
 *
 *     survey.c   finds what would be deleted and kept, and what forbids the removal
 *     command.c  prints that, asks, and deletes
 *
 * The removal keeps no state and takes no lock. Each step acts on what is there, so after an
 * interruption the same command does the rest. */
#ifndef RUN_REMOVAL_H
#define RUN_REMOVAL_H

#include "real-backend/run/command.h"

struct removal_node {
    const struct removal *removal;
    char *name;
    struct strv deleted, kept; /* descriptions, for people */
    char *obstacle, *error;    /* either may be NULL */
    bool has_helper;           /* it is a member, not a remote node */
};

struct removal {
    struct run_request *request;
    struct real_cluster cluster;
    struct real_answer answer;
    struct strv deleted, kept; /* of the configuration, except for the nodes' attributes */
    struct strv obstacles;
    struct removal_node *nodes;
    uint32_t node_count;
    bool has_role;
};

/* Fills in everything after `answer`, in place of an earlier survey. It changes nothing. */
void removal_survey(struct removal *removal);
void removal_clear(struct removal *removal);

/* Sends a request of protocol/removal.h to all members that have no `error`, and stores the
 * answers in `nodes`. */
void removal_ask_nodes(struct removal *removal, const char *name);

#endif
