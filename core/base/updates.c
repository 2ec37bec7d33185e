/* A node's updates: what scans offered, what installations made of it [SPEC 3.2, 2.5].
 *
 * Rows live in one pool that all nodes share; a node has a list of them. Nothing is ever taken for
 * installed on the word of an installer that did not answer: the next scan decides. */
#include "core/base/base.h"

#include <string.h>

/* Returned as often as this after success, an update counts as failed [SPEC 2.6]. */
#define RETURNS_MAX 2

#define SLOTS_MAX (2 * CAU_UPDATES_PER_NODE_DEFAULT)

/* A hash table of one plug-in's rows on one node. It lives on the stack while a result is taken in,
 * so it is no part of the state. */
struct row_index {
    uint32_t size; /* a power of two; 0: the rows might not fit, and the list is searched */
    uint32_t slots[SLOTS_MAX];
};

/* The slot that has the row with that id, or the empty one where it belongs. */
static uint32_t *slot_of(const struct cau_core *core, struct row_index *index, uint64_t id)
{
    uint32_t at = (uint32_t)(id * UINT64_C(0x9e3779b97f4a7c15) >> 32) & (index->size - 1);
    while (index->slots[at] != CAU_NONE && cau_row_at(core, index->slots[at])->id != id) {
        at = (at + 1) & (index->size - 1);
    }
    return &index->slots[at];
}

/* Leaves space for `more` rows. */
static void index_rows(const struct cau_core *core, const struct cau_node *node, uint8_t plugin,
                       uint32_t more, struct row_index *ret)
{
    uint64_t most = (uint64_t)node->row_count + more;
    most = most < core->plan.max_updates_per_node ? most : core->plan.max_updates_per_node;
    ret->size = 0;
    if (most > SLOTS_MAX / 2) {
        return;
    }
    for (ret->size = 1; ret->size < 2 * most;) {
        ret->size *= 2;
    }
    memset(ret->slots, 0xff, ret->size * sizeof *ret->slots); /* CAU_NONE */
    for (uint32_t i = node->rows; i != CAU_NONE; i = cau_row_at(core, i)->next) {
        if (cau_row_at(core, i)->plugin == plugin) {
            *slot_of(core, ret, cau_row_at(core, i)->id) = i;
        }
    }
}

static struct cau_row *find(const struct cau_core *core, const struct cau_node *node,
                            struct row_index *index, uint8_t plugin, uint64_t id)
{
    if (index->size > 0) {
        uint32_t found = *slot_of(core, index, id);
        return found == CAU_NONE ? NULL : cau_row_at(core, found);
    }
    for (uint32_t i = node->rows; i != CAU_NONE; i = cau_row_at(core, i)->next) {
        struct cau_row *row = cau_row_at(core, i);
        if (row->id == id && row->plugin == plugin) {
            return row;
        }
    }
    return NULL;
}

static struct cau_row *add(struct cau_core *core, struct cau_node *node, struct row_index *index,
                           uint8_t plugin, uint64_t id)
{
    if (core->pool_free == CAU_NONE || node->row_count == core->plan.max_updates_per_node) {
        return NULL;
    }
    uint32_t number = core->pool_free;
    struct cau_row *row = cau_row_at(core, number);
    core->pool_free = row->next;
    memset(row, 0, sizeof *row);
    row->id = id;
    row->plugin = plugin;
    row->next = node->rows;
    node->rows = number;
    if (index->size > 0) {
        *slot_of(core, index, id) = number;
    }
    node->row_count++;
    return row;
}

static void offered_again(struct cau_core *core, struct cau_node *node, struct cau_row *row,
                          const struct cau_update *update, struct cau_actions *ret)
{
    if (row->returns < RETURNS_MAX) {
        row->returns++;
    }
    if (row->returns == RETURNS_MAX) {
        row->outcome = CAU_UPDATE_FAILED;
        row->failed_now = true;
        struct cau_update failed = *update;
        failed.outcome = CAU_UPDATE_FAILED;
        cau_emit_update(core, ret, node, &failed, row->plugin, CAU_REC_UPDATE_INSTALL_RESULT);
        cau_node_error(core, node, CAU_WHY_UPDATE_RETURNED, ret);
    }
}

