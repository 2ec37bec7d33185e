/* How a cluster stands: at the end of a run by its report, or now by a snapshot. */
#ifndef CAU_REPORT_STANDING_H
#define CAU_REPORT_STANDING_H

#include "core/time.h"
#include "core/util/strv.h"

struct cau_node_standing {
    const char *name;    /* borrowed */
    uint32_t conditions; /* enum cau_condition */
};

struct cau_fail_count {
    char *service, *node;
};

/* An outdated copy of a database that a run has banned [SPEC 9.24]. */
struct cau_banned_copy {
    char *service, *node;
    char *constraint; /* its id, or "" if no run could write the ban yet */
    cau_msec since;   /* when the copy stopped, or 0 if that is not known */
    char *start_role; /* if it needs a rebuild but may not run: the schema's promoted role; or "" */
    bool has_primary;
    bool needs_rebuild; /* it may have skipped writes */
    bool lacks_log;     /* it needs a rebuild because the primary has removed its log */
    bool is_promoted;   /* in spite of its ban, so writes may be lost */
};

/* All zero is empty. */
struct cau_standing {
    struct cau_node_standing *nodes;
    struct cau_fail_count *fail_counts;
    struct cau_banned_copy *bans;
    size_t node_count, fail_count_count, ban_count;
    struct strv services_down, services_without_spare;
    struct strv services_without_successor; /* down, with replicas of which none can be promoted */
    bool no_quorum;
    bool no_witness; /* one is configured, but does not vote */
    bool unsettled;  /* the nodes disagree about membership or quorum */
    bool observed;   /* the whole cluster was seen, so what is not listed is well */
};

/* One that is freed at the end of its block. */
#define CAU_STANDING CAU_AT_END(cau_standing_clear) struct cau_standing

void cau_standing_add_node(struct cau_standing *standing, const char *name, uint32_t conditions);
void cau_standing_add_fail_count(struct cau_standing *standing, const char *service,
                                 const char *node);
/* Returns the new entry, for the caller to complete. */
struct cau_banned_copy *cau_standing_add_ban(struct cau_standing *standing, const char *service,
                                             const char *node, const char *constraint,
                                             const char *start_role);

/* Returns the nodes that have any of these conditions. */
struct strv cau_standing_nodes_with(const struct cau_standing *standing, uint32_t conditions);

/* Adds the services that are down or have no spare copy at `until`, by the text of a
 * services.ndjson. A service should have a spare copy if it ever had one there, or if it is among
 * `replicated`, which may be NULL. */
void cau_standing_read_services(struct cau_standing *standing, const char *log, cau_msec until,
                                const struct strv *replicated);

void cau_standing_clear(struct cau_standing *standing);

#endif
