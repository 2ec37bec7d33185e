/* Pacemaker probes every resource on every node and records each result, so most of a large CIB
 * says that a resource does not run on the other nodes. crm_simulate copies all of that for each
 * action. With enable-startup-probes=false the scheduler reads a missing entry the same way.
 *
 * Two kinds of resources keep their entries. For one that runs nowhere, they distinguish "stopped"
 * from "history erased by a cleanup". For a clone, a promotion score counts only on nodes where the
 * instance is known. */
#include "real-backend/node/cluster/trim.h"

#include "real-backend/node/cluster/store.h"

#include <search.h>
#include <stdlib.h>
#include <string.h>

#define ENTRY        "<lrm_resource "
#define OPERATION    "<lrm_rsc_op "
#define PROBE_OPTION "enable-startup-probes"

static const char no_probes[] =
    "<cluster_property_set id=\"caucus-trimmed\"><nvpair id=\"caucus-trimmed-probes\" "
    "name=\"" PROBE_OPTION "\" value=\"false\"/></cluster_property_set>";

static const char *find(const char *from, const char *end, const char *text)
{
    return memmem(from, (size_t)(end - from), text, strlen(text));
}

/* The position after the element that begins at `tag`; `close` is its end tag. */
static const char *element_end(const char *tag, const char *close)
{
    const char *end = cib_tag_end(tag);
    if (*end != '\0' && end[-1] == '/') {
        return end + 1;
    }
    const char *found = strstr(end, close);
    return found != NULL ? found + strlen(close) : end + strlen(end);
}

/* ---- the history of one resource on one node ---- */

static bool has_result(const char *operation, const char *code)
{
    return cib_attribute_is(operation, "rc-code", code) &&
           cib_attribute_is(operation, "op-status", "0");
}

static bool is_running(const char *entry, const char *end)
{
    for (const char *op = entry; (op = find(op + 1, end, OPERATION)) != NULL;) {
        if (has_result(op, "0") && cib_attribute_is(op, "interval", "0")) {
            return cib_attribute_is(op, "operation", "start") ||
                   cib_attribute_is(op, "operation", "monitor") ||
                   cib_attribute_is(op, "operation", "migrate_from");
        }
    }
    return false;
}

/* Its only operation is a probe that returned 7, "not running". */
static bool is_only_probed(const char *entry, const char *end)
{
    const char *op = find(entry, end, OPERATION);
    return op != NULL && find(op + 1, end, OPERATION) == NULL && has_result(op, "7") &&
           cib_attribute_is(op, "operation", "monitor") && cib_attribute_is(op, "interval", "0");
}

/* ---- sets of resource ids, as trees of tsearch ---- */

static int compare_ids(const void *a, const void *b)
{
    return strcmp(a, b);
}

/* Returns false if the tag has no id. */
static bool add_id(void **set, const char *tag)
{
    char *id = cib_attribute(tag, "id");
    char **kept = id == NULL ? NULL : xcheck(tsearch(id, set, compare_ids));
    if (kept == NULL || *kept != id) {
        free(id);
    }
    return kept != NULL;
}

static bool add_primitives(void **set, const char *cib, const char *open, const char *close)
{
    for (const char *at = cib; (at = strstr(at, open)) != NULL;) {
        const char *end = element_end(at, close);
        while ((at = find(at + 1, end, "<primitive ")) != NULL) {
            if (!add_id(set, at)) {
                return false;
            }
        }
        at = end;
    }
    return true;
}

/* ---- the copy ---- */

/* Adds the option, and renames the user's own setting of it, which could take precedence. */
static void append_configuration(struct cau_text *copy, const char *cib, const char *options,
                                 const char *end)
{
    const char *inside = cib_tag_end(options) + 1;
    cau_text_add(copy, cib, (size_t)(options - cib));
    cau_text_printf(copy, "<crm_config>%s%s", no_probes, inside[-2] == '/' ? "</crm_config>" : "");
    for (const char *own; (own = find(inside, end, "\"" PROBE_OPTION "\"")) != NULL;) {
        cau_text_add(copy, inside, (size_t)(own + 1 - inside));
        cau_text_say(copy, "original-");
        inside = own + 1;
    }
    cau_text_add(copy, inside, (size_t)(end - inside));
}

static void append_status(struct cau_text *copy, const char *status, void *running, void *cloned)
{
    const char *copied = status;
    for (const char *entry = status; (entry = strstr(entry + 1, ENTRY)) != NULL;) {
        const char *end = element_end(entry, "</lrm_resource>");
        CAU_OWNED char *id = cib_attribute(entry, "id");
        bool is_instance =
            id == NULL || strchr(id, ':') != NULL || tfind(id, &cloned, compare_ids) != NULL;
        if (entry >= copied && !is_instance && tfind(id, &running, compare_ids) != NULL &&
            is_only_probed(entry, end)) {
            cau_text_add(copy, copied, (size_t)(entry - copied));
            copied = end + strspn(end, " \n");
        }
    }
    cau_text_say(copy, copied);
}

bool cib_is_trimmed(const char *cib)
{
    return cib != NULL && strstr(cib, no_probes) != NULL;
}

char *cib_trim(const char *cib)
{
    const char *options = strstr(cib, "<crm_config");
    const char *status = options == NULL ? NULL : strstr(cib_tag_end(options), "<status>");
    if (status == NULL) {
        return NULL;
    }
    void *running = NULL, *cloned = NULL;
    bool fine = add_primitives(&cloned, cib, "<clone ", "</clone>") &&
                add_primitives(&cloned, cib, "<master ", "</master>") &&
                add_primitives(&cloned, cib, "<bundle ", "</bundle>");
    for (const char *entry = status; fine && (entry = strstr(entry + 1, ENTRY)) != NULL;) {
        fine = !is_running(entry, element_end(entry, "</lrm_resource>")) || add_id(&running, entry);
    }
    CAU_TEXT(copy);
    append_configuration(&copy, cib, options, status);
    append_status(&copy, status, running, cloned);
    tdestroy(running, free);
    tdestroy(cloned, free);
    return fine ? cau_text_take(&copy) : NULL;
}
