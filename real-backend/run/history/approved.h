/* --approved: limits a run or scan to the updates in a report, in the records of a scan, or in a
 * list with the member "caucus_approved"; see core/manual/PACKAGES.md.
 *
 * The list is stored with the pins (coordinator/pins.h), and its digest beside the lock. A
 * successor that finds only the digest installs nothing. */
#ifndef RUN_APPROVED_H
#define RUN_APPROVED_H

struct run;
struct real_answer;

/* Loads request->approved into the run's texts, or adopts the restriction of the run that this one
 * continues or repeats. Returns 0, or an exit code after a message. */
int run_approve(struct run *run, const struct real_answer *answer);

#endif
