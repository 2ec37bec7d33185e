/* What hangs on quorum: whose roles stop, and when a window of last_man_standing
 * ends. Called after each settling of the membership (member.c). */
#include "sim/world/truth.h"

/* What a member does about having quorum, or not; who keeps it where it was has nothing to do. */
static void member_acts(struct sim_world *w, uint32_t node, bool has)
{
    struct node *n = &nodes(w)[node];

    if (has && n->had_quorum && !sim_set_has(moved(w), node)) {
        return;
    }
    n->had_quorum = has;
    sim_offer(w, node);
    if (n->running && !has) {
        sim_roles_stop_inquorate(w, node);
    }
    if (n->running && has != n->flag && n->timer_flag == NONE) {
        n->timer_flag = sim_timer_put(w, sim_later(w->now, FLAG_LAG), TIMER_FLAG, node, node, 0);
    }
}

/* Members of the partitions that have changed, or of all. Where all of these keep their quorum,
 * only the nodes that came are concerned. */
static void members_act(struct sim_world *w, bool all)
{
    uint32_t count = w->scenario->node_count;
    bool only_moved = true;

    for (uint32_t i = 0; i < w->part_count; i++) {
        struct part *p = &parts(w)[i];

        if (p->size > 0 && (all || p->changed)) {
            only_moved &= p->stays_quorate;
        }
    }
    for (uint32_t i = 0; i < w->part_count; i++) {
        if (all || parts(w)[i].changed) {
            parts(w)[i].quorate = only_moved ? parts(w)[i].size : 0;
            parts(w)[i].speaker = NONE;
        }
    }
    for (uint32_t n = 0; (n = only_moved ? sim_set_next(moved(w), count, n) : n) < count; n++) {
        struct part *p = part_of(w)[n] == NONE ? NULL : &parts(w)[part_of(w)[n]];

        if (p == NULL || (!all && !p->changed)) {
            continue;
        }
        bool has = sim_quorate(w, n);
        p->quorate += has && !only_moved;
        member_acts(w, n, has);
    }
}

void sim_quorum_changed(struct sim_world *w, bool all)
{
    bool any = false;
    cau_msec window = !w->rules.last_man_standing
                          ? CAU_NEVER
                          : cau_quorum_deadline(quorum(w), w->scenario->node_count);

    w->membership++;
    uint32_t strongest = w->strongest;

    sim_fencing_choose_partition(w);
    members_act(
        w, all || (strongest != w->strongest && w->scenario->no_quorum_policy != NO_QUORUM_STOP));
    for (uint32_t i = 0; i < w->part_count; i++) {
        any |= parts(w)[i].size > 0 && parts(w)[i].quorate > 0;
    }
    sim_timer_drop(w, &w->timer_window);
    if (window != CAU_NEVER) {
        w->timer_window = sim_timer_put(w, sim_later(0, (window - w->scenario->start_ms) * 1000000),
                                        TIMER_WINDOW, NONE, CAU_NO_NODE, 0);
    }
    sim_transition_abort(w);
    sim_fencing_decide(w);
    sim_clients_choose_site(w);
    w->roles_dirty = true;
    sim_touch_cluster(w);
    sim_happen(w, (struct sim_event){
                      .kind = SIM_MEMBERSHIP, .node = CAU_NO_NODE, .coordinator = CAU_NO_NODE});
    if (any != w->quorate) {
        w->quorate = any;
        sim_happen(w, (struct sim_event){.kind = any ? SIM_QUORUM_BACK : SIM_QUORUM_LOST,
                                         .node = CAU_NO_NODE,
                                         .coordinator = CAU_NO_NODE});
    }
}

void sim_member_window(struct sim_world *w)
{
    w->timer_window = NONE;
    cau_quorum_tick(&w->rules, quorum(w), w->scenario->node_count, sim_core_time(w));
    sim_quorum_changed(w, true);
}

void sim_member_flag(struct sim_world *w, uint32_t node)
{
    nodes(w)[node].timer_flag = NONE;
    nodes(w)[node].flag = sim_quorate(w, node);
    sim_observe_flag_changed(w);
}
