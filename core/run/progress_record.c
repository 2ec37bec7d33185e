/* Writes and parses the progress record, which has what a successor needs [SPEC 4.7].
 *
 * The record is little-endian, field by field, independent of the machine:
 *     head   "CAUP" version u16, flags u8, tag of the latest lost window u8, RunId 2 x u64, policy
 *            digest u64, start i64, nodes u32, notes u32, stop reason u8, rests u16, windows lost
 *            u8, nodes digest u32 (the last two and the tag are 0 in older ones);
 *            idle windows u8, tag of the latest window that was counted or used u8, number of
 *            automatic canaries u16 (0 in older ones), epoch of the writer u32 (likewise);
 *            selection digest u32
 *     node   state class u8, intent u8, status u8, reason u8, error u8, attempt u8, restarts u16,
 *            flags u16, succeeded u16, failed u16, boot kind u8, soft u8, boot id u64, first
 *            suspended i64, suspended since i64, suspended for i64;
 *            the 7 enumerations of cau_node_stored as u8, its `work` u8 (0 in older ones),
 *            waited u32, trouble u32;
 *            digest of its name u32
 *
 * Head and node end at their first semicolon in version 1, and at the second in version 2. The
 * flags of version 1 differ: see progress_v1.c. */
#include "core/progress.h"
#include "core/run/run.h"

#include <string.h>

#define MOMENT_MAX (INT64_C(1) << 48) /* beyond the year 10000; sums of such do not overflow */
#define WORKED_ON  (1u << 1)          /* among the flags: all that older records show of `work` */

static inline void put(uint8_t **at, uint64_t value, unsigned bytes)
{
    /* Written without a loop, so that the compiler makes one store of it. */
    const uint8_t little_endian[8] = {(uint8_t)value,         (uint8_t)(value >> 8),
                                      (uint8_t)(value >> 16), (uint8_t)(value >> 24),
                                      (uint8_t)(value >> 32), (uint8_t)(value >> 40),
                                      (uint8_t)(value >> 48), (uint8_t)(value >> 56)};
    memcpy(*at, little_endian, bytes);
    *at += bytes;
}

static uint64_t get(const uint8_t **at, unsigned bytes)
{
    uint64_t value = 0;
    for (unsigned i = 0; i < bytes; i++) {
        value |= (uint64_t) * (*at)++ << (8 * i);
    }
    return value;
}

static uint64_t at_most(uint64_t value, uint64_t limit)
{
    return value < limit ? value : limit;
}

static uint16_t pack_flags(const struct cau_node_stored *stored)
{
    unsigned bits = stored->work != 0 ? WORKED_ON : 0;
#define STORED_FLAG(name, bit)                                                                     \
    _Static_assert((bit) < 16, "the record has 16 bits for flags");                                \
    bits |= (unsigned)stored->name << (bit);
#include "core/stored_flags.def"
    return (uint16_t)bits;
}

static struct cau_node_stored unpack_flags(uint64_t bits)
{
    return (struct cau_node_stored){
#define STORED_FLAG(name, bit) .name = (bits >> (bit)) % 2,
#include "core/stored_flags.def"
    };
}

