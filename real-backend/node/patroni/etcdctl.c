/* See etcdctl.h. Everything is passed in the environment, which other users cannot read. */
#include "real-backend/node/patroni/etcdctl.h"

#define DEFAULT_PORT "2379"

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

/* The first of these keys counts. A list is read like a text, since no address has its signs. */
static void add_endpoints(struct strv *environment, const char *given)
{
    static const char *const keys[] = {"etcd3.proxy", "etcd3.url", "etcd3.hosts", "etcd3.host"};
    STRV addresses = {0};
    for (size_t i = 0; addresses.count == 0 && i < ARRAY_SIZE(keys); i++) {
        CAU_OWNED char *text = patroni_setting(keys[i]);
        bool is_list = starts_with(text, "[\"");
        strv_split_n(&addresses, text + is_list, strlen(text) - 2 * (size_t)is_list, "\", ");
        add_login_of_url(environment, text);
    }
    CAU_TEXT(list);
    for (uint32_t i = 0; i < addresses.count; i++) {
        append_endpoint(&list, addresses.list[i]);
    }
    CAU_OWNED char *domain = patroni_setting("etcd3.srv");
    if (given != NULL || list.size > 0) {
        strv_addf(environment, "ETCDCTL_ENDPOINTS=%s", given != NULL ? given : list.data);
    } else if (*domain != '\0') {
        strv_addf(environment, "ETCDCTL_DISCOVERY_SRV=%s", domain);
    }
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
    return xasprintf("etcd does not answer, or has no quorum (etcdctl: %.200s)", why);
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
