/* A run on its way: what a fresh one, a resumed one and a recovery have in common. Private to this
 * folder. */
#ifndef RUN_DRIVE_H
#define RUN_DRIVE_H

#include "core/cli/screen.h"
#include "core/driver/journal.h"
#include "real-backend/run/check/preflight.h"
#include "real-backend/run/command.h"
#include "real-backend/run/downtime/downtime.h"
#include "real-backend/run/ends.h"
#include "real-backend/run/left_out.h"
#include "real-backend/run/live.h"
#include "real-backend/run/marks/marks.h"
#include "real-backend/run/waiting.h"
#include "scenarios/format/plan.h"

/* Stands between the driver and the real backend: what is due after a turn is done before the next
 * event is waited for. */
struct run_seam {
    struct cau_backend base;
    struct run *run;
};

/* The last line of votes.csv. */
struct run_votes {
    cau_msec at; /* UTC */
    uint32_t expected, total, needed, out;
    bool quorate, known;
};

struct run {
    struct run_request *request;
    struct auto_rollback *after; /* this is the rollback after an update of this process; or NULL */
    struct real_cluster cluster;
    struct scenario *scenario;
    struct scenario_plan made;         /* of a fresh run */
    struct cau_journal_reader *reader; /* of a resumed one: holds its plan and names */
    char *journal;                     /* the text below it */
    size_t journal_size;
    struct cau_plan plan;
    struct cau_names names;
    struct strv service_names; /* behind `names`, once a service has been added during the run */
    uint32_t seen_node_count;  /* in the latest snapshot */
    struct real_texts *texts;
    char *pre_script, *post_script;
    const char **sites; /* by node; the names are the scenario's */
    /* for the backend, by plug-in */
    const char *programs[CAU_PLUGINS_MAX];
    struct wire_pair *arguments[CAU_PLUGINS_MAX];
    uint32_t argument_counts[CAU_PLUGINS_MAX];
    struct cau_table selected;  /* see audit/selection.h */
    char *selection;            /* rollback_selection(), or NULL */
    char *foreseen;             /* the scenario behind the forecast, or NULL */
    char *forecast;             /* what the run will be like, as JSON; or NULL */
    char *forecast_text;        /* the same in a dozen lines */
    struct run_courses courses; /* of the simulated runs behind it */
    struct cJSON *offers;       /* as in struct run_captured, before the run; or NULL */
    bool has_other_work;        /* see account/question.h */
    struct run_live live;       /* its path is NULL unless it is open */
    char *report;               /* the text of report.json as it was last folded, or NULL */
    struct cJSON *past;         /* see account/past.h; or NULL */
    struct cJSON *own_options;  /* see continuation/stored_options.h; until `past` takes them */
    char *earlier_approval;     /* the digest of the approved updates of a run that it continues */
    uint32_t selection_digest;  /* for the plan */
    struct real_backend *backend;
    struct notices *notices; /* or NULL */
    struct run_seam seam;
    struct cau_driver driver;
    struct cau_sink_file records_out; /* stdout, with --format json */
    uint8_t *states;                  /* by node: enum cau_node_state as told last */
    bool *out;            /* by node: suspended by us or not there, as the last view of it said */
    cau_msec *gone_since; /* by node: not in the membership since then; 0 = it is there */
    struct preflight preflight;
    struct run_votes votes;
    struct run_waiting waiting;
    struct run_downtime downtime;
    struct run_left_out left_out;
    struct stored_run fetched;
    bool *states_due;        /* by node: the cluster does not know it yet */
    cau_msec other_heard_at; /* the coordinator that had the lock at first; 0 = nobody had it */
    bool other_is_dead;      /* ... as far as liveness.h can tell */
    uint64_t first_epoch;    /* of this process: the nodes keep its journal under that number */
    bool has_approved_list;  /* and not only its digest */
    bool has_added_node;     /* the cluster has gained one that the run does not update */
    bool continues;          /* a run that another coordinator began */
    bool updates_due;        /* lines of updates.ndjson are not on the disk */
    bool report_due;         /* a node or the run has a result */
    bool records_due;        /* the nodes do not have the latest records */
    bool earlier_due;  /* the run of another coordinator was taken over: its records are wanted */
    bool pins_missing; /* a predecessor installed updates, and no node has its pins */
    bool ended;        /* the run's own result is there */
    bool disk_full;    /* the run was asked to stop for that */
    bool progress;     /* lines are told */
    bool view;         /* it is shown on request->terminal */
    bool step_said;    /* that it is paused after a node */

