/* A run directory in memory: what each node did when, what happened to it, how it ended.
 *
 * The directory is all that is known; nothing here needs the simulator or a cluster. Times are
 * milliseconds since the run's zero point (the scenario's start, or the first record), so that
 * pictures and tables count from zero. Texts are valid UTF-8 without control characters, whatever
 * was in the files: they still have to be escaped where they go. */
#ifndef ANALYSIS_RUN_H
#define ANALYSIS_RUN_H

#include "core/driver/report/spans.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define RUN_NO_NODE UINT32_MAX
#define RUN_NO_TIME INT64_MIN

enum run_mark_kind {
    RUN_MARK_DOWN,  /* it lost power or died */
    RUN_MARK_CUT,   /* a network was cut, votes were lost */
    RUN_MARK_UP,    /* it came back, or was healed */
    RUN_MARK_OTHER, /* any other event of the world */
    RUN_MARK_RUN,   /* the run itself: a further attempt, a take-over */
    RUN_MARK_KINDS
};

struct run_mark {
    int64_t at_ms;
    uint32_t node; /* RUN_NO_NODE: the cluster's or a coordinator's */
    enum run_mark_kind kind;
    bool coordinator;    /* concerns a coordinator; `who` is its name */
    const char *event;   /* the word of world.ndjson; "" for marks that records made */
    const char *label;   /* short, for pictures */
    const char *who;     /* as written: a node, a coordinator, or "" */
    const char *text;    /* more, or "" */
    bool storage;        /* storage_degraded or storage_ok */
    int64_t degraded_ms; /* of storage_degraded: until the next of these on its node, or the end */
};

/* A stretch of time that matters to the whole cluster. */
enum run_band_kind { RUN_BAND_NO_COORDINATOR, RUN_BAND_CUT, RUN_BAND_NO_QUORUM, RUN_BANDS };

struct run_band {
    int64_t from_ms, to_ms;
    enum run_band_kind kind;
};

/* See rests.h. */
struct run_rest {
    int64_t from_ms, to_ms;
};

struct run_update {
    uint32_t node;
    int64_t at_ms;
    const char *id, *title, *description;
    const char *previous, *version; /* of its package; "none" = not installed, "" = unknown */
    const char *package;            /* its name, or "" */
    const char *advisories;         /* see core/driver/advisories.h */
    const char *staged, *installed; /* result words, "" when it did not come to that */
    int64_t error;                  /* the installer's code of the last result */
    const char *cause;              /* why it failed last, as its node said it, or "" */
    const char **log;               /* the installer's last lines then */
    size_t log_count;
    uint32_t installs; /* results of an installation, all attempts */
    bool restart, security;
    size_t next; /* 1 + index of the node's next update, 0 = none */
};

/* An error that a retry might still repair. */
struct run_error {
    int64_t at_ms;
    uint32_t attempt;
    const char *state, *reason, *why, *event; /* the last two as of a node */
};

/* See core/driver/report/left_out.h. */
struct run_omission {
    const char *kind, *message;
};

struct run_removal {
    const char *name, *version;
};

/* An edited configuration file that an update has replaced, or given a new sibling. */
struct run_edit {
    const char *path, *sibling;
    bool replaced;
};

struct run_node {
    const char *name;
    const char *site;            /* or "" */
    const char *status;          /* "" while it has no result */
    const char *reason;          /* the record's word of its terminal error, or "" */
    const char *why;             /* the same as a sentence, or "" */
    const char *event;           /* that sentence without its hint; NULL while it has no result */
    const char *service_failure; /* a service failed on it, perhaps after its result; or NULL */
    struct cau_lane lane;
    struct run_error *errors;
    size_t error_count;
    size_t first_update;  /* 1 + index, 0 = none */
    int64_t ended_ms;     /* when its result came, or RUN_NO_TIME */
    int64_t suspended_ms; /* out of service, all attempts; the result's figure, else the spans' */
    uint32_t attempts, restarts;
    uint32_t succeeded, failed;         /* updates */
    const char *rebooted, *boot, *soft; /* NodeRebootResult, of its last restart, or "" */
    const char *trial_detail;           /* of its restart into a new kernel; NULL: there was none */
    bool trial_boot;
    struct run_omission *omissions; /* what was left out on it */
    size_t omission_count;
    struct run_removal *removals; /* packages that its updates removed */
    size_t removal_count;
    struct run_edit *edits;
    size_t edit_count;
    const char *undo_obstacle; /* or NULL */
    bool restart_pending, left_suspended, details_missing, excluded;
};

/* A time in which a service was down; or had no spare copy, and then only the times count. */
struct run_outage {
    int64_t from_ms, to_ms;
    const char *node, *to_node; /* where it stopped and where it came back, or "" */
    const char *cause;          /* the report's word */
    bool planned, ended, at_least;
};

/* See core/driver/report/downtime.h. */
struct run_service {
    const char *name;
    const char *message;                /* why its downtime was unexpected, or "" */
    const char *forecast;               /* in words, or "" */
    const char *first_node, *last_node; /* "" = nowhere */
    struct run_outage *outages, *no_spare, *lost_copies;
    size_t outage_count, no_spare_count, lost_copy_count;
    int64_t down_ms, longest_ms;
    int64_t no_spare_ms, forecast_ms, forecast_most_ms; /* or RUN_NO_TIME */
    uint32_t moves;
    bool unexpected, at_least;
};

