/* What the files of the world offer each other. The state that they work on is in truth.h, which
 * includes this. */
#ifndef SIM_PARTS_H
#define SIM_PARTS_H

/* queue.c */
/* saturating */
static inline sim_nsec sim_later(sim_nsec at, sim_nsec delay)
{
    return at > SIM_NEVER - delay ? SIM_NEVER : at + delay;
}
/* Puts a note in; returns its handle, for note_drop. */
uint32_t sim_timer_put(struct sim_world *w, sim_nsec at, enum timer_kind kind, uint32_t subject,
                       uint32_t node, uint64_t arg);
/* Takes it out if it is still there, and forgets the handle. */
void sim_timer_release(struct sim_world *w, uint32_t handle);
static inline void sim_timer_drop(struct sim_world *w, uint32_t *handle)
{
    if (*handle != NONE) {
        sim_timer_release(w, *handle);
        *handle = NONE;
    }
}
/* Starts a role's timer if it is wanted and not yet running, and drops it if it is not wanted. */
static inline void sim_timer_keep(struct sim_world *w, uint32_t *timer, bool wanted, sim_nsec delay,
                                  enum timer_kind kind, uint32_t role)
{
    if (!wanted || delay == SIM_NEVER) {
        sim_timer_drop(w, timer);
    } else if (*timer == NONE) {
        *timer = sim_timer_put(w, sim_later(w->now, delay), kind, role, CAU_NO_NODE, 0);
    }
}
/* Returns the time at which a pending timer is due. */
sim_nsec sim_timer_due(const struct sim_world *w, uint32_t handle);
/* Puts it elsewhere in time, as if it were dropped and put in anew. */
void sim_timer_move(struct sim_world *w, uint32_t handle, sim_nsec at);
/* The same of a coordinator; SIM_NEVER takes it out. */
void sim_due_set(struct sim_world *w, uint32_t coordinator, enum timer_kind kind, sim_nsec at);
static inline bool sim_due(const struct sim_world *w, uint32_t coordinator, enum timer_kind kind)
{
    return coords(w)[coordinator].due[kind - TIMER_LOOK].at != SIM_NEVER;
}
/* Takes the first note that is due at `now` or earlier out. */
bool sim_timer_take(struct sim_world *w, sim_nsec now, sim_nsec *ret_at, struct note *ret);

/* world.c */
void sim_count_out(struct sim_world *w, uint32_t node); /* is it one of those that are out? */
void sim_happen(struct sim_world *w, struct sim_event what);
void sim_happen_node(struct sim_world *w, enum sim_event_kind kind, uint32_t node, uint32_t value);
/* By an operation, on its node. */
void sim_happen_op(struct sim_world *w, enum sim_event_kind kind, const struct op *o,
                   uint32_t value, uint8_t code);
cau_msec sim_core_time(const struct sim_world *w);
sim_nsec sim_draw_node(struct sim_world *w, uint32_t node, const struct scenario_dist *dist,
                       enum sim_purpose purpose);
/* For each call of the engine, which may not know yet what time it is. */
const struct sim_engine_ops *sim_engine_ops(struct sim_world *w);
/* Work for the engine; owner is an operation, or a role when `role`. The id is never 0. */
uint64_t sim_work_id(struct sim_world *w, uint32_t owner, bool role);

/* power.c */
void sim_power_crash(struct sim_world *w, uint32_t node, enum sim_event_kind why);
void sim_power_hang(struct sim_world *w, uint32_t node);
/* A kernel that was installed or removed since the boot has not had its chance yet. */
static inline bool sim_runs_old_kernel(const struct sim_world *w, uint32_t node)
{
    const struct node *n = &nodes(w)[node];

    return (n->booted_pinned || n->fell_back) && !n->restart_needed;
}
void sim_power_boot(struct sim_world *w, uint32_t node);
void sim_power_off(struct sim_world *w, uint32_t node);
void sim_power_restart(struct sim_world *w, uint32_t node);
void sim_power_step(struct sim_world *w, uint32_t node);
/* The cluster software as installed is in effect from now on. */
void sim_feature_set(struct sim_world *w, uint32_t node);
void sim_power_join(struct sim_world *w, uint32_t node);
/* For an installation: the cluster software leaves in an orderly way, and the node stays up.
 * sim_power_join starts it again. */
void sim_power_stop_stack(struct sim_world *w, uint32_t node);
void sim_power_fence(struct sim_world *w, uint32_t node);
void sim_power_repair(struct sim_world *w, uint32_t node);
void sim_power_resynced(struct sim_world *w, uint32_t node);
void sim_storage_changed(struct sim_world *w, uint32_t node);
static inline bool sim_storage_ok(const struct sim_world *w, uint32_t node)
{
    return !nodes(w)[node].resyncing && nodes(w)[node].degraded == 0;
}
/* The kind that was asked for, where it can be had; the operation and the node remember it. */
void sim_restart_choose(struct sim_world *w, struct op *o);
/* How long the boot that begins now takes; the next one is a full one again. */
sim_nsec sim_restart_boot(struct sim_world *w, uint32_t node);

