/* See faults.h. A fault is drawn by the traits of its kind, so a new kind needs no line here. */
#include "tests/swarm/faults.h"

#include "core/driver/turn.h"

#include <stdio.h>
#include <string.h>

#define MS     INT64_C(1000000)
#define SECOND (1000 * MS)
#define MINUTE (60 * SECOND)

static sim_nsec up_to(struct dice *dice, sim_nsec most)
{
    return (sim_nsec)(roll(dice) % (uint64_t)most) / MS * MS + MS;
}

/* From less than failure detection to more than the lock's expiry. */
static sim_nsec draw_length(struct dice *dice)
{
    static const sim_nsec scales[] = {3 * SECOND, 30 * SECOND, 3 * MINUTE,  3 * MINUTE,
                                      8 * MINUTE, 40 * MINUTE, 150 * MINUTE};
    return up_to(dice, scales[roll(dice) % (sizeof scales / sizeof scales[0])]);
}

/* Mostly after the fault before it, and often soon after. */
static uint32_t draw_moment(const struct moments *moments, sim_nsec after, struct dice *dice)
{
    uint32_t first = 0, last = moments->count - 1;
    while (first < last && moments->list[first].at < after) {
        first++;
    }
    if (after > 0 && first + 12 < last && chance(dice, 45)) {
        last = first + 12;
    }
    return between(dice, chance(dice, 90) ? first : 0, last);
}

/* Just after the moment, while the messages that lead to it are under way, or before the next. */
static sim_nsec draw_time(const struct moments *moments, uint32_t index, struct dice *dice)
{
    sim_nsec at = moments->list[index].at;
    sim_nsec next = index + 1 < moments->count ? moments->list[index + 1].at : at + SECOND;
    switch (between(dice, 0, 5)) {
    case 0:
        return at > 0 ? at - 1 : 0;
    case 1:
        return at > 3 * SECOND ? at - up_to(dice, chance(dice, 50) ? 100 * MS : 3 * SECOND) : at;
    case 2:
    case 3:
        return at + up_to(dice, next - at);
    default:
        return at + 1;
    }
}

bool placement_is_possible(const struct scenario *cluster, uint32_t kind)
{
    if (kind >= SCENARIO_FAULT_KINDS) {
        return true;
    }
    if (kind == FAULT_WITNESS_LOST) {
        return cluster->quorum.device != CAU_QUORUM_DEVICE_NONE;
    }
    return (scenario_fault_traits[kind] & (HITS_SIDE | HITS_PAIR)) == 0 || cluster->site_count > 1;
}

/* Leaves out the kinds that affect services: see draw_service_fault.
 */
static uint32_t draw_other_kind(struct dice *dice)
{
    uint32_t skipped = SCENARIO_FAULT_KINDS - FAULT_FAILED_MONITOR;
    uint32_t kind = between(dice, 0, PLACED_KINDS - skipped - 1);
    return kind < FAULT_FAILED_MONITOR ? kind : kind + skipped;
}

/* Those that most often meet a rule of the core get a larger share. */
static uint32_t draw_kind(const struct scenario *cluster, struct dice *dice)
{
    static const uint32_t frequent[] = {FAULT_COORDINATOR_DEATH,
                                        FAULT_COORDINATOR_DEATH,
                                        FAULT_COORDINATOR_DEATH,
                                        FAULT_CRASH,
                                        FAULT_CRASH,
                                        PLACED_STOP};
    uint32_t kind;
    do {
        kind = chance(dice, 35) ? frequent[roll(dice) % (sizeof frequent / sizeof frequent[0])]
                                : draw_other_kind(dice);
    } while (!placement_is_possible(cluster, kind));
    return kind;
}

/* The node of the latest moment up to `index` that is about one, and not about `but`. */
static uint32_t latest_node(const struct moments *moments, uint32_t index, uint32_t but)
{
    for (uint32_t i = index + 1; i-- > 0;) {
        if (moments->list[i].node != CAU_NO_NODE && moments->list[i].node != but) {
            return moments->list[i].node;
        }
    }
    return CAU_NO_NODE;
}

/* The node that the run is at, or any other; sometimes with its site, or with the node that the run
 * was at before. */
