/* See clixml.h. Each serialized value becomes the JSON value that says the same; a parameter that
 * is null was not given. */
#include "scenarios/format/clixml.h"

#include "core/cli/options.h"
#include "core/util/json_write.h"
#include "core/util/owned.h"
#include "core/util/utf8.h"

#include <libxml/parser.h>
#include <libxml/tree.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

bool scn_is_xml(const char *text, size_t size)
{
    size_t i = 0;
    while (i < size && strchr(" \t\r\n\xef\xbb\xbf\xff\xfe", text[i]) != NULL && text[i] != '\0') {
        i++; /* blanks and the marks of UTF-8 and UTF-16 */
    }
    return i < size && (text[i] == '<' || (text[i] == '\0' && i + 1 < size && text[i + 1] == '<'));
}

#define DEPTH_MAX 32 /* of lists and tables; no option has more than three levels */

struct translation {
    struct json_writer json;
    char *why; /* the first failure */
};

static void refuse(struct translation *t, char *message)
{
    if (t->why == NULL) {
        t->why = message;
    } else {
        free(message);
    }
}

/* ---- the document ---- */

static bool is(const xmlNode *node, const char *name)
{
    return node->type == XML_ELEMENT_NODE && strcmp((const char *)node->name, name) == 0;
}

static xmlNode *child(xmlNode *node, const char *name)
{
    xmlNode *at = node != NULL ? node->children : NULL;
    while (at != NULL && !is(at, name)) {
        at = at->next;
    }
    return at;
}

/* The member called so ("Key", "IsPresent"). */
static xmlNode *member(xmlNode *node, const char *name)
{
    for (xmlNode *at = node != NULL ? node->children : NULL; at != NULL; at = at->next) {
        xmlChar *n = at->type == XML_ELEMENT_NODE ? xmlGetProp(at, (const xmlChar *)"N") : NULL;
        bool found = n != NULL && strcmp((const char *)n, name) == 0;
        xmlFree(n);
        if (found) {
            return at;
        }
    }
    return NULL;
}

/* "_x000A_" stands for one unit of UTF-16. */
static bool escaped(const char *text, uint32_t *ret)
{
    char digits[5] = "", *end = NULL;
    if (strncmp(text, "_x", 2) != 0 || strnlen(text, 7) < 7 || text[6] != '_') {
        return false;
    }
    memcpy(digits, text + 2, 4);
    *ret = (uint32_t)strtoul(digits, &end, 16);
    return strspn(digits, "0123456789abcdefABCDEF") == 4 && *ret != 0;
}

/* What an element holds as text, malloc'd. */
static char *text_of(xmlNode *node)
{
    xmlChar *content = xcheck(xmlNodeGetContent(node));
    char *text = xstrdup((const char *)content), *to = text;
    uint32_t c, low;
    xmlFree(content);
    for (const char *from = text; *from != '\0';) {
        if (!escaped(from, &c)) {
            *to++ = *from++;
            continue;
        }
        from += 7;
        if (c >> 10 == 0xd800 >> 10 && escaped(from, &low) && low >> 10 == 0xdc00 >> 10) {
            c = 0x10000 + ((c & 0x3ff) << 10) + (low & 0x3ff);
            from += 7;
        }
        c = c >> 11 == 0xd800 >> 11 ? 0xfffd : c; /* half a pair */
        to += cau_utf8_put(to, c);                /* at most 4 bytes in place of 7 */
    }
    *to = '\0';
    return text;
}

/* ---- values ---- */

/* `key` is that of the JSON member, or NULL in a list; `name` is for messages. */
static void put_value(struct translation *t, const char *key, const char *name, xmlNode *value);

static bool among(const char *kind, const char *const *kinds)
{
    while (*kinds != NULL && strcmp(kind, *kinds) != 0) {
        kinds++;
    }
    return *kinds != NULL;
}

static bool is_number(const char *text)
{
    char *end = NULL;
    strtod(text, &end);
    size_t size = strlen(text);
    return end != text && *end == '\0' && strspn(text, "-.0123456789eE") == size &&
           text[size - 1] != '.' && text[strspn(text, "-")] != '.';
}

static void put_scalar(struct translation *t, const char *key, const char *name, xmlNode *value)
{
    static const char *const texts[] = {"S", "C", "G", "URI", "Version", "TS", NULL};
    static const char *const numbers[] = {"I32", "I64", "I16", "SB", "U32", "U64",
                                          "U16", "By",  "Db",  "Sg", "D",   NULL};
    static const char *const yes[] = {"true", "1", NULL}, *const no[] = {"false", "0", NULL};
    const char *kind = (const char *)value->name;
    CAU_OWNED char *text = text_of(value);
    if (among(kind, texts)) {
        json_put_string(&t->json, key, text);
    } else if (among(kind, numbers) && is_number(text)) {
        json_put_raw(&t->json, key, "%s", text);
    } else if (strcmp(kind, "B") == 0 && (among(text, yes) || among(text, no))) {
        json_put_bool(&t->json, key, among(text, yes));
    } else {
        refuse(t, xasprintf("%s: <%s>%s</%s> is not a valid option value", name, kind, text, kind));
    }
}

