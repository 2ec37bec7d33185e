/* Asks the nodes with PostgreSQL what an administrator has yet to do after a run. That is known
 * only at its end: a node's last scan comes while its server is stopped. */
#include "core/driver/report/json_tree.h"
#include "core/services/agents.h"
#include "real-backend/coordinator/ask_each.h"
#include "real-backend/run/drive.h"

#define ASK_MS 60000

static void add_note(void *node, const struct wire_said *reply)
{
    if (reply->kind == WIRE_NOTE || (reply->kind == WIRE_END && reply->code != CAU_RC_OK)) {
        json_append(node, cJSON_CreateString(wire_text(reply->text)));
    }
}

static void list_hosts(struct strv *ret, const struct snapshot *snapshot)
{
    for (uint32_t i = 0; snapshot != NULL && i < snapshot->services.count; i++) {
        const struct service *service = &snapshot->services.list[i];
        bool is_postgres = cau_agent_has(service->agent, CAU_AGENT_WAL_SENDERS);
        for (uint32_t k = 0; is_postgres && k < service->instance_count; k++) {
            strv_add_once(ret, service->instances[k].host);
        }
    }
}

void run_check_databases(struct run *run)
{
    const struct wire_request probe = {
        .verb = WIRE_CHECK, .arguments = &(struct wire_pair){"databases", ""}, .argument_count = 1};
    STRV hosts = {0};
    list_hosts(&hosts, real_backend_snapshot(run->backend));
    CAU_OWNED struct real_asked *asked = xcalloc(run->plan.node_count, sizeof *asked);
    uint32_t count = 0;
    run->database_notes = xcheck(cJSON_CreateObject());
    for (uint32_t i = 0; i < run->plan.node_count; i++) {
        const char *name = run->names.nodes[i];
        if (strv_contains(&hosts, name) && run->scenario->nodes[i].kind == CAU_KIND_MEMBER) {
            asked[count++] = (struct real_asked){
                .destination = real_cluster_destination(&run->cluster, name),
                .requests = &probe,
                .request_count = 1,
                .said = add_note,
                .ctx = json_set(run->database_notes, name, cJSON_CreateArray())};
        }
    }
    real_ask_each(&run->cluster, asked, count, ASK_MS);
    for (uint32_t i = 0; i < count; i++) {
        CAU_OWNED char *failure = xasprintf("PostgreSQL cannot be checked: %s", asked[i].why);
        if (!asked[i].answered) {
            json_append(asked[i].ctx, cJSON_CreateString(failure));
        }
    }
}
