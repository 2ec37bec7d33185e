/* What a search has found. Its size depends on the moments of the run and not on the number of
 * placements, and its content not on the order in which results arrive or parts are merged. */
#ifndef VERIFY_FINDINGS_H
#define VERIFY_FINDINGS_H

#include "sim/study/verify/space.h"

#define VERIFY_DEFECTS_MAX 64u /* more than there are invariants */

/* What a worker reports of one number. */
struct verify_row {
    struct verify_result result; /* without faults: the number has no placement */
    uint64_t extensions;         /* ways to add one more fault */
    sim_nsec longest;            /* the downtime of the service that is down longest */
    uint32_t longest_service, unpatched, lost;
    bool aborted, loses_writes;
    uint32_t guessed_out;                   /* see struct verify_measures */
    int64_t measured[SIM_REQUIREMENTS_MAX]; /* by requirement; -1: it does not apply */
};

/* Placements with the same harm, number of faults and, if single, cause. */
struct verify_group {
    uint64_t count;
    struct verify_id id; /* of the worst */
    struct verify_result worst;
    uint32_t kinds; /* bits of enum verify_kind: the last faults of all of them */
};

struct verify_extreme {
    int64_t value;
    struct verify_id id;
};

/* The longest downtime or loss of quorum, whoever is to blame. */
struct verify_longest {
    int64_t value;
    struct verify_group group;
};

/* What the single faults that begin at one moment can do. */
struct verify_effects {
    uint16_t harms[VERIFY_KINDS];     /* a bit for each harm */
    uint16_t permanent[VERIFY_KINDS]; /* the same, of faults after which quorum or a service stays
                                        lost */
    struct verify_effect {
        struct verify_cost most;
        uint64_t services; /* as in struct verify_result, of the faults with the longest downtime */
    } by_group[VERIFY_DEFECT][VERIFY_CAUSES];
};

/* One block without pointers. */
struct verify_findings {
    uint64_t by_harm[VERIFY_FAULTS_MAX + 1][VERIFY_HARMS]; /* placements, by number of faults */
    uint64_t guessed;                                      /* see struct verify_measures */
    uint64_t pairs, largest; /* the sum and the maximum of the extensions of single faults */
    struct verify_group groups[VERIFY_FAULTS_MAX][VERIFY_DEFECT][VERIFY_CAUSES];
    struct verify_group failovers; /* all single faults that cost services no more than that */
    struct verify_group defects[VERIFY_DEFECTS_MAX]; /* one for each rule, sorted by it */
    uint32_t defect_count, moment_count;
    struct verify_extreme extremes[SIM_REQUIREMENTS_MAX]; /* by requirement */
    struct verify_longest longest[VERIFY_FAULTS_MAX][SIM_NO_QUORUM + 1];
    uint32_t guessed_out[SIM_REQUIREMENTS_MAX]; /* the most in a run to which each applies */
    struct verify_effects moments[];            /* and a last element for the timeless faults */
};

size_t verify_findings_size(const struct verify_space *space);
/* To be freed. */
struct verify_findings *verify_findings_new(const struct verify_space *space);

/* `row` NULL: the simulation crashed. The first `requirements` of its figures count. */
void verify_findings_add(struct verify_findings *findings, const struct verify_space *space,
                         struct verify_id id, const struct verify_row *row, uint32_t requirements);
void verify_findings_merge(struct verify_findings *into, const struct verify_findings *from);

/* How many placements of so many faults were run. */
uint64_t verify_findings_tried(const struct verify_findings *findings, uint32_t faults);

/* For how long of the run a single fault of that cause can do that harm. */
sim_nsec verify_findings_danger(const struct verify_findings *findings,
                                const struct verify_space *space, enum verify_harm harm,
                                enum verify_cause cause);

/* For how long of the run a fault with the same cause as this single one has the same effect. */
sim_nsec verify_findings_exposure(const struct verify_findings *findings,
                                  const struct verify_space *space,
                                  const struct verify_result *result);

#endif
