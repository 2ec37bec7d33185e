/* What the services looked like just before a node was drained (the SPEC's note; a note is a timer
 * here), and the facts that come from comparing that with the present.
 *
 * Most services have one instance, and a bit for each node says all. The others have a row of
 * counts. */
#include "core/caucus.h"
#include "sim/world/truth.h"

static uint64_t *services_of(const struct sim_world *w, uint32_t node)
{
    return noted_services(w) + node * SIM_SET_WORDS(w->scenario->service_count);
}

static uint64_t *nodes_of(const struct sim_world *w, uint32_t service)
{
    return noted_nodes(w) + service * SIM_SET_WORDS(w->scenario->node_count);
}

bool sim_baseline_has_counts(const struct scenario_service *service)
{
    return service->role_count > 1 || service->promotable;
}

static struct instances *counts_of(const struct sim_world *w, uint32_t service, uint32_t node)
{
    return &noted_counts(w)[(size_t)services(w)[service].row * w->scenario->node_count + node];
}

static uint64_t *hosts_of(const struct sim_world *w, uint32_t service, uint32_t node)
{
    size_t all = w->scenario->node_count;

    return noted_hosts(w) + (services(w)[service].row * all + node) * SIM_SET_WORDS(all);
}

static struct instances noted(const struct sim_world *w, uint32_t service, uint32_t node)
{
    return services(w)[service].row == NONE ? (struct instances){.running = 1}
                                            : *counts_of(w, service, node);
}

void sim_baseline_init(struct sim_world *w)
{
    for (uint32_t i = 0; i < w->scenario->service_count; i++) {
        services(w)[i].row =
            sim_baseline_has_counts(&w->scenario->services[i]) ? w->counted_services++ : NONE;
        sim_set_add(compared(w), i);
    }
}

void sim_baseline_touch(struct sim_world *w, uint32_t service)
{
    const uint64_t *set = nodes_of(w, service);
    uint32_t all = w->scenario->node_count;

    if (services(w)[service].row != NONE || services(w)[service].now.running == 0) {
        sim_set_add(compared(w), service);
    } else {
        sim_set_drop(compared(w), service);
    }
    for (uint32_t n = 0; services(w)[service].noted > 0 && (n = sim_set_next(set, all, n)) < all;
         n++) {
        sim_touch(w, n);
    }
}

/* ---- writing and removing ---- */

static void forget(struct sim_world *w, uint32_t node)
{
    uint64_t *set = services_of(w, node);
    uint32_t all = w->scenario->service_count;

    if (nodes(w)[node].noted_at == 0) {
        return;
    }
    for (uint32_t i = 0; (i = sim_set_next(set, all, i)) < all; i++) {
        sim_set_drop(nodes_of(w, i), node);
        services(w)[i].noted--;
    }
    sim_set_clear(set, all);
    nodes(w)[node].noted_at = 0;
    nodes(w)[node].monitored = NONE;
    sim_touch(w, node);
}

static void forget_all(struct sim_world *w)
{
    for (uint32_t n = 0; n < w->scenario->node_count; n++) {
        forget(w, n);
    }
    w->noted_run = (struct cau_guid){0, 0};
    w->notes_count = false;
}

void sim_baseline_lock_written(struct sim_world *w, const struct op *o)
{
    bool held = o->want.phase != CAU_LOCK_FREE, counts = true;
    struct cau_rest rest;

    if (cau_guid_equal(w->noted_run, (struct cau_guid){0, 0})) {
        return;
    }
    if (!held || !cau_guid_equal(o->want.run, w->noted_run)) {
        counts = o->slot != NONE &&
                 cau_progress_resting(blobs(w) + o->slot * w->progress_max, slots(w)[o->slot].size,
                                      &rest) &&
                 cau_guid_equal(rest.run, w->noted_run);
    }
    if (!counts && !held) {
        forget_all(w);
    } else if (counts != w->notes_count) {
        w->notes_count = counts;
        sim_touch_all(w);
    }
}

