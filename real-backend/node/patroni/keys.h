/* Reads Patroni's keys and Caucus' document from etcd, in one linearizable read. */
#ifndef NODE_PATRONI_KEYS_H
#define NODE_PATRONI_KEYS_H

#include "real-backend/node/base/json.h"
#include "real-backend/node/patroni/state.h"

struct patroni_keys {
    struct patroni_state state; /* without the voters; see its `problem` */
    struct cau_pool pool;
    const char *document;    /* "" if there is none */
    const char *primary_url; /* the leader's conn_url, or "" */
    uint64_t revision;       /* of the document; 0 if there is none */
};
void patroni_keys_clear(struct patroni_keys *keys);
#define PATRONI_KEYS(name) CAU_AT_END(patroni_keys_clear) struct patroni_keys name = {0}

/* Replaces `keys`. Returns false if there is a problem. */
bool patroni_keys_read(struct patroni_keys *keys);

/* Parses the output of `etcdctl get --prefix` into an empty `keys`. */
void patroni_keys_parse(struct patroni_keys *keys, const char *prefix, const char *output);

/* Returns whether the tags of a member, or of a configuration, rule out its promotion. */
bool patroni_has_nofailover(struct cau_json json);

/* Gives a malloc'd text to the pool, and returns it. */
const char *patroni_keep(struct cau_pool *pool, char *text);

/* Returns the hosts of these URLs and the addresses that they resolve to, separated by blanks;
 * malloc'd. Loopback and wildcards are left out, because they do not identify a machine. */
char *patroni_list_hosts(const struct strv *urls);

#endif
