/* See health.h. */
#include "core/services/health.h"

/* A clone often has more instances than nodes that may run one, so a stopped instance counts only
 * if a failure explains it. */
bool cau_instance_is_healthy(const struct cau_instance_health *instance)
{
    bool may_be_stopped = (instance->cloned || instance->drained) && !instance->unrecovered;
    return !instance->failed && (!instance->missing || may_be_stopped);
}

/* A node in standby may be offline. A remote node is judged by its connection resource. */
bool cau_node_is_healthy(const struct cau_node_facts *node)
{
    return node->clean &&
           (node->member || node->standby != CAU_STANDBY_NO || node->kind != CAU_KIND_MEMBER);
}
