/* A campaign's origin.json, which records what made its runs: the members Version, CoreVersion,
 * Seed (a string) and Engine. Campaigns of earlier versions have no such file. */
#ifndef STATS_ORIGIN_H
#define STATS_ORIGIN_H

#define ORIGIN_FILE "origin.json"

/* Only in a campaign with a program: an object from "CELL/RUN" to that run's first violation. */
#define VIOLATIONS_FILE "violations.json"

#endif
