/* --fault KIND[:KEY=VALUE,...]. The fault is written into the scenario's JSON, which is then read
 * again, so the rules of a file apply to it too. */
#include "core/cli/command.h"
#include "core/driver/words.h"
#include "core/util/json.h"
#include "sim/cmd/scenario/scenario.h"

#include <ctype.h>
#include <strings.h>

#define COMMAND "simulate"

enum {
#define FAULT(kind, ...) KIND_##kind,
#define ALIAS(kind, ...) KIND_##kind,
#include "scenarios/format/faults.def"
    KINDS
};

#define TARGET_NODE        "node"
#define TARGET_SIDE        "site"
#define TARGET_PAIR        "site"
#define TARGET_CLUSTER     NULL
#define TARGET_COORDINATOR NULL

static const struct kind {
    const char *name;
    const char *target; /* the key that it needs, or NULL */
    enum scenario_fault_kind entry;
    const char *fate; /* of a bad update; "" leaves it as it is */
} kinds[KINDS] = {
#define FAULT(kind, word, whom, ...)        {word, TARGET_##whom, FAULT_##kind, NULL},
#define ALIAS(kind, word, key, entry, fate) {word, key, FAULT_##entry, fate},
#include "scenarios/format/faults.def"
};

static const char *const helps[KINDS] = {
#define HELP(kind, text) [KIND_##kind] = text,
#include "scenarios/format/faults.def"
};

/* Returns the key that names what the fault affects, or NULL. */
static const char *target_of(const struct kind *kind)
{
    uint32_t traits = kind->entry != FAULT_NONE ? scenario_fault_traits[kind->entry] : 0;
    bool by_service =
        traits & WITH_ANY_SERVICES || (traits & WITH_SERVICES && kind->target == NULL);
    return by_service ? "service" : kind->target;
}

void print_fault_help(void)
{
    puts("\nKinds of --fault:");
    for (size_t i = 0; i < KINDS; i++) {
        const char *target = target_of(&kinds[i]);
        CAU_OWNED char *term = target != NULL ? xasprintf("%s:%s=NAME", kinds[i].name, target)
                                              : xstrdup(kinds[i].name);
        if (helps[i] != NULL) {
            cau_wrap_item(stdout, term, helps[i], 30);
        }
    }
    puts("\nFurther keys of --fault:");
    cau_wrap_item(stdout, "at=TIME", "how long after the start it occurs [0s]", 30);
    cau_wrap_item(
        stdout, "when=NODE:STATE",
        "or when a node enters a state, such as node2:Restarting; after=TIME adds a delay", 30);
    cau_wrap_item(stdout, "lasts=TIME", "how long it lasts, or forever [forever]", 30);
    cau_wrap_item(stdout, "update=ID",
                  "which update is bad [the first that needs a restart, or else the first]", 30);
    cau_wrap_item(stdout, "coordinator=NAME", "which coordinator is affected [the first]", 30);
    puts("Repeat node, site or service to name several.");
}

/* Removes the blanks around a text, in place. */
static char *trim(char *text)
{
    for (size_t size = strlen(text); size > 0 && isblank((unsigned char)text[size - 1]); size--) {
        text[size - 1] = '\0';
    }
    return text + strspn(text, " \t");
}

/* Turns "Site-Power", "site power" and "SitePower" into "site_power" (malloc'd). */
static char *normalize_name(const char *text, size_t size)
{
    CAU_OWNED char *copy = xstrndup(text, size);
    CAU_TEXT(name);
    for (const char *at = trim(copy); *at != '\0'; at++) {
        bool ends_word = islower((unsigned char)at[0]) && isupper((unsigned char)at[1]);
        cau_text_printf(&name, "%c%s", *at == '-' || *at == ' ' ? '_' : tolower((unsigned char)*at),
                        ends_word ? "_" : "");
    }
    return xstrdup(name.data);
}

/* Gives the name of a node, a site or a service the letter case that it has in the scenario. */
static char *fit_case(char *name, const char *list, const struct scenario *scenario)
{
    STRV known = {0};
    for (uint32_t i = 0; streq(list, "nodes") && i < scenario->node_count; i++) {
        strv_add(&known, scenario->nodes[i].name);
    }
    for (uint32_t i = 0; streq(list, "sites") && i < scenario->site_count; i++) {
        strv_add(&known, scenario->sites[i].name);
    }
    for (uint32_t i = 0; streq(list, "services") && i < scenario->service_count; i++) {
        strv_add(&known, scenario->services[i].name);
    }
    cau_fit_case(name, (const char *const *)known.list, known.count);
    return name;
}

