/* The parts of the plug-in apt: what apt and dpkg print, as lists, and the tools as calls.
 *
 * The plug-in decides nothing that apt knows better. What would be done is apt's own simulation;
 * what was done is dpkg's database, never an exit code (apt-get knows one, 100). An update is
 * NAME=VERSION, and NAME has the architecture (NAME:ARCH) only when it is not the machine's. */
#ifndef NODE_APT_H
#define NODE_APT_H

#include "real-backend/node/base/job.h"
#include "real-backend/node/packages/packages.h"

/* ---- what apt and dpkg print (parse.c) ---- */

/* A package that dpkg knows. */
struct apt_package {
    char *name, *version, *arch, *summary;
    char *source, *source_version;
    char *full;         /* as dpkg tells it from that of another architecture: "libc6:amd64" */
    char *want;         /* "install", "hold", "deinstall", ... */
    char *status;       /* "installed", "half-configured", ... */
    char *flags;        /* "ok", "reinstreq" */
    uint64_t installed; /* bytes, as the package says */
};
/* A line Inst of a simulation. */
struct apt_change {
    char *name, *old, *version; /* old: "" = new on this machine */
    char *origins;              /* "Debian-Security:12/stable-security, ..." */
    uint64_t size;              /* to download */
    uint64_t installed;         /* bytes, as the package says; see apt_parse_show */
};
struct apt_state {
    struct apt_package *list; /* by name */
    uint32_t count;
};
struct apt_changes {
    struct apt_change *list; /* in apt's order */
    uint32_t count;
    struct strv removed; /* Remv, or Purg */
    struct strv kept;    /* "have been kept back" */
};

/* Output of dpkg-query with APT_QUERY_FORMAT; `native` is dpkg's architecture. */
#define APT_QUERY_FORMAT                                                                           \
    ("${binary:Package}\\t${Architecture}\\t${Version}\\t${db:Status-Want}\\t"                     \
     "${db:Status-Status}\\t${db:Status-Eflag}\\t${Installed-Size}\\t${source:Package}\\t"         \
     "${source:Version}\\t${binary:Summary}\\n")
void apt_parse_state(struct apt_state *ret, const char *output, const char *native);
const struct apt_package *apt_state_find(const struct apt_state *state, const char *name);
/* Is some version installed, at least in part? False for NULL. */
bool apt_is_present(const struct apt_package *package);
/* Is exactly this version there, whole? */
bool apt_state_has(const struct apt_state *state, const char *name, const char *version);
void apt_state_done(struct apt_state *state);

/* Output of apt-get -q -s. */
void apt_parse_simulation(struct apt_changes *ret, const char *output);
void apt_changes_list_names(const struct apt_changes *changes, struct strv *ret);
void apt_changes_done(struct apt_changes *changes);

/* Output of apt-get --print-uris: sets the sizes of `changes` (may be NULL), and adds to `ret` each
 * file that is not on this machine, as NAME=VERSION. True: some are never downloaded, but read
 * where they lie (file:, and a disc in the drive, cdrom:). */
bool apt_parse_uris(const char *output, struct apt_changes *changes, struct strv *ret);

/* Output of apt-cache show: sets what `changes` take once they are unpacked. */
void apt_parse_show(const char *output, struct apt_changes *changes);

/* Do these origins belong to security updates: Debian's label, or an archive called *-security? */
bool apt_origin_is_security(const char *origins);

/* Is it a package with a kernel image, not one that only depends on the newest? */
bool apt_is_kernel(const char *name);

/* Is the package one whose change usually wants a restart? */
bool apt_name_wants_restart(const char *name);

/* "NAME=VERSION" taken apart, malloc'd both; false when it is none that apt would take as such
 * (an option, a path, a name to be removed). */
bool apt_id_scan(const char *id, char **ret_name, char **ret_version);

/* ---- what they say when something is wrong (words.c) ---- */

/* The first sentence of apt's about an error ("E: ..."), malloc'd; NULL when there is none. */
char *apt_parse_error(const char *errors);

/* Which dependencies apt could not fulfil, malloc'd ("a : Depends: b (>= 2) but 1 is to be
 * installed"); NULL when that is not what it says. */
char *apt_parse_unmet(const char *output);

/* What failed in an installation, from standard error (and dpkg's own words on standard output). */
struct apt_failure {
    char *name, *reason; /* "installed x package post-installation script ... exit status 1" */
    char *log;           /* the last lines that were printed before, or "" */
    int32_t error;       /* exit status in the reason, or 0 */
};
struct apt_failures {
    struct apt_failure *list;
    uint32_t count;
};
void apt_parse_failures(struct apt_failures *ret, const char *errors);
/* The last one of this package. */
struct apt_failure *apt_failure_find(const struct apt_failures *failures, const char *name);
/* One line for the report, malloc'd: what a script said when it failed, and what dpkg says. */
char *apt_failure_cause(const struct apt_failure *failure);
void apt_failures_done(struct apt_failures *failures);

/* What needrestart -b tells: the reason for a restart, malloc'd, or NULL when there is none. */
char *apt_parse_needrestart(const char *output);
/* The same, of services only. */
char *apt_parse_stale_services(const char *output);

/* ---- the tools (tools.c) ---- */

/* How an upgrade to the next release differs. Its functions return NULL, or a sentence. */
struct apt_release {
    const char *options; /* of apt, separated by blanks: where its sources are */
    char *(*arrives)(const struct plugin_request *request,
                     const struct apt_changes *all);       /* of a scan */
    char *(*check)(const struct apt_changes *changes);     /* of each simulation */
    char *(*commit)(const struct plugin_request *request); /* just before apt installs */
};

