/* What is said to an operator: of reasons and notes, and of a node with its own roles in it. */
#include "core/driver/words.h"

#include "core/util/strv.h"

#include <stdio.h>
#include <string.h>

static const char *const list_sentence[] = {
    [CAU_WHY_NONE] = "",
    [CAU_WHY_PARALLEL_LIMIT] = "as many nodes are out of service as max_parallel_nodes allows",
    [CAU_WHY_CONFLICT] =
        "a node of the same conflict group is out; this one follows when it is back",
    [CAU_WHY_PAUSED] = "the run is paused; use `caucus continue` to resume it",
    [CAU_WHY_STOPPING] = "the run is stopping and starts nothing new",
    [CAU_WHY_LOCK_NOT_HELD] = "this coordinator does not hold the run lock at the moment",
    [CAU_WHY_NO_VIEW] = "nothing is known about the cluster yet; waiting for its first status",
    [CAU_WHY_UNSETTLED] = "the nodes disagree about membership or quorum; waiting until they agree",
    [CAU_WHY_NOT_QUORATE] =
        "the cluster has no quorum; bring back the missing nodes or the witness",
    /* NOLINTNEXTLINE(bugprone-suspicious-missing-comma): rows have names, so none can lack it */
    [CAU_WHY_QUORUM_WOULD_BE_LOST] = "the cluster would lose quorum without this node; bring back "
                                     "missing voters or add a witness",
    [CAU_WHY_NOT_IDLE] = "the cluster is still moving, starting or stopping roles",
    [CAU_WHY_CLUSTER_MAINTENANCE] =
        "the whole cluster is in maintenance mode; set maintenance-mode=false to end it",
    [CAU_WHY_NODE_MAINTENANCE] =
        "the node is in maintenance mode; take it out of maintenance mode first",
    [CAU_WHY_NODE_UNREACHABLE] = "the node does not answer; check its network, login and firewall",
    [CAU_WHY_NODE_NOT_MEMBER] =
        "the node is not a member of the cluster; start the cluster services on it",
    [CAU_WHY_NODE_UNCLEAN] = "the node is unclean; it must be fenced or cleaned up first",
    [CAU_WHY_NODE_STARTING] = "the node's start-up units are not all up yet",
    [CAU_WHY_NODE_BUSY] = "an installer, script or restart is still running on the node",
    [CAU_WHY_OTHER_NODE_UNCLEAN] = "another node is unclean; it must be fenced or cleaned up first",
    [CAU_WHY_STORAGE_DEGRADED] = "storage is degraded or resyncing; waiting until it is repaired",
    [CAU_WHY_SCAN_FAILED] = "the search for updates failed; see the plug-in's log on the node",
    [CAU_WHY_STAGE_FAILED] = "updates could not be downloaded; check the repository and disk space",
    [CAU_WHY_PRE_SCRIPT_FAILED] =
        "the pre-update script failed, so the node was not taken out of service",
    [CAU_WHY_POST_SCRIPT_FAILED] = "the post-update script failed",
    [CAU_WHY_SUSPEND_FAILED] = "the node's roles could not be drained; see which ones cannot move",
    [CAU_WHY_SUSPEND_TIMEOUT] =
        "storage was still degraded after suspend_cluster_node_timeout_minutes",
    [CAU_WHY_INSTALL_FAILED] = "the installer itself failed; see the plug-in's log on the node",
    [CAU_WHY_UPDATE_FAILED] = "at least one update failed; see its error code in InstallResults",
    [CAU_WHY_UPDATE_RETURNED] = "an update keeps being offered although it was installed",
    [CAU_WHY_TOO_MANY_UPDATES] = "its plug-ins offer more than the limit of 4096 updates together; "
                                 "use a separate run for each",
    [CAU_WHY_REBOOT_TIMEOUT] =
        "the node did not come back within reboot_timeout_minutes; check its console",
    [CAU_WHY_RESUME_FAILED] = "the node could not be returned to service; do that by hand",
    [CAU_WHY_FAILBACK_INCOMPLETE] = "not all roles returned to the node; move them by hand",
    [CAU_WHY_NODE_LOST] = "the connection to the node, or the node itself, was lost",
    [CAU_WHY_OFFLINE_AT_START] = "the node was offline when the run started",
    [CAU_WHY_RESTART_PENDING] =
        "updates are installed, but the node still has to restart; the next run will do that",
    [CAU_WHY_EXCLUDED] = "the node is excluded from this run",
    [CAU_WHY_STOP_REQUESTED] = "the run was asked to stop",
    [CAU_WHY_STOP_AFTER] = "the run took longer than stop_after",
    [CAU_WHY_MAX_FAILED_NODES_EXCEEDED] =
        "more nodes failed than max_failed_nodes allows; repair them and run again",
    [CAU_WHY_LOCKED] = "another coordinator is updating this cluster; wait for it, or recover its "
                       "lock if it is dead",
    [CAU_WHY_LOCK_LOST] =
        "another coordinator holds the run lock, or may hold it because it was not renewed in time",
    [CAU_WHY_LOCK_UNAVAILABLE] = "the run lock could not be read or written; check quorum",
    [CAU_WHY_CLOCK_SKEW] =
        "the clocks of the coordinator and the cluster differ too much; synchronize them",
    [CAU_WHY_NOT_ALL_NODES_ONLINE] =
        "some nodes are offline and require_all_nodes_online is set; bring them online first",
    [CAU_WHY_UNSUPPORTED_NODE_KIND] = "remote and guest nodes cannot be updated; exclude them",
    [CAU_WHY_NOTHING_TO_TAKE_OVER] = "there is no run to take over; start a new one",
    [CAU_WHY_CLUSTER_UNREACHABLE] =
        "no node of the cluster answers; check the network and the login",
    [CAU_WHY_BACKEND_LOST] = "the connection to the cluster was lost permanently",
    [CAU_WHY_FEATURE_SET] = "the feature set changes; an old node that leaves the cluster last "
                            "must be upgraded by hand",
    [CAU_WHY_FEATURE_SET_DOOR] =
        "if this node restarted now, a node with the old feature set could not rejoin the cluster",
    [CAU_WHY_RUN_ENDED] = "the run to be taken over had already ended; see its report",
    [CAU_WHY_RESTART_FAILED] =
        "the node could not carry out the restart command; fix the cause it reports",
    [CAU_WHY_CHECK_FAILED] =
        "the check of packages or disk space failed; fix that, or use skip_update_checks",
    [CAU_WHY_PLUGIN_OUTDATED] =
        "the coordinator's plug-in is older than the updates; upgrade it, or use force_self_update",
    [CAU_WHY_PATH_CLOSED] =
        "the node's firewall blocks remote restarts; open it, or use enable_firewall_rules",
    [CAU_WHY_NO_CONFIGURATION] =
        "the node does not have the script configuration; see configuration_name",
    [CAU_WHY_WHAT_IF] = "would be updated; this was only a dry run",
    [CAU_WHY_TARGETS_DIFFER] =
        "the node is not offered the same upgrade as the others, which os_rolling_upgrade requires",
    [CAU_WHY_NOT_NOW] =
        "the pre-update script reports \"not now\"; it is retried until not_now_limit",
    [CAU_WHY_BEGIN_UNTIL] = "the deadline for starting nodes (begin_until) has passed",
    [CAU_WHY_MAX_LOST_NODES_EXCEEDED] =
        "more nodes than max_lost_nodes allows did not come back from a restart; check them",
    [CAU_WHY_NOT_RESTARTED] =
        "the node did not restart; it is back in service and still needs a restart",
    [CAU_WHY_QUORUM_LOST] =
        "the cluster lost quorum; bring back the missing nodes or the witness, then run again",
    [CAU_WHY_FENCED] = "the cluster fenced the node: it was switched off",
    [CAU_WHY_WARN_AFTER] = "the run is taking longer than warn_after; it continues",
    [CAU_WHY_SUSPEND_NOT_BEGUN] =
        "the cluster did not report where the node's roles would go; nothing was changed",
    [CAU_WHY_KERNEL_FAILED] =
        "a new kernel did not boot, so the node runs the old one; remove or repair the new one",
    [CAU_WHY_WINDOW_CLOSED] = "too little of the window is left, or a health check kept failing; "
                              "waiting for the next window",
    [CAU_WHY_NO_WINDOW] = "no remaining window is long enough for the node; add a longer one",
    [CAU_WHY_HAND_OVER] =
        "the coordinator's own node is next; a coordinator on another node continues the run",
    [CAU_WHY_CONTINUED_ELSEWHERE] =
        "while the run waited for the next window, another coordinator continued it or cleared it",
    [CAU_WHY_GATE_CLOSED] =
        "a health check (gate) reports \"not now\"; it is retried every minute until not_now_limit",
    [CAU_WHY_GATE_TIMEOUT] =
        "a health check (gate) reported \"not now\" for longer than not_now_limit",
    [CAU_WHY_GATE_STOPPED] = "a health check (gate) reported \"stop\"",
    [CAU_WHY_CANARY] =
        "the first updated nodes are watched for canary_soak before the others start",
    [CAU_WHY_CANARY_FAILED] = "a canary failed or went down, so the other nodes were not updated",
#define SERVICE_REASON(why, rest) [CAU_WHY_##why] = "a service " rest,
#include "core/driver/service_reasons.def"
    [CAU_WHY_DRAIN_FENCED] =
        "the node was fenced during its drain; look for a failed stop in the cluster's log",
    [CAU_WHY_SPARE_VOTES] = "this would leave fewer than min_spare_votes spare votes; waiting for "
                            "another node to return",
};

