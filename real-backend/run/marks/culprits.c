/* See culprits.h, and node/uses.c for the node's part. */
#include "real-backend/run/marks/culprits.h"

#include "core/driver/redact.h"
#include "real-backend/coordinator/ask_each.h"
#include "real-backend/coordinator/capabilities.h"
#include "real-backend/run/drive.h"

#define TIMEOUT_S 10

static void on_reply(void *packages, const struct wire_said *reply)
{
    STRV names = {0};
    strv_split(&names, reply->kind == WIRE_NOTE ? wire_text(reply->text) : "", " ");
    for (uint32_t i = 0; i < names.count; i++) {
        strv_add_once(packages, names.list[i]);
    }
}

void run_list_used_packages(struct run *run, const struct snapshot *snapshot, const char *node,
                            const char *service, struct strv *ret)
{
    const struct snapshot_node *host = snapshot_find_node(snapshot, node);
    if (host == NULL || !host->facts.member) {
        return;
    }
    CAU_AT_END(agent_calls_clear) struct agent_calls calls = {0};
    CIB_EACH(resource, snapshot->cib.resources)
    {
        const struct service *member = services_find(&snapshot->services, resource->id);
        /* The programs of a bundle come from its image, not from the node's packages. */
        if (member == NULL || resource->kind != CIB_PRIMITIVE ||
            resource->top->kind == CIB_BUNDLE || service == NULL ||
            !cib_is_within(resource, service)) {
            continue;
        }
        struct wire_agent *agent = ARRAY_APPEND(calls.list, calls.count);
        *agent = (struct wire_agent){.id = member->name, .agent = member->agent};
        CIB_EACH(parameter, resource->parameters)
        {
            if (!cau_is_secret_name(parameter->name)) {
                *ARRAY_APPEND(agent->parameters, agent->parameter_count) =
                    (struct wire_pair){parameter->name, parameter->value};
            }
        }
    }
    const struct wire_request request = {
        .verb = WIRE_USES, .agents = calls.list, .agent_count = calls.count, .limit_s = TIMEOUT_S};
    struct real_asked asked = {.destination = real_cluster_destination(&run->cluster, node),
                               .requests = &request,
                               .request_count = 1,
                               .said = on_reply,
                               .ctx = ret};
    if (calls.count > 0 || service == NULL) {
        real_ask_each(&run->cluster, &asked, 1, (cau_msec)TIMEOUT_S * 1000);
    }
}
