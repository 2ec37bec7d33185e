/* Writes and parses the progress record, which has what a successor needs [SPEC 4.7].
 *
 * The record is little-endian, field by field, independent of the machine:
 *     head   "CAUP" version u16, flags u8, tag of the latest lost window u8, RunId 2 x u64, policy
 *            digest u64, start i64, nodes u32, notes u32, stop reason u8, rests u16, windows lost
 *            u8, nodes digest u32 (the last two and the tag are 0 in older ones)
 *     node   state class u8, intent u8, status u8, reason u8, error u8, attempt u8, restarts u16,
 *            flags u16, succeeded u16, failed u16, boot kind u8, soft u8, boot id u64, first
 * suspended i64, suspended since i64, suspended for i64 */
#include "core/progress.h"
#include "core/run/run.h"

#include <string.h>

#define NODE_SIZE  48u
#define MOMENT_MAX (INT64_C(1) << 48) /* beyond the year 10000; sums of such do not overflow */

enum { CLASS_WAITING, CLASS_OUT, CLASS_DONE };
enum {
    NODE_SUSPENDED = 1u << 0,
    NODE_WAS_STANDBY = 1u << 1,
    NODE_PRE_DONE = 1u << 2,
    NODE_BEGUN = 1u << 3,
    NODE_RESTART_WANTED = 1u << 4,
    NODE_RESTART_PENDING = 1u << 5,
    NODE_RESTART_GIVEN = 1u << 6,
    NODE_LEFT = 1u << 7,
    NODE_RENEWED = 1u << 8,
    NODE_RESTART_OWED = 1u << 9,
    NODE_RESTARTED = 1u << 10,
    NODE_LOST = 1u << 11,
    NODE_REFUSED_AT_CLOSE = 1u << 12,
    NODE_GATES_OWED = 1u << 13,
    NODE_STOPPED = 1u << 14,
    NODE_FINAL = 1u << 15,
};

/* Does this machine write its numbers as the record does? The compiler knows. */
static inline bool is_little_endian(void)
{
    const uint16_t one = 1;
    uint8_t first;
    memcpy(&first, &one, 1);
    return first == 1;
}

