/* The invariants about taking nodes out, S1 to S13, S32 and L4, and the books that they need. */
#include "core/driver/words.h"
#include "sim/run/checker_books.h"

/* Nodes that are out by this owner and have no result yet. */
static bool is_out(const struct sim_checker *c, uint32_t node, struct cau_guid owner)
{
    return cau_guid_equal(c->nodes[node].suspended_by, owner) && !c->nodes[node].has_result;
}

/* A run has taken its vote away, or is about to, and still waits for it. */
static bool is_leaving(const struct sim_checker *c, uint32_t node, sim_nsec at)
{
    const struct node_book *book = &c->nodes[node];
    bool restarts = book->restarting && book->up_at < book->restarted_at &&
                    at + c->under_way - book->restarted_at < c->reboot_timeout;
    return c->scenario->nodes[node].votes > 0 && (restarts || book->stack_stopped) &&
           c->turns[node].state > CAU_NODE_WAITING && c->turns[node].state < CAU_NODE_RESUMING;
}

/* Lets further members fail, the lowest first, as far as min_spare_votes covers their votes. */
static void check_margin(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *what, const char *doing)
{
    const struct scenario *s = c->scenario;
    uint32_t margin = policy_of(c, c->run.holder)->min_spare_votes, beside = CAU_NO_NODE;
    if (margin == 0 || c->of_another || s->nodes[what->node].votes == 0 ||
        what->at < c->last_loss + checker_slack(c)) {
        return;
    }
    for (uint32_t n = 0; n < s->node_count; n++) {
        struct sim_node_truth truth;
        sim_world_node(world, n, &truth);
        c->out[n] = n != what->node && is_leaving(c, n, what->at);
        if (c->out[n]) {
            beside = n;
        } else if (n != what->node && truth.quorate && s->nodes[n].votes <= margin) {
            c->out[n] = true;
            margin -= s->nodes[n].votes;
        }
    }
    if (beside != CAU_NO_NODE && !sim_world_survives(world, what->node, c->out, c->copy)) {
        checker_violation(c, what->at, "S32: %s of %s while %s is out leaves too few spare votes",
                          doing, node_name(c, what->node), node_name(c, beside));
    }
}

static void check_quorum(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *what, struct cau_guid owner, const char *doing)
{
    const struct scenario *s = c->scenario;
    if (s->node_count == 1 || what->at < c->last_loss + s->detection + c->under_way) {
        return;
    }
    for (uint32_t n = 0; n < s->node_count; n++) {
        struct sim_node_truth truth;
        c->out[n] = n != what->node && is_out(c, n, owner);
        if (c->out[n]) {
            sim_world_node(world, n, &truth);
            c->out[n] = truth.standby == CAU_STANDBY_OURS;
        }
    }
    if (!sim_world_survives(world, what->node, c->out, c->copy)) {
        checker_violation(c, what->at, "S2: %s of %s although the cluster loses quorum by it",
                          doing, node_name(c, what->node));
    }
}

/* Nodes that had failed when the suspend was sent. The store may hold it back for a long time. */
static uint32_t failed_before(const struct sim_checker *c, const struct sim_event *what)
{
    uint32_t count = 0;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        const struct result_book *result = result_of(c, what->coordinator, n);
        count += result->failed && result->failed_at < what->sent_at;
    }
    return count;
}

/* Not back from a restart of this owner although the time for it is over. */
static bool is_lost(const struct sim_checker *c, const struct sim_world *world, uint32_t node,
                    const struct sim_event *what)
{
    const struct node_book *book = &c->nodes[node];
    bool inherited = result_of(c, what->coordinator, node)->overdue_at > book->restarted_at;
    if (!book->restarting || book->stack_stopped_at > book->restarted_at ||
        !(cau_guid_equal(book->restarted_by, what->owner) || inherited)) {
        return false;
    }
    cau_msec limit = policy_of(c, what->coordinator)->reboot_timeout_ms;
    /* A successor that finds the restart under way begins the wait anew [SPEC 4.7]. */
    sim_nsec started_at = c->coordinators[what->coordinator].started_at;
    bool anew = !inherited && started_at > book->restarted_at;
    sim_nsec since = anew ? c->held_at : book->restarted_at;
    struct sim_node_truth truth;
    sim_world_node(world, node, &truth);
    return since != SIM_NEVER && limit < (what->sent_at - since - c->under_way) / 1000000 &&
           !(truth.running && truth.startup_done);
}