static void put_node(uint8_t *at, const struct cau_core *core, const struct cau_node *node)
{
    uint32_t succeeded, failed;
    bool retryable;
    cau_count_rows(core, node, &succeeded, &failed, &retryable);
    bool out = cau_node_may_be_out(node);
    /* An attempt that did no work yet is not used up by a take-over. */
    uint32_t attempt = node->attempts - (node->epoch.in_turn && !out && node->attempts > 0);
    struct cau_node_stored stored = node->stored;
    if (node->intent == CAU_INTENT_SUSPEND && cau_is_suspended(node) &&
        !node->attempt.drained_before) {
        stored.work &= (uint8_t)~CAU_WORK_DRAIN; /* the suspend may never take effect */
    }
    put(&at, cau_final(node->state) ? CLASS_DONE : out ? CLASS_OUT : CLASS_WAITING, 1);
    put(&at, node->intent, 1);
    put(&at, node->status, 1);
    put(&at, cau_final(node->state) ? node->why : CAU_WHY_NONE, 1);
    put(&at, node->error, 1);
    put(&at, attempt, 1);
    put(&at, at_most(node->restarts, UINT16_MAX), 2);
    put(&at, pack_flags(&stored), 2);
    put(&at, at_most(succeeded, UINT16_MAX), 2);
    put(&at, at_most(failed, UINT16_MAX), 2);
    put(&at, node->boot, 1);
    put(&at, node->soft, 1);
    put(&at, node->boot_before, 8);
    put(&at, (uint64_t)node->first_suspended_at, 8);
    put(&at, (uint64_t)node->suspended_at, 8);
    put(&at, (uint64_t)node->suspended_ms, 8);
    put(&at, stored.out, 1);
    put(&at, stored.reboot, 1);
    put(&at, stored.restart_need, 1);
    put(&at, stored.restart_for, 1);
    put(&at, stored.watch, 1);
    put(&at, stored.checks_due, 1);
    put(&at, stored.waited_for, 1);
    put(&at, stored.work, 1);
    put(&at, stored.waited_s, 4);
    put(&at, stored.trouble_s, 4);
    put(&at, cau_plan_node_at(core, cau_index(core, node))->name_digest, 4);
}

size_t cau_progress_max(const struct cau_plan *plan)
{
    return HEAD_SIZE + (size_t)ROW_SIZE * plan->node_count;
}

static void put_head(uint8_t *at, const struct cau_core *core)
{
    memcpy(at, "CAUP", 4);
    at += 4;
    put(&at, CAU_PROGRESS_VERSION, 2);
    bool resting = core->state == CAU_RUN_RESTING && core->lock.want.phase == CAU_LOCK_FREE;
    put(&at,
        (core->paused ? HEAD_PAUSED : 0u) | (resting ? HEAD_RESTING : 0u) |
            (resting && core->rest_why == CAU_WHY_HAND_OVER ? HEAD_HANDED_OVER : 0u) |
            (core->some_success ? HEAD_SOME_SUCCESS : 0u) |
            (core->plan.policy.rollback ? HEAD_ROLLBACK : 0u),
        1);
    put(&at, core->lost_window_tag, 1);
    put(&at, core->run.hi, 8);
    put(&at, core->run.lo, 8);
    put(&at, core->plan.policy_digest, 8);
    put(&at, (uint64_t)core->start, 8);
    put(&at, core->plan.node_count, 4);
    put(&at, core->notes, 4);
    put(&at, core->stop_why, 1);
    put(&at, core->rests, 2);
    put(&at, core->windows_lost, 1);
    put(&at, core->plan.nodes_digest, 4);
    put(&at, core->idle_windows, 1);
    put(&at, core->idle_window_tag, 1);
    put(&at, core->auto_canaries, 2);
    put(&at, core->lock.epoch, 4);
    put(&at, core->plan.selection_digest, 4);
}

size_t cau_progress_again(const struct cau_core *core, void *buf, size_t size,
                          struct cau_progress_renewed *renewed)
{
    const struct cau_tally *tally = &core->tally;
    bool older = renewed->version != 0 && renewed->version == tally->version;
    renewed->version = renewed->since = 0;
    /* `recover` clears the progress, but a loss must stay stored until it is reported. */
    bool is_cleared =
        core->plan.mode == CAU_MODE_RECOVER && !(core->notes & CAU_NOTE_LAGGING_PROMOTED);
    if (is_cleared || core->state >= CAU_RUN_UNLOCKING) {
        return 0; /* cleared together with the lock */
    }
    size_t need = cau_progress_max(&core->plan);
    if (size < need) {
        return need;
    }
    put_head(buf, core);
    uint32_t count = older ? tally->changed_count : core->plan.node_count;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t node = older ? cau_tallied_at(core, i)->changed : i;
        uint32_t at = HEAD_SIZE + ROW_SIZE * node;
        put_node((uint8_t *)buf + at, core, cau_node_at(core, node));
        renewed->rows[i % CAU_PROGRESS_ROWS] = at;
    }
    renewed->head = HEAD_SIZE;
    renewed->row_size = ROW_SIZE;
    renewed->row_count = count;
    renewed->since = older && count <= CAU_PROGRESS_ROWS ? tally->version : 0;
    renewed->version = tally->version + tally->written; /* what the next step's list begins with */
    return need;
}

