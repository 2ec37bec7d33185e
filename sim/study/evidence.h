/* Evidence that a verdict may lack, and the command that supplies it. */
#ifndef SIM_EVIDENCE_H
#define SIM_EVIDENCE_H

#include "sim/study/durations.h"
#include "sim/study/stats/result.h"
#include "sim/study/verdict.h"

enum sim_missing {
    SIM_MISSING_NOTHING,
    SIM_MISSING_REFUSAL,    /* see scenario_lacks_refusal */
    SIM_MISSING_RUN,        /* no node was taken out of service */
    SIM_MISSING_END,        /* for a deadline: the run is aborted even without a fault */
    SIM_MISSING_UPDATE,     /* see sim_has_later_rollback */
    SIM_MISSING_OUTCOMES,   /* see sim_has_later_update */
    SIM_MISSING_SUCCESSOR,  /* the verdict depends on a coordinator that the search leaves out */
    SIM_MISSING_FAULT,      /* a fault of the scenario never struck */
    SIM_MISSING_RATES,      /* see sim_lacks_rates */
    SIM_MISSING_TRACE,      /* too many runs outlast the failure trace */
    SIM_MISSING_PLACEMENTS, /* see scenario_placement_is_unasked */
    SIM_MISSING_VOTES,      /* captured without a corosync.conf */
    SIM_MISSING_FENCING,    /* see scenario_fencing_is_unread */
    SIM_MISSING_DURATIONS,  /* the verdict is different with SIM_TIMING_UNMEASURED */
};

/* What the user asked about. */
struct sim_subject {
    const char *name;
    bool live;                /* a cluster, not a file */
    const char *command_line; /* for a shell; needed to judge probabilities */
};

/* Does any node, link or witness fail at random? */
bool sim_can_lose_votes(const struct scenario *scenario);

/* Is it a captured cluster in which none does? */
bool sim_lacks_rates(const struct scenario *scenario);

/* A study reports the outcome of the last run. Does a rollback hide that of the first? */
bool sim_has_later_rollback(const struct scenario *scenario);

/* Is another update sure to hide it? For a coordinator that may continue or recover the first run,
 * only the simulations show that. */
bool sim_has_later_update(const struct scenario *scenario);

/* How often the scenario's faults struck in the runs of a study. Starts as all zero. */
struct sim_strikes {
    uint32_t runs, runs_with_fault, missed[RESULT_FAULT_BITS];
    int64_t longest, total; /* of the runs, ms */
    bool restarted;
    const struct scenario_fault *rarest; /* borrowed, or NULL; see sim_strikes_finish */
    uint32_t runs_with_rarest;
};
void sim_strikes_add(struct sim_strikes *strikes, const struct result *result);

/* Finds the fault that struck in the fewest runs. It skips random faults whose rate explains
 * that: that they are rare is what the study measures. */
void sim_strikes_finish(struct sim_strikes *strikes, const struct scenario *scenario);

/* Returns a fault that struck in no run, or NULL. */
static inline const struct scenario_fault *sim_unstruck_fault(const struct sim_strikes *strikes)
{
    return strikes->runs_with_rarest == 0 ? strikes->rarest : NULL;
}

/* Returns "the fault crash at 5h strikes in no run", with the likely reason; malloc'd. */
char *sim_describe_rarest_fault(const struct sim_strikes *strikes);

/* What the simulations behind one verdict have seen, and what that verdict depends on. */
struct sim_evidence {
    bool took_node_out, ends_early, hides_failure, guessed_placements, fails_at_timeouts;
    bool outlasts_trace, misses_fault;
    bool about_quorum, about_outcome, needs_rates, needs_fencing;
};

/* Returns the first thing that a PASS would lack. */
enum sim_missing sim_find_missing(const struct scenario *scenario, struct sim_evidence evidence);

/* Appends `label` and the cluster options that the model ignores, if there are any. */
void sim_append_ignored_options(struct cau_text *text, const char *label,
                                const struct scenario *scenario);

/* What is missing, and the figures for the command that supplies it. */
struct sim_gap {
    enum sim_missing missing;
    const struct sim_strikes *strikes; /* for SIM_MISSING_FAULT */
    uint32_t nodes_out;                /* for SIM_MISSING_PLACEMENTS */
    struct sim_tolerance tolerance; /* for SIM_MISSING_DURATIONS and _RATES; may have no figures */
};

/* As sim_judge, with the texts for what is missing. It names a command only if that supplies it. */
struct sim_judgement sim_judge_evidence(bool violated, bool shown, const char *detail,
                                        struct sim_gap gap, const struct scenario *scenario,
                                        struct sim_subject subject);

/* Appends `label` if the user's figures stand for measurements. */
void sim_append_given_durations(struct cau_text *text, const char *label,
                                const struct scenario *scenario);

#endif
