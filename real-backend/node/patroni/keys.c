/* See keys.h. */
#include "real-backend/node/patroni/keys.h"

#include "real-backend/node/patroni/etcdctl.h"

#include <arpa/inet.h>
#include <strings.h>

#define READ_MS    3000
#define RESOLVE_MS 3000

void patroni_keys_clear(struct patroni_keys *keys)
{
    free(keys->state.members);
    cau_pool_done(&keys->pool);
    *keys = (struct patroni_keys){0};
}

const char *patroni_keep(struct cau_pool *pool, char *text)
{
    cau_pool_add(pool, text);
    return text;
}

/* ---- hosts ---- */

static void add_host(struct strv *hosts, const char *host)
{
    if (*host != '\0' && !streq(host, "localhost") && !starts_with(host, "127.") &&
        !streq(host, "::1") && !streq(host, "0.0.0.0") && !streq(host, "::")) {
        strv_add_once(hosts, host);
    }
}

/* Returns what getent prints for a name. Each name is looked up once in a process. */
static const char *resolve(const char *name)
{
    static struct strv answers; /* a name, its answer, the next name ... */
    for (uint32_t i = 0; i < answers.count; i += 2) {
        if (streq(answers.list[i], name)) {
            return answers.list[i + 1];
        }
    }
    CAU_OWNED char *output = node_tool_output((struct node_tool){
        .argv = (const char *[]){"getent", "ahosts", "--", name, NULL}, .limit_ms = RESOLVE_MS});
    strv_add(&answers, name);
    strv_add(&answers, wire_text(output));
    return answers.list[answers.count - 1];
}

char *patroni_list_hosts(const struct strv *urls)
{
    STRV hosts = {0};
    for (uint32_t i = 0; i < urls->count; i++) {
        CAU_OWNED char *host = etcdctl_host_of(urls->list[i]);
        bool is_name = *host != '\0' && strchr(host, ':') == NULL &&
                       inet_pton(AF_INET, host, &(struct in_addr){0}) != 1;
        const char *rest = is_name ? resolve(host) : "", *line;
        add_host(&hosts, host);
        for (size_t size; next_line(&rest, &line, &size);) {
            CAU_OWNED char *address = xstrndup(line, strcspn(line, " \n"));
            add_host(&hosts, address);
        }
    }
    return strv_join(&hosts, " ");
}

/* ---- values ---- */

/* Patroni takes any text for true, and such a tag overrides its priority. */
static bool is_ruled_out(struct cau_json json, const char *tag, const char *priority)
{
    CAU_OWNED char *value = node_json_text(json, tag);
    return *value != '\0' ? !streq(value, "false") && !streq(value, "0")
                          : node_json_number(json, priority, 1) == 0;
}

bool patroni_has_nofailover(struct cau_json json)
{
    return is_ruled_out(json, "tags.nofailover", "tags.failover_priority");
}

static void parse_member(struct patroni_keys *keys, const char *name, const char *value)
{
    struct cau_json json = node_json(value);
    CAU_OWNED char *api = node_json_text(json, "api_url"), *role = node_json_text(json, "role");
    CAU_OWNED char *source = node_json_text(json, "tags.replicatefrom");
    CAU_OWNED char *priority = node_json_text(json, "tags.failover_priority");
    CAU_OWNED char *version = node_json_text(json, "version");
    const char *url = patroni_keep(&keys->pool, node_json_text(json, "conn_url"));
    STRV urls = {0};
    strv_add(&urls, api);
    strv_add(&urls, url);
    struct patroni_member member = {
        .name = patroni_keep(&keys->pool, xstrdup(name)),
        .hosts = patroni_keep(&keys->pool, patroni_list_hosts(&urls)),
        .state = patroni_keep(&keys->pool, node_json_text(json, "state")),
        .ban = patroni_keep(&keys->pool, node_json_text(json, "tags." PATRONI_BAN_TAG)),
        .version = (uint32_t)node_json_number(json, "version", 0),
        .priority = (uint32_t)node_json_number(json, "tags.failover_priority", *priority == '\0'),
        .is_primary = streq(role, "primary") || streq(role, "master"),
        .site = patroni_keep(&keys->pool, node_json_text(json, "site")),
        .nofailover = patroni_has_nofailover(json),
        .nosync = is_ruled_out(json, "tags.nosync", "tags.sync_priority"),
        .nostream = node_json_is_true(json, "tags.nostream"),
        .noloadbalance = node_json_is_true(json, "tags.noloadbalance"),
        .is_version_3_0 = starts_with(version, "3.0."),
        .replicates_elsewhere = *source != '\0'};
    *ARRAY_APPEND(keys->state.members, keys->state.member_count) = member;
    if (streq(name, keys->state.leader)) {
        keys->primary_url = url;
    }
}

