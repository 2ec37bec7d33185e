/* The answer to --vary on one screen. */
#ifndef SIM_CMD_VARY_SCREEN_H
#define SIM_CMD_VARY_SCREEN_H

#include "sim/cmd/vary/table.h"

/* Returns what screen_shorten does. */
char *vary_shorten(const struct vary_table *table, const char *whole);

#endif
