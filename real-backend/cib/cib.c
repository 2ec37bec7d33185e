/* Builds the model of cib.h, with its nodes and their status, and looks things up in it. */
#include "real-backend/cib/parser.h"

#include <errno.h>
#include <stdalign.h>
#include <stdio.h>

#define COST_MAX   ((size_t)1024 << 20)
#define STEP_COST  64
#define NUMBER_MAX (INT64_C(1) << 40) /* more is no time, and would overflow in milliseconds */

/* ---- storage ---- */

struct block {
    struct block *next;
    alignas(max_align_t) char data[];
};

struct cib_storage {
    struct block *blocks;
    xmlHashTable *resources, *nodes; /* by id, and by name */
};

bool parser_step(struct parser *parser)
{
    parser->cost += STEP_COST;
    return parser->cost <= COST_MAX;
}

void *parser_alloc(struct parser *parser, size_t size)
{
    struct block *block = xcalloc(1, sizeof *block + size);
    block->next = parser->cib->storage->blocks;
    parser->cib->storage->blocks = block;
    parser->cost += sizeof *block + size;
    return block->data;
}

const char *parser_copy(struct parser *parser, const char *text)
{
    size_t size = text == NULL ? 0 : strlen(text) + 1;
    return text == NULL ? NULL : memcpy(parser_alloc(parser, size), text, size);
}

const char *parser_attribute(struct parser *parser, const xmlNode *element, const char *name)
{
    return parser_copy(parser, xml_attribute(element, name));
}

void cib_clear(struct cib *cib)
{
    if (cib->storage != NULL) {
        for (struct block *at = cib->storage->blocks, *next; at != NULL; at = next) {
            next = at->next;
            free(at);
        }
        xmlHashFree(cib->storage->resources, NULL);
        xmlHashFree(cib->storage->nodes, NULL);
        free(cib->storage);
    }
    *cib = (struct cib){0};
}

/* ---- references ---- */

static void index_elements(xmlHashTable *elements, const xmlNode *parent)
{
    EACH(element, parent, NULL)
    {
        const char *id = xml_attribute(element, "id");
        if (id != NULL) {
            xmlHashAddEntry2(elements, XML_TEXT(id), element->name, xml_edit(element));
        }
        index_elements(elements, element);
    }
}

const xmlNode *parser_find(const struct parser *parser, const char *name, const char *id)
{
    return id == NULL ? NULL : xmlHashLookup2(parser->elements, XML_TEXT(id), XML_TEXT(name));
}

const xmlNode *parser_resolve(const struct parser *parser, const xmlNode *element)
{
    const char *id = xml_attribute(element, "id-ref");
    return id == NULL ? element : parser_find(parser, (const char *)element->name, id);
}

static bool names_resource(const struct parser *parser, const char *id)
{
    static const char *const kinds[] = {"primitive", "group",    "clone", "master",
                                        "bundle",    "template", "tag"};
    for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
        if (parser_find(parser, kinds[i], id) != NULL) {
            return true;
        }
    }
    return false;
}

/* Returns an id that the element refers to, and that nothing has; or NULL. */
static const char *find_missing_id(const struct parser *parser, const xmlNode *element)
{
    static const char *const attributes[] = {"template", "rsc", "with-rsc", "first", "then"};
    if (parser_resolve(parser, element) == NULL) {
        return xml_attribute(element, "id-ref");
    }
    for (size_t i = 0; i < ARRAY_SIZE(attributes); i++) {
        const char *id = xml_attribute(element, attributes[i]);
        if (id != NULL && !names_resource(parser, id)) {
            return id;
        }
    }
    const char *member = xml_is(element, "resource_ref") ? xml_attribute(element, "id") : NULL;
    return member != NULL && !names_resource(parser, member) ? member : NULL;
}

static void find_dangling(struct parser *parser, const xmlNode *parent, const char *owner)
{
    EACH(element, parent, NULL)
    {
        const char *id = xml_is(element, "resource_ref") ? NULL : xml_attribute(element, "id");
        const char *missing = find_missing_id(parser, element);
        if (missing != NULL && parser->cib->missing_id == NULL) {
            parser->cib->missing_id = parser_copy(parser, missing);
            parser->cib->missed_by = parser_copy(parser, id != NULL ? id : owner);
        }
        find_dangling(parser, element, id != NULL ? id : owner);
    }
}

/* ---- nodes and status ---- */