/* Down, or back so lately that the coordinator cannot know: it is out, and in nobody's way. A
 * restart has its time. A node whose stack is stopped looks dead while it cannot be reached. */
static bool is_dead(const struct sim_checker *c, const struct sim_world *world, uint32_t node,
                    const struct sim_event *what)
{
    const struct node_book *book = &c->nodes[node];
    sim_nsec at = what->at;
    struct sim_node_truth truth;
    sim_world_node(world, node, &truth);
    bool cut_off = !sim_has_way(world, what->coordinator, node) ||
                   (c->last_obstacle >= book->stack_stopped_at &&
                    at < c->last_obstacle + NEXT_VIEW + checker_slack(c));
    if ((book->stack_stopped && c->last_accident < book->stack_stopped_at && !cut_off) ||
        (book->restarting && at + c->under_way - book->restarted_at <= c->reboot_timeout &&
         (book->up_at < book->restarted_at || c->last_accident < book->up_at))) {
        return false;
    }
    sim_nsec back_at = book->up_at > c->last_heal ? book->up_at : c->last_heal;
    return !truth.quorate || /* cut off, it may well be running */
           at < back_at + c->scenario->join + checker_slack(c);
}

/* Where both sides of a partition can have quorum, the other side counts as dead. */
static bool is_apart(const struct sim_checker *c, uint32_t node, uint32_t other)
{
    const struct scenario *s = c->scenario;
    return c->partitions > 0 && s->nodes[node].site != s->nodes[other].site && quorum_can_split(s);
}

static void check_lost(struct sim_checker *c, const struct sim_world *world,
                       const struct sim_event *what)
{
    uint32_t lost = 0;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        lost += is_lost(c, world, n, what);
    }
    if (lost > policy_of(c, what->coordinator)->max_lost_nodes) {
        checker_violation(c, what->at,
                          "S12: %s is started although %u nodes are not back from a restart",
                          node_name(c, what->node), lost);
    }
}

static void check_suspend(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *what)
{
    const struct scenario *s = c->scenario;
    struct coordinator_book *book = &c->coordinators[what->coordinator];
    uint32_t count = 0;
    for (uint32_t n = 0; n < s->node_count; n++) {
        if (n == what->node || !is_out(c, n, what->owner)) {
            continue;
        }
        count += !is_apart(c, n, what->node) && !is_dead(c, world, n, what);
        if ((s->nodes[n].conflict_groups & s->nodes[what->node].conflict_groups) != 0) {
            checker_violation(c, what->at, "S3: %s and %s are out of service at the same time",
                              node_name(c, n), node_name(c, what->node));
        }
    }
    if (!c->of_another && count + 1 > policy_of(c, what->coordinator)->max_parallel_nodes) {
        checker_violation(c, what->at, "S1: %u nodes are out of service at the same time",
                          count + 1);
    }
    uint32_t may_fail = policy_of(c, what->coordinator)->max_failed_nodes;
    if (!c->of_another && book->failed_count > may_fail && failed_before(c, what) > may_fail) {
        checker_violation(c, what->at, "S9: %s is started after %u nodes have failed",
                          node_name(c, what->node), book->failed_count);
    }
    if (!c->of_another) {
        check_lost(c, world, what);
    }
    c->nodes[what->node].suspended_by = what->owner;
    c->nodes[what->node].suspended_in = book->run;
    c->nodes[what->node].has_result = false;
    c->nodes[what->node].suspended = true;
    check_quorum(c, world, what, what->owner, "suspend");
}

/* Nobody is restarted by a run while it is in service. */
static void check_drained(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *what, const char *doing)
{
    struct sim_node_truth truth;
    sim_world_node(world, what->node, &truth);
    if (truth.standby == CAU_STANDBY_NO) {
        checker_violation(c, what->at, "S2: %s of %s, which is still in service", doing,
                          node_name(c, what->node));
    }
}

static void check_epoch(struct sim_checker *c, const struct sim_event *what, const char *on)
{
    if (what->epoch < c->epoch ||
        (what->epoch == c->epoch && !cau_guid_equal(what->owner, c->owner))) {
        checker_violation(c, what->at, "S8: epoch %llu acts on %s after epoch %llu",
                          (unsigned long long)what->epoch, on, (unsigned long long)c->epoch);
    }
    c->epoch = what->epoch;
    c->owner = what->owner;
}

