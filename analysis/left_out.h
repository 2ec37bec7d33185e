/* What a run left out: see core/manual/PATCHED.md. */
#ifndef ANALYSIS_LEFT_OUT_H
#define ANALYSIS_LEFT_OUT_H

#include "analysis/output/output.h"
#include "analysis/run.h"

/* On how many nodes something was left out. */
size_t left_out_nodes(const struct run *run);

/* A table with a row for each message and all nodes that reported it; or nothing. */
void left_out_output(struct output *out, const struct run *run);

#endif
