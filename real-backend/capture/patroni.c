/* See patroni.h. */
#include "real-backend/capture/patroni.h"

#include "real-backend/capture/scenario.h"

/* Patroni records no durations. These are usual for a database with little to write back. */
#define STOP_MS     2000
#define START_MS    3000
#define DEMOTE_MS   1000
#define PROMOTE_MS  1000
#define CATCH_UP_MS 60000

void capture_patroni_put_settings(struct json_writer *json, const struct snapshot *snapshot)
{
    const struct patroni_settings *settings = &snapshot->patroni.settings;
    json_begin_object(json, "patroni");
    capture_put_duration(json, "ttl", (cau_msec)settings->ttl * 1000);
    capture_put_duration(json, "loop_wait", (cau_msec)settings->loop_wait * 1000);
    capture_put_duration(json, "retry_timeout", (cau_msec)settings->retry_timeout * 1000);
    json_put_string(json, "synchronous_mode",
                    settings->synchronous_mode_strict ? "strict"
                    : settings->synchronous_mode      ? "on"
                                                      : "off");
    json_put_uint(json, "synchronous_node_count",
                  settings->synchronous_node_count > 0 ? settings->synchronous_node_count : 1);
    json_put_bool(json, "failsafe_mode", settings->failsafe_mode);
    json_end(json);
}

static void append_role(struct cau_text *text, const struct service *service,
                        const struct service_instance *instance)
{
    CAU_OWNED char *name = xasprintf("%s@%s", service->name, instance->node);
    struct json_writer json = capture_begin_row(text);
    json_put_string(&json, "name", name);
    json_put_string(&json, "service", service->name);
    json_put_string(&json, "node", instance->node);
    json_put_bool(&json, "promotable", true);
    json_put_bool(&json, "probed", true);
    json_put_bool(&json, "promoted", instance->role == SERVICE_PROMOTED);
    json_put_int(&json, "score", instance->score);
    capture_put_duration(&json, "stop", STOP_MS);
    capture_put_duration(&json, "start", START_MS);
    capture_put_duration(&json, "demote", DEMOTE_MS);
    capture_put_duration(&json, "promote", PROMOTE_MS);
    capture_put_duration(&json, "timeout",
                         service->timeout_ms[CIB_STOP] + service->timeout_ms[CIB_PROMOTE]);
    capture_put_duration(&json, "catch_up", CATCH_UP_MS);
    json_put_bool(&json, "catch_up_guessed", true);
    json_end(&json);
}

char *capture_patroni_roles(const struct snapshot *snapshot, struct cau_text *notes)
{
    const struct service *service = snapshot->services.list;
    if (service_primary(service) == NULL) {
        return NULL;
    }
    CAU_TEXT(text);
    cau_text_say(&text, "\"roles\": [");
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        const struct service_instance *instance = service_instance_on(service, node->name);
        bool is_online = node->facts.member && !node->lacks_vote;
        if (node->lacks_vote) {
            cau_text_printf(notes,
                            "etcd: its member on %s does not answer, so that node counts as down\n",
                            node->name);
        }
        if (instance != NULL && (is_online || instance->role == SERVICE_PROMOTED)) {
            append_role(&text, service, instance);
        }
    }
    cau_text_say(&text, "]");
    cau_text_printf(notes,
                    "durations: a switchover takes %d s, to which a large checkpoint would add\n",
                    (DEMOTE_MS + PROMOTE_MS) / 1000);
    return cau_text_take(&text);
}
