/* Keeps the store of incidents for the simulated cluster, and supplies the facts about marks
 * [SPEC 10]. Like a standby, the store is the same in all partitions. */
#include "sim/world/truth.h"

#include "core/services/evidence.h"

struct cau_incidents sim_incidents(const struct sim_world *w)
{
    return (struct cau_incidents){.list = incidents(w),
                                  .suspects = suspects(w),
                                  .marks = marks(w),
                                  .states = suspect_states(w),
                                  .node_count = w->scenario->node_count,
                                  .update_count = w->scenario->update_count,
                                  .stride = w->scenario->update_count};
}

bool sim_world_is_suspect(const struct sim_world *w, uint32_t node, uint32_t update)
{
    return suspect_states(w)[(size_t)node * w->scenario->update_count + update] != CAU_SUSPECT_NONE;
}

bool sim_world_is_rolled_back(const struct sim_world *w, uint32_t node)
{
    const struct cau_incidents store = sim_incidents(w);

    return cau_mark_is_rolled_back(&store, node);
}

bool sim_world_is_likely_culprit(const struct sim_world *w, uint32_t update)
{
    const struct cau_incidents store = sim_incidents(w);

    return suspects(w)[update].incident != 0 && cau_suspect_is_likely(&store, update);
}

bool sim_world_is_mark_doubtful(const struct sim_world *w, uint32_t node)
{
    const struct cau_incidents store = sim_incidents(w);

    return cau_mark_is_doubtful(&store, node);
}

bool sim_world_is_former_suspect(const struct sim_world *w, uint32_t update)
{
    return suspects(w)[update].former;
}

/* A change of the store may change the facts of every marked node. */
static void settle(struct sim_world *w)
{
    const struct cau_incidents store = sim_incidents(w);

    cau_incidents_settle(&store);
    w->has_suspects = true;
    w->marked_nodes = 0;
    for (uint32_t n = 0; n < w->scenario->node_count; n++) {
        if (sim_is_marked(w, n)) {
            w->marked_nodes++;
            sim_touch(w, n);
        }
    }
}

/* ---- lock writes ---- */

static struct cau_mark_change *changes_of(const struct sim_world *w, uint32_t coordinator)
{
    return mark_changes(w) + (size_t)coordinator * w->scenario->node_count;
}

void sim_marks_submit(struct sim_world *w, uint32_t coordinator, const struct cau_action *a)
{
    coords(w)[coordinator].run = sim_run_tag(a->lock_want.run);
    sim_undo_choose(w, coordinator);
    for (uint32_t i = 0; i < a->mark_count; i++) {
        changes_of(w, coordinator)[a->marks[i].node] = a->marks[i];
    }
}

/* Lists the other services that have failed on the node. A new cause empties the list first. */
static void list_other_failures(struct sim_world *w, uint32_t coordinator, uint32_t node,
                                uint32_t earlier_service)
{
    const struct cau_cause *cause = &marks(w)[node].cause;

    for (uint32_t i = 0; w->starts_can_fail && i < w->scenario->service_count; i++) {
        uint8_t *flags = &sim_failures_of(w, node)[i];

        if (cause->why == CAU_WHY_NONE ||
            (earlier_service != 0 && cause->service != earlier_service)) {
            *flags &= (uint8_t)~LISTED_IN_MARK;
        }
        if (cause->why != CAU_WHY_NONE && sim_baseline_newly_failed(w, coordinator, i, node)) {
            struct cau_service row;

            sim_baseline_describe(w, coordinator, i, &row);
            *flags |= cau_mark_lists_failure(cause->why, cause->service, &row) ? LISTED_IN_MARK : 0;
        }
    }
}

bool sim_mark_has_service(const struct sim_world *w, uint32_t node, uint32_t service)
{
    return marks(w)[node].cause.service == w->scenario->services[service].id ||
           (w->starts_can_fail && (sim_failures_of(w, node)[service] & LISTED_IN_MARK));
}

/* Lists the node's replicas that had no score before its drain. A `coordinator` of NONE clears the
 * list. */
static void list_unscored(struct sim_world *w, uint32_t coordinator, uint32_t node)
{
    for (uint32_t i = 0; w->has_replicas && i < w->scenario->role_count; i++) {
        const struct scenario_role *role = &w->scenario->roles[i];
        struct cau_service row;

        if (!role->promotable || role->node != node) {
            continue;
        }
        roles(w)[i].had_no_score = false;
        if (coordinator != NONE) {
            sim_baseline_describe(w, coordinator, role->service, &row);
            roles(w)[i].had_no_score =
                cau_note_lacks_score(&row, sim_baseline_note(w, coordinator, role->service, node),
                                     sim_baseline_instance(w, role->service, node));
        }
    }
}

