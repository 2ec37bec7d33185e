/* The model of a cluster: what a CIB means, however it is written.
 *
 * cib_parse resolves templates, tags, resource sets, patterns, id-ref, inherited attributes and
 * defaults as Pacemaker does, and gives each option one name and each value one spelling. No other
 * code needs to know of those forms. Rules that depend on a node or on the time are not evaluated,
 * because that is the scheduler's job.
 *
 * All lists are linked by `next`, and NULL is the empty list. The struct cib owns everything. */
#ifndef REAL_CIB_H
#define REAL_CIB_H

#include "core/time.h"
#include "core/util/strv.h"

#include <stdbool.h>
#include <stdint.h>

#define CIB_INFINITY      1000000   /* Pacemaker's highest score */
#define CIB_HEALTH_PREFIX "#health" /* of the node attributes that Pacemaker adds up */
#define CIB_SCORE_PREFIX  "master-" /* of the node attributes that hold promotion scores */

#define CIB_EACH(at, list) for (__typeof__(*(list)) const *at = (list); at != NULL; at = at->next)

/* An attribute in effect. Lists of them are sorted by name. A name occurs more than once only if
 * rules choose between its values; the first one is then the best guess. */
struct cib_pair {
    struct cib_pair *next;
    const char *name, *value; /* in the spelling of settings.def, if that lists the name */
    const char *rule;         /* the condition under which it applies, as text; or NULL */
    bool is_default;          /* it means the same as no attribute */

    /* How it is written, for messages and repairs. */
    const char *written_name, *written_value;
    const char *id, *set_id;     /* either may be NULL */
    const char *owner;           /* the resource, template or node that has it; NULL: a default */
    uint32_t position;           /* rises in the order of the document */
    struct cib_pair *overridden; /* the other attributes of this name, which have no effect */
};

/* ---- resources ---- */

enum cib_action {
    CIB_START,
    CIB_STOP,
    CIB_PROMOTE,
    CIB_DEMOTE,
    CIB_MIGRATE_TO,
    CIB_MIGRATE_FROM,
    CIB_ACTIONS /* their number, and any other action */
};

extern const char *const cib_action_names[CIB_ACTIONS];

struct cib_operation {
    struct cib_operation *next;
    const char *name;
    const char *role; /* "Promoted", "Stopped" or NULL */
    cau_msec interval_ms;
    cau_msec timeout_ms;   /* the longest, if rules choose */
    struct cib_pair *meta; /* its own attributes, its meta-attributes and op_defaults */
    struct cib_pair *parameters;
};

/* Those up to CIB_GROUP have a single instance. */
enum cib_kind { CIB_PRIMITIVE, CIB_GROUP, CIB_CLONE, CIB_BUNDLE };

struct cib_resource {
    struct cib_resource *next;         /* in the document's order, so members follow their parent */
    const struct cib_resource *parent; /* or NULL */
    const struct cib_resource *top;    /* the outermost resource, which may be this one */
    const struct cib_resource *after;  /* the member before it in its group, or NULL */
    const char *id;
    const char *template;                   /* or NULL */
    const char *standard, *provider, *type; /* of a primitive's agent; else NULL */
    const char *container;                  /* a bundle's image, network and storage, as text */
    enum cib_kind kind;
    bool promotable;                    /* its clone or bundle is */
    struct cib_pair *parameters, *meta; /* including what it inherits */
    struct cib_pair *utilization;
    struct cib_operation *operations; /* has each cib_action, unless it is a group or a clone */
};

/* ---- constraints ---- */

/* A node attribute that a rule reads. */
struct cib_term {
    struct cib_term *next;
    const char *attribute;
    const char *operation, *value; /* either may be NULL; a score-attribute has neither */
    bool nested;                   /* in a rule within the rule */
};

enum cib_relation { CIB_LOCATION, CIB_COLOCATION, CIB_ORDER, CIB_TICKET };

/* A constraint on one resource or one pair. An element of the CIB may yield many with the same id.
 */
struct cib_constraint {
    struct cib_constraint *next;
    enum cib_relation relation;
    const char *id;
    const char *resource;              /* of a pair, the dependent one: "rsc" or "then" */
    const char *other;                 /* "with-rsc", "first" or the ticket; NULL in a location */
    const char *role, *other_role;     /* "Promoted", "Unpromoted", "Stopped", or NULL for any */
    const char *action, *other_action; /* of an order */
    int32_t score;                     /* of an order: CIB_INFINITY if it is mandatory, else 0 */
    struct cib_pair *options;          /* such as resource-discovery or symmetrical */

    /* Of a location. A rule that only names nodes, perhaps for a limited time, sets `node` too. */
    const char *node;
    const char *rule_id;
    const char *rule;  /* as text; NULL if `node` says everything */
    const char *until; /* the end of its date expression, or NULL */
    struct cib_term *terms;
};