/* Reports and `caucus compare` show a state by its label, such as Draining. */
static const char *find_state(const char *name)
{
    for (uint32_t state = 0; state < CAU_NODE_STATES; state++) {
        if (strcasecmp(cau_state_text((uint8_t)state)->label, name) == 0) {
            return cau_word_node_state((uint8_t)state);
        }
    }
    return name;
}

static int refuse_kind(const char *text, const char *name)
{
    CAU_OWNED char *hint = xstrdup("see `caucus help faults`");
    for (size_t i = 0, best = 0; i < ARRAY_SIZE(kinds); i++) {
        size_t likeness = helps[i] != NULL ? cau_likeness(name, kinds[i].name) : 0;
        if (likeness > best) {
            best = likeness;
            cau_replace(&hint, xasprintf("did you mean %s?", kinds[i].name));
        }
    }
    if (strchr(name, '=') != NULL) {
        cau_replace(&hint, xstrdup("a colon must follow the kind, as in crash:node=NAME"));
    }
    return cau_usage_error(COMMAND, "--fault %.*s: no such kind; %s", (int)strcspn(text, ":"), text,
                           hint);
}

static const struct kind *find_kind(const char *name)
{
    for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
        if (helps[i] != NULL && streq(kinds[i].name, name)) {
            return &kinds[i];
        }
    }
    return NULL;
}

static void set_string(cJSON *object, const char *key, const char *value)
{
    cJSON_DeleteItemFromObjectCaseSensitive(object, key);
    cJSON_AddItemToObject(object, key, xcheck(cJSON_CreateString(value)));
}

/* Returns the member, which `create` makes if it is missing. */
static cJSON *ensure_member(cJSON *object, const char *key, cJSON *(*create)(void))
{
    if (json_get(object, key) == NULL) {
        cJSON_AddItemToObject(object, key, xcheck(create()));
    }
    return cJSON_GetObjectItemCaseSensitive(object, key);
}

static void append_string(cJSON *object, const char *key, const char *value)
{
    cJSON_AddItemToArray(ensure_member(object, key, cJSON_CreateArray),
                         xcheck(cJSON_CreateString(value)));
}

/* The name of a member or a clone stands for each service that has it. An unknown name is appended
 * as it is, and the scenario's reader refuses it. */
static void append_services(cJSON *keys, char *name, const struct scenario *scenario)
{
    bool is_exact = false, found = false;
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        is_exact |= streq(scenario->services[i].name, name);
    }
    for (uint32_t i = 0; i < scenario->service_count && !is_exact; i++) {
        if (scenario_service_is_named(scenario, i, &name, 1)) {
            append_string(keys, "services", scenario->services[i].name);
            found = true;
        }
    }
    if (!found) {
        append_string(keys, "services", name);
    }
}

/* Returns whether the value of `lasts` means that the fault does not end. */
static bool is_endless(const char *value)
{
    CAU_OWNED char *name = normalize_name(value, strlen(value));
    return streq(name, "forever") || streq(name, "for_ever") || streq(name, "never");
}

/* Adds each KEY=VALUE to `keys`. Returns NULL, or a message (malloc'd). */
static char *parse_keys(const char *text, const struct scenario *scenario, cJSON *keys)
{
    static const char *const lists[][2] = {
        {"node", "nodes"}, {"nodes", "nodes"}, {"site", "sites"}, {"sites", "sites"}};
    STRV pairs = {0};
    strv_split(&pairs, text, ",");
    for (uint32_t i = 0; i < pairs.count; i++) {
        char *pair = trim(pairs.list[i]), *value = strchr(pair, '=');
        if (*pair == '\0') {
            continue;
        }
        if (value == NULL) {
            return xasprintf("\"%s\" must be KEY=VALUE, as in at=40m", pair);
        }
        CAU_OWNED char *key = normalize_name(pair, (size_t)(value - pair));
        value = trim(value + 1);
        size_t list = 0;
        while (list < ARRAY_SIZE(lists) && !streq(key, lists[list][0])) {
            list++;
        }
        if (streq(key, "service")) {
            append_services(keys, fit_case(value, "services", scenario), scenario);
        } else if (list < ARRAY_SIZE(lists)) {
            append_string(keys, lists[list][1], fit_case(value, lists[list][1], scenario));
        } else if (json_get(keys, key) != NULL) {
            return xasprintf("%s: appears twice", key);
        } else {
            set_string(keys, key, streq(key, "lasts") && is_endless(value) ? "never" : value);
        }
    }
    return NULL;
}

