/* What depends on the whole scenario: a link between any two sites, quorum rules that Corosync
 * would start with, updates that require each other, and what a Patroni cluster may contain. See
 * read.h. */
#include "scenarios/format/corosync_times.h"
#include "scenarios/format/read.h"

#include "core/util/strv.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static int by_sites(const void *a, const void *b)
{
    const struct scenario_link *x = a, *y = b;
    uint32_t end = x->site[0] == y->site[0]; /* the first in which they differ */

    return (x->site[end] > y->site[end]) - (x->site[end] < y->site[end]);
}

/* Every pair of sites has exactly one link: in order of pairs, the ones not given by default. */
static void complete_links(struct scn_reader *reader, const struct scn_at *at,
                           const struct scn_table *table)
{
    struct scenario *scenario = reader->scenario;
    uint32_t n = scenario->site_count, given = 0;
    struct scenario_link *all = xcalloc((size_t)n * n / 2, sizeof *all), *p = all;
    struct scenario_link *links = scenario->links, usual = {0};

    if (scenario->link_count > 0) {
        qsort(links, scenario->link_count, sizeof *links, by_sites);
    }
    for (uint32_t i = 1; i < scenario->link_count; i++) {
        if (by_sites(&links[i - 1], &links[i]) == 0) {
            scn_fail_key(reader, at, "links", "sites \"%s\" and \"%s\" are linked twice",
                         scenario->sites[links[i].site[0]].name,
                         scenario->sites[links[i].site[1]].name);
        }
    }
    scn_read_defaults(reader, table, at, &usual);
    for (uint32_t a = 0; a < n && !reader->failed; a++) {
        for (uint32_t b = a + 1; b < n; b++) {
            usual.site[0] = a;
            usual.site[1] = b;
            *p++ = given < scenario->link_count && by_sites(&links[given], &usual) == 0
                       ? links[given++]
                       : usual;
        }
    }
    free(links);
    scenario->links = all;
    scenario->link_count = (uint32_t)(p - all);
}

/* What one family of quorum rules does not know, beside the keys that format.c gives to one. */
static void check_rules(struct scn_reader *reader, const struct scn_at *at)
{
    struct scenario *scenario = reader->scenario;
    struct cau_quorum_options *quorum = &scenario->quorum;
    bool arbitration = quorum->device == CAU_QUORUM_DEVICE_ARBITRATION;
    char key[32];

    if (quorum->family == CAU_QUORUM_VOTEQUORUM) {
        if (arbitration) {
            scn_fail_key(reader, at, "cluster.quorum.witness.algorithm",
                         "arbitration can be used only with \"rules\": \"windows\"");
        }
        quorum->dynamic_quorum = quorum->dynamic_witness = false;
        return;
    }
    if (quorum->device != CAU_QUORUM_DEVICE_NONE && !arbitration) {
        scn_fail_key(reader, at, "cluster.quorum.witness.algorithm",
                     "must be none or arbitration with \"rules\": \"windows\"");
    }
    if (quorum->device_votes != CAU_QUORUM_NONE) {
        scn_fail_key(
            reader, at, "cluster.quorum.witness.votes",
            "can be used only with \"rules\": \"votequorum\"; a Windows witness has one vote");
    }
    for (uint32_t i = 0; i < scenario->node_count && !reader->failed; i++) {
        snprintf(key, sizeof key, "nodes[%u].votes", i);
        if (scenario->nodes[i].votes > 1) {
            scn_fail_key(reader, at, key, "must be 0 or 1 with \"rules\": \"windows\", is %u",
                         scenario->nodes[i].votes);
        }
    }
}

/* "lowest", "highest", or names with spaces between them, as corosync.conf has node ids. */
static void check_tie_breaker(struct scn_reader *reader, const struct scn_at *at)
{
    static const char key[] = "cluster.quorum.auto_tie_breaker_node";
    struct scenario *scenario = reader->scenario;
    const char *rest = scenario->tie_breaker_node;
    uint32_t place = 0;
    STRV names = {0};

    if (!rest || !*rest) {
        return;
    }
    if (!scenario->quorum.auto_tie_breaker) {
        scn_fail_key(reader, at, key, "needs auto_tie_breaker");
    }
    if (strcmp(rest, "lowest") == 0) {
        return;
    }
    scenario->tie = strcmp(rest, "highest") == 0 ? CAU_QUORUM_TIE_HIGHEST : CAU_QUORUM_TIE_LISTED;
    if (scenario->tie == CAU_QUORUM_TIE_HIGHEST) {
        return;
    }
    strv_split(&names, rest, " ");
    for (uint32_t i = 0; i < names.count && !reader->failed; i++) {
        uint32_t node = scn_index_find(&reader->index[SCN_REF_NODE], names.list[i]);

        if (node == CAU_NO_NODE) {
            scn_fail_key(reader, at, key,
                         "must be lowest, highest, or node names separated by spaces; there is no "
                         "node \"%s\"",
                         names.list[i]);
        } else if (scenario->nodes[node].tie_place == 0) {
            scenario->nodes[node].tie_place = ++place;
        }
    }
}