static void settle_tried(struct cau_core *core, struct cau_node *node, uint8_t plugin,
                         struct cau_actions *ret)
{
    for (uint32_t i = node->rows; i != CAU_NONE; i = cau_row_at(core, i)->next) {
        struct cau_row *row = cau_row_at(core, i);
        if (row->plugin != plugin || !row->tried) {
            continue;
        }
        row->tried = false;
        if (!row->offered && !row->withheld) { /* the installer did not say so, but it is there */
            row->outcome = CAU_UPDATE_SUCCEEDED;
            node->stored.feature_installed |= row->feature;
            struct cau_update update = {.id = row->id,
                                        .outcome = CAU_UPDATE_SUCCEEDED,
                                        .long_restart_hint = row->long_hint};
            cau_emit_update(core, ret, node, &update, plugin, CAU_REC_UPDATE_INSTALL_RESULT);
        } else if (node->state == CAU_NODE_RESCANNING) { /* begun, never heard of, still wanted */
            row->outcome = CAU_UPDATE_FAILED;
            row->failed_now = true;
            struct cau_update update = {.id = row->id, .outcome = CAU_UPDATE_FAILED};
            cau_emit_update(core, ret, node, &update, plugin, CAU_REC_UPDATE_INSTALL_RESULT);
            cau_node_error(core, node, CAU_WHY_INSTALL_FAILED, ret);
        }
    }
}

/* The update failed in an earlier attempt, and the node reports that it has succeeded since. */
static bool is_unheard_retry(const struct cau_row *row, const struct cau_update *update)
{
    return row->outcome == CAU_UPDATE_FAILED && row->returns == 0 &&
           update->outcome == CAU_UPDATE_SUCCEEDED;
}

/* How an installation in this run ended, told again by the node. News only to who did not hear it:
 * whoever took the run over has nothing but numbers of its predecessor's, which these lines
 * replace. False: too many. */
static bool take_known(struct cau_core *core, struct cau_node *node, struct row_index *index,
                       uint8_t plugin, const struct cau_update *update, struct cau_actions *ret)
{
    struct cau_row *row = find(core, node, index, plugin, update->id);
    if (row == NULL) {
        row = add(core, node, index, plugin, update->id);
        node->taken_succeeded = 0;
        node->taken_failed = 0;
        node->local.details_missing = false;
    } else if (row->outcome != CAU_UPDATE_OFFERED && !is_unheard_retry(row, update)) {
        return true;
    }
    if (row == NULL) {
        return false;
    }
    row->outcome = update->outcome;
    row->tried = false;
    node->attempt.touched |= node->attempt.install_unknown;
    row->feature |= update->feature_set;
    node->stored.feature_installed |=
        node->attempt.install_unknown && row->feature && update->outcome == CAU_UPDATE_SUCCEEDED;
    cau_emit_update(core, ret, node, update, plugin, CAU_REC_UPDATE_INSTALL_RESULT);
    return true;
}

/* Returns a forbidden update that the plug-in has not left out, or NULL. */
static const struct cau_update *find_forbidden(const struct cau_node *node,
                                               const struct cau_result *result)
{
    for (uint32_t i = 0; i < result->update_count; i++) {
        const struct cau_update *update = &result->updates[i];
        if (update->outcome == CAU_UPDATE_OFFERED && !update->left_out &&
            cau_update_is_forbidden(update, node->local.allowed)) {
            return update;
        }
    }
    return NULL;
}

/* With a `forbidden` update, the plug-in installs nothing: any other may need it [SPEC 10.2]. */
static void withhold(struct cau_core *core, const struct cau_node *node, uint8_t plugin,
                     const struct cau_update *update, const struct cau_update *forbidden,
                     struct cau_actions *ret)
{
    cau_emit_update(core, ret, node, update, plugin, CAU_REC_UPDATE_WITHHELD);
    struct cau_record *record = &ret->list[ret->count - 1].record;
    record->marked_at = update->marked_at != 0 ? update->marked_at : core->start;
    if (cau_update_is_forbidden(update, node->local.allowed)) {
        record->withheld = update->suspect ? CAU_WITHHELD_SUSPECT : CAU_WITHHELD_AFTER_RETRY;
    } else if (update->left_out) {
        record->withheld = CAU_WITHHELD_NEEDS_SUSPECT;
    } else {
        record->withheld = CAU_WITHHELD_SAME_PLUGIN;
        record->marked_at = forbidden->marked_at != 0 ? forbidden->marked_at : core->start;
    }
}

