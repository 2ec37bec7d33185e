/* Reads the snapshot of a cluster: see snapshot.h. Here is what is not XML: what corosync's tools
 * print, and the store of a machine without Pacemaker. */
#include "real-backend/coordinator/snapshot_xml.h"

#include "core/util/strv.h"
#include "real-backend/node/cluster/store.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NO_RING 1 /* of a machine without Pacemaker: one membership for ever */

/* ---- corosync ---- */

/* The value behind "NAME:" at the start of a line, or NULL. */
static const char *after(const char *text, const char *name)
{
    const char *line;
    for (size_t size; next_line(&text, &line, &size);) {
        const char *rest = skip_prefix(line, name);
        if (rest != NULL && *rest == ':') {
            return rest + 1 + strspn(rest + 1, " \t");
        }
    }
    return NULL;
}

static uint32_t number_after(const char *text, const char *name)
{
    const char *value = after(text, name);
    return value == NULL ? 0 : (uint32_t)strtoul(value, NULL, 10);
}

static bool has_flag(const char *text, const char *flag)
{
    const char *flags = after(text, "Flags");
    CAU_OWNED char *line = flags == NULL ? NULL : xstrndup(flags, strcspn(flags, "\n"));
    return line != NULL && snapshot_has_word(line, flag);
}

/* The representative's node id and a sequence number, which together tell memberships apart.
 * Corosync 3.1 prints both in hexadecimal, "a.1f4"; earlier ones in decimal, "10/500", and an id
 * above 2^31 as a negative number. 0: there is none. */
static uint64_t ring_id(const char *quorum)
{
    const char *value = after(quorum, "Ring ID");
    if (value == NULL) {
        return 0;
    }
    int base = value[strcspn(value, "./\n")] == '/' ? 10 : 16;
    char *end;
    uint32_t representative = (uint32_t)strtoll(value, &end, base);
    bool both = end > value && (*end == '.' || *end == '/');
    return both ? (uint64_t)representative << 32 ^ strtoull(end + 1, NULL, base) : 0;
}

/* The votes of a voter that is present, by the membership table; the quorum device has the id 0:
 * "         0          1            Qdevice". False: it is not there. */
static bool present_votes(const char *quorum, uint32_t id, uint32_t *ret)
{
    for (const char *line = quorum; *line != '\0';
         line += strcspn(line, "\n"), line += *line == '\n') {
        unsigned voter, votes;
        if (sscanf(line, " %u %u", &voter, &votes) == 2 && voter == id) {
            *ret = votes;
            return true;
        }
    }
    return false;
}

/* Reads a member's Qdevice column: "A,V,NMW" is alive and voting, "A,NV,NMW" and "NR" are not. */
static bool has_qdevice_vote(const char *quorum, uint32_t id)
{
    const char *line;
    for (size_t size; next_line(&quorum, &line, &size);) {
        unsigned voter;
        char flags[5];
        if (sscanf(line, " %u %*u %4s", &voter, flags) == 2 && voter == id) {
            return strcmp(flags, "A,V,") == 0;
        }
    }
    return false;
}

static void read_votes(struct cau_votes *votes, const char *quorum)
{
    votes->expected = number_after(quorum, "Highest expected"); /* of all members */
    votes->total = number_after(quorum, "Total votes");
    votes->needed = number_after(quorum, "Quorum");
    votes->members = number_after(quorum, "Nodes");
    present_votes(quorum, 0, &votes->witness);
    votes->two_node = has_flag(quorum, "2Node");
    votes->auto_tie_breaker = has_flag(quorum, "AutoTieBreaker");
    votes->last_man_standing = has_flag(quorum, "LastManStanding");
    votes->allow_downscale = has_flag(quorum, "AllowDownscale");
}

/* One entry of the nodelist, found by its place: lines may come in any order. */
struct member {
    char name[256], address[256]; /* the latter is ring0_addr */
    uint32_t place, id, votes;
    bool matched;
};

static struct member *member_at(struct member *members, uint32_t *count, uint32_t place)
{
    for (uint32_t i = 0; i < *count; i++) {
        if (members[i].place == place) {
            return &members[i];
        }
    }
    members[*count] = (struct member){.place = place, .votes = 1};
    return &members[(*count)++];
}

