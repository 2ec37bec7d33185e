/* See deb_version.h. */
#include "real-backend/protocol/deb_version.h"

#include "core/util/alloc.h"
#include "core/util/owned.h"

#include <ctype.h>
#include <string.h>

#define DIGITS "0123456789"

/* A tilde sorts before the end of a run of non-digits, and letters before other characters. */
static int weight_of(char character)
{
    unsigned char c = (unsigned char)character;
    if (c == '\0' || isdigit(c)) {
        return 0;
    }
    return c == '~' ? -1 : isalpha(c) ? c : c + 256;
}

static int compare_part(const char *a, const char *b)
{
    while (*a != '\0' || *b != '\0') {
        for (; weight_of(*a) != 0 || weight_of(*b) != 0; a++, b++) {
            if (weight_of(*a) != weight_of(*b)) {
                return weight_of(*a) - weight_of(*b);
            }
        }
        a += strspn(a, "0");
        b += strspn(b, "0");
        size_t a_size = strspn(a, DIGITS), b_size = strspn(b, DIGITS);
        int order = a_size == b_size ? strncmp(a, b, a_size) : a_size < b_size ? -1 : 1;
        if (order != 0) {
            return order;
        }
        a += a_size;
        b += b_size;
    }
    return 0;
}

/* Cuts a version into its epoch, upstream version and revision. */
static void split_version(char *version, const char *ret[3])
{
    char *colon = strchr(version, ':');
    char *upstream = colon != NULL ? colon + 1 : version, *dash = strrchr(upstream, '-');
    ret[0] = colon != NULL ? version : "";
    ret[1] = upstream;
    ret[2] = dash != NULL ? dash + 1 : "";
    if (colon != NULL) {
        *colon = '\0';
    }
    if (dash != NULL) {
        *dash = '\0';
    }
}

int deb_version_compare(const char *a, const char *b)
{
    CAU_OWNED char *a_copy = xstrdup(a), *b_copy = xstrdup(b);
    const char *a_parts[3], *b_parts[3];
    split_version(a_copy, a_parts);
    split_version(b_copy, b_parts);
    int order = 0;
    for (size_t i = 0; i < ARRAY_SIZE(a_parts) && order == 0; i++) {
        order = compare_part(a_parts[i], b_parts[i]);
    }
    return order;
}
