/* The common half of the plug-ins dnf and zypper. See core/manual/PACKAGES.md.
 *
 * What would be done is the package manager's own dry run; what was done is rpm's database, never
 * an exit code. An update is NAME.ARCH=VERSION, where VERSION is [EPOCH:]VERSION-RELEASE. Functions
 * that take a task and return false have put the reason into it. */
#ifndef NODE_RPM_H
#define NODE_RPM_H

#include "real-backend/node/base/job.h"
#include "real-backend/node/packages/undo.h"

/* Downloads are kept apart from the tools' own caches, which anybody's installation empties. */
#define RPM_CACHE "/var/cache/caucus"
#define DNF_CACHE RPM_CACHE "/dnf"

/* ---- packages (list.c) ---- */

struct rpm_package {
    char *name, *arch, *version;
    char *key;      /* NAME.ARCH: what a run pins */
    char *id;       /* NAME.ARCH=VERSION */
    uint64_t size;  /* to download; 0 = not known */
    char *advisory; /* in a list of rpm_manager.advisories: an advisory's id, or a CVE number */
};

struct rpm_list {
    struct rpm_package *list;
    uint32_t count;
};
#define RPM_LIST CAU_AT_END(rpm_list_done) struct rpm_list

struct rpm_package *rpm_add(struct rpm_list *to, const char *name, const char *arch,
                            const char *version);
void rpm_add_copy(struct rpm_list *to, const struct rpm_package *package);
/* False if it is no id, but an option, a path or a pattern, say. */
bool rpm_add_id(struct rpm_list *to, const char *id);
/* Those lines of a text that are ids. */
void rpm_add_lines(struct rpm_list *to, const char *text);
bool rpm_has(const struct rpm_list *in, const char *id);
/* The newest version of the same package, which may have changed from or to noarch; or NULL. */
const struct rpm_package *rpm_newest(const struct rpm_list *in, const struct rpm_package *like);
void rpm_list_done(struct rpm_list *packages);

/* Which version is newer, in rpm's order: below 0, 0, above 0. */
int rpm_compare(const char *a, const char *b);

/* "2-1" of "1:2-1". */
const char *rpm_without_epoch(const char *version);

/* Is a fix of this package among `fixes` that `package` has and `installed` lacks? */
bool rpm_brings_fix(const struct rpm_package *package, const struct rpm_list *installed,
                    const struct rpm_list *fixes);

/* Returns the `advisory` of each such fix, as a malloc'd text for wire_update, or NULL. */
char *rpm_join_advisories(const struct rpm_package *package, const struct rpm_list *installed,
                          const struct rpm_list *fixes);

/* ---- what is installed (state.c) ---- */

/* Ids of packages whose scripts have not been seen to succeed: rpm itself keeps no such record. */
#define RPM_BEGUN NODE_STATE "/rpm-unfinished"

struct rpm_state {
    const char *manager; /* its name; NULL: the node's own */
    bool knows_multiversion;
    struct rpm_list installed;
    struct rpm_list kernels;      /* those that say that they are a kernel or a part of one */
    struct rpm_list multiversion; /* see rpm_find_multiversion */
    struct rpm_list unfinished;   /* those in RPM_BEGUN, and those that have a leftover */
    struct rpm_list leftovers;    /* old versions that an interrupted transaction did not remove */
};

/* Adds the packages that `rpm -q` finds. `more` may be NULL. Returns NULL or a message. */
char *rpm_query(struct rpm_list *ret, const char *arguments, const struct strv *more);
/* Adds the keys of the installed packages that own the files. */
void rpm_list_owners(struct strv *ret, const struct strv *files);

/* Adds the configuration files of all installed packages. */
void rpm_list_configuration(struct strv *ret);

/* Replaces `state`, which is all zero at first. NULL, or a sentence. */
char *rpm_state_read(struct rpm_state *state);
/* Adds the packages that the manager installs side by side to a state that has been read. */
char *rpm_find_multiversion(struct rpm_state *state);
bool rpm_is_whole(const struct rpm_state *state, const char *id);
void rpm_state_done(struct rpm_state *state);

/* By its name, or by what the installed version provides. */
bool rpm_is_kernel(const struct rpm_state *state, const char *name);
bool rpm_wants_restart(const struct rpm_state *state, const char *name);

/* Adds the values of `key` in a file of settings; without a key, all its words. */
void rpm_read_setting(struct strv *ret, const char *path, const char *key);

/* A sentence if the node must not be restarted because of unfinished packages, else NULL. */
char *rpm_unfinished(void);

/* ---- dependencies (dependencies.c) ---- */