/* What follows the name of the service. */
static const char *const list_service_sentence[CAU_WHYS] = {
#define SERVICE_REASON(why, rest) [CAU_WHY_##why] = rest,
#include "core/driver/service_reasons.def"
};
_Static_assert(ARRAY_SIZE(list_sentence) == CAU_WHYS, "a sentence for each reason");

static const char *const list_note_sentence[] = {
    "the run took longer than warn_after",
    "at least one node can never restart without loss of quorum; add a voter or a witness",
    "the cluster has only one node; its roles stop while it restarts",
    "no node could store a copy of the report",
    "the run lock could not be removed; recover it before the next run, or wait until it expires",
    "this run was started by another coordinator",
    "at least one node is still out of service; return it to service when it is repaired",
    "this coordinator's policy differs from the one the run started with",
    "the lock of a dead run was cleared; look for nodes that it left out of service",
    "there was no lock, so nothing had to be recovered",
    "the feature set changes; after the last old node, nodes that were not upgraded cannot rejoin",
    "this was only a dry run: nothing was changed",
    "the cluster's feature level was raised; older nodes can no longer join",
    "the cluster's feature level was not raised: some node did not succeed, or it was refused",
    "the cluster's feature level may have been raised, but there was no answer; check it",
    "the cluster had no quorum for a time",
};
_Static_assert(1u << (ARRAY_SIZE(list_note_sentence) - 1) == CAU_NOTE_QUORUM_LOST,
               "a sentence for each note");

