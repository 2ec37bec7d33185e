/* The lines of the plug-in protocol, as tables: see plugin.h. */
#include "core/driver/advisories.h"
#include "core/driver/rows.h"
#include "core/util/json_write.h"
#include "real-backend/node/plugin/plugin.h"

#include <inttypes.h>
#include <string.h>

static const char *const verbs[] = {
    [PLUGIN_SCAN] = "Scan",         [PLUGIN_STAGE] = "Stage",
    [PLUGIN_INSTALL] = "Install",   [PLUGIN_CAPABILITIES] = "Capabilities",
    [PLUGIN_PROBE] = "Probe",       [PLUGIN_REBOOT] = "Reboot",
    [PLUGIN_ROLLBACK] = "Rollback",
};
_Static_assert(ARRAY_SIZE(verbs) == PLUGIN_VERBS, "a word for each verb");
const struct cau_words plugin_words_verb = {"verb", verbs, ARRAY_SIZE(verbs)};

static const struct cau_field argument_rows[] = {
    NEEDED(struct plugin_argument, name, TEXT),
    PLAIN(struct plugin_argument, required, BOOL),
    {NAMED("default"), .offset = offsetof(struct plugin_argument, fallback), .type = CAU_FIELD_TEXT,
     .width = WIDTH(struct plugin_argument, fallback)},
    PLAIN(struct plugin_argument, explain, TEXT),
};
static const struct cau_fields argument_fields =
    WIRE_FIELDS(struct plugin_argument, "argument", argument_rows);

static const struct cau_field capabilities_rows[] = {
    ROW(struct plugin_capabilities, verbs, TEXTS, COUNT_IN(struct plugin_capabilities, verb_count),
        .flags = REQUIRED),
    PLAIN(struct plugin_capabilities, live, BOOL),
    ROW(struct plugin_capabilities, arguments, LIST, .sub = &argument_fields,
        COUNT_IN(struct plugin_capabilities, argument_count)),
};
static const struct cau_fields capabilities_fields =
    WIRE_FIELDS(struct plugin_capabilities, "plug-in's capabilities", capabilities_rows);

static const struct cau_field line_rows[] = {
    ROW(struct plugin_line, update, STRUCT, .sub = &wire_fields_update),
    PLAIN(struct plugin_line, progress, TEXT),
    PLAIN(struct plugin_line, note, TEXT),
    ROW(struct plugin_line, capabilities, STRUCT, .sub = &capabilities_fields),
    PLAIN(struct plugin_line, result, TEXT),
    PLAIN(struct plugin_line, error, INT),
    PLAIN(struct plugin_line, text, TEXT),
};
static const struct cau_fields line_fields = WIRE_FIELDS(struct plugin_line, "line", line_rows);

/* ---- the request: an object whose arguments and pins are objects themselves ---- */

/* {"Name":"value","Twice":["a","b"]}: as many pairs as there are values. */
static void write_pairs(struct json_writer *json, const char *member, const struct wire_pair *pairs,
                        uint32_t count)
{
    json_begin_object(json, member);
    for (uint32_t i = 0; i < count; i++) {
        const char *name = pairs[i].name;
        uint32_t earlier = 0, later = 0;
        for (uint32_t j = 0; j < count; j++) {
            earlier += j < i && streq(pairs[j].name, name);
            later += j > i && streq(pairs[j].name, name);
        }
        if (earlier == 0 && later == 0) {
            json_put_string(json, name, wire_text(pairs[i].value));
        } else if (earlier == 0) {
            json_begin_array(json, name);
            for (uint32_t j = i; j < count; j++) {
                if (streq(pairs[j].name, name)) {
                    json_put_string(json, NULL, wire_text(pairs[j].value));
                }
            }
            json_end(json);
        }
    }
    json_end(json);
}

