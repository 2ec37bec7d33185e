/* The answer of `caucus verify`, as text, as JSON and as files. */
#ifndef VERIFY_ANSWER_H
#define VERIFY_ANSWER_H

#include "sim/cmd/vary_table.h"
#include "sim/study/verify/worst.h"

#include <stdio.h>

struct verify_answer {
    const struct verify_worst *worst;
    const struct verify_search *search; /* these two are of the typical timing */
    const struct verify_findings *findings;
    const struct verify_cases *cases;
    const char *out; /* the directory of the files, or NULL */
    const struct sim_requirements *required;
    const struct sim_assessment *assessment;
};

#define VERIFY_LINKS_NOTE                                                                          \
    "Note       shared links make runs longer; the fault search leaves that out.\n"

/* cmd.c; both return 0, or an exit code after a message. */
int verify_open(struct verify_timings *ret, const struct scenario *scenario,
                const struct verify_space_options *options, const struct verify_search *search);
int verify_search_with_progress(const struct verify_timings *timings);

/* vary.c; returns the command's exit code. */
int verify_compare_values(struct vary_table *table, const struct verify_search *search,
                          const struct verify_space_options *options,
                          struct sim_estimate_options sample);

/* text.c */
void verify_print(FILE *to, const struct verify_answer *answer);
/* Parts of that, malloc'd: the worst case, the run without a fault, and what the result rests on.
 */
char *verify_headline(const struct verify_answer *answer);
char *verify_no_fault_text(const struct verify_answer *answer);
char *verify_basis_text(const struct verify_answer *answer);

/* table.c */
void verify_print_table(FILE *to, const struct verify_cases *cases);

/* json.c; malloc'd. */
char *verify_json(const struct verify_answer *answer);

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
/* The answer, the cases, and the page if that can be made. */
int verify_out_write(const struct question *question, const struct verify_answer *answer);

#endif
