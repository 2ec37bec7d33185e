/* See xml.h. */
#include "real-backend/seam/xml.h"

#include <libxml/parser.h>
#include <stdint.h>
#include <string.h>

xmlDoc *xml_parse(const char *text)
{
    size_t size = text == NULL ? 0 : strlen(text);
    int options = XML_PARSE_NOERROR | XML_PARSE_NOWARNING | XML_PARSE_NONET | XML_PARSE_COMPACT;
    return size == 0 || size > INT32_MAX ? NULL
                                         : xmlReadMemory(text, (int)size, NULL, NULL, options);
}

const xmlNode *xml_root(xmlDoc *doc)
{
    return doc == NULL ? NULL : xmlDocGetRootElement(doc);
}

bool xml_is(const xmlNode *node, const char *name)
{
    return node->type == XML_ELEMENT_NODE && strcmp((const char *)node->name, name) == 0;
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

bool xml_attribute_is(const xmlNode *node, const char *name, const char *wanted)
{
    const char *value = xml_attribute(node, name);
    return value != NULL && strcmp(value, wanted) == 0;
}
