/* The lines between coordinator and helper, as tables: see wire.h. */
#include "real-backend/protocol/wire.h"

#include "core/driver/rows.h"
#include "core/util/alloc.h"
#include "real-backend/protocol/node.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- words ---- */

static const char *const verbs[] = {
    [WIRE_WATCH] = "Watch",
    [WIRE_LOOK] = "Look",
    [WIRE_CONFIG] = "Config",
    [WIRE_LOCK_READ] = "LockRead",
    [WIRE_LOCK_WRITE] = "LockWrite",
    [WIRE_WHAT_IF] = "WhatIf",
    [WIRE_SETTLE] = "Settle",
    [WIRE_SUSPEND] = "Suspend",
    [WIRE_RESUME] = "Resume",
    [WIRE_RESTART] = "Restart",
    [WIRE_ABLE] = "Able",
    [WIRE_SCAN] = "Scan",
    [WIRE_STAGE] = "Stage",
    [WIRE_INSTALL] = "Install",
    [WIRE_SCRIPT] = "Script",
    [WIRE_SAVE] = "Save",
    [WIRE_FETCH] = "Fetch",
    [WIRE_ACK] = "Ack",
    [WIRE_RAISE] = "Raise",
    [WIRE_ASK] = "Ask",
    [WIRE_UPDATING] = "Updating",
    [WIRE_NODE_STATE] = "Twin",
    [WIRE_ROLE] = "Role",
    [WIRE_CANCEL] = "Cancel",
    [WIRE_MANAGE] = "Manage",
    [WIRE_CHECK] = "Check",
    [WIRE_HISTORY] = "History",
    [WIRE_KEEP] = "Keep",
    [WIRE_DEMOTING] = "Demoting",
    [WIRE_BAN] = "Ban",
    [WIRE_MEASURE] = "Measure",
    [WIRE_SCHEDULE] = "Schedule",
    [WIRE_USES] = "Uses",
    [WIRE_DEDUPLICATE] = "Deduplicate",
    [WIRE_REMOVE] = "Remove",
    [WIRE_HAND_OVER] = "HandOver",
    [WIRE_LIFT] = "Lift",
    [WIRE_KEEP_WAL] = "KeepWal",
};
_Static_assert(ARRAY_SIZE(verbs) == WIRE_VERBS, "a word for each verb");
const struct cau_words wire_words_verb = {"verb", verbs, ARRAY_SIZE(verbs)};

bool wire_is_reserved(const char *plugin)
{
    return strcmp(plugin, "apt") == 0 || strcmp(plugin, "exec") == 0;
}

bool node_is_name(const char *name, size_t max)
{
    static const char letters[] =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-";
    size_t size = strlen(name);
    return size > 0 && size <= max && name[0] != '.' && name[0] != '-' &&
           strspn(name, letters) == size;
}

char *wire_describe_old_kernel(const struct wire_node *self)
{
    if (!self->old_kernel) {
        return NULL;
    }
    return xasprintf("runs kernel %s, although it has booted since kernel %s was installed",
                     wire_text(self->kernel), wire_text(self->waiting_kernel));
}

const char *wire_usual_plugin(const struct wire_node *self)
{
    return *wire_text(self->packages) != '\0' ? self->packages : "apt";
}

static const char *const modes[] = {[WIRE_STANDBY] = "Standby", [WIRE_MAINTENANCE] = "Maintenance"};
const struct cau_words wire_words_mode = {"mode", modes, ARRAY_SIZE(modes)};

static const char *const kinds[] = {
    [WIRE_HELLO] = "Hello", [WIRE_LOOKED] = "Look", [WIRE_UPDATE] = "Update",
    [WIRE_NOTE] = "Note",   [WIRE_END] = "End",
};
_Static_assert(ARRAY_SIZE(kinds) == WIRE_KINDS, "a word for each kind of line");
const struct cau_words wire_words_kind = {"kind of line", kinds, ARRAY_SIZE(kinds)};

/* ---- tables ---- */

