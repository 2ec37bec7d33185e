/* What became of one run, in whole numbers: a row of a campaign, and all that is ever said of one.
 *
 * A new column is a row at the end of this list, and its number in sim/study/meter/; what is
 * stored, written, read, summed up and explained follows from the list. What may happen in a run
 * (enum campaign_event) stands where plans ask for it. */
#ifndef RESULT_H
#define RESULT_H

#include "core/util/json_write.h"
#include "scenarios/format/campaign.h"

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#define RESULT_SECOND 1000.0 /* ms */
#define RESULT_MINUTE 60000.0
#define RESULT_DAY    86400000.0

/* clang-format off */
/* id, name, unit, type; its mean's name and unit in summaries, NULL: none; what it is, a sentence
 * without full stop */
#define RESULT_LIST(X)                                                                             \
    X(OUTCOME, "outcome", "", WORD, NULL, 1,                                                       \
      "Succeeded, PartiallyFailed, Failed or Canceled; Refused: it ended before it changed "       \
      "anything; NotEnded: no coordinator completed it")                                           \
    X(LENGTH, "length_ms", "ms", NUMBER, NULL, 1,                                                  \
      "duration, from the start of the first coordinator to the end of the last; empty for "       \
      "NotEnded")                                                                                  \
    X(NODES_FAILED, "nodes_failed", "nodes", NUMBER, NULL, 1,                                      \
      "nodes that ended as Failed or PartiallyFailed, or that their update killed after the run")  \
    X(RESTARTS, "restarts", "", NUMBER, "restarts", 1, "node restarts ordered by the run")         \
    X(SUSPENDED, "suspended_ms", "ms", NUMBER, "suspended_min", RESULT_MINUTE,                     \
      "time that the run kept nodes out of service, summed over the nodes")                        \
    X(ROLE_MOVES, "role_moves", "", NUMBER, "role_moves", 1,                                       \
      "times a role started on another node")                                                      \
    X(ROLE_STOPS, "role_stops", "", NUMBER, NULL, 1, "times a role was interrupted")               \
    X(ROLE_DOWN, "role_down_ms", "ms", NUMBER, "role_down_s", RESULT_SECOND,                       \
      "downtime summed over the roles; each instance of a clone counts")                           \
    X(QUORUM_LOSSES, "quorum_losses", "", NUMBER, NULL, 1,                                         \
      "times no partition was quorate, planned or not")                                            \
    X(NO_QUORUM, "no_quorum_ms", "ms", NUMBER, "no_quorum_s", RESULT_SECOND,                       \
      "time without a quorate partition")                                                          \
    X(EXPOSED, "exposed_ms", "ms", NUMBER, "exposed_min", RESULT_MINUTE,                           \
      "time with no spare vote: one more lost vote would have cost quorum")                        \
    X(LAST_PLACE, "last_place_ms", "ms", NUMBER, "last_place_min", RESULT_MINUTE,                  \
      "time in which one more lost node would have left a role with nowhere to run")               \
    X(LEFT_SUSPENDED, "left_suspended", "", NUMBER, NULL, 1,                                       \
      "1 if the run's report lists nodes that it left out of service")                             \
    X(FAULTS, "faults", "", NUMBER, NULL, 1, "faults of the scenario that occurred")               \
    X(TURNS, "turns", "", NUMBER, NULL, 1, "events that the coordinators processed")               \
    X(VIOLATIONS, "violations", "", NUMBER, "violations", 1,                                       \
      "safety violations: by Caucus, which is a bug, or by the compared tool")                     \
    X(DIGEST, "digest", "", HASH, NULL, 1,                                                         \
      "64-bit hash of all events and of the coordinators' final state; equal for identical runs")  \
    X(WINDOWS, "windows", "", NUMBER, NULL, 1, "maintenance windows until the last node started")  \
    X(BEGUN, "begun_in_window", "nodes", NUMBER, NULL, 1,                                          \
      "nodes started inside a window, retries included")                                           \
    X(LATE, "ended_outside", "nodes", NUMBER, NULL, 1,                                             \
      "nodes that ended after their window closed")                                                \
    X(SERVICE_DOWN, "service_down_ms", "ms", NUMBER, "service_down_s", RESULT_SECOND,              \
      "time without a running instance, or without a promoted one, summed over the services")      \
    X(SERVICES_LOST, "services_lost", "services", NUMBER, "services_lost", 1,                      \
      "services that were up at some time and are still down an hour after the run or its harm")   \
    X(WORST_DOWN, "worst_service_down_ms", "ms", NUMBER, "worst_service_down_s", RESULT_SECOND,    \
      "downtime of the service that was down longest")                                             \
    X(UNPATCHED, "nodes_unpatched", "nodes", NUMBER, "nodes_unpatched", 1,                         \
      "nodes that were not excluded and did not succeed, or that their update killed later")       \
    X(NODES_LOST, "nodes_lost", "nodes", NUMBER, "nodes_lost", 1,                                  \
      "nodes that the run took out of service and did not bring back, or that its update killed")  \
    X(NO_SPARE_COPY, "no_spare_copy_ms", "ms", NUMBER, "no_spare_copy_s", RESULT_SECOND,           \
      "time that a replicated service ran on its last copy; the longest of any service")          \
    X(UNTRIED, "nodes_untried", "nodes", NUMBER, NULL, 1,                                          \
      "nodes that still needed work, but were neither drained nor installed on; after a failure "  \
      "other than too many failed or lost nodes, all that have not succeeded")                     \
    X(HARMED, "nodes_harmed", "nodes", NUMBER, NULL, 1,                                            \
      "nodes that installed a bad update, or tried to; empty if no update is bad")                 \
    X(UNPATCHED_TIME, "unpatched_ms", "ms", NUMBER, "unpatched_days", RESULT_DAY,                  \
      "time from the start until a node is updated, as the mean of the nodes; one that is left "   \
      "or harmed waits for the next run")                                                          \
    X(DOWN_BEFORE, "nodes_down_before", "nodes", NUMBER, NULL, 1,                                  \
      "nodes that a fault had taken down before the run began")                                    \
    X(NO_QUORUM_BEFORE, "no_quorum_before", "", NUMBER, NULL, 1,                                   \
      "1 if such faults alone cost quorum; that loss and its outages count in no other column")    \
    X(WRITES_LOST, "writes_lost", "", NUMBER, NULL, 1,                                             \
      "1 if a promotion lost writes: of an outdated replica, or of an asynchronous one after a "   \
      "crash")                                                                                     \
    X(PAST_WINDOW, "past_window_ms", "ms", NUMBER, NULL, 1,                                        \
      "time from the close of the first window to the end of the run; 0 if it has ended by then")  \
    X(STOP_REASON, "stop_reason", "", REASON, NULL, 1,                                             \
      "why the run was aborted, such as MaxLostNodesExceeded, or the timeout by which too many "   \
      "slow nodes failed; None if it finished or did not end")                                     \
    X(PAST_TRACE, "outlasts_trace", "", NUMBER, NULL, 1,                                           \
      "1 if the scenario's failure trace ended before the run did")