static void draw_nodes(struct placed *p, const struct scenario *cluster,
                       const struct moments *moments, uint32_t index, struct dice *dice)
{
    bool site = chance(dice, 12);
    uint32_t node = latest_node(moments, index, CAU_NO_NODE);
    uint32_t second = chance(dice, 12) ? latest_node(moments, index, node) : CAU_NO_NODE;
    if (node == CAU_NO_NODE || chance(dice, 45)) {
        node = between(dice, 0, cluster->node_count - 1);
    }
    for (uint32_t n = 0; n < cluster->node_count; n++) {
        if (n == node || n == second ||
            (site && cluster->nodes[n].site == cluster->nodes[node].site)) {
            p->nodes[p->node_count++] = n;
        }
    }
}

uint8_t placement_draw_successor(uint32_t kind, struct dice *dice)
{
    if (kind == PLACED_RIVAL) {
        return (uint8_t)between(dice, SUCCESSOR_AT_ONCE, SUCCESSOR_RECOVERY);
    }
    if (kind != FAULT_COORDINATOR_DEATH) {
        return SUCCESSOR_NONE;
    }
    return (uint8_t)(chance(dice, 80) ? between(dice, SUCCESSOR_JOURNAL, SUCCESSOR_AFTER_EXPIRY)
                                      : between(dice, SUCCESSOR_NONE, SUCCESSOR_RECOVERY));
}

static bool has_follower(const struct scenario *cluster, uint32_t service)
{
    bool has_primary = false, any_follows = false;
    for (uint32_t i = 0; i < cluster->role_count; i++) {
        has_primary |= cluster->roles[i].service == service && cluster->roles[i].promoted;
        any_follows |= cluster->roles[i].with_promoted;
    }
    return has_primary && any_follows;
}

void placement_keep_database(struct placed *p, const struct scenario *cluster)
{
    if ((p->kind == FAULT_ADD_RESOURCE || p->kind == FAULT_DELETE_RESOURCE) &&
        has_follower(cluster, p->service)) {
        p->kind = FAULT_BAN;
    }
}

/* Turns some faults into one that affects a service, mostly one on the fault's node. The dice are a
 * copy, so that the other faults of a seed do not depend on this. */
static void draw_service_fault(struct placed *p, const struct scenario *cluster,
                               const struct placed *previous, struct dice dice)
{
    static const uint32_t kinds[] = {FAULT_FAILED_MONITOR,
                                     FAULT_FAILED_MONITOR,
                                     FAULT_FAILED_MONITOR,
                                     FAULT_FAILED_MONITOR,
                                     FAULT_BAN,
                                     FAULT_BAN,
                                     FAULT_ADD_RESOURCE,
                                     FAULT_DELETE_RESOURCE};
    bool follows_failure = previous != NULL && previous->kind == FAULT_FAILED_MONITOR;
    dice.state = ~dice.state;
    if (cluster->role_count > 0 && chance(&dice, follows_failure ? 40 : 12)) {
        p->kind = kinds[roll(&dice) % (sizeof kinds / sizeof kinds[0])];
    }
    for (unsigned tries = 0; tries < 3 && cluster->role_count > 0; tries++) {
        const struct scenario_role *role = &cluster->roles[roll(&dice) % cluster->role_count];
        p->service = role->service;
        if (role->node == p->nodes[0]) {
            break;
        }
    }
    if (follows_failure && chance(&dice, 60)) {
        p->service = previous->service;
    }
    placement_keep_database(p, cluster);
}

/* Turns some faults into failing migrations, in clusters that have any. The dice are a copy. */
static void draw_migration_fault(struct placed *p, const struct scenario *cluster, struct dice dice)
{
    dice.state ^= UINT64_C(0x6d696772617465);
    for (uint32_t i = 0; i < cluster->role_count; i++) {
        if (cluster->roles[i].migrate > 0 && chance(&dice, 10)) {
            p->kind = FAULT_FAILED_MIGRATION;
            p->lasts = chance(&dice, 60) ? SIM_NEVER : p->lasts;
            if (p->node_count == 1 && chance(&dice, 60)) {
                p->nodes[0] = cluster->roles[i].node;
            }
            return;
        }
    }
}

bool placement_has_replicas(const struct scenario *cluster)
{
    for (uint32_t i = 0; i < cluster->service_count; i++) {
        if (cluster->services[i].promotable) {
            return true;
        }
    }
    return false;
}