struct cib_fencing_level {
    struct cib_fencing_level *next;
    const char *node; /* or the level's pattern or attribute, if that selects no node */
    const char *index, *devices;
};

/* ---- nodes and status ---- */

/* An operation on record. */
struct cib_result {
    struct cib_result *next;
    enum cib_action action;
    bool is_monitor, pending;
    cau_msec interval_ms, duration_ms;
    int64_t changed_at; /* in seconds, by the node's clock */
    int64_t call;
    int64_t rc, expected_rc; /* -1: not recorded */
    const char *exit_reason; /* or NULL */
};

struct cib_history {
    struct cib_history *next;
    const char *resource; /* with ":N" in a unique clone */
    struct cib_result *results;
    const struct cib_result *last_failure; /* one of them, or NULL; it may be a probe's surprise */
};

struct cib_node {
    struct cib_node *next;
    const char *name, *id;
    bool configured;    /* false: only the status section has it */
    bool member;        /* not a remote or guest node */
    bool expected_down; /* the DC has recorded that; see coordinator/watch/departure.c */
    struct cib_pair *permanent, *transient;
    struct cib_pair *attributes; /* both; a transient one overrides a permanent one */
    struct cib_pair *utilization;
    struct cib_history *histories;
};

/* Zeroed, it is a valid model without content. */
struct cib {
    bool configured; /* it has a <configuration> */
    const char *feature_set;
    const char *schema; /* such as "pacemaker-3.9", or NULL */
    const char *missing_id,
        *missed_by; /* the first reference to nothing, and whose it is; or NULL */
    struct cib_pair *options;
    struct cib_pair *resource_defaults; /* already part of each resource's `meta` */
    struct cib_pair *tickets;           /* "true" if this site holds it and it is not in standby */
    struct cib_node *nodes;
    struct cib_resource *resources;
    struct cib_constraint *constraints;
    struct cib_fencing_level *fencing_levels;
    struct cib_storage *storage;
};

/* Returns 0, -EINVAL if the text is no CIB, or -EFBIG with a malloc'd message in `reterr_why`
 * (which may be NULL) if it exceeds a limit. After a failure the model is empty. */
int cib_parse(struct cib *ret, const char *text, char **reterr_why);
void cib_clear(struct cib *cib);

/* ---- look-up; each returns NULL if there is none ---- */

const struct cib_resource *cib_find_resource(const struct cib *cib, const char *id);
const struct cib_node *cib_find_node(const struct cib *cib, const char *name);
const struct cib_pair *cib_find_pair(const struct cib_pair *pairs, const char *name);
const char *cib_get(const struct cib_pair *pairs, const char *name);
const char *cib_node_value(const struct cib *cib, const char *node, const char *name);
const char *cib_parameter(const struct cib *cib, const char *resource, const char *name);

/* Returns the value of a cluster option, or Pacemaker's default. Options that Pacemaker 3 renamed
 * have their old names, such as "stonith-enabled". */
const char *cib_option(const struct cib *cib, const char *name);
const char *cib_option_name(const char *written_name);

/* Adds the names that begin with `prefix`, unless the list has them. */
void cib_list_names(struct strv *names, const struct cib_pair *pairs, const char *prefix);

/* Is `id` that of the resource, or of one that contains it? */
bool cib_is_within(const struct cib_resource *resource, const char *id);

/* Is it a location of -INFINITY on one node, such as `crm_resource --ban` leaves? */
bool cib_is_ban(const struct cib_constraint *constraint);

/* ---- values ---- */

/* Is it one of Pacemaker's spellings of true? NULL is false. */
bool cib_is_true(const char *value);

/* Parses "90", "90s", "500ms", "2min", "1h" or a period. Returns 0 for NULL and for nonsense. */
cau_msec cib_duration(const char *text);

/* Parses a score. Returns `otherwise` for NULL. */
int32_t cib_score(const char *text, int32_t otherwise);

/* Returns CIB_ACTIONS for any other name, and for NULL. */
enum cib_action cib_action(const char *name);

/* ---- comparison ---- */

struct cib_setting {
    const char *subject; /* "cluster option", "resource db", "resource db parameter", "location" */
    const char *name, *value;
    const char *rule;     /* the condition under which it applies, or NULL */
    const char *resource; /* that it is about, or NULL */
    const char *id;       /* of its constraint, or NULL; no part of the meaning */
    bool may_be_secret;   /* the value is passed to an agent or a container */
};

/* Lists the meaning of the options, resources, constraints and fencing levels, and the capacities
 * of the nodes. Two CIBs that mean the same give the same settings, though not in the same order.
 * A value that equals the default is left out. The strings last only for the call. */
void cib_list_settings(const struct cib *cib,
                       void (*visit)(void *ctx, const struct cib_setting *setting), void *ctx);

#endif
