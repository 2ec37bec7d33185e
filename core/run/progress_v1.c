/* Converts the 16 flags that version 1 of the progress record has for a node [SPEC 4.7]. */
#include "core/run/run.h"

enum {
    V1_SUSPENDED = 1 << 0,
    V1_WAS_STANDBY = 1 << 1,
    V1_PRE_DONE = 1 << 2,
    V1_BEGUN = 1 << 3,
    V1_RESTART_WANTED = 1 << 4,
    V1_RESTART_PENDING = 1 << 5,
    V1_RESTART_GIVEN = 1 << 6,
    V1_LEFT_SUSPENDED = 1 << 7,
    V1_FEATURE_INSTALLED = 1 << 8,
    V1_RESTART_OWED = 1 << 9,
    V1_RESTARTED = 1 << 10,
    V1_LOST = 1 << 11,
    V1_REFUSED_AT_CLOSE = 1 << 12,
    V1_GATES_OWED = 1 << 13,
    V1_STOPPED = 1 << 14,
    V1_NO_RETRY = 1 << 15,
};

static enum cau_out convert_out(uint16_t flags)
{
    if (flags & V1_SUSPENDED) {
        return flags & V1_LEFT_SUSPENDED ? CAU_OUT_LEFT : CAU_OUT_OURS;
    }
    return flags & V1_WAS_STANDBY ? CAU_OUT_OTHER : CAU_OUT_NO;
}

static enum cau_reboot convert_reboot(uint16_t flags)
{
    if (flags & V1_RESTART_GIVEN) {
        return CAU_REBOOT_ORDERED;
    }
    if (flags & V1_LOST) {
        return CAU_REBOOT_LOST;
    }
    return flags & V1_RESTARTED ? CAU_REBOOT_PROVED : CAU_REBOOT_NONE;
}

static enum cau_restart_need convert_need(uint16_t flags)
{
    if (flags & V1_RESTART_PENDING) {
        return CAU_NEED_POSTPONED;
    }
    return flags & V1_RESTART_WANTED ? CAU_NEED_DUE : CAU_NEED_NONE;
}

/* Version 1 had no watch. Its boot id may be from before a restart that was no failure then, so a
 * node with a result is judged as it is found. */
static enum cau_watch convert_watch(const struct cau_node *node, uint16_t flags)
{
    if (!(flags & V1_BEGUN) || node->status == CAU_STATUS_NONE) {
        return CAU_WATCH_OFF;
    }
    bool changed =
        node->status == CAU_STATUS_SUCCEEDED || node->taken_succeeded + node->restarts > 0;
    return changed ? CAU_WATCH_AWAY : CAU_WATCH_OFF;
}

struct cau_node_stored cau_convert_v1_flags(const struct cau_node *node, uint16_t flags)
{
    return (struct cau_node_stored){
        .pre_done = flags & V1_PRE_DONE,
        .work = flags & V1_BEGUN ? CAU_WORK_DRAIN | CAU_WORK_INSTALL : 0,
        .feature_installed = flags & V1_FEATURE_INSTALLED,
        .refused_at_close = flags & V1_REFUSED_AT_CLOSE,
        .gates_owed = flags & V1_GATES_OWED,
        .stopped = flags & V1_STOPPED,
        .no_retry = flags & V1_NO_RETRY,
        .unchecked = (flags & V1_BEGUN) && node->status == CAU_STATUS_NONE,
        .passed = node->status == CAU_STATUS_SUCCEEDED,
        .out = (uint8_t)convert_out(flags),
        .reboot = (uint8_t)convert_reboot(flags),
        .restart_need = (uint8_t)convert_need(flags),
        .restart_for = flags & V1_RESTART_OWED ? CAU_FOR_EARLIER_RUN : 0,
        .watch = (uint8_t)convert_watch(node, flags),
    };
}
