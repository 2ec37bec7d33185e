/* The services of a cluster and their instances, read from Pacemaker's XML.
 *
 * A service is a primitive, counted over all its instances. Each member of a group is one, and so
 * is a bundle. An instance on a guest node counts for the guest's host. No text here is NULL. */
#ifndef REAL_SERVICES_H
#define REAL_SERVICES_H

#include "core/event.h"
#include "core/util/text.h"
#include "real-backend/cib/cib.h"

#define SERVICE_NO_SCORE (-1) /* what Pacemaker assumes without a master-NAME attribute */

/* The meta-attribute by which a user declares that a clone's instances keep no data. */
#define SERVICE_STATELESS "caucus-stateless"

enum service_kind { SERVICE_PLAIN, SERVICE_CLONE, SERVICE_BUNDLE };

enum service_role {
    SERVICE_INACTIVE,   /* on the node, but serving nobody: starting, stopping or failed */
    SERVICE_UNPROMOTED, /* running; also while it is being promoted or demoted */
    SERVICE_PROMOTED,
};

struct service_instance {
    char *id;      /* as Pacemaker shows it: with ":N" in a unique clone */
    char *node;    /* may be a guest node */
    char *host;    /* the node itself, or the guest's host */
    int32_t score; /* promotion score, or SERVICE_NO_SCORE; a what-if has none */
    uint8_t role;  /* enum service_role */
    bool managed, blocked;
    bool awaits_demotion; /* it has failed, and may still be promoted */
    bool is_silent;       /* it does not answer, although its cluster has not noticed that yet */
};

/* A failed start, promotion or monitor that a host has on record. */
struct service_failure {
    char *host;
    char *exit_reason; /* what the agent reported */
    cau_msec last;     /* by the host's clock; 0: not recorded */
    uint32_t count;    /* of failed monitors, and at least 1 */
};

struct service {
    char *name;       /* the primitive's id, or the bundle's */
    char *primitive;  /* the name; of a bundle the primitive inside, or "" */
    char *group;      /* the group that it is a member of, or "" */
    char *parent;     /* the outermost resource: its clone, bundle or group, or itself */
    char *agent;      /* "ocf:heartbeat:pgsql"; one colon in all versions of Pacemaker */
    char *known_as;   /* for agents.def: the agent, or the program that `anything` starts */
    char *failed_on;  /* hosts with a failed start or promotion on record, separated by blanks */
    char *crashed_on; /* likewise, with a failed recurring monitor */
    char *promotion_failed_on; /* those of `failed_on` where it was the promotion */
    char *any_failure_on;      /* hosts with any failed operation on record */
    struct service_instance *instances;
    struct service_failure *failures;
    uint32_t instance_count, failure_count;
    uint32_t configured; /* instances, including the stopped ones */
    uint8_t kind;        /* enum service_kind */
    bool guarded;   /* not a fencing device, an orphan, a clone like ping, or Caucus' own role */
    bool auxiliary; /* a fencing device or a clone like ping */
    bool orphan;    /* no longer in the configuration */
    bool promotable;
    bool managed;  /* at least one instance, active or not */
    bool disabled; /* by target-role=Stopped or stop-all-resources */
    bool demoted;  /* by target-role=Unpromoted */

    /* From the configuration; zero in a what-if. */
    bool elects_late;        /* its agent scores a successor only when the primary is gone */
    uint16_t protection;     /* as in cau_service */
    bool stateless;          /* by stateless.def, or by the meta-attribute SERVICE_STATELESS */
    bool follows_attribute;  /* a location rule prefers the nodes with some value of an attribute */
    uint32_t server_minimum; /* instances that commits need, if the configuration decides; or 0 */
    int32_t stickiness;      /* of a plain one; a guest's includes its connection's */
    cau_msec monitor_ms; /* promotable: each role's shortest monitor interval, then the longer */
    cau_msec timeout_ms[CIB_ACTIONS]; /* 0 where it cannot be promoted or cannot migrate */
};

