/* Items as labelled lines, such as "Next      bring back n1". The long summary, the text report,
 * the history and `caucus status` begin with the labels Cause, Now and Next. */
#ifndef CAU_REPORT_ACCOUNT_H
#define CAU_REPORT_ACCOUNT_H

#include "core/driver/report/items.h"

#include <stdio.h>

/* Returns the lines that have this label in facts.def. Steps have the label "Next". */
struct strv cau_account_lines(const struct cau_items *items, const char *label);

/* Prints the lines of each label. The labels are separated by bars. */
void cau_account_print(FILE *file, const struct cau_items *items, const char *labels);
#define CAU_ACCOUNT_LABELS "Cause|Now|Next"
#define CAU_NO_LABEL       "" /* of the lines below the table of nodes */

/* Returns the same as one line for a notice, malloc'd. It continues "the run has ended as STATUS".
 * `remark` follows the causes. */
char *cau_account_format_notice(const struct cau_items *items, const struct cau_report *report,
                                const char *remark);

/* Returns "is down, is marked" for a node's conditions, malloc'd. */
char *cau_account_describe_node(uint32_t conditions);

#endif
