/* What became of one run, in whole numbers: a row of a campaign, and all that is ever said of one.
 *
 * A new column is a row at the end of this list, and its number in sim/study/measure.c; what is
 * stored, written, read, summed up and explained follows from the list. What may happen in a run
 * (enum campaign_event) stands where plans ask for it. */
#ifndef RESULT_H
#define RESULT_H

#include "scenarios/format/campaign.h"

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#define RESULT_SECOND 1000.0 /* ms */
#define RESULT_MINUTE 60000.0

/* clang-format off */
/* id, name, unit, type; its mean's name and unit in summaries, NULL: none; what it is, a sentence
 * without full stop */
#define RESULT_LIST(X)                                                                             \
    X(OUTCOME, "outcome", "", WORD, NULL, 1,                                                       \
      "Succeeded, PartiallyFailed, Failed, Canceled; Refused: it ended before anything was "       \
      "touched; NotEnded: no coordinator brought it to an end")                                    \
    X(LENGTH, "length_ms", "ms", NUMBER, NULL, 1,                                                  \
      "from the first coordinator's start to the last one's end; empty: NotEnded")                 \
    X(NODES_FAILED, "nodes_failed", "nodes", NUMBER, NULL, 1,                                      \
      "that ended as Failed or PartiallyFailed")                                                   \
    X(RESTARTS, "restarts", "", NUMBER, "restarts", 1, "restarts of nodes by the run")             \
    X(SUSPENDED, "suspended_ms", "ms", NUMBER, "suspended_min", RESULT_MINUTE,                     \
      "that nodes were kept out of service by the run, all nodes together")                        \
    X(ROLE_MOVES, "role_moves", "", NUMBER, "role_moves", 1,                                       \
      "how often a role began to run on another node")                                             \
    X(ROLE_STOPS, "role_stops", "", NUMBER, NULL, 1, "how often a role did not run for a while")   \
    X(ROLE_DOWN, "role_down_ms", "ms", NUMBER, "role_down_s", RESULT_SECOND,                       \
      "that roles did not run, all roles together; each instance of a clone counts")               \
    X(QUORUM_LOSSES, "quorum_losses", "", NUMBER, NULL, 1,                                         \
      "how often no partition was quorate, planned or not")                                        \
    X(NO_QUORUM, "no_quorum_ms", "ms", NUMBER, "no_quorum_s", RESULT_SECOND,                       \
      "in which no partition was quorate")                                                         \
    X(EXPOSED, "exposed_ms", "ms", NUMBER, "exposed_min", RESULT_MINUTE,                           \
      "in which one more vote lost would have cost quorum")                                        \
    X(LAST_PLACE, "last_place_ms", "ms", NUMBER, "last_place_min", RESULT_MINUTE,                  \
      "in which one more node lost would have left roles no place")                                \
    X(LEFT_SUSPENDED, "left_suspended", "", NUMBER, NULL, 1,                                       \
      "1: the run's report names nodes that it left out of service")                               \
    X(FAULTS, "faults", "", NUMBER, NULL, 1, "how often faults of the scenario happened")          \
    X(TURNS, "turns", "", NUMBER, NULL, 1,                                                         \
      "turns of all coordinators: events that one of them took in")                                \
    X(VIOLATIONS, "violations", "", NUMBER, "violations", 1,                                       \
      "invariants that were broken: a defect of Caucus, or, where another decides, a finding "     \
      "about him")                                                                                 \
    X(DIGEST, "digest", "", HASH, NULL, 1,                                                         \
      "64 bits over all that happened and over what the coordinators knew at the end: equal for "  \
      "equal runs")                                                                                \
    X(WINDOWS, "windows", "", NUMBER, NULL, 1, "windows in which nodes were begun")                \
    X(BEGUN, "begun_in_window", "nodes", NUMBER, NULL, 1,                                          \
      "that were begun in a window, further attempts included")                                    \
    X(LATE, "ended_outside", "nodes", NUMBER, NULL, 1, "those of them that ended after it closed") \
    X(SERVICE_DOWN, "service_down_ms", "ms", NUMBER, "service_down_s", RESULT_SECOND,              \
      "that services had no running instance, or no promoted one, all services together; "         \
      "empty: made by a version that did not measure it")                                          \
    X(SERVICES_LOST, "services_lost", "services", NUMBER, "services_lost", 1,                      \
      "that were up at some time and are down at the end; empty as for service_down_ms")      \
    X(WORST_DOWN, "worst_service_down_ms", "ms", NUMBER, "worst_service_down_s", RESULT_SECOND,    \
      "the downtime of the service that is down longest; empty as for service_down_ms")            \
    X(UNPATCHED, "nodes_unpatched", "nodes", NUMBER, "nodes_unpatched", 1,                         \
      "that are not excluded and have not succeeded; empty as for service_down_ms")                \
    X(NODES_LOST, "nodes_lost", "nodes", NUMBER, "nodes_lost", 1,                                  \
      "that the run took out of service and has not brought back; empty as for service_down_ms")
/* clang-format on */

#define RESULT_ID(id, name, unit, type, mean, per, what) RESULT_##id,
enum result_column { RESULT_LIST(RESULT_ID) RESULT_COLUMNS };
#undef RESULT_ID

enum result_type { RESULT_NUMBER, RESULT_WORD, RESULT_HASH };

struct result_column_info {
    const char *name, *unit, *what;
    enum result_type type;
    const char *mean; /* or NULL */
    double per;
};
extern const struct result_column_info result_columns[RESULT_COLUMNS];

/* How it ended. */
enum result_outcome {
    RESULT_SUCCEEDED,
    RESULT_PARTIALLY_FAILED,
    RESULT_FAILED,
    RESULT_CANCELED,
    RESULT_REFUSED,   /* it ended before anything was touched */
    RESULT_NOT_ENDED, /* no coordinator brought it to an end */
    RESULT_OUTCOMES
};
extern const char *const result_outcome_words[RESULT_OUTCOMES]; /* "Succeeded", ... */

#define RESULT_NONE (-1) /* a number that this run does not have */

struct result {
    int64_t of[RESULT_COLUMNS];
    /* Not stored. */
    uint32_t worst_service; /* the index of the one that RESULT_WORST_DOWN is about, unless 0 ms */
    uint32_t down_too_long; /* a bit for each requirement on downtime whose event happened */
};

/* What happened in it, as bits: 1 << enum campaign_event. */
uint32_t result_events(const struct result *result);

/* Its length, ms; INFINITY: it did not end. Of `through` also where not all nodes had their turn:
 * who gives up is soon done, and nothing is. */
double result_length(const struct result *result);
double result_through(const struct result *result);

/* A number as results.csv has it, and back; false: no run gives such a text. */
void result_print(FILE *file, enum result_column column, int64_t value);
bool result_read(enum result_column column, const char *text, int64_t *ret);

#endif