/* reach.c */
void sim_reach_init(struct sim_world *w);
static inline bool sim_connected(const struct sim_world *w, uint32_t a, uint32_t b)
{
    const struct scenario *s = w->scenario;

    if (a == b) {
        return true;
    }
    return !nodes(w)[a].isolated && !nodes(w)[b].isolated &&
           sites(w)[s->nodes[a].site] == sites(w)[s->nodes[b].site];
}
/* Can a coordinator reach a node's network? Mostly, as nothing is in anybody's way. */
static inline bool sim_connected_place(const struct sim_world *w, uint32_t coordinator,
                                       uint32_t node)
{
    return w->obstacles == 0 || sim_has_way(w, coordinator, node);
}
sim_nsec sim_latency(const struct sim_world *w, uint32_t site_a, uint32_t site_b);
/* What slow links add to it, one way. */
sim_nsec sim_slow(const struct sim_world *w, uint32_t site_a, uint32_t site_b);
void sim_sites_update(struct sim_world *w); /* after a partition began or ended */

/* quorum.c */
void sim_quorum_changed(struct sim_world *w, bool all); /* of all, or only in what has changed */
void sim_member_window(struct sim_world *w);
void sim_member_flag(struct sim_world *w, uint32_t node);

/* member.c */
void sim_settle_in(struct sim_world *w, sim_nsec delay);
void sim_settle(struct sim_world *w);
void sim_member_start_all(struct sim_world *w);
void sim_stack_changed(struct sim_world *w, uint32_t node); /* it has just begun or ended */
bool sim_ring_broken(const struct sim_world *w,
                     uint32_t node); /* somebody is gone, not yet missed */
static inline bool sim_quorate(const struct sim_world *w, uint32_t node)
{
    return nodes(w)[node].running && quorum(w)[node].quorate;
}

/* fencing.c */
void sim_fencing_node_lost(struct sim_world *w, uint32_t node);
/* The node that would carry on if a pair with two_node were split. */
uint32_t sim_fencing_winner_of_pair(const struct sim_world *w);
/* Both are called after each change of membership or quorum, in this order. */
void sim_fencing_choose_partition(struct sim_world *w);
void sim_fencing_decide(struct sim_world *w);
/* A failed operation calls for the fencing of a member. */
void sim_fencing_demand(struct sim_world *w, uint32_t node);
/* A new transition begins the fencing of the nodes that wait for it. */
void sim_fencing_begin(struct sim_world *w);
/* Failed fencing works after all if the device's power returns while Pacemaker still tries. */
void sim_fencing_power_restored(struct sim_world *w, uint32_t node);
void sim_fencing_timer(struct sim_world *w, uint32_t node);

/* transition.c */
static inline bool sim_transition_is_active(const struct sim_world *w)
{
    return w->acting > 0 || w->fencing[FENCE_RUNNING] > 0 || w->stalled;
}
/* The cluster has changed. No action begins until those in progress have ended. */
static inline void sim_transition_abort(struct sim_world *w)
{
    w->aborted |= sim_transition_is_active(w) && !sim_is_patroni(w);
}
/* Keeps the transition busy with stops on a node whose roles already count as stopped. They end
 * after `takes`, or with sim_transition_release. */
void sim_transition_occupy(struct sim_world *w, uint32_t node, sim_nsec takes);
void sim_transition_release(struct sim_world *w, uint32_t node);
/* A member is lost. No message passes until the next membership has formed. */
static inline void sim_transition_stall(struct sim_world *w)
{
    w->stalled = sim_transition_is_active(w) && !sim_is_patroni(w);
    w->aborted |= w->stalled;
}
/* Starts, promotions and live migrations are ordered after all fencing. */
static inline bool sim_transition_may_start(const struct sim_world *w)
{
    return w->fencing[FENCE_WAITING] + w->fencing[FENCE_RUNNING] + w->fencing[FENCE_FAILED] == 0;
}
void sim_transition_advance(struct sim_world *w); /* before any action is begun */

/* May Pacemaker start and stop roles on the node? */
static inline bool sim_manages(const struct sim_world *w, uint32_t node)
{
    const struct node *n = &nodes(w)[node];

    return n->running && n->fence_state == FENCE_NONE &&
           (quorum(w)[node].quorate || (w->scenario->no_quorum_policy == NO_QUORUM_IGNORE &&
                                        sim_part(w, node) == w->strongest));
}

/* services/clients.c */
void sim_clients_node_changed(struct sim_world *w, uint32_t node); /* it was lost, or cut off */
void sim_clients_choose_site(struct sim_world *w);
void sim_clients_sites_changed(struct sim_world *w);

/* placement.c */
#define SIM_ANYWHERE (UINT32_MAX - 1) /* the world's own simple rule decides */
/* Does a role leave its node when that one is out, or would be? */
bool sim_placement_moves(struct sim_world *w, uint32_t role, uint32_t node);
/* Fills `supposed` as if the node (NONE: none) were out, or back. */
void sim_placement_suppose(struct sim_world *w, uint32_t node, bool out);
/* Follows the scheduler's answer to the default failback; false: the scenario has none. */
bool sim_placement_fail_back(struct sim_world *w, uint32_t node);
/* The constraints of that failback are gone, so roles without stickiness may move again. */
void sim_placement_end_failback(struct sim_world *w, uint32_t node);
/* Is the replica a primary in that place, which may be NONE? */
bool sim_placement_promotes(const struct sim_world *w, uint32_t place, uint32_t role);
/* Does the scheduler leave the service without a primary there? */
static inline bool sim_placement_promotes_none(const struct sim_world *w, uint32_t place,
                                               uint32_t service)
{
    const struct scenario *s = w->scenario;

    if (place == NONE || s->places[place].promoted == NULL) {
        return false;
    }
    for (uint32_t i = 0; i < s->places[place].promoted_count; i++) {
        if (s->roles[s->places[place].promoted[i]].service == service) {
            return false;
        }
    }
    return true;
}
void sim_placement_init(struct sim_world *w);
void sim_placement_renew(struct sim_world *w); /* before roles are looked at */

