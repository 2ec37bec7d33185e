/* The nodes, votes and store of a Patroni cluster: see patroni.h. */
#include "real-backend/coordinator/patroni/patroni.h"

#include "real-backend/coordinator/snapshot_xml.h"

#include <errno.h>
#include <strings.h>

/* ---- nodes ---- */

static bool share_host(const char *hosts, const char *other_hosts)
{
    STRV list = {0};
    strv_split(&list, hosts, " ");
    for (uint32_t i = 0; i < list.count; i++) {
        if (snapshot_has_word(other_hosts, list.list[i])) {
            return true;
        }
    }
    return false;
}

static struct snapshot_node *add_node(struct snapshot *snapshot, const char *name,
                                      const char *hosts)
{
    struct snapshot_node *node = snapshot_add_node(snapshot, name, NULL);
    if (node->address == NULL && *hosts != '\0') {
        node->address = xstrndup(hosts, strcspn(hosts, " "));
    }
    return node;
}

/* A member that has been added but has never started has no name yet. */
static char *name_voter(const struct patroni_voter *voter)
{
    const char *name = *voter->name != '\0' ? voter->name : voter->hosts;
    return xstrndup(name, strcspn(name, " "));
}

static void add_voters(struct snapshot *snapshot)
{
    const struct patroni_state *state = &snapshot->patroni;
    struct cau_votes *votes = &snapshot->votes;
    for (uint32_t i = 0; i < state->voter_count; i++) {
        const struct patroni_voter *voter = &state->voters[i];
        CAU_OWNED char *name = name_voter(voter);
        struct snapshot_node *node = add_node(snapshot, name, voter->hosts);
        node->has_etcd = !voter->is_learner;
        node->lacks_vote = node->has_etcd && !voter->is_healthy;
        node->facts.member = voter->is_healthy;
        node->presence_unknown = voter->is_learner && !voter->is_healthy;
        node->facts.votes = node->has_etcd;
        votes->expected += node->has_etcd;
        votes->total += node->has_etcd && voter->is_healthy;
        snapshot->observer.ring +=
            voter->is_healthy ? wire_hash(WIRE_HASH_START, name, strlen(name)) : 0;
    }
    /* The keys came by a linearizable read, which proves a majority even if a check was too slow.
     */
    votes->needed = votes->expected / 2 + 1;
    votes->total = votes->total > votes->needed ? votes->total : votes->needed;
    snapshot->observer.ring |= 1;
    snapshot->observer.quorate = true;
}

/* Adds a member of Patroni to its machine's node, unless the snapshot has it already. */
static void add_copy(struct snapshot *snapshot, const char *name, const char *hosts)
{
    const struct patroni_state *state = &snapshot->patroni;
    CAU_OWNED char *node_name = xstrdup(name);
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        if (streq(snapshot->nodes[i].copy, name)) {
            return;
        }
    }
    for (uint32_t i = 0; i < state->voter_count; i++) {
        const struct patroni_voter *voter = &state->voters[i];
        CAU_OWNED char *voter_name = name_voter(voter);
        if ((strcasecmp(voter->name, name) == 0 || share_host(voter->hosts, hosts)) &&
            snapshot_find_node(snapshot, voter_name)->copy == NULL) {
            cau_replace(&node_name, xstrdup(voter_name));
        }
    }
    add_node(snapshot, node_name, hosts)->copy = name;
}

static void apply_entry(struct snapshot_node *node, const struct store_node *entry)
{
    node->facts.standby = *entry->by != '\0' ? CAU_STANDBY_OURS : CAU_STANDBY_NO;
    node->updating_suspended = entry->excluded;
    cau_replace(&node->mark, xstrdup(entry->by));
    cau_replace(&node->note, xstrdup(entry->note));
    cau_replace(&node->node_state, xstrdup(entry->state));
}

/* A node is present if its etcd or its Patroni shows that. Where neither can, because a drain has
 * stopped Patroni or an update may be restarting etcd, only a login tells. */
static void judge_presence(struct snapshot *snapshot, struct snapshot_node *node)
{
    node->facts.member |=
        !patroni_member_is_stopped(patroni_find_member(&snapshot->patroni, node->copy));
    node->presence_unknown =
        !node->facts.member && (!node->has_etcd || node->facts.standby == CAU_STANDBY_OURS);
    node->facts.member |= node->presence_unknown;
    if (node->facts.member && node->lacks_vote) {
        node->facts.votes = 0;
    }
    snapshot->votes.members += node->facts.member;
}

static int compare_nodes(const void *a, const void *b)
{
    return strverscmp(((const struct snapshot_node *)a)->name,
                      ((const struct snapshot_node *)b)->name);
}

static void add_nodes(struct snapshot *snapshot, const struct node_store *store)
{
    const struct patroni_state *state = &snapshot->patroni;
    add_voters(snapshot);
    for (uint32_t i = 0; i < state->member_count; i++) {
        add_copy(snapshot, state->members[i].name, state->members[i].hosts);
    }
    for (uint32_t i = 0; i < store->member_count; i++) {
        add_copy(snapshot, store->members[i].name, store->members[i].hosts);
    }
    qsort(snapshot->nodes, snapshot->node_count, sizeof *snapshot->nodes, compare_nodes);
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        struct snapshot_node *node = &snapshot->nodes[i];
        const struct store_node *entry = patroni_find_node(store, node->name);
        node->facts.node = i;
        if (entry != NULL) {
            apply_entry(node, entry);
        }
        judge_presence(snapshot, node);
        if (streq(node->copy, state->self)) {
            snapshot->observer.node = i;
        }
    }
}

/* ---- all of it ---- */

static void read_store(struct snapshot *snapshot, const struct node_store *store)
{
    CAU_OWNED char *done = xasprintf("%llu", (unsigned long long)store->ack);
    snapshot_read_request(&snapshot->request, store->request, done);
    snapshot->lock_text = xstrdup(store->lock);
    snapshot->progress = xstrdup(store->progress);
    snapshot->holder = xstrdup(store->holder);
    snapshot->marks = xstrdup(store->marks);
    snapshot->primaries = xstrdup(wire_text(store->primaries));
    if (!wire_lock_scan(snapshot->lock_text, &snapshot->lock)) {
        snapshot->lock = (struct cau_lock){0}; /* each write is then refused */
    }
}

int patroni_read_look(struct snapshot *ret, const struct wire_look *look)
{
    const char *text = wire_text(look->cluster.patroni);
    struct patroni_state *state = &ret->patroni;
    ret->refusal = wire_read_object(text, strlen(text), &patroni_state_fields, state, &ret->pool);
    if (ret->refusal != NULL) {
        return -EAGAIN;
    }
    if (state->problem != NULL || state->voter_count == 0) {
        ret->refusal = xstrdup(state->problem != NULL ? state->problem : "etcd lists no members");
        return state->is_unsupported ? -EPERM : -EAGAIN;
    }
    struct node_store store;
    ret->refusal = patroni_store_parse(wire_text(look->cluster.store), &store, &ret->pool);
    if (ret->refusal != NULL) {
        return -EPERM;
    }
    ret->cluster_name = xstrdup(wire_text(state->scope));
    ret->maintenance = state->settings.pause;
    read_store(ret, &store);
    add_nodes(ret, &store);
    patroni_add_service(ret, &store);
    return 0;
}
