/* See fencing.h. Where the configuration allows a range of times, the longest one counts. */
#include "real-backend/capture/config/fencing.h"

#include "real-backend/capture/scenario.h"
#include "real-backend/cib/version.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#define DEVICE_MS       5000     /* assumed */
#define TIMEOUT_MS      60000    /* the default of stonith-timeout, and of fence_kdump's timeout */
#define UNBOUNDED_MS    86400000 /* stands for a time that nothing in the CIB limits */
#define SBD_WATCHDOG_MS INT64_C(5000) /* the default of SBD_WATCHDOG_TIMEOUT */

/* Before it calls the scheduler, the controller pauses for a second while changes of the CIB are
 * pending (do_pe_invoke_callback). Around the fencing of a lost node, that happens up to three
 * times. */
#define CONTROLLER_PAUSES_MS 3000

static bool equals(const char *value, const char *word)
{
    return value != NULL && strcasecmp(value, word) == 0;
}

/* ---- devices ---- */

static const char *parameter(const struct cib_resource *device, const char *name)
{
    return cib_get(device->parameters, name);
}

static bool is_disabled(const struct cib_resource *device)
{
    return streq(cib_get(device->meta, "target-role"), "Stopped");
}

static void find_devices(struct capture_fencing *fencing)
{
    CIB_EACH(at, fencing->cib->resources)
    {
        if (streq(at->standard, "stonith") && !streq(at->type, "fence_watchdog") &&
            !is_disabled(at)) {
            *ARRAY_APPEND(fencing->devices, fencing->device_count) = at;
        }
    }
}

/* Finds a node in "a b" or "a:1;b:2". Returns what follows its name, or NULL. */
static const char *find_host(const char *list, const char *node)
{
    for (const char *at = wire_text(list); *at != '\0'; at += strcspn(at, ";, \t")) {
        at += strspn(at, ";, \t");
        size_t size = strcspn(at, ":=;, \t");
        if (size == strlen(node) && strncasecmp(at, node, size) == 0) {
            return at + size;
        }
    }
    return NULL;
}

/* A device without a static list is assumed to know every node. */
static bool can_fence(const struct cib_resource *device, const char *node)
{
    const char *list = parameter(device, "pcmk_host_list");
    const char *map = parameter(device, "pcmk_host_map");
    const char *check = parameter(device, "pcmk_host_check");
    bool is_static = check != NULL ? equals(check, "static-list")
                                   : *wire_text(list) != '\0' || *wire_text(map) != '\0';
    return !is_static || find_host(list, node) != NULL || find_host(map, node) != NULL;
}

/* A resource of the agent fence_watchdog can limit the nodes that the watchdog fences. */
static bool watchdog_can_fence(const struct capture_fencing *fencing, const char *node)
{
    CIB_EACH(at, fencing->cib->resources)
    {
        if (streq(at->type, "fence_watchdog") && (is_disabled(at) || !can_fence(at, node))) {
            return false;
        }
    }
    return fencing->by_watchdog;
}

/* A node uses a device only if it could run it. Rules are assumed to permit that. */
static bool may_use_device(const struct cib *cib, const struct cib_resource *device,
                           const char *node)
{
    bool allowed = cib_is_true(cib_option(cib, "symmetric-cluster"));
    CIB_EACH(at, cib->constraints)
    {
        if (at->relation != CIB_LOCATION || !cib_is_within(device, at->resource)) {
            continue;
        }
        if (cib_is_ban(at) && streq(at->node, node)) {
            return false;
        }
        allowed |= at->score >= 0 && (at->node == NULL || streq(at->node, node));
    }
    return allowed;
}

static bool is_usable_by_peer(const struct cib *cib, const struct cib_resource *device,
                              const char *target)
{
    CIB_EACH(peer, cib->nodes)
    {
        if (peer->member && !streq(peer->name, target) && may_use_device(cib, device, peer->name)) {
            return true;
        }
    }
    return false;
}

static cau_msec base_delay(const struct cib_resource *device, const char *node)
{
    const char *base = wire_text(parameter(device, "pcmk_delay_base"));
    const char *own = skip_prefix(wire_text(find_host(base, node)), ":");
    CAU_OWNED char *value = own != NULL ? xstrndup(own, strcspn(own, "; \t")) : NULL;
    return cib_duration(strchr(base, ':') != NULL ? value : base);
}