size_t cau_progress(const struct cau_core *core, void *buf, size_t size)
{
    struct cau_progress_renewed none = {0};
    return cau_progress_again(core, buf, size, &none);
}

static void parse_row_tail(struct cau_node_stored *stored, const uint8_t **at)
{
    stored->out = (uint8_t)get(at, 1);
    stored->reboot = (uint8_t)get(at, 1);
    stored->restart_need = (uint8_t)get(at, 1);
    stored->restart_for = (uint8_t)get(at, 1);
    stored->watch = (uint8_t)get(at, 1);
    stored->checks_due = (uint8_t)get(at, 1);
    stored->waited_for = (uint8_t)get(at, 1);
    stored->work = (uint8_t)get(at, 1);
    stored->waited_s = (uint32_t)get(at, 4);
    stored->trouble_s = (uint32_t)get(at, 4);
}

static void parse_node(struct cau_node *node, const uint8_t **at, uint64_t version,
                       uint8_t *ret_class)
{
    *ret_class = (uint8_t)get(at, 1);
    node->intent = (uint8_t)get(at, 1);
    node->status = (uint8_t)get(at, 1);
    node->why = (uint8_t)get(at, 1);
    node->error = (uint8_t)get(at, 1);
    node->attempts = (uint32_t)get(at, 1);
    node->restarts = (uint32_t)get(at, 2);
    uint16_t flags = (uint16_t)get(at, 2);
    node->taken_succeeded = (uint32_t)get(at, 2);
    node->taken_failed = (uint32_t)get(at, 2);
    node->boot = (uint8_t)get(at, 1);
    node->soft = (uint8_t)get(at, 1);
    node->boot_before = get(at, 8);
    node->first_suspended_at = (cau_msec)get(at, 8);
    node->suspended_at = (cau_msec)get(at, 8);
    node->suspended_ms = (cau_msec)get(at, 8);
    if (version == 1) {
        node->stored = cau_convert_v1_flags(node, flags);
    } else {
        node->stored = unpack_flags(flags);
        parse_row_tail(&node->stored, at);
        if (!cau_was_worked_on(node) && (flags & WORKED_ON)) {
            node->stored.work = CAU_WORK_DRAIN | CAU_WORK_INSTALL;
        }
    }
    /* The record does not show whether the result of every installation has arrived. */
    node->local.installed_unseen = cau_had_work(node, CAU_WORK_INSTALL);
    node->attempt.drained_before = cau_had_work(node, CAU_WORK_DRAIN);
    if (cau_is_suspended(node) && node->intent == CAU_INTENT_SUSPEND) {
        node->stored.work |= CAU_WORK_DRAIN;
    }
    node->local.unrecovered = cau_reason_has(node->error, CAU_REASON_UNRECOVERED);
    node->local.details_missing = node->taken_succeeded + node->taken_failed > 0;
}

static void restore_result(struct cau_core *core, struct cau_node *node)
{
    bool excluded = node->why == CAU_WHY_EXCLUDED;
    node->state = cau_result_state(node->status, node->why);
    core->done_count++;
    core->succeeded_count += node->status == CAU_STATUS_SUCCEEDED;
    core->spoiled_count += node->status != CAU_STATUS_SUCCEEDED && !excluded;
    core->failed_count += cau_result_counts_as_failed(node);
    node->local.result_owed = true;
    core->owed_count++;
    cau_activate(core, node);
}

/* What an earlier reading of the lock brought, if any: forgotten before the next. */
static void clear_loaded(struct cau_core *core)
{
    static const uint8_t nothing[ROW_SIZE];
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        struct cau_node *node = cau_node_at(core, i);
        const uint8_t *at = nothing;
        uint8_t class;
        parse_node(node, &at, CAU_PROGRESS_VERSION, &class);
        node->first_suspended_at = CAU_NEVER;
        node->suspended_at = CAU_NEVER;
        node->state = CAU_NODE_WAITING;
        node->local.result_owed = false;
        cau_deactivate(core, node);
    }
    core->done_count = 0;
    core->succeeded_count = 0;
    core->spoiled_count = 0;
    core->failed_count = 0;
    core->lost_count = 0;
    core->owed_count = 0;
    core->windows_lost = 0;
    core->idle_windows = 0;
    core->auto_canaries = 0;
}

