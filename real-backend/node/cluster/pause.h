/* The constraint that keeps a primary's dependents stopped during a handover [SPEC 9.27].
 *
 * It expires unless its job renews it. It is also the job's agreement with whoever moves the
 * primary: that write requires the constraint and marks it as used, so it comes either while the
 * writes are stopped or not at all. */
#ifndef NODE_PAUSE_H
#define NODE_PAUSE_H

#include "real-backend/node/cluster/store.h"

#define PAUSE_RENEW_MS 10000

/* ---- for the job, with request->database ---- */

/* Unless it stops the dependents, the constraint gives the clone a score that changes nothing. */
void pause_append_constraint(struct cau_text *xml, const struct wire_database *database,
                             bool stops_dependents);

/* Writes the constraint. */
bool pause_begin(const struct wire_request *request, bool stops_dependents, char **reterr_why);

/* Extends it unless it has been used. */
void pause_renew(const struct wire_request *request);

/* Marks it as used. */
void pause_use(const struct wire_request *request);

bool pause_is_used(const struct wire_request *request);

/* Deletes it unless it has been used. Returns false if the primary may be moving. */
bool pause_withdraw(const struct wire_request *request);

void pause_delete(const struct wire_request *request);

/* ---- for the write that moves the primary, with request->pauses ---- */

/* Appends conditions to an XPath of <configuration>. */
void pause_append_conditions(struct cau_text *xpath, const struct wire_request *request);

/* Appends the changes of the constraints. */
void pause_append_uses(struct cau_text *xml, const struct wire_request *request);

#endif
