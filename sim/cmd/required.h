/* The flag --require, and the verdicts on it. */
#ifndef SIM_CMD_REQUIRED_H
#define SIM_CMD_REQUIRED_H

#include "core/util/json_write.h"
#include "sim/cmd/question.h"
#include "sim/study/assess/assess.h"

#define REQUIRED_PROBABILITY_HELP                                                                  \
    "'P(EVENT)<X' requires, with 95 % confidence, that the probability of EVENT is less than X, "  \
    "such as 1e-4 or 0.1%; X must be at least 1e-6"

#define REQUIRED_TOPIC "`caucus help requirements` lists them"

/* `at` is the offset of the struct sim_requirements behind the struct question. */
#define REQUIRED_FLAG(at)                                                                          \
    {                                                                                              \
        "--require", "TEXT...",                                                                    \
            "a requirement to test, such as quorum, 'down<=2m' or "                                \
            "'P(failed)<1%'; " REQUIRED_TOPIC,                                                     \
            CAU_FLAG_CALL, .take = required_add, .offset = (at)                                    \
    }
int required_add(void *into, const struct cau_flag *flag, const char *text);

/* Print paragraphs of help: all forms of a requirement with the events, or only the events. */
void required_print_forms(void);
void required_print_events(void);

/* What a command accepts; each includes those before it. */
enum required_forms { REQUIRED_PROBABILITIES, REQUIRED_WORST_CASES, REQUIRED_OWN };

/* Parses the texts. Returns 0, or an exit code
 * after a message. */
int required_parse(struct sim_requirements *required, const struct question *question,
                   enum required_forms forms);

/* Refuses malformed texts before a cluster is captured. Returns as required_parse does. */
int required_check_forms(const struct sim_requirements *required, const struct question *question,
                         enum required_forms forms);

/* The options for simulating the question's scenario, on the heap engine and without `runs`. */
struct sim_estimate_options required_options(const struct sim_requirements *required,
                                             const struct question *question);

/* The default number of runs for a probability or a comparison, which depends on the engine. */
uint32_t required_least_runs(const struct sim_estimate_options *options);

/* Simulates and judges the probabilities, if there are any. If options.runs is 0, it chooses the
 * number. Returns 0, or an exit code after a message. */
int required_sample(struct sim_assessment *assessment, struct sim_estimate *estimate,
                    struct sim_estimate_options options, const char *command);

/* The kinds of fault that a PASS does not cover, or NULL. */
const struct strv *required_not_covered(const struct sim_requirements *required,
                                        const struct sim_assessment *assessment);

/* A verdict for each requirement that was judged. */
void required_output(struct output *out, const struct sim_requirements *required,
                     const struct sim_assessment *assessment);

/* The member "Requirements". */
void required_put_json(struct json_writer *json, const struct sim_requirements *required,
                       const struct sim_assessment *assessment,
                       const struct sim_estimate *estimate);
/* The members "Runs", "FirstRun", "Low", "High" and "Probability". */
void required_put_count(struct json_writer *json, const struct sim_count *count);

#endif
