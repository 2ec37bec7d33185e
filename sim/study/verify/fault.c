/* See fault.h. */
#include "sim/study/verify/fault.h"

#include "core/cli/hooks.h"
#include "core/util/alloc.h"
#include "core/util/owned.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#define MSEC   INT64_C(1000000)
#define MINUTE (60 * VERIFY_SECOND)
#define HOUR   (60 * MINUTE)

#define SHORT (30 * VERIFY_SECOND) /* the cluster notices it, but no timeout of a run ends */

/* Of all nodes together. A run that works for 30 days counts as endless, which is a defect. */
#define STORAGE_WAITS_MAX (HOUR * 24 * 20)
#define LONG_DEGRADATION  (6 * HOUR) /* takes the place of a permanent one beyond that */

/* The search grows with the cube of the nodes, so beyond this one duration serves all timeouts. */
#define SMALL_CLUSTER 8u

#define NAME(kind, word, entry)                                                                    \
    __attribute__((unused)) static const char word_##kind[] = word;                                \
    enum { ENTRY_##kind = FAULT_##entry };
#define FAULT(kind, word, ...)             NAME(kind, word, kind)
#define ALIAS(kind, word, key, entry, ...) NAME(kind, word, entry)
#include "scenarios/format/faults.def"

const struct verify_kind_info verify_kinds[VERIFY_KINDS] = {
#define SEARCH(kind, number, noun, cause, timeless, needs_run)                                     \
    [number] = {word_##kind, noun, ENTRY_##kind, VERIFY_BY_##cause, timeless, needs_run},
#include "scenarios/format/faults.def"
};

uint32_t verify_kinds_without_run(void)
{
    uint32_t kinds = 0;
    for (uint32_t kind = 0; kind < VERIFY_KINDS; kind++) {
        kinds |= (uint32_t)!verify_kinds[kind].needs_run << kind;
    }
    return kinds;
}

static bool is_word(const char *text, size_t size, const char *word)
{
    return strlen(word) == size && strncmp(word, text, size) == 0;
}

uint32_t verify_parse_kinds(const char *word, size_t size)
{
    for (uint32_t kind = 0; kind < VERIFY_KINDS; kind++) {
        if (is_word(word, size, verify_kinds[kind].word)) {
            return 1u << kind;
        }
    }
    return is_word(word, size, VERIFY_UPDATE_KINDS_WORD) ? VERIFY_UPDATE_KINDS : 0;
}

const char *verify_operation_name(enum verify_kind kind)
{
    return verify_kinds[kind].word + strlen("failed_");
}

sim_nsec verify_longest_degradation(const struct scenario *scenario)
{
    const struct cau_policy *policy = &scenario->coordinators[0].options.policy;
    cau_msec each = cau_msec_add(policy->storage_repair_timeout_ms, policy->suspend_timeout_ms);
    return each < STORAGE_WAITS_MAX / MSEC / scenario->node_count ? SIM_NEVER : LONG_DEGRADATION;
}

bool verify_has_replicated_storage(const struct scenario *scenario)
{
    const struct cau_options *options = &scenario->coordinators[0].options;
    bool found = scenario->storage_resync.law != LAW_FIXED || scenario->storage_resync.a > 0;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        found |= scenario->nodes[i].storage_degraded;
    }
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        found |= scenario->faults[i].kind == FAULT_STORAGE_DEGRADED;
    }
    for (uint32_t i = 0; i < options->gate_count; i++) {
        found |= cau_hook_of(options->gates[i]).kind == CAU_HOOK_STORAGE;
    }
    return found;
}

struct builder {
    struct verify_catalog *catalog;
    const struct scenario *scenario;
    uint32_t kinds;
};

/* A quarter longer than each timeout, in whole minutes. One duration serves all timeouts that it
 * exceeds by half a minute. */
