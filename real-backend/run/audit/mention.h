/* Reads what an entry of a changelog says about a CVE. This goes by phrases, and errs towards
 * doubt. */
#ifndef RUN_AUDIT_MENTION_H
#define RUN_AUDIT_MENTION_H

#include <stdbool.h>

/* Returns whether the entry only removes a patch that the upstream source has taken over. */
bool mention_only_drops_patch(const char *quote);

/* Returns whether the entry may not have fixed the CVE, or may have taken the fix back. One that
 * follows the first must say that it is a fix. */
bool mention_raises_doubt(const char *quote, bool is_first);

#endif
