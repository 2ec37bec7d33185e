/* Decides whether each change of a database's primary is proven to have lost no write [SPEC 9.25].
 *
 * The record names the last primary that is known to have had all writes. Another primary takes
 * its place only with a proof. Without one, the record stays as it is until the run ends.
 *
 * A backend stores `primary` with each write of the lock, and begins with what it finds there. A
 * successor therefore notices a change that no coordinator has seen. */
#ifndef CAU_SERVICES_SUCCESSION_H
#define CAU_SERVICES_SUCCESSION_H

#include "core/services/copies.h"

/* Copies are numbered from 1, in the order of cau_copies.list. */
struct cau_primary {
    uint32_t copy; /* 0: the service had no primary when the run began */
    uint32_t term; /* as in cau_copy */
    bool is_recorded;
    uint8_t reserved[3];
};

/* It starts as all zero, except for `primary`. Records are compared as bytes. */
struct cau_succession {
    cau_msec proof_due_at; /* 0 unless the proof for `successor` is awaited */
    cau_msec blind_since;  /* no view has had quorum since then; or 0 */
    uint64_t synchronous;  /* bit N - 1: copy N was synchronous to `primary`; at most 64 copies */
    struct cau_primary primary;
    uint32_t successor; /* the new primary that has no proof so far, or 0 */
    bool is_watched;    /* this coordinator has seen the cluster ever since it last saw `primary` */
    bool was_demoted;   /* it has seen `primary` online, but no longer promoted */
    bool is_unproven;
    uint8_t reserved[5];
};

/* Updates the record from any view, with or without quorum. */
void cau_succession_update(struct cau_succession *succession, const struct cau_copies *copies,
                           cau_msec now);

/* Call this before each update, and while there is no view. A primary may come and go while no view
 * has quorum. */
void cau_succession_set_sight(struct cau_succession *succession, bool has_quorum, cau_msec now);

/* Returns the number of the copy whose node gets the facts below, or 0 if there are none. That is
 * the former primary if there was one. */
uint32_t cau_succession_subject(const struct cau_succession *succession);

void cau_facts_add_succession(struct cau_node_facts *facts, uint32_t service,
                              const struct cau_succession *succession);

#endif
