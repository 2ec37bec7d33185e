/* The parts of a snapshot, which its readers fill: see snapshot.h. */
#include "real-backend/coordinator/snapshot_xml.h"

#include "core/driver/words.h"
#include "core/util/strv.h"
#include "real-backend/node/cluster/store.h"

#include <stdlib.h>
#include <string.h>

/* ---- words ---- */

bool snapshot_has_word(const char *list, const char *word)
{
    size_t size = strlen(word);
    for (const char *at = wire_text(list); *at != '\0'; at += strcspn(at, " "), at += *at == ' ') {
        if (strcspn(at, " ") == size && size > 0 && strncmp(at, word, size) == 0) {
            return true;
        }
    }
    return false;
}

void snapshot_add_word(char **list, const char *word)
{
    if (!snapshot_has_word(*list, word)) {
        const char *old = wire_text(*list);
        cau_replace(list, xasprintf("%s%s%s", old, *old == '\0' ? "" : " ", word));
    }
}

char *snapshot_not_promoted(const struct snapshot *snapshot, const char *away)
{
    STRV roles = {0};
    strv_split(&roles, away, " ");
    char *list = xstrdup("");
    for (uint32_t i = 0; i < roles.count; i++) {
        const char *role = roles.list[i];
        if (strstr(role, STORE_PROMOTED) == NULL &&
            !snapshot_has_word(snapshot->with_promoted, role)) {
            snapshot_add_word(&list, role);
        }
    }
    return list;
}

uint64_t snapshot_boot(const char *boot)
{
    static const char digits[] = "0123456789abcdef";
    uint64_t id = 0;
    int count = 0;
    for (; boot != NULL && *boot != '\0' && count < 16; boot++) {
        const char *digit = strchr(digits, *boot);
        if (digit != NULL) {
            id = id << 4 | (uint64_t)(digit - digits);
            count++;
        } else if (*boot != '-') {
            return 0;
        }
    }
    return count == 16 ? id : 0;
}

void snapshot_read_request(struct cau_request *ret, const char *text, const char *done)
{
    uint64_t id;
    const char *what;
    *ret = (struct cau_request){0};
    if (text == NULL || !node_request_scan(text, &id, &what) || id == 0 ||
        (done != NULL && strtoull(done, NULL, 10) >= id)) {
        return;
    }
    int kind = cau_word_value(&cau_words_request, what);
    if (kind > CAU_REQUEST_NONE) {
        *ret = (struct cau_request){.id = id, .kind = (uint8_t)kind};
    }
}

/* ---- nodes ---- */

struct snapshot_node *snapshot_find_node(const struct snapshot *snapshot, const char *name)
{
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        if (strcmp(snapshot->nodes[i].name, name) == 0) {
            return &snapshot->nodes[i];
        }
    }
    return NULL;
}

struct snapshot_node *snapshot_add_node(struct snapshot *snapshot, const char *name, const char *id)
{
    struct snapshot_node *node = snapshot_find_node(snapshot, name);
    if (node != NULL) {
        return node;
    }
    node = ARRAY_APPEND(snapshot->nodes, snapshot->node_count);
    *node = (struct snapshot_node){.name = xstrdup(name),
                                   .id = xstrdup(id == NULL ? name : id),
                                   .site = xstrdup(""),
                                   .away = xstrdup(""),
                                   .note = xstrdup(""),
                                   .mark = xstrdup(""),
                                   .node_state = xstrdup("")};
    node->facts.node = snapshot->node_count - 1;
    node->facts.clean = true; /* nobody waits for the fencing of one that nobody has heard of */
    node->facts.storage_ok = true;
    return node;
}

/* ---- what runs on them ---- */

static void count_role(const struct snapshot *snapshot, const char *name, bool promoted)
{
    struct snapshot_node *node = snapshot_find_node(snapshot, name);
    if (node != NULL) {
        node->facts.roles++;
        node->facts.roles_promoted += promoted;
    }
}