    struct cJSON *database_notes; /* {NODE: [MESSAGE]} once the run has ended; or NULL */

    bool starter_uploaded; /* see audit/starter.h */
    struct cau_screen screen;
    cau_msec shown_at;
    int signals_seen;
};

struct cau_status_run run_status(const struct run *run);

/* Reads a file of the run directory. Returns malloc'd text, or NULL after a message. */
char *run_read(const struct run *run, const char *name, size_t *ret_size);

/* Each returns 0, or an exit code after a sentence. */

/* Calls the phases, which end with NULL, until one fails. */
typedef int run_phase(struct run *run);
int run_phases(struct run *run, run_phase *const *phases);

/* Looks at the cluster and makes scenario, plan and names of what it sees; says warnings. */
int run_plan(struct run *run);

/* The arguments of a plug-in that has some, as nodes are told them: malloc'd, they borrow the
 * texts.
 */
struct wire_pair *run_arguments(const struct cau_options *options, uint32_t plugin,
                                uint32_t *ret_count);

/* They become the policy of the scenario. */
void run_set_options(const struct cau_options *options, const struct snapshot *snapshot,
                     struct scenario *scenario);

/* The scenario of a run with these options on this cluster; NULL with a message. `told` is what the
 * nodes have reported, or NULL. */
struct run_told;
struct scenario *run_scenario(const struct real_answer *answer, const struct run_told *told,
                              const struct cau_options *options, char **reterr_why);

/* Reads the scripts, makes the tables for the backend. The scenario and the plan are there. */
int run_prepare(struct run *run);

/* Prints what the nodes offer, as `caucus scan` does. The run has been prepared. */
void run_preview(struct run *run);

/* Sessions to the nodes, and the driver's outer parts; the live directory is there. */
int run_connect(struct run *run);

/* The rest: from the first event, START or TAKEOVER, to the end, report and summary included.
 * Returns the run's exit code. */
int run_drive(struct run *run, enum cau_event_kind first);

void run_done(struct run *run);

/* Restores the default handling of signals, before another run. Returns false if one has asked this
 * process to stop. */
bool run_release_signals(void);

/* drive.c's parts, told apart by what they are about. */

/* Report, summary and pictures. Returns the run's exit code. */
int run_finish(struct run *run);

/* Sets `database_notes`: account/databases.c. */
void run_check_databases(struct run *run);

/* Decides what is shown of the run. run_view_close and cau_screen_done are due. */
void run_view_open(struct run *run);

/* Draws the view, if there is one, unless it was drawn just now and this is not its last state. */
void run_view_show(struct run *run, bool last);

/* It stays on the terminal as it is. */
void run_view_close(struct run *run);

/* What stands beside the lock, for `caucus status`: see holder.h. `ctx` is the run. */
char *run_tell_holder(void *ctx);

/* Writes down the votes of a view, when they changed. */
void run_note_votes(struct run *run, const struct cau_view *view);

/* After a recovery: what it left, for a person to put right. */
void run_tell_leftovers(const struct run *run);

/* With --step: says that the run is paused after a node, and asks on a terminal. Once the run is
 * over nobody's answer counts. */
void run_step(struct run *run, const struct cau_status_run *status);
void run_step_done(void);

/* Fetches the records of predecessors from the cluster's nodes into earlier.ndjson, and adopts
 * their pins; says what is missing. */
void run_fetch_earlier(struct run *run);

/* Warns once if this coordinator has pinned versions without knowing its predecessor's. */
void run_warn_of_pins(struct run *run);

/* A run that another process of this host left: continuation/resume.c. Returns the run's exit code.
 */
int run_resume(struct run *run);

/* With several nodes out at once: which of them may not be, told and put into the plan. */
void run_keep_apart(struct run *run, const struct real_answer *answer);

/* What an operator should know before. `told`: by the nodes themselves, or NULL. */
void run_warn(const struct run *run, const struct real_answer *answer, const struct run_told *told);

#endif
