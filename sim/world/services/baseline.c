/* Describes the simulated services to the guard in core/services, and stores its notes. They are
 * called baselines here, because a note is a timer.
 *
 * Most services have one instance, so one bit for each node is their whole baseline. The others
 * have a row in the tables of counts and hosts. */
#include "core/caucus.h"
#include "sim/world/services/hazards.h"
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

static struct cau_service_note *counts_of(const struct sim_world *w, uint32_t service,
                                          uint32_t node)
{
    return &noted_counts(w)[(size_t)services(w)[service].row * w->scenario->node_count + node];
}

static const struct cau_service_note *noted(const struct sim_world *w, uint32_t service,
                                            uint32_t node)
{
    static const struct cau_service_note single = {.counts.running = 1};

    return services(w)[service].row == NONE ? &single : counts_of(w, service, node);
}

static uint8_t *instances_of(const struct sim_world *w, uint32_t service)
{
    return instances(w) + (size_t)services(w)[service].row * w->scenario->node_count;
}

/* A lock write in another partition does not end the run for this coordinator. */
static bool notes_apply(const struct sim_world *w, uint32_t coordinator)
{
    const struct coord *c = &coords(w)[coordinator];

    if (w->notes_count || c->view.observer_count == 0) {
        return w->notes_count;
    }
    const struct cau_lock *lock = &sim_store_at(w, c->observer[0])->lock;

    return lock->phase != CAU_LOCK_FREE && cau_guid_equal(lock->run, w->noted_run);
}

bool sim_baseline_exists(const struct sim_world *w, uint32_t coordinator, uint32_t node)
{
    return nodes(w)[node].noted_at != 0 && notes_apply(w, coordinator);
}

/* ---- hosts ---- */

static struct cau_levels *levels_of(const struct sim_world *w, uint32_t service)
{
    return hosts(w) + services(w)[service].row * CAU_LEVELS_COUNT(w->scenario->node_count);
}

static struct cau_levels *noted_levels(const struct sim_world *w, uint32_t service, uint32_t node)
{
    size_t all = w->scenario->node_count;

    return noted_hosts(w) + (services(w)[service].row * all + node) * CAU_LEVELS_COUNT(all);
}

static struct cau_levels *clear_levels(const struct sim_world *w, struct cau_levels *levels)
{
    return memset(levels, 0, CAU_LEVELS_COUNT(w->scenario->node_count) * sizeof *levels);
}

/* A node in maintenance keeps its instances. */
static struct cau_host describe_unnoted_host(const struct cau_hosts *all, uint32_t node)
{
    const struct sim_world *w = all->backend;
    const struct node *n = &nodes(w)[node];

    return (struct cau_host){.in_service = n->standby == CAU_STANDBY_NO &&
                                           (n->maintenance ? n->running : sim_eligible(w, node)),
                             .banned = sim_is_banned(w, all->index, node)};
}

static struct cau_host describe_host(const struct cau_hosts *all, uint32_t node)
{
    const struct sim_world *w = all->backend;
    struct cau_host host = describe_unnoted_host(all, node);

    host.sequence = nodes(w)[node].noted_at;
    host.held = nodes(w)[node].standby == CAU_STANDBY_OURS && host.sequence != 0;
    host.had_failed = host.held && w->has_service_events &&
                      sim_record_of(w, all->index, node)->noted_kind != CAU_FAILURE_NONE;
    if (sim_set_has(services_of(w, node), all->index)) {
        host.note = *noted(w, all->index, node);
        host.noted_levels = all->levels != NULL ? noted_levels(w, all->index, node) : NULL;
    }
    return host;
}

static uint32_t next_noted(const struct cau_hosts *all, uint32_t node)
{
    return sim_set_next(nodes_of(all->backend, all->index), all->node_count, node);
}

struct cau_hosts sim_baseline_hosts(const struct sim_world *w, uint32_t coordinator,
                                    uint32_t service, const struct cau_service *row)
{
    bool is_clone = services(w)[service].row != NONE;

    return (struct cau_hosts){.service = row,
                              .instances = is_clone ? instances_of(w, service) : NULL,
                              .levels = is_clone ? levels_of(w, service) : NULL,
                              .node_count = w->scenario->node_count,
                              .describe = notes_apply(w, coordinator) ? describe_host
                                                                      : describe_unnoted_host,
                              .next_noted = next_noted,
                              .backend = w,
                              .index = service};
}

/* ---- rows ---- */

