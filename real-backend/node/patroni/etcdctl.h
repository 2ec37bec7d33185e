/* Runs etcdctl with the addresses, certificates and login of this node's Patroni. */
#ifndef NODE_PATRONI_ETCDCTL_H
#define NODE_PATRONI_ETCDCTL_H

#include "real-backend/node/patroni/unit.h"

struct etcdctl {
    struct node_tool tool;
    struct strv argv, environment;
};
void etcdctl_clear(struct etcdctl *call);
#define ETCDCTL(name) CAU_AT_END(etcdctl_clear) struct etcdctl name = {0}

/* Prepares a call that prints JSON. `words` are separated by blanks; further ones may be added to
 * `argv`. `endpoints` replaces Patroni's and the other members', unless it is NULL. */
void etcdctl_init(struct etcdctl *call, const char *words, const char *endpoints,
                  cau_msec timeout_ms);

/* Starts it, so that other programs can run beside it. */
void etcdctl_begin(struct etcdctl *call);

/* Waits for its end. Returns whether it has succeeded. */
bool etcdctl_end(struct etcdctl *call);

/* Returns why it has failed, malloc'd. */
char *etcdctl_describe_failure(const struct etcdctl *call);

/* Returns "/NAMESPACE/SCOPE/", under which Patroni has its keys; malloc'd. */
char *etcdctl_prefix(void);

/* Returns whether Patroni reaches etcd only through a proxy or gateway. */
bool etcdctl_uses_proxy(void);

/* Returns the URL at which other machines reach an element of `etcdctl member list`, or "";
 * malloc'd. One that advertises 0.0.0.0 is reached at its address for peers. */
char *etcdctl_member_url(struct cau_json member);

/* Returns the host of a URL, without brackets; malloc'd. */
char *etcdctl_host_of(const char *url);

#endif
