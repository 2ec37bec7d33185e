/* Records on the nodes who has started a run. Each coordinator stores a file of its own, so the
 * first one's name survives a takeover, and a run that dies without a report. */
#ifndef RUN_AUDIT_STARTER_H
#define RUN_AUDIT_STARTER_H

struct run;

/* Stores WIRE_STARTED_BY, once the run has the lock. */
void run_upload_starter(struct run *run);

#endif