static void check_quorum(struct scn_reader *reader, const struct scn_at *at)
{
    struct scenario *scenario = reader->scenario;
    struct cau_quorum_options *quorum = &scenario->quorum;
    CAU_OWNED struct cau_quorum_node *nodes = xcalloc(scenario->node_count, sizeof *nodes);
    bool windows = quorum->family == CAU_QUORUM_WINDOWS;
    const char *refused;

    check_rules(reader, at);
    if (quorum->device == CAU_QUORUM_DEVICE_FFSPLIT) { /* corosync-qdevice(8): it has one vote */
        if (quorum->device_votes == CAU_QUORUM_NONE) {
            quorum->device_votes = 1;
        } else if (quorum->device_votes != 1) {
            scn_fail_key(reader, at, "cluster.quorum.witness.votes",
                         "must be 1 with the algorithm ffsplit, is %u", quorum->device_votes);
        }
    }
    check_tie_breaker(reader, at);
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        nodes[i].votes = scenario->nodes[i].votes;
    }
    if (quorum->device == CAU_QUORUM_DEVICE_NONE &&
        (quorum->device_votes != CAU_QUORUM_NONE || scenario->witness_site != CAU_NO_NODE)) {
        scn_fail_key(reader, at, "cluster.quorum.witness", "needs an algorithm, %s",
                     windows ? "arbitration" : "ffsplit or lms");
    }
    refused = reader->failed ? NULL : cau_quorum_refused(quorum, nodes, scenario->node_count);
    if (refused) {
        scn_fail_key(reader, at, "cluster.quorum", "%s%s",
                     windows ? "" : "Corosync would not start: ", refused);
    }
}

/* Updates whose requirements can never be met, since they require each other. */
static void check_circles(struct scn_reader *reader, const struct scn_at *at)
{
    const struct scenario *scenario = reader->scenario;
    CAU_OWNED bool *met = xcalloc(scenario->update_count, sizeof *met);

    for (bool progress = true; progress;) {
        progress = false;
        for (uint32_t i = 0; i < scenario->update_count; i++) {
            const struct scenario_update *update = &scenario->updates[i];
            bool all = !met[i];

            for (uint32_t j = 0; j < update->requires_count && all; j++) {
                all = met[update->requires[j]];
            }
            met[i] |= all;
            progress |= all;
        }
    }
    for (uint32_t i = 0; i < scenario->update_count; i++) {
        if (!met[i]) {
            scn_fail_key(reader, at, "updates",
                         "\"%s\" can never be offered, because the updates that it requires depend "
                         "on each other",
                         scenario->updates[i].id);
        }
    }
}

static void complete_detection(struct scenario *scenario)
{
    uint32_t members = 0;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        members += scenario->nodes[i].kind == CAU_KIND_MEMBER;
    }
    if (scenario->detection == 0) {
        scenario->detection = (sim_nsec)corosync_default_detection(members) * 1000000;
    }
}

/* ---- Patroni ---- */

bool scn_patroni_lacks_key(const struct scenario *scenario, const struct scn_table *table,
                           const char *key)
{
    if (scenario == NULL || !scenario->patroni.given) {
        return false;
    }
    for (const char *const *one = table->pacemaker_keys; one != NULL && *one != NULL; one++) {
        if (streq(*one, key)) {
            return true;
        }
    }
    return false;
}

void scn_check_patroni_keys(struct scn_reader *reader, const struct scn_table *table,
                            const struct scn_at *at)
{
    for (size_t i = 0; i < table->count; i++) {
        const char *key = table->rows[i].key;

        if (scn_patroni_lacks_key(reader->scenario, table, key) && scn_given(at, key)) {
            scn_fail_key(reader, at, key, "cannot be used in a Patroni cluster");
        }
    }
}

bool scenario_allows_fault(const struct scenario *scenario, enum scenario_fault_kind kind)
{
    return !scenario->patroni.given ||
           (kind != FAULT_WITNESS_LOST && kind != FAULT_MAINTENANCE && kind != FAULT_INELIGIBLE &&
            kind != FAULT_BAN && kind != FAULT_ADD_RESOURCE && kind != FAULT_DELETE_RESOURCE &&
            kind != FAULT_FAILED_MIGRATION);
}

