/* See etcdctl.h. Everything is passed in the environment, which other users cannot read. */
#include "real-backend/node/patroni/etcdctl.h"

#include "core/util/clock.h"
#include "real-backend/node/patroni/keys.h"

#define DEFAULT_PORT "2379"
#define MEMBERS_FILE                                                                               \
    NODE_RUN "/etcd-members" /* their URLs, as any process has last learned them                   \
                              */
#define LEARN_MS 1500
#define RETRY_MS 30000

/* Prints "HOST:PORT" for each connection that a process has opened. */
static const char print_peers[] =
    "import psutil, sys\n"
    "process = psutil.Process(int(sys.argv[1]))\n"
    "sockets = (getattr(process, 'net_connections', None) or process.connections)('tcp')\n"
    "served = [s.laddr[1] for s in sockets if not s.raddr]\n"
    "for host, port in {s.raddr for s in sockets if s.raddr and s.laddr[1] not in served}:\n"
    "    print(('[%s]:%d' if ':' in host else '%s:%d') % (host, port))";

void etcdctl_clear(struct etcdctl *call)
{
    node_tool_done(&call->tool);
    strv_clear(&call->argv);
    strv_clear(&call->environment);
}

/* Returns where the host begins, behind a scheme and a login. */
static const char *skip_to_host(const char *url)
{
    const char *scheme = strstr(url, "://");
    const char *start = scheme != NULL ? scheme + 3 : url;
    const char *login = memrchr(start, '@', strcspn(start, "/"));
    return login != NULL ? login + 1 : start;
}

char *etcdctl_host_of(const char *url)
{
    const char *host = skip_to_host(url);
    return *host == '[' ? xstrndup(host + 1, strcspn(host + 1, "]"))
                        : xstrndup(host, strcspn(host, ":/"));
}

/* Appends HOST[:PORT] or a URL, completed as Patroni does. */
static void append_endpoint(struct cau_text *list, const char *address)
{
    CAU_OWNED char *protocol = patroni_setting("etcd3.protocol");
    CAU_OWNED char *port = patroni_setting("etcd3.port");
    const char *host = skip_to_host(address), *bracket = strchr(host, ']');
    bool is_https = starts_with(strstr(address, "://") != NULL ? address : protocol, "https");
    cau_text_item(list, ",", "%s://%.*s", is_https ? "https" : "http", (int)strcspn(host, "/"),
                  host);
    if (strchr(bracket != NULL ? bracket : host, ':') == NULL) {
        cau_text_printf(list, ":%s", *port != '\0' ? port : DEFAULT_PORT);
    }
}

static void add_login_of_url(struct strv *environment, const char *url)
{
    const char *scheme = strstr(url, "://"), *host = skip_to_host(url);
    if (scheme != NULL && host > scheme + 3) {
        strv_addf(environment, "ETCDCTL_USER=%.*s", (int)(host - scheme - 4), scheme + 3);
    }
}

/* Appends the configured endpoints. The first of these keys counts. A list is read like a text,
 * since no address has its signs. */
static void append_configured(struct cau_text *list, struct strv *environment)
{
    static const char *const keys[] = {"etcd3.proxy", "etcd3.url", "etcd3.hosts", "etcd3.host"};
    STRV addresses = {0};
    for (size_t i = 0; addresses.count == 0 && i < ARRAY_SIZE(keys); i++) {
        CAU_OWNED char *text = patroni_setting(keys[i]);
        bool is_list = starts_with(text, "[\"");
        strv_split_n(&addresses, text + is_list, strlen(text) - 2 * (size_t)is_list, "\", ");
        add_login_of_url(environment, text);
    }
    for (uint32_t i = 0; i < addresses.count; i++) {
        append_endpoint(list, addresses.list[i]);
    }
}

/* ---- the other members ---- */

