/* See attributes.h. */
#include "real-backend/node/cluster/attributes.h"

#include "real-backend/node/cluster/store.h"

#include <string.h>

/* ---- reading ---- */

static bool tag_is(const char *tag, const char *element)
{
    size_t size = strlen(element);
    return strncmp(tag + 1, element, size) == 0 && strchr(" \t\n/>", tag[1 + size]) != NULL;
}

/* The next start tag of that element in [at, end), outside comments; or NULL. "/NAME" finds an end
 * tag. */
static const char *next_tag(const char *at, const char *end, const char *element)
{
    while (at != NULL && at < end && (at = memchr(at, '<', (size_t)(end - at))) != NULL) {
        if (tag_is(at, element)) {
            return at;
        }
        at = starts_with(at, "<!--") ? strstr(at, "-->") : at + 1;
    }
    return NULL;
}

#define EACH_TAG(tag, begin, end, element)                                                         \
    for (const char *tag = next_tag(begin, end, element); tag != NULL;                             \
         tag = next_tag(tag + 1, end, element))

/* Where the content of the element at `tag` ends. None of those read here contains its like. */
static const char *content_end(const char *tag, const char *end, const char *element)
{
    const char *close = cib_tag_end(tag);
    CAU_OWNED char *name = xasprintf("/%s", element);
    const char *found = close[-1] == '/' ? NULL : next_tag(close, end, name);
    return found != NULL ? found : close;
}

struct attribute_sets attributes_find(const char *document, const char *element, const char *key,
                                      const char *value, const char *kind)
{
    const char *text = wire_text(document), *end = text + strlen(text);
    EACH_TAG(tag, text, end, element)
    {
        if (cib_attribute_is(tag, key, value)) {
            return (struct attribute_sets){text, tag, content_end(tag, end, element), kind};
        }
    }
    return (struct attribute_sets){text, end, end, kind};
}

void attributes_erase(char *cib, const char *node, const char *name)
{
    static const char *const elements[] = {"node", "node_state"};
    for (size_t i = 0; i < ARRAY_SIZE(elements); i++) {
        struct attribute_sets sets =
            attributes_find(cib, elements[i], "uname", node, "instance_attributes");
        EACH_TAG(pair, sets.begin, sets.end, "nvpair")
        {
            const char *close = cib_tag_end(pair);
            if (cib_attribute_is(pair, "name", name) && *close == '>' && close[-1] == '/') {
                memset(cib + (pair - cib), ' ', (size_t)(close + 1 - pair));
            }
        }
    }
}

/* ---- writing ---- */

/* The id of a set or nvpair, malloc'd; NULL if it is a reference, or something refers to it. */
static char *unshared_id(const struct attribute_sets *sets, const char *tag)
{
    char *id = cib_attribute(tag, "id");
    CAU_OWNED char *reference = xasprintf(" id-ref=\"%s\"", wire_text(id));
    if (strstr(sets->document, reference) != NULL) {
        cau_replace(&id, NULL);
    }
    return id;
}

static void append_pair(struct cau_text *xml, const char *kind, const char *set, const char *id,
                        const struct wire_pair *pair)
{
    cau_text_printf(xml, "<%s id=\"", kind);
    cib_escape(xml, set);
    cau_text_say(xml, "\">");
    cib_append_nvpair(xml, id, wire_text(pair->name), wire_text(pair->value));
    cau_text_printf(xml, "</%s>", kind);
}

