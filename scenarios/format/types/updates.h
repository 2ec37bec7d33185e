/* The plug-ins, updates, incidents and scripts of a scenario. */
#ifndef SCENARIO_TYPES_UPDATES_H
#define SCENARIO_TYPES_UPDATES_H

#include "scenarios/format/types/duration.h"

#include <stdbool.h>

struct scenario_plugin {
    char *name; /* as in CauPluginName; a duplicate is numbered "X (2)" */
    bool live;
    struct scenario_dist scan;
    double scan_failure;         /* probability that a scan throws */
    struct scenario_dist reboot; /* PluginCustomReboot: its own boot takes so long; SIM_NEVER: it
                                    cannot restart a node */
};

enum scenario_update_fate {
    FATE_SUCCEEDS,
    FATE_FAILS,
    FATE_LOOPS,
    FATE_KILLS,      /* it is installed, and the node boots no more */
    FATE_FALLS_BACK, /* likewise, but the boot loader then starts the old kernel */
    FATE_CRASHES,    /* it is installed, and some time later the node dies for good */
    FATE_ABORTS,     /* it fails too, but leaves the node as it was */
};

enum scenario_bad_kind { BAD_FAILS, BAD_BREAKS, BAD_KILLS, BAD_CRASHES, BAD_KINDS };
extern const char *const scenario_bad_phrases[BAD_KINDS]; /* "does not boot" */

struct scenario_bad_updates {
    bool given;
    double rates[BAD_KINDS]; /* for a whole run: the probability that one update is of that kind */
    double some_nodes;       /* the probability that such an update harms only some of the nodes */
    struct scenario_dist crash_delay; /* see scenario_crash_delay() */
};

enum scenario_undo { UNDO_WORKS, UNDO_UNAVAILABLE, UNDO_STAYS_BROKEN };

struct scenario_update {
    char *id; /* unique; its 64-bit id is scenario_update_id() */
    char *title, *description;
    uint32_t plugin;
    uint64_t size; /* bytes to download while staging */
    struct scenario_dist install;
    bool restart;
    bool firmware; /* its restart has to go through the firmware: never a soft one */
    bool long_restart_hint;
    bool cluster_stack;   /* it replaces Corosync or Pacemaker */
    uint32_t feature_set; /* that it brings; 0: it does not change the cluster software */
    uint8_t fate;         /* enum scenario_update_fate */
    int32_t error_code;
    double failure; /* probability that one installation fails */
    double stage_failure;
    uint32_t failures;  /* the first so many installations on each node fail, then it succeeds */
    uint32_t *requires; /* offered only once these are installed */
    uint32_t requires_count;
    uint32_t *nodes; /* wanted on these; all when count is 0 */
    uint32_t node_count;
    uint32_t *bad_on; /* the nodes that it harms if it is bad; all when count is 0 */
    uint32_t bad_on_count;
    uint32_t *breaks; /* services that no longer start where it is installed */
    uint32_t break_count;
    uint32_t *destabilizes; /* services that fail again and again where it is installed, */
    uint32_t destabilize_count;
    sim_nsec failure_interval; /* each time this long after their start */
    uint8_t impairs;           /* enum scenario_impairment: from its installation on, */
    sim_nsec impairs_for;      /* for so long; may be SIM_NEVER */
    sim_nsec appears;          /* it is offered from then on, */
    uint32_t *replaces;        /* and these no longer are */
    uint32_t replace_count;
    sim_nsec withdrawn; /* it is no longer offered from then on; may be SIM_NEVER */
    uint32_t *used_by;  /* services whose agent, programs or libraries it changes */
    uint32_t used_by_count;
    uint8_t undo;    /* enum scenario_undo */
    bool fails_gate; /* an outside gate stops the run for a node that has it */
    bool suspect;    /* of the marks that nodes have at the start */
    bool likely, former_suspect, rejected, singled_out;
    uint32_t incident;      /* of a suspect: its index */
    uint32_t *installed_on; /* if this and the next are empty, mark_state decides */
    uint32_t installed_on_count;
    uint32_t *undone_on;
    uint32_t undone_on_count;
};

/* As struct cau_incident, at the start. */
struct scenario_incident {
    char *service;
    uint32_t failures;
    uint8_t reason; /* enum cau_reason */
    bool by_monitor, doubtful, narrowed, ruled_out;
};

struct scenario_script {
    bool present;
    struct scenario_dist duration;
    double failure;
    uint32_t *fails_on;
    uint32_t fails_on_count;
    uint32_t *not_now; /* the pre script says "not now" on these, */
    uint32_t not_now_count;
    sim_nsec not_now_until;      /* up to then, after the beginning, or SIM_NEVER */
    struct scenario_dist settle; /* a gate says "not now" for so long after a node is back */
};

#endif
