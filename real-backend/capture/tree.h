/* XML that is changed, and what cib.c makes ready with it. */
#ifndef CAPTURE_TREE_H
#define CAPTURE_TREE_H

#include "core/util/text.h"

#include <libxml/tree.h>
#include <stdbool.h>

#define OURS "caucus-capture" /* how the ids of what is added begin */

xmlDoc *tree_parse(const char *text);

/* The text of a tree, whose life ends; malloc'd. */
char *tree_print(xmlDoc *doc);

/* The first child of that name; `need` adds it when it is not there. */
xmlNode *tree_child(const xmlNode *node, const char *name);
xmlNode *tree_need(xmlNode *node, const char *name);

xmlNode *tree_add(xmlNode *to, const char *name);
void tree_set(xmlNode *node, const char *name, const char *value);
void tree_drop(xmlNode *node);

/* An nvpair NAME=VALUE; `about` and the name make its id. */
void tree_add_pair(xmlNode *to, const char *about, const char *name, const char *value);

/* backup.c: all members are online, and nothing runs yet: the scheduler will place everything. */
void capture_bring_up(xmlNode *config, xmlNode *status, struct cau_text *notes);

/* cib.c: the scheduler does not look for resources where it knows nothing of them; and with that,
 * the CIB no longer says where they are stopped. */
void capture_stop_probes(xmlNode *config);
void capture_forget_stopped(xmlNode *cib);

/* cib.c: where nothing has failed, the scheduler does not look for failures. */
void capture_skip_fail_counts(xmlNode *cib);

/* backup.c: an instance that starts anywhere has the score that its agent gives those that are not
 * promoted, as Pacemaker knows before it promotes one. */
void capture_fill_scores(xmlNode *status);

#endif
