/* The rules about what particular resource agents do in a rolling update, which the state of a
 * healthy cluster does not show. */
#include "real-backend/capture/tree.h"
#include "real-backend/run/check/resources.h"
#include "real-backend/seam/nvpair.h"
#include "real-backend/seam/xml.h"

#define STORAGE_PROBE "/etc/caucus/storage-probe"

#define EACH_SERVICE(service)                                                                      \
    for (const struct service *service = check->snapshot->services.list;                           \
         service != NULL &&                                                                        \
         service < check->snapshot->services.list + check->snapshot->services.count;               \
         service++)

static bool node_has_file(const struct check *check, uint32_t node, const char *path)
{
    return run_pairs_have(&check->told[node].notes, "exists", path);
}

/* ---- replicas of which only the score is known ---- */

void check_ask_storage_probe(struct check *check)
{
    check_ask(check, "exists", STORAGE_PROBE);
}

void check_score_only(struct check *check)
{
    for (uint32_t i = 0; i < check->snapshot->node_count; i++) {
        if (node_has_file(check, i, STORAGE_PROBE)) {
            return;
        }
    }
    EACH_SERVICE(service)
    {
        struct service_counts counts = service_count(service);
        bool probed = counts.promoted == 0 ? replication_is_probed(service->agent)
                                           : resource_replication(check, service, "", NULL) !=
                                                 REPLICATION_NOT_PROBED;
        if (service->guarded && service->promotable && counts.running > counts.promoted &&
            !probed && !resource_has_type(service, "drbd")) {
            check_find(check, NULL, "",
                       "only the promotion score is known for the replicas of %s, which does not "
                       "prove that they are in sync; a script of yours, installed as below, can "
                       "check that",
                       service->name);
        }
    }
}

/* ---- SAP HANA ---- */

void check_hana_register(struct check *check)
{
    EACH_SERVICE(service)
    {
        bool hana = resource_has_type(service, "SAPHana") ||
                    resource_has_type(service, "SAPHanaController");
        if (hana && !nvpair_is_true(resource_value(check, service, "instance_attributes",
                                                   "AUTOMATED_REGISTER", NULL))) {
            CAU_OWNED char *remedy = check_command(
                "crm_resource --set-parameter AUTOMATED_REGISTER --parameter-value true --resource",
                service->primitive);
            check_find(check, NULL, remedy,
                       "%s has AUTOMATED_REGISTER=false: after the takeover a run stops, unless "
                       "somebody registers the former primary in time",
                       service->name);
        }
    }
}

/* ---- the pgsql agent ---- */

/* The path of its lock file, malloc'd; NULL: it has none. */
static char *lock_file(const struct check *check, const struct service *service)
{
    if (!service->promotable || !resource_has_type(service, "pgsql")) {
        return NULL;
    }
    const char *dir = resource_value(check, service, "instance_attributes", "tmpdir", NULL);
    return xasprintf("%s/PGSQL.lock", dir != NULL ? dir : "/var/lib/pgsql/tmp");
}

void check_pgsql_switchover(struct check *check)
{
    EACH_SERVICE(service)
    {
        CAU_OWNED char *path = lock_file(check, service);
        for (uint32_t i = 0; path != NULL && i < service->instance_count; i++) {
            if (service->instances[i].role != SERVICE_PROMOTED) {
                continue;
            }
            CAU_OWNED char *run = check_command("caucus run", check->request->cluster);
            CAU_OWNED char *exclude = check_command("--exclude", service->instances[i].host);
            CAU_OWNED char *remedy = xasprintf("%s %s", run, exclude);
            check_find(check, NULL, remedy,
                       "a former primary of %s keeps %s and does not start again, so a run stops "
                       "after the switchover; update the replicas, and switch over manually",
                       service->name, path);
        }
    }
}

void check_ask_pgsql_lock(struct check *check)
{
    EACH_SERVICE(service)
    {
        CAU_OWNED char *path = lock_file(check, service);
        if (path != NULL) {
            check_ask(check, "exists", path);
        }
    }
}

void check_pgsql_lock(struct check *check)
{
    EACH_SERVICE(service)
    {
        CAU_OWNED char *path = lock_file(check, service);
        for (uint32_t i = 0; path != NULL && i < check->snapshot->node_count; i++) {
            const char *node = check->snapshot->nodes[i].name;
            const struct service_instance *instance = service_instance_on(service, node);
            if (!node_has_file(check, i, path) ||
                (instance != NULL && instance->role == SERVICE_PROMOTED)) {
                continue;
            }
            CAU_OWNED char *remove = check_command("rm", path);
            CAU_OWNED char *clean =
                check_command("crm_resource --cleanup --resource", service->parent);
            CAU_OWNED char *remedy = xasprintf("%s && %s", remove, clean);
            check_find(check, node, remedy,
                       "%s does not start while %s exists; first resynchronise its data from the "
                       "primary",
                       service->name, path);
        }
    }
}

/* ---- dlm ---- */

void check_dlm(struct check *check)
{
    EACH_SERVICE(service)
    {
        if (check->request->options.policy.pause == CAU_PAUSE_NO_DRAIN &&
            resource_has_type(service, "controld") && service->instance_count > 0) {
            check_find(check, NULL, "",
                       "with force_pause_no_drain %s still runs when Corosync stops, which gets "
                       "the node fenced; do not use that option",
                       service->name);
        }
    }
}

/* ---- booth ---- */

void check_tickets(struct check *check)
{
    if (xml_child(xml_child(check->config, "constraints"), "rsc_ticket") == NULL) {
        return;
    }
    check_find(check, NULL, "",
               "services depend on tickets, and each site has its own lock: nothing prevents two "
               "sites from being updated at the same time");
    EACH_SERVICE(service)
    {
        const char *ticket = resource_missing_ticket(check, service);
        if (ticket != NULL && service_count(service).running == 0) {
            check_find(
                check, NULL, "crm_ticket --info",
                "%s is stopped without the ticket %s, so a run cannot tell whether an update "
                "breaks it",
                service->name, ticket);
        }
    }
}
