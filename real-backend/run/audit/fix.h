/* Decides whether a node has a fix. The audit prints this decision, and a scan, a plan and a run
 * select their updates by it.
 *
 * A package is judged by the strongest evidence that covers it: a record in the OSV format, then an
 * advisory of a repository, then a changelog, and last an update that has named the fix. Evidence
 * counts for all nodes of the release that it is about, and for no others. A node has the worst
 * state of its packages. */
#ifndef RUN_AUDIT_FIX_H
#define RUN_AUDIT_FIX_H

#include "core/util/strv.h"
#include "real-backend/protocol/facts.h"

/* From the best to the worst. */
enum fix_state {
    FIX_NOT_INSTALLED,
    FIX_FIXED,
    FIX_UNKNOWN,
    FIX_RESTART_PENDING,
    FIX_MISSING,
    FIX_STATES
};
extern const char *const fix_state_names[FIX_STATES];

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

struct fix_question {
    const char *package, *version; /* a pattern, and the least version or NULL; or else */
    const char *id;                /* of a CVE or an advisory; NULL stands for all records */
    bool is_one_flaw;              /* there is an id, or only one record */
};

/* The strings are borrowed, except for `name` and `required`. */
struct fix_package {
    const char *facts[FACT_PACKAGE_FIELDS];
    char *name; /* without an architecture */
    /* The verdict. FIX_NOT_INSTALLED means that the question does not concern the package. */
    enum fix_state state;
    const struct fix_evidence *evidence; /* or NULL */
    const char *fixed;                   /* the version that has the fix, or NULL */
    const char *reason;                  /* or NULL */
    char *required; /* an update to this version of the package would help; or NULL */
};

struct fix_node {
    const char *release; /* "rhel:9.4" */
    bool uses_rpm;
    struct fix_package *packages;
    uint32_t count;
};

/* On Ubuntu, the names of their sources begin with this. */
#define FIX_KERNEL_METAPACKAGES "linux-meta"

bool fix_has_flag(const struct fix_package *package, const char *flag);
bool fix_release_uses_rpm(const char *release);
int fix_compare(bool uses_rpm, const char *a, const char *b);

/* Returns whether a pattern matches the package's name, with or without its architecture, or the
 * name of its source. */
bool fix_is_named(const struct fix_package *package, const char *pattern);

/* Sets the verdict of each package. Returns the state of a node on which none is concerned: only a
 * record for its release, or a question about a package, shows that nothing else is affected. */
enum fix_state fix_judge(struct fix_node *node, const struct fix_question *question,
                         const struct fix_list *list);

#endif
