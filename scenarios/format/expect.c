/* See expect.h. */
#include "scenarios/format/expect.h"

#include "core/driver/words.h"
#include "core/util/json.h"
#include "core/util/text.h"
#include "core/util/units.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void scenario_differ(struct scenario_differences *to, const char *format, ...)
{
    char sentence[1024];
    va_list args;
    va_start(args, format);
    vsnprintf(sentence, sizeof sentence, format, args);
    va_end(args);
    to->count++;
    to->tell(to->ctx, sentence);
}

static const char *text_of(const cJSON *object, const char *key, const char *otherwise)
{
    const cJSON *value = object != NULL ? json_get(object, key) : NULL;
    return value != NULL && json_kind(value) == JSON_STRING ? value->valuestring : otherwise;
}

static const cJSON *result_of(const cJSON *cluster, const char *node)
{
    const cJSON *list = json_get(cluster, "NodeResults");
    const cJSON *one = list != NULL ? json_first(list) : NULL;
    while (one != NULL && strcmp(text_of(one, "Node", ""), node) != 0) {
        one = one->next;
    }
    return one;
}

static void compare_nodes(const struct scenario *scenario, const struct scenario_expect *expect,
                          const cJSON *cluster, struct scenario_differences *to)
{
    for (uint32_t i = 0; i < expect->node_count; i++) {
        const char *name = scenario->nodes[expect->nodes[i].of].name;
        const char *wanted = cau_word_status((uint8_t)expect->nodes[i].value);
        const char *is = text_of(result_of(cluster, name), "Status", "None");
        if (strcmp(wanted, is) != 0) {
            scenario_differ(to, "node %s: expected %s, is %s", name, wanted, is);
        }
    }
    for (uint32_t i = 0; i < expect->attempt_count; i++) {
        const char *name = scenario->nodes[expect->attempts[i].of].name;
        const cJSON *result = result_of(cluster, name);
        const cJSON *count = result != NULL ? json_get(result, "Attempts") : NULL;
        uint32_t is = count != NULL ? (uint32_t)count->valuedouble : 0;
        if (is != expect->attempts[i].value) {
            scenario_differ(to, "attempts on %s: expected %u, are %u", name,
                            expect->attempts[i].value, is);
        }
    }
    for (uint32_t i = 0; i < expect->error_count; i++) {
        const char *name = scenario->nodes[expect->errors[i].of].name;
        const cJSON *result = result_of(cluster, name);
        uint32_t why = expect->errors[i].value;
        const char *wanted = why != CAU_WHY_NONE ? cau_word_reason((uint8_t)why) : "none";
        const char *is = text_of(result != NULL ? json_get(result, "ErrorRecordData") : NULL,
                                 "FullyQualifiedErrorId", "none");
        if (strcmp(wanted, is) != 0) {
            scenario_differ(to, "error of %s: expected %s, is %s", name, wanted, is);
        }
    }
}

/* Two lists of names, in one order; an empty one is `none`. */
struct sides {
    struct cau_text wanted, is;
};

static void add_name(struct cau_text *to, const char *name, bool here)
{
    cau_text_printf(to, "%s%s", here && to->size > 0 ? ", " : "", here ? name : "");
}

static void compare_sides(struct sides *sides, const char *what, const char *none,
                          struct scenario_differences *to)
{
    char *wanted = cau_text_take(&sides->wanted), *is = cau_text_take(&sides->is);
    if (wanted != NULL && is != NULL && strcmp(wanted, is) != 0) {
        scenario_differ(to, "%s: expected %s, found %s", what, *wanted != '\0' ? wanted : none,
                        *is != '\0' ? is : none);
    }
    free(wanted);
    free(is);
}

static void compare_owed(const struct scenario *scenario, const struct scenario_expect *expect,
                         const cJSON *cluster, struct scenario_differences *to)
{
    struct sides sides;
    cau_text_init(&sides.wanted);
    cau_text_init(&sides.is);
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const cJSON *result = result_of(cluster, scenario->nodes[i].name);
        const cJSON *owed = result ? json_get(result, "RestartPending") : NULL;
        bool wanted = false;
        for (uint32_t k = 0; k < expect->owed_count; k++) {
            wanted |= expect->owed[k] == i;
        }
        add_name(&sides.wanted, scenario->nodes[i].name, wanted);
        add_name(&sides.is, scenario->nodes[i].name, owed != NULL && cJSON_IsTrue(owed));
    }
    compare_sides(&sides, "nodes that owe a restart", "nobody", to);
}