struct apt_options {
    const struct apt_release *release; /* or NULL */
    struct pkg_options common;
    struct strv frozen; /* what simulations must not change: NAME=VERSION, or NAME- if absent */
    struct strv preferences; /* records that simulations put before the node's; see policy.h */
    bool conffiles_new, remove_old_kernels;
    bool fix_broken; /* apt may complete what an interrupted installation has left */
};

/* argv of apt-get with what every call has. */
void apt_get(struct strv *argv, const struct apt_options *options);
/* Runs it; `ret` gets status, output and errors, even if it cannot be started. `line`
 * (may be NULL) gets standard output instead of `output`. If it fails while another process holds
 * a lock of apt or dpkg, waits up to LockWait and runs it again. */
void apt_call(struct node_tool *ret, const struct strv *argv, const struct apt_options *options,
              void (*line)(void *ctx, const char *line, size_t size), void *ctx);

/* The simulation of `verb` (dist-upgrade, install) with `words`; NULL, or a sentence. `exact`: what
 * is merely recommended is left out, since those that were wanted are among the words. */
char *apt_simulate(struct apt_changes *ret, const struct apt_options *options, const char *verb,
                   const struct strv *words, bool exact);
/* Adds each NAME=VERSION as an argument of apt-get. A + at the end of a version becomes a pattern,
 * because some versions of apt would read it as "install". */
void apt_add_ids(struct strv *argv, const struct strv *ids);
/* Files that would have to be downloaded, NAME=VERSION; sets sizes. `*ret_in_place`: see
 * apt_parse_uris. NULL, or a sentence. */
char *apt_missing(struct strv *ret, bool *ret_in_place, struct apt_changes *changes,
                  const struct apt_options *options, const struct strv *ids);
/* All that dpkg knows. NULL, or a sentence. */
char *apt_state_read(struct apt_state *ret);
/* Runs apt-cache with `arguments` (or NULL). Always sets `*ret_output`, malloc'd. Returns NULL or
 * an error message. */
char *apt_cache_query(char **ret_output, const struct apt_options *options, const char *verb,
                      const struct strv *arguments);
/* Finds out whether the node's configuration refuses phased updates. Returns NULL or a message. */
char *apt_read_phasing(bool *ret_refuses);
bool apt_older(const char *version, const char *than);
/* Sets what `changes` take once they are unpacked, as far as apt knows. */
void apt_read_sizes(struct apt_changes *changes, const struct apt_options *options);
/* Has dpkg been interrupted, so that it wants to be repaired before anything else? */
bool apt_interrupted(const struct apt_state *state);

/* Tells and names what a failed call was about: "apt-get update: E ...". malloc'd. */
char *apt_sentence(const char *what, const struct node_tool *run);

/* ---- the check of space (room.c) ---- */

/* Do the changes fit where they are written, and what has to be finished (`repairs`: names)? NULL,
 * or a sentence with each file system that is too full. `freed` bytes are first deleted in /boot.
 * For `scan`, see struct room. */
char *apt_room_lacks(const struct apt_state *state, const struct apt_changes *changes,
                     const struct strv *repairs, uint64_t freed, const struct plugin_request *scan);

/* Returns whether /boot is too small to install and to repair the packages with these names, even
 * after `freed` bytes have been deleted there. */
bool apt_boot_is_short(const struct apt_state *state, const struct strv *installs,
                       const struct strv *repairs, uint64_t freed);

/* ---- restarts (restart.c) ---- */

/* By its name, or because the version that is here asked for one when it was installed. */
bool apt_wants_restart(const char *name);
/* Adds the names of the installed packages that own the files. */
void apt_list_owners(struct strv *ret, const struct strv *files);

/* Why everything just installed needs a restart, going by what runs; malloc'd, or NULL. */
char *apt_needrestart(const struct apt_options *options);

/* Returns why packages that were installed earlier still need a restart, malloc'd, or NULL. */
char *apt_pending_restart(const struct apt_options *options);

/* Write and remove APT_BEGUN. It also records whether a release upgrade is unfinished. */
void apt_mark_begun(const struct apt_options *options);
void apt_mark_finished(void);
bool apt_release_begun(const struct apt_options *options);

/* For a scan that has found nothing, and the request that follows: see packages/restart.h. */
void apt_offer_restart(const struct plugin_request *request, const struct apt_options *options);
void apt_answer_restart(const struct plugin_request *request, const struct apt_options *options);

/* ---- the verbs ---- */

#define APT_CONFFILES                                                                              \
    "keep, or new: for a configuration file that was changed here and in the package"
#define APT_LOCK_WAIT "how long to wait while another program uses apt or dpkg"

#define APT_ARCHIVES "/var/cache/apt/archives"
#define APT_INDEXES  "/var/lib/apt/lists/*Release"

/* Fetches the repositories' indexes. Returns NULL or a message. */
char *apt_refresh(const struct apt_options *options);

/* Reads the arguments, and calls one of the others. */
void apt_answer(const struct plugin_request *request, const struct apt_release *release);
void apt_report_facts(const struct plugin_request *request, const struct apt_options *options);
void apt_scan(const struct plugin_request *request, const struct apt_options *options);
void apt_stage(const struct plugin_request *request, const struct apt_options *options);
void apt_install(const struct plugin_request *request, const struct apt_options *options);
void apt_probe(const struct plugin_request *request);

#endif
