/* The facts about a run or a cluster, and the steps that should follow, as one list of items.
 *
 * All decisions about what to report are made when the list is built, from identifiers and figures
 * and never from the text of a message. The short summary (brief.h), the labelled lines
 * (account.h), the page, notices and JSON only select items and word them. facts.def and advice.def
 * have a row for each kind of item. */
#ifndef CAU_REPORT_ITEMS_H
#define CAU_REPORT_ITEMS_H

#include "core/driver/report/context.h"
#include "core/driver/report/model.h"

/* Follows a command if the options of its run are not known. */
#define CAU_SAME_OPTIONS " with the same options"

/* The ids of steps are in the order in which it is safe to take them. */
enum cau_item_id {
#define FACT(name, ...) CAU_ITEM_##name,
#include "core/driver/report/facts.def"
    CAU_ADVICE_NONE,
#define ADVICE(name, ...) CAU_ADVICE_##name,
#include "core/driver/report/advice.def"
    CAU_ITEM_IDS
};

/* In the order of the short summary. The four in the middle are how things stand. */
enum cau_item_part {
    CAU_ITEMS_EVENTS,
    CAU_ITEMS_CAVEAT,
    CAU_ITEMS_CLUSTER,
    CAU_ITEMS_NODES,
    CAU_ITEMS_REMAINS,
    CAU_ITEMS_NEXT
};

/* A full screen omits the minor items first, and then the medium ones. */
enum cau_weight { CAU_MAJOR, CAU_MEDIUM, CAU_MINOR };

enum cau_form { CAU_FORM_SHORT = 1, CAU_FORM_LONG = 2 };

struct cau_item_row {
    const char *identifier, *brief, *label, *text;
    enum cau_item_part part;
    enum cau_weight weight;
};
extern const struct cau_item_row cau_item_rows[CAU_ITEM_IDS];

/* Any string may be NULL. */
struct cau_item {
    enum cau_item_id id;
    enum cau_weight weight;
    unsigned repeats; /* the bits of the forms in which another item covers this one */
    struct strv nodes, services;
    char *reason;          /* the identifier of a reason or note */
    char *detail, *extra;  /* the row's values; parts of commands are quoted for the shell */
    const char *condition; /* of a step, such as "after that, "; static */
    bool is_worded;        /* a stored report has had its whole text, which is in `detail` */
};

/* All zero is empty. */
struct cau_items {
    struct cau_item *list; /* the facts as they were added, and then the steps in their order */
    size_t count;
    size_t sealed;        /* so many items take no further nodes */
    const cJSON *context; /* borrowed; or NULL */
    /* For the commands of all steps. NULL gives the default in brackets. */
    char *cluster;   /* the arguments that name the cluster [CLUSTER] */
    char *run;       /* the command that does what remains [caucus continue CLUSTER] */
    char *same;      /* follows `run`, if that needs options which are not stored [nothing] */
    char *omitted;   /* the same for the commands that the role cannot run for the user */
    char *plan;      /* the short digest of the plan that `run` follows [it has none] */
    bool is_patroni; /* patroni.def words some items */
    /* All nodes; 0 if the run was not about updating them. */
    size_t node_count;
    size_t nodes_changed; /* of those: they have something that the run installed or rolled back */
    size_t nodes_partial; /* of the changed ones: their update is not complete */
    size_t nodes_current; /* they had nothing to install */
};

/* A list that is freed at the end of its block. */
#define CAU_ITEMS CAU_AT_END(cau_items_clear) struct cau_items

/* Builds the list for a run, from a report of any version. `rollback` is the report of the
 * automatic rollback that followed. It and `context` may be NULL. */
void cau_items_of_run(struct cau_items *ret, const struct cau_report *report,
                      const struct cau_report *rollback, const cJSON *context);
void cau_items_clear(struct cau_items *items);

/* What cau_items_add copies into an item. Empty strings count as NULL. */
struct cau_item_values {
    const char *node, *service, *reason, *detail, *extra, *condition;
    const struct strv *nodes, *services;
    enum cau_weight weight; /* if it is lower than the row's */
    unsigned repeats;
    bool is_worded;
};

/* Adds an item, or only its nodes if there is one that differs in nothing else. */
void cau_items_add(struct cau_items *items, enum cau_item_id id, struct cau_item_values values);
#define CAU_ADD(items, id, ...) cau_items_add(items, id, (struct cau_item_values){__VA_ARGS__})

/* Sets the values for the commands of all steps. It comes before the first such step. */
void cau_items_set_commands(struct cau_items *items, const char *cluster, const char *run,
                            const char *same);

/* Returns the first item with this id, or NULL. */
const struct cau_item *cau_items_find(const struct cau_items *items, enum cau_item_id id);
bool cau_items_have_steps(const struct cau_items *items);

static inline bool cau_item_is_step(enum cau_item_id id)
{
    return id > CAU_ADVICE_NONE;
}

/* ---- item_state.c and item_steps.c: the parts that also apply to a live cluster ---- */

/* Adds what is wrong with nodes and services, or that nothing is. */
void cau_items_add_state(struct cau_items *items, const struct cau_standing *standing);

/* Adds the steps for unfenced and blocked nodes and for bans, which cannot wait for a run's end. */
void cau_items_add_urgent_steps(struct cau_items *items, const struct cau_standing *standing);

/* Adds those and all other repairs that the nodes and services need. */
void cau_items_add_repairs(struct cau_items *items, const struct cau_standing *standing);

/* ---- item_text.c ---- */

bool cau_item_is_in(const struct cau_item *item, enum cau_form form);

/* Returns one plain line, malloc'd. Commands are in backquotes. */
char *cau_item_format(const struct cau_items *items, const struct cau_item *item,
                      enum cau_form form);

/* Returns a new array [{Id, Weight, Step, Nodes, Services, Reason, Message}]. */
cJSON *cau_items_to_json(const struct cau_items *items);

/* Returns the text of a report with the member "Items", malloc'd. The other two may be NULL. */
char *cau_report_with_items(const char *report, const char *rollback, const cJSON *context);

#endif