static void compare_notes(const struct scenario_expect *expect, const cJSON *cluster,
                          struct scenario_differences *to)
{
    const cJSON *notes = json_get(cluster, "Notes");
    struct sides sides;
    cau_text_init(&sides.wanted);
    cau_text_init(&sides.is);
    for (uint32_t i = 0; i < cau_words_note.count; i++) {
        const cJSON *note = notes != NULL ? json_first(notes) : NULL;
        while (note != NULL && strcmp(text_of(note, "Id", ""), cau_words_note.list[i]) != 0) {
            note = note->next;
        }
        add_name(&sides.wanted, cau_words_note.list[i], expect->notes >> i & 1);
        add_name(&sides.is, cau_words_note.list[i], note != NULL);
    }
    compare_sides(&sides, "notes", "none", to);
}

static void compare_duration(const struct scenario_expect *expect, const cJSON *cluster,
                             struct scenario_differences *to)
{
    char wanted[CAU_UNIT_MAX], found[CAU_UNIT_MAX];
    int64_t is = 0;
    cau_duration_read(text_of(cluster, "RunDuration", "0s"), false, &is);
    if (is < expect->min_duration || is > expect->max_duration) {
        bool less = is < expect->min_duration;
        scenario_differ(
            to, "duration: expected at %s %s, is %s", less ? "least" : "most",
            cau_duration_write(less ? expect->min_duration : expect->max_duration, wanted),
            cau_duration_write(is, found));
    }
}

static void compare_downtime(const struct scenario *scenario, const struct scenario_expect *expect,
                             const cJSON *cluster, struct scenario_differences *to)
{
    const cJSON *list = json_get(cluster, "Services");
    for (uint32_t i = 0; i < expect->max_downtime_count; i++) {
        const char *name = scenario->services[expect->max_downtime[i].of].name;
        const cJSON *one = list != NULL ? json_first(list) : NULL;
        char wanted[CAU_UNIT_MAX], found[CAU_UNIT_MAX];
        int64_t is = 0;
        while (one != NULL && strcmp(text_of(one, "Name", ""), name) != 0) {
            one = one->next;
        }
        cau_duration_read(text_of(one, "DownDuration", "0s"), false, &is);
        if (one == NULL) {
            scenario_differ(to, "downtime of %s: the report has none", name);
        } else if (is > expect->max_downtime[i].span) {
            scenario_differ(to, "downtime of %s: expected at most %s, is %s", name,
                            cau_duration_write(expect->max_downtime[i].span, wanted),
                            cau_duration_write(is, found));
        }
    }
}

void scenario_expect_report(const struct scenario *scenario, const struct scenario_expect *expect,
                            const char *report, struct scenario_differences *to)
{
    char *why = NULL;
    cJSON *root = report != NULL ? json_parse(report, strlen(report), &why) : NULL;
    const cJSON *cluster = root != NULL ? json_get(root, "ClusterResult") : NULL;
    if (cluster == NULL) {
        bool wanted = expect->node_count > 0 || expect->attempt_count > 0 ||
                      expect->error_count > 0 || expect->owed != NULL ||
                      expect->notes != UINT32_MAX || expect->min_duration > 0 ||
                      expect->max_downtime_count > 0;
        if (wanted) {
            scenario_differ(to, "there is no report");
        }
    } else {
        compare_nodes(scenario, expect, cluster, to);
        if (expect->owed != NULL) {
            compare_owed(scenario, expect, cluster, to);
        }
        if (expect->notes != UINT32_MAX) {
            compare_notes(expect, cluster, to);
        }
        compare_duration(expect, cluster, to);
        compare_downtime(scenario, expect, cluster, to);
    }
    cJSON_Delete(root);
    free(why);
}

void scenario_expect_roles(const struct scenario *scenario, const struct scenario_expect *expect,
                           const uint32_t *at, struct scenario_differences *to)
{
    for (uint32_t i = 0; i < expect->role_count; i++) {
        uint32_t role = expect->roles[i].of, wanted = expect->roles[i].value;
        if (at[role] != wanted) {
            scenario_differ(to, "role %s: expected on %s, is on %s", scenario->roles[role].name,
                            wanted != CAU_NO_NODE ? scenario->nodes[wanted].name : "no node",
                            at[role] != CAU_NO_NODE ? scenario->nodes[at[role]].name : "no node");
        }
    }
    for (uint32_t i = 0; i < expect->instance_count; i++) {
        const struct scenario_service *service = &scenario->services[expect->instances[i].of];
        uint32_t running = 0;
        for (uint32_t k = 0; k < service->role_count; k++) {
            running += at[service->roles[k]] != CAU_NO_NODE;
        }
        if (running != expect->instances[i].value) {
            scenario_differ(to, "instances of %s: expected %u, are %u", service->name,
                            expect->instances[i].value, running);
        }
    }
}