/* rpm's list of those that are not satisfied, malloc'd; NULL: it did not answer. */
char *rpm_dependencies(void);
/* Writes down those that were not in that list `before` an installation. */
void rpm_note_broken(const char *before);
/* A sentence if one of them is still not satisfied, else NULL. */
char *rpm_broken(void);

/* ---- a request under way (task.c) ---- */

/* What a repository that cannot be read does to a scan: the argument DeadSource. */
enum rpm_dead_source { RPM_DEAD_AS_CONFIGURED, RPM_DEAD_SKIP, RPM_DEAD_FAIL };

struct rpm_task {
    const struct rpm_manager *manager;
    const struct plugin_request *request;
    struct pkg_options options;
    struct strv advisories, severities; /* the arguments; none = any */
    enum rpm_dead_source dead_source;
    bool agree_to_licenses;
    struct strv frozen;             /* names that dry runs must not change */
    struct strv unlicensed;         /* those of them whose licence nobody has agreed to */
    struct rpm_list hidden;         /* versions that dry runs must not install */
    const char *variable;           /* NAME=VALUE for the next tools, or NULL */
    struct strv dead, alive;        /* repositories, if a refresh has found a dead one */
    struct rpm_list security_fixes; /* of a scan */
    struct rpm_list old_versions;   /* see rpm_undo_find_versions */
    cau_msec limit_ms;              /* for the next tools; 0 = none */
    struct rpm_state state;
    struct cau_text output; /* of the last tool */
    char *errors;           /* likewise */
    int status;             /* likewise */
    uint32_t steps;         /* likewise: packages that it began */
    char *why, *log;        /* of the first failure, or NULL */
    int32_t error;          /* likewise */
};

void rpm_task_clear(struct rpm_task *task);

/* Runs a tool to its end, and again for as long as LockWait if it finds a lock held. */
void rpm_call(struct rpm_task *task, const struct strv *argv);

/* Keeps a malloc'd sentence as the reason; true if it is NULL. */
bool rpm_check(struct rpm_task *task, char *why);

/* The last tool has failed, and `complaint` is the part of its output that says why. False. */
bool rpm_fail(struct rpm_task *task, const char *what, const char *complaint);

/* Do the arguments select this advisory? */
bool rpm_selects(const struct rpm_task *task, const char *id, bool security, const char *severity);

/* ---- repositories (sources.c) ---- */

/* Both set `dead` and `alive`: by fetching the indexes, and as the last scan found them. */
bool rpm_refresh(struct rpm_task *task);
void rpm_recall_sources(struct rpm_task *task);

/* Reports the essential packages that no repository has; see packages/essential.h. */
bool rpm_report_essentials(struct rpm_task *task);

/* ---- libzypp's settings (zypp_conf.c) ---- */

/* Adds the paths of zypp.conf and its drop-ins. A later setting overrides an earlier one. */
void rpm_list_zypp_files(struct strv *ret);

/* ---- staged files (downloads.c) ---- */

/* Adds the paths of those that are below a directory. */
void rpm_downloads(struct strv *ret, const char *directory, const struct rpm_list *packages);

/* ---- what a package manager adds ---- */

struct rpm_plan {
    struct rpm_list changes, removed;
    struct strv replacing;   /* names of changes that obsolete another package, where it says so */
    struct rpm_list skipped; /* for their dependencies, where the tool says so */
    uint64_t download;       /* bytes */
    uint64_t growth;         /* bytes; 0 where the tool does not say */
    uint64_t shrinkage;      /* likewise, if the packages get smaller */
    bool would_download;     /* an installation would fetch what is not staged */
    bool rejected;           /* of `restore`: the solver found a conflict */
};
#define RPM_PLAN CAU_AT_END(rpm_plan_done) struct rpm_plan
void rpm_plan_done(struct rpm_plan *plan);

/* Names of what a plan removes for good: not old kernels that make way for a new one, nor
 * the live patches and modules that were built for just those. */
void rpm_plan_losses(struct strv *ret, const struct rpm_plan *plan);

/* One transaction: exactly these versions. */
struct rpm_batch {
    struct rpm_list packages;
    bool again; /* they are installed, and are to be installed once more */
};

/* The transaction of a rollback. */
struct rpm_restore {
    struct strv files;
    struct rpm_list removals;
};