/* wish.c */
/* The promoted role that this one goes with, or NONE. */
uint32_t sim_role_find_leader(const struct scenario *scenario, uint32_t role);
/* Is another instance of its service on the node, or on its way there? */
bool sim_role_has_sibling(const struct sim_world *w, uint32_t role, uint32_t node);
/* Where a role that runs nowhere should start, or NONE. */
uint32_t sim_role_start_node(struct sim_world *w, uint32_t role);
/* Where a running role should go, or NONE to let it be, unless it is to stop. */
uint32_t sim_role_wish(struct sim_world *w, uint32_t role, bool *ret_stop);
/* Where a role would end up if it depended on no other, or NONE. */
uint32_t sim_role_own_destination(struct sim_world *w, uint32_t role);
/* Roles act in the order of their ranks. */
static inline uint32_t sim_role_rank(const struct sim_world *w, uint32_t role)
{
    return w->scenario->roles_by_name != NULL ? w->scenario->roles[role].name_rank : role;
}
/* Returns the next service of the set by those ranks, or NONE. `cursor` begins as 0. A node's facts
 * name only one of several services. The run writes its progress when that one changes, and each
 * write aborts a transition, so the choice must not depend on the order of the resources. */
static inline uint32_t sim_next_service(const struct sim_world *w, const uint64_t *set,
                                        uint32_t *cursor)
{
    const struct scenario *s = w->scenario;

    if (s->roles_by_name == NULL) {
        *cursor = sim_set_next(set, s->service_count, *cursor);
        return *cursor < s->service_count ? (*cursor)++ : NONE;
    }
    if (sim_set_next(set, s->service_count, 0) >= s->service_count) {
        return NONE;
    }
    while (*cursor < s->role_count) {
        uint32_t role = s->roles_by_name[(*cursor)++], service = s->roles[role].service;

        if (sim_set_has(set, service) && s->services[service].roles[0] == role) {
            return service;
        }
    }
    return NONE;
}
bool sim_role_stuck(struct sim_world *w, uint32_t node); /* some role there cannot leave */

/* order.c */
void sim_order_restart(struct sim_world *w); /* marks the roles that have to */
bool sim_order_may_stop(struct sim_world *w, uint32_t role);
bool sim_order_may_start(struct sim_world *w, uint32_t role);

/* services/dependencies.c */
/* The cluster as it is, or as it would be with one node more in standby, or one less. */
struct sim_outlook {
    const uint32_t *wishes; /* of the placement, in that case */
    uint32_t out, in;       /* the node that would leave service, or return to it; or NONE */
    bool patient;           /* a score that is sure to come counts already */
    bool others_out;        /* as in cau_action */
};
/* Sets `node` in the prospects of all tied roles. The caller has set `own`. */
void sim_dependencies_resolve(const struct sim_world *w, const struct sim_outlook *outlook);
/* Sets the destinations of all tied roles, before roles are looked at. */
void sim_dependencies_renew(struct sim_world *w);

/* load.c */
/* it may be given something to run */
static inline bool sim_eligible(const struct sim_world *w, uint32_t node)
{
    const struct node *n = &nodes(w)[node];

    return n->running && sim_part(w, node) != NONE && n->standby == CAU_STANDBY_NO &&
           !n->maintenance && sim_manages(w, node);
}
static inline bool sim_role_fits(const struct sim_world *w, uint32_t role, uint32_t node)
{
    return sim_eligible(w, node) && sim_role_allowed(w, role, node);
}
void sim_offer(struct sim_world *w, uint32_t node); /* who may be given roles has changed here */
/* One role more (1), or less (UINT32_MAX), is on its way to the node. */
void sim_plan_role(struct sim_world *w, uint32_t node, uint32_t one);
/* Of partition `in`, or (NONE) of any; NONE: nobody may take one. */
uint32_t sim_least_loaded(const struct sim_world *w, uint32_t in);

/* roles.c */
void sim_roles_init(struct sim_world *w);
void sim_roles_run(struct sim_world *w); /* start what can be started now */
void sim_roles_disturb(struct sim_world *w,
                       uint32_t node); /* those on it may want something else */
bool sim_role_may_act(const struct sim_world *w, uint32_t node); /* one more action at once */
/* Begins an operation of the role on its node; sim_role_note ends it. A fault of the kind `failure`
 * makes it fail. */
void sim_role_begin(struct sim_world *w, uint32_t role, sim_nsec takes,
                    enum scenario_fault_kind failure);
