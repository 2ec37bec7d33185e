/* The flag --require 'P(EVENT)<X', how it is decided, and the verdicts on it. */
#ifndef SIM_CMD_REQUIRED_H
#define SIM_CMD_REQUIRED_H

#include "core/util/json_write.h"
#include "sim/cmd/question.h"
#include "sim/study/estimate.h"

struct required {
    struct sim_requirement list[SIM_REQUIREMENTS_MAX];
    uint32_t count;
    uint32_t rare; /* a bit for each that is decided by importance splitting */
};

/* `at` is the offset of the struct required behind the struct question. */
#define REQUIRED_FLAG(at)                                                                          \
    {                                                                                              \
        "--require", "'P(EVENT)<X'...",                                                            \
            "require, with 95 % confidence, that the probability of EVENT is less than X, such "   \
            "as 1e-4 or 0.1%; X must be at least 1e-6",                                            \
            CAU_FLAG_CALL, .take = required_add, .offset = (at)                                    \
    }
int required_add(void *into, const struct cau_flag *flag, const char *text);

/* For cau_command.print_flags: the flags, and the list of events. */
void required_help(const struct cau_command *command);

/* Parses the texts, which may have the limit `own` if that is allowed. Returns 0, or an exit code
 * after a message. */
int required_parse(struct required *required, const struct question *question, bool own_allowed);

/* Raises options->runs to what a pilot study expects the requirements to need, or leaves one to
 * required_split if that would be too many. The pilot's runs are not used again, so the choice does
 * not bias the verdict. Both return 0, or < 0 with a message (malloc'd). */
int required_plan(struct required *required, struct sim_estimate_options *options,
                  char **reterr_why);
int required_split(const struct required *required, const struct sim_estimate_options *options,
                   struct sim_estimate *estimate, char **reterr_why);

/* A line for each. */
void required_append(struct cau_text *text, const struct required *required,
                     const struct sim_estimate *estimate);
void required_append_one(struct cau_text *text, const struct sim_requirement *requirement,
                         const struct sim_count *count, const struct sim_estimate *estimate);
/* The member "Requirements". */
void required_put_json(struct json_writer *json, const struct required *required,
                       const struct sim_estimate *estimate);
/* The members "Runs", "FirstRun", "Low" and "High". */
void required_put_count(struct json_writer *json, const struct sim_count *count);

/* The first run that shows why a requirement fails; UINT32_MAX: there is none. */
uint32_t required_failing_run(const struct required *required, const struct sim_estimate *estimate);

/* A bound with two digits, rounded by `floor` or `ceil` so that it claims no more than is known. */
double required_round(double bound, double (*outwards)(double));

#endif
