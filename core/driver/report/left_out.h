/* What a run left out, summed up over its nodes: see core/manual/PATCHED.md.
 *
 * A NodeResult has "LeftOut": [{Kind, Message, Plugin, Step}] once the node has been scanned. */
#ifndef CAU_REPORT_LEFT_OUT_H
#define CAU_REPORT_LEFT_OUT_H

#include "core/driver/words.h"
#include "core/util/text.h"

struct cJSON;

enum cau_omission_kind {
    CAU_OMISSION_HELD,
    CAU_OMISSION_BLOCKED,
    CAU_OMISSION_EXCLUDED,
    CAU_OMISSION_SOURCE,
    CAU_OMISSION_MODULE,
    CAU_OMISSION_DRIFT,
    CAU_OMISSION_UNAPPROVED,
    CAU_OMISSION_SUSPECT,
    CAU_OMISSION_KINDS
};

/* The names of the notes by which plug-ins report them: "held" .. */
extern const struct cau_words cau_words_omission;

/* One message, and all nodes that reported it. */
struct cau_omission {
    char *kind, *message;
    char *nodes;      /* "n1, n2" */
    size_t last_node; /* the number of the last one of them, from 1 */
};

/* All zero is empty. */
struct cau_left_out {
    struct cau_omission *list;
    size_t count;
    size_t nodes; /* on which something was left out */
    size_t nodes_by_kind[CAU_OMISSION_KINDS];
};

/* Adds the LeftOut of one NodeResult. Each node is added once. */
void cau_left_out_add_node(struct cau_left_out *left_out, const char *node,
                           const struct cJSON *omissions);

/* From a list of NodeResults, which may be NULL. */
void cau_left_out_read(struct cau_left_out *ret, const struct cJSON *nodes);
void cau_left_out_clear(struct cau_left_out *left_out);

/* "held, source on 2 nodes"; "" if nothing was left out. malloc'd. */
char *cau_left_out_brief(const struct cau_left_out *left_out);

/* A line "Left out  n1, n2: MESSAGE" for each; beyond `max` lines or 4 KiB, the number of the
 * others. */
void cau_left_out_append(struct cau_text *out, const struct cau_left_out *left_out, size_t max);

#endif
