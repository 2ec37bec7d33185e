/* The parts of `caucus policy check`. Functions that return int return 0, or an exit code after a
 * message. */
#ifndef SIM_CMD_POLICY_CHECK_H
#define SIM_CMD_POLICY_CHECK_H

#include "sim/cmd/required.h"
#include "sim/study/tune/change.h"

/* One scenario of --on. */
struct checked_scenario {
    struct question question; /* borrows the command's; its scenario has the new policy */
    struct scenario *before;  /* with the old policy */
    struct cau_option_rows changed;
    struct strv resets; /* settings that undo those of the scenario's options that do not apply */
    struct sim_requirements limits;
    bool fail_on_review;

    /* The results. Nothing is compared if no option has changed. */
    struct sim_estimate_options options;
    char *engine_note;
    struct tune_change change;
    struct sim_judgement judgement; /* of the change */
    struct sim_estimate estimate;   /* these two are about the limits */
    struct sim_assessment assessment;
};

struct policy_check {
    struct question question;         /* must be first */
    struct sim_requirements required; /* of --require, and then those of the file */
    uint32_t typed_count;             /* of --require */
    const char *against, *limits_flag;
    const char *format;
    struct strv paths; /* of --on */
    uint32_t runs;
    bool fail_on_review;

    char *limits_path; /* NULL: there is no file */
    struct strv limits;
    struct checked_scenario *scenarios; /* one for each path */
};

/* check_inputs.c: reads the limits, and each scenario with both policies. */
int policy_check_read(struct policy_check *check);
void policy_check_clear(struct policy_check *check);

/* check_output.c */
enum sim_verdict checked_scenario_verdict(const struct checked_scenario *checked);
enum sim_verdict policy_check_verdict(const struct policy_check *check);
void policy_check_output(struct output *out, const struct policy_check *check);
void policy_check_output_scenario(struct output *out, const struct checked_scenario *checked);
void policy_check_print_json(const struct policy_check *check, const char *text);
/* Was the option changed, although the simulations do not show all that it does? */
bool policy_check_needs_review(const struct checked_scenario *checked, size_t option);
uint32_t policy_check_count_reviews(const struct checked_scenario *checked);
/* Returns "NAME=NEW (was OLD)", malloc'd. */
char *policy_check_describe_change(const struct checked_scenario *checked, size_t option);

/* check_junit.c */
void policy_check_print_junit(const struct policy_check *check);

#endif