/* What the cluster runs, as the world saw it; in a real run, its services. */
struct run_role {
    const char *name, *home; /* the node where it was at first */
    const char *node;        /* the last one that it ran on */
    const char *service;     /* that it is a copy of, or "" */
    struct run_outage *gaps; /* one for each stop, with times in UTC; simulations only */
    uint32_t moves;          /* starts on another node than before */
    uint32_t stops;          /* times it ran nowhere */
    int64_t down_ms;         /* all of them together */
    int64_t longest_ms;      /* the longest of them */
    int64_t since_ms;        /* it runs nowhere since then; RUN_NO_TIME: it runs */
};

struct run_votes {
    int64_t at_ms;
    int64_t expected, total, needed, out, margin;
    bool quorate;
};

/* One line of a list of names and values: run parameters, versions. */
struct run_fact {
    const char *name, *value;
};

struct run_facts {
    struct run_fact *list;
    size_t count;
};

struct run {
    const char *cluster, *run_id, *scenario, *assumed; /* "" when not known */
    const char *status;                                /* of the whole run; "" while it has none */
    const char *reason, *why, *event;                  /* as of a node */
    bool is_patroni;                                   /* by its context */
    bool quorum_lost; /* while the run had the lock, says its result */
    const char *zero; /* the zero point as written in UTC */
    int64_t zero_utc_ms;
    int64_t start_ms; /* the run's own start */
    int64_t end_ms;   /* its end; without a result, the last thing known */
    int64_t axis_ms;  /* pictures go on to here (rests_fold), where that is later than its end */
    bool rollback;
    bool simulated; /* there is a world.ndjson, if only an empty one */
    struct run_node *nodes;
    struct cau_lane coordinator;  /* spans only: when somebody drove the run */
    int64_t *coordinator_seen_ms; /* per span: its last record */
    struct run_mark *marks;       /* by time */
    struct run_band *bands;
    struct run_rest *rests; /* by time */
    size_t rest_count;
    struct run_update *updates;
    struct run_role *roles;
    struct run_service *services; /* the worst first; none in the runs of earlier versions */
    size_t service_count;
    size_t affected_count;   /* the first so many were down or without their spare copy */
    size_t unexpected_count; /* the first so many */
    const char *warning;     /* about those, or "" */
    struct run_votes *votes;
    const char *plan;       /* as in struct cau_report; or NULL */
    const char *incomplete; /* the note that records are missing, or NULL */
    const char **notes;     /* sentences */
    struct run_facts parameters, versions;
    size_t node_count, mark_count, band_count, update_count, role_count, vote_count, note_count;
    struct run_memory *memory; /* everything above lies in it */
};

/* Reads a run directory. records.ndjson must be there (it may be empty); report.json, world.ndjson,
 * votes.csv, scenario.json and manifest.json are used when they are. A torn last line of
 * records.ndjson (no newline, not JSON) is left out, as in a run that is still being written.
 * Returns NULL with one sentence (malloc'd) that names the file and the line. */
struct run *run_load(const char *dir, char **reterr_why);

/* The same for onlookers. A run without a result lasts until `now_utc_ms`, and at least a moment
 * beyond its last record, so that each node's present state has a span. Sentences lack what
 * programs on the nodes said, which may repeat their arguments. */
struct run *run_watch(const char *dir, int64_t now_utc_ms, char **reterr_why);
void run_free(struct run *run);

/* Returns the node with this name, or NULL. */
const struct run_node *run_find_node(const struct run *run, const char *name);

/* The time during which votes were recorded and the cluster was not quorate, and the smallest
 * margin; 0 and INT64_MAX without votes. */
int64_t run_unquorate_ms(const struct run *run);
/* Exposure: the time with quorum in which the loss of one more vote would have cost it. */
int64_t run_exposed_ms(const struct run *run);

/* The same of roles: the time in which at most one node was in service, so that the loss of one
 * more would have left roles without a place. */
int64_t run_last_place_ms(const struct run *run);
int64_t run_least_margin(const struct run *run);

/* "1h12m30s", "-1s": a time since the zero point, as the pictures have it: buf of 32 bytes.
 * Returns buf. */
char *run_word_clock(int64_t at_ms, char buf[32]);

/* "12.030", "-0.001": milliseconds as seconds, exactly: buf of 32 bytes. Returns buf. */
char *run_word_seconds(int64_t ms, char buf[32]);

/* "2030-01-01T00:12:30.250Z" of a time since the zero point: buf of 32 bytes. Returns buf. */
char *run_word_stamp(const struct run *run, int64_t at_ms, char buf[32]);

/* "2030-01-01 00:12:30 UTC" of a time since the zero point: buf of 32 bytes. Returns buf. */
char *run_word_time(const struct run *run, int64_t at_ms, char buf[32]);

/* Its status for choosing a colour: PartiallyFailed if it succeeded and a service failed on it. */
const char *run_node_verdict(const struct run_node *node);

/* What became of an update, in words. */
const char *run_update_result(const struct run_node *node, const struct run_update *update);

/* The node's status as people read it. */
const char *run_node_status_text(const struct run_node *node);

#endif
