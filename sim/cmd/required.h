/* The flag --require of `forecast` and `policy validate`, and the verdicts on it. */
#ifndef SIM_CMD_REQUIRED_H
#define SIM_CMD_REQUIRED_H

#include "core/cli/flags.h"
#include "core/shell/text.h"
#include "sim/study/estimate.h"

struct required {
    const char *command; /* for messages */
    struct sim_requirement list[SIM_REQUIREMENTS_MAX];
    uint32_t count;
};

/* `at` is the offset of the struct required in what the flags are read into. */
#define REQUIRED_FLAG(at)                                                                          \
    {                                                                                              \
        "--require", "'P(EVENT)<X'...",                                                            \
            "what must hold, with 95 % confidence; X is a probability of at least 1e-6, like "     \
            "1e-4 or 0.1%",                                                                        \
            CAU_FLAG_CALL, .take = required_add, .offset = (at)                                    \
    }
int required_add(void *into, const struct cau_flag *flag, const char *text);

/* The list of events, for --help. */
void required_help(void);

/* Parses the texts. Returns 0, or an exit code after a message. */
int required_parse(struct required *required, const struct scenario *scenario);

enum required_verdict { REQUIRED_PASS, REQUIRED_INCONCLUSIVE, REQUIRED_FAIL };
extern const char *const required_words[]; /* by enum required_verdict */

enum required_verdict required_verdict(const struct required *required,
                                       const struct sim_estimate *estimate, uint32_t index);
/* The worst of all verdicts. */
enum required_verdict required_overall(const struct required *required,
                                       const struct sim_estimate *estimate);

/* A line for each. */
void required_append(struct cau_text *text, const struct required *required,
                     const struct sim_estimate *estimate);
/* ,"Requirements":[...] */
void required_append_json(struct cau_text *text, const struct required *required,
                          const struct sim_estimate *estimate);
/* "Runs":3,"FirstRun":17,"Low":...,"High":...} */
void required_append_count(struct cau_text *text, const struct sim_count *count);

/* A bound with two digits, rounded by `floor` or `ceil` so that it claims no more than is known. */
double required_round(double bound, double (*outwards)(double));

#endif
