/* Marks: how the cluster remembers that an update broke a node [SPEC 10].
 *
 * The core decides when a mark is set and cleared. The backend applies these changes to the store
 * of services/incidents.h, which has the suspects. */
#ifndef CAU_MARK_H
#define CAU_MARK_H

#include "core/plan.h"
#include "core/reason.h"

/* A failure of this age belongs to an earlier night. */
#define CAU_EARLIER_NIGHT_MS ((cau_msec)12 * 3600 * 1000)

/* Does a mark with this reason record that something has broken? */
static inline bool cau_mark_names_cause(uint8_t why)
{
    return why != CAU_WHY_NONE && why != CAU_WHY_UNCHECKED && why != CAU_WHY_ROLLED_BACK;
}

/* Does this reason name the likely culprit? A mark keeps it even if a service fails too. */
static inline bool cau_mark_names_culprit(uint8_t why)
{
    return why == CAU_WHY_KERNEL_FAILED || why == CAU_WHY_INSTALL_UNFINISHED;
}

/* Is it the reason of a node that was not back in time after its restart? */
static inline bool cau_why_is_late_return(int why)
{
    return why == CAU_WHY_REBOOT_TIMEOUT || why == CAU_WHY_NOT_REJOINED ||
           why == CAU_WHY_UNREACHABLE_AFTER_RESTART;
}

/* The kinds of check that a run applies to a node, as a set of bits. */
enum cau_check_kind {
    CAU_CHECK_IDLE = 1 << 0, /* gates: 1 << enum cau_hook_kind */
    CAU_CHECK_HEALTHY = 1 << 1,
    CAU_CHECK_FAIL_COUNTS = 1 << 2,
    CAU_CHECK_STORAGE = 1 << 3,
    CAU_CHECK_PROMETHEUS = 1 << 4,
    CAU_CHECK_COMMAND = 1 << 5,
    CAU_CHECK_POST_SCRIPT = 1 << 6,
    CAU_CHECK_AFTER_UNDO = 1 << 7, /* a service failed after a rollback, so that proves nothing */
};

/* What has become of a mark's suspects on its node. */
enum cau_suspects {
    CAU_SUSPECTS_INSTALLED, /* also if they are not known */
    CAU_SUSPECTS_REPLACED,  /* none is left: each is replaced, withdrawn or acquitted */
    CAU_SUSPECTS_UNDONE,    /* none is installed, and one is still offered */
    CAU_SUSPECTS_MIXED,     /* one is undone like that beside an installed one, or unfinished */
    CAU_SUSPECTS_UNDOING,   /* a rollback has left the downgrade of one unfinished */
};

/* The evidence about what broke on a marked node, from worst to best. */
enum cau_mark_evidence {
    CAU_EVIDENCE_FAILED,  /* it is still broken, and waiting will not help */
    CAU_EVIDENCE_PENDING, /* it may yet recover, or an answer is missing */
    CAU_EVIDENCE_UNTRIED, /* nothing fails, but the service or kernel does not run there */
    CAU_EVIDENCE_GOOD,
};

enum cau_mark_op {
    CAU_MARK_KEEP,
    /* These three set the mark, keep its age, and make the updates of a run suspect. */
    CAU_MARK_SET,       /* nothing is known to have failed with them */
    CAU_MARK_BLAME,     /* something has */
    CAU_MARK_ROLL_BACK, /* they are being undone */
    CAU_MARK_UNDO_REFUSED,
    CAU_MARK_ACQUIT, /* the node works with its installed suspects */
    CAU_MARK_CLEAR,  /* likewise, and it has no others */
};

static inline bool cau_mark_op_sets(uint8_t op)
{
    return op >= CAU_MARK_SET && op <= CAU_MARK_ROLL_BACK;
}

/* One change that a lock write applies, in the same transaction. Every later write of the
 * coordinator repeats it, so applying it must be idempotent. */
struct cau_mark_change {
    struct cau_guid run; /* what it installed on the node, or rolls back there, is suspect */
    uint32_t node;
    uint32_t service; /* that `why` is about, or 0 */
    uint8_t op;       /* enum cau_mark_op */
    uint8_t why;      /* enum cau_reason: of the mark afterwards */
    uint8_t checks;   /* enum cau_check_kind: only a run with these can clear it */
    bool doubtful;    /* the cause may lie outside its suspects [SPEC 10.9] */
    bool automatic;   /* ROLL_BACK: no person has asked for it [SPEC 10.5] */
};

#endif
