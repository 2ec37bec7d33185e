/* What advisories, changelogs and updates say about the versions that have a fix. fix.h judges a
 * node by such a list. */
#ifndef RUN_AUDIT_EVIDENCE_H
#define RUN_AUDIT_EVIDENCE_H

#include "core/util/strv.h"

enum fix_kind {
    FIX_RECORD,     /* the versions from `introduced` are affected, up to `fixed` or `last` */
    FIX_REPOSITORY, /* those below `fixed` are */
    FIX_CHANGELOG,  /* in version `last`, the entry of `fixed` names the CVE */
    FIX_UPDATE,     /* a waiting update from `last` to `fixed` names it */
    FIX_RUN,        /* so did an update of a stored run */
    FIX_VERSION,    /* `fixed` exists somewhere; for a question about a package */
};

/* The strings are owned by the list. Only `release`, `name` and `text` are never NULL. */
struct fix_evidence {
    enum fix_kind kind;
    const char *release; /* "debian:12"; "rhel:9" also covers "rhel:9.4" */
    const char *name;    /* of a source or a binary package */
    const char *introduced, *last, *fixed;
    const char *series; /* see fix_add; NULL if `fixed` is valid for all versions */
    const char *text;   /* the advisory's id, or the quote from a changelog */
};

struct fix_list {
    struct fix_evidence *items;
    uint32_t count, merged_count;
};

/* Adds a copy. A higher version of another series proves nothing, so a record's `series` may name
 * its module streams, such as "nodejs:20". Otherwise this function sets it: for a kernel or a
 * module
 * ("6.1."), and for a minor release with updates of its own (".el9_4"). */
void fix_add(struct fix_list *list, const struct fix_evidence *evidence);

/* Sorts the list for fix_judge, and drops each record that another one implies. */
void fix_merge(struct fix_list *list);
void fix_list_clear(struct fix_list *list);

/* Returns whether the list has a record for a node's release. */
bool fix_has_record(const struct fix_list *list, const char *release);

/* Returns whether the evidence is about a node's release. */
bool fix_covers(const struct fix_evidence *evidence, const char *release);

bool fix_release_uses_rpm(const char *release);
int fix_compare(bool uses_rpm, const char *a, const char *b);
bool fix_is_kernel_source(const char *name);

/* Returns "6.1." of "1:6.1.100-1", or else ""; malloc'd. */
char *fix_find_branch(const char *version);

#endif