/* Returns the member's value (malloc'd), or NULL. */
static char *remove_string(cJSON *keys, const char *key)
{
    const char *value = json_get_string(keys, key, NULL);
    char *copy = value != NULL ? xstrdup(value) : NULL;
    cJSON_DeleteItemFromObjectCaseSensitive(keys, key);
    return copy;
}

/* The update with this id, or with NULL the default; update_count if there is none. */
static uint32_t find_update(const struct scenario *scenario, const char *id)
{
    for (uint32_t i = 0; i < scenario->update_count; i++) {
        if (id != NULL ? streq(scenario->updates[i].id, id) : scenario->updates[i].restart) {
            return i;
        }
    }
    return id != NULL ? scenario->update_count : 0;
}

static char *spoil_update(cJSON *root, const struct scenario *scenario, const struct kind *kind,
                          cJSON *keys)
{
    CAU_OWNED char *id = remove_string(keys, "update");
    CAU_OWNED char *delay = streq(kind->fate, "crashes") ? remove_string(keys, "delay") : NULL;
    JSON_OWNED *services =
        kind->target != NULL ? cJSON_DetachItemFromObject(keys, "services") : NULL;
    uint32_t index = find_update(scenario, id);
    if (json_first(keys) != NULL) {
        return xasprintf("%s: cannot be used with this kind of fault", json_first(keys)->string);
    }
    if (index == scenario->update_count) {
        return id != NULL ? xasprintf("there is no update \"%s\"", id)
                          : xstrdup("the scenario has no updates");
    }
    if (kind->target != NULL && services == NULL && scenario->service_count != 1) {
        return xstrdup("service=NAME must be given");
    }
    cJSON *update = cJSON_GetArrayItem(json_get(root, "updates"), (int)index);
    if (*kind->fate != '\0') {
        set_string(update, "fate", kind->fate);
    } else if (services == NULL) {
        append_string(update, "breaks", scenario->services[0].name);
    }
    JSON_FOR_EACH (service, services) {
        append_string(update, "breaks", service->valuestring);
    }
    if (delay != NULL) {
        set_string(ensure_member(root, "bad_updates", cJSON_CreateObject), "crash_delay", delay);
    }
    return NULL;
}

/* Turns `when` and `after` into a trigger. Without any time, the fault is there from the start. */
static char *set_time(cJSON *fault, const struct scenario *scenario)
{
    CAU_OWNED char *when = remove_string(fault, "when");
    CAU_OWNED char *after = remove_string(fault, "after");
    if (when == NULL) {
        if (!json_get(fault, "at") && !json_get(fault, "every") &&
            !json_get(fault, "probability")) {
            set_string(fault, "at", "0s");
        }
        return after != NULL ? xstrdup("after: needs when; did you mean at?") : NULL;
    }
    char *state = strrchr(when, ':');
    if (state == NULL) {
        return xstrdup("when: must be NODE:STATE, as in node2:Restarting");
    }
    *state++ = '\0';
    cJSON *trigger = ensure_member(fault, "when", cJSON_CreateObject);
    set_string(trigger, "node", fit_case(trim(when), "nodes", scenario));
    set_string(trigger, "state", find_state(trim(state)));
    set_string(trigger, "after", after != NULL ? after : "0s");
    return NULL;
}

static bool has_witness(const struct scenario *scenario, const cJSON *sites)
{
    JSON_FOR_EACH (site, sites) {
        if (scenario->witness_site != CAU_NO_NODE &&
            streq(site->valuestring, scenario->sites[scenario->witness_site].name)) {
            return true;
        }
    }
    return false;
}

