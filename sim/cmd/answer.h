/* Writes the answer of a study to the directory of --out, as JSON and as a page, and then prints
 * it. */
#ifndef SIM_CMD_ANSWER_H
#define SIM_CMD_ANSWER_H

#include "core/util/strv.h"
#include "sim/cmd/question.h"
#include "sim/study/estimate.h"

/* Opens the object with its first members. `options` is NULL if runs were not sampled. */
void answer_begin_json(struct json_writer *json, const struct question *question,
                       const struct sim_estimate_options *options);

/* Starts the output, with the title by which output.def recognizes the page. */
struct output *answer_begin(const struct question *question);

/* Adds the options and the version to the page and the JSON, and closes the latter, which is stored
 * as `json_file`. `screen` is printed in place of the text, unless it is NULL. Returns 0, or an
 * exit code after a message. */
int answer_print(const struct question *question, struct output *out, struct json_writer *json,
                 const char *json_file, const char *screen);

/* Opens the object that a `check` command prints for a file. `error` is NULL if it is valid. */
void answer_begin_check(struct json_writer *json, const char *path, const char *error);

/* Adds a list of messages as the last member, closes the object and prints it. */
void answer_print_list(struct json_writer *json, const char *key, const struct strv *messages);

#endif