/* A word of ours that says what the line is: always there. */
#define SAYS(s, m, w)                                                                              \
    ROW(s, m, WORD, .width = WIDTH(s, m), .words = &wire_words_##w, .flags = REQUIRED)
/* A part in a table of ours. */
#define PART(s, m, f)     ROW(s, m, STRUCT, .sub = &f)
#define PARTS(s, m, f, c) ROW(s, m, LIST, .sub = &f, COUNT_IN(s, c))

static const struct cau_field pair_rows[] = {
    NEEDED(struct wire_pair, name, TEXT),
    PLAIN(struct wire_pair, value, TEXT),
};
static const struct cau_fields pair = WIRE_FIELDS(struct wire_pair, "pair", pair_rows);

static const struct cau_field update_rows[] = {
    NEEDED(struct wire_update, id, TEXT),
    PLAIN(struct wire_update, name, TEXT),
    PLAIN(struct wire_update, version, TEXT),
    PLAIN(struct wire_update, title, TEXT),
    PLAIN(struct wire_update, description, TEXT),
    PLAIN(struct wire_update, log, TEXT),
    PLAIN(struct wire_update, previous, TEXT),
    PLAIN(struct wire_update, undo_obstacle, TEXT),
    PLAIN(struct wire_update, security, BOOL),
    PLAIN(struct wire_update, advisories, TEXT),
    PLAIN(struct wire_update, size, UINT),
    PLAIN(struct wire_update, error, INT),
    WORD(struct wire_update, outcome, outcome),
    PLAIN(struct wire_update, restart, BOOL),
    PLAIN(struct wire_update, long_restart_hint, BOOL),
    PLAIN(struct wire_update, firmware, BOOL),
    PLAIN(struct wire_update, feature_set, BOOL),
    PLAIN(struct wire_update, cluster_stack, BOOL),
    PLAIN(struct wire_update, unfinished, BOOL),
};
const struct cau_fields wire_fields_update = WIRE_FIELDS(struct wire_update, "update", update_rows);

static const struct cau_field packages_rows[] = {
    COUNTED(struct wire_packages, approved, TEXTS, approved_count),
    COUNTED(struct wire_packages, suspects, TEXTS, suspect_count),
    PLAIN(struct wire_packages, advisory, TEXT),
    PLAIN(struct wire_packages, only_approved, BOOL),
    PLAIN(struct wire_packages, allow_missing, BOOL),
    PLAIN(struct wire_packages, keep_old, BOOL),
    PLAIN(struct wire_packages, must_keep_old, BOOL),
    PLAIN(struct wire_packages, may_lack_old, BOOL),
    PLAIN(struct wire_packages, keep_earlier, BOOL),
    PLAIN(struct wire_packages, list_installed, BOOL),
    PLAIN(struct wire_packages, list_facts, BOOL),
    PLAIN(struct wire_packages, list_waiting, BOOL),
    PLAIN(struct wire_packages, refresh, BOOL),
};
const struct cau_fields wire_fields_packages =
    WIRE_FIELDS(struct wire_packages, "packages", packages_rows);

static const struct cau_field agent_rows[] = {
    NEEDED(struct wire_agent, id, TEXT),
    NEEDED(struct wire_agent, agent, TEXT),
    PARTS(struct wire_agent, parameters, pair, parameter_count),
};
static const struct cau_fields agent = WIRE_FIELDS(struct wire_agent, "agent", agent_rows);

static const struct cau_field ban_rows[] = {
    NEEDED(struct wire_ban, id, TEXT),
    NEEDED(struct wire_ban, node, TEXT),
    PARTS(struct wire_ban, resources, pair, resource_count),
};
static const struct cau_fields ban = WIRE_FIELDS(struct wire_ban, "ban", ban_rows);

static const struct cau_field database_rows[] = {
    PLAIN(struct wire_database, service, TEXT),
    PLAIN(struct wire_database, group, TEXT),
    PLAIN(struct wire_database, clone, TEXT),
    PLAIN(struct wire_database, primary, TEXT),
    PLAIN(struct wire_database, pause, TEXT),
    PLAIN(struct wire_database, promotion, TEXT),
    COUNTED(struct wire_database, dependents, TEXTS, dependent_count),
    PLAIN(struct wire_database, term, UINT),
    PLAIN(struct wire_database, monitor_ms, UINT),
    PLAIN(struct wire_database, protection, UINT),
    PLAIN(struct wire_database, is_measured, BOOL),
    PLAIN(struct wire_database, needs_handover, BOOL),
};
static const struct cau_fields database =
    WIRE_FIELDS(struct wire_database, "database", database_rows);

static const char *const failbacks[] = {"Forced", "Later", "ByScore"};
static const struct cau_words words_failback = {"failback", failbacks, ARRAY_SIZE(failbacks)};

static const struct cau_field request_rows[] = {
    NEEDED(struct wire_request, n, UINT),
    SAYS(struct wire_request, verb, verb),
    PLAIN(struct wire_request, target, UINT),
    PLAIN(struct wire_request, key, TEXT),
    PLAIN(struct wire_request, node, TEXT),
    PLAIN(struct wire_request, node_id, TEXT),
    ROW(struct wire_request, mode, WORD, .width = 1, .words = &wire_words_mode),
    PLAIN(struct wire_request, boot, TEXT),
    PLAIN(struct wire_request, plugin, TEXT),
    PLAIN(struct wire_request, run, TEXT),
    PLAIN(struct wire_request, name, TEXT),
    PLAIN(struct wire_request, text, TEXT),
    PLAIN(struct wire_request, expect, TEXT),
    PLAIN(struct wire_request, want, TEXT),
    PLAIN(struct wire_request, progress, TEXT),
    PLAIN(struct wire_request, holder, TEXT),
    PLAIN(struct wire_request, marks, TEXT),
    PLAIN(struct wire_request, marked_runs, TEXT),
    PLAIN(struct wire_request, marked, BOOL),
    PARTS(struct wire_request, suspects, pair, suspect_count),
    PLAIN(struct wire_request, clear_failures, BOOL),
    PLAIN(struct wire_request, configuration, TEXT),
    COUNTED(struct wire_request, away, TEXTS, away_count),
    PARTS(struct wire_request, arguments, pair, argument_count),
    PARTS(struct wire_request, pins, pair, pin_count),
    PARTS(struct wire_request, updates, wire_fields_update, update_count),
    WORD(struct wire_request, restart, restart),
    ROW(struct wire_request, failback, WORD, .width = 1, .words = &words_failback),
    COUNTED(struct wire_request, lifts, TEXTS, lift_count),
    PARTS(struct wire_request, bans, ban, ban_count),
    PARTS(struct wire_request, agents, agent, agent_count),
    PLAIN(struct wire_request, limit_s, UINT),
    PLAIN(struct wire_request, bypass, BOOL),
    PLAIN(struct wire_request, clear, BOOL),
    PLAIN(struct wire_request, cluster, BOOL),
    PLAIN(struct wire_request, inhibitors, BOOL),
    PLAIN(struct wire_request, skip_checks, BOOL),
    ROW(struct wire_request, packages, STRUCT, .sub = &wire_fields_packages),
    PLAIN(struct wire_request, lock, BOOL),
    PLAIN(struct wire_request, stop_stack, BOOL),
    PLAIN(struct wire_request, offset, UINT),
    PLAIN(struct wire_request, append, BOOL),
    PLAIN(struct wire_request, more, BOOL),
    PLAIN(struct wire_request, pieces, BOOL),
    PLAIN(struct wire_request, primaries, TEXT),
    COUNTED(struct wire_request, pauses, TEXTS, pause_count),
    ROW(struct wire_request, database, STRUCT, .sub = &database),
};
const struct cau_fields wire_fields_request =
    WIRE_FIELDS(struct wire_request, "request", request_rows);

static const struct cau_field node_rows[] = {
    PLAIN(struct wire_node, name, TEXT),          PLAIN(struct wire_node, boot, TEXT),
    PLAIN(struct wire_node, startup, TEXT),       PLAIN(struct wire_node, failed, TEXT),
    PLAIN(struct wire_node, busy, TEXT),          PLAIN(struct wire_node, lock, TEXT),
    PLAIN(struct wire_node, storage, TEXT),       PLAIN(struct wire_node, not_at_boot, TEXT),
    PLAIN(struct wire_node, sbd, TEXT),           PLAIN(struct wire_node, has_sbd_disks, BOOL),
    PLAIN(struct wire_node, note, TEXT),          PLAIN(struct wire_node, restart_needed, BOOL),
    PLAIN(struct wire_node, apart, BOOL),         PLAIN(struct wire_node, packages, TEXT),
    PLAIN(struct wire_node, kernel_failed, BOOL), PLAIN(struct wire_node, replication, TEXT),
    PLAIN(struct wire_node, kernel, TEXT),        PLAIN(struct wire_node, waiting_kernel, TEXT),
    PLAIN(struct wire_node, old_kernel, BOOL),    PLAIN(struct wire_node, follows_shutdown, BOOL),
    PLAIN(struct wire_node, sbd_delay_ms, UINT),  PLAIN(struct wire_node, other_cluster, TEXT),
    PLAIN(struct wire_node, lacks_store, BOOL),   PLAIN(struct wire_node, seen_epoch, UINT),
    PLAIN(struct wire_node, inhibitors, TEXT),    PLAIN(struct wire_node, patroni_cluster, TEXT),
};
static const struct cau_fields node = WIRE_FIELDS(struct wire_node, "node", node_rows);

static const struct cau_field cluster_rows[] = {
    PLAIN(struct wire_cluster, quorum, TEXT),        PLAIN(struct wire_cluster, nodelist, TEXT),
    PLAIN(struct wire_cluster, cib, TEXT),           PLAIN(struct wire_cluster, mon, TEXT),
    PLAIN(struct wire_cluster, simulate, TEXT),      PLAIN(struct wire_cluster, store, TEXT),
    PLAIN(struct wire_cluster, quorum_before, MSEC), PLAIN(struct wire_cluster, quorum_after, MSEC),
    PLAIN(struct wire_cluster, holder, TEXT),        PLAIN(struct wire_cluster, fencing, TEXT),
    PLAIN(struct wire_cluster, too_large, BOOL),     PLAIN(struct wire_cluster, marks, TEXT),
    PLAIN(struct wire_cluster, patroni, TEXT),
};
static const struct cau_fields cluster = WIRE_FIELDS(struct wire_cluster, "cluster", cluster_rows);

static const struct cau_field look_rows[] = {
    PLAIN(struct wire_look, asked, UINT),       PLAIN(struct wire_look, at, MSEC),
    PLAIN(struct wire_look, age_ms, MSEC),      PART(struct wire_look, node, node),
    PLAIN(struct wire_look, has_cluster, BOOL), PART(struct wire_look, cluster, cluster),
};
static const struct cau_fields look = WIRE_FIELDS(struct wire_look, "look", look_rows);

static const struct cau_field said_rows[] = {
    SAYS(struct wire_said, kind, kind),
    PLAIN(struct wire_said, n, UINT),
    WORD(struct wire_said, code, result),
    PLAIN(struct wire_said, error, INT),
    WORD(struct wire_said, why, reason),
    PLAIN(struct wire_said, version, UINT),
    PLAIN(struct wire_said, at, MSEC),
    PLAIN(struct wire_said, name, TEXT),
    PLAIN(struct wire_said, text, TEXT),
    PLAIN(struct wire_said, lock, TEXT),
    PLAIN(struct wire_said, progress, TEXT),
    PART(struct wire_said, look, look),
    PART(struct wire_said, update, wire_fields_update),
    WORD(struct wire_said, boot, boot),
    WORD(struct wire_said, soft, soft_boot),
    PLAIN(struct wire_said, offset, UINT),
    PLAIN(struct wire_said, more, BOOL),
};
const struct cau_fields wire_fields_said = WIRE_FIELDS(struct wire_said, "line", said_rows);

/* ---- lines ---- */

void wire_write_request(struct cau_text *text, const struct wire_request *request)
{
    cau_fields_write(text, &wire_fields_request, request);
    cau_text_say(text, "\n");
}

void wire_write_said(struct cau_text *text, const struct wire_said *said)
{
    cau_fields_write(text, &wire_fields_said, said);
    cau_text_say(text, "\n");
}

char *wire_read_object(const char *text, size_t size, const struct cau_fields *fields, void *ret,
                       struct cau_pool *pool)
{
    struct cau_json json;
    cau_json_init(&json, text, size);
    bool valid = cau_fields_read(&json, fields, ret, pool, 1) && cau_json_end(&json);
    return valid ? NULL : cau_json_sentence(&json);
}

bool wire_read_request(const char *line, size_t size, struct wire_request *ret,
                       struct cau_pool *pool, char **reterr_why)
{
    *reterr_why = wire_read_object(line, size, &wire_fields_request, ret, pool);
    return *reterr_why == NULL;
}

bool wire_read_said(const char *line, size_t size, struct wire_said *ret, struct cau_pool *pool,
                    char **reterr_why)
{
    *reterr_why = wire_read_object(line, size, &wire_fields_said, ret, pool);
    return *reterr_why == NULL;
}

const char *wire_text(const char *text)
{
    return text == NULL ? "" : text;
}

/* ---- files ---- */

size_t wire_piece_size(const char *text, size_t size)
{
    if (size <= WIRE_PIECE) {
        return size;
    }
    const char *last = memrchr(text, '\n', WIRE_PIECE);
    if (last != NULL) {
        return (size_t)(last - text) + 1;
    }
    for (size = WIRE_PIECE; size > WIRE_PIECE - 3 && ((uint8_t)text[size] & 0xc0) == 0x80;) {
        size--;
    }
    return size;
}

uint64_t wire_hash(uint64_t hash, const void *data, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        hash = (hash ^ ((const uint8_t *)data)[i]) * UINT64_C(0x100000001b3);
    }
    return hash;
}

