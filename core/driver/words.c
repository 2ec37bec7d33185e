/* The words: tables indexed by enumerations. A size is asserted when it is compiled, gaps and
 * doubles are found by the unit test. */
#include "core/driver/words.h"

#include "core/util/alloc.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* Defines cau_words_NAME over list_NAME and holds its size to that of the enumeration. */
#define WORDS(name, says, size)                                                                    \
    _Static_assert(ARRAY_SIZE(list_##name) == (size), "a word for each " says);                    \
    const struct cau_words cau_words_##name = {says, list_##name, ARRAY_SIZE(list_##name)}

static const char *const list_node_state[] = {
#define STATE(name, identifier, ...) identifier,
#include "core/states.def"
};
WORDS(node_state, "node state", CAU_NODE_STATES);

static const char *const list_run_state[] = {
    [CAU_RUN_NEW] = "New",
    [CAU_RUN_PREFLIGHT] = "Preflight",
    [CAU_RUN_LOCKING] = "Locking",
    [CAU_RUN_RECOVERING] = "Recovering",
    [CAU_RUN_SCANNING] = "Scanning",
    [CAU_RUN_UPDATING] = "Updating",
    [CAU_RUN_PAUSED] = "Paused",
    [CAU_RUN_RESTING] = "Resting",
    [CAU_RUN_STOPPING] = "Stopping",
    [CAU_RUN_REPORTING] = "Reporting",
    [CAU_RUN_UNLOCKING] = "Unlocking",
    [CAU_RUN_ENDED] = "Ended",
};
WORDS(run_state, "run state", CAU_RUN_STATES);

static const char *const list_status[] = {
    [CAU_STATUS_NONE] = "None",
    [CAU_STATUS_SUCCEEDED] = "Succeeded",
    [CAU_STATUS_PARTIALLY_FAILED] = "PartiallyFailed",
    [CAU_STATUS_FAILED] = "Failed",
    [CAU_STATUS_CANCELED] = "Canceled",
};
WORDS(status, "status", CAU_STATUS_CANCELED + 1);

static const char *const list_reason[] = {
#define REASON(name, identifier, ...) identifier,
#include "core/reasons.def"
};
WORDS(reason, "reason", CAU_WHYS);

static const char *const list_action[] = {
    [CAU_ACT_RECORD] = "Record",
    [CAU_ACT_OBSERVE] = "Observe",
    [CAU_ACT_ACK] = "Ack",
    [CAU_ACT_CANCEL] = "Cancel",
    [CAU_ACT_LOCK_READ] = "LockRead",
    [CAU_ACT_LOCK_WRITE] = "LockWrite",
    [CAU_ACT_SCAN] = "Scan",
    [CAU_ACT_STAGE] = "Stage",
    [CAU_ACT_INSTALL] = "Install",
    [CAU_ACT_PRE_SCRIPT] = "PreScript",
    [CAU_ACT_POST_SCRIPT] = "PostScript",
    [CAU_ACT_SUSPEND] = "Suspend",
    [CAU_ACT_RESTART] = "Restart",
    [CAU_ACT_RESUME] = "Resume",
    [CAU_ACT_SAVE_REPORT] = "SaveReport",
    [CAU_ACT_RAISE_LEVEL] = "RaiseLevel",
    [CAU_ACT_GATE] = "Gate",
    [CAU_ACT_BAN] = "Ban",
};
WORDS(action, "action", CAU_ACT_KINDS);

static const char *const list_ban[] = {[CAU_BAN_NONE] = "None",
                                       [CAU_BAN_PROMOTION] = "Promotion",
                                       [CAU_BAN_INSTANCE] = "Instance",
                                       [CAU_BAN_WAIVED] = "Waived"};
WORDS(ban, "ban", CAU_BAN_WAIVED + 1);

static const char *const list_event[] = {
    [CAU_EV_START] = "Start",   [CAU_EV_TICK] = "Tick",         [CAU_EV_VIEW] = "View",
    [CAU_EV_RESULT] = "Result", [CAU_EV_TAKEOVER] = "Takeover", [CAU_EV_LOST] = "Lost",
};
WORDS(event, "event", CAU_EV_KINDS);

static const char *const list_result[] = {
    [CAU_RC_OK] = "OK",
    [CAU_RC_FAILED] = "Failed",
    [CAU_RC_REFUSED] = "Refused",
    [CAU_RC_NO_QUORUM] = "NoQuorum",
    [CAU_RC_STALE] = "Stale",
    [CAU_RC_DEGRADED] = "Degraded",
    [CAU_RC_CANCELED] = "Canceled",
    [CAU_RC_UNKNOWN] = "Unknown",
};
WORDS(result, "result", CAU_RC_KINDS);

static const char *const list_outcome[] = {
    [CAU_UPDATE_OFFERED] = "Offered",
    [CAU_UPDATE_SUCCEEDED] = "Succeeded",
    [CAU_UPDATE_FAILED] = "Failed",
    [CAU_UPDATE_CANCELED] = "Canceled",
};
WORDS(outcome, "update outcome", CAU_UPDATE_CANCELED + 1);

static const char *const list_record[] = {
    [CAU_REC_ACTIVITY_ID_MAP] = "ActivityIdMap",
    [CAU_REC_CLUSTER_RESULT] = "ClusterResult",
    [CAU_REC_NODE_RESULT] = "NodeResult",
    [CAU_REC_NODE_STATUS] = "NodeStatusNotification",
    [CAU_REC_UPDATE_INFO] = "UpdateInfo",
    [CAU_REC_UPDATE_STAGING_RESULT] = "UpdateStagingResult",
    [CAU_REC_UPDATE_INSTALL_RESULT] = "UpdateInstallResult",
    [CAU_REC_NODE_FACTS] = "NodeFacts", /* only in journals */
    [CAU_REC_UPDATE_WITHHELD] = "UpdateWithheld",
};
WORDS(record, "record type", CAU_REC_TYPES);

static const char *const list_withheld[] = {
    [CAU_WITHHELD_NO] = "No",
    [CAU_WITHHELD_SUSPECT] = "Suspect",
    [CAU_WITHHELD_NEEDS_SUSPECT] = "NeedsSuspect",
    [CAU_WITHHELD_SAME_PLUGIN] = "SamePlugin",
    [CAU_WITHHELD_AFTER_RETRY] = "AfterRetry",
};
WORDS(withheld, "reason for withholding", CAU_WITHHELD_AFTER_RETRY + 1);

/* Notes are bits, their tables go by the number of the bit. */
static const char *const list_note[] = {
    "WarnAfter",  "PermanentRefusal", "SingleNode",    "ReportNotSaved",  "UnlockFailed",
    "TakenOver",  "LeftSuspended",    "PolicyDiffers", "Recovered",       "NothingToRecover",
    "FeatureSet", "WhatIf",           "LevelRaised",   "LevelNotRaised",  "LevelUncertain",
    "QuorumLost", "Suspect",          "MarkCleared",   "Rollback",        "NotObserved",
    "NoQuorum",   "Unsettled",        "RollbackDue",   "LaggingPromoted",
};
WORDS(note, "note", 24);
_Static_assert(CAU_NOTE_LAGGING_PROMOTED == 1u << 23, "the last note is the last bit");

static const char *const list_condition[] = {
    "Down",          "ShutDown", "Unreachable", "Suspended", "Standby", "Maintenance", "OldKernel",
    "RestartNeeded", "Marked",   "LockedOut",   "Unfenced",  "Blocked", "NotJoined",   "LastWrites",
};
WORDS(condition, "condition", 14);
_Static_assert(CAU_CONDITION_LAST_WRITES == 1u << 13, "the last condition is the last bit");

static const char *const list_pause[] = {
    [CAU_PAUSE_AUTO] = "Auto",
    [CAU_PAUSE_NO_DRAIN] = "ForcePauseNoDrain",
    [CAU_PAUSE_AND_DRAIN] = "ForcePauseAndDrain",
    [CAU_PAUSE_DRAIN_AND_REBOOT] = "ForcePauseDrainAndReboot",
};
WORDS(pause, "pause mode", CAU_PAUSE_DRAIN_AND_REBOOT + 1);

static const char *const list_failback[] = {
    [CAU_FAILBACK_IMMEDIATE] = "Immediate", [CAU_FAILBACK_NONE] = "NoFailback",
    [CAU_FAILBACK_POLICY] = "Policy",       [CAU_FAILBACK_KEEP_PROMOTED] = "KeepPromoted",
    [CAU_FAILBACK_LATER] = "Later",
};
WORDS(failback, "failback mode", CAU_FAILBACK_LATER + 1);

static const char *const list_stop_stack[] = {
    [CAU_STOP_STACK_AUTO] = "Auto",
    [CAU_STOP_STACK_ALWAYS] = "Always",
    [CAU_STOP_STACK_NEVER] = "Never",
};
WORDS(stop_stack, "mode of stopping the stack", CAU_STOP_STACK_NEVER + 1);

static const char *const list_mode[] = {
    [CAU_MODE_RUN] = "Run",
    [CAU_MODE_RECOVER] = "Recover",
    [CAU_MODE_WHAT_IF] = "WhatIf",
};
WORDS(mode, "mode", CAU_MODE_WHAT_IF + 1);

static const char *const list_takeover[] = {
    [CAU_TAKEOVER_REFUSE] = "Refuse",
    [CAU_TAKEOVER_EXPIRED] = "Expired",
    [CAU_TAKEOVER_NOW] = "Now",
};
WORDS(takeover, "takeover mode", CAU_TAKEOVER_NOW + 1);

static const char *const list_node_kind[] = {
    [CAU_KIND_MEMBER] = "Member",
    [CAU_KIND_REMOTE] = "Remote",
};
WORDS(node_kind, "node kind", CAU_KIND_REMOTE + 1);

static const char *const list_standby[] = {
    [CAU_STANDBY_NO] = "No",
    [CAU_STANDBY_OURS] = "Ours",
    [CAU_STANDBY_OTHER] = "Other",
};
WORDS(standby, "standby", CAU_STANDBY_OTHER + 1);

static const char *const list_lock_phase[] = {
    [CAU_LOCK_FREE] = "Free",
    [CAU_LOCK_CLAIMED] = "Claimed",
    [CAU_LOCK_HELD] = "Held",
};
WORDS(lock_phase, "lock phase", CAU_LOCK_HELD + 1);

static const char *const list_request[] = {
    [CAU_REQUEST_NONE] = "None",
    [CAU_REQUEST_STOP] = "Stop",
    [CAU_REQUEST_PAUSE] = "Pause",
    [CAU_REQUEST_RESUME] = "Resume",
};
WORDS(request, "request", CAU_REQUEST_RESUME + 1);

static const char *const list_restart[] = {
    [CAU_RESTART_FULL] = "FullReboot",
    [CAU_RESTART_SOFT] = "SoftReboot",
    [CAU_RESTART_CUSTOM] = "PluginCustomReboot",
};
WORDS(restart, "kind of restart", CAU_RESTART_CUSTOM + 1);

static const char *const list_boot[] = {
    [CAU_BOOT_UNKNOWN] = "Unknown",
    [CAU_BOOT_FULL] = "FullReboot",
    [CAU_BOOT_SOFT] = "SoftReboot",
    [CAU_BOOT_CUSTOM] = "PluginCustomReboot",
};
WORDS(boot, "kind of boot", CAU_BOOT_CUSTOM + 1);

static const char *const list_soft_boot[] = {
    [CAU_SOFT_UNKNOWN] = "Unknown",   [CAU_SOFT_NOT_ENABLED] = "NotEnabled",
    [CAU_SOFT_ENABLED] = "Enabled",   [CAU_SOFT_NOT_INSTALLED] = "NotInstalled",
    [CAU_SOFT_BYPASSED] = "Bypassed",
};
WORDS(soft_boot, "state of soft restarts", CAU_SOFT_BYPASSED + 1);

static const char *const list_quorum_family[] = {
    [CAU_QUORUM_VOTEQUORUM] = "Votequorum",
    [CAU_QUORUM_WINDOWS] = "Windows",
};
WORDS(quorum_family, "quorum rules", CAU_QUORUM_WINDOWS + 1);

static const char *const list_quorum_switch[] = {
    [CAU_QUORUM_UNSET] = "Unset",
    [CAU_QUORUM_OFF] = "Off",
    [CAU_QUORUM_ON] = "On",
};
WORDS(quorum_switch, "quorum switch", CAU_QUORUM_ON + 1);

static const char *const list_quorum_device[] = {
    [CAU_QUORUM_DEVICE_NONE] = "None",
    [CAU_QUORUM_DEVICE_FFSPLIT] = "FFSplit",
    [CAU_QUORUM_DEVICE_LMS] = "LMS",
    [CAU_QUORUM_DEVICE_ARBITRATION] = "Arbitration",
};
WORDS(quorum_device, "quorum device", CAU_QUORUM_DEVICE_ARBITRATION + 1);

const char *cau_word(const struct cau_words *words, uint32_t value)
{
    return value < words->count ? words->list[value] : "?";
}

int cau_word_find(const struct cau_words *words, const char *word, size_t size)
{
    for (uint32_t i = 0; i < words->count; i++) {
        if (strlen(words->list[i]) == size && memcmp(words->list[i], word, size) == 0) {
            return (int)i;
        }
    }
    return -1;
}

int cau_word_value(const struct cau_words *words, const char *word)
{
    return cau_word_find(words, word, strlen(word));
}

const char *cau_word_node_state(uint8_t state)
{
    return cau_word(&cau_words_node_state, state);
}

const char *cau_word_status(uint8_t status)
{
    return cau_word(&cau_words_status, status);
}

const char *cau_word_reason(uint8_t why)
{
    return cau_word(&cau_words_reason, why);
}

/* The number of the only bit that is set, or a number beyond every table. */
static uint32_t bit_number(uint32_t bit)
{
    return bit != 0 && (bit & (bit - 1)) == 0 ? (uint32_t)__builtin_ctz(bit) : UINT32_MAX;
}

const char *cau_word_note(uint32_t note_bit)
{
    return cau_word(&cau_words_note, bit_number(note_bit));
}

/* The civil date of a day counted from 1970-01-01, proleptic Gregorian. Eras of 400 years make all
 * numbers positive; a year that begins in March puts the leap day last. */
static void civil_date(int64_t day, int64_t *ret_year, int *ret_month, int *ret_day)
{
    const int64_t era_days = 146097;
    int64_t shifted = day + 719468; /* days since 0000-03-01 */
    int64_t era = (shifted >= 0 ? shifted : shifted - (era_days - 1)) / era_days;
    int64_t in_era = shifted - era * era_days;
    int64_t year = (in_era - in_era / 1460 + in_era / 36524 - in_era / 146096) / 365;
    int64_t in_year = in_era - (365 * year + year / 4 - year / 100);
    int64_t month = (5 * in_year + 2) / 153; /* March is 0 */
    *ret_day = (int)(in_year - (153 * month + 2) / 5 + 1);
    *ret_month = (int)(month < 10 ? month + 3 : month - 9);
    *ret_year = year + era * 400 + (*ret_month <= 2 ? 1 : 0);
}

/* The last `width` decimal digits of `value`, and what comes after them. */
static char *put_digits(char *at, uint64_t value, int width)
{
    for (int i = width; i-- > 0; value /= 10) {
        at[i] = (char)('0' + value % 10);
    }
    return at + width;
}

/* At least four characters, the sign of a year before 0 included. */
static char *put_year(char *at, int64_t year)
{
    if (year >= 0 && year <= 9999) {
        return put_digits(at, (uint64_t)year, 4);
    }
    return at + snprintf(at, 16, "%04" PRId64, year);
}

static char *put_char(char *at, char c)
{
    *at = c;
    return at + 1;
}

char *cau_word_time(cau_msec at, char buf[32])
{
    if (at == CAU_NEVER) {
        memcpy(buf, "never", sizeof("never"));
        return buf;
    }
    const int64_t day_ms = 86400000;
    int64_t day = at / day_ms;
    int64_t ms = at % day_ms;
    if (ms < 0) {
        ms += day_ms;
        day--;
    }
    int64_t year;
    int month, day_of_month;
    civil_date(day, &year, &month, &day_of_month);
    uint32_t second = (uint32_t)(ms / 1000);
    char *end = put_char(put_year(buf, year), '-');
    end = put_char(put_digits(end, (uint32_t)month, 2), '-');
    end = put_char(put_digits(end, (uint32_t)day_of_month, 2), 'T');
    end = put_char(put_digits(end, second / 3600, 2), ':');
    end = put_char(put_digits(end, second / 60 % 60, 2), ':');
    end = put_char(put_digits(end, second % 60, 2), '.');
    end = put_char(put_digits(end, (uint32_t)(ms % 1000), 3), 'Z');
    *end = '\0';
    return buf;
}

char *cau_word_duration(cau_msec duration, char buf[32])
{
    if (duration == CAU_NEVER) {
        memcpy(buf, "never", sizeof("never"));
        return buf;
    }
    uint64_t ms = duration < 0 ? 0 - (uint64_t)duration : (uint64_t)duration;
    snprintf(buf, 32, "%s%02" PRIu64 ":%02u:%02u.%03u", duration < 0 ? "-" : "", ms / 3600000,
             (unsigned)(ms / 60000 % 60), (unsigned)(ms / 1000 % 60), (unsigned)(ms % 1000));
    return buf;
}

/* The last `width` hexadecimal digits of `value`, and what comes after them. */
static char *put_hex(char *at, uint64_t value, int width)
{
    for (int i = width; i-- > 0; value >>= 4) {
        at[i] = "0123456789abcdef"[value & 15];
    }
    return at + width;
}

char *cau_word_guid(struct cau_guid guid, char buf[37])
{
    char *end = put_char(put_hex(buf, guid.hi >> 32, 8), '-');
    end = put_char(put_hex(end, guid.hi >> 16, 4), '-');
    end = put_char(put_hex(end, guid.hi, 4), '-');
    end = put_char(put_hex(end, guid.lo >> 48, 4), '-');
    end = put_hex(end, guid.lo, 12);
    *end = '\0';
    return buf;
}

static int hex_digit(char c)
{
    const char *digits = "0123456789abcdef0123456789ABCDEF";
    const char *found = c == '\0' ? NULL : strchr(digits, c);
    return found == NULL ? -1 : (int)((found - digits) % 16);
}

bool cau_guid_by_word(const char *word, size_t size, struct cau_guid *ret)
{
    if (size != 36) {
        return false;
    }
    struct cau_guid guid = {0, 0};
    for (size_t i = 0; i < size; i++) {
        if (i == 8 || i == 13 || i == 18 || i == 23) {
            if (word[i] != '-') {
                return false;
            }
            continue;
        }
        int digit = hex_digit(word[i]);
        if (digit < 0) {
            return false;
        }
        guid.hi = guid.hi << 4 | guid.lo >> 60;
        guid.lo = guid.lo << 4 | (uint64_t)digit;
    }
    *ret = guid;
    return true;
}

const char *cau_name_node(const struct cau_names *names, uint32_t node)
{
    if (node == CAU_NO_NODE) {
        return "cluster";
    }
    return node < names->node_count ? names->nodes[node] : "?";
}

const char *cau_name_plugin(const struct cau_names *names, uint32_t plugin)
{
    return plugin < names->plugin_count ? names->plugins[plugin] : "?";
}

/* FNV-1a */
uint32_t cau_service_id(const char *name)
{
    uint32_t hash = 2166136261u;
    for (; *name != '\0'; name++) {
        hash = (hash ^ (uint8_t)*name) * 16777619u;
    }
    return hash != 0 ? hash : 1;
}

const char *cau_name_service(const struct cau_names *names, uint32_t id)
{
    for (uint32_t i = 0; id != 0 && i < names->service_count; i++) {
        if (cau_service_id(names->services[i]) == id) {
            return names->services[i];
        }
    }
    return NULL;
}
