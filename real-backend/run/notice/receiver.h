/* One notice, and the ways in which it is delivered. Private to this folder. */
#ifndef RUN_NOTICE_RECEIVER_H
#define RUN_NOTICE_RECEIVER_H

#include "core/caucus.h"
#include "core/cli/hooks.h"

#include <limits.h>

#define NOTICE_TURN_MS 60000 /* between two such notices about a node */

enum notice_event {
    NOTICE_BEGIN,
    NOTICE_FAILURE,
    NOTICE_ATTENTION,
    NOTICE_REST,
    NOTICE_CONTINUE,
    NOTICE_END,
    NOTICE_PROGRESS, /* for metrics alone */
    NOTICE_TURN,     /* for `turn` alone: the node is out of service */
};

/* Goes to the receiver's process as it is, up to the end of `text`. */
struct notice {
    enum notice_event event;
    struct cau_status_run run;
    cau_msec at;
    uint32_t nodes;
    uint32_t nodes_marked;
    cau_msec oldest_mark; /* or 0 */
    uint8_t why;          /* enum cau_reason */
    bool needs_somebody;
    bool auto_rollback;       /* the run is the one that follows a failed update */
    bool unexpected_downtime; /* at the end, of `service` and perhaps others */
    bool omissions;           /* at the end: something was left out */
    char cluster[256], node[256], service[256];
    char report[PATH_MAX]; /* the path of its report.json, or "" */
    char text[16384];      /* a line that says it all; details may follow */
};

/* Blocks. Returns NULL, or why it failed (malloc'd). */
char *receiver_deliver(struct cau_hook receiver, const struct notice *notice);

/* metrics.c */
char *receiver_metrics(const char *folder, const struct notice *notice);

/* Replaces the file PREFIX-CLUSTER.prom. Returns as receiver_deliver does. */
struct cau_text;
char *receiver_write_metrics(const char *folder, const char *prefix, const char *cluster,
                             const struct cau_text *text);

/* Writes the file about the services that have been failing since an update, and about the banned
 * copies in `standing`. `past` is described in account/past.h. Returns as receiver_deliver does. */
struct cJSON;
struct cau_standing;
char *receiver_write_failing(const char *folder, const char *cluster, const struct cJSON *past,
                             const struct cau_standing *standing);

#endif
