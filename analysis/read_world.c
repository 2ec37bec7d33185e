/* What surrounds a run: the faults that happened, the votes, the scenario, the versions. */
#include "analysis/read_json.h"

#include "core/driver/report/context.h"
#include "core/util/strv.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* The world's events. One that is not listed is shown under its own name. What belongs to the
 * normal course (a suspend, an orderly restart) is in the lanes already and makes no mark; that a
 * node is up is news only after a fault. */
enum sort { FAULT, ROUTINE, RETURN };
static const struct {
    const char *event, *label;
    enum run_mark_kind kind;
    enum sort sort;
} events[] = {
#define BEGINS(kind, event, number, word, text, mark, label) {word, label, RUN_MARK_##mark, FAULT},
#include "scenarios/format/faults.def"
    {"fenced", "fenced", RUN_MARK_DOWN, FAULT},
    {"repaired", "switched on", RUN_MARK_OTHER, FAULT},
    {"up", "up again", RUN_MARK_UP, RETURN},
    {"power_off", "power off", RUN_MARK_OTHER, ROUTINE},
    {"boot", "boot", RUN_MARK_OTHER, ROUTINE},
    {"started_up", "start-up done", RUN_MARK_OTHER, ROUTINE},
    {"restart", "restart", RUN_MARK_OTHER, ROUTINE},
    {"suspended", "suspended", RUN_MARK_OTHER, ROUTINE},
    {"drained", "drained", RUN_MARK_OTHER, ROUTINE},
    {"resumed", "resumed", RUN_MARK_OTHER, ROUTINE},
    {"stack_stopped", "stack stopped", RUN_MARK_OTHER, ROUTINE},
    {"stack_started", "stack started", RUN_MARK_OTHER, ROUTINE},
    {"start_failed", "failed start", RUN_MARK_OTHER, FAULT},
    {"quorum_lost", "quorum lost", RUN_MARK_CUT, FAULT},
    {"quorum_back", "quorum back", RUN_MARK_UP, FAULT},
    {"feature_set", "new feature set", RUN_MARK_OTHER, ROUTINE},
    {"shut_out", "cannot rejoin", RUN_MARK_DOWN, FAULT},
    {"coordinator_started", "started", RUN_MARK_UP, FAULT},
    {"coordinator_ended", "ended", RUN_MARK_OTHER, ROUTINE},
};

/* "slow_boot" -> "slow boot" */
static const char *plain_words(struct reader *reader, const char *event)
{
    char *copy = run_memory_get(reader->run->memory, strlen(event) + 1);
    for (size_t i = 0; event[i]; i++) {
        copy[i] = event[i] == '_' ? ' ' : event[i];
    }
    return copy;
}

/* Whether the last thing marked for a node was that it went down. */
static bool is_down(const struct run *run, const char *name)
{
    for (size_t i = run->mark_count; i > 0; i--) {
        const struct run_mark *mark = &run->marks[i - 1];
        bool told = mark->kind == RUN_MARK_DOWN || mark->kind == RUN_MARK_UP;
        if (told && !mark->coordinator && strcmp(mark->who, name) == 0) {
            return mark->kind == RUN_MARK_DOWN;
        }
    }
    return false;
}

/* Who an event is about: a coordinator, a node, some sites, or nobody in particular. */
static const char *who_of(struct reader *reader, const cJSON *object, bool coordinator)
{
    struct run_memory *memory = reader->run->memory;
    const char *name = json_text(reader, object, coordinator ? "Coordinator" : "Node");
    if (*name) {
        return name;
    }
    JSON_FOR_EACH (site, json_get(object, "Sites")) {
        if (cJSON_IsString(site)) {
            name = run_memory_textf(memory, "%s%s%s", name,
                                    *name ? ", " : "sites: ", site->valuestring);
        }
    }
    return name;
}

/* A role ended or began to run somewhere. One that moves alive does both at the same moment; one
 * that begins without having ended was nowhere from the beginning. What comes after the run's end
 * does not count. */
static void take_role(struct reader *reader, int64_t at, bool starts, const cJSON *object)
{
    const char *name = json_text(reader, object, "Role");
    const char *node = json_text(reader, object, "Node");
    struct run_role *role = NULL;
    for (size_t i = 0; i < reader->run->role_count && !role; i++) {
        role = strcmp(reader->run->roles[i].name, name) == 0 ? &reader->run->roles[i] : NULL;
    }
    if (!role || (reader->result_utc_ms != INT64_MIN && at > reader->result_utc_ms)) {
        return;
    }
    if (!starts) {
        role->since_ms = role->since_ms == RUN_NO_TIME ? at : role->since_ms;
        return;
    }
    if (role->since_ms == RUN_NO_TIME && role->stops == 0 && role->moves == 0) {
        role->since_ms = reader->run->zero_utc_ms == RUN_NO_TIME ? at : reader->run->zero_utc_ms;
    }
    run_role_down(reader->run, role, at);
    role->since_ms = RUN_NO_TIME;
    role->moves += strcmp(role->node, node) != 0;
    role->node = node;
}

