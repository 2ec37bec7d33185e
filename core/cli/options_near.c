/* Finding an option by its name, and what somebody may have meant who names none; see options.h. */
#include "core/cli/options.h"
#include "core/util/text.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#define LETTERS_MAX 64u
#define FAR         3u

static size_t least(size_t a, size_t b)
{
    return a < b ? a : b;
}

static int plain(char letter)
{
    return letter == '-' ? '_' : tolower((unsigned char)letter);
}

/* How many letters must be put in, left out or changed to make one of the other. */
static size_t distance(const char *name, const char *other)
{
    size_t row[LETTERS_MAX + 1], size = strlen(other);
    if (size > LETTERS_MAX) {
        return FAR;
    }
    for (size_t k = 0; k <= size; k++) {
        row[k] = k;
    }
    for (size_t i = 0; name[i] != '\0'; i++) {
        size_t before = row[0];
        row[0] = i + 1;
        for (size_t k = 0; k < size; k++) {
            size_t changed = before + (plain(name[i]) != plain(other[k]));
            before = row[k + 1];
            row[k + 1] = least(changed, least(row[k], before) + 1);
        }
    }
    return row[size];
}

size_t cau_likeness(const char *name, const char *other)
{
    return strlen(name) > FAR ? FAR - least(FAR, distance(name, other)) : 0;
}

static const struct cau_option *nearest(const char *name)
{
    const struct cau_option *ret = cau_option_find_any(name);
    size_t best = FAR;
    for (size_t i = 0; ret == NULL && strlen(name) > FAR && i < cau_option_count; i++) {
        best = least(best, distance(name, cau_option_table[i].name));
    }
    for (size_t i = 0; ret == NULL && best < FAR && i < cau_option_count; i++) {
        ret = distance(name, cau_option_table[i].name) == best ? &cau_option_table[i] : NULL;
    }
    return ret;
}

char *cau_option_unknown(const char *what, const char *name)
{
    size_t dashes = strspn(name, "-");
    const struct cau_option *meant = nearest(name + dashes);
    if (meant == NULL) {
        return xasprintf("%s", what);
    }
    char *ret = xasprintf("%s; did you mean %s%s?", what, dashes > 0 ? "--" : "", meant->name);
    for (char *p = ret != NULL && dashes > 0 ? strrchr(ret, ' ') : NULL; p != NULL && *p; p++) {
        *p = *p == '_' ? '-' : *p;
    }
    return ret;
}

const struct cau_option *cau_option_find(const char *name)
{
    for (size_t i = 0; i < cau_option_count; i++) {
        if (strcmp(cau_option_table[i].name, name) == 0) {
            return &cau_option_table[i];
        }
    }
    return NULL;
}

/* Equal but for case and for the kind of dash. */
static bool same_name(const char *a, const char *b)
{
    for (; *a && *b; a++, b++) {
        char x = *a == '-' ? '_' : (char)tolower((unsigned char)*a);
        char y = *b == '-' ? '_' : (char)tolower((unsigned char)*b);

        if (x != y) {
            return false;
        }
    }
    return *a == *b;
}

const struct cau_option *cau_option_find_any(const char *name)
{
    for (size_t i = 0; i < cau_option_count; i++) {
        const struct cau_option *option = &cau_option_table[i];

        if (same_name(option->name, name) || (option->cau && same_name(option->cau, name))) {
            return option;
        }
    }
    return NULL;
}

void cau_fit_case(char *name, const char *const *known, uint32_t count)
{
    const char *match = NULL;
    for (uint32_t i = 0; i < count; i++) {
        if (strcasecmp(known[i], name) != 0) {
            continue;
        }
        if (match != NULL && strcmp(match, known[i]) != 0) {
            return;
        }
        match = known[i];
    }
    if (match != NULL) {
        memmove(name, match, strlen(match) + 1);
    }
}
