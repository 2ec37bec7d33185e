/* Decides whether a node has a fix. The audit prints this decision, and a scan, a plan and a run
 * select their updates by it.
 *
 * A package is judged by the strongest evidence that covers it: a record in the OSV format, then an
 * advisory of a repository, then a changelog, and last an update that has named the fix. Evidence
 * counts for all nodes of the release that it is about, and for no others. A node has the worst
 * state of its packages. */
#ifndef RUN_AUDIT_FIX_H
#define RUN_AUDIT_FIX_H

#include "real-backend/protocol/facts.h"
#include "real-backend/run/audit/evidence.h"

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

/* Returns whether a pattern matches the package's name, with or without its architecture, or the
 * name of its source. */
bool fix_is_named(const struct fix_package *package, const char *pattern);

/* Sets the verdict of each package. Returns the state of a node on which none is concerned: only a
 * record for its release, or a question about a package, shows that nothing else is affected. */
enum fix_state fix_judge(struct fix_node *node, const struct fix_question *question,
                         const struct fix_list *list);

#endif