void sim_role_set_away(struct sim_world *w, uint32_t role, uint32_t from); /* NONE: no longer */
bool sim_role_awaits_fencing(const struct sim_world *w, uint32_t role);    /* it may still run */
bool sim_role_migrates(const struct sim_world *w, uint32_t role, uint32_t target);
void sim_role_note(struct sim_world *w, uint32_t role);
/* An operation has failed, and the role stays on its node until its recovery. */
void sim_role_fail(struct sim_world *w, uint32_t role, enum scenario_recovery recovery);
void sim_roles_unblock(struct sim_world *w, uint32_t node); /* by a cleanup */
/* The nodes that the role may use have changed. */
void sim_role_reconsider(struct sim_world *w, uint32_t role);
void sim_role_policy(struct sim_world *w, uint32_t role);
void sim_role_flow_check(struct sim_world *w, uint32_t role); /* is its way cut, or no more? */
void sim_role_flow_ended(struct sim_world *w, uint32_t role, bool ok);
void sim_role_set_state(struct sim_world *w, uint32_t role, enum sim_role_state state);
void sim_role_end_action(struct sim_world *w, uint32_t role); /* whatever its result */
void sim_role_take_off(struct sim_world *w, uint32_t role, enum sim_role_state state);
void sim_role_migration_ended(struct sim_world *w, uint32_t role, bool ok);
/* Leaves away what was drained from there, unless cau_failback_returns() it. */
void sim_roles_release(struct sim_world *w, uint32_t node, uint8_t failback, uint8_t policy);

/* services/role_loss.c */
void sim_roles_of_node_down(struct sim_world *w, uint32_t node);    /* power lost or hung */
void sim_roles_of_node_missed(struct sim_world *w, uint32_t node);  /* its loss was noticed */
void sim_roles_of_node_leaving(struct sim_world *w, uint32_t node); /* its stack stops */
/* Stops the roles for a shutdown, and returns how long that takes. Meanwhile, nothing starts. */
sim_nsec sim_roles_shut_down(struct sim_world *w, uint32_t node);
void sim_roles_stop_inquorate(struct sim_world *w, uint32_t node);

/* services.c */
static inline bool sim_service_up(const struct sim_world *w, uint32_t service)
{
    const struct cau_counts *now = &services(w)[service].now;

    return (w->scenario->services[service].promoted_count > 0 ? now->promoted : now->running) > 0;
}
bool sim_service_has_minimum(const struct sim_world *w, uint32_t service);
void sim_service_recount(struct sim_world *w, uint32_t role); /* after any change of the role */
/* By the coordinator's options. */
bool sim_service_may_stop(const struct sim_world *w, uint32_t coordinator, uint32_t service);
/* Fills `service_down` and `electing` of a view. */
void sim_services_describe_outages(const struct sim_world *w, uint32_t coordinator,
                                   struct cau_view *view);
bool sim_service_elects_late(const struct sim_world *w, uint32_t coordinator, uint32_t service);
void sim_service_update_availability(struct sim_world *w, uint32_t service);

/* failures.c */
void sim_failures_init(struct sim_world *w);
void sim_failures_expire(struct sim_world *w, uint32_t service, uint32_t node);
/* Does the role run, and would Pacemaker notice and repair its failure now? */
bool sim_role_is_monitored(const struct sim_world *w, uint32_t role);
void sim_role_hangs(struct sim_world *w, uint32_t role);        /* one that is monitored */
void sim_role_change_fails(struct sim_world *w, uint32_t role); /* a promotion or demotion */
/* If an update destabilizes the role on its node, sets the time of its next failure. */
/* Records a start or stop of a role that takes one over, and ignores any other role. */
void sim_takeover_record(struct sim_world *w, uint32_t role);
/* The role has started. It ends its copy, if that runs on the same node [SPEC 9.23]. */
void sim_takeover_on_start(struct sim_world *w, uint32_t role);
/* Describes the server of such a copy on a node. All zero for any other service. */
struct cau_takeover_facts sim_takeover_facts(const struct sim_world *w, uint32_t service,
                                             uint32_t node);
void sim_instability_schedule(struct sim_world *w, uint32_t role);
void sim_instability_strikes(struct sim_world *w, uint32_t role);
void sim_service_set_banned(struct sim_world *w, uint32_t service, uint32_t node, bool banned);
void sim_service_set_exists(struct sim_world *w, uint32_t service, bool exists);
/* At the end of a start. A failure bans the service from the node until sim_failures_clear. */
bool sim_start_fails(struct sim_world *w, uint32_t role, uint32_t node);
void sim_stop_fails(struct sim_world *w, uint32_t role);
bool sim_role_is_blocked(const struct sim_world *w, uint32_t role);
/* by one of its roles */
static inline bool sim_node_is_blocked(const struct sim_world *w, uint32_t node)
{
    for (uint32_t i = nodes(w)[node].first_role; w->failed_roles > 0 && i != NONE;
         i = roles(w)[i].next) {
        if (sim_role_is_blocked(w, i)) {
            return true;
        }
    }
    return false;
}
/* Has a stop failed on the node, or another operation for which it is to be fenced? */
static inline bool sim_node_is_unclean(const struct sim_world *w, uint32_t node)
{
    for (uint32_t i = nodes(w)[node].first_role; w->failed_roles > 0 && i != NONE;
         i = roles(w)[i].next) {
        const struct role *r = &roles(w)[i];

        if (r->state == SIM_ROLE_FAILED && (r->stop_failed || r->recovery == RECOVERY_FENCE)) {
            return true;
        }
    }
    return false;
}
void sim_failures_clear(struct sim_world *w, uint32_t node);
/* Records a failed live migration on the node. As in Pacemaker, it raises no fail count. */
void sim_failures_add_migration(struct sim_world *w, uint32_t role, uint32_t node);
void sim_failures_clean_up(struct sim_world *w, uint32_t node); /* likewise, while it runs */
bool sim_service_is_broken_on(const struct sim_world *w, uint32_t service, uint32_t node);