static char *add_entry(cJSON *root, const struct scenario *scenario, const struct kind *kind,
                       cJSON *keys)
{
    const char *word = scenario_fault_words.list[kind->entry];
    uint32_t traits = scenario_fault_traits[kind->entry];
    cJSON *faults = ensure_member(root, "faults", cJSON_CreateArray);
    bool has_target =
        json_get(keys, "sites") || (!streq(kind->target, "site") &&
                                    (json_get(keys, "nodes") || json_get(keys, "when") ||
                                     json_get(keys, "every") || json_get(keys, "probability")));
    bool has_services = json_get(keys, "services") != NULL;
    if (!has_services && (traits & WITH_SERVICES || (traits & WITH_ANY_SERVICES && !has_target))) {
        return xstrdup("service=NAME must be given");
    }
    if (kind->target != NULL && !has_target && !(traits & WITH_ANY_SERVICES)) {
        return xasprintf("%s=NAME must be given, such as %s=%s", kind->target, kind->target,
                         streq(kind->target, "site") ? scenario->sites[0].name
                                                     : scenario->nodes[0].name);
    }
    char *why = set_time(keys, scenario);
    cJSON *fault = xcheck(cJSON_Duplicate(keys, true));
    cJSON_AddItemToArray(faults, fault);
    cJSON_AddItemToObject(fault, "kind", xcheck(cJSON_CreateString(word)));
    if (traits & UNTIL_REPAIR && json_get(fault, "lasts") != NULL) {
        CAU_OWNED char *lasts = remove_string(fault, "lasts");
        set_string(fault, "repair", lasts);
    }
    if (traits & HITS_COORDINATOR && json_get(fault, "coordinator") == NULL) {
        set_string(fault, "coordinator", scenario->coordinators[0].name);
    }
    if (streq(kind->name, "site_power") && has_witness(scenario, json_get(keys, "sites"))) {
        cJSON *witness = xcheck(cJSON_Duplicate(keys, true));
        CAU_OWNED char *repair = remove_string(witness, "repair");
        cJSON_DeleteItemFromObject(witness, "sites");
        set_string(witness, "kind", "witness_lost");
        if (repair != NULL) {
            set_string(witness, "lasts", repair);
        }
        cJSON_AddItemToArray(faults, witness);
    }
    return why;
}

/* "faults[2].at: must be ..." without the part of the path that the user did not write. */
static const char *without_element(const char *message)
{
    const char *end = strchr(message, ']');
    return end != NULL && (end[1] == '.' || end[1] == ':') ? end + 2 + (end[1] == ':') : message;
}

static int add_fault(struct scenario **scenario, const char *text, uint32_t *ret_index)
{
    size_t size = strcspn(text, ":");
    CAU_OWNED char *name = normalize_name(text, size);
    const struct kind *kind = find_kind(name);
    if (kind == NULL) {
        return refuse_kind(text, name);
    }
    CAU_OWNED char *before = scenario_write(*scenario);
    JSON_OWNED *root = xcheck(cJSON_Parse(before));
    JSON_OWNED *keys = xcheck(cJSON_CreateObject());
    CAU_OWNED char *why = parse_keys(text + size + (text[size] == ':'), *scenario, keys);
    if (why == NULL) {
        why = (kind->fate != NULL ? spoil_update : add_entry)(root, *scenario, kind, keys);
    }
    cJSON_DeleteItemFromObject(root, "expect");
    CAU_OWNED char *after = json_print(root);
    struct scenario *changed = why == NULL ? scenario_read(after, strlen(after), NULL, &why) : NULL;
    if (changed == NULL) {
        const char *message = without_element(why);
        if (json_get(keys, "lasts") != NULL && starts_with(message, "repair: ")) {
            /* add_entry() has renamed the key. */
            return cau_usage_error(COMMAND, "--fault %s: lasts: %s", text,
                                   skip_prefix(message, "repair: "));
        }
        return cau_usage_error(COMMAND, "--fault %s: %s", text, message);
    }
    *ret_index = kind->fate != NULL ? UINT32_MAX : scenario_listed_faults(*scenario);
    scenario_free(*scenario);
    *scenario = changed;
    return 0;
}

int add_faults(struct scenario **scenario, struct added_faults *faults)
{
    int code = 0;
    faults->indexes = xcalloc(faults->texts.count, sizeof *faults->indexes);
    for (uint32_t i = 0; code == 0 && i < faults->texts.count; i++) {
        code = add_fault(scenario, faults->texts.list[i], &faults->indexes[i]);
    }
    return code;
}

void note_unused_faults(const struct added_faults *faults, const struct scenario *scenario,
                        const struct sim_outcome *outcome)
{
    if (scenario->trace.all.count > 0 && outcome->faults[outcome->fault_count - 1] == 0) {
        cau_say(COMMAND, "note: the run met no outage of the failure trace; failure_trace.offset "
                         "sets where it starts, and failure_trace.origin its date");
    }
    for (uint32_t i = 0; i < faults->texts.count; i++) {
        uint32_t index = faults->indexes[i];
        if (index < outcome->fault_count && outcome->faults[index] == 0) {
            cau_say(COMMAND,
                    "note: --fault %s had no effect; its moment may not be part of the run, or its "
                    "target may not be running then",
                    faults->texts.list[i]);
        }
    }
}

void added_faults_clear(struct added_faults *faults)
{
    strv_clear(&faults->texts);
    free(faults->indexes);
}