static void put_list(struct translation *t, const char *key, const char *name, xmlNode *list)
{
    json_begin_array(&t->json, key);
    for (xmlNode *at = xmlFirstElementChild(list); at != NULL; at = xmlNextElementSibling(at)) {
        put_value(t, NULL, name, at);
    }
    json_end(&t->json);
}

/* Calls `take` for each entry of a hash table and each property of an object. */
static void each_entry(struct translation *t, xmlNode *object,
                       void (*take)(struct translation *t, const char *name, xmlNode *value))
{
    xmlNode *table = child(object, "DCT");
    xmlNode *properties =
        child(object, "MS") != NULL ? child(object, "MS") : child(object, "Props");
    xmlNode *entries = table != NULL ? table : properties;
    for (xmlNode *at = xmlFirstElementChild(entries); at != NULL && t->why == NULL;
         at = xmlNextElementSibling(at)) {
        CAU_OWNED char *name = NULL;
        xmlNode *value = at;
        if (table != NULL) {
            name = member(at, "Key") != NULL ? text_of(member(at, "Key")) : NULL;
            value = member(at, "Value");
        } else {
            name = (char *)xmlGetProp(at, (const xmlChar *)"N");
        }
        if (name == NULL || value == NULL) {
            refuse(t, xasprintf("an entry must have a name and a value"));
        } else if (!is(value, "Nil")) {
            take(t, name, value);
        }
    }
}

static void put_member(struct translation *t, const char *name, xmlNode *value)
{
    put_value(t, name, name, value);
}

static void put_value(struct translation *t, const char *key, const char *name, xmlNode *value)
{
    xmlNode *present = member(child(value, "Props"), "IsPresent"); /* of a switch */
    xmlNode *list = child(value, "LST") != NULL ? child(value, "LST") : child(value, "IE");
    if (!is(value, "Obj")) {
        put_scalar(t, key, name, value);
    } else if (present != NULL) {
        put_scalar(t, key, name, present);
    } else if (t->json.depth > DEPTH_MAX) {
        refuse(t, xasprintf("%s: is nested too deeply", name));
    } else if (list != NULL) {
        put_list(t, key, name, list);
    } else if (child(value, "DCT") != NULL) {
        json_begin_object(&t->json, key);
        each_entry(t, value, put_member);
        json_end(&t->json);
    } else {
        refuse(t, xasprintf("%s: must be a value, a list or a hash table", name));
    }
}

/* ---- parameters ---- */

/* One parameter; where a list is wanted, one value is a list of one. */
static void put_parameter(struct translation *t, const char *name, xmlNode *value)
{
    const struct cau_option *option = cau_option_find_any(name);
    if (option == NULL) {
        refuse(t, xasprintf("%s: no such parameter", name));
        return;
    }
    bool one = (option->type == CAU_OPTION_NAMES || option->type == CAU_OPTION_TABLES) &&
               child(value, "LST") == NULL && child(value, "IE") == NULL;
    if (one) {
        json_begin_array(&t->json, option->name);
        put_value(t, NULL, name, value);
        json_end(&t->json);
    } else {
        put_value(t, option->name, name, value);
    }
}

static void translate(struct translation *t, xmlDoc *document)
{
    xmlNode *root = xmlDocGetRootElement(document), *object = child(root, "Obj");
    if (xmlGetIntSubset(document) != NULL || root == NULL || !is(root, "Objs") || object == NULL ||
        xmlNextElementSibling(object) != NULL) {
        refuse(t, xasprintf("must be one hash table or object as Export-Clixml writes it"));
        return;
    }
    json_begin_object(&t->json, NULL);
    each_entry(t, object, put_parameter);
    json_end(&t->json);
}

static void silent(void *ctx, const char *message, ...)
{
    (void)ctx;
    (void)message;
}

char *scn_clixml_to_json(const char *text, size_t size, char **reterr_why)
{
    CAU_TEXT(json);
    struct translation t = {.json = {.out = &json, .layout = JSON_COMPACT}};
    xmlSetGenericErrorFunc(NULL, silent);
    xmlDoc *document =
        size > INT_MAX ? NULL
                       : xmlReadMemory(text, (int)size, NULL, NULL,
                                       XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING);
    if (document == NULL) {
        const xmlError *error = xmlGetLastError();
        refuse(&t, xasprintf("line %d: is not well-formed XML", error != NULL ? error->line : 1));
    } else {
        translate(&t, document);
        xmlFreeDoc(document);
    }
    *reterr_why = t.why;
    return t.why == NULL ? cau_text_take(&json) : NULL;
}