/* promotion.c */
void sim_promotion_init(struct sim_world *w);
/* Brings replication and scores up to date; with `act` it begins what can be begun now. */
void sim_promotion_run(struct sim_world *w, bool act);
void sim_promotion_set(struct sim_world *w, uint32_t role, enum replica_phase phase);
void sim_promotion_action_ended(struct sim_world *w, uint32_t role);
void sim_promotion_started(struct sim_world *w, uint32_t role);
/* Applies a change of the role's `stalls`. */
void sim_replica_stall_changed(struct sim_world *w, uint32_t role);
void sim_promotion_timer(struct sim_world *w, uint32_t role, enum timer_kind kind);
/* Could the replica be promoted now, if a place were free? */
bool sim_promotion_is_candidate(struct sim_world *w, uint32_t role);
void sim_promotion_begin(struct sim_world *w, uint32_t role, enum replica_phase phase);
/* Begins the demotion of a primary that cannot stay. Leaves any other role alone. */
void sim_promotion_demote(struct sim_world *w, uint32_t role);
/* Would replica `a` be promoted rather than `b` in that place? `b` and `place` may be NONE. */
bool sim_promotion_prefers(const struct sim_world *w, uint32_t place, uint32_t a, uint32_t b);
/* Has a role that goes with the primary failed to start on this replica's node? */
bool sim_promotion_strands_follower(const struct sim_world *w, uint32_t role);
/* No primary stays, and a replica can take over. */
bool sim_promotion_is_due(struct sim_world *w, uint32_t service);
/* When a whole service restarts, Pacemaker stops no instance before all demotions have ended. */
bool sim_promotion_delays_restart(const struct sim_world *w, uint32_t role);
/* Of a primary that stays: `preferred` if it has one, else the first; or NONE. */
uint32_t sim_primary_node(struct sim_world *w, uint32_t service, uint32_t preferred);
void sim_replica_facts(const struct sim_world *w, struct cau_node_facts *facts);
/* Whether a replica has anything to catch up with. */
bool sim_replica_has_source(const struct sim_world *w, uint32_t service);

uint32_t sim_find_primary(const struct sim_world *w, const struct scenario_service *service);

/* patroni.c, for Patroni clusters only */
void sim_patroni_init(struct sim_world *w);
/* Does the node reach a majority of etcd now, whatever the membership still says? */
bool sim_patroni_reaches_etcd(const struct sim_world *w, uint32_t node);
/* Brings the leader key, its timers and the synchronous standbys up to date. */
void sim_patroni_renew(struct sim_world *w);
/* Begins the demotion or promotion that is due. */
void sim_patroni_change_primary(struct sim_world *w);
/* Is the key held by a replica that is no longer, or not yet, the primary? */
bool sim_patroni_is_switching(const struct sim_world *w);

/* Returns whether the run that has drained the node is to return its primary. */
bool sim_patroni_may_fail_back(const struct sim_world *w, uint32_t node);
void sim_patroni_free_key(struct sim_world *w);
/* Call this just before an orderly shutdown. A primary frees the key once it has stopped. */
void sim_patroni_shut_down(struct sim_world *w, uint32_t node);
void sim_patroni_timer(struct sim_world *w, uint32_t role, enum timer_kind kind);

/* copies.c */
void sim_copies_init(struct sim_world *w);
/* Updates the coordinator's records by what `observer` (or NONE) sees. */
void sim_copies_update(struct sim_world *w, uint32_t coordinator, uint32_t observer);
void sim_copies_facts(const struct sim_world *w, uint32_t coordinator,
                      struct cau_node_facts *facts);
/* Writes the bans that go with a SUSPEND, just before the standby begins. */
/* Sets the fact `unprotected`. */
void sim_hazard_facts(struct sim_world *w, uint32_t coordinator, struct cau_node_facts *facts);
/* Stores the writer's records of the primaries, or clears them with the lock. */
void sim_copies_lock_written(struct sim_world *w, const struct op *o);
/* Describes a replica as its own node sees it. */
struct cau_copy sim_copy_describe_locally(struct sim_world *w, uint32_t role);
void sim_copies_drain(struct sim_world *w, const struct op *o);
/* Can a drain, resume or ban take effect? Patroni's are files on the node, which must answer. */
bool sim_can_mark_node(const struct sim_world *w, uint32_t coordinator, uint32_t node);
void sim_ban_arrives(struct sim_world *w, uint32_t op);
bool sim_node_has_copy(const struct sim_world *w, uint32_t node);
void sim_copy_set_ban(struct sim_world *w, uint32_t role, enum cau_ban ban);