static bool had_no_score(const struct sim_world *w, uint32_t service, uint32_t node)
{
    const struct scenario_service *s = &w->scenario->services[service];

    for (uint32_t i = 0; i < s->role_count; i++) {
        if (w->scenario->roles[s->roles[i]].node == node && roles(w)[s->roles[i]].had_no_score) {
            return true;
        }
    }
    return false;
}

static bool has_failed_monitor(const struct sim_world *w, const struct cau_mark_change *change)
{
    for (uint32_t i = 0; change->why == CAU_WHY_SERVICE_FAILED && i < w->scenario->service_count;
         i++) {
        if (w->scenario->services[i].id == change->service) {
            return sim_failure_kind(w, i, change->node) == CAU_FAILURE_MONITOR;
        }
    }
    return false;
}

static struct cau_update_use describe_use(const struct sim_world *w, uint32_t node, uint32_t index,
                                          uint32_t service)
{
    const struct scenario_update *update = &w->scenario->updates[index];
    struct cau_update_use use = {.unfinished = sim_world_update_unfinished(w, node, index),
                                 .kernel = update->restart};

    for (uint32_t i = 0; i < update->used_by_count; i++) {
        use.by_service |= w->scenario->services[update->used_by[i]].id == service;
    }
    return use;
}

static bool is_being_installed(const struct sim_world *w, uint32_t node, uint32_t update)
{
    for (uint32_t op = nodes(w)[node].ops; op != NONE; op = ops(w)[op].node_next) {
        if (ops(w)[op].kind == CAU_ACT_INSTALL && ops(w)[op].state == OP_RUNNING &&
            !sim_rolls_back(w, ops(w)[op].coordinator) && sim_op_outcomes(w, op)[update] == TO_DO) {
            return true;
        }
    }
    return false;
}

static void add_suspects(struct sim_world *w, uint32_t coordinator,
                         const struct cau_mark_change *change, struct cau_incident *incident)
{
    const struct cau_incidents store = sim_incidents(w);
    uint32_t node = change->node, run = sim_run_tag(change->run), last = nodes(w)[node].last_run;
    bool adds_last =
        run == last || (!cau_mark_has_suspects(&store, node) && run == coords(w)[coordinator].run);
    bool blames = change->op == CAU_MARK_BLAME;

    for (uint32_t u = 0; u < w->scenario->update_count; u++) {
        uint16_t flags = sim_have_of(w, node)[u];
        bool adds = change->op == CAU_MARK_ROLL_BACK
                        ? sim_world_undo_offered(w, coordinator, node, u)
                        : adds_last && (flags & (HAVE_INSTALLED | HAVE_UNFINISHED)) &&
                              sim_installed_in(w, node)[u] == last;

        if (adds) {
            cau_incidents_add(&store, incident, node, u,
                              flags & HAVE_REPLACED     ? CAU_SUSPECT_REPLACED
                              : flags & HAVE_UNFINISHED ? CAU_SUSPECT_UNFINISHED
                                                        : CAU_SUSPECT_INSTALLED,
                              blames);
        } else if (is_being_installed(w, node, u)) {
            cau_incidents_add(&store, incident, node, u, CAU_SUSPECT_UNCONFIRMED, false);
        }
        if (blames) {
            cau_incidents_on_use(&store, incident, u,
                                 describe_use(w, node, u, incident->cause.service));
        }
    }
}

static void apply_change(struct sim_world *w, uint32_t coordinator,
                         const struct cau_mark_change *change)
{
    const struct cau_incidents store = sim_incidents(w);
    const struct cau_cause earlier = marks(w)[change->node].cause;
    struct cau_incident *incident = cau_incidents_apply(
        &store, change->node, change,
        (struct cau_cause){.by_monitor = has_failed_monitor(w, change)}, w->now);
    bool is_marked = sim_is_marked(w, change->node);

    if (incident != NULL) {
        add_suspects(w, coordinator, change, incident);
    }
    if (is_marked != (earlier.why != CAU_WHY_NONE)) {
        list_unscored(w, is_marked ? coordinator : NONE, change->node);
        sim_touch(w, change->node);
    }
    if (incident != NULL || !is_marked) {
        list_other_failures(w, coordinator, change->node, earlier.service);
    }
}

void sim_marks_apply(struct sim_world *w, uint32_t coordinator)
{
    for (uint32_t n = 0; n < w->scenario->node_count; n++) {
        if (changes_of(w, coordinator)[n].op != CAU_MARK_KEEP) {
            apply_change(w, coordinator, &changes_of(w, coordinator)[n]);
        }
    }
    settle(w);
}

static bool has_name(const void *updates, uint32_t update, const char *name)
{
    return scenario_update_has_name((const struct scenario_update *)updates + update, name);
}

