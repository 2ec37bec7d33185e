/* Node and resource attributes in the CIB, which Caucus shares with pcs, crmsh and crm_attribute.
 *
 * Each tool invents its own ids, and a second nvpair of the same name makes the others fail. So an
 * attribute is changed under the id that it has, and a new one goes into the first set, where pcs
 * looks for it. Sets that depend on a rule or are shared by id-ref are never written. */
#ifndef NODE_ATTRIBUTES_H
#define NODE_ATTRIBUTES_H

#include "real-backend/node/base/job.h"

/* The id of a node attribute that Caucus adds ends in one of these, the second if its set is new
 * too. The other tools keep ids, so `caucus remove` can tell what was there before. */
#define ATTRIBUTE_ADDED          ".caucus"
#define ATTRIBUTE_ADDED_WITH_SET ".caucus-set"

/* The attribute sets of one element, within XML that cibadmin printed. */
struct attribute_sets {
    const char *document;
    const char *begin, *end; /* the element's content; empty if there is no such element */
    const char *kind;        /* "instance_attributes" or "meta_attributes" */
};

/* Those of the first `element` whose attribute `key` has that value. `document` may be NULL. */
struct attribute_sets attributes_find(const char *document, const char *element, const char *key,
                                      const char *value, const char *kind);

/* Appends the sets that `cibadmin --modify` needs to give these attributes their values.
 * `new_set` is the id of the set to create if none can be used. */
void attributes_append_update(struct cau_text *xml, const struct attribute_sets *sets,
                              const char *new_set, const struct wire_pair *pairs, size_t count);

/* Removes an attribute of a node from the text of a CIB, permanent and transient alike. */
void attributes_erase(char *cib, const char *node, const char *name);

node_verb node_deduplicate;

#endif