static void check_level(struct sim_checker *c, const struct sim_world *world,
                        const struct sim_event *what)
{
    (void)world;
    check_epoch(c, what, "the cluster's feature level");
}

static void check_accepted(struct sim_checker *c, const struct sim_world *world,
                           const struct sim_event *what)
{
    bool irreversible = what->code == CAU_ACT_SUSPEND || what->code == CAU_ACT_INSTALL ||
                        what->code == CAU_ACT_RESTART;
    if (what->code == CAU_ACT_LOCK_WRITE && what->epoch > c->coordinators[c->run.holder].epoch) {
        c->held_at = SIM_NEVER; /* a rival's claim, even one that no majority has */
    }
    if (!irreversible) {
        return;
    }
    check_epoch(c, what, node_name(c, what->node));
    if (what->code == CAU_ACT_RESTART) {
        c->nodes[what->node].restarted_by = what->owner;
        c->nodes[what->node].doubtful = c->turns[what->node].unheard;
    }
    struct sim_node_truth truth;
    sim_world_node(world, what->node, &truth);
    if (!truth.clean && what->at >= c->last_loss + c->scenario->detection + c->under_way) {
        checker_violation(c, what->at, "S4: %s on %s, which is unclean",
                          cau_word(&cau_words_action, what->code), node_name(c, what->node));
    }
}

/* No restart by a run locks the node itself out, if it is back in time and nothing else was lost
 * meanwhile that had let old nodes join. */
static void check_shut_out(struct sim_checker *c, const struct sim_world *world,
                           const struct sim_event *what)
{
    (void)world;
    struct node_book *book = &c->nodes[what->node];
    bool in_time = what->at - book->restarted_at <= c->reboot_timeout;
    sim_nsec known_at = c->last_accident + checker_slack(c);
    bool by_stack_stop = !book->install_failed && book->stack_stopped_at > book->up_at &&
                         known_at < book->stack_stopped_at;
    bool by_restart = book->restarting && book->stack_stopped_at < book->restarted_at && in_time &&
                      known_at < book->restarted_at && !book->doubtful;
    if (by_stack_stop || by_restart) {
        checker_violation(c, what->at,
                          "S11: %s restarted with an old feature set and cannot rejoin",
                          node_name(c, what->node));
    }
    book->restarting = false;
}

static void on_stack_stopped(struct sim_checker *c, const struct sim_world *world,
                             const struct sim_event *what)
{
    c->nodes[what->node].stack_stopped = true;
    c->nodes[what->node].install_failed = false;
    c->nodes[what->node].stack_stopped_at = what->at;
    check_drained(c, world, what, "stack stop");
    check_quorum(c, world, what, what->owner, "stack stop");
    check_margin(c, world, what, "stack stop");
}

static void on_stack_started(struct sim_checker *c, const struct sim_world *world,
                             const struct sim_event *what)
{
    (void)world;
    c->nodes[what->node].stack_stopped = false;
    c->nodes[what->node].stack_started_at = what->at;
    c->nodes[what->node].install_failed |= what->code != CAU_RC_OK;
}

static void check_stack(struct sim_checker *c, const struct sim_world *world, uint32_t node)
{
    if (!c->of_another && c->nodes[node].stack_stopped && sim_world_disturbing(world, node) == 0) {
        checker_violation(c, sim_world_now(world), "L4: %s is left with its cluster stack stopped",
                          node_name(c, node));
    }
}

static void on_resumed(struct sim_checker *c, const struct sim_world *world,
                       const struct sim_event *what)
{
    if (sim_world_disturbing(world, what->node) > 0) {
        checker_violation(c, what->at, "S5: %s returns to service while its installer is running",
                          node_name(c, what->node));
    }
    check_stack(c, world, what->node);
    c->nodes[what->node].suspended_by = (struct cau_guid){0, 0};
    c->nodes[what->node].suspended = false;
}

static void on_restarting(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *what)
{
    c->nodes[what->node].restarting = true;
    c->nodes[what->node].restarted_at = what->at;
    check_drained(c, world, what, "restart");
    check_quorum(c, world, what, c->nodes[what->node].restarted_by, "restart");
    check_margin(c, world, what, "restart");
}

