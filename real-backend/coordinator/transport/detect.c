/* Completes what the user has said about a cluster from the cluster's first answer: see real.h. */
#include "real-backend/coordinator/real.h"

#include "core/driver/exit.h"
#include "real-backend/node/base/tool.h"

#include <netdb.h>

#define SSH_MS 5000

/* Returns whether ssh could find a host by this name, in its configuration or in the DNS. */
static bool ssh_knows(const struct real_cluster *cluster, const char *name)
{
    STRV argv = {0};
    for (char **word = cluster->ssh; *word != NULL; word++) {
        strv_add(&argv, *word);
    }
    strv_split(&argv, "-G --", " ");
    strv_add(&argv, name);
    CAU_OWNED char *settings = node_tool_output((struct node_tool){
        .argv = (const char *const *)argv.list, .inherits = true, .limit_ms = SSH_MS});
    const char *line = strstr(wire_text(settings), "\nhostname ");
    if (line == NULL || strstr(settings, "\nproxycommand ") != NULL ||
        strstr(settings, "\nproxyjump ") != NULL) {
        return settings != NULL;
    }
    line += strlen("\nhostname ");
    CAU_OWNED char *host = xstrndup(line, strcspn(line, "\n"));
    struct addrinfo *found = NULL;
    if (getaddrinfo(host, NULL, NULL, &found) != 0) {
        return false;
    }
    freeaddrinfo(found);
    return true;
}

bool real_cluster_is_foreign(const struct real_cluster *cluster, const char *patroni_cluster)
{
    return *wire_text(cluster->patroni_cluster) != '\0' && patroni_cluster != NULL &&
           !streq(cluster->patroni_cluster, patroni_cluster);
}

void real_cluster_learn(struct real_cluster *cluster, const struct real_answer *answer)
{
    const struct snapshot *snapshot = &answer->snapshot;
    cau_replace(&cluster->patroni_cluster, xstrdup(wire_text(answer->look.node.patroni_cluster)));
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        bool is_listed = real_cluster_destination(cluster, node->name) != node->name;
        if (node->address != NULL && !is_listed && !ssh_knows(cluster, node->name)) {
            *ARRAY_APPEND(cluster->addresses, cluster->address_count) =
                (struct real_address){xstrdup(node->name), xstrdup(node->address)};
        }
    }
}

int real_discover_cluster(struct real_cluster *cluster, cau_msec patience_ms,
                          struct real_answer *ret, char **reterr_why)
{
    int code = real_ask_cluster(cluster, patience_ms, ret, reterr_why);
    if (code != 0 && ret->suggests_patroni) {
        cluster->kind = KIND_PATRONI;
        cluster->detects_kind = false;
        free(*reterr_why);
        code = real_ask_cluster(cluster, patience_ms, ret, reterr_why);
    }
    if (code == 0) {
        real_cluster_learn(cluster, ret);
    }
    return code;
}
