/* Checks S73: a run does not report its result in the middle of a failover. */
#include "sim/checker/state.h"

#define LIMIT            (600000 * MS)
#define LIMIT_AFTER_STOP (120000 * MS)

/* Returns the name of a service that is down while the cluster is at work, or NULL. */
static const char *find_failover(const struct sim_checker *c)
{
    const struct scenario *s = c->scenario;
    for (uint32_t i = 0; !sim_world_is_idle(c->judge.world) && i < s->service_count; i++) {
        struct sim_service_truth service;
        sim_world_service(c->judge.world, i, &service);
        if (s->services[i].guarded && !service.up && !service.absent) {
            return s->services[i].name;
        }
    }
    return NULL;
}

void failover_sample(struct sim_checker *c, sim_nsec now)
{
    if (find_failover(c) == NULL || sim_world_in_maintenance(c->judge.world)) {
        c->judge.no_failover_at = now;
    }
}

static bool may_be_told_to_stop(const struct sim_checker *c)
{
    for (uint32_t i = 0; i < c->scenario->request_count; i++) {
        if (c->scenario->requests[i].kind == CAU_REQUEST_STOP) {
            return true;
        }
    }
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
        if (policy_of(c, i)->stop_after_ms != CAU_NEVER) {
            return true;
        }
    }
    return false;
}

void check_failover_awaited(struct sim_checker *c, const struct cau_record *result)
{
    const uint32_t blind = CAU_NOTE_NOT_OBSERVED | CAU_NOTE_NO_QUORUM | CAU_NOTE_UNSETTLED;
    if (!c->judge.has_result || (result->notes & blind) != 0) {
        return;
    }
    failover_sample(c, c->now);
    sim_nsec limit = may_be_told_to_stop(c) ? LIMIT_AFTER_STOP : LIMIT;
    bool is_known = c->judge.no_failover_at < c->now - checker_slack(c);
    if (violates(c, RULE_S73, is_known && c->now + MS < c->judge.last_result_at + limit)) {
        checker_violation(c, c->now, "S73: the run ends during the failover of %s",
                          find_failover(c));
    }
}
