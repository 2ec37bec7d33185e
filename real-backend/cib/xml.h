/* Reads and edits Pacemaker's XML with libxml2. Code that needs facts of a CIB uses cib.h instead.
 */
#ifndef REAL_XML_H
#define REAL_XML_H

#include "core/util/owned.h"

#include <libxml/parser.h>
#include <stdbool.h>
#include <stdint.h>

#define XML_TEXT(string) ((const xmlChar *)(string))

#define XML_DEPTH_MAX      256     /* levels below the root, as in Pacemaker's own parser */
#define XML_ITEMS_MAX      5000000 /* elements and attributes: about 1 GB of memory */
#define XML_ATTRIBUTES_MAX 10000   /* of one element */

/* NULL: it is no XML, or beyond a limit. Free it with xmlFreeDoc. */
xmlDoc *xml_parse(const char *text);

/* The same. `reterr_why`, unless NULL, gets a malloc'd message if a limit was exceeded, and else
 * NULL: xmlGetLastError() describes errors of syntax. */
xmlDoc *xml_read(const char *text, char **reterr_why);
const xmlNode *xml_root(xmlDoc *doc);

static inline void xml_free_at(xmlDoc **doc)
{
    xmlFreeDoc(*doc);
}

/* A tree that is freed at the end of its block: XML_OWNED *doc = xml_parse(...). */
#define XML_OWNED CAU_AT_END(xml_free_at) xmlDoc

bool xml_is(const xmlNode *node, const char *name);

/* The first element of that name, or with NULL of any name, from `at` on and below `node`. */
const xmlNode *xml_from(const xmlNode *at, const char *name);
const xmlNode *xml_child(const xmlNode *node, const char *name);

#define EACH(at, parent, name)                                                                     \
    for (const xmlNode *at = xml_child(parent, name); at != NULL; at = xml_from(at->next, name))

/* The attribute's text, or NULL: valid as long as the tree. */
const char *xml_attribute(const xmlNode *node, const char *name);
const char *xml_text(const xmlNode *node, const char *name); /* "" instead of NULL */
bool xml_attribute_is(const xmlNode *node, const char *name, const char *wanted);

/* Returns the first child of that name whose attribute has this value, or NULL. */
const xmlNode *xml_find(const xmlNode *parent, const char *element, const char *attribute,
                        const char *value);

/* Calls `visit` for each element that the XPath selects, in the document's order. `doc` may be
 * NULL. */
void xml_visit_matches(xmlDoc *doc, const char *xpath,
                       void (*visit)(void *ctx, const xmlNode *element), void *ctx);

/* ---- editing, for the inputs of the scheduler ---- */

/* Makes an element that was found in an editable tree editable. */
static inline xmlNode *xml_edit(const xmlNode *node)
{
    return (xmlNode *)(uintptr_t)node;
}

/* Returns the text of a tree, malloc'd; NULL for NULL. */
char *xml_print(xmlDoc *doc);

/* Both return a child. xml_add appends it, with an id unless that is NULL; xml_need only if there
 * is none of that name. */
xmlNode *xml_add(xmlNode *parent, const char *name, const char *id);
xmlNode *xml_need(const xmlNode *parent, const char *name);

void xml_set(const xmlNode *node, const char *name, const char *value);
void xml_drop(xmlNode *node);
void xml_add_pair(xmlNode *set, const char *name, const char *value);

/* Calls `edit`, unless it is NULL, for each element that the XPath selects, from the last to the
 * first. Returns whether there was one. `doc` may be NULL. */
bool xml_edit_matches(xmlDoc *doc, const char *xpath, void (*edit)(xmlNode *element));

/* Adds a node to <status> as an online member. Returns its set of transient attributes. */
xmlNode *xml_add_online_node(xmlNode *status, const char *id, const char *name);

#endif
