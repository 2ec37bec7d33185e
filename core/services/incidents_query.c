/* What follows from the store of incidents: which versions are withheld, and which are tried again.
 * See incidents.h. */
#include "core/services/incidents.h"

static bool has_used_suspect(const struct cau_incidents *store, const struct cau_incident *incident)
{
    for (uint32_t update = 0; update < store->update_count; update++) {
        if (store->suspects[update].used && cau_incident_of(store, update) == incident) {
            return true;
        }
    }
    return false;
}

bool cau_suspect_is_likely(const struct cau_incidents *store, uint32_t update)
{
    const struct cau_incident *incident = cau_incident_of(store, update);
    return !incident->ruled_out &&
           (store->suspects[update].used || !has_used_suspect(store, incident));
}

bool cau_suspect_wants_fix(const struct cau_incidents *store, uint32_t node, uint32_t update)
{
    return cau_suspect_state(store, node, update) != CAU_SUSPECT_NONE &&
           cau_suspect_is_likely(store, update);
}

const char *cau_keep_find_unknown(const struct cau_incidents *store, const struct cau_keep *keep)
{
    for (uint32_t i = 0; i < keep->count; i++) {
        bool found = false;
        for (uint32_t update = 0; !found && update < store->update_count; update++) {
            found = cau_incident_of(store, update) != NULL &&
                    keep->has_name(keep->ctx, update, keep->names[i]);
        }
        if (!found) {
            return keep->names[i];
        }
    }
    return NULL;
}

bool cau_keep_releases(const struct cau_incidents *store, const struct cau_keep *keep,
                       uint32_t update)
{
    for (uint32_t i = 0; i < keep->count; i++) {
        if (keep->has_name(keep->ctx, update, keep->names[i])) {
            return false;
        }
    }
    return keep->count > 0 && cau_keep_find_unknown(store, keep) == NULL;
}

bool cau_suspect_needs_undo(const struct cau_incidents *store, uint32_t node, uint32_t update,
                            uint32_t (*successor)(const void *ctx, uint32_t update),
                            const void *ctx)
{
    /* The count ends the search if damaged records form a circle. */
    for (uint32_t i = 0; i < store->update_count && update < store->update_count; i++) {
        enum cau_suspect_state state = cau_suspect_state(store, node, update);
        if (state < CAU_SUSPECT_UNDONE) {
            return state >= CAU_SUSPECT_INSTALLED;
        }
        update = successor(ctx, update);
    }
    return false;
}

bool cau_mark_has_suspects(const struct cau_incidents *store, uint32_t node)
{
    bool has = store->marks[node].unknown;
    for (uint32_t update = 0; update < store->update_count; update++) {
        has |= cau_suspect_state(store, node, update) != CAU_SUSPECT_NONE;
    }
    return has;
}

enum cau_suspects cau_mark_summarize(const struct cau_incidents *store, uint32_t node)
{
    const struct cau_mark *mark = &store->marks[node];
    bool has[CAU_SUSPECT_WITHDRAWN + 1] = {false};
    for (uint32_t update = 0; update < store->update_count; update++) {
        has[cau_suspect_state(store, node, update)] = true;
    }
    if (has[CAU_SUSPECT_UNDOING]) {
        return CAU_SUSPECTS_UNDOING;
    }
    if (has[CAU_SUSPECT_UNFINISHED]) {
        return CAU_SUSPECTS_MIXED;
    }
    if (has[CAU_SUSPECT_UNDONE]) {
        return has[CAU_SUSPECT_INSTALLED] ? CAU_SUSPECTS_MIXED : CAU_SUSPECTS_UNDONE;
    }
    bool remains = has[CAU_SUSPECT_INSTALLED] || has[CAU_SUSPECT_UNCONFIRMED] || mark->unknown;
    bool is_gone = has[CAU_SUSPECT_REPLACED] || has[CAU_SUSPECT_WITHDRAWN] || mark->released;
    return is_gone && !remains ? CAU_SUSPECTS_REPLACED : CAU_SUSPECTS_INSTALLED;
}

bool cau_mark_is_rolled_back(const struct cau_incidents *store, uint32_t node)
{
    const struct cau_mark *mark = &store->marks[node];
    enum cau_suspects suspects = cau_mark_summarize(store, node);
    return suspects == CAU_SUSPECTS_UNDONE ||
           (suspects == CAU_SUSPECTS_MIXED && mark->undo_begun && mark->has_fix &&
            !(mark->cause.checks & CAU_CHECK_AFTER_UNDO));
}

static bool is_doubtful(const struct cau_incident *incident)
{
    return incident->doubtful && incident->failures == 1;
}

bool cau_mark_is_doubtful(const struct cau_incidents *store, uint32_t node)
{
    const struct cau_incident *newest = NULL;
    for (uint32_t update = 0; update < store->update_count; update++) {
        const struct cau_incident *incident = cau_incident_of(store, update);
        if (cau_suspect_state(store, node, update) != CAU_SUSPECT_NONE && incident->failures > 0 &&
            (newest == NULL || incident > newest)) {
            newest = incident;
        }
    }
    return newest != NULL && is_doubtful(newest);
}

uint8_t cau_mark_get_checks(const struct cau_incidents *store, uint32_t node)
{
    const struct cau_mark *mark = &store->marks[node];
    /* If every try has failed beside a suspect that the rollbacks kept, that may be the culprit. */
    for (uint32_t update = 0; mark->has_fix && update < store->update_count; update++) {
        if (cau_suspect_state(store, node, update) == CAU_SUSPECT_INSTALLED &&
            cau_incident_of(store, update)->failures >= CAU_FAILURES_MAX) {
            return mark->cause.checks | CAU_CHECK_AFTER_UNDO;
        }
    }
    return mark->cause.checks;
}