/* pcmk_delay_max includes the base delay. fence_kdump waits in vain for a node without power. */
static cau_msec device_delay(const struct cib_resource *device, const char *node)
{
    cau_msec longest = cib_duration(parameter(device, "pcmk_delay_max"));
    cau_msec delay = longest > 0 ? longest : base_delay(device, node);
    if (streq(device->type, "fence_kdump")) {
        cau_msec timeout = cib_duration(parameter(device, "timeout"));
        delay += timeout > 0 ? timeout : TIMEOUT_MS;
    }
    return delay + cib_duration(parameter(device, "delay"));
}

/* ---- the cluster ---- */

static bool has_sbd_disk(const struct capture_fencing *fencing)
{
    for (uint32_t i = 0; i < fencing->device_count; i++) {
        if (streq(fencing->devices[i]->type, "fence_sbd") ||
            streq(fencing->devices[i]->type, "external/sbd")) {
            return true;
        }
    }
    return false;
}

/* "action" is the old name of pcmk_reboot_action. fence_kdump needs "off", but switches nothing. */
static bool leaves_node_off(const struct capture_fencing *fencing)
{
    bool always = streq(cib_option(fencing->cib, "stonith-action"), "off");
    for (uint32_t i = 0; i < fencing->device_count; i++) {
        const struct cib_resource *device = fencing->devices[i];
        const char *action = parameter(device, "pcmk_reboot_action");
        action = action != NULL ? action : parameter(device, "action");
        if (always || (equals(action, "off") && !streq(device->type, "fence_kdump"))) {
            return true;
        }
    }
    return false;
}

static cau_msec cluster_timeout(const struct cib *cib)
{
    cau_msec timeout = cib_duration(cib_option(cib, "stonith-timeout"));
    return timeout > 0 ? timeout : TIMEOUT_MS;
}

/* Returns the timeout that a parameter such as pcmk_off_timeout gives, or else the cluster's. */
static cau_msec action_timeout(const struct cib *cib, const struct cib_resource *device,
                               const char *name)
{
    cau_msec timeout = cib_duration(parameter(device, name));
    return timeout > 0 ? timeout : cluster_timeout(cib);
}

static cau_msec longest_timeout(const struct capture_fencing *fencing)
{
    cau_msec timeout = cluster_timeout(fencing->cib);
    for (uint32_t i = 0; i < fencing->device_count; i++) {
        const struct cib_resource *device = fencing->devices[i];
        timeout = cau_msec_max(timeout, cib_duration(parameter(device, "pcmk_reboot_timeout")));
        timeout = cau_msec_max(timeout, cib_duration(parameter(device, "pcmk_off_timeout")));
    }
    return timeout;
}

/* Counts the devices in all levels for one node, each of which may run into its timeout. */
static uint32_t count_attempts(const struct cib *cib)
{
    uint32_t most = 1;
    CIB_EACH(first, cib->fencing_levels)
    {
        STRV devices = {0};
        CIB_EACH(level, first)
        {
            strv_split(&devices, streq(level->node, first->node) ? level->devices : "", ",");
        }
        most = devices.count > most ? devices.count : most;
    }
    return most;
}

static void assume_device_time(struct capture_fencing *fencing, struct cau_text *notes)
{
    bool sbd = has_sbd_disk(fencing);
    fencing->delay = sbd ? longest_timeout(fencing) : DEVICE_MS;
    fencing->unknown = longest_timeout(fencing) * count_attempts(fencing->cib);
    cau_text_printf(notes, "fencing: %s %" PRId64 "s; use --fencing-time for the actual time\n",
                    sbd ? "SBD's msgwait is as long as the timeout," : "a device takes",
                    fencing->delay / 1000);
}

/* The watchdog also stands in for a device that has lost power with its node. The wait for it then
 * begins when the device has failed. */
static void read_watchdog(struct capture_fencing *fencing, cau_msec measured,
                          struct cau_text *notes)
{
    const char *text = cib_option(fencing->cib, "stonith-watchdog-timeout");
    bool automatic = strtol(text, NULL, 10) < 0;
    cau_msec timeout = !automatic     ? cib_duration(text)
                       : measured > 0 ? measured
                                      : 2 * SBD_WATCHDOG_MS;
    if (timeout == 0 || !cib_is_true(cib_option(fencing->cib, "have-watchdog"))) {
        return;
    }
    fencing->by_watchdog = true;
    fencing->delay = cau_msec_max(fencing->delay, timeout);
    fencing->unknown += fencing->unknown > 0 ? timeout : 0;
    fencing->watchdog = has_sbd_disk(fencing) ? 0 : timeout / 2;
    if (automatic && measured == 0) {
        fencing->unknown = UNBOUNDED_MS;
        cau_text_say(notes, "fencing: SBD_WATCHDOG_TIMEOUT is 5 s; use --fencing-time for twice "
                            "its actual value\n");
    }
}