static void on_installing(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *what)
{
    struct node_book *book = &c->nodes[what->node];
    book->installing_at = book->installing_at > c->run.began_at ? book->installing_at : what->at;
    if (sim_world_disturbing(world, what->node) > 1) {
        checker_violation(c, what->at, "S5: two disruptive operations on %s at the same time",
                          node_name(c, what->node));
    }
}

static void on_installed(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *what)
{
    (void)world;
    c->nodes[what->node].installed_at = what->at;
    c->nodes[what->node].installed_by = what->coordinator;
    c->nodes[what->node].install_failed |= what->code != CAU_UPDATE_SUCCEEDED;
}

static void on_up(struct sim_checker *c, const struct sim_world *world,
                  const struct sim_event *what)
{
    (void)world;
    c->nodes[what->node].up_at = what->at;
}

static void on_lock_changed(struct sim_checker *c, const struct sim_world *world,
                            const struct sim_event *what)
{
    struct cau_lock lock;
    if (what->code != CAU_LOCK_HELD) {
        c->held_at = SIM_NEVER;
    }
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
        struct coordinator_book *book = &c->coordinators[i];
        if (book->mapped && cau_guid_equal(book->orchestrator, what->owner) &&
            sim_world_lock(world, &lock)) {
            /* By its stamp: a write shows again when quorum returns, however old it is. */
            book->written_at = checker_time(c, i, lock.stamp);
            if (c->held_at == SIM_NEVER && what->code == CAU_LOCK_HELD && book->works &&
                i == c->run.holder && book->epoch == what->epoch &&
                book->written_at > what->at - c->under_way) {
                c->held_at = what->at; /* a rival's claim has come to nothing */
            }
        }
    }
}

static void on_coordinator(struct sim_checker *c, const struct sim_world *world,
                           const struct sim_event *what)
{
    for (uint32_t n = 0; what->kind != SIM_COORDINATOR_STARTED && n < c->scenario->node_count;
         n++) {
        check_stack(c, world, n);
    }
    c->coordinators[what->coordinator].works = what->kind == SIM_COORDINATOR_STARTED;
    c->alive += what->kind == SIM_COORDINATOR_STARTED ? 1u : UINT32_MAX;
    c->saw_two |= c->alive > 1;
    const struct scenario_coordinator *who = &c->scenario->coordinators[what->coordinator];
    if (what->kind == SIM_COORDINATOR_STARTED && who->resumes) { /* it has read the journal */
        struct coordinator_book *book = &c->coordinators[what->coordinator];
        struct window_book windows = book->windows;
        *book = c->coordinators[who->predecessor];
        book->windows = windows;
        book->works = true;
        book->started_at = what->at;
        c->run.holder = c->run.holder == who->predecessor ? what->coordinator : c->run.holder;
        c->held_at = SIM_NEVER;
        for (uint32_t n = 0; n < c->scenario->node_count; n++) {
            *result_of(c, what->coordinator, n) = *result_of(c, who->predecessor, n);
            result_of(c, what->coordinator, n)->storage.since = CAU_NEVER;
        }
    }
}

static void on_loss(struct sim_checker *c, const struct sim_world *world,
                    const struct sim_event *what)
{
    (void)world;
    c->last_loss = what->at;
}

static void on_accident(struct sim_checker *c, const struct sim_world *world,
                        const struct sim_event *what)
{
    on_loss(c, world, what);
    c->last_accident = what->at;
}

static void on_node_lost(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *what)
{
    on_accident(c, world, what);
    c->nodes[what->node].restarting = c->nodes[what->node].stack_stopped = false;
    c->nodes[what->node].lost_at = what->at;
    struct sim_best best;
    sim_world_best(world, &best);
    /* Perhaps no member stays up from one view to the next, which counts as a loss [SPEC 3.3]. */
    c->quorum_was_lost |= !best.quorate || best.members <= 1 + (what->kind == SIM_SWITCHED_OFF);
}