void plugin_write_request(struct cau_text *text, const struct plugin_request *request)
{
    struct json_writer json = {.out = text, .layout = JSON_COMPACT};
    json_begin_object(&json, NULL);
    json_put_uint(&json, "protocol", PLUGIN_PROTOCOL);
    json_put_string(&json, "verb", cau_word(&plugin_words_verb, request->verb));
    json_put_string(&json, "run", wire_text(request->run));
    json_put_string(&json, "node", wire_text(request->node));
    write_pairs(&json, "arguments", request->arguments, request->argument_count);
    write_pairs(&json, "pins", request->pins, request->pin_count);
    if (request->skip_checks) {
        json_put_bool(&json, "skip_checks", true);
    }
    const struct wire_packages *packages = &request->packages;
    if (packages->only_approved || packages->keep_old || packages->keep_earlier ||
        packages->list_installed || packages->suspect_count > 0) {
        json_put_key(&json, "packages");
        cau_fields_write(text, &wire_fields_packages, packages);
    }
    json_begin_array(&json, "updates");
    for (uint32_t i = 0; i < request->update_count; i++) {
        json_put_key(&json, NULL);
        plugin_write_update(text, &request->updates[i]);
    }
    json_end(&json);
    json_end(&json);
    cau_text_say(text, "\n");
}

static bool read_string(struct cau_json *json, struct cau_pool *pool, const char **ret)
{
    char *text;
    if (!cau_json_string(json, &text)) {
        return false;
    }
    cau_pool_add(pool, text);
    *ret = text;
    return true;
}

struct pairs {
    struct wire_pair *list;
    uint32_t count;
};

static bool read_value(struct cau_json *json, struct cau_pool *pool, struct pairs *pairs,
                       const char *name)
{
    struct wire_pair *pair = ARRAY_APPEND(pairs->list, pairs->count);
    pair->name = name;
    return read_string(json, pool, &pair->value);
}

static bool read_pairs(struct cau_json *json, struct cau_pool *pool, struct pairs *pairs)
{
    bool good = cau_json_expect(json, '{');
    for (bool more = good && !cau_json_take(json, '}'); more;) {
        const char *name;
        if (!read_string(json, pool, &name) || !cau_json_expect(json, ':')) {
            return false;
        }
        if (cau_json_take(json, '[')) {
            for (bool further = !cau_json_take(json, ']'); further;) {
                good = read_value(json, pool, pairs, name);
                further = good && cau_json_take(json, ',');
                good = good && (further || cau_json_expect(json, ']'));
            }
        } else {
            good = read_value(json, pool, pairs, name);
        }
        if (!good) {
            return cau_json_blame(json, name, strlen(name));
        }
        more = cau_json_take(json, ',');
        good = more || cau_json_expect(json, '}');
    }
    return good;
}

static bool keep_pairs(struct cau_json *json, struct cau_pool *pool, const struct wire_pair **ret,
                       uint32_t *ret_count)
{
    struct pairs pairs = {0};
    bool good = read_pairs(json, pool, &pairs);
    cau_pool_add(pool, pairs.list);
    *ret = pairs.list;
    *ret_count = pairs.count;
    return good;
}

static bool read_arguments(struct cau_json *json, struct cau_pool *pool, void *value)
{
    struct plugin_request *ret = value;
    return keep_pairs(json, pool, &ret->arguments, &ret->argument_count);
}

static bool read_pins(struct cau_json *json, struct cau_pool *pool, void *value)
{
    struct plugin_request *ret = value;
    return keep_pairs(json, pool, &ret->pins, &ret->pin_count);
}

static bool read_protocol(struct cau_json *json, struct cau_pool *pool, void *value)
{
    uint64_t number;
    (void)pool;
    (void)value;
    return cau_json_uint(json, UINT32_MAX, &number) &&
           (number == PLUGIN_PROTOCOL ||
            cau_json_fail(json, "is %" PRIu64 ", but this plug-in supports version %u", number,
                          PLUGIN_PROTOCOL));
}

#define OWN(name, function)                                                                        \
    {                                                                                              \
        NAMED(name), .type = CAU_FIELD_OWN, .read = function                                       \
    }
static const struct cau_field request_rows[] = {
    OWN("protocol", read_protocol),
    ROW(struct plugin_request, verb, WORD, .width = 1, .words = &plugin_words_verb,
        .flags = REQUIRED),
    PLAIN(struct plugin_request, run, TEXT),
    PLAIN(struct plugin_request, node, TEXT),
    OWN("arguments", read_arguments),
    OWN("pins", read_pins),
    PLAIN(struct plugin_request, skip_checks, BOOL),
    ROW(struct plugin_request, packages, STRUCT, .sub = &wire_fields_packages),
    ROW(struct plugin_request, updates, LIST, .sub = &wire_fields_update,
        COUNT_IN(struct plugin_request, update_count)),
};
static const struct cau_fields request_fields =
    WIRE_FIELDS(struct plugin_request, "request", request_rows);

