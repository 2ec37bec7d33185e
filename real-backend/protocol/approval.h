/* Matches updates against the approved list of a run, for the coordinator and the helper alike.
 *
 * The list has update ids. If its first entry is APPROVAL_RULES, it may also have rules, which
 * are stored and sent like the ids:
 *
 *     any PATTERN=*    approves every version of these packages,
 *     not NAME=*       but not of this one,
 *     not ID           and not this version.
 *
 * The ids of such a list are only permitted: a scan does not fail if one is unavailable.
 *
 * The list of a saved plan also limits which old kernels apt removes:
 *
 *     only planned removals
 *     remove NODE NAME=VERSION */
#ifndef PROTOCOL_APPROVAL_H
#define PROTOCOL_APPROVAL_H

#include "core/util/strv.h"

#define APPROVAL_RULES        "with rules"
#define APPROVAL_ANY          "any "
#define APPROVAL_NOT          "not "
#define APPROVAL_ALL_VERSIONS "=*"
#define APPROVAL_ONLY_PLANNED "only planned removals"
#define APPROVAL_REMOVAL      "remove %s %s"

bool approval_has_rules(const struct strv *list);

/* Returns whether the update is approved. With `has_architecture`, its id is NAME.ARCH=VERSION, and
 * a pattern may omit the architecture. */
bool approval_allows(const struct strv *list, const char *id, bool has_architecture);

#endif
