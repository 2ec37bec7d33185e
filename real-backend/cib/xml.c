/* See xml.h. */
#include "real-backend/cib/xml.h"

#include "core/util/strv.h"

#include <libxml/SAX2.h>
#include <libxml/xpath.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

/* A large CIB needs XML_PARSE_HUGE, which also lifts libxml2's limits on nesting and on the
 * expansion of entities. These callbacks enforce ours instead. */
struct limits {
    char *error;
};

static void stop_parser(xmlParserCtxt *parser, char *error)
{
    struct limits *limits = parser->_private;
    cau_replace(&limits->error, error);
    xmlStopParser(parser);
}

static void on_element(void *ctx, const xmlChar *name, const xmlChar *prefix, const xmlChar *uri,
                       int namespace_count, const xmlChar **namespaces, int attribute_count,
                       int defaulted_count, const xmlChar **attributes)
{
    xmlParserCtxt *parser = ctx;
    if (parser->nodeNr > XML_DEPTH_MAX) {
        stop_parser(parser, xasprintf("line %d: elements are nested deeper than the limit of %d "
                                      "levels",
                                      xmlSAX2GetLineNumber(ctx), XML_DEPTH_MAX));
    } else {
        xmlSAX2StartElementNs(ctx, name, prefix, uri, namespace_count, namespaces, attribute_count,
                              defaulted_count, attributes);
    }
}

/* NOLINTNEXTLINE(readability-non-const-parameter): libxml2 defines the signature */
static void on_entity(void *ctx, const xmlChar *name, int type, const xmlChar *public_id,
                      const xmlChar *system_id, xmlChar *content)
{
    (void)name;
    (void)type;
    (void)public_id;
    (void)system_id;
    (void)content;
    stop_parser(ctx, xasprintf("line %d: its DOCTYPE declares an entity; the limit is 0 "
                               "entities, since a CIB has none",
                               xmlSAX2GetLineNumber(ctx)));
}

/* The place after the next `end`, or the end of the text. */
static const char *after(const char *at, const char *end)
{
    const char *found = strstr(at, end);
    return found != NULL ? found + strlen(end) : at + strlen(at);
}

/* Counts before parsing, because libxml2 takes quadratic time for the attributes of an element
 * before any callback sees it. Returns NULL or a message. */
static char *check_counts(const char *at)
{
    size_t items = 0;
    while (items <= XML_ITEMS_MAX && (at = strchr(at, '<')) != NULL) {
        at++;
        if (*at == '/' || *at == '?' || *at == '!') {
            at = starts_with(at, "!--") ? after(at, "-->") : at;
            continue;
        }
        size_t attributes = 0;
        for (; *(at += strcspn(at, "\"'<>")) == '"' || *at == '\''; attributes++) {
            at = after(at + 1, *at == '"' ? "\"" : "'");
        }
        if (attributes > XML_ATTRIBUTES_MAX) {
            return xasprintf("has an element with more than the limit of %d attributes",
                             XML_ATTRIBUTES_MAX);
        }
        items += 1 + attributes;
    }
    return items <= XML_ITEMS_MAX
               ? NULL
               : xasprintf("has more than the limit of %d elements and attributes", XML_ITEMS_MAX);
}

xmlDoc *xml_read(const char *text, char **reterr_why)
{
    size_t size = text == NULL ? 0 : strlen(text);
    struct limits limits = {.error = size == 0 ? NULL : check_counts(text)};
    xmlParserCtxt *parser =
        size == 0 || size > INT32_MAX || limits.error != NULL ? NULL : xmlNewParserCtxt();
    xmlDoc *doc = NULL;
    xmlResetLastError();
    if (parser != NULL) {
        parser->_private = &limits;
        parser->sax->startElementNs = on_element;
        parser->sax->entityDecl = on_entity;
        int options = XML_PARSE_NOBLANKS | XML_PARSE_NOERROR | XML_PARSE_NOWARNING |
                      XML_PARSE_NONET | XML_PARSE_COMPACT | XML_PARSE_HUGE;
        doc = xmlCtxtReadMemory(parser, text, (int)size, NULL, NULL, options);
        xmlFreeParserCtxt(parser);
    }
    if (limits.error != NULL) {
        xmlFreeDoc(doc);
        doc = NULL;
    }
    if (reterr_why != NULL) {
        *reterr_why = limits.error;
    } else {
        free(limits.error);
    }
    return doc;
}

xmlDoc *xml_parse(const char *text)
{
    return xml_read(text, NULL);
}

const xmlNode *xml_root(xmlDoc *doc)
{
    return doc == NULL ? NULL : xmlDocGetRootElement(doc);
}

bool xml_is(const xmlNode *node, const char *name)
{
    return node->type == XML_ELEMENT_NODE &&
           (name == NULL || streq((const char *)node->name, name));
}

