/* The account with which the summary, the page, the notices, the history and `caucus status` begin:
 * what happened, how the cluster stands now, and what to do next. */
#ifndef CAU_REPORT_ACCOUNT_H
#define CAU_REPORT_ACCOUNT_H

#include "core/driver/report/advice.h"
#include "core/driver/report/model.h"
#include "core/util/strv.h"
#include "core/util/text.h"

#include <stdio.h>

/* Each list holds plain lines, and may be empty. Commands are in backquotes. */
struct cau_account {
    struct strv cause; /* lost nodes, and the first reason why the run did not succeed */
    struct strv now;
    struct strv next; /* in the order in which it is to be done */
    bool healthy;     /* `now` only says that all is well */
};

/* An account that is freed at the end of its block. */
#define CAU_ACCOUNT CAU_AT_END(cau_account_clear) struct cau_account

/* Builds the account of a run from a report of any version. */
void cau_account_of_report(struct cau_account *ret, const struct cau_report *report);
void cau_account_clear(struct cau_account *account);

/* Prints its lines with the labels Cause, Now and Next. */
void cau_account_print(FILE *file, const struct cau_account *account);

/* A message is "what happened; remedy", and one output gives each remedy once. `advised` holds the
 * text that has given remedies so far. The first function appends the account's. The second returns
 * how much of the message to print: all, unless its remedy has been given. */
void cau_account_collect_advice(const struct cau_account *account, struct cau_text *advised);
int cau_advise_once(struct cau_text *advised, const char *message);

/* ---- the parts, for an account of the live cluster ---- */

/* Adds to `now` what is wrong with nodes and services, or that nothing is. */
void cau_account_describe(struct cau_account *account, const struct cau_standing *standing);

/* Returns "is down, is marked" for a node's conditions, malloc'd. */
char *cau_account_describe_node(uint32_t conditions);

/* Adds to `next` the repairs that these nodes and services need. */
void cau_account_advise_repairs(struct cau_account *account, const struct cau_standing *standing);

/* Adds a line to `next`; before the first that hides a secret, also the line that explains it. */
void cau_account_add_next(struct cau_account *account, const char *line);

void cau_account_advise(struct cau_account *account, enum cau_advice advice,
                        const struct cau_advice_values *values);

#endif
