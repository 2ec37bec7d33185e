/* The page of `caucus serve`. It is complete without its script, which only keeps it fresh. */
#ifndef ANALYSIS_SERVE_PAGE_H
#define ANALYSIS_SERVE_PAGE_H

#include "analysis/serve/sight.h"

#include <stdio.h>

/* Of the run in `dir` (NULL: the newest), or of why it cannot be shown. Malloc'd. */
char *serve_page(const char *dir);

/* Its timeline, in lanes.c. */
void serve_lanes(FILE *to, const struct run *run);

#endif
