/* See evidence.h. */
#include "core/services/evidence.h"

static void lower(struct cau_node_facts *facts, enum cau_mark_evidence evidence, uint32_t service)
{
    if (evidence < facts->evidence) {
        facts->evidence = (uint8_t)evidence;
        facts->evidence_service = service;
    }
}

bool cau_mark_is_about(uint8_t why, uint32_t mark_service, uint32_t service)
{
    return service == mark_service &&
           (why == CAU_WHY_SERVICE_FAILED || why == CAU_WHY_SERVICE_NOT_RECOVERED ||
            cau_mark_names_culprit(why) || !cau_mark_names_cause(why));
}

bool cau_mark_lists_failure(uint8_t why, uint32_t mark_service, const struct cau_service *service)
{
    return !cau_mark_is_about(why, mark_service, service->id) &&
           !(why == CAU_WHY_UNCHECKED && service->needs_primary);
}

enum cau_failure cau_evidence_failure(const struct cau_service *service, uint8_t own,
                                      const struct cau_failures *failures, cau_msec now)
{
    struct cau_failures survived = cau_note_failures(service, own, *failures);
    bool runs = (own & CAU_INSTANCE_RUNNING) && survived.kind != CAU_FAILURE_START;
    bool is_old = failures->last != 0 && now - failures->last >= CAU_EARLIER_NIGHT_MS;
    bool moved =
        failures->kind == CAU_FAILURE_MONITOR && service->now.running >= service->configured;
    return (runs || moved) && is_old ? CAU_FAILURE_NONE : (enum cau_failure)failures->kind;
}

void cau_evidence_begin(struct cau_node_facts *facts)
{
    facts->mark_deleted = facts->mark_service != 0 && !cau_mark_names_culprit(facts->mark) &&
                          cau_mark_is_about(facts->mark, facts->mark_service, facts->mark_service);
    facts->evidence = CAU_EVIDENCE_GOOD;
    facts->evidence_service = 0;
}

bool cau_note_lacks_score(const struct cau_service *service, const struct cau_service_note *note,
                          uint8_t present)
{
    uint8_t own = note != NULL ? note->own : present | CAU_INSTANCE_RUNNING;
    return cau_instance_level(service, own & (uint8_t)~CAU_INSTANCE_BEHIND) == CAU_HOST_RUNNING;
}

/* Does the node run a replica that is behind, or lacks a score that it should have? */
static bool lags(const struct cau_service *service, const struct cau_service_evidence *seen)
{
    bool needs_score = !service->scores_one_replica && !seen->had_no_score;
    return cau_instance_level(service, seen->own) == CAU_HOST_RUNNING &&
           ((seen->own & CAU_INSTANCE_BEHIND) || needs_score);
}

static enum cau_mark_evidence judge_marked_service(uint8_t mark, const struct cau_service *service,
                                                   const struct cau_service_evidence *seen)
{
    /* A service that keeps crashing runs most of the time, so a failed monitor counts too. */
    if (seen->failure != CAU_FAILURE_NONE) {
        return CAU_EVIDENCE_FAILED;
    }
    if (lags(service, seen)) {
        return CAU_EVIDENCE_PENDING;
    }
    bool runs = seen->own & (seen->promotion_failed ? CAU_INSTANCE_PROMOTED : CAU_INSTANCE_RUNNING);
    bool moved =
        mark == CAU_WHY_SERVICE_NOT_RECOVERED && service->now.running >= service->configured;
    return runs || moved ? CAU_EVIDENCE_GOOD : CAU_EVIDENCE_UNTRIED;
}

void cau_evidence_add_service(struct cau_node_facts *facts, const struct cau_service *service,
                              const struct cau_service_evidence *seen)
{
    facts->mark_deleted &= service->id != facts->mark_service && !seen->also_failed;
    if (cau_mark_is_about(facts->mark, facts->mark_service, service->id)) {
        lower(facts, judge_marked_service(facts->mark, service, seen), service->id);
        return;
    }
    if (!cau_service_is_guarded(service)) {
        return;
    }
    if (seen->also_failed && cau_mark_names_cause(facts->mark)) {
        enum cau_mark_evidence evidence =
            judge_marked_service(CAU_WHY_SERVICE_FAILED, service, seen);
        lower(facts, evidence, service->id);
        return;
    }
    /* The run stopped at the first failure, so the update may have broken more. */
    if (seen->failure == CAU_FAILURE_START) {
        lower(facts, CAU_EVIDENCE_FAILED, service->id);
    } else if (seen->own & CAU_INSTANCE_BEHIND) {
        lower(facts, CAU_EVIDENCE_PENDING, service->id);
    }
}

/* RolledBack replaces Unchecked, although a rollback may leave some of the suspects installed. */
static bool is_unchecked(const struct cau_node_facts *facts)
{
    bool remain =
        facts->suspects == CAU_SUSPECTS_INSTALLED || facts->suspects == CAU_SUSPECTS_MIXED;
    return facts->mark == CAU_WHY_UNCHECKED || (facts->mark == CAU_WHY_ROLLED_BACK && remain);
}

void cau_evidence_add_capability(struct cau_node_facts *facts, enum cau_capability capability,
                                 enum cau_fact now)
{
    bool named = facts->mark == cau_capability_reason(capability);
    /* Nobody knows which of them were good before the update. */
    bool unchecked = facts->mark == CAU_WHY_NODE_UNVERIFIED || is_unchecked(facts);
    if (now != CAU_FACT_GOOD && (named || unchecked)) {
        lower(facts, CAU_EVIDENCE_PENDING, facts->mark_service);
    }
}

void cau_evidence_add_kernel(struct cau_node_facts *facts, enum cau_fact runs_newest)
{
    bool about_boot = facts->mark == CAU_WHY_KERNEL_FAILED || cau_why_is_late_return(facts->mark) ||
                      is_unchecked(facts);
    if (facts->mark == CAU_WHY_KERNEL_FAILED && runs_newest == CAU_FACT_BAD) {
        lower(facts, CAU_EVIDENCE_FAILED, 0); /* whatever else was rolled back */
    } else if (about_boot && runs_newest != CAU_FACT_GOOD) {
        lower(facts, CAU_EVIDENCE_UNTRIED, 0);
        if (facts->evidence == CAU_EVIDENCE_UNTRIED) {
            facts->evidence_service = 0; /* an untried service must not hide it */
        }
    }
}
