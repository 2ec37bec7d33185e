/* See replica.h. */
#include "real-backend/node/copies/replica.h"

#include "core/services/agents.h"
#include "real-backend/node/cluster/store.h"
#include "real-backend/node/replication/client.h"
#include "real-backend/node/storage.h"

bool replica_check_request(struct node_job *job)
{
    const struct wire_database *database = &job->request->database;
    const char *const names[] = {job->request->node, database->service, database->clone,
                                 database->pause};
    bool is_valid = starts_with(wire_text(database->pause), STORE_PAUSE);
    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        is_valid &= cib_name_fits(wire_text(names[i])) && strchr(wire_text(names[i]), '/') == NULL;
    }
    for (uint32_t i = 0; i < database->dependent_count; i++) {
        is_valid &= cib_name_fits(wire_text(database->dependents[i]));
    }
    if (!is_valid) {
        node_say_end(job, CAU_RC_FAILED, 0, "the name of a node or service is missing or invalid");
    }
    return is_valid;
}

const struct db_instance *replica_find(struct db_instances *instances,
                                       const struct wire_database *database)
{
    if (instances->count == 0) {
        db_instances_discover(instances);
    }
    for (uint32_t i = 0; i < instances->count; i++) {
        struct db_instance *instance = &instances->list[i];
        if (streq(instance->service, database->service)) {
            if (!instance->loaded) {
                db_instance_load(instance);
            }
            return instance->loaded ? instance : NULL;
        }
    }
    return NULL;
}

char *replica_find_probe(const struct wire_database *database)
{
    const char *const names[] = {database->service, database->group, database->clone};
    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        if (*wire_text(names[i]) != '\0' && node_has(REPLICA_PROBES "/%s", names[i])) {
            return xasprintf(REPLICA_PROBES "/%s", names[i]);
        }
    }
    return NULL;
}

enum cau_fact replica_measure(struct db_instances *instances, const struct wire_database *database)
{
    if ((database->protection & CAU_PROTECT_STORAGE) && !storage_is_whole()) {
        return CAU_FACT_BAD;
    }
    CAU_OWNED char *probe = replica_find_probe(database), *problem = NULL;
    if (probe != NULL) {
        return user_probe_run(probe, &problem);
    }
    const struct db_instance *instance = replica_find(instances, database);
    if (instance == NULL || instance->driver->measure_replica == NULL) {
        return CAU_FACT_UNKNOWN;
    }
    problem = instance->driver->measure_replica(instance);
    return probe_fact_of(problem);
}