static void count_service(const struct snapshot *snapshot, const struct service *service)
{
    for (uint32_t i = 0; i < service->instance_count; i++) {
        const struct service_instance *instance = &service->instances[i];
        struct snapshot_node *node = snapshot_find_node(snapshot, instance->host);
        if (node == NULL) {
            continue;
        }
        /* Maintenance of a node or of the cluster unmanages everything, and has its own reason. */
        if (node->facts.role_fixed == 0 && !node->facts.maintenance && !snapshot->maintenance &&
            service_is_fixed_on(service, node->name)) {
            node->facts.role_fixed = cau_service_id(service->name);
        }
        if (service->guarded && service->promotable && instance->role == SERVICE_UNPROMOTED) {
            cau_facts_add_replica(&node->facts, cau_service_id(service->name), instance->score,
                                  service->monitor_ms);
        }
    }
}

/* Fills cau_node_facts.services. A group that is not cloned counts as one service, as it does in a
 * captured scenario. Its members follow each other in the list. */
static void record_active_services(const struct snapshot *snapshot)
{
    const char *previous_group = "";
    uint32_t count = 0;
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        const struct service *service = &snapshot->services.list[i];
        if (!service->guarded || service->instance_count == 0) {
            continue;
        }
        const char *group = service->kind == SERVICE_PLAIN ? service->group : "";
        count += *group == '\0' || strcmp(group, previous_group) != 0;
        previous_group = group;
        for (uint32_t k = 0; k < service->instance_count; k++) {
            struct snapshot_node *node = snapshot_find_node(snapshot, service->instances[k].host);
            if (node != NULL && service->instances[k].role != SERVICE_INACTIVE) {
                node->facts.services |= cau_service_bit(count - 1);
            }
        }
    }
}

void snapshot_count_roles(struct snapshot *snapshot)
{
    for (uint32_t i = 0; i < snapshot->role_count; i++) {
        const struct snapshot_role *role = &snapshot->roles[i];
        const struct service_guest *guest = services_find_guest(&snapshot->services, role->node);
        const struct service *service = services_find(&snapshot->services, role->id);
        const struct service_instance *instance = service_instance_on(service, role->node);
        if (instance != NULL && service->auxiliary && (!instance->managed || instance->blocked)) {
            continue; /* it stays, and must not keep a drain from ending */
        }
        count_role(snapshot, role->node, role->promoted);
        if (guest != NULL) {
            count_role(snapshot, guest->host, role->promoted);
        }
    }
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        count_service(snapshot, &snapshot->services.list[i]);
    }
    record_active_services(snapshot);
}

/* ---- the end ---- */

void snapshot_done(struct snapshot *snapshot)
{
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        struct snapshot_node *node = &snapshot->nodes[i];
        free(node->name);
        free(node->id);
        free(node->site);
        free(node->away);
        free(node->note);
        free(node->mark);
        free(node->node_state);
        free(node->failed_stop);
        free(node->address);
        readings_clear(&node->placement);
        readings_clear(&node->found);
    }
    for (uint32_t i = 0; i < snapshot->role_count; i++) {
        free(snapshot->roles[i].home);
        free(snapshot->roles[i].id);
        free(snapshot->roles[i].node);
    }
    services_clear(&snapshot->services);
    services_clear(&snapshot->planned);
    free(snapshot->bans.list);
    cib_clear(&snapshot->cib);
    cau_pool_done(&snapshot->pool);
    free(snapshot->nodes);
    free(snapshot->roles);
    free(snapshot->cluster_name);
    free(snapshot->lock_text);
    free(snapshot->progress);
    free(snapshot->holder);
    free(snapshot->marks);
    free(snapshot->primaries);
    free(snapshot->with_promoted);
    free(snapshot->unwell);
    free(snapshot->absent_nodes);
    free(snapshot->refusal);
    free(snapshot->fail_counts);
    *snapshot = (struct snapshot){0};
}

bool snapshot_lags_behind_corosync(const struct snapshot *snapshot)
{
    uint32_t members = 0;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct cau_node_facts *facts = &snapshot->nodes[i].facts;
        members += facts->member && facts->kind == CAU_KIND_MEMBER;
    }
    return members > snapshot->votes.members;
}

bool snapshot_lacks_qdevice(const struct snapshot *snapshot, const struct snapshot_node *node)
{
    return snapshot->has_qdevice && node->facts.member && node->facts.kind == CAU_KIND_MEMBER &&
           !node->qdevice_votes;
}