char *wire_digest(const char *text, size_t size, char ret[WIRE_DIGEST])
{
    snprintf(ret, WIRE_DIGEST, "%zu:%016" PRIx64, size, wire_hash(WIRE_HASH_START, text, size));
    return ret;
}

/* ---- the lock ---- */

char *wire_key(struct cau_guid owner, uint64_t epoch, char ret[WIRE_KEY])
{
    snprintf(ret, WIRE_KEY, "%016" PRIx64 "%016" PRIx64 ":%016" PRIx64, owner.hi, owner.lo, epoch);
    return ret;
}

char *wire_lock(const struct cau_lock *lock, char ret[WIRE_LOCK])
{
    char key[WIRE_KEY];
    ret[0] = '\0';
    if (lock->epoch != 0) {
        snprintf(ret, WIRE_LOCK, "%s:%s:%016" PRIx64 "%016" PRIx64 ":%" PRId64,
                 wire_key(lock->owner, lock->epoch, key),
                 cau_word(&cau_words_lock_phase, lock->phase), lock->run.hi, lock->run.lo,
                 lock->stamp);
    }
    return ret;
}

bool wire_lock_scan(const char *text, struct cau_lock *ret)
{
    struct cau_lock lock = {0};
    char phase[16], again[WIRE_LOCK];
    *ret = lock;
    if (*text == '\0') {
        return true;
    }
    if (sscanf(text,
               "%16" SCNx64 "%16" SCNx64 ":%16" SCNx64 ":%15[A-Za-z]:%16" SCNx64 "%16" SCNx64
               ":%" SCNd64,
               &lock.owner.hi, &lock.owner.lo, &lock.epoch, phase, &lock.run.hi, &lock.run.lo,
               &lock.stamp) != 7) {
        return false;
    }
    int known = cau_word_value(&cau_words_lock_phase, phase);
    lock.phase = (uint8_t)known;
    if (known < 0 || strcmp(wire_lock(&lock, again), text) != 0) {
        return false;
    }
    *ret = lock;
    return true;
}