/* capabilities.c */
void sim_impair(struct sim_world *w, uint32_t node, enum scenario_impairment kind, sim_nsec length);
void sim_impairments_update(struct sim_world *w, uint32_t node);
void sim_impairment_ended(struct sim_world *w, uint32_t node);
void sim_impairment_lift(struct sim_world *w, uint32_t node, enum scenario_impairment kind);
/* Returns the node's impairments, without a daemon that this coordinator has broken. */
uint16_t sim_impairments_before_turn(const struct sim_world *w, uint32_t coordinator,
                                     uint32_t node);
/* For a node without a note, of which only the daemons are compared [SPEC 9.22]. */
void sim_capability_unnoted_facts(const struct sim_world *w, uint32_t coordinator,
                                  struct cau_node_facts *facts);
void sim_capability_evidence(const struct sim_world *w, struct cau_node_facts *facts);
/* Adds what a node with a note lacks. */
void sim_capability_facts(const struct sim_world *w, struct cau_node_facts *facts);

/* what_if.c */
/* Fills `affected`, for sim_what_if_out and sim_baseline_write. */
void sim_what_if_affected(struct sim_world *w, uint32_t node);
/* Why the node must not be drained now, and the id of that service; or CAU_WHY_NONE. */
enum cau_reason sim_what_if_out(struct sim_world *w, uint32_t coordinator, uint32_t node,
                                bool others_out, uint32_t *ret_service);
/* Adds the fact service_waiting of a node in standby. */
void sim_what_if_in(struct sim_world *w, uint32_t coordinator, struct cau_node_facts *facts);
struct cau_counts sim_what_if_planned_counts(const struct sim_world *w, uint32_t service);
uint32_t sim_what_if_planned_node(const struct sim_world *w, uint32_t role); /* or NONE */
/* The node of the primary that the role follows, now or once it is promoted; or NONE. */
uint32_t sim_what_if_follower_node(const struct sim_world *w, uint32_t role);
/* The instance that would be the service's primary, or NONE. */
uint32_t sim_what_if_primary(const struct sim_world *w, const struct sim_outlook *outlook,
                             uint32_t service);
static inline struct sim_outlook sim_what_if_no_change(const struct sim_world *w)
{
    return (struct sim_outlook){.wishes = wishes(w), .out = NONE, .in = NONE};
}
static inline bool sim_what_if_may_use(const struct sim_world *w, const struct sim_outlook *outlook,
                                       uint32_t role, uint32_t node)
{
    return (node == outlook->in || (node != outlook->out && sim_eligible(w, node))) &&
           sim_role_allowed(w, role, node);
}
void sim_what_if_renew(struct sim_world *w); /* after the roles were looked at */

/* baseline.c */
bool sim_baseline_has_counts(const struct scenario_service *service);
void sim_baseline_init(struct sim_world *w);
void sim_baseline_settings_changed(struct sim_world *w);
void sim_baseline_write(struct sim_world *w, const struct op *o);
void sim_baseline_lock_written(struct sim_world *w, const struct op *o);
void sim_baseline_touch(struct sim_world *w, uint32_t service); /* its counts have changed */
void sim_baseline_touch_all(struct sim_world *w); /* a node has left service, or returned */
/* Fills the guard's row of a service, except for `planned`. */
void sim_baseline_describe(struct sim_world *w, uint32_t coordinator, uint32_t service,
                           struct cau_service *ret);
/* The node's enum cau_instance of a service that has just been described. */
uint8_t sim_baseline_instance(const struct sim_world *w, uint32_t service, uint32_t node);
/* Has the node a note of the coordinator's run? */
bool sim_baseline_exists(const struct sim_world *w, uint32_t coordinator, uint32_t node);
/* The node's note on a service in the coordinator's run, or NULL. */
const struct cau_service_note *sim_baseline_note(const struct sim_world *w, uint32_t coordinator,
                                                 uint32_t service, uint32_t node);
/* Has the service failed on the node since its drain? */
bool sim_baseline_newly_failed(struct sim_world *w, uint32_t coordinator, uint32_t service,
                               uint32_t node);
/* For the loops of the core. The service has just been described in `row`. */
struct cau_hosts sim_baseline_hosts(const struct sim_world *w, uint32_t coordinator,
                                    uint32_t service, const struct cau_service *row);
static inline bool sim_has_fixed_roles(const struct sim_world *w)
{
    return w->has_unmanaged || w->failed_roles > 0;
}
/* The first unmanaged or blocked service that runs on the node, or NONE. */
uint32_t sim_fixed_service(const struct sim_world *w, uint32_t node);
/* Adds the facts on services to those of ret->node. */
void sim_baseline_facts(struct sim_world *w, uint32_t coordinator, struct cau_node_facts *ret);

/* suspend.c */
void sim_suspend_arrives(struct sim_world *w, uint32_t op);
/* The node's standby apart from that of a run. */
enum cau_standby sim_administrator_standby(const struct sim_world *w, uint32_t node);
void sim_suspend_check(struct sim_world *w); /* watched operations: done? */