static bool is_moment(cau_msec at)
{
    return at >= 0 && at <= MOMENT_MAX;
}

static bool is_error(uint8_t why)
{
    return why < CAU_WHYS && why != CAU_WHY_EXCLUDED;
}

static bool is_valid_stored(const struct cau_node_stored *stored)
{
    return stored->out <= CAU_OUT_LEFT && stored->reboot <= CAU_REBOOT_PROVED &&
           stored->restart_need <= CAU_NEED_POSTPONED && stored->watch <= CAU_WATCH_LOST &&
           is_error(stored->waited_for);
}

/* The record lies in the cluster's configuration, where anybody may have edited it. */
static bool is_valid_row(const uint8_t *at, uint64_t version)
{
    struct cau_node node;
    uint8_t class;
    parse_node(&node, &at, version, &class);
    return class <= CLASS_DONE && is_valid_stored(&node.stored) &&
           node.intent <= CAU_INTENT_RESUME && node.status <= CAU_STATUS_CANCELED &&
           node.why < CAU_WHYS && is_error(node.error) && node.boot <= CAU_BOOT_CUSTOM &&
           node.soft <= CAU_SOFT_BYPASSED &&
           (class == CLASS_DONE || (class == CLASS_OUT) == cau_node_may_be_out(&node)) &&
           (node.first_suspended_at == CAU_NEVER || is_moment(node.first_suspended_at)) &&
           (node.suspended_at == CAU_NEVER || is_moment(node.suspended_at)) &&
           node.suspended_ms >= -MOMENT_MAX && node.suspended_ms <= MOMENT_MAX; /* clocks differ */
}

static uint64_t get_at(const uint8_t *data, size_t offset, unsigned bytes)
{
    const uint8_t *at = data + offset;
    return get(&at, bytes);
}

/* The record must have a head. */
static uint64_t version_of(const uint8_t *data)
{
    return get_at(data, VERSION_AT, 2);
}

static bool has_our_nodes(const struct cau_core *core, const uint8_t *data, size_t size)
{
    return cau_progress_fits(data, size, core->plan.node_count, core->plan.nodes_digest);
}

/* Is the record of a known version, with valid rows that can be matched with our nodes? */
static bool has_valid_rows(const struct cau_core *core, const uint8_t *data, size_t size)
{
    cau_msec began;
    if (!cau_progress_began(data, size, &began)) {
        return false;
    }
    uint64_t version = version_of(data), count = get_at(data, NODES_AT, 4);
    bool has_names = version > 2 && cau_plan_node_at(core, 0)->name_digest != 0;
    if (version == 0 || version > CAU_PROGRESS_VERSION || count > CAU_NODES_MAX ||
        cau_progress_find_waiting(data, size) != cau_progress_row_offset(version, (size_t)count) ||
        !(has_names || has_our_nodes(core, data, size))) {
        return false;
    }
    for (size_t i = 0; i < count; i++) {
        if (!is_valid_row(data + cau_progress_row_offset(version, i), version)) {
            return false;
        }
    }
    return true;
}

/* Parses the row of one of our nodes from a record that has valid rows. Returns false for a node
 * that was added to the cluster since. */
static bool parse_row_of(const struct cau_core *core, uint32_t node, const uint8_t *data,
                         size_t size, struct cau_node *ret, uint8_t *ret_class)
{
    uint64_t version = version_of(data), count = get_at(data, NODES_AT, 4);
    size_t row = node;
    if (!has_our_nodes(core, data, size)) {
        uint32_t name = cau_plan_node_at(core, node)->name_digest;
        row = 0;
        while (row < count &&
               get_at(data, cau_progress_row_offset(version, row) + ROW_SIZE_V2, 4) != name) {
            row++;
        }
    }
    if (row == count) {
        return false;
    }
    const uint8_t *at = data + cau_progress_row_offset(version, row);
    parse_node(ret, &at, version, ret_class);
    return true;
}