static struct cau_keep describe_keep(const struct sim_world *w, uint32_t coordinator)
{
    const struct cau_options *options = &w->scenario->coordinators[coordinator].options;

    return (struct cau_keep){options->keep_suspects, options->keep_suspect_count, has_name,
                             w->scenario->updates};
}

/* Like a real coordinator, this sees only the failures that the cluster still has on record. */
static void read_failures(struct sim_world *w, const struct cau_incidents *store)
{
    for (uint32_t n = 0; n < w->scenario->node_count; n++) {
        for (uint32_t i = 0; !nodes(w)[n].as_given && i < w->scenario->service_count; i++) {
            cau_msec last = marks(w)[n].cause.service == w->scenario->services[i].id
                                ? sim_failures_on_record(w, i, n).last
                                : 0;

            if (last != 0) {
                cau_incidents_on_failure(store, n, w->now - MS(sim_core_time(w) - last + 1));
            }
        }
    }
}

void sim_marks_on_lock_write(struct sim_world *w, const struct op *o)
{
    const struct cau_incidents store = sim_incidents(w);
    const struct cau_keep keep = describe_keep(w, o->coordinator);

    if (w->marked_nodes == 0) {
        return;
    }
    read_failures(w, &store);
    if (o->want.phase == CAU_LOCK_CLAIMED) {
        cau_incidents_keep(&store, &keep, &o->want.run);
    }
    settle(w);
}

/* ---- installations and scans ---- */

void sim_marks_on_version(struct sim_world *w, uint32_t node, uint32_t update)
{
    const struct cau_incidents store = sim_incidents(w);
    uint16_t flags = sim_have_of(w, node)[update];

    if (flags & HAVE_UNFINISHED) {
        cau_incidents_on_install(&store, node, update);
        cau_incidents_set_state(&store, node, update, CAU_SUSPECT_UNFINISHED);
    } else if ((flags & (HAVE_INSTALLED | HAVE_REPLACED)) == HAVE_INSTALLED) {
        cau_incidents_on_install(&store, node, update);
    } else {
        cau_incidents_set_state(&store, node, update,
                                flags & HAVE_REPLACED ? CAU_SUSPECT_REPLACED : CAU_SUSPECT_UNDONE);
    }
}

void sim_marks_on_scan(struct sim_world *w, const struct op *o)
{
    const struct cau_incidents store = sim_incidents(w);

    if (!w->has_suspects || sim_rolls_back(w, o->coordinator)) {
        return;
    }
    for (uint32_t u = 0; sim_is_marked(w, o->node) && u < w->scenario->update_count; u++) {
        if (sim_world_is_suspect(w, o->node, u) && w->scenario->updates[u].plugin == o->plugin &&
            !sim_world_update_unfinished(w, o->node, u)) {
            bool offered = sim_update_wanted(w, o->node, u);
            bool installed = offered && sim_world_update_installed(w, o->node, u);

            if (!installed && cau_suspect_state(&store, o->node, u) == CAU_SUSPECT_UNDOING) {
                sim_marks_on_version(w, o->node, u); /* a scan finds out how that has ended */
            } else {
                cau_incidents_on_scan(&store, o->node, u, offered, installed);
            }
            sim_touch(w, o->node);
        }
    }
    struct cau_retry retry = cau_incidents_choose_retry(
        &store, w->scenario->coordinators[o->coordinator].options.policy.auto_rollback);

    w->retry_incident = retry.incident != NULL ? (uint8_t)(1 + (retry.incident - store.list)) : 0;
    w->retries_likely = retry.likely;
    w->culprits_gone = retry.culprits_gone;
}

static void judge_offer(const struct sim_world *w, const struct op *o, uint32_t update,
                        struct cau_update *ret)
{
    const struct cau_incidents store = sim_incidents(w);
    const struct cau_retry retry = {
        w->retry_incident != 0 ? &store.list[w->retry_incident - 1] : NULL, w->retries_likely,
        w->culprits_gone, w->scenario->coordinators[o->coordinator].options.policy.auto_rollback};
    const struct cau_keep keep = describe_keep(w, o->coordinator);
    /* A dry run stores no release. */
    bool released = w->scenario->coordinators[o->coordinator].options.what_if &&
                    cau_keep_releases(&store, &keep, update);

    if (sim_world_update_unfinished(w, o->node, update)) {
        return; /* it is only finished */
    }
    cau_incidents_judge_offer(&store, retry, sim_is_marked(w, o->node) ? o->node : CAU_NO_NODE,
                              released ? store.update_count : update, ret);
}

/* Finds the forbidden update that this one is or needs. Requirements have no cycles. */
static bool find_forbidden(const struct sim_world *w, const struct op *o, uint32_t update,
                           struct cau_update *ret)
{
    const struct scenario_update *s = &w->scenario->updates[update];