void capture_fencing_read(struct capture_fencing *ret, const struct cib *cib, cau_msec measured,
                          struct cau_text *notes)
{
    bool enabled = cib->configured && cib_is_true(cib_option(cib, "stonith-enabled"));
    *ret = (struct capture_fencing){.cib = cib, .enabled = enabled, .delay = measured};
    if (!ret->enabled) {
        return;
    }
    find_devices(ret);
    if (ret->device_count > 0 && measured == 0) {
        assume_device_time(ret, notes);
    }
    read_watchdog(ret, measured, notes);
}

void capture_fencing_clear(struct capture_fencing *fencing)
{
    free(fencing->devices);
}

bool capture_fencing_covers(const struct capture_fencing *fencing, const char *node)
{
    bool covered = watchdog_can_fence(fencing, node);
    for (uint32_t i = 0; i < fencing->device_count; i++) {
        covered |= can_fence(fencing->devices[i], node);
    }
    return covered;
}

/* ---- what fencing depends on ---- */

static enum scenario_fence_needs agent_needs(const char *agent)
{
    static const struct {
        const char *prefix;
        enum scenario_fence_needs needs;
    } agents[] = {
#define FENCE_AGENT(prefix, needs) {prefix, FENCE_NEEDS_##needs},
#include "real-backend/capture/config/fence_agents.def"
    };
    for (size_t i = 0; i < ARRAY_SIZE(agents); i++) {
        if (starts_with(wire_text(agent), agents[i].prefix)) {
            return agents[i].needs;
        }
    }
    return FENCE_NEEDS_UNSTATED;
}

static enum scenario_fence_needs device_needs(const struct cib *cib,
                                              const struct cib_resource *device, const char *node)
{
    enum scenario_fence_needs needs = agent_needs(device->type);
    if (!can_fence(device, node) || !is_usable_by_peer(cib, device, node)) {
        return FENCE_NEEDS_REPAIR;
    }
    return needs != FENCE_NEEDS_UNSTATED ? needs : FENCE_NEEDS_SITE_POWER;
}

/* `id` is from a level of the topology. */
static enum scenario_fence_needs listed_device_needs(const struct capture_fencing *fencing,
                                                     const char *id, const char *node)
{
    for (uint32_t i = 0; i < fencing->device_count; i++) {
        if (streq(fencing->devices[i]->id, id)) {
            return device_needs(fencing->cib, fencing->devices[i], node);
        }
    }
    return streq(id, "watchdog") && watchdog_can_fence(fencing, node) ? FENCE_NEEDS_NOTHING
                                                                      : FENCE_NEEDS_REPAIR;
}

static enum scenario_fence_needs level_needs(const struct capture_fencing *fencing,
                                             const struct cib_fencing_level *level)
{
    STRV ids = {0};
    enum scenario_fence_needs weakest = FENCE_NEEDS_NOTHING;
    strv_split(&ids, level->devices, ", ");
    for (uint32_t i = 0; i < ids.count; i++) {
        weakest = MIN(weakest, listed_device_needs(fencing, ids.list[i], level->node));
    }
    return weakest;
}

/* Only without a topology does Pacemaker fall back on a watchdog that nothing lists. */
enum scenario_fence_needs capture_fencing_needs(const struct capture_fencing *fencing,
                                                const char *node)
{
    enum scenario_fence_needs best = FENCE_NEEDS_UNSTATED;
    CIB_EACH(level, fencing->cib->fencing_levels)
    {
        best = streq(level->node, node) ? MAX(best, level_needs(fencing, level)) : best;
    }
    if (best != FENCE_NEEDS_UNSTATED) {
        return best;
    }
    best = watchdog_can_fence(fencing, node) ? FENCE_NEEDS_NOTHING : FENCE_NEEDS_REPAIR;
    for (uint32_t i = 0; i < fencing->device_count; i++) {
        best = MAX(best, device_needs(fencing->cib, fencing->devices[i], node));
    }
    return best;
}

