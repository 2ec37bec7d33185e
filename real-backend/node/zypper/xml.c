/* See xml.h. */
#include "real-backend/node/zypper/xml.h"

#include "real-backend/node/packages/packages.h"

static char *unescape(const char *text, size_t size)
{
    static const struct {
        const char *entity;
        char plain;
    } entities[] = {
        {"&lt;", '<'}, {"&gt;", '>'}, {"&amp;", '&'}, {"&apos;", '\''}, {"&quot;", '"'}};
    char *plain = xstrndup(text, size), *to = plain;
    for (size_t at = 0; at < size; to++) {
        size_t width = 1;
        *to = text[at];
        for (size_t i = 0; i < sizeof entities / sizeof *entities; i++) {
            if (starts_with_n(text + at, size - at, entities[i].entity)) {
                *to = entities[i].plain;
                width = strlen(entities[i].entity);
            }
        }
        at += width;
    }
    *to = '\0';
    return plain;
}

bool zypper_next(const char **at, const char *opening)
{
    const char *found = strstr(*at, opening);
    if (found != NULL) {
        *at = found + strlen(opening);
    }
    return found != NULL;
}

char *zypper_attribute(const char *at, const char *name)
{
    CAU_OWNED char *key = xasprintf(" %s=", name);
    const char *blank = at - 1, *found = memmem(blank, strcspn(blank, ">"), key, strlen(key));
    const char *quote = found == NULL ? "" : found + strlen(key);
    if (*quote != '"' && *quote != '\'') {
        return unescape("", 0);
    }
    return unescape(quote + 1, strcspn(quote + 1, *quote == '"' ? "\"" : "'"));
}

bool zypper_attribute_is(const char *at, const char *name, const char *value)
{
    CAU_OWNED char *found = zypper_attribute(at, name);
    return strcmp(found, value) == 0;
}

char *zypper_text(const char *at)
{
    return unescape(at, strcspn(at, "<"));
}
