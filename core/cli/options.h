/* The option table: what a run can be told, once.
 *
 * One row of core/options.def is one option of CAU (or of ours). From the same rows come the parser
 * of profiles, scenarios and command lines, the defaults, the checks, `caucus policy explain`, the
 * lines of --help and the man page: nothing about an option is written twice.
 *
 * A duration as a JSON number, or as a bare number on the command line, is in CAU's unit, minutes;
 * as a text it is "1h30m", "90s", "01:30:00", "1.02:03:04" or, where it may be, "never". */
#ifndef CAU_OPTIONS_H
#define CAU_OPTIONS_H

#include "core/cli/tables.h"
#include "core/plan.h"
#include "core/util/units.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

enum cau_reboot_mode {
    CAU_REBOOT_ORCHESTRATOR_DEFAULT,
    CAU_REBOOT_FULL,
    CAU_REBOOT_CLUS_PROP,
    CAU_REBOOT_SOFT,
    CAU_REBOOT_PLUGIN_CUSTOM,
};

#define CAU_OPTIONS_MAX 96u

/* A selection of rows of the option table. */
struct cau_option_rows {
    bool has[CAU_OPTIONS_MAX];
};

#define CAU_TYPE_TEXT        char * /* NULL: the default */
#define CAU_TYPE_NAMES       char **
#define CAU_TYPE_TABLES      struct cau_table *
#define CAU_TYPE_PROBABILITY double

/* Options as written: the numbers go to the plan, names and texts stay here. */
struct cau_options {
    struct cau_policy policy;
#define OPTION_VALUE(name, sets, help, type, member, ...) CAU_TYPE_##type member;
#define OPTION_LIST(name, sets, help, type, member, count, ...)                                    \
    CAU_TYPE_##type member;                                                                        \
    uint32_t count;
#include "core/options.def"
    bool max_failed_nodes_given;  /* else policy.max_failed_nodes is 0 until cau_options_fit() */
    bool max_lost_nodes_given;    /* likewise */
    struct cau_option_rows given; /* set in this layer, since cau_options_begin_layer() */
};

#define CAU_PROBABILITY_MAX 0.999

enum cau_option_type {
    CAU_OPTION_SWITCH,   /* bool */
    CAU_OPTION_COUNT,    /* uint32_t, min .. max */
    CAU_OPTION_DURATION, /* cau_msec, min .. max milliseconds; max CAU_NEVER: "never" is allowed */
    CAU_OPTION_TEXT,     /* char *, NULL when it is the default; min .. max bytes */
    CAU_OPTION_NAMES,    /* char **, its count at count_offset */
    CAU_OPTION_CHOICE,   /* uint8_t: index in choices */
    CAU_OPTION_PAUSE,    /* a switch that makes policy.pause `max`; one of them at most */
    CAU_OPTION_TABLES,   /* struct cau_table *, its count at count_offset: one per plug-in */
    CAU_OPTION_PROBABILITY, /* double, 0 .. CAU_PROBABILITY_MAX */
};

/* CAU's parameter sets: options of different sets do not go together [CAU 1.1]. */
enum cau_option_set {
    CAU_SET_RUN = 1u << 0,
    CAU_SET_RECOVER = 1u << 1,
    CAU_SET_SUSPEND = 1u << 2,
    CAU_SET_RESUME = 1u << 3,
    CAU_SET_COMMON = 15u,
};

/* The tasks by which the help groups the options. Their titles are in policy_explain.c. */
enum cau_option_topic {
    CAU_TOPIC_START,
    CAU_TOPIC_NODES,
    CAU_TOPIC_UPDATES,
    CAU_TOPIC_WINDOWS,
    CAU_TOPIC_FAILURES,
    CAU_TOPIC_SERVICES,
    CAU_TOPIC_DRAIN,
    CAU_TOPIC_RESTARTS,
    CAU_TOPIC_BAD_UPDATES,
    CAU_TOPIC_SCRIPTS,
    CAU_TOPIC_PLUGINS,
    CAU_TOPIC_TIMEOUTS,
    CAU_TOPIC_UPGRADES,
    CAU_TOPIC_ACCESS,
    CAU_TOPIC_RECOVERY,
    CAU_TOPIC_REFERENCE, /* only in `caucus help options --all` */
};

struct cau_option {
    const char *name; /* snake case: files; with dashes: command line */
    const char *cau;  /* CAU's parameter, or NULL: ours */
    const char
        *fallback; /* the default as it would be written; NULL: computed, see fallback_said */
    const char
        *fallback_said;  /* the default in words where `fallback` does not say enough, or NULL */
    const char *explain; /* one to three sentences */
    const char *cite;    /* number in core/SPEC.md, or NULL */
    const char *const *choices; /* CHOICE: NULL-terminated */
    /* NAMES that are rules, one to a flag, commas and all: what is wrong with one, or NULL */
    char *(*check)(const char *text);
    char *(*check_item)(const char *text); /* likewise, for NAMES that commas separate */
    int64_t min, max;
    uint32_t auto_value;         /* COUNT: what the word "auto" is kept as; 0: it is not allowed */
    size_t offset, count_offset; /* in struct cau_options */
    uint8_t type;                /* enum cau_option_type */
    uint8_t sets;                /* of enum cau_option_set */
    uint8_t topic, place;        /* in --help: enum cau_option_topic, and where in it */
    bool ordered;   /* NAMES: a sequence; in a set, a name that a later flag repeats counts once */
    bool most_used; /* a command's --help shows it */
};

extern const struct cau_option cau_option_table[];
extern const size_t cau_option_count;

static inline bool cau_option_is_given(const struct cau_options *options,
                                       const struct cau_option *option)
{
    return options->given.has[option - cau_option_table];
}