static inline void put(uint8_t **at, uint64_t value, unsigned bytes)
{
    if (is_little_endian()) {
        memcpy(*at, &value, bytes);
        *at += bytes;
        return;
    }
    for (unsigned i = 0; i < bytes; i++) {
        *(*at)++ = (uint8_t)(value >> (8 * i));
    }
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

static void put_node(uint8_t *at, const struct cau_core *core, const struct cau_node *node)
{
    uint32_t succeeded, failed;
    bool retryable;
    cau_count_rows(core, node, &succeeded, &failed, &retryable);
    bool out = cau_node_may_be_out(node);
    /* An attempt that did no work yet is not used up by a take-over. */
    uint32_t attempt = node->attempt - (node->turn && !out && node->attempt > 0);
    /* A successor may find that the suspend never took effect. */
    bool begun =
        node->intent == CAU_INTENT_SUSPEND && node->suspended ? node->begun_before : node->begun;
    unsigned flags =
        (node->suspended ? NODE_SUSPENDED : 0u) | (node->was_standby ? NODE_WAS_STANDBY : 0u) |
        (node->pre_done ? NODE_PRE_DONE : 0u) | (begun ? NODE_BEGUN : 0u) |
        (node->restart_wanted ? NODE_RESTART_WANTED : 0u) |
        (node->restart_pending ? NODE_RESTART_PENDING : 0u) |
        (node->restart_given ? NODE_RESTART_GIVEN : 0u) | (node->left ? NODE_LEFT : 0u) |
        (node->renewed ? NODE_RENEWED : 0u) | (node->restart_owed ? NODE_RESTART_OWED : 0u) |
        (node->restarted ? NODE_RESTARTED : 0u) | (node->lost ? NODE_LOST : 0u) |
        (node->refused_at_close ? NODE_REFUSED_AT_CLOSE : 0u) |
        (node->gates_owed ? NODE_GATES_OWED : 0u) | (node->stopped ? NODE_STOPPED : 0u) |
        (node->final ? NODE_FINAL : 0u);
    put(&at, cau_final(node->state) ? CLASS_DONE : out ? CLASS_OUT : CLASS_WAITING, 1);
    put(&at, node->intent, 1);
    put(&at, node->status, 1);
    put(&at, cau_final(node->state) ? node->why : CAU_WHY_NONE, 1);
    put(&at, node->error, 1);
    put(&at, attempt, 1);
    put(&at, at_most(node->restarts, UINT16_MAX), 2);
    put(&at, flags, 2);
    put(&at, at_most(succeeded, UINT16_MAX), 2);
    put(&at, at_most(failed, UINT16_MAX), 2);
    put(&at, node->boot, 1);
    put(&at, node->soft, 1);
    put(&at, node->boot_before, 8);
    put(&at, (uint64_t)node->first_suspended_at, 8);
    put(&at, (uint64_t)node->suspended_at, 8);
    put(&at, (uint64_t)node->suspended_ms, 8);
}

size_t cau_progress_max(const struct cau_plan *plan)
{
    return HEAD_SIZE + (size_t)NODE_SIZE * plan->node_count;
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
            (core->some_success ? HEAD_SOME_SUCCESS : 0u),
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
}

size_t cau_progress_again(const struct cau_core *core, void *buf, size_t size,
                          struct cau_progress_renewed *renewed)
{
    const struct cau_tally *tally = &core->tally;
    bool older = renewed->version != 0 && renewed->version == tally->version;
    renewed->version = renewed->since = 0;
    if (core->plan.mode == CAU_MODE_RECOVER || core->state >= CAU_RUN_UNLOCKING) {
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
        uint32_t at = HEAD_SIZE + NODE_SIZE * node;
        put_node((uint8_t *)buf + at, core, cau_node_at(core, node));
        renewed->rows[i % CAU_PROGRESS_ROWS] = at;
    }
    renewed->head = HEAD_SIZE;
    renewed->row_size = NODE_SIZE;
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

static void parse_node(struct cau_node *node, const uint8_t **at, uint8_t *ret_class)
{
    *ret_class = (uint8_t)get(at, 1);
    node->intent = (uint8_t)get(at, 1);
    node->status = (uint8_t)get(at, 1);
    node->why = (uint8_t)get(at, 1);
    node->error = (uint8_t)get(at, 1);
    node->attempt = (uint32_t)get(at, 1);
    node->restarts = (uint32_t)get(at, 2);
    unsigned flags = (unsigned)get(at, 2);
    node->taken_succeeded = (uint32_t)get(at, 2);
    node->taken_failed = (uint32_t)get(at, 2);
    node->boot = (uint8_t)get(at, 1);
    node->soft = (uint8_t)get(at, 1);
    node->boot_before = get(at, 8);
    node->first_suspended_at = (cau_msec)get(at, 8);
    node->suspended_at = (cau_msec)get(at, 8);
    node->suspended_ms = (cau_msec)get(at, 8);
    node->suspended = (flags & NODE_SUSPENDED) != 0;
    node->was_standby = (flags & NODE_WAS_STANDBY) != 0;
    node->pre_done = (flags & NODE_PRE_DONE) != 0;
    node->begun_before = (flags & NODE_BEGUN) != 0;
    node->begun = node->begun_before || (node->suspended && node->intent == CAU_INTENT_SUSPEND);
    node->restart_wanted = (flags & NODE_RESTART_WANTED) != 0;
    node->restart_pending = (flags & NODE_RESTART_PENDING) != 0;
    node->restart_given = (flags & NODE_RESTART_GIVEN) != 0;
    node->left = (flags & NODE_LEFT) != 0;
    node->renewed = (flags & NODE_RENEWED) != 0;
    node->restart_owed = (flags & NODE_RESTART_OWED) != 0;
    node->restarted = (flags & NODE_RESTARTED) != 0;
    node->lost = (flags & NODE_LOST) != 0;
    node->refused_at_close = (flags & NODE_REFUSED_AT_CLOSE) != 0;
    node->gates_owed = (flags & NODE_GATES_OWED) != 0;
    node->stopped = (flags & NODE_STOPPED) != 0;
    node->final = (flags & NODE_FINAL) != 0;
    node->unrecovered = node->error == CAU_WHY_SERVICE_NOT_RECOVERED;
    node->details_missing = node->taken_succeeded + node->taken_failed > 0;
}

static void restore_result(struct cau_core *core, struct cau_node *node)
{
    bool excluded = node->why == CAU_WHY_EXCLUDED;
    node->state = cau_result_state(node->status, node->why);
    core->done_count++;
    core->succeeded_count += node->status == CAU_STATUS_SUCCEEDED;
    core->spoiled_count += node->status != CAU_STATUS_SUCCEEDED && !excluded;
    core->failed_count +=
        node->status == CAU_STATUS_FAILED || node->status == CAU_STATUS_PARTIALLY_FAILED;
    node->owed = true;
    core->owed_count++;
    cau_activate(core, node);
}

/* What an earlier reading of the lock brought, if any: forgotten before the next. */
static void clear_loaded(struct cau_core *core)
{
    static const uint8_t nothing[NODE_SIZE];
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        struct cau_node *node = cau_node_at(core, i);
        const uint8_t *at = nothing;
        uint8_t class;
        parse_node(node, &at, &class);
        node->first_suspended_at = CAU_NEVER;
        node->suspended_at = CAU_NEVER;
        node->state = CAU_NODE_WAITING;
        node->owed = false;
        cau_deactivate(core, node);
    }
    core->done_count = 0;
    core->succeeded_count = 0;
    core->spoiled_count = 0;
    core->failed_count = 0;
    core->lost_count = 0;
    core->owed_count = 0;
    core->windows_lost = 0;
}

static bool is_moment(cau_msec at)
{
    return at >= 0 && at <= MOMENT_MAX;
}

static bool is_error(uint8_t why)
{
    return why < CAU_WHYS && why != CAU_WHY_EXCLUDED;
}

/* The record lies in the cluster's configuration, where anybody may have edited it. */
static bool is_valid_row(const uint8_t *at)
{
    struct cau_node node;
    uint8_t class;
    parse_node(&node, &at, &class);
    return class <= CLASS_DONE && node.intent <= CAU_INTENT_RESUME &&
           node.status <= CAU_STATUS_CANCELED && node.why < CAU_WHYS && is_error(node.error) &&
           node.boot <= CAU_BOOT_CUSTOM && node.soft <= CAU_SOFT_BYPASSED &&
           (class == CLASS_DONE || (class == CLASS_OUT) == cau_node_may_be_out(&node)) &&
           (node.first_suspended_at == CAU_NEVER || is_moment(node.first_suspended_at)) &&
           (node.suspended_at == CAU_NEVER || is_moment(node.suspended_at)) &&
           node.suspended_ms >= -MOMENT_MAX && node.suspended_ms <= MOMENT_MAX; /* clocks differ */
}

static bool parse_record(struct cau_core *core, const void *data, size_t size)
{
    const uint8_t *at = data;
    if (size != cau_progress_max(&core->plan) ||
        !cau_progress_fits(data, size, core->plan.node_count, core->plan.nodes_digest)) {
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
    if (version != CAU_PROGRESS_VERSION || !is_moment(start) || !is_error(stop_why)) {
        return false;
    }
    for (size_t i = 0; i < core->plan.node_count; i++) {
        if (!is_valid_row(at + i * NODE_SIZE)) {
            return false;
        }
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
        parse_node(node, &at, &class);
        core->lost_count += node->lost;
        core->gates_owed |= node->gates_owed;
        if (class == CLASS_DONE) {
            restore_result(core, node);
        } else if (class == CLASS_OUT) {
            cau_activate(core, node);
        }
    }
    return true;
}

/* Takes in a predecessor's progress. False when there is none, or none that this version can read,
 * or it belongs to another set of nodes: then this is a new run. */
bool cau_load_progress(struct cau_core *core, const void *data, size_t size)
{
    clear_loaded(core);
    bool taken = parse_record(core, data, size);
    cau_recount_all(core);
    return taken;
}
