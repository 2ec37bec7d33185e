/* The commands of a real run, and what their command lines have in common. Private to this folder.
 *
 * One table gives a command its flags, the option table (core/cli/options.h) its options; a profile
 * comes first, the command line over it. */
#ifndef RUN_COMMAND_H
#define RUN_COMMAND_H

#include "core/cli/options.h"
#include "core/cli/terminal.h"
#include "core/util/clock.h"
#include "core/util/strv.h"
#include "real-backend/coordinator/real.h"

enum run_which {
    RUN_RUN = 1u << 0,
    RUN_SCAN = 1u << 1,
    RUN_STATUS = 1u << 2,
    RUN_ASK = 1u << 3, /* stop, pause */
    RUN_RECOVER = 1u << 4,
    RUN_LOCK = 1u << 5,
    RUN_PLUGIN = 1u << 6,
    RUN_CHECK = 1u << 7,
    RUN_ROLE = 1u << 8,
    RUN_REMOVE = 1u << 9,
    RUN_ANY = 1023u,
};

struct run_request;

struct run_command {
    const char *name;
    uint16_t which;
    uint8_t words; /* before CLUSTER: of `lock` and `plugin` one */
    int (*run)(struct run_request *request);
    const char *usage; /* as in struct cau_command */
    const char *what;
    const char *exit_codes; /* NULL: those of a run */
};

/* One option as the command line has it. */
struct run_setting {
    const struct cau_option *option;
    const char *text;
};

#define RUN_SETTINGS_MAX 256
#define RUN_SCHEDULE_MAX 32

/* How long an answer of the cluster is waited for: on a slow machine ssh alone may take half of it.
 */
#define RUN_ASK_MS 60000

/* The plan that a run follows: see saved_plan/saved_plan.h. */
struct saved_plan {
    const char *dir, *digest; /* --plan and --digest, or NULL */
    char *profile, *updates;  /* paths in that directory */
    struct cJSON *json;       /* NULL: none, or missing */
    char *key;                /* of its digests, or NULL */
    struct cJSON *left_out;   /* missing versions that the run's records do not have yet */
    char *missing;            /* the digest of the run's plan, if no node has a copy */
    char *stopped_for;        /* the difference for which the run was asked to stop, or NULL */
    char *incomplete;         /* why planned updates may be missing at the end, or NULL */
    bool nodes_changed;       /* since the plan was made, which `caucus continue` accepts */
    bool has_run_options;     /* the options are known to be those of the unfinished run */
    struct strv installed_on; /* nodes with an installation result, which may not be stored yet */
    bool postponed;           /* versions and requirements are still to be checked */
    bool versions_checked;    /* by that check, which may not have reached the requirements */
    bool uploaded, verified_at_lock;
};

struct run_request {
    const struct run_command *command;
    const char *cluster;     /* CLUSTER, or NULL */
    struct strv clusters;    /* of `status`: every CLUSTER */
    uint32_t jobs;           /* of `status`: --jobs, or 0 */
    bool for_table;          /* of `status`: see fleet/fleet.h */
    bool has_list, versions; /* of `status`: --list and --versions */
    const char *word;        /* of `lock` and `plugin`: what to do */
    const char *operand;     /* of `plugin` and `rollback`: what follows CLUSTER, or NULL */
    const char *profile, *out, *resume_dir;
    struct saved_plan plan;
    const char *corosync; /* `check` of a saved configuration: --corosync-conf, or NULL */
    bool send_notice;     /* `check`: a real one to each receiver */
    bool for_plan;        /* `check`: the findings go into the files of a plan */
    char *skip;           /* `check`, `run`: rules, apart by commas; or NULL */
    cau_msec wait_ms;     /* `lock take`, `status`: for somebody else's lock */
    bool details;
    bool delete_history, delete_old_packages; /* `remove` */
    const char *backend;                      /* NULL: not given */
    bool json, progress, quiet, resume, take_over, when_expired, if_any, no_forecast;
    const char *approved;       /* see history/approved.h; or NULL */
    struct cau_options options; /* defaults, profile, command line */
    struct run_setting settings[RUN_SETTINGS_MAX];
    size_t setting_count;
    char *schedule[RUN_SCHEDULE_MAX]; /* of `role` */
    uint32_t rule_count;
    const char *as_role;  /* the node on which the self-updating role has started us, or NULL */
    bool no_wait;         /* for a window */
    bool same_options;    /* the flag, which `continue` implies */
    bool waiting_first;   /* `continue --waiting` */
    bool ends_pause;      /* see run_end_pause */
    bool selects_undo;    /* the plug-in's arguments were typed for a rollback */
    struct cJSON *stored; /* the record of stored_options.h that applies, or NULL */
    cau_msec dead_stamp;  /* of the lock whose coordinator `continue` has found dead, or 0 */
    int argc;
    char **argv;                   /* argv[0] is the command */
    char **rest;                   /* what stands after "--", NULL-ended; or NULL */
    struct cau_terminal *terminal; /* with a view, which is taken away before anything is said */
};