/* "nodelist.node.I.KEY (TYPE) = VALUE" */
static struct member *read_members(const char *nodelist, uint32_t *ret_count)
{
    size_t lines = 1; /* each names at most one more member */
    for (const char *at = nodelist; (at = strchr(at, '\n')) != NULL; at++) {
        lines++;
    }
    struct member *members = xcalloc(lines, sizeof *members);
    uint32_t count = 0;
    for (const char *line = nodelist; *line != '\0';
         line += strcspn(line, "\n"), line += *line == '\n') {
        unsigned place;
        char key[32];
        int value = 0;
        if (sscanf(line, "nodelist.node.%u.%31s (%*[a-z0-9]) = %n", &place, key, &value) != 2 ||
            value == 0) {
            continue;
        }
        struct member *member = member_at(members, &count, place);
        const char *text = line + value;
        size_t size = strcspn(text, "\n");
        if (strcmp(key, "name") == 0 && size < sizeof member->name) {
            snprintf(member->name, sizeof member->name, "%.*s", (int)size, text);
        } else if (strcmp(key, "ring0_addr") == 0 && size < sizeof member->address) {
            snprintf(member->address, sizeof member->address, "%.*s", (int)size, text);
        } else if (strcmp(key, "nodeid") == 0) {
            member->id = (uint32_t)strtoul(text, NULL, 10);
        } else if (strcmp(key, "quorum_votes") == 0) {
            member->votes = (uint32_t)strtoul(text, NULL, 10);
        }
    }
    *ret_count = count;
    return members;
}

/* Returns Corosync's id of a node, or 0 if it is no member or its id in the CIB is no number. */
static uint32_t member_id(const struct snapshot_node *node)
{
    char *end;
    unsigned long id = strtoul(node->id, &end, 10);
    return node->facts.kind == CAU_KIND_MEMBER && *end == '\0' ? (uint32_t)id : 0;
}

/* Without a nodeid, Corosync takes the IPv4 address for the id, less its highest bit with
 * clear_node_high_bit. Without a name, Pacemaker takes a host name in ring0_addr. */
static bool is_member(const struct member *member, const struct snapshot_node *node)
{
    uint32_t id = member_id(node);
    struct in_addr address;
    if (member->id != 0 && id != 0) {
        return id == member->id;
    }
    if (id != 0 && inet_pton(AF_INET, member->address, &address) == 1 &&
        (id == ntohl(address.s_addr) || id == (ntohl(address.s_addr) & INT32_MAX))) {
        return true;
    }
    return streq(node->name, *member->name != '\0' ? member->name : member->address);
}

/* Returns a node that matches no entry but may be one, because an id and a name are missing. */
static const struct snapshot_node *find_ambiguous_node(const struct snapshot *snapshot,
                                                       const struct member *members, uint32_t count)
{
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        for (uint32_t k = 0; node->unlisted && k < count; k++) {
            if (!members[k].matched && *members[k].name == '\0' &&
                (members[k].id == 0 || member_id(node) == 0)) {
                return node;
            }
        }
    }
    return NULL;
}

static void find_absent_nodes(struct snapshot *snapshot, const struct member *members,
                              uint32_t count)
{
    CAU_TEXT(names);
    for (const struct member *member = members; member < members + count; member++) {
        snapshot->listed_votes += member->votes;
        if (!member->matched && member->votes > 0) {
            cau_text_item(&names, ", ", "%s",
                          *member->name != '\0' ? member->name : member->address);
        }
    }
    snapshot->absent_nodes = names.size > 0 ? cau_text_take(&names) : NULL;
}

/* Who the reporter is, and the votes of the nodes: as configured, and as they are for those
 * present. Without a nodelist (multicast, before Corosync 3) each node that is not there has one.
 * Returns the result of find_ambiguous_node. */
static const struct snapshot_node *read_nodelist(struct snapshot *snapshot, const char *nodelist,
                                                 const char *quorum)
{
    uint32_t count;
    CAU_OWNED struct member *members = read_members(nodelist, &count);
    uint32_t reporter = number_after(quorum, "Node ID");
    bool is_file = *quorum == '\0'; /* whose ids need not be Corosync's */
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        struct snapshot_node *node = &snapshot->nodes[i];
        uint32_t id = member_id(node);
        bool voter = id != 0;
        uint32_t votes = count == 0 && (voter || (is_file && node->facts.kind == CAU_KIND_MEMBER));
        node->unlisted = node->facts.kind == CAU_KIND_MEMBER && count > 0;
        for (uint32_t k = 0; node->facts.kind == CAU_KIND_MEMBER && k < count; k++) {
            if (is_member(&members[k], node)) {
                members[k].matched = true;
                votes = members[k].votes;
                node->unlisted = false;
            }
        }
        if (voter) {
            node->in_corosync = present_votes(quorum, id, &votes);
            node->qdevice_votes = has_qdevice_vote(quorum, id);
        }
        node->facts.votes = (uint16_t)votes;
        snapshot->observer.node = voter && id == reporter ? i : snapshot->observer.node;
    }
    find_absent_nodes(snapshot, members, count);
    return find_ambiguous_node(snapshot, members, count);
}

