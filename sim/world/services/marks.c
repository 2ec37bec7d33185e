/* Stores the marks that lock writes carry, and supplies the facts about them [SPEC 10].
 *
 * Like a standby, a mark is the same in all partitions. */
#include "sim/world/truth.h"

#include "core/services/evidence.h"

static uint32_t service_id(const struct scenario *s, const char *name)
{
    for (uint32_t i = 0; name != NULL && i < s->service_count; i++) {
        if (strcmp(s->services[i].name, name) == 0) {
            return s->services[i].id;
        }
    }
    return 0;
}

void sim_marks_init(struct sim_world *w)
{
    const struct scenario *s = w->scenario;

    for (uint32_t n = 0; n < s->node_count; n++) {
        const struct scenario_node *given = &s->nodes[n];

        if (given->mark == CAU_WHY_NONE) {
            continue;
        }
        w->marked_nodes++;
        nodes(w)[n].mark =
            (struct mark){.why = given->mark, .service = service_id(s, given->mark_service)};
        nodes(w)[n].as_given = true;
        for (uint32_t u = 0; u < s->update_count; u++) {
            if (s->updates[u].suspect) {
                sim_have_of(w, n)[u] |= HAVE_SUSPECT;
                if (given->mark_state != MARK_UNDONE) {
                    sim_have_of(w, n)[u] |= HAVE_INSTALLED | HAVE_STAGED;
                }
            }
        }
    }
}

static struct mark *changes_of(const struct sim_world *w, uint32_t coordinator)
{
    return mark_changes(w) + (size_t)coordinator * w->scenario->node_count;
}

void sim_marks_submit(struct sim_world *w, uint32_t coordinator, const struct cau_action *a)
{
    coords(w)[coordinator].run = sim_run_tag(a->lock_want.run);
    for (uint32_t i = 0; i < a->mark_count; i++) {
        const struct cau_mark_change *change = &a->marks[i];

        changes_of(w, coordinator)[change->node] =
            (struct mark){.run = sim_run_tag(change->run),
                          .service = change->service,
                          .why = change->why,
                          .checks = change->checks,
                          .acquits = change->acquits,
                          .doubtful = change->doubtful,
                          .amends = change->amends,
                          .undo_refused = change->undo_refused,
                          .changed = true};
    }
}

static void list_other_failures(struct sim_world *w, uint32_t coordinator, uint32_t node,
                                struct mark mark)
{
    for (uint32_t i = 0; w->starts_can_fail && i < w->scenario->service_count; i++) {
        uint8_t *flags = &sim_failures_of(w, node)[i];

        if (mark.why == CAU_WHY_NONE) {
            *flags &= (uint8_t)~LISTED_IN_MARK;
        } else if (!cau_mark_is_about(mark.why, mark.service, w->scenario->services[i].id) &&
                   sim_baseline_newly_failed(w, coordinator, i, node)) {
            *flags |= LISTED_IN_MARK;
            sim_touch(w, node);
        }
    }
}