static void choose_durations(struct verify_catalog *catalog, const struct scenario *scenario)
{
    const struct cau_policy *policy = &scenario->coordinators[0].options.policy;
    cau_msec timeouts[] = {CAU_LOST_GRACE_MS, policy->reboot_timeout_ms, policy->quorum_wait_ms,
                           policy->recover_limit_ms, CAU_LOCK_EXPIRY_MS};
    size_t count = ARRAY_SIZE(timeouts);
    sim_nsec last = SHORT;

    sim_sort_times(timeouts, count);
    catalog->durations[catalog->duration_count++] = last;
    for (size_t i = 0; i < count && timeouts[i] != CAU_NEVER; i++) {
        sim_nsec timeout = timeouts[i] * MSEC;
        if (timeout > 0 && timeout + SHORT > last) {
            last = ((timeout + timeout / 4 + SHORT + MINUTE - 1) / MINUTE) * MINUTE;
            catalog->durations[catalog->duration_count++] = last;
        }
    }
    if (scenario->node_count > SMALL_CLUSTER) {
        catalog->durations[1] = last;
        catalog->duration_count = 2;
    }
}

static void add(const struct builder *builder, enum verify_kind kind, uint32_t target,
                uint32_t detail, sim_nsec lasts)
{
    struct verify_catalog *catalog = builder->catalog;
    if (!(builder->kinds >> kind & 1)) {
        return;
    }
    *ARRAY_APPEND(catalog->faults, catalog->count) =
        (struct verify_fault){.when = {.node = CAU_NO_NODE},
                              .lasts = lasts,
                              .target = target,
                              .detail = detail,
                              .kind = (uint8_t)kind};
    catalog->kinds |= 1u << kind;
}

/* Returns a loss of power after which the node rejoins before it is fenced, as after
 * verify_rejoining_cut; or 0 if it boots too slowly for that. */
static sim_nsec find_rejoining_outage(const struct scenario *scenario, uint32_t index)
{
    const struct scenario_node *node = &scenario->nodes[index];
    /* In milliseconds, so that the sums cannot overflow. */
    cau_msec boot =
        (scenario_dist_usual(&node->boot) + scenario->start_delay) / MSEC + scenario->join / MSEC;
    cau_msec fenced = (scenario->detection + scenario->decide_after) / MSEC +
                      (scenario->fencing_delay + node->fencing_delay) / MSEC;
    cau_msec outage = MAX(verify_rejoining_cut(scenario) / MSEC - boot, VERIFY_SECOND / MSEC);
    return outage + boot < fenced ? outage * MSEC : 0;
}

/* Returns the duration of a fault whose victim rejoins before it is fenced, or 0. */
static sim_nsec find_rejoining_duration(const struct scenario *scenario, enum verify_kind kind,
                                        uint32_t target)
{
    if (kind == VERIFY_ISOLATE || kind == VERIFY_SITE_LINK) {
        return verify_rejoining_cut(scenario);
    }
    sim_nsec longest = 0;
    for (uint32_t node = 0; kind == VERIFY_SITE_POWER && node < scenario->node_count; node++) {
        if (scenario->nodes[node].site == target) {
            longest = MAX(longest, find_rejoining_outage(scenario, node));
        }
    }
    return kind == VERIFY_CRASH ? find_rejoining_outage(scenario, target) : longest;
}

static void add_each_duration(const struct builder *builder, enum verify_kind kind, uint32_t target)
{
    sim_nsec rejoining = find_rejoining_duration(builder->scenario, kind, target);
    if (rejoining > 0 && builder->scenario->fencing && builder->catalog->duration_count > 1) {
        add(builder, kind, target, 1, rejoining);
    }
    for (uint32_t i = 0; i < builder->catalog->duration_count; i++) {
        add(builder, kind, target, 0, builder->catalog->durations[i]);
    }
}

/* For faults whose effect is decided within seconds, so that the timeouts make no difference. */
static void add_short_and_permanent(const struct builder *builder, enum verify_kind kind,
                                    uint32_t target, sim_nsec brief)
{
    if (builder->catalog->duration_count > 1) {
        add(builder, kind, target, 0, brief);
    }
    add(builder, kind, target, 0, SIM_NEVER);
}