/* The value behind "KEY (str) = ", up to the end of its line; NULL: it is not there. */
static const char *configured(const char *nodelist, const char *key)
{
    const char *line = strstr(nodelist, key);
    return line != NULL ? line + strlen(key) : NULL;
}

/* Who breaks a tie: the lowest node, the highest, or the first of a list that there is. */
static uint32_t tie_breaker_of(const struct snapshot *snapshot, const char *nodelist)
{
    const char *said = configured(nodelist, "quorum.auto_tie_breaker_node (str) = ");
    bool lowest = said == NULL || starts_with(said, "lowest");
    bool highest = !lowest && starts_with(said, "highest");
    unsigned long best = 0, id;
    uint32_t found = CAU_NO_NODE;
    for (uint32_t i = 0; (lowest || highest) && i < snapshot->node_count; i++) {
        id = member_id(&snapshot->nodes[i]);
        if (id != 0 && (best == 0 || (lowest ? id < best : id > best))) {
            best = id;
            found = i;
        }
    }
    char *rest;
    for (; said != NULL && found == CAU_NO_NODE && (id = strtoul(said, &rest, 10)) != 0;
         said = rest) {
        for (uint32_t i = 0; i < snapshot->node_count; i++) {
            found = member_id(&snapshot->nodes[i]) == id ? i : found;
        }
    }
    return found;
}

/* Returns the cluster_name of corosync.conf, malloc'd, or an empty string. */
static char *read_cluster_name(const char *nodelist)
{
    const char *name = wire_text(configured(nodelist, "totem.cluster_name (str) = "));
    return xstrndup(name, strcspn(name, "\n"));
}

/* Is that the name of a node, with or without a domain? */
static bool names_node(const struct snapshot *snapshot, const char *name)
{
    size_t size = strcspn(name, ".");
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const char *other = snapshot->nodes[i].name;
        if (strcspn(other, ".") == size && strncmp(other, name, size) == 0) {
            return true;
        }
    }
    return false;
}

/* Nodes are matched by their ids, which most clusters share, so only names can show that a file
 * belongs to another cluster. The cluster or some nodes may have been renamed, but not all. */
static bool is_foreign(const struct snapshot *snapshot, const char *nodelist)
{
    CAU_OWNED char *name = read_cluster_name(nodelist);
    bool has_names = *name != '\0' && *snapshot->cluster_name != '\0';
    bool matches = has_names && streq(name, snapshot->cluster_name);
    uint32_t count;
    CAU_OWNED struct member *members = read_members(nodelist, &count);
    for (uint32_t i = 0; i < count; i++) {
        has_names |= *members[i].name != '\0';
        matches |=
            names_node(snapshot, members[i].name) || names_node(snapshot, members[i].address);
    }
    return has_names && !matches;
}

/* A cluster that has no name in its CIB is called as in corosync.conf, or like its first node. */
static void name_cluster(struct snapshot *snapshot, const char *nodelist)
{
    if (*snapshot->cluster_name == '\0') {
        cau_replace(&snapshot->cluster_name, read_cluster_name(nodelist));
    }
    if (*snapshot->cluster_name == '\0' && snapshot->node_count > 0) {
        cau_replace(&snapshot->cluster_name, xstrdup(snapshot->nodes[0].name));
    }
}

/* Corosync without votequorum tells of a membership and of no votes. */
static bool counts_votes(const char *quorum)
{
    const char *provider = after(quorum, "Quorum provider");
    return provider == NULL || starts_with(provider, "corosync_votequorum");
}

