/* Checks the invariants of SPEC 15.1 against the simulated cluster, independently of the core.
 *
 * The checker follows the world's events and the coordinators' records. A coordinator is not blamed
 * for what it cannot know yet: the cluster needs time to detect a loss, and messages take time. */
#ifndef SIM_CHECKER_H
#define SIM_CHECKER_H

#include "sim/run/run.h"

enum sim_rule {
#define RULE(number, summary) RULE_##number,
#include "sim/checker/rules.def"
#undef RULE
    SIM_RULES
};

enum sim_exemption {
    EXEMPT_NONE,
#define EXEMPTION(name, circumstance) EXEMPT_##name,
#include "sim/checker/exemptions.def"
#undef EXEMPTION
    SIM_EXEMPTIONS
};

struct sim_checker_counts {
    uint64_t judged[SIM_RULES];    /* the rule applied, and no exemption did */
    uint64_t excused[SIM_RULES];   /* it was broken under an exemption */
    uint64_t used[SIM_EXEMPTIONS]; /* the same cases, by exemption */
};

struct sim_checker;
struct sim_digest;

/* For one run of a scenario. */
struct sim_checker *sim_checker_new(const struct scenario *scenario);
/* Copies the checker for a sim_play_copy of its run. The copy has its own watch. */
struct sim_checker *sim_checker_copy(const struct sim_checker *checker);
void sim_checker_free(struct sim_checker *checker);

/* To be given to sim_run as its watch. */
const struct sim_watch *sim_checker_watch(struct sim_checker *checker);

/* Declares, before the run, that another tool decides in place of the core. Rules about options,
 * services and the report are then skipped. */
void sim_checker_set_rival(struct sim_checker *checker);

/* Also compares the result of each run with `world`: S66 to S71 and L8. Call it before time passes,
 * and for a copy again with the copy's world. */
void sim_checker_judge_results(struct sim_checker *checker, const struct sim_world *world);

/* What holds only at the end: L1, L2, L3, L6. Call once, after sim_run. */
void sim_checker_end(struct sim_checker *checker, const struct sim_outcome *outcome);

/* How many invariants were broken, and the first of them as a message ("" when none). */
uint32_t sim_checker_violations(const struct sim_checker *checker);
const char *sim_checker_first(const struct sim_checker *checker);

/* The same for the rules about harm (rules.def), and whether a message names such a rule. */
const char *sim_checker_first_harm(const struct sim_checker *checker);
bool sim_checker_names_harm(const char *message);

/* Returns the label of each rule about harm that was broken, as in " S17: S94:". */
const char *sim_checker_harm_rules(const struct sim_checker *checker);

/* The count and the first of the violations that void a plan or a study: any by another tool, and
 * those about harm by the core. The core's other disagreements with the checker are for the swarm
 * to find. */
uint32_t sim_checker_defects(const struct sim_checker *checker);
const char *sim_checker_first_defect(const struct sim_checker *checker);

const struct sim_checker_counts *sim_checker_counts(const struct sim_checker *checker);

/* Has the run been free of faults for so long that its state can have a digest? */
bool sim_checker_is_calm(const struct sim_checker *checker, const struct sim_world *world);

/* Adds what a calm checker remembers to a digest of its run (sim/world/digest.h). */
void sim_checker_digest(const struct sim_checker *checker, const struct sim_world *world,
                        struct sim_digest *digest);

/* Counts the events that were judged with more of the past than a digest holds: a new locking, a
 * record about a node that has its result, some long waits, a doubtful loss of quorum, and any
 * violation. What followed a digest applies to other runs only if this count has not changed since.
 */
uint32_t sim_checker_look_backs(const struct sim_checker *checker);

/* True when two coordinators were alive at once at some moment. */
bool sim_checker_saw_two(const struct sim_checker *checker);

#endif