/* A run treats these two updates in the same way. */
static bool is_alike(const struct scenario_update *a, const struct scenario_update *b)
{
    return a->plugin == b->plugin && a->restart == b->restart &&
           a->cluster_stack == b->cluster_stack && (a->feature_set > 0) == (b->feature_set > 0) &&
           (a->requires_count > 0) == (b->requires_count > 0) && a->node_count == b->node_count &&
           (a->node_count == 0 ||
            memcmp(a->nodes, b->nodes, a->node_count * sizeof *a->nodes) == 0);
}

/* An update that stands for all that are like it. */
static void add_update(const struct builder *builder, uint32_t update)
{
    const struct scenario *scenario = builder->scenario;
    add(builder, VERIFY_UPDATE_FAILS, update, 1, SIM_NEVER);
    add(builder, VERIFY_UPDATE_FAILS, update, 0, SIM_NEVER);
    if (scenario->updates[update].restart) {
        add(builder, VERIFY_UPDATE_KILLS, update, 0, SIM_NEVER);
    }
    /* With a long enough delay it defeats every policy, so the delay must have been chosen. */
    if (scenario->bad_updates.given || builder->kinds != VERIFY_ALL_KINDS) {
        add(builder, VERIFY_UPDATE_CRASHES, update, 0, SIM_NEVER);
    }
    for (uint32_t service = 0; service < scenario->service_count; service++) {
        if (scenario->services[service].guarded) {
            add(builder, VERIFY_UPDATE_BREAKS, update, service, SIM_NEVER);
        }
    }
}

static void add_operations(const struct builder *builder, struct verify_host host, bool *added)
{
    const struct scenario_role *role = &builder->scenario->roles[host.role];
    added += (size_t)role->service * builder->scenario->node_count + host.node;
    if (!role->managed || *added) {
        return;
    }
    *added = true;
    add(builder, VERIFY_FAILED_STOP, host.node, role->service, SIM_NEVER);
    add(builder, VERIFY_FAILED_START, host.node, role->service, SIM_NEVER);
    if (role->promotable) {
        add(builder, VERIFY_FAILED_PROMOTION, host.node, role->service, SIM_NEVER);
        add(builder, VERIFY_FAILED_DEMOTION, host.node, role->service, SIM_NEVER);
    }
}

/* Each service on each node that has it at some time of the run. */
static void add_failed_operations(const struct builder *builder, const struct verify_hosts *started)
{
    const struct scenario *scenario = builder->scenario;
    CAU_OWNED bool *added =
        xcalloc((size_t)scenario->service_count * scenario->node_count, sizeof *added);
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        add_operations(builder, (struct verify_host){i, scenario->roles[i].node}, added);
    }
    for (uint32_t i = 0; i < started->count; i++) {
        add_operations(builder, started->list[i], added);
    }
}

static void add_timeless(const struct builder *builder, const struct verify_hosts *started)
{
    const struct scenario *scenario = builder->scenario;
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        add(builder, VERIFY_NO_RETURN, node, 0, SIM_NEVER);
    }
    add_failed_operations(builder, started);
    for (uint32_t u = 0; u < scenario->update_count; u++) {
        uint32_t first = 0;
        while (!is_alike(&scenario->updates[first], &scenario->updates[u])) {
            first++;
        }
        if (first == u) {
            add_update(builder, u);
        }
    }
}

static bool has_nodes(const struct scenario *scenario, uint32_t site)
{
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        if (scenario->nodes[node].site == site) {
            return true;
        }
    }
    return false;
}