int snapshot_read(struct snapshot *ret, const struct wire_cluster *cluster)
{
    const char *quorum = wire_text(cluster->quorum);
    *ret = (struct snapshot){.observer.node = CAU_NO_NODE, .tie_breaker = CAU_NO_NODE};
    if (cluster->too_large) {
        ret->refusal =
            xasprintf("the CIB with its status exceeds the limit of %u MiB", NODE_OUTPUT_MAX >> 20);
        return -EFBIG;
    }
    if (!counts_votes(quorum)) {
        return -ENOTSUP;
    }
    ret->observer.ring = ring_id(quorum);
    if (ret->observer.ring == 0 || wire_text(cluster->nodelist)[0] == '\0') {
        return -EAGAIN;
    }
    const char *quorate = after(quorum, "Quorate");
    ret->observer.quorate = quorate != NULL && starts_with(quorate, "Yes");
    read_votes(&ret->votes, quorum);
    ret->has_qdevice = has_flag(quorum, "Qdevice") ||
                       configured(cluster->nodelist, "quorum.device.model (str) = ") != NULL;
    if (ret->votes.needed == 0 || ret->votes.members == 0) {
        return -EAGAIN;
    }
    int rc = snapshot_xml_read(ret, cluster);
    if (rc < 0) {
        return rc;
    }
    read_nodelist(ret, cluster->nodelist, quorum);
    name_cluster(ret, cluster->nodelist);
    ret->tie_breaker = tie_breaker_of(ret, cluster->nodelist);
    if (!wire_lock_scan(ret->lock_text, &ret->lock)) {
        ret->lock = (struct cau_lock){0}; /* whoever writes is refused, and told the text */
    }
    return 0;
}

/* ---- without Pacemaker ---- */

int snapshot_read_machine(struct snapshot *ret, const struct wire_look *look)
{
    const struct wire_node *self = &look->node;
    const struct wire_cluster *cluster = &look->cluster;
    struct node_store store;
    CAU_AT_END(cau_pool_done) struct cau_pool pool = {0};
    CAU_OWNED char *why = NULL;
    if (!node_store_scan(wire_text(cluster->store), &store, &pool, &why)) {
        return -EAGAIN;
    }
    struct snapshot_node *node = snapshot_add_node(ret, wire_text(self->name), "1");
    CAU_OWNED char *done = xasprintf("%llu", (unsigned long long)store.ack);
    snapshot_read_request(&ret->request, store.request, done);
    ret->cluster_name = xstrdup(wire_text(self->name));
    ret->lock_text = xstrdup(wire_text(store.lock));
    ret->progress = xstrdup(wire_text(store.progress));
    ret->holder = xstrdup(wire_text(cluster->holder));
    ret->marks = xstrdup(wire_text(cluster->marks));
    ret->votes = (struct cau_votes){.expected = 1, .total = 1, .needed = 1, .members = 1};
    ret->observer = (struct cau_observer){.ring = NO_RING, .node = 0, .quorate = true};
    ret->idle = true;
    bool ours = wire_text(store.by)[0] != '\0' && (store.standby || store.maintenance);
    node->facts.member = true;
    node->facts.votes = 1;
    node->facts.standby = ours ? CAU_STANDBY_OURS : CAU_STANDBY_NO;
    node->facts.maintenance = store.maintenance;
    node->undrained = ours && store.maintenance;
    cau_replace(&node->mark, xstrdup(wire_text(store.by)));
    return wire_lock_scan(ret->lock_text, &ret->lock) ? 0 : -EAGAIN;
}

/* ---- life ---- */

int snapshot_read_file(struct snapshot *ret, const struct wire_cluster *cluster)
{
    const char *nodelist = wire_text(cluster->nodelist);
    *ret = (struct snapshot){.observer.node = CAU_NO_NODE};
    int rc = snapshot_xml_read(ret, cluster);
    if (rc < 0) {
        return rc;
    }
    const struct snapshot_node *ambiguous = read_nodelist(ret, nodelist, "");
    if (ambiguous != NULL) {
        ret->refusal =
            xasprintf("no entry in the nodelist of corosync.conf can be matched with the "
                      "node %s; add `name: %s` to its entry in a copy of that file, and "
                      "give the copy with --corosync-conf",
                      ambiguous->name, ambiguous->name);
        return -EINVAL;
    }
    ret->foreign_nodelist = is_foreign(ret, nodelist);
    name_cluster(ret, nodelist);
    ret->tie_breaker = tie_breaker_of(ret, nodelist);
    return 0;
}