const xmlNode *xml_from(const xmlNode *at, const char *name)
{
    while (at != NULL && !xml_is(at, name)) {
        at = at->next;
    }
    return at;
}

const xmlNode *xml_child(const xmlNode *node, const char *name)
{
    return node == NULL ? NULL : xml_from(node->children, name);
}

const char *xml_attribute(const xmlNode *node, const char *name)
{
    const xmlAttr *attr = node == NULL ? NULL : xmlHasProp(node, (const xmlChar *)name);
    const xmlNode *text = attr == NULL ? NULL : attr->children;
    return text == NULL || text->content == NULL ? NULL : (const char *)text->content;
}

const char *xml_text(const xmlNode *node, const char *name)
{
    const char *value = xml_attribute(node, name);
    return value != NULL ? value : "";
}

bool xml_attribute_is(const xmlNode *node, const char *name, const char *wanted)
{
    const char *value = xml_attribute(node, name);
    return value != NULL && strcmp(value, wanted) == 0;
}

const xmlNode *xml_find(const xmlNode *parent, const char *element, const char *attribute,
                        const char *value)
{
    EACH(child, value != NULL ? parent : NULL, element)
    {
        if (xml_attribute_is(child, attribute, value)) {
            return child;
        }
    }
    return NULL;
}

/* ---- editing ---- */

char *xml_print(xmlDoc *doc)
{
    xmlChar *dump = NULL;
    int size = 0;
    if (doc == NULL) {
        return NULL;
    }
    xmlDocDumpMemory(doc, &dump, &size);
    char *text = xstrndup(xcheck(dump), (size_t)size);
    xmlFree(dump);
    return text;
}

xmlNode *xml_add(xmlNode *parent, const char *name, const char *id)
{
    xmlNode *child = xmlNewChild(parent, NULL, XML_TEXT(name), NULL);
    if (id != NULL) {
        xml_set(child, "id", id);
    }
    return child;
}

xmlNode *xml_need(const xmlNode *parent, const char *name)
{
    const xmlNode *child = xml_child(parent, name);
    return child != NULL ? xml_edit(child) : xml_add(xml_edit(parent), name, NULL);
}

void xml_set(const xmlNode *node, const char *name, const char *value)
{
    xmlSetProp(xml_edit(node), XML_TEXT(name), XML_TEXT(value));
}

void xml_drop(xmlNode *node)
{
    xmlUnlinkNode(node);
    xmlFreeNode(node);
}

void xml_add_pair(xmlNode *set, const char *name, const char *value)
{
    CAU_OWNED char *id = xasprintf("caucus-%s-%lu", xml_text(set, "id"), xmlChildElementCount(set));
    xmlNode *pair = xml_add(set, "nvpair", id);
    xml_set(pair, "name", name);
    xml_set(pair, "value", value);
}

void xml_visit_matches(xmlDoc *doc, const char *xpath,
                       void (*visit)(void *ctx, const xmlNode *element), void *ctx)
{
    if (doc == NULL) {
        return;
    }
    xmlXPathContext *context = xcheck(xmlXPathNewContext(doc));
    xmlXPathObject *found = xcheck(xmlXPathEvalExpression(XML_TEXT(xpath), context));
    for (int i = 0; i < xmlXPathNodeSetGetLength(found->nodesetval); i++) {
        visit(ctx, found->nodesetval->nodeTab[i]);
    }
    xmlXPathFreeObject(found);
    xmlXPathFreeContext(context);
}

bool xml_edit_matches(xmlDoc *doc, const char *xpath, void (*edit)(xmlNode *element))
{
    if (doc == NULL) {
        return false;
    }
    xmlXPathContext *context = xcheck(xmlXPathNewContext(doc));
    xmlXPathObject *found = xcheck(xmlXPathEvalExpression(XML_TEXT(xpath), context));
    bool any = !xmlXPathNodeSetIsEmpty(found->nodesetval);
    while (any && edit != NULL && found->nodesetval->nodeNr > 0) {
        edit(found->nodesetval->nodeTab[--found->nodesetval->nodeNr]);
    }
    xmlXPathFreeObject(found);
    xmlXPathFreeContext(context);
    return any;
}

xmlNode *xml_add_online_node(xmlNode *status, const char *id, const char *name)
{
    CAU_OWNED char *set_id = xasprintf("caucus-status-%s", id);
    xmlNode *state = xml_add(status, "node_state", id);
    xml_set(state, "uname", name);
    xml_set(state, "in_ccm", "true");
    xml_set(state, "crmd", "online");
    xml_set(state, "join", "member");
    xml_set(state, "expected", "member");
    return xml_add(xml_add(state, "transient_attributes", id), "instance_attributes", set_id);
}
