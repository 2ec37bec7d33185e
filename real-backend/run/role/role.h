/* The self-updating role: a Pacemaker resource that holds a schedule and the options of its runs.
 *
 *     command.c  what an administrator types     stored.c  the role in the cluster's configuration
 *     agent.sh   what Pacemaker calls            watch.c   what the agent keeps running */
#ifndef RUN_ROLE_H
#define RUN_ROLE_H

#include "real-backend/node/cluster/role.h"
#include "real-backend/run/command.h"

/* Its meta attributes, of which a change does not restart it. Times are seconds since 1970. */
#define ROLE_SCHEDULE "caucus-schedule" /* rules, apart by semicolons */
#define ROLE_OPTIONS  "caucus-options"  /* a profile, base64 */
#define ROLE_SINCE    "caucus-since"    /* earlier moments of the schedule are over and done with */
#define ROLE_DUE      "caucus-due"      /* of the run that has not ended yet; 0: there is none */
#define ROLE_BEGUN    "caucus-begun"    /* the same, from just before that run claims the lock */
#define ROLE_LAST     "caucus-last"     /* "TIME EXIT-CODE [BASE64-CAUSE]" of the last one */
#define ROLE_TARGET   "target-role"

#define ROLE_ELSEWHERE (-1) /* in place of an exit code: the role has not seen the end */

/* Who is asked about it. */
struct role_place {
    const struct run_request *request;
    const struct real_cluster *cluster;
    const char *contact;
};

struct role {
    bool there, enabled, begun;
    char *schedule[RUN_SCHEDULE_MAX];
    uint32_t rule_count;
    char *profile;
    cau_msec since, due, last;
    int last_code;
    char *last_cause; /* why that run could not start, or NULL */
};

/* Each returns 0, or an exit code after a sentence. */

/* role_done is due in any case. */
int role_read(struct role *ret, const struct role_place *place);
void role_done(struct role *role);
/* One of the actions of node/cluster/role.h. */
int role_ask(const struct role_place *place, struct wire_request request);
/* `pairs` end with one that has no name. */
int role_write(const struct role_place *place, const char *action, const struct wire_pair *pairs);
/* Notes that the run which is due has begun, so that it is never begun again. */
int role_mark_begun(const struct role *role, const struct role_place *place);
/* Notes that it has ended, with this exit code. `cause` is "" unless it could not start. */
int role_mark_ended(const struct role_place *place, int code, const char *cause);
/* Sets in `options` what the role says. Prints nothing if `place` is NULL. */
int role_options(const struct role *role, const struct role_place *place,
                 struct cau_options *options);
/* Returns why the role's last run could not start, malloc'd; NULL if a run has ended since. */
char *role_find_refusal(const struct snapshot *snapshot, const struct cJSON *newest_result);

/* Disables the role, and waits until Pacemaker has stopped it. `answer` may be replaced. */
int role_stop(struct run_request *request, const struct real_cluster *cluster,
              struct real_answer *answer);

/* The role's profile as a file in memory, which children inherit: its descriptor, or -1. */
#define ROLE_PATH 32
int role_profile_file(const struct role *role, char ret_path[ROLE_PATH]);

/* The first moment of its schedule after that one; CAU_NEVER: there is none. */
cau_msec role_next(char *const *schedule, uint32_t count, cau_msec after);

/* On a node: could the role run here, with the request's options? And: be the role. */
int role_test(struct run_request *request);
int role_watch(struct run_request *request);

#endif
