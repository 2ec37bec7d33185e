/* See sites.h. A switched socket or a virtual machine's host fences whoever is near it; a node's
 * own management board fences that node alone, and so tells nothing. */
#include "real-backend/capture/sites.h"

#include "core/util/alloc.h"
#include "real-backend/capture/tree.h"
#include "real-backend/protocol/wire.h"
#include "real-backend/seam/snapshot_xml.h"
#include "real-backend/seam/xml.h"

#include <regex.h>
#include <stdlib.h>
#include <string.h>

static bool fits(const char *pattern, const char *name)
{
    regex_t regex;
    if (regcomp(&regex, pattern, REG_EXTENDED | REG_NOSUB) != 0) {
        return false;
    }
    bool is = regexec(&regex, name, 0, NULL, 0) == 0;
    regfree(&regex);
    return is;
}

/* Is the level about this node, by its name, a pattern for names, or an attribute? */
static bool is_about(const xmlNode *level, const xmlNode *node)
{
    const char *name = wire_text(xml_attribute(node, "uname"));
    const char *pattern = xml_attribute(level, "target-pattern");
    const char *attribute = xml_attribute(level, "target-attribute");
    const char *value =
        attribute == NULL ? NULL : tree_value_of(node, "instance_attributes", attribute);
    return xml_attribute_is(level, "target", name) || (pattern != NULL && fits(pattern, name)) ||
           (value != NULL && xml_attribute_is(level, "target-value", value));
}

/* The devices that fence a node, apart by blanks; malloc'd. */
static char *devices_of(const xmlNode *config, const char *name)
{
    char *list = xstrdup("");
    EACH(node, xml_child(config, "nodes"), "node")
    {
        EACH(level, xml_child(config, "fencing-topology"), "fencing-level")
        {
            char *words = xml_attribute_is(node, "uname", name) && is_about(level, node)
                              ? xstrdup(wire_text(xml_attribute(level, "devices")))
                              : NULL;
            char *rest = words, *word;
            while (list != NULL && (word = strsep(&rest, ", ")) != NULL) {
                if (*word != '\0') {
                    snapshot_add_word(&list, word);
                }
            }
            free(words);
        }
    }
    return list;
}

/* The first device that fences both, malloc'd; NULL: there is none. */
static char *shared(const char *one, const char *other)
{
    for (const char *at = one; *at != '\0'; at += strcspn(at, " "), at += *at == ' ') {
        char *word = xstrndup(at, strcspn(at, " "));
        if (word != NULL && snapshot_has_word(other, word)) {
            return word;
        }
        free(word);
    }
    return NULL;
}

/* Gives each member the site of one before it that shares a device, or a new one if a later one
 * does. False: somebody shares none, or all are in one site. */
static bool divide(const struct snapshot *snapshot, char *const *devices, char **sites)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        for (uint32_t k = 0; k < snapshot->node_count && sites[i] == NULL; k++) {
            char *device = k == i || devices[i] == NULL || devices[k] == NULL
                               ? NULL
                               : shared(devices[i], devices[k]);
            if (device != NULL && sites[k] != NULL) {
                sites[i] = xstrdup(sites[k]);
            } else if (device != NULL && k > i) {
                sites[i] = xstrdup(device);
                count++;
            }
            free(device);
        }
        if (sites[i] == NULL && snapshot->nodes[i].facts.kind == CAU_KIND_MEMBER) {
            return false;
        }
    }
    return count > 1;
}

bool capture_sites(struct snapshot *snapshot, const char *cib, struct cau_text *notes)
{
    uint32_t all = snapshot->node_count;
    xmlDoc *doc = cib == NULL ? NULL : tree_parse(cib);
    const xmlNode *config =
        doc == NULL ? NULL : xml_child(xmlDocGetRootElement(doc), "configuration");
    char **devices = xcalloc(all + 1, sizeof *devices), **sites = xcalloc(all + 1, sizeof *sites);
    for (uint32_t i = 0; devices != NULL && i < all; i++) {
        devices[i] = devices_of(config, snapshot->nodes[i].name);
    }
    bool set = devices != NULL && sites != NULL && divide(snapshot, devices, sites);
    for (uint32_t i = 0; set && i < all; i++) {
        if (sites[i] != NULL) {
            free(snapshot->nodes[i].site);
            snapshot->nodes[i].site = sites[i];
            sites[i] = NULL;
        }
    }
    if (set) {
        cau_text_say(notes, "sites: nodes that share a fencing device stand together\n");
    }
    for (uint32_t i = 0; i < all; i++) {
        free(devices == NULL ? NULL : devices[i]);
        free(sites == NULL ? NULL : sites[i]);
    }
    free(devices);
    free(sites);
    xmlFreeDoc(doc);
    return set;
}