void cau_mark_fill_facts(const struct cau_incidents *store, uint32_t node,
                         struct cau_node_facts *facts)
{
    const struct cau_mark *mark = &store->marks[node];
    facts->mark = mark->cause.why;
    facts->mark_service = mark->cause.service;
    facts->mark_checks = cau_mark_get_checks(store, node);
    facts->mark_by_monitor = mark->cause.by_monitor;
    facts->mark_doubtful = cau_mark_is_doubtful(store, node);
    facts->suspects = (uint8_t)cau_mark_summarize(store, node);
    facts->fix_installed = mark->has_fix && facts->suspects != CAU_SUSPECTS_UNDOING;
}

/* Returns the last state, in their order, that the suspect has reached on any node. */
static enum cau_suspect_state furthest_state(const struct cau_incidents *store, uint32_t update)
{
    enum cau_suspect_state furthest = CAU_SUSPECT_NONE;
    for (uint32_t node = 0; node < store->node_count; node++) {
        enum cau_suspect_state state = cau_suspect_state(store, node, update);
        furthest = state > furthest ? state : furthest;
    }
    return furthest;
}

/* Returns whether a run may try a suspect of retry.incident. If a person has undone it, or would
 * have to undo a failed try, the culprit must probably be gone [SPEC 10.5, 10.9]. */
static bool may_try(const struct cau_incidents *store, struct cau_retry retry, uint32_t update)
{
    const struct cau_suspect *suspect = &store->suspects[update];
    return !suspect->singled_out && ((retry.auto_rollback && !suspect->rejected) ||
                                     (retry.culprits_gone && retry.incident->failures > 0 &&
                                      furthest_state(store, update) == CAU_SUSPECT_UNDONE));
}

/* A try must be able to teach something. That of the likely culprits does so only if the cause is
 * in doubt, or if the culprit is as likely to be gone as not. */
static struct cau_retry choose_in(const struct cau_incidents *store,
                                  const struct cau_incident *incident, bool auto_rollback)
{
    uint32_t left = 0, gone = 0, others = 0, likely = 0;
    for (uint32_t update = 0; update < store->update_count; update++) {
        if (cau_incident_of(store, update) == incident && cau_suspect_is_likely(store, update)) {
            (*(furthest_state(store, update) >= CAU_SUSPECT_REPLACED ? &gone : &left))++;
        }
    }
    struct cau_retry retry = {incident, false, gone > 0 && gone >= left, auto_rollback};
    for (uint32_t update = 0; update < store->update_count; update++) {
        if (cau_incident_of(store, update) == incident && may_try(store, retry, update) &&
            furthest_state(store, update) < CAU_SUSPECT_REPLACED) {
            (*(cau_suspect_is_likely(store, update) ? &likely : &others))++;
        }
    }
    bool are_due = likely > 0 && (is_doubtful(incident) || retry.culprits_gone);
    retry.likely = are_due && (others == 0 || incident->narrowed);
    return others > 0 || are_due ? retry : (struct cau_retry){0};
}

struct cau_retry cau_incidents_choose_retry(const struct cau_incidents *store, bool auto_rollback)
{
    struct cau_retry retry = {0};
    for (uint32_t i = CAU_INCIDENTS_MAX; i-- > 0 && retry.incident == NULL;) {
        const struct cau_incident *incident = &store->list[i];
        if (incident->cause.why != CAU_WHY_NONE && incident->cause.why != CAU_WHY_UNCHECKED &&
            incident->failures < CAU_FAILURES_MAX) {
            retry = choose_in(store, incident, auto_rollback);
        }
    }
    return retry;
}

void cau_incidents_judge_offer(const struct cau_incidents *store, struct cau_retry retry,
                               uint32_t node, uint32_t update, struct cau_update *ret)
{
    bool is_known = update < store->update_count;
    const struct cau_incident *incident = is_known ? cau_incident_of(store, update) : NULL;
    /* Nodes whose installations were interrupted together would wait for each other. */
    bool may_finish =
        node != CAU_NO_NODE && incident != NULL && incident->cause.why == CAU_WHY_UNCHECKED;
    bool is_rejected = incident != NULL && store->suspects[update].rejected;
    cau_msec since = CAU_NEVER;
    ret->suspect = is_known && incident == NULL && store->suspects[update].former;
    for (uint32_t other = 0; other < store->node_count; other++) {
        const struct cau_mark *mark = &store->marks[other];
        enum cau_suspect_state state =
            is_known ? cau_suspect_state(store, other, update) : CAU_SUSPECT_NONE;
        if (state == CAU_SUSPECT_NONE && !mark->unknown) {
            continue;
        }
        since = cau_msec_min(since, mark->since);
        bool is_undone = state == CAU_SUSPECT_UNDOING || state == CAU_SUSPECT_UNDONE;
        ret->suspect |= is_undone || (other != node && !may_finish);
        ret->undone |= other == node && is_undone;
        ret->on_trial |= other != node && state <= CAU_SUSPECT_UNFINISHED && !is_rejected;
    }
    ret->marked_at = ret->suspect && since != CAU_NEVER ? since : 0;
    ret->retry = ret->suspect && incident != NULL && incident == retry.incident &&
                 may_try(store, retry, update) &&
                 (retry.likely || !cau_suspect_is_likely(store, update));
}
