/* What the parts of the reader share. Private to this folder.
 *
 * The first failure is kept, and from then on reading does nothing: callers need not ask after each
 * step. A place in the document is a chain of scn_at on the stack, from which the path in a
 * sentence is made only when one is needed. */
#ifndef SCENARIO_READ_H
#define SCENARIO_READ_H

#include "scenarios/format/format.h"

struct scn_at {
    const struct scn_at *parent;
    const char *key; /* of a member of an object; NULL: of a list */
    size_t index;
    const cJSON *json;
};

/* Where a row's value goes, and the count of one that is an array. */
struct scn_slot {
    const struct scn_row *row;
    void *place;
    uint32_t *count;
};

/* Names of one list, for references and to find a name that is there twice. */
struct scn_index {
    const char **names;
    uint32_t *slots; /* index + 1; 0 = free */
    size_t slot_count;
};

/* Where in the document the first failure is. */
struct scn_blame {
    cJSON *item, *parent; /* what is wrong, or the object that lacks `missing` */
    cJSON *section;       /* the member of the root that contains it, or is it */
    char *missing;        /* a key; malloc'd */
    char *valid_keys;     /* instead of an unknown key that resembles none of them; malloc'd */
    const char *meant;    /* instead of an unknown key that resembles this one */
    bool unknown_key;
    bool by_check; /* the value is well-formed, but does not fit others */
};

struct scn_reader {
    struct scenario *scenario; /* NULL: another kind of file is read */
    sim_nsec ***value_lists;   /* where lists of times go, and how many there are */
    uint32_t *value_list_count;
    const cJSON *root;
    struct scenario_over over;
    struct cau_option_rows over_given; /* which options it gives */
    struct scn_index index[SCN_REFS];
    uint32_t number; /* of the element that "count" expands now; 0 = none */
    bool failed;
    bool checking;           /* see scn_run_check */
    char *why;               /* the first failure */
    struct scn_blame *blame; /* receives its place; may be NULL */
};

/* As scenario_read, from a tree. List elements of the type cJSON_Invalid are skipped. */
struct scenario *scn_read_tree(const cJSON *root, const char *directory,
                               struct scn_blame *ret_blame, char **reterr_why);

/* Calls `check`, unless it is NULL or reading has failed. */
void scn_run_check(struct scn_reader *reader, scn_check *check, const struct scn_at *at,
                   void *element);

/* Reads a whole file's text into `base`, zeroed and of table->size bytes; `version_key` holds the
 * format's version. Returns 0, or < 0 with a sentence in *reterr_why (malloc'd); what was read till
 * then is the caller's to let go of. */
int scn_read_document(struct scn_reader *reader, const struct scn_table *table,
                      const char *version_key, void *base, const char *text, size_t size,
                      char **reterr_why);

/* ---- places (place.c) ---- */

/* Prints a note in the name of over.command, unless either is NULL or the reading has failed. */
void scn_print_note(const struct scn_reader *reader, const char *note);

/* Notes the first failure: "nodes[3].votes: sentence"; scn_fail_key: about a member that may be
 * missing; scn_fail_with: with a sentence that begins with the member's name, and is freed. */