void sim_baseline_of_nodes_out(const struct sim_world *w, uint32_t service, struct instances *most)
{
    const uint64_t *set = nodes_of(w, service);
    uint32_t all = w->scenario->node_count;

    for (uint32_t n = 0; w->notes_count && (n = sim_set_next(set, all, n)) < all; n++) {
        struct instances then = noted(w, service, n);

        if (nodes(w)[n].standby == CAU_STANDBY_OURS) {
            most->running = then.running > most->running ? then.running : most->running;
            most->promoted = then.promoted > most->promoted ? then.promoted : most->promoted;
        }
    }
}

bool sim_baseline_guards(const struct sim_world *w, uint32_t service, uint32_t node)
{
    return services(w)[service].noted > 0 || services(w)[service].down_at > nodes(w)[node].noted_at;
}

static sim_nsec monitor_of(const struct sim_world *w, uint32_t service)
{
    const struct scenario_service *s = &w->scenario->services[service];
    sim_nsec longest = 0;

    for (uint32_t i = 0; i < s->role_count; i++) {
        sim_nsec one = w->scenario->roles[s->roles[i]].monitor;

        longest = one > longest ? one : longest;
    }
    return longest;
}

static void note_instances(struct sim_world *w, uint32_t service, uint32_t node)
{
    const struct scenario_service *s = &w->scenario->services[service];

    *counts_of(w, service, node) = services(w)[service].now;
    sim_set_clear(hosts_of(w, service, node), w->scenario->node_count);
    for (uint32_t i = 0; i < s->role_count; i++) {
        if (roles(w)[s->roles[i]].counted != 0) {
            sim_set_add(hosts_of(w, service, node), roles(w)[s->roles[i]].node);
        }
    }
}

static void note_service(struct sim_world *w, uint32_t service, uint32_t node)
{
    const struct scenario_service *s = &w->scenario->services[service];
    struct node *n = &nodes(w)[node];

    if (!s->guarded || !w->scenario->roles[s->roles[0]].managed ||
        services(w)[service].now.running == 0) {
        return;
    }
    sim_set_add(services_of(w, node), service);
    sim_set_add(nodes_of(w, service), node);
    services(w)[service].noted++;
    if (services(w)[service].row != NONE) {
        note_instances(w, service, node);
    }
    if (s->promotable &&
        (n->monitored == NONE || monitor_of(w, service) > monitor_of(w, n->monitored))) {
        n->monitored = service;
    }
}

/* What has failed there already, and what runs nowhere, is not held against the update. */
static void excuse(struct sim_world *w, uint32_t node)
{
    uint8_t *row = sim_failures_of(w, node);

    for (uint32_t i = 0; i < w->scenario->service_count; i++) {
        struct instances known = services(w)[i].now;

        sim_baseline_of_nodes_out(w, i, &known);
        row[i] &= START_FAILED;
        if (row[i] != 0 || known.running == 0) {
            row[i] |= FAILURE_EXCUSED;
        }
    }
}

void sim_baseline_write(struct sim_world *w, const struct op *o)
{
    struct cau_guid run = sim_store_at(w, o->contact)->lock.run;
    uint32_t all = w->scenario->service_count;

    if (!cau_guid_equal(run, w->noted_run)) {
        forget_all(w);
    }
    forget(w, o->node);
    w->noted_run = run;
    w->notes_count = true;
    nodes(w)[o->node].noted_at = ++w->sequence;
    for (uint32_t i = 0; (i = sim_set_next(affected(w), all, i)) < all; i++) {
        note_service(w, i, o->node);
    }
    if (w->starts_can_fail) {
        excuse(w, o->node);
    }
}

/* ---- facts ---- */

void sim_baseline_touch_all(struct sim_world *w)
{
    for (uint32_t n = 0; n < w->scenario->node_count; n++) {
        if (nodes(w)[n].noted_at != 0) {
            sim_touch(w, n);
        }
    }
}

