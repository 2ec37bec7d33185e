/* How the rows of a format's tables are written. Private to this folder. */
#ifndef SCENARIO_ROWS_H
#define SCENARIO_ROWS_H

#include "scenarios/format/format.h"

#include <stddef.h>

#define ALWAYS UINT32_MAX

#define IN(s, m)       offsetof(struct s, m)
#define AT(s, m)       .offset = IN(s, m), .width = (uint8_t)sizeof(((struct s *)0)->m)
#define ARRAY(s, m, n) .offset = IN(s, m), .count_offset = IN(s, n)

/* The rows of a table whose elements are struct s, and what one of them is called. */
#define ROWS(name, list, s)                                                                        \
    .one = name, .rows = list, .count = ARRAY_SIZE(list), .size = sizeof(struct s)

/* A key with its type, its default, and what else the row says. Its member of struct s is called so
 * as well, or, with KEY_OF, otherwise. */
#define KEY_OF(s, member, key, t, ...)                                                             \
    {                                                                                              \
#key, .type = SCN_##t, AT(s, member), .fallback = __VA_ARGS__                              \
    }
#define KEY(s, key, t, ...) KEY_OF(s, key, key, t, __VA_ARGS__)
#define NEEDED(s, key, t)   KEY(s, key, t, NULL, .required = ALWAYS)
#define SPAN(s, key, ...)   KEY(s, key, SPAN, __VA_ARGS__, .max = NS_MAX)
#define DIST(s, key, ...)   KEY(s, key, DIST, __VA_ARGS__, .max = NS_MAX)
#define ODDS(s, key)        KEY(s, key, REAL, "0", .max = 1) /* a probability */

/* Defaults: null, which stands for `value`; no text. */
#define OR_NONE(value) "null", .nullable = true, .none = value
#define OR_EMPTY       "\"\"", .nullable = true

/* A default that is not written: as JSON text, and as it is stored. */
#define UNLESS(text, value) text, .nullable = true, .none = (value)

/* Several values in an array whose count is in `n`; a list of the table that is called as the key.
 */
#define SEVERAL(s, key, n, t)                                                                      \
    {                                                                                              \
#key, "[]", .type = SCN_##t, ARRAY(s, key, n)                                              \
    }
#define LIST(s, key, n, ...)                                                                       \
    {                                                                                              \
#key, .type = SCN_LIST, .table = &(key), ARRAY(s, key, n), .fallback = __VA_ARGS__         \
    }

/* An object of the table that is called as the key; or one that may be missing: it goes to `place`,
 * and whether it was there to `flag`. */
#define OBJECT(key)                                                                                \
    {                                                                                              \
#key, "{}", .type = SCN_OBJECT, .table = &(key)                                            \
    }
#define PERHAPS(key, place, flag)                                                                  \
    {                                                                                              \
#key, .type = SCN_OBJECT, .table = &(key), .nullable = true, .offset = place,              \
              .count_offset = flag                                                                 \
    }

#define PACEMAKER_KEYS(...) .pacemaker_keys = ((const char *const[]){__VA_ARGS__, NULL})

#define WORDS(id, what, ...)                                                                       \
    const struct cau_words id##_words = {what, (const char *const[]){__VA_ARGS__},                 \
                                         ARRAY_SIZE(((const char *const[]){__VA_ARGS__}))}

#endif
