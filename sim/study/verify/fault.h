/* The faults that the search tries: their kinds, targets and durations. */
#ifndef VERIFY_FAULT_H
#define VERIFY_FAULT_H

#include "core/record.h"
#include "scenarios/format/scenario.h"

#define VERIFY_SECOND        INT64_C(1000000000)
#define VERIFY_FAULTS_MAX    3u /* in one run */
#define VERIFY_DURATIONS_MAX 8u

/* The `target` of a fault is a node, an update or a site, as its cause says. Its `detail` is:
 *
 *     ISOLATE, SITE_LINK   1 for verify_rejoining_cut
 *     CRASH, SITE_POWER    likewise 1 if a node is back before it is fenced
 *     UPDATE_FAILS         how often it fails on each node, 0 for always
 *     UPDATE_BREAKS        a service
 *     FAILED_STOP, _START  a service; likewise _PROMOTION and _DEMOTION
 *     FAILED_MONITOR       a service; if it has only one role, on whichever node that is
 *     COORDINATOR_DEATH    enum verify_successor; the fault lasts until that one starts */
enum verify_kind {
#define SEARCH(kind, number, ...) VERIFY_##kind = number,
#include "scenarios/format/faults.def"
    VERIFY_KINDS = sizeof((char[]){
#define SEARCH(...) 0,
#include "scenarios/format/faults.def"
    })
};

#define VERIFY_ALL_KINDS ((1u << VERIFY_KINDS) - 1)

/* With VERIFY_ALL_KINDS, a search leaves out the kinds that the scenario gives no reason to expect.
 * This bit makes a set differ from that even if the user has named every kind. */
#define VERIFY_KINDS_NAMED (1u << VERIFY_KINDS)

enum verify_cause {
    VERIFY_BY_NODE,
    VERIFY_BY_UPDATE,
    VERIFY_BY_SITE,
    VERIFY_BY_WITNESS,
    VERIFY_BY_COORDINATOR,
    VERIFY_CAUSES
};

enum verify_successor {
    VERIFY_NOBODY,
    VERIFY_BY_JOURNAL,
    VERIFY_AT_ONCE,
    VERIFY_AFTER_EXPIRY,
};

struct verify_kind_info {
    const char *word; /* on the command line and in JSON */
    const char *noun; /* in a list for people */
    uint8_t entry;    /* enum scenario_fault_kind that it is written as, or FAULT_NONE */
    uint8_t cause;    /* enum verify_cause */
    bool timeless;    /* in force from the start, so it has no moment */
    bool needs_run;   /* harmless to a cluster that is not being updated */
};
extern const struct verify_kind_info verify_kinds[VERIFY_KINDS];

/* The bits of the kinds that also harm a cluster that is not being updated. */
uint32_t verify_kinds_without_run(void);

/* The bits of the kinds that an update itself causes, and their name for --fault-kinds. */
#define VERIFY_UPDATE_KINDS                                                                        \
    (1u << VERIFY_NO_RETURN | 1u << VERIFY_UPDATE_FAILS | 1u << VERIFY_UPDATE_BREAKS |             \
     1u << VERIFY_UPDATE_KILLS | 1u << VERIFY_FAILED_STOP | 1u << VERIFY_FAILED_START |            \
     1u << VERIFY_FAILED_PROMOTION | 1u << VERIFY_FAILED_DEMOTION)
#define VERIFY_UPDATE_KINDS_WORD "update"

/* Returns the bits that a word of --fault-kinds stands for, or 0. */
uint32_t verify_parse_kinds(const char *word, size_t size);

static inline bool verify_fails_operation(enum verify_kind kind)
{
    return kind == VERIFY_FAILED_STOP || kind == VERIFY_FAILED_START ||
           kind == VERIFY_FAILED_PROMOTION || kind == VERIFY_FAILED_DEMOTION ||
           kind == VERIFY_FAILED_MONITOR;
}

/* Returns "stop", "start", "promotion", "demotion" or "monitor" for such a kind. */
const char *verify_operation_name(enum verify_kind kind);

/* A node that is cut off for this long rejoins before it is fenced, so its loss must be detected a
 * second time. */
static inline sim_nsec verify_rejoining_cut(const struct scenario *scenario)
{
    return scenario->detection + VERIFY_SECOND / 1000;
}

/* A point in a run, and the node state that describes it best. */
struct verify_when {
    sim_nsec at;
    sim_nsec since;      /* when the node entered the state */
    uint32_t node;       /* CAU_NO_NODE: no node has reported a state yet */
    uint32_t absent;     /* nodes whose cluster software does not run; 0 for a later fault */
    uint32_t restarting; /* nodes in that state */
    uint8_t state;       /* enum cau_node_state */
};

static inline bool verify_is_out(const struct verify_when *when)
{
    return cau_state_is_disruptive(when->state);
}

struct verify_fault {
    struct verify_when when;
    sim_nsec lasts; /* SIM_NEVER: for ever */
    uint32_t target, detail;
    uint8_t kind;           /* enum verify_kind */
    uint16_t duration_rank; /* if not 0, `lasts` is this one of verify_storage_durations, from 1 */
};

/* One for the timeout of each node, and at least one that ends at another time. */
static inline uint32_t verify_storage_duration_count(const struct scenario *scenario)
{
    return scenario->node_count + 1;
}

/* The longest that storage stays degraded: SIM_NEVER, unless the policy would then wait for longer
 * than a simulation may last. */
sim_nsec verify_longest_degradation(const struct scenario *scenario);

/* Whether the scenario shows in any way that the cluster has storage that can be degraded. */
bool verify_has_replicated_storage(const struct scenario *scenario);

static inline enum verify_successor verify_successor_of(const struct verify_fault *fault)
{
    return fault->kind == VERIFY_COORDINATOR_DEATH ? fault->detail : VERIFY_NOBODY;
}

/* Whatever their moments and durations are. */
static inline bool verify_is_same_fault(const struct verify_fault *a, const struct verify_fault *b)
{
    return a->kind == b->kind && a->target == b->target && a->detail == b->detail;
}

/* The faults of one run, in the order of their times. */
struct verify_placement {
    struct verify_fault faults[VERIFY_FAULTS_MAX];
    uint32_t count;
};

/* Every fault that applies to a scenario, without a time. The timeless ones come first. */
struct verify_catalog {
    struct verify_fault *faults;
    uint32_t count, timeless;
    uint32_t kinds;                           /* bits of those that occur */
    sim_nsec durations[VERIFY_DURATIONS_MAX]; /* rising; the last is SIM_NEVER */
    uint32_t duration_count;
    bool has_all_monitors; /* VERIFY_FAILED_MONITOR is tried on every role */
};

/* A role on a node. */
struct verify_host {
    uint32_t role, node;
};

/* Where the run without faults starts roles. */
struct verify_hosts {
    struct verify_host *list;
    uint32_t count;
};

/* `kinds` has a bit for each enum verify_kind. `permanent`: only faults that last for ever.
 * `has_storage`: verify_has_replicated_storage, of the scenario with its own faults. */
void verify_catalog_init(struct verify_catalog *ret, const struct scenario *scenario,
                         const struct verify_hosts *started, uint32_t kinds, bool permanent,
                         bool has_storage);
void verify_catalog_done(struct verify_catalog *catalog);

#endif