/* One fewer is allowed for each other node that had an instance and is out now, but never none. */
static bool is_short(const struct sim_world *w, uint32_t service, uint32_t node, uint32_t now,
                     uint32_t then)
{
    uint32_t all = w->scenario->node_count;

    for (uint32_t n = 0;
         now < then && then > 1 && (n = sim_set_next(hosts_of(w, service, node), all, n)) < all;
         n++) {
        const struct node *host = &nodes(w)[n];
        bool stays = host->maintenance && host->running && host->standby == CAU_STANDBY_NO;

        then -= n != node && !sim_eligible(w, n) && !stays;
    }
    return now < then;
}

static bool is_electing(const struct sim_world *w, uint32_t coordinator, uint32_t service)
{
    uint32_t leader = sim_role_followed(w, w->scenario->services[service].roles[0]);

    service = leader != NONE ? leader : service;
    return w->scenario->services[service].promotable && services(w)[service].now.running > 0 &&
           !sim_service_up(w, service) && sim_service_elects_late(w, coordinator, service);
}

static void compare(const struct sim_world *w, uint32_t coordinator, uint32_t service,
                    struct cau_node_facts *ret)
{
    const struct scenario_service *s = &w->scenario->services[service];
    struct instances now = services(w)[service].now, then = noted(w, service, ret->node);

    if ((now.running == 0 || (then.promoted > 0 && now.promoted == 0)) &&
        !sim_service_may_stop(w, coordinator, service)) {
        ret->electing =
            (ret->service_down == 0 || ret->electing) && is_electing(w, coordinator, service);
        ret->service_down = ret->service_down != 0 ? ret->service_down : s->id;
    }
    if (ret->service_short == 0 && (is_short(w, service, ret->node, now.running, then.running) ||
                                    is_short(w, service, ret->node, now.promoted, then.promoted))) {
        ret->service_short = s->id;
    }
    if (ret->replica_short == 0 && s->promotable &&
        is_short(w, service, ret->node, now.ready, then.ready)) {
        ret->replica_short = s->id;
    }
}

static uint32_t newly_failed(const struct sim_world *w, uint32_t node)
{
    for (uint32_t i = 0; i < w->scenario->service_count; i++) {
        if (sim_failures_of(w, node)[i] == START_FAILED && w->scenario->services[i].guarded) {
            return i;
        }
    }
    return NONE;
}

uint32_t sim_fixed_service(const struct sim_world *w, uint32_t node)
{
    for (uint32_t i = nodes(w)[node].first_role; w->has_unmanaged && i != NONE;
         i = roles(w)[i].next) {
        const struct scenario_role *role = &w->scenario->roles[i];

        if (!role->managed && role->guarded && roles(w)[i].state == SIM_ROLE_RUNNING) {
            return role->service;
        }
    }
    return NONE;
}

static uint32_t id_of(const struct sim_world *w, uint32_t service)
{
    return service == NONE ? 0 : w->scenario->services[service].id;
}

void sim_baseline_facts(struct sim_world *w, uint32_t coordinator, struct cau_node_facts *ret)
{
    const struct node *n = &nodes(w)[ret->node];
    const uint64_t *set = services_of(w, ret->node);
    uint32_t all = w->scenario->service_count;

    if (w->has_unmanaged) {
        ret->role_fixed = id_of(w, sim_fixed_service(w, ret->node));
    }
    if (w->has_replicas) {
        ret->replica_rank = sim_replica_rank(w, ret->node);
    }
    if (n->noted_at == 0 || !w->notes_count) {
        return;
    }
    for (uint32_t i = 0; (i = sim_set_next(compared(w), all, i)) < all; i++) {
        if (sim_set_has(set, i)) {
            compare(w, coordinator, i, ret);
        }
    }
    if (n->has_failures) {
        ret->service_failed = id_of(w, newly_failed(w, ret->node));
    }
    if (w->any_stranded && n->standby == CAU_STANDBY_OURS) {
        ret->service_waiting = id_of(w, sim_what_if_in(w, coordinator, ret->node));
    }
    if (n->monitored != NONE) {
        sim_nsec ms = (monitor_of(w, n->monitored) + 999999) / 1000000;

        ret->service_monitored = id_of(w, n->monitored);
        ret->monitor_ms = ms < UINT32_MAX ? (uint32_t)ms : UINT32_MAX;
    }
}