bool plugin_read_request(const char *line, size_t size, struct plugin_request *ret,
                         struct cau_pool *pool, char **reterr_why)
{
    *reterr_why = wire_read_object(line, size, &request_fields, ret, pool);
    ret->run = wire_text(ret->run);
    ret->node = wire_text(ret->node);
    return *reterr_why == NULL;
}

/* ---- what a plug-in says ---- */

static bool fits(struct cau_json *json, const char *member, const char *text, size_t max)
{
    if (text != NULL && strlen(text) > max) {
        cau_json_fail(json, "has %zu bytes, at most %zu are allowed", strlen(text), max);
        return cau_json_blame(json, member, strlen(member));
    }
    return true;
}

/* An id or a name goes into tables and messages: one line, no control characters. */
static bool plain(struct cau_json *json, const char *member, const char *text)
{
    for (const char *at = text; at != NULL && *at != '\0'; at++) {
        if ((unsigned char)*at < 0x20 || *at == 0x7f) {
            cau_json_fail(json, "has a control character");
            return cau_json_blame(json, member, strlen(member));
        }
    }
    return fits(json, member, text, PLUGIN_WORD_MAX);
}

static bool check_update(struct cau_json *json, const struct wire_update *update)
{
    if (*update->id == '\0') {
        return cau_json_fail(json, "an update needs an id that is not empty");
    }
    return plain(json, "update.id", update->id) && plain(json, "update.name", update->name) &&
           plain(json, "update.version", update->version) &&
           plain(json, "update.previous", update->previous) &&
           plain(json, "update.title", update->title) &&
           fits(json, "update.advisories", update->advisories, CAU_ADVISORIES_MAX) &&
           fits(json, "update.description", update->description, PLUGIN_TEXT_MAX);
}

/* One kind of line, with what belongs to it and nothing else. */
static bool sort_line(struct cau_json *json, struct plugin_line *line)
{
    const bool is[] = {
        [PLUGIN_UPDATE] = line->update.id != NULL,
        [PLUGIN_PROGRESS] = line->progress != NULL,
        [PLUGIN_NOTE] = line->note != NULL,
        [PLUGIN_RESULT] = line->result != NULL,
        [PLUGIN_CAPABLE] = line->capabilities.verb_count > 0,
    };
    int kinds = 0;
    for (uint32_t kind = 0; kind < ARRAY_SIZE(is); kind++) {
        if (is[kind]) {
            line->kind = (uint8_t)kind;
            kinds++;
        }
    }
    if (kinds != 1) {
        return cau_json_fail(json,
                             "a line must have exactly one of update, progress, note, capabilities "
                             "and result, not %d of them",
                             kinds);
    }
    if ((line->text != NULL && line->kind != PLUGIN_NOTE && line->kind != PLUGIN_RESULT) ||
        (line->error != 0 && line->kind != PLUGIN_RESULT)) {
        return cau_json_fail(json, "text belongs to a result or a note, error to a result");
    }
    line->ok = line->result != NULL && strcmp(line->result, "ok") == 0;
    line->unfit = line->result != NULL && strcmp(line->result, "unfit") == 0;
    if (line->kind == PLUGIN_RESULT && !line->ok && !line->unfit &&
        strcmp(line->result, "failed") != 0) {
        return cau_json_fail(json, "result: must be ok, failed or unfit");
    }
    return (line->kind != PLUGIN_UPDATE || check_update(json, &line->update)) &&
           plain(json, "note", line->note) && fits(json, "text", line->text, PLUGIN_TEXT_MAX) &&
           fits(json, "progress", line->progress, PLUGIN_TEXT_MAX);
}

bool plugin_read_line(const char *line, size_t size, struct plugin_line *ret, struct cau_pool *pool,
                      char **reterr_why)
{
    struct cau_json json;
    cau_json_init(&json, line, size);
    bool good = cau_fields_read(&json, &line_fields, ret, pool, 1) && cau_json_end(&json) &&
                sort_line(&json, ret);
    *reterr_why = good ? NULL : cau_json_sentence(&json);
    return good;
}

void plugin_write_capabilities(struct cau_text *text, const struct plugin_capabilities *value)
{
    cau_fields_write(text, &capabilities_fields, value);
}

void plugin_write_update(struct cau_text *text, const struct wire_update *update)
{
    cau_fields_write(text, &wire_fields_update, update);
}
