/* See hosts.h. */
#include "core/services/hosts.h"

enum cau_host_level cau_levels_get(const struct cau_levels *levels, uint32_t node)
{
    bool lacking = levels[node / 64].lacking >> node % 64 & 1;
    if (levels[node / 64].running >> node % 64 & 1) {
        return lacking ? CAU_HOST_RUNNING : CAU_HOST_READY;
    }
    return lacking ? CAU_HOST_PENDING : CAU_HOST_NONE;
}

static uint8_t instance_on(const struct cau_hosts *hosts, uint32_t node)
{
    return hosts->instances != NULL ? hosts->instances[node] : 0;
}

static uint32_t next_noted(const struct cau_hosts *hosts, uint32_t node)
{
    return hosts->next_noted != NULL ? hosts->next_noted(hosts, node) : node;
}

struct cau_counts cau_hosts_held(const struct cau_hosts *hosts)
{
    struct cau_counts held = {0};
    for (uint32_t i = 0; (i = next_noted(hosts, i)) < hosts->node_count; i++) {
        struct cau_host host = hosts->describe(hosts, i);
        held.running |= host.held && host.note.counts.running > 0;
        held.promoted |= host.held && host.note.counts.promoted > 0;
    }
    return held;
}

bool cau_hosts_noted_up(const struct cau_hosts *hosts)
{
    for (uint32_t i = 0; (i = next_noted(hosts, i)) < hosts->node_count; i++) {
        struct cau_host host = hosts->describe(hosts, i);
        if (host.note.counts.running > 0 && !host.was_down) {
            return true;
        }
    }
    return false;
}

bool cau_hosts_lost_to_ban(const struct cau_hosts *hosts, uint32_t node)
{
    if (!hosts->describe(hosts, node).banned || instance_on(hosts, node) != 0) {
        return false;
    }
    for (uint32_t i = 0; (i = next_noted(hosts, i)) < hosts->node_count; i++) {
        struct cau_host host = hosts->describe(hosts, i);
        if (host.noted_levels != NULL ? cau_levels_get(host.noted_levels, node) >= CAU_HOST_RUNNING
                                      : i == node && host.note.counts.running > 0) {
            return true;
        }
    }
    return false;
}

void cau_hosts_budget(struct cau_budget *budget, const struct cau_hosts *hosts, uint32_t node)
{
    budget->own = instance_on(hosts, node);
    if (!cau_budget_applies(hosts->service, budget)) {
        return;
    }
    for (uint32_t i = 0; i < hosts->node_count; i++) {
        struct cau_host host = hosts->describe(hosts, i);
        struct cau_budget_peer peer = {instance_on(hosts, i), host.note.own, host.in_service};
        if (i != node) {
            cau_budget_add_peer(budget, hosts->service, &peer);
        }
    }
}

struct cau_service_note cau_hosts_note(const struct cau_hosts *hosts, uint32_t node,
                                       const struct cau_levels *planned, struct cau_levels *levels)
{
    struct cau_service_note note = cau_note_begin(hosts->service, instance_on(hosts, node));
    bool lists_hosts = note.counts.running > 0 && hosts->instances != NULL;
    for (uint32_t i = 0; lists_hosts && i < hosts->node_count; i++) {
        struct cau_host host = hosts->describe(hosts, i);
        struct cau_recovery recovery = {0};
        if (hosts->instances[i] == 0 && host.note.own != 0) {
            cau_hosts_recovery(&recovery, hosts, i);
        }
        struct cau_note_host now = {.instance = hosts->instances[i],
                                    .in_service = host.in_service && !host.banned,
                                    .held = host.held && !host.banned && !host.had_failed,
                                    .planned = cau_levels_get(planned, i) >= CAU_HOST_RUNNING,
                                    .missing = recovery.own_missing};
        cau_levels_add(levels, i, cau_note_add_host(&note, hosts->service, &now));
    }
    return note;
}

/* Adds the other nodes whose level has changed since the node's note. */
static void add_peers(struct cau_peer_changes *changes, const struct cau_hosts *hosts,
                      uint32_t node, const struct cau_host *own)
{
    for (uint32_t word = 0; word < CAU_LEVELS_COUNT(hosts->node_count); word++) {
        const struct cau_levels *noted = &own->noted_levels[word];
        struct cau_levels now =
            hosts->levels != NULL ? hosts->levels[word] : (struct cau_levels){0};
        uint64_t changed = (noted->running ^ now.running) | (noted->lacking ^ now.lacking);
        for (; changed != 0; changed &= changed - 1) {
            uint32_t bit = (uint32_t)__builtin_ctzll(changed);
            if (64 * word + bit == node) {
                continue;
            }
            struct cau_host host = hosts->describe(hosts, 64 * word + bit);
            struct cau_peer peer = {.noted = (uint8_t)cau_levels_get(noted, bit),
                                    .now = (uint8_t)cau_levels_get(&now, bit),
                                    .own_note =
                                        (uint8_t)cau_instance_level(hosts->service, host.note.own),
                                    .drained_later = host.sequence > own->sequence,
                                    .in_service = host.in_service && !host.banned};
            cau_peer_changes_add(changes, hosts->service, &peer);
        }
    }
}

void cau_hosts_recovery(struct cau_recovery *ret, const struct cau_hosts *hosts, uint32_t node)
{
    struct cau_host own = hosts->describe(hosts, node);
    struct cau_peer_changes changes = {0};
    if (own.noted_levels != NULL) {
        add_peers(&changes, hosts, node, &own);
    }
    for (uint32_t i = 0; i < own.removed; i++) {
        cau_peer_changes_add(&changes, hosts->service, &(struct cau_peer){.noted = CAU_HOST_READY});
    }
    if (own.banned && own.note.own != 0) { /* its instance is excused like that of another node */
        struct cau_peer self = {.noted = (uint8_t)cau_instance_level(hosts->service, own.note.own)};
        cau_peer_changes_add(&changes, hosts->service, &self);
        own.note.own = 0;
    }
    cau_recovery_judge(ret, hosts->service, &own.note, instance_on(hosts, node), &changes);
}
