/* The account with which the summary, the page, the notices, the history and `caucus status` begin:
 * what happened, how the cluster stands now, and what to do next. */
#ifndef CAU_REPORT_ACCOUNT_H
#define CAU_REPORT_ACCOUNT_H

#include "core/driver/report/advice.h"
#include "core/driver/report/groups.h"
#include "core/driver/report/model.h"
#include "core/util/strv.h"
#include "core/util/text.h"

#include <stdio.h>

/* Each list holds plain lines, and may be empty. Commands are in backquotes. */
struct cau_account {
    struct strv cause; /* lost nodes, and the first reason why the run did not succeed */
    struct strv now;
    struct strv next;     /* in the order in which it is to be done */
    bool healthy;         /* `now` only says that all is well */
    const cJSON *context; /* see context.h; or NULL */
    bool brief;           /* the advice is worded for brief.h */
};

/* An account that is freed at the end of its block. */
#define CAU_ACCOUNT CAU_AT_END(cau_account_clear) struct cau_account

/* Builds the account of a run from a report of any version. */
void cau_account_of_report(struct cau_account *ret, const struct cau_report *report);
void cau_account_in_context(struct cau_account *ret, const struct cau_report *report,
                            const cJSON *context);
void cau_account_clear(struct cau_account *account);

/* Prints its lines with the labels Cause, Now and Next. */
void cau_account_print(FILE *file, const struct cau_account *account);

/* A message is "what happened; remedy", and one output gives each remedy once. `advised` holds the
 * text that has given remedies so far. The first function appends the account's. The second returns
 * how much of the message to print: all, unless its remedy has been given. */
void cau_account_collect_advice(const struct cau_account *account, struct cau_text *advised);
int cau_advise_once(struct cau_text *advised, const char *message);

/* ---- the parts that the long and the short summary share ---- */

struct cau_first_cause cau_find_first_cause(const struct cau_report *report);

/* Returns whether `next` replaces the remedy in the cause's message. */
bool cau_account_has_remedy(const struct cau_report *report, const struct cau_first_cause *cause);

/* Returns the nodes that went down during the run, and still are. */
struct strv cau_lost_nodes(const struct cau_report *report);

/* Returns a line each for a full disk, a plan that was not carried out, and a death. */
struct strv cau_coordinator_problems(const struct cau_report *report);

/* Returns why the cluster's state is not known, or NULL if it is known or does not matter. */
const char *cau_why_unobserved(const struct cau_report *report);

/* Returns what the node reported about its error, or NULL if there is nothing that still holds. */
const char *cau_node_detail(const struct cau_report *report, const struct cau_node_result *node);

/* Groups the nodes by their withheld updates. A real run has those among its omissions instead. */
struct cau_groups cau_withheld_updates(const struct cau_report *report);

/* Returns `next` with short lists of nodes. A simulation gets no commands, and no advice on marks.
 */
struct strv cau_brief_advice(const struct cau_report *report, const cJSON *context);

/* ---- the parts, for an account of the live cluster ---- */

/* Adds to `now` what is wrong with nodes and services, or that nothing is. */
void cau_account_describe(struct cau_account *account, const struct cau_standing *standing);

/* Returns "is down, is marked" for a node's conditions, malloc'd. */
char *cau_account_describe_node(uint32_t conditions);

/* Adds to `next` the remedies for unfenced and blocked nodes, which cannot wait for a run's end. */
void cau_account_advise_urgent(struct cau_account *account, const struct cau_standing *standing);

/* Adds to `next` the repairs that these nodes and services need. */
void cau_account_advise_repairs(struct cau_account *account, const struct cau_standing *standing);

/* Adds a line to `next`; before the first that hides a secret, also the line that explains it. */
void cau_account_add_next(struct cau_account *account, const char *line);

void cau_account_advise(struct cau_account *account, enum cau_advice advice,
                        const struct cau_advice_values *values);

#endif
