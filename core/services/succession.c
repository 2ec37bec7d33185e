/* See succession.h. */
#include "core/services/succession.h"

#include <assert.h>

/* The successor's node reports its proof, which can take some seconds after the promotion. */
#define PROOF_WAIT_MS 30000

static uint64_t bit_of(uint32_t number)
{
    return number <= 64 ? UINT64_C(1) << (number - 1) : 0;
}

static bool is_working_primary(const struct cau_copy *copy)
{
    return (copy->instance & CAU_INSTANCE_PROMOTED) && copy->online;
}

/* Returns the number of the copy that is the primary now, or 0. Of several, the recorded one comes
 * first while it works, and then one that was synchronous to it. */
static uint32_t find_primary(const struct cau_succession *succession,
                             const struct cau_copies *copies)
{
    uint32_t found = 0, best_rank = 0;
    for (uint32_t number = 1; number <= copies->count; number++) {
        const struct cau_copy *copy = &copies->list[number - 1];
        uint32_t rank = number == succession->primary.copy ? (is_working_primary(copy) ? 4 : 1)
                        : succession->synchronous & bit_of(number) ? 3
                                                                   : 2;
        if (cau_copy_is_primary(copy) && rank > best_rank) {
            found = number;
            best_rank = rank;
        }
    }
    return found;
}

/* A person has waived its ban, or it was promoted in spite of one. A drain may also ban a replica
 * whose promotion has just begun. */
static bool is_outdated(const struct cau_copy *copy)
{
    return copy->ban == CAU_BAN_WAIVED || (copy->ban != CAU_BAN_NONE && !copy->drained);
}

static bool has_only_banned_rivals(const struct cau_copies *copies, uint32_t number)
{
    uint32_t banned = 0;
    for (uint32_t i = 0; i < copies->count; i++) {
        banned += i + 1 != number && cau_ban_is_in_force(copies->list[i].ban);
    }
    return banned + 1 >= copies->service->configured;
}

/* Returns whether the primary with that number has all writes of the recorded one. */
static bool is_proven(const struct cau_succession *succession, const struct cau_copies *copies,
                      uint32_t number)
{
    const struct cau_primary *recorded = &succession->primary;
    const struct cau_copy *copy = &copies->list[number - 1];
    if (copies->service->score_proves_sync) {
        return true;
    }
    if (recorded->copy == 0) { /* a ban proves nothing here: it may be that of the last primary */
        return false;
    }
    if (recorded->copy == number) { /* another may have been the primary between two terms */
        return succession->is_watched || copy->term == 0 || copy->term == recorded->term ||
               has_only_banned_rivals(copies, number);
    }
    /* A primary that has crashed since its shutdown may have run again in the same term. */
    bool is_final = !copy->follows_shutdown || succession->was_demoted ||
                    copies->list[recorded->copy - 1].drained;
    return (copy->follows != 0 && copy->follows == recorded->term && is_final) ||
           (succession->synchronous & bit_of(number)) != 0;
}

static void record_primary(struct cau_succession *succession, const struct cau_copies *copies,
                           uint32_t number)
{
    const struct cau_copy *primary = &copies->list[number - 1];
    bool is_same = number == succession->primary.copy;
    if (!is_same) {
        *succession =
            (struct cau_succession){.blind_since = succession->blind_since, .primary.copy = number};
    }
    succession->primary.term = primary->term != 0 ? primary->term : succession->primary.term;
    succession->is_watched = succession->primary.is_recorded = true;
    succession->was_demoted = false;
    /* Replicas are not measured against a primary that is leaving. One that has crashed stops
     * answering before its cluster notices that. */
    bool is_leaving = !is_working_primary(primary) || primary->will_be_demoted;
    uint64_t before = succession->synchronous;
    succession->synchronous = 0;
    for (uint32_t i = 1; i <= copies->count; i++) {
        const struct cau_copy *copy = &copies->list[i - 1];
        bool has_all = is_leaving || (copy->instance & CAU_INSTANCE_UNANSWERED)
                           ? (before & bit_of(i)) != 0
                           : copy->is_synchronous;
        succession->synchronous |=
            has_all || (is_working_primary(copy) && !(is_leaving && is_same)) ? bit_of(i) : 0;
    }
}

void cau_succession_update(struct cau_succession *succession, const struct cau_copies *copies,
                           cau_msec now)
{
    assert(succession->primary.copy <= copies->count);
    if (succession->is_unproven) {
        return;
    }
    if (!cau_service_must_keep_writes(copies->service)) {
        *succession = (struct cau_succession){0};
        return;
    }
    if (succession->primary.copy != 0) {
        const struct cau_copy *former = &copies->list[succession->primary.copy - 1];
        succession->was_demoted |= former->online && !cau_copy_is_primary(former);
    }
    uint32_t number = find_primary(succession, copies);
    if (succession->successor != 0 && number != succession->successor) {
        succession->is_unproven = true; /* it is gone, and its proof with it */
    } else if (number == 0) {
        succession->primary.is_recorded = true;
    } else if (is_outdated(&copies->list[number - 1])) {
        succession->successor = number;
        succession->is_unproven = true;
    } else if (!succession->primary.is_recorded || is_proven(succession, copies, number)) {
        succession->successor = 0;
        succession->proof_due_at = 0;
        record_primary(succession, copies, number);
    } else if (succession->successor == 0) {
        succession->successor = number;
        succession->proof_due_at = now + PROOF_WAIT_MS;
    } else {
        succession->is_unproven = now >= succession->proof_due_at;
    }
    succession->proof_due_at = succession->is_unproven ? 0 : succession->proof_due_at;
}

void cau_succession_set_sight(struct cau_succession *succession, bool has_quorum, cau_msec now)
{
    if (succession->blind_since != 0 && now - succession->blind_since > CAU_BRIEF_GAP_MS) {
        succession->is_watched = false;
        succession->synchronous = 0;
    }
    succession->blind_since = has_quorum                     ? 0
                              : succession->blind_since != 0 ? succession->blind_since
                                                             : now;
}

uint32_t cau_succession_subject(const struct cau_succession *succession)
{
    return succession->successor != 0 && succession->primary.copy != 0 ? succession->primary.copy
                                                                       : succession->successor;
}

void cau_facts_add_succession(struct cau_node_facts *facts, uint32_t service,
                              const struct cau_succession *succession)
{
    uint32_t *fact = succession->is_unproven ? &facts->unproven_change : &facts->awaits_proof;
    *fact = *fact != 0 ? *fact : service;
    facts->ban_review_at = cau_msec_max(facts->ban_review_at, succession->proof_due_at);
}
