/* The results of a campaign: one SQLite file, one row for each run that is finished.
 *
 * A row is in the file for good when store_keep has returned after it: whatever is interrupted
 * later goes on from there. */
#ifndef CAMPAIGN_STORE_H
#define CAMPAIGN_STORE_H

#include "sim/study/stats/result.h"

#include <stdbool.h>
#include <stdint.h>

struct store;

/* Opens the file, and makes it when it is not there. NULL with a sentence (malloc'd). */
struct store *store_open(const char *path, char **reterr_why);
void store_close(struct store *store);

/* The runs that were added for rare bad updates (design_strata). They have a table of their own,
 * so that the table `runs` stays a plain sample. The handle is lent, and serves the functions for
 * rows. Call store_keep on one handle before you add rows through the other. */
struct store *store_added(struct store *store);

/* Takes a row down; with those before it is kept at the next store_keep, or by itself after a
 * while. Each returns 0, or < 0 with a sentence (malloc'd). */
int store_add(struct store *store, uint32_t cell, uint64_t run, const struct result *row,
              char **reterr_why);
int store_keep(struct store *store, char **reterr_why);

/* All rows of another file as well; a row that is in both must be the same. */
int store_merge(struct store *store, const char *path, char **reterr_why);

/* Calls `each` for the rows, by cell and run; of one cell, or of all (STORE_ALL). `each` returns 0
 * to go on. */
#define STORE_ALL UINT32_MAX
int store_each(struct store *store, uint32_t cell,
               int (*each)(void *ctx, uint32_t cell, uint64_t run, const struct result *row),
               void *ctx, char **reterr_why);

/* One row; 1: it is not there. */
int store_get(struct store *store, uint32_t cell, uint64_t run, struct result *ret,
              char **reterr_why);

/* One of a cell's runs, another one in each cell; 1: it has none. */
int store_pick(struct store *store, uint32_t cell, uint64_t *ret_run, char **reterr_why);

/* The number of a cell's rows, or < 0 with a message. */
int64_t store_count(struct store *store, uint32_t cell, char **reterr_why);

/* Returns 1 if the store has a run that was measured with its aftermath (or, for false, without),
 * 0 if it has none, or < 0 with a message. */
int store_has_runs(struct store *store, bool with_aftermath, char **reterr_why);

/* Returns the number of columns up to the last one in which any run has a value, which tells some
 * earlier versions apart. Returns 0 if there is no run, or < 0 with a message. */
int store_measured_columns(struct store *store, char **reterr_why);

/* A word that belongs to the whole, like which shard it is; "" when it was never set. */
int store_set(struct store *store, const char *name, const char *value, char **reterr_why);
char *store_word(struct store *store, const char *name); /* malloc'd; NULL: cannot be read */

#endif