/* clang-format on */

#define RESULT_ID(id, name, unit, type, mean, per, what) RESULT_##id,
enum result_column { RESULT_LIST(RESULT_ID) RESULT_COLUMNS };
#undef RESULT_ID

/* From this column on, a run has RESULT_NONE where the version that stored it had no such column.
 */
#define RESULT_FIRST_OPTIONAL RESULT_SERVICE_DOWN

/* A run that lacks this column was stored by a version that stopped measuring when the coordinator
 * ended, so its harm is not comparable. */
#define RESULT_FIRST_WITH_AFTERMATH RESULT_DOWN_BEFORE

/* A plan may be older than a column and have a factor of its name. The factor keeps the name in
 * the CSV files, and the column's name gets this suffix. */
#define RESULT_SUFFIX ".result"

enum result_type { RESULT_NUMBER, RESULT_WORD, RESULT_HASH, RESULT_REASON };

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

#define RESULT_FAULT_BITS 64u

/* Returns a fault's bit in `missed_faults`. All later faults share the last one. */
static inline uint32_t result_fault_bit(uint32_t fault)
{
    return fault < RESULT_FAULT_BITS ? fault : RESULT_FAULT_BITS - 1;
}

struct result {
    int64_t of[RESULT_COLUMNS];
    /* Not stored. */
    uint64_t missed_faults; /* those that did not strike */
    uint32_t worst_service; /* the index of the one that RESULT_WORST_DOWN is about, unless 0 ms */
    uint32_t down_too_long; /* a bit for each requirement on downtime whose event happened */
    uint32_t unasked_out;   /* the most nodes out when a placement that matters was guessed */
    uint32_t setbacks;      /* at least as many as any limit on failures or retries has counted */
    bool is_undisturbed;    /* nothing failed by chance, apart from a bad update */
    bool took_node_out;
    bool lost_only_lag; /* writes were lost, but only as in any crash of an asynchronous primary */
    bool hides_failure; /* see sim_hidden_failures */
};

/* What happened in it, as bits: 1 << enum campaign_event. */
uint32_t result_events(const struct result *result);

/* Returns whether an event describes how the run or its nodes ended, rather than harm to the
 * cluster or a time limit. */
static inline bool result_is_outcome_event(uint32_t event)
{
    return event < CAMPAIGN_EVENTS && event != CAMPAIGN_QUORUM_LOST &&
           event != CAMPAIGN_WRITES_LOST;
}

/* Its length, ms; INFINITY: it did not end. Of `through` also where not all nodes had their turn:
 * who gives up is soon done, and nothing is. */
double result_length(const struct result *result);
double result_through(const struct result *result);

/* A number as results.csv has it, and back; false: no run gives such a text. */
void result_print(FILE *file, enum result_column column, int64_t value);
bool result_read(enum result_column column, const char *text, int64_t *ret);

/* Writes an object with a member for each column, which is null where results.csv is empty. */
void result_put_json(struct json_writer *json, const char *key, const struct result *result);

#endif
