/* The parts from which cluster.c writes a random scenario. Each draw changes what the later ones
 * give, so their order fixes the meaning of a seed. */
#ifndef TESTS_SWARM_DRAFT_DRAFT_H
#define TESTS_SWARM_DRAFT_DRAFT_H

#include "tests/swarm/dice.h"

#include <stdio.h>

/* With a chance of `percent`, one of the alternatives between the bars. In these, ' stands for ",
 * <A-B> for a number from A to B, # for one below the number of nodes, + for one up to it, @ for a
 * node and $ for a site. Several @ or $ in one text differ, as far as there are enough. */
struct row {
    unsigned percent;
    const char *key, *values;
};

#define GATES                                                                                      \
    "['command=check']|['command=check']|['idle','healthy']|['storage','command=check']|"          \
    "['healthy']"

/* Some options matter only if several rare things coincide. A theme draws those together. */
struct theme {
    struct row node[5], plugin[2], update[3], policy[7], coordinator[2];
    bool two_plugins, upgrade;
};

struct draft {
    const struct theme *theme;
    FILE *file;
    struct dice dice;
    unsigned nodes, sites, plugins;
    unsigned
        density; /* percent of the rows' chances: some clusters are plain, some full of quirks */
    bool services, elects_late, may_lose_writes, tolerant;
    bool rolls_back;          /* auto_rollback */
    bool unstable;            /* updates destabilize services instead of breaking them */
    const char *failure_keys; /* of all roles */
    bool nights;              /* a bad update, and the runs that follow it */
    char earlier[256];        /* the directory of a made-up earlier run, or "" */
    bool takeover;            /* it has SAP's ASCS and ERS with ENSA1 */
    bool patroni;
};

/* Writes one of the alternatives in `values`: see struct row. */
void put(struct draft *d, const char *values);

/* Further members of an object; `first`: it has none yet. Returns whether that is still so. */
bool put_rows(struct draft *d, const struct row *rows, bool first);

void put_cluster(struct draft *d);

void put_roles(struct draft *d);

void put_patroni_roles(struct draft *d);

void put_updates(struct draft *d);

void put_scripts(struct draft *d);

void put_policy(struct draft *d);

/* One that runs on a node dies with it, so another one waits outside. */
void put_coordinators(struct draft *d);

void remove_earlier_run(struct draft *d);

/* Adds the keys about failed monitors. They depend on the cluster's number alone. */
char *add_failure_keys(const struct draft *d, char *text);

/* Gives some clusters fence devices that can fail, timeouts and on_fail. These have their own dice,
 * so the other keys do not depend on them. */
char *add_recovery_keys(uint64_t number, char *text);

/* Gives a cluster that has drawn no detection time a short one, under which more of the brief
 * faults are noticed than under Corosync's default. Frees `text`. */
char *add_detection(char *text);

#endif
