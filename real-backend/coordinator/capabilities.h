/* Is a node as good as before its update [SPEC 9.11]?
 *
 * Readings from before the first change, the baseline, are stored in the drain's note. Comparing
 * them with later readings gives a list of what the node lacks. These functions only compute;
 * measure.c asks the nodes. `node` is an index into the snapshot's nodes. */
#ifndef REAL_CAPABILITIES_H
#define REAL_CAPABILITIES_H

#include "core/services/fact.h"
#include "core/util/strv.h"
#include "real-backend/coordinator/guard.h"

/* What this coordinator has measured of one node. */
struct measurements {
    struct readings baseline; /* for its first note */
    struct readings now;      /* all requested after its last change */
    /* What the node could host with its former attributes, and with its present ones. */
    struct services hosted_before, hosted_now;
    char *hosting_changes;   /* the hosting_changes() that those two are about, or NULL */
    char *failed_units;      /* by its latest report, separated by blanks; NULL before the first */
    char *old_failed_units;  /* the same by its first report */
    char *failed_unchanged;  /* the same when `updated` was set, and so after its drain */
    char *named_units;       /* of which the run has warned */
    bool updated;            /* an installation or restart was ordered, so the baseline is final */
    bool attributes_overdue; /* its agents have had time to set their attributes */
};

/* Something that the node could do, and is not known to be able to do now. */
struct loss {
    char *message; /* follows the node's name */
    uint32_t service;
    enum cau_capability capability;
    enum cau_fact now;
};

struct losses {
    struct loss *list;
    uint32_t count;
};

/* ---- capabilities.c ---- */

void measurements_clear(struct measurements *measurements);
void losses_clear(struct losses *losses);

/* Takes the message. */
void losses_add(struct losses *losses, enum cau_capability capability, enum cau_fact now,
                uint32_t service, char *message);

/* Never returns NULL. */
const struct measurements *capabilities_measurements(const struct guard *guard, uint32_t node);

/* Returns MEASURE_FENCE or MEASURE_RESOURCE; 0 if the service's agent is never called. */
char capabilities_kind(const struct service *service);

/* Must the service's agent be called on the node: for the baseline, or to compare with it? */
bool capabilities_need_call(const struct guard *guard, uint32_t node,
                            const struct service *service);

/* Makes the baseline from the node's results, and lists what could not be measured. */
void capabilities_record(struct readings *ret, const struct guard *guard, uint32_t node,
                         const struct readings *results, struct strv *ret_unmeasured);

/* Returns the message about that list, malloc'd. `when` is "before" or "after". */
char *capabilities_describe_risk(const struct strv *unmeasured, const char *when);

/* Adds a note of the verb Measure to the results, and ignores any other note. */
void capabilities_parse_result(struct readings *results, const char *key, const char *text);

/* Adds the losses that the node's own results show, or all losses. */
void capabilities_compare_results(struct losses *ret, const struct guard *guard, uint32_t node);
void capabilities_compare(struct losses *ret, const struct guard *guard, uint32_t node);

/* Lists the services whose check failed or was skipped after the update without counting as a loss,
 * mostly because they ran on the node before, so that there is no earlier result. */
void capabilities_list_unverified(struct strv *ret, const struct guard *guard, uint32_t node);

/* Has this fence device failed to start on the node, where it was not broken before? */
bool capabilities_fence_failed(const struct guard *guard, uint32_t node,
                               const struct service *service);

/* ---- daemons.c [SPEC 9.22] ---- */

/* Adds the node's active daemons and its failed units to a baseline. */
void daemons_record(struct readings *baseline, const struct guard *guard, uint32_t node,
                    const struct readings *results);

/* Returns the baseline for the node's daemons, which is empty before its turn. A node that is
 * updated without a drain has no note, so only this coordinator knows it. */
const struct readings *daemons_baseline(const struct guard *guard, uint32_t node);

void daemons_compare(struct losses *ret, const struct guard *guard, uint32_t node);

/* Sets the fact `daemons` of a node without a note. guard_facts() sets that of the others. */
void daemons_add_unnoted_facts(const struct guard *guard, const struct snapshot_node *node,
                               struct cau_node_facts *facts);

/* ---- links.c ---- */

/* Adds the node's Corosync links to a baseline, if it has several. */
void links_record(struct readings *baseline, const struct readings *results);

void links_compare(struct losses *ret, const struct guard *guard, uint32_t node);

/* Describes the links that do not connect to a peer which another link reaches; malloc'd, or NULL
 * if there is none. */
char *links_describe_down(const struct snapshot *snapshot, const struct readings *results);

/* ---- hosting.c ---- */

/* Adds the node's placement attributes to a baseline. */
void hosting_record(struct readings *baseline, const struct guard *guard, uint32_t node);

/* Describes how they have changed since, malloc'd; NULL if the scheduler need not be asked. */
char *hosting_changes(const struct guard *guard, uint32_t node);

/* Adds the attributes with which the scheduler is to judge the node as it is now. */
void hosting_attributes(struct readings *ret, const struct guard *guard, uint32_t node);

void hosting_compare(struct losses *ret, const struct guard *guard, uint32_t node);

/* ---- hosting_cib.c ---- */

/* Fills each snapshot_node.placement. */
void hosting_parse_attributes(struct snapshot *snapshot);

/* Returns a CIB in which the scheduler starts all that the node may host with these attributes;
 * malloc'd, or NULL if `cib` is none. */
char *hosting_make_cib(const char *cib, const struct services *services,
                       const struct snapshot_node *node, const struct readings *attributes);

/* ---- agent_calls.c ---- */

/* The agents of one Measure request. They borrow from the snapshot. */
struct agent_calls {
    struct wire_agent *list;
    uint32_t count;
};

/* Lists the calls that are needed, and adds a result for each that must not be made. */
void agent_calls_init(struct agent_calls *ret, const struct guard *guard, uint32_t node,
                      struct readings *results);
void agent_calls_clear(struct agent_calls *calls);

#endif
