/* A new kernel is booted once, on trial, where GRUB allows it: see core/manual/NODES.md. */
#ifndef NODE_TRIAL_H
#define NODE_TRIAL_H

#include <stdbool.h>

#define TRIAL_OLD_ENTRY "caucus-old" /* the id of the entry that GRUB falls back to */

enum trial_result {
    TRIAL_ARMED,
    TRIAL_UNAVAILABLE, /* this machine has no trial boots: restart without one */
    TRIAL_ERROR,       /* it should have had one: do not restart */
};

/* Before a full restart; both are releases, as `uname -r` prints them. `*ret_message` (malloc'd)
 * describes the result. */
enum trial_result trial_prepare(const char *waiting, const char *running, char **ret_message);

/* The restart will not happen. */
void trial_cancel(void);

/* Ends a trial, if there was one. True if the last prepared restart has fallen back, whoever saw it
 * first, and even after a further crash. */
bool trial_judge(const char *running);

/* Does GRUB start the old kernel because the newest has failed? */
bool trial_has_failed(void);

/* Does a trial, pending or failed, decide which kernel GRUB starts next? */
bool trial_is_open(void);

/* Do GRUB's files have the script or the variables of a trial? */
bool trial_has_traces(void);

/* Removes those; the trial must not be open. Returns NULL, or a malloc'd message. */
char *trial_remove_traces(void);

#endif