static bool has_withheld_row(const struct cau_core *core, const struct cau_node *node)
{
    for (uint32_t i = node->rows; i != CAU_NONE; i = cau_row_at(core, i)->next) {
        if (cau_row_at(core, i)->withheld) {
            return true;
        }
    }
    return false;
}

bool cau_has_row(const struct cau_core *core, const struct cau_node *node, uint8_t kinds)
{
    for (uint32_t i = node->rows; i != CAU_NONE; i = cau_row_at(core, i)->next) {
        if (cau_row_at(core, i)->kinds & kinds) {
            return true;
        }
    }
    return false;
}

/* Packages that were unfinished before count only once this run has failed to finish them. */
static void update_unfinished(struct cau_core *core, struct cau_node *node)
{
    bool unfinished = false;
    for (uint32_t i = node->rows; i != CAU_NONE; i = cau_row_at(core, i)->next) {
        const struct cau_row *row = cau_row_at(core, i);
        unfinished |= (row->kinds & CAU_ROW_UNFINISHED) &&
                      (row->outcome == CAU_UPDATE_FAILED || node->stored.unfinished);
    }
    node->stored.unfinished = unfinished && cau_was_worked_on(node) && !core->plan.policy.rollback;
    core->any_unfinished |= node->stored.unfinished;
}

static uint8_t kinds_of(const struct cau_node *node, const struct cau_update *update, bool withheld)
{
    if (!withheld) {
        return update->suspect ? CAU_ROW_OFFERED_SUSPECT : 0;
    }
    if (!update->suspect) {
        return node->local.allowed & CAU_ALLOW_NO_OTHERS ? CAU_ROW_AFTER_RETRY : 0;
    }
    return (uint8_t)((update->undone ? CAU_ROW_OWN_SUSPECT : 0) |
                     (update->on_trial ? CAU_ROW_ON_TRIAL : 0) |
                     (update->retry ? CAU_ROW_RETRY : 0));
}

/* Takes in what a plug-in offers. False when the node has more updates than the bounds allow. */
bool cau_take_scan(struct cau_core *core, struct cau_node *node, uint8_t plugin,
                   const struct cau_result *result, struct cau_actions *ret)
{
    if (result->update_count > core->plan.max_updates_per_node) {
        return false;
    }
    /* A scan that has failed does not show that a package is finished [SPEC 10.1]. */
    uint8_t kept = result->code == CAU_RC_OK ? 0 : CAU_ROW_UNFINISHED;
    for (uint32_t i = node->rows; i != CAU_NONE; i = cau_row_at(core, i)->next) {
        struct cau_row *row = cau_row_at(core, i);
        row->offered &= row->plugin != plugin;
        row->withheld &= row->plugin != plugin;
        row->kinds = row->plugin != plugin ? row->kinds : row->kinds & kept;
    }
    const struct cau_update *forbidden = find_forbidden(node, result);
    struct row_index index;
    index_rows(core, node, plugin, result->update_count, &index);
    for (uint32_t i = 0; i < result->update_count; i++) {
        const struct cau_update *update = &result->updates[i];
        if (update->outcome != CAU_UPDATE_OFFERED) {
            if (!take_known(core, node, &index, plugin, update, ret)) {
                return false;
            }
            continue;
        }
        struct cau_row *row = find(core, node, &index, plugin, update->id);
        if (row == NULL && (row = add(core, node, &index, plugin, update->id)) == NULL) {
            return false;
        }
        row->withheld = update->left_out || forbidden != NULL;
        if (row->withheld) {
            withhold(core, node, plugin, update, forbidden, ret);
        } else if (row->outcome == CAU_UPDATE_SUCCEEDED && !row->offered) {
            offered_again(core, node, row, update, ret);
        } else if (row->outcome == CAU_UPDATE_OFFERED && !row->announced) {
            row->announced = true;
            cau_emit_update(core, ret, node, update, plugin, CAU_REC_UPDATE_INFO);
        }
        row->offered = !row->withheld;
        row->long_hint = update->long_restart_hint;
        row->feature |= update->feature_set;
        row->stack = update->cluster_stack;
        row->kinds = (uint8_t)(kinds_of(node, update, row->withheld) |
                               (update->unfinished ? CAU_ROW_UNFINISHED : 0));
        node->local.fix_offered |= update->replaces_suspect && row->offered;
        node->local.can_complete |= update->unfinished && row->offered;
        core->feature_offered |= update->feature_set && row->offered;
    }
    node->stored.withholds = has_withheld_row(core, node);
    if (result->code == CAU_RC_OK) { /* what a failed scan leaves out need not be installed */
        settle_tried(core, node, plugin, ret);
        update_unfinished(core, node);
    }
    return true;
}

