/* See format1.h. */
#include "real-backend/run/saved_plan/format1.h"

#include "core/driver/redact.h"
#include "core/util/sha256.h"
#include "real-backend/cib/xml.h"
#include "real-backend/run/saved_plan/state.h"

#define META_PAIR "/meta_attributes/nvpair: name="

static char *hide_parameter(const char *name, const char *value)
{
    char digest[SHA256_HEX_SIZE];
    CAU_OWNED char *redacted = cau_redact(value);
    return cau_is_secret_name(name)
               ? xstrdup(CAU_REDACTED)
               : xasprintf("(digest %.4s)", sha256_hex(redacted, strlen(redacted), digest));
}

static char *join_attributes(const xmlNode *element)
{
    STRV pairs = {0};
    for (const xmlAttr *at = element->properties; at != NULL; at = at->next) {
        const char *name = (const char *)at->name, *value = wire_text(xml_attribute(element, name));
        const char *parameter = wire_text(xml_attribute(element, "name"));
        bool hidden = (streq(name, "value") && (xml_is(element->parent, "instance_attributes") ||
                                                cau_is_secret_name(parameter))) ||
                      streq(name, "options") || streq(name, "run-command");
        CAU_OWNED char *shown = hidden ? hide_parameter(parameter, value) : cau_redact(value);
        if (!streq(name, "id") && !streq(name, "description")) {
            strv_addf(&pairs, " %s=%s", name, shown);
        }
    }
    strv_sort(&pairs);
    return strv_join(&pairs, "");
}

/* Adds a line for each element below `parent` that has attributes, or whose position matters. */
static void add_elements(struct strv *lines, const xmlNode *parent, const char *path)
{
    uint32_t position = 0;
    for (const xmlNode *at = parent != NULL ? parent->children : NULL; at != NULL; at = at->next) {
        if (at->type != XML_ELEMENT_NODE) {
            continue;
        }
        const char *name = (const char *)at->name, *id = wire_text(xml_attribute(at, "id"));
        if (plan_ignores_id(id)) {
            continue;
        }
        bool named = *id != '\0' && !xml_is(at, "nvpair") && !ends_with(name, "_attributes");
        CAU_OWNED char *own = xasprintf("%s/%s%s%s", path, name, named ? " " : "", named ? id : "");
        CAU_OWNED char *attributes = join_attributes(at);
        if (ends_with(name, "_ref") || xml_is(at, "resource_set") ||
            (xml_is(parent, "group") && xml_is(at, "primitive"))) {
            strv_addf(lines, "%s:%s position=%u", own, attributes, ++position);
        } else if (*attributes != '\0') {
            strv_addf(lines, "%s:%s", own, attributes);
        }
        add_elements(lines, at, own);
    }
}

void format1_list_cib(struct strv *lines, const char *text)
{
    static const char *const sections[] = {"resources",   "constraints",      "rsc_defaults",
                                           "op_defaults", "fencing-topology", "tags"};
    XML_OWNED *cib = xml_parse(text);
    const xmlNode *config = xml_child(xml_root(cib), "configuration");
    for (size_t i = 0; i < ARRAY_SIZE(sections); i++) {
        add_elements(lines, xml_child(config, sections[i]), sections[i]);
    }
    EACH(set, xml_child(config, "crm_config"), "cluster_property_set")
    {
        EACH(pair, set, "nvpair")
        {
            const char *name = wire_text(xml_attribute(pair, "name"));
            if (plan_compares_option(name)) {
                strv_addf(lines, "cluster option %s=%s", name,
                          wire_text(xml_attribute(pair, "value")));
            }
        }
    }
}

/* Is it what tools leave behind once a resource is started or managed again? */
static bool is_default(const char *line)
{
    const char *pair = strstr(line, META_PAIR);
    pair = pair != NULL ? pair + strlen(META_PAIR) : "";
    return strcasecmp(pair, "target-role value=Started") == 0 ||
           strcasecmp(pair, "is-managed value=true") == 0 ||
           strcasecmp(pair, "maintenance value=false") == 0;
}

/* Might that default override another value of the resource, a parent, a template or all? */
static bool overrides(const struct strv *lines, const char *line)
{
    const char *pair = strstr(line, META_PAIR);
    size_t name_size = strlen(META_PAIR) + strcspn(pair + strlen(META_PAIR), " ") + 1;
    for (uint32_t i = 0; i < lines->count; i++) {
        const char *other = lines->list[i], *at = strstr(other, META_PAIR);
        if (at != NULL && strncmp(at, pair, name_size) == 0 && !is_default(other) &&
            (strncmp(other, line, (size_t)(at - other) + 1) == 0 ||
             starts_with(other, "rsc_defaults/") || starts_with(other, "resources/template "))) {
            return true;
        }
    }
    return false;
}

void format1_normalize(struct strv *ret, const struct strv *lines)
{
    for (uint32_t i = 0; i < lines->count; i++) {
        const char *line = lines->list[i];
        const char *name = strstr(line, ": name=");
        const char *value = name != NULL ? strstr(name, " value=") : NULL;
        CAU_OWNED char *parameter = value != NULL ? xstrndup(name, (size_t)(value - name)) : NULL;
        if (parameter != NULL && cau_is_secret_name(parameter)) {
            strv_addf(ret, "%.*s value=" CAU_REDACTED, (int)(value - line), line);
        } else if (!is_default(line) || overrides(lines, line)) {
            strv_add(ret, line);
        }
    }
}