/* updates.c */
void sim_updates_init(struct sim_world *w);
/* Would it be offered if the node had what it requires? */
bool sim_update_wanted(const struct sim_world *w, uint32_t node, uint32_t update);
bool sim_update_offered(const struct sim_world *w, uint32_t node, uint32_t update);
void sim_updates_scan(struct sim_world *w, uint32_t op);
/* Begins; the bytes to fetch. */
uint64_t sim_updates_stage(struct sim_world *w, uint32_t op);
void sim_updates_staged(struct sim_world *w, uint32_t op);
bool sim_updates_install(struct sim_world *w, uint32_t op); /* false: no update at all */
/* Begins the next one and returns its work in ns; -1: none is left. */
sim_nsec sim_updates_next(struct sim_world *w, uint32_t op);
void sim_updates_installed(struct sim_world *w, uint32_t op); /* the current one ended */
/* Has an installation failed there that is not made good yet? */
bool sim_updates_half_done(const struct sim_world *w, uint32_t node);

/* versions.c */
static inline bool sim_rolls_back(const struct sim_world *w, uint32_t coordinator)
{
    return w->scenario->coordinators[coordinator].options.policy.rollback;
}
/* A short name for a run; never 0. */
static inline uint32_t sim_run_tag(struct cau_guid run)
{
    return (uint32_t)run.lo | 1;
}
static inline uint16_t *sim_have_of(const struct sim_world *w, uint32_t node)
{
    return have(w) + (size_t)node * w->scenario->update_count;
}
static inline uint32_t *sim_installed_in(const struct sim_world *w, uint32_t node)
{
    return installed_in(w) + (size_t)node * w->scenario->update_count;
}
/* The operation has failed to install the update, and left a part of it on the node. */
void sim_version_leave_unfinished(struct sim_world *w, const struct op *o, uint32_t update);
/* The operation has installed the update, or undone it. */
void sim_version_change(struct sim_world *w, const struct op *o, uint32_t update);
/* If the node has an update with FATE_CRASHES, sets the time of its crash; and the crash. */
void sim_version_schedule_crash(struct sim_world *w, uint32_t node);
void sim_version_crash(struct sim_world *w, uint32_t node);
/* Fixes the runs that a rollback undoes, at its coordinator's first lock write. A real one chooses
 * once too, so the marks that it sets do not change the choice [SPEC 10.6]. */
void sim_undo_choose(struct sim_world *w, uint32_t coordinator);
/* Is it the scan of a rollback that cannot undo everything? */
bool sim_undo_is_refused(const struct sim_world *w, const struct op *o);

/* given_marks.c */
void sim_marks_init(struct sim_world *w);

/* marks.c */
bool sim_mark_has_service(const struct sim_world *w, uint32_t node, uint32_t service);
/* Keeps the changes of a lock write until sim_marks_apply(), when the store accepts it. */
void sim_marks_submit(struct sim_world *w, uint32_t coordinator, const struct cau_action *a);
void sim_marks_apply(struct sim_world *w, uint32_t coordinator);
static inline bool sim_is_marked(const struct sim_world *w, uint32_t node)
{
    return marks(w)[node].cause.why != CAU_WHY_NONE;
}
struct cau_incidents sim_incidents(const struct sim_world *w);
/* Stores the failures that end a doubt and, with the claim of the lock, applies keep_suspects. */
void sim_marks_on_lock_write(struct sim_world *w, const struct op *o);
/* Records in the node's mark whether the update is installed, undone or replaced now. */
void sim_marks_on_version(struct sim_world *w, uint32_t node, uint32_t update);
/* Records which suspects the scan still offers. */
void sim_marks_on_scan(struct sim_world *w, const struct op *o);
/* Sets the facts about suspects in an update that the node is offered. */
void sim_marks_flag(const struct sim_world *w, const struct op *o, uint32_t update,
                    struct cau_update *ret);
/* Does the operation leave the update out, because it is forbidden or needs such a one? */
bool sim_marks_withhold(const struct sim_world *w, const struct op *o, uint32_t update);
void sim_marks_facts(struct sim_world *w, uint32_t coordinator, struct cau_node_facts *ret);

/* agent.c */
void sim_agent_arrives(struct sim_world *w, uint32_t op);
void sim_agent_step(struct sim_world *w, uint32_t op); /* its timer fired */
void sim_agent_work_ended(struct sim_world *w, uint32_t op, bool ok);
void sim_agent_flow_check(struct sim_world *w, uint32_t op);
void sim_agent_cancel(struct sim_world *w, uint32_t op);
void sim_agent_hinder(struct sim_world *w); /* a disk is full, or the repository broken */
void sim_agent_node_down(struct sim_world *w, uint32_t node);
static inline bool sim_agent_busy(const struct sim_world *w, uint32_t node)
{
    const struct node *n = &nodes(w)[node];

    return n->power == SIM_SHUTDOWN || (n->ops != NONE && sim_world_disturbing(w, node) > 0);
}

/* store.c */
void sim_store_init(struct sim_world *w);
void sim_store_arrives(struct sim_world *w, uint32_t op);
/* Is it of another run, or of an older claim, than its contact's store knows? */
bool sim_store_stale(const struct sim_world *w, const struct op *o);
/* Raises the version of its contact's replica for a change that is kept elsewhere: a standby mark.
 */