bool etcdctl_uses_proxy(void)
{
    CAU_OWNED char *proxy = patroni_setting("etcd3.proxy");
    return *proxy != '\0' ||
           node_json_is_true(node_json(patroni_unit()->config), "etcd3.use_proxies");
}

/* Returns the first of a member's URLs that other machines can use, or ""; malloc'd. */
static char *find_usable_url(struct cau_json member, const char *kind)
{
    NODE_JSON_EACH (element, node_json_get(member, kind)) {
        CAU_OWNED char *url = node_json_text(element, "");
        CAU_OWNED char *hosts = patroni_list_hosts(&(struct strv){&url, 1});
        if (*hosts != '\0') {
            return xstrdup(url);
        }
    }
    return xstrdup("");
}

char *etcdctl_member_url(struct cau_json member)
{
    CAU_OWNED char *usable = find_usable_url(member, "clientURLs");
    CAU_OWNED char *peer = find_usable_url(member, "peerURLs");
    NODE_JSON_EACH (element, node_json_get(member, "clientURLs")) {
        CAU_OWNED char *url = node_json_text(element, ""), *host = etcdctl_host_of(url);
        if (*usable == '\0' && *peer != '\0' && (streq(host, "0.0.0.0") || streq(host, "::"))) {
            const char *address = skip_to_host(peer);
            return xasprintf("%.*s%.*s%s", (int)(skip_to_host(url) - url), url,
                             (int)(strrchr(peer, ':') - address), address, strrchr(url, ':'));
        }
    }
    return xstrdup(usable);
}

/* Asks at `endpoints` for the URLs of the voters. Returns them malloc'd, or NULL. */
static char *list_members(const char *endpoints)
{
    if (*wire_text(endpoints) == '\0') {
        return NULL;
    }
    ETCDCTL(call);
    etcdctl_init(&call, "member list", endpoints, LEARN_MS);
    etcdctl_begin(&call);
    if (!etcdctl_end(&call)) {
        return NULL;
    }
    CAU_TEXT(list);
    NODE_JSON_EACH (member, node_json_get(node_json(call.tool.output), "members")) {
        CAU_OWNED char *url = etcdctl_member_url(member);
        if (*url != '\0' && !node_json_is_true(member, "isLearner")) {
            cau_text_item(&list, ",", "%s", url);
        }
    }
    return xstrdup(wire_text(list.data));
}

/* Returns the members to which Patroni is connected, malloc'd. They have a configured one's port.
 */
static char *list_peers(const char *configured)
{
    CAU_TEXT(list);
    CAU_OWNED char *pid = xasprintf("%d", patroni_main_pid());
    NODE_TOOL tool;
    STRV peers = {0};
    patroni_run_python(&tool, patroni_unit(), print_peers, pid);
    strv_split(&peers, wire_text(tool.output), "\n");
    for (uint32_t i = 0; i < peers.count; i++) {
        if (ends_with(peers.list[i], strrchr(configured, ':'))) {
            cau_text_item(&list, ",", "%.*s%s", (int)(skip_to_host(configured) - configured),
                          configured, peers.list[i]);
        }
    }
    return cau_text_take(&list);
}

/* Like Patroni, learns the members from a configured one, once in a process. Older knowledge is
 * used only if none of those answers. Returns their URLs, or NULL. */
static const char *learn_members(const char *configured)
{
    static char *members;
    static cau_msec retry_at;
    if (members != NULL || clock_monotonic_ms() < retry_at) {
        return members;
    }
    CAU_OWNED char *remembered = node_read(MEMBERS_FILE);
    if ((members = list_members(configured)) == NULL &&
        (members = list_members(remembered)) == NULL) {
        CAU_OWNED char *peers = list_peers(configured);
        members = list_members(peers);
    }
    if (members != NULL) {
        node_write(MEMBERS_FILE, members);
    }
    retry_at = clock_monotonic_ms() + RETRY_MS;
    return members;
}

/* ---- a call ---- */

