/* A campaign's origin.json, which records what made its runs: the members Version, CoreVersion,
 * Seed (a string) and Engine. Campaigns of earlier versions have no such file. */
#ifndef STATS_ORIGIN_H
#define STATS_ORIGIN_H

#define ORIGIN_FILE "origin.json"

#endif
