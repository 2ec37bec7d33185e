/* The kinds of cluster. node/kinds.c lists what each supplies on a node, and coordinator/kind.c
 * what it supplies to a coordinator. */
#ifndef PROTOCOL_KIND_H
#define PROTOCOL_KIND_H

enum cluster_kind {
    KIND_PACEMAKER,
    KIND_MACHINE, /* a single machine */
    KIND_PATRONI, /* with etcd */
    KIND_COUNT
};

struct kind_words {
    const char *backend; /* for --backend, and in a run's manifest */
    const char *option;  /* of `caucus-node session`; or NULL */
};
extern const struct kind_words kind_words[KIND_COUNT];

/* Returns the kind that --backend names. NULL stands for Pacemaker. */
enum cluster_kind kind_of_backend(const char *backend);

#endif