static void on_way(struct sim_checker *c, const struct sim_world *world,
                   const struct sim_event *what)
{
    bool of_nodes = what->kind != SIM_COORDINATOR_CUT && what->kind != SIM_COORDINATOR_UNCUT;
    bool cut = what->kind == SIM_PARTITIONED || what->kind == SIM_ISOLATED ||
               what->kind == SIM_COORDINATOR_CUT;
    c->obstacles += cut ? 1u : UINT32_MAX;
    c->split_at = of_nodes && cut && c->splits == 0 ? what->at : c->split_at;
    c->splits += !of_nodes ? 0 : cut ? 1u : UINT32_MAX;
    c->partitions += what->kind == SIM_PARTITIONED;
    c->partitions -= what->kind == SIM_HEALED;
    c->last_obstacle = what->at;
    if (of_nodes && cut) {
        on_accident(c, world, what);
    } else if (of_nodes) {
        c->last_heal = what->at;
    }
}

static void on_quorum(struct sim_checker *c, const struct sim_world *world,
                      const struct sim_event *what)
{
    if (what->kind == SIM_QUORUM_BACK) {
        struct cau_lock lock;
        if (sim_world_lock(world, &lock) && lock.phase == CAU_LOCK_FREE) {
            c->held_at = SIM_NEVER; /* freed just as quorum went: that shows only now */
        }
        checker_report_outage(c, world, what);
        c->last_heal = what->at;
    }
    c->quorum_lost_at = what->kind == SIM_QUORUM_LOST ? what->at : SIM_NEVER;
    c->quorum_was_lost = true;
}

static void on_slowed(struct sim_checker *c, const struct sim_world *world,
                      const struct sim_event *what)
{
    sim_nsec more = MESSAGES * sim_world_scenario(world)->faults[what->value].delay;
    c->slowed_by += what->kind == SIM_SLOWED ? more : -more;
    if (c->under_way < UNDER_WAY + c->slowed_by) { /* for good: slow messages may be under way */
        c->under_way = UNDER_WAY + c->slowed_by;
    }
}

/* What is looked at; the rest of what happens breaks nothing. */
static void (*const checks[SIM_EVENTS])(struct sim_checker *, const struct sim_world *,
                                        const struct sim_event *) = {
    [SIM_SUSPENDED] = check_suspend,
    [SIM_RESUMED] = on_resumed,
    [SIM_RESTARTING] = on_restarting,
    [SIM_STACK_STOPPED] = on_stack_stopped,
    [SIM_STACK_STARTED] = on_stack_started,
    [SIM_ACCEPTED] = check_accepted,
    [SIM_INSTALLING] = on_installing,
    [SIM_INSTALLED] = on_installed,
    [SIM_UP] = on_up,
    [SIM_LEVEL_RAISED] = check_level,
    [SIM_LOCK_CHANGED] = on_lock_changed,
    [SIM_SHUT_OUT] = check_shut_out,
    [SIM_COORDINATOR_STARTED] = on_coordinator,
    [SIM_COORDINATOR_ENDED] = on_coordinator,
    [SIM_COORDINATOR_DIED] = on_coordinator,
    [SIM_CRASHED] = on_node_lost,
    [SIM_HUNG] = on_node_lost,
    [SIM_FENCED] = on_node_lost,
    [SIM_SWITCHED_OFF] = on_node_lost,
    [SIM_PARTITIONED] = on_way,
    [SIM_ISOLATED] = on_way,
    [SIM_HEALED] = on_way,
    [SIM_UNISOLATED] = on_way,
    [SIM_COORDINATOR_CUT] = on_way,
    [SIM_COORDINATOR_UNCUT] = on_way,
    [SIM_QUORUM_LOST] = on_quorum,
    [SIM_QUORUM_BACK] = on_quorum,
    [SIM_SLOWED] = on_slowed,
    [SIM_UNSLOWED] = on_slowed,
    [SIM_WITNESS_LOST] = on_loss,
    [SIM_MEMBERSHIP] = on_loss,
};

void checker_nodes_event(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *what)
{
    if (checks[what->kind] != NULL) {
        checks[what->kind](c, world, what);
    }
}

/* A run that goes on under another coordinator keeps what it knew, as far as that had been
 * written down: what a coordinator decides while it is cut off, or in its last moment, nobody can
 * know. */
