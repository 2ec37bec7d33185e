/* Creates, copies, hashes and frees the state of the service checker. */
#include "sim/checker/services/state.h"

#include "core/util/alloc.h"
#include "sim/checker/services.h"
#include "sim/world/digest.h"

#include <stdlib.h>

void service_drain_clear(struct drain *drain)
{
    for (uint32_t i = 0; i < drain->entry_count; i++) {
        free(drain->entries[i].hosts);
    }
    free(drain->entries);
    free(drain->excused);
}

struct service_checker *service_checker_new(struct sim_checker *parent)
{
    const struct scenario *scenario = parent->scenario;
    struct service_checker *c = xcalloc(1, sizeof *c);

    *c = (struct service_checker){
        .scenario = scenario,
        .parent = parent,
        .nodes = xcalloc(scenario->node_count, sizeof *c->nodes),
        .recovering = xcalloc(scenario->node_count, sizeof *c->recovering),
        .down_since = xcalloc(scenario->service_count + 1, sizeof *c->down_since),
        .starts_can_fail =
            scenario_has_service_events(scenario) || scenario_starts_can_fail(scenario),
        .last_split = LONG_AGO,
        .trouble_at = xcalloc(scenario->service_count + 1, sizeof *c->trouble_at),
        .last_change = LONG_AGO};
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        c->down_since[i] = SIM_NEVER;
        c->trouble_at[i] = LONG_AGO;
    }
    for (uint32_t n = 0; n < scenario->node_count; n++) {
        c->nodes[n].failed_at = SIM_NEVER;
        c->nodes[n].away_at = LONG_AGO;
    }
    return c;
}

static void *copy_of(const void *data, size_t count, size_t size)
{
    return data != NULL ? xmemdup(data, count, size) : NULL;
}

struct service_checker *service_checker_copy(const struct service_checker *from,
                                             struct sim_checker *parent)
{
    const struct scenario *s = from->scenario;
    struct service_checker *c = xmemdup(from, 1, sizeof *c);

    c->parent = parent;
    c->nodes = xmemdup(c->nodes, s->node_count, sizeof *c->nodes);
    c->recovering = xmemdup(c->recovering, s->node_count, sizeof *c->recovering);
    c->trouble_at = xmemdup(c->trouble_at, s->service_count, sizeof *c->trouble_at);
    c->down_since = xmemdup(c->down_since, s->service_count, sizeof *c->down_since);
    for (uint32_t n = 0; n < s->node_count; n++) {
        struct drain *drain = &c->nodes[n].drain;

        c->nodes[n].failed = copy_of(c->nodes[n].failed, s->service_count, sizeof(bool));
        drain->excused = copy_of(drain->excused, s->service_count, sizeof(bool));
        drain->entries = copy_of(drain->entries, drain->entry_count, sizeof *drain->entries);
        for (uint32_t i = 0; i < drain->entry_count; i++) {
            struct entry *e = &drain->entries[i];

            e->hosts = copy_of(e->hosts, e->host_count, sizeof *e->hosts);
        }
    }
    return c;
}

/* Every rule here compares a time with the present or with a drain whose turn is still open,
 * so an old time is like none at all. */
static int64_t digest_time(sim_nsec time, sim_nsec now, sim_nsec cutoff)
{
    return time < cutoff ? INT64_MIN : time == SIM_NEVER ? SIM_NEVER : time - now;
}

static void digest_host(const struct service_checker *c, const struct host_state *host,
                        sim_nsec now, sim_nsec cutoff, struct sim_digest *digest)
{
    const struct drain *drain = &host->drain;
    size_t services = c->scenario->service_count;
    bool waits =
        c->scenario->coordinators[c->parent->run.holder].options.policy.recover_limit_ms > 0;
    const int64_t fields[] = {digest_time(drain->began, now, cutoff),
                              drain->out ? digest_time(drain->emptied, now, cutoff) : 0,
                              digest_time(host->failed_at, now, cutoff),
                              digest_time(host->away_at, now, waits ? cutoff : 0),
                              (int64_t)drain->run.lo,
                              drain->early_for,
                              drain->entry_count,
                              drain->guarded | drain->out << 1 | drain->returned << 2 |
                                  drain->failed_back << 3 | host->recovering << 4,
                              host->failed_service};

    sim_digest_add(digest, fields, sizeof fields);
    sim_digest_add(digest, host->failed, host->failed != NULL ? services : 0);
    sim_digest_add(digest, drain->excused, drain->excused != NULL ? services : 0);
    for (uint32_t i = 0; i < drain->entry_count; i++) {
        const struct entry *e = &drain->entries[i];
        const uint32_t counts[] = {e->service,      e->before.running, e->before.promoted,
                                   e->before.ready, e->before.up,      e->running,
                                   e->promoted,     e->in_sync,        e->own,
                                   e->own_in_sync,  e->changed};

        sim_digest_add(digest, counts, sizeof counts);
        sim_digest_add(digest, e->hosts, e->host_count * sizeof *e->hosts);
    }
}

void service_checker_digest(const struct service_checker *c, sim_nsec now, sim_nsec cutoff,
                            struct sim_digest *digest)
{
    const int64_t fields[] = {digest_time(c->last_change, now, cutoff),
                              digest_time(c->last_split, now, cutoff), c->start_failed};

    sim_digest_add(digest, fields, sizeof fields);
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        digest_host(c, &c->nodes[n], now, cutoff, digest);
    }
    for (uint32_t i = 0; i < c->scenario->service_count; i++) {
        const int64_t times[] = {i, digest_time(c->down_since[i], now, cutoff),
                                 digest_time(c->trouble_at[i], now, cutoff)};

        if (c->down_since[i] != SIM_NEVER || c->trouble_at[i] >= cutoff) {
            sim_digest_add(digest, times, sizeof times);
        }
    }
}

void service_checker_free(struct service_checker *c)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        service_drain_clear(&c->nodes[n].drain);
        free(c->nodes[n].failed);
    }
    free(c->nodes);
    free(c->recovering);
    free(c->down_since);
    free(c->trouble_at);
    free(c);
}
