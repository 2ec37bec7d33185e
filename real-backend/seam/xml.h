/* Small trees of libxml2: a child by name, an attribute by name. For a snapshot's files only. */
#ifndef REAL_XML_H
#define REAL_XML_H

#include <libxml/tree.h>
#include <stdbool.h>

/* NULL: it is no XML. Free it with xmlFreeDoc. */
xmlDoc *xml_parse(const char *text);
const xmlNode *xml_root(xmlDoc *doc);

bool xml_is(const xmlNode *node, const char *name);

/* The first element of that name from `at` on, and below `node`; NULL: none. */
const xmlNode *xml_from(const xmlNode *at, const char *name);
const xmlNode *xml_child(const xmlNode *node, const char *name);

#define EACH(at, parent, name)                                                                     \
    for (const xmlNode *at = xml_child(parent, name); at != NULL; at = xml_from(at->next, name))

/* The attribute's text, or NULL: valid as long as the tree. */
const char *xml_attribute(const xmlNode *node, const char *name);
bool xml_attribute_is(const xmlNode *node, const char *name, const char *wanted);

#endif