/* Takes in the outcomes of a staging or an installation. */
void cau_take_outcomes(struct cau_core *core, struct cau_node *node, uint8_t plugin,
                       const struct cau_result *result, bool staging, struct cau_actions *ret)
{
    struct row_index index;
    index_rows(core, node, plugin, 0, &index);
    for (uint32_t i = 0; i < result->update_count; i++) {
        const struct cau_update *update = &result->updates[i];
        struct cau_row *row = find(core, node, &index, plugin, update->id);
        if (row == NULL || row->withheld) {
            continue; /* never offered: not ours to count */
        }
        cau_emit_update(core, ret, node, update, plugin,
                        staging ? CAU_REC_UPDATE_STAGING_RESULT : CAU_REC_UPDATE_INSTALL_RESULT);
        if (update->outcome == CAU_UPDATE_FAILED) {
            row->outcome = CAU_UPDATE_FAILED;
            row->failed_now = true;
            node->attempt.plugins_failed |= (uint8_t)(1u << plugin);
            cau_node_error(core, node, CAU_WHY_UPDATE_FAILED, ret);
        } else if (!staging && update->outcome == CAU_UPDATE_SUCCEEDED) {
            row->outcome = CAU_UPDATE_SUCCEEDED;
            row->offered = false;
            node->attempt.installed_any = true;
            node->stored.feature_installed |= row->feature;
        }
        if (!staging) {
            row->tried = false;
            row->kinds = (uint8_t)((row->kinds & ~CAU_ROW_UNFINISHED) |
                                   (update->unfinished ? CAU_ROW_UNFINISHED : 0));
            cau_node_want_restart(node, update->restart_required);
            if (update->restart_required) {
                node->stored.restart_for |= CAU_FOR_THIS_RUN;
            }
        }
    }
    if (!staging && result->update_count > 0) {
        update_unfinished(core, node);
    }
}

/* The installation of a plug-in's updates was begun and nobody knows how it ended. */
void cau_mark_tried(struct cau_core *core, struct cau_node *node, uint8_t plugin)
{
    for (uint32_t i = node->rows; i != CAU_NONE; i = cau_row_at(core, i)->next) {
        struct cau_row *row = cau_row_at(core, i);
        row->tried |= row->plugin == plugin && row->offered;
    }
}

void cau_new_attempt_rows(struct cau_core *core, struct cau_node *node)
{
    for (uint32_t i = node->rows; i != CAU_NONE; i = cau_row_at(core, i)->next) {
        struct cau_row *row = cau_row_at(core, i);
        row->failed_now = row->returns == RETURNS_MAX;
    }
}

/* Is an update that changes the feature set still to be installed, or has it failed? */
bool cau_misses_feature(const struct cau_core *core, const struct cau_node *node)
{
    for (uint32_t i = node->rows; i != CAU_NONE; i = cau_row_at(core, i)->next) {
        const struct cau_row *row = cau_row_at(core, i);
        if (row->feature && (row->offered || row->outcome == CAU_UPDATE_FAILED)) {
            return true;
        }
    }
    return false;
}

/* Does the installation whose turn it is bring such an update? */
bool cau_installs_feature(const struct cau_core *core, const struct cau_node *node)
{
    for (uint32_t i = node->rows; i != CAU_NONE; i = cau_row_at(core, i)->next) {
        const struct cau_row *row = cau_row_at(core, i);
        if (row->feature && row->plugin == node->plugin && row->offered && !row->failed_now) {
            return true;
        }
    }
    return false;
}

