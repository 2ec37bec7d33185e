/* See xml.h. */
#include "real-backend/node/base/xml.h"

#include "core/util/strv.h"
#include "core/util/utf8.h"

/* Decodes a reference such as "&#xF6;", which is how Pacemaker writes what is not ASCII. Returns
 * its length, or 0 if there is none. */
static size_t decode_reference(const char *from, char **to)
{
    if (!starts_with(from, "&#")) {
        return 0;
    }
    char *end;
    unsigned long code = from[2] == 'x' ? strtoul(from + 3, &end, 16) : strtoul(from + 2, &end, 10);
    if (*end != ';' || code == 0 || code > 0x10FFFF) {
        return 0;
    }
    *to += cau_utf8_put(*to, (uint32_t)code);
    return (size_t)(end + 1 - from);
}

char *node_xml_unescape(const char *text, size_t size)
{
    static const struct {
        const char *entity;
        char plain;
    } entities[] = {
        {"&lt;", '<'}, {"&gt;", '>'}, {"&amp;", '&'}, {"&apos;", '\''}, {"&quot;", '"'}};
    char *plain = xstrndup(text, size), *to = plain;
    for (const char *from = plain; *from != '\0';) {
        size_t taken = decode_reference(from, &to);
        for (size_t i = 0; taken == 0 && *from == '&' && i < ARRAY_SIZE(entities); i++) {
            if (starts_with(from, entities[i].entity)) {
                *to++ = entities[i].plain;
                taken = strlen(entities[i].entity);
            }
        }
        if (taken == 0) {
            *to++ = *from;
            taken = 1;
        }
        from += taken;
    }
    *to = '\0';
    return plain;
}

bool node_xml_next(const char **at, const char *opening)
{
    const char *found = strstr(*at, opening);
    if (found != NULL) {
        *at = found + strlen(opening);
    }
    return found != NULL;
}

char *node_xml_attribute(const char *at, const char *name)
{
    CAU_OWNED char *key = xasprintf(" %s=", name);
    const char *blank = at - 1, *found = memmem(blank, strcspn(blank, ">"), key, strlen(key));
    const char *quote = found == NULL ? "" : found + strlen(key);
    if (*quote != '"' && *quote != '\'') {
        return xstrdup("");
    }
    return node_xml_unescape(quote + 1, strcspn(quote + 1, *quote == '"' ? "\"" : "'"));
}

bool node_xml_attribute_is(const char *at, const char *name, const char *value)
{
    CAU_OWNED char *found = node_xml_attribute(at, name);
    return strcmp(found, value) == 0;
}

char *node_xml_text(const char *at)
{
    return node_xml_unescape(at, strcspn(at, "<"));
}
