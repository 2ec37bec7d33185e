/* See rabbitmq_status.h. */
#include "real-backend/node/replication/rabbitmq_status.h"

#include "core/util/strv.h"
#include "real-backend/node/base/json.h"

#include <string.h>

static bool is_string(struct cau_json *json, const char *expected)
{
    CAU_OWNED char *text = NULL;
    return cau_json_string(json, &text) && streq(text, expected);
}

/* Counts the elements of an array; if `matches` is not NULL, only those that it accepts. */
static unsigned count_elements(struct cau_json json, bool (*matches)(struct cau_json element))
{
    unsigned count = 0;
    NODE_JSON_EACH (element, json) {
        count += matches == NULL || matches(element);
    }
    return count;
}

/* A flag whose state is just changing counts as enabled. */
static bool enables_khepri(struct cau_json flag)
{
    struct cau_json name = node_json_get(flag, "name"), state = node_json_get(flag, "state");
    struct cau_json same_state = state;
    return is_string(&name, "khepri_db") && !is_string(&state, "disabled") &&
           !is_string(&same_state, "unavailable");
}

bool rabbitmq_parse_status(const char *output, struct rabbitmq_status *ret)
{
    const char *line = *output == '{' ? NULL : strstr(output, "\n{"); /* warnings may precede it */
    const char *start = line != NULL ? line : output;
    struct cau_json json;
    cau_json_init(&json, start, strlen(start));
    struct cau_json partitions = node_json_get(json, "partitions");
    struct cau_json flags = node_json_get(json, "feature_flags");
    *ret = (struct rabbitmq_status){
        .members = count_elements(node_json_get(json, "disk_nodes"), NULL) +
                   count_elements(node_json_get(json, "ram_nodes"), NULL),
        .running = count_elements(node_json_get(json, "running_nodes"), NULL),
        .partitioned = cau_json_take(&partitions, '{') && !cau_json_sees(&partitions, '}'),
        .uses_khepri = count_elements(flags, enables_khepri) > 0};
    return cau_json_skip(&json) && ret->members > 0 && ret->running > 0 &&
           count_elements(flags, NULL) > 0;
}