/* Duplicates all get the value, so it does not matter which of them Pacemaker obeys. */
static void append_attribute(struct cau_text *xml, const struct attribute_sets *sets,
                             const char *new_set, const struct wire_pair *pair)
{
    CAU_OWNED char *first = NULL;
    bool exists = false;
    const char *ops = next_tag(sets->begin, sets->end, "operations"); /* have sets of their own */
    const char *ops_end = ops != NULL ? content_end(ops, sets->end, "operations") : NULL;
    EACH_TAG(set, sets->begin, sets->end, sets->kind)
    {
        const char *end = content_end(set, sets->end, sets->kind);
        CAU_OWNED char *set_id = unshared_id(sets, set);
        if (set_id == NULL || next_tag(set, end, "rule") != NULL ||
            (ops != NULL && set > ops && set < ops_end)) {
            continue;
        }
        first = first != NULL ? first : xstrdup(set_id);
        EACH_TAG(old, set, end, "nvpair")
        {
            CAU_OWNED char *id = cib_attribute_is(old, "name", wire_text(pair->name))
                                     ? unshared_id(sets, old)
                                     : NULL;
            if (id != NULL) {
                append_pair(xml, sets->kind, set_id, id, pair);
                exists = true;
            }
        }
    }
    if (!exists) {
        CAU_OWNED char *taken = xasprintf(" id=\"%s\"", new_set);
        bool clashes = strstr(sets->document, taken) != NULL;
        CAU_OWNED char *set =
            first != NULL ? xstrdup(first) : xasprintf("%s%s", new_set, clashes ? "-caucus" : "");
        const char *origin = !streq(sets->kind, "instance_attributes") ? ""
                             : first != NULL                           ? ATTRIBUTE_ADDED
                                                                       : ATTRIBUTE_ADDED_WITH_SET;
        CAU_OWNED char *id = xasprintf("%s-%s%s", set, wire_text(pair->name), origin);
        append_pair(xml, sets->kind, set, id, pair);
    }
}

void attributes_append_update(struct cau_text *xml, const struct attribute_sets *sets,
                              const char *new_set, const struct wire_pair *pairs, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        append_attribute(xml, sets, new_set, &pairs[i]);
    }
}

/* ---- duplicates ---- */

/* The configuration, as long as no run has begun since the coordinator looked. */
static void append_unchanged(struct cau_text *xpath, const struct wire_request *request)
{
    cau_text_printf(xpath,
                    "/cib[@have-quorum='1']/configuration[string(crm_config/cluster_property_set/"
                    "nvpair[@id='" STORE_LOCK_ID "']/@value)='%s']",
                    wire_text(request->expect));
}

/* The nvpair that stays gets the value first, so the value in effect never changes. */
void node_deduplicate(struct node_job *job)
{
    const struct wire_request *request = job->request;
    struct cau_lock lock;
    bool valid = request->away_count > 1 && wire_lock_scan(wire_text(request->expect), &lock);
    for (uint32_t i = 0; valid && i < request->away_count; i++) {
        valid = cib_name_fits(wire_text(request->away[i]));
    }
    if (!valid) {
        node_say_end(job, CAU_RC_FAILED, 0, "Deduplicate: needs a lock and two or more valid ids");
        return;
    }
    CAU_OWNED char *why = NULL;
    CAU_TEXT(keep);
    CAU_TEXT(xml);
    CAU_TEXT(others);
    append_unchanged(&keep, request);
    cau_text_printf(&keep, "//nvpair[@id='%s']", request->away[0]);
    cau_text_printf(&xml, "<nvpair id=\"%s\" value=\"", request->away[0]);
    cib_escape(&xml, wire_text(request->text));
    cau_text_say(&xml, "\"/>");
    append_unchanged(&others, request);
    for (uint32_t i = 1; i < request->away_count; i++) {
        cau_text_printf(&others, "%s@id='%s'", i == 1 ? "//nvpair[" : " or ", request->away[i]);
    }
    cau_text_say(&others, "]");
    enum cib_answer answer = cib_modify(&keep, &xml, &why);
    answer = answer == CIB_DONE ? cib_delete_all(others.data) : answer;
    if (answer == CIB_DONE) {
        node_say_ok(job);
    } else if (answer == CIB_NO_PLACE) {
        node_say_end(job, CAU_RC_REFUSED, 0, "a run has started, or the cluster has no quorum");
    } else {
        node_say_end(job, CAU_RC_UNKNOWN, 0, "%s", why != NULL ? why : CIB_SILENT_SAID);
    }
}
