/* Matches names against patterns: see packages.h. */
#include "real-backend/node/packages/packages.h"

#include <fnmatch.h>

bool pkg_words_fit(const struct strv *patterns, const char *name)
{
    return pkg_fits_one((const char *const *)patterns->list, patterns->count, name);
}

bool pkg_fits_one(const char *const *patterns, size_t count, const char *name)
{
    for (size_t i = 0; i < count; i++) {
        if (fnmatch(patterns[i], name, 0) == 0) {
            return true;
        }
    }
    return false;
}
