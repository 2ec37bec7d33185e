/* Simulates a year, and judges its runs by the state of the simulated cluster. */
#ifndef TESTS_YEAR_JUDGE_H
#define TESTS_YEAR_JUDGE_H

#include "scenarios/format/scenario.h"

#define YEAR_BREAKS_MOST 3 /* runs in which one bad update may break a service */

/* From the mildest to the gravest. */
enum year_finding {
    YEAR_FINE,
    /* An incident needs a person, because of an obstacle that no run can remove: */
    YEAR_BANNED,
    YEAR_DEAD_NODE,
    YEAR_IRREVERSIBLE,
    /* An incident needs a person for another reason: */
    YEAR_UNNOTICED,  /* the run that installed a bad update has not seen it fail */
    YEAR_TRIES_USED, /* two tries of suspects have failed, and a good update is still withheld */
    YEAR_STUCK,  /* three runs without a fault have left a node behind, and none has caught up */
    YEAR_BROKEN, /* after two runs in a row, a node has an update that made a service fail there */
    YEAR_TOO_OFTEN, /* with auto_rollback, a suspect broke a service in too many runs */
    /* Never acceptable: */
    YEAR_REFUSED,   /* Caucus has refused a step that it had advised */
    YEAR_NO_EFFECT, /* or it advises one again that has changed nothing */
    YEAR_MISSED,    /* exit code 0, although an update's failures repeated during the run */
    YEAR_ENDLESS,   /* a run did not end within two days */
    YEAR_FINDINGS
};
extern const char *const year_finding_names[YEAR_FINDINGS];

enum year_defect {
    YEAR_GOOD,
    YEAR_FAILS,
    YEAR_BREAKS,
    YEAR_DESTABILIZES,
    YEAR_FALLS_BACK,
    YEAR_KILLS,
    YEAR_CRASHES,
    YEAR_DEFECTS
};
extern const char *const year_defect_names[YEAR_DEFECTS];

/* How far the bad updates of one kind got in the first run that tried them. */
struct year_spread {
    uint32_t updates;
    uint32_t reached, nodes; /* summed over the updates: the nodes that tried it, and all nodes */
    uint32_t everywhere;     /* updates that reached every node */
};

/* Only numbers, so that years can be added up. */
struct year_counts {
    uint32_t runs;
    uint32_t steps;        /* that the administrator has taken */
    uint32_t blames;       /* runs that marked a node */
    uint32_t false_blames; /* those of them in which no marked node had a bad update */
    uint32_t lost_first;   /* false blames of a node that died before another had its updates */
    uint32_t repeats;      /* runs during which an update's failures repeated */
    uint32_t missed;       /* those of them with the exit code 0 */
    uint32_t breakers;     /* bad updates that broke a service */
    uint32_t breaks, most_breaks;         /* the runs in which they did: the sum, and the maximum */
    uint32_t unnoticed, unnoticed_breaks; /* of these, those that their first run did not blame */
    uint32_t good;   /* good updates that appeared before the last run but one */
    uint32_t timely; /* those of them that every node had after two runs */
    uint32_t incidents[YEAR_BROKEN + 1]; /* by their gravest finding */
    struct year_spread spread[YEAR_DEFECTS];
};

struct year_verdict {
    struct year_counts counts;
    uint32_t month;      /* of the finding, from 1 */
    bool uncovered;      /* a bad update was left unnoticed */
    uint8_t finding;     /* enum year_finding: the first of the gravest kind */
    uint8_t reason;      /* enum cau_reason that this run reported */
    uint8_t false_blame; /* enum cau_reason of the first mark without a bad update, or none */
};

/* Returns false with a message (malloc'd) if the scenario cannot be read or run. */
bool year_judge(const char *text, struct year_verdict *ret, char **reterr_why);

/* Returns the scenario (malloc'd) without the runs, faults, updates and roles that its finding, or
 * else its false blame, does not need. */
char *year_shrink(const char *text);

#endif