/* Is it true or false, so that its flag needs no value? */
static inline bool cau_option_is_switch(const struct cau_option *option)
{
    return option->type == CAU_OPTION_SWITCH || option->type == CAU_OPTION_PAUSE;
}

/* Options come in layers (defaults, file, command line). Forgets which were set so far. */
static inline void cau_options_begin_layer(struct cau_options *options)
{
    options->given = (struct cau_option_rows){0};
}

static inline void cau_option_rows_add(struct cau_option_rows *rows,
                                       const struct cau_option_rows *more)
{
    for (size_t i = 0; i < cau_option_count; i++) {
        rows->has[i] |= more->has[i];
    }
}

/* A value from wherever it was written; texts are borrowed. */
enum cau_value_kind {
    CAU_VALUE_BOOL,
    CAU_VALUE_NUMBER,
    CAU_VALUE_TEXT,
    CAU_VALUE_NAMES,
    CAU_VALUE_TABLES,
    CAU_VALUE_OTHER, /* null, an object, a list with other things than texts in it */
};

struct cau_value {
    enum cau_value_kind kind;
    bool truth;
    double number;
    const char *text;
    char *const *names;
    const struct cau_table *tables;
    size_t count; /* NAMES, TABLES: how many; OTHER: how many members it has */
};

/* Is the name among those of a value? */
bool cau_value_has_name(const struct cau_value *value, const char *name);

/* Finds a row by its name in files; any_name also takes dashes and CAU's own name in any case. */
const struct cau_option *cau_option_find(const char *name);
const struct cau_option *cau_option_find_any(const char *name);

/* The length of the first clause of `explain`. */
size_t cau_option_gist(const struct cau_option *option);

/* "--max-failed-nodes"; returns buf. */
#define CAU_OPTION_FLAG_MAX 64
const char *cau_option_flag(const struct cau_option *option, char buf[CAU_OPTION_FLAG_MAX]);

/* `what` is wrong with a name that is no option's, and which one may be meant: CAU's own name for
 * it, or one that differs in a letter or two. malloc'd. */
char *cau_option_unknown(const char *what, const char *name);

/* May one be meant by the other? 0: no; more the fewer letters differ. */
size_t cau_likeness(const char *name, const char *other);

/* Every option at its default. The strings belong to the options and go with _done. */
void cau_options_init(struct cau_options *ret);
void cau_options_copy(struct cau_options *ret, const struct cau_options *from);
void cau_options_done(struct cau_options *options);

/* Sets one option. Returns 0, or -EINVAL with one sentence (malloc'd) that begins with the
 * option's name: "max_retries_per_node: must be 0..64, is 65". */
int cau_option_set(struct cau_options *options, const struct cau_option *option,
                   const struct cau_value *value, char **reterr_why);

/* The same from the command line: names are separated by commas, a switch is true or false. Within
 * a layer (see `given`) lists accumulate, and each table is that of the next plug-in. */
int cau_option_set_text(struct cau_options *options, const struct cau_option *option,
                        const char *text, char **reterr_why);

/* Reads one option back as it would be written; `buf` holds a duration's text. */
struct cau_value cau_option_get(const struct cau_options *options, const struct cau_option *option,
                                char buf[CAU_UNIT_MAX]);

/* True when both hold the same value of this option. */
bool cau_option_equal(const struct cau_options *a, const struct cau_options *b,
                      const struct cau_option *option);

/* After a layer was read: refuses options of different parameter sets in `given`, and those that
 * contradict each other. Returns 0, or -EINVAL with a sentence. */
int cau_options_check_sets(const struct cau_options *options, char **reterr_why);

/* After all layers were read: what an option says by naming a file is put in its place, so that
 * nothing afterwards depends on the file (only_failed_of becomes only_nodes). Returns 0, or
 * -EINVAL with a sentence. */
int cau_options_resolve(struct cau_options *options, char **reterr_why);

/* If `name` is none of the `known` names and differs only in case from exactly one, overwrites it
 * with that one: "London" becomes "london". */
void cau_fit_case(char *name, const char *const *known, uint32_t count);

/* Once the number of nodes is known: fills in max_failed_nodes (a third, rounded down) and
 * max_lost_nodes, and checks what depends on it. Returns 0, or -EINVAL with a sentence. */
int cau_options_fit(struct cau_options *options, uint32_t node_count, char **reterr_why);

/* Once it is known how long the move of one role may take by its own operation timeouts: the limits
 * of drain, resume and recovery that are at their defaults are raised to that [SPEC 9.9]. */
void cau_options_fit_limits(struct cau_options *options, cau_msec longest_ms);

/* The kind of restart that the options ask for in a cluster whose property
 * caucus-enable-soft-reboot is `cluster_enables`. */
enum cau_restart cau_options_restart(const struct cau_options *options, bool cluster_enables);

/* Must somebody find out how long the turns of nodes take? */
bool cau_options_need_estimate(const struct cau_options *options);

/* What is allowed but probably not meant: up to `size` static sentences. Returns how many. */
size_t cau_options_warnings(const struct cau_options *options, uint32_t plugin_count,
                            const char *ret[], size_t size);

/* The table as text: everything about one option or about all of them (option NULL), the lines of
 * --help for some parameter sets (the options used most, then the others), the OPTIONS section of a
 * man page. `omit` is an option whose name the command uses for a flag of its own, or NULL. */
void cau_options_explain(FILE *file, const struct cau_option *option);
void cau_options_help(FILE *file, unsigned sets, const struct cau_option *omit);
void cau_options_help_more(FILE *file, unsigned sets);
void cau_options_man(FILE *file);

#endif
