/* What the plug-ins of all package managers share. */
#ifndef NODE_PACKAGES_H
#define NODE_PACKAGES_H

#include "real-backend/node/plugin/plugin.h"

/* ---- patterns (request.c) ---- */

bool pkg_words_fit(const struct strv *patterns, const char *name);

/* Does the name fit one of `count` patterns? */
bool pkg_fits_one(const char *const *patterns, size_t count, const char *name);

/* Matches a pattern NAME[=VERSION] against an id NAME[=VERSION]. A pattern with a version needs an
 * id with one. The pattern may omit apt's ":ARCH", the epoch and the revision. */
bool pkg_pattern_matches(const char *pattern, const char *id);

/* ---- the request (request.c) ---- */

#define PKG_LOCK_WAIT "5m"
#define PKG_QUERY                                                                                  \
    "patterns NAME or NAME=VERSION, separated by commas: only these, and what they need"
#define PKG_REQUIRE                                                                                \
    "NAME=VERSION, separated by commas: only these, if they are older; ids name their fixes"
#define PKG_EXCLUDE "patterns NAME or NAME=VERSION, separated by commas: leave these out"

struct pkg_options {
    struct strv query;    /* patterns; none = everything */
    struct strv exclude;  /* patterns */
    struct strv approved; /* see protocol/approval.h */
    struct strv required; /* NAME=VERSION */
    struct strv lacking;  /* the names of those that are older; see pkg_find_lacking */
    bool only_approved, allow_missing, only_required;
    cau_msec lock_wait_ms;
    bool security, allow_remove, need_restart;
};

/* Each of these three answers the request with a failure when it returns false. */
bool pkg_options_read(struct pkg_options *ret, const struct plugin_request *request);
bool pkg_one_of(const struct plugin_request *request, const char *name, const char *no,
                const char *yes, const char *fallback, bool *ret);
bool pkg_is_root(const char *tool);

void pkg_options_clear(struct pkg_options *options);

/* Returns whether a package is installed, or with `planned` will be, only in an older version. */
typedef bool pkg_is_older(const void *context, const char *name, const char *version, bool planned);

/* Lets Require select the packages that are too old. A scan calls it before it selects any. */
void pkg_find_lacking(struct pkg_options *options, pkg_is_older *is_older, const void *context);

/* Reports the versions in Require that the node will lack even after the offered updates. */
void pkg_report_lacking(const struct pkg_options *options, pkg_is_older *is_older,
                        const void *context);

/* Returns an update's `advisories` (or NULL) together with the ids in each Require that it meets,
 * as a malloc'd text for wire_update; or NULL if there are none. */
char *pkg_join_advisories(const struct plugin_request *request, const char *name,
                          const char *version, int (*compare)(const char *, const char *),
                          const char *advisories);

/* Whether Query and Require select some version of a package, and whether Exclude rejects all of
 * them. Excluding "a" also excludes "a:i386". */
bool pkg_is_queried(const struct pkg_options *options, const char *name);
bool pkg_is_excluded(const struct pkg_options *options, const char *name);

/* Is an unfinished package to stay so? Only if it is a suspect, which has failed in an earlier run,
 * and Exclude names it. */
bool pkg_skips_repair(const struct pkg_options *options, const struct plugin_request *request,
                      const char *name, const char *id);

/* Does Exclude reject this version, but not the whole package? */
bool pkg_is_version_excluded(const struct pkg_options *options, const char *name,
                             const char *version);

/* May this version be installed, if only as a dependency? Not if it is excluded or unapproved, or
 * if Query names only other versions of the package. */
bool pkg_allows(const struct pkg_options *options, const char *name, const char *version);

/* True for any version, unless the run is limited to approved ones. */
bool pkg_is_approved(const struct pkg_options *options, const char *name, const char *version);

/* Do Query, Exclude or the approvals choose among the versions of the package? */
bool pkg_has_version_pattern(const struct pkg_options *options, const char *name);

/* The values of an argument that is a list, separated by commas or given several times. */
void pkg_argument_list(struct strv *ret, const struct plugin_request *request, const char *name);

/* The version that the run has taken on other nodes, or NULL. */
const char *pkg_pin(const struct plugin_request *request, const char *name);

/* Takes a message (malloc'd) as `*first`, unless there is one already. True if `why` is NULL. */
bool pkg_keep_first(char **first, char *why);

/* ---- what a scan says (offer.c) ---- */

#define PKG_LONG_RESTART ((uint64_t)100 << 20) /* bytes to download */

/* As many notes "WORDS: NAME, NAME" as it takes to name all. */
void pkg_say_names(const char *note, const char *words, const struct strv *names);

/* Answers a scan with `list_installed`. The lists have update ids; the reason may be NULL. */
void pkg_report_installed(const struct strv *installed, const struct strv *unfinished,
                          const char *restart_reason);

/* How the packages of a node fail to match the versions that the run has pinned. */
struct pkg_drift {
    struct strv unavailable; /* names whose pinned version this node cannot get */
    struct strv missing;     /* the same as NAME=VERSION; see missing.h */
    struct strv held;        /* names whose pinned version its own settings keep away */
    struct strv dependents;  /* names that are left out because they need another version */
    struct strv others;      /* see pkg_drift_add */
};

/* The node has, or will have, `version` instead of `pin`. */
void pkg_drift_add(struct pkg_drift *drift, const char *name, const char *version, const char *pin);
void pkg_drift_report(const struct pkg_drift *drift);
void pkg_drift_clear(struct pkg_drift *drift);

/* "NAME, NAME and 970 more", short enough for a message; malloc'd. */
char *pkg_name_some(const struct strv *names);

/* Notes the patterns of Query and Exclude that fit none of the `known` names and NAME=VERSION: they
 * may be misspelt. */
void pkg_note_unmatched(const struct pkg_options *options, const struct strv *known);

/* Reports the versions in Query that are not among `ids`, the installed and offered NAME=VERSION.
 */
void pkg_report_missing_versions(const struct pkg_options *options, const struct strv *ids);

/* A malloc'd error message unless pkg_allows the version; else NULL. */
char *pkg_check_allowed(const struct pkg_options *options, const char *name, const char *version);

/* A sentence if these may not be removed; else NULL, after a note that names them. */
char *pkg_check_removals(const struct strv *removed, const struct pkg_options *options);

/* An error message if there are any such approved NAME=VERSION; else NULL. With
 * `allow_missing` or a list with rules, reports them as left out instead. */
char *pkg_check_missing_approved(const struct pkg_options *options, const struct strv *missing);

bool pkg_changes_upstream(const char *old, const char *version);

/* Is it the cluster's own software, in another upstream version than before? */
bool pkg_changes_feature_set(const char *name, const char *old, const char *version);

/* Does a new version of it, any, replace Corosync, Pacemaker or what they run on? */
bool pkg_replaces_stack(const char *name, const char *old);

/* ---- staging ---- */

#define PKG_NOT_STAGED "%s reported success, but not all packages are downloaded"

/* ---- locks (lock.c) ---- */

/* Returns a malloc'd message that names the process holding one of these lock files, or NULL if all
 * are free. `paths` ends with NULL. */
char *pkg_find_lock_holder(const char *const *paths);

/* ---- a CANCEL during an installation (patience.c) ---- */

/* From now on a CANCEL reaches the running tool only after nearly ten minutes. */
void pkg_be_patient(void);
/* Has one come? Then nothing new is to be begun. */
bool pkg_asked_to_end(void);
/* Ends such a request. `complete`: all its packages are installed nevertheless. */
void pkg_report_canceled(bool complete);

#endif