static bool parse_record(struct cau_core *core, const void *data, size_t size)
{
    const uint8_t *at = data;
    if (!has_valid_rows(core, data, size) ||
        cau_progress_is_rollback(data, size) != core->plan.policy.rollback) {
        return false;
    }
    at += 4;
    uint64_t version = get(&at, 2);
    uint64_t flags = get(&at, 1);
    uint8_t lost_window_tag = (uint8_t)get(&at, 1);
    at += 16; /* the RunId stands in the lock as well */
    uint64_t digest = get(&at, 8);
    cau_msec start = (cau_msec)get(&at, 8);
    at += 4; /* the number of nodes */
    uint32_t notes = (uint32_t)get(&at, 4);
    uint8_t stop_why = (uint8_t)get(&at, 1);
    uint16_t rests = (uint16_t)get(&at, 2);
    uint8_t windows_lost = (uint8_t)get(&at, 1);
    at += 4; /* the digest of the nodes */
    if (!is_moment(start) || !is_error(stop_why)) {
        return false;
    }
    if (version > 1) {
        core->idle_windows = (uint8_t)get(&at, 1);
        core->idle_window_tag = (uint8_t)get(&at, 1);
        core->auto_canaries = (uint16_t)get(&at, 2);
    }
    core->notes |= notes;
    core->rests = rests;
    core->windows_lost = windows_lost;
    core->lost_window_tag = lost_window_tag;
    core->stop_why = core->taken_why = stop_why;
    core->paused = (flags & HEAD_PAUSED) != 0;
    core->some_success = (flags & HEAD_SOME_SUCCESS) != 0;
    core->start = start;
    core->warn_at = cau_msec_add(start, core->plan.policy.warn_after_ms);
    core->stop_at = cau_msec_add(start, core->plan.policy.stop_after_ms);
    if (digest != core->plan.policy_digest) {
        core->notes |= CAU_NOTE_POLICY_DIFFERS;
    }
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        struct cau_node *node = cau_node_at(core, i);
        uint8_t class;
        if (!parse_row_of(core, i, data, size, node, &class)) {
            continue;
        }
        core->lost_count += cau_restart_lost(node);
        core->lost_count += node->stored.watch == CAU_WATCH_LOST;
        core->gates_owed |= node->stored.gates_owed;
        if (class == CLASS_DONE) {
            restore_result(core, node);
        } else if (class == CLASS_OUT) {
            cau_activate(core, node);
        }
    }
    return true;
}

/* Takes in a predecessor's progress. False when there is none, or none that this version can read
 * or match with its nodes: then this is a new run. */
bool cau_load_progress(struct cau_core *core, const void *data, size_t size)
{
    clear_loaded(core);
    bool taken = parse_record(core, data, size);
    cau_recount_all(core);
    return taken;
}

void cau_abandon_progress(struct cau_core *core, const void *data, size_t size)
{
    if (cau_progress_notes_loss(data, size)) {
        core->notes |= CAU_NOTE_LAGGING_PROMOTED; /* nobody else will report it [SPEC 9.25] */
    }
    /* A rollback marks its nodes before it changes them. */
    if (!has_valid_rows(core, data, size) || cau_progress_is_rollback(data, size)) {
        return;
    }
    const uint8_t *at = (const uint8_t *)data + RUN_AT;
    core->abandoned_run.hi = get(&at, 8);
    core->abandoned_run.lo = get(&at, 8);

    struct cau_node stored;
    uint8_t class;
    bool drain_unproven = false;
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        drain_unproven |= parse_row_of(core, i, data, size, &stored, &class) &&
                          stored.intent == CAU_INTENT_SUSPEND;
    }
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        if (parse_row_of(core, i, data, size, &stored, &class)) {
            cau_marks_inherit(core, i, &stored, cau_progress_stopping(data, size), drain_unproven);
        }
    }
}
