/* A report as an operator reads it on a terminal, and as a test asks it. */
#ifndef CAU_SUMMARY_H
#define CAU_SUMMARY_H

#include "core/driver/report/context.h"

#include <stdint.h>
#include <stdio.h>

/* The status, in text, of a node that a dry run records as Canceled with the reason WhatIf. */
#define CAU_WOULD_BE_UPDATED "would be updated"

/* Prints a report.json as text, for a terminal with that many columns, or UINT32_MAX for none. The
 * report of the automatic rollback and the context may be NULL. Returns 0, or -EINVAL if `text` is
 * no report. */
int cau_summary_print_within(FILE *file, const char *text, const char *rollback,
                             const cJSON *context, uint32_t columns);

/* Of a run that was only asked what it would do: the updates of each node, in the order in which
 * nodes would be taken, from its records (records.ndjson). */
void cau_summary_what_if(FILE *file, const char *records);

/* The status of a node in a report (enum cau_status; NONE when it has none). */
uint8_t cau_summary_node(const char *text, const char *node);

/* Adds the names of the nodes that ended as Failed or PartiallyFailed, in the report's order.
 * Returns 0, or -EINVAL when the text is no report. */
int cau_report_failed(const char *text, struct strv *names);

#endif
