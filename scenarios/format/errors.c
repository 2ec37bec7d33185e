/* See errors.h. After each error, the item that caused it is removed from the tree, and the tree is
 * read again. An error that a removal may have caused is not reported. */
#include "scenarios/format/errors.h"

#include "core/util/decode.h"
#include "core/util/json_cursor.h"
#include "core/util/strv.h"
#include "scenarios/format/read.h"

#include <stdlib.h>

#define ROUNDS_MAX 500u
#define BYTES_MAX  ((size_t)64 << 20) /* read in all rounds together */

struct search {
    const char *directory;
    cJSON *root;
    cJSON *removed; /* a list that owns the removed members */
    struct removal {
        const cJSON *parent, *item;
    } * removals;
    uint32_t removal_count;
    struct strv incomplete; /* the sections that may have lost names */
    struct scenario_errors *errors;
};

/* Stores each item's line in its `valueint`, which the reader does not use. `*line` is the line of
 * `*counted`. */
static void number_lines(cJSON *item, struct cau_json *json, const char **counted, int *line)
{
    const char *key;
    size_t size;

    cau_json_take(json, ',');
    cau_json_sees(json, '"'); /* skips blanks and comments */
    for (; *counted < json->at; ++*counted) {
        *line += **counted == '\n';
    }
    item->valueint = *line;
    if (item->string && cau_json_raw(json, &key, &size)) {
        cau_json_take(json, ':');
    }
    if (!item->child) {
        cau_json_skip(json);
        return;
    }
    cau_json_take(json, cJSON_IsArray(item) ? '[' : '{');
    for (cJSON *child = item->child; child; child = child->next) {
        number_lines(child, json, counted, line);
    }
    cau_json_take(json, ',');
    cau_json_take(json, cJSON_IsArray(item) ? ']' : '}');
}

static cJSON *parse_with_lines(const char *text, size_t size)
{
    CAU_OWNED char *why = NULL;
    CAU_OWNED char *decoded = cau_decode(text, size, &size);
    cJSON *root = json_parse(decoded, size, &why);
    const char *counted = decoded;
    struct cau_json json;

    cau_json_init(&json, decoded, size);
    json.by_hand = true;
    if (root) {
        number_lines(root, &json, &counted, &(int){1});
    }
    return root;
}

/* Has `parent` lost the member `key`, or with NULL anything? */
static bool has_lost(const struct search *search, const cJSON *parent, const char *key)
{
    for (uint32_t i = 0; i < search->removal_count; i++) {
        const struct removal *removal = &search->removals[i];

        if (removal->parent == parent && (!key || streq(removal->item->string, key))) {
            return true;
        }
    }
    return false;
}

static bool refers_to_lost_name(const struct search *search, const char *message)
{
    static const char *const sections[][2] = {
        {"no node", "nodes"},        {"no site", "sites"},
        {"no role", "roles"},        {"no service", "roles"},
        {"no plug-in", "plugins"},   {"no update", "updates"},
        {"no witness", "cluster"},   {"no coordinator", "coordinators"},
        {"needs scripts", "scripts"}};

    for (size_t i = 0; i < ARRAY_SIZE(sections); i++) {
        if (strstr(message, sections[i][0]) && strv_contains(&search->incomplete, sections[i][1])) {
            return true;
        }
    }
    return false;
}

static bool is_consequence(const struct search *search, const struct scn_blame *blame,
                           const char *message)
{
    if (blame->item->valueint == 0 || refers_to_lost_name(search, message)) {
        return true;
    }
    if (!blame->by_check) {
        bool in_distribution = !blame->missing && cJSON_IsObject(blame->item) &&
                               has_lost(search, blame->item->child, NULL);
        bool unexpanded = has_lost(search, blame->parent, "count") && strchr(message, '%');

        return in_distribution || unexpanded || has_lost(search, blame->item, blame->missing);
    }
    return has_lost(search, blame->item, NULL) ||
           (blame->parent != search->root && cJSON_IsObject(blame->parent) &&
            has_lost(search, blame->parent, NULL)) ||
           strv_contains(&search->incomplete, "nodes") ||
           strv_contains(&search->incomplete, "sites");
}

