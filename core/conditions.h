/* What there is to report about a node's state, for the closing look and `caucus status` alike
 * [SPEC 11.5]. */
#ifndef CAU_CONDITIONS_H
#define CAU_CONDITIONS_H

#include "core/record.h"
#include "core/view.h"

/* Returns enum cau_condition: 0 for a node that is simply in service, and for a remote one. */
static inline uint32_t cau_conditions_of(const struct cau_node_facts *facts,
                                         bool cluster_maintenance, bool marked)
{
    bool ours = facts->standby == CAU_STANDBY_OURS;
    uint32_t found = facts->reachable ? 0u : CAU_CONDITION_UNREACHABLE;
    if (!facts->member || !(facts->clean || facts->blocked || facts->fencing_failed)) {
        bool is_up = facts->reachable && facts->clean && !facts->fencing_failed;
        found = facts->shut_down ? CAU_CONDITION_SHUT_DOWN
                : is_up          ? CAU_CONDITION_NOT_JOINED
                                 : CAU_CONDITION_DOWN;
    }
    found |= facts->fencing_failed ? CAU_CONDITION_UNFENCED : 0u;
    found |= facts->member && facts->blocked ? CAU_CONDITION_BLOCKED : 0u;
    found |= ours ? CAU_CONDITION_SUSPENDED : 0u;
    found |= facts->standby == CAU_STANDBY_OTHER ? CAU_CONDITION_STANDBY : 0u;
    found |= cluster_maintenance || (facts->maintenance && !ours) ? CAU_CONDITION_MAINTENANCE : 0u;
    found |= facts->old_kernel ? CAU_CONDITION_OLD_KERNEL : 0u;
    found |= facts->restart_needed ? CAU_CONDITION_RESTART_NEEDED : 0u;
    found |= cau_facts_show_last_writes(facts) ? CAU_CONDITION_LAST_WRITES : 0u;
    found |= marked ? CAU_CONDITION_MARKED : 0u;
    return facts->kind == CAU_KIND_MEMBER ? found : 0;
}

#endif