void capture_fencing_note_unknown_agents(const struct capture_fencing *fencing,
                                         struct cau_text *notes)
{
    STRV agents = {0};
    for (uint32_t i = 0; fencing->given_needs == FENCE_NEEDS_UNSTATED && i < fencing->device_count;
         i++) {
        if (agent_needs(fencing->devices[i]->type) == FENCE_NEEDS_UNSTATED) {
            strv_add_once(&agents, wire_text(fencing->devices[i]->type));
        }
    }
    if (agents.count > 0) {
        CAU_OWNED char *list = strv_join(&agents, ", ");
        cau_text_printf(
            notes,
            "fence devices: %s works while the node's site has power; use --fence-needs if not\n",
            list);
    }
}

/* ---- levels that fail ---- */

/* Returns how long Pacemaker waits for a device that cannot answer without `lost`, else 0. A level
 * with several devices turns a reboot into "off" and "on". device_delay has fence_kdump's wait. */
static cau_msec device_failure_time(const struct cib *cib, const struct cib_resource *device,
                                    const char *node, enum scenario_fence_needs lost, bool is_alone)
{
    enum scenario_fence_needs needs = device_needs(cib, device, node);
    bool reboots = is_alone && !streq(cib_option(cib, "stonith-action"), "off");
    if (needs == FENCE_NEEDS_REPAIR || needs > lost || streq(device->type, "fence_kdump")) {
        return 0;
    }
    return action_timeout(cib, device, reboots ? "pcmk_reboot_timeout" : "pcmk_off_timeout");
}

/* A level ends with its first device that fails. */
static cau_msec level_failure_time(const struct capture_fencing *fencing,
                                   const struct cib_fencing_level *level,
                                   enum scenario_fence_needs lost)
{
    STRV ids = {0};
    cau_msec longest = 0;
    strv_split(&ids, level->devices, ", ");
    for (uint32_t i = 0; i < fencing->device_count; i++) {
        if (strv_contains(&ids, fencing->devices[i]->id)) {
            longest = cau_msec_max(longest, device_failure_time(fencing->cib, fencing->devices[i],
                                                                level->node, lost, ids.count == 1));
        }
    }
    return longest;
}

/* Returns how long devices fail before one works, while what `lost` names is missing; 0 if none
 * works. Without a topology, any device may be tried first. */
static cau_msec fallback_time(const struct capture_fencing *fencing, const char *node,
                              enum scenario_fence_needs lost)
{
    int32_t working = INT32_MAX; /* the index of the first level that works */
    cau_msec total = 0;
    if (capture_fencing_needs(fencing, node) <= lost) {
        return 0;
    }
    CIB_EACH(level, fencing->cib->fencing_levels)
    {
        if (streq(level->node, node) && level_needs(fencing, level) > lost) {
            working = MIN(working, cib_score(level->index, 0));
        }
    }
    CIB_EACH(level, fencing->cib->fencing_levels)
    {
        if (streq(level->node, node) && cib_score(level->index, 0) < working) {
            total = cau_msec_add(total, level_failure_time(fencing, level, lost));
        }
    }
    for (uint32_t i = 0; working == INT32_MAX && i < fencing->device_count; i++) {
        total = cau_msec_add(
            total, device_failure_time(fencing->cib, fencing->devices[i], node, lost, true));
    }
    return total;
}

/* ---- races ---- */

/* With a topology, all devices of the node may be used, one after the other. */
static cau_msec node_delay(const struct capture_fencing *fencing, const char *node)
{
    bool in_series = fencing->cib->fencing_levels != NULL;
    cau_msec total = 0;
    for (uint32_t i = 0; i < fencing->device_count; i++) {
        if (can_fence(fencing->devices[i], node)) {
            cau_msec delay = device_delay(fencing->devices[i], node);
            total = in_series ? total + delay : cau_msec_max(total, delay);
        }
    }
    return total;
}

/* priority-fencing-delay has no effect unless some resource has a priority. */
static bool has_priority_delay(const struct cib *cib)
{
    bool has_priority = false;
    CIB_EACH(resource, cib->resources)
    {
        has_priority |= cib_score(cib_get(resource->meta, "priority"), 0) != 0;
    }
    return has_priority && cib_duration(cib_option(cib, "priority-fencing-delay")) > 0;
}

/* A random delay or a heuristic picks a winner, and so does the storage between reservations. */
static bool decides_race(const struct cib_resource *device)
{
    return cib_duration(parameter(device, "pcmk_delay_max")) > 0 ||
           streq(device->type, "fence_scsi") || streq(device->type, "fence_mpath") ||
           starts_with(wire_text(device->type), "fence_heuristics");
}