static void add_error(struct scenario_errors *errors, const struct scn_blame *blame,
                      const char *message)
{
    struct scenario_error *error = ARRAY_APPEND(errors->list, errors->count);
    uint32_t line = (uint32_t)blame->item->valueint;

    for (; error > errors->list && error[-1].line > line; error--) {
        *error = error[-1];
    }
    error->line = line;
    error->message = blame->valid_keys ? xasprintf("%s; valid here: %s", message, blame->valid_keys)
                                       : xstrdup(message);
}

static void mark_as_guessed(cJSON *item)
{
    item->valueint = 0; /* it has no line, so errors in it are not reported */
}

/* Supplies a key without which the reader would not get to the rest. */
static bool add_stand_in(struct search *search, const struct scn_blame *blame)
{
    static const char *const stand_ins[][2] = {
        {"caucus", "1"}, {"cluster", "{\"name\": \"c\"}"}, {"name", "\"c\""}, {"nodes", "3"}};
    bool needed = !blame->parent || blame->item == json_get(search->root, "cluster");

    for (size_t i = 0; needed && i < ARRAY_SIZE(stand_ins); i++) {
        if (streq(blame->missing, stand_ins[i][0])) {
            cJSON *item = xcheck(cJSON_Parse(stand_ins[i][1]));

            mark_as_guessed(item);
            cJSON_AddItemToObject(blame->item, blame->missing, item);
            strv_add(&search->incomplete, blame->missing);
            return true;
        }
    }
    return false;
}

static bool defines_names(const struct scn_blame *blame)
{
    static char *const keys[] = {"name",    "id",     "count",   "service",  "parent",
                                 "members", "quorum", "witness", "algorithm"};

    return blame->item == blame->section || blame->parent == blame->section ||
           (blame->item->string &&
            scn_place_of(keys, ARRAY_SIZE(keys), blame->item->string) != CAU_NO_NODE);
}

/* Changes the tree so that the reader gets past this error. Returns false if it cannot. */
static bool work_around(struct search *search, const struct scn_blame *blame)
{
    cJSON *item = blame->item;

    if (add_stand_in(search, blame)) {
        return true;
    }
    if (!blame->parent || (item == blame->section && item->valueint == 0 &&
                           has_lost(search, search->root, item->string))) {
        return false;
    }
    if (blame->meant && !json_get(blame->parent, blame->meant)) {
        cau_replace(&item->string, xstrdup(blame->meant));
        mark_as_guessed(item);
        return true;
    }
    if (!blame->unknown_key) {
        *ARRAY_APPEND(search->removals, search->removal_count) =
            (struct removal){blame->parent, item};
    }
    if (!blame->unknown_key && defines_names(blame)) {
        strv_add_once(&search->incomplete, blame->section->string);
    }
    if (cJSON_IsArray(blame->parent)) {
        item->type = cJSON_Invalid; /* the elements after it keep their numbers */
    } else {
        cJSON_AddItemToArray(search->removed, cJSON_DetachItemViaPointer(blame->parent, item));
    }
    return true;
}

/* Reads the tree once. Returns false if there is nothing more to find. */
static bool find_next(struct search *search)
{
    struct scn_blame blame;
    CAU_OWNED char *why = NULL;
    struct scenario *scenario = scn_read_tree(search->root, search->directory, &blame, &why);

    if (scenario) {
        scenario_free(scenario);
        search->errors->incomplete = false;
        return false;
    }
    if (!is_consequence(search, &blame, why)) {
        add_error(search->errors, &blame, why);
    }
    bool more = work_around(search, &blame);

    search->errors->incomplete = more || blame.parent;
    free(blame.missing);
    free(blame.valid_keys);
    return more;
}

void scenario_find_errors(const char *text, size_t size, const char *directory,
                          struct scenario_errors *ret)
{
    JSON_OWNED *root = parse_with_lines(text, size);
    JSON_OWNED *removed = xcheck(cJSON_CreateArray());
    struct search search = {
        .directory = directory, .root = root, .removed = removed, .errors = ret};
    bool more = root != NULL;

    *ret = (struct scenario_errors){0};
    for (size_t round = 0; more && round < ROUNDS_MAX && round * size <= BYTES_MAX; round++) {
        more = find_next(&search);
    }
    free(search.removals);
    strv_clear(&search.incomplete);
}

void scenario_errors_clear(struct scenario_errors *errors)
{
    for (uint32_t i = 0; i < errors->count; i++) {
        free(errors->list[i].message);
    }
    free(errors->list);
    *errors = (struct scenario_errors){0};
}
