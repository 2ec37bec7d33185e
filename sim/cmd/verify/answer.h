/* The answer of `caucus verify`, as JSON and as files. analysis/verify renders the JSON. */
#ifndef VERIFY_ANSWER_H
#define VERIFY_ANSWER_H

#include "core/util/json.h"
#include "sim/cmd/vary/table.h"
#include "sim/study/verify/worst.h"

struct verify_answer {
    const struct verify_worst *worst;
    const struct verify_search *search; /* these two are of the typical timing */
    const struct verify_findings *findings;
    const struct verify_cases *cases;
    const char *out; /* the directory of the files, or NULL */
    const struct sim_requirements *required;
    const struct sim_assessment *assessment;
    const char *options, *note;
};

#define VERIFY_LINKS_NOTE "shared links make runs longer; the fault search leaves that out"

/* cmd.c; both return 0, or an exit code after a message. */
int verify_open(struct verify_timings *ret, const struct scenario *scenario,
                const struct verify_space_options *options, const struct verify_search *search);
int verify_search_with_progress(const struct verify_timings *timings);

/* vary.c; returns the command's exit code. */
int verify_compare_values(struct vary_table *table, const struct verify_search *search,
                          const struct verify_space_options *options,
                          struct sim_estimate_options sample);

/* text.c, malloc'd: the worst case, the run without a fault, and what the result rests on. */
char *verify_headline(const struct verify_answer *answer);
char *verify_no_fault_text(const struct verify_answer *answer);
char *verify_basis_text(const struct verify_answer *answer);
/* Only the guesses and omissions among that. */
char *verify_short_basis_text(const struct verify_answer *answer);

/* screen.c: prints `whole`, or on a terminal one screen. `root` is from verify_json. */
void verify_print(const struct question *question, const struct verify_answer *answer,
                  const cJSON *root, const char *whole);

/* json.c */
cJSON *verify_json(const struct verify_answer *answer);
/* The defects and the table of cases, for any search. */
void verify_output_cases(struct output *out, const struct verify_cases *cases);

/* files.c */
#define VERIFY_JSON_FILE     "verify.json"
#define VERIFY_CAPTURED_FILE "captured.json"       /* the scenario of a live cluster */
#define VERIFY_TASK_FILE     "parts/scenario.json" /* the one that Slurm's tasks read */
#define VERIFY_FILE_MAX      32
/* "case-01.json"; returns buf. */
const char *verify_case_file(uint32_t index, char buf[VERIFY_FILE_MAX]);
/* The scenario of a case, with its description as the note; malloc'd. */
char *verify_case_scenario(const struct verify_answer *answer, uint32_t index);
/* The following return 0, or an exit code after a message. `name` is one of the two above. */
int verify_out_scenario(const struct question *question, const char *name);
/* The answer, the cases, and the page. */
int verify_out_write(const struct question *question, const struct verify_answer *answer,
                     const char *json);

#endif
