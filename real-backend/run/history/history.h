/* `caucus report list|show|export|keep`: the runs that the nodes have kept. */
#ifndef HISTORY_H
#define HISTORY_H

#include "core/driver/report/model.h"
#include "real-backend/run/command.h"
#include "real-backend/run/history/records.h"
#include "real-backend/run/nodes.h"

int history_command(char **argv);

/* One run, merged from all copies. */
struct history_run {
    char id[37];
    char start[32], duration[32], status[32]; /* "": not known */
    unsigned succeeded, failed, updates;      /* nodes, nodes, installed updates */
    struct cau_report result;                 /* `report`, parsed; all zero without one */
    struct run_pairs copies, damaged;         /* node -> "", node -> file */
    struct history_records files;
    char *records, *report; /* report: NULL if nothing can be read */
    char *started_by;       /* who has started its first coordinator; NULL: not known */
    uint64_t first_epoch;   /* of that coordinator */
    char *reason;           /* its --reason, or else a successor's, as one line; NULL: none */
};

struct history {
    struct history_run *runs; /* oldest first */
    uint32_t count;
};

struct history_source {
    const char *command; /* for messages */
    struct real_cluster cluster;
    struct real_answer answer;
    struct run_pairs silent; /* node -> "": it did not answer, and is not asked again */
    const char *search;      /* the list of runs includes the updates with one of these words */
    bool incomplete;         /* some node has failed some request */
};

/* ---- gather.c ---- */

typedef void history_hear(void *ctx, const char *node, const struct wire_said *said);

/* Asks all nodes, and names those that fail. Returns 0, or an exit code if none has answered. */
int history_ask(struct history_source *source, const struct wire_request *request,
                history_hear *hear, void *ctx);

/* One run in full, or (NULL) all runs without their details. Returns as history_ask does. */
int history_gather(struct history_source *source, const char *run, struct history *ret);
void history_done(struct history *history);

/* ---- list.c ---- */

/* A row for each run, as text, json, csv or html. */
void history_list(struct cau_text *ret, const struct history *history, const char *cluster,
                  const char *format);

/* ---- export.c: each returns 0, or an exit code after a sentence ---- */

int history_show(struct history_source *source, const char *run, const char *format,
                 const char *table);
/* `format` NULL: all. */
int history_export(struct history_source *source, const struct history *history, const char *format,
                   const char *out);

#endif