/* Reads the command line and the profile, and runs the command. Returns the exit code. */
int run_command_main(const struct run_command *command, int argc, char **argv);

/* Returns whether the option of that name is on the command line. */
bool run_request_has_setting(const struct run_request *request, const char *name);

/* Returns whether the user may be asked, or has answered in advance. */
bool run_can_confirm(const struct run_request *request);

/* Asks the question and reads the answer, unless the options answer it. Returns 0 for yes, or an
 * exit code after a message. */
int run_confirm(const struct run_request *request, const char *question);

/* Locals that are released at the end of their block. Initialize them with {0}. */
#define RUN_CLUSTER CAU_AT_END(real_cluster_done) struct real_cluster
#define RUN_ANSWER  CAU_AT_END(real_answer_done) struct real_answer
#define RUN_REPLY   CAU_AT_END(run_reply_clear) struct run_reply

/* Reaches the cluster and looks at it once. Returns 0 (both to be ended by the caller), or an exit
 * code after a sentence. */
int run_reach(const struct run_request *request, struct real_cluster *ret_cluster,
              struct real_answer *ret_answer);

/* Applies --cluster-name, and gives the nodes and plug-ins in the options the names that they have
 * in this cluster. Returns 0, or an exit code after a message. */
int run_check_name(const struct run_request *request, const struct real_answer *answer);

/* Replaces `answer` with a new snapshot, or leaves it as it is if no node replies. run_refresh then
 * prints why and returns an exit code; run_try_refresh only returns false. */
int run_refresh(const struct run_request *request, const struct real_cluster *cluster,
                struct real_answer *answer);
bool run_try_refresh(const struct real_cluster *cluster, struct real_answer *answer);

/* The result of a request to a node. */
struct run_reply {
    char *text; /* malloc'd */
    uint8_t code;
};
void run_reply_clear(struct run_reply *reply);

/* Sends a request to one node. Returns 0, or an exit code after a message if there was no reply.
 * With `request` NULL it prints nothing. */
int run_send(const struct run_request *request, const struct real_cluster *cluster,
             const char *destination, struct wire_request question, struct run_reply *ret);

/* Says a sentence in the command's name, as cau_say and cau_say_why do. */
void run_say(const struct run_request *request, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
int run_say_why(const struct run_request *request, char *why, int code);
/* The first of their messages that were neither notes nor warnings: what explains a refusal. */
extern struct cau_text run_errors;

/* "USER@HOST", for whoever reads who it was; malloc'd. */
char *run_who(void);

static inline cau_msec run_now(void)
{
    return clock_wall_ms();
}

/* 128 random bits in the form of a random UUID (version 4), so never all zero. Returns 0, or an
 * exit code after a message. */
int run_draw_guid(const struct run_request *request, struct cau_guid *ret);

/* Would the cluster keep quorum without this node? */
bool run_can_be_missed(const struct snapshot *snapshot, const struct snapshot_node *node);

int run_cmd_run(struct run_request *request);
/* `run --suspend-node`, `run --resume-node`: no run at all. */
int run_cmd_leave_out(struct run_request *request);
int run_cmd_check(struct run_request *request);
int run_cmd_scan(struct run_request *request);
int run_cmd_status(struct run_request *request);
int run_cmd_ask(struct run_request *request);
int run_cmd_continue(struct run_request *request);

/* Leaves a request for the run's coordinator. Returns 0, or an exit code after a message. */
int run_send_request(const struct run_request *request, const struct real_cluster *cluster,
                     const struct real_answer *answer, enum cau_request_kind kind);
#define RUN_REQUEST_MS 10000 /* within which a coordinator accepts it */
#define RUN_POLL_MS    300

int run_cmd_plugin(struct run_request *request);
int run_cmd_lock(struct run_request *request);
int run_cmd_role(struct run_request *request);
int run_cmd_remove(struct run_request *request);

#endif