static struct patroni_settings parse_settings(const char *value)
{
    struct cau_json json = node_json(value);
    CAU_OWNED char *mode = node_json_text(json, "synchronous_mode");
    CAU_OWNED char *standby = node_json_text(json, "standby_cluster");
    bool is_synchronous =
        node_json_is_true(json, "synchronous_mode") || strcasecmp(mode, "quorum") == 0;
    return (struct patroni_settings){
        .ttl = (uint32_t)node_json_number(json, "ttl", 30),
        .loop_wait = (uint32_t)node_json_number(json, "loop_wait", 10),
        .retry_timeout = (uint32_t)node_json_number(json, "retry_timeout", 10),
        .synchronous_node_count = (uint32_t)node_json_number(json, "synchronous_node_count", 1),
        .synchronous_mode = is_synchronous,
        .synchronous_mode_strict =
            is_synchronous && node_json_is_true(json, "synchronous_mode_strict"),
        .failsafe_mode = node_json_is_true(json, "failsafe_mode"),
        .pause = node_json_is_true(json, "pause"),
        .standby_cluster = *standby != '\0' && !streq(standby, "{}")};
}

static void mark_synchronous(struct patroni_state *state, const char *value)
{
    CAU_OWNED char *list = node_json_text(node_json(value), "sync_standby");
    STRV names = {0};
    strv_split(&names, list, ", ");
    for (uint32_t i = 0; i < state->member_count; i++) {
        for (uint32_t k = 0; k < names.count; k++) {
            state->members[i].is_synchronous |=
                strcasecmp(names.list[k], state->members[i].name) == 0;
        }
    }
}

static void parse_request(struct patroni_keys *keys, const char *value)
{
    const char *time = patroni_keep(&keys->pool, node_json_text(node_json(value), "scheduled_at"));
    keys->state.scheduled_at = *time != '\0' ? time : NULL;
    keys->state.is_switching = *time == '\0' && *value != '\0' && !streq(value, "{}");
}

static char *decode(struct cau_json pair, const char *field)
{
    CAU_OWNED char *encoded = node_json_text(pair, field);
    size_t size = 0;
    CAU_OWNED char *bytes = wire_base64_read(encoded, &size);
    return bytes != NULL ? xstrndup(bytes, size) : xstrdup("");
}

/* etcd sorts the keys, so the leader comes before the members, and these before "sync". */
void patroni_keys_parse(struct patroni_keys *keys, const char *prefix, const char *output)
{
    keys->state.leader = keys->document = keys->primary_url = "";
    keys->state.settings = parse_settings("");
    NODE_JSON_EACH (pair, node_json_get(node_json(output), "kvs")) {
        CAU_OWNED char *path = decode(pair, "key");
        const char *key = wire_text(skip_prefix(path, prefix));
        const char *value = patroni_keep(&keys->pool, decode(pair, "value"));
        if (starts_with(key, "members/")) {
            parse_member(keys, skip_prefix(key, "members/"), value);
        } else if (streq(key, "config")) {
            keys->state.settings = parse_settings(value);
            keys->state.slots =
                patroni_keep(&keys->pool, node_json_text(node_json(value), "slots"));
        } else if (streq(key, "leader")) {
            keys->state.leader = value;
        } else if (streq(key, "sync")) {
            mark_synchronous(&keys->state, value);
        } else if (streq(key, "failover")) {
            parse_request(keys, value);
        } else if (streq(key, PATRONI_KEY)) {
            keys->document = value;
            keys->revision = node_json_number(pair, "mod_revision", 0);
        }
    }
}

bool patroni_keys_read(struct patroni_keys *keys)
{
    const struct patroni_unit *unit = patroni_unit();
    patroni_keys_clear(keys);
    if (unit->problem != NULL) {
        keys->state.problem = patroni_keep(&keys->pool, xstrdup(unit->problem));
        keys->state.is_unsupported = unit->is_unsupported;
        return false;
    }
    CAU_OWNED char *prefix = etcdctl_prefix();
    ETCDCTL(call);
    etcdctl_init(&call, "get --prefix", NULL, READ_MS);
    strv_add(&call.argv, prefix);
    etcdctl_begin(&call);
    if (!etcdctl_end(&call)) {
        keys->state.problem = patroni_keep(&keys->pool, etcdctl_describe_failure(&call));
        return false;
    }
    patroni_keys_parse(keys, prefix, call.tool.output);
    keys->state.scope = patroni_keep(&keys->pool, patroni_setting("scope"));
    keys->state.self = patroni_keep(&keys->pool, patroni_setting("name"));
    return true;
}
