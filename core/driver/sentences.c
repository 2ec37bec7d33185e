/* What is said to an operator: of reasons and notes, and of a node with its own roles in it. */
#include "core/driver/words.h"

#include "core/util/strv.h"

#include <stdio.h>
#include <string.h>

static const char *const list_sentence[] = {
#define REASON(name, identifier, flags, step, event, hint)                                         \
    sizeof(hint) > 1 ? event "; " hint : (event),
#include "core/reasons.def"
};

static const char *const hints[] = {
#define REASON(name, identifier, flags, step, event, hint) hint,
#include "core/reasons.def"
};

static const char *const list_note_sentence[] = {
    "the run took longer than warn_after",
    "at least one node can never restart without loss of quorum; see `caucus check`",
    "the cluster has only one node; its roles stop while it restarts",
    "no node could store a copy of the report",
    "the run lock could not be removed; recover it before the next run, or wait until it expires",
    "this run was started by another coordinator",
    "at least one node is still out of service",
    "this coordinator's policy differs from the one the run started with",
    "the lock of a dead run was cleared; look for nodes that it left out of service",
    "there was no lock, so nothing had to be recovered",
    "the feature set changes; after the last old node, nodes that were not upgraded cannot rejoin",
    "this was only a dry run: nothing was changed",
    "the cluster's feature level was raised; older nodes can no longer join",
    "the cluster's feature level was not raised: some node did not succeed, or it was refused",
    "the cluster's feature level may have been raised, but there was no answer; check it",
    "the cluster lost quorum during the run",
    "a node is marked, so runs leave out its suspect updates",
    "a node's mark was cleared",
    "this was a rollback: it restores packages, but no data",
    "the cluster could not be seen at the end, so the state of its nodes is not known",
    "the cluster had no quorum at the end of the run",
    "the nodes disagreed about membership or quorum at the end of the run",
    "an update broke a node, so a rollback follows automatically",
    "writes may be lost: a new primary is not proven to have all writes of the former one",
};
_Static_assert(1u << (ARRAY_SIZE(list_note_sentence) - 1) == CAU_NOTE_LAGGING_PROMOTED,
               "a sentence for each note");

const struct cau_state_text *cau_state_text(uint8_t state)
{
    static const struct cau_state_text unknown = {"?", "?", NULL};
    static const struct cau_state_text texts[CAU_NODE_STATES] = {
#define STATE(name, identifier, part, bar, label, activity, clause) {label, activity, clause},
#include "core/states.def"
    };
    return state < CAU_NODE_STATES ? &texts[state] : &unknown;
}

const char *cau_sentence_reason(uint8_t why)
{
    return why < ARRAY_SIZE(list_sentence) ? list_sentence[why] : "?";
}

const char *cau_reason_hint(int why)
{
    return why >= 0 && why < CAU_WHYS ? hints[why] : "";
}

int cau_event_length(const char *reason, const char *message)
{
    bool has_hint = *cau_reason_hint(cau_word_value(&cau_words_reason, reason)) != '\0';
    const char *separator = has_hint ? strrchr(message, ';') : NULL;
    return (int)(separator != NULL ? (size_t)(separator - message) : strlen(message));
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
        bool many = strchr(names->stuck[node], ',') != NULL;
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
        snprintf(buf, CAU_SENTENCE_MAX, "service %.250s%s", name,
                 list_sentence[why] + strlen("a service"));
        return buf;
    }
    if (why == CAU_WHY_REPAIR_UNPROVEN) {
        return "a node that was marked earlier is not yet proven to work; see caucus status";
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
        snprintf(buf + size, CAU_SENTENCE_MAX - size, ", so the node was not drained; %s",
                 hints[CAU_WHY_SUSPEND_FAILED]);
        return buf;
    }
    return cau_sentence_reason(why);
}

const char *cau_error_detail(const struct cau_names *names, uint32_t node, uint8_t why)
{
    const char *detail = "", *log;
    /* A node's latest failure cannot explain what somebody else has done. */
    if (names->failure == NULL || node == CAU_NO_NODE || why == CAU_WHY_STANDBY_ENDED) {
        return "";
    }
    bool is_unreachable = why == CAU_WHY_NODE_UNREACHABLE || why == CAU_WHY_UNREACHABLE_AT_START ||
                          why == CAU_WHY_UNREACHABLE_AFTER_RESTART;
    if (is_unreachable || why == CAU_WHY_NODE_LOST) {
        names->failure(names, node, CAU_FAILURE_CONNECTION, &detail, &log);
    } else if (why == CAU_WHY_INHIBITED) {
        names->failure(names, node, CAU_FAILURE_WORK, &detail, &log);
    }
    if (*detail == '\0' && !is_unreachable) {
        names->failure(names, node, 0, &detail, &log);
    }
    return detail;
}

const char *cau_sentence_canceled(const char *status, const char *reason)
{
    bool verdict = streq(reason, cau_word_reason(CAU_WHY_SERVICE_FAILED)) ||
                   streq(reason, cau_word_reason(CAU_WHY_STILL_BROKEN)) ||
                   streq(reason, cau_word_reason(CAU_WHY_REPAIR_UNPROVEN));
    return verdict && streq(status, "Canceled") ? "the run stopped at another node" : NULL;
}

const char *cau_sentence_record(const struct cau_names *names, const struct cau_record *record,
                                char buf[CAU_SENTENCE_MAX])
{
    const char *canceled =
        cau_sentence_canceled(cau_word_status(record->status), cau_word_reason(record->why));
    if (canceled != NULL) {
        return canceled;
    }
    if (record->why != CAU_WHY_SITE_ORDER) {
        return cau_sentence_node(names, record->node, record->why, record->service, buf);
    }
    snprintf(buf, CAU_SENTENCE_MAX, "node %.250s%s", cau_name_node(names, record->waits_for),
             list_sentence[record->why] + strlen("a node"));
    return buf;
}

const char *cau_sentence_status(const struct cau_names *names, uint32_t node,
                                const struct cau_status_node *status, char buf[CAU_SENTENCE_MAX])
{
    const struct cau_record record = {.node = node,
                                      .status = status->status,
                                      .why = status->why,
                                      .service = status->service,
                                      .waits_for = status->waits_for};
    return cau_sentence_record(names, &record, buf);
}

const char *cau_sentence_note(uint32_t note_bit)
{
    bool one = note_bit != 0 && (note_bit & (note_bit - 1)) == 0;
    uint32_t number = one ? (uint32_t)__builtin_ctz(note_bit) : UINT32_MAX;
    return number < ARRAY_SIZE(list_note_sentence) ? list_note_sentence[number] : "?";
}