bool capture_fencing_is_even_race(const struct capture_fencing *fencing, const char *a,
                                  const char *b)
{
    for (uint32_t i = 0; i < fencing->device_count; i++) {
        if (decides_race(fencing->devices[i])) {
            return false;
        }
    }
    return fencing->device_count > 0 && capture_fencing_needs(fencing, a) != FENCE_NEEDS_REPAIR &&
           capture_fencing_needs(fencing, b) != FENCE_NEEDS_REPAIR &&
           node_delay(fencing, a) == node_delay(fencing, b) && !has_priority_delay(fencing->cib);
}

/* Before Pacemaker 3.0, concurrent-fencing is off by default, except in builds for RHEL. Their
 * version has a part such as ".el9". */
static bool is_concurrent(const struct cib *cib)
{
    const char *value = cib_get(cib->options, "concurrent-fencing");
    const char *version = wire_text(cib_get(cib->options, "dc-version"));
    if (value != NULL) {
        return cib_is_true(value);
    }
    return cib_parse_version(version) >= CIB_VERSION(3, 0, 0) || strstr(version, ".el") != NULL;
}

/* By default, a device carries out one action at a time. */
static bool is_serial(const struct capture_fencing *fencing)
{
    bool serial = !is_concurrent(fencing->cib);
    for (uint32_t i = 0; i < fencing->device_count; i++) {
        int32_t limit = cib_score(parameter(fencing->devices[i], "pcmk_action_limit"), 1);
        uint32_t targets = 0;
        CIB_EACH(node, fencing->cib->nodes)
        {
            targets += can_fence(fencing->devices[i], node->name);
        }
        serial |= targets > 1 && (limit == 0 || limit == 1);
    }
    return serial;
}

/* ---- the scenario's keys ---- */

/* Pacemaker treats any other value as "stop". */
static void put_no_quorum_policy(struct json_writer *json, const struct cib *cib)
{
    static const char *const policies[] = {"freeze", "ignore", "demote", "fence"};
    const char *value = cib_option(cib, "no-quorum-policy");
    for (size_t i = 0; i < ARRAY_SIZE(policies); i++) {
        if (streq(value, policies[i])) {
            json_put_string(json, "no_quorum_policy", policies[i]);
        }
    }
}

void capture_fencing_put_cluster(struct json_writer *json, const struct capture_fencing *fencing)
{
    if (!fencing->cib->configured) {
        return;
    }
    json_begin_object(json, "fencing");
    json_put_bool(json, "enabled", fencing->enabled);
    capture_put_nonzero_duration(json, "decide_after", fencing->enabled ? CONTROLLER_PAUSES_MS : 0);
    capture_put_nonzero_duration(json, "delay", fencing->delay);
    capture_put_nonzero_duration(json, "unknown",
                                 fencing->unknown > fencing->delay ? fencing->unknown : 0);
    capture_put_nonzero_duration(json, "priority_delay",
                                 cib_duration(cib_option(fencing->cib, "priority-fencing-delay")));
    capture_put_nonzero_duration(json, "watchdog", fencing->watchdog);
    if (fencing->enabled && is_serial(fencing)) {
        json_put_bool(json, "serial", true);
    }
    if (leaves_node_off(fencing)) {
        json_put_string(json, "action", "off");
    }
    json_end(json);
    put_no_quorum_policy(json, fencing->cib);
    int32_t migrations = cib_score(cib_option(fencing->cib, "migration-limit"), -1);
    if (migrations > 0) {
        json_put_int(json, "migration_limit", migrations);
    }
}

static void put_fallback(struct json_writer *json, const struct capture_fencing *fencing,
                         const char *node)
{
    cau_msec node_power = fallback_time(fencing, node, FENCE_NEEDS_NODE_POWER);
    cau_msec site_power = fallback_time(fencing, node, FENCE_NEEDS_SITE_POWER);
    if (node_power > 0 || site_power > 0) {
        json_begin_object(json, "fence_fallback");
        capture_put_nonzero_duration(json, "node_power", node_power);
        capture_put_nonzero_duration(json, "site_power", site_power);
        json_end(json);
    }
}

void capture_fencing_put_node(struct json_writer *json, const struct capture_fencing *fencing,
                              const char *node)
{
    if (fencing->enabled) {
        uint8_t given = fencing->given_needs;
        json_put_string(
            json, "fence_needs",
            cau_word(&scenario_fence_needs_words,
                     given != FENCE_NEEDS_UNSTATED ? given : capture_fencing_needs(fencing, node)));
        put_fallback(json, fencing, node);
    }
    capture_put_nonzero_duration(json, "fencing_delay", node_delay(fencing, node));
}
