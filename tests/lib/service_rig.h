/* The puppet cluster for tests of the service guard. The log has what disturbs a node, and each
 * result: "suspend0 install0 restart0 resume0 0:Succeeded ". */
#ifndef SERVICE_RIG_H
#define SERVICE_RIG_H

#include "core/driver/words.h"
#include "tests/lib/puppet.h"
#include "tests/lib/unit.h"

#include <stdio.h>
#include <string.h>

#define DB     7u /* service ids */
#define WEB    9u
#define MINUTE ((cau_msec)60000)

static struct puppet p;
static struct {
    char log[4096];
    uint32_t refuse;              /* bit per node: its suspends are refused with p.refusal */
    uint32_t refusals;            /* so far; they are not logged */
    uint32_t waits[CAU_WHYS];     /* the service that each reason was last reported with */
    uint32_t refusals_to_succeed; /* 0: never */
    bool lose_failback;
} rig;

static inline void log_word(const char *word, uint32_t node, const char *suffix)
{
    size_t size = strlen(rig.log);
    snprintf(rig.log + size, sizeof rig.log - size, "%s%u%s ", word, node, suffix);
}

static inline void log_record(const struct cau_record *record)
{
    if (record->type == CAU_REC_NODE_STATUS) {
        rig.waits[record->why] = record->service;
    } else if (record->type == CAU_REC_NODE_RESULT) {
        char result[80];
        snprintf(result, sizeof result, ":%s%s%s", cau_word_status(record->status),
                 record->why != CAU_WHY_NONE ? "," : "",
                 record->why != CAU_WHY_NONE ? cau_word_reason(record->why) : "");
        log_word("", record->node, result);
    }
}

/* The first half of the default failback ends the standby and moves nothing. */
static inline bool on_resume(const struct cau_action *action)
{
    struct cau_node_facts *facts = &p.facts[action->node];
    if (action->mode == CAU_FAILBACK_LATER) {
        log_word("return", action->node, "");
        facts->standby = CAU_STANDBY_NO;
        puppet_later(&p, 100, PUPPET_TELL, 0);
        return false;
    }
    log_word(action->mode == CAU_FAILBACK_KEEP_PROMOTED ? "failback"
             : action->mode == CAU_FAILBACK_NONE        ? "release"
                                                        : "resume",
             action->node, "");
    return action->mode != CAU_FAILBACK_KEEP_PROMOTED || !rig.lose_failback;
}

static inline bool on_action(struct puppet *puppet, const struct cau_action *action, uint8_t *code,
                             cau_msec *delay)
{
    (void)puppet;
    if (action->kind == CAU_ACT_SUSPEND && (rig.refuse >> action->node & 1u) != 0) {
        *code = CAU_RC_REFUSED;
        *delay = 100;
        rig.refuse = ++rig.refusals == rig.refusals_to_succeed ? 0 : rig.refuse;
    } else if (action->kind == CAU_ACT_SUSPEND) {
        log_word("suspend", action->node, "");
    } else if (action->kind == CAU_ACT_INSTALL) {
        log_word("install", action->node, action->mode != CAU_INSTALL_PLAIN ? "(stopped)" : "");
    } else if (action->kind == CAU_ACT_RESTART) {
        log_word("restart", action->node, "");
    } else if (action->kind == CAU_ACT_POST_SCRIPT) {
        log_word("post", action->node, "");
    } else if (action->kind == CAU_ACT_RESUME) {
        return on_resume(action);
    }
    return true;
}

/* Of `nodes` nodes the first `outdated` have an update. */
static inline void prepare(uint32_t nodes, uint32_t outdated)
{
    memset(&rig, 0, sizeof rig);
    puppet_default(&p, nodes);
    p.pull = on_action;
    p.on_record = log_record;
    for (uint32_t i = outdated; i < nodes; i++) {
        p.plan_nodes[i].excluded = true;
    }
    p.plan.policy.max_failed_nodes = nodes - 1;
}

static inline void start(void)
{
    puppet_init(&p);
    puppet_event(&p, CAU_EV_START);
}

static inline void run_for(cau_msec time)
{
    puppet_view(&p);
    puppet_run(&p, p.now + time);
}

/* Up to a tenth of a second past the moment at which the log has these words. */
static inline void run_until(const char *words)
{
    for (int i = 0; i < 100000 && strstr(rig.log, words) == NULL; i++) {
        puppet_run(&p, p.now + 50);
    }
    CU_ASSERT_PTR_NOT_NULL(strstr(rig.log, words));
}

/* Compares the log since the last call. Excluded nodes are left out. */
static inline bool logged(const char *expected)
{
    char *at;
    while ((at = strstr(rig.log, ":Canceled,Excluded ")) != NULL) {
        const char *rest = at + strlen(":Canceled,Excluded ");
        memmove(at - 1, rest, strlen(rest) + 1);
    }
    bool same = strcmp(rig.log, expected) == 0;
    if (!same) {
        printf("\nexpected: %s\n     got: %s\n", expected, rig.log);
    }
    rig.log[0] = '\0';
    return same;
}

static inline bool ends_as(enum cau_status status, enum cau_reason why, uint32_t service)
{
    run_for(600 * MINUTE);
    bool same = puppet_ended(&p) && p.cluster.status == status && p.cluster.why == why &&
                p.cluster.service == service;
    puppet_done(&p);
    return same;
}

/* The coordinator dies. Its successor has the journal, or only the progress in the cluster. */
static inline void take_over(bool with_journal)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < p.pending_count; i++) {
        if (p.pending[i].op == 0) {
            p.pending[kept++] = p.pending[i];
        }
    }
    p.pending_count = kept;
    if (with_journal) {
        puppet_event(&p, CAU_EV_TAKEOVER);
        return;
    }
    puppet_done(&p);
    p.plan.orchestrator.lo++;
    p.plan.takeover = CAU_TAKEOVER_NOW;
    start();
}

#endif