static void describe_settings(const struct sim_world *w, uint32_t coordinator, uint32_t service,
                              struct cau_service *ret)
{
    const struct scenario_service *s = &w->scenario->services[service];

    *ret = (struct cau_service){.id = s->id,
                                .configured = s->role_count,
                                .serves = s->guarded && sim_service_exists(w, service),
                                .managed =
                                    w->scenario->roles[s->roles[0]].managed && w->maintenance == 0,
                                .may_stop = sim_service_may_stop(w, coordinator, service)};
}

static void describe_clone_settings(const struct sim_world *w, uint32_t coordinator,
                                    uint32_t service, struct cau_service *ret)
{
    const struct scenario_service *s = &w->scenario->services[service];
    const struct cau_options *options = &w->scenario->coordinators[coordinator].options;
    cau_msec monitor = 0;

    describe_settings(w, coordinator, service, ret);
    sim_describe_hazards(w->scenario, service, options, ret);
    for (uint32_t i = 0; i < s->role_count; i++) {
        const struct scenario_role *role = &w->scenario->roles[s->roles[i]];

        monitor = cau_msec_max(monitor, (role->monitor + MS(1) - 1) / MS(1));
        ret->managed |= role->managed && w->maintenance == 0;
    }
    ret->monitor_ms = (uint32_t)cau_msec_min(monitor, UINT32_MAX);
    ret->members = s->role_count;
    ret->min_instances =
        scenario_service_minimum(w->scenario, service, options, &ret->minimum_given);
    ret->scores_one_replica = s->scores_one_replica;
    ret->needs_primary = s->promoted_count > 0;
    ret->protection = s->protection;
    ret->elects_late = s->promotable && sim_service_elects_late(w, coordinator, service);
}

static void describe_instances(struct sim_world *w, uint32_t service, struct cau_service *row)
{
    const struct scenario_service *s = &w->scenario->services[service];
    struct cau_levels *levels = clear_levels(w, levels_of(w, service));
    uint8_t *by_node = instances_of(w, service);

    memset(by_node, 0, w->scenario->node_count);
    row->now = services(w)[service].now;
    row->now.ready = 0;
    for (uint32_t i = 0; i < s->role_count; i++) {
        const struct role *r = &roles(w)[s->roles[i]];
        enum cau_host_level level = cau_instance_level(row, r->instance);

        if (level != CAU_HOST_NONE) {
            by_node[r->instance_node] = r->instance;
            cau_levels_add(levels, r->instance_node, level);
            row->now.ready += s->promotable && level == CAU_HOST_READY;
        }
    }
    row->electing = cau_service_awaits_election(row, &row->now);
}

/* The row of a service with counts, which is kept until one of its instances changes. */
static const struct cau_service *cached_row(struct sim_world *w, uint32_t coordinator,
                                            uint32_t service)
{
    struct described *cache = &described(w)[services(w)[service].row];

    if (cache->coordinator != coordinator) {
        describe_clone_settings(w, coordinator, service, &cache->row);
        cache->coordinator = coordinator;
        cache->current = false;
    }
    if (!cache->current) {
        describe_instances(w, service, &cache->row);
        cache->current = true;
    }
    return &cache->row;
}

static void describe_outage(struct sim_world *w, uint32_t coordinator, uint32_t service,
                            struct cau_service *row)
{
    uint32_t leader = sim_role_followed(w, w->scenario->services[service].roles[0]);
    struct cau_hosts all = sim_baseline_hosts(w, coordinator, service, row);

    if (leader != NONE) {
        row->electing = cached_row(w, coordinator, leader)->electing;
    }
    row->held = cau_hosts_held(&all);
}

void sim_baseline_describe(struct sim_world *w, uint32_t coordinator, uint32_t service,
                           struct cau_service *ret)
{
    if (services(w)[service].row != NONE) {
        *ret = *cached_row(w, coordinator, service);
    } else {
        describe_settings(w, coordinator, service, ret);
        ret->now.running = services(w)[service].now.running;
    }
    if (!cau_service_is_up(ret, &ret->now)) {
        describe_outage(w, coordinator, service, ret);
    }
}

uint8_t sim_baseline_instance(const struct sim_world *w, uint32_t service, uint32_t node)
{
    const struct role *role = &roles(w)[w->scenario->services[service].roles[0]];

    if (services(w)[service].row != NONE) {
        return instances_of(w, service)[node];
    }
    return services(w)[service].now.running > 0 && role->node == node ? CAU_INSTANCE_RUNNING : 0;
}

