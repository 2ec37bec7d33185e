/* A campaign's directory.
 *
 *     plan.json      the plan, its scenario and profiles found in inputs/
 *     inputs/        the scenario, the profiles and the programs as they were
 *     results.db     each run that is finished; what a campaign goes on from
 *     results.csv    the same by cell and run, once all of them are
 *     weighted.csv   with the runs that were added for bad updates, if any; see stats/weighted.h
 *     violations.json  with a program: see violations.h
 *     FOLDER/        both tables at other failure rates; see strength.h
 *     earlier/       a campaign's directory with the results of folder_set_aside */
#ifndef CAMPAIGN_FOLDER_H
#define CAMPAIGN_FOLDER_H

#include "sim/study/campaign/design.h"
#include "sim/study/campaign/store.h"

/* Makes the directory of a plan, whole or not at all; one that is there must be of the same plan,
 * to the byte. Returns 0, or < 0 with a sentence (malloc'd). */
int folder_make(const char *path, const struct campaign *campaign, char **reterr_why);

/* Moves all results into the new directory FOLDER_EARLIER, from which they can still be reported,
 * and removes their report. The store must be closed. Returns as folder_make does. */
int folder_set_aside(const char *path, const struct campaign *campaign, char **reterr_why);

/* The plan that a directory is of; NULL with a sentence. */
struct campaign *folder_campaign(const char *path, char **reterr_why);

/* The results in it; NULL with a sentence. */
struct store *folder_store(const char *path, char **reterr_why);

/* Writes results.csv and, if the design has strata, weighted.csv, in place of what was there. */
int folder_results(const char *path, const struct design *design, struct store *store,
                   char **reterr_why);

/* Compares results.csv and weighted.csv, if they exist, with the store. Sets `*ret_differs` to the
 * name of the first that differs, or to NULL. Returns 0, or < 0 with a message. */
int folder_check_results(const char *path, const struct design *design, struct store *store,
                         const char **ret_differs, char **reterr_why);

#define FOLDER_DB      "results.db"
#define FOLDER_EARLIER "earlier"

#endif
