/* See paje.h. The cluster contains its nodes, services and coordinators. Their changes of state are
 * collected from three logs and sorted, because a Paje file must be in the order of time. */
#include "sim/run/paje.h"

#include "core/driver/report/downtime.h"
#include "core/driver/report/spans.h"
#include "core/driver/words.h"
#include "core/util/json.h"
#include "core/util/strv.h"
#include "sim/run/expect.h"

#include <inttypes.h>
#include <sys/param.h>

enum state_type { QUORUM, UPDATE, POWER, AVAILABILITY, ACTIVITY, STATE_TYPES };

/* A container's alias is the letter of its kind and its index. */
static const struct {
    const char *name, *container;
    char letter;
} types[STATE_TYPES] = {[QUORUM] = {"Quorum", "Cluster", 'k'},
                        [UPDATE] = {"Update", "Node", 'n'},
                        [POWER] = {"Power", "Node", 'n'},
                        [AVAILABILITY] = {"Availability", "Service", 's'},
                        [ACTIVITY] = {"Activity", "Coordinator", 'c'}};

static const struct {
    const char *value;
    enum state_type type;
} event_states[SIM_EVENTS] = {
    [SIM_CRASHED] = {"Off", POWER},
    [SIM_FENCED] = {"Off", POWER},
    [SIM_POWERED_OFF] = {"Off", POWER},
    [SIM_HUNG] = {"Hung", POWER},
    [SIM_RESTARTING] = {"ShuttingDown", POWER},
    [SIM_SWITCHED_OFF] = {"ShuttingDown", POWER},
    [SIM_DEAD] = {"Off", POWER},
    [SIM_BOOTING] = {"Booting", POWER},
    [SIM_UP] = {"On", POWER},
    [SIM_COORDINATOR_STARTED] = {"Running", ACTIVITY},
    [SIM_COORDINATOR_DIED] = {"Died", ACTIVITY},
    [SIM_COORDINATOR_ENDED] = {"Ended", ACTIVITY},
};

static const char header[] = "%EventDef PajeDefineContainerType 0\n"
                             "% Alias string\n% Type string\n% Name string\n%EndEventDef\n"
                             "%EventDef PajeDefineStateType 1\n"
                             "% Alias string\n% Type string\n% Name string\n%EndEventDef\n"
                             "%EventDef PajeDefineEntityValue 2\n"
                             "% Alias string\n% Type string\n% Name string\n% Color color\n"
                             "%EndEventDef\n"
                             "%EventDef PajeCreateContainer 3\n"
                             "% Time date\n% Alias string\n% Type string\n% Container string\n"
                             "% Name string\n%EndEventDef\n"
                             "%EventDef PajeDestroyContainer 4\n"
                             "% Time date\n% Type string\n% Name string\n%EndEventDef\n"
                             "%EventDef PajeSetState 5\n"
                             "% Time date\n% Type string\n% Container string\n% Value string\n"
                             "%EndEventDef\n"
                             "0 Cluster 0 Cluster\n"
                             "0 Node Cluster Node\n"
                             "0 Service Cluster Service\n"
                             "0 Coordinator Cluster Coordinator\n";

struct change {
    cau_msec at; /* since the start of the simulation */
    const char *value;
    size_t order;
    uint32_t index; /* of its container */
    enum state_type type;
};

struct changes {
    struct change *list;
    size_t count;
};

static void add(struct changes *changes, cau_msec at, enum state_type type, uint32_t index,
                const char *value)
{
    const struct change change = {MAX(at, 0), value, changes->count, index, type};
    *ARRAY_APPEND(changes->list, changes->count) = change;
}

/* Rounds up, as the other files of a run do. */
static cau_msec to_ms(sim_nsec at)
{
    return at / 1000000 + (at % 1000000 != 0);
}

/* ---- collecting ---- */

static void add_world(struct changes *changes, const struct sim_event_log *log)
{
    const struct scenario *scenario = log->scenario;
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        add(changes, 0, POWER, node, scenario->nodes[node].online ? "On" : "Off");
    }
    for (const struct sim_event *event = log->events; event < log->events + log->count; event++) {
        enum state_type type = event_states[event->kind].type;
        if (event_states[event->kind].value != NULL) {
            add(changes, to_ms(event->at), type, type == POWER ? event->node : event->coordinator,
                event_states[event->kind].value);
        }
    }
    for (size_t i = 0; i < log->vote_count; i++) {
        add(changes, to_ms(log->votes[i].at), QUORUM, 0,
            log->votes[i].best.quorate ? "Quorate" : "Lost");
    }
    for (size_t i = 0; i < log->services.count; i++) {
        const struct sim_service_entry *entry = &log->services.entries[i];
        add(changes, to_ms(entry->at), AVAILABILITY, entry->service,
            cau_service_state_name(entry->state));
    }
}

struct named {
    const char *name;
    uint32_t index;
};

static int compare_names(const void *a, const void *b)
{
    return strcmp(((const struct named *)a)->name, ((const struct named *)b)->name);
}