static int take_event(struct reader *reader, const cJSON *object)
{
    int64_t at = 0;
    const char *stamp = json_text(reader, object, "Timestamp");
    const char *event = json_text(reader, object, "Event");
    const char *label = plain_words(reader, event);
    enum run_mark_kind kind = RUN_MARK_OTHER;
    enum sort sort = FAULT;
    if (!cau_parse_time(stamp, &at) || !*event) {
        return reader_fail(reader,
                           "world.ndjson: each line must have Timestamp and Event, is Timestamp "
                           "\"%s\", Event \"%s\"",
                           stamp, event);
    }
    reader_saw(reader, at);
    bool starts = strcmp(event, "role_started") == 0;
    if (starts || strcmp(event, "role_stopped") == 0) {
        take_role(reader, at, starts, object);
        return 0;
    }
    for (size_t i = 0; i < ARRAY_SIZE(events); i++) {
        if (strcmp(event, events[i].event) == 0) {
            label = events[i].label;
            kind = events[i].kind;
            sort = events[i].sort;
        }
    }
    bool coordinator = starts_with(event, "coordinator");
    const char *who = who_of(reader, object, coordinator);
    if (sort == ROUTINE || (sort == RETURN && !is_down(reader->run, who))) {
        return 0;
    }
    struct run_mark *mark = reader_mark(reader, at);
    mark->event = event;
    mark->label = label;
    mark->kind = kind;
    mark->who = who;
    mark->text = json_text(reader, object, "Text");
    const char *role = json_text(reader, object, "Role");
    if (*role) {
        mark->label = run_memory_textf(reader->run->memory, "%s of %s", label, role);
    }
    mark->coordinator = coordinator;
    mark->storage = starts_with(event, "storage_");
    for (size_t i = 0; i < reader->run->node_count && !coordinator; i++) {
        if (strcmp(reader->run->nodes[i].name, who) == 0) {
            mark->node = (uint32_t)i;
        }
    }
    return 0;
}

int reader_world(struct reader *reader)
{
    CAU_OWNED char *path = xasprintf("%s/world.ndjson", reader->dir);
    reader->has_world = access(path, R_OK) == 0;
    reader->run->simulated |= reader->has_world;
    return json_lines(reader, "world.ndjson", true, take_event);
}

int reader_votes(struct reader *reader)
{
    struct run *run = reader->run;
    CAU_OWNED char *text = NULL;
    char *rest = NULL;
    size_t size, number = 0;
    int error = reader_file(reader, "votes.csv", true, &text, &size);
    if (!text) {
        return error;
    }
    for (char *line = strtok_r(text, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest)) {
        double seconds, column[6];
        if (number++ == 0 && starts_with(line, "time_s,")) {
            continue;
        }
        if (sscanf(line, "%lf,%lf,%lf,%lf,%lf,%lf,%lf", &seconds, &column[0], &column[1],
                   &column[2], &column[3], &column[4], &column[5]) != 7 ||
            !(fabs(seconds) < 1e12)) {
            return reader_fail(
                reader,
                "votes.csv:%zu: must be 7 numbers: time_s,expected,total,needed,quorate,out,margin",
                number);
        }
        for (size_t i = 0; i < 6; i++) {
            column[i] = fmax(-1e9, fmin(column[i], 1e9));
        }
        *RUN_APPEND(run->memory, run->votes, run->vote_count) =
            (struct run_votes){.at_ms = (int64_t)llround(seconds * 1000),
                               .expected = (int64_t)column[0],
                               .total = (int64_t)column[1],
                               .needed = (int64_t)column[2],
                               .quorate = column[3] != 0,
                               .out = (int64_t)column[4],
                               .margin = (int64_t)column[5]};
    }
    return 0;
}

int reader_scenario(struct reader *reader)
{
    JSON_OWNED *object = NULL;
    int error = json_file(reader, "scenario.json", &object);
    if (!object) {
        return error;
    }
    struct run *run = reader->run;
    int64_t zero = 0;
    run->scenario = json_text(reader, object, "name");
    run->assumed = json_text(reader, object, "assumed");
    run->cluster = json_text(reader, object, "cluster");
    const cJSON *cluster = json_get(object, "cluster");
    if (cJSON_IsObject(cluster)) {
        run->cluster = json_text(reader, cluster, "name");
    }
    if (cau_parse_time(json_get_string(object, "start", ""), &zero)) {
        run->zero_utc_ms = zero;
    }
    JSON_FOR_EACH (node, json_get(object, "nodes")) {
        const char *name = json_text(reader, node, "name");
        if (*name) {
            reader_node(reader, name)->site = json_text(reader, node, "site");
        }
    }
    JSON_FOR_EACH (role, json_get(object, "roles")) {
        const char *home = json_text(reader, role, "node");
        *RUN_APPEND(run->memory, run->roles, run->role_count) =
            (struct run_role){.name = json_text(reader, role, "name"),
                              .service = json_text(reader, role, "service"),
                              .home = home,
                              .node = home,
                              .since_ms = RUN_NO_TIME};
    }
    json_facts(reader, json_get(object, "policy"), &run->parameters);
    return 0;
}

int reader_manifest(struct reader *reader)
{
    JSON_OWNED *object = NULL;
    int error = json_file(reader, "manifest.json", &object);
    reader->run->simulated = json_get_bool(object, "simulated");
    cJSON_DeleteItemFromObjectCaseSensitive(object, "simulated"); /* the headline says it */
    json_facts(reader, object, &reader->run->versions);
    return error;
}

int reader_sites(struct reader *reader)
{
    struct run *run = reader->run;
    JSON_OWNED *context = run_read_json(reader->dir, CAU_CONTEXT_FILE);
    run->is_patroni = json_get_bool(context, "Patroni");
    for (size_t i = 0; i < run->node_count; i++) {
        if (*run->nodes[i].site == '\0') {
            run->nodes[i].site =
                run_memory_text(run->memory, cau_context_site(context, run->nodes[i].name));
        }
    }
    return 0;
}