const struct cau_service_note *sim_baseline_note(const struct sim_world *w, uint32_t coordinator,
                                                 uint32_t service, uint32_t node)
{
    bool has_note = sim_set_has(services_of(w, node), service) && notes_apply(w, coordinator);

    return has_note ? noted(w, service, node) : NULL;
}

/* ---- changes ---- */

void sim_baseline_settings_changed(struct sim_world *w)
{
    for (uint32_t i = 0; i < w->counted_services; i++) {
        described(w)[i].coordinator = NONE;
    }
}

void sim_baseline_init(struct sim_world *w)
{
    for (uint32_t i = 0; i < w->scenario->service_count; i++) {
        services(w)[i].row =
            sim_baseline_has_counts(&w->scenario->services[i]) ? w->counted_services++ : NONE;
        if (services(w)[i].row != NONE) {
            services(w)[i].minimum = scenario_service_minimum(
                w->scenario, i, &w->scenario->coordinators[0].options, NULL);
        }
        sim_set_add(compared(w), i);
    }
    sim_baseline_settings_changed(w);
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
    for (uint32_t n = 0; (w->marked_nodes > 0 || w->has_service_events) && n < all; n++) {
        if (sim_is_marked(w, n) || sim_fail_count(w, service, n) > 0) {
            sim_touch(w, n);
        }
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
    /* The write may be lost when partitions merge, so only the next run's first note erases them.
     */
    if (counts != w->notes_count) {
        w->notes_count = counts;
        sim_touch_all(w);
    }
}

static const struct cau_levels *find_planned_hosts(struct sim_world *w, uint32_t service)
{
    const struct scenario_service *s = &w->scenario->services[service];
    struct cau_levels *planned = clear_levels(w, planned_hosts(w));

    for (uint32_t i = 0; i < s->role_count; i++) {
        uint32_t node = sim_what_if_planned_node(w, s->roles[i]);

        if (node != NONE) {
            cau_levels_add(planned, node, CAU_HOST_READY);
        }
    }
    return planned;
}

static void note_service(struct sim_world *w, uint32_t coordinator, uint32_t service, uint32_t node)
{
    struct cau_service row;
    struct cau_service_note note;

    sim_baseline_describe(w, coordinator, service, &row);
    struct cau_hosts all = sim_baseline_hosts(w, coordinator, service, &row);

    if (all.levels != NULL) {
        note = *counts_of(w, service, node) =
            cau_hosts_note(&all, node, find_planned_hosts(w, service),
                           clear_levels(w, noted_levels(w, service, node)));
    } else {
        note = cau_hosts_note(&all, node, NULL, NULL);
    }
    if (note.counts.running > 0) {
        sim_set_add(services_of(w, node), service);
        sim_set_add(nodes_of(w, service), node);
        services(w)[service].noted++;
    }
}

static bool is_down_for_note(struct sim_world *w, uint32_t coordinator, uint32_t service)
{
    struct cau_service row;

    sim_baseline_describe(w, coordinator, service, &row);
    if (!sim_service_up(w, service)) {
        row.planned = sim_what_if_planned_counts(w, service);
    }
    return cau_note_is_down(&row);
}

/* A service that is in a failover counts as having gone down after the note. */
static void note_failovers(struct sim_world *w, uint32_t coordinator)
{
    uint32_t all = w->scenario->role_count;

    for (uint32_t i = 0; (i = sim_set_next(restless(w), all, i)) < all; i++) {
        uint32_t service = w->scenario->roles[i].service;

        if (!sim_service_up(w, service) && !is_down_for_note(w, coordinator, service)) {
            services(w)[service].down_at = ++w->sequence;
        }
    }
}

static void note_failures(struct sim_world *w, uint32_t coordinator, uint32_t node)
{
    uint8_t *marks = sim_failures_of(w, node);

    for (uint32_t i = 0; i < w->scenario->service_count; i++) {
        struct cau_service row;

        sim_baseline_describe(w, coordinator, i, &row);
        struct cau_failures noted = cau_note_failures(&row, sim_baseline_instance(w, i, node),
                                                      sim_failures_on_record(w, i, node));
        struct service_record *record = sim_record_of(w, i, node);

        if (sim_mark_has_service(w, node, i)) {
            noted = cau_note_failures_if_marked(&row, sim_baseline_instance(w, i, node),
                                                row.configured, noted);
        }
        record->noted_last = noted.last;
        record->noted_count = noted.count;
        record->noted_kind = noted.kind;
        marks[i] = (uint8_t)((marks[i] & (LISTED_IN_MARK | START_FAILED)) |
                             (!sim_service_exists(w, i)             ? NOTED_ABSENT
                              : is_down_for_note(w, coordinator, i) ? NOTED_DOWN
                                                                    : 0));
    }
}

void sim_baseline_write(struct sim_world *w, const struct op *o)
{
    struct cau_guid run = sim_store_at(w, o->contact)->lock.run;
    uint32_t all = w->scenario->service_count;

    if (!cau_guid_equal(run, w->noted_run)) {
        forget_all(w);
    }
    struct node *n = &nodes(w)[o->node];

    /* What an earlier attempt has broken is still expected. */
    uint16_t earlier = n->noted_at != 0 ? n->noted_impaired : UINT16_MAX;
    n->noted_impaired = sim_impairments_before_turn(w, o->coordinator, o->node) & earlier;
    forget(w, o->node);
    w->noted_run = run;
    w->notes_count = true;
    n->noted_at = ++w->sequence;
    for (uint32_t i = 0; (i = sim_set_next(affected(w), all, i)) < all; i++) {
        note_service(w, o->coordinator, i, o->node);
    }
    note_failovers(w, o->coordinator);
    if (w->starts_can_fail) {
        note_failures(w, o->coordinator, o->node);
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

static struct cau_service_history history_of(const struct sim_world *w, uint32_t service,
                                             uint32_t node)
{
    const struct service_record *record = sim_record_of(w, service, node);
    uint8_t flags = sim_failures_of(w, node)[service];
    const struct cau_takeover_facts takeover = sim_takeover_facts(w, service, node);
    struct cau_service_history history = {
        .failures = sim_failures_on_record(w, service, node),
        .noted_failures = {record->noted_last, record->noted_count, (uint8_t)record->noted_kind},
        .was_down = (flags & NOTED_DOWN) != 0,
        .added = (flags & NOTED_ABSENT) != 0};

    cau_takeover_excuse(&takeover, &history);
    return history;
}

static void add_failures(struct sim_world *w, uint32_t coordinator, struct cau_node_facts *facts)
{
    for (uint32_t i = 0; i < w->scenario->service_count; i++) {
        if (sim_fail_count(w, i, facts->node) > 0) {
            const struct cau_service_history history = history_of(w, i, facts->node);
            struct cau_service row;

            sim_baseline_describe(w, coordinator, i, &row);
            cau_facts_add_failure(facts, &row, &history);
        }
    }
}

static void add_failed_migrations(struct sim_world *w, uint32_t coordinator,
                                  struct cau_node_facts *facts)
{
    for (uint32_t i = 0; w->any_migration_failed && i < w->scenario->service_count; i++) {
        if (services(w)[i].migration_failed_at > nodes(w)[facts->node].noted_at) {
            struct cau_service row;

            describe_settings(w, coordinator, i, &row);
            cau_facts_add_failed_migration(facts, &row);
        }
    }
}

/* Without a note, the counts say nothing. The core judges the times [SPEC 9.17]. */
static void add_unnoted_failures(struct sim_world *w, uint32_t coordinator,
                                 struct cau_node_facts *facts)
{
    for (uint32_t i = 0; nodes(w)[facts->node].fail_counts > 0 && i < w->scenario->service_count;
         i++) {
        struct cau_failures failures = sim_failures_on_record(w, i, facts->node);
        const struct cau_takeover_facts takeover = sim_takeover_facts(w, i, facts->node);
        struct cau_service row;

        if (failures.kind != CAU_FAILURE_NONE && !cau_takeover_explains(&takeover, &failures)) {
            sim_baseline_describe(w, coordinator, i, &row);
            cau_facts_add_unnoted_failure(facts, &row, failures);
        }
    }
}

bool sim_baseline_newly_failed(struct sim_world *w, uint32_t coordinator, uint32_t service,
                               uint32_t node)
{
    const struct node *n = &nodes(w)[node];

    if (n->fail_counts == 0 || n->noted_at == 0 || !notes_apply(w, coordinator)) {
        return false;
    }
    const struct cau_service_history history = history_of(w, service, node);
    struct cau_service row;

    sim_baseline_describe(w, coordinator, service, &row);
    return cau_service_newly_failed(&row, &history);
}

uint32_t sim_fixed_service(const struct sim_world *w, uint32_t node)
{
    for (uint32_t i = nodes(w)[node].first_role; sim_has_fixed_roles(w) && i != NONE;
         i = roles(w)[i].next) {
        const struct scenario_role *role = &w->scenario->roles[i];

        if (role->guarded && (sim_role_is_blocked(w, i) ||
                              (!role->managed && roles(w)[i].state == SIM_ROLE_RUNNING))) {
            return role->service;
        }
    }
    return NONE;
}

static uint32_t id_of(const struct sim_world *w, uint32_t service)
{
    return service == NONE ? 0 : w->scenario->services[service].id;
}

/* Returns the guarded services of the roles on a node, as in cau_node_facts.services. */
static uint64_t active_services(const struct sim_world *w, uint32_t node)
{
    const struct scenario *s = w->scenario;
    uint64_t bits = 0;

    for (uint32_t i = nodes(w)[node].first_role; i != NONE; i = roles(w)[i].next) {
        const struct scenario_service *service = &s->services[s->roles[i].service];

        bits |= service->guarded ? cau_service_bit(service->guarded_position) : 0;
    }
    return bits;
}

static void add_changes(struct sim_world *w, uint32_t coordinator, struct cau_node_facts *facts)
{
    for (uint32_t i = 0; i < w->scenario->service_count; i++) {
        uint32_t id = w->scenario->services[i].id;

        if (!sim_service_exists(w, i)) {
            if (sim_baseline_note(w, coordinator, i, facts->node) != NULL) {
                cau_facts_add_change(facts, CAU_WHY_SERVICE_DELETED, id);
            }
        } else if (sim_is_banned(w, i, facts->node)) {
            struct cau_service row;

            sim_baseline_describe(w, coordinator, i, &row);
            struct cau_hosts on_nodes = sim_baseline_hosts(w, coordinator, i, &row);

            if (cau_hosts_lost_to_ban(&on_nodes, facts->node)) {
                cau_facts_add_change(facts, CAU_WHY_SERVICE_BANNED, id);
            }
        }
    }
}

void sim_baseline_facts(struct sim_world *w, uint32_t coordinator, struct cau_node_facts *ret)
{
    const struct node *n = &nodes(w)[ret->node];
    const uint64_t *set = services_of(w, ret->node);

    if (sim_has_fixed_roles(w)) {
        ret->role_fixed = id_of(w, sim_fixed_service(w, ret->node));
    }
    if (w->has_replicas) {
        sim_replica_facts(w, ret);
    }
    const struct cau_policy *policy = &w->scenario->coordinators[coordinator].options.policy;

    if (policy->canary == CAU_CANARY_AUTO || policy->soak_ms > 0) {
        ret->services = active_services(w, ret->node);
    }
    ret->sbd_lost = sim_is_impaired(w, ret->node, IMPAIRED_SBD_DISK);
    if (w->scenario->coordinators[coordinator].options.what_if && sim_eligible(w, ret->node)) {
        sim_what_if_affected(w, ret->node);
        ret->refusal =
            (uint8_t)sim_what_if_out(w, coordinator, ret->node, false, &ret->refusal_service);
    }
    if (w->has_service_events) {
        add_changes(w, coordinator, ret);
    }
    if (!sim_baseline_exists(w, coordinator, ret->node)) {
        add_unnoted_failures(w, coordinator, ret);
        if (n->impaired != 0) {
            sim_capability_unnoted_facts(w, coordinator, ret);
        }
        return;
    }
    if (n->impaired != 0 && n->standby != CAU_STANDBY_OURS) {
        sim_capability_facts(w, ret);
    }
    for (uint32_t cursor = 0, i; (i = sim_next_service(w, compared(w), &cursor)) != NONE;) {
        if (sim_set_has(set, i)) {
            struct cau_service row;
            struct cau_recovery recovery;

            sim_baseline_describe(w, coordinator, i, &row);
            struct cau_hosts on_nodes = sim_baseline_hosts(w, coordinator, i, &row);

            cau_hosts_recovery(&recovery, &on_nodes, ret->node);
            cau_facts_add_recovery(ret, &row, &recovery);
        }
    }
    if (n->fail_counts > 0) {
        add_failures(w, coordinator, ret);
    }
    add_failed_migrations(w, coordinator, ret);
    if (w->any_stranded && n->standby == CAU_STANDBY_OURS) {
        sim_what_if_in(w, coordinator, ret);
    }
}
