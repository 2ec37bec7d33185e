/* As much of XML as zypper --xmlout needs: the helper links no library. zypper escapes "<", ">" and
 * quotes in all texts, so a tag can be searched for. */
#ifndef NODE_ZYPPER_XML_H
#define NODE_ZYPPER_XML_H

#include <stdbool.h>

/* Moves `*at` past the next `opening` ("<update ", "<name>"); false if there is none. */
bool zypper_next(const char **at, const char *opening);

/* An attribute of the tag that `at` has just entered, malloc'd; "" if it has none. */
char *zypper_attribute(const char *at, const char *name);
bool zypper_attribute_is(const char *at, const char *name, const char *value);

/* The text from `at` to the next tag, malloc'd. */
char *zypper_text(const char *at);

#endif