/* Turns some faults into a failing operation, and lets some crashes take the power of the
 * site's fence devices. The dice are a copy. */
static void draw_recovery_fault(struct placed *p, const struct scenario *cluster, struct dice dice)
{
    dice.state ^= UINT64_C(0x73746f70);
    if (cluster->role_count > 0 && chance(&dice, 8)) {
        p->kind = chance(&dice, 65) ? FAULT_FAILED_STOP : FAULT_FAILED_START;
        p->any_service = chance(&dice, 40);
    } else if (placement_has_replicas(cluster) && chance(&dice, 15)) {
        p->kind = chance(&dice, 50) ? FAULT_FAILED_PROMOTION : FAULT_FAILED_DEMOTION;
        p->any_service = true;
    }
    p->with_site = p->kind == FAULT_CRASH && chance(&dice, p->node_count > 1 ? 70 : 15);
}

/* Turns some faults that only hinder an installation into lag, on the node of a replica. The dice
 * are a copy. */
static void draw_lag_fault(struct placed *p, const struct scenario *cluster, struct dice dice)
{
    bool may_turn = p->kind == FAULT_DISK_FULL || p->kind == FAULT_REPOSITORY_BROKEN;
    dice.state ^= UINT64_C(0x6c6167);
    for (uint32_t i = 0; may_turn && i < cluster->role_count; i++) {
        if (scenario_role_replicates(&cluster->roles[i]) && chance(&dice, 35)) {
            p->kind = FAULT_REPLICATION_LAG;
            p->service = cluster->roles[i].service;
            p->nodes[0] = p->node_count == 1 ? cluster->roles[i].node : p->nodes[0];
            return;
        }
    }
}

/* Turns some faults that only hinder an installation into an inhibitor. The dice are a copy. */
static void draw_inhibitor(struct placed *p, struct dice dice)
{
    bool may_turn = p->kind == FAULT_DISK_FULL || p->kind == FAULT_REPOSITORY_BROKEN;
    dice.state ^= UINT64_C(0x696e6869626974);
    if (may_turn && chance(&dice, 25)) {
        p->kind = FAULT_INHIBITOR;
    }
}

void placement_add(struct placement *placement, const struct scenario *cluster,
                   const struct moments *moments, struct dice *dice)
{
    struct placed *p = &placement->list[placement->count];
    uint32_t index = draw_moment(moments, placement->count > 0 ? p[-1].at : 0, dice);
    placement->count++;
    *p = (struct placed){.at = draw_time(moments, index, dice), .part = CAU_TURN_WHOLE};
    p->kind = draw_kind(cluster, dice);
    p->lasts = draw_length(dice);
    if (p->kind != PLACED_PAUSE && chance(dice, 25)) {
        p->lasts = SIM_NEVER;
    }
    if (placement->count > 1 && chance(dice, 15)) { /* a common cause: the same fault again */
        p->kind = p[-1].kind;
        p->lasts = p[-1].lasts;
    }
    p->delay = p->kind == FAULT_SLOW_LINK ? up_to(dice, 400 * MS) : draw_length(dice);
    p->sites[0] = between(dice, 0, cluster->site_count - 1);
    p->sites[1] = (p->sites[0] + 1) % cluster->site_count;
    draw_nodes(p, cluster, moments, index, dice);
    draw_service_fault(p, cluster, placement->count > 1 ? &p[-1] : NULL, *dice);
    draw_migration_fault(p, cluster, *dice);
    draw_recovery_fault(p, cluster, *dice);
    draw_lag_fault(p, cluster, *dice);
    draw_inhibitor(p, *dice);
    if (p->kind < SCENARIO_FAULT_KINDS && !scenario_allows_fault(cluster, p->kind)) {
        p->kind = chance(dice, 50) ? FAULT_REPLICATION_LAG : FAULT_ISOLATE;
    }
    if (p->kind == FAULT_COORDINATOR_DEATH && chance(dice, 40)) {
        p->part = (uint8_t)between(dice, 0, CAU_TURN_WHOLE - 1);
    }
    p->successor = placement_draw_successor(p->kind, dice);
    p->skew = chance(dice, 15) ? up_to(dice, 50 * SECOND) - 25 * SECOND : 0;
    p->repeats = p->kind == FAULT_CRASH && p->lasts != SIM_NEVER && chance(dice, 5);
    if (p->kind < SCENARIO_FAULT_KINDS && p->kind != FAULT_COORDINATOR_DEATH && !p->repeats) {
        struct dice spare = *dice; /* the faults that follow do not depend on this draw */
        p->per =
            (uint8_t)(chance(&spare, 8) ? between(&spare, PER_RESTART, PER_DRAIN) : PER_NOTHING);
    }
}

