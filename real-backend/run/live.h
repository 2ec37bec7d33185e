/* The run directory of a run that is under way: valid at each moment, the same files as a simulated
 * run's.
 *
 * It appears after the preflight, complete or not at all; then journal, trace, records and updates
 * grow line by line, synced by each turn, as does services.ndjson with each snapshot, and
 * report.json is replaced whole (rename) whenever a node or the run gets its result. A lock on the
 * journal keeps a second process out. Beside what a simulated run has: updates.ndjson (the texts of
 * updates: a journal knows ids), earlier.ndjson (the records of predecessors elsewhere, after a
 * take-over), the two scripts' texts. */
#ifndef RUN_LIVE_H
#define RUN_LIVE_H

#include "core/driver/report/findings.h"
#include "core/driver/turn.h"
#include "core/util/trust.h"
#include "real-backend/coordinator/texts.h"
#include "real-backend/run/manifest.h"
#include "scenarios/format/scenario.h"

struct run_setting;

struct run_live {
    char *path;
    char *link; /* to it, among the runs of this host; NULL: it lies there itself */
    struct cau_sink_file journal, trace, records, services;
    FILE *votes;   /* votes.csv */
    FILE *updates; /* updates.ndjson: the lines of real_texts */
    bool reserved; /* see run_live_reserve */
    int lock;      /* descriptor of the journal, locked */
    struct run_manifest manifest;
};

/* What a new one is about. */
struct run_live_new {
    const char *path;
    const char *spelled;
    const char *credential; /* or NULL */
    const struct scenario *scenario;
    const struct cau_plan *plan;
    const char *pre_script, *post_script; /* their texts, or NULL */
    int argc;                             /* as typed, argv[0] is the command */
    char **argv;
    const struct run_setting *settings; /* the options in argv; their texts point into it */
    size_t setting_count;
    const char *listed; /* where the runs of this host are looked for: a link there; or NULL */
    enum cluster_kind kind;
};

/* Names of files that others here read. */
#define RUN_LIVE_PRE      "pre-update-script"
#define RUN_LIVE_POST     "post-update-script"
#define RUN_LIVE_EARLIER  "earlier.ndjson"
#define RUN_LIVE_FORECAST "forecast.json"
#define RUN_LIVE_EXPECTED "expected.json"
#define RUN_LIVE_PRIVATE  "private.json" /* scenario.json with its secrets, until the run ends */
#define RUN_LIVE_WENT     "forecast.txt"

/* ---- runs.c: the runs of this host ---- */

/* Where runs go when nobody says where: $CAUCUS_RUNS, or else /var/lib/caucus/runs for root,
 * $XDG_STATE_HOME/caucus/runs for others; malloc'd, made as needed. */
char *run_live_home(void);

/* A run is resumed only from where nobody else can change it: what lies there says which programs
 * are started, here and on the nodes. Returns 0 with the path without links (malloc'd), or -errno
 * with a sentence; -EPERM: others could change it. */
int run_live_check(const char *path, enum cau_trust whom, char **ret_path, char **reterr_why);

/* Says so when a run of root's begins where caucus-resume.service will not go on with it. */
void run_live_warn(const char *path);

/* The newest directory in `home` whose run has not ended, malloc'd; NULL: none. `cluster` is the
 * cluster's name, or CLUSTER as that run was told it, or NULL: any. `reterr_why`: why one was not
 * looked at, or NULL. */
char *run_live_unfinished(const char *home, const char *cluster, char **reterr_why);

/* ---- live.c ---- */

/* A fresh one. Returns 0, or an exit code with a sentence. */
int run_live_create(struct run_live *ret, const struct run_live_new *what, char **reterr_why);

/* An old one, to go on with: torn last lines are cut off first. Returns 0, or an exit code with a
 * sentence: 65 it is none, 4 its run has ended, 75 another process goes on with it. */
int run_live_open(struct run_live *ret, const char *path, char **reterr_why);

/* The text of one of its files, malloc'd, as it is on the disk; NULL with a sentence.
 * `ret_size` may be NULL. */
char *run_live_read(const struct run_live *live, const char *name, size_t *ret_size,
                    char **reterr_why);
/* The same for a file that may be missing: NULL, without a message. */
char *run_live_text(const struct run_live *live, const char *name);
/* Replaces a file whole. Returns 0 or -errno with a sentence. */
int run_live_write(const struct run_live *live, const char *name, const char *data, size_t size,
                   char **reterr_why);
int run_live_put(const struct run_live *live, const char *name, const char *text,
                 char **reterr_why);

/* Folds the records so far (with those of predecessors elsewhere, earlier.ndjson, before them) into
 * report.json. Returns 0, or an exit code with a sentence. `findings` may be NULL. `*ret_report`
 * is malloc'd, even if only the file could not be written, or NULL. */
int run_live_report(struct run_live *live, const struct cau_findings *findings,
                    const struct cJSON *context, char **ret_report, char **reterr_why);

/* Allocates disk space beyond the end of each file that grows, `size` bytes for the journal, so
 * that the run can return its nodes to service when the disk is full. Returns false if it is full.
 */
bool run_live_reserve(struct run_live *live, off_t size);

/* Frees that space. */
void run_live_release(struct run_live *live);

/* Returns the directory of the coordinator with that OrchestratorGuid, malloc'd; NULL unless it is
 * among the runs of this host, and nobody else could have changed it. */
char *run_live_find(const char *coordinator);

/* Returns whether a process is executing the run in that directory. */
bool run_live_is_in_use(const char *path);

/* Notes in the manifest that the run has come to its end. */
int run_live_end(struct run_live *live, int exit_code, char **reterr_why);

void run_live_close(struct run_live *live);

/* Removes the directory of a run that came to nothing, and closes it. */
void run_live_remove(struct run_live *live);

/* Is something there, and be it an empty file? A run never replaces what is there: it may be the
 * journal of one that was cut short. */
bool run_live_is_there(const char *path);
#define RUN_LIVE_IS_THERE                                                                          \
    "--out: %s already exists; choose another name, or continue the run in it with --resume=%s"

#endif