static void add_timed(const struct builder *builder)
{
    const struct scenario *scenario = builder->scenario;
    sim_nsec unnoticed = scenario->detection / 2;
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        add_each_duration(builder, VERIFY_CRASH, node);
        if (scenario->fencing && scenario->fencing_action == FENCING_REBOOT &&
            scenario_fence_needs(&scenario->nodes[node]) !=
                FENCE_NEEDS_REPAIR) { /* which ends a hang */
            add_short_and_permanent(builder, VERIFY_HANG, node, unnoticed);
        } else {
            add_each_duration(builder, VERIFY_HANG, node);
        }
        add_each_duration(builder, VERIFY_ISOLATE, node);
        add_short_and_permanent(builder, VERIFY_DISK_FULL, node, SHORT);
    }
    /* A monitor that only restarts its service is tried on request, since each moment counts. */
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        const struct scenario_role *role = &scenario->roles[i];
        if (role->managed &&
            (role->on_fail.monitor != RECOVERY_RESTART || builder->catalog->has_all_monitors)) {
            add(builder, VERIFY_FAILED_MONITOR, role->node, role->service, SIM_NEVER);
        }
    }
    for (uint32_t site = 0; scenario->site_count > 1 && site < scenario->site_count; site++) {
        if (has_nodes(scenario, site)) {
            add_each_duration(builder, VERIFY_SITE_POWER, site);
        }
        if (site > 0 || scenario->site_count > 2) { /* two sites have one link */
            add_each_duration(builder, VERIFY_SITE_LINK, site);
        }
    }
    if (scenario->quorum.device != CAU_QUORUM_DEVICE_NONE) {
        add_each_duration(builder, VERIFY_WITNESS_LOST, 0);
    }
    add(builder, VERIFY_COORDINATOR_DEATH, 0, VERIFY_NOBODY, SIM_NEVER);
    add(builder, VERIFY_COORDINATOR_DEATH, 0, VERIFY_BY_JOURNAL, SHORT);
    add(builder, VERIFY_COORDINATOR_DEATH, 0, VERIFY_BY_JOURNAL, 20 * MINUTE);
    add(builder, VERIFY_COORDINATOR_DEATH, 0, VERIFY_AT_ONCE, SHORT);
    add(builder, VERIFY_COORDINATOR_DEATH, 0, VERIFY_AT_ONCE, 20 * MINUTE);
    add(builder, VERIFY_COORDINATOR_DEATH, 0, VERIFY_AFTER_EXPIRY, SHORT);
    if (scenario->coordinators[0].node ==
        CAU_NO_NODE) { /* otherwise it shares its node's network */
        add_each_duration(builder, VERIFY_COORDINATOR_CUT, 0);
    }
    add(builder, VERIFY_STOP, 0, 0, SIM_NEVER);
}

/* Degraded storage holds up the drain of every node, wherever it is [SPEC 1.3]. So it is tried on
 * one node only: the first that is online. */
static void add_degraded_storage(const struct builder *builder, bool permanent)
{
    const struct scenario *scenario = builder->scenario;
    struct verify_catalog *catalog = builder->catalog;
    uint32_t node = 0;
    if (!(builder->kinds >> VERIFY_STORAGE_DEGRADED & 1)) {
        return;
    }
    while (node + 1 < scenario->node_count && !scenario->nodes[node].online) {
        node++;
    }
    for (uint32_t rank = 1; !permanent && rank <= verify_storage_duration_count(scenario); rank++) {
        add(builder, VERIFY_STORAGE_DEGRADED, node, 0, SHORT);
        catalog->faults[catalog->count - 1].duration_rank = (uint16_t)rank;
    }
    add(builder, VERIFY_STORAGE_DEGRADED, node, 0, verify_longest_degradation(scenario));
}

void verify_catalog_init(struct verify_catalog *ret, const struct scenario *scenario,
                         const struct verify_hosts *started, uint32_t kinds, bool permanent,
                         bool has_storage)
{
    const struct builder builder = {ret, scenario, kinds};
    *ret = (struct verify_catalog){.has_all_monitors = (kinds & VERIFY_KINDS_NAMED) != 0};
    if (!permanent) {
        choose_durations(ret, scenario);
    }
    ret->durations[ret->duration_count++] = SIM_NEVER;

    add_timeless(&builder, started);
    ret->timeless = ret->count;
    add_timed(&builder);
    if (has_storage || kinds != VERIFY_ALL_KINDS) {
        add_degraded_storage(&builder, permanent);
    }
}

void verify_catalog_done(struct verify_catalog *catalog)
{
    free(catalog->faults);
}