/* A node's update states, and then its result. */
static void add_records(struct changes *changes, const struct scenario *scenario,
                        const char *records)
{
    CAU_OWNED struct named *nodes = xcalloc(scenario->node_count, sizeof *nodes);
    const char *line;
    size_t size;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        nodes[i] = (struct named){scenario->nodes[i].name, i};
    }
    qsort(nodes, scenario->node_count, sizeof *nodes, compare_names);
    while (next_line(&records, &line, &size)) {
        JSON_OWNED *json = cJSON_ParseWithLength(line, size);
        const struct named key = {.name = json_get_string(json, "Node", "")};
        const struct named *node =
            bsearch(&key, nodes, scenario->node_count, sizeof *nodes, compare_names);
        struct cau_record record;
        if (node == NULL || !cau_lane_parse(json, &record) || record.type == CAU_REC_NODE_FACTS) {
            continue;
        }
        add(changes, record.at - scenario->start_ms, UPDATE, node->index,
            record.type == CAU_REC_NODE_RESULT ? cau_word_status(record.status)
                                               : cau_word_node_state(record.state));
    }
}

static int compare_changes(const void *left, const void *right)
{
    const struct change *a = left, *b = right;
    if (a->at != b->at) {
        return a->at < b->at ? -1 : 1;
    }
    return (a->order > b->order) - (a->order < b->order);
}

/* ---- writing ---- */

/* Appends red, green and blue: green for good values, red for bad ones, and blues for the rest. */
static void append_color(struct cau_text *text, const char *value, uint32_t number)
{
    CAU_OWNED char *key = xasprintf(" %s ", value);
    if (strstr(" On Up Redundant Quorate Running Succeeded ", key) != NULL) {
        cau_text_say(text, streq(value, "Up") ? "0.6 0.8 0.4" : "0.2 0.6 0.3");
    } else if (strstr(" Off Hung Down Lost Died Failed ", key) != NULL) {
        cau_text_say(text, "0.8 0.2 0.2");
    } else {
        cau_text_printf(text, "0.%u 0.%u 0.9", 1 + number % 4 * 2, 3 + number / 4 % 4 * 2);
    }
}

static void define_values(struct cau_text *text, const struct changes *changes)
{
    for (enum state_type type = 0; type < STATE_TYPES; type++) {
        STRV values = {0};
        cau_text_printf(text, "1 %s %s %s\n", types[type].name, types[type].container,
                        types[type].name);
        for (size_t i = 0; i < changes->count; i++) {
            if (changes->list[i].type == type) {
                strv_add_once(&values, changes->list[i].value);
            }
        }
        for (uint32_t i = 0; i < values.count; i++) {
            const char *value = values.list[i];
            cau_text_printf(text, "2 %s %s %s \"", value, types[type].name, value);
            append_color(text, value, i);
            cau_text_say(text, "\"\n");
        }
    }
}

/* A service's name can be any text, but Paje has no escape for a quote or a line end. */
static void create_container(struct cau_text *text, enum state_type type, uint32_t index,
                             const char *name)
{
    cau_text_printf(text, "3 0 %c%u %s %s \"", types[type].letter, index, types[type].container,
                    type == QUORUM ? "0" : "k0");
    for (const char *c = name; *c != '\0'; c++) {
        cau_text_add(text, *c == '"' ? "'" : (unsigned char)*c < ' ' ? " " : c, 1);
    }
    cau_text_say(text, "\"\n");
}

static void create_containers(struct cau_text *text, const struct scenario *scenario)
{
    create_container(text, QUORUM, 0, scenario->cluster);
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        create_container(text, POWER, i, scenario->nodes[i].name);
    }
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        create_container(text, AVAILABILITY, i, scenario->services[i].name);
    }
    for (uint32_t i = 0; i < scenario->coordinator_count; i++) {
        create_container(text, ACTIVITY, i, scenario->coordinators[i].name);
    }
}

static void append_event(struct cau_text *text, int event, cau_msec at)
{
    cau_text_printf(text, "%d %" PRId64 ".%03d ", event, at / 1000, (int)(at % 1000));
}

/* Leaves out a change to the value that the state already has. */
static void set_states(struct cau_text *text, const struct scenario *scenario,
                       const struct changes *changes)
{
    size_t most =
        MAX(scenario->node_count, MAX(scenario->service_count, scenario->coordinator_count));
    CAU_OWNED const char **current = xcalloc(most * STATE_TYPES, sizeof *current);
    for (size_t i = 0; i < changes->count; i++) {
        const struct change *change = &changes->list[i];
        const char **value = &current[(size_t)change->index * STATE_TYPES + change->type];
        if (!streq(*value, change->value)) {
            *value = change->value;
            append_event(text, 5, change->at);
            cau_text_printf(text, "%s %c%u %s\n", types[change->type].name,
                            types[change->type].letter, change->index, change->value);
        }
    }
}

char *sim_paje_trace(const struct sim_outcome *outcome, uint32_t coordinator)
{
    const struct scenario *scenario = outcome->event_log.scenario;
    CAU_OWNED char *records = sim_all_records(outcome, coordinator);
    struct changes changes = {0};
    struct cau_text text;
    add_world(&changes, &outcome->event_log);
    add_records(&changes, scenario, records);
    qsort(changes.list, changes.count, sizeof *changes.list, compare_changes);
    cau_text_init(&text);
    cau_text_say(&text, "# A run that Caucus simulated. Times are in seconds since its start.\n");
    cau_text_say(&text, header);
    define_values(&text, &changes);
    create_containers(&text, scenario);
    set_states(&text, scenario, &changes);
    append_event(&text, 4, MAX(changes.list[changes.count - 1].at, to_ms(outcome->end)));
    cau_text_say(&text, "Cluster k0\n");
    free(changes.list);
    return cau_text_take(&text);
}
