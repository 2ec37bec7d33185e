/* Rivals: other ways to update a cluster, as deciders beside the core.
 *
 * Each decides as its documents say, on the same simulated cluster under the same random
 * conditions, so that somebody sees his present habit beside Caucus. A rival has settings, one
 * table each: from its rows come the reader, the defaults and what `caucus campaign deciders`
 * prints. */
#ifndef SIM_RIVALS_H
#define SIM_RIVALS_H

#include "core/driver/turn.h"

#define RIVAL_SETTINGS_MAX 8u
#define RIVAL_TEXTS_SIZE   2048u /* for all text settings together */

enum rival_setting_type {
    RIVAL_COUNT,    /* a whole number */
    RIVAL_SHARE,    /* the same, or a share of all nodes: "25%" */
    RIVAL_DURATION, /* "90s"; of milliseconds */
    RIVAL_TEXT,     /* kept in rival_decider.texts, outside the state of a run */
};

struct rival_setting {
    const char *name;
    const char *fallback; /* as it would be written */
    const char *what;     /* a sentence without full stop */
    int64_t min, max;
    uint8_t type; /* enum rival_setting_type */
};

/* In the order of the rival's table. A share is kept as a negative number; a duration in ms. */
struct rival_settings {
    int64_t of[RIVAL_SETTINGS_MAX];
};

struct rival {
    const char *name;
    const char *what;                /* a sentence without full stop */
    const struct rival_rules *rules; /* NULL: the core decides */
    /* in place of the usual one; or NULL */
    int (*init)(void *state, const struct cau_plan *plan, const void *settings,
                const char **reterr_why);
    const struct rival_setting *settings;
    uint32_t setting_count;
};

extern const struct rival *const rival_list[];
extern const uint32_t rival_count;

/* The decider `program`, and the positions of its settings. It runs only through sim/program. */
extern const struct rival rival_program;
enum {
    PROGRAM_GIVE_UP,
    PROGRAM_COMMAND,
    PROGRAM_PARAMETER,
    PROGRAM_REPLY_TIMEOUT,
    PROGRAM_DRAIN_FIRST,
    PROGRAM_REBOOT_TIMEOUT,
    PROGRAM_DRAIN_TIMEOUT,
};

/* All rivals' but for their rules: `settings` is the struct rival_decider. (run.c) */
extern const struct cau_decider_ops rival_ops;

/* Who decides, with its settings: the core or a rival. `ops` points into the struct: it does not
 * move. */
struct rival_decider {
    struct cau_decider_ops ops;
    struct rival_settings settings;
    const struct rival *rival;                        /* NULL: the core */
    uint16_t text_at[RIVAL_SETTINGS_MAX], texts_used; /* offsets in `texts`, whose byte 0 is "" */
    char texts[RIVAL_TEXTS_SIZE];
};

/* Returns the value of a setting of the type RIVAL_TEXT. */
static inline const char *rival_text(const struct rival_decider *decider, uint32_t setting)
{
    return decider->texts + decider->text_at[setting];
}

/* Returns the path of a program. It always contains a slash, so PATH is never searched. */
static inline const char *rival_command(const struct rival_decider *decider)
{
    return rival_text(decider, PROGRAM_COMMAND);
}

/* True for "core" and a rival's name. */
bool rival_is_known(const char *name);

/* "must be core, cau, ... or by-hand, is "NAME"", malloc'd. */
char *rival_unknown(const char *name);

/* A known name; `settings` are texts "NAME=VALUE". Returns 0, or < 0 with a sentence (malloc'd)
 * that begins with "settings". */
int rival_decider_init(struct rival_decider *ret, const char *name, char *const *settings,
                       uint32_t count, char **reterr_why);

/* From one word, "NAME" or "NAME:SETTING=VALUE,..."; the sentence may be about the name as well. */
int rival_decider_read(struct rival_decider *ret, const char *word, char **reterr_why);

/* To be given to sim_run; NULL: the core. */
const struct cau_decider_ops *rival_decider_ops(const struct rival_decider *decider);

#endif