/* Like scn_fail_key, for a key of the element `index` of a list in the root. */
static void fail_element(struct scn_reader *reader, const struct scn_at *root, const char *list,
                         uint32_t index, const char *key, const char *message)
{
    char path[64];

    snprintf(path, sizeof path, "%s[%u].%s", list, index, key);
    scn_fail_key(reader, root, path, "%s", message);
}

static bool is_patroni_impairment(uint8_t kind)
{
    return kind == IMPAIRED_NONE || kind == IMPAIRED_UNITS || kind == IMPAIRED_REPLICATION_QUERY;
}

static void check_patroni_nodes(struct scn_reader *reader, const struct scn_at *at)
{
    const struct scenario *scenario = reader->scenario;
    uint32_t votes = 0;

    for (uint32_t i = 0; i < scenario->node_count; i++) {
        if (scenario->nodes[i].votes > 1) {
            fail_element(reader, at, "nodes", i, "votes",
                         "must be 1 for a node with an etcd member, and otherwise 0");
        }
        if (!is_patroni_impairment(scenario->nodes[i].impaired)) {
            fail_element(reader, at, "nodes", i, "impaired",
                         "can only be units in a Patroni cluster");
        }
        votes += scenario->nodes[i].votes;
    }
    if (votes == 0) {
        scn_fail_key(reader, at, "nodes", "at least one node needs an etcd member, and so a vote");
    }
}

static void check_database(struct scn_reader *reader, const struct scn_at *at)
{
    const struct scenario *scenario = reader->scenario;

    for (uint32_t i = 0; i < scenario->role_count; i++) {
        if (!scenario->roles[i].promotable || !scenario->roles[i].probed) {
            scn_fail_key(reader, at, "roles",
                         "\"%s\" must be promotable and probed: a Patroni cluster runs nothing but "
                         "the replicas of its database",
                         scenario->roles[i].name);
        }
    }
    if (scenario->service_count != 1) {
        scn_fail_key(reader, at, "roles",
                     "a Patroni cluster needs one role for each node with Patroni, and all must "
                     "have the same \"service\"");
    } else if (scenario->services[0].promoted_count != 1) {
        scn_fail_key(reader, at, "roles", "exactly one must be promoted in a Patroni cluster");
    }
}

/* Checks a whole Patroni cluster, and derives the settings that it has no keys for. */
static void complete_patroni(struct scn_reader *reader, const struct scn_at *at)
{
    struct scenario *scenario = reader->scenario;
    const struct scenario_patroni *patroni = &scenario->patroni;

    scn_check_patroni_keys(reader, &scn_root, at);
    check_patroni_nodes(reader, at);
    check_database(reader, at);
    for (uint32_t i = 0; i < scenario->update_count; i++) {
        if (!is_patroni_impairment(scenario->updates[i].impairs)) {
            fail_element(reader, at, "updates", i, "impairs",
                         "can only be units or replication_query in a Patroni cluster");
        }
    }
    bool skips_drain = scenario->options.policy.pause == CAU_PAUSE_NO_DRAIN;
    for (uint32_t i = 0; i < scenario->coordinator_count; i++) {
        skips_drain |= scenario->coordinators[i].options.policy.pause == CAU_PAUSE_NO_DRAIN;
    }
    if (skips_drain) {
        scn_fail_key(reader, at, "policy.force_pause_no_drain",
                     "cannot be used in a Patroni cluster, where a real run refuses it");
    }
    scenario->detection = patroni->loop_wait + patroni->retry_timeout;
    if (patroni->ttl < scenario->detection) {
        scn_fail_key(reader, at, "cluster.patroni.ttl",
                     "must be at least loop_wait plus retry_timeout, or a primary could outlast "
                     "its leader key");
    }
    scenario->fencing = false;
    scenario->no_quorum_policy = NO_QUORUM_DEMOTE;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        scenario->nodes[i].feature_set = 0;
    }
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        scenario->roles[i].monitor = patroni->loop_wait;
    }
}

/* ---- the whole scenario ---- */

void scn_check_scenario(struct scn_reader *reader, const struct scn_at *at, void *element)
{
    (void)element;
    if (reader->scenario->patroni.given) {
        complete_patroni(reader, at);
    }
    complete_detection(reader->scenario);
    complete_links(reader, at, scn_find_row(&scn_root, "links")->table);
    check_quorum(reader, at);
    check_circles(reader, at);
    if (reader->over.assume && !reader->failed) {
        scn_assume(reader, at);
    }
    scn_finish_trace(reader, at);
}