static int64_t parse_number(const xmlNode *element, const char *name, int64_t otherwise)
{
    const char *text = xml_attribute(element, name);
    int64_t number = text != NULL ? strtoll(text, NULL, 10) : otherwise;
    return number > -NUMBER_MAX && number < NUMBER_MAX ? number : otherwise;
}

/* A transition key is "ACTION:TRANSITION:EXPECTED_RC:UUID". */
static void parse_result(struct parser *parser, struct cib_result *ret, const xmlNode *op)
{
    const char *operation = xml_attribute(op, "operation"), *reason = xml_text(op, "exit-reason");
    int expected = -1;
    ret->action = cib_action(operation);
    ret->is_monitor = streq(operation, "monitor");
    ret->interval_ms = parse_number(op, "interval", 0);
    ret->duration_ms = cau_msec_max(0, parse_number(op, "exec-time", 0));
    ret->changed_at = parse_number(op, "last-rc-change", 0);
    ret->call = parse_number(op, "call-id", 0);
    ret->rc = parse_number(op, "rc-code", -1);
    ret->pending = parse_number(op, "op-status", 0) == -1;
    ret->expected_rc =
        sscanf(xml_text(op, "transition-key"), "%*d:%*d:%d", &expected) == 1 ? expected : -1;
    ret->exit_reason = *reason != '\0' ? parser_copy(parser, reason) : NULL;
}

/* Appends the histories in a <node_state>. Returns the list's new tail. */
static struct cib_history **parse_histories(struct parser *parser, struct cib_history **histories,
                                            const xmlNode *state)
{
    EACH(element, xml_child(xml_child(state, "lrm"), "lrm_resources"), "lrm_resource")
    {
        struct cib_history *history = APPEND(parser, histories);
        struct cib_result **results = &history->results;
        history->resource = parser_copy(parser, xml_text(element, "id"));
        EACH(op, element, "lrm_rsc_op")
        {
            struct cib_result *result = APPEND(parser, results);
            parse_result(parser, result, op);
            if (history->last_failure == NULL && strstr(xml_text(op, "id"), "_last_failure_")) {
                history->last_failure = result;
            }
        }
    }
    return histories;
}

/* `element` is a <node>, or the <node_state> of a node that has none. */
static void parse_node(struct parser *parser, struct cib_node *node, const xmlNode *element,
                       const xmlNode *status)
{
    const char *type = xml_attribute(element, "type");
    struct pairs transient = {parser, .scope = SCOPE_NONE}, both = transient;
    struct cib_history **histories = &node->histories;
    node->configured = xml_is(element, "node");
    node->member =
        node->configured && (type == NULL || streq(type, "member") || streq(type, "normal"));
    node->name = parser_attribute(parser, element, "uname");
    node->id = parser_attribute(parser, element, "id");
    node->permanent = pairs_parse(parser, SCOPE_NONE, element, "instance_attributes");
    node->utilization = pairs_parse(parser, SCOPE_NONE, element, "utilization");
    EACH(state, status, "node_state")
    {
        if (parser_step(parser) && xml_attribute_is(state, "uname", node->name)) {
            const xmlNode *sets = xml_child(state, "transient_attributes");
            pairs_add_sets(&transient, sets, "instance_attributes");
            pairs_add_sets(&both, sets, "instance_attributes");
            node->expected_down = xml_attribute_is(state, "expected", "down");
            histories = parse_histories(parser, histories, state);
        }
    }
    both.level++;
    pairs_add_sets(&both, element, "instance_attributes");
    node->transient = pairs_resolve(&transient);
    node->attributes = pairs_resolve(&both);
    xmlHashAddEntry(parser->cib->storage->nodes, XML_TEXT(node->name), node);
}

static void parse_nodes(struct parser *parser, const xmlNode *status)
{
    const xmlNode *const lists[] = {xml_child(parser->config, "nodes"), status};
    struct cib_node **tail = &parser->cib->nodes;
    for (size_t i = 0; i < ARRAY_SIZE(lists); i++) {
        EACH(element, lists[i], i == 0 ? "node" : "node_state")
        {
            const char *name = xml_attribute(element, "uname");
            if (name != NULL && cib_find_node(parser->cib, name) == NULL && parser_step(parser)) {
                parse_node(parser, APPEND(parser, tail), element, status);
            }
        }
    }
}

static struct cib_pair *parse_tickets(struct parser *parser, const xmlNode *status)
{
    struct pairs tickets = {parser, .scope = SCOPE_NONE};
    EACH(state, xml_child(status, "tickets"), "ticket_state")
    {
        bool held = cib_is_true(xml_attribute(state, "granted")) &&
                    !cib_is_true(xml_attribute(state, "standby"));
        pairs_add(&tickets, xml_attribute(state, "id"), held ? "true" : "false");
    }
    return pairs_resolve(&tickets);
}

