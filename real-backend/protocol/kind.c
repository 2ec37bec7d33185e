/* See kind.h. */
#include "real-backend/protocol/kind.h"

#include "core/util/strv.h"

const struct kind_words kind_words[KIND_COUNT] = {
    [KIND_PACEMAKER] = {"pacemaker", NULL},
    [KIND_MACHINE] = {"local", "--clusterless"},
    [KIND_PATRONI] = {"patroni", "--patroni"},
};

enum cluster_kind kind_of_backend(const char *backend)
{
    for (enum cluster_kind kind = 0; kind < KIND_COUNT; kind++) {
        if (streq(backend, kind_words[kind].backend)) {
            return kind;
        }
    }
    return KIND_PACEMAKER;
}
