/* See watch.h. Patroni does not show a dead member of etcd, so each is asked for its health. */
#include "real-backend/node/patroni/watch.h"

#include "core/util/clock.h"
#include "real-backend/node/patroni/etcdctl.h"
#include "real-backend/node/patroni/keys.h"

#define LIST_MS   3000
#define HEALTH_MS 1500 /* a dead member delays each snapshot by this */
#define POLL_MS   1000
#define QUICK_MS  200  /* during a switchover, whose downtime is measured by the snapshots */
#define PROBE_MS  2000 /* between two probes that nobody has requested */

/* The last results of the probes that may take long. */
struct probes {
    struct patroni_voter *voters;
    struct cau_pool pool;
    char *silent_url; /* of a primary that did not answer; or NULL */
    uint32_t voter_count;
    cau_msec due_at;
};

static void add_urls(struct strv *urls, struct cau_json member, const char *kind)
{
    NODE_JSON_EACH (element, node_json_get(member, kind)) {
        CAU_OWNED char *url = node_json_text(element, "");
        strv_add(urls, url);
    }
}

/* Adds the voters of `etcdctl member list`, and for each the URL at which to ask it, or "". */
static void parse_voters(struct probes *probes, struct strv *endpoints, const char *output)
{
    NODE_JSON_EACH (member, node_json_get(node_json(output), "members")) {
        STRV urls = {0};
        CAU_OWNED char *endpoint = etcdctl_member_url(member);
        add_urls(&urls, member, "clientURLs");
        strv_add(endpoints, *endpoint == '\0' && urls.count > 0 ? urls.list[0] : endpoint);
        add_urls(&urls, member, "peerURLs");
        *ARRAY_APPEND(probes->voters, probes->voter_count) = (struct patroni_voter){
            .name = patroni_keep(&probes->pool, node_json_text(member, "name")),
            .hosts = patroni_keep(&probes->pool, patroni_list_hosts(&urls)),
            .is_learner = node_json_is_true(member, "isLearner")};
    }
}

/* Members that advertise the same address cannot be told apart, so only the first counts. */
static void parse_health(struct probes *probes, const struct strv *endpoints, const char *output)
{
    NODE_JSON_EACH (result, node_json(output)) {
        CAU_OWNED char *endpoint = node_json_text(result, "endpoint");
        uint32_t i = 0;
        while (i < endpoints->count && !streq(endpoints->list[i], endpoint)) {
            i++;
        }
        if (i < endpoints->count) {
            probes->voters[i].is_healthy |= node_json_is_true(result, "health");
        }
    }
}

static bool is_silent(const char *url)
{
    enum { NO_RESPONSE = 2 };
    CAU_OWNED char *program = patroni_postgres_program("pg_isready");
    STRV command = {0};
    strv_add(&command, program);
    strv_add(&command, "--timeout=2");
    strv_addf(&command, "--dbname=%s", url);
    NODE_TOOL tool;
    patroni_run(&tool, patroni_unit(), &command, LIST_MS);
    return tool.status == NO_RESPONSE;
}

/* Returns NULL, or a malloc'd problem. */
static char *run_probes(struct probes *probes, const char *primary_url)
{
    free(probes->voters);
    free(probes->silent_url);
    cau_pool_done(&probes->pool);
    *probes = (struct probes){0};
    ETCDCTL(list);
    etcdctl_init(&list, "member list", NULL, LIST_MS);
    etcdctl_begin(&list);
    if (!etcdctl_end(&list)) {
        return etcdctl_describe_failure(&list);
    }
    STRV endpoints = {0};
    parse_voters(probes, &endpoints, list.tool.output);
    CAU_TEXT(known);
    for (uint32_t i = 0; i < endpoints.count; i++) {
        cau_text_item(&known, *endpoints.list[i] != '\0' ? "," : "", "%s", endpoints.list[i]);
    }
    ETCDCTL(health);
    etcdctl_init(&health, "endpoint health", known.data, HEALTH_MS);
    etcdctl_begin(&health);
    if (*primary_url != '\0' && is_silent(primary_url)) {
        probes->silent_url = xstrdup(primary_url);
    }
    etcdctl_end(&health); /* it fails if any member does */
    parse_health(probes, &endpoints, health.tool.output);
    probes->due_at = clock_monotonic_ms() + PROBE_MS;
    return NULL;
}

/* Is the primary about to change, or changing? */
static bool is_in_transition(const struct patroni_keys *keys)
{
    const struct patroni_member *leader = patroni_find_member(&keys->state, keys->state.leader);
    return keys->state.is_switching || strstr(keys->document, "\"draining\":true") != NULL ||
           (leader != NULL && !leader->is_primary);
}

void patroni_read_snapshot(struct document_snapshot *ret, bool is_requested)
{
    static struct probes probes;
    PATRONI_KEYS(keys);
    bool is_read = patroni_keys_read(&keys);
    if (is_read && (is_requested || clock_monotonic_ms() >= probes.due_at)) {
        keys.state.problem = patroni_keep(&keys.pool, run_probes(&probes, keys.primary_url));
    }
    if (keys.state.problem == NULL) {
        keys.state.uses_proxy = etcdctl_uses_proxy();
        keys.state.voters = probes.voters;
        keys.state.voter_count = probes.voter_count;
        keys.state.primary_is_silent = streq(probes.silent_url, keys.primary_url);
    }
    CAU_TEXT(text);
    cau_fields_write(&text, &patroni_state_fields, &keys.state);
    ret->patroni = cau_text_take(&text);
    ret->store = xstrdup(wire_text(keys.document));
    ret->pause_ms = is_read && is_in_transition(&keys) ? QUICK_MS : POLL_MS;
}
