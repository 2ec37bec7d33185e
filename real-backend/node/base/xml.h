/* As much of XML as the helper needs, since it links no library. zypper --xmlout escapes "<", ">"
 * and quotes in all texts, so a tag can be searched for. */
#ifndef NODE_XML_H
#define NODE_XML_H

#include <stdbool.h>
#include <stddef.h>

/* The text with its entities and character references replaced, malloc'd. */
char *node_xml_unescape(const char *text, size_t size);

/* Moves `*at` past the next `opening` ("<update ", "<name>"); false if there is none. */
bool node_xml_next(const char **at, const char *opening);

/* An attribute of the tag that `at` has just entered, malloc'd; "" if it has none. */
char *node_xml_attribute(const char *at, const char *name);
bool node_xml_attribute_is(const char *at, const char *name, const char *value);

/* The text from `at` to the next tag, malloc'd. */
char *node_xml_text(const char *at);

#endif