static void take_run(struct sim_checker *c, uint32_t coordinator, const struct cau_record *record)
{
    struct coordinator_book *book = &c->coordinators[coordinator];
    struct cau_guid run = record->run;
    book->orchestrator = record->orchestrator;
    book->mapped = true;
    book->run = run;
    book->epoch = record->epoch;
    c->held_at = c->now;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) { /* waits begin anew [SPEC 4.7] */
        result_of(c, coordinator, n)->storage = (struct storage_wait){CAU_NEVER, 0};
    }
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
        const struct coordinator_book *other = &c->coordinators[i];
        if (other == book || !other->mapped || !cau_guid_equal(other->run, run)) {
            continue;
        }
        /* Both sides of a split may have quorum, and a store of their own. */
        bool apart = c->splits > 0 && c->split_at < other->written_at;
        sim_nsec written = (apart ? c->split_at : other->written_at) - c->under_way;
        book->stopped_at = other->stopped_at < written ? other->stopped_at : book->stopped_at;
        book->outage_at = other->outage_at < written ? other->outage_at : book->outage_at;
        for (uint32_t n = 0; n < c->scenario->node_count; n++) {
            const struct result_book *theirs = result_of(c, i, n);
            struct result_book *ours = result_of(c, coordinator, n);
            bool known = theirs->failed && theirs->failed_at < written;
            book->failed_count += known && !ours->failed;
            ours->failed |= known;
            if (theirs->overdue_at < written && theirs->overdue_at > ours->overdue_at) {
                ours->overdue_at = theirs->overdue_at;
            }
        }
    }
}

static void take_result(struct sim_checker *c, uint32_t coordinator,
                        const struct cau_record *record)
{
    struct result_book *result = result_of(c, coordinator, record->node);
    bool failed =
        record->status == CAU_STATUS_FAILED || record->status == CAU_STATUS_PARTIALLY_FAILED;
    if (record->why == CAU_WHY_LOCK_LOST) {
        failed = false; /* the run goes on under another coordinator, or was recovered */
    }
    c->nodes[record->node].has_result = true;
    result->count++;
    result->left_suspended = record->left_suspended;
    if (failed && !result->failed) {
        result->failed = true;
        result->failed_at = c->now;
        c->coordinators[coordinator].failed_count++;
    }
    if (!c->of_another && record->attempt > 1 + policy_of(c, coordinator)->max_retries_per_node) {
        checker_violation(c, c->now, "S10: %s had %u attempts", node_name(c, record->node),
                          record->attempt);
    }
}

/* Suspends that storage refuses are repeated for one time in all; an attempt may end in a pause. */
static void take_status(struct sim_checker *c, uint32_t coordinator,
                        const struct cau_record *record)
{
    const cau_msec pause = 30000, slack = (2 + record->attempt) * pause + c->under_way / 1000000;
    struct storage_wait *wait = &result_of(c, coordinator, record->node)->storage;
    if (record->transient && record->why == CAU_WHY_REBOOT_TIMEOUT) {
        result_of(c, coordinator, record->node)->overdue_at = c->now;
    }
    if (record->transient || record->why == CAU_WHY_WARN_AFTER) {
        return;
    }
    if (wait->since != CAU_NEVER) {
        /* After the pause it may have been a fault that kept the coordinator from asking again. */
        cau_msec length = record->at - wait->since;
        bool calm = checker_calm_since(c) < c->now - length * 1000000 - checker_slack(c);
        wait->in_all += calm ? length : cau_msec_min(length, pause);
    }
    bool waits = record->state == CAU_NODE_SUSPENDING && record->why == CAU_WHY_STORAGE_DEGRADED;
    wait->since = waits ? record->at : CAU_NEVER;
    if (!c->of_another && wait->in_all > slack &&
        wait->in_all - slack > policy_of(c, coordinator)->suspend_timeout_ms) {
        checker_violation(c, c->now, "S13: storage held up suspends of %s for %lld s",
                          node_name(c, record->node), (long long)(wait->in_all / 1000));
    }
}

void checker_nodes_record(struct sim_checker *c, uint32_t coordinator,
                          const struct cau_record *record)
{
    struct coordinator_book *book = &c->coordinators[coordinator];
    if (record->type == CAU_REC_ACTIVITY_ID_MAP) {
        take_run(c, coordinator, record);
    } else if (record->type == CAU_REC_NODE_RESULT) {
        take_result(c, coordinator, record);
    } else if (record->type == CAU_REC_NODE_STATUS) {
        take_status(c, coordinator, record);
        /* decided; the record waits for a late resume */
        c->nodes[record->node].has_result |= record->state >= CAU_NODE_EXCLUDED;
    } else if (record->type == CAU_REC_CLUSTER_RESULT) {
        book->cluster_results++;
    }
}