void scn_fail(struct scn_reader *reader, const struct scn_at *at, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
void scn_fail_key(struct scn_reader *reader, const struct scn_at *at, const char *key,
                  const char *format, ...) __attribute__((format(printf, 4, 5)));
void scn_fail_with(struct scn_reader *reader, const struct scn_at *at, char *sentence);

/* The member of an object; its json is NULL when it is missing. */
struct scn_at scn_member(const struct scn_at *at, const char *key);

/* Is there a member of this key? null is as good as none. */
bool scn_given(const struct scn_at *at, const char *key);

/* Goes to the next element, or member, of one->parent; false: there is none, or reading failed. */
bool scn_next(const struct scn_reader *reader, struct scn_at *one);

/* Is the value of this kind? A failure says that it must be `what`. */
bool scn_is(struct scn_reader *reader, const struct scn_at *at, enum json_kind kind,
            const char *what);

/* A text without the blanks around it, as far as there is room. Returns `to`. */
const char *scn_trim(const char *text, char *to, size_t size);
bool scn_parse_date(const char *text, cau_msec *ret);
void scn_read_date(struct scn_reader *reader, const struct scn_at *at, const char *text,
                   cau_msec *ret);

/* A number, in quotes too, as templates write them; NAN: none. */
double scn_number(const struct scn_at *at);

/* The text at a place, "" when it is none; malloc'd with the element's number for %. */
const char *scn_text_of(const struct scn_at *at);
char *scn_expand(struct scn_reader *reader, const char *text);

/* Is the object's every key known, and there once? */
void scn_check_keys(struct scn_reader *reader, const struct scn_at *at,
                    bool (*known)(const void *ctx, const char *key), const void *ctx);
/* The same where a list has the valid keys. */
void scn_check_listed_keys(struct scn_reader *reader, const struct scn_at *at,
                           const char *const *keys, size_t count);
/* The same where a table knows them, and "count" if it may stand. */
void scn_check_table_keys(struct scn_reader *reader, const struct scn_at *at,
                          const struct scn_table *table, bool count);

/* An empty index for so many names. */
struct scn_index scn_index_new(uint32_t capacity);
/* The number of the name: `next` if it is new, and then it is borrowed. */
uint32_t scn_index_add(struct scn_index *index, const char *name, uint32_t next);
uint32_t scn_index_find(const struct scn_index *index, const char *name); /* CAU_NO_NODE: none */
void scn_index_done(struct scn_index *index);

/* ---- rows ---- */

/* References are read in a second pass, so that an element may name one that comes later. */
enum scn_pass { SCN_VALUES, SCN_REFERENCES };

/* Reads what one object gives; with `fill` what it does not give becomes the default. */
void scn_read_rows(struct scn_reader *reader, const struct scn_table *table,
                   const struct scn_at *at, void *base, enum scn_pass pass, bool fill);

/* Fills a zeroed element of a list with its defaults. */
void scn_read_defaults(struct scn_reader *reader, const struct scn_table *table,
                       const struct scn_at *at, void *ret);

/* Keys that must stand, and keys that do not go with the kind. */
void scn_check_given(struct scn_reader *reader, const struct scn_table *table,
                     const struct scn_at *at, const void *base);

/* Reads the value of a row, whatever it is but an object of a table. */
typedef void scn_read_function(struct scn_reader *reader, const struct scn_at *at,
                               const struct scn_slot *to);
scn_read_function scn_read_value, scn_read_list, scn_read_policy, scn_read_word, scn_read_span,
    scn_read_size, scn_read_dist, scn_read_every, scn_read_reference, scn_read_references,
    scn_read_pair, scn_read_trigger, scn_read_results;

/* The members of an object as options, those of one parameter set; ret->given tells which. */
void scn_read_options(struct scn_reader *reader, const struct scn_at *at, struct cau_options *ret);

/* ---- what rows cannot say: keys that exclude each other, names that must exist ---- */

scn_check scn_check_scenario, scn_check_node, scn_check_role, scn_check_roles, scn_check_update,
    scn_check_coordinator, scn_check_fault, scn_check_request, scn_check_placement,
    scn_check_expect, scn_check_engine;

scn_check scn_check_bad_updates;

/* In a Patroni cluster, refuses the keys of an object that only Pacemaker has. */
void scn_check_patroni_keys(struct scn_reader *reader, const struct scn_table *table,
                            const struct scn_at *at);

/* These read the files that their keys name (inputs/). */
scn_check scn_check_platform, scn_check_trace, scn_check_outage;

/* Collects the outages from all sources, and adds their fault. No fault may be added after it. */
void scn_finish_trace(struct scn_reader *reader, const struct scn_at *at);

/* Appends a repeating fault that has no rate and no nodes yet. */
struct scenario_fault *scn_add_fault(struct scenario *scenario, enum scenario_fault_kind kind);

/* Adds the example rates that reader->over.assume names, once all else is read. */
void scn_assume(struct scn_reader *reader, const struct scn_at *at);

/* Do the options fit the scenario's names? Corrects those that differ only in case. Returns 0,
 * or -EINVAL with a sentence that begins with the option's name. */
int scn_check_options(const struct scenario *scenario, struct cau_options *options,
                      char **reterr_why);

/* Refuses a count like 1.000, by which somebody may mean a thousand. */
void scn_check_grouped(struct scn_reader *reader, const struct scn_at *at);

#endif
