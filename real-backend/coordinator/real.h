/* The real cluster below the seam.
 *
 * One session a node tells looks; two members are asked for the whole cluster as well, and are the
 * view's two observers. An action becomes one request to the helper on its node, or on a member
 * that answers for the cluster; its end becomes the result. Looks are joined into a view and told
 * when a fact differs from the last view. The caller's loop is libuv's, which turns only inside
 * `wait`. */
#ifndef REAL_REAL_H
#define REAL_REAL_H

#include "core/backend.h"
#include "core/cli/options.h"
#include "real-backend/coordinator/cluster.h"
#include "real-backend/coordinator/guard.h"
#include "real-backend/coordinator/kind.h"
#include "real-backend/coordinator/snapshot.h"
#include "real-backend/coordinator/texts.h"

struct real_backend;
struct mark;
struct snapshot;
struct strv;

struct real_options {
    const struct real_cluster *cluster;
    const struct cau_plan *plan;
    const struct cau_names *names; /* nodes and plug-ins by index */
    const char *const *sites;      /* by node, as far as they are known beforehand; may be NULL */
    const char *const
        *plugin_programs; /* by index: the plug-in's name on the nodes, without "(2)" */
    const struct wire_pair *const *arguments; /* by index; may be NULL */
    const uint32_t *argument_counts;
    const char *pre_script, *post_script; /* their text, or NULL */
    const char *run_dir;                  /* for real_log_output; may be NULL */
    const struct cau_options *escapes;    /* for may_stop and elects_late; may be NULL */
    char *const *gates;                   /* see core/cli/hooks.h */
    uint32_t gate_count;
    const char *restart_plugin; /* whose verb Reboot is used, or NULL */
    const char *configuration;  /* how they are confined on the nodes; NULL: not */
    bool skip_checks;           /* scans look neither at packages nor at space */
    const char *reason;         /* why this run; for whoever looks at the nodes, or NULL */
    /* What stands beside the lock from its next write on: who has it and how its run stands,
     * base64, malloc'd. May be NULL. */
    char *(*holder)(void *ctx);
    struct real_texts *texts;
    /* The files to store on the nodes at SAVE_REPORT, one call each until NULL is returned;
     * malloc'd both. NULL with a name: that file cannot be read, and the operation fails. */
    char *(*report)(void *ctx, uint32_t index, char **ret_name);
    /* A sentence that an operator should read: drift of versions, a helper that was copied, a node
     * that cannot be reached. */
    void (*say)(void *ctx, const char *sentence);
    /* Called with something that the run cannot measure, and goes on without; NULL: it is logged.
     */
    void (*at_risk)(void *ctx, const char *node, const char *message);
    /* Called with each line of a reply to a request on a node: scan, installation, restart and so
     * on; or NULL. */
    void (*on_reply)(void *ctx, const struct cau_action *action, const struct wire_said *reply);
    /* Called once a second while the seam's `wait` waits; NULL: never. For a view's clock. */
    void (*beat)(void *ctx);
    /* Called with each snapshot of the member that answers for the cluster, and again when the
     * view of it has changed; or NULL. */
    void (*looked)(void *ctx, const struct guard *guard, cau_msec seen_at);
    /* Adds to a mark what `run` has changed on its node. With `looks_back`, a run that has only
     * restarted the node stands for the last one that updated it. May block, and may be NULL. */
    void (*add_suspects)(void *ctx, struct marks *marks, struct mark *mark, struct cau_guid run,
                         bool looks_back);
    /* Adds the names of the packages that a service uses on a node or, without a service, whose
     * installation has failed there. May be NULL. */
    void (*list_used)(void *ctx, const struct snapshot *snapshot, const char *node,
                      const char *service, struct strv *ret);
    /* Sets must_keep_old and may_lack_old for the staging on a node. May be NULL. */
    void (*demand_old_packages)(void *ctx, const char *node, struct wire_packages *ret);
    const char *rolls_back;  /* the RunId that this run undoes, or NULL */
    const char *selection;   /* its Query and Exclude, as in struct marks; or NULL */
    const char *plan_digest; /* of the saved plan that it follows, or NULL */
    void *ctx;
    cau_msec (*clock)(void); /* NULL: the real one; tests move it */
};

/* Starts sessions to all nodes. Returns NULL with a sentence (malloc'd). The options' pointers must
 * live as long as the backend. */