static void add_endpoints(struct strv *environment, const char *given)
{
    CAU_TEXT(list);
    append_configured(&list, environment);
    CAU_OWNED char *domain = patroni_setting("etcd3.srv");
    CAU_OWNED char *suffix = patroni_setting("etcd3.srv_suffix");
    if (given != NULL) {
        strv_addf(environment, "ETCDCTL_ENDPOINTS=%s", given);
    } else if (list.size > 0) {
        STRV members = {0}, known = {0};
        strv_split(&members, wire_text(etcdctl_uses_proxy() ? NULL : learn_members(list.data)),
                   ",");
        strv_split(&known, list.data, ",");
        for (uint32_t i = 0; i < members.count; i++) {
            strv_add_once(&known, members.list[i]);
        }
        CAU_OWNED char *endpoints = strv_join(&known, ",");
        strv_addf(environment, "ETCDCTL_ENDPOINTS=%s", endpoints);
    } else if (*domain != '\0') {
        strv_addf(environment, "ETCDCTL_DISCOVERY_SRV=%s", domain);
        strv_addf(environment, "ETCDCTL_DISCOVERY_SRV_NAME=%s", suffix);
    }
}

static bool is_switched_off(const char *path)
{
    CAU_OWNED char *value = patroni_setting(path);
    return streq(value, "false");
}

void etcdctl_init(struct etcdctl *call, const char *words, const char *endpoints,
                  cau_msec timeout_ms)
{
    static const char *const variables[][2] = {{"etcd3.cacert", "CACERT"},
                                               {"etcd3.cert", "CERT"},
                                               {"etcd3.key", "KEY"},
                                               {"etcd3.username", "USER"},
                                               {"etcd3.password", "PASSWORD"}};
    strv_add(&call->environment, "ETCDCTL_API=3");
    for (size_t i = 0; i < ARRAY_SIZE(variables); i++) {
        CAU_OWNED char *value = patroni_setting(variables[i][0]);
        if (*value != '\0') {
            strv_addf(&call->environment, "ETCDCTL_%s=%s", variables[i][1], value);
        }
    }
    if (is_switched_off("etcd3.verify")) {
        strv_add(&call->environment, "ETCDCTL_INSECURE_SKIP_TLS_VERIFY=true");
    }
    add_endpoints(&call->environment, endpoints);
    strv_split(&call->argv, "etcdctl --write-out=json", " ");
    strv_addf(&call->argv, "--dial-timeout=%dms", (int)timeout_ms);
    strv_addf(&call->argv, "--command-timeout=%dms", (int)timeout_ms);
    strv_split(&call->argv, words, " ");
    call->tool.limit_ms = 5 * timeout_ms; /* a login is tried at one endpoint after the other */
}

void etcdctl_begin(struct etcdctl *call)
{
    call->tool.argv = (const char *const *)call->argv.list;
    call->tool.env = (const char *const *)call->environment.list;
    node_tool_begin(&call->tool);
}

bool etcdctl_end(struct etcdctl *call)
{
    return node_tool_end(&call->tool) == 0 && call->tool.status == 0;
}

char *etcdctl_describe_failure(const struct etcdctl *call)
{
    CAU_OWNED char *why = patroni_describe_failure(&call->tool);
    return xasprintf("etcd does not answer, or has no quorum (etcdctl: %.200s)%s", why,
                     is_switched_off("etcd3.verify_hostname")
                         ? "; unlike Patroni, etcdctl cannot ignore the host name, so add that to "
                           "etcd's certificates"
                         : "");
}

char *etcdctl_prefix(void)
{
    CAU_OWNED char *namespace = patroni_setting("namespace"), *scope = patroni_setting("scope");
    STRV parts = {0};
    strv_split(&parts, *namespace != '\0' ? namespace : "service", "/");
    strv_split(&parts, scope, "/");
    CAU_OWNED char *path = strv_join(&parts, "/");
    return xasprintf("/%s/", path);
}