    if (!sim_update_wanted(w, o->node, update)) {
        return false;
    }
    *ret = (struct cau_update){0};
    judge_offer(w, o, update, ret);
    bool found = cau_update_is_forbidden(ret, o->mode);

    for (uint32_t i = 0; !found && i < s->requires_count; i++) {
        found = !(sim_have_of(w, o->node)[s->requires[i]] & (HAVE_INSTALLED | HAVE_REPLACED)) &&
                find_forbidden(w, o, s->requires[i], ret);
    }
    return found;
}

bool sim_marks_withhold(const struct sim_world *w, const struct op *o, uint32_t update)
{
    return w->has_suspects && !coords(w)[o->coordinator].is_rival &&
           w->scenario->updates[update].plugin == o->plugin &&
           find_forbidden(w, o, update, &(struct cau_update){0});
}

void sim_marks_flag(const struct sim_world *w, const struct op *o, uint32_t update,
                    struct cau_update *ret)
{
    const struct cau_incidents store = sim_incidents(w);
    const struct scenario_update *s = &w->scenario->updates[update];
    struct cau_update forbidden = {0};

    if (sim_rolls_back(w, o->coordinator)) {
        return;
    }
    judge_offer(w, o, update, ret);
    ret->left_out = !coords(w)[o->coordinator].is_rival && find_forbidden(w, o, update, &forbidden);
    ret->marked_at = ret->left_out ? sim_world_clock(w, o->coordinator, forbidden.marked_at) : 0;
    for (uint32_t i = 0; suspects(w)[update].incident == 0 && i < s->replace_count; i++) {
        ret->replaces_suspect |= cau_suspect_wants_fix(&store, o->node, s->replaces[i]);
    }
}

/* ---- facts ---- */

/* A capture may lack the instance that has failed on a marked node, and its placements know no
 * directed drain [SPEC 10.8]. So the service is assumed to work once the node has a fix, unless the
 * scenario says that it does not. */
static bool is_assumed_cured(const struct sim_world *w, uint32_t service, uint32_t node)
{
    const struct scenario *s = w->scenario;

    for (uint32_t i = 0; i < s->services[service].role_count; i++) {
        const struct scenario_role *role = &s->roles[s->services[service].roles[i]];

        if ((!role->clone && !s->placement_given) || role->node == node) {
            return false;
        }
    }
    return s->nodes[node].mark != CAU_WHY_NONE && marks(w)[node].has_fix &&
           !sim_service_is_broken_on(w, service, node);
}

static void add_evidence(struct sim_world *w, uint32_t coordinator, uint32_t service,
                         struct cau_node_facts *facts)
{
    uint32_t node = facts->node;
    struct cau_failures on_record = sim_failures_on_record(w, service, node);
    struct cau_service row;

    sim_baseline_describe(w, coordinator, service, &row);
    if (on_record.kind == CAU_FAILURE_NONE && is_assumed_cured(w, service, node)) {
        facts->mark_deleted &= row.id != facts->mark_service;
        return;
    }
    uint8_t own = sim_baseline_instance(w, service, node);

    cau_evidence_add_service(
        facts, &row,
        &(struct cau_service_evidence){
            .own = own,
            .failure = (uint8_t)cau_evidence_failure(&row, own, &on_record, sim_core_time(w)),
            .had_no_score = had_no_score(w, service, node),
            .also_failed =
                w->starts_can_fail && (sim_failures_of(w, node)[service] & LISTED_IN_MARK)});
}

void sim_marks_facts(struct sim_world *w, uint32_t coordinator, struct cau_node_facts *ret)
{
    const struct cau_incidents store = sim_incidents(w);
    const struct node *n = &nodes(w)[ret->node];

    cau_mark_fill_facts(&store, ret->node, ret);
    if (n->as_given) {
        uint8_t state = w->scenario->nodes[ret->node].mark_state;

        ret->evidence = state == MARK_BROKEN     ? CAU_EVIDENCE_FAILED
                        : state == MARK_UNPROVEN ? CAU_EVIDENCE_UNTRIED
                                                 : CAU_EVIDENCE_GOOD;
        ret->evidence_service = ret->evidence != CAU_EVIDENCE_GOOD ? ret->mark_service : 0;
        return;
    }
    cau_evidence_begin(ret);
    for (uint32_t i = 0; i < w->scenario->service_count; i++) {
        if (sim_service_exists(w, i)) {
            add_evidence(w, coordinator, i, ret);
        }
    }
    sim_capability_evidence(w, ret);
    cau_evidence_add_kernel(ret, n->fell_back ? CAU_FACT_BAD : CAU_FACT_GOOD);
}
