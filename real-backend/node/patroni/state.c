/* See state.h. */
#include "real-backend/node/patroni/state.h"

#include "core/driver/rows.h"

#define STORE_VERSION 1

#define FIELDS(name, s)                                                                            \
    const struct cau_fields cau_fields_##name = WIRE_FIELDS(s, #name, name##_rows)

static const struct cau_field member_rows[] = {
    NEEDED(struct patroni_member, name, TEXT),
    NEEDED(struct patroni_member, hosts, TEXT),
    NEEDED(struct patroni_member, state, TEXT),
    NEEDED(struct patroni_member, ban, TEXT),
    PLAIN(struct patroni_member, site, TEXT),
    PLAIN(struct patroni_member, version, UINT),
    PLAIN(struct patroni_member, is_version_3_0, BOOL),
    PLAIN(struct patroni_member, priority, UINT),
    PLAIN(struct patroni_member, is_primary, BOOL),
    PLAIN(struct patroni_member, is_synchronous, BOOL),
    PLAIN(struct patroni_member, nofailover, BOOL),
    PLAIN(struct patroni_member, nosync, BOOL),
    PLAIN(struct patroni_member, nostream, BOOL),
    PLAIN(struct patroni_member, noloadbalance, BOOL),
    PLAIN(struct patroni_member, replicates_elsewhere, BOOL),
};
static FIELDS(member, struct patroni_member);

static const struct cau_field voter_rows[] = {
    NEEDED(struct patroni_voter, name, TEXT),
    NEEDED(struct patroni_voter, hosts, TEXT),
    PLAIN(struct patroni_voter, is_healthy, BOOL),
    PLAIN(struct patroni_voter, is_learner, BOOL),
};
static FIELDS(voter, struct patroni_voter);

static const struct cau_field settings_rows[] = {
    PLAIN(struct patroni_settings, ttl, UINT),
    PLAIN(struct patroni_settings, loop_wait, UINT),
    PLAIN(struct patroni_settings, retry_timeout, UINT),
    PLAIN(struct patroni_settings, synchronous_node_count, UINT),
    PLAIN(struct patroni_settings, synchronous_mode, BOOL),
    PLAIN(struct patroni_settings, synchronous_mode_strict, BOOL),
    PLAIN(struct patroni_settings, failsafe_mode, BOOL),
    PLAIN(struct patroni_settings, pause, BOOL),
    PLAIN(struct patroni_settings, standby_cluster, BOOL),
};
static FIELDS(settings, struct patroni_settings);

static const struct cau_field state_rows[] = {
    PLAIN(struct patroni_state, problem, TEXT),
    PLAIN(struct patroni_state, scope, TEXT),
    PLAIN(struct patroni_state, self, TEXT),
    PLAIN(struct patroni_state, scheduled_at, TEXT),
    PLAIN(struct patroni_state, slots, TEXT),
    PLAIN(struct patroni_state, leader, TEXT),
    STRUCT(struct patroni_state, settings, settings),
    LIST(struct patroni_state, members, member, member_count),
    LIST(struct patroni_state, voters, voter, voter_count),
    PLAIN(struct patroni_state, uses_proxy, BOOL),
    PLAIN(struct patroni_state, is_unsupported, BOOL),
    PLAIN(struct patroni_state, is_switching, BOOL),
    PLAIN(struct patroni_state, primary_is_silent, BOOL),
};
const struct cau_fields patroni_state_fields =
    WIRE_FIELDS(struct patroni_state, "state", state_rows);

/* ---- the document ---- */

static const struct cau_field known_member_rows[] = {
    NEEDED(struct store_member, name, TEXT),
    NEEDED(struct store_member, hosts, TEXT),
};
static FIELDS(known_member, struct store_member);

static const struct cau_field stored_node_rows[] = {
    NEEDED(struct store_node, name, TEXT),        NEEDED(struct store_node, by, TEXT),
    NEEDED(struct store_node, note, TEXT),        NEEDED(struct store_node, ban, TEXT),
    NEEDED(struct store_node, state, TEXT),       PLAIN(struct store_node, failed_at, MSEC),
    PLAIN(struct store_node, draining, BOOL),     PLAIN(struct store_node, excluded, BOOL),
    PLAIN(struct store_node, gave_primary, BOOL),
};
static FIELDS(stored_node, struct store_node);

static const struct cau_field store_rows[] = {
    NEEDED(struct node_store, version, UINT),
    NEEDED(struct node_store, lock, TEXT),
    NEEDED(struct node_store, progress, TEXT),
    NEEDED(struct node_store, holder, TEXT),
    NEEDED(struct node_store, marks, TEXT),
    NEEDED(struct node_store, request, TEXT),
    PLAIN(struct node_store, ack, UINT),
    NEEDED(struct node_store, waiting, TEXT),
    PLAIN(struct node_store, primaries, TEXT),
    LIST(struct node_store, members, known_member, member_count),
    LIST(struct node_store, nodes, stored_node, node_count),
};
const struct cau_fields patroni_store_fields = WIRE_FIELDS(struct node_store, "store", store_rows);

char *patroni_store_parse(const char *text, struct node_store *ret, struct cau_pool *pool)
{
    if (*text == '\0') {
        *ret = (struct node_store){.version = STORE_VERSION};
        ret->lock = ret->progress = ret->holder = ret->marks = ret->request = ret->waiting = "";
        return NULL;
    }
    CAU_OWNED char *why = wire_read_object(text, strlen(text), &patroni_store_fields, ret, pool);
    if (why == NULL && ret->version == STORE_VERSION) {
        return NULL;
    }
    return xasprintf("the key " PATRONI_KEY " beside Patroni's keys in etcd is damaged, or from a "
                     "later version of Caucus (%s)",
                     why != NULL ? why : "its version is unknown");
}

/* ---- queries ---- */

const struct patroni_member *patroni_find_member(const struct patroni_state *state,
                                                 const char *name)
{
    for (uint32_t i = 0; i < state->member_count; i++) {
        if (streq(state->members[i].name, name)) {
            return &state->members[i];
        }
    }
    return NULL;
}

struct store_node *patroni_find_node(const struct node_store *store, const char *name)
{
    for (uint32_t i = 0; i < store->node_count; i++) {
        if (streq(store->nodes[i].name, name)) {
            return &store->nodes[i];
        }
    }
    return NULL;
}

bool patroni_member_is_running(const struct patroni_member *member)
{
    return member != NULL && streq(member->state, "running");
}

bool patroni_member_is_stopped(const struct patroni_member *member)
{
    return member == NULL || streq(member->state, "stopped") || streq(member->state, "crashed") ||
           ends_with(member->state, "failed");
}

bool patroni_is_replica_only(const struct patroni_member *member)
{
    return member != NULL && !member->is_primary && member->nofailover && *member->ban == '\0';
}

bool patroni_may_succeed(const struct patroni_state *state, const struct patroni_member *member)
{
    return patroni_member_is_running(member) && !member->nofailover &&
           (member->is_synchronous || !state->settings.synchronous_mode);
}
