/* What a placement costs, and whether the run is to blame: each result is compared with the run
 * without faults, and with the same faults in a cluster that is not being updated. */
#ifndef VERIFY_JUDGE_H
#define VERIFY_JUDGE_H

#include "sim/study/requirement.h"
#include "sim/study/verify/trial.h"
#include "sim/study/verify/variant.h"

/* From harmless to worst. */
enum verify_harm {
    VERIFY_HARMLESS,      /* services suffer no more than an ordinary failover */
    VERIFY_INCOMPLETE,    /* the same, but the run does not succeed */
    VERIFY_LEFT_OUT,      /* the same, but more nodes stay out of service than the faults took */
    VERIFY_OUTAGE_ANYWAY, /* a long outage, but no longer than without a run */
    VERIFY_QUORUM_ANYWAY,
    VERIFY_OUTAGE, /* longer than without a run */
    VERIFY_QUORUM,
    VERIFY_STALE,  /* a replica that is behind is promoted, which would not happen without a run */
    VERIFY_DEFECT, /* an invariant is broken, or the simulation crashed */
    VERIFY_HARMS
};
extern const char *const verify_harm_words[VERIFY_HARMS];

/* As in struct verify_measures; `down` is that of one service. */
struct verify_cost {
    sim_nsec down, no_quorum;
    uint32_t out;
    uint32_t lost_services; /* how many stay down */
    uint32_t stale_service;
    bool stale, unfenced;
};

struct verify_result {
    struct verify_placement placement;
    struct sim_timing timing;
    struct verify_cost with_run, without_run;
    uint64_t
        services; /* that are down about as long as `service`, or longer: bit i % 64 for each */
    sim_nsec unavoidable; /* of the downtime: what exceeds a failover even without a run */
    uint32_t service;  /* the one that suffers most by the run, else the one that is down longest */
    uint32_t out_node; /* if any is out */
    uint8_t harm;      /* enum verify_harm */
    uint8_t status, why;
    bool by_weak_fencing; /* its downtime is that of `needs_person`, wherever the services were */
    bool guessed, orphaned, endless; /* as in struct verify_measures */
    char rule[6];                    /* of a defect: the invariant, "S2"; "" for a crash */
};

static inline bool verify_happens_anyway(const struct verify_result *result)
{
    return result->harm == VERIFY_OUTAGE_ANYWAY || result->harm == VERIFY_QUORUM_ANYWAY;
}

struct verify_judge {
    const struct verify_base *base;
    uint64_t seed;
    struct verify_measures planned; /* the run without faults */
    sim_nsec
        *failover; /* by service: the longest that a node's crash interrupts it without a run */
    bool
        needs_person; /* without a run, a node's loss of power leaves a service down and unfenced */
    struct verify_measures nothing; /* no run and no fault */
};

/* Takes `planned` over. */
void verify_judge_init(struct verify_judge *ret, const struct verify_base *base, uint64_t seed,
                       const struct verify_measures *planned);
void verify_judge_done(struct verify_judge *judge);

/* `idle` holds the measures of the placement without a run. Its `down` is NULL until they are
 * needed; the caller frees it, or keeps it for the same faults at another time. */
void verify_judge(const struct verify_judge *judge, const struct verify_placement *placement,
                  const struct verify_measures *measures, struct verify_measures *idle,
                  struct verify_result *ret);

/* Fills in `idle` unless that has been done. */
void verify_judge_idle(const struct verify_judge *judge, const struct verify_placement *placement,
                       struct verify_measures *idle);

/* The service that is down longest; service_count if there is none. */
uint32_t verify_longest_down(const struct scenario *scenario,
                             const struct verify_measures *measures);

/* Makes the result's downtimes those of this service. */
void verify_result_set_service(const struct scenario *scenario,
                               const struct verify_measures *measures,
                               const struct verify_measures *idle, uint32_t service,
                               struct verify_result *result);

/* At least nine tenths of `than`, and permanent if that is. */
static inline bool verify_is_about_as_long(sim_nsec duration, sim_nsec than)
{
    return duration >= than / 10 * 9;
}

/* Do runs with this timing say anything about the requirement? */
bool verify_timing_applies(struct sim_timing timing, const struct sim_requirement *requirement);

/* The figure that a requirement limits. */
int64_t verify_measured(const struct scenario *scenario, const struct sim_requirement *requirement,
                        const struct verify_measures *measures);

/* > 0: `a` is worse than `b`. */
int verify_compare(const struct verify_result *a, const struct verify_result *b);

/* Worse by more than the noise of another moment: by its harm, or half as long again. */
bool verify_is_much_worse(const struct verify_result *a, const struct verify_result *b);

#endif
