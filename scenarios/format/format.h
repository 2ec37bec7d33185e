/* The format of a file as tables: one row is one key. scn_root is a scenario's.
 *
 * The reader, the writer, the defaults, scenario_free and the JSON Schemas
 * all walk these rows, so that a key exists everywhere or nowhere. What a row cannot say
 * (two keys that exclude each other, names that must exist) stands in check.c. Private to this
 * folder. */
#ifndef SCENARIO_FORMAT_H
#define SCENARIO_FORMAT_H

#include "core/driver/words.h"
#include "core/util/json.h"
#include "scenarios/format/scenario.h"

#define NS_MAX (INT64_C(36525) * 86400 * 1000000000) /* the longest duration: a hundred years */

#define SCN_SECOND      INT64_C(1000000000)
#define SCN_OUTAGES_MAX 100000
#define SCN_PERIOD_MIN  INT64_C(1000000000) /* of an outage that repeats */

enum scn_type {
    SCN_SKIP,  /* known, read elsewhere, not written; with a table: the defaults of its elements */
    SCN_NAME,  /* char *: letters, digits and ._-+~:@ */
    SCN_TEXT,  /* char *, never NULL after reading; not written when empty */
    SCN_TEXTS, /* char **, count beside */
    SCN_JSON,  /* char *: whatever stands there, as JSON text */
    SCN_BOOL,
    SCN_SWITCH,  /* enum cau_quorum_switch: true, false, null */
    SCN_INT,     /* of `width` bytes, min .. max */
    SCN_SEED,    /* uint64_t: a number up to 2^53 - 1, or decimal digits in a text */
    SCN_REAL,    /* double, min .. max */
    SCN_SPAN,    /* sim_nsec, min .. max; max SIM_NEVER: "never" is allowed */
    SCN_MSEC,    /* cau_msec, written as a duration */
    SCN_SIZE,    /* uint64_t bytes */
    SCN_RATE,    /* uint64_t bytes a second, at least 1 */
    SCN_DIST,    /* struct scenario_dist; max SIM_NEVER: "never" is allowed */
    SCN_DATE,    /* cau_msec UTC */
    SCN_WORD,    /* index in `words`, of `width` bytes */
    SCN_VERSION, /* uint32_t: "3.16.2", "" = 0 = not known */
    SCN_BITS,    /* uint32_t: a list of numbers 0..31, or of `words` */
    /* references by name: read after the list they may point into */
    SCN_SITE, /* uint32_t: an index */
    SCN_NODE,
    SCN_ROLE,
    SCN_PLUGIN,
    SCN_COORDINATOR,
    SCN_SITES, /* uint32_t *, count beside */
    SCN_NODES,
    SCN_UPDATES,
    SCN_ROLES,
    SCN_SERVICES,
    SCN_PAIR,    /* uint32_t[2]: two sites */
    SCN_RESULTS, /* struct scenario_expect_result *, count beside: an object, by names of
                    table->ref; the table's one row is the value */
    SCN_TRIGGER, /* the part of struct scenario_when that waits for a state */
    /* with structure */
    SCN_EVERY,  /* the part of struct scenario_when that repeats */
    SCN_CHANCE, /* the probability of struct scenario_when */
    SCN_OBJECT, /* the keys of `table`; nullable: count_offset is that of a bool, was it there */
    SCN_LIST,   /* a pointer and a count: structs of `table` */
    SCN_POLICY, /* struct cau_options */
};

struct scn_table;
struct scn_reader;
struct scn_at;

typedef void scn_check(struct scn_reader *reader, const struct scn_at *at, void *element);

struct scn_row {
    const char *key;
    const char *fallback; /* the default as JSON text; NULL: the memory stays zero */
    const struct cau_words *words;
    const struct scn_table *table;
    const char *const *synonyms; /* SCN_WORD: pairs of a spelling and its word, up to a NULL */
    const char *form;       /* with SCN_JSON or synonyms: the schema of the value, with ' for " */
    const char *instead;    /* the key that other kinds have for the same purpose */
    int64_t min, max, none; /* none: what null, and nothing, stand for */
    size_t offset, count_offset;
    uint32_t kinds; /* traits of the element's kind: with one of them the key may stand; 0 = all */
    uint32_t required; /* likewise: where it must stand; UINT32_MAX = everywhere */
    uint8_t type;      /* enum scn_type */
    uint8_t width;
    bool nullable;   /* null is allowed, and means what absence means; not written */
    bool in_seconds; /* SCN_SPAN: a whole number of seconds, at least 1, is allowed too */
};

/* What references point into. */
enum scn_ref {
    SCN_REF_NONE,
    SCN_REF_SITE,
    SCN_REF_NODE,
    SCN_REF_ROLE,
    SCN_REF_SERVICE,
    SCN_REF_PLUGIN,
    SCN_REF_UPDATE,
    SCN_REF_COORDINATOR,
    SCN_REFS
};

/* What a type refers to, and the word for one of it. */
struct scn_reference {
    enum scn_ref ref;
    const char *word;
};
extern const struct scn_reference scn_references[];

/* A list whose elements begin with a SCN_NAME has each name once. */
struct scn_table {
    const char *one; /* "node": for sentences */
    const struct scn_row *rows;
    size_t count, size; /* of rows; of the struct */
    /* The keys that a Patroni cluster does not have, up to a NULL; or NULL. */
    const char *const *pacemaker_keys;
    const uint32_t *traits; /* as bits, of each kind that the first row tells apart; or NULL */
    const char *defaults;   /* key of the root object whose values stand in for missing ones */
    uint8_t ref;            /* enum scn_ref: what refers to an element of this list */
    bool expands;           /* "count": n stands for n of them, % in texts for the number */
    bool may_be_number;     /* the whole list may be such a count */
    /* More checks of one element, and what the rows cannot fill in. */
    scn_check *check;
    scn_check *check_list; /* the same of a whole list, once it is read; no element */
};

extern const struct scn_table scn_root;

/* A distribution's members, beside the text that is a fixed time. */
struct scn_law {
    const char *name, *a, *b, *shape; /* keys; NULL: the law has none */
    enum scenario_law law;
    double shape_max;
};
extern const struct scn_law scn_laws[4];

extern const struct scn_table campaign_root; /* of a campaign's plan */

/* The name of something that is referred to. */
const char *scn_name(const struct scenario *scenario, enum scn_ref ref, uint32_t index);

/* Where the count of a row's array is. */
static inline uint32_t *scn_count(const struct scn_row *row, const void *base)
{
    return (uint32_t *)(uintptr_t)((const char *)base + row->count_offset);
}

/* The row with this key, or NULL. */
const struct scn_row *scn_find_row(const struct scn_table *table, const char *key);

/* The traits of an element's kind; all of them where there are no kinds. */
uint32_t scn_traits(const struct scn_table *table, const void *element);

/* Is it a key of the table that this scenario, which may be NULL, cannot have under Patroni? */
bool scn_patroni_lacks_key(const struct scenario *scenario, const struct scn_table *table,
                           const char *key);

/* Lets go of all that was read into `base` by a table. */
void scn_free_rows(const struct scn_table *table, void *base);

/* The first place of a name in a list, or CAU_NO_NODE. */
uint32_t scn_place_of(char *const *names, uint32_t count, const char *name);

/* Lets go of a list of texts, and leaves an empty one. */
void scn_texts_done(char ***texts, uint32_t *count);

#endif