void sim_store_count_write(struct sim_world *w, const struct op *o);
void sim_store_settled(struct sim_world *w); /* try the blocked ones again */
/* Which replica a node holds, by itself or as member of its partition. */
static inline uint32_t *sim_replica_of(const struct sim_world *w, uint32_t node)
{
    uint32_t in = sim_part(w, node);

    return in == NONE ? &nodes(w)[node].copy : &parts(w)[in].copy;
}
/* What a node's own copy of it says. */
static inline const struct replica *sim_store_at(const struct sim_world *w, uint32_t node)
{
    return &replicas(w)[*sim_replica_of(w, node)];
}
uint32_t sim_store_take(struct sim_world *w, uint32_t replica); /* one more holds it, */
void sim_store_drop(struct sim_world *w, uint32_t replica);     /* or one less */
/* The progress of a lock write, until nobody holds it; NONE: there is none, or no room. */
uint32_t sim_store_keep(struct sim_world *w, uint32_t coordinator, const struct cau_action *a);
void sim_store_unref(struct sim_world *w, uint32_t slot);

/* ops.c */
void sim_ops_init(struct sim_world *w);
void sim_op_note(struct sim_world *w, uint32_t op);
void sim_op_deadline(struct sim_world *w, uint32_t op);
void sim_op_finish(struct sim_world *w, uint32_t op, enum cau_result_code code);
void sim_op_lose(struct sim_world *w, uint32_t op); /* nothing will ever come of it */
void sim_op_after(struct sim_world *w, uint32_t op, sim_nsec delay); /* its next step */
uint8_t *sim_op_outcomes(const struct sim_world *w, uint32_t op);
void sim_ops_of_dead(struct sim_world *w, uint32_t coordinator);
uint32_t sim_op_find(const struct sim_world *w, uint32_t coordinator, uint64_t id);

/* observe.c */
void sim_touch_for(struct sim_world *w, uint32_t coordinator, uint32_t node); /* in its next view */
void sim_touch(struct sim_world *w, uint32_t node); /* a view of this node changes, */
void sim_touch_all(struct sim_world *w);            /* of every node, */
void sim_touch_cluster(struct sim_world *w);        /* of none, but of the cluster as a whole; */
void sim_touch_marks(struct sim_world *w); /* the lock marks, where somebody asks for them */
void sim_observe_init(struct sim_world *w);
void sim_observe_flag_changed(struct sim_world *w);
void sim_observe_changed(struct sim_world *w); /* look again, soon */
void sim_observe_whole(struct sim_world *w, uint32_t coordinator);
void sim_observe_look(struct sim_world *w, uint32_t coordinator);
/* Shows the present state of the copies to each coordinator that can see the cluster. */
void sim_observe_copies(struct sim_world *w);
void sim_observe_arrives(struct sim_world *w, uint32_t coordinator);
uint32_t sim_observe_contact(const struct sim_world *w, uint32_t coordinator);
uint32_t sim_coord_site(const struct sim_world *w, uint32_t coordinator);

/* faults.c */
void sim_faults_init(struct sim_world *w);
/* Draws for the faults that have a probability for this operation, which begins on the node. */
void sim_faults_operation(struct sim_world *w, enum scenario_per operation, uint32_t node);
/* Returns the fault of this kind that waits for an operation of the role, or NULL. The fault is
 * then used up. */
const struct scenario_fault *sim_faults_claim(struct sim_world *w, enum scenario_fault_kind kind,
                                              uint32_t role);
void sim_fault_strikes(struct sim_world *w, uint32_t fault, uint32_t node);
void sim_fault_heals(struct sim_world *w, uint32_t fault, uint32_t node);
void sim_fault_bites(struct sim_world *w, enum scenario_fault_kind kind, uint32_t node);

/* gates.c */
bool sim_gates_ask_outside(const struct sim_world *w, const struct op *o);
bool sim_gates_closed(const struct sim_world *w, const struct op *o);
bool sim_gates_reject(const struct sim_world *w, const struct op *o); /* for a bad update */
void sim_gates_node_back(struct sim_world *w, uint32_t node);

/* ---- wish.c: roles that wait for a node ---- */

/* Before the restless roles are looked at in the order of their ranks, and after each of them. */
void sim_waiting_begin(struct sim_world *w);
void sim_waiting_looked_at(struct sim_world *w, uint32_t role);

/* Makes the set of restless roles complete. */
void sim_waiting_wake_all(struct sim_world *w);

/* services/positions.c */
/* Returns whether a replica receives writes: a primary runs, and can reach it. */
bool sim_replica_is_fed(const struct sim_world *w, uint32_t role);
/* Returns whether the replica cannot fall behind now, because writes are stopped or wait for it. */
bool sim_writes_wait_for(const struct sim_world *w, uint32_t role);
/* Call these just before a replica becomes a primary, or ceases to be one. */
void sim_positions_promote(struct sim_world *w, uint32_t role);
void sim_positions_demote(struct sim_world *w, uint32_t role);
/* Call this when a node has gone down, or the network has changed. */
void sim_replication_disturb(struct sim_world *w);

/* services/lifters.c */
/* Has the node of each banned copy that the coordinator reaches watch that copy. */
void sim_lifters_start(struct sim_world *w, uint32_t coordinator, uint32_t service);
void sim_lifters_end(struct sim_world *w, uint32_t node);
void sim_lifters_renew(struct sim_world *w);
void sim_lifter_timer(struct sim_world *w, uint32_t role);

#endif
