/* Rests: a run that may begin no node lets go of the cluster, and goes on later [SPEC 2.10, 4.8].
 *
 *   Updating ─► Resting: store the report, free the lock, leave the progress ─► Locking
 *
 * It goes on as a successor would: it looks, scans afresh and decides. */
#include "core/service.h"
#include "core/state.h"

/* The first moment from `earliest` on at which `length` fits into a window; CAU_NEVER: there is
 * none. */
static cau_msec room_for(const struct cau_core *core, cau_msec earliest, cau_msec length)
{
    if (core->plan.window_count == 0) {
        return core->now;
    }
    for (uint32_t i = 0; i < core->plan.window_count; i++) {
        const struct cau_window *window = &core->plan.windows[i];
        cau_msec from = cau_msec_max(earliest, window->opens);
        if (cau_msec_add(from, length) < window->closes) {
            return from;
        }
    }
    return CAU_NEVER;
}

cau_msec cau_rest_room(const struct cau_core *core, const struct cau_node *node)
{
    cau_msec turn = node->gates_owed ? 0 : cau_plan_node_at(core, cau_index(core, node))->turn_ms;
    return room_for(core, cau_msec_max(core->now, node->deferred_until), turn);
}

/* The end of the latest window that has opened, or 0. */
static cau_msec window_end(const struct cau_core *core)
{
    cau_msec end = 0;
    for (uint32_t i = 0; i < core->plan.window_count && core->plan.windows[i].opens <= core->now;
         i++) {
        end = core->plan.windows[i].closes;
    }
    return end;
}

cau_msec cau_rest_deadline(const struct cau_core *core, const struct cau_node *node)
{
    if (node->suspended || node->touched) {
        return CAU_NEVER;
    }
    cau_msec closes = core->plan.window_count > 0 ? window_end(core) : CAU_NEVER;
    return cau_msec_min(closes, cau_begin_until(core));
}

bool cau_rest_too_late(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (core->now < cau_rest_deadline(core, node)) {
        return false;
    }
    if (!cau_service_refused_again(core, node, ret)) {
        node->scanned &= node->error == CAU_WHY_NONE; /* what failed is tried again */
        node->error =
            core->now < cau_begin_until(core) ? CAU_WHY_WINDOW_CLOSED : CAU_WHY_BEGIN_UNTIL;
        cau_node_wind_down(core, node, ret);
    }
    return true;
}

static void enter(struct cau_core *core, cau_msec until)
{
    cau_run_enter(core, CAU_RUN_RESTING);
    core->rest_until = until;
}

bool cau_rest_first(struct cau_core *core)
{
    cau_msec opens = room_for(core, core->now, 0);
    bool waits = core->plan.mode == CAU_MODE_RUN && core->plan.takeover == CAU_TAKEOVER_REFUSE &&
                 opens > core->now && opens != CAU_NEVER;
    if (waits) {
        enter(core, opens);
    }
    return waits;
}

/* No node is in its turn, and none that is out can still be brought back. */
static bool is_quiet(const struct cau_core *core)
{
    for (uint32_t i = 0; i < core->active_count; i++) {
        const struct cau_node *node = cau_node_at(core, cau_active(core)[i]);
        if (!node->left || cau_out_hopeful(core, node)) {
            return false;
        }
    }
    return core->scan_count == 0;
}

void cau_rest_begin(struct cau_core *core, enum cau_reason why, cau_msec until,
                    struct cau_actions *ret)
{
    if (!is_quiet(core)) {
        return;
    }
    enter(core, until);
    core->rest_why = (uint8_t)why;
    core->rests++;
    cau_defer_count(core);
    core->let_go = true;
    cau_touch_all(core); /* each says why it waits */
    cau_run_save_report(core, ret);
}

bool cau_rest_reached(const struct cau_core *core)
{
    return core->state == CAU_RUN_RESTING &&
           (core->lock.step == CAU_LOCKS_NONE || core->lock.step == CAU_LOCKS_RELEASED);
}

void cau_rest_advance(struct cau_core *core, struct cau_actions *ret)
{
    if (!cau_rest_reached(core) || (core->now < core->rest_until && !cau_stopping(core))) {
        return;
    }
    if (core->touched) {
        cau_run_enter(core, CAU_RUN_LOCKING);
        cau_forget_in_flight(core, ret);
    } else {
        cau_run_start(core, ret);
    }
}