/* ---- the whole ---- */

static void parse_document(struct parser *parser, const xmlNode *root)
{
    struct cib *cib = parser->cib;
    const xmlNode *config = parser->config, *status = xml_child(root, "status");
    cib->configured = true;
    cib->storage = xcalloc(1, sizeof *cib->storage);
    cib->storage->resources = xcheck(xmlHashCreate(0));
    cib->storage->nodes = xcheck(xmlHashCreate(0));
    parser->elements = xcheck(xmlHashCreate(0));
    index_elements(parser->elements, config);
    find_dangling(parser, xml_child(config, "resources"), "resources");
    find_dangling(parser, xml_child(config, "constraints"), "constraints");
    cib->feature_set = parser_attribute(parser, root, "crm_feature_set");
    cib->schema = parser_attribute(parser, root, "validate-with");
    parser->version = cib_read_version(xml_child(config, "crm_config"));
    cib->options =
        pairs_parse(parser, SCOPE_OPTION, xml_child(config, "crm_config"), "cluster_property_set");
    cib->resource_defaults =
        pairs_parse(parser, SCOPE_META, xml_child(config, "rsc_defaults"), "meta_attributes");
    cib->tickets = parse_tickets(parser, status);
    parse_nodes(parser, status);
    parse_resources(parser);
    for (struct cib_resource *at = cib->resources; at != NULL; at = at->next) {
        xmlHashAddEntry(cib->storage->resources, XML_TEXT(at->id), at);
    }
    parse_constraints(parser);
    parse_fencing_levels(parser);
    xmlHashFree(parser->elements, NULL);
}

int cib_parse(struct cib *ret, const char *text, char **reterr_why)
{
    CAU_OWNED char *why = NULL;
    XML_OWNED *doc = xml_read(text, &why);
    struct parser parser = {.cib = ret, .config = xml_child(xml_root(doc), "configuration")};
    *ret = (struct cib){0};
    if (parser.config != NULL) {
        parse_document(&parser, xml_root(doc));
    }
    if (!parser_step(&parser)) {
        why = xasprintf("its tags, sets, templates and references expand to more than the limit of "
                        "%zu MiB",
                        COST_MAX >> 20);
        cib_clear(ret);
    }
    if (why != NULL && reterr_why != NULL) {
        *reterr_why = xstrdup(why);
    }
    return why != NULL ? -EFBIG : ret->configured ? 0 : -EINVAL;
}

/* ---- look-up ---- */

const struct cib_resource *cib_find_resource(const struct cib *cib, const char *id)
{
    return cib->storage != NULL ? xmlHashLookup(cib->storage->resources, XML_TEXT(id)) : NULL;
}

const struct cib_node *cib_find_node(const struct cib *cib, const char *name)
{
    return cib->storage != NULL ? xmlHashLookup(cib->storage->nodes, XML_TEXT(name)) : NULL;
}

const struct cib_pair *cib_find_pair(const struct cib_pair *pairs, const char *name)
{
    while (pairs != NULL && !streq(pairs->name, name)) {
        pairs = pairs->next;
    }
    return pairs;
}

const char *cib_get(const struct cib_pair *pairs, const char *name)
{
    const struct cib_pair *pair = cib_find_pair(pairs, name);
    return pair != NULL ? pair->value : NULL;
}

const char *cib_node_value(const struct cib *cib, const char *node, const char *name)
{
    const struct cib_node *found = cib_find_node(cib, node);
    return found != NULL ? cib_get(found->attributes, name) : NULL;
}

const char *cib_parameter(const struct cib *cib, const char *resource, const char *name)
{
    const struct cib_resource *found = cib_find_resource(cib, resource);
    return found != NULL ? cib_get(found->parameters, name) : NULL;
}

void cib_list_names(struct strv *names, const struct cib_pair *pairs, const char *prefix)
{
    CIB_EACH(pair, pairs)
    {
        if (starts_with(pair->name, prefix)) {
            strv_add_once(names, pair->name);
        }
    }
}

bool cib_is_within(const struct cib_resource *resource, const char *id)
{
    while (resource != NULL && !streq(resource->id, id)) {
        resource = resource->parent;
    }
    return resource != NULL;
}

bool cib_is_ban(const struct cib_constraint *constraint)
{
    return constraint->node != NULL && constraint->score == -CIB_INFINITY;
}
