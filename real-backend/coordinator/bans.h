/* The bans of outdated copies that are in a CIB [SPEC 9.24]. node/cluster/ban.h has their form.
 *
 * An id is BAN_PREFIX and "SECONDS.EVIDENCE.NODE.SERVICE". SECONDS is the time since which the copy
 * is outdated, or 0. EVIDENCE is "m" if the service was measured then and else "s", followed by a
 * digest of the last promotion under an agent that publishes it. NODE is the node's id. */
#ifndef REAL_BANS_H
#define REAL_BANS_H

#include "core/view.h"
#include "real-backend/coordinator/services.h"

struct ban {
    const char *id, *service, *node;
    cau_msec outdated_at; /* 0: not known */
    enum cau_ban kind;
    bool was_measured;    /* so only a measurement can lift it */
    bool primary_changed; /* as in cau_copy */
    bool is_legacy;       /* a hold or ban of 0.7.0 or earlier, which a run converts */
};

struct bans {
    struct ban *list;
    uint32_t count;
};

/* Adds the bans of a CIB. They borrow from it; free the list. */
void bans_parse(struct bans *bans, const struct cib *cib, const struct services *services);

/* Returns the ban with this id on a node. It borrows both. Its `service` is NULL if the id does not
 * have today's form. */
struct ban ban_parse(const struct cib *cib, const struct services *services, const char *id,
                     const char *node, enum cau_ban kind);

/* Returns the ban of a service on a node, or NULL. One of today's form comes first. */
const struct ban *bans_find(const struct bans *bans, const char *service, const char *node);

/* Returns the id for a ban with these `outdated_at`, `was_measured` and `primary_changed`;
 * malloc'd. */
char *ban_format_id(const struct ban *ban, const struct cib *cib, const struct service *service,
                    const char *node_id);

/* Returns what the agent has published about the service's last promotion, or "". */
const char *ban_find_promotion(const struct cib *cib, const struct service *service);

/* Returns the name that the CIB's schema has for the promoted role. */
const char *ban_promoted_role(const struct cib *cib);

#endif