const char *cau_sentence_reason(uint8_t why)
{
    return why < ARRAY_SIZE(list_sentence) ? list_sentence[why] : "?";
}

/* "its role db cannot move", or "" */
static bool say_stuck(const struct cau_names *names, uint32_t node, char buf[CAU_SENTENCE_MAX])
{
    const char *stuck =
        names->stuck != NULL && node < names->node_count ? names->stuck[node] : NULL;
    if (stuck == NULL || *stuck == '\0') {
        return false;
    }
    snprintf(buf, CAU_SENTENCE_MAX, "its role%s %.250s cannot move",
             strchr(stuck, ',') != NULL ? "s" : "", stuck);
    return true;
}

const char *cau_sentence_drain(const struct cau_names *names, uint32_t node,
                               char buf[CAU_SENTENCE_MAX])
{
    if (names->pause == CAU_PAUSE_NO_DRAIN || !say_stuck(names, node, buf)) {
        return "";
    }
    size_t size = strlen(buf), left = CAU_SENTENCE_MAX - size;
    const char *name = cau_name_node(names, node);
    if (names->pause == CAU_PAUSE_AUTO) {
        snprintf(buf + size, left, ": draining %.200s will fail", name);
    } else {
        bool many = starts_with(buf, "its roles");
        snprintf(buf + size, left, ": %s while %.200s is out of service",
                 many ? "they stop" : "it stops", name);
    }
    return buf;
}

const char *cau_sentence_node(const struct cau_names *names, uint32_t node, uint8_t why,
                              uint32_t service, char buf[CAU_SENTENCE_MAX])
{
    const char *name = cau_why_names_service(why) ? cau_name_service(names, service) : NULL;
    if (name != NULL) {
        snprintf(buf, CAU_SENTENCE_MAX, "service %.250s %s", name, list_service_sentence[why]);
        return buf;
    }
    if (why == CAU_WHY_WHAT_IF && *cau_sentence_drain(names, node, buf) != '\0') {
        return buf;
    }
    if (why == CAU_WHY_WHAT_IF && names->pause == CAU_PAUSE_DRAIN_AND_REBOOT) {
        return "it restarts in any case, because of force_pause_drain_and_reboot";
    }
    bool drain = why == CAU_WHY_SUSPEND_FAILED || why == CAU_WHY_SUSPEND_NOT_BEGUN;
    if (drain && say_stuck(names, node, buf)) {
        size_t size = strlen(buf);
        snprintf(buf + size, CAU_SENTENCE_MAX - size,
                 ", so the node was not drained; make sure that another node can take over, or use "
                 "may_stop");
        return buf;
    }
    return cau_sentence_reason(why);
}

const char *cau_sentence_note(uint32_t note_bit)
{
    bool one = note_bit != 0 && (note_bit & (note_bit - 1)) == 0;
    uint32_t number = one ? (uint32_t)__builtin_ctz(note_bit) : UINT32_MAX;
    return number < ARRAY_SIZE(list_note_sentence) ? list_note_sentence[number] : "?";
}