static const struct scenario_when no_trigger = {.at = SIM_NEVER, .node = CAU_NO_NODE};

static void add_request(struct scenario *s, sim_nsec at, enum cau_request_kind kind)
{
    s->requests[s->request_count++] =
        (struct scenario_request){.at = at, .when = no_trigger, .kind = (uint8_t)kind};
}

static void add_fault(struct scenario *s, struct placed *p, uint32_t coordinator)
{
    uint32_t traits = scenario_fault_traits[p->kind];
    struct scenario_fault *f = &s->faults[s->fault_count++];
    *f = (struct scenario_fault){
        .kind = (enum scenario_fault_kind)p->kind,
        .when = no_trigger,
        .nodes = p->nodes,
        .node_count = (traits & HITS_NODE) != 0 ? p->node_count : 0,
        .sites = p->sites,
        .site_count = (traits & HITS_PAIR) != 0 ? 2 : (traits & HITS_SIDE) != 0,
        .services = traits & (WITH_SERVICES | WITH_ANY_SERVICES) ? &p->service : NULL,
        .service_count = (traits & (WITH_SERVICES | WITH_ANY_SERVICES)) != 0 && !p->any_service,
        .coordinator = (traits & HITS_COORDINATOR) != 0 ? coordinator : 0,
        .with_site = p->with_site,
        .fails_after = traits & WITH_TIMEOUT && p->lasts < MINUTE ? p->lasts : SIM_NEVER,
        .part = p->part,
        .part_given = p->part != CAU_TURN_WHOLE,
        .repair = {.law = LAW_FIXED, .a = (traits & UNTIL_REPAIR) != 0 ? p->lasts : SIM_NEVER},
        .delay = (traits & WITH_DELAY) != 0 ? p->delay : 0,
        .lasts = {.law = LAW_FIXED, .a = (traits & UNTIL_LASTS) != 0 ? p->lasts : SIM_NEVER}};
    if (p->per != PER_NOTHING) {
        f->when.repeats = true;
        f->when.per = p->per;
        f->when.probability = 0.5;
        f->node_count = f->node_count > 1 ? f->node_count : 0; /* else the node concerned */
    } else if (p->repeats) {
        f->when.repeats = true;
        f->when.every = (struct scenario_dist){.law = LAW_EXPONENTIAL, .a = 45 * MINUTE};
    } else {
        f->when.at = p->at;
    }
}

static char *name_of(uint32_t coordinator)
{
    static char names[SWARM_COORDINATORS_MAX][12];
    snprintf(names[coordinator], sizeof *names, "c%u", coordinator + 1);
    return names[coordinator];
}

static struct scenario_coordinator *add_coordinator(struct scenario *s, const struct placed *p,
                                                    sim_nsec start)
{
    struct scenario_coordinator *c = &s->coordinators[s->coordinator_count];
    *c = (struct scenario_coordinator){.name = name_of(s->coordinator_count++),
                                       .node = CAU_NO_NODE,
                                       .site = p->sites[0],
                                       .start = start,
                                       .when = no_trigger,
                                       .predecessor = CAU_NO_NODE,
                                       .undoes = CAU_NO_NODE,
                                       .clock_skew = p->skew,
                                       .options = s->options};
    return c;
}

/* A journal has one writer, so it is resumed once. */
static bool is_resumed(const struct scenario *s, uint32_t coordinator)
{
    for (uint32_t i = 0; i < s->coordinator_count; i++) {
        if (s->coordinators[i].resumes && s->coordinators[i].predecessor == coordinator) {
            return true;
        }
    }
    return false;
}

