/* The verb Lift under Pacemaker: see lift.h. */
#include "core/services/agents.h"
#include "core/util/clock.h"
#include "real-backend/node/cluster/ban.h"
#include "real-backend/node/cluster/look_cluster.h"
#include "real-backend/node/copies/handover.h"
#include "real-backend/node/copies/lift.h"
#include "real-backend/node/copies/placement.h"
#include "real-backend/node/copies/replica.h"

/* Each handover stops the writes, so few are tried. */
#define HANDOVERS_MAX 3
#define RETRY_MS      60000

struct watch {
    struct db_instances instances;
    struct placement placement;
    char *cib, *version; /* from which `placement` was read */
    cau_msec retry_at;
    unsigned handovers;
};

static void watch_clear(struct watch *watch)
{
    db_instances_clear(&watch->instances);
    placement_clear(&watch->placement);
    free(watch->cib);
    free(watch->version);
}

/* Returns an XPath of the ban while it can be lifted at all, malloc'd. A copy that has missed a
 * promotion may need a rebuild. `conditions` further restricts <configuration>. */
static char *format_ban_path(const struct wire_request *request, const char *conditions)
{
    const struct wire_database *database = &request->database;
    CAU_TEXT(xpath);
    cau_text_printf(&xpath, "/cib/configuration%s", conditions);
    if (database->protection & CAU_PROTECT_REBUILD) {
        cau_text_printf(
            &xpath, "[string(crm_config/*/nvpair[@name='%s" BAN_PROMOTION_SUFFIX "']/@value)='%s']",
            database->service, wire_text(database->promotion));
    }
    cau_text_printf(&xpath, "/constraints/rsc_location[@id='%s'][@score='-INFINITY']",
                    request->name);
    return cau_text_take(&xpath);
}

/* The same while the node is in service, with quorum, and the copy may run. */
static char *format_liftable_path(const struct wire_request *request)
{
    CAU_OWNED char *conditions =
        xasprintf("[../@have-quorum='1'][not(nodes/node[@uname='%s']/*/nvpair[@name='" STORE_BY
                  "'][@value!=''])]",
                  request->node);
    CAU_OWNED char *ban = format_ban_path(request, conditions);
    return xasprintf("%s[resource_set[1][@role!='Started']]", ban);
}

static enum cib_answer find_in_cib(char *xpath)
{
    CAU_OWNED char *owned = xpath, *found = NULL;
    return cib_query(owned, &found);
}

static enum lift_state read_state(struct node_job *job, void *context)
{
    struct watch *watch = context;
    const struct wire_request *request = job->request;
    if (find_in_cib(format_liftable_path(request)) != CIB_DONE) {
        return find_in_cib(format_ban_path(request, "")) == CIB_NO_PLACE ? LIFT_OVER : LIFT_WAITING;
    }
    char *version = look_tag();
    bool has_changed = version == NULL || !streq(version, watch->version);
    cau_replace(&watch->version, version);
    if (has_changed) {
        cau_replace(&watch->cib, look_cib());
        if (!placement_read(&watch->placement, watch->cib, request)) {
            cau_replace(&watch->version, NULL);
        }
    }
    return watch->placement.has_replica && watch->placement.primary != NULL ? LIFT_REPLICA
                                                                            : LIFT_WAITING;
}

static enum cau_fact measure(struct node_job *job, void *context)
{
    struct watch *watch = context;
    return replica_measure(&watch->instances, &job->request->database);
}

static enum handover_commit delete_ban(struct node_job *job)
{
    CAU_OWNED char *xpath = format_liftable_path(job->request);
    if (cib_quorate()) {
        cib_delete_all(xpath);
    }
    bool stays = find_in_cib(format_ban_path(job->request, "")) == CIB_DONE;
    return stays ? HANDOVER_ABANDONED : HANDOVER_COMMITTED;
}

/* Returns the CIB without the constraint of that id, malloc'd. */
static char *remove_constraint(const char *cib, const char *id)
{
    static const char closing[] = "</rsc_location>";
    for (const char *tag = cib; (tag = strstr(tag, "<rsc_location ")) != NULL; tag++) {
        const char *end = strstr(tag, closing);
        if (end != NULL && cib_attribute_is(tag, "id", id)) {
            return xasprintf("%.*s%s", (int)(tag - cib), cib, end + strlen(closing));
        }
    }
    return xstrdup(cib);
}

/* A preference may move the primary here as soon as the ban is gone. That needs a handover. */
static char *lift(struct node_job *job, void *context)
{
    struct watch *watch = context;
    struct wire_request request = *job->request;
    PLACEMENT then = {0};
    CAU_OWNED char *cib = remove_constraint(watch->cib, request.name), *message = NULL;
    if (request.database.needs_handover && !placement_predict(&then, cib, &request)) {
        return NULL;
    }
    if (!streq(then.primary, request.node)) {
        delete_ban(job);
    } else if (clock_monotonic_ms() >= watch->retry_at) {
        struct node_job own = *job;
        own.request = &request;
        request.database.primary = watch->placement.primary;
        enum cau_reason why = handover_run(&own, delete_ban, &message);
        watch->retry_at = clock_monotonic_ms() + RETRY_MS;
        if (why == CAU_WHY_UNPROTECTED ||
            (why != CAU_WHY_NONE && ++watch->handovers == HANDOVERS_MAX)) {
            return xasprintf("the primary would then move here, but %s", message);
        }
    }
    return NULL;
}

void node_lift(struct node_job *job)
{
    static const struct lift_cluster pacemaker = {read_state, measure, lift};
    const char *id = wire_text(job->request->name);
    if (!ban_is_ours(id) || !cib_name_fits(id) ||
        strchr(wire_text(job->request->database.promotion), '\'') != NULL) {
        node_say_end(job, CAU_RC_FAILED, 0, "the id of the ban is missing or invalid");
    } else if (replica_check_request(job)) {
        CAU_AT_END(watch_clear) struct watch watch = {0};
        lift_when_in_sync(job, &pacemaker, &watch);
    }
}