struct rpm_manager {
    const char *name;
    int locked;                 /* its exit code when somebody else has its lock */
    const char *progress;       /* a pattern for the lines that say which package it is at */
    uint32_t steps_before_lock; /* how many of them it prints before it needs rpm's lock */
    const char *indexes;        /* a pattern for the repositories' repomd.xml */
    /* Fetches the repositories' indexes; sets `dead` and `alive`. */
    bool (*refresh)(struct rpm_task *task);
    /* A dry run of the batch; without one, of all updates. */
    bool (*plan)(struct rpm_task *task, const struct rpm_batch *batch, struct rpm_plan *ret);
    /* Newer versions of installed packages, whether or not the plan of `all` updates has them; and
     * patterns for the names among them that the administrator holds back. */
    bool (*newer)(struct rpm_task *task, const struct rpm_plan *all, struct rpm_list *ret,
                  struct strv *ret_held);
    /* All versions of these packages that the repositories have. */
    bool (*versions)(struct rpm_task *task, const struct strv *names, struct rpm_list *ret);
    /* The same, including those that the node's configuration excludes. */
    bool (*unfiltered_versions)(struct rpm_task *task, const struct strv *names,
                                struct rpm_list *ret);
    /* The versions that the selected advisories ask for. */
    bool (*fixes)(struct rpm_task *task, struct rpm_list *ret);
    /* The versions that pending security advisories ask for, once for each advisory and each of
     * its CVEs. With `only`, those of that id instead, even if they are installed. */
    bool (*advisories)(struct rpm_task *task, const char *only, struct rpm_list *ret);
    /* The versions that advisories ask for which also ask for a restart. */
    bool (*restart_fixes)(struct rpm_task *task, struct rpm_list *ret);
    /* Downloads, and has rpm test the transaction for space and conflicts of files. */
    bool (*stage)(struct rpm_task *task, const struct rpm_batch *batch);
    /* True also if a script failed after its package was unpacked. */
    bool (*install)(struct rpm_task *task, const struct rpm_batch *batch);
    /* Records that these are installed only because others need them. */
    void (*mark_dependencies)(struct rpm_task *task, const struct strv *keys);
    /* Adds the keys of the packages that are so marked. */
    bool (*list_dependencies)(struct rpm_task *task, struct strv *ret);
    /* Downloads those of these installed versions that a repository has. */
    bool (*download)(struct rpm_task *task, const struct rpm_list *packages, const char *directory);
    /* Runs the transaction; as a dry run if `ret` is not NULL. */
    bool (*restore)(struct rpm_task *task, const struct rpm_restore *restore, struct rpm_plan *ret);
    /* Why the node needs a restart, malloc'd, or NULL. */
    char *(*restart)(struct rpm_task *task);
};

extern const struct rpm_manager dnf_manager, zypper_manager;

/* ---- rollbacks (undo.c) ---- */

struct undo rpm_undo(struct rpm_task *task);
bool rpm_undo_prepare(struct rpm_task *task, const struct rpm_plan *plan);

/* Returns why none of the plan's changes could be undone, malloc'd; or NULL. */
char *rpm_undo_predict_all(const struct rpm_task *task, const struct rpm_plan *plan);

/* The first looks up the old versions that the repositories have. The second then returns
 * wire_update.undo_obstacle for a change, malloc'd. */
bool rpm_undo_find_versions(struct rpm_task *task, const struct rpm_plan *plan);
char *rpm_undo_predict(const struct rpm_task *task, const struct rpm_plan *plan,
                       const struct rpm_package *change);

/* What a rollback shares with install.c, which describes them. */
bool rpm_note_begun(struct rpm_task *task, const struct rpm_list *batch,
                    const struct rpm_list *open);
const char *rpm_script_failure(const char *said, const struct rpm_package *package);

/* ---- the check of space (room.c) ---- */

/* Returns a malloc'd message that names each file system that is too full for the plan, or NULL.
 * For `scan`, see struct room. */
char *rpm_room_lacks(const struct rpm_state *state, const struct rpm_plan *plan,
                     const struct plugin_request *scan);

/* ---- the distribution's release (release.c) ---- */

/* Sends the note PLUGIN_NEW_RELEASE if the plan brings another minor release or service pack. */
void rpm_report_release(const struct rpm_state *state, const struct rpm_plan *plan);

/* ---- the plug-in ---- */

#define RPM_VERBS     5
#define RPM_ARGUMENTS 16 /* the first is only for dnf, and the last only for zypper */
extern const char *const rpm_verbs[RPM_VERBS];
extern const struct plugin_argument rpm_arguments[RPM_ARGUMENTS];

void rpm_answer(const struct rpm_manager *manager, const struct plugin_request *request);

void rpm_report_facts(struct rpm_task *task);
void rpm_scan(struct rpm_task *task);
void rpm_stage(struct rpm_task *task);
void rpm_install(struct rpm_task *task);
void rpm_probe(struct rpm_task *task);

#endif