/* ---- base64 ---- */

static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

char *wire_base64(const void *data, size_t size)
{
    const uint8_t *bytes = data;
    char *text = xmalloc((size + 2) / 3 * 4 + 1), *to = text;
    for (size_t i = 0; i < size; i += 3) {
        uint32_t bits = (uint32_t)bytes[i] << 16;
        bits |= i + 1 < size ? (uint32_t)bytes[i + 1] << 8 : 0;
        bits |= i + 2 < size ? (uint32_t)bytes[i + 2] : 0;
        *to++ = digits[bits >> 18];
        *to++ = digits[bits >> 12 & 63];
        *to++ = i + 1 < size ? digits[bits >> 6 & 63] : '=';
        *to++ = i + 2 < size ? digits[bits & 63] : '=';
    }
    *to = '\0';
    return text;
}

void *wire_base64_read(const char *text, size_t *ret_size)
{
    size_t length = strcspn(text, "="), size = 0;
    uint8_t *bytes = xmalloc(length + 1);
    uint32_t bits = 0, held = 0;
    for (size_t i = 0; i < length; i++) {
        const char *digit = strchr(digits, text[i]);
        if (digit == NULL) {
            free(bytes);
            return NULL;
        }
        bits = bits << 6 | (uint32_t)(digit - digits);
        held += 6;
        if (held >= 8) {
            held -= 8;
            bytes[size++] = (uint8_t)(bits >> held);
        }
    }
    *ret_size = size;
    return bytes;
}