/* Returns the coordinator that later faults hit. */
static uint32_t add_successor(struct scenario *s, const struct placed *p, uint32_t before)
{
    sim_nsec start = p->at + (p->kind == PLACED_RIVAL ? 0 : p->delay);
    const struct scenario_coordinator *old = &s->coordinators[before];
    if (p->successor == SUCCESSOR_NONE) {
        return before;
    }
    struct scenario_coordinator *c = add_coordinator(s, p, start);
    c->options = old->options;
    /* It starts even if an automatic rollback has never begun, so it is a person's. */
    c->options.policy.auto_rollback &= !c->options.policy.rollback;
    if (p->successor == SUCCESSOR_JOURNAL && old->node == CAU_NO_NODE && old->start < p->at &&
        !is_resumed(s, before)) {
        c->resumes = true;
        c->predecessor = before;
        c->site = old->site;
        c->clock_skew = old->clock_skew;
        c->takeover = old->takeover;
    } else if (p->successor == SUCCESSOR_AFTER_EXPIRY) {
        c->takeover = CAU_TAKEOVER_EXPIRED;
    } else if (p->successor == SUCCESSOR_RECOVERY) {
        c->options = s->options;
        c->options.force_recovery = true;
        c->options.policy.clear_corrupt_reports = p->node_count == 1 && p->nodes[0] % 2 == 0;
        add_coordinator(s, p, start + MINUTE);
    } else if (p->successor != SUCCESSOR_NEW_RUN) {
        c->takeover = CAU_TAKEOVER_NOW;
    }
    return p->successor == SUCCESSOR_NEW_RUN && p->kind == PLACED_RIVAL ? before
                                                                        : s->coordinator_count - 1;
}

/* For the successors, as the reader of a scenario would. */
static void add_rollbacks(struct scenario *s)
{
    for (uint32_t i = 0; i < s->coordinator_count; i++) {
        if (scenario_lacks_rollback(s, i)) {
            s->coordinators[s->coordinator_count] = scenario_rollback_after(s, i);
            s->coordinators[s->coordinator_count].name = name_of(s->coordinator_count);
            s->coordinator_count++;
        }
    }
}

void placement_apply(struct placement *placement, const struct scenario *cluster,
                     struct disturbed *ret)
{
    struct scenario *s = &ret->scenario;
    uint32_t coordinator = 0;
    *s = *cluster;
    s->faults = ret->faults;
    s->requests = ret->requests;
    s->coordinators = memcpy(ret->coordinators, cluster->coordinators,
                             cluster->coordinator_count * sizeof *s->coordinators);
    for (uint32_t i = 0; s->options.policy.step && i <= s->node_count; i++) {
        add_request(s, 10 * MINUTE * (i + 1),
                    i < s->node_count ? CAU_REQUEST_RESUME : CAU_REQUEST_STOP);
    }
    for (uint32_t i = 0; i < placement->count; i++) {
        struct placed *p = &placement->list[i];
        for (uint32_t c = 1; c < cluster->coordinator_count; c++) { /* a later night's run */
            sim_nsec start = s->coordinators[c].start;
            if (start > MINUTE && start <= p->at && start > s->coordinators[coordinator].start) {
                coordinator = c;
            }
        }
        if (p->kind == PLACED_STOP) {
            add_request(s, p->at, CAU_REQUEST_STOP);
        } else if (p->kind == PLACED_PAUSE) {
            add_request(s, p->at, CAU_REQUEST_PAUSE);
            add_request(s, p->at + p->lasts, CAU_REQUEST_RESUME);
        } else if (p->kind == FAULT_COORDINATOR_DEATH && p->sites[0] % 2 == 0 &&
                   scenario_rollback_of(s, coordinator) != CAU_NO_NODE) {
            uint32_t rollback = scenario_rollback_of(s, coordinator);
            add_fault(s, p, rollback);
            add_successor(s, p, rollback);
            continue;
        } else if (p->kind != PLACED_RIVAL) {
            add_fault(s, p, coordinator);
        }
        coordinator = add_successor(s, p, coordinator);
    }
    add_rollbacks(s);
    if (strcmp(s->coordinators[0].name, SWARM_ROLE) == 0) { /* it leaves once the run rests */
        static struct placed death = {
            .kind = FAULT_COORDINATOR_DEATH, .at = SIM_NEVER, .part = CAU_TURN_WHOLE};
        add_fault(s, &death, 0);
        struct scenario_when *when = &s->faults[s->fault_count - 1].when;
        when->by_run_state = true;
        when->run_state = CAU_RUN_RESTING;
        when->after = MINUTE / 10;
    }
}
