/* Reduces what is known of a marked node to its fact `evidence` [SPEC 10.4].
 *
 * A backend fills in `mark`, `mark_service` and `suspects`, calls cau_evidence_begin(), and then
 * adds every service and what else the mark is about. The worst item decides. */
#ifndef CAU_SERVICES_EVIDENCE_H
#define CAU_SERVICES_EVIDENCE_H

#include "core/services/services.h"

/* One service, as it concerns the marked node. */
struct cau_service_evidence {
    uint8_t own;           /* enum cau_instance: on the node, now */
    uint8_t failure;       /* cau_evidence_failure() */
    bool promotion_failed; /* that is what the mark was set for */
    bool also_failed;      /* the mark lists it beside the service that it is about */
    bool had_no_score;     /* the mark lists it for cau_note_lacks_score() */
};

/* Was the node's instance a replica without a promotion score before its drain? Such a replica may
 * never lead, so it needs no score to count as repaired. A backend lists these services when it
 * first stores a mark; a later note may already show the harm of the update. A node that was not
 * drained has no note. Its replica then needs a score only if its `present` state has one. */
bool cau_note_lacks_score(const struct cau_service *service, const struct cau_service_note *note,
                          uint8_t present);

/* Does a mark with this reason and service require that `service` runs on its node? */
bool cau_mark_is_about(uint8_t why, uint32_t mark_service, uint32_t service);

/* Does a mark that is being stored list this service, which has failed on its node since the
 * drain? It lists all but its own. An unchecked replica may have failed for want of a primary,
 * so that is left to the next run. */
bool cau_mark_lists_failure(uint8_t why, uint32_t mark_service, const struct cau_service *service);

/* Returns the failure on record that still counts against a service on a node: none, if it has
 * not failed since an earlier night, and runs there or has moved. */
enum cau_failure cau_evidence_failure(const struct cau_service *service, uint8_t own,
                                      const struct cau_failures *failures, cau_msec now);

void cau_evidence_begin(struct cau_node_facts *facts);

/* Add every service that the configuration has. */
void cau_evidence_add_service(struct cau_node_facts *facts, const struct cau_service *service,
                              const struct cau_service_evidence *seen);

/* Add each capability that the node is configured to have. Those that the mark is not about are
 * ignored. */
void cau_evidence_add_capability(struct cau_node_facts *facts, enum cau_capability capability,
                                 enum cau_fact now);

/* Good unless a kernel was installed that the node does not run. */
void cau_evidence_add_kernel(struct cau_node_facts *facts, enum cau_fact runs_newest);

#endif