struct service_guest {
    char *node;
    char *host;  /* "" while it is stopped */
    bool bundle; /* Pacemaker made it for a bundle's replica */
};

/* What keeps a resource off a node now: a constraint as Pacemaker evaluates it, or bad health. */
struct service_obstacle {
    char *id, *resource; /* the constraint or its rule, and its target; both "" for bad health */
    char *node;
    char *attributes; /* the node attributes behind it, such as "pingd=0"; or "" */
    bool promotion_only;
};

/* A mandatory colocation or order: `dependent` cannot run without `base`. */
struct service_tie {
    const char *dependent, *base; /* borrowed from the model of the CIB */
    bool same_node;               /* in any role, it cannot run on a node without `base` */
};

/* A failed migrate_to or migrate_from that a node has on record. */
struct failed_migration {
    const char *node; /* borrowed from the model of the CIB */
    int64_t at;       /* in seconds, by the node's clock */
    uint32_t service; /* index in services.list */
};

struct service_alias;

struct services {
    struct service *list; /* in the order of the configuration */
    struct service_guest *guests;
    struct service_obstacle *obstacles;
    struct service_tie *ties;
    struct failed_migration *failed_migrations;
    struct service_alias *aliases; /* sorted; for services_find */
    uint32_t count, guest_count, obstacle_count, tie_count, failed_migration_count, alias_count;
};

struct service_counts {
    uint32_t running; /* promoted ones included */
    uint32_t promoted;
    uint32_t promotable; /* promoted, or running with a score that is not negative */
};

/* A snapshot has its services: snapshot.services, and snapshot.planned for where the scheduler is
 * taking them. This reads the end state of any answer of crm_simulate. Returns 0, or -EAGAIN when
 * it is no such XML; services_clear is due in each case. */
int services_parse_what_if(struct services *ret, const char *simulate_xml);
void services_clear(struct services *services);

/* The service that a resource belongs to: by its name, with or without ":N", or by a part of its
 * bundle. NULL: none. Takes logarithmic time. */
const struct service *services_find(const struct services *services, const char *id);

/* Is `name` the service's own, or that of its primitive, group, clone or bundle? */
bool service_is_named(const struct service *service, const char *name);

/* Is the resource one of the parts that surround a bundle's primitive? */
bool service_is_container(const struct service *service, const char *id);

/* Does a location rule on a node attribute decide where it may run? */
bool services_placed_by_attribute(const struct services *services, const struct service *service);

/* Is this the result of a finished migrate_to or migrate_from? */
bool service_is_migration(const struct cib_result *result);

/* All zero for NULL. */
struct service_counts service_count(const struct service *service);

/* Its first promoted instance, or NULL. */
const struct service_instance *service_primary(const struct service *service);

/* Does it keep a drain of that host from ending, being unmanaged or blocked there? */
bool service_is_fixed_on(const struct service *service, const char *host);

/* The distributed lock manager, if it is active on that host; else NULL. */
const struct service *services_dlm_on(const struct services *services, const char *host);

/* Its first instance on that host, or NULL. */
const struct service_instance *service_instance_on(const struct service *service, const char *host);

/* The guest node of that name, or NULL. */
const struct service_guest *services_find_guest(const struct services *services, const char *node);

/* The longest that moving one group, clone instance or primitive may take by its timeouts. */
cau_msec services_longest_move(const struct services *services);

/* ---- services_causes.c ---- */

/* Appends "; CAUSE" for each constraint, rule or health attribute that keeps the service off the
 * host. Returns whether one of them depends on a node attribute. */
bool services_append_obstacles(const struct services *services, const struct service *service,
                               const char *host, struct cau_text *text);

/* Returns the agent's reason for the last failure on the host, or "". */
const char *service_exit_reason(const struct service *service, const char *host);

/* Appends that reason and, for a promotable service, a warning against discarding its data. */
void service_append_failure(const struct service *service, const char *host, struct cau_text *text);

#endif