/* Deferrals: a node that a gate or its pre script holds up for too long waits for the next window
 * instead of failing [SPEC 2.13].
 *
 * The run counts the windows that it has lost in a row. The count is in the progress record,
 * together with a tag of the latest one, so that a coordinator that continues the run in the same
 * window does not count it again. */

/* A prime, so that windows which are whole days or hours apart get different tags. */
#define WINDOW_TAGS 251

/* The last try comes this long before the node's turn no longer fits: a real timer fires late. */
#define LAST_TRY_MS 2000

static uint8_t window_tag(const struct cau_core *core)
{
    return (uint8_t)(window_end(core) / 60000 % WINDOW_TAGS);
}

/* How many windows in a row are lost if the run gives up on this one. */
static uint32_t lost_with_this(const struct cau_core *core)
{
    bool counted = core->windows_lost > 0 && core->lost_window_tag == window_tag(core);
    return core->windows_lost + (counted ? 0u : 1u);
}

bool cau_defer_allowed(const struct cau_core *core)
{
    return lost_with_this(core) <= core->plan.policy.not_now_windows;
}

bool cau_defer(struct cau_core *core, struct cau_node *node)
{
    if (core->plan.window_count == 0 || node->suspended || !cau_defer_allowed(core)) {
        return false;
    }
    node->deferred_until = cau_msec_max(window_end(core), core->now);
    if (cau_rest_room(core, node) >= cau_msec_min(cau_begin_until(core), core->stop_at)) {
        node->deferred_until = 0;
        return false;
    }
    return true;
}

cau_msec cau_defer_next_try(struct cau_core *core, struct cau_node *node, cau_msec end)
{
    cau_msec at = cau_msec_min(end, core->now + CAU_NOT_NOW_MS);
    cau_msec turn = cau_plan_node_at(core, cau_index(core, node))->turn_ms;
    if (core->plan.window_count == 0 || node->suspended || cau_work_none(core, node) ||
        room_for(core, at + LAST_TRY_MS, turn) == at + LAST_TRY_MS) {
        return at;
    }
    cau_msec last = window_end(core) - turn - LAST_TRY_MS;
    if (core->now < last) {
        return cau_msec_min(at, last);
    }
    node->deferred_until = cau_msec_max(window_end(core), core->now);
    return CAU_NEVER;
}

bool cau_defer_after(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (cau_canary_is(core, node) || !cau_defer(core, node)) {
        return false;
    }
    node->gates_owed = core->gates_owed = true;
    node->held_by = CAU_WHY_GATE_CLOSED;
    node->attempt--;
    core->lock.tell = true;
    cau_node_put_off(core, node, CAU_WHY_GATE_CLOSED, ret);
    return true;
}

/* The attempt that was deferred goes on where it was. The node may have booted meanwhile. */
static void ask_again(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    node->turn = true;
    core->turn_count++;
    node->attempt++;
    node->boot_before = node->facts.boot_id;
    node->not_now_since = CAU_NEVER;
    node->deferred_until = 0;
    cau_activate(core, node);
    cau_node_enter(core, node, CAU_NODE_POST_GATE, CAU_WHY_NONE, ret);
    cau_recount(core, node);
}

cau_msec cau_defer_admit(struct cau_core *core, struct cau_actions *ret)
{
    cau_msec until = CAU_NEVER;
    bool any = false;
    for (uint32_t i = 0; core->gates_owed && i < core->plan.node_count; i++) {
        struct cau_node *node = cau_node_at(core, i);
        any |= node->gates_owed && !cau_final(node->state);
        if (!node->gates_owed || node->state != CAU_NODE_WAITING || core->paused) {
            continue;
        }
        cau_msec from = cau_rest_room(core, node);
        if (from > core->now && from != CAU_NEVER) {
            until = cau_msec_min(until, from);
        } else if (ret->capacity - ret->count < CAU_STEP_HEADROOM) {
            core->more = true;
        } else if (core->turn_count < core->plan.policy.max_parallel_nodes) {
            ask_again(core, node, ret);
        }
    }
    core->gates_owed = any;
    return until;
}

void cau_defer_count(struct cau_core *core)
{
    core->rest_held_by = CAU_WHY_NONE;
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        const struct cau_node *node = cau_node_at(core, i);
        if (node->state == CAU_NODE_WAITING && node->not_now_since != CAU_NEVER) {
            core->rest_held_by = node->held_by;
        }
    }
    if (core->rest_held_by != CAU_WHY_NONE) {
        core->windows_lost = (uint8_t)lost_with_this(core);
        core->lost_window_tag = window_tag(core);
    }
}
