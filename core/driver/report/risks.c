/* See risks.h. */
#include "core/driver/report/risks.h"

#include "core/driver/report/json_tree.h"
#include "core/driver/words.h"
#include "core/util/json.h"
#include "core/util/json_write.h"
#include "core/util/strv.h"

int cau_risk_write(struct cau_sink *sink, cau_msec at, const char *service, const char *node,
                   const char *message)
{
    char time[32];
    CAU_TEXT(line);
    struct json_writer json = {.out = &line, .layout = JSON_COMPACT};
    json_begin_object(&json, NULL);
    json_put_string(&json, "Timestamp", cau_word_time(at, time));
    json_begin_object(&json, "Risk");
    json_put_string(&json, "Service", service);
    json_put_string(&json, "Node", node);
    json_put_string(&json, "Message", message);
    json_end(&json);
    json_end(&json);
    cau_text_say(&line, "\n");
    return sink->write(sink, line.data, line.size);
}

char *cau_risk_of_hazard(const char *service, enum cau_hazard hazard, const char *cause)
{
    static const struct {
        const char *danger, *remedy;
    } texts[] = {[CAU_HAZARD_UNMEASURED] =
                     {": nothing measures its replicas, so moving its primary can lose writes",
                      "add a probe, "},
                 [CAU_HAZARD_BUNDLE] = {": Pacemaker ignores a ban of promotion in a bundle, so an "
                                        "outdated copy can become its primary",
                                        ""},
                 [CAU_HAZARD_STARTS_ALONE] = {CAU_RISK_STARTS_ALONE, "otherwise "}};
    CAU_TEXT(text);
    cau_text_printf(&text, "%s%s", service, texts[hazard].danger);
    if (cause != NULL) {
        cau_text_printf(&text, " (%s)", cause);
    }
    cau_text_printf(
        &text,
        "; %sset caucus-stateless if it keeps no data, or accept the loss with --may-lose-writes ",
        texts[hazard].remedy);
    cau_text_word(&text, service);
    return cau_text_take(&text);
}

char *cau_risk_of_service(const char *service, bool promotable, const char *cause)
{
    if (!promotable) {
        return xasprintf("the instances of %s are not measured (%s), so a drain can take the last "
                         "good copy of its data, or its majority",
                         service, cause);
    }
    return xasprintf(
        "the replicas of %s are not measured (%s), so a switchover can lose acknowledged writes",
        service, cause);
}

void cau_risks_fold(cJSON *result, const char *services)
{
    STRV seen = {0};
    cJSON *list = NULL;
    const char *end = services + strlen(services);
    JSON_OWNED *line = NULL;
    while (strstr(services, "\"Risk\"") != NULL && json_next_line(&services, end, &line)) {
        const cJSON *risk = json_get_object(line, "Risk");
        const char *message = json_get_string(risk, "Message", NULL);
        if (message == NULL || strv_contains(&seen, message)) {
            continue;
        }
        if (list == NULL) {
            list = json_set(result, "Risks", cJSON_CreateArray());
        }
        strv_add(&seen, message);
        json_append(list, cJSON_Duplicate(risk, true));
    }
}
