/* The rules for Patroni clusters: see check.h. */
#include "real-backend/run/check/check.h"

static void check_version_mix(struct check *check)
{
    const struct patroni_state *state = &check->snapshot->patroni;
    const char *old = NULL, *new = NULL;
    for (uint32_t i = 0; i < state->member_count; i++) {
        old = state->members[i].is_version_3_0 ? state->members[i].name : old;
        new = state->members[i].version >= 4 ? state->members[i].name : new;
    }
    if (old != NULL && new != NULL) {
        check_find(check, NULL, "patroni --version",
                   "%s runs Patroni 3.0 and %s version 4 or later, and a failover between those is "
                   "not reliable; bring each member to 3.1 or later first",
                   old, new);
    }
}

/* The keys were read, so a majority of etcd works. */
static void check_gateway(struct check *check)
{
    const struct patroni_state *state = &check->snapshot->patroni;
    uint32_t healthy = 0;
    for (uint32_t i = 0; i < state->voter_count; i++) {
        healthy += state->voters[i].is_healthy;
    }
    if (state->uses_proxy && healthy < check->snapshot->votes.needed) {
        check_find(check, NULL, "etcdctl endpoint health --cluster",
                   "Patroni reaches etcd through a proxy, but Caucus must ask each member for its "
                   "health; let the nodes of Patroni connect to the members' client URLs");
    }
}

void check_patroni_supported(struct check *check)
{
    const struct patroni_state *state = &check->snapshot->patroni;
    if (state->settings.pause) {
        check_find(check, NULL, "patronictl resume",
                   "Patroni is paused, so it would neither stop nor promote PostgreSQL; resume it "
                   "only when that work is finished");
    }
    if (state->settings.standby_cluster) {
        check_find(check, NULL, "patronictl show-config",
                   "Caucus does not support a standby cluster of Patroni");
    }
    for (uint32_t i = 0; i < state->member_count; i++) {
        const struct patroni_member *member = &state->members[i];
        if (member->version < PATRONI_VERSION_MIN) {
            check_find(check, NULL, "patroni --version",
                       "%s runs version %u of Patroni, but Caucus needs %d or later", member->name,
                       member->version, PATRONI_VERSION_MIN);
        }
        if (member->nostream && !member->nofailover) {
            check_find(
                check, NULL, "patronictl list",
                "%s has the tag nostream, so Caucus cannot measure it; give it nofailover too",
                member->name);
        }
        if (member->replicates_elsewhere) {
            check_find(
                check, NULL, "patronictl list",
                "%s has the tag replicatefrom, and Caucus cannot measure a cascading replica",
                member->name);
        }
    }
    check_version_mix(check);
    check_gateway(check);
    if (check->request->options.policy.pause == CAU_PAUSE_NO_DRAIN) {
        check_find(check, NULL, "caucus policy explain force_pause_no_drain",
                   "force_pause_no_drain would restart a copy of PostgreSQL without protecting it");
    }
}

void check_shared_etcd(struct check *check)
{
    EACH_NODE(i)
    {
        const struct snapshot_node *node = &check->snapshot->nodes[i];
        if (node->other_patroni != NULL) {
            CAU_OWNED char *remedy = check_command("caucus check", node->name);
            check_find(check, node->name, remedy,
                       "has the Patroni of another cluster (%s), so runs leave it out; update it "
                       "with that cluster",
                       node->other_patroni);
        }
    }
}

static const char *find_identity(const struct check *check, uint32_t node)
{
    const struct run_pairs *notes = &check->told[node].notes;
    for (uint32_t i = 0; i < notes->count; i++) {
        if (streq(notes->list[i].name, check->rule->name)) {
            return notes->list[i].value;
        }
    }
    return NULL;
}

/* The restart of one such node would take the other with it. */
void check_distinct_machines(struct check *check)
{
    EACH_NODE(i)
    {
        const char *own = find_identity(check, i);
        for (uint32_t k = 0; own != NULL && k < i; k++) {
            if (streq(own, find_identity(check, k))) {
                check_find(check, NULL, "",
                           "%s and %s are the same machine; its members of Patroni and etcd must "
                           "have the same name or address, and it can have only one of each",
                           check->snapshot->nodes[k].name, check->snapshot->nodes[i].name);
            }
        }
    }
}

void check_ask_etcd(struct check *check)
{
    EACH_NODE(i)
    {
        if (check->snapshot->nodes[i].has_etcd) {
            check_ask(check, check->rule->name, check->snapshot->nodes[i].name);
        }
    }
}

void check_etcd(struct check *check)
{
    const struct cau_votes *votes = &check->snapshot->votes;
    EACH_NODE(i)
    {
        if (check->snapshot->nodes[i].lacks_vote) {
            check_find(check, check->snapshot->nodes[i].name, "",
                       "its member of etcd does not answer%s",
                       votes->total <= votes->needed ? ", so etcd cannot spare another" : "");
        }
    }
    check_said(check);
}

void check_ask_patroni_runs(struct check *check)
{
    CAU_TEXT(drained);
    EACH_NODE(i)
    {
        if (check->snapshot->nodes[i].facts.standby == CAU_STANDBY_OURS) {
            cau_text_item(&drained, " ", "%s", check->snapshot->nodes[i].name);
        }
    }
    check_ask(check, check->rule->name, drained.data);
}