bool sim_mark_has_service(const struct sim_world *w, uint32_t node, uint32_t service)
{
    return nodes(w)[node].mark.service == w->scenario->services[service].id ||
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
        const struct cau_service_note *note =
            coordinator != NONE ? sim_baseline_note(w, coordinator, role->service, node) : NULL;

        if (note != NULL) {
            sim_baseline_describe(w, coordinator, role->service, &row);
        }
        roles(w)[i].had_no_score = note != NULL && cau_note_lacks_score(&row, note);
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

static bool has_failed_monitor(const struct sim_world *w, uint32_t node, struct mark mark)
{
    for (uint32_t i = 0; mark.why == CAU_WHY_SERVICE_FAILED && i < w->scenario->service_count;
         i++) {
        if (w->scenario->services[i].id == mark.service) {
            return nodes(w)[node].mark.by_monitor ||
                   sim_failure_kind(w, i, node) == CAU_FAILURE_MONITOR;
        }
    }
    return false;
}

static void store_mark(struct sim_world *w, uint32_t coordinator, uint32_t node, struct mark mark)
{
    struct node *n = &nodes(w)[node];
    uint16_t *flags = sim_have_of(w, node);
    bool was_marked = n->mark.why != CAU_WHY_NONE, marked = mark.why != CAU_WHY_NONE;
    /* If the run has only restarted the node, an earlier one has installed the cause. */
    bool adds = mark.run == n->last_run ||
                (!was_marked && mark.run == coords(w)[coordinator].run) ||
                sim_rolls_back(w, coordinator);

    for (uint32_t u = 0; u < w->scenario->update_count; u++) {
        was_suspect(w)[u] |= !marked && cau_mark_names_cause(n->mark.why) &&
                             (flags[u] & HAVE_SUSPECT) && (flags[u] & HAVE_REPLACED);
        if (!marked ||
            (mark.acquits && (flags[u] & (HAVE_INSTALLED | HAVE_REPLACED)) == HAVE_INSTALLED)) {
            flags[u] &= (uint16_t)~HAVE_SUSPECT;
        } else if (adds && !mark.acquits && !mark.amends && (flags[u] & HAVE_INSTALLED) &&
                   sim_installed_in(w, node)[u] == n->last_run) {
            flags[u] |= HAVE_SUSPECT;
        }
    }
    if (mark.why != n->mark.why || mark.service != n->mark.service ||
        mark.checks != n->mark.checks || mark.doubtful != n->mark.doubtful ||
        mark.undo_refused != n->mark.undo_refused || mark.acquits) {
        sim_touch(w, node);
    }
    w->marked_nodes += (uint32_t)marked - (uint32_t)was_marked;
    mark.by_monitor = mark.amends ? n->mark.by_monitor : has_failed_monitor(w, node, mark);
    mark.since = was_marked ? n->mark.since : w->now;
    mark.run = mark.acquits || mark.amends ? n->mark.run : mark.run;
    n->mark = mark;
    if (marked != was_marked) {
        list_unscored(w, marked ? coordinator : NONE, node);
    }
    if (!mark.amends) {
        list_other_failures(w, coordinator, node, mark);
    }
}

void sim_marks_apply(struct sim_world *w, uint32_t coordinator)
{
    for (uint32_t n = 0; n < w->scenario->node_count; n++) {
        if (changes_of(w, coordinator)[n].changed) {
            store_mark(w, coordinator, n, changes_of(w, coordinator)[n]);
        }
    }
}

static bool names_suspect(const struct sim_world *w, const char *name)
{
    for (uint32_t u = 0; u < w->scenario->update_count; u++) {
        for (uint32_t n = 0; scenario_update_has_name(&w->scenario->updates[u], name) &&
                             n < w->scenario->node_count;
             n++) {
            if (sim_world_is_suspect(w, n, u)) {
                return true;
            }
        }
    }
    return false;
}

/* Nothing is released if one of the names fits no suspect. */
static bool is_released(const struct sim_world *w, uint32_t coordinator, uint32_t update)
{
    const struct cau_options *options = &w->scenario->coordinators[coordinator].options;

    for (uint32_t i = 0; i < options->keep_suspect_count; i++) {
        if (scenario_update_has_name(&w->scenario->updates[update], options->keep_suspects[i]) ||
            !names_suspect(w, options->keep_suspects[i])) {
            return false;
        }
    }
    return options->keep_suspect_count > 0;
}

void sim_marks_release(struct sim_world *w, uint32_t coordinator)
{
    for (uint32_t n = 0; w->marked_nodes > 0 && n < w->scenario->node_count; n++) {
        struct mark *mark = &nodes(w)[n].mark;

        for (uint32_t u = 0;
             mark->run != coords(w)[coordinator].run && u < w->scenario->update_count; u++) {
            if (sim_world_is_suspect(w, n, u) && is_released(w, coordinator, u)) {
                sim_have_of(w, n)[u] &= (uint16_t)~HAVE_SUSPECT;
                mark->released = true;
                sim_touch(w, n);
            }
        }
    }
}

/* A dry run stores no release. */
static bool is_suspect_for(const struct sim_world *w, uint32_t coordinator, uint32_t node,
                           uint32_t update)
{
    return sim_world_is_suspect(w, node, update) &&
           !(w->scenario->coordinators[coordinator].options.what_if &&
             is_released(w, coordinator, update));
}

bool sim_world_is_suspect(const struct sim_world *w, uint32_t node, uint32_t update)
{
    return sim_have_of(w, node)[update] & HAVE_SUSPECT;
}

/* Returns when the oldest mark that has the update was set, or SIM_NEVER. */
static sim_nsec flag_suspect(const struct sim_world *w, const struct op *o, uint32_t update,
                             struct cau_update *ret)
{
    sim_nsec since = SIM_NEVER;

    for (uint32_t n = 0; n < w->scenario->node_count; n++) {
        if (is_suspect_for(w, o->coordinator, n, update)) {
            ret->undone |= n == o->node;
            ret->suspect |= n != o->node;
            since = nodes(w)[n].mark.since < since ? nodes(w)[n].mark.since : since;
        }
    }
    return since;
}

/* Returns the time of the mark for which the update is withheld, or SIM_NEVER. Requirements have no
 * cycles. */
static sim_nsec withheld_since(const struct sim_world *w, const struct op *o, uint32_t update)
{
    const struct scenario_update *s = &w->scenario->updates[update];
    struct cau_update flags = {0};
    sim_nsec since = flag_suspect(w, o, update, &flags);

    if (!sim_update_wanted(w, o->node, update)) {
        return SIM_NEVER;
    }
    since = cau_update_is_forbidden(&flags, o->mode) ? since : SIM_NEVER;
    for (uint32_t i = 0; since == SIM_NEVER && i < s->requires_count; i++) {
        if (!(sim_have_of(w, o->node)[s->requires[i]] & (HAVE_INSTALLED | HAVE_REPLACED))) {
            since = withheld_since(w, o, s->requires[i]);
        }
    }
    return since;
}

bool sim_marks_withhold(const struct sim_world *w, const struct op *o, uint32_t update)
{
    return w->marked_nodes > 0 && !coords(w)[o->coordinator].is_rival &&
           w->scenario->updates[update].plugin == o->plugin &&
           withheld_since(w, o, update) != SIM_NEVER;
}

void sim_marks_flag(const struct sim_world *w, const struct op *o, uint32_t update,
                    struct cau_update *ret)
{
    const struct scenario_update *s = &w->scenario->updates[update];

    flag_suspect(w, o, update, ret);
    ret->left_out = sim_marks_withhold(w, o, update);
    if (ret->left_out) {
        ret->marked_at = sim_world_clock(w, o->coordinator, withheld_since(w, o, update));
    }
    for (uint32_t i = 0; !ret->suspect && !ret->undone && i < s->replace_count; i++) {
        ret->replaces_suspect |= is_suspect_for(w, o->coordinator, o->node, s->replaces[i]);
    }
}

static enum cau_suspects state_of_suspects(const struct sim_world *w, uint32_t coordinator,
                                           uint32_t node)
{
    const uint16_t *flags = sim_have_of(w, node);
    bool installed = false, replaced = nodes(w)[node].mark.released, undone = false;

    for (uint32_t u = 0; u < w->scenario->update_count; u++) {
        if (!is_suspect_for(w, coordinator, node, u)) {
            replaced |= sim_world_is_suspect(w, node, u);
            continue;
        }
        undone |= !(flags[u] & (HAVE_INSTALLED | HAVE_REPLACED));
        replaced |= (flags[u] & HAVE_REPLACED) != 0;
        installed |= (flags[u] & (HAVE_INSTALLED | HAVE_REPLACED)) == HAVE_INSTALLED;
    }
    if (undone) {
        return installed ? CAU_SUSPECTS_MIXED : CAU_SUSPECTS_UNDONE;
    }
    return replaced && !installed ? CAU_SUSPECTS_REPLACED : CAU_SUSPECTS_INSTALLED;
}

/* A capture omits the clone instance that has failed on a marked node. It is assumed to work once
 * all suspects are replaced, unless the scenario says that it does not. */
static bool is_assumed_cured(const struct sim_world *w, uint32_t service, uint32_t node)
{
    const struct scenario *s = w->scenario;

    for (uint32_t u = 0; u < s->update_count; u++) {
        if (s->updates[u].suspect && !(sim_have_of(w, node)[u] & HAVE_REPLACED)) {
            return false;
        }
    }
    for (uint32_t i = 0; i < s->services[service].role_count; i++) {
        const struct scenario_role *role = &s->roles[s->services[service].roles[i]];

        if (!role->clone || role->node == node) {
            return false;
        }
    }
    return s->nodes[node].mark != CAU_WHY_NONE && !sim_service_is_broken_on(w, service, node);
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

static bool has_fix(const struct sim_world *w, uint32_t node)
{
    const uint16_t *flags = sim_have_of(w, node);

    for (uint32_t u = 0; u < w->scenario->update_count; u++) {
        const struct scenario_update *update = &w->scenario->updates[u];

        for (uint32_t i = 0; i < update->replace_count; i++) {
            if ((flags[u] & (HAVE_INSTALLED | HAVE_SUSPECT | HAVE_REPLACED)) == HAVE_INSTALLED &&
                (flags[update->replaces[i]] & HAVE_SUSPECT)) {
                return true;
            }
        }
    }
    return false;
}

void sim_marks_facts(struct sim_world *w, uint32_t coordinator, struct cau_node_facts *ret)
{
    const struct node *n = &nodes(w)[ret->node];

    ret->mark = n->mark.why;
    ret->mark_service = n->mark.service;
    ret->mark_checks = n->mark.checks;
    ret->suspects = (uint8_t)state_of_suspects(w, coordinator, ret->node);
    if (n->as_given) {
        uint8_t state = w->scenario->nodes[ret->node].mark_state;
        bool broken = state == MARK_BROKEN;

        ret->evidence = broken                   ? CAU_EVIDENCE_FAILED
                        : state == MARK_UNPROVEN ? CAU_EVIDENCE_UNTRIED
                                                 : CAU_EVIDENCE_GOOD;
        ret->evidence_service = ret->evidence != CAU_EVIDENCE_GOOD ? n->mark.service : 0;
        return;
    }
    ret->fix_installed = has_fix(w, ret->node);
    ret->mark_by_monitor = n->mark.by_monitor;
    ret->mark_doubtful = n->mark.doubtful;
    ret->mark_undo_refused = n->mark.undo_refused;
    cau_evidence_begin(ret);
    for (uint32_t i = 0; i < w->scenario->service_count; i++) {
        if (sim_service_exists(w, i)) {
            add_evidence(w, coordinator, i, ret);
        }
    }
    sim_capability_evidence(w, ret);
    cau_evidence_add_kernel(ret, n->fell_back ? CAU_FACT_BAD : CAU_FACT_GOOD);
}