struct real_backend *real_backend_new(const struct real_options *options, char **reterr_why);
void real_backend_free(struct real_backend *backend);
struct cau_backend *real_backend_seam(struct real_backend *backend);

/* Besides the seam, all without waiting: the state of each node, a request of the operator at this
 * machine (written to the store like anybody's; may be called from a signal handler), a file for
 * the run's folder on the nodes. */
void real_backend_tell_state(struct real_backend *backend, uint32_t node, const char *state);

/* Waits a few seconds at most until those states are stored. For the end of a run. */
void real_backend_flush_states(struct real_backend *backend);
void real_backend_ask(struct real_backend *backend, enum cau_request_kind what);
/* Makes the seam's `wait` return -ECANCELED; may be called from a signal handler. */
void real_backend_give_up(struct real_backend *backend);
/* Sends only what the nodes lack of it. */
void real_backend_save(struct real_backend *backend, const char *name, const char *text);
/* Is something waited for on which the next step of the run depends, so that courtesies had better
 * come later: a look, or a write of the lock that does not free it? */
bool real_backend_hurries(const struct real_backend *backend);

/* When the votes became what the last view says: they were otherwise at `*ret_before`, and so at
 * `*ret_after`. A loss counts from the first, a gain from the second. */
void real_backend_votes_at(const struct real_backend *backend, cau_msec *ret_before,
                           cau_msec *ret_after);

/* The snapshot behind the last view, or NULL. */
const struct snapshot *real_backend_snapshot(const struct real_backend *backend);

/* Returns what a guard needs beside that snapshot, such as the nodes' reports. */
const struct guard_rules *real_backend_rules(const struct real_backend *backend);

/* The cluster's marks, with the changes of this run. */
const struct marks *real_backend_marks(const struct real_backend *backend);

/* Does any node report degraded storage? */
bool real_backend_storage_degraded(const struct real_backend *backend);

/* How far that node's clock is ahead of ours, at least; 0 if nothing shows that it differs. */
cau_msec real_backend_clock_ahead(const struct real_backend *backend, const char *node);

/* ---- one question outside a run: blocks until it is answered or `patience_ms` are over ---- */

/* Asks the contacts of the cluster for one look at all of it, and its configuration: side by side,
 * and whoever answers first counts. They have `patience_ms`, or a minute more if one is there and
 * looks. Returns 0, or an exit code (69 unreachable) with a sentence. */
struct real_answer {
    struct snapshot snapshot;
    struct wire_look look;           /* of the member that answered; its texts live in the pool */
    char *nodelist, *quorum, *totem; /* corosync-cmapctl of these keys; "" without Pacemaker */
    char *contact;                   /* who answered: a destination */
    cau_msec ahead; /* how far its clock is ahead of ours, at least; negative: behind */
    struct cau_pool pool;
    bool suggests_patroni; /* after a failure: a contact runs that instead of Pacemaker */
};
int real_ask_cluster(const struct real_cluster *cluster, cau_msec patience_ms,
                     struct real_answer *ret, char **reterr_why);

/* The same for a command's first contact. It also detects the kind of cluster if that was not
 * given, and learns the addresses. */
int real_discover_cluster(struct real_cluster *cluster, cau_msec patience_ms,
                          struct real_answer *ret, char **reterr_why);

/* Records which cluster of Patroni has answered, and the address of each node that ssh cannot find
 * by its name. */
void real_cluster_learn(struct real_cluster *cluster, const struct real_answer *answer);
void real_answer_done(struct real_answer *answer);

/* `ahead` of a look that was asked for and heard at these moments of our clock. A slow one is old
 * when it is heard, which says nothing of clocks. */
static inline cau_msec real_clock_ahead(const struct wire_look *look, cau_msec asked,
                                        cau_msec heard)
{
    cau_msec least = look->at + look->age_ms - heard, most = look->at - asked;
    return least > 0 ? least : cau_msec_min(most, 0);
}

/* Sends one request to one destination and gives every line of its answer to `each`, the END last.
 * Returns 0 when the END came, else an exit code with a sentence. */
int real_ask(const struct real_cluster *cluster, const char *destination,
             struct wire_request *request, cau_msec patience_ms,
             void (*each)(void *ctx, const struct wire_said *said), void *ctx, char **reterr_why);

#endif