/* What tells apart the sets of updates that change the feature set and are offered; 0: none is. */
uint64_t cau_feature_target(const struct cau_core *core, const struct cau_node *node)
{
    uint64_t sum = 0;
    for (uint32_t i = node->rows; i != CAU_NONE; i = cau_row_at(core, i)->next) {
        const struct cau_row *row = cau_row_at(core, i);
        sum += row->feature && (row->offered || row->withheld) ? row->id : 0;
    }
    return sum;
}

/* How many of a plug-in's updates are worth an installation now. Counts no further than `most`. */
uint32_t cau_to_install(const struct cau_core *core, const struct cau_node *node, uint8_t plugin,
                        uint32_t most)
{
    uint32_t count = 0;
    for (uint32_t i = node->rows; i != CAU_NONE && count < most; i = cau_row_at(core, i)->next) {
        const struct cau_row *row = cau_row_at(core, i);
        count += row->plugin == plugin && row->offered && !row->failed_now;
    }
    return count;
}

bool cau_install_stops_stack(const struct cau_core *core, const struct cau_node *node)
{
    const struct cau_policy *policy = &core->plan.policy;
    if (policy->stop_stack == CAU_STOP_STACK_NEVER || policy->pause == CAU_PAUSE_NO_DRAIN ||
        core->plan.node_count == 1) {
        return false;
    }
    if (policy->stop_stack == CAU_STOP_STACK_ALWAYS) {
        return true;
    }
    for (uint32_t i = node->rows; i != CAU_NONE; i = cau_row_at(core, i)->next) {
        const struct cau_row *row = cau_row_at(core, i);
        /* A further pass also installs what has failed in this attempt. */
        if (row->stack && row->plugin == node->plugin && row->offered) {
            return true;
        }
    }
    return false;
}

/* Counts final outcomes; *ret_retryable: a further attempt could still repair something. */
void cau_count_rows(const struct cau_core *core, const struct cau_node *node,
                    uint32_t *ret_succeeded, uint32_t *ret_failed, bool *ret_retryable)
{
    *ret_succeeded = node->taken_succeeded;
    *ret_failed = node->taken_failed;
    *ret_retryable = false;
    for (uint32_t i = node->rows; i != CAU_NONE; i = cau_row_at(core, i)->next) {
        const struct cau_row *row = cau_row_at(core, i);
        *ret_succeeded += row->outcome == CAU_UPDATE_SUCCEEDED;
        *ret_failed += row->outcome == CAU_UPDATE_FAILED;
        *ret_retryable |= row->outcome == CAU_UPDATE_FAILED && row->returns < RETURNS_MAX;
    }
}

bool cau_plugin_follows_failure(const struct cau_core *core, const struct cau_node *node,
                                uint8_t plugin)
{
    unsigned earlier = (1u << plugin) - 1;
    return core->plan.policy.stop_on_plugin_failure &&
           (node->attempt.plugins_failed & earlier) != 0;
}

bool cau_plugin_has_work(const struct cau_core *core, const struct cau_node *node, uint8_t plugin)
{
    return (node->attempt.plugins_broken & 1u << plugin) == 0 &&
           !cau_plugin_follows_failure(core, node, plugin) &&
           cau_to_install(core, node, plugin, 1) > 0;
}

/* Is something left to install in this attempt? */
bool cau_work_left(const struct cau_core *core, const struct cau_node *node)
{
    for (uint32_t i = 0; i < core->plan.plugin_count; i++) {
        if (cau_plugin_has_work(core, node, (uint8_t)i)) {
            return true;
        }
    }
    return false;
}

/* Was it scanned before its turn, and is there nothing to take it out of service for? */
bool cau_work_none(const struct cau_core *core, const struct cau_node *node)
{
    return node->epoch.scanned && node->error == CAU_WHY_NONE && !cau_work_left(core, node) &&
           !node->facts.restart_needed && core->plan.policy.pause != CAU_PAUSE_DRAIN_AND_REBOOT;
}

bool cau_has_installed(const struct cau_core *core, const struct cau_node *node,
                       const struct cau_row *wanted)
{
    for (uint32_t i = node->rows; i != CAU_NONE; i = cau_row_at(core, i)->next) {
        const struct cau_row *row = cau_row_at(core, i);
        if (row->id == wanted->id && row->plugin == wanted->plugin) {
            return row->outcome == CAU_UPDATE_SUCCEEDED;
        }
    }
    return false;
}
